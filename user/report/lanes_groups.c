// SPDX-License-Identifier: GPL-2.0-only
/*
 * lanes_groups.c: groups of lanes that contain their own drawing instructions. So the page can show
 * lanes that it does not know.
 *
 *   groups [{id, title, what (one or two sentences of explanation), rows [row]}]
 *   row {label, sub, kind "bars" | "log" | "gauge", bin_us, limit (of a gauge, or null),
 *        series [{name, look, place "up" | "down", values [integer or null], total}],
 *        points [{name, look, at [[us, count]]}]}
 *
 * kind bars: counts in bins, drawn as rates. Series with place "up" are stacked above the line,
 * those with "down" are drawn below it. kind log: microseconds on a logarithmic scale, null without
 * a measurement. kind gauge: the highest level in each bin. Its points mark when the limit was
 * reached; without points, a level above the limit is an error. look: a name for which the page has
 * a colour.
 *
 * A group without rows is left out. Only the busiest services, ports and reasons are drawn, each in
 * its own row.
 */
#include "report/lanes_internal.h"
#include "judge/analysis/format.h"
#include "judge/analysis/traffic.h"

#include <stdlib.h>
#include <string.h>

int64_t *values__new(const struct lanes_axis *a)
{
	return xcalloc(a->n_bins, sizeof(int64_t));
}

json_t *values__json(int64_t *v, const struct lanes_axis *a, int64_t *ret_total)
{
	json_t *out = json_array();

	*ret_total = 0;
	for (size_t i = 0; i < a->n_bins; i++) {
		json_array_append_new(out, json_count(v[i]));
		*ret_total += v[i] == HISTORY_NONE ? 0 : v[i];
	}
	free(v);
	return out;
}

int64_t row__add(json_t *row, const struct lanes_axis *a, const char *name, const char *look,
		 const char *place, int64_t *v)
{
	int64_t total;
	json_t *values = values__json(v, a, &total);
	bool counted = !strcmp(json_string_value(json_object_get(row, "kind")), "bars");

	json_array_append_new(json_object_get(row, "series"),
			      json_pack("{s:s, s:s, s:s, s:o, s:o}", "name", name, "look", look,
					"place", place, "values", values, "total",
					counted ? json_integer(total) : json_null()));
	return total;
}

json_t *row__new(const struct lanes_axis *a, const char *kind, const char *label, const char *sub)
{
	return json_pack("{s:s, s:s?, s:s, s:o, s:n, s:[], s:[]}", "label", label, "sub", sub,
			 "kind", kind, "bin_us", lanes__us(a->bin_ns), "limit", "series", "points");
}

json_t *group__new(const char *id, const char *title, const char *what)
{
	return json_pack("{s:s, s:s, s:s, s:[]}", "id", id, "title", title, "what", what, "rows");
}

void group__row(json_t *group, json_t *row, bool wanted)
{
	if (wanted)
		json_array_append(json_object_get(group, "rows"), row);
	json_decref(row);
}

void groups__add(json_t *out, json_t *group)
{
	if (json_array_size(json_object_get(group, "rows")))
		json_array_append(out, group);
	json_decref(group);
}

/* ---- attempts ---- */

