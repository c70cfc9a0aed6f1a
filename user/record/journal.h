/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * journal.h: the event log of a run in progress. It defines run time, and it receives the events,
 * notes and log lines of all modules, the current phase, and the reason why the run ends.
 *
 * Events go to events.jsonl (recorder.h). Those that occur before run time 0 is known are buffered
 * and written after the "run" event. A run without a directory has no record, and its events are
 * discarded.
 *
 * All events of a run pass through the journal. Only the main thread may change it; probes and
 * clients, in their own threads and processes, use the functions for workers.
 */
#ifndef CHAOS_RECORD_JOURNAL_H
#define CHAOS_RECORD_JOURNAL_H

#include "lib/error.h"
#include "lib/text.h"
#include "record/events.h"
#include "record/impairment.h"

#include <jansson.h>
#include <stdint.h>

struct journal;

/*
 * Receives a line for the user about something that happened at run time @t_ns. With @is_count, it
 * says how much has happened on this machine, so an equal line of another one is no repetition.
 */
typedef void journal_log_fn(void *arg, int64_t t_ns, const char *line, bool is_count);

/* @log may be NULL. */
struct journal *journal__new(journal_log_fn *log, void *arg);
/* Closes the record if it is still open. Accepts NULL. */
void journal__free(struct journal *j);

/* ---- run time ---- */

/* Sets run time 0 to now. */
void journal__start_now(struct journal *j);
/*
 * Makes @realtime_ns run time 0. Runs on several hosts agree on a start in CLOCK_REALTIME, which
 * they share, but keep time by CLOCK_MONOTONIC, which cannot be set. The start is converted once,
 * so later steps of CLOCK_REALTIME do not move the run.
 */
void journal__start_at(struct journal *j, int64_t realtime_ns);
/* The same if a coordinator has measured that its @realtime_ns is @monotonic_ns here. */
void journal__start_synchronized(struct journal *j, int64_t realtime_ns, int64_t monotonic_ns);
/* This process joins the run at run time @t_ns, after its start. */
void journal__set_joined(struct journal *j, int64_t t_ns);

/* The current run time in ns; negative before the start. */
int64_t journal__now(const struct journal *j);
/* Run time 0 in CLOCK_MONOTONIC. */
int64_t journal__t0(const struct journal *j);
/* The argument of journal__start_at(), or 0 after journal__start_now(). */
int64_t journal__start_realtime(const struct journal *j);
/* The run time at which this process joined, or 0 if it took part from the start. */
int64_t journal__joined(const struct journal *j);

/* ---- the record ---- */

/* Sets the directory of the record, which is copied. NULL means that nothing is recorded. */
void journal__set_dir(struct journal *j, const char *dir);
const char *journal__dir(const struct journal *j);
/*
 * Creates events.jsonl ahead of journal__begin(), so that workers started now can write to it
 * later.
 */
int journal__open(struct journal *j, struct error *err);
/*
 * Writes the "run" event and the buffered events. Takes ownership of @run_event, which tests may
 * leave NULL.
 */
int journal__begin(struct journal *j, json_t *run_event, struct error *err);
/* True between journal__begin() and journal__finish(). */
bool journal__is_recording(const struct journal *j);

/* Ends the run as failed and returns true if a write has failed or the file was deleted. */
bool journal__check_failed(struct journal *j);
uint64_t journal__written_events(const struct journal *j);
uint64_t journal__lost_events(const struct journal *j);

/* What the observer missed, for the "end" event. */
struct sampling_losses {
	uint64_t probe_gaps;
	uint64_t late_bins;	/* sampling intervals that were read late */
	uint64_t unnamed_flows; /* counted under port 0, because there were too many services */
	int64_t sched_delay_ns;
};

/* Writes the "end" event and closes the record. */
void journal__finish(struct journal *j, const struct sampling_losses *losses);

/* ---- events, notes and log lines ---- */

/*
 * Records an event at run time @t_ns; a buffered event gets the current time instead. Takes
 * ownership of @fields.
 */
void journal__event(struct journal *j, enum event_type type, int64_t t_ns, json_t *fields);
/* Shows a line to the user and writes it to chaos.log. It is not recorded. */
void journal__log(struct journal *j, int64_t t_ns, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* The same for a count; see journal_log_fn. */
void journal__log_count(struct journal *j, int64_t t_ns, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

enum note_level { NOTE_INFO, NOTE_WARNING, NOTE_ERROR };

/* Logs a line and records it as a "note" event. */
void journal__note(struct journal *j, enum note_level level, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

struct impairment {
	enum impairment_kind kind;
	const char *fault;	/* NULL: it concerns all faults, or none */
	int64_t from_ns, to_ns; /* run time; @to_ns is raised to @from_ns */
	uint64_t packets;	/* 0: not known */
};

/* Records an "impairment" event, and shows its text as a warning. */
void journal__impair(struct journal *j, const struct impairment *imp, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* Likewise for something that has failed just now. */
#define journal__impair_now(j, kind_, fault_, ...)                                               \
	journal__impair((j),                                                                     \
			&(struct impairment){                                                    \
				.kind = (kind_), .fault = (fault_), .from_ns = journal__now(j)}, \
			__VA_ARGS__)
/* The text of the first impairment, or NULL. */
const char *journal__impairment(const struct journal *j);

/* The most recent warnings and errors, as a borrowed array of strings. */
json_t *journal__warnings(const struct journal *j);
/* The number of warnings and errors since the start. */
uint64_t journal__n_warnings(const struct journal *j);

/*
 * ---- for workers ----
 *
 * These work in any thread, and in any process that was forked after journal__open().
 */

/* The descriptor that a worker (lib/os/worker.h) must keep open, or -1 if @j is NULL. */
int journal__fd(const struct journal *j);
/* Run time 0 in CLOCK_MONOTONIC, even if it was fixed after the fork; 0 before journal__begin(). */
int64_t journal__shared_t0(const struct journal *j);
/*
 * Records an event at @mono_ns (CLOCK_MONOTONIC), or discards it before journal__begin(). Times in
 * @fields must already be run time. Takes ownership of @fields.
 */
void journal__append(struct journal *j, enum event_type type, int64_t mono_ns, json_t *fields);
/* The same with @members, as recorder__large_event(). */
void journal__append_large(struct journal *j, enum event_type type, int64_t mono_ns, json_t *fields,
			   const struct text *members);

/* ---- phases ---- */

/* The lab is starting, and there is no run time yet. */
#define PHASE_LAB "lab"
/* The run waits for a scheduled start. This phase is shown, but not recorded. */
#define PHASE_ARMED "armed"

/*
 * Enters @phase, a static string, and records a "phase" event if it differs from the current one.
 */
void journal__enter_phase(struct journal *j, const char *phase);
/* Sets the phase without recording it. */
void journal__show_phase(struct journal *j, const char *phase);
/* The empty string before the first phase. */
const char *journal__phase(const struct journal *j);
/* The run time at which a fault last ended, or -1. Others may be active. */
void journal__set_heal(struct journal *j, int64_t t_ns);
int64_t journal__heal(const struct journal *j);

/* ---- the end of the run ---- */

enum run_end { RUN_NOT_ENDED, RUN_COMPLETE, RUN_INTERRUPTED, RUN_FAILED, RUN_ABORTED };

/* Sets how and why the run ends. Only the first line of the reason is kept. */
void journal__end(struct journal *j, enum run_end end, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
enum run_end journal__outcome(const struct journal *j);
/* "complete", "interrupted", "failed" or "aborted". */
const char *journal__outcome_name(const struct journal *j);
const char *journal__reason(const struct journal *j);

#endif
