// SPDX-License-Identifier: GPL-2.0-only
/*
 * probe.c: the role probe of a custom system. It runs a command, sends an HTTP or TCP request, or
 * writes to a long-running program (a session), and matches patterns against the response.
 *
 * The response is at most 64 KiB of text, with carriage returns removed:
 * - Command: its output. A non-zero exit status is an error.
 * - HTTP: "HTTP STATUS" on a line of its own, then the body.
 * - TCP: all data until the server closes the connection, or pauses after a line. A response that
 *   gives no role or epoch yet needs a longer pause, unless it looks like those of a
 *   follower for which there is no pattern.
 * - Session: the output of the program, up to the first line that matches a role.
 *
 * Patterns are POSIX extended; ^ and $ match at line ends. If none matches, the role is "none".
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/os/wait.h"
#include "lib/str/pattern.h"
#include "systems/parsers.h"
#include "systems/transport/http.h"
#include "systems/transport/program.h"
#include "systems/transport/sock.h"
#include "systems/system.h"

#include <stdckdint.h>
#include <string.h>
#include <sys/wait.h>

#define RESPONSE_MAX (64 * 1024)
#define PAUSE_MAX_NS (10 * NS_PER_MS)
#define PAUSE_MIN_NS (2 * NS_PER_MS)
/* The rest of a response may wait for a delayed ACK, or for a retransmission. */
#define PAUSE_LONG_NS (250 * NS_PER_MS)
#define SHORTER_RESPONSES 3
/* Timeout for the first response of a session program, and for a server that was paused. */
#define SESSION_TIMEOUT_NS (30 * NS_PER_S)
/* A program that is started again may take this many times as long as before, and a second more. */
#define RESTART_FACTOR 4

struct custom_probe {
	struct role_probe role;
	const struct custom_system *system;
	int64_t pause_ns; /* TCP: the response ends after this long without data */
	size_t lines;	  /* TCP: of a complete response; 0: none came yet */
	int shorter;	  /* TCP: the consecutive responses that had fewer */
	struct pattern *leader, *epoch, *candidate, *follower; /* NULL: there is none */
	struct http http;
	struct program session;
	int64_t sent_ns;    /* session: when the outstanding request was sent; 0: none */
	bool responded;	    /* session: the program has responded before */
	int64_t startup_ns; /* session: the longest time until a first response; 0: none came yet */
	char response[RESPONSE_MAX + 32];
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
	program__kill(&p->session);
}

static int compile(const char *pattern, const char *what, struct pattern **ret, struct error *err)
{
	int r = pattern ? pattern__compile(pattern, ret, err) : 0;

	if (r)
		err__prefix(err, "%s pattern `%s`", what, pattern);
	return r;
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
	if (c->kind == EXCHANGE_HTTP) {
		const struct probe_config *config = p->role.config;

		http__init(&p->http, RESPONSE_MAX);
		http__authorize(&p->http, config->user, config->password, &config->tls);
		http__set_token(&p->http, "Authorization: Bearer ", config->token);
	}
	r = compile(c->leader_re, "leader", &p->leader, err);
	if (r)
		return r;
	r = compile(c->candidate_re, "candidate", &p->candidate, err);
	if (r)
		return r;
	r = compile(c->follower_re, "follower", &p->follower, err);
	if (r)
		return r;
	return compile(c->epoch_re, "epoch", &p->epoch, err);
}

/* The role according to the first @len bytes of the response. */
static enum probe_role role_of(const struct custom_probe *p, size_t len)
{
	int r = pattern__find(p->leader, p->response, len, 0, NULL);

	if (r)
		return r > 0 ? PROBE_LEADER : PROBE_NONE;
	r = pattern__find(p->candidate, p->response, len, 0, NULL);
	if (r)
		return r > 0 ? PROBE_CANDIDATE : PROBE_NONE;
	r = pattern__find(p->follower, p->response, len, 0, NULL);
	return r > 0 ? PROBE_FOLLOWER : PROBE_NONE;
}

