// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/connection.h"
#include "commit.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/os/environment.h"
#include "lib/os/privilege.h"
#include "lib/os/process.h"
#include "lib/str/argv.h"
#include "lib/text.h"
#include "spec/selector/selector.h"

#include <fcntl.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <sys/wait.h>

#define SELF "/proc/self/exe"
#define GREETING "chaos-bootstrap "

enum {
	NOISE_LINES_MAX = 1000, /* that the login scripts may print before the greeting */
	EXIT_WAIT_MS = 3000,
	/* Exit statuses of the script, and of ssh itself. */
	STATUS_CANNOT_WRITE = 96,
	STATUS_NO_DIRECTORY = 97,
	STATUS_CANNOT_RUN = 98,
	STATUS_SSH = 255,
};

/*
 * The script reports the system, and reads the size of the executable that follows, or 0 to use the
 * installed one. ssh joins its parts into one line, without single quotes, backslashes or
 * exclamation marks, because the user's login shell, which may be any, has to pass it to sh. sudo
 * would drop $SSH_CONNECTION, which is why it is an argument.
 */
/* clang-format off */
static const char *const bootstrap[] = {
	"sh -c '",
	"c=$(command -v chaos); o=; d=; s=;",
	"[ \"$(id -u)\" = 0 ] || s=\"sudo -n\";",
	("echo; echo \"" GREETING "$(uname -sm) $(${c:-true} --version 2>/dev/null </dev/null)\";"),
	"read n || exit;",
	"if [ \"$n\" -gt 0 ]; then",
		"for b in /var/tmp /tmp \"$HOME\"; do",
			"d=$(umask 077; mktemp -d \"$b/chaos.XXXXXXXX\" 2>/dev/null) || continue;",
			"c=$d/chaos; : >\"$c\"; chmod 700 \"$c\";",
			"[ -x \"$c\" ] && break;", /* not on a file system with noexec */
			"rm -rf \"$d\"; d=;",
		"done;",
		"[ -n \"$d\" ] || exit 97;",
		"clean() { rm -rf \"$d\"; }; trap clean EXIT; trap exit HUP TERM PIPE;",
		"head -c \"$n\" >\"$c\" || exit 96;",
		"\"$c\" --version >/dev/null || exit 98;",
		"o=--temporary;",
	"fi;",
	"$s \"$c\" agent --stdio=\"$SSH_CONNECTION\" $o'",
};
/* clang-format on */
/* Below this level, ssh does not say that it has accepted a key. */
#define REPORT_HOST_KEYS "-oLogLevel=INFO"
/*
 * Nothing may prompt, since many connections are opened at once: an unknown host key is an error,
 * unless the user's configuration says otherwise. The machine gets no access to the user's keys.
 * An existing master connection is used, but ours never becomes one: it is killed at the end, and
 * would take the user's other sessions with it.
 */
static const char *const ssh_options[] = {
	"-T",
	"-a",
	"-x",
	"-oBatchMode=yes",
	"-oClearAllForwardings=yes",
	"-oRemoteCommand=none",
	"-oControlMaster=no",
	REPORT_HOST_KEYS,
	"--",
};

enum connection_state { AWAITING_GREETING, AWAITING_HELLO, ESTABLISHED };

struct connection {
	const char *machine;
	enum connection_state state;
	struct channel *channel;
	pid_t pid;     /* 0 once it has been reaped */
	int status;    /* of waitpid(), or -1 */
	int stderr_fd; /* -1 after its end */
	int upload_fd; /* the executable, while it is being sent */
	unsigned int noise_lines;
	const char *accepted_key; /* "a new" or "a CHANGED", if ssh has complained about one */
	int64_t received_ns;
	char stderr_tail[2048]; /* the end of what has arrived on @stderr_fd */
};

/* ---- the process ---- */

