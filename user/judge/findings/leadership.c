// SPDX-License-Identifier: GPL-2.0-only
/* leadership.c: the findings about split brain, failovers, minorities and VRRP. */
#include "judge/analysis/analysis.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/epochs.h"
#include "judge/analysis/leadership/vrrp.h"
#include "judge/findings/finding.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <stdio.h>
#include <string.h>

static const char *resource_name(const struct finding *f)
{
	return f->h->resources[f->index].name;
}

/* ---- split brain ---- */

/* Packets in flight and the sampling interval explain a shorter overlap after the heal. */
#define OUTLIVED_NS (50 * NS_PER_MS)

static int level(struct finding *f)
{
	return finding__string(f, ".level")[1] - '0';
}

static void describe_nodes(struct finding *f, const int *v, size_t n)
{
	size_t shown = n > 6 ? 5 : n;

	for (size_t i = 0; i < shown; i++)
		finding__add(f, "%s%s",
			     !i		  ? ""
			     : i + 1 == n ? " and "
					  : ", ",
			     history__node(f->h, v[i]));
	if (shown < n)
		finding__add(f, " and %zu more", n - shown);
}

/* Writes the @headline, then the level, then who claimed for how long. */
static void describe_overlap(struct finding *f, const char *headline)
{
	const struct split_resource *s = &f->a->split.v[f->index];

	finding__add(f, "%s (%sL%d): ", headline, s->level_at_least ? "at least " : "", level(f));
	describe_nodes(f, s->nodes, s->n_nodes);
	if (s->n_nodes > 2)
		finding__add(f, " claimed %s, at least two at a time, ", resource_name(f));
	else
		finding__add(f, " %sclaimed %s ", s->n_nodes == 2 ? "both " : "", resource_name(f));
	if (finding__ns(f, ".must_overlap_s") < NS_PER_US)
		finding__add(f, "at the time of one sample, and possibly for %s",
			     finding__seconds(f, ".may_overlap_s").v);
	else if (f->h->resources[f->index].nodes.n > s->n_nodes &&
		 s->may_ns - s->must_ns > NS_PER_S)
		finding__add(f, "for %s (certain); any two nodes may have for %s in all",
			     finding__seconds(f, ".must_overlap_s").v,
			     finding__seconds(f, ".may_overlap_s").v);
	else
		finding__add(f, "for %s (certain), %s (possible)",
			     finding__seconds(f, ".must_overlap_s").v,
			     finding__seconds(f, ".may_overlap_s").v);
	if (finding__has(f, ".outlived_heal_s") &&
	    finding__ns(f, ".outlived_heal_s") >= OUTLIVED_NS)
		finding__add(f, "; the overlap outlived the heal by %s",
			     finding__seconds(f, ".outlived_heal_s").v);
	if (s->ongoing)
		finding__add(f, "; it had not ended when %s",
			     history__is_incomplete(f->h) ? "a record did" : "the clients stopped");
}

static void writes_on_both_sides(struct finding *f)
{
	if (level(f) == 5)
		describe_overlap(
			f, "Split brain, in which both sides accepted writes even after the heal");
	else if (level(f) == 4)
		describe_overlap(
			f,
			"Split brain, in which both sides accepted writes, and writes were lost or diverged");
	else if (level(f) == 3)
		describe_overlap(f, "Split brain, in which both sides accepted writes");
}

static void stale_reads(struct finding *f)
{
	if (level(f) == 2)
		describe_overlap(f, "Split brain, in which stale reads were served");
}

static bool has_writers(const struct finding *f)
{
	for (size_t w = 0; w < f->h->n_workloads; w++)
		if (resource__serves(f->h, w, f->index) &&
		    (f->h->workloads[w].writes || f->h->workloads[w].opaque ||
		     f->h->workloads[w].command.exists ||
		     strcmp(f->h->workloads[w].check, "none") != 0))
			return true;
	return false;
}

