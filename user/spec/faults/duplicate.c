// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, duplicate, probability.p, .required = true,
	      .help = "Share of the packets that are sent twice."),
	FIELD("correlation", FRACTION, duplicate, probability.correlation, .def = "0%",
	      .help = "Correlation with the packet before it."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "duplicate ", &f->duplicate.probability);
}

static int compile(const struct fault *f, struct compilation *c)
{
	c->rule->duplicate = fault_rule__probability(&f->duplicate.probability);
	return 0;
}

const struct fault_type fault_type__duplicate = {
	.options = KEYS("a duplication", "Packets arrive twice.", options),
	.offset = offsetof(struct fault, duplicate),
	.describe = describe,
	.done = "duplicated",
	.compile = compile,
	.forms = {{NULL, NULL, "P [CORRELATION]", {"probability", "correlation"}}},
	.flags = {"correlation"},
	.examples = {{"packets arrive twice", "duplicate 1% --from netns:a --to netns:b"}},
};
