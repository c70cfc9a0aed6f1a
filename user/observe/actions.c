// SPDX-License-Identifier: GPL-2.0-only
#include "observe/actions.h"
#include "lab/lab.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/process.h"
#include "lib/os/wait.h"
#include "lib/os/worker.h"
#include "lib/str/argv.h"
#include "lib/str/secret.h"
#include "lib/text.h"
#include "observe/expand.h"
#include "record/fields.h"
#include "systems/transport/program.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>

#define OUTPUT_MAX 1000
/* How long a worker may take to kill its command. */
#define KILL_NS (2 * NS_PER_S)
#define READ_BYTES 65536

/* It is in shared memory, for a worker to fill in. */
struct action_result {
	int exec_errno; /* why the command could not be started, or 0 */
	int status;	/* as from waitpid(), or -1 */
	bool killed;
	int64_t end_ns;		     /* CLOCK_MONOTONIC */
	char output[OUTPUT_MAX + 1]; /* its last lines */
};

struct action {
	const struct fault *f;
	const char *node;
	char **argv;
	int64_t start_ns;		 /* run time */
	const struct lab_action *in_lab; /* NULL: it has a worker, or could not be executed */
	struct worker worker;
	struct action_result *result;
};

struct actions {
	const struct experiment *e;
	const struct instances *instances;
	struct lab *lab;
	struct journal *journal;
	struct action **v;
	size_t n;
};

/* ---- the worker ---- */

/* The output is redacted before it is cut, so that no part of a secret remains. */
static void keep_last_lines(struct text *output, char ret[OUTPUT_MAX + 1])
{
	const char *start = output->v, *newline;
	size_t n = output->n;

	if (!n)
		return;
	secret__redact(output->v, n);
	while (n && strchr(" \t\r\n", start[n - 1]))
		n--;
	if (n > OUTPUT_MAX) {
		start += n - OUTPUT_MAX;
		newline = memchr(start, '\n', OUTPUT_MAX);
		n = OUTPUT_MAX - (newline ? (size_t)(newline + 1 - start) : 0);
		start = newline ? newline + 1 : start;
		/* A line that is too long may have been cut inside a character of UTF-8. */
		for (; n && (*start & 0xc0) == 0x80; n--)
			start++;
	}
	memcpy(ret, start, n);
}

/* Appends what @fd has to @output, whose older part is discarded. Returns the result of read(). */
static ssize_t read_output(int fd, struct text *output)
{
	char buf[READ_BYTES];
	const ssize_t n = read(fd, buf, sizeof(buf));

	if (output->n > 2 * sizeof(buf)) {
		memmove(output->v, output->v + output->n - sizeof(buf), sizeof(buf) + 1);
		output->n = sizeof(buf);
	}
	/* A NUL byte would end the string before the last line. */
	for (ssize_t i = 0; i < n; i++)
		if (!buf[i])
			buf[i] = ' ';
	if (n > 0)
		text__put(output, buf, (size_t)n);
	return n;
}

/*
 * Returns a descriptor that becomes readable when chaos has died, or -1. The worker would otherwise
 * be killed at once, and the children of its command would live on. Its signals are blocked.
 */
static int watch_parent(void)
{
	sigset_t set;
	int fd;

	sigemptyset(&set);
	sigaddset(&set, SIGUSR1);
	fd = signalfd(-1, &set, SFD_CLOEXEC);
	if (fd >= 0)
		prctl(PR_SET_PDEATHSIG, SIGUSR1, 0, 0, 0);
	return fd;
}

/*
 * A daemon that the command has left would get SIGPIPE once nobody reads the pipe @fd. So a process
 * discards its output for as long as it has any, also after the run.
 */
static void leave_reader(int fd)
{
	struct pollfd p = {.fd = fd};
	char buf[READ_BYTES];

	if (poll(&p, 1, 0) > 0 && p.revents & POLLHUP)
		return;
	if (process__fork(
		    &(struct fork_options){.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION |
						    FORK_CLOSE_FDS | FORK_CHDIR_ROOT,
					   .stdio = FORK_STDIO(fd, FORK_DEV_NULL, FORK_DEV_NULL)}))
		return;
	fcntl(STDIN_FILENO, F_SETFL, 0);
	/* Another program is better, because this copy of chaos has its memory and its secrets. */
	execle("/bin/cat", "cat", NULL, (char *[]){NULL});
	while (read(STDIN_FILENO, buf, sizeof(buf)) > 0)
		;
	_exit(0);
}

