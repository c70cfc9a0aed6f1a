// SPDX-License-Identifier: GPL-2.0-only
/* submit.c: creates an object in a cluster, follows it, downloads its record and deletes it. */
#include "cli/submit.h"

#include "judge/verdict/verdict.h"
#include "k8s/agent/coordinate.h"
#include "k8s/client/json.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <string.h>

#define TICK_NS (200 * NS_PER_MS)
#define AGENT_WARN_NS (15 * NS_PER_S)	/* no agent has reacted */
#define VERDICT_WAIT_NS (90 * NS_PER_S) /* after the end, for the records and the collector */
#define STOP_WAIT_NS (20 * NS_PER_S)	/* after Ctrl-C, if the run has not started */
#define STOP_AGAIN_NS (2 * NS_PER_S)	/* after a failure */
#define REPLACE_WAIT_NS (60 * NS_PER_S)
#define MERGE_PATCH "application/merge-patch+json"

struct following {
	const struct submit_options *opts;
	struct submission s;
	struct kube *k;
	struct kube_watch *watch;
	json_t *obj;   /* as last seen */
	bool seen;     /* the watch has reported it */
	bool gone;     /* it was deleted */
	bool lost;     /* no contact at the moment */
	bool warned;   /* the warning about a missing agent was printed */
	bool stopping; /* the annotation is set, or on its way */
	bool refused;  /* the error about the annotation was printed */
	bool leave;    /* there was a second signal */
	struct submit_screen screen;
	int64_t began_ns, over_ns, stop_ns;
	int64_t ask_ns; /* when to request the annotation again */
};

static const json_t *status_of(const struct following *f)
{
	return json_object_get(f->obj, "status");
}

static bool phase_is(const struct following *f, const char *phase)
{
	const char *s = json__text(status_of(f), "phase", NULL);

	return s && !strcmp(s, phase);
}

/* The run time by the server's clock, as far as it is known. */
static int64_t run_time(const struct following *f)
{
	int64_t start = coordinate__start_at(f->obj), lo = 0, hi = 0;

	if (!start)
		return 0;
	kube__clock(f->k, &lo, &hi);
	return clock__realtime() - (lo / 2 + hi / 2) - start;
}

/* --- the object ------------------------------------------------------------------------------- */

/* The path of the object @name, or of the collection if it is NULL, with @query. */
static char *path_of(const struct submission *s, const char *name, const char *query)
{
	return xasprintf("/apis/%s/namespaces/%s/%s%s%s%s", s->group_version, s->ns, s->plural,
			 name ? "/" : "", name ?: "", query);
}

static int call(struct following *f, const char *method, char *path, const json_t *body,
		struct kube_answer *a, json_t **ret)
{
	const struct kube_request rq = {.method = method, .path = path, .body = body};
	int r = kube__call(f->k, &rq, -1, a, ret);

	free(path);
	return r;
}

static int delete (struct following *f, struct kube_answer *a)
{
	json_auto_t *body = json_pack("{s:s,s:s,s:s}", "kind", "DeleteOptions", "apiVersion", "v1",
				      "propagationPolicy", "Background");

	return call(f, "DELETE", path_of(&f->s, f->s.name, ""), body, a, NULL);
}

static json_t *get(struct following *f)
{
	struct kube_answer a;
	json_t *obj = NULL;

	return call(f, "GET", path_of(&f->s, f->s.name, ""), NULL, &a, &obj) ? NULL : obj;
}

/* --replace: delete the old object, which ends its run, and wait until the name is free. */
static int replace(struct following *f, struct error *err)
{
	int64_t end = clock__now() + REPLACE_WAIT_NS;
	struct kube_answer a;
	int r = delete (f, &a);

	if (r && r != -ENOENT)
		return err__set(err, r, "%s %s/%s cannot be deleted: %s", f->s.kind, f->s.ns,
				f->s.name, a.why);
	for (json_t *there; (there = get(f)); json_decref(there)) {
		if (*f->opts->stop || clock__now() > end) {
			json_decref(there);
			if (*f->opts->stop)
				return err__set(err, -EINTR, "interrupted");
			return err__set(
				err, -ETIMEDOUT,
				"%s %s/%s still exists; its finalizers may prevent the deletion",
				f->s.kind, f->s.ns, f->s.name);
		}
		kube__wait(f->k, NULL, 0, clock__now() + TICK_NS);
	}
	return 0;
}

