// SPDX-License-Identifier: GPL-2.0-only
/* workload.c: parses `observe.workloads`: the load model, retries and HTTP requests of clients. */
#include "spec/experiment/experiment.h"
#include "spec/faults/endpoint_set.h"
#include "spec/options/reader.h"
#include "spec/parser/context.h"
#include "spec/parser/sections.h"
#include "spec/parser/value.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "lib/units.h"
#include "systems/system.h"

#include <string.h>

#define KEYS_MAX 1000000
#define ZIPF_MAX 10
/* The defaults of max_clients. PostgreSQL accepts 100 connections unless told otherwise. */
#define HTTP_CLIENTS 1000
#define STORE_CLIENTS 32

/* --- load model ------------------------------------------------------------------------------- */

static const char *const load_modes[] = {[LOAD_OPEN] = "open", [LOAD_CLOSED] = "closed", NULL};
static const char *const arrivals[] = {"even", "poisson", NULL};
static const char *const connection_modes[] = {"keep", "new", NULL};

/* --- retries ---------------------------------------------------------------------------------- */

static const struct option_def retry_options[] = {
	FIELD("policy", ENUM, retry, policy, .required = true, .choices = retry_policies,
	      .unit = "retry policy", .help = "Backoff policy between attempts."),
	FIELD("delay", DURATION, retry, delay_ns, .lo = 0, .hi = 3600 * NS_PER_S, .def = "1s",
	      .help = "With fixed: the delay between attempts."),
	FIELD("base", DURATION, retry, base_ns, .lo = NS_PER_US, .hi = 3600 * NS_PER_S,
	      .def = "100ms",
	      .help = "With exponential and full-jitter: the initial backoff, which doubles with each attempt."),
	FIELD("cap", DURATION, retry, cap_ns, .lo = NS_PER_US, .hi = 3600 * NS_PER_S, .def = "10s",
	      .help = "With exponential and full-jitter: the maximum backoff."),
	FIELD("attempts", UINT, retry, attempts, .lo = 1, .hi = 1000000, .def = "10",
	      .help = "Maximum number of attempts per operation, including the first."),
	FIELD("budget", FRACTION, retry, budget,
	      .help = "Retry budget: the maximum ratio of retries to operations."),
};
static const struct option_table retry_table =
	KEYS("a retry policy", "Retry policy for failed operations.", retry_options);

static void only_with(struct reader *r, const struct yaml_node *map, const char *key, bool allowed,
		      const char *why)
{
	if (!allowed)
		reader__reject_key(r, map, key, why);
}

static void read_retry(struct reader *r, const struct yaml_node *n, void *retry)
{
	struct retry *t = retry;
	size_t before = reader__errors(r);
	bool grows;

	if (!reader__shorthand(r, n, &retry_table, t) || n->kind != YAML_MAPPING ||
	    reader__errors(r) != before)
		return;
	grows = t->policy == RETRY_EXPONENTIAL || t->policy == RETRY_FULL_JITTER;
	only_with(r, n, "delay", t->policy == RETRY_FIXED, "only applies to policy fixed");
	only_with(r, n, "base", grows, "only applies to policy exponential or full-jitter");
	only_with(r, n, "cap", grows, "only applies to policy exponential or full-jitter");
	only_with(r, n, "attempts", t->policy != RETRY_NONE,
		  "only applies to a policy that retries");
	only_with(r, n, "budget", t->policy != RETRY_NONE, "only applies to a policy that retries");
	if (grows && t->cap_ns < t->base_ns)
		reader__error(r, (yaml__get(n, "cap") ?: yaml__get(n, "base"))->pos,
			      "the cap is below the base");
}

/* --- HTTP ------------------------------------------------------------------------------------- */

/* Checks a template that may also contain ${key}. */
static bool keyed_template(struct reader *r, const struct yaml_node *n)
{
	static const char key[] = "${key}";
	_cleanup_free_ char *text = xstrdup(n->text);
	struct yaml_node without = *n;

	for (char *p = text; (p = strstr(p, key));)
		memmove(p, p + strlen(key), strlen(p + strlen(key)) + 1);
	without.text = text;
	return parse_template(r, &without);
}

static void read_url(struct reader *r, const struct yaml_node *n, void *field)
{
	char **url = field;

	if (reader__string(r, n, "a URL, e.g. http://${server.ip}:8080/${key}", url) &&
	    keyed_template(r, n))
		parse_check_url(r, n->pos, *url, "http://${server.ip}:8080/${key}");
}

