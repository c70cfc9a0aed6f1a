/* SPDX-License-Identifier: GPL-2.0-only */
/* unpack.h: unpacks a whole record in one call. */
#ifndef TESTS_K8S_RESULTS_UNPACK_H
#define TESTS_K8S_RESULTS_UNPACK_H

#include "k8s/results/record.h"

#include <errno.h>

static inline int unpack_chunks(struct record_unpack *u, const json_t *chunks, struct error *err)
{
	const json_t *x;
	size_t i;

	json_array_foreach(chunks, i, x) {
		int r = record_unpack__chunk(u, json_string_value(x), json_string_length(x), err);

		if (r)
			return r;
	}
	return record_unpack__finish(u, err);
}

/* @chunks is an array of base64 strings. */
static inline int unpack_all(const json_t *chunks, const char *dir, const char *node,
			     struct error *err)
{
	struct record_unpack *u;
	int r = record_unpack__open(dir, node, RECORD_BYTES_MAX, &u, err);

	if (r)
		return r;
	r = unpack_chunks(u, chunks, err);
	record_unpack__free(u);
	return r;
}

#endif
