/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* identity.h: the identity of an address. */
#ifndef IDENTITY_H
#define IDENTITY_H

#include "maps.h"
#include "packet.h"

static __always_inline struct chaos_ident *prefix__lookup(const struct chaos_addr *addr)
{
	struct chaos_ident *found = NULL;
	struct chaos_prefix key;
	__u32 i, w;

	if (!constants.prefix_masks[0].prefixlen) {
		key.prefixlen = 8 * sizeof(key.addr);
		key.addr = *addr;
		return bpf_map_lookup_elem(&prefixes, &key);
	}
	for (i = 0; i < CHAOS_PREFIX_LENGTHS && !found; i++) {
		if (!constants.prefix_masks[i].prefixlen)
			break;
		key.prefixlen = constants.prefix_masks[i].prefixlen;
		for (w = 0; w < 4; w++)
			key.addr.w[w] = addr->w[w] & constants.prefix_masks[i].addr.w[w];
		found = bpf_map_lookup_elem(&prefixes, &key);
	}
	return found;
}

/* Looks up the exact address, then the longest prefix. Returns {0, 0} for an unknown address. */
static __always_inline struct chaos_ident ident__lookup(const struct chaos_addr *addr)
{
	struct chaos_ident unknown = {};
	struct chaos_ident *found = bpf_map_lookup_elem(&idents, addr);

	if (!found && constants.have_prefixes)
		found = prefix__lookup(addr);
	return found ? *found : unknown;
}

#endif
