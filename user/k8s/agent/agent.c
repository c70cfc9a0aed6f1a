// SPDX-License-Identifier: GPL-2.0-only
/* agent.c: the agent's event loop, its watches, and its metrics and health endpoints. */
#include "k8s/agent/agent.h"

#include "inject/datapath/dataplane.h"
#include "k8s/agent/events.h"
#include "k8s/agent/run/probe_server.h"
#include "k8s/agent/run/runs.h"
#include "k8s/agent/schedule/schedule.h"
#include "k8s/agent/server/http.h"
#include "k8s/agent/server/metrics.h"
#include "k8s/agent/server/metrics_auth.h"
#include "k8s/client/json.h"
#include "k8s/pods/access.h"
#include "k8s/pods/pods.h"
#include "k8s/resource/timestamp.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/os/job.h"
#include "lib/os/sandbox.h"

#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

enum {
	IDLE_S = 10,
	PODS_BATCH_MS = 50, /* changes of pods are batched for this long */
	METRICS_EVERY_MS = 1000,
	REPORT_TIMEOUT_S = 4, /* for writing the final status */
	/* The children have this long to exit, within the pod's grace period of 30 s. */
	SHUTDOWN_TIMEOUT_S = 8,
};

enum { EXEMPT_EVERY_S = 10 };

#define ACCOUNT "chaos-agent"

struct informer {
	struct agent *a;
	const char *resource; /* the resource, such as "networkchaos" */
	struct kube_watch *watch;
	bool disconnected;
	char error[200]; /* why the watch is disconnected */
};

struct agent {
	struct agent_options *o;
	const char *pins; /* NULL if faults cannot be pinned, and end with the agent */
	struct launcher *launcher;
	struct kube *kube;
	struct runs *runs;
	struct probe_server *probes;
	struct schedules *schedules;
	struct events *events;
	struct metrics *metrics;
	struct http_server *http; /* NULL without --listen */
	struct metrics_auth *auth;
	struct informer kinds[RUN_KINDS], schedules_of[SCHEDULE_KINDS], node, namespace;
	struct informer admission[ACCESS_ADMISSION_KINDS]; /* only once something relies on it */
	struct informer account; /* the agents' ServiceAccount; only in a cluster */
	bool account_known;
	/* When the agents' namespace or their account was created, whichever is later; or 0. */
	int64_t installed_ns;
	json_t *grants; /* of all namespaces, for access.h */
	bool grants_known, needs_admission;
	bool uninstalled; /* the namespace of the agents is being deleted */
	/*
	 * A new watch fills @next_pods, which replaces @pods when its list is complete. Until then,
	 * the other one keeps @pods up to date.
	 */
	struct informer pod[2];
	bool newest; /* index into @pod */
	struct pods *pods, *next_pods;
	struct watch_scope scope; /* of the current watches of pods and nodes */
	int64_t pods_changed_ns;  /* 0 if there are no pending changes */
	json_t *exempt;
	int64_t exempt_at_ns;
	int64_t metrics_updated_ns, contact_ns; /* @contact_ns is 0 before the first response */
	char bpf_error[256];			/* why BPF programs cannot be loaded, or "" */
};

/* --- the API server and the clocks, for the other modules ------------------------------------- */

static void count_response(void *arg, int status)
{
	struct agent *a = arg;
	char code[12];

	snprintf(code, sizeof(code), "%d", status);
	metrics__add(a->metrics, METRIC_API_REQUESTS, LABELS(code), 1);
	if (status)
		a->contact_ns = clock__now();
}

static int do_request(void *arg, const struct kube_request *r)
{
	return kube__request(((struct agent *)arg)->kube, r);
}

static void do_cancel(void *arg, const void *request_arg)
{
	kube__cancel(((struct agent *)arg)->kube, request_arg);
}

static int64_t get_now(void *arg)
{
	(void)arg;
	return clock__now();
}

static int64_t get_realtime(void *arg)
{
	(void)arg;
	return clock__realtime();
}

