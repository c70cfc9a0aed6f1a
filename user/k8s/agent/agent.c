// SPDX-License-Identifier: GPL-2.0-only
/* agent.c: the agent's event loop, its watches, and its metrics and health endpoints. */
#include "k8s/agent/agent.h"

#include "inject/datapath/dataplane.h"
#include "k8s/agent/events.h"
#include "k8s/agent/run/runs.h"
#include "k8s/agent/schedule/schedule.h"
#include "k8s/agent/server/http.h"
#include "k8s/agent/server/metrics.h"
#include "k8s/agent/server/metrics_auth.h"
#include "k8s/client/json.h"
#include "k8s/pods/access.h"
#include "k8s/pods/pods.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/netns.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <sched.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

enum {
	IDLE_S = 10,
	PODS_TOGETHER_MS = 50, /* collect changes of pods for this time */
	METRICS_EVERY_MS = 1000,
	SAY_LIMIT_S = 4, /* to write the last status to the API server */
	END_LIMIT_S = 8, /* a pod has 30 s to end; children need some of them after SIGTERM */
};

enum { EXEMPT_EVERY_S = 10 };

struct source {
	struct agent *a;
	const char *what; /* "networkchaos" */
	struct kube_watch *watch;
	bool lost;
	char why[200]; /* why contact is lost */
};

struct agent {
	struct agent_options *o;
	const char *pins; /* from the options; NULL: faults end with the agent */
	struct kube *kube;
	struct runs *runs;
	struct schedules *schedules;
	struct events *events;
	struct metrics *metrics;
	struct http_server *http; /* NULL: not asked for */
	struct readers *readers;
	struct source kinds[RUN_KINDS], schedules_of[SCHEDULE_KINDS], pod, node, namespace;
	json_t *grants; /* of all namespaces, for access.h */
	bool grants_known;
	bool uninstalled; /* the namespace of the agents is being deleted */
	/* @coming is filled by a new watch, and replaces @pods when its list is complete. */
	struct pods *pods, *coming;
	struct runs_want scope;	 /* of the current watches of pods and nodes */
	int64_t pods_changed_ns; /* 0: nothing new */
	json_t *exempt;
	int64_t exempt_at_ns;
	int64_t counted_ns, contact_ns; /* contact: 0: none yet */
	char bpf[256];			/* why BPF programs cannot be loaded; "": they can */
};

/* --- the API server and the clocks, for the other modules ------------------------------------- */

static void agent__count_answer(void *arg, int status)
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

static void do_cancel(void *arg, const void *who)
{
	kube__cancel(((struct agent *)arg)->kube, who);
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
	_cleanup_close_ int fd = netns__open_self();
	struct netns_scan scan = {0};
	json_t *list;

	if (fd < 0 || netns__scan(fd, &scan) < 0)
		return NULL;
	list = json_array();
	for (size_t i = 0; i < scan.n_addrs; i++) {
		struct chaos_addr addr = addr__from(scan.addrs[i].family, scan.addrs[i].addr);
		char text[INET6_ADDRSTRLEN];

		/* Loopback addresses are different in each pod. */
		if (!addr__is_loopback(&addr))
			json_array_append_new(list,
					      json_string(addr__format(&addr, text, sizeof(text))));
	}
	netns_scan__reset(&scan);
	return list;
}

/* The kubelet's probes come from these. With hostNetwork the node's namespace is ours. */
static json_t *get_exempt(void *arg)
{
	struct agent *a = arg;
	json_t *list;

	if (!a->exempt || clock__now() >= a->exempt_at_ns + EXEMPT_EVERY_S * NS_PER_S) {
		list = own_addresses();
		a->exempt_at_ns = clock__now();
		/* Without a list, the faults would hit the kubelet's probes. */
		if (list) {
			json_decref(a->exempt);
			a->exempt = list;
		}
	}
	return json_deep_copy(a->exempt);
}

static void tell(void *arg, const json_t *obj, bool warning, const char *reason, const char *words)
{
	struct agent *a = arg;

	log__write(warning ? LOG_WARN : LOG_INFO, "%s %s/%s: %s: %s", json__text(obj, "kind", "?"),
		   kube__meta(obj, "namespace") ?: "", kube__meta(obj, "name") ?: "?", reason,
		   words ? words : "");
	events__tell(a->events, obj, warning, reason, words ? words : reason);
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
	.event = tell,
};

