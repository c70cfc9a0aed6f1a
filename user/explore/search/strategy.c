// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/strategy.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/hash.h"
#include "lib/rng.h"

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

/* How long to wait before the first fault, until clients and servers work normally. */
static int64_t start_of(const struct strategy *s)
{
	return strategy__round(scale_of(s) * 3 / 10);
}

ORDER_VALUES(by_size, int64_t);

/* Use the median, because a busy machine makes some elections much longer. */
static int64_t usual_election(const struct strategy *s)
{
	_cleanup_free_ int64_t *v = xcalloc(s->n + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		if (s->v[i].seen.elect_ns)
			v[n++] = s->v[i].seen.elect_ns;
	if (!n)
		return 0;
	qsort(v, n, sizeof(*v), by_size);
	return v[n / 2];
}

void strategy__limits(const struct strategy *s, struct limits *ret)
{
	const int64_t scale = scale_of(s);
	int64_t tail = 0, least = 0;
	bool patient = false;

	*ret = (struct limits){.elect_ns = usual_election(s)};
	for (size_t i = 0; i < s->n; i++) {
		const struct tried *t = &s->v[i];

		if (t->seen.verdict == SEEN_RUNNING || t->seen.verdict == SEEN_DISTURBED)
			continue;
		if (t->seen.tail_ns > tail)
			tail = t->seen.tail_ns;
		/* The system was still changing at the end: give it more time. */
		if (t->seen.unsettled && t->trial.tail_ns * 3 / 2 > least)
			least = t->trial.tail_ns * 3 / 2;
		patient |= t->trial.n && t->trial.v[0].who == WHO_LEADER &&
			   t->trial.v[0].for_ns >= scale && !t->seen.changes;
	}
	ret->long_ns = ret->elect_ns ? strategy__round(ret->elect_ns * 2 + 2 * NS_PER_S)
		       : patient     ? 3 * scale
				     : scale;
	tail = tail * 5 / 4 + scale * 2 / 5;
	tail = tail < scale * 6 / 5 ? scale * 6 / 5 : tail;
	tail = tail < least ? least : tail;
	ret->tail_ns = strategy__round(tail > TAIL_MAX_NS ? TAIL_MAX_NS : tail);
}

static int64_t length_of(enum span span, const struct limits *l)
{
	if (span == SPAN_LONG)
		return l->long_ns;
	if (span == SPAN_EDGE)
		return strategy__round(l->elect_ns * 11 / 10);
	return strategy__round(l->elect_ns ? l->elect_ns / 2 : 2 * NS_PER_S);
}

/* ---- single faults: each kind that this system can have ---- */

struct kinds {
	struct trial_fault *v;
	size_t n;
};

static void add(struct kinds *k, struct trial_fault f)
{
	*ARRAY_ADD(k->v, k->n) = f;
}

/* Add @f for each kind of server. */
static void add_for_each(struct kinds *k, const struct servers *p, struct trial_fault f)
{
	const bool process = f.action == TRIAL_PAUSE || f.action == TRIAL_KILL ||
			     f.action == TRIAL_RESTART || f.action == TRIAL_DISK;

	if (p->resource) {
		f.who = WHO_LEADER;
		add(k, f);
		f.who = WHO_FOLLOWER;
		add(k, f);
		f.who = WHO_FOLLOWERS;
		if (process && p->n_members > 2)
			add(k, f);
		/* With fewer than five servers, the largest minority is one server. */
		for (f.who = WHO_MINORITY; f.who <= WHO_MAJORITY && p->n_members > 4; f.who++)
			if (f.action == TRIAL_CUT)
				add(k, f);
		f.who = WHO_MEMBERS;
		if (process || (f.action == TRIAL_CUT && p->n_members > 3))
			add(k, f);
	}
	f.who = WHO_NODE;
	for (size_t i = 0; i < p->n; i++) {
		bool known = p->v[i].member;

		for (size_t j = 0; j < i; j++)
			known |= !p->v[j].member && p->v[j].class == p->v[i].class;
		f.class = p->v[i].class;
		if (!known)
			add(k, f);
	}
}

static size_t count_class(const struct servers *p, unsigned int class)
{
	size_t n = 0;

	for (size_t i = 0; i < p->n; i++)
		n += !p->v[i].member && p->v[i].class == class;
	return n;
}

/* Add cuts between two sides that a third one may still reach. */
static void add_pairs(struct kinds *k, const struct servers *p)
{
	struct trial_fault f = {.action = TRIAL_CUT};

	for (enum way way = 0; way < WAYS; way++) {
		f.way = way;
		if (p->resource) {
			f.who = WHO_LEADER;
			f.peer = WHO_FOLLOWERS;
			/* If nobody else is there, this is the same as isolating the leader. */
			if (p->outside || way != WAY_BOTH)
				add(k, f);
			f.peer = WHO_FOLLOWER;
			if (p->n_members > 2)
				add(k, f);
		}
		f.who = WHO_NODE;
		for (unsigned int a = 0; a < p->n_classes; a++) {
			f.class = a;
			f.peer = WHO_OTHER;
			if (way != WAY_IN && count_class(p, a) > 1)
				add(k, f);
			f.peer = WHO_NODE;
			for (f.peer_class = a + 1; f.peer_class < p->n_classes; f.peer_class++)
				if (count_class(p, a) && count_class(p, f.peer_class))
					add(k, f);
			f.peer_class = 0;
			f.peer = WHO_LEADER;
			if (p->resource && count_class(p, a))
				add(k, f);
		}
	}
}

void strategy__kinds(const struct servers *p, unsigned int actions, struct trial_fault **ret,
		     size_t *ret_n)
{
	struct kinds k = {0};

	for (enum trial_action a = 0; a < TRIAL_ACTIONS; a++) {
		if (!(actions & 1u << a))
			continue;
		add_for_each(&k, p, (struct trial_fault){.action = a});
		if (a == TRIAL_CUT)
			add_pairs(&k, p);
	}
	*ret = k.v;
	*ret_n = k.n;
}

/* ---- the order ---- */

/* Faults that published failures needed more often have a lower cost, and come earlier. */
static int cost_of(const struct trial_fault *f, const struct servers *p)
{
	static const int actions[] = {
		[TRIAL_CUT] = 0,   [TRIAL_KILL] = 1, [TRIAL_PAUSE] = 1, [TRIAL_RESTART] = 3,
		[TRIAL_DELAY] = 5, [TRIAL_LOSS] = 6, [TRIAL_RESET] = 6, [TRIAL_DISK] = 4};
	static const int spans[] = {[SPAN_LONG] = 0, [SPAN_SHORT] = 4, [SPAN_EDGE] = 4};
	int cost = actions[f->action] + spans[f->span] + (f->way != WAY_BOTH) * 2;

	if (f->who == WHO_NODE)
		cost += p->resource ? 4 : 0;
	else if (f->who != WHO_LEADER && !(f->action == TRIAL_CUT && f->who == WHO_MEMBERS))
		cost += 3;
	/* An old leader does harm if clients still reach it: prefer this. */
	if (f->peer == WHO_FOLLOWERS)
		cost += p->outside && f->way == WAY_BOTH ? -1 : 0;
	else if (f->peer != WHO_NOBODY)
		cost += 2;
	return cost;
}

enum { COST_SECOND = 3, COST_AGAIN = 1, COST_NEW = -3, NOISE = 3 };

int strategy__cost(const struct trial *t, const struct servers *p)
{
	int cost = 0;

	for (size_t i = 0; i < t->n; i++)
		cost += cost_of(&t->v[i], p) + (i ? COST_SECOND : 0) +
			(t->v[i].moment == MOMENT_BEGINS ? 4 : 0);
	return cost;
}

struct choice {
	const struct strategy *s;
	const struct limits *limits;
	const uint64_t *tried; /* the kinds of all trials */
	struct trial best;
	int cost;
	bool found;
};

static bool was_tried(const struct choice *c, uint64_t kind)
{
	for (size_t i = 0; i < c->s->n; i++)
		if (c->tried[i] == kind)
			return true;
	return false;
}

/* Count the trials that begin with the same action on the same server, or end like this one. */
static int count_like(const struct strategy *s, const struct trial *t)
{
	int like = 0;

	for (size_t i = 0; i < s->n; i++) {
		const struct trial *x = &s->v[i].trial;

		if (x->n != t->n)
			continue;
		like += x->v[0].action == t->v[0].action && x->v[0].who == t->v[0].who;
		like += t->n > 1 && x->v[1].action == t->v[1].action &&
			x->v[1].who == t->v[1].who && x->v[1].moment == t->v[1].moment;
	}
	return like;
}

static void consider(struct choice *c, const struct trial *t, int cost)
{
	uint64_t kind, noise;

	/* Most candidates have a much higher cost than the best one: skip them early. */
	if (c->found && cost * NOISE >= c->cost)
		return;
	kind = trial__kind(t);
	if (was_tried(c, kind))
		return;
	noise = hash__more(kind, &c->s->seed, sizeof(c->s->seed));
	cost = (cost + count_like(c->s, t) * COST_AGAIN) * NOISE +
	       (int)((noise >> 20) % (2 * NOISE));
	if (c->found && cost >= c->cost)
		return;
	c->best = *t;
	c->cost = cost;
	c->found = true;
}

/* True if no trial before @i has shown the same behaviour. */
static bool was_new(const struct strategy *s, size_t i)
{
	for (size_t k = 0; k < i; k++)
		if (s->v[k].seen.verdict > SEEN_RUNNING &&
		    s->v[k].seen.behaviour == s->v[i].seen.behaviour)
			return false;
	return true;
}

/* Consider trial @i with one more fault, which hits the state after the others. */
static void extend(struct choice *c, size_t i, const struct kinds *kinds)
{
	const struct tried *before = &c->s->v[i];
	struct trial t = before->trial;
	const int news = was_new(c->s, i) ? COST_NEW : 0;

	/* Only if nothing was worse than bad service, which a busy machine may have caused. */
	if (!t.n || t.n == TRIAL_FAULTS ||
	    !(before->seen.verdict == SEEN_HOLDS ||
	      (before->seen.verdict == SEEN_BREAKS && before->seen.service)))
		return;
	t.n++;
	for (size_t k = 0; k < kinds->n; k++) {
		struct trial_fault *f = &t.v[t.n - 1];

		*f = kinds->v[k];
		f->for_ns = c->limits->long_ns;
		/* It hits the new leader, or comes during or after the fault before it. */
		for (enum moment m = MOMENT_LEADER; m < MOMENTS; m++) {
			if (m == MOMENT_LEADER && !before->seen.changes)
				continue;
			f->moment = m;
			f->wait_ns = m == MOMENT_LEADER ? 0
				     : m == MOMENT_ENDS ? NS_PER_S
							: t.v[t.n - 2].for_ns / 2;
			consider(c, &t, strategy__cost(&t, c->s->servers) + news);
		}
	}
}

/* Consider the single faults, in each length. */
static void consider_singles(struct choice *c, const struct kinds *kinds)
{
	for (size_t i = 0; i < kinds->n; i++) {
		struct trial t = {.n = 1, .v = {kinds->v[i]}};

		t.v[0].wait_ns = start_of(c->s);
		for (enum span span = 0; span < SPANS; span++) {
			/* This length is known only after some trial had a new leader. */
			if (span == SPAN_EDGE && !c->limits->elect_ns)
				continue;
			t.v[0].span = span;
			t.v[0].for_ns = length_of(span, c->limits);
			consider(c, &t, strategy__cost(&t, c->s->servers));
		}
	}
}

/* Programs that save nothing do not notice a broken disk. One earlier trial shows this. */
static bool is_useless(const struct strategy *s, const struct trial_fault *f)
{
	for (size_t i = 0; i < s->n && f->action == TRIAL_DISK; i++)
		for (size_t k = 0; k < s->v[i].trial.n; k++) {
			const struct trial_fault *x = &s->v[i].trial.v[k];

			if (s->v[i].seen.verdict == SEEN_UNKNOWN && x->action == TRIAL_DISK &&
			    (x->who == WHO_NODE) == (f->who == WHO_NODE) && x->class == f->class)
				return true;
		}
	return false;
}

static void drop_useless(const struct strategy *s, struct kinds *k)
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
	struct kinds kinds = {0};
	struct limits limits;
	struct choice c = {.s = s, .limits = &limits, .tried = tried};

	strategy__kinds(s->servers, s->actions, &kinds.v, &kinds.n);
	drop_useless(s, &kinds);
	strategy__limits(s, &limits);
	for (size_t i = 0; i < s->n; i++)
		tried[i] = trial__kind(&s->v[i].trial);
	consider_singles(&c, &kinds);
	for (size_t i = 0; i < s->n; i++)
		extend(&c, i, &kinds);
	free(kinds.v);
	if (!c.found)
		return false;
	c.best.tail_ns = limits.tail_ns;
	*ret = c.best;
	return true;
}

