// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/parse.h"
#include "spec/faults/after.h"
#include "spec/faults/fault_type.h"
#include "spec/faults/match.h"
#include "spec/faults/endpoint_set.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <string.h>

/* the limit of schedule.h for windows */
#define OCCURRENCES_MAX 100000
/* Faster flapping is the same as loss. This also limits the number of windows. */
#define FLAP_MIN_NS NS_PER_MS

/* --- when ------------------------------------------------------------------------------------- */

static void read_flap(struct reader *r, const struct yaml_node *n, void *field)
{
	const int64_t max = r->e->duration_ns ? r->e->duration_ns : INT64_MAX / 4;
	struct flap_time *t = field;

	reader__duration_range(r, n, FLAP_MIN_NS, max, &t->lo_ns, &t->hi_ns);
}

#define FLAP_TIME                                                                                  \
	.required = true, .parse = read_flap, .like = OPTION_DURATION_RAMP, .example = "0.5s..2s", \
	.pattern = "^ *" TIME_PATTERN "(\\.\\." TIME_PATTERN ")? *$"

static const struct option_def flap_options[] = {
	FIELD("down", CUSTOM, flap, down, FLAP_TIME,
	      .help = "How long the fault is active each time: a time, or a range from which a random time is drawn."),
	FIELD("up", CUSTOM, flap, up, FLAP_TIME,
	      .help = "How long the fault is not active in between: a time or a range."),
};
static const struct option_table flap_table =
	KEYS("a flap", "The fault goes on and off at random times.", flap_options);

/* Check the times against each other and against the run; @n is the fault. */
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
			"in a run until it is stopped a fault is on all the time; expected `at: 0s` and no `for`, `every` or `flap`");
	if (!every && !flap)
		reader__refuse_key(r, n, "times",
				   "repeats nothing; expected `every` or `flap` too");
	if (!span)
		reader__refuse_key(r, n, "every", "without `for`: how long is one occurrence?");
	if (!at || !end || (every && flap))
		return;
	if (f->at_ns >= end) {
		reader__error(r, at->pos, "begins at %s, the run ends at %s",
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
			      "only %lld of %u occurrences begin before the run's end at %s",
			      (long long)((end - f->at_ns - 1) / f->every_ns) + 1, f->times,
			      units__format_duration(end, a, sizeof(a)));
	else if (!f->times && (end - f->at_ns - 1) / f->every_ns >= OCCURRENCES_MAX)
		reader__error(r, every->pos, "more than %d occurrences", OCCURRENCES_MAX);
}

/* --- between whom ----------------------------------------------------------------------------- */

static void fault_to(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct endpoint_scope *names = r->endpoints;
	struct fault *f = obj;

	/* a random `to` is drawn from the endpoints that are not in `from` */
	for (size_t i = 0; n->kind == YAML_MAPPING && i < names->n; i++)
		for (size_t j = 0; j < f->from.n; j++)
			names->used[i] |= !strcmp(names->v[i], f->from.names[j]);
	endpoint_set__parse(r, n, false, &f->to);
	for (size_t i = 0; i < names->n; i++)
		names->used[i] = 0;
}

static const char *const directions[] = {"to", "from", "both", NULL};

/* Can the processes of @s be paused and killed? */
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

