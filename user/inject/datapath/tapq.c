// SPDX-License-Identifier: GPL-2.0-only
/* tapq.c: makes the TAP device, and starts and stops the process. */
#include "inject/datapath/tapq_internal.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/process.h"
#include "lib/os/privilege.h"
#include "lib/os/rtnl.h"
#include "lib/os/wait.h"

#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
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

static int make_tap(int fd, const char *name)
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
	r = rtnl__set_queue_len(nl, ifindex, 0)
		    ?: rtnl__set_mtu(nl, ifindex, TAP_MTU)
		    ?: rtnl__up_silent(nl, ifindex)
		    ?: rtnl__set_queue_len(nl, ifindex, queue_len);
	if (!r)
		*ret_ifindex = ifindex;
	return r;
}

int tapq__open_tap(const char *name, unsigned int queue_len, int *ret_ifindex, struct error *err)
{
	_cleanup_close_ int fd = -1;
	int r;

	if (!*name || strlen(name) >= IFNAMSIZ)
		return err__set(err, -EINVAL, "'%s' is not a name for a device", name);
	fd = open_device(err);
	if (fd < 0)
		return fd;
	r = make_tap(fd, name) ?: set_up(name, queue_len, ret_ifindex);
	if (r)
		return err__set(err, r, "cannot make the TAP device %s of the delay line: %m",
				name);
	return TAKE_FD(fd);
}

/* --- memory ----------------------------------------------------------------------------------- */

/* The memory of the process. It is made before the fork, so that errors can be reported. */
struct tapq_room {
	struct tapq_loop loop;
	void *mem;
	size_t size;
};

static void room__reset(struct tapq_room *room)
{
	safe_close(room->loop.timer);
	if (room->mem)
		munmap(room->mem, room->size);
}

/* Memory is only reserved here; it is used when frames are in it. */
static int room__init(struct tapq_room *room, int tap_fd, const struct tapq_limits *limits)
{
	uint64_t blocks = limits->bytes / TAPQ_BLOCK;
	struct tapq_loop *l = &room->loop;
	uint32_t items;
	size_t pool;

	*l = (struct tapq_loop){.tap = tap_fd, .timer = -1, .packets_max = limits->packets};
	if (!limits->packets || !blocks || blocks > TAPQ_NONE - TAPQ_CHAIN_MAX - 1)
		return -EINVAL;
	l->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (l->timer < 0)
		return -errno;
	items = tapq_pool__items((uint32_t)blocks);
	pool = tapq_pool__size((uint32_t)blocks);
	room->size = pool + tapq_order__size(items);
	room->mem = mmap(NULL, room->size, PROT_READ | PROT_WRITE,
			 MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (room->mem == MAP_FAILED) {
		room->mem = NULL;
		return -errno;
	}
	tapq_pool__init(&l->pool, room->mem, (uint32_t)blocks);
	tapq_order__init(&l->queue, (char *)room->mem + pool, items);
	return 0;
}

/* --- the process ------------------------------------------------------------------------------ */

/* Only the controller ends this process, after it has detached its programs: no signal does. */
static void set_signals(void)
{
	static const int ignored[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE, SIGTSTP};

	for (size_t i = 0; i < ARRAY_SIZE(ignored); i++)
		signal(ignored[i], SIG_IGN);
}

/*
 * SCHED_FIFO and nice -20 were compared on two busy cores with one TCP flow held for 10 ms. At 2
 * Gbit/s, with SCHED_FIFO 0.1 % of the frames left more than 1 ms late, with nice -20 it was 1.4 to
 * 30 %. The price is throughput: without a limit the flow reached 2.7 to 5.3 Gbit/s instead of 3.2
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
 * Stay on one CPU. Frames that are written wait in the receive queue of that CPU (netif_rx()). If
 * the process moved to another CPU, later frames could overtake them: up to 2.5 % did, with a
 * constant delay on an emulated 5.10.
 */
static void stay_on_this_cpu(void)
{
	int cpu = sched_getcpu();
	cpu_set_t set;

	CPU_ZERO(&set);
	if (cpu < 0 || cpu >= CPU_SETSIZE)
		return;
	CPU_SET(cpu, &set);
	sched_setaffinity(0, sizeof(set), &set);
}

static _Noreturn void child(struct tapq_loop *l)
{
	set_signals();
	raise_priority();
	stay_on_this_cpu();
	/* It reads packets of others. Its three descriptors are enough for that. */
	privilege__set_undumpable();
	if (!privilege__drop(0))
		tapq_loop__run(l);
	_exit(0);
}

/* --- the controller's side -------------------------------------------------------------------- */

static void release(struct tapq *h)
{
	safe_close(h->ctl);
	safe_close(h->pidfd);
	if (h->stats)
		munmap(h->stats, sizeof(*h->stats));
	free(h);
}

/* By pidfd, as the pid may belong to another process if someone else has waited for this one. */
static void kill_and_reap(int pidfd)
{
	syscall(SYS_pidfd_send_signal, pidfd, SIGKILL, NULL, 0);
	TEMP_FAILURE_RETRY(waitid(P_PIDFD, (id_t)pidfd, NULL, WEXITED));
}

static int spawn(struct tapq *h, struct tapq_loop *l, int ctl_there)
{
	const int own[] = {l->tap, ctl_there, l->timer};

	l->ctl = ctl_there;
	l->stats = h->stats;
	h->pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS | FORK_UNMAP_BPF |
			 FORK_CHDIR_ROOT,
		.name = "chaos-hold",
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO_NULL,
		.keep_fds = own,
		.n_keep_fds = ARRAY_SIZE(own),
	});
	if (h->pid < 0)
		return h->pid;
	if (!h->pid)
		child(l);
	h->pidfd = (int)syscall(SYS_pidfd_open, h->pid, 0);
	/* On failure the process ends, as its socket is closed. */
	return h->pidfd < 0 ? -errno : 0;
}

