// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "cli/explore/cmd_explore.h"
#include "cli/listen/listen.h"
#include "explore/runner/capacity.h"
#include "explore/runner/pod.h"

#include "explore/search/trial.h"
#include "lib/clock.h"
#include "lib/str/suggest.h"
#include "lib/units.h"

#include <string.h>
#include <sys/stat.h>

enum {
	KEY_FOR = 0x1000, /* options without a short form */
	KEY_TRIALS,
	KEY_JOBS,
	KEY_FAULTS,
	KEY_FAULT_DURATION,
	KEY_STRATEGY,
	KEY_VARY,
};

#define JOBS_IN_CLUSTER 10
#define CHAOS_IMAGE "chaos:" CHAOS_VERSION

#define ACTIONS_HELP "partition, pause, kill, restart, delay, loss, reset, disk, slow-disk"

struct explore_args {
	struct explore_options opts;
	const char *file, *example;
	struct cli_settings set;
	struct explore_services running;
	struct vary_options vary;
	const char *source; /* the text of FILE when it was first read */
	bool links, json;
	const char *listen, *install, *in_pod;
};

static const struct argp_option options[] = {
	CLI_EXAMPLE_OPTION(struct explore_args, example),
	CLI_SET_OPTION(struct explore_args, set),
	{"for", KEY_FOR, "TIME", 0,
	 "after this time, start trials only to confirm a violation (default: 30m)"},
	{"trials", KEY_TRIALS, "N", 0,
	 "maximum number of trials, without those that confirm and shrink a finding"},
	{"first", CLI_INTO(struct explore_args, opts.first), NULL, 0,
	 "stop when the first violation has been found and shrunk"},
	{"fresh", CLI_INTO(struct explore_args, opts.fresh), NULL, 0,
	 "start new servers for each trial, and run it to its end"},
	{"jobs", KEY_JOBS, "N", 0,
	 "parallel trials (default: 2 per CPU as memory allows, in a search up to twice that while CPUs are idle; 10 in a cluster)"},
	{"seed", CLI_INTO(struct explore_args, opts.seed), "N", 0, "random seed of the search"},
	{"out", 'o', "DIR", 0,
	 "result directory (default: chaos-runs/explore-NAME); an interrupted search resumes there"},
	{"faults", KEY_FAULTS, "TYPE,...", 0, "try only these faults: " ACTIONS_HELP, 0},
	{"vary", KEY_VARY, "NAME=LO..HI", 0,
	 "keep the faults, and find the failure threshold of this variable of `vars`; twice for a heat map"},
	{"links", CLI_INTO(struct explore_args, links), NULL, 0,
	 "inject faults into each link between services in turn"},
	{"fault-duration", KEY_FAULT_DURATION, "TIME", 0,
	 "with --links: duration of each fault (default: 3s)"},
	{"hold", KEY_FAULT_DURATION, "TIME", OPTION_HIDDEN},
	{"url", CLI_INTO(struct explore_args, running.url), "URL", 0,
	 "with --links, instead of FILE: send requests to this URL; each SELECTOR is a running service"},
	{"from", CLI_INTO(struct explore_args, running.from), "SELECTOR", 0,
	 "with --url: where the clients run (default: the current network namespace)"},
	{"json", CLI_INTO(struct explore_args, json), NULL, 0,
	 "with --links or --vary: print the result as JSON"},
	{"listen", CLI_INTO(struct explore_args, listen), "[ADDRESS:]PORT", 0, LISTEN_HELP},
	{"strategy", KEY_STRATEGY, "guided|random", 0,
	 "how trials are generated (default: guided); random is a baseline for comparison"},
	{"kubeconfig", CLI_INTO(struct explore_args, opts.cluster.kubeconfig), "FILE", 0,
	 "run the trials in the cluster of this kubeconfig, --jobs at a time", 1},
	{"image", CLI_INTO(struct explore_args, opts.cluster.image), "NAME", 0,
	 "image with the servers of the experiment", 1},
	{"context", CLI_INTO(struct explore_args, opts.cluster.context), "NAME", 0,
	 "kubeconfig context (default: the current context)", 1},
	{"namespace", CLI_INTO(struct explore_args, opts.cluster.ns), "NAME", 0,
	 "Kubernetes namespace (default: that of the context)", 1},
	{"chaos-image", CLI_INTO(struct explore_args, opts.cluster.chaos_image), "NAME", 0,
	 "image with chaos (default: " CHAOS_IMAGE ")", 1},
	/* Internal options, used in the trial pods of a cluster. */
	{"install", CLI_INTO(struct explore_args, install), "DIR", OPTION_HIDDEN,
	 "copy chaos with its libraries"},
	{"in-pod", CLI_INTO(struct explore_args, in_pod), "FILE", OPTION_HIDDEN,
	 "run a trial, and print its record"},
	{0},
};

