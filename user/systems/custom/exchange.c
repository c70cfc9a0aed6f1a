// SPDX-License-Identifier: GPL-2.0-only
/*
 * exchange.c: one exchange of a custom workload: a command, an HTTP request, or a request on
 * the client's persistent session or TCP connection. Patterns classify the response.
 */
#include "systems/custom/exchange.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/os/wait.h"
#include "lib/str/argv.h"
#include "lib/str/template.h"
#include "systems/transport/agent_link.h"
#include "systems/transport/sock.h"
#include "systems/system.h"
#include "systems/transport/sql.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <netdb.h>

/* Limit on the output of a command or the response of a server, for one operation. */
#define RESPONSE_MAX (4U << 20)
/* Of a body that is not judged, this much is kept for messages. In a cluster, memory is limited. */
#define EXCERPT_MAX (64U << 10)

/* --- templates -------------------------------------------------------------------------------- */

/* Expand @template for the current operation. Returns NULL with the error in @resp. */
static char *expand(struct custom_store *s, const char *template, struct response *resp)
{
	struct error err = {0};
	char *text = request_variables__expand(&s->variables, template, &err);

	if (!text)
		response__fail(resp, OUTCOME_FAIL, CAUSE_OTHER, "%s", err.msg);
	return text;
}

static void free_argv(char **argv)
{
	for (size_t i = 0; argv && argv[i]; i++)
		free(argv[i]);
	free(argv);
}

/*
 * Split a command line into argv, or wrap it in /bin/sh -c. Returns NULL with the error in @resp. Free
 * the result with free_argv().
 */
static char **build_argv(struct custom_store *s, const char *command, bool sh,
			 struct response *resp)
{
	_cleanup_free_ char **args = NULL;
	int n = sh ? 3 : argv__split(command, &args);
	char **argv;

	if (n <= 0) {
		response__errno(resp, -EINVAL, false);
		return NULL;
	}
	argv = xcalloc((size_t)n + 1, sizeof(*argv));
	/* The line is split before it is expanded, because a value may contain a space. */
	for (int i = 0; i < n; i++) {
		argv[i] = sh && i < 2 ? xstrdup(i ? "-c" : "/bin/sh")
				      : expand(s, sh ? command : args[i], resp);
		if (!argv[i]) {
			free_argv(argv);
			return NULL;
		}
	}
	return argv;
}

static bool is_definite_failure(const struct match_result *match)
{
	return match->decided && (match->by == CUSTOM_FAIL || match->by == CUSTOM_NOT_LEADER);
}

/* Set @resp from the patterns that matched. Returns false if none decided the outcome. */
static bool classify(const struct match_result *match, struct response *resp)
{
	if (match->error) {
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_OTHER, "%s",
			       match->error == -ETIME ? PATTERN_TOO_SLOW
						      : "more values than a workload has");
		return true;
	}
	if (!match->decided)
		return false;
	if (match->by == CUSTOM_OK || match->by == CUSTOM_NONE)
		resp->outcome = OUTCOME_OK;
	else if (match->by == CUSTOM_NOT_LEADER)
		response__fail(resp, OUTCOME_FAIL, CAUSE_READ_ONLY, "%s", match->line);
	else
		response__error(resp, match->by == CUSTOM_FAIL ? OUTCOME_FAIL : OUTCOME_UNKNOWN,
				"%s", match->line);
	return true;
}

static void set_no_match_error(const struct match_result *match, struct response *resp)
{
	response__fail(resp, OUTCOME_UNKNOWN, CAUSE_WRONG_RESPONSE,
		       "the response matches no pattern: %.80s", match->line);
}

/* --- the client's persistent session or connection -------------------------------------------- */

/*
 * A response is all lines up to the first that matches a pattern. Stale output is discarded before
 * each operation, and the program is killed after a timeout, so a response is never attributed to a
 * later operation.
 */

#define LINE_MAX_BYTES (4U << 20)
#define CHUNK 16384
/* The most by which the start of a program extends the timeout of an operation. */
#define START_EXTENSION_NS (5 * NS_PER_S)

