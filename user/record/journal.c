// SPDX-License-Identifier: GPL-2.0-only
#include "record/journal.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/log.h"
#include "lib/str/secret.h"
#include "record/fields.h"
#include "record/recorder.h"

#include <stdarg.h>
#include <string.h>

enum { WARNINGS_MAX = 16, MESSAGE_MAX = 512 };

struct journal {
	int64_t t0_ns, start_realtime_ns, joined_ns;
	bool awaits_start; /* @t0_ns is only a placeholder */

	char *dir;
	struct recorder *recorder; /* NULL while the file is not open */
	bool recording;
	json_t *buffered; /* [[CLOCK_MONOTONIC, type, fields]] from before journal__begin() */

	journal_log_fn *log;
	void *log_arg;
	json_t *warnings;
	uint64_t n_warnings;
	char *impairment; /* the text of the first one */

	const char *phase;
	int64_t heal_ns;
	enum run_end end;
	char reason[MESSAGE_MAX];
};

struct journal *journal__new(journal_log_fn *log, void *arg)
{
	struct journal *j = xcalloc(1, sizeof(*j));

	j->buffered = json_array();
	j->warnings = json_array();
	j->log = log;
	j->log_arg = arg;
	j->phase = "";
	j->heal_ns = -1;
	return j;
}

void journal__free(struct journal *j)
{
	if (!j)
		return;
	recorder__close(j->recorder);
	json_decref(j->buffered);
	json_decref(j->warnings);
	free(j->impairment);
	free(j->dir);
	free(j);
}

/* ---- run time ---- */

void journal__start_now(struct journal *j)
{
	j->t0_ns = clock__now();
	j->start_realtime_ns = 0;
	j->awaits_start = false;
}

void journal__start_at(struct journal *j, int64_t realtime_ns)
{
	j->t0_ns = clock__from_realtime(realtime_ns);
	j->awaits_start = !realtime_ns;
	j->start_realtime_ns = realtime_ns;
}

void journal__start_synchronized(struct journal *j, int64_t realtime_ns, int64_t monotonic_ns)
{
	j->t0_ns = monotonic_ns;
	j->awaits_start = false;
	j->start_realtime_ns = realtime_ns;
}

void journal__set_joined(struct journal *j, int64_t t_ns)
{
	j->joined_ns = t_ns;
}

int64_t journal__now(const struct journal *j)
{
	return clock__now() - j->t0_ns;
}

int64_t journal__t0(const struct journal *j)
{
	return j->t0_ns;
}

int64_t journal__start_realtime(const struct journal *j)
{
	return j->start_realtime_ns;
}

int64_t journal__joined(const struct journal *j)
{
	return j->joined_ns;
}

/* ---- the record ---- */

void journal__set_dir(struct journal *j, const char *dir)
{
	free(j->dir);
	j->dir = dir ? xstrdup(dir) : NULL;
}

const char *journal__dir(const struct journal *j)
{
	return j->dir;
}

int journal__open(struct journal *j, struct error *err)
{
	return j->dir && !j->recorder ? recorder__open(j->dir, &j->recorder, err) : 0;
}

int journal__begin(struct journal *j, json_t *run_event, struct error *err)
{
	json_t *ev;
	size_t i;
	int r;

	r = journal__open(j, err);
	if (r || !j->recorder) {
		json_decref(run_event);
		return r;
	}
	recorder__start(j->recorder, j->t0_ns);
	j->recording = true;
	r = run_event ? recorder__event(j->recorder, EVENT_RUN, j->t0_ns, run_event) : 0;
	json_array_foreach(j->buffered, i, ev)
		recorder__event(j->recorder,
				(enum event_type)json_integer_value(json_array_get(ev, 1)),
				json_integer_value(json_array_get(ev, 0)),
				json_incref(json_array_get(ev, 2)));
	return r ? err__set(err, r, "cannot record into `%s`: %s", j->dir,
			    recorder__failure(j->recorder))
		 : 0;
}

