/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * plan.h: finds the endpoints of an experiment on this host, and builds the plan for the data plane
 * from the experiment and its schedule. It changes nothing; it only opens namespaces and resolves
 * names.
 */
#ifndef CHAOS_PLAN_H
#define CHAOS_PLAN_H

#include "inject/datapath/dataplane.h"
#include "spec/experiment/experiment.h"
#include "spec/experiment/schedule.h"
#include "lab/lab.h"
#include "lib/error.h"
#include "inject/selection/exempt.h"
#include "inject/selection/selection.h"

#include <jansson.h>

struct plan {
	const struct experiment *e; /* borrowed */
	struct dp_plan dp;
	struct selection *selection; /* owns the namespaces that the members are in */
	struct windows *windows;     /* per fault */
	struct edges *edges;	     /* per fault */
	struct node_exempts node_exempts;
};

/*
 * @lab may be NULL, as for `chaos check`; lab nodes then have no namespace (netns_fd is -1).
 * @members is the path of a members file, or NULL. Returns -EINVAL with file:line:col if a selector
 * matches nothing or includes the caller, or if the selectors match more than maxEndpoints.
 */
int plan__build(const struct experiment *e, const struct lab *lab, const char *members,
		struct plan **ret, struct error *err);
void plan__free(struct plan *p);
static inline void cleanup_plan(struct plan **p)
{
	plan__free(*p);
}

/*
 * Returns [[FROM, TO]], the endpoint names of each edge of the fault. "other" stands for everyone
 * else.
 */
json_t *plan__edges(const struct plan *p, size_t fault);

/* Returns a warning, for the caller to free, if the fault hits more or less than it names. */
char *plan__side_effect(const struct plan *p, size_t fault);

/* The contents of scope.json: which connections each fault applies to. inject/flows/ parses it. */
json_t *plan__scope(const struct plan *p);

#endif
