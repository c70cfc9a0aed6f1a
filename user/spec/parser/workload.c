// SPDX-License-Identifier: GPL-2.0-only
/* workload.c: parses `observe.workloads`: the load model, retries and HTTP requests of clients. */
#include "spec/experiment/experiment.h"
#include "spec/faults/endpoint_set.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/sections.h"
#include "spec/parser/value.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "lib/units.h"
#include "systems/system.h"
#include "spec/parser/http.h"
#include "systems/transport/grpc.h"

#include <ctype.h>
#include <math.h>
#include <string.h>

#define KEYS_MAX 1000000
#define COMMAND_TIMEOUT_NS (30 * NS_PER_S)
#define ZIPF_MAX 10
#define TIME_MAX (30LL * 24 * 3600 * NS_PER_S)
/* The defaults of max_clients. PostgreSQL accepts 100 connections by default. */
#define HTTP_CLIENTS 1000
#define STORE_CLIENTS 32

/* The keys that all consumers have. */
#define CONSUMER_KEYS "name consumes endpoints target port clients at timeout ordered"
/* The keys that a system has only if its driver lists them. */
#define DRIVER_KEYS \
	"user password database queue_type heartbeat topic partitions replicas topic_config client_config deduplicate acks isolation consistency lock_delay health_checks session_timeout"
#define CONNECTION_KEYS \
	"tls ca_file cert_file key_file insecure token sasl_mechanism session_settings wait_replicas"

/* --- load model ------------------------------------------------------------------------------- */

static const char *const load_modes[] = {[LOAD_OPEN] = "open", [LOAD_CLOSED] = "closed", NULL};
static const char *const arrivals[] = {"even", "poisson", NULL};
static const char *const connection_modes[] = {"keep", "new", NULL};

/* --- retries ---------------------------------------------------------------------------------- */

static const struct option_def retry_options[] = {
	FIELD("policy", ENUM, retry, policy, .required = true, .choices = retry_policies,
	      .unit = "retry policy", .help = "Backoff policy between attempts."),
	FIELD("delay", DURATION, retry, delay_ns, .lo = 0, .hi = 3600 * NS_PER_S, .def = "1s",
	      .help = "With fixed: the delay between attempts."),
	FIELD("base", DURATION, retry, base_ns, .lo = NS_PER_US, .hi = 3600 * NS_PER_S,
	      .def = "100ms",
	      .help = "With exponential and full-jitter: the initial backoff, which doubles with each attempt."),
	FIELD("cap", DURATION, retry, cap_ns, .lo = NS_PER_US, .hi = 3600 * NS_PER_S, .def = "10s",
	      .help = "With exponential and full-jitter: the maximum backoff."),
	FIELD("attempts", UINT, retry, attempts, .lo = 1, .hi = 1000000, .def = "10",
	      .help = "Maximum number of attempts per operation, including the first."),
	FIELD("budget", FRACTION, retry, budget,
	      .help = "Retry budget: the maximum ratio of retries to operations."),
};

/* clang-format off */
static const struct cel_rule retry_policy[] = {
	{"self.all(k, k == 'policy' || self.policy != 'none' && (k == 'delay' ? self.policy == 'fixed'"
	 " : !(k in ['base', 'cap']) || self.policy in ['exponential', 'full-jitter']))",
	 "a key does not apply to this policy: fixed has `delay`, exponential and full-jitter have `base` and `cap`, and none has no keys"},
	{CEL_TIME(CEL_GET("base", "'100ms'")) " <= " CEL_TIME(CEL_GET("cap", "'10s'")), "`cap` is below `base`"},
	{0},
};
/* clang-format on */

static const struct option_table retry_table =
	KEYS("a retry policy", "Retry policy for failed operations.", retry_options,
	     .policy = retry_policy);

static void only_with(struct reader *r, const struct yaml_node *map, const char *key, bool allowed,
		      const char *why)
{
	if (!allowed)
		reader__reject_key(r, map, key, why);
}

static void read_retry(struct reader *r, const struct yaml_node *n, void *retry)
{
	struct retry *t = retry;
	size_t before = reader__errors(r);
	bool grows;

	if (!reader__shorthand(r, n, &retry_table, t) || n->kind != YAML_MAPPING ||
	    reader__errors(r) != before)
		return;
	grows = t->policy == RETRY_EXPONENTIAL || t->policy == RETRY_FULL_JITTER;
	only_with(r, n, "delay", t->policy == RETRY_FIXED, "only applies to policy fixed");
	only_with(r, n, "base", grows, "only applies to policy exponential or full-jitter");
	only_with(r, n, "cap", grows, "only applies to policy exponential or full-jitter");
	only_with(r, n, "attempts", t->policy != RETRY_NONE,
		  "only applies to a policy that retries");
	only_with(r, n, "budget", t->policy != RETRY_NONE, "only applies to a policy that retries");
	if (grows && t->cap_ns < t->base_ns)
		reader__error(r, (yaml__get(n, "cap") ?: yaml__get(n, "base"))->pos,
			      "the cap is below the base");
}

/* --- HTTP ------------------------------------------------------------------------------------- */

static bool request_template(struct reader *r, const struct yaml_node *n)
{
	_cleanup_free_ char *text = parse_expand_template(r, n, true);

	return text;
}

static void read_url(struct reader *r, const struct yaml_node *n, void *field)
{
	char **url = field;

	if (reader__string(r, n, "a URL, e.g. http://${server.ip}:8080/${key}", url) &&
	    request_template(r, n))
		parse_check_url(r, n->pos, *url, "http://${server.ip}:8080/${key}");
}

static bool is_grpc_method(const char *method)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.";
	const size_t n = strspn(method, letters);

	return n && method[n] == '/' && method[n + 1] &&
	       !method[n + 1 + strspn(method + n + 1, letters)];
}

static void read_method(struct reader *r, const struct yaml_node *n, void *http)
{
	struct http_workload *h = http;

	if (!reader__string(r, n, "a method, e.g. GET", &h->method))
		return;
	if (h->grpc ? !is_grpc_method(h->method)
		    : !parse_is_token(h->method) || strlen(h->method) > 32 ||
			      (*h->method >= 'a' && *h->method <= 'z'))
		reader__error(r, n->pos, "`%.64s` is not a valid method; expected e.g. %s",
			      h->method,
			      h->grpc ? "shop.v1.Orders/Create, without a leading slash"
				      : "GET or POST, in upper case");
}

static void read_ok(struct reader *r, const struct yaml_node *n, void *http)
{
	struct http_workload *h = http;

	parse_pattern(r, n, true, 0, NULL, &h->ok);
	/* In protobuf, the bytes next to a string may be letters. */
	if (!h->grpc)
		parse_match_as_value(n, &h->ok);
}

static void read_status(struct reader *r, const struct yaml_node *n, void *http)
{
	struct http_workload *h = http;
	size_t n_items;

	if (!h->grpc)
		return parse_statuses(r, n, &h->expected);
	n_items = reader__list(r, n, "gRPC statuses, e.g. [OK, NOT_FOUND]");
	h->expected = (struct statuses){0};
	for (size_t i = 0; i < n_items; i++) {
		const int status = reader__enum(r, reader__item(n, i), "gRPC status",
						grpc_status_names, GRPC_STATUSES);

		if (status >= 0)
			h->expected.has[status] = true;
	}
}

static bool is_yaml_constant(const char *text)
{
	static const char *const words[] = {"",	    "~",     "null",  "true", "false",
					    ".inf", "+.inf", "-.inf", ".nan"};

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcasecmp(text, words[i]))
			return true;
	return false;
}

/* Refuses an unquoted value that looks like another type, but would be sent as a string. */
static void check_string_field(struct reader *r, const struct yaml_node *n)
{
	char *end;

	if (!n->plain)
		return;
	if (is_yaml_constant(n->text))
		reader__error(
			r, n->pos,
			"`%s` would be sent as a string; expected true, false, a number, or a string in quotes; omit a field that is not set",
			n->text);
	else if ((isfinite(strtod(n->text, &end)) && end != n->text && !*end) ||
		 (!strncmp(n->text, "0o", 2) && !n->text[2 + strspn(n->text + 2, "01234567")]))
		reader__invalid(
			r, n,
			"is not a decimal number in the range of int64; quote it to send a string, or give the message in base64");
	else if (!strncmp(n->text, "${", 2) && !strcmp(strchrnul(n->text, '}'), "}"))
		reader__invalid(
			r, n,
			"would be sent as a string, like all variables of a request; expected it in quotes");
}

/* Converts a protobuf field to the form that grpc__encode() takes. */
static json_t *read_field(struct reader *r, const struct yaml_node *n)
{
	json_t *x;

	if (n->kind == YAML_SCALAR) {
		x = n->plain ? json_loads(n->text, JSON_DECODE_ANY, NULL) : NULL;
		if (json_is_number(x) || json_is_boolean(x))
			return x;
		json_decref(x);
		check_string_field(r, n);
		request_template(r, n);
		return json_string_nocheck(n->text);
	}
	x = n->kind == YAML_SEQUENCE ? json_array() : json_object();
	for (size_t i = 0; n->kind == YAML_SEQUENCE && i < n->n; i++)
		json_array_append_new(x, read_field(r, n->items[i]));
	if (n->kind == YAML_SEQUENCE || !n->n || !reader__pairs(r, n, "fields by number"))
		return x;
	for (size_t i = 0; i < n->n; i += 2) {
		uint64_t number = 0;

		if (!units__unsigned(n->items[i]->text, GRPC_FIELD_MAX, &number) || !number)
			reader__invalid(
				r, n->items[i],
				"is not a field number; expected the number that the .proto file gives it, e.g. {1: alice, 2: 42}");
		json_object_set_new(x, n->items[i]->text, read_field(r, n->items[i + 1]));
	}
	return x;
}

