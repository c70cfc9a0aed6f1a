// SPDX-License-Identifier: GPL-2.0-only
#include "spec/faults/fault_type.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <netinet/in.h>

/* A longer name and the type of its query are more than CHAOS_PATTERN_MAX (bpf/lib/content.h). */
#define NAME_LONGEST 250
#define DELAY_MAX (60 * NS_PER_S)

struct dns {
	char name[NAME_LONGEST + 1]; /* in small letters; at most one `*` */
	char answer[INET6_ADDRSTRLEN];
	struct chaos_dns kernel;
	int64_t delay_ns;
};

static const char *const answer_words[] = {"timeout", "nxdomain", "servfail", "refused", NULL};
static const __u32 codes[] = {0, 3, 2, 5}; /* RFC 1035 4.1.1; 0: no answer */

static void read_name(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct dns *dns = obj;
	size_t len = n->kind == YAML_SCALAR ? strlen(n->text) : 0, stars = 0;

	len -= len > 1 && n->text[len - 1] == '.';
	for (size_t i = 0; i < len && len <= NAME_LONGEST; i++) {
		const unsigned char c = (unsigned char)n->text[i];

		stars += c == '*';
		if (!isalnum(c) && !strchr("*-_.", c))
			stars = 2;
		dns->name[i] = (char)tolower(c);
	}
	if (!len || len > NAME_LONGEST || stars > 1)
		reader__refuse(
			r, n,
			"is not a valid name; expected a DNS name, with one `*` at most, as in *.example.org");
}

static void read_answer(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct dns *dns = obj;
	char hint[HINT_SIZE] = "";
	const char *text = n->kind == YAML_SCALAR ? n->text : "";
	struct in_addr v4;

	snprintf(dns->answer, sizeof(dns->answer), "%s", text);
	for (size_t i = 0; i < ARRAY_SIZE(codes); i++)
		if (!strcmp(text, answer_words[i])) {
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
	reader__refuse(
		r, n,
		"is not a valid answer; expected timeout, nxdomain, servfail, refused or an address%s",
		reader__hint(r, text, answer_words, ARRAY_SIZE(codes), hint));
}

static const struct option_def options[] = {
	OPTION("name", CUSTOM, .parse = read_name, .like = OPTION_STRING, .required = true,
	       .example = "\"*.example.org\"",
	       .help = "The name that is asked for; `*` stands for any text. With search domains, `db` is asked for as db.example.org first. Queries in TLS or HTTPS are not seen."),
	OPTION("answer", CUSTOM, .parse = read_answer, .like = OPTION_STRING, .words = answer_words,
	       .pattern = "[0-9a-fA-F.:]+", .example = "192.0.2.7",
	       .help = "What the client gets instead of the server's answer: nothing (timeout), an error, or an address."),
	FIELD("delay", DURATION, dns, delay_ns, .lo = 1, .hi = DELAY_MAX, .example = "2s",
	      .help = "Delay of the answer. Without `answer`, the query is delayed by this time."),
};

static void check_others(struct reader *r, const struct yaml_node *fault, const struct fault *f)
{
	const struct dns *dns = f->own[CHAOS_FAULT_DNS];
	const struct pos pos = f->type_pos[CHAOS_FAULT_DNS];

	(void)fault;
	if (!dns->kernel.answer && !dns->delay_ns && f->types == CHAOS_BIT_DNS)
		reader__error(
			r, pos,
			"what shall happen to these queries? expected `answer`, `delay` or another fault beside `dns`");
	if (dns->delay_ns && f->types & CHAOS_BIT_DELAY)
		reader__error(r, pos, "`delay` in `dns` and beside it; expected one of them");
	if (f->match.http.set)
		reader__error(r, pos, "`dns` beside `http` in `match`; expected one of them");
	else if (f->match.proto && f->match.proto != IPPROTO_UDP && f->match.proto != IPPROTO_TCP)
		reader__error(r, pos, "`dns` needs udp or tcp, or no `proto` in `match`");
}

static void describe(const struct fault *f, struct text *t)
{
	const struct dns *dns = f->own[CHAOS_FAULT_DNS];
	char delay[40];

	text__add(t, "dns %s", dns->name);
	if (*dns->answer)
		text__add(t, " %s", dns->answer);
	if (dns->delay_ns)
		text__add(t, " after %s",
			  units__format_duration(dns->delay_ns, delay, sizeof(delay)));
}

static int compile(const struct fault *f, struct compilation *c)
{
	const struct dns *dns = f->own[CHAOS_FAULT_DNS];

	c->rule->dns = dns->kernel;
	c->rule->match.flags |= CHAOS_MATCH_DNS;
	/* The kernel compares names with a dot before each label, also before the first one. */
	fault_rule__text(&c->rule->text, ".", dns->name);
	if (dns->delay_ns) {
		c->rule->types |= CHAOS_BIT_DELAY;
		c->rule->delay.latency_ns =
			(struct chaos_param){(__u64)dns->delay_ns, (__u64)dns->delay_ns};
	}
	return 0;
}

const struct fault_type fault_type__dns = {
	.options = KEYS(
		"a dns fault",
		"DNS queries for some names get a wrong, a late or no answer; all types of this fault apply to these queries only.",
		options),
	.size = sizeof(struct dns),
	.check_others = check_others,
	.describe = describe,
	.done = "answered by chaos",
	.compile = compile,
	.forms = {{NULL, NULL, "timeout|nxdomain|servfail|refused|ADDRESS", {"answer"}}},
	.flags = {"name", "answer"},
	.legacy_flags = {{"timeout", "answer", "timeout"},
			 {"nxdomain", "answer", "nxdomain"},
			 {"servfail", "answer", "servfail"},
			 {"refused", "answer", "refused"}},
	.examples = {{"queries for a name get an error, no answer (`timeout`) or an address",
		      "dns nxdomain --name '*.example.org' --from netns:a"},
		     {"a late answer", "dns delay 2s --name '*.example.org' --from netns:a"}},
};
