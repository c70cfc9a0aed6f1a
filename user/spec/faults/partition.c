// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"
#include "spec/faults/endpoint_set.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"

#include <string.h>

/* Two different majorities need at least three endpoints. */
#define RING_MIN 3

static void add_group(struct reader *r, const struct yaml_node *n, void *partition)
{
	struct partition *p = partition;

	endpoint_set__parse(r, n, true, ARRAY_ADD(p->groups, p->n_groups));
}

/* Parses a list of 2 to @max sets. */
static void read_groups(struct reader *r, const struct yaml_node *n, struct partition *p,
			size_t max)
{
	if (n->kind != YAML_SEQUENCE) {
		reader__expected(r, n, "a list of sets, e.g. [[a], [b, c]]");
		return;
	}
	if (n->n < 2 || n->n > max) {
		reader__error(r, n->pos, "%zu sets; expected %s", n->n,
			      max == 2 ? "two" : "at least two");
		return;
	}
	for (size_t i = 0; i < n->n; i++)
		add_group(r, n->items[i], p);
}

static void read_halves(struct reader *r, const struct yaml_node *n, void *partition)
{
	read_groups(r, n, partition, 2);
}

static void read_many(struct reader *r, const struct yaml_node *n, void *partition)
{
	read_groups(r, n, partition, LIST_MAX);
}

/*
 * Splits the remaining endpoints, or those in `of`, into two halves in order. If their number is
 * odd, the first half is the smaller one.
 */
static void fill_bridge(struct reader *r, const struct yaml_node *n, struct partition *p)
{
	const struct yaml_node *of = yaml__get(n, "of");
	struct endpoint_set rest = {0};
	size_t errors = reader__errors(r);

	if (of) {
		endpoint_set__parse(r, of, true, &rest);
	} else {
		for (size_t i = 0; i < r->endpoints->n_default; i++) {
			if (!r->endpoints->used[i])
				endpoint_set__add(r, &rest, i);
		}
	}
	if (rest.n < 2 && reader__errors(r) == errors)
		reader__error(
			r, n->pos,
			"a bridge between %zu other endpoints; expected at least two, and in `bridge` only what both halves reach: `{bridge: b, of: [a, c]}`",
			rest.n);
	for (size_t half = 0; half < 2; half++) {
		struct endpoint_set *group = ARRAY_ADD(p->groups, p->n_groups);
		size_t from = half ? rest.n / 2 : 0, to = half ? rest.n : rest.n / 2;

		group->random = rest.random;
		for (size_t i = from; i < to; i++)
			*ARRAY_ADD(group->names, group->n) = TAKE_PTR(rest.names[i]);
	}
	endpoint_set__reset(&rest);
}

static void read_ring(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct partition *p = obj;
	struct endpoint_set *group = ARRAY_ADD(p->groups, p->n_groups);
	size_t errors = reader__errors(r);

	if (yaml__is(n, "all")) {
		for (size_t i = 0; i < r->endpoints->n_default; i++)
			endpoint_set__add(r, group, i);
	} else {
		endpoint_set__parse(r, n, true, group);
	}
	if (group->n < RING_MIN && reader__errors(r) == errors)
		reader__error(r, n->pos, "a ring of %zu; expected at least %d endpoints", group->n,
			      RING_MIN);
}

static const struct option_def simplex_options[] = {
	OPTION("from", CUSTOM, .required = true, .parse = add_group, .sub = &endpoint_set__options,
	       .forms = ENDPOINT_SET_FORMS, .help = "Endpoints whose packets are dropped."),
	OPTION("to", CUSTOM, .required = true, .parse = add_group, .sub = &endpoint_set__options,
	       .forms = ENDPOINT_SET_FORMS, .help = "Destinations of the dropped packets."),
};

/* clang-format off */
static const struct cel_rule simplex_policy[] = {
	ENDPOINTS_RULE("'from', 'to'", "`from` or `to`"),
	{CEL_EACH("'from'", "!(v in " CEL_LIST("self.to") ")"), "an endpoint is in both `from` and `to`"},
	{0},
};
/* clang-format on */

