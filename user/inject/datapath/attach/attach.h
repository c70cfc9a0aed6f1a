/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * attach.h: attaches programs to both directions of a device, in front of any other programs. It
 * uses tcx links, which end with this process, or clsact filters. The calling thread enters the
 * device's network namespace temporarily.
 */
#ifndef CHAOS_ATTACH_H
#define CHAOS_ATTACH_H

#include "inject/datapath/attach/dispatcher.h"
#include "inject/datapath/attach/tc.h"
#include "lib/error.h"

struct attach {
	bool tcx;
	int ifindex;
	int link_fd[2];		       /* tcx */
	struct tc_filter_id filter[2]; /* clsact */
};

/* Probes for tcx without touching a device. @prog_fd is any of our tc programs. */
bool attach__has_tcx(int prog_fd);

/* Returns -ENODEV if the device is gone. */
int attach__open(int netns_fd, int ifindex, const char *ifname, const struct attach_progs *progs,
		 bool tcx, struct attach *ret, struct error *err);
/* Returns true if the device still exists, but one of the programs is no longer attached. */
bool attach__was_removed(int netns_fd, const struct attach *a);
/* Tolerates a device or namespace that is gone. */
void attach__close(int netns_fd, struct attach *a);

#endif
