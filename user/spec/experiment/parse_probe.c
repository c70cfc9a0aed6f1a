// SPDX-License-Identifier: GPL-2.0-only
/*
 * parse_probe.c: reads `observe: probes:`: what is asked again and again, and which answers are
 * good.
 */
#include "spec/experiment/parse.h"
#include "lib/clock.h"
#include "lib/text.h"

#include <ctype.h>
#include <string.h>

/* --- Prometheus ------------------------------------------------------------------------------- */

struct promql {
	char *url, *query;
};

static const struct option_def promql_options[] = {
	FIELD("url", STRING, promql, url, .required = true,
	      .example = "http://prometheus.monitoring:9090", .help = "The server."),
	FIELD("query", STRING, promql, query, .required = true,
	      .example = "rate(http_errors_total[1m]) < 5",
	      .help = "A comparison: the answer is good if it holds for any series."),
};
static const struct option_table promql_table =
	KEYS("a query", "A query to Prometheus, or to what has its API.", promql_options);

static char *promql_url(const struct promql *q)
{
	struct text t = {0};
	size_t n = strlen(q->url);

	text__add(&t, "%.*s/api/v1/query?query=", (int)(n && q->url[n - 1] == '/' ? n - 1 : n),
		  q->url);
	for (const unsigned char *c = (const unsigned char *)q->query; *c; c++)
		text__add(&t, isalnum(*c) ? "%c" : "%%%02X", *c);
	return text__take(&t);
}

/* The answer of Prometheus lists the series for which the comparison holds, each with its value. */
static void probe_promql(struct reader *r, const struct yaml_node *n, void *exchange)
{
	struct custom_exchange *x = exchange;
	struct promql q = {0};

	x->via = VIA_HTTP;
	if (reader__table(r, n, &promql_table, &q) && q.url && q.query) {
		parse_check_url(r, yaml__get(n, "url")->pos, q.url, "http://prometheus:9090");
		x->text = promql_url(&q);
		x->patterns[CUSTOM_OK] = xstrdup("\"value\": *\\[");
	}
	free(q.url);
	free(q.query);
}

/* --- one probe -------------------------------------------------------------------------------- */

#define TIME_MAX (30LL * 24 * 3600 * NS_PER_S)

static const struct option_def probe_options[] = {
	FIELD("name", STRING, probe_spec, resource, .required = true, .hi = NAME_MAX_LEN,
	      .pattern = NAME_PATTERN, .example = "shop", .help = "Its name in reports."),
	ENTERABLES(
		probe_spec, .example = "[web]",
		.help = "Endpoints in which it asks. Without it, it asks from where chaos runs."),
	FIELD("http", CUSTOM, probe_spec, health.exchange, .parse = exchange_http,
	      .sub = &exchange_http_table, .forms = FORM_MAP | FORM_SCALAR),
	OPTION("command", MANUAL, .like = OPTION_STRING, .example = "pg_isready -h ${ip}",
	       .help = "A command. Its exit status 0 is a good answer. Not in a cluster."),
	OPTION("sh", MANUAL, .like = OPTION_BOOL, .def = "false",
	       .help = "Run the command by /bin/sh -c."),
	OPTION("ok", MANUAL, .like = OPTION_STRING,
	       .help = "Regular expression that a line of a good answer matches."),
	FIELD("promql", CUSTOM, probe_spec, health.exchange, .parse = probe_promql,
	      .sub = &promql_table),
	FIELD("every", DURATION, probe_spec, config.every_ns, .lo = 10 * NS_PER_MS,
	      .hi = 3600 * NS_PER_S, .def = "1s", .help = "Time between two questions."),
	FIELD("timeout", DURATION, probe_spec, config.timeout_ns, .lo = NS_PER_MS,
	      .hi = 600 * NS_PER_S, .def = "1s", .help = "How long it waits for an answer."),
	FIELD("at", DURATION, probe_spec, health.at_ns, .lo = 0, .hi = TIME_MAX, .def = "0s",
	      .help = "When it begins to ask, from the start of the run."),
	FIELD("for", DURATION, probe_spec, health.for_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "How long it asks. Without it, to the end of the run."),
	FIELD("step", STRING, probe_spec, health.step, .example = "ready",
	      .help = "It asks while this step of `steps` lasts, instead of `at` and `for`."),
	FIELD("failures", UINT, probe_spec, config.failures, .lo = 1, .hi = 1000000, .def = "3",
	      .help = "The probe has failed after this many bad answers in a row."),
	FIELD("successes", UINT, probe_spec, config.successes, .lo = 1, .hi = 1000000,
	      .help = "The probe has passed after this many good answers in a row, and then stops. "
		      "If its time ends before that, it has failed."),
};
const struct option_table probe_table =
	KEYS("a probe", "A question that has a good answer or none.", probe_options);

static void check_name(struct reader *r, struct pos pos, const struct probe_spec *w)
{
	const struct experiment *e = r->e;
	const size_t index = (size_t)(w - e->probes);

	if (reader__check_name(r, pos, w->resource) &&
	    (INDEX_OF(e->probes, index, resource, w->resource) < index ||
	     INDEX_OF(e->roles, e->n_roles, resource, w->resource) < e->n_roles))
		reader__error(r, pos, "a second probe or role called `%s`", w->resource);
}

void parse_probe(struct reader *r, const struct yaml_node *n, void *watch)
{
	struct probe_spec *w = watch;
	const int kinds = (yaml__get(n, "http") != NULL) + (yaml__get(n, "command") != NULL) +
			  (yaml__get(n, "promql") != NULL);

	w->pos = n->pos;
	w->config.every_ns = w->config.timeout_ns = NS_PER_S;
	w->config.failures = 3;
	if (!reader__table(r, n, &probe_table, w))
		return;
	if (kinds != 1)
		reader__error(r, n->pos, "expected one of http, command, promql; found %d", kinds);
	if (yaml__get(n, "promql") && yaml__get(n, "ok"))
		reader__error(r, yaml__get(n, "ok")->pos,
			      "`ok` with a query; the comparison in the query says what is good");
	else
		parse_question(r, n, &w->health.exchange);
	if (w->resource)
		check_name(r, yaml__get(n, "name")->pos, w);
}
