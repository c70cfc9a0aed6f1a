// SPDX-License-Identifier: GPL-2.0-only
/*
 * follow.c: keeps the members of a run up to date while processes, cgroups, containers, namespaces
 * and addresses of host names appear and disappear. The kernel's events start a new matching at
 * once. Once a second everything is matched in any case, for changes without an event, such as a
 * process that enters another namespace. If all that is chosen on this machine are pods of the
 * members' file, only those that are missing are looked for.
 */
#include "inject/selection/hosts.h"
#include "run/internal.h"
#include "inject/selection/members_file.h"
#include "inject/selection/selection.h"
#include "lib/escape.h"
#include "lib/text.h"

#include <string.h>

enum {
	NEWS_EVENTS_MAX = 64, /* recorded each time */
	NEWS_WORDS_MAX = 4,   /* shown to the user each time, for each endpoint */
	FOLLOW_APART_MS = 20, /* events come in bursts: match once for all of them */
	/*
	 * The pause after a matching is this many times the CPU time that it took, so that at most
	 * a fifth of a CPU is used; but no change waits longer than FOLLOW_APART_MAX_MS.
	 */
	FOLLOW_APART_COSTS = 4,
	FOLLOW_APART_MAX_MS = 300,
	/*
	 * Without an event everything is matched after this time, or after this many times the CPU
	 * time of the last matching: on a machine with thousands of processes such changes are
	 * found later, but cheaply.
	 */
	FOLLOW_EVERY_MS = 900,
	FOLLOW_EVERY_COSTS = 20,
};

struct follow {
	struct run *run;
	struct selection *selection;
	struct watch *watch; /* NULL with select.only_pods */
	/* CLOCK_MONOTONIC: */
	int64_t read_ns;  /* do not read events before */
	int64_t match_ns; /* do not match before, to limit the cost */
	int64_t late_ns;  /* match then, even without an event */
	int64_t retry_ns; /* the next pause while pods of the members' file are not found */
	bool wanted;	  /* an event may have changed what matches */
	bool warned;	  /* the user knows that matching fails */
	bool pending;	  /* the data plane does not know the last change yet */
};

int follow__open(struct run *run, struct error *err)
{
	struct selection *sel = run->plan->selection;
	struct follow *f;
	int r;

	if (!sel->follows)
		return 0;
	f = xcalloc(1, sizeof(*f));
	*f = (struct follow){.run = run, .selection = sel, .wanted = true};
	r = sel->only_pods ? 0 : watch__open(&sel->snapshot, &f->watch);
	if (r) {
		free(f);
		return err__set(err, r, "cannot watch processes and cgroups: %s", strerror(-r));
	}
	run->follow = f;
	return 0;
}

void follow__close(struct run *run)
{
	if (run->follow)
		watch__close(run->follow->watch);
	free(TAKE_PTR(run->follow));
}

int follow__watch_fd(const struct follow *f)
{
	return f && f->watch && clock__now() >= f->read_ns ? watch__fd(f->watch) : -1;
}

int follow__members_fd(const struct follow *f)
{
	return f && f->selection->members ? f->selection->members->inotify : -1;
}

int64_t follow__start(const struct follow *f)
{
	return f && f->selection->members ? f->selection->members->start_ns : 0;
}

int64_t follow__next(const struct follow *f)
{
	int64_t next, now;

	if (!f)
		return INT64_MAX;
	now = clock__now();
	next = f->late_ns;
	if (f->wanted && f->match_ns < next)
		next = f->match_ns;
	if (f->watch && f->read_ns > now && f->read_ns < next)
		next = f->read_ns;
	return next;
}

/* ---- news ---- */

struct teller {
	struct follow *f;
	size_t endpoint;
	size_t events;
	/* those that left, and those that joined: */
	size_t n[2];
	char words[2][256];
};

static void say_endpoint(struct teller *t)
{
	struct run *run = t->f->run;

	for (int joined = 0; joined <= 1; joined++) {
		size_t n = t->n[joined];
		char more[32] = "";

		if (!n)
			continue;
		if (n > NEWS_WORDS_MAX)
			snprintf(more, sizeof(more), " and %zu more", n - NEWS_WORDS_MAX);
		run__say(run, run__time(run), "%s: %s%s %s", run->e->endpoints[t->endpoint].name,
			 t->words[joined], more, joined ? "joined" : "left");
	}
	t->n[0] = t->n[1] = 0;
	t->words[0][0] = t->words[1][0] = 0;
}

