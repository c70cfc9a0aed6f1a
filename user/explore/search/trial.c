// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/trial.h"

#include "lib/hash.h"
#include "lib/json.h"
#include "lib/units.h"

#include <errno.h>
#include <string.h>

const char *const trial_action_words[] = {"partition", "pause", "kill", "restart", "delay",
					  "loss",      "reset", "disk", NULL};

/* ---- times ---- */

static int64_t begin_of(const struct trial *t, size_t i, int64_t elect_ns)
{
	const struct trial_fault *f = &t->v[i];
	int64_t before = i ? begin_of(t, i - 1, elect_ns) : 0;

	switch (f->moment) {
	case MOMENT_LEADER:
		return before + elect_ns + f->wait_ns;
	case MOMENT_ENDS:
		return before + t->v[i - 1].for_ns + f->wait_ns;
	default:
		return before + f->wait_ns;
	}
}

int64_t trial__duration(const struct trial *t, int64_t elect_ns)
{
	int64_t end = 0;

	for (size_t i = 0; i < t->n; i++) {
		int64_t over = begin_of(t, i, elect_ns) + t->v[i].for_ns;

		end = over > end ? over : end;
	}
	return end + t->tail_ns;
}

/* ---- the file ---- */

static const char *node_of(const struct servers *p, unsigned int class, size_t nth)
{
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].class == class && !p->v[i].member && !nth--)
			return p->v[i].name;
	return "?";
}

/* Write the members from number @from to before @to. */
static void write_members(const struct servers *p, size_t from, size_t to, struct text *out)
{
	bool any = false;
	size_t n = 0;

	text__add(out, "[");
	for (size_t i = 0; i < p->n; i++) {
		if (!p->v[i].member || n++ < from || n > to)
			continue;
		text__add(out, "%s%s", any ? ", " : "", p->v[i].name);
		any = true;
	}
	text__add(out, "]");
}

static void write_who(const struct trial_fault *f, bool peer, const struct servers *p,
		      struct text *out)
{
	const enum who who = peer ? f->peer : f->who;
	const size_t random = who == WHO_FOLLOWER   ? 1
			      : who == WHO_MINORITY ? (p->n_members - 1) / 2
			      : who == WHO_MAJORITY ? p->n_members / 2 + 1
						    : 0; /* all with this role */

	if (who == WHO_MEMBERS)
		return write_members(p, 0, p->n, out);
	if (who == WHO_NODE || who == WHO_OTHER) {
		text__add(out, "%s",
			  node_of(p, peer && who == WHO_NODE ? f->peer_class : f->class,
				  who == WHO_OTHER));
		return;
	}
	text__add(out, "{role: %s", who == WHO_LEADER ? "leader" : "follower");
	/* Name the resource only once in a fault. */
	if (p->several && p->resource && (!peer || f->who == WHO_NODE))
		text__add(out, ", resource: %s", p->resource);
	if (random)
		text__add(out, ", random: %zu", random);
	text__add(out, "}");
}

/* Its name is its action, with a number if an earlier fault has the same action. */
static void write_name(const struct trial *t, size_t i, struct text *out)
{
	unsigned int n = 1;

	for (size_t k = 0; k < i; k++)
		n += t->v[k].action == t->v[i].action;
	text__add(out, "%s",
		  t->v[i].action == TRIAL_CUT ? "cut" : trial_action_words[t->v[i].action]);
	if (n > 1)
		text__add(out, "-%u", n);
}

static void write_moment(const struct trial *t, size_t i, const struct servers *p, struct text *out)
{
	const struct trial_fault *f = &t->v[i];
	char time[32];

	units__format_duration(f->wait_ns, time, sizeof(time));
	if (f->moment == MOMENT_START || !i) {
		text__add(out, "at: %s", time);
		return;
	}
	if (f->moment == MOMENT_LEADER) {
		/* Counts only changes of leader that the fault before it has caused. */
		text__add(out, "after: {leader_change: %s", p->resource);
		if (f->wait_ns)
			text__add(out, ", wait: %s", time);
	} else {
		text__add(out, "after: {fault: ");
		write_name(t, i - 1, out);
		text__add(out, ", %s: %s", f->moment == MOMENT_BEGINS ? "begins" : "ends", time);
	}
	text__add(out, "}");
}

