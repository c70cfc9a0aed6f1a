// SPDX-License-Identifier: GPL-2.0-only
/*
 * help_faults.c: the fault types as commands: in the man page, in chaos/docs/faults.md, and in
 * `chaos help TYPE`.
 */
#include "cli/help_tables.h"
#include "cli/man.h"

#include "spec/faults/fault_type.h"
#include "spec/options/help.h"

#include <ctype.h>
#include <string.h>

void print_fault_table(FILE *f)
{
	fputs("| fault | command |\n|---|---|\n", f);
	for (size_t i = 0; i < FAULT_TYPES; i++) {
		const struct fault_example *x = fault_types[i]->examples;

		for (size_t k = 0; k < FAULT_EXAMPLES_MAX && x[k].what; k++)
			fprintf(f, "| %s%s %s | `chaos inject %s` |\n", k ? "…" : fault_keys[i],
				k ? "" : ":", x[k].what, x[k].args);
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
				t->forms[k].word ? " " : "", t->forms[k].word ?: "",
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

void print_fault_examples(FILE *f, const char *key)
{
	size_t i = 0;

	key = strncmp(key, "faults.", 7) ? key : key + 7;
	while (i < FAULT_TYPES && strcmp(fault_keys[i], key) != 0)
		i++;
	if (i == FAULT_TYPES || !fault_types[i]->examples[0].what)
		return;
	fputs("\nOn the command line:\n", f);
	for (const struct fault_example *x = fault_types[i]->examples;
	     x < fault_types[i]->examples + FAULT_EXAMPLES_MAX && x->what; x++)
		fprintf(f, "  # %s\n  chaos inject %s\n", x->what, x->args);
}
