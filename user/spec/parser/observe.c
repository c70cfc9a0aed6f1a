// SPDX-License-Identifier: GPL-2.0-only
/*
 * observe.c: parses `observe` (role probes, health probes, traffic, capture), `guard` and `expect`.
 */
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/api_probe.h"
#include "spec/parser/context.h"
#include "spec/parser/sections.h"
#include "spec/parser/system.h"
#include "spec/parser/value.h"
#include "lib/cleanup.h"
#include "lib/str/pattern.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "systems/system.h"
#include "spec/parser/http.h"
#include "systems/promql.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

/* --- role probes ------------------------------------------------------------------------------ */

static bool has_role(const struct system *s)
{
	return s && s->role.query;
}

/* Lists the systems that have a role probe. With @option, only those that support it. */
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
	custom = experiment__system(e, w->system);
	if (custom) {
		if (!custom->has_probe)
			reader__error(r, n->pos, "system `%s` has no role probe, only a workload",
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
			"`%.64s` is not a valid address; expected e.g. 10.99.0.100, without a prefix length",
			*vip);
}

static void role_url(struct reader *r, const struct yaml_node *n, void *field)
{
	char **url = field;

	if (reader__string(r, n, "a URL, e.g. https://${ip}:8200", url) && parse_template(r, n))
		parse_check_url(r, n->pos, *url, "https://${ip}:8200");
}

static void role_identity(struct reader *r, const struct yaml_node *n, void *text)
{
	if (reader__string(r, n, "the node's identity in the system, e.g. ${node}", text))
		parse_template(r, n);
}

static void role_lease(struct reader *r, const struct yaml_node *n, void *field)
{
	char **lease = field;
	const char *slash;

	if (!reader__string(r, n, "a lease, e.g. kube-system/kube-scheduler", lease))
		return;
	slash = strchr(*lease, '/');
	if (!slash || slash == *lease || !slash[1] || strchr(slash + 1, '/') ||
	    (*lease)[strspn(*lease, "abcdefghijklmnopqrstuvwxyz0123456789-./")] ||
	    strlen(*lease) > 240)
		reader__error(
			r, n->pos,
			"`%.64s` is not a valid lease; expected NAMESPACE/NAME, e.g. kube-system/kube-scheduler",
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
	      .help = "Name of the resource, which must have at most one leader."),
	OPTION("system", CUSTOM, .required = true, .parse = role_system,
	       .value_type = OPTION_STRING, .example = "etcd",
	       .help = "System to probe: a name in `systems`, or one that `chaos help system` lists."),
	NETNS_ENDPOINTS(probe_spec, .required = true, .example = "[n1, n2, n3]",
			.help = "Endpoints to probe."),
	FIELD("port", PORT, probe_spec, config.port,
	      .help = "Server port. Defaults to the system's standard port, or if clients use that too, to the port of an endpoint such as `db:6380`."),
	FIELD("master_name", STRING, probe_spec, config.master_name, .def = "mymaster",
	      .help = "With sentinel: the name of the master."),
	FIELD("vip", CUSTOM, probe_spec, config.vip, .parse = role_vip, .value_type = OPTION_STRING,
	      .help = "With vrrp: the virtual address."),
	FIELD("url", CUSTOM, probe_spec, config.url, .parse = role_url, .value_type = OPTION_STRING,
	      .example = "https://${node}:2379",
	      .help = "URL to probe, instead of the node's address and port."),
	TLS_SWITCH(probe_spec, config.tls),
	TLS_OPTIONS(probe_spec, config.tls),
	FIELD("token_file", STRING, probe_spec, config.token_file,
	      .help = "File with the authentication token.", .local_only = true),
	FIELD("user", CUSTOM, probe_spec, config.user, .parse = parse_credential,
	      .value_type = OPTION_STRING, .help = "User to log in as."),
	OPTION("token", CUSTOM, .parse = role_token, .value_type = OPTION_STRING,
	       .sub = &secret_table, .forms = FORM_MAP | FORM_SCALAR,
	       .help = "Authentication token."),
	OPTION("password", CUSTOM, .parse = role_password, .value_type = OPTION_STRING,
	       .sub = &secret_table, .forms = FORM_MAP | FORM_SCALAR,
	       .help = "Password of the user."),
	FIELD("database", CUSTOM, probe_spec, config.database, .parse = parse_credential,
	      .value_type = OPTION_STRING, .help = "Database to log in to."),
	FIELD("identity", CUSTOM, probe_spec, config.identity, .parse = role_identity,
	      .value_type = OPTION_STRING, .example = "\"${node}\"",
	      .help = "With lease: the node's identity in the system. With kafka: its node.id, a number."),
	FIELD("lease", CUSTOM, probe_spec, config.lease, .parse = role_lease,
	      .value_type = OPTION_STRING, .example = "kube-system/kube-scheduler",
	      .help = "With lease: the Lease object, as NAMESPACE/NAME."),
	FIELD("slot", UINT, probe_spec, config.slot, .lo = 0, .hi = 16383, .def = "0",
	      .help = "With redis-cluster: the hash slot whose master is tracked. The workloads keep all their keys in the slot of the first such probe."),
	FIELD("topic", CUSTOM, probe_spec, config.topic, .parse = parse_topic,
	      .value_type = OPTION_STRING, .example = "orders",
	      .help = "With kafka: track the leader of a partition of this topic, instead of the controller. With nats: the leader of this stream."),
	FIELD("partition", UINT, probe_spec, config.partition, .lo = 0, .hi = 1000000, .def = "0",
	      .help = "With kafka and `topic`: the partition."),
	FIELD("account", STRING, probe_spec, config.account, .example = "SHOP",
	      .help = "With nats and `topic`: the account of the stream. It is required if several accounts have JetStream."),
	FIELD("every", DURATION, probe_spec, config.every_ns, .lo = NS_PER_MS, .hi = 60 * NS_PER_S,
	      .def = "20ms",
	      .help = "Interval between requests. Their timeout is ten times that, from 100 ms to 1 s, so raise it for a distant server."),
};

