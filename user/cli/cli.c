// SPDX-License-Identifier: GPL-2.0-only
/* cli.c: functions that several commands share. */
#include "cli/cli.h"
#include "cli/examples.h"

#include "cli/check/programs.h"
#include "cli/init/services.h"
#include "cli/loopback.h"
#include "judge/verdict/expect.h"
#include "lab/lab.h"
#include "lib/str/secret.h"
#include "lib/text.h"
#include "systems/system.h"
#include "inject/selection/plan.h"
#include "run/registry.h"

#include <string.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/random.h>

const struct command *cli_command;
bool cli_quiet;

const char cli_exit_statuses[] =
	"Exit status:\n"
	"  0    all expectations passed\n"
	"  1    an expectation failed or is unknown; `inject`: no packet was affected,\n"
	"       or the faults were not applied as requested\n"
	"  2    usage error or invalid experiment file; nothing was changed\n"
	"  3    runtime error; the network has been restored\n"
	"  130  interrupted; the network has been restored\n";

static _Atomic int stop_signal;
static int wake_fd = -1;

char *cli__examples(void)
{
	struct text t = {0};

	text__add(&t, "Examples:\n");
	for (size_t i = 0; i < ARRAY_SIZE(cli_command->examples); i++)
		text__add(&t, "  # %s\n  %s\n", cli_command->examples[i].purpose,
			  cli_command->examples[i].line);
	return text__take(&t);
}

static char *add_examples(int key, const char *text, void *input)
{
	(void)input;
	return key == ARGP_KEY_HELP_EXTRA && cli_command ? cli__examples() : (char *)text;
}

void cli__parse_with(const struct argp *argp, int argc, char **argv, unsigned int flags,
		     void *input)
{
	struct argp with_examples = *argp;

	with_examples.help_filter = add_examples;
	argp_err_exit_status = EXIT_USAGE;
	argp_parse(&with_examples, argc, argv, flags, NULL, input);
}

void cli__parse(const struct argp *argp, int argc, char **argv, void *input)
{
	cli__parse_with(argp, argc, argv, 0, input);
}

int cli__fail(int status, const struct error *err)
{
	const char *line = err->msg;

	while (*line) {
		size_t n = strcspn(line, "\n");

		fprintf(stderr, "chaos: %.*s\n", (int)n, line);
		line += n + (line[n] == '\n');
	}
	return status;
}

int cli__error(int status, const char *fmt, ...)
{
	struct error err;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(err.msg, sizeof(err.msg), fmt, ap);
	va_end(ap);
	return cli__fail(status, &err);
}

static uint64_t parse_seed(struct argp_state *state, const char *arg)
{
	uint64_t seed;
	char *end;

	errno = 0;
	seed = strtoull(arg, &end, 0);
	if (errno || *end || end == arg || *arg == '-' || seed > EXPERIMENT_SEED_MAX)
		argp_error(state, "--seed takes a number from 0 to 2^63-1, not `%s`", arg);
	return seed;
}

static unsigned int parse_mode(struct argp_state *state, const char *option,
			       const char *const names[3], const char *arg)
{
	for (unsigned int i = 0; i < 3; i++)
		if (!strcmp(arg, names[i]))
			return i;
	argp_error(state, "%s is %s, %s or %s, not `%s`", option, names[0], names[1], names[2],
		   arg);
	return 0;
}

static void add_setting(struct argp_state *state, struct cli_settings *set, const char *arg)
{
	size_t n = 0;

	while (set->v[n])
		n++;
	if (*arg == '=' || !strchr(arg, '='))
		argp_error(state, "--set takes KEY=VALUE, as in cure=true, not `%s`", arg);
	else if (n + 1 == ARRAY_SIZE(set->v))
		argp_error(state, "more than %zu --set", n);
	else
		set->v[n] = arg;
}

