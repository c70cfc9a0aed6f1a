// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/match.h"
#include "spec/parser/admission.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/units.h"

#include <ctype.h>
#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <strings.h>

/* More bytes than any connection sends. */
#define AFTER_MAX (1ULL << 50)

static const char *const flag_names[] = {"fin", "syn", "rst", "psh", "ack", "urg"};
static const uint8_t flag_bits[] = {TCP_FIN, TCP_SYN, TCP_RST, TCP_PSH, TCP_ACK, TCP_URG};

/* Parses one flag, e.g. "syn" or "!ack". @word is already trimmed. */
static void match_flag(struct reader *r, struct pos pos, const char *word, struct match *m)
{
	bool clear = *word == '!';
	char hint[HINT_SIZE];

	word += clear;
	for (size_t i = 0; i < ARRAY_SIZE(flag_names); i++) {
		if (strcmp(word, flag_names[i]))
			continue;
		if (m->tcp_mask & flag_bits[i])
			reader__error(r, pos, "`%s` is given twice", word);
		m->tcp_mask |= flag_bits[i];
		if (!clear)
			m->tcp_flags |= flag_bits[i];
		return;
	}
	reader__hint(r, word, flag_names, ARRAY_SIZE(flag_names), hint);
	reader__error(
		r, pos,
		"`%.32s` is not a valid TCP flag; expected fin syn rst psh ack urg, `!` for clear%s",
		word, hint);
}

static void match_flags(struct reader *r, const struct yaml_node *n, void *obj)
{
	size_t count = reader__list(r, n, "TCP flags");

	for (size_t i = 0; i < count; i++) {
		const struct yaml_node *item = reader__item(n, i);
		_cleanup_free_ char *text = item->kind == YAML_SCALAR ? xstrdup(item->text) : NULL;
		char *rest = text, *word;

		if (!text) {
			reader__expected(r, item, "TCP flags, e.g. syn,!ack");
			continue;
		}
		while ((word = strsep(&rest, ",")) != NULL) {
			word += strspn(word, " ");
			word[strcspn(word, " ")] = '\0';
			match_flag(r, item->pos, word, obj);
		}
	}
}

/* "512", "1000..", "..100", "100..200": bytes of the IP packet. */
static void match_length(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct match *m = obj;
	_cleanup_free_ char *text = n->kind == YAML_SCALAR ? xstrdup(n->text) : NULL;
	char *dots = text ? strstr(text, "..") : NULL, *hi = text;
	uint64_t lo_value = 0, hi_value = UINT16_MAX;
	bool ok = text && *text && strcmp(text, "..");

	if (dots) {
		*dots = '\0';
		hi = dots + 2;
	}
	if (ok && *text)
		ok = units__unsigned(text, UINT16_MAX, &lo_value);
	if (ok && *hi)
		ok = units__unsigned(hi, UINT16_MAX, &hi_value);
	if (ok && lo_value <= hi_value) {
		m->length_lo = (uint32_t)lo_value;
		m->length_hi = (uint32_t)hi_value;
		return;
	}
	reader__invalid(
		r, n,
		"is not a valid length; expected bytes of the IP packet, 0 to 65535, e.g. 512, 1000.., ..100 or 100..200");
}

/* RFC 2474, 2597, 3246 */
static const char *const dscp_names[] = {
	"cs0",	"cs1",	"cs2",	"cs3",	"cs4",	"cs5",	"cs6",	"cs7",	"af11", "af12", "af13",
	"af21", "af22", "af23", "af31", "af32", "af33", "af41", "af42", "af43", "ef",
};
static const uint8_t dscp_values[] = {
	0, 8, 16, 24, 32, 40, 48, 56, 10, 12, 14, 18, 20, 22, 26, 28, 30, 34, 36, 38, 46,
};