#define COUNT_MAX 1000000

static void parse_vary(struct argp_state *state, struct vary_options *v, const char *arg)
{
	struct error err = {0};

	if (v->n_axes == AXES_MAX)
		argp_error(state, "a third --vary; expected one or two, and --set for the others");
	else if (axis__parse(arg, &v->axes[v->n_axes++], &err))
		argp_error(state, "--vary %s: %s", arg, err.msg);
	else if (v->n_axes > 1 && !strcmp(v->axes[0].name, v->axes[1].name))
		argp_error(state, "--vary: `%s` twice; expected two variables", v->axes[0].name);
}

/* Refuse the options that would have no effect on this kind of exploration. */
static void validate_mode(struct argp_state *state, const struct explore_args *a)
{
	const bool links = a->links, vary = a->vary.n_axes, search = !links && !vary;
	const struct {
		const char *name;
		bool given, applies;
	} all[] = {
		{"--links", links, !vary},
		{"--faults", a->opts.actions, search},
		{"--first", a->opts.first, search},
		{"--strategy", a->opts.random, search},
		{"--for", a->opts.for_ns, !links},
		{"--trials", a->opts.trials, !links},
		{"--fault-duration", a->opts.fault_ns, links},
		{"--json", a->json, !search},
	};

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		if (all[i].given && !all[i].applies)
			argp_error(state, "%s; expected no %s with it",
				   vary	   ? "--vary runs the faults of FILE"
				   : links ? "--links tries three faults on each link"
					   : "without --links or --vary, this is a search",
				   all[i].name);
}

static void validate_vary(struct argp_state *state, const struct explore_args *a)
{
	for (const struct axis *x = a->vary.axes; x < a->vary.axes + a->vary.n_axes; x++)
		for (const char *const *set = a->set.v; *set; set++)
			if (!strncmp(*set, x->name, strlen(x->name)) &&
			    (*set)[strlen(x->name)] == '=')
				argp_error(state, "`%s` has both --set and --vary; expected one",
					   x->name);
}

static void validate_args(struct argp_state *state, struct explore_args *a)
{
	const struct explore_services *x = &a->running;
	struct cluster_spec *c = &a->opts.cluster;

	if (a->install || a->in_pod)
		return;
	validate_mode(state, a);
	validate_vary(state, a);
	if (!c->image && (c->kubeconfig || c->context || c->ns || c->chaos_image))
		argp_error(state, "a cluster needs an --image that contains the servers");
	if (c->image && x->url)
		argp_error(state, "--url is for local services, not for a cluster");
	if (!c->chaos_image)
		c->chaos_image = CHAOS_IMAGE;
	if (x->from && !x->url)
		argp_error(state, "--from needs --url");
	if (x->url && a->set.v[0])
		argp_error(state, "--set needs a FILE with `vars`, not --url");
	if (x->url && !a->links)
		argp_error(state, "--url needs --links");
	if (a->example && (x->n_selectors || x->url))
		argp_error(state, "--example takes the place of FILE and --url; expected only one");
	a->file = a->example;
	if (a->example)
		return;
	if (!x->n_selectors)
		argp_error(state, x->url ? "missing SELECTOR; give one for each service"
					 : "missing experiment FILE");
	if (x->url)
		return;
	a->file = x->selectors[0];
	if (a->links && strchr(a->file, ':') && access(a->file, F_OK) < 0)
		argp_error(state,
			   "the selector `%s` needs --url URL, to which clients send requests",
			   a->file);
	if (x->n_selectors > 1)
		argp_error(state, "one FILE at a time, not `%s` too", x->selectors[1]);
}

