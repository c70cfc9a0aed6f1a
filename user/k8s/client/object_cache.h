/* SPDX-License-Identifier: GPL-2.0-only */
/* object_cache.h: tracks the keys of a watch's objects, so that each deletion is reported once. */
#ifndef CHAOS_K8S_CLIENT_OBJECT_CACHE_H
#define CHAOS_K8S_CLIENT_OBJECT_CACHE_H

#include "k8s/client/frame.h"
#include "k8s/client/kube.h"

struct object_cache {
	json_t *known;	/* "namespace/name" of the reported objects that exist: uid or null */
	json_t *listed; /* the keys in the list that is being read; NULL outside a list */
	void (*notify)(void *arg, enum kube_event ev, const json_t *obj, const char *message);
	void *arg;
};

void object_cache__reset(struct object_cache *t);

/* Start a list, or continue the one in progress. */
void object_cache__start_list(struct object_cache *t);
/* Report an item of the list. Returns -EPROTO if it is not an object. */
int object_cache__item(struct object_cache *t, const char *text, size_t len);
/* The list is complete, so report the objects that it lacks as deleted. */
void object_cache__end_list(struct object_cache *t);
void object_cache__drop_list(struct object_cache *t);

/*
 * Get the `continue` token of a page, or else the resourceVersion of the list, which the caller
 * frees. Returns -EPROTO if the page is not a list.
 */
int object_cache__end_page(const struct json_frame *page, char **ret_continue, char **ret_version);

struct object_event {
	int error;	   /* the code of an ERROR event; 0 for other events */
	char message[200]; /* of the error */
	char *version;	   /* to resume from, freed by the caller; NULL for an unknown event */
};

/* Report an event of the stream. Returns -EPROTO if it is not an event. */
int object_cache__event(struct object_cache *t, const char *text, size_t len,
			struct object_event *ret);

#endif
