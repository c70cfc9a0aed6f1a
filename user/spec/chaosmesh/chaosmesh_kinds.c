// SPDX-License-Identifier: GPL-2.0-only
/*
 * chaosmesh_kinds.c: the kinds of faults of Chaos Mesh: PodChaos, DNSChaos and HTTPChaos with their
 * fields, and messages for kinds that chaos does not support.
 */
#include "spec/chaosmesh/emit.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <ctype.h>
#include <string.h>

const char *const mesh_kinds[MESH_KINDS] = {"NetworkChaos", "PodChaos", "DNSChaos", "HTTPChaos"};
const char *const mesh_keys[MESH_KINDS] = {"networkChaos", "podChaos", "dnsChaos", "httpChaos"};

/* How long a kill lasts: the kill itself is immediate, but what it causes must be seen. */
#define KILL_NS (5 * NS_PER_S)

int mesh__kind(const char *name)
{
	for (int i = 0; i < MESH_KINDS; i++)
		if (!strcmp(name, mesh_kinds[i]))
			return i;
	return -1;
}

const char *mesh__unsupported(const char *kind)
{
	static const struct {
		const char *kind, *what;
	} others[] = {
		{"StressChaos", "load on CPUs and memory"},
		{"IOChaos", "faults of files"},
		{"TimeChaos", "a wrong clock"},
		{"KernelChaos", "faults inside the kernel"},
		{"JVMChaos", "faults inside Java programs"},
		{"BlockChaos", "faults of block devices"},
		{"AWSChaos", "faults of a cloud's machines"},
		{"AzureChaos", "faults of a cloud's machines"},
		{"GCPChaos", "faults of a cloud's machines"},
		{"CloudStackVMChaos", "faults of a cloud's machines"},
		{"PhysicalMachineChaos", "faults by a daemon on other machines"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (!strcmp(kind, others[i].kind))
			return others[i].what;
	return NULL;
}

void mesh__read_type(struct reader *r, const struct yaml_node *n, void *type)
{
	const char *text = n->kind == YAML_SCALAR ? n->text : "", *what = mesh__unsupported(text);

	*(int *)type = what ? -1 : reader__word(r, n, "type of fault", mesh_kinds, MESH_KINDS);
	if (what)
		reader__error(
			r, n->pos,
			"%s is %s, which chaos has not; expected NetworkChaos, PodChaos, DNSChaos or HTTPChaos",
			text, what);
}

int64_t mesh__span(const struct mesh_chaos *c)
{
	if (!c->duration_ns && c->kind == MESH_POD && c->pod.action != POD_FAILURE)
		return KILL_NS;
	return c->duration_ns;
}

/* --- PodChaos --------------------------------------------------------------------------------- */

static const char *const pod_actions[] = {"pod-kill", "pod-failure", "container-kill", NULL};

static const struct option_def pod_options[] = {
	FIELD("action", ENUM, mesh_chaos, pod.action, .required = true, .words = pod_actions),
	MESH_SELECTION,
	FIELD("containerNames", CUSTOM, mesh_chaos, pod.containers, .parse = netchaos__read_texts,
	      .unit = "names of containers"),
	FIELD("gracePeriod", UINT, mesh_chaos, pod.grace_s, .hi = 3600),
};
static const struct option_table pod_table = KEYS("a PodChaos", NULL, pod_options);

static void check_pod(struct reader *r, const struct yaml_node *n, const struct mesh_chaos *c)
{
	if (c->pod.action == POD_CONTAINER_KILL && !c->pod.containers.n)
		reader__error(r, n->pos, "action container-kill needs `containerNames`");
}

/*
 * One fault for each named container, or one for the whole pod. It kills only once, even if the
 * object lasts longer: an agent that is started again later must not kill the new pods too.
 */
static void emit_kill(struct emission *em, const struct mesh_chaos *c, const char *selected,
		      const struct mesh_times *t)
{
	const struct netchaos_texts *names = &c->pod.containers;
	const bool whole = c->pod.action == POD_KILL;
	struct mesh_times once = *t;
	char end[16] = "";

	if (!t->for_ns || t->for_ns > KILL_NS)
		once.for_ns = KILL_NS;
	for (size_t i = 0; i < (whole ? 1 : names->n); i++) {
		json_t *f = emit__fault(em, c, end, &once);

		json_object_set_new(f, "to", json_string(selected));
		json_object_set_new(f, "kill",
				    whole ? json_pack("{s:b,s:o}", "delete", 1, "grace",
						      emit__time(c->pod.grace_s * NS_PER_S))
					  : json_pack("{s:s}", "container", names->v[i]));
		emit__add_fault(em, c, f);
		snprintf(end, sizeof(end), "-%zu", i + 2);
	}
}

/*
 * A failed pod: its processes are paused, and connections to it are refused. Unlike in Chaos Mesh,
 * the same processes continue afterwards.
 */
static void emit_failure(struct emission *em, const struct mesh_chaos *c, const char *selected,
			 const struct mesh_times *t)
{
	static const char *const parts[][2] = {{"", "pause"}, {"-refused", "reject"}};

	for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
		json_t *f = emit__fault(em, c, parts[i][0], t);

		json_object_set_new(f, "to", json_string(selected));
		json_object_set_new(f, parts[i][1], json_true());
		emit__add_fault(em, c, f);
	}
}

/* --- DNSChaos --------------------------------------------------------------------------------- */

/* All containers of a pod share its network. */
static void all_containers(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	if (n->kind != YAML_SEQUENCE || n->n)
		reader__error(r, n->pos,
			      "the containers of a pod have one network; expected no names");
}

static const char *const dns_actions[] = {"error", "random", NULL};

static const struct option_def dns_options[] = {
	FIELD("action", ENUM, mesh_chaos, dns.action, .required = true, .words = dns_actions),
	MESH_SELECTION,
	FIELD("patterns", CUSTOM, mesh_chaos, dns.patterns, .parse = netchaos__read_texts,
	      .unit = "names that are asked for"),
	OPTION("containerNames", CUSTOM, .parse = all_containers),
};
static const struct option_table dns_table = KEYS("a DNSChaos", NULL, dns_options);

static void emit_dns(struct emission *em, const struct mesh_chaos *c, const char *selected,
		     const struct mesh_times *t)
{
	const struct netchaos_texts *names = &c->dns.patterns;
	/* an address reserved for documentation (RFC 5737): no host has it */
	const char *answer = c->dns.action == DNS_RANDOM ? "192.0.2.1" : "servfail";
	char end[16] = "";

	for (size_t i = 0; i < (names->n ? names->n : 1); i++) {
		json_t *f = emit__fault(em, c, end, t);

		json_object_set_new(f, "from", json_string(selected));
		json_object_set_new(f, "dns",
				    json_pack("{s:s,s:s}", "name", names->n ? names->v[i] : "*",
					      "answer", answer));
		emit__add_fault(em, c, f);
		snprintf(end, sizeof(end), "-%zu", i + 2);
	}
}

/* --- HTTPChaos -------------------------------------------------------------------------------- */

/* Only checked: a delay or an abort affects both directions of a connection. */
static void http_target(struct reader *r, const struct yaml_node *n, void *obj)
{
	static const char *const words[] = {"Request", "Response"};

	(void)obj;
	reader__word(r, n, "target", words, ARRAY_SIZE(words));
}

static void read_headers(struct reader *r, const struct yaml_node *n, void *field)
{
	char **header = field;

	netchaos__check_pairs(r, n, NULL);
	if (n->kind != YAML_MAPPING)
		return;
	if (n->n > 2)
		reader__error(r, n->pos, "%zu headers; expected one at most", n->n / 2);
	else if (n->n && n->items[1]->kind == YAML_SCALAR)
		*header = xasprintf("%s:%s", n->items[0]->text, n->items[1]->text);
}

#define NO_CHANGE "`abort` or `delay`: what is in a request or an answer is not changed"
#define NO_ANSWER "`path`, `method` and `request_headers`: requests are told apart, answers are not"

static const struct option_def http_options[] = {
	OPTION("target", CUSTOM, .required = true, .parse = http_target),
	MESH_SELECTION,
	FIELD("port", PORT, mesh_chaos, http.port, .required = true),
	FIELD("abort", BOOL, mesh_chaos, http.abort),
	FIELD("delay", CUSTOM, mesh_chaos, http.delay_ns, .parse = netchaos__read_duration),
	FIELD("path", STRING, mesh_chaos, http.path, .unit = "a path, as /api/*"),
	FIELD("method", STRING, mesh_chaos, http.method, .unit = "a method, as GET"),
	FIELD("request_headers", CUSTOM, mesh_chaos, http.header, .parse = read_headers,
	      .unit = "headers, as {name: value}"),
	OPTION("replace", UNSUPPORTED, .instead = NO_CHANGE),
	OPTION("patch", UNSUPPORTED, .instead = NO_CHANGE),
	OPTION("code", UNSUPPORTED, .instead = NO_ANSWER),
	OPTION("response_headers", UNSUPPORTED, .instead = NO_ANSWER),
	OPTION("tls", UNSUPPORTED,
	       .instead = "cleartext HTTP/1.1: what is encrypted cannot be read"),
};
static const struct option_table http_table = KEYS("an HTTPChaos", NULL, http_options);

static void check_http(struct reader *r, const struct yaml_node *n, const struct mesh_chaos *c)
{
	if (c->http.abort == (c->http.delay_ns > 0))
		reader__error(r, n->pos, "an HTTPChaos has either `abort: true` or a `delay` here");
}

static void emit_http(struct emission *em, const struct mesh_chaos *c, const char *selected,
		      const struct mesh_times *t)
{
	const struct http_chaos *h = &c->http;
	json_t *f = emit__fault(em, c, "", t);

	json_object_set_new(f, "to", json_string(selected));
	json_object_set_new(f, "match",
			    json_pack("{s:{s:s*,s:s*,s:s*}}", "http", "method", h->method, "path",
				      h->path || h->method || h->header ? h->path : "*", "header",
				      h->header));
	json_object_set_new(f, h->abort ? "reset" : "delay",
			    h->abort ? json_true() : emit__time(h->delay_ns));
	emit__add_fault(em, c, f);
}

/* --- all of them ------------------------------------------------------------------------------ */

static const struct kind {
	const struct option_table *table;
	void (*check)(struct reader *r, const struct yaml_node *n, const struct mesh_chaos *c);
	void (*emit)(struct emission *em, const struct mesh_chaos *c, const char *selected,
		     const struct mesh_times *t);
} kinds[MESH_KINDS] = {
	[MESH_POD] = {&pod_table, check_pod, emit_kill},
	[MESH_DNS] = {&dns_table, NULL, emit_dns},
	[MESH_HTTP] = {&http_table, check_http, emit_http},
};

void mesh__read(struct reader *r, const struct yaml_node *n, enum mesh_kind kind,
		struct mesh_chaos *c)
{
	const struct kind *k = &kinds[kind];
	size_t before = reader__errors(r);

	c->kind = kind;
	c->pos = n->pos;
	if (kind == MESH_NETWORK)
		netchaos__read_spec(r, n, c);
	else if (reader__table(r, n, k->table, c) && reader__errors(r) == before) {
		mesh_spec__check_value(r, n, &c->source);
		if (k->check)
			k->check(r, n, c);
	}
	if (reader__errors(r) == before)
		netchaos__check(r, c);
}

void emit__other_kinds(struct emission *em, const struct mesh_chaos *c, const char *selected,
		       const struct mesh_times *t)
{
	if (c->kind == MESH_POD && c->pod.action == POD_FAILURE)
		emit_failure(em, c, selected, t);
	else
		kinds[c->kind].emit(em, c, selected, t);
}
