/* SPDX-License-Identifier: GPL-2.0-only */
/* labels.h: display names of processes and of where they run, cached in an arena. */
#ifndef CHAOS_FLOWS_LABELS_H
#define CHAOS_FLOWS_LABELS_H

#include "lib/algo/arena.h"
#include "inject/flows/scope.h"

struct flow_labels {
	const struct snapshot *s;
	const struct scopes *scopes;
	struct arena *arena;
	const char **process, **netns;
};

void flow_labels__init(struct flow_labels *n, const struct snapshot *s, const struct scopes *scopes,
		       struct arena *arena);
void flow_labels__reset(struct flow_labels *n);
/* Returns "" for the host's namespace. */
const char *flow_labels__netns(struct flow_labels *n, uint32_t netns);
const char *flow_labels__process(struct flow_labels *n, uint32_t i);

#endif
