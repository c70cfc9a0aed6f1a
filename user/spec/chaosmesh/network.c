// SPDX-License-Identifier: GPL-2.0-only
/*
 * network.c: NetworkChaos. The fields are those of api/v1alpha1/networkchaos_types.go in Chaos Mesh
 * 2.x, and values are validated as its webhooks do.
 */
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/selector.h"
#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/selector.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/units.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static const char *const actions[] = {
	"netem", "delay", "loss", "duplicate", "corrupt", "partition", "bandwidth", NULL,
};

/* The schema of values in a CRD. As in Chaos Mesh, numbers are strings there. */
#define PERCENT                                                     \
	.parse = read_percent, .value_type = OPTION_TEXT, .hi = 32, \
	.pattern = "^(100(\\.0+)?|[0-9]{1,2}(\\.[0-9]+)?)$",        \
	.expected = "a number from 0 to 100 without %, e.g. \"25\""
#define GO_TIME .parse = chaosmesh__read_latency, CHAOSMESH_DURATION_SCHEMA
#define CORRELATION .help = "Correlation with the previous packet, in percent."
/* The CEL rule of check_correlation(). */
#define CORRELATION_RULE(key)                                                                             \
	{                                                                                                 \
		"!has(self.correlation) || double(self.correlation) < 100.0 || double(self." key          \
		") in [0.0, 100.0]",                                                                      \
			"correlation 100: all packets would be treated like the first one; expected less" \
	}

/* Parses a percentage without the % sign ("25", "0.5") into the double @field. */
static void read_percent(struct reader *r, const struct yaml_node *n, void *field)
{
	double x = 0;
	int err = yaml__is_string(n) ? units__number(n->text, &x) : -EINVAL;

	if (!err && x <= 100) {
		*(double *)field = x;
		return;
	}
	if (!err || err == -ERANGE)
		reader__invalid(r, n, "is out of range; expected 0 to 100");
	else
		reader__invalid(
			r, n,
			"is not a valid percentage; expected a number from 0 to 100, without %%, e.g. \"25\"");
}

/* --- external targets ------------------------------------------------------------------------- */

/* Parses an address or a network. Host bits are allowed, as in Go's ParseCIDR(). */
static bool read_network(const char *text, char **ret)
{
	char buf[INET6_ADDRSTRLEN];
	_cleanup_free_ char *copy = xstrdup(text);
	char *slash = strchr(copy, '/'), *end = NULL;
	uint8_t addr[16] = {0};
	int family = strchr(text, ':') ? AF_INET6 : AF_INET;
	unsigned long bits = family == AF_INET6 ? 128 : 32, len = bits;

	if (slash) {
		*slash++ = '\0';
		len = isdigit((unsigned char)*slash) ? strtoul(slash, &end, 10) : bits + 1;
		if (len > bits || (end && *end))
			return false;
	}
	if (inet_pton(family, copy, addr) != 1)
		return false;
	for (unsigned long i = len; i < bits; i++)
		addr[i / 8] &= (uint8_t) ~(0x80 >> i % 8);
	inet_ntop(family, addr, buf, sizeof(buf));
	*ret = xasprintf("%s/%lu", buf, len);
	return true;
}

/* True for a host name, as opposed to a malformed address, whose last label is numeric. */
static bool is_name(const char *s)
{
	const char *dot = strrchr(s, '.'), *last = dot && dot[1] ? dot + 1 : s;

	return selector__is_host(s) && strspn(last, "0123456789") != strlen(last);
}

/* Splits the port off [ADDRESS]:PORT, HOST:PORT or ADDRESS:PORT. Returns it, or NULL. */
static char *split_port(char **text)
{
	char *s = *text, *close = strchr(s, ']'), *colon = strchr(s, ':');

	if (*s == '[' && close && (!close[1] || close[1] == ':')) {
		*text = s + 1;
		*close = '\0';
		return close[1] ? close + 2 : NULL;
	}
	if (!colon || strchr(colon + 1, ':'))
		return NULL;
	*colon = '\0';
	return colon + 1;
}

