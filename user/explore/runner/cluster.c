// SPDX-License-Identifier: GPL-2.0-only
/*
 * cluster.c: all runs that were started since the last wait become one Job, with an index for each
 * run. The pods do what a local run does (`chaos explore --in-pod`), and write the run directory to
 * their log. Failed runs are not repeated here: the search does that.
 */
#include "explore/runner/cluster.h"
#include "explore/runner/job.h"
#include "explore/runner/archive.h"

#include "k8s/client/json.h"
#include "k8s/client/kube.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"

#include <string.h>
#include <sys/random.h>

#define TICK_NS (200 * NS_PER_MS)
#define SILENT_NS (5 * NS_PER_S)	 /* if a Job has no pod after this time, ask why */
#define STUCK_NS (30 * NS_PER_S)	 /* if no pod begins or ends for this time, warn */
#define PATIENCE_NS (10 * 60 * NS_PER_S) /* after this time the run is lost */
#define LOG_TRIES 5

enum stage {
	STAGE_FREE,
	STAGE_NEW,  /* not sent yet */
	STAGE_SENT, /* in a Job; its pod may not be there yet */
	STAGE_OVER, /* its pod has a result */
	STAGE_LOST, /* its pod has ended without one */
};

struct run {
	enum stage stage;
	size_t id;
	char *dir, *text;
	unsigned int job, index;
	char pod[254]; /* "": none yet */
	char why[512]; /* what it waits for, or why it was lost */
	bool hopeless; /* it would fail again */
	unsigned int tries;
	int64_t sent_ns;
};

struct cluster {
	struct pool pool;
	struct cluster_spec spec;
	struct kube_config config;
	struct kube *k;
	struct kube_watch *watch;
	char search[17]; /* part of the names and labels of all its objects */
	unsigned int n_jobs;
	bool worked; /* there was a result, so images and rights are correct */
	bool said_stuck;
	int64_t news_ns;  /* when the last pod began or ended */
	int64_t asked_ns; /* when Events were requested last */
	struct run runs[];
};

static void run__reset(struct run *r)
{
	free(r->dir);
	free(r->text);
	*r = (struct run){0};
}

enum { JOB_NAME_SIZE = 64 };

static const char *name_job(const struct cluster *c, unsigned int job, char buf[JOB_NAME_SIZE])
{
	snprintf(buf, JOB_NAME_SIZE, "explore-%s-%u", c->search, job);
	return buf;
}

/* ---- the state of pods ---- */

static struct run *find(struct cluster *c, const json_t *pod)
{
	const json_t *meta = json_object_get(pod, "metadata");
	const char *job = json__text(json_object_get(meta, "labels"), "job-name", ""),
		   *index = json__text(json_object_get(meta, "annotations"),
				       "batch.kubernetes.io/job-completion-index", "");

	for (size_t i = 0; i < c->pool.jobs; i++) {
		struct run *r = &c->runs[i];
		char name[JOB_NAME_SIZE], number[16];

		snprintf(number, sizeof(number), "%u", r->index);
		if (r->stage == STAGE_SENT && !strcmp(job, name_job(c, r->job, name)) &&
		    !strcmp(index, number))
			return r;
	}
	return NULL;
}

static void lose(struct run *r, bool hopeless, const char *reason, const char *message)
{
	snprintf(r->why, sizeof(r->why), "%s%s%s", reason, *message ? ": " : "", message);
	r->hopeless = hopeless;
	r->stage = STAGE_LOST;
}

static void read_container(struct cluster *c, struct run *r, const json_t *container)
{
	const json_t *state = json_object_get(container, "state"),
		     *waiting = json_object_get(state, "waiting"),
		     *ended = json_object_get(state, "terminated");
	const char *reason = json__text(ended ? ended : waiting, "reason", ""),
		   *message = json__text(ended ? ended : waiting, "message", "");

	/* The kubelet keeps trying, but a missing image will not appear. */
	if (json__integer(ended, "exitCode", 0) ||
	    (waiting && !c->worked && (strstr(reason, "Image") || strstr(reason, "Error"))))
		lose(r, true, reason, message);
	else if (ended && !strcmp(json__text(container, "name", ""), JOB_CONTAINER))
		r->stage = STAGE_OVER;
}

