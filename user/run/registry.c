// SPDX-License-Identifier: GPL-2.0-only
/*
 * registry.c: the registry of runs, and their control sockets. Root's directory is /run/chaos, and
 * only root can write to /run. Other users can change their own directories at any moment, so root
 * must not trust them: each path is opened one component at a time relative to its parent, without
 * following symbolic links, and all checks use the opened descriptor.
 */
#include "run/registry.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/file.h"
#include "lib/json.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/file.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>

#define CONTROL_SOCKET "control"
#define LOCK_FILE "lock"
#define INFO_FILE "info.json"

enum {
	SAME_NAME_MAX = 1000,
	OTHERS_MAX = 16,      /* runs listed per other user, so that no user can keep root busy */
	INFO_MAX = 64 * 1024, /* bytes */
	PUBLISHED_MAX = 32 << 20, /* fits the scope of a run with 100,000 members */
	EXIT_POLL_MS = 1,
	STOP_TIMEOUT_S = 15, /* cleanup, including a lab, takes 1-2 s */
};

/*
 * ---- directories ----
 *
 * Functions that open a directory return a descriptor or a negative errno: -EPERM if users other
 * than @uid can write to it, -ELOOP for a symbolic link, and -EXDEV for a mount below the
 * directory.
 */

struct registry_path {
	char parent[32], name[32];
};

static struct registry_path path_of(struct registry_owner owner)
{
	struct registry_path p = {.parent = REGISTRY_ROOT_PARENT, .name = REGISTRY_NAME};

	if (owner.uid && owner.in_tmp) {
		snprintf(p.parent, sizeof(p.parent), REGISTRY_TMP_PARENT);
		snprintf(p.name, sizeof(p.name), REGISTRY_NAME "-%u", (unsigned int)owner.uid);
	} else if (owner.uid) {
		snprintf(p.parent, sizeof(p.parent), REGISTRY_USERS_PARENT "/%u",
			 (unsigned int)owner.uid);
	}
	return p;
}

/*
 * If several users can write to the parent, the sticky bit must protect their files from each
 * other.
 */
static int open_parent(uid_t uid, const struct registry_path *p)
{
	_cleanup_close_ int fd = open(p->parent, O_PATH | O_DIRECTORY | O_CLOEXEC);
	struct stat st;

	if (fd < 0 || fstat(fd, &st) < 0)
		return -errno;
	if (st.st_uid != 0 && st.st_uid != uid)
		return -EPERM;
	if ((st.st_mode & 022) && !(st.st_mode & S_ISVTX))
		return -EPERM;
	return TAKE_FD(fd);
}

/*
 * Only root can mount below root's directory (@uid 0). Below a user's directory we do not cross
 * mounts, because a FUSE file system could block us forever.
 */
static int open_component(int dir, uid_t uid, const char *name, uint64_t flags)
{
	struct open_how how = {.flags = flags | O_CLOEXEC | O_NOFOLLOW,
			       .resolve = RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH |
					  (uid ? RESOLVE_NO_XDEV : 0)};
	int fd = (int)syscall(SYS_openat2, dir, name, &how, sizeof(how));

	return fd < 0 ? -errno : fd;
}

/*
 * Returns @fd if it has this file type, @uid owns it, and nobody else can write to it. Otherwise
 * closes it.
 */
static int verify_owner(int fd, uid_t uid, mode_t type)
{
	_cleanup_close_ int own = fd;
	struct stat st;

	if (own < 0)
		return own;
	if (fstat(own, &st) < 0)
		return -errno;
	if (st.st_uid != uid || (st.st_mode & S_IFMT) != type)
		return -EPERM;
	/* The mode of a socket depends on the umask. Its directory keeps other users out. */
	if (type != S_IFSOCK && (st.st_mode & 022))
		return -EPERM;
	return TAKE_FD(own);
}

static int open_dir(struct registry_owner owner)
{
	const struct registry_path p = path_of(owner);
	_cleanup_close_ int parent = open_parent(owner.uid, &p);

	if (parent < 0)
		return parent;
	return verify_owner(open_component(parent, owner.uid, p.name, O_RDONLY | O_DIRECTORY),
			    owner.uid, S_IFDIR);
}

static int create_dir(struct registry_owner owner)
{
	const struct registry_path p = path_of(owner);
	_cleanup_close_ int parent = open_parent(owner.uid, &p);

	if (parent < 0)
		return parent;
	if (mkdirat(parent, p.name, 0700) < 0 && errno != EEXIST)
		return -errno;
	return open_dir(owner);
}

