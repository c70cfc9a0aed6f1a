// SPDX-License-Identifier: GPL-2.0-only
/* observe.c: the probes of a run, and its counters of traffic. */
#include "run/observe_internal.h"
#include "lib/array.h"

#include <poll.h>
#include <string.h>

enum {
	FIRST_ANSWERS_S = 5, /* then the run starts, even if a server has not answered */
	FIRST_LOOK_MS = 10,
};

const struct place *observe__first_place(const struct run *run, const char *name,
					 const struct pos *pos, struct error *err)
{
	const struct place *first = run_places__of(run, name, NULL);

	for (const struct place *p = first; p; p = run_places__of(run, name, p))
		if (p->netns_fd >= 0 || *p->ip)
			return p;
	err__set(err, -EINVAL, "%s:%d:%d: `%s` %s to observe from", run->e->file, pos->line,
		 pos->col, name, first ? "has no network namespace here" : "is not a place here");
	return NULL;
}

bool observe__may_be_absent(const struct run *run, const char *endpoint)
{
	const struct endpoint *ep = experiment__endpoint(run->e, endpoint);

	return ep && run->many[ep - run->e->endpoints];
}

/* ---- probes ---- */

/* Watch @i: first those of roles, then those of `probes`. NULL: there are no more. */
static const struct probe_spec *watch_at(const struct experiment *e, size_t i)
{
	if (i < e->n_roles)
		return &e->roles[i];
	return i - e->n_roles < e->n_probes ? &e->probes[i - e->n_roles] : NULL;
}

static void set_question(const struct run *run, struct run_probe *rp, struct probe_config *cfg)
{
	const struct health_probe *q = &rp->watch->health;

	rp->names = observe__names(run, rp->place);
	cfg->exchange = &q->exchange;
	cfg->lookup = observe__lookup;
	cfg->lookup_arg = &rp->names;
	if (q->step) {
		const struct step_time *t = run_steps__time(run, q->step);

		cfg->from_ns = run->t0_ns + t->start_ns;
		cfg->until_ns = run->t0_ns + t->deadline_ns;
		cfg->once = cfg->successes > 0;
		return;
	}
	cfg->from_ns = run->t0_ns + q->at_ns;
	cfg->until_ns = q->for_ns ? cfg->from_ns + q->for_ns : 0;
}

static int start_probe(struct run *run, struct run_probe *rp, struct error *err)
{
	const struct probe_spec *w = rp->watch;
	const struct place *p = rp->place;
	_cleanup_free_ char *url = NULL, *identity = NULL;
	const struct custom_system *system = observe__system(run, w->system);
	struct probe_config cfg = w->config;

	if ((cfg.url && !(url = observe__expand(run, p, cfg.url, err))) ||
	    (cfg.identity && !(identity = observe__expand(run, p, cfg.identity, err))))
		return -EINVAL;
	cfg.resource = w->resource;
	cfg.system = w->system;
	cfg.node = p->name;
	cfg.netns_fd = p->netns_fd;
	cfg.ip = p->ip;
	cfg.url = url;
	cfg.identity = identity;
	if (probe_spec__is_health(w))
		set_question(run, rp, &cfg);
	if (system) {
		cfg.custom = &rp->custom;
		if (observe__expand_custom(run, system, p, &rp->custom, err))
			return -EINVAL;
	}
	return probe__start(&cfg, run->recorder, &rp->probe, err);
}

/* Unless there is one already. */
static void add_probe(struct run *run, const struct probe_spec *w, const struct place *p)
{
	struct run_probe *rp;

	for (size_t i = 0; i < run->n_probes; i++)
		if (run->probes[i]->watch == w && run->probes[i]->place == p)
			return;
	rp = xcalloc(1, sizeof(*rp));
	*rp = (struct run_probe){.watch = w, .place = p};
	*ARRAY_ADD(run->probes, run->n_probes) = rp;
}

/* A probe for each place that has none yet. */
static void add_all_probes(struct run *run)
{
	const struct probe_spec *w;

	for (size_t i = 0; (w = watch_at(run->e, i)); i++) {
		if (!w->n_endpoints)
			add_probe(run, w, &run->own);
		for (size_t j = 0; j < w->n_endpoints; j++)
			for (const struct place *p = run_places__of(run, w->endpoints[j], NULL); p;
			     p = run_places__of(run, w->endpoints[j], p))
				add_probe(run, w, p);
	}
}