/* ---- transports: they set response and len, or put an error in @s ---- */

static void query_command(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	char *argv[] = {(char *)"/bin/sh", (char *)"-c", p->system->command, NULL};
	struct program sh;
	int status, r = program__start(argv, 0, &sh);

	if (r)
		return sample__errno(s, r);
	r = program__collect(&sh, deadline_ns, p->response, RESPONSE_MAX, &p->len);
	status = program__kill(&sh);
	if (r)
		return sample__errno(s, r);
	if (WIFSIGNALED(status))
		return sample__fail(s, CAUSE_OTHER, "the command was killed by signal %d",
				    WTERMSIG(status));
	if (WEXITSTATUS(status))
		sample__error(s, "the command exited with status %d", WEXITSTATUS(status));
}

static void query_http(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	int n, r = http__request(&p->http, p->system->url, NULL, deadline_ns);

	if (r)
		return sample__errno(s, r);
	n = snprintf(p->response, sizeof(p->response), "HTTP %ld\n", p->http.status);
	memcpy(p->response + n, p->http.body, p->http.len);
	p->len = (size_t)n + p->http.len;
}

static size_t count_lines(const struct custom_probe *p)
{
	size_t n = 0;

	for (size_t i = 0; i < p->len; i++)
		n += p->response[i] == '\n';
	return n;
}

/* Returns the time without data that ends the response, which so far ends with a line. */
static int64_t final_pause(struct custom_probe *p)
{
	p->len = custom__clean(p->response, p->len);
	if (p->lines && count_lines(p) >= p->lines &&
	    (!p->follower || role_of(p, p->len) != PROBE_NONE))
		return p->pause_ns;
	if (role_of(p, p->len) == PROBE_NONE ||
	    (p->epoch && custom__epoch(p->epoch, p->response) == -1))
		return PAUSE_LONG_NS;
	return p->pause_ns;
}

static int read_tcp(struct custom_probe *p, int fd, int64_t deadline_ns, struct sample *s)
{
	while (p->len < RESPONSE_MAX) {
		bool line = p->len > 0 && p->response[p->len - 1] == '\n';
		int64_t until = line ? clock__now() + final_pause(p) : deadline_ns;
		ssize_t n = sock__recv(fd, p->response + p->len, RESPONSE_MAX - p->len,
				       until < deadline_ns ? until : deadline_ns);

		if (n == -ETIMEDOUT && p->len > 0)
			return 0;
		if (n <= 0)
			return p->len > 0 && n == 0 ? 0 : n < 0 ? (int)n : -ECONNRESET;
		s->recv_ns = clock__now(); /* when the response came, not after the pause */
		p->len += (size_t)n;
	}
	return 0;
}

static void query_tcp(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	const struct probe_config *c = p->role.config;
	const char *text = p->system->send ? p->system->send : "";
	uint16_t port = c->port ? c->port : p->system->port;
	_cleanup_close_ int fd = sock__connect(c->ip, port, deadline_ns);
	int r;

	if (fd < 0)
		return sample__errno(s, fd);
	s->send_ns = clock__now();
	r = sock__send(fd, text, strlen(text), deadline_ns, NULL);
	if (r)
		return sample__errno(s, r);
	r = read_tcp(p, fd, deadline_ns, s);
	if (r) {
		s->recv_ns = 0;
		return sample__errno(s, r);
	}
	/* One short response may have been cut off. */
	p->shorter = count_lines(p) < p->lines ? p->shorter + 1 : 0;
	if (!p->shorter || p->shorter >= SHORTER_RESPONSES)
		p->lines = count_lines(p);
}

/* ---- parsing the response ---- */

size_t custom__clean(char *response, size_t len)
{
	size_t n = 0;

	for (size_t i = 0; i < len; i++)
		if (response[i] != '\r')
			response[n++] = response[i] ? response[i] : ' ';
	response[n] = '\0';
	return n;
}

