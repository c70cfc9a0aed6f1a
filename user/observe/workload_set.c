// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload_set.h"
#include "spec/experiment/footprint.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"
#include "lib/units.h"
#include "lib/str/template.h"
#include "observe/expand.h"
#include "observe/workload/load.h"
#include "systems/settle.h"
#include "systems/variables.h"

#include <math.h>
#include <string.h>

/* The clients of one workload at one instance. */
struct instance_clients {
	struct instance *instance;
	unsigned int generation; /* of the instance when they were started */
	bool suspended;		 /* they wait until the instance has a namespace again */
};

struct active_workload {
	const struct workload *workload;
	struct load *load; /* never NULL */
	/*
	 * One element for each instance, in the same order on all nodes of a cluster. Instances
	 * that join later get no clients.
	 */
	struct instance_clients *clients;
	struct load_instance *configs;
	size_t n_instances;
	const struct instance *target, *aux; /* or NULL; see load_config.aux_ip */
	char target_ip[46], aux_ip[46];	     /* the addresses that the clients use */
	bool warned_at_limit; /* the user was warned that the clients cannot reach the rate */
};

struct workload_set {
	const struct observer_config *cfg;
	const struct instances *instances;
	struct active_workload *v;
	size_t n;
	bool started;
	unsigned int rate_pos;	     /* the latest slot of struct rate_samples */
	int64_t rate_ns[RATE_SLOTS]; /* when each slot was sampled; 0: not yet */
};

struct workload_set *workload_set__new(const struct observer_config *cfg,
				       const struct instances *instances)
{
	struct workload_set *ws = xcalloc(1, sizeof(*ws));

	ws->cfg = cfg;
	ws->instances = instances;
	ws->v = xcalloc(cfg->e->n_workloads + 1, sizeof(*ws->v));
	return ws;
}

struct variable_check {
	const struct instance *server;
	struct error *err;
	bool failed;
};

static const char *check_variable(const char *name, void *arg)
{
	struct variable_check *c = arg;
	_cleanup_free_ char *template = xasprintf("${%s}", name);
	_cleanup_free_ char *value = instance__expand(c->server, template, c->err);

	c->failed |= !value;
	return "";
}

/* Checks that @server has the variables of the request, which the clients expand each time. */
static int check_variables(const struct http_workload *h, const struct instance *server,
			   struct error *err)
{
	struct variable_check c = {server, err};
	struct request_variables v = {.lookup = check_variable, .lookup_arg = &c};
	const char *const templates[] = {h->url, h->body,
					 h->ok && template__is_in_pattern(h->ok) ? h->ok : NULL};

	for (size_t i = 0; i < ARRAY_SIZE(templates) + h->options.n_headers; i++) {
		const char *template =
			i < ARRAY_SIZE(templates)
				? templates[i]
				: h->options.headers[i - ARRAY_SIZE(templates)].value;
		_cleanup_free_ char *text = request_variables__expand(&v, template ?: "", err);

		if (!text || c.failed)
			return -EINVAL;
	}
	return 0;
}

/*
 * Derives the configuration of the clients at instance @i from the current state of that instance
 * and of their server.
 */
static int configure_clients(struct active_workload *aw, size_t i, struct error *err)
{
	struct instance_clients *clients = &aw->clients[i];
	const struct instance *p = clients->instance, *server = aw->target ?: p;
	const struct http_workload *h = &aw->workload->http;

	clients->generation = p->generation;
	clients->suspended = instance__worker_netns(p) < 0;
	aw->configs[i] = (struct load_instance){
		.node = p->name,
		.netns_fd = instance__worker_netns(p),
		.remote = p->remote,
		.ip = server->ip,
		.host = instance__host(server),
		.port = aw->workload->port ?: instance__port(server),
		.lookup = instance__lookup,
		.lookup_arg = (void *)server,
	};
	return check_variables(h, server, err);
}

/*
 * Lists the instances of all endpoints of the workload. The first of each endpoint come first, so
 * that each endpoint gets a client before any gets a second.
 */