/* Where the caller's runs are registered. */
static struct registry_owner own_directory(void)
{
	struct registry_owner owner = {.uid = geteuid()};
	const struct registry_path p = path_of(owner);
	_cleanup_close_ int parent = open_parent(owner.uid, &p);

	owner.in_tmp = owner.uid && parent < 0;
	return owner;
}

static int open_run_dir(int dir, uid_t uid, const char *id)
{
	return verify_owner(open_component(dir, uid, id, O_RDONLY | O_DIRECTORY), uid, S_IFDIR);
}

static int open_run_file(int run, uid_t uid, const char *name, mode_t type)
{
	/* O_NONBLOCK keeps a FIFO of that name from blocking us. */
	return verify_owner(
		open_component(run, uid, name, type == S_IFSOCK ? O_PATH : O_RDONLY | O_NONBLOCK),
		uid, type);
}

static void remove_empty_dir(struct registry_owner owner)
{
	const struct registry_path p = path_of(owner);
	_cleanup_close_ int parent = open_parent(owner.uid, &p);

	if (parent >= 0)
		unlinkat(parent, p.name, AT_REMOVEDIR);
}

char *registry__dir(char *buf, size_t size)
{
	const struct registry_path p = path_of(own_directory());

	snprintf(buf, size, "%s/%s", p.parent, p.name);
	return buf;
}

/* ---- the runs of other processes ---- */

/*
 * Returns true if chaos could have generated this name. Users can create any name, including one
 * with terminal escapes.
 */
static bool is_id(const char *s)
{
	size_t n = strspn(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

	return n && !s[n] && s[0] != '.' && n < sizeof(((struct registry_entry *)NULL)->id);
}

static int open_run(const struct registry_entry *e)
{
	_cleanup_close_ int dir = open_dir(e->owner);

	return dir < 0 ? dir : open_run_dir(dir, e->owner.uid, e->id);
}

/* Opens the socket of a run with O_PATH. */
static int open_control(const struct registry_entry *e)
{
	_cleanup_close_ int run = open_run(e);

	return run < 0 ? run : open_run_file(run, e->owner.uid, CONTROL_SOCKET, S_IFSOCK);
}

static bool is_alive(const struct registry_entry *e, int run)
{
	_cleanup_close_ int fd = open_run_file(run, e->owner.uid, LOCK_FILE, S_IFREG);

	return fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) < 0;
}

/* The owner may be writing concurrently, so read() may return only part of the file. */
static json_t *read_json(const struct registry_entry *e, int run, const char *name, size_t max)
{
	_cleanup_close_ int fd = open_run_file(run, e->owner.uid, name, S_IFREG);
	_cleanup_free_ char *text = fd < 0 ? NULL : xmalloc(max);
	size_t len = 0;
	ssize_t n = 1;

	while (text && len < max && n > 0) {
		n = read(fd, text + len, max - len);
		len += n > 0 ? (size_t)n : 0;
	}
	return len ? json_loadb(text, len, 0, NULL) : NULL;
}

json_t *registry__published(const struct registry_entry *e, const char *name)
{
	_cleanup_close_ int run = open_run(e);

	return run < 0 ? NULL : read_json(e, run, name, PUBLISHED_MAX);
}

bool registry__is_reporting(const struct registry_entry *e)
{
	json_auto_t *live = registry__published(e, REGISTRY_LIVE);

	return !strcmp(json__text(live, "phase", ""), PHASE_REPORT);
}

pid_t registry__pid(const json_t *info)
{
	int64_t pid = json__integer(info, "pid", 0);

	return pid > 1 && pid <= INT32_MAX ? (pid_t)pid : 0;
}

struct registry_entries {
	struct registry_entry *v;
	size_t n;
};

static void add_entry(struct registry_entries *l, int dir, struct registry_owner owner,
		      const char *id)
{
	_cleanup_close_ int run = open_run_dir(dir, owner.uid, id);
	struct registry_entry *e;

	if (run < 0)
		return;
	e = ARRAY_ADD(l->v, l->n);
	e->owner = owner;
	snprintf(e->id, sizeof(e->id), "%.127s", id); /* is_id() has checked the length */
	e->alive = is_alive(e, run);
	e->info = read_json(e, run, INFO_FILE, INFO_MAX);
}