static void match_dscp(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct match *m = obj;
	char hint[HINT_SIZE] = "";
	uint64_t number;

	for (size_t i = 0; n->kind == YAML_SCALAR && i < ARRAY_SIZE(dscp_names); i++) {
		if (!strcasecmp(n->text, dscp_names[i])) {
			m->dscp = dscp_values[i];
			return;
		}
	}
	if (n->kind == YAML_SCALAR && units__unsigned(n->text, 63, &number)) {
		m->dscp = (int)number;
		return;
	}
	if (n->kind == YAML_SCALAR)
		reader__hint(r, n->text, dscp_names, ARRAY_SIZE(dscp_names), hint);
	reader__invalid(r, n,
			"is not a valid DSCP; expected 0 to 63, ef, af11 to af43 or cs0 to cs7%s",
			hint);
}

static const char *const states[] = {"new", "established", NULL};

static void match_state(struct reader *r, const struct yaml_node *n, void *state)
{
	int i = reader__enum(r, n, "connection state", states, ARRAY_SIZE(states) - 1);

	if (i >= 0)
		*(enum match_state *)state = MATCH_NEW + (unsigned int)i;
}

/* Parses the fraction of @what that matches. Each one is sampled once. */
static void match_ratio(struct reader *r, const struct yaml_node *n, const char *what, double *ret)
{
	const struct option_def ratio = OPTION(what, PROBABILITY);
	struct ramp m;

	if (!reader__ramp(r, n, &ratio, &m))
		return;
	if (m.from != m.to)
		reader__error(r, n->pos, "the fraction of %s cannot be a ramp; expected e.g. 30%%",
			      what);
	*ret = m.from;
}

static const char *const existing[] = {"existing", NULL};

static void match_connections(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct match *match = obj;
	char hint[HINT_SIZE];

	if (n->kind == YAML_SCALAR && isalpha((unsigned char)*n->text)) {
		match->existing = !strcmp(n->text, *existing);
		if (!match->existing)
			reader__invalid(
				r, n,
				"is not a valid choice of connections; expected existing, or a percentage such as 30%%%s",
				strcmp(n->text, "new") ? reader__hint(r, n->text, existing, 1, hint)
						       : "; for handshakes, set `state` to new");
		return;
	}
	match_ratio(r, n, "connections", &match->connections);
}

static void match_after(struct reader *r, const struct yaml_node *n, void *bytes)
{
	reader__size(r, n, 1, AFTER_MAX, bytes);
}

static void match_requests(struct reader *r, const struct yaml_node *n, void *match)
{
	struct http_match *http = match;

	http->set = true;
	match_ratio(r, n, "requests", &http->ratio);
}

static void match_sni(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct match *m = obj;
	const char *text = n->kind == YAML_SCALAR ? n->text : "";
	size_t len = 0;

	while (isalnum((unsigned char)text[len]) || (text[len] && strchr("-_.*", text[len])))
		len++;
	if (!len || text[len] || len >= sizeof(m->sni) || strchr(text, '*') != strrchr(text, '*')) {
		reader__invalid(
			r, n,
			"is not a valid server name; expected a host name without scheme and port, with at most one `*`, e.g. api.example.org");
		return;
	}
	/* RFC 6066, section 3, allows neither in the extension. */
	if (*text == '.' || text[len - 1] == '.')
		reader__invalid(
			r, n,
			"begins or ends with a dot; expected e.g. api.example.org or \"*.example.org\"");
	else if (!text[strspn(text, "0123456789.")])
		reader__invalid(
			r, n,
			"is an address, which clients do not send as a server name; select it as the target of the fault, as in `--to 192.0.2.1`");
	for (size_t i = 0; i < len; i++)
		m->sni[i] = (char)tolower((unsigned char)text[i]);
}

static const struct option_def not_options[] = {
	FIELD("ports", CUSTOM, match, not_ports, .parse = parse_ports, PORTS_VALUE,
	      .example = "[22, 8080]", .help = "Server ports, in either direction."),
};

/* clang-format off */
static const struct cel_rule not_policy[] = {
	PORTS_RULE("'ports'"),
	{0},
};
/* clang-format on */

static const struct option_table not_table =
	KEYS("a `not`", "Excludes packets on these ports. Packets without ports still match.",
	     not_options, .policy = not_policy);

