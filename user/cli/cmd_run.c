// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "cli/listen/listen.h"
#include "cli/submit.h"

#include "judge/verdict/verdict.h"
#include "lab/lab.h"
#include "lib/array.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/str/secret.h"
#include "systems/transport/agent_link.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>

enum {
	KEY_START_AT = 0x1000, /* options without a short form */
	KEY_SECRETS,
	KEY_WITH_PARENT,
};

#define NO_SEED UINT64_MAX

struct run_args {
	struct cli_files files;
	struct cli_settings set;
	struct run_options opts;
	const char *listen, *agent;
	bool json, capture, allow_host, keep_lab, restricted;
	uint64_t seed; /* NO_SEED: a random seed for each file */
	int secrets;   /* file descriptor; 0 if none */
	pid_t parent;  /* exit when this process does; 0 if none */
	struct submit_options submit;
};

static const struct argp_option options[] = {
	{"out", 'o', "DIR", 0, "run directory (default: chaos-runs/NAME-TIMESTAMP)"},
	CLI_EXAMPLE_OPTION(struct run_args, files.example),
	CLI_SET_OPTION(struct run_args, set),
	{"seed", CLI_INTO(struct run_args, seed), "N", 0, "random seed, if the file has none"},
	{"attach", CLI_INTO(struct run_args, opts.mode), "MODE", 0,
	 "how to attach BPF programs: auto (default), tcx or clsact"},
	{"hold", CLI_INTO(struct run_args, opts.queue), "MODE", OPTION_HIDDEN},
	{"queue-backend", CLI_INTO(struct run_args, opts.queue), "MODE", 0,
	 "what queues delayed packets: auto (default), fq or tap"},
	{"rcu-expedited", CLI_INTO(struct run_args, opts.rcu), "MODE", 0,
	 "expedite RCU grace periods host-wide while attaching and detaching: auto (default; for more than 8 devices), on or off. That interrupts all CPUs; without it, detaching takes about 30 ms per device"},
	{"allow-host", CLI_INTO(struct run_args, allow_host), NULL, 0,
	 "allow faults in the network namespace of chaos itself"},
	{"capture", CLI_INTO(struct run_args, capture), NULL, 0,
	 "write packets to capture.pcapng, annotated with the effects of faults"},
	{"listen", CLI_INTO(struct run_args, listen), "[ADDRESS:]PORT", 0, LISTEN_HELP},
	{"json", CLI_INTO(struct run_args, json), NULL, 0,
	 "print summary.json instead of progress"},
	{"kubeconfig", CLI_INTO(struct run_args, submit.kubeconfig), "FILE", 0,
	 "run in the cluster of this kubeconfig", 1},
	{"context", CLI_INTO(struct run_args, submit.context), "NAME", 0,
	 "kubeconfig context (default: the current context)", 1},
	{"namespace", CLI_INTO(struct run_args, submit.ns), "NAME", 0,
	 "Kubernetes namespace, if the file has none", 1},
	{"replace", CLI_INTO(struct run_args, submit.replace), NULL, 0,
	 "delete an Experiment of the same name first", 1},
	{"keep", CLI_INTO(struct run_args, submit.keep), NULL, 0,
	 "keep the Experiment in the cluster at the end", 1},
	/* Options that `chaos agent` uses for its runs. */
	{"start-at", KEY_START_AT, "NS", OPTION_HIDDEN,
	 "start of the run, in ns of CLOCK_REALTIME"},
	{"members", CLI_INTO(struct run_args, opts.members), "FILE", OPTION_HIDDEN,
	 "the pods that `pods` selectors match"},
	{"live", CLI_INTO(struct run_args, opts.live), "FILE", OPTION_HIDDEN,
	 "write the status to this file"},
	{"node", CLI_INTO(struct run_args, opts.node), "NAME", OPTION_HIDDEN,
	 "node name for the record"},
	{"no-report", CLI_INTO(struct run_args, opts.no_report), NULL, OPTION_HIDDEN,
	 "record only"},
	{"pins", CLI_INTO(struct run_args, opts.pin_dir), "DIR", OPTION_HIDDEN,
	 "pin BPF objects in this bpffs directory for the next process of this run"},
	{"agent", CLI_INTO(struct run_args, agent), "SOCKET", OPTION_HIDDEN,
	 "where probes with `exec` or `state` reach the agent"},
	{"restricted", CLI_INTO(struct run_args, restricted), NULL, OPTION_HIDDEN,
	 "refuse what an object in a cluster may not contain"},
	{"secrets", KEY_SECRETS, "FD", OPTION_HIDDEN, "values of secretKeyRef, in JSON"},
	{"with-parent", KEY_WITH_PARENT, "PID", OPTION_HIDDEN,
	 "exit when this parent process exits"},
	/* Options that `chaos explore` uses for its trials. */
	{"until-steady", CLI_INTO(struct run_args, opts.until_steady), NULL, OPTION_HIDDEN,
	 "end the run once the system is steady after its last fault"},
	{"keep-lab", CLI_INTO(struct run_args, keep_lab), NULL, OPTION_HIDDEN,
	 "keep the lab for further runs, which arrive on standard input"},
	{0},
};

