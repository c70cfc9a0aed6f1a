// SPDX-License-Identifier: GPL-2.0-only
#include "cli/loopback.h"

#include "cli/init/services.h"
#include "lib/abi.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "spec/experiment/schedule.h"

#include <netinet/in.h>

static const uint8_t localhost_v4[] = {127, 0, 0, 1};

/* True if @s has only loopback addresses, and among them the one from which local clients send. */
static bool is_localhost(const struct selector *s)
{
	const struct selector_query *q = s->query;
	const struct chaos_addr source = addr__from(AF_INET, localhost_v4);
	struct chaos_addr prefix;

	if (s->kind == SELECTOR_HOST)
		return !strcmp(s->value, "localhost");
	if (s->kind != SELECTOR_CIDR || q->n_excludes)
		return false;
	prefix = addr__from(q->family, q->addr);
	return addr__is_loopback(&prefix) &&
	       (q->family == AF_INET6 ? !addr__is_v4(&prefix)
				      : addr__in(&source, &prefix, 96 + q->prefixlen));
}

/* True if a socket here is bound to a loopback address that @q does not have. */
static bool has_other_address(const struct selector_query *q)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	const struct chaos_addr prefix = addr__from(q->family, q->addr);
	struct error ignored = {0};

	if (snapshot__take("", &s, &ignored))
		return true;
	snapshot__load(&s, SNAPSHOT_SOCKETS);
	for (const struct discover_netns *n = s.netns; n < s.netns + s.n_netns; n++)
		for (size_t i = 0; i < n->n_sockets; i++) {
			const struct chaos_addr a =
				addr__from(n->sockets[i].family, n->sockets[i].local);

			if (addr__is_v4(&a) && addr__is_loopback(&a) &&
			    !addr__in(&a, &prefix, 96 + q->prefixlen))
				return true;
		}
	return false;
}

/* Without a port, 127.0.0.1 may stand for the clients of a server at 127.0.0.2. */
static bool may_select_clients(const struct selector *s, bool servers_here)
{
	if (s->kind != SELECTOR_CIDR || s->ports.n || s->query->family != AF_INET ||
	    s->query->prefixlen == 8)
		return false;
	return !servers_here || has_other_address(s->query);
}

static int check_endpoint(const struct experiment *e, const struct endpoint *ep, struct error *err)
{
	const bool servers_here = !e->has_lab && !e->has_ssh;

	for (const struct selector *s = ep->selectors; s < ep->selectors + ep->n_selectors; s++) {
		_cleanup_free_ char *guess = NULL;
		char port[8] = "";

		if (!is_localhost(s) || may_select_clients(s, servers_here))
			continue;
		if (s->ports.n)
			snprintf(port, sizeof(port), "#%u", s->ports.v[0].lo);
		if (s->ports.n && servers_here)
			guess = app_services__guess(port);
		return err__set(
			err, -EINVAL,
			"%s:%d:%d: `%s` is a loopback address, which the clients have too, so the fault would hit nothing; select the server that listens there%s%s%s",
			e->file, s->pos.line, s->pos.col, s->value,
			guess ? ": " : ", e.g. `comm:NAME", guess ?: port, guess ? "" : "`");
	}
	return 0;
}

int cli__refuse_loopback(const struct experiment *e, struct error *err)
{
	_cleanup_free_ bool *on_edge = xcalloc(e->n_endpoints + 1, sizeof(*on_edge));
	int r = 0;

	/* An endpoint that only a workload, a probe or `except` names is allowed. */
	for (size_t i = 0; i < e->n_faults; i++) {
		struct edges edges = {0};

		if (fault__is_process(&e->faults[i]) || schedule__edges(e, i, &edges))
			continue;
		for (size_t k = 0; k < edges.n; k++) {
			if (edges.v[k].from != EDGE_ANY)
				on_edge[edges.v[k].from] = true;
			if (edges.v[k].to != EDGE_ANY)
				on_edge[edges.v[k].to] = true;
		}
		free(edges.v);
	}
	for (size_t i = 0; i < e->n_endpoints; i++) {
		r = on_edge[i] ? check_endpoint(e, &e->endpoints[i], err) : 0;
		if (r)
			return r;
	}
	return 0;
}
