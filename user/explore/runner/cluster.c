// SPDX-License-Identifier: GPL-2.0-only
/*
 * cluster.c: all runs that were started since the last wait become one indexed Job, with one index
 * per run. Each pod does what a local run does (`chaos explore --in-pod`) and writes the run
 * directory to its log. Failed runs are not retried here; the search does that.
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
#define NO_POD_NS (5 * NS_PER_S) /* read the Events of a Job that has no pod by then */
#define STUCK_NS (30 * NS_PER_S) /* warn if no pod starts or ends for this long */
#define PENDING_TIMEOUT_NS (10 * 60 * NS_PER_S) /* give up on the run after this long */
#define LOG_TRIES 5

enum pod_stage {
	STAGE_FREE,
	STAGE_NEW,	 /* not submitted yet */
	STAGE_SUBMITTED, /* part of a Job; its pod may not exist yet */
	STAGE_DONE,	 /* its pod has a result */
	STAGE_LOST,	 /* its pod has ended without a result */
};

struct pod_run {
	enum pod_stage stage;
	size_t id;
	char *dir, *yaml;
	unsigned int job, index;
	char pod[254];	  /* "": none yet */
	char reason[512]; /* why it is pending, or why it was lost */
	bool permanent;	  /* a retry would fail in the same way */
	unsigned int tries;
	int64_t submitted_ns;
};

struct cluster_pool {
	struct pool pool;
	struct cluster_spec spec;
	struct kube_config config;
	struct kube *k;
	struct kube_watch *watch;
	char search_id[17]; /* id in the names and labels of all its objects */
	unsigned int n_jobs;
	bool had_result; /* a run has returned a result, so images and permissions are correct */
	bool warned_stuck;
	int64_t progress_ns;	  /* when a pod last started or ended */
	int64_t events_polled_ns; /* when Events were last requested */
	struct pod_run runs[];
};

static void pod_run__reset(struct pod_run *r)
{
	free(r->dir);
	free(r->yaml);
	*r = (struct pod_run){0};
}

enum { JOB_NAME_SIZE = 64 };

static const char *name_job(const struct cluster_pool *c, unsigned int job, char buf[JOB_NAME_SIZE])
{
	snprintf(buf, JOB_NAME_SIZE, "explore-%s-%u", c->search_id, job);
	return buf;
}

/* ---- the state of pods ---- */

static struct pod_run *find_run(struct cluster_pool *c, const json_t *pod)
{
	const json_t *meta = json_object_get(pod, "metadata");
	const char *job = json__text(json_object_get(meta, "labels"), "job-name", ""),
		   *index = json__text(json_object_get(meta, "annotations"),
				       "batch.kubernetes.io/job-completion-index", "");

	for (size_t i = 0; i < c->pool.jobs; i++) {
		struct pod_run *r = &c->runs[i];
		char name[JOB_NAME_SIZE], number[16];

		snprintf(number, sizeof(number), "%u", r->index);
		if (r->stage == STAGE_SUBMITTED && !strcmp(job, name_job(c, r->job, name)) &&
		    !strcmp(index, number))
			return r;
	}
	return NULL;
}

static void mark_lost(struct pod_run *r, bool permanent, const char *reason, const char *message)
{
	snprintf(r->reason, sizeof(r->reason), "%s%s%s", reason, *message ? ": " : "", message);
	r->permanent = permanent;
	r->stage = STAGE_LOST;
}

static void read_container(struct cluster_pool *c, struct pod_run *r, const json_t *container)
{
	const json_t *state = json_object_get(container, "state"),
		     *waiting = json_object_get(state, "waiting"),
		     *ended = json_object_get(state, "terminated");
	const char *reason = json__text(ended ? ended : waiting, "reason", ""),
		   *message = json__text(ended ? ended : waiting, "message", "");

	/* The kubelet keeps retrying, but a missing image will not appear. */
	if (json__integer(ended, "exitCode", 0) ||
	    (waiting && !c->had_result && (strstr(reason, "Image") || strstr(reason, "Error"))))
		mark_lost(r, true, reason, message);
	else if (ended && !strcmp(json__text(container, "name", ""), JOB_CONTAINER))
		r->stage = STAGE_DONE;
}

