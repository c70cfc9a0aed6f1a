// SPDX-License-Identifier: GPL-2.0-only
/*
 * load.c: starts and stops a workload. client.c (stores) and loop.c (HTTP) have its clients,
 * final.c the final reads. Clients and reads run in processes of their own (state.h).
 */
#include "lib/cleanup.h"
#include "lib/algo/hash.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "spec/options/reader.h"
#include "record/fields.h"
#include "systems/system.h"
#include "observe/workload/loop.h"
#include "observe/workload/client.h"
#include "observe/workload/consumer.h"
#include "observe/workload/final.h"
#include "observe/workload/pool.h"
#include "observe/workload/replica.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define CLIENTS_MAX 10000
#define NAME_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-"
/*
 * How long clients may take to stop on a busy host, in addition to the timeout of their attempts.
 */
#define STOP_NS (10 * NS_PER_S)
#define UNREACHABLE_NS (250 * NS_PER_MS) /* a little more than the first timeout of TCP */
/* How often clients check whether the start time is set. */
#define START_POLL_NS (10 * NS_PER_MS)
#define TOPIC_READY_NS (3 * NS_PER_S)
#define TOPIC_POLL_NS (50 * NS_PER_MS)

/* The stream id of the clients' random numbers; objects.c and plan.c use others. */
#define STREAM_CLIENT (1ULL << 43)

/* --- setup and teardown ----------------------------------------------------------------------- */

static int find_object(const char *check, const struct system *sys, enum object *ret,
		       struct error *err)
{
	const bool log = sys->store->consumer && !strcmp(check, "log");

	for (size_t i = 0; i < OBJECT_COUNT; i++) {
		if (strcmp(log ? "set" : check, object_names[i]) != 0)
			continue;
		*ret = (enum object)i;
		return sys->store->checks && !system__has(sys->store->checks, check)
			       ? err__set(err, -EINVAL, "%s has no %s", sys->name, check)
			       : 0;
	}
	return err__set(err, -EINVAL, "no such check: `%s`", check);
}

static bool is_unchecked(const struct load_config *cfg)
{
	return cfg->w.check && !strcmp(cfg->w.check, "none");
}

static int check_config(const struct load_config *cfg, const struct system *sys,
			enum object *ret_object, struct error *err)
{
	const struct store_ops *ops = sys->store;

	/* The name becomes a part of keys, paths and statements. */
	if (!cfg->w.name || strlen(cfg->w.name) > NAME_MAX_LEN ||
	    cfg->w.name[strspn(cfg->w.name, NAME_LETTERS)])
		return err__set(err, -EINVAL,
				"expected a name of at most %d letters, digits and - _ .",
				NAME_MAX_LEN);
	if (!cfg->n_instances || !cfg->w.clients || cfg->w.clients > CLIENTS_MAX ||
	    cfg->w.max_clients > CLIENTS_MAX)
		return err__set(err, -EINVAL, "expected endpoints, and 1 to %d clients",
				CLIENTS_MAX);
	if (cfg->log && cfg->w.clients > CONSUMERS_MAX)
		return err__set(err, -EINVAL, "expected at most %d consumers", CONSUMERS_MAX);
	if ((cfg->w.mode == LOAD_OPEN &&
	     (!isfinite(cfg->w.rate_per_s) || cfg->w.rate_per_s <= 0)) ||
	    !(cfg->w.reads >= 0) || cfg->w.reads >= 1 || cfg->w.timeout_ns < NS_PER_MS)
		return err__set(
			err, -EINVAL,
			"expected a rate above 0, reads in [0,1), a timeout of 1 ms or more");
	if (cfg->w.think_ns < 0 || (ops->only_requests && !cfg->w.http.keys))
		return err__set(err, -EINVAL,
				"expected a think time of 0 or more, and at least one key");
	return ops->only_requests || is_unchecked(cfg)
		       ? 0
		       : find_object(object__of_check(cfg->w.check ?: "set"), sys, ret_object, err);
}

static struct load_instance with_defaults(const struct load_instance *from)
{
	struct load_instance p = *from;

	p.node = from->node ?: "";
	p.ip = from->ip ?: "127.0.0.1";
	return p;
}