/* clang-format off */
static const struct cel_rule role_policy[] = {
	{"self.system in variables.role_keys || variables.systems.exists(s, s.name == self.system)",
	 "unknown `system`; expected a name of `systems`, or one that `chaos help system` lists"},
	{"self.all(k, k in ['resource', 'system', 'endpoints', 'every'] || k in variables.role_keys[self.system].split(' ')"
	 " || !variables.role_keys.exists(s, k in variables.role_keys[s].split(' ')))",
	 "a key does not apply to this `system`; see `chaos help system`"},
	{"variables.role_needs[self.system] in self", "a key that this `system` needs is missing, such as `vip` or `lease`"},
	{CEL_MATCH("'resource'", "^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$"), "`resource` is not a valid name; expected at most 63 letters, digits, `-`, `_` and `.`"},
	{CEL_EACH("'vip'", CEL_IS_IP("v")), "`vip` is not a valid address"},
	{CEL_MATCH("'lease'", "^[a-z0-9.-]+/[a-z0-9.-]+$"), "`lease` is not valid; expected NAMESPACE/NAME"},
	{CEL_IF("'url'", "!has(self.port)"), "the port is in `url` already"},
	NETNS_ENDPOINTS_RULES,
	URL_RULES("url"),
	TLS_RULES,
	LOGIN_RULE,
	TOPIC_RULE,
	CREDENTIALS_RULE,
	{0},
};
/* clang-format on */

static const struct option_table role_table =
	KEYS("a role", "A role probe.", role_options, .policy = role_policy);

static void check_role(struct reader *r, const struct yaml_node *n, const struct probe_spec *w)
{
	const struct custom_system *custom = experiment__system(r->e, w->system);
	const struct system *s = system__find(w->system);
	const char *options = custom && custom->kind == EXCHANGE_TCP ? "port" : "";
	const size_t errors = reader__errors(r);

	if (custom && custom->kind == EXCHANGE_HTTP)
		options = TLS_KEYS " user password token";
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
			reader__error(r, option->pos, "`%s` only applies to system %s, not to %s",
				      key, buf, w->system);
	}
	if (reader__errors(r) == errors) {
		parse_check_tls(r, n, custom ? custom->url : w->config.url);
		parse_check_login(r, n, w->system);
	}
	if (s && s->role.needs && !yaml__get(n, s->role.needs))
		reader__error(r, n->pos, "system %s needs `%s`, %s", s->name, s->role.needs,
			      s->role.needs_meaning);
	if (system__has(options, "partition") && !yaml__get(n, "topic"))
		reader__reject_key(r, n, "partition", "needs `topic`, e.g. `topic: orders`");
	if (system__has(options, "account") && !yaml__get(n, "topic"))
		reader__reject_key(r, n, "account", "needs `topic`, e.g. `topic: orders`");
	if (system__has(options, "identity") && yaml__get(n, "topic"))
		reader__reject_key(r, n, "identity",
				   "does not apply with `topic`: each broker reports its own role");
	if (w->config.url && system__has(options, "url") && yaml__get(n, "port"))
		reader__error(r, yaml__get(n, "port")->pos, "the port is in `url` already");
}

static void parse_role(struct reader *r, const struct yaml_node *n, void *probe)
{
	struct probe_spec *w = probe;
	const struct yaml_node *name = yaml__get(n, "resource");
	const size_t index = (size_t)(w - r->e->roles);
	size_t duplicate_of;

	w->pos = n->pos;
	w->config.every_ns = 20 * NS_PER_MS;
	if (!reader__table(r, n, &role_table, w))
		return;
	if (w->system)
		check_role(r, n, w);
	if (!w->resource || !reader__check_name(r, name->pos, w->resource))
		return;
	duplicate_of = INDEX_OF(r->e->roles, index, resource, w->resource);
	if (duplicate_of < index)
		parse_report_duplicate(r, name->pos, "role of resource", w->resource,
				       r->e->roles[duplicate_of].pos);
}

