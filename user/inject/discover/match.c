// SPDX-License-Identifier: GPL-2.0-only
/*
 * match.c: finds the processes that a selector matches, and their namespaces and cgroups. For
 * speed, containers, pods, cgroups and namespaces are matched once, and not again for each of their
 * processes.
 */
#include "inject/discover/choose.h"

#include "lib/str/suggest.h"

#include <string.h>

/* ---- for the files choose_*.c ---- */

int choose__none_of(const struct snapshot *s, const char *what, const char *value, size_t n,
		    const char *(*name)(const struct snapshot *s, size_t i), struct error *err)
{
	_cleanup_free_ const char **words = xcalloc(n, sizeof(*words));
	_cleanup_(intern__reset) struct intern seen = {0};
	const char *near;
	size_t k = 0;

	for (size_t i = 0; i < n; i++) {
		const char *w = name(s, i);

		if (w && intern__put(&seen, w, strlen(w)) == k)
			words[k++] = w;
	}
	near = suggest__closest(value, words, k);
	if (near)
		return err__set(err, -ENOENT, "no %s `%s`; did you mean `%s`?", what, value, near);
	return err__set(err, -ENOENT, "no %s `%s`; `chaos targets` lists what there is", what,
			value);
}

/* There is no process with this pid: it has ended, or it is a thread of another process. */
int choose__no_process(const struct snapshot *s, pid_t pid, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/proc/%d/status", s->root, pid), *status = NULL;
	const struct discover_process *p;
	size_t n;
	int tgid;

	if (file__read_at(AT_FDCWD, path, 4096, true, &status, &n) < 0 ||
	    procfs__parse_tgid(status, &tgid) < 0)
		return err__set(err, -ESRCH, "no process %d", pid);
	if (tgid == pid)
		return err__set(err, -ESRCH, "process %d has ended or has just begun", pid);
	p = snapshot__process(s, tgid);
	return err__set(err, -EINVAL,
			"%d is a thread of process %d%s%s%s; processes are chosen whole: pid:%d",
			pid, tgid, p ? " (" : "", p ? p->comm : "", p ? ")" : "", tgid);
}

void choose__descendants(const struct snapshot *s, bool *process)
{
	_cleanup_free_ uint32_t *path = xcalloc(s->n_processes + 1, sizeof(*path));
	_cleanup_free_ bool *known = xcalloc(s->n_processes + 1, sizeof(*known));

	for (uint32_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		bool in = false;
		size_t n = 0;

		/* Go up to an ancestor whose flag is known, then copy that flag back down. */
		while (p) {
			uint32_t k = (uint32_t)(p - s->processes);

			if (process[k] || known[k]) {
				in = process[k];
				break;
			}
			known[k] = true; /* also ends a loop, which only a forged /proc has */
			path[n++] = k;
			p = p->ppid ? snapshot__process(s, p->ppid) : NULL;
		}
		while (n)
			process[path[--n]] = in;
	}
}

bool choose__of_cgroups(const struct snapshot *s, const bool *cgroup, struct chosen *c)
{
	bool any = false;

	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];

		c->process[i] = p->cgroup != DISCOVER_NONE && cgroup[p->cgroup];
		any |= c->process[i];
	}
	return any;
}

/* ---- one selector ---- */

static void chosen__reset(struct chosen *c)
{
	free(c->process);
	free(c->netns);
	*c = (struct chosen){0};
}

static void chosen__init(const struct snapshot *s, struct chosen *c)
{
	c->process = xcalloc(s->n_processes + 1, sizeof(bool));
	c->netns = xcalloc(s->n_netns + 1, sizeof(bool));
}

static int choose(const struct snapshot *s, const struct selector_query *t, struct chosen *c,
		  struct error *err)
{
	static choose_fn *const by_kind[] = {
		[SELECTOR_PROCESS] = choose__processes, [SELECTOR_CGROUP] = choose__cgroup,
		[SELECTOR_UNIT] = choose__unit,		[SELECTOR_CONTAINER] = choose__container,
		[SELECTOR_PODS] = choose__pods,		[SELECTOR_NETNS] = choose__netns,
		[SELECTOR_CIDR] = choose__cidr,		[SELECTOR_INTERFACE] = choose__interface,
	};

	return by_kind[t->kind](s, t, c, err);
}

/* ---- the result ---- */

