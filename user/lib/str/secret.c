// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/secret.h"

#include "lib/algo/hash.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/os/environment.h"
#include "lib/file.h"
#include "lib/str/base64.h"
#include "lib/str/unescape.h"

#include <ctype.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

/* Test frameworks such as pytest replace the middle of a long value with it. */
#define ELLIPSIS "..."

enum {
	SECRET_MIN = 4,
	ABBREVIATED_MIN = 6,
	PIECE_BYTES = 10, /* shorter pieces of a secret are ordinary words in too many cases */
	SECRET_MAX = 16384,
	PEM_MAX = 4 << 20,
	CHUNK_BYTES = 1 << 20
};

struct piece {
	char v[PIECE_BYTES];
};

/* The last characters of a text that have been read, without their escape sequences. */
struct text_window {
	struct piece piece;
	size_t starts[PIECE_BYTES]; /* a ring of their offsets in the text */
	size_t n, end;		    /* how many have been read, and the offset after them */
};

static struct {
	char **v; /* longest first, because a shorter one may be its prefix */
	size_t n;
	struct piece *pieces; /* all that occur in @v */
	size_t n_pieces;
	struct hash_index by_piece;
} known;

static const char *after(const char *s, const char *start)
{
	size_t n = strlen(start);

	return s && !strncmp(s, start, n) ? s + n : NULL;
}

/* Moves @w forward by one character of the @n bytes at @s. Returns false at their end. */
static bool slide(struct text_window *w, const char *s, size_t n)
{
	if (w->end == n)
		return false;
	memmove(w->piece.v, w->piece.v + 1, PIECE_BYTES - 1);
	w->starts[w->n++ % PIECE_BYTES] = w->end;
	w->end += unescape__next(s + w->end, n - w->end, &w->piece.v[PIECE_BYTES - 1]);
	return true;
}

static uint64_t hash_piece(const struct piece *x)
{
	return hash__update(HASH_INIT, x, sizeof(*x));
}

static bool is_known_piece(const struct piece *x)
{
	const uint64_t hash = hash_piece(x);
	size_t at = 0;

	for (uint32_t i; (i = hash_index__find(&known.by_piece, hash, &at)) != HASH_NONE;)
		if (!memcmp(&known.pieces[i], x, sizeof(*x)))
			return true;
	return false;
}

static void add_pieces(const char *value)
{
	const size_t n = strlen(value);

	for (struct text_window w = {0}; slide(&w, value, n);) {
		if (w.n < PIECE_BYTES || is_known_piece(&w.piece))
			continue;
		hash_index__add(&known.by_piece, hash_piece(&w.piece), (uint32_t)known.n_pieces);
		*ARRAY_ADD(known.pieces, known.n_pieces) = w.piece;
	}
}

static void add_known(const char *value)
{
	char **slot;

	if (strlen(value) < SECRET_MIN)
		return;
	for (size_t i = 0; i < known.n; i++)
		if (!strcmp(known.v[i], value))
			return;
	slot = ARRAY_ADD(known.v, known.n);
	for (; slot > known.v && strlen(slot[-1]) < strlen(value); slot--)
		*slot = slot[-1];
	*slot = xstrdup(value);
	add_pieces(*slot);
}

/*
 * Basic authentication encodes the password together with the user, so its encoding depends on its
 * @offset in a group of three bytes. The characters that it shares with its neighbours are left
 * out.
 */
static void add_base64(const char *value, size_t offset)
{
	const size_t n = offset + strlen(value);
	_cleanup_free_ char *plain = xasprintf("%*s%s", (int)offset, "", value);
	_cleanup_free_ char *encoded = xcalloc(BASE64_SIZE(n), 1);
	char *own = base64__encode(encoded, plain, n) + (8 * offset + 5) / 6;

	encoded[8 * n / 6] = '\0';
	add_known(own);
	for (char *c = own; (c = strpbrk(c, "+/")); c++)
		*c = *c == '+' ? '-' : '_';
	add_known(own);
}

