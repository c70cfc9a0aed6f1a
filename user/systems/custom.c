// SPDX-License-Identifier: GPL-2.0-only
/*
 * custom.c: asks a system that the user describes for its role: by a command, an HTTP request, a
 * TCP exchange, or a program that keeps running (a session). Patterns find the role in the answer.
 *
 * The answer is text of at most 64 KiB without carriage returns:
 * - Command: its output. An exit status other than 0 is an error.
 * - HTTP: "HTTP STATUS" on a line of its own, then the body.
 * - TCP: all data until the server closes the connection, or pauses after a line.
 * - Session: the output of the program, up to the first line that says the role.
 *
 * Patterns are POSIX extended; ^ and $ match at line ends. If no pattern matches, the role is
 * "none".
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/pattern.h"
#include "systems/pure.h"
#include "systems/http.h"
#include "systems/program.h"
#include "systems/sock.h"
#include "systems/system.h"

#include <string.h>
#include <sys/wait.h>

#define ANSWER_MAX (64 * 1024)
#define PAUSE_MAX_NS (10 * NS_PER_MS)
#define PAUSE_MIN_NS (2 * NS_PER_MS)
/* Timeout for the first answer of a session program, and for a server that was paused. */
#define SESSION_LIMIT_NS (30 * NS_PER_S)

struct custom_probe {
	struct role_probe role;
	const struct custom_system *system;
	int64_t pause_ns; /* TCP: the answer ends after this long without data */
	struct pattern *leader, *epoch, *candidate, *follower; /* NULL: there is none */
	struct http http;
	struct program session;
	int64_t asked_ns; /* session: when the question without an answer was sent; 0: none */
	bool answered;	  /* session: the program has answered before */
	char answer[ANSWER_MAX + 32];
	size_t len;
};

static void custom_close(void *state)
{
	struct custom_probe *p = state;

	pattern__free(p->leader);
	pattern__free(p->epoch);
	pattern__free(p->candidate);
	pattern__free(p->follower);
	http__reset(&p->http);
	program__end(&p->session);
}

static int compile(const char *pattern, const char *what, struct pattern **ret, struct error *err)
{
	int r = pattern ? pattern__compile(pattern, ret, err) : 0;

	return r ? err__prefix(err, "%s pattern `%s`", what, pattern), r : 0;
}

static int custom_open(void *state, struct error *err)
{
	struct custom_probe *p = state;
	const struct custom_system *c = p->role.config->custom;
	int r;

	p->system = c;
	p->session = PROGRAM_NONE;
	p->pause_ns = p->role.config->every_ns / 2;
	if (p->pause_ns > PAUSE_MAX_NS)
		p->pause_ns = PAUSE_MAX_NS;
	if (p->pause_ns < PAUSE_MIN_NS)
		p->pause_ns = PAUSE_MIN_NS;
	if (c->kind == EXCHANGE_HTTP)
		http__init(&p->http, ANSWER_MAX);
	r = compile(c->leader_re, "leader", &p->leader, err);
	r = r ? r : compile(c->candidate_re, "candidate", &p->candidate, err);
	r = r ? r : compile(c->follower_re, "follower", &p->follower, err);
	return r ? r : compile(c->epoch_re, "epoch", &p->epoch, err);
}

/* ---- exchanges: they set answer and len, or make @s an error ---- */

static void ask_command(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	char *argv[] = {(char *)"/bin/sh", (char *)"-c", p->system->command, NULL};
	struct program sh;
	int status = 0, r = program__start(argv, 0, &sh);

	if (!r) {
		r = program__collect(&sh, deadline_ns, p->answer, ANSWER_MAX, &p->len);
		status = program__end(&sh);
	}
	if (r)
		return sample__errno(s, r);
	if (WIFSIGNALED(status))
		return sample__error(s, "the command ended by signal %d", WTERMSIG(status));
	if (WEXITSTATUS(status))
		sample__error(s, "the command ended with exit status %d", WEXITSTATUS(status));
}

static void ask_http(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	int n, r = http__request(&p->http, p->system->url, NULL, deadline_ns);

	if (r)
		return sample__errno(s, r);
	n = snprintf(p->answer, sizeof(p->answer), "HTTP %ld\n", p->http.status);
	memcpy(p->answer + n, p->http.body, p->http.len);
	p->len = (size_t)n + p->http.len;
}

static int read_tcp(struct custom_probe *p, int fd, int64_t deadline_ns, struct sample *s)
{
	while (p->len < ANSWER_MAX) {
		bool line = p->len > 0 && p->answer[p->len - 1] == '\n';
		int64_t until = clock__now() + p->pause_ns;
		ssize_t n = sock__recv(fd, p->answer + p->len, ANSWER_MAX - p->len,
				       line && until < deadline_ns ? until : deadline_ns);

		if (n == -ETIMEDOUT && p->len > 0)
			return 0;
		if (n <= 0)
			return p->len > 0 && n == 0 ? 0 : n < 0 ? (int)n : -ECONNRESET;
		s->recv_ns = clock__now(); /* when the answer came, not after the pause */
		p->len += (size_t)n;
	}
	return 0;
}

static void ask_tcp(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	const struct probe_config *c = p->role.config;
	const char *text = p->system->send ? p->system->send : "";
	uint16_t port = c->port ? c->port : p->system->port;
	_cleanup_close_ int fd = sock__connect(c->ip, port, deadline_ns);
	int r = fd < 0 ? fd : 0;

	if (!r) {
		s->send_ns = clock__now();
		r = sock__send(fd, text, strlen(text), deadline_ns, NULL);
	}
	if (!r)
		r = read_tcp(p, fd, deadline_ns, s);
	if (r) {
		s->recv_ns = 0;
		sample__errno(s, r);
	}
}

