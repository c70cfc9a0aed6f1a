// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

static const char *const kinds[] = {"detected", "silent", NULL};

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, corrupt, probability.p, .required = true,
	      .help = "Share of the packets in which a bit is changed."),
	FIELD("correlation", FRACTION, corrupt, probability.correlation, .def = "0%",
	      .help = "Correlation with the packet before it."),
	FIELD("kind", ENUM, corrupt, kind, .words = kinds, .unit = "kind of corruption",
	      .def = "detected",
	      .help = "Whether the checksum shows it (detected) or applications see it (silent)."),
};

static void describe(const struct fault *f, struct text *t)
{
	fault_text__probability(t, "corrupt ", &f->corrupt.probability);
	if (f->corrupt.kind == CORRUPT_SILENT)
		text__add(t, " silent");
}

static int compile(const struct fault *f, struct compilation *c)
{
	c->rule->corrupt.probability = fault_rule__probability(&f->corrupt.probability);
	c->rule->corrupt.silent = f->corrupt.kind == CORRUPT_SILENT;
	return 0;
}

const struct fault_type fault_type__corrupt = {
	.options = KEYS("a corruption", "A bit of a packet changes.", options),
	.offset = offsetof(struct fault, corrupt),
	.describe = describe,
	.done = "corrupted",
	.compile = compile,
	.forms = {{NULL, NULL, "P [CORRELATION]", {"probability", "correlation"}}},
	.flags = {"correlation", "kind"},
	.legacy_flags = {{"silent", "kind", "silent"}},
	.examples = {{"one bit; the checksum finds it", "corrupt 0.1% --from netns:a --to netns:b"},
		     {"the checksum is corrected; the application gets the wrong byte",
		      "corrupt 0.1% --kind silent --from netns:a --to netns:b"}},
};
