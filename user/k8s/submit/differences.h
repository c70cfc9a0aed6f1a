/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * differences.h: how an object of Chaos Mesh that the agents accept runs differently here. What
 * applies to all objects is only in chaos/docs/chaos-mesh.md. This module does no I/O.
 */
#ifndef CHAOS_K8S_SUBMIT_DIFFERENCES_H
#define CHAOS_K8S_SUBMIT_DIFFERENCES_H

#include <jansson.h>

/* A new array of sentences, each at most once, on @obj and its steps. */
json_t *differences__of(const json_t *obj);

#endif
