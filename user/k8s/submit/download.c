// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/submit/download.h"

#include "k8s/client/json.h"
#include "k8s/resource/status.h"
#include "k8s/results/collect.h"
#include "k8s/results/record.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/json.h"

#include <fcntl.h>
#include <string.h>

#define ATTEMPTS_MAX 5
#define RETRY_NS (1 * NS_PER_S)

struct download {
	struct kube *k;
	const char *ns, *uid, *dir;
	int wake_fd;
	bool incomplete; /* the API server may have data that could not be read */
};

/* Returns -EINTR if the wake descriptor becomes readable first. */
static int sleep_for(const struct download *d, int64_t ns)
{
	struct pollfd p = {.fd = d->wake_fd, .events = POLLIN};
	int64_t end = clock__now() + ns;
	int r = 0;

	while (!r && clock__now() < end)
		r = kube__wait(d->k, &p, 1, end);
	return r > 0 ? -EINTR : r;
}

/* Send a request, and retry it if there is no response or a transient error. */
static int get_with_retry(const struct download *d, const struct kube_request *rq,
			  struct kube_response *resp, json_t **ret_result)
{
	for (int attempt = 1;; attempt++) {
		int r = kube__call(d->k, rq, d->wake_fd, resp, ret_result);

		if (!r || r == -EINTR || attempt == ATTEMPTS_MAX ||
		    (resp->status >= 300 && resp->status < 500 && resp->status != 429))
			return r;
		r = sleep_for(d, RETRY_NS);
		if (r)
			return r;
	}
}

static int fetch_chunk(struct download *d, const char *node, unsigned int i,
		       struct record_unpack *u, struct error *err)
{
	char name[RECORD_NAME_MAX], path[512];
	struct kube_request rq = {.method = "GET", .path = path, .timeout_ns = 120 * NS_PER_S};
	json_auto_t *result = NULL;
	const json_t *chunk;
	struct kube_response resp;
	int r;

	record__result_name(d->uid, node, i, name, sizeof(name));
	snprintf(path, sizeof(path), RESULTS "/%s", d->ns, name);
	r = get_with_retry(d, &rq, &resp, &result);
	d->incomplete = d->incomplete || (r && r != -ENOENT);
	if (r)
		return err__set(err, r, "the record of node %s, chunk %u: %s", node, i,
				resp.message);
	chunk = json_object_get(json_object_get(result, "binaryData"), "chunk");
	if (!json_is_string(chunk))
		return err__set(err, -EBADMSG, "the record of node %s, chunk %u: it has no data",
				node, i);
	return record_unpack__chunk(u, json_string_value(chunk), json_string_length(chunk), err);
}

static int fetch_node(struct download *d, const json_t *record, struct error *err)
{
	_cleanup_(cleanup_record_unpack) struct record_unpack *u = NULL;
	const char *node = json__text(record, "node", NULL);
	json_int_t n = json__integer(record, "chunks", 0);
	int r;

	r = record_unpack__open(d->dir, node, RECORD_BYTES_MAX, &u, err);
	if (r)
		return r;
	for (unsigned int i = 0; i < n; i++) {
		r = fetch_chunk(d, node, i, u, err);
		if (r)
			return r;
	}
	return record_unpack__finish(u, err);
}

/* Find the nodes with and without records, as the collector does. */
static void list_records(const json_t *obj, json_t **ret_records, json_t **ret_missing)
{
	json_auto_t *copy = json_deep_copy(obj);
	int64_t at;

	json_object_del(json_object_get(copy, "status"), "verdict");
	collect__check(copy, NULL, 0, INT64_MAX, &at, ret_records, ret_missing);
}

static int render(const char *dir, const json_t *records, const json_t *missing,
		  json_t **ret_summary, struct error *err)
{
	struct collect_render rd = {
		.dir = dir, .node = "chaos run", .records = records, .missing = missing};
	json_auto_t *o = collect__render(&rd, -1);
	const char *cause = json__text(o, "error", NULL);
	_cleanup_free_ char *path = xasprintf("%s/summary.json", dir);

	if (cause)
		return err__set(err, -EIO, "%s", cause);
	*ret_summary = json_load_file(path, 0, NULL);
	return *ret_summary ? 0 : err__set(err, -EIO, "%s cannot be read", path);
}

int download__records(struct kube *k, const struct submission *s, const json_t *obj,
		      const struct download_options *opts, json_t **ret_summary,
		      bool *ret_incomplete, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/experiment.yaml", opts->dir);
	struct download d = {.k = k,
			     .ns = s->ns,
			     .uid = kube__meta(obj, "uid") ?: "",
			     .dir = opts->dir,
			     .wake_fd = opts->wake_fd};
	json_auto_t *records = NULL, *missing = NULL;
	int r;

	*ret_incomplete = false;
	r = file__create(AT_FDCWD, path, s->text);
	if (r)
		return err__set(err, r, "%s: %s", opts->dir, strerror(-r));
	list_records(obj, &records, &missing);
	if (!json_array_size(records))
		return err__set(err, -ENOENT, "no node has a record of it");
	for (size_t i = 0; i < json_array_size(records);) {
		const json_t *x = json_array_get(records, i);
		struct error node_err = {0};

		r = fetch_node(&d, x, &node_err);
		*ret_incomplete = d.incomplete;
		if (r == -EINTR)
			return err__set(err, r, "interrupted while downloading the record");
		if (!r) {
			i++;
			continue;
		}
		opts->warn(opts->arg, node_err.msg);
		json_array_append_new(missing,
				      json_pack("{s:O,s:o}", "node", json_object_get(x, "node"),
						"why", status__message(256, "", node_err.msg)));
		json_array_remove(records, i);
	}
	if (!json_array_size(records))
		return err__set(err, -EIO, "no node's record of it can be read");
	return render(opts->dir, records, missing, ret_summary, err);
}
