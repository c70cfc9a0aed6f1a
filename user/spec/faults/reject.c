// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const char *const kinds[] = {"port", "host", "net", "prohibited", NULL};

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, reject, probability.p, .def = "100%",
	      .help = "Probability that a packet is rejected."),
	FIELD("with", ENUM, reject, kind, .choices = kinds, .unit = "ICMP code", .def = "port",
	      .help = "Code of the ICMP destination unreachable error."),
};

static void check_combination(struct reader *r, const struct yaml_node *fault,
			      const struct fault *f)
{
	(void)fault;
	/* Without a protocol, the reset is for TCP and the rejection for all others. */
	if (f->types & CHAOS_BIT_RESET && f->match.proto)
		reader__error(
			r, f->type_pos[CHAOS_FAULT_REJECT],
			"`reject` cannot be combined with `reset` for one protocol: a packet gets only one response; expected one of them");
}

static bool drops_all(const struct fault *f)
{
	return ramp__is_constant(&f->reject.probability.p, 1) &&
	       (!(f->types & CHAOS_BIT_RESET) || ramp__is_constant(&f->reset.probability.p, 1));
}

static void describe(const struct fault *f, struct text *t)
{
	static const char *const names[] = {"port unreachable", "host unreachable",
					    "net unreachable", "prohibited"};

	fault_text__probability(t, "reject ", &f->reject.probability);
	text__add(t, " with %s", names[f->reject.kind]);
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	/* RFC 792 and RFC 1812 5.2.7.1; RFC 4443 3.1. */
	static const __u8 codes[][2] = {
		[REJECT_PORT] = {3, 4},
		[REJECT_HOST] = {1, 3},
		[REJECT_NET] = {0, 0},
		[REJECT_PROHIBITED] = {13, 1},
	};

	c->rule->reject.probability = fault_rule__probability(&f->reject.probability);
	c->rule->reject.icmp4_code = codes[f->reject.kind][0];
	c->rule->reject.icmp6_code = codes[f->reject.kind][1];
	return 0;
}

const struct fault_type fault_type__reject = {
	.options = KEYS("a rejection", "Drops packets and responds with an ICMP error.", options,
			.or_true = true),
	.offset = offsetof(struct fault, reject),
	.optional_probability = true,
	.check_combination = check_combination,
	.drops_all = drops_all,
	.describe = describe,
	.capture_label = "rejected by ICMP",
	.compile = compile,
	.forms = {{NULL, NULL, "[P]", {"probability"}}},
	.flags = {"with"},
	.examples = {{"ICMP or ICMPv6 \"unreachable\"",
		      "reject --with port --from netns:a --to netns:b"}},
};