/* ---- the meaning of the answer ---- */

size_t custom__clean(char *answer, size_t len)
{
	size_t n = 0;

	for (size_t i = 0; i < len; i++)
		if (answer[i] != '\r')
			answer[n++] = answer[i] ? answer[i] : ' ';
	answer[n] = '\0';
	return n;
}

int64_t custom__epoch(const struct pattern *pattern, const char *answer)
{
	const char *at, *end;
	struct span m[2];
	int64_t v = 0;

	if (!pattern__find(pattern, answer, strlen(answer), 0, m))
		return -1;
	if (m[1].from == SIZE_MAX)
		m[1] = m[0];
	at = answer + m[1].from;
	end = answer + m[1].to;
	if (at == end)
		return -1;
	for (; at < end; at++)
		if (*at < '0' || *at > '9' || __builtin_mul_overflow(v, 10, &v) ||
		    __builtin_add_overflow(v, *at - '0', &v))
			return -1;
	return v;
}

/* The role according to the first @len bytes of the answer. */
static enum probe_role role_of(const struct custom_probe *p, size_t len)
{
	if (pattern__find(p->leader, p->answer, len, 0, NULL))
		return PROBE_LEADER;
	if (pattern__find(p->candidate, p->answer, len, 0, NULL))
		return PROBE_CANDIDATE;
	return pattern__find(p->follower, p->answer, len, 0, NULL) ? PROBE_FOLLOWER : PROBE_NONE;
}

/* ---- sessions: a program that keeps running ---- */

static int read_session(struct custom_probe *p, int64_t deadline_ns)
{
	while (p->len < ANSWER_MAX) {
		const char *nl;
		ssize_t n = sock__recv(p->session.out, p->answer + p->len, ANSWER_MAX - p->len,
				       deadline_ns);

		if (n <= 0)
			return n ? (int)n : -ECONNRESET;
		p->len = custom__clean(p->answer, p->len + (size_t)n);
		nl = memrchr(p->answer, '\n', p->len);
		if (nl && role_of(p, (size_t)(nl + 1 - p->answer)) != PROBE_NONE)
			return 0;
	}
	return -EMSGSIZE;
}

static int put_question(struct custom_probe *p, int64_t deadline_ns)
{
	char *argv[] = {(char *)"/bin/sh", (char *)"-c", p->system->command, NULL};
	const char *question = p->system->send ? p->system->send : "";
	int r = 0;

	if (p->session.pid && !sock__drain(p->session.out))
		program__end(&p->session);
	if (!p->session.pid) {
		p->answered = false;
		r = program__start(argv, PROGRAM_STDIN | PROGRAM_STDERR, &p->session);
	}
	p->len = 0;
	p->asked_ns = clock__now();
	return r ? r : sock__send(p->session.in, question, strlen(question), deadline_ns, NULL);
}

/* Make @s an error that says why there is no answer, with the last line of the program's output. */
static void explain(struct custom_probe *p, int r, struct sample *s)
{
	char *end = p->answer + p->len, *line;

	while (end > p->answer && end[-1] == '\n')
		*--end = '\0';
	line = memrchr(p->answer, '\n', (size_t)(end - p->answer));
	line = line ? line + 1 : p->answer;
	if (end == p->answer)
		sample__errno(s, r);
	else if (r == -ETIMEDOUT)
		sample__error(s, "its answer fits no pattern: %.100s", line);
	else
		sample__error(s, "the program has ended: %.100s", line);
}

/*
 * A late answer must not be taken for the answer to the next question. So the next question is sent
 * only when the last one has its answer.
 */
static void ask_session(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	const bool late = p->asked_ns;
	int r = late ? 0 : put_question(p, deadline_ns);

	r = r ? r : read_session(p, deadline_ns);
	if (!r) {
		p->asked_ns = 0;
		p->answered = true;
		if (late)
			sample__error(s, "its last answer came too late");
		return;
	}
	/* Output before the first answer may be a greeting, so wait longer. */
	if (r == -ETIMEDOUT && (!p->len || !p->answered) &&
	    clock__now() - p->asked_ns < SESSION_LIMIT_NS)
		return p->answered ? sample__errno(s, r)
				   : sample__error(s, "the program has not answered yet");
	explain(p, r, s);
	program__end(&p->session);
	p->asked_ns = 0;
}

static void custom_ask(void *state, int64_t deadline_ns, struct sample *s)
{
	static void (*const ways[])(struct custom_probe *, int64_t, struct sample *) = {
		[EXCHANGE_COMMAND] = ask_command,
		[EXCHANGE_HTTP] = ask_http,
		[EXCHANGE_TCP] = ask_tcp,
		[EXCHANGE_SESSION] = ask_session,
	};
	struct custom_probe *p = state;

	if (p->system->kind != EXCHANGE_SESSION)
		p->len = 0;
	ways[p->system->kind](p, deadline_ns, s);
	if (!s->recv_ns)
		s->recv_ns = clock__now();
	if (s->role == PROBE_ERROR)
		return;
	p->len = custom__clean(p->answer, p->len);
	s->role = role_of(p, p->len);
	s->claim = s->role == PROBE_LEADER;
	s->epoch = custom__epoch(p->epoch, p->answer);
}

const struct system system_custom = {
	.name = "custom",
	.role.size = sizeof(struct custom_probe),
	.role.open = custom_open,
	.role.ask = custom_ask,
	.role.close = custom_close,
	.store = &store_custom,
};
