// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"

#include <arpa/inet.h>
#include <string.h>

#define KINDS_TEXT "netns, cidr, host, interface, process, cgroup, unit, container, pods"

bool parse_is_address(const char *s)
{
	struct in6_addr a;

	return inet_pton(AF_INET, s, &a) == 1 || inet_pton(AF_INET6, s, &a) == 1;
}

/* The options that are kinds come first in selector_options. */
#define N_KINDS 9

static const struct option_def selector_options[];
/* `not` has only these keys. */
static const struct option_table exclude_table = {
	.what = "a selector",
	.help = "Leave out what this selector, or one of a list, chooses.",
	.v = selector_options,
	.n = N_KINDS,
};

static const struct option_def selector_options[] = {
	OPTION("netns", MANUAL, .id = SELECTOR_NETNS, .like = OPTION_UINT, .hi = INT32_MAX,
	       .pattern = "^.+$", .example = "db",
	       .help = "A network namespace: a name, a path or a pid. With `interface`, where that is. Not in a cluster."),
	OPTION("cidr", MANUAL, .id = SELECTOR_CIDR, .like = OPTION_STRING, .example = "10.0.0.0/8",
	       .help = "Addresses, wherever they are."),
	OPTION("host", MANUAL, .id = SELECTOR_HOST, .like = OPTION_STRING,
	       .example = "db.example.org",
	       .help = "The addresses of a DNS name, which is resolved again during the run."),
	OPTION("interface", MANUAL, .id = SELECTOR_INTERFACE, .like = OPTION_STRING,
	       .example = "eth0", .help = "What passes this network device. Not in a cluster."),
	OPTION("process", MANUAL, .id = SELECTOR_PROCESS, .sub = &process_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("cgroup", MANUAL, .id = SELECTOR_CGROUP, .sub = &cgroup_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("unit", MANUAL, .id = SELECTOR_UNIT, .like = OPTION_STRING,
	       .example = "nginx.service",
	       .help = "Processes of a systemd unit, by name or as a glob. Not in a cluster."),
	OPTION("container", MANUAL, .id = SELECTOR_CONTAINER, .sub = &container_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("pods", MANUAL, .id = SELECTOR_PODS, .sub = &pods_table),
	OPTION("ports", MANUAL, PORTS_VALUE, .example = "[6379, 8000-8100]",
	       .help = "Only packets on these ports of its own."),
	OPTION("proto", MANUAL, PROTO_VALUE,
	       .help = "Only packets of this protocol: " PARSE_PROTOS "."),
	OPTION("not", MANUAL, .sub = &exclude_table, .forms = FORM_MAP | FORM_LIST),
	OPTION("pick", MANUAL, .sub = &pick_table, .forms = FORM_MAP | FORM_SCALAR),
};
const struct option_table selector_table =
	KEYS("a selector", "What faults act on. One of " KINDS_TEXT ".", selector_options);

/* --- one selector ----------------------------------------------------------------------------- */

/* The option of @n that gives the selector's kind, or NULL after an error was reported. */
static const struct option_def *find_kind(struct reader *r, const struct yaml_node *n, bool quiet)
{
	const struct option_def *kind = NULL;

	/* with `interface`, netns only says in which namespace it is */
	for (size_t i = N_KINDS; i-- > 0;) {
		if (!yaml__get(n, selector_options[i].key))
			continue;
		if (kind && !(i == 0 && kind->id == SELECTOR_INTERFACE))
			reader__error(r, n->pos,
				      "`%s` and `%s` in one selector; expected one of them",
				      selector_options[i].key, kind->key);
		else if (!kind)
			kind = &selector_options[i];
	}
	if (!kind && !quiet)
		reader__error(r, n->pos, "a selector needs one of " KINDS_TEXT);
	return kind;
}

static bool parse_host(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	if (!reader__string(r, n, "a host name, as db.example.org", &s->value))
		return false;
	if (selector__is_host(s->value))
		return true;
	reader__error(r, n->pos, "`%.64s` is not a valid host name; expected one as db.example.org",
		      s->value);
	return false;
}

/* Read @s->target. It stays NULL for kinds that are not looked up on the machine. */
static bool parse_kind(struct reader *r, const struct yaml_node *n, const struct option_def *kind,
		       struct selector *s)
{
	const struct yaml_node *netns = yaml__get(n, "netns"), *pick = yaml__get(n, "pick");
	const char *lab;

	s->kind = (enum selector_kind)kind->id;
	if (s->kind == SELECTOR_HOST)
		return parse_host(r, yaml__get(n, kind->key), s);
	s->query = xcalloc(1, sizeof(*s->query));
	if (!parse_target(r, yaml__get(n, kind->key), s->kind, s->query))
		return false;
	if (pick && s->kind == SELECTOR_PODS)
		parse_pick(r, pick, s->query);
	else if (pick)
		reader__error(r, pick->pos, "`pick` with `%s`; expected it with `pods`", kind->key);
	if (s->kind == SELECTOR_INTERFACE && netns &&
	    !parse_target_key(r, netns, SELECTOR_KEY_DEVICE_NETNS, s->query))
		return false;
	selector__fill(s);
	lab = s->kind == SELECTOR_NETNS ? s->value : s->netns;
	if (lab && parse_find_node(r->e, lab)) {
		selector_query__reset(s->query);
		free(s->query);
		s->query = NULL;
		s->kind = s->kind == SELECTOR_NETNS ? SELECTOR_NODE : s->kind;
	}
	return true;
}

static void parse_packets(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	const struct yaml_node *ports = yaml__get(n, "ports"), *proto = yaml__get(n, "proto");

	if (ports)
		parse_ports(r, ports, &s->ports);
	if (proto)
		parse_proto(r, proto, &s->proto);
	if (ports && !parse_proto_has_ports(s->proto))
		reader__error(r, ports->pos, "%s has no ports; expected proto tcp, udp or sctp",
			      proto->text);
}

/* --- several ---------------------------------------------------------------------------------- */

static int by_meaning(const void *a, const void *b)
{
	const struct selector *const *x = a, *const *y = b;
	int c = selector__compare(*x, *y);

	return c ? c : (*x > *y) - (*x < *y);
}

/* Sort, so that equal selectors are neighbours. This is fast even for thousands. */
static void refuse_twins(struct reader *r, const struct selector *v, size_t n)
{
	_cleanup_free_ const struct selector **sorted = xcalloc(n + 1, sizeof(struct selector *));
	size_t k = 0;

	/* a selector without a value was reported already */
	for (size_t i = 0; i < n; i++)
		if (v[i].value)
			sorted[k++] = &v[i];
	qsort(sorted, k, sizeof(struct selector *), by_meaning);
	for (size_t i = 1; i < k; i++) {
		char path[256] = "";

		if (selector__compare(sorted[i - 1], sorted[i]))
			continue;
		if (r->root)
			reader__path_to(r->root, sorted[i - 1]->pos, path, sizeof(path));
		else
			snprintf(path, sizeof(path), "at %d:%d", sorted[i - 1]->pos.line,
				 sorted[i - 1]->pos.col);
		reader__error(r, sorted[i]->pos, "the same selector as %s", path);
	}
}

static void parse_exclude(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	static const char *const refused[] = {"ports", "proto", "not", "pick"};
	const struct option_def *kind;
	size_t before = r->n_errors;

	s->pos = n->pos;
	if (!reader__table(r, n, &selector_table, s))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++)
		reader__refuse_key(r, n, refused[i],
				   "inside `not`; expected a selector without it");
	kind = find_kind(r, n, r->n_errors != before);
	if (!kind || !parse_kind(r, n, kind, s) || s->query)
		return;
	reader__error(
		r, n->pos,
		s->kind == SELECTOR_HOST
			? "`host` inside `not`; expected a selector of something on this machine"
			: "`%.64s` is a lab node; `not` is for things that exist before the run",
		s->kind == SELECTOR_NODE ? s->value : s->netns);
}

/* Move the excludes @v to the target of @s. All of them are valid. */
static void keep_excludes(struct reader *r, struct selector *s, struct selector *v, size_t n)
{
	const struct selector_query bare = *s->query; /* without excludes */

	for (size_t i = 0; i < n; i++) {
		struct selector_query *x;

		if (!v[i].query)
			continue;
		if (!selector_query__compare(v[i].query, &bare)) {
			reader__error(r, v[i].pos, "`not` excludes all that the selector chooses");
			continue;
		}
		x = ARRAY_ADD(s->query->excludes, s->query->n_excludes);
		*x = *v[i].query;
		*v[i].query = (struct selector_query){0};
	}
}

static void parse_not(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	size_t count, n_excludes = 0;
	struct selector *v = NULL;

	if (!s->query) {
		reader__error(
			r, n->pos,
			"`not` with %s; expected it with a selector of something on this machine",
			s->kind == SELECTOR_HOST ? "a host" : "a lab node");
		return;
	}
	count = reader__list(r, n, "a selector or a list of them");
	for (size_t i = 0; i < count; i++) {
		struct selector *x = ARRAY_ADD(v, n_excludes);

		parse_exclude(r, reader__item(n, i), x);
	}
	refuse_twins(r, v, n_excludes);
	keep_excludes(r, s, v, n_excludes);
	for (size_t i = 0; i < n_excludes; i++)
		selector__reset(&v[i]);
	free(v);
}

void parse_selector(struct reader *r, const struct yaml_node *n, struct selector *s)
{
	const struct yaml_node *not = yaml__get(n, "not");
	const struct option_def *kind;
	size_t before = r->n_errors;

	s->pos = n->pos;
	if (!reader__table(r, n, &selector_table, s))
		return;
	parse_packets(r, n, s);
	kind = find_kind(r, n, r->n_errors != before);
	if (!kind || !parse_kind(r, n, kind, s))
		return;
	if (not )
		parse_not(r, not, s);
}

static bool endpoint_name(struct reader *r, const struct yaml_node *key)
{
	if (!reader__check_name(r, key->pos, key->text))
		return false;
	if (!strcmp(key->text, "all") || !strcmp(key->text, "other")) {
		reader__error(r, key->pos, "`%s` is reserved; choose another name", key->text);
		return false;
	}
	if (experiment__endpoint(r->e, key->text)) {
		reader__error(r, key->pos, "`%.64s` is a lab node; choose another name", key->text);
		return false;
	}
	return true;
}

void parse_endpoints(struct reader *r, const struct yaml_node *n, void *obj)
{
	size_t n_pairs = reader__pairs(r, n, "endpoints by name");

	(void)obj;
	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];
		struct endpoint *ep;
		size_t count;

		if (!endpoint_name(r, key))
			continue;
		/* Add the name even if its selectors are wrong: one mistake gives one error. */
		ep = parse_new_endpoint(r, key);
		count = reader__list(r, value, "a selector or a list of them");
		for (size_t j = 0; j < count; j++) {
			struct selector *s = ARRAY_ADD(ep->selectors, ep->n_selectors);

			parse_selector(r, reader__item(value, j), s);
		}
		refuse_twins(r, ep->selectors, ep->n_selectors);
	}
}