/* True if any of the cluster options was given. */
static bool in_cluster(const struct submit_options *o)
{
	return o->kubeconfig || o->context || o->ns || o->replace || o->keep;
}

static int submit_all(struct run_args *a)
{
	int worst = 0;

	a->submit.out = a->opts.out;
	a->submit.set = a->set.v;
	a->submit.stop = a->opts.stop;
	a->submit.wake_fd = a->opts.wake_fd;
	for (size_t i = 0; i < a->files.n && worst < EXIT_USAGE; i++) {
		int status = submit__command(a->files.v[i], &a->submit, a->json);

		worst = status > worst ? status : worst;
	}
	return worst;
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	struct run_args *a = state->input;

	switch (key) {
	case 'o':
		a->opts.out = arg;
		return 0;
	case KEY_START_AT:
		a->opts.start_in_members = !strcmp(arg, "members");
		if (!a->opts.start_in_members)
			a->opts.start_realtime_ns =
				cli__parse_count(state, "--start-at", arg, INT64_MAX);
		return 0;
	case KEY_SECRETS:
		a->secrets = (int)cli__parse_count(state, "--secrets", arg, INT_MAX);
		return 0;
	case KEY_WITH_PARENT:
		a->parent = (pid_t)cli__parse_count(state, "--with-parent", arg, INT_MAX);
		return 0;
	default:
		return cli__parse_files(key, arg, state);
	}
}

static void report_already_over(const struct experiment *e, int64_t ns)
{
	if (!cli_quiet)
		printf("%s ended %.1f s ago: there is nothing to do\n", e->name,
		       (double)ns / NS_PER_S);
}

/*
 * Request a signal when the parent exits: SIGTERM for an orderly shutdown, or SIGKILL if the faults
 * are pinned and must survive for the next process. Returns false if the parent has already exited.
 */
static bool exit_with_parent(pid_t parent, bool pinned)
{
	return !parent ||
	       (!prctl(PR_SET_PDEATHSIG, pinned ? SIGKILL : SIGTERM) && getppid() == parent);
}

/*
 * Report the faults that hit nothing, and why. A lab is skipped: its servers are gone, so no reason
 * can be found.
 */
static void report_faults_without_hits(const struct experiment *e, const struct run_args *a,
				       const json_t *faults, const json_t *reasons)
{
	char what[128];
	const json_t *f;
	size_t i;

	json_array_foreach(faults, i, f) {
		const char *name = json__text(f, "name", NULL);

		if (e->has_lab || a->opts.members || !cli__hit_nothing(f))
			continue;
		snprintf(what, sizeof(what), "fault `%s` hit nothing", name);
		cli__report_no_match(what, NULL, reasons, name);
	}
}

static int run_one(const struct experiment *e, const struct run_args *a, bool last)
{
	struct run_options opts = a->opts;
	struct no_match_diagnosis no_match = {.e = e};
	struct run_result res = {0};
	struct error err = {0};
	struct progress *progress = progress__new(cli_quiet || a->json);
	int status;

	opts.last = last;
	if (!e->has_lab && !opts.members) {
		opts.ended = cli__diagnose_no_match;
		opts.ended_arg = &no_match;
	}
	progress__attach(progress, &opts.ui);
	status = listen__execute(a->listen, e, &opts, &res, &err);
	progress__free(progress);
	if (err.msg[0])
		cli__fail(status, &err);
	if (res.ended_ago_ns)
		report_already_over(e, res.ended_ago_ns);
	if (a->json && res.summary)
		cli__print_json(res.summary);
	else if (!cli_quiet && res.summary)
		cli__print_summary(res.summary, res.dir);
	else if (res.summary && !a->json)
		cli__print_failed(res.summary);
	if (status == EXIT_PASS || status == EXIT_EXPECTATION)
		report_faults_without_hits(e, a, res.faults, no_match.reasons);
	/* Ctrl-C is the normal end of such a run. The verdict of a node's part does not count. */
	if (status == EXIT_INTERRUPTED && e->until_stopped)
		status =
			res.report_failed ? EXIT_RUNTIME
			: e->endless && res.summary && summary__verdict(res.summary) != VERDICT_PASS
				? EXIT_EXPECTATION
				: EXIT_PASS;
	if (status == EXIT_RUNTIME || status == EXIT_INTERRUPTED)
		fprintf(stderr, "chaos: %s; the network has been restored\n",
			status == EXIT_INTERRUPTED ? "interrupted"
			: res.report_failed	   ? "the report is incomplete"
						   : "ended early");
	json_decref(no_match.reasons);
	run_result__reset(&res);
	return status;
}