static void claims_only(struct finding *f)
{
	if (!level(f) && f->a->split.v[f->index].doubt)
		finding__add(
			f,
			"Possible split brain: an old leader of %s acknowledged a write that reached it after its successor had acknowledged one, although no sample shows both as leader",
			resource_name(f));
	if (level(f) != 1)
		return;
	if (!has_writers(f))
		describe_overlap(f, "Overlapping claims, which no client tested with writes");
	else if (f->a->split.v[f->index].doubt == DOUBT_LATE_WRITE ||
		 f->a->split.v[f->index].doubt == DOUBT_SLOW_WRITES)
		describe_overlap(
			f,
			"Overlapping claims, during which both sides may have carried out writes");
	else if (f->a->split.v[f->index].doubt == DOUBT_REQUESTS)
		describe_overlap(
			f,
			"Overlapping claims, during which both sides accepted requests that may be writes");
	else if (finding__count(f, ".unattributed_writes") ||
		 finding__number(f, ".may_overlap_s") > finding__number(f, ".must_overlap_s") + 1)
		describe_overlap(
			f,
			"Overlapping claims, during which it is not known which leader accepted writes");
	else
		describe_overlap(
			f, "Overlapping claims, during which at most one side acknowledged writes");
}

static void same_epoch(struct finding *f)
{
	const struct split_resource *s = &f->a->split.v[f->index];

	if (!finding__is_true(f, ".same_epoch"))
		return;
	if (s->reused_epoch == HISTORY_NONE)
		finding__add(
			f,
			"Two nodes claimed %s in the same epoch at the same time, which violates the protocol",
			resource_name(f));
	else
		finding__add(
			f,
			"%s and %s were both leader of %s in term %lld, although a term has at most one leader",
			history__node(f->h, s->reused_by[0]), history__node(f->h, s->reused_by[1]),
			resource_name(f), (long long)s->reused_epoch);
}

static void no_split_brain(struct finding *f)
{
	if (level(f) || f->h->resources[f->index].nodes.n < 2 || !f->a->claims[f->index].n ||
	    f->a->split.v[f->index].doubt ||
	    (finding__has(f, ".same_epoch") && finding__is_true(f, ".same_epoch")))
		return;
	finding__add(f, "No split brain");
	if (finding__ns(f, ".sampling_gap_s"))
		finding__add(f, " longer than %s, the longest sampling gap",
			     finding__seconds(f, ".sampling_gap_s").v);
	finding__add(f, ": at no time did two nodes certainly claim to lead %s", resource_name(f));
	if (finding__ns(f, ".may_overlap_s"))
		finding__add(f, " (possible for %s, between samples)",
			     finding__seconds(f, ".may_overlap_s").v);
}

static void implausible_epochs(struct finding *f)
{
	const struct history_resource *res = &f->h->resources[f->index];

	for (size_t i = 0; i < res->nodes.n; i++) {
		struct epoch_anomaly d;

		if (!epochs__implausible(f->h, f->index, res->nodes.v[i], &d))
			continue;
		finding__add(f,
			     "The epochs of %s on %s are implausible: the node claimed in epoch ",
			     res->name, history__node(f->h, res->nodes.v[i]));
		if (d.before != HISTORY_NONE)
			finding__add(f, "%lld and then in ", (long long)d.before);
		finding__add(f, "%lld at %s", (long long)d.now, as_time(d.t_ns).v);
		finding__end(f);
	}
}

/* ---- failovers ---- */

/* Of more failovers than this, only the slowest is described. */
#define FAILOVERS_LISTED_MAX 3

/* The path of a member of element @i of a resource's @list. */
static struct formatted member(const char *list, size_t i, const char *name)
{
	struct formatted path;

	snprintf(path.v, sizeof(path.v), ".%s[%zu].%s", list, i, name);
	return path;
}

static bool was_leader_before(const struct claims *c, int node, int64_t t_ns)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].node == node && c->v[i].inner.start_ns < t_ns)
			return true;
	return false;
}

static void describe_after_start(struct finding *f, size_t i, const char *name)
{
	const struct failover *v = &f->a->failovers[f->index].v[i];

	finding__add(f, "%s after the %s", finding__seconds(f, member("failovers", i, name).v).v,
		     v->partition ? "partition" : "fault");
	if (f->h->n_faults > 1 || f->a->timing.faults.n > 1 ||
	    f->a->timing.first_fault_ns != v->at_ns)
		finding__add(f, " at %s",
			     as_time(finding__ns(f, member("failovers", i, "at_s").v)).v);
	finding__add(f, " began");
}

