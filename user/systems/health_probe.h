/* SPDX-License-Identifier: GPL-2.0-only */
/* health_probe.h: what a probe with health_probe_ops knows beyond its samples. */
#ifndef CHAOS_SYSTEMS_HEALTH_PROBE_H
#define CHAOS_SYSTEMS_HEALTH_PROBE_H

#include "systems/role.h"

/* Returns whether the last result is from data that is too old to be final, and newer may come. */
bool health_probe__awaits_data(const struct role_probe *role);

#endif