static const struct option_def options[] = {
	FIELD("proto", CUSTOM, match, proto, .parse = parse_proto, PROTO_VALUE,
	      .help = "Protocol: " PARSE_PROTOS "."),
	FIELD("ports", CUSTOM, match, ports, .parse = parse_ports, PORTS_VALUE,
	      .example = "[6379, 8000-8100]", .help = "Server ports, in either direction."),
	OPTION("not", TABLE, .sub = &not_table),
	FIELD("sports", CUSTOM, match, sports, .parse = parse_ports, PORTS_VALUE,
	      .example = "[6379]", .help = "Source ports."),
	FIELD("dports", CUSTOM, match, dports, .parse = parse_ports, PORTS_VALUE,
	      .example = "[6379]", .help = "Destination ports."),
	OPTION("tcp_flags", CUSTOM, .parse = match_flags, .value_type = OPTION_STRING,
	       .forms = FORM_SCALAR | FORM_LIST, .example = "syn,!ack",
	       .help = "TCP flags that must be set, or clear if prefixed with `!`: fin, syn, rst, psh, ack, urg."),
	OPTION("length", CUSTOM, .parse = match_length, .value_type = OPTION_UINT, .hi = UINT16_MAX,
	       .pattern = "^[0-9]*(\\.\\.)?[0-9]*$", .example = "1000..",
	       .help = "Length of the IP packet, as N, N.., ..N or N..M."),
	OPTION("dscp", CUSTOM, .parse = match_dscp, .value_type = OPTION_UINT, .hi = 63,
	       .pattern = "^([0-9]{1,2}|[eE][fF]|[aA][fF][1-4][1-3]|[cC][sS][0-7])$",
	       .example = "ef", .help = "DSCP: 0 to 63, ef, af11 to af43, or cs0 to cs7."),
	FIELD("state", CUSTOM, match, state, .parse = match_state, .choices = states,
	      .help = "TCP state: the initial SYN of a connection (new), or packets without SYN (established)."),
	OPTION("connections", CUSTOM, .parse = match_connections, .value_type = OPTION_PROBABILITY,
	       .choices = existing, .pattern = "[0-9.]+%?", .example = "30%",
	       .help = "Fraction of connections to match, sampled once per connection, or `existing` for the TCP connections that are open when the fault starts."),
	FIELD("after", CUSTOM, match, after, .parse = match_after, .value_type = OPTION_SIZE,
	      .lo = 1, .hi = AFTER_MAX, .example = "64kb",
	      .help = "Matches a TCP connection only after it has sent this many bytes in this direction."),
	FIELD("http", CUSTOM, match, http, .parse = http__parse, .sub = &http__options,
	      .forms = FORM_MAP | FORM_SCALAR, .example = "GET /api/*"),
	FIELD("requests", CUSTOM, match, http, .parse = match_requests,
	      .value_type = OPTION_PROBABILITY, .example = "30%",
	      .help = "Fraction of HTTP requests to match, sampled once per request."),
	OPTION("sni", CUSTOM, .parse = match_sni, .value_type = OPTION_STRING,
	       .example = "api.example.org",
	       .help = "Server name (SNI) of TLS connections; `*` matches any string. A connection matches from its ClientHello on, if it was opened after the run started."),
	FIELD("nth", UINT, match, nth, .lo = 1, .hi = UINT32_MAX, .unit = "packets",
	      .help = "Selects every Nth matching packet."),
	FIELD("first", UINT, match, first, .lo = 1, .hi = UINT32_MAX, .unit = "packets",
	      .help = "Selects the first N matching packets after the fault starts."),
};

/* clang-format off */
static const struct foreign_spelling foreign_match_keys[] = {
	{"protocol", "use `proto: tcp`"},
	{"path url method", "use `http: GET /api/*`"},
	{0},
};
/* clang-format on */

