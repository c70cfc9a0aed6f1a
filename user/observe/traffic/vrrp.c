// SPDX-License-Identifier: GPL-2.0-only
#include "observe/traffic/vrrp.h"

#include "lib/clock.h"

#include <string.h>
#include <sys/socket.h>

/* ---- parsing frames ---- */

enum { ETH_LEN = 14, VLAN_LEN = 4, IP6_LEN = 40, ARP_LEN = 28, NA_LEN = 24, VRRP_LEN = 8 };
enum {
	TYPE_IP = 0x0800,
	TYPE_ARP = 0x0806,
	TYPE_VLAN = 0x8100,
	TYPE_QINQ = 0x88a8,
	TYPE_IP6 = 0x86dd
};
enum { PROTO_ICMP6 = 58, PROTO_VRRP = 112 };
enum { NA_TYPE = 136, NA_SOLICITED = 0x40, NA_OPT_MAC = 2 };

static unsigned int get16(const uint8_t *p)
{
	return (unsigned int)p[0] << 8 | p[1];
}

/* RFC 3768 and 5798: the interval is in seconds in version 2, and in centiseconds in version 3. */
static bool parse_vrrp(const uint8_t *p, size_t len, struct vrrp_frame *f)
{
	if (len < VRRP_LEN || (p[0] & 0x0f) != 1)
		return false;
	f->version = p[0] >> 4;
	if (f->version == 2)
		f->interval_ns = p[5] * NS_PER_S;
	else if (f->version == 3)
		f->interval_ns = (int64_t)(get16(p + 4) & 0x0fff) * 10 * NS_PER_MS;
	else
		return false;
	f->kind = FRAME_VRRP;
	f->vrid = p[1];
	f->priority = p[2];
	return true;
}

static bool parse_ip(const uint8_t *p, size_t len, struct vrrp_frame *f)
{
	size_t head = len ? (size_t)(p[0] & 0x0f) * 4 : 0;

	/* Only the first fragment has the VRRP header. */
	if (len < 20 || p[0] >> 4 != 4 || head < 20 || head > len || p[9] != PROTO_VRRP ||
	    get16(p + 6) & 0x1fff)
		return false;
	f->family = AF_INET;
	memcpy(f->addr, p + 12, 4);
	return parse_vrrp(p + head, len - head, f);
}

/*
 * An unsolicited neighbour advertisement. Without a link-layer address option, use the source MAC.
 */
static bool parse_neighbour_advert(const uint8_t *p, size_t len, struct vrrp_frame *f)
{
	if (len < NA_LEN || p[0] != NA_TYPE || p[1] || p[4] & NA_SOLICITED)
		return false;
	f->kind = FRAME_ANNOUNCE;
	memcpy(f->addr, p + 8, 16);
	if (len >= NA_LEN + 8 && p[NA_LEN] == NA_OPT_MAC && p[NA_LEN + 1] == 1)
		memcpy(f->mac, p + NA_LEN + 2, 6);
	return true;
}

static bool parse_ip6(const uint8_t *p, size_t len, struct vrrp_frame *f)
{
	if (len < IP6_LEN || p[0] >> 4 != 6)
		return false;
	f->family = AF_INET6;
	memcpy(f->addr, p + 8, 16);
	if (p[6] == PROTO_VRRP)
		return parse_vrrp(p + IP6_LEN, len - IP6_LEN, f);
	return p[6] == PROTO_ICMP6 && parse_neighbour_advert(p + IP6_LEN, len - IP6_LEN, f);
}

/* A gratuitous ARP is a request or reply about the sender's own address (RFC 5227). */
static bool parse_arp(const uint8_t *p, size_t len, struct vrrp_frame *f)
{
	unsigned int op = len < ARP_LEN ? 0 : get16(p + 6);

	if (op < 1 || op > 2 || get16(p) != 1 || get16(p + 2) != TYPE_IP || p[4] != 6 ||
	    p[5] != 4 || memcmp(p + 14, p + 24, 4) != 0 || !memcmp(p + 14, "\0\0\0\0", 4))
		return false;
	f->kind = FRAME_ANNOUNCE;
	f->family = AF_INET;
	memcpy(f->mac, p + 8, 6);
	memcpy(f->addr, p + 14, 4);
	return true;
}

