// SPDX-License-Identifier: GPL-2.0-only
/*
 * history.c: reads events.jsonl into sorted arrays. If the recorder crashed or the disk was full,
 * the last line may be incomplete: it is ignored, with a note. Any other invalid line is an error,
 * because results from half a record would look like complete ones.
 */
#include "record/reader/history_reader.h"
#include "lib/compare.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

void history__free(struct history *h)
{
	if (!h)
		return;
	for (size_t i = 0; i < h->n_faults; i++) {
		struct history_fault *f = &h->faults[i];

		for (size_t s = 0; s < f->n_sides; s++)
			free(f->sides[s].v);
		free(f->sides);
		free(f->processes_of.v);
		free(f->types.v);
		free(f->windows.v);
		free(f->edges);
		free(f->actual.v);
	}
	for (size_t i = 0; i < h->n_resources; i++)
		free(h->resources[i].nodes.v);
	for (size_t i = 0; i < h->n_workloads; i++)
		free(h->workloads[i].nodes.v);
	for (size_t i = 0; i < h->n_finals; i++)
		free(h->finals[i].ranges);
	for (size_t i = 0; i < h->n_fault_events; i++)
		free(h->fault_events[i].edges);
	for (size_t i = 0; i < h->n_bins; i++)
		for (size_t k = 0; k < BINS_COUNT; k++)
			free(h->bins[i].counts[k]);
	for (size_t i = 0; i < h->n_hosts; i++)
		free(h->hosts[i].segments);
	free(h->hosts);
	free(h->missing);
	free(h->instances);
	free(h->presence);
	free(h->endpoint_of);
	free(h->has_instances);
	free(h->bins);
	free(h->listens);
	free(h->drops);
	free(h->resets);
	free(h->keys.v);
	free(h->faults);
	free(h->resources);
	for (size_t i = 0; i < h->n_probes; i++)
		free(h->probes[i].nodes.v);
	free(h->probes);
	free(h->probe_results);
	free(h->workloads);
	free(h->nodes.v);
	free(h->expect.v);
	free(h->allow.v);
	free(h->exempt.v);
	free(h->roles);
	history_ops__free(&h->ops);
	free(h->finals);
	free(h->traffic);
	free(h->fault_events);
	free(h->gaps);
	free(h->senders);
	free(h->garps);
	free(h->lateness);
	free(h->phases);
	free(h->node_events);
	free(h->notes);
	json_decref(h->seed);
	json_decref(h->strings);
	free(h);
}

const char *history__node(const struct history *h, int node)
{
	return node >= 0 && (size_t)node < h->nodes.n ? h->nodes.v[node] : "other";
}

const struct history_fault_event *history__totals(const struct history *h, size_t f)
{
	for (size_t i = h->n_fault_events; i-- > 0;)
		if (h->fault_events[i].fault == (int)f && h->fault_events[i].event == FAULT_CLEARED)
			return &h->fault_events[i];
	return NULL;
}

ORDER_BY(cmp_role, struct history_role, resource, node, send_ns, recv_ns, claim, epoch);
ORDER_BY(cmp_answer, struct history_probe_result, probe, node, t_ns);
ORDER_BY(cmp_bins, struct history_bins, server, port, proto, start_ns, client);
ORDER_BY(cmp_listen, struct history_listen, node, port, t_ns);
ORDER_BY(cmp_traffic, struct history_traffic, node, t_ns, bin_ns);
/*
 * Events of a fault at the same time are in their logical order: armed, hit, cleared, armed again.
 */
ORDER_BY(cmp_fault_event, struct history_fault_event, t_ns, fault, occurrence, event);
ORDER_BY(cmp_gap, struct history_gap, from_ns, to_ns, resource, node);
ORDER_BY(cmp_phase, struct history_phase, t_ns);
ORDER_BY(cmp_node_event, struct history_node_event, t_ns);
ORDER_BY(cmp_note, struct history_note, t_ns);

static void order(void *v, size_t n, size_t size, int (*cmp)(const void *, const void *))
{
	/* It is nearly always sorted already. Then equal elements keep their order. */
	for (size_t i = 1; i < n; i++)
		if (cmp((char *)v + (i - 1) * size, (char *)v + i * size) > 0) {
			qsort(v, n, size, cmp);
			return;
		}
}

static void order_all(struct history *h)
{
	order(h->roles, h->n_roles, sizeof(*h->roles), cmp_role);
	order(h->probe_results, h->n_probe_results, sizeof(*h->probe_results), cmp_answer);
	order(h->bins, h->n_bins, sizeof(*h->bins), cmp_bins);
	order(h->listens, h->n_listens, sizeof(*h->listens), cmp_listen);
	order(h->traffic, h->n_traffic, sizeof(*h->traffic), cmp_traffic);
	order(h->fault_events, h->n_fault_events, sizeof(*h->fault_events), cmp_fault_event);
	order(h->gaps, h->n_gaps, sizeof(*h->gaps), cmp_gap);
	order(h->phases, h->n_phases, sizeof(*h->phases), cmp_phase);
	order(h->node_events, h->n_node_events, sizeof(*h->node_events), cmp_node_event);
	order(h->notes, h->n_notes, sizeof(*h->notes), cmp_note);
}

