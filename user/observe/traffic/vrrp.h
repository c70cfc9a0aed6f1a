/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vrrp.h: parses VRRP advertisements and address announcements, and tracks which routers advertise,
 * from when to when, and which addresses move to another MAC. Pure; memory is bounded.
 */
#ifndef CHAOS_OBSERVE_VRRP_H
#define CHAOS_OBSERVE_VRRP_H

#include <stddef.h>
#include <stdint.h>

enum vrrp_frame_kind { FRAME_OTHER, FRAME_VRRP, FRAME_ANNOUNCE };

struct vrrp_frame {
	enum vrrp_frame_kind kind;
	uint8_t mac[6];	  /* of the sender; in an announcement, the MAC that it announces */
	int family;	  /* AF_INET, AF_INET6 */
	uint8_t addr[16]; /* VRRP: the source; announcement: the address */
	uint8_t vrid, priority, version;
	int64_t interval_ns; /* VRRP: the sender's advertisement interval */
};

/*
 * Parse a VRRP advertisement (IP protocol 112, versions 2 and 3, over IPv4 and IPv6, multicast or
 * unicast), a gratuitous ARP or an unsolicited neighbour advertisement. @frame is an Ethernet frame
 * with @len captured bytes. Returns false if it is none of these.
 */
bool vrrp__parse_frame(const uint8_t *frame, size_t len, struct vrrp_frame *ret);

#define VRRP_SENDERS_MAX 64
#define VRRP_ADDRESSES_MAX 256
#define ADDRESS_MOVES_PER_S 20

struct vrrp_sender {
	struct vrrp_frame frame; /* its last advertisement */
	int64_t first_ns, last_ns;
	uint64_t adverts;
};

struct address_move {
	struct vrrp_frame frame;
	uint8_t previous_mac[6];
	bool is_first;	  /* the address is new, so previous_mac is not set */
	uint64_t skipped; /* earlier moves that the rate limit suppressed */
};

struct vrrp_tracker {
	struct vrrp_sender senders[VRRP_SENDERS_MAX];
	size_t n_senders;
	struct vrrp_frame addresses[VRRP_ADDRESSES_MAX]; /* the last announcement of each */
	size_t n_addresses;
	int64_t second_ns; /* start of the rate limit's current second */
	unsigned int moves;
	uint64_t skipped;

	void (*on_sender)(void *arg, const struct vrrp_sender *s, bool stopped);
	void (*on_move)(void *arg, const struct address_move *m, int64_t now_ns);
	void *arg;
};

void vrrp_tracker__frame(struct vrrp_tracker *w, const struct vrrp_frame *f, int64_t now_ns);
/* Report a sender as stopped once it has been silent long enough for a backup to take over. */
void vrrp_tracker__tick(struct vrrp_tracker *w, int64_t now_ns);
/* Report all senders as stopped. */
void vrrp_tracker__end(struct vrrp_tracker *w);

#endif
