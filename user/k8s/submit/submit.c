// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/submit/submit.h"

#include "judge/verdict/verdict.h"
#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "k8s/submit/download.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "run/run.h"

#include <stdarg.h>
#include <string.h>

#define TICK_NS (200 * NS_PER_MS)
#define AGENT_WARN_NS (15 * NS_PER_S) /* warn if no agent has reacted by then */
/* after the run has ended, for the upload of the records and the collector */
#define VERDICT_WAIT_NS (90 * NS_PER_S)
#define STOP_WAIT_NS (20 * NS_PER_S) /* after Ctrl-C, if the run has not started */
#define STOP_RETRY_NS (2 * NS_PER_S) /* after a failure */
#define REPLACE_WAIT_NS (60 * NS_PER_S)
#define MERGE_PATCH "application/merge-patch+json"

struct submit_client {
	const struct submit_options *opts;
	const struct submit_ops *ops;
	void *arg;
	struct submission s;
	struct kube *k;
	struct kube_watch *watch;
	json_t *obj;	   /* the latest version */
	bool seen;	   /* the watch has reported the object */
	bool deleted;	   /* the object was deleted */
	bool disconnected; /* the watch is disconnected */
	bool warned;	   /* the warning that no agent has reacted was reported */
	bool stopping;	   /* the stop annotation is set, or the request is in flight */
	bool stop_failed;  /* a failure to set it was reported */
	bool abandoned;	   /* a second signal has arrived: do not wait any longer */

	int64_t watch_start_ns, ended_ns, stop_ns;
	int64_t stop_retry_ns; /* when to retry setting the annotation */
};

/* Report an error or a warning, and return @exit_status. */
static __attribute__((format(printf, 3, 4))) int report_error(const struct submit_client *sc,
							      int exit_status, const char *fmt, ...)
{
	_cleanup_free_ char *message = NULL;
	va_list ap;

	va_start(ap, fmt);
	message = xvasprintf(fmt, ap);
	va_end(ap);
	sc->ops->error(sc->arg, message);
	return exit_status;
}

static const json_t *status_of(const struct submit_client *sc)
{
	return json_object_get(sc->obj, "status");
}

static bool phase_is(const struct submit_client *sc, const char *phase)
{
	const char *s = json__text(status_of(sc), "phase", NULL);

	return s && !strcmp(s, phase);
}

/* The run time according to the API server's clock, as far as its offset is known. */
static int64_t run_time(const struct submit_client *sc)
{
	int64_t start = coordinate__start_at(sc->obj), lo = 0, hi = 0;

	if (!start)
		return 0;
	kube__clock(sc->k, &lo, &hi);
	return clock__realtime() - (lo / 2 + hi / 2) - start;
}

/* --- the object ------------------------------------------------------------------------------- */

/* The path of the object @name, or of the collection if it is NULL, with @query. */
static char *path_of(const struct submission *s, const char *name, const char *query)
{
	return xasprintf("/apis/%s/namespaces/%s/%s%s%s%s", s->group_version, s->ns, s->plural,
			 name ? "/" : "", name ?: "", query);
}

static int call(struct submit_client *sc, const char *method, char *path, const json_t *body,
		struct kube_response *resp, json_t **ret)
{
	const struct kube_request rq = {.method = method, .path = path, .body = body};
	int r = kube__call(sc->k, &rq, -1, resp, ret);

	free(path);
	return r;
}

static int delete_object(struct submit_client *sc, struct kube_response *resp)
{
	json_auto_t *body = json_pack("{s:s,s:s,s:s}", "kind", "DeleteOptions", "apiVersion", "v1",
				      "propagationPolicy", "Background");

	return call(sc, "DELETE", path_of(&sc->s, sc->s.name, ""), body, resp, NULL);
}

static json_t *get(struct submit_client *sc)
{
	struct kube_response resp;
	json_t *obj = NULL;

	return call(sc, "GET", path_of(&sc->s, sc->s.name, ""), NULL, &resp, &obj) ? NULL : obj;
}

