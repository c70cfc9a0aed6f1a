// SPDX-License-Identifier: GPL-2.0-only
/* collect_render.c: builds a Result from the nodes' records, in a separate process. */
#include "k8s/results/collect.h"

#include "run/run.h"
#include "k8s/results/record.h"
#include "judge/verdict/verdict.h"
#include "lib/array.h"
#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/os/process.h"
#include "lib/units.h"
#include "record/merge/merge.h"
#include "report/report.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <zlib.h>

static json_t *failed(const struct error *err)
{
	return json_pack("{s:s}", "error", err->msg);
}

struct merge_inputs {
	struct merge_input *v;
	size_t n;
};

static void merge_inputs__reset(struct merge_inputs *p)
{
	for (size_t i = 0; i < p->n; i++)
		free((char *)p->v[i].file);
	free(p->v);
}

static void merge_inputs__add(struct merge_inputs *p, const char *dir, const char *segment,
			      const json_t *record)
{
	const json_t *offset = json_object_get(record, "offset_ns"),
		     *epsilon = json_object_get(record, "epsilon_ns");
	const char *node = json_string_value(json_object_get(record, "node"));
	bool known = json_is_integer(offset) && json_is_integer(epsilon);

	*ARRAY_ADD(p->v, p->n) = (struct merge_input){
		.file = xasprintf("%s/%s/%s/events.jsonl", dir, node, segment),
		.node = node,
		.clock_offset_ns = known ? json_integer_value(offset) : RECORD_CLOCK_UNKNOWN,
		.clock_epsilon_ns = known ? json_integer_value(epsilon) : RECORD_CLOCK_UNKNOWN,
	};
}

static int merge_inputs__add_node(struct merge_inputs *p, const char *dir, const json_t *record)
{
	struct dirent **v = NULL;
	char path[PATH_MAX];
	int n;

	snprintf(path, sizeof(path), "%s/%s", dir,
		 json_string_value(json_object_get(record, "node")));
	n = scandir(path, &v, record__is_segment, versionsort);
	for (int i = 0; i < n; i++) {
		merge_inputs__add(p, dir, v[i]->d_name, record);
		free(v[i]);
	}
	free(v);
	return n < 0 ? -errno : 0;
}

/* A record may be complete although its agent has failed, for example to delete a pod. */
static json_t *failed_end(const json_t *records)
{
	const json_t *x;
	size_t i;

	json_array_foreach(records, i, x)
		if (json_object_get(x, "failure"))
			return json_pack("{s:s,s:o}", "status", "failed", "reason",
					 json_sprintf("%s: %s", json__text(x, "node", ""),
						      json__text(x, "failure", "")));
	return NULL;
}

static int merge(const struct collect_render *rd, const char *out, struct error *err)
{
	_cleanup_(merge_inputs__reset) struct merge_inputs inputs = {0};
	json_auto_t *end = failed_end(rd->records);
	const json_t *x;
	char path[PATH_MAX];
	size_t i;
	int r = 0;

	json_array_foreach(rd->records, i, x) {
		r = merge_inputs__add_node(&inputs, rd->dir, x);
		if (r)
			return err__set(err, r, "%s: %s", rd->dir, strerror(-r));
	}
	/* Missing nodes are written into the record, so that summary, JUnit and report agree. */
	r = record__merge_coordinated(inputs.v, inputs.n, rd->missing, end, out, err);
	json_array_foreach(rd->records, i, x) {
		snprintf(path, sizeof(path), "%s/%s", rd->dir,
			 json_string_value(json_object_get(x, "node")));
		run_dir__remove(path);
	}
	return r;
}

struct result_data {
	json_t *data, *binary;
	char omitted[512]; /* names of files that did not fit */
	size_t bytes;
};

