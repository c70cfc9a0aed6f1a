// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/strategy.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/algo/hash.h"
#include "lib/algo/rng.h"

#include <math.h>

/* For the first trials: long enough for most systems, and not too long for a fast one. */
#define SCALE_MIN_NS (3 * NS_PER_S)
#define SCALE_MAX_NS (10 * NS_PER_S)
#define TAIL_MAX_NS (30 * NS_PER_S)

int64_t strategy__round(int64_t ns)
{
	int64_t step = ns >= 10 * NS_PER_S  ? NS_PER_S
		       : ns >= 2 * NS_PER_S ? NS_PER_S / 2
		       : ns >= NS_PER_S / 5 ? NS_PER_S / 10
					    : NS_PER_S / 100;

	ns = (ns + step / 2) / step * step;
	return ns > 0 ? ns : step;
}

/* ---- times, as measured in earlier trials ---- */

static int64_t scale_of(const struct strategy *s)
{
	return !s->scale_ns || s->scale_ns > SCALE_MAX_NS ? SCALE_MAX_NS
	       : s->scale_ns < SCALE_MIN_NS		  ? SCALE_MIN_NS
							  : s->scale_ns;
}

/*
 * Return the warm-up time before the first fault, in which clients and servers reach a steady
 * state.
 */
static int64_t warmup_of(const struct strategy *s)
{
	return strategy__round(scale_of(s) * 3 / 10);
}

ORDER_VALUES(by_size, int64_t);