static void read_pod(struct cluster *c, struct run *r, const json_t *pod)
{
	static const char *const lists[] = {"initContainerStatuses", "containerStatuses"};
	const json_t *x;
	size_t i;

	snprintf(r->pod, sizeof(r->pod), "%s", kube__meta(pod, "name"));
	json_array_foreach(kube__status(pod, "conditions"), i, x)
		if (!strcmp(json__text(x, "type", ""), "PodScheduled"))
			snprintf(r->why, sizeof(r->why), "%s", json__text(x, "message", ""));
	for (size_t k = 0; k < ARRAY_SIZE(lists); k++)
		json_array_foreach(kube__status(pod, lists[k]), i, x)
			if (r->stage == STAGE_SENT)
				read_container(c, r, x);
	/* The node has evicted the pod, or is gone. Another node may run the next attempt. */
	if (r->stage != STAGE_OVER && json_string_value(kube__status(pod, "reason")))
		lose(r, false, json__text(json_object_get(pod, "status"), "reason", ""),
		     json__text(json_object_get(pod, "status"), "message", ""));
	else if (r->stage != STAGE_OVER && kube__meta(pod, "deletionTimestamp"))
		lose(r, false, "its pod was deleted", "");
}

static void on_pod(void *arg, enum kube_event ev, const json_t *pod, const char *words)
{
	struct cluster *c = arg;
	struct run *r = pod ? find(c, pod) : NULL;

	if (ev == KUBE_LOST)
		log_warn("no contact with the cluster: %s", words);
	if (!r)
		return;
	if (ev == KUBE_GONE)
		lose(r, false, "its pod was deleted", "");
	else
		read_pod(c, r, pod);
	/* A pod that still waits for a node is not progress. */
	if (r->stage != STAGE_SENT || !*r->why)
		c->news_ns = clock__now();
}

/* ---- Jobs ---- */

#define JOBS "/apis/batch/v1/namespaces/%s/jobs"
#define CORE "/api/v1/namespaces/%s/"

/* -EINTR: @wake_fd is readable; -1: nothing ends the call early. */
static __attribute__((format(printf, 7, 8))) int call(struct cluster *c, const char *method,
						      const json_t *body, int wake_fd, json_t **ret,
						      struct error *err, const char *path_format,
						      ...)
{
	_cleanup_free_ char *path = NULL;
	struct kube_answer a;
	va_list ap;
	int r;

	va_start(ap, path_format);
	path = xvasprintf(path_format, ap);
	va_end(ap);
	r = kube__call(c->k, &(struct kube_request){.method = method, .path = path, .body = body},
		       wake_fd, &a, ret);
	return r ? err__set(err, r, "%s", a.why) : 0;
}

static void delete_job(struct cluster *c, unsigned int job)
{
	json_auto_t *how = json_pack("{s:s}", "propagationPolicy", "Background");
	char name[JOB_NAME_SIZE];

	/* If this fails, the cluster removes the Job some time after its end. */
	call(c, "DELETE", how, -1, NULL, NULL, JOBS "/%s", c->config.ns, name_job(c, job, name));
}

static bool job_is_over(const struct cluster *c, unsigned int job)
{
	for (size_t i = 0; i < c->pool.jobs; i++)
		if (c->runs[i].stage >= STAGE_SENT && c->runs[i].job == job)
			return false;
	return true;
}

