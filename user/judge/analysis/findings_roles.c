// SPDX-License-Identifier: GPL-2.0-only
/* findings_roles.c: describes which nodes led, when several did, and when none did. */
#include "judge/analysis/internal.h"

/* Packets in flight and the sampling interval explain a shorter time after the heal. */
#define OUTLIVED_NS (50 * NS_PER_MS)

static void node_list(struct text *t, const struct history *h, const int *v, size_t n)
{
	size_t shown = n > 6 ? 5 : n;

	for (size_t i = 0; i < shown; i++)
		text__add(t, "%s%s", !i ? "" : i + 1 == n ? " and " : ", ", history__node(h, v[i]));
	if (shown < n)
		text__add(t, " and %zu more", n - shown);
}

static bool has_workload(const struct history *h, size_t r)
{
	for (size_t w = 0; w < h->n_workloads; w++)
		if (writes__about(h, w, r))
			return true;
	return false;
}

/* At L1 at most one of the leaders served writes, so the sentence speaks of overlapping claims. */
void findings__split(const struct analysis *a, size_t r, json_t *out)
{
	const struct split_resource *s = &a->split.v[r];
	const char *name = a->h->resources[r].name;
	struct text t = {0};

	if (s->apart_epoch != HISTORY_NONE)
		findings__say(out, "%s and %s both led %s in term %lld, which has one leader only",
			      history__node(a->h, s->apart[0]), history__node(a->h, s->apart[1]),
			      name, (long long)s->apart_epoch);
	if (s->level < 0 || !s->must_ns)
		return;
	text__add(&t,
		  s->level > 1 ? "Split brain (L%d): " : "Overlapping claims (L%d): ", s->level);
	node_list(&t, a->h, s->nodes, s->n_nodes);
	text__add(&t, " %sclaimed %s ", s->n_nodes == 2 ? "both " : "", name);
	if (s->must_ns < NS_PER_US)
		text__add(&t, "at the instant of a sample, and possibly for %s",
			  as_seconds(s->may_ns).v);
	else
		text__add(&t, "for %s (certain), %s (possible)", as_seconds(s->must_ns).v,
			  as_seconds(s->may_ns).v);
	if (s->same_epoch > 0 && s->apart_epoch == HISTORY_NONE)
		text__add(&t, "; in one epoch, which its protocol forbids");
	if (s->outlived_ns != HISTORY_NONE && s->outlived_ns >= OUTLIVED_NS)
		text__add(&t, "; it outlived the heal by %s", as_seconds(s->outlived_ns).v);
	if (s->level == 1 && has_workload(a->h, r))
		text__add(&t, "; they did not both serve writes");
	findings__take(out, &t);
}

/* The longest time in which each node answered nobody. */
void findings__mute(const struct analysis *a, size_t r, json_t *out)
{
	const struct claims *c = &a->claims[r];

	for (size_t i = 0, next; i < c->n_unseen; i = next) {
		const struct unseen *longest = NULL;

		for (next = i; next < c->n_unseen && c->unseen[next].node == c->unseen[i].node;
		     next++) {
			const struct unseen *u = &c->unseen[next];

			if (u->mute &&
			    (!longest || window__length(u->w) > window__length(longest->w)))
				longest = u;
		}
		if (!longest || window__length(longest->w) < c->tolerated_ns)
			continue;
		findings__say(
			out,
			"%s answered nobody for %s from %s, so it is not counted as a leader of %s in this time",
			history__node(a->h, longest->node),
			as_seconds(window__length(longest->w)).v, as_time(longest->w.start_ns).v,
			a->h->resources[r].name);
	}
}

