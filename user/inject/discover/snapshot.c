// SPDX-License-Identifier: GPL-2.0-only
#include "inject/discover/internal.h"

#include "lib/algo/binary_search.h"

#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <string.h>
#include <sys/stat.h>

enum { MAX_MOUNTINFO = 16 * 1024 * 1024 };

const char *taking__intern(struct taking *t, const char *str)
{
	uint32_t i = intern__put(&t->strings, str, strlen(str));

	if (i == t->n_strings)
		*ARRAY_ADD(t->string_v, t->n_strings) = arena__str(t->s->arena, str);
	return t->string_v[i];
}

uint32_t taking__container(struct taking *t, const char *id, enum discover_runtime runtime)
{
	struct snapshot *s = t->s;
	uint32_t i = intern__put(&t->containers, id, strlen(id));

	if (i == s->n_containers)
		*ARRAY_ADD(s->containers, s->n_containers) =
			(struct discover_container){.id = arena__str(s->arena, id),
						    .runtime = runtime,
						    .parent = DISCOVER_NONE,
						    .pod = DISCOVER_NONE};
	return i;
}

uint32_t taking__pod(struct taking *t, const char *uid)
{
	struct snapshot *s = t->s;
	uint32_t i = intern__put(&t->pods, uid, strlen(uid));

	if (i == s->n_pods)
		*ARRAY_ADD(s->pods, s->n_pods) =
			(struct discover_pod){.uid = arena__str(s->arena, uid)};
	return i;
}

/*
 * The id of the v2 cgroup @path. It is in the file handle of its directory; since Linux 5.5 it is
 * also the inode number. 0: the cgroup has gone, or is not below the mount.
 */
static uint64_t cgroup_id(const struct snapshot *s, const char *path)
{
	union {
		struct file_handle h;
		char room[sizeof(struct file_handle) + 2 * sizeof(uint64_t)];
	} u = {.h.handle_bytes = 2 * sizeof(uint64_t)};
	size_t base = s->cgroup_mount ? strlen(s->cgroup_base) : 0;
	_cleanup_free_ char *full = NULL;
	struct stat st;
	uint64_t id;
	int mount;

	if (!s->cgroup_mount || strncmp(path, s->cgroup_base, base) != 0)
		return 0;
	full = xasprintf("%s%s", s->cgroup_mount, path + base);
	if (name_to_handle_at(AT_FDCWD, full, &u.h, &mount, 0) == 0 &&
	    u.h.handle_bytes == sizeof(id)) {
		memcpy(&id, u.h.f_handle, sizeof(id));
		return id;
	}
	return stat(full, &st) == 0 ? st.st_ino : 0;
}

/* If nothing uses the v2 hierarchy, all processes are in its root. Then the v1 path tells more. */
static const char *telling(const char *v2, const char *v1)
{
	return v2 && (v2[1] || !v1) ? v2 : v1;
}

/*
 * If we run in a pod, as the agent does, find where its kubelet has its pods: they are all in one
 * place. A path with `kubepods` elsewhere was not made by this kubelet.
 */
static void find_kubelet(struct taking *t)
{
	_cleanup_free_ char *buf = NULL;
	const char *v2, *v1, *path;
	struct cgroup_facts f;
	size_t n;

	if (file__read_at(t->proc, "self/cgroup", MAX_CGROUP, false, &buf, &n) ||
	    procfs__parse_cgroup(buf, &v2, &v1))
		return;
	path = telling(v2, v1);
	cgroup__facts(path, &f);
	if (f.pod[0] && !f.podman_pod && f.kubepods)
		t->kubelet = arena__bytes(t->s->arena, path, f.kubepods);
}

/* Add the unit and the pod of a path, and note its containers. */
static void classify(struct taking *t, const char *path, struct discover_cgroup *c)
{
	struct cgroup_facts f;

	cgroup__facts(path, &f);
	if (t->kubelet && !f.podman_pod &&
	    (f.kubepods != strlen(t->kubelet) || strncmp(path, t->kubelet, f.kubepods) != 0))
		f.pod[0] = '\0';
	c->unit = f.unit[0] ? taking__intern(t, f.unit) : NULL;
	c->pod = f.pod[0] ? taking__pod(t, f.pod) : DISCOVER_NONE;
	if (c->pod != DISCOVER_NONE)
		t->s->pods[c->pod].podman = f.podman_pod;
	for (size_t i = 0; i < f.n_containers; i++)
		taking__container(t, f.containers[i].id, f.containers[i].runtime);
}

/* Set the container of @c. A container that has a place of its own is not inside another one. */
static void place(struct taking *t, struct discover_cgroup *c, const struct cgroup_facts *f,
		  const bool *outermost)
{
	for (size_t i = 0; i < f->n_containers; i++) {
		uint32_t k = taking__container(t, f->containers[i].id, f->containers[i].runtime);

		if (i && outermost[k])
			break;
		if (i && c->container != k)
			t->s->containers[k].parent = c->container;
		c->container = k;
	}
	if (c->container != DISCOVER_NONE && c->pod != DISCOVER_NONE)
		t->s->containers[c->container].pod = c->pod;
}