static void read_message(struct reader *r, const struct yaml_node *n, void *field)
{
	_cleanup_(cleanup_text) struct text encoded = {0};
	struct error err = {0};
	json_t **message = field;

	*message = n->kind == YAML_SCALAR ? json_string_nocheck(n->text) : read_field(r, n);
	if (n->kind == YAML_SEQUENCE ||
	    (n->kind == YAML_SCALAR && grpc__encode(*message, NULL, &encoded, &err)))
		reader__expected(
			r, n,
			"fields by number, e.g. {1: alice, 2: 42}, or the encoded message in base64");
}

static void read_zipf(struct reader *r, const struct yaml_node *n, void *zipf)
{
	double x = 0;

	if (n->kind != YAML_SCALAR || units__number(n->text, &x) || !(x > 0) || x > ZIPF_MAX) {
		reader__invalid(r, n,
				"is not a valid exponent; expected more than 0 and at most %d",
				ZIPF_MAX);
		return;
	}
	*(double *)zipf = x;
}

static const struct option_def keys_options[] = {
	FIELD("count", UINT, http_workload, keys, .required = true, .lo = 1, .hi = KEYS_MAX,
	      .help = "Number of keys. ${key} ranges from 0 to one less than this."),
	FIELD("zipf", CUSTOM, http_workload, zipf, .parse = read_zipf, .value_type = OPTION_NUMBER,
	      .hi = 10, .pattern = "^ *[0-9]+(\\.[0-9]+)? *$",
	      .help = "Exponent of the Zipf distribution of keys. Without it, they are uniform."),
};

/* clang-format off */
static const struct cel_rule keys_policy[] = {
	{"double(self.zipf) > 0.0", "`zipf` is out of range; expected more than 0 and at most 10"},
	{0},
};
/* clang-format on */

static const struct option_table keys_table =
	KEYS("keys", "With check none: the values of ${key}.", keys_options, .policy = keys_policy);

static void read_keys(struct reader *r, const struct yaml_node *n, void *http)
{
	reader__shorthand(r, n, &keys_table, http);
}

/* --- the system and the check ----------------------------------------------------------------- */

/* Parses one of the NULL-terminated @choices. The error suggests the most similar one. */
static void read_one_of(struct reader *r, const struct yaml_node *n, const char *what,
			const char *const *choices, char **ret)
{
	char hint[HINT_SIZE], buf[256];
	struct text list = text__in(buf, sizeof(buf));
	size_t i = 0;

	if (!reader__string(r, n, what, ret))
		return;
	for (; choices[i]; i++) {
		if (!strcmp(*ret, choices[i]))
			return;
		text__add(&list, "%s%s", i ? ", " : "", choices[i]);
	}
	reader__hint(r, *ret, choices, i, hint);
	reader__error(r, n->pos, "unknown %s `%.64s`; expected %s%s", what, *ret, buf, hint);
}

/* Parses one of the option's choices into a string. */
static void read_word(struct reader *r, const struct yaml_node *n, void *text)
{
	read_one_of(r, n, r->option->unit, r->option->choices, text);
}

static const struct store_ops *find_store(const char *name)
{
	const struct system *s = system__find(name);

	return s ? s->store : NULL;
}

static void workload_system(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct workload *w = obj;
	_cleanup_free_ const char **names = xcalloc(n_systems + 2, sizeof(*names));
	const struct custom_system *custom = NULL;
	size_t n_names = 0;

	for (size_t i = 0; i < n_systems; i++)
		if (systems[i]->store)
			names[n_names++] = systems[i]->name;
	if (n->kind == YAML_SCALAR)
		custom = experiment__system(r->e, n->text);
	if (custom && custom->workload)
		names[n_names++] = custom->name;
	read_one_of(r, n, "workload system", names, &w->system);
	w->http.grpc = yaml__is(n, "grpc");
	if (!w->http.grpc)
		return;
	w->http.expected = (struct statuses){.has[GRPC_OK] = true};
	w->http.options.http2 = true;
}

static const char *const queue_types[] = {"classic", "quorum", NULL};
static const char *const isolation_levels[] = {"read_uncommitted", "read_committed",
					       "repeatable_read", "serializable", NULL};
static const char *const consistency_modes[] = {
	"default", "consistent", "stale", "linearizable", "serializable", "sync", NULL};
static const char *const check_names[] = {
	"set",	   "register", "cas", "counter", "queue", "lock",
	"session", "bank",     "log", "none",	 NULL,
};

static void read_endpoint(struct reader *r, const struct yaml_node *n, void *name)
{
	const struct endpoint *ep;
	size_t index;

	if (!reader__string(r, n, "an endpoint", name))
		return;
	index = endpoint_scope__find(r, n);
	if (index == SIZE_MAX || !parse_check_servers(r, n, index))
		return;
	ep = &r->e->endpoints[index];
	for (const struct selector *s = ep->selectors; s < ep->selectors + ep->n_selectors; s++)
		if (s->kind == SELECTOR_CIDR && !selector__is_address(s))
			return reader__error(
				r, n->pos,
				"`%s` has the address range %s, which names no server; expected one address",
				ep->name, s->value);
}

static const char *const sasl_mechanisms[] = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", NULL};

/* These would override `isolation`, or in PostgreSQL last only for one transaction. */
static bool sets_isolation(const char *variable)
{
	return !strcasecmp(variable, "transaction_isolation") ||
	       !strcasecmp(variable, "default_transaction_isolation") ||
	       !strcasecmp(variable, "tx_isolation");
}

/* Names and values become part of a statement, so they must need no escaping. */
static void read_session_settings(struct reader *r, const struct yaml_node *n, void *settings)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.";
	const size_t n_pairs = reader__pairs(
		r, n, "variables with their values, e.g. `{synchronous_commit: off}`");

	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *name = n->items[2 * i], *given = n->items[2 * i + 1];
		_cleanup_free_ char *value = NULL;

		if (!*name->text || name->text[strspn(name->text, letters)] ||
		    strlen(name->text) > NAME_MAX_LEN)
			reader__invalid(
				r, name,
				"is not the name of a variable; expected e.g. synchronous_commit");
		else if (!strcasecmp(name->text, "autocommit"))
			reader__invalid(
				r, name,
				"cannot be set: each operation but a transfer is a transaction of its own");
		else if (sets_isolation(name->text))
			reader__invalid(
				r, name,
				"has a key of its own in the workload; expected e.g. `isolation: serializable`");
		if (!reader__string(r, given, "the value of the variable", &value))
			continue;
		if (strpbrk(value, "'\\") || strlen(value) > 200)
			reader__expected(r, given,
					 "at most 200 characters, without a quote or a backslash");
		settings__add(settings, name->text, SETTING_FILE, "%s", value);
	}
}

static void workload_password(struct reader *r, const struct yaml_node *n, void *login)
{
	struct workload_login *l = login;

	parse_secret(r, n, &l->password, &l->password_ref);
}

static void read_negated(struct reader *r, const struct yaml_node *n, void *off)
{
	bool on;

	if (reader__bool(r, n, &on))
		*(bool *)off = !on;
}

static void read_heartbeat(struct reader *r, const struct yaml_node *n, void *heartbeat_ns)
{
	int64_t ns;

	if (!reader__duration(r, n, 0, 3600 * NS_PER_S, &ns))
		return;
	if (ns % NS_PER_S)
		reader__invalid(r, n, "is not a whole number of seconds; expected e.g. 10s");
	*(int64_t *)heartbeat_ns = ns ?: HEARTBEAT_OFF;
}

/* --- a topic ---------------------------------------------------------------------------------- */

/* Without an acknowledgement (acks=0), the outcome of every write would be unknown. */
static const char *const acks_values[] = {"all", "1", NULL};

static void read_setting(struct reader *r, const struct yaml_node *map, size_t i,
			 struct topic_setting *ret)
{
	ret->name = xstrdup(map->items[2 * i]->text);
	ret->pos = map->items[2 * i + 1]->pos;
	reader__string(r, map->items[2 * i + 1], "the value of the setting", &ret->value);
}

static void read_topic_config(struct reader *r, const struct yaml_node *n, void *topic)
{
	const size_t n_pairs =
		reader__pairs(r, n, "settings with their values, e.g. `{min.insync.replicas: 2}`");
	struct topic_options *t = topic;

	for (size_t i = 0; i < n_pairs; i++)
		read_setting(r, n, i, ARRAY_ADD(t->config, t->n_config));
}

/*
 * The properties of librdkafka that leave the outcome of each operation known. All others are
 * refused, because the library has aliases, and properties that load code or run a command.
 */