static void tell(void *arg, const struct member_change *news)
{
	struct teller *t = arg;
	struct run *run = t->f->run;
	char *words = t->words[news->joined];
	size_t *n = &t->n[news->joined], len;
	char what[2 * sizeof(news->what)];
	struct text safe = text__in(what, sizeof(what));
	json_t *event;

	if (news->endpoint != t->endpoint)
		say_endpoint(t);
	t->endpoint = news->endpoint;
	escape__string(news->what, &safe);
	for (char *c = what; (c = strchr(c, '\n'));)
		*c = '?';
	if ((*n)++ < NEWS_WORDS_MAX) {
		len = strlen(words);
		snprintf(words + len, sizeof(t->words[0]) - len,
			 news->pid ? "%s%.40s %d" : "%s%.40s", *n > 1 ? ", " : "", what, news->pid);
	}
	if (t->events++ >= NEWS_EVENTS_MAX)
		return;
	event = json_pack("{s:s,s:s,s:s}", "endpoint", run->e->endpoints[news->endpoint].name,
			  "event", news->joined ? "joined" : "left", "what", what);
	if (news->pid)
		json_object_set_new(event, "pid", json_integer(news->pid));
	run__record(run, "member", run__time(run), event);
}

/* ---- matching again ---- */

/* The result of a matching. -EINVAL ends the run; the user is told once about other errors. */
static int judge(struct follow *f, int r, const struct error *err)
{
	if (r == -EINVAL)
		return r;
	if (r && !f->warned)
		run__note(f->run, "warning", "cannot find out what the selectors match now: %s",
			  err->msg);
	f->warned |= r != 0;
	return 0;
}

/* False: the file has not changed, or the new one is wrong; then the old members stay. */
static bool reload_members(struct follow *f)
{
	struct error err = {0};
	int r = f->selection->members ? members_file__reload(f->selection->members, &err) : 0;

	if (r < 0)
		run__note(f->run, "warning", "%s; the targets of the faults do not change",
			  err.msg);
	return r > 0;
}

/* @fresh: match in a new snapshot of the machine. Else use the last one. */
static int match_again(struct follow *f, bool fresh, bool *ret_changed, struct error *err)
{
	struct teller t = {.f = f};
	struct snapshot s = {0};
	int r = 0;

	fresh &= f->selection->needs_snapshot;
	if (fresh) {
		f->run->plan->dp.as_of_ns = (uint64_t)clock__now();
		r = selection__snapshot(f->selection, f->selection->snapshot.root, &s, err);
	}
	if (!r)
		r = selection__update(f->selection, fresh ? &s : NULL, tell, &t, ret_changed, err);
	say_endpoint(&t);
	if (t.events > NEWS_EVENTS_MAX)
		run__note(f->run, "info", "%zu more joined or left", t.events - NEWS_EVENTS_MAX);
	return r;
}

/* Did the fault have a window between @from and @to, in run time? */
static bool has_window(const struct windows *w, int64_t from, int64_t to)
{
	size_t k = timeline__first(w, from);

	return k < w->n && w->v[k].start_ns < to;
}

void follow__say_gap(const struct follow *f)
{
	const struct members_file *m = f->selection->members;
	struct run *run = f->run;
	int64_t from, to = run__time(run);
	bool stayed = run->took_over;
	char names[200];
	struct text off = text__in(names, sizeof(names));
	const char *why;

	if (!m || !m->off_since_ns)
		return;
	why = json_string_value(json_object_get(json_object_get(m->root, "off"), "why"));
	from = clock__from_realtime(m->off_since_ns) - run->t0_ns;
	from = from < 0 ? 0 : from;
	if (stayed && to > from + LEASE_KEPT_S * NS_PER_S) {
		from += LEASE_KEPT_S * NS_PER_S;
		stayed = false;
	}
	for (const struct fault_state *fs = run->faults; fs->f; fs++)
		if (has_window(fs->windows, from, to) &&
		    (!stayed || fault__is_process(fs->f) ||
		     !dataplane__fault_outlives_process(run->dp, fs->i)))
			text__add(&off, "%s%s", off.n ? ", " : "", fs->f->name);
	if (off.n)
		run__note(run, "warning",
			  "the faults were off for %.1f s, until %.1f s after the start: %s%s%s%s",
			  (double)(to - from) / NS_PER_S, (double)to / NS_PER_S,
			  why ? why : "no reason is known", stayed ? " (only " : "",
			  stayed ? names : "", stayed ? "; the others stayed on)" : "");
	else if (stayed)
		run__note(
			run, "info",
			"the faults stayed on for %.1f s without a process, until %.1f s after the start: %s",
			(double)(to - from) / NS_PER_S, (double)to / NS_PER_S,
			why ? why : "no reason is known");
}

