// SPDX-License-Identifier: GPL-2.0-only
/* cmd_init.c: prints a first experiment for the application on this host. */
#include "cli/cli.h"
#include "cli/init/survey.h"

#include "lib/compare.h"
#include "lib/text.h"
#include "spec/options/yaml.h"
#include "systems/transport/grpc.h"

#include <string.h>

/*
 * The schedule, in seconds. With exponential backoff, TCP's fifth retransmission comes 6.2 s after
 * a loss, so a healthy application recovers soon after a partition of 5 s.
 */
enum { BASELINE_S = 5, PARTITION_S = 5, RESET_S = 2, RANDOM_RESET_S = 8, PAUSE_S = 13 };
/* Failures count only from 5 s after a heal, and a low error rate needs many requests to show. */
enum { TAIL_S = 5 };
/* Further dependencies are left as comments, so that the first run stays short. */
enum { DEPENDENCIES_MAX = 4 };
enum { RATE_PER_S = 10, TIMEOUT_S = 2 };
/* Segments or connections during the 15 requests that a fast application gets from the survey. */
enum { BUSY_ACTIVITY = 10 };

/* A slow application may serve only one request at a time, and must not be overloaded. */
static int rate_per_s(const struct survey *v)
{
	const int64_t ns = v->response.status > 0 ? v->response.elapsed_ns : 0;

	/* The service has a rate limit, of which only a burst was seen. */
	if (v->repeat_status)
		return 1;
	return ns > 0 ? (int)CLAMP(3 * NS_PER_S / (4 * ns), 1, RATE_PER_S) : RATE_PER_S;
}

/* An application that is slow without a fault gets more time. */
static int timeout_s(const struct survey *v)
{
	return TIMEOUT_S +
	       (v->response.status > 0 ? (int)(2 * v->response.elapsed_ns / NS_PER_S) : 0);
}

/* A request that hangs must time out before the partition ends. */
static int partition_s(const struct survey *v)
{
	return PARTITION_S + timeout_s(v) - TIMEOUT_S;
}

/*
 * The time after each fault. It exceeds the default limit of 10 s for an outage, so an application
 * that stays down fails even if the next fault revives it.
 */
static int pause_s(const struct survey *v)
{
	return PAUSE_S + timeout_s(v) - TIMEOUT_S;
}

struct init_args {
	struct cli_files selectors;
	const char *url, *body;
};

static const struct argp_option options[] = {
	{"url", CLI_INTO(struct init_args, url), "URL", 0,
	 "the request that users send, with http, https, grpc or grpcs; choose one that uses the dependencies (default: /, /health or /healthz of the likeliest HTTP front end)"},
	{"data", CLI_INTO(struct init_args, body), "BODY", 0,
	 "make that request a POST with this body, which may be empty; ${uuid} in it is unique to each request; init sends up to 50 of them"},
	{0},
};

/* ---- parts of the file ---- */

static bool is_relevant(const struct survey *v, const struct app_service *x)
{
	return x && v->relevant[x - v->services.v];
}

/* Appends the names of the services that call @x, separated by commas. Returns their number. */
static size_t add_callers(struct text *t, const struct survey *v, const struct app_service *x)
{
	size_t n = 0;

	for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
		if (c->to == x && is_relevant(v, c->from))
			text__add(t, "%s%s", n++ ? ", " : "", c->from->name);
	return n;
}

static void add_endpoint(struct text *t, const struct survey *v, const struct app_service *x)
{
	_cleanup_(cleanup_text) struct text callers = {0};

	text__add(t, "    %s: ", x->name);
	yaml__write_scalar(t, x->selector);
	if (x->n_ports)
		text__add(t, "  # %s%sport", x->known ? x->known->name : "", x->known ? ", " : "");
	for (size_t i = 0; i < x->n_ports; i++)
		text__add(t, " %u", x->ports[i]);
	if (x->n_ports && add_callers(&callers, v, x))
		text__add(t, "; called by %s", callers.v);
	text__add(t, "\n");
}

static bool has_pool(const struct survey *v, const struct app_service *x)
{
	for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
		if (c->to == x && c->kept && is_relevant(v, c->from))
			return true;
	return false;
}

