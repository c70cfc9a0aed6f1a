// SPDX-License-Identifier: GPL-2.0-only
/*
 * state.c: the registry of runs. Root's directory is /run/chaos, and only root can write in /run.
 * Another user's directory is /run/user/UID/chaos. If there is no /run/user/UID, it is
 * /tmp/chaos-UID. Users can change their own directory at any moment, so root must not trust it:
 * each path is opened one component at a time from the directory above, without following links,
 * and checks use the descriptor that was opened.
 */
#include "run/state_internal.h"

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
#include <sys/stat.h>
#include <sys/syscall.h>

#define STATE_LOCK "lock"
#define STATE_INFO "info.json"

enum {
	SAME_NAME_MAX = 1000,
	OTHERS_MAX = 16,      /* runs to list of each other user, so that none can keep root busy */
	INFO_MAX = 64 * 1024, /* bytes */
	PUBLISHED_MAX = 32 << 20, /* the scope of a run with 100,000 members */
	END_POLL_MS = 20,
};

/*
 * ---- directories ----
 *
 * Functions that open a directory return a descriptor or negative errno: -EPERM if users other than
 * @uid can write to it; -ELOOP and -EXDEV for symbolic links, and for mounts below the directory,
 * which are not followed.
 */

struct location {
	char above[32], name[32];
};

static struct location location_of(struct state_place at)
{
	struct location p = {.above = STATE_ABOVE_ROOT, .name = STATE_NAME};

	if (at.uid && at.shared) {
		snprintf(p.above, sizeof(p.above), STATE_SHARED);
		snprintf(p.name, sizeof(p.name), STATE_NAME "-%u", (unsigned int)at.uid);
	} else if (at.uid) {
		snprintf(p.above, sizeof(p.above), STATE_ABOVE_USERS "/%u", (unsigned int)at.uid);
	}
	return p;
}