static bool get_clock(void *arg, int64_t *ret_lo_ns, int64_t *ret_hi_ns)
{
	return kube__clock(((struct agent *)arg)->kube, ret_lo_ns, ret_hi_ns);
}

static json_t *own_addresses(void)
{
	struct ifaddrs *all;
	json_t *list;

	if (getifaddrs(&all) < 0)
		return NULL;
	list = json_array();
	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		const int family = i->ifa_addr ? i->ifa_addr->sa_family : AF_UNSPEC;
		const void *sa = i->ifa_addr;
		char text[INET6_ADDRSTRLEN];
		struct chaos_addr addr;

		/* In IPVS mode, kube-proxy gives every ClusterIP to a device that is down. */
		if (!(i->ifa_flags & IFF_UP))
			continue;
		if (family == AF_INET)
			addr = addr__from(family, &((const struct sockaddr_in *)sa)->sin_addr);
		else if (family == AF_INET6)
			addr = addr__from(family, &((const struct sockaddr_in6 *)sa)->sin6_addr);
		else
			continue;
		/* Each pod has its own loopback addresses. */
		if (!addr__is_loopback(&addr))
			json_array_append_new(list,
					      json_string(addr__format(&addr, text, sizeof(text))));
	}
	freeifaddrs(all);
	return list;
}

/* The kubelet's probes come from these addresses. With hostNetwork, we share the node's netns. */
static json_t *get_exempt(void *arg)
{
	struct agent *a = arg;
	json_t *list;

	if (!a->exempt || clock__now() >= a->exempt_at_ns + EXEMPT_EVERY_S * NS_PER_S) {
		list = own_addresses();
		a->exempt_at_ns = clock__now();
		/*
		 * After an error keep the old list; without one, faults would hit the kubelet's
		 * probes.
		 */
		if (list) {
			json_decref(a->exempt);
			a->exempt = list;
		}
	}
	return json_deep_copy(a->exempt);
}

static int64_t get_installed_at(void *arg)
{
	const struct agent *a = arg;

	return a->o->pod && !(a->grants_known && a->account_known) ? -1 : a->installed_ns;
}

static void emit_event(void *arg, const json_t *obj, bool warning, const char *reason,
		       const char *message)
{
	struct agent *a = arg;

	log__write(warning ? LOG_WARN : LOG_INFO, "%s %s/%s: %s: %s", json__text(obj, "kind", "?"),
		   kube__meta(obj, "namespace") ?: "", kube__meta(obj, "name") ?: "?", reason,
		   message ? message : "");
	events__emit(a->events, obj, warning, reason, message ? message : reason);
}

static const struct api_ops api_ops = {
	.request = do_request,
	.cancel = do_cancel,
	.now = get_now,
	.realtime = get_realtime,
};

static const struct runs_ops agent_ops = {
	.api = &api_ops,
	.clock = get_clock,
	.exempt = get_exempt,
	.installed_at = get_installed_at,
	.event = emit_event,
};

/* --- metrics and health endpoints ------------------------------------------------------------- */

/* Load the BPF programs once without rules, to detect errors that would also stop the children. */
static void probe_bpf(struct agent *a)
{
	const struct dp_plan empty = {.mode = DP_ATTACH_CLSACT};
	_cleanup_(cleanup_dataplane) struct dataplane *dp = NULL;
	struct error err = {0};

	if (dataplane__open(&empty, &dp, &err) < 0) {
		snprintf(a->bpf_error, sizeof(a->bpf_error), "%.255s",
			 err.msg[0] ? err.msg : strerror(-err.code));
		log_warn("BPF programs cannot be loaded: %s", a->bpf_error);
	}
}

static void init_metrics(struct agent *a)
{
	struct utsname u = {0};

	uname(&u);
	metrics__set(a->metrics, METRIC_BUILD_INFO, LABELS(CHAOS_VERSION, u.release), 1);
	probe_bpf(a);
	log_info("metrics and health: port %u", http_server__port(a->http));
}