static bool is_used(const struct survey *v, const struct app_service *x)
{
	for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
		if (c->to == x && c->used && (!c->from || is_relevant(v, c->from)))
			return x != v->entry;
	return false;
}

/* Returns whether most requests call @x, unlike a server behind a cache. */
static bool is_busy(const struct survey *v, const struct app_service *x)
{
	for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
		if (c->to == x && c->used && c->activity >= BUSY_ACTIVITY)
			return is_used(v, x);
	return false;
}

static bool is_proxied(const struct survey *v, const struct app_service *x)
{
	for (const struct service_call *c = v->calls; c < v->calls + v->n_calls; c++)
		if (c->to == x && c->proxied)
			return x != v->entry;
	return false;
}

/*
 * Appends a reset in place of the responses of @x, and returns when it ends. The request must have
 * arrived by then, so only segments with data count. On a new connection, such as that of a
 * retry, the first of them belong to TLS or to a login. Each is therefore hit at random, if there
 * are enough for some to be hit.
 */
static int add_reset(struct text *t, const struct survey *v, const struct app_service *x,
		     const char *prefix, int at, const char *callers)
{
	const bool called = callers || is_used(v, x);
	const bool at_random = is_busy(v, x) && 2 * rate_per_s(v) >= RATE_PER_S;
	const int length = at_random ? RANDOM_RESET_S : RESET_S;

	text__add(t, "%s{name: %s-reset, at: %ds, for: %ds, ", prefix, x->name, at, length);
	if (callers)
		text__add(t, "from: [%s], ", callers);
	text__add(t, "to: %s, %sreset: %s}\n", x->name,
		  called ? "direction: from, match: {tcp_flags: psh}, " : "",
		  at_random ? "{probability: 20%, per: packet}" : "true");
	return at + length;
}

/* Appends the faults on @x from time @at on, as comments unless @active. Returns when they end. */
static int add_faults(struct text *t, const struct survey *v, const struct app_service *x, int at,
		      bool active)
{
	_cleanup_(cleanup_text) struct text callers = {0};
	const char *prefix = active ? "    - " : "    # - ";
	bool has_callers = v->url && x != v->entry && add_callers(&callers, v, x);

	/*
	 * Others may use a server that the user has not selected, so only the application loses it.
	 * If the connections had no owner, any of its programs may have made them, also one behind
	 * its proxy.
	 */
	for (size_t i = 0; !has_callers && !x->own && v->entry && i < v->services.n; i++) {
		const struct app_service *y = &v->services.v[i];

		if (y == v->entry || (is_relevant(v, y) && y != x && y->netns == v->entry->netns &&
				      !y->known && (y->own || v->entry->proxy)))
			text__add(&callers, "%s%s", callers.n ? ", " : "", y->name);
	}
	has_callers = callers.n && !is_proxied(v, x);
	if (is_proxied(v, x))
		text__add(
			t,
			"    # docker-proxy hides who calls %s, so its faults hit all its clients.\n",
			x->name);
	text__add(t, "%s{name: %s-down, at: %ds, for: %ds, partition: ", prefix, x->name, at,
		  partition_s(v));
	if (has_callers)
		text__add(t, "{halves: [[%s], [%s]]}}\n", callers.v, x->name);
	else
		text__add(t, "{isolate: %s}}\n", x->name);
	at += partition_s(v) + pause_s(v);
	at = add_reset(t, v, x, prefix, at, has_callers ? callers.v : NULL) + pause_s(v);
	if (!has_callers || !has_pool(v, x))
		return at;
	/* A single reset may find the connection busy. */
	text__add(
		t,
		"%s{name: %s-idle, at: %ds, for: %ds, every: %ds, times: 2, from: [%s], to: %s, match: {connections: existing}, reset: true}\n",
		prefix, x->name, at, RESET_S, RESET_S + 1, callers.v, x->name);
	return at + 2 * RESET_S + 1 + pause_s(v);
}

static bool is_dependency(const struct survey *v, const struct app_service *x)
{
	return v->url && is_relevant(v, x) && is_used(v, x);
}