error_t cli__parse_option(int key, char *arg, struct argp_state *state)
{
	static const char *const attach[] = {
		[DP_ATTACH_AUTO] = "auto", [DP_ATTACH_TCX] = "tcx", [DP_ATTACH_CLSACT] = "clsact"};
	static const char *const backends[] = {
		[DP_QUEUE_AUTO] = "auto", [DP_QUEUE_FQ] = "fq", [DP_QUEUE_TAP] = "tap"};
	static const char *const rcu[] = {
		[DP_RCU_AUTO] = "auto", [DP_RCU_ON] = "on", [DP_RCU_OFF] = "off"};
	void *member = (char *)state->input + (key & 0xffff);

	switch (key & ~0xffff) {
	case CLI_BOOL:
		*(bool *)member = true;
		return 0;
	case CLI_STRING:
		*(const char **)member = arg;
		return 0;
	case CLI_SET:
		add_setting(state, member, arg);
		return 0;
	case CLI_SEED:
		*(uint64_t *)member = parse_seed(state, arg);
		return 0;
	case CLI_ATTACH:
		*(enum dp_attach_mode *)member = parse_mode(state, "--attach", attach, arg);
		return 0;
	case CLI_RCU:
		*(enum dp_rcu_mode *)member = parse_mode(state, "--rcu-expedited", rcu, arg);
		return 0;
	case CLI_QUEUE:
		*(enum dp_queue_mode *)member = parse_mode(state, "--queue-backend", backends, arg);
		return 0;
	default:
		return ARGP_ERR_UNKNOWN;
	}
}

error_t cli__parse_operand(int key, char *arg, struct argp_state *state)
{
	const char **operand = state->input;

	if (key != ARGP_KEY_ARG)
		return cli__parse_option(key, arg, state);
	if (*operand)
		argp_error(state, "`%s` and `%s`; expected one of them", *operand, arg);
	*operand = arg;
	return 0;
}

error_t cli__parse_files(int key, char *arg, struct argp_state *state)
{
	struct cli_files *files = state->input;

	if (key == ARGP_KEY_NO_ARGS && !files->example)
		argp_error(state, "missing experiment FILE, or --example NAME");
	if (key == ARGP_KEY_ARGS && files->example)
		argp_error(state, "both a FILE and --example; expected one of them");
	if (key == CLI_INTO(struct cli_files, example)) {
		if (files->example)
			argp_error(state, "a second --example; expected one at a time");
		files->v = &files->example;
		files->n = 1;
	}
	if (key != ARGP_KEY_ARGS)
		return cli__parse_option(key, arg, state);
	for (int i = state->next; i < state->argc; i++)
		if (!strcmp(state->argv[i], "-"))
			state->argv[i] = (char *)"/dev/stdin";
	files->v = (const char **)(state->argv + state->next);
	files->n = (size_t)(state->argc - state->next);
	state->next = state->argc;
	return 0;
}

int cli__load(const char *path, const char *example, uint64_t default_seed,
	      const struct experiment_mode *mode, struct experiment **ret, struct error *err)
{
	int r;

	if (example)
		return examples__load(example, default_seed, mode, ret, err);
	r = experiment__load(path, default_seed, mode, ret, err);
	if (r == -ENOENT)
		examples__suggest(path, err);
	return r;
}

int cli__need_privileges(uint64_t needed)
{
	uint64_t missing = privilege__missing(needed);
	char names[256];

	if (needed && privilege__in_user_namespace())
		return cli__error(
			EXIT_USAGE,
			"this is a user namespace, as in a rootless container: no BPF program can be loaded here\n%s",
			cli__privilege_advice());
	if (!missing)
		return 0;
	fprintf(stderr,
		"chaos: missing privileges: %s\n"
		"chaos: %s\n",
		privilege__names(missing, names, sizeof(names)), cli__privilege_advice());
	return EXIT_USAGE;
}

int cli__check_selector(const char *text, struct error *err)
{
	_cleanup_(selector__reset) struct selector s = {0};
	_cleanup_free_ char *guess = NULL;
	const int r = selector__parse_short(text, &s, err);

	guess = r ? app_services__guess(text) : NULL;
	return guess ? err__set(err, r, "`%.64s` has no kind; did you mean %s?", text, guess) : r;
}