static int list_instances(struct workload_set *ws, struct active_workload *aw, struct error *err)
{
	const struct workload *w = aw->workload;

	for (size_t i = 0; i < w->n_endpoints; i++) {
		const char *name = w->endpoints[i];

		if (!instances__may_be_absent(ws->instances, name) &&
		    !instances__first_usable(ws->instances, name, &w->pos, err))
			return -EINVAL;
	}
	for (int others = 0; others < 2; others++)
		for (size_t i = 0; i < w->n_endpoints; i++) {
			struct instance *first =
				instances__next(ws->instances, w->endpoints[i], NULL);

			for (struct instance *p = first; p;
			     p = instances__next(ws->instances, w->endpoints[i], p))
				if ((p != first) == others)
					ARRAY_ADD(aw->clients, aw->n_instances)->instance = p;
		}
	if (w->clients < aw->n_instances && !w->consumer.log)
		journal__log(
			ws->cfg->journal, 0,
			"workload %s: %s has no client; `clients: %zu` would give each instance one",
			w->name, aw->clients[w->clients].instance->name, aw->n_instances);
	aw->configs = xcalloc(aw->n_instances + 1, sizeof(*aw->configs));
	return 0;
}

static void copy_addresses(struct active_workload *aw)
{
	snprintf(aw->target_ip, sizeof(aw->target_ip), "%s", aw->target ? aw->target->ip : "");
	snprintf(aw->aux_ip, sizeof(aw->aux_ip), "%s", aw->aux ? aw->aux->ip : "");
}

/*
 * The server of the clients is the first instance of endpoint @name, or NULL without a name.
 * Returns -ENXIO if the endpoint has no instance now but may get one, and -EINVAL if it never will.
 */
static int find_server(const struct workload_set *ws, const struct workload *w, const char *name,
		       const struct instance **ret, struct error *err)
{
	*ret = NULL;
	if (!name)
		return 0;
	if (instances__may_be_absent(ws->instances, name) &&
	    !instances__next(ws->instances, name, NULL))
		return -ENXIO;
	*ret = instances__only_used(ws->instances, w, name, err);
	return *ret ? 0 : -EINVAL;
}

static int find_servers(const struct workload_set *ws, struct active_workload *aw,
			struct error *err)
{
	const struct workload *w = aw->workload;
	int r;

	/* The check would pass although the other replicas were never read. */
	if (w->read_from && instances__count_usable(ws->instances, w->read_from) > 1)
		return err__set(
			err, -EINVAL,
			"%s:%d:%d: `read_from`: `%s` has several instances; expected one server, and a workload for each replica",
			ws->cfg->e->file, w->pos.line, w->pos.col, w->read_from);
	r = find_server(ws, w, w->target, &aw->target, err);
	if (r)
		return r;
	return find_server(ws, w, w->resource ?: w->read_from, &aw->aux, err);
}

/* Two servers on one host differ only in their ports, which only an address can give. */
static int check_read_from(const struct workload_set *ws, const struct active_workload *aw,
			   struct error *err)
{
	const struct workload *w = aw->workload;

	if (!w->read_from || !aw->target || aw->aux == aw->target || !*aw->aux->ip ||
	    strcmp(aw->aux->ip, aw->target->ip) != 0 ||
	    (instance__port(aw->aux) && instance__port(aw->aux) != aw->configs[0].port))
		return 0;
	return err__set(
		err, -EINVAL,
		"%s:%d:%d: `%s` and `%s` have the same address and port, so all reads would go to `%s`; expected an endpoint with its port, such as `%s: \"%s:PORT\"`",
		ws->cfg->e->file, w->pos.line, w->pos.col, w->target, w->read_from, w->target,
		w->read_from, aw->aux->ip);
}

static const struct load *find_load(const struct workload_set *ws, const char *name)
{
	for (size_t i = 0; name && i < ws->n; i++)
		if (!strcmp(ws->v[i].workload->name, name))
			return ws->v[i].load;
	return NULL;
}

static int64_t max_run_ns(const struct experiment *e)
{
	if (e->until_stopped)
		return 0;
	return e->duration_ns + (e->has_settle ? e->settle_ns : SETTLE_MAX_NS);
}

static const char *first_endpoint(const struct workload *w)
{
	return w->n_endpoints ? w->endpoints[0] : "";
}

