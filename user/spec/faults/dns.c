// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"
#include "spec/faults/match.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <netinet/in.h>

/* A longer name plus the query type would exceed CHAOS_PATTERN_MAX (bpf/lib/content.h). */
#define DNS_NAME_MAX 250
#define DELAY_MAX (60 * NS_PER_S)

struct dns {
	char name[DNS_NAME_MAX + 1]; /* lower case; at most one `*` */
	char answer[INET6_ADDRSTRLEN];
	struct chaos_dns kernel;
	int64_t delay_ns;
};

static const char *const answer_names[] = {"timeout", "nxdomain", "servfail", "refused", NULL};
static const __u32 codes[] = {0, 3, 2, 5}; /* RCODEs of RFC 1035 4.1.1; 0: no response */

static void read_name(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct dns *dns = obj;
	size_t len = n->kind == YAML_SCALAR ? strlen(n->text) : 0, stars = 0;

	len -= len > 1 && n->text[len - 1] == '.';
	for (size_t i = 0; i < len && len <= DNS_NAME_MAX; i++) {
		const unsigned char c = (unsigned char)n->text[i];

		stars += c == '*';
		if (!isalnum(c) && !strchr("*-_.", c))
			stars = 2;
		dns->name[i] = (char)tolower(c);
	}
	if (!len || len > DNS_NAME_MAX || stars > 1)
		reader__invalid(
			r, n,
			"is not a valid name; expected a DNS name, with at most one `*`, e.g. *.example.org");
}

static void read_answer(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct dns *dns = obj;
	char hint[HINT_SIZE] = "";
	const char *text = n->kind == YAML_SCALAR ? n->text : "";
	struct in_addr v4;

	snprintf(dns->answer, sizeof(dns->answer), "%s", text);
	for (size_t i = 0; i < ARRAY_SIZE(codes); i++)
		if (!strcmp(text, answer_names[i])) {
			dns->kernel.answer = codes[i] ? CHAOS_DNS_CODE : CHAOS_DNS_TIMEOUT;
			dns->kernel.code = codes[i];
			return;
		}
	dns->kernel.answer = CHAOS_DNS_ADDR;
	if (inet_pton(AF_INET, text, &v4) == 1) {
		dns->kernel.addr = (struct chaos_addr){{0, 0, htonl(0xffff), v4.s_addr}};
		return;
	}
	if (inet_pton(AF_INET6, text, &dns->kernel.addr) == 1)
		return;
	reader__invalid(
		r, n,
		"is not a valid answer; expected timeout, nxdomain, servfail, refused or an address%s",
		reader__hint(r, text, answer_names, ARRAY_SIZE(codes), hint));
}

static const struct option_def options[] = {
	OPTION("name", CUSTOM, .parse = read_name, .value_type = OPTION_STRING, .required = true,
	       .example = "\"*.example.org\"",
	       .help = "Query name; `*` matches any string. With search domains, `db` is first queried as db.example.org. DNS over TLS or HTTPS is not matched."),
	OPTION("answer", CUSTOM, .parse = read_answer, .value_type = OPTION_STRING,
	       .choices = answer_names, .pattern = "[0-9a-fA-F.:]+", .example = "192.0.2.7",
	       .help = "Response that replaces the server's: none (timeout), an error code, or an address."),
	FIELD("delay", DURATION, dns, delay_ns, .lo = 1, .hi = DELAY_MAX, .example = "2s",
	      .help = "Delay of the response. Without `answer`, the query is delayed."),
};

static void check_combination(struct reader *r, const struct yaml_node *fault,
			      const struct fault *f)
{
	const struct dns *dns = f->private_options[CHAOS_FAULT_DNS];
	const struct pos pos = f->type_pos[CHAOS_FAULT_DNS];

	(void)fault;
	if (!dns->kernel.answer && !dns->delay_ns && f->types == CHAOS_BIT_DNS)
		reader__error(
			r, pos,
			"`dns` has no action; expected `answer`, `delay` or another fault type");
	if (dns->delay_ns && f->types & CHAOS_BIT_DELAY)
		reader__error(
			r, pos,
			"`delay` is given both in `dns` and in the fault; expected one of them");
	if (match__has_request(&f->match))
		reader__error(
			r, pos,
			"`dns` cannot be combined with `http` or `sni` in `match`; expected one of them");
	else if (f->match.proto && f->match.proto != IPPROTO_UDP && f->match.proto != IPPROTO_TCP)
		reader__error(r, pos, "`dns` needs udp or tcp, or no `proto` in `match`");
}

static void describe(const struct fault *f, struct text *t)
{
	const struct dns *dns = f->private_options[CHAOS_FAULT_DNS];
	char delay[40];

	text__add(t, "dns %s", dns->name);
	if (*dns->answer)
		text__add(t, " %s", dns->answer);
	if (dns->delay_ns)
		text__add(t, " after %s",
			  units__format_duration(dns->delay_ns, delay, sizeof(delay)));
}

static int compile(const struct fault *f, struct fault_compilation *c)
{
	const struct dns *dns = f->private_options[CHAOS_FAULT_DNS];

	c->rule->dns = dns->kernel;
	c->rule->match.flags |= CHAOS_MATCH_DNS;
	/* The kernel compares names with a dot before each label, also before the first one. */
	fault_rule__pattern(&c->rule->text, ".", dns->name);
	if (dns->delay_ns) {
		c->rule->types |= CHAOS_BIT_DELAY;
		c->rule->delay.latency_ns =
			(struct chaos_param){(__u64)dns->delay_ns, (__u64)dns->delay_ns};
	}
	return 0;
}

/* clang-format off */
static const struct cel_rule policy[] = {
	{CEL_MATCH("'name'", "^[A-Za-z0-9_.-]*[*]?[A-Za-z0-9_.-]*$") " && size(self.name) <= 251",
	 "`name` is not valid; expected a DNS name with at most one `*`, e.g. *.example.org"},
	{CEL_EACH("'answer'", "v in ['timeout', 'nxdomain', 'servfail', 'refused'] || " CEL_IS_IP("v")),
	 "`answer` is not valid; expected timeout, nxdomain, servfail, refused or an address"},
	{0},
};
/* clang-format on */

const struct fault_type fault_type__dns = {
	.options = KEYS(
		"a dns fault",
		"Forges, delays or drops the responses to matching DNS queries. Other fault types that are combined with it apply only to these queries.",
		options, .policy = policy),
	.size = sizeof(struct dns),
	.check_combination = check_combination,
	.describe = describe,
	.capture_label = "answered by chaos",
	.compile = compile,
	.forms = {{NULL, NULL, "timeout|nxdomain|servfail|refused|ADDRESS", {"answer"}}},
	.flags = {"name", "answer"},
	.legacy_flags = {{"timeout", "answer", "timeout"},
			 {"nxdomain", "answer", "nxdomain"},
			 {"servfail", "answer", "servfail"},
			 {"refused", "answer", "refused"}},
	.examples =
		{{"answer queries for a name with an error, an address or not at all (`timeout`)",
		  "dns nxdomain --name '*.example.org' --from netns:a"},
		 {"delay the response", "dns delay 2s --name '*.example.org' --from netns:a"}},
};
