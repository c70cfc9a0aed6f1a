// SPDX-License-Identifier: GPL-2.0-only
/*
 * runs.c: reconciles each run, drives its phase (phase.h), and applies the
 * limits that span runs. Each independent part of a run has its own handle and state.
 */
#include "k8s/agent/run/runs.h"

#include "k8s/agent/run/child.h"
#include "k8s/agent/run/fair_queue.h"
#include "k8s/agent/run/phase.h"
#include "k8s/agent/run/pod_deleter.h"
#include "k8s/agent/run/work_dir.h"
#include "k8s/agent/run/secrets.h"
#include "k8s/agent/run/status_writer.h"
#include "k8s/agent/run/supervisor.h"
#include "k8s/agent/run/preflight.h"
#include "k8s/agent/run/upload.h"
#include "k8s/agent/run/workflow.h"
#include "k8s/client/json.h"
#include "k8s/pods/access.h"
#include "k8s/pods/quota.h"
#include "k8s/pods/resolve.h"
#include "k8s/pods/resolve_errors.h"
#include "k8s/resource/api_probe.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/foreign.h"
#include "k8s/resource/retain.h"
#include "k8s/results/collect.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "run/run.h"

#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

enum {
	START_REPORT_MS = 2000, /* how long after the start the child may take to report it */
	OVERRUN_MAX_S = 60,	/* how long a child may keep running after the end of the run */
	PENDING_FACTOR = 4,    /* pending runs of a namespace, as a multiple of its quota of runs */
	PREPARING_MAX = 4,     /* children that load their BPF programs at a time */
	PREPARING_PER_NS = 2,  /* the same for one namespace, so that it cannot delay the others */
	RELEASE_AFTER_S = 10,  /* a running Chaos Mesh has this long to remove its own finalizer */
	OVERFLOW_EVERY_S = 10, /* between two Events about a namespace with too many objects */
	PREPARING_TIMEOUT_S = 20, /* a child that takes longer no longer counts */
	/* For the agent itself: its objects (retain.h), children that prepare, and reports. */
	AGENT_MEMORY_MIB = 448,
};

/* The result of resolving the selectors of a run against the pod cache. */
struct run_placement {
	unsigned long pods_version; /* of the cache */
	int64_t stale_since_ns;	    /* a newer version has waited since then, or 0 */
	size_t n_local;		    /* pods on this node */
	json_t *nodes; /* {NODE: true} for the nodes with selected pods; NULL if not known yet */
	int64_t changed_ns;	       /* when @nodes last changed */
	char *check_node;	       /* see resolve__check_node() */
	json_t *picked, *replacements; /* as in struct resolution */
};

struct agent_run {
	struct runs *runs;
	struct agent_run *next;
	enum agent_run_phase phase;
	struct run_object object;
	json_int_t generation; /* of the spec that was parsed or refused */
	char *refusal;	       /* the message in the phases REFUSED and FORBIDDEN, else NULL */
	char *waiting_for;     /* the message in the phases PENDING and QUEUED, or NULL */
	struct run_placement placement;
	int64_t slot_wait_since_ns; /* since when it waits in may_prepare(), or 0 */
	int64_t due_since_ns;	    /* since when it waits for its turn in runs__step(), or 0 */
	bool spec_change_reported, annotations_reported, pause_reported;
	bool blocked; /* it could not be selected at its last turn, so later runs may pass it */
	int64_t blocked_since_ns;	  /* when that first was so, or 0 */
	bool was_unguarded;		  /* see abort_after_unguarded_time() */
	bool aborted;			  /* the stop at object.stop_seen_ns was a user's abort */
	size_t json_bytes, members_bytes; /* see memory_usage() */
	struct memory_limits limits;	  /* of its child */
	uint64_t reserved;		  /* bytes, while it has a child; see reserve_memory() */
	const char
		*over_limit; /* the refusal of retain.h for which its spec was dropped, or NULL */
	bool foreign;	     /* the object is left alone; see foreign.h */
	struct api_call release;  /* removes the finalizer of Chaos Mesh */
	int64_t release_since_ns; /* since when that finalizer blocks the deletion, or 0 */
	bool release_invalid;	  /* the API server has rejected the last such patch as invalid */
	struct api_call review;	  /* of the agents' permission for the request of a probe */
	size_t n_reviewed;	  /* probes whose permission has been confirmed */

	struct supervisor *supervisor;
	const struct supervisor_state *local; /* its state */
	struct status_writer *status;
	struct secret_cache *secrets;
	struct workflow_runner *workflow;
	struct pod_deleter *deleter;
	enum node_kill kill;
	struct record_upload *upload;
	struct collector *collector; /* NULL unless the report is outstanding */
};

struct runs {
	struct runs_config c;
	struct agent_run *first;
	const struct pods *pods;
	struct watch_scope pods_scope;
	unsigned long pods_version;
	char *pods_error;	      /* why the pods are not known, or NULL */
	int64_t overflow_reported_ns; /* of the last Event about an ignored object, or 0 */
	bool shutting_down;
	struct fair_queue queue;
};

/* Returns true if the string has changed. Accepts NULL. */
static bool replace_string(char **p, const char *value)
{
	if (!value == !*p && (!value || !strcmp(value, *p)))
		return false;
	free(*p);
	*p = value ? xstrdup(value) : NULL;
	return true;
}

/* --- phases ----------------------------------------------------------------------------------- */

static bool advance(struct agent_run *r, enum agent_run_event event)
{
	return agent_run_phase__advance(&r->phase, event);
}

static bool has_failed(const struct agent_run *r)
{
	return agent_run_phase__has_failed(r->phase);
}

static bool is_over(const struct agent_run *r)
{
	return agent_run_phase__is_over(r->phase);
}

/* The deletions of a pod-kill may outlast the child. */
static bool has_stopped_acting(const struct agent_run *r)
{
	return is_over(r) && !pod_deleter__is_pending(r->deleter, r->local->live);
}

static bool is_active(const struct agent_run *r)
{
	return agent_run_phase__is_selected(r->phase) && !status__is_over(r->object.json);
}

static bool is_unselected(const struct agent_run *r)
{
	return r->phase == AGENT_RUN_PENDING || r->phase == AGENT_RUN_QUEUED;
}

/* All that the runs keep in memory, in any phase. */
static struct retain_usage memory_usage(const struct runs *runs, const char *ns)
{
	struct retain_usage u = {.budget = RETAIN_RUNS};

	for (const struct agent_run *x = runs->first; x; x = x->next) {
		const size_t bytes = RETAIN_OBJECT_BYTES + x->json_bytes + x->object.spec.bytes +
				     x->members_bytes;

		u.total += bytes;
		u.own += strcmp(x->object.ns, ns) ? 0 : bytes;
	}
	return u;
}

static void count_json(struct agent_run *r)
{
	r->json_bytes = retain__bytes(r->object.json) + retain__bytes(r->local->live) +
			retain__bytes(r->local->report);
}

static void unload_spec(struct agent_run *r)
{
	if (!r->local->members)
		r->members_bytes = 0;
	cluster_object__reset(&r->object.spec);
	api_call__cancel(&r->review);
	r->n_reviewed = 0;
	task_runner__reset(workflow_runner__tasks(r->workflow));
}

/* The spec can be needed again only after an update of the object, which delivers it anew. */
static void drop_spec(struct agent_run *r)
{
	if (!json_object_del(r->object.json, "spec"))
		count_json(r);
}

/* @event is AGENT_RUN_ON_REFUSE or AGENT_RUN_ON_FORBID. */
static void refuse(struct agent_run *r, enum agent_run_event event, const char *message)
{
	if (!advance(r, event))
		return;
	replace_string(&r->refusal, message);
	unload_spec(r);
}

/* Returns true if the run, which has just grown, is refused. One that has started never is. */
static bool refuse_if_too_large(struct agent_run *r)
{
	const char *refusal =
		coordinate__is_selected(r->object.json) || status_writer__is_starting(r->status)
			? NULL
			: retain__refusal(memory_usage(r->runs, r->object.ns));

	if (refusal)
		refuse(r, AGENT_RUN_ON_REFUSE, refusal);
	return refusal;
}

static void retry(struct agent_run *r)
{
	advance(r, AGENT_RUN_ON_RETRY);
	replace_string(&r->refusal, NULL);
}

static void fail_locally(struct agent_run *r, const char *reason, const char *message)
{
	advance(r, AGENT_RUN_ON_FAIL);
	run_object__set_message(&r->object, message);
	r->object.reason = reason;
	run_object__event(&r->object, true, reason, message);
}

/* This node's entry of status.nodes, unless another agent has written it in our absence. */
static const json_t *own_status(const struct agent_run *r)
{
	const json_t *own =
		json_object_get(kube__status(r->object.json, "nodes"), r->object.config->node);

	return status__is_missing(own) ? NULL : own;
}

