// SPDX-License-Identifier: GPL-2.0-only
/*
 * recorder.c: writes each event with a single write(2) to a file opened with O_APPEND. The kernel
 * serializes such writes, so threads and processes need no lock.
 */
#include "record/recorder.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/text.h"
#include "lib/os/worker.h"
#include "record/writer.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define RESERVE (64 * 1024)

/* Shared by all processes that write events (lib/os/worker.h). */
struct recorder_shared {
	_Atomic int64_t t0_ns; /* 0: recording has not started */
	_Atomic uint64_t events, lost;
	_Atomic int failed;   /* the first negative errno */
	_Atomic bool refused; /* an event did not conform to the table */
	char refusal[256];
};

struct recorder {
	int fd;
	char *path;
	struct recorder_shared *shared;
	pid_t owner; /* the process that will call recorder__close() */

	/*
	 * For a full disk: an O_TMPFILE that reserves space. The last events of the run are
	 * buffered in `backlog`, and written after this space has been released.
	 */
	int reserve_fd;
	_Atomic bool full;
	pthread_mutex_t lock; /* protects backlog */
	struct text backlog;
};

static int reserve(const char *dir)
{
	int fd = open(dir, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);

	return fd >= 0 && fallocate(fd, 0, 0, RESERVE) ? safe_close(fd) : fd;
}

int recorder__open(const char *dir, struct recorder **ret, struct error *err)
{
	_cleanup_free_ struct recorder *r = xcalloc(1, sizeof(*r));
	_cleanup_free_ char *path = xasprintf("%s/events.jsonl", dir);
	r->fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0644);
	if (r->fd < 0)
		return err__set(err, -errno, "%s: %s", path, strerror(errno));
	r->shared = shared__new(sizeof(*r->shared));
	r->path = TAKE_PTR(path);
	r->reserve_fd = reserve(dir);
	r->owner = getpid();
	pthread_mutex_init(&r->lock, NULL);
	*ret = TAKE_PTR(r);
	return 0;
}

int recorder__fd(const struct recorder *r)
{
	return r ? r->fd : -1;
}

void recorder__start(struct recorder *r, int64_t t0_ns)
{
	r->shared->t0_ns = t0_ns;
}

int64_t recorder__t0(const struct recorder *r)
{
	return r->shared->t0_ns;
}

/* Truncate an incomplete last line, possibly one that another process is still writing. */
static int truncate_partial_line(const struct recorder *r)
{
	off_t end = lseek(r->fd, 0, SEEK_END), at = end;
	char buf[4096];

	while (at > 0) {
		size_t n = at < (off_t)sizeof(buf) ? (size_t)at : sizeof(buf);
		const char *nl;

		if (pread(r->fd, buf, n, at - (off_t)n) != (ssize_t)n)
			return -EIO;
		nl = memrchr(buf, '\n', n);
		at -= nl ? buf + n - nl - 1 : (ssize_t)n;
		if (nl)
			break;
	}
	return at < end && ftruncate(r->fd, at) < 0 ? -errno : 0;
}

static int append(const struct recorder *r, const char *line, size_t len)
{
	int e = file__write_all(r->fd, line, len);

	if (e)
		truncate_partial_line(r);
	return e;
}

/*
 * The disk is full. Buffer the rare events, which explain the end of the run, until
 * recorder__close().
 */
static int buffer_event(struct recorder *r, enum event_type type, const char *line, size_t len)
{
	int none = 0, e = -ENOSPC;

	if (r->reserve_fd < 0 || getpid() != r->owner)
		return e;
	r->full = true;
	atomic_compare_exchange_strong(&r->shared->failed, &none, e);
	pthread_mutex_lock(&r->lock);
	if (!event_specs[type].frequent && r->backlog.n + len <= RESERVE / 2) {
		text__put(&r->backlog, line, len);
		e = 0;
	}
	pthread_mutex_unlock(&r->lock);
	return e;
}

static int count_lost(struct recorder *r, int e)
{
	int none = 0;

	r->shared->lost++;
	atomic_compare_exchange_strong(&r->shared->failed, &none, e);
	return e;
}

static int refuse(struct recorder *r, const struct error *err)
{
	if (!atomic_exchange(&r->shared->refused, true))
		snprintf(r->shared->refusal, sizeof(r->shared->refusal), "%s", err->msg);
	return count_lost(r, err->code);
}

int recorder__event(struct recorder *r, enum event_type type, int64_t mono_ns, json_t *fields)
{
	return recorder__large_event(r, type, mono_ns, fields, &(struct text){0});
}

int recorder__large_event(struct recorder *r, enum event_type type, int64_t mono_ns, json_t *fields,
			  const struct text *members)
{
	_cleanup_(event_line__reset) struct event_line line;
	json_auto_t *owned = fields;
	int64_t t0_ns = r->shared->t0_ns;
	struct error err;
	int e;

	line.text = NULL;
	if (!t0_ns)
		return 0;
	if (event_line__format(&line, type, mono_ns - t0_ns, NULL, owned, &err))
		return refuse(r, &err);
	if (members->n)
		event_line__extend(&line, members);
	e = r->full ? -ENOSPC : append(r, line.text, line.len);
	if (e == -ENOSPC || e == -EDQUOT)
		e = buffer_event(r, type, line.text, line.len);
	if (e)
		return count_lost(r, e);
	r->shared->events++;
	return 0;
}

int recorder__failed(const struct recorder *r)
{
	return r->shared->failed;
}

const char *recorder__failure(const struct recorder *r)
{
	return r->shared->refused ? r->shared->refusal : strerror(-r->shared->failed);
}

bool recorder__is_unlinked(const struct recorder *r)
{
	struct stat st;

	return stat(r->path, &st) < 0 && errno == ENOENT;
}

uint64_t recorder__events(const struct recorder *r)
{
	return r->shared->events;
}

uint64_t recorder__lost(const struct recorder *r)
{
	return r->shared->lost;
}

void recorder__close(struct recorder *r)
{
	if (!r)
		return;
	safe_close(r->reserve_fd);
	truncate_partial_line(r); /* a process may have been killed during a write */
	if (r->backlog.n && append(r, r->backlog.v, r->backlog.n))
		count_lost(r, -ENOSPC);
	cleanup_text(&r->backlog);
	fsync(r->fd);
	safe_close(r->fd);
	pthread_mutex_destroy(&r->lock);
	shared__free(r->shared, sizeof(*r->shared));
	free(r->path);
	free(r);
}
