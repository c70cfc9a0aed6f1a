// SPDX-License-Identifier: GPL-2.0-only
/*
 * cmd_inject.c: translates the command line into an experiment and runs it, so that options mean
 * exactly what the same keys mean in a file.
 */
#include "cli/check/check.h"
#include "cli/cli.h"
#include "cli/inject/command.h"
#include "cli/inject/experiment.h"
#include "cli/inject/run.h"
#include "cli/listen/listen.h"

#include "inject/selection/dnat.h"
#include "lib/algo/hash.h"
#include "lib/json.h"
#include "lib/text.h"
#include "lib/units.h"

#include <string.h>

/* Options without a short form. The last two are the bases of ranges. */
enum {
	KEY_FROM = 0x1000,
	KEY_TO,
	KEY_FOR,
	KEY_ISOLATE,
	KEY_NOT,
	KEY_BACK,
	KEY_EVERY,
	KEY_RAMP,
	KEY_NAME,
	KEY_STATUS,
	KEY_MATCH = 0x2000, /* match_flags */
	KEY_TYPES = 0x3000, /* flags of the fault types */
};

struct inject_args {
	const struct argp_option *options;
	struct run_options opts;
	struct inject_spec spec;
	struct fault_args *faults;	  /* faults of the direction being parsed */
	struct inject_selector *selector; /* the most recent selector, to which --not applies */
	char duration[64];		  /* argument of --for, with a unit */
	const char *name;		  /* argument of --name, until its meaning is known */
	char *text;			  /* the generated experiment */
	struct inject_run run;
	char **argv; /* of the command after `--`, or NULL */
	struct inject_command command;
	char sender[32]; /* the selector of the command */
	bool detach, dry_run, allow_host;
	bool probes_nat; /* see dnat__probe() */
};

/* clang-format off */
static const struct argp_option common_options[] = {
	{NULL, 0, NULL, 0, "Targets:", 1},
	{"from", KEY_FROM, "SELECTOR", 0, "the senders; may be repeated (default: any that --to does not select)", 1},
	{"to", KEY_TO, "SELECTOR", 0, "the receivers; may be repeated (default: any that --from does not select)", 1},
	{"isolate", KEY_ISOLATE, "SELECTOR", 0, "all packets between this target and others, but not those among its own members", 1},
	{"not", KEY_NOT, "SELECTOR", 0, "exclude these targets from the preceding selector or, if it does not match them, from the other side", 1},
	{"direction", CLI_INTO(struct inject_args, spec.direction), "to|from|both", 0, "affect packets to --to, from it, or both (default: both for a partition, otherwise to)", 1},
	{"back", KEY_BACK, NULL, 0, "apply what follows to the reverse direction, as in `rate 20mbit --back 5mbit`", 1},
	{NULL, 0, NULL, 0, "Packet matching:", 2},
	{NULL, 0, NULL, 0, "Run control:", 4},
	{"for", KEY_FOR, "TIME", 0, "duration, such as 30s (default: until Ctrl-C)", 4},
	{"duration", KEY_FOR, "TIME", OPTION_HIDDEN, NULL, 4},
	{"every", KEY_EVERY, "TIME", 0, "repeat the fault with this period, as in --every 4s --for 2s", 4},
	{"times", CLI_INTO(struct inject_args, spec.times), "N", 0, "with --every: number of repetitions (default: until Ctrl-C)", 4},
	{"ramp", KEY_RAMP, "TIME", 0, "time over which a value A..B changes from A to B (default: --for)", 4},
	{"seed", CLI_INTO(struct inject_args, spec.seed), "N", 0, "random seed; for a fault with a name, it is derived from the name by default", 4},
	{"attach", CLI_INTO(struct inject_args, opts.mode), "MODE", 0, "how to attach BPF programs: auto (default), tcx or clsact", 4},
	{"queue-backend", CLI_INTO(struct inject_args, opts.queue), "MODE", 0, "what queues delayed packets: auto (default), fq or tap", 4},
	{"hold", CLI_INTO(struct inject_args, opts.queue), "MODE", OPTION_HIDDEN, NULL, 4},
	{"rcu-expedited", CLI_INTO(struct inject_args, opts.rcu), "MODE", 0, "expedite RCU grace periods host-wide while attaching and detaching: auto (default; for more than 8 devices, or with --detach), on or off. That interrupts all CPUs; without it, detaching takes about 30 ms per device", 4},
	{"allow-host", CLI_INTO(struct inject_args, allow_host), NULL, 0, "allow faults in the network namespace of chaos itself", 4},
	{"allow-idle", CLI_INTO(struct inject_args, run.allow_idle), NULL, 0, "exit with status 0 even if no packet was affected", 4},
	{"detach", CLI_INTO(struct inject_args, detach), NULL, 0, "return once the fault is active, and print the name of the run for `chaos stop`", 4},
	{"dry-run", CLI_INTO(struct inject_args, dry_run), NULL, 0, "show what would be affected, as `chaos check` does, and change nothing", 4},
	{"name", KEY_NAME, "NAME", 0, "with --detach: a name for `chaos stop`; a fault that already has this name is replaced without a gap, except with --sni. For dns: the name in the query, where `*` matches any string", 4},
	{"id", CLI_INTO(struct inject_args, spec.name), "NAME", 0, "the name for `chaos stop`; use it with dns, where --name is the name in the query", 4},
	{"status", KEY_STATUS, "CODE", OPTION_HIDDEN, NULL, 4},
	{"out", 'o', "DIR", 0, "write a run directory with the record and the report", 4},
	{"listen", CLI_INTO(struct inject_args, run.listen), "[ADDRESS:]PORT", 0, LISTEN_HELP "; writes a run directory", 4},
	{"json", CLI_INTO(struct inject_args, run.json), NULL, 0, "print the counters of the faults as JSON", 4},
	{0},
};

