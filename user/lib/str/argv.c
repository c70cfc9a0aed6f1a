// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/argv.h"

#include "lib/cleanup.h"
#include "lib/memory.h"

#include <ctype.h>
#include <string.h>

static bool is_space(char c)
{
	return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

/* A backslash before a newline continues the line, as in a shell. */
static const char *skip_spaces(const char *s)
{
	while (is_space(*s) || (*s == '\\' && s[1] == '\n'))
		s += *s == '\\' ? 2 : 1;
	return s;
}

/*
 * Copy the argument at *@from to @to without its quotes, and advance *@from past it. Returns the
 * end of the copy, or NULL for an unterminated quote.
 */
static char *copy_argument(const char **from, char *to)
{
	const char *s = *from;
	char quote = 0;

	for (; *s && (quote || !is_space(*s)); s++) {
		if (*s == quote) {
			quote = 0;
		} else if (!quote && (*s == '\'' || *s == '"')) {
			quote = *s;
		} else if (*s == '\\' && quote != '\'') {
			if (!s[1])
				return NULL;
			if (quote == '"' && !strchr("\\\"$`", s[1]))
				*to++ = *s;
			*to++ = *++s;
		} else {
			*to++ = *s;
		}
	}
	if (quote)
		return NULL;
	*from = s;
	return to;
}

int argv__split(const char *line, char ***ret)
{
	/* Each argument takes at least one character and a separator, which bounds their number. */
	size_t len = strlen(line), max = len / 2 + 2, n = 0;
	_cleanup_free_ char **argv = xmalloc(max * sizeof(*argv) + len + 1);
	char *to;

	to = (char *)(argv + max);
	for (;;) {
		line = skip_spaces(line);
		if (!*line)
			break;
		argv[n++] = to;
		to = copy_argument(&line, to);
		if (!to)
			return -EINVAL;
		*to++ = '\0';
	}
	argv[n] = NULL;
	*ret = TAKE_PTR(argv);
	return (int)n;
}

char *argv__find_operator(const char *line)
{
	_cleanup_free_ char *unquoted = xmalloc(strlen(line) + 1);

	for (const char *start = line;;) {
		const char *word = skip_spaces(line);
		/* Options and indented lines are arguments; any other line looks like a new command. */
		const bool begins_line = line > start && word > line && word[-1] == '\n' &&
					 *word != '-' && word[-2] != '\\';

		line = word;
		if (!*word || !copy_argument(&line, unquoted))
			return NULL;
		if (begins_line || strspn(word + strspn(word, "0123456789"), "|&;<>") ||
		    (line[-1] == ';' && line[-2] != '\\'))
			return xstrndup(word, (size_t)(line - word));
	}
}

char *argv__find_expansion(const char *line)
{
	static const char name[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ_";
	/* The script of `sh -c "..."` is expanded by that shell. */
	const bool has_script = strstr(line, "sh -");
	char quote = 0;

	for (const char *s = line; *s; s++) {
		if (*s == quote)
			quote = 0;
		else if (!quote && (*s == '\'' || *s == '"'))
			quote = *s;
		else if (quote == '\'' || (quote && has_script && *s != '\\'))
			continue;
		else if (*s == '\\' && s[1])
			s++;
		else if (*s == '$' && s[1] == '(')
			return xstrndup(s, strcspn(s, " \t\n\""));
		/* Within a word, as in a password, it is more likely to be meant literally. */
		else if (*s == '$' && (s == line || !isalnum((unsigned char)s[-1])) &&
			 strspn(s + 1, name) > 1)
			return xstrndup(s, 1 + strspn(s + 1, name));
	}
	return NULL;
}