static void init_workers(struct load *l)
{
	const struct load_config *cfg = &l->cfg;

	l->n_instances = cfg->n_instances;
	l->instances = xcalloc(l->n_instances, sizeof(*l->instances));
	l->counts = shared__new(l->n_instances * sizeof(*l->counts));
	for (size_t i = 0; i < l->n_instances; i++)
		l->instances[i] =
			(struct load_worker){.load = l,
					     .instance = with_defaults(&cfg->instances[i]),
					     .counts = &l->counts[i]};
	/*
	 * Values that an earlier run left must be avoided, since no client of this run wrote them.
	 * Sets start above such values, and other objects use new keys. A distributed workload uses
	 * new keys too, because it could mistake the values of other nodes for those of an earlier
	 * run. So does a log whose messages have no mark, or its consumers would get those of a run
	 * at the same time.
	 */
	if (l->object == OBJECT_SET && !cfg->shared_run_id &&
	    (!cfg->w.check || strcmp(cfg->w.check, "log") != 0 || l->ops->marks))
		l->key_prefix = xstrdup(cfg->w.name);
	else
		l->key_prefix = xasprintf("%s:%" PRIx64, cfg->w.name,
					  cfg->shared_run_id ?: (uint64_t)clock__now());
}

/* All clients are allocated before the first operation is due. */
static void init_clients(struct load *l)
{
	l->clients = shared__new(l->cfg.w.max_clients * sizeof(*l->clients));
	for (unsigned int i = 0; i < l->cfg.w.max_clients; i++) {
		struct load_client *c = &l->clients[i];

		c->load = l;
		c->index = (int)i;
		c->owner = &l->instances[i % l->n_instances];
		c->rng = rng__fork(l->cfg.seed, STREAM_CLIENT + i);
		pace__init(&c->pace, l->cfg.seed, i);
		c->held_lock = NO_VALUE;
		for (size_t k = 0; k < LOAD_KEYS; k++)
			c->seen[k] = VALUE_UNKNOWN;
	}
}

static void init_shared(struct load *l)
{
	pthread_mutexattr_t a;

	l->common = shared__new(sizeof(*l->common));
	pthread_mutexattr_init(&a);
	pthread_mutexattr_setpshared(&a, PTHREAD_PROCESS_SHARED);
	pthread_mutexattr_setrobust(&a, PTHREAD_MUTEX_ROBUST);
	pthread_mutex_init(&l->common->lock, &a);
	pthread_mutexattr_destroy(&a);
	l->common->last_acked = -1;
	if (l->cfg.log || (l->ops && l->ops->marks && !l->cfg.shared_run_id))
		l->first_offsets = shared__new(PARTITIONS_MAX * sizeof(*l->first_offsets));
}

/*
 * Each process of a distributed workload takes its operation IDs from one of 65,536 ranges of a
 * million, chosen by a hash of its name and the time at which it joined. With values up to
 * VALUE_MAX, this allows 10,000 clients. If two processes get the same range, an ID is used twice
 * only if both run the same client.
 */
#define ID_RANGE_SHIFT 20

static uint64_t id_range(const struct load_config *cfg)
{
	uint64_t h = hash__string(cfg->process_name ? cfg->process_name : "");

	h = hash__update(h, &cfg->joined_ns, sizeof(cfg->joined_ns));
	return (h ^ h >> 16 ^ h >> 32 ^ h >> 48) & 0xffff;
}

static int set_up(struct load *l, struct error *err)
{
	const struct load_worker *p = l->instances;
	int r = l->ops->load ? l->ops->load(err) : 0;
	struct store_spec spec;

	if (r)
		return r;
	/* Of several machines, only the one with the first instance runs the setup. */
	while (p < l->instances + l->n_instances - 1 && p->instance.netns_fd < 0 &&
	       !p->instance.remote)
		p++;
	spec = load__spec(l, p, -1);
	if (!l->cfg.custom || l->cfg.is_set_up || p->instance.netns_fd < 0)
		return 0;
	return custom__setup(&spec, p->instance.netns_fd, err);
}

const char *load__unresponsive(const struct load *l, const char **ret_why)
{
	*ret_why = l->unresponsive_why;
	return l->unresponsive ? l->unresponsive->instance.node : NULL;
}