/* Options that map to a key of `match` in a file. */
static const struct {
	const char *name, *value, *help;
	const char *key;
	bool list; /* the argument is a comma-separated list */
} match_flags[] = {
	{"proto", "NAME", "only this protocol: tcp, udp, icmp, icmpv6, sctp, vrrp or a number", "proto"},
	{"port", "P[,P...]", "only these service ports, in both directions; A-B is a range, !P means all others", "ports", true},
	{"sport", "P[,P...]", "only these source ports", "sports", true},
	{"dport", "P[,P...]", "only these destination ports", "dports", true},
	{"tcp-flags", "FLAG[,FLAG...]", "only TCP packets with these flags, such as syn,!ack", "tcp_flags", true},
	{"state", "new|established", "only SYNs that open a TCP connection (new), or packets of open connections (established)", "state"},
	{"connections", "P|existing", "only this percentage of the connections, or those that are established when the fault starts", "connections"},
	{"http", "REQUEST", "only these cleartext HTTP/1.1 requests and their responses: 'GET /api/*', 'POST', '/api/* X-Tenant: acme'", "http"},
	{"requests", "P", "only this percentage of the HTTP requests", "requests"},
	{"sni", "NAME", "only new TLS connections to this server name: api.example.org, '*.example.org'", "sni"},
	{"after", "SIZE", "only the part of each TCP connection after this many bytes, such as 64kb", "after"},
	{"length", "N|A..B", "only IP packets of this length in bytes, such as 1000.. or ..100", "length"},
	{"dscp", "N|NAME", "only this DSCP, such as 46, ef, af41 or cs6", "dscp"},
	{"nth", "N", "only every Nth packet that matches", "nth"},
	{"first", "N", "only the first N packets that match", "first"},
};
/* clang-format on */

/*
 * Combine common_options, match_flags and the flags of all fault types. The result is never freed.
 */
