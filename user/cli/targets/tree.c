// SPDX-License-Identifier: GPL-2.0-only
/* tree.c: namespaces, groups and processes as a tree, wrapped to the terminal. */
#include "cli/printable.h"
#include "cli/targets/targets.h"

#include "lib/cleanup.h"

#include <arpa/inet.h>
#include <langinfo.h>
#include <stdarg.h>
#include <string.h>

enum {
	MAX_ROWS = 6,  /* processes per group, without --all */
	MAX_PEERS = 4, /* per process */
	MAX_LISTENS = 8,
	COL_PID = 7,
	COL_COMM = 16,
	COL_USER = 10,
	TRAFFIC_AT = 3 + COL_PID + 2 + COL_COMM + 1 + COL_USER + 1,
};

struct tree_printer {
	size_t width; /* 0: unlimited */
	bool colour, utf8;
	size_t at;	    /* current column */
	size_t indent;	    /* indent of a wrapped line */
	const char *prefix; /* tree lines at the left of a wrapped line */
	bool at_line_start; /* at the indent, so the next word needs no space */
};

#define BOLD "\033[1m"
#define DIM "\033[2m"
#define CYAN "\033[36m"
#define GREEN "\033[32m"

static const char *prefix(const struct tree_printer *p, bool last)
{
	return last ? "   " : p->utf8 ? "\u2502  " : "|  ";
}

static const char *branch(const struct tree_printer *p, bool last)
{
	if (p->utf8)
		return last ? "\u2514\u2500 " : "\u251c\u2500 ";
	return last ? "`- " : "|- ";
}

static void put(struct tree_printer *p, const char *style, const char *s)
{
	if (p->colour && style)
		printf("%s%s\033[0m", style, s);
	else
		printf("%s", s);
	p->at += printable__width(s);
}

static void end_line(struct tree_printer *p)
{
	printf("\n");
	p->at = 0;
}

static void pad(struct tree_printer *p, size_t column)
{
	while (p->at < column)
		put(p, NULL, " ");
}

/* Print a word after a space, or on the next line if it does not fit. */
static void word(struct tree_printer *p, const char *style, const char *s)
{
	if (!p->at_line_start && p->width && p->at + 1 + printable__width(s) > p->width) {
		end_line(p);
		put(p, NULL, p->prefix);
		pad(p, p->indent);
		p->at_line_start = true;
	}
	if (!p->at_line_start)
		put(p, NULL, " ");
	p->at_line_start = false;
	put(p, style, s);
}