/* Web frameworks decode the value of a cookie. */
static void add_percent_decoded(const char *value)
{
	_cleanup_free_ char *plain = xstrdup(value);
	size_t n = 0;

	for (const char *c = value; *c; c++) {
		const bool escaped =
			*c == '%' && isxdigit((unsigned char)c[1]) && isxdigit((unsigned char)c[2]);

		plain[n++] = (char)(escaped ? strtol((const char[]){c[1], c[2], 0}, NULL, 16) : *c);
		c += escaped ? 2 : 0;
	}
	plain[n] = '\0';
	add_known(plain);
}

static void add_with_base64(const char *value)
{
	add_known(value);
	add_percent_decoded(value);
	for (size_t offset = 0; offset < 3 && strlen(value) >= SECRET_MIN; offset++)
		add_base64(value, offset);
}

static void add_basic_password(const char *encoded)
{
	const size_t n = strlen(encoded);
	_cleanup_free_ char *login = xcalloc(n + 1, 1);

	if (base64__decode(login, n, encoded, n) > 0 && strchr(login, ':'))
		add_with_base64(strchr(login, ':') + 1);
}

/* Many HTTP servers decode a header as Latin-1, and then print it as UTF-8. */
static void add_as_latin1(const char *value)
{
	_cleanup_free_ char *text = xcalloc(2 * strlen(value) + 1, 1);
	size_t n = 0;

	for (const unsigned char *c = (const unsigned char *)value; *c; c++) {
		if (*c >= 0x80)
			text[n++] = (char)(0xc0 | *c >> 6);
		text[n++] = (char)(*c >= 0x80 ? *c & 0xbf : *c);
	}
	add_known(text);
}

/*
 * A server may repeat a part of a header: the credentials without their scheme, one cookie, or one
 * parameter. As secrets of their own, these are also found if they are escaped.
 */
static void add_parts(const char *line)
{
	_cleanup_free_ char *copy = xstrdup(line);

	for (char *rest = copy, *part; (part = strsep(&rest, " ;,\""));) {
		const char *equals = strchr(part, '=');

		/* Base64 ends with equals signs. */
		if (equals && equals[strspn(equals, "=")])
			part += equals - part + 1;
		else if (part == copy)
			continue;
		if (strlen(part) >= PIECE_BYTES)
			add_with_base64(part);
	}
}

void secret__register(const char *value)
{
	_cleanup_free_ char *line = xstrndup(value, strcspn(value, "\r\n"));

	add_with_base64(line);
	add_as_latin1(line);
	add_parts(line);
	/* HTTP removes the blanks around the value of a header. */
	for (size_t n = strlen(line); n && isblank((unsigned char)line[n - 1]);)
		line[--n] = '\0';
	add_with_base64(line + strspn(line, " \t"));
	if (after(line, "Bearer ") || after(line, "Basic "))
		add_with_base64(strchr(line, ' ') + 1);
	if (after(line, "Basic "))
		add_basic_password(strchr(line, ' ') + 1);
}

bool secret__any(void)
{
	return known.n;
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
	if (strstr(text, "-----BEGIN ENCRYPTED ") || strstr(text, "Proc-Type: 4,ENCRYPTED"))
		return err__set(
			err, -EINVAL,
			"%s: the key has a passphrase; expected one without, as `openssl pkey -in FILE` prints it",
			path);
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
	/* A CI job gets an empty variable for a secret that it may not read. */
	if (!*text)
		return err__set(err, -ENODATA, "%s %s is empty",
				path ? "the first line of" : "the variable", path ?: name);
	secret__register(text);
	*ret = TAKE_PTR(text);
	return 0;
}

int secret__read(const char *ref, char **ret, struct error *err)
{
	const char *pem = after(ref, "pem:");

	return pem ? read_pem(pem, ret, err) : read_line(ref, ret, err);
}

/* Overwrites the start of @secret before the ellipsis at @dots, and its end after that. */
static bool overwrite_abbreviated(char *s, size_t n, size_t dots, const char *secret)
{
	const size_t whole = strlen(secret), rest = dots + strlen(ELLIPSIS);
	bool found = false;

	/* A line of dots, as for passed tests, would cost the length of the secret for each. */
	if (dots && s[dots - 1] == '.' && rest < n && s[rest] == '.')
		return false;
	for (size_t len = whole - 1; len >= ABBREVIATED_MIN; len--) {
		if (len <= dots && !memcmp(s + dots - len, secret, len)) {
			memset(s + dots - len, '*', len);
			found = true;
		}
		if (len <= n - rest && !memcmp(s + rest, secret + whole - len, len)) {
			memset(s + rest, '*', len);
			found = true;
		}
	}
	return found;
}

