// SPDX-License-Identifier: GPL-2.0-only
/* clock.c: offset and drift of a lab node's wall clock. */
#include "spec/faults/fault_type.h"

#define AHEAD_MAX (100LL * 365 * 24 * 3600 * 1000000000)

static const struct option_def options[] = {
	FIELD("ahead", DURATION, clock_fault, ahead_ns, .lo = 1, .hi = AHEAD_MAX, .example = "1h",
	      .help = "Offset by which the clock is stepped forward."),
	FIELD("behind", DURATION, clock_fault, behind_ns, .lo = 1, .hi = AHEAD_MAX,
	      .example = "30s", .help = "Offset by which the clock is stepped back."),
	FIELD("fast", FRACTION, clock_fault, fast, .example = "1%",
	      .help = "Drift by which the clock runs fast."),
	FIELD("slow", FRACTION, clock_fault, slow, .example = "1%",
	      .help = "Drift by which the clock runs slow."),
};

static void check(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	const struct clock_fault *c = &f->clock;

	if ((c->ahead_ns && c->behind_ns) || (c->fast > 0 && c->slow > 0))
		reader__error(r, n->pos, "contradictory clock options; expected one of `%s`",
			      c->ahead_ns && c->behind_ns ? "ahead` and `behind"
							  : "fast` and `slow");
	else if (!c->ahead_ns && !c->behind_ns && c->fast <= 0 && c->slow <= 0)
		reader__error(
			r, n->pos,
			"no clock offset or drift; expected `ahead`, `behind`, `fast` or `slow`");
}

static void describe(const struct fault *f, struct text *t)
{
	const struct clock_fault *c = &f->clock;
	char buf[40];

	text__add(t, "clock of");
	for (size_t i = 0; i < f->to.n; i++)
		text__add(t, "%s%s", i ? "," : " ", f->to.names[i]);
	if (c->ahead_ns || c->behind_ns)
		text__add(t, " %s %s",
			  fault_text__duration((double)(c->ahead_ns + c->behind_ns), buf,
					       sizeof(buf)),
			  c->ahead_ns ? "ahead" : "behind");
	if (c->fast > 0 || c->slow > 0)
		text__add(t, "%s %s too %s", c->ahead_ns || c->behind_ns ? "," : "",
			  fault_text__percent(c->fast + c->slow, buf, sizeof(buf)),
			  c->fast > 0 ? "fast" : "slow");
}

const struct fault_type fault_type__clock = {
	.options = KEYS(
		"a clock",
		"Steps or skews the wall clock of a lab node, and restores it at the end. Go programs and statically linked programs keep the host's clock.",
		options),
	.offset = offsetof(struct fault, clock),
	.check = check,
	.describe = describe,
};
