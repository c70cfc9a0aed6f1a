// SPDX-License-Identifier: GPL-2.0-only
#include "explore/explore.h"

int explore__pool(const struct explore_options *o, size_t jobs, struct pool **ret,
		  struct error *err)
{
	static const char *const chaos[] = {"/proc/self/exe", NULL};

	if (o->cluster.image)
		return cluster__open(&o->cluster, jobs, ret, err);
	*ret = pool__new(chaos, jobs);
	return 0;
}