/* Removes -q from an argument of ssh such as -qF. Returns false if nothing is left of it. */
static bool remove_quiet(char *arg)
{
	static const char flags[] = "46ACfGgKkMNnqsTtVvXxYya"; /* those that take no value */
	char *q;

	while (*arg == '-' && (q = memchr(arg + 1, 'q', strspn(arg + 1, flags))))
		memmove(q, q + 1, strlen(q));
	return strcmp(arg, "-") != 0;
}

/* The caller frees the vector, whose strings are borrowed from @command. */
static const char **ssh_argv(char **command, size_t n, const char *machine)
{
	const char **argv =
		xcalloc(n + ARRAY_SIZE(ssh_options) + ARRAY_SIZE(bootstrap) + 3, sizeof(*argv));
	const bool is_ssh = !strcmp(basename(command[0]), "ssh");
	size_t k = 0;

	argv[k++] = command[0];
	/* The first value of an option counts. The arguments of a wrapper are not known. */
	if (is_ssh)
		argv[k++] = REPORT_HOST_KEYS;
	for (size_t i = 1; i < n; i++)
		if (!is_ssh || remove_quiet(command[i]))
			argv[k++] = command[i];
	memcpy(argv + k, ssh_options, sizeof(ssh_options));
	k += ARRAY_SIZE(ssh_options);
	argv[k++] = machine;
	memcpy(argv + k, bootstrap, sizeof(bootstrap));
	return argv;
}

/* Under sudo, the configuration, the keys and the known hosts are those of the invoking user. */
static void leave_root(pid_t parent)
{
	const int r = privilege__become_sudo_user();

	if (r)
		dprintf(STDERR_FILENO, "cannot become the user who ran sudo: %s\n", strerror(-r));
	if (r || process__set_death_signal(SIGTERM, parent))
		_exit(STATUS_SSH);
}

static int spawn(struct connection *c, const char *file, const char *const *argv, struct error *err)
{
	const pid_t self = getpid();
	_cleanup_close_ int ours = -1, theirs = -1, stderr_read = -1, stderr_write = -1;
	int fds[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) < 0)
		return err__set(err, -errno, "cannot create a socket: %m");
	ours = fds[0];
	theirs = fds[1];
	if (pipe2(fds, O_CLOEXEC) < 0)
		return err__set(err, -errno, "cannot create a pipe: %m");
	stderr_read = fds[0];
	stderr_write = fds[1];
	/* In a session of its own it survives Ctrl-C, after which the records are still needed. */
	c->pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_CLOSE_FDS,
		.death_signal = c->state == AWAITING_GREETING ? SIGTERM : 0,
		.stdio = FORK_STDIO(theirs, theirs, stderr_write),
	});
	if (c->pid < 0)
		return err__set(err, c->pid, "cannot start a process: %m");
	if (!c->pid) {
		environ = environment__caller();
		if (c->state == AWAITING_GREETING && !environment__get("CHAOS_SSH_COMMAND"))
			leave_root(self);
		execvp(file, (char *const *)argv);
		dprintf(STDERR_FILENO, "cannot run `%s`: %s\n", file, strerror(errno));
		_exit(STATUS_SSH);
	}
	fcntl(stderr_read, F_SETFL, O_NONBLOCK);
	c->stderr_fd = TAKE_FD(stderr_read);
	c->channel = channel__new(ours, ours);
	TAKE_FD(ours);
	return 0;
}

static int spawn_ssh(struct connection *c, struct error *err)
{
	_cleanup_free_ const char **argv = NULL;
	_cleanup_free_ char **command = NULL;
	int n = argv__split(environment__get("CHAOS_SSH_COMMAND") ?: "ssh", &command);

	if (n <= 0)
		return err__set(err, -EINVAL,
				"$CHAOS_SSH_COMMAND is not a command; expected e.g. `ssh -F FILE`");
	argv = ssh_argv(command, (size_t)n, c->machine);
	return spawn(c, argv[0], argv, err);
}