/* Add the totals of a probe, which may be NULL, to @n and @held. */
static void add_gaps(const struct probe *p, uint64_t *n, int64_t *held)
{
	struct probe_state st = {0};

	if (p)
		probe__state(p, &st);
	*n += st.gaps;
	*held = st.held_up_ns > *held ? st.held_up_ns : *held;
}

static void end_stopping(struct run_probe *rp)
{
	add_gaps(rp->stopping, &rp->gaps, &rp->held_up_ns);
	probe__join(rp->stopping);
	rp->stopping = NULL;
}

/* Stop the probe when its place has left the namespace, and start one in the new namespace. */
static int follow_probe(struct run *run, struct run_probe *rp, struct error *err)
{
	const struct place *p = rp->place;
	int r;

	if (rp->probe && (p->netns_fd < 0 || p->generation != rp->generation)) {
		probe__signal_stop(rp->probe);
		end_stopping(rp); /* does not wait: this probe was stopped long ago */
		rp->stopping = rp->probe;
		rp->probe = NULL;
	}
	if (rp->probe || p->netns_fd < 0 || (rp->failed && p->generation == rp->generation))
		return 0;
	/* The questions of `probes` start at run time 0. Only probes of roles start before. */
	if (probe_spec__is_health(rp->watch) &&
	    (!run->rec || !run_steps__has_begun(run, rp->watch->health.step)))
		return 0;
	end_stopping(rp);
	r = start_probe(run, rp, err);
	rp->generation = p->generation;
	rp->failed = r < 0;
	return r;
}

int observe__start_probes(struct run *run, struct error *err)
{
	const struct probe_spec *w;
	int r = 0;

	for (size_t i = 0; (w = watch_at(run->e, i)); i++)
		for (size_t j = 0; j < w->n_endpoints; j++)
			if (!observe__may_be_absent(run, w->endpoints[j]) &&
			    !observe__first_place(run, w->endpoints[j], &w->pos, err))
				return -EINVAL;
	if (run->e->n_probes && run->own.netns_fd < 0)
		run->own = (struct place){
			.name = (char *)"", .netns_fd = netns__open_self(), .ip = "127.0.0.1"};
	add_all_probes(run);
	run->probing = true;
	/* To start a thousand probes takes a while: stop if the user wants to. */
	for (size_t i = 0; i < run->n_probes && !r && !(run->opts->stop && *run->opts->stop); i++)
		r = follow_probe(run, run->probes[i], err);
	return r;
}

/* Its program is slow to start. */
static bool is_session(const struct run_probe *rp)
{
	return rp->custom.kind == EXCHANGE_SESSION;
}

struct run_probe *observe__next(const struct run *run, size_t *i, const char *resource,
				struct probe_state *ret)
{
	while (*i < run->n_probes) {
		struct run_probe *rp = run->probes[(*i)++];

		if (!rp->probe || (resource && strcmp(rp->watch->resource, resource) != 0))
			continue;
		probe__state(rp->probe, ret);
		return rp;
	}
	return NULL;
}

/* @ret: the state of the probe */
static const struct run_probe *silent_probe(const struct run *run, struct probe_state *ret)
{
	const struct run_probe *rp;

	for (size_t i = 0; (rp = observe__next(run, &i, NULL, ret));)
		if (ret->samples == ret->errors)
			return rp;
	return NULL;
}

void observe__stop_probes(struct run *run, bool keep)
{
	run->probing = false;
	for (size_t i = 0; i < run->n_probes; i++)
		if (run->probes[i]->probe && !(keep && is_session(run->probes[i])))
			probe__signal_stop(run->probes[i]->probe);
	for (size_t i = 0; i < run->n_probes; i++) {
		if (keep && is_session(run->probes[i]))
			continue;
		probe__join(run->probes[i]->probe);
		run->probes[i]->probe = NULL;
		end_stopping(run->probes[i]);
	}
}

