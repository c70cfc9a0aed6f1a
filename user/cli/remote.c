// SPDX-License-Identifier: GPL-2.0-only
/* remote.c: both ends of a command on another machine. */
#include "cli/check/check.h"
#include "cli/cli.h"

#include "lib/json.h"
#include "run/remote/agent.h"
#include "run/remote/coordinator.h"

#include <string.h>

/* ---- --ssh ---- */

static bool has_ssh_option(const struct command *command)
{
	for (const struct argp_option *o = command->argp ? command->argp->options : NULL;
	     o && (o->name || o->doc); o++)
		if (o->key == CLI_KEY_SSH)
			return true;
	return false;
}

/* Moves the machines of @argv to @machines. A selector such as ssh:db1/unit:etcd names one too. */
static int split_arguments(int argc, char **argv, json_t *machines, json_t *rest)
{
	for (int i = 1; i < argc; i++) {
		const char *machine = NULL, *arg = argv[i];
		_cleanup_(selector__reset) struct selector s = {0};
		struct error err = {0};

		if (!strcmp(arg, "--ssh")) {
			machine = i + 1 < argc ? argv[++i] : "";
		} else if (!strncmp(arg, "--ssh=", strlen("--ssh="))) {
			machine = arg + strlen("--ssh=");
		} else if (!strncmp(arg, "ssh:", strlen("ssh:"))) {
			if (selector__parse_short(arg, &s, &err))
				return cli__fail(EXIT_USAGE, &err);
			machine = s.ssh;
			/* The prefix is part of the machine if that is a URL. */
			arg += strncmp(arg, "ssh://", strlen("ssh://")) ? strlen("ssh:") : 0;
			if (!s.whole_machine)
				json_array_append_new(rest, json_string(arg + strlen(machine) + 1));
		} else {
			json_array_append_new(rest, json_string(arg));
			continue;
		}
		if (!selector__is_machine(machine))
			return cli__error(
				EXIT_USAGE,
				"--ssh: `%.64s` is not a machine; expected " MACHINE_FORMS,
				machine);
		json_array_append_new(machines, json_string(machine));
	}
	return 0;
}

/* With @documents, the output is JSON and is stored there by the name of the machine. */
static int run_on(const char *machine, const json_t *argv, bool heading, json_t *documents)
{
	json_auto_t *result = NULL;
	struct error err = {0};
	const char *out;
	int64_t status;

	if (coordinator__execute(machine, argv, &result, &err))
		return cli__fail(EXIT_RUNTIME, &err);
	out = json__text(result, "stdout", "");
	if (documents)
		json_object_set_new(documents, machine, json_loads(out, 0, NULL) ?: json_null());
	else if (heading)
		printf("==> %s <==\n%s", machine, out);
	else
		fputs(out, stdout);
	fflush(stdout);
	fputs(json__text(result, "stderr", ""), stderr);
	if (json__text(result, "error", NULL))
		cli__error(EXIT_RUNTIME, "%s: %s", machine, json__text(result, "error", NULL));
	status = json__integer(result, "exit", EXIT_RUNTIME);
	return status >= EXIT_PASS && status <= EXIT_RUNTIME ? (int)status : EXIT_RUNTIME;
}

int cli__run_remotely(const struct command *command, int argc, char **argv)
{
	json_auto_t *machines = json_array(), *rest = json_pack("[s]", command->name);
	json_auto_t *documents = NULL;
	const json_t *x;
	bool is_found = false;
	int worst;
	size_t i;

	if (!has_ssh_option(command))
		return -1;
	worst = split_arguments(argc, argv, machines, rest);
	if (worst || !json_array_size(machines))
		return worst ?: -1;
	json_array_foreach(rest, i, x)
		if (!documents && json_array_size(machines) > 1 &&
		    !strcmp(json_string_value(x), "--json"))
			documents = json_object();
	json_array_foreach(machines, i, x) {
		int status = run_on(json_string_value(x), rest, json_array_size(machines) > 1,
				    documents);

		/* A run that was stopped on one machine has ended on the others too. */
		if (is_found && status == EXIT_USAGE)
			continue;
		is_found |= !status && !strcmp(command->name, "stop") &&
			    *(json_string_value(json_array_get(rest, 1)) ?: "-") != '-';
		worst = status > worst ? status : worst;
	}
	if (documents)
		cli__print_json(documents);
	return worst;
}

/* ---- the agent ---- */

static int precheck(const struct experiment *e, struct error *err)
{
	const uint64_t missing = privilege__missing(run__privileges(e));
	char names[256];

	if (missing)
		return err__set(err, -EPERM,
				"missing privileges: %s; its part of the experiment needs root",
				privilege__names(missing, names, sizeof(names)));
	/* The agent builds the plan itself, as with a members file. */
	return cli__precheck(e, "", NULL, err);
}

static json_t *describe(const struct plan *p)
{
	json_t *endpoints = json_object(), *exempt = json_array();

	for (size_t i = 0; i < p->e->n_endpoints; i++)
		json_object_set_new(endpoints, p->e->endpoints[i].name, check_members__json(p, i));
	for (size_t i = 0; i < p->dp.n_exempts; i++)
		json_array_append_new(exempt, json_string(p->dp.exempts[i].what));
	return json_pack("{s:o,s:o}", "endpoints", endpoints, "exempt", exempt);
}

int cli__serve_coordinator(const char *ssh_connection, bool temporary)
{
	struct ssh_agent_options opts = {
		.ssh_connection = ssh_connection,
		.temporary = temporary,
		.precheck = precheck,
		.describe = describe,
	};

	opts.stop = cli__catch_signals(&opts.wake_fd);
	ssh_agent__serve(&opts);
	return 0;
}