#define CLIENT_PROPERTIES                                                                             \
	"reconnect.backoff.ms reconnect.backoff.max.ms socket.connection.setup.timeout.ms "           \
	"topic.metadata.refresh.interval.ms topic.metadata.refresh.fast.interval.ms "                 \
	"topic.metadata.refresh.sparse topic.metadata.propagation.max.ms metadata.max.age.ms "        \
	"retry.backoff.ms retry.backoff.max.ms connections.max.idle.ms socket.keepalive.enable "      \
	"socket.nagle.disable socket.max.fails socket.send.buffer.bytes socket.receive.buffer.bytes " \
	"broker.address.ttl broker.address.family client.dns.lookup client.id client.rack "           \
	"metadata.recovery.strategy api.version.request.timeout.ms linger.ms compression.type "       \
	"compression.codec compression.level fetch.wait.max.ms fetch.min.bytes fetch.max.bytes "      \
	"max.partition.fetch.bytes fetch.error.backoff.ms heartbeat.interval.ms "                     \
	"max.poll.interval.ms coordinator.query.interval.ms"

static const char *why_no_client_property(const char *name)
{
	static const struct foreign_spelling reserved[] = {
		{"acks request.required.acks", "has a key of its own; use `acks`"},
		{"isolation.level", "has a key of its own; use `isolation`"},
		{"message.timeout.ms delivery.timeout.ms request.timeout.ms socket.timeout.ms",
		 "has a key of its own; use `timeout`"},
		{"session.timeout.ms",
		 "has a key of its own; use `session_timeout` in the workload with `consumes`"},
		{"auto.commit.interval.ms",
		 "has a key of its own; use `commit_interval` in the workload with `consumes`"},
		{"retries message.send.max.retries enable.idempotence transactional.id",
		 "would break the check, which must know how often a write was sent"},
		{"group.id enable.auto.commit auto.offset.reset",
		 "would break the check, which must know where the consumers start"},
		{0},
	};

	for (const struct foreign_spelling *x = reserved; x->words; x++)
		if (system__has(x->words, name))
			return x->advice;
	return "is unknown, or could break the check; `chaos help client_config` lists the properties";
}

/* The library ignores what follows the digits of a number, and would take 5m for 5 ms. */
static bool has_unit(const char *name, const struct yaml_node *value)
{
	const char *s = value->kind == YAML_SCALAR ? value->text : "";

	return !system__has("client.id client.rack", name) && isdigit((unsigned char)*s) &&
	       (s[strspn(s, "0123456789")] || (*s == '0' && s[1]));
}

static void read_client_config(struct reader *r, const struct yaml_node *n, void *topic)
{
	const size_t n_pairs = reader__pairs(
		r, n, "properties with their values, e.g. `{reconnect.backoff.max.ms: 10000}`");
	struct topic_options *t = topic;

	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *name = n->items[2 * i];

		if (strchr(name->text, ' ') || !system__has(CLIENT_PROPERTIES, name->text))
			reader__invalid(r, name, "%s", why_no_client_property(name->text));
		else if (has_unit(name->text, n->items[2 * i + 1]))
			reader__invalid(
				r, n->items[2 * i + 1],
				"is not valid; expected an integer without a unit, in milliseconds or bytes");
		else
			read_setting(r, n, i, ARRAY_ADD(t->client_config, t->n_client_config));
	}
}

/* --- a command -------------------------------------------------------------------------------- */

static void read_command(struct reader *r, const struct yaml_node *n, void *text)
{
	r->ctx->in_command = true;
	if (reader__string(r, n, "the command with its arguments as one string, e.g. `pytest -q`",
			   text))
		request_template(r, n);
	r->ctx->in_command = false;
}

static void check_command(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	static const char keys[] = "name command sh results endpoints target at for timeout";

	for (size_t i = 0; i < workload_table.n; i++)
		if (!system__has(keys, workload_table.v[i].key))
			reader__reject_key(
				r, n, workload_table.v[i].key,
				"does not apply to a workload with `command`, which generates its own load");
	if (w->command.line && !w->command.sh)
		parse_check_command(r, yaml__get(n, "command")->pos, w->command.line);
	if (w->command.line && strstr(w->command.line, "${results}"))
		reader__reject_key(r, n, "results",
				   "is for a command that does not write to ${results}");
	if (strstr(w->command.results ?: "", "**"))
		reader__reject_key(
			r, n, "results",
			"has `**`, which does not search subdirectories; expected `*/` for each level");
	if (w->n_endpoints > 1)
		reader__reject_key(r, n, "endpoints",
				   "has several; expected one, because a command runs once");
	if (!yaml__get(n, "timeout"))
		w->timeout_ns = COMMAND_TIMEOUT_NS;
	free(w->system);
	free(w->check);
	w->system = xstrdup("command");
	w->check = xstrdup("none");
}

/* --- a workload ------------------------------------------------------------------------------- */

static bool is_check(const struct workload *w, const char *check)
{
	return w->check && !strcmp(w->check, check);
}

static bool is_one_of(const char *word, const char *const *choices)
{
	while (*choices && strcmp(*choices, word) != 0)
		choices++;
	return *choices;
}

static void check_consumer_keys(struct reader *r, const struct yaml_node *n,
				const struct workload *w, const struct store_ops *ops)
{
	static const char common[] = CONSUMER_KEYS;

	for (size_t i = 0; i < workload_table.n; i++) {
		const char *key = workload_table.v[i].key;
		const struct yaml_node *given = yaml__get(n, key);

		if (given && !system__has(common, key) && !system__has(ops->options, key))
			reader__error(
				r, given->pos,
				"`%s` does not apply to consumers of %s; expected one of %s %s",
				key, w->system, common, ops->options ?: "");
	}
}

/* The consumers of a log take the system, and how to connect to it, from its producers. */
static void check_consumers(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	const struct workload *log = r->e->workloads;
	const struct store_ops *s;

	if (!w->consumer.log)
		return;
	while (log < w && !(log->name && !strcmp(log->name, w->consumer.log)))
		log++;
	if (log == w || !is_check(log, "log") || log->consumer.log) {
		reader__invalid(
			r, yaml__get(n, "consumes"),
			"is not a log; expected the name of an earlier workload with `check: log`");
		return;
	}
	s = find_store(log->system);
	if (!s || !s->consumer)
		return; /* The error was reported for the log. */
	free(w->system);
	free(w->check);
	w->system = xstrdup(log->system);
	w->check = xstrdup(log->check);
	check_consumer_keys(r, n, w, s->consumer);
	if (!w->target && log->target)
		w->target = xstrdup(log->target);
	if (!w->target || (log->target && !strcmp(w->target, log->target)))
		w->port = w->port ?: log->port;
	w->consumer.has_timeout = yaml__get(n, "timeout");
	if (!w->consumer.has_timeout)
		w->timeout_ns = log->timeout_ns;
	if (!yaml__get(n, "ordered"))
		w->ordered = s->consumer->ordered;
	if (w->clients > CONSUMERS_MAX)
		reader__invalid(r, yaml__get(n, "clients"),
				"is too many; expected at most %d consumers", CONSUMERS_MAX);
	if (!yaml__get(n, "endpoints") && r->e->n_nodes && !w->target)
		reader__error(r, n->pos,
			      "consumers need `endpoints` or `target`; expected e.g. `target: %s`",
			      r->e->nodes[0].name);
	if (!w->consumer.group && system__has(s->consumer->options, "commit_interval")) {
		reader__reject_key(r, n, "session_timeout", "only applies to `group: true`");
		reader__reject_key(r, n, "commit_interval", "only applies to `group: true`");
	}
	w->mode = LOAD_CLOSED;
}

/* Each workload numbers its messages by itself, and would take those of another for its own. */
static void check_own_topic(struct reader *r, size_t index)
{
	const struct workload *w = &r->e->workloads[index];

	for (const struct workload *x = r->e->workloads; x < w && w->topic.name && w->system; x++)
		if (!strcmp(x->topic.name ?: "", w->topic.name) &&
		    !strcmp(x->system ?: "", w->system) && !x->consumer.log && !w->consumer.log)
			return reader__error(
				r, w->pos,
				"workload %s already writes to the topic `%s`; expected another topic, or one workload with several `endpoints`",
				x->name ?: "", w->topic.name);
}

/*
 * Returns whether the operations of @c on @object can tell its workloads apart. In those of a lock, the name of
 * the workload may be that of the owner, which is no less likely than that of the lock.
 */
static bool separates_workloads(const struct custom_workload *c, const char *object)
{
	static const char name[] = "${workload}";

	if (!strcmp(object, "lock"))
		return false;
	if (strstr(c->session ?: "", name) || strstr(c->hello ?: "", name))
		return true;
	for (const struct custom_exchange *x = c->exchanges; x < c->exchanges + c->n_exchanges; x++)
		if (!strcmp(x->check, object) && !custom_exchange__uses(x, name))
			return false;
	return true;
}

static bool uses_server(const struct workload *w, const char *endpoint)
{
	for (size_t i = 0; !w->target && i < w->n_endpoints; i++)
		if (!strcmp(w->endpoints[i], endpoint))
			return true;
	return w->target && !strcmp(w->target, endpoint);
}

static bool share_a_server(const struct workload *a, const struct workload *b)
{
	for (size_t i = 0; !a->target && i < a->n_endpoints; i++)
		if (uses_server(b, a->endpoints[i]))
			return true;
	return a->target && uses_server(b, a->target);
}

static bool are_same_request(const struct custom_exchange *x, const struct custom_exchange *y)
{
	return !strcmp(x->text ?: "", y->text ?: "") && !strcmp(x->body ?: "", y->body ?: "") &&
	       !strcmp(x->method ?: "", y->method ?: "");
}