/* For --replace: delete the old object, which stops its run, and wait until the name is free. */
static int replace(struct submit_client *sc, struct error *err)
{
	int64_t end = clock__now() + REPLACE_WAIT_NS;
	struct kube_response resp;
	int r = delete_object(sc, &resp);

	if (r && r != -ENOENT)
		return err__set(err, r, "%s %s/%s cannot be deleted: %s", sc->s.kind, sc->s.ns,
				sc->s.name, resp.message);
	for (json_t *existing; (existing = get(sc)); json_decref(existing)) {
		if (*sc->opts->stop || clock__now() > end) {
			json_decref(existing);
			if (*sc->opts->stop)
				return err__set(err, -EINTR, "interrupted");
			return err__set(
				err, -ETIMEDOUT,
				"%s %s/%s still exists; its finalizers may prevent the deletion",
				sc->s.kind, sc->s.ns, sc->s.name);
		}
		kube__wait(sc->k, NULL, 0, clock__now() + TICK_NS);
	}
	return 0;
}

static int post(struct submit_client *sc, struct kube_response *resp)
{
	return call(sc, "POST", path_of(&sc->s, NULL, ""), sc->s.obj, resp, &sc->obj);
}

static int already_exists(struct submit_client *sc, struct error *err)
{
	json_auto_t *existing = get(sc);
	const char *phase = json_string_value(kube__status(existing, "phase"));

	return err__set(
		err, -EEXIST,
		"%s %s/%s already exists%s%s%s; choose another name, or delete it first with --replace",
		sc->s.kind, sc->s.ns, sc->s.name, phase ? " (" : "", phase ?: "", phase ? ")" : "");
}

/* A request that got no response, or a server error, may still have taken effect. */
static bool may_have_succeeded(const struct kube_response *resp)
{
	return resp->status ? resp->status / 100 == 2 || resp->status >= 500
			    : resp->error != -ECONNREFUSED && resp->error != -EHOSTUNREACH;
}

/* Without permission to list the objects, the run would be created but could not be watched. */
static int check_can_watch(struct submit_client *sc, struct error *err)
{
	_cleanup_free_ char *query =
		xasprintf("?limit=1%s%s", sc->s.name ? "&fieldSelector=metadata.name%3D" : "",
			  sc->s.name ?: "");
	json_auto_t *list = NULL;
	struct kube_response resp;

	if (call(sc, "GET", path_of(&sc->s, NULL, query), NULL, &resp, &list) == -EACCES)
		return err__set(err, -EACCES, "%s cannot be watched in namespace %s: %s",
				sc->s.kind, sc->s.ns, resp.message);
	return 0; /* other errors are reported by the creation */
}

static int create(struct submit_client *sc, struct error *err)
{
	struct kube_response resp;
	int r = check_can_watch(sc, err);

	if (r)
		return r;
	r = post(sc, &resp);
	if (r == -EEXIST && sc->s.name && sc->opts->replace) {
		r = replace(sc, err);
		if (r)
			return r;
		r = post(sc, &resp);
	}
	if (r == -EEXIST && sc->s.name)
		return already_exists(sc, err);
	if (r == -ENOENT)
		return err__set(
			err, r,
			"the cluster has no resource %s (%s): is the agent installed? kubectl apply -k chaos/k8s (%s)",
			sc->s.kind, sc->s.group_version, resp.message);
	if (r)
		return err__set(err, r, "%s cannot be created in namespace %s: %s%s", sc->s.kind,
				sc->s.ns, resp.message,
				may_have_succeeded(&resp) ? "; it may exist nevertheless" : "");
	if (!sc->s.name) {
		const char *name = kube__meta(sc->obj, "name");

		sc->s.name = name ? xstrdup(name) : NULL;
		if (!sc->s.name)
			return err__set(err, -EPROTO,
					"the API server has not assigned a name to the object");
	}
	return 0;
}

