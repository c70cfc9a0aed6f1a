// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/servers.h"

#include "judge/analysis/traffic.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <arpa/nameser.h>
#include <ctype.h>
#include <netinet/in.h>
#include <string.h>

void servers__reset(struct trial_servers *p)
{
	for (size_t i = 0; i < p->n; i++) {
		free(p->v[i].name);
		free(p->v[i].ports.v);
	}
	free(p->member_ports.v);
	free(p->v);
	free(p->resource);
	*p = (struct trial_servers){0};
}

static bool equal_but_for_numbers(const char *a, const char *b)
{
	static const char digits[] = "0123456789";

	for (;; a++, b++) {
		a += strspn(a, digits);
		b += strspn(b, digits);
		if (*a != *b || !*a)
			return *a == *b;
	}
}

/*
 * True if @a and @b are numbered replicas. The program alone says too little, since two services
 * may both be run by python3, and a fault on one of a class stands for a fault on all.
 */
static bool are_equivalent(const struct lab_node *a, const struct lab_node *b)
{
	bool same = equal_but_for_numbers(a->name, b->name) && a->n_run == b->n_run &&
		    a->n_files == b->n_files && a->n_env == b->n_env;

	for (size_t i = 0; same && i < a->n_run; i++)
		same = equal_but_for_numbers(a->run[i], b->run[i]);
	for (size_t i = 0; same && i < a->n_files; i++)
		same = equal_but_for_numbers(a->files[i].template, b->files[i].template);
	for (size_t i = 0; same && i < a->n_env; i++)
		same = equal_but_for_numbers(a->env[i], b->env[i]);
	return same;
}

/* True if @resource had a leader. */
static bool had_leader(const json_t *control, const char *resource)
{
	const json_t *r;
	size_t i;

	json_array_foreach(json_object_get(json_object_get(control, "split_brain"), "resources"), i,
			   r)
		if (!strcmp(json__text(r, "resource", ""), resource))
			return json_array_size(json_object_get(r, "claims"));
	return false;
}

/* True if one of the @n @endpoints selects @node. It need not have the name of the node. */
static bool selects(const struct experiment *e, char *const *endpoints, size_t n, const char *node)
{
	for (size_t i = 0; i < n && endpoints[i]; i++) {
		const struct endpoint *x = experiment__endpoint(e, endpoints[i]);

		for (size_t k = 0; x && k < x->n_selectors; k++)
			if (x->selectors[k].kind == SELECTOR_NODE &&
			    !strcmp(x->selectors[k].value, node))
				return true;
	}
	return false;
}

static bool is_member(const struct experiment *e, const struct probe_spec *probe, const char *node)
{
	return probe && selects(e, probe->endpoints, probe->n_endpoints, node);
}

static bool is_name_char(char c)
{
	return isalnum((unsigned char)c) || c == '-' || c == '_';
}

static bool mentions(const char *text, const char *node)
{
	for (const char *p = text; p && (p = strstr(p, node)); p++)
		if ((p == text || !is_name_char(p[-1])) && !is_name_char(p[strlen(node)]))
			return true;
	return false;
}

/* True if no workload and no expectation tells the nodes @a and @b apart. */
static bool are_used_alike(const struct experiment *e, const char *a, const char *b)
{
	bool same = true;

	for (const struct workload *w = e->workloads; w < e->workloads + e->n_workloads; w++) {
		char *const servers[] = {w->target, w->read_from, w->resource};

		for (size_t i = 0; i < ARRAY_SIZE(servers); i++)
			same &= selects(e, servers + i, 1, a) == selects(e, servers + i, 1, b);
		same &= selects(e, w->endpoints, w->n_endpoints, a) ==
			selects(e, w->endpoints, w->n_endpoints, b);
		same &= mentions(w->http.url, a) == mentions(w->http.url, b);
	}
	for (size_t i = 0; i < e->n_expect; i++)
		same &= mentions(e->expect[i].text, a) == mentions(e->expect[i].text, b);
	return same;
}

static size_t count_members(const struct experiment *e, const struct probe_spec *probe)
{
	size_t n = 0;

	for (size_t i = 0; i < e->n_nodes; i++)
		n += e->nodes[i].n_run && is_member(e, probe, e->nodes[i].name);
	return n;
}

/*
 * Find the resource with the most servers in the lab among those that had a leader. The first one
 * wins a tie.
 */
static const struct probe_spec *find_resource(const struct experiment *e, const json_t *control)
{
	const struct probe_spec *found = NULL;

	for (size_t i = 0; i < e->n_roles; i++)
		if (had_leader(control, e->roles[i].resource) &&
		    count_members(e, &e->roles[i]) > (found ? count_members(e, found) : 1))
			found = &e->roles[i];
	return found;
}

static bool has_role(const struct experiment *e, const char *node)
{
	for (size_t i = 0; i < e->n_roles; i++)
		if (is_member(e, &e->roles[i], node))
			return true;
	return false;
}

