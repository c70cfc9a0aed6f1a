// SPDX-License-Identifier: GPL-2.0-only
#include "spec/chaosmesh/statuscheck.h"
#include "spec/chaosmesh/chaosmesh.h"
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/*
 * A check is expanded each time its step runs. Without a limit, an object of 64 KB could expand to
 * gigabytes.
 */
enum { CHECKS_MAX = 100 };

/* --- parsing ---------------------------------------------------------------------------------- */

static const char *const modes[] = {"Continuous", "Synchronous", NULL};
static const char *const types[] = {"HTTP", NULL};

static void check_type(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	reader__enum(r, n, "type", types, 1);
}

static void check_duration(struct reader *r, const struct yaml_node *n, void *ns)
{
	if (!yaml__is_null(n))
		chaosmesh__read_duration(r, n, ns);
}

/* "200" or "200-400" */
static void check_status(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct chaosmesh_check *c = obj;
	unsigned int lo = 0, hi = 0;
	int end = 0, n_parsed = 0;

	if (n->kind == YAML_SCALAR)
		n_parsed = sscanf(n->text, "%3u%n-%3u%n", &lo, &end, &hi, &end);
	if (n_parsed < 1 || n->text[end] || lo < 100 || (n_parsed == 2 && (hi < lo || hi > 599)) ||
	    lo > 599) {
		reader__invalid(r, n, "is not a valid status; expected 200 or 200-299");
		return;
	}
	snprintf(c->status, sizeof(c->status), n_parsed == 2 ? "%u..%u" : "%u", lo, hi);
}

static const struct option_def criteria_options[] = {
	OPTION("statusCode", CUSTOM, .required = true, .parse = check_status,
	       .value_type = OPTION_TEXT, .pattern = "^[1-5][0-9][0-9](-[1-5][0-9][0-9])?$",
	       .hi = 7, .expected = "a status or a range, e.g. \"200\" or \"200-299\"",
	       .help = "Status code, or range of codes, that counts as success, e.g. 200 or 200-299."),
};
static const struct option_table criteria_table =
	KEYS("criteria", "Success criteria.", criteria_options);

static const char *const methods[] = {"GET", "POST", NULL};

static const struct option_def http_options[] = {
	FIELD("url", STRING, chaosmesh_check, url, .required = true,
	      .pattern = "^https?://[^ $/]+(/[^ ]*)?$", .hi = 2048,
	      .expected = "a URL with http:// or https://, e.g. http://web:8080/health",
	      .example = "http://web.shop.svc:8080/health", .help = "Request URL."),
	FIELD("method", STRING, chaosmesh_check, method, .choices = methods, .def = "GET",
	      .help = "Request method."),
	OPTION("headers", MANUAL, .value_type = OPTION_TEXT, .forms = FORM_NAMED | FORM_LIST,
	       .help = "Request headers."),
	FIELD("body", STRING, chaosmesh_check, body, .help = "Request body."),
	OPTION("criteria", TABLE, .required = true, .sub = &criteria_table),
};

/* clang-format off */
static const struct cel_rule http_policy[] = {
	{CEL_PAIRS("'headers'", "k.matches(r'^" TOKEN_REGEX "$') && v.all(s, !s.matches(r'[\\r\\n]'))"),
	 "`headers` has an invalid name, or a value with several lines"},
	{"[self.criteria.statusCode].all(v, " CEL_ASCENDING("-") ")", "`statusCode` is a descending range; expected e.g. 200-299"},
	{0},
};
/* clang-format on */

static const struct option_table http_table =
	KEYS("an HTTP check", "HTTP request of the check.", http_options, .policy = http_policy);

