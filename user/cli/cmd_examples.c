// SPDX-License-Identifier: GPL-2.0-only
/* cmd_examples.c: lists the embedded examples, or writes the files of one. */
#include "cli/cli.h"
#include "cli/examples.h"

#include "lab/lab.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/text.h"
#include "spec/options/yaml.h"
#include "systems/system.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

struct examples_args {
	const char *name, *out;
	bool json;
};

static const struct argp_option options[] = {
	{"out", CLI_INTO(struct examples_args, out), "DIR", 0,
	 "with NAME: write the files there (default: the current directory)"},
	{"json", CLI_INTO(struct examples_args, json), NULL, 0,
	 "print the list as JSON, with descriptions and variables"},
	{0},
};

/* ---- the list ---- */

static void add_once(json_t *list, const char *text)
{
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x)
		if (!strcmp(json_string_value(x), text))
			return;
	json_array_append_new(list, json_string(text));
}

/* A program that Debian lacks has a sentence instead of a package, and is listed by its name. */
static const char *package_name(const struct lab_dependency *dep)
{
	return strchr(dep->package, ' ') ? dep->program : dep->package;
}

static void add_library(json_t *list, const char *system, bool only_missing)
{
	const char *package = system__library_package(system);
	struct error err = {0};

	if (package && (!only_missing || system__load(system, &err)))
		add_once(list, package);
}

static json_t *packages(const struct experiment *e, bool only_missing)
{
	json_t *list = json_array();

	for (const struct lab_node *n = e->nodes; n < e->nodes + e->n_nodes; n++)
		for (size_t i = 0; i < n->n_needs; i++)
			if (!only_missing || !lab_dependency__is_installed(&n->needs[i]))
				add_once(list, package_name(&n->needs[i]));
	for (size_t i = 0; i < e->n_workloads; i++)
		add_library(list, e->workloads[i].system, only_missing);
	for (size_t i = 0; i < e->n_probes; i++)
		add_library(list, e->probes[i].health.exchange.sql.system, only_missing);
	return list;
}

/* The parsed experiment has neither annotations nor variables, so they are read from the tree. */
static json_t *describe(const struct example_file *f, const struct experiment *e)
{
	_cleanup_(yaml__reset) struct yaml y = {0};
	const struct yaml_node *annotations, *risk, *target, *vars;
	json_t *names = json_array();
	struct pos pos;

	yaml__parse(f->text, strlen(f->text), &y, &pos, NULL);
	annotations = yaml__get(yaml__get(y.root, "metadata"), "annotations");
	risk = yaml__get(annotations, "risk");
	target = yaml__get(annotations, "target");
	vars = yaml__get(yaml__get(y.root, "spec"), "vars");
	for (size_t i = 0; vars && i < vars->n; i += 2)
		json_array_append_new(names, json_string(vars->items[i]->text));
	return json_pack("{s:s,s:s,s:s?,s:s?,s:b,s:f,s:o,s:o,s:o,s:s?}", "name", e->name, "risk",
			 risk ? risk->text : "Other", "description", e->description, "cure",
			 e->cure, "has_cure", !!yaml__get(vars, "cure"), "duration_s",
			 (double)e->duration_ns / NS_PER_S, "vars", names, "needs",
			 packages(e, false), "missing", packages(e, true), "target",
			 target ? target->text : NULL);
}

static void print_example(const json_t *x)
{
	const json_t *package, *absent;
	size_t i, k;

	printf("  %-27s %3.0f s  %-4s ", json__text(x, "name", ""),
	       json__number(x, "duration_s", 0),
	       json_is_true(json_object_get(x, "has_cure")) ? "cure" : "");
	json_array_foreach(json_object_get(x, "needs"), i, package) {
		printf(" %s", json_string_value(package));
		json_array_foreach(json_object_get(x, "missing"), k, absent)
			if (json_equal(package, absent))
				printf("*");
	}
	if (json__text(x, "target", NULL))
		printf(" (acts on %s)", json__text(x, "target", ""));
	printf("\n");
}

