// SPDX-License-Identifier: GPL-2.0-only
/*
 * probe.c: the schedule of a probe, and the events that it records. The protocols are in systems/.
 */
#include "observe/probe.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "record/fields.h"
#include "lib/os/worker.h"
#include "observe/traffic/vrrp_monitor.h"
#include "systems/health_probe.h"
#include "systems/system.h"
#include "lib/str/secret.h"
#include "spec/experiment/experiment.h"

#include <sched.h>
#include <string.h>

#define EVERY_MIN_NS NS_PER_MS
#define EVERY_MAX_NS (3600 * NS_PER_S)
/* How long a probe may take to stop on an overloaded host, in addition to its timeout. */
#define STOP_NS (5 * NS_PER_S)

/*
 * The probe's process writes this, and its parent reads it. An epoch is written before its claim.
 */
struct probe_shared {
	_Atomic int role, verdict;
	_Atomic bool claim, settled;
	_Atomic int64_t epoch;
	_Atomic unsigned int replicas, in_sync;
	_Atomic uint64_t samples, errors, gaps;
	_Atomic int64_t sched_delay_ns;
	_Atomic int64_t pending_ns; /* when the request in flight was sent, or 0 */
	_Atomic int64_t slowest_ns; /* the longest response time of a success */
	char error[160];
};

struct probe {
	struct journal *journal;
	const struct role_ops *ops;
	struct probe_config config; /* its strings are valid only in the probe's process */
	int64_t timeout_ns;	    /* of one request */
	char *resource, *node;

	struct worker worker;
	struct worker vrrp; /* the VRRP monitor; started only for the system vrrp */
	struct probe_shared *state;

	bool is_health;	    /* a health probe, not a role probe */
	int64_t stopped_ns; /* when it was signalled to stop; 0: not yet */

	/* Used only in the probe's process. */
	struct role_probe *role;
	unsigned int successes, failures; /* consecutive */
	enum probe_role last_role;
	int64_t last_recv_ns;	      /* 0 = no sample yet */
	int64_t first_ns, changed_ns; /* of an invariant: its first result, and the last change */
	struct sample previous;
};

/* ---- events ---- */

static json_t *event_head(const struct probe *p)
{
	json_t *o = json_object();

	fields__string(o, p->is_health ? "probe" : "resource", p->resource);
	if (*p->node)
		fields__string(o, "node", p->node);
	return o;
}

static void set_error(json_t *o, const struct sample *s)
{
	if (s->role != PROBE_ERROR)
		return;
	fields__string(o, "cause", cause_names[s->cause ?: CAUSE_OTHER]);
	fields__redacted(o, "error", s->error);
}

static void record_health(const struct probe *p, const struct sample *s, bool abandoned)
{
	int64_t t0 = journal__shared_t0(p->journal);
	json_t *o = event_head(p);

	fields__int(o, "send_ns", s->send_ns - t0);
	fields__bool(o, "good", s->role != PROBE_ERROR);
	if (s->status)
		fields__int(o, "status", s->status);
	if (s->age_ns)
		fields__int(o, "age_ns", s->age_ns);
	set_error(o, s);
	if (abandoned)
		fields__bool(o, "abandoned", true);
	journal__append(p->journal, EVENT_PROBE, s->recv_ns, o);
}

static void set_epoch(json_t *o, int64_t epoch)
{
	if (epoch >= 0)
		fields__int(o, "epoch", epoch);
	else
		fields__null(o, "epoch");
}

static void record_sample(const struct probe *p, const struct sample *s)
{
	int64_t t0 = journal__shared_t0(p->journal);
	json_t *o = event_head(p);

	fields__int(o, "send_ns", s->send_ns - t0);
	fields__int(o, "recv_ns", s->recv_ns - t0);
	fields__string(o, "role", probe_role_names[s->role]);
	fields__bool(o, "claim", s->claim);
	set_epoch(o, s->epoch);
	fields__redacted(o, "leader", s->leader[0] ? s->leader : NULL);
	if (s->replicas) {
		fields__int(o, "replicas", s->replicas);
		fields__int(o, "in_sync", s->in_sync);
	}
	if (s->status)
		fields__int(o, "status", s->status);
	if (s->unmatched)
		fields__bool(o, "unmatched", true);
	if (s->detail[0])
		fields__redacted(o, "detail", s->detail);
	set_error(o, s);
	journal__append(p->journal, EVENT_ROLE, s->recv_ns, o);
}

