// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"

#include "cli/inject/experiment.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/str/suggest.h"
#include "run/registry.h"

#include <string.h>

struct stop_args {
	const char *run;
	bool all;
};

static const struct argp_option options[] = {
	{"all", CLI_INTO(struct stop_args, all), NULL, 0, "stop all runs"},
	CLI_SSH_OPTION,
	{0},
};

/* Print the hits of each fault from the run's last status: "; loss: 12 packets were dropped". */
static void print_effects(const json_t *status)
{
	const json_t *f;
	size_t i;

	json_array_foreach(json_object_get(status, "faults"), i, f)
		printf("; %s: %s", json__text(f, "name", ""), json__text(f, "effects", ""));
}

/* A detached run has had no terminal on which to say that its fault was not as requested. */
static void print_warnings(const char *id, const json_t *status)
{
	const json_t *x;
	size_t i;

	fflush(stdout);
	json_array_foreach(json_object_get(status, "warnings"), i, x)
		log_warn("%s: %s", id, json_string_value(x) ?: "");
}

static int stop_one(const struct registry_entry *s)
{
	json_auto_t *response = NULL;
	struct error err = {0};

	if (registry__is_reporting(s)) {
		printf("%s: its faults have ended; it is writing its report\n", s->id);
		return 0;
	}
	if (registry__stop(s, &response, &err))
		return cli__fail(EXIT_RUNTIME, &err);
	printf("%s: ended", s->id);
	print_effects(response);
	if (json__text(s->info, "node", NULL) &&
	    json_array_size(json_object_get(response, "faults")))
		printf("; these are only the counts of this machine, and each machine of the run has its own");
	printf("\n");
	print_warnings(s->id, response);
	return 0;
}

/* A run is named by its ID, or by the name of its experiment, which `inject --name` sets. */
static bool is_named(const struct registry_entry *s, const char *run)
{
	return !strcmp(s->id, run) || !strcmp(json__text(s->info, "name", s->id), run);
}

/* An experiment that is named after a service may well have the name of a fault on that service. */
static bool is_named_fault(const struct registry_entry *s, const char *run)
{
	return run && s->alive && is_named(s, run) &&
	       !strcmp(json__text(s->info, "file", ""), INJECT_FILE);
}

static int no_such_run(const char *run, const struct registry_entry *list, size_t n)
{
	_cleanup_free_ const char **names = xcalloc(n + 1, sizeof(*names));
	char hint[HINT_SIZE];

	for (size_t i = 0; i < n; i++) {
		if (!is_named(&list[i], run))
			continue;
		return cli__error(
			EXIT_USAGE,
			"run `%s` has crashed; its faults have ended; `chaos clear --crashed` cleans up",
			run);
	}
	if (!n && geteuid() != 0) {
		cli__nothing_active();
		return EXIT_USAGE;
	}
	for (size_t i = 0; i < n; i++)
		names[i] = list[i].id;
	return cli__error(EXIT_USAGE, "no active run `%s`%s", run,
			  suggest__hint(run, names, n, hint));
}

static const struct argp argp = {
	options,
	cli__parse_operand,
	"[RUN]",
	"Stops a run and waits until the network is restored. RUN is a name from `chaos status`, or that of `chaos inject --name` or else of an experiment, which stops all its runs; it may be omitted if only one run is active.",
};

static int command(int argc, char **argv)
{
	struct stop_args a = {0};
	struct registry_entry *list = NULL;
	size_t n = 0, alive = 0, matched = 0;
	bool only_faults = false;
	int status = 0;

	cli__parse(&argp, argc, argv, &a);
	if (cli__list_runs(&list, &n))
		return EXIT_RUNTIME;
	for (size_t i = 0; i < n; i++) {
		alive += list[i].alive;
		only_faults |= is_named_fault(&list[i], a.run);
	}
	if (!a.run && !a.all && alive > 1) {
		fprintf(stderr, "chaos: %zu runs are active; name one (chaos status), or --all\n",
			alive);
		status = EXIT_USAGE;
	} else {
		for (size_t i = 0; i < n; i++) {
			if (!list[i].alive || (a.run && !is_named(&list[i], a.run)) ||
			    (only_faults && !is_named_fault(&list[i], a.run)))
				continue;
			matched++;
			if (stop_one(&list[i]))
				status = EXIT_RUNTIME;
		}
		if (!matched && a.run)
			status = no_such_run(a.run, list, n);
		else if (!matched)
			status = cli__nothing_active();
	}
	registry__free_list(list, n);
	return status;
}

const struct command cmd_stop = {
	.name = "stop",
	.args = "[RUN]",
	.summary = "stop a run",
	.argp = &argp,
	.examples = {{"End the only active run", "chaos stop"},
		     {"End all runs", "chaos stop --all"}},
	.run = command,
};
