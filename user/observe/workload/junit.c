// SPDX-License-Identifier: GPL-2.0-only
/* junit.c: only start tags and their attributes matter, so this needs no XML library. */
#include "observe/workload/junit.h"
#include "lib/cleanup.h"
#include "lib/text.h"

#include <stdlib.h>
#include <string.h>

#define BLANKS " \t\r\n"

bool junit__is_xml(const char *text)
{
	return text[strspn(text, BLANKS "\xef\xbb\xbf")] == '<'; /* with a byte order mark */
}

/* Returns the name of the next tag from @s on, or NULL. Comments and CDATA are skipped. */
static const char *next_tag(const char *s)
{
	while (s && (s = strchr(s, '<'))) {
		if (!strncmp(s, "<!--", 4))
			s = strstr(s, "-->");
		else if (!strncmp(s, "<![CDATA[", 9))
			s = strstr(s, "]]>");
		else
			return s + 1;
	}
	return NULL;
}

static bool is_tag(const char *tag, const char *name)
{
	const size_t n = strlen(name);

	return !strncmp(tag, name, n) && strchr(BLANKS "/>", tag[n]);
}

/* Returns the ASCII character of the entity at @s, or 0 if there is none. */
static char parse_entity(const char *s)
{
	static const char *const entities[] = {"&lt;", "&gt;", "&amp;", "&quot;", "&apos;"};
	static const char characters[] = "<>&\"'";
	unsigned long c;
	char *end;

	for (size_t i = 0; i < ARRAY_SIZE(entities); i++)
		if (!strncmp(s, entities[i], strlen(entities[i])))
			return characters[i];
	if (strncmp(s, "&#", 2) != 0)
		return 0;
	c = s[2] == 'x' ? strtoul(s + 3, &end, 16) : strtoul(s + 2, &end, 10);
	return (char)(*end == ';' && c < 127 && (c >= ' ' || c == '\n' || c == '\r') ? c : 0);
}

/* Appends the first line of the text from @s to @end, with its entities resolved. */
static void add_unescaped(struct text *t, const char *s, const char *end)
{
	while (s < end) {
		const char entity = parse_entity(s), *c = entity ? &entity : s;

		if (*c == '\n' || *c == '\r')
			return;
		text__put(t, c, 1);
		s = (entity ? strchr(s, ';') : s) + 1;
	}
}

/* Appends the attribute @name of @tag to @t, if it has one. */
static void add_attribute(struct text *t, const char *tag, const char *name)
{
	for (const char *s = tag + strcspn(tag, BLANKS "/><");;) {
		const char *key = s + strspn(s, BLANKS), *quote = key + strcspn(key, "\"'><");
		const char *end =
			*quote == '"' || *quote == '\'' ? strchr(quote + 1, *quote) : NULL;

		if (!end)
			return;
		if (strcspn(key, BLANKS "=") == strlen(name) && !strncmp(key, name, strlen(name)))
			return add_unescaped(t, quote + 1, end);
		s = end + 1;
	}
}

/* Appends the first line of text of the element @tag to @t. */
static void add_content(struct text *t, const char *tag)
{
	static const char cdata[] = "<![CDATA[";
	const char *s = tag, *end;

	/* The value of an attribute may contain a >. */
	while (*(s += strcspn(s, "\"'>")) && *s != '>' && (end = strchr(s + 1, *s)))
		s = end + 1;
	if (*s != '>' || s[-1] == '/')
		return;
	s += 1 + strspn(s + 1, BLANKS);
	if (strncmp(s, cdata, strlen(cdata)) != 0)
		return add_unescaped(t, s, s + strcspn(s, "<\r\n"));
	s += strlen(cdata);
	s += strspn(s, BLANKS);
	end = s + strcspn(s, "\r\n");
	end = memmem(s, (size_t)(end - s), "]]>", 3) ?: end;
	text__put(t, s, (size_t)(end - s));
}

/*
 * mocha and jest-junit have the message in the text of the element, and some tools have only a
 * type.
 */
static void add_message(struct text *t, const char *failure)
{
	const size_t start = t->n;

	add_attribute(t, failure, "message");
	if (t->n == start)
		add_content(t, failure);
	if (t->n == start)
		add_attribute(t, failure, "type");
	if (t->n == start)
		text__add(t, "failed");
}

static int64_t duration_of(const char *testcase)
{
	char buf[32], *comma;
	struct text t = text__in(buf, sizeof(buf));

	add_attribute(&t, testcase, "time");
	/* Java formats numbers by the locale, as 1,25 or 1,234.5. */
	comma = strchr(buf, ',');
	if (comma && strchr(comma, '.'))
		memmove(comma, comma + 1, strlen(comma));
	else if (comma)
		*comma = '.';
	return result__ns(strtod(buf, NULL));
}

