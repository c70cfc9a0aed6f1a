/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * capture.h: writes the packets of the selected endpoints to capture.pcapng in the run directory.
 * The comment of a packet describes what the faults did to it. The event loop drains the ring
 * buffer; if it falls behind and the ring overflows, the lost packets are counted.
 */
#ifndef CHAOS_OBSERVE_CAPTURE_H
#define CHAOS_OBSERVE_CAPTURE_H

#include "inject/datapath/dataplane.h"
#include "record/journal.h"
#include "spec/experiment/experiment.h"

struct capture;

int capture__open(const struct experiment *e, struct journal *journal, struct dataplane *dp,
		  const char *run_id, struct capture **ret, struct error *err);
/* Accepts NULL. */
void capture__drain(struct capture *c);
/* Drains the ring, closes the file, and warns about missing packets. Accepts NULL. */
void capture__close(struct capture *c);

#endif
