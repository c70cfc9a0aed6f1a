/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * loopback.h: refuses faults on 127.0.0.1 and ::1. Both ends of a local connection have that address,
 * and so does every namespace, so it identifies no server and the fault would hit nothing. Another
 * address, such as 127.0.0.2, does work, because its clients still send from 127.0.0.1.
 */
#ifndef CHAOS_CLI_LOOPBACK_H
#define CHAOS_CLI_LOOPBACK_H

#include "spec/experiment/experiment.h"

/* Returns -EINVAL with the position of the selector, and a selector that works. */
int cli__refuse_loopback(const struct experiment *e, struct error *err);

#endif
