// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, reorder, probability.p, .required = true,
	      .help = "Share of the packets that are not delayed."),
	FIELD("correlation", FRACTION, reorder, probability.correlation, .def = "0%",
	      .help = "Correlation with the packet before it."),
	FIELD("gap", UINT, reorder, gap, .lo = 1, .hi = UINT32_MAX, .unit = "packets", .def = "1",
	      .help = "At most one packet in N overtakes."),
};

static void check_others(struct reader *r, const struct yaml_node *fault, const struct fault *f)
{
	if (!(f->types & CHAOS_BIT_DELAY))
		reader__error(
			r, f->type_pos[CHAOS_FAULT_REORDER],
			"`reorder` without `delay`: those that are chosen overtake the delayed ones");
	else if (f->delay.order == ORDER_KEEP)
		reader__error(r, f->type_pos[CHAOS_FAULT_REORDER],
			      "`reorder` beside `order: keep`");
	(void)fault;
}

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "reorder ", &f->reorder.probability);
	if (f->reorder.gap > 1)
		text__add(t, " gap %u", f->reorder.gap);
}

static int compile(const struct fault *f, struct compilation *c)
{
	c->rule->reorder.probability = fault_rule__probability(&f->reorder.probability);
	c->rule->reorder.gap = f->reorder.gap;
	return 0;
}

const struct fault_type fault_type__reorder = {
	.options = KEYS("a reordering", "Some packets overtake the others, which are delayed.",
			options),
	.offset = offsetof(struct fault, reorder),
	.check_others = check_others,
	.describe = describe,
	.compile = compile,
	.forms = {{NULL, NULL, "P [CORRELATION]", {"probability", "correlation"}}},
	.flags = {"correlation", "gap"},
	.implies = CHAOS_BIT_DELAY,
	.examples = {{"some packets are not delayed",
		      "reorder 25% 50% --gap 5 --latency 10ms --from netns:a --to netns:b"}},
};
