/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * state.h: the registry of runs. Each live run has a directory ID, in /run/chaos for root and in
 * /run/user/UID/chaos for other users, or in /tmp/chaos-UID if the user has no /run/user/UID, as in
 * a cron job. It locks ID/lock by flock(2) and answers requests on ID/control. If the lock is free,
 * the run has crashed. No fault depends on this directory: faults end with their process, or at
 * their deadlines.
 */
#ifndef CHAOS_STATE_H
#define CHAOS_STATE_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define STATE_ABOVE_ROOT "/run"
#define STATE_ABOVE_USERS "/run/user"
#define STATE_SHARED "/tmp"
#define STATE_NAME "chaos"

/* Files of a run for other processes: what its faults apply to, and its state. */
#define STATE_SCOPE "scope.json"
#define STATE_LIVE "live.json"

/* The phase of a run that writes its report. */
#define PHASE_REPORT "report"

struct state;

/* Where the caller's new runs are registered. Writes @buf, returns it. */
char *state__dir(char *buf, size_t size);

/* Register a run as @id, or @id-2 ... if that exists. @info goes to its info.json. */
int state__create(const char *id, json_t *info, struct state **ret, struct error *err);
const char *state__id(const struct state *s);
/* A listening socket for requests. */
int state__fd(const struct state *s);
/*
 * Accept one request and answer it: "status" with @status (borrowed), "stop" by setting *ret_stop.
 * A silent client can block this for at most 100 ms.
 */
void state__serve(struct state *s, const json_t *status, bool *ret_stop);
/* Replace the file @name (STATE_SCOPE, STATE_LIVE) by @j, all at once. */
int state__publish(struct state *s, const char *name, const json_t *j);
void state__remove(struct state *s); /* NULL is fine */

/* --- seen from other processes ---------------------------------------------------------------- */

struct state_place {
	uid_t uid;   /* the owner of what is there */
	bool shared; /* in STATE_SHARED */
};

struct state_entry {
	char id[128];
	struct state_place at; /* @info and its answers come from this user, so do not trust them */
	bool alive;
	json_t *info; /* may be NULL for a half-written directory */
};

/*
 * List the runs of the caller; for root, those of all users (at most 16 of each other user). They
 * are sorted by start. Without runs, the list is empty. Free it with state__free_list().
 */
int state__list(struct state_entry **ret, size_t *ret_n);
void state__free_list(struct state_entry *v, size_t n);

/* Ask a live run; returns its answer (new reference), within 3 s, or NULL with *err set. */
json_t *state__request(const struct state_entry *e, const char *request, struct error *err);
/* Read the file @name that a run has published. NULL: there is none, or it cannot be read. */
json_t *state__published(const struct state_entry *e, const char *name);
/* The run writes its report: it does not answer, and must not be killed. */
bool state__is_reporting(const struct state_entry *e);
/* The pid in an info.json; 0 if there is no valid one. */
pid_t state__pid(const json_t *info);
/* Wait until the run's lock is free; 0, or -ETIME after @limit_ns. */
int state__wait_end(const struct state_entry *e, int64_t limit_ns);
/* Send SIGKILL to its process. -EPERM if that process does not belong to the user of the run. */
int state__kill(const struct state_entry *e);
/* Remove a dead run's directory. */
int state__forget(const struct state_entry *e);

#endif
