/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * registry.h: the registry of runs. Each live run has a directory ID, in /run/chaos for root and in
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

#define REGISTRY_ROOT_PARENT "/run"
#define REGISTRY_USERS_PARENT "/run/user"
#define REGISTRY_TMP_PARENT "/tmp"
#define REGISTRY_NAME "chaos"

/* Files of a run for other processes: what its faults apply to, and its state. */
#define REGISTRY_SCOPE "scope.json"
#define REGISTRY_LIVE "live.json"

/* The phase of a run that writes its report. */
#define PHASE_REPORT "report"

struct registration;

/* Where the caller's new runs are registered. Writes @buf, returns it. */
char *registry__dir(char *buf, size_t size);

/* Register a run as @id, or @id-2 ... if that exists. @info goes to its info.json. */
int registration__create(const char *id, json_t *info, struct registration **ret,
			 struct error *err);
const char *registration__id(const struct registration *s);
/* A listening socket for requests. */
int registration__fd(const struct registration *s);
/*
 * Accept one request and answer it: "status" with @status (borrowed), "stop" by setting *ret_stop.
 * A silent client can block this for at most 100 ms.
 */
void registration__serve(struct registration *s, const json_t *status, bool *ret_stop);
/* Replace the file @name (REGISTRY_SCOPE, REGISTRY_LIVE) by @j, all at once. */
int registration__publish(struct registration *s, const char *name, const json_t *j);
void registration__remove(struct registration *s); /* NULL is fine */

/* --- seen from other processes ---------------------------------------------------------------- */

struct registry_owner {
	uid_t uid;   /* the owner of what is there */
	bool shared; /* in REGISTRY_TMP_PARENT */
};

struct registry_entry {
	char id[128];
	struct registry_owner
		at; /* @info and its answers come from this user, so do not trust them */
	bool alive;
	json_t *info; /* may be NULL for a half-written directory */
};

/*
 * List the runs of the caller; for root, those of all users (at most 16 of each other user). They
 * are sorted by start. Without runs, the list is empty. Free it with registry__free_list().
 */
int registry__list(struct registry_entry **ret, size_t *ret_n);
void registry__free_list(struct registry_entry *v, size_t n);

/* Ask a live run; returns its answer (new reference), within 3 s, or NULL with *err set. */
json_t *registry__request(const struct registry_entry *e, const char *request, struct error *err);
/* Read the file @name that a run has published. NULL: there is none, or it cannot be read. */
json_t *registry__published(const struct registry_entry *e, const char *name);
/* The run writes its report: it does not answer, and must not be killed. */
bool registry__is_reporting(const struct registry_entry *e);
/* The pid in an info.json; 0 if there is no valid one. */
pid_t registry__pid(const json_t *info);
/* Wait until the run's lock is free; 0, or -ETIME after @limit_ns. */
int registry__wait_exit(const struct registry_entry *e, int64_t limit_ns);
/* Send SIGKILL to its process. -EPERM if that process does not belong to the user of the run. */
int registry__kill(const struct registry_entry *e);
/* Remove a dead run's directory. */
int registry__remove_stale(const struct registry_entry *e);

#endif
