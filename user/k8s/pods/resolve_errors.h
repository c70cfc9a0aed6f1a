/* SPDX-License-Identifier: GPL-2.0-only */
/* resolve_errors.h: names and error messages for resolve.c. */
#ifndef CHAOS_AGENT_RESOLVE_WORDS_H
#define CHAOS_AGENT_RESOLVE_WORDS_H

#include "k8s/pods/access.h"
#include "spec/experiment/experiment.h"
#include "lib/text.h"

const char *resolve__path(const struct endpoint *ep, const struct selector *s);

/*
 * Returns -ENOENT. The message says that @s matches no pod, and names the nearest namespace, node,
 * name or label among the pods that the object may choose.
 */
int resolve__nothing(const struct access *a, const struct endpoint *ep, const struct selector *s,
		     struct error *err);

/* Add @name to the @n names, if it is new and they are fewer than @max. Returns their number. */
size_t resolve__know(const char **known, size_t n, size_t max, const char *name);
/* Add the nearest of the @n names @known to @w, or all of them if they are few. */
void resolve__say_near(struct text *w, const char *word, const char *const *known, size_t n);

/* The only namespace in which @t can match: @ret_len bytes. NULL: there may be several. */
const char *resolve__only_namespace(const struct selector_query *t, size_t *ret_len);

/* The name of a pod of @ep in counters and reports. The caller frees it. */
char *resolve__place(const struct endpoint *ep, const char *ns, const char *name);

#endif