static bool is_token(const char *s)
{
	static const char marks[] = "!#$%&'*+-.^_`|~"; /* RFC 9110, 5.6.2 */

	for (; *s; s++)
		if (!(*s >= '0' && *s <= '9') && !((*s | 32) >= 'a' && (*s | 32) <= 'z') &&
		    !strchr(marks, *s))
			return false;
	return true;
}

static void read_method(struct reader *r, const struct yaml_node *n, void *field)
{
	char **method = field;

	if (reader__string(r, n, "a method, e.g. GET", method) &&
	    (!is_token(*method) || strlen(*method) > 32))
		reader__error(r, n->pos, "`%.64s` is not a valid method; expected e.g. GET or PUT",
			      *method);
}

static void read_body(struct reader *r, const struct yaml_node *n, void *text)
{
	if (reader__string(r, n, "the data to send", text))
		keyed_template(r, n);
}

static void read_headers(struct reader *r, const struct yaml_node *n, void *http)
{
	struct http_workload *h = http;
	size_t n_pairs = reader__pairs(r, n, "names of headers with their values");

	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *name = n->items[2 * i], *value = n->items[2 * i + 1];
		struct http_header *x = ARRAY_ADD(h->headers, h->n_headers);

		x->name = xstrdup(name->text);
		if (!*name->text || !is_token(name->text))
			reader__error(r, name->pos, "`%.64s` is not a valid header name",
				      name->text);
		if (!reader__string(r, value, "the header's value", &x->value))
			continue;
		if (strpbrk(x->value, "\r\n"))
			reader__error(r, value->pos, "a header value must be a single line");
		else
			keyed_template(r, value);
	}
}

static void read_status(struct reader *r, const struct yaml_node *n, void *http)
{
	struct http_workload *h = http;
	const size_t n_items = reader__list(r, n, "status codes or ranges, e.g. [200..299, 429]");

	h->expected = (struct statuses){0};
	for (size_t i = 0; i < n_items; i++) {
		unsigned int lo = 1, hi = 0;

		parse_status(r, reader__item(n, i), &lo, &hi);
		statuses__add(&h->expected, lo, hi);
	}
}

static void read_zipf(struct reader *r, const struct yaml_node *n, void *zipf)
{
	double x = 0;

	if (n->kind != YAML_SCALAR || units__number(n->text, &x) || !(x > 0) || x > ZIPF_MAX) {
		reader__invalid(r, n,
				"is not a valid exponent; expected more than 0 and at most %d",
				ZIPF_MAX);
		return;
	}
	*(double *)zipf = x;
}

static const struct option_def keys_options[] = {
	FIELD("count", UINT, http_workload, keys, .required = true, .lo = 1, .hi = KEYS_MAX,
	      .help = "Number of keys. ${key} ranges from 0 to one less than this."),
	FIELD("zipf", CUSTOM, http_workload, zipf, .parse = read_zipf, .value_type = OPTION_NUMBER,
	      .hi = 10, .pattern = "^ *[0-9]+(\\.[0-9]+)? *$", .def = "0",
	      .help = "Exponent of the Zipf distribution of keys; 0 is uniform."),
};
static const struct option_table keys_table =
	KEYS("keys", "With http: the values of ${key}.", keys_options);

static void read_keys(struct reader *r, const struct yaml_node *n, void *http)
{
	reader__shorthand(r, n, &keys_table, http);
}

/* --- the system and the check ----------------------------------------------------------------- */

/* Parses one of the NULL-terminated @choices. The error suggests the most similar one. */
static void read_one_of(struct reader *r, const struct yaml_node *n, const char *what,
			const char *const *choices, char **ret)
{
	char hint[HINT_SIZE], buf[256];
	struct text list = text__in(buf, sizeof(buf));
	size_t i = 0;

	if (!reader__string(r, n, what, ret))
		return;
	for (; choices[i]; i++) {
		if (!strcmp(*ret, choices[i]))
			return;
		text__add(&list, "%s%s", i ? ", " : "", choices[i]);
	}
	reader__hint(r, *ret, choices, i, hint);
	reader__error(r, n->pos, "unknown %s `%.64s`; expected %s%s", what, *ret, buf, hint);
}

/* Parses one of the option's choices into a string. */
static void read_word(struct reader *r, const struct yaml_node *n, void *text)
{
	read_one_of(r, n, r->option->unit, r->option->choices, text);
}

