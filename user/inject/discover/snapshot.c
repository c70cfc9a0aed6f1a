// SPDX-License-Identifier: GPL-2.0-only
#include "inject/discover/discover.h"

#include "inject/discover/cgroup.h"
#include "inject/discover/procfs.h"
#include "inject/discover/runtimes.h"
#include "lib/algo/binary_search.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/file.h"
#include "lib/os/netlink.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <pwd.h>
#include <string.h>
#include <sys/stat.h>

enum { MAX_MOUNTINFO = 16 * 1024 * 1024 };

/*
 * If we run in a pod, as the agent does, find the cgroup below which its kubelet keeps all pods. A
 * path with `kubepods` elsewhere was not created by this kubelet.
 */
static void find_kubelet(struct snapshot_builder *builder)
{
	_cleanup_free_ char *buf = NULL;
	const char *v2, *v1, *path;
	struct cgroup_info f;
	size_t n;

	if (file__read_at(builder->proc, "self/cgroup", MAX_CGROUP, false, &buf, &n) ||
	    procfs__parse_cgroup(buf, &v2, &v1))
		return;
	path = cgroup__effective_path(v2, v1);
	cgroup__parse_path(path, &f);
	if (f.pod[0] && !f.podman_pod && f.kubepods)
		builder->kubelet = arena__bytes(builder->s->arena, path, f.kubepods);
}

/* Set the container of @c. One that is outermost in any path is not nested in another one. */
static void assign_container(struct snapshot_builder *builder, struct discover_cgroup *c,
			     const struct cgroup_info *f, const bool *outermost)
{
	for (size_t i = 0; i < f->n_containers; i++) {
		uint32_t k = snapshot_builder__container(builder, f->containers[i].id,
							 f->containers[i].runtime);

		if (i && outermost[k])
			break;
		if (i && c->container != k)
			builder->s->containers[k].parent = c->container;
		c->container = k;
	}
	if (c->container != DISCOVER_NONE && c->pod != DISCOVER_NONE)
		builder->s->containers[c->container].pod = c->pod;
}

/*
 * Assign each cgroup to its container. This needs all cgroups, because a container's processes can
 * create cgroups below their own with the ID of another container.
 */
static void assign_containers(struct snapshot_builder *builder)
{
	_cleanup_free_ bool *outermost = xcalloc(builder->s->n_containers, sizeof(*outermost));

	for (int pass = 0; pass < 2; pass++)
		for (size_t i = 0; i < builder->s->n_cgroups; i++) {
			struct discover_cgroup *c = &builder->s->cgroups[i];
			struct cgroup_info f;

			cgroup__parse_path(cgroup__effective_path(c->path, c->path_v1), &f);
			if (pass)
				assign_container(builder, c, &f, outermost);
			else if (f.n_containers)
				outermost[snapshot_builder__container(builder, f.containers[0].id,
								      f.containers[0].runtime)] =
					true;
		}
}

/* Read user names only from /etc/passwd, because NSS could query a server over the network. */
static void read_users(struct snapshot_builder *builder)
{
	_cleanup_free_ char *path = xasprintf("%s/etc/passwd", builder->s->root);
	_cleanup_fclose_ FILE *f = fopen(path, "re");
	struct passwd pw, *found;
	char buf[4096];

	/* If several lines have the same UID, the first one wins. */
	while (f && fgetpwent_r(f, &pw, buf, sizeof(buf), &found) == 0)
		if (intern__put(&builder->uids, &pw.pw_uid, sizeof(pw.pw_uid)) == builder->n_users)
			*ARRAY_ADD(builder->users, builder->n_users) =
				snapshot_builder__intern(builder, pw.pw_name);
}

