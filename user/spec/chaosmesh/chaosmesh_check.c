// SPDX-License-Identifier: GPL-2.0-only
/*
 * chaosmesh_check.c: turns a StatusCheck of a Workflow into a probe, and into a guard if it may
 * abort the run. In a cluster, one pod sends the requests: if possible, a pod that no fault
 * selects.
 */
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/netchaos.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

#define ASKER "checks"

/*
 * A check is written out for each time that its step runs. Without a limit, an object of 64 KB
 * could expand to gigabytes.
 */
enum { CHECKS_MAX = 100 };

/* --- reading ---------------------------------------------------------------------------------- */

static const char *const modes[] = {"Continuous", "Synchronous", NULL};
static const char *const types[] = {"HTTP", NULL};

static void check_type(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	reader__word(r, n, "type", types, 1);
}

static void check_duration(struct reader *r, const struct yaml_node *n, void *ns)
{
	if (!yaml__is_null(n))
		netchaos__read_duration(r, n, ns);
}

/* "200" or "200-400" */
static void check_status(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct mesh_check *c = obj;
	unsigned int lo = 0, hi = 0;
	int end = 0, got = 0;

	if (n->kind == YAML_SCALAR)
		got = sscanf(n->text, "%3u%n-%3u%n", &lo, &end, &hi, &end);
	if (got < 1 || n->text[end] || lo < 100 || (got == 2 && (hi < lo || hi > 599)) ||
	    lo > 599) {
		reader__refuse(r, n, "is not a valid status; expected 200 or 200-299");
		return;
	}
	snprintf(c->status, sizeof(c->status), got == 2 ? "%u..%u" : "%u", lo, hi);
}

static const struct option_def criteria_options[] = {
	OPTION("statusCode", CUSTOM, .required = true, .parse = check_status, .like = OPTION_TEXT,
	       .pattern = "^[1-5][0-9][0-9](-[1-5][0-9][0-9])?$",
	       .help = "Statuses that are a success, as 200 or 200-299."),
};
static const struct option_table criteria_table =
	KEYS("criteria", "Which answers are good.", criteria_options);

static const struct option_def http_options[] = {
	FIELD("url", STRING, mesh_check, url, .required = true,
	      .example = "http://web.shop.svc:8080/health", .help = "What is requested."),
	FIELD("method", STRING, mesh_check, method, .def = "GET", .help = "GET or POST."),
	OPTION("headers", MANUAL),
	FIELD("body", STRING, mesh_check, body, .help = "Body of the request."),
	OPTION("criteria", TABLE, .required = true, .sub = &criteria_table),
};
static const struct option_table http_table =
	KEYS("an HTTP check", "The request of a check.", http_options);

static const struct option_def check_options[] = {
	FIELD("mode", ENUM, mesh_check, mode, .words = modes, .def = "Continuous",
	      .help = "Synchronous ends with enough good answers; Continuous asks to its end."),
	OPTION("type", CUSTOM, .parse = check_type, .words = types, .def = "HTTP",
	       .help = "How it asks."),
	FIELD("duration", CUSTOM, mesh_check, duration_ns, .parse = check_duration,
	      .like = OPTION_TEXT, .pattern = NETCHAOS_TIME,
	      .help = "How long it asks. Default: the step's deadline."),
	FIELD("timeoutSeconds", UINT, mesh_check, timeout_s, .lo = 1, .hi = 600, .def = "1",
	      .help = "How long it waits for an answer."),
	FIELD("intervalSeconds", UINT, mesh_check, interval_s, .lo = 1, .hi = 3600, .def = "10",
	      .help = "Time between two questions."),
	FIELD("failureThreshold", UINT, mesh_check, failures, .lo = 1, .hi = 1000000, .def = "3",
	      .help = "The check has failed after this many bad answers in a row."),
	FIELD("successThreshold", UINT, mesh_check, successes, .lo = 1, .hi = 1000000, .def = "1",
	      .help = "With mode Synchronous: the check has passed after this many good answers in a row."),
	OPTION("recordsHistoryLimit", MANUAL, .like = OPTION_UINT),
	OPTION("http", TABLE, .required = true, .sub = &http_table),
};
const struct option_table mesh_check_table =
	KEYS("a StatusCheck", "A question by HTTP, while the other steps run.", check_options);

void mesh_check__read(struct reader *r, const struct yaml_node *n, struct mesh_check *c)
{
	*c = (struct mesh_check){
		.timeout_s = 1, .interval_s = 10, .failures = 3, .successes = 1, .pos = n->pos};
	reader__table(r, n, &mesh_check_table, c);
	c->headers = yaml__get(yaml__get(n, "http"), "headers");
}