/* Returns the object to which @w writes. Without a check, it may borrow the write of one. */
static const char *written_object(const struct custom_workload *c, const struct workload *w)
{
	const struct custom_exchange *request = custom__request(c);

	if (w->check && !is_check(w, "none"))
		return object__of_check(w->check);
	if (!request)
		return "none";
	/* Its `request` may also be a copy of one. */
	for (const struct custom_exchange *x = c->exchanges; x < c->exchanges + c->n_exchanges; x++)
		if (strcmp(x->check, "none") != 0 && strcmp(x->action, "read") != 0 &&
		    strcmp(x->action, "list") != 0 && are_same_request(x, request))
			return x->check;
	return request->check;
}

/* Two objects that are read by the same request, such as `register` and `cas`, are the same data. */
static bool are_same_data(const struct custom_workload *c, const char *a, const char *b)
{
	const struct custom_exchange *x = custom__find(c, a, "read"),
				     *y = custom__find(c, b, "read");

	return !strcmp(a, b) || (x && y && are_same_request(x, y));
}

/* The same holds for the values of a custom system, whose servers may be frontends of one store, and for its lock. */
static void check_own_data(struct reader *r, size_t index)
{
	const struct workload *w = &r->e->workloads[index];
	const struct custom_system *s = w->system ? experiment__system(r->e, w->system) : NULL;
	const char *object = s && s->workload ? written_object(s->workload, w) : "none";

	if (!strcmp(object, "none") || separates_workloads(s->workload, object))
		return;
	for (const struct workload *x = r->e->workloads; x < w; x++) {
		if (strcmp(x->system ?: "", w->system) != 0 ||
		    (is_check(x, "none") && is_check(w, "none")) ||
		    !are_same_data(s->workload, written_object(s->workload, x), object))
			continue;
		if (!strcmp(object, "lock"))
			return reader__error(
				r, w->pos,
				"workload %s already uses the lock of system `%s`, and each would overlook the other's holders; expected one workload with several `endpoints`, or a system for each lock",
				x->name ?: "", w->system);
		return reader__error(
			r, w->pos,
			"workload %s already writes to this %s, and each would take the other's values for its own; expected ${workload} in the operations of system `%s`, or one workload%s",
			x->name ?: "", !strcmp(object, "cas") ? "register" : object, w->system,
			share_a_server(x, w)
				? ""
				: ", or a system for each if their servers share no data");
	}
}

/* Returns a variable without which the check of @w would blame the server for the operation @x, or NULL. */
static const char *missing_variable(const struct workload *w, const struct custom_workload *c,
				    const struct custom_exchange *x)
{
	const bool is_register = !strcmp(x->check, "register") || !strcmp(x->check, "cas");
	const bool is_read = !strcmp(x->action, "read");

	for (size_t i = 0; i < ARRAY_SIZE(x->needs); i++)
		if (x->needs[i] && !custom_exchange__sends(x, x->needs[i]))
			return x->needs[i];
	if (!is_register || custom_exchange__uses(x, "${key}"))
		return NULL;
	/* In a session, each client writes the key that has its own number. */
	if (is_check(w, "session"))
		return is_read || !custom_exchange__sends(x, "${client}") ? "${key}" : NULL;
	return custom__has_keys(c, x->check) ? "${key}" : NULL;
}

static void check_variables(struct reader *r, const struct workload *w)
{
	const struct custom_system *s = w->system ? experiment__system(r->e, w->system) : NULL;

	if (!s || !s->workload || !w->check || is_check(w, "none"))
		return;
	for (size_t i = 0; i < s->workload->n_exchanges; i++) {
		const struct custom_exchange *x = &s->workload->exchanges[i];
		const char *missing = strcmp(x->check, object__of_check(w->check))
					      ? NULL
					      : missing_variable(w, s->workload, x);

		if (missing)
			return reader__error(
				r, w->pos,
				"`check: %s` cannot work with system `%s`; expected %s in its operation `%s`",
				w->check, w->system, missing, x->action);
	}
}

/*
 * The `ports` of an endpoint may be those of its peers, or that of a second server beside one on
 * the standard port @usual. Only the user knows.
 */
static void check_usual_port(struct reader *r, struct pos pos, const char *name, const char *system,
			     uint16_t usual)
{
	const struct endpoint *ep = experiment__endpoint(r->e, name);

	if (!ep || !usual || !ep->n_selectors || endpoint__is_address(ep) ||
	    r->ctx->scope != EXPERIMENT_LOCAL)
		return;
	for (const struct selector *s = ep->selectors; s < ep->selectors + ep->n_selectors; s++) {
		bool has = !s->ports.n;

		for (size_t i = 0; i < s->ports.n; i++)
			has |= s->ports.v[i].lo <= usual && usual <= s->ports.v[i].hi;
		if (has)
			return;
	}
	reader__error(
		r, pos,
		"the standard port of %s, %u, is not among the `ports` of `%s`; expected `port: %u` here, or `port: %u` if that is the same server",
		system, usual, name, ep->selectors->ports.v[0].lo, usual);
}

static void check_usual_ports(struct reader *r)
{
	const struct experiment *e = r->e;

	for (const struct workload *w = e->workloads; w && w < e->workloads + e->n_workloads; w++) {
		const struct store_ops *s = w->system ? find_store(w->system) : NULL;

		for (size_t i = 0;
		     s && !w->port && !w->http.url && i < (w->target ? 1 : w->n_endpoints); i++)
			check_usual_port(r, w->pos, w->target ?: w->endpoints[i], w->system,
					 s->port);
	}
	for (const struct probe_spec *w = e->roles; w && w < e->roles + e->n_roles; w++) {
		const struct system *s = w->system ? system__find(w->system) : NULL;

		for (size_t i = 0; s && !w->config.port && !w->config.url && i < w->n_endpoints;
		     i++)
			check_usual_port(r, w->pos, w->endpoints[i], w->system,
					 (w->config.topic ? s->role.topic_port : 0)
						 ?: s->role.port);
	}
}

void parse_set_slots(struct experiment *e)
{
	size_t k = 0;

	while (k < e->n_roles && strcmp(e->roles[k].system ?: "", "redis-cluster") != 0)
		k++;
	for (size_t i = 0; k < e->n_roles && i < e->n_workloads; i++)
		e->workloads[i].login.slot = e->roles[k].config.slot;
}

void parse_check_workloads(struct reader *r)
{
	const struct experiment *e = r->e;

	for (size_t i = 0; i < e->n_workloads; i++) {
		const struct workload *w = &e->workloads[i];
		bool consumed = !is_check(w, "log") || w->consumer.log || !w->name;

		for (size_t k = 0; k < e->n_workloads && !consumed; k++)
			consumed = !strcmp(e->workloads[k].consumer.log ?: "", w->name);
		if (!consumed)
			reader__error(
				r, w->pos,
				"a log needs consumers; expected another workload, e.g. {name: readers, consumes: %s}",
				w->name);
		check_own_topic(r, i);
		check_own_data(r, i);
	}
	for (size_t i = 0; i < e->n_workloads && !reader__errors(r); i++)
		check_variables(r, &e->workloads[i]);
	if (!reader__errors(r))
		check_usual_ports(r);
}

static bool sends_http(const struct workload *w)
{
	const struct store_ops *s = find_store(w->system);

	return s && s->only_requests;
}

static void check_grpc(struct reader *r, const struct yaml_node *n, struct http_workload *h)
{
	const char *host = h->url ? strstr(h->url, "://") : NULL;
	const char *path = host ? strchr(host + strlen("://"), '/') : NULL;

	reader__reject_key(r, n, "body", "does not apply to system grpc; use `message`");
	reader__reject_key(r, n, "http2", "does not apply to system grpc, which always uses it");
	if (path)
		reader__reject_key(
			r, n, "url",
			"has a path; expected e.g. http://${server.ip}:50051, and SERVICE/METHOD in `method`");
	if (!h->method)
		h->method = xstrdup(GRPC_HEALTH_CHECK);
}

/* The URL decides where the requests go. `target` only gives ${ip} and ${node} their values. */
static void check_url_target(struct reader *r, const struct yaml_node *n, const struct workload *w)
{
	const char *url = w->http.url;

	if (strstr(url, "${ip") || strstr(url, "${node}") || endpoint__is_named_in(w->target, url))
		return;
	for (size_t i = 0; i < r->e->n_endpoints; i++)
		if (endpoint__is_named_in(r->e->endpoints[i].name, url))
			return reader__reject_key(
				r, n, "target",
				"is not the endpoint that `url` names; expected ${ip} in the URL, or no `target`");
}

