// SPDX-License-Identifier: GPL-2.0-only
#include "lab/attempt.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/wait.h"
#include "systems/transport/http.h"
#include "systems/transport/sock.h"

#include <fcntl.h>
#include <string.h>
#include <sys/wait.h>

/*
 * Timeouts of one attempt. A TCP connection inside a machine takes microseconds, so its attempt
 * waits for it. A command is a process that has to start, maybe while the machine is busy with
 * starting the servers.
 */
#define TCP_LIMIT_NS (20 * NS_PER_MS)
#define HTTP_LIMIT_NS (1 * NS_PER_S)
#define COMMAND_LIMIT_NS (5 * NS_PER_S)

void attempt__init(struct attempt *a, struct lab *lab, struct running_node *node)
{
	*a = (struct attempt){.lab = lab, .node = node};
	snprintf(a->why, sizeof(a->why), "no answer yet");
}

static enum attempt_result no(struct attempt *a, const char *why)
{
	snprintf(a->why, sizeof(a->why), "%s", why);
	return ATTEMPT_NO;
}

/* --- TCP -------------------------------------------------------------------------------------- */

/* Try the node's address, loopback, and its IPv6 address. */
static enum attempt_result tcp_look(struct attempt *a)
{
	const struct running_node *n = a->node;
	const char *const addresses[] = {n->ip, "127.0.0.1", n->has_ip6 ? n->ip6 : NULL};
	_cleanup_(netns__leave) int home = -1;
	int r = netns__enter(n->netns, &home);

	for (size_t i = 0; !r && i < ARRAY_SIZE(addresses) && addresses[i]; i++) {
		_cleanup_close_ int fd = sock__connect(addresses[i], n->spec->ready.port,
						       clock__now() + TCP_LIMIT_NS);

		if (fd >= 0)
			return ATTEMPT_YES;
		no(a, strerror(-fd));
	}
	return r ? no(a, strerror(-r)) : ATTEMPT_NO;
}

/* --- HTTP: a process without rights asks until the server is ready ---------------------------- */

enum { BODY_MAX = 1 << 16 }; /* of an answer; nobody looks at it */

static void ask(void *arg)
{
	struct attempt *a = arg;
	struct http h;

	http__init(&h, BODY_MAX);
	h.any_certificate = true; /* the lab knows who the server is */
	do {
		int r = http__request(&h, a->node->ready_url, NULL, clock__now() + HTTP_LIMIT_NS);

		if (!r && h.status >= 200 && h.status <= 299)
			return;
		if (r)
			snprintf(a->asked, WHY_SIZE, "%s", strerror(-r));
		else
			snprintf(a->asked, WHY_SIZE, "HTTP status %ld", h.status);
	} while (!halt__wait_until(&a->worker.halt, clock__now() + ATTEMPT_EVERY_NS));
}

static int http_start(struct attempt *a, struct error *err)
{
	const struct worker_job job = {.netns_fd = a->node->netns, .run = ask, .arg = a};

	a->asked = shared__new(WHY_SIZE);
	return worker__start(&a->worker, &job, err);
}

static enum attempt_result http_look(struct attempt *a)
{
	char how[32];

	if (worker__has_failed(&a->worker, how, sizeof(how))) {
		snprintf(a->why, WHY_SIZE, "the process that asks has failed: %s", how);
		return ATTEMPT_NO;
	}
	if (wait__for(a->worker.pidfd, POLLIN, 0) > 0)
		return ATTEMPT_YES;
	if (*a->asked)
		memcpy(a->why, a->asked, WHY_SIZE - 1);
	return ATTEMPT_PENDING;
}

static void http_end(struct attempt *a)
{
	worker__join(&a->worker, 0);
	shared__free(a->asked, WHY_SIZE);
	a->asked = NULL;
}

/* --- command ---------------------------------------------------------------------------------- */

static int command_start(struct attempt *a, struct error *err)
{
	struct lab_command *c = &a->node->ready;
	struct spawn s = {
		.argv = c->argv,
		.dir = a->node->dir,
		.log = c->log,
		.log_flags = O_TRUNC,
		.netns = a->node->netns,
		.as = a->node->as,
	};

	return lab__run(a->lab, &s, c, err);
}

static enum attempt_result command_look(struct attempt *a)
{
	const struct lab_command *c = &a->node->ready;

	if (c->running)
		return ATTEMPT_PENDING;
	exit__describe(c->status, a->why, sizeof(a->why));
	return WIFEXITED(c->status) && !WEXITSTATUS(c->status) ? ATTEMPT_YES : ATTEMPT_NO;
}

static void command_end(struct attempt *a)
{
	struct lab_command *c = &a->node->ready;

	/* The command leads its own session: kill its children too. */
	if (c->running)
		pidns__kill_group(&a->lab->pidns, c->inner);
	c->running = false;
}

/* --- any -------------------------------------------------------------------------------------- */

int attempt__start(struct attempt *a, struct error *err)
{
	int64_t now = clock__now();
	int r = 0;

	switch (a->node->spec->ready.kind) {
	case READY_NONE:
	case READY_TCP:
		break;
	case READY_HTTP:
		a->end_ns = INT64_MAX; /* of one request: HTTP_LIMIT_NS */
		r = http_start(a, err);
		break;
	case READY_COMMAND:
		a->end_ns = now + COMMAND_LIMIT_NS;
		r = command_start(a, err);
		break;
	}
	a->running = !r;
	return r;
}

static enum attempt_result look(struct attempt *a)
{
	switch (a->node->spec->ready.kind) {
	case READY_TCP:
		return tcp_look(a);
	case READY_HTTP:
		return http_look(a);
	case READY_COMMAND:
		return command_look(a);
	default:
		return ATTEMPT_YES;
	}
}

enum attempt_result attempt__look(struct attempt *a)
{
	enum attempt_result r = look(a);

	if (r == ATTEMPT_PENDING && clock__now() >= a->end_ns)
		r = no(a, "no answer");
	if (r != ATTEMPT_PENDING)
		attempt__abort(a);
	return r;
}

void attempt__abort(struct attempt *a)
{
	http_end(a);
	command_end(a);
	a->running = false;
}
