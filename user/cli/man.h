/* SPDX-License-Identifier: GPL-2.0-only */
/* man.h: the generated sections of chaos(1) and chaos-experiment(5), in mdoc(7). */
#ifndef CHAOS_CLI_MAN_H
#define CHAOS_CLI_MAN_H

#include <stdio.h>

/* Print a subsection for each command, with the synopsis, description and options of its --help. */
void man__print_commands(FILE *f);
/* Print the fault types as arguments of `chaos inject`, with examples. */
void man__print_faults(FILE *f);
/* Print how each built-in system is probed for its role. */
void man__print_systems(FILE *f);

#endif
