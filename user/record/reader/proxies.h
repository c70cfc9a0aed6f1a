/* SPDX-License-Identifier: GPL-2.0-only */
/* proxies.h: finds the workloads whose clients connect to a proxy on the node of a server. */
#ifndef CHAOS_RECORD_PROXIES_H
#define CHAOS_RECORD_PROXIES_H

struct history;

/*
 * Sets history_workload.routes where the responses show that another server than the one on a node
 * has answered there. Otherwise that node would get the credit for what the others have done.
 */
void proxies__find(struct history *h);

#endif