/* ---- without a plan ---- */

/* Draw a time from @lo to @hi, with each order of magnitude equally likely. */
static int64_t draw_time(struct rng *rng, int64_t lo, int64_t hi)
{
	double u = (double)(rng__next(rng) >> 11) * 0x1p-53;

	return strategy__round((int64_t)((double)lo * pow((double)hi / (double)lo, u)));
}

bool strategy__draw(const struct strategy *s, struct trial *ret)
{
	struct rng rng = rng__fork(s->seed, s->n + 1);
	struct kinds kinds = {0};
	struct limits limits;
	struct trial t = {.n = 1 + rng__below(&rng, TRIAL_FAULTS)};

	strategy__limits(s, &limits);
	strategy__kinds(s->servers, s->actions, &kinds.v, &kinds.n);
	if (!kinds.n)
		return false;
	for (size_t i = 0; i < t.n; i++) {
		struct trial_fault *f = &t.v[i];
		/* If the leader never changes, a fault that waits for this would never begin. */
		const enum moment first = limits.elect_ns ? MOMENT_LEADER : MOMENT_BEGINS;

		*f = kinds.v[rng__below(&rng, kinds.n)];
		f->for_ns = draw_time(&rng, NS_PER_S / 5, 3 * scale_of(s));
		f->moment =
			i ? first + (enum moment)rng__below(&rng, MOMENTS - first) : MOMENT_START;
		f->wait_ns = i ? draw_time(&rng, NS_PER_S / 10, scale_of(s)) : start_of(s);
	}
	free(kinds.v);
	t.tail_ns = limits.tail_ns;
	*ret = t;
	return true;
}
