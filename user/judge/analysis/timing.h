/* SPDX-License-Identifier: GPL-2.0-only */
/* timing.h: when faults were active, and which nodes could reach each other meanwhile. */
#ifndef CHAOS_ANALYSIS_TIMING_H
#define CHAOS_ANALYSIS_TIMING_H

#include "record/reader/history.h"
#include "lib/clock.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>

/*
 * The end of a fault after which only background faults are active. Such a fault, for example a
 * delay that models a WAN, begins before and ends after another fault.
 */
struct inner_heal {
	struct window before; /* in which only the background was active, before all other faults */
	struct window after;  /* from the heal until the next fault, or INT64_MAX */
	int64_t clear_ns;     /* when the background ended */
	bool outage;	      /* the background has a partition or a fault on processes */
	bool mild;	      /* a service normally works under it */
};

/* Faults that are planned for the same time are armed within this time of each other. */
#define SIMULTANEOUS_NS (50 * NS_PER_MS)
/* A shorter time between two faults is too short to show a recovery, so it is as if they overlapped. */
#define ADJACENT_NS NS_PER_S

#define ALL_WORKLOADS (-1) /* instead of the index of one */

struct timing {
	int64_t end_ns;			       /* end of the timeline; the final reads come later */
	struct windows faults;		       /* when any fault was active */
	int64_t first_fault_ns, last_clear_ns; /* start and end of @faults */
	struct windows injected;   /* when any fault was active that is no operator's action */
	struct windows foreground; /* when any fault was active that is not background */
	struct inner_heal *inner_heals;
	size_t n_inner_heals;
	/*
	 * One window for each end of a fault while other faults go on, or follow within a second. It
	 * lasts until they have ended, or until the same fault begins again. If only they are mild,
	 * it lasts beyond them, up to HISTORY_T_MAX. Whatever comes back in such a window did not
	 * need the end of the other faults, but they may have delayed it. So the time from the start
	 * of the window is an upper bound of every time that counts from a heal. A mild fault has no
	 * window that one of @onsets overlaps. The windows are sorted by their start, and may overlap.
	 */
	struct windows overlapped_heals;
	/*
	 * The faults that explain an outage which follows their start, sorted by that. They are not
	 * mild, and act on the observed system: on the nodes of the workloads and probes, or on those
	 * that exchange packets with them.
	 */
	struct windows onsets;
	bool *is_onset; /* by fault */
	/*
	 * The cut is the time in which a partition was active, or any fault if the run had no
	 * partition. cut_ns is the start of its first window, and heal_ns is the end of its last
	 * one (HISTORY_NONE if it never ended).
	 */
	bool partitioned;
	struct windows cut;
	int64_t cut_ns, heal_ns;
	/*
	 * A side is a set of nodes that no partition separated. In a run without a partition, each
	 * node is a side of its own.
	 */
	int *side_of;	   /* by node */
	char **side_names; /* the node names, separated by commas */
	size_t *side_size;
	size_t n_sides;
	int64_t *recorded_ns; /* by workload, for timing__record_end(); NULL with one machine */
};

/* Returns when the first record of a machine with clients of @workload breaks off, or INT64_MAX. */
static inline int64_t timing__record_end(const struct timing *t, size_t workload)
{
	return t->recorded_ns ? t->recorded_ns[workload] : INT64_MAX;
}

/* Returns timing.end_ns. */
int64_t timing__end(const struct history *h);
void timing__compute(const struct history *h, struct timing *ret);
/* Returns when the record of @host breaks off, or INT64_MAX if it is complete. */
int64_t timing__host_end(const struct history *h, int host);
/*
 * Returns whether all faults up to @until_ns are known. A host whose record breaks off may have kept
 * its faults, or have begun others, so their absence from the record means nothing from then on.
 */
bool timing__knows_faults(const struct history *h, int64_t until_ns);
/* Returns until when the record has the clients of all hosts; INT64_MAX if it lacks none. */
int64_t timing__all_recorded(const struct history *h, const struct timing *t);
/* Returns the part of the timeline in which @workload generates load. Its length may be 0. */
struct window timing__scheduled(const struct history *h, const struct timing *t, size_t workload);
/* Returns the part of that for which the record has all of its clients. */
struct window timing__active(const struct history *h, const struct timing *t, size_t workload);
/* Returns until when requests of @workload were due. The run goes on while some are in flight. */
int64_t timing__load_end(const struct history *h, const struct timing *t, size_t workload);
/* Returns until when any workload may have sent requests. */
int64_t timing__last_due(const struct history *h, const struct timing *t);
/*
 * Returns until when the responses of @workload are known. That is the end of the timeline, but a
 * command may go on after it.
 */
int64_t timing__reported_end(const struct history *h, const struct timing *t, size_t workload);
/* Returns the longest time within @w in which clients of @workload, or if negative of any, could not run. */
int64_t timing__longest_stall(const struct history *h, int workload, struct window w);
/*
 * Returns the last seconds before @until_ns that show in which state the faults have left the service:
 * a heal came before them, and at most a background fault was active. The window is empty if there are none.
 */
struct window timing__last_healed(const struct timing *t, int64_t until_ns);
/* Returns when the first fault began that is not background, or INT64_MAX. */
static inline int64_t timing__first_foreground(const struct timing *t)
{
	return t->foreground.n ? t->foreground.v[0].start_ns : INT64_MAX;
}
/* Returns whether a service normally works under all the faults that are active in @w. */
bool timing__is_mild(const struct history *h, struct window w);
/* Returns whether one of timing.onsets is active in @w. */
bool timing__has_onset(const struct timing *t, struct window w);
/* Returns the first of timing.onsets at or after @t_ns, or INT64_MAX. */
int64_t timing__next_onset(const struct timing *t, int64_t t_ns);

void timing__free(struct timing *t);

#endif