/* --- watching the object ---------------------------------------------------------------------- */

static bool is_same_object(const struct submit_client *sc, const json_t *obj)
{
	const char *a = kube__meta(obj, "uid");
	const char *b = kube__meta(sc->obj, "uid");

	return a && b && !strcmp(a, b);
}

static void on_event(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct submit_client *sc = arg;
	json_auto_t *previous = NULL;

	if (ev == KUBE_DISCONNECTED) {
		sc->disconnected = true;
		report_error(sc, 0,
			     "lost the connection to the cluster: %s; the run continues there",
			     message);
		return;
	}
	if (ev == KUBE_SYNCED) {
		if (sc->disconnected)
			sc->ops->notice(sc->arg, run_time(sc), "reconnected to the cluster");
		sc->disconnected = false;
		/* If the object was deleted before the initial list, the watch never reports it. */
		sc->deleted = sc->deleted || !sc->seen;
		return;
	}
	if (!is_same_object(sc, obj))
		return;
	sc->seen = true;
	if (ev == KUBE_DELETED) {
		sc->deleted = true;
		return;
	}
	previous = sc->obj;
	sc->obj = json_incref((json_t *)obj);
	sc->ops->status_changed(sc->arg, run_time(sc), json_object_get(previous, "status"),
				status_of(sc));
}

static int watch(struct submit_client *sc, struct error *err)
{
	_cleanup_free_ char *path = path_of(&sc->s, NULL, "");
	_cleanup_free_ char *field = xasprintf("metadata.name=%s", sc->s.name);
	const struct kube_watch_spec spec = {
		.path = path, .field_selector = field, .event = on_event, .arg = sc};
	int r = kube__watch(sc->k, &spec, &sc->watch);

	return r ? err__set(err, r, "%s: %s", path, strerror(-r)) : 0;
}

static void on_stop_response(void *arg, const struct kube_response *resp)
{
	struct submit_client *sc = arg;

	if (resp->status / 100 == 2 || resp->status == 404)
		return;
	if (!sc->stop_failed)
		report_error(sc, 0, "the run cannot be stopped: %s; retrying", resp->message);
	sc->stop_failed = true;
	sc->stopping = false;
	sc->stop_retry_ns = clock__now() + STOP_RETRY_NS;
}

static void request_stop(struct submit_client *sc)
{
	json_auto_t *patch =
		json_pack("{s:{s:{s:s}}}", "metadata", "annotations", "netchaos.dev/stop", "true");
	_cleanup_free_ char *path = path_of(&sc->s, sc->s.name, "");
	const struct kube_request rq = {.method = "PATCH",
					.path = path,
					.content_type = MERGE_PATCH,
					.body = patch,
					.done = on_stop_response,
					.arg = sc};

	sc->stopping = !kube__request(sc->k, &rq);
	sc->stop_retry_ns = clock__now() + STOP_RETRY_NS;
}

static void on_signal(struct submit_client *sc)
{
	uint64_t n;

	if (read(sc->opts->wake_fd, &n, sizeof(n)) < 0)
		return;
	if (sc->stop_ns) {
		sc->abandoned = true;
		return;
	}
	sc->stop_ns = clock__now();
	sc->ops->notice(sc->arg, run_time(sc),
			"stopping; press Ctrl-C again to quit without waiting for the end");
	request_stop(sc);
}

static bool has_verdict(const struct submit_client *sc)
{
	return json_is_string(json_object_get(status_of(sc), "verdict"));
}

