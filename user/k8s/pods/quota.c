// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/quota.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

/* What a run uses in addition to its struct memory_limits, as measured. */
enum {
	RUN_BYTES = 7 << 20,	 /* its process and its BPF maps */
	POD_BYTES = 256 << 10,	 /* the traffic series of a pod, its veth pair and its qdisc */
	PROCESS_BYTES = 1 << 20, /* the page tables of a worker, and the pages that it copies */
};

/*
 * The agent ends a run that exceeds the quota, but only when it next looks. The limit that the kernel
 * enforces is higher by this much, since it also counts memory that is mapped but not used.
 */
enum { MARGIN_MIB = 128 };

enum { LIMIT_MAX_MIB = 1 << 16 }; /* so that no sum overflows */

/*
 * The default of `memory` is enough for all `runs` with a queue, or for one with all `probes`, or
 * with all `clients`. Eight namespaces with these defaults reach both limits of a node:
 * RUNS_CHILDREN_MAX, and the memory in chaos/k8s/daemonset.yaml.
 */
static const struct {
	const char *name, *field, *unit;
	unsigned long value;
} quotas[] = {
	[QUOTA_RUNS] = {"runs", "", "", 8},
	[QUOTA_DISK] = {"disk", "", "", 4000}, /* two records of RECORD_BYTES_MAX */
	[QUOTA_FAULTS] = {"faults", "spec.faults", "faults", 100},
	[QUOTA_PODS] = {"pods", "spec.endpoints", "pods", 500},
	[QUOTA_PROBES] = {"probes", "spec.observe", "probes on one node", 32},
	[QUOTA_CLIENTS] = {"clients", "spec.observe.workloads", "clients", 100},
	[QUOTA_RATE] = {"rate", "spec.observe.workloads", "operations per second", 2000},
	[QUOTA_QUEUE] = {"queue", "", "", 16},
	[QUOTA_HEAP] = {"heap", "", "", 4},
	[QUOTA_MEMORY] = {"memory", "spec", "MiB of memory on one node", 200},
};

unsigned long quota__of(const struct pods *pods, const char *ns, enum quota q)
{
	const json_t *annotations = pods ? json_object_get(pods__grants(pods), ns) : NULL;
	const char *s = json_string_value(json_object_get(annotations, QUOTA_ANNOTATION));
	size_t len = strlen(quotas[q].name);

	for (s = s ? s : ""; *(s += strspn(s, ", \t\n")); s += strcspn(s, ", \t\n"))
		if (!strncmp(s, quotas[q].name, len) && s[len] == '=' && s[len + 1] >= '0' &&
		    s[len + 1] <= '9')
			return strtoul(s + len + 1, NULL, 10);
	return quotas[q].value;
}

/* Operations per second. In mode `closed`, assume that one takes at least 0.1 ms. */
static unsigned long rate_of(const struct workload *w)
{
	int64_t pause_ns = w->think_ns > NS_PER_MS / 10 ? w->think_ns : NS_PER_MS / 10;

	return (unsigned long)ceil(w->mode == LOAD_CLOSED
					   ? (double)w->clients * NS_PER_S / (double)pause_ns
					   : w->rate_per_s);
}

struct memory_limits quota__memory_limits(const struct pods *pods, const char *ns)
{
	/* The lower bound is needed because a limit of 0 would be none. */
	return (struct memory_limits){
		.queue = MAX(1, MIN(quota__of(pods, ns, QUOTA_QUEUE), LIMIT_MAX_MIB)) << 20,
		.heap = MAX(1, MIN(quota__of(pods, ns, QUOTA_HEAP), LIMIT_MAX_MIB)) << 20,
		.run = (MIN(quota__of(pods, ns, QUOTA_MEMORY), LIMIT_MAX_MIB) + MARGIN_MIB) << 20,
	};
}

/* What a run needs on one node. */
struct node_demand {
	uint64_t probes, bytes;
};

static void add(json_t *sums, const char *key, uint64_t n)
{
	json_object_set_new(sums, key, json_integer(json__integer(sums, key, 0) + (json_int_t)n));
}

/* Each spec starts one probe for each pod of its endpoints. */
static void add_probes(json_t *probes, const struct probe_spec *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < v[i].n_endpoints; k++)
			add(probes, v[i].endpoints[k], 1);
}

