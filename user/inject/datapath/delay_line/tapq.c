// SPDX-License-Identifier: GPL-2.0-only
/* tapq.c: the TAP device, the queue's process with its event loop, and its control. */
#include "inject/datapath/delay_line/tapq.h"
#include "inject/datapath/delay_line/tapq_order.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/process.h"
#include "lib/os/privilege.h"
#include "lib/os/rtnl.h"
#include "lib/os/wait.h"

#include <errno.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/uio.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/wait.h>

/* Since Linux 6.2. */
#ifndef TUN_F_USO4
#define TUN_F_USO4 0x20
#define TUN_F_USO6 0x40
#endif

/* The largest MTU of a TAP device: 65,535 less the Ethernet header. */
#define TAP_MTU 65521

#define STOP_FLUSH_NS (1 * NS_PER_S)
#define STOP_EXIT_NS (200 * NS_PER_MS)

/* --- the device ------------------------------------------------------------------------------- */

static int open_device(struct error *err)
{
	int fd = open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK);

	if (fd >= 0)
		return fd;
	switch (errno) {
	case ENOENT:
	case ENODEV:
	case ENXIO:
		return err__set(
			err, -ENOENT,
			"the delay line needs /dev/net/tun: load the module tun (modprobe tun), or in a container pass the device (--device /dev/net/tun)");
	case EPERM:
	case EACCES:
		return err__set(
			err, -errno,
			"the delay line may not open /dev/net/tun: %m. The device's mode must let this user read and write it, in a container a device rule too (c 10:200 rw)");
	default:
		return err__set(err, -errno, "open /dev/net/tun: %m");
	}
}

static int set_offloads(int fd)
{
	unsigned int tcp = TUN_F_CSUM | TUN_F_TSO4 | TUN_F_TSO6 | TUN_F_TSO_ECN;

	if (!ioctl(fd, TUNSETOFFLOAD, tcp | TUN_F_USO4 | TUN_F_USO6))
		return 0;
	/* An older kernel segments UDP before the TAP. */
	return ioctl(fd, TUNSETOFFLOAD, tcp);
}

static int create_tap(int fd, const char *name)
{
	struct ifreq ifr = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR};
	int vnet = TAPQ_VNET;

	memcpy(ifr.ifr_name, name, strlen(name) + 1);
	if (ioctl(fd, TUNSETIFF, &ifr) < 0 || ioctl(fd, TUNSETVNETHDRSZ, &vnet) < 0 ||
	    set_offloads(fd) < 0)
		return -errno;
	return 0;
}

static int set_up(const char *name, unsigned int queue_len, int *ret_ifindex)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = netlink__open(NETLINK_ROUTE, &nl), ifindex;

	if (r)
		return r;
	ifindex = rtnl__ifindex(nl, name);
	if (ifindex < 0)
		return ifindex;
	/*
	 * If the queue length is 0 when the device comes up, it gets no qdisc, which would be
	 * another queue that drops. The length that is set later is that of the ring from which the
	 * process reads.
	 */
	r = rtnl__set_queue_len(nl, ifindex, 0);
	if (r)
		return r;
	r = rtnl__set_mtu(nl, ifindex, TAP_MTU);
	if (r)
		return r;
	r = rtnl__up_silent(nl, ifindex);
	if (r)
		return r;
	r = rtnl__set_queue_len(nl, ifindex, queue_len);
	if (r)
		return r;
	*ret_ifindex = ifindex;
	return 0;
}

int tapq__open_tap(const char *name, unsigned int queue_len, int *ret_ifindex, struct error *err)
{
	_cleanup_close_ int fd = -1;
	int r;

	if (!*name || strlen(name) >= IFNAMSIZ)
		return err__set(err, -EINVAL, "'%s' is not a valid device name", name);
	fd = open_device(err);
	if (fd < 0)
		return fd;
	r = create_tap(fd, name);
	if (r)
		return err__set(err, r, "cannot create the TAP device %s of the delay line: %m",
				name);
	r = set_up(name, queue_len, ret_ifindex);
	if (r)
		return err__set(err, r, "cannot configure the TAP device %s of the delay line: %m",
				name);
	return TAKE_FD(fd);
}

/* --- the event loop --------------------------------------------------------------------------- */

/* This code runs in a fork of a multithreaded process, so it may only make system calls. */

struct tapq_loop {
	int tap;   /* non-blocking */
	int ctl;   /* SOCK_SEQPACKET: a 64-bit token requests a flush and is echoed after it */
	int timer; /* timerfd of CLOCK_MONOTONIC, non-blocking */
	uint64_t packets_max;
	struct tapq_stats *stats;
	struct tapq_pool pool;
	struct tapq_order queue;
	struct iovec rx_iov[TAPQ_CHAIN_MAX];
	uint64_t armed_ns;   /* what the timer is set to, 0 = off */
	int64_t lead_ns;     /* how long before the departure time it fires */
	uint64_t written_ns; /* when the last frame was written */
	bool more;	     /* the TAP may have more to read */
};

