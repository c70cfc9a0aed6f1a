// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/reconcile.h"
#include "inject/selection/exits.h"
#include "inject/selection/hosts.h"
#include "inject/selection/members_file.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/str/escape.h"
#include "lib/text.h"

#include <string.h>

enum {
	CHANGE_EVENTS_MAX = 64, /* changes that are recorded per pass */
	CHANGE_NAMES_MAX = 4,	/* members that are named in a log line, per pass and endpoint */
	CHURN_LINES = 4,	/* log lines about the processes of an endpoint, until they pause */
	CHURN_PAUSE_S = 30,
	DEBOUNCE_MS = 20, /* events come in bursts; one pass covers all of them */
	/*
	 * The pause after a pass is this multiple of the CPU time that it took, so that matching
	 * uses at most a fifth of a CPU. No change waits longer than DEBOUNCE_MAX_MS, though.
	 */
	DEBOUNCE_COST_FACTOR = 4,
	DEBOUNCE_MAX_MS = 300,
	/*
	 * Without an event, everything is matched after this interval, or after this multiple of
	 * the CPU time of the last pass. On a host with thousands of processes such changes are
	 * found later, but cheaply.
	 */
	RESCAN_MS = 900,
	RESCAN_COST_FACTOR = 20,
};

/* A server such as PostgreSQL forks for each connection, which would flood the terminal. */
struct churn {
	int64_t last_ns;
	size_t lines;
};

struct reconciler {
	struct churn *churn; /* by endpoint */
	const struct inject_context *ctx;
	struct selection *selection;
	struct host_watch *watch; /* NULL with selection.only_pods */
	/* These three are CLOCK_MONOTONIC. */
	int64_t read_ns;   /* earliest time to read events */
	int64_t match_ns;  /* earliest time to match, which bounds the cost */
	int64_t rescan_ns; /* time to match even without an event */
	int64_t retry_ns;  /* backoff while pods of the members file are missing */
	bool dirty;	   /* an event may have changed what matches */
	bool scope_changed;
	bool pending; /* the last change has not reached the data plane yet */
};

int reconciler__open(const struct inject_context *ctx, struct reconciler **ret, struct error *err)
{
	struct selection *sel = ctx->plan->selection;
	struct reconciler *rc;
	int r;

	if (!sel->dynamic)
		return 0;
	rc = xcalloc(1, sizeof(*rc));
	*rc = (struct reconciler){.ctx = ctx, .selection = sel, .dirty = true};
	r = sel->only_pods ? 0 : host_watch__open(&sel->snapshot, &rc->watch);
	if (r) {
		free(rc);
		return err__set(err, r, "cannot watch processes and cgroups: %s", strerror(-r));
	}
	rc->churn = xcalloc(ctx->e->n_endpoints + 1, sizeof(*rc->churn));
	*ret = rc;
	return 0;
}

void reconciler__close(struct reconciler *rc)
{
	if (!rc)
		return;
	host_watch__close(rc->watch);
	free(rc->churn);
	free(rc);
}

int reconciler__watch_fd(const struct reconciler *rc)
{
	return rc && rc->watch && clock__now() >= rc->read_ns ? host_watch__fd(rc->watch) : -1;
}

int reconciler__members_fd(const struct reconciler *rc)
{
	return rc && rc->selection->members ? rc->selection->members->inotify : -1;
}

int64_t reconciler__next(const struct reconciler *rc)
{
	int64_t next, now;

	if (!rc)
		return INT64_MAX;
	now = clock__now();
	next = rc->rescan_ns;
	if (rc->dirty && rc->match_ns < next)
		next = rc->match_ns;
	if (rc->watch && rc->read_ns > now && rc->read_ns < next)
		next = rc->read_ns;
	return next;
}

/* ---- reporting changes ---- */

struct change_log {
	struct reconciler *rc;
	size_t endpoint;
	size_t events;
	/* Index 0 is for members that left, index 1 for those that joined. */
	size_t n[2];
	char names[2][256];
	bool has_others; /* some of them are not processes */
};

/* Counts a line about the processes of an endpoint, and returns true if it is one too many. */
static bool is_churn(const struct change_log *changes)
{
	const struct inject_context *ctx = changes->rc->ctx;
	struct churn *c = &changes->rc->churn[changes->endpoint];
	const int64_t now = journal__now(ctx->journal);

	if (now - c->last_ns > CHURN_PAUSE_S * NS_PER_S)
		c->lines = 0;
	c->last_ns = now;
	if (c->lines++ == CHURN_LINES)
		journal__log(ctx->journal, now,
			     "%s: processes keep joining and leaving; the rest are not shown",
			     ctx->e->endpoints[changes->endpoint].name);
	return c->lines > CHURN_LINES;
}

