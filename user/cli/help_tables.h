/* SPDX-License-Identifier: GPL-2.0-only */
/* help_tables.h: texts about fault types and systems, made from their own files. */
#ifndef CHAOS_HELP_TABLES_H
#define CHAOS_HELP_TABLES_H

#include <stdio.h>

void print_fault_table(FILE *f);
/*
 * Print the commands of the fault type @key, as "loss" or "faults.loss". Nothing if it is another
 * key.
 */
void print_fault_examples(FILE *f, const char *key);

void print_systems(FILE *f);

#endif
