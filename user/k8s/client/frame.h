/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * frame.h: cuts a stream of bytes into JSON objects, so that only one is in memory. The bytes come
 * in pieces of any size. Only strings and brackets are looked at, so the objects must still be
 * parsed. No I/O.
 */
#ifndef CHAOS_KUBE_FRAME_H
#define CHAOS_KUBE_FRAME_H

#include "lib/text.h"

enum frame_kind {
	FRAME_STREAM, /* objects separated by white space: a watch */
	FRAME_LIST, /* one object: the elements of its array "items" are cut out, `rest` gets all else */
};

/* Add to @t, which may have @max bytes. -EMSGSIZE: it would be longer. */
int frame__keep(struct text *t, size_t max, const char *data, size_t n);

struct frame {
	enum frame_kind kind;
	unsigned int depth;
	unsigned int base; /* if in_object: depth of the object that is being cut out */
	bool in_object, in_string, escaped;
	bool in_items;	    /* directly in the array "items" or deeper */
	bool at_items;	    /* the last string at depth 1 was "items" */
	bool complete;	    /* FRAME_LIST: its last } was read */
	size_t string_from; /* in rest: where the last string at depth 1 began */
	struct text object, rest;
	size_t object_max;
	uint64_t bytes, bytes_max;
};

/* @object_max bounds one object and the rest of a list, @bytes_max the whole stream; bytes. */
void frame__init(struct frame *f, enum frame_kind kind, size_t object_max, uint64_t bytes_max);
void frame__reset(struct frame *f);

/* @text is not terminated. A result other than 0 stops frame__feed(). */
typedef int frame_fn(void *arg, const char *text, size_t len);

/*
 * Read @n more bytes and call @fn for each complete object. -EPROTO: not the expected JSON;
 * -EMSGSIZE: above the limits; or the result of @fn. After an error the frame cannot be used any more.
 */
int frame__feed(struct frame *f, const char *data, size_t n, frame_fn *fn, void *arg);

#endif