/* Returns whether an earlier workload runs the same `setup` as @aw would, in the same place. */
static bool shares_setup(const struct workload_set *ws, const struct active_workload *aw,
			 const struct custom_workload *custom)
{
	const struct workload *w = aw->workload;

	if (!custom || !custom->setup || strstr(custom->setup, "${workload}"))
		return false;
	for (const struct active_workload *x = ws->v; x < aw; x++)
		if (x->load && !strcmp(x->workload->system, w->system) &&
		    !strcmp(x->workload->target ?: "", w->target ?: "") &&
		    !strcmp(first_endpoint(x->workload), first_endpoint(w)))
			return true;
	return false;
}

/* The first of that many writes of a workload may fail, but hardly all. */
#define SKIPPED_PER_SET 100

/* Two custom systems may be two frontends of one set, in which equal values would hide a lost write. */
static int64_t values_to_skip(const struct workload_set *ws, const struct active_workload *aw)
{
	int64_t n = 0;

	for (const struct active_workload *x = ws->v; x <= aw; x++) {
		const struct custom_system *s = experiment__system(ws->cfg->e, x->workload->system);
		const struct custom_exchange *list =
			s && !strcmp(x->workload->check ?: "", "set")
				? custom__find(s->workload, "set", "list")
				: NULL;

		if (!list || custom_exchange__uses(list, "${workload}"))
			continue;
		if (x == aw)
			return n;
		n += SKIPPED_PER_SET;
	}
	return 0;
}

/* Returns 1 if the run continues without this workload. */
static int open_workload(struct workload_set *ws, struct active_workload *aw, int64_t deadline_ns,
			 struct error *err)
{
	const struct workload *w = aw->workload;
	const struct custom_system *system = experiment__system(ws->cfg->e, w->system);
	const struct load *log = find_load(ws, w->consumer.log);
	struct load_config cfg;
	int r;

	if (w->consumer.log && !log)
		return 1;
	r = list_instances(ws, aw, err);
	if (r)
		return r;
	r = aw->n_instances ? find_servers(ws, aw, err) : -ENXIO;
	if (r == -ENXIO) {
		journal__note(
			ws->cfg->journal, NOTE_WARNING,
			"workload %s: there is no pod for its clients to %s, so there are none",
			w->name, aw->n_instances ? "connect to" : "run in");
		return 1;
	}
	if (r)
		return r;
	for (size_t i = 0; i < aw->n_instances; i++) {
		r = configure_clients(aw, i, err);
		if (r)
			return r;
	}
	r = check_read_from(ws, aw, err);
	if (r)
		return r;
	if (w->http.keys <= 1 && http_workload__uses(&w->http, "${key}"))
		journal__note(
			ws->cfg->journal, NOTE_WARNING,
			"workload %s: ${key} is 0 in all requests, since there is one key; for more, set `keys`, or use ${uuid} for a value that each request has for itself",
			w->name);
	copy_addresses(aw);
	/* Behind NAT, this is not the address that the user has given to ssh. */
	if (ws->cfg->e->has_ssh && aw->target && aw->target->remote && aw->n_instances &&
	    !aw->clients[0].instance->remote)
		journal__log(ws->cfg->journal, 0, "workload %s: using %s at %s", w->name,
			     aw->target->name, aw->target_ip);
	cfg = (struct load_config){
		.w = *w,
		.custom = system ? system->workload : NULL,
		.is_set_up = system && shares_setup(ws, aw, system->workload),
		.skipped_values = values_to_skip(ws, aw),
		.log = log,
		.instances = aw->configs,
		.n_instances = aw->n_instances,
		.aux_ip = aw->aux ? aw->aux_ip : NULL,
		.aux_host = aw->aux ? instance__host(aw->aux) : NULL,
		.aux_port = aw->aux ? instance__port(aw->aux) : 0,
		.in_lab = ws->cfg->lab,
		/* With the same seed, the Poisson arrivals of two workloads would coincide. */
		.seed = ws->cfg->e->seed + ((uint64_t)(w - ws->cfg->e->workloads) << 48),
		.max_run_ns = max_run_ns(ws->cfg->e),
		.memory_max = footprint__workload(w, aw->n_instances, ws->cfg->heap_bytes),
		.unresponsive_ns = experiment__unresponsive_ns(ws->cfg->e),
		.ready_by_ns = deadline_ns,
		.stop = ws->cfg->cancel,
	};
	if (ws->cfg->node)
		cfg.shared_run_id =
			ws->cfg->run_number ?: (uint64_t)journal__start_realtime(ws->cfg->journal);
	/* The agent of a cluster has reserved memory for only so many. */
	if (cfg.shared_run_id && !ws->cfg->e->has_ssh)
		cfg.w.max_clients = footprint__clients(w);
	if (cfg.shared_run_id) {
		cfg.process_name = ws->cfg->node;
		cfg.peers = (struct load_peers){ws->cfg->exchange_reads, ws->cfg->lock_reads,
						ws->cfg->unlock_reads, ws->cfg->exchange_arg};
		cfg.joined_ns = journal__joined(ws->cfg->journal);
		cfg.first_fault_ns = ws->cfg->e->duration_ns;
		for (size_t i = 0; i < ws->cfg->e->n_faults; i++)
			if (ws->cfg->e->faults[i].at_ns < cfg.first_fault_ns)
				cfg.first_fault_ns = ws->cfg->e->faults[i].at_ns;
	}
	return load__open(&cfg, &aw->load, err);
}

