/* SPDX-License-Identifier: GPL-2.0-only */
/* internal.h: shared by the files of this room only. */
#ifndef CHAOS_DISCOVER_INTERNAL_H
#define CHAOS_DISCOVER_INTERNAL_H

#include "inject/discover/arena.h"
#include "inject/discover/discover.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/file.h"
#include "lib/algo/intern.h"

/* ---- text.c ---- */

/* Read the target of the link @path into @buf. Returns its length or a negative errno. */
ssize_t read__link(int dirfd, const char *path, char *buf, size_t size);
/* Parse a decimal number of at most @max, with nothing before or after it. */
bool read__number(const char *s, uint64_t max, uint64_t *ret);
/* Count something that could not be read; the negative errno @r is the reason. */
void skipped__count(struct discover_skipped *s, int r);

/*
 * Does all of @text match @glob? * is any number of bytes, ? is one. There are no classes and no
 * escapes, because names of units and arguments often contain [ and \\. It takes at most time in
 * proportion to the product of the lengths.
 */
bool glob__matches(const char *glob, const char *text);

/* ---- mounts.c ---- */

/* A network namespace that is mounted somewhere, by /proc/self/mountinfo. */
struct netns_mount {
	struct netns_id id;
	const char *path; /* in the arena of the snapshot */
};

struct mounts {
	const char *cgroup2;	  /* mount point of the v2 hierarchy, NULL: none */
	const char *cgroup2_base; /* the part of the hierarchy that is mounted there; "" for all */
	struct netns_mount *netns;
	size_t n_netns;
};

void mounts__parse(char *mountinfo, struct arena *arena, struct mounts *ret);
void mounts__reset(struct mounts *m);

/* ---- cgroup.c: what the path of a cgroup says about it; pure ---- */

enum { FACTS_CONTAINERS = 4, FACTS_ID = 65 };

struct cgroup_facts {
	char unit[256]; /* "" none */
	struct {
		char id[FACTS_ID];
		enum discover_runtime runtime;
	} containers[FACTS_CONTAINERS]; /* outermost first */
	size_t n_containers;
	char pod[FACTS_ID]; /* "": none */
	bool podman_pod;
	size_t kubepods; /* where the kubelet's part of the path begins; 0: it has none */
};

void cgroup__facts(const char *path, struct cgroup_facts *ret);
/* Does @name end as units do, with .service, .slice or so? */
bool cgroup__has_suffix(const char *name, size_t n);
/* Is @component of a path the unit @name? @name may be a glob. Its suffix must be there. */
bool cgroup__is_unit(const char *component, size_t n, const char *name);
/* Replace systemd's \xNN by the byte, into @buf, which is returned. */
const char *cgroup__unescape(const char *s, size_t n, char *buf, size_t size);
bool cgroup__is_hex_id(const char *s, size_t n); /* 64 hexadecimal digits */

/* ---- procfs.c ---- */

/* State while a snapshot is being taken. */
struct taking {
	struct snapshot *s;
	int proc; /* directory */
	struct intern strings, uids;
	const char **string_v, **users; /* by number in @strings, in @uids */
	size_t n_strings, n_users;
	/* Their numbers are the indices in the snapshot. */
	struct intern cgroups, netns, containers, pods;
	dev_t nsfs;
	struct mounts mounts;
	/* above the pods of the kubelet that runs us, as "/"; NULL: none does */
	const char *kubelet;
	bool only_pods; /* snapshot__take_pods() */
};

enum { MAX_CGROUP = 256 * 1024 }; /* bytes of /proc/PID/cgroup */

int procfs__read(struct taking *t);

/* Parsers for the files of a process; pure. They take the whole text; 0 or -EBADMSG. */
/* Also -ESRCH: a zombie. Sets ppid, kernel, start. */
int procfs__parse_stat(const char *stat, struct discover_process *p);
int procfs__parse_uid(const char *status, uid_t *ret);	/* the effective one */
int procfs__parse_tgid(const char *status, pid_t *ret); /* the process that a thread belongs to */
/* In place. Paths begin with '/'; one of the two may be NULL. */
int procfs__parse_cgroup(char *text, const char **ret_v2, const char **ret_v1);

/* Store @str in the arena. Equal strings get the same pointer. */
const char *taking__intern(struct taking *t, const char *str);
/* The entry of a container or pod; a new one is added. */
uint32_t taking__container(struct taking *t, const char *id, enum discover_runtime runtime);
uint32_t taking__pod(struct taking *t, const char *uid);
/* The same for a network namespace. */
struct discover_netns *taking__netns(struct taking *t, const struct netns_id *id);
/* The entry for the two paths in /proc/PID/cgroup; either may be NULL. */
uint32_t taking__cgroup(struct taking *t, const char *v2, const char *v1);
/* Free what only the taking needs. */
void taking__reset(struct taking *t);

/* ---- runtimes.c: names and labels, from the files of container runtimes ---- */

void runtimes__describe(struct taking *t);

/* Parsers for these files; pure. They ignore NULL and JSON that has another form. */
struct json_t;
void runtimes__take_config(struct taking *t, struct discover_container *c, struct json_t *j);
void runtimes__take_docker(struct taking *t, struct discover_container *c, struct json_t *j);
void runtimes__take_podman(struct taking *t, struct json_t *list);
/* Parse podman's database. False: one of its containers or pods is not in it. */
bool runtimes__take_libpod(struct taking *t, const char *db, size_t len);
/* Parse the name of a directory in /var/log/pods. Changes @name in place. */
void runtimes__take_log_dir(struct taking *t, char *directory);
/* If @p is a conmon: its container's name, and in @bundles (by container) its directory. */
void runtimes__take_conmon(struct taking *t, const struct discover_process *p,
			   const char **bundles);
/* The directory for Docker's data in daemon.json. NULL: the file does not set it. */
const char *runtimes__docker_root(struct taking *t, const struct json_t *daemon);

/* The namespace @n; fd or negative errno. */
int snapshot__open_netns(const struct snapshot *s, const struct discover_netns *n);

/* ---- network.c, watch.c: netlink messages, which other processes can send as well ---- */

struct nlmsghdr;

/* For a dump of sock_diag. */
struct listing {
	struct discover_netns *netns;
	enum discover_proto proto;
	bool traffic; /* also read counters */
};
int listing__take(const struct nlmsghdr *h, void *data); /* for libmnl */

/* A datagram of the proc connector. */
void changes__take(struct changes *c, const void *datagram, size_t len);

#endif
