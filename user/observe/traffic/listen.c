// SPDX-License-Identifier: GPL-2.0-only
#include "lib/array.h"
#include "observe/traffic/listen.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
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

struct listen_socket {
	struct tcp_listener id;
	uint32_t queue, backlog;
	uint32_t drops, counted_drops; /* sk_drops, and how many of them its port has */
	bool open;		       /* it was in the last dump */
};

struct listen_port {
	struct listen_sample now;
	struct listen_sample reported; /* the last sample; .node is NULL before the first */
};

struct monitored_netns {
	const char *node;
	struct netns_id id;
	struct mnl_socket *nl;
	int netstat;
	uint64_t overflows; /* at the time of listen_monitor__add() */
	struct listen_socket *sockets;
	size_t n_sockets;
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
	free(s->sockets);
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

static uint64_t read_overflows(const struct monitored_netns *s)
{
	char text[NETSTAT_MAX];
	ssize_t n = pread(s->netstat, text, sizeof(text) - 1, 0);
	uint64_t overflows;

	text[n < 0 ? 0 : n] = 0;
	return netstat__find(text, "ListenOverflows", &overflows) ? s->overflows : overflows;
}

/* ---- accept queues ---- */

static struct listen_socket *socket_of(struct monitored_netns *s, uint32_t inode, uint16_t port)
{
	struct listen_socket *k;

	for (k = s->sockets; k < s->sockets + s->n_sockets; k++)
		if (k->id.inode == inode && k->id.port == port)
			return k;
	k = ARRAY_ADD(s->sockets, s->n_sockets);
	k->id = (struct tcp_listener){
		.node = s->node, .netns = s->id, .port = port, .inode = inode};
	return k;
}

static int on_listener(const struct nlmsghdr *h, void *arg)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(h);
	const struct nlattr *a;
	struct listen_socket *k;

	if (mnl_nlmsg_get_payload_len(h) < sizeof(*m) || m->idiag_state != TCP_LISTEN)
		return MNL_CB_OK;
	k = socket_of(arg, m->idiag_inode, ntohs(m->id.idiag_sport));
	k->open = true;
	k->queue = m->idiag_rqueue;
	k->backlog = m->idiag_wqueue;
	mnl_attr_for_each(a, h, sizeof(*m)) if (mnl_attr_get_type(a) == INET_DIAG_SKMEMINFO &&
						mnl_attr_get_payload_len(a) / sizeof(uint32_t) >
							SK_MEMINFO_DROPS) k->drops =
		((const uint32_t *)mnl_attr_get_payload(a))[SK_MEMINFO_DROPS];
	return MNL_CB_OK;
}

/* Calls @fn for each TCP socket whose state is in the bit mask @states. */
static int dump(const struct monitored_netns *s, int family, uint32_t states, mnl_cb_t fn,
		void *arg)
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
	q->idiag_ext = 1u << (INET_DIAG_SKMEMINFO - 1);
	q->idiag_states = states;
	r = netlink__request(s->nl, h, fn, arg);
	/* -ENOENT means that the kernel does not support this address family. */
	return r == -ENOENT || r == -EINTR ? 0 : r;
}

/* Brings s->sockets up to date. */
static int read_sockets(struct monitored_netns *s)
{
	size_t n = 0;
	int r;

	for (size_t i = 0; i < s->n_sockets; i++)
		s->sockets[i].open = false;
	r = dump(s, AF_INET, 1u << TCP_LISTEN, on_listener, s)
		    ?: dump(s, AF_INET6, 1u << TCP_LISTEN, on_listener, s);
	if (r)
		return r;
	for (size_t i = 0; i < s->n_sockets; i++)
		if (s->sockets[i].open)
			s->sockets[n++] = s->sockets[i];
	s->n_sockets = n;
	return 0;
}

