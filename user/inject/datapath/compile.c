// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/compile_internal.h"

void compile_numbers__reset(struct compile_numbers *n)
{
	intern__reset(&n->groups);
	intern__reset(&n->rules);
	intern__reset(&n->owners);
	intern__reset(&n->endpoints);
	free(n->endpoint_names);
	*n = (struct compile_numbers){0};
}

void compiled__reset(struct compiled *c)
{
	free(c->idents);
	free(c->prefixes);
	free(c->owner_idents);
	free(c->processes);
	free(c->cgroups);
	free(c->pairs);
	free(c->rules);
	free(c->hooks);
	free(c->endpoints);
	*c = (struct compiled){0};
}

static void compiler__reset(struct compiler *c)
{
	intern__reset(&c->sets);
	intern__reset(&c->boxes);
	intern__reset(&c->sigs);
	csr__reset(&c->netns_places);
	free(c->member_endpoint);
	free(c->place_endpoint);
	free(c->member_netns);
	free(c->by_socket);
	free(c->edges);
	free(c->spared);
	intern__reset(&c->fitted);
	free(c->fits);
	free(c->member_sig);
	free(c->member_here);
	free(c->own);
	free(c->entries);
	free(c->groups);
	free(c->lo_needed);
}

/*
 * A device has a group even while it has no address: packets that are identified by their hook
 * alone belong to it (multicast, DHCP). The group must exist before rules are made.
 */
static void device_groups(struct compiler *c)
{
	struct chaos_ident ident;

	for (size_t i = 0; i < c->in->n_netns; i++)
		for (size_t j = 0; j < c->in->netns[i].scan->n_links; j++)
			compiler__device(c, i, &c->in->netns[i].scan->links[j], &ident);
}

static void copy_endpoint_names(struct compiler *c)
{
	const size_t size = c->num->n_endpoint_names * sizeof(*c->out->endpoints);

	c->out->endpoints = xmalloc(size);
	memcpy(c->out->endpoints, c->num->endpoint_names, size);
	c->out->n_endpoints = c->num->n_endpoint_names;
}

static int compile_all(struct compiler *c)
{
	int r;

	if (c->in->n_netns > COMPILE_NETNS_MAX)
		return err__set(c->err, -EINVAL, "more than %d network namespaces",
				COMPILE_NETNS_MAX);
	r = compiler__sides(c) ?: compiler__idents(c);
	if (r)
		return r;
	device_groups(c);
	r = compiler__owners(c) ?: compiler__pairs(c);
	if (r)
		return r;
	compiler__hooks(c);
	copy_endpoint_names(c);
	return 0;
}

int compile(const struct compile_input *in, struct compile_numbers *numbers, struct compiled *ret,
	    struct error *err)
{
	_cleanup_(cleanup_compiled) struct compiled out = {0};
	struct compiler c = {.in = in, .plan = in->plan, .num = numbers, .out = &out, .err = err};
	int r = compile_all(&c);

	compiler__reset(&c);
	if (r)
		return r;
	*ret = out;
	out = (struct compiled){0};
	return 0;
}
