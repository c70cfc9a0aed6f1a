// SPDX-License-Identifier: GPL-2.0-only
#include "observe/probe_set.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "observe/expand.h"
#include "observe/probe.h"
#include "systems/system.h"

#include <poll.h>
#include <string.h>
#include <sys/param.h>

enum { RESPONSE_POLL_MS = 10 };
#define SETTLE_EVERY_NS (500 * NS_PER_MS)

/* The probe of one entry of `roles` or `probes` at one instance. */
struct instance_probe {
	const struct probe_spec *spec;
	const struct instance *instance;
	struct probe *probe;	     /* NULL while the instance has no namespace here */
	struct probe *stopping;	     /* the probe in the previous namespace, until it has exited */
	unsigned int generation;     /* of the instance when the probe was started */
	struct custom_system custom; /* expanded for this instance; owns its strings */
	uint64_t gaps;		     /* total of the probes that have exited */
	int64_t sched_delay_ns;	     /* their longest scheduling delay */
	bool claimed, failing;	     /* as last logged */
	unsigned int lagging;	     /* replicas that are not in sync, as last logged */
	bool failed;		     /* it could not be started in this namespace */
};

struct probe_set {
	const struct observer_config *cfg;
	const struct instances *instances;
	struct instance own_instance; /* chaos' own namespace, for probes without endpoints */
	struct instance_probe **probes;
	size_t n_probes;
	bool started;
	json_t *remote_roles;	 /* see probe_set__set_remote_roles() */
	int64_t backoff_end_ns;	 /* see probe_set__start_settling() */
	unsigned int n_restarts; /* how often a heal has started the invariants with `within` */
	int64_t restart_ns;	 /* when it last did, in CLOCK_MONOTONIC */
	int64_t cleared_ns;	 /* the last result of journal__heal() */
	int64_t heal_ns;	 /* when that changed, in CLOCK_MONOTONIC */
	int64_t stopped_ns;	 /* when the clients stopped; 0 until the invariants settle */
};

struct probe_set *probe_set__new(const struct observer_config *cfg,
				 const struct instances *instances)
{
	struct probe_set *ps = xcalloc(1, sizeof(*ps));

	*ps = (struct probe_set){.cfg = cfg, .instances = instances, .own_instance.netns_fd = -1};
	return ps;
}

void probe_set__free(struct probe_set *ps)
{
	for (size_t i = 0; i < ps->n_probes; i++) {
		expanded_system__reset(&ps->probes[i]->custom);
		free(ps->probes[i]);
	}
	json_decref(ps->remote_roles);
	free(ps->probes);
	safe_close(ps->own_instance.netns_fd);
	free(ps);
}

/* ---- starting and stopping ---- */

static const struct step_time *step_time(const struct probe_set *ps, const char *name)
{
	return &ps->cfg->step_times[steps__find(ps->cfg->e->steps, ps->cfg->e->n_steps, name)];
}

/* Also returns true if @name is NULL. */
static bool step_has_started(const struct probe_set *ps, const char *name)
{
	return !name || (journal__now(ps->cfg->journal) >= step_time(ps, name)->start_ns &&
			 !step_time(ps, name)->skipped);
}

/* Entry @i of `roles` followed by `probes`, or NULL after the last one. */
static const struct probe_spec *spec_at(const struct experiment *e, size_t i)
{
	if (i < e->n_roles)
		return &e->roles[i];
	return i - e->n_roles < e->n_probes ? &e->probes[i - e->n_roles] : NULL;
}

static bool has_within(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_probes; i++)
		if (e->probes[i].config.purpose == PURPOSE_WITHIN)
			return true;
	return false;
}

/*
 * Another server of the machine may have the standard port. The processes of an endpoint that is not
 * @named as the host and has no `ports` may be only clients of the database.
 */
static uint16_t sql_port(const struct probe_set *ps, const struct instance *p, bool named)
{
	if (p->only_port && (named || ps->cfg->e->endpoints[p->endpoint].selectors->ports.n))
		return p->only_port;
	return instance__port(p);
}

