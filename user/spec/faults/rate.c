// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <errno.h>

/* A smaller queue would drop each packet that does not leave at once. */
#define QUEUE_MIN_BYTES 1514
#define QUEUE_MAX_BYTES (1ULL << 40)
#define QUEUE_MAX_NS (60 * NS_PER_S)

static void read_burst(struct reader *r, const struct yaml_node *n, void *bytes)
{
	reader__size(r, n, 1, QUEUE_MAX_BYTES, bytes);
}

/* The size of the queue: bytes, or the time that the rate needs for them. */
static void read_queue(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct rate_limit *rate = obj;
	uint64_t bytes = 0;
	int64_t ns = 0;
	bool text = n->kind == YAML_SCALAR;

	if (text && units__duration(n->text, &ns) != -EINVAL) {
		if (reader__duration(r, n, 1, QUEUE_MAX_NS, &rate->queue_ns))
			rate->queue_bytes = 0;
		return;
	}
	if (text && units__size(n->text, &bytes) != -EINVAL) {
		if (reader__size(r, n, QUEUE_MIN_BYTES, QUEUE_MAX_BYTES, &rate->queue_bytes))
			rate->queue_ns = 0;
		return;
	}
	reader__refuse(
		r, n,
		"is not a valid queue; expected bytes, as in 64kb, or the time that the rate takes for them, as in 50ms");
}

static const struct option_def options[] = {
	FIELD("bandwidth", BANDWIDTH, rate_limit, bytes_per_s, .required = true,
	      .help = "Bits a second that pass."),
	FIELD("burst", CUSTOM, rate_limit, burst_bytes, .parse = read_burst, .like = OPTION_SIZE,
	      .example = "16kb", .def = "0", .help = "How much may pass at once after a pause."),
	OPTION("queue", CUSTOM, .parse = read_queue, .like = OPTION_SIZE,
	       .pattern = "^ *[0-9]+(\\.[0-9]+)? ?[a-zA-Z]* *$", .example = "64kb", .def = "1s",
	       .help = "Size of the queue, in bytes or as the time that the rate needs for it."),
};

static void defaults(struct fault *f)
{
	f->rate.queue_ns = NS_PER_S;
}

static void describe(const struct fault *f, struct text *t)
{
	const struct rate_limit *r = &f->rate;
	char buf[40];

	fault_text__ramp(t, "rate ", &r->bytes_per_s, units__format_bandwidth);
	if (r->burst_bytes)
		text__add(t, " burst %s", units__format_size(r->burst_bytes, buf, sizeof(buf)));
	text__add(t, " queue %s",
		  r->queue_bytes ? units__format_size(r->queue_bytes, buf, sizeof(buf))
				 : units__format_duration(r->queue_ns, buf, sizeof(buf)));
}

static int compile(const struct fault *f, struct compilation *c)
{
	const struct rate_limit *r = &f->rate;

	c->rule->rate = (struct chaos_rate){.bytes_per_s = fault_rule__param(&r->bytes_per_s),
					    .burst_bytes = r->burst_bytes,
					    .queue_bytes = r->queue_bytes,
					    .queue_ns = (__u64)r->queue_ns};
	return 0;
}

const struct fault_type fault_type__rate = {
	.options = KEYS("a rate", "Packets wait for a link of limited bandwidth.", options),
	.offset = offsetof(struct fault, rate),
	.defaults = defaults,
	.describe = describe,
	.compile = compile,
	.forms = {{NULL, NULL, "BANDWIDTH", {"bandwidth"}}},
	.flags = {"burst", "queue"},
	.examples = {{"bandwidth, with a queue in front",
		      "rate 10mbit --burst 16kb --queue 50ms --from netns:a --to netns:b"}},
};
