// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/endpoint_set.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"
#include "lib/text.h"

#include <ctype.h>
#include <string.h>

/* Errors list the valid names if there are at most this many. */
#define LISTED_MAX 8

static const char *expected_names(const struct endpoint_scope *names, char *buf, size_t size)
{
	struct text t = text__in(buf, size);

	if (!names->n)
		return "; the experiment has no `lab` and no `endpoints`";
	if (names->n > LISTED_MAX)
		return "; expected a lab node or a name of `endpoints`";
	text__add(&t, "; expected ");
	for (size_t i = 0; i < names->n; i++)
		text__add(&t, "%s%s", i ? ", " : "", names->v[i]);
	return buf;
}

size_t endpoint_scope__find(struct reader *r, const struct yaml_node *n)
{
	const struct endpoint_scope *names = r->endpoints;
	char found[DESCRIPTION_SIZE], hint[HINT_SIZE], list[256];
	const char *colon;

	if (!yaml__is_string(n)) {
		reader__expected(r, n, "an endpoint's name");
		return SIZE_MAX;
	}
	for (size_t i = 0; i < names->n; i++)
		if (!strcmp(names->v[i], n->text))
			return i;
	colon = strchr(n->text, ':');
	for (size_t i = 0; colon && isdigit((unsigned char)colon[1]) && i < names->n; i++) {
		if (strlen(names->v[i]) != (size_t)(colon - n->text) ||
		    strncmp(names->v[i], n->text, (size_t)(colon - n->text)) != 0)
			continue;
		reader__invalid(
			r, n, "has a port; expected `%s`, and in a fault `match: {ports: [%.16s]}`",
			names->v[i], colon + 1);
		return SIZE_MAX;
	}
	if (colon) {
		reader__error(
			r, n->pos,
			"%s is a selector; name it under `endpoints`, as in `endpoints: {db: %.64s}`, and use that name here",
			reader__describe(n, found), n->text);
		return SIZE_MAX;
	}
	reader__hint(r, n->text, names->v, names->n, hint);
	reader__error(r, n->pos, "unknown endpoint %s%s", reader__describe(n, found),
		      *hint ? hint : expected_names(names, list, sizeof(list)));
	return SIZE_MAX;
}

void endpoint_set__add(const struct reader *r, struct endpoint_set *set, size_t i)
{
	*ARRAY_ADD(set->names, set->n) = xstrdup(r->endpoints->v[i]);
}

void endpoint_set__reset(struct endpoint_set *set)
{
	for (size_t i = 0; i < set->n; i++)
		free(set->names[i]);
	free(set->names);
	*set = (struct endpoint_set){0};
}

static void add_named(struct reader *r, const struct yaml_node *n, bool exclusive,
		      struct endpoint_set *ret)
{
	size_t i = endpoint_scope__find(r, n);

	if (i == SIZE_MAX)
		return;
	for (size_t j = 0; j < ret->n; j++) {
		if (!strcmp(ret->names[j], n->text)) {
			reader__error(r, n->pos, "`%s` is in this list twice", n->text);
			return;
		}
	}
	if (exclusive && r->endpoints->used[i]) {
		reader__error(r, n->pos, "`%s` is in two sets of this partition", n->text);
		return;
	}
	endpoint_set__add(r, ret, i);
	r->endpoints->used[i] |= exclusive;
}

static bool can_sample(const struct endpoint_scope *names, size_t index)
{
	for (size_t i = 0; names->except && i < names->except->n; i++)
		if (!strcmp(names->except->names[i], names->v[index]))
			return false;
	return !names->used[index];
}

/* The indices of the endpoints to sample from, among `of` or the default set. */
static size_t *candidates(struct reader *r, const struct yaml_node *of, size_t *ret_n)
{
	_cleanup_free_ size_t *v = xcalloc(r->endpoints->n + 1, sizeof(*v));
	size_t n = 0, listed = of ? reader__list(r, of, "names to sample from") : 0;

	if (of && !listed)
		return NULL;
	for (size_t i = 0; i < listed; i++) {
		size_t index = endpoint_scope__find(r, reader__item(of, i));

		if (index == SIZE_MAX)
			return NULL;
		for (size_t j = 0; j < n; j++) {
			if (v[j] != index)
				continue;
			reader__error(r, reader__item(of, i)->pos, "`%s` is in this list twice",
				      reader__item(of, i)->text);
			return NULL;
		}
		if (n < r->endpoints->n && can_sample(r->endpoints, index))
			v[n++] = index;
	}
	for (size_t i = 0; !of && i < r->endpoints->n_default; i++) {
		if (can_sample(r->endpoints, i))
			v[n++] = i;
	}
	*ret_n = n;
	return TAKE_PTR(v);
}