static bool is_done(struct submit_client *sc)
{
	const json_t *phase = json_object_get(status_of(sc), "phase");
	int64_t now = clock__now();

	if (sc->deleted || sc->abandoned || phase_is(sc, "Refused"))
		return true;
	/* No agent has reacted to the object, so there is nothing to wait for. */
	if (sc->stop_ns && !coordinate__start_at(sc->obj) &&
	    (!json_is_string(phase) || now > sc->stop_ns + STOP_WAIT_NS))
		return true;
	if (!status__is_over(sc->obj))
		return false;
	sc->ended_ns = sc->ended_ns ? sc->ended_ns : now;
	return has_verdict(sc) || now > sc->ended_ns + VERDICT_WAIT_NS;
}

static void warn_if_no_agent(struct submit_client *sc)
{
	if (sc->warned || sc->disconnected || json_object_size(status_of(sc)) ||
	    clock__now() < sc->watch_start_ns + AGENT_WARN_NS)
		return;
	sc->warned = true;
	report_error(
		sc, 0,
		"no agent has started the run yet; are the agents running? kubectl get daemonset -A");
}

static void watch_until_done(struct submit_client *sc)
{
	struct pollfd p = {.fd = sc->opts->wake_fd, .events = POLLIN};

	sc->watch_start_ns = clock__now();

	while (!is_done(sc)) {
		p.revents = 0;
		if (kube__wait(sc->k, &p, 1, clock__now() + TICK_NS) < 0)
			break;
		if (p.revents)
			on_signal(sc);
		/* Retry, because stopping a run must not depend on a single request. */
		if (sc->stop_ns && !sc->stopping && clock__now() >= sc->stop_retry_ns)
			request_stop(sc);
		warn_if_no_agent(sc);
		sc->ops->progress(sc->arg, &sc->s, status_of(sc), run_time(sc));
	}
	sc->ops->watch_ended(sc->arg);
}

/* --- after the run ---------------------------------------------------------------------------- */

static int exit_status_of(const struct submit_client *sc, const json_t *summary)
{
	const char *status = json__text(summary, "status", NULL);

	if (phase_is(sc, "Failed") || (status && !strcmp(status, "aborted")))
		return EXIT_RUNTIME;
	/* Ctrl-C is the normal end of a run without a duration. */
	if (phase_is(sc, "Stopped") && sc->s.duration_ns > 0)
		return EXIT_INTERRUPTED;
	return summary__verdict(summary) == VERDICT_PASS ? EXIT_PASS : EXIT_EXPECTATION;
}

/* Sets @ret_must_keep if the object has data that could not be downloaded. */
static int download_report(struct submit_client *sc, bool *ret_must_keep)
{
	/* Hold a reference: a newer version may replace the object meanwhile. */
	json_auto_t *obj = json_incref(sc->obj), *summary = NULL;
	_cleanup_free_ char *dir = NULL;
	struct error err = {0};
	struct download_options download = {
		.wake_fd = sc->opts->wake_fd, .warn = sc->ops->error, .arg = sc->arg};
	bool incomplete = false;
	char id[256];
	int r;

	run__new_id(sc->s.name, id, sizeof(id));
	r = run_dir__create(sc->opts->out, id, sizeof(id), &dir, &err);
	if (r) {
		*ret_must_keep = true;
		return report_error(sc, EXIT_RUNTIME, "%s", err.msg);
	}
	download.dir = dir;
	r = download__records(sc->k, &sc->s, obj, &download, &summary, &incomplete, &err);
	/* A run that failed before it recorded anything has no record. */
	*ret_must_keep = incomplete || (r && !(r == -ENOENT && phase_is(sc, "Failed")));
	if (r)
		return report_error(sc, r == -EINTR ? EXIT_INTERRUPTED : EXIT_RUNTIME, "%s",
				    err.msg);
	sc->ops->summary(sc->arg, summary, dir);
	return exit_status_of(sc, summary);
}

