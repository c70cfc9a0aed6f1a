// SPDX-License-Identifier: GPL-2.0-only
/* dns.c: DNSChaos. */
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"

#include <jansson.h>
#include <stdio.h>

/* All containers of a pod share its network. */
static void all_containers(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	if (n->kind != YAML_SEQUENCE || n->n)
		reader__error(
			r, n->pos,
			"the containers of a pod share a network namespace; expected no names");
}

/* Each pattern is a rule for the same packets. */
static_assert(CHAOS_RULES_PER_PAIR == 15, "the limit is repeated in a CEL rule and its message");
#define TOO_MANY_PATTERNS \
	"`patterns` has more than 15 names; expected the others in a second DNSChaos"

static const char *const dns_actions[] = {"error", "random", NULL};

static const struct option_def dns_options[] = {
	FIELD("action", ENUM, chaosmesh_fault, dns.action, .required = true, .choices = dns_actions,
	      .help = "Whether queries get SERVFAIL or a wrong address."),
	CHAOSMESH_COMMON_OPTIONS,
	FIELD("patterns", CUSTOM, chaosmesh_fault, dns.patterns, .parse = chaosmesh_strings__read,
	      .unit = "query names", .value_type = OPTION_STRING, .forms = FORM_LIST | FORM_NULL,
	      .hi = 250, .pattern = "^[A-Za-z0-9_.-]*\\*?[A-Za-z0-9_.-]*$",
	      .expected = "a name with at most one `*` and no `?`, e.g. example.*",
	      .help = "Query names, each with at most one `*`. By default, all names match."),
	OPTION("containerNames", CUSTOM, .parse = all_containers, .value_type = OPTION_STRING,
	       .forms = FORM_LIST | FORM_NULL, .help = "Not supported; must be empty."),
	CHAOSMESH_SCHEDULER_OPTION,
};
static const struct cel_rule dns_rules[] = {
	CHAOSMESH_COMMON_RULES,
	{"!has(self.containerNames) || size(self.containerNames) == 0",
	 "the containers of a pod share a network namespace; expected no `containerNames`"},
	{"!has(self.patterns) || size(self.patterns) <= 15", TOO_MANY_PATTERNS},
	{0},
};

/* clang-format off */
static const struct cel_rule dns_policy[] = {
	CHAOSMESH_PHASES_RULE,
	{0},
};
/* clang-format on */

const struct option_table chaosmesh_dns_table =
	KEYS("a DNSChaos", "Makes DNS queries of pods fail.", dns_options, .rules = dns_rules,
	     .policy = dns_policy);

static void check_dns(struct reader *r, const struct yaml_node *n, struct chaosmesh_fault *c)
{
	if (c->dns.patterns.n > CHAOS_RULES_PER_PAIR)
		reader__error(r, n->pos, TOO_MANY_PATTERNS);
}

static void emit_dns(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		     const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	const struct chaosmesh_strings *names = &c->dns.patterns;
	/* No host has this address: it is reserved for documentation (RFC 5737). */
	const char *answer = c->dns.action == DNS_RANDOM ? "192.0.2.1" : "servfail";
	char suffix[16] = "";

	for (size_t i = 0; i < (names->n ? names->n : 1); i++) {
		json_t *f = chaosmesh_output__new_fault(out, c, suffix, t);

		json_object_set_new(f, "from", json_string(n->source));
		json_object_set_new(f, "dns",
				    json_pack("{s:s,s:s}", "name", names->n ? names->v[i] : "*",
					      "answer", answer));
		chaosmesh_output__add_fault(out, c, f);
		snprintf(suffix, sizeof(suffix), "-%zu", i + 2);
	}
}

const struct chaosmesh_kind_ops chaosmesh_dns_ops = {
	.table = &chaosmesh_dns_table,
	.validate = check_dns,
	.emit = emit_dns,
};