__attribute__((format(printf, 3, 4))) static void
print_item(struct tree_printer *p, const char *style, const char *fmt, ...)
{
	char buf[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(buf, sizeof(buf), fmt, ap);
	va_end(ap);
	word(p, style, buf);
}

/* ---- a process ---- */

static void print_peers(struct tree_printer *p, const struct target_traffic *t, bool all)
{
	const char *in = p->utf8 ? "\u2190" : "<-", *out = p->utf8 ? "\u2192" : "->";
	const char *times = p->utf8 ? "\u00d7" : "x";
	size_t omitted = 0;

	for (size_t i = 0; i < t->n_peers; i++) {
		const struct target_peer *peer = &t->peers[i];
		const char *udp = peer->proto == DISCOVER_UDP ? "udp:" : "";

		if (i >= MAX_PEERS && !all)
			omitted += peer->n;
		else
			print_item(p, NULL, peer->n > 1 ? "%s %s%s %s%zu" : "%s %s%s",
				   peer->accepted ? in : out, udp, peer->remote, times, peer->n);
	}
	if (omitted)
		print_item(p, DIM, "+%zu", omitted);
}

static void print_process(struct tree_printer *p, const struct target_view *v, uint32_t i)
{
	_cleanup_(target_traffic__reset) struct target_traffic t = {0};
	const struct discover_process *x = &v->s->processes[i];
	char buf[512];

	put(p, NULL, p->prefix);
	snprintf(buf, sizeof(buf), "%*d", COL_PID, x->pid);
	put(p, DIM, buf);
	pad(p, 3 + COL_PID + 2);
	put(p, NULL, printable__truncate(x->comm, COL_COMM, p->utf8, buf, sizeof(buf)));
	pad(p, 3 + COL_PID + 2 + COL_COMM + 1);
	put(p, DIM, printable__truncate(x->user, COL_USER, p->utf8, buf, sizeof(buf)));
	target_traffic__of(v->s, i, &t);
	if ((t.n_listens || t.n_peers)) {
		pad(p, TRAFFIC_AT);
		p->indent = TRAFFIC_AT;
		p->at_line_start = true;
		for (size_t k = 0; k < t.n_listens && (k < MAX_LISTENS || v->all); k++)
			word(p, GREEN, t.listens[k]);
		if (t.n_listens > MAX_LISTENS && !v->all)
			print_item(p, DIM, "+%zu", t.n_listens - MAX_LISTENS);
		print_peers(p, &t, v->all);
	}
	end_line(p);
}

/* ---- a group ---- */

static bool has_sockets(const struct snapshot *s, uint32_t i)
{
	size_t n;

	target__owners(s, i, &n);
	return n;
}

static void print_heading(struct tree_printer *p, const struct snapshot *s,
			  const struct target_group *g)
{
	const struct discover_container *c = DISCOVER_AT(s->containers, g->container);
	char selector[512], clean[2048];

	target_group__selector(s, g, selector, sizeof(selector));
	p->at_line_start = true;
	p->indent = 5;
	if (g->kind == GROUP_NONE) {
		word(p, DIM, "in no unit or container");
		return;
	}
	word(p, CYAN, printable__escape(selector, false, clean, sizeof(clean)));
	if (g->kind == GROUP_POD && c) {
		printable__escape(c->name ? c->name : "", false, clean, sizeof(clean));
		if (*clean)
			print_item(p, CYAN, "container:%s", clean);
		else
			print_item(p, CYAN, "container:%.12s", c->id);
	}
	if (c)
		word(p, DIM, discover_runtime__name(c->runtime));
	if (c && c->infra)
		word(p, DIM, "(holds the pod's namespaces)");
	if (c && c->image)
		word(p, DIM, printable__escape(c->image, false, clean, sizeof(clean)));
}

/* If the list is truncated, processes with sockets take precedence. */
static void print_group(struct tree_printer *p, const struct target_view *v,
			const struct target_group *g, bool last)
{
	bool truncated = !v->all && g->n_processes > MAX_ROWS;
	size_t shown = 0;

	put(p, NULL, branch(p, last));
	p->prefix = prefix(p, last);
	print_heading(p, v->s, g);
	end_line(p);
	for (int without_sockets = 0; without_sockets <= truncated; without_sockets++)
		for (size_t i = 0; i < g->n_processes; i++) {
			uint32_t k = g->processes[i];

			if (truncated &&
			    (shown >= MAX_ROWS || has_sockets(v->s, k) == (bool)without_sockets))
				continue;
			print_process(p, v, k);
			shown++;
		}
	if (truncated) {
		put(p, NULL, p->prefix);
		pad(p, 3 + COL_PID + 2);
		p->at_line_start = true;
		print_item(p, DIM, "and %zu more", g->n_processes - shown);
		end_line(p);
	}
}

/* ---- a namespace ---- */

static void print_device(struct tree_printer *p, const struct netns_scan *scan,
			 const struct link_info *l, bool last)
{
	enum { NAME = 16, KIND = 9 };
	char buf[96], text[INET6_ADDRSTRLEN];

	p->prefix = prefix(p, last);
	put(p, NULL, p->prefix);
	put(p, l->up ? NULL : DIM, printable__truncate(l->name, NAME, p->utf8, buf, sizeof(buf)));
	pad(p, 3 + NAME + 1);
	put(p, DIM,
	    l->loopback ? "loopback"
			: printable__truncate(l->kind, KIND, p->utf8, buf, sizeof(buf)));
	pad(p, 3 + NAME + 1 + KIND + 1);
	p->indent = 3 + NAME + 1 + KIND + 1;
	p->at_line_start = true;
	if (!l->up)
		word(p, DIM, "down");
	for (size_t i = 0; i < scan->n_addrs; i++) {
		const struct addr_info *a = &scan->addrs[i];

		if (a->ifindex == l->ifindex && inet_ntop(a->family, a->addr, text, sizeof(text)))
			print_item(p, NULL, "%s/%u", text, a->prefixlen);
	}
	end_line(p);
}

static void print_title(struct tree_printer *p, const struct discover_netns *n)
{
	char selector[4200], clean[4200];

	p->prefix = "";
	p->indent = 3;
	p->at_line_start = true;
	target_netns__selector(n, selector, sizeof(selector));
	word(p, BOLD, printable__escape(selector, false, clean, sizeof(clean)));
	if (n->path && !n->name && n->pid)
		word(p, DIM, printable__escape(n->path, false, clean, sizeof(clean)));
	if (n->host)
		word(p, DIM, "(host)");
	if (n->self)
		word(p, DIM, "(chaos runs here)");
	if (!n->n_processes)
		word(p, DIM, "(no process)");
	if (!n->loaded)
		word(p, DIM, "(no permission to enter)");
	end_line(p);
}

static void print_netns(struct tree_printer *p, const struct target_view *v, uint32_t i, size_t *g)
{
	const struct discover_netns *n = &v->s->netns[i];
	size_t end = *g, threads = v->kernel_threads[i];

	while (end < v->n_groups && v->groups[end].netns == i)
		end++;
	print_title(p, n);
	for (size_t k = 0; k < n->scan.n_links; k++)
		print_device(p, &n->scan, &n->scan.links[k], end == *g && !threads);
	for (; *g < end; (*g)++)
		print_group(p, v, &v->groups[*g], *g + 1 == end && !threads);
	if (threads) {
		put(p, NULL, branch(p, true));
		p->at_line_start = true;
		print_item(p, DIM, "%zu kernel thread%s", threads, threads == 1 ? "" : "s");
		end_line(p);
	}
}

static void print_unknown(struct tree_printer *p, const struct target_view *v)
{
	size_t first = v->n_groups;

	while (first && v->groups[first - 1].netns == DISCOVER_NONE)
		first--;
	if (first == v->n_groups)
		return;
	end_line(p);
	put(p, BOLD, "Unknown namespace (permission denied)");
	end_line(p);
	for (size_t g = first; g < v->n_groups; g++)
		print_group(p, v, &v->groups[g], g + 1 == v->n_groups);
}

void targets__print(const struct target_view *v, size_t width, bool colour)
{
	struct tree_printer p = {
		.width = width,
		.colour = colour,
		.utf8 = strcmp(nl_langinfo(CODESET), "UTF-8") == 0,
		.prefix = "",
	};
	const struct discover_skipped *k = &v->s->skipped;
	bool first = true;
	size_t g = 0;

	for (uint32_t i = 0; i < v->s->n_netns; i++) {
		if (!v->netns[i])
			continue;
		if (!first)
			end_line(&p);
		first = false;
		while (g < v->n_groups && v->groups[g].netns < i)
			g++;
		print_netns(&p, v, i, &g);
	}
	print_unknown(&p, v);
	if (k->denied) {
		p.prefix = "";
		p.indent = 0;
		p.at_line_start = true;
		end_line(&p);
		print_item(&p, DIM, "permission denied for %zu files in /proc", k->denied);
		end_line(&p);
	}
}
