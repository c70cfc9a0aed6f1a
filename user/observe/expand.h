/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * expand.h: expands the ${...} templates of probes, workloads and custom systems with the values of
 * an instance.
 */
#ifndef CHAOS_OBSERVE_EXPAND_H
#define CHAOS_OBSERVE_EXPAND_H

#include "observe/instance.h"

/* Returns the value of ${@name} for the struct instance @instance, or NULL if there is none. */
const char *instance__lookup(const char *name, void *instance);
/* Returns @template with each ${...} replaced, for the caller to free, or NULL on error. */
char *instance__expand(const struct instance *p, const char *template, struct error *err);

/*
 * Expands all strings of @sys into @ret, whose previous contents are freed. Returns 0 or -EINVAL.
 */
int instance__expand_system(const struct instance *p, const struct custom_system *sys,
			    struct custom_system *ret, struct error *err);
void expanded_system__reset(struct custom_system *s);
#endif
