// SPDX-License-Identifier: GPL-2.0-only
/*
 * lanes_bins.c: operations, latencies and traffic in bins.
 *
 *   ops {bin_us, checked (there is a workload with a check), nodes [{node, acked, failed,
 *        unknown, lost, stale, each with a _total, reads_total, lost_points, stale_points,
 * errors}]}
 *     An operation counts in the bin in which it returned. acked, failed, unknown: adds. lost:
 *     acknowledged adds that are missing in the final read. stale: reads that missed a write that
 *     was acknowledged before they began. Points are [us, count], merged above LANES_POINTS_MAX.
 *     errors [{outcome, error, count}]: why adds were not acknowledged, most frequent first.
 *   latency {bin_us, p50_us, p99_us, max_us, service_p50_us, service_p99_us, service_max_us}
 *     Nearest rank, for the operations answered in each bin, from the time when they were due or
 *     (service) were first sent; null: none.
 *   traffic {bin_us, nodes [{node, packets, dropped, syn, each with a _total}]}
 *     Packets in both directions; SYNs that were sent.
 */
#include "report/lanes_internal.h"

#include <stdlib.h>
#include <string.h>

/* Set the members @name and @name_total. Frees @v. */
static void counts__take(int64_t *v, const struct lanes_axis *a, json_t *obj, const char *name)
{
	int64_t sum;
	char total[32];

	snprintf(total, sizeof(total), "%s_total", name);
	json_object_set_new(obj, name, values__json(v, a, &sum));
	json_object_set_new(obj, total, json_integer(sum));
}

/* ---- operations ---- */

/* Why operations failed. Equal strings of a history have the same pointer. */
struct reason {
	const char *error; /* may be NULL */
	enum op_outcome outcome;
	int64_t n;
};

/* The last element counts all errors that have no element of their own. */
struct reasons {
	struct reason v[LANES_ERRORS_MAX + 1];
	size_t n;
};

static void reasons__add(struct reasons *r, const struct history_op *o)
{
	size_t i = 0;

	while (i < r->n && i < LANES_ERRORS_MAX &&
	       (r->v[i].error != o->error || r->v[i].outcome != o->outcome))
		i++;
	if (i == r->n) {
		r->v[i] = (struct reason){.error = o->error, .outcome = o->outcome};
		if (i == LANES_ERRORS_MAX)
			r->v[i].error = "(other errors)";
		r->n++;
	}
	r->v[i].n++;
}

static int reason__compare(const void *x, const void *y)
{
	return -CMP(((const struct reason *)x)->n, ((const struct reason *)y)->n);
}

static json_t *reasons__json(struct reasons *r)
{
	json_t *out = json_array();

	qsort(r->v, r->n, sizeof(r->v[0]), reason__compare);
	for (size_t i = 0; i < r->n; i++)
		json_array_append_new(
			out, json_pack("{s:s, s:s?, s:I}", "outcome",
				       r->v[i].outcome == OP_FAIL ? "failed" : "unknown", "error",
				       r->v[i].error, "count", (json_int_t)r->v[i].n));
	return out;
}

enum { B_ACKED, B_FAILED, B_UNKNOWN, B_LOST, B_STALE, B_COUNT };
static const char *const bin_names[B_COUNT] = {"acked", "failed", "unknown", "lost", "stale"};

static json_t *node__ops(const struct analysis *an, const struct lanes_axis *a, int node)
{
	const struct history *h = an->h;
	static const int of_outcome[] = {
		[OP_OK] = B_ACKED, [OP_FAIL] = B_FAILED, [OP_UNKNOWN] = B_UNKNOWN};
	int64_t reads = 0;
	struct lanes_points lost = lanes_points__init(a);
	struct lanes_points stale = lanes_points__init(a);
	int64_t *b[B_COUNT];
	struct reasons why = {0};
	json_t *out = json_object();

	for (int i = 0; i < B_COUNT; i++)
		b[i] = values__new(a);
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		size_t bin = axis__bin(a, o->return_ns);

		if (o->node != node)
			continue;
		if (o->kind != OP_READ)
			b[of_outcome[o->outcome]][bin]++;
		else
			reads++;
		if (o->kind != OP_READ && o->outcome != OP_OK)
			reasons__add(&why, o);
		if (an->writes.op_lost[i]) {
			b[B_LOST][bin]++;
			lanes_points__add(&lost, o->return_ns, 1);
		}
		if (an->writes.op_stale[i]) {
			b[B_STALE][bin]++;
			lanes_points__add(&stale, o->return_ns, 1);
		}
	}
	json_object_set_new(out, "node", json_string(history__node(h, node)));
	for (int i = 0; i < B_COUNT; i++)
		counts__take(b[i], a, out, bin_names[i]);
	json_object_set_new(out, "errors", reasons__json(&why));
	json_object_set_new(out, "reads_total", json_integer(reads));
	json_object_set_new(out, "lost_points", lanes_points__take(&lost));
	json_object_set_new(out, "stale_points", lanes_points__take(&stale));
	return out;
}