/*
 * Say for each cgroup in which container it is. This is known when all have been read: processes of
 * a container can make cgroups below their own with the id of another container.
 */
static void place_containers(struct taking *t)
{
	_cleanup_free_ bool *outermost = xcalloc(t->s->n_containers, sizeof(*outermost));

	for (int pass = 0; pass < 2; pass++)
		for (size_t i = 0; i < t->s->n_cgroups; i++) {
			struct discover_cgroup *c = &t->s->cgroups[i];
			struct cgroup_facts f;

			cgroup__facts(telling(c->path, c->path_v1), &f);
			if (pass)
				place(t, c, &f, outermost);
			else if (f.n_containers)
				outermost[taking__container(t, f.containers[0].id,
							    f.containers[0].runtime)] = true;
		}
}

uint32_t taking__cgroup(struct taking *t, const char *v2, const char *v1)
{
	struct discover_cgroup c = {.container = DISCOVER_NONE};
	/* A path contains no newline, because the kernel refuses such names. */
	_cleanup_free_ char *key = xasprintf("%s\n%s", v2 ?: "", v1 ?: "");
	uint32_t i = intern__put(&t->cgroups, key, strlen(key));

	if (i < t->s->n_cgroups)
		return i;
	c.path = v2 ? taking__intern(t, v2) : NULL;
	c.path_v1 = v1 ? taking__intern(t, v1) : NULL;
	c.id = v2 ? cgroup_id(t->s, v2) : 0;
	classify(t, telling(v2, v1), &c);
	*ARRAY_ADD(t->s->cgroups, t->s->n_cgroups) = c;
	return i;
}

/* Read user names only from /etc/passwd: other sources could ask a server over the network. */
static void read_users(struct taking *t)
{
	_cleanup_free_ char *path = xasprintf("%s/etc/passwd", t->s->root);
	_cleanup_fclose_ FILE *f = fopen(path, "re");
	struct passwd pw, *found;
	char buf[4096];

	/* If several lines have the same uid, the first one counts. */
	while (f && fgetpwent_r(f, &pw, buf, sizeof(buf), &found) == 0)
		if (intern__put(&t->uids, &pw.pw_uid, sizeof(pw.pw_uid)) == t->n_users)
			*ARRAY_ADD(t->users, t->n_users) = taking__intern(t, pw.pw_name);
}

static void read_mounts(struct taking *t)
{
	_cleanup_free_ char *buf = NULL;
	struct snapshot *s = t->s;
	struct stat st;
	size_t n;
	int r = file__read_at(t->proc, "self/mountinfo", MAX_MOUNTINFO, true, &buf, &n);

	if (fstatat(t->proc, "self/ns/net", &st, 0) == 0)
		t->nsfs = st.st_dev;
	if (r) {
		skipped__count(&s->skipped, r);
		return;
	}
	mounts__parse(buf, s->arena, &t->mounts);
	if (!t->mounts.cgroup2)
		return;
	s->cgroup_mount = arena__printf(s->arena, "%s%s", s->root, t->mounts.cgroup2);
	s->cgroup_base = t->mounts.cgroup2_base;
}

/* The name for `netns:`, if the namespace is mounted in the usual place. */
static const char *name_of(const char *path)
{
	static const char *const places[] = {"/run/netns/", "/var/run/netns/"};

	for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
		size_t n = strlen(places[i]);

		if (strncmp(path, places[i], n) == 0 && path[n] && !strchr(path + n, '/'))
			return path + n;
	}
	return NULL;
}

struct discover_netns *taking__netns(struct taking *t, const struct netns_id *id)
{
	struct snapshot *s = t->s;
	uint32_t i = intern__put(&t->netns, &id->ino, sizeof(id->ino));

	if (i == s->n_netns)
		*ARRAY_ADD(s->netns, s->n_netns) = (struct discover_netns){.id = *id};
	return &s->netns[i];
}

/* Add mounted namespaces, with or without a process. */
static void add_mounted(struct taking *t)
{
	for (size_t m = 0; m < t->mounts.n_netns; m++) {
		const struct netns_mount *mount = &t->mounts.netns[m];
		struct discover_netns *n = taking__netns(t, &mount->id);

		if (!n->name && (name_of(mount->path) || !n->path)) {
			n->path = mount->path;
			n->name = name_of(mount->path);
		}
	}
}

/* A file in /run/netns without a namespace: `ip netns` was interrupted, or it was unmounted. */
static void count_unmounted(struct taking *t)
{
	_cleanup_free_ char *path = xasprintf("%s/run/netns", t->s->root);
	_cleanup_closedir_ DIR *d = opendir(path);
	size_t files = 0, named = 0;

	for (struct dirent *e; d && (e = readdir(d));)
		files += e->d_name[0] != '.';
	for (size_t i = 0; i < t->s->n_netns; i++)
		named += t->s->netns[i].name != NULL;
	if (files > named)
		t->s->skipped.malformed += files - named;
}