/* Store the secrets passed by the agent in the experiment, but not in the YAML that is recorded. */
static int read_secrets(int fd, struct experiment *e)
{
	json_auto_t *values = json_loadfd(fd, 0, NULL);
	const char *ref;
	char **into;

	close(fd);
	for (size_t i = 0; (into = experiment__secret(e, i, &ref)) != NULL; i++) {
		const char *value = json__text(values, ref, NULL);

		free(*into);
		*into = value ? xstrdup(value) : NULL;
		if (!*into)
			return cli__error(EXIT_RUNTIME, "no value for secretKeyRef %s", ref);
		secret__register(value);
	}
	return 0;
}

/* Parse and check all files before the first one runs. */
static int load_all(const struct run_args *a, struct experiment **list)
{
	/* With a members file, selectors may use properties that only the API server knows. */
	const enum experiment_scope scope = a->opts.members ? EXPERIMENT_AGENT : EXPERIMENT_LOCAL;
	const struct experiment_mode mode = {.scope = a->restricted ? EXPERIMENT_CLUSTER : scope,
					     .set = a->set.v,
					     .members = a->restricted ? NULL : cli__members};
	int status = 0;

	for (size_t i = 0; i < a->files.n; i++) {
		struct error err = {0};

		if (cli__load(a->files.v[i], a->files.example,
			      a->seed == NO_SEED ? cli__random_seed() : a->seed, &mode, &list[i],
			      &err) < 0) {
			status = cli__fail(EXIT_USAGE, &err);
			continue;
		}
		list[i]->capture.on |= a->capture;
		list[i]->allow_host |= a->allow_host;
		/* An agent must be able to tell a stop from the end of a run. */
		list[i]->endless = list[i]->until_stopped && !a->opts.members;
		if (a->seed != NO_SEED && !list[i]->seed_generated)
			log_warn("%s has a seed of its own, %llu; --seed is not used",
				 a->files.v[i], (unsigned long long)list[i]->seed);
	}
	if (a->secrets && !status)
		status = read_secrets(a->secrets, list[0]);
	for (size_t i = 0; i < a->files.n && !status; i++)
		status = cli__need_privileges(run__privileges(list[i]));
	for (size_t i = 0; i < a->files.n && !status; i++) {
		json_auto_t *no_match = NULL;
		struct error err = {0};
		const char *fault;
		json_t *why;
		int64_t ended_ago;

		if (run__is_over(list[i], &a->opts, &ended_ago))
			continue;
		if (cli__precheck(list[i], a->opts.members, cli_quiet ? NULL : &no_match, &err))
			status = cli__fail(EXIT_USAGE, &err);
		json_object_foreach(no_match, fault, why)
			fprintf(stderr, "chaos: %s: fault `%s` may hit nothing: %s\n",
				list[i]->file, fault, cli__format_no_match(no_match, fault));
	}
	return status;
}

/* Run DIR.yaml in @dir, with the other files that explore/runner/pool.c expects. */
static int run_next(const struct run_args *first, const char *dir, struct experiment **ret)
{
	_cleanup_free_ char *file = xasprintf("%s.yaml", dir), *live = xasprintf("%s.live", dir),
			    *log_name = xasprintf("%s.log", dir);
	_cleanup_close_ int log = open(log_name, O_WRONLY | O_CLOEXEC);
	struct run_args a = *first;
	int status;

	if (log < 0 || dup2(log, STDOUT_FILENO) < 0 || dup2(log, STDERR_FILENO) < 0)
		return EXIT_RUNTIME;
	a.files = (struct cli_files){.v = (const char *[]){file}, .n = 1};
	a.opts.out = dir;
	a.opts.live = first->opts.live ? live : NULL;
	status = load_all(&a, ret);
	if (status)
		return status;
	return run_one(*ret, &a, false);
}