static void skip_overdue_operations(struct load *l, const struct load_worker *p)
{
	for (size_t i = load__first_client(l, p); i < l->cfg.w.clients; i += l->n_instances)
		pace__skip(&l->clients[i].pace, &l->pacing, (unsigned int)i, p->resumed_ns);
}

/*
 * Wait for the start time, since starting 60 workers takes seconds on a busy host. Returns false if
 * the run ended first.
 */
static bool await_start(struct load *l, const struct load_worker *p)
{
	while (!(l->pacing.start_ns = l->common->start_ns))
		if (halt__wait_until(&p->worker.halt, clock__now() + START_POLL_NS))
			return false;
	l->until_ns = l->common->until_ns;
	return true;
}

/*
 * A cluster has no read before the start, which would create a topic. The load begins when that is
 * ready, so that the election of its leader does not count as errors of the system.
 */
static void prepare_topic(struct load *l, struct load_worker *p)
{
	const struct store_spec spec = load__spec(l, p, -1);
	const int64_t until_ns = clock__now() + CLAMP(l->cfg.first_fault_ns, 0, TOPIC_READY_NS);
	struct store *s = store__open(l->ops, &spec);
	struct response resp;

	do {
		resp = (struct response){0};
		s->deadline_ns = CLAMP(clock__now() + NS_PER_S, 0, until_ns);
		l->ops->prepare(s, &resp);
	} while (resp.outcome != OUTCOME_OK && !resp.non_retryable && clock__now() < until_ns &&
		 !halt__wait_until(&p->worker.halt, clock__now() + TOPIC_POLL_NS));
	store__close(s);
	p->skip_overdue = true;
	p->resumed_ns = clock__now();
}

static void run_clients(void *arg)
{
	struct load_worker *p = arg;
	struct load *l = p->load;

	if (l->early_clients)
		clients__start_programs(l, p);
	if (!await_start(l, p))
		return;
	if (l->ops && l->ops->prepare && l->cfg.shared_run_id && !l->cfg.peers.exchange &&
	    !l->cfg.log && !l->started && !l->cfg.joined_ns && l->cfg.first_fault_ns)
		prepare_topic(l, p);
	if (p->skip_overdue)
		skip_overdue_operations(l, p);
	if (l->cfg.log)
		consumers__run(l, p);
	else if (l->ops)
		clients__run(l, p);
	else
		loop__serve(l, p);
}

static int open_clients(void *arg, struct error *err)
{
	return load__open_tls(arg, err);
}

static int start_at(struct load *l, struct load_worker *p, struct error *err)
{
	const struct worker_job job = {
		.netns_fd = p->instance.netns_fd,
		.keep_fds = {journal__fd(l->journal)},
		.runs_commands = l->cfg.custom && custom__runs_commands(l->cfg.custom),
		.memory_max = l->cfg.memory_max,
		.open = open_clients,
		.run = run_clients,
		.arg = p,
	};
	int r;

	p->counts->ended = false;
	r = worker__start(&p->worker, &job, err);
	if (r)
		err__prefix(err, "clients on %s", p->instance.node);
	return r;
}

static int start_workers(struct load *l, struct journal *journal, struct error *err)
{
	l->journal = journal;
	for (size_t i = 0; i < l->n_instances; i++) {
		int e = l->instances[i].instance.netns_fd >= 0 ? start_at(l, &l->instances[i], err)
							       : 0;

		if (e) {
			err__prefix(err, "workload %s", l->cfg.w.name);
			return e;
		}
	}
	return 0;
}

static bool awaits_programs(const struct load *l)
{
	char why[64];

	for (const struct load_worker *p = l->instances; p < l->instances + l->n_instances; p++)
		if (p->instance.netns_fd >= 0 && !p->counts->programs_started &&
		    !worker__has_failed(&p->worker, why, sizeof(why)))
			return true;
	return false;
}

/*
 * A program with `ready` starts too slowly to be added when a request needs it. Each request has
 * its client for at most the timeout, which bounds how many are needed.
 */
static unsigned int count_early_clients(const struct load *l)
{
	const struct workload *w = &l->cfg.w;
	const double needed =
		w->rate_per_s * (double)w->timeout_ns / NS_PER_S + (double)l->n_instances;

	if (!l->cfg.custom->ready || needed < w->clients)
		return w->clients;
	return needed < w->max_clients ? (unsigned int)needed : w->max_clients;
}