/* Once the pods are selected, continue where a previous agent on this node has stopped. */
static void enter_selected(struct agent_run *r)
{
	const json_t *own;
	const char *phase, *message;

	if (!coordinate__is_selected(r->object.json) || !advance(r, AGENT_RUN_ON_SELECT))
		return;
	own = own_status(r);
	/* A delayed patch may have reached a new object of the same name. */
	if (strcmp(json__text(own, "uid", r->object.uid), r->object.uid) != 0)
		own = NULL;
	supervisor__restore(r->supervisor, own);
	if (json_object_get(own, "killed"))
		r->kill = json_is_true(json_object_get(own, "killed")) ? NODE_KILL_DONE
								       : NODE_KILL_DUE;

	phase = json__text(own, "phase", "");
	if (!strcmp(phase, "Failed"))
		advance(r, AGENT_RUN_ON_FAIL);
	else if (strcmp(phase, "Done") != 0)
		return;
	advance(r, AGENT_RUN_ON_FINISH);
	pod_deleter__close(r->deleter);
	message = json__text(own, "message", NULL);
	if (message)
		run_object__set_message(&r->object, message);
	record_upload__restore(r->upload, json_object_get(own, "record"));
}

/* --- limits across runs ----------------------------------------------------------------------- */

/* True if the run is active, or may become active through a request that is in flight. */
static bool uses_run_quota(const struct agent_run *r)
{
	if (!is_unselected(r))
		return is_active(r);
	return status_writer__is_starting(r->status) || coordinate__is_selected(r->object.json);
}

/* True if @r will be selected when it is its turn, as far as is known. */
static bool awaits_its_turn(const struct agent_run *r)
{
	return is_unselected(r) && !uses_run_quota(r) && !r->foreign && !r->over_limit &&
	       !r->blocked;
}

/*
 * Queue a run whose namespace has reached its quota of active runs. Its spec is not even parsed, so
 * thousands of objects in one namespace do not slow down the others. Agents do not see at once what
 * the others start, so runs start in the order of their arrival, which all agents see alike. Where
 * they do not, as for different kinds, the quota can be exceeded by one run for each agent.
 */
static void apply_run_quota(struct agent_run *r)
{
	unsigned long limit, active = 0, pending = 0, ahead = 0, queued = 0;
	bool earlier = false; /* the list begins with the newest run */

	if (!is_unselected(r) || r->over_limit)
		return;
	limit = quota__of(r->runs->pods, r->object.ns, QUOTA_RUNS);
	for (const struct agent_run *x = r->runs->first; x; x = x->next) {
		earlier |= x == r;
		if (x == r || strcmp(x->object.ns, r->object.ns) != 0)
			continue;
		active += uses_run_quota(x);
		pending += x->phase == AGENT_RUN_PENDING && x->object.spec.e;
		ahead += earlier && awaits_its_turn(x);
		queued += earlier && x->phase == AGENT_RUN_QUEUED;
	}
	if (active + ahead < limit && pending < limit * PENDING_FACTOR) {
		advance(r, AGENT_RUN_ON_RETRY);
		return;
	}
	advance(r, AGENT_RUN_ON_QUEUE);
	free(r->waiting_for);
	/* The message has no counts, since each change would be a patch of every queued object. */
	r->waiting_for = xasprintf(
		"waiting for other runs of this namespace, of which %lu may be active and %lu pending (annotation " QUOTA_ANNOTATION
		": runs=%lu)",
		limit, limit * PENDING_FACTOR, limit);
	/* The more runs are queued before this one, the less often it is checked. */
	run_object__requeue_at(&r->object, run_object__now(&r->object) +
						   (int64_t)(100 + queued) * 10 * NS_PER_MS);
}

static bool is_preparing(const struct agent_run *r)
{
	return r->local->child && !r->local->live &&
	       run_object__now(&r->object) < r->local->started_ns + PREPARING_TIMEOUT_S * NS_PER_S;
}

/* Returns the number of preparing children in the namespace of @r; @ret_all gets the total. */
static size_t count_preparing(const struct agent_run *r, size_t *ret_all)
{
	size_t own = 0;

	*ret_all = 0;
	for (const struct agent_run *x = r->runs->first; x; x = x->next) {
		if (!is_preparing(x))
			continue;
		own += !strcmp(x->object.ns, r->object.ns);
		++*ret_all;
	}
	return own;
}

/*
 * While a child loads its BPF programs it uses 18 MiB and a whole CPU; afterwards it uses 6 MiB and
 * almost none. So only a few children do that at a time: the first ones are then ready early,
 * instead of all being late.
 */
static bool may_prepare(struct agent_run *r)
{
	size_t all, own = count_preparing(r, &all);

	if (all < PREPARING_MAX && own < PREPARING_PER_NS) {
		r->slot_wait_since_ns = 0;
		return true;
	}
	if (!r->slot_wait_since_ns)
		r->slot_wait_since_ns = run_object__now(&r->object);
	/* Only a fallback for a child that hangs: normally wake_next_waiter() comes first. */
	run_object__requeue_at(&r->object, run_object__now(&r->object) + NS_PER_S);
	return false;
}

/* A child is ready or has exited. Wake the run that should start its child next. */
static void wake_next_waiter(const struct agent_run *r)
{
	struct agent_run *next = NULL;
	size_t all, own, least = 0;

	for (struct agent_run *x = r->runs->first; x; x = x->next) {
		if (!x->slot_wait_since_ns || x->local->child)
			continue;
		own = count_preparing(x, &all);
		if (next && (own > least ||
			     (own == least && x->slot_wait_since_ns >= next->slot_wait_since_ns)))
			continue;
		next = x;
		least = own;
	}
	if (!next)
		return;
	/* Clear this, because the run may no longer need a child. */
	next->slot_wait_since_ns = 0;
	next->object.dirty = true;
}

static uint64_t usage(const struct agent_run *r, enum quota q)
{
	if (q == QUOTA_DISK)
		return r->local->disk;
	if (!r->local->child)
		return 0;
	/* The peak of a child that prepares is part of AGENT_MEMORY_MIB. */
	return is_preparing(r) ? r->reserved : MAX(r->reserved, r->local->memory);
}

static bool is_ending(const struct agent_run *r)
{
	return r->phase != AGENT_RUN_RUNNING ||
	       (r->object.end_ns && run_object__realtime(&r->object) >= r->object.end_ns);
}

/*
 * Reserve the memory that the child of @r may take with @members, before it learns of them. The
 * reservation of a child never shrinks. Returns -EDQUOT if it exceeds the quota of the namespace,
 * and -EAGAIN if it has to wait for other namespaces, or for runs that are ending.
 */
static int reserve_memory(struct agent_run *r, const json_t *members, struct error *err)
{
	const unsigned long quota = quota__of(r->runs->pods, r->object.ns, QUOTA_MEMORY);
	const uint64_t limit = r->runs->c.memory_limit;
	const uint64_t for_runs = limit - MIN(limit / 2, (uint64_t)AGENT_MEMORY_MIB << 20);
	const uint64_t bytes =
		quota__reservation(r->object.spec.e, members, r->object.config->node, r->limits);
	uint64_t all = bytes, own = bytes, lasting = bytes;

	if (r->local->child && bytes <= r->reserved)
		return 0;
	for (const struct agent_run *x = r->runs->first; x; x = x->next) {
		const uint64_t used = x == r ? 0 : usage(x, QUOTA_MEMORY);

		all += used;
		if (!used || strcmp(x->object.ns, r->object.ns) != 0)
			continue;
		own += used;
		lasting += is_ending(x) ? 0 : used;
	}
	if (howmany(own, 1 << 20) > quota)
		return err__set(
			err, howmany(lasting, 1 << 20) > quota ? -EDQUOT : -EAGAIN,
			"the runs of this namespace would need %lu MiB of memory on this node, and may have %lu (annotation " QUOTA_ANNOTATION
			": memory=%lu)",
			(unsigned long)howmany(own, 1 << 20), quota, quota);
	if (limit && all > for_runs)
		return err__set(
			err, bytes > for_runs ? -EDQUOT : -EAGAIN,
			"this run needs %lu MiB of memory on this node, and the agent has %lu for the runs of all namespaces",
			(unsigned long)howmany(bytes, 1 << 20), (unsigned long)(for_runs >> 20));
	r->reserved = bytes;
	return 0;
}

/*
 * If the runs of this namespace exceed its quota on this node, fail the largest one. Its record
 * stays on disk, so with QUOTA_DISK further runs may have to fail too. With QUOTA_MEMORY, either
 * the quota was lowered or a run has outgrown its reservation, as the history for its guards can.
 */
static void enforce_usage_quota(struct agent_run *r, enum quota q, const char *what,
				const char *key)
{
	unsigned long limit = quota__of(r->runs->pods, r->object.ns, q);
	uint64_t sum = 0;
	char message[200];

	for (const struct agent_run *x = r->runs->first; x; x = x->next) {
		if (strcmp(x->object.ns, r->object.ns) != 0)
			continue;
		sum += usage(x, q);
		if (x->local->child && usage(x, q) > usage(r, q))
			return;
	}
	if (sum >> 20 <= limit || has_failed(r))
		return;
	snprintf(
		message, sizeof(message),
		"ended: the runs of this namespace have %lu MiB of %s on this node, and may have %lu (annotation " QUOTA_ANNOTATION
		": %s=%lu)",
		(unsigned long)(sum >> 20), what, limit, key, limit);
	fail_locally(r, "OverQuota", message);
}

