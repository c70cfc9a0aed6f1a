/* SPDX-License-Identifier: GPL-2.0-only */
/* capture.h: captured packets and what was done to them. The plan must have capture_snaplen. */
#ifndef CHAOS_DATAPATH_CAPTURE_H
#define CHAOS_DATAPATH_CAPTURE_H

#include "inject/datapath/dataplane.h"

#include "../../../bpf/capture_abi.h"

/* @endpoint, @ifname: the device that it passed; NULL if that is gone. Returns 0 to continue. */
typedef int (*dp_packet_fn)(void *arg, const struct chaos_captured *packet, const char *endpoint,
			    const char *ifname);

struct dp_capture;

/* -ENODATA for a plan without capture_snaplen. @dp is borrowed. */
int dataplane__open_capture(struct dataplane *dp, dp_packet_fn fn, void *arg,
			    struct dp_capture **ret, struct error *err);
/* Call @fn for all packets in the ring. Returns what @fn returned if not 0, or negative errno. */
int dp_capture__drain(struct dp_capture *c);
/* Packets that found no room in the ring so far. */
uint64_t dp_capture__lost(const struct dp_capture *c);
void dp_capture__close(struct dp_capture *c);

#endif