static void read_external(struct reader *r, const struct yaml_node *n, void *external)
{
	struct chaosmesh_external *x = external;
	_cleanup_free_ char *whole = NULL;
	struct port_range range = {0};
	char *text, *port;

	x->pos = n->pos;
	if (!reader__string(r, n, "an address, a network or a host name", &whole))
		return;
	text = whole;
	port = split_port(&text);
	if (port && (!parse_port_range(port, &range) || range.lo != range.hi)) {
		reader__error(r, n->pos, "`%.64s` is not a valid port; expected 1 to 65535", port);
		return;
	}
	x->port = range.lo;
	if (read_network(text, &x->addr))
		return;
	if (is_name(text)) {
		x->host = xstrdup(text);
		return;
	}
	reader__error(
		r, n->pos,
		"`%.64s` is not a valid target; expected an address, a network or a host name, with an optional port, e.g. 10.0.0.0/8, [fd00::1]:80 or example.org:443",
		n->text);
}

/* --- delay ------------------------------------------------------------------------------------ */

static const struct option_def reorder_options[] = {
	FIELD("reorder", CUSTOM, chaosmesh_delay, reorder.percent, .required = true, PERCENT,
	      .help = "Percentage of packets that are sent ahead of the delayed ones."),
	FIELD("correlation", CUSTOM, chaosmesh_delay, reorder.correlation, PERCENT, CORRELATION),
	FIELD("gap", UINT, chaosmesh_delay, gap, .lo = 0, .hi = UINT32_MAX,
	      .help = "Only every Nth packet is reordered."),
};
static const struct cel_rule reorder_rules[] = {CORRELATION_RULE("reorder"), {0}};
static const struct option_table reorder_table =
	KEYS("a reordering", "Reorders packets by exempting some from the delay.", reorder_options,
	     .rules = reorder_rules);

static const struct option_def delay_options[] = {
	FIELD("latency", CUSTOM, chaosmesh_delay, latency_ns, .required = true, GO_TIME,
	      .help = "Delay added to each packet."),
	FIELD("jitter", CUSTOM, chaosmesh_delay, jitter_ns, GO_TIME,
	      .help = "Variation of the delay."),
	FIELD("correlation", CUSTOM, chaosmesh_delay, correlation, PERCENT, CORRELATION),
	OPTION("reorder", TABLE, .sub = &reorder_table),
};

#define JITTER "duration(has(self.jitter) ? self.jitter : '0s')"

/* clang-format off */
static const struct cel_rule delay_rules[] = {
	{"duration(self.latency) + " JITTER " + " JITTER " + " JITTER " + " JITTER " <= duration('60s')",
	 "latency and 4 times jitter are more than 60s, the maximum delay"},
	{"!has(self.correlation) || double(self.correlation) < 100.0 || " JITTER " == duration('0s')",
	 "correlation 100: the jitter would never change; expected less"},
	{"!has(self.reorder) || double(self.reorder.reorder) == 0.0 || duration(self.latency) + " JITTER " > duration('0s')",
	 "reordering requires a delay: reordered packets overtake the delayed ones"},
	{0},
};
/* clang-format on */

static const struct option_table delay_table =
	KEYS("a delay", "Delays packets.", delay_options, .rules = delay_rules);

/* --- loss, duplicate, corrupt ----------------------------------------------------------------- */

