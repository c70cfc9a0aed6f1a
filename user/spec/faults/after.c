// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/after.h"
#include "spec/faults/match.h"
#include "spec/parser/admission.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "lib/units.h"

#define TIME_MAX (INT64_MAX / 4)

/* The kernel ends the fault after this time, unless user space extends it. */
#define TRIGGER_LEASE_NS (5 * NS_PER_S)

static void after_match(struct reader *r, const struct yaml_node *n, void *match)
{
	const struct match *m = match;

	match__parse(r, n, match);
	if (m->connections > 0 || m->existing || m->after || m->nth || m->first ||
	    match__has_request(m))
		reader__error(
			r, n->pos,
			"a packet trigger only supports stateless matches; expected `match` without connections, requests, http, sni, after, nth and first");
}

static const struct option_def options[] = {
	FIELD("leader_change", STRING, after, leader_change, .example = "redis-main",
	      .help = "Triggers when the leader of this resource in `observe.roles` changes.",
	      .local_only = true),
	FIELD("writes", UINT, after, writes, .lo = 1, .hi = UINT32_MAX, .example = "1000",
	      .help = "Triggers when clients have received responses to this many writes or requests.",
	      .local_only = true),
	FIELD("packets", UINT, after, packets, .lo = 1, .hi = UINT32_MAX, .example = "3",
	      .help = "Triggers when this many packets have passed between the endpoints of the fault. The fault applies from the next packet on.",
	      .local_only = true),
	FIELD("match", CUSTOM, after, match, .parse = after_match, .sub = &match__options,
	      .help = "With `packets`: count only matching packets.", .local_only = true),
	FIELD("fault", STRING, after, fault, .example = "cut",
	      .help = "Triggers when this fault ends. It must be listed earlier.",
	      .local_only = true),
	FIELD("ends", DURATION, after, after_end_ns, .hi = TIME_MAX, .example = "2s",
	      .help = "With `fault`: delay after its end.", .local_only = true),
	FIELD("begins", DURATION, after, after_start_ns, .hi = TIME_MAX, .example = "2s",
	      .help = "With `fault`: delay after its start, instead of its end.",
	      .local_only = true),
	FIELD("step", STRING, after, step, .example = "cut",
	      .help = "Triggers when this step starts. The fault ends with the step."),
	FIELD("wait", DURATION, after, wait_ns, .hi = TIME_MAX, .example = "500ms",
	      .help = "Delay after any other event."),
	FIELD("within", DURATION, after, within_ns, .lo = 1, .hi = TIME_MAX, .example = "20s",
	      .help = "Timeout for the event, measured from `at`. Defaults to the rest of the run."),
};

/* clang-format off */
static const struct cel_rule policy[] = {
	{"has(self.step) && variables.steps.exists(s, s.name == self.step)", "expected `step`, with a name of `steps`"},
	{0},
};
/* clang-format on */

const struct option_table after__options =
	KEYS("an event", "Event that triggers the fault. Events before `at` are ignored.", options,
	     .policy = policy);

void after__parse(struct reader *r, const struct yaml_node *n, void *after)
{
	struct after *a = after;

	*a = (struct after){.after_start_ns = -1, .after_end_ns = -1, .match = MATCH_ALL};
	if (!reader__table(r, n, &after__options, a))
		return;
	a->set = true;
	if (!!yaml__get(n, "leader_change") + !!yaml__get(n, "writes") + !!yaml__get(n, "fault") +
		    !!yaml__get(n, "packets") + !!yaml__get(n, "step") !=
	    1)
		reader__error(
			r, n->pos,
			"`after` needs exactly one event; expected one of leader_change, writes, packets, fault, step");
	else if (yaml__get(n, "match") && !a->packets)
		reader__error(r, n->pos, "`match` requires `packets`");
	else if (!yaml__get(n, "fault") && (yaml__get(n, "ends") || yaml__get(n, "begins")))
		reader__error(r, n->pos, "`ends` and `begins` require `fault`; expected `wait`");
	else if (yaml__get(n, "fault") &&
		 (yaml__get(n, "wait") || (yaml__get(n, "ends") && yaml__get(n, "begins"))))
		reader__error(r, n->pos, "expected either `ends` or `begins` with `fault`");
}

void after__reset(struct after *a)
{
	free(a->leader_change);
	free(a->fault);
	free(a->step);
	match__reset(&a->match);
}

int after__compile(const struct fault *f, struct chaos_trigger *ret, struct error *err)
{
	const struct after *a = &f->after;
	const int64_t at = f->at_ns, within = a->within_ns;

	if (!a->packets)
		return 0;
	*ret = (struct chaos_trigger){
		.packets = a->packets,
		.from_ns = (__u64)at,
		.until_ns = within ? (__u64)(at + within) : UINT64_MAX,
		.wait_ns = (__u64)a->wait_ns,
		.for_ns =
			(__u64)(f->for_ns >= 0 && f->for_ns < TRIGGER_LEASE_NS ? f->for_ns
									       : TRIGGER_LEASE_NS),
	};
	return match__compile(&a->match, &ret->match, err);
}

int64_t after__delay(const struct after *a)
{
	return a->after_start_ns >= 0 ? a->after_start_ns
	       : a->after_end_ns >= 0 ? a->after_end_ns
				      : a->wait_ns;
}

const char *fault__describe_trigger(const struct fault *f, char *buf, size_t size)
{
	const struct after *a = &f->after;
	struct text t = text__in(buf, size);
	char time[32];

	if (!a->set)
		return NULL;
	if (a->leader_change)
		text__add(&t, "a leader change of %s", a->leader_change);
	else if (a->fault)
		text__add(&t, "the %s of %s", a->after_start_ns >= 0 ? "start" : "end", a->fault);
	else if (a->step)
		text__add(&t, "the start of step %s", a->step);
	else if (a->writes)
		text__add(&t, "%u completed writes", a->writes);
	else
		text__add(&t, "%u packet%s", a->packets, a->packets == 1 ? "" : "s");
	if (a->packets && !match__is_any(&a->match)) {
		text__add(&t, " of");
		match__describe(&a->match, &t);
	}
	if (after__delay(a))
		text__add(&t, " and %s",
			  units__format_duration(after__delay(a), time, sizeof(time)));
	return buf;
}
