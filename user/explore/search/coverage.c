// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/coverage.h"

#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

static bool is_kind(const struct trial_fault *f, const struct trial_fault *kind)
{
	return f->action == kind->action && f->target == kind->target && f->peer == kind->peer &&
	       f->direction == kind->direction &&
	       (f->target != VICTIM_NODE || f->class == kind->class) &&
	       (f->peer != VICTIM_NODE || f->peer_class == kind->peer_class);
}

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

		while (k < n && !is_kind(f, &kinds[k]))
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

json_t *coverage__build(const char *name, const struct trial_log *r, const struct trial_servers *p,
			unsigned int actions, json_t *found)
{
	_cleanup_free_ struct trial_fault *kinds = NULL;
	json_t *names = json_array(), *trials = json_array();
	size_t n;

	strategy__kinds(p, actions, &kinds, &n);
	for (size_t i = 0; i < n; i++)
		json_array_append_new(names, name_kind(&kinds[i], p));
	for (size_t i = 1; i < r->n; i++) {
		const struct trial_entry *t = &r->v[i];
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
	return json_pack("{s:s,s:o,s:o,s:O*}", "name", name, "kinds", names, "trials", trials,
			 "found", found);
}