static bool has_dependency(const struct survey *v)
{
	for (size_t i = 0; i < v->services.n; i++)
		if (is_dependency(v, &v->services.v[i]))
			return true;
	return false;
}

/* Without HTTP, the target is a server: preferably one for which chaos has clients. */
static const struct app_service *default_target(const struct survey *v)
{
	const struct app_service *found = NULL;

	for (const struct app_service *x = v->services.v; x < v->services.v + v->services.n; x++) {
		if (is_relevant(v, x) && !v->url && x->known && x->known->workload)
			return x;
		if (is_relevant(v, x) && (!found || (x->n_ports && !found->n_ports)))
			found = x;
	}
	return v->entry ?: found;
}

/*
 * Allow no timeout at all: with a pool of one connection and no query timeout, only a single
 * request hangs.
 */
static void add_timeout_expectation(struct text *t, const char *prefix, const struct app_service *x)
{
	text__add(t, "%srequests.timed_out in fault %s-down == 0\n", prefix, x->name);
}

/*
 * Returns the duration of the run. A fault that hits nothing would make the verdict unknown, so it
 * is a comment; @ret_optional gets a line with the expectation for each.
 */
static int add_schedule(struct text *t, const struct survey *v, const struct app_service *target,
			struct text *ret_optional)
{
	_cleanup_(cleanup_text) struct text commented_out = {0};
	int at = BASELINE_S, full_duration;
	size_t n = 0;

	text__add(
		t,
		"  # Each server is unreachable for %d s, as in an outage. Later its connections are reset, as in a\n"
		"  # crash or a failover: first in place of a response, then also idle ones of a pool.\n"
		"  # A circuit breaker must have closed again before the next fault, or that hits nothing.\n"
		"  # `chaos help faults` has the other faults.\n"
		"  faults:\n",
		partition_s(v));
	for (const struct app_service *x = v->services.v; x < v->services.v + v->services.n; x++)
		if (is_dependency(v, x) && n++ < DEPENDENCIES_MAX)
			at = add_faults(t, v, x, at, true);
	if (!n && v->url)
		text__add(
			t,
			"    # No call to another server was seen, so these faults act on the application itself.\n");
	if (!n)
		at = add_faults(t, v, target, at, true);
	full_duration = at;
	for (size_t i = 0, k = 0; i < v->services.n; i++) {
		const struct app_service *x = &v->services.v[i];

		if (!is_relevant(v, x) || !x->n_ports || x == target ||
		    (v->url && is_used(v, x) && k++ < DEPENDENCIES_MAX))
			continue;
		full_duration = add_faults(&commented_out, v, x, full_duration, false);
		if (v->url)
			add_timeout_expectation(ret_optional, "", x);
	}
	if (commented_out.n)
		text__add(
			t,
			"    # For these, add a request that uses the server, %sand set `duration` to %ds.\n%s",
			ret_optional->n ? "enable their lines in `expect`, " : "",
			full_duration + TAIL_S, commented_out.v);
	return at + TAIL_S;
}

/* The workload accepts the response that the survey got, so that the file runs unchanged. */
static void add_status(struct text *t, const struct survey *v)
{
	const struct survey_response *r = &v->response;
	const int status = v->grpc ? grpc__http_status(r->grpc_status) : r->status;
	/* A gRPC server need not implement the health check. */
	const bool rejected =
		(status >= 400 && status < 500 && status != 429) || (v->grpc && status == 501);

	if (rejected && v->grpc)
		text__add(t, "        expect_status: [%s]", grpc_status_names[r->grpc_status]);
	else if (rejected)
		text__add(t, "        expect_status: [%d]", status);
	if (rejected)
		text__add(t, "  # its response without a fault\n");
	/* The default takes a redirection for a success, even one to an error page. */
	if (!v->grpc && status / 100 == 2)
		text__add(t, "        expect_status: [200..299]\n");
	if (status == 429 || v->repeat_status)
		text__add(
			t,
			"        # The service has limited the rate of requests, so `rate` must stay below that limit.\n");
	if (status == 401 || status == 403)
		text__add(
			t,
			"        # A request that is rejected may not reach the dependencies. Replace `expect_status` with:\n"
			"        # token: {env: TOKEN}  # a bearer token; `headers` takes other credentials\n");
}