static void suspend_clients(struct workload_set *ws, struct active_workload *aw, size_t i)
{
	aw->clients[i].suspended = true;
	journal__note(
		ws->cfg->journal, NOTE_INFO,
		"workload %s: clients at %s wait until it is back; operations that are due before are not sent",
		aw->workload->name, aw->clients[i].instance->name);
}

static int restart_clients(struct active_workload *aw, size_t i, struct error *err)
{
	int r;

	load__join(aw->load, i);
	r = configure_clients(aw, i, err);
	if (r)
		return r;
	return load__resume(aw->load, i, &aw->configs[i], aw->aux ? aw->aux_ip : NULL, err);
}

static void resume_clients(struct workload_set *ws, struct active_workload *aw, size_t i)
{
	struct error err = {0};
	const int r = restart_clients(aw, i, &err);

	/* -EINVAL: a new instance may not have its address yet. */
	if (r == -EINVAL)
		journal__note(ws->cfg->journal, NOTE_WARNING, "workload %s: no clients at %s: %s",
			      aw->workload->name, aw->clients[i].instance->name, err.msg);
	else if (r)
		journal__impair_now(ws->cfg->journal, IMPAIRMENT_WORKER_LOST, NULL,
				    "workload %s: no clients at %s: %s", aw->workload->name,
				    aw->clients[i].instance->name, err.msg);
}

static void update_workload(struct workload_set *ws, struct active_workload *aw)
{
	bool server_moved =
		(aw->target && *aw->target->ip && strcmp(aw->target_ip, aw->target->ip) != 0) ||
		(aw->aux && *aw->aux->ip && strcmp(aw->aux_ip, aw->aux->ip) != 0);

	for (size_t i = 0; i < aw->n_instances; i++) {
		const struct instance *p = aw->clients[i].instance;
		bool gone = instance__worker_netns(p) < 0,
		     new_generation = p->generation != aw->clients[i].generation;

		if (!aw->clients[i].suspended && (gone || new_generation || server_moved))
			load__suspend(aw->load, i, p->remote);
		if (gone && !aw->clients[i].suspended)
			suspend_clients(ws, aw, i);
	}
	if (server_moved)
		copy_addresses(aw);
	for (size_t i = 0; i < aw->n_instances; i++) {
		const struct instance *p = aw->clients[i].instance;

		if (instance__worker_netns(p) >= 0 && (aw->clients[i].suspended || server_moved ||
						       p->generation != aw->clients[i].generation))
			resume_clients(ws, aw, i);
	}
}

void workload_set__update(struct workload_set *ws)
{
	for (size_t i = 0; i < ws->n && ws->started; i++)
		update_workload(ws, &ws->v[i]);
}

/* Warns once if operations have to wait for a client. Each has only one operation in flight. */
static void check_limit(struct workload_set *ws, struct active_workload *aw)
{
	const unsigned int limit = load__max_clients(aw->load);
	struct load_counts c;

	for (size_t i = 0; i < aw->n_instances && !aw->warned_at_limit; i++) {
		load__counts(aw->load, i, &c);
		aw->warned_at_limit = c.at_limit;
		if (aw->warned_at_limit)
			journal__note(
				ws->cfg->journal, NOTE_WARNING,
				"workload %s has reached its limit of %u client%s (max_clients): operations wait, and are not sent if they wait longer than the timeout",
				aw->workload->name, limit, limit == 1 ? "" : "s");
	}
}