/* The percentage has the same key as its parent: {loss: {loss: "25"}}. */
#define PROBABILITY_TABLE(name, what, text)                                                     \
	static const struct option_def name##_options[] = {                                     \
		FIELD(#name, CUSTOM, chaosmesh_probability, percent, .required = true, PERCENT, \
		      .help = "Percentage of packets."),                                        \
		FIELD("correlation", CUSTOM, chaosmesh_probability, correlation, PERCENT,       \
		      CORRELATION),                                                             \
	};                                                                                      \
	static const struct cel_rule name##_rules[] = {CORRELATION_RULE(#name), {0}};           \
	static const struct option_table name##_table =                                         \
		KEYS(what, text, name##_options, .rules = name##_rules)
PROBABILITY_TABLE(loss, "a loss", "Drops packets.");
PROBABILITY_TABLE(duplicate, "a duplication", "Duplicates packets.");
PROBABILITY_TABLE(corrupt, "a corruption", "Flips a bit in packets.");

/* --- rate, bandwidth -------------------------------------------------------------------------- */

static void read_rate(struct reader *r, const struct yaml_node *n, void *field)
{
	_cleanup_free_ char *rate = xstrdup(yaml__is_string(n) ? n->text : "");
	char *unit = rate + strspn(rate, "0123456789.");
	double x;

	/* Chaos Mesh allows a space before the unit. */
	if (*unit == ' ')
		memmove(unit, unit + 1, strlen(unit));
	for (char *s = unit; *s; s++)
		*s = (char)tolower((unsigned char)*s);
	if (!units__bandwidth(rate, &x)) {
		*(char **)field = TAKE_PTR(rate);
		return;
	}
	reader__invalid(
		r, n,
		"is not a valid rate; expected a number above 0 with bps kbps mbps gbps tbps (bytes per second) or bit kbit mbit gbit (bits per second), e.g. 1mbps");
}

#define RATE                                                                                                                 \
	FIELD("rate", CUSTOM, chaosmesh_rate, rate, .required = true, .parse = read_rate,                                    \
	      .value_type = OPTION_TEXT,                                                                                     \
	      .pattern =                                                                                                     \
		      "^(0*[1-9][0-9]*(\\.[0-9]+)?|0+\\.0*[1-9][0-9]*) ?([kKmMgGtT]?([bB][pP][sS]|[bB][iI][tT]))$",          \
	      .hi = 32,                                                                                                      \
	      .expected =                                                                                                    \
		      "a number above 0 with bps, kbps, mbps, gbps (bytes per second) or bit, kbit, mbit, gbit, e.g. 1mbps", \
	      .help = "Bandwidth limit. bps, kbps, mbps and gbps are bytes per second; bit, kbit, mbit and gbit are bits per second.")

static const struct option_def rate_options[] = {RATE};
static const struct option_table rate_table = KEYS(
	"a rate", "Bandwidth limit that can be combined with other netem faults.", rate_options);

/* Chaos Mesh passes this number to tc, which reads it as bits per second. 0 means no peak rate. */
static void read_peak(struct reader *r, const struct yaml_node *n, void *bits)
{
	reader__u64(r, n, 0, INT64_MAX, bits);
}

static const struct option_def bandwidth_options[] = {
	RATE,
	FIELD("limit", UINT, chaosmesh_rate, limit, .required = true, .lo = 1, .hi = UINT32_MAX,
	      .help = "Queue limit in bytes."),
	FIELD("buffer", UINT, chaosmesh_rate, buffer, .required = true, .lo = 1, .hi = UINT32_MAX,
	      .help = "Size of the token bucket in bytes."),
	FIELD("peakrate", CUSTOM, chaosmesh_rate, peak_bits, .parse = read_peak,
	      .value_type = OPTION_UINT,
	      .help = "Peak rate in bits per second, which also limits bursts."),
	FIELD("minburst", UINT, chaosmesh_rate, min_burst, .lo = 0, .hi = UINT32_MAX,
	      .help = "Size of the peak-rate bucket in bytes."),
};

static const struct option_table bandwidth_table =
	KEYS("a bandwidth", "Token bucket filter, as in tc-tbf(8).", bandwidth_options);

/* --- target ----------------------------------------------------------------------------------- */

static const struct option_def target_options[] = {CHAOSMESH_SIDE_OPTIONS(0)};
static const struct cel_rule target_rules[] = {CHAOSMESH_SIDE_RULES, {0}};
static const struct option_table target_table = KEYS(
	"a target", "Pods on the other side of the fault.", target_options, .rules = target_rules);

static void read_target(struct reader *r, const struct yaml_node *n, void *field)
{
	struct chaosmesh_side *p = field;

	p->at = n;
	if (reader__table(r, n, &target_table, p))
		chaosmesh_side__check_value(r, n, p);
}

/* An empty string means the default direction. */
static const char *const direction_names[] = {"to", "from", "both", "", NULL};

static void read_direction(struct reader *r, const struct yaml_node *n, void *field)
{
	int i;

	if (n->kind == YAML_SCALAR && !*n->text)
		return;
	i = reader__enum(r, n, "direction", direction_names, 3);
	if (i >= 0)
		*(enum direction *)field = DIRECTION_TO + (unsigned int)i;
}

#define NO_LOOPBACK \
	"traffic within a pod cannot be selected by the device `lo`; expected another, e.g. eth0"

static void read_device(struct reader *r, const struct yaml_node *n, void *pods)
{
	if (yaml__is(n, "lo"))
		reader__error(r, n->pos, NO_LOOPBACK);
	else if (n->kind != YAML_SCALAR || *n->text)
		parse_query_key(r, n, SELECTOR_KEY_POD_DEVICE, pods);
}

#define DEVICE                                                       \
	.value_type = OPTION_TEXT, .hi = 15, .pattern = "^[^/: ]*$", \
	.expected = "the name of a network device, e.g. eth0"

static const char *const behavior_names[] = {"drop", "reject", NULL};

/* --- spec ------------------------------------------------------------------------------------- */

/* In Chaos Mesh 1, the schedule was part of the fault itself. */
#define REPETITION \
	"the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"

#define OCTET "(25[0-5]|(2[0-4]|1?[0-9])?[0-9])"
#define IPV4 "(" OCTET "\\.){3}" OCTET "(/(3[0-2]|[12]?[0-9]))?"
#define IPV6 "([0-9A-Fa-f]*:){2}[0-9A-Fa-f:.]*(/[0-9]+)?"
#define HOST "[A-Za-z0-9_.-]*[A-Za-z_-][0-9]*\\.?"
#define PORT_NUMBER "([1-9][0-9]{0,3}|([1-5][0-9]|6[0-5])[0-9]{3})"
#define EXTERNAL_PATTERN "^((" HOST "|" IPV4 "|\\[[0-9A-Fa-f:./]+\\])(:" PORT_NUMBER ")?|" IPV6 ")$"

static const struct option_def spec_options[] = {
	FIELD("action", ENUM, chaosmesh_fault, action, .required = true, .choices = actions,
	      .help = "Type of the fault."),
	CHAOSMESH_COMMON_OPTIONS,
	FIELD("target", CUSTOM, chaosmesh_fault, target, .parse = read_target,
	      .sub = &target_table),
	FIELD("direction", CUSTOM, chaosmesh_fault, direction, .parse = read_direction,
	      .choices = direction_names,
	      .help = "Packets to the target, from it, or both. Default: to."),
	ARRAY_FIELD(
		"externalTargets", "addresses", chaosmesh_fault, externals, n_externals,
		read_external, .value_type = OPTION_STRING, .forms = FORM_LIST | FORM_NULL,
		.pattern = EXTERNAL_PATTERN, .hi = 260, .items_max = 512,
		.expected =
			"an address, a network or a host name, with an optional port, e.g. 10.0.0.0/8 or example.org:443",
		.help = "Addresses, networks and host names outside the cluster."),
	FIELD("device", CUSTOM, chaosmesh_fault, source.pods, .parse = read_device, DEVICE,
	      .help = "Restricts the selection to this network device of the pods."),
	FIELD("targetDevice", CUSTOM, chaosmesh_fault, target.pods, .parse = read_device, DEVICE,
	      .help = "Restricts the target to this network device."),
	FIELD("partitionBehavior", ENUM, chaosmesh_fault, behavior, .choices = behavior_names,
	      .unit = "partition behavior",
	      .help = "Whether packets are dropped silently or rejected with an ICMP error."),
	FIELD("delay", TABLE, chaosmesh_fault, delay, .sub = &delay_table),
	FIELD("loss", TABLE, chaosmesh_fault, loss, .sub = &loss_table),
	FIELD("duplicate", TABLE, chaosmesh_fault, duplicate, .sub = &duplicate_table),
	FIELD("corrupt", TABLE, chaosmesh_fault, corrupt, .sub = &corrupt_table),
	FIELD("rate", TABLE, chaosmesh_fault, rate, .sub = &rate_table),
	FIELD("bandwidth", TABLE, chaosmesh_fault, bandwidth, .sub = &bandwidth_table),
	OPTION("scheduler", UNSUPPORTED, .forms = FORM_MAP, .alternative = REPETITION),
	OPTION("schedule", UNSUPPORTED, .alternative = REPETITION),
	OPTION("cron", UNSUPPORTED, .alternative = REPETITION),
};

#define ANY_NETEM \
	"(has(self.delay) || has(self.loss) || has(self.duplicate) || has(self.corrupt) || has(self.rate))"
#define IS_SET(key) "has(self." key ") && double(self." key "." key ") > 0.0"

/* clang-format off */
static const struct cel_rule spec_rules[] = {
	CHAOSMESH_COMMON_RULES,
	CHAOSMESH_NEEDS("action", "delay", "delay"),
	CHAOSMESH_NEEDS("action", "loss", "loss"),
	CHAOSMESH_NEEDS("action", "duplicate", "duplicate"),
	CHAOSMESH_NEEDS("action", "corrupt", "corrupt"),
	CHAOSMESH_NEEDS("action", "bandwidth", "bandwidth"),
	{"self.action != 'netem' || " ANY_NETEM,
	 "action netem needs one of delay, loss, duplicate, corrupt, rate"},
	{"!(self.action in ['partition', 'bandwidth']) || !" ANY_NETEM,
	 "the actions partition and bandwidth do not use delay, loss, duplicate, corrupt or rate"},
	{"self.action == 'bandwidth' || !has(self.bandwidth)",
	 "only action bandwidth uses `bandwidth`"},
	{"self.action == 'partition' || !has(self.partitionBehavior) || self.partitionBehavior == 'drop'",
	 "only action partition uses `partitionBehavior: reject`"},
	{"has(self.target) || !has(self.targetDevice) || self.targetDevice == ''",
	 "`targetDevice` without `target`"},
	{"(!has(self.device) || self.device != 'lo') && (!has(self.targetDevice) || self.targetDevice != 'lo')",
	 NO_LOOPBACK},
	{"!" ANY_NETEM " || has(self.rate) || " IS_SET("loss") " || " IS_SET("duplicate") " || " IS_SET("corrupt")
	 " || has(self.delay) && (duration(self.delay.latency) > duration('0s')"
	 " || has(self.delay.jitter) && duration(self.delay.jitter) > duration('0s'))",
	 "all percentages and durations are 0, so the fault has no effect"},
	{"!has(self.loss) || double(self.loss.loss) < 100.0 || !(has(self.rate) || " IS_SET("duplicate") " || " IS_SET("corrupt")
	 " || has(self.delay) && duration(self.delay.latency) > duration('0s'))",
	 "a loss of 100 drops all packets, so it cannot be combined with another effect"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule spec_policy[] = {
	CHAOSMESH_PHASES_RULE,
	{CEL_UNIQUE("self.externalTargets"), "`externalTargets` has the same target twice"},
	{CEL_EACH("'externalTargets'", "!v.contains('..') && !v.startsWith('.') && !v.contains(':::') && !v.matches(r'/(129|1[3-9].|[2-9]..|[0-9]{4,})$|[^.]{64}')"
		  " && v.findAll(r'(^[^:]*|\\]):[0-9]+$').all(s, int(s.find('[0-9]+$')) <= 65535)"),
	 "`externalTargets` has an invalid address, host name or port"},
	{CEL_MATCH("'device', 'targetDevice'", "^[^[:cntrl:]]*$"), "a device has an invalid name; expected e.g. eth0"},
	{"['rate', 'bandwidth'].all(k, !(k in self) || double(self[k].rate.find('[0-9.]+')) <= {'tbit': 1000.0, 'tbps': 125.0}[self[k].rate.find('[a-zA-Z]+').lowerAscii()])",
	 "the rate is out of range; expected at most 1000tbit"},
	{"double(self.loss.loss) < 100.0 || duration(self.delay.jitter) == duration('0s')",
	 "a loss of 100 drops all packets, so it cannot be combined with a jitter"},
	{0},
};
/* clang-format on */

const struct option_table chaosmesh_network_table =
	KEYS("a NetworkChaos", "A network fault between pods.", spec_options, .rules = spec_rules,
	     .policy = spec_policy);

/* Reports that @key of @n is not valid for the action. */
static void reject_field(struct reader *r, const struct yaml_node *n, const char *key,
			 const struct chaosmesh_fault *c)
{
	const struct yaml_node *part = yaml__get(n, key);
	size_t path = reader__enter(r, key, 0);

	if (part)
		reader__error(r, part->pos, "`%s` with action %s, which does not use it", key,
			      actions[c->action]);
	reader__leave(r, path);
}

/* Checks the fields that the action requires and allows. */
static void check_action_fields(struct reader *r, const struct yaml_node *n,
				const struct chaosmesh_fault *c)
{
	static const char *const netem[] = {"delay", "loss", "duplicate", "corrupt", "rate"};
	const char *own = actions[c->action];
	bool any = false;

	for (size_t i = 0; i < ARRAY_SIZE(netem); i++) {
		any |= yaml__get(n, netem[i]) != NULL;
		if (c->action >= ACTION_PARTITION)
			reject_field(r, n, netem[i], c);
	}
	if (c->action != ACTION_BANDWIDTH)
		reject_field(r, n, "bandwidth", c);
	/* Chaos Mesh stores the default in objects of all actions. */
	if (c->action != ACTION_PARTITION && c->behavior != PARTITION_DROPS)
		reject_field(r, n, "partitionBehavior", c);
	if (c->action == ACTION_NETEM && !any)
		reader__error(r, n->pos,
			      "action netem needs one of delay, loss, duplicate, corrupt, rate");
	else if (c->action != ACTION_NETEM && c->action != ACTION_PARTITION && !yaml__get(n, own))
		reader__error(r, n->pos, "action %s needs `%s`", own, own);
	if (c->target.pods.device && !c->target.at)
		reader__reject_key(r, n, "targetDevice", "without `target`");
}

static void validate(struct reader *r, const struct yaml_node *n, struct chaosmesh_fault *c)
{
	c->delay.at = yaml__get(n, "delay");
	c->delay.reorder.at = yaml__get(c->delay.at, "reorder");
	c->loss.at = yaml__get(n, "loss");
	c->duplicate.at = yaml__get(n, "duplicate");
	c->corrupt.at = yaml__get(n, "corrupt");
	c->rate.at = yaml__get(n, "rate");
	c->bandwidth.at = yaml__get(n, "bandwidth");
	check_action_fields(r, n, c);
}

/* --- what is supported ------------------------------------------------------------------------ */

/* spec/faults/delay.c has the same limit, and the reason for it. */
#define DELAY_MAX_NS (60 * NS_PER_S)

static bool does_nothing(const struct chaosmesh_fault *c)
{
	return c->action < ACTION_PARTITION && c->loss.percent <= 0 && c->duplicate.percent <= 0 &&
	       c->corrupt.percent <= 0 && !c->rate.at && !c->delay.latency_ns &&
	       !c->delay.jitter_ns;
}

static void check_correlation(struct reader *r, const char *key,
			      const struct chaosmesh_probability *c)
{
	if (c->at && c->percent > 0 && c->percent < 100 && c->correlation >= 100)
		chaosmesh__error_at(
			r, key, c->at->pos,
			"correlation 100: all packets would be treated like the first one; expected less");
}

static void check_supported(struct reader *r, const struct chaosmesh_fault *c)
{
	check_correlation(r, "loss", &c->loss);
	check_correlation(r, "duplicate", &c->duplicate);
	check_correlation(r, "corrupt", &c->corrupt);
	check_correlation(r, "delay.reorder", &c->delay.reorder);
	if (c->delay.reorder.percent > 0 && !c->delay.latency_ns && !c->delay.jitter_ns)
		chaosmesh__error_at(
			r, "delay.reorder", c->delay.reorder.at->pos,
			"reordering requires a delay: reordered packets overtake the delayed ones");
	if (c->delay.jitter_ns && c->delay.correlation >= 100)
		chaosmesh__error_at(
			r, "delay", c->delay.at->pos,
			"correlation 100: the jitter would never change; expected less");
	if (c->delay.latency_ns + 4 * c->delay.jitter_ns > DELAY_MAX_NS)
		chaosmesh__error_at(
			r, "delay", c->delay.at->pos,
			"latency and 4 times jitter are more than 60s, the maximum delay");
	if (does_nothing(c))
		reader__error(r, c->pos,
			      "all percentages and durations are 0, so the fault has no effect");
}

/* --- endpoints -------------------------------------------------------------------------------- */

static void add_externals(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
			  const char *name)
{
	struct yaml_node *list = yaml__from_json(
		out->y, c->target.at ? c->target.at->pos : (struct pos){0}, json_array());

	for (size_t i = 0; i < c->n_externals; i++) {
		const struct chaosmesh_external *x = &c->externals[i];

		yaml__add(list, yaml__from_json(out->y, x->pos,
						json_pack("{s:s,s:o*}", x->host ? "host" : "cidr",
							  x->host ? x->host : x->addr, "ports",
							  x->port ? json_integer(x->port) : NULL)));
	}
	yaml__put(out->y, out->endpoints, name, list);
}

/* --- faults ----------------------------------------------------------------------------------- */

/* The side opposite the selected pods, or NULL for any peer. */
static json_t *peers(const struct chaosmesh_fault *c, const struct chaosmesh_endpoint_names *n)
{
	return c->target.at || c->n_externals
		       ? json_pack("[s*,s*]", c->target.at ? n->target : NULL,
				   c->n_externals ? n->external : NULL)
		       : NULL;
}

static void put_sides(json_t *f, const struct chaosmesh_fault *c,
		      const struct chaosmesh_endpoint_names *n)
{
	static const char *const directions[] = {"to", "from", "both"};

	json_object_set_new(f, "from", json_pack("[s]", n->source));
	json_object_set_new(f, "to", peers(c, n));
	/* Without a target, the other selected pods are peers like any other. */
	if (!json_object_get(f, "to"))
		json_object_set_new(f, "internal", json_true());
	json_object_set_new(f, "direction", json_string(directions[c->direction]));
}

/* A partition needs two sides. Without a target, drop or reject all packets instead. */
static void put_partition(json_t *f, const struct chaosmesh_fault *c,
			  const struct chaosmesh_endpoint_names *n)
{
	json_t *own, *other = c->behavior == PARTITION_DROPS ? peers(c, n) : NULL;

	if (!other) {
		put_sides(f, c, n);
		if (c->behavior == PARTITION_DROPS)
			json_object_set_new(f, "loss", json_pack("{s:s}", "probability", "100%"));
		else
			json_object_update_new(f, json_pack("{s:{s:s},s:b}", "reset", "ends",
							    "sender", "reject", true));
		return;
	}
	own = json_pack("[s]", n->source);
	json_object_set_new(
		f, "partition",
		c->direction == DIRECTION_BOTH ? json_pack("{s:[o,o]}", "groups", own, other)
		: c->direction == DIRECTION_FROM
			? json_pack("{s:{s:o,s:o}}", "simplex", "from", other, "to", own)
			: json_pack("{s:{s:o,s:o}}", "simplex", "from", own, "to", other));
}

static json_t *correlation(double percent)
{
	return percent > 0 ? chaosmesh__percent_json(percent) : NULL;
}

static void put_probability(struct yaml *y, struct yaml_node *f, const char *key,
			    const struct chaosmesh_probability *c)
{
	if (c->at && c->percent > 0)
		yaml__put_json(y, f, key, c->at->pos,
			       json_pack("{s:o,s:o*}", "probability",
					 chaosmesh__percent_json(c->percent), "correlation",
					 c->percent < 100 ? correlation(c->correlation) : NULL));
}

static void put_delay(struct yaml *y, struct yaml_node *f, const struct chaosmesh_delay *d)
{
	if (!d->latency_ns && !d->jitter_ns)
		return;
	/* The correlation applies to the jitter. */
	yaml__put_json(y, f, "delay", d->at->pos,
		       json_pack("{s:o,s:o*,s:o*}", "latency",
				 chaosmesh__duration_json(d->latency_ns), "jitter",
				 d->jitter_ns ? chaosmesh__duration_json(d->jitter_ns) : NULL,
				 "correlation", d->jitter_ns ? correlation(d->correlation) : NULL));
	if (d->reorder.at && d->reorder.percent > 0)
		yaml__put_json(y, f, "reorder", d->reorder.at->pos,
			       json_pack("{s:o,s:o*,s:o*}", "probability",
					 chaosmesh__percent_json(d->reorder.percent), "correlation",
					 correlation(d->reorder.correlation), "gap",
					 d->gap ? json_integer(d->gap) : NULL));
}

/* A smaller queue cannot hold a full packet: all large packets would be dropped. */
#define QUEUE_MIN_BYTES 1514
/* `rate` has no `limit`, so it gets the default of netem, which is 1,000 packets. */
#define NETEM_QUEUE_BYTES (1000 * QUEUE_MIN_BYTES)

static json_t *bytes(unsigned int n, unsigned int min)
{
	return n ? json_integer(n < min ? min : n) : NULL;
}

/*
 * Chaos Mesh shapes with a qdisc on the sending pod, which all its receivers share. It has no rate
 * for packets from unknown senders, which can be matched only where they arrive.
 */
static const char *rate_scope(const struct chaosmesh_fault *c)
{
	return c->target.at || c->direction == DIRECTION_TO ? "sender" : "pair";
}

static void put_rate(struct yaml *y, struct yaml_node *f, const struct chaosmesh_fault *c,
		     const struct chaosmesh_rate *rate)
{
	if (rate->at)
		yaml__put_json(y, f, "rate", rate->at->pos,
			       json_pack("{s:s,s:s,s:o*,s:o*}", "bandwidth", rate->rate, "per",
					 rate_scope(c), "burst", bytes(rate->buffer, 0), "queue",
					 bytes(rate->limit ?: NETEM_QUEUE_BYTES, QUEUE_MIN_BYTES)));
}

/* The peak rate is a second token bucket after the first, which is smaller and refills faster. */
static void add_peak(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		     const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	const struct chaosmesh_rate *rate = &c->bandwidth;
	json_t *sides = chaosmesh_output__new_fault(out, c, "-peak", t);
	struct yaml_node *f;

	put_sides(sides, c, n);
	f = yaml__from_json(out->y, c->pos, sides);
	yaml__put_json(out->y, f, "rate", rate->at->pos,
		       json_pack("{s:o,s:s,s:o*,s:o*}", "bandwidth",
				 json_sprintf("%" PRIu64 "bit", rate->peak_bits), "per",
				 rate_scope(c), "burst", bytes(rate->min_burst, 0), "queue",
				 bytes(rate->limit, QUEUE_MIN_BYTES)));
	yaml__add(out->faults, f);
}

static void add_fault(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		      const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	json_t *sides = chaosmesh_output__new_fault(out, c, "", t);
	struct yaml_node *f;

	if (c->action == ACTION_PARTITION)
		put_partition(sides, c, n);
	else
		put_sides(sides, c, n);
	f = yaml__from_json(out->y, c->pos, sides);
	put_probability(out->y, f, "loss", &c->loss);
	put_delay(out->y, f, &c->delay);
	put_probability(out->y, f, "duplicate", &c->duplicate);
	put_probability(out->y, f, "corrupt", &c->corrupt);
	put_rate(out->y, f, c, &c->rate);
	put_rate(out->y, f, c, &c->bandwidth);
	yaml__add(out->faults, f);
}

static void emit(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		 const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	if (c->target.at)
		chaosmesh_side__emit(out, c, &c->target, n->target);
	if (c->n_externals)
		add_externals(out, c, n->external);
	add_fault(out, c, n, t);
	/* Chaos Mesh ignores one without the other. */
	if (c->bandwidth.peak_bits && c->bandwidth.min_burst)
		add_peak(out, c, n, t);
}

const struct chaosmesh_kind_ops chaosmesh_network_ops = {
	.table = &chaosmesh_network_table,
	.validate = validate,
	.check_supported = check_supported,
	.emit = emit,
};