static int post(struct following *f, struct kube_answer *a)
{
	return call(f, "POST", path_of(&f->s, NULL, ""), f->s.obj, a, &f->obj);
}

static int say_taken(struct following *f, struct error *err)
{
	json_auto_t *there = get(f);
	const char *phase = json_string_value(kube__status(there, "phase"));

	return err__set(
		err, -EEXIST,
		"%s %s/%s is there already%s%s%s; give it another name, or delete it first by --replace",
		f->s.kind, f->s.ns, f->s.name, phase ? " (" : "", phase ?: "", phase ? ")" : "");
}

/* Without an answer, the request may still have succeeded. */
static bool unsure(const struct kube_answer *a)
{
	return a->status ? a->status / 100 == 2 || a->status >= 500
			 : a->error != -ECONNREFUSED && a->error != -EHOSTUNREACH;
}

/* Without the permission to read, the run would be created and go on, but not be followed. */
static int check_followed(struct following *f, struct error *err)
{
	_cleanup_free_ char *query =
		xasprintf("?limit=1%s%s", f->s.name ? "&fieldSelector=metadata.name%3D" : "",
			  f->s.name ?: "");
	json_auto_t *list = NULL;
	struct kube_answer a;

	if (call(f, "GET", path_of(&f->s, NULL, query), NULL, &a, &list) == -EACCES)
		return err__set(err, -EACCES, "%s cannot be followed in namespace %s: %s",
				f->s.kind, f->s.ns, a.why);
	return 0; /* other errors are reported by the creation */
}

static int create(struct following *f, struct error *err)
{
	struct kube_answer a;
	int r = check_followed(f, err);

	if (r)
		return r;
	r = post(f, &a);
	if (r == -EEXIST && f->s.name && f->opts->replace) {
		r = replace(f, err);
		if (r)
			return r;
		r = post(f, &a);
	}
	if (r == -EEXIST && f->s.name)
		return say_taken(f, err);
	if (r == -ENOENT)
		return err__set(
			err, r,
			"the cluster knows no %s (%s): is the agent installed? kubectl apply -k chaos/k8s (%s)",
			f->s.kind, f->s.group_version, a.why);
	if (r)
		return err__set(err, r, "%s cannot be created in namespace %s: %s%s", f->s.kind,
				f->s.ns, a.why, unsure(&a) ? "; it may exist nevertheless" : "");
	if (!f->s.name) {
		const char *name = kube__meta(f->obj, "name");

		f->s.name = name ? xstrdup(name) : NULL;
		if (!f->s.name)
			return err__set(err, -EPROTO, "the server has given the object no name");
	}
	return 0;
}

/* --- following it ----------------------------------------------------------------------------- */

static bool is_ours(const struct following *f, const json_t *obj)
{
	const char *a = kube__meta(obj, "uid");
	const char *b = kube__meta(f->obj, "uid");

	return a && b && !strcmp(a, b);
}

static void on_event(void *arg, enum kube_event ev, const json_t *obj, const char *words)
{
	struct following *f = arg;
	char *news;

	if (ev == KUBE_LOST) {
		f->lost = true;
		screen__erase(&f->screen);
		cli__error(0, "no contact with the cluster: %s; the run continues there", words);
		return;
	}
	if (ev == KUBE_SYNCED) {
		if (f->lost)
			screen__say(&f->screen, run_time(f), "contact is back");
		f->lost = false;
		/* Deleted before the first list: the watch never reports it. */
		f->gone = f->gone || !f->seen;
		return;
	}
	if (!is_ours(f, obj))
		return;
	f->seen = true;
	if (ev == KUBE_GONE) {
		f->gone = true;
		return;
	}
	news = submit_view__news(status_of(f), json_object_get(obj, "status"));
	json_decref(f->obj);
	f->obj = json_incref((json_t *)obj);
	screen__say(&f->screen, run_time(f), news ?: "");
	free(news);
}

static int watch(struct following *f, struct error *err)
{
	_cleanup_free_ char *path = path_of(&f->s, NULL, "");
	_cleanup_free_ char *field = xasprintf("metadata.name=%s", f->s.name);
	const struct kube_watch_spec spec = {
		.path = path, .field_selector = field, .event = on_event, .arg = f};
	int r = kube__watch(f->k, &spec, &f->watch);

	return r ? err__set(err, r, "%s: %s", path, strerror(-r)) : 0;
}