int connection__open(const char *machine, struct connection **ret, struct error *err)
{
	static const char *const local[] = {"chaos", "agent", "--stdio", NULL};
	_cleanup_free_ struct connection *c = xcalloc(1, sizeof(*c));
	const bool is_local = !strcmp(machine, MACHINE_LOCAL);
	int r;

	signal(SIGPIPE, SIG_IGN);
	*c = (struct connection){
		.machine = machine,
		.state = is_local ? AWAITING_HELLO : AWAITING_GREETING,
		.status = -1,
		.upload_fd = -1,
		.received_ns = clock__now(),
	};
	r = is_local ? spawn(c, SELF, local, err) : spawn_ssh(c, err);
	if (r)
		return r;
	*ret = TAKE_PTR(c);
	return 0;
}

static void await_exit(struct connection *c, int timeout_ms)
{
	const int64_t deadline = clock__now() + timeout_ms * NS_PER_MS;

	while (c->pid) {
		if (waitpid(c->pid, &c->status, WNOHANG))
			c->pid = 0;
		else if (clock__now() >= deadline)
			return;
		else
			poll(NULL, 0, 2);
	}
}

void connection__close(struct connection *c, bool wait)
{
	if (!c)
		return;
	if (wait)
		channel__drain(c->channel, EXIT_WAIT_MS);
	channel__free(c->channel);
	await_exit(c, wait ? EXIT_WAIT_MS : 0);
	if (c->pid) {
		/* The group includes a ProxyCommand. A local agent ends its run when it dies. */
		kill(-c->pid, SIGKILL);
		kill(c->pid, SIGKILL);
		TEMP_FAILURE_RETRY(waitpid(c->pid, NULL, 0));
	}
	safe_close(c->stderr_fd);
	safe_close(c->upload_fd);
	free(c);
}

/* ---- untrusted text ---- */

/* Replaces the C0 and C1 control characters of UTF-8 text, except for newlines and tabs. */
static bool replace_controls(char *text)
{
	bool any = false;

	for (unsigned char *s = (unsigned char *)text; *s; s++) {
		const bool c1 = s[0] == 0xc2 && s[1] >= 0x80 && s[1] < 0xa0;

		if (c1)
			s[1] = '?';
		if (c1 || *s == 0x7f || (*s < ' ' && *s != '\n' && *s != '\t')) {
			*s = '?';
			any = true;
		}
	}
	return any;
}

/* The depth of the recursion is bounded by the parser. */
static void sanitize(json_t *x)
{
	const char *key;
	json_t *item;
	size_t i;

	if (json_is_string(x)) {
		_cleanup_free_ char *text = xstrdup(json_string_value(x));

		if (replace_controls(text))
			json_string_set(x, text);
	}
	json_array_foreach(x, i, item)
		sanitize(item);
	json_object_foreach(x, key, item)
		sanitize(item);
}

static void read_stderr(struct connection *c)
{
	char chunk[sizeof(c->stderr_tail) / 2];
	size_t len = strlen(c->stderr_tail);
	ssize_t n = c->stderr_fd < 0 ? -1 : read(c->stderr_fd, chunk, sizeof(chunk) - 1);

	if (!n)
		c->stderr_fd = safe_close(c->stderr_fd);
	if (n <= 0)
		return;
	if (len > sizeof(chunk)) {
		memmove(c->stderr_tail, c->stderr_tail + len - sizeof(chunk), sizeof(chunk));
		len = sizeof(chunk);
	}
	for (ssize_t i = 0; i < n; i++)
		if (chunk[i] == '\n' || (chunk[i] >= ' ' && chunk[i] < 0x7f))
			c->stderr_tail[len++] = chunk[i];
	c->stderr_tail[len] = '\0';
	if (strstr(c->stderr_tail, "HOST IDENTIFICATION HAS CHANGED"))
		c->accepted_key = "a CHANGED";
	else if (!c->accepted_key && strstr(c->stderr_tail, "Permanently added"))
		c->accepted_key = "a new";
}

