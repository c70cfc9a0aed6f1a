// SPDX-License-Identifier: GPL-2.0-only
#include "inject/discover/mounts.h"

#include "lib/array.h"
#include "lib/cleanup.h"

#include <string.h>
#include <sys/sysmacros.h>

/* Decodes in place. mountinfo escapes spaces, tabs, newlines and backslashes in octal. */
static void unescape(char *s)
{
	char *to = s;

	for (; *s; s++) {
		if (s[0] == '\\' && s[1] >= '0' && s[1] <= '3' && s[2] >= '0' && s[2] <= '7' &&
		    s[3] >= '0' && s[3] <= '7') {
			*to++ = (char)((s[1] - '0') * 64 + (s[2] - '0') * 8 + (s[3] - '0'));
			s += 3;
		} else {
			*to++ = *s;
		}
	}
	*to = 0;
}

static void add_netns(struct mounts *m, const char *dev, const char *root, const char *point,
		      struct arena *arena)
{
	unsigned int major, minor;
	unsigned long ino;
	char end;

	if (sscanf(root, "net:[%lu%c", &ino, &end) != 2 || end != ']' ||
	    sscanf(dev, "%u:%u", &major, &minor) != 2)
		return;
	*ARRAY_ADD(m->netns, m->n_netns) = (struct netns_mount){
		.id = {.dev = makedev(major, minor), .ino = ino}, .path = arena__str(arena, point)};
}

/* proc(5): ID PARENT MAJOR:MINOR ROOT POINT OPTIONS [FIELD...] - TYPE SOURCE SUPER */
static void parse_line(char *line, struct arena *arena, struct mounts *m)
{
	char *field[5], *rest = line, *type;
	size_t n = 0;

	while (n < ARRAY_SIZE(field) && (field[n] = strsep(&rest, " ")))
		n++;
	type = n == ARRAY_SIZE(field) && rest ? strstr(rest, " - ") : NULL;
	if (!type)
		return;
	rest = type + 3;
	type = strsep(&rest, " ");
	unescape(field[3]);
	unescape(field[4]);
	if (strcmp(type, "nsfs") == 0)
		add_netns(m, field[2], field[3], field[4], arena);
	/* The first mount of the complete hierarchy; if there is none, the first mount. */
	if (strcmp(type, "cgroup2") == 0 && (!m->cgroup2 || (*m->cgroup2_base && !field[3][1]))) {
		m->cgroup2 = arena__str(arena, field[4]);
		m->cgroup2_base = arena__str(arena, strcmp(field[3], "/") != 0 ? field[3] : "");
	}
}

void mounts__parse(char *mountinfo, struct arena *arena, struct mounts *ret)
{
	char *line;

	*ret = (struct mounts){0};
	while ((line = strsep(&mountinfo, "\n")))
		parse_line(line, arena, ret);
}

void mounts__reset(struct mounts *m)
{
	free(m->netns);
	*m = (struct mounts){0};
}
