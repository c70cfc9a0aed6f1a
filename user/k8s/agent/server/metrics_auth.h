/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metrics_auth.h: authorizes access to the metrics through the API server. A TokenReview
 * authenticates the token, and a SubjectAccessReview checks that its user may `get` the path
 * /metrics. Decisions are cached for one minute. Only one token is reviewed at a time.
 */
#ifndef CHAOS_K8S_AGENT_SERVER_METRICS_AUTH_H
#define CHAOS_K8S_AGENT_SERVER_METRICS_AUTH_H

#include "k8s/client/api_call.h"

struct metrics_auth;

/* @on_decision is called with @arg after each decision. */
struct metrics_auth *metrics_auth__new(const struct api_ops *ops, void *arg, const char *node,
				       void (*on_decision)(void *arg));
void metrics_auth__free(struct metrics_auth *r);

/* Returns 1 if allowed, 0 if denied, or -EAGAIN to call it again after @on_decision. */
int metrics_auth__check(struct metrics_auth *r, const char *token);

#endif
