/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * plan.h: finds the endpoints of an experiment on this machine, and makes a plan for the data plane
 * from the experiment and its schedule. It changes nothing: it only opens namespaces and looks up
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
 * @lab may be NULL, as for `chaos check`: then lab nodes have no namespace (netns_fd -1). @members:
 * as run_options.members. -EINVAL with file:line:col if a selector matches nothing or includes the
 * caller, or if there are more than maxEndpoints.
 */
int plan__build(const struct experiment *e, const struct lab *lab, const char *members,
		struct plan **ret, struct error *err);
void plan__free(struct plan *p);
static inline void cleanup_plan(struct plan **p)
{
	plan__free(*p);
}

/* Is @name one of the @n names @v? */
bool names__contain(char *const *v, size_t n, const char *name);

/* [[FROM, TO]]: the names of the endpoints of each edge of the fault; "other" is anyone else. */
json_t *plan__edges(const struct plan *p, size_t fault);

/*
 * The contents of scope.json: which connections each fault applies to. flows/ reads them. */
json_t *plan__scope(const struct plan *p);

#endif
