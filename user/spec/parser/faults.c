// SPDX-License-Identifier: GPL-2.0-only
/* faults.c: parses `faults`. The options of each fault type are in spec/faults. */
#include "spec/experiment/experiment.h"
#include "spec/experiment/schedule.h"
#include "spec/experiment/steps.h"
#include "spec/faults/after.h"
#include "spec/faults/endpoint_set.h"
#include "spec/faults/fault_type.h"
#include "spec/faults/match.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/sections.h"
#include "spec/parser/value.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/algo/rng.h"
#include "lib/units.h"

#include <stdlib.h>
#include <string.h>

/* The limit of schedule__windows(). */
#define OCCURRENCES_MAX 100000
/* Faster flapping is the same as loss. This also limits the number of windows. */
#define FLAP_MIN_NS NS_PER_MS
#define COMMAND_TIMEOUT_NS (30 * NS_PER_S)

/* --- timing ----------------------------------------------------------------------------------- */

static void read_flap(struct reader *r, const struct yaml_node *n, void *field)
{
	const int64_t max = r->e->duration_ns ? r->e->duration_ns : INT64_MAX / 4;
	struct flap_time *t = field;

	reader__duration_range(r, n, FLAP_MIN_NS, max, &t->lo_ns, &t->hi_ns);
}

#define FLAP_TIME                                                                     \
	.required = true, .parse = read_flap, .lo = FLAP_MIN_NS, .hi = INT64_MAX / 4, \
	.value_type = OPTION_DURATION_RAMP, .example = "0.5s..2s",                    \
	.pattern = "^ *" TIME_PATTERN "(\\.\\." TIME_PATTERN ")? *$"

static const struct option_def flap_options[] = {
	FIELD("down", CUSTOM, flap, down, FLAP_TIME,
	      .help = "Duration of each active period, or a range to sample it from."),
	FIELD("up", CUSTOM, flap, up, FLAP_TIME,
	      .help = "Duration of each inactive period, or a range to sample it from."),
};

/* clang-format off */
static const struct cel_rule flap_policy[] = {
	{CEL_EACH("'down', 'up'", "[v.split('..').map(s, duration(s.trim()))].all(p, p[0] <= p[size(p) - 1] && p[size(p) - 1] <= variables.end)"),
	 "`down` or `up` is a descending range, or longer than the run"},
	{0},
};
/* clang-format on */

static const struct option_table flap_table =
	KEYS("a flap", "Switches the fault on and off at random intervals.", flap_options,
	     .policy = flap_policy);

/* Checks the times of the fault @n against each other and against the duration of the run. */
static void check_times(struct reader *r, const struct yaml_node *n, const struct fault *f)
{
	const struct yaml_node *at = yaml__get(n, "at"), *span = yaml__get(n, "for");
	const struct yaml_node *every = yaml__get(n, "every"), *times = yaml__get(n, "times");
	const struct yaml_node *flap = yaml__get(n, "flap");
	int64_t end = r->e->duration_ns;
	char a[32], b[32];

	if (every && flap)
		reader__error(r, flap->pos,
			      "`every` and `flap` in one fault; expected one of them");
	if (r->e->until_stopped && (f->at_ns || f->after.set || span || every || flap))
		reader__error(
			r, n->pos,
			"with `duration: until-stopped`, a fault is always active; expected `at: 0s` and no `for`, `every` or `flap`");
	if (!every && !flap)
		reader__reject_key(r, n, "times", "requires `every` or `flap`");
	if (!span)
		reader__reject_key(r, n, "every", "requires `for`, the duration of one occurrence");
	if (!at || !end || (every && flap))
		return;
	if (f->at_ns >= end) {
		reader__error(r, at->pos, "starts at %s, the run ends at %s",
			      units__format_duration(f->at_ns, a, sizeof(a)),
			      units__format_duration(end, b, sizeof(b)));
		return;
	}
	if (!every && f->for_ns > end - f->at_ns)
		reader__error(r, span->pos, "ends at %s, the run ends at %s",
			      units__format_duration(f->at_ns + f->for_ns, a, sizeof(a)),
			      units__format_duration(end, b, sizeof(b)));
	if (!f->every_ns)
		return;
	if (f->every_ns < f->for_ns)
		reader__error(r, every->pos, "occurrences overlap: every %s, each for %s",
			      units__format_duration(f->every_ns, a, sizeof(a)),
			      units__format_duration(f->for_ns, b, sizeof(b)));
	if (times && f->times && (end - f->at_ns - 1) / f->every_ns < f->times - 1)
		reader__error(r, times->pos,
			      "only %lld of %u occurrences start before the run ends at %s",
			      (long long)((end - f->at_ns - 1) / f->every_ns) + 1, f->times,
			      units__format_duration(end, a, sizeof(a)));
	else if (!f->times && (end - f->at_ns - 1) / f->every_ns >= OCCURRENCES_MAX)
		reader__error(r, every->pos, "more than %d occurrences", OCCURRENCES_MAX);
}

/* --- sides ------------------------------------------------------------------------------------ */

static void fault_to(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct endpoint_scope *names = r->endpoints;
	struct fault *f = obj;

	/* A random `to` is sampled from the endpoints that are not in `from`. */
	for (size_t i = 0; n->kind == YAML_MAPPING && i < names->n; i++)
		for (size_t j = 0; j < f->from.n; j++)
			names->used[i] |= !strcmp(names->v[i], f->from.names[j]);
	endpoint_set__parse(r, n, false, &f->to);
	for (size_t i = 0; i < names->n; i++)
		names->used[i] = 0;
}

static const char *const directions[] = {"to", "from", "both", NULL};

