// SPDX-License-Identifier: GPL-2.0-only
/*
 * claims.c: makes claims from samples. A sample is true at some instant in [send, recv]. So a claim
 * is certain from the recv of its first positive sample to the send of its last one. It is possible
 * from the send of the negative sample before to the recv of the negative sample after. Times are
 * from the clock of the probe's host; split.c combines the claims of several hosts.
 *
 * A sample with another epoch ends a claim and begins the next one; the boundary is between the two
 * samples. A failed sample gives no information. If there is no valid sample for longer than a
 * probe gap (5 intervals and 50 ms, as in the recorder), the node is unseen: any claim is possible,
 * and none is certain, unless the gap is short and the node claims before and after it. Before its
 * first answer a node is not unseen if that answer comes within 10 s and before the first fault:
 * the system was starting. A node that answered nobody made no claim that anybody saw (mute.c). A
 * pod that did not exist made no claims. Before the first fault, a node that follows in the same
 * epoch before and after a gap made none in it.
 */
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "systems/system.h"
#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/window.h"
#include "systems/role.h"

#include <stdlib.h>
#include <string.h>

bool resource__serves(const struct history *h, size_t w, size_t r)
{
	const char *system = h->workloads[w].system;

	if (!strcmp(system, h->resources[r].system))
		return true;
	/*
	 * Roles and data may belong to different systems, as with Patroni and PostgreSQL. Then the
	 * workload belongs to the resource.
	 */
	for (size_t i = 0; i < h->n_resources; i++)
		if (!strcmp(system, h->resources[i].system))
			return false;
	return true;
}

/* ---- unresponsive nodes ---- */

/*
 * mute.c: finds out when a server answered nobody, because it was frozen or dead. Nobody can have
 * seen it lead in that time. All probes must have failed: no answer in time, or no connection. And
 * no client may have had an answer. Some probes ask another program than the server, or it is not
 * known what they ask. Then clients must also have tried, without success.
 */

/* A client waits at most this long before it gives up an attempt. */
#define IN_VAIN_NS (10 * NS_PER_S)

static bool got_no_answer(const struct history_role *s)
{
	return s->role == ROLE_ERROR && s->error && sample__error_is_no_response(s->error);
}

/* Did no client get an answer from @node in @w? */
static bool clients_agree(const struct history *h, size_t resource, int node, struct window w)
{
	const struct system *system = system__find(h->resources[resource].system);
	bool tried = system && system->role.queries_server;

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int target = h->workloads[o.workload].target;

		if (o.return_ns > w.end_ns + (tried ? 0 : IN_VAIN_NS))
			break;
		if ((target < 0 ? o.node : target) != node || o.invoke_ns == HISTORY_NONE ||
		    !resource__serves(h, (size_t)o.workload, resource))
			continue;
		if (o.outcome == OP_OK && o.return_ns <= w.end_ns)
			return false;
		tried |= o.outcome != OP_OK && o.invoke_ns < w.end_ns;
	}
	return tried;
}

/*
 * Returns whether the node was unresponsive between its valid sample @last and @until_ns. All
 * samples between @last and @next have failed. @ret is the time in which it cannot have responded.
 */
static bool samples__mute(const struct history *h, const struct history_role *last,
			  const struct history_role *next, int64_t until_ns, int64_t limit_ns,
			  struct window *ret)
{
	const struct history_role *first = last + 1, *end = next - 1;
	int64_t asked = last->recv_ns;

	if (first == next)
		return false;
	for (const struct history_role *s = first; s < next; s++) {
		if (!got_no_answer(s) || s->host != last->host || s->send_ns - asked > limit_ns)
			return false;
		asked = s->recv_ns;
	}
	/* If it was not mute then, it would have answered the first or the last question. */
	if (until_ns - asked > limit_ns ||
	    !clients_agree(h, (size_t)last->resource, last->node,
			   (struct window){first->send_ns + (first->recv_ns - first->send_ns) / 4,
					   end->recv_ns - (end->recv_ns - end->send_ns) / 4}))
		return false;
	*ret = (struct window){first->send_ns, end->recv_ns};
	return true;
}

/* ---- claims ---- */

#define START_NS (10 * NS_PER_S)

/* The first answer of a node may come until then. */
static int64_t started_by(const struct timing *t)
{
	return t->first_fault_ns != HISTORY_NONE && t->first_fault_ns < START_NS ? t->first_fault_ns
										 : START_NS;
}

static bool same_epoch(int64_t a, int64_t b)
{
	return a == HISTORY_NONE || b == HISTORY_NONE || a == b;
}

struct builder {
	const struct history *h;
	struct claims *c;
	bool unresponsive; /* for the times that are added now: the node answered nobody */
};

/* Add [@from, @to) as unseen if it is not empty. */
static void add_part(struct builder *b, int node, int64_t from, int64_t to)
{
	if (from < to)
		*ARRAY_ADD(b->c->gaps, b->c->n_gaps) =
			(struct sampling_gap){node, {from, to}, b->unresponsive};
}

