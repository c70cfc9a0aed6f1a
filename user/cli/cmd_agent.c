// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"

#include "k8s/agent/agent.h"
#include "k8s/agent/archive/archive.h"
#include "k8s/agent/server/http.h"
#include "lib/clock.h"
#include "lib/units.h"

#include <limits.h>
#include <string.h>

enum {
	KEY_LEAD = 0x1000, /* options without a short form */
	KEY_LISTEN,
	KEY_ARCHIVE,
	KEY_KEEP_RUNS,
	KEY_KEEP_AGE,
	KEY_KEEP_SIZE,
	KEY_STDIO,
};

struct agent_args {
	struct agent_options opts;
	const char *kubeconfig, *context;
	bool archive, stdio, temporary, no_chaosmesh;
	const char *ssh_connection;
	enum dp_rcu_mode rcu;
	struct archive_limits keep;
};

static const struct argp_option options[] = {
	{"node", CLI_INTO(struct agent_args, opts.node), "NAME", 0,
	 "name of this node (default: $NODE_NAME or the hostname)"},
	{"dir", CLI_INTO(struct agent_args, opts.dir), "DIR", 0,
	 "directory for the runs of this node (default: /var/lib/chaos)"},
	{"pins", CLI_INTO(struct agent_args, opts.pins), "DIR", 0,
	 "pin BPF objects in this bpffs directory, so that faults stay active while the agent is replaced"},
	{"rcu-expedited", CLI_INTO(struct agent_args, rcu), "MODE", 0,
	 "expedite RCU grace periods host-wide while attaching and detaching: auto (default; means off), on or off. `on` interrupts all CPUs; with `off`, detaching takes about 30 ms per device"},
	{"lead", KEY_LEAD, "TIME", 0,
	 "lead time between scheduling a run and its start (default: 2s)"},
	{"listen", KEY_LISTEN, "ADDR:PORT", 0,
	 "address of the HTTP metrics and health endpoints, or `none` (default: :9797)"},
	{"namespace", CLI_INTO(struct agent_args, opts.ns), "NS", 0,
	 "handle only objects and pods in this namespace"},
	{"opt-in", CLI_INTO(struct agent_args, opts.opt_in), NULL, 0,
	 "select only pods in namespaces with the annotation netchaos.dev/inject=enabled"},
	{"chaosmesh", CLI_INTO(struct agent_args, opts.chaosmesh), "KINDS", 0,
	 "handle only these kinds of Chaos Mesh, such as NetworkChaos,DNSChaos (default: all)"},
	{"no-chaosmesh", CLI_INTO(struct agent_args, no_chaosmesh), NULL, 0,
	 "ignore Chaos Mesh objects; use this where Chaos Mesh itself is installed"},
	{"kubeconfig", CLI_INTO(struct agent_args, kubeconfig), "FILE", 0,
	 "kubeconfig for running outside the cluster"},
	{"context", CLI_INTO(struct agent_args, context), "NAME", 0,
	 "kubeconfig context (default: the current context)"},
	{"archive", KEY_ARCHIVE, "DIR", 0,
	 "instead of injecting faults, archive the reports of all runs in DIR and serve an index page"},
	{"keep-runs", KEY_KEEP_RUNS, "N", 0,
	 "with --archive: maximum number of reports (default: 1000)"},
	{"keep-age", KEY_KEEP_AGE, "TIME", 0, "with --archive: maximum age, such as 2160h"},
	{"keep-size", KEY_KEEP_SIZE, "SIZE", 0, "with --archive: maximum total size, such as 4GiB"},
	{"bucket", CLI_INTO(struct agent_args, keep.bucket), "URL", 0,
	 "with --archive: also upload each report to this S3 bucket, such as https://s3.eu-central-1.amazonaws.com/BUCKET/PREFIX (default: $CHAOS_BUCKET)"},
	/* Options with which the coordinator of an experiment with `ssh` starts its agents. */
	{"stdio", KEY_STDIO, "SSH_CONNECTION", OPTION_HIDDEN | OPTION_ARG_OPTIONAL,
	 "serve a coordinator on the standard input and output"},
	{"temporary", CLI_INTO(struct agent_args, temporary), NULL, OPTION_HIDDEN,
	 "remove this executable and its directory"},
	{0},
};