const char *const fault_role_names[] = {"leader", "holder", "follower", NULL};

static const struct option_def random_options[] = {
	OPTION("random", MANUAL, .value_type = OPTION_UINT, .lo = 1, .hi = LIST_MAX, .example = "1",
	       .help = "Number of endpoints to sample with the seed, again for each occurrence of `every`. With `role: follower`, the number of followers."),
	OPTION("of", MANUAL, .value_type = OPTION_STRING, .forms = FORM_SCALAR | FORM_LIST,
	       .example = "[a, b, c]", .help = "Endpoints to sample from."),
	OPTION("role", MANUAL, .value_type = OPTION_STRING, .choices = fault_role_names,
	       .example = "leader",
	       .help = "Selects the endpoints that have this role when the fault starts. They must be listed in `observe.roles`."),
	OPTION("resource", MANUAL, .value_type = OPTION_STRING, .example = "redis-main",
	       .help = "With `role`: the resource that the role refers to. Required if several are observed."),
	OPTION("follow", MANUAL, .value_type = OPTION_BOOL, .def = "false",
	       .help = "With `role`: move the fault if another endpoint takes over the role while it is active."),
};

/* clang-format off */
static const struct cel_rule policy[] = {
	{CEL_COUNT("'random', 'role'") " > 0 && (has(self.role) || !has(self.follow))", "expected `random`, or `role` and optionally `follow`"},
	ENDPOINTS_RULE("'of'", "`of`"),
	/* With a single endpoint of pods, the sample is of its pods, whose number is not known here. */
	{"has(self.role) || int(self.random) <= size(has(self.of) ? " CEL_LIST("self.of") " : variables.endpoints.map(e, e))"
	 " || has(self.of) && size(" CEL_LIST("self.of") ") == 1 && " CEL_LIST("self.of") ".map(n, variables.endpoints[n])"
	 ".all(e, type(e) == map && has(e.pods) && !has(e.pick))",
	 "`random` is more than the endpoints to sample from"},
	{CEL_IF("'role'", "variables.roles.exists_one(r, r.resource == " CEL_GET("resource", "r.resource") ")"),
	 "`role` needs a role probe in `observe.roles`, and its `resource` if there are several"},
	{0},
};
/* clang-format on */

const struct option_table endpoint_set__options =
	KEYS("a random set", "An endpoint name, a list of names, a random sample, or a role.",
	     random_options, .scalar = NAME_PATTERN, .policy = policy);

/* Samples without replacement, using a partial Fisher-Yates shuffle. */
static void add_random(struct reader *r, const struct yaml_node *n, bool exclusive,
		       struct endpoint_set *ret)
{
	_cleanup_free_ size_t *v = NULL;
	const struct yaml_node *count = yaml__get(n, "random");
	size_t n_v = 0;
	uint64_t wanted;

	if (!reader__table(r, n, &endpoint_set__options, ret))
		return;
	if (!count)
		reader__error(r, n->pos, "a random set needs `random`");
	else
		reader__reject_key(r, n, "follow", "requires `role`");
	if (!count || !reader__u64(r, count, 1, LIST_MAX, &wanted))
		return;
	v = candidates(r, yaml__get(n, "of"), &n_v);
	if (!v)
		return;
	if (wanted > n_v) {
		reader__error(r, count->pos, "random: %llu of %zu remaining endpoints",
			      (unsigned long long)wanted, n_v);
		return;
	}
	ret->random = true;
	for (size_t i = 0; i < wanted; i++) {
		size_t j = i + (size_t)rng__below(&r->endpoints->rng, n_v - i);
		size_t drawn = v[j];

		v[j] = v[i];
		v[i] = drawn;
		endpoint_set__add(r, ret, drawn);
		r->endpoints->used[drawn] |= exclusive;
	}
}

void endpoint_set__read(struct reader *r, const struct yaml_node *n, void *set)
{
	endpoint_set__parse(r, n, false, set);
}

void endpoint_set__read_except(struct reader *r, const struct yaml_node *n, void *set)
{
	endpoint_set__parse(r, n, false, set);
	r->endpoints->except = set;
}

void endpoint_set__parse(struct reader *r, const struct yaml_node *n, bool exclusive,
			 struct endpoint_set *ret)
{
	size_t count;

	if (n->kind == YAML_MAPPING) {
		add_random(r, n, exclusive, ret);
		return;
	}
	count = reader__list(r, n, "a name, a list of names or {random: N}");
	for (size_t i = 0; i < count; i++)
		add_named(r, reader__item(n, i), exclusive, ret);
}
