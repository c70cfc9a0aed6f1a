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

	for (size_t i = 0; i < n; i++)
		if (isdigit((unsigned char)word[i]))
			return true;
	return (n >= 4 && strspn(word, "abcdefABCDEF") >= n) || is_one_of(word, n, dates);
}

uint64_t log_line__template(const char *line)
{
	uint64_t hash = HASH_INIT + log_line__is_error(line);

	for (size_t n; (n = next_word(&line)); line += n)
		if (!is_variable(line, n))
			hash = hash__update(hash__update(hash, line, n), " ", 1);
	return hash;
}

/*
 * Structured logs have fields such as `error=nil` and `"failed": 0` in every line. In "panic: nil
 * map" the word after the value is no key, so that is a sentence.
 */
static bool has_empty_value(const char *rest)
{
	static const char *const empty[] = {"nil", "null", "none", "false", "0", NULL};
	const bool may_be_sentence = *rest == ':';
	size_t n;

	rest += *rest == '"';
	if (*rest != '=' && *rest != ':')
		return false;
	rest += 1 + strspn(rest + 1, " ");
	if (!strncmp(rest, "\"\"", 2))
		return true;
	n = next_word(&rest);
	if (!is_one_of(rest, n, empty))
		return false;
	rest += n;
	if (!may_be_sentence || *rest != ' ' || !isalpha((unsigned char)rest[1]))
		return true;
	n = next_word(&rest);
	return rest[n] == ':' || rest[n] == '=' || rest[n] == '_';
}

/* These levels are not written as a word: "E1226 " of klog, and 50 and 60 of pino and Bunyan. */
static bool has_error_level(const char *line)
{
	const char *level = strstr(line, "\"level\":");

	if ((*line == 'E' || *line == 'F') && strspn(line + 1, DIGITS) == 4 && line[5] == ' ')
		return true;
	if (!level)
		return false;
	level += strlen("\"level\":");
	level += *level == ' ';
	return (*level == '5' || *level == '6') && strspn(level, DIGITS) == 2;
}

/*
 * Returns whether the text from @line to @end ends with the timers of HAProxy, as 0/0/-1/-1/3001.
 */
static bool ends_with_timers(const char *line, const char *end)
{
	size_t slashes = 0;

	while (end > line && strchr(DIGITS "/+-", end[-1]))
		slashes += *--end == '/';
	return slashes == 4 && end > line && end[-1] == ' ';
}

