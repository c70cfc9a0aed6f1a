/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * impairments.h: detects when the data plane does not do what the plan says, and records that
 * (record/impairment.h). The timeline does the same for the windows of faults.
 *
 * Members and devices come and go, and an update may fail because of that. A failed update is
 * therefore an impairment only if no retry succeeds within a second, and a fault on packets was
 * active after that. Lost and unfaulted packets have no tolerance. All times are run time.
 */
#ifndef CHAOS_INJECT_IMPAIRMENTS_H
#define CHAOS_INJECT_IMPAIRMENTS_H

#include "inject/datapath/dataplane.h"
#include "record/journal.h"

/* The updates that keep the kernel in sync with the host. */
enum update {
	UPDATE_DATA_PLANE,
	UPDATE_SELECTORS,
	UPDATE_MEMBERS_FILE,
	UPDATE_EXEMPTS,
	UPDATE_FLOATING_ADDRESSES,
	UPDATES,
};

struct impairments;

struct impairments *impairments__new(struct journal *journal);
void impairments__free(struct impairments *imp);

/* An update has failed with @message, or succeeded if that is NULL. Warns about a new failure. */
void impairments__updated(struct impairments *imp, enum update update, const char *message,
			  int64_t now);
/* A member or a device was added. It may have been there for long if the controller was stalled. */
void impairments__added(struct impairments *imp, int64_t now);

/*
 * Call this after each tick of the timeline. @faulted_ns is the last time at which a fault on
 * packets was active, or -1. Returns true if the data plane must be updated with @changed.
 */
bool impairments__tick(struct impairments *imp, struct dataplane *dp, int64_t faulted_ns,
		       int64_t now);
/* Records the impairments that last until the end of the run. */
void impairments__finish(struct impairments *imp, struct dataplane *dp, int64_t faulted_ns,
			 int64_t now);

#endif
