/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * grpc.h: the messages and statuses of unary gRPC calls, as in "gRPC over HTTP2" of the gRPC
 * repository. libcurl does the rest. No I/O.
 */
#ifndef CHAOS_SYSTEMS_GRPC_H
#define CHAOS_SYSTEMS_GRPC_H

#include "lib/text.h"
#include "systems/variables.h"

#include <jansson.h>

#define GRPC_HEALTH_CHECK "grpc.health.v1.Health/Check"
#define GRPC_FIELD_MAX ((1U << 29) - 1)

enum {
	GRPC_OK = 0,
	GRPC_UNKNOWN = 2,
	GRPC_DEADLINE_EXCEEDED = 4,
	GRPC_UNIMPLEMENTED = 12,
	GRPC_STATUSES = 17
};
extern const char *const grpc_status_names[GRPC_STATUSES + 1]; /* NULL-terminated */

/* Returns the HTTP status that google.rpc.Code gives for @status, which is below GRPC_STATUSES. */
int grpc__http_status(int status);

/*
 * Appends @message with its length prefix to @ret. It is NULL for an empty message, a string with
 * the base64 of an encoded one, or an object of protobuf fields by number. There, a string is a
 * template, an integer or a boolean a varint, a real a double, an object a message, and an array a
 * repeated field. Returns 0 or -EINVAL.
 */
int grpc__encode(const json_t *message, struct request_variables *v, struct text *ret,
		 struct error *err);

/* Returns whether the @len bytes of @body are one whole message. Only its prefix is read. */
bool grpc__has_message(const char *body, size_t len);

/* Returns whether the @len bytes of @body are the response SERVING to a health check. */
bool grpc__is_serving(const char *body, size_t len);

/*
 * Replaces the message in the response @body with its plain form, if it is compressed. The result is
 * truncated to @max bytes. Returns 0, or -EBADMSG for an algorithm other than gzip and deflate.
 */
int grpc__decompress(struct text *body, size_t max);

#endif