/* --- Prometheus ------------------------------------------------------------------------------- */

struct promql {
	char *url, *query;
	struct http_options http;
};

static const struct option_def promql_options[] = {
	FIELD("url", STRING, promql, url, .required = true,
	      .example = "http://prometheus.monitoring:9090", .help = "Base URL of the server."),
	FIELD("query", STRING, promql, query, .required = true,
	      .example = "rate(http_errors_total[1m]) < 5",
	      .help = "PromQL comparison. It succeeds if it is true for any series; with `bool` or without a comparison, if any is not 0. With `expect`: an expression, all of whose series are compared. At the end, an invariant waits for the next scrape."),
	HTTP_OPTIONS(promql, http),
};

/* clang-format off */
static const struct cel_rule promql_policy[] = {
	URL_RULES("url"),
	TEMPLATE_RULE("'query'", "`query`"),
	HEADERS_RULE,
	TLS_RULES,
	{0},
};
/* clang-format on */

static const struct option_table promql_table =
	KEYS("a query", "Query to Prometheus or a compatible API.", promql_options,
	     .policy = promql_policy);

static char *promql_url(const char *url, const char *query)
{
	struct text t = {0};
	size_t n = strlen(url);

	text__add(&t, "%.*s" PROMQL_PATH, (int)(n && url[n - 1] == '/' ? n - 1 : n), url);
	for (const char *c = query; *c; c++) {
		/* A variable is expanded with the rest of the URL, so it must not be encoded. */
		if (!strncmp(c, "${", 2) && strchr(c, '}')) {
			text__put(&t, c, strcspn(c, "}") + 1);
			c = strchr(c, '}');
			continue;
		}
		c += !strncmp(c, "$$", 2);
		text__add(&t, isalnum((unsigned char)*c) ? "%c" : "%%%02X", (unsigned char)*c);
	}
	return text__take(&t);
}

#define BLANKS " \t\r\n"

static bool is_name_char(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c == ':';
}

/* Returns the length of the word, string, comment, list of labels or character that starts @s. */
static size_t token_length(const char *s)
{
	const char *c = s;
	char quote = 0;

	if (*s == '#')
		return strcspn(s, "\n");
	while (is_name_char(*c))
		c++;
	if (c > s || !strchr("{\"'`", *s))
		return c > s ? (size_t)(c - s) : 1;
	do {
		if (quote && *c == '\\' && c[1])
			c++;
		else if (*c == quote || (!quote && strchr("\"'`", *c)))
			quote = (char)(quote ? 0 : *c);
		c++;
	} while (*c && (quote || (*s == '{' && c[-1] != '}')));
	return (size_t)(c - s);
}

/*
 * Returns a query for the targets whose scrape has failed, and that recently had a series which the
 * query @s selects; or NULL. Any word is taken for a metric, since a keyword matches none.
 */
static char *missing_targets_query(const char *s)
{
	_cleanup_(cleanup_text) struct text t = {0};

	for (size_t n; *s; s += n) {
		const char *labels;

		n = token_length(s);
		labels = s + n + strspn(s + n, BLANKS);
		if (!is_name_char(*s) || isdigit((unsigned char)*s) || *labels == '(' ||
		    (n == 2 && !strncmp(s, "up", 2)))
			continue;
		text__add(&t, "%slast_over_time({__name__=\"%.*s\",", t.n ? " or " : "", (int)n, s);
		if (*labels == '{')
			text__put(&t, labels + 1, token_length(labels) - 1);
		text__add(&t, "%s[15m])", *labels == '{' ? "" : "}");
	}
	return t.n ? xasprintf("up == 0 and on (job, instance) (%s)", t.v) : NULL;
}

static void probe_promql(struct reader *r, const struct yaml_node *n, void *exchange)
{
	struct custom_exchange *x = exchange;
	struct promql q = {0};

	x->via = VIA_HTTP;
	if (reader__table(r, n, &promql_table, &q) && q.url && q.query) {
		_cleanup_free_ char *missing = missing_targets_query(q.query);

		parse_check_url(r, yaml__get(n, "url")->pos, q.url, "http://prometheus:9090");
		parse_check_tls(r, n, q.url);
		free(parse_expand_template(r, yaml__get(n, "query"), true));
		free(parse_expand_template(r, yaml__get(n, "url"), true));
		x->text = promql_url(q.url, q.query);
		x->missing_targets = missing ? promql_url(q.url, missing) : NULL;
	}
	x->http = q.http;
	free(q.url);
	free(q.query);
}

/* Returns whether the outermost comparison of the query @s leaves out series, as without `bool`. */
static bool filters_series(const char *s)
{
	int depth = 0, outermost = INT_MAX;
	bool filters = false;

	for (; *s; s += token_length(s)) {
		depth += (*s == '(') - (*s == ')');
		if (strchr("<>=", *s) && depth <= outermost) {
			const char *next = s + strspn(s, "<>=" BLANKS);

			outermost = depth;
			filters = !*next || token_length(next) != 4 || strncasecmp(next, "bool", 4);
		}
	}
	return filters;
}