/* The user's configuration may let ssh accept any host key, but the user must learn of it. */
static void report_accepted_key(struct connection *c)
{
	for (int i = 0; i < 64; i++)
		read_stderr(c);
	if (c->accepted_key)
		log_warn(
			"%s: ssh has accepted %s host key, of this machine or a jump host, as StrictHostKeyChecking allows",
			c->machine, c->accepted_key);
}

/* ---- failures ---- */

/* Joins the last two lines of what was printed, which is where these programs give the reason. */
static const char *last_lines(const struct connection *c, char *buf, size_t size)
{
	_cleanup_free_ char *copy = xstrdup(c->stderr_tail);
	const char *before = NULL, *last = NULL;
	char *save = NULL;

	for (char *l = strtok_r(copy, "\n", &save); l; l = strtok_r(NULL, "\n", &save)) {
		before = last;
		last = l;
	}
	snprintf(buf, size, "%s%s%s%s", last ? ": " : "", before ?: "", before ? " " : "",
		 last ?: "");
	return buf;
}

static int explain_end(struct connection *c, struct error *err)
{
	char why[400];
	int status;

	/* While a run is in progress, the other machines must not wait for this. */
	await_exit(c, c->state == ESTABLISHED ? 100 : EXIT_WAIT_MS);
	for (int i = 0; i < 64; i++)
		read_stderr(c);
	last_lines(c, why, sizeof(why));
	status = !c->pid && WIFEXITED(c->status) ? WEXITSTATUS(c->status) : -1;
	if (c->state == ESTABLISHED)
		return err__set(err, -EPIPE, "the connection was closed%s", why);
	if (c->state == AWAITING_GREETING && strstr(c->stderr_tail, "Host key verification failed"))
		return err__set(
			err, -EPERM,
			"its host key is unknown or has changed, or that of its jump host, and chaos accepts none; check it with `ssh %s`%s",
			c->machine, why);
	if (c->state == AWAITING_GREETING && status >= 0 && status != STATUS_SSH && !*why)
		return err__set(
			err, -EPERM,
			"the login has ended with status %d, without running a command; check its shell with `ssh %s true`",
			status, c->machine);
	if (c->state == AWAITING_GREETING)
		return err__set(err, -EHOSTUNREACH, "cannot connect%s", why);
	if (status == STATUS_NO_DIRECTORY)
		return err__set(
			err, -EROFS,
			"chaos cannot be copied there, as none of /var/tmp, /tmp and $HOME can hold a program; install chaos %s there",
			CHAOS_VERSION);
	if (status == STATUS_CANNOT_WRITE)
		return err__set(err, -EIO,
				"chaos cannot be copied there; check the free space in /var/tmp%s",
				why);
	if (status == STATUS_CANNOT_RUN)
		return err__set(
			err, -ENOEXEC,
			"the copy of this executable does not run there; use the self-contained one of a release, or install chaos %s there%s",
			CHAOS_VERSION, why);
	if (strstr(c->stderr_tail, "sudo") && status != STATUS_SSH)
		return err__set(
			err, -EPERM,
			"chaos needs root there; log in as root, or as a user for whom `sudo -n` works%s",
			why);
	return err__set(err, -EIO, "chaos did not start there%s", why);
}

/* ---- starting the agent ---- */

static void upload(struct connection *c)
{
	char chunk[65536];

	while (c->upload_fd >= 0 && channel__flush(c->channel) < CHANNEL_BACKLOG) {
		ssize_t n = read(c->upload_fd, chunk, sizeof(chunk));

		if (n <= 0)
			c->upload_fd = safe_close(c->upload_fd);
		else
			channel__write(c->channel, chunk, (size_t)n);
		c->received_ns = clock__now();
	}
}