static void sample_rates(struct workload_set *ws)
{
	unsigned int slot = ws->rate_pos = (ws->rate_pos + 1) % RATE_SLOTS;
	struct load_counts c;
	struct instance *p;

	ws->rate_ns[slot] = clock__now();
	for (size_t i = 0; (p = instances__at(ws->instances, i)); i++)
		p->rate.acked[slot] = p->rate.refused[slot] = p->rate.failed[slot] = 0;
	for (size_t i = 0; i < ws->n; i++)
		for (size_t j = 0; j < ws->v[i].n_instances; j++) {
			struct rate_samples *rate = &ws->v[i].clients[j].instance->rate;

			load__counts(ws->v[i].load, j, &c);
			rate->acked[slot] += c.acked;
			rate->refused[slot] += c.refused;
			rate->failed[slot] += c.failed + c.unknown;
		}
}

void workload_set__tick(struct workload_set *ws)
{
	sample_rates(ws);
	for (size_t i = 0; i < ws->n && ws->started; i++)
		check_limit(ws, &ws->v[i]);
}

static void free_workload(struct active_workload *aw)
{
	load__free(aw->load);
	free(aw->configs);
	free(aw->clients);
	*aw = (struct active_workload){0};
}

static struct journal *record_of(const struct workload_set *ws)
{
	return journal__dir(ws->cfg->journal) ? ws->cfg->journal : NULL;
}

int workload_set__open(struct workload_set *ws, int64_t deadline_ns, struct error *err)
{
	for (size_t i = 0; i < ws->cfg->e->n_workloads; i++) {
		struct active_workload *aw = &ws->v[ws->n];
		int r;

		if (ws->cfg->e->workloads[i].command.line)
			continue; /* see command_set.h */
		aw->workload = &ws->cfg->e->workloads[i];
		r = open_workload(ws, aw, deadline_ns, err);
		if (r)
			free_workload(aw);
		else
			ws->n++;
		if (r < 0)
			return r;
	}
	for (size_t i = 0; i < ws->n; i++) {
		int r = load__start_programs(ws->v[i].load, record_of(ws), err);

		if (r)
			return r;
	}
	return 0;
}

int workload_set__start(struct workload_set *ws, struct error *err)
{
	for (size_t i = 0; i < ws->n; i++) {
		int r = load__start(ws->v[i].load, record_of(ws), err);

		if (r)
			return r;
	}
	ws->started = true;
	return 0;
}

void workload_set__stop_load(struct workload_set *ws)
{
	ws->started = false;
	/* No workload may go on sending while another waits for its last responses. */
	for (size_t i = 0; i < ws->n; i++)
		if (!ws->v[i].workload->consumer.log)
			load__signal_stop(ws->v[i].load);
	for (size_t i = 0; i < ws->n; i++)
		if (!ws->v[i].workload->consumer.log)
			load__stop(ws->v[i].load);
}

void workload_set__stop(struct workload_set *ws)
{
	ws->started = false;
	for (size_t i = 0; i < ws->n; i++) {
		load__stop(ws->v[i].load);
		load__unsubscribe(ws->v[i].load);
	}
}

bool workload_set__stores_data(const struct workload_set *ws)
{
	for (size_t i = 0; i < ws->n; i++)
		if (load__has_state(ws->v[i].load))
			return true;
	return false;
}

void workload_set__read_final(struct workload_set *ws, int64_t backoff_end_ns)
{
	_cleanup_free_ struct load **loads = xcalloc(ws->n + 1, sizeof(*loads));
	const int64_t settle_ns = ws->cfg->e->has_settle ? ws->cfg->e->settle_ns : -1;
	const int64_t since_ns = clock__now();

	for (size_t i = 0; i < ws->n; i++) {
		loads[i] = ws->v[i].load;
		/* The final reads may take all of the time to settle. */
		if (ws->v[i].workload->consumer.log)
			load__begin_drain(loads[i]);
	}
	load__settle(loads, ws->n, settle_ns, backoff_end_ns, ws->cfg->cancel);
	for (size_t i = 0; i < ws->n; i++)
		if (ws->v[i].workload->consumer.log)
			load__drain(loads[i], since_ns, settle_ns, ws->cfg->cancel);
}