/* Parse a list such as "partition,pause" into a bit mask. */
static unsigned int parse_actions(struct argp_state *state, const char *arg)
{
	unsigned int actions = 0;

	for (const char *s = arg; *s; s += strcspn(s, ",") + (s[strcspn(s, ",")] == ',')) {
		_cleanup_free_ char *word = xstrndup(s, strcspn(s, ","));
		size_t i = 0;

		while (word && i < TRIAL_ACTIONS && strcmp(word, trial_action_names[i]) != 0)
			i++;
		if (i == TRIAL_ACTIONS) {
			const char *suggestion =
				suggest__closest(word, trial_action_names, TRIAL_ACTIONS);

			argp_error(state, "--faults: no `%s`; %s%s%s", word ?: "",
				   suggestion ? "did you mean `" : "expected some of " ACTIONS_HELP,
				   suggestion ?: "", suggestion ? "`?" : "");
		}
		actions |= 1u << i;
	}
	return actions;
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	struct explore_args *a = state->input;

	switch (key) {
	case KEY_FOR:
		if (units__duration(arg, &a->opts.for_ns) < 0 || !a->opts.for_ns)
			argp_error(state, "--for takes a time, as in 30m, not `%s`", arg);
		return 0;
	case KEY_TRIALS:
		a->opts.trials = (size_t)cli__parse_count(state, "--trials", arg, COUNT_MAX);
		return 0;
	case KEY_JOBS:
		a->opts.jobs = (size_t)cli__parse_count(state, "--jobs", arg, COUNT_MAX);
		return 0;
	case 'o':
		a->opts.out = arg;
		return 0;
	case KEY_FAULTS:
		a->opts.actions = parse_actions(state, arg);
		return 0;
	case KEY_FAULT_DURATION:
		if (units__duration(arg, &a->opts.fault_ns) < 0 || a->opts.fault_ns < NS_PER_S)
			argp_error(state, "--fault-duration takes a time of 1s or more, not `%s`",
				   arg);
		return 0;
	case KEY_STRATEGY:
		if (strcmp(arg, "guided") != 0 && strcmp(arg, "random") != 0)
			argp_error(state, "--strategy is guided or random, not `%s`", arg);
		a->opts.random = !strcmp(arg, "random");
		return 0;
	case KEY_VARY:
		parse_vary(state, &a->vary, arg);
		return 0;
	case ARGP_KEY_ARG:
		if (a->running.n_selectors == ARRAY_SIZE(a->running.selectors))
			argp_error(state, "too many arguments");
		a->running.selectors[a->running.n_selectors++] = arg;
		return 0;
	case ARGP_KEY_END:
		validate_args(state, a);
		return 0;
	default:
		return cli__parse_option(key, arg, state);
	}
}

static int run_in_pod(const char *file, const struct explore_options *o)
{
	json_auto_t *archive = NULL;
	struct error err = {0};
	int r = pod__run_trial(file, o->stop, o->wake_fd, &archive, &err);

	if (r == -EINTR)
		return EXIT_INTERRUPTED;
	if (r)
		return cli__fail(EXIT_RUNTIME, &err);
	cli__print_json(archive);
	return 0;
}

/* Check that this host can run the trials. Returns an exit status. */
static int check_host(const struct experiment *e)
{
	struct error err = {0};
	int status = cli__need_privileges(run__privileges(e));

	return !status && cli__precheck(e, NULL, NULL, &err) ? cli__fail(EXIT_USAGE, &err) : status;
}

/* The parser gets the values of --vary as if from --set, so correct the option in its message. */
static void rename_option(struct error *err)
{
	_cleanup_free_ char *message = xstrdup(err->msg);
	const char *at = strstr(message, ": --set");

	if (at)
		err__set(err, err->code, "%.*s: --vary%s", (int)(at - message), message,
			 at + strlen(": --set"));
}

static int load_varied(void *arg, const char *const *set, uint64_t default_seed,
		       struct experiment **ret, struct error *err)
{
	const struct explore_args *a = arg;
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	const char *all[ARRAY_SIZE(a->set.v) + AXES_MAX] = {0};
	size_t n = 0;
	int r;

	for (; a->set.v[n]; n++)
		all[n] = a->set.v[n];
	while (*set)
		all[n++] = *set++;
	r = cli__load(a->file, a->example, default_seed, &(struct experiment_mode){.set = all}, &e,
		      err);
	if (r) {
		rename_option(err);
		return r;
	}
	if (strcmp(e->source, a->source) != 0)
		return err__set(err, -EINVAL, "%s has changed since the first trial", e->file);
	*ret = TAKE_PTR(e);
	return 0;
}

/* Return the default result directory, which the caller frees. */
static char *default_directory(const struct experiment *e, const struct explore_args *a)
{
	const time_t now = time(NULL);
	struct text dir = {0};
	char stamp[32] = "";
	struct tm tm;

	/* A search resumes in its old directory; a link sweep always gets a new one. */
	if (a->links)
		strftime(stamp, sizeof(stamp), "-%Y%m%d-%H%M%S", localtime_r(&now, &tm));
	text__add(&dir, "chaos-runs/explore-%s%s", e->name, stamp);
	for (size_t i = 0; i < a->vary.n_axes; i++)
		text__add(&dir, "-%s", a->vary.axes[i].name);
	return text__take(&dir);
}