static void run_command(void *arg)
{
	enum { EXIT, OUTPUT, HALT, PARENT, FDS };
	_cleanup_close_ int parent = watch_parent(), out = -1;
	const struct action *a = arg;
	struct action_result *result = a->result;
	_cleanup_(cleanup_text) struct text output = {0};
	struct pollfd p[FDS];
	struct program program;

	result->exec_errno = -program__start(a->argv, PROGRAM_STDERR, &program);
	if (result->exec_errno)
		return;
	p[EXIT] = (struct pollfd){.fd = program.pidfd, .events = POLLIN};
	p[OUTPUT] = (struct pollfd){.fd = program.out, .events = POLLIN};
	p[HALT] = (struct pollfd){.fd = a->worker.halt.fd, .events = POLLIN};
	p[PARENT] = (struct pollfd){.fd = parent, .events = POLLIN};
	while (!p[EXIT].revents && !p[HALT].revents && !p[PARENT].revents)
		if (poll(p, FDS, -1) > 0 && p[OUTPUT].revents && !read_output(program.out, &output))
			p[OUTPUT].fd = -1;
	result->end_ns = clock__now();
	result->killed = !p[EXIT].revents;
	/* One read empties a pipe, and a child that goes on writing must not keep us here. */
	read_output(program.out, &output);
	out = TAKE_FD(program.out);
	result->status = program__kill(&program);
	leave_reader(out);
	keep_last_lines(&output, result->output);
}

/* ---- in a lab ---- */

static void start_in_lab(struct actions *set, struct action *a, const char *node)
{
	struct error ignored = {0};

	a->result->exec_errno = -lab__start_action(set->lab, node, a->argv, &a->in_lab, &ignored);
}

static void finish_in_lab(struct lab *lab, struct action *a)
{
	_cleanup_(cleanup_text) struct text output = {0};
	struct action_result *result = a->result;
	_cleanup_close_ int log = -1;
	struct stat st;

	result->killed = lab__action_is_running(lab, a->in_lab);
	if (result->killed)
		lab__kill_action(lab, a->in_lab);
	result->status = result->killed ? SIGKILL : a->in_lab->status;
	result->end_ns = a->in_lab->exit_ns;
	log = lab_log__open(a->in_lab->log, O_RDONLY);
	if (log < 0 || fstat(log, &st))
		return;
	if (st.st_size > READ_BYTES)
		lseek(log, st.st_size - READ_BYTES, SEEK_SET);
	read_output(log, &output);
	keep_last_lines(&output, result->output);
}

/* ---- starting ---- */

static void action__free(struct action *a)
{
	worker__join(&a->worker, clock__now() + KILL_NS);
	for (char **arg = a->argv; arg && *arg; arg++)
		free(*arg);
	free(a->argv);
	shared__free(a->result, sizeof(*a->result));
	free(a);
}

/* The line is split before it is expanded, because a value may contain a space. */
static int expand_command(struct action *a, const struct instance *p, struct error *err)
{
	const struct command_fault *c = &a->f->command;
	char *const shell[] = {(char *)"/bin/sh", (char *)"-c", c->line};
	_cleanup_free_ char **args = NULL;
	const int n = c->sh ? (int)ARRAY_SIZE(shell) : argv__split(c->line, &args);

	if (n <= 0)
		return err__set(err, -EINVAL, "empty command or unterminated quote");
	a->argv = xcalloc((size_t)n + 1, sizeof(*a->argv));
	for (int i = 0; i < n; i++) {
		a->argv[i] = instance__expand(p, c->sh ? shell[i] : args[i], err);
		if (!a->argv[i])
			return -EINVAL;
	}
	return 0;
}

static int start_worker(struct action *a, const struct instance *p, struct error *err)
{
	/* An action such as `podman restart` mounts file systems that the host must see. */
	const bool needs_names = instances__are_named_in(p->set, a->f->command.line);
	const struct worker_job job = {.netns_fd = instance__worker_netns(p),
				       .runs_commands = true,
				       .host_mounts = !needs_names,
				       .run = run_command,
				       .arg = a};

	return worker__start(&a->worker, &job, err);
}

static bool start_in(struct actions *set, const struct fault *f, const struct instance *p)
{
	/* An endpoint may select a lab node under another name. */
	const char *node = set->lab ? lab__node_of(set->lab, &p->netns) : NULL;
	struct action *a = xmalloc(sizeof(*a));
	struct error err = {0};

	*a = (struct action){.f = f,
			     .node = p->name,
			     .start_ns = journal__now(set->journal),
			     .result = shared__new(sizeof(*a->result))};
	a->result->status = -1;
	if (expand_command(a, p, &err) || (!node && start_worker(a, p, &err))) {
		journal__impair_now(set->journal, IMPAIRMENT_FAULT_FAILED, f->name,
				    "%s: the command could not be started in %s: %s", f->name,
				    p->name, err.msg);
		action__free(a);
		return false;
	}
	if (node)
		start_in_lab(set, a, node);
	*ARRAY_ADD(set->v, set->n) = a;
	return true;
}

