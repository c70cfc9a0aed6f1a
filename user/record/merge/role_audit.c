// SPDX-License-Identifier: GPL-2.0-only
#include "record/merge/role_audit.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "record/impairment.h"

#include <string.h>

/* What a server last reported. Zero is a server that is not being probed. */
struct server_state {
	bool probed, claim, follower, error;
	int64_t epoch; /* of a claim, or negative */
};

/* The samples of one instance and resource in one file. */
struct server {
	char *resource, *instance;
	int64_t every_ns, last_ns;
	struct server_state state;
	bool of_resource, at_endpoint; /* of the fault that is being examined */
};

struct state_change {
	int64_t t_ns;
	size_t seq, server;
	struct server_state state;
};

struct role_audit {
	json_t *index; /* {key of a server: its index in @servers} */
	struct server *servers;
	size_t n_servers;
	struct state_change *changes;
	size_t n_changes;
	json_t *decisions; /* {fault: {role: [the decision events, in order]}} */
	bool sorted;
};

enum holding { HOLDING_UNKNOWN, HOLDING_YES, HOLDING_NO };

struct role_audit *role_audit__new(void)
{
	struct role_audit *a = xcalloc(1, sizeof(*a));

	a->index = json_object();
	a->decisions = json_object();
	return a;
}

void role_audit__free(struct role_audit *a)
{
	if (!a)
		return;
	for (size_t i = 0; i < a->n_servers; i++) {
		free(a->servers[i].resource);
		free(a->servers[i].instance);
	}
	free(a->servers);
	free(a->changes);
	json_decref(a->index);
	json_decref(a->decisions);
	free(a);
}

/* ---- collecting ---- */

static int64_t probe_interval(const json_t *run, const char *resource)
{
	const json_t *x;
	size_t i;

	json_array_foreach(json_object_get(run, "resources"), i, x)
		if (!strcmp(json__text(x, "resource", ""), resource))
			return CLAMP(json__integer(x, "every_ns", 0), 0, HISTORY_T_MAX);
	return 0;
}

static size_t find_server(struct role_audit *a, struct event_parser *in, const json_t *run)
{
	const char *resource = event__get(in, in->root, "resource").s ?: "";
	const char *instance = event__get(in, in->root, "node").s ?: "";
	_cleanup_free_ char *key = xasprintf("%s\n%s\n%s", in->name, resource, instance);
	const size_t i = (size_t)json__integer(a->index, key, (int64_t)a->n_servers);

	if (i < a->n_servers)
		return i;
	json_object_set_new_nocheck(a->index, key, json_integer((json_int_t)i));
	*ARRAY_ADD(a->servers, a->n_servers) = (struct server){
		.resource = xstrdup(resource),
		.instance = xstrdup(instance),
		.every_ns = probe_interval(run, resource),
	};
	return i;
}

static void set_state(struct role_audit *a, size_t server, int64_t t_ns, struct server_state state)
{
	struct server_state *old = &a->servers[server].state;
	const struct state_change change = {t_ns, a->n_changes, server, state};

	if (old->probed == state.probed && old->claim == state.claim &&
	    old->follower == state.follower && old->error == state.error &&
	    old->epoch == state.epoch)
		return;
	*old = state;
	*ARRAY_ADD(a->changes, a->n_changes) = change;
}

/* The last sample says nothing about the time after a probe has ended, as when a pod is deleted. */
static void end_samples(struct role_audit *a, size_t server)
{
	const struct server *s = &a->servers[server];

	set_state(a, server, s->last_ns + s->every_ns, (struct server_state){0});
}

static void add_sample(struct role_audit *a, struct event_parser *in, const json_t *run)
{
	const size_t i = find_server(a, in, run);
	struct server *s = &a->servers[i];
	const int role = event__enum(in, "role");
	const bool claim = event__bool(in, in->root, "claim");

	if (event__int(in, in->root, "send_ns") > s->last_ns + s->every_ns + TOLERANCE_MAX_NS)
		end_samples(a, i);
	s->last_ns = in->t_ns;
	set_state(a, i, in->t_ns,
		  (struct server_state){.probed = true,
					.claim = claim,
					.follower = role == ROLE_FOLLOWER,
					.error = role == ROLE_ERROR,
					.epoch = claim ? event__int(in, in->root, "epoch") : -1});
}

static void add_decision(struct role_audit *a, struct event_parser *in)
{
	json_t *decision = event__fields(in);
	const char *fault = json__text(decision, "fault", ""),
		   *role = json__text(decision, "role", "");
	json_t *roles;

	if (!json_object_get(a->decisions, fault))
		json_object_set_new(a->decisions, fault, json_object());
	roles = json_object_get(a->decisions, fault);
	if (!json_object_get(roles, role))
		json_object_set_new(roles, role, json_array());
	json_array_append_new(json_object_get(roles, role), decision);
}

void role_audit__add(struct role_audit *a, struct event_parser *in, const json_t *run)
{
	if (in->type == EVENT_ROLE)
		add_sample(a, in, run);
	else if (in->type == EVENT_DECISION)
		add_decision(a, in);
}

/* ---- comparing ---- */

