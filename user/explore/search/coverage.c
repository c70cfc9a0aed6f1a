// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/coverage.h"

#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

static bool is_kind(const struct trial_fault *f, const struct trial_fault *kind)
{
	return f->action == kind->action && f->who == kind->who && f->peer == kind->peer &&
	       f->way == kind->way && (f->who != WHO_NODE || f->class == kind->class) &&
	       (f->peer != WHO_NODE || f->peer_class == kind->peer_class);
}

static json_t *write_faults(const struct trial *t, const struct trial_fault *kinds, size_t n)
{
	static const char *const moments[] = {[MOMENT_START] = "alone",
					      [MOMENT_LEADER] = "leader",
					      [MOMENT_BEGINS] = "during",
					      [MOMENT_ENDS] = "after"};
	json_t *list = json_array();

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];
		size_t k = 0;

		while (k < n && !is_kind(f, &kinds[k]))
			k++;
		json_array_append_new(list, json_pack("{s:I,s:s,s:f,s:f}", "kind", (json_int_t)k,
						      "moment", moments[f->moment], "for_s",
						      (double)f->for_ns / NS_PER_S, "wait_s",
						      (double)f->wait_ns / NS_PER_S));
	}
	return list;
}

/* What @kind does, in words: the description of a trial without its length. */
static json_t *name_kind(const struct trial_fault *kind, const struct servers *p)
{
	const struct trial t = {.n = 1, .v = {*kind}};
	_cleanup_(cleanup_text) struct text words = {0};

	trial__describe(&t, p, &words);
	*strstr(words.v, " for ") = '\0';
	return json_string(words.v);
}

json_t *map__make(const char *name, const struct record *r, const struct servers *p,
		  unsigned int actions, json_t *found)
{
	_cleanup_free_ struct trial_fault *kinds = NULL;
	json_t *names = json_array(), *trials = json_array();
	size_t n;

	strategy__kinds(p, actions, &kinds, &n);
	for (size_t i = 0; i < n; i++)
		json_array_append_new(names, name_kind(&kinds[i], p));
	for (size_t i = 1; i < r->n; i++) {
		const struct tried *t = &r->v[i];
		_cleanup_(cleanup_text) struct text words = {0};
		char dir[RECORD_DIR_SIZE];

		if (t->seen.verdict == SEEN_RUNNING || !t->trial.n)
			continue;
		trial__describe(&t->trial, p, &words);
		json_array_append_new(trials,
				      json_pack("{s:I,s:s,s:s,s:s,s:s,s:o}", "id", (json_int_t)i,
						"dir", record__dir(t, i, dir, sizeof(dir)),
						"verdict", seen_words[t->seen.verdict], "broke",
						t->seen.broke, "words", words.v, "faults",
						write_faults(&t->trial, kinds, n)));
	}
	return json_pack("{s:s,s:o,s:o,s:O*}", "name", name, "kinds", names, "trials", trials,
			 "found", found);
}
