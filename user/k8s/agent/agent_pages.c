// SPDX-License-Identifier: GPL-2.0-only
/* agent_pages.c: the HTTP pages: metrics and health. */
#include "k8s/agent/agent_internal.h"

#include "inject/datapath/dataplane.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/log.h"

#include <string.h>
#include <sys/utsname.h>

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

void agent__begin_pages(struct agent *a)
{
	struct utsname u = {0};

	uname(&u);
	metrics__set(a->metrics, METRIC_BUILD_INFO, LABELS(CHAOS_VERSION, u.release), 1);
	try_bpf(a);
	log_info("metrics and health: port %u", http_server__port(a->http));
}

void agent__count(struct agent *a)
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

void agent__page(void *arg, const struct http_query *rq, struct http_page *ret)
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
