/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cluster.h: runs of a search in a Kubernetes cluster. Each run is a pod of an indexed Job. A lab
 * needs only the kernel of its node.
 */
#ifndef CHAOS_EXPLORE_CLUSTER_H
#define CHAOS_EXPLORE_CLUSTER_H

#include "explore/runner/pool.h"

/* Paths in the pods: chaos with its libraries, and the experiments, by index. */
#define CLUSTER_CHAOS "/opt/chaos"
#define CLUSTER_LOADER CLUSTER_CHAOS "/ld.so"
#define CLUSTER_TRIALS "/opt/chaos-trials"

struct cluster_spec {
	const char *kubeconfig, *context, *ns; /* NULL: as kubectl chooses */
	const char *image;		       /* image with the servers */
	const char *chaos_image;	       /* image with chaos */
};

/*
 * Make a pool that runs in pods. The strings of @s must stay valid until the pool is freed.
 * -EACCES: pods cannot be watched; or another error of the API server or the kubeconfig.
 */
int cluster__open(const struct cluster_spec *s, size_t jobs, struct pool **ret, struct error *err);

#endif
