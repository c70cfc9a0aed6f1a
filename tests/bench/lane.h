/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lane.h: code shared by blast and inject. A row is 'GROUP|ROW|NETNS|DEVICE|ADDRESSES'. Its packets
 * are UDP to 198.18.0.1:9 in NETNS, and cycle through ADDRESSES source addresses from 10.0.0.0 on.
 */
#ifndef TESTS_BENCH_LANE_H
#define TESTS_BENCH_LANE_H

#include <linux/if_ether.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include <stdint.h>

enum {
	LANE_PAYLOAD = 18, /* fills a minimum-size Ethernet frame */
	LANE_IP_LEN = sizeof(struct iphdr) + sizeof(struct udphdr) + LANE_PAYLOAD,
	LANE_LEN = ETH_HLEN + LANE_IP_LEN,
	LANE_FIRST = 10 << 24,
	/* Coprime to every power of ten, so it visits all addresses, in non-sequential order. */
	LANE_STRIDE = 40503,
};

struct lane {
	const char *group, *row, *netns, *device;
	uint32_t n; /* addresses */
	int sink_fd;
	uint64_t n_sent;
};

struct lane_frame {
	uint8_t pad[2]; /* aligns what follows the link header */
	struct ethhdr eth;
	struct iphdr ip;
	struct udphdr udp;
	uint8_t payload[LANE_PAYLOAD];
};

[[noreturn]] void lane__die(const char *what, const char *why);
/* Parses @arg and opens the sink socket, whose receive buffer is too small for the packets. */
void lane__open(struct lane *lane, char *arg);
struct lane_frame lane__frame(void);
/* Sets the next source address, and updates the checksum. */
void lane__next(struct lane *lane, struct lane_frame *frame);

#endif
