/* SPDX-License-Identifier: GPL-2.0-only */
/* usage.h: refuses commands and options that chaos does not have, with the form that would work. */
#ifndef CHAOS_CLI_USAGE_H
#define CHAOS_CLI_USAGE_H

#include <stddef.h>

struct command;

/* Reports that @name is none of the @n @commands. Returns EXIT_USAGE. */
int usage__unknown_command(const char *name, const struct command *const *commands, size_t n);

/*
 * Reports the first option in @argv that @c lacks, if another tool has it or it is misspelled, and
 * returns EXIT_USAGE. Returns 0 otherwise, and leaves all other mistakes to argp.
 */
int usage__check_options(const struct command *c, int argc, char **argv);

#endif