static const struct store_ops *find_store(const char *name)
{
	const struct system *s = system__find(name);

	return s ? s->store : NULL;
}

static void workload_system(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct workload *w = obj;
	_cleanup_free_ const char **names = xcalloc(n_systems + 2, sizeof(*names));
	const struct custom_system *custom = NULL;
	size_t n_names = 0;

	for (size_t i = 0; i < n_systems; i++)
		if (systems[i]->store)
			names[n_names++] = systems[i]->name;
	if (n->kind == YAML_SCALAR)
		custom = parse_find_system(r->e, n->text);
	if (custom && custom->workload)
		names[n_names++] = custom->name;
	read_one_of(r, n, "workload system", names, &w->system);
}

static const char *const queue_types[] = {"classic", "quorum", NULL};
static const char *const check_names[] = {
	"set", "register", "cas", "counter", "queue", "lock", "none", NULL,
};

static void read_endpoint(struct reader *r, const struct yaml_node *n, void *name)
{
	if (reader__string(r, n, "an endpoint", name))
		endpoint_scope__find(r, n);
}

static void workload_password(struct reader *r, const struct yaml_node *n, void *login)
{
	struct workload_login *l = login;

	parse_secret(r, n, &l->password, &l->password_ref);
}

/* --- a workload ------------------------------------------------------------------------------- */

static void check_options(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	static const char *const of_http[] = {"url",	 "method",	  "body",
					      "headers", "expect_status", "keys"};
	bool http = w->system && !strcmp(w->system, "http");
	const struct yaml_node *check = yaml__get(n, "check");

	only_with(r, n, "rate", w->mode == LOAD_OPEN,
		  "only applies to mode open; mode closed has `think`");
	only_with(r, n, "arrival", w->mode == LOAD_OPEN,
		  "only applies to mode open; mode closed has `think`");
	only_with(r, n, "max_clients", w->mode == LOAD_OPEN,
		  "only applies to mode open; mode closed has a fixed number of `clients`");
	only_with(r, n, "think", w->mode == LOAD_CLOSED,
		  "only applies to mode closed; mode open has `rate`");
	for (size_t i = 0; w->system && i < ARRAY_SIZE(of_http); i++)
		only_with(r, n, of_http[i], http, "only applies to system http");
	only_with(r, n, "connections", http,
		  "only applies to system http; other systems reuse connections");
	only_with(r, n, "port", !http, "does not apply to system http; put it in `url`");
	only_with(r, n, "reads", !http, "does not apply to system http; use `method`");
	if (!w->system)
		return;
	if (http && !yaml__get(n, "url"))
		reader__error(r, n->pos, "system http needs `url`");
	if (http && check && w->check && strcmp(w->check, "none") != 0)
		reader__error(r, check->pos, "system http has only check none");
	else if (!http && !check)
		reader__error(r, n->pos, "a workload needs `check`");
	else if (!http && w->check && !strcmp(w->check, "none"))
		reader__error(r, check->pos, "check none only applies to system http");
	if (!w->check && !check)
		w->check = xstrdup("none");
}