void findings__no_split(const struct analysis *a, size_t r, json_t *out)
{
	const struct split_resource *s = &a->split.v[r];
	const struct unseen *gap = claims__longest_gap(&a->claims[r]);
	struct text t = {0};

	if (s->level < 0 || s->must_ns || s->apart_epoch != HISTORY_NONE ||
	    a->h->resources[r].nodes.n < 2)
		return;
	text__add(&t, "No split brain");
	if (gap)
		text__add(&t, " longer than %s, the longest time in which a node was not sampled",
			  as_seconds(window__length(gap->w)).v);
	text__add(&t, ": at no time did two nodes certainly claim %s", a->h->resources[r].name);
	if (s->may_ns)
		text__add(&t, " (possible for %s, between samples)", as_seconds(s->may_ns).v);
	findings__take(out, &t);
}

static bool led_before(const struct claims *c, int node, int64_t t_ns)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->v[i].node == node && c->v[i].inner.start_ns < t_ns)
			return true;
	return false;
}

static void succession(const struct analysis *a, size_t r, json_t *out)
{
	const struct succession *v = &a->availability.succession[r];
	const char *name = a->h->resources[r].name, *old = history__node(a->h, v->old);
	const char *after = a->timing.partitioned ? "after the cut" : "after the fault began";
	bool elected = v->elected >= 0;
	bool late = v->old_end_ns != HISTORY_NONE && v->old_end_ns > 0;
	struct text t = {0};

	if (elected && v->elected == v->old && late) {
		/* it gave up only because of the heal, and was elected again */
		findings__say(
			out,
			"%s stopped claiming %s %s after the heal, and led it again %s after the heal",
			old, name, as_seconds(v->old_end_ns).v,
			as_seconds(a->timing.cut_ns + v->elect_ns - a->timing.heal_ns).v);
		return;
	}
	if (elected)
		text__add(&t,
			  led_before(&a->claims[r], v->elected, a->timing.cut_ns)
				  ? "%s led %s again %s %s"
				  : "%s took over %s %s %s",
			  history__node(a->h, v->elected), name, as_seconds(v->elect_ns).v, after);
	if (v->stepdown_ns != HISTORY_NONE)
		text__add(&t, "%s%s stopped claiming %s %s %s", elected ? "; " : "", old,
			  elected ? "it" : name,
			  as_seconds(late ? v->old_end_ns : v->stepdown_ns).v,
			  late ? "after the heal" : after);
	else if (elected && v->old >= 0 && v->old != v->elected &&
		 v->elected_end_ns != HISTORY_NONE)
		text__add(&t, " and gave it up %s after the heal; %s claimed it throughout",
			  as_seconds(v->elected_end_ns).v, old);
	findings__take(out, &t);
}

static void nobody_led(const struct analysis *a, size_t r, json_t *out)
{
	const struct timing *p = &a->timing;
	const struct claims *c = &a->claims[r];
	const char *name = a->h->resources[r].name;
	struct window w;
	int64_t from = p->end_ns;

	if (!c->leads || !c->n)
		return;
	for (size_t i = 0; i < c->n; i++)
		from = c->v[i].outer.start_ns < from ? c->v[i].outer.start_ns : from;
	if (p->cut_ns == HISTORY_NONE) {
		if (claims__leaderless(c, from, p->end_ns, &w))
			findings__say(out, "Nobody led %s for %s from %s%s", name,
				      as_seconds(window__length(w)).v, as_time(w.start_ns).v,
				      w.end_ns == p->end_ns ? " until the end" : "");
		return;
	}
	if (claims__leaderless(c, p->cut_ns, p->heal_ns == HISTORY_NONE ? p->end_ns : p->heal_ns,
			       &w))
		findings__say(out, "Nobody led %s for %s during the %s, from %s", name,
			      as_seconds(window__length(w)).v, p->partitioned ? "cut" : "fault",
			      as_time(w.start_ns).v);
	if (p->heal_ns != HISTORY_NONE && claims__leaderless(c, p->heal_ns, p->end_ns, &w))
		findings__say(out, "Nobody led %s from %s to %s after the heal", name,
			      as_seconds(w.start_ns - p->heal_ns).v,
			      as_seconds(w.end_ns - p->heal_ns).v);
}

void findings__succession(const struct analysis *a, size_t r, json_t *out)
{
	succession(a, r, out);
	nobody_led(a, r, out);
}