/* The diff of a failed test may show any part of a value. */
static bool overwrite_pieces(char *s, const char *original, size_t n)
{
	bool found = false;

	for (struct text_window w = {0}; slide(&w, original, n);) {
		const size_t start = w.starts[w.n % PIECE_BYTES];

		if (w.n < PIECE_BYTES || !is_known_piece(&w.piece))
			continue;
		memset(s + start, '*', w.end - start);
		found = true;
	}
	return found;
}

/*
 * Overwrites the secrets that start in the first @starts of the @n bytes. Returns whether any did.
 */
static bool overwrite(char *s, size_t starts, size_t n)
{
	/* A piece may overlap a whole secret, which is overwritten first. */
	_cleanup_free_ char *original = known.n_pieces && n ? memcpy(xcalloc(n, 1), s, n) : NULL;
	bool found = false;

	for (size_t i = 0; i < known.n; i++)
		for (size_t at = 0; at < starts; at++) {
			const size_t len = unescape__may_start(s[at], known.v[i])
						   ? unescape__match(s + at, n - at, known.v[i])
						   : 0;

			if (!len)
				continue;
			memset(s + at, '*', len);
			at += len - 1;
			found = true;
		}
	for (char *p = s;
	     known.n && n && (p = memmem(p, n - (size_t)(p - s), ELLIPSIS, strlen(ELLIPSIS)));
	     p += strlen(ELLIPSIS))
		for (size_t i = 0; i < known.n; i++)
			found |= overwrite_abbreviated(s, n, (size_t)(p - s), known.v[i]);
	return (original && overwrite_pieces(s, original, n)) || found;
}

void secret__redact(char *s, size_t n)
{
	overwrite(s, n, n);
}

/* The chunks overlap by the longest secret. Holes are skipped, since they can have any size. */
static int overwrite_in_file(int fd, off_t size)
{
	const size_t most = CHUNK_BYTES + UNESCAPE_GROWTH * strlen(known.v[0]);
	_cleanup_free_ char *buf = xcalloc(most, 1);

	for (off_t at = 0; at < size; at += CHUNK_BYTES) {
		ssize_t n;

		at = lseek(fd, at, SEEK_DATA);
		if (at < 0)
			return errno == ENXIO ? 0 : -errno;
		n = pread(fd, buf, most, at);
		if (n < 0 ||
		    (overwrite(buf, n < CHUNK_BYTES ? (size_t)n : CHUNK_BYTES, (size_t)n) &&
		     pwrite(fd, buf, (size_t)n, at) != n))
			return -EIO;
	}
	return 0;
}

int secret__redact_file(int dir, const char *name)
{
	_cleanup_close_ int fd = -1;
	struct stat st;

	if (!known.n)
		return 0;
	fd = openat(dir, name, O_RDWR | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
	if (fd < 0 || fstat(fd, &st))
		return -errno;
	if (!S_ISREG(st.st_mode) || st.st_nlink != 1)
		return -EPERM;
	return overwrite_in_file(fd, st.st_size);
}

size_t secret__partial_suffix(const char *s, size_t n)
{
	size_t most = 0;

	for (size_t i = 0; i < known.n; i++) {
		size_t len = UNESCAPE_GROWTH * strlen(known.v[i]);

		for (len = len < n ? len : n; len > most; len--)
			if (unescape__may_start(s[n - len], known.v[i]) &&
			    unescape__is_prefix(s + n - len, len, known.v[i]))
				most = len;
	}
	return most;
}

void secret__redact_truncated(char *s, size_t n)
{
	size_t partial;

	secret__redact(s, n);
	partial = secret__partial_suffix(s, n);
	if (partial >= SECRET_MIN)
		memset(s + n - partial, '*', partial);
}

void secret__free(char *s)
{
	if (s)
		explicit_bzero(s, strlen(s));
	free(s);
}
