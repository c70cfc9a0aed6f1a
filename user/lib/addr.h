/* SPDX-License-Identifier: GPL-2.0-only */
/* addr.h: IP addresses in the BPF programs' format (bpf/chaos_abi.h), IPv4 as ::ffff:a.b.c.d. */
#ifndef CHAOS_ADDR_H
#define CHAOS_ADDR_H

#include <stddef.h>

struct chaos_addr;

/* The default of net.ipv4.ip_local_port_range, from which clients get their ports. */
enum { EPHEMERAL_PORT_MIN = 32768, EPHEMERAL_PORT_MAX = 60999 };

bool addr__is_v4(const struct chaos_addr *addr);
bool addr__is_loopback(const struct chaos_addr *addr);

/* Converts 4 (AF_INET) or 16 (AF_INET6) bytes in network order. */
struct chaos_addr addr__from(int family, const void *bytes);

bool addr__equal(const struct chaos_addr *a, const struct chaos_addr *b);

/* Is @addr within @prefix? @len counts all 128 bits, also for IPv4. */
bool addr__in(const struct chaos_addr *addr, const struct chaos_addr *prefix, unsigned int len);

/* Parses "10.0.0.1" or "fd00::1". Returns -EINVAL for anything else. */
int addr__parse(const char *text, struct chaos_addr *ret);

/* Formats @addr into @buf and returns @buf. INET6_ADDRSTRLEN bytes are enough. */
const char *addr__format(const struct chaos_addr *addr, char *buf, size_t size);

/* Writes "10.0.0.0/8" or "fd00::/8". @len counts 128 bits, for IPv4 too; 128 is not written. */
const char *addr__format_prefix(const struct chaos_addr *addr, unsigned int len, char *buf,
				size_t size);

#endif
