// SPDX-License-Identifier: GPL-2.0-only
/* selector.c: parses, compares and formats a struct selector. */
#include "spec/selector/selector.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/str/suggest.h"
#include "systems/system.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

/* Size of a selector's description in messages. */
#define DESCRIPTION_MAX 256

void selector__reset(struct selector *s)
{
	if (s->query)
		selector_query__reset(s->query);
	free(s->query);
	free(s->value);
	free(s->path);
	free(s->netns);
	free(s->ssh);
	free(s->ports.v);
	*s = (struct selector){0};
}

/*
 * A DNS name has at most 253 characters, in labels of letters, digits, `-` and `_`. RFC 1123 does
 * not allow the underscore, but it is in use.
 */
bool selector__is_host(const char *s)
{
	size_t len = strlen(s), label = 0;

	if (!len || len > 253)
		return false;
	for (; *s; s++) {
		if (*s == '.' && !label)
			return false;
		label = *s == '.' ? 0 : label + 1;
		if (label > 63 ||
		    (*s != '.' && *s != '_' && *s != '-' && !isalnum((unsigned char)*s)))
			return false;
	}
	return true;
}

bool selector__is_machine(const char *s)
{
	static const char scheme[] = "ssh://";
	const bool is_uri = !strncmp(s, scheme, strlen(scheme));
	const char *rest = is_uri ? s + strlen(scheme) : s, *colon = strchr(rest, ':');

	if (!*rest || *rest == '-' || *rest == '@' || strstr(rest, "@-") || strlen(s) > 255)
		return false;
	/* Only a URI has a port. An IPv6 address has at least two colons. */
	if (!is_uri && colon && colon == strrchr(rest, ':'))
		return false;
	for (; *rest; rest++)
		if (!isalnum((unsigned char)*rest) && !strchr("._-@:%[]", *rest))
			return false;
	return true;
}

void selector__set_whole_machine(struct selector *s)
{
	s->whole_machine = true;
	s->query = xcalloc(1, sizeof(*s->query));
	s->kind = s->query->kind = SELECTOR_NETNS;
	s->query->name = xstrdup("/proc/self/ns/net");
	selector__fill(s);
}

const char *selector__machine(const struct selector *s)
{
	if (s->kind == SELECTOR_CIDR || s->kind == SELECTOR_HOST)
		return NULL;
	return s->ssh ?: MACHINE_LOCAL;
}

bool selector__is_address(const struct selector *s)
{
	return s->kind == SELECTOR_HOST ||
	       (s->kind == SELECTOR_CIDR && s->query &&
		s->query->prefixlen == (s->query->family == AF_INET ? 32 : 128));
}

void selector__fill(struct selector *s)
{
	const struct selector_query *t = s->query;
	char description[DESCRIPTION_MAX], *colon;
	const char *value = t->name;

	if (t->kind == SELECTOR_PROCESS || t->kind == SELECTOR_PODS || t->kind == SELECTOR_CIDR) {
		value = selector_query__describe(t, description, sizeof(description));
		/*
		 * Strip the prefix of "pods:shop/app=web". In "comm:etcd" it is part of the
		 * criteria.
		 */
		colon = strchr(description, ':');
		if (colon && t->kind != SELECTOR_PROCESS)
			value = colon + 1;
	}
	s->value = xstrdup(value);
	if (t->netns)
		s->netns = xstrdup(t->netns);
}

/* --- command-line syntax ---------------------------------------------------------------------- */

/* Parses comma-separated ports. Modifies @list. */
static int parse_short_ports(char *list, struct port_list *ret, struct error *err)
{
	char *save = NULL;

	if (!*list || *list == ',' || list[strlen(list) - 1] == ',' || strstr(list, ",,"))
		return err__set(err, -EINVAL,
				"`#%.64s`: a port is missing; expected `#6379,7000-7005`", list);
	for (char *p = strtok_r(list, ",", &save); p; p = strtok_r(NULL, ",", &save)) {
		struct port_range range;

		if (!parse_port_range(p, &range))
			return err__set(
				err, -EINVAL,
				"`%.64s` is not a valid port; expected 1 to 65535 or a range such as 8000-8100",
				p);
		if (ret->n == PARSE_PORTS_MAX)
			return err__set(err, -EINVAL, "more than %d ports and ranges",
					PARSE_PORTS_MAX);
		*ARRAY_ADD(ret->v, ret->n) = range;
	}
	return 0;
}

