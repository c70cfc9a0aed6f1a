// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/secret.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/os/environment.h"
#include "lib/file.h"
#include "lib/text.h"

#include <ctype.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

enum { SECRET_MIN = 4, SECRET_MAX = 16384, PEM_MAX = 4 << 20, CHUNK_BYTES = 1 << 20 };

static struct {
	char **v; /* longest first, because a shorter one may be its prefix */
	size_t n;
} known;

static const char *after(const char *s, const char *start)
{
	size_t n = strlen(start);

	return s && !strncmp(s, start, n) ? s + n : NULL;
}

static void add_known(const char *value)
{
	char **slot;

	if (strlen(value) < SECRET_MIN)
		return;
	slot = ARRAY_ADD(known.v, known.n);
	for (; slot > known.v && strlen(slot[-1]) < strlen(value); slot--)
		*slot = slot[-1];
	*slot = xstrdup(value);
}

/* An access log has a secret as it was in the URL. */
static void add_with_encoding(const char *value)
{
	_cleanup_(cleanup_text) struct text encoded = {0};

	add_known(value);
	if (strlen(value) < SECRET_MIN)
		return;
	for (const unsigned char *s = (const unsigned char *)value; *s; s++)
		text__add(&encoded, isalnum(*s) || strchr("-._~", *s) ? "%c" : "%%%02X", *s);
	if (encoded.n > strlen(value))
		add_known(encoded.v);
}

void secret__register(const char *value)
{
	_cleanup_free_ char *line = xstrndup(value, strcspn(value, "\r\n"));

	add_with_encoding(line);
	/* A server may repeat the credentials of a header without their scheme. */
	if (after(line, "Bearer ") || after(line, "Basic "))
		add_with_encoding(strchr(line, ' ') + 1);
}

static int read_pem(const char *path, char **ret, struct error *err)
{
	_cleanup_free_ char *text = NULL;
	size_t n;
	const int r = file__read(path, PEM_MAX, &text, &n);

	if (r)
		return err__set(err, r, "%s: %s", path, strerror(-r));
	if (!strstr(text, "-----BEGIN "))
		return err__set(err, -EINVAL, "%s: expected the PEM format, with -----BEGIN", path);
	*ret = TAKE_PTR(text);
	return 0;
}

static int read_line(const char *ref, char **ret, struct error *err)
{
	const char *path = after(ref, "file:"), *name = after(ref, "env:");
	const char *value = name ? environment__get(name) : NULL;
	_cleanup_free_ char *text = value ? xstrdup(value) : NULL;
	size_t n;
	int r = path ? file__read(path, SECRET_MAX, &text, &n) : 0;

	if (r)
		return err__set(err, r, "%s: %s", path, strerror(-r));
	if (!path && !value)
		return err__set(err, -ENOENT, "the variable %s is not set", name ? name : ref);
	text[strcspn(text, "\r\n")] = '\0';
	secret__register(text);
	*ret = TAKE_PTR(text);
	return 0;
}

int secret__read(const char *ref, char **ret, struct error *err)
{
	const char *pem = after(ref, "pem:");

	return pem ? read_pem(pem, ret, err) : read_line(ref, ret, err);
}

/* Returns whether @secret was in @s. */
static bool overwrite(char *s, size_t n, const char *secret)
{
	const size_t len = strlen(secret);
	bool found = false;

	for (char *at = s; (at = memmem(at, (size_t)(s + n - at), secret, len)); at += len) {
		memset(at, '*', len);
		found = true;
	}
	return found;
}

void secret__redact(char *s, size_t n)
{
	for (size_t i = 0; i < known.n; i++)
		overwrite(s, n, known.v[i]);
}

/* The chunks overlap by the length of @secret. Holes are skipped, since they can have any size. */
static int overwrite_in_file(int fd, off_t size, const char *secret)
{
	const size_t most = CHUNK_BYTES + strlen(secret);
	_cleanup_free_ char *buf = xcalloc(most, 1);

	for (off_t at = 0; at < size; at += CHUNK_BYTES) {
		ssize_t n;

		at = lseek(fd, at, SEEK_DATA);
		if (at < 0)
			return errno == ENXIO ? 0 : -errno;
		n = pread(fd, buf, most, at);
		if (n < 0 ||
		    (overwrite(buf, (size_t)n, secret) && pwrite(fd, buf, (size_t)n, at) != n))
			return -EIO;
	}
	return 0;
}

int secret__redact_file(int dir, const char *name)
{
	_cleanup_close_ int fd = -1;
	struct stat st;
	int r = 0;

	if (!known.n)
		return 0;
	fd = openat(dir, name, O_RDWR | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
	if (fd < 0 || fstat(fd, &st))
		return -errno;
	if (!S_ISREG(st.st_mode) || st.st_nlink != 1)
		return -EPERM;
	for (size_t i = 0; i < known.n && !r; i++)
		r = overwrite_in_file(fd, st.st_size, known.v[i]);
	return r;
}

size_t secret__partial_suffix(const char *s, size_t n)
{
	size_t most = 0;

	for (size_t i = 0; i < known.n; i++) {
		size_t len = strlen(known.v[i]) - 1;

		for (len = len < n ? len : n; len > most; len--)
			if (!memcmp(s + n - len, known.v[i], len))
				most = len;
	}
	return most;
}

void secret__redact_truncated(char *s, size_t n)
{
	size_t cut;

	secret__redact(s, n);
	cut = secret__partial_suffix(s, n);
	if (cut >= SECRET_MIN)
		memset(s + n - cut, '*', cut);
}

void secret__free(char *s)
{
	if (s)
		explicit_bzero(s, strlen(s));
	free(s);
}
