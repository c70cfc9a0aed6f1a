// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"

#include <netinet/in.h>

static const char *const ends[] = {"both", "sender", "receiver", NULL};
static const char *const per[] = {"connection", "packet", NULL};

static const struct option_def options[] = {
	FIELD("probability", PROBABILITY, reset, probability.p, .def = "100%",
	      .help = "Share of the TCP connections that are reset."),
	FIELD("ends", ENUM, reset, ends, .words = ends, .unit = "end of a connection",
	      .def = "both", .help = "Which ends of the connection get the reset."),
	FIELD("per", ENUM, reset, per, .words = per, .unit = "thing to draw", .def = "connection",
	      .help = "Whether the probability is drawn once for each connection, or for each packet."),
};

static void check_others(struct reader *r, const struct yaml_node *fault, const struct fault *f)
{
	(void)fault;
	if (f->match.proto && f->match.proto != IPPROTO_TCP)
		reader__error(r, f->type_pos[CHAOS_FAULT_RESET],
			      "`reset` of packets that are not TCP; expected proto tcp in `match`");
}

static void describe(const struct fault *f, struct text *t)
{
	static const char *const who[] = {"both ends", "the sender", "the receiver"};

	fault_text__probability(t, "reset ", &f->reset.probability);
	text__add(t, "%s to %s", f->reset.per == PER_PACKET ? " of the packets" : "",
		  who[f->reset.ends]);
}

static int compile(const struct fault *f, struct compilation *c)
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
	.options = KEYS("a reset", "TCP connections end with a reset (RST).", options,
			.or_true = true),
	.offset = offsetof(struct fault, reset),
	.always = true,
	.check_others = check_others,
	.describe = describe,
	.done = "reset by RST",
	.compile = compile,
	.forms = {{NULL, NULL, "[P]", {"probability"}}},
	.flags = {"ends", "per"},
	.examples = {{"TCP connections end by RST",
		      "reset --ends sender --state new --from netns:a --to netns:b"}},
};
