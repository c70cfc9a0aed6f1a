/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metrics_auth.h: checks who may read the metrics. The API server decides: a TokenReview tells
 * which account has the token, and a SubjectAccessReview tells if this account may `get` the path
 * /metrics. An answer is valid for one minute. Only one token is checked at a time.
 */
#ifndef CHAOS_AGENT_READERS_H
#define CHAOS_AGENT_READERS_H

#include "k8s/client/api_call.h"

struct readers;

/* @told is called with @arg after each decision. */
struct readers *readers__new(const struct api_ops *ops, void *arg, const char *node,
			     void (*told)(void *arg));
void readers__free(struct readers *r);

/* 1: yes; 0: no; -EAGAIN: not known yet, call it again after @told. */
int readers__may(struct readers *r, const char *token);

#endif
