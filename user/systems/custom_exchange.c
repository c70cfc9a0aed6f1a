// SPDX-License-Identifier: GPL-2.0-only
/*
 * custom_exchange.c: one exchange of a workload: a command, an HTTP request, or text for a program
 * or TCP connection that lives as long as the client. Patterns find the outcome in the answer.
 */
#include "systems/custom_exchange.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/template.h"
#include "lib/words.h"
#include "systems/sock.h"

#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>

/* Limit on the output of a command or the answer of a server, for one operation. */
#define ANSWER_MAX (4U << 20)

/* --- texts ------------------------------------------------------------------------------------ */

static const char *look_up(const char *name, void *arg)
{
	struct custom_store *s = arg;
	const struct {
		const char *name, *text;
	} own[] = {{"value", s->value},
		   {"expect", s->expect},
		   {"key", s->key},
		   {"client", s->client},
		   {"id", s->id},
		   {"lease_ms", s->lease_ms},
		   {"workload", s->store.spec.name}};

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		if (!strcmp(own[i].name, name))
			return own[i].text;
	if (s->store.spec.lookup)
		return s->store.spec.lookup(name, s->store.spec.lookup_arg);
	return strcmp(name, "ip") ? NULL : s->store.spec.ip;
}

/* Expand @template for the current operation. NULL: @a is set to a failure. */
static char *expand(struct custom_store *s, const char *template, struct answer *a)
{
	struct error err = {0};
	char *text = template__expand(template, look_up, s, &err);

	if (!text)
		answer__error(a, OUTCOME_FAIL, "%s", err.msg);
	return text;
}

static void free_argv(char **argv)
{
	for (size_t i = 0; argv && argv[i]; i++)
		free(argv[i]);
	free(argv);
}

/*
 * Split a command line into words, or use /bin/sh -c. NULL: @a is set to a failure. Free the result
 * with free_argv().
 */
static char **make_argv(struct custom_store *s, const char *command, bool sh, struct answer *a)
{
	_cleanup_free_ char **words = NULL;
	int n = sh ? 3 : words__split(command, &words);
	char **argv;

	if (n <= 0) {
		answer__errno(a, -EINVAL, false);
		return NULL;
	}
	argv = xcalloc((size_t)n + 1, sizeof(*argv));
	/* Split before expanding: a value may contain a blank. */
	for (int i = 0; i < n; i++) {
		argv[i] = sh && i < 2 ? xstrdup(i ? "-c" : "/bin/sh")
				      : expand(s, sh ? command : words[i], a);
		if (!argv[i]) {
			free_argv(argv);
			return NULL;
		}
	}
	return argv;
}

/* Set @a from the patterns that matched. False: no pattern has decided. */
static bool judge(const struct reading *rd, struct answer *a)
{
	if (rd->error) {
		answer__error(a, OUTCOME_UNKNOWN, "more values than a workload has");
		return true;
	}
	if (!rd->decided)
		return false;
	if (rd->by == CUSTOM_OK || rd->by == CUSTOM_NONE)
		a->outcome = OUTCOME_OK;
	else
		answer__error(a, rd->by == CUSTOM_FAIL ? OUTCOME_FAIL : OUTCOME_UNKNOWN, "%s",
			      rd->line);
	a->declined = rd->by == CUSTOM_FAIL;
	return true;
}

static void say_unfit(const struct reading *rd, struct answer *a)
{
	answer__error(a, OUTCOME_UNKNOWN, "its answer fits no pattern: %.80s", rd->line);
}

/* --- the session or connection that a client keeps -------------------------------------------- */

/*
 * The program or TCP connection of one client. An answer is all lines up to the first that matches
 * a pattern. Before each operation, old output is dropped; after a timeout, the program is
 * ended. So no answer is taken for the answer to a later operation.
 */

#define LINE_MAX_BYTES (4U << 20)
#define CHUNK 16384
/* Timeout until a program is ready. */
#define START_LIMIT_NS (30 * NS_PER_S)

void custom__drop_stream(struct custom_store *s)
{
	program__end(&s->session);
	s->started_ns = 0;
	s->fd = safe_close(s->fd);
	s->len = 0;
}

static ssize_t receive(struct custom_store *s)
{
	ssize_t n;

	if (s->cap - s->len < CHUNK + 1) {
		s->cap += s->cap / 2 + CHUNK + 1;
		s->buf = xreallocarray(s->buf, s->cap, 1);
	}
	n = sock__recv(s->fd >= 0 ? s->fd : s->session.out, s->buf + s->len, CHUNK,
		       s->store.deadline_ns);
	s->buf[n > 0 ? s->len + (size_t)n : s->len] = '\0';
	return n;
}

static int transmit(struct custom_store *s, const char *text, size_t *ret_sent)
{
	return sock__send(s->fd >= 0 ? s->fd : s->session.in, text, strlen(text),
			  s->store.deadline_ns, ret_sent);
}

