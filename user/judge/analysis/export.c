// SPDX-License-Identifier: GPL-2.0-only
/* export.c: writes the operations of a workload for other checkers. */
#include "judge/analysis/internal.h"
#include "lib/text.h"

#include <errno.h>
#include <string.h>

int analysis__checked(const struct history *h, const char *name, size_t *ret, struct error *err)
{
	_cleanup_(cleanup_text) struct text all = {0};
	size_t found = 0;

	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct history_workload *w = &h->workloads[i];

		if (!strcmp(w->check, "none"))
			continue;
		text__add(&all, "%s%s", all.n ? ", " : "", w->name);
		if (name && strcmp(w->name, name) != 0)
			continue;
		found++;
		*ret = i;
	}
	if (found == 1)
		return 0;
	if (!all.n)
		return err__set(err, -EINVAL, "this run has no workload with a check");
	if (name)
		return err__set(err, -EINVAL, "no workload `%.60s` has a check; expected one of %s",
				name, all.v);
	return err__set(err, -EINVAL,
			"this run has several workloads; name one with --workload: %s", all.v);
}

int analysis__export(const struct history *h, size_t workload, bool json, FILE *out)
{
	_cleanup_(analysis__free) struct analysis a = {.h = h};

	analysis__begin(h, &a);
	return checks__export(h, workload, a.claims, json, out);
}