static const struct history_presence *presence_of(const struct history *h, int node, size_t *ret_n)
{
	size_t first = 0, n = 0;

	while (first < h->n_presence && h->presence[first].node < node)
		first++;
	while (first + n < h->n_presence && h->presence[first + n].node == node)
		n++;
	*ret_n = n;
	return n ? h->presence + first : NULL;
}

/*
 * Add [@from, @to), except for times in which no pod of this name existed. When a pod moves, its
 * new host may record the start before the old host records the end, by two clocks. The pod is gone
 * when the last host says so.
 */
static void add_unseen(struct builder *b, int node, int64_t from, int64_t to)
{
	size_t n;
	const struct history_presence *p = presence_of(b->h, node, &n);
	bool there = !n || !p->joined;
	int host = HISTORY_NO_HOST;

	for (; n; n--, p++) {
		if (p->joined) {
			if (!there && p->t_ns > from)
				from = p->t_ns;
			there = true;
			host = p->host;
		} else if (there && (host == HISTORY_NO_HOST || host == p->host)) {
			add_part(b, node, from, p->t_ns < to ? p->t_ns : to);
			there = false;
		}
	}
	if (there)
		add_part(b, node, from, to);
}

/* The time after @t at which the pod was gone; or @before, if that is earlier. */
static int64_t gone_by(const struct history *h, int node, int64_t t, int64_t before)
{
	size_t n;
	const struct history_presence *p = presence_of(h, node, &n);

	for (; n; n--, p++)
		if (!p->joined && p->t_ns >= t && p->t_ns < before)
			return p->t_ns;
	return before;
}

/* A claim that begins with @s. It is possible from @since on. */
static void open_claim(struct builder *b, const struct history_role *s, int64_t since)
{
	struct claim *x = ARRAY_ADD(b->c->v, b->c->n);

	*x = (struct claim){
		.node = s->node,
		.host = s->host,
		.epoch = s->epoch,
		.inner = {s->recv_ns, s->send_ns},
		.outer = {since, s->recv_ns},
		.end = CLAIM_RECORD,
	};
}

/* The latest end of claim @c: the time of the next sample @s, which may be from another clock. */
static int64_t until(const struct history *h, const struct claim *c, const struct history_role *s)
{
	int64_t error = c->host == s->host ? 0 : history__clock_error(h, s->host);

	return gone_by(h, c->node, c->inner.end_ns, s->recv_ns + error);
}

static void close_claim(struct claim *c, int64_t at, enum claim_end why)
{
	c->outer.end_ns = at;
	c->end = why;
}

/* The earliest start of a claim that begins with @s: the sample before, maybe by another clock. */
static int64_t since(const struct history *h, const struct history_role *last,
		     const struct history_role *s, const struct history_role *first)
{
	const struct history_presence *p;
	int64_t t = first->send_ns;
	size_t n;

	if (last)
		t = last->send_ns -
		    (last->host == s->host ? 0 : history__clock_error(h, last->host));
	/* a new pod cannot have claimed before it started */
	p = presence_of(h, s->node, &n);
	for (; n && last; n--, p++)
		if (p->joined && p->host == s->host && p->t_ns > t && p->t_ns <= s->send_ns)
			t = p->t_ns;
	return t;
}

/*
 * Each new leader gets a new epoch. So a node that follows in the same epoch before and after a gap
 * did not lead in the gap. After the first fault this is not assumed: the fault may have broken it.
 */
static bool followed(const struct history_role *last, const struct history_role *s,
		     const struct timing *t)
{
	return last && !last->claim && !s->claim && last->epoch != HISTORY_NONE &&
	       last->epoch == s->epoch && last->host == s->host &&
	       (t->first_fault_ns == HISTORY_NONE || s->recv_ns <= t->first_fault_ns);
}

