// SPDX-License-Identifier: GPL-2.0-only
/* watch_columns.c: the columns of both tables, and numbers in few characters. */
#include "cli/watch_columns.h"

#include "lib/cleanup.h"
#include "lib/text.h"

const char *watch__count(double n, char *buf, size_t size)
{
	static const char units[] = " kMGTPE";
	size_t u = 0;

	while (n >= 999.5 && u + 2 < sizeof(units)) {
		n /= 1000;
		u++;
	}
	if (!u)
		snprintf(buf, size, n > 0 && n < 9.95 && n != (double)(int)n ? "%.1f" : "%.0f", n);
	else
		snprintf(buf, size, n < 9.95 ? "%.1f%c" : "%.0f%c", n, units[u]);
	return buf;
}

const char *watch__time(uint32_t us, char *buf, size_t size)
{
	double x = us;

	if (us < 1000)
		snprintf(buf, size, "%uus", us);
	else if (us < 999500)
		snprintf(buf, size, us < 9950 ? "%.1fms" : "%.0fms", x / 1e3);
	else
		snprintf(buf, size, "%.1fs", x / 1e6);
	return buf;
}

static const char *count_if(bool known, double n, char *buf, size_t size)
{
	return known ? watch__count(n, buf, size) : "-";
}

static const char *arrow(const struct page_printer *g, const struct flow_row *r, uint64_t bit)
{
	bool to = r->faults[FLOW_TO] & bit, back = r->faults[FLOW_BACK] & bit;

	if (g->p->utf8)
		return to && back ? "\u2194" : to ? "\u2192" : "\u2190";
	return to && back ? "<>" : to ? ">" : "<";
}

static const char *list_faults(const struct page_printer *g, const struct flow_row *r, char *buf,
			       size_t size)
{
	struct text t = text__in(buf, size);

	for (size_t i = 0; i < g->v->t->n_active; i++)
		if ((r->faults[FLOW_TO] | r->faults[FLOW_BACK]) >> i & 1)
			text__add(&t, "%s%s%s", t.n ? "," : "", arrow(g, r, 1ULL << i),
				  g->v->t->active[i].fault->name);
	return buf;
}

static const char *flow_cell(const struct page_printer *g, size_t row, enum cell c, char *buf,
			     size_t size)
{
	const struct flow_row *r = &g->v->t->rows[row];

	switch (c) {
	case CELL_FAULT:
		return list_faults(g, r, buf, size);
	case CELL_FROM:
		return r->from.name;
	case CELL_TO:
		return r->to.name;
	case CELL_PORT:
		snprintf(buf, size, "%s:%u", r->proto == DISCOVER_TCP ? "tcp" : "udp", r->port);
		return buf;
	case CELL_CONNECTIONS:
		snprintf(buf, size, r->connecting ? "%u+%u" : "%u", r->connections, r->connecting);
		return buf;
	case CELL_NEW:
		return count_if(g->v->t->rated, r->done.opened, buf, size);
	case CELL_OUT_BYTES:
		return count_if(r->counted, r->done.bytes[FLOW_TO], buf, size);
	case CELL_IN_BYTES:
		return count_if(r->counted, r->done.bytes[FLOW_BACK], buf, size);
	case CELL_OUT:
		return count_if(r->counted, r->done.segs[FLOW_TO], buf, size);
	case CELL_IN:
		return count_if(r->counted, r->done.segs[FLOW_BACK], buf, size);
	case CELL_LOST:
		return count_if(r->counted, r->done.retrans, buf, size);
	case CELL_RTT:
		return r->rtt_us ? watch__time(r->rtt_us, buf, size) : "-";
	default:
		return watch__count((double)r->queued, buf, size);
	}
}

static const struct column flow_columns[] = {
	{"FAULT", LEFT, 8, 32, 0, CELL_FAULT, true},
	{"FROM", LEFT, 14, 60, 0, CELL_FROM, true},
	{"TO", LEFT, 14, 60, 0, CELL_TO, true},
	{"PORT", LEFT, 8, 9, 0, CELL_PORT, false},
	{"CONN", RIGHT, 4, 11, 5, CELL_CONNECTIONS, false},
	{"NEW/s", RIGHT, 5, 5, 4, CELL_NEW, false},
	{"OUT B/s", RIGHT, 7, 7, 0, CELL_OUT_BYTES, false},
	{"IN B/s", RIGHT, 6, 6, 0, CELL_IN_BYTES, false},
	{"OUT/s", RIGHT, 5, 5, 3, CELL_OUT, false},
	{"IN/s", RIGHT, 5, 5, 2, CELL_IN, false},
	{"RETR/s", RIGHT, 6, 6, 7, CELL_LOST, false},
	{"RTT", RIGHT, 5, 6, 6, CELL_RTT, false},
	{"QUEUE", RIGHT, 5, 5, 1, CELL_QUEUE, false},
};
const struct column_set watch_flows = {flow_columns, ARRAY_SIZE(flow_columns), flow_cell};

static const char *device_cell(const struct page_printer *g, size_t row, enum cell c, char *buf,
			       size_t size)
{
	const struct flow_device *d = &g->v->t->devices[row];

	switch (c) {
	case CELL_FROM:
		return *d->netns ? d->netns : "-";
	case CELL_TO:
		return d->link->name;
	case CELL_OUT_BYTES:
		return count_if(d->known, d->tx_bytes, buf, size);
	case CELL_IN_BYTES:
		return count_if(d->known, d->rx_bytes, buf, size);
	case CELL_OUT:
		return count_if(d->known, d->tx_packets, buf, size);
	case CELL_IN:
		return count_if(d->known, d->rx_packets, buf, size);
	default:
		return count_if(d->known, d->drops, buf, size);
	}
}

static const struct column device_columns[] = {
	{"NAMESPACE", LEFT, 10, 40, 0, CELL_FROM, true},
	{"DEVICE", LEFT, 8, 15, 0, CELL_TO, true},
	{"OUT B/s", RIGHT, 7, 7, 0, CELL_OUT_BYTES, false},
	{"IN B/s", RIGHT, 6, 6, 0, CELL_IN_BYTES, false},
	{"OUT/s", RIGHT, 5, 5, 0, CELL_OUT, false},
	{"IN/s", RIGHT, 5, 5, 0, CELL_IN, false},
	{"DROP/s", RIGHT, 6, 6, 0, CELL_LOST, false},
};
const struct column_set watch_devices = {device_columns, ARRAY_SIZE(device_columns), device_cell};
