// SPDX-License-Identifier: GPL-2.0-only
#include "spec/parser/context.h"
#include "spec/experiment/experiment.h"
#include "spec/faults/endpoint_set.h"
#include "spec/options/reader.h"
#include "lib/cleanup.h"
#include "lib/array.h"
#include "lib/memory.h"

#include <stdio.h>
#include <string.h>

#define LAB_CLIENT "client"

struct endpoint *parse_new_endpoint(struct reader *r, const struct yaml_node *name)
{
	struct endpoint *ep = ARRAY_ADD(r->e->endpoints, r->e->n_endpoints);
	struct endpoint_scope *names = r->endpoints;
	size_t n = names->n;

	ep->name = xstrdup(name->text);
	ep->pos = name->pos;
	*ARRAY_ADD(names->used, n) = false;
	*ARRAY_ADD(names->v, names->n) = ep->name;
	/* Lab nodes are the first endpoints. */
	names->n_default = r->e->n_nodes ? r->e->n_nodes : names->n;
	return ep;
}

void parse_new_node(struct reader *r, const struct yaml_node *key)
{
	struct lab_node *node = ARRAY_ADD(r->e->nodes, r->e->n_nodes);
	struct endpoint *ep = parse_new_endpoint(r, key);
	struct selector *s = ARRAY_ADD(ep->selectors, ep->n_selectors);

	node->name = xstrdup(key->text);
	node->pos = key->pos;
	s->kind = SELECTOR_NODE;
	s->value = xstrdup(key->text);
	s->pos = key->pos;
}

/* A lab has no route to this machine, so its default is one more node. No fault samples it. */
static void define_default_endpoint(struct reader *r, struct pos pos)
{
	const size_t n_default = r->endpoints->n_default;
	struct parse_context *ctx = r->ctx;
	struct yaml_node key = {.kind = YAML_SCALAR, .pos = pos};
	const char *base = r->e->n_nodes ? LAB_CLIENT : "localhost";

	key.text = strcpy(ctx->default_endpoint, base);
	for (int i = 2; experiment__endpoint(r->e, key.text); i++)
		snprintf(key.text, sizeof(ctx->default_endpoint), "%s-%d", base, i);
	if (r->e->n_nodes)
		parse_new_node(r, &key);
	else
		parse_new_endpoint(r, &key);
	r->endpoints->n_default = n_default;
}

void parse_default_endpoint(struct reader *r, struct pos pos, char ***names, size_t *n_names)
{
	if (!*r->ctx->default_endpoint)
		define_default_endpoint(r, pos);
	r->ctx->unused_client = NULL;
	*ARRAY_ADD(*names, *n_names) = xstrdup(r->ctx->default_endpoint);
}

/* Returns the first scalar within @n that is @text, or NULL. */
static const struct yaml_node *find_scalar(const struct yaml_node *n, const char *text)
{
	const struct yaml_node *found = yaml__is(n, text) ? n : NULL;

	for (size_t i = 0; n && n->kind != YAML_SCALAR && i < n->n && !found; i++)
		found = find_scalar(n->items[i], text);
	return found;
}

void parse_client_of_fault(struct reader *r, const struct yaml_node *fault)
{
	static const char *const sets[] = {"from", "to", "except", "partition"};

	for (size_t i = 0; i < ARRAY_SIZE(sets) && r->e->n_nodes; i++) {
		const struct yaml_node *at = find_scalar(yaml__get(fault, sets[i]), LAB_CLIENT);

		if (!at || experiment__endpoint(r->e, LAB_CLIENT))
			continue;
		define_default_endpoint(r, at->pos);
		r->ctx->unused_client = at;
	}
}

void parse_check_client(struct reader *r)
{
	if (r->ctx->unused_client && !r->n_errors)
		reader__error(
			r, r->ctx->unused_client->pos,
			"nothing runs in `client`; expected a workload without `endpoints`, or a lab node of that name");
}

size_t parse_count(const struct yaml_node *n)
{
	return !n ? 0 : n->kind == YAML_SEQUENCE ? n->n : 1;
}

const struct lab_node *parse_find_node(const struct experiment *e, const char *name)
{
	size_t i = INDEX_OF(e->nodes, e->n_nodes, name, name);

	return i < e->n_nodes ? &e->nodes[i] : NULL;
}

void parse_report_duplicate(struct reader *r, struct pos pos, const char *what, const char *name,
			    struct pos first)
{
	reader__error(r, pos, "a second %s `%s`; the first is on line %d%s%s", what, name,
		      first.line, first.file ? " of " : "", first.file ? first.file : "");
}

