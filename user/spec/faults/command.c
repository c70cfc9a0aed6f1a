// SPDX-License-Identifier: GPL-2.0-only
/* command.c: an operator's action, which is scheduled like a fault. */
#include "spec/faults/fault_type.h"

static const struct option_def options[] = {
	FIELD("run", STRING, command_fault, line, .required = true,
	      .example = "redis-cli -h ${ip} replicaof no one",
	      .help = "The command line. ${ip} and ${node} refer to the instance in which it runs."),
	FIELD("sh", BOOL, command_fault, sh, .def = "false",
	      .help = "Run the command with /bin/sh -c."),
};

static void check_combination(struct reader *r, const struct yaml_node *fault,
			      const struct fault *f)
{
	reader__reject_key(r, fault, "flap", "does not apply to a command; expected `every`");
	if (f->only_if.follow)
		reader__error(
			r, f->type_pos[FAULT_COMMAND],
			"a command cannot follow a role, because it runs once; expected the role without `follow`");
}

static void describe(const struct fault *f, struct text *t)
{
	text__add(t, "command in");
	for (size_t i = 0; i < f->to.n; i++)
		text__add(t, "%s%s", i ? "," : " ", f->to.names[i]);
	text__add(t, ": `%s`", f->command.line);
}

const struct fault_type fault_type__command = {
	.options = KEYS(
		"a command",
		"An operator's action: runs a program in the network namespace of each instance of `to`, on the machine of that instance. The fault ends when it exits; `for` is its timeout, by default 30s. Unless it exits with 0, the run cannot pass. Not available in a cluster.",
		options, .brief = true),
	.offset = offsetof(struct fault, command),
	.check_combination = check_combination,
	.describe = describe,
};