static void update_metrics(struct agent *a)
{
	int64_t lo, hi;

	a->metrics_updated_ns = clock__now();
	metrics__start_round(a->metrics);
	runs__each(a->runs, metrics__run, a->metrics);
	metrics__set(a->metrics, METRIC_CHILDREN, NO_LABELS, (double)runs__children(a->runs));
	metrics__mirror(a->metrics, METRIC_EVENTS_DROPPED, NO_LABELS,
			(double)events__dropped(a->events));
	if (a->contact_ns)
		metrics__set(a->metrics, METRIC_API_LAST_CONTACT, NO_LABELS,
			     (double)(clock__now() - a->contact_ns) / NS_PER_S);
	if (!kube__clock(a->kube, &lo, &hi))
		return;
	metrics__set(a->metrics, METRIC_CLOCK_OFFSET, NO_LABELS, (double)(lo + hi) / 2 / NS_PER_S);
	metrics__set(a->metrics, METRIC_CLOCK_EPSILON, NO_LABELS, (double)(hi - lo) / 2 / NS_PER_S);
}

/*
 * The agent is ready if an Experiment that is applied now would take effect. Without a connection
 * to the API server, it continues with its cache but is not ready.
 */
static void serve_readiness(struct agent *a, struct server_response *p)
{
	const struct informer *s =
		a->account.watch && !a->account_known ? &a->account : &a->kinds[RUN_EXPERIMENT];

	if (a->bpf_error[0])
		server_response__printf(p, 503, "BPF programs cannot be loaded: %s", a->bpf_error);
	else if (kube_watch__synced(s->watch))
		server_response__printf(p, 200, "ready");
	else
		server_response__printf(p, 503, "%s: %s", s->resource,
					s->error[0] ? s->error : "not listed yet");
}

/* Metrics expose pod names of all namespaces. Returns false if @rq is not (yet) authorized. */
static bool authorize(struct agent *a, const struct server_request *rq, struct server_response *ret)
{
	int r = rq->local ? 1 : rq->token ? metrics_auth__check(a->auth, rq->token) : 0;

	if (r == -EAGAIN)
		ret->status = HTTP_LATER;
	else if (!r)
		server_response__printf(
			ret, rq->token ? 403 : 401,
			"metrics need the token of a service account that may `get` the path /metrics (ClusterRole chaos-metrics)");
	return r == 1;
}

static void serve_page(void *arg, const struct server_request *rq, struct server_response *ret)
{
	const char *path = rq->path;
	struct agent *a = arg;

	if (!strcmp(path, "/metrics")) {
		if (!authorize(a, rq, ret))
			return;
		update_metrics(a);
		ret->body = metrics__text(a->metrics, &ret->len);
		ret->status = 200;
		ret->type = "text/plain; version=0.0.4";
	} else if (!strcmp(path, "/healthz") || !strcmp(path, "/livez")) {
		/* A response proves that the event loop is running. */
		server_response__printf(ret, 200, "ok");
	} else if (!strcmp(path, "/readyz")) {
		serve_readiness(a, ret);
	}
}

/* --- watches ---------------------------------------------------------------------------------- */

/* Log the start and the end of each outage of a watch. */
static void track_connection(struct informer *s, enum kube_event ev, const char *message)
{
	if (ev != KUBE_DISCONNECTED)
		s->a->contact_ns = clock__now();
	if (ev == KUBE_DISCONNECTED) {
		log_warn("%s: %s", s->resource, message ? message : "disconnected");
		snprintf(s->error, sizeof(s->error), "%s", message ? message : "disconnected");
		s->disconnected = true;
		metrics__add(s->a->metrics, METRIC_WATCH_RESTARTS, NO_LABELS, 1);
	} else if (ev == KUBE_SYNCED && s->disconnected) {
		log_warn("%s: reconnected", s->resource);
		s->disconnected = false;
		s->error[0] = '\0';
	}
}

