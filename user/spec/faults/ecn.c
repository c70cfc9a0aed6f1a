// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, ecn, probability.p, .def = "100%",
	      .help = "Share of the ECN-capable packets that are marked."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "ecn mark ", &f->ecn.probability);
}

static int compile(const struct fault *f, struct compilation *c)
{
	c->rule->ecn = fault_rule__probability(&f->ecn.probability);
	return 0;
}

const struct fault_type fault_type__ecn = {
	.options = KEYS("an ECN mark", "ECN-capable packets are marked as by a congested router.",
			options, .or_true = true),
	.offset = offsetof(struct fault, ecn),
	.always = true,
	.describe = describe,
	.done = "marked CE",
	.compile = compile,
	.forms = {{NULL, NULL, "[P]", {"probability"}}},
	.examples = {{"packets are marked \"congestion experienced\"",
		      "ecn 10% --from netns:a --to netns:b"}},
};