static void write_partition(const struct trial_fault *f, const struct servers *p, struct text *out)
{
	text__add(out, "partition: {");
	if (f->who == WHO_MEMBERS) {
		const size_t minority = (p->n_members - 1) / 2;

		text__add(out, "halves: [");
		write_members(p, 0, minority, out);
		text__add(out, ", ");
		write_members(p, minority, p->n, out);
		text__add(out, "]");
	} else if (f->peer == WHO_NOBODY) {
		text__add(out, "isolate: ");
		write_who(f, false, p, out);
	} else if (f->way == WAY_BOTH) {
		text__add(out, "halves: [");
		write_who(f, false, p, out);
		text__add(out, ", ");
		write_who(f, true, p, out);
		text__add(out, "]");
	} else {
		text__add(out, "simplex: {from: ");
		write_who(f, f->way == WAY_IN, p, out);
		text__add(out, ", to: ");
		write_who(f, f->way == WAY_OUT, p, out);
		text__add(out, "}");
	}
	text__add(out, "}");
}

static void write_packets(const struct trial_fault *f, const struct servers *p, struct text *out)
{
	text__add(out, "%s: ", f->way == WAY_IN ? "to" : "from");
	write_who(f, false, p, out);
	if (f->peer != WHO_NOBODY) {
		text__add(out, ", %s: ", f->way == WAY_IN ? "from" : "to");
		write_who(f, true, p, out);
	}
	if (f->way == WAY_BOTH)
		text__add(out, ", direction: both");
	text__add(out, ", %s",
		  f->action == TRIAL_DELAY  ? "delay: 500ms"
		  : f->action == TRIAL_LOSS ? "loss: 30%"
					    : "reset: true");
}

void trial__write_faults(const struct trial *t, const struct servers *p, const char *indent,
			 struct text *out)
{
	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];
		char time[32];

		text__add(out, "%s- {name: ", indent);
		write_name(t, i, out);
		text__add(out, ", ");
		write_moment(t, i, p, out);
		text__add(out, ", for: %s, ",
			  units__format_duration(f->for_ns, time, sizeof(time)));
		if (f->action == TRIAL_CUT) {
			write_partition(f, p, out);
		} else if (f->action >= TRIAL_DELAY && f->action <= TRIAL_RESET) {
			write_packets(f, p, out);
		} else {
			text__add(out, "to: ");
			write_who(f, false, p, out);
			text__add(out, ", %s: %s", trial_action_words[f->action],
				  f->action == TRIAL_DISK ? "errors" : "true");
		}
		text__add(out, "}\n");
	}
}

/* ---- in words ---- */

static void say_who(const struct trial_fault *f, bool peer, const struct servers *p, bool again,
		    struct text *out)
{
	static const char *const words[] = {[WHO_LEADER] = "leader",
					    [WHO_FOLLOWER] = "one follower",
					    [WHO_FOLLOWERS] = "all followers",
					    [WHO_MINORITY] = "a minority of followers",
					    [WHO_MAJORITY] = "a majority of followers",
					    [WHO_MEMBERS] = "all servers"};
	const enum who who = peer ? f->peer : f->who;

	if (who < WHO_NODE)
		text__add(out, "%s%s", again && who == WHO_LEADER ? "new " : "", words[who]);
	else
		write_who(f, peer, p, out);
}

static void say_action(const struct trial_fault *f, const struct servers *p, struct text *out)
{
	static const char *const done[] = {"cut off", "paused",	   "killed", "restarted",
					   "delayed", "with loss", "reset",  "with disk errors"};
	static const char *const ways[] = {"", ", only what it sends", ", only what it gets"};

	if (f->action == TRIAL_CUT && f->who == WHO_MEMBERS) {
		text__add(out, " cut into two halves");
	} else if (f->action == TRIAL_CUT && f->peer != WHO_NOBODY) {
		text__add(out, " cut from ");
		say_who(f, true, p, false, out);
	} else {
		text__add(out, " %s", done[f->action]);
	}
	text__add(out, "%s", ways[f->way]);
}