/* A missing directory is not an error; it has no runs. */
static int add_directory(struct registry_entries *l, struct registry_owner owner)
{
	size_t max = owner.uid == geteuid() ? SIZE_MAX : OTHERS_MAX, first = l->n;
	int fd = open_dir(owner);
	_cleanup_closedir_ DIR *d = fd < 0 ? NULL : fdopendir(fd);

	for (struct dirent *e; d && l->n - first < max && (e = readdir(d));)
		if (is_id(e->d_name))
			add_entry(l, dirfd(d), owner, e->d_name);
	return fd < 0 && fd != -ENOENT ? fd : 0;
}

/* Adds the runs of other users, from the subdirectories of @parent whose names match @format. */
static void add_others(struct registry_entries *l, const char *parent, const char *format,
		       bool in_tmp)
{
	_cleanup_closedir_ DIR *d = opendir(parent);

	for (struct dirent *e; d && (e = readdir(d));) {
		struct registry_owner owner = {.in_tmp = in_tmp};
		char name[32];

		if (sscanf(e->d_name, format, &owner.uid) != 1 || !owner.uid)
			continue;
		snprintf(name, sizeof(name), format, owner.uid);
		if (!strcmp(name, e->d_name))
			add_directory(l, owner);
	}
}

static int by_start(const void *a, const void *b)
{
	const struct registry_entry *x = a, *y = b;
	int64_t start = json__integer(x->info, "started_realtime_ns", 0);
	int64_t other = json__integer(y->info, "started_realtime_ns", 0);

	return CMP(start, other) ?: strcmp(x->id, y->id);
}

int registry__list(struct registry_entry **ret, size_t *ret_n)
{
	const uid_t uid = geteuid();
	struct registry_entries l = {0};
	int r = add_directory(&l, (struct registry_owner){.uid = uid});

	if (uid) {
		/*
		 * Errors are ignored: if another user has created a directory of that name, it
		 * contains no run of the caller.
		 */
		add_directory(&l, (struct registry_owner){.uid = uid, .in_tmp = true});
	} else if (!r) {
		add_others(&l, REGISTRY_USERS_PARENT, "%u", false);
		add_others(&l, REGISTRY_TMP_PARENT, REGISTRY_NAME "-%u", true);
	} else {
		return r;
	}
	if (l.n)
		qsort(l.v, l.n, sizeof(*l.v), by_start);
	*ret = l.v;
	*ret_n = l.n;
	return 0;
}

void registry__free_list(struct registry_entry *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		json_decref(v[i].info);
	free(v);
}

/* ---- terminating and removing runs ---- */

int registry__wait_exit(const struct registry_entry *e, int64_t timeout_ns)
{
	int64_t end = clock__now() + timeout_ns;

	for (;;) {
		_cleanup_close_ int run = open_run(e);

		if (run < 0 || !is_alive(e, run))
			return 0;
		if (clock__now() > end)
			return -ETIME;
		poll(NULL, 0, EXIT_POLL_MS);
	}
}

int registry__kill(const struct registry_entry *e)
{
	pid_t pid = registry__pid(e->info);
	_cleanup_close_ int fd = -1;

	if (!pid)
		return -ESRCH;
	fd = pidfd_open(pid, 0);
	if (fd < 0)
		return -errno;
	/*
	 * Kill only a process that the run's owner could signal too. This is checked after the
	 * pidfd is open, because a pid can be reused but a pidfd cannot.
	 */
	if (file__process_status(pid, "\nUid:") != e->owner.uid)
		return -EPERM;
	return pidfd_send_signal(fd, SIGKILL, NULL, 0) < 0 ? -errno : 0;
}

int registry__remove_stale(const struct registry_entry *e)
{
	static const char *const files[] = {LOCK_FILE,
					    CONTROL_SOCKET,
					    INFO_FILE,
					    REGISTRY_SCOPE,
					    REGISTRY_LIVE,
					    REGISTRY_SCOPE FILE_TMP_SUFFIX,
					    REGISTRY_LIVE FILE_TMP_SUFFIX};
	_cleanup_close_ int dir = open_dir(e->owner);
	_cleanup_close_ int run = dir < 0 ? -1 : open_run_dir(dir, e->owner.uid, e->id);

	if (dir < 0)
		return dir == -ENOENT ? 0 : dir;
	for (size_t i = 0; i < ARRAY_SIZE(files) && run >= 0; i++)
		unlinkat(run, files[i], 0);
	if (unlinkat(dir, e->id, AT_REMOVEDIR) < 0 && errno != ENOENT)
		return -errno;
	remove_empty_dir(e->owner); /* remove the user's directory with its last run */
	return 0;
}

/* ---- the control socket ---- */