int load__start_programs(struct load *l, struct journal *journal, struct error *err)
{
	const int64_t until_ns = clock__now() + SESSION_START_NS + NS_PER_S;
	int r;

	if (!l->cfg.ready_by_ns || !l->cfg.custom || !l->cfg.custom->session || l->unresponsive)
		return 0;
	l->early_clients = count_early_clients(l);
	r = start_workers(l, journal, err);
	while (!r && awaits_programs(l) && clock__now() < until_ns &&
	       !(l->cfg.stop && *l->cfg.stop))
		clock__sleep_until(clock__now() + START_POLL_NS);
	return r;
}

int load__start(struct load *l, struct journal *journal, struct error *err)
{
	const int64_t from_ns = (journal ? journal__t0(journal) : clock__now()) + l->cfg.w.at_ns;
	const int r = l->early_clients ? 0 : start_workers(l, journal, err);
	int64_t ready_ns;

	if (r)
		return r;
	l->early_clients = 0;
	l->common->until_ns = l->until_ns = l->cfg.w.for_ns ? from_ns + l->cfg.w.for_ns : 0;
	ready_ns = clock__now() + START_POLL_NS + (int64_t)l->cfg.w.clients * 100 * NS_PER_US;
	l->common->start_ns = ready_ns > from_ns ? ready_ns : from_ns;
	l->started = true;
	return 0;
}

int load__open(const struct load_config *cfg, struct load **ret, struct error *err)
{
	const struct system *sys = cfg->custom ? &system_custom : system__find(cfg->w.system);
	enum object object = OBJECT_SET;
	struct load *l;
	int e;

	if (!sys || !sys->store)
		return err__set(err, -EINVAL, "workload %s: no such workload system: `%s`",
				cfg->w.name ? cfg->w.name : "?",
				cfg->w.system ? cfg->w.system : "");
	e = check_config(cfg, sys, &object, err);
	if (e) {
		err__prefix(err, "workload %s", cfg->w.name ?: "?");
		return e;
	}
	l = xcalloc(1, sizeof(*l));
	l->ops = sys->store->only_requests ? NULL : sys->store;
	if (cfg->log)
		l->ops = sys->store->consumer;
	l->object = object;
	l->unchecked = is_unchecked(cfg);
	l->sessions = cfg->w.check && !strcmp(cfg->w.check, "session");
	l->run = request_variables__new_run();
	l->cfg = *cfg;
	if (cfg->w.mode == LOAD_CLOSED || l->cfg.w.max_clients < cfg->w.clients)
		l->cfg.w.max_clients = cfg->w.clients;
	if (l->ops && !l->cfg.w.port)
		l->cfg.w.port = l->ops->port;
	l->pacing = (struct pacing){
		.mode = cfg->w.mode,
		.rate_per_s = cfg->w.rate_per_s,
		.poisson = cfg->w.poisson,
		.think_ns = cfg->w.think_ns,
		.clients = cfg->w.clients,
		.first = cfg->shared_run_id ? id_range(cfg) << ID_RANGE_SHIFT : 0,
	};
	keyspace__init(&l->keys, cfg->w.http.keys, cfg->w.http.zipf);
	init_workers(l);
	init_clients(l);
	init_shared(l);
	if (cfg->log)
		consumers__init(l);
	e = l->ops ? set_up(l, err) : 0;
	if (!e && (!cfg->shared_run_id || cfg->peers.exchange) &&
	    (cfg->ready_by_ns || cfg->log || (load__has_state(l) && l->object == OBJECT_SET)))
		e = load__initial_read(l, cfg->ready_by_ns, cfg->stop, err);
	if (e) {
		err__prefix(err, "workload %s", cfg->w.name);
		load__free(l);
		return e;
	}
	if (load__has_state(l))
		l->ledger =
			ledger__new(l->object, l->n_instances,
				    l->base + (int64_t)(l->pacing.first * l->cfg.w.max_clients));
	*ret = l;
	return 0;
}

