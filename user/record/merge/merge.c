// SPDX-License-Identifier: GPL-2.0-only
/*
 * merge.c: makes two passes over all files. The first collects what must be known before the first
 * line is written: names, where and how each file ends, and how many nodes armed each occurrence of
 * a fault. The second merges the lines.
 */
#include "record/merge/merge.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/algo/heap.h"
#include "lib/json.h"
#include "lib/text.h"
#include "lib/str/utf8.h"

#include <jansson.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#define TYPE_MAX 40 /* bytes of an event's type */

/* One input file: its current line, and the results of the first pass. */
struct merge_segment {
	const char *file;
	FILE *f;
	/* the current line, without its newline */
	char *line;
	size_t size, len, line_no;
	int64_t t_ns;
	char type[TYPE_MAX + 1];
	size_t body; /* offset of the comma or brace after "type" */
	int64_t key; /* sort key: the greatest t_ns of its lines so far */

	json_t *run; /* the run event; NULL: there is none, and the file is skipped */
	char *node;
	char *host; /* ,"host":"NODE" */
	size_t node_index;
	size_t seq; /* number of the segment within its node */
	bool last_segment;
	int64_t clock_offset_ns, clock_epsilon_ns; /* or RECORD_CLOCK_UNKNOWN */
	int64_t from_ns, last_ns;		   /* of its events after the run event */
	uint64_t events;
	bool truncated;	 /* its last line is truncated */
	json_t *end;	 /* the end event, or NULL */
	uint64_t phases; /* number of its current phase; see emit_phase() */
	/* for each fault */
	int64_t *open;	  /* the occurrence that is armed here; -1: none */
	json_t **cleared; /* the latest cleared event, or NULL */
};

/* One occurrence of a fault, over all segments. */
struct merged_occurrence {
	int64_t armed_ns, hit_ns, cleared_ns;
	uint32_t pending; /* segments that have not cleared it yet */
	bool armed_written, hit_written;
};

struct merged_fault {
	const char *name;
	struct merged_occurrence *v;
	size_t n;
};

struct merge {
	struct merge_segment *segments; /* sorted by node, then by time */
	size_t n;
	size_t n_nodes;
	const json_t *missing; /* {node, why} of each; may be NULL */
	json_t *index;	       /* {name: index in faults} */
	struct merged_fault *faults;
	size_t n_faults;
	json_t **node_instances; /* for each node, an object with its instances as keys */
	json_t *all_instances;	 /* the instances of all nodes */
	uint64_t phases;	 /* number of phases written so far */
	char phase[TYPE_MAX];
	FILE *out;
	struct error *err;
};

/* ---- reading lines and writing events ---- */

#define T_MAX 1000000000000000000LL /* as record/reader/history.h: 31 years */