/*
 * The response lists the series, each with its time and its value. Unless a comparison has left out
 * those that are false, they have the value 0.
 */
static void set_promql_patterns(struct custom_exchange *x, const struct yaml_node *query)
{
	if (x->comparison)
		x->patterns[CUSTOM_VALUE] = xstrdup("\\[[0-9.]+, *\"([^\"]*)\"]");
	else if (query && query->text && filters_series(query->text))
		x->patterns[CUSTOM_OK] = xstrdup("\"value\": *\\[");
	else
		x->patterns[CUSTOM_OK] = xstrdup("\\[[0-9.]+, *\"[-+]?[0.]*[1-9I]");
}

/* --- SQL -------------------------------------------------------------------------------------- */

static const char *const sql_systems[] = {"postgres", "mysql", NULL};

static void sql_system(struct reader *r, const struct yaml_node *n, void *field)
{
	const int i = reader__enum(r, n, "SQL system", sql_systems, ARRAY_SIZE(sql_systems) - 1);

	if (i >= 0)
		*(char **)field = xstrdup(sql_systems[i]);
}

static void sql_template(struct reader *r, const struct yaml_node *n, void *text)
{
	if (reader__string(r, n, "a string", text))
		free(parse_expand_template(r, n, true));
}

static void sql_password(struct reader *r, const struct yaml_node *n, void *login)
{
	struct workload_login *l = login;

	parse_secret(r, n, &l->password, &l->password_ref);
}

static const struct option_def sql_options[] = {
	FIELD("query", CUSTOM, custom_exchange, text, .required = true, .parse = sql_template,
	      .value_type = OPTION_STRING, .example = "select count(*) from orders",
	      .help = "The query, which must return one column. Its response has a line for each row, of the last statement if there are several."),
	FIELD("system", CUSTOM, custom_exchange, sql.system, .parse = sql_system,
	      .choices = sql_systems, .def = "postgres", .help = "Protocol of the server."),
	FIELD("host", CUSTOM, custom_exchange, sql.host, .parse = sql_template,
	      .value_type = OPTION_STRING, .example = "db",
	      .help = "Name or address of the server. Defaults to ${ip}."),
	FIELD("port", PORT, custom_exchange, sql.port,
	      .help = "Server port. Defaults to that of an endpoint such as `db:5433`, to the only one on which the processes of `host` listen, or else to the system's standard port."),
	FIELD("user", CUSTOM, custom_exchange, sql.login.user, .parse = parse_credential,
	      .value_type = OPTION_STRING, .help = "User to log in as."),
	FIELD("password", CUSTOM, custom_exchange, sql.login, .parse = sql_password, SECRET_VALUE,
	      .help = "Password of the user."),
	FIELD("database", CUSTOM, custom_exchange, sql.login.database, .parse = parse_credential,
	      .value_type = OPTION_STRING, .help = "Database to log in to."),
	TLS_SWITCH(custom_exchange, http.tls),
	TLS_OPTIONS(custom_exchange, http.tls),
};

/* clang-format off */
static const struct cel_rule sql_policy[] = {
	TEMPLATE_RULE("'query', 'host'", "`query` or `host`"),
	{CEL_EACH("'host'", "!v.matches('^[^:]*:[^:]*$')"), "`host` takes no port; expected e.g. `host: db, port: 5432`"},
	{"has(self.system) || self.port != 3306", "`port` is that of MySQL, but the default is PostgreSQL; expected `system`"},
	TLS_RULES,
	CREDENTIALS_RULE,
	{0},
};
/* clang-format on */

static const struct option_table sql_table =
	KEYS("an SQL query", "Query to PostgreSQL, MySQL or MariaDB.", sql_options,
	     .policy = sql_policy);

static void probe_sql(struct reader *r, const struct yaml_node *n, void *exchange)
{
	struct custom_exchange *x = exchange;
	const char *colon;

	x->via = VIA_SQL;
	if (reader__table(r, n, &sql_table, x))
		parse_check_tls(r, n, NULL);
	/* An IPv6 address has at least two colons. */
	colon = strchr(x->sql.host ?: "", ':');
	if (colon && !strchr(colon + 1, ':'))
		reader__reject_key(r, n, "host",
				   "takes no port; expected e.g. `host: db, port: 5432`");
	if (!x->sql.system && x->sql.port == 3306)
		reader__reject_key(
			r, n, "port",
			"is that of MySQL, but the default is PostgreSQL; add `system: mysql` or `system: postgres`");
	x->sql.system = x->sql.system ?: xstrdup(sql_systems[0]);
}

/* --- health probes ---------------------------------------------------------------------------- */

#define TIME_MAX (30LL * 24 * 3600 * NS_PER_S)