/* Apply the patterns to all complete lines; keep the rest. */
static void use_lines(struct custom_store *s, const struct rules *ru, struct reading *rd)
{
	size_t at = 0;

	while (!rd->decided && at < s->len) {
		const char *nl = memchr(s->buf + at, '\n', s->len - at);

		if (!nl)
			break;
		rules__line(ru, s->buf + at, (size_t)(nl - s->buf) - at, rd);
		at = (size_t)(nl - s->buf) + 1;
	}
	s->len -= at;
	if (at)
		memmove(s->buf, s->buf + at, s->len);
}

/* Read lines until one decides. 0, -ETIMEDOUT, -ECONNRESET at the end, -EMSGSIZE. */
static int read_lines(struct custom_store *s, const struct rules *ru, struct reading *rd)
{
	for (;;) {
		ssize_t n;

		use_lines(s, ru, rd);
		if (rd->decided || rd->error)
			return rd->error;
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

/* Discard old output. False if the program or the connection has ended. */
static bool is_alive(struct custom_store *s)
{
	s->len = 0;
	return sock__drain(s->fd >= 0 ? s->fd : s->session.out);
}

static int greet(struct custom_store *s, struct answer *a)
{
	const char *template = s->store.spec.custom->hello;
	_cleanup_free_ char *hello = template ? expand(s, template, a) : NULL;

	if (a->outcome != OUTCOME_OK || (hello && !custom__unescape(hello)))
		return -EINVAL;
	return hello ? transmit(s, hello, NULL) : 0;
}

/* Wait for the line that matches the pattern `ready`. */
static int await_ready(struct custom_store *s, struct answer *a)
{
	const struct custom_workload *w = s->store.spec.custom;
	_cleanup_free_ char *ready =
		w->ready && strstr(w->ready, "${") ? expand(s, w->ready, a) : NULL;
	char *patterns[CUSTOM_PATTERNS] = {[CUSTOM_OK] = ready ? ready : w->ready};
	struct reading rd = {0};
	struct error err = {0};
	struct rules ru;
	int r;

	if (!w->ready)
		return 0;
	r = a->outcome == OUTCOME_OK ? rules__init(&ru, patterns, &err) : -EINVAL;
	if (!r) {
		r = read_lines(s, &ru, &rd);
		rules__reset(&ru);
	}
	if (r && rd.line[0])
		answer__error(a, OUTCOME_FAIL, "%s", rd.line);
	return r;
}

static int begin_session(struct custom_store *s, struct answer *a)
{
	char **argv =
		make_argv(s, s->store.spec.custom->session, s->store.spec.custom->session_sh, a);
	int r = argv ? program__start(argv, PROGRAM_STDIN | PROGRAM_STDERR, &s->session) : -EINVAL;

	free_argv(argv);
	s->started_ns = clock__now();
	return r;
}

static int connection_per_attempt(struct custom_store *s, struct answer *a)
{
	int r = 0;

	custom__drop_stream(s);
	if (s->store.spec.custom->session) {
		r = begin_session(s, a);
	} else {
		s->fd = sock__connect(s->store.spec.ip, s->store.spec.custom->port,
				      s->store.deadline_ns);
		r = s->fd < 0 ? s->fd : 0;
	}
	return r ? r : greet(s, a);
}

/* Nothing was sent yet: if a step fails here, the operation did not happen. */
static bool begin(struct custom_store *s, struct answer *a)
{
	int r;

	if (!s->started_ns && is_alive(s))
		return true;
	a->outcome = OUTCOME_OK;
	r = s->started_ns ? 0 : connection_per_attempt(s, a);
	r = r ? r : await_ready(s, a);
	if (!r) {
		s->started_ns = 0;
		return true;
	}
	/* A program that starts slowly is given time: the next operation waits for it too. */
	if (r != -ETIMEDOUT || !s->started_ns || clock__now() - s->started_ns > START_LIMIT_NS)
		custom__drop_stream(s);
	if (a->outcome == OUTCOME_OK)
		answer__errno(a, r, false);
	return false;
}

/* Do an exchange over the client's session or connection. */
static void by_stream(struct custom_store *s, const char *text, const struct rules *ru,
		      struct reading *rd, struct answer *a)
{
	size_t sent = 0;
	int r;

	if (!begin(s, a))
		return;
	r = transmit(s, text, &sent);
	r = r ? r : read_lines(s, ru, rd);
	if (!r && judge(rd, a))
		return;
	custom__drop_stream(s);
	if (r == -ECONNRESET && rd->line[0])
		answer__error(a, OUTCOME_UNKNOWN, "%s", rd->line);
	else if (r == -ETIMEDOUT && rd->line[0])
		say_unfit(rd, a);
	else
		answer__errno(a, r, sent > 0);
}

/* --- exchanges -------------------------------------------------------------------------------- */

static void say_status(int status, const struct reading *rd, struct answer *a)
{
	if (WIFSIGNALED(status))
		answer__error(a, OUTCOME_UNKNOWN, "the command ended by signal %d",
			      WTERMSIG(status));
	else if (WEXITSTATUS(status))
		answer__error(a, OUTCOME_UNKNOWN, "exit status %d: %.90s", WEXITSTATUS(status),
			      rd->line);
	else
		say_unfit(rd, a);
}

static void by_command(struct custom_store *s, const struct custom_exchange *x,
		       const struct rules *ru, struct reading *rd, struct answer *a)
{
	char **argv = make_argv(s, x->text, x->sh, a);
	struct program p = PROGRAM_NONE;
	_cleanup_free_ char *text = NULL;
	size_t len = 0;
	int r, status;

	if (!argv)
		return;
	r = program__start(argv, PROGRAM_STDERR, &p);
	free_argv(argv);
	if (r)
		return answer__errno(a, r, false);
	text = xmalloc(ANSWER_MAX);
	r = program__collect(&p, s->store.deadline_ns, text, ANSWER_MAX, &len);
	status = program__end(&p);
	if (r)
		return answer__errno(a, r, true);
	rules__text(ru, text, len, rd);
	/* Its output says `ok`, but its exit status is an error: the outcome is unknown. */
	if (status && rd->decided && rd->by >= CUSTOM_NONE && !rd->error)
		return say_status(status, rd, a);
	if (judge(rd, a))
		return;
	if (!status && !ru->v[CUSTOM_OK])
		a->outcome = OUTCOME_OK;
	else
		say_status(status, rd, a);
}

static struct curl_slist *make_headers(struct custom_store *s, const struct custom_exchange *x,
				       struct answer *a)
{
	/* No "Expect: 100-continue": libcurl would wait for an answer before it sends the body. */
	struct curl_slist *list = curl_slist_append(NULL, "Expect:");

	for (size_t i = 0; i < x->n_headers; i++) {
		_cleanup_free_ char *line = expand(s, x->headers[i], a);

		if (line)
			list = curl_slist_append(list, line);
	}
	return list;
}

static void by_http(struct custom_store *s, const struct custom_exchange *x, const struct rules *ru,
		    struct reading *rd, struct answer *a)
{
	_cleanup_free_ char *url = expand(s, x->text, a);
	_cleanup_free_ char *body = x->body ? expand(s, x->body, a) : NULL;
	struct http_request rq = {.url = url, .method = x->method, .body = body};
	_cleanup_free_ char *text = NULL;
	struct http *h = &s->http;
	size_t len;
	bool expected;
	int r = 0;

	rq.headers = make_headers(s, x, a);
	if (a->outcome == OUTCOME_OK) {
		if (!s->has_http)
			http__init(h, ANSWER_MAX);
		s->has_http = true;
		h->once = true; /* a second request could do harm */
		r = http__send(h, &rq, s->store.deadline_ns);
		if (!r && h->cut)
			r = -EMSGSIZE;
		if (r)
			answer__errno(a, r, h->sent);
	}
	curl_slist_free_all(rq.headers);
	if (a->outcome != OUTCOME_OK)
		return;
	/* The answer as text: "HTTP STATUS" on a line of its own, then the body. */
	text = xmalloc(h->len + 33);
	len = (size_t)snprintf(text, 32, "HTTP %ld\n", h->status);
	memcpy(text + len, h->body, h->len + 1);
	expected = x->status_lo ? h->status >= x->status_lo && h->status <= x->status_hi
				: h->status / 100 == 2;
	rules__text(ru, text, len + h->len, rd);
	if ((expected || !x->status_lo) && judge(rd, a))
		return;
	if (ru->v[CUSTOM_OK] || !expected)
		answer__error(a, OUTCOME_UNKNOWN, "HTTP %ld: %.90s", h->status, rd->line);
}

static int make_rules(struct custom_store *s, const struct custom_exchange *x, struct rules *ru,
		      struct answer *a)
{
	char *patterns[CUSTOM_PATTERNS] = {0};
	char *own[CUSTOM_PATTERNS] = {0};
	struct error err = {0};
	int r = 0;

	for (size_t i = 0; !r && i < CUSTOM_PATTERNS; i++) {
		patterns[i] = x->patterns[i];
		if (!patterns[i] || !strstr(patterns[i], "${"))
			continue;
		patterns[i] = own[i] = expand(s, x->patterns[i], a);
		r = own[i] ? 0 : -EINVAL;
	}
	if (!r) {
		r = rules__init(ru, patterns, &err);
		if (r)
			answer__error(a, OUTCOME_FAIL, "%s", err.msg);
	}
	for (size_t i = 0; i < CUSTOM_PATTERNS; i++)
		free(own[i]);
	return r;
}

void custom__exchange(struct custom_store *s, const struct custom_exchange *x, struct reading *rd,
		      struct answer *a)
{
	_cleanup_free_ char *text = NULL;
	struct rules ru;

	if (make_rules(s, x, &ru, a))
		return;
	if (x->via == VIA_COMMAND) {
		by_command(s, x, &ru, rd, a);
	} else if (x->via == VIA_HTTP) {
		by_http(s, x, &ru, rd, a);
	} else {
		text = expand(s, x->text, a);
		if (text && custom__unescape(text))
			by_stream(s, text, &ru, rd, a);
	}
	rules__reset(&ru);
}