static void on_run(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct informer *s = arg;
	enum run_kind kind = (enum run_kind)(s - s->a->kinds);

	track_connection(s, ev, message);
	if (ev == KUBE_UPDATED)
		runs__put(s->a->runs, kind, obj);
	else if (ev == KUBE_DELETED)
		runs__remove(s->a->runs, obj);
	else if (ev == KUBE_SYNCED)
		runs__synced(s->a->runs, kind);
}

static void on_schedule(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct informer *s = arg;

	track_connection(s, ev, message);
	if (ev == KUBE_UPDATED)
		schedules__put(s->a->schedules, (enum schedule_kind)(s - s->a->schedules_of), obj);
	else if (ev == KUBE_DELETED)
		schedules__remove(s->a->schedules, obj);
}

static void pods_changed(struct agent *a)
{
	if (!a->pods_changed_ns)
		a->pods_changed_ns = clock__now();
}

static void unwatch(struct informer *s)
{
	kube_watch__stop(s->watch);
	s->watch = NULL;
}

static struct pods *cache_of(const struct informer *s)
{
	const struct agent *a = s->a;

	return a->next_pods && s != &a->pod[!a->newest] ? a->next_pods : a->pods;
}

/* Switch to the new cache once the pods have been listed, and the nodes if they are needed. */
static void swap_cache(struct agent *a)
{
	if (!kube_watch__synced(a->pod[a->newest].watch) ||
	    (a->scope.nodes && !kube_watch__synced(a->node.watch)))
		return;
	if (a->next_pods) {
		unwatch(&a->pod[!a->newest]);
		runs__set_pods(a->runs, NULL);
		pods__free(a->pods);
		a->pods = TAKE_PTR(a->next_pods);
	}
	runs__set_pods_scope(a->runs, &a->scope);
	pods_changed(a);
}

/* No run starts without these lists, so pending runs show why they are missing. */
static void report_pods_error(struct informer *s, enum kube_event ev)
{
	_cleanup_free_ char *text = NULL;

	if (ev == KUBE_DISCONNECTED)
		text = xasprintf("%s are not known: %s", s->resource, s->error);
	if (ev == KUBE_DISCONNECTED || ev == KUBE_SYNCED)
		runs__set_pods_error(s->a->runs, text);
}

static void on_pod_or_node(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct informer *s = arg;
	bool node = s == &s->a->node;
	int r = 0;

	track_connection(s, ev, message);
	report_pods_error(s, ev);
	if (ev == KUBE_UPDATED)
		r = (node ? pods__put_node : pods__put)(cache_of(s), obj);
	else if (ev == KUBE_DELETED)
		r = (node ? pods__remove_node : pods__remove)(cache_of(s), obj);
	else if (ev == KUBE_SYNCED)
		swap_cache(s->a);
	if (r == -E2BIG)
		log_warn(
			"pod %s/%s is ignored: its namespace has too many pods with over 4 KiB of labels",
			kube__meta(obj, "namespace"), kube__meta(obj, "name"));
	else if (r < 0)
		log_warn("the API server has sent an invalid object of %s", s->resource);
	else if (r && cache_of(s) == s->a->pods)
		pods_changed(s->a);
}

static void publish_grants(struct agent *a)
{
	if (a->pods)
		pods__set_grants(a->pods, a->grants);
	if (a->next_pods)
		pods__set_grants(a->next_pods, a->grants);
	runs__grants_changed(a->runs);
	pods_changed(a);
}

static void on_admission(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct informer *s = arg;
	const size_t kind = (size_t)(s - s->a->admission);

	track_connection(s, ev, message);
	if (access__update_admission(s->a->grants, kind, obj, ev == KUBE_DELETED) &&
	    s->a->grants_known)
		publish_grants(s->a);
}

static void note_installation(struct agent *a, const json_t *obj)
{
	const int64_t at = timestamp__get(json_object_get(obj, "metadata"), "creationTimestamp");

	if (at > a->installed_ns)
		a->installed_ns = at;
}