static void read_mounts(struct snapshot_builder *builder)
{
	_cleanup_free_ char *buf = NULL;
	struct snapshot *s = builder->s;
	struct stat st;
	size_t n;
	int r = file__read_at(builder->proc, "self/mountinfo", MAX_MOUNTINFO, true, &buf, &n);

	if (fstatat(builder->proc, "self/ns/net", &st, 0) == 0)
		builder->nsfs = st.st_dev;
	if (r) {
		skipped__count(&s->skipped, r);
		return;
	}
	mounts__parse(buf, s->arena, &builder->mounts);
	if (!builder->mounts.cgroup2)
		return;
	s->cgroup_mount = arena__printf(s->arena, "%s%s", s->root, builder->mounts.cgroup2);
	s->cgroup_base = builder->mounts.cgroup2_base;
}

/* Returns the name for `netns:`, if the namespace is mounted in the usual directory. */
static const char *name_of(const char *path)
{
	static const char *const dirs[] = {"/run/netns/", "/var/run/netns/"};

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
		size_t n = strlen(dirs[i]);

		if (strncmp(path, dirs[i], n) == 0 && path[n] && !strchr(path + n, '/'))
			return path + n;
	}
	return NULL;
}

/* Add mounted namespaces, with or without a process. */
static void add_mounted(struct snapshot_builder *builder)
{
	for (size_t m = 0; m < builder->mounts.n_netns; m++) {
		const struct netns_mount *mount = &builder->mounts.netns[m];
		struct discover_netns *n = snapshot_builder__netns(builder, &mount->id);

		if (!n->name && (name_of(mount->path) || !n->path)) {
			n->path = mount->path;
			n->name = name_of(mount->path);
		}
	}
}

/*
 * Counts files in /run/netns without a namespace, left by an interrupted `ip netns` or an unmount.
 */
static void count_unmounted(struct snapshot_builder *builder)
{
	_cleanup_free_ char *path = xasprintf("%s/run/netns", builder->s->root);
	_cleanup_closedir_ DIR *d = opendir(path);
	size_t files = 0, named = 0;

	for (struct dirent *e; d && (e = readdir(d));)
		files += e->d_name[0] != '.';
	for (size_t i = 0; i < builder->s->n_netns; i++)
		named += builder->s->netns[i].name != NULL;
	if (files > named)
		builder->s->skipped.malformed += files - named;
}

static int netns_order(const void *a, const void *b)
{
	const struct discover_netns *x = a, *y = b;

	if (!x->name != !y->name)
		return x->name ? -1 : 1;
	return x->name ? strcmp(x->name, y->name) : COMPARE_2(pid, id.ino);
}

/* Sort named namespaces first, then by pid, and update the indices in the processes. */
static void sort_netns(struct snapshot_builder *builder)
{
	_cleanup_free_ uint32_t *to = NULL;
	struct snapshot *s = builder->s;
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
		to[intern__find(&builder->netns, &s->netns[i].id.ino, sizeof(ino_t))] = i;
	for (size_t i = 0; i < s->n_processes; i++)
		if (s->processes[i].netns != DISCOVER_NONE)
			s->processes[i].netns = to[s->processes[i].netns];
	if (fstatat(builder->proc, "self/ns/net", &st, 0) == 0)
		for (size_t i = 0; i < s->n_netns; i++)
			s->netns[i].self = s->netns[i].id.ino == st.st_ino;
}

static int build(struct snapshot_builder *builder)
{
	int r;

	read_mounts(builder);
	read_users(builder);
	find_kubelet(builder);
	r = procfs__read(builder);
	if (r)
		return r;
	assign_containers(builder);
	add_mounted(builder);
	count_unmounted(builder);
	sort_netns(builder);
	if (builder->scope == SNAPSHOT_OF_ALL)
		runtimes__describe(builder);
	return 0;
}

static int take_snapshot(const char *root, enum snapshot_scope scope, struct snapshot *ret,
			 struct error *err)
{
	struct snapshot s = {.self = getpid(), .arena = arena__new()};
	_cleanup_free_ char *path = xasprintf("%s/proc", root);
	_cleanup_(snapshot_builder__reset) struct snapshot_builder builder = {.s = &s,
									      .scope = scope};
	int r;

