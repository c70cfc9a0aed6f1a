/* SPDX-License-Identifier: GPL-2.0-only */
/* capture.h: reads captured packets, with the faults applied to them, from the ring buffer. */
#ifndef CHAOS_DATAPATH_CAPTURE_H
#define CHAOS_DATAPATH_CAPTURE_H

#include "lib/abi.h"
#include "lib/error.h"

#include <stdint.h>

#include "../../../bpf/capture_abi.h"

/* @endpoint and @ifname identify the device, and are NULL if it is gone. Returns 0 to continue. */
typedef int (*dp_packet_fn)(void *arg, const struct chaos_captured *packet, const char *endpoint,
			    const char *ifname);

struct dp_capture;
struct dp_maps;
struct hooks;

/* The implementation of dataplane__open_capture(). @maps and @hooks are borrowed. */
int dp_capture__create(const struct dp_maps *maps, const struct hooks *hooks, dp_packet_fn fn,
		       void *arg, struct dp_capture **ret, struct error *err);
/* Calls @fn for each packet in the ring. Returns a non-zero result of @fn, or a negative errno. */
int dp_capture__drain(struct dp_capture *c);
/* Returns the number of packets lost so far because the ring was full. */
uint64_t dp_capture__lost(const struct dp_capture *c);
void dp_capture__close(struct dp_capture *c);

#endif
