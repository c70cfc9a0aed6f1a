// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/secret.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/os/environment.h"
#include "lib/file.h"

#include <string.h>

enum { SECRET_MIN = 4, SECRET_MAX = 16384, PEM_MAX = 4 << 20 };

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

void secret__register(const char *value)
{
	_cleanup_free_ char *line = xstrndup(value, strcspn(value, "\r\n"));

	add_known(line);
	/* A server may repeat the credentials of a header without their scheme. */
	if (after(line, "Bearer ") || after(line, "Basic "))
		add_known(strchr(line, ' ') + 1);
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

void secret__redact(char *s, size_t n)
{
	for (size_t i = 0; i < known.n; i++) {
		size_t len = strlen(known.v[i]);
		char *end = s + n, *at = s;

		for (; (at = memmem(at, (size_t)(end - at), known.v[i], len)); at += len)
			memset(at, '*', len);
	}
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
