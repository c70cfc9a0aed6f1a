/* SPDX-License-Identifier: GPL-2.0-only */
/* watch.h: the list of watches of one client. kube.h describes what a watch guarantees. */
#ifndef CHAOS_K8S_CLIENT_WATCH_H
#define CHAOS_K8S_CLIENT_WATCH_H

#include "k8s/client/transfer.h"
#include "lib/backoff.h"

/* Add a watch to *@list; see kube__watch(). @rng seeds the jitter of its retries. */
int watches__add(struct kube_watch **list, struct kube_transport *tp, struct rng *rng,
		 const struct kube_watch_spec *s, struct kube_watch **ret);
/* Start the list and watch requests that are due, and free the watches that were stopped. */
void watches__dispatch(struct kube_watch **list, int64_t now_ns);
/* The earlier of @ns and the time at which watches__dispatch() has work. */
int64_t watches__next(const struct kube_watch *list, int64_t ns);
void watches__free(struct kube_watch *list);

#endif
