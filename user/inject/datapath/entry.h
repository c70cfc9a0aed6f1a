/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * entry.h: what is attached at a device: a few instructions that say which hook it is, and call the
 * program of its direction. So the programs are loaded and verified once, for any number of
 * devices.
 *
 * Entries find the programs in an array that only this process holds. The kernel empties it when
 * the process ends, and from then on all packets pass, however long it takes to detach the entries.
 */
#ifndef CHAOS_DATAPATH_ENTRY_H
#define CHAOS_DATAPATH_ENTRY_H

#include <stdint.h>

/* Programs by enum chaos_direction; -1: none in that direction. */
struct attach_progs {
	int fd[2];
};

/* The array of the programs: its descriptor, or a negative errno. */
int entry__programs(const struct attach_progs *progs);
/* Empty and close it. Closing alone would free the programs some time later. */
void entry__end(int programs);
/* The entries of the hook with this number (chaos_maps.h, hooks). */
int entry__load(int programs, uint32_t hook, struct attach_progs *ret);
void entry__close(struct attach_progs *entry);

/* The names of what is attached. */
extern const char *const entry_names[2];

#endif
