// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/grpc.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/str/base64.h"
#include "systems/system.h"

#include <endian.h>
#include <string.h>
#include <zlib.h>

#define PREFIX_BYTES 5 /* a flag for compression, and the length */

enum wire_type { WIRE_VARINT, WIRE_I64, WIRE_LEN };

const char *const grpc_status_names[GRPC_STATUSES + 1] = {
	"OK",
	"CANCELLED",
	"UNKNOWN",
	"INVALID_ARGUMENT",
	"DEADLINE_EXCEEDED",
	"NOT_FOUND",
	"ALREADY_EXISTS",
	"PERMISSION_DENIED",
	"RESOURCE_EXHAUSTED",
	"FAILED_PRECONDITION",
	"ABORTED",
	"OUT_OF_RANGE",
	"UNIMPLEMENTED",
	"INTERNAL",
	"UNAVAILABLE",
	"DATA_LOSS",
	"UNAUTHENTICATED",
};

int grpc__http_status(int status)
{
	static const short http[GRPC_STATUSES] = {200, 499, 500, 400, 504, 404, 409, 403, 429,
						  400, 409, 400, 501, 500, 503, 500, 401};

	return http[status];
}

static void put_varint(struct text *t, uint64_t x)
{
	do {
		const unsigned char byte = (x & 0x7f) | (x > 0x7f ? 0x80 : 0);

		text__put(t, (const char *)&byte, 1);
		x >>= 7;
	} while (x);
}

static void put_bytes(struct text *t, uint64_t field, const char *s, size_t n)
{
	put_varint(t, field << 3 | WIRE_LEN);
	put_varint(t, n);
	text__put(t, n ? s : "", n);
}

static void put_double(struct text *t, uint64_t field, double x)
{
	uint64_t bits;

	memcpy(&bits, &x, sizeof(bits));
	bits = htole64(bits);
	put_varint(t, field << 3 | WIRE_I64);
	text__put(t, (const char *)&bits, sizeof(bits));
}

static int put_fields(struct text *t, const json_t *fields, struct request_variables *v,
		      struct error *err);

static int put_field(struct text *t, uint64_t field, const json_t *x, struct request_variables *v,
		     struct error *err)
{
	_cleanup_(cleanup_text) struct text inner = {0};
	_cleanup_free_ char *s = NULL;
	int r = 0;

	if (json_is_array(x)) {
		for (size_t i = 0; i < json_array_size(x) && !r; i++)
			r = put_field(t, field, json_array_get(x, i), v, err);
	} else if (json_is_object(x)) {
		r = put_fields(&inner, x, v, err);
		put_bytes(t, field, inner.v, inner.n);
	} else if (json_is_string(x)) {
		s = request_variables__expand(v, json_string_value(x), err);
		if (!s)
			return -EINVAL;
		put_bytes(t, field, s, strlen(s));
	} else if (json_is_real(x)) {
		put_double(t, field, json_real_value(x));
	} else {
		put_varint(t, field << 3 | WIRE_VARINT);
		put_varint(t, json_is_true(x) ? 1 : (uint64_t)json_integer_value(x));
	}
	return r;
}

static int put_fields(struct text *t, const json_t *fields, struct request_variables *v,
		      struct error *err)
{
	const char *number;
	json_t *x;

	json_object_foreach((json_t *)fields, number, x) {
		const int r = put_field(t, strtoull(number, NULL, 10), x, v, err);

		if (r)
			return r;
	}
	return 0;
}

static int put_base64(struct text *t, const char *text, struct error *err)
{
	const size_t len = strlen(text);
	_cleanup_free_ char *bytes = xmalloc(len + 1);
	const ssize_t n = base64__decode(bytes, len, text, len);

	if (n < 0)
		return err__set(err, -EINVAL, "`%.64s` is not base64", text);
	text__put(t, bytes, (size_t)n);
	return 0;
}

int grpc__encode(const json_t *message, struct request_variables *v, struct text *ret,
		 struct error *err)
{
	_cleanup_(cleanup_text) struct text t = {0};
	const int r = json_is_string(message) ? put_base64(&t, json_string_value(message), err)
					      : put_fields(&t, message, v, err);
	const uint32_t len = htobe32((uint32_t)t.n);

	if (r)
		return r;
	text__put(ret, "", 1);
	text__put(ret, (const char *)&len, sizeof(len));
	text__put(ret, t.n ? t.v : "", t.n);
	return 0;
}

int grpc__decompress(struct text *body, size_t max)
{
	_cleanup_free_ char *plain = NULL;
	z_stream z = {0};
	int r;

	if (body->n < PREFIX_BYTES || !body->v[0])
		return 0;
	plain = xmalloc(max);
	z.next_in = (Bytef *)body->v + PREFIX_BYTES;
	z.avail_in = (uInt)(body->n - PREFIX_BYTES);
	z.next_out = (Bytef *)plain;
	z.avail_out = (uInt)(max - PREFIX_BYTES);
	if (inflateInit2(&z, MAX_WBITS + 32) != Z_OK) /* 32 detects gzip and deflate */
		return -ENOMEM;
	r = inflate(&z, Z_FINISH);
	inflateEnd(&z);
	if (r != Z_STREAM_END && r != Z_BUF_ERROR)
		return -EBADMSG;
	body->n = PREFIX_BYTES;
	text__put(body, plain, z.total_out);
	return 0;
}

bool grpc__has_message(const char *body, size_t len)
{
	uint32_t length;

	if (len < PREFIX_BYTES)
		return false;
	memcpy(&length, body + 1, sizeof(length));
	return be32toh(length) == len - PREFIX_BYTES;
}

bool grpc__is_serving(const char *body, size_t len)
{
	return len >= PREFIX_BYTES + 2 && !memcmp(body + PREFIX_BYTES, "\x08\x01", 2);
}

/* Its clients are those of the system http. */
static const struct store_ops calls = {.only_requests = true};

const struct system system_grpc = {
	.name = "grpc",
	.store = &calls,
};
