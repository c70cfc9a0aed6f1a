// SPDX-License-Identifier: GPL-2.0-only
/* compile_owners.c: owners of processes and cgroups, and who their sockets are at each address. */
#include "inject/datapath/compile_internal.h"

/* A process or cgroup that a member has. */
struct claim {
	uint64_t id; /* pid, or id of the cgroup */
	uint32_t member;
	bool inherit;
};

struct claims {
	struct claim *v;
	size_t n;
};

/* The most owner_idents of one plan. Each needs about 100 bytes of kernel memory. */
#define JOINS_MAX (1 << 20)

ORDER_BY(by_id, struct claim, id, member);

/* The owner for the claims [v, v + n). @inherit: only of those that children inherit. */
static int owner_of(struct compiler *c, const struct claim *v, size_t n, bool inherit,
		    uint32_t *ret)
{
	uint32_t sig = 0, endpoint = CHAOS_ENDPOINT_OTHER;

	*ret = CHAOS_OWNER_NONE;
	for (size_t i = 0; i < n; i++) {
		if (inherit && !v[i].inherit)
			continue;
		sig = compiler__sig_union(c, sig, c->member_sig[v[i].member]);
		if (endpoint == CHAOS_ENDPOINT_OTHER)
			endpoint = c->member_endpoint[v[i].member];
	}
	/* It is on no side of any edge, so it needs no owner. */
	if (!sig)
		return 0;
	/* An owner is identified by its name in reports and its sets. */
	*ret = compiler__put_key(c, &c->num->owners, endpoint, sig) + 1;
	if (*ret > CHAOS_OWNERS_MAX)
		return err__set(
			c->err, -EINVAL,
			"processes of more than %d different kinds are told apart; use larger groups",
			CHAOS_OWNERS_MAX);
	return 0;
}

/* Exempt processes have an owner of their own, whose sockets no fault touches. */
static int make_exempt(struct compiler *c)
{
	static const uint32_t key[] = {UINT32_MAX, UINT32_MAX};

	if (!c->plan->n_exempt_pids)
		return 0;
	c->exempt_owner = numbers__put(&c->num->owners, key, ARRAY_SIZE(key)) + 1;
	if (c->exempt_owner > CHAOS_OWNERS_MAX)
		return err__set(c->err, -EINVAL, "too many kinds of processes");
	for (size_t i = 0; i < c->plan->n_exempt_pids; i++)
		*ARRAY_ADD(c->out->processes, c->out->n_processes) = (struct owner_process){
			.pid = c->plan->exempt_pids[i],
			.owner = c->exempt_owner,
			.inherited_owner = c->exempt_owner,
		};
	return 0;
}

static int add_process(struct compiler *c, const struct claim *v, size_t n)
{
	struct owner_process p = {.pid = (pid_t)v->id};
	int r = owner_of(c, v, n, false, &p.owner) ?: owner_of(c, v, n, true, &p.inherited_owner);

	if (!r && p.owner != CHAOS_OWNER_NONE)
		*ARRAY_ADD(c->out->processes, c->out->n_processes) = p;
	return r;
}

static int add_cgroup(struct compiler *c, const struct claim *v, size_t n)
{
	struct owner_cgroup g = {.id = v->id};
	int r = owner_of(c, v, n, false, &g.owner);

	if (!r && g.owner != CHAOS_OWNER_NONE)
		*ARRAY_ADD(c->out->cgroups, c->out->n_cgroups) = g;
	return r;
}

/* Call @add for all claims to each process or cgroup. */
static int settle(struct compiler *c, const struct claims *l,
		  int (*add)(struct compiler *c, const struct claim *v, size_t n))
{
	struct claim *v = l->v;
	int r = 0;

	if (v)
		qsort(v, l->n, sizeof(*v), by_id);
	for (size_t i = 0, j; i < l->n && !r; i = j) {
		for (j = i + 1; j < l->n && v[j].id == v[i].id;)
			j++;
		r = add(c, v + i, j - i);
	}
	return r;
}

static int make_owners(struct compiler *c)
{
	struct claims processes = {0}, cgroups = {0};
	int r;

	for (uint32_t i = 0; i < c->plan->n_members; i++) {
		const struct dp_member *m = &c->plan->members[i];

		for (size_t k = 0; k < m->n_processes; k++)
			*ARRAY_ADD(processes.v, processes.n) = (struct claim){
				(uint64_t)m->processes[k].pid, i, m->processes[k].inherit};
		for (size_t k = 0; k < m->n_cgroups; k++)
			*ARRAY_ADD(cgroups.v, cgroups.n) = (struct claim){m->cgroups[k], i, true};
	}
	r = settle(c, &processes, add_process) ?: make_exempt(c) ?: settle(c, &cgroups, add_cgroup);
	free(processes.v);
	free(cgroups.v);
	return r;
}

/* The identity of @owner's sockets at addresses of @group_id, with the sides of both. */
static struct chaos_ident join(struct compiler *c, uint32_t owner, uint32_t group_id)
{
	uint32_t sig, endpoint;

	if (owner == c->exempt_owner)
		return (struct chaos_ident){.endpoint = CHAOS_ENDPOINT_OTHER,
					    .group_id = CHAOS_GROUP_EXEMPT};
	/* Sets have the same numbers in every compilation. */
	sig = compiler__sig_union(c, compiler__key_sig(c, &c->num->groups, group_id),
				  compiler__key_sig(c, &c->num->owners, owner - 1));
	endpoint = *(const uint32_t *)intern__get(&c->num->owners, owner - 1, NULL);
	return (struct chaos_ident){
		.endpoint = endpoint,
		.group_id = compiler__group(c, sig, compiler__group_home(c, group_id), endpoint),
	};
}

static int by_join(const void *a, const void *b)
{
	const struct compiled_owner_ident *x = a, *y = b;

	return memcmp(&x->key, &y->key, sizeof(x->key));
}

static int make_joins(struct compiler *c)
{
	_cleanup_free_ uint32_t *groups = xcalloc(c->num->groups.n, sizeof(*groups));
	size_t n_owners = c->num->owners.n, n = 0;

	for (uint32_t i = 0; i < c->num->groups.n && i < c->n_groups; i++)
		if (c->groups[i].of_address || i == CHAOS_GROUP_OTHER)
			groups[n++] = i;
	if (n * n_owners > JOINS_MAX)
		return err__set(
			c->err, -EINVAL,
			"the faults treat %zu groups of processes and %zu groups of addresses differently, which is too many: select larger groups",
			n_owners, n);
	c->joining = true;
	c->out->owner_idents = xcalloc(n * n_owners, sizeof(*c->out->owner_idents));
	for (uint32_t o = 1; o <= n_owners; o++)
		for (size_t i = 0; i < n; i++)
			c->out->owner_idents[c->out->n_owner_idents++] =
				(struct compiled_owner_ident){
					.key = {.owner = o, .group_id = groups[i]},
					.ident = join(c, o, groups[i]),
				};
	qsort(c->out->owner_idents, c->out->n_owner_idents, sizeof(*c->out->owner_idents), by_join);
	return 0;
}

int compiler__owners(struct compiler *c)
{
	return c->plan->by_socket ? make_owners(c) ?: make_joins(c) : 0;
}
