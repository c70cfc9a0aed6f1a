// SPDX-License-Identifier: GPL-2.0-only
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/selector.h"
#include "spec/chaosmesh/statuscheck.h"
#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "lib/cleanup.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct chaosmesh_kind_ops *const kinds[CHAOSMESH_KINDS] = {
	[CHAOSMESH_NETWORK] = &chaosmesh_network_ops,
	[CHAOSMESH_POD] = &chaosmesh_pod_ops,
	[CHAOSMESH_DNS] = &chaosmesh_dns_ops,
	[CHAOSMESH_HTTP] = &chaosmesh_http_ops,
};

const char *const chaosmesh_kinds[CHAOSMESH_KINDS] = {"NetworkChaos", "PodChaos", "DNSChaos",
						      "HTTPChaos"};
const char *const chaosmesh_keys[CHAOSMESH_KINDS] = {"networkChaos", "podChaos", "dnsChaos",
						     "httpChaos"};

int chaosmesh__find_kind(const char *name)
{
	for (int i = 0; i < CHAOSMESH_KINDS; i++)
		if (!strcmp(name, chaosmesh_kinds[i]))
			return i;
	return -1;
}

static const struct {
	const char *kind, *what;
} unsupported_kinds[] = {
	{"StressChaos", "CPU and memory stress"},
	{"IOChaos", "file I/O fault injection"},
	{"TimeChaos", "clock skew"},
	{"KernelChaos", "kernel fault injection"},
	{"JVMChaos", "JVM fault injection"},
	{"BlockChaos", "block device fault injection"},
	{"AWSChaos", "cloud VM fault injection"},
	{"AzureChaos", "cloud VM fault injection"},
	{"GCPChaos", "cloud VM fault injection"},
	{"CloudStackVMChaos", "cloud VM fault injection"},
	{"PhysicalMachineChaos", "fault injection on hosts outside the cluster"},
};

const char *chaosmesh__unsupported_kind_at(size_t i)
{
	return i < ARRAY_SIZE(unsupported_kinds) ? unsupported_kinds[i].kind : NULL;
}

const char *chaosmesh__unsupported_kind(const char *kind)
{
	for (size_t i = 0; i < ARRAY_SIZE(unsupported_kinds); i++)
		if (!strcmp(kind, unsupported_kinds[i].kind))
			return unsupported_kinds[i].what;
	return NULL;
}

void chaosmesh__read_type(struct reader *r, const struct yaml_node *n, void *type)
{
	const char *text = n->kind == YAML_SCALAR ? n->text : "",
		   *what = chaosmesh__unsupported_kind(text);

	*(int *)type =
		what ? -1 : reader__enum(r, n, "type of fault", chaosmesh_kinds, CHAOSMESH_KINDS);
	if (what)
		reader__error(
			r, n->pos,
			"%s is %s, which chaos does not support; expected NetworkChaos, PodChaos, DNSChaos or HTTPChaos",
			text, what);
}

bool chaosmesh_fault__is_kill(const struct chaosmesh_fault *c)
{
	return c->kind == CHAOSMESH_POD && c->pod.action != POD_FAILURE;
}

int64_t chaosmesh_fault__duration(const struct chaosmesh_fault *c)
{
	if (!c->duration_ns && chaosmesh_fault__is_kill(c))
		return CHAOSMESH_KILL_NS;
	return c->duration_ns;
}

void chaosmesh_fault__read(struct reader *r, const struct yaml_node *n, enum chaosmesh_kind kind,
			   struct chaosmesh_fault *c)
{
	const struct chaosmesh_kind_ops *ops = kinds[kind];
	const size_t before = reader__errors(r);

	c->kind = kind;
	c->pos = n->pos;
	/* Fields are only checked against each other if each of them is valid. */
	if (!reader__table(r, n, ops->table, c) || reader__errors(r) != before)
		return;
	chaosmesh_side__check_value(r, n, &c->source);
	if (ops->validate)
		ops->validate(r, n, c);
	if (reader__errors(r) != before)
		return;
	chaosmesh_side__check(r, &c->source, NULL);
	chaosmesh_side__check(r, &c->target, "target");
	if (ops->check_supported)
		ops->check_supported(r, c);
}

static struct chaosmesh_endpoint_names name_endpoints(size_t n)
{
	struct chaosmesh_endpoint_names names;
	char suffix[12] = "";

	if (n)
		snprintf(suffix, sizeof(suffix), "-%u", (unsigned int)n + 1);
	snprintf(names.source, sizeof(names.source), "selected%s", suffix);
	snprintf(names.target, sizeof(names.target), CHAOSMESH_TARGET_ENDPOINT "%s", suffix);
	snprintf(names.external, sizeof(names.external), "external%s", suffix);
	return names;
}

/*
 * An object of a few kilobytes can expand to millions of values, because each step of a Workflow
 * repeats its selector and adds a fault for each of its names.
 */
static bool is_too_large(struct chaosmesh_output *out, const struct chaosmesh_fault *c)
{
	const size_t names = c->dns.patterns.n + c->pod.containers.n;

	if (out->faults->n + (names ? names : 1) > FAULTS_MAX)
		reader__error(out->r, c->pos, "more than %d faults", FAULTS_MAX);
	else if (out->endpoints->weight + out->faults->weight > YAML_WEIGHT_MAX)
		reader__error(out->r, c->pos, "more than %d values after expanding all steps",
			      YAML_WEIGHT_MAX);
	else
		return false;
	return true;
}

void chaosmesh_fault__emit(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
			   const struct chaosmesh_timing *t)
{
	const struct chaosmesh_endpoint_names names = name_endpoints(out->n);

	if (is_too_large(out, c))
		return;
	chaosmesh_check__add_namespaces(out, c);
	out->n++;
	chaosmesh_side__emit(out, c, &c->source, names.source);
	kinds[c->kind]->emit(out, c, &names, t);
}

void chaosmesh_fault__reset(struct chaosmesh_fault *c)
{
	for (size_t i = 0; i < c->n_externals; i++) {
		free(c->externals[i].addr);
		free(c->externals[i].host);
	}
	free(c->externals);
	chaosmesh_side__reset(&c->source);
	chaosmesh_side__reset(&c->target);
	free(c->rate.rate);
	free(c->bandwidth.rate);
	chaosmesh_strings__reset(&c->pod.containers);
	chaosmesh_strings__reset(&c->dns.patterns);
	free(c->http.header);
	free(c->http.path);
	free(c->http.method);
	free(c->name);
	free(c->ns);
	*c = (struct chaosmesh_fault){0};
}
