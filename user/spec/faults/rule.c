// SPDX-License-Identifier: GPL-2.0-only
/* rule.c: converts the values of a fault to the formats of the kernel's rule. */
#include "spec/faults/fault_type.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

struct chaos_param fault_rule__param(const struct ramp *r)
{
	return (struct chaos_param){(__u64)llround(r->from), (__u64)llround(r->to)};
}

void fault_rule__pattern(struct chaos_pattern *t, const char *start, const char *pattern)
{
	const size_t head_len = strcspn(pattern, "*");
	const char *tail = pattern + head_len + (pattern[head_len] == '*');
	const int n = snprintf((char *)t->text, sizeof(t->text), "%s%.*s%s", start, (int)head_len,
			       pattern, tail);

	t->exact = !pattern[head_len];
	t->suffix_len = (__u16)strlen(tail);
	t->prefix_len = (__u16)((size_t)n - t->suffix_len);
}

struct chaos_probability fault_rule__probability(const struct probability *c)
{
	return (struct chaos_probability){
		.p = {(__u64)llround(c->p.from * 0x1p32), (__u64)llround(c->p.to * 0x1p32)},
		.correlation = (__u64)llround(c->correlation * 0x1p32)};
}
