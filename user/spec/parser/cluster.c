// SPDX-License-Identifier: GPL-2.0-only
/*
 * cluster.c: the rules for an experiment that is a Kubernetes object. A user who may create one has
 * API permissions, but is not root on every node. The experiment may therefore select pods and
 * addresses, but may not run programs.
 */
#include "spec/experiment/experiment.h"
#include "spec/experiment/schedule.h"
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "spec/parser/passes.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/transport/agent_link.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* --- namespaces ------------------------------------------------------------------------------- */

static bool names_namespace(const struct yaml_node *pods)
{
	const struct yaml_node *fields = yaml__get(pods, "fields");

	return yaml__get(pods, "namespace") || yaml__get(pods, "namespaces") ||
	       yaml__get(pods, "names") || yaml__get(fields, pod_field_names[FIELD_NAMESPACE]);
}

static void fill_namespace(struct reader *r, struct yaml *y, const struct yaml_node *selector)
{
	struct yaml_node *pods = yaml__get(selector, "pods");

	if (!pods || pods->kind != YAML_MAPPING || !pods->n || names_namespace(pods))
		return;
	if (!strcmp(r->ctx->ns, PARSE_SYSTEM_NS)) {
		reader__error(
			r, pods->pos,
			"system pods must be selected explicitly; expected `namespace: " PARSE_SYSTEM_NS
			"`");
		return;
	}
	yaml__put_json(y, pods, "namespace", pods->pos, json_string(r->ctx->ns));
}

/* True for the name of a Service without a namespace, e.g. `dbs`. */
static bool is_service(const char *s, size_t len)
{
	static const char localhost[] = "localhost";

	for (size_t i = 0; i < len; i++)
		if (!isalnum((unsigned char)s[i]) && s[i] != '-')
			return false;
	return len && isalpha((unsigned char)*s) &&
	       (len != strlen(localhost) || strncasecmp(s, localhost, len) != 0);
}

/*
 * Qualifies a bare Service name with the object's namespace, because an agent would otherwise
 * resolve it in its own. The name is the @len bytes at @host, within the value of @key.
 */
static void fill_service(struct reader *r, struct yaml *y, struct yaml_node *map, const char *key,
			 const char *host, size_t len)
{
	const struct yaml_node *old = yaml__get(map, key);

	if (!is_service(host, len))
		return;
	yaml__replace(map, key,
		      yaml__from_json(y, old->pos,
				      json_sprintf("%.*s.%s.svc%s", (int)(host + len - old->text),
						   old->text, r->ctx->ns, host + len)));
}

static void fill_host(struct reader *r, struct yaml *y, struct yaml_node *selector)
{
	const struct yaml_node *n = yaml__get(selector, "host");

	if (n && n->kind == YAML_SCALAR)
		fill_service(r, y, selector, "host", n->text, strlen(n->text));
}

/* [http://][USER:PASSWORD@]HOST[:PORT][/PATH] */
static void fill_url(struct reader *r, struct yaml *y, struct yaml_node *map, const char *key)
{
	const struct yaml_node *n = yaml__get(map, key);
	const char *host = n && n->kind == YAML_SCALAR ? strstr(n->text, "://") : NULL, *at;

	if (!host)
		return;
	host += strlen("://");
	at = memrchr(host, '@', strcspn(host, "/?#"));
	host = at ? at + 1 : host;
	fill_service(r, y, map, key, host, strcspn(host, ":/?#"));
}

/* Qualifies the URLs of all probes and clients below @n. */
static void fill_urls(struct reader *r, struct yaml *y, struct yaml_node *n)
{
	const struct yaml_node *headers = yaml__get(n, "headers");

	if (!n || n->kind == YAML_SCALAR)
		return;
	fill_url(r, y, n, "url");
	fill_url(r, y, n, "http");
	fill_host(r, y, yaml__get(n, "sql"));
	for (size_t i = 0; i < n->n; i++)
		if (n->items[i] != headers)
			fill_urls(r, y, n->items[i]);
}

void parse_cluster_namespaces(struct reader *r, struct yaml *y)
{
	const struct yaml_node *spec = yaml__get(y->root, "spec");
	const struct yaml_node *endpoints = yaml__get(spec, "endpoints");

	if (!r->ctx->ns)
		return;
	fill_urls(r, y, yaml__get(spec, "observe"));
	fill_urls(r, y, yaml__get(spec, "systems"));
	fill_urls(r, y, yaml__get(spec, "invariants"));
	if (!endpoints || endpoints->kind != YAML_MAPPING)
		return;
	for (size_t i = 1; i < endpoints->n; i += 2)
		for (size_t k = 0; k < parse_count(endpoints->items[i]); k++) {
			struct yaml_node *n = endpoints->items[i];
			struct yaml_node *s = n->kind == YAML_SEQUENCE ? n->items[k] : n;
			const struct yaml_node *not = yaml__get(s, "not");

			fill_namespace(r, y, s);
			fill_host(r, y, s);
			for (size_t x = 0; x < parse_count(not ); x++)
				fill_namespace(r, y, reader__item(not, x));
		}
}

/* --- restrictions ----------------------------------------------------------------------------- */

static void check_selector(struct reader *r, const struct selector *s)
{
	static const char *const names[] = {
		[SELECTOR_NODE] = "a lab node",	    [SELECTOR_NETNS] = "netns",
		[SELECTOR_INTERFACE] = "interface", [SELECTOR_PROCESS] = "process",
		[SELECTOR_CGROUP] = "cgroup",	    [SELECTOR_UNIT] = "unit",
		[SELECTOR_CONTAINER] = "container",
	};
	const struct selector_query *t = s->query;

	if (s->kind != SELECTOR_PODS && s->kind != SELECTOR_CIDR && s->kind != SELECTOR_HOST) {
		reader__error(r, s->pos,
			      "`%s` is not available in a cluster; expected pods, cidr or host",
			      names[s->kind]);
		return;
	}
	for (size_t i = 0; t && i < t->n_excludes; i++)
		if (t->excludes[i].kind != t->kind)
			reader__error(
				r, s->pos,
				"`not` of another kind; in a cluster, pods can only exclude pods, and networks only networks");
}

