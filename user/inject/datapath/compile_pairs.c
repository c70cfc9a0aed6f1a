// SPDX-License-Identifier: GPL-2.0-only
/* compile_pairs.c: from edges between sets to rules for pairs of groups, each at one hook. */
#include "inject/datapath/compile_internal.h"

/* An edge applies to a pair of groups. */
struct use {
	struct chaos_pair_key key;
	uint32_t fault;
	uint32_t watches; /* 1: the edge is for the other direction (chaos_match.watches) */
	uint32_t box;
};

/* struct use and struct compiled_pair both begin with the key. */
#define PAIR_KEY_SIZE offsetof(struct use, fault)
_Static_assert(offsetof(struct compiled_pair, pair) == PAIR_KEY_SIZE &&
		       offsetof(struct compiled_pair, key) == offsetof(struct use, key),
	       "both begin alike");

struct uses {
	struct use *v;
	size_t n;
};

/* The rules of a fault for a list of boxes. They are kept, since many pairs have the same list. */
struct rule_list {
	uint32_t n;
	uint32_t rule[BOXES_MAX];
};

struct rule_lists {
	struct intern keys; /* fault, watches, boxes... */
	struct rule_list *v;
	struct fit_rule *pair; /* of the pair that is being made */
	size_t n_pair;
};

/* set -> groups */
static struct csr make_set_groups(const struct compiler *c)
{
	struct csr_pairs pairs = {0};
	size_t n;

	for (uint32_t i = 0; i < c->num->groups.n; i++) {
		const uint32_t *v = compiler__group_sets(c, i, &n);

		for (size_t j = 0; j < n; j++)
			csr_pairs__add(&pairs, v[j], i);
	}
	return csr__make(c->sets.n, &pairs);
}

/*
 * Is @src behind NAT, so that the device of @dst sees another address of it? If @dst is behind NAT
 * too, neither device sees both real addresses, and the rule stays at the receiver. It also stays
 * there if @dst is only sockets, which are known only at their own device.
 */
static bool is_translated(const struct compiler *c, uint32_t src, uint32_t dst)
{
	return src < c->n_groups && c->groups[src].translated && dst < c->n_groups &&
	       !c->groups[dst].translated && c->groups[dst].of_address &&
	       home__is_here(compiler__group_home(c, src));
}

static int add_use(struct compiler *c, const struct cedge *e, bool watches, uint32_t src,
		   uint32_t dst, struct uses *u)
{
	/* Most faults act at the receiver: its ingress sees addresses after their translation, and
	 * drops without the sender's knowledge. If the side where the fault acts has no hooks of
	 * ours, the other side's act. If another machine's hooks guard it, that machine acts, and
	 * there is no rule here. */
	bool at_sender = c->plan->faults[e->fault].side == CHAOS_AT_SENDER ||
			 is_translated(c, src, dst) ||
			 (e->at_sender && compiler__group_home(c, dst) == HOME_ELSEWHERE);
	uint32_t first = compiler__group_home(c, at_sender ? src : dst);
	uint32_t here = first ? first : compiler__group_home(c, at_sender ? dst : src);
	bool at_receiver = first ? !at_sender : at_sender;

	if (!home__is_here(here))
		return 0;
	if (u->n == COMPILE_PAIRS_MAX)
		return err__set(
			c->err, -EINVAL,
			"the faults need rules for more than %d pairs of endpoints: select larger groups",
			COMPILE_PAIRS_MAX);
	*ARRAY_ADD(u->v, u->n) = (struct use){
		.key = {.src_group = src,
			.dst_group = dst,
			.direction = at_receiver ? CHAOS_INGRESS : CHAOS_EGRESS,
			.scope = (__u16)home__scope(here)},
		.fault = e->fault,
		.watches = watches,
		.box = e->box,
	};
	return 0;
}

struct group_list {
	const uint32_t *v; /* NULL: all groups that are not in @but */
	size_t n;
	uint32_t but;
};

