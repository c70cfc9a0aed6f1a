// SPDX-License-Identifier: GPL-2.0-only
/* record.c: compresses segments into one gzip file and splits it into chunks. */
#include "k8s/results/record.h"

#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/algo/hash.h"
#include "lib/os/job.h"
#include "lib/json.h"
#include "lib/units.h"

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <zlib.h>

#define GZIP (MAX_WBITS + 16)
#define BUFFER_BYTES ((size_t)128 * 1024)
#define PACKED_MAX ((uint64_t)RECORD_CHUNK_BYTES * RECORD_CHUNKS_MAX)

bool record__name_ok(const char *name)
{
	size_t n = name ? strlen(name) : 0;

	return n >= 1 && n <= NAME_MAX - 2 && name[0] != '.' &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") ==
		       n;
}

/* ---- names of objects ---- */

/* Truncate @name to at most @max bytes, so that it starts and ends with a letter or digit. */
static void shorten(const char *name, size_t max, char *buf, size_t size)
{
	if (strlen(name) <= max)
		snprintf(buf, size, "%s", name);
	else
		snprintf(buf, size, "%.*s-%08x", (int)(max - 9), name,
			 (uint32_t)hash__string(name));
}

const char *record__result_name(const char *uid, const char *node, unsigned int k, char *buf,
				size_t size)
{
	char part[RECORD_NAME_MAX];

	shorten(node, 253 - sizeof("chaos-01234567--00") + 1, part, sizeof(part));
	snprintf(buf, size, "chaos-%.8s-%s-%02u", uid, part, k);
	return buf;
}

const char *record__label(const char *value, char *buf, size_t size)
{
	shorten(value, 63, buf, size);
	return buf;
}

/* ---- segments on disk ---- */

int record__is_segment(const struct dirent *d)
{
	return record__name_ok(d->d_name);
}

struct segment_list {
	struct dirent **v;
	int n;
};

static int segments__find(struct segment_list *s, int base_fd)
{
	int n = scandirat(base_fd, ".", &s->v, record__is_segment, versionsort);

	s->n = n < 0 ? 0 : n;
	return n < 0 ? -errno : 0;
}

static void segments__reset(struct segment_list *s)
{
	for (int i = 0; i < s->n; i++)
		free(s->v[i]);
	free(s->v);
}

/* Open the events of a segment. Returns -ENOENT if @name is not a segment, or an empty one. */
static int segment__open(int base_fd, const char *name, uint64_t *ret_size)
{
	char path[NAME_MAX + sizeof("/events.jsonl")];
	_cleanup_close_ int fd = -1;
	struct stat st;

	snprintf(path, sizeof(path), "%s/events.jsonl", name);
	fd = openat(base_fd, path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd < 0)
		return errno == ENOTDIR ? -ENOENT : -errno;
	if (fstat(fd, &st) < 0)
		return -errno;
	if (!S_ISREG(st.st_mode) || !st.st_size)
		return -ENOENT;
	*ret_size = (uint64_t)st.st_size;
	return TAKE_FD(fd);
}

/* ---- packing ---- */

struct record_packer {
	const char *base;
	int base_fd, out_fd;
	uint64_t bytes; /* compressed bytes so far */
	unsigned int segments;
	uint8_t in[BUFFER_BYTES], out[BUFFER_BYTES];
};

static uint64_t events_bytes(int base_fd, const struct segment_list *s)
{
	uint64_t sum = 0, size = 0;

	for (int i = 0; i < s->n; i++) {
		_cleanup_close_ int fd = segment__open(base_fd, s->v[i]->d_name, &size);

		sum += fd >= 0 ? size : 0;
	}
	return sum;
}

static int too_big(const struct record_packer *p, const struct segment_list *s, uint64_t max,
		   const char *qualifier, struct error *err)
{
	char actual[32], limit[32];

	return err__set(
		err, -EFBIG,
		"the record is too big for the API server: %s of events, more than %s%s; it stays on the node, in %s",
		units__format_size(events_bytes(p->base_fd, s), actual, sizeof(actual)),
		units__format_size(max, limit, sizeof(limit)), qualifier, p->base);
}

/* Write everything that deflate() has for the input in @z. */
static int drain(struct record_packer *p, z_stream *z, int flush)
{
	do {
		int r;

		z->next_out = p->out;
		z->avail_out = sizeof(p->out);
		r = deflate(z, flush);
		if (r != Z_OK && r != Z_STREAM_END && r != Z_BUF_ERROR)
			return -EIO;
		p->bytes += sizeof(p->out) - z->avail_out;
		if (p->bytes > PACKED_MAX)
			return -EFBIG;
		r = file__write_all(p->out_fd, p->out, sizeof(p->out) - z->avail_out);
		if (r)
			return r;
	} while (!z->avail_out);
	return 0;
}

static int pack_stream(struct record_packer *p, int fd, z_stream *z)
{
	for (;;) {
		ssize_t n = read(fd, p->in, sizeof(p->in));
		int r;

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return -errno;
		z->next_in = p->in;
		z->avail_in = (uInt)n;
		r = drain(p, z, n ? Z_NO_FLUSH : Z_FINISH);
		if (r || !n)
			return r;
	}
}

static int pack_segment(struct record_packer *p, int fd, char *name)
{
	gz_header head = {.name = (Bytef *)name, .os = 3 /* Unix */};
	z_stream z = {0};
	int r;

	if (deflateInit2(&z, Z_DEFAULT_COMPRESSION, Z_DEFLATED, GZIP, 8, Z_DEFAULT_STRATEGY) !=
	    Z_OK)
		return -ENOMEM;
	deflateSetHeader(&z, &head);
	r = pack_stream(p, fd, &z);
	deflateEnd(&z);
	p->segments += !r;
	return r;
}

