// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/client/object_cache.h"
#include "k8s/client/json.h"

#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

#define VERSION_MAX 256

void object_cache__reset(struct object_cache *t)
{
	json_decref(t->known);
	json_decref(t->listed);
	*t = (struct object_cache){0};
}

/* The key "namespace/name", or NULL if @obj is not an API object. */
static char *key_of(const json_t *obj)
{
	const char *name = kube__meta(obj, "name"), *ns = kube__meta(obj, "namespace");

	return name ? xasprintf("%s/%s", ns ? ns : "", name) : NULL;
}

/* Report a minimal object as deleted, when the deletion itself was missed. */
static void notify_deleted(struct object_cache *t, const char *key, json_t *uid)
{
	const char *slash = strchr(key, '/');
	json_auto_t *obj = json_pack("{s:{s:s}}", "metadata", "name", slash + 1);
	json_t *meta = json_object_get(obj, "metadata");

	if (slash > key)
		json_object_set_new(meta, "namespace", json_stringn(key, (size_t)(slash - key)));
	if (json_is_string(uid))
		json_object_set(meta, "uid", uid);
	t->notify(t->arg, KUBE_DELETED, obj, NULL);
}

static int update_object(struct object_cache *t, const json_t *obj)
{
	_cleanup_free_ char *key = key_of(obj);
	json_t *uid = json_object_get(json_object_get(obj, "metadata"), "uid"), *old;

	if (!key)
		return -EPROTO;
	uid = json_is_string(uid) ? uid : NULL;
	old = json_object_get(t->known, key);
	if (json_is_string(old) && uid && !json_equal(old, uid))
		notify_deleted(t, key, old);
	/* A copy, so that the object itself can be freed. */
	if (!old || !uid || !json_equal(old, uid))
		json_object_set_new_nocheck(t->known, key, uid ? json_copy(uid) : json_null());
	if (t->listed)
		json_object_set_new_nocheck(t->listed, key, json_true());
	t->notify(t->arg, KUBE_UPDATED, obj, NULL);
	return 0;
}

static int remove_object(struct object_cache *t, const json_t *obj)
{
	_cleanup_free_ char *key = key_of(obj);

	if (!key)
		return -EPROTO;
	if (!json_object_del(t->known, key))
		t->notify(t->arg, KUBE_DELETED, obj, NULL);
	return 0;
}

void object_cache__start_list(struct object_cache *t)
{
	t->known = t->known ?: json_object();
	t->listed = t->listed ?: json_object();
}

void object_cache__drop_list(struct object_cache *t)
{
	json_decref(t->listed);
	t->listed = NULL;
}

int object_cache__item(struct object_cache *t, const char *text, size_t len)
{
	json_auto_t *obj = kube_json__load(text, len);

	return obj ? update_object(t, obj) : -EPROTO;
}

void object_cache__end_list(struct object_cache *t)
{
	const char *key;
	json_t *uid;
	void *tmp;

	json_object_foreach_safe(t->known, tmp, key, uid) {
		_cleanup_free_ char *name = NULL;
		json_auto_t *previous = NULL;

		if (json_object_get(t->listed, key))
			continue;
		name = xstrdup(key);
		previous = json_incref(uid);
		json_object_del(t->known, name);
		notify_deleted(t, name, previous);
	}
	object_cache__drop_list(t);
}

static bool is_valid_version(const char *v)
{
	return v && *v && strlen(v) <= VERSION_MAX;
}

int object_cache__end_page(const struct json_frame *page, char **ret_continue, char **ret_version)
{
	json_auto_t *o = page->complete ? kube_json__load(page->rest.v, page->rest.n) : NULL;
	const json_t *items = json_object_get(o, "items");
	const char *token = kube__meta(o, "continue"), *version = kube__meta(o, "resourceVersion");

	/* The items were extracted earlier, so the rest must not contain any. */
	if (!json_is_null(items) && (!json_is_array(items) || json_array_size(items)))
		return -EPROTO;
	if (token && *token)
		*ret_continue = xstrdup(token);
	else if (is_valid_version(version))
		*ret_version = xstrdup(version);
	else
		return -EPROTO;
	return 0;
}

static int apply_event(struct object_cache *t, const char *type, const json_t *obj,
		       struct object_event *ret)
{
	const char *version = kube__meta(obj, "resourceVersion");
	json_int_t code = json__integer(obj, "code", 0);
	int r = 0;

	if (!strcmp(type, "ERROR")) {
		ret->error = code > 0 && code < 1000 ? (int)code : 500;
		snprintf(ret->message, sizeof(ret->message), "%s",
			 json__text(obj, "message", "an error"));
		return 0;
	}
	if (!strcmp(type, "ADDED") || !strcmp(type, "MODIFIED"))
		r = update_object(t, obj);
	else if (!strcmp(type, "DELETED"))
		r = remove_object(t, obj);
	else if (strcmp(type, "BOOKMARK") != 0)
		return 0; /* from a newer server */
	if (r)
		return r;
	if (!is_valid_version(version))
		return -EPROTO;
	ret->version = xstrdup(version);
	return 0;
}

int object_cache__event(struct object_cache *t, const char *text, size_t len,
			struct object_event *ret)
{
	json_auto_t *o = kube_json__load(text, len);
	const char *type = json__text(o, "type", NULL);
	const json_t *obj = json_object_get(o, "object");

	*ret = (struct object_event){0};
	return type && json_is_object(obj) ? apply_event(t, type, obj, ret) : -EPROTO;
}
