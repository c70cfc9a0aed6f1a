// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

struct ttl {
	struct ramp hops;
};

static const struct option_def options[] = {
	FIELD("hops", NUMBER, ttl, hops, .required = true, .lo = 1, .hi = 255, .unit = "hops",
	      .example = "5", .help = "New TTL or hop limit."),
};

static void describe(const struct fault *f, struct text *t)
{
	const struct ttl *ttl = f->private_options[CHAOS_FAULT_TTL];

	fault_text__ramp(t, "ttl ", &ttl->hops, fault_text__number);
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	const struct ttl *ttl = f->private_options[CHAOS_FAULT_TTL];

	c->rule->ttl = fault_rule__param(&ttl->hops);
	return 0;
}

const struct fault_type fault_type__ttl = {
	.options = KEYS("a ttl", "Rewrites the IPv4 TTL or IPv6 hop limit.", options),
	.size = sizeof(struct ttl),
	.describe = describe,
	.capture_label = "TTL rewritten",
	.compile = compile,
	.forms = {{NULL, NULL, "HOPS", {"hops"}}},
	.examples = {{"lower the TTL or hop limit, as a long path does",
		      "ttl 5 --from netns:a --to netns:b"}},
};