/* Each workload starts one process for each pod of its endpoints. @pods has their numbers. */
static void add_workload(json_t *bytes, const struct workload *w, const json_t *pods, uint64_t heap)
{
	size_t n = 0;

	for (size_t k = 0; k < w->n_endpoints; k++)
		n += (size_t)json__integer(pods, w->endpoints[k], 0);
	for (size_t k = 0; k < w->n_endpoints; k++)
		add(bytes, w->endpoints[k], PROCESS_BYTES + footprint__workload(w, n, heap));
}

/* The demand on @node, or with NULL the largest values of all nodes. */
static struct node_demand demand_of(const struct experiment *e, const json_t *members,
				    const char *node, struct memory_limits limits)
{
	/* The keys of these are endpoints, and the last two values are for each of its pods. */
	json_auto_t *pods = json_object(), *probes = json_object(), *bytes = json_object();
	json_auto_t *node_probes = json_object(), *node_bytes = json_object(),
		    *seen = json_object();
	const json_t *entries = json_object_get(members, "endpoints"), *entry, *pod, *value;
	struct node_demand d = {0};
	const char *key;
	size_t i, k;

	json_array_foreach(entries, i, entry)
		add(pods, json__text(entry, "endpoint", ""),
		    json_array_size(json_object_get(entry, "pods")));
	add_probes(probes, e->roles, e->n_roles);
	add_probes(probes, e->probes, e->n_probes);
	for (i = 0; i < e->n_workloads; i++)
		add_workload(bytes, &e->workloads[i], pods, limits.heap);
	json_array_foreach(entries, i, entry) {
		const char *endpoint = json__text(entry, "endpoint", "");
		const uint64_t n = (uint64_t)json__integer(probes, endpoint, 0);
		const uint64_t each = n * (PROCESS_BYTES + limits.heap) +
				      (uint64_t)json__integer(bytes, endpoint, 0);

		json_array_foreach(json_object_get(entry, "pods"), k, pod) {
			const char *at = json__text(pod, "node", ""),
				   *uid = json__text(pod, "uid", "");

			if (node && strcmp(at, node) != 0)
				continue;
			add(node_probes, at, n);
			add(node_bytes, at, each + (json_object_get(seen, uid) ? 0 : POD_BYTES));
			json_object_set_new(seen, uid, json_true());
		}
	}
	json_object_foreach(node_bytes, key, value) {
		d.bytes = MAX(d.bytes, (uint64_t)json_integer_value(value));
		d.probes = MAX(d.probes, (uint64_t)json__integer(node_probes, key, 0));
	}
	d.bytes +=
		RUN_BYTES + footprint__schedule(e) + (footprint__has_queue(e) ? limits.queue : 0);
	return d;
}

uint64_t quota__reservation(const struct experiment *e, const json_t *members, const char *node,
			    struct memory_limits limits)
{
	return demand_of(e, members, node, limits).bytes;
}

int quota__check(const struct pods *pods, const struct cluster_object *o, size_t n_pods,
		 const json_t *members, struct error *err)
{
	const struct node_demand d =
		demand_of(o->e, members, NULL, quota__memory_limits(pods, o->ns));
	unsigned long requested[ARRAY_SIZE(quotas)] = {
		[QUOTA_FAULTS] = o->e->n_faults,
		[QUOTA_PODS] = n_pods,
		[QUOTA_PROBES] = d.probes,
		[QUOTA_MEMORY] = howmany(d.bytes, 1 << 20),
	};

	for (size_t i = 0; i < o->e->n_workloads; i++) {
		const struct workload *w = &o->e->workloads[i];

		requested[QUOTA_CLIENTS] += w->max_clients_given ? w->max_clients : w->clients;
		requested[QUOTA_RATE] += rate_of(w);
	}
	for (size_t i = 0; i < ARRAY_SIZE(quotas); i++) {
		unsigned long limit = quota__of(pods, o->ns, (enum quota)i);

		if (requested[i] <= limit)
			continue;
		return err__set(
			err, -EPERM,
			"%s: %lu %s; an object of namespace `%s` may have %lu; an administrator can allow more by the annotation " QUOTA_ANNOTATION
			": %s=%lu of that namespace",
			quotas[i].field, requested[i], quotas[i].unit, o->ns, limit, quotas[i].name,
			requested[i]);
	}
	return 0;
}
