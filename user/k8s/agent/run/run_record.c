// SPDX-License-Identifier: GPL-2.0-only
/* run_record.c: sends the record of a run as Results, which are deleted with the object. */
#include "k8s/agent/run/runs_internal.h"

#include "k8s/pods/resolve.h"
#include "k8s/client/json.h"
#include "lib/cleanup.h"

#include <string.h>

/* If one chunk is refused this many times, the record stays on the node. */
enum { REFUSALS_MAX = 5 };

static json_t *chunk_map(const struct agent_run *r, const char *name, const char *base64)
{
	char run[RECORD_NAME_MAX], node[RECORD_NAME_MAX];

	return json_pack("{s:s,s:s,s:{s:s,s:s,s:{s:s,s:s},s:[{s:s,s:s,s:s,s:s}]},s:{s:s}}",
			 "apiVersion", RESULT_VERSION, "kind", "Result", "metadata", "name", name,
			 "namespace", r->ns, "labels", RECORD_LABEL_RUN,
			 record__label(r->uid, run, sizeof(run)), RECORD_LABEL_NODE,
			 record__label(r->runs->c.node, node, sizeof(node)), "ownerReferences",
			 "apiVersion", r->kind->group_version, "kind", r->kind->kind, "name",
			 r->name, "uid", r->uid, "binaryData", "chunk", base64);
}

static void give_up(struct agent_run *r, const char *why)
{
	_cleanup_free_ char *words =
		xasprintf("the record stays in %s on this node: %s", r->directory, why);

	agent_run__set_message(r, words);
	r->record = RECORD_LOST;
}

/* The same request will fail again: a quota, a policy (webhooks answer 400) or a limit. */
static bool is_refused(int status)
{
	return status >= 400 && status < 429 && status != 401 && status != 404 && status != 408 &&
	       status != 409;
}

static void chunk_done(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;

	/* It exists from an earlier upload, which had fewer segments or was interrupted. */
	if (a->status == 409 && !r->replace) {
		r->replace = true;
		r->dirty = true;
		return;
	}
	if (agent_run__answered(c, a)) {
		r->replace = false;
		if (++r->next_chunk == r->size.chunks)
			r->record = RECORD_SENT;
		return;
	}
	r->replace = r->replace && a->status != 404;
	if (is_refused(a->status) && c->backoff.failures >= REFUSALS_MAX)
		give_up(r, a->message);
}

/* Pack a small record at once and a large one in another process. */
static void pack(struct agent_run *r)
{
	_cleanup_free_ char *file = run_dir__path(r->directory, "record.gz");
	struct error err = {0};
	int rc = r->packing ? record__pack_poll(r->packing, &r->size, &err)
			    : record__pack_begin(r->directory, file, &r->packing, &r->size, &err);

	if (!rc)
		return;
	job__free(TAKE_PTR(r->packing));
	if (rc > 0) {
		r->record = RECORD_PACKED;
		r->next_chunk = 0;
	} else if (rc == -ENOENT) {
		r->record = RECORD_LOST;
		if (!r->message)
			agent_run__set_message(r, "nothing was recorded on this node");
	} else {
		give_up(r, err.msg);
	}
}

void agent_run__send_record(struct agent_run *r)
{
	_cleanup_free_ char *file = NULL, *base64 = NULL;
	char name[RECORD_NAME_MAX];
	struct error err = {0};

	if (!r->over || r->child || !r->directory || !r->segments || r->gone)
		return;
	if (r->record == RECORD_NONE)
		pack(r);
	if (r->record != RECORD_PACKED || !api_call__is_free(&r->chunk))
		return;
	file = run_dir__path(r->directory, "record.gz");
	if (record__chunk(file, r->next_chunk, &base64, &err) < 0) {
		give_up(r, err.msg);
		return;
	}
	record__map_name(r->uid, r->runs->c.node, r->next_chunk, name, sizeof(name));
	api_call__send(&r->chunk, r->replace ? "PATCH" : "POST", chunk_map(r, name, base64),
		       chunk_done, RESULTS "%s%s", r->ns, r->replace ? "/" : "",
		       r->replace ? name : "");
}

static void open_collector(struct agent_run *r)
{
	_cleanup_free_ char *dir = run_dir__path(r->directory, ".report");
	struct collect_config c = {
		.node = r->runs->c.node,
		.dir = dir,
		.kind = r->kind,
		.ops = r->runs->c.ops->api,
		.arg = r->runs->c.arg,
	};

	r->collector = collector__new(&c, r->obj, resolve__nodes(r->members));
}

void agent_run__collect(struct agent_run *r)
{
	/* If our clock is ahead, the last events of other nodes would come after the end. */
	int64_t end = r->end_ns ? r->end_ns + agent_run__ahead(r) : 0,
		at = r->stop_seen_ns && (!end || r->stop_seen_ns < end) ? r->stop_seen_ns : end;

	/* A new agent does not know the end of a finished run: any past time will do. */
	if (!at && status__is_over(r->obj))
		at = r->start_at_ns;
	if (!r->collector) {
		if (!r->over || r->child || !r->directory || !r->segments ||
		    kube__status(r->obj, "verdict"))
			return;
		open_collector(r);
	}
	collector__put(r->collector, r->obj);
	collector__set_end(r->collector, at ? at : INT64_MAX);
	agent_run__wake_at(r, collector__step(r->collector));
	if (collector__done(r->collector))
		collector__free(TAKE_PTR(r->collector));
}
