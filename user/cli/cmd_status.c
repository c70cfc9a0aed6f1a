// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "cli/cmd_status.h"
#include "cli/printable.h"

#include "lib/json.h"

#include <string.h>
#include <unistd.h>

struct status_args {
	bool json;
};

static const struct argp_option options[] = {
	{"json", CLI_INTO(struct status_args, json), NULL, 0, "print JSON"},
	CLI_SSH_OPTION,
	{0},
};

/* A field that is missing from the response is printed as "?". */
static const char *escaped_field(const json_t *object, const char *key, char *buf, size_t size)
{
	const char *s = json__text(object, key, NULL);

	return printable__escape(s ?: "?", false, buf, size);
}

static void print_faults(FILE *out, const json_t *status)
{
	char name[128], effects[512];
	json_t *f;
	size_t i;

	json_array_foreach(json_object_get(status, "faults"), i, f) {
		fprintf(out, "  %-20s %-8s ", escaped_field(f, "name", name, sizeof(name)),
			json_is_true(json_object_get(f, "active")) ? "ACTIVE" : "off");
		if (!json_is_null(json_object_get(f, "matched")))
			fprintf(out, "%lld matched, ", (long long)json__integer(f, "matched", 0));
		fprintf(out, "%s\n", escaped_field(f, "effects", effects, sizeof(effects)));
	}
}

/* Format " (user 1000)" for a run of another user. */
static const char *owner_suffix(const struct registry_entry *s, char *buf, size_t size)
{
	buf[0] = 0;
	if (s->owner.uid != geteuid())
		snprintf(buf, size, " (user %u)", (unsigned int)s->owner.uid);
	return buf;
}

void status__print(FILE *out, const struct registry_entry *s, const json_t *status)
{
	const json_t *duration = json_object_get(status, "duration_s");
	int pid = (int)registry__pid(s->info);
	char id[256], phase[64], user[32];

	printable__escape(s->id, false, id, sizeof(id));
	owner_suffix(s, user, sizeof(user));
	if (!s->alive) {
		/* Its clsact filters remain, but have no effect. */
		fprintf(out,
			"%s%s  crashed; its faults have ended; `chaos clear --crashed` cleans up\n",
			id, user);
		return;
	}
	if (!status) {
		fprintf(out,
			"%s%s  pid %d  does not respond (stopped?); its faults end by their own deadlines\n",
			id, user, pid);
		return;
	}
	escaped_field(status, "phase", phase, sizeof(phase));
	fprintf(out, "%s%s  pid %d  %s  %.1f s", id, user, pid,
		!strcmp(phase, PHASE_REPORT) ? "writing its report" : phase,
		json__number(status, "t_s", 0));
	if (json_is_number(duration))
		fprintf(out, " of %.0f s", json_number_value(duration));
	fprintf(out, "\n");
	print_faults(out, status);
	if (json__text(s->info, "node", NULL) && json_array_size(json_object_get(status, "faults")))
		fprintf(out,
			"  these are only the counts of %s; each machine of the run has its own\n",
			escaped_field(s->info, "node", id, sizeof(id)));
}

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

/* clang-format off */
static const struct foreign_spelling foreign_options[] = {
	{"-o --output --format", "use `--json`"},
	{0},
};
/* clang-format on */

const struct command cmd_status = {
	.name = "status",
	.args = "",
	.summary = "show active runs and their faults",
	.argp = &argp,
	.examples = {{"Show the active faults", "chaos status"},
		     {"The same for a script", "chaos status --json"}},
	.foreign = foreign_options,
	.run = command,
};