static struct group_list side_groups(const struct compiler *c, const struct csr *set_groups,
				     uint32_t set, uint32_t other)
{
	if (set == SET_ANY)
		return (struct group_list){.n = c->num->groups.n, .but = other};
	return (struct group_list){
		.v = set_groups->v + set_groups->off[set],
		.n = set_groups->off[set + 1] - set_groups->off[set],
	};
}

/* Group @i of the list; false: it is not on this side. */
static bool list_at(const struct compiler *c, const struct group_list *l, size_t i, uint32_t *ret)
{
	*ret = l->v ? l->v[i] : (uint32_t)i;
	return l->v || l->but == SET_ANY || !compiler__group_has(c, *ret, l->but);
}

static int edge_uses(struct compiler *c, const struct csr *set_groups, const struct cedge *e,
		     bool watches, struct uses *u)
{
	struct group_list from = side_groups(c, set_groups, e->from, e->to);
	struct group_list to = side_groups(c, set_groups, e->to, e->from);
	uint32_t s, d, spared = c->spared[e->fault];
	int r = 0;

	for (size_t i = 0; i < from.n && !r; i++) {
		if (!list_at(c, &from, i, &s) || compiler__group_has(c, s, spared))
			continue;
		for (size_t j = 0; j < to.n && !r; j++)
			if (list_at(c, &to, j, &d) && !compiler__group_has(c, d, spared))
				r = add_use(c, e, watches, s, d, u);
	}
	return r;
}

/* --- checks of edges -------------------------------------------------------------------------- */

static bool set_here(const struct compiler *c, uint32_t set)
{
	const uint32_t *v;
	size_t n;

	if (set == SET_ANY)
		return c->in->n_netns > 0;
	v = numbers__get(&c->sets, set, &n);
	for (size_t i = 0; i < n; i++)
		if (c->member_here[v[i]])
			return true;
	return false;
}

static const char *side_name(const struct compiler *c, uint32_t set, char *buf, size_t size)
{
	const uint32_t *v;
	size_t n;

	if (set == SET_ANY)
		return "anybody";
	v = numbers__get(&c->sets, set, &n);
	if (n == 1)
		snprintf(buf, size, "`%s`", c->plan->members[v[0]].name);
	else
		snprintf(buf, size, "`%s` and %zu more", c->plan->members[v[0]].name, n - 1);
	return buf;
}

/* Do several namespaces have a side of the edge? One that is on both is cut from the others. */
static bool has_others(const struct compiler *c, const struct cedge *e)
{
	ssize_t netns = -1;

	for (size_t i = 0; i < c->n_own; i++) {
		const struct own_addr *o = &c->own[i];

		if (netns == (ssize_t)o->netns || (!compiler__group_has(c, o->group_id, e->from) &&
						   !compiler__group_has(c, o->group_id, e->to)))
			continue;
		if (netns >= 0)
			return true;
		netns = (ssize_t)o->netns;
	}
	return false;
}

static int check_edge(struct compiler *c, const struct csr *set_groups, const struct cedge *e)
{
	const struct dp_fault *f = &c->plan->faults[e->fault];
	const bool nobody_here = !c->in->again && !c->plan->dynamic && !set_here(c, e->from) &&
				 !set_here(c, e->to),
		   any = e->from == SET_ANY || e->to == SET_ANY;
	char from[128], to[128], text[64];
	struct conflict k;

	if (nobody_here && any)
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: %s is not on this machine, or only known by its addresses: choose the other side too, as faults act in its network namespace",
			f->name,
			side_name(c, e->from == SET_ANY ? e->to : e->from, from, sizeof(from)));
	if (nobody_here)
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: neither %s nor %s is on this machine: faults act in the network namespace of at least one side",
			f->name, side_name(c, e->from, from, sizeof(from)),
			side_name(c, e->to, to, sizeof(to)));
	if (!(f->rule.types & CHAOS_BIT_PARTITION) || any || e->from == e->to || c->plan->dynamic ||
	    has_others(c, e))
		return 0;
	/* Only a group on both sides can have such an address. */
	for (size_t i = set_groups->off[e->from]; i < set_groups->off[e->from + 1]; i++) {
		if (!compiler__group_has(c, set_groups->v[i], e->to))
			continue;
		if (!compiler__conflict(c, e->from, e->to, &k))
			return 0;
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: %s is in both `%s` and `%s`, which cannot be cut from each other",
			f->name, addr__format_prefix(&k.addr, k.len, text, sizeof(text)),
			c->plan->members[k.from_member].name, c->plan->members[k.to_member].name);
	}
	return 0;
}