enum {
	/* Frames that are read, and then written, per iteration. */
	BATCH = 64,
	/* Maximum frames read in a flush. This exceeds any TAP queue length. */
	FLUSH_READS_MAX = 1 << 20,
	LEAD_WEIGHT = 8, /* weight of earlier wake-ups in the running mean */
};

/*
 * Waking up takes time, especially on an idle virtual machine. The timer is therefore set early by
 * the recent wakeup latency, up to this limit, and the process busy-polls until the departure time.
 * This costs CPU time, but pings delayed by 10 ms took 10.06 to 10.12 ms instead of 10.11 to 10.14,
 * and at 2 Gbit/s about half of the frames were written within 32 us instead of 15 to 18 %.
 */
#define LEAD_MAX_NS (200 * NS_PER_US)

/* The longest sleep: alive_ns changes at least every 50 ms. */
#define SLEEP_MAX_NS (25 * NS_PER_MS)
/* Under load, ctl is read this often. */
#define CTL_EVERY_NS (2 * NS_PER_MS)
/* A frame whose departure time is further ahead than this is not ours. */
#define AHEAD_MAX_NS (3600 * NS_PER_S)

/* The store is atomic because the controller may read at any time. */
static void set_stat(uint64_t *field, uint64_t value)
{
	__atomic_store_n(field, value, __ATOMIC_RELAXED);
}

static void add(uint64_t *field, uint64_t n)
{
	set_stat(field, *field + n);
}

static void update_queue_stats(struct tapq_loop *l)
{
	set_stat(&l->stats->queued, l->queue.n);
	set_stat(&l->stats->queued_bytes, (uint64_t)l->pool.used * TAPQ_BLOCK);
}

/* Queues the frame that has just been read. */
static void enqueue(struct tapq_loop *l, size_t len, int64_t now_ns)
{
	uint8_t *head = tapq_pool__at(&l->pool, l->pool.rx_blocks[0]);
	uint32_t item = TAPQ_NONE;
	uint64_t due_ns;
	int start;

	add(&l->stats->received, 1);
	start = tapq_frame__convert(head, len, &due_ns);
	if (start < 0 || due_ns > (uint64_t)now_ns + AHEAD_MAX_NS) {
		add(&l->stats->malformed, 1);
		return;
	}
	if (l->queue.n < l->packets_max)
		item = tapq_pool__store(&l->pool, (size_t)start, len);
	if (item == TAPQ_NONE) {
		add(&l->stats->overflowed, 1);
		return;
	}
	tapq_pool__rx_iov(&l->pool, l->rx_iov);
	tapq_order__push(&l->queue, item, due_ns);
}

/* Returns 1 if a frame was read, 0 if there is none, or a negative errno. */
static int read_one(struct tapq_loop *l, int64_t now_ns)
{
	ssize_t n = readv(l->tap, l->rx_iov, TAPQ_CHAIN_MAX);

	if (n >= 0) {
		enqueue(l, (size_t)n, now_ns);
		return 1;
	}
	if (errno == EAGAIN)
		return 0;
	if (errno == EBADFD || errno == EBADF)
		return -errno;
	/* The kernel has dropped a frame, possibly because virtio cannot express its GSO type. */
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
	tapq_pool__free(&l->pool, item);
	add(r < 0 ? &l->stats->failed : &l->stats->released, 1);
}

/* A frame that is later than this has waited for others, and not only for the process to wake up. */
#define BACKLOG_NS 200000