int observe__first_answers(struct run *run, struct error *err)
{
	int64_t until = clock__now() + FIRST_ANSWERS_S * NS_PER_S;
	const struct run_probe *rp;
	const char *place, *why;
	struct probe_state st;
	int r = observe__start_probes(run, err);

	r = r ? r : observe__open_loads(run, until, err);
	while (!r && (rp = silent_probe(run, &st)) && !run->halt && clock__now() < until)
		poll(NULL, 0, FIRST_LOOK_MS);
	if (!r && !run->halt && rp)
		run__note(
			run, "warning",
			"%s at %s has not said its role within %d s; the run starts without it: %s",
			rp->watch->resource, rp->place->name, FIRST_ANSWERS_S, st.error);
	for (size_t i = 0; i < run->n_loads && !r && !run->halt; i++) {
		place = load__unresponsive(run->loads[i].load, &why);
		if (place)
			run__note(
				run, "warning",
				"workload %s: the clients at %s have had no answer within %d s; the run starts without one%s%s",
				run->loads[i].workload->name, place, FIRST_ANSWERS_S,
				*why ? ": " : "", why);
	}
	/* The run starts its own probes, which ask first at run time 0. */
	observe__stop_probes(run, true);
	return r;
}

void observe__follow_probes(struct run *run)
{
	add_all_probes(run);
	for (size_t i = 0; i < run->n_probes; i++) {
		struct error err = {0};

		if (follow_probe(run, run->probes[i], &err))
			run__note(run, "warning", "%s: no probe at %s: %s",
				  run->probes[i]->watch->resource, run->probes[i]->place->name,
				  err.msg);
	}
}

void observe__follow(struct run *run)
{
	if (!run_places__follow(run))
		return;
	traffic__follow(run);
	if (run->probing)
		observe__follow_probes(run);
	loads__follow(run);
}

bool observe__has_failed(struct run *run)
{
	int64_t now = clock__now();
	char how[64];

	if (now < run->next_check_ns)
		return false;
	run->next_check_ns = now + NS_PER_S;
	for (size_t i = 0; i < run->n_probes; i++) {
		const struct run_probe *rp = run->probes[i];

		if (rp->probe && probe__has_failed(rp->probe, how, sizeof(how))) {
			run__end(run, "failed", "the probe of %s at %s has died: %s",
				 rp->watch->resource, rp->place->name, how);
			return true;
		}
	}
	for (size_t i = 0; i < run->n_loads; i++) {
		const char *place = load__has_failed(run->loads[i].load, how, sizeof(how));

		if (place) {
			run__end(run, "failed", "workload %s: its clients at %s have died: %s",
				 run->loads[i].workload->name, place, how);
			return true;
		}
	}
	return false;
}

void observe__free(struct run *run)
{
	loads__free(run);
	for (size_t i = 0; i < run->n_probes; i++) {
		observe__free_custom(&run->probes[i]->custom);
		free(run->probes[i]);
	}
	free(run->probes);
	safe_close(run->own.netns_fd);
	run_places__free(run);
}

/* Does @o name the endpoint of the probe? */
static bool is_at(const struct run *run, const struct run_probe *rp, const struct only_if *o)
{
	return !strcmp(run->e->endpoints[rp->place->endpoint].name, o->endpoint);
}

int observe__has_role(const struct run *run, const struct only_if *o)
{
	struct probe_state st, found = {0};
	const struct run_probe *rp;
	size_t n = 0;

	for (size_t i = 0; (rp = observe__next(run, &i, o->resource, &st));) {
		if (!is_at(run, rp, o))
			continue;
		found = st;
		n++;
	}
	/* The server has not answered yet. Maybe the program that asks it is still starting. */
	if (n && found.samples == found.errors)
		return -EAGAIN;
	/* If the endpoint has several servers, we cannot know which one is meant. */
	if (n != 1)
		return 0;
	return o->role == ONLY_FOLLOWER ? !strcmp(found.role, probe_role_names[PROBE_FOLLOWER])
					: found.claim;
}

bool observe__lost_role(const struct run *run, const struct only_if *o)
{
	const struct run_probe *rp;
	struct probe_state st;
	bool others = false;

	for (size_t i = 0; (rp = observe__next(run, &i, o->resource, &st));)
		if (!is_at(run, rp, o))
			others |= st.claim;
		else if (strcmp(st.role, probe_role_names[PROBE_ERROR]) != 0)
			return observe__has_role(run, o) <= 0;
	return others && o->role != ONLY_FOLLOWER;
}