static void check_options(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	static const char *const http_keys[] = {"url", "method",  "body", "expect_status",
						"ok",  "headers", "http2"};
	const bool http = sends_http(w), custom = w->system && experiment__system(r->e, w->system);
	const struct yaml_node *check = yaml__get(n, "check");

	reader__reject_key(r, n, "sh", "only applies to `command`");
	reader__reject_key(r, n, "results", "only applies to `command`");
	reader__reject_key(r, n, "group", "only applies to a workload with `consumes`");
	reader__reject_key(r, n, "commit_interval", "only applies to a workload with `consumes`");
	only_with(r, n, "reads", !is_check(w, "log"),
		  "does not apply to check log, which a workload with `consumes` reads");
	only_with(r, n, "sample_replicas", is_check(w, "set"), "only applies to check set");
	only_with(r, n, "ordered", is_check(w, "queue"),
		  "only applies to check queue, and to a workload with `consumes`");
	only_with(r, n, "rate", w->mode == LOAD_OPEN,
		  "only applies to mode open; mode closed has `think`");
	only_with(r, n, "arrival", w->mode == LOAD_OPEN,
		  "only applies to mode open; mode closed has `think`");
	only_with(r, n, "max_clients", w->mode == LOAD_OPEN,
		  "only applies to mode open; mode closed has a fixed number of `clients`");
	only_with(r, n, "think", w->mode == LOAD_CLOSED,
		  "only applies to mode closed; mode open has `rate`");
	for (size_t i = 0; w->system && i < ARRAY_SIZE(http_keys); i++)
		only_with(r, n, http_keys[i], http, "only applies to system http");
	only_with(r, n, "connections", http,
		  "only applies to system http; other systems reuse connections");
	only_with(r, n, "port", !http, "does not apply to system http; put it in `url`");
	only_with(r, n, "reads", !http, "does not apply to system http; use `method`");
	if (!w->system)
		return;
	only_with(r, n, "keys", http || is_check(w, "none"), "only applies to check none");
	only_with(r, n, "message", w->http.grpc, "only applies to system grpc");
	if (!http && is_check(w, "none"))
		reader__reject_key(r, n, "reads", "does not apply to check none");
	if (w->reads > 0 && (is_check(w, "queue") || is_check(w, "lock")))
		reader__reject_key(r, n, "reads", "does not apply to the checks queue and lock");
	if (w->http.grpc)
		check_grpc(r, n, &w->http);
	if (http)
		parse_check_tls(r, n, w->http.url);
	if (http && w->http.method && !strcmp(w->http.method, "HEAD")) {
		reader__reject_key(r, n, "body", "is not sent with method HEAD");
		reader__reject_key(r, n, "ok",
				   "cannot match with method HEAD, whose response has no body");
	}
	if (http && w->target && w->http.url)
		check_url_target(r, n, w);
	if (http && !yaml__get(n, "url"))
		reader__error(r, n->pos, "system %s needs `url`", w->system);
	if (http && check && w->check && strcmp(w->check, "none") != 0)
		reader__error(r, check->pos, "system %s has only check none", w->system);
	else if (!http && !check)
		reader__error(r, n->pos, "a workload needs `check`");
	else if (!http && !custom && is_check(w, "none"))
		reader__error(
			r, check->pos,
			"check none only applies to system http, grpc and those of `systems`");
	if (!w->check && !check)
		w->check = xstrdup("none");
}