/*
 * The longest that a program of this worker took to start before the run. A restart competes with
 * the load for CPU time, so up to twice that long it says nothing about the server.
 */
static int64_t usual_start_ns;

void custom__close_stream(struct custom_store *s)
{
	program__kill(&s->session);
	s->started_ns = 0;
	s->fd = safe_close(s->fd);
	s->len = 0;
}

static ssize_t receive(struct custom_store *s)
{
	const int fd = s->fd >= 0 ? s->fd : s->session.out;
	int64_t deadline_ns = s->store.deadline_ns;
	ssize_t n;

	/* Data read after the deadline is discarded, but a program says only once that it is ready. */
	if (s->started_ns) {
		if (clock__now() > deadline_ns || wait__for(fd, POLLIN, deadline_ns) < 0)
			return -ETIMEDOUT;
		deadline_ns += SESSION_START_NS;
	}
	if (s->cap - s->len < CHUNK + 1) {
		s->cap += s->cap / 2 + CHUNK + 1;
		s->buf = xreallocarray(s->buf, s->cap, 1);
	}
	n = sock__recv(fd, s->buf + s->len, CHUNK, deadline_ns);
	s->buf[n > 0 ? s->len + (size_t)n : s->len] = '\0';
	return n;
}

static int transmit(struct custom_store *s, const char *text, size_t *ret_sent)
{
	int r = sock__send(s->fd >= 0 ? s->fd : s->session.in, text, strlen(text),
			   s->store.deadline_ns, ret_sent);

	/* A program that has exited already may have printed the reason, which is read next. */
	return r == -EPIPE && s->fd < 0 ? 0 : r;
}

/* Apply the patterns to all complete lines; keep the rest. */
static void use_lines(struct custom_store *s, const struct matcher *matcher,
		      struct match_result *match)
{
	size_t at = 0;

	while (!match->decided && at < s->len) {
		const char *nl = memchr(s->buf + at, '\n', s->len - at);

		if (!nl)
			break;
		matcher__match_line(matcher, s->buf + at, (size_t)(nl - s->buf) - at, match);
		at = (size_t)(nl - s->buf) + 1;
	}
	s->len -= at;
	if (at)
		memmove(s->buf, s->buf + at, s->len);
}

/*
 * Read lines until one decides the outcome. Returns 0, -ETIMEDOUT, -ECONNRESET at the end of the
 * stream, or -EMSGSIZE.
 */
static int read_lines(struct custom_store *s, const struct matcher *matcher,
		      struct match_result *match)
{
	for (;;) {
		ssize_t n;

		use_lines(s, matcher, match);
		if (match->decided || match->error)
			return match->error;
		if (s->len > LINE_MAX_BYTES)
			return -EMSGSIZE;
		n = receive(s);
		if (n < 0)
			return (int)n;
		if (!n)
			return -ECONNRESET;
		s->len += (size_t)n;
	}
}

/* Discard stale output. Returns false if the program has exited or the connection was closed. */
static bool is_alive(struct custom_store *s)
{
	s->len = 0;
	return sock__drain(s->fd >= 0 ? s->fd : s->session.out);
}

static int send_hello(struct custom_store *s, struct response *resp)
{
	const char *template = s->store.spec.custom->hello;
	_cleanup_free_ char *hello = template ? expand(s, template, resp) : NULL;

	if (resp->outcome != OUTCOME_OK || (hello && !custom__unescape(hello)))
		return -EINVAL;
	return hello ? transmit(s, hello, NULL) : 0;
}

/* Wait for the line that matches the pattern `ready`. */
static int await_ready(struct custom_store *s, struct response *resp)
{
	const struct custom_workload *w = s->store.spec.custom;
	_cleanup_free_ char *ready =
		w->ready && template__is_in_pattern(w->ready) ? expand(s, w->ready, resp) : NULL;
	char *patterns[CUSTOM_PATTERNS] = {[CUSTOM_OK] = ready ? ready : w->ready};
	struct match_result match = {0};
	struct error err = {0};
	struct matcher matcher;
	int r;

	if (!w->ready)
		return 0;
	if (resp->outcome != OUTCOME_OK)
		return -EINVAL;
	r = matcher__init(&matcher, patterns, &err);
	if (r)
		return r;
	r = read_lines(s, &matcher, &match);
	matcher__reset(&matcher);
	if (r && match.line[0])
		response__error(resp, OUTCOME_FAIL, "%s", match.line);
	return r;
}