static void configure_request(const struct probe_set *ps, struct instance_probe *pr,
			      struct probe_config *cfg)
{
	const struct health_probe_spec *health = &pr->spec->health;
	const char *sql_host = health->exchange.sql.host;
	const struct instance *server =
		sql_host ? instances__next(ps->instances, sql_host, NULL) : NULL;

	/* The certificate has the name of the queried endpoint, wherever the probe runs. */
	if (server && instance__host(server)) {
		cfg->ip = server->ip;
		cfg->host = instance__host(server);
	}
	if (health->exchange.via == VIA_SQL && (server || !sql_host))
		cfg->port = sql_port(ps, server ?: pr->instance, server);
	cfg->exchange = &health->exchange;
	cfg->n_local_ports = instance__exempt_ports(pr->instance, &cfg->local_port);
	cfg->lookup = instance__lookup;
	cfg->lookup_arg = (void *)pr->instance;
	if (ps->stopped_ns) {
		cfg->settles = true;
		cfg->keep_probing = cfg->purpose != PURPOSE_WITHIN && has_within(ps->cfg->e);
		cfg->every_ns = cfg->every_ns < SETTLE_EVERY_NS ? cfg->every_ns : SETTLE_EVERY_NS;
		cfg->earliest_ns = ps->stopped_ns + ps->cfg->e->settle_ns;
		cfg->quiet_ns = ps->cfg->e->has_settle ? 0 : SETTLE_QUIET_NS;
		cfg->unresponsive_ns = experiment__unresponsive_ns(ps->cfg->e);
		/* The last request may have made the rule false again, and that restarts `within`. */
		cfg->due_ns = ps->stopped_ns + health->within_ns;
		if (cfg->purpose == PURPOSE_END && ps->backoff_end_ns && cfg->quiet_ns)
			cfg->due_ns = MIN(ps->backoff_end_ns + cfg->quiet_ns,
					  ps->stopped_ns + SETTLE_MAX_NS);
		return;
	}
	if (health->step) {
		const struct step_time *t = step_time(ps, health->step);

		cfg->from_ns = journal__t0(ps->cfg->journal) + t->start_ns;
		cfg->until_ns = journal__t0(ps->cfg->journal) + t->deadline_ns;
		cfg->once = cfg->successes > 0;
		return;
	}
	cfg->from_ns = journal__t0(ps->cfg->journal) + health->at_ns;
	cfg->until_ns = health->for_ns ? cfg->from_ns + health->for_ns : 0;
}

/* The port of an endpoint is that of its clients, and some systems report roles on another. */
static uint16_t role_port(const struct probe_spec *spec, const struct instance *p)
{
	const struct system *system = spec->system ? system__find(spec->system) : NULL;

	if (!system || !system->store)
		return 0;
	return (spec->config.topic ? system->role.topic_port : system->role.port) ==
			       system->store->port
		       ? instance__port(p)
		       : 0;
}

static int start_probe(struct probe_set *ps, struct instance_probe *pr, struct error *err)
{
	const struct probe_spec *spec = pr->spec;
	const struct instance *instance = pr->instance;
	_cleanup_free_ char *url = NULL, *identity = NULL;
	const struct custom_system *system = experiment__system(ps->cfg->e, spec->system);
	struct probe_config cfg = spec->config;

	if ((cfg.url && !(url = instance__expand(instance, cfg.url, err))) ||
	    (cfg.identity && !(identity = instance__expand(instance, cfg.identity, err))))
		return -EINVAL;
	if (instance->netns_fd < 0 && spec->system && !strcmp(spec->system, "vrrp"))
		return err__set(
			err, -EINVAL,
			"%s:%d:%d: `%s` is only an address, and VRRP must be observed on the router; expected `ssh`",
			ps->cfg->e->file, spec->pos.line, spec->pos.col, instance->name);
	cfg.resource = spec->resource;
	cfg.system = spec->system;
	cfg.node = instance->name;
	cfg.netns_fd = instance__worker_netns(instance);
	cfg.ip = instance->ip;
	cfg.host = instance__host(instance);
	cfg.outside = instance->netns_fd < 0;
	cfg.port = cfg.port ?: role_port(spec, instance);
	cfg.memory_max = ps->cfg->heap_bytes;
	cfg.url = url;
	cfg.identity = identity;
	if (probe_spec__is_health(spec))
		configure_request(ps, pr, &cfg);
	if (system) {
		cfg.custom = &pr->custom;
		if (instance__expand_system(instance, system, &pr->custom, err))
			return -EINVAL;
	}
	return probe__start(&cfg, journal__dir(ps->cfg->journal) ? ps->cfg->journal : NULL,
			    &pr->probe, err);
}