static void read_comparison(struct reader *r, const struct yaml_node *n, void *field)
{
	static const char what[] = "a number or a comparison, e.g. 0 or \"<= 5\"";
	_cleanup_free_ char *text = NULL;
	char **comparison = field;
	long double x;

	if (yaml__is(n, "true") || yaml__is(n, "false")) {
		reader__invalid(r, n, "is not a number; expected `ok: %s`", n->text);
		return;
	}
	if (!reader__string(r, n, what, &text))
		return;
	*comparison = xasprintf("%s%s", comparison__number(text, &x) ? "== " : "", text);
	if (comparison__apply(*comparison, 0) < 0)
		reader__expected(r, n, what);
}

static void read_value(struct reader *r, const struct yaml_node *n, void *pattern)
{
	if (yaml__is_string(n) && strstr(n->text, "${"))
		reader__invalid(
			r, n,
			"cannot have variables; expected them only in the request and in `ok`");
	else
		parse_pattern(r, n, false, 1, "the number", pattern);
}

/* The keys that probes and invariants have in common. */
#define REQUEST_OPTIONS                                                                                                                                                                            \
	FIELD("name", STRING, probe_spec, resource, .required = true, .hi = NAME_MAX_LEN,                                                                                                          \
	      .pattern = NAME_PATTERN, .example = "shop", .help = "Name shown in reports."),                                                                                                       \
		NETNS_ENDPOINTS(                                                                                                                                                                   \
			probe_spec, .example = "[web]",                                                                                                                                            \
			.help = "Endpoints from which it runs. Defaults to the network namespace of chaos; in a lab, to the node `client` if it names a node or is the command of an invariant."), \
		FIELD("http", CUSTOM, probe_spec, health.exchange, .parse = parse_http_exchange,                                                                                                   \
		      .sub = &exchange_http_table, .forms = FORM_MAP | FORM_SCALAR),                                                                                                               \
		OPTION("command", MANUAL, .value_type = OPTION_STRING,                                                                                                                             \
		       .example = "pg_isready -h ${ip}",                                                                                                                                           \
		       .help = "Command to run; exit status 0 is a success. In a cluster, use `exec`."),                                                                                           \
		OPTION("sh", MANUAL, .value_type = OPTION_BOOL, .def = "false",                                                                                                                    \
		       .help = "Run the command with /bin/sh -c."),                                                                                                                                \
		FIELD("sql", CUSTOM, probe_spec, health.exchange, .parse = probe_sql,                                                                                                              \
		      .sub = &sql_table),                                                                                                                                                          \
		FIELD("promql", CUSTOM, probe_spec, health.exchange, .parse = probe_promql,                                                                                                        \
		      .sub = &promql_table),                                                                                                                                                       \
		OPTION("exec", MANUAL, .sub = &exec_table),                                                                                                                                        \
		OPTION("state", MANUAL, .sub = &state_table),                                                                                                                                      \
		OPTION("ok", MANUAL, .value_type = OPTION_STRING,                                                                                                                                  \
		       .help = "Regular expression that a line of the response must match; with `sql`, each row."),                                                                                \
		FIELD("expect", CUSTOM, probe_spec, health.exchange.comparison,                                                                                                                    \
		      .parse = read_comparison, .example = "\"<= 5\"",                                                                                                                             \
		      .help = "A number, or a comparison with ==, !=, <, <=, > or >=, that each number of the response must satisfy."),                                                            \
		FIELD("value", CUSTOM, probe_spec, health.exchange.patterns[CUSTOM_VALUE],                                                                                                         \
		      .parse = read_value, .value_type = OPTION_STRING,                                                                                                                            \
		      .help = "With `expect`: regular expression whose first group captures a number. Defaults to the lines that are only a number.")

static const struct option_def probe_options[] = {
	REQUEST_OPTIONS,
	FIELD("every", DURATION, probe_spec, config.every_ns, .lo = 10 * NS_PER_MS,
	      .hi = 3600 * NS_PER_S, .def = "1s", .help = "Interval between requests."),
	FIELD("timeout", DURATION, probe_spec, config.timeout_ns, .lo = NS_PER_MS,
	      .hi = 600 * NS_PER_S, .def = "1s", .help = "Timeout per request."),
	FIELD("at", DURATION, probe_spec, health.at_ns, .lo = 0, .hi = TIME_MAX, .def = "0s",
	      .help = "Start time, relative to the start of the run."),
	FIELD("for", DURATION, probe_spec, health.for_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "Duration. Defaults to the rest of the run."),
	FIELD("step", STRING, probe_spec, health.step, .example = "ready",
	      .help = "Runs the probe during this step, instead of `at` and `for`."),
	FIELD("failures", UINT, probe_spec, config.failures, .lo = 1, .hi = 1000000, .def = "3",
	      .help = "Number of consecutive failures after which the probe fails."),
	FIELD("successes", UINT, probe_spec, config.successes, .lo = 1, .hi = 1000000,
	      .help = "Number of consecutive successes after which the probe passes and stops. It fails if its time ends first."),
};

