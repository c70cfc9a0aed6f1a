// SPDX-License-Identifier: GPL-2.0-only
#include "explore/runner/archive.h"

#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/str/escape.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/log.h"

#include <fcntl.h>
#include <fts.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <zlib.h>

#define FILE_MAX (256 * 1024 * 1024) /* bytes, uncompressed */

/* ---- in the pod ---- */

/* Returns [SIZE, BASE64], or NULL if the file cannot be read or does not fit into @space. */
static json_t *pack_file(const char *path, size_t space)
{
	_cleanup_free_ char *raw = NULL, *text = NULL;
	_cleanup_free_ Bytef *packed = NULL;
	size_t len;
	uLongf n;

	if (file__read_at(AT_FDCWD, path, FILE_MAX, false, &raw, &len) < 0)
		return NULL;
	n = compressBound(len);
	packed = xmalloc(n);
	if (compress(packed, &n, (const Bytef *)raw, len) != Z_OK || BASE64_SIZE(n) > space)
		return NULL;
	text = xmalloc(BASE64_SIZE(n));
	return json_pack("[I,s]", (json_int_t)len, base64__encode(text, packed, n));
}

static off_t sort_key(const FTSENT *f)
{
	return f->fts_info == FTS_F ? f->fts_statp->st_size : INT64_MAX;
}

/* Small files come first and directories last, so that the summary always fits. */
static int by_size(const FTSENT **a, const FTSENT **b)
{
	return (sort_key(*a) > sort_key(*b)) - (sort_key(*a) < sort_key(*b));
}

static void pack_dir(const char *dir, json_t *files, json_t *omitted)
{
	char *const roots[] = {(char *)dir, NULL};
	FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, by_size);
	size_t space = ARCHIVE_MAX;
	FTSENT *f;

	while (tree && (f = fts_read(tree))) {
		const char *name = f->fts_path + strlen(dir) + 1;
		json_t *file;

		if (f->fts_info != FTS_F)
			continue;
		file = pack_file(f->fts_path, space);
		if (!file) {
			json_array_append_new(omitted, json_string(name));
			continue;
		}
		space -= json_string_length(json_array_get(file, 1));
		json_object_set_new(files, name, file);
	}
	if (tree)
		fts_close(tree);
}

json_t *archive__pack(const struct pool_result *res, const char *dir)
{
	json_t *files = json_object(), *omitted = json_array();
	_cleanup_(cleanup_text) struct text message = {0};

	/* The message may quote a server and may be truncated, but JSON needs valid UTF-8. */
	escape__string(res->message, &message);
	pack_dir(dir, files, omitted);
	return json_pack("{s:i,s:s,s:o,s:o}", "status", res->status, "said",
			 message.v ? message.v : "", "files", files, "left_out", omitted);
}

/* ---- in the search ---- */

/*
 * Create the parent directories of @path below its first @dir_len bytes. file__is_beneath() has
 * validated the name.
 */
static int create_parents(char *path, size_t dir_len)
{
	for (char *s = path + dir_len, *end; (end = strchr(s + 1, '/')); s = end) {
		*end = '\0';
		if (mkdir(path, 0777) < 0 && errno != EEXIST)
			return -errno;
		*end = '/';
	}
	return 0;
}

static int write_file(const char *dir, const char *name, const json_t *file)
{
	const char *text = json_string_value(json_array_get(file, 1));
	const json_int_t size = json_integer_value(json_array_get(file, 0));
	const size_t len = json_string_length(json_array_get(file, 1));
	_cleanup_free_ Bytef *packed = xmalloc(len + 1), *raw = NULL;
	_cleanup_free_ char *path = NULL;
	_cleanup_close_ int fd = -1;
	uLongf n = (uLongf)size;
	ssize_t packed_len;
	int r;

	if (!text || !file__is_beneath(name))
		return -EBADMSG;
	if (size < 0 || size > FILE_MAX)
		return -EFBIG;
	raw = xmalloc((size_t)size + 1);
	path = xasprintf("%s/%s", dir, name);
	packed_len = base64__decode(packed, len + 1, text, len);
	if (packed_len < 0 || uncompress(raw, &n, packed, (uLong)packed_len) != Z_OK)
		return -EBADMSG;
	r = create_parents(path, strlen(dir));
	if (r)
		return r;
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0666);
	if (fd < 0)
		return -errno;
	return file__write_all(fd, raw, n);
}

int archive__unpack(const json_t *archive, const char *dir, struct pool_result *ret,
		    struct error *err)
{
	json_t *files = json_object_get(archive, "files"), *file;
	_cleanup_free_ char *summary = NULL;
	const json_t *name;
	const char *key;
	size_t i;

	if (!json_is_object(files) || !json_is_integer(json_object_get(archive, "status")))
		return err__set(err, -EBADMSG, "not the result archive of a run");
	if (json_object_size(files) && mkdir(dir, 0777) < 0)
		return err__set(err, -errno, "cannot create %s: %s", dir, strerror(errno));
	json_object_foreach(files, key, file) {
		int r = write_file(dir, key, file);

		if (r)
			return err__set(err, r, "cannot write %s/%s: %s", dir, key, strerror(-r));
	}
	json_array_foreach(json_object_get(archive, "left_out"), i, name)
		log_warn("%s: %s was omitted: it is too large for the log of a pod", dir,
			 json_string_value(name));
	summary = xasprintf("%s/summary.json", dir);
	ret->status = (int)json__integer(archive, "status", 0);
	ret->summary = json_load_file(summary, 0, NULL);
	snprintf(ret->message, sizeof(ret->message), "%s", json__text(archive, "said", ""));
	return 0;
}
