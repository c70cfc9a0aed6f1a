// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/overview.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/hits.h"
#include "lib/json.h"
#include "lib/text.h"
#include "run/coordination.h"

#include <string.h>

/* So that no sum over the machines overflows. */
#define COUNT_MAX (1LL << 48)

static int64_t count_of(const json_t *o, const char *key)
{
	return CLAMP(json__integer(o, key, 0), 0, COUNT_MAX);
}

static void add_count(json_t *sum, const json_t *part, const char *key)
{
	if (json_is_integer(json_object_get(part, key)))
		json_object_set_new(sum, key,
				    json_integer(count_of(sum, key) + count_of(part, key)));
}

/* The element of @list whose @key is @name, or NULL. It is usually number @guess. */
static json_t *find(const json_t *list, const char *key, const char *name, size_t guess)
{
	json_t *x = json_array_get(list, guess);
	size_t i;

	if (!strcmp(json__text(x, key, ""), name))
		return x;
	json_array_foreach(list, i, x)
		if (!strcmp(json__text(x, key, ""), name))
			return x;
	return NULL;
}

static void add_counts(json_t *sum, const json_t *part)
{
	const json_t *hits = json_object_get(part, "hits");

	add_count(sum, part, "matched");
	add_count(sum, part, "dropped");
	add_count(sum, part, "processes");
	if (hits && !json_object_get(sum, "hits"))
		json_object_set_new(sum, "hits", json_object());
	for (size_t i = 0; i < HITS; i++)
		add_count(json_object_get(sum, "hits"), hits, hit_names[i]);
}

/* ---- the status ---- */

static json_t *effects_of(const json_t *fault)
{
	const int64_t processes = count_of(fault, "processes");
	char buf[160];
	struct text t = text__in(buf, sizeof(buf));
	int64_t n[HITS];

	for (size_t i = 0; i < HITS; i++)
		n[i] = count_of(json_object_get(fault, "hits"), hit_names[i]);
	if (json_object_get(fault, "processes"))
		text__plural(&t, processes, "process", "processes");
	else
		hits__describe(n, &t);
	return json_string(t.n ? buf : "no packet was hit");
}

/* The times are those of a machine on which the fault is active, if there is one. */
static json_t *fault_status(const struct fault *f, size_t i, const json_t *statuses)
{
	static const char *const times[] = {"start_s", "end_s", "cleared_at_s"};
	json_t *sum = json_pack("{s:s,s:n}", "name", f->name, "matched"), *status;
	const json_t *representative = NULL;
	const char *machine;

	json_object_foreach((json_t *)statuses, machine, status) {
		const json_t *x = find(json_object_get(status, "faults"), "name", f->name, i);

		add_counts(sum, x);
		if (!representative || json_is_true(json_object_get(x, "active")))
			representative = x;
	}
	for (size_t k = 0; k < ARRAY_SIZE(times); k++) {
		json_t *t = json_object_get(representative, times[k]);

		json_object_set(sum, times[k], json_is_number(t) ? t : json_null());
	}
	json_object_set_new(sum, "active",
			    json_boolean(json_is_true(json_object_get(representative, "active"))));
	json_object_set_new(sum, "mechanism",
			    json_string(json__text(representative, "mechanism", "")));
	json_object_set_new(sum, "effects", effects_of(sum));
	return sum;
}

static double p99_of(const json_t *workload)
{
	return json__number(json_object_get(workload, "intended_ms"), "p99", -1);
}

/* Quantiles cannot be added up, so the display has those of the slowest machine. */
static json_t *slowest(const char *name, size_t i, const json_t *statuses)
{
	json_t *found = NULL, *status;
	const char *machine;

	json_object_foreach((json_t *)statuses, machine, status) {
		json_t *x = find(json_object_get(status, "workloads"), "workload", name, i);

		if (!found || p99_of(x) > p99_of(found))
			found = x;
	}
	return found;
}

json_t *overview__status(const struct experiment *e, const json_t *statuses, const json_t *owners)
{
	json_t *faults = json_array(), *nodes = json_array(), *workloads = json_array(), *x;
	json_t *commands = json_array();
	const char *phase = "baseline", *name;

	for (size_t i = 0; i < e->n_faults; i++)
		json_array_append_new(faults, fault_status(&e->faults[i], i, statuses));
	for (size_t i = 0; i < e->n_workloads; i++)
		json_array_append(workloads, slowest(e->workloads[i].name, i, statuses));
	json_object_foreach((json_t *)owners, name, x) {
		const json_t *status = json_object_get(statuses, json_string_value(x));

		json_array_append(nodes, find(json_object_get(status, "nodes"), "node", name, 0));
	}
	json_object_foreach((json_t *)statuses, name, x)
		json_array_extend(commands, json_object_get(x, "commands"));
	json_object_foreach((json_t *)statuses, name, x)
		if (!strcmp(json__text(x, "phase", ""), "fault"))
			phase = "fault";
		else if (!strcmp(json__text(x, "phase", ""), "recovery") && *phase == 'b')
			phase = "recovery";
	return json_pack("{s:s,s:o,s:o,s:o,s:o}", "phase", phase, "faults", faults, "nodes", nodes,
			 "workloads", workloads, "commands", commands);
}

json_t *overview__report(const struct experiment *e, const json_t *status, const json_t *owners,
			 const char *machine)
{
	json_t *report = coordination__report(e, status), *x;
	json_t *roles = json_object_get(report, "roles");
	const char *instance;
	void *next;

	json_object_foreach_safe(roles, next, instance, x)
		if (strcmp(json__text(owners, instance, ""), machine) != 0)
			json_object_del(roles, instance);
	return report;
}

json_t *overview__active_counts(const json_t *status)
{
	json_t *counts = json_array(), *f;
	size_t i;

	json_array_foreach(json_object_get(status, "faults"), i, f)
		json_array_append_new(
			counts, json_is_true(json_object_get(f, "active"))
					? json_pack("{s:O*}", "hits", json_object_get(f, "hits"))
					: json_null());
	return counts;
}

/* ---- the results ---- */

static void add_edges(json_t *sum, const json_t *part)
{
	const json_t *x;
	size_t i;

	if (json_object_get(part, "edges") && !json_object_get(sum, "edges"))
		json_object_set_new(sum, "edges", json_array());
	json_array_foreach(json_object_get(part, "edges"), i, x)
		if (json__text(x, "from", NULL) && json__text(x, "to", NULL))
			json_array_append(json_object_get(sum, "edges"), (json_t *)x);
}

json_t *overview__results(const struct experiment *e, const json_t *endings)
{
	json_t *results = json_array(), *ended;
	const char *machine;

	for (size_t i = 0; i < e->n_faults; i++) {
		const char *name = e->faults[i].name;
		json_auto_t *sum = json_pack("{s:s}", "name", name);

		json_object_foreach((json_t *)endings, machine, ended) {
			const json_t *x = find(json_object_get(ended, "faults"), "name", name, i);

			add_counts(sum, x);
			add_edges(sum, x);
		}
		/* A fault with only_if has no result if it never started. */
		if (json_object_size(sum) > 1)
			json_array_append(results, sum);
	}
	return results;
}
