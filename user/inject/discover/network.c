// SPDX-License-Identifier: GPL-2.0-only
/*
 * network.c: the devices, addresses and sockets of the namespaces, and the processes that have the
 * sockets open. sock_diag lists sockets and destroys them. Which process has a socket open is known
 * only from /proc/PID/fd.
 */
#include "inject/discover/network.h"

#include "inject/discover/builder.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/os/netlink.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <libmnl/libmnl.h>
#include <linux/bpf.h> /* the states of TCP */
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <linux/tcp.h> /* not netinet/tcp.h, whose struct tcp_info lacks the byte counters */
#include <string.h>
#include <sys/socket.h>

/* The limit of sockets per namespace, which take 24 MB. */
enum { MAX_SOCKETS = 512 * 1024 };

/* Omits TIME_WAIT and half-open sockets, which belong to no process. */
#define STATES                                                                                 \
	((1u << BPF_TCP_ESTABLISHED) | (1u << BPF_TCP_SYN_SENT) | (1u << BPF_TCP_CLOSE_WAIT) | \
	 (1u << BPF_TCP_FIN_WAIT1) | (1u << BPF_TCP_FIN_WAIT2) | (1u << BPF_TCP_LAST_ACK) |    \
	 (1u << BPF_TCP_CLOSING) | (1u << BPF_TCP_LISTEN) | (1u << BPF_TCP_CLOSE))

/* Open @path if it still refers to the namespace @n, since pids and paths are reused. */
static int open_path(const struct discover_netns *n, const char *path)
{
	_cleanup_close_ int fd = netns__open(path, NULL);
	struct netns_id id = {0};
	int r;

	if (fd < 0)
		return fd;
	r = netns__id(fd, &id);
	if (r)
		return r;
	return id.ino == n->id.ino ? TAKE_FD(fd) : -ESRCH;
}

/*
 * Opens the namespace by its mount point, or else through the first of its processes that still
 * exists.
 */
int snapshot__open_netns(const struct snapshot *s, const struct discover_netns *n)
{
	_cleanup_free_ char *path = NULL;
	int r = -ESRCH;

	if (n->path) {
		path = xasprintf("%s%s", s->root, n->path);
		r = open_path(n, path);
	}
	for (size_t i = 0; i < s->n_processes && (r == -ESRCH || r == -ENOENT); i++) {
		const struct discover_process *p = &s->processes[i];

		if (p->netns != n - s->netns)
			continue;
		free(path);
		path = xasprintf("%s/proc/%d/ns/net", s->root, p->pid);
		r = open_path(n, path);
	}
	return r;
}

/* The fields that are read end here. Later kernels have added more after them. */
#define INFO_LEN offsetof(struct tcp_info, tcpi_notsent_bytes)

static void read_info(const struct nlattr *a, struct discover_traffic *t)
{
	struct tcp_info info = {0};

	if (mnl_attr_get_payload_len(a) < INFO_LEN)
		return;
	memcpy(&info, mnl_attr_get_payload(a), INFO_LEN);
	t->has_counters = true;
	t->bytes_sent = info.tcpi_bytes_acked;
	t->bytes_received = info.tcpi_bytes_received;
	t->segs_out = info.tcpi_segs_out;
	t->segs_in = info.tcpi_segs_in;
	t->retrans = info.tcpi_total_retrans;
	t->rtt_us = info.tcpi_rtt;
}

/* Parse the counters in a sock_diag response. */
static void read_traffic(const struct nlmsghdr *h, struct discover_traffic *ret)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(h);
	const struct nlattr *a;

	*ret = (struct discover_traffic){
		.cookie = (uint64_t)m->id.idiag_cookie[1] << 32 | m->id.idiag_cookie[0],
		.state = m->idiag_state,
		.rqueue = m->idiag_rqueue,
		.wqueue = m->idiag_wqueue,
	};
	mnl_attr_for_each(a, h, sizeof(*m))
	{
		uint32_t mem[SK_MEMINFO_VARS];

		if (mnl_attr_get_type(a) == INET_DIAG_INFO) {
			read_info(a, ret);
		} else if (mnl_attr_get_type(a) == INET_DIAG_SKMEMINFO &&
			   mnl_attr_get_payload_len(a) >= sizeof(mem)) {
			memcpy(mem, mnl_attr_get_payload(a), sizeof(mem));
			ret->drops = mem[SK_MEMINFO_DROPS];
		}
	}
}

static bool is_v6only(const struct nlmsghdr *h)
{
	const struct nlattr *a;

	mnl_attr_for_each(a, h, sizeof(struct inet_diag_msg))
	{
		if (mnl_attr_get_type(a) == INET_DIAG_SKV6ONLY && mnl_attr_get_payload_len(a))
			return mnl_attr_get_u8(a);
	}
	return false;
}