/* A node's name is a DNS subdomain. It becomes a key of the status and a part of other names. */
static bool is_node_name(const char *s)
{
	size_t n = strspn(s, "abcdefghijklmnopqrstuvwxyz0123456789.-");

	return n > 0 && n <= 253 && !s[n] && s[0] != '.' && s[0] != '-';
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	struct agent_args *a = state->input;

	switch (key) {
	case KEY_LEAD:
		if (units__duration(arg, &a->opts.lead_ns) < 0 || a->opts.lead_ns > 3600 * NS_PER_S)
			argp_error(state,
				   "--lead is a time up to 1h, such as 500ms or 2s, not `%s`", arg);
		return 0;
	case KEY_LISTEN:
		a->opts.listen = strcmp(arg, "none") != 0 ? arg : NULL;
		return 0;
	case KEY_STDIO:
		a->stdio = true;
		a->ssh_connection = arg;
		return 0;
	case KEY_ARCHIVE:
		a->opts.dir = arg;
		a->archive = true;
		return 0;
	case KEY_KEEP_RUNS:
		a->keep.runs = (size_t)cli__parse_count(state, "--keep-runs", arg, INT64_MAX);
		return 0;
	case KEY_KEEP_AGE:
		if (units__duration(arg, &a->keep.age_ns) < 0)
			argp_error(state, "--keep-age is a time such as 720h, not `%s`", arg);
		return 0;
	case KEY_KEEP_SIZE:
		if (units__size(arg, &a->keep.bytes) < 0)
			argp_error(state, "--keep-size is a size such as 4GiB, not `%s`", arg);
		return 0;
	case ARGP_KEY_ARG:
		argp_error(state, "`%s`: the agent takes options only", arg);
		return 0;
	default:
		return cli__parse_option(key, arg, state);
	}
}

/* Use the pod's service account inside a cluster; else, or if requested, a kubeconfig. */
static int find_cluster(struct agent_args *a, struct error *err)
{
	int r = -ENOENT;

	if (!a->kubeconfig && !a->context)
		r = kube_config__in_cluster(NULL, &a->opts.kube, err);
	if (r == -ENOENT)
		r = kube_config__load(a->kubeconfig, a->context, &a->opts.kube, err);
	return r;
}

static const struct argp argp = {
	options,
	parse,
	"",
	"Runs the Kubernetes node agent, which watches Experiments and Chaos Mesh objects and injects their faults on this node."
	"\v`kubectl apply -k chaos/k8s` deploys it on all nodes. See the guides kubernetes.md and agent.md.",
};

static int command(int argc, char **argv)
{
	struct agent_args a = {
		.opts = {.dir = "/var/lib/chaos", .listen = ":9797", .lead_ns = 2 * NS_PER_S},
		.keep = {.runs = 1000}};
	char host[HOST_NAME_MAX + 1] = "";
	struct error err = {0};
	int r;

	a.opts.node = getenv("NODE_NAME");
	a.opts.pod = getenv("POD_NAME");
	a.opts.memory_limit = strtoull(getenv("MEMORY_LIMIT") ?: "0", NULL, 10);
	a.keep.bucket = getenv("CHAOS_BUCKET");
	cli__parse(&argp, argc, argv, &a);
	if (a.stdio)
		return cli__serve_coordinator(a.ssh_connection, a.temporary);
	a.opts.expedite_rcu = a.rcu == DP_RCU_ON;
	if (!a.opts.node || !*a.opts.node) {
		gethostname(host, sizeof(host) - 1);
		a.opts.node = host;
	}
	if (!is_node_name(a.opts.node))
		return cli__error(
			EXIT_USAGE,
			"`%s` is not a valid node name; give --node NAME, as in `kubectl get nodes`",
			a.opts.node);
	if (a.opts.listen && http_server__check(a.opts.listen, &err) < 0) {
		err__prefix(&err, "--listen");
		return cli__fail(EXIT_USAGE, &err);
	}
	if (a.no_chaosmesh && a.opts.chaosmesh)
		return cli__error(EXIT_USAGE,
				  "both --chaosmesh and --no-chaosmesh; expected one of them");
	if (a.no_chaosmesh)
		a.opts.chaosmesh = "";
	if (a.opts.chaosmesh && agent__check_kinds(a.opts.chaosmesh, &err)) {
		err__prefix(&err, "--chaosmesh");
		return cli__fail(EXIT_USAGE, &err);
	}
	if (find_cluster(&a, &err) < 0)
		return cli__fail(EXIT_USAGE, &err);
	if (a.opts.kube.exec && !a.archive) {
		kube_config__reset(&a.opts.kube);
		return cli__error(
			EXIT_USAGE,
			"the kubeconfig has an `exec` plugin, which the agent cannot run in its sandbox; expected a token or a certificate");
	}
	a.opts.stop = cli__catch_signals(&a.opts.wake_fd);
	if (a.keep.bucket && !*a.keep.bucket)
		a.keep.bucket = NULL;
	r = a.archive ? archive__run(&a.opts, &a.keep, &err) : agent__run(&a.opts, &err);
	kube_config__reset(&a.opts.kube);
	return r < 0 ? cli__fail(EXIT_RUNTIME, &err) : 0;
}

const struct command cmd_agent = {
	.name = "agent",
	.args = "",
	.summary = "run the Kubernetes node agent",
	.argp = &argp,
	.examples = {{"Run the agent of one node outside the cluster",
		      "chaos agent --node worker-1 --kubeconfig admin.conf"},
		     {"Handle only the objects of one namespace",
		      "chaos agent --node worker-1 --namespace shop"}},
	.run = command,
};