static void print_list(const json_t *all)
{
	/* The most severe risks come first, and the others in the order in which they occur. */
	json_auto_t *risks = json_pack("[s,s,s]", "Lost writes", "Two leaders", "Never recovers");
	const json_t *risk, *x;
	bool missing = false;
	size_t i, k;

	json_array_foreach(all, i, x) {
		add_once(risks, json__text(x, "risk", ""));
		missing |= json_array_size(json_object_get(x, "missing")) > 0;
	}
	json_array_foreach(risks, k, risk) {
		printf("%s\n", json_string_value(risk));
		json_array_foreach(all, i, x)
			if (json_equal(risk, json_object_get(x, "risk")))
				print_example(x);
	}
	printf("\nEach line ends with the Debian packages or other programs that it needs%s.\n"
	       "The outcomes are those of the servers in Debian 12; other versions may behave differently.\n"
	       "  chaos run --example NAME                   runs one\n"
	       "  chaos run --example NAME --set cure=true   runs one that is marked `cure` with its fix\n"
	       "  chaos examples NAME                        writes its files, for editing\n",
	       missing ? "; * marks those that are not installed" : "");
}

static int list_examples(bool json)
{
	json_auto_t *all = json_array();

	for (const struct example_file *f = example_files; f->path; f++) {
		_cleanup_(cleanup_experiment) struct experiment *e = NULL;
		_cleanup_free_ char *name = examples__name(f);
		struct error err = {0};

		if (name && examples__load(name, 0, NULL, &e, &err))
			return cli__fail(EXIT_RUNTIME, &err);
		if (name)
			json_array_append_new(all, describe(f, e));
	}
	if (json)
		cli__print_json(all);
	else
		print_list(all);
	return 0;
}

/* ---- the files of one example ---- */

/* Examples that are called DIR-... share the files in DIR, as kafka-unclean-election does. */
static bool is_shared_with(const struct example_file *f, const char *name)
{
	const size_t n = strcspn(f->path, "/");

	return f->path[n] && !strncmp(f->path, name, n) && name[n] == '-';
}

static bool belongs_to(const struct example_file *f, const char *name)
{
	const size_t n = strlen(name);

	return !strncmp(f->path, name, n) && (f->path[n] == '/' || f->path[n] == '.');
}

static char *path_in(const char *dir, const char *path)
{
	return dir ? xasprintf("%s/%s", dir, path) : xstrdup(path);
}

static int write_file(char *path, const char *text)
{
	int r;

	/* If a directory cannot be created, creating the file reports it. */
	for (char *slash = path; (slash = strchr(slash + 1, '/'));) {
		*slash = '\0';
		mkdir(path, 0777);
		*slash = '/';
	}
	r = file__create(AT_FDCWD, path, text);
	if (r)
		return cli__error(EXIT_RUNTIME, "%s: %s", path, strerror(-r));
	if (!cli_quiet)
		printf("%s\n", path);
	return 0;
}

static int write_example(const struct examples_args *a)
{
	struct error err = {0};
	const struct example_file *experiment = examples__find(a->name, &err), *f;
	_cleanup_free_ char *name = experiment ? examples__name(experiment) : NULL;
	int status = 0;

	if (!name)
		return cli__fail(EXIT_USAGE, &err);
	/* The user may have edited one of them, so nothing is written if any exists. */
	for (f = example_files; f->path; f++) {
		_cleanup_free_ char *path = path_in(a->out, f->path);

		if (belongs_to(f, name) && !access(path, F_OK))
			return cli__error(EXIT_USAGE, "%s exists; remove it, or use --out DIR",
					  path);
	}
	for (f = example_files; f->path && !status; f++) {
		_cleanup_free_ char *path = path_in(a->out, f->path);

		/* Another example may have written a shared file already. */
		if (belongs_to(f, name) || (is_shared_with(f, name) && access(path, F_OK)))
			status = write_file(path, f->text);
	}
	return status;
}

static const struct argp argp = {
	options,
	cli__parse_operand,
	"[NAME]",
	"Lists the example experiments that are built in, by the failure that each is about, with their duration and the packages that they need. With NAME, writes the files of that example for editing; existing files are never replaced.",
};

static int command(int argc, char **argv)
{
	struct examples_args a = {0};

	cli__parse(&argp, argc, argv, &a);
	if (a.out && (!a.name || !*a.out))
		return cli__error(EXIT_USAGE, "--out needs a directory and the NAME of an example");
	if (a.json && a.name)
		return cli__error(EXIT_USAGE, "--json is for the list; omit it, or omit NAME");
	return a.name ? write_example(&a) : list_examples(a.json);
}

const struct command cmd_examples = {
	.name = "examples",
	.args = "[NAME]",
	.summary = "list the built-in example experiments, or write one for editing",
	.argp = &argp,
	.examples = {{"List the shipped experiments", "chaos examples"},
		     {"Run one of them", "chaos run --example redis-sentinel-split-brain"}},
	.run = command,
};