static const struct option_table simplex =
	KEYS("a simplex", "One-way partition: the reverse direction stays open.", simplex_options,
	     .policy = simplex_policy);

#define SET(k, h, ...)                                                                             \
	OPTION(k, CUSTOM, .sub = &endpoint_set__options, .forms = ENDPOINT_SET_FORMS, .help = (h), \
	       __VA_ARGS__)

static const struct option_def options[] = {
	SET("isolate",
	    "Isolates these endpoints from all other peers. Their members still reach each other.",
	    .parse = add_group),
	OPTION("halves", CUSTOM, .parse = read_halves, .sub = &endpoint_set__options,
	       .forms = ENDPOINT_SET_FORMS | FORM_EACH, .items_min = 2, .items_max = 2,
	       .example = "[[a], [b, c]]", .help = "Two sets that cannot reach each other."),
	OPTION("groups", CUSTOM, .parse = read_many, .sub = &endpoint_set__options,
	       .forms = ENDPOINT_SET_FORMS | FORM_EACH, .items_min = 2,
	       .example = "[[a], [b], [c]]", .help = "Sets that cannot reach each other."),
	SET("bridge",
	    "These endpoints reach all others, which are split into two halves that cannot reach each other.",
	    .parse = add_group),
	SET("majorities_ring",
	    "Each of these endpoints reaches a majority, but no two reach the same majority.",
	    .parse = read_ring),
	OPTION("simplex", TABLE, .sub = &simplex),
	OPTION("of", MANUAL, .sub = &endpoint_set__options, .forms = ENDPOINT_SET_FORMS,
	       .help = "With `bridge`: the endpoints to split into halves."),
	FIELD("l2", BOOL, partition, l2, .def = "false",
	      .help = "Also drop ARP and neighbour discovery, like an unplugged cable."),
};

/* The kinds of partition come first in options, in the order of enum partition_kind. */
#define N_KINDS 6

static void read_partition(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	struct partition *p = &f->partition;
	const size_t kinds = reader__count(n, options, N_KINDS), errors = reader__errors(r);

	for (size_t i = 0; i < N_KINDS; i++)
		if (yaml__get(n, options[i].key))
			p->kind = PARTITION_ISOLATE + (unsigned int)i;
	if (kinds > 1) {
		reader__error(
			r, n->pos,
			"%zu forms of partition; expected one of isolate, halves, groups, bridge, majorities_ring, simplex",
			kinds);
		return;
	}
	if (!reader__table(r, n, &fault_type__partition.options, p))
		return;
	if (!kinds && reader__errors(r) == errors)
		reader__error(
			r, n->pos,
			"a partition needs one of isolate, halves, groups, bridge, majorities_ring or, for one direction, `simplex: {from: db, to: web}`");
	if (kinds && !yaml__get(n, "bridge"))
		reader__reject_key(r, n, "of",
				   "requires `bridge`; {random: N, of: [...]} has its own");
	if (yaml__get(n, "bridge") && reader__errors(r) == errors)
		fill_bridge(r, n, p);
}

static void check_combination(struct reader *r, const struct yaml_node *fault,
			      const struct fault *f)
{
	fault_type__check_alone(r, fault, CHAOS_FAULT_PARTITION);
	if (f->partition.l2 && !match__is_any(&f->match))
		reader__reject_key(r, fault, "match",
				   "cannot be combined with `l2: true`, because ARP has no ports");
}

static bool drops_all(const struct fault *f)
{
	(void)f;
	return true;
}

