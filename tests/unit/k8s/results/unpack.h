/* SPDX-License-Identifier: GPL-2.0-only */
/* unpack.h: a whole record at once. */
#ifndef TESTS_UNPACK_H
#define TESTS_UNPACK_H

#include "k8s/results/record.h"

#include <errno.h>

/* @chunks: an array of strings in base64. */
static inline int unpack_all(const json_t *chunks, const char *dir, const char *node,
			     struct error *err)
{
	struct record_unpack *u;
	const json_t *x;
	size_t i;
	int r = record_unpack__open(dir, node, RECORD_BYTES_MAX, &u, err);

	if (r)
		return r;
	json_array_foreach(chunks, i, x)
		if (!r)
			r = record_unpack__chunk(u, json_string_value(x), json_string_length(x),
						 err);
	r = r ? r : record_unpack__finish(u, err);
	record_unpack__free(u);
	return r;
}

#endif
