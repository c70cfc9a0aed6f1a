/* SPDX-License-Identifier: GPL-2.0-only */
/* programs.h: checks that the programs of probes and workloads are installed. */
#ifndef CHAOS_CLI_CHECK_PROGRAMS_H
#define CHAOS_CLI_CHECK_PROGRAMS_H

#include "lib/error.h"
#include "spec/experiment/experiment.h"

/*
 * Returns -ENOENT if a probe, a workload or a `setup` of @e that runs on this machine names a
 * program that is not in PATH. A path is checked too, unless a lab, an action or another `setup` may
 * create that file.
 */
int programs__check(const struct experiment *e, struct error *err);

#endif
