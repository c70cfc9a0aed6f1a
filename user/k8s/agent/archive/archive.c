// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/archive/archive.h"

#include "k8s/agent/archive/bucket.h"
#include "k8s/agent/run/work_dir.h"
#include "k8s/agent/server/http.h"
#include "k8s/client/json.h"
#include "k8s/resource/timestamp.h"
#include "k8s/results/record.h"
#include "lib/array.h"
#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/text.h"
#include "run/run.h"

#include <string.h>
#include <sys/stat.h>

struct archive {
	const struct agent_options *o;
	const struct archive_limits *limits;
	struct kube *kube;
	struct http_server *http;
	struct bucket *bucket; /* NULL: none */
	int64_t upload_at_ns;  /* when to upload the next report; INT64_MAX if all are uploaded */
};

/* This file marks the directory of a report that has been uploaded to the bucket. */
#define UPLOADED_MARKER "copied"
enum { RETRY_S = 60 }; /* after a failure */

static const struct {
	const char *name, *type, *link;
	bool gzip; /* stored in a Result as NAME.gz */
} files[] = {
	{"report.html", "text/html; charset=utf-8", "report", true},
	{"junit.xml", "text/xml", "junit.xml"},
	{"summary.json", "application/json", "summary.json"},
};

/* --- the directories, NAMESPACE_RESULT_RUN ---------------------------------------------------- */

/* The name of an incomplete directory starts with a dot. */
static bool is_report_name(const char *s, size_t n)
{
	return n && *s != '.' && strspn(s, "abcdefghijklmnopqrstuvwxyz0123456789.-_") >= n;
}

struct archived_report {
	char name[NAME_MAX + 1];
	int64_t at_ns;
	size_t newer; /* how many reports of its namespace are newer */
};

static int newest_first(const void *a, const void *b)
{
	const struct archived_report *x = a, *y = b;

	return CMP(y->at_ns, x->at_ns);
}

static int by_namespace(const void *a, const void *b)
{
	const char *x = ((const struct archived_report *)a)->name,
		   *y = ((const struct archived_report *)b)->name;

	return strncmp(x, y, strcspn(x, "_") + 1) ?: newest_first(a, b);
}

static int round_robin(const void *a, const void *b)
{
	const struct archived_report *x = a, *y = b;

	return CMP(x->newer, y->newer) ?: newest_first(a, b);
}

/* Sort round-robin: the newest report of each namespace, then the second newest, and so on. */
static void sort_round_robin(struct archived_report *v, size_t n)
{
	if (!n)
		return;
	qsort(v, n, sizeof(*v), by_namespace);
	for (size_t i = 1; i < n; i++)
		if (!strncmp(v[i].name, v[i - 1].name, strcspn(v[i].name, "_") + 1))
			v[i].newer = v[i - 1].newer + 1;
	qsort(v, n, sizeof(*v), round_robin);
}

/* All reports, the newest first, or NULL if there are none. */
static struct archived_report *list_reports(const struct archive *a, size_t *ret_n)
{
	_cleanup_closedir_ DIR *d = opendir(a->o->dir);
	struct archived_report *v = NULL;

	*ret_n = 0;
	for (const struct dirent *e; d && (e = readdir(d));) {
		struct stat st;
		struct archived_report *k;

		if (!is_report_name(e->d_name, strlen(e->d_name)) ||
		    fstatat(dirfd(d), e->d_name, &st, 0) < 0 || !S_ISDIR(st.st_mode))
			continue;
		k = ARRAY_ADD(v, *ret_n);
		k->at_ns = timespec_ns(&st.st_mtim);
		snprintf(k->name, sizeof(k->name), "%s", e->d_name);
	}
	if (v)
		qsort(v, *ret_n, sizeof(*v), newest_first);
	return v;
}