/* If several users can write there, the sticky bit must protect the files of each. */
static int open_above(uid_t uid, const struct location *p)
{
	_cleanup_close_ int fd = open(p->above, O_PATH | O_DIRECTORY | O_CLOEXEC);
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
 * Only root can mount below root's directory (@uid 0). Below a user's directory do not cross
 * mounts: a FUSE file system could block us for ever.
 */
static int open_one(int dir, uid_t uid, const char *name, uint64_t flags)
{
	struct open_how how = {.flags = flags | O_CLOEXEC | O_NOFOLLOW,
			       .resolve = RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH |
					  (uid ? RESOLVE_NO_XDEV : 0)};
	int fd = (int)syscall(SYS_openat2, dir, name, &how, sizeof(how));

	return fd < 0 ? -errno : fd;
}

/* Returns @fd if @uid owns it, nobody else can write to it, and it has this type. */
static int judge(int fd, uid_t uid, mode_t type)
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

static int open_dir(struct state_place at)
{
	const struct location p = location_of(at);
	_cleanup_close_ int above = open_above(at.uid, &p);

	if (above < 0)
		return above;
	return judge(open_one(above, at.uid, p.name, O_RDONLY | O_DIRECTORY), at.uid, S_IFDIR);
}

static int make_dir(struct state_place at)
{
	const struct location p = location_of(at);
	_cleanup_close_ int above = open_above(at.uid, &p);

	if (above < 0)
		return above;
	if (mkdirat(above, p.name, 0700) < 0 && errno != EEXIST)
		return -errno;
	return open_dir(at);
}

/* Where the caller's runs are registered. */
static struct state_place own_place(void)
{
	struct state_place at = {.uid = geteuid()};
	const struct location p = location_of(at);
	_cleanup_close_ int above = open_above(at.uid, &p);

	at.shared = at.uid && above < 0;
	return at;
}

static int open_run_dir(int dir, uid_t uid, const char *id)
{
	return judge(open_one(dir, uid, id, O_RDONLY | O_DIRECTORY), uid, S_IFDIR);
}

static int open_run_file(int run, uid_t uid, const char *name, mode_t type)
{
	/* O_NONBLOCK: opening a fifo of that name must not block. */
	return judge(open_one(run, uid, name, type == S_IFSOCK ? O_PATH : O_RDONLY | O_NONBLOCK),
		     uid, type);
}

static void drop_empty_dir(struct state_place at)
{
	const struct location p = location_of(at);
	_cleanup_close_ int above = open_above(at.uid, &p);

	if (above >= 0)
		unlinkat(above, p.name, AT_REMOVEDIR);
}

char *state__dir(char *buf, size_t size)
{
	const struct location p = location_of(own_place());

	snprintf(buf, size, "%s/%s", p.above, p.name);
	return buf;
}

/* ---- runs, as other processes see them ---- */

/* Could chaos have given this name? Users may write anything, also terminal escapes. */
static bool is_id(const char *s)
{
	size_t n = strspn(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

	return n && !s[n] && s[0] != '.' && n < sizeof(((struct state_entry *)NULL)->id);
}

static int open_run(const struct state_entry *e)
{
	_cleanup_close_ int dir = open_dir(e->at);

	return dir < 0 ? dir : open_run_dir(dir, e->at.uid, e->id);
}

int state__open_control(const struct state_entry *e)
{
	_cleanup_close_ int run = open_run(e);

	return run < 0 ? run : open_run_file(run, e->at.uid, STATE_CONTROL, S_IFSOCK);
}

static bool is_alive(const struct state_entry *e, int run)
{
	_cleanup_close_ int fd = open_run_file(run, e->at.uid, STATE_LOCK, S_IFREG);

	return fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) < 0;
}

/* The owner may be writing: read() may return less than the whole file. */
static json_t *read_json(const struct state_entry *e, int run, const char *name, size_t max)
{
	_cleanup_close_ int fd = open_run_file(run, e->at.uid, name, S_IFREG);
	_cleanup_free_ char *text = fd < 0 ? NULL : xmalloc(max);
	size_t len = 0;
	ssize_t n = 1;

	while (text && len < max && n > 0) {
		n = read(fd, text + len, max - len);
		len += n > 0 ? (size_t)n : 0;
	}
	return len ? json_loadb(text, len, 0, NULL) : NULL;
}

json_t *state__published(const struct state_entry *e, const char *name)
{
	_cleanup_close_ int run = open_run(e);

	return run < 0 ? NULL : read_json(e, run, name, PUBLISHED_MAX);
}

bool state__is_reporting(const struct state_entry *e)
{
	json_auto_t *live = state__published(e, STATE_LIVE);

	return !strcmp(json__text(live, "phase", ""), PHASE_REPORT);
}

pid_t state__pid(const json_t *info)
{
	int64_t pid = json__integer(info, "pid", 0);

	return pid > 1 && pid <= INT32_MAX ? (pid_t)pid : 0;
}

struct list {
	struct state_entry *v;
	size_t n;
};

static void add(struct list *l, int dir, struct state_place at, const char *id)
{
	_cleanup_close_ int run = open_run_dir(dir, at.uid, id);
	struct state_entry *e;

	if (run < 0)
		return;
	e = ARRAY_ADD(l->v, l->n);
	e->at = at;
	snprintf(e->id, sizeof(e->id), "%.127s", id); /* is_id() has checked the length */
	e->alive = is_alive(e, run);
	e->info = read_json(e, run, STATE_INFO, INFO_MAX);
}

/* A directory that is missing has no runs. */
static int add_place(struct list *l, struct state_place at)
{
	size_t max = at.uid == geteuid() ? SIZE_MAX : OTHERS_MAX, first = l->n;
	int fd = open_dir(at);
	_cleanup_closedir_ DIR *d = fd < 0 ? NULL : fdopendir(fd);

	for (struct dirent *e; d && l->n - first < max && (e = readdir(d));)
		if (is_id(e->d_name))
			add(l, dirfd(d), at, e->d_name);
	return fd < 0 && fd != -ENOENT ? fd : 0;
}

/* Add the runs of other users, in directories of @above with names as @format. */
static void add_others(struct list *l, const char *above, const char *format, bool shared)
{
	_cleanup_closedir_ DIR *d = opendir(above);

	for (struct dirent *e; d && (e = readdir(d));) {
		struct state_place at = {.shared = shared};
		char name[32];

		if (sscanf(e->d_name, format, &at.uid) != 1 || !at.uid)
			continue;
		snprintf(name, sizeof(name), format, at.uid);
		if (!strcmp(name, e->d_name))
			add_place(l, at);
	}
}

static int by_start(const void *a, const void *b)
{
	const struct state_entry *x = a, *y = b;
	int64_t at = json__integer(x->info, "started_realtime_ns", 0);
	int64_t other = json__integer(y->info, "started_realtime_ns", 0);

	return CMP(at, other) ?: strcmp(x->id, y->id);
}

int state__list(struct state_entry **ret, size_t *ret_n)
{
	const uid_t uid = geteuid();
	struct list l = {0};
	int r = add_place(&l, (struct state_place){.uid = uid});

	if (uid) {
		/*
		 * If somebody else has made a directory of that name, no run of the caller is in
		 * it.
		 */
		add_place(&l, (struct state_place){.uid = uid, .shared = true});
	} else if (!r) {
		add_others(&l, STATE_ABOVE_USERS, "%u", false);
		add_others(&l, STATE_SHARED, STATE_NAME "-%u", true);
	} else {
		return r;
	}
	if (l.n)
		qsort(l.v, l.n, sizeof(*l.v), by_start);
	*ret = l.v;
	*ret_n = l.n;
	return 0;
}

void state__free_list(struct state_entry *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		json_decref(v[i].info);
	free(v);
}

/* ---- the end of a run ---- */

int state__wait_end(const struct state_entry *e, int64_t limit_ns)
{
	int64_t end = clock__now() + limit_ns;

	for (;;) {
		_cleanup_close_ int run = open_run(e);

		if (run < 0 || !is_alive(e, run))
			return 0;
		if (clock__now() > end)
			return -ETIME;
		poll(NULL, 0, END_POLL_MS);
	}
}

int state__kill(const struct state_entry *e)
{
	pid_t pid = state__pid(e->info);
	_cleanup_close_ int fd = -1;

	if (!pid)
		return -ESRCH;
	fd = pidfd_open(pid, 0);
	if (fd < 0)
		return -errno;
	/*
	 * The real user of the process could send it the signal too. Check this after the
	 * descriptor is open: the pid may be used again, but not the descriptor.
	 */
	if (file__process_status(pid, "\nUid:") != e->at.uid)
		return -EPERM;
	return pidfd_send_signal(fd, SIGKILL, NULL, 0) < 0 ? -errno : 0;
}

int state__forget(const struct state_entry *e)
{
	static const char *const files[] = {STATE_LOCK,		STATE_CONTROL, STATE_INFO,
					    STATE_SCOPE,	STATE_LIVE,    STATE_SCOPE FILE_NEW,
					    STATE_LIVE FILE_NEW};
	_cleanup_close_ int dir = open_dir(e->at);
	_cleanup_close_ int run = dir < 0 ? -1 : open_run_dir(dir, e->at.uid, e->id);

	if (dir < 0)
		return dir == -ENOENT ? 0 : dir;
	for (size_t i = 0; i < ARRAY_SIZE(files) && run >= 0; i++)
		unlinkat(run, files[i], 0);
	if (unlinkat(dir, e->id, AT_REMOVEDIR) < 0 && errno != ENOENT)
		return -errno;
	drop_empty_dir(e->at); /* remove the user's directory with its last run */
	return 0;
}

/* ---- the entry of this process ---- */

struct state {
	struct state_entry self;
	int run_fd, lock_fd, socket_fd;
};

void state__remove(struct state *s)
{
	if (!s)
		return;
	safe_close(s->socket_fd);
	if (s->run_fd >= 0)
		state__forget(&s->self);
	safe_close(s->lock_fd);
	safe_close(s->run_fd);
	free(s);
}

/* Make a directory for this run: @id, or @id-2 ... if that exists. */
static int create_state_dir(struct state *s, const char *id)
{
	char *own = s->self.id;

	for (unsigned int i = 1; i < SAME_NAME_MAX; i++) {
		_cleanup_close_ int dir = make_dir(s->self.at);

		if (dir < 0)
			return dir;
		snprintf(own, sizeof(s->self.id), i == 1 ? "%.100s" : "%.100s-%u", id, i);
		if (!mkdirat(dir, own, 0700)) {
			s->run_fd = open_run_dir(dir, geteuid(), own);
			return s->run_fd < 0 ? s->run_fd : 0;
		}
		if (errno == ENOENT) /* another run ended and removed the directory above */
			i--;
		else if (errno != EEXIST)
			return -errno;
	}
	return -EEXIST;
}

static int fill(struct state *s, json_t *info)
{
	_cleanup_close_ int fd = -1;
	int r;

	s->lock_fd = openat(s->run_fd, STATE_LOCK, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (s->lock_fd < 0 || flock(s->lock_fd, LOCK_EX | LOCK_NB) < 0)
		return -errno;
	fd = openat(s->run_fd, STATE_INFO, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	json_object_set_new(info, "id", json_string(s->self.id));
	r = file__write_json(fd, info);
	if (r)
		return r;
	s->socket_fd = state__listen(s->run_fd);
	return s->socket_fd < 0 ? s->socket_fd : 0;
}

int state__create(const char *id, json_t *info, struct state **ret, struct error *err)
{
	struct state *s = xcalloc(1, sizeof(*s));
	char dir[64];
	int r;

	s->self.at = own_place();
	s->run_fd = s->lock_fd = s->socket_fd = -1;
	state__dir(dir, sizeof(dir));
	r = create_state_dir(s, id) ?: fill(s, info);
	if (!r) {
		*ret = s;
		return 0;
	}
	state__remove(s);
	if (r == -EPERM || r == -ELOOP || r == -EXDEV || r == -ENOTDIR)
		return err__set(
			err, r,
			"cannot register the run: %s is not a directory that this user alone may write to; remove it",
			dir);
	return err__set(err, r, "cannot register the run in %s: %s", dir, strerror(-r));
}

int state__publish(struct state *s, const char *name, const json_t *j)
{
	return file__replace_json(s->run_fd, name, 0600, j);
}

const char *state__id(const struct state *s)
{
	return s->self.id;
}

int state__fd(const struct state *s)
{
	return s->socket_fd;
}
