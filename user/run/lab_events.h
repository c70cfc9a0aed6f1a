/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lab_events.h: reports what happens to the nodes of a lab to the journal. All functions accept
 * NULL for @lab and then do nothing.
 */
#ifndef CHAOS_RUN_LAB_EVENTS_H
#define CHAOS_RUN_LAB_EVENTS_H

#include "lab/lab.h"
#include "observe/observer.h"

/*
 * Starts the nodes and waits until they are ready, or until *@cancel is set. @progress reports on a
 * large lab.
 */
int lab_events__start(struct lab *lab, const struct experiment *e, struct journal *j,
		      const _Atomic int *cancel,
		      void (*progress)(void *arg, const char *what, size_t done, size_t of),
		      void *arg, struct error *err);

/* Replaces lab_events__start() for a lab that an earlier run has left running. */
void lab_events__resume(const struct lab *lab, const struct experiment *e, struct journal *j);
/* Records the commands that have exited. @observer is NULL after the final reads. */
void lab_events__record_exits(struct lab *lab, struct journal *j, struct observer *observer);
/* Records an impairment for each server that a fault has left dead. @lab may be NULL. */
void lab_events__check_restarts(struct lab *lab, struct journal *j);
/* Rotates the logs of the servers that have grown too large, with a warning. */
void lab_events__rotate_logs(struct lab *lab, struct journal *j);
/* Notes how much of the servers' logs was discarded. */
void lab_events__note_discarded_logs(struct lab *lab, struct journal *j);

#endif
