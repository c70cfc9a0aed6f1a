// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/server_ports.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "systems/system.h"

#include <ctype.h>

static void add_port(struct port_list *l, unsigned long port)
{
	if (port && port <= UINT16_MAX)
		*ARRAY_ADD(l->v, l->n) = (struct port_range){(uint16_t)port, (uint16_t)port};
}

static bool follows(const char *text, const char *at, const char *prefix)
{
	const size_t n = strlen(prefix);

	return (size_t)(at - text) >= n && !strncmp(at - n, prefix, n);
}

/* Adds the port of each HOST:PORT and HTTP URL in @text, which may be NULL, that has this @host. */
static void add_ports_of_host(struct port_list *l, const char *text, const char *host)
{
	for (const char *p = text; p && (p = strstr(p, host)); p++) {
		const char *end = p + strlen(host);

		/* A bare name is a host only in a URL. */
		if (*host != '$' && !follows(text, p, "//") && !follows(text, p, "@"))
			continue;
		end += *end == ']';
		if (*end == ':' && isdigit((unsigned char)end[1]))
			add_port(l, strtoul(end + 1, NULL, 10));
		else if (strchr("/?\"' \n", *end) && follows(text, p, "http://"))
			add_port(l, 80);
		else if (strchr("/?\"' \n", *end) && follows(text, p, "https://"))
			add_port(l, 443);
	}
}

struct port_search {
	const struct experiment *e;
	const char *name, *variable; /* of the endpoint: NAME and ${NAME.ip} */
	struct port_list ports;
};

/* @own: the request is made with the endpoint's address as ${ip}. */
static void add_exchange(struct port_search *x, const struct custom_exchange *rq, bool own)
{
	const char *host = rq->sql.host ?: "${ip}";

	if (own)
		add_ports_of_host(&x->ports, rq->text, "${ip}");
	if (rq->via == VIA_SQL && ((own && !strcmp(host, "${ip}")) || !strcmp(host, x->name) ||
				   !strcmp(host, x->variable)))
		add_port(&x->ports, rq->sql.port ?: system__find(rq->sql.system)->store->port);
}

static void add_role(struct port_search *x, const struct probe_spec *w)
{
	const struct custom_system *custom = experiment__system(x->e, w->system);
	const struct system *system = system__find(w->system);

	if (custom) {
		add_ports_of_host(&x->ports, custom->url ?: custom->command, "${ip}");
		add_port(&x->ports, w->config.port ?: custom->port);
	} else if (w->config.url) {
		add_ports_of_host(&x->ports, w->config.url, "${ip}");
	} else if (system) {
		const uint16_t topic_port = w->config.topic ? system->role.topic_port : 0;

		add_port(&x->ports, w->config.port ?: topic_port ?: system->role.port);
	}
}

static void add_workload(struct port_search *x, const struct workload *w)
{
	const struct custom_system *custom = experiment__system(x->e, w->system);
	const struct custom_workload *cw = custom ? custom->workload : NULL;
	const struct system *system = w->system ? system__find(w->system) : NULL;
	const bool own = w->target ? !strcmp(w->target, x->name)
				   : names__contain(w->endpoints, w->n_endpoints, x->name);

	for (size_t i = 0; cw && i < cw->n_exchanges; i++)
		add_exchange(x, &cw->exchanges[i], own);
	if (!own && strcmp(w->resource ?: w->read_from ?: "", x->name) != 0)
		return;
	if (cw) {
		add_ports_of_host(&x->ports, cw->session, "${ip}");
		add_port(&x->ports, cw->port);
	} else if (w->http.url || w->command.line) {
		add_ports_of_host(&x->ports, w->http.url ?: w->command.line, "${ip}");
	} else if (system && system->store) {
		add_port(&x->ports, w->port ?: system->store->port);
	}
}

struct port_list endpoint__server_ports(const struct experiment *e, const struct endpoint *ep)
{
	_cleanup_free_ char *variable = xasprintf("${%s.ip}", ep->name);
	struct port_search x = {.e = e, .name = ep->name, .variable = variable};

	add_ports_of_host(&x.ports, e->resolved, ep->name);
	add_ports_of_host(&x.ports, e->resolved, variable);
	for (size_t i = 0; i < e->n_roles; i++)
		if (names__contain(e->roles[i].endpoints, e->roles[i].n_endpoints, ep->name))
			add_role(&x, &e->roles[i]);
	for (size_t i = 0; i < e->n_probes; i++)
		add_exchange(
			&x, &e->probes[i].health.exchange,
			names__contain(e->probes[i].endpoints, e->probes[i].n_endpoints, ep->name));
	for (size_t i = 0; i < e->n_workloads; i++)
		add_workload(&x, &e->workloads[i]);
	for (size_t i = 0; i < ep->n_selectors; i++)
		for (size_t k = 0; k < ep->selectors[i].ports.n; k++)
			*ARRAY_ADD(x.ports.v, x.ports.n) = ep->selectors[i].ports.v[k];
	return x.ports;
}
