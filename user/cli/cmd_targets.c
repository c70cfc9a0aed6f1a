// SPDX-License-Identifier: GPL-2.0-only
/* cmd_targets.c: lists the targets on this host with their selectors. */
#include "cli/cli.h"
#include "cli/targets/targets.h"

#include <locale.h>

struct targets_args {
	const char *selector;
	bool json, all;
};

static const struct argp_option options[] = {
	{"all", CLI_INTO(struct targets_args, all), NULL, 0, "do not truncate long lists"},
	{"json", CLI_INTO(struct targets_args, json), NULL, 0, "print JSON"},
	CLI_SSH_OPTION,
	{0},
};

static void show(const struct snapshot *s, const struct discover_match *m,
		 const struct targets_args *a)
{
	_cleanup_(target_view__reset) struct target_view v = {0};

	target_view__build(s, m, &v);
	v.all = a->all || m;
	if (a->json) {
		json_auto_t *j = targets__json(&v);

		cli__print_json(j);
	} else {
		targets__print(&v, cli__columns(60, 0), cli__colour());
	}
}

static const struct argp argp = {
	options,
	cli__parse_operand,
	"[SELECTOR]",
	"Lists the targets on this host as a tree: network namespaces with their devices; pods, containers, systemd units and cgroups; and processes with their listening ports and connections. Each heading is a selector.\vSELECTOR is one of pid:N tree:N comm:NAME exe:PATH args:GLOB user:NAME cgroup:PATH unit:NAME container:NAME compose:PROJECT/SERVICE pod:NS/NAME pods:NS/KEY=VALUE netns:NAME cidr:ADDRESS/LENGTH interface:[NETNS/]NAME.",
};

static int command(int argc, char **argv)
{
	_cleanup_(selector_query__reset) struct selector_query t = {0};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	struct targets_args a = {0};
	struct error err = {0};

	/* Only LC_CTYPE, for the width of characters: the format of numbers must not change. */
	setlocale(LC_CTYPE, "");
	cli__parse(&argp, argc, argv, &a);
	if (a.selector && (cli__check_selector(a.selector, &err) ||
			   selector_query__parse(a.selector, &t, &err) < 0))
		return cli__fail(EXIT_USAGE, &err);
	if (snapshot__take("", &s, &err))
		return cli__fail(EXIT_RUNTIME, &err);
	snapshot__load(&s, SNAPSHOT_SOCKETS);
	if (a.selector && discover__match(&s, &t, &m, &err) < 0)
		return cli__fail(EXIT_USAGE, &err);
	show(&s, a.selector ? &m : NULL, &a);
	return 0;
}

/* clang-format off */
static const struct foreign_spelling foreign_options[] = {
	{"-o --output --format", "use `--json`"},
	{"-n --namespace", "use `pods:shop`"},
	{0},
};
/* clang-format on */

const struct command cmd_targets = {
	.name = "targets",
	.args = "[SELECTOR]",
	.summary = "list the targets on this host",
	.argp = &argp,
	.examples = {{"List everything that can be selected", "chaos targets"},
		     {"Show what a selector matches", "chaos targets 'compose:shop/*'"}},
	.foreign = foreign_options,
	.run = command,
};