static bool is_partial(const struct experiment *e, size_t endpoint)
{
	bool any = false;

	for (size_t i = 0; endpoint != EDGE_ANY && i < e->endpoints[endpoint].n_selectors; i++)
		any |= e->endpoints[endpoint].selectors[i].query &&
		       selector_query__is_partial(e->endpoints[endpoint].selectors[i].query);
	return any;
}

/* One side of a fault must be whole pods, because a node only knows its own containers. */
static void check_partial_sides(struct reader *r)
{
	const struct experiment *e = r->e;
	bool any = false;

	/* A fault can have a million edges, so they are built only if one can be wrong. */
	for (size_t i = 0; i < e->n_endpoints; i++)
		any |= is_partial(e, i);
	for (size_t i = 0; any && i < e->n_faults && !reader__errors(r); i++) {
		struct edges edges = {0};

		if (fault__is_process(&e->faults[i]) || schedule__edges(e, i, &edges))
			continue;
		for (size_t k = 0; k < edges.n && !reader__errors(r); k++)
			if (is_partial(e, edges.v[k].from) && is_partial(e, edges.v[k].to))
				reader__error(
					r, e->faults[i].pos,
					"both sides select by `container` or `process`, which no single node can resolve; expected one side of whole pods");
		free(edges.v);
	}
}

#define RUNS_AS_ROOT \
	"the program would run as root on the nodes, but users who can create this object may not have that privilege"
#define NO_COMMAND RUNS_AS_ROOT "; expected an exchange by http or tcp"
#define NO_FILE \
	"this is a file on the node, which users who can create this object may not have permission to read"

static void check_system(struct reader *r, const struct custom_system *s)
{
	const struct custom_workload *w = s->workload;

	if (s->has_probe && s->command)
		reader__error(r, s->pos, NO_COMMAND);
	if (w && (w->setup || w->session))
		reader__error(r, w->pos, NO_COMMAND);
	for (size_t i = 0; w && i < w->n_exchanges; i++)
		if (w->exchanges[i].via == VIA_COMMAND)
			reader__error(r, w->exchanges[i].pos, NO_COMMAND);
}

static void reject(struct reader *r, const struct yaml_node *map, const char *key, const char *why)
{
	const struct yaml_node *n = yaml__get(map, key);

	if (n)
		reader__error(r, n->pos, "%s", why);
}

/* Rejects @keys in each item of @list, because they name files on the node. */
static void check_files(struct reader *r, const struct yaml_node *list, const char *const *keys,
			size_t n_keys)
{
	for (size_t i = 0; i < parse_count(list); i++)
		for (size_t k = 0; k < n_keys; k++)
			reject(r, reader__item(list, i), keys[k], NO_FILE);
}

void parse_cluster_check(struct reader *r, const struct yaml *y)
{
	static const char *const role_files[] = {"token_file"};
	static const char *const delay_files[] = {"table"};
	const struct yaml_node *spec = yaml__get(y->root, "spec");
	const struct yaml_node *observe = yaml__get(spec, "observe");
	const struct yaml_node *faults = yaml__get(spec, "faults");
	const struct experiment *e = r->e;

	reject(r, spec, "lab",
	       "a lab is not available in a cluster; expected endpoints that select existing pods");
	if (e->allow_host)
		reject(r, spec, "allowHost",
		       "faults on a node's own network may cut it off; this agent does not permit it");
	for (size_t i = e->n_nodes; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			if (e->endpoints[i].selectors[k].value)
				check_selector(r, &e->endpoints[i].selectors[k]);
	check_partial_sides(r);
	for (size_t i = 0; i < e->n_faults; i++)
		if (e->faults[i].types >> FAULT_COMMAND & 1)
			reader__error(r, e->faults[i].type_pos[FAULT_COMMAND],
				      RUNS_AS_ROOT "; expected a Job that runs it");
	for (size_t i = 0; i < e->n_systems; i++)
		check_system(r, &e->systems[i]);
	for (size_t i = 0; i < e->n_probes; i++) {
		if (e->probes[i].health.exchange.via == VIA_COMMAND)
			reader__error(r, e->probes[i].pos,
				      RUNS_AS_ROOT "; expected `exec`, which runs it in the pod");
		if (agent_link__is_used_by(&e->probes[i].health.exchange) &&
		    e->probes[i].config.every_ns < 500 * NS_PER_MS)
			reader__error(
				r, e->probes[i].pos,
				"each evaluation is a request to the API server; expected `every` of at least 500ms");
		if (!e->probes[i].n_endpoints)
			reader__error(
				r, e->probes[i].pos,
				"the probe would run in the node's network namespace; expected `endpoints` to run it in");
	}
	for (size_t i = 0; i < e->n_workloads; i++)
		if (e->workloads[i].command.line)
			reader__error(r, e->workloads[i].pos, NO_COMMAND);
	check_files(r, yaml__get(observe, "roles"), role_files, ARRAY_SIZE(role_files));
	for (size_t i = 0; i < parse_count(faults); i++)
		check_files(r, yaml__get(reader__item(faults, i), "delay"), delay_files,
			    ARRAY_SIZE(delay_files));
	if (e->capture.on)
		reject(r, observe, "capture",
		       "captured packets would stay on the nodes; expected none, or run chaos there");
}