/* Returns the exit status of the run. Sets @ret_must_keep if the object must not be deleted. */
static int finish(struct submit_client *sc, bool *ret_must_keep)
{
	const char *message = json__text(status_of(sc), "message", "no message");

	*ret_must_keep = false;
	if (sc->deleted)
		return report_error(
			sc, EXIT_RUNTIME,
			"%s %s/%s was deleted before the run ended, together with its record",
			sc->s.kind, sc->s.ns, sc->s.name);
	if (sc->abandoned) {
		*ret_must_keep = true;
		return report_error(
			sc, EXIT_INTERRUPTED,
			"not waiting any longer; to delete the run in the cluster: kubectl delete -n %s %s.%.*s %s",
			sc->s.ns, sc->s.plural, (int)strcspn(sc->s.group_version, "/"),
			sc->s.group_version, sc->s.name);
	}
	if (phase_is(sc, "Refused"))
		return report_error(sc, EXIT_USAGE, "refused by the agents: %s", message);
	if (!coordinate__start_at(sc->obj))
		return report_error(sc, EXIT_INTERRUPTED,
				    "interrupted before an agent started the run");
	if (phase_is(sc, "Failed"))
		report_error(sc, 0, "failed: %s", message);
	return download_report(sc, ret_must_keep);
}

static void clean_up(struct submit_client *sc, bool must_keep)
{
	struct kube_response resp;

	if (sc->deleted)
		return;
	if (must_keep)
		report_error(sc, 0, "%s %s/%s stays in the cluster", sc->s.kind, sc->s.ns,
			     sc->s.name);
	else if (sc->opts->keep)
		sc->ops->kept(sc->arg, &sc->s);
	else if (delete_object(sc, &resp) && resp.status != 404)
		report_error(sc, 0,
			     "%s %s/%s stays in the cluster because it cannot be deleted: %s",
			     sc->s.kind, sc->s.ns, sc->s.name, resp.message);
}

static int run(struct submit_client *sc)
{
	struct error err = {0};
	bool must_keep = false;
	int r, status;

	/*
	 * The signal may have arrived while the credential plugin or the previous file was running.
	 */
	r = *sc->opts->stop ? err__set(&err, -EINTR, "interrupted; nothing was created")
			    : create(sc, &err);
	if (r == -EINTR)
		return report_error(sc, EXIT_INTERRUPTED, "%s", err.msg);
	if (r)
		return report_error(sc,
				    r == -EEXIST || r == -ENOENT || r == -EINVAL || r == -EACCES
					    ? EXIT_USAGE
					    : EXIT_RUNTIME,
				    "%s", err.msg);
	sc->ops->created(sc->arg, &sc->s);
	r = watch(sc, &err);
	if (r)
		return report_error(sc, EXIT_RUNTIME, "%s", err.msg);
	watch_until_done(sc);
	status = finish(sc, &must_keep);
	clean_up(sc, must_keep);
	kube_watch__stop(sc->watch);
	return status;
}

static int open_client(struct submit_client *sc, const char *file, struct kube_config *c,
		       struct error *err)
{
	const struct submit_options *opts = sc->opts;
	int r;

	r = kube_config__load(opts->kubeconfig, opts->context, c, err);
	if (r)
		return r;
	r = submission__load(file, opts->set, opts->ns, c->ns, &sc->s, err);
	if (r)
		return r;
	if (opts->out && !access(opts->out, F_OK))
		return err__set(
			err, -EINVAL,
			"run directory `%s` exists already; a record is never overwritten: choose another with --out, or move it away",
			opts->out);
	return kube__open(c, &sc->k, err);
}

int submit__run(const char *file, const struct submit_options *opts, const struct submit_ops *ops,
		void *arg)
{
	_cleanup_(kube_config__reset) struct kube_config c = {0};
	struct submit_client sc = {.opts = opts, .ops = ops, .arg = arg};
	struct error err = {0};
	int r = open_client(&sc, file, &c, &err);
	int status = r ? report_error(&sc, EXIT_USAGE, "%s", err.msg) : run(&sc);

	json_decref(sc.obj);
	kube__close(sc.k);
	submission__reset(&sc.s);
	return status;
}