static const struct argp_option *all_options(void)
{
	const size_t common = ARRAY_SIZE(common_options) - 1;
	const struct fault_flag_help *flags;
	size_t n = fault_args__list_flags(&flags), at = common;
	struct argp_option *v = xcalloc(common + ARRAY_SIZE(match_flags) + n + 2, sizeof(*v));

	memcpy(v, common_options, common * sizeof(*v));
	for (size_t i = 0; i < ARRAY_SIZE(match_flags); i++)
		v[at++] = (struct argp_option){.name = match_flags[i].name,
					       .key = KEY_MATCH + (int)i,
					       .arg = match_flags[i].value,
					       .doc = match_flags[i].help,
					       .group = 2};
	v[at++] = (struct argp_option){.doc = "Fault options:", .group = 3};
	for (size_t i = 0; i < n; i++)
		/*
		 * --every is also the old name of --nth for loss; parse_run() distinguishes them.
		 * Likewise, --name is also an option of dns.
		 */
		if (strcmp(flags[i].name, "every") != 0 && strcmp(flags[i].name, "name") != 0)
			v[at++] = (struct argp_option){.name = flags[i].name,
						       .key = KEY_TYPES + (int)i,
						       .arg = flags[i].value,
						       .flags = flags[i].deprecated ? OPTION_HIDDEN
										    : 0,
						       .doc = flags[i].text,
						       .group = 3};
	return v;
}

/* --- the command line ------------------------------------------------------------------------- */

static json_t *string_or_exit(struct argp_state *state, const char *flag, const char *text)
{
	json_t *s = json_string(text);

	if (!s)
		argp_error(state, "%s takes UTF-8 text", flag);
	return s;
}

/* Strip the protocol from a port such as "4433/udp", and apply it to the fault. */
static void split_proto(struct argp_state *state, struct inject_args *a, char *word)
{
	char *slash = strchr(word, '/');
	const char *previous = json__text(a->spec.match, "proto", NULL);

	if (!slash)
		return;
	*slash++ = '\0';
	if (previous && strcmp(previous, slash) != 0)
		argp_error(state, "the protocol is %s already, not %s", previous, slash);
	json_object_set_new(a->spec.match, "proto", string_or_exit(state, "--port", slash));
	json_object_set_new(a->spec.faults.labels, "match/proto", json_string("--port"));
}

/* Return `match.not`, which holds the ports of --port !P,P, creating it if necessary. */
static json_t *match_not(struct inject_args *a, const char *flag)
{
	json_object_set_new(a->spec.faults.labels, "not/ports", json_string(flag));
	if (!json_object_get(a->spec.match, "not"))
		json_object_set_new(a->spec.match, "not", json_object());
	return json_object_get(a->spec.match, "not");
}

/* Parse option @i of match_flags. Repeating a list option appends to the list. */
static void match_flag(struct argp_state *state, struct inject_args *a, size_t i, char *arg)
{
	const char *key = match_flags[i].key;
	const bool is_ratio = !strcmp(key, "connections") || !strcmp(key, "requests");
	_cleanup_free_ char *percent = is_ratio ? fault_args__percent(arg) : NULL;
	json_t *list, *in = a->spec.match;
	char flag[32], path[64];

	snprintf(flag, sizeof(flag), "--%s", match_flags[i].name);
	snprintf(path, sizeof(path), "match/%s", key);
	json_object_set_new(a->spec.faults.labels, path, json_string(flag));
	if (!match_flags[i].list) {
		if (json_object_get(in, key))
			argp_error(state, "%s is given twice", flag);
		json_object_set_new(in, key, string_or_exit(state, flag, percent ?: arg));
		return;
	}
	if (!strcmp(key, "ports") && *arg == '!') {
		arg++;
		in = match_not(a, flag);
	}
	if (!json_object_get(in, key))
		json_object_set_new(in, key, json_array());
	list = json_object_get(in, key);
	for (char *word; (word = strsep(&arg, ",")) != NULL;) {
		if (strcmp(key, "tcp_flags") != 0)
			split_proto(state, a, word);
		json_array_append_new(list, string_or_exit(state, flag, word));
	}
}