static int begin_session(struct custom_store *s, struct response *resp)
{
	char **argv = build_argv(s, s->store.spec.custom->session, s->store.spec.custom->session_sh,
				 resp);
	int r = argv ? program__start(argv, PROGRAM_STDIN | PROGRAM_STDERR, &s->session) : -EINVAL;

	free_argv(argv);
	s->started_ns = clock__now();
	return r;
}

static int reconnect(struct custom_store *s, struct response *resp)
{
	int r = 0;

	custom__close_stream(s);
	if (s->store.spec.custom->session) {
		r = begin_session(s, resp);
	} else {
		s->fd = sock__connect(s->store.spec.ip, s->store.spec.custom->port,
				      s->store.deadline_ns);
		r = s->fd < 0 ? s->fd : 0;
	}
	if (r)
		return r;
	return send_hello(s, resp);
}

static int connect_and_wait(struct custom_store *s, struct response *resp)
{
	if (!s->started_ns) {
		int r = reconnect(s, resp);

		if (r)
			return r;
	}
	return await_ready(s, resp);
}

/* Connect if necessary. Nothing has been sent yet, so a failure here is a definite one. */
static bool ensure_connected(struct custom_store *s, struct response *resp)
{
	const int64_t from_ns = clock__now();
	int r;

	if (!s->started_ns && is_alive(s))
		return true;
	resp->outcome = OUTCOME_OK;
	r = connect_and_wait(s, resp);
	if (s->started_ns)
		s->store.start_wait_ns += clock__now() - from_ns;
	if (!r) {
		/* Otherwise each timeout could cause a restart that causes the next timeout. */
		if (s->started_ns)
			s->store.deadline_ns +=
				CLAMP(clock__now() - from_ns, 0, START_EXTENSION_NS);
		s->started_ns = 0;
		return true;
	}
	/*
	 * If a program is still starting, keep it running, so that the next operation waits for it
	 * too.
	 */
	if (r != -ETIMEDOUT || !s->started_ns || clock__now() - s->started_ns > SESSION_START_NS)
		custom__close_stream(s);
	if (resp->outcome == OUTCOME_OK && r == -ETIMEDOUT && s->started_ns)
		response__fail(resp, OUTCOME_FAIL,
			       s->store.deadline_ns - s->started_ns < 2 * usual_start_ns
				       ? CAUSE_STALLED
				       : CAUSE_TIMEOUT,
			       "the `session` program was not ready within the timeout");
	else if (resp->outcome == OUTCOME_OK)
		response__errno(resp, r, false);
	return false;
}

bool custom__start_session(void *store)
{
	struct custom_store *s = store;
	const int64_t started_ns = s->started_ns;
	struct response resp = {.outcome = OUTCOME_OK};

	if (!started_ns && reconnect(s, &resp))
		custom__close_stream(s);
	if (started_ns && ensure_connected(s, &resp) && clock__now() - started_ns > usual_start_ns)
		usual_start_ns = clock__now() - started_ns;
	s->store.start_wait_ns = 0;
	return !s->started_ns;
}

/* The first responses of an exchange get their own time again to show a trailer, and that of a delayed ACK. */
#define TRAILER_PROBES 2
#define TRAILER_WAIT_NS (60 * NS_PER_MS)

/*
 * The line that matches `none` may end each response, as memcached's END does. If it came late, it would
 * be taken for the next response. So once it has followed `ok`, it is awaited after each.
 */