/* True if the endpoint has a network namespace in which a probe or client can run. */
static bool has_netns(const struct endpoint *ep)
{
	for (size_t i = 0; i < ep->n_selectors; i++)
		switch (ep->selectors[i].kind) {
		case SELECTOR_NODE:
		case SELECTOR_NETNS:
		case SELECTOR_PODS:
		case SELECTOR_CONTAINER:
			return true;
		default:
			/*
			 * On another machine, probes and clients run in the namespace of the
			 * selected processes.
			 */
			if (ep->selectors[i].ssh)
				return true;
		}
	return false;
}

/* True if probes and clients run in the namespace of its processes, without being among them. */
static bool is_process_endpoint(const struct endpoint *ep)
{
	for (const struct selector *s = ep->selectors; s < ep->selectors + ep->n_selectors; s++)
		if (s->kind == SELECTOR_PROCESS || s->kind == SELECTOR_CGROUP ||
		    s->kind == SELECTOR_UNIT)
			return !has_netns(ep);
	return false;
}

const char *parse_process_endpoint(const struct experiment *e, char *const *names, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct endpoint *ep = experiment__endpoint(e, names[i]);

		if (ep && is_process_endpoint(ep))
			return names[i];
	}
	return NULL;
}

/* Returns the value within @n that names the endpoint @name as a server, or NULL. */
static const struct yaml_node *find_server(const struct yaml_node *n, const char *name)
{
	static const char *const keys[] = {"target", "read_from", "resource", "host"};
	const struct yaml_node *found = NULL;

	if (n->kind == YAML_SCALAR)
		return endpoint__is_named_in(name, n->text) ? n : NULL;
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		if (yaml__is(yaml__get(n, keys[i]), name))
			return yaml__get(n, keys[i]);
	for (size_t i = 0; i < n->n && !found; i++)
		found = find_server(n->items[i], name);
	return found;
}

void parse_check_own_server(struct reader *r, const struct yaml_node *n, char *const *names,
			    size_t n_names)
{
	const char *own = parse_process_endpoint(r->e, names, n_names);

	for (size_t i = 0; own && i < r->e->n_endpoints; i++) {
		const char *other = r->e->endpoints[i].name;
		const struct yaml_node *at = strcmp(other, own) ? find_server(n, other) : NULL;

		if (at)
			return reader__error(
				r, at->pos,
				"`%s` selects processes, so a fault between it and `%s` would not affect these requests; omit `endpoints` to send them from this machine, or name a netns or a container there",
				own, other);
	}
}

bool parse_check_servers(struct reader *r, const struct yaml_node *n, size_t endpoint)
{
	const struct endpoint *ep = &r->e->endpoints[endpoint];

	for (size_t i = 0; ep->n_selectors > 1 && i < ep->n_selectors; i++) {
		/* Under a second name, the record would not show that faults on the node hit it. */
		if (ep->selectors[i].kind == SELECTOR_NODE) {
			reader__error(
				r, n->pos,
				"`%s` has the lab node %s among other selectors; expected each node by its own name",
				ep->name, ep->selectors[i].value);
			return false;
		}
		if (selector__is_address(&ep->selectors[i])) {
			reader__error(
				r, n->pos,
				"`%s` has the address %s among other selectors, where it would not be probed or used; expected an endpoint of its own for that address",
				ep->name, ep->selectors[i].value);
			return false;
		}
	}
	return true;
}

void parse_netns_endpoints(struct reader *r, const struct yaml_node *n, void *field)
{
	char ***names = field;
	size_t *n_names = option__length(r->option, field);
	size_t count = reader__list(r, n, "an endpoint or a list of them");

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *item = reader__item(n, i);
		size_t index = endpoint_scope__find(r, item);

		if (index == SIZE_MAX || !parse_check_servers(r, item, index))
			continue;
		/* A server at an address is reached from this machine. */
		if (!has_netns(&r->e->endpoints[index]) &&
		    (r->ctx->scope != EXPERIMENT_LOCAL ||
		     !(endpoint__is_address(&r->e->endpoints[index]) ||
		       is_process_endpoint(&r->e->endpoints[index])))) {
			reader__error(
				r, item->pos,
				"`%s` has no network namespace to run in; expected %s", item->text,
				r->ctx->scope == EXPERIMENT_LOCAL
					? "a lab node, a netns, pods, a container, processes or one address; without `endpoints` it runs on this machine"
					: "pods");
			continue;
		}
		for (size_t j = 0; j < *n_names && index != SIZE_MAX; j++)
			if (!strcmp((*names)[j], item->text))
				index = SIZE_MAX;
		if (index == SIZE_MAX)
			reader__error(r, item->pos, "`%s` is in this list twice", item->text);
		else
			*ARRAY_ADD(*names, *n_names) = xstrdup(item->text);
	}
}
