// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes API server responses (a watch stream and a page of a list), each split in two at an offset
 * given by the first byte. Also fuzzes kubeconfig files and the output of their credential plugins.
 */
#include "k8s/client/exec.h"
#include "k8s/client/object_cache.h"
#include "fuzz_yaml.h"

#include <errno.h>

/* Counts the objects that were reported and not deleted since. */
struct count {
	struct object_cache cache;
	size_t n_objects;
};

static void on_notify(void *arg, enum kube_event ev, const json_t *obj, const char *description)
{
	struct count *c = arg;
	const json_t *meta = json_object_get(obj, "metadata");

	MUST(!description && json_is_string(json_object_get(meta, "name")));
	MUST(ev == KUBE_UPDATED || ev == KUBE_DELETED);
	MUST(ev != KUBE_DELETED || c->n_objects > 0 || !json_object_size(c->cache.known));
}

static int on_event(void *arg, const char *text, size_t len)
{
	struct count *c = arg;
	struct object_event ev = {0};
	int r = object_cache__event(&c->cache, text, len, &ev);

	if (r)
		return r;
	MUST(!ev.error || (ev.error < 1000 && *ev.message && !ev.version));
	MUST(!ev.version || *ev.version);
	free(ev.version);
	c->n_objects = json_object_size(c->cache.known);
	return 0;
}

static int on_item(void *arg, const char *text, size_t len)
{
	struct count *c = arg;
	int r = object_cache__item(&c->cache, text, len);

	c->n_objects = json_object_size(c->cache.known);
	return r;
}

static int feed(struct json_frame *f, const uint8_t *data, size_t size, size_t split,
		struct count *c)
{
	frame_fn *fn = f->kind == FRAME_LIST ? on_item : on_event;
	void *head = fuzz__bytes(data, split), *tail = fuzz__bytes(data + split, size - split);
	int r = frame__feed(f, head, split, fn, c);

	r = r ? r : frame__feed(f, tail, size - split, fn, c);
	free(head);
	free(tail);
	return r;
}

/* The result does not depend on how the input is split. */
static void try_server(const uint8_t *data, size_t size, enum frame_kind kind, size_t split)
{
	int r[2];

	for (size_t i = 0; i < 2; i++) {
		struct count c = {.cache = {.notify = on_notify, .arg = &c}};
		char *more = NULL, *version = NULL;
		struct json_frame f;

		frame__init(&f, kind, 4096, 65536);
		object_cache__start_list(&c.cache);
		r[i] = feed(&f, data, size, i ? split : 0, &c);
		if (!r[i] && kind == FRAME_LIST) {
			r[i] = object_cache__end_page(&f, &more, &version);
			MUST(r[i] || !more != !version);
			object_cache__end_list(&c.cache);
			MUST(json_object_size(c.cache.known) == c.n_objects);
		}
		free(more);
		free(version);
		object_cache__reset(&c.cache);
		frame__reset(&f);
	}
	MUST(r[0] == r[1]);
}

static void try_files(const uint8_t *data, size_t size)
{
	char *text = fuzz__bytes(data, size);
	struct kube_config c = {0};
	struct error err = {0};
	int64_t until;
	int r = kube_config__parse("dir/config", text, size, NULL, &c, &err);

	MUST(r || (c.server && c.ns));
	MUST(!r || (*err.msg && !c.server));
	r = kube_exec__parse(text, size, &c, &until, &err);
	MUST(r || c.token || (c.cert_data && c.key_data));
	kube_config__reset(&c);
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	if (!size)
		return 0;
	try_server(data + 1, size - 1, FRAME_STREAM, data[0] % size);
	try_server(data + 1, size - 1, FRAME_LIST, data[0] % size);
	try_files(data + 1, size - 1);
	return 0;
}