static void read_pod(struct cluster_pool *c, struct pod_run *r, const json_t *pod)
{
	static const char *const lists[] = {"initContainerStatuses", "containerStatuses"};
	const json_t *x;
	size_t i;

	snprintf(r->pod, sizeof(r->pod), "%s", kube__meta(pod, "name"));
	json_array_foreach(kube__status(pod, "conditions"), i, x)
		if (!strcmp(json__text(x, "type", ""), "PodScheduled"))
			snprintf(r->reason, sizeof(r->reason), "%s", json__text(x, "message", ""));
	for (size_t k = 0; k < ARRAY_SIZE(lists); k++)
		json_array_foreach(kube__status(pod, lists[k]), i, x)
			if (r->stage == STAGE_SUBMITTED)
				read_container(c, r, x);
	/* The node has evicted the pod, or is gone. Another node may run the next attempt. */
	if (r->stage != STAGE_DONE && json_string_value(kube__status(pod, "reason")))
		mark_lost(r, false, json__text(json_object_get(pod, "status"), "reason", ""),
			  json__text(json_object_get(pod, "status"), "message", ""));
	else if (r->stage != STAGE_DONE && kube__meta(pod, "deletionTimestamp"))
		mark_lost(r, false, "its pod was deleted", "");
}

static void on_pod(void *arg, enum kube_event ev, const json_t *pod, const char *message)
{
	struct cluster_pool *c = arg;
	struct pod_run *r = pod ? find_run(c, pod) : NULL;

	if (ev == KUBE_DISCONNECTED)
		log_warn("lost the connection to the cluster: %s", message);
	if (!r)
		return;
	if (ev == KUBE_DELETED)
		mark_lost(r, false, "its pod was deleted", "");
	else
		read_pod(c, r, pod);
	/* A pod that still waits for a node is not progress. */
	if (r->stage != STAGE_SUBMITTED || !*r->reason)
		c->progress_ns = clock__now();
}

/* ---- Jobs ---- */

#define JOBS "/apis/batch/v1/namespaces/%s/jobs"
#define CORE "/api/v1/namespaces/%s/"

/*
 * Send a request to the API server. Returns -EINTR if @wake_fd, which may be -1, becomes readable.
 */
static __attribute__((format(printf, 7, 8))) int
api_call(struct cluster_pool *c, const char *method, const json_t *body, int wake_fd, json_t **ret,
	 struct error *err, const char *path_format, ...)
{
	_cleanup_free_ char *path = NULL;
	struct kube_response resp;
	va_list ap;
	int r;

	va_start(ap, path_format);
	path = xvasprintf(path_format, ap);
	va_end(ap);
	r = kube__call(c->k, &(struct kube_request){.method = method, .path = path, .body = body},
		       wake_fd, &resp, ret);
	return r ? err__set(err, r, "%s", resp.message) : 0;
}

static void delete_job(struct cluster_pool *c, unsigned int job)
{
	json_auto_t *options = json_pack("{s:s}", "propagationPolicy", "Background");
	char name[JOB_NAME_SIZE];

	/* If this fails, ttlSecondsAfterFinished removes the Job later. */
	api_call(c, "DELETE", options, -1, NULL, NULL, JOBS "/%s", c->config.ns,
		 name_job(c, job, name));
}

static bool job_is_done(const struct cluster_pool *c, unsigned int job)
{
	for (size_t i = 0; i < c->pool.jobs; i++)
		if (c->runs[i].stage >= STAGE_SUBMITTED && c->runs[i].job == job)
			return false;
	return true;
}