/* --- the spec --------------------------------------------------------------------------------- */

static json_int_t generation_of(const json_t *obj)
{
	return json_integer_value(json_object_get(json_object_get(obj, "metadata"), "generation"));
}

/* The generation of the spec that the run uses; 0 if it is not known. */
static json_int_t observed_generation(const json_t *obj)
{
	return json_integer_value(kube__status(obj, "observedGeneration"));
}

/* Changes of the spec are ignored once the pods are selected. Emit one Event about that. */
static void report_spec_change(struct agent_run *r)
{
	json_int_t observed = observed_generation(r->object.json);

	if (r->spec_change_reported || !observed || generation_of(r->object.json) == observed)
		return;
	r->spec_change_reported = true;
	run_object__event(&r->object, true, "SpecNotRead",
			  "changes of spec are ignored after the start");
}

/*
 * The object as it was when its pods were selected, or the current one before that. Returns NULL if
 * that version is no longer available, because this node did not take part.
 */
static json_t *effective_object(struct agent_run *r)
{
	json_int_t observed = observed_generation(r->object.json);
	json_t *old;

	if (!coordinate__is_selected(r->object.json) || !observed ||
	    observed == generation_of(r->object.json))
		return json_incref(r->object.json);
	old = r->local->directory ? work_dir__read_json(r->local->directory, "object.json") : NULL;
	if (old && generation_of(old) == observed)
		return old;
	json_decref(old);
	return NULL;
}

static void parse_in_preflight(const void *obj)
{
	_cleanup_(cluster_object__reset) struct cluster_object o = {0};
	struct error err = {0};

	object__load(obj, &o, &err);
}

static void load_spec(struct agent_run *r)
{
	json_int_t observed =
		coordinate__is_selected(r->object.json) ? observed_generation(r->object.json) : 0;
	struct error err = {0};
	json_auto_t *spec = NULL;
	int rc;

	if (r->local->child ||
	    (observed && r->object.spec.e && (r->generation == observed || r->local->segments))) {
		report_spec_change(r);
		return;
	}
	if (r->over_limit && !coordinate__is_selected(r->object.json)) {
		retry(r);
		refuse(r, AGENT_RUN_ON_REFUSE, r->over_limit);
		return;
	}
	/* Close to the limit, a faster node may have accepted the spec. All nodes then follow it. */
	if (observed && r->refusal && !strcmp(r->refusal, PREFLIGHT_REFUSAL))
		r->generation = -1;
	spec = effective_object(r);
	if (spec && r->generation == generation_of(spec) && (r->object.spec.e || r->refusal))
		return;
	unload_spec(r);
	retry(r);
	enter_selected(r);
	if (!spec)
		return;
	rc = observed ? 0 : preflight__run(parse_in_preflight, spec, &err);
	if (rc == -EAGAIN) {
		replace_string(&r->waiting_for, err.msg);
		run_object__requeue_at(&r->object, run_object__now(&r->object) + NS_PER_S);
		return;
	}
	r->generation = generation_of(spec);
	r->placement.pods_version = 0;
	if (rc || object__load(spec, &r->object.spec, &err))
		refuse(r, AGENT_RUN_ON_REFUSE, err.msg);
	else
		refuse_if_too_large(r);
}

/*
 * The timeouts after the end of a run allow 10 s for the final reads. Returns the time needed
 * beyond that.
 */
static int64_t extra_settle_ns(const struct experiment *e)
{
	const int64_t retries_ns = experiment__unresponsive_ns(e) - SETTLE_UNRESPONSIVE_NS;
	int64_t ns = e->has_settle ? e->settle_ns : SETTLE_MAX_NS + retries_ns;
	int64_t invariants_ns = 0;

	/* The invariants are evaluated after the final reads. */
	for (size_t i = e->n_probes - e->n_invariants; i < e->n_probes; i++)
		if (probe_spec__settle_ns(e, &e->probes[i]) > invariants_ns)
			invariants_ns = probe_spec__settle_ns(e, &e->probes[i]);
	for (size_t i = 0; i < e->n_workloads; i++)
		if (!e->workloads[i].http.url && ns > 10 * NS_PER_S)
			return ns - 10 * NS_PER_S + invariants_ns;
	return invariants_ns;
}

static void update_times(struct agent_run *r)
{
	if (r->object.spec.e)
		r->object.settle_ns = extra_settle_ns(r->object.spec.e);
	r->object.start_at_ns = coordinate__start_at(r->object.json);
	if (!r->object.start_at_ns)
		r->object.end_ns = 0;
	/* A finished run may have no spec, but its report needs the end time. */
	else if (r->object.spec.e)
		r->object.end_ns =
			r->object.spec.e->until_stopped
				? 0
				: r->object.start_at_ns + workflow_runner__duration(r->workflow);
	if (coordinate__stop_requested(r->object.json) && !r->object.stop_seen_ns) {
		r->object.stop_seen_ns = run_object__realtime(&r->object);
		r->aborted = coordinate__abort_requested(r->object.json);
	}
	/* A stop ends the child at once, so it counts even if it is withdrawn before it is recorded. */
	if (!coordinate__stop_requested(r->object.json) && !coordinate__is_selected(r->object.json))
		r->object.stop_seen_ns = 0;
}

/* --- selecting pods --------------------------------------------------------------------------- */

static void update_placement(struct agent_run *r, const struct resolution *res)
{
	struct run_placement *p = &r->placement;
	json_auto_t *nodes = resolve__nodes(res->members);

	p->n_local = res->n_local;
	json_decref(p->picked);
	json_decref(p->replacements);
	p->picked = json_incref(res->picked);
	p->replacements = json_incref(res->replacements);
	replace_string(&p->check_node, resolve__check_node(&r->object.spec, res->members));
	if (p->nodes && json_equal(p->nodes, nodes))
		return;
	json_decref(p->nodes);
	p->nodes = TAKE_PTR(nodes);
	p->changed_ns = run_object__realtime(&r->object);
}

static void on_reviewed(struct api_call *c, const struct kube_response *resp)
{
	struct agent_run *r = c->owner;
	const struct probe_spec *p = &r->object.spec.e->probes[r->n_reviewed];
	json_auto_t *request = api_probe__request(p);
	_cleanup_free_ char *message = NULL;
	const bool exec = api_probe__is_exec(request);

	if (!run_object__handle_response(&r->object, c, resp) || !is_unselected(r))
		return;
	if (json_is_true(kube__status(resp->body, "allowed"))) {
		r->n_reviewed++;
		return;
	}
	message = xasprintf(
		"probe `%s`: the agents may not %s; an administrator can allow it: kubectl -n %s create rolebinding %s --serviceaccount=%s:chaos-agent",
		p->resource, exec ? "run commands in pods" : "get this object", r->object.ns,
		api_probe__binding(request), r->object.config->agent_ns ?: "netchaos");
	refuse(r, AGENT_RUN_ON_REFUSE, message);
}

/*
 * Returns true once the agents are known to have the permissions. Without them, the probes would
 * fail.
 */
static bool review_probes(struct agent_run *r)
{
	for (; r->n_reviewed < r->object.spec.e->n_probes; r->n_reviewed++) {
		json_auto_t *request = api_probe__request(&r->object.spec.e->probes[r->n_reviewed]);

		if (!request)
			continue;
		if (api_call__is_idle(&r->review))
			api_call__send(&r->review, "POST",
				       json_pack("{s:{s:o}}", "spec", "resourceAttributes",
						 api_probe__permission(request, r->object.ns)),
				       on_reviewed,
				       "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews");
		return false;
	}
	return true;
}

static void add_to_scope(struct watch_scope *w, const struct selector_query *t)
{
	size_t len = 0;
	const char *ns = resolve__only_namespace(t, &len) ?: "";

	/* An invalid namespace name must not become part of a request path. */
	if (strspn(ns, "abcdefghijklmnopqrstuvwxyz0123456789-") < len)
		len = 0;
	w->nodes |= t->n_node_labels > 0;
	if (!w->pods)
		snprintf(w->ns, sizeof(w->ns), "%.*s", (int)len, ns);
	else if (strlen(w->ns) != len || strncmp(w->ns, ns, len) != 0)
		w->ns[0] = '\0';
	w->pods = true;
}

static void add_run_to_scope(const struct agent_run *r, struct watch_scope *w)
{
	const struct selector_query own = {.pod_namespace = r->object.ns};
	const struct experiment *e = r->object.spec.e;

	if (!r->object.spec.e || has_stopped_acting(r) || r->phase == AGENT_RUN_DELETED)
		return;
	w->admission |= access__policies(e) != 0;
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			const struct selector *s = &e->endpoints[i].selectors[k];

			if (s->kind == SELECTOR_PODS && s->query)
				add_to_scope(w, s->query);
		}
	for (size_t i = 0; i < e->n_steps; i++)
		if (e->steps[i].kind == STEP_TASK)
			add_to_scope(w, &own);
}