int socket_dump__add(const struct nlmsghdr *h, void *data)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(h);
	struct socket_dump *l = data;
	struct discover_netns *n = l->netns;
	size_t n_traffic = n->n_sockets;
	struct discover_traffic traffic = {0};
	struct discover_socket *v;

	if (mnl_nlmsg_get_payload_len(h) < sizeof(*m) ||
	    (m->idiag_family != AF_INET && m->idiag_family != AF_INET6))
		return MNL_CB_OK;
	/* No process has it open: it awaits accept(), or was closed and is still sending. */
	if (!m->idiag_inode && !l->traffic)
		return MNL_CB_OK;
	/* A TCP socket that neither listens nor has a peer does nothing. */
	if (l->proto == DISCOVER_TCP && m->idiag_state == BPF_TCP_CLOSE && !l->closed)
		return MNL_CB_OK;
	if (l->traffic)
		read_traffic(h, &traffic);
	if (l->closed && !traffic.bytes_received)
		return MNL_CB_OK;
	if (n->n_sockets == MAX_SOCKETS) {
		n->sockets_truncated = true;
		return MNL_CB_OK;
	}
	if (l->traffic)
		*ARRAY_ADD(n->traffic, n_traffic) = traffic;
	v = ARRAY_ADD(n->sockets, n->n_sockets);
	*v = (struct discover_socket){
		.family = m->idiag_family,
		.proto = (uint8_t)l->proto,
		.listening = !l->closed &&
			     (m->idiag_state == BPF_TCP_LISTEN || m->idiag_state == BPF_TCP_CLOSE),
		.v6only = is_v6only(h),
		.local_port = ntohs(m->id.idiag_sport),
		.remote_port = ntohs(m->id.idiag_dport),
		.inode = m->idiag_inode,
	};
	memcpy(v->local, m->id.idiag_src, sizeof(v->local));
	memcpy(v->remote, m->id.idiag_dst, sizeof(v->remote));
	return MNL_CB_OK;
}

/*
 * Lists all sockets of one protocol and family. If the family's module is missing, there are none.
 */
static int list_sockets(struct discover_netns *n, int family, enum discover_proto proto,
			bool traffic)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	char buf[256];
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	struct inet_diag_req_v2 *q;
	struct socket_dump l = {.netns = n, .proto = proto, .traffic = traffic};
	int r;

	h->nlmsg_type = SOCK_DIAG_BY_FAMILY;
	h->nlmsg_flags = NLM_F_DUMP;
	q = mnl_nlmsg_put_extra_header(h, sizeof(*q));
	q->sdiag_family = (uint8_t)family;
	q->sdiag_protocol = proto == DISCOVER_TCP ? IPPROTO_TCP : IPPROTO_UDP;
	q->idiag_states = STATES | (traffic ? 1u << BPF_TCP_TIME_WAIT : 0);
	if (traffic)
		q->idiag_ext = 1 << (INET_DIAG_SKMEMINFO - 1) |
			       (proto == DISCOVER_TCP ? 1 << (INET_DIAG_INFO - 1) : 0);
	/* Use a new socket each time, because a failed dump may leave messages behind. */
	r = netlink__open(NETLINK_SOCK_DIAG, &nl);
	if (r)
		return r;
	r = netlink__request(nl, h, socket_dump__add, &l);
	/* -EINTR: the list changed while it was read. The result is good enough. */
	return r == -ENOENT || r == -EINTR ? 0 : r;
}

/*
 * Whether the current namespace has sockets of each family and protocol. If it has none, listing
 * them would still cost the kernel a walk through the hash tables of all namespaces.
 */
struct socket_usage {
	bool any[2][2]; /* IPv4 or IPv6, enum discover_proto */
};

/* Is the number after @word in the line that starts with @line positive or missing? */
static bool has_any(const char *text, const char *line, const char *word)
{
	const char *at = strstr(text, line);
	const char *end = at ? strchrnul(at, '\n') : NULL;

	at = at ? strstr(at, word) : NULL;
	return !at || at > end || strtoul(at + strlen(word), NULL, 10) > 0;
}

static struct socket_usage count_sockets(void)
{
	struct socket_usage u = {{{true, true}, {true, true}}};
	_cleanup_free_ char *v4 = NULL, *v6 = NULL;
	bool has_time_wait;
	size_t n;

	if (file__read_at(AT_FDCWD, "/proc/thread-self/net/sockstat", 4096, true, &v4, &n) < 0)
		return u;
	has_time_wait = has_any(v4, "TCP:", " tw ");
	u.any[0][DISCOVER_TCP] = has_time_wait || has_any(v4, "TCP:", " inuse ");
	u.any[0][DISCOVER_UDP] = has_any(v4, "UDP:", " inuse ");
	if (file__read_at(AT_FDCWD, "/proc/thread-self/net/sockstat6", 4096, true, &v6, &n) < 0)
		return u;
	u.any[1][DISCOVER_TCP] = has_time_wait || has_any(v6, "TCP6:", " inuse ");
	u.any[1][DISCOVER_UDP] = has_any(v6, "UDP6:", " inuse ");
	return u;
}

