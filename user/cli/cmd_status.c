// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "cli/status.h"

struct status_args {
	bool json;
};

static const struct argp_option options[] = {
	{"json", CLI_INTO(struct status_args, json), NULL, 0, "print JSON"},
	{0},
};

/*
 * A run that is writing its report does not respond to requests, but has left its status in a file.
 */
static json_t *query_status(const struct registry_entry *s)
{
	struct error err;

	if (!s->alive)
		return NULL;
	return registry__is_reporting(s) ? registry__published(s, REGISTRY_LIVE)
					 : registry__request(s, "status", &err);
}

/* List at most this many crashed runs, so that they do not hide the active ones. */
#define CRASHED_LISTED 5

static const struct argp argp = {
	options,
	cli__parse_option,
	"",
	"Shows active runs and how many packets each fault has hit.",
};

static int command(int argc, char **argv)
{
	struct registry_entry *list = NULL;
	json_auto_t *out = json_array();
	struct status_args a = {0};
	size_t n = 0, crashed = 0;
	int r = 0;

	cli__parse(&argp, argc, argv, &a);
	if (cli__list_runs(&list, &n))
		return EXIT_RUNTIME;
	for (size_t i = 0; i < n; i++) {
		json_auto_t *status = query_status(&list[i]);

		if (a.json)
			json_array_append_new(out,
					      json_pack("{s:s,s:I,s:b,s:O*,s:O*}", "id", list[i].id,
							"user", (json_int_t)list[i].owner.uid,
							"alive", list[i].alive, "info",
							list[i].info, "status", status));
		else if (list[i].alive || ++crashed <= CRASHED_LISTED)
			status__print(stdout, &list[i], status);
	}
	if (crashed > CRASHED_LISTED)
		printf("%zu more runs have crashed\n", crashed - CRASHED_LISTED);
	if (a.json)
		cli__print_json(out);
	else if (!n)
		r = cli__nothing_active();
	registry__free_list(list, n);
	return r;
}

const struct command cmd_status = {
	.name = "status",
	.args = "",
	.summary = "show active runs and their faults",
	.argp = &argp,
	.run = command,
};
