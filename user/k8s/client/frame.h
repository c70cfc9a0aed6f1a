/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * frame.h: splits a byte stream into JSON objects, so that only one is in memory at a time. The
 * input may arrive in pieces of any size. Only strings and brackets are scanned, so the objects
 * must still be parsed. This module does no I/O.
 *
 * The size of a pod in etcd does not bound its JSON: one byte can become six. So that no object can
 * fail the stream of all, the long fields of one that is half as large as the limit, such as
 * spec.containers, are replaced by {KUBE_TRUNCATED: true} while they arrive.
 */
#ifndef CHAOS_K8S_CLIENT_FRAME_H
#define CHAOS_K8S_CLIENT_FRAME_H

#include "lib/text.h"

enum frame_kind {
	FRAME_STREAM, /* objects separated by white space: a watch */
	/* one object: the elements of "items" are extracted, the remainder goes to `rest` */
	FRAME_LIST,
};

/* Append to @t. Returns -EMSGSIZE if it would exceed @max bytes. */
int frame__append(struct text *t, size_t max, const char *data, size_t n);

struct json_frame {
	enum frame_kind kind;
	unsigned int depth;
	unsigned int base; /* if @in_object: the depth of the object that is being extracted */
	bool in_object, in_string, escaped;
	bool in_items;	    /* directly in the array "items" or deeper */
	bool at_items;	    /* the last string at depth 1 was "items" */
	bool complete;	    /* FRAME_LIST: its last } was read */
	size_t string_from; /* the offset in @rest of the last string at depth 1 */
	size_t field_from;  /* the offset in @object of the value of the current field, or 0 */
	bool dropping;	    /* that value is too long, and is not stored */
	struct text object, rest;
	size_t object_max;
	uint64_t bytes, bytes_max;
};

/* In bytes, @object_max limits one object and the rest of a list; @bytes_max the whole stream. */
void frame__init(struct json_frame *f, enum frame_kind kind, size_t object_max, uint64_t bytes_max);
void frame__reset(struct json_frame *f);

/* @text is not NUL-terminated. A nonzero result stops frame__feed(). */
typedef int frame_fn(void *arg, const char *text, size_t len);

/*
 * Consume @n bytes and call @fn for each complete object. Returns -EPROTO for unexpected JSON,
 * -EMSGSIZE above the limits, or the result of @fn. After an error, the frame cannot be used any
 * more.
 */
int frame__feed(struct json_frame *f, const char *data, size_t n, frame_fn *fn, void *arg);

#endif
