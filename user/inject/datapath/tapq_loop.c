// SPDX-License-Identifier: GPL-2.0-only
/* tapq_loop.c: the process of the TAP queue. A fork of threads: it makes system calls only. */
#include "inject/datapath/tapq_internal.h"

#include "lib/clock.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/timerfd.h>

enum {
	/* This many frames are read, then this many are written. */
	BATCH = 64,
	/* Frames read in a flush: more than a TAP's queue is ever long. */
	FLUSH_READS_MAX = 1 << 20,
	LEAD_WEIGHT = 8, /* weight of earlier wake-ups in the running mean */
};

/*
 * To wake up takes time, especially on an idle virtual machine. So the timer is set earlier by the
 * time that recent wake-ups took, at most by this. The process then polls until the due time. This
 * costs CPU time, but pings held for 10 ms took 10.06 to 10.12 ms instead of 10.11 to 10.14, and at
 * 2 Gbit/s about half of the frames were written within 32 us instead of 15 to 18 %.
 */
#define LEAD_MAX_NS (200 * NS_PER_US)

/* The longest sleep: alive_ns changes at least every 50 ms. */
#define SLEEP_MAX_NS (25 * NS_PER_MS)
/* Under load, ctl is read this often. */
#define CTL_EVERY_NS (2 * NS_PER_MS)
/* A frame with a later due time than this is not ours. */
#define AHEAD_MAX_NS (3600 * NS_PER_S)

/* Atomic, as the controller reads at any time. */
static void set_stat(uint64_t *field, uint64_t value)
{
	__atomic_store_n(field, value, __ATOMIC_RELAXED);
}

static void add(uint64_t *field, uint64_t n)
{
	set_stat(field, *field + n);
}

static void set_held(struct tapq_loop *l)
{
	set_stat(&l->stats->held, l->queue.n);
	set_stat(&l->stats->held_bytes, (uint64_t)l->pool.used * TAPQ_BLOCK);
}

/* A frame has been read. */
static void take(struct tapq_loop *l, size_t len, int64_t now_ns)
{
	uint8_t *head = tapq_pool__at(&l->pool, l->pool.landing[0]);
	uint32_t item = TAPQ_NONE;
	uint64_t due_ns;
	int start;

	add(&l->stats->taken, 1);
	start = tapq_frame__turn(head, len, &due_ns);
	if (start < 0 || due_ns > (uint64_t)now_ns + AHEAD_MAX_NS) {
		add(&l->stats->malformed, 1);
		return;
	}
	if (l->queue.n < l->packets_max)
		item = tapq_pool__keep(&l->pool, (size_t)start, len);
	if (item == TAPQ_NONE) {
		add(&l->stats->overflowed, 1);
		return;
	}
	tapq_pool__landing(&l->pool, l->landing);
	tapq_order__push(&l->queue, item, due_ns);
}

/* 1: a frame was read, 0: there is none, else a negative errno. */
static int read_one(struct tapq_loop *l, int64_t now_ns)
{
	ssize_t n = readv(l->tap, l->landing, TAPQ_CHAIN_MAX);

	if (n >= 0) {
		take(l, (size_t)n, now_ns);
		return 1;
	}
	if (errno == EAGAIN)
		return 0;
	if (errno == EBADFD || errno == EBADF)
		return -errno;
	/* The kernel has dropped one frame: its segmentation may not fit in a virtio header. */
	if (errno != EINTR)
		add(&l->stats->malformed, 1);
	return 1;
}

static void write_one(struct tapq_loop *l)
{
	struct iovec iov[TAPQ_CHAIN_MAX];
	uint32_t item = tapq_order__pop(&l->queue);
	int n = tapq_pool__frame(&l->pool, item, iov);
	ssize_t r;

	do
		r = writev(l->tap, iov, n);
	while (r < 0 && errno == EINTR);
	tapq_pool__forget(&l->pool, item);
	add(r < 0 ? &l->stats->failed : &l->stats->released, 1);
}

static int64_t write_due(struct tapq_loop *l, int64_t now_ns)
{
	for (int i = 0; i < BATCH; i++) {
		uint64_t due_ns = tapq_order__due(&l->queue);

		if (due_ns > (uint64_t)now_ns)
			break;
		write_one(l);
		now_ns = clock__now();
		if ((uint64_t)now_ns - due_ns > l->stats->late_max_ns)
			set_stat(&l->stats->late_max_ns, (uint64_t)now_ns - due_ns);
	}
	return now_ns;
}