static void add_to_port(struct monitored_netns *s, struct listen_socket *k)
{
	struct listen_port *p = s->ports;

	while (p < s->ports + s->n &&
	       (p->now.port != k->id.port || strcmp(p->now.node, k->id.name)))
		p++;
	if (p == s->ports + s->n) {
		if (s->n == PORTS_MAX)
			return;
		p = ARRAY_ADD(s->ports, s->n);
		p->now = (struct listen_sample){.node = k->id.name, .port = k->id.port};
	}
	/* Waiting connections cannot use the backlog of an idle socket, as of the other address family. */
	if (k->queue && !p->now.queue)
		p->now.backlog = 0;
	if (k->queue || !p->now.queue)
		p->now.backlog += k->backlog;
	p->now.queue += k->queue;
	p->now.drops += k->drops - k->counted_drops;
	k->counted_drops = k->drops;
}

static void report_change(struct listen_port *p, listen_sample_fn *fn, void *arg)
{
	const struct listen_sample *last = &p->reported, *now = &p->now;

	if (last->node && now->queue == last->queue && now->backlog == last->backlog &&
	    now->overflows == last->overflows && now->drops == last->drops)
		return;
	fn(now, arg);
	p->reported = *now;
}

static void sample(struct monitored_netns *s, listener_name_fn *name, listen_sample_fn *fn,
		   void *arg)
{
	uint64_t overflows;

	if (read_sockets(s))
		return;
	overflows = read_overflows(s) - s->overflows;
	for (struct listen_port *p = s->ports; p < s->ports + s->n; p++)
		p->now.queue = p->now.backlog = 0;
	for (struct listen_socket *k = s->sockets; k < s->sockets + s->n_sockets; k++) {
		name(&k->id, arg);
		if (k->id.name)
			add_to_port(s, k);
	}
	/*
	 * The kernel counts overflows only for the namespace. But each is also a drop of its listener
	 * (tcp_listendrop()), which seldom has drops for other reasons.
	 */
	for (struct listen_port *p = s->ports; p < s->ports + s->n; p++) {
		p->now.overflows = CLAMP(overflows, p->now.overflows, p->now.drops);
		report_change(p, fn, arg);
	}
}

void listen_monitor__sample(struct listen_monitor *l, listener_name_fn *name, listen_sample_fn *fn,
			    void *arg)
{
	for (size_t i = 0; i < l->n && i < LISTENS_PER_SAMPLE; i++) {
		sample(&l->v[l->next], name, fn, arg);
		l->next = (l->next + 1) % l->n;
	}
}

/* ---- retransmission timers ---- */

static int on_connection(const struct nlmsghdr *h, void *arg)
{
	enum { TIMER_RETRANSMIT = 1 }; /* sock_diag(7) */
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(h);
	uint32_t *longest_ms = arg;

	if (mnl_nlmsg_get_payload_len(h) >= sizeof(*m) && m->idiag_timer == TIMER_RETRANSMIT &&
	    m->idiag_retrans && m->idiag_expires > *longest_ms)
		*longest_ms = m->idiag_expires;
	return MNL_CB_OK;
}

int64_t listen_monitor__backoff_ns(const struct listen_monitor *l)
{
	const uint32_t states = 1u << TCP_ESTABLISHED | 1u << TCP_SYN_SENT;
	uint32_t longest_ms = 0;

	for (size_t i = 0; i < l->n; i++) {
		dump(&l->v[i], AF_INET, states, on_connection, &longest_ms);
		dump(&l->v[i], AF_INET6, states, on_connection, &longest_ms);
	}
	return longest_ms * NS_PER_MS;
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
	s->overflows = read_overflows(s);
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
	/* Earlier drops do not count. If the sockets cannot be read, no sample will be taken either. */
	read_sockets(&s);
	for (size_t i = 0; i < s.n_sockets; i++)
		s.sockets[i].counted_drops = s.sockets[i].drops;
	*ARRAY_ADD(l->v, l->n) = s;
	return 0;
}