/* True if @s selects processes that can be paused and killed. */
static bool has_processes(const struct selector *s)
{
	switch (s->kind) {
	case SELECTOR_NODE:
	case SELECTOR_PROCESS:
	case SELECTOR_CGROUP:
	case SELECTOR_UNIT:
	case SELECTOR_CONTAINER:
	case SELECTOR_PODS:
		return !s->proto && !s->ports.n;
	default:
		return false;
	}
}

static void check_command(struct reader *r, const struct yaml_node *n, const struct fault *f)
{
	const struct yaml_node *command = yaml__get(n, "command");
	const struct yaml_node *line = yaml__get(command, "run") ?: command;

	if (parse_template(r, line) && !f->command.sh)
		parse_check_command(r, line->pos, f->command.line);
	if (!yaml__get(n, "to"))
		reader__error(r, n->pos, "`command` requires `to`, the endpoints in which it runs");
	for (size_t i = 0; i < f->to.n; i++) {
		const struct endpoint *ep = experiment__endpoint(r->e, f->to.names[i]);
		bool has_addresses = false;

		for (size_t k = 0; ep && k < ep->n_selectors; k++)
			has_addresses |= !selector__machine(&ep->selectors[k]);
		if (has_addresses && !endpoint__is_address(ep))
			reader__error(
				r, yaml__get(n, "to")->pos,
				"a command cannot run for the addresses of `%s`; expected an endpoint for each single address",
				ep->name);
	}
}

/* In a process fault, `to` selects the processes, and the options for packets are not allowed. */
static void check_processes(struct reader *r, const struct yaml_node *n, const struct fault *f)
{
	static const char *const packet_keys[] = {"from", "direction", "internal", "except",
						  "match"};
	const int type = __builtin_ctz(f->types >> CHAOS_FAULT_TYPES) + CHAOS_FAULT_TYPES;
	const char *what = fault_keys[type];

	if (f->types & (f->types - 1))
		reader__error(
			r, f->type_pos[type],
			"`%s` cannot be combined with other fault types; expected a fault for each",
			what);
	for (size_t i = 0; i < ARRAY_SIZE(packet_keys); i++)
		if (yaml__get(n, packet_keys[i]))
			reader__error(
				r, yaml__get(n, packet_keys[i])->pos,
				"`%s` applies to packets, but `%s` to processes; expected `to` alone",
				packet_keys[i], what);
	if (type == FAULT_COMMAND) {
		check_command(r, n, f);
		return;
	}
	if (!yaml__get(n, "to"))
		reader__error(r, n->pos, "`%s` requires `to`, which selects the processes", what);
	for (size_t i = 0; i < f->to.n; i++) {
		const struct endpoint *ep = experiment__endpoint(r->e, f->to.names[i]);

		for (size_t k = 0; ep && k < ep->n_selectors; k++) {
			const struct selector *s = &ep->selectors[k];

			if (type > FAULT_RESTART && s->kind != SELECTOR_NODE)
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`%s` of `%s`, which is not a lab node: only lab nodes have their own clock and disk",
					what, s->whole_machine ? s->ssh : s->value);
			else if (s->whole_machine)
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`%s` of the whole machine `%s`, whose processes include sshd; expected a selector beside `ssh`, such as `unit` or `process`",
					what, s->ssh);
			else if (!has_processes(s))
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`%s` of `%s`, which selects no processes; expected a lab node, or a process, cgroup, unit, container or pods, without ports",
					what, s->value);
			else if (type == FAULT_RESTART && s->kind != SELECTOR_NODE)
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`restart` of `%s`: only lab nodes can be restarted; expected `kill` if a supervisor restarts it",
					s->value);
			else if (type == FAULT_DISK && f->disk.state == DISK_FULL &&
				 !parse_find_node(r->e, s->value)->disk_bytes)
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`%s` has no disk of its own; expected `disk: 100mb` there, and its data in ${dir}/disk",
					s->value);
		}
	}
}

static void check_edges(struct reader *r, const struct yaml_node *n, const struct fault *f)
{
	static const char *const sides[] = {"from", "to", "direction", "internal"};

	if (f->types & CHAOS_BIT_PARTITION) {
		for (size_t i = 0; i < ARRAY_SIZE(sides); i++)
			reader__reject_key(
				r, n, sides[i],
				yaml__get(n, "from") && yaml__get(n, "to")
					? "cannot be combined with a partition; for one direction, use `partition: {simplex: {from: db, to: web}}`"
					: "cannot be combined with a partition, which has its own sets");
		return;
	}
	if (fault__is_process(f)) {
		check_processes(r, n, f);
		return;
	}
	if (!yaml__get(n, "from") && !yaml__get(n, "to"))
		reader__error(r, n->pos,
			      "the fault has no endpoints; expected `from`, `to` or both");
	if (f->from.n && f->to.n)
		reader__reject_key(r, n, "internal", "requires that `from` or `to` is omitted");
	else if (r->e->has_ssh)
		reader__reject_key(
			r, n, "internal",
			"is not available with `ssh`; expected a second fault with the same endpoint as `from` and `to`");
	/* For any other endpoint, the fault is between its members. */
	if (fault__is_intra_endpoint(f) && parse_find_node(r->e, f->to.names[0]))
		reader__error(r, yaml__get(n, "to")->pos, "`%s` to itself", f->to.names[0]);
}

/* --- a fault ---------------------------------------------------------------------------------- */

static const struct option_def only_if_options[] = {
	FIELD("endpoint", STRING, only_if, endpoint, .required = true, .example = "n1",
	      .help = "Endpoint that must have the role."),
	FIELD("role", ENUM, only_if, role, .required = true, .choices = fault_role_names,
	      .unit = "role", .help = "Required role."),
	FIELD("resource", STRING, only_if, resource, .required = true, .example = "redis-main",
	      .help = "Resource in `observe.roles` that the role refers to."),
	FIELD("follow", BOOL, only_if, follow, .def = "false",
	      .help = "During its window, the fault is active whenever the endpoint has the role."),
	FIELD("or_last", BOOL, only_if, or_last, .def = "false",
	      .help = "While the resource has no leader, the endpoint keeps the role that it had under the last one."),
};

