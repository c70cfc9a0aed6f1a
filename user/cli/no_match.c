// SPDX-License-Identifier: GPL-2.0-only
/* no_match.c: explains why a fault matches no packet, using the diagnosis of inject/flows. */
#include "cli/cli.h"

#include "inject/flows/flows.h"
#include "inject/selection/plan.h"
#include "lib/array.h"
#include "lib/hits.h"
#include "lib/json.h"

json_t *cli__no_match_reasons(const struct plan *p, bool after_run)
{
	_cleanup_(scopes__reset) struct scopes scopes = {0};
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	_cleanup_(json_decrefp) json_t *scope = plan__scope(p);
	struct scope_run *r = scopes__run(&scopes, "idle");
	json_t *reasons = json_object();
	struct error err;

	/* Errors are ignored: the diagnosis is optional, and the fault works without it. */
	if (!r || !scope || scope_run__parse_scope(r, scope) || snapshot__take("", &s, &err))
		return reasons;
	snapshot__load(&s, SNAPSHOT_TRAFFIC);
	snapshot__load_nat(&s, false);
	for (size_t i = 0; i < r->n_faults; i++) {
		json_t *reason = scope_fault__explain_no_match(r, &r->faults[i], &s, after_run);
		const char *advice = json__text(reason, "advice", NULL);

		if (!reason)
			continue;
		json_object_set_new(reason, "why",
				    json_sprintf("%s%s%s", json__text(reason, "fact", NULL),
						 advice ? "; " : "", advice ?: ""));
		json_object_set_new(reasons, r->faults[i].name, reason);
	}
	return reasons;
}

const char *cli__format_no_match(const json_t *no_match, const char *fault)
{
	return json__text(json_object_get(no_match, fault), "why", NULL);
}

bool cli__hit_nothing(const json_t *fault)
{
	return !json__integer(fault, "matched", 0) && !json__integer(fault, "processes", 0);
}

/* The kernel's counters take precedence over the diagnosis from the sockets. */
static void add_unreadable(json_t *reasons, const json_t *fault)
{
	const json_t *edge;
	size_t i;

	json_array_foreach(json_object_get(fault, "edges"), i, edge) {
		const char *why = hits__unreadable(json__integer(edge, "tls", 0),
						   json__integer(edge, "http2", 0));

		if (why)
			json_object_set_new(reasons, json__text(fault, "name", ""),
					    json_pack("{s:s}", "why", why));
	}
}

/*
 * Returns the key of the narrowest condition of @m that cannot be checked against sockets, or NULL.
 */
static const char *packet_condition(const struct match *m)
{
	const struct {
		bool set;
		const char *key;
	} conditions[] = {
		{m->nth > 1, "nth"},	    {m->http.ratio > 0, "requests"},
		{m->http.set, "http"},	    {*m->sni, "sni"},
		{m->after, "after"},	    {m->connections > 0 || m->existing, "connections"},
		{m->tcp_mask, "tcp_flags"}, {m->state != MATCH_ANY, "state"},
		{m->dscp >= 0, "dscp"},	    {m->length_lo || m->length_hi < UINT16_MAX, "length"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(conditions); i++)
		if (conditions[i].set)
			return conditions[i].key;
	return NULL;
}

/*
 * If the fault has a `match` condition, that rather than a selector may have excluded all packets.
 */
static void add_condition(json_t *reasons, const struct fault *f)
{
	const char *key = packet_condition(&f->match);

	if (key && json_object_get(json_object_get(reasons, f->name), "inconclusive"))
		json_object_set_new(
			reasons, f->name,
			json_pack(
				"{s:o}", "why",
				json_sprintf(
					"no packet met all of its conditions; try without `%s` to see whether there is traffic between them",
					key)));
}

void cli__diagnose_no_match(void *arg, const json_t *faults)
{
	struct no_match_diagnosis *q = arg;
	_cleanup_(cleanup_plan) struct plan *plan = NULL;
	struct error err;
	const json_t *f;
	bool any = false;
	size_t i;

	json_array_foreach(faults, i, f)
		any |= cli__hit_nothing(f);
	if (!any)
		return;
	/* If a target has exited, as a command has, no plan can be built, and only the counters remain. */
	q->reasons = plan__build(q->e, NULL, NULL, &plan, &err) < 0
			     ? json_object()
			     : cli__no_match_reasons(plan, true);
	for (i = 0; i < q->e->n_faults; i++)
		add_condition(q->reasons, &q->e->faults[i]);
	json_array_foreach(faults, i, f)
		add_unreadable(q->reasons, f);
}

void cli__report_no_match(const char *what, const json_t *pre_run, const json_t *post_run,
			  const char *fault)
{
	const char *why = cli__format_no_match(pre_run, fault);

	why = why ?: cli__format_no_match(post_run, fault);
	fprintf(stderr, "chaos: %s%s%s\n", what, why ? ": " : "", why ?: "");
}