int64_t custom__epoch(const struct pattern *pattern, const char *response)
{
	const char *at, *end;
	struct pattern_span m[2];
	int64_t v = 0;
	bool is_hex;

	if (pattern__find(pattern, response, strlen(response), 0, m) <= 0)
		return -1;
	if (m[1].from == SIZE_MAX)
		m[1] = m[0];
	at = response + m[1].from;
	end = response + m[1].to;
	if (end - at > 2 && !strncmp(at, "0x", 2))
		at += 2;
	/* The group need not include the prefix. */
	is_hex = at - response >= 2 && !strncmp(at - 2, "0x", 2);
	if (at == end ||
	    strspn(at, is_hex ? "0123456789abcdefABCDEF" : "0123456789") < (size_t)(end - at))
		return -1;
	for (; at < end; at++)
		if (ckd_mul(&v, v, is_hex ? 16 : 10) ||
		    ckd_add(&v, v, *at <= '9' ? *at - '0' : (*at | 0x20) - 'a' + 10))
			return -ERANGE;
	return v;
}

/* ---- sessions ---- */

static int read_session(struct custom_probe *p, int64_t deadline_ns)
{
	while (p->len < RESPONSE_MAX) {
		const char *nl;
		int r = wait__for(p->session.out, POLLIN, deadline_ns);
		ssize_t n;

		if (r < 0)
			return r;
		/*
		 * sock__recv() would discard late data, for which the next query would then wait.
		 */
		n = read(p->session.out, p->response + p->len, RESPONSE_MAX - p->len);
		if (n <= 0)
			return n ? -errno : -ECONNRESET;
		p->len = custom__clean(p->response, p->len + (size_t)n);
		nl = memrchr(p->response, '\n', p->len);
		if (nl && role_of(p, (size_t)(nl + 1 - p->response)) != PROBE_NONE)
			return 0;
		if (clock__now() > deadline_ns)
			return -ETIMEDOUT;
	}
	return -EMSGSIZE;
}

static int send_request(struct custom_probe *p, int64_t deadline_ns)
{
	char *argv[] = {(char *)"/bin/sh", (char *)"-c", p->system->command, NULL};
	const char *request = p->system->send ? p->system->send : "";
	int r = 0;

	if (p->session.pid && !sock__drain(p->session.out))
		program__kill(&p->session);
	if (!p->session.pid) {
		p->responded = false;
		r = program__start(argv, PROGRAM_STDIN | PROGRAM_STDERR, &p->session);
	}
	p->len = 0;
	p->sent_ns = clock__now();
	if (r)
		return r;
	return sock__send(p->session.in, request, strlen(request), deadline_ns, NULL);
}

/* Put the reason for the missing response in @s, with the last line of the program's output. */
static void explain(struct custom_probe *p, int r, struct sample *s)
{
	char *end = p->response + p->len, *line;

	while (end > p->response && end[-1] == '\n')
		*--end = '\0';
	line = memrchr(p->response, '\n', (size_t)(end - p->response));
	line = line ? line + 1 : p->response;
	if (end == p->response)
		sample__errno(s, r);
	else if (r == -ETIMEDOUT)
		sample__fail(
			s, CAUSE_WRONG_RESPONSE,
			"the response matches no pattern: %.60s; if the server is down, the program should exit instead",
			line);
	else
		sample__fail(s, CAUSE_OTHER, "the program exited: %.100s", line);
}

static int session_exchange(struct custom_probe *p, int64_t deadline_ns)
{
	/* Only one request is outstanding, so that a late response is never misattributed. */
	if (!p->sent_ns) {
		int r = send_request(p, deadline_ns);

		/* A program that has exited already may have printed the reason. */
		if (r && r != -EPIPE)
			return r;
	}
	return read_session(p, deadline_ns);
}

