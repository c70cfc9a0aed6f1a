// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * traffic.bpf.c: tracepoints for what only the kernel's TCP stack knows: retransmissions,
 * connections opening and closing, and drop and reset reasons. Counts go to the same series as
 * those of the hooks; reasons go to separate maps. A socket in a namespace without hooks costs one
 * test of a Bloom filter.
 */
#include "vmlinux.h"

#include <stdbool.h>

#include <bpf/bpf_core_read.h>
#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#include "chaos_abi.h"
#include "lib/kernel.h"
#include "lib/identity.h"
#include "lib/pending_read.h"
#include "lib/record_series.h"
#include "lib/window.h"
#include "lib/uapi.h"

/* The two ends of a socket's connection. */
struct conn_ends {
	struct chaos_addr local, remote;
	struct chaos_ident local_ident, remote_ident;
	__u16 local_port, remote_port;
	bool server; /* the local end is the server */
	bool remote_has_hook;
};

/* Returns the run time, or 0 if the run is not armed. */
static __always_inline __u64 run_time__now(void)
{
	struct chaos_control *ctl = control__get();
	__u64 t0_ns = ctl ? *(volatile __u64 *)&ctl->t0_ns : 0, now_ns = bpf_ktime_get_ns();

	return t0_ns && run__has_started(now_ns, t0_ns) ? now_ns - t0_ns : 0;
}

/* The tracepoints fire for the whole host and in each run, so a miss must be cheap. */
static __always_inline struct chaos_netns *netns__of(const struct net *net)
{
	__u32 inum = net->ns.inum, key = 0;
	const struct chaos_recording *r = bpf_map_lookup_elem(&recording, &key);

	if (!r || !r->netns_filter[inum % CHAOS_NETNS_FILTER])
		return NULL;
	return bpf_map_lookup_elem(&netns_endpoints, &inum);
}

static __always_inline bool ends__addresses(const struct sock_common *sk, struct conn_ends *e)
{
	__u32 i;

	if (sk->skc_family == FAMILY_INET) {
		addr__from_ipv4(&e->local, sk->skc_rcv_saddr);
		addr__from_ipv4(&e->remote, sk->skc_daddr);
		return true;
	}
	if (sk->skc_family != FAMILY_INET6 || !bpf_core_field_exists(sk->skc_v6_daddr))
		return false;
	for (i = 0; i < 4; i++) {
		e->local.w[i] = sk->skc_v6_rcv_saddr.in6_u.u6_addr32[i];
		e->remote.w[i] = sk->skc_v6_daddr.in6_u.u6_addr32[i];
	}
	return true;
}

static __always_inline __u32 ends__series(const struct conn_ends *e)
{
	struct chaos_conn_key key = {
		.client = e->server ? e->remote : e->local,
		.server = e->server ? e->local : e->remote,
		.client_port = e->server ? e->remote_port : e->local_port,
		.server_port = e->server ? e->local_port : e->remote_port,
	};
	struct chaos_conn *conn = bpf_map_lookup_elem(&conns, &key);
	struct chaos_series s = {.port = key.server_port, .proto = IPPROTO_TCP};

	/* Prefer the series that a hook has saved, which also knew the sockets' owners. */
	if (conn)
		return conn->series;
	s.client = e->server ? e->remote_ident.endpoint : e->local_ident.endpoint;
	s.server = e->server ? e->local_ident.endpoint : e->remote_ident.endpoint;
	return series__find(&s);
}

/* Returns the current bin, or NULL if no hook has seen the connection, as on lo. */
static __always_inline struct chaos_bin *ends__bin(const struct conn_ends *e, __u64 run_ns)
{
	__u32 series = ends__series(e);

	return series == CHAOS_SERIES_OVERFLOW ? NULL : bin__get(series, run_ns);
}

