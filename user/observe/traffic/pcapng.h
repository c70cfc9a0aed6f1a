/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pcapng.h: writes a capture file with comments (draft-ietf-opsawg-pcapng: section header,
 * interface description, enhanced packet and interface statistics blocks, in host byte order). The
 * file has a size limit; packets beyond it are omitted and counted.
 */
#ifndef CHAOS_OBSERVE_PCAPNG_H
#define CHAOS_OBSERVE_PCAPNG_H

#include "lib/error.h"

#include <stdint.h>

enum { PCAPNG_ETHERNET = 1, PCAPNG_RAW = 101 }; /* link types */

struct pcapng;

/* Create @path. @comment describes the file. @max_bytes is its size limit, at least 4096. */
int pcapng__open(const char *path, uint64_t max_bytes, const char *application, const char *comment,
		 struct pcapng **ret, struct error *err);

/* Add an interface; @ret is its number. */
int pcapng__interface(struct pcapng *p, const char *name, uint16_t link_type, uint32_t snaplen,
		      uint32_t *ret);

struct pcapng_packet {
	uint32_t interface;
	int64_t realtime_ns;
	uint32_t wire_len, len;
	const void *data;
	bool inbound;
	const char *comment; /* or NULL */
};

/*
 * Returns 1 if the file is full; the packet is then only counted. After an error, nothing more is
 * written.
 */
int pcapng__packet(struct pcapng *p, const struct pcapng_packet *x);

struct pcapng_counts {
	uint64_t packets, omitted;
};
struct pcapng_counts pcapng__counts(const struct pcapng *p);

/*
 * Write the statistics and close the file. @lost is the number of packets that the kernel dropped.
 * Returns 0 or the first error.
 */
int pcapng__close(struct pcapng *p, uint64_t lost, int64_t realtime_ns);

#endif
