// SPDX-License-Identifier: GPL-2.0-only
#include "explore/variant.h"
#include "lib/cleanup.h"
#include "spec/options/yaml.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

int variant__generate(const char *resolved, const struct variant *v, char **ret, struct error *err)
{
	_cleanup_(yaml__reset) struct yaml y = {0};
	struct yaml_node *spec, *faults = NULL;
	char duration[32], seed[32];
	const json_t *x;
	const char *name;
	struct pos pos;
	int r = yaml__parse(resolved, strlen(resolved), &y, &pos, err);

	if (r)
		return r;
	if (v->faults) {
		r = yaml__parse_included(&y, "faults", v->faults, strlen(v->faults), &faults, &pos,
					 err);
		if (r)
			return r;
	}
	spec = yaml__get(y.root, "spec");
	if (!spec)
		return err__set(err, -EINVAL, "no `spec`");
	snprintf(duration, sizeof(duration), "%" PRId64 "ms", v->duration_ns / 1000000);
	snprintf(seed, sizeof(seed), "%" PRIu64, v->seed);
	json_object_foreach((json_t *)v->without, name, x)
		if (yaml__get(spec, "endpoints"))
			yaml__remove(yaml__get(spec, "endpoints"), name);
	yaml__remove(spec, "faults");
	if (faults)
		yaml__set(&y, spec, "faults", faults);
	yaml__set(&y, spec, "duration", yaml__new_scalar(&y, duration));
	yaml__set(&y, spec, "seed", yaml__new_scalar(&y, seed));
	*ret = yaml__emit(y.root);
	return 0;
}