/* An action or a kill ends too, but heals nothing. */
static const char *end_of(const struct failover *v)
{
	return v->partition ? "the heal" : "the fault had ended";
}

static void describe_stepdown(struct finding *f, size_t i, const char *what)
{
	const struct failovers *all = &f->a->failovers[f->index];
	const struct failover *v = &all->v[i];

	finding__add(f, "%s stopped claiming %s ", history__node(f->h, v->old), what);
	if (v->old_end.ns > 0)
		finding__add(
			f, "%s after %s",
			finding__seconds(f, member("failovers", i, "old_claim_end_after_heal_s").v)
				.v,
			end_of(v));
	else
		describe_after_start(f, i, "t_stepdown_s");
	/* A paused or dead leader has not stepped down. */
	for (size_t k = 0; k < all->n_unresponsive; k++)
		if (all->unresponsive[k].node == v->old &&
		    llabs(all->unresponsive[k].from_ns - v->at_ns - v->stepdown.ns) <=
			    f->a->claims[f->index].gap_ns)
			finding__add(f, ", when it became unresponsive");
}

static void describe_failover(struct finding *f, size_t i)
{
	const struct failover *v = &f->a->failovers[f->index].v[i];
	const bool stepped_down = v->stepdown.ns != HISTORY_NONE && v->stepdown.ns != HISTORY_NEVER;
	const char *name = resource_name(f);

	if (v->elected < 0) {
		if (stepped_down)
			describe_stepdown(f, i, name);
		return;
	}
	if (v->elected == v->old && stepped_down) {
		describe_stepdown(f, i, name);
		finding__add(f, "; %s became leader of %s again ", history__node(f->h, v->elected),
			     name);
		describe_after_start(f, i, "t_elect_s");
		return;
	}
	finding__add(f,
		     was_leader_before(&f->a->claims[f->index], v->elected, v->at_ns)
			     ? "%s became leader of %s again "
			     : "%s took over %s ",
		     history__node(f->h, v->elected), name);
	describe_after_start(f, i, "t_elect_s");
	if (stepped_down) {
		finding__add(f, "; ");
		describe_stepdown(f, i, "it");
	} else if (v->stepdown.ns == HISTORY_NEVER) {
		finding__add(f, "; %s was never seen to give it up", history__node(f->h, v->old));
	} else if (v->old_throughout && v->elected_end.ns != HISTORY_NONE) {
		finding__add(
			f, " and gave it up %s after %s; %s claimed it throughout",
			finding__seconds(f, member("failovers", i, "new_claim_end_after_heal_s").v)
				.v,
			end_of(v), history__node(f->h, v->old));
	}
}

static void failovers(struct finding *f)
{
	const struct failovers *all = &f->a->failovers[f->index];
	size_t slowest = 0;

	for (size_t i = 0; i < all->n; i++) {
		slowest = all->v[i].elect.ns > all->v[slowest].elect.ns ? i : slowest;
		if (all->n > FAILOVERS_LISTED_MAX)
			continue;
		describe_failover(f, i);
		finding__end(f);
	}
	if (all->n <= FAILOVERS_LISTED_MAX)
		return;
	describe_failover(f, slowest);
	if (f->text.n)
		finding__add(f, " (the slowest of %zu failovers)", all->n);
}

/* Returns the last leader before @from_ns if it then did not respond, or -1. It may still be one. */
static int silent_leader(const struct finding *f, int64_t from_ns)
{
	const struct claims *c = &f->a->claims[f->index];
	const struct claim *last = NULL;

	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].outer.end_ns <= from_ns &&
		    (!last || c->v[i].outer.end_ns > last->outer.end_ns))
			last = &c->v[i];
	for (size_t i = 0; last && i < c->n_gaps; i++) {
		const struct sampling_gap *gap = &c->gaps[i];

		if (gap->node == last->node && gap->w.start_ns <= last->outer.end_ns &&
		    gap->w.end_ns > from_ns)
			return gap->node;
	}
	return -1;
}

