// SPDX-License-Identifier: GPL-2.0-only
/*
 * clock.c: skews the wall clock of a server. The dynamic linker loads this library into the
 * processes of a lab node (LD_PRELOAD), where it overrides functions of the C library. The
 * monotonic clock is unchanged.
 *
 * The time comes from the raw system call, because looking up the C library's function may
 * allocate, and an allocator may read the time. Absolute timeouts on the wall clock are translated,
 * so that a second stays a second.
 */
#include "lab/clock_page.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S 1000000000LL
/* A time after 2004 must be on the wall clock, since no host has such an uptime. */
#define WALL_S (1LL << 30)

static struct clock_page *page;

__attribute__((constructor)) static void map_page(void)
{
	const char *path = getenv(CLOCK_PAGE_VARIABLE);
	int fd = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
	void *p = fd < 0 ? MAP_FAILED
			 : mmap(NULL, sizeof(*page), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	if (fd >= 0)
		close(fd);
	if (p != MAP_FAILED)
		page = p;
}

static int64_t now(clockid_t id)
{
	struct timespec ts = {0};

	syscall(SYS_clock_gettime, id, &ts);
	return ts.tv_sec * NS_PER_S + ts.tv_nsec;
}

/* How far the wall clock is ahead. */
static int64_t skew_ns(void)
{
	int64_t ns, drift;

	if (!page)
		return 0;
	ns = __atomic_load_n(&page->offset_ns, __ATOMIC_ACQUIRE);
	drift = __atomic_load_n(&page->drift_ppb, __ATOMIC_ACQUIRE);
	if (drift)
		ns += (int64_t)((double)(now(CLOCK_MONOTONIC) - page->since_ns) * (double)drift /
				NS_PER_S);
	if (ns)
		__atomic_fetch_add(&page->reads, 1, __ATOMIC_RELAXED);
	return ns;
}

static struct timespec timespec_of(int64_t ns)
{
	struct timespec ts = {ns / NS_PER_S, ns % NS_PER_S};

	if (ts.tv_nsec < 0) {
		ts.tv_nsec += NS_PER_S;
		ts.tv_sec--;
	}
	return ts;
}

/* ---- reading the time ---- */

int clock_gettime(clockid_t id, struct timespec *ts)
{
	int r = (int)syscall(SYS_clock_gettime, id, ts);

	if (!r && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE))
		*ts = timespec_of(ts->tv_sec * NS_PER_S + ts->tv_nsec + skew_ns());
	return r;
}

#if __GLIBC_PREREQ(2, 31)
int gettimeofday(struct timeval *restrict tv, void *restrict tz)
#else
int gettimeofday(struct timeval *restrict tv, struct timezone *restrict tz)
#endif
{
	struct timespec ts;

	(void)tz;
	clock_gettime(CLOCK_REALTIME, &ts);
	*tv = (struct timeval){ts.tv_sec, ts.tv_nsec / 1000};
	return 0;
}

time_t time(time_t *ret)
{
	struct timespec ts;

	clock_gettime(CLOCK_REALTIME, &ts);
	if (ret)
		*ret = ts.tv_sec;
	return ts.tv_sec;
}

int timespec_get(struct timespec *ts, int base)
{
	return base == TIME_UTC && !clock_gettime(CLOCK_REALTIME, ts) ? base : 0;
}

/* ---- absolute timeouts ---- */

/* Translate @t from the skewed clock to the kernel's. */
static const struct timespec *unskew(const struct timespec *t, struct timespec *buf)
{
	if (!t || t->tv_sec < WALL_S)
		return t;
	*buf = timespec_of(t->tv_sec * NS_PER_S + t->tv_nsec - skew_ns());
	return buf;
}

/* Looks up the C library's function. If it has two symbol versions, returns the newer one. */
static void *next(const char *name)
{
	void *f = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");

	return f ? f : dlsym(RTLD_NEXT, name);
}

#define NEXT(name)                              \
	static __typeof__(name) *libc_function; \
	if (!libc_function)                     \
	libc_function = (__typeof__(libc_function))next(#name)

int pthread_cond_timedwait(pthread_cond_t *restrict c, pthread_mutex_t *restrict m,
			   const struct timespec *restrict t)
{
	struct timespec buf;

	NEXT(pthread_cond_timedwait);
	return libc_function(c, m, unskew(t, &buf));
}

int pthread_mutex_timedlock(pthread_mutex_t *restrict m, const struct timespec *restrict t)
{
	struct timespec buf;

	NEXT(pthread_mutex_timedlock);
	return libc_function(m, unskew(t, &buf));
}

int sem_timedwait(sem_t *restrict s, const struct timespec *restrict t)
{
	struct timespec buf;

	NEXT(sem_timedwait);
	return libc_function(s, unskew(t, &buf));
}

int clock_nanosleep(clockid_t id, int flags, const struct timespec *t, struct timespec *left)
{
	struct timespec buf;

	NEXT(clock_nanosleep);
	return libc_function(id, flags, flags & TIMER_ABSTIME ? unskew(t, &buf) : t, left);
}

int timerfd_settime(int fd, int flags, const struct itimerspec *t, struct itimerspec *old)
{
	struct itimerspec changed;
	struct timespec buf;

	NEXT(timerfd_settime);
	if (!t || !(flags & TFD_TIMER_ABSTIME))
		return libc_function(fd, flags, t, old);
	changed = *t;
	changed.it_value = *unskew(&t->it_value, &buf);
	return libc_function(fd, flags, &changed, old);
}