/*
 * Returns the pod cache, or NULL if it lacks pods that @r may select. The watch is widened for a
 * new run, but the old cache serves the others until the new one is complete.
 */
static const struct pods *pods_for(const struct agent_run *r)
{
	const struct watch_scope *has = &r->runs->pods_scope;
	struct watch_scope needs = {0};

	add_run_to_scope(r, &needs);
	if (has->pods && needs.pods &&
	    ((needs.nodes && !has->nodes) || (*has->ns && strcmp(has->ns, needs.ns) != 0)))
		return NULL;
	return r->runs->pods;
}

/* An agent that has just started may not know the namespaces and the policies yet. */
enum { EXPIRY_MIN_S = 10 };

/*
 * In Chaos Mesh, the `duration` of a fault counts from its creation. Without this, a short fault that
 * has found no pod could hit a deployment days later.
 */
static void refuse_if_expired(struct agent_run *r, const char *why)
{
	const struct run_object *o = &r->object;
	_cleanup_free_ char *message = NULL;
	int64_t left_ns;

	if (o->kind == &run_kinds[RUN_EXPERIMENT] || o->kind == &run_kinds[RUN_WORKFLOW] ||
	    o->spec.e->until_stopped || status__is_kill(o->json) || foreign__is_adopted(o->json) ||
	    !o->spec.created_ns)
		return;
	if (!run_object__has_waited(&r->object, &r->blocked_since_ns, EXPIRY_MIN_S * NS_PER_S))
		return;
	left_ns = o->spec.created_ns + o->spec.e->duration_ns - run_object__realtime(o);
	if (left_ns > 0)
		return run_object__requeue_at(&r->object, run_object__now(o) + left_ns);
	message = xasprintf("its duration has passed before it could start: %s", why);
	refuse(r, AGENT_RUN_ON_REFUSE, message);
}

/* Select the pods of a pending run, as soon as all of its selectors match. */
static void select_pods(struct agent_run *r)
{
	_cleanup_(resolution__reset) struct resolution res = {0};
	_cleanup_free_ char *task_error = NULL;
	struct error err = {0};
	int rc;

	r->blocked =
		coordinate__stop_requested(r->object.json) || coordinate__paused(r->object.json);
	if (r->blocked) {
		if (!coordinate__stop_requested(r->object.json))
			refuse_if_expired(r, "it was paused");
		return;
	}
	if (!pods_for(r)) {
		replace_string(&r->waiting_for, r->runs->pods_error);
		return;
	}
	rc = resolve__pods(r->runs->pods, &r->object.spec, r->object.config->node, NULL, &res,
			   &err);
	r->blocked = rc == -ENOENT;
	replace_string(&r->waiting_for, r->blocked ? err.msg : NULL);
	if (r->blocked)
		refuse_if_expired(r, err.msg);
	if (rc == -EINVAL)
		refuse(r, AGENT_RUN_ON_REFUSE, err.msg);
	if (rc == -EPERM)
		refuse(r, AGENT_RUN_ON_FORBID, err.msg);
	if (rc)
		return;
	r->members_bytes = retain__bytes(res.members);
	if (refuse_if_too_large(r))
		return;
	update_placement(r, &res);
	if (!status_writer__may_select(r->status, r->placement.nodes) || !review_probes(r))
		return;
	rc = task_runner__check(workflow_runner__tasks(r->workflow), &task_error);
	if (rc == -EPERM)
		refuse(r, AGENT_RUN_ON_REFUSE, task_error);
	if (rc)
		return;
	status_writer__select(r->status, res.picked, res.left_out);
}

/* A tenant can add pods during a run. Returns false after failing a run that @members outgrow. */
static bool members_fit(struct agent_run *r, const json_t *members)
{
	const size_t before = r->members_bytes;
	struct error err = {0};

	if (r->local->child && reserve_memory(r, members, &err)) {
		err__prefix(&err, "ended");
		if (!has_failed(r))
			fail_locally(r, "OverQuota", err.msg);
		return false;
	}
	r->members_bytes = retain__bytes(members);
	if (!before || r->members_bytes <= before ||
	    !retain__is_exhausted(memory_usage(r->runs, r->object.ns)))
		return true;
	r->members_bytes = before;
	if (!has_failed(r))
		fail_locally(
			r, "OverQuota",
			"ended: the agent has no memory left for the pods that the objects of this namespace select");
	return false;
}

/* A tenant can change its pods all the time, so following them waits while its namespace pauses. */
static bool postpone_refresh(struct agent_run *r)
{
	const int64_t now = run_object__now(&r->object);
	const int64_t at = fair_queue__ready_at(&r->runs->queue, r->object.ns, now, false);

	if (at == now || !r->placement.pods_version)
		return false;
	r->placement.stale_since_ns = r->placement.stale_since_ns ?: now;
	run_object__requeue_at(&r->object, at);
	return true;
}

/*
 * Follow changes of the pod cache during the run. After an error, the members stay as they are, but
 * their logs are no longer recorded, since a withdrawn permission for logs would not reach the run.
 */
static void refresh_members(struct agent_run *r)
{
	const json_t *picked = kube__status(r->object.json, "picked");
	_cleanup_(resolution__reset) struct resolution res = {0};
	json_auto_t *none = json_object();
	struct error err = {0};
	int rc;

	if (!pods_for(r))
		return;
	if (json_equal(picked ?: none, r->placement.picked ?: none) &&
	    (r->placement.pods_version == r->runs->pods_version || postpone_refresh(r)))
		return;
	r->placement.stale_since_ns = 0;
	/* If the status has no `picked`, nothing was picked at the start, and nothing is now. */
	rc = resolve__pods(r->runs->pods, &r->object.spec, r->object.config->node,
			   picked ? picked : none, &res, &err);
	r->placement.pods_version = r->runs->pods_version;
	if (rc == -EINVAL) {
		run_object__set_message(&r->object, err.msg);
		if (!r->local->segments)
			advance(r, AGENT_RUN_ON_FAIL);
	}
	if (rc == -EPERM && !has_failed(r))
		fail_locally(r, "NotAllowed", err.msg);
	if (rc < 0 || !members_fit(r, res.members))
		return supervisor__deny_logs(r->supervisor);
	update_placement(r, &res);
	if (!r->local->child)
		r->limits = quota__memory_limits(r->runs->pods, r->object.ns);
	json_object_set_new(res.members, "limits",
			    json_pack("{s:I,s:I,s:I}", "queue", (json_int_t)r->limits.queue, "heap",
				      (json_int_t)r->limits.heap, "run",
				      (json_int_t)r->limits.run));
	if (res.n_local || r->local->members || r->local->segments)
		supervisor__set_members(r->supervisor, json_incref(res.members));
}

/* --- the child -------------------------------------------------------------------------------- */

static void start_child(struct agent_run *r)
{
	struct error err = {0};
	int rc = runs__children(r->runs) < RUNS_CHILDREN_MAX
			 ? reserve_memory(r, r->local->members, &err)
			 : err__set(&err, -EAGAIN,
				    "%d runs are active on this node, which is the limit",
				    RUNS_CHILDREN_MAX);

	if (rc == -EDQUOT) {
		fail_locally(r, "OverQuota", err.msg);
		advance(r, AGENT_RUN_ON_FINISH);
		return;
	}
	if (rc) {
		if (!r->object.message || strcmp(r->object.message, err.msg) != 0)
			run_object__set_message(&r->object, err.msg);
		run_object__requeue_at(&r->object, run_object__now(&r->object) + NS_PER_S);
		return;
	}
	/* A new child would replace the list of pods to delete. */
	if (pod_deleter__is_pending(r->deleter, r->local->live))
		return;
	if (!secret_cache__sync(r->secrets) || !may_prepare(r))
		return;
	rc = supervisor__start(r->supervisor, secret_cache__values(r->secrets), &err);
	if (rc) {
		fail_locally(r, rc == -EUSERS ? "TooManyRestarts" : "NotStarted", err.msg);
		advance(r, AGENT_RUN_ON_FINISH);
		return;
	}
	advance(r, AGENT_RUN_ON_CHILD_START);
	run_object__set_message(&r->object, NULL);
	pod_deleter__rewind(r->deleter);
}

static void reap_child(struct agent_run *r)
{
	const struct child_exit outcome = supervisor__reap(r->supervisor);

	advance(r, AGENT_RUN_ON_CHILD_EXIT);
	if (outcome.failure)
		fail_locally(r, outcome.failure, outcome.message);
	/*
	 * A child that was terminated for a pause is replaced when the pause is over, which it may
	 * be by now. reconcile_local() handles the end of the run and an abort by a guard.
	 */
	if (!outcome.interrupted || has_failed(r) || coordinate__stop_requested(r->object.json))
		advance(r, AGENT_RUN_ON_FINISH);
	wake_next_waiter(r);
	record_upload__restart(r->upload);
	r->object.dirty = true;
}

