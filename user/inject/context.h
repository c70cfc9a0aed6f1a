/* SPDX-License-Identifier: GPL-2.0-only */
/* context.h: the handles that the injector shares with its components, which borrow them. */
#ifndef CHAOS_INJECT_CONTEXT_H
#define CHAOS_INJECT_CONTEXT_H

#include "inject/injector.h"

struct inject_context {
	const struct experiment *e;
	struct journal *journal;
	const char *run_id;
	struct lab *lab; /* or NULL */
	const struct step_time *step_times;
	struct plan *plan;
	struct dataplane *dp; /* NULL unless attached */
	struct injector_hooks hooks;
};

/* Calls dataplane__resync(), and records a warning if any part of it fails. */
static inline int inject_context__resync(const struct inject_context *ctx, bool changed)
{
	struct error err = {0};
	int r = dataplane__resync(ctx->dp, changed, &err);

	if (r < 0 || err.msg[0])
		journal__note(ctx->journal, NOTE_WARNING, "%s", err.msg);
	return r;
}

#endif