static int netns_order(const void *a, const void *b)
{
	const struct discover_netns *x = a, *y = b;

	if (!x->name != !y->name)
		return x->name ? -1 : 1;
	return x->name ? strcmp(x->name, y->name) : COMPARE_2(pid, id.ino);
}

/* Named ones first, then by process. The processes, sorted by pid already, get the new indices. */
static void sort_netns(struct taking *t)
{
	_cleanup_free_ uint32_t *to = NULL;
	struct snapshot *s = t->s;
	struct stat st;

	if (!s->n_netns)
		return;
	for (int kernel = 0; kernel <= 1; kernel++)
		for (size_t i = 0; i < s->n_processes; i++) {
			const struct discover_process *p = &s->processes[i];

			if (p->netns != DISCOVER_NONE && p->kernel == kernel &&
			    !s->netns[p->netns].pid)
				s->netns[p->netns].pid = p->pid;
		}
	to = xcalloc(s->n_netns, sizeof(*to));
	qsort(s->netns, s->n_netns, sizeof(*s->netns), netns_order);
	for (uint32_t i = 0; i < s->n_netns; i++)
		to[intern__find(&t->netns, &s->netns[i].id.ino, sizeof(ino_t))] = i;
	for (size_t i = 0; i < s->n_processes; i++)
		if (s->processes[i].netns != DISCOVER_NONE)
			s->processes[i].netns = to[s->processes[i].netns];
	if (fstatat(t->proc, "self/ns/net", &st, 0) == 0)
		for (size_t i = 0; i < s->n_netns; i++)
			s->netns[i].self = s->netns[i].id.ino == st.st_ino;
}

static int take(struct taking *t)
{
	int r;

	read_mounts(t);
	read_users(t);
	find_kubelet(t);
	r = procfs__read(t);
	if (r)
		return r;
	place_containers(t);
	add_mounted(t);
	count_unmounted(t);
	sort_netns(t);
	if (!t->only_pods)
		runtimes__describe(t);
	return 0;
}

void taking__reset(struct taking *t)
{
	safe_close(t->proc);
	mounts__reset(&t->mounts);
	intern__reset(&t->strings);
	intern__reset(&t->uids);
	intern__reset(&t->cgroups);
	intern__reset(&t->netns);
	intern__reset(&t->containers);
	intern__reset(&t->pods);
	free(t->string_v);
	free(t->users);
}

static int take_some(const char *root, bool only_pods, struct snapshot *ret, struct error *err)
{
	struct snapshot s = {.self = getpid(), .arena = arena__new()};
	_cleanup_free_ char *path = xasprintf("%s/proc", root);
	_cleanup_(taking__reset) struct taking t = {.s = &s, .only_pods = only_pods};
	int r;

	s.root = arena__str(s.arena, root);
	t.proc = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	r = t.proc < 0 ? -errno : take(&t);
	if (r) {
		snapshot__reset(&s);
		return err__set(err, r, "%s: %s", path, strerror(-r));
	}
	*ret = s;
	return 0;
}

int snapshot__take(const char *root, struct snapshot *ret, struct error *err)
{
	return take_some(root, false, ret, err);
}

int snapshot__take_pods(const char *root, struct snapshot *ret, struct error *err)
{
	return take_some(root, true, ret, err);
}

void snapshot__reset(struct snapshot *s)
{
	for (size_t i = 0; i < s->n_netns; i++) {
		netns_scan__reset(&s->netns[i].scan);
		free(s->netns[i].sockets);
		free(s->netns[i].nat);
		free(s->netns[i].traffic);
	}
	free(s->processes);
	free(s->workers);
	free(s->cgroups);
	free(s->containers);
	free(s->pods);
	free(s->netns);
	free(s->owners);
	arena__free(s->arena);
	*s = (struct snapshot){0};
}

const struct discover_process *snapshot__process(const struct snapshot *s, pid_t pid)
{
	size_t i = LOWER_BOUND(s->n_processes, k, s->processes[k].pid < pid);

	return i < s->n_processes && s->processes[i].pid == pid ? &s->processes[i] : NULL;
}

const char *discover_process__args(const struct discover_process *p, char *buf, size_t size)
{
	size_t n = p->argv_len < size - 1 ? p->argv_len : size - 1;

	for (size_t i = 0; i < n; i++)
		buf[i] = p->argv[i] ? p->argv[i] : ' ';
	buf[n] = 0;
	return buf;
}

const char *discover_runtime__name(enum discover_runtime runtime)
{
	static const char *const names[] = {
		[RUNTIME_UNKNOWN] = "container", [RUNTIME_PODMAN] = "podman",
		[RUNTIME_DOCKER] = "docker",	 [RUNTIME_CONTAINERD] = "containerd",
		[RUNTIME_CRIO] = "cri-o",
	};

	return names[runtime];
}