static int pack_all(struct record_packer *p, const struct segment_list *s, struct error *err)
{
	if (events_bytes(p->base_fd, s) > RECORD_BYTES_MAX)
		return too_big(p, s, RECORD_BYTES_MAX, "", err);
	for (int i = 0; i < s->n; i++) {
		char *name = s->v[i]->d_name;
		uint64_t bytes;
		_cleanup_close_ int fd = segment__open(p->base_fd, name, &bytes);
		int r;

		if (fd == -ENOENT)
			continue;
		if (p->segments == RECORD_SEGMENTS_MAX)
			return err__set(err, -EFBIG, "%s: more than %u segments", p->base,
					RECORD_SEGMENTS_MAX);
		r = fd < 0 ? fd : pack_segment(p, fd, name);
		if (r == -EFBIG)
			return too_big(p, s, PACKED_MAX, " when packed", err);
		if (r < 0)
			return err__set(err, r, "%s/%s/events.jsonl: cannot be packed: %s", p->base,
					name, strerror(-r));
	}
	return p->segments ? 0 : err__set(err, -ENOENT, "%s: no events were recorded", p->base);
}

static struct record_size size_of(uint64_t bytes)
{
	return (struct record_size){
		bytes, (unsigned int)((bytes + RECORD_CHUNK_BYTES - 1) / RECORD_CHUNK_BYTES)};
}

int record__pack(const char *base, const char *out, struct record_size *ret, struct error *err)
{
	_cleanup_free_ struct record_packer *p = xcalloc(1, sizeof(*p));
	_cleanup_close_ int base_fd = open(base, O_RDONLY | O_DIRECTORY | O_CLOEXEC), out_fd = -1;
	_cleanup_(segments__reset) struct segment_list s = {0};
	int r;

	if (base_fd < 0 || segments__find(&s, base_fd))
		return err__set(err, -errno, "%s: cannot be read: %s", base, strerror(errno));
	unlink(out);
	out_fd = open(out, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (out_fd < 0)
		return err__set(err, -errno, "%s: cannot be created: %s", out, strerror(errno));
	*p = (struct record_packer){.base = base, .base_fd = base_fd, .out_fd = out_fd};
	r = pack_all(p, &s, err);
	if (r) {
		unlink(out);
		return r;
	}
	*ret = size_of(p->bytes);
	return 0;
}

/* --- packing without blocking the event loop -------------------------------------------------- */

struct pack_job {
	const char *base, *out;
};

static json_t *pack_job(void *arg, int progress_fd)
{
	const struct pack_job *j = arg;
	struct record_size size = {0};
	struct error err = {0};
	int r = record__pack(j->base, j->out, &size, &err);

	(void)progress_fd;
	return json_pack("{s:i,s:s,s:I}", "code", r, "error", err.msg, "bytes",
			 (json_int_t)size.bytes);
}

/* If a directory cannot be read, record__pack() will report why. */
static bool is_small(const char *base)
{
	_cleanup_close_ int base_fd = open(base, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	_cleanup_(segments__reset) struct segment_list s = {0};

	return base_fd < 0 || segments__find(&s, base_fd) ||
	       events_bytes(base_fd, &s) <= RECORD_INLINE_BYTES;
}

int record__pack_start(const char *base, const char *out, struct job **ret_job,
		       struct record_size *ret, struct error *err)
{
	_cleanup_free_ char *copy = xstrdup(out);
	struct pack_job j = {base, out};
	int r;

	if (is_small(base)) {
		r = record__pack(base, out, ret, err);
		if (r)
			return r;
		return 1;
	}
	r = job__start(pack_job, &j, dirname(copy), 10, ret_job);
	return r ? err__set(err, r, "%s: cannot be packed: %s", base, strerror(-r)) : 0;
}

int record__pack_poll(struct job *job, struct record_size *ret, struct error *err)
{
	json_auto_t *o = NULL;
	int r = job__poll(job, &o), code = (int)json__integer(o, "code", 0);

	if (r < 0)
		return err__set(err, r, "the process that packs the record was killed");
	if (code)
		return err__set(err, code, "%s", json__text(o, "error", ""));
	*ret = size_of((uint64_t)json__integer(o, "bytes", 0));
	return r;
}

/* ---- chunks ---- */

int record__chunk(const char *file, unsigned int k, char **ret, struct error *err)
{
	_cleanup_free_ uint8_t *raw = xmalloc(RECORD_CHUNK_BYTES);
	_cleanup_close_ int fd = open(file, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	off_t at = (off_t)k * RECORD_CHUNK_BYTES;
	size_t n = 0;

	while (fd >= 0 && n < RECORD_CHUNK_BYTES) {
		ssize_t r = pread(fd, raw + n, RECORD_CHUNK_BYTES - n, at + (off_t)n);

		if (r < 0 && errno == EINTR)
			continue;
		if (r < 0)
			return err__set(err, -errno, "%s: cannot be read: %s", file,
					strerror(errno));
		if (!r)
			break;
		n += (size_t)r;
	}
	if (fd < 0)
		return err__set(err, -errno, "%s: cannot be opened: %s", file, strerror(errno));
	if (!n)
		return err__set(err, -ENODATA, "%s: has no chunk %u", file, k);
	*ret = base64__encode(xmalloc(BASE64_SIZE(n)), raw, n);
	return 0;
}