/* Remove what the excludes match. It is no error if they match nothing. */
static int exclude(const struct snapshot *s, const struct selector_query *t, struct chosen *c,
		   struct error *err)
{
	for (size_t k = 0; k < t->n_excludes; k++) {
		_cleanup_(chosen__reset) struct chosen out = {0};
		int r;

		chosen__init(s, &out);
		r = choose(s, &t->excludes[k], &out, err);
		if (r == -ENOENT || r == -ESRCH)
			continue;
		if (r)
			return r;
		for (size_t i = 0; i < s->n_processes; i++)
			c->process[i] &= !out.process[i];
		for (size_t i = 0; i < s->n_netns; i++)
			c->netns[i] &= !out.netns[i];
	}
	return 0;
}

/*
 * chaos must never be its own target. This removes its process, and its descendants that run the
 * same program. Other programs that it has started, as the servers of a lab, may be matched.
 */
static size_t leave_out_self(const struct snapshot *s, struct chosen *c)
{
	_cleanup_free_ bool *own = xcalloc(s->n_processes + 1, sizeof(*own));
	const struct discover_process *self = snapshot__process(s, s->self);
	size_t n = 0;

	if (!self)
		return 0;
	own[self - s->processes] = true;
	choose__descendants(s, own);
	for (size_t i = 0; i < s->n_processes; i++) {
		own[i] = own[i] && strcmp(s->processes[i].exe, self->exe) == 0;
		n += own[i] && c->process[i];
		c->process[i] &= !own[i];
	}
	return n;
}

/* The indices of the flags that are set. */
static uint32_t *indices(const bool *flags, size_t n, size_t *ret_n)
{
	uint32_t *v = NULL;

	*ret_n = 0;
	for (uint32_t i = 0; i < n; i++)
		if (flags[i])
			*ARRAY_ADD(v, *ret_n) = i;
	return v;
}

/* Does no process outside the match share a v2 cgroup with one in it? */
static bool are_exact(const struct snapshot *s, const bool *process)
{
	_cleanup_(intern__reset) struct intern inside = {0};
	bool exact = true;

	for (size_t i = 0; i < s->n_processes; i++) {
		uint32_t k = s->processes[i].cgroup;
		uint64_t id = k == DISCOVER_NONE ? 0 : s->cgroups[k].id;

		if (!process[i])
			continue;
		exact &= id != 0;
		intern__put(&inside, &id, sizeof(id));
	}
	for (size_t i = 0; i < s->n_processes && exact; i++) {
		uint32_t k = s->processes[i].cgroup;

		if (!process[i] && k != DISCOVER_NONE)
			exact = intern__find(&inside, &s->cgroups[k].id, sizeof(uint64_t)) ==
				HASH_NONE;
	}
	return exact;
}

static void collect(const struct snapshot *s, struct chosen *c, struct discover_match *m)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));

	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];

		if (c->process[i] && p->netns != DISCOVER_NONE)
			c->netns[p->netns] = true;
		if (c->process[i] && p->cgroup != DISCOVER_NONE)
			cgroup[p->cgroup] = true;
	}
	m->processes = indices(c->process, s->n_processes, &m->n_processes);
	m->netns = indices(c->netns, s->n_netns, &m->n_netns);
	m->cgroups = indices(cgroup, s->n_cgroups, &m->n_cgroups);
	m->cgroups_exact = are_exact(s, c->process);
}

int discover__match(const struct snapshot *s, const struct selector_query *t,
		    struct discover_match *ret, struct error *err)
{
	return discover__match_subset(s, t, NULL, ret, err);
}

int discover__match_subset(const struct snapshot *s, const struct selector_query *t,
			   const struct pod_subset *only, struct discover_match *ret,
			   struct error *err)
{
	_cleanup_(chosen__reset) struct chosen c = {0};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	int r;

	chosen__init(s, &c);
	c.only = only;
	r = choose(s, t, &c, err) ?: exclude(s, t, &c, err);
	if (r)
		return r;
	m.n_self = leave_out_self(s, &c);
	collect(s, &c, &m);
	if (!m.n_processes && !m.n_netns)
		return m.n_self ? err__set(err, -EINVAL,
					   "the selector matches chaos itself and nothing else")
				: err__set(err, -ENOENT,
					   "the excludes leave nothing of what matches");
	*ret = m;
	m = (struct discover_match){0};
	return 0;
}

void discover_match__reset(struct discover_match *m)
{
	free(m->processes);
	free(m->netns);
	free(m->cgroups);
	*m = (struct discover_match){0};
}
