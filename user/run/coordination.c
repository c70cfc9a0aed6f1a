// SPDX-License-Identifier: GPL-2.0-only
#include "run/coordination.h"
#include "inject/faults/decisions.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"

#include <string.h>

/* So that the sum over the nodes cannot overflow. */
#define WRITES_MAX (1LL << 40)

/*
 * Only claims and servers that do not respond keep their epoch, because each new epoch of a
 * candidate would cause a new report.
 */
static json_t *roles_of(const json_t *status)
{
	json_t *all = json_object(), *instance, *role;
	size_t i, k;

	json_array_foreach(json_object_get(status, "nodes"), i, instance) {
		json_auto_t *roles = json_deep_copy(json_object_get(instance, "roles"));

		json_array_foreach(roles, k, role)
			if (!json_is_true(json_object_get(role, "claim")) &&
			    strcmp(json__text(role, "role", ""), "error") != 0)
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

bool coordination__needs_decider(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_faults; i++)
		if (fault__needs_decider(&e->faults[i]))
			return true;
	return false;
}

json_t *coordination__report(const struct experiment *e, const json_t *status)
{
	bool roles = false, checks = false, writes = false;

	for (size_t i = 0; i < e->n_faults; i++) {
		roles |= e->faults[i].only_if.resource || e->faults[i].after.leader_change;
		writes |= e->faults[i].after.writes > 0;
	}
	for (size_t i = 0; i < e->n_steps; i++)
		checks |= e->steps[i].kind == STEP_CHECK;
	return json_pack("{s:o*,s:o*,s:O*,s:O*,s:O*,s:O*}", "roles",
			 roles ? roles_of(status) : NULL, "checks",
			 checks ? checks_of(status) : NULL, "writes",
			 writes ? json_object_get(status, "writes") : NULL, "last_acked",
			 json_object_get(status, "last_acked"), "decisions",
			 json_object_get(status, "decisions"), "actions",
			 json_object_get(status, "actions"));
}

/* Adds the last acknowledged @writes of one machine to the list of each workload. */
static void collect_acked(json_t *lists, const json_t *writes)
{
	const char *workload;
	json_t *x;

	json_object_foreach((json_t *)writes, workload, x) {
		if (!json_is_object(x))
			continue;
		if (!json_object_get(lists, workload))
			json_object_set_new(lists, workload, json_array());
		json_array_append(json_object_get(lists, workload), x);
	}
}

json_t *coordination__view(const json_t *reports, const char *node, const struct decider *decider)
{
	json_auto_t *roles = json_object(), *actions = json_array();
	json_t *last_acked = json_object(), *report;
	bool has_actions = false;
	int64_t writes = 0;
	const char *name;

	json_object_foreach((json_t *)reports, name, report) {
		has_actions |= json_object_get(report, "actions") != NULL;
		if (!strcmp(name, node))
			continue;
		json_array_append(actions, json_object_get(report, "actions") ?: json_null());
		json_object_update(roles, json_object_get(report, "roles"));
		writes += CLAMP(json__integer(report, "writes", 0), 0, WRITES_MAX);
		collect_acked(last_acked, json_object_get(report, "last_acked"));
	}
	if (decider->node && !strcmp(decider->node, node))
		return json_pack("{s:o,s:O*,s:O,s:I,s:I}", "last_acked", last_acked, "actions",
				 has_actions ? actions : NULL, "roles", roles, "writes",
				 (json_int_t)writes, "lead_ns", (json_int_t)decider->lead_ns);
	report = decider->node ? json_object_get(reports, decider->node) : NULL;
	return json_pack("{s:o,s:O*}", "last_acked", last_acked, "decisions",
			 json_object_get(report, "decisions"));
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
