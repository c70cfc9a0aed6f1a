// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/coverage.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <string.h>

static json_t *write_faults(const struct trial *t, const struct trial_fault *kinds, size_t n)
{
	static const char *const triggers[] = {[TRIGGER_START] = "alone",
					       [TRIGGER_LEADER] = "leader",
					       [TRIGGER_FAULT_START] = "during",
					       [TRIGGER_FAULT_END] = "after"};
	json_t *list = json_array();

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];
		size_t k = 0;

		while (k < n && !trial_fault__is_kind(f, &kinds[k]))
			k++;
		json_array_append_new(list, json_pack("{s:I,s:s,s:f,s:f}", "kind", (json_int_t)k,
						      "moment", triggers[f->trigger], "for_s",
						      (double)f->for_ns / NS_PER_S, "wait_s",
						      (double)f->wait_ns / NS_PER_S));
	}
	return list;
}

/* Return the description of @kind: that of a trial, without its duration. */
static json_t *name_kind(const struct trial_fault *kind, const struct trial_servers *p)
{
	const struct trial t = {.n = 1, .v = {*kind}};
	_cleanup_(cleanup_text) struct text description = {0};

	trial__describe(&t, p, &description);
	*strstr(description.v, " for ") = '\0';
	return json_string(description.v);
}

/* ---- classes ---- */

/* Write how long @trials more trials would take, if that is known from earlier ones. */
static void add_estimate(const struct strategy *s, size_t trials, size_t jobs, struct text *t)
{
	int64_t sum = 0, n = 0, minutes;

	for (size_t i = 0; i < s->n; i++) {
		sum += s->v[i].trial.n ? s->v[i].wall_ns : 0;
		n += s->v[i].trial.n && s->v[i].wall_ns;
	}
	if (!n)
		return;
	minutes =
		(sum / n * (int64_t)((trials + jobs - 1) / jobs) + 30 * NS_PER_S) / (60 * NS_PER_S);
	if (minutes)
		text__add(t, " One trial of each would take about %lld min.", (long long)minutes);
	else
		text__add(t, " One trial of each would take less than a minute.");
}

/* Write "@label: a, b." for the bit mask @classes. Returns their number. */
static size_t list_classes(const char *label, unsigned int classes, struct text *t)
{
	size_t n = 0;

	for (enum trial_class c = 0; c < CLASSES; c++)
		if (classes >> c & 1) {
			text__add(t, "%s%s%s", n ? "" : label, n ? ", " : ": ",
				  trial_class__name(c));
			n++;
		}
	if (n)
		text__add(t, ".");
	return n;
}

static void add_sentence(json_t *list, struct text *t)
{
	if (t->n)
		json_array_append_new(list, json_string(t->v));
	t->n = 0;
}

static size_t count_untried(const struct strategy *s, const struct trial_fault *kinds, size_t n)
{
	size_t untried = 0;

	for (size_t k = 0; k < n; k++) {
		bool tried = false;

		for (size_t i = 0; i < s->n; i++)
			tried |= s->v[i].trial.n == 1 && s->v[i].result.verdict != RESULT_RUNNING &&
				 s->v[i].result.verdict != RESULT_INVALID &&
				 s->v[i].origin != ORIGIN_CORPUS &&
				 trial_fault__is_kind(&s->v[i].trial.v[0], &kinds[k]);
		untried += !tried;
	}
	return untried;
}

static bool was_targeted(const struct strategy *s, unsigned int class)
{
	for (const struct trial_entry *x = s->v; x < s->v + s->n; x++)
		for (size_t i = 0; i < x->trial.n; i++)
			if (x->result.verdict != RESULT_RUNNING &&
			    x->result.verdict != RESULT_INVALID &&
			    (trial_fault__service(&x->trial.v[i]) == (int)class ||
			     trial_fault__peer_service(&x->trial.v[i]) == (int)class))
				return true;
	return false;
}

static void describe_untargeted(const struct strategy *s, struct text *t)
{
	const struct trial_servers *p = s->servers;

	for (const struct trial_server *x = p->v; x < p->v + p->n; x++)
		if (!x->member && !was_targeted(s, x->class))
			text__add(t, "%s%s", t->n ? ", " : "No fault targeted: ", x->name);
	if (t->n)
		text__add(t, ".");
}

static void describe_longest(const struct strategy *s, struct text *t)
{
	int64_t longest_ns = 0;
	char time[32];

	for (const struct trial_entry *x = s->v; x < s->v + s->n; x++)
		for (size_t i = 0; i < x->trial.n; i++)
			if (x->result.verdict != RESULT_RUNNING &&
			    x->trial.v[i].for_ns > longest_ns)
				longest_ns = x->trial.v[i].for_ns;
	if (longest_ns)
		text__add(t, "No fault was longer than %s; --vary can test longer ones.",
			  units__format_duration(longest_ns, time, sizeof(time)));
}