/* The times in which each fault was active, from its "armed" and "cleared" events. */
static void happened(struct history *h)
{
	for (size_t i = 0; i < h->n_fault_events; i++) {
		const struct history_fault_event *e = &h->fault_events[i];
		struct history_fault *f = &h->faults[e->fault];

		if (e->event == FAULT_CLEARED && f->uncleared) {
			f->actual.v[f->actual.n - 1].end_ns = e->t_ns;
			f->uncleared = false;
		} else if (e->event == FAULT_ARMED && !f->uncleared) {
			*ARRAY_ADD(f->actual.v, f->actual.n) = (struct window){
				e->t_ns, e->t_ns > h->last_ns ? e->t_ns : h->last_ns};
			f->uncleared = true;
		}
	}
}

/* Read an event. If @o is NULL, its members come from line__flat(). */
static int read_event(struct line_reader *rd, const json_t *o)
{
	rd->type = NULL;
	if (o && !json_is_object(o))
		line__bad(rd, "expected a JSON object");
	rd->type = line__get(rd, o, "type").s;
	if (!rd->type)
		line__bad(rd, "expected an event: `type` is missing");
	rd->t_ns = line__time(rd, o, "t_ns", REQUIRED);
	if (rd->type && !strcmp(rd->type, "run") != !rd->has_run)
		line__bad(rd,
			  rd->has_run ? "there can be only one" : "expected the run event first");
	if (rd->h->end.present)
		line__bad(rd, "it comes after the end event");
	if (rd->err->code)
		return rd->err->code;
	if (rd->has_run)
		line__event(rd, o);
	else
		line__run(rd, o);
	rd->has_run = true;
	rd->h->n_events++;
	if (rd->t_ns > rd->h->last_ns)
		rd->h->last_ns = rd->t_ns;
	return rd->err->code;
}

static void cut_short(struct line_reader *rd, const char *text)
{
	*ARRAY_ADD(rd->h->notes, rd->h->n_notes) =
		(struct history_note){rd->h->last_ns, "warning", text};
}

/* The last event that begins in @line, but not at its start. NULL: there is none. */
static char *last_event(char *line, size_t len)
{
	static const char begin[] = "{\"t_ns\":";
	char *end = line + len, *at = line, *last = NULL;

	while ((at = memmem(at + 1, (size_t)(end - at - 1), begin, strlen(begin))))
		last = at;
	return last;
}

static int read_line(struct line_reader *rd, char *line, size_t len)
{
	json_auto_t *o = NULL;
	json_error_t je;
	char *next;
	int r;

	if (line__flat(rd, line, len))
		return read_event(rd, NULL);
	o = json_loadb(line, len, JSON_REJECT_DUPLICATES, &je);
	rd->type = NULL;
	if (!o && (!len || line[len - 1] != '\n')) {
		cut_short(rd, "the last line of the record was cut short and is left out");
		return 0;
	}
	/* A process was killed while it wrote, and another one continued in the same line. */
	if (!o && (next = last_event(line, len))) {
		cut_short(rd, "a line of the record was cut short and is left out");
		return read_line(rd, next, len - (size_t)(next - line));
	}
	if (!o)
		line__bad(rd, "column %d: not JSON: %.200s", je.column, je.text);
	r = o ? read_event(rd, o) : rd->err->code;
	rd->type = NULL; /* it pointed into @o */
	return r;
}

/* ---- reading, also while the record is written ---- */

struct history_reader {
	struct line_reader rd;
	struct error err;
	struct history *h;
	FILE *f;
	off_t at; /* everything before this position of @f was read */
	char *name, *dir;
};

void history_reader__free(struct history_reader *r)
{
	if (!r)
		return;
	json_decref(r->rd.nodes.index);
	json_decref(r->rd.faults.index);
	json_decref(r->rd.resources.index);
	json_decref(r->rd.probes.index);
	json_decref(r->rd.workloads.index);
	json_decref(r->rd.keys.index);
	json_decref(r->rd.hosts.index);
	history__free(r->h);
	if (r->f)
		fclose(r->f);
	free(r->name);
	free(r->dir);
	free(r);
}

static struct history_reader *new_reader(const char *name)
{
	struct history_reader *r = xcalloc(1, sizeof(*r));