/* @text is "SYSTEM ARCHITECTURE", followed by the output of --version if chaos is installed. */
static int handle_greeting(struct connection *c, const char *text, struct error *err)
{
	char system[32] = "", arch[32] = "", line[32];
	struct utsname own = {0};
	struct stat st = {0};

	report_accepted_key(c);
	sscanf(text, "%31[A-Za-z0-9_-] %31[A-Za-z0-9_-]", system, arch);
	uname(&own);
	if (strcmp(system, own.sysname) != 0)
		return err__set(err, -ENOEXEC, "it runs %s; expected Linux", system);
	if (!strstr(text, " chaos " CHAOS_VERSION " (commit " CHAOS_COMMIT ",")) {
		if (strcmp(arch, own.machine) != 0)
			return err__set(
				err, -ENOEXEC,
				"its architecture is %s, and this executable is for %s; install chaos %s (commit %s) for %s there",
				arch, own.machine, CHAOS_VERSION, CHAOS_COMMIT, arch);
		c->upload_fd = open(SELF, O_RDONLY | O_CLOEXEC);
		if (c->upload_fd < 0 || fstat(c->upload_fd, &st) < 0)
			return err__set(err, -errno, "cannot read this executable to copy it: %m");
	}
	snprintf(line, sizeof(line), "%lld\n", (long long)st.st_size);
	channel__write(c->channel, line, strlen(line));
	c->state = AWAITING_HELLO;
	return 0;
}

static int read_greeting(struct connection *c, struct error *err)
{
	const char *line;
	int r;

	while ((r = channel__line(c->channel, &line)) > 0) {
		c->received_ns = clock__now();
		if (!strncmp(line, GREETING, strlen(GREETING)))
			return handle_greeting(c, line + strlen(GREETING), err);
		if (c->noise_lines++ > NOISE_LINES_MAX)
			return err__set(err, -EBADMSG, "its login shell does not run commands");
	}
	return r ? explain_end(c, err) : 0;
}

/* ---- messages ---- */

void connection__send(struct connection *c, const char *type, json_t *fields)
{
	channel__send(c->channel, type, fields);
}

int connection__receive(struct connection *c, json_t **ret, struct error *err)
{
	json_auto_t *message = NULL;
	int r;

	read_stderr(c);
	if (c->state == AWAITING_GREETING) {
		r = read_greeting(c, err);
		if (r || c->state == AWAITING_GREETING)
			return r;
	}
	upload(c);
	channel__flush(c->channel);
	r = channel__receive(c->channel, &message);
	if (c->state == ESTABLISHED && channel__last_read(c->channel) > c->received_ns)
		c->received_ns = channel__last_read(c->channel);
	if (r == -EPIPE)
		return explain_end(c, err);
	if (r < 0)
		return err__set(err, r, "protocol error: it has sent an invalid message");
	if (!r)
		return 0;
	if (c->state != ESTABLISHED &&
	    (!message__is(message, "hello") ||
	     strcmp(json__text(message, "version", ""), CHAOS_VERSION) != 0))
		return err__set(err, -EPROTO, "its agent is not that of chaos %s", CHAOS_VERSION);
	c->state = ESTABLISHED;
	c->received_ns = clock__now();
	sanitize(message);
	*ret = TAKE_PTR(message);
	return 1;
}

bool connection__poll_fds(const struct connection *c, struct pollfd ret[CONNECTION_FDS])
{
	const bool ready = channel__poll_fds(c->channel, ret);

	if (c->upload_fd >= 0)
		ret[0].events |= POLLOUT;
	ret[CHANNEL_FDS] = (struct pollfd){.fd = c->stderr_fd, .events = POLLIN};
	return ready;
}

int64_t connection__last_received(const struct connection *c)
{
	return c->received_ns;
}

int connection__await(struct connection *c, json_t **ret, struct error *err)
{
	struct pollfd fds[CONNECTION_FDS];
	int r;

	while (!(r = connection__receive(c, ret, err))) {
		if (clock__now() - c->received_ns > CONNECTION_TIMEOUT_NS)
			return err__set(err, -ETIMEDOUT, "it does not respond");
		if (!connection__poll_fds(c, fds))
			poll(fds, ARRAY_SIZE(fds), 1000);
	}
	return r < 0 ? r : 0;
}
