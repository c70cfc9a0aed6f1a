/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * help.h: renders option tables as help text and as mdoc(7). A key is identified by its path from
 * the root table, e.g. "faults.delay.jitter", without user-defined names. Pure functions.
 */
#ifndef CHAOS_HELP_H
#define CHAOS_HELP_H

#include "lib/error.h"

#include <stdio.h>

struct option_table;

/* Prints each key of @t with its help text. */
void help__print_table(FILE *f, const struct option_table *t);

/*
 * Prints the description, the values and the subkeys of the key @topic. A suffix of its path, such
 * as "delay.jitter", is enough. Returns -ENOENT, with the nearest key in @err, if there is none.
 */
int help__print_key(FILE *f, const struct option_table *t, const char *topic, struct error *err);

/* Prints the paths of all keys below @t, one per line. */
void help__print_names(FILE *f, const struct option_table *t);

/* Prints all keys below @t as mdoc(7), for the man page. */
void help__print_man(FILE *f, const struct option_table *t);
/* Prints @head, followed by @text wrapped at 80 columns and indented to column @indent. */
void help__print_text(FILE *f, const char *head, int indent, const char *text);
/* Prints the plain text @s as mdoc(7). */
void help__print_mdoc(FILE *f, const char *s);

#endif