static void read_trailer(struct custom_store *s, struct custom_exchange *x,
			 const struct matcher *matcher, int64_t sent_ns, struct response *resp)
{
	const struct matcher only_none = {.v[CUSTOM_NONE] = matcher->v[CUSTOM_NONE]};
	const int64_t deadline_ns = s->store.deadline_ns;
	struct match_result rest = {0};

	if (x->none_follows_ok) {
		if (read_lines(s, &only_none, &rest))
			custom__close_stream(s);
		return;
	}
	use_lines(s, &only_none, &rest);
	if (!rest.decided && x->ok_responses < TRAILER_PROBES) {
		x->ok_responses++;
		resp->ended_ns = clock__now();
		s->store.deadline_ns =
			MIN(deadline_ns, 2 * resp->ended_ns - sent_ns + TRAILER_WAIT_NS);
		read_lines(s, &only_none, &rest);
		s->store.deadline_ns = deadline_ns;
	}
	if (rest.decided)
		x->none_follows_ok = true;
}

/* Perform an exchange over the client's session or connection. */
static void exchange_stream(struct custom_store *s, const struct custom_exchange *x,
			    const char *text, const struct matcher *matcher,
			    struct match_result *match, struct response *resp)
{
	size_t sent = 0;
	int64_t sent_ns;
	int r;

	if (!ensure_connected(s, resp))
		return;
	sent_ns = clock__now();
	r = transmit(s, text, &sent);
	if (r) {
		custom__close_stream(s);
		return response__errno(resp, r, sent > 0);
	}
	r = read_lines(s, matcher, match);
	/* The description is constant, except for what the clients learn about it. */
	if (!r && match->by == CUSTOM_OK && matcher->v[CUSTOM_NONE])
		read_trailer(s, (struct custom_exchange *)x, matcher, sent_ns, resp);
	if (!r && classify(match, resp))
		return;
	custom__close_stream(s);
	if (r == -ECONNRESET && match->line[0])
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_CONNECTION, "%s", match->line);
	else if (r == -ETIMEDOUT && match->line[0])
		set_no_match_error(match, resp);
	else
		response__errno(resp, r, sent > 0);
}

/* --- exchanges -------------------------------------------------------------------------------- */

static void set_status_error(int status, const struct match_result *match, struct response *resp)
{
	if (WIFSIGNALED(status))
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_OTHER,
			       "the command was killed by signal %d", WTERMSIG(status));
	else if (WEXITSTATUS(status))
		response__error(resp, OUTCOME_UNKNOWN, "exit status %d%s%.90s", WEXITSTATUS(status),
				*match->line ? ": " : "", match->line);
	else
		set_no_match_error(match, resp);
}

static void keep_response(struct match_result *match, int status, const char *text, size_t len)
{
	match->complete = true;
	match->status = status;
	if (match->response)
		text__put(match->response, text, len);
}

/* @status is the wait status of the command that has printed @text. */
static void classify_output(const struct matcher *matcher, int status, const char *text, size_t len,
			    struct match_result *match, struct response *resp)
{
	if (WIFEXITED(status))
		keep_response(match, WEXITSTATUS(status), text, len);
	matcher__match_all(matcher, text, len, match);
	/* grep exits with 1 if it finds nothing, but also if the command before it has failed. */
	if (status == W_EXITCODE(1, 0) && match->decided && match->by == CUSTOM_NONE &&
	    !match->error)
		return response__error(
			resp, OUTCOME_UNKNOWN,
			"exit status 1, although `none` matches; append `|| true` if that is no error");
	/* Its output says `ok`, but its exit status is an error: the outcome is unknown. */
	if (status && match->decided && match->by >= CUSTOM_NONE && !match->error)
		return set_status_error(status, match, resp);
	if (classify(match, resp))
		return;
	if (!status && !matcher->v[CUSTOM_OK])
		resp->outcome = OUTCOME_OK;
	else
		set_status_error(status, match, resp);
}

static bool reads_output(const struct matcher *matcher)
{
	for (size_t i = 0; i < CUSTOM_PATTERNS; i++)
		if (matcher->v[i])
			return true;
	return false;
}

#define TIMEOUT_EXIT_STATUS 124

/* Returns whether the wait @status is that of `curl --max-time` or of timeout(1), which a script may pass on. */
static bool has_timed_out(int status)
{
	return status == W_EXITCODE(CURLE_OPERATION_TIMEDOUT, 0) ||
	       status == W_EXITCODE(TIMEOUT_EXIT_STATUS, 0);
}