static int64_t write_due(struct tapq_loop *l, int64_t now_ns)
{
	for (int i = 0; i < BATCH; i++) {
		uint64_t due_ns = tapq_order__due(&l->queue), waited_ns;

		if (due_ns > (uint64_t)now_ns)
			break;
		write_one(l);
		now_ns = clock__now();
		if ((uint64_t)now_ns - due_ns > l->stats->late_max_ns)
			set_stat(&l->stats->late_max_ns, (uint64_t)now_ns - due_ns);
		waited_ns = (uint64_t)now_ns - MAX(due_ns, l->written_ns);
		add(&l->stats->overdue_ns, waited_ns);
		if ((uint64_t)now_ns - due_ns > BACKLOG_NS)
			add(&l->stats->backlog_ns, waited_ns);
		l->written_ns = (uint64_t)now_ns;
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

/* Writes all frames that are present now. Later ones wait for their departure time. */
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
	update_queue_stats(l);
	return r < 0 ? r : 0;
}

/* Handles a request from the controller. Returns non-zero if the process should exit. */
static int handle_request(struct tapq_loop *l)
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

/* Uses a timerfd because the kernel adds slack to ppoll's timeout (select_estimate_accuracy()). */
static int arm(struct tapq_loop *l, uint64_t due_ns)
{
	uint64_t at_ns = due_ns == UINT64_MAX ? 0 : due_ns - (uint64_t)l->lead_ns;
	struct itimerspec its = {.it_value = ns_timespec((int64_t)at_ns)};

	if (at_ns == l->armed_ns)
		return 0;
	l->armed_ns = at_ns;
	return timerfd_settime(l->timer, TFD_TIMER_ABSTIME, &its, NULL) < 0 ? -errno : 0;
}

/* Updates the estimate of the wakeup latency after the timer has fired. */
static void update_lead(struct tapq_loop *l)
{
	int64_t latency_ns = clock__now() - (int64_t)l->armed_ns;

	if (latency_ns > LEAD_MAX_NS)
		latency_ns = LEAD_MAX_NS;
	l->lead_ns += (latency_ns - l->lead_ns) / LEAD_WEIGHT;
}

/* Waits for work. Returns non-zero if the process should exit. */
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
		update_lead(l);
	if (p[1].revents)
		l->more = true;
	return p[0].revents ? handle_request(l) : 0;
}

/* Runs until the other end of ctl or the TAP is gone. The caller sets the fields before rx_iov. */
static void tapq_loop__run(struct tapq_loop *l)
{
	int64_t now_ns, polled_ns = 0;
	int r = 0;

	tapq_pool__rx_iov(&l->pool, l->rx_iov);
	l->armed_ns = 0;
	l->lead_ns = 0;
	l->more = true;
	while (!r) {
		bool busy;

		now_ns = clock__now();
		set_stat(&l->stats->alive_ns, (uint64_t)now_ns);
		now_ns = write_due(l, now_ns);
		r = read_batch(l, &now_ns);
		update_queue_stats(l);
		busy = l->more || tapq_order__due(&l->queue) <= (uint64_t)(now_ns + l->lead_ns);
		if (r || (busy && now_ns - polled_ns < CTL_EVERY_NS))
			continue;
		r = wait_for_work(l, busy);
		polled_ns = clock__now();
	}
}

/* --- memory ----------------------------------------------------------------------------------- */

/* The memory of the process. It is allocated before the fork so that errors can be reported. */
struct tapq_memory {
	struct tapq_loop loop;
	void *mem;
	size_t size;
};

static void tapq_memory__reset(struct tapq_memory *memory)
{
	safe_close(memory->loop.timer);
	if (memory->mem)
		munmap(memory->mem, memory->size);
}

