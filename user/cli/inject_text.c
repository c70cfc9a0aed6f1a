// SPDX-License-Identifier: GPL-2.0-only
/*
 * inject_text.c: writes the experiment made from a command line, and translates errors about it.
 * Each value is on its own line, so the line number of an error identifies the value.
 */
#include "cli/inject.h"
#include "lib/json.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>

/* The maximum nesting depth. The deepest lines have spec, faults, [], type, model, value. */
enum { DEPTH_MAX = 12, KEY_SIZE = 64 };

char *inject__serialize(const json_t *doc)
{
	return json_dumps(doc, JSON_INDENT(1));
}

static const char *line_at(const char *text, unsigned long number)
{
	while (text && --number) {
		text = strchr(text, '\n');
		text = text ? text + 1 : NULL;
	}
	return text;
}

/* Extract the key from a line of the form ` "key": value`; empty if there is none. */
static void key_of(const char *line, char key[KEY_SIZE])
{
	const char *end;

	*key = '\0';
	line += strspn(line, " ");
	if (*line != '"')
		return;
	end = strchr(line + 1, '"');
	if (end && end[1] == ':' && end - line < KEY_SIZE)
		snprintf(key, KEY_SIZE, "%.*s", (int)(end - line - 1), line + 1);
}

/* Collect the key of line @number and the enclosing keys, innermost first. */
static size_t keys_above(const char *text, unsigned long number, char keys[DEPTH_MAX][KEY_SIZE])
{
	size_t n = 0, indent = SIZE_MAX;

	for (; number && n < DEPTH_MAX; number--) {
		const char *line = line_at(text, number);
		size_t own = line ? strspn(line, " ") : SIZE_MAX;

		if (own >= indent)
			continue;
		indent = own;
		key_of(line, keys[n]);
		n += *keys[n] != '\0';
	}
	return n;
}

/* The command-line name of the innermost key that has one, or NULL. */
static const char *label_of(const char *text, unsigned long line, const json_t *labels)
{
	char keys[DEPTH_MAX][KEY_SIZE], path[2 * KEY_SIZE];
	size_t n = keys_above(text, line, keys);

	for (size_t i = 0; i < n; i++) {
		const char *label = NULL;

		if (i + 1 < n) {
			snprintf(path, sizeof(path), "%.63s/%.63s", keys[i + 1], keys[i]);
			label = json__text(labels, path, NULL);
		}
		if (!label)
			label = json__text(labels, keys[i], NULL);
		if (label)
			return label;
	}
	return NULL;
}

/* Skip "inject:LINE:COLUMN: " at the beginning of @message. */
static const char *skip_location(const char *message, unsigned long *ret_line)
{
	static const char name[] = "inject:";
	char *end;

	if (strncmp(message, name, strlen(name)) || !isdigit((unsigned char)message[strlen(name)]))
		return NULL;
	*ret_line = strtoul(message + strlen(name), &end, 10);
	if (*end != ':' || !isdigit((unsigned char)end[1]))
		return NULL;
	strtoul(end + 1, &end, 10);
	return strncmp(end, ": ", 2) ? NULL : end + 2;
}

void inject__translate_errors(const char *text, const json_t *labels, struct error *err)
{
	struct error out = {.code = err->code};
	size_t used = 0;

	for (const char *line = err->msg; *line && used < sizeof(out.msg) - 1;) {
		size_t len = strcspn(line, "\n");
		unsigned long number = 0;
		const char *rest = skip_location(line, &number);
		const char *label = rest ? label_of(text, number, labels) : NULL;

		rest = rest ?: line;
		used += (size_t)snprintf(out.msg + used, sizeof(out.msg) - used, "%s%s%s%.*s",
					 used ? "\n" : "", label ?: "", label ? ": " : "",
					 (int)(len - (size_t)(rest - line)), rest);
		line += len + (line[len] == '\n');
	}
	*err = out;
}
