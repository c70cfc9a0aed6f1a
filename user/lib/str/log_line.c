// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/log_line.h"

#include "lib/algo/hash.h"
#include "lib/cleanup.h"

#include <ctype.h>
#include <string.h>

#define DIGITS "0123456789"

/* Returns the length of the next word, a run of letters and digits, and moves *@s to its start. */
static size_t next_word(const char **s)
{
	size_t n = 0;

	while (**s && !isalnum((unsigned char)**s))
		++*s;
	while (isalnum((unsigned char)(*s)[n]))
		n++;
	return n;
}

static bool is_one_of(const char *word, size_t n, const char *const *list)
{
	for (; *list; list++)
		if (strlen(*list) == n && !strncasecmp(word, *list, n))
			return true;
	return false;
}

static bool ends_with(const char *word, size_t n, const char *end)
{
	return n >= strlen(end) && !strncasecmp(word + n - strlen(end), end, strlen(end));
}

/* A part of a UUID can consist of the letters a to f alone, and so can a few English words. */
static bool is_variable(const char *word, size_t n)
{
	static const char *const dates[] = {"mon", "tue", "wed", "thu", "fri", "sat", "sun",
					    "jan", "feb", "mar", "apr", "may", "jun", "jul",
					    "aug", "sep", "oct", "nov", "dec", NULL};

	return strcspn(word, DIGITS) < n || (n >= 4 && strspn(word, "abcdefABCDEF") >= n) ||
	       is_one_of(word, n, dates);
}

uint64_t log_line__template(const char *line)
{
	uint64_t hash = HASH_INIT + log_line__is_error(line);

	for (size_t n; (n = next_word(&line)); line += n)
		if (!is_variable(line, n))
			hash = hash__update(hash__update(hash, line, n), " ", 1);
	return hash;
}

/* Structured logs have fields such as `error=nil` and `"failed": 0` in every line. */
static bool has_empty_value(const char *rest)
{
	static const char *const empty[] = {"nil", "null", "none", "false", "0", NULL};
	size_t n;

	rest += *rest == '"';
	if (*rest != '=' && *rest != ':')
		return false;
	rest += 1 + strspn(rest + 1, " ");
	if (!strncmp(rest, "\"\"", 2))
		return true;
	n = next_word(&rest);
	return is_one_of(rest, n, empty);
}

bool log_line__is_error(const char *line)
{
	static const char *const words[] = {"err",	"fatal",  "panic",   "crit",
					    "critical", "emerg",  "severe",  "traceback",
					    "fail",	"failed", "failure", NULL};
	const char *request = strstr(line, " HTTP/");

	if (request && (request = strstr(request, "\" ")) && request[2] == '5' &&
	    strspn(request + 2, DIGITS) == 3)
		return true;
	for (size_t n; (n = next_word(&line)); line += n)
		if ((is_one_of(line, n, words) || ends_with(line, n, "error") ||
		     ends_with(line, n, "exception")) &&
		    !has_empty_value(line + n))
			return true;
	return false;
}

void log_line__strip_colours(char *line)
{
	char *to = line;

	while (*line) {
		size_t n =
			line[0] == '\033' && line[1] == '[' ? 2 + strspn(line + 2, DIGITS ";") : 0;

		if (n && line[n] == 'm')
			line += n + 1;
		else
			*to++ = *line++;
	}
	*to = '\0';
}

/* @rest follows a key. Without @whole_line, its value ends at a quote or a separator. */
static void redact_value(char *rest, bool whole_line)
{
	const char *end = whole_line ? "\"" : " \t&,;\"'";

	rest += strspn(rest, "\\\"' ");
	if (*rest != '=' && *rest != ':')
		return;
	rest += 1 + strspn(rest + 1, "\\ ");
	if (*rest == '"' || *rest == '\'')
		end = *rest++ == '"' ? "\"" : "'";
	memset(rest, '*', strcspn(rest, end));
}

static void redact_urls(char *line)
{
	while ((line = strstr(line, "://"))) {
		char *at, *colon;

		line += strlen("://");
		at = memrchr(line, '@', strcspn(line, "/ \""));
		colon = at ? memchr(line, ':', (size_t)(at - line)) : NULL;
		if (colon)
			memset(colon + 1, '*', (size_t)(at - colon - 1));
	}
}

void log_line__redact(char *line)
{
	static const char *const keys[] = {"password",	 "passwd",     "pwd",	     "secret",
					   "token",	 "apikey",     "api_key",    "api-key",
					   "access_key", "secret_key", "private_key"};
	const char *word = line;

	redact_urls(line);
	for (size_t n; (n = next_word(&word)); word += n) {
		const size_t end = (size_t)(word - line) + n;

		for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
			if (ends_with(line, end, keys[i]))
				redact_value(line + end, false);
		if (ends_with(word, n, "authorization") || ends_with(word, n, "cookie"))
			redact_value(line + end, true);
		if (ends_with(word, n, "bearer") && word[n] == ' ')
			memset(line + end + 1, '*', strcspn(word + n + 1, " \"'"));
	}
}