static void check_times(struct argp_state *state, const struct inject_spec *spec)
{
	const char *const times[][2] = {{"--for", spec->duration}, {"--every", spec->every}};
	int64_t ns;

	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		if (times[i][1] && (units__duration(times[i][1], &ns) < 0 || ns <= 0))
			argp_error(state,
				   "%s takes a time above 0 with its unit, as in 30s, not `%s`",
				   times[i][0], times[i][1]);
	if (spec->every && !spec->duration)
		argp_error(state, "--every needs --for: the duration of each repetition");
	if (spec->times && !spec->every)
		argp_error(state, "--times needs --every");
}

/* --name is the query of a dns fault, and otherwise the name of the run. */
static void assign_name(struct argp_state *state, struct inject_args *a)
{
	struct error err = {0};

	if (!a->name)
		return;
	if (a->faults->named & CHAOS_BIT_DNS) {
		if (fault_args__parse_flag(a->faults, "name", a->name, &err))
			argp_error(state, "%s", err.msg);
	} else if (a->spec.name) {
		argp_error(state, "the fault has the name `%s` already", a->spec.name);
	} else {
		a->spec.name = a->name;
	}
	a->name = NULL;
}

static void validate_args(struct argp_state *state, struct inject_args *a)
{
	struct inject_spec *spec = &a->spec;
	bool partition = spec->faults.named & CHAOS_BIT_PARTITION;
	struct error err = {0};

	assign_name(state, a);
	if (fault_args__finish(&spec->faults, &err) ||
	    (a->faults == &spec->reverse && fault_args__finish(&spec->reverse, &err)))
		argp_error(state, "%s", err.msg);
	if (spec->isolate.n && (spec->from.n || spec->to.n))
		argp_error(state, "--isolate cannot be combined with --from or --to");
	if (!spec->isolate.n && !spec->from.n && !spec->to.n)
		argp_error(
			state,
			"missing target; give --from, --to or --isolate, as in `--to container:db`");
	if (spec->reverse.named && (partition || spec->direction))
		argp_error(state, "--back cannot be combined with %s",
			   partition ? "a partition" : "--direction");
	if (inject_spec__spared_address(spec))
		argp_error(
			state,
			"`%.64s` is known only by address, so the fault acts at its peers; name both sides, as in `--from container:web --to %.64s`",
			inject_spec__spared_address(spec), inject_spec__spared_address(spec));
	if (a->argv && !*a->argv)
		argp_error(state, "missing COMMAND after `--`, as in `-- pytest`");
	if (a->argv && a->detach)
		argp_error(state, "--detach cannot be combined with a command; use one of them");
	if (a->argv && a->opts.out)
		argp_error(
			state,
			"the report of --out would not judge the command; for that, run it as a workload: `chaos help observe.workloads.command`");
	if (spec->name && !a->detach)
		argp_error(state, "only a fault with --detach can be given a name");
	/* A kill needs no duration. */
	if (spec->faults.named >> FAULT_KILL & 1 && !spec->duration)
		spec->duration = "1s";
	check_times(state, spec);
	if (spec->direction && strcmp(spec->direction, "to") && strcmp(spec->direction, "from") &&
	    strcmp(spec->direction, "both"))
		argp_error(state, "--direction is to, from or both, not `%s`", spec->direction);
	if (partition && spec->direction && strcmp(spec->direction, "both") != 0 &&
	    (!spec->from.n || !spec->to.n) && !(a->argv && inject_spec__lacks_sender(spec)))
		argp_error(
			state,
			"a partition with one side isolates it in both directions; give --from and --to, or use `loss 100%%` in place of `partition`");
}

static void add_selector(struct argp_state *state, struct inject_args *a, struct inject_side *side,
			 const char *text)
{
	if (side->n == INJECT_SIDE_MAX)
		argp_error(state, "no more than %d selectors on a side", INJECT_SIDE_MAX);
	a->selector = &side->v[side->n++];
	a->selector->text = text;
}

/*
 * Arguments after --back describe the reverse direction. A leading value belongs to the last fault
 * type before it.
 */