static void attempts(const struct history *h, const struct lanes_axis *a, json_t *out)
{
	json_t *group = group__new(
		"attempts", "Attempts, by workload",
		"Each operation may take several attempts. The upper part of each bar shows retries. Below the line: attempts that opened a new connection.");
	bool retried = false, made = false;

	for (size_t i = 0; i < h->n_attempts; i++) {
		struct history_op t;

		if (!history__attempt(h, i, &t))
			continue;
		retried |= t.attempt > 0;
		made |= t.new_conn;
	}
	for (size_t w = 0; (retried || made) && w < h->n_workloads; w++) {
		int64_t *first = values__new(a), *more = values__new(a), *conn = values__new(a);
		json_t *row = row__new(a, "bars", h->workloads[w].name, h->workloads[w].retry);
		int64_t n;

		for (size_t i = 0; i < h->n_attempts; i++) {
			struct history_op t;

			if (!history__attempt(h, i, &t) || t.workload != (int)w)
				continue;
			(t.attempt ? more : first)[axis__bin(a, t.invoke_ns)]++;
			conn[axis__bin(a, t.invoke_ns)] += t.new_conn;
		}
		n = row__add(row, a, "first attempts", "intents", "up", first);
		row__add(row, a, "retries", "attempts", "up", more);
		row__add(row, a, "new connections", "syn", "down", conn);
		group__row(group, row, n > 0);
	}
	groups__add(out, group);
}

/* ---- services ---- */

static void service__label(const struct history *h, const struct service_bins *s, char *buf,
			   size_t size, const char **ret_sub)
{
	const struct history_bins *b = &h->bins[s->first];
	static const char *const protos[] = {[1] = "icmp", [6] = "tcp", [17] = "udp"};

	*ret_sub = b->proto >= 0 && b->proto < (int)ARRAY_SIZE(protos) ? protos[b->proto] : NULL;
	if (b->port)
		snprintf(buf, size, "%s:%d", history__node(h, b->server), b->port);
	else if (b->proto == 6 || b->proto == 17)
		snprintf(buf, size, "%s, other ports", history__node(h, b->server));
	else if (*ret_sub)
		snprintf(buf, size, "%s", history__node(h, b->server));
	else
		snprintf(buf, size, "%s, protocol %d", history__node(h, b->server), b->proto);
}

/* Add the counts @what of the service to @v. */
static void service__sum(const struct history *h, const struct service_bins *s,
			 const struct lanes_axis *a, enum bins_count what, int64_t *v)
{
	for (size_t i = s->first; what < BINS_COUNT && i < s->last; i++) {
		const struct history_bins *b = &h->bins[i];

		for (size_t k = 0; b->counts[what] && k < b->n; k++)
			v[axis__bin(a, bins__middle(b, k))] += b->counts[what][k];
	}
}

/* In a row of bars: the sum of two counts. In a row of means: the first divided by the second. */
struct series {
	const char *name, *look, *place;
	enum bins_count one, two; /* two: or BINS_COUNT */
};

/* False: nothing was counted. Then a row of means does not get the series. */
static bool series__add(const struct history *h, const struct service_bins *s,
			const struct lanes_axis *a, const struct series *x, bool means, json_t *row)
{
	int64_t *v = values__new(a);
	_cleanup_free_ int64_t *n = values__new(a);
	bool any = false;

	service__sum(h, s, a, x->one, v);
	service__sum(h, s, a, x->two, means ? n : v);
	for (size_t i = 0; i < a->n_bins; i++) {
		any |= (means ? n : v)[i] > 0;
		if (means)
			v[i] = n[i] ? v[i] / n[i] : HISTORY_NONE;
	}
	if (any || !means)
		row__add(row, a, x->name, x->look, x->place, v);
	else
		free(v);
	return any;
}

static const struct {
	const char *id, *title, *what, *kind;
	struct series series[3];
} service_groups[] = {
	{"connections",
	 "Attempts to connect, by service",
	 "SYN packets to each service. New: the first SYN of a connection. Sent again: the first SYN got no answer. Below the line: RST packets, by which either side refused or ended a connection.",
	 "bars",
	 {{"new SYN", "syn", "up", BINS_SYN, BINS_COUNT},
	  {"SYN sent again", "again", "up", BINS_SYN_AGAIN, BINS_COUNT},
	  {"RST", "rst", "down", BINS_RST, BINS_BACK_RST}}},
	{"resent",
	 "Sent again and dropped, by service",
	 "TCP segments that were sent a second time, by either end, because nobody confirmed them. "
	 "Below the line: packets that the faults dropped.",
	 "bars",
	 {{"segments sent again", "resent", "up", BINS_RETRANSMITS, BINS_BACK_RETRANSMITS},
	  {"dropped by our faults", "dropped", "down", BINS_DROPPED, BINS_COUNT}}},
	{"times",
	 "What connections took, by service",
	 "Means of each bin on a logarithmic scale: from the SYN to an established connection, from the request to the first byte of its answer, and the round trip that TCP measured.",
	 "log",
	 {{"first byte", "one", "up", BINS_FIRST_BYTE_US, BINS_FIRST_BYTE_N},
	  {"connect", "two", "up", BINS_CONNECT_US, BINS_CONNECT_N},
	  {"round trip", "three", "up", BINS_RTT_US, BINS_RTT_N}}},
};