/* clang-format off */
static const struct cel_rule only_if_policy[] = {
	{"variables.roles.exists(r, r.resource == self.resource && self.endpoint in " CEL_LIST("r.endpoints") ")",
	 "there is no role probe of this endpoint and resource; expected both in `observe.roles`"},
	{0},
};
/* clang-format on */

static const struct option_table only_if_table =
	KEYS("a condition", "Starts the fault only if an endpoint has a role at that time.",
	     only_if_options, .policy = only_if_policy);

#define TIME_MAX (INT64_MAX / 4)

/* The types from `restart` on need a lab, or would run a program on the nodes of a cluster. */
#define X(NAME, ...) TYPE_##NAME,
enum { CHAOS_FAULTS(X) PROCESS_FAULTS(X) };
#undef X

/*
 * Order matters: samples depend on `except`, `to` depends on `from`, and every host must sample in the
 * same order.
 */
static const struct option_def fault_options[] = {
	FIELD("name", STRING, fault, name, .hi = NAME_MAX_LEN, .pattern = NAME_PATTERN,
	      .example = "cut", .help = "Name shown in reports."),
	FIELD("except", CUSTOM, fault, except, .parse = endpoint_set__read_except,
	      .sub = &endpoint_set__options, .forms = ENDPOINT_SET_FORMS,
	      .help = "Endpoints whose traffic is exempt, in both directions. No random sample has them."),
	FIELD("from", CUSTOM, fault, from, .parse = endpoint_set__read,
	      .sub = &endpoint_set__options, .forms = ENDPOINT_SET_FORMS,
	      .help = "Source endpoints. Defaults to any source outside the `to` endpoint."),
	OPTION("to", CUSTOM, .parse = fault_to, .sub = &endpoint_set__options,
	       .forms = ENDPOINT_SET_FORMS,
	       .help = "Destination endpoints. Defaults to any destination outside the `from` endpoint."),
	FIELD("internal", BOOL, fault, internal, .def = "false",
	      .help = "With only `from` or only `to`: the fault also applies between the members of that endpoint, such as its pods."),
	FIELD("direction", ENUM, fault, direction, .choices = directions, .def = "to",
	      .help = "Whether the fault applies to packets sent to the `to` endpoints, from them, or both."),
	FIELD("at", DURATION, fault, at_ns, .required = true, .unless = "after", .hi = TIME_MAX,
	      .example = "10s",
	      .help = "Start time, relative to the start of the run. With `after`, the time from which the event is awaited."),
	FIELD("after", CUSTOM, fault, after, .parse = after__parse, .sub = &after__options),
	FIELD("for", DURATION, fault, for_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "Duration. Defaults to the rest of the run."),
	FIELD("every", DURATION, fault, every_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "Repeats the fault with this period, measured from start to start."),
	FIELD("times", UINT, fault, times, .lo = 1, .hi = OCCURRENCES_MAX,
	      .help = "Number of occurrences. By default, the fault repeats until the run ends."),
	FIELD("flap", TABLE, fault, flap, .sub = &flap_table),
	FIELD("match", CUSTOM, fault, match, .parse = match__parse, .sub = &match__options),
	FIELD("only_if", TABLE, fault, only_if, .sub = &only_if_table),
	FIELD("ramp", DURATION, fault, ramp_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "Time over which values written as A..B change from A to B. Defaults to `for`."),
	OPTION("status", UNSUPPORTED, .alternative = FAULT_NO_RESPONSES),
	OPTION("abort", UNSUPPORTED, .alternative = FAULT_NO_RESPONSES),
	OPTION("response", UNSUPPORTED, .alternative = FAULT_NO_RESPONSES),
	OPTION("error", UNSUPPORTED, .alternative = FAULT_NO_RESPONSES),
	OPTION("http", UNSUPPORTED,
	       .alternative =
		       "`match: {http: POST}` to choose requests. For an error, use " FAULT_NO_RESPONSES),
/* These are parsed by fault_type__parse(). */
#define X(NAME, key, ...)                                                                        \
	OPTION(#key, MANUAL, .sub = &fault_type__##key.options, .forms = FORM_MAP | FORM_SCALAR, \
	       .local_only = TYPE_##NAME >= TYPE_RESTART),
	CHAOS_FAULTS(X) PROCESS_FAULTS(X)
#undef X
};

/* clang-format off */
static const struct foreign_spelling foreign_fault_keys[] = {
	{"duration length time", "use `for: 10s`"},
	{"start begin offset start_at", "use `at: 5s`"},
	{"interval period repeat cron", "use `every: 10s`"},
	{"count", "use `times: 3`"},
	{"target targets selector upstream dst destination container service endpoint endpoints", "use `to: db`, with a name of `endpoints` or a lab node"},
	{"source src", "use `from: web`, with a name of `endpoints` or a lab node"},
	{"stream", "use `direction: both`, or to or from"},
	{"type action kind attributes", "the type of a fault is its key, as in `delay: 100ms`"},
	{"latency lag", "use `delay: 100ms`"},
	{"jitter", "use `delay: {latency: 100ms, jitter: 20ms}`"},
	{"drop packet_loss packetLoss percent probability", "use `loss: 5%`"},
	{"bandwidth throttle limit", "use `rate: 1mbit`"},
	{"timeout blackhole down isolate disconnect", "use `partition: {isolate: db}`"},
	{"reset_peer", "use `reset: true`"},
	{"limit_data", "use `match: {after: 64kb}` together with `reset: true`"},
	{"toxicity", "use `match: {connections: 50%}`"},
	{"port ports dport sport", "use `match: {ports: [5432]}`"},
	{"proto protocol", "use `match: {proto: tcp}`"},
	{"sni", "use `match: {sni: api.example.org}`"},
	{"http path", "use `match: {http: GET /api/*}`"},
	{"connections", "use `match: {connections: existing}`, or 30%"},
	{"stop crash", "use `kill: true`"},
	{"run exec", "use `command: redis-cli failover`"},
	{"sh", "use `command: {run: ..., sh: true}`"},
	{0},
};
/* clang-format on */

/* clang-format off */
#define CEL_KEY(NAME, key, ...) "'" #key "', "
#define TYPE_KEYS CHAOS_FAULTS(CEL_KEY) PROCESS_FAULTS(CEL_KEY)
#define IS_MATRIX "has(self.delay) && type(self.delay) == map && has(self.delay.matrix)"
#define HAS_RAMP \
	"[" CHAOS_FAULTS(CEL_KEY) "].filter(k, k in self && !(k in ['dns', 'partition'])).exists(k, " \
	"(type(self[k]) == map ? self[k].map(j, self[k][j]) : [self[k]]).exists(v, size(string(v).split('..').filter(s, s != string(v).split('..')[0])) > 0))"

static const struct cel_rule fault_policy[] = {
	{CEL_HAS(TYPE_KEYS), "a fault has no type; expected e.g. partition, loss, delay or kill"},
	{CEL_HAS("'partition', 'from', 'to'") " || " IS_MATRIX, "a fault has no endpoints; expected `from`, `to` or both"},
	ENDPOINTS_RULE("'from', 'to', 'except'", "`from`, `to` or `except`"),
	{CEL_IF("'internal'", "!has(self.from) || !has(self.to)"), "`internal` requires that `from` or `to` is omitted"},
	{CEL_TIME("self.at") " < variables.end && (has(self.every) || " CEL_TIME("self.at") " + " CEL_TIME("self['for']") " <= variables.end)",
	 "a fault starts or ends after the end of the run; expected a longer spec.duration"},
	{"variables.spec.duration != 'until-stopped' || !" CEL_HAS("'after', 'for', 'every', 'flap'") " && " CEL_TIME("self.at") " == duration('0s')",
	 "with `duration: until-stopped`, a fault is always active; expected `at: 0s` and no `for`, `every` or `flap`"},
	{CEL_IF("'every'", "'for' in self && !has(self.flap) && (!has(self.at) || " CEL_TIME("self['for']") " <= " CEL_TIME("self.every") ")"),
	 "`every` needs a `for` that is not longer, and cannot be combined with `flap`"},
	{CEL_IF("'times'", CEL_HAS("'every', 'flap'")), "`times` requires `every` or `flap`"},
	{"(variables.end - " CEL_TIME("self.at") " - duration('1ns')).getSeconds() >= " CEL_TIME("self.every") ".getSeconds() * (self.times - 1)",
	 "not all `times` occurrences start before the run ends"},
	{"has(self.ramp) ? " HAS_RAMP " : 'for' in self || !" HAS_RAMP,
	 "a value A..B needs `ramp` or `for`, and `ramp` needs such a value"},
	{CEL_IF("'partition', 'pause', 'kill'", CEL_COUNT(TYPE_KEYS) " == 1"),
	 "partition, pause and kill cannot be combined with another type; expected a fault for each"},
	{CEL_IF("'partition'", "!" CEL_HAS("'from', 'to', 'direction', 'internal'")),
	 "a partition has its own sets; expected no `from`, `to`, `direction` or `internal`"},
	{"!self.partition.l2 || size(self.match) == 0", "`match` cannot be combined with `l2: true`, because ARP has no ports"},
	{CEL_IF("'pause', 'kill'", "has(self.to) && !" CEL_HAS("'from', 'direction', 'internal', 'except', 'match'") " && "
		CEL_EACH("'to'", CEL_LIST("variables.endpoints[v]") ".all(s, has(s.pods) && !has(s.ports) && !has(s.proto))")),
	 "pause and kill apply to processes; expected `to` alone, with pods without ports"},
	{CEL_IF("'kill'", CEL_HAS("'for', 'flap'") " || size(variables.workloads) == 0 || variables.spec.duration == 'until-stopped'"),
	 "with a workload, `kill` needs `for`: the time in which requests may fail"},
	{CEL_COUNT(TYPE_KEYS) " == 1 || " CEL_PERCENT("(type(self.loss) == map ? self.loss.probability : self.loss)") " < 100.0"
	 " || self.?match.?nth.hasValue() || self.?match.?first.hasValue()",
	 "a loss of 100% drops all packets, so it cannot be combined with another type"},
	{"self.loss != {} || self.?match.?nth.hasValue() || self.?match.?first.hasValue()", "`loss` has no value; expected e.g. 5%"},
	{CEL_IF("'reorder'", "has(self.delay) && (type(self.delay) != map || self.delay.?order.orValue('') != 'keep')"),
	 "`reorder` requires a `delay` without `order: keep`"},
	{CEL_IF("'reset'", "!has(self.reject) && string(self.match.proto) in ['tcp', '6']"),
	 "`reset` only applies to TCP, and cannot be combined with `reject`"},
	{CEL_IF("'dns'", CEL_COUNT(TYPE_KEYS) " > 1 || type(self.dns) == map && (has(self.dns.answer) || has(self.dns.delay))"),
	 "`dns` has no action; expected `answer`, `delay` or another fault type"},
	{CEL_IF("'dns'", "!(has(self.delay) && has(self.dns.delay)) && !['http', 'requests', 'sni'].exists(k, k in self.match)"),
	 "`dns` cannot be combined with a second `delay`, or with `http`, `requests` or `sni` in `match`"},
	{"!(" IS_MATRIX ") || !" CEL_HAS("'from', 'to', 'direction', 'internal'"),
	 "a matrix defines the endpoints; expected no `from`, `to`, `direction` or `internal`"},
	{"['pause', 'kill'].all(k, !(k in self) || (type(self[k]) == map ? self[k].map(j, self[k][j]) : [self[k]]).all(v, !string(v).contains('${')))",
	 "`pause` or `kill` has a `${...}` that no tool has replaced"},
	{0},
};
/* clang-format on */

const struct option_table fault_table = KEYS("a fault", "A fault.", fault_options,
					     .foreign = foreign_fault_keys, .policy = fault_policy);

static void check_name(struct reader *r, const struct yaml_node *n, size_t index)
{
	struct fault *f = &r->e->faults[index];
	const struct yaml_node *name = yaml__get(n, "name");
	size_t duplicate_of;

	if (!f->name) {
		f->name = xasprintf("fault-%zu", index + 1);
	} else if (name && !reader__check_name(r, name->pos, f->name)) {
		return;
	}
	duplicate_of = INDEX_OF(r->e->faults, index, name, f->name);
	if (duplicate_of < index)
		parse_report_duplicate(r, name ? name->pos : n->pos, "fault called", f->name,
				       r->e->faults[duplicate_of].pos);
}

/* Sets the default duration of ramps, or reports an error. */
static void check_ramp(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	const struct yaml_node *ramp = yaml__get(n, "ramp");

	if (!r->has_ramp)
		reader__reject_key(
			r, n, "ramp",
			"has no effect; expected a value that changes, e.g. latency: 0ms..100ms");
	if (!r->has_ramp || ramp)
		return;
	if (f->for_ns < 0)
		reader__error(r, r->ramp_pos, "the ramp has no duration; expected `ramp` or `for`");
	else
		f->ramp_ns = f->for_ns;
}

/* Appends the fault @n, whose random sets are the next ones of r->endpoints->rng. */
static void add_fault(struct reader *r, const struct yaml_node *n)
{
	struct endpoint_scope *names = r->endpoints;
	struct fault *f = ARRAY_ADD(r->e->faults, r->e->n_faults);
	size_t errors = reader__errors(r);

	f->pos = n->pos;
	f->for_ns = -1;
	f->match = MATCH_ALL;
	r->has_ramp = false;
	for (size_t i = 0; i < names->n; i++)
		names->used[i] = 0;
	if (!reader__table(r, n, &fault_table, f))
		return;
	fault_type__parse(r, n, f);
	names->except = NULL;
	/* Values are only checked against each other if each of them is valid. */
	if (reader__errors(r) != errors)
		return;
	check_times(r, n, f);
	check_edges(r, n, f);
	check_ramp(r, n, f);
	/* A restart without `for` lasts one second. */
	if (f->types >> FAULT_RESTART & 1 && f->for_ns < 0)
		f->for_ns = NS_PER_S;
	if (f->command.line && f->for_ns < 0 && !r->e->until_stopped)
		f->for_ns = COMMAND_TIMEOUT_NS;
}

/* --- conflicts -------------------------------------------------------------------------------- */

/*
 * A fault never applies if another one drops all packets on the same edges for its whole duration.
 * Only definite conflicts are reported. Very large experiments are not checked, so that a hostile
 * file cannot use much CPU time.
 */
enum { CONFLICT_FAULTS_MAX = 64, CONFLICT_ENDPOINTS_MAX = 64, CONFLICT_EDGES_MAX = 64 };

/* Random choices depend on the seed, so a conflict between them is not the user's mistake. */
static bool has_random_choice(const struct yaml_node *n)
{
	if (yaml__get(n, "random"))
		return true;
	for (size_t i = 0; n->kind != YAML_SCALAR && i < n->n; i++) {
		if (has_random_choice(n->items[i]))
			return true;
	}
	return false;
}

static bool has_fixed_window(const struct fault *f)
{
	return !f->every_ns && !f->flap.down.hi_ns && !f->after.set && !f->only_if.resource;
}

static bool drops_all(const struct fault *f)
{
	bool all = false;

	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++)
		if (f->types >> i & 1 && fault_types[i]->drops_all)
			all |= fault_types[i]->drops_all(f);
	return all && match__is_any(&f->match);
}