/* clang-format off */
#define FOREIGN_JSON \
	{"json jsonpath jsonPath json_path jq field", "capture the number with a regular expression, as in `value: '\"count\": *([0-9]+)'`"}

static const struct foreign_spelling foreign_probe_keys[] = {
	{"url httpGet", "use `http: http://web:8080/health`"},
	{"interval periodSeconds", "use `every: 1s`"},
	{"retries failureThreshold", "use `failures: 3`"},
	{"timeoutSeconds", "use `timeout: 1s`"},
	{"test", "use `command: redis-cli ping`"},
	FOREIGN_JSON,
	{0},
};

static const struct foreign_spelling foreign_invariant_keys[] = {
	FOREIGN_JSON,
	{0},
};
/* clang-format on */

/* clang-format off */
#define REQUEST_RULES \
	{CEL_COUNT("'http', 'command', 'sql', 'promql', 'exec', 'state'") " == 1", \
	 "expected exactly one of http, sql, promql, exec and state"}, \
	NETNS_ENDPOINTS_RULES, \
	{CEL_IF("'ok', 'value'", "!has(self.promql) && (!has(self.value) || has(self.expect) && self.value.contains('('))"), \
	 "`value` needs `expect` and a group (...), and `promql` takes neither `ok` nor `value`"}, \
	{"type(self.expect) != map && type(self.expect) != list && string(self.expect).matches(r'^\\s*([<>]=?|==|!=)?\\s*[-+]?[.]?[0-9]')", \
	 "`expect` is not valid; expected a number or a comparison, e.g. 0 or \"<= 5\""}, \
	{"has(self.state.field) == " CEL_HAS("'ok', 'expect'"), "the `field` of a `state` needs `ok` or `expect`, and a `condition` takes neither"}, \
	{CEL_IF("'exec', 'state'", CEL_TIME("self.every") " >= duration('500ms')"), \
	 "each evaluation is a request to the API server; expected `every` of at least 500ms"}

static const struct cel_rule probe_policy[] = {
	REQUEST_RULES,
	{0},
};
/* clang-format on */

static const struct option_table probe_table =
	KEYS("a probe", "A health probe.", probe_options, .foreign = foreign_probe_keys,
	     .policy = probe_policy);

static void check_name(struct reader *r, struct pos pos, const struct probe_spec *w)
{
	const struct experiment *e = r->e;
	const size_t index = (size_t)(w - e->probes);

	if (reader__check_name(r, pos, w->resource) &&
	    (INDEX_OF(e->probes, index, resource, w->resource) < index ||
	     INDEX_OF(e->roles, e->n_roles, resource, w->resource) < e->n_roles))
		reader__error(r, pos, "a second probe or role called `%s`", w->resource);
}

static bool refers_to_lab(const struct experiment *e, const char *request)
{
	for (size_t i = 0; request && i < e->n_nodes; i++)
		if (endpoint__is_named_in(e->nodes[i].name, request))
			return true;
	return false;
}

/*
 * Only a node can reach the lab and resolve its names. An invariant is about the lab, whatever its
 * script connects to. A probe may also watch this machine, so it must name a node, as in `-h db`.
 */
static bool command_needs_lab(const struct experiment *e, const struct probe_spec *w)
{
	_cleanup_free_ char *line = xstrdup(w->health.exchange.text ?: "");
	char *rest = line;

	if (w->config.purpose != PURPOSE_HEALTH)
		return e->n_nodes;
	while (rest)
		if (parse_find_node(e, strsep(&rest, " \n=:'\"")))
			return true;
	return false;
}

/* In SQL, a boolean is meant as a value too, which PostgreSQL writes as t. */
static void match_as_value(const struct yaml_node *n, struct custom_exchange *x)
{
	char **ok = &x->patterns[CUSTOM_OK];
	const char *boolean;

	if (!*ok)
		return;
	boolean = !strcasecmp(*ok, "true")    ? "^(true|True|TRUE|t|1)$"
		  : !strcasecmp(*ok, "false") ? "^(false|False|FALSE|f|0)$"
					      : NULL;
	if (x->via == VIA_SQL && boolean) {
		free(*ok);
		*ok = xstrdup(boolean);
	} else {
		x->ok_is_boolean = boolean;
		x->ok_is_number = parse_match_as_value(n, ok);
	}
}