/* Create one Job for as many of the new runs as fit into a ConfigMap. */
static int submit_new(struct cluster_pool *c, int wake_fd, struct error *err)
{
	json_auto_t *experiments = json_object(), *job = NULL, *created = NULL, *map = NULL;
	const unsigned int number = c->n_jobs + 1;
	unsigned int n = 0;
	size_t bytes = 0;
	char name[JOB_NAME_SIZE], index[16];
	int r;

	for (size_t i = 0; i < c->pool.jobs; i++) {
		struct pod_run *x = &c->runs[i];

		if (x->stage != STAGE_NEW || (n && bytes + strlen(x->yaml) > JOB_EXPERIMENTS_MAX))
			continue;
		bytes += strlen(x->yaml);
		x->job = number;
		x->index = n++;
		snprintf(index, sizeof(index), "%u", x->index);
		json_object_set_new(experiments, index, json_string(x->yaml));
	}
	if (!n)
		return 0;
	c->n_jobs = number;
	job = job__build(name_job(c, number, name), c->search_id, n, c->spec.image,
			 c->spec.chaos_image);
	/* Set this before the request, so that no pod update is missed. */
	for (size_t i = 0; i < c->pool.jobs; i++)
		if (c->runs[i].stage == STAGE_NEW && c->runs[i].job == number) {
			c->runs[i].stage = STAGE_SUBMITTED;
			c->runs[i].submitted_ns = clock__now();
		}
	r = api_call(c, "POST", job, wake_fd, &created, err, JOBS, c->config.ns);
	if (!r) {
		/* The ConfigMap has one experiment per index, and is deleted with the Job. */
		map = job__config_map(name, kube__meta(created, "uid"), experiments);
		r = api_call(c, "POST", map, wake_fd, NULL, err, CORE "configmaps", c->config.ns);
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

static int cluster__start(struct pool *p, const char *dir, const char *yaml, size_t id,
			  struct error *err)
{
	struct pod_run *r = ((struct cluster_pool *)p)->runs;

	(void)err;
	while (r->stage)
		r++;
	*r = (struct pod_run){
		.stage = STAGE_NEW, .id = id, .dir = xstrdup(dir), .yaml = xstrdup(yaml)};
	return 0;
}

/* Extract the run directory from the log of the pod. */
static int fetch(struct cluster_pool *c, struct pod_run *r, int wake_fd, struct pool_result *ret,
		 struct error *err)
{
	json_auto_t *archive = NULL;
	int status = api_call(c, "GET", NULL, wake_fd, &archive, err,
			      CORE "pods/%s/log?container=" JOB_CONTAINER, c->config.ns, r->pod);

	if (status)
		return status;
	r->tries = LOG_TRIES; /* the log is complete, so do not retry if a local write fails */
	return archive__unpack(archive, r->dir, ret, err);
}

/* Find out why a run makes no progress, and give up after a timeout. */
static void check_pending(struct cluster_pool *c, struct pod_run *r)
{
	const int64_t now = clock__now();
	json_auto_t *events = NULL;
	const json_t *last;
	char name[JOB_NAME_SIZE];

	if (now - (r->submitted_ns > c->progress_ns ? r->submitted_ns : c->progress_ns) >
	    PENDING_TIMEOUT_NS)
		return mark_lost(r, false, *r->reason ? r->reason : "its pod does not start", "");
	if (*r->reason && !c->warned_stuck && now - c->progress_ns > STUCK_NS &&
	    now - r->submitted_ns > STUCK_NS) {
		log_warn("the pods are pending: %s", r->reason);
		c->warned_stuck = true;
	}
	if (*r->pod || c->had_result || now - r->submitted_ns < NO_POD_NS ||
	    now - c->events_polled_ns < NO_POD_NS)
		return;
	c->events_polled_ns = now;
	/*
	 * A quota or an admission policy rejects the pods, not the Job. The Job's Events have the
	 * reason.
	 */
	if (api_call(c, "GET", NULL, -1, &events, NULL,
		     CORE "events?fieldSelector=involvedObject.name%%3D%s,type%%3DWarning",
		     c->config.ns, name_job(c, r->job, name)))
		return;
	last = json_object_get(events, "items");
	last = json_array_get(last, json_array_size(last) - 1);
	if (last)
		mark_lost(r, true, json__text(last, "reason", ""), json__text(last, "message", ""));
}

/* Returns 0 if @r has ended, -EAGAIN if it has not, and -EINTR after a signal. */
static int collect(struct cluster_pool *c, struct pod_run *r, int wake_fd, struct pool_result *ret)
{
	const unsigned int job = r->job;
	struct error err = {0};
	int status = 0;

	if (r->stage == STAGE_SUBMITTED)
		check_pending(c, r);
	if (r->stage < STAGE_DONE)
		return -EAGAIN;
	*ret = (struct pool_result){.id = r->id, .status = POOL_FAILED};
	if (r->stage == STAGE_DONE) {
		status = fetch(c, r, wake_fd, ret, &err);
		if (status == -EINTR)
			return status;
		/* The kubelet may not have written the whole log yet. */
		if (status && status != -EACCES && ++r->tries < LOG_TRIES)
			return -EAGAIN;
		c->had_result |= !status;
		if (status)
			mark_lost(r, true, "its result cannot be read", err.msg);
	}
	if (r->stage == STAGE_LOST) {
		ret->status = r->permanent && !c->had_result ? POOL_UNAVAILABLE : POOL_FAILED;
		snprintf(ret->message, sizeof(ret->message), "no pod can run trials: %s",
			 r->reason);
	}
	pod_run__reset(r);
	if (job_is_done(c, job))
		delete_job(c, job);
	return 0;
}

/* The API server has rejected the Job. Retry if the error may be transient, else end the search. */
static int handle_rejection(struct cluster_pool *c, const struct error *err,
			    struct pool_result *ret)
{
	const bool permanent = err->code == -EACCES || err->code == -EINVAL || err->code == -ENOENT;
	struct pod_run *r = c->runs;

	if (c->had_result && !permanent) {
		kube__wait(c->k, NULL, 0, clock__now() + TICK_NS);
		return -EAGAIN;
	}
	while (r->stage != STAGE_NEW)
		r++;
	*ret = (struct pool_result){.id = r->id, .status = POOL_UNAVAILABLE};
	snprintf(ret->message, sizeof(ret->message), "cannot create a Job in namespace %s: %s",
		 c->config.ns, err->msg);
	pod_run__reset(r);
	return 0;
}

static int cluster__wait(struct pool *p, int64_t timeout_ns, int wake_fd, struct pool_result *ret)
{
	struct cluster_pool *c = (struct cluster_pool *)p;
	const int64_t deadline = clock__now() + timeout_ns;
	struct pollfd wake = {.fd = wake_fd, .events = POLLIN};
	struct error err = {0};
	int r = submit_new(c, wake_fd, &err);

	if (r)
		return r == -EINTR ? -EAGAIN : handle_rejection(c, &err, ret);
	do {
		for (size_t i = 0; i < p->jobs; i++) {
			r = collect(c, &c->runs[i], wake_fd, ret);
			if (r != -EAGAIN)
				return r == -EINTR ? -EAGAIN : r;
		}
		r = kube__wait(c->k, &wake, 1, clock__now() + TICK_NS);
	} while (!r && clock__now() < deadline);
	return r < 0 && r != -EINTR ? r : -EAGAIN;
}

static void cluster__free(struct pool *p)
{
	struct cluster_pool *c = (struct cluster_pool *)p;

	for (size_t i = 0; i < p->jobs; i++) {
		const unsigned int job = c->runs[i].job;
		const bool sent = c->runs[i].stage >= STAGE_SUBMITTED;

		pod_run__reset(&c->runs[i]);
		if (sent && job_is_done(c, job))
			delete_job(c, job);
	}
	kube_watch__stop(c->watch);
	kube__close(c->k);
	kube_config__reset(&c->config);
	free(c);
}

static int watch(struct cluster_pool *c, struct error *err)
{
	char path[400], label[64];
	const struct kube_watch_spec s = {
		.path = path, .label_selector = label, .event = on_pod, .arg = c};
	int r;

	snprintf(label, sizeof(label), JOB_LABEL "=%s", c->search_id);
	snprintf(path, sizeof(path), CORE "pods", c->config.ns);
	/* Check the permission to list pods first. Without it, the search would wait forever. */
	r = api_call(c, "GET", NULL, -1, NULL, err, "%s?limit=1", path);
	if (r)
		return err__prefix(err, "cannot watch the pods of namespace %s", c->config.ns);
	return kube__watch(c->k, &s, &c->watch);
}

static int connect_cluster(struct cluster_pool *c, struct error *err)
{
	int r = kube_config__load(c->spec.kubeconfig, c->spec.context, &c->config, err);

	if (r)
		return r;
	if (c->spec.ns) {
		free(c->config.ns);
		c->config.ns = xstrdup(c->spec.ns);
	}
	r = kube__open(&c->config, &c->k, err);
	if (r)
		return r;
	return watch(c, err);
}

int cluster__open(const struct cluster_spec *s, size_t jobs, struct pool **ret, struct error *err)
{
	struct cluster_pool *c = xcalloc(1, sizeof(*c) + jobs * sizeof(c->runs[0]));
	uint64_t search_id;
	int r;

	if (getrandom(&search_id, sizeof(search_id), 0) != sizeof(search_id)) {
		free(c);
		return err__set(err, -EIO, "getrandom() failed");
	}
	c->pool = (struct pool){.jobs = jobs,
				.start = cluster__start,
				.wait = cluster__wait,
				.free = cluster__free};
	c->spec = *s;
	snprintf(c->search_id, sizeof(c->search_id), "%016llx", (unsigned long long)search_id);
	r = connect_cluster(c, err);
	if (r) {
		cluster__free(&c->pool);
		return r;
	}
	*ret = &c->pool;
	return 0;
}
