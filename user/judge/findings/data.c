// SPDX-License-Identifier: GPL-2.0-only
/* data.c: the findings about writes, reads and checks. */
#include "judge/analysis/analysis.h"
#include "judge/findings/finding.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "systems/system.h"

#include <string.h>

/* Returns the server that has acknowledged all lost writes, as far as the record says, or NULL. */
static const char *only_server(const struct finding *f)
{
	const char *server = NULL;

	for (size_t i = 0; i < f->h->n_ops; i++) {
		struct history_op o;

		if (!f->a->writes.op_lost[i])
			continue;
		o = history__op(f->h, i);
		if (!o.server || (server && strcmp(server, o.server) != 0))
			return NULL;
		server = o.server;
	}
	return server;
}

/* Returns the target of all workloads that have lost writes, or -1. It may be a proxy for another side. */
static int only_target(const struct finding *f)
{
	int target = -1;

	for (size_t w = 0; w < f->h->n_workloads; w++) {
		if (f->a->writes.workloads[w].lost <= 0)
			continue;
		if (f->h->workloads[w].target < 0 ||
		    (target >= 0 && target != f->h->workloads[w].target))
			return -1;
		target = f->h->workloads[w].target;
	}
	return target;
}

static void by_sides(struct finding *f, int64_t lost)
{
	const char *side;
	const char *by = "acknowledged by";
	const char *all = lost > 1 ? "all " : "";
	bool first = true, routes = false;
	json_t *x;

	for (size_t w = 0; w < f->h->n_workloads; w++)
		routes |= f->h->workloads[w].routes && f->h->workloads[w].is_set;
	if (routes && only_server(f))
		return finding__add(f, ", %sacknowledged by server %s", all, only_server(f));
	if (!routes && only_target(f) >= 0)
		return finding__add(f, ", %sacknowledged by %s", all,
				    history__node(f->h, only_target(f)));
	if (routes)
		by = "written by clients at";
	json_object_foreach((json_t *)finding__value(f, "writes.lost_by_side"), side, x) {
		int64_t n = json_integer_value(x);
		/* Not each node of a side has acknowledged writes, or is a server at all. */
		const char *of = strchr(side, ',') ? "the side " : "";

		if (!n)
			continue;
		if (n == lost) {
			finding__add(f, ", %s%s %s%s", all, by, of, side);
			return;
		}
		finding__add(f, ", %s%s%s%s (%s)", first ? by : "", first ? " " : "", of, side,
			     as_count(n).v);
		first = false;
	}
}

/* A custom system may be a pipeline, in which a broker redelivers a message only after a long timeout. */
static bool may_be_redelivered(const struct finding *f)
{
	for (size_t w = 0; w < f->h->n_workloads; w++)
		if (f->a->writes.workloads[w].lost > 0 && !system__find(f->h->workloads[w].system))
			return f->a->split.level < 3;
	return false;
}

static void lost_writes(struct finding *f)
{
	int64_t lost = finding__count(f, "writes.lost");
	int64_t acked = finding__count(f, "writes.set_acked");

	if (!lost || f->a->writes.all.lost_is_upper_bound)
		return;
	finding__add(f, "%s%s of %s (%.1f %%) %s",
		     f->a->writes.lost_is_lower_bound ? "At least " : "", as_count(lost).v,
		     as_plural(acked, "acknowledged write", "acknowledged writes").v,
		     100.0 * (double)lost / (double)acked, lost == 1 ? "was lost" : "were lost");
	by_sides(f, lost);
	finding__add(f, "%s%s", lost == 1 ? " at " : " between ",
		     as_time(finding__ns(f, "writes.lost_window_s[0]")).v);
	if (lost > 1)
		finding__add(f, " and %s", as_time(finding__ns(f, "writes.lost_window_s[1]")).v);
	if (finding__ns(f, "writes.lost_window_s[1]") > f->a->timing.end_ns - NS_PER_S)
		finding__add(f, "; if they may only be late, set a longer `settle`");
	else if (may_be_redelivered(f))
		finding__add(
			f,
			"; %s still missing at %s. If the system redelivers later than that, set a longer `settle`",
			lost == 1 ? "it was" : "they were",
			as_time(f->h->finals[f->h->n_finals - 1].t_ns).v);
}