/* The samples of one node, in order. There should be some from run time 0 to the end of @t. */
static void scan(struct builder *b, const struct history_role *s, size_t n, const struct timing *t)
{
	const int64_t limit = b->c->gap_ns;
	const struct history_role *last = NULL; /* the last valid one */
	struct window mute = {0, 0};
	struct claim *open = NULL;
	int64_t known_ns = 0; /* the last valid sample holds from then on */

	for (size_t i = 0; i < n; i++) {
		bool unseen;

		if (s[i].role == ROLE_ERROR)
			continue;
		b->c->sampled = true;
		unseen = last ? s[i].recv_ns - known_ns > limit
			      : s[i].recv_ns > limit && s[i].recv_ns > started_by(t);
		b->unresponsive = unseen && last &&
				  samples__mute(b->h, last, &s[i], s[i].send_ns, limit, &mute);
		if (b->unresponsive)
			add_unseen(b, s[i].node, mute.start_ns, mute.end_ns);
		else if (unseen && !followed(last, &s[i], t))
			add_unseen(b, s[i].node, known_ns, s[i].recv_ns);
		unseen &= !last || s[i].recv_ns - known_ns > b->c->tolerated_ns;
		/* another host means another pod, and another clock */
		unseen |= last && last->host != s[i].host;
		if (open && s[i].claim && !unseen && same_epoch(open->epoch, s[i].epoch)) {
			open->inner.end_ns = s[i].send_ns;
			if (open->epoch == HISTORY_NONE)
				open->epoch = s[i].epoch;
		} else {
			if (open)
				close_claim(open,
					    b->unresponsive ? mute.start_ns
							    : until(b->h, open, &s[i]),
					    !s[i].claim				  ? CLAIM_DENIED
					    : same_epoch(open->epoch, s[i].epoch) ? CLAIM_GAP
										  : CLAIM_EPOCH);
			if (s[i].claim)
				open_claim(b, &s[i],
					   b->unresponsive ? mute.end_ns
							   : since(b->h, last, &s[i], &s[0]));
			open = s[i].claim ? &b->c->v[b->c->n - 1] : NULL;
		}
		last = &s[i];
		/* A frozen server answers when it runs again: this holds from its arrival on. */
		known_ns = b->unresponsive ? last->recv_ns : last->send_ns;
	}
	b->unresponsive = last && s[n - 1].recv_ns - known_ns > limit &&
			  samples__mute(b->h, last, &s[n], t->end_ns, limit, &mute);
	if (open && b->unresponsive)
		close_claim(open, mute.start_ns, CLAIM_GAP);
	else if (open)
		close_claim(open, s[n - 1].recv_ns, CLAIM_RECORD);
	if (last && t->end_ns - known_ns > limit)
		add_unseen(b, last->node, b->unresponsive ? mute.start_ns : known_ns, t->end_ns);
}

static void one_resource(const struct history *h, size_t resource, size_t *at,
			 const struct timing *t, struct claims *ret)
{
	const struct history_resource *r = &h->resources[resource];
	_cleanup_free_ bool *spoken = xcalloc(h->nodes.n + 1, sizeof(*spoken));
	struct builder b = {.h = h, .c = ret};

	ret->leads = strcmp(r->system, "sentinel") != 0;
	ret->gap_ns = 5 * r->every_ns + 50 * NS_PER_MS;
	ret->tolerated_ns = GAP_TOLERATED_SAMPLES * r->every_ns;
	if (ret->tolerated_ns < GAP_TOLERATED_NS)
		ret->tolerated_ns = GAP_TOLERATED_NS;
	while (*at < h->n_roles && h->roles[*at].resource == (int)resource) {
		const struct history_role *s = &h->roles[*at];
		size_t n = 1, valid = 0;

		while (*at + n < h->n_roles && s[n].resource == s->resource && s[n].node == s->node)
			n++;
		for (size_t i = 0; i < n; i++)
			valid += s[i].role != ROLE_ERROR;
		spoken[s->node] = valid > 0;
		if (ret->leads)
			scan(&b, s, n, t);
		else
			ret->sampled |= valid > 0;
		*at += n;
	}
	b.unresponsive = false;
	for (size_t i = 0; i < r->nodes.n && ret->leads; i++)
		if (!spoken[r->nodes.v[i]])
			add_unseen(&b, r->nodes.v[i], 0, t->end_ns);
}

void claims__compute(const struct history *h, const struct timing *t, struct claims **ret)
{
	size_t at = 0;

	*ret = xcalloc(h->n_resources + 1, sizeof(**ret));
	for (size_t i = 0; i < h->n_resources; i++)
		one_resource(h, i, &at, t, &(*ret)[i]);
}

void claims__free(struct claims *c, size_t n)
{
	for (size_t i = 0; c && i < n; i++) {
		free(c[i].v);
		free(c[i].gaps);
	}
	free(c);
}

const struct sampling_gap *claims__longest_gap(const struct claims *c)
{
	const struct sampling_gap *longest = NULL;

	for (size_t i = 0; i < c->n_gaps; i++) {
		const struct sampling_gap *u = &c->gaps[i];

		if (!u->unresponsive &&
		    (!longest || window__length(u->w) > window__length(longest->w)))
			longest = u;
	}
	return longest;
}

/* A shorter time without a leader is not longer than the interval between samples. */
#define LEADERLESS_NS (500 * NS_PER_MS)

bool claims__leaderless(const struct claims *c, int64_t start, int64_t end, struct window *ret)
{
	_cleanup_(cleanup_windows) struct windows led = {0};
	struct window longest = {0, 0};
	int64_t covered = start;

	for (size_t i = 0; i < c->n; i++)
		*ARRAY_ADD(led.v, led.n) = c->v[i].outer;
	for (size_t i = 0; i < c->n_gaps; i++)
		if (!c->gaps[i].unresponsive)
			*ARRAY_ADD(led.v, led.n) = c->gaps[i].w;
	windows__merge(&led);
	for (size_t i = 0; i <= led.n && covered < end; i++) {
		int64_t next = i < led.n && led.v[i].start_ns < end ? led.v[i].start_ns : end;

		if (next - covered > window__length(longest))
			longest = (struct window){covered, next};
		if (i < led.n && led.v[i].end_ns > covered)
			covered = led.v[i].end_ns;
	}
	*ret = longest;
	return window__length(longest) >= LEADERLESS_NS;
}