/* This only reserves address space. Pages are faulted in as frames are stored. */
static int tapq_memory__init(struct tapq_memory *memory, int tap_fd,
			     const struct tapq_limits *limits)
{
	uint64_t blocks = limits->bytes / TAPQ_BLOCK;
	struct tapq_loop *l = &memory->loop;
	uint32_t items;
	size_t pool;

	*l = (struct tapq_loop){.tap = tap_fd, .timer = -1, .packets_max = limits->packets};
	if (!limits->packets || !blocks || blocks > TAPQ_NONE - TAPQ_CHAIN_MAX - 1)
		return -EINVAL;
	l->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (l->timer < 0)
		return -errno;
	items = tapq_pool__total_blocks((uint32_t)blocks);
	pool = tapq_pool__size((uint32_t)blocks);
	memory->size = pool + tapq_order__size(items);
	memory->mem = mmap(NULL, memory->size, PROT_READ | PROT_WRITE,
			   MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (memory->mem == MAP_FAILED) {
		memory->mem = NULL;
		return -errno;
	}
	tapq_pool__init(&l->pool, memory->mem, (uint32_t)blocks);
	tapq_order__init(&l->queue, (char *)memory->mem + pool, items);
	return 0;
}

/* --- the process ------------------------------------------------------------------------------ */

/* Ignores signals, because this process must run until the controller has detached its programs. */
static void set_signals(void)
{
	static const int ignored[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE, SIGTSTP};

	for (size_t i = 0; i < ARRAY_SIZE(ignored); i++)
		signal(ignored[i], SIG_IGN);
}

/*
 * SCHED_FIFO and nice -20 were compared on two busy cores with one TCP flow delayed by 10 ms. At 2
 * Gbit/s, 0.1 % of the frames left more than 1 ms late with SCHED_FIFO, and 1.4 to 30 % with nice
 * -20. The price is throughput: without a limit the flow reached 2.7 to 5.3 Gbit/s instead of 3.2
 * to 8.4.
 */
static void raise_priority(void)
{
	struct sched_param lowest = {.sched_priority = 1};

	prctl(PR_SET_TIMERSLACK, 1UL, 0, 0, 0);
	if (sched_setscheduler(0, SCHED_FIFO, &lowest))
		setpriority(PRIO_PROCESS, 0, -20); /* may also fail */
}

/*
 * Pins the process to one CPU. Written frames wait in that CPU's backlog (netif_rx()), so after a
 * migration later frames could overtake them. Up to 2.5 % did, with a constant delay on an emulated
 * 5.10.
 */
static void pin_to_cpu(void)
{
	int cpu = sched_getcpu();
	cpu_set_t set;

	CPU_ZERO(&set);
	if (cpu < 0 || cpu >= CPU_SETSIZE)
		return;
	CPU_SET(cpu, &set);
	sched_setaffinity(0, sizeof(set), &set);
}

[[noreturn]] static void child(struct tapq_loop *l)
{
	set_signals();
	raise_priority();
	pin_to_cpu();
	/* The process handles untrusted packets, and needs nothing but its three descriptors. */
	privilege__set_undumpable();
	if (!privilege__drop(0))
		tapq_loop__run(l);
	_exit(0);
}

/* --- the controller's side -------------------------------------------------------------------- */

static void release(struct tapq *q)
{
	safe_close(q->ctl);
	safe_close(q->pidfd);
	if (q->stats)
		munmap(q->stats, sizeof(*q->stats));
	free(q);
}

/* Uses the pidfd because the PID may have been reused if someone else has reaped the process. */
static void kill_and_reap(int pidfd)
{
	syscall(SYS_pidfd_send_signal, pidfd, SIGKILL, NULL, 0);
	TEMP_FAILURE_RETRY(waitid(P_PIDFD, (id_t)pidfd, NULL, WEXITED));
}

static int spawn(struct tapq *q, struct tapq_loop *l, int child_ctl)
{
	const int own[] = {l->tap, child_ctl, l->timer};

	l->ctl = child_ctl;
	l->stats = q->stats;
	q->pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS | FORK_UNMAP_BPF |
			 FORK_CHDIR_ROOT,
		.name = "chaos-delay",
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO_NULL,
		.keep_fds = own,
		.n_keep_fds = ARRAY_SIZE(own),
	});
	if (q->pid < 0)
		return q->pid;
	if (!q->pid)
		child(l);
	q->pidfd = (int)syscall(SYS_pidfd_open, q->pid, 0);
	/* On failure the process ends, as its socket is closed. */
	return q->pidfd < 0 ? -errno : 0;
}

static int start(struct tapq *q, int tap_fd, const struct tapq_limits *limits)
{
	_cleanup_(tapq_memory__reset) struct tapq_memory memory = {.loop = {.timer = -1}};
	_cleanup_close_ int child_ctl = -1;
	int sv[2], r;

	q->stats = mmap(NULL, sizeof(*q->stats), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
			-1, 0);
	if (q->stats == MAP_FAILED) {
		q->stats = NULL;
		return -errno;
	}
	q->stats->alive_ns = (uint64_t)clock__now();
	r = tapq_memory__init(&memory, tap_fd, limits);
	if (r)
		return r;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sv) < 0)
		return -errno;
	q->ctl = sv[0];
	child_ctl = sv[1];
	return spawn(q, &memory.loop, child_ctl);
}

int tapq__start(int tap_fd, const struct tapq_limits *limits, struct tapq **ret, struct error *err)
{
	struct tapq *q = xmalloc(sizeof(*q));
	int r;

	*q = (struct tapq){.pidfd = -1, .ctl = -1};
	r = start(q, tap_fd, limits);
	if (r) {
		release(q);
		return err__set(err, r, "cannot start the TAP queue of the delay line: %m");
	}
	*ret = q;
	return 0;
}

/* Returns -ESRCH if the process is gone. */
static int await_token(struct tapq *q, int64_t end_ns)
{
	uint64_t token;
	int r;

	while ((r = wait__for(q->ctl, POLLIN, end_ns)) > 0) {
		/* An older token belongs to an earlier flush that timed out. */
		if (recv(q->ctl, &token, sizeof(token), MSG_DONTWAIT) != sizeof(token))
			return -ESRCH;
		if (token == q->token)
			return 0;
	}
	return r;
}

int tapq__flush(struct tapq *q, int64_t timeout_ns)
{
	int64_t end_ns = clock__now() + timeout_ns;

	q->token++;
	if (send(q->ctl, &q->token, sizeof(q->token), MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
		return errno == EAGAIN ? -ETIMEDOUT : -ESRCH;
	return await_token(q, end_ns);
}

void tapq__stop(struct tapq *q)
{
	if (!q)
		return;
	tapq__flush(q, STOP_FLUSH_NS);
	q->ctl = safe_close(q->ctl);
	wait__for(q->pidfd, POLLIN, clock__now() + STOP_EXIT_NS);
	kill_and_reap(q->pidfd);
	release(q);
}
