// SPDX-License-Identifier: GPL-2.0-only
#include "explore/explore.h"

int explore__pool(const struct explore_options *o, size_t jobs, struct pool **ret,
		  struct error *err)
{
	static const char *const chaos[] = {"/proc/self/exe", NULL};
	int r = 0;

	if (o->cluster.image)
		r = cluster__open(&o->cluster, jobs, ret, err);
	else
		*ret = pool__new(chaos, jobs);
	if (r)
		return r;
	(*ret)->watch = o->watch;
	return 0;
}