/* The phases RUNNING, STOPPING and FAILING. */
static void reconcile_child(struct agent_run *r)
{
	const int64_t deadline = r->object.end_ns + r->object.settle_ns + OVERRUN_MAX_S * NS_PER_S;
	const bool was_ready = r->local->live;

	refresh_members(r);
	supervisor__update_members(r->supervisor);
	supervisor__poll(r->supervisor);
	if (!was_ready && r->local->live)
		wake_next_waiter(r);
	enforce_usage_quota(r, QUOTA_MEMORY, "memory", "memory");
	enforce_usage_quota(r, QUOTA_DISK, "records", "disk");
	if (coordinate__stop_requested(r->object.json) || coordinate__paused(r->object.json) ||
	    status__is_over(r->object.json) ||
	    (r->object.end_ns && run_object__realtime(&r->object) > deadline))
		advance(r, AGENT_RUN_ON_CHILD_STOP);
	if (r->phase != AGENT_RUN_RUNNING)
		supervisor__terminate(r->supervisor);
	else if (r->object.end_ns)
		run_object__requeue_at(&r->object,
				       run_object__to_monotonic(&r->object, deadline) + NS_PER_MS);
}

/* An abort by a guard or a crash loop stops the run on all nodes, even after an agent restart. */
static void propagate_stop(struct agent_run *r)
{
	const char *aborted = supervisor__abort_message(r->supervisor);

	if (aborted) {
		advance(r, AGENT_RUN_ON_FINISH);
		if (!r->object.message)
			run_object__set_message(&r->object, aborted);
		status_writer__stop(r->status, "Aborted", r->object.message);
	}
	if (r->local->crash_loop)
		status_writer__stop(r->status, r->object.reason, r->object.message);
}

/* The phases DONE and FAILED. */
static void reconcile_over(struct agent_run *r)
{
	if (r->phase == AGENT_RUN_DONE)
		supervisor__report_outage(r->supervisor);
	if (r->local->segments && !r->local->directory &&
	    record_upload__state(r->upload) == UPLOAD_NOT_STARTED) {
		record_upload__restore(r->upload, NULL);
		fail_locally(r, "RecordLost", "no record of this run is left on this node");
	}
	supervisor__unpin(r->supervisor);
}

/* The phases IDLE and BLOCKED. */
static void reconcile_idle(struct agent_run *r)
{
	if (r->phase == AGENT_RUN_BLOCKED || coordinate__paused(r->object.json))
		supervisor__unpin(r->supervisor);
	if (r->runs->shutting_down)
		return;
	refresh_members(r);
	if (r->object.end_ns)
		run_object__requeue_at(&r->object,
				       run_object__to_monotonic(&r->object, r->object.end_ns) +
					       NS_PER_MS);
	if (coordinate__paused(r->object.json))
		supervisor__clear_outage(r->supervisor);
	else if (supervisor__backoff_expired(r->supervisor) && r->phase == AGENT_RUN_IDLE &&
		 r->placement.n_local && r->local->members)
		start_child(r);
}

/* This node's part of a run whose pods have been selected. */
static void reconcile_local(struct agent_run *r)
{
	if (supervisor__has_exited(r->supervisor))
		reap_child(r);
	if (r->local->child) {
		reconcile_child(r);
		return;
	}
	if (!is_over(r) && !supervisor__stop_orphan(r->supervisor))
		return;
	/*
	 * This node's clock may be behind, so the run is also over if the status says that it is.
	 */
	if ((r->object.end_ns && run_object__realtime(&r->object) >= r->object.end_ns) ||
	    coordinate__stop_requested(r->object.json) || status__is_over(r->object.json))
		advance(r, AGENT_RUN_ON_FINISH);
	propagate_stop(r);
	if (is_over(r))
		reconcile_over(r);
	else
		reconcile_idle(r);
}

/* --- the status and the report ---------------------------------------------------------------- */

/* True if this node takes part in the run, or did. */
static bool participates(const struct agent_run *r)
{
	return agent_run_phase__is_selected(r->phase) &&
	       (r->local->segments || r->placement.n_local || has_failed(r) || own_status(r));
}

static enum node_phase node_phase_of(const struct agent_run *r)
{
	const int64_t now = run_object__realtime(&r->object);
	const bool started = r->object.start_at_ns && now >= r->object.start_at_ns;
	const enum upload_state upload = record_upload__state(r->upload);

	if (r->local->child) {
		/*
		 * Report the start together with the first hits, which the child reports a little
		 * later.
		 */
		if (supervisor__is_armed(r->supervisor) &&
		    (!started || now < r->object.start_at_ns + START_REPORT_MS * NS_PER_MS))
			return NODE_ARMED;
		return started ? NODE_RUNNING : NODE_WAITING;
	}
	/*
	 * The collector does not wait for a node that is Done or Failed, so everything that the
	 * result depends on comes first.
	 */
	if (is_over(r) && r->local->segments &&
	    (upload == UPLOAD_NOT_STARTED || upload == UPLOAD_SENDING ||
	     pod_deleter__is_pending(r->deleter, r->local->live)))
		return NODE_RUNNING;
	if (is_over(r) && status_writer__is_stopping(r->status))
		return NODE_RUNNING;
	if (has_failed(r))
		return r->local->segments ? NODE_FAILED : NODE_REFUSED;
	if (is_over(r))
		return NODE_DONE;
	if (coordinate__paused(r->object.json))
		return NODE_PAUSED;
	return r->runs->shutting_down && r->local->segments ? NODE_INTERRUPTED : NODE_WAITING;
}

static bool has_undeleted_pods(const struct agent_run *r)
{
	return pod_deleter__is_pending(r->deleter, r->local->live) ||
	       pod_deleter__failure(r->deleter);
}

/* Returns true if this node's status is up to date. */
static bool sync_node_status(struct agent_run *r)
{
	const struct record_size record = record_upload__size(r->upload);
	struct node_status_input f = {
		.phase = node_phase_of(r),
		.agent = r->object.config->agent,
		.uid = r->object.uid,
		.reason = r->object.reason,
		.message = r->object.message,
		.segments = r->local->segments,
		.start_at_ns = r->object.start_at_ns,
		.now_ns = run_object__realtime(&r->object),
		.members = r->local->members,
		.live = r->local->live,
		.ended = is_over(r),
		.report = r->local->report,
		.undeleted = has_undeleted_pods(r),
		.kill = r->kill,
		.clock_known = r->local->clock_known,
		.clock_lo_ns = r->local->clock_lo_ns,
		.clock_hi_ns = r->local->clock_hi_ns,
		.chunks = record.chunks,
		.bytes = record.bytes,
	};
	int64_t first_at_ns = 0;

	if (!participates(r))
		return true;
	/* Most children are ready within a second, and then one patch is enough. */
	if (r->local->child && !r->object.start_at_ns && f.phase == NODE_WAITING)
		first_at_ns = r->local->started_ns + NS_PER_S;
	return status_writer__sync_node(r->status, &f, first_at_ns, r->runs->shutting_down);
}

/* Times are corrected for a clock that is ahead; otherwise active nodes would time out. */
static struct object_status_input object_status_input_of(const struct agent_run *r)
{
	int64_t ahead_ns = run_object__clock_ahead(&r->object);

	return (struct object_status_input){
		.refused = r->refusal,
		.pending = r->waiting_for,
		.chaosmesh = r->object.kind != &run_kinds[RUN_EXPERIMENT],
		.stop = r->object.stop_seen_ns != 0,
		.aborted = r->aborted,
		.paused = coordinate__paused(r->object.json),
		.stop_seen_ns = r->object.stop_seen_ns ? r->object.stop_seen_ns - ahead_ns : 0,
		.selected = coordinate__is_selected(r->object.json),
		.nodes = r->placement.nodes,
		.nodes_since_ns = r->placement.changed_ns - ahead_ns,
		.start_at_ns = r->object.start_at_ns,
		.end_ns = r->object.end_ns,
		.settle_ns = r->object.settle_ns,
		.now_ns = run_object__realtime(&r->object) - ahead_ns,
	};
}

/* Returns true if the phase and conditions of the object are up to date. */
static bool sync_object_status(struct agent_run *r)
{
	struct object_status_input f = object_status_input_of(r);
	const int64_t t = f.now_ns - r->object.start_at_ns;
	char step[200];

	if (r->object.kind == &run_kinds[RUN_WORKFLOW] && r->object.spec.e &&
	    r->object.start_at_ns && t >= 0) {
		int64_t next = workflow_runner__current_step(r->workflow, t, step, sizeof(step));

		f.step = *step ? step : NULL;
		if (next != INT64_MAX)
			run_object__requeue_at(&r->object,
					       run_object__now(&r->object) + next - t + NS_PER_MS);
	}
	return status_writer__sync_object(r->status, &f, r->runs->shutting_down);
}

/* True if this node's part is over and has left a record. */
static bool has_record(const struct agent_run *r)
{
	return is_over(r) && r->local->directory && r->local->segments;
}

static void open_collector(struct agent_run *r)
{
	_cleanup_free_ char *dir = work_dir__path(r->local->directory, ".report");
	struct collect_config c = {
		.node = r->object.config->node,
		.dir = dir,
		.kind = r->object.kind,
		.ops = r->object.config->ops->api,
		.arg = r->object.config->arg,
	};

	r->collector = collector__new(&c, r->object.json, resolve__nodes(r->local->members));
}

