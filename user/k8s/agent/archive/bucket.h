/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * bucket.h: uploads reports to an S3 or S3-compatible bucket. The credentials come from the usual
 * environment variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN and
 * AWS_REGION.
 */
#ifndef CHAOS_K8S_AGENT_ARCHIVE_BUCKET_H
#define CHAOS_K8S_AGENT_ARCHIVE_BUCKET_H

#include "lib/error.h"

#include <stddef.h>

struct bucket;

/* @url is https://HOST/BUCKET[/PREFIX]. Returns -EINVAL for other URLs or missing credentials. */
int bucket__open(const char *url, struct bucket **ret, struct error *err);
void bucket__close(struct bucket *b); /* Accepts NULL. */

/*
 * Create or replace the object @name, with Content-Type @type. Blocks for up to 30 s. Returns 0, or
 * a negative errno with a message that never contains credentials.
 */
int bucket__put(struct bucket *b, const char *name, const char *type, bool gzip, const void *v,
		size_t n, struct error *err);

#endif