	r->h = xcalloc(1, sizeof(*r->h));
	r->name = xstrdup(name);
	r->rd = (struct line_reader){
		.name = r->name,
		.h = r->h,
		.err = &r->err,
		.nodes.what = "node",
		.faults.what = "fault",
		.resources.what = "resource",
		.probes.what = "probe",
		.workloads.what = "workload",
		.hosts.what = "host",
	};
	r->h->strings = json_object();
	r->h->last_ns = -HISTORY_T_MAX;
	r->h->end = (struct history_end){
		.status = "crashed",
		.events = HISTORY_NONE,
		.lost_events = HISTORY_NONE,
		.probe_gaps = HISTORY_NONE,
		.late_bins = HISTORY_NONE,
		.unnamed_flows = HISTORY_NONE,
		.held_up_ns = HISTORY_NONE,
	};
	return r;
}

/* Read up to @max lines. @last: the record is complete, so a line without an end counts too. */
static int read_lines(struct history_reader *x, size_t max, bool last)
{
	struct line_reader *rd = &x->rd;
	_cleanup_free_ char *line = NULL;
	size_t size = 0;
	int r = rd->err->code;

	for (; max && !r; max--) {
		ssize_t n;

		errno = 0;
		n = getline(&line, &size, x->f);
		if (n <= 0 && !feof(x->f)) {
			r = errno ? -errno : -EIO;
			return err__set(rd->err, r, "%s: %s", rd->name, strerror(-r));
		}
		/* fflush(): the recorder may remove an incomplete line, so it must be read again */
		if (n > 0 && !last && line[n - 1] != '\n' &&
		    (fseeko(x->f, -n, SEEK_CUR) < 0 || fflush(x->f)))
			return err__set(rd->err, -errno, "%s: %s", rd->name, strerror(errno));
		if (n <= 0 || (!last && line[n - 1] != '\n')) {
			clearerr(x->f); /* more may come */
			return 0;
		}
		rd->line++;
		x->at += n;
		r = read_line(rd, line, (size_t)n);
	}
	return r;
}

void history_reader__more(struct history_reader *r, size_t lines)
{
	read_lines(r, lines, false);
}

int history_reader__forked(struct history_reader *r, struct error *err)
{
	/* the old file shares its position with the parent process */
	r->f = fopen(r->name, "re");
	if (!r->f || fseeko(r->f, r->at, SEEK_SET) < 0)
		return err__set(err, -errno, "%s: %s", r->name, strerror(errno));
	history_ops__unshare(&r->h->ops);
	return 0;
}

int history_reader__finish(struct history_reader *x, struct history **ret, struct error *err)
{
	struct history *h = x->h;
	int r = read_lines(x, SIZE_MAX, true);

	if (r)
		return err__set(err, r, "%s", x->err.msg);
	if (!x->rd.has_run)
		return err__set(err, -EINVAL, "%s: no event was recorded", x->name);
	intents__merge(h);
	places__finish(h);
	order_all(h);
	happened(h);
	h->ops.dir = NULL; /* the reader frees this string; no operation is added any more */
	*ret = TAKE_PTR(x->h);
	return 0;
}

int history__read(FILE *f, const char *name, struct history **ret, struct error *err)
{
	_cleanup_(cleanup_history_reader) struct history_reader *x = new_reader(name);
	int r;

	x->f = f;
	r = history_reader__finish(x, ret, err);
	x->f = NULL; /* the caller closes it */
	return r;
}

/* There is no record in @dir: say what @dir is instead. */
static int no_record(const char *dir, struct error *err)
{
	_cleanup_free_ char *summary = NULL;
	struct stat st;

	if (stat(dir, &st) < 0)
		return err__set(err, -ENOENT, "%s: %s; expected the directory of a run", dir,
				strerror(errno));
	if (!S_ISDIR(st.st_mode))
		return err__set(
			err, -ENOTDIR,
			"%s: a file; expected the directory of a run, which holds events.jsonl",
			dir);
	summary = xasprintf("%s/summary.json", dir);
	return err__set(err, -ENOENT,
			"%s/events.jsonl: no such file; expected the directory of a run%s", dir,
			stat(summary, &st) == 0 ? ": summary.json alone cannot be analysed again"
						: "");
}

int history_reader__open(const char *dir, struct history_reader **ret, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/events.jsonl", dir);
	_cleanup_(cleanup_history_reader) struct history_reader *x = new_reader(path);

	x->f = fopen(path, "re");
	if (!x->f && (errno == ENOENT || errno == ENOTDIR))
		return no_record(dir, err);
	if (!x->f)
		return err__set(err, -errno, "%s: %s", path, strerror(errno));
	x->dir = xstrdup(dir);
	x->h->ops.dir = x->dir;
	*ret = TAKE_PTR(x);
	return 0;
}

int history__load(const char *dir, struct history **ret, struct error *err)
{
	_cleanup_(cleanup_history_reader) struct history_reader *x = NULL;
	int r = history_reader__open(dir, &x, err);

	return r ? r : history_reader__finish(x, ret, err);
}