static void start_reverse(struct argp_state *state, struct inject_args *a)
{
	struct inject_spec *spec = &a->spec;

	if (a->faults == &spec->reverse || !spec->faults.named)
		argp_error(state, "--back must follow a fault, and may be given only once");
	assign_name(state, a);
	a->faults = &spec->reverse;
	spec->reverse.default_type = spec->faults.type;
}

static void add_exclude(struct argp_state *state, struct inject_args *a, const char *text)
{
	if (!a->selector)
		argp_error(state,
			   "--not must follow the --from, --to or --isolate that it narrows");
	else if (a->selector->n_excludes == INJECT_NOT_MAX)
		argp_error(state, "--not more than %d times", INJECT_NOT_MAX);
	else
		a->selector->excludes[a->selector->n_excludes++] = text;
}

static error_t parse_run(int key, char *arg, struct argp_state *state, struct inject_args *a)
{
	struct error err = {0};

	switch (key) {
	case KEY_FROM:
		add_selector(state, a, &a->spec.from, arg);
		return 0;
	case KEY_TO:
		add_selector(state, a, &a->spec.to, arg);
		return 0;
	case KEY_ISOLATE:
		add_selector(state, a, &a->spec.isolate, arg);
		return 0;
	case KEY_NOT:
		add_exclude(state, a, arg);
		return 0;
	case KEY_FOR:
		/* A number alone is in seconds, as for sleep(1) and timeout(1). */
		snprintf(a->duration, sizeof(a->duration), "%s%s", arg,
			 *arg && !arg[strspn(arg, "0123456789")] ? "s" : "");
		a->spec.duration = a->duration;
		return 0;
	case KEY_BACK:
		start_reverse(state, a);
		return 0;
	case KEY_EVERY:
		if (arg[strspn(arg, "0123456789")])
			a->spec.every = arg;
		else if (fault_args__parse_flag(a->faults, "every", arg, &err))
			argp_error(state, "%s", err.msg);
		return 0;
	case KEY_RAMP:
		json_object_set_new(a->spec.extra, "ramp", string_or_exit(state, "--ramp", arg));
		return 0;
	case KEY_NAME:
		assign_name(state, a);
		a->name = arg;
		return 0;
	case KEY_STATUS:
		fault_args__no_responses("--status", &err);
		argp_error(state, "%s", err.msg);
		return 0;
	case 'o':
		a->opts.out = arg;
		return 0;
	default:
		return ARGP_ERR_UNKNOWN;
	}
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	struct inject_args *a = state->input;
	const struct argp_option *o = a->options;
	struct error err = {0};
	int r = 0;

	if (!cli__parse_option(key, arg, state))
		return 0;
	if (key == ARGP_KEY_ARG) {
		r = fault_args__parse_arg(a->faults, arg, &err);
	} else if (key == ARGP_KEY_END) {
		validate_args(state, a);
	} else if (key >= KEY_TYPES && key < KEY_TYPES + 0x1000) {
		while (o->key != key)
			o++;
		r = fault_args__parse_flag(a->faults, o->name, arg, &err);
	} else if (key >= KEY_MATCH && key < KEY_TYPES) {
		match_flag(state, a, (size_t)(key - KEY_MATCH), arg);
	} else {
		return parse_run(key, arg, state, a);
	}
	if (r)
		argp_error(state, "%s", err.msg);
	return 0;
}

/* The result is never freed. */
static const char *help_text(void)
{
	struct text t = {0};

	text__add(
		&t,
		"Injects faults between targets until --for has passed, or until Ctrl-C or `chaos stop`."
		"\vFAULT is one of\n");
	fault_args__usage(&t);
	text__add(
		&t,
		"P is a percentage: 1%%, or 1 as in tc. Most values can be ramped: `loss 0%%..10%% --ramp 30s`.\n\n"
		"SELECTOR is one of\n" SELECTORS_HELP "\n\n"
		"With a COMMAND, the fault is active before it starts and ends when it exits. "
		"The exit status is that of the command, or 1 if it succeeded and the fault hit no packet or process, even by chance (see --allow-idle). "
		"Under sudo, it runs as the invoking user. If --to has only addresses or host names, --from defaults to the command.\n\n"
		"Without --for, the fault ends at most 5 s after chaos was killed or suspended.");
	return text__take(&t);
}

