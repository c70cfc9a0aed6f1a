// SPDX-License-Identifier: GPL-2.0-only
#include "cli/check/check.h"
#include "cli/cli.h"

#include "inject/selection/plan.h"
#include "lib/json.h"
#include "run/remote/coordinator.h"
#include "spec/faults/endpoint_set.h"

struct check_args {
	struct cli_files files;
	struct cli_settings set;
	bool json, allow_host;
	struct cluster_check cluster;
};

static const struct argp_option options[] = {
	CLI_EXAMPLE_OPTION(struct check_args, files.example),
	CLI_SET_OPTION(struct check_args, set),
	{"json", CLI_INTO(struct check_args, json), NULL, 0, "print JSON"},
	{"allow-host", CLI_INTO(struct check_args, allow_host), NULL, 0,
	 "allow faults in the network namespace of chaos itself"},
	{"kubeconfig", CLI_INTO(struct check_args, cluster.kubeconfig), "FILE", 0,
	 "resolve the selectors in the cluster of this kubeconfig", 1},
	{"context", CLI_INTO(struct check_args, cluster.context), "NAME", 0,
	 "kubeconfig context (default: the current context)", 1},
	{"namespace", CLI_INTO(struct check_args, cluster.ns), "NAME", 0,
	 "Kubernetes namespace, if the file has none", 1},
	{0},
};

static json_t *fault_json(const struct plan *p, size_t i, const json_t *no_match)
{
	const struct fault *f = &p->e->faults[i];
	const struct only_if *o = &f->only_if;
	json_t *windows = json_array();
	char description[512], event[128];

	for (size_t j = 0; j < p->windows[i].n; j++)
		json_array_append_new(windows,
				      json_pack("[f,f]", (double)p->windows[i].v[j].start_ns / 1e9,
						(double)p->windows[i].v[j].end_ns / 1e9));
	return json_pack("{s:s,s:s*,s:o,s:s,s:o,s:o,s:o*,s:s*}", "fault", f->name, "after",
			 fault__describe_trigger(f, event, sizeof(event)), "parts",
			 fault__types_json(f), "what",
			 fault__describe(f, description, sizeof(description)), "windows_s", windows,
			 "edges", plan__edges(p, i), "only_if",
			 o->resource ? json_sprintf("%s is a %s of %s", o->endpoint,
						    fault_role_names[o->role], o->resource)
				     : NULL,
			 "may_hit_nothing", cli__format_no_match(no_match, f->name));
}

/* @no_match is the result of cli__no_match_reasons(). */
static json_t *describe(const struct experiment *e, const struct plan *p, const json_t *no_match)
{
	json_t *endpoints = json_array(), *faults = json_array(), *exempt = json_array();

	for (size_t i = 0; i < e->n_endpoints; i++)
		if (e->endpoints[i].n_selectors)
			json_array_append_new(endpoints, check_members__json(p, i));
	for (size_t i = 0; i < e->n_faults; i++)
		json_array_append_new(faults, fault_json(p, i, no_match));
	for (size_t i = 0; i < p->dp.n_exempts; i++)
		json_array_append_new(exempt, json_string(p->dp.exempts[i].what));
	return json_pack("{s:s,s:s,s:I,s:f,s:b,s:o,s:o,s:o}", "file", e->file, "name", e->name,
			 "seed", (json_int_t)e->seed, "duration_s", (double)e->duration_ns / 1e9,
			 "until_stopped", e->until_stopped, "endpoints", endpoints, "faults",
			 faults, "exempt", exempt);
}

/*
 * True if element @i is among the first @max. At the first one that is not, prints how many are
 * omitted.
 */
static bool is_shown(const json_t *list, size_t i, size_t max)
{
	if (i == max)
		printf(" and %zu more", json_array_size(list) - i);
	return i < max;
}

/* Print in seconds, with enough digits that even a run of 30 days needs no exponent. */
static void print_window(const json_t *w, bool until_stopped)
{
	if (until_stopped)
		printf(" until stopped");
	else
		printf(" %.10g-%.10g s", json_real_value(json_array_get(w, 0)),
		       json_real_value(json_array_get(w, 1)));
}

