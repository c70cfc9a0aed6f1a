// SPDX-License-Identifier: GPL-2.0-only
/* netchaos_selector.c: a PodSelectorSpec of Chaos Mesh, and its external targets. */
#include "spec/chaosmesh/netchaos.h"
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

/* --- lists ------------------------------------------------------------------------------------ */

static bool is_empty(const struct yaml_node *n)
{
	return yaml__is_null(n) || (n->kind != YAML_SCALAR && !n->n);
}

static void add_text(struct pos pos, struct netchaos_texts *t, const char *text)
{
	*ARRAY_ADD(t->v, t->n) = xstrdup(text);
	t->pos = pos;
}

void netchaos__read_texts(struct reader *r, const struct yaml_node *n, void *texts)
{
	const char *what = r->option->unit;
	size_t count = is_empty(n) ? 0 : reader__list(r, n, what);

	for (size_t i = 0; i < count; i++) {
		_cleanup_free_ char *text = NULL;

		if (reader__string(r, reader__item(n, i), what, &text))
			add_text(n->pos, texts, text);
	}
}

void netchaos__check_pairs(struct reader *r, const struct yaml_node *n, void *unused)
{
	size_t count = is_empty(n) ? 0 : reader__pairs(r, n, r->option->unit);

	(void)unused;
	for (size_t i = 0; i < count; i++)
		if (n->items[2 * i + 1]->kind != YAML_SCALAR)
			reader__expected(r, n->items[2 * i + 1], "text");
}

struct yaml_node *netchaos__part(const struct netchaos_peer *p, const char *key)
{
	struct yaml_node *n = yaml__get(p->selector, key);

	return n && !is_empty(n) ? n : NULL;
}

/* --- fields ----------------------------------------------------------------------------------- */

static void read_namespaces(struct reader *r, const struct yaml_node *n, void *pods)
{
	size_t count = is_empty(n) ? 0 : reader__list(r, n, "namespaces");

	for (size_t i = 0; i < count; i++)
		parse_target_key(r, reader__item(n, i), SELECTOR_KEY_POD_NAMESPACES, pods);
}

static void read_labels(struct reader *r, const struct yaml_node *n, void *pods)
{
	if (!is_empty(n))
		parse_pod_labels(r, n, pods);
}

static void read_expressions(struct reader *r, const struct yaml_node *n, void *pods)
{
	if (!is_empty(n))
		parse_pod_expressions(r, n, pods);
}

static void read_fields(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct netchaos_peer *p = obj;
	size_t count;

	if (r->ctx->place != EXPERIMENT_LOCAL)
		return netchaos__check_pairs(r, n, obj);
	/* On one machine, only these fields of a pod are known. */
	count = is_empty(n) ? 0 : reader__pairs(r, n, r->option->unit);
	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *value = n->items[2 * i + 1];
		int word = reader__word(r, n->items[2 * i], "field of pods that is known here",
					pod_field_names, FIELD_NODE + 1);
		_cleanup_free_ char *node = NULL;

		if (word == FIELD_NAME)
			parse_target_key(r, value, SELECTOR_KEY_POD, &p->pods);
		else if (word == FIELD_NAMESPACE)
			parse_target_key(r, value, SELECTOR_KEY_POD_NAMESPACE, &p->pods);
		else if (word == FIELD_NODE &&
			 reader__string(r, value, "the name of a node", &node))
			add_text(n->pos, &p->nodes, node);
	}
}

/* On one machine, the only phase that can be seen is Running. */
static void read_phases(struct reader *r, const struct yaml_node *n, void *unused)
{
	size_t count = is_empty(n) ? 0 : reader__list(r, n, "phases of pods");
	bool running = !count || r->ctx->place != EXPERIMENT_LOCAL;

	(void)unused;
	for (size_t i = 0; i < count; i++) {
		int phase = reader__word(r, reader__item(n, i), "phase of a pod", pod_phase_names,
					 ARRAY_SIZE(pod_phase_names));

		running |= phase == 1 || phase < 0;
	}
	if (!running)
		reader__error(r, n->pos, "only pods in phase Running have a network to disturb");
}

static void add_pod(struct reader *r, const struct yaml_node *ns, const struct yaml_node *n,
		    struct selector_query *t)
{
	_cleanup_free_ char *name = NULL, *path = NULL;
	struct error err = {0};
	int e;

	if (!reader__string(r, n, "the name of a pod", &name))
		return;
	path = xasprintf("%s/%s", ns->text, name);
	e = selector_query__set(t, SELECTOR_KEY_PODS, path, &err);
	if (e)
		reader__error(r, n->pos, "%s", err.msg);
}

static void read_pods(struct reader *r, const struct yaml_node *n, void *pods)
{
	size_t count = is_empty(n) ? 0 : reader__pairs(r, n, "pods, as {shop: [web-0, web-1]}");

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *list = n->items[2 * i + 1];
		size_t names = is_empty(list) ? 0 : reader__list(r, list, "names of pods");

		for (size_t k = 0; k < names; k++)
			add_pod(r, n->items[2 * i], reader__item(list, k), pods);
	}
}

#define PAIRS .like = OPTION_TEXT, .forms = FORM_NAMED
#define TEXTS .like = OPTION_STRING, .forms = FORM_LIST | FORM_NULL