/* Does nothing if the probe exists already. */
static void add_probe(struct probe_set *ps, const struct probe_spec *spec,
		      const struct instance *instance)
{
	struct instance_probe *pr;

	for (size_t i = 0; i < ps->n_probes; i++)
		if (ps->probes[i]->spec == spec && ps->probes[i]->instance == instance)
			return;
	pr = xcalloc(1, sizeof(*pr));
	*pr = (struct instance_probe){.spec = spec, .instance = instance};
	*ARRAY_ADD(ps->probes, ps->n_probes) = pr;
}

/* Adds the probes of instances that have none yet. */
static void add_all_probes(struct probe_set *ps)
{
	const struct probe_spec *spec;

	for (size_t i = 0; (spec = spec_at(ps->cfg->e, i)); i++) {
		if (!spec->n_endpoints)
			add_probe(ps, spec, &ps->own_instance);
		for (size_t j = 0; j < spec->n_endpoints; j++)
			for (const struct instance *instance =
				     instances__next(ps->instances, spec->endpoints[j], NULL);
			     instance; instance = instances__next(ps->instances, spec->endpoints[j],
								  instance))
				add_probe(ps, spec, instance);
	}
}

/*
 * Adds the gaps of @probe, which may be NULL, to @n, and raises @max_delay_ns to its longest
 * scheduling delay.
 */
static void add_gaps(const struct probe *probe, uint64_t *n, int64_t *max_delay_ns)
{
	struct probe_state st = {0};

	if (probe)
		probe__state(probe, &st);
	*n += st.gaps;
	*max_delay_ns = st.sched_delay_ns > *max_delay_ns ? st.sched_delay_ns : *max_delay_ns;
}

static void join_stopping(struct instance_probe *pr)
{
	add_gaps(pr->stopping, &pr->gaps, &pr->sched_delay_ns);
	probe__join(pr->stopping);
	pr->stopping = NULL;
}

static bool is_invariant(const struct instance_probe *pr)
{
	return pr->spec->config.purpose != PURPOSE_HEALTH;
}

/* An invariant with `within` is evaluated from the first heal on, or without faults, from the start. */
static bool is_due(const struct probe_set *ps, const struct instance_probe *pr)
{
	const enum probe_purpose purpose = pr->spec->config.purpose;

	if (ps->stopped_ns)
		return is_invariant(pr);
	return purpose == PURPOSE_WITHIN ? ps->n_restarts || !ps->cfg->e->n_faults
					 : purpose != PURPOSE_END;
}