static void describe(const struct fault *f, struct text *t)
{
	static const char *const kinds[] = {
		[PARTITION_ISOLATE] = "isolates ",
		[PARTITION_HALVES] = "splits ",
		[PARTITION_GROUPS] = "splits ",
		[PARTITION_BRIDGE] = "bridge ",
		[PARTITION_MAJORITIES_RING] = "majorities ring of ",
		[PARTITION_SIMPLEX] = "one way ",
	};
	const struct partition *p = &f->partition;

	text__add(t, "partition: %s", kinds[p->kind]);
	for (size_t i = 0; i < p->n_groups; i++) {
		if (i)
			text__add(t, "%s",
				  p->kind == PARTITION_SIMPLEX		  ? " -> "
				  : p->kind == PARTITION_BRIDGE && i == 1 ? " between "
									  : " | ");
		for (size_t k = 0; k < p->groups[i].n; k++)
			text__add(t, "%s%s", k ? "," : "", p->groups[i].names[k]);
	}
	if (p->l2)
		text__add(t, ", ARP and neighbour discovery too");
}

/* Only the delay line sees individual wire packets. There, a partition is 100% loss. */
static int compile(const struct fault *f, struct fault_compilation *c)
{
	struct chaos_match *m = &c->rule->match;

	if (f->partition.l2)
		m->flags |= CHAOS_MATCH_NEIGHBOUR;
	if (!(m->flags & CHAOS_MATCH_LENGTH) && !(m->tcp_mask & CHAOS_TCP_UNREPLICATED) &&
	    !m->nth && !m->first && !m->after)
		return 0;
	c->rule->types = CHAOS_BIT_LOSS;
	c->rule->loss.probability.p = (struct chaos_param){1ULL << 32, 1ULL << 32};
	return 0;
}

/* clang-format off */
static const struct foreign_spelling foreign_partition_keys[] = {
	{"between sides nodes from to source target", "use `halves: [[web], [db]]`, or `simplex: {from: web, to: db}` for one direction"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule policy[] = {
	{CEL_COUNT("'isolate', 'halves', 'groups', 'bridge', 'majorities_ring', 'simplex'") " == 1",
	 "expected exactly one of isolate, halves, groups, bridge, majorities_ring and simplex"},
	ENDPOINTS_RULE("'isolate', 'bridge', 'of'", "`isolate`, `bridge` or `of`"),
	{"['halves', 'groups'].all(k, !(k in self) || [self[k].map(s, " CEL_LIST("s") ".filter(n, type(n) != map))]"
	 ".all(sets, self[k].all(s, s != [] && !({} in " CEL_LIST("s") ")) && sets.all(s, s.all(n, type(n) != list && string(n) in variables.endpoints && s.exists_one(m, m == n) && sets.exists_one(t, n in t)))))",
	 "unknown endpoint in `halves` or `groups`, or one that is listed twice; expected names of spec.endpoints"},
	{"type(self.majorities_ring) == map || [self.majorities_ring == 'all' ? variables.endpoints.map(e, e) : " CEL_LIST("self.majorities_ring") "]"
	 ".all(l, size(l) >= 3 && l.all(n, n in variables.endpoints && l.exists_one(m, m == n)))",
	 "`majorities_ring` needs at least 3 different names of spec.endpoints"},
	{CEL_IF("'of'", "has(self.bridge) && (type(self.of) == map || size(" CEL_LIST("self.of") ") >= 2) && "
		CEL_EACH("'of'", "!(v in " CEL_LIST("self.bridge") ")")),
	 "`of` requires `bridge`, and at least two other endpoints"},
	{0},
};
/* clang-format on */

const struct fault_type fault_type__partition = {
	.options = KEYS(
		"a partition", "Partitions the network between endpoints.", options,
		.foreign = foreign_partition_keys,
		.example =
			"`{halves: [[web], [db]]}`, `{isolate: db}` or, for one direction, `{simplex: {from: db, to: web}}`",
		.policy = policy),
	.offset = offsetof(struct fault, partition),
	.read = read_partition,
	.check_combination = check_combination,
	.drops_all = drops_all,
	.describe = describe,
	.compile = compile,
	.forms = {{NULL, NULL, "", {NULL}}},
	.flags = {"l2"},
	.examples = {{"drop all packets between two endpoints",
		      "partition --from netns:a --to netns:b"},
		     {"isolate one endpoint", "partition --isolate netns:a"}},
};
