// SPDX-License-Identifier: GPL-2.0-only
/* pods.c: label requirements, and the sampling of pods. */
#include "spec/selector/selector.h"

#include "lib/algo/hash.h"
#include "lib/algo/rng.h"

#include <string.h>

const char *const label_operator_names[4] = {"In", "NotIn", "Exists", "DoesNotExist"};
const char *const pick_modes[5] = {"all", "one", "fixed", "fixed-percent", "random-max-percent"};
const char *const pod_field_names[5] = {"metadata.name", "metadata.namespace", "spec.nodeName",
					"status.phase", "status.podIP"};
const char *const pod_phase_names[5] = {"Pending", "Running", "Succeeded", "Failed", "Unknown"};

/* --- labels ----------------------------------------------------------------------------------- */

bool label_requirement__matches(const struct label_requirement *x, const char *const *labels,
				size_t n_labels)
{
	size_t len = strlen(x->key);
	const char *value = NULL;
	bool in = false;

	for (size_t i = 0; i < n_labels && !value; i++)
		if (!strncmp(labels[i], x->key, len) && labels[i][len] == '=')
			value = labels[i] + len + 1;
	for (size_t i = 0; i < x->n_values && value && !in; i++)
		in = !strcmp(value, x->values[i]);
	switch (x->op) {
	case OPERATOR_IN:
		return in;
	case OPERATOR_NOT_IN:
		return !in;
	case OPERATOR_EXISTS:
		return value;
	case OPERATOR_DOES_NOT_EXIST:
		return !value;
	}
	return false;
}

/* --- sampling --------------------------------------------------------------------------------- */

static uint64_t hash(uint64_t seed, const char *a, const char *b)
{
	uint64_t h = hash__update(HASH_INIT, a, strlen(a) + 1);
	struct rng rng = rng__fork(seed, hash__update(h, b, strlen(b) + 1));

	return rng__next(&rng);
}

uint64_t pod_pick__rank(uint64_t seed, const char *salt, const char *pod)
{
	return hash(seed, salt, pod);
}

static size_t percent_of(size_t n, uint64_t percent)
{
	return (n * percent + 99) / 100;
}

size_t pod_pick__count(const struct pod_pick *p, size_t n, uint64_t seed, const char *salt)
{
	struct rng rng = {.state = hash(seed, salt, "")};
	size_t count = n;

	switch (p->mode) {
	case PICK_ALL:
		break;
	case PICK_ONE:
		count = 1;
		break;
	case PICK_FIXED:
		count = p->value;
		break;
	case PICK_FIXED_PERCENT:
		count = percent_of(n, p->value);
		break;
	case PICK_RANDOM_PERCENT:
		count = percent_of(n, p->value ? 1 + rng__below(&rng, p->value) : 0);
		break;
	}
	return count < n ? count : n;
}