/* A report may take all the memory of its namespace, so each has one at a time on a node. */
static uint64_t memory_for_report(const struct agent_run *r)
{
	for (const struct agent_run *x = r->runs->first; x; x = x->next)
		if (x != r && collector__fd(x->collector) >= 0 &&
		    !strcmp(x->object.ns, r->object.ns))
			return 0;
	return quota__memory_limits(r->runs->pods, r->object.ns).run;
}

static void sync_collector(struct agent_run *r)
{
	/* If our clock is ahead, the last events of other nodes would come after the end. */
	int64_t end = r->object.end_ns ? r->object.end_ns + r->object.settle_ns +
						 run_object__clock_ahead(&r->object)
				       : 0,
		at = r->object.stop_seen_ns && (!end || r->object.stop_seen_ns < end)
			     ? r->object.stop_seen_ns
			     : end;

	/* A restarted agent does not know the end of a finished run; any past time will do. */
	if (!at && status__is_over(r->object.json))
		at = r->object.start_at_ns;
	if (!r->collector) {
		if (!has_record(r) || kube__status(r->object.json, "verdict"))
			return;
		open_collector(r);
	}
	collector__put(r->collector, r->object.json);
	collector__set_end(r->collector, at ? at : INT64_MAX);
	collector__set_memory(r->collector, memory_for_report(r));
	run_object__requeue_at(&r->object, collector__step(r->collector));
	if (collector__done(r->collector))
		collector__free(TAKE_PTR(r->collector));
}

/* --- reconciling one run ---------------------------------------------------------------------- */

/* True if this node has reported everything about a run that is over, or never took part. */
static bool is_fully_reported(const struct agent_run *r)
{
	const json_t *own =
		json_object_get(kube__status(r->object.json, "nodes"), r->object.config->node);
	const char *phase = json__text(own, "phase", "");

	if (r->local->child || !status__is_over(r->object.json))
		return false;
	if (r->local->segments || r->local->directory || own)
		return is_over(r) && !status_writer__is_writing_node(r->status) &&
		       (!strcmp(phase, "Done") || !strcmp(phase, "Failed"));
	return true;
}

/* The collector is the last to need the members. */
static void drop_members(struct agent_run *r)
{
	if (!is_fully_reported(r) || r->collector || !kube__status(r->object.json, "verdict"))
		return;
	supervisor__drop_members(r->supervisor);
	r->members_bytes = 0;
}

/*
 * Only the node that sends the StatusChecks evaluates them, so the others must notice its loss. A
 * check that is not sent would pass on its earlier results, or hold up the next step.
 */
static void abort_without_checks(struct agent_run *r)
{
	const char *node = r->placement.check_node, *phase;
	const int64_t response_due_ns = r->placement.changed_ns + STATUS_RESPONSE_NS;
	const json_t *status;
	bool silent;

	if (!node || is_over(r) || status__is_over(r->object.json) ||
	    json_is_array(json_object_get(r->placement.replacements, RESOLVE_SENDER)) ||
	    !workflow_runner__has_checks_left(r->workflow))
		return;
	status = json_object_get(kube__status(r->object.json, "nodes"), node);
	phase = json__text(status, "phase", "");
	/* A node that gets the sender after the start is never marked as missing. */
	silent = !status && r->object.start_at_ns &&
		 run_object__realtime(&r->object) > response_due_ns;
	if (!*node)
		status_writer__stop(
			r->status, "Aborted",
			"the pod that sends the StatusChecks is gone or has been selected by a fault, and no other can replace it");
	else if (!strcmp(phase, "Failed"))
		status_writer__stop(
			r->status, "Aborted",
			"the run has failed on the node that sends the StatusChecks; see status.nodes");
	else if (silent || status__is_missing(status) || !strcmp(phase, "Refused"))
		status_writer__stop(
			r->status, "Aborted",
			"the node that sends the StatusChecks takes no part in the run");
}

/* No guard fires if the run ends together with the check, or is paused during it. */
static void abort_after_missed_check(struct agent_run *r)
{
	const char *step;
	char message[200];

	/* At the end, the child completes its record first, so that the verdict shows the failure. */
	if (r->local->child && r->object.end_ns &&
	    run_object__realtime(&r->object) >= r->object.end_ns)
		return;
	if (!participates(r) || !r->object.start_at_ns || r->object.stop_seen_ns ||
	    status__is_over(r->object.json) || supervisor__abort_message(r->supervisor))
		return;
	step = workflow_runner__missed_check(r->workflow);
	if (!step)
		return;
	snprintf(message, sizeof(message), "the check %.100s has not succeeded", step);
	status_writer__stop(r->status, "Aborted", message);
}

/* Returns whether a pod on this node has a container that a kill names, if it names any. */
static bool has_pod_to_kill(const struct agent_run *r)
{
	const struct experiment *e = r->object.spec.e;
	const json_t *endpoint, *pod;
	size_t i, k;

	if (!e->faults[0].process.container)
		return r->placement.n_local;
	json_array_foreach(json_object_get(r->local->members, "endpoints"), i, endpoint)
		json_array_foreach(json_object_get(endpoint, "pods"), k, pod)
			for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++)
				if (json_object_get(json_object_get(pod, "containers"),
						    f->process.container))
					return true;
	return false;
}

/* The child only lists the pods to delete, so its record does not show whether that has worked. */
static void reconcile_kills(struct agent_run *r)
{
	const struct experiment *e = r->object.spec.e;

	pod_deleter__sync(r->deleter, r->local->live, r->local->members, is_over(r));
	if (pod_deleter__failure(r->deleter) && !has_failed(r))
		fail_locally(r, "NotDeleted", pod_deleter__failure(r->deleter));
	if (r->object.kind != &run_kinds[RUN_PODCHAOS] || !e->n_faults ||
	    !fault__is_kill(&e->faults[0]))
		return;
	if (status__has_hit_processes(r->local->live) && !has_undeleted_pods(r))
		r->kill = NODE_KILL_DONE;
	/* A pod that appears after the start is a replacement, which is not killed. */
	else if (!r->kill && has_pod_to_kill(r) &&
		 (!r->object.start_at_ns ||
		  run_object__realtime(&r->object) < r->object.start_at_ns))
		r->kill = NODE_KILL_DUE;
}

/* A Task that times out skips all its branches, and the Workflow would pass without them. */
static void fail_without_task(struct agent_run *r)
{
	_cleanup_free_ char *message = NULL;
	bool started;

	if (!participates(r) || is_over(r) || has_failed(r) || r->object.stop_seen_ns)
		return;
	message = workflow_runner__missed_task(r->workflow, pods_for(r), &started);
	if (message)
		fail_locally(r, started ? "TaskTimedOut" : "TaskNotStarted", message);
}

/* The faults stay active while an agent is replaced, but its checks are not sent. */
static void abort_after_unguarded_time(struct agent_run *r)
{
	const int64_t since_ns = supervisor__outage_since(r->supervisor);

	/* The outage may be over before it is known which node sends the checks. */
	r->was_unguarded |= since_ns && r->object.start_at_ns && r->object.spec.e->n_guards &&
			    !coordinate__paused(r->object.json) &&
			    workflow_runner__had_check_since(r->workflow, since_ns);
	if (r->was_unguarded && !strcmp(r->placement.check_node ?: "", r->object.config->node) &&
	    !r->object.stop_seen_ns && !status__is_over(r->object.json))
		status_writer__stop(r->status, "Aborted",
				    "a StatusCheck was not sent while the agent was restarted");
}

static void abort_after_task_failure(struct agent_run *r)
{
	const char *failure = task_runner__failure(workflow_runner__tasks(r->workflow));

	if (failure && !r->object.stop_seen_ns && !status__is_over(r->object.json))
		status_writer__stop(r->status, "Aborted", failure);
}

static void report_lost_annotations(struct agent_run *r)
{
	if (r->annotations_reported || is_over(r) ||
	    !coordinate__has_lost_annotations(r->object.json))
		return;
	r->annotations_reported = true;
	run_object__event(
		&r->object, true, "AnnotationsNotRead",
		"the run is stopped, because it has too many annotations to see a request to stop or pause");
}

static void report_ignored_pause(struct agent_run *r)
{
	const bool ignored = coordinate__pause_requested(r->object.json) &&
			     !coordinate__can_pause(r->object.json) &&
			     !coordinate__stop_requested(r->object.json);

	if (ignored && !r->pause_reported && participates(r) && !is_over(r))
		run_object__event(
			&r->object, true, "NotPaused",
			"a Workflow cannot be paused, and its faults go on; to end it, annotate it with workflow.chaos-mesh.org/abort=true");
	r->pause_reported = ignored;
}

/*
 * This comes before all else that a run does, and depends on none of it. A node that has had no
 * part has nothing to end, and may not have seen the grant yet.
 */
static void enforce_permissions(struct agent_run *r)
{
	struct error err = {0};

	if (!r->runs->pods || !r->local->segments || has_stopped_acting(r) ||
	    !resolve__is_withdrawn(r->runs->pods, &r->object.spec, &err))
		return;
	pod_deleter__abort(r->deleter, r->local->live, err.msg);
	if (!has_failed(r))
		fail_locally(r, "NotAllowed", err.msg);
}