static int list_all(struct discover_netns *n, bool traffic)
{
	static const int families[] = {AF_INET, AF_INET6};
	struct socket_usage in_use = count_sockets();
	int first_error = 0;

	for (size_t f = 0; f < ARRAY_SIZE(families); f++)
		for (int proto = DISCOVER_TCP; proto <= DISCOVER_UDP; proto++) {
			int r;

			if (!in_use.any[f][proto])
				continue;
			r = list_sockets(n, families[f], (enum discover_proto)proto, traffic);
			first_error = first_error ?: r;
		}
	return first_error;
}

/* A connection was accepted here if a socket listens on its local port. */
static void mark_accepted(struct discover_netns *n)
{
	enum { PORTS = 65536 };
	_cleanup_free_ bool *listening = xcalloc(2, PORTS);

	for (size_t i = 0; i < n->n_sockets; i++)
		if (n->sockets[i].listening)
			listening[PORTS * n->sockets[i].proto + n->sockets[i].local_port] = true;
	for (size_t i = 0; i < n->n_sockets; i++) {
		struct discover_socket *k = &n->sockets[i];

		k->accepted = !k->listening && listening[PORTS * k->proto + k->local_port];
	}
}

static int load_netns(struct snapshot *s, struct discover_netns *n, enum snapshot_detail detail)
{
	_cleanup_close_ int fd = snapshot__open_netns(s, n);
	_cleanup_(netns__leave) int old = -1;
	int r;

	if (fd < 0)
		return fd;
	if (!n->loaded) {
		r = netns__scan(fd, &n->scan);
		if (r)
			return r;
		n->loaded = true;
	}
	if (detail == SNAPSHOT_LINKS || n->n_sockets)
		return 0;
	r = netns__enter(fd, &old);
	if (r)
		return r;
	r = list_all(n, detail == SNAPSHOT_TRAFFIC);
	mark_accepted(n);
	return r;
}

/* Record each socket of process @i once. @last has each inode's location and last owner. */
static void find_sockets(struct snapshot *s, uint32_t i, const struct intern *inodes,
			 struct discover_owner *last)
{
	_cleanup_free_ char *path = xasprintf("%s/proc/%d/fd", s->root, s->processes[i].pid);
	_cleanup_closedir_ DIR *d = opendir(path);
	struct dirent *e;

	if (!d) {
		skipped__count(&s->skipped, -errno);
		return;
	}
	while ((e = readdir(d))) {
		char buf[64], end;
		uint32_t inode;
		uint32_t k;

		if (e->d_name[0] == '.' ||
		    file__read_link(dirfd(d), e->d_name, buf, sizeof(buf)) < 0 ||
		    sscanf(buf, "socket:[%u%c", &inode, &end) != 2 || end != ']')
			continue;
		k = intern__find(inodes, &inode, sizeof(inode));
		if (k == HASH_NONE || last[k].process == i)
			continue;
		last[k].process = i;
		*ARRAY_ADD(s->owners, s->n_owners) = last[k];
	}
}

/* The inodes of sockets are unique across namespaces. */
static void find_owners(struct snapshot *s)
{
	_cleanup_free_ struct discover_owner *last = NULL;
	_cleanup_(intern__reset) struct intern inodes = {0};
	size_t n = 0;

	s->n_owners = 0;
	for (uint32_t i = 0; i < s->n_netns; i++)
		for (uint32_t j = 0; j < s->netns[i].n_sockets; j++) {
			const uint32_t inode = s->netns[i].sockets[j].inode;
			uint32_t k;

			if (!inode)
				continue;
			k = intern__put(&inodes, &inode, sizeof(inode));
			if (k == n)
				ARRAY_ADD(last, n);
			last[k] = (struct discover_owner){DISCOVER_NONE, i, j};
		}
	for (uint32_t i = 0; i < s->n_processes && n; i++) {
		const struct discover_process *p = &s->processes[i];

		if (!p->kernel && (p->netns == DISCOVER_NONE || !s->netns[p->netns].skip_owners))
			find_sockets(s, i, &inodes, last);
	}
}

struct load_request {
	struct snapshot *s;
	enum snapshot_detail detail;
};

static void *load_all(void *arg)
{
	const struct load_request *q = arg;

	for (size_t i = 0; i < q->s->n_netns; i++) {
		int r = load_netns(q->s, &q->s->netns[i], q->detail);

		if (r)
			skipped__count(&q->s->skipped, r);
	}
	return NULL;
}