static __attribute__((format(printf, 3, 4))) int
input_error(const struct merge *m, const struct merge_segment *seg, const char *fmt, ...)
{
	char message[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(message, sizeof(message), fmt, ap);
	va_end(ap);
	return err__set(m->err, -EINVAL, "%s:%zu: %s", seg->file, seg->line_no, message);
}

static bool skip(const char **s, const char *end, const char *name)
{
	size_t n = strlen(name);

	if ((size_t)(end - *s) < n || memcmp(*s, name, n) != 0)
		return false;
	*s += n;
	return true;
}

/*
 * Parse t_ns and type into @seg. Returns false if the line is not in the recorder's exact format.
 */
static bool parse_head(struct merge_segment *seg)
{
	const char *s = seg->line, *end = s + seg->len, *name;
	bool minus;
	int64_t t = 0;
	size_t n;

	if (seg->len < 2 || end[-1] != '}' || !skip(&s, end, "{\"t_ns\":"))
		return false;
	minus = skip(&s, end, "-");
	if (s == end || *s < '0' || *s > '9')
		return false;
	for (; s < end && *s >= '0' && *s <= '9'; s++) {
		if (t > (T_MAX - (*s - '0')) / 10)
			return false;
		t = 10 * t + (*s - '0');
	}
	if (!skip(&s, end, ",\"type\":\""))
		return false;
	for (name = s; s < end && ((*s >= 'a' && *s <= 'z') || *s == '_');)
		s++;
	n = (size_t)(s - name);
	if (!n || n > TYPE_MAX || !skip(&s, end, "\"") || (*s != ',' && s != end - 1))
		return false;
	memcpy(seg->type, name, n);
	seg->type[n] = '\0';
	seg->t_ns = minus ? -t : t;
	seg->body = (size_t)(s - seg->line);
	return true;
}

static int normalize_line(struct merge *m, struct merge_segment *seg, json_t *o)
{
	const json_t *t = json_object_get(o, "t_ns"), *type = json_object_get(o, "type");
	_cleanup_free_ char *text = NULL, *line = NULL;
	const char *name;

	if (!json_is_object(o) || !json_is_integer(t) || !json_is_string(type))
		return input_error(m, seg, "expected an event with `t_ns` and `type`");
	name = json_string_value(type);
	if (strspn(name, "abcdefghijklmnopqrstuvwxyz_") != strlen(name) || strlen(name) > TYPE_MAX)
		return input_error(m, seg, "no such event: `%.40s`", name);
	line = xasprintf("{\"t_ns\":%lld,\"type\":\"%s\"", (long long)json_integer_value(t), name);
	json_object_del(o, "t_ns");
	json_object_del(o, "type");
	text = json_dumps(o, JSON_COMPACT);
	free(seg->line);
	seg->line = xasprintf("%s%s%s", line, json_object_size(o) ? "," : "", text + 1);
	seg->len = strlen(seg->line);
	seg->size = seg->len + 1;
	return parse_head(seg) ? 0 : input_error(m, seg, "`t_ns`: out of range");
}

/*
 * The slow path, for lines in another format. Returns 1, 0 if it is truncated, or a negative errno.
 */
static int parse_slow(struct merge *m, struct merge_segment *seg, bool terminated)
{
	json_error_t je;
	json_auto_t *o = json_loadb(seg->line, seg->len, JSON_REJECT_DUPLICATES, &je);
	int r;

	if (!o && !terminated) {
		seg->truncated = true;
		return 0;
	}
	if (!o)
		return input_error(m, seg, "column %d: not JSON: %.100s", je.column, je.text);
	r = parse_head(seg) ? 0 : normalize_line(m, seg, o);
	if (r)
		return r;
	return 1;
}

/* Read the next line. Returns 1, 0 at the end or for a truncated last line, or a negative errno. */
static int segment__next(struct merge *m, struct merge_segment *seg)
{
	ssize_t n;
	bool terminated;
	int r = 1;

	errno = 0;
	n = getline(&seg->line, &seg->size, seg->f);
	if (n <= 0) {
		if (!feof(seg->f))
			return err__set(m->err, errno ? -errno : -EIO, "%s: %s", seg->file,
					strerror(errno ?: EIO));
		return 0;
	}
	seg->line_no++;
	terminated = seg->line[n - 1] == '\n';
	seg->len = (size_t)n - terminated;
	if (!terminated || !parse_head(seg))
		r = parse_slow(m, seg, terminated);
	if (r > 0 && seg->t_ns > seg->key)
		seg->key = seg->t_ns;
	return r;
}

static int segment__rewind(struct merge *m, struct merge_segment *seg)
{
	rewind(seg->f);
	seg->line_no = 0;
	seg->key = INT64_MIN;
	return segment__next(m, seg);
}

/* Parse the current line in full. Returns NULL with m->err set. */
static json_t *segment__json(struct merge *m, struct merge_segment *seg)
{
	json_error_t je;
	json_t *o = json_loadb(seg->line, seg->len, JSON_REJECT_DUPLICATES, &je);

	if (!o)
		input_error(m, seg, "column %d: not JSON: %.100s", je.column, je.text);
	return o;
}

static void segment__reset(struct merge_segment *seg, size_t n_faults)
{
	if (seg->f)
		fclose(seg->f);
	for (size_t i = 0; seg->cleared && i < n_faults; i++)
		json_decref(seg->cleared[i]);
	free(seg->cleared);
	free(seg->open);
	json_decref(seg->run);
	json_decref(seg->end);
	free(seg->line);
	free(seg->node);
	free(seg->host);
}

static int check_write(const struct merge *m, bool ok)
{
	int e = errno ?: EIO;

	return ok ? 0 : err__set(m->err, -e, "cannot write the merged record: %s", strerror(e));
}

/* Write the current line with its host, otherwise unchanged. */
static int copy_line(struct merge *m, const struct merge_segment *seg)
{
	return check_write(m, fwrite(seg->line, 1, seg->body, m->out) == seg->body &&
				      fputs(seg->host, m->out) >= 0 &&
				      fwrite(seg->line + seg->body, 1, seg->len - seg->body,
					     m->out) == seg->len - seg->body &&
				      fputc('\n', m->out) != EOF);
}

/* Steals the reference to @fields. */
static int emit_event(struct merge *m, const char *type, int64_t t_ns, json_t *fields)
{
	_cleanup_free_ char *text = json_dumps(fields, JSON_COMPACT);
	bool any = json_object_size(fields) > 0;

	json_decref(fields);
	return check_write(m, fprintf(m->out, "{\"t_ns\":%lld,\"type\":\"%s\"%s%s\n",
				      (long long)t_ns, type, any ? "," : "", text + 1) > 0);
}

static __attribute__((format(printf, 3, 4))) int emit_warning(struct merge *m, int64_t t_ns,
							      const char *fmt, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	utf8__trim(text); /* JSON needs valid UTF-8 */
	return emit_event(m, "note", t_ns,
			  json_pack("{s:s,s:s}", "level", "warning", "text", text));
}

/*
 * ---- traffic counters ----
 *
 * A packet between instances on two nodes is counted by both, so only those counters of a node are
 * used that concern its own instances. A dropped packet is counted only by the node that drops it.
 */

static void add_instance(struct merge *m, const struct merge_segment *seg, const json_t *instance)
{
	if (!json_is_string(instance))
		return;
	json_object_set_new(m->node_instances[seg->node_index], json_string_value(instance),
			    json_true());
	json_object_set_new(m->all_instances, json_string_value(instance), json_true());
}

/* True if the instance at the @end ("client" or "server") of @o is not on the node of @seg. */
static bool is_remote(const struct merge *m, const struct merge_segment *seg, const json_t *o,
		      const char *end)
{
	const char *instance = json__text(o, end, NULL);

	return instance && !json_object_get(m->node_instances[seg->node_index], instance) &&
	       json_object_get(m->all_instances, instance);
}

static int emit_bins(struct merge *m, struct merge_segment *seg)
{
	static const char *const client_counters[] = {
		"packets",	"bytes",       "syn",	     "syn_again",    "rst",
		"fin",		"retransmits", "connect_us", "connect_n",    "first_byte_us",
		"first_byte_n", "rtt_us",      "rtt_n",	     "data_packets", NULL,
	};
	static const char *const server_counters[] = {
		"back_data_packets", "back_packets",	 "back_bytes", "synack", "back_rst",
		"back_fin",	     "back_retransmits", "opened",     "closed", NULL,
	};
	json_auto_t *o = NULL;
	bool client, server;

	if (m->n_nodes < 2 || !json_object_size(m->all_instances))
		return copy_line(m, seg);
	o = segment__json(m, seg);
	if (!o)
		return m->err->code;
	client = is_remote(m, seg, o, "client");
	server = is_remote(m, seg, o, "server");
	if (!client && !server)
		return copy_line(m, seg);
	for (size_t i = 0; client && client_counters[i]; i++)
		json_object_del(o, client_counters[i]);
	for (size_t i = 0; server && server_counters[i]; i++)
		json_object_del(o, server_counters[i]);
	json_object_del(o, "t_ns");
	json_object_del(o, "type");
	json_object_set_new(o, "host", json_string(seg->node));
	return emit_event(m, "bins", seg->t_ns, json_incref(o));
}

/*
 * ---- fault events ----
 *
 * Every node records them; the merged record has each only once. The hits of a node count from the
 * start of its segment, so the merged hits are the sum of the latest counts in each segment.
 */

#define OCCURRENCE_MAX 1000000 /* as for windows in record/reader/reader.c */

static int64_t saturating_add(int64_t a, int64_t b)
{
	int64_t r;

	return __builtin_add_overflow(a, b, &r) ? INT64_MAX : r;
}

static struct merged_occurrence *find_occurrence(struct merge *m, struct merge_segment *seg,
						 const json_t *o, size_t *ret_fault, size_t *ret_i)
{
	const json_t *index = json_object_get(m->index, json__text(o, "fault", ""));
	const json_t *number = json_object_get(o, "occurrence");
	json_int_t i = json_integer_value(number);
	struct merged_fault *f;

	if (!index || !json_is_integer(number) || i < 0 || i >= OCCURRENCE_MAX) {
		input_error(m, seg,
			    "event `fault`: expected a fault of the run event and its occurrence");
		return NULL;
	}
	*ret_fault = (size_t)json_integer_value(index);
	*ret_i = (size_t)i;
	f = &m->faults[*ret_fault];
	if (*ret_i >= f->n) {
		f->v = xreallocarray(f->v, 2 * *ret_i + 1, sizeof(*f->v));
		for (; f->n < 2 * *ret_i + 1; f->n++)
			f->v[f->n] = (struct merged_occurrence){.armed_ns = INT64_MAX,
								.hit_ns = INT64_MAX,
								.cleared_ns = INT64_MIN};
	}
	return &f->v[*ret_i];
}

enum fault_transition { ARMED, FIRST_HIT, CLEARED, INVALID };

static enum fault_transition transition_of(const json_t *o)
{
	static const char *const events[] = {"armed", "first_hit", "cleared"};
	enum fault_transition transition = ARMED;

	while (transition < INVALID && strcmp(json__text(o, "event", ""), events[transition]) != 0)
		transition++;
	return transition;
}

static int scan_fault(struct merge *m, struct merge_segment *seg)
{
	json_auto_t *o = segment__json(m, seg);
	struct merged_occurrence *x;
	size_t fault = 0, i = 0;

	x = o ? find_occurrence(m, seg, o, &fault, &i) : NULL;
	if (!x)
		return m->err->code;
	switch (transition_of(o)) {
	case ARMED:
		x->armed_ns = seg->t_ns < x->armed_ns ? seg->t_ns : x->armed_ns;
		if (seg->open[fault] != (int64_t)i)
			x->pending++;
		seg->open[fault] = (int64_t)i;
		return 0;
	case FIRST_HIT:
		x->hit_ns = seg->t_ns < x->hit_ns ? seg->t_ns : x->hit_ns;
		return 0;
	case CLEARED:
		if (seg->open[fault] != (int64_t)i)
			x->pending++;
		x->cleared_ns = seg->t_ns > x->cleared_ns ? seg->t_ns : x->cleared_ns;
		seg->open[fault] = -1;
		return 0;
	case INVALID:
		break;
	}
	return input_error(m, seg, "event `fault`: expected armed, first_hit or cleared");
}

static void scan_open_faults(struct merge *m, struct merge_segment *seg)
{
	for (size_t i = 0; i < m->n_faults; i++) {
		struct merged_occurrence *x =
			seg->open[i] < 0 ? NULL : &m->faults[i].v[seg->open[i]];

		/* The BPF links ended with the process, so not before its last event. */
		if (x && seg->last_ns > x->cleared_ns)
			x->cleared_ns = seg->last_ns;
		seg->open[i] = -1;
	}
}

/* ---- sums of hits ---- */

static void add_counter(json_t *sums, const char *key, const json_t *v)
{
	const json_t *old = json_object_get(sums, key);

	if (json_is_integer(v))
		json_object_set_new(sums, key,
				    json_integer(saturating_add(json_integer_value(old),
								json_integer_value(v))));
	else if (!old)
		json_object_set_new(sums, key, json_null());
}

static void add_time(json_t *edge, const char *key, const json_t *v, bool latest)
{
	const json_t *old = json_object_get(edge, key);

	if (!json_is_integer(v))
		return;
	if (!json_is_integer(old) || latest == (json_integer_value(v) > json_integer_value(old)))
		json_object_set(edge, key, (json_t *)v);
}

static void add_edge(json_t *edges, json_t *index, const json_t *e)
{
	const char *from = json__text(e, "from", NULL);
	const char *to = json__text(e, "to", NULL), *key;
	_cleanup_free_ char *name = NULL;
	json_t *old, *v;

	/* The length in the name distinguishes "a", "b c" from "a b", "c". */
	if (!from || !to)
		return;
	name = xasprintf("%zu %s %s", strlen(from), from, to);
	old = json_object_get(index, name);
	if (!old) {
		old = json_pack("{s:s,s:s,s:n,s:n}", "from", from, "to", to, "first_hit_ns",
				"last_hit_ns");
		json_object_set(index, name, old);
		json_array_append_new(edges, old);
	}
	json_object_foreach((json_t *)e, key, v)
		if (!strcmp(key, "first_hit_ns") || !strcmp(key, "last_hit_ns"))
			add_time(old, key, v, *key == 'l');
		else if (strcmp(key, "from") != 0 && strcmp(key, "to") != 0)
			add_counter(old, key, v);
}

static void add_cleared(json_t *hits, json_t *edges, json_t *index, const json_t *cleared)
{
	const char *key;
	json_t *v;
	size_t i;

	json_object_foreach(json_object_get(cleared, "hits"), key, v)
		add_counter(hits, key, v);
	json_array_foreach(json_object_get(cleared, "edges"), i, v)
		add_edge(edges, index, v);
}

/* ---- fault events, second pass ---- */

static json_t *fault_event_json(const struct merge *m, size_t fault, size_t i, const char *name)
{
	return json_pack("{s:s,s:I,s:s}", "fault", m->faults[fault].name, "occurrence",
			 (json_int_t)i, "event", name);
}

/* True if a later segment of the same node includes these counts. */
static bool is_in_next(const struct merge *m, size_t k, size_t fault)
{
	while (++k < m->n && m->segments[k].seq &&
	       json_is_true(json_object_get(m->segments[k].run, "took_over")))
		if (m->segments[k].cleared && m->segments[k].cleared[fault])
			return true;
	return false;
}

static int emit_cleared(struct merge *m, size_t fault, size_t i)
{
	json_auto_t *index = json_object();
	json_t *o = fault_event_json(m, fault, i, "cleared"), *hits = json_object(),
	       *edges = json_array();

	for (size_t k = 0; k < m->n; k++)
		if (m->segments[k].cleared && m->segments[k].cleared[fault] &&
		    !is_in_next(m, k, fault))
			add_cleared(hits, edges, index, m->segments[k].cleared[fault]);
	json_object_set_new(o, "hits", hits);
	json_object_set_new(o, "edges", edges);
	return emit_event(m, "fault", m->faults[fault].v[i].cleared_ns, o);
}

static int clear_on_segment(struct merge *m, size_t fault, size_t i)
{
	struct merged_occurrence *x = &m->faults[fault].v[i];

	if (x->pending)
		x->pending--;
	return x->pending ? 0 : emit_cleared(m, fault, i);
}

static int emit_fault(struct merge *m, struct merge_segment *seg)
{
	json_auto_t *o = segment__json(m, seg);
	struct merged_occurrence *x;
	size_t fault = 0, i = 0;

	x = o ? find_occurrence(m, seg, o, &fault, &i) : NULL;
	if (!x)
		return m->err->code;
	switch (transition_of(o)) {
	case ARMED:
		seg->open[fault] = (int64_t)i;
		if (x->armed_written)
			return 0;
		x->armed_written = true;
		return emit_event(m, "fault", x->armed_ns, fault_event_json(m, fault, i, "armed"));
	case FIRST_HIT:
		if (x->hit_written)
			return 0;
		x->hit_written = true;
		return emit_event(m, "fault", x->hit_ns,
				  fault_event_json(m, fault, i, "first_hit"));
	case CLEARED:
		seg->open[fault] = -1;
		json_decref(seg->cleared[fault]);
		seg->cleared[fault] = TAKE_PTR(o);
		return clear_on_segment(m, fault, i);
	case INVALID:
		break;
	}
	return 0;
}

static int clear_open_faults(struct merge *m, struct merge_segment *seg)
{
	for (size_t i = 0; i < m->n_faults; i++) {
		int r = seg->open[i] >= 0 ? clear_on_segment(m, i, (size_t)seg->open[i]) : 0;

		if (r)
			return r;
		seg->open[i] = -1;
	}
	return 0;
}

/* ---- phases ---- */

/*
 * All nodes go through the same phases, some a little later than others, and the first node to
 * reach a phase writes it. To detect that, the phases of each node are numbered. A node that joins
 * late starts with the number of the current phase.
 */
static int emit_phase(struct merge *m, struct merge_segment *seg)
{
	json_auto_t *o = segment__json(m, seg);
	const char *phase = o ? json__text(o, "phase", NULL) : NULL;

	if (!o)
		return m->err->code;
	if (!phase || strlen(phase) >= sizeof(m->phase))
		return input_error(m, seg, "event `phase`: expected its name");
	if (!strcmp(phase, "end"))
		return 0; /* emit_end_event() writes this phase */
	if (seg->phases)
		seg->phases++;
	else
		seg->phases = m->phases + !!strcmp(phase, m->phase);
	if (seg->phases <= m->phases || !strcmp(phase, m->phase))
		return 0;
	m->phases = seg->phases;
	snprintf(m->phase, sizeof(m->phase), "%s", phase);
	return emit_event(m, "phase", seg->t_ns, json_pack("{s:s}", "phase", phase));
}

/* ---- combining a field of all run events ---- */

/*
 * Selects the element of the array @list whose @key is @name. NULL stands for the run event itself.
 */
struct element_ref {
	const char *list, *key, *name;
};

static const json_t *find_element(const json_t *array, const char *key, const char *name)
{
	const json_t *x;
	size_t i;

	json_array_foreach(array, i, x)
		if (!strcmp(json__text(x, key, ""), name))
			return x;
	return NULL;
}

static json_t *field_of(const struct merge_segment *seg, const struct element_ref *t,
			const char *field)
{
	const json_t *o = seg->run;

	if (t)
		o = find_element(json_object_get(o, t->list), t->key, t->name);
	return json_object_get(o, field);
}

/* Add @name to @seen. Returns false if it is already there, or NULL. */
static bool is_new(json_t *seen, const char *name)
{
	return name && !json_object_get(seen, name) &&
	       !json_object_set_new(seen, name, json_true());
}

/* Return the union of the arrays in all segments. */
static json_t *union_of(const struct merge *m, const struct element_ref *t, const char *field)
{
	json_auto_t *seen = json_object();
	json_t *all = json_array(), *x;
	size_t k;

	for (size_t i = 0; i < m->n; i++)
		json_array_foreach(field_of(&m->segments[i], t, field), k, x) {
			_cleanup_free_ char *text = json_dumps(x, JSON_COMPACT | JSON_ENCODE_ANY);

			if (is_new(seen, text))
				json_array_append(all, x);
		}
	return all;
}

/*
 * Join the distinct strings of all segments, as "6.1.0 x86_64, 5.10.0 x86_64"; null if there are
 * none.
 */
static json_t *joined_strings(const struct merge *m, const struct element_ref *t, const char *field)
{
	_cleanup_(cleanup_text) struct text all = {0};
	json_auto_t *seen = json_object();

	for (size_t i = 0; i < m->n; i++) {
		const char *s = json_string_value(field_of(&m->segments[i], t, field));

		if (is_new(seen, s))
			text__add(&all, "%s%s", all.n ? ", " : "", s);
	}
	return all.n ? json_string(all.v) : json_null();
}

/* Return the longest array, because a node that joined late may have omitted the past. */
static json_t *longest_array(const struct merge *m, const struct element_ref *t, const char *field)
{
	json_t *best = NULL;

	for (size_t i = 0; i < m->n; i++) {
		json_t *v = field_of(&m->segments[i], t, field);

		if (!best || json_array_size(v) > json_array_size(best))
			best = v;
	}
	return best ? json_incref(best) : json_array();
}

/*
 * Return the elements of @list in all segments. For each name, the first segment that has it wins.
 */
static json_t *unique_elements(const struct merge *m, const char *list, const char *key)
{
	json_auto_t *seen = json_object();
	json_t *all = json_array(), *x;
	size_t k;

	for (size_t i = 0; i < m->n; i++)
		json_array_foreach(json_object_get(m->segments[i].run, list), k, x)
			if (is_new(seen, json__text(x, key, NULL)))
				json_array_append_new(all, json_deep_copy(x));
	return all;
}

static struct element_ref element_ref_of(const char *list, const char *key, const json_t *x)
{
	return (struct element_ref){list, key, json__text(x, key, NULL)};
}

/* ---- the run event ---- */

static json_t *merged_faults(struct merge *m)
{
	json_t *all = unique_elements(m, "faults", "name"), *x;
	size_t i;

	json_array_foreach(all, i, x) {
		struct element_ref t = element_ref_of("faults", "name", x);

		json_object_set_new(x, "windows", longest_array(m, &t, "windows"));
		json_object_set_new(x, "edges", union_of(m, &t, "edges"));
		json_object_set_new(x, "sides", longest_array(m, &t, "sides"));
		json_object_set_new(x, "mechanism", joined_strings(m, &t, "mechanism"));
	}
	return all;
}

static json_t *merged_with_nodes(const struct merge *m, const char *list, const char *key)
{
	json_t *all = unique_elements(m, list, key), *x;
	size_t i;

	json_array_foreach(all, i, x) {
		struct element_ref t = element_ref_of(list, key, x);

		json_object_set_new(x, "nodes", union_of(m, &t, "nodes"));
	}
	return all;
}

static json_t *time_or_null(int64_t ns)
{
	return ns == RECORD_CLOCK_UNKNOWN ? json_null() : json_integer(ns);
}

/* List each instance once. It is `here` if any node has it; its events name that node. */
static json_t *merged_instances(const struct merge *m)
{
	json_t *all = unique_elements(m, "places", "place"), *x;
	size_t i;

	json_array_foreach(all, i, x) {
		const char *name = json__text(x, "place", NULL);

		json_object_set_new(x, "here",
				    json_boolean(json_object_get(m->all_instances, name)));
	}
	return all;
}

static json_t *segment_json(const struct merge_segment *seg)
{
	return json_pack("{s:I,s:I,s:O?,s:O*}", "from_ns", (json_int_t)seg->from_ns, "to_ns",
			 (json_int_t)seg->last_ns, "status", json_object_get(seg->end, "status"),
			 "took_over", json_object_get(seg->run, "took_over"));
}

static json_t *cluster_json(const struct merge *m)
{
	json_t *nodes = json_array(), *segments = NULL;

	for (size_t i = 0; i < m->n; i++) {
		const struct merge_segment *seg = &m->segments[i];
		const json_t *run = seg->run;

		if (!seg->seq) {
			segments = json_array();
			json_array_append_new(
				nodes,
				json_pack("{s:s,s:O?,s:O?,s:O?,s:o,s:o,s:o}", "node", seg->node,
					  "kernel", json_object_get(run, "kernel"), "mechanism",
					  json_object_get(run, "mechanism"), "run_id",
					  json_object_get(run, "run_id"), "clock_offset_ns",
					  time_or_null(seg->clock_offset_ns), "clock_epsilon_ns",
					  time_or_null(seg->clock_epsilon_ns), "segments",
					  segments));
		}
		json_array_append_new(segments, segment_json(seg));
	}
	return json_pack("{s:o,s:o}", "nodes", nodes, "missing",
			 m->missing ? json_deep_copy(m->missing) : json_array());
}

static json_t *common_value(const struct merge *m, const char *key)
{
	json_t *v = json_object_get(m->segments[0].run, key);

	for (size_t i = 1; i < m->n; i++)
		if (!json_equal(v, json_object_get(m->segments[i].run, key)))
			return json_null();
	return v ? json_incref(v) : json_null();
}

static int emit_run_event(struct merge *m)
{
	json_t *o = json_deep_copy(m->segments[0].run);
	/* fields that apply to one node only */
	static const char *const per_node[] = {
		"t_ns", "type", "node", "joined_ns", "clock_offset_ns", "clock_epsilon_ns"};
	static const char *const strings[] = {"kernel", "tool", "mechanism"};
	static const char *const lists[] = {"nodes", "expect", "allow", "exempt"};

	for (size_t i = 0; i < ARRAY_SIZE(per_node); i++)
		json_object_del(o, per_node[i]);
	for (size_t i = 0; i < ARRAY_SIZE(strings); i++)
		json_object_set_new(o, strings[i], joined_strings(m, NULL, strings[i]));
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		json_object_set_new(o, lists[i], union_of(m, NULL, lists[i]));
	json_object_set_new(o, "seed", common_value(m, "seed"));
	/* This is null if the segments are from several hosts, or from several boots. */
	json_object_set_new(o, "start_monotonic_ns", common_value(m, "start_monotonic_ns"));
	json_object_set_new(o, "faults", merged_faults(m));
	json_object_set_new(o, "resources", merged_with_nodes(m, "resources", "resource"));
	json_object_set_new(o, "probes", merged_with_nodes(m, "probes", "name"));
	json_object_set_new(o, "workloads", merged_with_nodes(m, "workloads", "name"));
	if (json_object_size(m->all_instances) || json_object_get(o, "places"))
		json_object_set_new(o, "places", merged_instances(m));
	json_object_set_new(o, "cluster", cluster_json(m));
	return emit_event(m, "run", 0, o);
}

/* ---- the end event ---- */

/* The worst first. */
static const char *const statuses[] = {"failed", "aborted", "interrupted", "complete"};

static size_t status_rank(const char *status)
{
	size_t i = 0;

	while (i < ARRAY_SIZE(statuses) - 1 && strcmp(status, statuses[i]) != 0)
		i++;
	return i;
}

/* Return the status of a node, given its last segment. */
static const char *status_of(const struct merge_segment *seg)
{
	return json__text(seg->end, "status", "failed");
}

static const char *reason_of(const struct merge_segment *seg)
{
	const char *s = json__text(seg->end, "reason", "");

	return !seg->end ? "its record has no end" : *s ? s : status_of(seg);
}

/* Return "no record came from node n3 (why); n1: killed; n2: ..." for all incomplete nodes. */
static json_t *end_reason(const struct merge *m)
{
	_cleanup_(cleanup_text) struct text t = {0};
	const json_t *x;
	size_t k;

	json_array_foreach(m->missing, k, x)
		text__add(&t, "%snode %s (%s)", k ? ", " : "no record came from ",
			  json__text(x, "node", ""), json__text(x, "why", ""));
	for (size_t i = 0; i < m->n; i++)
		if (m->segments[i].last_segment &&
		    strcmp(status_of(&m->segments[i]), "complete") != 0)
			text__add(&t, "%s%s: %s", t.n ? "; " : "", m->segments[i].node,
				  reason_of(&m->segments[i]));
	return json_string(t.n ? t.v : "");
}

static json_t *recorder_totals(const struct merge *m)
{
	static const char *const keys[] = {"events",	"lost_events",	 "probe_gaps",
					   "late_bins", "unnamed_flows", "held_up_ns"};
	json_t *o = json_object();

	for (size_t k = 0; k < ARRAY_SIZE(keys); k++) {
		bool any = false, longest = !strcmp(keys[k], "held_up_ns");
		json_int_t sum = 0;

		for (size_t i = 0; i < m->n; i++) {
			const json_t *rec = json_object_get(m->segments[i].end, "recorder");
			const json_t *v = json_object_get(rec, keys[k]);
			json_int_t n = json_integer_value(v);

			/* Without an end event, use the number of events that were read. */
			if (!k && !json_is_integer(v))
				n = (json_int_t)m->segments[i].events;
			any |= !k || json_is_integer(v);
			if (longest)
				sum = n > sum ? n : sum;
			else if (n < 0 || __builtin_add_overflow(sum, n, &sum))
				sum = INT64_MAX / 2;
		}
		json_object_set_new(o, keys[k], any ? json_integer(sum) : json_null());
	}
	return o;
}

/* Writes nothing if no segment has an end event and no node is missing. */
static int emit_end_event(struct merge *m)
{
	size_t worst = ARRAY_SIZE(statuses) - 1;
	int64_t last = INT64_MIN;
	bool missing = json_array_size(m->missing) > 0, any = missing, restored = true;
	int r;

	for (size_t i = 0; i < m->n; i++) {
		const struct merge_segment *seg = &m->segments[i];

		any |= seg->end != NULL;
		last = seg->last_ns > last ? seg->last_ns : last;
		if (!seg->last_segment)
			continue;
		if (status_rank(status_of(seg)) < worst)
			worst = status_rank(status_of(seg));
		/* If an agent was killed, the kernel has removed its faults. */
		restored &= !seg->end || json_is_true(json_object_get(seg->end, "restored"));
	}
	if (!any)
		return 0; /* no node has ended, so the merged record has no end either */
	/* A run that lacks the record of a node has failed, whatever the other nodes report. */
	if (missing && worst == status_rank("complete"))
		worst = status_rank("failed");
	r = emit_event(m, "phase", last, json_pack("{s:s}", "phase", "end"));
	if (r)
		return r;
	return emit_event(m, "end", last,
			  json_pack("{s:s,s:o,s:b,s:o}", "status", statuses[worst], "reason",
				    end_reason(m), "restored", (int)restored, "recorder",
				    recorder_totals(m)));
}

#define CLOCK_MAX_NS 1000000000000000LL /* bound for times in untrusted files: 12 days */

/* ---- first pass: run events ---- */

/*
 * Clamp the clock values to what history.h accepts, because the run event comes from another host
 * and may have any values. If the offset exceeds the limit, nothing is certain about this clock.
 */
static void clamp_clock(struct merge_segment *seg)
{
	if (seg->clock_epsilon_ns < 0)
		seg->clock_epsilon_ns = RECORD_CLOCK_UNKNOWN;
	if (seg->clock_epsilon_ns > CLOCK_MAX_NS)
		seg->clock_epsilon_ns = CLOCK_MAX_NS;
	if (seg->clock_offset_ns == RECORD_CLOCK_UNKNOWN ||
	    (seg->clock_offset_ns >= -CLOCK_MAX_NS && seg->clock_offset_ns <= CLOCK_MAX_NS))
		return;
	seg->clock_offset_ns = seg->clock_offset_ns < 0 ? -CLOCK_MAX_NS : CLOCK_MAX_NS;
	seg->clock_epsilon_ns = CLOCK_MAX_NS;
}

static int parse_run_event(struct merge *m, struct merge_segment *seg,
			   const struct merge_input *from)
{
	if (strcmp(seg->type, "run") != 0)
		return input_error(m, seg, "event `%s`: expected the run event first", seg->type);
	seg->run = segment__json(m, seg);
	if (!seg->run)
		return m->err->code;
	if (!json_is_string(json_object_get(seg->run, "name")))
		return input_error(m, seg, "event `run`: `name` is missing");
	if (json_object_get(seg->run, "cluster"))
		return input_error(m, seg, "this record is already merged");
	if (json__integer(seg->run, "version", 0) != 1)
		return input_error(m, seg, "event `run`: expected `version` 1");
	seg->node = xstrdup(from->node ?: json__text(seg->run, "node", "node"));
	seg->clock_offset_ns =
		from->clock_offset_ns != RECORD_CLOCK_UNKNOWN
			? from->clock_offset_ns
			: json__integer(seg->run, "clock_offset_ns", RECORD_CLOCK_UNKNOWN);
	seg->clock_epsilon_ns =
		from->clock_epsilon_ns != RECORD_CLOCK_UNKNOWN
			? from->clock_epsilon_ns
			: json__integer(seg->run, "clock_epsilon_ns", RECORD_CLOCK_UNKNOWN);
	clamp_clock(seg);
	return 0;
}

static int open_segment(struct merge *m, struct merge_segment *seg, const struct merge_input *from)
{
	int r;

	seg->file = from->file;
	seg->key = INT64_MIN;
	seg->f = fopen(from->file, "re");
	if (!seg->f)
		return err__set(m->err, -errno, "%s: %s", seg->file, strerror(errno));
	r = segment__next(m, seg);
	if (r <= 0)
		return r;
	return parse_run_event(m, seg, from);
}

static int format_host(struct merge *m, struct merge_segment *seg)
{
	json_auto_t *s = json_string(seg->node);
	_cleanup_free_ char *text = json_dumps(s, JSON_ENCODE_ANY);

	if (!s)
		return err__set(m->err, -EINVAL, "%s: a node's name is not UTF-8", seg->file);
	seg->host = xasprintf(",\"host\":%s", text);
	return 0;
}

static void index_faults(struct merge *m)
{
	const json_t *x;
	size_t k, n = 0;

	for (size_t i = 0; i < m->n; i++)
		n += json_array_size(json_object_get(m->segments[i].run, "faults"));
	m->faults = xcalloc(n + 1, sizeof(*m->faults));
	m->index = json_object();
	for (size_t i = 0; i < m->n; i++)
		json_array_foreach(json_object_get(m->segments[i].run, "faults"), k, x) {
			const char *name = json__text(x, "name", NULL);

			if (!name || json_object_get(m->index, name))
				continue;
			json_object_set_new(m->index, name, json_integer((json_int_t)m->n_faults));
			m->faults[m->n_faults++].name = name;
		}
	for (size_t i = 0; i < m->n; i++) {
		struct merge_segment *seg = &m->segments[i];

		seg->open = xcalloc(m->n_faults + 1, sizeof(*seg->open));
		seg->cleared = xcalloc(m->n_faults + 1, sizeof(json_t *));
		for (k = 0; k < m->n_faults; k++)
			seg->open[k] = -1;
	}
}

/* ---- first pass: the other events ---- */

static int scan_place(struct merge *m, struct merge_segment *seg)
{
	json_auto_t *o = segment__json(m, seg);

	if (!o)
		return m->err->code;
	if (!strcmp(json__text(o, "event", ""), "joined"))
		add_instance(m, seg, json_object_get(o, "place"));
	return 0;
}

static int scan_line(struct merge *m, struct merge_segment *seg)
{
	if (!seg->events++ || seg->t_ns < seg->from_ns)
		seg->from_ns = seg->t_ns;
	if (seg->t_ns > seg->last_ns)
		seg->last_ns = seg->t_ns;
	if (seg->end)
		return input_error(m, seg, "event `%s`: it comes after the end event", seg->type);
	if (!strcmp(seg->type, "run"))
		return input_error(m, seg, "event `run`: there can be only one");
	if (!strcmp(seg->type, "fault"))
		return scan_fault(m, seg);
	if (!strcmp(seg->type, "place"))
		return scan_place(m, seg);
	if (strcmp(seg->type, "end") != 0)
		return 0;
	seg->end = segment__json(m, seg);
	return seg->end ? 0 : m->err->code;
}

/* Return when the agent joined the run: 0 if it was there at the start, or the time is invalid. */
static int64_t joined_at(const json_t *run)
{
	int64_t t = json__integer(run, "joined_ns", 0);

	return t > 0 && t <= CLOCK_MAX_NS ? t : 0;
}

static int scan_segment(struct merge *m, struct merge_segment *seg)
{
	const json_t *x;
	size_t i;
	int r;

	json_array_foreach(json_object_get(seg->run, "places"), i, x)
		if (json_is_true(json_object_get(x, "here")))
			add_instance(m, seg, json_object_get(x, "place"));
	/* These remain if the agent was killed before it recorded any event. */
	seg->from_ns = seg->last_ns = joined_at(seg->run);
	while ((r = segment__next(m, seg)) > 0 && !(r = scan_line(m, seg)))
		;
	scan_open_faults(m, seg);
	seg->events++; /* the run event */
	return r;
}

static int by_node(const void *a, const void *b)
{
	const struct merge_segment *x = a, *y = b;
	return strcmp(x->node, y->node) ?: COMPARE_1(from_ns) ?: strcmp(x->file, y->file);
}

static bool is_first(const struct merge *m, size_t i)
{
	return !i || strcmp(m->segments[i - 1].node, m->segments[i].node) != 0;
}

static void number_nodes(struct merge *m)
{
	m->n_nodes = 0;
	for (size_t i = 0; i < m->n; i++) {
		struct merge_segment *seg = &m->segments[i];

		m->n_nodes += is_first(m, i);
		seg->node_index = m->n_nodes - 1;
		seg->seq = is_first(m, i) ? 0 : seg[-1].seq + 1;
		seg->last_segment = i + 1 == m->n || is_first(m, i + 1);
	}
}

/* Check that @seg is a record of the same run as the first file. */
static int check_same(struct merge *m, const struct merge_segment *seg)
{
	const char *a = json__text(m->segments[0].run, "name", NULL);
	const char *b = json__text(seg->run, "name", NULL);

	if (!strcmp(a, b))
		return 0;
	return err__set(m->err, -EINVAL, "%s is from run `%.100s`, %s from run `%.100s`",
			m->segments[0].file, a, seg->file, b);
}

static int first_pass(struct merge *m)
{
	int r;

	/* Sort by node, so that the instances of each node can be collected. */
	qsort(m->segments, m->n, sizeof(*m->segments), by_node);
	number_nodes(m);
	m->node_instances = xcalloc(m->n_nodes + 1, sizeof(json_t *));
	m->all_instances = json_object();
	for (size_t i = 0; i < m->n_nodes; i++)
		m->node_instances[i] = json_object();
	index_faults(m);
	for (size_t i = 0; i < m->n; i++) {
		r = check_same(m, &m->segments[i]);
		if (r)
			return r;
		r = format_host(m, &m->segments[i]);
		if (r)
			return r;
		r = scan_segment(m, &m->segments[i]);
		if (r)
			return r;
	}
	/* Sort again, now that the start time of each segment is known. */
	qsort(m->segments, m->n, sizeof(*m->segments), by_node);
	number_nodes(m);
	return 0;
}

/* ---- second pass ---- */

/* Notes are displayed without their "host", so prefix the text with the node. */
static int emit_note(struct merge *m, struct merge_segment *seg)
{
	json_auto_t *o = segment__json(m, seg);
	const char *text = json__text(o, "text", NULL);

	if (!o)
		return m->err->code;
	if (text)
		json_object_set_new(o, "text", json_sprintf("%s: %s", seg->node, text));
	json_object_del(o, "t_ns");
	json_object_del(o, "type");
	return emit_event(m, seg->type, seg->t_ns, json_incref(o));
}

static int emit_line(struct merge *m, struct merge_segment *seg)
{
	if (!strcmp(seg->type, "fault"))
		return emit_fault(m, seg);
	if (!strcmp(seg->type, "phase"))
		return emit_phase(m, seg);
	if (!strcmp(seg->type, "bins"))
		return emit_bins(m, seg);
	if (!strcmp(seg->type, "note") || !strcmp(seg->type, "guard") ||
	    !strcmp(seg->type, "impairment"))
		return emit_note(m, seg);
	if (!strcmp(seg->type, "run") || !strcmp(seg->type, "end"))
		return 0;
	return copy_line(m, seg);
}

#define SECONDS(ns) ((double)(ns) / NS_PER_S)

static int finish_segment(struct merge *m, struct merge_segment *seg)
{
	const char *status = json__text(seg->end, "status", NULL);
	const char *truncated = seg->truncated ? ", in the middle of a line" : "";
	int r = clear_open_faults(m, seg);

	if (r)
		return r;
	if (!seg->last_segment)
		return emit_warning(
			m, seg->last_ns,
			"%s: its record ends at %.3f s%s%s%s, and resumes at %.3f s: in between, no fault was active there and nothing was recorded",
			seg->node, SECONDS(seg->last_ns), status ? " (" : "", status ?: truncated,
			status ? ")" : "", SECONDS(seg[1].from_ns));
	if (seg->end)
		return 0;
	return emit_warning(
		m, seg->last_ns,
		"%s: its record ends at %.3f s without an end event%s: the process was killed, or the rest is missing; later faults and events of this node are not known",
		seg->node, SECONDS(seg->last_ns), truncated);
}

/*
 * Read the next line of @seg and queue it by its time. At the end of the file, finish the segment.
 */
static int queue_next(struct merge *m, struct heap *h, struct merge_segment *seg)
{
	int r = segment__next(m, seg);

	if (r > 0)
		heap__set(h, (size_t)(seg - m->segments), seg->key);
	else if (!r)
		r = finish_segment(m, seg);
	return r < 0 ? r : 0;
}

static int second_pass(struct merge *m)
{
	_cleanup_(heap__reset) struct heap h = {0};
	size_t i;
	int r;

	heap__init(&h, m->n);
	for (i = 0; i < m->n; i++) {
		r = segment__rewind(m, &m->segments[i]);
		if (r < 0)
			return r;
		r = queue_next(m, &h, &m->segments[i]); /* the line after the run event */
		if (r)
			return r;
	}
	while ((i = heap__pop(&h, INT64_MAX)) != SIZE_MAX) {
		r = emit_line(m, &m->segments[i]);
		if (r)
			return r;
		r = queue_next(m, &h, &m->segments[i]);
		if (r)
			return r;
	}
	return 0;
}

static int write_all(struct merge *m, size_t skipped)
{
	int r = emit_run_event(m);

	if (r)
		return r;
	if (skipped) {
		r = emit_warning(m, 0,
				 "%zu of the records contain no complete event and were skipped",
				 skipped);
		if (r)
			return r;
	}
	r = second_pass(m);
	if (r)
		return r;
	return emit_end_event(m);
}

static int write_and_sync(struct merge *m, const char *path, size_t skipped)
{
	int r = write_all(m, skipped);

	if (r)
		return r;
	if (fflush(m->out) || fsync(fileno(m->out)) < 0)
		return err__set(m->err, -errno, "%s: %s", path, strerror(errno));
	return 0;
}

static int write_and_rename(struct merge *m, const char *tmp, const char *out, size_t skipped)
{
	int r;

	m->out = fopen(tmp, "we");
	if (!m->out)
		return err__set(m->err, -errno, "%s: %s", tmp, strerror(errno));
	r = write_and_sync(m, tmp, skipped);
	if (r) {
		fclose(m->out);
		return r;
	}
	if (fclose(m->out))
		return err__set(m->err, -errno, "%s: %s", tmp, strerror(errno));
	if (rename(tmp, out) < 0)
		return err__set(m->err, -errno, "%s: %s", out, strerror(errno));
	return 0;
}

/* Write to a temporary file, and rename it to @out when it is complete. */
static int write_out(struct merge *m, const char *out, size_t skipped)
{
	_cleanup_free_ char *tmp = xasprintf("%s.%d.tmp", out, (int)getpid());
	int r;

	r = write_and_rename(m, tmp, out, skipped);
	if (r)
		unlink(tmp);
	return r;
}

static void cleanup_merge(struct merge *m)
{
	for (size_t i = 0; i < m->n; i++)
		segment__reset(&m->segments[i], m->n_faults);
	for (size_t i = 0; m->node_instances && i < m->n_nodes; i++)
		json_decref(m->node_instances[i]);
	for (size_t i = 0; i < m->n_faults; i++)
		free(m->faults[i].v);
	free(m->faults);
	free(m->node_instances);
	free(m->segments);
	json_decref(m->all_instances);
	json_decref(m->index);
}

int record__merge(const struct merge_input *inputs, size_t n, const json_t *missing,
		  const char *out, struct error *err)
{
	struct error ignored = {0};
	_cleanup_(cleanup_merge) struct merge m = {
		.missing = missing,
		.err = err ?: &ignored,
	};
	int r;

	m.segments = xcalloc(n + 1, sizeof(*m.segments));
	for (size_t i = 0; i < n; i++) {
		struct merge_segment *seg = &m.segments[m.n++];

		r = open_segment(&m, seg, &inputs[i]);
		if (r)
			return r;
		if (seg->run)
			continue;
		segment__reset(seg, 0);
		*seg = (struct merge_segment){0};
		m.n--;
	}
	if (!m.n)
		return err__set(m.err, -EINVAL, "%s: no event was recorded",
				n ? inputs[0].file : "no record");
	r = first_pass(&m);
	if (r)
		return r;
	return write_out(&m, out, n - m.n);
}
