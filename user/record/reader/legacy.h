/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legacy.h: derives typed fields from the messages in records of version 1. Nothing else in chaos
 * interprets a recorded message.
 */
#ifndef CHAOS_RECORD_LEGACY_H
#define CHAOS_RECORD_LEGACY_H

#include "systems/cause.h"

/* Return the cause of a failure with the message @error, which may be NULL. */
enum cause legacy__cause(const char *error);

#endif
