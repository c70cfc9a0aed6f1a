/* SPDX-License-Identifier: GPL-2.0-only */
/* resolve_errors.h: names pods for resolve.c, and explains why a selector matches nothing. */
#ifndef CHAOS_K8S_PODS_RESOLVE_ERRORS_H
#define CHAOS_K8S_PODS_RESOLVE_ERRORS_H

#include "k8s/pods/access.h"
#include "spec/experiment/experiment.h"
#include "lib/text.h"

const char *resolve__path(const struct endpoint *ep, const struct selector *s);

/*
 * Returns -ENOENT, with a message that @s matches no pod. It suggests the nearest namespace, node,
 * name or label among the pods that the object may select.
 */
int resolve__explain_no_match(const struct access *a, const struct endpoint *ep,
			      const struct selector *s, struct error *err);

/* Add @name to the @n names, if it is new and there are fewer than @max. Returns the new count. */
size_t resolve__add_candidate(const char **known, size_t n, size_t max, const char *name);
/* Add the nearest of the @n names @known to @w, or all of them if they are few. */
void resolve__suggest(struct text *w, const char *word, const char *const *known, size_t n);

/* The only namespace in which @t can match, as @ret_len bytes, or NULL if there may be several. */
const char *resolve__only_namespace(const struct selector_query *t, size_t *ret_len);

/* The name of a pod of @ep in counters and reports. The caller frees it. */
char *resolve__instance_name(const struct endpoint *ep, const char *ns, const char *name);

#endif
