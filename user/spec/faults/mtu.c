// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

/* The least that IPv4 must carry (RFC 791), and the most that a packet's length field holds. */
#define MTU_MIN 68
#define MTU_MAX 65535

static const struct option_def options[] = {
	FIELD("size", SIZE, mtu, bytes, .required = true, .lo = MTU_MIN, .hi = MTU_MAX,
	      .example = "1400", .help = "Length of the longest IP packet that passes."),
	FIELD("icmp", BOOL, mtu, icmp, .def = "false",
	      .help = "Tell the sender by ICMP; without it, long packets vanish (a black hole)."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__ramp(t, "mtu ", &f->mtu.bytes, fault_text__number);
	text__add(t, f->mtu.icmp ? " with ICMP" : " black hole");
}

static int compile(const struct fault *f, struct compilation *c)
{
	c->rule->mtu.bytes = fault_rule__param(&f->mtu.bytes);
	c->rule->mtu.icmp = f->mtu.icmp;
	return 0;
}

const struct fault_type fault_type__mtu = {
	.options = KEYS("an mtu", "Packets that are too long are dropped.", options),
	.offset = offsetof(struct fault, mtu),
	.describe = describe,
	.done = "rejected by ICMP",
	.compile = compile,
	.forms = {{NULL, NULL, "BYTES", {"size"}}},
	.flags = {"icmp"},
	.examples = {{"longer packets disappear (a path-MTU black hole)",
		      "mtu 1400 --from netns:a --to netns:b"},
		     {"the sender is told by ICMP", "mtu 1400 --icmp --from netns:a --to netns:b"}},
};