enum {
	RESPONSE_MAX = 1 << 20, /* bytes */
	RESPONSE_TIMEOUT_NS = 3 * NS_PER_S,
	SERVE_TIMEOUT_NS = 100 * NS_PER_MS,
};

static void set_timeout(int fd, int64_t left_ns)
{
	struct timeval tv = {.tv_sec = left_ns / NS_PER_S,
			     .tv_usec = left_ns % NS_PER_S / 1000 + 1};

	setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &tv, sizeof(tv));
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &tv, sizeof(tv));
}

static int connect_to(const struct registry_entry *e)
{
	struct sockaddr_un sa = {.sun_family = AF_UNIX};
	_cleanup_close_ int path_fd = open_control(e), fd = -1;

	if (path_fd < 0)
		return path_fd;
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	snprintf(sa.sun_path, sizeof(sa.sun_path), "/proc/self/fd/%d", path_fd);
	set_timeout(fd, RESPONSE_TIMEOUT_NS);
	return connect(fd, (struct sockaddr *)&sa, sizeof(sa)) < 0 ? -errno : TAKE_FD(fd);
}

/* Reads one line, or until the peer closes the connection or @end passes. Returns the length. */
static size_t receive(int fd, char *text, int64_t end)
{
	size_t len = 0;
	ssize_t n = 1;

	while (len < RESPONSE_MAX && n > 0 && !memchr(text, '\n', len)) {
		int64_t left = end - clock__now();

		if (left <= 0)
			break;
		set_timeout(fd, left);
		n = recv(fd, text + len, RESPONSE_MAX - len, 0);
		len += n > 0 ? (size_t)n : 0;
	}
	return len;
}

/* Returns the last of the lines of JSON that have arrived by @end, or NULL. */
static json_t *receive_json(int fd, int64_t end, size_t *ret_len)
{
	_cleanup_free_ char *text = xmalloc(RESPONSE_MAX);
	const size_t len = *ret_len = receive(fd, text, end);
	const char *newline = len ? memrchr(text, '\n', len - 1) : NULL;
	const size_t start = newline ? (size_t)(newline - text) : 0;

	return json_loadb(text + start, len - start, 0, NULL) ?: json_loadb(text, start, 0, NULL);
}

/* @fd gets the connection, which the caller closes. */
static json_t *exchange(const struct registry_entry *e, const char *request, int *fd,
			struct error *err)
{
	int64_t end = clock__now() + RESPONSE_TIMEOUT_NS;
	json_t *response = NULL;
	size_t len = 0;

	/*
	 * The run closes a connection after SERVE_TIMEOUT_NS without a request. On a busy host we
	 * may wait longer than that for a CPU, and then have to connect again.
	 */
	do {
		safe_close(*fd);
		*fd = connect_to(e);
		if (*fd < 0) {
			err__set(err, *fd, "run `%s` does not respond: %s", e->id, strerror(-*fd));
			return NULL;
		}
		if (send(*fd, request, strlen(request), MSG_NOSIGNAL) >= 0)
			response = receive_json(*fd, end, &len);
	} while (!len && clock__now() < end);
	if (!response)
		err__set(err, -EPROTO, "run `%s` did not respond within 3 s (is it stopped?)",
			 e->id);
	return response;
}

json_t *registry__request(const struct registry_entry *e, const char *request, struct error *err)
{
	_cleanup_close_ int fd = -1;

	return exchange(e, request, &fd, err);
}

int registry__stop(const struct registry_entry *e, json_t **ret_status, struct error *err)
{
	_cleanup_close_ int fd = -1;
	json_auto_t *status = exchange(e, "stop", &fd, err);
	size_t len;

	/* A run that is already ending does not respond. */
	if (!status)
		return registry__wait_exit(e, NS_PER_S) ? err->code : 0;
	if (registry__wait_exit(e, STOP_TIMEOUT_S * NS_PER_S))
		return err__set(err, -ETIME, "run `%s` has not ended within %d s", e->id,
				STOP_TIMEOUT_S);
	*ret_status = receive_json(fd, clock__now() + SERVE_TIMEOUT_NS, &len) ?: TAKE_PTR(status);
	return 0;
}

/* Binds through /proc/self/fd, because the real path may be too long for a socket address. */
static int listen_control(int run_fd)
{
	struct sockaddr_un sa = {.sun_family = AF_UNIX};
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0)
		return -errno;
	snprintf(sa.sun_path, sizeof(sa.sun_path), "/proc/self/fd/%d/" CONTROL_SOCKET, run_fd);
	if (bind(fd, (struct sockaddr *)&sa, sizeof(sa)) < 0 || listen(fd, 8) < 0)
		return -errno;
	return TAKE_FD(fd);
}

