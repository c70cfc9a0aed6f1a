// SPDX-License-Identifier: GPL-2.0-only
#include "cli/man.h"
#include "cli/cli.h"

#include "spec/faults/fault_type.h"
#include "spec/options/help.h"
#include "systems/system.h"

#include <ctype.h>
#include <string.h>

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
	fputs(".Pp\n.Bl -tag -width Ds -compact\n", f);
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
		for (size_t k = 0; k < ARRAY_SIZE(c->examples) && c->examples[k].line; k++)
			fprintf(f, ".Pp\n%s:\n.Bd -literal -offset indent -compact\n%s\n.Ed\n",
				c->examples[k].purpose, c->examples[k].line);
	}
}

void man__print_faults(FILE *f)
{
	fputs(".Bl -tag -width Ds\n", f);
	for (size_t i = 0; i < FAULT_TYPES; i++) {
		const struct fault_type *t = fault_types[i];

		if (!t->forms[0].usage) /* only for lab servers; not available in `chaos inject` */
			continue;
		for (size_t k = 0; k < FAULT_FORMS_MAX && t->forms[k].usage; k++)
			fprintf(f, ".It Cm %s%s%s%s%s\n", fault_keys[i],
				t->forms[k].keyword ? " " : "", t->forms[k].keyword ?: "",
				*t->forms[k].usage ? " Ar " : "", t->forms[k].usage);
		help__print_mdoc(f, t->options.help);
		for (size_t k = 0; k < FAULT_FLAGS_MAX && t->flags[k]; k++)
			fprintf(f, "%s -%s", k ? " , Fl" : "Options:\n.Fl", t->flags[k]);
		if (t->flags[0])
			fputs(" .\n", f);
		/* The type's help text already explains the first example. */
		for (size_t k = 0; k < FAULT_EXAMPLES_MAX && t->examples[k].what; k++) {
			const struct fault_example *x = &t->examples[k];

			if (k)
				fprintf(f, "%c%s:\n", toupper((unsigned char)*x->what),
					x->what + 1);
			fprintf(f, ".D1 chaos inject %s\n", x->args);
		}
	}
	fputs(".El\n", f);
}

void man__print_systems(FILE *f)
{
	fputs(".Bl -tag -width redis-cluster\n", f);
	for (size_t i = 0; i < n_systems; i++) {
		const struct role_ops *role = &systems[i]->role;

		if (!role->query)
			continue;
		fprintf(f, ".It Cm %s\n", systems[i]->name);
		help__print_mdoc(f, role->help);
		if (role->options)
			fprintf(f, "Options:\n.Cm %s .\n", role->options);
	}
	fputs(".El\n", f);
}