static int64_t end_of(const struct experiment *e, const struct fault *f)
{
	return f->for_ns < 0 ? e->duration_ns : f->at_ns + f->for_ns;
}

/* EDGE_ANY is any peer except the other side. */
static bool covers(const struct edge *outer, const struct edge *inner)
{
	return (outer->from == inner->from || outer->from == EDGE_ANY) &&
	       (outer->to == inner->to || outer->to == EDGE_ANY);
}

static bool is_within(const struct edges *inner, const struct edges *outer)
{
	/* Endpoints that are isolated together reach each other; a single one gives two edges. */
	if (!inner->n || inner->n > CONFLICT_EDGES_MAX || outer->n > CONFLICT_EDGES_MAX ||
	    (outer->together && outer->n > 2))
		return false;
	for (size_t i = 0; i < inner->n; i++) {
		size_t j = 0;

		while (j < outer->n && !covers(&outer->v[j], &inner->v[i]))
			j++;
		if (j == outer->n)
			return false;
	}
	return true;
}

static void check_pair(struct reader *r, size_t inner, size_t outer)
{
	const struct experiment *e = r->e;
	const struct fault *in = &e->faults[inner], *out = &e->faults[outer];
	struct edges in_edges = {0}, out_edges = {0};

	if (in->at_ns < out->at_ns || end_of(e, in) > end_of(e, out))
		return;
	if (!schedule__edges(e, inner, &in_edges) && !schedule__edges(e, outer, &out_edges) &&
	    is_within(&in_edges, &out_edges))
		reader__error(
			r, in->pos,
			"`%s` never applies: `%s` on line %d drops all packets on the same edges for its whole duration",
			in->name, out->name, out->pos.line);
	free(in_edges.v);
	free(out_edges.v);
}

