// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

/* The minimum MTU of IPv4 (RFC 791), and the maximum of the length field. */
#define MTU_MIN 68
#define MTU_MAX 65535

static const struct option_def options[] = {
	FIELD("size", SIZE, mtu, bytes, .required = true, .lo = MTU_MIN, .hi = MTU_MAX,
	      .example = "1400", .help = "Maximum length of an IP packet."),
	FIELD("icmp", BOOL, mtu, icmp, .def = "false",
	      .help = "Send ICMP \"fragmentation needed\" or \"packet too big\". Otherwise oversized packets are dropped silently (a PMTU black hole)."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__ramp(t, "mtu ", &f->mtu.bytes, fault_text__number);
	text__add(t, f->mtu.icmp ? " with ICMP" : " black hole");
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	c->rule->mtu.bytes = fault_rule__param(&f->mtu.bytes);
	c->rule->mtu.icmp = f->mtu.icmp;
	return 0;
}

const struct fault_type fault_type__mtu = {
	.options = KEYS("an mtu", "Drops packets that exceed an MTU.", options),
	.offset = offsetof(struct fault, mtu),
	.describe = describe,
	.capture_label = "rejected by ICMP",
	.compile = compile,
	.forms = {{NULL, NULL, "BYTES", {"size"}}},
	.flags = {"icmp"},
	.examples = {{"drop oversized packets silently (a PMTU black hole)",
		      "mtu 1400 --from netns:a --to netns:b"},
		     {"notify the sender by ICMP", "mtu 1400 --icmp --from netns:a --to netns:b"}},
};
