// SPDX-License-Identifier: GPL-2.0-only
/*
 * health_probe.c: the driver of health probes and invariants, which send an HTTP request or a
 * query, or run a command. The sample is an error if the response is not the expected one.
 */
#include "systems/health_probe.h"
#include "lib/algo/hash.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/custom/exchange.h"
#include "systems/promql.h"
#include "systems/system.h"
#include "systems/transport/agent_link.h"
#include "systems/transport/http.h"
#include "lib/memory.h"

#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <string.h>

struct health_probe {
	struct role_probe role;
	struct store *store;
	struct pattern *value; /* finds the numbers to compare; NULL: each is a line of its own */
	/* These are for the final evaluations of a PromQL query. */
	bool scraped, awaits_scrape;
	int64_t give_up_ns;
};

static int health_open(void *state, struct error *err)
{
	struct health_probe *probe = state;
	const struct probe_config *c = probe->role.config;
	const struct store_spec spec = {.ip = c->ip,
					.host = c->host,
					.port = c->port,
					.name = c->resource,
					.lookup = c->lookup,
					.lookup_arg = c->lookup_arg};
	const char *value = c->exchange->patterns[CUSTOM_VALUE];
	const int r = system__load(c->exchange->sql.system, err);

	if (r)
		return r;
	http__bind_ports(c->local_port, c->n_local_ports);
	probe->store = store__open(&store_custom, &spec);
	/* An open connection would hide a server that accepts no new ones. */
	((struct custom_store *)probe->store)->connection_per_request =
		c->purpose == PURPOSE_HEALTH;
	if (agent_link__is_used_by(c->exchange)) {
		const int fd = agent_link__connect(c->resource, c->node);

		if (fd < 0)
			return err__set(err, fd, "cannot connect to the agent: %s", strerror(-fd));
		((struct custom_store *)probe->store)->fd = fd;
	}
	return value ? pattern__compile(value, &probe->value, err) : 0;
}

/* Finds the next candidate for a number from *@at on, for the caller to free. Returns as pattern__find(). */
static int next_value(const struct health_probe *probe, const struct text *response, size_t *at,
		      char **ret)
{
	struct pattern_span m[2];
	int r = 1;

	if (*at >= response->n)
		return 0;
	if (!probe->value)
		m[0] = m[1] = (struct pattern_span){*at, *at + strcspn(response->v + *at, "\n")};
	else
		r = pattern__find(probe->value, response->v, response->n, *at, m);
	if (r <= 0)
		return r;
	*at = m[0].to + (!probe->value || m[0].to == m[0].from);
	*ret = m[1].from == SIZE_MAX ? xstrdup("")
				     : xstrndup(response->v + m[1].from, m[1].to - m[1].from);
	return 1;
}

/* Returns a copy in which `$` matches at the end of a line that had CR LF, for the caller to free. */
static struct text without_crs(const struct text *response)
{
	struct text t = {0};

	for (size_t i = 0; i < response->n; i++)
		if (response->v[i] != '\r' || (i + 1 < response->n && response->v[i + 1] != '\n'))
			text__put(&t, &response->v[i], 1);
	return t;
}

/* Returns the first of the @rows in which @value finds nothing, for the caller to free, or NULL. */
static char *row_without_value(const struct pattern *value, const struct text *rows)
{
	for (size_t at = 0, n; at < rows->n; at += n + 1) {
		n = strcspn(rows->v + at, "\n");
		if (!pattern__find(value, rows->v + at, n, 0, NULL))
			return xstrndup(rows->v + at, n);
	}
	return NULL;
}

/* Returns whether @response is what `curl | jq` prints without a server. The pipe hides the exit status. */
static bool is_no_response(const struct text *response)
{
	return !response->n || !response->v[strspn(response->v, " \t\r\n")] ||
	       !strncmp(response->v, "curl: (", strlen("curl: ("));
}

/* Returns why an invariant has no value in @response. A query may well return no row or series. */
static enum cause cause_without_value(const struct probe_config *c, const struct text *response)
{
	return c->purpose == PURPOSE_HEALTH || c->exchange->via == VIA_SQL ||
			       c->exchange->missing_targets || is_no_response(response)
		       ? CAUSE_OTHER
		       : CAUSE_INVALID_VALUE;
}