static int read_batch(struct tapq_loop *l, int64_t *now_ns)
{
	for (int i = 0; i < BATCH && l->more; i++) {
		int r = read_one(l, *now_ns);

		if (r < 0)
			return r;
		l->more = r;
		*now_ns = clock__now();
		if (tapq_order__due(&l->queue) <= (uint64_t)*now_ns)
			break;
	}
	return 0;
}

/* Write all frames that are here now. Frames that come meanwhile wait for their due time. */
static int flush(struct tapq_loop *l)
{
	int r = 1;

	for (int i = 0; i < FLUSH_READS_MAX && r > 0; i++) {
		int64_t now_ns = clock__now();

		set_stat(&l->stats->alive_ns, (uint64_t)now_ns);
		r = read_one(l, now_ns);
	}
	while (l->queue.n) {
		write_one(l);
		set_stat(&l->stats->alive_ns, (uint64_t)clock__now());
	}
	set_held(l);
	return r < 0 ? r : 0;
}

/* 1: end. */
static int obey(struct tapq_loop *l)
{
	uint64_t token;
	ssize_t n = recv(l->ctl, &token, sizeof(token), MSG_DONTWAIT);
	int r;

	if (n < 0)
		return errno == EAGAIN || errno == EINTR ? 0 : 1;
	if (n != sizeof(token))
		return 1;
	r = flush(l);
	send(l->ctl, &token, sizeof(token), MSG_NOSIGNAL | MSG_DONTWAIT);
	return r;
}

/* The kernel may stretch ppoll's own time-out (select_estimate_accuracy()). */
static int arm(struct tapq_loop *l, uint64_t due_ns)
{
	uint64_t at_ns = due_ns == UINT64_MAX ? 0 : due_ns - (uint64_t)l->lead_ns;
	struct itimerspec its = {.it_value = ns_timespec((int64_t)at_ns)};

	if (at_ns == l->armed_ns)
		return 0;
	l->armed_ns = at_ns;
	return timerfd_settime(l->timer, TFD_TIMER_ABSTIME, &its, NULL) < 0 ? -errno : 0;
}

/* The timer has fired: how late? */
static void learn_lead(struct tapq_loop *l)
{
	int64_t took_ns = clock__now() - (int64_t)l->armed_ns;

	if (took_ns > LEAD_MAX_NS)
		took_ns = LEAD_MAX_NS;
	l->lead_ns += (took_ns - l->lead_ns) / LEAD_WEIGHT;
}

/* Wait until there is something to do. Returns 1 if the process should end. */
static int wait_for_work(struct tapq_loop *l, bool busy)
{
	const struct timespec longest = ns_timespec(busy ? 0 : SLEEP_MAX_NS);
	struct pollfd p[] = {{.fd = l->ctl, .events = POLLIN},
			     {.fd = l->tap, .events = POLLIN},
			     {.fd = l->timer, .events = POLLIN}};
	int r = busy ? 0 : arm(l, tapq_order__due(&l->queue));

	if (r)
		return r;
	r = ppoll(p, busy ? 1 : 3, &longest, NULL);
	if (r < 0)
		return errno == EINTR ? 0 : -errno;
	if (p[2].revents)
		learn_lead(l);
	if (p[1].revents)
		l->more = true;
	return p[0].revents ? obey(l) : 0;
}

void tapq_loop__run(struct tapq_loop *l)
{
	int64_t now_ns, looked_ns = 0;
	int r = 0;

	tapq_pool__landing(&l->pool, l->landing);
	l->armed_ns = 0;
	l->lead_ns = 0;
	l->more = true;
	while (!r) {
		bool busy;

		now_ns = clock__now();
		set_stat(&l->stats->alive_ns, (uint64_t)now_ns);
		now_ns = write_due(l, now_ns);
		r = read_batch(l, &now_ns);
		set_held(l);
		busy = l->more || tapq_order__due(&l->queue) <= (uint64_t)(now_ns + l->lead_ns);
		if (r || (busy && now_ns - looked_ns < CTL_EVERY_NS))
			continue;
		r = wait_for_work(l, busy);
		looked_ns = clock__now();
	}
}
