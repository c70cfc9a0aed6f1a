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
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S 1000000000LL
/* A time after 2004 must be on the wall clock, since no host has such an uptime. */
#define WALL_S (1LL << 30)

/* A later deadline stands for none, and would overflow in nanoseconds. */
#define FOREVER_S (1LL << 32)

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

/* chaos may restore the clock a little later than planned. */
#define RESTORE_MARGIN_NS (20 * NS_PER_S / 1000)

/*
 * Translate @t from the skewed clock to the kernel's. A clock that is behind jumps forward when it is
 * restored, which ends the waits whose deadline it passes.
 */
static const struct timespec *unskew(const struct timespec *t, struct timespec *buf)
{
	int64_t ns, skew, left_ns;

	if (!t || t->tv_sec < WALL_S || t->tv_sec > FOREVER_S)
		return t;
	ns = t->tv_sec * NS_PER_S + t->tv_nsec;
	skew = skew_ns();
	*buf = timespec_of(ns - skew);
	if (skew >= 0)
		return buf;
	left_ns = MAX(page->until_ns - now(CLOCK_MONOTONIC), 0);
	if (left_ns < ns - skew - now(CLOCK_REALTIME) - RESTORE_MARGIN_NS)
		*buf = timespec_of(MAX(ns, now(CLOCK_REALTIME) + left_ns + RESTORE_MARGIN_NS));
	return buf;
}

/* Looks up the C library's function. If it has two symbol versions, returns the newer one. */
static void *next(const char *name)
{
	void *f = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");

	return f ? f : dlsym(RTLD_NEXT, name);
}