/* Build and validate the experiment. Returns an exit status, 0 if it can run. */
static int prepare(struct inject_args *a, struct experiment **ret, json_t **ret_no_match)
{
	struct error err = {0};
	int status = 0;

	if (!inject_spec__assign_excludes(&a->spec, &err) &&
	    !inject_spec__serialize(&a->spec, &a->text, &err) &&
	    !experiment__parse(INJECT_FILE, a->text, strlen(a->text), a->spec.seed, ret, &err)) {
		(*ret)->allow_host |= a->allow_host;
		status = a->dry_run ? 0 : cli__need_privileges(run__privileges(*ret));
		/* A command has no connections yet from which its translations could be learned. */
		if (!status && a->probes_nat)
			dnat__probe(*ret, &(*ret)->faults[0]);
		if (status || !cli__precheck(*ret, NULL, ret_no_match, &err))
			return status;
	}
	if (a->text)
		inject__translate_errors(a->text, a->spec.faults.labels, &err);
	return cli__fail(EXIT_USAGE, &err);
}

/* If the user selected virtual IPs or published ports, add their DNAT backends. */
static int add_backends(struct inject_args *a, struct experiment **e, json_t **no_match)
{
	const char *fault = (*e)->faults[0].name;

	if (!inject_spec__add_backends(
		    &a->spec, json_object_get(json_object_get(*no_match, fault), "instead")))
		return 0;
	if (!cli_quiet)
		fprintf(stderr, "chaos: %s; this fault includes it\n",
			json__text(json_object_get(*no_match, fault), "fact", NULL));
	json_decref(*no_match);
	*no_match = NULL;
	experiment__free(*e);
	*e = NULL;
	free(a->text);
	a->text = NULL;
	a->probes_nat = false;
	return prepare(a, e, no_match);
}

static const struct argp *build_argp(void)
{
	static struct argp argp = {
		.parser = parse,
		.args_doc =
			"partition\nFAULT [FAULT...]\nFAULT [FAULT...] -- COMMAND [ARGUMENT...]"};

	if (!argp.options) {
		argp.options = all_options();
		argp.doc = help_text();
	}
	return &argp;
}

/* Removes `--` and what follows from the arguments, and returns that command or NULL. */
static char **split_command(int *argc, char **argv)
{
	for (int i = 1; i < *argc; i++)
		if (!strcmp(argv[i], "--")) {
			argv[i] = NULL;
			*argc = i;
			return argv + i + 1;
		}
	return NULL;
}

/* Returns true in the process that goes on to inject the fault. */
static bool fork_command(struct inject_args *a, int *ret_status)
{
	if (!inject_command__fork(a->argv, a->run.json, &a->command, ret_status))
		return false;
	a->run.command = &a->command;
	snprintf(a->sender, sizeof(a->sender), "tree:%d", a->command.root);
	a->probes_nat = a->run.from_command = inject_spec__lacks_sender(&a->spec);
	if (a->run.from_command)
		a->spec.from.v[a->spec.from.n++].text = a->sender;
	return true;
}

static bool enters_namespace(char *const *argv)
{
	const char *program = basename(argv[0]);

	return !strcmp(program, "nsenter") ||
	       (!strcmp(program, "ip") && argv[1] && !strcmp(argv[1], "netns"));
}