/* clang-format off */
static const struct cel_rule policy[] = {
	PORTS_RULE("'ports', 'sports', 'dports'"),
	PROTO_RULE("'ports', 'sports', 'dports', 'connections'"),
	{CEL_IF("'tcp_flags', 'state', 'after', 'sni', 'http', 'requests'", "string(self.proto) in ['tcp', '6']"),
	 "tcp_flags, state, after, sni, http and requests need proto tcp"},
	{"!has(self.ports) || !has(self.not.ports)", "`ports` cannot be combined with `not: {ports: ...}`"},
	{CEL_IF("'http', 'requests'", "!has(self.sni)"), "`sni` cannot be combined with `http` or `requests`, because TLS hides the requests"},
	{CEL_IF("'http', 'requests', 'sni'", "self.state != 'new'"), "state new matches only a SYN, which has no server name or request"},
	{CEL_EACH("'tcp_flags'", "v.split(',').all(f, f.matches('^ *!?(fin|syn|rst|psh|ack|urg)( |$)'))"),
	 "`tcp_flags` is not valid; expected fin syn rst psh ack urg, with `!` for clear"},
	{CEL_EACH("'length'", "v.matches('[0-9]') && v.findAll('[0-9]+').all(n, int(n) <= 65535) && " CEL_ASCENDING("..")),
	 "`length` is not valid; expected 0 to 65535, e.g. 512, 1000.. or 100..200"},
	{CEL_EACH("'sni'", "v.matches('^[A-Za-z0-9_.-]*[*]?[A-Za-z0-9_.-]*$') && !v.matches('^[.]|[.]$|^[0-9.]*$') && size(v) <= 255"),
	 "`sni` is not a valid server name; expected e.g. api.example.org or *.example.org"},
	{"[self.requests.split('..')].all(p, p[0] == p[1]) && !self.after.contains('..')", "`requests` and `after` cannot be a ramp"},
	{0},
};
/* clang-format on */

const struct option_table match__options =
	KEYS("a match", "Packet filter. By default, the fault applies to all packets.", options,
	     .foreign = foreign_match_keys, .example = "`{ports: [5432]}`", .policy = policy);

/* Some options imply TCP. Flags and state must not contradict each other. */
static void check_tcp(struct reader *r, const struct yaml_node *n, struct match *m)
{
	const struct yaml_node *flags = yaml__get(n, "tcp_flags"), *state = yaml__get(n, "state");
	const struct yaml_node *tcp =
		m->tcp_mask		? flags
		: m->state != MATCH_ANY ? state
		: m->after		? yaml__get(n, "after")
		: m->existing		? yaml__get(n, "connections")
		: *m->sni		? yaml__get(n, "sni")
		: m->http.set		? yaml__get(n, m->http.ratio > 0 ? "requests" : "http")
					: NULL;
	bool syn = m->tcp_flags & TCP_SYN;

	if (!tcp)
		return;
	if (m->proto && m->proto != IPPROTO_TCP)
		reader__error(r, tcp->pos, "%s has no %s; expected proto tcp",
			      yaml__get(n, "proto")->text,
			      tcp == flags ? "TCP flags" : "connections");
	if (m->state != MATCH_ANY && m->tcp_mask & TCP_SYN && syn != (m->state == MATCH_NEW))
		reader__error(r, flags->pos, "these flags contradict state %s, which implies `%s`",
			      state->text, m->state == MATCH_NEW ? "syn" : "!syn");
	if (m->state == MATCH_NEW && match__has_request(m))
		reader__error(
			r, state->pos,
			"state new matches only a SYN, which has no server name or request; expected no `state`");
	m->proto = IPPROTO_TCP;
}

void match__parse(struct reader *r, const struct yaml_node *n, void *match)
{
	static const char *const keys[] = {"ports", "sports", "dports", "connections"};
	struct match *m = match;

	*m = MATCH_ALL;
	if (!reader__table(r, n, &match__options, m))
		return;
	for (size_t i = 0; !parse_proto_has_ports(m->proto) && i < ARRAY_SIZE(keys); i++)
		if (yaml__get(n, keys[i]))
			reader__error(r, yaml__get(n, keys[i])->pos,
				      "%s has no ports; expected proto tcp, udp or sctp",
				      yaml__get(n, "proto")->text);
	if (m->ports.n && m->not_ports.n)
		reader__error(
			r, yaml__get(n, "not")->pos,
			"`ports` cannot be combined with `not: {ports: ...}`; expected one of them");
	if (*m->sni && m->http.set)
		reader__error(
			r, yaml__get(n, "sni")->pos,
			"`sni` cannot be combined with `http` or `requests`, because TLS hides the requests; expected one of them");
	check_tcp(r, n, m);
}