static void reconcile_selected(struct agent_run *r)
{
	enforce_permissions(r);
	report_lost_annotations(r);
	report_ignored_pause(r);
	fail_without_task(r);
	abort_after_unguarded_time(r);
	reconcile_local(r);
	abort_without_checks(r);
	abort_after_missed_check(r);
	abort_after_task_failure(r);
	reconcile_kills(r);
	if (!is_over(r))
		workflow_runner__sync(r->workflow, r->local->report, pods_for(r),
				      r->placement.nodes);
	if (!is_over(r) && json_equal(kube__status(r->object.json, "picked"), r->placement.picked))
		workflow_runner__replace_pods(r->workflow, r->placement.replacements);
	/* Only a node whose child is ready can decide. */
	if (r->local->child && r->local->live)
		status_writer__claim_decider(r->status);
	status_writer__schedule_start(r->status, r->placement.nodes);
	if (has_record(r))
		record_upload__sync(r->upload, r->local->directory);
	sync_node_status(r);
}

static void on_released(struct api_call *c, const struct kube_response *resp)
{
	struct agent_run *r = c->owner;

	run_object__handle_response(&r->object, c, resp);
	r->release_since_ns = 0;
	r->release_invalid = resp->status == 422;
}

/* Without Chaos Mesh, nothing else removes its finalizer, and a deletion would never end. */
static void release_finalizer(struct agent_run *r)
{
	json_auto_t *patch =
		foreign__release_patch(r->object.json, r->object.kind->kind, r->release_invalid);

	if (patch &&
	    run_object__has_waited(&r->object, &r->release_since_ns, RELEASE_AFTER_S * NS_PER_S) &&
	    api_call__is_idle(&r->release))
		api_call__send(&r->release, "PATCH", json_incref(patch), on_released, "%s",
			       r->object.path);
}

/*
 * Returns true if the object must not start. Its status is not written either, because that is the
 * record of another controller, which may still be running.
 */
static bool must_ignore(struct agent_run *r)
{
	const struct runs_config *c = &r->runs->c;
	const int64_t installed_ns = c->ops->installed_at(c->arg);
	const char *reason;

	if (installed_ns < 0 && !status__is_over(r->object.json)) {
		run_object__requeue_at(&r->object, run_object__now(&r->object) + NS_PER_S / 5);
		return true;
	}
	reason = foreign__reason(r->object.json, installed_ns);
	if (reason && !r->foreign)
		run_object__event(&r->object, true, "Ignored", reason);
	r->foreign = reason != NULL;
	if (r->foreign) {
		unload_spec(r);
		drop_spec(r);
	}
	return r->foreign;
}

static bool is_refused(const json_t *obj)
{
	return !strcmp(json__text(json_object_get(obj, "status"), "phase", ""), "Refused") &&
	       !coordinate__is_selected(obj) && observed_generation(obj) == generation_of(obj);
}

/*
 * A refusal in the status is final until the spec changes. Otherwise a forgotten object would start
 * when an administrator allows more for some other purpose.
 */
static void keep_refusal(struct agent_run *r)
{
	const json_t *status = json_object_get(r->object.json, "status");

	if (!is_refused(r->object.json))
		return;
	retry(r);
	r->generation = generation_of(r->object.json);
	refuse(r, AGENT_RUN_ON_REFUSE, json__text(status, "message", "refused"));
	drop_spec(r);
}

static void reconcile(struct agent_run *r)
{
	r->object.dirty = false;
	r->object.due_ns = INT64_MAX;
	release_finalizer(r);
	if (is_unselected(r) && must_ignore(r)) {
		run_object__requeue_retries(&r->object);
		return;
	}
	keep_refusal(r);
	enter_selected(r);
	apply_run_quota(r);
	/* There may be thousands of queued or finished runs, so their specs are freed. */
	if (r->phase == AGENT_RUN_QUEUED || is_fully_reported(r))
		unload_spec(r);
	else
		load_spec(r);
	if (is_fully_reported(r))
		drop_spec(r);
	update_times(r);

	if (r->object.spec.e && coordinate__is_selected(r->object.json))
		reconcile_selected(r);
	else if (r->object.spec.e)
		select_pods(r);
	sync_object_status(r);
	task_runner__clean_up(workflow_runner__tasks(r->workflow));
	sync_collector(r);
	drop_members(r);
	run_object__requeue_retries(&r->object);
}

/* Remove the faults of a deleted object, and then its directory. Returns true when that is done. */
static bool finalize(struct agent_run *r)
{
	r->object.dirty = false;
	r->object.due_ns = INT64_MAX;
	if (!supervisor__stop(r->supervisor) || !supervisor__stop_orphan(r->supervisor))
		return false;
	supervisor__unpin(r->supervisor);
	/* Both of these may have a process that writes to the directory. */
	record_upload__cancel(r->upload);
	collector__free(TAKE_PTR(r->collector));
	if (r->local->directory)
		run_dir__remove(r->local->directory);
	return true;
}

/* --- the list of runs ------------------------------------------------------------------------- */

static struct agent_run *add_run(struct runs *runs, enum run_kind kind, const json_t *obj)
{
	struct agent_run *r;

	/* The UID is also the name of the directory. */
	if (!record__name_ok(kube__meta(obj, "uid")) || !kube__meta(obj, "namespace") ||
	    !kube__meta(obj, "name"))
		return NULL;
	r = xcalloc(1, sizeof(*r));
	*r = (struct agent_run){
		.runs = runs, .next = runs->first, .phase = AGENT_RUN_PENDING, .generation = -1};
	run_object__init(&r->object, &runs->c, &run_kinds[kind], obj);
	run_object__init_call(&r->object, &r->release, r, "the finalizer");
	run_object__init_call(&r->object, &r->review, r, "the permissions for probes");
	r->supervisor = supervisor__new(&r->object);
	r->local = supervisor__state(r->supervisor);
	r->status = status_writer__new(&r->object);
	r->secrets = secret_cache__new(&r->object);
	r->workflow = workflow_runner__new(&r->object);
	r->deleter = pod_deleter__new(&r->object);
	r->upload = record_upload__new(&r->object);
	runs->first = r;
	return r;
}

static void agent_run__free(struct agent_run *r)
{
	api_call__cancel(&r->release);
	api_call__cancel(&r->review);
	collector__free(r->collector);
	record_upload__free(r->upload);
	pod_deleter__free(r->deleter);
	workflow_runner__free(r->workflow);
	secret_cache__free(r->secrets);
	status_writer__free(r->status);
	supervisor__free(r->supervisor);
	run_object__reset(&r->object);
	json_decref(r->placement.nodes);
	json_decref(r->placement.picked);
	json_decref(r->placement.replacements);
	free(r->placement.check_node);
	free(r->refusal);
	free(r->waiting_for);
	free(r);
}

struct runs *runs__new(const struct runs_config *c)
{
	struct runs *r = xcalloc(1, sizeof(*r));

	r->c = *c;
	return r;
}

void runs__free(struct runs *r)
{
	if (!r)
		return;
	while (r->first) {
		struct agent_run *x = r->first;

		r->first = x->next;
		agent_run__free(x);
	}
	fair_queue__reset(&r->queue);
	free(r->pods_error);
	free(r);
}

static struct agent_run *find_run(const struct runs *r, const char *uid)
{
	for (struct agent_run *x = r->first; x; x = x->next)
		if (!strcmp(x->object.uid, uid))
			return x;
	return NULL;
}

/* True if the namespace of the new object @obj has too many. An active run is always accepted. */
static bool overflows(struct runs *runs, enum run_kind kind, const json_t *obj)
{
	const int64_t now = runs->c.ops->api->now(runs->c.arg);
	const char *ns = kube__meta(obj, "namespace") ?: "";
	json_auto_t *copy = NULL;
	size_t n = 0;

	for (const struct agent_run *x = runs->first; x; x = x->next)
		n += !strcmp(x->object.ns, ns);
	if ((n < RETAIN_RUNS_MAX && !retain__is_exhausted(memory_usage(runs, ns))) ||
	    (coordinate__is_selected(obj) && !status__is_over(obj)))
		return false;
	if (runs->overflow_reported_ns &&
	    now < runs->overflow_reported_ns + OVERFLOW_EVERY_S * NS_PER_S)
		return true;
	runs->overflow_reported_ns = now;
	copy = retain__copy(obj, &run_kinds[kind]);
	runs->c.ops->event(
		runs->c.arg, copy, true, "Ignored",
		n < RETAIN_RUNS_MAX
			? RETAIN_EXHAUSTED
			: "this namespace has more than 2000 objects; delete some, and create this one again");
	return true;
}

/*
 * Decide at once whether the spec of a new version is kept, because a whole list may arrive before
 * the next step. That of a run which has started was counted before, unless it has changed since.
 */