/* Stops the probe if its instance has left the namespace, and starts one in the new namespace. */
static int update_probe(struct probe_set *ps, struct instance_probe *pr, struct error *err)
{
	const struct instance *instance = pr->instance;
	const bool is_command =
		probe_spec__is_health(pr->spec) && pr->spec->health.exchange.via == VIA_COMMAND;
	/* A request that a fault keeps waiting must not delay the first one after the heal. */
	const bool restarts = pr->spec->config.purpose == PURPOSE_WITHIN && !ps->stopped_ns;
	const unsigned int generation =
		instance->generation + (restarts ? ps->n_restarts : 0) +
		(is_command ? instances__names_generation(ps->instances) : 0);
	int r;

	if (pr->probe && (instance__worker_netns(instance) < 0 || generation != pr->generation ||
			  !is_due(ps, pr))) {
		probe__signal_stop(pr->probe);
		join_stopping(pr); /* does not block: that probe was stopped long ago */
		pr->stopping = pr->probe;
		pr->probe = NULL;
	}
	if (pr->probe || instance__worker_netns(instance) < 0 || !is_due(ps, pr) ||
	    (pr->failed && generation == pr->generation))
		return 0;
	/* Health probes start at run time 0. Only role probes start earlier. */
	if (probe_spec__is_health(pr->spec) && (!journal__is_recording(ps->cfg->journal) ||
						!step_has_started(ps, pr->spec->health.step)))
		return 0;
	if (!restarts)
		join_stopping(pr);
	r = start_probe(ps, pr, err);
	pr->generation = generation;
	pr->failed = r < 0;
	return r;
}

int probe_set__start(struct probe_set *ps, struct error *err)
{
	const struct probe_spec *spec;

	for (size_t i = 0; (spec = spec_at(ps->cfg->e, i)); i++)
		for (size_t j = 0; j < spec->n_endpoints; j++)
			if (!instances__may_be_absent(ps->instances, spec->endpoints[j]) &&
			    !instances__first_usable(ps->instances, spec->endpoints[j], &spec->pos,
						     err))
				return -EINVAL;
	if (ps->cfg->e->n_probes && ps->own_instance.netns_fd < 0 &&
	    experiment__is_local(ps->cfg->e))
		ps->own_instance = (struct instance){.name = (char *)"",
						     .set = ps->instances,
						     .netns_fd = netns__open_self(),
						     .ip = "127.0.0.1"};
	if (ps->own_instance.netns_fd >= 0)
		netns__id(ps->own_instance.netns_fd, &ps->own_instance.netns);
	add_all_probes(ps);
	ps->started = true;
	/* Starting a thousand probes takes a while, so give up if a signal arrives. */
	for (size_t i = 0; i < ps->n_probes && !(ps->cfg->signal && *ps->cfg->signal); i++) {
		int r = update_probe(ps, ps->probes[i], err);

		if (r)
			return r;
	}
	return 0;
}

bool probe_set__is_started(const struct probe_set *ps)
{
	return ps->started;
}

static void update_or_report(struct probe_set *ps, struct instance_probe *pr)
{
	struct error err = {0};
	const int r = update_probe(ps, pr, &err);

	/* -EINVAL: a new instance may not have its address yet. */
	if (r == -EINVAL)
		journal__note(ps->cfg->journal, NOTE_WARNING, "%s: no probe at %s: %s",
			      pr->spec->resource, pr->instance->name, err.msg);
	else if (r)
		journal__impair_now(ps->cfg->journal, IMPAIRMENT_WORKER_LOST, NULL,
				    "%s: no probe at %s: %s", pr->spec->resource,
				    pr->instance->name, err.msg);
}

void probe_set__update(struct probe_set *ps)
{
	add_all_probes(ps);
	for (size_t i = 0; i < ps->n_probes; i++)
		update_or_report(ps, ps->probes[i]);
}

void probe_set__follow_faults(struct probe_set *ps)
{
	const int64_t cleared_ns = journal__heal(ps->cfg->journal);

	/* A node that joins late may have missed the end. */
	if (cleared_ns < 0 && strcmp(journal__phase(ps->cfg->journal), "recovery") != 0)
		return;
	if (!ps->started || !ps->cfg->e->n_invariants)
		return;
	if (!ps->heal_ns || cleared_ns != ps->cleared_ns)
		ps->heal_ns = clock__now();
	ps->cleared_ns = cleared_ns;
	/* Until then, joining the probes that the last restart has stopped could block. */
	if (ps->restart_ns >= ps->heal_ns ||
	    (ps->n_restarts && clock__now() < ps->restart_ns + PROBE_ABANDON_NS))
		return;
	ps->n_restarts++;
	probe_set__update(ps);
	ps->restart_ns = clock__now();
}

