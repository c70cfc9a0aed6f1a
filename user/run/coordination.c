// SPDX-License-Identifier: GPL-2.0-only
#include "run/coordination.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"

#include <string.h>

/* So that the sum over the nodes cannot overflow. */
#define WRITES_MAX (1LL << 40)

/*
 * Epochs are left out: faults do not need them, and each new epoch of a candidate would cause a new
 * report.
 */
static json_t *roles_of(const json_t *status)
{
	json_t *all = json_object(), *instance, *role;
	size_t i, k;

	json_array_foreach(json_object_get(status, "nodes"), i, instance) {
		json_auto_t *roles = json_deep_copy(json_object_get(instance, "roles"));

		json_array_foreach(roles, k, role)
			json_object_del(role, "epoch");
		if (json_array_size(roles))
			json_object_set(all, json__text(instance, "node", ""), roles);
	}
	return all;
}

/* A merge patch cannot store the null of a pending check, so the results are strings. */
static json_t *checks_of(const json_t *status)
{
	json_t *all = json_object(), *result;
	const char *step;

	json_object_foreach(json_object_get(status, "checks"), step, result)
		json_object_set_new(all, step,
				    json_string(!json_is_boolean(result) ? "pending"
						: json_is_true(result)	 ? "passed"
									 : "failed"));
	return all;
}

bool coordination__needs_roles(const struct experiment *e)
{
	for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++)
		if (f->only_if.resource || f->after.leader_change)
			return true;
	return false;
}

json_t *coordination__report(const struct experiment *e, const json_t *status)
{
	const bool roles = coordination__needs_roles(e);
	bool checks = false, writes = false, reads = false;

	for (size_t i = 0; i < e->n_faults; i++)
		writes |= e->faults[i].after.writes > 0;
	for (size_t i = 0; i < e->n_steps; i++)
		checks |= e->steps[i].kind == STEP_CHECK;
	for (size_t i = 0; i < e->n_workloads; i++)
		reads |= e->workloads[i].reads > 0;
	return json_pack("{s:o*,s:o*,s:O*,s:O*}", "roles", roles ? roles_of(status) : NULL,
			 "checks", checks ? checks_of(status) : NULL, "writes",
			 writes ? json_object_get(status, "writes") : NULL, "last_acked",
			 reads ? json_object_get(status, "last_acked") : NULL);
}

/* Keeps the latest acknowledged write of each workload. */
static void keep_latest(json_t *latest, const json_t *writes)
{
	const char *workload;
	json_t *x;

	json_object_foreach((json_t *)writes, workload, x)
		if (json__integer(x, "t_ns", 0) >
		    json__integer(json_object_get(latest, workload), "t_ns", 0))
			json_object_set(latest, workload, x);
}

json_t *coordination__view(const json_t *reports, const char *node)
{
	json_t *roles = json_object(), *last_acked = json_object(), *report;
	int64_t writes = 0;
	const char *name;

	json_object_foreach((json_t *)reports, name, report) {
		if (!strcmp(name, node))
			continue;
		json_object_update(roles, json_object_get(report, "roles"));
		writes += CLAMP(json__integer(report, "writes", 0), 0, WRITES_MAX);
		keep_latest(last_acked, json_object_get(report, "last_acked"));
	}
	return json_pack("{s:o,s:I,s:o}", "roles", roles, "writes", (json_int_t)writes,
			 "last_acked", last_acked);
}

int coordination__step_result(const json_t *reports, const char *step)
{
	bool passed = false, pending = false;
	const char *name;
	json_t *report;

	json_object_foreach((json_t *)reports, name, report) {
		const char *result = json__text(json_object_get(report, "checks"), step, "");

		if (!strcmp(result, "failed"))
			return -1;
		passed |= !strcmp(result, "passed");
		pending |= !strcmp(result, "pending");
	}
	return passed && !pending;
}