static void missing_writes(struct finding *f)
{
	int64_t n = finding__count(f, "writes.lost");

	if (f->a->writes.all.lost_is_upper_bound)
		finding__add(f, "The final reads lack %s of %s, which does not prove a loss: %s",
			     as_count(n).v,
			     as_plural(finding__count(f, "writes.set_acked"), "acknowledged write",
				       "acknowledged writes")
				     .v,
			     f->a->writes.all.why_loss_unknown);
}

static void unreplicated_writes(struct finding *f)
{
	int64_t n = finding__count(f, "writes.unreplicated");

	if (n)
		finding__add(f, "%s%s of %s reached only some of the replicas",
			     f->a->writes.all.unresponsive ? "At least " : "", as_count(n).v,
			     as_plural(finding__count(f, "writes.set_acked"), "acknowledged write",
				       "acknowledged writes")
				     .v);
}

static void duplicated_writes(struct finding *f)
{
	int64_t n = finding__count(f, "writes.duplicated");
	int64_t retried = finding__count(f, "writes.duplicated_retries");

	if (!n)
		return;
	finding__add(f, "%s in the final reads more than once",
		     as_plural(n, "value is", "values are").v);
	if (retried)
		finding__add(f, "; the clients had retried the writes of %s of them",
			     as_count(retried).v);
}

static void resent_writes(struct finding *f)
{
	int64_t n = finding__count(f, "writes.duplicated_resends");

	if (n)
		finding__add(
			f,
			"%s stored more than once because the client library of chaos retried the write, so the server is not the cause",
			as_plural(n, "value was", "values were").v);
}

static void vanished_writes(struct finding *f)
{
	int64_t n = finding__count(f, "writes.vanished");

	if (n && !f->a->writes.all.vanished_is_upper_bound)
		finding__add(
			f, "%s read, but found on no replica at the end",
			as_plural(n, "unacknowledged write was", "unacknowledged writes were").v);
}

static void failed_present(struct finding *f)
{
	int64_t n = finding__count(f, "writes.failed_present");

	if (n)
		finding__add(f, "%s took effect although %s definitely failed",
			     as_plural(n, "write", "writes").v, n == 1 ? "it had" : "they had");
}

static void none_acknowledged(struct finding *f)
{
	int64_t attempted = finding__count(f, "writes.attempted");

	if (attempted && !finding__count(f, "writes.acked"))
		finding__add(f, "None of %s was acknowledged",
			     as_plural(attempted, "write", "writes").v);
}

static void no_final_read(struct finding *f)
{
	int64_t acked = finding__count(f, "writes.set_acked");

	if (acked && !finding__has(f, "writes.final"))
		finding__add(f, "Whether any of %s was lost is unknown: there was no final read",
			     as_plural(acked, "acknowledged write", "acknowledged writes").v);
}

static void none_lost(struct finding *f)
{
	int64_t acked = finding__count(f, "writes.set_acked");

	if (!acked || finding__count(f, "writes.lost"))
		return;
	finding__add(f, "No acknowledged write was lost: all %s are %s", as_count(acked).v,
		     f->a->writes.all.unreplicated ? "on at least one replica"
						   : "in the final reads");
}

static void diverged(struct finding *f)
{
	if (finding__is_true(f, "writes.diverged"))
		finding__add(f, "The replicas still differed in their final reads");
}

static void unexpected_values(struct finding *f)
{
	int64_t n = finding__count(f, "writes.unexpected");

	if (n)
		finding__add(f, "%s appeared in the final reads without having been written",
			     as_plural(n, "value", "values").v);
}