static bool is_settling(const struct probe_set *ps, const struct instance_probe *pr,
			int64_t since_ns)
{
	struct probe_state st;
	char how[64];

	if (!is_invariant(pr) || !pr->probe || probe__has_failed(pr->probe, how, sizeof(how)))
		return false;
	probe__state(pr->probe, &st);
	return !st.settled && !*ps->cfg->cancel &&
	       clock__now() < since_ns + probe_spec__settle_ns(ps->cfg->e, pr->spec);
}

static bool is_recovering(const struct probe_set *ps, const struct instance_probe *pr)
{
	struct probe_state st;

	if (pr->spec->config.purpose != PURPOSE_WITHIN || !pr->probe || *ps->cfg->cancel)
		return false;
	probe__state(pr->probe, &st);
	return !strcmp(st.role, probe_role_names[PROBE_ERROR]) &&
	       clock__now() < ps->heal_ns + pr->spec->health.within_ns;
}

void probe_set__await_recovery(const struct probe_set *ps)
{
	for (size_t i = 0; i < ps->n_probes; i++)
		while (is_recovering(ps, ps->probes[i]))
			poll(NULL, 0, RESPONSE_POLL_MS);
}

void probe_set__start_settling(struct probe_set *ps, int64_t stopped_ns, int64_t backoff_end_ns)
{
	/* Other probes have done their job, and must not fail while the run waits. */
	probe_set__stop(ps, false);
	ps->stopped_ns = stopped_ns;
	ps->backoff_end_ns = backoff_end_ns;
	probe_set__update(ps);
}

void probe_set__await_settled(const struct probe_set *ps)
{
	const int64_t since_ns = clock__now();

	/* One that has settled may change again while another waits, so all must have at once. */
	for (size_t i = 0; i < ps->n_probes;)
		if (is_settling(ps, ps->probes[i++], since_ns)) {
			poll(NULL, 0, RESPONSE_POLL_MS);
			i = 0;
		}
}

/* Sessions are treated specially because their program may be slow to start. */
static bool is_session(const struct instance_probe *pr)
{
	return pr->custom.kind == EXCHANGE_SESSION;
}

void probe_set__stop(struct probe_set *ps, bool keep_sessions)
{
	ps->started = false;
	for (size_t i = 0; i < ps->n_probes; i++)
		if (ps->probes[i]->probe && !(keep_sessions && is_session(ps->probes[i])))
			probe__signal_stop(ps->probes[i]->probe);
	for (size_t i = 0; i < ps->n_probes; i++) {
		if (keep_sessions && is_session(ps->probes[i]))
			continue;
		if (journal__is_recording(ps->cfg->journal))
			add_gaps(ps->probes[i]->probe, &ps->probes[i]->gaps,
				 &ps->probes[i]->sched_delay_ns);
		probe__join(ps->probes[i]->probe);
		ps->probes[i]->probe = NULL;
		join_stopping(ps->probes[i]);
	}
}

/* ---- results ---- */

/*
 * Returns the next running probe from index *@i on, with its state in @ret, and advances *@i.
 * Returns NULL after the last one. If @resource is not NULL, only its probes are returned.
 */
static struct instance_probe *next_probe(const struct probe_set *ps, size_t *i,
					 const char *resource, struct probe_state *ret)
{
	while (*i < ps->n_probes) {
		struct instance_probe *pr = ps->probes[(*i)++];

		if (!pr->probe || (resource && strcmp(pr->spec->resource, resource) != 0))
			continue;
		probe__state(pr->probe, ret);
		return pr;
	}
	return NULL;
}

/* Returns a probe that has had no successful response yet, with its state in @ret, or NULL. */
static const struct instance_probe *find_unresponsive(const struct probe_set *ps,
						      struct probe_state *ret)
{
	const struct instance_probe *pr;