/* Make one Job for the new runs, with as many as fit. */
static int send_new(struct cluster *c, int wake_fd, struct error *err)
{
	json_auto_t *texts = json_object(), *job = NULL, *made = NULL, *map = NULL;
	const unsigned int number = c->n_jobs + 1;
	unsigned int n = 0;
	size_t bytes = 0;
	char name[JOB_NAME_SIZE], index[16];
	int r;

	for (size_t i = 0; i < c->pool.jobs; i++) {
		struct run *x = &c->runs[i];

		if (x->stage != STAGE_NEW || (n && bytes + strlen(x->text) > JOB_TEXTS_MAX))
			continue;
		bytes += strlen(x->text);
		x->job = number;
		x->index = n++;
		snprintf(index, sizeof(index), "%u", x->index);
		json_object_set_new(texts, index, json_string(x->text));
	}
	if (!n)
		return 0;
	c->n_jobs = number;
	job = job__make(name_job(c, number, name), c->search, n, c->spec.image,
			c->spec.chaos_image);
	/* Set this before the request, so that no change of a pod is missed. */
	for (size_t i = 0; i < c->pool.jobs; i++)
		if (c->runs[i].stage == STAGE_NEW && c->runs[i].job == number) {
			c->runs[i].stage = STAGE_SENT;
			c->runs[i].sent_ns = clock__now();
		}
	r = call(c, "POST", job, wake_fd, &made, err, JOBS, c->config.ns);
	if (!r) {
		/* The experiments are files by index. They are deleted with the Job. */
		map = job__texts(name, kube__meta(made, "uid"), texts);
		r = call(c, "POST", map, wake_fd, NULL, err, CORE "configmaps", c->config.ns);
	}
	if (!r)
		return 0;
	delete_job(c, number);
	for (size_t i = 0; i < c->pool.jobs; i++)
		if (c->runs[i].job == number)
			c->runs[i].stage = STAGE_NEW;
	return r;
}

/* ---- the pool ---- */

static int start(struct pool *p, const char *dir, const char *text, size_t id, struct error *err)
{
	struct run *r = ((struct cluster *)p)->runs;

	(void)err;
	while (r->stage)
		r++;
	*r = (struct run){.stage = STAGE_NEW, .id = id, .dir = xstrdup(dir), .text = xstrdup(text)};
	return 0;
}

/* Get the run directory from the log of the pod. */
static int fetch(struct cluster *c, struct run *r, int wake_fd, struct pool_result *ret,
		 struct error *err)
{
	json_auto_t *parcel = NULL;
	int status = call(c, "GET", NULL, wake_fd, &parcel, err,
			  CORE "pods/%s/log?container=" JOB_CONTAINER, c->config.ns, r->pod);

	if (status)
		return status;
	r->tries = LOG_TRIES; /* the log is complete: do not read it again if a write fails here */
	return parcel__unpack(parcel, r->dir, ret, err);
}

/* Find out why a run does not continue, and give up if it takes too long. */
static void look_at(struct cluster *c, struct run *r)
{
	const int64_t now = clock__now();
	json_auto_t *events = NULL;
	const json_t *last;
	char name[JOB_NAME_SIZE];

	if (now - (r->sent_ns > c->news_ns ? r->sent_ns : c->news_ns) > PATIENCE_NS)
		return lose(r, false, *r->why ? r->why : "its pod does not begin", "");
	if (*r->why && !c->said_stuck && now - c->news_ns > STUCK_NS &&
	    now - r->sent_ns > STUCK_NS) {
		log_warn("the pods wait: %s", r->why);
		c->said_stuck = true;
	}
	if (*r->pod || c->worked || now - r->sent_ns < SILENT_NS || now - c->asked_ns < SILENT_NS)
		return;
	c->asked_ns = now;
	/* A quota or a policy refuses the pods, not the Job: the Events of the Job tell why. */
	if (call(c, "GET", NULL, -1, &events, NULL,
		 CORE "events?fieldSelector=involvedObject.name%%3D%s,type%%3DWarning",
		 c->config.ns, name_job(c, r->job, name)))
		return;
	last = json_object_get(events, "items");
	last = json_array_get(last, json_array_size(last) - 1);
	if (last)
		lose(r, true, json__text(last, "reason", ""), json__text(last, "message", ""));
}

/* Returns 0 if @r has ended; -EAGAIN: not yet; -EINTR: a signal came. */
static int take(struct cluster *c, struct run *r, int wake_fd, struct pool_result *ret)
{
	const unsigned int job = r->job;
	struct error err = {0};
	int status = 0;

	if (r->stage == STAGE_SENT)
		look_at(c, r);
	if (r->stage < STAGE_OVER)
		return -EAGAIN;
	*ret = (struct pool_result){.id = r->id, .status = POOL_FAILED};
	if (r->stage == STAGE_OVER) {
		status = fetch(c, r, wake_fd, ret, &err);
		if (status == -EINTR)
			return status;
		/* The kubelet may not have written the whole log yet. */
		if (status && status != -EACCES && ++r->tries < LOG_TRIES)
			return -EAGAIN;
		c->worked |= !status;
		if (status)
			lose(r, true, "its result cannot be read", err.msg);
	}
	if (r->stage == STAGE_LOST) {
		ret->status = r->hopeless && !c->worked ? POOL_REFUSED : POOL_FAILED;
		snprintf(ret->said, sizeof(ret->said), "no pod can run trials: %s", r->why);
	}
	run__reset(r);
	if (job_is_over(c, job))
		delete_job(c, job);
	return 0;
}

