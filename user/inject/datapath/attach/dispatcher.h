/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dispatcher.h: the program that is attached to each device. In a few instructions, it stores the
 * hook number and tail-calls the hook program, which is therefore loaded and verified only once for
 * any number of devices.
 *
 * Only this process references the program array. The kernel clears it when the process exits, and
 * from then on all packets pass, no matter how long detaching the dispatchers takes.
 */
#ifndef CHAOS_DATAPATH_DISPATCHER_H
#define CHAOS_DATAPATH_DISPATCHER_H

#include <stdint.h>

/* Programs by enum chaos_direction; -1: none in that direction. */
struct attach_progs {
	int fd[2];
};

/* Creates the program array. Returns its descriptor or a negative errno. */
int dispatcher__open_array(const struct attach_progs *progs);
/* Clears and closes the array. Closing alone would release the programs only some time later. */
void dispatcher__close_array(int programs);
/* Loads the two dispatchers for hooks[@hook]. */
int dispatcher__load(int programs, uint32_t hook, struct attach_progs *ret);
void attach_progs__close(struct attach_progs *progs);

/*
 * The program names of the dispatchers. `chaos clear` recognises filters of all versions by them.
 */
extern const char *const dispatcher_names[2];

#endif
