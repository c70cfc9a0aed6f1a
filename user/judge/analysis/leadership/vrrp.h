/* SPDX-License-Identifier: GPL-2.0-only */
/* vrrp.h: internal to this room: what the events "vrrp_sender" and "garp" mean together. */
#ifndef CHAOS_ANALYSIS_VRRP_H
#define CHAOS_ANALYSIS_VRRP_H

#include "judge/analysis/intervals.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	VRRP_ROUTERS_MAX = 32,	/* also for addresses */
	VRRP_EVENTS_MAX = 2000, /* limit: the work grows with the square of the events */
};

/* A virtual router and its senders (span.node is an index into names), as seen by all nodes. */
struct vrrp_router {
	int resource;
	int64_t vrid, family, interval_ns; /* interval_ns: the longest one announced */
	const char **names;
	size_t n_names;
	struct span *spans;
	size_t n_spans;
	/*
	 * Times with two senders at once. A router that is replaced hears the new one within one
	 * interval and stops. So a shorter overlap is a normal handover, and is not listed.
	 */
	struct windows both;
	int64_t both_ns;
};

/* Moves of an address, from the node that saw it first. */
struct vrrp_moves {
	const char *address;
	int node;
	int64_t *at;
	size_t moves;
	bool back; /* to a MAC that had the address before */
};

struct vrrp {
	struct vrrp_router routers[VRRP_ROUTERS_MAX];
	size_t n_routers;
	struct vrrp_moves addresses[VRRP_ROUTERS_MAX];
	size_t n_addresses;
};

/* @v must be zeroed before. Reset it also after a failure. */
void vrrp__find(const struct history *h, struct vrrp *v);
void vrrp__reset(struct vrrp *v);
/* Writes "RESOURCE/VRID" to @buf and returns it. */
const char *vrrp__name(const struct history *h, const struct vrrp_router *r, char *buf,
		       size_t size);
json_t *vrrp__json(const struct history *h);

#endif