static void add_http_workload(struct text *t, const struct survey *v)
{
	text__add(t, "      - name: users\n        system: %s\n        url: ",
		  v->grpc ? "grpc" : "http");
	yaml__write_scalar(t, v->url);
	text__add(t, "%s\n", v->guessed ? "  # a guess; `chaos init --url URL` takes yours" : "");
	if (v->body)
		text__add(t, "        method: POST\n");
	if (v->body && *v->body) {
		text__add(t, "        body: ");
		yaml__write_scalar(t, v->body);
		text__add(t, "\n");
	}
	if (v->grpc)
		text__add(
			t,
			"        # This calls the standard health check. For a call that uses the dependencies, add:\n"
			"        # method: shop.v1.Orders/Create\n"
			"        # message: {1: text, 2: 42}  # protobuf fields by number\n");
	if (v->response.untrusted)
		text__add(
			t,
			"        insecure: true  # its certificate is not trusted; to verify it, replace this with:\n"
			"        # ca_file: ca.pem\n");
	if (v->from_inside && v->entry)
		text__add(t, "        endpoints: [%s]  # this machine cannot reach it\n",
			  v->entry->name);
	add_status(t, v);
	text__add(t, "        rate: %d/s\n        timeout: %ds\n", rate_per_s(v), timeout_s(v));
}

static void add_expectations(struct text *t, const struct survey *v, const char *optional)
{
	const char *prefix;
	size_t n = 0;

	text__add(
		t,
		"  # Requests may fail during a fault. The run fails if errors or an outage outlast it by\n"
		"  # more than 10 s, so keep the faults further apart than that (`chaos help verdict`).\n");
	for (const struct app_service *x = v->services.v; x < v->services.v + v->services.n; x++) {
		if (!is_dependency(v, x) || n++ >= DEPENDENCIES_MAX)
			continue;
		if (n == 1)
			text__add(
				t,
				"  expect:\n"
				"    # While a server is unreachable, the application must still respond, if only with an error.\n"
				"    # If its own timeouts are longer than %d s, raise `timeout` above, and `for` beyond that.\n",
				timeout_s(v));
		add_timeout_expectation(t, "    - ", x);
	}
	prefix = n ? "    # - " : "  #   - ";
	text__add(t, "%s  # Add what else must be true, for example:\n%s", n ? "  " : "",
		  n ? "" : "  # expect:\n");
	for (const char *line = optional; line && *line; line = strchr(line, '\n') + 1)
		text__add(t, "%s%.*s  # with that fault: the application must not hang\n", prefix,
			  (int)strcspn(line, "\n"), line);
	text__add(
		t,
		"%srecovery.time <= 3s\n"
		"%srequests.error_rate <= 1%%  # if the application should work without these servers\n",
		prefix, prefix);
	text__add(
		t,
		"  # A request may take effect although it fails. Only a rule about your data can show the harm:\n"
		"  # invariants:  # `chaos help invariants` also has sql, http and promql\n"
		"  #   - {name: no-duplicates, command: ./count-duplicates.sh, expect: 0}\n");
}

static void add_clients(struct text *t, const struct survey *v, const struct app_service *x,
			const char *optional)
{
	if (!v->url && !(x->known && x->known->workload)) {
		text__add(
			t,
			"  # No HTTP or gRPC server has responded, so the faults hit only the traffic that exists anyway.\n"
			"  # For a verdict on your application, add clients: `chaos help observe.workloads`.\n");
		return;
	}
	text__add(t, "  observe:\n    workloads:\n");
	if (v->url)
		add_http_workload(t, v);
	else
		text__add(
			t,
			"      # These clients write keys of their own to the server, and check them at the end.\n"
			"      - {name: chaos, %s, target: %s, port: %u, rate: 20/s}\n",
			x->known->workload, x->name,
			app_service__listens_on(x, x->known->port) ? x->known->port : x->ports[0]);
	add_expectations(t, v, optional);
}