static int inject(struct inject_args *a)
{
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	json_auto_t *no_match = NULL;
	int status;

	if (a->argv && a->dry_run && inject_spec__lacks_sender(&a->spec))
		return cli__error(
			EXIT_USAGE,
			"the sender is the command, which --dry-run does not start; add --from, or leave out --dry-run");
	if (a->argv && inject_spec__lacks_sender(&a->spec) && enters_namespace(a->argv))
		return cli__error(
			EXIT_USAGE,
			"the fault would follow the command into another network namespace only after its first packets; name that namespace, as in `--from netns:NAME`");
	if (a->argv && !a->dry_run && !fork_command(a, &status))
		return status;
	status = prepare(a, &e, &no_match);
	if (status)
		return status;
	status = add_backends(a, &e, &no_match);
	if (status)
		return status;
	if (a->dry_run)
		return check__show(e, no_match, a->run.json);
	e->endless = !inject_spec__duration(&a->spec);
	a->run.endless = e->endless && !a->argv;
	a->run.text = a->text;
	a->run.named = a->spec.name;
	a->run.no_match = no_match;
	a->run.labels = a->spec.faults.labels;
	/* A script waits for `chaos stop`, whose time is mostly the grace periods of the links. */
	if (a->detach && a->opts.rcu == DP_RCU_AUTO) {
		a->opts.rcu = DP_RCU_ON;
		/* A detached run has no terminal on which to report it. */
		if (!cli_quiet)
			fputs("chaos: the host-wide /sys/kernel/rcu_expedited may be set while attaching and detaching (disable with --rcu-expedited off)\n",
			      stderr);
	}
	return a->detach ? inject__detach(e, &a->opts, &a->run) : inject__run(e, &a->opts, &a->run);
}

static int command(int argc, char **argv)
{
	const struct argp *argp = build_argp();
	struct inject_args a = {.options = argp->options,
				.spec = {.match = json_object(),
					 .extra = json_object(),
					 .seed = cli__random_seed()}};
	struct inject_spec *spec = &a.spec;
	const uint64_t random_seed = spec->seed;
	int status;

	fault_args__init(&spec->faults);
	fault_args__init(&spec->reverse);
	a.faults = &spec->faults;
	a.argv = split_command(&argc, argv);
	/* Parse in order, because a flag applies to the fault before it. */
	cli__parse_with(argp, argc, argv, ARGP_IN_ORDER, &a);
	/* A fault that replaces another must select the same connections and targets. */
	if (spec->name && spec->seed == random_seed)
		spec->seed = (uint32_t)hash__string(spec->name);
	status = inject(&a);
	fault_args__reset(&spec->faults);
	fault_args__reset(&spec->reverse);
	json_decref(spec->match);
	json_decref(spec->extra);
	json_decref(spec->from.backends);
	json_decref(spec->to.backends);
	json_decref(spec->isolate.backends);
	json_decref(spec->to.ports);
	json_decref(spec->isolate.ports);
	free(a.text);
	return status;
}

/* clang-format off */
static const struct foreign_spelling foreign_options[] = {
	{"-d", "use `--for 30s`, or --detach"},
	{"--time --latency", "give the value after the fault, as in `delay 100ms`"},
	{"--percent --probability", "give the value after the fault, as in `loss 5%`"},
	{"--interval", "use `--every 10s --for 2s`"},
	{"--target --upstream --dst --destination --container --name", "use `--to container:db`"},
	{"--source --src", "use `--from container:web`"},
	{"-i --interface --dev --device", "use `--from interface:eth0`"},
	{"-n --namespace -l --selector --label", "use `--to pods:shop/app=web`"},
	{"--toxicity", "use `--connections 50%`"},
	{"--downstream --stream --ingress", "use `--direction from`, or both"},
	{"-p --egress-port --ingress-port", "use `--port 5432`"},
	{"--protocol", "use `--proto tcp`"},
	{"--exclude", "use `--not cidr:10.0.0.7`"},
	{"-f --file --filename --config", "use `chaos run FILE`"},
	{0},
};
/* clang-format on */

const struct command cmd_inject = {
	.name = "inject",
	.args = "FAULT...",
	.summary = "inject faults now, until --for has passed or Ctrl-C",
	.build_argp = build_argp,
	.examples = {{"Run a test suite while the database is slow",
		      "chaos inject delay 200ms --to compose:shop/db -- pytest"},
		     {"Separate two containers for half a minute",
		      "chaos inject partition --from container:web --to container:db --for 30s"}},
	.foreign = foreign_options,
	.run = command,
};