/*
 * Run @e, and then further experiments in its lab. Standard input is a socket. After each completed
 * run, we send the exit status on it as one byte, and receive EOF or the next request: `0`, or `1`
 * for --until-steady, followed by the run directory.
 */
static int run_in_one_lab(const struct experiment *e, const struct run_args *args)
{
	_cleanup_free_ struct experiment **later = NULL;
	struct run_args a = *args;
	struct lab *lab = NULL;
	char request[1 + PATH_MAX];
	size_t n = 0;
	int status;

	a.opts.shared_lab = &lab;
	status = run_one(e, &a, false);
	while (lab && status <= EXIT_EXPECTATION && !*a.opts.stop) {
		const char byte = (char)status;
		ssize_t len = send(STDIN_FILENO, &byte, 1, MSG_NOSIGNAL);

		if (len > 0)
			len = recv(STDIN_FILENO, request, sizeof(request) - 1, 0);
		if (len <= 0)
			break;
		request[len] = '\0';
		a.opts.until_steady = request[0] == '1';
		status = run_next(&a, request + 1, ARRAY_ADD(later, n));
	}
	lab__destroy(lab);
	for (size_t i = 0; i < n; i++)
		experiment__free(later[i]);
	return status;
}

static const struct argp argp = {
	options,
	parse,
	"FILE...\n--example NAME",
	"Runs experiments in sequence and records what happened. All files are validated before the first one starts."
	"\vThe run directory has report.html, summary.json, summary.md, junit.xml, events.jsonl, series.csv, chaos.log, and experiment.yaml, which reproduces the run.",
};

static int command(int argc, char **argv)
{
	_cleanup_free_ struct experiment **list = NULL;
	struct run_args a = {.seed = NO_SEED};
	int status, worst = 0;

	cli__parse(&argp, argc, argv, &a);
	if (a.opts.out && a.files.n > 1)
		return cli__error(EXIT_USAGE,
				  "--out names one run directory, but there are %zu files",
				  a.files.n);
	if (a.files.example && in_cluster(&a.submit))
		return cli__error(EXIT_USAGE, CLI_EXAMPLE_IN_CLUSTER);
	if (a.listen && in_cluster(&a.submit))
		return cli__error(
			EXIT_USAGE,
			"--listen is for runs on this host; in a cluster, the agents serve /metrics");
	if (a.opts.start_in_members && !a.opts.members)
		return cli__error(EXIT_USAGE, "`--start-at members` needs --members");
	list = xcalloc(a.files.n, sizeof(*list));
	a.opts.stop = cli__catch_signals(&a.opts.wake_fd);
	if (in_cluster(&a.submit))
		return submit_all(&a);
	if (!exit_with_parent(a.parent, a.opts.pin_dir))
		return cli__error(EXIT_INTERRUPTED, "the parent process has exited");
	agent_link__set_path(a.agent);
	worst = load_all(&a, list);
	for (size_t i = 0; i < a.files.n && worst < EXIT_USAGE; i++) {
		status = a.keep_lab ? run_in_one_lab(list[i], &a)
				    : run_one(list[i], &a, i + 1 == a.files.n);
		if (status > worst)
			worst = status;
	}
	for (size_t i = 0; i < a.files.n; i++)
		experiment__free(list[i]);
	return worst;
}

/* clang-format off */
static const struct foreign_spelling foreign_options[] = {
	{"-f --file --filename --config", "the file is an operand, as in `chaos run FILE`"},
	{"--dry-run", "use `chaos check FILE`"},
	{"-n", "use `--namespace shop`"},
	{"--output --output-dir", "use `--out DIR`"},
	{"-e --env --var", "use `--set KEY=VALUE` for a value of `vars`"},
	{"-d --detach", "a run stays in the foreground; `chaos inject` has --detach"},
	{0},
};
/* clang-format on */

const struct command cmd_run = {
	.name = "run",
	.args = "FILE...",
	.summary = "run experiments and write their reports",
	.argp = &argp,
	.examples = {{"Run an experiment", "chaos run first.yaml"},
		     {"Repeat it with a given seed, and choose the run directory",
		      "chaos run first.yaml --seed 42 --out results"}},
	.foreign = foreign_options,
	.run = command,
};