int cli__list_runs(struct registry_entry **ret, size_t *ret_n)
{
	char dir[64];
	int r = registry__list(ret, ret_n);

	if (!r)
		return 0;
	return cli__error(EXIT_RUNTIME, "cannot read %s: %s", registry__dir(dir, sizeof(dir)),
			  strerror(-r));
}

int cli__nothing_active(void)
{
	/* Root's state directory exists only while root has runs. */
	if (geteuid() == 0 || access(REGISTRY_ROOT_PARENT "/" REGISTRY_NAME, F_OK) < 0) {
		printf("nothing is active\n");
		return 0;
	}
	return cli__error(
		EXIT_USAGE,
		"root has runs, which only root can see and stop (`sudo chaos status`); this user has none");
}

bool cli__is_terminal(void)
{
	const char *term = getenv("TERM");

	return isatty(STDOUT_FILENO) && term && strcmp(term, "dumb") != 0;
}

bool cli__colour(void)
{
	return cli__is_terminal() && !getenv("NO_COLOR");
}

unsigned int cli__columns(unsigned int min, unsigned int fallback)
{
	struct winsize ws;

	if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &ws) < 0)
		return fallback;
	return ws.ws_col < min ? min : ws.ws_col;
}

void cli__print_json(const json_t *j)
{
	/* Limit the precision to print 0.2 rather than 0.20000000000000001. */
	json_dumpf(j, stdout, JSON_INDENT(2) | JSON_REAL_PRECISION(15));
	putchar('\n');
	fflush(stdout); /* keeps the order with messages on stderr */
}

int64_t cli__parse_count(struct argp_state *state, const char *option, const char *arg, int64_t max)
{
	long long n;
	char *end;

	errno = 0;
	n = strtoll(arg, &end, 10);
	if (errno || *end || end == arg || n <= 0 || n > max)
		argp_error(state, "%s takes a number from 1 to %lld, not `%s`", option,
			   (long long)max, arg);
	return n;
}

uint64_t cli__random_seed(void)
{
	uint32_t seed = 0;

	/* 32 bits are enough to tell runs apart and short enough to type. */
	if (getrandom(&seed, sizeof(seed), 0) != sizeof(seed))
		seed = (uint32_t)getpid();
	return seed;
}

static void on_signal(int sig)
{
	uint64_t one = 1;
	int saved = errno;

	stop_signal = sig;
	if (write(wake_fd, &one, sizeof(one)) < 0) {
		/* Harmless: the run also wakes up on its poll timeout. */
	}
	errno = saved;
}

const _Atomic int *cli__catch_signals(int *ret_fd)
{
	static const int signals[] = {SIGINT, SIGTERM, SIGHUP};
	struct sigaction sa = {.sa_handler = on_signal};

	if (wake_fd < 0)
		wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
		sigaction(signals[i], &sa, NULL);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN);
	*ret_fd = wake_fd;
	return &stop_signal;
}

/* Guards are evaluated during the run, but some metrics are known only from the final reads. */
static void warn_ineffective_guards(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_guards; i++) {
		const struct expectation *g = &e->guards[i];

		if (expect__needs_final_reads(g->text))
			fprintf(stderr,
				"chaos: %s:%d:%d: warning: this metric is only known after the run, from the final reads: the guard never triggers\n",
				e->file, g->pos.line, g->pos.col + g->quoted);
		if (expect__is_about_edge(g->text))
			fprintf(stderr,
				"chaos: %s:%d:%d: warning: this counter is that of one edge, which the guard may not see while the fault is active; use a total such as `faults[NAME].hits.dropped`\n",
				e->file, g->pos.line, g->pos.col + g->quoted);
		for (const struct probe_spec *p = e->probes; p && p < e->probes + e->n_probes; p++)
			if (p->config.purpose == PURPOSE_END &&
			    expect__names_invariant(g->text, p->resource))
				fprintf(stderr,
					"chaos: %s:%d:%d: warning: invariant `%s` is evaluated only after the run: the guard never triggers; give it `when: always`\n",
					e->file, g->pos.line, g->pos.col + g->quoted, p->resource);
	}
}