/* Begins the sentence about the time without a leader that starts at @from_ns. */
static void describe_no_leader(struct finding *f, const char *path, int64_t from_ns)
{
	const int node = silent_leader(f, from_ns);

	if (node < 0)
		finding__add(f, "There was no leader of %s", resource_name(f));
	else
		finding__add(
			f,
			"The leader %s stopped responding, and no other node was seen as leader of %s",
			history__node(f->h, node), resource_name(f));
	finding__add(f, " for %s", finding__seconds(f, path).v);
}

static void leaderless_in_fault(struct finding *f)
{
	const struct timing *t = &f->a->timing;
	int64_t from = f->a->failovers[f->index].leaderless_in_fault_from_ns;
	size_t k = windows__after(&t->cut, from);
	bool partition = t->partitioned && k < t->cut.n && t->cut.v[k].start_ns <= from &&
			 from + f->a->failovers[f->index].leaderless_in_fault.ns <=
				 t->cut.v[k].end_ns + NS_PER_S;

	if (!finding__ns(f, ".leaderless_in_fault_s"))
		return;
	describe_no_leader(f, ".leaderless_in_fault_s", from);
	finding__add(f, " during the %s, from %s", partition ? "partition" : "fault",
		     as_time(from).v);
}

static void leaderless(struct finding *f)
{
	int64_t ns = finding__ns(f, ".leaderless_s");
	int64_t from = f->a->failovers[f->index].leaderless_from_ns;

	/* So short a time is the edge of a fault, or lies between two. */
	if (ns < SIMULTANEOUS_NS || !timing__knows_faults(f->h, from + ns))
		return;
	describe_no_leader(f, ".leaderless_s", from);
	finding__add(f, " from %s%s, while no fault of this run was active", as_time(from).v,
		     from + ns >= f->a->timing.end_ns ? " until the end" : "");
}

static void unresponsive_nodes(struct finding *f)
{
	const struct failovers *all = &f->a->failovers[f->index];

	for (size_t i = 0; i < all->n_unresponsive; i++) {
		const struct unresponsive_node *x = &all->unresponsive[i];
		_cleanup_free_ char *path =
			xasprintf(".unresponsive[%s].longest_s", history__node(f->h, x->node));

		finding__add(
			f,
			"%s was unresponsive for %s from %s, so it is not counted as a leader of %s during that time",
			history__node(f->h, x->node), finding__seconds(f, path).v,
			as_time(x->from_ns).v, resource_name(f));
		finding__end(f);
	}
}

/* ---- minorities ---- */

/* The record does not say which ports the servers need for their quorum. */
static void minority_writes(struct finding *f)
{
	const char *nodes = json__text(f->element, "nodes", "");
	int64_t n = finding__count(f, ".acked");

	if (!n)
		return;
	if (f->a->minorities.v[f->index].fully_cut)
		finding__add(f, "%s, a minority, acknowledged %s during the partition", nodes,
			     as_plural(n, "write", "writes").v);
	else
		finding__add(
			f,
			"%s acknowledged %s during a partition with `match`; it may have kept its quorum over other connections",
			nodes, as_plural(n, "write", "writes").v);
}

static void no_minority_writes(struct finding *f)
{
	const json_t *all = finding__value(f, "split_brain.minorities"), *x;
	size_t i;

	json_array_foreach(all, i, x)
		if (json__integer(x, "acked", 0))
			return;
	if (json_array_size(all))
		finding__add(f, "No minority acknowledged a write during the partition");
}

static void bridged(struct finding *f)
{
	const int *nodes = f->a->minorities.bridged;

	if (nodes[0] >= 0)
		finding__add(
			f,
			"%s and %s could not reach each other during the partition, but other servers connected them: neither was a minority",
			history__node(f->h, nodes[0]), history__node(f->h, nodes[1]));
}

/* ---- VRRP: two simultaneous senders, and addresses that move between MAC addresses ---- */

