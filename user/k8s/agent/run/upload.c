// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/upload.h"

#include "k8s/agent/run/work_dir.h"
#include "lib/cleanup.h"
#include "lib/os/job.h"
#include "lib/json.h"

/* After a chunk has been rejected this many times, the record stays on the node. */
enum { REFUSALS_MAX = 5 };

struct record_upload {
	struct run_object *object;
	struct api_call chunk;
	enum upload_state state;
	const char *directory; /* borrowed */
	struct job *packing;   /* the process that compresses the record, or NULL */
	struct record_size size;
	unsigned int next_chunk;
	bool replace; /* the next chunk exists from an earlier upload */
};

struct record_upload *record_upload__new(struct run_object *object)
{
	struct record_upload *u = xcalloc(1, sizeof(*u));

	u->object = object;
	run_object__init_call(object, &u->chunk, u, "the record");
	return u;
}

void record_upload__free(struct record_upload *u)
{
	if (!u)
		return;
	api_call__cancel(&u->chunk);
	job__free(u->packing);
	free(u);
}

static json_t *chunk_result(const struct record_upload *u, const char *name, const char *base64)
{
	char run[RECORD_NAME_MAX], node[RECORD_NAME_MAX];

	return json_pack("{s:s,s:s,s:{s:s,s:s,s:{s:s,s:s},s:[{s:s,s:s,s:s,s:s}]},s:{s:s}}",
			 "apiVersion", RESULT_VERSION, "kind", "Result", "metadata", "name", name,
			 "namespace", u->object->ns, "labels", RECORD_LABEL_RUN,
			 record__label(u->object->uid, run, sizeof(run)), RECORD_LABEL_NODE,
			 record__label(u->object->config->node, node, sizeof(node)),
			 "ownerReferences", "apiVersion", u->object->kind->group_version, "kind",
			 u->object->kind->kind, "name", u->object->name, "uid", u->object->uid,
			 "binaryData", "chunk", base64);
}

static void give_up(struct record_upload *u, const char *cause)
{
	_cleanup_free_ char *message =
		xasprintf("the record stays in %s on this node: %s", u->directory, cause);

	run_object__set_message(u->object, message);
	u->state = UPLOAD_FAILED;
}

/* True if a retry will fail too, because of a quota, a policy (webhooks return 400) or a limit. */
static bool is_permanent_error(int status)
{
	return status >= 400 && status < 429 && status != 401 && status != 404 && status != 408 &&
	       status != 409;
}

static void chunk_done(struct api_call *c, const struct kube_response *resp)
{
	struct record_upload *u = c->owner;

	/* The Result exists from an earlier upload that had fewer segments or was interrupted. */
	if (resp->status == 409 && !u->replace) {
		u->replace = true;
		u->object->dirty = true;
		return;
	}
	if (run_object__handle_response(u->object, c, resp)) {
		u->replace = false;
		if (++u->next_chunk == u->size.chunks)
			u->state = UPLOAD_COMPLETE;
		return;
	}
	u->replace = u->replace && resp->status != 404;
	if (is_permanent_error(resp->status) && c->backoff.failures >= REFUSALS_MAX)
		give_up(u, resp->message);
}

/* Compress a small record in this process, and a large one in a separate process. */
static void pack(struct record_upload *u)
{
	_cleanup_free_ char *file = work_dir__path(u->directory, "record.gz");
	struct error err = {0};
	int r = u->packing ? record__pack_poll(u->packing, &u->size, &err)
			   : record__pack_start(u->directory, file, &u->packing, &u->size, &err);

	if (!r)
		return;
	job__free(TAKE_PTR(u->packing));
	if (r > 0) {
		u->state = UPLOAD_SENDING;
		u->next_chunk = 0;
	} else if (r == -ENOENT) {
		u->state = UPLOAD_FAILED;
		if (!u->object->message)
			run_object__set_message(u->object, "nothing was recorded on this node");
	} else {
		give_up(u, err.msg);
	}
}

void record_upload__sync(struct record_upload *u, const char *directory)
{
	_cleanup_free_ char *file = NULL, *base64 = NULL;
	char name[RECORD_NAME_MAX];
	struct error err = {0};

	u->directory = directory;
	if (u->state == UPLOAD_NOT_STARTED)
		pack(u);
	if (u->state != UPLOAD_SENDING || !api_call__is_idle(&u->chunk))
		return;
	file = work_dir__path(u->directory, "record.gz");
	if (record__chunk(file, u->next_chunk, &base64, &err) < 0) {
		give_up(u, err.msg);
		return;
	}
	record__result_name(u->object->uid, u->object->config->node, u->next_chunk, name,
			    sizeof(name));
	api_call__send(&u->chunk, u->replace ? "PATCH" : "POST", chunk_result(u, name, base64),
		       chunk_done, RESULTS "%s%s", u->object->ns, u->replace ? "/" : "",
		       u->replace ? name : "");
}

void record_upload__restore(struct record_upload *u, const json_t *record)
{
	u->state = record ? UPLOAD_COMPLETE : UPLOAD_FAILED;
	u->size.chunks = (unsigned int)json__integer(record, "chunks", 0);
	u->size.bytes = (uint64_t)json__integer(record, "bytes", 0);
}

void record_upload__cancel(struct record_upload *u)
{
	job__free(TAKE_PTR(u->packing));
}

void record_upload__restart(struct record_upload *u)
{
	u->state = UPLOAD_NOT_STARTED;
}

int record_upload__fd(const struct record_upload *u)
{
	return job__fd(u->packing);
}

enum upload_state record_upload__state(const struct record_upload *u)
{
	return u->state;
}

struct record_size record_upload__size(const struct record_upload *u)
{
	return (struct record_size){.bytes = u->size.bytes,
				    .chunks = u->state == UPLOAD_COMPLETE ? u->size.chunks : 0};
}