static void check_request(struct reader *r, const struct yaml_node *n, struct probe_spec *w)
{
	const int kinds = !!yaml__get(n, "http") + !!yaml__get(n, "command") +
			  !!yaml__get(n, "sql") + !!yaml__get(n, "promql") +
			  !!yaml__get(n, "exec") + !!yaml__get(n, "state");
	const struct yaml_node *ok = yaml__get(n, "ok");
	struct custom_exchange *x = &w->health.exchange;

	w->pos = n->pos;
	if (kinds != 1)
		reader__error(r, n->pos,
			      "expected one of http, command, sql, promql, exec, state; found %d",
			      kinds);
	if (yaml__get(n, "promql") && (yaml__get(n, "ok") || yaml__get(n, "value")))
		reader__reject_key(
			r, n, yaml__get(n, "ok") ? "ok" : "value",
			"cannot be combined with `promql`, whose comparison defines success");
	else if (yaml__get(n, "promql"))
		set_promql_patterns(x, yaml__get(yaml__get(n, "promql"), "query"));
	else if (!x->comparison)
		reader__reject_key(r, n, "value", "needs `expect`, e.g. \"== 0\"");
	if (ok && yaml__is_string(ok) && comparison__apply(ok->text, 0) >= 0)
		reader__error(r, ok->pos,
			      "`ok` is a pattern, not a comparison; expected `expect: \"%.64s\"`",
			      ok->text);
	parse_probe_request(r, n, x);
	match_as_value(ok, x);
	parse_api_probe(r, n, x);
	parse_check_own_server(r, n, w->endpoints, w->n_endpoints);
	if (!yaml__get(n, "endpoints") &&
	    ((yaml__get(n, "command") && command_needs_lab(r->e, w)) ||
	     refers_to_lab(r->e, x->text) || parse_find_node(r->e, x->sql.host ?: "") ||
	     refers_to_lab(r->e, x->sql.host)))
		parse_default_endpoint(r, n->pos, &w->endpoints, &w->n_endpoints);
	if (w->resource)
		check_name(r, yaml__get(n, "name")->pos, w);
}

static void parse_probe(struct reader *r, const struct yaml_node *n, void *probe)
{
	struct probe_spec *w = probe;

	w->config.every_ns = w->config.timeout_ns = NS_PER_S;
	w->config.failures = 3;
	if (reader__table(r, n, &probe_table, w))
		check_request(r, n, w);
}

/* --- invariants ------------------------------------------------------------------------------- */

static const char *const invariant_times[] = {"end", "always", NULL};

static void read_when(struct reader *r, const struct yaml_node *n, void *purpose)
{
	if (reader__enum(r, n, "time", invariant_times, ARRAY_SIZE(invariant_times) - 1) == 1)
		*(enum probe_purpose *)purpose = PURPOSE_ALWAYS;
}

static const struct option_def invariant_options[] = {
	REQUEST_OPTIONS,
	FIELD("when", CUSTOM, probe_spec, config.purpose, .parse = read_when,
	      .choices = invariant_times, .def = "end",
	      .help = "It must be true when the clients have stopped and the system has settled (end), or all the time (always)."),
	FIELD("within", DURATION, probe_spec, health.within_ns, .lo = NS_PER_MS,
	      .hi = 3600 * NS_PER_S,
	      .help = "Instead of `when`: it must be true from at most this long after each heal on. Without faults, that counts from the start."),
	FIELD("every", DURATION, probe_spec, config.every_ns, .lo = 10 * NS_PER_MS,
	      .hi = 3600 * NS_PER_S, .def = "500ms", .help = "Interval between evaluations."),
	FIELD("timeout", DURATION, probe_spec, config.timeout_ns, .lo = NS_PER_MS,
	      .hi = 600 * NS_PER_S, .def = "5s", .help = "Timeout per evaluation."),
};

/* clang-format off */
static const struct cel_rule invariant_policy[] = {
	REQUEST_RULES,
	{CEL_IF("'within'", "!has(self.when)"), "`within` cannot be combined with `when`"},
	{CEL_IF("'sql', 'promql'", CEL_HAS("'ok', 'expect'")), "`sql` needs `expect` or `ok`, and `promql` needs `expect`"},
	{0},
};
/* clang-format on */

const struct option_table invariant_table =
	KEYS("an invariant", "A rule about the state of the system.", invariant_options,
	     .foreign = foreign_invariant_keys, .policy = invariant_policy);

void parse_invariant(struct reader *r, const struct yaml_node *n, void *probe)
{
	struct probe_spec *w = probe;
	struct custom_exchange *x = &w->health.exchange;

	r->e->n_invariants++;
	w->config = (struct probe_config){.purpose = PURPOSE_END,
					  .every_ns = 500 * NS_PER_MS,
					  .timeout_ns = 5 * NS_PER_S,
					  .failures = 3};
	if (!reader__table(r, n, &invariant_table, w))
		return;
	check_request(r, n, w);
	if (yaml__get(n, "within")) {
		w->config.purpose = PURPOSE_WITHIN;
		reader__reject_key(r, n, "when", "cannot be combined with `within`");
	}
	if (x->via == VIA_SQL && !yaml__get(n, "ok") && !x->comparison)
		reader__error(
			r, n->pos,
			"an invariant with `sql` needs `expect` or `ok`; expected e.g. `expect: 0` for a query that counts violations");
	/* A bare comparison is true if any series satisfies it, and with `bool` always. */
	if (yaml__get(n, "promql") && !x->comparison)
		reader__error(
			r, n->pos,
			"an invariant with `promql` needs `expect`, which each series must satisfy; expected e.g. `query: min(balance)` and `expect: \">= 0\"`");
	/* The body of an error page is no result, whatever matches it. */
	if (x->via == VIA_HTTP && !x->has_statuses) {
		x->has_statuses = true;
		statuses__add(&x->statuses, 200, 299);
	}
}