static void services(const struct history *h, const struct lanes_axis *axis, json_t *out)
{
	_cleanup_free_ struct service_bins *v = NULL;
	size_t n = services__find(h, BINS_BACK_PACKETS, LANES_ROWS_MAX, &v);
	struct lanes_axis a = *axis;

	if (n)
		axis__align(&a, h->bins[0].bin_ns);
	for (size_t g = 0; g < ARRAY_SIZE(service_groups); g++) {
		const __typeof__(service_groups[0]) *x = &service_groups[g];
		json_t *group = group__new(x->id, x->title, x->what);

		for (size_t i = 0; i < n; i++) {
			const char *sub;
			char label[300];
			json_t *row;
			bool any = false;

			service__label(h, &v[i], label, sizeof(label), &sub);
			row = row__new(&a, x->kind, label, sub);
			for (size_t k = 0; k < ARRAY_SIZE(x->series) && x->series[k].name; k++)
				any |= series__add(h, &v[i], &a, &x->series[k],
						   !strcmp(x->kind, "log"), row);
			group__row(group, row, any);
		}
		groups__add(out, group);
	}
}

/* ---- accept queues ---- */

/* Samples [from, to) of one listening socket. A value is valid until the next sample. */
static void queue(const struct history *h, const struct lanes_axis *a, size_t from, size_t to,
		  json_t *group)
{
	struct lanes_points over = lanes_points__init(a);
	int64_t *v = values__new(a), limit = 0, level = 0, seen = HISTORY_NONE;
	size_t bin = 0;
	char label[300];
	json_t *row;

	for (size_t i = from; i < to; i++) {
		const struct history_listen *l = &h->listens[i];
		size_t at = axis__bin(a, l->t_ns);

		for (; bin < at; bin++)
			v[bin] = v[bin] > level ? v[bin] : level;
		level = l->queue;
		v[at] = v[at] > level ? v[at] : level;
		limit = l->backlog > limit ? l->backlog : limit;
		if (l->overflows != HISTORY_NONE && seen != HISTORY_NONE && l->overflows > seen)
			lanes_points__add(&over, l->t_ns, l->overflows - seen);
		seen = l->overflows != HISTORY_NONE ? l->overflows : seen;
	}
	for (; bin < a->n_bins; bin++)
		v[bin] = v[bin] > level ? v[bin] : level;
	snprintf(label, sizeof(label), "%s:%d", history__node(h, h->listens[from].node),
		 h->listens[from].port);
	row = row__new(a, "gauge", label, "accept queue");
	if (limit)
		json_object_set_new(row, "limit", json_integer(limit));
	row__add(row, a, "waiting", "gauge", "up", v);
	json_array_append_new(json_object_get(row, "points"),
			      json_pack("{s:s, s:s, s:o}", "name", "overflows", "look", "limit",
					"at", lanes_points__take(&over)));
	group__row(group, row, true);
}

