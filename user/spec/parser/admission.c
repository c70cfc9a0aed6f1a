// SPDX-License-Identifier: GPL-2.0-only
#include "spec/parser/admission.h"
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "lib/cleanup.h"
#include "lib/text.h"
#include "systems/store.h"
#include "systems/system.h"
#include "systems/variables.h"

#include <stdio.h>

static json_t *new_policy(const char *const (*variables)[2], size_t n)
{
	json_t *policy = json_pack("{s:[],s:[]}", "variables", "validations");

	for (size_t i = 0; i < n; i++)
		policy__add_variable(policy, variables[i][0], json_string(variables[i][1]));
	return policy;
}

static void put_words(json_t *maps, const char *map, const struct system *s, const char *words)
{
	json_object_set_new(json_object_get(maps, map), s->name, json_string(words ?: ""));
}

/* Adds what each built-in system supports, as maps from its name to words. JSON is valid CEL. */
static void add_systems(json_t *policy)
{
	json_auto_t *maps = json_pack("{s:{},s:{},s:{},s:{},s:{},s:{}}", "role_keys", "role_needs",
				      "store_keys", "store_checks", "store_modes", "consumer_keys");
	const json_t *map;
	const char *name;

	for (size_t i = 0; i < n_systems; i++) {
		const struct system *s = systems[i];

		if (s->role.query)
			put_words(maps, "role_keys", s, s->role.options);
		if (s->role.needs)
			put_words(maps, "role_needs", s, s->role.needs);
		if (!s->store)
			continue;
		put_words(maps, "store_keys", s, s->store->options);
		if (s->store->checks)
			put_words(maps, "store_checks", s, s->store->checks);
		if (s->store->consistency)
			put_words(maps, "store_modes", s, s->store->consistency);
		if (s->store->consumer)
			put_words(maps, "consumer_keys", s, s->store->consumer->options);
	}
	json_object_foreach(maps, name, map) {
		_cleanup_free_ char *text = json_dumps(map, 0);

		policy__add_variable(policy, name, json_string(text));
	}
}

json_t *admission__for_experiments(void)
{
	/* clang-format off */
	static const char *const variables[][2] = {
		{"spec", "object.kind == 'Experiment' ? object.spec : object.spec.experiment"},
		{"end", "variables.spec.duration == 'until-stopped' ? duration('720h') : " CEL_TIME("variables.spec.duration")},
		{"endpoints", "variables.spec.?endpoints.orValue({})"},
		{"steps", "variables.spec.?steps.orValue([])"},
		{"systems", "variables.spec.?systems.orValue([])"},
		{"roles", "variables.spec.?observe.?roles.orValue([])"},
		{"workloads", "variables.spec.?observe.?workloads.orValue([])"},
		{"template_names", "'" REQUEST_VARIABLES ", " OPERATION_VARIABLES ", ip, node'.split(', ') + variables.endpoints.map(e, e + '.ip')"},
	};
	/* clang-format on */
	json_t *policy = new_policy(variables, ARRAY_SIZE(variables));

	add_systems(policy);
	policy__add_tables(policy, &(struct policy_root){&spec_table, "[variables.spec]"}, 1);
	return policy;
}

/* CEL has no recursion, so each level of a Workflow is a variable with the templates on it. */
static void add_levels(json_t *policy)
{
	policy__add_variable(
		policy, "level0",
		json_string(
			"variables.workflow.templates.filter(t, t.name == variables.workflow.entry)"));
	for (int i = 1; i <= CHAOSMESH_DEPTH_MAX + 1; i++) {
		char name[16];

		snprintf(name, sizeof(name), "level%d", i);
		policy__add_variable(
			policy, name,
			json_sprintf(
				"size(variables.level%d) == 0 ? [] : variables.workflow.templates.filter(t, variables.level%d.exists(p, type(p.?children.orValue(0)) == list && t.name in p.children || type(p.?conditionalBranches.orValue(0)) == list && p.conditionalBranches.exists(b, b.target == t.name)))",
				i - 1, i - 1));
	}
}

static json_t *all_levels(void)
{
	_cleanup_(cleanup_text) struct text t = {0};

	for (int i = 0; i <= CHAOSMESH_DEPTH_MAX; i++)
		text__add(&t, "%sdyn(variables.level%d)", i ? " + " : "", i);
	return json_string(t.v);
}

#define SPEC_OF(kind) "object.kind == '" kind "' ? [object.spec] : []"

json_t *admission__for_chaosmesh(void)
{
	static const char *const variables[][2] = {
		{"workflow", "object.kind == 'Workflow' ? object.spec : object.spec.workflow"},
	};
	static const struct policy_root roots[] = {
		{&chaosmesh_network_table, SPEC_OF("NetworkChaos")},
		{&chaosmesh_pod_table, SPEC_OF("PodChaos")},
		{&chaosmesh_dns_table, SPEC_OF("DNSChaos")},
		{&chaosmesh_http_table, SPEC_OF("HTTPChaos")},
		{&chaosmesh_workflow_table, SPEC_OF("Workflow")},
		{&chaosmesh_schedule_table, SPEC_OF("Schedule")},
	};
	json_t *policy = new_policy(variables, ARRAY_SIZE(variables));

	add_levels(policy);
	policy__add_variable(policy, "reached", all_levels());
	policy__add_variable(policy, "too_deep",
			     json_sprintf("size(variables.level%d) > 0", CHAOSMESH_DEPTH_MAX + 1));
	policy__add_tables(policy, roots, ARRAY_SIZE(roots));
	return policy;
}
