// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/plan.h"

#include "../../../bpf/lib/connection.h"

#include <stdlib.h>

static void side__reset(struct dp_side *s)
{
	free(s->members);
	free(s->ports);
}

int dp_member__netns(const struct dp_member *m)
{
	for (size_t i = 0; i < m->n_instances; i++)
		if (!m->instances[i].by_socket)
			return m->instances[i].netns_fd;
	return -1;
}

enum chaos_fault_side dp_rule__side(const struct chaos_rule *r)
{
	uint32_t at_sender = 0;

#define X(NAME, key, side, ...) at_sender |= (side) == CHAOS_AT_SENDER ? CHAOS_BIT_##NAME : 0;
	CHAOS_FAULTS(X)
#undef X
	/* Only the sender's host sees all packets that share its bandwidth. */
	return (r->types & at_sender) || r->rate.per_sender ? CHAOS_AT_SENDER : CHAOS_AT_RECEIVER;
}

uint32_t dp_plan__table_offset(const struct dp_plan *plan, size_t fault)
{
	uint32_t at = CHAOS_TABLES_USER;

	for (size_t i = 0; i < fault; i++)
		if (plan->faults[i].table)
			at += plan->faults[i].rule.delay.table_len;
	return at;
}

void dp_plan__reset(struct dp_plan *p)
{
	for (size_t i = 0; i < p->n_members; i++) {
		free(p->members[i].name);
		free(p->members[i].ifname);
		free(p->members[i].prefixes);
		free(p->members[i].instances);
		free(p->members[i].processes);
		free(p->members[i].cgroups);
	}
	for (size_t i = 0; i < p->n_faults; i++) {
		struct dp_fault *f = &p->faults[i];

		for (size_t j = 0; j < f->n_edges; j++) {
			side__reset(&f->edges[j].from);
			side__reset(&f->edges[j].to);
		}
		free(f->edges);
		free(f->excluded);
		free(f->isolated);
		free(f->table);
		free(f->name);
	}
	free(p->members);
	free(p->faults);
	free(p->exempts);
	free(p->dnat_addrs);
	*p = (struct dp_plan){0};
}

static uint64_t hash(const struct dp_connection *c, uint64_t seed)
{
	return connection__hash(&c->addr[0], c->port[0], &c->addr[1], c->port[1], seed);
}

uint64_t dp_fault__connection_key(const struct dp_fault *f, const struct dp_connection *c)
{
	return hash(c, f->rule.match.conn_seed);
}

bool dp_fault__resets(const struct dp_fault *f, const struct dp_connection *c)
{
	const struct chaos_match *m = &f->rule.match;
	const struct chaos_reset *r = &f->rule.reset;

	return f->rule.types & CHAOS_BIT_RESET && r->by_connection &&
	       r->to == (CHAOS_RESET_SENDER | CHAOS_RESET_RECEIVER) && !m->tcp_mask &&
	       !(m->flags &
		 (CHAOS_MATCH_DSCP | CHAOS_MATCH_LENGTH | CHAOS_MATCH_DNS | CHAOS_MATCH_REQUEST)) &&
	       m->nth <= 1 && !m->first && !m->after &&
	       hash(c, m->conn_seed + 1ULL) >> 32 < r->probability.p.from;
}