bool journal__is_recording(const struct journal *j)
{
	return j->recording;
}

bool journal__check_failed(struct journal *j)
{
	if (!j->recording)
		return false;
	if (recorder__failed(j->recorder))
		journal__end(j, RUN_FAILED, "cannot record into `%s`: %s", j->dir,
			     recorder__failure(j->recorder));
	else if (recorder__is_unlinked(j->recorder))
		journal__end(j, RUN_FAILED, "the run directory `%s` was deleted or moved", j->dir);
	else
		return false;
	return true;
}

uint64_t journal__written_events(const struct journal *j)
{
	return j->recording ? recorder__events(j->recorder) : 0;
}

uint64_t journal__lost_events(const struct journal *j)
{
	return j->recording ? recorder__lost(j->recorder) : 0;
}

void journal__finish(struct journal *j, const struct sampling_losses *losses)
{
	json_t *stats;

	if (!j->recording)
		return;
	journal__enter_phase(j, "end");
	/* The last events may have been refused after the run had ended. */
	if (j->end == RUN_COMPLETE && recorder__failed(j->recorder) == -EINVAL)
		journal__check_failed(j);
	stats = json_pack(
		"{s:I,s:I,s:I,s:I,s:I,s:I}", "events", (json_int_t)journal__written_events(j),
		"lost_events", (json_int_t)journal__lost_events(j), "probe_gaps",
		(json_int_t)losses->probe_gaps, "late_bins", (json_int_t)losses->late_bins,
		"unnamed_flows", (json_int_t)losses->unnamed_flows, "held_up_ns",
		(json_int_t)losses->sched_delay_ns);
	journal__event(j, EVENT_END, journal__now(j),
		       json_pack("{s:s,s:s,s:b,s:o}", "status", journal__outcome_name(j), "reason",
				 j->reason, "restored", true, "recorder", stats));
	recorder__close(TAKE_PTR(j->recorder));
	j->recording = false;
}

/* ---- events, notes and log lines ---- */

void journal__event(struct journal *j, enum event_type type, int64_t t_ns, json_t *fields)
{
	if (j->recording)
		recorder__event(j->recorder, type, j->t0_ns + t_ns, fields);
	else if (j->dir)
		json_array_append_new(j->buffered, json_pack("[I,i,o]", (json_int_t)clock__now(),
							     (int)type, fields));
	else
		json_decref(fields);
}

__attribute__((format(printf, 4, 0))) static void
log_line(struct journal *j, int64_t t_ns, bool is_count, const char *fmt, va_list ap)
{
	char line[MESSAGE_MAX];

	if (j->awaits_start)
		t_ns = 0;
	vsnprintf(line, sizeof(line), fmt, ap);
	log_debug("%+.3fs %s", (double)t_ns / NS_PER_S, line);
	if (j->log)
		j->log(j->log_arg, t_ns, line, is_count);
}

void journal__log(struct journal *j, int64_t t_ns, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	log_line(j, t_ns, false, fmt, ap);
	va_end(ap);
}

void journal__log_count(struct journal *j, int64_t t_ns, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	log_line(j, t_ns, true, fmt, ap);
	va_end(ap);
}

static void add_warning(struct journal *j, const char *message)
{
	if (json_array_size(j->warnings) == WARNINGS_MAX)
		json_array_remove(j->warnings, 0);
	/* A JSON string must be valid UTF-8. Other messages appear only in chaos.log. */
	json_array_append_new(j->warnings, json_string(message));
	j->n_warnings++;
}

void journal__note(struct journal *j, enum note_level level, const char *fmt, ...)
{
	static const char *const levels[] = {
		[NOTE_INFO] = "info", [NOTE_WARNING] = "warning", [NOTE_ERROR] = "error"};
	json_t *o = json_object();
	char message[MESSAGE_MAX];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(message, sizeof(message), fmt, ap);
	va_end(ap);
	/* Redact secrets here: `chaos status` shows the message too, and does not know them. */
	secret__redact(message, strlen(message));
	fields__string(o, "level", levels[level]);
	fields__string(o, "text", message);
	journal__event(j, EVENT_NOTE, journal__now(j), o);
	if (level != NOTE_INFO)
		add_warning(j, message);
	journal__log(j, journal__now(j), "%s", message);
}

