/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * compile_internal.h: the steps of compile(), in their order: compile_sides.c (edges, and the sets
 * of members on their sides), compile_idents.c (groups of addresses), compile_owners.c (owners of
 * processes), compile_pairs.c (rules for pairs of groups), compile_loopback.c (edges inside one
 * namespace), compile_hooks.c (devices).
 */
#ifndef CHAOS_COMPILE_INTERNAL_H
#define CHAOS_COMPILE_INTERNAL_H

#include "inject/datapath/compile.h"
#include "inject/datapath/ports.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <string.h>

#define SET_ANY UINT32_MAX
/* No member has the address, but it has a hook of ours. */
#define MEMBER_NONE UINT32_MAX

/* An edge of a fault: set of members -> set of members, on some ports. */
struct cedge {
	uint32_t fault;
	uint32_t box;	   /* in boxes */
	uint32_t from, to; /* sets, or SET_ANY */
	bool at_sender;	   /* as in struct dp_edge */
};

/* Rows of numbers: row i is v[off[i] .. off[i + 1]). */
struct csr {
	size_t *off;
	uint32_t *v;
};

/* A group as this compilation has it. */
struct compiled_group {
	uint32_t endpoint; /* one endpoint that is in it, for messages */
	bool of_address;   /* it has addresses, not only sockets of an owner */
	bool translated;   /* one of dp_plan.dnat_addrs is in it */
};

/* An address of a namespace, with the group that it has there. */
struct own_addr {
	uint32_t netns;
	int ifindex;
	uint32_t group_id;
};

/* An address or prefix that a member has. */
struct entry {
	struct chaos_addr addr;
	uint8_t len;
	bool found; /* on a device of netns; else given in the plan */
	int ifindex;
	int32_t netns;	 /* -1: none */
	uint32_t member; /* or MEMBER_NONE */
	uint32_t endpoint;
	bool elsewhere;
	uint64_t since;
};

struct compiler {
	const struct compile_input *in;
	const struct dp_plan *plan;
	struct compile_numbers *num;
	struct compiled *out;
	struct error *err;

	uint32_t *member_endpoint; /* per member */
	uint32_t *place_endpoint;  /* per place of the input */

	struct intern sets;  /* sorted member numbers */
	struct intern boxes; /* struct port_box */
	struct cedge *edges;
	size_t n_edges;
	uint32_t *spared;	 /* per fault: the set that it spares, or SET_ANY for none */
	struct csr netns_places; /* places of members that are all or a device of it */
	ssize_t *member_netns;	 /* its first namespace, except by sockets; -1: none */
	bool *by_socket;	 /* per netns: members are in it by their sockets */

	struct intern sigs;   /* sorted set numbers */
	uint32_t *member_sig; /* per member */
	bool *member_here;    /* has an address behind a hook */

	struct own_addr *own;
	size_t n_own;
	struct entry *entries; /* sorted: addr, len, given ones first, then by netns */
	size_t n_entries;

	struct compiled_group *groups; /* by group number */
	size_t n_groups;
	struct intern fitted; /* lists of rules, and what compiler__fit() made of each */
	struct chaos_pair *fits;
	uint32_t exempt_owner; /* 0: none */
	bool joining;	       /* new groups come from owners, not from addresses */
	bool *lo_needed;       /* per netns */
};

/* Whose packets pass at @link if addresses do not tell. False: no member is there. */
bool compiler__device(struct compiler *c, size_t netns, const struct link_info *link,
		      struct chaos_ident *ret);

/* The number of the endpoint called @name, which lives as long as the plan. */
uint32_t compiler__endpoint(struct compiler *c, const char *name);

int compiler__sides(struct compiler *c);
int compiler__idents(struct compiler *c);
int compiler__owners(struct compiler *c);
int compiler__pairs(struct compiler *c);
/* Fill lo_needed. @set_groups: set -> groups. */
void compiler__loopback(struct compiler *c, const struct csr *set_groups);
void compiler__hooks(struct compiler *c);

struct fit_rule {
	uint32_t fault, rule;
};

/* The rules that a pair has now, of all its rules @v. -E2BIG: too many are on at the same time. */
int compiler__fit(struct compiler *c, const struct fit_rule *v, size_t n, struct chaos_pair *ret);

/* Find an address of a member on side @from only and of another on side @to only. */
struct conflict {
	struct chaos_addr addr;
	uint8_t len;
	uint32_t from_member, to_member;
};
bool compiler__conflict(const struct compiler *c, uint32_t from, uint32_t to, struct conflict *ret);
bool compiler__set_has(const struct compiler *c, uint32_t set, uint32_t member);

/* The union of two signatures. */
uint32_t compiler__sig_union(struct compiler *c, uint32_t a, uint32_t b);

/*
 * Which hooks packets to an address pass: none, those of a namespace that shares the table of
 * pairs, those of another machine, or (HOME_OWN + its number) those of a namespace that forwards.
 */
enum { HOME_NONE, HOME_SHARED, HOME_ELSEWHERE, HOME_OWN };
static inline bool home__is_here(uint32_t home)
{
	return home != HOME_NONE && home != HOME_ELSEWHERE;
}
uint32_t compiler__home(const struct compiler *c, size_t netns);
/* The scope of pairs for the hooks of this home (struct chaos_pair_key). */
static inline uint32_t home__scope(uint32_t home)
{
	return home < HOME_OWN ? 0 : home - HOME_OWN + 1;
}
/* The group of addresses with @sig and @home. */
uint32_t compiler__group(struct compiler *c, uint32_t sig, uint32_t home, uint32_t endpoint);
uint32_t compiler__group_home(const struct compiler *c, uint32_t group_id);
/* The sets of a group, ascending. */
const uint32_t *compiler__group_sets(const struct compiler *c, uint32_t group_id, size_t *ret_n);
bool compiler__group_has(const struct compiler *c, uint32_t group_id, uint32_t set);

/* Values for the rows of a struct csr, in any order of the rows. */
struct csr_pairs {
	struct csr_pair {
		uint32_t row, value;
	} * v;
	size_t n;
};
static inline void csr_pairs__add(struct csr_pairs *p, size_t row, size_t value)
{
	*ARRAY_ADD(p->v, p->n) = (struct csr_pair){(uint32_t)row, (uint32_t)value};
}
/* The values of each row keep their order. Frees @pairs. */
struct csr csr__make(size_t n_rows, struct csr_pairs *pairs);
void csr__reset(struct csr *c);

/* --- lists of numbers in a struct intern ------------------------------------------------------ */

static inline const uint32_t *numbers__get(const struct intern *t, uint32_t id, size_t *ret_n)
{
	const uint32_t *v = intern__get(t, id, ret_n);

	*ret_n /= sizeof(*v);
	return v;
}

static inline uint32_t numbers__put(struct intern *t, const uint32_t *v, size_t n)
{
	return intern__put(t, v, n * sizeof(*v));
}

/* Is @x among @n ascending numbers? */
bool numbers__contain(const uint32_t *v, size_t n, uint32_t x);

/* Groups and owners have such keys: a number, and the sets of the signature @sig. */
uint32_t compiler__put_key(struct compiler *c, struct intern *keys, uint32_t first, uint32_t sig);
/* The signature in the key @id. */
uint32_t compiler__key_sig(struct compiler *c, const struct intern *keys, uint32_t id);

#endif
