// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, reorder, probability.p, .required = true,
	      .help = "Probability that a packet is sent immediately, ahead of the delayed ones."),
	FIELD("correlation", FRACTION, reorder, probability.correlation, .def = "0%",
	      .help = "Correlation with the previous packet."),
	FIELD("gap", UINT, reorder, gap, .lo = 1, .hi = UINT32_MAX, .unit = "packets", .def = "1",
	      .help = "At most one in N packets is reordered."),
};

static void check_combination(struct reader *r, const struct yaml_node *fault,
			      const struct fault *f)
{
	if (!(f->types & CHAOS_BIT_DELAY))
		reader__error(
			r, f->type_pos[CHAOS_FAULT_REORDER],
			"`reorder` requires `delay`: reordered packets overtake the delayed ones");
	else if (f->delay.order == ORDER_KEEP)
		reader__error(r, f->type_pos[CHAOS_FAULT_REORDER],
			      "`reorder` cannot be combined with `order: keep`");
	(void)fault;
}

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "reorder ", &f->reorder.probability);
	if (f->reorder.gap > 1)
		text__add(t, " gap %u", f->reorder.gap);
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	c->rule->reorder.probability = fault_rule__probability(&f->reorder.probability);
	c->rule->reorder.gap = f->reorder.gap;
	return 0;
}

const struct fault_type fault_type__reorder = {
	.options =
		KEYS("a reordering", "Reorders packets by exempting some from the delay.", options),
	.offset = offsetof(struct fault, reorder),
	.check_combination = check_combination,
	.describe = describe,
	.compile = compile,
	.forms = {{NULL, NULL, "P [CORRELATION]", {"probability", "correlation"}}},
	.flags = {"correlation", "gap"},
	.implies = CHAOS_BIT_DELAY,
	.examples = {{"send some packets ahead of the delayed ones",
		      "reorder 25% 50% --gap 5 --latency 10ms --from netns:a --to netns:b"}},
};
