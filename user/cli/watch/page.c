// SPDX-License-Identifier: GPL-2.0-only
/*
 * page.c: the columns of the connection and device tables, and the page layout. On a narrow
 * terminal, the least important columns are dropped.
 */
#include "cli/watch/watch.h"
#include "cli/printable.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "lib/units.h"

#include <string.h>

enum { CELL_SIZE = 256, MAX_COLUMNS = 16, STALE_S = 5 };

#define BOLD "\033[1m"
#define DIM "\033[2m"
#define RED "\033[31m"
#define INVERSE "\033[7m"

struct page_printer {
	const struct watch_page *p;
	struct watch_view *v;
	const struct column_set *columns;
	FILE *out;
	size_t lines;
};

enum align { LEFT, RIGHT };

/* In the device table, FROM and TO are the namespace and the name of the device. */
enum cell {
	CELL_FAULT,
	CELL_FROM,
	CELL_TO,
	CELL_PORT,
	CELL_CONNECTIONS,
	CELL_NEW,
	CELL_OUT_BYTES,
	CELL_IN_BYTES,
	CELL_OUT_PACKETS,
	CELL_IN_PACKETS,
	CELL_RETRANSMITS_OR_DROPS,
	CELL_RTT,
	CELL_QUEUE,
};

struct column {
	const char *head;
	enum align align;
	size_t min_width;
	size_t max_width;
	unsigned int priority; /* the lowest is dropped first when space runs out; 0: never */
	enum cell cell;
	bool truncatable; /* true for columns of names */
};

/* Cells are formatted on demand and not cached, since a page has only a few. */
struct column_set {
	const struct column *v;
	size_t n;
	const char *(*cell)(const struct page_printer *printer, size_t row, enum cell c, char *buf,
			    size_t size);
};

/* ---- cells ---- */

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

static const char *arrow(const struct page_printer *printer, const struct flow_row *r, uint64_t bit)
{
	bool to = r->faults[FLOW_FORWARD] & bit, in_reverse = r->faults[FLOW_REVERSE] & bit;

	if (printer->p->utf8)
		return to && in_reverse ? "\u2194" : to ? "\u2192" : "\u2190";
	return to && in_reverse ? "<>" : to ? ">" : "<";
}

static const char *list_faults(const struct page_printer *printer, const struct flow_row *r,
			       char *buf, size_t size)
{
	struct text t = text__in(buf, size);

	for (size_t i = 0; i < printer->v->t->n_active; i++)
		if ((r->faults[FLOW_FORWARD] | r->faults[FLOW_REVERSE]) >> i & 1)
			text__add(&t, "%s%s%s", t.n ? "," : "", arrow(printer, r, 1ULL << i),
				  printer->v->t->active[i].fault->name);
	return buf;
}

