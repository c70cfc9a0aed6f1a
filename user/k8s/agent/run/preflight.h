/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * preflight.h: bounds the time that the agent's only thread spends on parsing an object. The size of a
 * spec says little about that, because steps, samples and sets multiply. So a child process parses
 * it first, under a limit. That covers all code that a parse calls, including libraries. The same
 * goes for the evaluation of expressions.
 */
#ifndef CHAOS_K8S_AGENT_RUN_PREFLIGHT_H
#define CHAOS_K8S_AGENT_RUN_PREFLIGHT_H

#include "lib/error.h"

#define PREFLIGHT_REFUSAL \
	"spec: parsing it takes more than 1 s of CPU time; expected fewer endpoints, faults, steps or random draws"

/*
 * Calls @parse in a child, and waits for it. Returns 0 if it has returned within the limit, so that
 * the caller can afford to parse @obj too. Returns -EINVAL if the object must be refused, and -EAGAIN
 * if the host had no process or memory to spare, which says nothing about the object.
 */
int preflight__run(void (*parse)(const void *obj), const void *obj, struct error *err);

#endif
