/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * help.h: option tables as text for people. A key is named by its path from the top table, as in
 * "faults.delay.jitter"; names that users choose are left out. Pure.
 */
#ifndef CHAOS_HELP_H
#define CHAOS_HELP_H

#include "lib/error.h"

#include <stdio.h>

struct option_table;

/* Each key of @t on a line, with its sentence. */
void help__print_table(FILE *f, const struct option_table *t);

/*
 * What the key @topic of @t or below it means, its values, and the keys inside it. The end of its
 * name is enough, as "delay.jitter". -ENOENT with the nearest key in @err.
 */
int help__print_key(FILE *f, const struct option_table *t, const char *topic, struct error *err);

/* The names of all keys of @t and below it, each on a line. */
void help__print_names(FILE *f, const struct option_table *t);

/* All keys of @t and below it as mdoc(7), for the man page. */
void help__print_man(FILE *f, const struct option_table *t);
/* Print @head, and after it @text in lines of at most 80 columns, which begin at column @indent. */
void help__print_text(FILE *f, const char *head, int indent, const char *text);
/* The sentences @s as mdoc(7). */
void help__print_mdoc(FILE *f, const char *s);

#endif
