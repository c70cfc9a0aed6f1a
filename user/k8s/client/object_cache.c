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

/* The key "namespace/name"; NULL: not an object of the API. */
static char *key_of(const json_t *obj)
{
	const char *name = kube__meta(obj, "name"), *ns = kube__meta(obj, "namespace");

	return name ? xasprintf("%s/%s", ns ? ns : "", name) : NULL;
}

/* A minimal object for GONE, if the deletion itself was not seen. */
static void tell_gone(struct object_cache *t, const char *key, json_t *uid)
{
	const char *slash = strchr(key, '/');
	json_auto_t *obj = json_pack("{s:{s:s}}", "metadata", "name", slash + 1);
	json_t *meta = json_object_get(obj, "metadata");

	if (slash > key)
		json_object_set_new(meta, "namespace", json_stringn(key, (size_t)(slash - key)));
	if (json_is_string(uid))
		json_object_set(meta, "uid", uid);
	t->tell(t->arg, KUBE_DELETED, obj, NULL);
}

static int put(struct object_cache *t, const json_t *obj)
{
	_cleanup_free_ char *key = key_of(obj);
	json_t *uid = json_object_get(json_object_get(obj, "metadata"), "uid"), *old;

	if (!key)
		return -EPROTO;
	uid = json_is_string(uid) ? uid : NULL;
	old = json_object_get(t->known, key);
	if (json_is_string(old) && uid && !json_equal(old, uid))
		tell_gone(t, key, old);
	/* A copy, so that the object itself can be freed. */
	if (!old || !uid || !json_equal(old, uid))
		json_object_set_new_nocheck(t->known, key, uid ? json_copy(uid) : json_null());
	if (t->listed)
		json_object_set_new_nocheck(t->listed, key, json_true());
	t->tell(t->arg, KUBE_UPDATED, obj, NULL);
	return 0;
}

static int gone(struct object_cache *t, const json_t *obj)
{
	_cleanup_free_ char *key = key_of(obj);

	if (!key)
		return -EPROTO;
	if (!json_object_del(t->known, key))
		t->tell(t->arg, KUBE_DELETED, obj, NULL);
	return 0;
}

void object_cache__begin_list(struct object_cache *t)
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

	return obj ? put(t, obj) : -EPROTO;
}

void object_cache__end_list(struct object_cache *t)
{
	const char *key;
	json_t *uid;
	void *tmp;

	json_object_foreach_safe(t->known, tmp, key, uid)
	{
		_cleanup_free_ char *name = NULL;
		json_auto_t *was = NULL;

		if (json_object_get(t->listed, key))
			continue;
		name = xstrdup(key);
		was = json_incref(uid);
		json_object_del(t->known, name);
		tell_gone(t, name, was);
	}
	object_cache__drop_list(t);
}

static bool version_is_fine(const char *v)
{
	return v && *v && strlen(v) <= VERSION_MAX;
}

int object_cache__end_page(const struct frame *page, char **ret_more, char **ret_version)
{
	json_auto_t *o = page->complete ? kube_json__load(page->rest.v, page->rest.n) : NULL;
	const json_t *items = json_object_get(o, "items");
	const char *more = kube__meta(o, "continue"), *version = kube__meta(o, "resourceVersion");

	/* The objects were cut out before: the rest must not have any. */
	if (!json_is_null(items) && (!json_is_array(items) || json_array_size(items)))
		return -EPROTO;
	if (more && *more)
		*ret_more = xstrdup(more);
	else if (version_is_fine(version))
		*ret_version = xstrdup(version);
	else
		return -EPROTO;
	return 0;
}

static int take_event(struct object_cache *t, const char *type, const json_t *obj,
		      struct object_event *ret)
{
	const char *version = kube__meta(obj, "resourceVersion");
	json_int_t code = json__integer(obj, "code", 0);
	int r = 0;

	if (!strcmp(type, "ERROR")) {
		ret->error = code > 0 && code < 1000 ? (int)code : 500;
		snprintf(ret->words, sizeof(ret->words), "%s",
			 json__text(obj, "message", "an error"));
		return 0;
	}
	if (!strcmp(type, "ADDED") || !strcmp(type, "MODIFIED"))
		r = put(t, obj);
	else if (!strcmp(type, "DELETED"))
		r = gone(t, obj);
	else if (strcmp(type, "BOOKMARK") != 0)
		return 0; /* from a newer server */
	if (r)
		return r;
	if (!version_is_fine(version))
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
	return type && json_is_object(obj) ? take_event(t, type, obj, ret) : -EPROTO;
}