void snapshot__load_without_owners(struct snapshot *s, enum snapshot_detail detail)
{
	netns__visit(load_all, &(struct load_request){s, detail});
}

void snapshot__load(struct snapshot *s, enum snapshot_detail detail)
{
	snapshot__load_without_owners(s, detail);
	if (detail != SNAPSHOT_LINKS)
		find_owners(s);
}

/* Each subscription takes a file descriptor. Its buffer holds what is destroyed between two snapshots. */
enum { WATCHED_MAX = 100, CLOSED_BUFFER = 8 << 20 };

static void watch_netns(const struct snapshot *s, struct discover_netns *n)
{
	_cleanup_close_ int fd = snapshot__open_netns(s, n);
	_cleanup_(netns__leave) int old = -1;
	int groups[] = {SKNLGRP_INET_TCP_DESTROY, SKNLGRP_INET6_TCP_DESTROY}, size = CLOSED_BUFFER;

	if (fd < 0 || netns__enter(fd, &old) || netlink__open(NETLINK_SOCK_DIAG, &n->closed))
		return;
	setsockopt(mnl_socket_get_fd(n->closed), SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size));
	fcntl(mnl_socket_get_fd(n->closed), F_SETFL, O_NONBLOCK);
	for (size_t i = 0; i < ARRAY_SIZE(groups); i++)
		mnl_socket_setsockopt(n->closed, NETLINK_ADD_MEMBERSHIP, &groups[i],
				      sizeof(*groups));
}

static void *watch_all(void *arg)
{
	struct snapshot *s = arg;

	for (size_t i = 0; i < s->n_netns && i < WATCHED_MAX; i++)
		watch_netns(s, &s->netns[i]);
	return NULL;
}

void snapshot__watch_closed(struct snapshot *s)
{
	netns__visit(watch_all, s);
}

static void add_closed(struct discover_netns *n, struct mnl_socket *nl)
{
	struct socket_dump l = {.netns = n, .proto = DISCOVER_TCP, .traffic = true, .closed = true};
	alignas(struct nlmsghdr) char buf[8192];

	/* A busy namespace may close sockets as fast as they are read. */
	for (size_t i = 0; i < CLOSED_BUFFER / 256; i++) {
		const ssize_t len = netlink__receive(nl, buf, sizeof(buf));

		if (len < 0 && len != -ENOBUFS)
			break;
		if (len > 0)
			netlink__run(buf, (size_t)len, 0, 0, socket_dump__add, &l);
	}
	mark_accepted(n);
}

void snapshot__add_closed(struct snapshot *s, const struct snapshot *watched)
{
	for (size_t i = 0; i < watched->n_netns; i++)
		for (size_t k = 0; watched->netns[i].closed && k < s->n_netns; k++)
			if (netns_id__equal(&s->netns[k].id, &watched->netns[i].id))
				add_closed(&s->netns[k], watched->netns[i].closed);
}

/* For an IPv4-mapped address, the kernel also searches the IPv4 sockets. */
static int destroy_socket(int netns, const struct discover_socket *k, uint64_t cookie)
{
	_cleanup_(netns__leave) int old = -1;
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	char buf[256];
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	struct inet_diag_req_v2 *q;
	int r;

	h->nlmsg_type = SOCK_DESTROY;
	h->nlmsg_flags = NLM_F_ACK;
	q = mnl_nlmsg_put_extra_header(h, sizeof(*q));
	q->sdiag_family = k->family;
	q->sdiag_protocol = IPPROTO_TCP;
	q->id.idiag_sport = htons(k->local_port);
	q->id.idiag_dport = htons(k->remote_port);
	memcpy(q->id.idiag_src, k->local, sizeof(k->local));
	memcpy(q->id.idiag_dst, k->remote, sizeof(k->remote));
	q->id.idiag_cookie[0] = (uint32_t)cookie;
	q->id.idiag_cookie[1] = (uint32_t)(cookie >> 32);
	r = netns__enter(netns, &old);
	if (r)
		return r;
	r = netlink__open(NETLINK_SOCK_DIAG, &nl);
	if (r)
		return r;
	return netlink__request(nl, h, NULL, NULL);
}

bool discover__is_connection(const struct discover_netns *n, size_t i)
{
	return n->sockets[i].proto == DISCOVER_TCP && !n->sockets[i].listening &&
	       n->traffic[i].state != BPF_TCP_SYN_SENT && n->traffic[i].state != BPF_TCP_TIME_WAIT;
}

int snapshot__destroy_socket(const struct snapshot *s, const struct discover_netns *n, size_t i)
{
	_cleanup_close_ int fd = snapshot__open_netns(s, n);
	int r = fd < 0 ? fd : destroy_socket(fd, &n->sockets[i], n->traffic[i].cookie);

	return r == -ENOENT || r == -ESTALE || r == -ESRCH ? 0 : r;
}
