/* SPDX-License-Identifier: GPL-2.0-only */
/* policy.h: a fixture for the admission policies that an agent has seen. */
#ifndef TESTS_K8S_POLICY_H
#define TESTS_K8S_POLICY_H

#include "k8s/pods/access.h"

/* Record the policy @name and its binding as created at @time, or with NULL as deleted. */
static inline void put_policy(json_t *grants, const char *name, const char *time)
{
	json_auto_t *obj =
		json_pack("{s:{s:s,s:s*}}", "metadata", "name", name, "creationTimestamp", time);

	for (size_t k = 0; k < ACCESS_ADMISSION_KINDS; k++) {
		access__update_admission(grants, k, obj, !time);
		access__update_admission(grants, k, NULL, false);
	}
}

#endif
