// SPDX-License-Identifier: GPL-2.0-only
#include "observe/traffic/vrrp_monitor.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "record/fields.h"
#include "observe/traffic/vrrp.h"

#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_arp.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

enum { FRAME_MAX = 256 }; /* snap length, enough for options and VLAN tags */
enum { POLL_MS = 100 };

/* The state of the monitor's process. */
struct vrrp_monitor {
	struct journal *journal;
	const char *resource, *node;
	const struct halt *halt;
	int fd;
	struct vrrp_tracker tracker;
};

#define MAC "%02x:%02x:%02x:%02x:%02x:%02x"
#define MAC_ARGS(m) m[0], m[1], m[2], m[3], m[4], m[5]

/* ---- events ---- */

/* @key is the field for the frame's address. */
static json_t *event_head(const struct vrrp_monitor *w, const struct vrrp_frame *f, const char *key)
{
	json_t *o = json_object();
	char text[INET6_ADDRSTRLEN], hex[18];

	inet_ntop(f->family, f->addr, text, sizeof(text));
	snprintf(hex, sizeof(hex), MAC, MAC_ARGS(f->mac));
	fields__string(o, "resource", w->resource);
	fields__string(o, "node", w->node);
	fields__string(o, key, text);
	fields__string(o, "mac", hex);
	return o;
}

static void on_sender(void *arg, const struct vrrp_sender *s, bool stopped)
{
	const struct vrrp_monitor *w = arg;
	const struct vrrp_frame *f = &s->frame;
	json_t *o = event_head(w, f, "source");
	int64_t t0 = journal__shared_t0(w->journal);

	fields__string(o, "event", stopped ? "stopped" : "appeared");
	fields__int(o, "vrid", f->vrid);
	fields__int(o, "family", f->family == AF_INET ? 4 : 6);
	fields__int(o, "priority", f->priority);
	fields__int(o, "interval_ns", f->interval_ns);
	fields__int(o, "from_ns", s->first_ns - t0);
	fields__int(o, "to_ns", s->last_ns - t0);
	fields__int(o, "adverts", (int64_t)s->adverts);
	journal__append(w->journal, EVENT_VRRP_SENDER, s->last_ns, o);
}

static void on_move(void *arg, const struct address_move *m, int64_t now_ns)
{
	const struct vrrp_monitor *w = arg;
	json_t *o = event_head(w, &m->frame, "address");
	char hex[18];

	snprintf(hex, sizeof(hex), MAC, MAC_ARGS(m->previous_mac));
	fields__string(o, "was", m->is_first ? NULL : hex);
	if (m->skipped)
		fields__int(o, "skipped", (int64_t)m->skipped);
	journal__append(w->journal, EVENT_GARP, now_ns, o);
}

/* ---- the process ---- */

/* Accept VRRP, ARP and neighbour advertisements. VLAN tags are stripped before the filter runs. */
static int attach_filter(int fd)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 12),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_ARP, 9, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IP, 0, 2),
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 14 + 9),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 112, 6, 7),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IPV6, 0, 6),
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 14 + 6),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 112, 3, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 58, 0, 3),
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 14 + 40),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 136, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, FRAME_MAX),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	struct sock_fprog prog = {.len = ARRAY_SIZE(code), .filter = code};

	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &prog, sizeof(prog)) ? -errno : 0;
}

static int monitor_open(void *arg, struct error *err)
{
	struct sockaddr_ll all = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
	struct vrrp_monitor *w = arg;

	/* With protocol 0, the socket receives no packets until the filter is attached. */
	w->fd = socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (w->fd < 0 || attach_filter(w->fd) ||
	    bind(w->fd, (struct sockaddr *)&all, sizeof(all)) < 0)
		return err__set(err, -errno, "cannot open a packet socket: %s", strerror(errno));
	return 0;
}

static void receive(struct vrrp_monitor *w)
{
	uint8_t buf[FRAME_MAX];
	struct sockaddr_ll from = {0};
	struct vrrp_frame f;

	/* The limit lets the process stop during a flood. */
	for (int i = 0; i < 256; i++) {
		socklen_t size = sizeof(from);
		ssize_t n = recvfrom(w->fd, buf, sizeof(buf), 0, (struct sockaddr *)&from, &size);

		if (n < 0)
			return;
		if (from.sll_hatype == ARPHRD_ETHER && vrrp__parse_frame(buf, (size_t)n, &f))
			vrrp_tracker__frame(&w->tracker, &f, clock__now());
	}
}

static void monitor_run(void *arg)
{
	struct vrrp_monitor *w = arg;

	while (!halt__is_set(w->halt)) {
		struct pollfd p = {.fd = w->fd, .events = POLLIN};

		/* Reading also clears a pending error, as when an interface goes down. */
		if (poll(&p, 1, POLL_MS) > 0)
			receive(w);
		vrrp_tracker__tick(&w->tracker, clock__now());
	}
	vrrp_tracker__end(&w->tracker);
}

int vrrp_monitor__start(const char *resource, const char *node, int netns_fd,
			struct journal *journal, struct worker *ret, struct error *err)
{
	struct vrrp_monitor w = {
		.journal = journal,
		.resource = resource,
		.node = node,
		.halt = &ret->halt,
		.tracker = {.on_sender = on_sender, .on_move = on_move, .arg = &w},
	};
	const struct worker_job job = {.netns_fd = netns_fd,
				       .keep_fds = {journal__fd(journal)},
				       .open = monitor_open,
				       .run = monitor_run,
				       .arg = &w};

	return worker__start(ret, &job, err);
}
