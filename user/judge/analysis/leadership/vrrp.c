// SPDX-License-Identifier: GPL-2.0-only
/*
 * vrrp.c: analyzes what was captured on the wire: the senders of each virtual router, the times
 * with two of them, and addresses that moved to another MAC address.
 */
#include "judge/analysis/leadership/vrrp.h"
#include "judge/analysis/format.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Returns the index of @who among the first @n of @names, and adds it if it is new. */
static size_t index_of(const char **names, size_t *n, const char *who)
{
	size_t i = 0;

	while (i < *n && strcmp(names[i], who) != 0)
		i++;
	if (i == *n)
		names[(*n)++] = who;
	return i;
}

static bool same_router(const struct history_sender *a, const struct history_sender *b)
{
	return a->resource == b->resource && a->vrid == b->vrid && a->family == b->family;
}

/* Returns whether a later event for the same sender and start time supplies the end time. */
static bool is_superseded(const struct history *h, size_t i)
{
	const struct history_sender *a = &h->senders[i];

	for (size_t j = i + 1; !a->stopped && j < h->n_senders; j++) {
		const struct history_sender *b = &h->senders[j];

		if (b->stopped && b->node == a->node && b->from_ns == a->from_ns &&
		    same_router(a, b) && !strcmp(a->source, b->source))
			return true;
	}
	return false;
}

/* Keeps only the overlaps that are longer than a normal handover. */
static void drop_handovers(struct vrrp_router *r)
{
	size_t n = 0;

	for (size_t i = 0; i < r->both.n; i++) {
		int64_t ns = window__length(r->both.v[i]);

		if (ns <= r->interval_ns)
			continue;
		r->both.v[n++] = r->both.v[i];
		r->both_ns += ns;
	}
	r->both.n = n;
}

static void build_router(const struct history *h, size_t first, struct vrrp_router *r)
{
	const struct history_sender *f = &h->senders[first];

	*r = (struct vrrp_router){.resource = f->resource, .vrid = f->vrid, .family = f->family};
	r->spans = xcalloc(h->n_senders, sizeof(*r->spans));
	r->names = xcalloc(h->n_senders, sizeof(*r->names));
	for (size_t i = first; i < h->n_senders; i++) {
		const struct history_sender *s = &h->senders[i];

		if (!same_router(f, s) || is_superseded(h, i))
			continue;
		r->spans[r->n_spans++] =
			(struct span){(int)index_of(r->names, &r->n_names, s->source),
				      {s->from_ns, s->stopped ? s->to_ns : h->last_ns}};
		if (s->interval_ns > r->interval_ns)
			r->interval_ns = s->interval_ns;
	}
	r->both = overlap__sweep(r->spans, r->n_spans, r->n_names);
	drop_handovers(r);
}

static void find_routers(const struct history *h, struct vrrp *v)
{
	for (size_t i = 0; h->n_senders <= VRRP_EVENTS_MAX && i < h->n_senders; i++) {
		bool seen = false;

		for (size_t j = 0; j < i && !seen; j++)
			seen = same_router(&h->senders[j], &h->senders[i]);
		if (seen || v->n_routers == VRRP_ROUTERS_MAX)
			continue;
		build_router(h, i, &v->routers[v->n_routers++]);
	}
}

/* Returns whether event @i moves the address back to a MAC that it had since event @first. */
static bool moves_back(const struct history *h, size_t first, size_t i)
{
	const struct history_garp *g = &h->garps[i];

	for (size_t j = first; j < i; j++) {
		const struct history_garp *x = &h->garps[j];

		if (x->node == g->node && x->resource == g->resource &&
		    !strcmp(x->address, g->address) &&
		    (!strcmp(x->mac, g->mac) ||
		     (x->previous_mac && !strcmp(x->previous_mac, g->mac))))
			return true;
	}
	return false;
}

static void build_moves(const struct history *h, size_t first, struct vrrp_moves *a)
{
	const struct history_garp *f = &h->garps[first];

	*a = (struct vrrp_moves){.address = f->address, .node = f->node};
	a->at = xcalloc(h->n_garps, sizeof(*a->at));
	for (size_t i = first; i < h->n_garps; i++) {
		const struct history_garp *g = &h->garps[i];

		if (g->resource != f->resource || g->node != f->node ||
		    strcmp(g->address, f->address) != 0 || !g->previous_mac)
			continue;
		a->at[a->moves++] = g->t_ns;
		a->back = a->back || moves_back(h, first, i);
	}
}

static void find_addresses(const struct history *h, struct vrrp *v)
{
	for (size_t i = 0; h->n_garps <= VRRP_EVENTS_MAX && i < h->n_garps; i++) {
		bool seen = false;

		for (size_t j = 0; j < i && !seen; j++)
			seen = !strcmp(h->garps[j].address, h->garps[i].address);
		if (seen || v->n_addresses == VRRP_ROUTERS_MAX)
			continue;
		build_moves(h, i, &v->addresses[v->n_addresses++]);
	}
}

void vrrp__find(const struct history *h, struct vrrp *v)
{
	find_routers(h, v);
	find_addresses(h, v);
}

void vrrp__reset(struct vrrp *v)
{
	for (size_t i = 0; i < v->n_routers; i++) {
		free(v->routers[i].names);
		free(v->routers[i].spans);
		free(v->routers[i].both.v);
	}
	for (size_t i = 0; i < v->n_addresses; i++)
		free(v->addresses[i].at);
	*v = (struct vrrp){0};
}

const char *vrrp__name(const struct history *h, const struct vrrp_router *r, char *buf, size_t size)
{
	snprintf(buf, size, "%.200s/%lld%s", h->resources[r->resource].name, (long long)r->vrid,
		 r->family == 6 ? "/ipv6" : "");
	return buf;
}

/*
 * Returns the member "wire" of summary.json, or null if nothing was captured: {vrrp [{router
 * "RESOURCE/VRID", senders [], overlap_s}], garp [{address, moves}]}.
 */
json_t *vrrp__json(const struct history *h)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};
	json_t *routers_json, *garp;
	char name[256];

	vrrp__find(h, &v);
	if (!v.n_routers && !v.n_addresses)
		return json_null();
	routers_json = json_array();
	garp = json_array();
	for (size_t i = 0; i < v.n_routers; i++) {
		const struct vrrp_router *r = &v.routers[i];
		json_t *senders = json_array();

		for (size_t k = 0; k < r->n_names; k++)
			json_array_append_new(senders, json_string(r->names[k]));
		json_array_append_new(routers_json,
				      json_pack("{s:s,s:o,s:o}", "router",
						vrrp__name(h, r, name, sizeof(name)), "senders",
						senders, "overlap_s", json_seconds(r->both_ns)));
	}
	for (size_t i = 0; i < v.n_addresses; i++)
		json_array_append_new(garp, json_pack("{s:s,s:o}", "address",
						      v.addresses[i].address, "moves",
						      json_count((int64_t)v.addresses[i].moves)));
	return json_pack("{s:o,s:o}", "vrrp", routers_json, "garp", garp);
}