static void check_conflicts(struct reader *r, const struct yaml_node *faults)
{
	const struct experiment *e = r->e;

	if (e->n_faults > CONFLICT_FAULTS_MAX || e->n_endpoints > CONFLICT_ENDPOINTS_MAX)
		return;
	for (size_t i = 0; i < e->n_faults; i++) {
		const struct fault *out = &e->faults[i];

		if (!has_fixed_window(out) || !drops_all(out) ||
		    has_random_choice(reader__item(faults, i)))
			continue;
		for (size_t j = 0; j < e->n_faults; j++) {
			const struct fault *in = &e->faults[j];

			if (j != i && has_fixed_window(in) && !drops_all(in) && in->types &&
			    !(in->types & CHAOS_BIT_PARTITION) &&
			    !has_random_choice(reader__item(faults, j)))
				check_pair(r, j, i);
		}
	}
}

/* --- random sets of a repeating fault --------------------------------------------------------- */

/* Each draw parses the fault again, so their number is limited. */
enum { DRAWS_MAX = 10000 };

/* The RNG streams below this are those of the first occurrences, and of flapping (schedule.c). */
#define STREAM_DRAWS (2ULL << 32)

static int by_name(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

static void describe_set(struct endpoint_set *set, bool ordered, struct text *t)
{
	if (!set->random)
		return;
	if (!ordered)
		qsort(set->names, set->n, sizeof(*set->names), by_name);
	for (size_t i = 0; i < set->n; i++)
		text__add(t, " %s", set->names[i]);
}

/* Sorts the random sets of @f, and returns their names as " a b", or NULL if it has none. */
static char *describe_sample(struct fault *f)
{
	struct text t = {0};

	describe_set(&f->from, false, &t);
	describe_set(&f->to, false, &t);
	describe_set(&f->except, false, &t);
	for (size_t i = 0; i < f->partition.n_groups; i++)
		describe_set(&f->partition.groups[i],
			     f->partition.kind == PARTITION_MAJORITIES_RING, &t);
	return t.n ? text__take(&t) : NULL;
}

/* Names @f after its @sample or, if that name is too long or taken, after its first occurrence. */
static void name_sample(struct reader *r, struct fault *f, const char *base_name,
			const char *sample)
{
	const struct experiment *e = r->e;
	char *name = xasprintf("%s%s", base_name, sample);

	for (char *space = name; (space = strchr(space, ' '));)
		*space = '-';
	for (unsigned int k = f->occurrences[0] + 1;
	     INDEX_OF(e->faults, e->n_faults, name, name) < e->n_faults ||
	     (strlen(name) > NAME_MAX_LEN && k == f->occurrences[0] + 1);
	     k++) {
		free(name);
		name = xasprintf("%s-%u", base_name, k);
	}
	free(f->name);
	f->name = name;
	f->unsampled_name = xstrdup(base_name);
}

/* Gives occurrence @k to fault @index, or to the one in @samples that has the same sample. */
static void assign_occurrence(struct reader *r, json_t *samples, const char *base_name,
			      size_t index, unsigned int k)
{
	struct experiment *e = r->e;
	struct fault *f = &e->faults[index];
	_cleanup_free_ char *sample = describe_sample(f);
	const json_t *same = json_object_get(samples, sample);

	if (same) {
		fault__reset(&e->faults[--e->n_faults]);
		f = &e->faults[json_integer_value(same)];
	}
	*ARRAY_ADD(f->occurrences, f->n_occurrences) = k;
	if (same)
		return;
	json_object_set_new_nocheck(samples, sample, json_integer((json_int_t)index));
	name_sample(r, f, base_name, sample);
}

/*
 * If fault @index repeats and has random sets, draws them again for each later occurrence. The
 * rules in the kernel, the sides of a partition and the reports all belong to one set of targets,
 * so each distinct sample becomes a fault of its own, at the end of the list.
 */
static void expand_samples(struct reader *r, const struct yaml_node *n, size_t index, size_t *draws)
{
	struct experiment *e = r->e;
	struct fault *f = &e->faults[index];
	_cleanup_free_ char *sample = NULL, *base_name = xstrdup(f->name);
	json_auto_t *samples = json_object();
	size_t times;

	/* A packet trigger is counted between the endpoints, which must therefore stay the same. */
	if (!f->every_ns || f->after.packets)
		return;
	times = f->times ?: (size_t)((e->duration_ns - f->at_ns - 1) / f->every_ns) + 1;
	sample = times > 1 ? describe_sample(f) : NULL;
	if (!sample)
		return;
	*draws += times;
	r->endpoints->rng = rng__fork(e->seed, STREAM_DRAWS + index);
	assign_occurrence(r, samples, base_name, index, 0);
	for (unsigned int k = 1; k < times && !r->n_errors; k++) {
		add_fault(r, n);
		if (!r->n_errors)
			assign_occurrence(r, samples, base_name, e->n_faults - 1, k);
		if (*draws > DRAWS_MAX || e->n_faults > FAULTS_MAX)
			reader__error(
				r, yaml__get(n, "every")->pos,
				"`random` is drawn for each of %zu occurrences; expected at most %d draws and %d distinct faults in one experiment",
				times, DRAWS_MAX, FAULTS_MAX);
	}
}

void parse_faults(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;
	size_t count = reader__list(r, n, "a list of faults");

	if (count > FAULTS_MAX) {
		reader__error(r, n->pos, "%zu faults; expected at most %d", count, FAULTS_MAX);
		return;
	}
	/* A fault without `random` can be added or removed without changing the draws of the others. */
	for (size_t i = 0, n_random = 0; i < count; i++) {
		const struct rng unused = rng__fork(e->seed, n_random);

		r->endpoints->rng = unused;
		parse_client_of_fault(r, reader__item(n, i));
		add_fault(r, reader__item(n, i));
		n_random += r->endpoints->rng.state != unused.state;
		check_name(r, reader__item(n, i), i);
	}
	if (!r->n_errors)
		check_conflicts(r, n);
	for (size_t i = 0, draws = 0; i < count && !r->n_errors; i++)
		expand_samples(r, reader__item(n, i), i, &draws);
}

/* --- references to other sections ------------------------------------------------------------- */

static bool may_be_several_pods(const struct endpoint *ep)
{
	const struct selector *s = ep && ep->n_selectors ? &ep->selectors[0] : NULL;

	if (!s || !s->query || s->kind != SELECTOR_PODS)
		return false;
	return ep->n_selectors > 1 || (!s->query->name && s->query->n_pods != 1);
}

void parse_check_only_if(struct reader *r)
{
	const struct experiment *e = r->e;

	for (size_t i = 0; i < e->n_faults; i++) {
		const struct only_if *o = &e->faults[i].only_if;
		bool probed = !o->resource || !o->endpoint;

		for (size_t k = 0; k < e->n_roles && !probed; k++)
			for (size_t j = 0; j < e->roles[k].n_endpoints && !probed; j++)
				probed = !strcmp(e->roles[k].resource, o->resource) &&
					 !strcmp(e->roles[k].endpoints[j], o->endpoint);
		if (!probed) {
			reader__error(
				r, e->faults[i].pos,
				"there is no role probe of `%s` for resource `%s`; expected both in `observe.roles`",
				o->endpoint, o->resource);
		} else if (o->resource && o->endpoint && r->ctx->scope == EXPERIMENT_CLUSTER &&
			   may_be_several_pods(experiment__endpoint(e, o->endpoint))) {
			reader__error(
				r, e->faults[i].pos,
				"a fault on a role hits a whole endpoint, but `%s` may be several pods; expected an endpoint for each server, such as `db0: {pods: {name: db-0}}`",
				o->endpoint);
			return;
		}
	}
}

void parse_check_after(struct reader *r)
{
	const struct experiment *e = r->e;

	for (size_t i = 0; i < e->n_faults && !reader__errors(r); i++) {
		const struct after *a = &e->faults[i].after;
		bool found = a->packets || (a->writes && e->n_workloads) ||
			     (a->step && steps__find(e->steps, e->n_steps, a->step) < e->n_steps);

		for (size_t k = 0; k < e->n_roles && a->leader_change && !found; k++)
			found = e->roles[k].resource &&
				!strcmp(e->roles[k].resource, a->leader_change);
		/* Only earlier faults count, so that no two faults wait for each other. */
		for (size_t k = 0; k < i && a->fault && !found; k++)
			found = e->faults[k].name && fault__has_name(&e->faults[k], a->fault);
		if (a->set && !a->step && r->ctx->scope == EXPERIMENT_CLUSTER)
			reader__error(r, e->faults[i].pos,
				      "`after` with this event is not available in a cluster");
		else if (a->packets && e->has_ssh)
			reader__error(
				r, e->faults[i].pos,
				"`after: packets` with `ssh`: each machine sees only some of the packets; expected another event");
		else if (a->packets &&
			 (e->faults[i].only_if.resource || fault__is_process(&e->faults[i])))
			reader__error(
				r, e->faults[i].pos,
				"`after: {packets: ...}` triggers in the kernel, which does not know about %s; expected %s",
				e->faults[i].only_if.resource ? "roles" : "processes",
				e->faults[i].only_if.resource ? "endpoints by name"
							      : "a packet fault");
		else if (a->set && !found)
			reader__error(r, e->faults[i].pos, "`after` can never trigger: %s",
				      a->leader_change ? "expected a resource of `observe.roles`"
				      : a->fault ? "expected a fault that is listed before this one"
				      : a->step	 ? "expected a step of `steps`"
						 : "expected `observe.workloads` too");
	}
}

/* Without `ssh`, a `cidr` may be a namespace of this host, which only the injector can know. */
static bool is_only_addresses(const struct experiment *e, size_t endpoint)
{
	if (endpoint == EDGE_ANY || !e->endpoints[endpoint].n_selectors)
		return false;
	for (size_t i = 0; i < e->endpoints[endpoint].n_selectors; i++) {
		const struct selector *s = &e->endpoints[endpoint].selectors[i];

		if (s->kind != SELECTOR_HOST && !(s->kind == SELECTOR_CIDR && e->has_ssh))
			return false;
	}
	return true;
}

/* True if @endpoint has an address beside its machines, to which the same limits apply. */
static bool has_bare_address(const struct experiment *e, size_t endpoint)
{
	for (size_t i = 0; e->has_ssh && i < e->endpoints[endpoint].n_selectors; i++)
		if (selector__is_address(&e->endpoints[endpoint].selectors[i]))
			return true;
	return false;
}

/* An isolated server at an address would still reach the others, although the report says not. */
static void check_isolated_addresses(struct reader *r, size_t fault)
{
	const struct experiment *e = r->e;
	const struct fault *f = &e->faults[fault];
	_cleanup_free_ int *side = xcalloc(e->n_endpoints + 1, sizeof(*side));
	const char *names[2] = {0};

	if (!(f->types & CHAOS_BIT_PARTITION) || f->partition.kind != PARTITION_ISOLATE)
		return;
	schedule__sides(e, fault, side);
	for (size_t i = e->n_endpoints; i-- > 0;)
		if (side[i] >= 0 &&
		    (endpoint__is_address(&e->endpoints[i]) || has_bare_address(e, i)))
			names[side[i]] = e->endpoints[i].name;
	if (names[0] && names[1])
		reader__error(
			r, f->pos,
			"`%s` and `%s` are both known only by address, at least in part, so `isolate` cannot separate them; expected one of them by `ssh` or on this machine, or `except: [%s]`",
			names[0], names[1], names[1]);
}

/* The same for any fault with one side, whose other side is everyone else. */
static void check_address_peers(struct reader *r, const struct fault *f, const struct edges *edges)
{
	const struct experiment *e = r->e;
	_cleanup_free_ bool *named = xcalloc(e->n_endpoints + 1, sizeof(*named));
	const char *address = NULL;

	for (size_t k = 0; k < edges->n; k++) {
		const struct edge *x = &edges->v[k];
		const size_t end = x->from == EDGE_ANY ? x->to : x->from;

		if ((x->from == EDGE_ANY) == (x->to == EDGE_ANY))
			continue;
		named[end] = true;
		address = is_only_addresses(e, end) || has_bare_address(e, end)
				  ? e->endpoints[end].name
				  : address;
	}
	for (size_t i = 0; address && i < e->n_endpoints; i++)
		if (!named[i] && (is_only_addresses(e, i) || has_bare_address(e, i)) &&
		    !names__contain(f->except.names, f->except.n, e->endpoints[i].name))
			return reader__error(
				r, f->pos,
				"`%s` and `%s` are both known only by address, at least in part, so the fault would spare the packets between them; expected both `from` and `to`, or `except: [%s]`",
				address, e->endpoints[i].name, e->endpoints[i].name);
}

/*
 * A fault excuses the failed requests until its end. Outside a lab, a supervisor restarts what was
 * killed, so a kill that lasts for the rest of the run would excuse clients that never reconnect.
 */
void parse_check_kills(struct reader *r)
{
	const struct experiment *e = r->e;

	for (size_t i = 0; i < e->n_faults && e->n_workloads && !e->until_stopped; i++) {
		const struct fault *f = &e->faults[i];

		if (!fault__is_kill(f) || f->for_ns >= 0 || f->flap.down.hi_ns)
			continue;
		for (size_t k = 0; k < f->to.n; k++)
			if (!parse_find_node(e, f->to.names[k]))
				return reader__error(
					r, f->pos,
					"outside a lab, `kill` needs `for`: the time in which `%s` is restarted and requests may fail, e.g. `for: 5s`; if it stays down, the rest of the run",
					f->to.names[k]);
	}
}

static bool is_loopback(const struct selector *s)
{
	_cleanup_free_ char *text = xstrndup(s->value, strcspn(s->value, "/"));
	struct chaos_addr addr;

	return addr__parse(text, &addr) ? selector__is_local(text) : addr__is_loopback(&addr);
}

/*
 * The clients in the @n endpoints @names would use a server on their own machine. Where a client
 * connects cannot be told from the file, so any of them is a reason to refuse.
 */
static void check_remote_clients(struct reader *r, const struct endpoint *loopback, struct pos pos,
				 char *const *names, size_t n)
{
	for (size_t i = 0; i < n && !reader__errors(r); i++) {
		const struct endpoint *client = experiment__endpoint(r->e, names[i]);
		bool is_remote = false;

		for (size_t k = 0; client && k < client->n_selectors; k++)
			is_remote |= client->selectors[k].ssh != NULL;
		if (is_remote)
			reader__error(
				r, pos,
				"`%s` is a loopback address, which is another server on each machine, and this runs on `%s`; expected an address of `%s` that is the same on all machines",
				loopback->name, client->name, loopback->name);
	}
}

static void check_loopback(struct reader *r, const struct endpoint *ep)
{
	const struct experiment *e = r->e;

	if (!endpoint__is_address(ep) || !is_loopback(ep->selectors))
		return;
	for (size_t i = 0; i < e->n_workloads; i++)
		check_remote_clients(r, ep, e->workloads[i].pos, e->workloads[i].endpoints,
				     e->workloads[i].n_endpoints);
	for (size_t i = 0; i < e->n_probes; i++)
		check_remote_clients(r, ep, e->probes[i].pos, e->probes[i].endpoints,
				     e->probes[i].n_endpoints);
}

void parse_check_addresses(struct reader *r)
{
	const struct experiment *e = r->e;
	bool any = false;

	for (size_t i = 0; i < e->n_endpoints && e->has_ssh && !reader__errors(r); i++)
		check_loopback(r, &e->endpoints[i]);
	/* A fault can have a million edges, so they are built only if one can be wrong. */
	for (size_t i = 0; i < e->n_endpoints; i++)
		any |= is_only_addresses(e, i);
	for (size_t i = 0; i < e->n_faults && !reader__errors(r); i++) {
		struct edges edges = {0};

		if (fault__is_process(&e->faults[i]) || (any && schedule__edges(e, i, &edges)))
			continue;
		for (size_t k = 0; k < edges.n && !reader__errors(r); k++)
			if (is_only_addresses(e, edges.v[k].from) &&
			    is_only_addresses(e, edges.v[k].to))
				reader__error(
					r, e->faults[i].pos,
					"`%s` and `%s` are both known only by address, so no fault can act between them; expected one of them by `ssh` or on this machine, or `from` and `to` without this pair",
					e->endpoints[edges.v[k].from].name,
					e->endpoints[edges.v[k].to].name);
		if (!reader__errors(r))
			check_isolated_addresses(r, i);
		if (!reader__errors(r))
			check_address_peers(r, &e->faults[i], &edges);
		free(edges.v);
	}
}