/* The namespace may be much older than the installation, and outlives an uninstallation. */
static void on_account(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct informer *s = arg;

	track_connection(s, ev, message);
	s->a->account_known |= ev == KUBE_SYNCED;
	if (ev == KUBE_UPDATED)
		note_installation(s->a, obj);
}

static void on_namespace(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct informer *s = arg;
	struct agent *a = s->a;
	bool changed = ev == KUBE_SYNCED && !a->grants_known;

	track_connection(s, ev, message);
	a->grants_known |= changed;
	if (ev == KUBE_UPDATED && a->o->pod && !strcmp(kube__meta(obj, "name"), a->o->kube.ns)) {
		note_installation(a, obj);
		/* The agents will then lose their RBAC permissions within seconds. */
		a->uninstalled |= kube__meta(obj, "deletionTimestamp") != NULL;
	}
	if (ev == KUBE_UPDATED || ev == KUBE_DELETED)
		changed = access__update_grants(a->grants, obj, ev == KUBE_DELETED) &&
			  a->grants_known;
	a->needs_admission |= ev == KUBE_UPDATED && access__needs_admission(obj);
	if (changed)
		publish_grants(a);
}

static int watch(struct agent *a, struct informer *s, const char *group_version, const char *plural,
		 const char *ns, kube_event_fn *event)
{
	struct kube_watch_spec spec = {.event = event, .arg = s};
	_cleanup_free_ char *path =
		xasprintf("/%s/%s%s%s/%s", strchr(group_version, '/') ? "apis" : "api",
			  group_version, ns ? "/namespaces/" : "", ns ? ns : "", plural);

	s->a = a;
	s->resource = plural;
	spec.path = path;
	if (s == &a->account)
		spec.field_selector = "metadata.name=" ACCOUNT;
	return kube__watch(a->kube, &spec, &s->watch);
}

static bool lists_kind(const char *kinds, const char *kind)
{
	for (const char *s = kinds; *(s += strspn(s, ",")); s += strcspn(s, ","))
		if (strcspn(s, ",") == strlen(kind) && !strncmp(s, kind, strlen(kind)))
			return true;
	return false;
}

int agent__check_kinds(const char *kinds, struct error *err)
{
	const bool schedules = lists_kind(kinds, schedule_kinds[SCHEDULE_MESH].kind);
	size_t given = 0, known = schedules;

	for (const char *s = kinds; *(s += strspn(s, ",")); s += strcspn(s, ","))
		given++;
	for (int k = RUN_NETWORKCHAOS; k < RUN_KINDS; k++)
		known += lists_kind(kinds, run_kinds[k].kind);
	if (known != given)
		return err__set(
			err, -EINVAL,
			"`%s`; expected some of NetworkChaos,PodChaos,DNSChaos,HTTPChaos,Workflow,Schedule",
			kinds);
	if (schedules && known != RUN_KINDS)
		return err__set(
			err, -EINVAL,
			"Schedule needs all other kinds, because the agents reconcile the objects that it creates");
	return 0;
}

static int watch_kind(struct agent *a, struct informer *s, const struct run_kind_info *k,
		      kube_event_fn *event)
{
	if (a->o->chaosmesh && !strncmp(k->group_version, "chaos-mesh", 10) &&
	    !lists_kind(a->o->chaosmesh, k->kind))
		return 0;
	return watch(a, s, k->group_version, k->plural, a->o->ns, event);
}

static int watch_objects(struct agent *a)
{
	int r = watch(a, &a->namespace, "v1", "namespaces", NULL, on_namespace);

	if (r)
		return r;
	r = a->o->pod ? watch(a, &a->account, "v1", "serviceaccounts", a->o->kube.ns, on_account)
		      : 0;
	if (r)
		return r;
	for (int k = 0; k < RUN_KINDS; k++) {
		r = watch_kind(a, &a->kinds[k], &run_kinds[k], on_run);
		if (r)
			return r;
		/* An earlier agent may have handled this kind, and left its faults pinned. */
		if (!a->kinds[k].watch)
			runs__synced(a->runs, (enum run_kind)k);
	}
	for (int k = 0; k < SCHEDULE_KINDS; k++) {
		r = watch_kind(a, &a->schedules_of[k], &schedule_kinds[k], on_schedule);
		if (r)
			return r;
	}
	return 0;
}