static void print_experiment(const struct survey *v, const struct app_service *target)
{
	_cleanup_(cleanup_text) struct text t = {0}, optional = {0};
	int duration;

	text__add(&t, "  endpoints:\n");
	for (const struct app_service *x = v->services.v; x < v->services.v + v->services.n; x++)
		if (is_relevant(v, x))
			add_endpoint(&t, v, x);
	if (strstr(t.v, ": tree:"))
		text__add(
			&t,
			"  # tree:PID is that process and its descendants. After a restart, run `chaos init` again.\n");
	duration = add_schedule(&t, v, target, &optional);
	add_clients(&t, v, target, optional.v);
	printf("# Written by `chaos init`. `chaos check FILE` shows what it affects; `chaos run FILE` runs it.\n"
	       "apiVersion: netchaos.dev/v1alpha1\n"
	       "kind: Experiment\n"
	       "metadata: {name: %s}\n"
	       "spec:\n"
	       "  duration: %ds\n%s",
	       target->name, duration, t.v);
}

/* ---- the command ---- */

static void check_url(struct argp_state *state, const char *url)
{
	const char *host = strstr(url, "://"),
		   *path = host ? strchr(host + strlen("://"), '/') : NULL;

	if (!host)
		argp_error(state, "--url needs its scheme; use `--url http://%s`", url);
	else if (strchr(url, ' '))
		argp_error(state, "a URL cannot contain a space; use %%20 in its place");
	else if (!survey__is_supported_scheme(url))
		argp_error(
			state,
			"--url takes http://, https://, grpc:// or grpcs://; for another server, select it, as in `chaos init container:db`");
	else if (!strncmp(url, "grpc", strlen("grpc")) && path && path[1])
		argp_error(state,
			   "a gRPC URL has no path; use `--url %.*s`, and set `method` in the file",
			   (int)(path - url), url);
}

static void check_body(struct argp_state *state, const struct init_args *a)
{
	json_auto_t *utf8 = json_string(a->body);

	if (!a->url || strncmp(a->url, "http", strlen("http")) != 0)
		argp_error(state,
			   "--data needs an HTTP URL, as in `--url http://localhost:8080/orders`");
	else if (!utf8 || *a->body == '@')
		argp_error(
			state,
			"--data takes the body itself, in UTF-8; for a file, use `--data \"$(cat FILE)\"`");
}

/* Reports why the user's @url has not responded. Returns the exit status. */
static int refuse_url(const char *url, int r)
{
	if (r == -EKEYREJECTED)
		return cli__error(
			EXIT_USAGE,
			"the server's certificate is not trusted; leave the password out of --url, and add it and `ca_file` to the file");
	if (r == -EPROTO || r == -ECONNRESET || r == -ENOTCONN)
		return cli__error(
			EXIT_USAGE,
			"%s: the server accepts connections, but not this request; check the scheme (http, https, grpc or grpcs). If it needs a client certificate, leave out --url and add a workload with `cert_file`",
			url);
	return cli__error(
		EXIT_USAGE,
		"%s: %s; start the application first, or leave out --url to let chaos find it", url,
		r == -EINVAL ? "unknown host" : strerror(-r));
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	const struct init_args *a = state->input;

	if (key == ARGP_KEY_END && a->url)
		check_url(state, a->url);
	if (key == ARGP_KEY_END && a->body)
		check_body(state, a);
	return key == ARGP_KEY_NO_ARGS ? 0 : cli__parse_files(key, arg, state);
}

static const struct argp argp = {
	options,
	parse,
	"[SELECTOR...]",
	"Prints a first experiment for the application on this host: its services, clients, and faults on each server that it calls. "
	"To see the calls, it sends a few GET requests or gRPC health checks to the application, or the POST of --data. It changes nothing else."
	"\vWithout SELECTOR it takes one service that speaks HTTP or gRPC, preferably of a Compose project, and all that belongs to it. "
	"`chaos targets` lists what can be selected.",
};