/*
 * Each number of the response must satisfy the comparison, and there must be one. A line, a row or
 * a captured value that is no number may hide a violation, as "-1,200" does, so the result is
 * inconclusive. Only blank lines of a text are ignored.
 */
static void compare(const struct health_probe *probe, const struct match_result *match,
		    struct sample *s)
{
	const struct custom_exchange *x = probe->role.config->exchange;
	const bool is_text = !probe->value && x->via != VIA_SQL;
	const struct text response = without_crs(match->response);
	_cleanup_free_ char *non_number = NULL, *owned = response.v;
	bool found = false, violated = false;
	uint64_t hash = s->hash;
	long double number;
	size_t at = 0;

	if (probe->value && x->via == VIA_SQL)
		non_number = row_without_value(probe->value, &response);
	for (;;) {
		_cleanup_free_ char *text = NULL;
		const int r = next_value(probe, &response, &at, &text);

		if (r < 0 && !violated)
			return sample__fail(s, CAUSE_OTHER, PATTERN_TOO_SLOW);
		if (r <= 0)
			break;
		if (!comparison__number(text, &number)) {
			if (!non_number && !(is_text && !text[strspn(text, " \t\r")]))
				non_number = TAKE_PTR(text);
			continue;
		}
		if (!violated && comparison__apply(x->comparison, number) <= 0) {
			violated = true;
			sample__fail(s, CAUSE_WRONG_RESPONSE, "expected %s, found %.19Lg",
				     x->comparison, number);
		}
		found = true;
		hash = hash__update(hash, text, strlen(text));
	}
	/* While any number changes, a violation may yet end, or one of an invariant of the end begin. */
	if (violated || probe->role.config->purpose == PURPOSE_END)
		s->hash = hash;
	if (violated)
		return;
	if (non_number)
		sample__fail(s, cause_without_value(probe->role.config, match->response),
			     "a %s of the response is not a number%s: %.70s",
			     is_text ? "line" : "value",
			     is_text ? " (capture the numbers with `value:`)" : "",
			     *non_number ? non_number : "NULL or empty");
	else if (!found)
		sample__fail(s, cause_without_value(probe->role.config, match->response),
			     "the response has no number to compare%s%.90s",
			     *match->line ? ": " : "", match->line);
}

/* Returns whether @response has different numbers, so that a match may be that of another, as in "(1 row)". */
static bool has_different_numbers(const struct text *response)
{
	char *at = response->n ? response->v : NULL;
	bool found = false;
	double first = 0;

	while (at && (at = strpbrk(at, "0123456789"))) {
		const double x = strtod(at > response->v && at[-1] == '-' ? at - 1 : at, &at);

		if (found && x != first)
			return true;
		found = true;
		first = x;
	}
	return false;
}

#define SEVERAL_NUMBERS \
	"the response has several numbers; capture one with `value`, and use `expect`"

static bool has_exit_status(const struct custom_exchange *x)
{
	return x->via == VIA_COMMAND || agent_link__is_used_by(x);
}

/*
 * Returns whether a command has printed only a number, and exited with status 1, as `grep -c` does
 * for a count of 0. A command that has failed would also print a message.
 */
static bool is_count(const struct custom_exchange *x, const struct match_result *match)
{
	const struct text *t = match->response;
	long double number;

	return has_exit_status(x) && x->comparison && !x->patterns[CUSTOM_OK] && match->complete &&
	       match->status == 1 && t->n && strcspn(t->v, "\n") + 1 >= t->n &&
	       comparison__number(match->line, &number);
}

/*
 * Returns whether `ok` is a number or a boolean, and @response has none, or several numbers. The
 * digit in <h1> is no number.
 */
