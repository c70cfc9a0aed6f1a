/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * attempts.h: merges the attempts of each operation. A client that retries sends one logical
 * request ("intent" in the file) several times, and each attempt is an event. Writes must be
 * counted per request: a value that was sent three times was meant to be written once, and if any
 * attempt was acknowledged, the client knows that the value is there. The attempts become one
 * operation:
 *   It is due and is sent with the first attempt, and returns with the last.
 *   It is ok if any attempt is ok, else unknown if any is unknown, else fail.
 *   Client, node, value and the rest are those of the first attempt with this outcome; for a
 *   fail, those of the last attempt, whose error is the one that the client got.
 * An operation without a request id, as in records of earlier versions, had one attempt.
 */
#ifndef CHAOS_RECORD_ATTEMPTS_H
#define CHAOS_RECORD_ATTEMPTS_H

#include "record/reader/history.h"

/*
 * Call this once, after all events are read. It sorts the operations, stores the attempts of the
 * merged ones behind them, and sets n_ops and n_attempts.
 */
void attempts__merge(struct history *h);

#endif