static const struct argp argp = {
	options,
	parse,
	"FILE\nFILE --vary NAME=LO..HI\n--links --url URL SELECTOR...",
	"Searches for faults that break a system, and shrinks each to a minimal reproducer."
	"\vFILE is an experiment with servers, clients and expectations; its faults are ignored, except with --vary. "
	"Exit status: 0 nothing was found, 1 a failure was found, even without faults, 2 the experiment is invalid, or inconclusive without faults, 3 no trial was conclusive.",
};

static int command(int argc, char **argv)
{
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	_cleanup_(cleanup_listener) struct listener listener = {.fd = -1};
	_cleanup_free_ char *out = NULL;
	struct explore_args a = {.opts.seed = cli__random_seed()};
	struct experiment_mode mode = {.set = a.set.v};
	struct error err = {0};
	struct stat st;
	int status;

	cli__parse(&argp, argc, argv, &a);
	a.opts.stop = cli__catch_signals(&a.opts.wake_fd);
	if (a.install)
		return pod__install(a.install, &err) ? cli__fail(EXIT_RUNTIME, &err) : 0;
	if (a.in_pod)
		return run_in_pod(a.in_pod, &a.opts);
	a.opts.for_ns = a.opts.for_ns ?: 30 * 60 * NS_PER_S;
	a.opts.fault_ns = a.opts.fault_ns ?: 3 * NS_PER_S;
	if (!a.opts.actions)
		a.opts.actions = (1u << TRIAL_ACTIONS) - 1;
	mode.gets_faults = !a.vary.n_axes;
	if ((a.file ? cli__load(a.file, a.example, a.opts.seed, &mode, &e, &err)
		    : explore_services__experiment(&a.running, a.opts.seed, &e, &err)) < 0)
		return cli__fail(EXIT_USAGE, &err);
	e->gets_faults = mode.gets_faults;
	if (e->gets_faults && e->n_steps)
		return cli__error(
			EXIT_USAGE,
			"%s: `steps` schedule the faults of the file and end its run, but each trial has faults of its own; remove `steps` and the probes that have a `step`, or use --vary",
			e->file);
	/* All trials use the same servers outside of a lab. */
	if (!experiment__is_self_contained(e) && !a.opts.cluster.image)
		a.opts.jobs = 1;
	if (!a.opts.jobs && a.opts.cluster.image)
		a.opts.jobs = JOBS_IN_CLUSTER;
	if (!a.opts.jobs) {
		a.opts.jobs = capacity__default_jobs();
		a.opts.extra_jobs = a.opts.jobs;
	}
	a.source = e->source;
	a.vary.load = load_varied;
	a.vary.arg = &a;
	if (a.vary.n_axes && !a.example && !stat(a.file, &st) && !S_ISREG(st.st_mode))
		return cli__error(
			EXIT_USAGE,
			"%s: expected a regular file, because --vary reads it for each trial",
			a.file);
	if (a.vary.n_axes && vary_options__check(&a.vary, &err))
		return cli__fail(EXIT_USAGE, &err);
	if (a.opts.cluster.image && !e->has_lab)
		return cli__error(EXIT_USAGE, "%s: no `lab`; expected servers that a pod can start",
				  e->file);
	status = a.opts.cluster.image ? 0 : check_host(e);
	if (status)
		return status;
	if (a.listen) {
		if (listener__start(&listener, a.listen, e, true, &err))
			return cli__fail(EXIT_USAGE, &err);
		a.opts.watch = (struct pool_watch){listener__send, &listener};
	}
	if (!a.opts.out) {
		out = default_directory(e, &a);
		mkdir("chaos-runs", 0777);
		a.opts.out = out;
	}
	if (a.vary.n_axes)
		return cli__explore_vary(e, &a.vary, &a.opts, a.json);
	return a.links ? cli__explore_links(e, &a.opts, a.json) : cli__explore_search(e, &a.opts);
}

const struct command cmd_explore = {
	.name = "explore",
	.args = "FILE",
	.summary = "search for the smallest fault that breaks a system",
	.argp = &argp,
	.examples = {{"Search for ten minutes for a fault that breaks the expectations",
		      "chaos explore cluster.yaml --for 10m"},
		     {"Try each connection between the services of a Compose project",
		      "chaos explore --links --url http://localhost:8080/ 'compose:shop/*'"}},
	.run = command,
};