static bool lacks_value(const struct custom_exchange *x, const struct text *response)
{
	const char *text = response->n ? response->v : "";

	if (x->via == VIA_SQL || (!x->ok_is_boolean && !x->ok_is_number))
		return false;
	if (x->ok_is_boolean)
		return !strcasestr(text, "true") && !strcasestr(text, "false");
	if (is_no_response(response) || has_different_numbers(response))
		return true;
	for (const char *s = text; (s = strpbrk(s, "0123456789")); s += strspn(s, "0123456789"))
		if (s == text || !isalpha((unsigned char)s[-1]))
			return false;
	return true;
}

/*
 * Returns whether a command that has succeeded may have got no response from its server: a pipeline
 * hides the status of curl, and without --fail, curl prints the error of a proxy, which may be empty.
 */
static bool may_hide_failure(const struct custom_exchange *x, const struct text *response)
{
	static const char *const reasons[] = {"Bad Gateway", "Service Unavailable", "Gateway Time",
					      "Service Temporarily Unavailable"};

	if (!has_exit_status(x))
		return false;
	if (is_no_response(response))
		return true;
	if (x->text && strstr(x->text, "%{http_code}") && strspn(response->v, "0123456789") == 3 &&
	    (*response->v == '5' || *response->v == '0'))
		return true;
	for (size_t i = 0; i < ARRAY_SIZE(reasons); i++)
		if (strstr(response->v, reasons[i]))
			return true;
	return false;
}

/* The exit status 1 means false, as in test(1), and so does any HTTP status but those that reject the request. */
static bool has_false_status(const struct custom_exchange *x, const struct match_result *match)
{
	return x->via == VIA_HTTP ? !http_status__is_rejection(match->status) : match->status == 1;
}

/*
 * Returns whether an exchange that failed has shown an invariant to be false, as opposed to giving
 * no result. Without a pattern or a comparison, the status is the result.
 */
static bool is_violation(const struct custom_exchange *x, const struct match_result *match,
			 const struct response *resp)
{
	if (!match->complete)
		return false;
	if (x->patterns[CUSTOM_OK] || x->comparison)
		return resp->cause == CAUSE_WRONG_RESPONSE && !lacks_value(x, match->response) &&
		       !may_hide_failure(x, match->response);
	return has_false_status(x, match);
}

/*
 * Returns whether an invariant with a pattern or a comparison has got a status that would be a violation
 * without them. An audit may report one in both ways, but an exception has the same status.
 */
static bool may_be_violation(const struct probe_config *c, const struct match_result *match,
			     const struct response *resp)
{
	return c->purpose != PURPOSE_HEALTH && match->complete && !c->exchange->missing_targets &&
	       resp->cause != CAUSE_WRONG_RESPONSE && has_false_status(c->exchange, match);
}

/*
 * Returns whether a command has failed without saying that its condition is false, by the rule for
 * invariants. It may have got no response, as curl with the status 7 or 28.
 */
static bool has_no_result(const struct custom_exchange *x, const struct match_result *match,
			  const struct response *resp)
{
	return has_exit_status(x) && match->status && !is_violation(x, match, resp);
}

/* Returns whether the status is that of `curl | grep -q`, which is the same without a response. */
static bool is_silent_pipeline(const struct custom_exchange *x, const struct match_result *match)
{
	return has_exit_status(x) && match->complete && match->status == 1 && x->text &&
	       !fnmatch("*[!|]|[!|]*", x->text, 0) && is_no_response(match->response);
}

/* Returns whether a command that has failed may have got a wrong response as well as none. */
static bool is_ambiguous(const struct probe_config *c, const struct match_result *match,
			 const struct response *resp)
{
	const bool is_health = c->purpose == PURPOSE_HEALTH;

	/* The other invariants are not evaluated during faults. */
	if (is_violation(c->exchange, match, resp) && is_silent_pipeline(c->exchange, match))
		return is_health || c->purpose == PURPOSE_ALWAYS;
	return resp->cause == CAUSE_WRONG_RESPONSE && match->complete &&
	       (is_health || !lacks_value(c->exchange, match->response)) &&
	       may_hide_failure(c->exchange, match->response);
}

