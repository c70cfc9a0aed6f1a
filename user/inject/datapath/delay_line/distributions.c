// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/delay_line/distributions.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include "lib/algo/dist.h"

#include <bpf/bpf.h>

/* Returns whether any fault needs the distributions. */
static bool has_jitter(const struct dp_plan *plan)
{
	for (size_t i = 0; i < plan->n_faults; i++) {
		const struct chaos_rule *rule = &plan->faults[i].rule;

		if ((rule->types & CHAOS_BIT_DELAY) &&
		    (rule->delay.jitter_ns.from || rule->delay.jitter_ns.to))
			return true;
	}
	return false;
}

size_t distributions__size(const struct dp_plan *plan)
{
	return has_jitter(plan) ? dp_plan__table_offset(plan, plan->n_faults) : 1;
}

/* Uses a batch, because single updates would take longer than the rest of the startup. */
static int write_numbers(int fd, __u32 at, const __s32 *v, size_t n)
{
	_cleanup_free_ __u32 *keys = xcalloc(n, sizeof(*keys));
	__u32 count = (__u32)n;

	for (size_t i = 0; i < n; i++)
		keys[i] = at + (__u32)i;
	return bpf_map_update_batch(fd, keys, v, &count, NULL);
}

static int write_table(int fd, __u32 at, const int16_t *v, size_t n)
{
	_cleanup_free_ __s32 *wide = xcalloc(n, sizeof(*wide));

	for (size_t i = 0; i < n; i++)
		wide[i] = v[i];
	return write_numbers(fd, at, wide, n);
}

int distributions__write(const struct dp_plan *plan, int fd)
{
	static const struct {
		enum dist_kind kind;
		__u32 at;
	} built_in[] = {{DIST_NORMAL, CHAOS_TABLE_NORMAL},
			{DIST_PARETO, CHAOS_TABLE_PARETO},
			{DIST_PARETONORMAL, CHAOS_TABLE_PARETONORMAL}};
	int16_t table[CHAOS_TABLE_LEN];
	uint32_t phi[CHAOS_TABLE_LEN];
	int r;

	if (!has_jitter(plan))
		return 0;
	r = dist__phi(phi, CHAOS_TABLE_LEN);
	if (r)
		return r;
	r = write_numbers(fd, CHAOS_TABLE_PHI, (const __s32 *)phi, CHAOS_TABLE_LEN);
	if (r)
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(built_in); i++) {
		r = dist__build(built_in[i].kind, table, CHAOS_TABLE_LEN);
		if (r)
			return r;
		r = write_table(fd, built_in[i].at, table, CHAOS_TABLE_LEN);
		if (r)
			return r;
	}
	for (size_t i = 0; i < plan->n_faults; i++) {
		const struct dp_fault *f = &plan->faults[i];

		if (!f->table)
			continue;
		r = write_table(fd, dp_plan__table_offset(plan, i), f->table,
				f->rule.delay.table_len);
		if (r)
			return r;
	}
	return 0;
}