static void log_endpoint(struct change_log *changes)
{
	const struct inject_context *ctx = changes->rc->ctx;

	for (int joined = 0; joined <= 1; joined++) {
		size_t n = changes->n[joined];
		char more[32] = "";

		if (!n || (!changes->has_others && is_churn(changes)))
			continue;
		if (n > CHANGE_NAMES_MAX)
			snprintf(more, sizeof(more), " and %zu more", n - CHANGE_NAMES_MAX);
		journal__log(ctx->journal, journal__now(ctx->journal), "%s: %s%s %s",
			     ctx->e->endpoints[changes->endpoint].name, changes->names[joined],
			     more, joined ? "joined" : "left");
	}
	changes->n[0] = changes->n[1] = 0;
	changes->has_others = false;
	changes->names[0][0] = changes->names[1][0] = 0;
}

static void report_change(void *arg, const struct member_change *change)
{
	struct change_log *changes = arg;
	const struct inject_context *ctx = changes->rc->ctx;
	char *names = changes->names[change->joined];
	size_t *n = &changes->n[change->joined], len;
	char what[2 * sizeof(change->what)];
	struct text safe = text__in(what, sizeof(what));
	json_t *event;

	if (change->endpoint != changes->endpoint)
		log_endpoint(changes);
	changes->endpoint = change->endpoint;
	changes->has_others |= !change->pid;
	if (change->joined)
		impairments__added(ctx->impairments, journal__now(ctx->journal));
	escape__string(change->what, &safe);
	for (char *c = what; (c = strchr(c, '\n'));)
		*c = '?';
	if ((*n)++ < CHANGE_NAMES_MAX) {
		len = strlen(names);
		snprintf(names + len, sizeof(changes->names[0]) - len,
			 change->pid ? "%s%.40s %d" : "%s%.40s", *n > 1 ? ", " : "", what,
			 change->pid);
	}
	if (changes->events++ >= CHANGE_EVENTS_MAX)
		return;
	event = json_pack("{s:s,s:s,s:s}", "endpoint", ctx->e->endpoints[change->endpoint].name,
			  "event", change->joined ? "joined" : "left", "what", what);
	if (change->pid)
		json_object_set_new(event, "pid", json_integer(change->pid));
	journal__event(ctx->journal, EVENT_MEMBER, journal__now(ctx->journal), event);
}

/* ---- matching again ---- */

/* Passes on -EINVAL, which ends the run. After other errors the old members stay in effect. */
static int handle_match_error(struct reconciler *rc, int r, struct error *err)
{
	if (r == -EINVAL)
		return r;
	if (r) {
		err__prefix(err, "cannot update what the selectors match");
		inject_context__updated(rc->ctx, UPDATE_SELECTORS, err->msg);
	}
	return 0;
}

static const char *contested_address(const struct selection *sel, const struct dp_side *side)
{
	for (size_t i = 0; i < side->n_members; i++) {
		const struct selection_member *x = &sel->v[side->members[i]];
		size_t n;
		const struct member_pod *v =
			members_file__pods(sel->members, x->endpoint, x->index, &n);

		if (n && v->contested && !v->here)
			return v->contested;
	}
	return NULL;
}

/*
 * While two machines have the same floating address, a third cannot tell whose packets it sees.
 * Those two can, because it is their own.
 */
static void check_floating_addresses(const struct reconciler *rc)
{
	const struct selection *sel = rc->selection;
	_cleanup_free_ char *message = NULL;
	const char *address = NULL;

	for (const struct dp_fault *f = sel->dp->faults; f < sel->dp->faults + sel->dp->n_faults;
	     f++)
		for (size_t i = 0; i < f->n_edges && !address; i++)
			address = contested_address(sel, &f->edges[i].from)
					  ?: contested_address(sel, &f->edges[i].to);
	for (size_t i = 0; address && i < sel->members->n_pods; i++)
		if (sel->members->pods[i].here &&
		    !strcmp(sel->members->pods[i].contested ?: "", address))
			address = NULL;
	if (address)
		message = xasprintf(
			"several machines have the address %s, so a fault between this machine and one of them misses its packets",
			address);
	inject_context__updated(rc->ctx, UPDATE_FLOATING_ADDRESSES, message);
}

/* Returns false if the file is unchanged or invalid. The old members then stay in effect. */
static bool reload_members(struct reconciler *rc)
{
	struct error err = {0};
	int r = rc->selection->members ? members_file__reload(rc->selection->members, &err) : 0;
	_cleanup_free_ char *message =
		r < 0 ? xasprintf("%s; the targets of the faults do not change", err.msg) : NULL;

	if (r)
		inject_context__updated(rc->ctx, UPDATE_MEMBERS_FILE, message);
	if (rc->selection->members && rc->selection->e->has_ssh)
		check_floating_addresses(rc);
	return r > 0;
}

