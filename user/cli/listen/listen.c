// SPDX-License-Identifier: GPL-2.0-only
/*
 * listen.c: the server is a sandboxed process of its own. The controller only sends it the status,
 * and drops that if the socket is full, so no client can delay a fault or its end. Everything else
 * comes from the files of the run.
 */
#include "cli/listen/listen.h"
#include "cli/cli.h"
#include "cli/listen/served_runs.h"
#include "k8s/agent/server/http.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/os/process.h"
#include "lib/os/sandbox.h"

#include <arpa/inet.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { EXIT_MS = 1000, STATUS_BYTES = 4 << 20 };

/* ---- in the server ---- */

struct listen_server {
	struct http_server *http;
	struct served_runs *runs;
	char hostname[256];
};

/*
 * A web page can make a browser send requests here under a name of its own (DNS rebinding). It
 * cannot do so with an address, or with a name that nobody can register.
 */
static bool is_own_name(const struct listen_server *s, const char *host)
{
	static const char *const reserved[] = {".localhost", ".local", ".internal"};
	_cleanup_free_ char *name = *host == '[' ? xstrndup(host + 1, strcspn(host + 1, "]"))
						 : xstrndup(host, strcspn(host, ":"));
	const char *domain = strrchr(name, '.');
	struct in6_addr a;

	for (size_t i = 0; domain && i < ARRAY_SIZE(reserved); i++)
		if (!strcasecmp(domain, reserved[i]))
			return true;
	return inet_pton(AF_INET, name, &a) == 1 || inet_pton(AF_INET6, name, &a) == 1 ||
	       !strcasecmp(name, "localhost") || !strcasecmp(name, s->hostname);
}

static void on_request(void *arg, const struct server_request *rq, struct server_response *ret)
{
	struct listen_server *s = arg;

	if (!rq->host || !is_own_name(s, rq->host))
		server_response__printf(
			ret, 403,
			"unknown Host; use an IP address, localhost or the name of this host");
	else
		served_runs__serve(s->runs, rq->path, ret);
}

/* Returns false once the run has ended. */
static bool receive(struct listen_server *s, int fd, char *buf)
{
	ssize_t n;

	while ((n = recv(fd, buf, STATUS_BYTES, MSG_DONTWAIT)) > 0) {
		json_auto_t *message = json_loadb(buf, (size_t)n, 0, NULL);

		served_runs__update(s->runs, message);
	}
	return n < 0 && errno == EAGAIN;
}

struct listen_reply {
	struct error err;
	uint16_t port;
};

[[noreturn]] static void serve(const char *address, const struct experiment *e, bool trials, int fd)
{
	struct listen_server s = {.runs = served_runs__new(e, trials)};
	struct listen_reply reply = {0};
	char *buf = xcalloc(1, STATUS_BYTES);

	signal(SIGPIPE, SIG_IGN);
	gethostname(s.hostname, sizeof(s.hostname) - 1);
	if (!http_server__open(address, on_request, &s, &s.http, &reply.err) &&
	    sandbox__enter_server())
		err__set(&reply.err, -EPERM, "cannot drop privileges");
	reply.port = s.http ? http_server__port(s.http) : 0;
	if (write(fd, &reply, sizeof(reply)) < 0 || reply.err.code)
		_exit(1);
	while (receive(&s, fd, buf)) {
		struct pollfd fds[] = {{.fd = fd, .events = POLLIN},
				       {.fd = http_server__fd(s.http), .events = POLLIN}};
		bool resume;
		int timeout_ms = served_runs__step(s.runs, &resume);
		int64_t left;

		if (resume)
			http_server__resume(s.http);
		left = (http_server__step(s.http) - clock__now()) / NS_PER_MS;
		poll(fds, ARRAY_SIZE(fds),
		     left < 0		 ? 0
		     : left < timeout_ms ? (int)left
					 : timeout_ms);
	}
	_exit(0);
}

/* ---- in the controller ---- */

void listener__send(void *listener, const json_t *message)
{
	const struct listener *l = listener;
	_cleanup_free_ char *text = json_dumps(message, JSON_COMPACT);

	if (text)
		send(l->fd, text, strlen(text), MSG_DONTWAIT | MSG_NOSIGNAL);
}

/* The controller may be in a sandbox by now, where it cannot send a signal. */
void cleanup_listener(const struct listener *l)
{
	if (l->pid > 0) {
		shutdown(l->fd, SHUT_WR);
		if (poll(&(struct pollfd){.fd = l->fd, .events = POLLIN}, 1, EXIT_MS) > 0 ||
		    !kill(l->pid, SIGKILL))
			TEMP_FAILURE_RETRY(waitpid(l->pid, NULL, 0));
	}
	safe_close(l->fd);
}

int listener__start(struct listener *l, const char *given, const struct experiment *e, bool trials,
		    struct error *err)
{
	const char *port = given + (*given == ':');
	_cleanup_free_ char *address = xasprintf(
		"%s%s", *port && !port[strspn(port, "0123456789")] ? "127.0.0.1:" : "", port);
	struct listen_reply reply = {0};
	const int bytes = STATUS_BYTES;
	int fds[2];

	if (experiment__is_coordinated(e))
		return err__set(
			err, -EINVAL,
			"--listen is for runs on this host: with `ssh`, the records stay on their machines until the end");
	if (*address == ':' || http_server__check(address, &reply.err))
		return err__set(
			err, -EINVAL,
			"--listen `%s`: expected PORT, ADDRESS:PORT or [IPv6 ADDRESS]:PORT, as 9797 or 0.0.0.0:9797",
			given);
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds))
		return err__set(err, -errno, "--listen: %s", strerror(errno));
	l->fd = fds[0];
	setsockopt(l->fd, SOL_SOCKET, SO_SNDBUFFORCE, &bytes, sizeof(bytes));
	l->pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS | FORK_UNMAP_BPF,
		.name = "chaos-listen",
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO_NULL,
		.keep_fds = &fds[1],
		.n_keep_fds = 1,
	});
	if (!l->pid)
		serve(address, e, trials, fds[1]);
	close(fds[1]);
	if (TEMP_FAILURE_RETRY(read(l->fd, &reply, sizeof(reply))) != sizeof(reply))
		return err__set(err, -EIO, "--listen: the server could not be started");
	if (reply.err.code)
		return err__set(err, reply.err.code, "--listen %s", reply.err.msg);
	if (!cli_quiet)
		fprintf(stderr, "chaos: the report is at http://%.*s:%u/\n",
			(int)(strrchr(address, ':') - address), address, reply.port);
	return 0;
}

int listen__execute(const char *address, const struct experiment *e, const struct run_options *opts,
		    struct run_result *ret, struct error *err)
{
	_cleanup_(cleanup_listener) struct listener l = {.fd = -1};
	struct run_options listen_opts = *opts;

	/* The run refuses a directory that exists, so there will be no report to announce. */
	if (!address || (opts->out && !access(opts->out, F_OK)))
		return run__execute(e, opts, ret, err);
	if (listener__start(&l, address, e, false, err))
		return EXIT_USAGE;
	listen_opts.no_dir = false;
	listen_opts.watch = listener__send;
	listen_opts.watch_arg = &l;
	return run__execute(e, &listen_opts, ret, err);
}