static int by_time(const void *a, const void *b)
{
	const struct state_change *x = a, *y = b;

	return COMPARE_1(t_ns) ?: COMPARE_1(seq);
}

static void sort_changes(struct role_audit *a)
{
	if (a->sorted)
		return;
	for (size_t i = 0; i < a->n_servers; i++)
		end_samples(a, i);
	if (a->n_changes)
		qsort(a->changes, a->n_changes, sizeof(*a->changes), by_time);
	a->sorted = true;
}

/* What a single host would conclude from the current states; see probe_set__has_role(). */
static enum holding holding_of(const struct role_audit *a, const char *role, bool follow)
{
	const bool follower = !strcmp(role, "follower");
	const struct server_state *own = NULL;
	bool other_claims = false;
	int64_t other_epoch = -1;

	for (size_t i = 0; i < a->n_servers; i++) {
		const struct server *s = &a->servers[i];

		if (!s->of_resource || !s->state.probed)
			continue;
		if (s->at_endpoint && own)
			return HOLDING_UNKNOWN;
		if (s->at_endpoint) {
			own = &s->state;
		} else if (s->state.claim) {
			other_claims = true;
			other_epoch = s->state.epoch > other_epoch ? s->state.epoch : other_epoch;
		}
	}
	if (!strcmp(role, "predecessor"))
		return other_claims ? HOLDING_YES : HOLDING_NO;
	if (!strcmp(role, "last_leader"))
		return other_claims ? HOLDING_NO : HOLDING_YES;
	if (!own)
		return HOLDING_UNKNOWN;
	/* A fault that follows a role stays on a silent server until another one claims it. */
	if (follow && own->error)
		return other_claims && !follower ? HOLDING_NO : HOLDING_UNKNOWN;
	if (follower)
		return own->follower ? HOLDING_YES : HOLDING_NO;
	return own->claim && (follow || own->epoch < 0 || own->epoch >= other_epoch) ? HOLDING_YES
										     : HOLDING_NO;
}

/*
 * Examines the decisions from *@next on that overlap @period, throughout which the endpoint had the
 * role (@held) or did not. Advances *@next past those that cannot overlap a later period.
 */
static bool find_in_period(const json_t *decisions, size_t *next, struct window period, bool held,
			   int64_t clock_error_ns, struct stale_decision *ret)
{
	const int64_t end_ns = period.end_ns - clock_error_ns;

	for (; *next < json_array_size(decisions); ++*next) {
		const json_t *d = json_array_get(decisions, *next);
		const int64_t to_ns = json__integer(d, "to_ns", 0);
		const int64_t last_ns = to_ns < end_ns ? to_ns : end_ns;

		if (json__integer(d, "from_ns", 0) >= end_ns)
			break;
		if (json_is_true(json_object_get(d, "held")) != held &&
		    last_ns - period.start_ns >
			    json__integer(d, "max_age_ns", 0) + clock_error_ns) {
			ret->held = !held;
			ret->wrong = (struct window){period.start_ns, last_ns};
			return true;
		}
		if (to_ns >= end_ns)
			break;
	}
	return false;
}

/* Replays the changes for the @decisions of one fault about one role. */
static bool find_in_decisions(struct role_audit *a, const json_t *decisions,
			      const json_t *endpoints, int64_t clock_error_ns,
			      struct stale_decision *ret)
{
	const json_t *first = json_array_get(decisions, 0);
	const bool follow = json_is_true(json_object_get(first, "follow"));
	struct stale_decision found = {.endpoint = json__text(first, "endpoint", ""),
				       .role = json__text(first, "role", ""),
				       .resource = json__text(first, "resource", "")};
	enum holding holding = HOLDING_UNKNOWN;
	int64_t since_ns = 0;
	size_t next = 0;

	sort_changes(a);
	for (size_t i = 0; i < a->n_servers; i++) {
		struct server *s = &a->servers[i];

		s->state = (struct server_state){0};
		s->of_resource = !strcmp(s->resource, found.resource);
		s->at_endpoint =
			!strcmp(s->instance, found.endpoint) ||
			!strcmp(json__text(endpoints, s->instance, s->instance), found.endpoint);
	}
	for (size_t i = 0; i < a->n_changes; i++) {
		const struct state_change *c = &a->changes[i];
		const enum holding before = holding;

		a->servers[c->server].state = c->state;
		holding = holding_of(a, found.role, follow);
		if (holding == before)
			continue;
		if (before != HOLDING_UNKNOWN &&
		    find_in_period(decisions, &next, (struct window){since_ns, c->t_ns},
				   before == HOLDING_YES, clock_error_ns, &found)) {
			*ret = found;
			return true;
		}
		/* Nothing is reported before the start of the run. */
		since_ns = c->t_ns > 0 ? c->t_ns : 0;
	}
	return false;
}

bool role_audit__find_stale(struct role_audit *a, const char *fault, const json_t *endpoints,
			    int64_t clock_error_ns, struct stale_decision *ret)
{
	const char *role;
	json_t *decisions;

	json_object_foreach(json_object_get(a->decisions, fault), role, decisions)
		if (find_in_decisions(a, decisions, endpoints, clock_error_ns, ret))
			return true;
	return false;
}