bool vrrp__parse_frame(const uint8_t *frame, size_t len, struct vrrp_frame *ret)
{
	struct vrrp_frame f = {0};
	size_t at = 12;
	bool ok = false;

	if (len < ETH_LEN)
		return false;
	memcpy(f.mac, frame + 6, 6);
	for (int i = 0; i < 2 && len >= at + 2 + VLAN_LEN; i++)
		if (get16(frame + at) == TYPE_VLAN || get16(frame + at) == TYPE_QINQ)
			at += VLAN_LEN;
	switch (get16(frame + at)) {
	case TYPE_IP:
		ok = parse_ip(frame + at + 2, len - at - 2, &f);
		break;
	case TYPE_IP6:
		ok = parse_ip6(frame + at + 2, len - at - 2, &f);
		break;
	case TYPE_ARP:
		ok = parse_arp(frame + at + 2, len - at - 2, &f);
		break;
	}
	if (ok)
		*ret = f;
	return ok;
}

/* ---- tracking senders and addresses ---- */

/* A backup takes over after three intervals and a skew time of at most one interval. */
static int64_t master_down_ns(const struct vrrp_sender *s)
{
	return s->frame.interval_ns > 25 * NS_PER_MS ? 4 * s->frame.interval_ns : 100 * NS_PER_MS;
}

static void drop_sender(struct vrrp_tracker *w, size_t i)
{
	w->on_sender(w->arg, &w->senders[i], true);
	w->senders[i] = w->senders[--w->n_senders];
}

static bool same_sender(const struct vrrp_frame *a, const struct vrrp_frame *b)
{
	return a->family == b->family && a->vrid == b->vrid &&
	       !memcmp(a->mac, b->mac, sizeof(a->mac)) &&
	       !memcmp(a->addr, b->addr, sizeof(a->addr));
}

static void on_vrrp(struct vrrp_tracker *w, const struct vrrp_frame *f, int64_t now_ns)
{
	size_t i = 0;

	while (i < w->n_senders && !same_sender(&w->senders[i].frame, f))
		i++;
	if (!f->priority) {
		/*
		 * Priority 0 means that the master resigns, so it is not counted as an
		 * advertisement.
		 */
		if (i < w->n_senders)
			drop_sender(w, i);
		return;
	}
	if (i == VRRP_SENDERS_MAX)
		return;
	w->senders[i].frame = *f;
	w->senders[i].last_ns = now_ns;
	if (i < w->n_senders) {
		w->senders[i].adverts++;
		return;
	}
	w->n_senders++;
	w->senders[i].first_ns = now_ns;
	w->senders[i].adverts = 1;
	w->on_sender(w->arg, &w->senders[i], false);
}

static bool within_rate_limit(struct vrrp_tracker *w, int64_t now_ns)
{
	if (now_ns - w->second_ns >= NS_PER_S) {
		w->second_ns = now_ns;
		w->moves = 0;
	}
	if (w->moves == ADDRESS_MOVES_PER_S) {
		w->skipped++;
		return false;
	}
	w->moves++;
	return true;
}

static void on_announce(struct vrrp_tracker *w, const struct vrrp_frame *f, int64_t now_ns)
{
	struct address_move m = {.frame = *f};
	size_t i = 0;

	while (i < w->n_addresses && (w->addresses[i].family != f->family ||
				      memcmp(w->addresses[i].addr, f->addr, sizeof(f->addr)) != 0))
		i++;
	if (i == VRRP_ADDRESSES_MAX)
		return;
	m.is_first = i == w->n_addresses;
	if (!m.is_first && !memcmp(w->addresses[i].mac, f->mac, sizeof(f->mac)))
		return;
	memcpy(m.previous_mac, w->addresses[i].mac, sizeof(m.previous_mac));
	w->addresses[i] = *f;
	w->n_addresses += m.is_first;
	if (!within_rate_limit(w, now_ns))
		return;
	m.skipped = w->skipped;
	w->skipped = 0;
	w->on_move(w->arg, &m, now_ns);
}

void vrrp_tracker__frame(struct vrrp_tracker *w, const struct vrrp_frame *f, int64_t now_ns)
{
	if (f->kind == FRAME_VRRP)
		on_vrrp(w, f, now_ns);
	else if (f->kind == FRAME_ANNOUNCE)
		on_announce(w, f, now_ns);
}

void vrrp_tracker__tick(struct vrrp_tracker *w, int64_t now_ns)
{
	for (size_t i = w->n_senders; i-- > 0;)
		if (now_ns - w->senders[i].last_ns > master_down_ns(&w->senders[i]))
			drop_sender(w, i);
}

void vrrp_tracker__end(struct vrrp_tracker *w)
{
	while (w->n_senders)
		drop_sender(w, w->n_senders - 1);
}