static void exchange_command(struct custom_store *s, const struct custom_exchange *x,
			     const struct matcher *matcher, struct match_result *match,
			     struct response *resp)
{
	char **argv = build_argv(s, x->text, x->sh, resp);
	struct program p = PROGRAM_NONE;
	_cleanup_free_ char *text = NULL;
	const int64_t start_ns = clock__now();
	size_t len = 0;
	int r, status;
	bool starved;

	if (!argv)
		return;
	r = program__start(argv, PROGRAM_STDERR, &p);
	free_argv(argv);
	if (r)
		return response__errno(resp, r, false);
	text = xmalloc(RESPONSE_MAX);
	r = program__collect(&p, s->store.deadline_ns, text, RESPONSE_MAX, &len);
	starved = r == -ETIMEDOUT && 2 * program__run_delay(&p) > clock__now() - start_ns;
	status = program__kill(&p);
	if (starved)
		return response__fail(resp, OUTCOME_UNKNOWN, CAUSE_STALLED,
				      "the command timed out while it was waiting for a CPU");
	/* The output has been cut off, so it cannot be judged. The exit status alone still can. */
	if (!r && len == RESPONSE_MAX - 1 && !match->start_suffices &&
	    (x->comparison || reads_output(matcher)))
		r = -EMSGSIZE;
	if (r)
		return response__errno(resp, r, true);
	classify_output(matcher, status, text, len, match, resp);
	if (resp->outcome == OUTCOME_UNKNOWN && has_timed_out(status))
		resp->cause = CAUSE_TIMEOUT;
}

/* The agent has run a command in the pod, or read an object and given the result a status. */
static void exchange_agent(struct custom_store *s, const struct matcher *matcher,
			   struct match_result *match, struct response *resp)
{
	_cleanup_free_ struct agent_response *r = xcalloc(1, sizeof(*r) + 1); /* with a NUL */
	const ssize_t len = agent_link__request(s->fd, (uint32_t)s->variables.operation,
						s->store.deadline_ns, r);
	char *text = (char *)r + offsetof(struct agent_response, text);

	if (len == -ETIMEDOUT)
		return response__errno(resp, -ETIMEDOUT, true);
	if (len < 0)
		return response__fail(resp, OUTCOME_UNKNOWN, CAUSE_OTHER, "the agent: %s",
				      strerror((int)-len));
	text[len] = '\0';
	if (r->status < 0)
		return response__fail(resp, OUTCOME_UNKNOWN, CAUSE_OTHER, "%s", text);
	classify_output(matcher, W_EXITCODE(r->status & 0xff, 0), text, (size_t)len, match, resp);
}

/* Quotes the start of the body on one line, since the last line of JSON or HTML says nothing. */
static void set_http_error(const struct http *h, enum cause cause, struct response *resp)
{
	char start[91];
	size_t n = 0;

	for (size_t i = 0; i < h->len && n < sizeof(start) - 1; i++)
		if ((unsigned char)h->body[i] > ' ')
			start[n++] = h->body[i];
		else if (n && start[n - 1] != ' ')
			start[n++] = ' ';
	n -= n && start[n - 1] == ' ';
	response__fail(resp, OUTCOME_UNKNOWN, cause, "HTTP %ld%s%.*s", h->status, n ? ": " : "",
		       (int)n, start);
}

/* In a cluster, the parser has turned the name of a Service into NAME.NAMESPACE.svc. */
static void fail_unresolved(const char *host, struct response *resp)
{
	const char *svc = strstr(host, ".svc");
	const bool is_service = svc && (!svc[strlen(".svc")] || svc[strlen(".svc")] == '.');

	response__fail(resp, OUTCOME_FAIL, CAUSE_CONNECTION, "the %s %.96s does not resolve",
		       is_service ? "Service" : "name", host);
}