static void queues(const struct history *h, const struct lanes_axis *a, json_t *out)
{
	json_t *group = group__new(
		"queues", "Accept queues",
		"Connections that the kernel has established and the server has not accepted yet. "
		"The dashed line is the size of the queue. Ticks below: the queue was full and connections were dropped (counted for the whole network namespace).");
	size_t rows = 0;

	for (size_t i = 0, next; i < h->n_listens; i = next) {
		for (next = i + 1; next < h->n_listens &&
				   h->listens[next].node == h->listens[i].node &&
				   h->listens[next].port == h->listens[i].port;)
			next++;
		if (rows++ < LANES_ROWS_MAX)
			queue(h, a, i, next, group);
	}
	groups__add(out, group);
}

/* ---- the kernel's own drops and resets ---- */

struct reason {
	const char *name; /* equal strings of a history have the same pointer */
	int64_t packets;
};

static int reason__compare(const void *x, const void *y)
{
	const struct reason *a = x, *b = y;

	return CMP(b->packets, a->packets) ?: strcmp(a->name, b->name);
}

static size_t reasons__sum(const struct history_reason_count *of, size_t n_of, struct reason *v,
			   size_t max)
{
	size_t n = 0;

	for (size_t i = 0; i < n_of; i++) {
		size_t k = 0;

		while (k < n && v[k].name != of[i].reason)
			k++;
		if (k == max)
			continue;
		if (k == n)
			v[n++] = (struct reason){.name = of[i].reason};
		v[k].packets += of[i].packets;
	}
	qsort(v, n, sizeof(*v), reason__compare);
	return n;
}

/* Distribute @n evenly over the bins of [from, to]. The sum does not change. */
static void spread(const struct lanes_axis *a, int64_t from_ns, int64_t to_ns, int64_t n,
		   int64_t *v)
{
	size_t first = axis__bin(a, from_ns == HISTORY_NONE ? to_ns : from_ns);
	size_t last = axis__bin(a, to_ns), bins;

	first = first <= last ? first : last;
	bins = last - first + 1;
	for (size_t i = 0; i < bins; i++)
		v[first + i] += n / (int64_t)bins + ((int64_t)i < n % (int64_t)bins);
}

static void reasons(const struct history_reason_count *of, size_t n_of, const struct lanes_axis *a,
		    json_t *group, json_t *out)
{
	struct reason v[4 * LANES_ROWS_MAX];
	size_t n = reasons__sum(of, n_of, v, ARRAY_SIZE(v));

	for (size_t r = 0; r < n && r < LANES_ROWS_MAX; r++) {
		json_t *row = row__new(a, "bars", v[r].name, NULL);
		int64_t *bins = values__new(a);

		for (size_t i = 0; i < n_of; i++)
			if (of[i].reason == v[r].name)
				spread(a, of[i].from_ns, of[i].t_ns, of[i].packets, bins);
		group__row(group, row, row__add(row, a, "packets", "plain", "up", bins) > 0);
	}
	groups__add(out, group);
}

static void kernel(const struct history *h, const struct lanes_axis *a, json_t *out)
{
	reasons(h->drops, h->n_drops, a,
		group__new(
			"drops", "Dropped by the kernel, by reason",
			"Packets that the kernel dropped, by the kernel's name for the reason. "
			"Each count is spread over the time since the previous count. Packets that a fault dropped or delayed may also be counted here, as TC_INGRESS or TC_EGRESS."),
		out);
	reasons(h->resets, h->n_resets, a,
		group__new(
			"resets", "Connections reset, by reason",
			"RST packets that the kernel sent, by the kernel's name for the reason. "
			"Each count is spread over the time since the previous count. "
			"NO_SOCKET: no process listened on the port, or the connection had ended. RST packets that a fault sent are not counted."),
		out);
}

json_t *lanes__groups(const struct history *h, const struct lanes_axis *a)
{
	json_t *out = json_array();

	attempts(h, a, out);
	services(h, a, out);
	queues(h, a, out);
	kernel(h, a, out);
	lanes__vrrp(h, a, out);
	return out;
}
