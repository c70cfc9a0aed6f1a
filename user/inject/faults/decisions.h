/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * decisions.h: what has been decided about a fault that depends on an event or a role. The timeline
 * of one node, the decider, writes this, and the timelines of all nodes apply it. Each decision has
 * the run time at which it takes effect, so it means the same whenever it arrives. Pure.
 */
#ifndef CHAOS_INJECT_DECISIONS_H
#define CHAOS_INJECT_DECISIONS_H

#include "spec/faults/fault.h"

#include <jansson.h>

/* From @t_ns to the end of @window, or the next change, the endpoint of only_if has the role or not. */
struct role_change {
	size_t window;
	int64_t t_ns;
	bool held;
};

/* Zero is empty; the owner frees @changes. */
struct decisions {
	enum { TRIGGER_PENDING, TRIGGER_OCCURRED, TRIGGER_SKIPPED } trigger;
	int64_t start_ns;	     /* of the first window, with TRIGGER_OCCURRED */
	struct role_change *changes; /* in the order of time */
	size_t n_changes;
};

/* Steps are agreed on separately, and the kernel counts packets, so these triggers need no decider. */
static inline bool fault__has_decided_trigger(const struct fault *f)
{
	return f->after.set && !f->after.step && !f->after.packets;
}

static inline bool fault__needs_decider(const struct fault *f)
{
	return f->only_if.resource || fault__has_decided_trigger(f);
}

/* Adds @change, and forgets those that were superseded before @forget_ns. */
void decisions__add(struct decisions *d, struct role_change change, int64_t forget_ns);
/* Returns the change by which the role is held in @window at @now, or NULL if it is not held. */
const struct role_change *decisions__held(const struct decisions *d, size_t window, int64_t now);
/* The time of the first change after @now, or INT64_MAX. */
int64_t decisions__next(const struct decisions *d, int64_t now);

/* Returns a new {start_ns, skipped, changes [[window, t_ns, held]]}, without what is undecided. */
json_t *decisions__json(const struct decisions *d);
/* Replaces @d by the untrusted @json, which may be NULL. Times are limited to @duration_ns. */
void decisions__parse(struct decisions *d, const json_t *json, int64_t duration_ns);

#endif
