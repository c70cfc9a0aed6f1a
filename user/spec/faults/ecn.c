// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, ecn, probability.p, .def = "100%",
	      .help = "Probability that an ECN-capable packet is marked."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "ecn mark ", &f->ecn.probability);
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	c->rule->ecn = fault_rule__probability(&f->ecn.probability);
	return 0;
}

const struct fault_type fault_type__ecn = {
	.options = KEYS("an ECN mark",
			"Marks ECN-capable packets with CE, as a congested router does.", options,
			.or_true = true),
	.offset = offsetof(struct fault, ecn),
	.optional_probability = true,
	.describe = describe,
	.capture_label = "marked CE",
	.compile = compile,
	.forms = {{NULL, NULL, "[P]", {"probability"}}},
	.examples = {{"mark packets with CE (congestion experienced)",
		      "ecn 10% --from netns:a --to netns:b"}},
};
