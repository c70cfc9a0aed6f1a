// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"

#include "inject/datapath/dataplane.h"
#include "lib/clock.h"
#include "run/registry.h"
#include "run/remote/agent.h"

enum { STOP_TIMEOUT_S = 15, EXIT_TIMEOUT_S = 3 };

struct clear_args {
	bool crashed, force;
};

static const struct argp_option options[] = {
	{"crashed", CLI_INTO(struct clear_args, crashed), NULL, 0,
	 "only clean up after crashed runs; active runs continue"},
	{"force", CLI_INTO(struct clear_args, force), NULL, 0,
	 "also kill runs that are writing their report"},
	CLI_SSH_OPTION,
	{0},
};

/*
 * Skip runs that are writing their reports: their faults have ended, and they exit by themselves.
 */
static size_t skip_reporting(struct registry_entry *list, size_t n)
{
	size_t kept = 0;

	for (size_t i = 0; i < n; i++) {
		if (!list[i].alive || !registry__is_reporting(&list[i])) {
			list[kept++] = list[i];
			continue;
		}
		printf("%s: its faults have ended; it is writing its report\n", list[i].id);
		json_decref(list[i].info);
	}
	return kept;
}

/*
 * Send all runs a stop request, then wait for them with one shared timeout. A run that does not
 * exit (SIGSTOP, a hung disk) is killed, which also ends its faults and its lab. Returns how many
 * remain; only those are still marked alive in @list.
 */
static unsigned int stop_runs(struct registry_entry *list, size_t n, bool force,
			      unsigned int *ret_ended)
{
	int64_t stop_deadline = clock__now() + STOP_TIMEOUT_S * NS_PER_S, exit_deadline;
	_cleanup_free_ bool *requested = xcalloc(n + 1, sizeof(*requested));
	unsigned int remaining = 0, ended = 0;
	bool killed = false;
	struct error err;

	for (size_t i = 0; i < n; i++) {
		json_t *response = list[i].alive ? registry__request(&list[i], "stop", &err) : NULL;

		requested[i] = response != NULL;
		json_decref(response);
	}
	for (size_t i = 0; i < n; i++)
		if (list[i].alive &&
		    (!requested[i] ||
		     registry__wait_exit(&list[i], stop_deadline - clock__now()) < 0) &&
		    (force || !registry__is_reporting(&list[i])))
			killed |= !registry__kill(&list[i]);
	/* A killed run releases its BPF links, which takes long on a busy host. */
	exit_deadline = clock__now() + (killed ? STOP_TIMEOUT_S : EXIT_TIMEOUT_S) * NS_PER_S;
	for (size_t i = 0; i < n; i++) {
		if (!list[i].alive)
			continue;
		list[i].alive = registry__wait_exit(&list[i], exit_deadline - clock__now()) < 0;
		if (list[i].alive)
			fprintf(stderr, "chaos: run `%s` of user %u %s\n", list[i].id,
				(unsigned int)list[i].owner.uid,
				registry__is_reporting(&list[i])
					? "has ended its faults and is still writing its report"
					: "cannot be killed");
		remaining += list[i].alive;
		ended += !list[i].alive;
	}
	*ret_ended = ended;
	return remaining;
}

static void print_directory(const char *path, bool removed)
{
	if (removed)
		printf("%s: removed, since it has no record\n", path);
	else
		printf("%s: kept for `chaos report --fetch`; delete it if its run is not needed\n",
		       path);
}

static const struct argp argp = {
	options,
	cli__parse_option,
	"",
	"Stops all runs, killing those that do not respond, and cleans up after crashed runs.",
};

static int command(int argc, char **argv)
{
	struct registry_entry *list = NULL;
	unsigned int filters = 0, runs = 0, n_crashed = 0;
	struct error err = {0};
	struct clear_args a = {0};
	size_t n = 0;
	int status;

	cli__parse(&argp, argc, argv, &a);
	status = cli__need_privileges(CAPS_CLEAR);
	if (status)
		return status;
	/* Continue after an error, since stale filters can still be removed. */
	status = cli__list_runs(&list, &n);
	if (!a.force)
		n = skip_reporting(list, n);
	for (size_t i = 0; i < n; i++)
		n_crashed += !list[i].alive;
	if (!a.crashed && stop_runs(list, n, a.force, &runs))
		status = EXIT_RUNTIME;
	for (size_t i = 0; i < n; i++)
		if (!list[i].alive)
			registry__remove_stale(&list[i]);
	registry__free_list(list, n);
	n_crashed += dataplane__clear_pins();
	if (dataplane__clear_stale(&filters, &err) < 0)
		status = cli__fail(EXIT_RUNTIME, &err);
	ssh_agent__clear(print_directory);
	printf("ended %u run%s; cleaned up %u crashed run%s and %u filter%s\n", runs,
	       runs == 1 ? "" : "s", n_crashed, n_crashed == 1 ? "" : "s", filters,
	       filters == 1 ? "" : "s");
	return status;
}

const struct command cmd_clear = {
	.name = "clear",
	.args = "",
	.summary = "stop all runs and clean up after crashed ones",
	.argp = &argp,
	.examples = {{"End all runs, and remove what they have left", "chaos clear"},
		     {"Clean up only after runs that have crashed", "chaos clear --crashed"}},
	.run = command,
};
