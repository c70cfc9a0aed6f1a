/* SPDX-License-Identifier: GPL-2.0-only */
/* cluster.h: builds objects as the API server returns them. */
#ifndef TESTS_K8S_CLUSTER_H
#define TESTS_K8S_CLUSTER_H

#include "unit/k8s/quoted.h"

#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/*
 * Pod "NS/NAME", whose UID is uid-NAME, on @node, with labels (as of JSON, without braces) and an
 * address.
 */
static inline json_t *make_pod(const char *path, const char *node, const char *labels,
			       const char *ip)
{
	const char *name = strchr(path, '/') + 1;

	return json("{'metadata': {'namespace': '%.*s', 'name': '%s', 'uid': 'uid-%s','labels': "
		    "{%s}}, 'spec': {'nodeName': '%s'}, 'status': {'phase': 'Running','podIP': "
		    "'%s', 'podIPs': [{'ip': '%s'}]}}",
		    (int)(name - 1 - path), path, name, name, labels, node, ip, ip);
}

static inline void cleanup_pods(struct pods **p)
{
	pods__free(*p);
}

static inline int put(struct pods *p, json_t *pod)
{
	int r = pods__put(p, pod);

	json_decref(pod);
	return r;
}

#endif