void journal__impair(struct journal *j, const struct impairment *imp, const char *fmt, ...)
{
	json_t *o = json_object();
	char message[MESSAGE_MAX];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(message, sizeof(message), fmt, ap);
	va_end(ap);
	secret__redact(message, strlen(message));
	fields__string(o, "kind", impairment_names[imp->kind]);
	if (imp->fault)
		fields__string(o, "fault", imp->fault);
	fields__int(o, "from_ns", imp->from_ns);
	fields__int(o, "to_ns", imp->to_ns > imp->from_ns ? imp->to_ns : imp->from_ns);
	if (imp->packets)
		fields__int(o, "packets", (int64_t)imp->packets);
	fields__string(o, "text", message);
	journal__event(j, EVENT_IMPAIRMENT, journal__now(j), o);
	if (!j->impairment)
		j->impairment = xstrdup(message);
	add_warning(j, message);
	journal__log(j, journal__now(j), "%s", message);
}

const char *journal__impairment(const struct journal *j)
{
	return j->impairment;
}

json_t *journal__warnings(const struct journal *j)
{
	return j->warnings;
}

uint64_t journal__n_warnings(const struct journal *j)
{
	return j->n_warnings;
}

/* ---- for workers ---- */

int journal__fd(const struct journal *j)
{
	return j ? recorder__fd(j->recorder) : -1;
}

int64_t journal__shared_t0(const struct journal *j)
{
	return j->recorder ? recorder__t0(j->recorder) : 0;
}

void journal__append(struct journal *j, enum event_type type, int64_t mono_ns, json_t *fields)
{
	journal__append_large(j, type, mono_ns, fields, &(struct text){0});
}

void journal__append_large(struct journal *j, enum event_type type, int64_t mono_ns, json_t *fields,
			   const struct text *members)
{
	if (j->recorder)
		recorder__large_event(j->recorder, type, mono_ns, fields, members);
	else
		json_decref(fields);
}

/* ---- phases ---- */

void journal__enter_phase(struct journal *j, const char *phase)
{
	if (!strcmp(j->phase, phase))
		return;
	j->phase = phase;
	journal__event(j, EVENT_PHASE, journal__now(j), json_pack("{s:s}", "phase", phase));
}

void journal__show_phase(struct journal *j, const char *phase)
{
	j->phase = phase;
}

const char *journal__phase(const struct journal *j)
{
	return j->phase;
}

void journal__set_heal(struct journal *j, int64_t t_ns)
{
	j->heal_ns = t_ns;
}

int64_t journal__heal(const struct journal *j)
{
	return j->heal_ns;
}

/* ---- the end of the run ---- */

void journal__end(struct journal *j, enum run_end end, const char *fmt, ...)
{
	char *reason = j->reason;
	va_list ap;
	size_t n;

	va_start(ap, fmt);
	vsnprintf(reason, sizeof(j->reason), fmt, ap);
	va_end(ap);
	/* The reason is shown inside sentences. Any further lines come from a server's log. */
	n = strcspn(reason, "\n");
	n -= reason[n] && n && reason[n - 1] == ':';
	reason[n] = '\0';
	secret__redact(reason, n);
	j->end = end;
}

enum run_end journal__outcome(const struct journal *j)
{
	return j->end;
}

const char *journal__outcome_name(const struct journal *j)
{
	static const char *const names[] = {[RUN_NOT_ENDED] = "",
					    [RUN_COMPLETE] = "complete",
					    [RUN_INTERRUPTED] = "interrupted",
					    [RUN_FAILED] = "failed",
					    [RUN_ABORTED] = "aborted"};

	return names[j->end];
}

const char *journal__reason(const struct journal *j)
{
	return j->reason;
}