/* Use the median, because host load makes some elections much longer. */
static int64_t median_election(const struct strategy *s)
{
	_cleanup_free_ int64_t *v = xcalloc(s->n + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		if (s->v[i].result.elect_ns)
			v[n++] = s->v[i].result.elect_ns;
	if (!n)
		return 0;
	qsort(v, n, sizeof(*v), by_size);
	return v[n / 2];
}

void strategy__timing(const struct strategy *s, struct strategy_timing *ret)
{
	const int64_t scale = scale_of(s);
	int64_t tail = 0, min_tail = 0;
	bool slow_failover = false;

	*ret = (struct strategy_timing){.elect_ns = median_election(s)};
	for (size_t i = 0; i < s->n; i++) {
		const struct trial_entry *t = &s->v[i];

		if (t->result.verdict == RESULT_RUNNING || t->result.verdict == RESULT_INVALID)
			continue;
		if (t->result.tail_ns > tail)
			tail = t->result.tail_ns;
		/* The system had not converged at the end, so give it more time. */
		if (t->result.unconverged && t->trial.tail_ns * 3 / 2 > min_tail)
			min_tail = t->trial.tail_ns * 3 / 2;
		slow_failover |= t->trial.n && t->trial.v[0].target == VICTIM_LEADER &&
				 t->trial.v[0].for_ns >= scale && !t->result.changes;
	}
	ret->long_ns = ret->elect_ns   ? strategy__round(ret->elect_ns * 2 + 2 * NS_PER_S)
		       : slow_failover ? 3 * scale
				       : scale;
	tail = tail * 5 / 4 + scale * 2 / 5;
	tail = tail < scale * 6 / 5 ? scale * 6 / 5 : tail;
	tail = tail < min_tail ? min_tail : tail;
	ret->tail_ns = strategy__round(tail > TAIL_MAX_NS ? TAIL_MAX_NS : tail);
}

static int64_t duration_of(enum trial_span span, const struct strategy_timing *timing)
{
	if (span == SPAN_LONG)
		return timing->long_ns;
	if (span == SPAN_ELECTION)
		return strategy__round(timing->elect_ns * 11 / 10);
	return strategy__round(timing->elect_ns ? timing->elect_ns / 2 : 2 * NS_PER_S);
}

/* ---- single faults: each kind that this system can have ---- */

struct fault_kinds {
	struct trial_fault *v;
	size_t n;
};

static void add(struct fault_kinds *k, struct trial_fault f)
{
	*ARRAY_ADD(k->v, k->n) = f;
}

/* True if server @i stands for its class: it is the first that is no member of the resource. */
static bool is_first_of_class(const struct trial_servers *p, size_t i)
{
	for (size_t j = 0; j < i; j++)
		if (!p->v[j].member && p->v[j].class == p->v[i].class)
			return false;
	return !p->v[i].member;
}

static bool needs_process(enum trial_action action)
{
	return action == TRIAL_PAUSE || action == TRIAL_KILL || action == TRIAL_RESTART ||
	       action >= TRIAL_DISK;
}

/* Add @f for each kind of server. */
static void add_for_each(struct fault_kinds *k, const struct trial_servers *p, struct trial_fault f)
{
	const bool process = needs_process(f.action);

	if (p->resource) {
		f.target = VICTIM_LEADER;
		add(k, f);
		f.target = VICTIM_FOLLOWER;
		add(k, f);
		f.target = VICTIM_FOLLOWERS;
		if (process && p->n_members > 2)
			add(k, f);
		/* With fewer than five servers, the largest minority is one server. */
		for (f.target = VICTIM_MINORITY; f.target <= VICTIM_MAJORITY && p->n_members > 4;
		     f.target++)
			if (f.action == TRIAL_PARTITION)
				add(k, f);
		f.target = VICTIM_MEMBERS;
		if (process || (f.action == TRIAL_PARTITION && p->n_members > 3))
			add(k, f);
	}
	f.target = VICTIM_NODE;
	for (size_t i = 0; i < p->n; i++) {
		f.class = p->v[i].class;
		if (is_first_of_class(p, i))
			add(k, f);
	}
}

static size_t count_class(const struct trial_servers *p, unsigned int class)
{
	size_t n = 0;

	for (size_t i = 0; i < p->n; i++)
		n += !p->v[i].member && p->v[i].class == class;
	return n;
}

/* Add one-way partitions, and partial ones: between two sides that a third may still reach. */
static void add_pairs(struct fault_kinds *k, const struct trial_servers *p)
{
	struct trial_fault f = {.action = TRIAL_PARTITION};

	for (enum trial_direction direction = 0; direction < TRIAL_DIRS; direction++) {
		f.direction = direction;
		if (p->resource) {
			f.target = VICTIM_LEADER;
			f.peer = VICTIM_FOLLOWERS;
			/* Without other nodes, this is the same as isolating the leader. */
			if (p->has_other_nodes || direction != TRIAL_DIR_BOTH)
				add(k, f);
			f.peer = VICTIM_FOLLOWER;
			if (p->n_members > 2)
				add(k, f);
		}
		f.target = VICTIM_NODE;
		for (unsigned int a = 0; a < p->n_classes; a++) {
			f.class = a;
			/* Requests arrive and take effect, but their responses are lost. */
			f.peer = VICTIM_NONE;
			if (direction == TRIAL_DIR_OUT && count_class(p, a))
				add(k, f);
			f.peer = VICTIM_OTHER;
			if (direction != TRIAL_DIR_IN && count_class(p, a) > 1)
				add(k, f);
			f.peer = VICTIM_NODE;
			for (f.peer_class = a + 1; f.peer_class < p->n_classes; f.peer_class++)
				if (count_class(p, a) && count_class(p, f.peer_class))
					add(k, f);
			f.peer_class = 0;
			f.peer = VICTIM_LEADER;
			if (p->resource && count_class(p, a))
				add(k, f);
		}
	}
}

/* Add @f for each of @ports. With only one, that would be an ordinary partition. */
static void add_for_ports(struct fault_kinds *k, const struct server_ports *ports,
			  struct trial_fault f)
{
	for (size_t i = 0; i < ports->n && ports->n > 1; i++) {
		f.port = ports->v[i];
		add(k, f);
	}
}

/* Add partitions of one port, which may stop the replication but not the heartbeats. */
static void add_ports(struct fault_kinds *k, const struct trial_servers *p)
{
	if (p->resource && p->has_other_nodes)
		add_for_ports(
			k, &p->member_ports,
			(struct trial_fault){.target = VICTIM_LEADER, .peer = VICTIM_FOLLOWERS});
	for (enum victim target = VICTIM_LEADER; p->resource && target <= VICTIM_FOLLOWER; target++)
		add_for_ports(k, &p->member_ports, (struct trial_fault){.target = target});
	for (size_t i = 0; i < p->n; i++)
		if (is_first_of_class(p, i))
			add_for_ports(k, &p->v[i].ports,
				      (struct trial_fault){.target = VICTIM_NODE,
							   .class = p->v[i].class});
}

void strategy__kinds(const struct trial_servers *p, unsigned int actions, struct trial_fault **ret,
		     size_t *ret_n)
{
	struct fault_kinds k = {0};

	for (enum trial_action a = 0; a < TRIAL_ACTIONS; a++) {
		if (!(actions & 1u << a))
			continue;
		add_for_each(&k, p, (struct trial_fault){.action = a});
		if (a == TRIAL_PARTITION) {
			add_pairs(&k, p);
			add_ports(&k, p);
		}
	}
	*ret = k.v;
	*ret_n = k.n;
}

/* These faults make a follower fall behind, or force an election. */
#define REMOVING_ACTIONS (1u << TRIAL_PARTITION | 1u << TRIAL_KILL)

unsigned int strategy__classes(const struct trial_servers *p, unsigned int actions)
{
	_cleanup_free_ struct trial_fault *kinds = NULL;
	unsigned int classes = 1u << CLASS_SEQUENCE;
	size_t n;

	strategy__kinds(p, actions, &kinds, &n);
	for (size_t i = 0; i < n; i++)
		classes |= 1u << trial__class(&(struct trial){.n = 1, .v = {kinds[i]}});
	if (p->resource && actions & REMOVING_ACTIONS)
		classes |= 1u << CLASS_FOLLOWER_THEN_LEADER;
	return classes;
}

/* ---- priorities ---- */

/* Faults that caused more of the published failures have a lower cost, and come earlier. */
static int cost_of(const struct trial_fault *f, const struct trial_servers *p)
{
	static const int actions[] = {
		[TRIAL_PARTITION] = 0, [TRIAL_KILL] = 1,  [TRIAL_PAUSE] = 1,
		[TRIAL_RESTART] = 4,   [TRIAL_DELAY] = 5, [TRIAL_LOSS] = 6,
		[TRIAL_RESET] = 6,     [TRIAL_DISK] = 4,  [TRIAL_SLOW_DISK] = 3};
	static const int spans[] = {[SPAN_LONG] = 0, [SPAN_SHORT] = 4, [SPAN_ELECTION] = 4};
	int cost = actions[f->action] + spans[f->span] + (f->direction != TRIAL_DIR_BOTH) * 2 +
		   (f->port ? 3 : 0);

	if (f->target == VICTIM_NODE)
		cost += p->resource ? 4 : 0;
	else if (f->target != VICTIM_LEADER &&
		 !(f->action == TRIAL_PARTITION && f->target == VICTIM_MEMBERS))
		cost += 3;
	/* Prefer this, because a deposed leader is dangerous while clients still reach it. */
	if (f->peer == VICTIM_FOLLOWERS)
		cost += p->has_other_nodes && f->direction == TRIAL_DIR_BOTH ? -1 : 0;
	else if (f->peer != VICTIM_NONE)
		cost += 2;
	return cost;
}

enum {
	COST_SECOND = 3,
	COST_SIMILAR = 1,
	COST_NOVEL = -3,
	COST_OTHER_SERVICE = 3,
	COST_CLASS_TRIED = 100,
	NOISE = 3,
};

int strategy__cost(const struct trial *t, const struct trial_servers *p)
{
	int cost = 0;

	for (size_t i = 0; i < t->n; i++)
		cost += cost_of(&t->v[i], p) + (i ? COST_SECOND : 0) +
			(t->v[i].trigger == TRIGGER_FAULT_START ? 4 : 0);
	return cost;
}

struct trial_choice {
	const struct strategy *s;
	const struct strategy_timing *timing;
	const uint64_t *tried; /* the kinds of all trials */
	uint64_t *groups;      /* the distinct results of group_of() for all trials */
	size_t n_groups;
	unsigned int classes; /* bit mask of those of all trials */
	struct trial best;
	int cost;
	bool found;
};

static bool was_tried(const struct trial_choice *c, uint64_t kind)
{
	for (size_t i = 0; i < c->s->n; i++)
		if (c->tried[i] == kind)
			return true;
	return false;
}

/*
 * Each group gets one trial before any gets a second. A group is a class, subdivided by port and by
 * whether one follower or all are targeted. Each service is also isolated and killed once.
 */
static uint64_t group_of(const struct trial *t)
{
	const enum trial_class class = trial__class(t);

	if (class == CLASS_PARTITION || class == CLASS_ACTION + TRIAL_KILL)
		return class + (uint64_t)CLASSES * (uint64_t)(trial_fault__service(t->v) + 1);
	if (class != CLASS_PORT && class != CLASS_FOLLOWER_THEN_LEADER)
		return class;
	return class +
	       (uint64_t)CLASSES * (2 * t->v[0].port + (t->v[0].target == VICTIM_FOLLOWERS));
}

static bool has_group(const struct trial_choice *c, uint64_t group)
{
	for (size_t i = 0; i < c->n_groups; i++)
		if (c->groups[i] == group)
			return true;
	return false;
}

static bool is_alike(const struct trial_fault *a, const struct trial_fault *b)
{
	return a->action == b->action && a->target == b->target &&
	       trial_fault__service(a) == trial_fault__service(b);
}

/*
 * Count the trials whose first fault, or whose second fault, has the same action and target as in
 * @t.
 */
static int count_similar(const struct strategy *s, const struct trial *t)
{
	int similar = 0;

	for (size_t i = 0; i < s->n; i++) {
		const struct trial *x = &s->v[i].trial;

		if (x->n != t->n || s->v[i].origin != ORIGIN_SEARCH)
			continue;
		similar += is_alike(&x->v[0], &t->v[0]);
		similar += t->n > 1 && is_alike(&x->v[1], &t->v[1]) &&
			   x->v[1].trigger == t->v[1].trigger;
	}
	return similar;
}

/* Count the trials that begin at the same service as @t. */
static int count_at_service(const struct strategy *s, const struct trial *t)
{
	int n = 0;

	for (const struct trial_entry *x = s->v; x < s->v + s->n; x++)
		n += x->trial.n && x->origin == ORIGIN_SEARCH &&
		     trial_fault__service(x->trial.v) == trial_fault__service(t->v);
	return n;
}

/* True if @t is a sequence, and one of its faults has done more than cause an outage by itself. */
static bool has_fault_that_breaks_alone(const struct strategy *s, const struct trial *t)
{
	for (const struct trial_entry *x = s->v; x < s->v + s->n && t->n > 1; x++) {
		if (x->trial.n != 1 || x->result.verdict != RESULT_FAIL ||
		    x->result.availability_only)
			continue;
		for (size_t i = 0; i < t->n; i++)
			if (trial_fault__is_kind(&t->v[i], x->trial.v))
				return true;
	}
	return false;
}

static void consider(struct trial_choice *c, const struct trial *t, int cost)
{
	const bool group_is_new = !has_group(c, group_of(t));
	uint64_t kind, noise;

	if (!group_is_new)
		cost += COST_CLASS_TRIED;
	else if (!c->s->servers->resource && c->classes >> trial__class(t) & 1)
		cost += COST_OTHER_SERVICE;
	/* Most candidates cost much more than the best one, so skip them early. */
	if (c->found && cost * NOISE > c->cost)
		return;
	kind = trial__kind(t);
	if (was_tried(c, kind))
		return;
	/* Such a trial would most likely show only the known violation again. */
	cost += has_fault_that_breaks_alone(c->s, t) ? COST_CLASS_TRIED : 0;
	noise = hash__update(kind, &c->s->seed, sizeof(c->s->seed));
	/* A class may get only one trial, so choose its cheapest one, without random noise. */
	if (group_is_new)
		cost *= NOISE;
	else
		cost = (cost + count_similar(c->s, t) * COST_SIMILAR) * NOISE +
		       (int)((noise >> 20) % (2 * NOISE));
	if (c->found && cost > c->cost)
		return;
	/* The services take turns, since any of them may have the bug. */
	if (c->found && cost == c->cost &&
	    count_at_service(c->s, t) >= count_at_service(c->s, &c->best))
		return;
	c->best = *t;
	c->cost = cost;
	c->found = true;
}

/* True if no trial before @i had the same fingerprint. */
static bool was_novel(const struct strategy *s, size_t i)
{
	for (size_t k = 0; k < i; k++)
		if (s->v[k].result.verdict > RESULT_RUNNING &&
		    s->v[k].result.fingerprint == s->v[i].result.fingerprint)
			return false;
	return true;
}

/* True if @f needs a process, and the server that it targets is dead during @previous. */
static bool finds_no_process(const struct trial_fault *f, const struct trial_fault *previous)
{
	return needs_process(f->action) && previous->action == TRIAL_KILL &&
	       f->target == previous->target &&
	       (f->target == VICTIM_MEMBERS ||
		(f->target == VICTIM_NODE && f->class == previous->class));
}

/* Consider trial @i with one more fault, which hits the state that the others left. */
static void extend(struct trial_choice *c, size_t i, const struct fault_kinds *kinds)
{
	const struct trial_entry *before = &c->s->v[i];
	struct trial t = before->trial;
	const int novelty = was_novel(c->s, i) ? COST_NOVEL : 0;

	/*
	 * Extend only trials that passed or affected only availability, which host load may have
	 * caused.
	 */
	if (!t.n || t.n == TRIAL_FAULTS || before->origin != ORIGIN_SEARCH ||
	    !(before->result.verdict == RESULT_PASS ||
	      (before->result.verdict == RESULT_FAIL && before->result.availability_only)))
		return;
	/* An earlier session of the search may have had other `--faults`. */
	if (trial__actions(&t) & ~c->s->actions)
		return;
	t.n++;
	for (size_t k = 0; k < kinds->n; k++) {
		struct trial_fault *f = &t.v[t.n - 1];

		*f = kinds->v[k];
		f->for_ns = c->timing->long_ns;
		/*
		 * The fault follows the leader change, or comes during or after the previous fault.
		 * A third one would follow the same change as the second.
		 */
		for (enum trial_trigger m = TRIGGER_LEADER; m < TRIGGERS; m++) {
			if (m == TRIGGER_LEADER && (!before->result.changes || t.n > 2))
				continue;
			if (m == TRIGGER_FAULT_START && finds_no_process(f, f - 1))
				continue;
			f->trigger = m;
			f->wait_ns = m == TRIGGER_LEADER      ? 0
				     : m == TRIGGER_FAULT_END ? NS_PER_S
							      : t.v[t.n - 2].for_ns / 2;
			consider(c, &t, strategy__cost(&t, c->s->servers) + novelty);
		}
	}
}

/* Consider the single faults, with each duration. */
static void consider_singles(struct trial_choice *c, const struct fault_kinds *kinds)
{
	for (size_t i = 0; i < kinds->n; i++) {
		struct trial t = {.n = 1, .v = {kinds->v[i]}};

		t.v[0].wait_ns = warmup_of(c->s);
		for (enum trial_span span = 0; span < SPANS; span++) {
			/* This duration is known only after a trial with a leader change. */
			if (span == SPAN_ELECTION && !c->timing->elect_ns)
				continue;
			t.v[0].span = span;
			t.v[0].for_ns = duration_of(span, c->timing);
			consider(c, &t, strategy__cost(&t, c->s->servers));
		}
	}
}

/*
 * Consider trials in which followers fall behind, and the leader fails just when they are
 * back. Each of the two faults is harmless alone, but only stale servers are left to elect.
 */
static void consider_stale_followers(struct trial_choice *c)
{
	const struct trial_servers *p = c->s->servers;
	const unsigned int actions = p->resource ? c->s->actions & REMOVING_ACTIONS : 0;
	struct trial t = {.n = 2,
			  .v = {{.wait_ns = warmup_of(c->s), .for_ns = c->timing->long_ns},
				{.target = VICTIM_LEADER,
				 .trigger = TRIGGER_FAULT_END,
				 .for_ns = c->timing->long_ns}}};
	struct trial_fault *first = &t.v[0], *second = &t.v[1];

	for (first->action = 0; first->action < TRIAL_ACTIONS; first->action++)
		for (second->action = 0; second->action < TRIAL_ACTIONS; second->action++) {
			const int cost = 1 + 2 * (first->action == TRIAL_KILL) +
					 2 * (second->action == TRIAL_KILL);

			if (!(actions >> first->action & actions >> second->action & 1))
				continue;
			first->target = VICTIM_FOLLOWER;
			consider(c, &t, cost);
			first->target = VICTIM_FOLLOWERS;
			if (p->n_members > 2)
				consider(c, &t, cost + 1);
		}
	if (!(actions & 1u << TRIAL_PARTITION) || p->member_ports.n < 2)
		return;
	/*
	 * Without all its followers a leader may lose its quorum, unless only the replication
	 * stops.
	 */
	first->action = second->action = TRIAL_PARTITION;
	first->target = VICTIM_LEADER;
	first->peer = VICTIM_FOLLOWERS;
	for (size_t i = 0; i < p->member_ports.n; i++) {
		first->port = p->member_ports.v[i];
		consider(c, &t, 1);
	}
}

/*
 * Programs that persist nothing do not notice disk errors. One earlier trial is enough to show it.
 */
static bool is_useless(const struct strategy *s, const struct trial_fault *f)
{
	for (size_t i = 0; i < s->n && f->action >= TRIAL_DISK; i++)
		for (size_t k = 0; k < s->v[i].trial.n; k++) {
			const struct trial_fault *x = &s->v[i].trial.v[k];

			if (s->v[i].result.verdict == RESULT_UNKNOWN &&
			    (x->action == TRIAL_DISK || x->action == f->action) &&
			    (x->target == VICTIM_NODE) == (f->target == VICTIM_NODE) &&
			    x->class == f->class)
				return true;
		}
	return false;
}

static void drop_useless(const struct strategy *s, struct fault_kinds *k)
{
	size_t n = 0;

	for (size_t i = 0; i < k->n; i++)
		if (!is_useless(s, &k->v[i]))
			k->v[n++] = k->v[i];
	k->n = n;
}

bool strategy__next(const struct strategy *s, struct trial *ret)
{
	_cleanup_free_ uint64_t *tried = xcalloc(s->n + 1, sizeof(*tried));
	_cleanup_free_ uint64_t *groups = xcalloc(s->n + 1, sizeof(*groups));
	struct fault_kinds kinds = {0};
	struct strategy_timing timing;
	struct trial_choice c = {.s = s, .timing = &timing, .tried = tried, .groups = groups};

	strategy__kinds(s->servers, s->actions, &kinds.v, &kinds.n);
	drop_useless(s, &kinds);
	strategy__timing(s, &timing);
	for (size_t i = 0; i < s->n; i++) {
		const struct trial *t = &s->v[i].trial;

		/*
		 * A shrunk trial, as of the corpus, may pass where the same faults at full length
		 * fail.
		 */
		if (s->v[i].origin != ORIGIN_SEARCH)
			continue;
		tried[i] = trial__kind(t);
		c.classes |= t->n ? 1u << trial__class(t) : 0;
		if (t->n && !has_group(&c, group_of(t)))
			groups[c.n_groups++] = group_of(t);
	}
	consider_singles(&c, &kinds);
	consider_stale_followers(&c);
	for (size_t i = 0; i < s->n; i++)
		extend(&c, i, &kinds);
	free(kinds.v);
	if (!c.found)
		return false;
	c.best.tail_ns = timing.tail_ns;
	c.best.seed = 0;
	*ret = c.best;
	return true;
}

/* ---- random trials ---- */

/* Draw a log-uniform duration from @lo to @hi. */
static int64_t draw_time(struct rng *rng, int64_t lo, int64_t hi)
{
	double u = (double)(rng__next(rng) >> 11) * 0x1p-53;

	return strategy__round((int64_t)((double)lo * pow((double)hi / (double)lo, u)));
}

bool strategy__draw(const struct strategy *s, struct trial *ret)
{
	struct rng rng = rng__fork(s->seed, s->n + 1);
	struct fault_kinds kinds = {0};
	struct strategy_timing timing;
	struct trial t = {.n = 1 + rng__below(&rng, TRIAL_FAULTS)};

	strategy__timing(s, &timing);
	strategy__kinds(s->servers, s->actions, &kinds.v, &kinds.n);
	if (!kinds.n)
		return false;
	for (size_t i = 0; i < t.n; i++) {
		struct trial_fault *f = &t.v[i];
		/*
		 * If the leader never changes, a fault that waits for a change would never start.
		 */
		const enum trial_trigger first =
			timing.elect_ns && i == 1 ? TRIGGER_LEADER : TRIGGER_FAULT_START;

		*f = kinds.v[rng__below(&rng, kinds.n)];
		f->for_ns = draw_time(&rng, NS_PER_S / 5, 3 * scale_of(s));
		f->trigger = i ? first + (enum trial_trigger)rng__below(&rng, TRIGGERS - first)
			       : TRIGGER_START;
		f->wait_ns = i ? draw_time(&rng, NS_PER_S / 10, scale_of(s)) : warmup_of(s);
	}
	free(kinds.v);
	t.tail_ns = timing.tail_ns;
	*ret = t;
	return true;
}
