// SPDX-License-Identifier: GPL-2.0-only
/* selector.c: parses selectors of the command line, compares and describes selectors. */
#include "spec/selector/selector.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/nearest.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

/* Size of a selector's description in messages. */
#define WORDS_SIZE 256

void selector__reset(struct selector *s)
{
	if (s->query)
		selector_query__reset(s->query);
	free(s->query);
	free(s->value);
	free(s->path);
	free(s->netns);
	free(s->ports.v);
	*s = (struct selector){0};
}

/*
 * True for a DNS name: at most 253 characters, in labels of letters, digits, `-` and `_` (which is
 * in use, but not allowed by RFC 1123).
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

void selector__fill(struct selector *s)
{
	const struct selector_query *t = s->query;
	char words[WORDS_SIZE], *colon;
	const char *value = t->name;

	if (t->kind == SELECTOR_PROCESS || t->kind == SELECTOR_PODS || t->kind == SELECTOR_CIDR) {
		value = selector_query__describe(t, words, sizeof(words));
		/* Cut off the kind in "pods:shop/app=web". In "comm:etcd" there is none. */
		colon = strchr(words, ':');
		if (colon && t->kind != SELECTOR_PROCESS)
			value = colon + 1;
	}
	s->value = xstrdup(value);
	if (t->netns)
		s->netns = xstrdup(t->netns);
}

/* --- on the command line ---------------------------------------------------------------------- */

/* The comma-separated ports at @list, which is cut up. */
static int short_ports(char *list, struct port_list *ret, struct error *err)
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
				"`%.64s` is not a valid port; expected 1 to 65535 or a range as 8000-8100",
				p);
		if (ret->n == PARSE_PORTS_MAX)
			return err__set(err, -EINVAL, "more than %d ports and ranges",
					PARSE_PORTS_MAX);
		*ARRAY_ADD(ret->v, ret->n) = range;
	}
	return 0;
}

/* PORT[,PORT...][/PROTO] or /PROTO at @s, which is cut up. */
static int short_packets(char *s, struct selector *sel, struct error *err)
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
	return short_ports(s, &sel->ports, err);
}

/* Replace `##` in @s by `#`. Cut @s at a single `#`, and return the text after it, or NULL. */
static char *cut_packets(char *s)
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

/* Is there such a kind? If not, @err suggests the most similar one. */
static bool is_kind(const char *word, struct error *err)
{
	const char *words[32], *near;
	size_t n = 0;

	for (; n < n_selector_prefixes; n++)
		words[n] = selector_prefixes[n];
	words[n++] = "host";
	for (size_t i = 0; i < n; i++)
		if (!strcmp(word, words[i]))
			return true;
	near = nearest__word(word, words, n);
	if (near)
		err__set(err, -EINVAL, "unknown selector `%.64s:`; did you mean `%s:`?", word,
			 near);
	else
		err__set(
			err, -EINVAL,
			"unknown selector `%.64s:`; expected pid, tree, comm, exe, args, user, cgroup, unit, container, pod, pods, netns, interface, cidr, host",
			word);
	return false;
}

static int short_target(const char *s, struct selector *sel, struct error *err)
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

static int short_host(const char *name, struct selector *sel, struct error *err)
{
	if (!selector__is_host(name))
		return err__set(err, -EINVAL,
				"`%.64s` is not a valid host name; expected one as db.example.org",
				name);
	sel->kind = SELECTOR_HOST;
	sel->value = xstrdup(name);
	return 0;
}

/*
 * If @s is an address without a kind, as 10.0.0.1, 10.0.0.1:80, fd00::/8 or [fd00::1]:80, return it
 * with its kind: "cidr:10.0.0.1#80". The caller frees it. NULL: @s is not an address.
 */
static char *address_alone(const char *s)
{
	const char *colon = strrchr(s, ':'), *v4 = strchr(s, '.');
	const bool bracket = *s == '[';
	/* without brackets, the text after the last colon of an IPv6 address is not a port */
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

int selector__parse_short(const char *s, struct selector *ret, struct error *err)
{
	_cleanup_free_ char *address = address_alone(s);
	_cleanup_(selector__reset) struct selector sel = {0};
	_cleanup_free_ char *text = xstrdup(s), *kind = xstrndup(s, strcspn(s, ":"));
	char *packets;
	int r;

	if (address)
		return selector__parse_short(address, ret, err);
	if (!s[strlen(kind)])
		return err__set(err, -EINVAL,
				"`%.64s` is not a valid selector; expected KIND:VALUE, as netns:n1",
				s);
	if (!is_kind(kind, err))
		return -EINVAL;
	packets = cut_packets(text);
	r = !strcmp(kind, "host") ? short_host(strchr(text, ':') + 1, &sel, err)
				  : short_target(text, &sel, err);
	if (!r && packets)
		r = short_packets(packets, &sel, err);
	if (r)
		return r;
	*ret = sel;
	sel = (struct selector){0};
	return 0;
}

/* --- order, words ----------------------------------------------------------------------------- */

static int compare_text(const char *a, const char *b)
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
			?: compare_text(a->value, b->value)
			?: compare_text(a->netns, b->netns)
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
	if (s->query)
		selector_query__describe(s->query, buf, size);
	else if (s->kind == SELECTOR_INTERFACE)
		snprintf(buf, size, "interface:%s/%s", s->netns, s->value);
	else
		snprintf(buf, size, "%s:%s", s->kind == SELECTOR_HOST ? "host" : "netns", s->value);
	/* The text was cut, maybe by 3 bytes more at an incomplete character: add nothing. */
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