/* Most clusters do not rely on admission, and those before 1.30 do not have these kinds. */
static int watch_admission(struct agent *a)
{
	for (size_t k = 0; a->needs_admission && k < ACCESS_ADMISSION_KINDS; k++) {
		const int r =
			a->admission[k].watch
				? 0
				: watch(a, &a->admission[k], "admissionregistration.k8s.io/v1",
					access_admission_kinds[k], NULL, on_admission);

		if (r)
			return r;
	}
	return 0;
}

static void drop_pod_watches(struct agent *a)
{
	unwatch(&a->pod[0]);
	unwatch(&a->pod[1]);
	unwatch(&a->node);
	runs__set_pods(a->runs, NULL);
	pods__free(TAKE_PTR(a->pods));
	pods__free(TAKE_PTR(a->next_pods));
	a->pods_changed_ns = 0;
	a->scope = (struct watch_scope){0};
}

/* Starts to list the pods of the namespace @ns, or of all if it is "". */
static int list_pods(struct agent *a, const char *ns)
{
	if (a->next_pods)
		unwatch(&a->pod[a->newest]);
	else
		a->newest = !a->newest;
	unwatch(&a->node);
	pods__free(a->next_pods);
	a->next_pods = pods__new();
	/* The permissions apply only once all namespaces have been listed. */
	pods__set_grants(a->next_pods, a->grants_known ? a->grants : NULL);
	a->scope.pods = true;
	snprintf(a->scope.ns, sizeof(a->scope.ns), "%s", ns);
	return watch(a, &a->pod[a->newest], "v1", "pods",
		     a->o->ns
			     ?: *ns ? ns
				    : NULL,
		     on_pod_or_node);
}

/*
 * Watches pods only while a run needs them, at first only in its namespace. The scope never
 * shrinks meanwhile, or a tenant could make the agent list all pods again and again.
 */
static int update_pod_watches(struct agent *a)
{
	const struct watch_scope w = runs__watch_scope(a->runs);
	int r = 0;

	a->needs_admission |= w.admission || schedules__need_admission(a->schedules);
	if (!w.pods && a->scope.pods)
		drop_pod_watches(a);
	if (!w.pods)
		return 0;
	if (!a->scope.pods)
		r = list_pods(a, a->o->ns ? "" : w.ns);
	else if (*a->scope.ns && strcmp(w.ns, a->scope.ns) != 0)
		r = list_pods(a, "");
	a->scope.nodes |= w.nodes;
	if (r || !a->scope.nodes || a->node.watch)
		return r;
	return watch(a, &a->node, "v1", "nodes", NULL, on_pod_or_node);
}

/* Pass batched changes of pods to the runs. Returns when the next batch is due, or INT64_MAX. */
static int64_t flush_pod_changes(struct agent *a, int64_t now)
{
	int64_t at = a->pods_changed_ns + PODS_BATCH_MS * NS_PER_MS;

	/* Without the annotations, it is not known whether even its own namespace allows a run. */
	if (!a->pods_changed_ns || !a->pods || (a->o->opt_in && !a->grants_known))
		return INT64_MAX;
	if (now < at)
		return at;
	a->pods_changed_ns = 0;
	runs__set_pods(a->runs, a->pods);
	return INT64_MAX;
}

/* --- the event loop --------------------------------------------------------------------------- */

static int64_t min(int64_t x, int64_t y)
{
	return x < y ? x : y;
}