static void print_faults(const json_t *list, bool until_stopped)
{
	json_t *f, *x;
	size_t i, j;

	json_array_foreach(list, i, f) {
		const json_t *windows = json_object_get(f, "windows_s");
		const json_t *edges = json_object_get(f, "edges");

		printf("  %s: %s\n    when:", json__text(f, "fault", NULL),
		       json__text(f, "what", NULL));
		x = json_object_get(f, "after");
		if (x)
			printf(" after %s; if that happened immediately,", json_string_value(x));
		json_array_foreach(windows, j, x)
			if (is_shown(windows, j, 8))
				print_window(x, until_stopped);
		x = json_object_get(f, "only_if");
		if (x)
			printf("\n    only if: %s", json_string_value(x));
		if (json_array_size(edges))
			printf("\n    packets:");
		json_array_foreach(edges, j, x)
			if (is_shown(edges, j, 12))
				printf(" %s->%s", json_string_value(json_array_get(x, 0)),
				       json_string_value(json_array_get(x, 1)));
		printf("\n");
		x = json_object_get(f, "may_hit_nothing");
		if (x)
			printf("    may hit nothing: %s\n", json_string_value(x));
	}
}

static void print(const json_t *d)
{
	const json_t *x;
	size_t i;
	bool until_stopped = json_is_true(json_object_get(d, "until_stopped"));

	printf("%s: %s, seed %llu, ", json__text(d, "file", NULL), json__text(d, "name", NULL),
	       (unsigned long long)json__integer(d, "seed", 0));
	if (until_stopped)
		printf("until stopped\n");
	else
		printf("%.10g s\n", json__number(d, "duration_s", 0));
	printf("endpoints\n");
	check_members__print(json_object_get(d, "endpoints"));
	printf("faults\n");
	print_faults(json_object_get(d, "faults"), until_stopped);
	json_array_foreach(json_object_get(d, "exempt"), i, x)
		printf("%s%s", i ? ", " : "exempt: ", json_string_value(x));
	printf("%sNothing was touched.\n", i ? "\n" : "");
}

/* Replaces the members of @endpoint by those that the machines of its selectors have found. */
static void add_remote_members(const struct experiment *e, const json_t *machines, json_t *endpoint)
{
	const struct endpoint *ep = experiment__endpoint(e, json__text(endpoint, "endpoint", ""));
	char text[512];

	for (size_t i = 0; i < ep->n_selectors; i++) {
		const struct selector *s = &ep->selectors[i];
		const json_t *remote = json_object_get(machines, selector__machine(s) ?: "");
		json_t *member = json_array_get(
			json_object_get(
				json_object_get(json_object_get(remote, "endpoints"), ep->name),
				"members"),
			i);

		if (!member)
			continue;
		if (s->ssh) {
			json_object_set_new(member, "ssh", json_string(s->ssh));
			json_object_set_new(member, "match",
					    json_string(selector__describe(s, text, sizeof(text))));
			json_object_set_new(member, "where",
					    json_string(s->whole_machine ? "a whole machine"
									 : "on that machine"));
		}
		json_array_set(json_object_get(endpoint, "members"), i, member);
	}
}

/* Checks @e on its machines, and adds what they have found to its description @d. */
static int check_machines(const struct experiment *e, json_t *d, struct error *err)
{
	json_auto_t *machines = NULL, *seen = json_object();
	int status = coordinator__check(e, &machines, err);
	json_t *exempt = json_array(), *x, *what;
	const char *name;
	size_t i;

	json_object_set_new(d, "exempt", exempt);
	if (status)
		return status;
	json_array_foreach(json_object_get(d, "endpoints"), i, x)
		add_remote_members(e, machines, x);
	json_object_foreach(machines, name, x)
		json_array_foreach(json_object_get(x, "exempt"), i, what)
			if (json_is_string(what))
				json_object_set(seen, json_string_value(what), what);
	json_object_foreach(seen, name, what)
		json_array_append(exempt, what);
	return 0;
}