static void limit_spec(struct agent_run *r)
{
	const json_t *obj = r->object.json;
	const bool selected = coordinate__is_selected(obj);

	if (status__is_over(obj)) {
		enter_selected(r);
		drop_members(r);
		r->members_bytes = retain__bytes(r->local->members);
	}
	count_json(r);
	if (is_refused(obj) || is_fully_reported(r) ||
	    (selected && observed_generation(obj) &&
	     observed_generation(obj) != generation_of(obj))) {
		r->over_limit = NULL;
		drop_spec(r);
		return;
	}
	/* A version that the watch has delivered late was not cached. */
	if (r->over_limit && !json_object_get(obj, "spec"))
		return;
	r->over_limit = selected ? NULL : retain__metadata_refusal(obj) ?: retain__refusal(memory_usage(r->runs, r->object.ns));
	if (r->over_limit)
		drop_spec(r);
}

void runs__put(struct runs *runs, enum run_kind kind, const json_t *obj)
{
	const char *uid = kube__meta(obj, "uid");
	struct agent_run *r = uid ? find_run(runs, uid) : NULL;
	json_auto_t *before = NULL, *after = NULL;

	if (!r && !overflows(runs, kind, obj))
		r = add_run(runs, kind, obj);
	if (!r)
		return;
	before = retain__run_annotations(r->object.json);
	run_object__update(&r->object, obj);
	after = retain__run_annotations(r->object.json);
	/* They are part of the spec, but do not change its generation. */
	if (!json_equal(before, after) && !r->local->segments && !r->refusal)
		r->generation = -1;
	limit_spec(r);
}

void runs__remove(struct runs *runs, const json_t *obj)
{
	const char *uid = kube__meta(obj, "uid");
	struct agent_run *r = uid ? find_run(runs, uid) : NULL;

	if (!r)
		return;
	advance(r, AGENT_RUN_ON_DELETE);
	r->object.dirty = true;
}

/* Remove the pinned faults of runs that no longer have a directory. */
static void unpin_orphans(const struct runs_config *c)
{
	_cleanup_closedir_ DIR *d = c->pins ? opendir(c->pins) : NULL;

	for (const struct dirent *e; d && (e = readdir(d));) {
		_cleanup_free_ char *directory = work_dir__path(c->dir, e->d_name);
		struct stat st;

		if (e->d_name[0] != '.' && stat(directory, &st) < 0)
			launcher__unpin(c->launcher, e->d_name);
	}
}

void runs__synced(struct runs *runs, enum run_kind kind)
{
	_cleanup_closedir_ DIR *d = opendir(runs->c.dir);

	for (const struct dirent *e; d && (e = readdir(d));) {
		_cleanup_free_ char *path = NULL;
		json_auto_t *obj = NULL;

		/* Ignore names that are not UIDs of Kubernetes. */
		if (strlen(e->d_name) != 36 || !record__name_ok(e->d_name) ||
		    find_run(runs, e->d_name))
			continue;
		path = work_dir__path(runs->c.dir, e->d_name);
		obj = work_dir__read_json(path, "object.json");
		if (run_kind__of(obj) != &run_kinds[kind])
			continue;
		log_info("%s: its object is gone", path);
		launcher__signal_orphan(runs->c.launcher, e->d_name, true);
		run_dir__remove(path);
	}
	unpin_orphans(&runs->c);
}

void runs__grants_changed(struct runs *runs)
{
	for (struct agent_run *r = runs->first; r; r = r->next) {
		r->object.dirty |= r->object.spec.e || r->phase == AGENT_RUN_FORBIDDEN;
		if (r->phase == AGENT_RUN_FORBIDDEN)
			retry(r);
	}
}

void runs__set_pods(struct runs *runs, const struct pods *p)
{
	runs->pods = p;
	runs->pods_version++;
	for (struct agent_run *r = runs->first; r; r = r->next)
		r->object.dirty |= r->object.spec.e != NULL;
}

void runs__set_pods_scope(struct runs *runs, const struct watch_scope *scope)
{
	runs->pods_scope = *scope;
}

void runs__set_pods_error(struct runs *runs, const char *message)
{
	if (!replace_string(&runs->pods_error, message))
		return;
	for (struct agent_run *r = runs->first; r; r = r->next)
		r->object.dirty |= r->object.spec.e != NULL;
}

struct watch_scope runs__watch_scope(const struct runs *runs)
{
	struct watch_scope w = {0};

	for (const struct agent_run *r = runs->first; r; r = r->next)
		add_run_to_scope(r, &w);
	return w;
}

/*
 * Faults that are active must end on time, whatever else their namespace has created. A refusal must
 * reach the status, so that no agent parses the spec again.
 */
static bool is_urgent(const struct agent_run *r)
{
	return r->phase == AGENT_RUN_DELETED || coordinate__is_selected(r->object.json) ||
	       (r->refusal && r->generation == generation_of(r->object.json));
}

static void remove_run(struct runs *runs, struct agent_run *r)
{
	struct agent_run **at = &runs->first;

	while (*at != r)
		at = &(*at)->next;
	*at = r->next;
	agent_run__free(r);
}

int64_t runs__step(struct runs *runs)
{
	const struct runs_config *c = &runs->c;
	int64_t now = c->ops->api->now(c->arg), next = INT64_MAX;
	struct agent_run *r;

	fair_queue__begin(&runs->queue, now);
	for (r = runs->first; r; r = r->next) {
		if (!r->due_since_ns && (r->object.dirty || r->object.due_ns <= now ||
					 record_upload__fd(r->upload) >= 0 || r->collector ||
					 supervisor__has_exited(r->supervisor)))
			r->due_since_ns = now;
		if (r->due_since_ns)
			fair_queue__add(&runs->queue, r, r->object.ns,
					r->placement.stale_since_ns ?: r->due_since_ns,
					is_urgent(r));
	}
	while ((r = fair_queue__next(&runs->queue, c->ops->api->now(c->arg)))) {
		r->due_since_ns = 0;
		if (r->phase != AGENT_RUN_DELETED)
			reconcile(r);
		else if (finalize(r))
			remove_run(runs, r);
	}
	for (r = runs->first; r; r = r->next) {
		/* Continue at once if something has changed during this step. */
		int64_t at = r->due_since_ns || r->object.dirty ? now : r->object.due_ns;

		if (at < next)
			at = fair_queue__ready_at(&runs->queue, r->object.ns, at, is_urgent(r));
		if (at < next)
			next = at;
	}
	return next;
}

size_t runs__fds(const struct runs *runs, struct pollfd *fds)
{
	size_t n = 0;

	for (const struct agent_run *r = runs->first; r && n < RUNS_FDS_MAX - 1; r = r->next) {
		/* The upload starts after the child has exited, so at most two of these exist. */
		int own[] = {r->local->child ? child__fd(r->local->child) : -1,
			     record_upload__fd(r->upload), collector__fd(r->collector)};

		for (size_t i = 0; i < ARRAY_SIZE(own); i++)
			if (own[i] >= 0)
				fds[n++] = (struct pollfd){.fd = own[i], .events = POLLIN};
	}
	return n;
}

bool runs__shut_down(struct runs *runs, bool keep_pinned, bool force)
{
	bool all_exited = true;

	runs->shutting_down = true;
	for (struct agent_run *r = runs->first; r; r = r->next) {
		if (keep_pinned || force)
			supervisor__kill(r->supervisor);
		if (supervisor__stop(r->supervisor)) {
			advance(r, AGENT_RUN_ON_CHILD_EXIT);
			if (!keep_pinned)
				supervisor__unpin(r->supervisor);
		} else {
			advance(r, AGENT_RUN_ON_CHILD_STOP);
			all_exited = false;
		}
		/* Do not wait for these processes: the next agent repeats their work. */
		record_upload__cancel(r->upload);
		collector__free(TAKE_PTR(r->collector));
	}
	return all_exited;
}

bool runs__report_shutdown(struct runs *runs)
{
	bool reported = true;

	for (struct agent_run *r = runs->first; r; r = r->next) {
		if (is_over(r) || !r->local->segments || !is_active(r))
			continue;
		if (r->object.message == NULL)
			run_object__set_message(
				&r->object,
				"the agent of this node has exited; no fault is active there until a new agent continues the run");
		r->object.reason = "AgentEnded";
		reported &= sync_node_status(r) && sync_object_status(r);
	}
	return reported;
}

size_t runs__children(const struct runs *runs)
{
	size_t n = 0;

	for (const struct agent_run *r = runs->first; r; r = r->next)
		n += r->local->child != NULL;
	return n;
}

const struct cluster_object *runs__find_child(const struct runs *runs, pid_t pid,
					      const json_t **ret_members)
{
	for (const struct agent_run *r = runs->first; r; r = r->next)
		if (r->local->child && child__pid(r->local->child) == pid && r->object.spec.e) {
			*ret_members = r->local->members;
			return &r->object.spec;
		}
	return NULL;
}

void runs__each(const struct runs *runs, runs_each_fn *fn, void *arg)
{
	for (const struct agent_run *r = runs->first; r; r = r->next)
		if (r->phase != AGENT_RUN_DELETED && !r->foreign)
			fn(arg, r->object.json, r->local->live);
}
