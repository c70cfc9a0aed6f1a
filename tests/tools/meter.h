/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * meter.h: declarations shared by meter's commands. Each command sends and receives in one process,
 * so that one clock (CLOCK_MONOTONIC) times both ends; the ends may be in different network
 * namespaces.
 */
#ifndef CHAOS_TESTS_METER_H
#define CHAOS_TESTS_METER_H

#include "lib/cleanup.h"
#include "lib/error.h"

#include <jansson.h>
#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <time.h>

enum {
	NS_PER_SEC = 1000000000,
	UDP_COUNT_MAX = 10000000,
	/* The largest IPv4 UDP payload: 65,535 minus the IP and UDP headers. */
	UDP_SIZE_MAX = 65507,
};

struct end {
	const char *netns; /* a path, an `ip netns` name, or NULL for the caller's */
};

struct udp_options {
	struct end send, recv;
	const char *to, *dump;
	uint16_t port;
	uint32_t count, size, burst;
	int64_t interval_ns, linger_ns, wait_ns;
	bool kernel_stamps;
};

struct tcp_options {
	struct end send, recv;
	const char *to, *congestion;
	uint16_t port;
	int64_t duration_ns;
};

/* The outcome of one sent packet. */
struct packet {
	int64_t delay_ns;  /* of the first copy */
	int64_t stamp_ns;  /* the same by the kernel's timestamp; INT64_MIN: none */
	uint32_t arrival;  /* rank in the order of first arrivals, from 1; 0: none arrived */
	uint8_t copies;	   /* intact copies, up to 255 */
	uint8_t corrupted; /* copies whose checksum is wrong, up to 255 */
	bool unsent;	   /* the kernel refused to send it, which says nothing about the network */
};

/* Drops in the receiving namespace during the measurement, from /proc/net/snmp and snmp6. */
struct kernel_counts {
	uint64_t rcvbuf_errors, in_csum_errors, in_errors, in_hdr_errors, in_addr_errors;
};

static inline int64_t now_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * NS_PER_SEC + t.tv_nsec;
}

struct sockets {
	int send, recv;	 /* for TCP, recv is the listener */
	int snmp, snmp6; /* open in the receiving namespace; -1: none */
	struct sockaddr_storage addr;
	socklen_t addr_len;
};

/*
 * Creates a socket of @type (SOCK_DGRAM, SOCK_STREAM) in each end's namespace. The receiver's is
 * bound to @to and @port; the sender's is not connected yet. The calling thread returns to its
 * original namespace.
 */
int sockets__open(struct sockets *s, const struct end *send, const struct end *recv, const char *to,
		  uint16_t port, int type, struct error *err);

void sockets__close(struct sockets *s);

void sockets__counts(const struct sockets *s, struct kernel_counts *ret);

/* Stores the measurement in *ret as JSON, and writes @opts->dump. */
int meter__udp(const struct udp_options *opts, json_t **ret, struct error *err);
int meter__tcp(const struct tcp_options *opts, json_t **ret, struct error *err);

/* Builds the JSON of meter__udp() from the per-packet results. */
json_t *report__udp(const struct udp_options *opts, const struct packet *packets, uint32_t n);

/*
 * Writes one line per packet: its number, its delay in ns or `lost`, and its rank in the order of
 * arrivals.
 */
int dump__write(const char *path, const struct packet *packets, uint32_t n, struct error *err);

/* Reads the delays of a dump, sorted. The caller frees *ret. */
int dump__read(const char *path, double **ret, size_t *ret_n, struct error *err);

#endif
