// SPDX-License-Identifier: GPL-2.0-only
/* submit_fetch.c: downloads the nodes' records into a run directory. */
#include "cli/submit.h"

/* Uses the collector's functions to make the report. */
#include "k8s/agent/collect.h"
#include "k8s/agent/record.h"
#include "k8s/client/json.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/json.h"

#include <fcntl.h>
#include <string.h>

#define TRIES 5
#define AGAIN_NS (1 * NS_PER_S)

struct fetching {
	struct kube *k;
	const char *ns, *uid, *dir;
	int wake_fd;
	bool unread; /* the server may have a part that could not be read */
};

/* Wait. -EINTR: @f->wake_fd became readable. */
static int pause_for(const struct fetching *f, int64_t ns)
{
	struct pollfd p = {.fd = f->wake_fd, .events = POLLIN};
	int64_t end = clock__now() + ns;
	int r = 0;

	while (!r && clock__now() < end)
		r = kube__wait(f->k, &p, 1, end);
	return r > 0 ? -EINTR : r;
}

/* Send a request. Repeat it if there is no answer, or a temporary error. */
static int get(const struct fetching *f, const struct kube_request *rq, struct kube_answer *a,
	       json_t **ret_map)
{
	int r = 0;

	for (int i = 0; i < TRIES; i++) {
		r = i ? pause_for(f, AGAIN_NS) : 0;
		r = r ?: kube__call(f->k, rq, f->wake_fd, a, ret_map);
		if (!r || r == -EINTR || (a->status >= 300 && a->status < 500 && a->status != 429))
			break;
	}
	return r;
}

static int fetch_chunk(struct fetching *f, const char *node, unsigned int i,
		       struct record_unpack *u, struct error *err)
{
	char name[RECORD_NAME_MAX], path[512];
	struct kube_request rq = {.method = "GET", .path = path, .timeout_ns = 120 * NS_PER_S};
	json_auto_t *map = NULL;
	const json_t *chunk;
	struct kube_answer a;
	int r;

	record__map_name(f->uid, node, i, name, sizeof(name));
	snprintf(path, sizeof(path), RESULTS "/%s", f->ns, name);
	r = get(f, &rq, &a, &map);
	f->unread = f->unread || (r && r != -ENOENT);
	if (r)
		return err__set(err, r, "the record of node %s, chunk %u: %s", node, i, a.why);
	chunk = json_object_get(json_object_get(map, "binaryData"), "chunk");
	if (!json_is_string(chunk))
		return err__set(err, -EBADMSG, "the record of node %s, chunk %u: it holds none",
				node, i);
	return record_unpack__chunk(u, json_string_value(chunk), json_string_length(chunk), err);
}

static int fetch_node(struct fetching *f, const json_t *have, struct error *err)
{
	const char *node = json__text(have, "node", NULL);
	json_int_t n = json__integer(have, "chunks", 0);
	struct record_unpack *u = NULL;
	int r = record_unpack__open(f->dir, node, RECORD_BYTES_MAX, &u, err);

	for (unsigned int i = 0; !r && i < n; i++)
		r = fetch_chunk(f, node, i, u, err);
	if (!r)
		r = record_unpack__end(u, err);
	record_unpack__free(u);
	return r;
}

/* Find the nodes with and without records, as the collector does. */
static void judge(const json_t *obj, json_t **ret_have, json_t **ret_missing)
{
	json_auto_t *copy = json_deep_copy(obj);
	int64_t at;

	json_object_del(json_object_get(copy, "status"), "verdict");
	collect__judge(copy, NULL, 0, INT64_MAX, &at, ret_have, ret_missing);
}

static int render(const char *dir, const json_t *have, const json_t *missing, json_t **ret_summary,
		  struct error *err)
{
	struct collect_render rd = {
		.dir = dir, .node = "chaos run", .have = have, .missing = missing};
	json_auto_t *o = collect__render(&rd, -1);
	const char *why = json__text(o, "error", NULL);
	_cleanup_free_ char *path = xasprintf("%s/summary.json", dir);

	if (why)
		return err__set(err, -EIO, "%s", why);
	*ret_summary = json_load_file(path, 0, NULL);
	return *ret_summary ? 0 : err__set(err, -EIO, "%s cannot be read", path);
}

int submit__fetch(struct kube *k, const struct submission *s, const json_t *obj, const char *dir,
		  int wake_fd, json_t **ret_summary, bool *ret_unread, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/experiment.yaml", dir);
	const char *uid = kube__meta(obj, "uid");
	struct fetching f = {.k = k, .ns = s->ns, .uid = uid ?: "", .dir = dir, .wake_fd = wake_fd};
	json_auto_t *have = NULL, *missing = NULL;
	int r = file__create(AT_FDCWD, path, s->text);

	judge(obj, &have, &missing);
	if (r)
		err__set(err, r, "%s: %s", dir, strerror(-r));
	else if (!json_array_size(have))
		r = err__set(err, -ENOENT, "no node has a record of it");
	for (size_t i = 0; !r && i < json_array_size(have);) {
		const json_t *x = json_array_get(have, i);
		struct error why = {0};

		r = fetch_node(&f, x, &why);
		if (r == -EINTR)
			err__set(err, r, "interrupted while its record was fetched");
		i += !r;
		if (!r || r == -EINTR)
			continue;
		r = 0;
		fprintf(stderr, "chaos: %s\n", why.msg);
		json_array_append_new(missing,
				      json_pack("{s:O,s:o}", "node", json_object_get(x, "node"),
						"why", collect__words(256, "", why.msg)));
		json_array_remove(have, i);
	}
	if (!r && !json_array_size(have))
		r = err__set(err, -EIO, "no node's record of it can be read");
	if (!r)
		r = render(dir, have, missing, ret_summary, err);
	*ret_unread = f.unread;
	return r;
}
