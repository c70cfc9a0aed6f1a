// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, duplicate, probability.p, .required = true,
	      .help = "Probability that a packet is duplicated."),
	FIELD("correlation", FRACTION, duplicate, probability.correlation, .def = "0%",
	      .help = "Correlation with the previous packet."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "duplicate ", &f->duplicate.probability);
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	c->rule->duplicate = fault_rule__probability(&f->duplicate.probability);
	return 0;
}

const struct fault_type fault_type__duplicate = {
	.options = KEYS("a duplication", "Duplicates packets.", options),
	.offset = offsetof(struct fault, duplicate),
	.describe = describe,
	.capture_label = "duplicated",
	.compile = compile,
	.forms = {{NULL, NULL, "P [CORRELATION]", {"probability", "correlation"}}},
	.flags = {"correlation"},
	.examples = {{"duplicate packets", "duplicate 1% --from netns:a --to netns:b"}},
};