/* List the equivalent servers, of which the search faults only one. */
static void describe_equivalent(const struct trial_servers *p, struct text *t)
{
	for (unsigned int c = 0; c < p->n_classes; c++) {
		_cleanup_(cleanup_text) struct text names = {0};
		size_t n = 0;

		for (size_t i = 0; i < p->n; i++)
			if (!p->v[i].member && p->v[i].class == c)
				text__add(&names, "%s%s", n++ ? ", " : "", p->v[i].name);
		if (n > 1)
			text__add(t, "%s%s", t->n ? "; " : "Treated as equivalent: ", names.v);
	}
	if (t->n)
		text__add(t, ".");
}

static json_t *describe_classes(const struct strategy *s, const struct trial_fault *kinds,
				size_t n_kinds, size_t jobs, bool overloaded)
{
	const unsigned int all = ((1u << CLASSES) - 1) & ~(1u << (CLASS_ACTION + TRIAL_PARTITION)),
			   applicable = strategy__classes(s->servers, (1u << TRIAL_ACTIONS) - 1),
			   possible = strategy__classes(s->servers, s->actions);
	const size_t untried = count_untried(s, kinds, n_kinds);
	_cleanup_(cleanup_text) struct text t = {0};
	unsigned int ended = 0, conclusive = 0;
	json_t *list = json_array();
	size_t n, n_early = 0, n_reused = 0;

	for (size_t i = 0; i < s->n; i++) {
		if (!s->v[i].trial.n || s->v[i].result.verdict == RESULT_RUNNING ||
		    s->v[i].origin == ORIGIN_CORPUS)
			continue;
		n_early += s->v[i].ended_early;
		n_reused += s->v[i].reused && s->v[i].result.verdict == RESULT_PASS;
		ended |= 1u << trial__class(&s->v[i].trial);
		conclusive |= (unsigned int)trial_result__is_conclusive(&s->v[i].result, overloaded)
			      << trial__class(&s->v[i].trial);
	}
	list_classes("Tried", conclusive, &t);
	add_sentence(list, &t);
	list_classes("Tried, but inconclusive", ended & ~conclusive, &t);
	add_sentence(list, &t);
	n = list_classes("Not tried", possible & ~ended, &t);
	if (n)
		add_estimate(s, n, jobs, &t);
	add_sentence(list, &t);
	list_classes("Excluded by --faults", applicable & ~possible & ~ended, &t);
	add_sentence(list, &t);
	list_classes("Not applicable to the roles, ports and disks of these servers",
		     all & ~applicable & ~ended, &t);
	add_sentence(list, &t);
	if (untried && n_kinds > 1) {
		text__add(&t,
			  "Of the %zu single faults, counted by type and target, %zu %s not tried.",
			  n_kinds, untried, untried == 1 ? "was" : "were");
		add_estimate(s, untried, jobs, &t);
	}
	add_sentence(list, &t);
	describe_longest(s, &t);
	add_sentence(list, &t);
	describe_untargeted(s, &t);
	add_sentence(list, &t);
	if (s->servers->resource && s->servers->several_resources)
		text__add(
			&t,
			"Leader and followers are those of `%s`; no fault followed the roles of another resource.",
			s->servers->resource);
	add_sentence(list, &t);
	describe_equivalent(s->servers, &t);
	add_sentence(list, &t);
	if (n_reused)
		text__add(
			&t,
			"%zu %s passed on the servers of earlier ones; --fresh starts new ones for each.",
			n_reused, n_reused == 1 ? "trial" : "trials");
	add_sentence(list, &t);
	if (n_early)
		text__add(
			&t,
			"%zu %s ended early, once the system was steady; --fresh runs each to its end.",
			n_early, n_early == 1 ? "trial" : "trials");
	add_sentence(list, &t);
	return list;
}

json_t *coverage__build(const char *name, const struct strategy *s, size_t jobs, bool overloaded)
{
	const struct trial_servers *p = s->servers;
	_cleanup_free_ struct trial_fault *kinds = NULL;
	json_t *names = json_array(), *trials = json_array();
	size_t n;

	strategy__kinds(p, s->actions, &kinds, &n);
	for (size_t i = 0; i < n; i++)
		json_array_append_new(names, name_kind(&kinds[i], p));
	for (size_t i = 1; i < s->n; i++) {
		const struct trial_entry *t = &s->v[i];
		_cleanup_(cleanup_text) struct text description = {0};
		char dir[TRIAL_PATH_SIZE];

		if (t->result.verdict == RESULT_RUNNING || !t->trial.n)
			continue;
		trial__describe(&t->trial, p, &description);
		json_array_append_new(trials,
				      json_pack("{s:I,s:s,s:s,s:s,s:s,s:o}", "id", (json_int_t)i,
						"dir", trial_log__dir(t, i, dir, sizeof(dir)),
						"verdict", trial_verdict_names[t->result.verdict],
						"broke", t->result.reason, "words", description.v,
						"faults", write_faults(&t->trial, kinds, n)));
	}
	return json_pack("{s:s,s:o,s:o,s:o}", "name", name, "kinds", names, "trials", trials,
			 "classes", describe_classes(s, kinds, n, jobs, overloaded));
}