static void evaluate_exchange(struct health_probe *probe, struct sample *s)
{
	const struct probe_config *c = probe->role.config;
	struct custom_store *custom = (struct custom_store *)probe->store;
	_cleanup_(cleanup_text) struct text response = {0};
	struct match_result match = {.response = &response,
				     .start_suffices = c->purpose == PURPOSE_HEALTH &&
						       !c->exchange->comparison};
	struct response resp = {0};

	custom->variables.value = (int64_t)++custom->variables.operation;
	custom__exchange(custom, c->exchange, &match, &resp);
	if (c->exchange->via == VIA_HTTP)
		s->status = match.status;
	if (resp.outcome == OUTCOME_OK || is_count(c->exchange, &match)) {
		if (c->exchange->comparison)
			compare(probe, &match, s);
		else if (c->purpose != PURPOSE_HEALTH && c->exchange->ok_is_number &&
			 has_different_numbers(&response))
			sample__fail(s, CAUSE_INVALID_VALUE, SEVERAL_NUMBERS);
		else if (c->purpose != PURPOSE_HEALTH && c->exchange->ok_is_boolean && response.v &&
			 strcasestr(response.v, "true") && strcasestr(response.v, "false"))
			sample__fail(
				s, CAUSE_INVALID_VALUE,
				"the response has both true and false; name the field too, as in `ok: '\"paid\": *true'`");
		return;
	}
	if (is_ambiguous(c, &match, &resp))
		resp.cause = c->purpose == PURPOSE_HEALTH ? CAUSE_OTHER : CAUSE_INVALID_VALUE;
	else if (c->purpose != PURPOSE_HEALTH && is_violation(c->exchange, &match, &resp))
		resp.cause = CAUSE_WRONG_RESPONSE;
	else if (may_be_violation(c, &match, &resp))
		resp.cause = CAUSE_INVALID_VALUE;
	else if (c->purpose != PURPOSE_HEALTH && resp.cause == CAUSE_WRONG_RESPONSE &&
		 match.complete && lacks_value(c->exchange, &response))
		resp.cause = cause_without_value(c, &response);
	else if ((c->purpose != PURPOSE_HEALTH && resp.cause == CAUSE_WRONG_RESPONSE) ||
		 has_no_result(c->exchange, &match, &resp))
		resp.cause = CAUSE_OTHER;
	if (resp.cause == CAUSE_INVALID_VALUE && c->exchange->ok_is_number &&
	    has_different_numbers(&response))
		sample__fail(s, resp.cause, SEVERAL_NUMBERS ": %.80s", match.line);
	else
		sample__fail(s, resp.cause, "%s", resp.error);
	if (resp.cause == CAUSE_WRONG_RESPONSE)
		s->hash = hash__update(HASH_INIT, response.v, response.n);
}

static bool has_result(const struct sample *s)
{
	return s->role != PROBE_ERROR || s->cause == CAUSE_WRONG_RESPONSE;
}

/* Sends another query to the Prometheus of @probe. Returns whether there is a @response. */
static bool ask_prometheus(struct health_probe *probe, char *url, struct text *response)
{
	const struct custom_exchange x = {
		.via = VIA_HTTP, .text = url, .http = probe->role.config->exchange->http};
	struct match_result match = {.response = response};
	struct response resp = {0};

	custom__exchange((struct custom_store *)probe->store, &x, &match, &resp);
	return resp.outcome == OUTCOME_OK && response->n;
}

/* A failed scrape removes the series of its target, so that a sum or a minimum is that of the rest. */
static void evaluate(struct health_probe *probe, struct sample *s)
{
	static const char label[] = "\"instance\":\"";
	const struct probe_config *c = probe->role.config;
	_cleanup_(cleanup_text) struct text response = {0};
	const char *target;

	evaluate_exchange(probe, s);
	if (c->purpose == PURPOSE_HEALTH || !c->exchange->missing_targets || !has_result(s))
		return;
	if (!ask_prometheus(probe, c->exchange->missing_targets, &response))
		return sample__fail(s, CAUSE_OTHER, "cannot query which scrapes have failed");
	target = strstr(response.v, label);
	if (!target)
		return;
	target += strlen(label);
	sample__fail(s, CAUSE_OTHER,
		     "Prometheus cannot scrape %.*s, so the result lacks its series",
		     (int)strcspn(target, "\""), target);
}