static const char *flow_cell(const struct page_printer *printer, size_t row, enum cell c, char *buf,
			     size_t size)
{
	const struct flow_row *r = &printer->v->t->rows[row];

	switch (c) {
	case CELL_FAULT:
		return list_faults(printer, r, buf, size);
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
		return count_if(printer->v->t->has_rates, r->counters.opened, buf, size);
	case CELL_OUT_BYTES:
		return count_if(r->has_counters, r->counters.bytes[FLOW_FORWARD], buf, size);
	case CELL_IN_BYTES:
		return count_if(r->has_counters, r->counters.bytes[FLOW_REVERSE], buf, size);
	case CELL_OUT_PACKETS:
		return count_if(r->has_counters, r->counters.segs[FLOW_FORWARD], buf, size);
	case CELL_IN_PACKETS:
		return count_if(r->has_counters, r->counters.segs[FLOW_REVERSE], buf, size);
	case CELL_RETRANSMITS_OR_DROPS:
		return count_if(r->has_counters, r->counters.retrans, buf, size);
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
	{"OUT/s", RIGHT, 5, 5, 3, CELL_OUT_PACKETS, false},
	{"IN/s", RIGHT, 5, 5, 2, CELL_IN_PACKETS, false},
	{"RETR/s", RIGHT, 6, 6, 7, CELL_RETRANSMITS_OR_DROPS, false},
	{"RTT", RIGHT, 5, 6, 6, CELL_RTT, false},
	{"QUEUE", RIGHT, 5, 5, 1, CELL_QUEUE, false},
};
static const struct column_set watch_flows = {flow_columns, ARRAY_SIZE(flow_columns), flow_cell};

static const char *device_cell(const struct page_printer *printer, size_t row, enum cell c,
			       char *buf, size_t size)
{
	const struct flow_device *d = &printer->v->t->devices[row];

	switch (c) {
	case CELL_FROM:
		return *d->netns ? d->netns : "-";
	case CELL_TO:
		return d->link->name;
	case CELL_OUT_BYTES:
		return count_if(d->known, d->tx_bytes, buf, size);
	case CELL_IN_BYTES:
		return count_if(d->known, d->rx_bytes, buf, size);
	case CELL_OUT_PACKETS:
		return count_if(d->known, d->tx_packets, buf, size);
	case CELL_IN_PACKETS:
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
	{"OUT/s", RIGHT, 5, 5, 0, CELL_OUT_PACKETS, false},
	{"IN/s", RIGHT, 5, 5, 0, CELL_IN_PACKETS, false},
	{"DROP/s", RIGHT, 6, 6, 0, CELL_RETRANSMITS_OR_DROPS, false},
};
static const struct column_set watch_devices = {device_columns, ARRAY_SIZE(device_columns),
						device_cell};

/* ---- layout ---- */

struct column_layout {
	const struct column *v[MAX_COLUMNS];
	size_t width[MAX_COLUMNS];
	size_t n;
};

static const char *escaped_cell(const struct page_printer *printer, const struct column *c,
				size_t row, char *buf)
{
	char raw[CELL_SIZE];

	/* Escaping can make a string four times as long; it is truncated later. */
	return printable__escape(printer->columns->cell(printer, row, c->cell, raw, sizeof(raw)),
				 false, buf, 4 * CELL_SIZE);
}

static size_t total_width(const struct column_layout *l)
{
	size_t n = l->n ? l->n - 1 : 0;

	for (size_t i = 0; i < l->n; i++)
		n += l->width[i];
	return n;
}

static bool drop_column(struct column_layout *l)
{
	size_t which = l->n;

	for (size_t i = 0; i < l->n; i++)
		if (l->v[i]->priority &&
		    (which == l->n || l->v[i]->priority < l->v[which]->priority))
			which = i;
	if (which == l->n)
		return false;
	l->n--;
	memmove(l->v + which, l->v + which + 1, (l->n - which) * sizeof(*l->v));
	memmove(l->width + which, l->width + which + 1, (l->n - which) * sizeof(*l->width));
	return true;
}

/* The width that the rows of the page need, within the limits of the column. */
static size_t natural_width(const struct page_printer *printer, const struct column *c, size_t from,
			    size_t to)
{
	size_t w = strlen(c->head);
	char buf[4 * CELL_SIZE];

	for (size_t i = from; i < to; i++) {
		size_t n = printable__width(escaped_cell(printer, c, i, buf));

		w = n > w ? n : w;
	}
	w = w < c->min_width ? c->min_width : w;
	return w > c->max_width && printer->p->width ? c->max_width : w;
}

/* Narrow the name columns, widest first, until the table fits. */
static void shrink_columns(struct column_layout *l, size_t width)
{
	enum { MIN_WIDTH = 3 };

	while (total_width(l) > width) {
		size_t which = 0;

		for (size_t i = 0; i < l->n; i++)
			if (l->v[i]->truncatable &&
			    (!l->v[which]->truncatable || l->width[i] > l->width[which]))
				which = i;
		if (!l->v[which]->truncatable || l->width[which] <= MIN_WIDTH)
			return;
		l->width[which]--;
	}
}

static void lay_out(const struct page_printer *printer, size_t from, size_t to,
		    struct column_layout *l)
{
	const struct column *columns = printer->columns->v;
	size_t want[MAX_COLUMNS], capacity;

	*l = (struct column_layout){0};
	for (size_t i = 0; i < printer->columns->n; i++) {
		/* Omit the fault column if no fault is active. */
		if (columns[i].cell == CELL_FAULT && !printer->v->t->n_active)
			continue;
		l->v[l->n] = &columns[i];
		l->width[l->n++] = columns[i].truncatable
					   ? columns[i].min_width
					   : natural_width(printer, &columns[i], from, to);
	}
	while (printer->p->width && total_width(l) > printer->p->width && drop_column(l))
		;
	if (printer->p->width)
		shrink_columns(l, printer->p->width);
	for (size_t i = 0; i < l->n; i++)
		want[i] = natural_width(printer, l->v[i], from, to);
	capacity = printer->p->width ? printer->p->width : SIZE_MAX;
	/* Distribute spare width round-robin, so that columns with short names get some too. */
	for (bool widened = true; widened;) {
		widened = false;
		for (size_t i = 0; i < l->n && total_width(l) < capacity; i++)
			if (l->width[i] < want[i]) {
				l->width[i]++;
				widened = true;
			}
	}
}

static const char *style(const struct page_printer *printer, const char *code)
{
	return printer->p->colour ? code : "";
}

static void spaces(FILE *out, size_t n)
{
	fprintf(out, "%*s", (int)n, "");
}

static void print_cell(const struct page_printer *printer, const char *s, size_t width,
		       enum align align, bool last)
{
	char buf[4 * CELL_SIZE];
	size_t w;

	printable__truncate(s, width, printer->p->utf8, buf, sizeof(buf));
	w = printable__width(buf);
	if (align == RIGHT && w < width)
		spaces(printer->out, width - w);
	fputs(buf, printer->out);
	if (align == LEFT && w < width && !last)
		spaces(printer->out, width - w);
}

static void print_head(struct page_printer *printer, const struct column_layout *l)
{
	size_t used = total_width(l);

	fputs(style(printer, INVERSE), printer->out);
	for (size_t i = 0; i < l->n; i++) {
		if (i)
			fputc(' ', printer->out);
		print_cell(printer, l->v[i]->head, l->width[i], l->v[i]->align, i + 1 == l->n);
	}
	if (printer->p->colour && printer->p->width > used)
		spaces(printer->out, printer->p->width - used);
	fprintf(printer->out, "%s\n", style(printer, "\033[0m"));
	printer->lines++;
}

static void print_row(struct page_printer *printer, const struct column_layout *l, size_t row,
		      const char *code)
{
	for (size_t i = 0; i < l->n; i++) {
		char buf[4 * CELL_SIZE];
		const char *s = escaped_cell(printer, l->v[i], row, buf);
		bool fault = l->v[i]->cell == CELL_FAULT && *s;

		if (i)
			fputc(' ', printer->out);
		fputs(style(printer, fault ? RED : code), printer->out);
		print_cell(printer, s, l->width[i], l->v[i]->align, i + 1 == l->n);
		if (fault || *code)
			fputs(style(printer, "\033[0m"), printer->out);
	}
	fputc('\n', printer->out);
	printer->lines++;
}

/* ---- above the table ---- */

/* Print a line, truncated to the page width. */
static void line(struct page_printer *printer, const char *code, const char *text)
{
	char buf[4 * CELL_SIZE];

	fputs(style(printer, code), printer->out);
	fputs(printable__truncate(text, printer->p->width ? printer->p->width : sizeof(buf),
				  printer->p->utf8, buf, sizeof(buf)),
	      printer->out);
	if (*code)
		fputs(style(printer, "\033[0m"), printer->out);
	fputc('\n', printer->out);
	printer->lines++;
}

static void print_title(struct page_printer *printer)
{
	const struct watch_view *v = printer->v;
	char buf[4 * CELL_SIZE], every[32], at[32], clean[CELL_SIZE];
	struct tm tm;

	localtime_r(&v->wall.tv_sec, &tm);
	strftime(at, sizeof(at), "%H:%M:%S", &tm);
	snprintf(buf, sizeof(buf), "%s  every %s  %zu flow%s, %zu connection%s  by %s%s%s%s%s", at,
		 units__format_duration(v->every_ns, every, sizeof(every)), v->t->n_rows,
		 v->t->n_rows == 1 ? "" : "s", v->t->n_connections,
		 v->t->n_connections == 1 ? "" : "s", flow_orders[v->order],
		 v->reverse ? ", reversed" : "", v->paused ? "  PAUSED" : "",
		 v->selector ? "  " : "",
		 v->selector ? printable__escape(v->selector, false, clean, sizeof(clean)) : "");
	line(printer, BOLD, buf);
	if (v->note) {
		printable__escape(v->note, false, buf, sizeof(buf));
		line(printer, RED, buf);
	}
}

static const char *hits_text(const struct scope_fault *f, char *buf, size_t size)
{
	struct text t = text__in(buf, size);

	for (size_t i = 0; i < HITS; i++) {
		char all[16], per[16];

		if (!f->hits[i])
			continue;
		text__add(&t, "%s%s %s", t.n ? ", " : "", hit_names[i],
			  watch__count((double)f->hits[i], all, sizeof(all)));
		if (f->per_s[i] >= 0)
			text__add(&t, " (%s/s)", watch__count(f->per_s[i], per, sizeof(per)));
	}
	if (!t.n)
		text__add(&t, "no packet hit");
	return buf;
}

static void print_fault(struct page_printer *printer, const struct scope_fault *f)
{
	bool active = scope_fault__active(f, printer->v->now_ns);
	char raw[4 * CELL_SIZE], buf[4 * CELL_SIZE], hits[2 * CELL_SIZE];

	hits_text(f, hits, sizeof(hits));
	snprintf(raw, sizeof(raw), "  %s %s  %s  [%s]", f->name, active ? "ACTIVE" : "off", hits,
		 f->description ? f->description : "");
	line(printer, active ? RED : DIM, printable__escape(raw, false, buf, sizeof(buf)));
}

static void print_runs(struct page_printer *printer)
{
	const struct scopes *s = printer->v->scopes;
	size_t limit = printer->p->height ? printer->lines + printer->p->height / 3 : SIZE_MAX;

	for (size_t i = 0; i < s->n_runs; i++) {
		const struct scope_run *r = &s->runs[i];
		char raw[CELL_SIZE], buf[4 * CELL_SIZE];

		if (!r->alive)
			continue;
		if (printer->lines + 1 >= limit)
			return line(printer, DIM, "  ...");
		if (!r->at_ns)
			snprintf(raw, sizeof(raw), "run %s  is starting", r->id);
		else if (printer->v->now_ns - r->at_ns > STALE_S * NS_PER_S)
			snprintf(raw, sizeof(raw),
				 "run %s  does not respond; its faults end by their own deadlines",
				 r->id);
		else
			snprintf(raw, sizeof(raw), "run %s  %s  %.0f s", r->id,
				 r->phase ? r->phase : "", r->t_s);
		line(printer, BOLD, printable__escape(raw, false, buf, sizeof(buf)));
		for (size_t k = 0; r->at_ns && k < r->n_faults; k++) {
			if (printer->lines + 1 >= limit && k + 1 < r->n_faults)
				return line(printer, DIM, "  ...");
			print_fault(printer, &r->faults[k]);
		}
	}
}

/* ---- the page ---- */

static void print_rows(struct page_printer *printer, size_t n, size_t capacity)
{
	size_t from = printer->v->top, to;
	struct column_layout l;

	if (capacity > n)
		capacity = n;
	if (from > n - capacity)
		from = n - capacity;
	to = from + capacity;
	printer->v->top = from;
	lay_out(printer, from, to, &l);
	print_head(printer, &l);
	for (size_t i = from; i < to; i++) {
		const struct flow_row *r = printer->v->devices ? NULL : &printer->v->t->rows[i];
		bool idle =
			r && r->has_counters && !r->connecting &&
			!(r->counters.bytes[0] + r->counters.bytes[1] + r->counters.retrans > 0);

		print_row(printer, &l, i, idle ? DIM : "");
	}
}

static void print_keys(struct page_printer *printer, size_t n, size_t capacity)
{
	char buf[CELL_SIZE], shown[64] = "";

	if (n > capacity)
		snprintf(shown, sizeof(shown), "%zu-%zu of %zu  ", printer->v->top + 1,
			 printer->v->top + capacity, n);
	snprintf(buf, sizeof(buf),
		 "%sq quit  sort: f r p t l c n a  i invert  d devices  space pause  arrows scroll",
		 shown);
	printable__truncate(buf, printer->p->width, printer->p->utf8, buf, sizeof(buf));
	fprintf(printer->out, "%s%s%s", style(printer, DIM), buf, style(printer, "\033[0m"));
}

size_t watch_page__print(const struct watch_page *p, struct watch_view *v, FILE *out)
{
	struct page_printer printer = {
		.p = p, .v = v, .columns = v->devices ? &watch_devices : &watch_flows, .out = out};
	size_t n = v->devices ? v->t->n_devices : v->t->n_rows, capacity = SIZE_MAX, used;

	print_title(&printer);
	print_runs(&printer);
	if (p->height) {
		used = printer.lines + 1 + p->keys;
		capacity = p->height > used ? p->height - used : 1;
	}
	print_rows(&printer, n, capacity);
	if (p->keys) {
		for (; printer.lines + 1 < p->height; printer.lines++)
			fputc('\n', out);
		print_keys(&printer, n, capacity);
	}
	return capacity;
}