/* Returns how long the outstanding request may take. Output may be a greeting only at the start. */
static int64_t session_timeout(const struct custom_probe *p)
{
	const int64_t restart_ns = RESTART_FACTOR * p->startup_ns + NS_PER_S;

	if (p->len && p->responded)
		return 0;
	return p->len && p->startup_ns && restart_ns < SESSION_TIMEOUT_NS ? restart_ns
									  : SESSION_TIMEOUT_NS;
}

static void query_session(struct custom_probe *p, int64_t deadline_ns, struct sample *s)
{
	const bool late = p->sent_ns;
	int r = session_exchange(p, deadline_ns);

	if (!r) {
		if (!p->responded && clock__now() - p->sent_ns > p->startup_ns)
			p->startup_ns = clock__now() - p->sent_ns;
		p->sent_ns = 0;
		p->responded = true;
		if (late)
			sample__fail(s, CAUSE_TIMEOUT, "the last response came too late");
		return;
	}
	if (r == -ETIMEDOUT && clock__now() - p->sent_ns < session_timeout(p))
		return p->responded ? sample__errno(s, r)
				    : sample__fail(s, CAUSE_OTHER,
						   "the program has not reported a role yet");
	explain(p, r, s);
	program__kill(&p->session);
	p->sent_ns = 0;
}

/*
 * Returns whether the server failed or rejected the request, and so has not said that it is no
 * leader. Many followers respond with status 503, and Vault's standbys with 429.
 */
static bool hides_role(long status, const char *response)
{
	if (status == 429)
		return !strstr(response, "standby");
	return status == 401 || status == 403 || status == 407 || status == 408 ||
	       (status >= 500 && status != 503);
}

static void custom_query(void *state, int64_t deadline_ns, struct sample *s)
{
	static void (*const transports[])(struct custom_probe *, int64_t, struct sample *) = {
		[EXCHANGE_COMMAND] = query_command,
		[EXCHANGE_HTTP] = query_http,
		[EXCHANGE_TCP] = query_tcp,
		[EXCHANGE_SESSION] = query_session,
	};
	struct custom_probe *p = state;
	bool truncated;

	if (p->system->kind != EXCHANGE_SESSION)
		p->len = 0;
	transports[p->system->kind](p, deadline_ns, s);
	if (!s->recv_ns)
		s->recv_ns = clock__now();
	if (s->role == PROBE_ERROR)
		return;
	truncated = p->len >= RESPONSE_MAX - 1;
	p->len = custom__clean(p->response, p->len);
	s->role = role_of(p, p->len);
	if (s->role == PROBE_NONE && truncated)
		return sample__fail(s, CAUSE_OTHER,
				    "no pattern matches the first 64 KiB of the response");
	if (s->role == PROBE_NONE && p->system->kind == EXCHANGE_HTTP &&
	    hides_role(p->http.status, p->response))
		return sample__error(s, "HTTP status %ld", p->http.status);
	if (p->system->kind == EXCHANGE_HTTP)
		s->status = (int)p->http.status;
	s->unmatched = s->role == PROBE_NONE;
	if (s->role == PROBE_NONE && !p->follower)
		s->role = PROBE_FOLLOWER;
	s->claim = s->role == PROBE_LEADER;
	/* An HTTP status is not an epoch. */
	s->epoch = custom__epoch(p->epoch, p->system->kind == EXCHANGE_HTTP
						   ? strchrnul(p->response, '\n')
						   : p->response);
	if (s->epoch == -ERANGE) {
		s->epoch = -1;
		s->claim = s->unmatched = false;
		sample__fail(s, CAUSE_OTHER, "the epoch does not fit into 63 bits");
	}
}

const struct system system_custom = {
	.name = "custom",
	.role.size = sizeof(struct custom_probe),
	.role.open = custom_open,
	.role.query = custom_query,
	.role.close = custom_close,
	.store = &store_custom,
};