static const struct option_def selector_options[] = {
	FIELD("namespaces", CUSTOM, netchaos_peer, pods, .parse = read_namespaces, TEXTS,
	      .help = "Pods of these namespaces. Default: that of the object."),
	FIELD("labelSelectors", CUSTOM, netchaos_peer, pods, .parse = read_labels, PAIRS,
	      .help = "Pods with all these labels."),
	FIELD("expressionSelectors", CUSTOM, netchaos_peer, pods, .parse = read_expressions,
	      .sub = &pod_expression_table, .forms = FORM_LIST | FORM_NULL,
	      .help = "Pods whose labels meet all these conditions."),
	OPTION("annotationSelectors", CUSTOM, .parse = netchaos__check_pairs, PAIRS,
	       .unit = "annotations, as {key: value}", .help = "Pods with all these annotations."),
	OPTION("fieldSelectors", CUSTOM, .parse = read_fields, PAIRS,
	       .unit = "fields, as {metadata.name: web-0}",
	       .help = "Pods with all these fields, as metadata.name."),
	FIELD("nodes", CUSTOM, netchaos_peer, nodes, .parse = netchaos__read_texts, TEXTS,
	      .unit = "names of nodes", .help = "Pods on one of these nodes."),
	FIELD("pods", CUSTOM, netchaos_peer, pods, .parse = read_pods, .like = OPTION_STRING,
	      .forms = FORM_NAMED | FORM_LIST,
	      .help = "These pods: a list of names for each namespace."),
	OPTION("nodeSelectors", CUSTOM, .parse = netchaos__check_pairs, PAIRS,
	       .unit = "labels of nodes, as {key: value}",
	       .help = "Pods on nodes with all these labels."),
	OPTION("podPhaseSelectors", CUSTOM, .parse = read_phases, TEXTS,
	       .help = "Pods in one of these phases."),
};
const struct option_table netchaos_selector_table =
	KEYS("a selector", "Pods that meet all of this.", selector_options);

/* With `pods`, Chaos Mesh ignores the rest of the selector. Nobody wants that: it is an error. */
static void check_pods_alone(struct reader *r, const struct netchaos_peer *p)
{
	for (size_t i = 0; netchaos__part(p, "pods") && i < ARRAY_SIZE(selector_options); i++) {
		const char *key = selector_options[i].key;
		const struct yaml_node *other = netchaos__part(p, key);

		if (other && strcmp(key, "pods") != 0 && strcmp(key, "namespaces") != 0)
			reader__error(
				r, other->pos,
				"`%s` together with `pods`: Chaos Mesh would ignore it; expected one of them",
				key);
	}
}

void netchaos__read_selector(struct reader *r, const struct yaml_node *n, void *peer)
{
	struct netchaos_peer *p = peer;

	p->at = p->at ? p->at : n;
	p->selector = n;
	if (reader__table(r, n, &netchaos_selector_table, p))
		check_pods_alone(r, p);
}

/* --- external targets ------------------------------------------------------------------------- */

/* Read an address or a network from @text. Host bits are allowed, as in Go's ParseCIDR(). */
static bool read_network(const char *text, char **ret)
{
	char buf[INET6_ADDRSTRLEN];
	_cleanup_free_ char *copy = xstrdup(text);
	char *slash = strchr(copy, '/'), *end = NULL;
	uint8_t addr[16] = {0};
	int family = strchr(text, ':') ? AF_INET6 : AF_INET;
	unsigned long bits = family == AF_INET6 ? 128 : 32, len = bits;

	if (slash) {
		*slash++ = '\0';
		len = isdigit((unsigned char)*slash) ? strtoul(slash, &end, 10) : bits + 1;
		if (len > bits || (end && *end))
			return false;
	}
	if (inet_pton(family, copy, addr) != 1)
		return false;
	for (unsigned long i = len; i < bits; i++)
		addr[i / 8] &= (uint8_t) ~(0x80 >> i % 8);
	inet_ntop(family, addr, buf, sizeof(buf));
	*ret = xasprintf("%s/%lu", buf, len);
	return true;
}

/* Is it a host name, and not a wrong address? The last label of a name has a letter. */
static bool is_name(const char *s)
{
	const char *dot = strrchr(s, '.'), *last = dot && dot[1] ? dot + 1 : s;

	return selector__is_host(s) && strspn(last, "0123456789") != strlen(last);
}

/* Cut the port off [ADDRESS]:PORT, HOST:PORT or ADDRESS:PORT in @text. NULL: there is none. */
static char *cut_port(char **text)
{
	char *s = *text, *close = strchr(s, ']'), *colon = strchr(s, ':');

	if (*s == '[' && close && (!close[1] || close[1] == ':')) {
		*text = s + 1;
		*close = '\0';
		return close[1] ? close + 2 : NULL;
	}
	if (!colon || strchr(colon + 1, ':'))
		return NULL;
	*colon = '\0';
	return colon + 1;
}

void netchaos__read_external(struct reader *r, const struct yaml_node *n, void *external)
{
	struct netchaos_external *x = external;
	_cleanup_free_ char *whole = NULL;
	struct port_range range = {0};
	char *text, *port;

	x->pos = n->pos;
	if (!reader__string(r, n, "an address, a network or a host name", &whole))
		return;
	text = whole;
	port = cut_port(&text);
	if (port && (!parse_port_range(port, &range) || range.lo != range.hi)) {
		reader__error(r, n->pos, "`%.64s` is not a valid port; expected 1 to 65535", port);
		return;
	}
	x->port = range.lo;
	if (read_network(text, &x->addr))
		return;
	if (is_name(text)) {
		x->host = xstrdup(text);
		return;
	}
	reader__error(
		r, n->pos,
		"`%.64s` is not a valid target; expected an address, a network or a host name, with an optional port, as 10.0.0.0/8, [fd00::1]:80 or example.org:443",
		n->text);
}