static void stop_answered(void *arg, const struct kube_answer *a)
{
	struct following *f = arg;

	if (a->status / 100 == 2 || a->status == 404)
		return;
	if (!f->refused) {
		screen__erase(&f->screen);
		cli__error(0, "the run cannot be stopped: %s; trying again", a->why);
	}
	f->refused = true;
	f->stopping = false;
	f->ask_ns = clock__now() + STOP_AGAIN_NS;
}

static void ask_stop(struct following *f)
{
	json_auto_t *patch =
		json_pack("{s:{s:{s:s}}}", "metadata", "annotations", "netchaos.dev/stop", "true");
	_cleanup_free_ char *path = path_of(&f->s, f->s.name, "");
	const struct kube_request rq = {.method = "PATCH",
					.path = path,
					.content_type = MERGE_PATCH,
					.body = patch,
					.done = stop_answered,
					.arg = f};

	f->stopping = !kube__request(f->k, &rq);
	f->ask_ns = clock__now() + STOP_AGAIN_NS;
}

static void on_signal(struct following *f)
{
	uint64_t n;

	if (read(f->opts->wake_fd, &n, sizeof(n)) < 0)
		return;
	if (f->stop_ns) {
		f->leave = true;
		return;
	}
	f->stop_ns = clock__now();
	screen__say(&f->screen, run_time(f),
		    "stopping; press Ctrl-C again to quit without waiting for the end");
	ask_stop(f);
}

static bool verdict_is_there(const struct following *f)
{
	return json_is_string(json_object_get(status_of(f), "verdict"));
}

static bool is_done(struct following *f)
{
	const json_t *phase = json_object_get(status_of(f), "phase");
	int64_t now = clock__now();

	if (f->gone || f->leave || phase_is(f, "Refused"))
		return true;
	/* No agent has started to work on it. */
	if (f->stop_ns && !coordinate__start_at(f->obj) &&
	    (!json_is_string(phase) || now > f->stop_ns + STOP_WAIT_NS))
		return true;
	if (!submit_view__is_over(status_of(f)))
		return false;
	f->over_ns = f->over_ns ? f->over_ns : now;
	return verdict_is_there(f) || now > f->over_ns + VERDICT_WAIT_NS;
}

static void warn_agent(struct following *f)
{
	if (f->warned || f->lost || json_object_size(status_of(f)) ||
	    clock__now() < f->began_ns + AGENT_WARN_NS)
		return;
	f->warned = true;
	screen__erase(&f->screen);
	cli__error(
		0,
		"no agent has started the run yet; are the agents running? kubectl get daemonset -A");
}

static void follow(struct following *f)
{
	struct pollfd p = {.fd = f->opts->wake_fd, .events = POLLIN};

	f->began_ns = clock__now();
	f->screen.plain_ns = f->began_ns + SCREEN_PLAIN_NS;
	while (!is_done(f)) {
		p.revents = 0;
		if (kube__wait(f->k, &p, 1, clock__now() + TICK_NS) < 0)
			break;
		if (p.revents)
			on_signal(f);
		/* Try again: ending a run must not depend on a single request. */
		if (f->stop_ns && !f->stopping && clock__now() >= f->ask_ns)
			ask_stop(f);
		warn_agent(f);
		screen__draw(&f->screen, &f->s, status_of(f), run_time(f));
	}
	screen__erase(&f->screen);
	fflush(stdout);
}

/* --- the end ---------------------------------------------------------------------------------- */

static int judge(const struct following *f, const json_t *summary)
{
	const char *status = json__text(summary, "status", NULL);

	if (phase_is(f, "Failed") || (status && !strcmp(status, "aborted")))
		return EXIT_RUNTIME;
	/* Ctrl-C is the normal end of a run without a duration. */
	if (phase_is(f, "Stopped") && f->s.duration_ns > 0)
		return EXIT_INTERRUPTED;
	return summary__verdict(summary) == VERDICT_PASS ? EXIT_HOLDS : EXIT_EXPECTATION;
}

