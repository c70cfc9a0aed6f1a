// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/dataplane.h"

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
	return r->types & at_sender ? CHAOS_AT_SENDER : CHAOS_AT_RECEIVER;
}

uint32_t dp_plan__table_offset(const struct dp_plan *plan, size_t fault)
{
	uint32_t at = CHAOS_TABLES_OWN;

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
		free(f->table);
		free(f->name);
	}
	free(p->members);
	free(p->faults);
	free(p->exempts);
	free(p->dnat_addrs);
	*p = (struct dp_plan){0};
}