static void record_change(const struct probe *p, const struct sample *s)
{
	json_t *o = event_head(p);

	fields__string(o, "from", probe_role_names[p->last_role]);
	fields__string(o, "to", probe_role_names[s->role]);
	set_epoch(o, s->epoch);
	journal__append(p->journal, EVENT_ROLE_CHANGE, s->recv_ns, o);
}

/* A gap is a time without any request. A request that hangs is a sample, not a gap. */
static bool is_gap(const struct probe *p, const struct sample *s)
{
	return p->last_recv_ns &&
	       s->send_ns - p->last_recv_ns > 5 * p->config.every_ns + 50 * NS_PER_MS;
}

static void record_gap(const struct probe *p, const struct sample *s)
{
	int64_t t0 = journal__shared_t0(p->journal);
	json_t *o = event_head(p);

	fields__int(o, "from_ns", p->last_recv_ns - t0);
	fields__int(o, "to_ns", s->send_ns - t0);
	journal__append(p->journal, EVENT_PROBE_GAP, s->send_ns, o);
}

static void record(struct probe *p, const struct sample *s, int64_t sched_delay_ns)
{
	struct probe_shared *st = p->state;
	bool gap = !p->is_health && is_gap(p, s);

	if (p->is_health && p->journal) {
		record_health(p, s, false);
	} else if (p->journal) {
		if (gap)
			record_gap(p, s);
		record_sample(p, s);
		if (p->last_recv_ns && s->role != p->last_role)
			record_change(p, s);
	}
	p->last_role = s->role;
	p->last_recv_ns = s->recv_ns;

	if (s->role != PROBE_ERROR)
		st->epoch = s->epoch;
	if (s->replicas) {
		st->in_sync = s->in_sync;
		st->replicas = s->replicas;
	}
	if (s->role == PROBE_ERROR)
		snprintf(st->error, sizeof(st->error), "%s", s->error);
	st->errors += s->role == PROBE_ERROR;
	if (s->role != PROBE_ERROR && s->recv_ns - s->send_ns > st->slowest_ns)
		st->slowest_ns = s->recv_ns - s->send_ns;
	st->gaps += gap;
	if (sched_delay_ns > st->sched_delay_ns)
		st->sched_delay_ns = sched_delay_ns;
	st->claim = s->claim;
	st->role = s->role;
	st->samples++;
}

/* ---- the probe's process ---- */

/*
 * Give the probe the lowest real-time priority, which is above all ordinary programs. Otherwise a
 * probe on an overloaded host would wait for a CPU, and the record would have a gap. A probe mostly
 * sleeps, and the processes and threads that it starts do not inherit the priority. Without
 * CAP_SYS_NICE, the probe keeps its normal priority.
 */
static void set_realtime_priority(void)
{
	const struct sched_param lowest = {.sched_priority = sched_get_priority_min(SCHED_RR)};

	sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &lowest);
}

static int probe_open(void *arg, struct error *err)
{
	struct probe *p = arg;
	/* The worker has a copy of the experiment, which it may change. */
	struct tls_options *tls =
		p->is_health ? (struct tls_options *)&p->config.exchange->http.tls : &p->config.tls;
	const int r = tls__open_files(tls, err);

	if (r)
		return r;
	/* A URL is resolved as an application would do it, so that a `dns` fault affects it. */
	if (p->is_health ? p->config.exchange->sql.system != NULL : !p->config.url)
		tls__pin_host(tls, p->config.host, p->config.ip);
	if (!p->is_health)
		set_realtime_priority();
	return role__open(p->ops, &p->config, &p->role, err);
}