void servers__find(const struct experiment *e, const json_t *control, struct trial_servers *ret)
{
	const struct probe_spec *probe = find_resource(e, control);
	struct trial_servers p = {.v = xcalloc(e->n_nodes + 1, sizeof(*p.v)),
				  .resource = probe ? xstrdup(probe->resource) : NULL,
				  .several_resources = e->n_roles > 1};

	for (size_t i = 0; i < e->n_nodes; i++) {
		const struct lab_node *node = &e->nodes[i];
		struct trial_server *x = &p.v[p.n];
		size_t k = 0;

		p.has_other_nodes |= probe && !is_member(e, probe, node->name);
		if (!node->n_run)
			continue;
		while (!are_equivalent(&e->nodes[k], node) ||
		       !are_used_alike(e, e->nodes[k].name, node->name))
			k++;
		/* Its role in another resource may differ from that of its equals. */
		if (probe && !is_member(e, probe, node->name) && has_role(e, node->name))
			k = i;
		/* Use the class of the first equivalent node, or a new one. */
		x->class = (unsigned int)p.n_classes;
		for (size_t j = 0; j < p.n; j++)
			if (!strcmp(p.v[j].name, e->nodes[k].name))
				x->class = p.v[j].class;
		p.n_classes += x->class == p.n_classes;
		x->member = is_member(e, probe, node->name);
		x->name = xstrdup(node->name);
		p.n_members += x->member;
		p.n++;
	}
	*ret = p;
}

static struct trial_server *find_server(const struct trial_servers *p, const char *name)
{
	for (size_t i = 0; i < p->n; i++)
		if (!strcmp(p->v[i].name, name))
			return &p->v[i];
	return NULL;
}

static void add_port(struct server_ports *ports, unsigned int port)
{
	for (size_t i = 0; i < ports->n; i++)
		if (ports->v[i] == port)
			return;
	*ARRAY_ADD(ports->v, ports->n) = port;
}

/*
 * Without a listening socket or a SYN, the recorder takes the lower port of a packet for that of the
 * service. If that is a client's, it is soon gone, and a trial on it would hit nothing.
 */
static bool is_service_port(const struct history *h, uint16_t port)
{
	const struct history_bins *first = NULL;

	if (port < EPHEMERAL_PORT_MIN)
		return true;
	for (const struct history_bins *b = h->bins; b && b < h->bins + h->n_bins; b++) {
		if (b->port != port)
			continue;
		if (b->counts[BINS_SYN] || (first && first->start_ns != b->start_ns))
			return true;
		first = b;
	}
	return false;
}

/* With only one port, its protocols may still separate the replication from the heartbeats. */
static void split_by_protocol(struct server_ports *ports, const struct history *h)
{
	const unsigned int port = ports->n == 1 ? ports->v[0] : 0;
	bool tcp = false, udp = false;

	for (size_t i = 0; port && i < h->n_bins; i++) {
		tcp |= h->bins[i].port == (int)port && h->bins[i].proto == IPPROTO_TCP;
		udp |= h->bins[i].port == (int)port && h->bins[i].proto == IPPROTO_UDP;
	}
	if (!tcp || !udp)
		return;
	ports->v[0] = PORT_OF(port, IPPROTO_TCP);
	add_port(ports, PORT_OF(port, IPPROTO_UDP));
}

/*
 * A lab has no outside, so UDP to an address that is no node is multicast or broadcast, unless it is
 * for a name server.
 */
static void add_multicast_ports(struct trial_servers *p, const struct history *h)
{
	for (const struct history_bins *b = h->bins; b && b < h->bins + h->n_bins; b++) {
		struct trial_server *from;

		if (b->client == HISTORY_OTHER || b->server != HISTORY_OTHER ||
		    b->proto != IPPROTO_UDP || !b->port || b->port == NS_DEFAULTPORT ||
		    !is_service_port(h, (uint16_t)b->port))
			continue;
		from = find_server(p, history__node(h, h->endpoint_of[b->client]));
		if (from)
			add_port(&from->ports, (unsigned int)b->port);
		if (from && from->member)
			add_port(&p->member_ports, (unsigned int)b->port);
	}
}

static double packets_of(const struct history *h, const char *name)
{
	double n = 0;

	for (const struct history_bins *b = h->bins; b && b < h->bins + h->n_bins; b++) {
		const int ends[] = {b->client, b->server};

		for (size_t i = 0; i < ARRAY_SIZE(ends); i++) {
			if (ends[i] != HISTORY_OTHER &&
			    !strcmp(history__node(h, h->endpoint_of[ends[i]]), name))
				n += bins__sum(b, BINS_PACKETS);
		}
	}
	return n;
}

void servers__prefer_busy(struct trial_servers *p, const struct history *h)
{
	_cleanup_free_ double *packets = xcalloc(p->n + 1, sizeof(*packets));

	for (size_t i = 0; i < p->n; i++) {
		const struct trial_server x = p->v[i];
		size_t first = 0;

		if (x.member)
			continue;
		while (p->v[first].member || p->v[first].class != x.class)
			first++;
		packets[i] = packets_of(h, x.name);
		if (packets[i] <= 2 * packets[first])
			continue;
		packets[first] = packets[i];
		p->v[i] = p->v[first];
		p->v[first] = x;
	}
}

void servers__add_ports(struct trial_servers *p, const struct history *h, const json_t *links)
{
	const json_t *link, *x;
	size_t i, k;

	json_array_foreach(links, i, link) {
		struct trial_server *from = find_server(p, json__text(link, "from", "")),
				    *to = find_server(p, json__text(link, "to", ""));

		if (!from || !to)
			continue;
		json_array_foreach(json_object_get(link, "ports"), k, x) {
			const uint16_t port = (uint16_t)json_integer_value(x);

			if (!is_service_port(h, port))
				continue;
			add_port(&from->ports, port);
			add_port(&to->ports, port);
			if (from->member || to->member)
				add_port(&p->member_ports, port);
		}
	}
	add_multicast_ports(p, h);
	for (i = 0; i < p->n; i++)
		split_by_protocol(&p->v[i].ports, h);
	split_by_protocol(&p->member_ports, h);
}
