// SPDX-License-Identifier: GPL-2.0-only
/* schedule.c: translates a Schedule to a repeating fault. */
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/workflow.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/units.h"

#include <string.h>
#include <sys/param.h>

/* A Schedule has no end, so its run is bounded by the maximum duration or number of occurrences. */
#define UNBOUNDED_NS (30 * 24 * 3600 * NS_PER_S)
#define OCCURRENCES_MAX 100000

struct chaosmesh_schedule {
	int type; /* enum chaosmesh_kind; -1: an error was reported */
	int64_t every_ns;
	bool allows_overlap; /* concurrencyPolicy: Allow */
};

static void read_every(struct reader *r, const struct yaml_node *n, void *every_ns)
{
	static const char every[] = "@every ";
	const bool is_interval = n->kind == YAML_SCALAR && !strncmp(n->text, every, strlen(every));
	char found[DESCRIPTION_SIZE];
	int64_t ns = 0;

	if (is_interval && !units__go_duration(n->text + strlen(every), &ns) && ns >= NS_PER_S &&
	    ns <= UNBOUNDED_NS) {
		*(int64_t *)every_ns = ns / NS_PER_S * NS_PER_S;
		return;
	}
	if (is_interval) {
		reader__invalid(
			r, n,
			"is not a valid interval; expected a time from 1s to 720h, e.g. \"@every 10m\"");
		return;
	}
	reader__error(
		r, n->pos,
		"%s: cron schedules require a cluster, because times in a run are relative to its start; expected `@every` and a time from 1s to 720h, e.g. \"@every 10m\"",
		reader__describe(n, found));
}

/* `historyLimit` and `startingDeadlineSeconds`: checked, but not used here. */
static void schedule_number(struct reader *r, const struct yaml_node *n, void *obj)
{
	uint64_t ignored;

	(void)obj;
	if (!yaml__is_null(n))
		reader__u64(r, n, 0, INT64_MAX, &ignored);
}

static void schedule_workflow(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	reader__error(r, n->pos, "a Schedule of Workflows runs only in a cluster");
}

static const char *const schedule_types[] = {"Workflow", "NetworkChaos", "PodChaos",
					     "DNSChaos", "HTTPChaos",	 NULL};
/* An empty string means the default. Chaos Mesh writes it into the templates of a Workflow. */
static const char *const policies[] = {"Forbid", "Allow", "", NULL};

static void read_policy(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct chaosmesh_schedule *s = obj;

	if (n->kind != YAML_SCALAR || *n->text)
		s->allows_overlap = reader__enum(r, n, "concurrency policy", policies, 2) == 1;
}

/* The syntax of k8s/agent/schedule/cron.c, which also checks time zones and the order in ranges. */
#define CRON_ITEM(value) "([*?]|(" value ")(-(" value "))?)(/0*[1-9][0-9]*)?"
#define CRON_FIELD(value) CRON_ITEM(value) "(," CRON_ITEM(value) ")*"
#define CRON_EVERY "@every ([0-9]+(\\.[0-9]+)?(ms|s|m|h))+"
/* clang-format off */
#define CRON_PATTERN \
	"^((CRON_)?TZ=[^ ]+ +)?(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|" CRON_EVERY "| *" \
	"(" CRON_FIELD("[0-5]?[0-9]") " +){1,2}" \
	CRON_FIELD("[01]?[0-9]|2[0-3]") " +" \
	CRON_FIELD("0?[1-9]|[12][0-9]|3[01]") " +" \
	CRON_FIELD("0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)") " +" \
	CRON_FIELD("0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat)") " *)$"

#define EVERY_RULE \
	{"!self.schedule.matches('@every ((0+([.]0*)?[a-z]+)+|[0-9]{1,3}ms|0[.][0-9]*s)$')", \
	 "the interval is less than 1s; expected e.g. `@every 10m`"}

#define SCHEDULE_OPTIONS(types, regex, form, text) \
	FIELD("schedule", CUSTOM, chaosmesh_schedule, every_ns, .required = true, \
	      .parse = read_every, .value_type = OPTION_STRING, .hi = 256, .pattern = (regex), \
	      .expected = (form), .help = (text)), \
	FIELD("type", CUSTOM, chaosmesh_schedule, type, .required = true, \
	      .parse = chaosmesh__read_type, .choices = (types), \
	      .help = "Kind of the object to create."), \
	OPTION("concurrencyPolicy", CUSTOM, .parse = read_policy, .choices = policies, \
	       .help = "Whether a new object may start while the previous one is still active. Default: Forbid."), \
	OPTION("historyLimit", CUSTOM, .parse = schedule_number, .value_type = OPTION_UINT, .lo = 1, \
	       .help = "Number of finished objects to keep. Default: 1."), \
	OPTION("startingDeadlineSeconds", CUSTOM, .parse = schedule_number, \
	       .value_type = OPTION_UINT, .forms = FORM_SCALAR | FORM_NULL, \
	       .help = "Deadline in seconds for starting a missed occurrence."), \
	CHAOSMESH_KIND_OPTIONS
/* clang-format on */

static const struct option_def schedule_options[] = {
	SCHEDULE_OPTIONS(
		schedule_types, CRON_PATTERN,
		"minute (0-59), hour (0-23), day (1-31), month (1-12) and weekday (0-6), e.g. `0 3 * * 1-5`, or @daily, @hourly or `@every 10m`",
		"Cron expression, or `@every 10m`."),
	OPTION("workflow", CUSTOM, .parse = schedule_workflow, .sub = &chaosmesh_workflow_table),
};
static const struct cel_rule schedule_rules[] = {
	CHAOSMESH_KIND_RULES("type"),
	CHAOSMESH_NEEDS("type", "Workflow", "workflow"),
	EVERY_RULE,
	{0},
};
const struct option_table chaosmesh_schedule_table =
	KEYS("a Schedule", "Creates a fault or a Workflow on a schedule.", schedule_options,
	     .rules = schedule_rules);

