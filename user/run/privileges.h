/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * privileges.h: the capabilities (lib/os/privilege.h) that a run needs at its start and until its
 * end. The man page has the same list.
 */
#ifndef CHAOS_RUN_PRIVILEGES_H
#define CHAOS_RUN_PRIVILEGES_H

#include "spec/experiment/experiment.h"

/* The capabilities without which @e cannot run. */
uint64_t run__privileges(const struct experiment *e);
/*
 * Once everything is attached, drops the capabilities that only the setup needed. Unless
 * @permanently, they can be restored for another run. @has_dir is true if the run has a directory.
 */
int run__drop_privileges(const struct experiment *e, bool has_dir, bool permanently,
			 struct error *err);

#endif