/* 127.0.0.0/8 and ::1 are in no map, because every namespace has them. */
static __always_inline bool addr__is_loopback(const struct chaos_addr *a)
{
	const __u32 last = bpf_ntohl(a->w[3]);

	return !a->w[0] && !a->w[1] &&
	       (a->w[2] ? a->w[2] == bpf_htonl(0xffff) && last >> 24 == 127 : last == 1);
}

/* Returns false if @sk is not an IP socket. */
static __always_inline bool ends__of(const struct sock_common *sk, const struct chaos_netns *ns,
				     __u16 local_port, struct conn_ends *e)
{
	__u32 endpoint = ns->endpoint;

	if (!ends__addresses(sk, e))
		return false;
	e->local_port = local_port;
	e->remote_port = bpf_ntohs(sk->skc_dport);
	e->server = !ports__to_server(IPPROTO_TCP, e->local_port, e->remote_port);
	e->local_ident = ident__lookup(&e->local);
	e->remote_ident = ident__lookup(&e->remote);
	e->remote_has_hook =
		(e->remote_ident.endpoint & CHAOS_ENDPOINT_LOCAL) || addr__is_loopback(&e->remote);
	e->local_ident.endpoint &= ~CHAOS_ENDPOINT_LOCAL;
	e->remote_ident.endpoint &= ~CHAOS_ENDPOINT_LOCAL;
	if (endpoint != CHAOS_ENDPOINT_OTHER)
		e->local_ident.endpoint = endpoint;
	return true;
}

/* skc_num is already 0 when the socket closes; inet_sport is not. */
static __always_inline __u16 sock__port(const struct sock *sk)
{
	const struct inet_sock *inet = (const void *)sk;
	__be16 port = 0;

	bpf_core_read(&port, sizeof(port), &inet->inet_sport);
	return bpf_ntohs(port);
}

/* The FIN of the peer ends a connection, because a server that hangs never closes its own side. */
static __always_inline bool ends_connection(int from, int to)
{
	if (to == STATE_CLOSE_WAIT)
		return from == STATE_ESTABLISHED;
	return to == STATE_CLOSE && from != STATE_SYN_SENT && from != STATE_SYN_RECV &&
	       from != STATE_LISTEN && from != STATE_CLOSE && from != STATE_CLOSE_WAIT &&
	       from != STATE_LAST_ACK;
}

/* A connection may time out without a packet, and its FIN may wait behind a request that is lost. */
static __always_inline void ends__abort_read(const struct conn_ends *e)
{
	__u64 key = connection__one_way(&e->local, e->local_port, &e->remote, e->remote_port, 0);
	const struct pending_read *r = bpf_map_lookup_elem(&pending_reads, &key);

	if (r)
		read__end(key, r);
}

SEC("tp_btf/inet_sock_set_state")
int traffic_state(__u64 *ctx)
{
	const struct sock *sk = (const void *)ctx[0];
	int from = ctx[1], to = ctx[2];
	struct chaos_netns *ns = netns__of(sk->__sk_common.skc_net.net);
	struct conn_ends e = {};
	struct chaos_bin *bin;
	__u64 run_ns;
	bool opened, counts;

	if (!ns || sk->sk_protocol != IPPROTO_TCP)
		return 0;
	opened = to == STATE_ESTABLISHED && (from == STATE_SYN_RECV || from == STATE_SYN_SENT);
	counts = opened || ends_connection(from, to);
	if (!counts && from != STATE_ESTABLISHED)
		return 0;
	run_ns = run_time__now();
	if (!run_ns || !ends__of(&sk->__sk_common, ns, sock__port(sk), &e))
		return 0;
	if (from == STATE_ESTABLISHED)
		ends__abort_read(&e);
	if (!counts)
		return 0;
	/* Both ends may be local. Count at the server, or at the client if the server is remote. */
	if (opened)
		e.server = from == STATE_SYN_RECV;
	if (!e.server && e.remote_has_hook)
		return 0;
	bin = ends__bin(&e, run_ns);
	if (!bin)
		return 0;
	if (opened)
		record__add(bin->opened, 1);
	else
		record__add(bin->closed, 1);
	return 0;
}

