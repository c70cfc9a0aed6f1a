// SPDX-License-Identifier: GPL-2.0-only
/* unpack.c: writes chunks back to files. Chunks are untrusted input, so everything is validated. */
#include "k8s/results/record.h"

#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/units.h"
#include "lib/str/base64.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <zlib.h>

/* Events compress by a factor of about 20, while deflate allows 1,000. */
enum { RATIO_MAX = 100, RATIO_FROM_BYTES = 16 << 20 };

struct record_unpack {
	char *path; /* DIR/NODE */
	int dir_fd;
	z_stream z;
	bool in_member; /* inside a gzip member */
	gz_header head;
	char name[NAME_MAX + 1];
	int fd; /* of the segment */
	char **segment_names;
	unsigned int chunks, segments;
	uint64_t bytes, max; /* of events */
	uint64_t compressed; /* the bytes of all chunks so far */
	bool complete;
	uint8_t raw[RECORD_CHUNK_BYTES], out[(size_t)128 * 1024];
};

int record_unpack__open(const char *dir, const char *node, uint64_t max, struct record_unpack **ret,
			struct error *err)
{
	struct record_unpack *u;
	int r;

	if (!record__name_ok(node))
		return err__set(err, -EINVAL,
				"`%.64s` is not a valid node name: letters, digits, `.`, `-`",
				node);
	u = xcalloc(1, sizeof(*u));
	u->fd = u->dir_fd = -1;
	u->max = max;
	u->segment_names = xcalloc(RECORD_SEGMENTS_MAX, sizeof(*u->segment_names));
	inflateInit2(&u->z, MAX_WBITS + 16);
	u->path = xasprintf("%s/%s", dir, node);
	if (mkdir(u->path, 0755) == 0 || errno == EEXIST)
		u->dir_fd = open(u->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW);
	if (u->dir_fd < 0) {
		r = err__set(err, -errno, "%s: cannot be created: %s", u->path, strerror(errno));
		record_unpack__free(u);
		return r;
	}
	*ret = u;
	return 0;
}

static int corrupt(const struct record_unpack *u, struct error *err, const char *cause)
{
	return err__set(err, -EBADMSG, "%s: chunk %u of the record: %s", u->path, u->chunks, cause);
}

static int segment__create(struct record_unpack *u, struct error *err)
{
	char path[NAME_MAX + sizeof("/events.jsonl")];
	_cleanup_free_ char *name = NULL;

	if (!u->head.name || !memchr(u->name, 0, sizeof(u->name)) || !record__name_ok(u->name))
		return corrupt(u, err, "a segment has an invalid name");
	if (u->segments == RECORD_SEGMENTS_MAX)
		return corrupt(u, err, "too many segments");
	name = xstrdup(u->name);
	snprintf(path, sizeof(path), "%s/events.jsonl", name);
	if (mkdirat(u->dir_fd, name, 0755) < 0 && errno != EEXIST)
		return err__set(err, -errno, "%s/%s: cannot be created: %s", u->path, name,
				strerror(errno));
	u->fd = openat(u->dir_fd, path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0644);
	if (u->fd < 0)
		return err__set(err, -errno, "%s/%s: cannot be created: %s", u->path, path,
				strerror(errno));
	u->segment_names[u->segments++] = TAKE_PTR(name);
	return 0;
}

static int segment__write(struct record_unpack *u, size_t n, struct error *err)
{
	char max[32];
	int r;

	u->bytes += n;
	if (u->bytes > u->max)
		return err__set(err, -EFBIG, "%s: the record contains more than %s", u->path,
				units__format_size(u->max, max, sizeof(max)));
	if (u->bytes > RATIO_FROM_BYTES && u->bytes > RATIO_MAX * u->compressed)
		return corrupt(u, err, "it expands to more than 100 times its size");
	r = file__write_all(u->fd, u->out, n);
	return r ? err__set(err, r, "%s/%s: cannot be written: %s", u->path, u->name, strerror(-r))
		 : 0;
}

/* A new gzip member starts. Its header is known after inflate() has read it. */
static void member__start(struct record_unpack *u)
{
	inflateReset(&u->z);
	memset(u->name, 0, sizeof(u->name));
	u->head = (gz_header){.name = (Bytef *)u->name, .name_max = sizeof(u->name)};
	inflateGetHeader(&u->z, &u->head);
	u->in_member = true;
}

static int member__finish(struct record_unpack *u, struct error *err)
{
	int fd = TAKE_FD(u->fd);

	u->in_member = false;
	if (close(fd) < 0)
		return err__set(err, -errno, "%s/%s: cannot be written: %s", u->path, u->name,
				strerror(errno));
	return 0;
}

static int step(struct record_unpack *u, struct error *err)
{
	int z, r;

	u->z.next_out = u->out;
	u->z.avail_out = sizeof(u->out);
	z = inflate(&u->z, Z_NO_FLUSH);
	if (z != Z_OK && z != Z_STREAM_END && z != Z_BUF_ERROR)
		return corrupt(u, err, u->z.msg ? u->z.msg : "no gzip stream");
	if (u->fd < 0 && u->head.done == 1) {
		r = segment__create(u, err);
		if (r)
			return r;
	}
	if (u->z.avail_out < sizeof(u->out)) {
		r = segment__write(u, sizeof(u->out) - u->z.avail_out, err);
		if (r)
			return r;
	}
	return z == Z_STREAM_END ? member__finish(u, err) : 0;
}

static int feed(struct record_unpack *u, size_t n, struct error *err)
{
	int r;

	u->compressed += n;
	u->z.next_in = u->raw;
	u->z.avail_in = (uInt)n;
	/*
	 * With a full output buffer, inflate() may have more output although all input is consumed.
	 */
	while (u->z.avail_in || (u->in_member && !u->z.avail_out)) {
		if (!u->in_member)
			member__start(u);
		r = step(u, err);
		if (r)
			return r;
	}
	return 0;
}

int record_unpack__chunk(struct record_unpack *u, const char *base64, size_t len, struct error *err)
{
	ssize_t n;
	int r;

	if (u->chunks == RECORD_CHUNKS_MAX)
		return corrupt(u, err, "there are too many");
	n = base64__decode(u->raw, sizeof(u->raw), base64, len);
	if (n < 0)
		return corrupt(u, err, "it is not base64, or too long");
	if (!n)
		return corrupt(u, err, "it is empty");
	r = feed(u, (size_t)n, err);
	u->chunks++;
	return r;
}

int record_unpack__finish(struct record_unpack *u, struct error *err)
{
	if (u->in_member || !u->segments)
		return err__set(err, -EBADMSG, "%s: the record is truncated after %u chunks",
				u->path, u->chunks);
	u->complete = true;
	return 0;
}

static void remove_files(struct record_unpack *u)
{
	char path[NAME_MAX + sizeof("/events.jsonl")];

	for (unsigned int i = 0; i < u->segments; i++) {
		snprintf(path, sizeof(path), "%s/events.jsonl", u->segment_names[i]);
		unlinkat(u->dir_fd, path, 0);
		unlinkat(u->dir_fd, u->segment_names[i], AT_REMOVEDIR);
	}
	rmdir(u->path);
}

void record_unpack__free(struct record_unpack *u)
{
	if (!u)
		return;
	safe_close(u->fd);
	if (!u->complete)
		remove_files(u);
	for (unsigned int i = 0; i < u->segments; i++)
		free(u->segment_names[i]);
	inflateEnd(&u->z);
	safe_close(u->dir_fd);
	free(u->segment_names);
	free(u->path);
	free(u);
}