void trial__describe(const struct trial *t, const struct servers *p, struct text *out)
{
	char time[32];

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];

		if (i)
			text__add(out, "; ");
		if (i && f->wait_ns)
			text__add(out, "%s ",
				  units__format_duration(f->wait_ns, time, sizeof(time)));
		if (i)
			text__add(out, "%s",
				  f->moment == MOMENT_LEADER   ? "after the change of leader, "
				  : f->moment == MOMENT_BEGINS ? "after its beginning, "
							       : "after its end, ");
		say_who(f, false, p, i && f->moment == MOMENT_LEADER, out);
		say_action(f, p, out);
		text__add(out, " for %s", units__format_duration(f->for_ns, time, sizeof(time)));
	}
}

/* ---- identity ---- */

static uint64_t hash(const struct trial *t, bool exact)
{
	uint64_t h = HASH_START;

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];
		const int64_t parts[] = {f->action,
					 f->who,
					 f->who == WHO_NODE ? f->class : 0,
					 f->peer,
					 f->peer == WHO_NODE ? f->peer_class : 0,
					 f->way,
					 f->moment,
					 exact ? f->wait_ns : 0,
					 exact ? f->for_ns : f->span};

		h = hash__more(h, parts, sizeof(parts));
	}
	return h;
}

uint64_t trial__kind(const struct trial *t)
{
	return hash(t, false);
}

uint64_t trial__hash(const struct trial *t)
{
	return hash(t, true);
}

/* ---- the record ---- */

static const char *const who_words[] = {"",	    "leader",  "follower", "followers", "minority",
					"majority", "members", "node",	   "other",	NULL};
static const char *const way_words[] = {"both", "out", "in", NULL};
static const char *const moment_words[] = {"start", "leader_change", "begins", "ends", NULL};
static const char *const span_words[] = {"long", "short", "edge", NULL};

json_t *trial__to_json(const struct trial *t)
{
	json_t *list = json_array();

	for (size_t i = 0; i < t->n; i++) {
		const struct trial_fault *f = &t->v[i];

		json_array_append_new(
			list,
			json_pack("{s:s,s:s,s:i,s:s,s:i,s:s,s:s,s:s,s:I,s:I}", "action",
				  trial_action_words[f->action], "who", who_words[f->who], "class",
				  (int)f->class, "peer", who_words[f->peer], "peer_class",
				  (int)f->peer_class, "way", way_words[f->way], "moment",
				  moment_words[f->moment], "span", span_words[f->span], "wait_ns",
				  (json_int_t)f->wait_ns, "for_ns", (json_int_t)f->for_ns));
	}
	return json_pack("{s:o,s:I}", "faults", list, "tail_ns", (json_int_t)t->tail_ns);
}

/* Returns the index of the word at @key. If it is not one of @words, sets @failed to -EINVAL. */
static unsigned int read_word(const json_t *j, const char *key, const char *const *words,
			      int *failed)
{
	const char *word = json__text(j, key, "?");

	for (unsigned int i = 0; words[i]; i++)
		if (!strcmp(words[i], word))
			return i;
	*failed = -EINVAL;
	return 0;
}

int trial__from_json(const json_t *j, struct trial *ret)
{
	const json_t *list = json_object_get(j, "faults"), *x;
	struct trial t = {.n = json_array_size(list), .tail_ns = json__integer(j, "tail_ns", 0)};
	int r = t.n <= TRIAL_FAULTS && t.tail_ns >= 0 ? 0 : -EINVAL;
	size_t i;

	if (r)
		return r;
	json_array_foreach(list, i, x) {
		struct trial_fault *f = &t.v[i];

		f->action = (enum trial_action)read_word(x, "action", trial_action_words, &r);
		f->who = (enum who)read_word(x, "who", who_words, &r);
		f->peer = (enum who)read_word(x, "peer", who_words, &r);
		f->way = (enum way)read_word(x, "way", way_words, &r);
		f->moment = (enum moment)read_word(x, "moment", moment_words, &r);
		f->span = (enum span)read_word(x, "span", span_words, &r);
		f->class = (unsigned int)json__integer(x, "class", 0);
		f->peer_class = (unsigned int)json__integer(x, "peer_class", 0);
		f->wait_ns = json__integer(x, "wait_ns", 0);
		f->for_ns = json__integer(x, "for_ns", 0);
		if (f->wait_ns < 0 || f->for_ns <= 0)
			r = -EINVAL;
	}
	if (!r)
		*ret = t;
	return r;
}
