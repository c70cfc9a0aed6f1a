// SPDX-License-Identifier: GPL-2.0-only
/* help_systems.c: the systems that chaos knows: in `chaos help system` and in the man page. */
#include "cli/help_tables.h"
#include "cli/man.h"

#include "spec/options/help.h"
#include "systems/system.h"

static void print_options(FILE *f, const char *what, uint16_t port, const char *options)
{
	fprintf(f, "    %-10s", what);
	if (port)
		fprintf(f, "port %u", port);
	if (options)
		fprintf(f, "%soptions: %s", port ? "; " : "", options);
	fputc('\n', f);
}

void print_systems(FILE *f)
{
	fputs("Built-in systems, for `system` of roles and workloads:\n", f);
	for (size_t i = 0; i < n_systems; i++) {
		const struct system *s = systems[i];
		struct error err = {0};

		fprintf(f, "\n  %s\n", s->name);
		if (s->role.query) {
			print_options(f, "role", s->role.port, s->role.options);
			help__print_text(f, "", 14, s->role.help);
		}
		if (!s->store)
			continue;
		print_options(f, "workload", s->store->port, s->store->options);
		fprintf(f, "              checks: %s\n",
			s->store->only_requests ? "none (requests)"
			: s->store->checks	? s->store->checks
						: "all");
		if (s->store->load && s->store->load(&err) < 0)
			fprintf(f, "              %s\n", err.msg);
	}
}

void man__print_systems(FILE *f)
{
	fputs(".Bl -tag -width redis-cluster\n", f);
	for (size_t i = 0; i < n_systems; i++) {
		const struct role_ops *role = &systems[i]->role;

		if (!role->query)
			continue;
		fprintf(f, ".It Cm %s\n", systems[i]->name);
		help__print_mdoc(f, role->help);
		if (role->options)
			fprintf(f, "Options:\n.Cm %s .\n", role->options);
	}
	fputs(".El\n", f);
}