static int start(struct tapq *h, int tap_fd, const struct tapq_limits *limits)
{
	_cleanup_(room__reset) struct tapq_room room = {.loop = {.timer = -1}};
	_cleanup_close_ int there = -1;
	int sv[2], r;

	h->stats = mmap(NULL, sizeof(*h->stats), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
			-1, 0);
	if (h->stats == MAP_FAILED) {
		h->stats = NULL;
		return -errno;
	}
	h->stats->alive_ns = (uint64_t)clock__now();
	r = room__init(&room, tap_fd, limits);
	if (r)
		return r;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sv) < 0)
		return -errno;
	h->ctl = sv[0];
	there = sv[1];
	return spawn(h, &room.loop, there);
}

int tapq__start(int tap_fd, const struct tapq_limits *limits, struct tapq **ret, struct error *err)
{
	struct tapq *h = xmalloc(sizeof(*h));
	int r;

	*h = (struct tapq){.pidfd = -1, .ctl = -1};
	r = start(h, tap_fd, limits);
	if (r) {
		release(h);
		return err__set(err, r, "cannot start the process of the delay line: %m");
	}
	*ret = h;
	return 0;
}

/* -ESRCH: the process is gone. */
static int await_token(struct tapq *h, int64_t end_ns)
{
	uint64_t token;
	int r;

	while ((r = wait__for(h->ctl, POLLIN, end_ns)) > 0) {
		/* An older token belongs to an earlier flush that timed out. */
		if (recv(h->ctl, &token, sizeof(token), MSG_DONTWAIT) != sizeof(token))
			return -ESRCH;
		if (token == h->token)
			return 0;
	}
	return r;
}

int tapq__flush(struct tapq *h, int64_t timeout_ns)
{
	int64_t end_ns = clock__now() + timeout_ns;

	h->token++;
	if (send(h->ctl, &h->token, sizeof(h->token), MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
		return errno == EAGAIN ? -ETIMEDOUT : -ESRCH;
	return await_token(h, end_ns);
}

void tapq__stop(struct tapq *h)
{
	if (!h)
		return;
	tapq__flush(h, STOP_FLUSH_NS);
	h->ctl = safe_close(h->ctl);
	wait__for(h->pidfd, POLLIN, clock__now() + STOP_EXIT_NS);
	kill_and_reap(h->pidfd);
	release(h);
}
