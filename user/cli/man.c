// SPDX-License-Identifier: GPL-2.0-only
#include "cli/man.h"

#include <ctype.h>
#include <string.h>

#include "cli/cli.h"
#include "spec/options/help.h"

/* argp separates the alternative usages of a command by newlines. */
static void print_usage(FILE *f, const char *name, const struct argp *argp)
{
	const char *usage = argp->args_doc ?: "";

	fputs(".Bd -literal\n", f);
	do {
		int n = (int)strcspn(usage, "\n");

		fprintf(f, "chaos %s%s%s%.*s\n", name, argp->options ? " [OPTION...]" : "",
			n ? " " : "", n, usage);
		usage += n + (usage[n] == '\n');
	} while (*usage);
	fputs(".Ed\n.Pp\n", f);
}

/* Print an argp description. Indented lines keep their layout; the others are filled. */
static void print_description(FILE *f, const char *doc)
{
	bool literal = false;

	while (*doc) {
		size_t n = strcspn(doc, "\n\v");
		_cleanup_free_ char *line = xstrndup(doc, n);

		if (literal != (*line == ' ')) {
			literal = !literal;
			fputs(literal ? ".Bd -literal -compact\n" : ".Ed\n", f);
		}
		if (literal)
			fprintf(f, "%s\n", line);
		else if (n)
			help__print_mdoc(f, line);
		else
			fputs(".Pp\n", f);
		doc += n + (doc[n] != '\0');
	}
	if (literal)
		fputs(".Ed\n", f);
}

static void print_option(FILE *f, const struct argp_option *o)
{
	fputs(".It ", f);
	if (o->key < 128 && isalpha(o->key))
		fprintf(f, "Fl %c , ", o->key);
	fprintf(f, "Fl -%s%s%s\n", o->name, o->arg ? " Ar " : "", o->arg ?: "");
	help__print_mdoc(f, o->doc);
}

/* Print the documented options by argp group, like --help. An entry without a name is a heading. */
static void print_options(FILE *f, const struct argp_option *options)
{
	int last = 0;

	for (const struct argp_option *o = options; o->name || o->doc; o++)
		last = o->group > last ? o->group : last;
	fputs(".Bl -tag -width Ds\n", f);
	for (int group = 0; group <= last; group++)
		for (const struct argp_option *o = options; o->name || o->doc; o++)
			if (o->group == group && o->name && !(o->flags & OPTION_HIDDEN))
				print_option(f, o);
	fputs(".El\n", f);
}

void man__print_commands(FILE *f)
{
	static const struct command *const commands[] = {COMMANDS(COMMAND_ADDRESS)};

	for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
		const struct command *c = commands[i];
		const struct argp *argp = c->argp ?: c->build_argp();

		fprintf(f, ".Ss %s\n", c->name);
		print_usage(f, c->name, argp);
		print_description(f, argp->doc);
		if (argp->options)
			print_options(f, argp->options);
	}
}
