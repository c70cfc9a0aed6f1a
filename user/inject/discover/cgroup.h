/* SPDX-License-Identifier: GPL-2.0-only */
/* cgroup.h: derives the unit, containers and pod from the path of a cgroup. Does no I/O. */
#ifndef CHAOS_DISCOVER_CGROUP_H
#define CHAOS_DISCOVER_CGROUP_H

#include "inject/discover/discover.h"

enum { CGROUP_MAX_CONTAINERS = 4, CGROUP_MAX_ID = 65 };

struct cgroup_info {
	char unit[256]; /* "" if none */
	struct {
		char id[CGROUP_MAX_ID];
		enum discover_runtime runtime;
	} containers[CGROUP_MAX_CONTAINERS]; /* outermost first */
	size_t n_containers;
	char pod[CGROUP_MAX_ID]; /* "" if none */
	bool podman_pod;
	size_t kubepods; /* where the kubelet's part of the path starts, or 0 */
};

void cgroup__parse_path(const char *path, struct cgroup_info *ret);
/* Does @name have a unit suffix, such as .service or .slice? */
bool cgroup__has_suffix(const char *name, size_t n);
/*
 * Returns whether the path component is the unit @name, which may be a glob and must include the
 * unit suffix.
 */
bool cgroup__is_unit(const char *component, size_t n, const char *name);
/* Replace systemd's \xNN by the byte, into @buf, which is returned. */
const char *cgroup__unescape(const char *s, size_t n, char *buf, size_t size);
bool cgroup__is_hex_id(const char *s, size_t n); /* 64 hexadecimal digits */

/*
 * If nothing uses the v2 hierarchy, all processes are in its root, and the v1 path is more useful.
 */
const char *cgroup__effective_path(const char *v2, const char *v1);

#endif