/* --- metrics and health endpoints ------------------------------------------------------------- */

/* Load the BPF programs once without rules, to find errors that would also stop the children. */
static void try_bpf(struct agent *a)
{
	const struct dp_plan empty = {.mode = DP_ATTACH_CLSACT};
	_cleanup_(cleanup_dataplane) struct dataplane *dp = NULL;
	struct error err = {0};

	if (dataplane__open(&empty, &dp, &err) < 0) {
		snprintf(a->bpf, sizeof(a->bpf), "%.255s",
			 err.msg[0] ? err.msg : strerror(-err.code));
		log_warn("BPF programs cannot be loaded: %s", a->bpf);
	}
}

static void agent__begin_pages(struct agent *a)
{
	struct utsname u = {0};

	uname(&u);
	metrics__set(a->metrics, METRIC_BUILD_INFO, LABELS(CHAOS_VERSION, u.release), 1);
	try_bpf(a);
	log_info("metrics and health: port %u", http_server__port(a->http));
}

static void agent__count(struct agent *a)
{
	int64_t lo, hi;

	a->counted_ns = clock__now();
	metrics__begin_runs(a->metrics);
	runs__each(a->runs, metrics__run, a->metrics);
	metrics__set(a->metrics, METRIC_CHILDREN, NO_LABELS, (double)runs__children(a->runs));
	metrics__follow(a->metrics, METRIC_EVENTS_DROPPED, NO_LABELS,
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
 * Ready: an Experiment that is applied now has its effect. Without contact to the API server, the
 * agent continues with what it knows, and reports it here.
 */
static void ready(struct agent *a, struct http_page *p)
{
	const struct source *s = &a->kinds[RUN_EXPERIMENT];

	if (a->bpf[0])
		http_page__words(p, 503, "BPF programs cannot be loaded: %s", a->bpf);
	else if (kube_watch__synced(s->watch))
		http_page__words(p, 200, "ready");
	else
		http_page__words(p, 503, "%s: %s", s->what, s->why[0] ? s->why : "not listed yet");
}

/* Metrics show names of pods of all namespaces. False: @rq may not read them, or not yet. */
static bool may_read(struct agent *a, const struct http_query *rq, struct http_page *ret)
{
	int r = rq->local ? 1 : rq->token ? readers__may(a->readers, rq->token) : 0;

	if (r == -EAGAIN)
		ret->status = HTTP_LATER;
	else if (!r)
		http_page__words(
			ret, rq->token ? 403 : 401,
			"metrics need the token of an account of this cluster that may `get` the path /metrics (ClusterRole chaos-metrics)");
	return r == 1;
}

static void agent__page(void *arg, const struct http_query *rq, struct http_page *ret)
{
	const char *path = rq->path;
	struct agent *a = arg;

	if (!strcmp(path, "/metrics")) {
		if (!may_read(a, rq, ret))
			return;
		agent__count(a);
		ret->body = metrics__text(a->metrics, &ret->len);
		ret->status = 200;
		ret->type = "text/plain; version=0.0.4";
	} else if (!strcmp(path, "/healthz") || !strcmp(path, "/livez")) {
		/* An answer proves that the main loop is running. */
		http_page__words(ret, 200, "ok");
	} else if (!strcmp(path, "/readyz")) {
		ready(a, ret);
	}
}

/* --- watches ---------------------------------------------------------------------------------- */

/* Log each outage of a watch once, and its end. */
static void note_contact(struct source *s, enum kube_event ev, const char *words)
{
	if (ev != KUBE_DISCONNECTED)
		s->a->contact_ns = clock__now();
	if (ev == KUBE_DISCONNECTED) {
		log_warn("%s: %s", s->what, words ? words : "no contact");
		snprintf(s->why, sizeof(s->why), "%s", words ? words : "no contact");
		s->lost = true;
		metrics__add(s->a->metrics, METRIC_WATCH_RESTARTS, NO_LABELS, 1);
	} else if (ev == KUBE_SYNCED && s->lost) {
		log_warn("%s: contact again", s->what);
		s->lost = false;
		s->why[0] = '\0';
	}
}

static void on_run(void *arg, enum kube_event ev, const json_t *obj, const char *words)
{
	struct source *s = arg;
	enum run_kind kind = (enum run_kind)(s - s->a->kinds);

	note_contact(s, ev, words);
	if (ev == KUBE_UPDATED)
		runs__put(s->a->runs, kind, obj);
	else if (ev == KUBE_DELETED)
		runs__gone(s->a->runs, obj);
	else if (ev == KUBE_SYNCED)
		runs__synced(s->a->runs, kind);
}

static void on_schedule(void *arg, enum kube_event ev, const json_t *obj, const char *words)
{
	struct source *s = arg;

	note_contact(s, ev, words);
	if (ev == KUBE_UPDATED)
		schedules__put(s->a->schedules, (enum schedule_kind)(s - s->a->schedules_of), obj);
	else if (ev == KUBE_DELETED)
		schedules__gone(s->a->schedules, obj);
}

static void pods_changed(struct agent *a)
{
	if (!a->pods_changed_ns)
		a->pods_changed_ns = clock__now();
}

/* The store to update: the new one while the new watch still lists the pods. */
static struct pods *store(struct agent *a)
{
	return a->coming ? a->coming : a->pods;
}

/* Use the new store once the list of pods is complete, and the list of nodes if it is needed. */
static void take_coming(struct agent *a)
{
	if (!kube_watch__synced(a->pod.watch) ||
	    (a->scope.nodes && !kube_watch__synced(a->node.watch)))
		return;
	if (a->coming) {
		runs__set_pods(a->runs, NULL);
		pods__free(a->pods);
		a->pods = TAKE_PTR(a->coming);
	}
	pods_changed(a);
}

/* No run starts without these lists: tell the waiting runs why they are missing. */
static void tell_trouble(struct source *s, enum kube_event ev)
{
	_cleanup_free_ char *text = NULL;

	if (ev == KUBE_DISCONNECTED)
		text = xasprintf("%s are not known: %s", s->what, s->why);
	if (ev == KUBE_DISCONNECTED || ev == KUBE_SYNCED)
		runs__set_trouble(s->a->runs, text);
}

static void on_place(void *arg, enum kube_event ev, const json_t *obj, const char *words)
{
	struct source *s = arg;
	bool node = s == &s->a->node;
	int r = 0;

	note_contact(s, ev, words);
	tell_trouble(s, ev);
	if (ev == KUBE_UPDATED)
		r = (node ? pods__put_node : pods__put)(store(s->a), obj);
	else if (ev == KUBE_DELETED)
		r = (node ? pods__remove_node : pods__remove)(store(s->a), obj);
	else if (ev == KUBE_SYNCED)
		take_coming(s->a);
	if (r < 0)
		log_warn("the API server has sent an invalid object of %s", s->what);
	else if (r && !s->a->coming)
		pods_changed(s->a);
}

static void on_namespace(void *arg, enum kube_event ev, const json_t *obj, const char *words)
{
	struct source *s = arg;
	struct agent *a = s->a;
	bool changed = ev == KUBE_SYNCED && !a->grants_known;

	note_contact(s, ev, words);
	a->grants_known |= changed;
	/* The agents are being uninstalled, and lose their rights within seconds. */
	if (ev == KUBE_UPDATED && a->o->pod && !strcmp(kube__meta(obj, "name"), a->o->kube.ns) &&
	    kube__meta(obj, "deletionTimestamp"))
		a->uninstalled = true;
	if (ev == KUBE_UPDATED || ev == KUBE_DELETED)
		changed = access__learn(a->grants, obj, ev == KUBE_DELETED) && a->grants_known;
	if (!changed)
		return;
	if (a->pods)
		pods__set_grants(a->pods, a->grants);
	if (a->coming)
		pods__set_grants(a->coming, a->grants);
	runs__set_grants(a->runs);
	pods_changed(a);
}

static int watch(struct agent *a, struct source *s, const char *group_version, const char *plural,
		 const char *ns, kube_event_fn *event)
{
	struct kube_watch_spec spec = {.event = event, .arg = s};
	_cleanup_free_ char *path =
		xasprintf("/%s/%s%s%s/%s", strchr(group_version, '/') ? "apis" : "api",
			  group_version, ns ? "/namespaces/" : "", ns ? ns : "", plural);

	s->a = a;
	s->what = plural;
	spec.path = path;
	return kube__watch(a->kube, &spec, &s->watch);
}

static int watch_kind(struct agent *a, struct source *s, const struct run_kind_info *k,
		      kube_event_fn *event)
{
	if (a->o->no_chaosmesh && !strncmp(k->group_version, "chaos-mesh", 10))
		return 0;
	return watch(a, s, k->group_version, k->plural, a->o->ns, event);
}

static int watch_objects(struct agent *a)
{
	int r = watch(a, &a->namespace, "v1", "namespaces", NULL, on_namespace);

	for (int k = 0; k < RUN_KINDS && !r; k++)
		r = watch_kind(a, &a->kinds[k], &run_kinds[k], on_run);
	for (int k = 0; k < SCHEDULE_KINDS && !r; k++)
		r = watch_kind(a, &a->schedules_of[k], &schedule_kinds[k], on_schedule);
	return r;
}

static void unwatch(struct source *s)
{
	kube_watch__stop(s->watch);
	s->watch = NULL;
}

/* Watch pods only while a run needs them, and only the namespace that it needs. */
static int follow_want(struct agent *a)
{
	struct runs_want w = runs__want(a->runs);
	const char *ns = a->o->ns ? a->o->ns : w.ns[0] ? w.ns : NULL;
	int r;

	if (w.pods == a->scope.pods &&
	    (!w.pods || (w.nodes == a->scope.nodes && (a->o->ns || !strcmp(w.ns, a->scope.ns)))))
		return 0;
	unwatch(&a->pod);
	unwatch(&a->node);
	pods__free(a->coming);
	a->coming = NULL;
	a->scope = w;
	if (!w.pods) {
		runs__set_pods(a->runs, NULL);
		pods__free(a->pods);
		a->pods = NULL;
		a->pods_changed_ns = 0;
		return 0;
	}
	a->coming = pods__new();
	/* The permissions are used only when all namespaces are known. */
	pods__set_grants(a->coming, a->grants_known ? a->grants : NULL);
	r = watch(a, &a->pod, "v1", "pods", ns, on_place);
	if (!r && w.nodes)
		r = watch(a, &a->node, "v1", "nodes", NULL, on_place);
	return r;
}

/* Collect changes that come close together. Returns when to act on them; INT64_MAX: none. */
static int64_t pass_on_pods(struct agent *a, int64_t now)
{
	int64_t at = a->pods_changed_ns + PODS_TOGETHER_MS * NS_PER_MS;

	if (!a->pods_changed_ns || !a->pods)
		return INT64_MAX;
	if (now < at)
		return at;
	a->pods_changed_ns = 0;
	runs__set_pods(a->runs, a->pods);
	return INT64_MAX;
}

/* --- the loop --------------------------------------------------------------------------------- */

static int64_t min(int64_t x, int64_t y)
{
	return x < y ? x : y;
}

static int wait(struct agent *a, int64_t next_ns)
{
	struct pollfd fds[2 + RUNS_FDS_MAX];
	size_t n = 0;
	int r;

	fds[n++] = (struct pollfd){.fd = a->o->wake_fd, .events = POLLIN};
	if (a->http)
		fds[n++] = (struct pollfd){.fd = http_server__fd(a->http), .events = POLLIN};
	n += runs__fds(a->runs, fds + n);
	r = kube__wait(a->kube, fds, n, min(next_ns, clock__now() + IDLE_S * NS_PER_S));
	return r < 0 && r != -EINTR ? r : 0;
}

static int loop(struct agent *a)
{
	int r = 0;

	while (!*a->o->stop && !a->uninstalled && r == 0) {
		int64_t next = pass_on_pods(a, clock__now());

		next = min(next, runs__step(a->runs));
		next = min(next, schedules__step(a->schedules, a->runs));
		next = min(next, events__step(a->events));
		if (a->http)
			next = min(next, http_server__step(a->http));
		/* Read the counters of a child before the next child starts again from 0. */
		if (clock__now() >= a->counted_ns + METRICS_EVERY_MS * NS_PER_MS)
			agent__count(a);
		r = follow_want(a);
		if (r == 0)
			r = wait(a, next);
	}
	return r;
}

/* Will another agent come? False if the DaemonSet is deleted, or cannot be read. */
static bool is_replaced(struct agent *a)
{
	const char *pod = a->o->pod, *end = pod ? strrchr(pod, '-') : NULL;
	_cleanup_free_ char *path = NULL;
	struct kube_request rq = {.method = "GET", .timeout_ns = SAY_LIMIT_S * NS_PER_S};
	json_auto_t *set = NULL;
	struct kube_response answer;

	if (a->uninstalled || !a->pins || !end)
		return false;
	rq.path = path = xasprintf("/apis/apps/v1/namespaces/%s/daemonsets/%.*s", a->o->kube.ns,
				   (int)(end - pod), pod);
	return !kube__call(a->kube, &rq, -1, &answer, &set) &&
	       !kube__meta(set, "deletionTimestamp");
}

/* If another agent will come, it continues the runs. If not, remove all faults now. */
static void end_children(struct agent *a)
{
	bool stay = is_replaced(a);
	int64_t limit = clock__now() + END_LIMIT_S * NS_PER_S;

	while (!runs__end(a->runs, stay, clock__now() > limit)) {
		struct pollfd fds[RUNS_FDS_MAX];
		size_t n = runs__fds(a->runs, fds);

		poll(fds, n, 200);
		if (clock__now() > limit + NS_PER_S)
			break;
	}
	limit = clock__now() + SAY_LIMIT_S * NS_PER_S;
	while (!stay && !runs__say_end(a->runs) && clock__now() < limit &&
	       kube__wait(a->kube, NULL, 0, clock__now() + 100 * NS_PER_MS) >= 0)
		;
}

/* Our container may see the paths of pods as "/..": take the view of process 1 (hostPID). */
static void see_all_cgroups(void)
{
	_cleanup_close_ int fd = open("/proc/1/ns/cgroup", O_RDONLY | O_CLOEXEC);

	if (fd < 0 || setns(fd, CLONE_NEWCGROUP) < 0)
		log_info("cgroups of process 1: %s", strerror(errno));
}

static void ask_again(void *arg)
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

static int open_all(struct agent *a, struct error *err)
{
	struct runs_config c = {
		.node = a->o->node,
		.agent = a->o->pod,
		.dir = a->o->dir,
		.pins = a->pins = find_pins(a->o),
		.expedite_rcu = a->o->expedite_rcu,
		.exe = "/proc/self/exe",
		.lead_ns = a->o->lead_ns,
		.ops = &agent_ops,
		.arg = a,
	};
	int r;

	see_all_cgroups();
	if (mkdir(a->o->dir, 0700) < 0 && errno != EEXIST)
		return err__set(err, -errno, "%s: %s", a->o->dir, strerror(errno));
	r = kube__open(&a->o->kube, &a->kube, err);
	if (!r && a->o->listen)
		r = http_server__open(a->o->listen, agent__page, a, &a->http, err);
	if (r)
		return r;
	a->metrics = metrics__new();
	kube__count_responses(a->kube, agent__count_answer, a);
	a->grants = json_object();
	a->readers = readers__new(agent_ops.api, a, a->o->node, ask_again);
	a->events = events__new(a->o->node, a->o->pod, agent_ops.api, a);
	a->runs = runs__new(&c);
	a->schedules = schedules__new(&c);
	if (a->http)
		agent__begin_pages(a);
	r = watch_objects(a);
	return r ? err__set(err, r, "watches: %s", strerror(-r)) : 0;
}

static void close_all(struct agent *a)
{
	if (a->runs)
		end_children(a);
	http_server__close(a->http);
	readers__free(a->readers);
	schedules__free(a->schedules);
	runs__free(a->runs);
	events__free(a->events);
	kube__close(a->kube);
	metrics__free(a->metrics);
	pods__free(a->coming);
	pods__free(a->pods);
	json_decref(a->exempt);
	json_decref(a->grants);
}

int agent__run(struct agent_options *o, struct error *err)
{
	struct agent a = {.o = o};
	int r = open_all(&a, err);

	if (r == 0) {
		r = loop(&a);
		if (r < 0)
			err__set(err, r, "%s", strerror(-r));
	}
	close_all(&a);
	return r;
}