static const struct option_def check_options[] = {
	FIELD("mode", ENUM, chaosmesh_check, mode, .choices = modes, .def = "Synchronous",
	      .help = "Synchronous ends when it reaches successThreshold; Continuous runs for its whole duration."),
	OPTION("type", CUSTOM, .parse = check_type, .choices = types, .def = "HTTP",
	       .help = "Protocol of the check."),
	FIELD("duration", CUSTOM, chaosmesh_check, duration_ns, .parse = check_duration,
	      CHAOSMESH_DURATION_SCHEMA,
	      .help = "Duration of the check. Defaults to the step's deadline."),
	FIELD("timeoutSeconds", UINT, chaosmesh_check, timeout_s, .lo = 1, .hi = 600, .def = "1",
	      .help = "Timeout per request."),
	FIELD("intervalSeconds", UINT, chaosmesh_check, interval_s, .lo = 1, .hi = 3600,
	      .def = "10", .help = "Interval between requests."),
	FIELD("failureThreshold", UINT, chaosmesh_check, failures, .lo = 1, .hi = 1000000,
	      .def = "3", .help = "Number of consecutive failures after which the check fails."),
	FIELD("successThreshold", UINT, chaosmesh_check, successes, .lo = 1, .hi = 1000000,
	      .def = "1",
	      .help = "With mode Synchronous: number of consecutive successes after which the check passes."),
	OPTION("recordsHistoryLimit", MANUAL, .value_type = OPTION_UINT,
	       .help = "Ignored: the report has all results."),
	OPTION("http", TABLE, .required = true, .sub = &http_table),
};
static const struct cel_rule check_rules[] = {CHAOSMESH_DURATION_RULE("duration"), {0}};
const struct option_table chaosmesh_check_table =
	KEYS("a StatusCheck", "HTTP health check that runs alongside the other steps.",
	     check_options, .rules = check_rules);

void chaosmesh_check__read(struct reader *r, const struct yaml_node *n, struct chaosmesh_check *c)
{
	*c = (struct chaosmesh_check){.mode = CHECK_SYNCHRONOUS,
				      .timeout_s = 1,
				      .interval_s = 10,
				      .failures = 3,
				      .successes = 1,
				      .pos = n->pos};
	reader__table(r, n, &chaosmesh_check_table, c);
	c->headers = yaml__get(yaml__get(n, "http"), "headers");
}

void chaosmesh_check__reset(struct chaosmesh_check *c)
{
	free(c->url);
	free(c->method);
	free(c->body);
}

/* --- translation ------------------------------------------------------------------------------ */

/* Chaos Mesh sends @text as it is, but a probe would expand it. Returns NULL for NULL. */
static json_t *literal(const char *text)
{
	_cleanup_(cleanup_text) struct text t = {0};

	for (const char *s = text; s && *s; s++)
		text__put(&t, *s == '$' ? "$$" : s, *s == '$' ? 2 : 1);
	return text ? json_string(t.v ?: "") : NULL;
}

/* Returns NULL if there are none. */
static json_t *headers(const struct yaml_node *n)
{
	json_t *map = n ? json_object() : NULL;

	for (size_t i = 0; n && n->kind == YAML_MAPPING && i + 1 < n->n; i += 2) {
		const struct yaml_node *v = n->items[i + 1];
		_cleanup_(cleanup_text) struct text all = {0};

		/* Several values are equivalent to one list with commas (RFC 9110 5.3). */
		for (size_t k = 0; k < (v->kind == YAML_SEQUENCE ? v->n : 1); k++)
			if (reader__item(v, k)->kind == YAML_SCALAR)
				text__add(&all, "%s%s", all.n ? ", " : "",
					  reader__item(v, k)->text);
		if (all.v && n->items[i]->kind == YAML_SCALAR)
			json_object_set_new(map, n->items[i]->text, literal(all.v));
	}
	return map;
}

