/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * recorder.h: writes events.jsonl, the record from which all reports are made. It is append-only.
 * Each event is one complete line, written by one write(2), so everything recorded before a crash
 * can be read after it. Thread-safe. The format is defined in events.h.
 */
#ifndef CHAOS_RECORD_RECORDER_H
#define CHAOS_RECORD_RECORDER_H

#include "lib/error.h"
#include "lib/text.h"
#include "record/events.h"

#include <jansson.h>
#include <stdint.h>

struct recorder;

/*
 * Create DIR/events.jsonl, which must not exist. Events are discarded until recorder__start(), also
 * those of workers that were started before. @t0_ns: run time 0 (CLOCK_MONOTONIC).
 */
int recorder__open(const char *dir, struct recorder **ret, struct error *err);
void recorder__start(struct recorder *r, int64_t t0_ns);

int64_t recorder__t0(const struct recorder *r);
/*
 * Return the descriptor that a worker (lib/os/worker.h) must keep open to write events; -1 for
 * NULL.
 */
int recorder__fd(const struct recorder *r);

/*
 * Write an event of @type at @mono_ns (CLOCK_MONOTONIC). Steals the reference to @fields, which may
 * be NULL. Times in @fields must already be converted to run time with recorder__t0().
 *
 * Returns 0, or a negative errno if the write fails. In that case the incomplete line is removed,
 * the event counts as lost, and recorder__failed() has the reason. The next event tries again, so
 * recording resumes when the file can grow. On a full disk, frequent events are lost;
 * recorder__close() writes the others into reserved space.
 *
 * An event that does not conform to the table of events is lost in the same way, with -EINVAL.
 *
 * Blocks only on the file. If RLIMIT_FSIZE may be reached, the caller must ignore SIGXFSZ.
 */
int recorder__event(struct recorder *r, enum event_type type, int64_t mono_ns, json_t *fields);
/* The same with further @members that are too large for a JSON tree; see event_line__extend(). */
int recorder__large_event(struct recorder *r, enum event_type type, int64_t mono_ns, json_t *fields,
			  const struct text *members);

int recorder__failed(const struct recorder *r);		 /* 0, or the first write error */
const char *recorder__failure(const struct recorder *r); /* its message */
/* True if the file was deleted or moved, so that new events are lost. */
bool recorder__is_unlinked(const struct recorder *r);
uint64_t recorder__events(const struct recorder *r);
uint64_t recorder__lost(const struct recorder *r);
void recorder__close(struct recorder *r); /* syncs the file; accepts NULL */

#endif