	s.root = arena__str(s.arena, root);
	builder.proc = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	r = builder.proc < 0 ? -errno : build(&builder);
	if (r) {
		snapshot__reset(&s);
		return err__set(err, r, "%s: %s", path, strerror(-r));
	}
	*ret = s;
	return 0;
}

int snapshot__take(const char *root, struct snapshot *ret, struct error *err)
{
	return take_snapshot(root, SNAPSHOT_OF_ALL, ret, err);
}

int snapshot__take_pods(const char *root, struct snapshot *ret, struct error *err)
{
	return take_snapshot(root, SNAPSHOT_OF_PODS, ret, err);
}

int snapshot__take_netns(const char *root, struct snapshot *ret, struct error *err)
{
	return take_snapshot(root, SNAPSHOT_OF_NETNS, ret, err);
}

void snapshot__reset(struct snapshot *s)
{
	for (size_t i = 0; i < s->n_netns; i++) {
		netns_scan__reset(&s->netns[i].scan);
		free(s->netns[i].sockets);
		free(s->netns[i].nat);
		free(s->netns[i].traffic);
		cleanup_mnl(&s->netns[i].closed);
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

/* Returns whether the process @pid has a descriptor that /proc shows as @target. */
static bool has_open(const struct snapshot *s, pid_t pid, const char *target)
{
	_cleanup_free_ char *path = xasprintf("%s/proc/%d/fd", s->root, pid);
	_cleanup_closedir_ DIR *d = opendir(path);
	char link[64];

	for (const struct dirent *e; d && (e = readdir(d));)
		if (file__read_link(dirfd(d), e->d_name, link, sizeof(link)) >= 0 &&
		    !strcmp(link, target))
			return true;
	return false;
}

/* Returns whether the descriptor @fd of @p is a pipe that @ssh has open too. */
static bool shares_pipe(const struct snapshot *s, const struct discover_process *p, int fd,
			const struct discover_process *ssh)
{
	_cleanup_free_ char *path = xasprintf("%s/proc/%d/fd/%d", s->root, p->pid, fd);
	char link[64];

	return file__read_link(AT_FDCWD, path, link, sizeof(link)) >= 0 &&
	       !strncmp(link, "pipe:", strlen("pipe:")) && has_open(s, ssh->pid, link);
}

/* A master with ControlPersist forks into the background, and leaves its ProxyCommand an orphan. */
static bool is_piped_to_master(const struct snapshot *s, const struct discover_process *p)
{
	for (const struct discover_process *q = s->processes; q < s->processes + s->n_processes;
	     q++)
		if (!strcmp(q->comm, "ssh") && !strncmp(q->argv, "ssh: ", strlen("ssh: ")) &&
		    shares_pipe(s, p, STDIN_FILENO, q) && shares_pipe(s, p, STDOUT_FILENO, q))
			return true;
	return false;
}

/*
 * Other programs that an SSH session runs in the foreground, such as a server or its client, are
 * part of the system under test, so the name counts too.
 */
static bool is_relay(const struct discover_process *p)
{
	static const char *const names[] = {"nc",     "nc.openbsd", "nc.traditional", "ncat",
					    "netcat", "socat",	    "socat1"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (!strcmp(p->comm, names[i]))
			return true;
	return false;
}

static bool is_sshd(const struct discover_process *p)
{
	return !strncmp(p->comm, "sshd", strlen("sshd"));
}

bool snapshot__is_ssh(const struct snapshot *s, const struct discover_process *p)
{
	const struct discover_process *q = p;

	if (is_sshd(p) || is_piped_to_master(s, p))
		return true;
	/* The bound ends the loop if /proc reports a cycle of parents. */
	for (size_t steps = 0; q && steps <= s->n_processes; steps++) {
		if (!strcmp(q->comm, "ssh"))
			return true;
		if (is_sshd(q) && is_relay(p) && shares_pipe(s, p, STDIN_FILENO, q) &&
		    shares_pipe(s, p, STDOUT_FILENO, q))
			return true;
		q = snapshot__process(s, q->ppid);
	}
	return false;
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
