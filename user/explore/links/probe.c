// SPDX-License-Identifier: GPL-2.0-only
#include "explore/links/probe.h"

#include "inject/discover/discover.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "record/reader/history.h"
#include "spec/options/ports.h"

#include <string.h>

static bool selects_processes(const struct endpoint *ep)
{
	for (const struct selector *x = ep->selectors; x < ep->selectors + ep->n_selectors; x++)
		if (x->kind == SELECTOR_PROCESS || x->kind == SELECTOR_CGROUP ||
		    x->kind == SELECTOR_UNIT)
			return true;
	return false;
}

static bool is_service(const struct endpoint *ep, const char *user)
{
	for (const struct selector *x = ep->selectors; x < ep->selectors + ep->n_selectors; x++)
		if (!x->query || x->ssh || x->kind == SELECTOR_CIDR ||
		    x->kind == SELECTOR_INTERFACE)
			return false;
	return ep->n_selectors && strcmp(ep->name, user) != 0;
}

static void add_listening_ports(json_t *ports, const struct snapshot *s, uint32_t process)
{
	for (const struct discover_owner *o = s->owners; o < s->owners + s->n_owners; o++) {
		const struct discover_socket *k = &s->netns[o->netns].sockets[o->socket];
		size_t i = 0;

		if (o->process != process || !k->listening || k->proto != DISCOVER_TCP)
			continue;
		while (i < json_array_size(ports) &&
		       json_integer_value(json_array_get(ports, i)) != k->local_port)
			i++;
		if (i == json_array_size(ports) && i < PARSE_PORTS_MAX)
			json_array_append_new(ports, json_integer(k->local_port));
	}
}

static json_t *listening_ports(const struct snapshot *s, const struct endpoint *ep)
{
	json_t *ports = json_array();

	for (size_t i = 0; i < ep->n_selectors; i++) {
		_cleanup_(discover_match__reset) struct discover_match m = {0};
		struct error ignored = {0};

		if (discover__match(s, ep->selectors[i].query, &m, &ignored))
			continue;
		for (size_t k = 0; k < m.n_processes; k++)
			add_listening_ports(ports, s, m.processes[k]);
	}
	return ports;
}

/* The recorder sees a link if both of its ends are namespaces. */
static json_t *possible_callers(const struct experiment *e, const struct endpoint *to,
				const char *user)
{
	json_t *names = json_array();

	for (const struct endpoint *ep = e->endpoints; ep < e->endpoints + e->n_endpoints; ep++)
		if (ep != to && is_service(ep, user) &&
		    (selects_processes(ep) || selects_processes(to)))
			json_array_append_new(names, json_string(ep->name));
	return names;
}

int link_probe__faults(const struct experiment *e, const char *user, json_t **ret,
		       struct error *err)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	int r = snapshot__take("", &s, err);

	if (r)
		return r;
	snapshot__load(&s, SNAPSHOT_SOCKETS);
	*ret = json_array();
	for (const struct endpoint *to = e->endpoints; to < e->endpoints + e->n_endpoints; to++) {
		json_auto_t *from = possible_callers(e, to, user);
		json_auto_t *ports = is_service(to, user) ? listening_ports(&s, to) : NULL;

		if (json_array_size(from) && json_array_size(ports))
			json_array_append_new(
				*ret,
				json_pack("{s:o,s:s,s:s,s:O,s:s,s:{s:s,s:O}}", "name",
					  json_sprintf("probe-%zu", json_array_size(*ret)), "at",
					  "0s", "delay", "1ms", "from", from, "to", to->name,
					  "match", "proto", "tcp", "dports", ports));
	}
	return 0;
}

static void add_link(json_t *links, const char *from, const json_t *fault)
{
	const char *to = json__text(fault, "to", "");
	const json_t *link;
	size_t i;

	json_array_foreach(links, i, link)
		if (!strcmp(json__text(link, "from", ""), from) &&
		    !strcmp(json__text(link, "to", ""), to))
			return;
	json_array_append_new(
		links, json_pack("{s:s,s:s,s:O,s:[],s:s,s:b}", "from", from, "to", to, "ports",
				 json_object_get(json_object_get(fault, "match"), "dports"),
				 "faults", "proto", "tcp", "probed", 1));
}

void link_probe__add_links(const json_t *faults, const struct history *h, json_t *links)
{
	const json_t *fault;
	size_t i;

	json_array_foreach(faults, i, fault)
		for (size_t k = 0; k < h->n_fault_events; k++) {
			const struct history_fault_event *x = &h->fault_events[k];

			if (strcmp(h->faults[x->fault].name, json__text(fault, "name", "")) != 0)
				continue;
			for (const struct history_edge_hits *e = x->edges;
			     e < x->edges + x->n_edges; e++)
				if (e->matched > 0 && e->edge.from != HISTORY_OTHER)
					add_link(links, h->nodes.v[h->endpoint_of[e->edge.from]],
						 fault);
		}
}