static __always_inline void retransmit__count(const struct conn_ends *e, __u32 segs, __u64 run_ns)
{
	struct chaos_bin *bin = ends__bin(e, run_ns);

	if (!bin)
		return;
	if (e->server)
		record__add(bin->reply_retransmits, segs);
	else
		record__add(bin->retransmits, segs);
}

SEC("tp_btf/tcp_retransmit_skb")
int traffic_retransmit(__u64 *ctx)
{
	const struct sock *sk = (const void *)ctx[0];
	const struct sk_buff *skb = (const void *)ctx[1];
	struct chaos_netns *ns = netns__of(sk->__sk_common.skc_net.net);
	const struct tcp_skb_cb *cb;
	struct conn_ends e = {};
	__u16 segs = 0;
	__u64 run_ns;

	if (!ns)
		return 0;
	run_ns = run_time__now();
	if (!run_ns || !ends__of(&sk->__sk_common, ns, sk->__sk_common.skc_num, &e))
		return 0;
	cb = (const void *)skb->cb;
	bpf_core_read(&segs, sizeof(segs), &cb->tcp_gso_segs);
	retransmit__count(&e, segs ? segs : 1, run_ns);
	return 0;
}

SEC("tp_btf/tcp_retransmit_synack")
int traffic_synack(__u64 *ctx)
{
	const struct sock *sk = (const void *)ctx[0];
	const struct request_sock *req = (const void *)ctx[1];
	struct chaos_netns *ns = netns__of(sk->__sk_common.skc_net.net);
	struct conn_ends e = {};
	__u64 run_ns;

	if (!ns)
		return 0;
	run_ns = run_time__now();
	if (!run_ns || !ends__of(&req->__req_common, ns, req->__req_common.skc_num, &e))
		return 0;
	e.server = true;
	retransmit__count(&e, 1, run_ns);
	return 0;
}

/* The namespace of the packet's device, or else of the socket. Both may be NULL. */
static __always_inline struct chaos_netns *netns__of_either(const struct sk_buff *skb,
							    const struct sock *sk)
{
	struct chaos_netns *ns = NULL;
	const struct net_device *dev;

	if (skb) {
		dev = skb->dev;
		/* dev shares a union with other data. A bogus pointer simply misses in the map. */
		if (dev)
			ns = netns__of(dev->nd_net.net);
	}
	if (!ns && sk)
		ns = netns__of(sk->__sk_common.skc_net.net);
	return ns;
}

static __always_inline void reason__count(void *map, const struct chaos_netns *ns, __u32 reason)
{
	struct chaos_reason_key key = {.reason = reason};
	__u64 one = 1, *n;

	if (!ns || !run_time__now())
		return;
	key.endpoint = ns->report_endpoint;
	n = bpf_map_lookup_elem(map, &key);
	if (!n) {
		if (!bpf_map_update_elem(map, &key, &one, BPF_NOEXIST))
			return;
		n = bpf_map_lookup_elem(map, &key);
	}
	if (n)
		record__add(*n, 1);
}

/* The reason argument exists since Linux 5.17. */
SEC("tp_btf/kfree_skb")
int traffic_drop(__u64 *ctx)
{
	const struct sk_buff *skb = (const void *)ctx[0];

	reason__count(&drops, netns__of_either(skb, skb->sk), ctx[2]);
	return 0;
}

/* Since Linux 6.10. sk is NULL if no socket matched, skb if no packet caused the reset. */
SEC("tp_btf/tcp_send_reset")
int traffic_reset(__u64 *ctx)
{
	const struct sock *sk = (const void *)ctx[0];
	const struct sk_buff *skb = (const void *)ctx[1];

	reason__count(&resets, netns__of_either(skb, sk), ctx[2]);
	return 0;
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