static bool node__works(const struct history *h, int node)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		for (size_t i = 0; i < h->workloads[w].nodes.n; i++)
			if (h->workloads[w].nodes.v[i] == node)
				return true;
	return false;
}

json_t *lanes__ops(const struct analysis *an, const struct lanes_axis *a)
{
	const struct history *h = an->h;
	json_t *nodes = json_array();
	bool checked = false;

	for (size_t n = 0; n < h->nodes.n; n++)
		if (node__works(h, (int)n))
			json_array_append_new(nodes, node__ops(an, a, (int)n));
	for (size_t w = 0; w < h->n_workloads; w++)
		checked |= strcmp(h->workloads[w].check, "none") != 0;
	return json_pack("{s:o, s:b, s:o}", "bin_us", lanes__us(a->bin_ns), "checked", checked,
			 "nodes", nodes);
}

/* ---- latency ---- */

/* Of the operations answered in one bin, from when they were due and from when they were sent. */
struct latencies {
	struct hist intended, service;
};

static void latencies__flush(struct latencies *l, json_t *const *arrays)
{
	struct hist *both[] = {&l->intended, &l->service};

	for (size_t k = 0; k < 2; k++) {
		struct hist *x = both[k];

		json_array_append_new(arrays[3 * k],
				      x->n ? lanes__us(hist__quantile(x, 0.5)) : json_null());
		json_array_append_new(arrays[3 * k + 1],
				      x->n ? lanes__us(hist__quantile(x, 0.99)) : json_null());
		json_array_append_new(arrays[3 * k + 2], x->n ? lanes__us(x->max) : json_null());
		if (x->n)
			*x = (struct hist){0};
	}
}

json_t *lanes__latency(const struct history *h, const struct lanes_axis *a)
{
	static const char *const names[6] = {"p50_us",	       "p99_us",	 "max_us",
					     "service_p50_us", "service_p99_us", "service_max_us"};
	_cleanup_free_ struct latencies *l = xcalloc(1, sizeof(*l));
	json_t *out = json_object(), *arrays[6];
	size_t i = 0;

	json_object_set_new(out, "bin_us", lanes__us(a->bin_ns));
	for (int k = 0; k < 6; k++) {
		arrays[k] = json_array();
		json_object_set_new(out, names[k], arrays[k]);
	}
	/* operations are sorted by their return, so those of a bin are next to each other */
	for (size_t bin = 0; bin < a->n_bins; bin++) {
		for (; i < h->n_ops; i++) {
			const struct history_op o = history__op(h, i);

			if (axis__bin(a, o.return_ns) != bin)
				break;
			if (o.outcome != OP_OK)
				continue;
			hist__add(&l->intended, o.return_ns - o.intended_ns);
			if (o.invoke_ns != HISTORY_NONE)
				hist__add(&l->service, o.return_ns - o.invoke_ns);
		}
		latencies__flush(l, arrays);
	}
	return out;
}

/* ---- traffic ---- */

json_t *lanes__traffic(const struct history *h, const struct lanes_axis *a)
{
	json_t *nodes = json_array();
	size_t i = 0;

	while (i < h->n_traffic) {
		int64_t *packets = values__new(a), *dropped = values__new(a), *syn = values__new(a);
		int node = h->traffic[i].node;
		json_t *out = json_object();

		for (; i < h->n_traffic && h->traffic[i].node == node; i++) {
			const struct history_traffic *t = &h->traffic[i];
			/* use the middle of the bin, because the sampler may be a little late */
			size_t bin = axis__bin(a, t->t_ns - t->bin_ns / 2);

			if (t->t_ns <= a->from_ns)
				continue;
			packets[bin] +=
				t->counts[TRAFFIC_RX_PACKETS] + t->counts[TRAFFIC_TX_PACKETS];
			dropped[bin] += t->counts[TRAFFIC_DROPPED];
			syn[bin] += t->counts[TRAFFIC_TX_SYN];
		}
		json_object_set_new(out, "node", json_string(history__node(h, node)));
		counts__take(packets, a, out, "packets");
		counts__take(dropped, a, out, "dropped");
		counts__take(syn, a, out, "syn");
		json_array_append_new(nodes, out);
	}
	return json_pack("{s:o, s:o}", "bin_us", lanes__us(a->bin_ns), "nodes", nodes);
}
