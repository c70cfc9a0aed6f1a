/* SPDX-License-Identifier: GPL-2.0-only */
/* fd_scan.h: finds the sockets of processes on kernels without BPF iterators (before 5.11). */
#ifndef CHAOS_DATAPATH_FD_SCAN_H
#define CHAOS_DATAPATH_FD_SCAN_H

#include "inject/datapath/owners/owners.h"
#include "lib/algo/intern.h"

/*
 * Scans the sockets of all processes that have an owner, by temporarily duplicating each
 * descriptor. @tagged is the state between scans, initially empty. Needs CAP_SYS_PTRACE. A socket
 * that none of these processes has open any more stays with the last one that did.
 */
int fd_scan__run(const struct owner_maps *maps, struct intern *tagged, struct error *err);

#endif