/* --- rules ------------------------------------------------------------------------------------ */

/* Key of a rule: what makes it differ from others. */
struct rule_key {
	uint32_t fault, watches;
	struct port_box box;
};

static int make_rules(struct compiler *c, const uint32_t *key, size_t n_key, struct rule_list *ret)
{
	const struct dp_fault *f = &c->plan->faults[key[0]];
	_cleanup_free_ struct port_box *boxes = xcalloc(BOXES_MAX, sizeof(*boxes));
	size_t n = n_key - 2;
	int n_boxes;

	for (size_t i = 0; i < n && n <= BOXES_MAX; i++)
		boxes[i] = *(const struct port_box *)intern__get(&c->boxes, key[2 + i], NULL);
	n_boxes = n <= BOXES_MAX ? port_boxes__disjoint(boxes, n) : -E2BIG;
	if (n_boxes < 0)
		return err__set(
			c->err, -EINVAL,
			"fault `%s`: its edges between the same endpoints have too many different ports",
			f->name);
	ret->n = (uint32_t)n_boxes;
	for (uint32_t i = 0; i < ret->n; i++) {
		const struct rule_key rule = {.fault = key[0], .watches = key[1], .box = boxes[i]};

		ret->rule[i] = intern__put(&c->num->rules, &rule, sizeof(rule));
	}
	return 0;
}

/* The rules for the uses [0, n) of one fault on one pair. */
static int rules_for(struct compiler *c, struct rule_lists *l, const struct use *u, size_t n,
		     const struct rule_list **ret)
{
	_cleanup_free_ uint32_t *key = xmalloc((n + 2) * sizeof(*key));
	size_t n_key = 2, had = l->keys.n;
	uint32_t id;
	int r;

	key[0] = u[0].fault;
	key[1] = u[0].watches;
	for (size_t i = 0; i < n; i++)
		if (n_key == 2 || key[n_key - 1] != u[i].box)
			key[n_key++] = u[i].box;
	id = intern__put(&l->keys, key, n_key * sizeof(*key));
	if (id == had) {
		ARRAY_ADD(l->v, had);
		r = make_rules(c, key, n_key, &l->v[id]);
		if (r)
			return r;
	}
	*ret = &l->v[id];
	return 0;
}

static int by_key(const void *a, const void *b)
{
	const struct use *x = a, *y = b;

	return memcmp(x, y, PAIR_KEY_SIZE) ?: COMPARE_3(fault, watches, box);
}

/* An endpoint in the group. A group of an earlier compilation may have none now. */
static const char *group_name(const struct compiler *c, uint32_t group_id)
{
	return c->num->endpoint_names[group_id < c->n_groups ? c->groups[group_id].endpoint
							     : CHAOS_ENDPOINT_OTHER];
}

