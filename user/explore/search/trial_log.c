// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/trial_log.h"

#include "explore/trials_file.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "judge/analysis/format.h"

#include <stdio.h>
#include <string.h>

static const char *const origin_names[] = {[ORIGIN_SEARCH] = "search",
					   [ORIGIN_FOLLOW_UP] = "follow-up",
					   [ORIGIN_CORPUS] = "corpus",
					   [ORIGIN_SHRINK] = "shrink"};

static json_t *superseded_to_json(const struct superseded_run *x)
{
	if (!*x->violation)
		return NULL;
	return json_pack("{s:o,s:i,s:b,s:b,s:I}", "violation", json_utf8(x->violation), "attempt",
			 (int)x->attempt, "reused", x->reused, "availability_only",
			 x->availability_only, "unrecovered_ns", (json_int_t)x->unrecovered_ns);
}

static struct superseded_run superseded_from_json(const json_t *j)
{
	struct superseded_run x = {.attempt = (unsigned int)json__integer(j, "attempt", 1),
				   .unrecovered_ns = json__integer(j, "unrecovered_ns", 0),
				   .reused = json_is_true(json_object_get(j, "reused")),
				   .availability_only =
					   json_is_true(json_object_get(j, "availability_only"))};

	snprintf(x.violation, sizeof(x.violation), "%s", json__text(j, "violation", ""));
	return x;
}

/*
 * Parse one line of an earlier search. A later line of a trial replaces the earlier one. An
 * unfinished trial has a line only if one of its runs has shown a violation.
 */
static void read_trial(struct trial_log *r, const json_t *line)
{
	const size_t id = (size_t)json__integer(line, "id", 0);
	struct trial_entry t = {0};

	if (trial__from_json(json_object_get(line, "trial"), &t.trial) < 0)
		return;
	trial_result__from_json(json_object_get(line, "seen"), &t.result);
	t.attempts = (unsigned int)json__integer(line, "attempts", 1);
	t.reused = json_is_true(json_object_get(line, "reused"));
	t.previous = (size_t)CLAMP(json__integer(line, "previous", 0), 0, (int64_t)id);
	t.superseded = superseded_from_json(json_object_get(line, "superseded"));
	t.ended_early = json_is_true(json_object_get(line, "ended_early"));
	t.min_tail_ns = json__integer(line, "min_tail_ns", 0);
	t.wall_ns = json__integer(line, "wall_ns", 0);
	t.duration_ns = json__integer(line, "duration_ns", 0);
	t.suspect = CLAMP(json__integer(line, "suspect", 0), SUSPECT_NO, SUSPECT_REPEATED);
	for (enum trial_origin o = 0; o < ARRAY_SIZE(origin_names); o++)
		if (!strcmp(json__text(line, "origin", ""), origin_names[o]))
			t.origin = o;
	while (r->n <= id)
		ARRAY_ADD(r->v, r->n)->result.verdict = RESULT_INVALID;
	r->v[id] = t;
}

int trial_log__open(const char *out, uint64_t hash, uint64_t *seed, struct trial_log *ret,
		    struct error *err)
{
	json_auto_t *earlier = NULL;
	struct trial_log log = {.fd = trials_file__open(out, hash, seed, &earlier, err)};
	const json_t *line;
	size_t i;

	if (log.fd < 0)
		return log.fd;
	json_array_foreach(earlier, i, line)
		read_trial(&log, line);
	log.resumed = log.n;
	*ret = log;
	return 0;
}

void trial_log__close(struct trial_log *r)
{
	safe_close(r->fd);
	free(r->v);
	*r = (struct trial_log){.fd = -1};
}

size_t trial_log__add(struct trial_log *r, const struct trial *t)
{
	ARRAY_ADD(r->v, r->n)->trial = *t;
	return r->n - 1;
}

const char *trial_log__dir(const struct trial_entry *t, size_t id, char *buf, size_t size)
{
	if (t->attempts > 1)
		snprintf(buf, size, "trials/%zu-%u", id, t->attempts);
	else
		snprintf(buf, size, "trials/%zu", id);
	return buf;
}

int trial_log__write(const struct trial_log *r, size_t id, const struct trial_result *result,
		     const char *description)
{
	const struct trial_entry *t = &r->v[id];
	char dir[TRIAL_PATH_SIZE];
	json_auto_t *line = json_pack(
		"{s:I,s:s,s:i,s:s,s:o,s:o,s:s,s:I,s:b,s:I,s:o*,s:b,s:I,s:I,s:i}", "id",
		(json_int_t)id, "dir", trial_log__dir(t, id, dir, sizeof(dir)), "attempts",
		(int)t->attempts, "words", description, "trial", trial__to_json(&t->trial), "seen",
		trial_result__to_json(result), "origin", origin_names[t->origin], "wall_ns",
		(json_int_t)t->wall_ns, "reused", t->reused, "previous", (json_int_t)t->previous,
		"superseded", superseded_to_json(&t->superseded), "ended_early", t->ended_early,
		"min_tail_ns", (json_int_t)t->min_tail_ns, "duration_ns",
		(json_int_t)t->duration_ns, "suspect", (int)t->suspect);

	return trials_file__append(r->fd, line);
}

int trial_log__finish(struct trial_log *r, const char *outcome)
{
	return trials_file__finish(r->fd, outcome);
}
