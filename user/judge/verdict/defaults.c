// SPDX-License-Identifier: GPL-2.0-only
/*
 * defaults.c: the default expectations, which apply to every run. They have the same syntax as the
 * experiment's own. A default is omitted if nothing was observed that it could judge, or if the
 * experiment has its own expectation for the same quantity.
 */
#include "judge/verdict/defaults.h"
#include "judge/analysis/analysis.h"
#include "judge/analysis/workload/clients.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/str/suggest.h"

#include <errno.h>
#include <string.h>

static bool has_leaders(const struct analysis *a)
{
	for (size_t i = 0; i < a->h->n_resources; i++)
		if (a->claims[i].leads && a->h->resources[i].nodes.n > 1)
			return true;
	return false;
}

/* What must have been observed for a default to apply. */
enum evidence { SETS, LEADERS, CLIENTS, END, SERVICE_TIMES, CLAIMS, REQUESTS, SERVERS };

static bool observed(const struct analysis *a, enum evidence what)
{
	const struct clients *c = &a->clients;
	const bool is[] = {
		[SETS] = a->writes.n_sets > 0,
		[LEADERS] = has_leaders(a),
		[CLIENTS] = c->outage_ns != HISTORY_NONE,
		[END] = c->missing >= 0,
		[SERVICE_TIMES] = c->slow_ns != HISTORY_NONE,
		[CLAIMS] = c->leaderless_ns != HISTORY_NONE,
		[REQUESTS] = c->excess >= 0,
		[SERVERS] = a->h->n_node_events > 0,
	};

	return is[what];
}

static const struct {
	const char *text;
	/* An expectation whose path contains one of these replaces the default. */
	const char *same[4];
	enum evidence needs;
} defaults[] = {
	{"writes.lost == 0", {"writes.lost"}, SETS},
	{"writes.unexpected == 0", {"writes.unexpected"}, SETS},
	{"split_brain.level <= L2", {"split_brain.level", "].level", "overlap_s"}, LEADERS},
	{"availability.outage <= 10s", {"availability.", "recovery."}, CLIENTS},
	{"availability.interrupted <= 10%", {"availability."}, CLIENTS},
	{"availability.missing_at_end <= 50%", {"availability."}, END},
	{"availability.slow <= 10s", {"availability.", "latency."}, SERVICE_TIMES},
	{"availability.leaderless <= 10s", {"availability.leaderless"}, CLAIMS},
	{"requests.failed_excess <= 1%", {"requests."}, REQUESTS},
	{"servers.crashed == 0", {"servers."}, SERVERS},
};

/*
 * Each check has its own default, checks[NAME].violations == 0, and so does each resource with
 * epochs: split_brain.resources[NAME].same_epoch == false.
 */
#define CHECKS "checks["

/*
 * Expecting a short recovery does not permit a long outage: `recovery.time <= 2s` says nothing
 * about an outage that comes later.
 */
#define OUTAGE_S 10

static bool replaces(const struct expect *e, const char *const *same, size_t n)
{
	if (!strncmp(e->metric->path, "recovery.", 9) && e->number <= OUTAGE_S)
		return false;
	/* An expectation on latency during a fault says nothing about other times. */
	if (!strncmp(e->metric->path, "latency.", 8) &&
	    (e->window == WINDOW_FAULT || e->window == WINDOW_NAMED))
		return false;
	for (size_t i = 0; i < n && same[i]; i++)
		if (e->window != WINDOW_BASELINE && strstr(e->metric->path, same[i]))
			return true;
	return false;
}

/*
 * Returns whether the experiment has an expectation for the same quantity. If @check is not NULL,
 * it must apply to that check.
 */
static bool replaced(const struct history *h, const char *const *same, size_t n, const char *check)
{
	for (size_t i = 0; i < h->expect.n; i++) {
		_cleanup_(cleanup_expect) struct expect *e = NULL;
		struct error err = {0};

		if (expect__parse(h->expect.v[i], &e, &err) == 0 && replaces(e, same, n) &&
		    (!check || !e->index[0] || !strcmp(e->index[0], check)))
			return true;
	}
	return false;
}

json_t *defaults__list(const struct analysis *a, const json_t *checks)
{
	static const char *const of_checks[] = {CHECKS}, *const of_epochs[] = {"same_epoch"};
	json_t *list = json_array();
	const json_t *c;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(defaults); i++)
		if (observed(a, defaults[i].needs) &&
		    !replaced(a->h, defaults[i].same, ARRAY_SIZE(defaults[i].same), NULL))
			json_array_append_new(list, json_string(defaults[i].text));
	for (i = 0; i < a->h->n_resources; i++)
		if (a->split.v[i].same_epoch >= 0 && !replaced(a->h, of_epochs, 1, NULL))
			json_array_append_new(
				list, json_sprintf("split_brain.resources[%s].same_epoch == false",
						   a->h->resources[i].name));
	json_array_foreach(checks, i, c) {
		const char *name = json_string_value(json_object_get(c, "name"));
		const char *check = json_string_value(json_object_get(c, "check"));

		/* For sets, writes.lost and writes.unexpected already cover this. */
		if (name && check && strcmp(check, "set") != 0 &&
		    !replaced(a->h, of_checks, 1, name))
			json_array_append_new(list,
					      json_sprintf(CHECKS "%s].violations == 0", name));
	}
	return list;
}

bool defaults__missed(const char *path, const json_t *value)
{
	for (size_t i = 0; i < ARRAY_SIZE(defaults); i++) {
		_cleanup_(cleanup_expect) struct expect *e = NULL;
		struct error err = {0};

		if (!expect__parse(defaults[i].text, &e, &err) && !strcmp(e->metric->path, path))
			return !expect__is_met(e, value);
	}
	return false;
}

/*
 * In `allow:`, `split_brain` and `split_brain.level` both cover "split_brain.level <= L2", and
 * `requests.failed` covers the default on requests.
 */
static bool covers(const char *allowed, const char *text)
{
	size_t n = strlen(allowed);

	return n && !strncmp(allowed, text, n) &&
	       strchr(strchr(allowed, '.') ? ".[ _" : ".[ ", text[n]);
}

bool defaults__allowed(const struct history *h, const char *text)
{
	for (size_t i = 0; i < h->allow.n; i++)
		if (covers(h->allow.v[i], text))
			return true;
	return false;
}

int allow__check(const char *name, const struct expect_names *names, struct error *err)
{
	static const char *const all[] = {"writes.lost",  "writes.unexpected", "split_brain",
					  "availability", "requests.failed",   "servers.crashed",
					  "checks"};
	char hint[HINT_SIZE];

	for (size_t i = 0; i < ARRAY_SIZE(defaults); i++)
		if (covers(name, defaults[i].text) && !strchr(name, ' '))
			return 0;
	if (!strcmp(name, "checks"))
		return 0;
	for (size_t i = 0; names && i < names->n_workloads; i++) {
		const char *w = names->workloads[i], *own = name + strlen(CHECKS);

		/* NAME, NAME-tokens, NAME-fence or NAME-final */
		if (!strncmp(name, CHECKS, strlen(CHECKS)) && !strncmp(own, w, strlen(w)) &&
		    strchr("]-", own[strlen(w)]) && strchr(own, ']'))
			return 0;
	}
	return err__set(
		err, -EINVAL,
		"`%.60s` is not a default expectation%s; expected one of writes.lost, writes.unexpected, split_brain, availability, requests.failed, servers.crashed, checks, checks[NAME]",
		name, suggest__hint(name, all, ARRAY_SIZE(all), hint));
}
