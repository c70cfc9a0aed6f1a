/* SPDX-License-Identifier: GPL-2.0-only */
/* context.h: the handles that the injector shares with its components, which borrow them. */
#ifndef CHAOS_INJECT_CONTEXT_H
#define CHAOS_INJECT_CONTEXT_H

#include "inject/impairments.h"
#include "inject/injector.h"

struct inject_context {
	const struct experiment *e;
	struct journal *journal;
	const char *run_id;
	struct lab *lab; /* or NULL */
	const struct step_time *step_times;
	bool coordinated; /* see struct injector_config */
	struct plan *plan;
	struct dataplane *dp;	    /* NULL unless attached */
	struct server_exits *exits; /* or NULL */
	struct injector_hooks hooks;
	struct impairments *impairments;
};

/* Reports the result of an update: the @message of its failure, or NULL. */
static inline void inject_context__updated(const struct inject_context *ctx, enum update update,
					   const char *message)
{
	impairments__updated(ctx->impairments, update, message, journal__now(ctx->journal));
}

/* Calls dataplane__resync(), and reports the result. */
static inline int inject_context__resync(const struct inject_context *ctx, bool changed)
{
	const struct dp_attachment *unused;
	const size_t before = dataplane__attachments(ctx->dp, &unused);
	struct error err = {0};
	int r = dataplane__resync(ctx->dp, changed, &err);

	if (dataplane__attachments(ctx->dp, &unused) > before)
		impairments__added(ctx->impairments, journal__now(ctx->journal));
	if (r < 0 || err.code) {
		inject_context__updated(ctx, UPDATE_DATA_PLANE, err.msg);
		return r;
	}
	if (err.msg[0])
		journal__note(ctx->journal, NOTE_WARNING, "%s", err.msg);
	/* Without @changed, what has failed before may not have been tried again. */
	if (changed)
		inject_context__updated(ctx, UPDATE_DATA_PLANE, NULL);
	return r;
}

#endif