unsigned int actions__start(struct actions *set, const struct fault *f)
{
	unsigned int n = 0;

	for (size_t i = 0; i < f->to.n; i++) {
		const struct instance *p = NULL;
		bool any = false;

		if (!experiment__observes_here(set->e, &f->to.names[i], 1))
			continue;
		while ((p = instances__next(set->instances, f->to.names[i], p))) {
			if (instance__worker_netns(p) < 0)
				continue;
			any = true;
			n += start_in(set, f, p);
		}
		if (!any)
			journal__impair_now(
				set->journal, IMPAIRMENT_FAULT_FAILED, f->name,
				"%s: the command could not be started: %s has no network namespace now",
				f->name, f->to.names[i]);
	}
	return n;
}

/* ---- results ---- */

static bool is_running(const struct actions *set, const struct action *a)
{
	if (a->in_lab)
		return lab__action_is_running(set->lab, a->in_lab);
	return a->worker.pid && wait__for(a->worker.pidfd, POLLIN, 0) <= 0;
}

bool actions__are_running(const struct actions *set, const struct fault *f)
{
	for (size_t i = 0; i < set->n; i++)
		if (set->v[i]->f == f && is_running(set, set->v[i]))
			return true;
	return false;
}

/* Returns why the command has failed, which may be in @buf, or NULL if it has succeeded. */
static const char *failure(const struct action *a, const struct action_result *x, char *buf,
			   size_t size)
{
	if (x->exec_errno) {
		snprintf(buf, size, "cannot run %s: %s", a->argv[0], strerror(x->exec_errno));
		return buf;
	}
	if (x->killed)
		return "it was still running at its timeout or at the end of the run, and was killed";
	if (x->status < 0)
		return "the process that supervises it has died";
	return x->status ? exit__describe(x->status, buf, size) : NULL;
}

/* Returns the command as one line, for the caller to free. */
static char *command_line(const struct action *a)
{
	struct text t = {0};

	if (a->f->command.sh)
		return xstrdup(a->argv[2]);
	/* Nothing is escaped, because a secret is redacted only if it appears as it is. */
	for (char **arg = a->argv; *arg; arg++) {
		const char *quote = !**arg || strpbrk(*arg, " \t\n\"\\$`;&|<>()*?") ? "'" : "";

		if (strchr(*arg, '\''))
			quote = "\"";
		text__add(&t, "%s%s%s%s", t.n ? " " : "", quote, *arg, quote);
	}
	return text__take(&t);
}

static void record_result(struct journal *j, const struct action *a)
{
	struct action_result x = *a->result;
	_cleanup_free_ char *line = command_line(a);
	char buf[256];
	const char *error = failure(a, &x, buf, sizeof(buf));
	const int64_t end_ns = x.end_ns ? x.end_ns - journal__t0(j) : journal__now(j);
	json_t *o = json_object();

	x.output[OUTPUT_MAX] = '\0';
	fields__string(o, "fault", a->f->name);
	fields__string(o, "node", a->node);
	fields__redacted(o, "command", line);
	fields__int(o, "from_ns", a->start_ns);
	fields__int(o, "to_ns", end_ns);
	fields__exit_status(o, x.status);
	fields__string(o, "error", error);
	fields__string(o, "output", x.output);
	journal__event(j, EVENT_ACTION, journal__now(j), o);
	if (!error) {
		journal__log(j, end_ns, "%s: the command succeeded in %s", a->f->name, a->node);
		return;
	}
	journal__impair(j,
			&(struct impairment){.kind = IMPAIRMENT_FAULT_FAILED,
					     .fault = a->f->name,
					     .from_ns = a->start_ns,
					     .to_ns = end_ns},
			"%s: the command failed in %s: %s", a->f->name, a->node, error);
}

void actions__finish(struct actions *set, const struct fault *f)
{
	size_t kept = 0;

	for (size_t i = 0; i < set->n; i++) {
		struct action *a = set->v[i];

		if (a->f != f) {
			set->v[kept++] = a;
			continue;
		}
		if (a->in_lab)
			finish_in_lab(set->lab, a);
		worker__join(&a->worker, clock__now() + KILL_NS);
		record_result(set->journal, a);
		action__free(a);
	}
	set->n = kept;
}

struct actions *actions__new(const struct experiment *e, const struct instances *instances,
			     struct lab *lab, struct journal *journal)
{
	struct actions *set = xmalloc(sizeof(*set));

	*set = (struct actions){.e = e, .instances = instances, .lab = lab, .journal = journal};
	return set;
}

void actions__free(struct actions *set)
{
	for (size_t i = 0; i < set->n; i++)
		action__free(set->v[i]);
	free(set->v);
	free(set);
}