static const struct option_def step_options[] = {
	SCHEDULE_OPTIONS(
		schedule_types + 1, "^" CRON_EVERY "$",
		"an interval, e.g. `@every 10m`; a step of a Workflow takes no cron expression",
		"Interval, e.g. `@every 10m`."),
};
static const struct cel_rule step_rules[] = {
	CHAOSMESH_KIND_RULES("type"),
	EVERY_RULE,
	{"!(self.type == 'NetworkChaos' && has(self.networkChaos) && !has(self.networkChaos.duration)"
	 " || self.type == 'DNSChaos' && has(self.dnsChaos) && !has(self.dnsChaos.duration)"
	 " || self.type == 'HTTPChaos' && has(self.httpChaos) && !has(self.httpChaos.duration)"
	 " || self.type == 'PodChaos' && has(self.podChaos) && !has(self.podChaos.duration) && self.podChaos.action == 'pod-failure')",
	 "a scheduled fault needs its `duration`"},
	{0},
};

/* clang-format off */
static const struct cel_rule step_policy[] = {
	{CEL_GET("concurrencyPolicy", "''") " != 'Allow' || " CHAOSMESH_LASTING_FAULTS("self")
	 ".all(f, duration(f.duration) <= duration(self.schedule.substring(7)))",
	 "the duration exceeds the interval, so with concurrencyPolicy Allow occurrences would overlap; expected Forbid"},
	{0},
};
/* clang-format on */

const struct option_table chaosmesh_step_schedule_table =
	KEYS("a Schedule", "Repeats a fault until the deadline.", step_options, .rules = step_rules,
	     .policy = step_policy);

/* A kill is over at once, so it never delays or overlaps the next one. */
static int64_t occurrence_length(const struct chaosmesh_schedule *s,
				 const struct chaosmesh_fault *c)
{
	if (chaosmesh_fault__is_kill(c))
		return s->every_ns / 2 < CHAOSMESH_KILL_NS ? s->every_ns / 2 : CHAOSMESH_KILL_NS;
	return c->duration_ns;
}

/* As with the cron library of Chaos Mesh, the first fault starts one period after the creation. */
static void emit_schedule(struct chaosmesh_output *out, const struct yaml_node *n,
			  const struct chaosmesh_schedule *s, const struct chaosmesh_fault *c,
			  const struct chaosmesh_timing *step_timing)
{
	const int64_t duration = occurrence_length(s, c);
	struct chaosmesh_timing t = {.at_ns = step_timing->at_ns + s->every_ns,
				     .for_ns = duration,
				     .step = step_timing->step};
	int64_t every = s->every_ns, end;

	if (!duration) {
		reader__error(out->r, c->pos, "a scheduled fault needs its `duration`");
		return;
	}
	if (duration > every && s->allows_overlap) {
		reader__error(
			out->r, n->pos,
			"the duration exceeds the interval, so with concurrencyPolicy Allow occurrences would overlap; expected Forbid");
		return;
	}
	/* With Forbid, an occurrence that is due while the previous one is active waits for it. */
	if (every < duration)
		every = duration;
	t.every_ns = every;
	if (step_timing->for_ns) {
		/* The window of a kill only gives it time to start, so it may be shortened. */
		const int64_t needed =
			chaosmesh_fault__is_kill(c) ? MIN(duration, NS_PER_S) : duration;

		end = step_timing->at_ns + step_timing->for_ns;
		/* Only occurrences that end before the Schedule does are kept. */
		if (end - t.at_ns < needed) {
			reader__error(
				out->r, n->pos,
				"no fault fits into this step: the first starts after one interval, and must end by the deadline; expected a later deadline, or a shorter interval or duration");
			return;
		}
		t.times = (unsigned int)((end - t.at_ns - needed) / every + 1);
		t.for_ns = MIN(duration, end - t.at_ns - (t.times - 1) * every);
	} else {
		end = every > UNBOUNDED_NS / OCCURRENCES_MAX ? UNBOUNDED_NS
							     : every * (OCCURRENCES_MAX - 1);
	}
	if (out->end_ns < end)
		out->end_ns = end;
	chaosmesh_fault__emit(out, c, &t);
}

void chaosmesh__translate_schedule(struct reader *r, const struct yaml_node *n,
				   const struct chaosmesh_fault *meta, struct chaosmesh_output *out,
				   const struct chaosmesh_timing *t)
{
	_cleanup_(chaosmesh_fault__reset) struct chaosmesh_fault c = {0};
	struct chaosmesh_schedule s = {.type = -1};
	size_t before = reader__errors(r), path;
	const struct yaml_node *spec;

	if (!reader__table(r, n, &chaosmesh_schedule_table, &s) || s.type < 0)
		return;
	spec = yaml__get(n, chaosmesh_keys[s.type]);
	if (!spec) {
		reader__error(r, n->pos, "a Schedule of type %s needs `%s`",
			      chaosmesh_kinds[s.type], chaosmesh_keys[s.type]);
		return;
	}
	c.name = meta->name ? xstrdup(meta->name) : NULL;
	c.ns = meta->ns ? xstrdup(meta->ns) : NULL;
	path = reader__enter(r, chaosmesh_keys[s.type], 0);
	chaosmesh_fault__read(r, spec, (enum chaosmesh_kind)s.type, &c);
	if (reader__errors(r) == before)
		emit_schedule(out, n, &s, &c, t);
	reader__leave(r, path);
}
