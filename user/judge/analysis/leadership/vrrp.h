/* SPDX-License-Identifier: GPL-2.0-only */
/* vrrp.h: combines the "vrrp_sender" and "garp" events of all nodes. */
#ifndef CHAOS_ANALYSIS_VRRP_H
#define CHAOS_ANALYSIS_VRRP_H

#include "judge/analysis/intervals.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

enum {
	VRRP_ROUTERS_MAX = 32,	/* also the limit for addresses */
	VRRP_EVENTS_MAX = 2000, /* the analysis is quadratic in the number of events */
};

/* A virtual router and its senders (span.node is an index into names), as seen by all nodes. */
struct vrrp_router {
	int resource;
	int64_t vrid, family, interval_ns; /* @interval_ns is the longest one advertised */
	const char **names;
	size_t n_names;
	struct span *spans;
	size_t n_spans;
	/*
	 * The times with two simultaneous senders. A master that is replaced receives the new
	 * master's advertisement within one interval and stops, so a shorter overlap is a normal
	 * handover and is not listed.
	 */
	struct windows both;
	int64_t both_ns;
};

/* The moves of an address, as seen by the node that saw it first. */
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

/* @v must be zeroed; release it with vrrp__reset(). */
void vrrp__find(const struct history *h, struct vrrp *v);
void vrrp__reset(struct vrrp *v);
/* Writes "RESOURCE/VRID" to @buf and returns it. */
const char *vrrp__name(const struct history *h, const struct vrrp_router *r, char *buf,
		       size_t size);
json_t *vrrp__json(const struct history *h);

#endif