/* @ret_keep: the object has data that could not be downloaded. */
static int bring_back(struct following *f, bool *ret_keep)
{
	/* Hold a reference: a newer version may replace the object meanwhile. */
	json_auto_t *obj = json_incref(f->obj), *summary = NULL;
	_cleanup_free_ char *dir = NULL;
	struct error err = {0};
	bool unread = false;
	char id[256];
	int r;

	run__new_id(f->s.name, id, sizeof(id));
	r = run_dir__create(f->opts->out, id, sizeof(id), &dir, &err);
	if (!r)
		r = submit__fetch(f->k, &f->s, obj, dir, f->opts->wake_fd, &summary, &unread, &err);
	/* A run that failed before it recorded anything has no record. */
	*ret_keep = unread || (r && !(r == -ENOENT && phase_is(f, "Failed")));
	if (r)
		return cli__fail(r == -EINTR ? EXIT_INTERRUPTED : EXIT_RUNTIME, &err);
	if (f->opts->json)
		cli__print_json(summary);
	else if (!cli_quiet)
		cli__print_summary(summary, dir);
	return judge(f, summary);
}

/* The exit status of the run; @ret_keep: don't delete the object. */
static int conclude(struct following *f, bool *ret_keep)
{
	const char *words = json__text(status_of(f), "message", "no words");

	*ret_keep = false;
	if (f->gone)
		return cli__error(EXIT_RUNTIME,
				  "%s %s/%s was deleted before its end, and its record with it",
				  f->s.kind, f->s.ns, f->s.name);
	if (f->leave) {
		*ret_keep = true;
		return cli__error(
			EXIT_INTERRUPTED,
			"not waiting any longer; to delete the run in the cluster: kubectl delete -n %s %s.%.*s %s",
			f->s.ns, f->s.plural, (int)strcspn(f->s.group_version, "/"),
			f->s.group_version, f->s.name);
	}
	if (phase_is(f, "Refused"))
		return cli__error(EXIT_USAGE, "refused by the agents: %s", words);
	if (!coordinate__start_at(f->obj))
		return cli__error(EXIT_INTERRUPTED, "interrupted before an agent started the run");
	if (phase_is(f, "Failed"))
		cli__error(0, "failed: %s", words);
	return bring_back(f, ret_keep);
}

static void clean_up(struct following *f, bool keep)
{
	struct kube_answer a;

	if (f->gone)
		return;
	if (keep || f->opts->keep) {
		if (keep || !f->screen.quiet)
			fprintf(keep ? stderr : stdout, "%s%s %s/%s stays in the cluster\n",
				keep ? "chaos: " : "", f->s.kind, f->s.ns, f->s.name);
		return;
	}
	if (delete (f, &a) && a.status != 404)
		fprintf(stderr, "chaos: %s %s/%s stays, it cannot be deleted: %s\n", f->s.kind,
			f->s.ns, f->s.name, a.why);
}

static int run(struct following *f)
{
	struct error err = {0};
	bool keep = false;
	int r, status;

	/* The signal may have come while a command was running or during the previous file. */
	r = *f->opts->stop ? err__set(&err, -EINTR, "interrupted; nothing was created")
			   : create(f, &err);
	if (r == -EINTR)
		return cli__fail(EXIT_INTERRUPTED, &err);
	if (r)
		return cli__fail(r == -EEXIST || r == -ENOENT || r == -EINVAL || r == -EACCES
					 ? EXIT_USAGE
					 : EXIT_RUNTIME,
				 &err);
	if (!f->screen.quiet)
		printf("%s %s/%s created\n", f->s.kind, f->s.ns, f->s.name);
	fflush(stdout);
	r = watch(f, &err);
	if (r)
		return cli__fail(EXIT_RUNTIME, &err);
	follow(f);
	status = conclude(f, &keep);
	clean_up(f, keep);
	kube_watch__end(f->watch);
	return status;
}

int submit__verb(const char *file, const struct submit_options *opts)
{
	struct following f = {.opts = opts};
	struct kube_config c = {0};
	struct error err = {0};
	int r, status;

	f.screen.quiet = cli_quiet || opts->json;
	f.screen.tty = cli__is_terminal();
	r = kube_config__load(opts->kubeconfig, opts->context, &c, &err);
	if (!r)
		r = submission__load(file, opts->ns, c.ns, &f.s, &err);
	if (!r && opts->out && !access(opts->out, F_OK))
		r = err__set(
			&err, -EINVAL,
			"run directory `%s` exists already; a record is never written over: choose another with --out, or move it away",
			opts->out);
	if (!r)
		r = kube__open(&c, &f.k, &err);
	status = r ? cli__fail(EXIT_USAGE, &err) : run(&f);
	json_decref(f.obj);
	kube__close(f.k);
	kube_config__reset(&c);
	submission__reset(&f.s);
	return status;
}
