/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * attach.h: attaches the two hooks of a device, in front of the programs of others. It uses a tcx
 * link, which ends with this process, or clsact filters. The thread enters the device's network
 * namespace and returns.
 */
#ifndef CHAOS_ATTACH_H
#define CHAOS_ATTACH_H

#include "inject/datapath/entry.h"
#include "inject/datapath/tc.h"
#include "lib/error.h"

#include <stdbool.h>

struct attach {
	bool tcx;
	int ifindex;
	int link_fd[2];		  /* tcx */
	struct tc_place place[2]; /* clsact */
	bool made;		  /* clsact: the qdisc is ours */
};

/* Does this kernel attach by tcx? Touches no device. @prog_fd is any program of ours. */
bool attach__has_tcx(int prog_fd);

/* -ENODEV when the device is gone. */
int attach__open(int netns_fd, int ifindex, const char *ifname, const struct attach_progs *progs,
		 bool tcx, struct attach *ret, struct error *err);
/* It is no error if the device or the namespace has gone. */
void attach__close(int netns_fd, struct attach *a);

#endif
