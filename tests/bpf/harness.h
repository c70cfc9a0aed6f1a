/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * harness.h: loads the programs, fills the maps by hand, and runs packets through them
 * (BPF_PROG_TEST_RUN) on a device in a private network namespace.
 *
 * Every helper fails the test if it cannot do its job.
 */
#ifndef HARNESS_H
#define HARNESS_H

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <netinet/in.h>

#include "lib/abi.h"
#include "chaos.skel.h"
#include "delay_line.skel.h"
#include "frame.h"

enum {
	LOOPBACK = 1,
	/* The programs' return values. A drop is SHOT at ingress and REDIRECTED at egress. */
	PASSED = -1,
	SHOT = 2,
	REDIRECTED = 7,
};

/* The default endpoints and groups. Group N + 100 is endpoint N. */
enum {
	ENDPOINT_A = 1,
	ENDPOINT_B = 2,
	ENDPOINT_C = 3,
	GROUP_A = 101,
	GROUP_B = 102,
	GROUP_C = 103
};

static const uint64_t FOREVER = UINT64_MAX;
/* The fixed-point unit of probabilities and correlations. */
static const uint64_t ALWAYS = 1ULL << 32;

struct fixture {
	struct chaos_bpf *skel;
	struct delay_line_bpf *line; /* the same maps */
	uint32_t n_rules;	     /* added so far */
	uint32_t gso_segs;	     /* of subsequent packets; 0 = no GSO */
	uint32_t gso_size;
	int ifindex; /* where packets pass; an Ethernet device unless set to LOOPBACK */
	enum chaos_direction direction; /* of the last packet at a hook */
	enum chaos_direction
		port_direction; /* the direction of the hook that redirected the packets */
};

/* cmocka group setup: enters a private network namespace with a device. */
int harness__setup(void **state);
int harness__teardown(void **state);
int harness__ifindex(void);

/* For fixtures opened from now on: the bin length for recording traffic, or 0. */
extern uint64_t harness__bin_ns;

/*
 * For fixtures opened from now on: the flow cache is on, and owners, payload matching and triggers
 * are off, as with `chaos inject`.
 */
extern bool harness__fast_path;

/*
 * Packets have CHECKSUM_COMPLETE, and the test fails if skb->csum does not match the output. Not
 * for packets that shrink: the kernel discards their sum, but before Linux 7 still compares it.
 */
extern bool harness__csum_complete;

/*
 * For fixtures opened from now on: all IPv4 prefixes have this length and are in a hash map; 0 = a
 * trie.
 */
extern uint32_t harness__prefix_len;

/*
 * Loads the programs. @hook may be NULL for one without an identity. Packets on the delay line come
 * from this hook's egress.
 */
void fixture__open(struct fixture *b, const struct chaos_hook *hook);
/* With a capacity of @capacity rules, pairs, addresses, prefixes and edges. */
void fixture__open_with_capacity(struct fixture *b, const struct chaos_hook *hook,
				 uint32_t capacity);
int fixture__prog_fd(const struct fixture *b);
void fixture__close(struct fixture *b);
/*
 * The default setup, armed, with window 0 always active. a is 10.0.0.1 and 2001:db8::1, b is
 * 10.0.0.2 and 2001:db8::2, and c is 10.0.0.3 and 2001:db8::3, all looked up by address.
 */
void fixture__open_default(struct fixture *b);
#define _fixture_ __attribute__((cleanup(fixture__close)))

/* Moves subsequent packets to another device whose hook has the same number. */
void fixture__move(struct fixture *b, int ifindex);
struct chaos_addr addr_of(const char *text);
void fixture__ident(struct fixture *b, const char *addr, uint32_t group_id, uint32_t endpoint);
void fixture__prefix(struct fixture *b, const char *addr, uint32_t len, uint32_t group_id,
		     uint32_t endpoint);
void fixture__window(struct fixture *b, uint32_t fault, unsigned int slot, uint64_t start,
		     uint64_t end);
void fixture__exempt(struct fixture *b, const char *addr, uint16_t port, uint8_t proto);
void fixture__arm(struct fixture *b, uint64_t t0_ns);
uint64_t now_ns(void);

/* Adds a rule, returns its index. */
uint32_t fixture__rule(struct fixture *b, const struct chaos_rule *rule);
void fixture__pair(struct fixture *b, uint32_t src, uint32_t dst, enum chaos_direction dir,
		   const struct chaos_pair *pair);