/* --- observe ---------------------------------------------------------------------------------- */

static const struct option_def traffic_options[] = {
	FIELD("bin", DURATION, experiment, traffic_bin_ns, .lo = 10 * NS_PER_MS,
	      .hi = 10 * NS_PER_S, .def = "100ms", .help = "Width of the time bins."),
};
static const struct option_table traffic_table =
	KEYS("traffic", "Packet and byte counts per service.", traffic_options);

static const struct option_def capture_options[] = {
	FIELD("snaplen", UINT, capture_options, snaplen, .lo = 64, .hi = 2048, .def = "256",
	      .unit = "bytes", .help = "Maximum length captured per packet."),
	FIELD("max", SIZE, capture_options, max, .lo = 64 << 10, .hi = 4LL << 30, .def = "64mb",
	      .help = "Maximum size of the capture file."),
	NETNS_ENDPOINTS(
		capture_options, .example = "[n1, n2]",
		.help = "Endpoints at which to capture. Defaults to all endpoints of the faults."),
};
static const struct option_table capture_table = KEYS(
	"capture", "Captures packets to capture.pcapng, annotated with the faults applied to them.",
	capture_options);

static void read_capture(struct reader *r, const struct yaml_node *n, void *capture)
{
	struct capture_options *c = capture;
	const char *processes;

	c->on = reader__table(r, n, &capture_table, c);
	processes = parse_process_endpoint(r->e, c->endpoints, c->n_endpoints);
	if (processes)
		reader__error(
			r, yaml__get(n, "endpoints")->pos,
			"`%s` selects processes, and a capture has all packets of a network namespace; expected a lab node, a netns, pods or a container",
			processes);
	if (c->max.from != c->max.to)
		reader__error(r, n->pos, "`max` cannot be a ramp; expected one size");
}

static const struct option_def observe_options[] = {
	FIELD("capture", CUSTOM, experiment, capture, .parse = read_capture, .sub = &capture_table,
	      .local_only = true),
	FIELD("logs", BOOL, experiment, logs, .def = "true",
	      .help = "Records the logs of lab nodes and of the selected processes, units, containers and pods, for the report. In a cluster, the namespace of the pods must allow it."),
	OPTION("traffic", TABLE, .sub = &traffic_table),
	ARRAY_FIELD("roles", "a list of roles", experiment, roles, n_roles, parse_role,
		    .sub = &role_table, .forms = FORM_LIST,
		    .help = "Role probes, which poll the nodes of a system for their role."),
	ARRAY_FIELD("probes", "a list of probes", experiment, probes, n_probes, parse_probe,
		    .sub = &probe_table, .forms = FORM_LIST,
		    .help = "Health probes: periodic requests that succeed or fail."),
	ARRAY_FIELD(
		"workloads", "a list of workloads", experiment, workloads, n_workloads,
		parse_workload, .sub = &workload_table, .forms = FORM_LIST,
		.help = "Client workloads, whose history of operations is recorded and checked."),
};
const struct option_table observe_table =
	KEYS("observe", "What is recorded during the run.", observe_options);

/* --- guard and expect ------------------------------------------------------------------------- */

static void guard_then(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	if (!yaml__is(n, "abort"))
		reader__invalid(r, n, "is not a valid guard action; expected abort");
}

static const char *const guard_actions[] = {"abort", NULL};

static const struct option_def guard_options[] = {
	OPTION("when", CUSTOM, .required = true, .parse = parse_expectation,
	       .value_type = OPTION_STRING, .unit = "a string", .example = "writes.failed > 1000",
	       .help = "Condition, in the syntax of `expect`."),
	OPTION("then", CUSTOM, .parse = guard_then, .choices = guard_actions, .def = "abort",
	       .help = "Action: abort ends the run and removes the faults."),
};

/* clang-format off */
static const struct cel_rule guard_policy[] = {
	{CEL_MATCH("'when'", EXPECTATION_REGEX), "`when` is not valid; expected PATH OP VALUE, e.g. `writes.failed > 1000`"},
	{0},
};
/* clang-format on */

const struct option_table guard_table =
	KEYS("a guard", "A condition that aborts the run.", guard_options, .policy = guard_policy);

void parse_guard(struct reader *r, const struct yaml_node *n, void *guard)
{
	reader__table(r, n, &guard_table, guard);
}

void parse_expectation(struct reader *r, const struct yaml_node *n, void *expectation)
{
	struct expectation *x = expectation;

	x->pos = n->pos;
	x->quoted = !n->plain;
	reader__string(r, n, r->option->unit, &x->text);
}
