// SPDX-License-Identifier: GPL-2.0-only
/*
 * history_places.c: reads the machines of a cluster, and the places of endpoints that have several
 * pods. A record of one machine, in which each endpoint is one place, has neither.
 */
#include "record/reader/history_reader.h"
#include "lib/compare.h"

#define PLACES_MAX 100000

/* --- hosts ------------------------------------------------------------------------------------ */

int line__host(struct line_reader *rd, const json_t *o)
{
	struct member m;

	/* in the record of a single node, before merging, the host has no meaning */
	if (!rd->h->n_hosts)
		return HISTORY_NO_HOST;
	m = line__get(rd, o, "host");
	return m.type == MEMBER_NONE ? HISTORY_NO_HOST : line__known(rd, &rd->hosts, m.s);
}

static void host(struct line_reader *rd, const json_t *o)
{
	struct history_host *x = ARRAY_ADD(rd->h->hosts, rd->h->n_hosts);
	const json_t *a, *s;
	size_t i;

	x->name = line__string(rd, o, "node", REQUIRED);
	line__declare(rd, &rd->hosts, x->name);
	x->kernel = line__string(rd, o, "kernel", OPTIONAL);
	x->mechanism = line__string(rd, o, "mechanism", OPTIONAL);
	x->offset_ns = line__time(rd, o, "clock_offset_ns", OPTIONAL);
	x->epsilon_ns = line__count(rd, o, "clock_epsilon_ns", OPTIONAL);
	a = line__array(rd, o, "segments", OPTIONAL);
	json_array_foreach(a, i, s) {
		struct history_segment *to = ARRAY_ADD(x->segments, x->n_segments);

		line__element(rd, s, "segments", i);
		to->from_ns = line__time(rd, s, "from_ns", REQUIRED);
		to->to_ns = line__time(rd, s, "to_ns", REQUIRED);
		to->status = line__string(rd, s, "status", OPTIONAL);
		to->took_over = json_is_true(json_object_get(s, "took_over"));
	}
}

/*
 * The error of each host against a clock in the middle of all hosts' clocks. An error that all have
 * in common does not matter. The recorded times are not changed.
 */
static void clock_errors(struct history *h)
{
	int64_t lo = INT64_MAX, hi = INT64_MIN, middle;

	for (size_t i = 0; i < h->n_hosts; i++) {
		int64_t offset = h->hosts[i].offset_ns == HISTORY_NONE ? 0 : h->hosts[i].offset_ns;

		lo = offset < lo ? offset : lo;
		hi = offset > hi ? offset : hi;
	}
	middle = h->n_hosts ? lo + (hi - lo) / 2 : 0;
	for (size_t i = 0; i < h->n_hosts; i++) {
		struct history_host *x = &h->hosts[i];

		if (h->n_hosts < 2 || x->epsilon_ns == HISTORY_NONE)
			continue;
		x->error_ns = x->epsilon_ns +
			      llabs((x->offset_ns == HISTORY_NONE ? 0 : x->offset_ns) - middle);
	}
}

void line__cluster(struct line_reader *rd, const json_t *run)
{
	const json_t *cluster = line__object(rd, run, "cluster"), *a, *x;
	struct history *h = rd->h;
	size_t i;

	if (!json_is_object(cluster))
		return;
	a = line__array(rd, cluster, "nodes", REQUIRED);
	json_array_foreach(a, i, x) {
		line__element(rd, x, "cluster.nodes", i);
		host(rd, x);
	}
	clock_errors(h);
	a = line__array(rd, cluster, "missing", OPTIONAL);
	json_array_foreach(a, i, x) {
		struct history_missing *to = ARRAY_ADD(h->missing, h->n_missing);

		line__element(rd, x, "cluster.missing", i);
		to->node = line__string(rd, x, "node", REQUIRED);
		to->reason = line__string(rd, x, "why", REQUIRED);
	}
}

int64_t history__clock_error(const struct history *h, int host)
{
	return host >= 0 && (size_t)host < h->n_hosts ? h->hosts[host].error_ns : 0;
}

