/* SPDX-License-Identifier: GPL-2.0-only */
#ifndef TESTS_OBSERVE_WORKLOAD_START_H
#define TESTS_OBSERVE_WORKLOAD_START_H

#include "observe/workload/load.h"

/* Prepare a workload, and start its clients. */
static inline int open_and_start(const struct load_config *cfg, struct journal *r,
				 struct load **ret, struct error *err)
{
	struct load *l = NULL;
	int e = load__open(cfg, &l, err);

	if (e)
		return e;
	e = load__start(l, r, err);
	if (e) {
		load__free(l);
		return e;
	}
	*ret = l;
	return 0;
}

#endif