static int wait_for_events(struct agent *a, int64_t next_ns)
{
	struct pollfd fds[4 + RUNS_FDS_MAX];
	size_t n = 0;
	int r;

	fds[n++] = (struct pollfd){.fd = launcher__fd(a->launcher), .events = POLLIN};
	fds[n++] = (struct pollfd){.fd = a->o->wake_fd, .events = POLLIN};
	fds[n++] = (struct pollfd){.fd = probe_server__fd(a->probes), .events = POLLIN};
	if (a->http)
		fds[n++] = (struct pollfd){.fd = http_server__fd(a->http), .events = POLLIN};
	n += runs__fds(a->runs, fds + n);
	r = kube__wait(a->kube, fds, n, min(next_ns, clock__now() + IDLE_S * NS_PER_S));
	if (r > 0 && fds[0].revents)
		return -ECHILD;
	return r < 0 && r != -EINTR ? r : 0;
}

static int loop(struct agent *a)
{
	while (!*a->o->stop && !a->uninstalled) {
		int64_t next = flush_pod_changes(a, clock__now());
		int r;

		next = min(next, runs__step(a->runs));
		probe_server__step(a->probes);
		next = min(next, schedules__step(a->schedules, a->runs));
		next = min(next, events__step(a->events));
		if (a->http)
			next = min(next, http_server__step(a->http));
		/* Read the counters of a child before its successor restarts them from 0. */
		if (clock__now() >= a->metrics_updated_ns + METRICS_EVERY_MS * NS_PER_MS)
			update_metrics(a);
		r = update_pod_watches(a);
		if (r)
			return r;
		r = watch_admission(a);
		if (r)
			return r;
		r = wait_for_events(a, next);
		if (r)
			return r;
	}
	return 0;
}

/* True if another agent will replace this one; false if the DaemonSet is deleted or unreadable. */
static bool is_replaced(struct agent *a)
{
	const char *pod = a->o->pod, *end = pod ? strrchr(pod, '-') : NULL;
	_cleanup_free_ char *path = NULL;
	struct kube_request rq = {.method = "GET", .timeout_ns = REPORT_TIMEOUT_S * NS_PER_S};
	json_auto_t *set = NULL;
	struct kube_response response;

	if (a->uninstalled || !a->pins || !end)
		return false;
	rq.path = path = xasprintf("/apis/apps/v1/namespaces/%s/daemonsets/%.*s", a->o->kube.ns,
				   (int)(end - pod), pod);
	return !kube__call(a->kube, &rq, -1, &response, &set) &&
	       !kube__meta(set, "deletionTimestamp");
}

/* A replacement agent continues the runs. Without one, all faults are removed now. */
static void stop_children(struct agent *a)
{
	bool replaced = is_replaced(a);
	int64_t deadline = clock__now() + SHUTDOWN_TIMEOUT_S * NS_PER_S;

	while (!runs__shut_down(a->runs, replaced, clock__now() > deadline)) {
		struct pollfd fds[RUNS_FDS_MAX];
		size_t n = runs__fds(a->runs, fds);

		poll(fds, n, 200);
		if (clock__now() > deadline + NS_PER_S)
			break;
	}
	deadline = clock__now() + REPORT_TIMEOUT_S * NS_PER_S;
	while (!replaced && !runs__report_shutdown(a->runs) && clock__now() < deadline &&
	       kube__wait(a->kube, NULL, 0, clock__now() + 100 * NS_PER_MS) >= 0)
		;
}

/* In our cgroup namespace the paths of other pods may be "/..", so join that of PID 1 (hostPID). */
static void join_host_cgroupns(void)
{
	_cleanup_close_ int fd = open("/proc/1/ns/cgroup", O_RDONLY | O_CLOEXEC);

	if (fd < 0 || setns(fd, CLONE_NEWCGROUP) < 0)
		log_info("cannot join the cgroup namespace of PID 1: %s", strerror(errno));
}

static void on_auth_decision(void *arg)
{
	http_server__resume(((struct agent *)arg)->http);
}

static const char *find_pins(const struct agent_options *o)
{
	int r = o->pins ? dataplane__prepare_pin_dir(o->pins) : 0;

	if (r)
		log_info("%s: %s: faults end while the agent is replaced", o->pins,
			 r == -ENOTSUP ? "not on a bpffs" : strerror(-r));
	return r ? NULL : o->pins;
}