void chaosmesh_check__emit(struct chaosmesh_output *out, const struct chaosmesh_check *c,
			   const char *name, bool aborts, const struct chaosmesh_timing *t)
{
	json_t *probe, *http;
	char unique[64], when[100];

	if (out->probes->n >= CHECKS_MAX) {
		reader__error(out->r, c->pos, "more than %d StatusChecks after expanding all steps",
			      CHECKS_MAX);
		return;
	}
	probe = json_object();
	/* A step may run several times. */
	chaosmesh__unique_name(out->probes, name, unique);
	json_object_set_new(probe, "name", json_string_nocheck(unique));
	if (out->r->ctx->scope != EXPERIMENT_LOCAL)
		json_object_set_new(probe, "endpoints", json_string(CHAOSMESH_CHECK_ENDPOINT));
	http = json_pack("{s:o,s:s*,s:o*,s:o*,s:s,s:b}", "url", literal(c->url), "method",
			 c->method ?: "GET", "body", literal(c->body), "headers",
			 headers(c->headers), "status", c->status, "follow_redirects", true);
	json_object_set_new(probe, "http", http);
	json_object_set_new(probe, "every", chaosmesh__duration_json(c->interval_s * NS_PER_S));
	json_object_set_new(probe, "timeout", chaosmesh__duration_json(c->timeout_s * NS_PER_S));
	if (t->step) {
		json_object_set_new(probe, "step", json_string_nocheck(t->step));
	} else {
		json_object_set_new(probe, "at", chaosmesh__duration_json(t->at_ns));
		json_object_set_new(probe, "for", chaosmesh__duration_json(t->for_ns));
	}
	json_object_set_new(probe, "failures", json_integer(c->failures));
	if (c->mode == CHECK_SYNCHRONOUS)
		json_object_set_new(probe, "successes", json_integer(c->successes));
	yaml__add(out->probes, yaml__from_json(out->y, c->pos, probe));
	if (!aborts)
		return;
	snprintf(when, sizeof(when), "probes[%s].verdict == fail", unique);
	yaml__add(out->guards,
		  yaml__from_json(out->y, c->pos,
				  json_pack("{s:o}", "when", json_string_nocheck(when))));
}

/* --- the pod that sends the requests ---------------------------------------------------------- */

static void add_namespace(struct chaosmesh_output *out, struct pos pos, const char *name,
			  size_t len)
{
	_cleanup_free_ char *ns = xstrndup(name, len);

	for (size_t i = 0; i < out->namespaces->n; i++)
		if (!strcmp(out->namespaces->items[i]->text, ns))
			return;
	yaml__add(out->namespaces, yaml__from_json(out->y, pos, json_string(ns)));
}

void chaosmesh_check__add_namespaces(struct chaosmesh_output *out, const struct chaosmesh_fault *c)
{
	const struct selector_query *t = &c->source.pods;
	const char *ns = c->ns ? c->ns : "default";

	for (size_t i = 0; i < t->n_pods; i++)
		add_namespace(out, c->pos, t->pods[i], strcspn(t->pods[i], "/"));
	for (size_t i = 0; i < t->n_namespaces; i++)
		add_namespace(out, c->pos, t->namespaces[i], strlen(t->namespaces[i]));
	if (!t->n_pods && !t->n_namespaces)
		add_namespace(out, c->pos, ns, strlen(ns));
}

/* This must be the last endpoint, because `pick` prefers pods that no earlier endpoint selected. */
void chaosmesh_check__add_client(struct chaosmesh_output *out)
{
	const struct pos pos = out->probes->pos;
	struct yaml_node *selector, *pods;

	if (!out->probes->n || out->r->ctx->scope == EXPERIMENT_LOCAL)
		return;
	selector = yaml__from_json(out->y, pos, json_pack("{s:{},s:s}", "pods", "pick", "one"));
	pods = yaml__get(selector, "pods");
	yaml__put(out->y, pods, "namespaces", out->namespaces);
	yaml__put_json(out->y, pods, "hostNetwork", pos, json_false());
	yaml__put(out->y, out->endpoints, CHAOSMESH_CHECK_ENDPOINT, selector);
}