/* clang-format off */
static const struct option_def workload_options[] = {
	FIELD("name", STRING, workload, name, .required = true, .hi = NAME_MAX_LEN,
	      .pattern = NAME_PATTERN, .help = "Name shown in reports."),
	OPTION("system", CUSTOM, .required = true, .unless = "command", .or_unless = "consumes",
	       .parse = workload_system, .value_type = OPTION_STRING, .example = "redis",
	       .help = "System under test: a name in `systems`, or one that `chaos help system` lists."),
	FIELD("command", CUSTOM, workload, command.line, .parse = read_command,
	      .value_type = OPTION_STRING, .example = "pytest --junitxml=${results}",
	      .help = "Instead of `system`: your own program, such as a test suite or k6, which runs once. Its exit status is judged. JUnit XML, the JSON output of k6 or JSON lines in the file ${results} become operations. Not available in a cluster.", .local_only = true),
	FIELD("sh", BOOL, workload, command.sh, .def = "false",
	      .help = "Run the command with /bin/sh -c.", .local_only = true),
	FIELD("results", CUSTOM, workload, command.results, .parse = read_command,
	      .value_type = OPTION_STRING, .example = "target/surefire-reports/*.xml",
	      .help = "With command: a glob pattern for the files to which it writes its results, if not to ${results}.", .local_only = true),
	FIELD("check", CUSTOM, workload, check, .parse = read_word, .choices = check_names,
	      .unit = "check",
	      .help = "Data type that the clients operate on, and against which their history is checked."),
	FIELD("consumes", STRING, workload, consumer.log, .example = "orders",
	      .help = "Instead of `system`: an earlier workload with check log, whose messages the clients of this one consume. They connect as its clients do."),
	FIELD("group", BOOL, workload, consumer.group, .def = "false",
	      .help = "With consumes: the clients are one consumer group, and share the messages. Otherwise each receives all."),
	FIELD("session_timeout", DURATION, workload, session_timeout_ns,
	      .lo = 100 * NS_PER_MS, .hi = 300 * NS_PER_S,
	      .help = "With consumes: how long the server waits for a consumer before it delivers its messages again: session.timeout.ms of Kafka, ack_wait of NATS. Defaults to that of the system. With zookeeper: the session timeout that the clients request, by default 4s."),
	FIELD("commit_interval", DURATION, workload, consumer.commit_interval_ns, .lo = NS_PER_MS,
	      .hi = 3600 * NS_PER_S,
	      .help = "With a consumer group of kafka: auto.commit.interval.ms. Defaults to that of the client library."),
	NETNS_ENDPOINTS(
		workload, .example = "[n1, n2, n3]",
		.help = "Endpoints in which the clients run. Each client uses the server there, unless `target` or `url` names another. Defaults to this machine, or in a lab to one more node, `client`. Required in a cluster."),
	FIELD("target", CUSTOM, workload, target, .parse = read_endpoint,
	      .value_type = OPTION_STRING,
	      .help = "Endpoint whose server all clients use instead. If it has several, they use the first, with a warning."),
	FIELD("read_from", CUSTOM, workload, read_from, .parse = read_endpoint,
	      .value_type = OPTION_STRING,
	      .help = "With session and bank: endpoint of the server, such as a read replica, to which all clients send their reads. It must be one server. Only for built-in systems."),
	FIELD("resource", CUSTOM, workload, resource, .parse = read_endpoint,
	      .value_type = OPTION_STRING,
	      .help = "With lock: endpoint of the server that the lock protects."),
	FIELD("fenced", BOOL, workload, fenced, .def = "false",
	      .help = "With lock: that server rejects a fencing token lower than one it has seen."),
	FIELD("lease", DURATION, workload, lease_ns, .lo = NS_PER_S, .hi = 3600 * NS_PER_S,
	      .help = "With lock: the duration of a lease, in whole seconds. Defaults to 3s, and for consul to 10s."),
	FIELD("hold", DURATION, workload, hold_ns, .lo = 0, .hi = TIME_MAX, .def = "0s",
	      .help = "With lock: how long a client keeps the lock. Meanwhile each of its operations renews the lease."),
	FIELD("lock_delay", DURATION, workload, login.lock_delay_ns, .lo = NS_PER_MS, .hi = 60 * NS_PER_S,
	      .help = "With a lock of consul: how long nobody can acquire it after the session of its holder has ended. Defaults to that of the server."),
	FIELD("health_checks", CUSTOM, workload, login.no_health_checks, .parse = read_negated,
	      .value_type = OPTION_BOOL, .def = "true",
	      .help = "With a lock of consul: a session has the server's default health checks, and ends when one fails. With false, it ends with its TTL, or when its node is deregistered."),
	FIELD("accounts", UINT, workload, accounts, .lo = 2, .hi = 1000, .def = "5",
	      .help = "With bank: the number of accounts."),
	FIELD("balance", UINT, workload, balance, .lo = 1, .hi = 1000000000, .def = "100",
	      .help = "With bank: the initial balance of each account."),
	FIELD("ordered", BOOL, workload, ordered, .def = "false",
	      .help = "With queue: require FIFO order. With consumes: require the order of each partition, which is the default except for nats."),
	FIELD("port", PORT, workload, port,
	      .help = "Server port. Defaults to that of an endpoint such as `db:6380`, or else to the system's standard port."),
	FIELD("user", CUSTOM, workload, login.user, .parse = parse_credential, .value_type = OPTION_STRING, .help = "User to log in as."),
	FIELD("password", CUSTOM, workload, login, .parse = workload_password,
	      .value_type = OPTION_STRING, .sub = &secret_table, .forms = FORM_MAP | FORM_SCALAR,
	      .help = "Password of the user."),
	FIELD("database", CUSTOM, workload, login.database, .parse = parse_credential, .value_type = OPTION_STRING,
	      .help = "Database to log in to. With rabbitmq: the virtual host."),
	FIELD("isolation", CUSTOM, workload, login.isolation, .parse = read_word,
	      .choices = isolation_levels, .unit = "isolation level",
	      .help = "With postgres and mysql: the isolation level of all transactions. Defaults to that of the server. With kafka: the isolation.level of consumers, by default read_uncommitted."),
	FIELD("consistency", CUSTOM, workload, login.consistency, .parse = read_word,
	      .choices = consistency_modes, .unit = "consistency mode",
	      .help = "Consistency mode of the clients' reads. With consul: default, consistent or stale. With etcd: linearizable or serializable. With zookeeper: default, or sync before each read. The first of each is the default."),
	FIELD("queue_type", CUSTOM, workload, login.queue_type, .parse = read_word,
	      .choices = queue_types, .unit = "queue type",
	      .help = "With rabbitmq: the type of the queue. Defaults to that of the virtual host."),
	FIELD("heartbeat", CUSTOM, workload, login.heartbeat_ns, .parse = read_heartbeat,
	      .value_type = OPTION_DURATION, .lo = 0, .hi = 3600 * NS_PER_S, .example = "10s",
	      .help = "With rabbitmq: the heartbeat timeout that the clients request, in whole seconds; a lower one of the server wins. 0s turns heartbeats off. Defaults to that of the server."),
	FIELD("session_settings", CUSTOM, workload, login.session, .parse = read_session_settings,
	      .forms = FORM_NAMED, .example = "{synchronous_commit: remote_apply}",
	      .help = "With postgres and mysql: variables that each session sets. All others are those of the server."),
	FIELD("wait_replicas", UINT, workload, login.wait_replicas, .lo = 0, .hi = 1000, .def = "0",
	      .help = "With redis and redis-cluster: a write succeeds only when WAIT reports that so many replicas have it."),
	FIELD("sasl_mechanism", CUSTOM, workload, login.sasl_mechanism, .parse = read_word,
	      .choices = sasl_mechanisms, .unit = "SASL mechanism", .def = "PLAIN",
	      .help = "With kafka and `user`: the SASL mechanism."),
	FIELD("topic", CUSTOM, workload, topic.name, .parse = parse_topic,
	      .value_type = OPTION_STRING, .example = "orders",
	      .help = "With kafka and nats: the topic or stream of a set or log, which is created if it does not exist. Defaults to chaos-NAME, or chaos-CHECK-NAME for nats; on several machines, NAME ends with an ID of the run. It is not deleted afterwards."),
	FIELD("partitions", UINT, workload, topic.partitions, .lo = 1, .hi = 1000,
	      .help = "With kafka: the number of partitions of the topic. Defaults to the broker's num.partitions."),
	FIELD("replicas", UINT, workload, topic.replicas, .lo = 1, .hi = 100,
	      .help = "With kafka and nats: the replicas of the topic or stream. Defaults to the server's: default.replication.factor of Kafka, 1 for NATS."),
	FIELD("topic_config", CUSTOM, workload, topic, .parse = read_topic_config,
	      .forms = FORM_NAMED, .example = "{min.insync.replicas: 2}",
	      .help = "With kafka and nats: settings of the topic or stream, as the server's API spells them. All others are those of the server."),
	FIELD("client_config", CUSTOM, workload, topic, .parse = read_client_config,
	      .forms = FORM_NAMED, .example = "{reconnect.backoff.max.ms: 10000}",
	      .help = "With kafka: properties of librdkafka for the producers and their consumers. Numbers have no unit. These can be set, if the installed version has them: " CLIENT_PROPERTIES "."),
	FIELD("deduplicate", BOOL, workload, topic.deduplicate, .def = "false",
	      .help = "With a set or a log of nats: each message has a Nats-Msg-Id, so the stream stores a retried one only once."),
	FIELD("acks", CUSTOM, workload, topic.acks, .parse = read_word, .unit = "acks",
	      .choices = acks_values, .def = "all",
	      .help = "With kafka: a write is acknowledged when all in-sync replicas have it (all), or the leader (1)."),
	FIELD("at", DURATION, workload, at_ns, .lo = 0, .hi = TIME_MAX, .def = "0s",
	      .help = "Start time, relative to the start of the run."),
	FIELD("for", DURATION, workload, for_ns, .lo = 1, .hi = TIME_MAX,
	      .help = "Duration. Defaults to the rest of the run."),
	FIELD("clients", UINT, workload, clients, .lo = 1, .hi = 10000,
	      .help = "Number of clients at the start. Defaults to one per endpoint, even if that has several pods, containers or machines."),
	FIELD("max_clients", UINT, workload, max_clients, .lo = 1, .hi = 10000,
	      .help = "With mode open: clients are added up to this number while all are busy. Defaults to 1000 for http; for other systems to `clients` if that is given, else to 32."),
	FIELD("mode", ENUM, workload, mode, .choices = load_modes, .def = "open",
	      .help = "Load model: operations start at a fixed rate (open), or each client waits for its previous response (closed)."),
	FIELD("rate", RATE, workload, rate_per_s, .hi = 100000,
	      .help = "With mode open: total rate over all clients."),
	FIELD("arrival", ENUM, workload, poisson, .choices = arrivals, .def = "even",
	      .help = "With mode open: constant intervals (even) or Poisson arrivals."),
	FIELD("think", DURATION, workload, think_ns, .lo = 0, .hi = 3600 * NS_PER_S, .def = "1s",
	      .help = "With mode closed: mean think time after a response."),
	FIELD("reads", FRACTION, workload, reads, .help = "Fraction of operations that are reads."),
	FIELD("sample_replicas", CUSTOM, workload, no_sampling, .parse = read_negated,
	      .value_type = OPTION_BOOL, .def = "true",
	      .help = "With set: measure staleness and convergence by reads in addition to `rate`, about one for each write and server, and 20/s or more while a server lags. The status 429, or intermittent 503s, pause them for longer each time. With false, both are only bounds. Use false for a store with read repair, or these reads make it converge."),
	FIELD("timeout", DURATION, workload, timeout_ns, .lo = NS_PER_MS, .hi = 600 * NS_PER_S,
	      .def = "1s",
	      .help = "Timeout per attempt. With command: how long it may continue after the end of the run, by default 30s."),
	FIELD("retry", CUSTOM, workload, retry, .parse = read_retry, .sub = &retry_table,
	      .forms = FORM_MAP | FORM_SCALAR),
	FIELD("connections", ENUM, workload, connection_per_attempt, .choices = connection_modes,
	      .unit = "kind of connections", .def = "keep",
	      .help = "With http: reuse the connection (keep) or open one per attempt (new)."),
	FIELD("url", CUSTOM, workload, http.url, .parse = read_url, .value_type = OPTION_STRING,
	      .example = "http://${ip}:8080/item/${key}",
	      .help = "With http: the request URL. With grpc: the URL of the server, without a path."),
	FIELD("method", CUSTOM, workload, http, .parse = read_method, .value_type = OPTION_STRING,
	      .help = "With http: the request method. Defaults to GET, or to POST if there is a body. With grpc: SERVICE/METHOD. Defaults to the standard health check."),
	FIELD("body", CUSTOM, workload, http.body, .parse = parse_body, .value_type = OPTION_STRING,
	      .help = "With http: the request body."),
	FIELD("message", CUSTOM, workload, http.message, .parse = read_message,
	      .example = "{1: alice, 2: 42}",
	      .help = "With grpc: the request, as protobuf fields by number, or encoded and in base64. Defaults to an empty one."),
	HTTP_OPTIONS(workload, http.options),
	TLS_SWITCH(workload, http.options.tls),
	FIELD("expect_status", CUSTOM, workload, http, .parse = read_status,
	      .value_type = OPTION_UINT, .lo = 100, .hi = 599,
	      .pattern = "^([1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?|[A-Z_]+)$",
	      .forms = FORM_SCALAR | FORM_LIST, .def = "200..399",
	      .help = "With http: the status codes and ranges that count as success, as in [200..399, 429]; with `ok`, the default is 200..299. With grpc: their names, as in [OK, NOT_FOUND]."),
	FIELD("ok", CUSTOM, workload, http, .parse = read_ok, .value_type = OPTION_STRING,
	      .help = "With http and grpc: regular expression that the first MiB of the body must match, if the status is 2xx or OK, or no 2xx is expected."),
	FIELD("keys", CUSTOM, workload, http, .parse = read_keys, .sub = &keys_table,
	      .forms = FORM_MAP | FORM_SCALAR),
};

static const struct foreign_spelling foreign_workload_keys[] = {
	{"vus users concurrency threads workers", "use `clients: 10`"},
	{"rps qps throughput", "use `rate: 10/s`"},
	{"type protocol driver", "use `system: http`"},
	{"from endpoint", "use `endpoints: [web]`"},
	{"to host server", "use `target: db`"},
	{"retries", "use `retry: {policy: exponential, attempts: 3}`"},
	{"stream", "use `topic: orders`"},
	{"replication replication_factor", "use `replicas: 3`"},
	{"min.insync.replicas min_insync_replicas", "use `topic_config: {min.insync.replicas: 2}`"},
	{"status", "use `expect_status: [200]`"},
	{"env environment", "set variables in the command, as in `command: env NAME=VALUE pytest`"},
	{0},
};
/* clang-format on */

/* clang-format off */
#define IS_HTTP "self.system in ['http', 'grpc']"
#define CHECK CEL_GET("check", "'none'")
#define OBJECT "(self.check == 'session' ? 'register' : self.check)"

