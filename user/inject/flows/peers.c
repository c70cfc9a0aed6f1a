// SPDX-License-Identifier: GPL-2.0-only
/*
 * peers.c: finds the other end of a socket. If two namespaces have the same address, the one that
 * the lookup comes from takes precedence; otherwise there is no result.
 */
#include "inject/flows/peers.h"

#include "lib/addr.h"
#include "lib/algo/intern.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <string.h>

enum { SEVERAL = DISCOVER_NONE - 1 };

/* Without padding: keys are compared as bytes. */
struct peer_key {
	struct chaos_addr a, b;
	uint32_t netns; /* index + 1 for addresses that are valid in one namespace only, else 0 */
	uint16_t a_port, b_port;
	uint32_t proto;
};
static_assert(sizeof(struct peer_key) == 44, "no padding");

/* Maps a key to a number. */
struct peer_map {
	struct intern keys;
	uint32_t *values; /* by number of the key */
	size_t n;
};

/* Returns DISCOVER_NONE if the key is missing. */
static uint32_t peer_map__get(const struct peer_map *t, const struct peer_key *key)
{
	uint32_t i = intern__find(&t->keys, key, sizeof(*key));

	return i == HASH_NONE ? DISCOVER_NONE : t->values[i];
}

/* Replaces an older value. */
static void peer_map__put(struct peer_map *t, const struct peer_key *key, uint32_t value)
{
	uint32_t i = intern__put(&t->keys, key, sizeof(*key));

	if (i == t->n)
		ARRAY_ADD(t->values, t->n);
	t->values[i] = value;
}

static void peer_map__reset(struct peer_map *t)
{
	intern__reset(&t->keys);
	free(t->values);
}

struct peers {
	const struct snapshot *s;
	uint32_t *first;	    /* by namespace: number of its first socket */
	uint32_t *owner;	    /* by socket number */
	struct flow_socket *socket; /* by socket number */
	size_t n;
	struct peer_map connected, listening; /* key to socket number */
	struct peer_map addresses;	      /* address to namespace, or SEVERAL */
};

static struct peer_key key_of(const struct discover_socket *k, uint32_t netns, bool mirrored)
{
	struct chaos_addr local = addr__from(k->family, k->local);
	struct chaos_addr remote = addr__from(k->family, k->remote);

	return (struct peer_key){
		.a = mirrored ? remote : local,
		.b = mirrored ? local : remote,
		.a_port = mirrored ? k->remote_port : k->local_port,
		.b_port = mirrored ? k->local_port : k->remote_port,
		.netns = addr__is_loopback(&local) ? netns + 1 : 0,
		.proto = k->proto,
	};
}

static struct peer_key listener_key(uint32_t netns, uint8_t proto, const struct chaos_addr *addr,
				    uint16_t port)
{
	return (struct peer_key){.a = *addr, .a_port = port, .netns = netns + 1, .proto = proto};
}

static void put_socket(struct peers *p, uint32_t netns, uint32_t socket)
{
	const struct discover_socket *k = &p->s->netns[netns].sockets[socket];
	struct chaos_addr local = addr__from(k->family, k->local);
	uint32_t number = p->first[netns] + socket;
	struct peer_key key = k->listening ? listener_key(netns, k->proto, &local, k->local_port)
					   : key_of(k, netns, false);

	p->socket[number] = (struct flow_socket){netns, socket};
	p->owner[number] = DISCOVER_NONE;
	peer_map__put(k->listening ? &p->listening : &p->connected, &key, number);
}

static void put_addresses(struct peers *p, uint32_t netns)
{
	const struct netns_scan *scan = &p->s->netns[netns].scan;

	for (size_t i = 0; i < scan->n_addrs; i++) {
		struct peer_key k = {.a = addr__from(scan->addrs[i].family, scan->addrs[i].addr)};
		uint32_t has;

		if (addr__is_loopback(&k.a))
			continue;
		has = peer_map__get(&p->addresses, &k);
		peer_map__put(&p->addresses, &k,
			      has == DISCOVER_NONE || has == netns ? netns : SEVERAL);
	}
}

struct peers *peers__of(const struct snapshot *s)
{
	struct peers *p = xcalloc(1, sizeof(*p));

	p->s = s;
	p->first = xcalloc(s->n_netns + 1, sizeof(*p->first));
	for (size_t i = 0; i < s->n_netns; i++) {
		p->first[i] = (uint32_t)p->n;
		p->n += s->netns[i].n_sockets;
	}
	p->owner = xcalloc(p->n + 1, sizeof(*p->owner));
	p->socket = xcalloc(p->n + 1, sizeof(*p->socket));
	for (uint32_t i = 0; i < s->n_netns; i++) {
		for (uint32_t j = 0; j < s->netns[i].n_sockets; j++)
			put_socket(p, i, j);
		put_addresses(p, i);
	}
	for (size_t i = 0; i < s->n_owners; i++) {
		uint32_t number = p->first[s->owners[i].netns] + s->owners[i].socket;

		if (p->owner[number] == DISCOVER_NONE)
			p->owner[number] = s->owners[i].process;
	}
	return p;
}

void peers__free(struct peers *p)
{
	if (!p)
		return;
	peer_map__reset(&p->connected);
	peer_map__reset(&p->listening);
	peer_map__reset(&p->addresses);
	free(p->first);
	free(p->owner);
	free(p->socket);
	free(p);
}

uint32_t peers__owner(const struct peers *p, struct flow_socket k)
{
	return k.netns == DISCOVER_NONE ? DISCOVER_NONE : p->owner[p->first[k.netns] + k.socket];
}

static struct flow_socket at(const struct peers *p, uint32_t number)
{
	return number == DISCOVER_NONE ? (struct flow_socket){DISCOVER_NONE, DISCOVER_NONE}
				       : p->socket[number];
}

struct flow_socket peers__other_end(const struct peers *p, struct flow_socket k)
{
	struct peer_key key = key_of(&p->s->netns[k.netns].sockets[k.socket], k.netns, true);
	uint32_t number = peer_map__get(&p->connected, &key);

	/* A socket that is connected to itself has no other end. */
	return at(p, number == p->first[k.netns] + k.socket ? DISCOVER_NONE : number);
}

uint32_t peers__netns(const struct peers *p, uint32_t from, const struct chaos_addr *addr)
{
	struct peer_key k = {.a = *addr};
	uint32_t has;

	if (addr__is_loopback(addr))
		return from;
	has = peer_map__get(&p->addresses, &k);
	if (has != SEVERAL)
		return has;
	/* If @from has the address itself, it is the one that is meant. */
	return netns_scan__address(&p->s->netns[from].scan, addr) ? from : DISCOVER_NONE;
}

struct flow_socket peers__listener(const struct peers *p, uint32_t netns, uint8_t proto,
				   const struct chaos_addr *addr, uint16_t port)
{
	const struct chaos_addr any[] = {*addr, {.w = {0, 0, htonl(0xffff), 0}}, {.w = {0}}};

	for (size_t i = 0; i < ARRAY_SIZE(any); i++) {
		const struct peer_key key = listener_key(netns, proto, &any[i], port);
		uint32_t n = peer_map__get(&p->listening, &key);

		if (n != DISCOVER_NONE)
			return at(p, n);
	}
	return at(p, DISCOVER_NONE);
}