static void apply_retention(const struct archive *a)
{
	const struct archive_limits *limits = a->limits;
	uint64_t bytes = 0;
	size_t n;
	_cleanup_free_ struct archived_report *v = list_reports(a, &n);

	sort_round_robin(v, n);
	for (size_t i = 0; i < n; i++) {
		_cleanup_free_ char *path = work_dir__path(a->o->dir, v[i].name);

		bytes += work_dir__bytes(path);
		if ((limits->runs && i >= limits->runs) ||
		    (limits->bytes && bytes > limits->bytes) ||
		    (limits->age_ns && v[i].at_ns < clock__realtime() - limits->age_ns))
			run_dir__remove(path);
	}
}

/* --- saving Results --------------------------------------------------------------------------- */

static int write_file(const char *directory, const char *name, const void *v, size_t n)
{
	_cleanup_free_ char *path = work_dir__path(directory, name);
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);

	return fd < 0 ? -errno : file__write_all(fd, v, n);
}

/* A file that did not fit into the Result is skipped. */
static int write_result_file(const char *directory, const json_t *result, size_t i)
{
	char key[32];
	const json_t *v;
	_cleanup_free_ char *bytes = NULL;
	ssize_t n;

	snprintf(key, sizeof(key), "%s%s", files[i].name, files[i].gzip ? ".gz" : "");
	v = json_object_get(json_object_get(result, files[i].gzip ? "binaryData" : "data"), key);
	if (!json_is_string(v))
		return 0;
	if (!files[i].gzip)
		return write_file(directory, key, json_string_value(v), json_string_length(v));
	bytes = xmalloc(json_string_length(v) + 1);
	n = base64__decode(bytes, json_string_length(v), json_string_value(v),
			   json_string_length(v));
	return n < 0 ? (int)n : write_file(directory, key, bytes, (size_t)n);
}

/* When the report was written. The Result itself may be older, if an earlier run created it. */
static int64_t written_at(const json_t *result)
{
	const json_t *meta = json_object_get(result, "metadata"), *change;
	int64_t last = timestamp__get(meta, "creationTimestamp");
	size_t i;

	json_array_foreach(json_object_get(meta, "managedFields"), i, change)
		if (timestamp__get(change, "time") > last)
			last = timestamp__get(change, "time");
	return last;
}

/* All Results are listed again after a restart, so a directory gets the time of its report. */
static int set_time(const char *directory, const json_t *result)
{
	const int64_t at = written_at(result);
	const struct timespec t[2] = {{.tv_nsec = UTIME_OMIT},
				      {.tv_sec = at / NS_PER_S, .tv_nsec = at ? 0 : UTIME_NOW}};

	return utimensat(AT_FDCWD, directory, t, 0) < 0 ? -errno : 0;
}

/* Write the report to @temporary, and then rename that, so that @directory is always complete. */
static int write_report(const char *temporary, const char *directory, const json_t *result)
{
	int r;

	run_dir__remove(temporary);
	if (mkdir(temporary, 0700) < 0)
		return -errno;
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		r = write_result_file(temporary, result, i);
		if (r)
			return r;
	}
	r = set_time(temporary, result);
	if (r)
		return r;
	return rename(temporary, directory) < 0 ? -errno : 0;
}

static void save(struct archive *a, const json_t *result)
{
	const char *run = json__text(json_object_get(json_object_get(result, "metadata"), "labels"),
				     RECORD_LABEL_RUN, "");
	_cleanup_free_ char *directory = NULL, *temporary = NULL;
	char name[NAME_MAX + 1];
	int r;

	/* The namespace and the run have up to 63 characters each, and must not be cut off. */
	snprintf(name, sizeof(name), "%s_%.126s_%s", kube__meta(result, "namespace") ?: "",
		 kube__meta(result, "name"), run);
	if (!is_report_name(name, strlen(name)))
		return;
	directory = xasprintf("%s/%s", a->o->dir, name);
	temporary = xasprintf("%s/.%s", a->o->dir, name);
	if (!access(directory, F_OK))
		return;
	r = write_report(temporary, directory, result);
	if (r)
		log_warn("%s: %s", directory, strerror(-r));
	if (a->upload_at_ns == INT64_MAX)
		a->upload_at_ns = 0;
	apply_retention(a);
}