static const struct cel_rule workload_policy[] = {
	NETNS_ENDPOINTS_RULES,
	ENDPOINTS_RULE("'target', 'read_from', 'resource'", "`target`, `read_from` or `resource`"),
	{CEL_TIME("self.at") " < variables.end", "`at` is not before the end of the run"},
	{"has(self.consumes) || self.system in variables.store_keys || variables.systems.exists(s, s.name == self.system && has(s.workload))",
	 "unknown `system`; expected a name of `systems` with a workload, or one that `chaos help system` lists"},
	{"has(self.consumes) || (" IS_HTTP " ? has(self.url) && " CHECK " == 'none' : has(self.check))",
	 "the systems http and grpc need `url` and have no `check`, and the others need `check`"},
	{"has(self.consumes) || " IS_HTTP " || (self.system in variables.store_keys ? self.check != 'none' && (self.check == 'log'"
	 " ? self.system in variables.consumer_keys : " OBJECT " in variables.store_checks[self.system].split(' '))"
	 " : variables.systems.exists(s, s.name == self.system && (self.check == 'none' || " OBJECT " in s.workload)))",
	 "this `system` does not have this `check`; see `chaos help system`"},
	{"has(self.consumes) ? variables.workloads.exists(w, w.name == self.consumes && w.?check.orValue('') == 'log')"
	 " : " CHECK " != 'log' || variables.workloads.exists(w, w.?consumes.orValue('') == self.name)",
	 "a workload with `check: log` needs another that `consumes` it, and only such a workload can be consumed"},
	{"variables.workloads.filter(w, w.name == self.consumes).all(w, self.all(k, k in ('" CONSUMER_KEYS " ' + variables.consumer_keys[w.system]).split(' ')))",
	 "a key does not apply to consumers of this system; see `chaos help system`"},
	{CEL_IF("'group', 'commit_interval'", "has(self.consumes)"),
	 "`group` and `commit_interval` only apply to a workload with `consumes`"},
	{"has(self.consumes) || '" DRIVER_KEYS " " CONNECTION_KEYS " resource'.split(' ').all(k, !(k in self) || k in (" IS_HTTP " ? '" TLS_KEYS " token'"
	 " : variables.store_keys[?self.system].orValue('')).split(' '))",
	 "a key for the login, the connection or the topic does not apply to this `system`; see `chaos help system`"},
	{CEL_IF("'consistency'", "self.consistency in variables.store_modes[self.system].split(' ') && !(" CHECK " in ['lock', 'log'])"),
	 "this `system` or `check` does not have this `consistency`"},
	{IS_HTTP " ? !" CEL_HAS("'port', 'reads'") " : !" CEL_HAS("'url', 'method', 'body', 'expect_status', 'ok', 'headers', 'http2', 'connections'"),
	 "url, method, body, expect_status, ok, headers, http2 and connections only apply to the systems http and grpc, and port and reads to the others"},
	{"self.system == 'grpc' ? !" CEL_HAS("'body', 'http2'") " : !has(self.message)", "system grpc has `message`, and system http has `body` and `http2`"},
	{"self.system == 'grpc' || self.method.matches(r'^[^a-z]') && self.method.matches(r'^" TOKEN_REGEX "$') && size(self.method) <= 32"
	 " && (self.method != 'HEAD' || !" CEL_HAS("'body', 'ok'") ")",
	 "`method` is not valid; expected e.g. GET, and no `body` or `ok` with HEAD"},
	{"[{'accounts': 'bank', 'balance': 'bank', 'lease': 'lock', 'hold': 'lock', 'lock_delay': 'lock', 'health_checks': 'lock', 'resource': 'lock', 'keys': 'none', 'read_from': 'session bank', 'deduplicate': 'set log', 'sample_replicas': 'set'}]"
	 ".all(m, m.all(k, !(k in self) || " CHECK " in m[k].split(' ')))",
	 "a key does not apply to this `check`: bank has accounts, balance and read_from; session has read_from; lock has lease, hold, lock_delay, health_checks and resource; log has deduplicate; set has deduplicate and sample_replicas; none has keys"},
	{CEL_IF("'reads'", CHECK " != 'log'"), "`reads` does not apply to the producers of a log"},
	{CEL_IF("'ordered'", "has(self.consumes) || " CHECK " == 'queue'"), "`ordered` only applies to check queue, and to a workload with `consumes`"},
	{CEL_IF("'reads'", "!(" CHECK " in ['queue', 'lock']) || !string(self.reads).matches('^[0.]*[1-9]')"), "`reads` does not apply to the checks queue and lock"},
	{CEL_IF("'fenced'", "has(self.resource)"), "`fenced` needs a `resource` to fence"},
	{CEL_GET("mode", "'open'") " == 'open' ? !has(self.think) : !" CEL_HAS("'rate', 'arrival', 'max_clients'"),
	 "mode open has `rate`, `arrival` and `max_clients`, and mode closed has `think`"},
	{"type(self.endpoints) != list || self.clients >= size(self.endpoints)", "`clients` leaves one of `endpoints` without a client"},
	{"self.max_clients >= self.clients", "`max_clients` is below `clients`"},
	{CEL_EACH("'expect_status'", CEL_ASCENDING("..")), "`expect_status` is a descending range; expected e.g. 200..299"},
	URL_RULES("url"),
	TEMPLATE_RULE("'body'", "`body`"),
	HEADERS_RULE,
	TLS_RULES,
	LOGIN_RULE,
	TOPIC_RULE,
	CREDENTIALS_RULE,
	{CEL_IF("'sasl_mechanism'", "has(self.user)"), "`sasl_mechanism` needs `user`"},
	{CEL_IF("'port'", "self.system in variables.store_keys"), "a system of `systems` has no `port`"},
	{CEL_IF("'session_timeout', 'commit_interval'", "!has(self.consumes) || " CEL_GET("group", "false") " || variables.workloads.all(w, w.name != self.consumes"
		" || !variables.consumer_keys[w.system].contains('commit_interval'))"),
	 "`session_timeout` and `commit_interval` only apply to `group: true`"},
	{CEL_PAIRS("'topic_config', 'client_config', 'session_settings'", "type(v) != map && type(v) != list && v != ''"),
	 "a setting of `topic_config`, `client_config` or `session_settings` has no value"},
	{CEL_IF("'client_config'", "self.client_config.all(k, k in '" CLIENT_PROPERTIES "'.split(' '))"),
	 "a property of `client_config` is unknown, or could break the check; see `chaos help client_config`"},
	{CEL_PAIRS("'client_config'", "k in ['client.id', 'client.rack'] || type(v) == map || type(v) == list || string(v).matches('^([^0-9]|0$|[1-9][0-9]*$)')"),
	 "a value of `client_config` is not valid; expected an integer without a unit"},
	{"[" CEL_TIME("self.heartbeat") "].all(d, d == duration(string(d.getSeconds()) + 's'))", "`heartbeat` is not a whole number of seconds"},
	{CEL_EACH("'expect_status'", "v.matches('^[0-9]') != (self.system == 'grpc')"),
	 "`expect_status` is not valid; expected numbers for http, and names such as NOT_FOUND for grpc"},
	{"[" CEL_TIME("self.lease") "].all(d, d == duration(string(d.getSeconds()) + 's'))", "`lease` is not a whole number of seconds"},
	{"self.system != 'consul' || " CEL_TIME("self.lease") " >= duration('10s')", "consul has no `lease` below 10s"},
	{0},
};
/* clang-format on */

const struct option_table workload_table =
	KEYS("a workload", "A client workload.", workload_options, .foreign = foreign_workload_keys,
	     .policy = workload_policy);

/* Reports the options of other checks. @s and @custom may be NULL. */
static void check_object_options(struct reader *r, const struct yaml_node *n,
				 const struct workload *w, const struct store_ops *s,
				 const struct custom_system *custom)
{
	const bool lock = is_check(w, "lock"), bank = is_check(w, "bank");

	only_with(r, n, "accounts", bank, "only applies to check bank");
	only_with(r, n, "balance", bank, "only applies to check bank");
	only_with(r, n, "lease", lock, "only applies to check lock");
	only_with(r, n, "hold", lock, "only applies to check lock");
	only_with(r, n, "lock_delay", lock, "only applies to check lock");
	only_with(r, n, "health_checks", lock, "only applies to check lock");
	if (lock && w->lease_ns % NS_PER_S)
		reader__reject_key(r, n, "lease",
				   "is not a whole number of seconds; expected e.g. 3s");
	else if (lock && s && w->lease_ns && w->lease_ns < s->lease_ns)
		reader__error(r, yaml__get(n, "lease")->pos, "%s has no lease below %llds",
			      w->system, (long long)(s->lease_ns / NS_PER_S));
	if (lock && w->hold_ns && custom && custom->workload &&
	    !custom__find(custom->workload, "lock", "renew"))
		reader__reject_key(r, n, "hold",
				   "needs the operation `renew` in the `lock` of the system");
	if (s == &store_kafka && w->login.isolation && strncmp(w->login.isolation, "read_", 5) != 0)
		reader__reject_key(
			r, n, "isolation",
			"is not a level of kafka; expected read_uncommitted or read_committed");
	if (!bank && !is_check(w, "session"))
		reader__reject_key(r, n, "read_from", "only applies to check session or bank");
	else if (custom)
		reader__reject_key(
			r, n, "read_from",
			"does not apply to a system of `systems`; name the server in the `http`, `command` or `send` of its `read`, as in ${replica.ip}");
	else if (s && s->routes)
		reader__reject_key(
			r, n, "read_from",
			"does not apply to this system, whose clients choose the server");
}

/* Reports the keys for its connections that the store @s, which may be NULL, cannot use. */
static void check_connection(struct reader *r, const struct yaml_node *n, const struct workload *w,
			     const struct store_ops *s)
{
	const size_t errors = reader__errors(r);

	for (size_t i = 0; i < workload_table.n; i++) {
		const char *name = workload_table.v[i].key;
		const struct yaml_node *key =
			system__has(CONNECTION_KEYS, name) ? yaml__get(n, name) : NULL;

		if (key && !system__has(sends_http(w) ? TLS_KEYS " token"
					: s	      ? s->options
						      : NULL,
					name))
			reader__error(r, key->pos, "`%s` does not apply to system %s%s", name,
				      w->system,
				      !s && system__has(TLS_KEYS " token", name)
					      ? "; put it in the `http` of its operations"
					      : "");
	}
	if (reader__errors(r) != errors || !s || sends_http(w))
		return;
	parse_check_tls(r, n, NULL);
	if (system__has(s->options, "user"))
		parse_check_login(r, n, w->system);
	if (s->consistency && w->login.consistency &&
	    !system__has(s->consistency, w->login.consistency) &&
	    is_one_of(w->login.consistency, consistency_modes))
		reader__error(r, yaml__get(n, "consistency")->pos,
			      "%s has no mode %s; expected one of %s", w->system,
			      w->login.consistency, s->consistency);
	only_with(r, n, "sasl_mechanism", w->login.user, "needs `user`");
}