/* Namespaces without members are closed only after the data plane has detached from them. */
static void update_data_plane(struct follow *f)
{
	f->pending = run__resync(f->run, true) < 0;
	scope__publish(f->run);
	if (!f->pending)
		selection__close_unused(f->selection);
}

/* The members' file or the addresses of host names may have changed. */
static void exempt_node(struct follow *f)
{
	struct plan *p = f->run->plan;
	int r = exempt__node(&p->node_exempts, &p->dp, f->run->dp, f->selection->members);

	if (r)
		run__note(f->run, "warning", "cannot exempt this node's addresses: %s",
			  strerror(-r));
}

static int match_all(struct follow *f, struct error *err)
{
	int64_t began = clock__cpu(), cost, rest, every = FOLLOW_EVERY_MS * NS_PER_MS;
	bool changed = false;
	int r;

	reload_members(f);
	r = match_again(f, !f->selection->only_pods || selection__lacks_pods(f->selection),
			&changed, err);
	if (!r)
		f->warned = false;
	r = judge(f, r, err);
	if (changed || run_places__lack_address(f->run))
		observe__follow(f->run);
	if (changed || f->pending)
		update_data_plane(f);
	if (f->selection->members)
		exempt_node(f);
	cost = clock__cpu() - began;
	if (cost * FOLLOW_EVERY_COSTS > every)
		every = cost * FOLLOW_EVERY_COSTS;
	rest = clamp(cost * FOLLOW_APART_COSTS, FOLLOW_APART_MS * NS_PER_MS,
		     FOLLOW_APART_MAX_MS * NS_PER_MS);
	/* Without events, look again soon for a pod that has not started yet. */
	f->wanted = f->selection->only_pods && f->selection->n_missing;
	if (f->wanted && rest < f->retry_ns)
		rest = f->retry_ns < every ? f->retry_ns : every;
	f->retry_ns = 2 * rest;
	f->match_ns = clock__now() + rest;
	f->late_ns = clock__now() + every;
	return r;
}

/*
 * A change of the members' file takes effect at once. Most of it is addresses, and pods that are in
 * the last snapshot already; only for other pods is a new snapshot needed.
 */
static int read_members(struct follow *f, struct error *err)
{
	bool changed = false;
	int r;

	if (!reload_members(f))
		return 0;
	r = match_again(f, false, &changed, err);
	if (changed)
		observe__follow(f->run);
	if (changed || f->pending)
		update_data_plane(f);
	exempt_node(f);
	f->wanted |= f->selection->n_missing > 0;
	f->retry_ns = 0;
	return judge(f, r, err);
}

static void read_events(struct follow *f, int64_t now)
{
	struct changes c = {0};

	watch__read(f->watch, &c);
	f->read_ns = now + FOLLOW_APART_MS * NS_PER_MS;
	if (!f->wanted)
		f->wanted = selection__may_change(f->selection, &c);
	changes__reset(&c);
}

int follow__tick(struct follow *f, struct error *err)
{
	int64_t now = clock__now();
	int r;

	if (!f)
		return 0;
	if (f->watch && now >= f->read_ns)
		read_events(f, now);
	if (f->selection->hosts && hosts__have_changed(f->selection->hosts))
		f->wanted = true;
	if (f->selection->members && members_file__drain(f->selection->members)) {
		r = read_members(f, err);
		if (r)
			return r;
	}
	if ((f->wanted && now >= f->match_ns) || now >= f->late_ns)
		return match_all(f, err);
	return 0;
}
