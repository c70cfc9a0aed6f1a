// SPDX-License-Identifier: GPL-2.0-only
/* consumers.c: the findings about the consumers of a log. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "lib/clock.h"

#include <math.h>

/* A shorter stall may be a scheduling delay of the host. */
#define NOTABLE_STALL_NS NS_PER_S

static const struct consumption *consumption_of(const struct finding *f)
{
	return &f->a->consumers[f->index];
}

static void describe_subject(struct finding *f)
{
	const struct history_consumers *plan = consumption_of(f)->plan;

	finding__add(f, "%s %s ", plan->group ? "Consumer group" : "Consumers", plan->name);
}

static void describe_first(struct finding *f, const struct history_consumer_event *e)
{
	finding__add(f, "; the first was value %lld at offset %lld of partition %d, on %s at %s",
		     (long long)e->value, (long long)e->offset, e->partition,
		     history__node(f->h, e->node), as_time(e->t_ns).v);
}

static void describe_last_error(struct finding *f)
{
	const struct history_consumer_event *e = consumption_of(f)->last_error;

	if (e)
		finding__add(f, "; the last error was on %s at %s: %.200s",
			     history__node(f->h, e->node), as_time(e->t_ns).v, e->error);
}

static struct formatted count_of(struct finding *f, const char *path)
{
	return as_plural(finding__count(f, path), "message", "messages");
}

static void missed(struct finding *f)
{
	const struct consumption *x = consumption_of(f);

	if (!x->missed)
		return;
	describe_subject(f);
	finding__add(f,
		     "skipped %s%s that the log has; the first was value %lld, acknowledged at %s",
		     x->pending ? "at least " : "", count_of(f, ".missed").v,
		     (long long)x->first_missed, as_time(x->first_missed_ns).v);
}

static void behind(struct finding *f)
{
	const struct consumption *x = consumption_of(f);

	if (x->missed || !x->pending)
		return;
	describe_subject(f);
	finding__add(f, "had yet to receive %s when the run stopped waiting (see `settle`)",
		     count_of(f, ".missed").v);
	describe_last_error(f);
}

static void unexpected(struct finding *f)
{
	if (!finding__count(f, ".unexpected"))
		return;
	describe_subject(f);
	finding__add(f, "received %s that no producer sent", count_of(f, ".unexpected").v);
	describe_first(f, consumption_of(f)->first_unexpected);
}

static void reordered(struct finding *f)
{
	if (!consumption_of(f)->plan->ordered || !finding__count(f, ".reordered"))
		return;
	describe_subject(f);
	finding__add(f, "received %s out of order", count_of(f, ".reordered").v);
	describe_first(f, consumption_of(f)->first_reordered);
}

static void stalled(struct finding *f)
{
	const struct consumption *x = consumption_of(f);

	if (finding__ns(f, ".stall_s") < NOTABLE_STALL_NS)
		return;
	describe_subject(f);
	finding__add(f, "stalled for %s from %s, while acknowledged messages waited",
		     finding__seconds(f, ".stall_s").v, as_time(x->stall_from_ns).v);
	if (x->stall_end && x->n_partitions > 1)
		finding__add(f, " in partition %d", x->stall_end->partition);
	/* Without an earlier message, another member of a group may have had the partition. */
	if (x->stall_end && x->stall_before)
		finding__add(f, " for the consumer on %s",
			     history__node(f->h, x->stall_before->node));
	else if (x->stall_end)
		finding__add(f, ", until the consumer on %s received them",
			     history__node(f->h, x->stall_end->node));
	if (x->stall_end && x->stall_before && x->stall_before->client != x->stall_end->client)
		finding__add(f, ", until another consumer on %s took over",
			     history__node(f->h, x->stall_end->node));
	finding__add(f, "; the highest lag of the whole run was %s", count_of(f, ".lag").v);
}

static void duplicates(struct finding *f)
{
	if (!finding__count(f, ".duplicates"))
		return;
	describe_subject(f);
	finding__add(
		f,
		"received %s, which at-least-once delivery allows, so processing must be idempotent",
		as_plural(finding__count(f, ".duplicates"), "duplicate", "duplicates").v);
	describe_last_error(f);
}

static void rebalanced(struct finding *f)
{
	if (!finding__count(f, ".rebalances"))
		return;
	describe_subject(f);
	finding__add(f, "had %s",
		     as_plural(finding__count(f, ".rebalances"), "rebalance", "rebalances").v);
}

static void complete(struct finding *f)
{
	if (finding__count(f, ".missed"))
		return;
	describe_subject(f);
	finding__add(f, "missed no message of the log; the median delivery delay was %s%s",
		     consumption__delay(consumption_of(f), 0.5).at_most ? "at most " : "",
		     as_seconds(llround(finding__number(f, ".delay_ms.p50") * NS_PER_MS)).v);
}

const struct finding_type consumers_findings[] = {
	{"consumers.missed", SEVERITY_ERROR, "Consumers skipped messages that are in the log.",
	 missed, .metrics = {".missed"}, .each = "consumers"},
	{"consumers.unexpected", SEVERITY_ERROR,
	 "Consumers received messages that were never sent.", unexpected,
	 .metrics = {".unexpected"}, .each = "consumers"},
	{"consumers.reordered", SEVERITY_ERROR,
	 "Consumers that rely on the order of a partition received messages out of order.",
	 reordered, .metrics = {".reordered"}, .each = "consumers"},
	{"consumers.stalled", SEVERITY_WARNING,
	 "Consumers received nothing from a partition for 1 s or more, while messages waited.",
	 stalled, .metrics = {".stall_s", ".lag"}, .each = "consumers"},
	{"consumers.behind", SEVERITY_WARNING, "Consumers had not caught up at the end.", behind,
	 .metrics = {".missed"}, .each = "consumers"},
	{"consumers.duplicates", SEVERITY_WARNING, "Consumers received messages more than once.",
	 duplicates, .metrics = {".duplicates"}, .each = "consumers"},
	{"consumers.rebalanced", SEVERITY_INFO, "The partitions of a group were reassigned.",
	 rebalanced, .metrics = {".rebalances"}, .each = "consumers"},
	{"consumers.complete", SEVERITY_INFO, "Consumers received all messages of the log.",
	 complete, .metrics = {".missed", ".delay_ms.p50"}, .each = "consumers"},
	{0},
};