/* Make the pair for the uses from @i on that have the same key. @ret: the first use after them. */
static int make_pair(struct compiler *c, struct rule_lists *l, const struct uses *u, size_t i,
		     size_t *ret)
{
	struct compiled_pair *p = &c->out->pairs[c->out->n_pairs++];
	const struct rule_list *rules = NULL;
	size_t j;
	int r;

	memcpy(p, &u->v[i], PAIR_KEY_SIZE);
	l->n_pair = 0;
	for (; i < u->n && !memcmp(&u->v[i], p, PAIR_KEY_SIZE); i = j) {
		for (j = i + 1; j < u->n && u->v[j].fault == u->v[i].fault &&
				u->v[j].watches == u->v[i].watches &&
				!memcmp(&u->v[j], p, PAIR_KEY_SIZE);)
			j++;
		r = rules_for(c, l, &u->v[i], j - i, &rules);
		if (r)
			return r;
		for (uint32_t k = 0; k < rules->n; k++)
			*ARRAY_ADD(l->pair, l->n_pair) =
				(struct fit_rule){u->v[i].fault, rules->rule[k]};
	}
	*ret = i;
	if (!compiler__fit(c, l->pair, l->n_pair, &p->pair))
		return 0;
	return err__set(
		c->err, -EINVAL,
		"more than %d rules at the same time for packets from `%s` to `%s`; a packet can meet %d",
		CHAOS_RULES_PER_PAIR, group_name(c, p->key.src_group),
		group_name(c, p->key.dst_group), CHAOS_RULES_PER_PAIR);
}

static int make_pairs(struct compiler *c, struct uses *u)
{
	struct rule_lists l = {0};
	size_t i = 0;
	int r = 0;

	if (u->n)
		qsort(u->v, u->n, sizeof(*u->v), by_key);
	c->out->pairs = xcalloc(u->n, sizeof(*c->out->pairs));
	while (i < u->n && !r)
		r = make_pair(c, &l, u, i, &i);
	intern__reset(&l.keys);
	free(l.v);
	free(l.pair);
	return r;
}

static void put_ports(const struct port_set *s, struct chaos_port_range *ret, __u8 *ret_n)
{
	memset(ret, 0, CHAOS_PORTS_PER_MATCH * sizeof(*ret));
	memcpy(ret, s->r, s->n * sizeof(*ret));
	*ret_n = (__u8)s->n;
}

/*
 * If a fault has several rules for different ports, they must not draw the same random numbers. The
 * seed depends only on the ports, so that each run of the plan draws the same.
 */
static uint64_t rule_seed(const struct dp_fault *f, const struct port_box *box)
{
	if (port_box__all(box))
		return f->rule.seed;
	return f->rule.seed ^ (hash__update(0, box, sizeof(*box)) * 0x9e3779b97f4a7c15ULL);
}

static void emit_rules(struct compiler *c)
{
	struct rule_key key;

	c->out->rules = xcalloc(c->num->rules.n, sizeof(*c->out->rules));
	for (uint32_t i = 0; i < c->num->rules.n; i++) {
		struct chaos_rule *rule = &c->out->rules[i];
		const struct dp_fault *f;

		memcpy(&key, intern__get(&c->num->rules, i, NULL), sizeof(key));
		f = &c->plan->faults[key.fault];
		*rule = f->rule;
		rule->fault = key.fault;
		rule->match.watches = key.watches;
		rule->seed = rule_seed(f, &key.box);
		if (f->table)
			rule->delay.table = dp_plan__table_offset(c->plan, key.fault);
		put_ports(&key.box.sport, rule->match.sport, &rule->match.n_sport);
		put_ports(&key.box.dport, rule->match.dport, &rule->match.n_dport);
	}
	c->out->n_rules = c->num->rules.n;
}

int compiler__pairs(struct compiler *c)
{
	struct csr set_groups = make_set_groups(c);
	struct uses u = {0};
	int r = 0;

	for (size_t i = 0; i < c->n_edges && !r; i++) {
		r = check_edge(c, &set_groups, &c->edges[i])
			    ?: edge_uses(c, &set_groups, &c->edges[i], false, &u);
		/* Whether an answer matches depends on its request: read that too. */
		if (!r && c->plan->faults[c->edges[i].fault].rule.match.flags & CHAOS_MATCH_HTTP) {
			struct cedge back = c->edges[i];

			back.from = c->edges[i].to;
			back.to = c->edges[i].from;
			r = edge_uses(c, &set_groups, &back, true, &u);
		}
	}
	if (!r)
		compiler__loopback(c, &set_groups);
	if (!r)
		r = make_pairs(c, &u);
	if (!r)
		emit_rules(c);
	free(u.v);
	csr__reset(&set_groups);
	return r;
}
