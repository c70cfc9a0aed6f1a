// SPDX-License-Identifier: GPL-2.0-only
/* pod.c: PodChaos. */
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/value.h"
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>

static const char *const pod_actions[] = {"pod-kill", "pod-failure", "container-kill", NULL};

static const struct option_def pod_options[] = {
	FIELD("action", ENUM, chaosmesh_fault, pod.action, .required = true, .choices = pod_actions,
	      .help = "Type of the fault."),
	CHAOSMESH_COMMON_OPTIONS,
	FIELD("containerNames", CUSTOM, chaosmesh_fault, pod.containers,
	      .parse = chaosmesh_strings__read, .unit = "names of containers",
	      .value_type = OPTION_STRING, .forms = FORM_LIST | FORM_NULL,
	      .help = "For container-kill: the containers to kill."),
	FIELD("gracePeriod", UINT, chaosmesh_fault, pod.grace_s, .hi = 3600, .def = "0",
	      .help = "For pod-kill: the seconds that the pod has to terminate."),
	CHAOSMESH_SCHEDULER_OPTION,
};
static const struct cel_rule pod_rules[] = {
	CHAOSMESH_COMMON_RULES,
	{"self.action != 'container-kill' || has(self.containerNames) && size(self.containerNames) > 0",
	 "action container-kill needs `containerNames`"},
	{0},
};

/* clang-format off */
static const struct cel_rule pod_policy[] = {
	CHAOSMESH_PHASES_RULE,
	{"self.action != 'container-kill' || self.containerNames.all(n, !n.contains('${'))",
	 "`containerNames` has a `${...}` that no tool has replaced"},
	{0},
};
/* clang-format on */

const struct option_table chaosmesh_pod_table =
	KEYS("a PodChaos", "Kills or pauses pods or their containers.", pod_options,
	     .rules = pod_rules, .policy = pod_policy);

static void check_pod(struct reader *r, const struct yaml_node *n, struct chaosmesh_fault *c)
{
	if (c->pod.action == POD_CONTAINER_KILL && !c->pod.containers.n)
		reader__error(r, n->pos, "action container-kill needs `containerNames`");
}

/*
 * Adds one fault per named container, or one for the whole pod. It kills only once, even if the
 * object lasts longer, so that a restarted agent does not kill the replacement pods.
 */
static void emit_kill(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		      const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	const struct chaosmesh_strings *names = &c->pod.containers;
	const bool whole = c->pod.action == POD_KILL;
	struct chaosmesh_timing once = *t;
	char suffix[16] = "";

	if (!t->for_ns || t->for_ns > CHAOSMESH_KILL_NS)
		once.for_ns = CHAOSMESH_KILL_NS;
	for (size_t i = 0; i < (whole ? 1 : names->n); i++) {
		json_t *f;

		if (!whole && names__contain(names->v, i, names->v[i]))
			continue;
		f = chaosmesh_output__new_fault(out, c, suffix, &once);
		json_object_set_new(f, "to", json_string(n->source));
		json_object_set_new(
			f, "kill",
			whole ? json_pack("{s:b,s:o}", "delete", 1, "grace",
					  chaosmesh__duration_json(c->pod.grace_s * NS_PER_S))
			      : json_pack("{s:s}", "container", names->v[i]));
		chaosmesh_output__add_fault(out, c, f);
		snprintf(suffix, sizeof(suffix), "-%zu", i + 2);
	}
}

/*
 * A failed pod: its processes are paused, and connections to it are refused. Unlike in Chaos Mesh,
 * the same processes continue afterwards.
 */
static void emit_failure(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
			 const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	json_t *f = chaosmesh_output__new_fault(out, c, "", t);

	json_object_update_new(f, json_pack("{s:s,s:b}", "to", n->source, "pause", true));
	chaosmesh_output__add_fault(out, c, f);
	f = chaosmesh_output__new_fault(out, c, "-refused", t);
	json_object_update_new(f, json_pack("{s:s,s:b}", "to", n->source, "internal", true));
	/* The pod gets the RST too, or it would resume with connections that are half-open. */
	json_object_update_new(f, json_pack("{s:b,s:b}", "reset", true, "reject", true));
	chaosmesh_output__add_fault(out, c, f);
}

static void emit_pod(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		     const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	if (c->pod.action == POD_FAILURE)
		emit_failure(out, c, n, t);
	else
		emit_kill(out, c, n, t);
}

const struct chaosmesh_kind_ops chaosmesh_pod_ops = {
	.table = &chaosmesh_pod_table,
	.validate = check_pod,
	.emit = emit_pod,
};
