// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"
#include "spec/parser/admission.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <errno.h>

/* A smaller queue would drop every full-size packet that cannot be sent immediately. */
#define QUEUE_MIN_BYTES 1514
#define QUEUE_MAX_BYTES (1ULL << 40)
#define QUEUE_MAX_NS (60 * NS_PER_S)

static void read_burst(struct reader *r, const struct yaml_node *n, void *bytes)
{
	reader__size(r, n, 1, QUEUE_MAX_BYTES, bytes);
}

/* The queue limit, in bytes or as the maximum queueing delay. */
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
	reader__invalid(
		r, n,
		"is not a valid queue; expected bytes, e.g. 64kb, or a queueing delay, e.g. 50ms");
}

static const char *const per_names[] = {"pair", "sender", NULL};

static const struct option_def options[] = {
	FIELD("bandwidth", BANDWIDTH, rate_limit, bytes_per_s, .required = true,
	      .help = "Bandwidth limit."),
	FIELD("burst", CUSTOM, rate_limit, burst_bytes, .parse = read_burst,
	      .value_type = OPTION_SIZE, .lo = 1, .hi = QUEUE_MAX_BYTES, .example = "16kb",
	      .def = "0",
	      .help = "Size of the token bucket: the data that may be sent at once after an idle period."),
	OPTION("queue", CUSTOM, .parse = read_queue, .value_type = OPTION_SIZE,
	       .pattern = "^ *[0-9]+(\\.[0-9]+)?[a-zA-Z]* *$", .example = "64kb", .def = "1s",
	       .help = "Queue limit, in bytes or as the maximum queueing delay."),
	FIELD("per", ENUM, rate_limit, per, .choices = per_names, .def = "pair",
	      .help = "What has this bandwidth: each pair of a sender and a receiver, like a link, or each sender, like its network device. Senders and receivers are endpoints, whose members share it."),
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
	if (r->per == RATE_PER_SENDER)
		text__add(t, " per sender");
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	const struct rate_limit *r = &f->rate;

	c->rule->rate = (struct chaos_rate){.bytes_per_s = fault_rule__param(&r->bytes_per_s),
					    .burst_bytes = r->burst_bytes,
					    .queue_bytes = r->queue_bytes,
					    .queue_ns = (__u64)r->queue_ns,
					    .per_sender = r->per == RATE_PER_SENDER};
	return 0;
}

/* clang-format off */
static const struct foreign_spelling foreign_rate_keys[] = {
	{"rate speed", "use `bandwidth: 1mbit`"},
	{"buffer", "use `burst: 16kb`"},
	{"limit", "use `queue: 64kb`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule policy[] = {
	{CEL_EACH("'queue'", "v.matches('[smh] *$') ? " CEL_TIME("v") " > duration('0s') && " CEL_TIME("v") " <= duration('1m') : !v.matches('^[0-9]+$') || int(v) >= 1514"),
	 "`queue` is out of range; expected at least 1514 bytes, or a delay above 0 and of at most 1m"},
	{"!self.bandwidth.matches('[KMGT].*bps')", "`bandwidth` is ambiguous; expected e.g. mbit for bits or mbps for bytes"},
	{CEL_MATCH("'queue'", "^ *([0-9.]+(?i:[kmg]?b|[kmg]ib|[kmg]bit)?|[0-9.]+[num]?s|[0-9.]{1,6}[mh]) *$"),
	 "`queue` is not valid; expected bytes, e.g. 64kb, or a queueing delay, e.g. 50ms"},
	{0},
};
/* clang-format on */

const struct fault_type fault_type__rate = {
	.options = KEYS("a rate", "Limits the bandwidth, and queues excess packets.", options,
			.foreign = foreign_rate_keys, .policy = policy),
	.offset = offsetof(struct fault, rate),
	.defaults = defaults,
	.describe = describe,
	.compile = compile,
	.forms = {{NULL, NULL, "BANDWIDTH", {"bandwidth"}}},
	.flags = {"burst", "queue", "per"},
	.examples = {{"limit the bandwidth, with a bounded queue",
		      "rate 10mbit --burst 16kb --queue 50ms --from netns:a --to netns:b"}},
};