/* Parses PORT[,PORT...][/PROTO] or /PROTO. Modifies @s. */
static int parse_short_filter(char *s, struct selector *sel, struct error *err)
{
	char *slash = strchr(s, '/');

	if (slash && !parse_proto_name(slash + 1, &sel->proto))
		return err__set(err, -EINVAL,
				"`%.32s` is not a valid protocol; expected " PARSE_PROTOS,
				slash + 1);
	if (slash == s)
		return 0;
	if (!parse_proto_has_ports(sel->proto))
		return err__set(err, -EINVAL, "%s has no ports; expected tcp, udp or sctp",
				slash + 1);
	if (slash)
		*slash = '\0';
	return parse_short_ports(s, &sel->ports, err);
}

/* Unescapes `##` in @s and splits it at a single `#`. Returns the part after it, or NULL. */
static char *split_filter(char *s)
{
	char *to = s;

	for (; *s; s++) {
		if (*s == '#' && s[1] != '#') {
			*to = '\0';
			return s + 1;
		}
		s += *s == '#';
		*to++ = *s;
	}
	*to = '\0';
	return NULL;
}

/* clang-format off */
static const struct foreign_spelling foreign_kinds[] = {
	{"docker podman name re2", "use `container:web`, or a glob such as container:web-*"},
	{"service svc", "use `compose:shop/web`, or unit:web for systemd"},
	{"systemd", "use `unit:nginx`"},
	{"process proc", "use `comm:nginx`, or pid:1234"},
	{"deployment deploy statefulset label labels app", "use `pods:shop/app=web`"},
	{"ip addr net", "use `cidr:10.0.0.7`"},
	{"dev iface", "use `interface:eth0`"},
	{"http https tcp dns", "use `host:db.example.org#443`"},
	{"port", "put the port after its server, as in `comm:postgres#5432`"},
	{0},
};
/* clang-format on */

uint16_t selector__split_port(const char *s, char **ret_host)
{
	const char *digits = s + strlen(s);
	struct port_range range = {0};

	while (digits > s && isdigit((unsigned char)digits[-1]))
		digits--;
	if ((digits > s && !strchr(":#", digits[-1])) || !parse_port_range(digits, &range)) {
		*ret_host = xstrdup(s);
		return 0;
	}
	*ret_host = xstrndup(s, (size_t)(digits - s) - (digits > s));
	return range.lo;
}