/* This is not an error of the system: a client without a response cannot know the outcome. */
static void recovered_writes(struct finding *f)
{
	int64_t n = finding__count(f, "writes.recovered");

	if (n)
		finding__add(f, "%s took effect without having been acknowledged",
			     as_plural(n, "write", "writes").v);
}

static void stale_reads(struct finding *f)
{
	int64_t stale = finding__count(f, "reads.stale");

	if (!stale)
		return;
	finding__add(f, "%s of %s missed an acknowledged write", as_count(stale).v,
		     as_plural(finding__count(f, "reads.set_ok"), "read", "reads").v);
}

/* A shorter lag is within the resolution of the samples. */
#define NOTABLE_LAG_NS (250 * NS_PER_MS)

static void stale_replica(struct finding *f)
{
	const struct bounded_time *t = &f->a->replication.staleness;
	const int node = f->a->replication.stalest;

	if (node >= 0 && !t->at_most && finding__ns(f, "reads.max_staleness_s") >= NOTABLE_LAG_NS)
		finding__add(
			f, "The data read through %s was stale by %s%s", history__node(f->h, node),
			t->at_least || time__is_coarse(t->ns, t->ns + t->over_ns) ? "" : "up to ",
			finding__seconds(f, "reads.max_staleness_s").v);
}

static void converged(struct finding *f)
{
	static const char path[] = "availability.replicas_equal_s";
	const struct bounded_time *t = &f->a->replication.convergence;

	if (!finding__is_never(f, path) && !t->at_least && !t->at_most &&
	    finding__ns(f, path) >= NOTABLE_LAG_NS)
		finding__add(f, "%s %s after the heal",
			     f->a->writes.n_replicated ? "The replicas converged"
						       : "All earlier writes could be read",
			     finding__seconds(f, path).v);
}

/* Sets and logs are omitted, because the findings about writes and consumers describe them. */
static bool check_is(struct finding *f, const char *verdict)
{
	return !strcmp(finding__string(f, ".verdict"), verdict) &&
	       strcmp(json__text(f->element, "check", ""), "set") != 0 &&
	       strcmp(json__text(f->element, "check", ""), "log") != 0;
}

static void check_failed(struct finding *f)
{
	if (check_is(f, "fail"))
		finding__add(
			f, "Check %s failed (%s%s): %s", json__text(f->element, "name", ""),
			json_object_get(f->element, "stopped_early") ? "at least " : "",
			as_plural(finding__count(f, ".violations"), "violation", "violations").v,
			json__text(f->element, "words", ""));
}

static void check_inconclusive(struct finding *f)
{
	if (check_is(f, "unknown"))
		finding__add(f, "Check %s is inconclusive: %s", json__text(f->element, "name", ""),
			     json__text(f->element, "words", ""));
}

static void check_passed(struct finding *f)
{
	if (check_is(f, "pass"))
		finding__add(f, "Check %s passed: %s", json__text(f->element, "name", ""),
			     json__text(f->element, "words", ""));
}

static const struct messages *messages_of(const struct finding *f)
{
	return writes__messages(f->h, &f->a->writes, json__text(f->element, "name", ""));
}

static void lost_messages(struct finding *f)
{
	const struct messages *m = messages_of(f);

	if (m->lost)
		finding__add(f, "Queue %s lost %s%s", json__text(f->element, "name", ""),
			     m->lost < m->undelivered ? "at least " : "",
			     as_plural(finding__count(f, ".lost"), "acknowledged message",
				       "acknowledged messages")
				     .v);
}

static void missing_messages(struct finding *f)
{
	const struct messages *m = messages_of(f);

	if (m->undelivered && !m->lost)
		finding__add(f, "Queue %s never delivered %s, which does not prove a loss: %s",
			     json__text(f->element, "name", ""),
			     as_plural(finding__count(f, ".lost"), "acknowledged message",
				       "acknowledged messages")
				     .v,
			     m->why_unknown);
}

