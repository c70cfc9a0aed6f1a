// SPDX-License-Identifier: GPL-2.0-only
#include "observe/observer.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "observe/actions.h"
#include "observe/capture.h"
#include "observe/probe_set.h"
#include "observe/reach.h"
#include "observe/sampler.h"
#include "observe/workload_set.h"
#include "observe/command_set.h"
#include "systems/settle.h"
#include "systems/variables.h"

#include <string.h>

/* By default the run starts after this time even if a server has not responded. */

struct observer {
	struct observer_config cfg;
	struct instances *instances;
	struct probe_set *probes;
	struct workload_set *workloads;
	struct command_set *commands;
	struct actions *actions;
	struct sampler *sampler; /* NULL without a record */
	struct capture *capture; /* NULL unless the experiment asks for one */
	json_t *gaps;		 /* of reach__find_gaps(), until the clients start */
	uint64_t remote_writes;	 /* of the clients on other machines */
};

struct observer *observer__new(const struct observer_config *cfg)
{
	struct observer *o = xcalloc(1, sizeof(*o));

	o->cfg = *cfg;
	request_variables__set_run_tag(cfg->run_number ?: request_variables__new_run());
	o->instances = instances__new(cfg->selection, cfg->journal);
	o->probes = probe_set__new(&o->cfg, o->instances);
	o->workloads = workload_set__new(&o->cfg, o->instances);
	o->commands = command_set__new(&o->cfg, o->instances);
	o->actions = actions__new(cfg->e, o->instances, cfg->lab, cfg->journal);
	return o;
}

/* Moves the samples, probes and clients along with instances that have joined or left. */
static void update_instances(struct observer *o)
{
	if (!instances__update(o->instances))
		return;
	sampler__update(o->sampler);
	if (probe_set__is_started(o->probes))
		probe_set__update(o->probes);
	workload_set__update(o->workloads);
}

static void set_exited(struct observer *o, const char *node, bool exited)
{
	struct instance *p;

	for (size_t i = 0; (p = instances__at(o->instances, i)); i++)
		if (!strcmp(p->name, node))
			p->exited = exited;
}

/* ---- hooks of the injector ---- */

static int has_role(void *arg, const struct only_if *condition)
{
	const struct observer *o = arg;

	return probe_set__has_role(o->probes, condition);
}

static bool lost_role(void *arg, const struct only_if *condition)
{
	const struct observer *o = arg;

	return probe_set__lost_role(o->probes, condition);
}

static const char *leader(void *arg, const char *resource, const char *except)
{
	const struct observer *o = arg;

	return probe_set__leader(o->probes, resource, except);
}

static uint64_t writes(void *arg)
{
	const struct observer *o = arg;

	return workload_set__writes(o->workloads) + o->remote_writes +
	       command_set__successes(o->commands);
}

static void members_matched(void *arg, bool changed)
{
	struct observer *o = arg;

	if (changed || instances__lack_address(o->instances))
		update_instances(o);
}

static void node_restarted(void *arg, const char *node)
{
	set_exited(arg, node, false);
}

static unsigned int start_commands(void *arg, const struct fault *f)
{
	const struct observer *o = arg;

	return actions__start(o->actions, f);
}

static bool commands_are_running(void *arg, const struct fault *f)
{
	const struct observer *o = arg;

	return actions__are_running(o->actions, f);
}

static void finish_commands(void *arg, const struct fault *f)
{
	const struct observer *o = arg;

	actions__finish(o->actions, f);
}

struct injector_hooks observer__hooks(struct observer *o)
{
	return (struct injector_hooks){
		.has_role = has_role,
		.lost_role = lost_role,
		.leader = leader,
		.writes = writes,
		.members_matched = members_matched,
		.node_restarted = node_restarted,
		.start_commands = start_commands,
		.commands_are_running = commands_are_running,
		.finish_commands = finish_commands,
		.arg = o,
	};
}

/* ---- setup and teardown ---- */

int observer__attach(struct observer *o, struct dataplane *dp, const char *run_id,
		     struct error *err)
{
	int r;

	if (!journal__dir(o->cfg.journal))
		return 0;
	r = sampler__open(&o->cfg, o->instances, dp, &o->sampler, err);
	if (r)
		return r;
	if (!o->cfg.e->capture.on || !o->cfg.e->capture.snaplen)
		return 0;
	return capture__open(o->cfg.e, o->cfg.journal, dp, run_id, &o->capture, err);
}