static void exchange_http(struct custom_store *s, const struct custom_exchange *x,
			  const struct matcher *matcher, struct match_result *match,
			  struct response *resp)
{
	_cleanup_free_ char *url = expand(s, x->text, resp);
	_cleanup_free_ char *body = x->body ? expand(s, x->body, resp) : NULL;
	struct http_request rq = {.url = url,
				  .method = x->method,
				  .body = body,
				  .options = &x->http,
				  .closes = s->connection_per_request,
				  .changes_state = x->action &&
						   !system__has("read list request", x->action)};
	struct error err = {0};
	struct http *h = &s->http;
	bool expected;
	int r = 0;

	rq.headers = http__headers(&x->http, x->method, body, &s->variables, &err);
	if (!rq.headers)
		response__fail(resp, OUTCOME_FAIL, CAUSE_OTHER, "%s", err.msg);
	if (resp->outcome == OUTCOME_OK) {
		if (!s->has_http)
			http__init(h, RESPONSE_MAX);
		s->has_http = true;
		h->no_resend = true; /* resending the request could apply it twice */
		h->drains = !x->comparison && !reads_output(matcher);
		h->max = h->drains ? EXCERPT_MAX : RESPONSE_MAX;
		r = http__send(h, &rq, s->store.deadline_ns);
		if (!r && h->truncated && !h->drains && !match->start_suffices)
			r = -EMSGSIZE;
		if (r && *h->unresolved)
			fail_unresolved(h->unresolved, resp);
		else if (r)
			response__errno(resp, r, h->sent);
	}
	curl_slist_free_all(rq.headers);
	if (resp->outcome != OUTCOME_OK)
		return;
	keep_response(match, (int)h->status, h->body, h->len);
	resp->unframed = http__is_unframed(h);
	expected = x->has_statuses ? statuses__has(&x->statuses, h->status) : h->status / 100 == 2;
	matcher__match_http(matcher, (int)h->status, expected, h->body, h->len, match);
	if ((expected || !x->has_statuses || is_definite_failure(match)) && classify(match, resp))
		return;
	if (matcher->v[CUSTOM_OK] || !expected)
		set_http_error(h, expected ? CAUSE_WRONG_RESPONSE : CAUSE_ERROR_RESPONSE, resp);
}

/* Prefers IPv4, on which more servers listen. */
static bool resolve(const char *host, char *ret_ip, size_t size)
{
	struct addrinfo *list, *best;
	int r;

	if (getaddrinfo(host, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &list))
		return false;
	for (best = list; best->ai_family != AF_INET && best->ai_next;)
		best = best->ai_next;
	r = getnameinfo(best->ai_addr, best->ai_addrlen, ret_ip, (socklen_t)size, NULL, 0,
			NI_NUMERICHOST);
	freeaddrinfo(list);
	return !r;
}

/* The DNS name of @host, which resolves to @ip, or NULL. A name without a dot is an endpoint. */
static const char *certificate_name(const struct custom_store *s, const char *host, const char *ip)
{
	const struct store_spec *own = &s->store.spec;

	if (strchr(host, '.') && strcmp(host, ip) != 0)
		return host;
	return own->host && !strcmp(ip, own->ip) ? own->host : NULL;
}

/*
 * Each row must match the pattern `ok`. A result without rows must match it as an empty line. So a
 * row that is NULL or empty never matches, or it would pass for the absence of rows.
 */
static void match_rows(const struct matcher *matcher, const struct text *rows,
		       struct response *resp)
{
	struct match_result empty = {0};

	matcher__match_line(matcher, "", 0, &empty);
	if (!rows->n && !empty.decided)
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_WRONG_RESPONSE,
			       "the query returned no row");
	for (size_t at = 0, n; at < rows->n; at += n + 1) {
		struct match_result row = {0};

		n = strcspn(rows->v + at, "\n");
		matcher__match_line(matcher, rows->v + at, n, &row);
		if (!n || !row.decided)
			return response__fail(resp, OUTCOME_UNKNOWN, CAUSE_WRONG_RESPONSE,
					      "a row does not match `ok`: %.80s",
					      n ? row.line : "NULL or empty");
	}
}