/* --- the bucket ------------------------------------------------------------------------------- */

static int upload_report(struct archive *a, const char *directory, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", a->o->dir, directory);
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		_cleanup_free_ char *name = xasprintf("%s/%s", directory, files[i].name),
				    *from = xasprintf("%s/%s%s", a->o->dir, name,
						      files[i].gzip ? ".gz" : ""),
				    *bytes = NULL;
		size_t n;

		/* The file did not fit into the Result. */
		if (file__read_at(AT_FDCWD, from, RECORD_BYTES_MAX, false, &bytes, &n))
			continue;
		r = bucket__put(a->bucket, name, files[i].type, files[i].gzip, bytes, n, err);
		if (r)
			return r;
	}
	r = write_file(path, UPLOADED_MARKER, "", 0);
	return r ? err__set(err, r, "%s: %s", path, strerror(-r)) : 0;
}

/* Upload one report at a time, so that the HTTP server can respond in between. */
static void upload_next(struct archive *a)
{
	size_t n;
	_cleanup_free_ struct archived_report *v = NULL;
	struct error err = {0};

	if (!a->bucket || clock__now() < a->upload_at_ns)
		return;
	a->upload_at_ns = INT64_MAX;
	v = list_reports(a, &n);
	for (size_t i = 0; i < n; i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s", a->o->dir, v[i].name),
				    *marker = xasprintf("%s/" UPLOADED_MARKER, path);
		struct stat st;

		if (!access(marker, F_OK))
			continue;
		a->upload_at_ns = 0;
		/* Writing the marker changes the directory's mtime, which is restored below. */
		if (stat(path, &st) < 0)
			return;
		if (upload_report(a, v[i].name, &err)) {
			log_warn("bucket: %s: %s; retrying in %d s", v[i].name, err.msg, RETRY_S);
			a->upload_at_ns = clock__now() + RETRY_S * NS_PER_S;
		}
		utimensat(AT_FDCWD, path, (const struct timespec[2]){st.st_atim, st.st_mtim}, 0);
		return;
	}
}

static void on_result(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	if (ev == KUBE_UPDATED)
		save(arg, obj);
	else if (ev == KUBE_DISCONNECTED)
		log_warn("results: %s", message ? message : "disconnected");
}

/* --- the pages -------------------------------------------------------------------------------- */

static void put_row(const struct archive *a, const struct archived_report *k, struct text *t)
{
	_cleanup_free_ char *path = xasprintf("%s/%s/summary.json", a->o->dir, k->name);
	json_auto_t *summary = json_load_file(path, 0, NULL);
	const char *verdict = json__text(summary, "verdict", "unknown");
	const char *name = strchr(k->name, '_'), *end = strrchr(k->name, '_');
	time_t s = (time_t)(k->at_ns / NS_PER_S);
	struct tm tm;
	char at[32];

	if (!name || name == end)
		return;
	strftime(at, sizeof(at), "%F %T", gmtime_r(&s, &tm));
	text__add(t, "<tr><td>%s<td>%.*s<td>%.*s", at, (int)(name - k->name), k->name,
		  (int)(end - name - 1), name + 1);
	if (strspn(verdict, "abcdefghijklmnopqrstuvwxyz") == strlen(verdict))
		text__add(t, "<td class=%s>%s", verdict, verdict);
	text__add(t, "<td>");
	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		text__add(t, "<a href=\"%s/%s\">%s</a> ", k->name, files[i].name, files[i].link);
	text__add(t, "\n");
}