	for (size_t i = 0; (pr = next_probe(ps, &i, NULL, ret));)
		if (ret->samples == ret->errors)
			return pr;
	return NULL;
}

void probe_set__await_responses(struct probe_set *ps, int64_t deadline_ns, int timeout_s)
{
	const struct instance_probe *pr;
	struct probe_state st;

	while ((pr = find_unresponsive(ps, &st)) && !*ps->cfg->cancel && clock__now() < deadline_ns)
		poll(NULL, 0, RESPONSE_POLL_MS);
	if (pr && !*ps->cfg->cancel)
		journal__note(
			ps->cfg->journal, NOTE_WARNING,
			"%s at %s has not reported its role within %d s; the run starts without it: %s",
			pr->spec->resource, pr->instance->name, timeout_s, st.error);
}

/* Logs when a leader loses or regains replicas that are in sync. */
static void log_in_sync(struct probe_set *ps, struct instance_probe *pr,
			const struct probe_state *st, int64_t now)
{
	if (!st->claim || st->in_sync > st->replicas || st->replicas - st->in_sync == pr->lagging)
		return;
	pr->lagging = st->replicas - st->in_sync;
	journal__log(ps->cfg->journal, now, "%s: %s has %u of %u replicas in sync",
		     pr->spec->resource, pr->instance->name, st->in_sync, st->replicas);
}

static void log_health(struct probe_set *ps, struct instance_probe *pr,
		       const struct probe_state *st, int64_t now)
{
	const bool failing = !strcmp(st->role, probe_role_names[PROBE_ERROR]);

	/* A probe that has just been started again has not changed its result yet. */
	if (!st->samples || failing == pr->failing)
		return;
	pr->failing = failing;
	journal__log(ps->cfg->journal, now, "%s %s%s%s: %s",
		     is_invariant(pr) ? "invariant" : "probe", pr->spec->resource,
		     *pr->instance->name ? " at " : "", pr->instance->name,
		     failing		? st->error
		     : is_invariant(pr) ? "true again"
					: "responds again");
}

static void log_claim(struct probe_set *ps, struct instance_probe *pr, const struct probe_state *st,
		      int64_t now)
{
	char epoch[32] = "";

	if (pr->claimed)
		log_in_sync(ps, pr, st, now);
	if (st->claim == pr->claimed)
		return;
	pr->claimed = st->claim;
	if (st->claim && st->epoch >= 0)
		snprintf(epoch, sizeof(epoch), ", epoch %lld", (long long)st->epoch);
	journal__log(ps->cfg->journal, now, "%s: %s %s to lead%s", pr->spec->resource,
		     pr->instance->name,
		     st->claim						? "claims"
		     : !strcmp(st->role, probe_role_names[PROBE_ERROR]) ? "is no longer seen"
									: "no longer claims",
		     epoch);
}

void probe_set__log_transitions(struct probe_set *ps, int64_t now)
{
	struct instance_probe *pr;
	struct probe_state st;

	for (size_t i = 0; (pr = next_probe(ps, &i, NULL, &st));)
		if (probe_spec__is_health(pr->spec))
			log_health(ps, pr, &st, now);
		else
			log_claim(ps, pr, &st, now);
}

bool probe_set__check_failed(struct probe_set *ps)
{
	char how[64];

	for (size_t i = 0; i < ps->n_probes; i++) {
		const struct instance_probe *pr = ps->probes[i];

		if (pr->probe && probe__has_failed(pr->probe, how, sizeof(how))) {
			journal__end(ps->cfg->journal, RUN_FAILED,
				     "the probe of %s at %s has died: %s", pr->spec->resource,
				     pr->instance->name, how);
			return true;
		}
	}
	return false;
}

void probe_set__set_remote_roles(struct probe_set *ps, json_t *roles)
{
	json_decref(ps->remote_roles);
	ps->remote_roles = json_incref(roles);
}