/* Returns whether it ends with a request, as `GET /path` or `HTTP/1.1"`. */
static bool ends_with_request(const char *line, const char *end)
{
	static const char *const methods[] = {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"};
	const char *word = end;

	while (word > line && word[-1] != ' ')
		word--;
	if (!strncmp(word, "HTTP/", strlen("HTTP/")))
		return true;
	for (size_t i = 0; word > line && *word == '/' && i < ARRAY_SIZE(methods); i++)
		if (ends_with(line, (size_t)(word - 1 - line), methods[i]))
			return true;
	return false;
}

/* Returns whether the @n bytes of @word are a 5xx status, and not a size or a time. */
static bool is_error_status(const char *line, const char *word, size_t n)
{
	static const char *const keys[] = {"status", "status_code", "statuscode", "response_code"};
	const char *end = word;

	if (n != 3 || *word != '5' || strspn(word, DIGITS) != 3 ||
	    (word[n] == '.' && isdigit((unsigned char)word[n + 1])))
		return false;
	while (end > line && strchr(" \\\"=:", end[-1]))
		end--;
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		if (ends_with(line, (size_t)(end - line), keys[i]))
			return true;
	return end < word && word[-1] == ' ' &&
	       (ends_with_timers(line, end) || ends_with_request(line, end));
}

bool log_line__is_error(const char *line)
{
	static const char *const words[] = {"err",	"fatal",  "panic",   "crit",
					    "critical", "emerg",  "severe",  "traceback",
					    "fail",	"failed", "failure", NULL};
	const char *start = line;

	/* Without the brackets, "alert" is an ordinary word. */
	if (has_error_level(line) || strcasestr(line, "[alert]"))
		return true;
	for (size_t n; (n = next_word(&line)); line += n)
		if (is_error_status(start, line, n) ||
		    ((is_one_of(line, n, words) || ends_with(line, n, "error") ||
		      ends_with(line, n, "exception")) &&
		     !has_empty_value(line + n)))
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

/* Returns the length of the quote at @s, with the backslashes that escape it, or 0. */
static size_t quote_length(const char *s)
{
	const size_t n = strspn(s, "\\");

	return s[n] == '"' || s[n] == '\'' ? n + 1 : 0;
}

/*
 * Returns the closing quote of the string that opens with @length bytes at @s, or the end of the
 * line. In JSON within JSON, the quotes of a string have one backslash, and those in it three.
 */
static char *closing_quote(char *s, size_t length)
{
	const char quote = s[length - 1];
	size_t escapes = 0;

	for (s += length; *s; s++) {
		if (*s == quote && escapes % (2 * length) == length - 1)
			return s - (length - 1);
		escapes = *s == '\\' ? escapes + 1 : 0;
	}
	return s;
}

/*
 * Returns the end of the value at @start: one of @separators outside of strings and brackets, or
 * the quote that closes a string around the key. If in doubt, the value goes on.
 */
static char *value_end(char *start, const char *separators)
{
	size_t depth = 0;
	char *s = start;

	while (*s && (depth || !strchr(separators, *s))) {
		const size_t quote = quote_length(s);

		if (quote && !depth && s > start && s[-1] != '=' && strchr(" \t,;)]}", s[quote]))
			break;
		if (quote) {
			s = closing_quote(s, quote);
			s += quote_length(s);
			continue;
		}
		depth += !!strchr("([{", *s);
		depth -= depth && strchr(")]}", *s);
		s += strspn(s, "\\") ?: 1;
	}
	return s;
}

/* All that is scanned is overwritten, and so never scanned again: the time is linear. */
static void redact_value(char *value, const char *separators)
{
	const size_t quote = quote_length(value);
	char *end = value_end(value, quote || *value == '[' ? " \t&,;)]}" : separators);

	if (quote && closing_quote(value, quote) + quote == end)
		end -= quote;
	if (end > value + quote)
		memset(value + quote, '*', (size_t)(end - value) - quote);
}

/* Returns where the name that ends at @end starts, with its hyphens. */
static const char *name_start(const char *line, const char *end)
{
	while (end > line && (isalnum((unsigned char)end[-1]) || strchr("-_", end[-1])))
		end--;
	return end;
}

/* Returns whether @name is that of a start tag, with or without a namespace prefix. */
static bool is_tag(const char *line, const char *name)
{
	if (name > line && name[-1] == ':')
		name = name_start(line, name - 1);
	return name > line && name[-1] == '<';
}

/* @rest follows the name in a start tag, which may have attributes. */
static void redact_element(char *rest)
{
	char *text = rest + strcspn(rest, "<>");

	if (*text++ != '>')
		return;
	if (!strncmp(text, "<![CDATA[", strlen("<![CDATA["))) {
		text += strlen("<![CDATA[");
		memset(text, '*', (size_t)((strstr(text, "]]>") ?: strchr(text, 0)) - text));
	} else {
		memset(text, '*', strcspn(text, "<"));
	}
}

/*
 * @rest follows a key, as in KEY=VALUE, "KEY": VALUE, [KEY] => VALUE, --KEY VALUE or <KEY>VALUE<.
 */
static void redact_after_key(const char *line, char *rest, const char *separators)
{
	const char *name = *rest == ' ' || *rest == '>' ? name_start(line, rest) : line;
	char *sign = rest + strspn(rest, "\\\"'] \t");

	if (*sign == '=' || *sign == ':') {
		sign += 1 + (!strncmp(sign, "=>", 2) || !strncmp(sign, ":=", 2));
		redact_value(sign + strspn(sign, " \t"), separators);
	} else if (*sign == ',' && quote_length(rest) && !*separators &&
		   quote_length(sign + 1 + (sign[1] == ' '))) {
		/* Python prints a header as ('Cookie', 'value'). */
		redact_value(sign + 1 + (sign[1] == ' '), separators);
	} else if (is_tag(line, name)) {
		redact_element(rest);
	} else if (*rest == ' ' && *name == '-' && rest[1] != '-') {
		redact_value(rest + strspn(rest, " "), separators);
	}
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

/* The data source name of Go's MySQL driver is user:password@tcp(host:port)/database. */
static void redact_dsns(char *line)
{
	for (char *at; (at = strchr(line, '@')); line = at + 1) {
		char *start, *colon;

		while (strncmp(at, "@tcp(", 5) != 0 && strncmp(at, "@unix(", 6) != 0)
			if (!(at = strchr(at + 1, '@')))
				return;
		for (start = at; start > line && !strchr(" \t\"'", start[-1]); start--)
			;
		colon = memchr(start, ':', (size_t)(at - start));
		if (colon)
			memset(colon + 1, '*', (size_t)(at - colon - 1));
	}
}

void log_line__redact(char *line)
{
	static const char *const keys[] = {"password",	 "passwd",     "pwd",	      "secret",
					   "token",	 "apikey",     "api_key",     "api-key",
					   "access_key", "secret_key", "private_key", "accesskey",
					   "secretkey",	 "privatekey"};
	const char *word = line;

	redact_urls(line);
	redact_dsns(line);
	for (size_t n; (n = next_word(&word)); word += n) {
		const size_t end = (size_t)(word - line) + n;

		for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
			if (ends_with(line, end, keys[i]))
				redact_after_key(line, line + end, " \t&,;");
		if (ends_with(word, n, "authorization") || ends_with(word, n, "cookie"))
			redact_after_key(line, line + end, "");
		if (ends_with(word, n, "bearer") && word[n] == ' ')
			memset(line + end + 1, '*', strcspn(word + n + 1, " \"'"));
	}
}
