// SPDX-License-Identifier: GPL-2.0-only
#include "lib/addr.h"
#include "lib/abi.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

bool addr__is_v4(const struct chaos_addr *addr)
{
	return !addr->w[0] && !addr->w[1] && addr->w[2] == htonl(0xffff);
}

bool addr__is_loopback(const struct chaos_addr *addr)
{
	if (addr__is_v4(addr))
		return ntohl(addr->w[3]) >> 24 == 127;
	return !addr->w[0] && !addr->w[1] && !addr->w[2] && addr->w[3] == htonl(1);
}

struct chaos_addr addr__from(int family, const void *bytes)
{
	struct chaos_addr addr = {.w = {0, 0, htonl(0xffff), 0}};

	if (family == AF_INET)
		memcpy(&addr.w[3], bytes, 4);
	else
		memcpy(&addr, bytes, sizeof(addr));
	return addr;
}

bool addr__equal(const struct chaos_addr *a, const struct chaos_addr *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

bool addr__in(const struct chaos_addr *addr, const struct chaos_addr *prefix, unsigned int len)
{
	for (unsigned int i = 0; i < 4 && len > 32 * i; i++) {
		unsigned int bits = len - 32 * i;
		uint32_t mask = bits >= 32 ? UINT32_MAX : htonl(~(UINT32_MAX >> bits));

		if ((addr->w[i] ^ prefix->w[i]) & mask)
			return false;
	}
	return true;
}

int addr__parse(const char *text, struct chaos_addr *ret)
{
	struct in6_addr bytes;
	int family = strchr(text, ':') ? AF_INET6 : AF_INET;

	if (inet_pton(family, text, &bytes) != 1)
		return -EINVAL;
	*ret = addr__from(family, &bytes);
	return 0;
}

const char *addr__format(const struct chaos_addr *addr, char *buf, size_t size)
{
	return addr__format_prefix(addr, 128, buf, size);
}

const char *addr__format_prefix(const struct chaos_addr *addr, unsigned int len, char *buf,
				size_t size)
{
	/* A prefix shorter than ::ffff:0:0/96 also contains IPv6 addresses. */
	bool v4 = addr__is_v4(addr) && len >= 96;
	char text[INET6_ADDRSTRLEN];

	inet_ntop(v4 ? AF_INET : AF_INET6, v4 ? &addr->w[3] : addr->w, text, sizeof(text));
	if (len == 128)
		snprintf(buf, size, "%s", text);
	else
		snprintf(buf, size, "%s/%u", text, v4 ? len - 96 : len);
	return buf;
}