/* What to do instead of using @key, which the store @s does not have. @s may be NULL. */
static const char *driver_key_hint(const struct workload *w, const struct store_ops *s,
				   const char *key)
{
	if (sends_http(w) && system__has("user password", key))
		return "; use `headers: {Authorization: {env: AUTH}}`, with `Basic` and the base64 of USER:PASSWORD in that variable";
	if (s && s->consumer && system__has(s->consumer->options, key))
		return "; put it in the workload with `consumes`";
	return "";
}

/* Reports options that this system does not support. */
static void check_workload_system(struct reader *r, const struct yaml_node *n,
				  const struct workload *w)
{
	const struct store_ops *s = find_store(w->system);
	const struct custom_system *custom = s ? NULL : experiment__system(r->e, w->system);
	const struct yaml_node *check = yaml__get(n, "check");
	const char *object = object__of_check(w->check);
	struct pos pos = check ? check->pos : n->pos;

	if (s && s->checks && is_one_of(w->check, check_names) && !is_check(w, "none") &&
	    !system__has(s->checks, object))
		reader__error(r, pos, "%s has no %s to check; expected one of %s%s", w->system,
			      w->check, s->checks,
			      system__has(s->checks, "register") ? " session" : "");
	else if (is_check(w, "log") && !(s && s->consumer))
		reader__error(r, pos, "%s has no log to check; expected system kafka, nats or etcd",
			      w->system);
	else if (custom && custom->workload && custom->workload->n_exchanges &&
		 !(is_check(w, "none") ? custom__request(custom->workload)
				       : custom__find(custom->workload, object, NULL)))
		reader__error(r, pos, "system `%s` has no operations for check %s%s", w->system,
			      w->check,
			      is_check(w, "none")      ? "; expected `request` in its workload"
			      : is_check(w, "session") ? "; expected `register` in its workload"
						       : "");
	check_object_options(r, n, w, s, custom);
	for (size_t i = 0; i < workload_table.n; i++) {
		const char *name = workload_table.v[i].key;
		const struct yaml_node *key =
			system__has(DRIVER_KEYS, name) ? yaml__get(n, name) : NULL;

		if (key && (!s || !system__has(s->options, name)))
			reader__error(r, key->pos, "`%s` does not apply to system %s%s", name,
				      w->system, driver_key_hint(w, s, name));
	}
	check_connection(r, n, w, s);
	if (strcmp(w->check, "lock") != 0 || !s || !system__has(s->options, "resource"))
		reader__reject_key(
			r, n, "resource",
			"only applies to check lock of system redis: it is the server that the lock protects");
	if ((is_check(w, "lock") || is_check(w, "log")) && s &&
	    system__has(s->options, "consistency"))
		reader__reject_key(
			r, n, "consistency",
			"does not apply to the checks lock and log, whose clients do not read");
	if (s && system__has(s->options, "deduplicate") && !is_check(w, "set") &&
	    !is_check(w, "log"))
		reader__reject_key(r, n, "deduplicate", "only applies to the checks set and log");
	if (s && system__has(s->options, "topic") && !is_check(w, "set") && !is_check(w, "log"))
		reader__reject_key(
			r, n, "topic",
			"only applies to check set and log; other checks need a new stream in each run");
	if (!yaml__get(n, "resource"))
		reader__reject_key(r, n, "fenced", "without a `resource` to fence");
	if (s && s->no_reads && w->reads > 0)
		reader__error(r, yaml__get(n, "reads")->pos,
			      "%s cannot read single values; its set is read at the end",
			      w->system);
	if (custom && yaml__get(n, "port"))
		reader__error(r, yaml__get(n, "port")->pos, "system %s has no port", w->system);
}

static double default_reads(const struct workload *w)
{
	const struct store_ops *s = find_store(w->system);

	if ((s && s->no_reads) || is_check(w, "log"))
		return 0;
	return is_check(w, "register") || is_check(w, "cas") || is_check(w, "session") ||
			       is_check(w, "bank")
		       ? 0.5
		       : 0.1;
}

/*
 * A client of a store is a session, which servers limit and which may hold a lock, so a given
 * number of them stays as it is. An HTTP client is only a connection.
 */
static unsigned int default_max_clients(const struct workload *w)
{
	if (w->mode == LOAD_CLOSED)
		return 0;
	if (sends_http(w))
		return HTTP_CLIENTS;
	return w->clients ? 0 : STORE_CLIENTS;
}

static void set_clients(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	w->max_clients_given = w->max_clients;
	if (!w->max_clients_given)
		w->max_clients = default_max_clients(w);
	if (!w->clients)
		w->clients = w->n_endpoints ? (unsigned int)w->n_endpoints : 1;
	/* A fault on an endpoint without a client would hit no request, and the run would pass. */
	if (w->clients < w->n_endpoints && yaml__get(n, "endpoints"))
		reader__invalid(
			r, yaml__get(n, "clients"),
			"leaves `%s` without a client; expected at least %zu, or fewer `endpoints`",
			w->endpoints[w->clients], w->n_endpoints);
	if (w->max_clients >= w->clients)
		return;
	if (w->max_clients_given)
		reader__error(r, yaml__get(n, "max_clients")->pos,
			      "max_clients is below the %u clients at the start", w->clients);
	w->max_clients = w->clients;
}

static void default_endpoints(struct reader *r, const struct yaml_node *n, struct workload *w)
{
	if (yaml__get(n, "endpoints"))
		return;
	if (r->ctx->scope != EXPERIMENT_LOCAL)
		reader__error(r, n->pos, "a workload needs `endpoints`");
	else if (r->e->n_nodes && yaml__get(n, "check") && !is_check(w, "none") &&
		 !yaml__get(n, "target"))
		reader__error(
			r, n->pos,
			"a workload needs `endpoints` or `target`; expected e.g. `target: %s`",
			r->e->nodes[0].name);
	else
		parse_default_endpoint(r, n->pos, &w->endpoints, &w->n_endpoints);
}

/* A client renews with each of its operations, so they must be less than a lease apart. */
static void check_renewals(struct reader *r, const struct yaml_node *n, const struct workload *w)
{
	const struct system *s = w->system ? system__find(w->system) : NULL;
	const int64_t lease_ns = w->lease_ns ?: (s && s->store ? s->store->lease_ns : 0) ?: DEFAULT_LEASE_NS;
	const double every_ns = w->mode == LOAD_OPEN ? w->clients * (double)NS_PER_S / w->rate_per_s
						     : (double)w->think_ns;

	if (w->hold_ns && every_ns >= (double)lease_ns)
		reader__error(
			r, yaml__get(n, "hold")->pos,
			"a client has an operation only every %.1f s, so it cannot renew a lease of %lld s; expected %s, or a longer `lease`",
			every_ns / NS_PER_S, (long long)(lease_ns / NS_PER_S),
			w->mode == LOAD_OPEN ? "a higher `rate`, fewer `clients`"
					     : "a shorter `think`");
}

void parse_workload(struct reader *r, const struct yaml_node *n, void *workload)
{
	struct workload *w = workload;
	const size_t index = (size_t)(w - r->e->workloads);
	size_t duplicate_of;
	const struct yaml_node *name = yaml__get(n, "name");

	w->pos = n->pos;
	w->rate_per_s = 100;
	w->timeout_ns = w->think_ns = NS_PER_S;
	w->retry = (struct retry){.delay_ns = NS_PER_S,
				  .base_ns = 100 * NS_PER_MS,
				  .cap_ns = 10 * NS_PER_S,
				  .attempts = 10};
	/* Only the body of a 2xx response is checked, so a redirect would evade `ok`. */
	statuses__add(&w->http.expected, 200, yaml__get(n, "ok") ? 299 : 399);
	w->http.keys = 1;
	w->accounts = 5;
	w->balance = 100;
	if (!reader__table(r, n, &workload_table, w))
		return;
	if (yaml__get(n, "command"))
		check_command(r, n, w);
	else if (yaml__get(n, "consumes"))
		check_consumers(r, n, w);
	else
		check_options(r, n, w);
	if (r->e->duration_ns && w->at_ns >= r->e->duration_ns)
		reader__reject_key(
			r, n, "at",
			"is not before the end of the run; expected less than `duration`");
	if (!yaml__get(n, "reads"))
		w->reads = default_reads(w);
	if (w->system && w->check && !yaml__get(n, "command") && !w->consumer.log)
		check_workload_system(r, n, w);
	parse_check_own_server(r, n, w->endpoints, w->n_endpoints);
	default_endpoints(r, n, w);
	set_clients(r, n, w);
	check_renewals(r, n, w);
	if (!w->name || !reader__check_name(r, name->pos, w->name))
		return;
	duplicate_of = INDEX_OF(r->e->workloads, index, name, w->name);
	if (duplicate_of < index)
		parse_report_duplicate(r, name->pos, "workload called", w->name,
				       r->e->workloads[duplicate_of].pos);
}