bool match__is_any(const struct match *m)
{
	return !m->proto && !m->tcp_mask && !m->ports.n && !m->not_ports.n && !m->sports.n &&
	       !m->dports.n && m->connections <= 0 && !m->existing && !m->length_lo &&
	       m->length_hi == UINT16_MAX && m->dscp < 0 && m->state == MATCH_ANY && m->nth <= 1 &&
	       !m->first && !m->after && !match__has_request(m);
}

void match__reset(struct match *m)
{
	free(m->ports.v);
	free(m->not_ports.v);
	free(m->sports.v);
	free(m->dports.v);
	*m = (struct match){0};
}

/* --- formatting ------------------------------------------------------------------------------- */

static void describe_ports(struct text *t, const char *name, const struct port_list *p)
{
	for (size_t i = 0; i < p->n; i++) {
		text__add(t, i ? "," : " %s ", name);
		text__add(t, p->v[i].lo == p->v[i].hi ? "%u" : "%u-%u", p->v[i].lo, p->v[i].hi);
	}
}

void match__describe(const struct match *m, struct text *t)
{
	const char *separator = " flags ";
	char proto[8], size[40];

	if (m->state != MATCH_ANY)
		text__add(t, " %s", states[m->state - MATCH_NEW]);
	if (m->proto) {
		proto__format(m->proto, proto, sizeof(proto));
		text__add(t, isdigit((unsigned char)*proto) ? " protocol %s" : " %s", proto);
	}
	describe_ports(t, "port", &m->ports);
	describe_ports(t, "not port", &m->not_ports);
	describe_ports(t, "source port", &m->sports);
	describe_ports(t, "destination port", &m->dports);
	for (size_t i = 0; i < ARRAY_SIZE(flag_names); i++) {
		if (!(m->tcp_mask & flag_bits[i]))
			continue;
		text__add(t, "%s%s%s", separator, m->tcp_flags & flag_bits[i] ? "" : "!",
			  flag_names[i]);
		separator = ",";
	}
	if (m->length_lo == m->length_hi)
		text__add(t, " length %u", m->length_lo);
	else if (m->length_lo || m->length_hi != UINT16_MAX)
		text__add(t, " length %u..%u", m->length_lo, m->length_hi);
	if (m->dscp >= 0)
		text__add(t, " dscp %d", m->dscp);
	if (m->connections > 0)
		text__add(t, " %.4g%% of the connections", 100 * m->connections);
	if (m->after)
		text__add(t, " after %s of a connection",
			  units__format_size(m->after, size, sizeof(size)));
	if (m->existing)
		text__add(t, " connections that exist at its start");
	http__describe(&m->http, t);
	if (*m->sni)
		text__add(t, " TLS to %s", m->sni);
	if (m->nth > 1)
		text__add(t, " 1 in %u", m->nth);
	if (m->first)
		text__add(t, " the first %u", m->first);
}

/* --- compiling -------------------------------------------------------------------------------- */

static void compile_ports(struct chaos_port_range *dst, __u8 *ret_n, const struct port_list *ports)
{
	for (size_t i = 0; i < ports->n && i < CHAOS_PORTS_PER_MATCH; i++, (*ret_n)++)
		dst[i] = (struct chaos_port_range){ports->v[i].lo, ports->v[i].hi};
}

/* Finds the first port range at or after @from that is not in @p. */
static bool next_gap(const struct port_list *p, uint32_t from, struct port_range *ret)
{
	uint32_t end = UINT16_MAX;

	for (size_t i = 0; i < p->n; i++)
		if (from >= p->v[i].lo && from <= p->v[i].hi) {
			from = p->v[i].hi + 1U;
			i = (size_t)-1;
		}
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].lo > from && p->v[i].lo <= end)
			end = p->v[i].lo - 1U;
	*ret = (struct port_range){(uint16_t)from, (uint16_t)end};
	return from <= UINT16_MAX;
}

