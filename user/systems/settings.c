// SPDX-License-Identifier: GPL-2.0-only
#include "systems/settings.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define VALUE_SIZE 256

const char *const setting_source_names[SETTING_SOURCES] = {
	[SETTING_FILE] = "file",
	[SETTING_SERVER] = "server",
	[SETTING_DRIVER] = "driver",
};

const char *settings__value(const struct settings *s, const char *name)
{
	for (size_t i = 0; i < s->n; i++)
		if (!strcmp(s->v[i].name, name))
			return s->v[i].value;
	return NULL;
}

void settings__add(struct settings *s, const char *name, enum setting_source source,
		   const char *fmt, ...)
{
	char value[VALUE_SIZE];
	va_list ap;

	if (settings__value(s, name))
		return;
	va_start(ap, fmt);
	vsnprintf(value, sizeof(value), fmt, ap);
	va_end(ap);
	*ARRAY_ADD(s->v, s->n) = (struct setting){xstrdup(name), xstrdup(value), source};
}

void settings__add_option(struct settings *s, const char *name, const char *given,
			  const char *fallback)
{
	settings__add(s, name, given ? SETTING_FILE : SETTING_DRIVER, "%s", given ?: fallback);
}

/* Returns a copy of the item at *@list without the spaces around it, and advances to its end. */
static char *next_item(const char **list)
{
	const char *start = *list + strspn(*list, " "), *end = strchrnul(start, ',');

	*list = end;
	while (end > start && end[-1] == ' ')
		end--;
	return xstrndup(start, (size_t)(end - start));
}

static bool same_item(const char *a, const char *b)
{
	char *a_end, *b_end;
	/* A double would not tell large 64-bit integers apart. */
	const long double x = strtold(a, &a_end), y = strtold(b, &b_end);

	return !strcasecmp(a, b) || (*a && *b && !*a_end && !*b_end && x == y);
}

bool settings__same_value(const char *a, const char *b)
{
	for (;; a++, b++) {
		_cleanup_free_ char *x = next_item(&a), *y = next_item(&b);

		if (!same_item(x, y) || *a != *b)
			return false;
		if (!*a)
			return true;
	}
}

void settings__reset(struct settings *s)
{
	for (size_t i = 0; i < s->n; i++) {
		free(s->v[i].name);
		free(s->v[i].value);
	}
	free(s->v);
	*s = (struct settings){0};
}