static int await_responses(struct observer *o, struct error *err)
{
	const int64_t wait_ns = o->cfg.e->warm_up_ns ?: WARM_UP_NS;
	const int64_t deadline_ns = clock__now() + wait_ns;
	const int wait_s = (int)(wait_ns / NS_PER_S);
	int r;

	r = probe_set__start(o->probes, err);
	if (r)
		return r;
	r = workload_set__open(o->workloads, deadline_ns, err);
	if (r)
		return r;
	probe_set__await_responses(o->probes, deadline_ns, wait_s);
	/* Values that could not be read would later pass for ones that the system has made up. */
	if (workload_set__warn_unresponsive(o->workloads, wait_s) && o->cfg.lab_is_reused)
		return err__set(err, -ETIMEDOUT, "the servers of an earlier run no longer respond");
	o->gaps = reach__find_gaps(o->cfg.selection, o->instances);
	return 0;
}

int observer__warm_up(struct observer *o, struct error *err)
{
	int r = await_responses(o, err);

	/* The run starts fresh probes, which send their first request at run time 0. */
	probe_set__stop(o->probes, true);
	return r;
}

int observer__prepare_clients(struct observer *o, struct error *err)
{
	/* The nodes of a cluster have no coordinator, but have agreed on the start by now. */
	if (o->cfg.node && !o->cfg.run_number)
		request_variables__set_run_tag((uint64_t)journal__start_realtime(o->cfg.journal));
	o->gaps = reach__find_gaps(o->cfg.selection, o->instances);
	return workload_set__open(o->workloads, 0, err);
}

int observer__start_probes(struct observer *o, struct error *err)
{
	return probe_set__start(o->probes, err);
}

/* If nothing is observed, no result depends on what a fault misses, so a warning is enough. */
static void record_gaps(struct observer *o)
{
	const struct experiment *e = o->cfg.e;
	json_auto_t *gaps = TAKE_PTR(o->gaps);
	const json_t *x;
	size_t i;

	json_array_foreach(gaps, i, x) {
		const char *text = json_string_value(json_array_get(x, 1));

		if (e->n_roles || e->n_workloads || e->n_probes)
			journal__impair_now(o->cfg.journal, IMPAIRMENT_UNFAULTED_PACKETS,
					    json_string_value(json_array_get(x, 0)), "%s", text);
		else
			journal__note(o->cfg.journal, NOTE_WARNING, "%s", text);
	}
}

int observer__start_clients(struct observer *o, struct error *err)
{
	const int r = workload_set__start(o->workloads, err);

	record_gaps(o);
	if (r)
		return r;
	return command_set__start(o->commands, err);
}

void observer__finish_traffic(struct observer *o, int64_t now)
{
	sampler__finish(o->sampler, now);
}

void observer__stop_clients(struct observer *o)
{
	workload_set__stop_load(o->workloads);
}

/* Returns false after failing the run. */
static bool await_machines(struct observer *o, enum final_stage stage)
{
	struct error err = {0};

	if (!o->cfg.await_machines ||
	    !o->cfg.await_machines(o->cfg.exchange_arg, stage, o->cfg.cancel, &err))
		return true;
	journal__end(o->cfg.journal, RUN_FAILED, "%s", err.msg);
	return false;
}

/* An invariant is final only when the data and the other invariants have settled everywhere. */
static bool settle_invariants(struct observer *o, int64_t stopped_ns)
{
	struct journal *j = o->cfg.journal;
	bool ok;

	if (!await_machines(o, FINAL_DATA_READ))
		return false;
	journal__log(j, journal__now(j), "evaluating the invariants until they have settled");
	probe_set__start_settling(o->probes, stopped_ns, sampler__backoff_end(o->sampler));
	probe_set__await_settled(o->probes);
	ok = await_machines(o, FINAL_INVARIANTS_SETTLED);
	if (ok && o->cfg.await_machines)
		probe_set__await_settled(o->probes);
	probe_set__stop(o->probes, false);
	return ok;
}

bool observer__read_final(struct observer *o)
{
	struct journal *j = o->cfg.journal;
	const bool commands = command_set__finish(o->commands);
	const bool data = workload_set__stores_data(o->workloads);
	int64_t stopped_ns, read_ns;

	/* The clients of other machines may still change the state of the system. */
	if (!await_machines(o, FINAL_CLIENTS_STOPPED))
		return false;
	stopped_ns = clock__now();
	if (data && !*o->cfg.cancel) {
		journal__log(j, journal__now(j), "reading the final data of the servers");
		/* What is missing during the time that the user allows for a recovery is not lost. */
		if (!o->cfg.e->has_settle)
			probe_set__await_recovery(o->probes);
		workload_set__read_final(o->workloads, sampler__backoff_end(o->sampler));
	}
	read_ns = clock__now();
	if (o->cfg.e->n_invariants && !*o->cfg.cancel && !settle_invariants(o, stopped_ns))
		return false;
	/* What kept an invariant false, such as a queue that drains late, may have held writes. */
	if (data && !o->cfg.e->has_settle && !*o->cfg.cancel && clock__now() - read_ns >= NS_PER_S)
		workload_set__read_incomplete(o->workloads);
	return commands || data || o->cfg.e->n_invariants;
}