/* The server has refused the Job. Try again if that may help, else end the search. */
static int refuse(struct cluster *c, const struct error *err, struct pool_result *ret)
{
	const bool final = err->code == -EACCES || err->code == -EINVAL || err->code == -ENOENT;
	struct run *r = c->runs;

	if (c->worked && !final) {
		kube__wait(c->k, NULL, 0, clock__now() + TICK_NS);
		return -EAGAIN;
	}
	while (r->stage != STAGE_NEW)
		r++;
	*ret = (struct pool_result){.id = r->id, .status = POOL_REFUSED};
	snprintf(ret->said, sizeof(ret->said), "no Job can be made in namespace %s: %s",
		 c->config.ns, err->msg);
	run__reset(r);
	return 0;
}

static int wait(struct pool *p, int64_t limit_ns, int wake_fd, struct pool_result *ret)
{
	struct cluster *c = (struct cluster *)p;
	const int64_t end = clock__now() + limit_ns;
	struct pollfd wake = {.fd = wake_fd, .events = POLLIN};
	struct error err = {0};
	int r = send_new(c, wake_fd, &err);

	if (r)
		return r == -EINTR ? -EAGAIN : refuse(c, &err, ret);
	do {
		for (size_t i = 0; i < p->jobs; i++) {
			r = take(c, &c->runs[i], wake_fd, ret);
			if (r != -EAGAIN)
				return r == -EINTR ? -EAGAIN : r;
		}
		r = kube__wait(c->k, &wake, 1, clock__now() + TICK_NS);
	} while (!r && clock__now() < end);
	return r < 0 && r != -EINTR ? r : -EAGAIN;
}

static void end(struct pool *p)
{
	struct cluster *c = (struct cluster *)p;

	for (size_t i = 0; i < p->jobs; i++) {
		const unsigned int job = c->runs[i].job;
		const bool sent = c->runs[i].stage >= STAGE_SENT;

		run__reset(&c->runs[i]);
		if (sent && job_is_over(c, job))
			delete_job(c, job);
	}
	kube_watch__end(c->watch);
	kube__close(c->k);
	kube_config__reset(&c->config);
	free(c);
}

static int watch(struct cluster *c, struct error *err)
{
	char path[400], label[64];
	const struct kube_watch_spec s = {
		.path = path, .label_selector = label, .event = on_pod, .arg = c};
	int r;

	snprintf(label, sizeof(label), JOB_LABEL "=%s", c->search);
	snprintf(path, sizeof(path), CORE "pods", c->config.ns);
	/* Check the right to list pods first: without it, the search would wait for ever. */
	r = call(c, "GET", NULL, -1, NULL, err, "%s?limit=1", path);
	if (r)
		return err__prefix(err, "the pods of namespace %s cannot be watched", c->config.ns);
	return kube__watch(c->k, &s, &c->watch);
}

int cluster__open(const struct cluster_spec *s, size_t jobs, struct pool **ret, struct error *err)
{
	struct cluster *c = xcalloc(1, sizeof(*c) + jobs * sizeof(c->runs[0]));
	uint64_t search;
	int r;

	if (getrandom(&search, sizeof(search), 0) != sizeof(search)) {
		free(c);
		return err__set(err, -EIO, "no random numbers");
	}
	c->pool = (struct pool){.jobs = jobs, .start = start, .wait = wait, .free = end};
	c->spec = *s;
	snprintf(c->search, sizeof(c->search), "%016llx", (unsigned long long)search);
	r = kube_config__load(s->kubeconfig, s->context, &c->config, err);
	if (!r && s->ns) {
		free(c->config.ns);
		c->config.ns = xstrdup(s->ns);
	}
	r = r ? r : kube__open(&c->config, &c->k, err);
	r = r ? r : watch(c, err);
	if (r)
		end(&c->pool);
	else
		*ret = &c->pool;
	return r;
}