/* ---- the registration of this process ---- */

struct registration {
	struct registry_entry self;
	int run_fd, lock_fd, socket_fd;
	int stop_fd; /* the connection of the latest stop request, or -1 */
};

void registration__remove(struct registration *s)
{
	if (!s)
		return;
	safe_close(s->socket_fd);
	safe_close(s->stop_fd);
	if (s->run_fd >= 0)
		registry__remove_stale(&s->self);
	safe_close(s->lock_fd);
	safe_close(s->run_fd);
	free(s);
}

/* Creates the directory of this run as @id, or as @id-2 and so on if that exists. */
static int create_run_dir(struct registration *s, const char *id)
{
	char *own = s->self.id;

	for (unsigned int i = 1; i < SAME_NAME_MAX; i++) {
		_cleanup_close_ int dir = create_dir(s->self.owner);

		if (dir < 0)
			return dir;
		snprintf(own, sizeof(s->self.id), i == 1 ? "%.100s" : "%.100s-%u", id, i);
		if (!mkdirat(dir, own, 0700)) {
			s->run_fd = open_run_dir(dir, geteuid(), own);
			return s->run_fd < 0 ? s->run_fd : 0;
		}
		if (errno == ENOENT) /* another run has ended and removed the parent directory */
			i--;
		else if (errno != EEXIST)
			return -errno;
	}
	return -EEXIST;
}

static int create_files(struct registration *s, json_t *info)
{
	_cleanup_close_ int fd = -1;
	int r;

	s->lock_fd = openat(s->run_fd, LOCK_FILE, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (s->lock_fd < 0 || flock(s->lock_fd, LOCK_EX | LOCK_NB) < 0)
		return -errno;
	fd = openat(s->run_fd, INFO_FILE, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	json_object_set_new(info, "id", json_string(s->self.id));
	r = file__write_json(fd, info);
	if (r)
		return r;
	s->socket_fd = listen_control(s->run_fd);
	return s->socket_fd < 0 ? s->socket_fd : 0;
}

static int create_entry(struct registration *s, const char *id, json_t *info)
{
	int r = create_run_dir(s, id);

	if (r)
		return r;
	return create_files(s, info);
}

int registration__create(const char *id, json_t *info, struct registration **ret, struct error *err)
{
	struct registration *s = xcalloc(1, sizeof(*s));
	char dir[64];
	int r;

	s->self.owner = own_directory();
	s->run_fd = s->lock_fd = s->socket_fd = s->stop_fd = -1;
	registry__dir(dir, sizeof(dir));
	r = create_entry(s, id, info);
	if (!r) {
		*ret = s;
		return 0;
	}
	registration__remove(s);
	if (r == -EPERM || r == -ELOOP || r == -EXDEV || r == -ENOTDIR)
		return err__set(
			err, r,
			"cannot register the run: %s is not a directory that only this user can write to; remove it",
			dir);
	return err__set(err, r, "cannot register the run in %s: %s", dir, strerror(-r));
}

int registration__publish(struct registration *s, const char *name, const json_t *j)
{
	return file__replace_json(s->run_fd, name, 0600, j);
}

const char *registration__id(const struct registration *s)
{
	return s->self.id;
}

int registration__fd(const struct registration *s)
{
	return s->socket_fd;
}

static void send_line(int fd, const json_t *j)
{
	_cleanup_free_ char *text = json_dumps(j, JSON_COMPACT), *line = xasprintf("%s\n", text);

	send(fd, line, strlen(line), MSG_NOSIGNAL);
}

void registration__send_final(struct registration *s, const json_t *status)
{
	if (s->stop_fd >= 0)
		send_line(s->stop_fd, status);
	s->stop_fd = safe_close(s->stop_fd);
}

void registration__serve(struct registration *s, const json_t *status, bool *ret_stop)
{
	_cleanup_close_ int fd = accept4(registration__fd(s), NULL, NULL, SOCK_CLOEXEC);
	char request[32] = "";
	ssize_t n;

	if (fd < 0)
		return;
	set_timeout(fd, SERVE_TIMEOUT_NS);
	n = recv(fd, request, sizeof(request) - 1, 0);
	if (n <= 0)
		return;
	send_line(fd, status);
	if (strncmp(request, "stop", 4) != 0)
		return;
	*ret_stop = true;
	safe_close(s->stop_fd);
	s->stop_fd = TAKE_FD(fd);
}
