/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * registry.h: the registry of runs. Each live run has a directory named after its ID: in /run/chaos
 * for root, and in /run/user/UID/chaos for other users, or in /tmp/chaos-UID if there is no
 * /run/user/UID, as in a cron job. The run locks ID/lock with flock(2) and serves requests on the
 * socket ID/control. If the lock is free, the run has crashed. No fault depends on this directory:
 * faults end with their process, or at their deadlines.
 */
#ifndef CHAOS_RUN_REGISTRY_H
#define CHAOS_RUN_REGISTRY_H

#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define REGISTRY_ROOT_PARENT "/run"
#define REGISTRY_USERS_PARENT "/run/user"
#define REGISTRY_TMP_PARENT "/tmp"
#define REGISTRY_NAME "chaos"

/* The files that a run publishes for other processes: what its faults apply to, and its status. */
#define REGISTRY_SCOPE "scope.json"
#define REGISTRY_LIVE "live.json"

/* The phase of a run that is writing its report. */
#define PHASE_REPORT "report"

struct registration;

/* Writes the directory in which the caller's runs are registered to @buf, and returns @buf. */
char *registry__dir(char *buf, size_t size);

/*
 * Registers a run as @id, or as @id-2 and so on if that exists. @info is written to its info.json.
 */
int registration__create(const char *id, json_t *info, struct registration **ret,
			 struct error *err);
const char *registration__id(const struct registration *s);
/* The listening control socket. */
int registration__fd(const struct registration *s);
/*
 * Accepts one request and replies with @status, which is borrowed. A "stop" request also sets
 * *@ret_stop. An unresponsive client can block this for at most 100 ms.
 */
void registration__serve(struct registration *s, const json_t *status, bool *ret_stop);
/*
 * Sends @status to the client of the latest stop request, if any. It replaces the first response.
 */
void registration__send_final(struct registration *s, const json_t *status);
/* Atomically replaces the file @name (REGISTRY_SCOPE or REGISTRY_LIVE) with @j. */
int registration__publish(struct registration *s, const char *name, const json_t *j);
void registration__remove(struct registration *s); /* accepts NULL */

/* ---- the runs of other processes ---- */

struct registry_owner {
	uid_t uid;
	bool in_tmp; /* the directory is in REGISTRY_TMP_PARENT */
};

struct registry_entry {
	char id[128];
	struct registry_owner owner; /* @info and responses come from this user and are untrusted */
	bool alive;
	json_t *info; /* may be NULL if the directory is incomplete */
};

/*
 * Lists the runs of the caller, sorted by start time. For root it lists those of all users, up to
 * 16 of each other user. The caller frees the list, which may be empty, with registry__free_list().
 */
int registry__list(struct registry_entry **ret, size_t *ret_n);
void registry__free_list(struct registry_entry *v, size_t n);

/*
 * Sends a request to a live run. Returns its response as a new reference, or NULL with @err set.
 * The timeout is 3 s.
 */
json_t *registry__request(const struct registry_entry *e, const char *request, struct error *err);
/*
 * Stops a live run, and waits at most 15 s for its end. @ret_status gets its last status, unless it
 * has ended by itself meanwhile.
 */
int registry__stop(const struct registry_entry *e, json_t **ret_status, struct error *err);
/* Reads the file @name that a run has published. Returns NULL if it is missing or unreadable. */
json_t *registry__published(const struct registry_entry *e, const char *name);
/*
 * Returns true if the run is writing its report. It then does not respond, and must not be killed.
 */
bool registry__is_reporting(const struct registry_entry *e);
/* The pid in an info.json, or 0 if it has no valid one. */
pid_t registry__pid(const json_t *info);
/* Waits until the lock of the run is released. Returns 0, or -ETIME after @timeout_ns. */
int registry__wait_exit(const struct registry_entry *e, int64_t timeout_ns);
/*
 * Sends SIGKILL to the process of the run. Returns -EPERM if that process does not belong to the
 * run's owner.
 */
int registry__kill(const struct registry_entry *e);
/* Removes the directory of a dead run. */
int registry__remove_stale(const struct registry_entry *e);

#endif