uint64_t observe__gaps(const struct run *run, int64_t *ret_held_up_ns)
{
	uint64_t n = 0;

	*ret_held_up_ns = 0;
	for (size_t i = 0; i < run->n_probes; i++) {
		const struct run_probe *rp = run->probes[i];

		n += rp->gaps;
		if (rp->held_up_ns > *ret_held_up_ns)
			*ret_held_up_ns = rp->held_up_ns;
		add_gaps(rp->probe, &n, ret_held_up_ns);
		add_gaps(rp->stopping, &n, ret_held_up_ns);
	}
	return n;
}

static void sample_rates(struct run *run)
{
	unsigned int slot = run->rate_pos = (run->rate_pos + 1) % RATE_SLOTS;
	struct load_counts c;

	for (size_t i = 0; i < run->n_places; i++)
		run->places[i]->rate.acked[slot] = run->places[i]->rate.failed[slot] = 0;
	for (size_t i = 0; i < run->n_loads; i++)
		for (size_t j = 0; j < run->loads[i].n_places; j++) {
			struct rate *rate = &run->loads[i].seats[j].place->rate;

			load__counts(run->loads[i].load, j, &c);
			rate->acked[slot] += c.acked;
			rate->failed[slot] += c.failed + c.unknown;
		}
}

static void watch_claims(struct run *run, int64_t now)
{
	struct probe_state st;
	struct run_probe *rp;
	char epoch[32];

	for (size_t i = 0; (rp = observe__next(run, &i, NULL, &st));) {
		if (st.claim == rp->claimed)
			continue;
		rp->claimed = st.claim;
		if (probe_spec__is_health(rp->watch)) {
			run__say(run, now, "probe %s%s%s: %s", rp->watch->resource,
				 *rp->place->name ? " at " : "", rp->place->name,
				 st.claim ? st.error : "answers again");
			continue;
		}
		epoch[0] = 0;
		if (st.epoch >= 0)
			snprintf(epoch, sizeof(epoch), ", epoch %lld", (long long)st.epoch);
		run__say(run, now, "%s: %s %s to lead%s", rp->watch->resource, rp->place->name,
			 st.claim ? "claims" : "no longer claims", st.claim ? epoch : "");
	}
}

void observe__tick(struct run *run, int64_t now)
{
	sample_rates(run);
	loads__check_rates(run);
	watch_claims(run, now);
}

#define DELTA(f) (json_int_t)(t.f - last->f)

/*
 * bin_ns is the real width of the bin: if we wake up late, the bin is longer and the rate stays
 * right.
 */
static void record_traffic(struct run *run, const char *name, struct chaos_traffic *last,
			   int64_t bin_end)
{
	struct chaos_traffic t;

	if (dataplane__traffic(run->dp, name, &t) < 0)
		return;
	run__record(run, "traffic", bin_end,
		    json_pack("{s:s,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I}", "node", name,
			      "bin_ns", (json_int_t)(bin_end - run->last_bin_ns), "rx_packets",
			      DELTA(rx_packets), "rx_bytes", DELTA(rx_bytes), "tx_packets",
			      DELTA(tx_packets), "tx_bytes", DELTA(tx_bytes), "rx_syn",
			      DELTA(rx_syn), "tx_syn", DELTA(tx_syn), "rx_rst", DELTA(rx_rst),
			      "tx_rst", DELTA(tx_rst), "dropped", DELTA(dropped)));
	*last = t;
}

void observe__traffic(struct run *run, int64_t now)
{
	if (now < run->next_bin_ns)
		return;
	for (size_t i = 0; i < run->e->n_endpoints; i++)
		record_traffic(run, run->e->endpoints[i].name, &run->traffic[i], now);
	/* With a members' file the data plane counts each place as well. */
	for (size_t i = 0; i < run->n_places && run->plan->selection->members; i++)
		if (strcmp(run->places[i]->name,
			   run->e->endpoints[run->places[i]->endpoint].name) != 0 &&
		    run->places[i]->netns_fd >= 0)
			record_traffic(run, run->places[i]->name, &run->places[i]->traffic, now);
	run->last_bin_ns = now;
	while (run->next_bin_ns <= now)
		run->next_bin_ns += run->e->traffic_bin_ns;
}