/* Read and compress @file. Returns -EFBIG if the result exceeds COLLECT_RESULT_BYTES. */
static int read_compressed(const char *file, char **ret, size_t *ret_n)
{
	_cleanup_close_ int fd = open(file, O_RDONLY | O_CLOEXEC);
	_cleanup_free_ uint8_t *in = xmalloc(65536), *out = xmalloc(COLLECT_RESULT_BYTES);
	z_stream z = {.next_out = out, .avail_out = COLLECT_RESULT_BYTES};
	int state = Z_OK;
	ssize_t n;

	if (deflateInit2(&z, 9, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY) != Z_OK)
		return -ENOMEM;
	do {
		n = read(fd, in, 65536);
		z.next_in = in;
		z.avail_in = n > 0 ? (uInt)n : 0;
		if (n >= 0)
			state = deflate(&z, n ? Z_NO_FLUSH : Z_FINISH);
	} while (n > 0 && state == Z_OK && z.avail_out);
	*ret_n = COLLECT_RESULT_BYTES - z.avail_out;
	*ret = (char *)TAKE_PTR(out);
	deflateEnd(&z);
	return state == Z_STREAM_END ? 0 : n < 0 ? -EIO : -EFBIG;
}

static void add_file(struct result_data *v, const struct collect_render *rd, const char *name,
		     bool packed)
{
	_cleanup_free_ char *bytes = NULL, *base64 = NULL;
	char file[PATH_MAX], key[64], size[32];
	size_t n = 0, used = strlen(v->omitted);
	struct stat st = {0};
	int r;

	snprintf(file, sizeof(file), "%s/%s", rd->dir, name);
	snprintf(key, sizeof(key), "%s%s", name, packed ? ".gz" : "");
	r = packed ? read_compressed(file, &bytes, &n)
		   : file__read_at(AT_FDCWD, file, COLLECT_RESULT_BYTES, false, &bytes, &n);
	if (r || v->bytes + n > COLLECT_RESULT_BYTES) {
		stat(file, &st);
		snprintf(v->omitted + used, sizeof(v->omitted) - used,
			 "%s%s (%s) does not fit into the Result: it is on node %s in %s",
			 used ? "; " : "", name,
			 units__format_size((uint64_t)st.st_size, size, sizeof(size)), rd->node,
			 rd->dir);
		return;
	}
	v->bytes += n;
	if (packed) {
		base64 = base64__encode(xmalloc(BASE64_SIZE(n)), bytes, n);
		json_object_set_new(v->binary, key, json_string(base64));
	} else {
		json_object_set_new(v->data, key, json_stringn(bytes, n));
	}
}

/* Add what only the collector knows to the summary, and write summary.json. */
static int add_collector(const struct collect_render *rd, json_t *summary)
{
	json_t *cluster = json_object_get(summary, "cluster");
	char file[PATH_MAX];

	if (!json_is_object(cluster)) {
		cluster = json_object();
		json_object_set_new(summary, "cluster", cluster);
	}
	json_object_set_new(cluster, "collector", json_string(rd->node));
	snprintf(file, sizeof(file), "%s/summary.json", rd->dir);
	return json_dump_file(summary, file, JSON_INDENT(2) | JSON_REAL_PRECISION(15));
}

static json_t *result(const struct collect_render *rd, const json_t *summary)
{
	struct result_data v = {.data = json_object(), .binary = json_object()};
	json_t *brief = collect__short_summary(summary);

	add_file(&v, rd, "summary.json", false);
	add_file(&v, rd, "junit.xml", false);
	add_file(&v, rd, "report.html", true);
	if (json_array_size(rd->missing))
		json_object_set(brief, "missing", (json_t *)rd->missing);
	if (v.omitted[0])
		json_object_set_new(brief, "left_out", json_string(v.omitted));
	return json_pack("{s:s,s:o,s:o,s:o}", "verdict", verdict__name(summary__verdict(summary)),
			 "summary", brief, "data", v.data, "binary", v.binary);
}

json_t *collect__render(void *render, int progress_fd)
{
	const struct collect_render *rd = render;
	struct error err = {0};
	json_t *summary = NULL, *o;
	char merged[PATH_MAX];

	(void)progress_fd;
	if (rd->memory && process__limit_memory(rd->memory, true))
		return json_pack("{s:s}", "error", "its memory cannot be limited");
	snprintf(merged, sizeof(merged), "%s/events.jsonl", rd->dir);
	if (merge(rd, merged, &err) < 0 || report__render(rd->dir, &summary, &err) < 0)
		return failed(&err);
	if (add_collector(rd, summary) < 0)
		err__set(&err, -EIO, "%s/summary.json: cannot be written", rd->dir);
	o = err.code ? failed(&err) : result(rd, summary);
	json_decref(summary);
	return o;
}