/* Returns whether @s is the final result of an invariant, by the rules of the final reads. */
static bool has_settled(struct probe *p, const struct sample *s)
{
	const struct probe_config *c = &p->config;
	const bool violated = s->cause == CAUSE_WRONG_RESPONSE;

	if (!p->first_ns || s->hash != p->previous.hash || strcmp(s->error, p->previous.error) != 0)
		p->changed_ns = s->send_ns;
	p->first_ns = p->first_ns ?: s->send_ns;
	p->previous = *s;
	if (health_probe__awaits_data(p->role))
		return false;
	if (s->send_ns < c->earliest_ns ||
	    (s->role == PROBE_ERROR && s->send_ns - (violated ? s->age_ns : 0) <= c->due_ns))
		return false;
	if (s->role == PROBE_ERROR && !violated)
		return s->recv_ns - p->first_ns >= c->unresponsive_ns;
	return s->send_ns - p->changed_ns >= c->quiet_ns ||
	       s->recv_ns - p->first_ns >= SETTLE_MAX_NS;
}

static void probe_run(void *arg)
{
	struct probe *p = arg;
	const struct probe_config *c = &p->config;
	int64_t due = clock__now();

	if (due < c->from_ns)
		due = c->from_ns;
	while (due < c->until_ns && !halt__wait_until(&p->worker.halt, due)) {
		struct sample s = {.send_ns = clock__now(), .epoch = -1};
		const int64_t sched_delay_ns = s.send_ns - due; /* the request may update send_ns */

		p->state->pending_ns = s.send_ns;
		p->ops->query(p->role, s.send_ns + p->timeout_ns, &s);
		p->state->pending_ns = 0;
		if (!s.recv_ns)
			s.recv_ns = clock__now();
		record(p, &s, sched_delay_ns);
		p->successes = s.role == PROBE_ERROR ? 0 : p->successes + 1;
		p->failures = s.role == PROBE_ERROR ? p->failures + 1 : 0;
		if (c->failures && p->failures >= c->failures)
			p->state->verdict = -1;
		if (c->successes && p->successes >= c->successes)
			p->state->verdict = 1;
		p->state->settled = c->settles && has_settled(p, &s);
		if ((p->state->settled && !c->keep_probing) || p->state->verdict > 0 ||
		    (c->once && p->state->verdict))
			break;
		/*
		 * If recording was slow, the next request is late, and that counts as scheduling
		 * delay.
		 */
		if (c->failures && s.recv_ns > due + c->every_ns)
			due = s.recv_ns; /* Timeouts must reach `failures` as fast as errors. */
		else
			due = cadence__next(due, c->every_ns, s.recv_ns);
	}
	/* This terminates a command that the probe has started, with all its children. */
	role__close(p->role);
}

/* ---- lifecycle, in the parent ---- */

static void destroy(struct probe *p)
{
	shared__free(p->state, sizeof(*p->state));
	free(p->resource);
	free(p->node);
	free(p);
}

static void prepare(struct probe *p, const struct probe_config *cfg)
{
	p->state = shared__new(sizeof(*p->state));
	p->state->epoch = -1;
	p->resource = xstrdup(cfg->resource ?: "");
	p->node = xstrdup(cfg->node ?: "");
	p->timeout_ns = cfg->timeout_ns ?: probe__timeout_ns(cfg->every_ns);
	p->config = *cfg;
	p->config.ip = cfg->ip ?: "127.0.0.1";
	p->config.tls = tls__for_server(&cfg->tls, cfg->host, p->config.ip);
	p->config.master_name = cfg->master_name ?: "mymaster";
	p->config.vip = cfg->vip ?: "";
	p->config.port = cfg->port ?: (cfg->topic ? p->ops->topic_port : 0) ?: p->ops->port;
	p->config.until_ns = cfg->until_ns ?: INT64_MAX;
}

/* The VRRP monitor is optional: if it fails to start, the probe runs without it. */
static void start_vrrp_monitor(struct probe *p, int netns_fd)
{
	struct error err = {0};
	json_t *o;

	if (!p->ops->captures_packets || !p->journal ||
	    !vrrp_monitor__start(p->resource, p->node, netns_fd, p->journal, &p->vrrp, &err))
		return;
	err__prefix(&err, "VRRP and ARP are not monitored on %s", p->node);
	o = json_object();
	fields__string(o, "level", "warning");
	fields__redacted(o, "text", err.msg);
	journal__append(p->journal, EVENT_NOTE, clock__now(), o);
}

int probe__start(const struct probe_config *cfg, struct journal *journal, struct probe **ret,
		 struct error *err)
{
	const struct system *sys = cfg->custom	   ? &system_custom
				   : cfg->exchange ? NULL
						   : system__find(cfg->system);
	struct probe *p;
	int e;