/*
 * `ports` are server ports, but a packet does not show which of its two ports is the server's. The
 * client's port is usually ephemeral. If @p covers the whole ephemeral range, it would match every
 * connection, so in that case only packets with no port in the gaps of @p match.
 */
static int compile_server_ports(const struct port_list *p, struct chaos_match *ret)
{
	struct port_range gap;
	uint32_t at = 1;

	if (!p->n || (next_gap(p, EPHEMERAL_PORT_MIN, &gap) && gap.lo <= EPHEMERAL_PORT_MAX) ||
	    !next_gap(p, at, &gap)) {
		compile_ports(ret->port, &ret->n_port, p);
		return 0;
	}
	ret->flags |= CHAOS_MATCH_NOT_PORT;
	for (; at <= UINT16_MAX && next_gap(p, at, &gap); at = gap.hi + 1U) {
		if (ret->n_port == CHAOS_PORTS_PER_MATCH)
			return -E2BIG;
		ret->port[ret->n_port++] = (struct chaos_port_range){gap.lo, gap.hi};
	}
	return 0;
}

int match__compile(const struct match *m, struct chaos_match *ret, struct error *err)
{
	if (m->ports.n > CHAOS_PORTS_PER_MATCH || m->not_ports.n > CHAOS_PORTS_PER_MATCH ||
	    m->sports.n > CHAOS_PORTS_PER_MATCH || m->dports.n > CHAOS_PORTS_PER_MATCH)
		return err__set(err, -EINVAL, "at most %d port ranges in one match",
				CHAOS_PORTS_PER_MATCH);
	ret->proto = m->proto;
	if (m->proto == IPPROTO_IGMP)
		ret->flags |= CHAOS_MATCH_NEIGHBOUR;
	ret->tcp_mask = m->tcp_mask;
	ret->tcp_flags = m->tcp_flags;
	/* A SYN-ACK belongs to a connection that the other side opened, so it is not `new`. */
	if (m->state != MATCH_ANY) {
		ret->proto = IPPROTO_TCP;
		ret->tcp_mask |= m->state == MATCH_NEW ? TCP_SYN | TCP_ACK : TCP_SYN;
		if (m->state == MATCH_NEW)
			ret->tcp_flags |= TCP_SYN;
	}
	if (m->length_lo || m->length_hi < UINT16_MAX) {
		ret->flags |= CHAOS_MATCH_LENGTH;
		ret->length_lo = (__u16)m->length_lo;
		ret->length_hi = (__u16)m->length_hi;
	}
	if (m->dscp >= 0) {
		ret->flags |= CHAOS_MATCH_DSCP;
		ret->dscp = (__u8)m->dscp;
	}
	ret->nth = m->nth;
	ret->first = m->first;
	ret->after = m->after;
	if (m->after)
		ret->proto = IPPROTO_TCP;
	if (m->existing) {
		ret->proto = IPPROTO_TCP;
		ret->flags |= CHAOS_MATCH_ESTABLISHED;
	}
	ret->ratio = match__ratio(m->connections);
	if (m->not_ports.n) {
		ret->flags |= CHAOS_MATCH_NOT_PORT | CHAOS_MATCH_PORTLESS;
		compile_ports(ret->port, &ret->n_port, &m->not_ports);
	} else if (compile_server_ports(&m->ports, ret)) {
		return err__set(err, -EINVAL, "the complement of the ports has more than %d ranges",
				CHAOS_PORTS_PER_MATCH);
	}
	compile_ports(ret->sport, &ret->n_sport, &m->sports);
	compile_ports(ret->dport, &ret->n_dport, &m->dports);
	return 0;
}

void match__compile_request(const struct match *m, struct chaos_rule *ret)
{
	if (!match__has_request(m))
		return;
	ret->match.proto = IPPROTO_TCP;
	ret->match.flags |= CHAOS_MATCH_REQUEST;
	ret->http.server_name = !m->http.set;
	if (m->http.set)
		http__compile(&m->http, ret);
	else
		fault_rule__pattern(&ret->text, "", m->sni);
}
