// SPDX-License-Identifier: GPL-2.0-only
/* http.c: HTTPChaos. */
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/value.h"
#include "spec/faults/fault.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <jansson.h>
#include <string.h>

static const char *const targets[] = {"Request", "Response", NULL};

static void read_headers(struct reader *r, const struct yaml_node *n, void *field)
{
	char **header = field;

	chaosmesh__check_string_map(r, n, NULL);
	if (n->kind != YAML_MAPPING)
		return;
	if (n->n > 2)
		reader__error(r, n->pos, "%zu headers; expected one at most", n->n / 2);
	if (n->n != 2 || n->items[1]->kind != YAML_SCALAR)
		return;
	/* Chaos Mesh compares the whole value, but to `match.http` these would be wildcards. */
	if (!*n->items[1]->text || strchr(n->items[1]->text, '*'))
		reader__invalid(
			r, n->items[1],
			"cannot be matched; expected a value that is not empty and has no `*`");
	*header = xasprintf("%s:%s", n->items[0]->text, n->items[1]->text);
}

#define NO_REWRITE "`abort` or `delay`: requests and responses cannot be modified"
#define NO_RESPONSE_MATCH \
	"`path`, `method` and `request_headers`: only requests can be matched, not responses"

static const char *const replace_keys[] = {"path",    "method",	 "code", "body",
					   "queries", "headers", NULL};
static const char *const patch_keys[] = {"body", "queries", "headers", NULL};

static const struct option_def http_options[] = {
	FIELD("target", ENUM, chaosmesh_fault, http.target, .required = true, .choices = targets,
	      .help = "Whether the fault acts on the request, or on the response after the server has got the request."),
	CHAOSMESH_COMMON_OPTIONS,
	FIELD("port", PORT, chaosmesh_fault, http.port, .required = true,
	      .help = "Port of the servers in the pods, and of those that the pods call."),
	FIELD("abort", BOOL, chaosmesh_fault, http.abort, .help = "Resets the connection."),
	FIELD("delay", CUSTOM, chaosmesh_fault, http.delay_ns, .parse = chaosmesh__read_duration,
	      CHAOSMESH_DURATION_SCHEMA, .help = "Delay of the request or of the response."),
	FIELD("path", STRING, chaosmesh_fault, http.path, .unit = "a path, e.g. /api/*",
	      .pattern = "^((/|http)[^ ?#*]*\\*?|\\*)[^ ?#*]*$", .hi = 200,
	      .expected = "a path with at most one `*` and no query, e.g. /api/*",
	      .help = "Path of the request, with at most one `*`. By default, all paths match."),
	FIELD("method", STRING, chaosmesh_fault, http.method, .unit = "a method, e.g. GET",
	      .pattern = "^[A-Z]+$", .hi = 16, .expected = "a method in upper case, e.g. GET",
	      .help = "Method of the request. By default, all methods match."),
	FIELD("request_headers", CUSTOM, chaosmesh_fault, http.header, .parse = read_headers,
	      .unit = "headers, e.g. {name: value}", .value_type = OPTION_TEXT, .forms = FORM_NAMED,
	      .items_max = 1, .hi = 96, .pattern = "^[^*]+$",
	      .expected = "a value that is not empty and has no `*`",
	      .help = "One header that the request must have."),
	OPTION("replace", UNSUPPORTED, .forms = FORM_MAP, .alternative = NO_REWRITE,
	       .choices = replace_keys),
	OPTION("patch", UNSUPPORTED, .forms = FORM_MAP, .alternative = NO_REWRITE,
	       .choices = patch_keys),
	OPTION("code", UNSUPPORTED, .forms = FORM_SCALAR, .value_type = OPTION_UINT,
	       .alternative = NO_RESPONSE_MATCH),
	OPTION("response_headers", UNSUPPORTED, .forms = FORM_MAP,
	       .alternative = NO_RESPONSE_MATCH),
	OPTION("tls", UNSUPPORTED, .forms = FORM_MAP,
	       .alternative = "cleartext HTTP/1.1: encrypted traffic cannot be inspected"),
	CHAOSMESH_SCHEDULER_OPTION,
};
static const struct cel_rule http_rules[] = {
	CHAOSMESH_COMMON_RULES,
	{"(has(self.abort) && self.abort) != has(self.delay)",
	 "an HTTPChaos needs either `abort: true` or a `delay`"},
	{"!has(self.delay) || duration(self.delay) > duration('0s') && duration(self.delay) <= duration('60s')",
	 "`delay` is out of range; expected more than 0 and at most 60s"},
	{"!has(self.path) || !self.path.contains('${')",
	 "`path` has a `${...}` that no tool has replaced"},
	{0},
};

/* clang-format off */
static const struct cel_rule http_policy[] = {
	CHAOSMESH_PHASES_RULE,
	{CEL_PAIRS("'request_headers'", "k.matches(r'^" TOKEN_REGEX "$') && !v.matches(r'[\\r\\n]|[$][{]')"),
	 "`request_headers` has an invalid name, or a value with several lines or a `${...}`"},
	{0},
};
/* clang-format on */

const struct option_table chaosmesh_http_table =
	KEYS("an HTTPChaos", "Aborts or delays the HTTP/1.1 requests that pods receive and send.",
	     http_options, .rules = http_rules, .policy = http_policy);

static void check_http(struct reader *r, const struct yaml_node *n, struct chaosmesh_fault *c)
{
	if (c->http.abort == (c->http.delay_ns > 0))
		reader__error(r, n->pos, "an HTTPChaos needs either `abort: true` or a `delay`");
}

/* Adds the fault for the servers in the selected pods, or with @client for their clients. */
static void add_fault(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		      const char *pods, bool client, const struct chaosmesh_timing *t)
{
	const struct chaosmesh_http *h = &c->http;
	const bool response = h->target == HTTP_ON_RESPONSE;
	json_t *f = chaosmesh_output__new_fault(out, c, client ? FAULT_OUTGOING : "", t);

	json_object_set_new(f, client == response ? "to" : "from", json_string(pods));
	json_object_set_new(f, "internal", json_true());
	json_object_set_new(f, "match",
			    json_pack("{s:[i],s:{s:s*,s:s*,s:s*}}", response ? "sports" : "dports",
				      h->port, "http", "method", h->method, "path",
				      h->path || h->method || h->header ? h->path : "*", "header",
				      h->header));
	json_object_set_new(f, h->abort ? "reset" : "delay",
			    h->abort ? json_true() : chaosmesh__duration_json(h->delay_ns));
	chaosmesh_output__add_fault(out, c, f);
}

/* The proxy of Chaos Mesh intercepts the port in both directions. */
static void emit_http(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		      const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	struct chaosmesh_fault outgoing = *c;
	const struct yaml_node *name;

	add_fault(out, c, n->source, false, t);
	/* The names show that the two belong together, also if the first had to get another. */
	name = out->faults->n ? yaml__get(out->faults->items[out->faults->n - 1], "name") : NULL;
	outgoing.name = name ? name->text : c->name;
	add_fault(out, &outgoing, n->source, true, t);
}

const struct chaosmesh_kind_ops chaosmesh_http_ops = {
	.table = &chaosmesh_http_table,
	.validate = check_http,
	.emit = emit_http,
};
