/* SPDX-License-Identifier: GPL-2.0-only */
/* object_cache.h: reads lists and watches, and reports each deletion of an object once. No I/O. */
#ifndef CHAOS_KUBE_OBJECT_CACHE_H
#define CHAOS_KUBE_OBJECT_CACHE_H

#include "k8s/client/frame.h"
#include "k8s/client/kube.h"

struct object_cache {
	json_t *known;	/* "namespace/name" of the reported objects that exist: uid or null */
	json_t *listed; /* the keys in the list that is being read; NULL: no list */
	void (*tell)(void *arg, enum kube_event ev, const json_t *obj, const char *words);
	void *arg;
};

void object_cache__reset(struct object_cache *t);

/* Begin a list, or continue the one that was begun. */
void object_cache__begin_list(struct object_cache *t);
/* Report an object of the list. -EPROTO: not an object. */
int object_cache__item(struct object_cache *t, const char *text, size_t len);
/* The list is complete: report the objects that it lacks as deleted. */
void object_cache__end_list(struct object_cache *t);
void object_cache__drop_list(struct object_cache *t);

/* After a page: its `continue`, or the list's resourceVersion; to be freed. -EPROTO: no list. */
int object_cache__end_page(const struct frame *page, char **ret_more, char **ret_version);

struct object_event {
	int error;	 /* code of an ERROR event; 0: another event, which was reported */
	char words[200]; /* of the error */
	char *version; /* the version to continue from, freed by the caller; NULL: unknown event */
};

/* Report an event of the stream. -EPROTO: not an event. */
int object_cache__event(struct object_cache *t, const char *text, size_t len,
			struct object_event *ret);

#endif
