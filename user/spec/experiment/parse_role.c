// SPDX-License-Identifier: GPL-2.0-only
/* parse_role.c: reads `observe: roles:`: which nodes are asked for their role, and how. */
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "systems/system.h"

#include <string.h>

static bool has_role(const struct system *s)
{
	return s && s->role.query;
}

/* Names of the systems that can be asked for their role; with @option, of those that have it. */
static void list_systems(const char *option, struct text *ret)
{
	for (size_t i = 0; i < n_systems; i++)
		if (has_role(systems[i]) &&
		    (!option || system__has(systems[i]->role.options, option)))
			text__add(ret, "%s%s", ret->n ? ", " : "", systems[i]->name);
}

static void role_system(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct probe_spec *w = obj;
	struct experiment *e = r->e;
	_cleanup_free_ const char **names = xcalloc(n_systems + e->n_systems, sizeof(*names));
	const struct custom_system *custom;
	char hint[HINT_SIZE], buf[512];
	struct text list = text__in(buf, sizeof(buf));
	size_t n_names = 0;

	list_systems(NULL, &list);
	text__add(&list, " or a name of `systems`");
	if (!reader__string(r, n, "a system", &w->system) || has_role(system__find(w->system)))
		return;
	custom = parse_find_system(e, w->system);
	if (custom) {
		if (!custom->has_probe)
			reader__error(r, n->pos,
				      "system `%s` says no roles; it has a workload only",
				      w->system);
		return;
	}
	for (size_t i = 0; i < n_systems; i++)
		if (has_role(systems[i]))
			names[n_names++] = systems[i]->name;
	for (size_t i = 0; i < e->n_systems; i++)
		if (e->systems[i].name)
			names[n_names++] = e->systems[i].name;
	reader__hint(r, w->system, names, n_names, hint);
	reader__error(r, n->pos, "unknown system `%.64s`%s%s", w->system,
		      *hint ? hint : "; expected ", *hint ? "" : buf);
	free(w->system);
	w->system = NULL;
}

static void role_vip(struct reader *r, const struct yaml_node *n, void *field)
{
	char **vip = field;

	if (reader__string(r, n, "an address", vip) && !parse_is_address(*vip))
		reader__error(
			r, n->pos,
			"`%.64s` is not a valid address; expected one as 10.99.0.100, without length",
			*vip);
}

static void role_url(struct reader *r, const struct yaml_node *n, void *field)
{
	char **url = field;

	if (reader__string(r, n, "a URL, as in https://${ip}:8200", url) && parse_template(r, n))
		parse_check_url(r, n->pos, *url, "https://${ip}:8200");
}

static void role_identity(struct reader *r, const struct yaml_node *n, void *text)
{
	if (reader__string(r, n, "what the system calls the node, as in ${node}", text))
		parse_template(r, n);
}

static void role_lease(struct reader *r, const struct yaml_node *n, void *field)
{
	char **lease = field;
	const char *slash;

	if (!reader__string(r, n, "a lease, as in kube-system/kube-scheduler", lease))
		return;
	slash = strchr(*lease, '/');
	if (!slash || slash == *lease || !slash[1] || strchr(slash + 1, '/') ||
	    (*lease)[strspn(*lease, "abcdefghijklmnopqrstuvwxyz0123456789-./")] ||
	    strlen(*lease) > 240)
		reader__error(
			r, n->pos,
			"`%.64s` is not a valid lease; expected NAMESPACE/NAME, as in kube-system/kube-scheduler",
			*lease);
}

static void role_token(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct probe_spec *w = obj;

	parse_secret(r, n, (char **)&w->config.token, &w->token_ref);
}

static void role_password(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct probe_spec *w = obj;

	parse_secret(r, n, (char **)&w->config.password, &w->password_ref);
}