/* Returns an exit status, after printing the error. */
static int build_description(const struct experiment *e, const json_t *no_match, json_t **ret)
{
	_cleanup_(cleanup_plan) struct plan *p = NULL;
	json_auto_t *d = NULL;
	struct error err = {0};
	int status;

	if (plan__build(e, NULL, NULL, &p, &err) < 0 ||
	    (!e->has_lab && !e->has_ssh && dataplane__check(&p->dp, &err) < 0))
		return cli__fail(EXIT_USAGE, &err);
	d = describe(e, p, no_match);
	status = e->has_ssh ? check_machines(e, d, &err) : 0;
	if (status)
		return cli__fail(status, &err);
	*ret = TAKE_PTR(d);
	return 0;
}

int check__show(const struct experiment *e, const json_t *no_match, bool json)
{
	json_auto_t *d = NULL;
	int status = build_description(e, no_match, &d);

	if (status)
		return status;
	if (json)
		cli__print_json(d);
	else
		print(d);
	return 0;
}

static int check_file(const char *path, const struct check_args *a, json_t *out)
{
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	json_auto_t *no_match = NULL;
	const struct experiment_mode mode = {.set = a->set.v, .members = cli__members};
	struct error err = {0};
	json_t *d = NULL;
	int status;

	if (cli__load(path, a->files.example, cli__random_seed(), &mode, &e, &err) < 0)
		return cli__fail(EXIT_USAGE, &err);
	e->allow_host |= a->allow_host;
	if (cli__precheck(e, NULL, &no_match, &err))
		return cli__fail(EXIT_USAGE, &err);
	status = build_description(e, no_match, &d);
	if (status)
		return status;
	if (a->json) {
		json_array_append_new(out, d);
	} else {
		print(d);
		json_decref(d);
	}
	return 0;
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	const struct check_args *a = state->input;

	if (key == ARGP_KEY_NO_ARGS &&
	    (a->cluster.kubeconfig || a->cluster.context || a->cluster.ns))
		return 0;
	return cli__parse_files(key, arg, state);
}

static const struct argp argp = {
	options,
	parse,
	"FILE...\n--kubeconfig FILE",
	"Validates experiment files and shows what each would affect, when, and by which mechanism, without changing anything."
	"\vWith a cluster and no experiment, it reports whether each Chaos Mesh object there would run the same, differently or not at all.",
};

static int command(int argc, char **argv)
{
	struct check_args a = {0};
	json_auto_t *out = json_array();
	int status = 0;
	bool in_cluster;

	cli__parse(&argp, argc, argv, &a);
	a.cluster.json = a.json;
	a.cluster.set = a.set.v;
	in_cluster = a.cluster.kubeconfig || a.cluster.context || a.cluster.ns;
	if (a.files.example && in_cluster)
		return cli__error(EXIT_USAGE, CLI_EXAMPLE_IN_CLUSTER);
	if (!a.files.n)
		return check_cluster__objects(&a.cluster);
	for (size_t i = 0; i < a.files.n; i++) {
		int r = in_cluster ? check_cluster__file(a.files.v[i], &a.cluster, out)
				   : check_file(a.files.v[i], &a, out);

		if (r)
			status = r;
	}
	if (a.json)
		cli__print_json(out);
	return status;
}

/* clang-format off */
static const struct foreign_spelling foreign_options[] = {
	{"-f --file --filename --config", "the file is an operand, as in `chaos check FILE`"},
	{"--dry-run", "leave it out: `chaos check FILE` changes nothing"},
	{"-n", "use `--namespace shop`"},
	{"-o --output --format", "use `--json`"},
	{0},
};
/* clang-format on */

const struct command cmd_check = {
	.name = "check",
	.args = "FILE...",
	.summary = "validate experiments and show what they would affect",
	.argp = &argp,
	.examples = {{"Show what an experiment would affect", "chaos check first.yaml"},
		     {"Read the experiment from standard input", "chaos init | chaos check -"}},
	.foreign = foreign_options,
	.run = command,
};