	if (!cfg->exchange && (!sys || !sys->role.query))
		return err__set(err, -EINVAL, "no such system to probe: `%s`",
				cfg->system ? cfg->system : "");
	if (cfg->every_ns < EVERY_MIN_NS || cfg->every_ns > EVERY_MAX_NS)
		return err__set(err, -EINVAL, "a probe's interval must be between 1 ms and 1 h");
	p = xcalloc(1, sizeof(*p));
	p->journal = journal;
	p->is_health = cfg->exchange;
	p->ops = p->is_health ? &health_probe_ops : &sys->role;
	prepare(p, cfg);
	e = worker__start(&p->worker,
			  &(struct worker_job){
				  .netns_fd = cfg->netns_fd,
				  .keep_fds = {journal__fd(journal)},
				  .runs_commands = p->is_health
							   ? cfg->exchange->via == VIA_COMMAND
							   : cfg->custom && cfg->custom->command,
				  .exempt = !p->is_health,
				  .memory_max = cfg->memory_max,
				  .open = probe_open,
				  .run = probe_run,
				  .arg = p,
			  },
			  err);
	if (e) {
		err__prefix(err, "probe of %s on %s", p->resource, p->node);
		destroy(p);
		return e;
	}
	start_vrrp_monitor(p, cfg->netns_fd);
	*ret = p;
	return 0;
}

void probe__state(const struct probe *p, struct probe_state *ret)
{
	const struct probe_shared *st = p->state;
	uint64_t samples = st->samples;
	bool claim = st->claim;
	int role = st->role, verdict = st->verdict;

	/* The values come from an untrusted process. */
	*ret = (struct probe_state){
		.role = !samples				    ? ""
			: role >= PROBE_NONE && role <= PROBE_ERROR ? probe_role_names[role]
								    : "error",
		.samples = samples,
		.verdict = (verdict > 0) - (verdict < 0),
		.claim = claim,
		.settled = st->settled,
		.epoch = st->epoch,
		.replicas = st->replicas,
		.in_sync = st->in_sync,
		.errors = st->errors,
		.gaps = st->gaps,
		.sched_delay_ns = st->sched_delay_ns,
	};
	memcpy(ret->error, st->error, sizeof(ret->error) - 1);
	secret__redact_truncated(ret->error, strlen(ret->error));
}

void probe__signal_stop(struct probe *p)
{
	if (!p->stopped_ns)
		p->stopped_ns = clock__now();
	worker__signal_stop(&p->worker);
	worker__signal_stop(&p->vrrp);
}

bool probe__has_failed(const struct probe *p, char *buf, size_t size)
{
	return worker__has_failed(&p->worker, buf, size) || worker__has_failed(&p->vrrp, buf, size);
}

/*
 * Records a request that still hangs at the stop. If its timeout is longer than the rest of the
 * run, the probe would otherwise be judged only by its earlier successes.
 */
static void record_abandoned(const struct probe *p)
{
	/* The values come from an untrusted process. */
	const int64_t slowest_ns = CLAMP(p->state->slowest_ns, NS_PER_S, p->timeout_ns + NS_PER_S);
	struct sample s = {.send_ns = p->state->pending_ns, .recv_ns = p->stopped_ns};

	if (!p->journal || !p->config.failures || s.send_ns <= 0 ||
	    s.send_ns < journal__shared_t0(p->journal) || s.recv_ns - s.send_ns < 3 * slowest_ns)
		return;
	sample__fail(&s, CAUSE_TIMEOUT, "no response for %.1f s, when the probe was stopped",
		     (double)(s.recv_ns - s.send_ns) / NS_PER_S);
	record_health(p, &s, true);
}

void probe__join(struct probe *p)
{
	if (!p)
		return;
	probe__signal_stop(p);
	worker__join(&p->vrrp, clock__now() + STOP_NS);
	/* A health probe may wait for minutes, and its pending response is no longer needed. */
	worker__join(&p->worker, p->is_health ? p->stopped_ns + PROBE_ABANDON_NS
					      : clock__now() + p->timeout_ns + STOP_NS);
	record_abandoned(p);
	destroy(p);
}