static void index_page(const struct archive *a, struct server_response *ret)
{
	struct text t = {0};
	size_t n;
	_cleanup_free_ struct archived_report *v = list_reports(a, &n);

	text__add(
		&t,
		"<!doctype html><meta charset=utf-8><title>Runs of chaos</title><style>body{font:15px system-ui;margin:2em}td,th{padding:.3em 1em .3em 0;text-align:left}.pass{color:#187a2f}.fail{color:#c0211f}</style><h1>Runs</h1><table><tr><th>Time (UTC)<th>Namespace<th>Result<th>Verdict<th>\n");
	for (size_t i = 0; i < n; i++)
		put_row(a, &v[i], &t);
	text__add(&t, "</table>\n");
	ret->len = t.n;
	ret->body = text__take(&t);
	ret->status = 200;
	ret->type = "text/html; charset=utf-8";
}

static void serve_page(void *arg, const struct server_request *rq, struct server_response *ret)
{
	const char *directory = rq->path + 1, *file = strchr(directory, '/');
	const struct archive *a = arg;

	if (!*directory) {
		index_page(a, ret);
		return;
	}
	for (size_t i = 0; file && i < ARRAY_SIZE(files); i++) {
		_cleanup_free_ char *path = NULL;

		if (strcmp(file + 1, files[i].name) != 0 ||
		    !is_report_name(directory, (size_t)(file - directory)))
			continue;
		path = xasprintf("%s/%s%s", a->o->dir, directory, files[i].gzip ? ".gz" : "");
		if (file__read_at(AT_FDCWD, path, RECORD_BYTES_MAX, false, &ret->body, &ret->len))
			return;
		ret->status = 200;
		ret->type = files[i].type;
		ret->gzip = files[i].gzip;
	}
}

/* --- the event loop --------------------------------------------------------------------------- */

static int wait_for_events(struct archive *a)
{
	struct pollfd fds[] = {{.fd = a->o->wake_fd, .events = POLLIN},
			       {.fd = http_server__fd(a->http), .events = POLLIN}};
	int64_t next = http_server__step(a->http);
	int r;

	if (a->bucket && a->upload_at_ns < next)
		next = a->upload_at_ns;
	r = kube__wait(a->kube, fds, ARRAY_SIZE(fds), next);
	return r < 0 && r != -EINTR ? r : 0;
}

static void cleanup_archive(struct archive *a)
{
	bucket__close(a->bucket);
	http_server__close(a->http);
	kube__close(a->kube);
}

int archive__run(struct agent_options *o, const struct archive_limits *limits, struct error *err)
{
	_cleanup_(cleanup_archive) struct archive a = {.o = o, .limits = limits};
	/* Watch only reports, not the records of single nodes. */
	struct kube_watch_spec spec = {
		.label_selector = RECORD_LABEL_RUN ",!" RECORD_LABEL_NODE,
		.page = 10, /* a Result has up to 1 MiB */
		.event = on_result,
		.arg = &a,
	};
	_cleanup_free_ char *path =
		xasprintf("/apis/netchaos.dev/v1alpha1/%s%s%sresults", o->ns ? "namespaces/" : "",
			  o->ns ? o->ns : "", o->ns ? "/" : "");
	struct kube_watch *watch;
	int r;

	spec.path = path;
	r = limits->bucket ? bucket__open(limits->bucket, &a.bucket, err) : 0;
	if (r)
		return r;
	r = kube__open(&o->kube, &a.kube, err);
	if (r)
		return r;
	r = http_server__open(o->listen, serve_page, &a, &a.http, err);
	if (r)
		return r;
	log_info("reports: port %u", http_server__port(a.http));
	r = kube__watch(a.kube, &spec, &watch);
	if (r)
		return err__set(err, r, "%s", strerror(-r));
	while (!*o->stop) {
		upload_next(&a);
		r = wait_for_events(&a);
		if (r)
			return err__set(err, r, "%s", strerror(-r));
	}
	return 0;
}