bool history__is_incomplete(const struct history *h)
{
	bool holes = h->n_missing > 0;

	for (size_t i = 0; i < h->n_hosts; i++)
		for (size_t k = 0; k < h->hosts[i].n_segments; k++)
			holes |= !h->hosts[i].segments[k].status;
	return holes;
}

/* --- places ----------------------------------------------------------------------------------- */

/* The node of the place, which is declared when it is first named. */
static int place_of(struct line_reader *rd, const json_t *o)
{
	struct history *h = rd->h;
	int endpoint = line__name(rd, &rd->nodes, o, "endpoint");
	const char *name = line__string(rd, o, "place", REQUIRED);
	const json_t *known = json_object_get(rd->nodes.index, name);
	int node = known ? (int)json_integer_value(known) : (int)h->nodes.n;

	if (known && node == endpoint)
		return node;
	for (size_t i = 0; known && i < h->n_instances; i++)
		if (h->instances[i].node == node && h->instances[i].endpoint == endpoint)
			return node;
	if (known)
		line__bad(rd, "place `%.60s` is of another endpoint already", name);
	if (h->n_instances >= PLACES_MAX)
		line__bad(rd, "more than %d places", PLACES_MAX);
	if (rd->err->code)
		return 0;
	line__declare(rd, &rd->nodes, name);
	*ARRAY_ADD(h->nodes.v, h->nodes.n) = name;
	*ARRAY_ADD(h->instances, h->n_instances) = (struct history_instance){node, endpoint};
	return node;
}

void line__places(struct line_reader *rd, const json_t *run)
{
	const json_t *a = line__array(rd, run, "places", OPTIONAL), *x;
	size_t i;

	json_array_foreach(a, i, x) {
		line__element(rd, x, "places", i);
		place_of(rd, x);
	}
}

void line__place(struct line_reader *rd, const json_t *o)
{
	static const char *const events[] = {"left", "joined"};
	int node = place_of(rd, o), joined = line__word(rd, o, "event", events, ARRAY_SIZE(events));
	bool here = line__bool(rd, o, "here", OPTIONAL);
	int host = line__host(rd, o);

	/* a place on another host is in the record of that host */
	if (here)
		*ARRAY_ADD(rd->h->presence, rd->h->n_presence) =
			(struct history_presence){rd->t_ns, node, host, joined};
}

ORDER_BY(by_node, struct history_presence, node, t_ns, joined);

/* If an endpoint has places with their own names, its name means these places. */
static void expand(const struct history *h, struct history_nodes *nodes)
{
	_cleanup_free_ bool *in = xcalloc(h->nodes.n + 1, sizeof(*in));
	int *v = xcalloc(nodes->n + h->n_instances + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < nodes->n; i++) {
		in[nodes->v[i]] = true;
		if (!h->has_instances[nodes->v[i]])
			v[n++] = nodes->v[i];
	}
	for (size_t i = 0; i < h->n_instances; i++) {
		const struct history_instance *p = &h->instances[i];

		if (in[p->endpoint] && !in[p->node])
			v[n++] = p->node;
	}
	free(nodes->v);
	nodes->v = v;
	nodes->n = n;
}

void places__finish(struct history *h)
{
	h->endpoint_of = xcalloc(h->nodes.n + 1, sizeof(*h->endpoint_of));
	h->has_instances = xcalloc(h->nodes.n + 1, sizeof(*h->has_instances));
	for (size_t i = 0; i < h->nodes.n; i++)
		h->endpoint_of[i] = (int)i;
	for (size_t i = 0; i < h->n_instances; i++) {
		h->endpoint_of[h->instances[i].node] = h->instances[i].endpoint;
		h->has_instances[h->instances[i].endpoint] = true;
	}
	if (h->n_presence)
		qsort(h->presence, h->n_presence, sizeof(*h->presence), by_node);
	if (!h->n_instances)
		return;
	for (size_t i = 0; i < h->n_resources; i++)
		expand(h, &h->resources[i].nodes);
	for (size_t i = 0; i < h->n_workloads; i++)
		expand(h, &h->workloads[i].nodes);
}
