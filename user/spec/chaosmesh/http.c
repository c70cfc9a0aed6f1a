// SPDX-License-Identifier: GPL-2.0-only
/* http.c: HTTPChaos. */
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/fault.h"
#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <jansson.h>

/* With `Response`, the server must get the request, but our faults act on the request. */
static void http_target(struct reader *r, const struct yaml_node *n, void *obj)
{
	static const char *const choices[] = {"Request", "Response"};

	(void)obj;
	if (reader__enum(r, n, "target", choices, ARRAY_SIZE(choices)) == 1)
		reader__error(
			r, n->pos,
			"`Response` is not supported: only requests can be aborted or delayed; expected Request");
}

static void read_headers(struct reader *r, const struct yaml_node *n, void *field)
{
	char **header = field;

	chaosmesh__check_string_map(r, n, NULL);
	if (n->kind != YAML_MAPPING)
		return;
	if (n->n > 2)
		reader__error(r, n->pos, "%zu headers; expected one at most", n->n / 2);
	else if (n->n && n->items[1]->kind == YAML_SCALAR)
		*header = xasprintf("%s:%s", n->items[0]->text, n->items[1]->text);
}

#define NO_REWRITE "`abort` or `delay`: requests and responses cannot be modified"
#define NO_RESPONSE_MATCH \
	"`path`, `method` and `request_headers`: only requests can be matched, not responses"

static const struct option_def http_options[] = {
	OPTION("target", CUSTOM, .required = true, .parse = http_target),
	CHAOSMESH_COMMON_OPTIONS,
	FIELD("port", PORT, chaosmesh_fault, http.port, .required = true),
	FIELD("abort", BOOL, chaosmesh_fault, http.abort),
	FIELD("delay", CUSTOM, chaosmesh_fault, http.delay_ns, .parse = chaosmesh__read_duration),
	FIELD("path", STRING, chaosmesh_fault, http.path, .unit = "a path, e.g. /api/*"),
	FIELD("method", STRING, chaosmesh_fault, http.method, .unit = "a method, e.g. GET"),
	FIELD("request_headers", CUSTOM, chaosmesh_fault, http.header, .parse = read_headers,
	      .unit = "headers, e.g. {name: value}"),
	OPTION("replace", UNSUPPORTED, .alternative = NO_REWRITE),
	OPTION("patch", UNSUPPORTED, .alternative = NO_REWRITE),
	OPTION("code", UNSUPPORTED, .alternative = NO_RESPONSE_MATCH),
	OPTION("response_headers", UNSUPPORTED, .alternative = NO_RESPONSE_MATCH),
	OPTION("tls", UNSUPPORTED,
	       .alternative = "cleartext HTTP/1.1: encrypted traffic cannot be inspected"),
};
static const struct option_table http_table = KEYS("an HTTPChaos", NULL, http_options);

static void check_http(struct reader *r, const struct yaml_node *n, struct chaosmesh_fault *c)
{
	if (c->http.abort == (c->http.delay_ns > 0))
		reader__error(r, n->pos, "an HTTPChaos needs either `abort: true` or a `delay`");
}

static void emit_http(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
		      const struct chaosmesh_endpoint_names *n, const struct chaosmesh_timing *t)
{
	const struct chaosmesh_http *h = &c->http;
	json_t *f = chaosmesh_output__new_fault(out, c, "", t);

	json_object_set_new(f, "to", json_string(n->source));
	json_object_set_new(f, "internal", json_true());
	json_object_set_new(f, "match",
			    json_pack("{s:{s:s*,s:s*,s:s*}}", "http", "method", h->method, "path",
				      h->path || h->method || h->header ? h->path : "*", "header",
				      h->header));
	json_object_set_new(f, h->abort ? "reset" : "delay",
			    h->abort ? json_true() : chaosmesh__duration_json(h->delay_ns));
	chaosmesh_output__add_fault(out, c, f);
}

const struct chaosmesh_kind_ops chaosmesh_http_ops = {
	.table = &http_table,
	.validate = check_http,
	.emit = emit_http,
};