/* Read secrets from files and the environment. Kubernetes Secrets are read by the agent. */
static int read_secrets(const struct experiment *e, struct error *err)
{
	const char *ref;
	char **into;

	for (size_t i = 0; (into = experiment__secret(e, i, &ref)); i++)
		if (strchr(ref, ':') && !*into && secret__read(ref, into, err))
			return err__prefix(err, "%s: password, token or certificate", e->file),
			       EXIT_USAGE;
	return 0;
}

/*
 * Above this many network namespaces, diagnosing faults that match nothing takes longer than all
 * other checks together. It is then done only after the run, and only if a fault matched no packet.
 */
#define DIAGNOSIS_NETNS_MAX 32

static size_t count_netns(const struct dp_plan *dp)
{
	size_t n = 0;

	for (size_t i = 0; i < dp->n_members; i++)
		n += dp->members[i].n_instances;
	return n;
}

/* Loads the client library of @w, which alone knows the valid values of its properties. */
static int check_driver(const struct experiment *e, const struct workload *w, struct error *err)
{
	const struct system *s = system__find(w->system);
	struct store_spec spec = {.topic = &w->topic,
				  .timeout_ns = w->timeout_ns,
				  .session_timeout_ns = w->session_timeout_ns};
	struct pos pos = w->pos;
	int r = system__load(w->system, err);

	for (const struct workload *log = e->workloads; w->consumer.log && log < w; log++)
		if (!strcmp(log->name, w->consumer.log)) {
			spec.topic = &log->topic;
			spec.consumer = &w->consumer;
		}
	if (!r && s && s->store && s->store->check_client)
		r = s->store->check_client(&spec, &pos, err);
	if (r < 0)
		err__prefix(err, "%s:%d:%d: workload %s", e->file, pos.line, pos.col, w->name);
	return r;
}

int cli__precheck(const struct experiment *e, const char *members, json_t **ret_no_match,
		  struct error *err)
{
	_cleanup_(cleanup_plan) struct plan *plan = NULL;

	if (expressions__check(e, false, err) < 0)
		return EXIT_USAGE;
	if (!members && cli__refuse_loopback(e, err))
		return EXIT_USAGE;
	warn_ineffective_guards(e);
	if (e->fraction_pos.line)
		fprintf(stderr,
			"chaos: %s:%d:%d: warning: in a file, a probability without %% is a fraction, so 1 is 100%%, not 1%% as in tc; add the unit\n",
			e->file, e->fraction_pos.line, e->fraction_pos.col);
	if (read_secrets(e, err))
		return EXIT_USAGE;
	if (e->has_lab && lab__check(e, err) < 0)
		return err__prefix(err, "%s", e->file), EXIT_USAGE;
	/* Each machine checks the rest for itself. */
	if (experiment__is_coordinated(e))
		return 0;
	for (size_t i = 0; i < e->n_workloads; i++)
		if (check_driver(e, &e->workloads[i], err) < 0)
			return EXIT_USAGE;
	for (const struct probe_spec *p = e->probes; p < e->probes + e->n_probes; p++)
		if (system__load(p->health.exchange.sql.system, err) < 0)
			return err__prefix(err, "%s:%d:%d: %s", e->file, p->pos.line, p->pos.col,
					   p->resource),
			       EXIT_USAGE;
	if (programs__check(e, err))
		return EXIT_USAGE;
	/* A run started by the agent builds its plan immediately anyway. */
	if (members)
		return 0;
	if (plan__build(e, NULL, NULL, &plan, err) < 0)
		return EXIT_USAGE;
	/* Without a lab, the run itself checks this before it changes anything. */
	if (e->has_lab && dataplane__check(&plan->dp, err) < 0)
		return err__prefix(err, "%s", e->file), EXIT_USAGE;
	/* A lab cannot be diagnosed, because its servers have not started yet. */
	if (ret_no_match && !e->has_lab && count_netns(&plan->dp) <= DIAGNOSIS_NETNS_MAX)
		*ret_no_match = cli__no_match_reasons(plan, false);
	return 0;
}