void mesh_check__reset(struct mesh_check *c)
{
	free(c->url);
	free(c->method);
	free(c->body);
}

/* --- emitting --------------------------------------------------------------------------------- */

/* NULL: there are none. */
static json_t *headers(const struct yaml_node *n)
{
	json_t *map = n ? json_object() : NULL;

	for (size_t i = 0; n && n->kind == YAML_MAPPING && i + 1 < n->n; i += 2) {
		const struct yaml_node *v = n->items[i + 1];

		/* If a header has several values, only the first one is used. */
		if (v->kind == YAML_SEQUENCE)
			v = v->n ? v->items[0] : NULL;
		if (v && v->kind == YAML_SCALAR && n->items[i]->kind == YAML_SCALAR)
			json_object_set_new(map, n->items[i]->text, json_string(v->text));
	}
	return map;
}

void mesh_check__emit(struct emission *em, const struct mesh_check *c, const char *name,
		      bool aborts, const struct mesh_times *t)
{
	json_t *probe, *http;
	char own[64], when[100];

	if (em->probes->n >= CHECKS_MAX) {
		reader__error(em->r, c->pos, "more than %d StatusChecks, all steps written out",
			      CHECKS_MAX);
		return;
	}
	probe = json_object();
	/* A step may run several times. */
	emit__new_name(em->probes, name, own);
	json_object_set_new(probe, "name", json_string_nocheck(own));
	if (em->r->ctx->place != EXPERIMENT_LOCAL)
		json_object_set_new(probe, "endpoints", json_string(ASKER));
	http = json_pack("{s:s,s:s*,s:s*,s:o*,s:s}", "url", c->url, "method", c->method, "body",
			 c->body, "headers", headers(c->headers), "status", c->status);
	json_object_set_new(probe, "http", http);
	json_object_set_new(probe, "every", emit__time(c->interval_s * NS_PER_S));
	json_object_set_new(probe, "timeout", emit__time(c->timeout_s * NS_PER_S));
	if (t->step) {
		json_object_set_new(probe, "step", json_string_nocheck(t->step));
	} else {
		json_object_set_new(probe, "at", emit__time(t->at_ns));
		json_object_set_new(probe, "for", emit__time(t->for_ns));
	}
	json_object_set_new(probe, "failures", json_integer(c->failures));
	if (c->mode == CHECK_SYNCHRONOUS)
		json_object_set_new(probe, "successes", json_integer(c->successes));
	yaml__add(em->probes, emit__node(em->y, c->pos, probe));
	if (!aborts)
		return;
	snprintf(when, sizeof(when), "probes[%s].verdict == fail", own);
	yaml__add(em->guards,
		  emit__node(em->y, c->pos, json_pack("{s:o}", "when", json_string_nocheck(when))));
}

/* --- the pod that sends the requests ---------------------------------------------------------- */

static void add_namespace(struct emission *em, struct pos pos, const char *name, size_t len)
{
	_cleanup_free_ char *own = xstrndup(name, len);

	for (size_t i = 0; i < em->namespaces->n; i++)
		if (!strcmp(em->namespaces->items[i]->text, own))
			return;
	yaml__add(em->namespaces, emit__node(em->y, pos, json_string(own)));
}

void mesh_check__note_pods(struct emission *em, const struct mesh_chaos *c)
{
	const struct selector_query *t = &c->source.pods;
	const char *own = c->ns ? c->ns : "default";

	for (size_t i = 0; i < t->n_pods; i++)
		add_namespace(em, c->pos, t->pods[i], strcspn(t->pods[i], "/"));
	for (size_t i = 0; i < t->n_namespaces; i++)
		add_namespace(em, c->pos, t->namespaces[i], strlen(t->namespaces[i]));
	if (!t->n_pods && !t->n_namespaces)
		add_namespace(em, c->pos, own, strlen(own));
}

/* This must be the last endpoint: `pick` prefers pods that no earlier endpoint has chosen. */
void mesh_check__add_asker(struct emission *em)
{
	const struct pos pos = em->probes->pos;
	struct yaml_node *selector, *pods;

	if (!em->probes->n || em->r->ctx->place == EXPERIMENT_LOCAL)
		return;
	selector = emit__node(em->y, pos, json_pack("{s:{},s:s}", "pods", "pick", "one"));
	pods = yaml__get(selector, "pods");
	yaml__put(em->y, pods, "namespaces", em->namespaces);
	emit__put(em->y, pods, "hostNetwork", pos, json_false());
	yaml__put(em->y, em->endpoints, ASKER, selector);
}
