// SPDX-License-Identifier: GPL-2.0-only
#include "lib/array.h"
#include "observe/traffic/listen.h"
#include "lib/cleanup.h"
#include "lib/os/netlink.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <fcntl.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>

enum {
	PORTS_MAX = 4096,    /* tracked per namespace */
	NETSTAT_MAX = 16384, /* 5 KiB on Linux 6.18 */
};

struct listen_port {
	uint16_t port;
	uint32_t inode, queue, backlog;
	struct listen_sample reported; /* the last sample; .node is NULL before the first */
};

struct monitored_netns {
	const char *node;
	struct netns_id id;
	struct mnl_socket *nl;
	int netstat;
	uint64_t overflows, drops; /* at the time of listen_monitor__add() */
	struct listen_port *ports;
	size_t n;
};

struct listen_monitor {
	struct monitored_netns *v;
	size_t n, next;
};

struct listen_monitor *listen_monitor__new(void)
{
	return xcalloc(1, sizeof(struct listen_monitor));
}

static void monitored_netns__reset(struct monitored_netns *s)
{
	if (s->nl)
		mnl_socket_close(s->nl);
	safe_close(s->netstat);
	free(s->ports);
}

void listen_monitor__free(struct listen_monitor *l)
{
	if (!l)
		return;
	for (size_t i = 0; i < l->n; i++)
		monitored_netns__reset(&l->v[i]);
	free(l->v);
	free(l);
}

/* ---- overflows ---- */

static const char *next_field(const char *s)
{
	s += strcspn(s, " \n");
	return s + strspn(s, " ");
}

/* Two lines start with TcpExt: the first has the names, the second the values in the same order. */
int netstat__find(const char *text, const char *name, uint64_t *ret)
{
	const char *names = strstr(text, "TcpExt:");
	const char *values = names ? strstr(names, "\nTcpExt:") : NULL;
	const size_t len = strlen(name);
	uint64_t value;
	char *end;

	if (!values)
		return -ENOENT;
	values++;
	do {
		names = next_field(names);
		values = next_field(values);
	} while (*names != '\n' && (strncmp(names, name, len) || !strchr(" \n", names[len])));
	value = strtoull(values, &end, 10);
	if (*names == '\n' || !isdigit((unsigned char)*values) || !strchr(" \n", *end))
		return -ENOENT;
	*ret = value;
	return 0;
}

static void read_overflows(const struct monitored_netns *s, uint64_t *ret_overflows,
			   uint64_t *ret_drops)
{
	char text[NETSTAT_MAX];
	ssize_t n = pread(s->netstat, text, sizeof(text) - 1, 0);

	if (n < 0)
		n = 0;
	text[n] = 0;
	if (netstat__find(text, "ListenOverflows", ret_overflows))
		*ret_overflows = s->overflows;
	if (netstat__find(text, "ListenDrops", ret_drops))
		*ret_drops = s->drops;
}

/* ---- accept queues ---- */

static struct listen_port *port_of(struct monitored_netns *s, uint16_t port)
{
	struct listen_port *p;

	for (size_t i = 0; i < s->n; i++)
		if (s->ports[i].port == port)
			return &s->ports[i];
	if (s->n == PORTS_MAX)
		return NULL;
	p = ARRAY_ADD(s->ports, s->n);
	p->port = port;
	return p;
}

static int on_listener(const struct nlmsghdr *h, void *arg)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(h);
	struct listen_port *p;

	if (mnl_nlmsg_get_payload_len(h) < sizeof(*m) || m->idiag_state != TCP_LISTEN)
		return MNL_CB_OK;
	p = port_of(arg, ntohs(m->id.idiag_sport));
	if (p) {
		p->inode = p->inode ?: m->idiag_inode;
		p->queue += m->idiag_rqueue;
		p->backlog += m->idiag_wqueue;
	}
	return MNL_CB_OK;
}

static int dump(struct monitored_netns *s, int family)
{
	char buf[256];
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	struct inet_diag_req_v2 *q;
	int r;

	h->nlmsg_type = SOCK_DIAG_BY_FAMILY;
	h->nlmsg_flags = NLM_F_DUMP;
	q = mnl_nlmsg_put_extra_header(h, sizeof(*q));
	q->sdiag_family = (uint8_t)family;
	q->sdiag_protocol = IPPROTO_TCP;
	q->idiag_states = 1u << TCP_LISTEN;
	r = netlink__request(s->nl, h, on_listener, s);
	/* -ENOENT means that the kernel does not support this address family. */
	return r == -ENOENT || r == -EINTR ? 0 : r;
}

static void report_change(const struct monitored_netns *s, struct listen_port *p,
			  uint64_t overflows, uint64_t drops, listen_sample_fn *fn, void *arg)
{
	const struct listen_sample *last = &p->reported;
	struct listen_sample now;

	if (last->node && p->queue == last->queue && p->backlog == last->backlog &&
	    overflows == last->overflows && drops == last->drops)
		return;
	now = (struct listen_sample){.node = s->node,
				     .netns = s->id,
				     .inode = p->inode,
				     .port = p->port,
				     .queue = p->queue,
				     .backlog = p->backlog,
				     .overflows = overflows,
				     .drops = drops};
	if (fn(&now, arg))
		p->reported = now;
}

static void sample(struct monitored_netns *s, listen_sample_fn *fn, void *arg)
{
	uint64_t overflows = 0, drops = 0;

	for (size_t i = 0; i < s->n; i++)
		s->ports[i].inode = s->ports[i].queue = s->ports[i].backlog = 0;
	if (dump(s, AF_INET) || dump(s, AF_INET6))
		return;
	read_overflows(s, &overflows, &drops);
	for (size_t i = 0; i < s->n; i++)
		report_change(s, &s->ports[i], overflows - s->overflows, drops - s->drops, fn, arg);
}

void listen_monitor__sample(struct listen_monitor *l, listen_sample_fn *fn, void *arg)
{
	for (size_t i = 0; i < l->n && i < LISTENS_PER_SAMPLE; i++) {
		sample(&l->v[l->next], fn, arg);
		l->next = (l->next + 1) % l->n;
	}
}

/* ---- namespaces ---- */

/* Open the files of the namespace @netns_fd. They remain usable after leaving it. */
static int open_files(struct monitored_netns *s, int netns_fd)
{
	_cleanup_(netns__leave) int old = -1;
	int r = netns__enter(netns_fd, &old);

	if (r)
		return r;
	s->netstat = open("/proc/thread-self/net/netstat", O_RDONLY | O_CLOEXEC);
	if (s->netstat < 0)
		return -errno;
	read_overflows(s, &s->overflows, &s->drops);
	return netlink__open(NETLINK_SOCK_DIAG, &s->nl);
}

static int monitor_error(struct error *err, int r, const char *node)
{
	return err__set(err, r, "cannot monitor the listening sockets of `%s`: %s", node,
			strerror(-r));
}

int listen_monitor__add(struct listen_monitor *l, const char *node, int netns_fd, struct error *err)
{
	struct monitored_netns s = {.node = node, .netstat = -1};
	int r = netns__id(netns_fd, &s.id);

	if (r)
		return monitor_error(err, r, node);

	for (size_t i = 0; i < l->n; i++)
		if (netns_id__equal(&l->v[i].id, &s.id))
			return 0;
	r = open_files(&s, netns_fd);
	if (r) {
		monitored_netns__reset(&s);
		return monitor_error(err, r, node);
	}
	*ARRAY_ADD(l->v, l->n) = s;
	return 0;
}