/* node:test reports the expected failure of such a test after its <skipped>. */
static bool is_todo(const char *skipped)
{
	char buf[8];
	struct text type = text__in(buf, sizeof(buf));

	add_attribute(&type, skipped, "type");
	return !strcmp(buf, "todo");
}

/* Returns false if the test was skipped, and had no error in its teardown either. */
static bool parse_testcase(const char *testcase, struct result *x)
{
	struct text error = text__in(x->error, sizeof(x->error));
	char buf[16];
	struct text status = text__in(buf, sizeof(buf));
	bool skipped = false;

	/* This is how GoogleTest and CTest mark a disabled test. */
	add_attribute(&status, testcase, "status");
	if (!strcmp(buf, "notrun") || !strcmp(buf, "disabled"))
		return false;
	for (const char *s = next_tag(testcase);
	     s && !is_tag(s, "/testcase") && !is_tag(s, "testcase") && !is_tag(s, "/testsuite");
	     s = next_tag(s)) {
		skipped |= is_tag(s, "skipped");
		if (is_tag(s, "skipped") && is_todo(s))
			return false;
		if (!is_tag(s, "failure") && !is_tag(s, "error"))
			continue;
		x->cause = CAUSE_OTHER;
		add_attribute(&error, testcase, "name");
		text__add(&error, ": ");
		add_message(&error, s);
		return true;
	}
	return !skipped;
}

/* Returns whether the last tag of @xml closes its root element. */
static bool is_complete(const char *xml)
{
	const char *root = NULL, *last = NULL;

	for (const char *s = next_tag(xml); s; s = next_tag(s))
		if (*s != '?' && *s != '!') {
			root = root ?: s;
			last = s;
		}
	if (!last || !strchr(last, '>'))
		return false;
	if (last == root)
		return strchr(last, '>')[-1] == '/';
	return *last == '/' && !strncmp(last + 1, root, strcspn(root, BLANKS "/>"));
}

/* An error of a suite itself, as in its setup, is outside of all test cases. It counts as one that failed. */
static void parse_suite_errors(struct result_sink *to, const char *xml, int64_t end_ns)
{
	const char *suite = NULL;
	bool in_testcase = false;

	for (const char *s = next_tag(xml); s; s = next_tag(s)) {
		struct result x = {.end_ns = end_ns, .cause = CAUSE_OTHER};
		struct text error = text__in(x.error, sizeof(x.error));

		suite = is_tag(s, "testsuite") || is_tag(s, "testsuites") ? s : suite;
		if (s == suite || is_tag(s, "testcase") || is_tag(s, "/testcase"))
			in_testcase = is_tag(s, "testcase");
		if (!suite || in_testcase || (!is_tag(s, "failure") && !is_tag(s, "error")))
			continue;
		add_attribute(&error, suite, "name");
		text__add(&error, ": ");
		add_message(&error, s);
		to->found(&x, to->arg);
	}
}

/* Some tools report an error outside of the tests only as a count in the tag of the suite. */
static void parse_error_count(struct result_sink *to, const char *xml, int64_t end_ns)
{
	struct result x = {.end_ns = end_ns, .cause = CAUSE_OTHER};
	struct text error = text__in(x.error, sizeof(x.error));

	for (const char *s = next_tag(xml); s; s = next_tag(s)) {
		char buf[16];
		struct text count = text__in(buf, sizeof(buf));

		/* Surefire counts an error that a rerun has made good. */
		if (is_tag(s, "failure") || is_tag(s, "error") || is_tag(s, "flakyError") ||
		    is_tag(s, "flakyFailure"))
			return;
		if (is_tag(s, "testsuite") || is_tag(s, "testsuites"))
			add_attribute(&count, s, "errors");
		if (!error.n && strtol(buf, NULL, 10) > 0)
			text__add(&error, "a suite has errors=\"%s\"", buf);
	}
	if (error.n)
		to->found(&x, to->arg);
}

void junit__parse(struct result_sink *to, const char *xml, int64_t from_ns, int64_t to_ns)
{
	double left = 0, scale;

	to->malformed += !is_complete(xml);
	for (const char *s = next_tag(xml); s; s = next_tag(s))
		left += is_tag(s, "testcase") ? (double)duration_of(s) : 0;
	scale = fmin(1, fmax(0, (double)(to_ns - from_ns)) / fmax(1, left));
	for (const char *s = next_tag(xml); s; s = next_tag(s)) {
		struct result x = {0};

		if (!is_tag(s, "testcase"))
			continue;
		x.duration_ns = duration_of(s);
		x.end_ns = to_ns - (int64_t)(left * scale) + x.duration_ns;
		left -= (double)x.duration_ns;
		if (x.end_ns > to_ns)
			x.end_ns = to_ns;
		if (parse_testcase(s, &x))
			to->found(&x, to->arg);
	}
	parse_suite_errors(to, xml, to_ns);
	parse_error_count(to, xml, to_ns);
}
