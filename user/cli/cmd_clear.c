// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"

#include "inject/datapath/dataplane.h"
#include "lib/clock.h"
#include "run/registry.h"

enum { STOP_LIMIT_S = 15, KILL_LIMIT_S = 3 };

struct clear_args {
	bool crashed, force;
};

static const struct argp_option options[] = {
	{"crashed", CLI_INTO(struct clear_args, crashed), NULL, 0,
	 "remove only what crashed runs have left"},
	{"force", CLI_INTO(struct clear_args, force), NULL, 0,
	 "also kill runs that write their report"},
	{0},
};

/* Leave out runs that write their reports: their faults have ended, and they end by themselves. */
static size_t leave_out_reporting(struct registry_entry *list, size_t n)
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
 * Ask all runs to stop, then wait for all of them together. A run that does not end (SIGSTOP, a
 * hanging disk) is killed, which also ends its faults and its lab. Returns how many are left; only
 * these stay alive in @list.
 */
static unsigned int end_runs(struct registry_entry *list, size_t n, bool force,
			     unsigned int *ret_ended)
{
	int64_t stop_end = clock__now() + STOP_LIMIT_S * NS_PER_S, kill_end;
	_cleanup_free_ bool *asked = xcalloc(n + 1, sizeof(*asked));
	unsigned int left = 0, ended = 0;
	struct error err;

	for (size_t i = 0; i < n; i++) {
		json_t *answer = list[i].alive ? registry__request(&list[i], "stop", &err) : NULL;

		asked[i] = answer != NULL;
		json_decref(answer);
	}
	for (size_t i = 0; i < n; i++)
		if (list[i].alive &&
		    (!asked[i] || registry__wait_exit(&list[i], stop_end - clock__now()) < 0) &&
		    (force || !registry__is_reporting(&list[i])))
			registry__kill(&list[i]);
	kill_end = clock__now() + KILL_LIMIT_S * NS_PER_S;
	for (size_t i = 0; i < n; i++) {
		if (!list[i].alive)
			continue;
		list[i].alive = registry__wait_exit(&list[i], kill_end - clock__now()) < 0;
		if (list[i].alive)
			fprintf(stderr, "chaos: run `%s` of user %u %s\n", list[i].id,
				(unsigned int)list[i].at.uid,
				registry__is_reporting(&list[i])
					? "has ended its faults, and still writes its report"
					: "cannot be ended");
		left += list[i].alive;
		ended += !list[i].alive;
	}
	*ret_ended = ended;
	return left;
}

static int command(int argc, char **argv)
{
	static const struct argp argp = {
		options, cli__take, "", "Ends every run, and removes what crashed runs have left."};
	struct registry_entry *list = NULL;
	unsigned int filters = 0, runs = 0, directories = 0;
	struct error err = {0};
	struct clear_args a = {0};
	size_t n = 0;
	int status;

	cli__parse(&argp, argc, argv, &a);
	status = cli__need_privileges(CAPS_CLEAR);
	if (status)
		return status;
	status = cli__list_runs(&list, &n); /* on error continue: filters can still be found */
	if (!a.force)
		n = leave_out_reporting(list, n);
	for (size_t i = 0; i < n; i++)
		directories += !list[i].alive;
	if (!a.crashed && end_runs(list, n, a.force, &runs))
		status = EXIT_RUNTIME;
	for (size_t i = 0; i < n; i++)
		if (!list[i].alive)
			registry__remove_stale(&list[i]);
	registry__free_list(list, n);
	directories += dataplane__clear_pins();
	if (dataplane__clear_stale(&filters, &err) < 0)
		status = cli__fail(EXIT_RUNTIME, &err);
	printf("ended %u run%s; removed the rest of %u crashed one%s and %u filter%s\n", runs,
	       runs == 1 ? "" : "s", directories, directories == 1 ? "" : "s", filters,
	       filters == 1 ? "" : "s");
	return status;
}

const struct command cmd_clear = {"clear", "",
				  "end every run, and remove what crashed runs have left", command};