static int open_launcher(struct agent *a, struct error *err)
{
	const struct launcher_config c = {
		.exe = "/proc/self/exe",
		.dir = a->o->dir,
		.node = a->o->node,
		.pins = a->pins = find_pins(a->o),
		.expedite_rcu = a->o->expedite_rcu,
	};
	int r;

	join_host_cgroupns();
	if (mkdir(a->o->dir, 0700) < 0 && errno != EEXIST)
		return err__set(err, -errno, "%s: %s", a->o->dir, strerror(errno));
	r = launcher__open(&c, &a->launcher);
	return r ? err__set(err, r, "cannot start the launcher: %s", strerror(-r)) : 0;
}

/* The sandbox does not let a job write its own oom_score_adj. */
static void on_job(void *launcher, pid_t pid)
{
	launcher__raise_oom_score(launcher, pid);
}

static int enter_sandbox(struct agent *a, struct error *err)
{
	const struct kube_config *k = &a->o->kube;
	const char *const files[] = {k->token_file, k->ca_file, k->cert_file, k->key_file};
	const int r = sandbox__enter_agent(a->o->dir, files, ARRAY_SIZE(files));

	job__on_start(on_job, a->launcher);
	if (!r)
		return 0;
	return err__set(err, r, "cannot enter the sandbox: %s%s", strerror(-r),
			r == -EPERM ? "; as root, this needs CAP_SETUID and CAP_SETGID" : "");
}

static int open_all(struct agent *a, struct error *err)
{
	struct runs_config c = {
		.node = a->o->node,
		.agent = a->o->pod,
		.agent_ns = a->o->pod ? a->o->kube.ns : NULL,
		.dir = a->o->dir,
		.lead_ns = a->o->lead_ns,
		.memory_limit = a->o->memory_limit,
		.ops = &agent_ops,
		.arg = a,
	};
	int r = open_launcher(a, err);

	if (r)
		return r;
	c.pins = a->pins;
	c.launcher = a->launcher;
	r = kube__open(&a->o->kube, &a->kube, err);
	if (r)
		return r;
	if (a->o->listen) {
		r = http_server__open(a->o->listen, serve_page, a, &a->http, err);
		if (r)
			return r;
	}
	a->metrics = metrics__new();
	kube__count_responses(a->kube, count_response, a);
	c.grants = a->grants = json_object();
	if (a->o->opt_in)
		access__require_opt_in(a->grants);
	a->auth = metrics_auth__new(agent_ops.api, a, a->o->node, on_auth_decision);
	a->events = events__new(a->o->node, a->o->pod, agent_ops.api, a);
	a->runs = runs__new(&c);
	a->schedules = schedules__new(&c);
	if (a->http)
		init_metrics(a);
	r = probe_server__open(&c, a->runs, &a->probes, err);
	if (r)
		return r;
	r = enter_sandbox(a, err);
	if (r)
		return r;
	r = watch_objects(a);
	return r ? err__set(err, r, "watches: %s", strerror(-r)) : 0;
}

static void close_all(struct agent *a)
{
	probe_server__close(a->probes);
	if (a->runs)
		stop_children(a);
	http_server__close(a->http);
	metrics_auth__free(a->auth);
	schedules__free(a->schedules);
	runs__free(a->runs);
	launcher__close(a->launcher);
	events__free(a->events);
	kube__close(a->kube);
	metrics__free(a->metrics);
	pods__free(a->next_pods);
	pods__free(a->pods);
	json_decref(a->exempt);
	json_decref(a->grants);
}

int agent__run(struct agent_options *o, struct error *err)
{
	_cleanup_(close_all) struct agent a = {.o = o};
	int r;

	r = open_all(&a, err);
	if (r)
		return r;
	r = loop(&a);
	return r ? err__set(err, r, "%s", r == -ECHILD ? "the launcher has exited" : strerror(-r))
		 : 0;
}