void workload_set__read_incomplete(struct workload_set *ws)
{
	_cleanup_free_ struct load **loads = xcalloc(ws->n + 1, sizeof(*loads));

	for (size_t i = 0; i < ws->n; i++)
		loads[i] = ws->v[i].load;
	load__settle(loads, ws->n, -1, 0, ws->cfg->cancel);
}

void workload_set__free(struct workload_set *ws)
{
	for (size_t i = 0; i < ws->n; i++)
		free_workload(&ws->v[i]);
	free(ws->v);
	free(ws);
}

bool workload_set__warn_unresponsive(struct workload_set *ws, int timeout_s)
{
	bool any = false;

	for (size_t i = 0; i < ws->n && !*ws->cfg->cancel; i++) {
		const char *reason, *instance = load__unresponsive(ws->v[i].load, &reason);

		any |= instance != NULL;
		if (instance)
			journal__note(
				ws->cfg->journal, NOTE_WARNING,
				"workload %s: the clients at %s got no successful response within %d s; the run starts regardless%s%s",
				ws->v[i].workload->name, instance, timeout_s, *reason ? ": " : "",
				reason);
	}
	return any;
}

bool workload_set__check_failed(struct workload_set *ws)
{
	char how[64];

	for (size_t i = 0; i < ws->n; i++) {
		const char *instance = load__has_failed(ws->v[i].load, how, sizeof(how));

		if (instance) {
			journal__end(ws->cfg->journal, RUN_FAILED,
				     "workload %s: its clients at %s have died: %s",
				     ws->v[i].workload->name, instance, how);
			return true;
		}
	}
	return false;
}

uint64_t workload_set__writes(const struct workload_set *ws)
{
	struct load_counts c;
	uint64_t n = 0;

	for (size_t i = 0; i < ws->n; i++)
		for (size_t k = 0; k < ws->v[i].n_instances; k++) {
			load__counts(ws->v[i].load, k, &c);
			n += c.acked;
		}
	return n;
}

json_t *workload_set__last_acked(const struct workload_set *ws)
{
	json_t *o = json_object();

	for (size_t i = 0; i < ws->n; i++)
		json_object_set_new(o, ws->v[i].workload->name,
				    load__last_acked(ws->v[i].load) ?: json_null());
	return o;
}

void workload_set__set_remote_acked(struct workload_set *ws, const json_t *values)
{
	for (size_t i = 0; i < ws->n; i++)
		load__set_remote_acked(ws->v[i].load,
				       json_object_get(values, ws->v[i].workload->name));
}

static bool has_clients(const struct workload_set *ws, const struct instance *instance)
{
	for (size_t i = 0; i < ws->n; i++)
		for (size_t j = 0; j < ws->v[i].n_instances; j++)
			if (ws->v[i].clients[j].instance == instance && !instance->remote &&
			    !ws->v[i].workload->consumer.log)
				return true;
	return false;
}

json_t *workload_set__rate(const struct workload_set *ws, const struct instance *p,
			   const uint64_t *samples)
{
	unsigned int now = ws->rate_pos, then = (now + 1) % RATE_SLOTS;
	/* The ticks of a busy controller are late. Slot 1 is the first to be sampled. */
	const int64_t ns = ws->rate_ns[now] - (ws->rate_ns[then] ?: ws->rate_ns[1]);
	const double seconds = ns > NS_PER_S ? (double)ns / NS_PER_S : 1;

	if (!has_clients(ws, p))
		return json_null();
	return json_real((double)(samples[now] - samples[then]) / seconds);
}

static json_t *ms_or_null(int64_t ns)
{
	return ns < 0 ? json_null() : json_real((double)ns / NS_PER_MS);
}

static json_t *workload_json(const struct active_workload *l)
{
	struct load_latency t;

	load__latency(l->load, &t);
	return json_pack("{s:s,s:{s:o,s:o},s:{s:o,s:o}}", "workload", l->workload->name,
			 "intended_ms", "p50", ms_or_null(t.response_p50_ns), "p99",
			 ms_or_null(t.response_p99_ns), "service_ms", "p50",
			 ms_or_null(t.service_p50_ns), "p99", ms_or_null(t.service_p99_ns));
}

json_t *workload_set__status(const struct workload_set *ws)
{
	json_t *a = json_array();

	for (size_t i = 0; i < ws->n; i++)
		json_array_append_new(a, workload_json(&ws->v[i]));
	return a;
}