/* The state of a probe that another machine or node runs, as far as faults need it. */
static void remote_state(const struct probe_set *ps, const struct instance_probe *pr,
			 struct probe_state *ret)
{
	const json_t *x;
	size_t i;

	*ret = (struct probe_state){.role = probe_role_names[PROBE_ERROR], .epoch = -1};
	json_array_foreach(json_object_get(ps->remote_roles, pr->instance->name), i, x) {
		if (strcmp(json__text(x, "resource", ""), pr->spec->resource) != 0)
			continue;
		for (size_t k = 0; k <= PROBE_ERROR; k++)
			if (!strcmp(json__text(x, "role", ""), probe_role_names[k]))
				ret->role = probe_role_names[k];
		ret->claim = json_is_true(json_object_get(x, "claim"));
		ret->epoch = json__integer(x, "epoch", -1);
		ret->samples = json_is_true(json_object_get(x, "responded"));
	}
}

/* Like next_probe(), but also returns the probes of other machines. */
static struct instance_probe *next_probe_anywhere(const struct probe_set *ps, size_t *i,
						  const char *resource, struct probe_state *ret)
{
	while (*i < ps->n_probes) {
		struct instance_probe *pr = ps->probes[(*i)++];

		if (strcmp(pr->spec->resource, resource) != 0)
			continue;
		if (pr->probe)
			probe__state(pr->probe, ret);
		else if (pr->instance->remote)
			remote_state(ps, pr, ret);
		else
			continue;
		return pr;
	}
	return NULL;
}

/* Returns true if @condition names the endpoint of the probe. */
static bool is_at_endpoint(const struct probe_set *ps, const struct instance_probe *pr,
			   const struct only_if *condition)
{
	return !strcmp(ps->cfg->e->endpoints[pr->instance->endpoint].name, condition->endpoint);
}

/* Returns whether another server claims @resource in a later epoch than @epoch. */
static bool is_deposed(const struct probe_set *ps, const char *resource, int64_t epoch)
{
	struct probe_state st;
	bool later = false;

	for (size_t i = 0; next_probe_anywhere(ps, &i, resource, &st);)
		later |= st.claim && epoch >= 0 && st.epoch > epoch;
	return later;
}

int probe_set__has_role(const struct probe_set *ps, const struct only_if *condition)
{
	struct probe_state st, found = {0};
	const struct instance_probe *pr;
	bool has_follower = false;
	size_t n = 0;

	for (size_t i = 0; (pr = next_probe_anywhere(ps, &i, condition->resource, &st));) {
		has_follower |= !strcmp(st.role, probe_role_names[PROBE_FOLLOWER]);
		if (!is_at_endpoint(ps, pr, condition))
			continue;
		found = st;
		n++;
	}
	/* The server has not responded yet. The program that probes it may still be starting. */
	if (n && found.samples == found.errors)
		return -EAGAIN;
	/* If the endpoint has several servers, the condition is ambiguous. */
	if (n != 1)
		return 0;
	if (condition->role == ONLY_ROLELESS)
		return has_follower && !strcmp(found.role, probe_role_names[PROBE_NONE]);
	return condition->role == ONLY_FOLLOWER
		       ? !strcmp(found.role, probe_role_names[PROBE_FOLLOWER])
		       : found.claim && (condition->follow ||
					 !is_deposed(ps, condition->resource, found.epoch));
}

bool probe_set__lost_role(const struct probe_set *ps, const struct only_if *condition)
{
	const struct instance_probe *pr;
	struct probe_state st;
	int64_t own_epoch = -1, other_epoch = INT64_MIN;

	for (size_t i = 0; (pr = next_probe_anywhere(ps, &i, condition->resource, &st));) {
		if (!is_at_endpoint(ps, pr, condition)) {
			if (st.claim)
				other_epoch = CLAMP(st.epoch < 0 ? INT64_MAX : st.epoch,
						    other_epoch, INT64_MAX);
		} else if (strcmp(st.role, probe_role_names[PROBE_ERROR]) != 0) {
			return probe_set__has_role(ps, condition) <= 0;
		} else {
			own_epoch = st.epoch;
		}
	}
	/* It does not respond, perhaps because of the fault. A deposed leader has not taken over. */
	return other_epoch >= own_epoch && condition->role != ONLY_FOLLOWER;
}

