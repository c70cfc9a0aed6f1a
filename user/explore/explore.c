// SPDX-License-Identifier: GPL-2.0-only
#include "explore/explore.h"

#include "lib/cleanup.h"

#include <sys/stat.h>
#include <unistd.h>

static bool uses_value(const struct http_workload *h)
{
	_cleanup_free_ char *message = json_dumps(h->message, JSON_ENCODE_ANY);

	return http_workload__uses(h, "${value}") || strstr(message ?: "", "${value}");
}

bool explore__reuses_labs(const struct experiment *e, const struct explore_options *o)
{
	/*
	 * The checks of chaos avoid the data of earlier runs, but the user's own may not. Without a
	 * check, ${value} starts anew in each run, and a server may take the requests for retries.
	 */
	for (size_t i = 0; i < e->n_workloads; i++)
		if (e->workloads[i].command.line || uses_value(&e->workloads[i].http))
			return false;
	return !e->n_invariants && !o->fresh && !o->cluster.image;
}

int explore__create_directories(const char *out, struct error *err)
{
	_cleanup_free_ char *trials = xasprintf("%s/trials", out),
			    *log = xasprintf("%s/trials.jsonl", out);

	if (mkdir(out, 0777) < 0 && errno != EEXIST)
		return err__set(err, -errno, "cannot create %s: %m", out);
	/* A search replaces what is in it, so it must be empty or that of an earlier one. */
	if (access(log, F_OK) < 0 && rmdir(trials) < 0 && errno == ENOTEMPTY)
		return err__set(err, -EINVAL,
				"%s is not from a search; choose another directory with --out",
				trials);
	if (mkdir(trials, 0777) < 0 && errno != EEXIST)
		return err__set(err, -errno, "cannot create %s: %m", trials);
	return 0;
}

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