/* Adds a rule as the only one of its pair. */
uint32_t fixture__rule_on(struct fixture *b, uint32_t src, uint32_t dst, enum chaos_direction dir,
			  const struct chaos_rule *rule);
/* Adds a partition as fault 0 from a to b at ingress, with @match (NULL: all packets). */
void fixture__partition(struct fixture *b, const struct chaos_match *match);

/* Runs the program @repeat times and returns its result. An error fails the test. */
int fixture__run_times(struct fixture *b, enum chaos_direction dir, const struct frame *f,
		       int repeat);
int fixture__run(struct fixture *b, enum chaos_direction dir, const struct frame *f);
/* Returns false if BPF_PROG_TEST_RUN rejects the packet (newer kernels: a truncated IP header). */
bool fixture__try(struct fixture *b, enum chaos_direction dir, const struct frame *f, int *ret);
bool fixture__drops(struct fixture *b, enum chaos_direction dir, const struct frame *f);

/* --- on the delay line ------------------------------------------------------------------------ */

/* Makes packets on the delay line come from the hook in direction @dir. */
void fixture__set_port_direction(struct fixture *b, enum chaos_direction dir);
/* The result of line_apply for a packet. */
struct delay_line_result {
	bool lost;	 /* dropped, without a reply */
	uint64_t due_ns; /* 0: at once */
	struct frame out;
};
/* @pace_ns: the delivery time that its sender gave; 0 = none. */
struct delay_line_result fixture__apply_at(struct fixture *b, const struct frame *f,
					   uint64_t pace_ns);
struct delay_line_result fixture__apply(struct fixture *b, const struct frame *f);
bool fixture__lost(struct fixture *b, const struct frame *f);
/* Runs the same packet repeatedly and ignores the output. */
void fixture__apply_times(struct fixture *b, const struct frame *f, int repeat);
/* Adds the only rule of the pair from @src to @dst at the port's hook. */
uint32_t fixture__line_rule(struct fixture *b, uint32_t src, uint32_t dst,
			    const struct chaos_rule *rule);
/* From a to b. */
uint32_t fixture__fault(struct fixture *b, const struct chaos_rule *rule);
/* Several on the pair from a to b, in this order. */
void fixture__faults(struct fixture *b, const struct chaos_rule *rules, uint32_t n);

/*
 * Attaches line_hairpin and line_apply to the device. A frame that is written to it passes both as
 * a real skb and can be read back. The host's own frames (neighbour discovery) are disabled.
 */
void harness__attach_delay_line(struct fixture *b);
/* @gso_size is the size of the TCP or UDP segments, or 0 for no GSO. */
void harness__send(const struct frame *f, uint16_t gso_size);
/* The next frame that left the device; false: there is none. */
bool harness__receive(struct frame *ret);

/* --- statistics ------------------------------------------------------------------------------- */

/*
 * Asserts that @hits of @n trials is within 4 standard errors of probability @p. That would fail by
 * chance once in 16,000, but the seeds are fixed.
 */
void assert_ratio(const char *what, double hits, double p, double n);
/* @got within 4 standard errors of @want. */
void assert_near(const char *what, double got, double want, double standard_error);
double autocorrelation(const bool *x, size_t n, size_t lag);
static inline struct chaos_param constant_param(double v)
{
	return (struct chaos_param){(uint64_t)v, (uint64_t)v};
}
static inline struct chaos_probability probability_of(double p)
{
	return (struct chaos_probability){.p = constant_param(p * 0x1p32)};
}

struct chaos_stats fixture__stats(struct fixture *b);
struct chaos_traffic fixture__traffic(struct fixture *b, uint32_t endpoint);
/* Zeroes if nothing was counted. */
struct chaos_edge_counts fixture__edge(struct fixture *b, uint32_t fault, uint32_t src,
				       uint32_t dst);

#define bpf_test(t) cmocka_unit_test(t)
/* Loads the programs ahead of the first fixture, which otherwise does so itself. */
void harness__load(void);
/* Scales a kernel-independent repetition count: @n, or a tenth of that under emulation. */
static inline size_t harness__times(size_t n)
{
	return getenv("CHAOS_VM") ? n / 10 : n;
}

int harness__main(const char *name, const struct CMUnitTest *tests, size_t n);

/* Pins this thread to its current CPU, for tests of per-CPU state, or undoes that. */
void stay_on_one_cpu(bool on);

#endif