/* Each query has a connection of its own, so it finds a server that has moved. */
static void exchange_sql(struct custom_store *s, const struct custom_exchange *x,
			 const struct matcher *matcher, struct match_result *match,
			 struct response *resp)
{
	const struct store_ops *ops = system__find(x->sql.system)->store;
	_cleanup_free_ char *host = expand(s, x->sql.host ?: "${ip}", resp),
			    *query = expand(s, x->text, resp);
	_cleanup_(cleanup_text) struct text rows = {0};
	struct sql_result result = {.rows = &rows};
	char ip[NI_MAXHOST];
	struct sql_store *sql;

	if (!host || !query)
		return;
	if (!resolve(host, ip, sizeof(ip)))
		return fail_unresolved(host, resp);
	sql = (struct sql_store *)store__open(
		ops, &(struct store_spec){.ip = ip,
					  .host = certificate_name(s, host, ip),
					  .port = x->sql.port ?: s->store.spec.port ?: ops->port,
					  .name = "",
					  .login = &x->sql.login,
					  .tls = &x->http.tls});
	sql->store.deadline_ns = s->store.deadline_ns;
	sql->run(sql, query, &result, resp);
	store__close(&sql->store);
	if (result.aborted)
		resp->cause = CAUSE_CONFLICT;
	if (resp->outcome != OUTCOME_OK)
		return;
	if (!result.columns && (x->comparison || matcher->v[CUSTOM_OK]))
		return response__fail(
			resp, OUTCOME_FAIL, CAUSE_OTHER,
			"the last statement returns no column; expected a query with one, and no COMMIT after it");
	if (result.columns > 1)
		return response__fail(resp, OUTCOME_FAIL, CAUSE_OTHER,
				      "the query returns %u columns; expected one", result.columns);
	keep_response(match, 0, rows.v ?: "", rows.n);
	if (matcher->v[CUSTOM_OK])
		match_rows(matcher, &rows, resp);
}

static void cleanup_patterns(char *(*patterns)[CUSTOM_PATTERNS])
{
	for (size_t i = 0; i < CUSTOM_PATTERNS; i++)
		free((*patterns)[i]);
}

static int compile_patterns(struct custom_store *s, const struct custom_exchange *x,
			    struct matcher *matcher, struct response *resp)
{
	char *patterns[CUSTOM_PATTERNS] = {0};
	_cleanup_(cleanup_patterns) char *own[CUSTOM_PATTERNS] = {0};
	struct error err = {0};
	int r;

	for (size_t i = 0; i < CUSTOM_PATTERNS; i++) {
		patterns[i] = x->patterns[i];
		if (!patterns[i] || !template__is_in_pattern(patterns[i]))
			continue;
		patterns[i] = own[i] = expand(s, x->patterns[i], resp);
		if (!own[i])
			return -EINVAL;
	}
	r = matcher__init(matcher, patterns, &err);
	if (r)
		response__fail(resp, OUTCOME_FAIL, CAUSE_OTHER, "%s", err.msg);
	return r;
}

void custom__exchange(struct custom_store *s, const struct custom_exchange *x,
		      struct match_result *match, struct response *resp)
{
	_cleanup_free_ char *text = NULL;
	struct matcher matcher;

	if (compile_patterns(s, x, &matcher, resp))
		return;
	if (x->via == VIA_COMMAND) {
		exchange_command(s, x, &matcher, match, resp);
		resp->unframed = true; /* The command may pass on such a response, as curl does. */
	} else if (x->via == VIA_HTTP) {
		exchange_http(s, x, &matcher, match, resp);
	} else if (x->via == VIA_SQL) {
		exchange_sql(s, x, &matcher, match, resp);
	} else if (!s->store.spec.custom) {
		exchange_agent(s, &matcher, match, resp);
	} else {
		text = expand(s, x->text, resp);
		if (text && custom__unescape(text))
			exchange_stream(s, x, text, &matcher, match, resp);
	}
	/* Without `not_leader`, any definite failure may be the refusal of a follower. */
	resp->retry_elsewhere =
		match->decided && !match->error &&
		match->by == (x->patterns[CUSTOM_NOT_LEADER] ? CUSTOM_NOT_LEADER : CUSTOM_FAIL);
	matcher__reset(&matcher);
}
