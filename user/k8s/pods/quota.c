// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/quota.h"

#include "lib/cleanup.h"
#include "lib/clock.h"

#include <math.h>
#include <string.h>

static const struct {
	const char *name, *field, *unit;
	unsigned long value;
} quotas[] = {
	/* Eight namespaces with this limit reach the limit of a node, RUNS_CHILDREN_MAX. */
	[QUOTA_RUNS] = {"runs", "", "", 8},
	[QUOTA_MEMORY] = {"memory", "", "", 200},
	[QUOTA_DISK] = {"disk", "", "", 4000}, /* two records of RECORD_BYTES_MAX */
	[QUOTA_FAULTS] = {"faults", "spec.faults", "faults", 100},
	[QUOTA_PODS] = {"pods", "spec.endpoints", "pods", 500},
	[QUOTA_PROBES] = {"probes", "spec.observe", "probes", 1000},
	[QUOTA_CLIENTS] = {"clients", "spec.observe.workloads", "clients", 100},
	[QUOTA_RATE] = {"rate", "spec.observe.workloads", "operations per second", 2000},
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

static size_t pods_of(const json_t *members, const char *endpoint)
{
	const json_t *entry;
	size_t i, n = 0;

	json_array_foreach(json_object_get(members, "endpoints"), i, entry)
		if (!strcmp(json_string_value(json_object_get(entry, "endpoint")), endpoint))
			n += json_array_size(json_object_get(entry, "pods"));
	return n;
}

/* Each spec starts one probe for each pod of its endpoints. */
static unsigned long count_probes(const json_t *members, const struct probe_spec *v, size_t n)
{
	unsigned long sum = 0;

	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < v[i].n_endpoints; k++)
			sum += pods_of(members, v[i].endpoints[k]);
	return sum;
}

int quota__check(const struct pods *pods, const struct cluster_object *o, size_t n_pods,
		 const json_t *members, struct error *err)
{
	unsigned long requested[ARRAY_SIZE(quotas)] = {
		[QUOTA_FAULTS] = o->e->n_faults, [QUOTA_PODS] = n_pods};

	requested[QUOTA_PROBES] = count_probes(members, o->e->roles, o->e->n_roles) +
				  count_probes(members, o->e->probes, o->e->n_probes);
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