void load__counts(const struct load *l, size_t index, struct load_counts *ret)
{
	const struct instance_counts *p = &l->counts[index];

	*ret = (struct load_counts){.attempted = p->attempted,
				    .acked = p->acked,
				    .refused = p->refused,
				    .failed = p->failed,
				    .unknown = p->unknown,
				    .reads = p->reads,
				    .at_limit = p->at_limit};
}

unsigned int load__max_clients(const struct load *l)
{
	return l->cfg.w.max_clients;
}

json_t *load__last_acked(const struct load *l)
{
	const int64_t now = clock__now();
	json_t *writes;
	int64_t t0;

	if (!l->cfg.peers.exchange || !replica__can_sample(l))
		return NULL;
	t0 = journal__shared_t0(l->journal);
	writes = json_array();
	for (size_t i = 0; i < l->n_instances; i++) {
		const struct write_batch b = ledger__last(l->ledger, i);

		if (!load__is_relayed(l, &l->instances[i]))
			json_array_append_new(writes,
					      json_pack("{s:I,s:I,s:I,s:I}", "instance",
							(json_int_t)i, "value", (json_int_t)b.value,
							"in_order", (json_int_t)b.in_order, "t_ns",
							(json_int_t)(b.last_ns - t0)));
	}
	return json_pack("{s:I,s:o}", "as_of_ns", (json_int_t)(now - t0), "writes", writes);
}

/* Convert a run time of another machine, whose clock may be ahead, to CLOCK_MONOTONIC. */
static int64_t relayed_time(const struct load *l, const json_t *o, const char *key)
{
	const int64_t t0 = journal__shared_t0(l->journal), now = clock__now() - t0;
	const int64_t ns = json__integer(o, key, 0);

	return t0 + (ns < 0 ? 0 : ns < now ? ns : now);
}

static int64_t relayed_value(const json_t *o, const char *key)
{
	const int64_t value = json__integer(o, key, NO_VALUE);

	return value < 0 || value > VALUE_MAX ? NO_VALUE : value;
}

void load__set_remote_acked(struct load *l, const json_t *reports)
{
	int64_t latest = 0, latest_ns = INT64_MIN;
	const json_t *report, *x;
	size_t i, k;

	if (!replica__can_sample(l))
		return;
	json_array_foreach(reports, i, report)
		json_array_foreach(json_object_get(report, "writes"), k, x) {
			const size_t instance = (size_t)json__integer(x, "instance", -1);
			const int64_t ns = relayed_time(l, x, "t_ns");
			const struct write_batch b = {ns, ns, relayed_value(x, "value"),
						      relayed_value(x, "in_order")};

			if (instance >= l->n_instances ||
			    !load__is_relayed(l, &l->instances[instance]))
				continue;
			ledger__record_remote(l->ledger, instance, b,
					      relayed_time(l, report, "as_of_ns"));
			if (b.value != NO_VALUE && ns > latest_ns) {
				latest_ns = ns;
				latest = b.value;
			}
		}
	if (latest && latest != l->remote_acked)
		l->common->last_acked = l->remote_acked = latest;
}

void load__latency(const struct load *l, struct load_latency *ret)
{
	int64_t last = clock__now() / NS_PER_S - 1;
	const struct load_second *s = &l->common->stats.recent[last & 1];

	*ret = (struct load_latency){-1, -1, -1, -1};
	if (s->second == last) {
		ret->response_p50_ns = hist__quantile(&s->response, 0.5);
		ret->response_p99_ns = hist__quantile(&s->response, 0.99);
		ret->service_p50_ns = hist__quantile(&s->service, 0.5);
		ret->service_p99_ns = hist__quantile(&s->service, 0.99);
	}
}

static void put_quantiles(json_t *o, const char *key, const struct hist *h)
{
	json_t *q = json_object();

	fields__int(q, "n", (int64_t)h->n);
	if (h->n) {
		fields__int(q, "p50", hist__quantile(h, 0.5));
		fields__int(q, "p90", hist__quantile(h, 0.9));
		fields__int(q, "p99", hist__quantile(h, 0.99));
		fields__int(q, "p999", hist__quantile(h, 0.999));
		fields__int(q, "max", h->max);
	}
	json_object_set_new_nocheck(o, key, q);
}

