// SPDX-License-Identifier: GPL-2.0-only
#include "observe/traffic/pcapng.h"

#include "lib/array.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum pcapng_block {
	BLOCK_SECTION = 0x0a0d0d0a,
	BLOCK_INTERFACE = 1,
	BLOCK_STATISTICS = 5,
	BLOCK_PACKET = 6,
};

enum pcapng_option {
	OPTION_END = 0,
	OPTION_COMMENT = 1,
	OPTION_APPLICATION = 4, /* shb_userappl */
	OPTION_NAME = 2,	/* if_name */
	OPTION_RESOLUTION = 9,	/* if_tsresol */
	OPTION_FLAGS = 2,	/* epb_flags */
	OPTION_RECEIVED = 4,	/* isb_ifrecv */
};

#define BYTE_ORDER_MAGIC 0x1a2b3c4dU
#define NANOSECONDS 9 /* 10^-9 s */
/* Reserve space for the statistics of all interfaces, which come after the last packet. */
#define STATISTICS_MAX 1024
#define OPTION_LEN_MAX 4096

struct pcapng {
	FILE *f;
	uint64_t bytes, max_bytes;
	struct pcapng_counts counts;
	uint64_t *interfaces; /* packet count of each */
	size_t n_interfaces;
	int failed;
	struct text block; /* the block under construction */
};

/* ---- one block ---- */

static void put(struct pcapng *p, const void *data, size_t n)
{
	static const char zero[4];

	if (!n)
		return;
	text__put(&p->block, data, n);
	text__put(&p->block, zero, -n & 3);
}

static void put_u16(struct pcapng *p, uint16_t a, uint16_t b)
{
	uint16_t v[2] = {a, b};

	put(p, v, sizeof(v));
}

static void put_u32(struct pcapng *p, uint32_t v)
{
	put(p, &v, sizeof(v));
}

static void put_option(struct pcapng *p, enum pcapng_option code, const void *data, size_t n)
{
	put_u16(p, (uint16_t)code, (uint16_t)n);
	put(p, data, n);
}

static void put_string(struct pcapng *p, enum pcapng_option code, const char *s)
{
	size_t n = strlen(s);

	put_option(p, code, s, n < OPTION_LEN_MAX ? n : OPTION_LEN_MAX);
}

static void start_block(struct pcapng *p, enum pcapng_block type)
{
	p->block.n = 0;
	put_u32(p, type);
	put_u32(p, 0); /* length: filled in later */
}

/* Finish and write the block. Returns 1 if the file would exceed @limit. */
static int finish_block(struct pcapng *p, uint64_t limit)
{
	uint32_t len = (uint32_t)p->block.n + 4;

	put_u32(p, len);
	if (p->failed)
		return p->failed;
	memcpy(p->block.v + 4, &len, sizeof(len));
	if (p->bytes + len > limit)
		return 1;
	if (fwrite(p->block.v, len, 1, p->f) != 1) {
		p->failed = errno ? -errno : -EIO;
		return p->failed;
	}
	p->bytes += len;
	return 0;
}

/* ---- the file ---- */

static void pcapng__free(struct pcapng *p)
{
	if (p->f)
		fclose(p->f);
	free(p->interfaces);
	cleanup_text(&p->block);
	free(p);
}

int pcapng__open(const char *path, uint64_t max_bytes, const char *application, const char *comment,
		 struct pcapng **ret, struct error *err)
{
	struct pcapng *p = xcalloc(1, sizeof(*p));
	uint64_t unknown = UINT64_MAX; /* length of the section: not known */
	int r;

	p->max_bytes = max_bytes;
	p->f = fopen(path, "wxe");
	if (!p->f) {
		r = -errno;
		pcapng__free(p);
		return err__set(err, r, "%s: %s", path, strerror(-r));
	}
	start_block(p, BLOCK_SECTION);
	put_u32(p, BYTE_ORDER_MAGIC);
	put_u16(p, 1, 0); /* version */
	put(p, &unknown, sizeof(unknown));
	put_string(p, OPTION_APPLICATION, application);
	put_string(p, OPTION_COMMENT, comment);
	put_option(p, OPTION_END, NULL, 0);
	r = finish_block(p, max_bytes);
	if (r) {
		pcapng__free(p);
		return err__set(err, r < 0 ? r : -EFBIG, "%s: cannot be written", path);
	}
	*ret = p;
	return 0;
}

int pcapng__interface(struct pcapng *p, const char *name, uint16_t link_type, uint32_t snaplen,
		      uint32_t *ret)
{
	const uint8_t resolution = NANOSECONDS;
	int r;

	start_block(p, BLOCK_INTERFACE);
	put_u16(p, link_type, 0);
	put_u32(p, snaplen);
	put_string(p, OPTION_NAME, name);
	put_option(p, OPTION_RESOLUTION, &resolution, sizeof(resolution));
	put_option(p, OPTION_END, NULL, 0);
	/* Write the interface even if its first packet no longer fits. */
	r = finish_block(p, UINT64_MAX);
	if (r)
		return r;
	*ret = (uint32_t)p->n_interfaces;
	ARRAY_ADD(p->interfaces, p->n_interfaces);
	return 0;
}

int pcapng__packet(struct pcapng *p, const struct pcapng_packet *x)
{
	uint64_t t = (uint64_t)x->realtime_ns;
	int r;

	if (p->failed)
		return p->failed;
	start_block(p, BLOCK_PACKET);
	put_u32(p, x->interface);
	put_u32(p, (uint32_t)(t >> 32));
	put_u32(p, (uint32_t)t);
	put_u32(p, x->len);
	put_u32(p, x->wire_len);
	put(p, x->data, x->len);
	put_option(p, OPTION_FLAGS, &(uint32_t){x->inbound ? 1 : 2}, sizeof(uint32_t));
	if (x->comment)
		put_string(p, OPTION_COMMENT, x->comment);
	put_option(p, OPTION_END, NULL, 0);
	r = finish_block(p, p->max_bytes > STATISTICS_MAX ? p->max_bytes - STATISTICS_MAX : 0);
	p->counts.packets += !r;
	p->counts.omitted += r == 1;
	if (!r && x->interface < p->n_interfaces)
		p->interfaces[x->interface]++;
	return r;
}

struct pcapng_counts pcapng__counts(const struct pcapng *p)
{
	return p->counts;
}

static void write_statistics(struct pcapng *p, uint64_t lost, int64_t realtime_ns)
{
	char comment[160];

	snprintf(comment, sizeof(comment),
		 "packets of the whole capture: %llu written, %llu over the size limit, %llu lost",
		 (unsigned long long)p->counts.packets, (unsigned long long)p->counts.omitted,
		 (unsigned long long)lost);
	for (uint32_t i = 0; i < p->n_interfaces && !p->failed; i++) {
		start_block(p, BLOCK_STATISTICS);
		put_u32(p, i);
		put_u32(p, (uint32_t)((uint64_t)realtime_ns >> 32));
		put_u32(p, (uint32_t)realtime_ns);
		put_option(p, OPTION_RECEIVED, &p->interfaces[i], sizeof(uint64_t));
		if (!i)
			put_string(p, OPTION_COMMENT, comment);
		put_option(p, OPTION_END, NULL, 0);
		finish_block(p, p->max_bytes);
	}
}

int pcapng__close(struct pcapng *p, uint64_t lost, int64_t realtime_ns)
{
	int r;

	if (!p)
		return 0;
	write_statistics(p, lost, realtime_ns);
	r = p->failed;
	if (fclose(p->f) && !r)
		r = -errno;
	p->f = NULL;
	pcapng__free(p);
	return r;
}