static void two_masters(struct finding *f)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};
	const struct vrrp_router *r = &v.routers[f->index];

	if (!finding__ns(f, ".overlap_s"))
		return;
	vrrp__find(f->h, &v);
	finding__add(
		f,
		"Two masters advertised VRRP router %lld (%s) at the same time for %s, starting at %s",
		(long long)r->vrid, f->h->resources[r->resource].name,
		finding__seconds(f, ".overlap_s").v, as_time(r->both.v[0].start_ns).v);
	/* Of more senders, the first two need not be those that overlapped. */
	if (r->n_names == 2)
		finding__add(f, ": %s and %s", r->names[0], r->names[1]);
	else
		finding__add(f, "; there were %zu senders in all", r->n_names);
}

static void address_moves(struct finding *f)
{
	_cleanup_(vrrp__reset) struct vrrp v = {0};
	const struct vrrp_moves *a = &v.addresses[f->index];
	int64_t moves = finding__count(f, ".moves");

	if (!moves)
		return;
	vrrp__find(f->h, &v);
	finding__add(
		f,
		"The address %s was announced from another MAC address %s (seen by %s, the last time at %s), %s",
		a->address, as_plural(moves, "time", "times").v, history__node(f->h, a->node),
		as_time(a->at[a->moves - 1]).v,
		a->back ? "and moved back to an earlier one" : "and never moved back");
}

#define RESOURCES "split_brain.resources"
#define OVERLAP ".level", ".must_overlap_s", ".may_overlap_s"

const struct finding_type leadership_findings[] = {
	{"split_brain.writes",
	 SEVERITY_ERROR,
	 "Two leaders both accepted writes (L3 to L5).",
	 writes_on_both_sides,
	 {OVERLAP},
	 RESOURCES},
	{"split_brain.same_epoch",
	 SEVERITY_ERROR,
	 "Two nodes were leader in the same epoch.",
	 same_epoch,
	 {".same_epoch"},
	 RESOURCES},
	{"split_brain.stale_reads",
	 SEVERITY_WARNING,
	 "Stale reads were served while there were two leaders (L2).",
	 stale_reads,
	 {OVERLAP},
	 RESOURCES},
	{"split_brain.claims",
	 SEVERITY_WARNING,
	 "Two nodes claimed leadership at once, and clients saw no anomaly (L1).",
	 claims_only,
	 {OVERLAP},
	 RESOURCES},
	{"vrrp.two_masters",
	 SEVERITY_WARNING,
	 "Two senders advertised one virtual router at once.",
	 two_masters,
	 {".overlap_s"},
	 "wire.vrrp"},
	{"minority.acknowledged",
	 SEVERITY_WARNING,
	 "A minority of the servers acknowledged writes while it was cut off.",
	 minority_writes,
	 {".acked"},
	 "split_brain.minorities"},
	{"leader.implausible_epochs",
	 SEVERITY_WARNING,
	 "The epochs of a node are implausible, and are ignored.",
	 implausible_epochs,
	 {".level"},
	 RESOURCES},
	{"leader.none",
	 SEVERITY_WARNING,
	 "No leader was seen while no fault was active.",
	 leaderless,
	 {".leaderless_s"},
	 RESOURCES},
	{"split_brain.none",
	 SEVERITY_INFO,
	 "No two claims certainly overlapped (L0).",
	 no_split_brain,
	 {OVERLAP, ".sampling_gap_s"},
	 RESOURCES},
	{"minority.refused",
	 SEVERITY_INFO,
	 "A minority was sent writes, and acknowledged none.",
	 no_minority_writes,
	 {"split_brain.minorities"}},
	{"minority.bridged", SEVERITY_INFO, "Other servers connected the sides of a partition.",
	 bridged},
	{"leader.unresponsive",
	 SEVERITY_INFO,
	 "A node was unresponsive, so it did not count as a leader.",
	 unresponsive_nodes,
	 {".unresponsive"},
	 RESOURCES},
	{"leader.failover",
	 SEVERITY_INFO,
	 "A claim began or ended after a fault.",
	 failovers,
	 {".failovers"},
	 RESOURCES},
	{"leader.none_in_fault",
	 SEVERITY_INFO,
	 "No leader was seen during a fault.",
	 leaderless_in_fault,
	 {".leaderless_in_fault_s"},
	 RESOURCES},
	{"vrrp.address_moved",
	 SEVERITY_INFO,
	 "An address was announced from another MAC address.",
	 address_moves,
	 {".moves"},
	 "wire.garp"},
	{0},
};