static const struct option_def role_options[] = {
	FIELD("resource", STRING, probe_spec, resource, .required = true, .example = "redis-main",
	      .help = "A name for what only one node may lead."),
	OPTION("system", CUSTOM, .required = true, .parse = role_system, .like = OPTION_STRING,
	       .example = "etcd",
	       .help = "The system: one of `systems`, or one that `chaos help system` lists."),
	ENTERABLES(probe_spec, .required = true, .example = "[n1, n2, n3]",
		   .help = "Endpoints whose nodes are asked."),
	FIELD("port", PORT, probe_spec, config.port,
	      .help = "Port of the system. Without it, its usual one."),
	FIELD("master_name", STRING, probe_spec, config.master_name, .def = "mymaster",
	      .help = "With sentinel: the name of the master."),
	FIELD("vip", CUSTOM, probe_spec, config.vip, .parse = role_vip, .like = OPTION_STRING,
	      .help = "With vrrp: the virtual address."),
	FIELD("url", CUSTOM, probe_spec, config.url, .parse = role_url, .like = OPTION_STRING,
	      .example = "https://${node}:2379",
	      .help = "Where to ask, in place of the node's address and port."),
	FIELD("ca_file", STRING, probe_spec, config.ca_file,
	      .help = "File with the certificates that a server is checked by."),
	FIELD("token_file", STRING, probe_spec, config.token_file,
	      .help = "File with the token to log in with."),
	FIELD("user", STRING, probe_spec, config.user, .help = "User to log in as."),
	OPTION("token", CUSTOM, .parse = role_token, .like = OPTION_STRING, .sub = &secret_table,
	       .forms = FORM_MAP | FORM_SCALAR, .help = "The token to log in with."),
	OPTION("password", CUSTOM, .parse = role_password, .like = OPTION_STRING,
	       .sub = &secret_table, .forms = FORM_MAP | FORM_SCALAR,
	       .help = "Password of the user."),
	FIELD("database", STRING, probe_spec, config.database, .help = "Database to log in to."),
	FIELD("identity", CUSTOM, probe_spec, config.identity, .parse = role_identity,
	      .like = OPTION_STRING, .example = "\"${node}\"",
	      .help = "With lease and kafka: what the system calls the node."),
	FIELD("lease", CUSTOM, probe_spec, config.lease, .parse = role_lease, .like = OPTION_STRING,
	      .example = "kube-system/kube-scheduler",
	      .help = "With lease: the Lease object, as NAMESPACE/NAME."),
	FIELD("slot", UINT, probe_spec, config.slot, .lo = 0, .hi = 16383, .def = "0",
	      .help = "With redis-cluster: the hash slot whose master is looked for."),
	FIELD("every", DURATION, probe_spec, config.every_ns, .lo = NS_PER_MS, .hi = 60 * NS_PER_S,
	      .def = "20ms", .help = "Time between two questions."),
};
const struct option_table role_table = KEYS("a role", "Which node has a role.", role_options);

static void check_role(struct reader *r, const struct yaml_node *n, const struct probe_spec *w)
{
	const struct custom_system *custom = parse_find_system(r->e, w->system);
	const struct system *s = system__find(w->system);
	const char *options = custom && custom->kind == EXCHANGE_TCP ? "port" : "";

	if (s)
		options = s->role.options;
	for (size_t i = 0; i < ARRAY_SIZE(role_options); i++) {
		const char *key = role_options[i].key;
		const struct yaml_node *option = yaml__get(n, key);
		char buf[256];
		struct text list = text__in(buf, sizeof(buf));

		list_systems(key, &list);
		/* An option that no system lists is valid for all of them. */
		if (!option || !list.n || system__has(options, key))
			continue;
		if (!strcmp(key, "port"))
			reader__error(r, option->pos, "system %s has no port", w->system);
		else
			reader__error(r, option->pos, "`%s` belongs to system %s, not to %s", key,
				      buf, w->system);
	}
	if (s && s->role.needs && !yaml__get(n, s->role.needs))
		reader__error(r, n->pos, "system %s needs `%s`, %s", s->name, s->role.needs,
			      s->role.needs_meaning);
	if (w->config.url && system__has(options, "url") && yaml__get(n, "port"))
		reader__error(r, yaml__get(n, "port")->pos, "the port is in `url` already");
}

void parse_role(struct reader *r, const struct yaml_node *n, void *watch)
{
	struct probe_spec *w = watch;
	const struct yaml_node *name = yaml__get(n, "resource");
	const size_t index = (size_t)(w - r->e->roles);
	size_t twin;

	w->pos = n->pos;
	w->config.every_ns = 20 * NS_PER_MS;
	if (!reader__table(r, n, &role_table, w))
		return;
	if (w->system)
		check_role(r, n, w);
	if (!w->resource || !reader__check_name(r, name->pos, w->resource))
		return;
	twin = INDEX_OF(r->e->roles, index, resource, w->resource);
	if (twin < index)
		parse_refuse_twin(r, name->pos, "role of resource", w->resource,
				  r->e->roles[twin].pos);
}