static const struct option_def workload_options[] = {
	FIELD("name", STRING, workload, name, .required = true, .hi = NAME_MAX_LEN,
	      .pattern = NAME_PATTERN, .help = "Name shown in reports."),
	OPTION("system", CUSTOM, .required = true, .parse = workload_system,
	       .value_type = OPTION_STRING, .example = "redis",
	       .help = "System under test: a name in `systems`, or one that `chaos help system` lists."),
	FIELD("check", CUSTOM, workload, check, .parse = read_word, .choices = check_names,
	      .unit = "check",
	      .help = "Data type that the clients operate on, and against which their history is checked."),
	NETNS_ENDPOINTS(
		workload, .example = "[n1, n2, n3]",
		.help = "Endpoints in which the clients run. Each client uses the server there, unless `target` or `url` names another. Defaults to this machine, or in a lab to one more node, `client`. Required in a cluster."),
	FIELD("target", CUSTOM, workload, target, .parse = read_endpoint,
	      .value_type = OPTION_STRING,
	      .help = "Endpoint whose server all clients use instead."),
	FIELD("resource", CUSTOM, workload, resource, .parse = read_endpoint,
	      .value_type = OPTION_STRING,
	      .help = "With lock: endpoint of the server that the lock protects."),
	FIELD("fenced", BOOL, workload, fenced, .def = "false",
	      .help = "With lock: that server rejects a fencing token lower than one it has seen."),
	FIELD("ordered", BOOL, workload, ordered, .def = "false",
	      .help = "With queue: require FIFO order."),
	FIELD("port", PORT, workload, port,
	      .help = "Server port. Defaults to the system's standard port."),
	FIELD("user", STRING, workload, login.user, .help = "User to log in as."),
	FIELD("password", CUSTOM, workload, login, .parse = workload_password,
	      .value_type = OPTION_STRING, .sub = &secret_table, .forms = FORM_MAP | FORM_SCALAR,
	      .help = "Password of the user."),
	FIELD("database", STRING, workload, login.database, .help = "Database to log in to."),
	FIELD("queue_type", CUSTOM, workload, login.queue_type, .parse = read_word,
	      .choices = queue_types, .unit = "queue type", .def = "classic",
	      .help = "With rabbitmq: the type of the queue."),
	FIELD("clients", UINT, workload, clients, .lo = 1, .hi = 10000,
	      .help = "Number of clients at the start. Defaults to one per endpoint."),
	FIELD("max_clients", UINT, workload, max_clients, .lo = 1, .hi = 10000,
	      .help = "With mode open: clients are added up to this number while all are busy. Defaults to 1000 for http; for other systems to `clients` if that is given, else to 32."),
	FIELD("mode", ENUM, workload, mode, .choices = load_modes, .def = "open",
	      .help = "Load model: operations start at a fixed rate (open), or each client waits for its previous response (closed)."),
	FIELD("rate", RATE, workload, rate_per_s, .hi = 100000,
	      .help = "With mode open: total rate over all clients."),
	FIELD("arrival", ENUM, workload, poisson, .choices = arrivals, .def = "even",
	      .help = "With mode open: constant intervals (even) or Poisson arrivals."),
	FIELD("think", DURATION, workload, think_ns, .lo = 0, .hi = 3600 * NS_PER_S, .def = "1s",
	      .help = "With mode closed: mean think time after a response."),
	FIELD("reads", FRACTION, workload, reads, .help = "Fraction of operations that are reads."),
	FIELD("timeout", DURATION, workload, timeout_ns, .lo = NS_PER_MS, .hi = 600 * NS_PER_S,
	      .def = "1s", .help = "Timeout per attempt."),
	FIELD("retry", CUSTOM, workload, retry, .parse = read_retry, .sub = &retry_table,
	      .forms = FORM_MAP | FORM_SCALAR),
	FIELD("connections", ENUM, workload, connection_per_attempt, .choices = connection_modes,
	      .unit = "kind of connections", .def = "keep",
	      .help = "With http: reuse the connection (keep) or open one per attempt (new)."),
	FIELD("url", CUSTOM, workload, http.url, .parse = read_url, .value_type = OPTION_STRING,
	      .example = "http://${ip}:8080/item/${key}", .help = "With http: the request URL."),
	FIELD("method", CUSTOM, workload, http.method, .parse = read_method,
	      .value_type = OPTION_STRING,
	      .help = "With http: the request method. Defaults to GET, or to POST if there is a body."),
	FIELD("body", CUSTOM, workload, http.body, .parse = read_body, .value_type = OPTION_STRING,
	      .help = "With http: the request body."),
	FIELD("headers", CUSTOM, workload, http, .parse = read_headers, .value_type = OPTION_TEXT,
	      .forms = FORM_NAMED, .example = "{Accept: text/plain}",
	      .help = "With http: the request headers."),
	FIELD("expect_status", CUSTOM, workload, http, .parse = read_status, STATUS_VALUE,
	      .forms = FORM_SCALAR | FORM_LIST, .def = "200..399",
	      .help = "With http: the status codes and ranges that count as success, as in [200..399, 429]."),
	FIELD("keys", CUSTOM, workload, http, .parse = read_keys, .sub = &keys_table,
	      .forms = FORM_MAP | FORM_SCALAR),
};
const struct option_table workload_table =
	KEYS("a workload", "A client workload.", workload_options);

static bool is_check(const struct workload *w, const char *check)
{
	return w->check && !strcmp(w->check, check);
}