/* [bucket, count, ...], without empty buckets. */
static json_t *counts_of(const struct hist *h)
{
	json_t *a = json_array();

	for (size_t i = 0; i < HIST_BUCKETS; i++) {
		if (!h->counts[i])
			continue;
		json_array_append_new(a, json_integer((json_int_t)i));
		json_array_append_new(a, json_integer((json_int_t)h->counts[i]));
	}
	return a;
}

static void record_stats(struct load *l)
{
	const struct load_stats *s = &l->common->stats;
	json_t *o;

	if (!l->journal || l->recorded || l->cfg.log)
		return;
	l->recorded = true;
	o = json_object();
	fields__string(o, "workload", l->cfg.w.name);
	fields__int(o, "intents", (int64_t)s->operations);
	fields__int(o, "attempts", (int64_t)s->attempts);
	fields__int(o, "late", (int64_t)s->late);
	fields__int(o, "over_budget", (int64_t)s->over_budget);
	fields__int(o, "exhausted", (int64_t)s->exhausted);
	if (l->common->unrecorded_reads > 0)
		fields__int(o, "sampling_reads", l->common->unrecorded_reads);
	put_quantiles(o, "lateness_ns", &s->lateness);
	json_object_set_new_nocheck(o, "lateness_counts", counts_of(&s->lateness));
	put_quantiles(o, "intended_ns", &s->response);
	put_quantiles(o, "service_ns", &s->service);
	journal__append(l->journal, EVENT_LOAD, clock__now(), o);
}

void load__suspend(struct load *l, size_t index, bool remote)
{
	worker__signal_stop(&l->instances[index].worker);
	l->instances[index].suspended_ns = clock__now();
	l->instances[index].instance.netns_fd = -1; /* the caller may close it now */
	l->instances[index].instance.remote = remote;
}

void load__join(struct load *l, size_t index)
{
	struct load_worker *p = &l->instances[index];
	const int64_t until_ns = clock__now() + POOL_DRAIN_NS + l->cfg.w.timeout_ns + STOP_NS;

	/* Requests to an address that is gone would hold up the new clients, and the whole run. */
	if (p->suspended_ns > p->resumed_ns)
		worker__abort_unreachable(&p->worker, p->suspended_ns + UNREACHABLE_NS, until_ns);
	if (!worker__join(&p->worker, until_ns) && !p->counts->ended)
		l->unrecorded = p->instance.node;
}

const char *load__has_failed(const struct load *l, char *buf, size_t size)
{
	for (size_t i = 0; i < l->n_instances; i++)
		if (worker__has_failed(&l->instances[i].worker, buf, size))
			return l->instances[i].instance.node;
	snprintf(buf, size, "some of their operations were not recorded");
	return l->unrecorded;
}

int load__resume(struct load *l, size_t index, const struct load_instance *from, const char *aux_ip,
		 struct error *err)
{
	struct load_worker *p = &l->instances[index];

	load__join(l, index);
	p->skip_overdue = p->instance.remote;
	p->resumed_ns = clock__now();
	p->instance = with_defaults(from);
	p->instance.remote = false;
	if (aux_ip && l->cfg.aux_ip)
		l->cfg.aux_ip = aux_ip;
	return start_at(l, p, err);
}

void load__signal_stop(struct load *l)
{
	for (size_t i = 0; i < l->n_instances; i++)
		worker__signal_stop(&l->instances[i].worker);
}

void load__stop(struct load *l)
{
	load__signal_stop(l);
	for (size_t i = 0; i < l->n_instances; i++)
		load__join(l, i);
	if (l->started)
		record_stats(l);
}

void load__free(struct load *l)
{
	if (!l)
		return;
	load__stop(l);
	if (l->popped_fd > 0)
		close(l->popped_fd);
	keyspace__reset(&l->keys);
	consumers__reset(l);
	ledger__free(l->ledger);
	shared__free(l->first_offsets, PARTITIONS_MAX * sizeof(*l->first_offsets));
	shared__free(l->common, sizeof(*l->common));
	shared__free(l->counts, l->n_instances * sizeof(*l->counts));
	shared__free(l->clients, l->cfg.w.max_clients * sizeof(*l->clients));
	free(l->instances);
	free(l->key_prefix);
	free(l);
}
