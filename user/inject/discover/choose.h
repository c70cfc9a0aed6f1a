/* SPDX-License-Identifier: GPL-2.0-only */
/* choose.h: flags what each kind of selector matches. -ENOENT, -ESRCH, -EINVAL with a message. */
#ifndef CHAOS_DISCOVER_CHOOSE_H
#define CHAOS_DISCOVER_CHOOSE_H

#include "inject/discover/internal.h"

/* A flag for each process and for each namespace. A namespace may match without a process in it. */
struct chosen {
	bool *process, *netns;
	const struct pod_subset *only; /* of pods; NULL: all that match */
};

typedef int choose_fn(const struct snapshot *s, const struct selector_query *t, struct chosen *c,
		      struct error *err);

choose_fn choose__processes, choose__cgroup, choose__unit, choose__container, choose__pods,
	choose__netns, choose__cidr, choose__interface;

/* Set the flag of all descendants of the processes that have it. */
void choose__descendants(const struct snapshot *s, bool *process);

/* Flag all processes of the cgroups whose flag is set. False: there are none. */
bool choose__of_cgroups(const struct snapshot *s, const bool *cgroup, struct chosen *c);

/* Say why there is no process @pid. -ESRCH, or -EINVAL if it is the id of a thread. */
int choose__no_process(const struct snapshot *s, pid_t pid, struct error *err);

/* -ENOENT: there is no @what `@value`; suggests the most like it of @n names (NULL: without). */
int choose__none_of(const struct snapshot *s, const char *what, const char *value, size_t n,
		    const char *(*name)(const struct snapshot *s, size_t i), struct error *err);

/* Such a @name(): a member of the snapshot. */
#define CHOOSE_NAME(name, member)                                   \
	static const char *name(const struct snapshot *s, size_t i) \
	{                                                           \
		return s->member;                                   \
	}

#endif