static int command(int argc, char **argv)
{
	_cleanup_(survey__reset) struct survey v = {0};
	const struct app_service *target;
	struct init_args a = {0};
	struct error err = {0};
	int status;

	cli__parse(&argp, argc, argv, &a);
	for (size_t i = 0; i < a.selectors.n; i++) {
		if (cli__check_selector(a.selectors.v[i], &err))
			return cli__fail(EXIT_USAGE, &err);
		if (!strncmp(a.selectors.v[i], "ssh:", 4))
			return cli__error(
				EXIT_USAGE,
				"`%.64s`: init examines only this machine; run it there, and add `ssh` to the endpoints that it writes",
				a.selectors.v[i]);
	}
	status = cli__need_privileges(CAPS_SOCKETS);
	if (status)
		return status;
	if (survey__run(a.selectors.v, a.selectors.n, a.url, a.body, &v, &err))
		return cli__fail(EXIT_USAGE, &err);
	if (v.response.status < 0 && !v.guessed)
		return refuse_url(a.url, v.response.status);
	status = v.repeat_status ?: v.response.status;
	if (a.body && (status == 400 || status == 409 || status == 422))
		return cli__error(
			EXIT_USAGE,
			"%s rejects the POST, or its repetition, with status %d; check the body, or make each one unique, as in `--data '{\"id\": \"${uuid}\"}'`",
			a.url, status);
	target = default_target(&v);
	if (!target && a.url)
		return cli__error(
			EXIT_USAGE,
			"%s responds, but no service of this machine was seen to serve it; run init where the application runs, or select it, as in `chaos init 'compose:shop/*' --url URL`",
			a.url);
	if (!target)
		return cli__error(
			EXIT_USAGE,
			"found no application here; start it, or name it as in `chaos init container:web`. `chaos examples` lists experiments that start their own servers");
	if (v.response.status >= 500 && !cli_quiet)
		fprintf(stderr, "chaos: warning: %s responds with status %d even without a fault\n",
			v.url, v.response.status);
	if ((v.response.status == 404 || v.response.status == 405) && !v.guessed && !a.body &&
	    !cli_quiet)
		fprintf(stderr,
			"chaos: warning: GET %s responds with status %d; if it takes a POST, add `--data BODY`\n",
			v.url, v.response.status);
	if (a.body && (v.response.status / 100 == 4 || v.repeat_status) && !cli_quiet)
		fprintf(stderr,
			"chaos: warning: POST %s responds with status %d, and so may have no effect; check the body, or make it unique with ${uuid}\n",
			v.url, status);
	if (!a.body && v.repeat_status && !cli_quiet)
		fprintf(stderr,
			"chaos: warning: %s has rejected repeated requests with status %d, as a rate limit does, so the workload sends only 1/s\n",
			v.url, v.repeat_status);
	if (v.grpc && v.response.grpc_status != GRPC_OK && !cli_quiet)
		fprintf(stderr,
			"chaos: warning: the health check of %s responds with %s; set `method` or `token` in the workload, and remove any `expect_status`\n",
			v.url, grpc_status_names[v.response.grpc_status]);
	if (v.response.untrusted && !cli_quiet)
		fprintf(stderr,
			"chaos: warning: the certificate of %s is not trusted, so the workload has `insecure: true`; `ca_file` verifies it\n",
			v.url);
	if (v.url && !has_dependency(&v) && !cli_quiet)
		fprintf(stderr,
			"chaos: warning: %s was not seen to call another server, so the file tests no dependency; give --url a request that uses one\n",
			v.url);
	print_experiment(&v, target);
	return 0;
}

/* clang-format off */
static const struct foreign_spelling foreign_options[] = {
	{"-f --file --filename --config", "chaos inspects running services, not a Compose file; start the project and use `chaos init`"},
	{"-p --project --project-name", "use `'compose:shop/*'`"},
	{"-d -X --request --method --body --json --data-raw --data-binary", "use `--data BODY` for a POST; set any other `method` in the file"},
	{"-o --out --output", "use `chaos init >FILE`"},
	{0},
};
/* clang-format on */

const struct command cmd_init = {
	.name = "init",
	.args = "[SELECTOR...]",
	.summary = "print a first experiment for the services on this host",
	.argp = &argp,
	.examples = {{"Write an experiment for the application on this host",
		      "chaos init >first.yaml"},
		     {"The same for one Compose project and one request",
		      "chaos init 'compose:shop/*' --url http://localhost:8080/cart"}},
	.foreign = foreign_options,
	.run = command,
};
