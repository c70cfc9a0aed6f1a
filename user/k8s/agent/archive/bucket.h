/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * bucket.h: copies reports to a bucket of S3 or of a compatible server. The credentials are in the
 * usual environment variables of S3 programs: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY,
 * AWS_SESSION_TOKEN, AWS_REGION.
 */
#ifndef CHAOS_AGENT_BUCKET_H
#define CHAOS_AGENT_BUCKET_H

#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>

struct bucket;

/* @url: https://HOST/BUCKET[/PREFIX]. -EINVAL: not such a URL, or the credentials are missing. */
int bucket__open(const char *url, struct bucket **ret, struct error *err);
void bucket__close(struct bucket *b); /* NULL is fine */

/*
 * Write the object @name, and replace an older one. @type: its Content-Type. Blocks for up to 30 s.
 * Returns 0, or a negative errno with a message that never contains credentials.
 */
int bucket__put(struct bucket *b, const char *name, const char *type, bool gzip, const void *v,
		size_t n, struct error *err);

#endif