/* Matches against a new snapshot of the host if @fresh, otherwise against the last one. */
static int match_again(struct reconciler *rc, bool fresh, bool *ret_changed, struct error *err)
{
	struct change_log changes = {.rc = rc};
	struct snapshot s = {0};
	int r;

	fresh &= rc->selection->needs_snapshot;
	if (fresh) {
		rc->ctx->plan->dp.as_of_ns = (uint64_t)clock__now();
		r = selection__snapshot(rc->selection, rc->selection->snapshot.root, &s, err);
		if (r)
			return r;
	}
	r = selection__update(rc->selection, fresh ? &s : NULL, report_change, &changes,
			      ret_changed, err);
	log_endpoint(&changes);
	if (changes.events > CHANGE_EVENTS_MAX)
		journal__note(rc->ctx->journal, NOTE_INFO, "%zu more joined or left",
			      changes.events - CHANGE_EVENTS_MAX);
	return r;
}

/* Namespaces without members are closed only after the data plane has detached from them. */
static void update_data_plane(struct reconciler *rc)
{
	rc->pending = inject_context__resync(rc->ctx, true) < 0;
	rc->scope_changed = true;
	if (!rc->pending)
		selection__close_unused(rc->selection);
}

/* Called when the members file or the addresses of DNS names may have changed. */
static void exempt_node(struct reconciler *rc)
{
	struct plan *p = rc->ctx->plan;
	int r = exempt__node(&p->node_exempts, &p->dp, rc->ctx->dp, rc->selection->members);
	_cleanup_free_ char *message =
		r ? xasprintf("cannot exempt this node's addresses: %s", strerror(-r)) : NULL;

	inject_context__updated(rc->ctx, UPDATE_EXEMPTS, message);
}

static int match_all(struct reconciler *rc, struct error *err)
{
	/* Namespaces are scanned in another thread. */
	int64_t cpu_start = clock__process_cpu(), cost, pause_ns, interval = RESCAN_MS * NS_PER_MS;
	bool changed = false;
	int r;

	server_exits__poll(rc->ctx->exits);
	reload_members(rc);
	r = match_again(rc, !rc->selection->only_pods || selection__lacks_pods(rc->selection),
			&changed, err);
	if (!r)
		inject_context__updated(rc->ctx, UPDATE_SELECTORS, NULL);
	r = handle_match_error(rc, r, err);
	rc->ctx->hooks.members_matched(rc->ctx->hooks.arg, changed);
	if (changed || rc->pending)
		update_data_plane(rc);
	if (rc->selection->members)
		exempt_node(rc);
	cost = clock__process_cpu() - cpu_start;
	if (cost * RESCAN_COST_FACTOR > interval)
		interval = cost * RESCAN_COST_FACTOR;
	pause_ns = CLAMP(cost * DEBOUNCE_COST_FACTOR, DEBOUNCE_MS * NS_PER_MS,
			 DEBOUNCE_MAX_MS * NS_PER_MS);
	/* There are no events in this mode, so retry soon for a pod that has not started yet. */
	rc->dirty = rc->selection->only_pods && rc->selection->n_missing;
	if (rc->dirty && pause_ns < rc->retry_ns)
		pause_ns = rc->retry_ns < interval ? rc->retry_ns : interval;
	rc->retry_ns = 2 * pause_ns;
	rc->match_ns = clock__now() + pause_ns;
	rc->rescan_ns = clock__now() + interval;
	return r;
}

/*
 * A change of the members file takes effect immediately. It mostly concerns addresses, and pods
 * that are already in the last snapshot; only other pods require a new one.
 */
static int read_members(struct reconciler *rc, struct error *err)
{
	bool changed = false;
	int r;

	if (!reload_members(rc))
		return 0;
	r = match_again(rc, false, &changed, err);
	if (changed)
		rc->ctx->hooks.members_matched(rc->ctx->hooks.arg, true);
	if (changed || rc->pending)
		update_data_plane(rc);
	exempt_node(rc);
	rc->dirty |= rc->selection->n_missing > 0;
	rc->retry_ns = 0;
	return handle_match_error(rc, r, err);
}

static void read_events(struct reconciler *rc, int64_t now)
{
	struct changes c = {0};

	host_watch__read(rc->watch, &c);
	server_exits__read(rc->ctx->exits, &c);
	rc->read_ns = now + DEBOUNCE_MS * NS_PER_MS;
	if (!rc->dirty)
		rc->dirty = selection__may_change(rc->selection, &c);
	changes__reset(&c);
}

static int reconcile(struct reconciler *rc, struct error *err)
{
	int64_t now = clock__now();
	int r;

	if (rc->watch && now >= rc->read_ns)
		read_events(rc, now);
	if (rc->selection->hosts && hosts__have_changed(rc->selection->hosts))
		rc->dirty = true;
	if (rc->selection->members && members_file__drain(rc->selection->members)) {
		r = read_members(rc, err);
		if (r)
			return r;
	}
	if ((rc->dirty && now >= rc->match_ns) || now >= rc->rescan_ns)
		return match_all(rc, err);
	return 0;
}

int reconciler__tick(struct reconciler *rc, bool *ret_scope_changed, struct error *err)
{
	int r;

	*ret_scope_changed = false;
	if (!rc)
		return 0;
	rc->scope_changed = false;
	r = reconcile(rc, err);
	*ret_scope_changed = rc->scope_changed;
	return r;
}
