// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const char *const kinds[] = {"detected", "silent", NULL};

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, corrupt, probability.p, .required = true,
	      .help = "Probability that a bit of a packet is flipped."),
	FIELD("correlation", FRACTION, corrupt, probability.correlation, .def = "0%",
	      .help = "Correlation with the previous packet."),
	FIELD("kind", ENUM, corrupt, kind, .choices = kinds, .unit = "kind of corruption",
	      .def = "detected",
	      .help = "Whether the checksum is left invalid (detected) or is fixed, so that the application receives the data (silent)."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "corrupt ", &f->corrupt.probability);
	if (f->corrupt.kind == CORRUPT_SILENT)
		text__add(t, " silent");
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	c->rule->corrupt.probability = fault_rule__probability(&f->corrupt.probability);
	c->rule->corrupt.silent = f->corrupt.kind == CORRUPT_SILENT;
	return 0;
}

const struct fault_type fault_type__corrupt = {
	.options = KEYS("a corruption", "Flips a bit in packets.", options),
	.offset = offsetof(struct fault, corrupt),
	.describe = describe,
	.capture_label = "corrupted",
	.compile = compile,
	.forms = {{NULL, NULL, "P [CORRELATION]", {"probability", "correlation"}}},
	.flags = {"correlation", "kind"},
	.legacy_flags = {{"silent", "kind", "silent"}},
	.examples = {{"flip one bit, which the checksum detects",
		      "corrupt 0.1% --from netns:a --to netns:b"},
		     {"fix the checksum, so that the application receives the corrupt byte",
		      "corrupt 0.1% --kind silent --from netns:a --to netns:b"}},
};
