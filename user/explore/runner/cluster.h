/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cluster.h: a pool whose runs are the pods of indexed Jobs in a Kubernetes cluster. A lab needs
 * nothing from its node except the kernel.
 */
#ifndef CHAOS_EXPLORE_CLUSTER_H
#define CHAOS_EXPLORE_CLUSTER_H

#include "explore/runner/pool.h"

/* Paths in the pods: chaos with its libraries, and the experiments, by index. */
#define CLUSTER_CHAOS "/opt/chaos"
#define CLUSTER_LOADER CLUSTER_CHAOS "/ld.so"
#define CLUSTER_TRIALS "/opt/chaos-trials"

struct cluster_spec {
	const char *kubeconfig, *context, *ns; /* NULL: the default of kubectl */
	const char *image;		       /* image with the servers */
	const char *chaos_image;	       /* image with chaos */
};

/*
 * Create the pool. The strings of @s must stay valid until it is freed. Returns -EACCES if pods
 * cannot be watched, or another error of the API server or the kubeconfig.
 */
int cluster__open(const struct cluster_spec *s, size_t jobs, struct pool **ret, struct error *err);

#endif