/* Check a fault of processes: `to` selects them, and the other options are only for packets. */
static void check_processes(struct reader *r, const struct yaml_node *n, const struct fault *f)
{
	static const char *const others[] = {"from", "direction", "except", "match"};
	const int type = __builtin_ctz(f->types >> CHAOS_FAULT_TYPES) + CHAOS_FAULT_TYPES;
	const char *what = fault_keys[type];

	if (f->types & (f->types - 1))
		reader__error(
			r, f->type_pos[type],
			"`%s` cannot be combined with other fault types; expected a fault for each",
			what);
	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (yaml__get(n, others[i]))
			reader__error(
				r, yaml__get(n, others[i])->pos,
				"`%s` is about packets, and `%s` about processes; expected `to` alone",
				others[i], what);
	if (!yaml__get(n, "to"))
		reader__error(r, n->pos, "`%s` of whose processes? expected `to`", what);
	for (size_t i = 0; i < f->to.n; i++) {
		const struct endpoint *ep = experiment__endpoint(r->e, f->to.names[i]);

		for (size_t k = 0; ep && k < ep->n_selectors; k++) {
			const struct selector *s = &ep->selectors[k];

			if (!has_processes(s))
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`%s` of `%s`, which has no processes to choose: expected a lab's node, or a process, cgroup, unit, container or pods, without ports",
					what, s->value);
			else if (type == FAULT_RESTART && s->kind != SELECTOR_NODE)
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`restart` of `%s`: only a lab's node is started again; expected `kill`, if something else starts it",
					s->value);
			else if (type > FAULT_RESTART && s->kind != SELECTOR_NODE)
				reader__error(
					r, yaml__get(n, "to")->pos,
					"`%s` of `%s`, which is not a lab's node: only lab nodes have their own clock and disk",
					what, s->value);
			else if (type == FAULT_DISK && f->disk == DISK_FULL &&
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
	static const char *const sides[] = {"from", "to", "direction"};

	if (f->types & CHAOS_BIT_PARTITION) {
		for (size_t i = 0; i < ARRAY_SIZE(sides); i++)
			reader__refuse_key(r, n, sides[i],
					   "together with a partition, which has its own sets");
		return;
	}
	if (fault__is_process(f)) {
		check_processes(r, n, f);
		return;
	}
	if (!yaml__get(n, "from") && !yaml__get(n, "to"))
		reader__error(r, n->pos, "between whom? expected `from`, `to` or both");
	/* For any other endpoint, the fault is between its members. */
	if (fault__is_intra_endpoint(f) && parse_find_node(r->e, f->to.names[0]))
		reader__error(r, yaml__get(n, "to")->pos, "`%s` to itself", f->to.names[0]);
}

/* --- a fault ---------------------------------------------------------------------------------- */

static const struct option_def only_if_options[] = {
	FIELD("endpoint", STRING, only_if, endpoint, .required = true, .example = "n1",
	      .help = "The server that must have the role."),
	FIELD("role", ENUM, only_if, role, .required = true, .words = fault_role_names,
	      .unit = "role", .help = "The role."),
	FIELD("resource", STRING, only_if, resource, .required = true, .example = "redis-main",
	      .help = "The resource of `observe: roles:` in which it must have the role."),
	FIELD("follow", BOOL, only_if, follow, .def = "false",
	      .help = "Within its time, the fault is active whenever the endpoint has the role."),
};
static const struct option_table only_if_table =
	KEYS("a condition", "The fault begins only if an endpoint has a role at that time.",
	     only_if_options);

#define TIME_MAX (INT64_MAX / 4)

/* Order matters: `to` needs `from`, and random choices come in the same order on every machine. */
static const struct option_def fault_options[] = {
	FIELD("name", STRING, fault, name, .hi = NAME_MAX_LEN, .pattern = NAME_PATTERN,
	      .example = "cut", .help = "Its name in reports."),
	FIELD("from", CUSTOM, fault, from, .parse = endpoint_set__read,
	      .sub = &endpoint_set__options, .forms = ENDPOINT_SET_FORMS,
	      .help = "Endpoints that send; without it, everyone."),
	OPTION("to", CUSTOM, .parse = fault_to, .sub = &endpoint_set__options,
	       .forms = ENDPOINT_SET_FORMS,
	       .help = "Endpoints that receive; without it, everyone."),
	FIELD("direction", ENUM, fault, direction, .words = directions, .def = "to",
	      .help = "Which way: packets to `to`, packets from there, or both."),
	FIELD("except", CUSTOM, fault, except, .parse = endpoint_set__read,
	      .sub = &endpoint_set__options, .forms = ENDPOINT_SET_FORMS,
	      .help = "Endpoints that the fault spares: packets from and to them."),
	FIELD("at", DURATION, fault, at_ns, .required = true, .unless = "after", .hi = TIME_MAX,
	      .help = "When it begins, from the start of the run. With `after`, when it begins to wait for the event."),
	FIELD("after", CUSTOM, fault, after, .parse = after__parse, .sub = &after__options),
	FIELD("for", DURATION, fault, for_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "How long it lasts; without it, to the end of the run."),
	FIELD("every", DURATION, fault, every_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "Time from one beginning to the next, if it shall repeat."),
	FIELD("times", UINT, fault, times, .lo = 1, .hi = OCCURRENCES_MAX,
	      .help = "How often it repeats; without it, to the end of the run."),
	FIELD("flap", TABLE, fault, flap, .sub = &flap_table),
	FIELD("match", CUSTOM, fault, match, .parse = match__parse, .sub = &match__options),
	FIELD("only_if", TABLE, fault, only_if, .sub = &only_if_table),
	FIELD("ramp", DURATION, fault, ramp_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "How long values written as A..B take from A to B; without it, as long as `for`."),
/* read by fault_type__parse() */
#define X(NAME, key, ...) \
	OPTION(#key, MANUAL, .sub = &fault_type__##key.options, .forms = FORM_MAP | FORM_SCALAR),
	CHAOS_FAULTS(X) PROCESS_FAULTS(X)
#undef X
};
const struct option_table fault_table = KEYS("a fault", "A fault.", fault_options);

static void check_name(struct reader *r, const struct yaml_node *n, size_t index)
{
	struct fault *f = &r->e->faults[index];
	const struct yaml_node *name = yaml__get(n, "name");
	size_t twin;

	if (!f->name) {
		f->name = xasprintf("fault-%zu", index + 1);
	} else if (name && !reader__check_name(r, name->pos, f->name)) {
		return;
	}
	twin = INDEX_OF(r->e->faults, index, name, f->name);
	if (twin < index)
		parse_refuse_twin(r, name ? name->pos : n->pos, "fault called", f->name,
				  r->e->faults[twin].pos);
}

/* Set the default time for ramps, or report an error. */
static void check_ramp(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	const struct yaml_node *ramp = yaml__get(n, "ramp");

	if (!r->has_ramp)
		reader__refuse_key(
			r, n, "ramp",
			"of what? expected a value that changes, as latency: 0ms..100ms");
	if (!r->has_ramp || ramp)
		return;
	if (f->for_ns < 0)
		reader__error(
			r, r->ramp_pos,
			"changes over which time? expected `ramp`, or `for`, which is the ramp where none is given");
	else
		f->ramp_ns = f->for_ns;
}

static void parse_fault(struct reader *r, const struct yaml_node *n, size_t index)
{
	struct endpoint_scope *names = r->endpoints;
	struct fault *f = &r->e->faults[index];
	size_t errors = reader__errors(r);

	f->pos = n->pos;
	f->for_ns = -1;
	f->match = MATCH_ALL;
	r->has_ramp = false;
	names->rng = rng__fork(r->e->seed, index);
	for (size_t i = 0; i < names->n; i++)
		names->used[i] = 0;
	if (!reader__table(r, n, &fault_table, f))
		return;
	check_name(r, n, index);
	fault_type__parse(r, n, f);
	/* compare values only if each of them is valid */
	if (reader__errors(r) != errors)
		return;
	check_times(r, n, f);
	check_edges(r, n, f);
	check_ramp(r, n, f);
	/* A restart without `for` is planned as one second. */
	if (f->types >> FAULT_RESTART & 1 && f->for_ns < 0)
		f->for_ns = NS_PER_S;
}

void parse_faults(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct experiment *e = obj;
	size_t count = reader__list(r, n, "a list of faults");

	if (count > FAULTS_MAX) {
		reader__error(r, n->pos, "%zu faults; expected at most %d", count, FAULTS_MAX);
		return;
	}
	for (size_t i = 0; i < count; i++) {
		ARRAY_ADD(e->faults, e->n_faults);
		parse_fault(r, reader__item(n, i), i);
	}
	if (!r->n_errors)
		parse_check_conflicts(r, n);
}
