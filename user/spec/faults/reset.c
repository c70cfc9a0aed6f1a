// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

#include <netinet/in.h>

static const char *const ends[] = {"both", "sender", "receiver", NULL};
static const char *const per[] = {"connection", "packet", NULL};

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, reset, probability.p, .def = "100%",
	      .help = "Probability that a TCP connection is reset."),
	FIELD("ends", ENUM, reset, ends, .choices = ends, .unit = "connection end", .def = "both",
	      .help = "Which ends of the connection receive the RST."),
	FIELD("per", ENUM, reset, per, .choices = per, .unit = "sampling unit", .def = "connection",
	      .help = "Whether the probability applies per connection or per packet."),
};

static void check_combination(struct reader *r, const struct yaml_node *fault,
			      const struct fault *f)
{
	(void)fault;
	if (f->match.proto && f->match.proto != IPPROTO_TCP)
		reader__error(r, f->type_pos[CHAOS_FAULT_RESET],
			      "`reset` only applies to TCP; expected proto tcp in `match`");
}

static void describe(const struct fault *f, struct text *t)
{
	static const char *const end_names[] = {"both ends", "the sender", "the receiver"};

	fault_text__probability(t, "reset ", &f->reset.probability);
	text__add(t, "%s to %s", f->reset.per == PER_PACKET ? " of the packets" : "",
		  end_names[f->reset.ends]);
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	c->rule->reset.probability = fault_rule__probability(&f->reset.probability);
	c->rule->reset.by_connection = f->reset.per == PER_CONNECTION;
	if (f->reset.ends != RESET_RECEIVER)
		c->rule->reset.to |= CHAOS_RESET_SENDER;
	if (f->reset.ends != RESET_SENDER)
		c->rule->reset.to |= CHAOS_RESET_RECEIVER;
	return 0;
}

const struct fault_type fault_type__reset = {
	.options = KEYS("a reset", "Resets TCP connections with an RST.", options, .or_true = true),
	.offset = offsetof(struct fault, reset),
	.optional_probability = true,
	.check_combination = check_combination,
	.describe = describe,
	.capture_label = "reset by RST",
	.compile = compile,
	.forms = {{NULL, NULL, "[P]", {"probability"}}},
	.flags = {"ends", "per"},
	.examples = {{"reset TCP connections",
		      "reset --ends sender --state new --from netns:a --to netns:b"}},
};
