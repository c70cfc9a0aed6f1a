// SPDX-License-Identifier: GPL-2.0-only
/*
 * refusal.c: all drivers in systems/ record a refusal with the same error. Version 0.1.0 worded
 * both errors differently, and its records must keep their verdicts.
 */
#include "judge/analysis/workload/refusal.h"
#include "record/reader/history.h"
#include "systems/store.h"

#include <string.h>

static bool has_error(const struct history_op *o, const char *current, const char *old)
{
	return o->error && (!strcmp(o->error, current) || !strcmp(o->error, old));
}

bool refusal__cas_mismatch(const struct history_op *o)
{
	return has_error(o, REFUSED_CAS_MISMATCH, "the value was another one");
}

bool refusal__lock_held(const struct history_op *o)
{
	return has_error(o, REFUSED_LOCK_HELD, "somebody else has the lock");
}
