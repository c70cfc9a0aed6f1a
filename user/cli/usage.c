// SPDX-License-Identifier: GPL-2.0-only
#include "cli/usage.h"

#include "cli/cli.h"
#include "lib/array.h"
#include "lib/str/suggest.h"
#include "spec/faults/fault.h"

#include <string.h>

/* ---- commands ---- */

/* clang-format off */
static const struct foreign_spelling foreign_commands[] = {
	{"validate lint verify config plan dry-run diff", "use `chaos check FILE`"},
	{"list ls ps get show describe", "use `chaos status` for active faults, `chaos targets` for what can be selected, or `chaos examples`"},
	{"apply start up exec test", "use `chaos run FILE`"},
	{"create new generate discover", "use `chaos init`, which prints a first experiment"},
	{"delete del remove rm down abort cancel", "use `chaos stop`"},
	{"clean cleanup destroy prune recover", "use `chaos clear`"},
	{"netem qdisc tc toxic add attack", "use e.g. `chaos inject delay 100ms --to container:db`"},
	{"logs top monitor stats", "use `chaos watch`, or `chaos report DIR` after a run"},
	{"explain", "use `chaos help faults`, or another key"},
	{"version", "use `chaos --version`"},
	{0},
};
/* clang-format on */

static bool is_yaml_file(const char *name)
{
	const char *dot = strrchr(name, '.');

	return dot && (!strcmp(dot, ".yaml") || !strcmp(dot, ".yml"));
}

int usage__unknown_command(const char *name, const struct command *const *commands, size_t n)
{
	_cleanup_free_ const char **names = xcalloc(n, sizeof(*names));
	const char *advice = suggest__foreign(foreign_commands, name);
	char hint[HINT_SIZE];

	for (size_t i = 0; i < FAULT_TYPES; i++)
		if (!strcmp(name, fault_keys[i]))
			return cli__error(EXIT_USAGE,
					  "unknown command `%s`; did you mean `chaos inject %s`?",
					  name, name);
	if (is_yaml_file(name))
		return cli__error(EXIT_USAGE, "missing command; use `chaos run %s`", name);
	if (advice)
		return cli__error(EXIT_USAGE, "unknown command `%s`; %s", name, advice);
	for (size_t i = 0; i < n; i++)
		names[i] = commands[i]->name;
	fprintf(stderr, "chaos: unknown %s `%s`%s\nTry `chaos --help`.\n",
		name[0] == '-' ? "option" : "command", name, suggest__hint(name, names, n, hint));
	return EXIT_USAGE;
}

/* ---- options ---- */

static bool is_last(const struct argp_option *o)
{
	return !o || (!o->name && !o->key && !o->doc);
}

/* Finds the option @word, such as --out or -o. With @abbreviated, a prefix of its name will do. */
static const struct argp_option *find_option(const struct argp_option *o, const char *word,
					     bool abbreviated)
{
	const char *name = word + 2;

	for (; !is_last(o); o++)
		if (word[1] != '-' ? o->key == word[1]
				   : o->name && !strncmp(o->name, name, strlen(name)) &&
					     (abbreviated || !o->name[strlen(name)]))
			return o;
	return NULL;
}

static const char *closest_option(const struct argp_option *options, const char *word)
{
	_cleanup_free_ const char **names = NULL;
	size_t n = 0;

	for (const struct argp_option *o = options; !is_last(o); o++)
		if (o->name && !(o->flags & OPTION_HIDDEN))
			*ARRAY_ADD(names, n) = o->name;
	return suggest__closest(word + strspn(word, "-"), names, n);
}

int usage__check_options(const struct command *c, int argc, char **argv)
{
	const struct argp_option *options = (c->argp ?: c->build_argp())->options, *o;

	for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
		_cleanup_free_ char *word = xstrndup(argv[i], strcspn(argv[i], "="));
		const char *advice, *closest;

		if (*word != '-' || !word[1])
			continue;
		o = find_option(options, word, false);
		/* This comes before abbreviations: argp would take pumba's --time for --times. */
		advice = o ? NULL : suggest__foreign(c->foreign, word);
		if (advice)
			return cli__error(EXIT_USAGE, "unknown option `%s`; %s", word, advice);
		o = o ?: find_option(options, word, true);
		if (o) {
			i += o->arg && !(o->flags & OPTION_ARG_OPTIONAL) &&
			     !argv[i][word[1] == '-' ? strlen(word) : 2];
			continue;
		}
		closest = strcmp(word, "--help") ? closest_option(options, word) : NULL;
		return closest ? cli__error(EXIT_USAGE, "unknown option `%s`; did you mean `--%s`?",
					    word, closest)
			       : 0;
	}
	return 0;
}