const char *probe_set__leader(const struct probe_set *ps, const char *resource, const char *except)
{
	const struct instance_probe *pr;
	struct probe_state st;

	for (size_t i = 0; (pr = next_probe_anywhere(ps, &i, resource, &st));)
		if (st.claim && (!except || strcmp(pr->instance->name, except) != 0))
			return pr->instance->name;
	return NULL;
}

static bool runs_here(const struct probe_set *ps, const struct probe_spec *spec)
{
	for (size_t i = 0; i < spec->n_endpoints; i++)
		for (const struct instance *instance = NULL;
		     (instance = instances__next(ps->instances, spec->endpoints[i], instance));)
			if (instance__worker_netns(instance) >= 0)
				return true;
	return !spec->n_endpoints && experiment__is_local(ps->cfg->e);
}

bool probe_set__probes_step(const struct probe_set *ps, const char *name)
{
	const struct experiment *e = ps->cfg->e;

	for (const struct probe_spec *spec = e->probes; spec < e->probes + e->n_probes; spec++)
		if (spec->health.step && !strcmp(spec->health.step, name) && runs_here(ps, spec))
			return true;
	return false;
}

int probe_set__step_result(const struct probe_set *ps, const char *name)
{
	const struct instance_probe *pr;
	struct probe_state st;
	int all = 0;

	for (size_t i = 0; (pr = next_probe(ps, &i, NULL, &st));) {
		const char *step = pr->spec->health.step;

		if (!step || strcmp(step, name) != 0)
			continue;
		if (st.verdict <= 0)
			return st.verdict;
		all = 1;
	}
	return all;
}

uint64_t probe_set__status_hash(const struct probe_set *ps)
{
	uint64_t s = 0;

	for (size_t i = 0; i < ps->n_probes; i++) {
		struct probe_state st = {0};

		if (ps->probes[i]->probe)
			probe__state(ps->probes[i]->probe, &st);
		s = s * 3 + (uint64_t)(st.verdict + 1);
		if (probe_spec__is_health(ps->probes[i]->spec))
			continue;
		s = s * 5 + 2 * (uint64_t)st.claim + (st.samples != st.errors);
		for (const char *c = st.role ?: ""; *c; c++)
			s = s * 31 + (unsigned char)*c;
	}
	return s;
}

json_t *probe_set__roles(const struct probe_set *ps, const struct instance *instance)
{
	json_t *a = json_array();

	for (size_t i = 0; i < ps->n_probes; i++) {
		const struct instance_probe *pr = ps->probes[i];
		struct probe_state st;

		if (pr->instance != instance || !pr->probe || probe_spec__is_health(pr->spec))
			continue;
		probe__state(pr->probe, &st);
		json_array_append_new(
			a, json_pack("{s:s,s:b,s:s,s:b,s:o}", "resource", pr->spec->resource,
				     "responded", st.samples != st.errors, "role", st.role, "claim",
				     st.claim, "epoch",
				     st.epoch < 0 ? json_null() : json_integer(st.epoch)));
	}
	return a;
}

uint64_t probe_set__gaps(const struct probe_set *ps, int64_t *ret_sched_delay_ns)
{
	uint64_t n = 0;

	*ret_sched_delay_ns = 0;
	for (size_t i = 0; i < ps->n_probes; i++) {
		const struct instance_probe *pr = ps->probes[i];

		n += pr->gaps;
		if (pr->sched_delay_ns > *ret_sched_delay_ns)
			*ret_sched_delay_ns = pr->sched_delay_ns;
		add_gaps(pr->probe, &n, ret_sched_delay_ns);
		add_gaps(pr->stopping, &n, ret_sched_delay_ns);
	}
	return n;
}