#define NEXT(name)                          \
	static typeof(name) *libc_function; \
	if (!libc_function)                 \
	libc_function = (typeof(libc_function))next(#name)

/* Overrides @name, whose last parameter @t is an absolute time. The other arguments pass unchanged. */
#define TIMED(type, name, parameters, ...)                          \
	type name parameters                                        \
	{                                                           \
		struct timespec buf;                                \
                                                                    \
		NEXT(name);                                         \
		return libc_function(__VA_ARGS__, unskew(t, &buf)); \
	}
#define DEADLINE const struct timespec *t

TIMED(int, pthread_cond_timedwait, (pthread_cond_t * c, pthread_mutex_t *m, DEADLINE), c, m)
TIMED(int, pthread_mutex_timedlock, (pthread_mutex_t * m, DEADLINE), m)
TIMED(int, pthread_rwlock_timedrdlock, (pthread_rwlock_t * l, DEADLINE), l)
TIMED(int, pthread_rwlock_timedwrlock, (pthread_rwlock_t * l, DEADLINE), l)
TIMED(int, pthread_timedjoin_np, (pthread_t thread, void **ret, DEADLINE), thread, ret)
TIMED(int, sem_timedwait, (sem_t * s, DEADLINE), s)
TIMED(int, cnd_timedwait, (cnd_t * c, mtx_t *m, DEADLINE), c, m)
TIMED(int, mtx_timedlock, (mtx_t * m, DEADLINE), m)
TIMED(int, mq_timedsend, (mqd_t q, const char *v, size_t n, unsigned int priority, DEADLINE), q, v,
      n, priority)
TIMED(ssize_t, mq_timedreceive, (mqd_t q, char *v, size_t n, unsigned int *priority, DEADLINE), q,
      v, n, priority)
#if __GLIBC_PREREQ(2, 30)
TIMED(int, pthread_cond_clockwait, (pthread_cond_t * c, pthread_mutex_t *m, clockid_t id, DEADLINE),
      c, m, id)
TIMED(int, pthread_mutex_clocklock, (pthread_mutex_t * m, clockid_t id, DEADLINE), m, id)
TIMED(int, pthread_rwlock_clockrdlock, (pthread_rwlock_t * l, clockid_t id, DEADLINE), l, id)
TIMED(int, pthread_rwlock_clockwrlock, (pthread_rwlock_t * l, clockid_t id, DEADLINE), l, id)
TIMED(int, sem_clockwait, (sem_t * s, clockid_t id, DEADLINE), s, id)
#endif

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

int timer_settime(timer_t timer, int flags, const struct itimerspec *t, struct itimerspec *old)
{
	struct itimerspec changed;
	struct timespec buf;

	NEXT(timer_settime);
	if (!t || !(flags & TIMER_ABSTIME))
		return libc_function(timer, flags, t, old);
	changed = *t;
	changed.it_value = *unskew(&t->it_value, &buf);
	return libc_function(timer, flags, &changed, old);
}

/* ---- timestamps of packets ---- */

/* A server may compare the time at which a packet arrived with its clock, and drop it as too old. */
static void skew_timestamps(struct msghdr *m)
{
	for (struct cmsghdr *c = CMSG_FIRSTHDR(m); c; c = CMSG_NXTHDR(m, c)) {
		struct timespec ts;
		struct timeval tv;

		if (c->cmsg_level != SOL_SOCKET || c->cmsg_len < CMSG_LEN(sizeof(ts)))
			continue;
		if (c->cmsg_type == SCM_TIMESTAMP) {
			memcpy(&tv, CMSG_DATA(c), sizeof(tv));
			ts = timespec_of(tv.tv_sec * NS_PER_S + tv.tv_usec * 1000 + skew_ns());
			tv = (struct timeval){ts.tv_sec, ts.tv_nsec / 1000};
			memcpy(CMSG_DATA(c), &tv, sizeof(tv));
		} else if (c->cmsg_type == SCM_TIMESTAMPNS || c->cmsg_type == SCM_TIMESTAMPING) {
			/* Of the three of SCM_TIMESTAMPING, only the first is the kernel's. It may be unset. */
			memcpy(&ts, CMSG_DATA(c), sizeof(ts));
			if (ts.tv_sec)
				ts = timespec_of(ts.tv_sec * NS_PER_S + ts.tv_nsec + skew_ns());
			memcpy(CMSG_DATA(c), &ts, sizeof(ts));
		}
	}
}

ssize_t recvmsg(int fd, struct msghdr *m, int flags)
{
	ssize_t n;

	NEXT(recvmsg);
	n = libc_function(fd, m, flags);
	if (n >= 0)
		skew_timestamps(m);
	return n;
}

int recvmmsg(int fd, struct mmsghdr *v, unsigned int max, int flags, struct timespec *timeout)
{
	int n;

	NEXT(recvmmsg);
	n = libc_function(fd, v, max, flags, timeout);
	for (int i = 0; i < n; i++)
		skew_timestamps(&v[i].msg_hdr);
	return n;
}

#if defined(__x86_64__) || defined(__aarch64__)
enum { SYSCALL_ARGUMENTS = 6, FUTEX_TIMEOUT_ARGUMENT = 3, ERRNO_MAX = 4095 };

/* Allocators call syscall() as they start, so the one of the C library cannot be looked up. */
static long raw_syscall(long number, const long *v)
{
#ifdef __x86_64__
	register long r10 __asm__("r10") = v[3], r8 __asm__("r8") = v[4], r9 __asm__("r9") = v[5];

	__asm__ volatile("syscall"
			 : "+a"(number)
			 : "D"(v[0]), "S"(v[1]), "d"(v[2]), "r"(r10), "r"(r8), "r"(r9)
			 : "rcx", "r11", "memory");
	return number;
#else
	register long x8 __asm__("x8") = number, x0 __asm__("x0") = v[0], x1 __asm__("x1") = v[1],
			 x2 __asm__("x2") = v[2], x3 __asm__("x3") = v[3], x4 __asm__("x4") = v[4],
			 x5 __asm__("x5") = v[5];

	__asm__ volatile("svc 0"
			 : "+r"(x0)
			 : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5)
			 : "memory");
	return x0;
#endif
}

/* The futures of libstdc++ wait on a futex themselves. */
long syscall(long number, ...)
{
	long v[SYSCALL_ARGUMENTS], r;
	struct timespec buf;
	va_list ap;

	va_start(ap, number);
	for (int i = 0; i < SYSCALL_ARGUMENTS; i++)
		v[i] = va_arg(ap, long);
	va_end(ap);
	if (number == SYS_futex &&
	    ((int)v[1] & ~FUTEX_PRIVATE_FLAG) == (FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME))
		v[FUTEX_TIMEOUT_ARGUMENT] =
			(long)unskew((const struct timespec *)v[FUTEX_TIMEOUT_ARGUMENT], &buf);
	r = raw_syscall(number, v);
	if (r >= 0 || r < -ERRNO_MAX)
		return r;
	errno = (int)-r;
	return -1;
}
#endif
