/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * purpose.h: what a probe is for. An invariant is a probe whose wrong result, which has the cause
 * CAUSE_WRONG_RESPONSE, is a violation. Any other failure is no result.
 */
#ifndef CHAOS_SYSTEMS_PURPOSE_H
#define CHAOS_SYSTEMS_PURPOSE_H

enum probe_purpose {
	PURPOSE_HEALTH,
	PURPOSE_END,	/* an invariant that must be true when the system has settled */
	PURPOSE_ALWAYS, /* one that must be true all the time */
	PURPOSE_WITHIN, /* one that must be true from some time after each heal on */
	PURPOSE_COUNT
};
extern const char *const purpose_names[PURPOSE_COUNT];

#endif