bool selector__is_local(const char *host)
{
	static const char *const names[] = {"", "localhost", "host:localhost", "127.0.0.1",
					    "[::1]"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (!strcmp(host, names[i]))
			return true;
	return false;
}

static bool is_prefix(const char *word)
{
	for (size_t i = 0; i < n_selector_prefixes; i++)
		if (!strcmp(word, selector_prefixes[i]))
			return true;
	return !strcmp(word, "host") || !strcmp(word, "ssh");
}

/* The name of a container or pod has no colon, but the value of a label may. */
static bool names_netns(const char *s)
{
	return !strchr(s, '=') &&
	       (!strncmp(s, "netns:", strlen("netns:")) ||
		!strncmp(s, "container:", strlen("container:")) ||
		!strncmp(s, "compose:", strlen("compose:")) || !strncmp(s, "pod:", strlen("pod:")));
}

/* Refuses kubectl's TYPE/NAME, which could otherwise pass for PROJECT/SERVICE. */
static int check_not_resource(const char *s, struct error *err)
{
	_cleanup_free_ char *type = xstrndup(s, strcspn(s, "/"));
	const char *name = s + strlen(type) + 1;

	if (!s[strlen(type)])
		return 0;
	if (system__has("pod pods po", type))
		return err__set(err, -EINVAL,
				"`%.64s` is not a valid selector; expected `pod:%.64s`", s, name);
	if (system__has("deployment deploy statefulset sts daemonset ds service svc", type))
		return err__set(
			err, -EINVAL,
			"`%.64s` is not a valid selector; select its pods by a label, e.g. `pods:app=%.64s`",
			s, name);
	return 0;
}

/* Refuses NAME, HOST:PORT and :PORT, as a proxy or a client would take them. */
static int check_has_kind(const char *s, struct error *err)
{
	_cleanup_free_ char *host = NULL;
	const uint16_t port = selector__split_port(s, &host);
	char ports[8] = "";

	if (port && s[strlen(host)] == ':' && names_netns(host))
		return err__set(err, -EINVAL, "`%.64s`: a port follows `#`; expected `%.64s#%u`", s,
				host, port);
	if (strchr(host, ':') ||
	    (port && s[strlen(host)] == ':' && (is_prefix(host) || !strcmp(host, "port"))))
		return 0;
	if (port)
		snprintf(ports, sizeof(ports), "#%u", port);
	if (!*s)
		return err__set(err, -EINVAL,
				"an empty selector; expected KIND:VALUE, e.g. `container:web`");
	if (selector__is_local(host))
		return err__set(
			err, -EINVAL,
			"`%.64s` is not a valid selector; select the server that listens there, e.g. `comm:NAME%s` or `container:NAME%s`",
			s, ports, ports);
	if (check_not_resource(host, err))
		return -EINVAL;
	if (strchr(host, '='))
		return err__set(
			err, -EINVAL,
			"`%.64s` is not a valid selector; for a label, use `pods:NAMESPACE/%.64s` or `container:%.64s`",
			s, host, host);
	return err__set(err, -EINVAL,
			"`%.64s` is not a valid selector; expected KIND:VALUE, e.g. `%s:%.64s%s`",
			s,
			strchr(host, '/')   ? "compose"
			: strchr(host, '.') ? "host"
					    : "container",
			host, ports);
}

/* True if @word is a selector prefix. Otherwise @err suggests the most similar one. */
static bool is_kind(const char *word, struct error *err)
{
	const char *names[32], *nearest, *advice = suggest__foreign(foreign_kinds, word);
	size_t n = 0;

	if (is_prefix(word))
		return true;
	for (; n < n_selector_prefixes; n++)
		names[n] = selector_prefixes[n];
	names[n++] = "host";
	names[n++] = "ssh";
	nearest = suggest__closest(word, names, n);
	if (advice)
		err__set(err, -EINVAL, "unknown selector `%.64s:`; %s", word, advice);
	else if (nearest)
		err__set(err, -EINVAL, "unknown selector `%.64s:`; did you mean `%s:`?", word,
			 nearest);
	else
		err__set(
			err, -EINVAL,
			"unknown selector `%.64s:`; expected pid, tree, comm, exe, args, user, cgroup, unit, container, compose, pod, pods, netns, interface, cidr, host, ssh",
			word);
	return false;
}

static int parse_short_query(const char *s, struct selector *sel, struct error *err)
{
	int r;

	sel->query = xcalloc(1, sizeof(*sel->query));
	r = selector_query__parse(s, sel->query, err);
	if (r)
		return r;
	sel->kind = sel->query->kind;
	selector__fill(sel);
	return 0;
}

static int parse_short_host(const char *name, struct selector *sel, struct error *err)
{
	if (!selector__is_host(name))
		return err__set(err, -EINVAL,
				"`%.64s` is not a valid host name; expected e.g. db.example.org",
				name);
	sel->kind = SELECTOR_HOST;
	sel->value = xstrdup(name);
	return 0;
}

/* Parses MACHINE or MACHINE/SELECTOR. */
static int parse_short_ssh(const char *text, struct selector *sel, struct error *err)
{
	const char *slash = strchr(text + (strncmp(text, "ssh://", 6) ? 0 : 6), '/');

	sel->ssh = slash ? xstrndup(text, (size_t)(slash - text)) : xstrdup(text);
	if (!selector__is_machine(sel->ssh))
		return err__set(err, -EINVAL, "`%.64s` is not a machine; expected " MACHINE_FORMS,
				sel->ssh);
	if (slash)
		return parse_short_query(slash + 1, sel, err);
	selector__set_whole_machine(sel);
	return 0;
}

/*
 * Adds the prefix to a bare address such as 10.0.0.1, 10.0.0.1:80, fd00::/8 or [fd00::1]:80, giving
 * e.g. "cidr:10.0.0.1#80". The caller frees it. Returns NULL if @s is not an address.
 */
static char *qualify_address(const char *s)
{
	const char *colon = strrchr(s, ':'), *v4 = strchr(s, '.');
	const bool bracket = *s == '[';
	/* Without brackets, the part after the last colon of an IPv6 address is not a port. */
	const bool port = colon && (bracket ? colon[-1] == ']' : v4 && strchr(s, ':') == colon);
	const size_t n = port ? (size_t)(colon - s) : strcspn(s, "#");
	_cleanup_free_ char *host = xstrndup(s + bracket, n - 2 * bracket);
	char *slash;
	struct in6_addr addr;

	slash = strchr(host, '/');
	if (slash)
		*slash = '\0';
	if (inet_pton(AF_INET, host, &addr) != 1 && inet_pton(AF_INET6, host, &addr) != 1)
		return NULL;
	if (slash)
		*slash = '/';
	return xasprintf("cidr:%s%s%s", host, port ? "#" : "", port ? colon + 1 : s + n);
}

/* Refuses a URL, and names its server. The rest of it may contain a password. */
static int check_not_url(const char *s, struct error *err)
{
	const char *start = s + strcspn(s, ":"), *at = strrchr(s, '@');
	_cleanup_free_ char *server = NULL, *host = NULL, *address = NULL;
	uint16_t port;
	char ports[8] = "";

	if (strncmp(start, "://", 3) != 0)
		return 0;
	start = at > start ? at + 1 : start + 3;
	server = xstrndup(start, strcspn(start, "/?"));
	address = qualify_address(server);
	port = selector__split_port(server, &host);
	if (port)
		snprintf(ports, sizeof(ports), "#%u", port);
	if (selector__is_local(host))
		return check_has_kind(server, err);
	return err__set(err, -EINVAL,
			"a URL is not a selector; expected its server, e.g. `%s%.64s%s`",
			address ? "" : "host:", address ? server : host, address ? "" : ports);
}

int selector__parse_short(const char *s, struct selector *ret, struct error *err)
{
	_cleanup_free_ char *address = qualify_address(s);
	_cleanup_(selector__reset) struct selector sel = {0};
	_cleanup_free_ char *text = xstrdup(s), *kind = xstrndup(s, strcspn(s, ":"));
	char *filter;
	int r;

	if (address)
		return selector__parse_short(address, ret, err);
	if ((!is_prefix(kind) && check_not_url(s, err)) || check_has_kind(s, err) ||
	    !is_kind(kind, err))
		return -EINVAL;
	filter = split_filter(text);
	if (!strcmp(kind, "host"))
		r = parse_short_host(strchr(text, ':') + 1, &sel, err);
	else if (!strcmp(kind, "ssh"))
		r = parse_short_ssh(strncmp(text, "ssh://", 6) ? strchr(text, ':') + 1 : text, &sel,
				    err);
	else
		r = parse_short_query(text, &sel, err);
	if (r)
		return r;
	if (filter) {
		r = parse_short_filter(filter, &sel, err);
		if (r)
			return r;
	}
	*ret = sel;
	sel = (struct selector){0};
	return 0;
}

/* --- comparing and formatting ----------------------------------------------------------------- */

static int compare_strings(const char *a, const char *b)
{
	return a && b ? strcmp(a, b) : CMP(!!a, !!b);
}

static int compare_ports(const struct port_list *a, const struct port_list *b)
{
	int c = CMP(a->n, b->n);

	for (size_t i = 0; !c && i < a->n; i++)
		c = CMP(a->v[i].lo, b->v[i].lo) ?: CMP(a->v[i].hi, b->v[i].hi);
	return c;
}

int selector__compare(const struct selector *a, const struct selector *b)
{
	int c = CMP(a->kind, b->kind)
			?: compare_strings(a->value, b->value)
			?: compare_strings(a->ssh, b->ssh)
			?: compare_strings(a->netns, b->netns)
			?: CMP(a->proto, b->proto)
			?: compare_ports(&a->ports, &b->ports);

	if (c || !a->query || !b->query)
		return c ? c : CMP(!!a->query, !!b->query);
	return selector_query__compare(a->query, b->query);
}

const char *selector__describe(const struct selector *s, char *buf, size_t size)
{
	char proto[8];
	size_t n;

	if (!size)
		return buf;
	n = s->ssh ? (size_t)snprintf(buf, size, "ssh:%s%s", s->ssh, s->whole_machine ? "" : "/")
		   : 0;
	if (n >= size)
		return buf;
	if (s->whole_machine)
		buf[n] = '\0';
	else if (s->query)
		selector_query__describe(s->query, buf + n, size - n);
	else if (s->kind == SELECTOR_INTERFACE)
		snprintf(buf, size, "interface:%s/%s", s->netns, s->value);
	else
		snprintf(buf, size, "%s:%s", s->kind == SELECTOR_HOST ? "host" : "netns", s->value);
	/* Add nothing if the string was truncated, which may remove up to 3 more bytes. */
	if (strlen(buf) + 4 >= size)
		return buf;
	for (size_t i = 0; i < s->ports.n; i++) {
		n = strlen(buf);
		snprintf(buf + n, size - n,
			 s->ports.v[i].lo == s->ports.v[i].hi ? "%s%u" : "%s%u-%u",
			 i ? "," : ", port ", s->ports.v[i].lo, s->ports.v[i].hi);
	}
	n = strlen(buf);
	if (s->proto)
		snprintf(buf + n, size - n, "%s%s", s->ports.n ? " " : ", ",
			 proto__format(s->proto, proto, sizeof(proto)));
	return buf;
}

/* --- the syntax of files ---------------------------------------------------------------------- */

static json_t *labels_json(const struct selector_query *t)
{
	json_t *o = json_object();

	for (size_t i = 0; i < t->n_labels; i++) {
		_cleanup_free_ char *key = xstrdup(t->labels[i]);
		char *value = strchr(key, '=');

		*value++ = '\0';
		json_object_set_new(o, key, json_string(value));
	}
	return o;
}

/* Fields that are NULL are omitted. */
static json_t *kind_json(const struct selector *s)
{
	const struct selector_query *t = s->query;

	switch (s->kind) {
	case SELECTOR_PROCESS:
		return json_pack("{s:{s:o*,s:s*,s:s*,s:s*,s:s*,s:o*}}", "process", "pid",
				 t->pid ? json_integer(t->pid) : NULL, "comm", t->comm, "exe",
				 t->exe, "args", t->args, "user", t->user, "tree",
				 t->tree ? json_true() : NULL);
	case SELECTOR_CGROUP:
		return json_pack("{s:{s:s*,s:o*}}", "cgroup", "path", t->name, "subtree",
				 t->exact ? json_false() : NULL);
	case SELECTOR_CONTAINER:
		return json_pack("{s:{s:s*,s:s*,s:s*}}", "container",
				 t->by_id			 ? "id"
				 : selector_query__is_compose(t) ? "compose"
								 : "name",
				 t->name, "pod", t->pod, "namespace", t->pod_namespace);
	case SELECTOR_PODS:
		return json_pack("{s:{s:s*,s:s*,s:s*,s:o*}}", "pods", "namespace", t->pod_namespace,
				 "name", t->name, "node", t->node, "labels",
				 t->n_labels ? labels_json(t) : NULL);
	case SELECTOR_UNIT:
		return json_pack("{s:s}", "unit", s->value);
	case SELECTOR_CIDR:
		return json_pack("{s:s}", "cidr", s->value);
	case SELECTOR_HOST:
		return json_pack("{s:s}", "host", s->value);
	case SELECTOR_INTERFACE:
		return json_pack("{s:s,s:s*}", "interface", s->value, "netns", s->netns);
	case SELECTOR_NODE:
	case SELECTOR_NETNS:
		break;
	}
	return json_pack("{s:s}", "netns", s->value);
}

json_t *selector__json(const struct selector *s)
{
	json_auto_t *ports = json_array();
	json_t *o = s->whole_machine ? json_object() : kind_json(s);
	char text[16];

	if (s->ssh)
		json_object_set_new(o, "ssh", json_string(s->ssh));
	for (size_t i = 0; i < s->ports.n; i++)
		json_array_append_new(ports,
				      json_sprintf("%u-%u", s->ports.v[i].lo, s->ports.v[i].hi));
	if (s->ports.n)
		json_object_set(o, "ports", ports);
	if (s->proto)
		json_object_set_new(o, "proto",
				    json_string(proto__format(s->proto, text, sizeof(text))));
	return o;
}