/* Reports options that this system does not support. */
static void check_workload_system(struct reader *r, const struct yaml_node *n,
				  const struct workload *w)
{
	static const char *const keys[] = {"user", "password", "database", "queue_type"};
	const struct store_ops *s = find_store(w->system);
	const struct custom_system *custom = s ? NULL : parse_find_system(r->e, w->system);
	const struct yaml_node *check = yaml__get(n, "check");
	struct pos pos = check ? check->pos : n->pos;

	if (s && s->checks && !system__has(s->checks, w->check))
		reader__error(r, pos, "%s has no %s to check; expected one of %s", w->system,
			      w->check, s->checks);
	if (custom && custom->workload && custom->workload->n_exchanges &&
	    !custom__find(custom->workload, w->check, NULL))
		reader__error(r, pos, "system `%s` has no operations for check %s", w->system,
			      w->check);
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		const struct yaml_node *key = yaml__get(n, keys[i]);

		if (key && (!s || !system__has(s->options, keys[i])))
			reader__error(r, key->pos, "`%s` does not apply to system %s", keys[i],
				      w->system);
	}
	if (strcmp(w->check, "lock") != 0 || !s || !system__has(s->options, "resource"))
		reader__reject_key(
			r, n, "resource",
			"only applies to check lock of system redis: it is the server that the lock protects");
	if (!yaml__get(n, "resource"))
		reader__reject_key(r, n, "fenced", "without a `resource` to fence");
	if (s && s->no_reads && w->reads > 0)
		reader__error(r, yaml__get(n, "reads")->pos,
			      "%s cannot read single values; its set is read at the end",
			      w->system);
	if (custom && yaml__get(n, "port"))
		reader__error(r, yaml__get(n, "port")->pos, "system %s has no port", w->system);
}

static double default_reads(const struct workload *w)
{
	const struct store_ops *s = find_store(w->system);

	if (s && s->no_reads)
		return 0;
	return is_check(w, "register") || is_check(w, "cas") ? 0.5 : 0.1;
}

/*
 * A client of a store is a session, which servers limit and which may hold a lock, so a given
 * number of them stays as it is. An HTTP client is only a connection.
 */
static unsigned int default_max_clients(const struct workload *w)
{
	if (w->mode == LOAD_CLOSED)
		return 0;
	if (w->system && !strcmp(w->system, "http"))
		return HTTP_CLIENTS;
	return w->clients ? 0 : STORE_CLIENTS;
}

static void set_clients(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	w->max_clients_given = w->max_clients;
	if (!w->max_clients_given)
		w->max_clients = default_max_clients(w);
	if (!w->clients)
		w->clients = w->n_endpoints ? (unsigned int)w->n_endpoints : 1;
	if (w->max_clients >= w->clients)
		return;
	if (w->max_clients_given)
		reader__error(r, yaml__get(n, "max_clients")->pos,
			      "max_clients is below the %u clients at the start", w->clients);
	w->max_clients = w->clients;
}

static void default_endpoints(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	if (yaml__get(n, "endpoints"))
		return;
	if (r->ctx->scope != EXPERIMENT_LOCAL)
		reader__error(r, n->pos, "a workload needs `endpoints`");
	else if (r->e->n_nodes && yaml__get(n, "check") && !is_check(w, "none") &&
		 !yaml__get(n, "target"))
		reader__error(
			r, n->pos,
			"a workload needs `endpoints` or `target`; expected e.g. `target: %s`",
			r->e->nodes[0].name);
	else
		parse_default_endpoint(r, n->pos, &w->endpoints, &w->n_endpoints);
}

void parse_workload(struct reader *r, const struct yaml_node *n, void *workload)
{
	struct workload *w = workload;
	const size_t index = (size_t)(w - r->e->workloads);
	size_t duplicate_of;
	const struct yaml_node *name = yaml__get(n, "name");

	w->pos = n->pos;
	w->rate_per_s = 100;
	w->timeout_ns = w->think_ns = NS_PER_S;
	w->retry = (struct retry){.delay_ns = NS_PER_S,
				  .base_ns = 100 * NS_PER_MS,
				  .cap_ns = 10 * NS_PER_S,
				  .attempts = 10};
	statuses__add(&w->http.expected, 200, 399);
	w->http.keys = 1;
	if (!reader__table(r, n, &workload_table, w))
		return;
	check_options(r, n, w);
	if (!yaml__get(n, "reads"))
		w->reads = default_reads(w);
	if (w->system && w->check)
		check_workload_system(r, n, w);
	default_endpoints(r, n, w);
	set_clients(r, n, w);
	if (!w->name || !reader__check_name(r, name->pos, w->name))
		return;
	duplicate_of = INDEX_OF(r->e->workloads, index, name, w->name);
	if (duplicate_of < index)
		parse_report_duplicate(r, name->pos, "workload called", w->name,
				       r->e->workloads[duplicate_of].pos);
}
