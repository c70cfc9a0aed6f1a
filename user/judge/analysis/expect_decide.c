// SPDX-License-Identifier: GPL-2.0-only
/* expect_decide.c: finds expectations that no run of the file can decide, or that any run meets. */
#include "judge/analysis/analysis.h"
#include "judge/analysis/expect_schema.h"
#include "lib/cleanup.h"

#include <math.h>
#include <string.h>

static bool begins(const char *path, const char *with)
{
	return !strncmp(path, with, strlen(with));
}

/* The kind of workload that the expectation needs but the file does not have, or NULL. */
static const char *missing_check(const char *path, const struct expect_names *x)
{
	bool set = false, writes = false, requests = false;

	for (size_t i = 0; x->checks && i < x->n_workloads; i++) {
		set |= !strcmp(x->checks[i], "set");
		requests |= !strcmp(x->checks[i], "none");
		writes |= strcmp(x->checks[i], "none") != 0;
	}
	if (!x->checks)
		return NULL;
	if (!requests && begins(path, "requests."))
		return "every workload has a check; `writes.failed` counts its errors";
	if (!writes && (begins(path, "writes.") || begins(path, "reads.")))
		return "no workload has a `check:`";
	if (!set && (begins(path, "writes.lost") || begins(path, "writes.unexpected") ||
		     begins(path, "writes.recovered") || begins(path, "reads.stale")))
		return "no workload has `check: set`";
	return NULL;
}

const char *expect__constant(const struct expect *e)
{
	static const char *const tops[] = {"writes",  "reads",	 "requests", "checks",
					   "latency", "servers", "probes"};
	/* These may be unknown: `recovery.time >= 0s` asks whether there was a recovery. */
	static const char *const never_less[] = {"recovery", "recorder",    "faults",
						 "traffic",  "herd",	    "duration_s",
						 "wire",     "availability"};
	const char *path = e->schema->path;
	bool level = e->schema->kind == KIND_LEVEL, share = begins(path, "requests.failed_"),
	     counts = level, positive;
	double most = level ? 5 : share && e->schema->kind == KIND_RATIO ? 1 : INFINITY;
	bool always, never;

	for (size_t i = 0; i < ARRAY_SIZE(tops); i++)
		counts |= expect__is_about(e, tops[i]);
	positive = counts;
	for (size_t i = 0; i < ARRAY_SIZE(never_less); i++)
		positive |= expect__is_about(e, never_less[i]) && !strstr(path, "heal");
	if (!positive || e->word || e->schema->kind == KIND_BOOL)
		return NULL;
	always = (e->op == EXPECT_GE && e->number <= 0) || (e->op == EXPECT_GT && e->number < 0) ||
		 (e->op == EXPECT_LE && e->number >= most) ||
		 (e->op == EXPECT_LT && e->number > most);
	never = (e->op == EXPECT_LT && e->number <= 0) || (e->op == EXPECT_LE && e->number < 0) ||
		(e->op == EXPECT_GT && e->number >= most) ||
		(e->op == EXPECT_GE && e->number > most) ||
		(e->op == EXPECT_EQ && (e->number < 0 || e->number > most));
	return always && counts ? "it holds whatever happens" : never ? "it can never hold" : NULL;
}

const char *expect__missing(const struct expect *e, const struct expect_names *x)
{
	static const struct {
		const char *top;
		bool roles;
	} needs[] = {
		{"split_brain", true}, {"writes", false},   {"reads", false},	 {"checks", false},
		{"latency", false},    {"requests", false}, {"recovery", false},
	};
	static const char *const led[] = {"availability.leaderless", "availability.t_",
					  "availability.old_claim"};
	bool leaders = false;

	if (x->guard)
		return NULL;
	if (!x->n_faults && (e->window == WINDOW_FAULT || e->window == WINDOW_RECOVERY))
		return "there is no fault, so this window never comes";
	if (!x->n_faults && begins(e->schema->path, "recovery.time"))
		return "there is no fault to recover from";
	if (!x->n_probes && expect__is_about(e, "probes"))
		return "nothing measures it: there are no probes in observe:";
	if (x->no_lab && expect__is_about(e, "servers"))
		return "there is no lab, so no server is watched";
	if (x->no_vrrp && expect__is_about(e, "wire"))
		return "nothing measures it: no role in observe: has `system: vrrp`";
	for (size_t i = 0; i < ARRAY_SIZE(needs); i++)
		if (expect__is_about(e, needs[i].top) &&
		    !(needs[i].roles ? x->n_resources : x->n_workloads))
			return needs[i].roles
				       ? "nothing measures it: there are no roles in observe:"
				       : "nothing measures it: there are no workloads in observe:";
	for (size_t i = 0; i < ARRAY_SIZE(led); i++)
		leaders |= begins(e->schema->path, led[i]);
	if (leaders && !x->n_resources)
		return "nothing measures it: there are no roles in observe:";
	return missing_check(e->schema->path, x);
}