/*
 * This is min(timestamp(up)) or vector(time()). The age is its distance from the timestamp of the response, and so
 * does not depend on the clock of the server. time() is not the present: VictoriaMetrics evaluates 30 s in the past.
 */
#define SCRAPE_TIME_QUERY "min%28timestamp%28up%29%29%20or%20vector%28time%28%29%29"
#define SCRAPE_AGE_MAX_S 86400

/*
 * Returns the age in ns of the oldest of the latest scrapes of Prometheus, or -EIO. A server without
 * targets gets its samples in another way, of which nothing is known, so the age is then that of its evaluation.
 */
static int64_t scrape_age(struct health_probe *probe)
{
	const struct custom_exchange *own = probe->role.config->exchange;
	_cleanup_free_ char *url = xasprintf("%.*s%s", (int)(promql__query(own) - own->text),
					     own->text, SCRAPE_TIME_QUERY);
	_cleanup_(cleanup_text) struct text response = {0};
	const char *now, *scraped;

	if (!ask_prometheus(probe, url, &response))
		return -EIO;
	/* A series has the member "value": [TIME, "NUMBER"]. */
	now = strstr(response.v, "\"value\"");
	if (!now)
		return 0;
	now = strchr(now, '[');
	scraped = now ? strchr(now, '"') : NULL;
	if (!scraped)
		return -EIO;
	return (int64_t)(fmin(fmax(strtod(now + 1, NULL) - strtod(scraped + 1, NULL), 0),
			      SCRAPE_AGE_MAX_S) *
			 NS_PER_S);
}

/* Returns 1 if Prometheus has scraped each of its targets since @since_ns, 0 if not, or -EIO. */
static int has_scraped_since(struct health_probe *probe, int64_t since_ns, struct sample *s)
{
	const int64_t age_ns = scrape_age(probe);

	if (age_ns < 0)
		return -EIO;
	s->age_ns = probe->role.config->purpose == PURPOSE_WITHIN ? age_ns : 0;
	return !age_ns || age_ns <= s->send_ns - since_ns;
}

/*
 * A result does not change between two scrapes, so that is no sign that the system has settled.
 * The final one must be from a scrape after the time at which any other invariant could settle.
 */
static void evaluate_after_scrape(struct health_probe *probe, struct sample *s)
{
	const struct probe_config *c = probe->role.config;
	const int64_t since_ns = c->earliest_ns + c->quiet_ns;
	const int r = has_scraped_since(probe, since_ns, s);

	if (!probe->give_up_ns)
		probe->give_up_ns =
			(s->send_ns > since_ns ? s->send_ns : since_ns) + PROMQL_SCRAPE_MAX_NS;
	evaluate(probe, s);
	probe->scraped = r > 0;
	probe->awaits_scrape = !r && s->send_ns < probe->give_up_ns;
	if (r < 0 && has_result(s))
		sample__fail(s, CAUSE_OTHER, "cannot query the time of the last scrape");
	else if (!r && !probe->awaits_scrape)
		sample__fail(
			s, CAUSE_OTHER,
			"Prometheus has not scraped all of its targets since the clients stopped; it needs a `scrape_interval` of at most 2m");
}

static void health_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct health_probe *probe = state;
	const struct probe_config *c = probe->role.config;

	probe->store->deadline_ns = deadline_ns;
	if (c->settles && !probe->scraped && promql__query(c->exchange))
		return evaluate_after_scrape(probe, s);
	if (c->purpose == PURPOSE_WITHIN && promql__query(c->exchange))
		has_scraped_since(probe, 0, s);
	evaluate(probe, s);
}

bool health_probe__awaits_data(const struct role_probe *role)
{
	return ((const struct health_probe *)role)->awaits_scrape;
}

static void health_close(void *state)
{
	struct health_probe *probe = state;

	pattern__free(probe->value);
	store__close(probe->store);
}

const struct role_ops health_probe_ops = {
	.size = sizeof(struct health_probe),
	.open = health_open,
	.query = health_query,
	.close = health_close,
};