struct sampling_losses observer__losses(const struct observer *o)
{
	struct sampling_losses losses = {0};

	if (o) {
		losses.probe_gaps = probe_set__gaps(o->probes, &losses.sched_delay_ns);
		sampler__losses(o->sampler, &losses);
	}
	return losses;
}

void observer__detach(struct observer *o)
{
	if (!o)
		return;
	workload_set__stop(o->workloads);
	command_set__stop(o->commands);
	probe_set__stop(o->probes, false);
	capture__close(TAKE_PTR(o->capture));
}

void observer__free(struct observer *o)
{
	if (!o)
		return;
	observer__detach(o);
	sampler__free(o->sampler);
	workload_set__free(o->workloads);
	command_set__free(o->commands);
	actions__free(o->actions);
	probe_set__free(o->probes);
	instances__free(o->instances);
	json_decref(o->gaps);
	free(o);
}

/* ---- the event loop ---- */

void observer__start_sampling(struct observer *o, int64_t now)
{
	sampler__start(o->sampler, now);
}

void observer__sample(struct observer *o, int64_t now)
{
	capture__drain(o->capture);
	sampler__record_counters(o->sampler, now);
}

int64_t observer__next_sample(const struct observer *o)
{
	return sampler__next(o->sampler);
}

void observer__tick(struct observer *o, int64_t now)
{
	workload_set__tick(o->workloads);
	probe_set__follow_faults(o->probes);
	probe_set__log_transitions(o->probes, now);
	sampler__tick(o->sampler, now);
}

bool observer__check_failed(struct observer *o)
{
	return probe_set__check_failed(o->probes) || workload_set__check_failed(o->workloads) ||
	       command_set__check_failed(o->commands);
}

void observer__steps_started(struct observer *o)
{
	probe_set__update(o->probes);
}

void observer__addresses_changed(struct observer *o)
{
	members_matched(o, false);
}

void observer__set_view(struct observer *o, const json_t *view)
{
	probe_set__set_remote_roles(o->probes, json_object_get(view, "roles"));
	workload_set__set_remote_acked(o->workloads, json_object_get(view, "last_acked"));
	o->remote_writes = (uint64_t)json__integer(view, "writes", (int64_t)o->remote_writes);
}

void observer__node_exited(struct observer *o, const char *node)
{
	set_exited(o, node, true);
}

/* ---- queries ---- */

int observer__step_result(const struct observer *o, const char *step)
{
	return probe_set__step_result(o->probes, step);
}

bool observer__probes_step(const struct observer *o, const char *step)
{
	return probe_set__probes_step(o->probes, step);
}

static json_t *instance_status(const struct observer *o, const struct instance *p)
{
	return json_pack("{s:s,s:o,s:o,s:o,s:o,s:b}", "node", p->name, "roles",
			 probe_set__roles(o->probes, p), "acks_per_s",
			 workload_set__rate(o->workloads, p, p->rate.acked), "refusals_per_s",
			 workload_set__rate(o->workloads, p, p->rate.refused), "fails_per_s",
			 workload_set__rate(o->workloads, p, p->rate.failed), "exited", p->exited);
}

void observer__add_status(const struct observer *o, json_t *status)
{
	json_t *nodes = json_array();
	const struct instance *p;

	for (size_t i = 0; (p = instances__at(o->instances, i)); i++)
		json_array_append_new(nodes, instance_status(o, p));
	json_object_set_new(status, "nodes", nodes);
	json_object_set_new(status, "workloads", workload_set__status(o->workloads));
	json_object_set_new(status, "commands", command_set__status(o->commands));
	json_object_set_new(status, "last_acked", workload_set__last_acked(o->workloads));
	json_object_set_new(status, "writes",
			    json_integer((json_int_t)workload_set__writes(o->workloads)));
}

uint64_t observer__status_hash(const struct observer *o)
{
	return probe_set__status_hash(o->probes);
}

json_t *observer__instances(const struct observer *o)
{
	return o ? instances__json(o->instances) : json_array();
}