const struct finding_type data_findings[] = {
	{"writes.lost", SEVERITY_ERROR, "Acknowledged writes were lost.", lost_writes,
	 .metrics = {"writes.lost", "writes.set_acked"}},
	{"writes.duplicated", SEVERITY_ERROR, "Writes took effect more than once.",
	 duplicated_writes, .metrics = {"writes.duplicated", "writes.duplicated_retries"}},
	{"writes.vanished", SEVERITY_ERROR, "Unacknowledged writes were read, and are gone.",
	 vanished_writes, .metrics = {"writes.vanished"}},
	{"writes.failed_present", SEVERITY_ERROR, "Writes that definitely failed took effect.",
	 failed_present, .metrics = {"writes.failed_present"}},
	{"writes.unreplicated", SEVERITY_ERROR, "Acknowledged writes are on only some replicas.",
	 unreplicated_writes, .metrics = {"writes.unreplicated", "writes.set_acked"}},
	{"writes.diverged", SEVERITY_ERROR, "The replicas differ in the final reads.", diverged,
	 .metrics = {"writes.diverged"}},
	{"writes.unexpected", SEVERITY_ERROR,
	 "The final reads have values that were never written.", unexpected_values,
	 .metrics = {"writes.unexpected"}},
	{"messages.lost", SEVERITY_ERROR, "A queue lost acknowledged messages.", lost_messages,
	 .metrics = {".lost"}, .each = "checks"},
	{"check.failed", SEVERITY_ERROR, "A check found violations.", check_failed,
	 .metrics = {".verdict", ".violations"}, .each = "checks"},
	{"check.inconclusive", SEVERITY_WARNING, "A check could not decide.", check_inconclusive,
	 .metrics = {".verdict"}, .each = "checks"},
	{"reads.stale", SEVERITY_WARNING, "Reads missed acknowledged writes.", stale_reads,
	 .metrics = {"reads.stale", "reads.set_ok"}},
	{"reads.staleness", SEVERITY_WARNING, "A replica lagged by 250 ms or more.", stale_replica,
	 .metrics = {"reads.max_staleness_s"}},
	{"writes.resent", SEVERITY_WARNING,
	 "Writes that the client library retried were stored more than once.", resent_writes,
	 .metrics = {"writes.duplicated_resends"}},
	{"writes.missing", SEVERITY_WARNING,
	 "The final reads lack acknowledged writes, which may not be lost.", missing_writes,
	 .metrics = {"writes.lost", "writes.set_acked"}},
	{"messages.missing", SEVERITY_WARNING,
	 "A queue never delivered acknowledged messages, which may not be lost.", missing_messages,
	 .metrics = {".lost"}, .each = "checks"},
	{"writes.none_acknowledged", SEVERITY_WARNING, "No write was acknowledged.",
	 none_acknowledged, .metrics = {"writes.attempted", "writes.acked"}},
	{"writes.no_final_read", SEVERITY_WARNING,
	 "Without a final read, it is not known whether writes were lost.", no_final_read,
	 .metrics = {"writes.set_acked"}},
	{"writes.none_lost", SEVERITY_INFO, "No acknowledged write was lost.", none_lost,
	 .metrics = {"writes.lost", "writes.set_acked"}},
	{"replicas.converged", SEVERITY_INFO,
	 "The replicas needed 250 ms or more to converge after a heal.", converged,
	 .metrics = {"availability.replicas_equal_s"}},
	{"check.passed", SEVERITY_INFO, "A check found no violation.", check_passed,
	 .metrics = {".verdict"}, .each = "checks"},
	{"writes.recovered", SEVERITY_INFO, "Writes took effect without an acknowledgement.",
	 recovered_writes, .metrics = {"writes.recovered"}},
	{0},
};
