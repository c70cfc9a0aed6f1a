// SPDX-License-Identifier: GPL-2.0-only
/*
 * system.c: parses `systems`, the user-defined systems: their workload operations and their role
 * probe.
 */
#include "spec/parser/system.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "spec/parser/sections.h"
#include "spec/parser/value.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "systems/system.h"
#include "spec/parser/http.h"

#include <ctype.h>
#include <string.h>

/* --- templates and patterns ------------------------------------------------------------------- */

static bool read_text(struct reader *r, const struct yaml_node *n, const char *what, char **ret)
{
	_cleanup_free_ char *text = NULL;

	if (!reader__string(r, n, what, ret))
		return false;
	text = parse_expand_template(r, n, true);
	return text;
}

static void read_send(struct reader *r, const struct yaml_node *n, char **ret)
{
	_cleanup_free_ char *text = NULL;

	if (!reader__string(r, n, "the data to send", ret))
		return;
	text = parse_expand_template(r, n, true);
	if (text && !custom__unescape(text))
		reader__error(r, n->pos,
			      "bad escape; expected \\n \\r \\t \\\\ \\\" or \\xHH, not \\x00");
}

static void read_command(struct reader *r, const struct yaml_node *n, bool sh, char **ret)
{
	if (read_text(r, n, "a command line", ret) && !sh)
		parse_check_command(r, n->pos, *ret);
}

static bool read_sh(struct reader *r, const struct yaml_node *n)
{
	const struct yaml_node *sh = yaml__get(n, "sh");
	bool value = false;

	if (sh)
		reader__bool(r, sh, &value);
	return value;
}

/* --- one exchange ----------------------------------------------------------------------------- */

static const char *const methods[] = {"GET", "POST", "PUT", "DELETE", "PATCH", "HEAD", NULL};

static void exchange_method(struct reader *r, const struct yaml_node *n, void *field)
{
	int i = reader__enum(r, n, "method", methods, ARRAY_SIZE(methods) - 1);

	if (i >= 0)
		*(char **)field = xstrdup(methods[i]);
}

static void exchange_url(struct reader *r, const struct yaml_node *n, void *field)
{
	char **url = field;

	if (read_text(r, n, "a URL, e.g. http://${ip}:8080/kv/${key}", url))
		parse_check_url(r, n->pos, *url, "http://${ip}:8080/kv/${key}");
}

static void exchange_status(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_exchange *x = obj;

	x->has_statuses = true;
	parse_statuses(r, n, &x->statuses);
}

static const struct option_def http_options[] = {
	FIELD("url", CUSTOM, custom_exchange, text, .required = true, .parse = exchange_url,
	      .value_type = OPTION_STRING, .example = "http://${ip}:8080/kv/${key}",
	      .help = "Request URL."),
	FIELD("method", CUSTOM, custom_exchange, method, .parse = exchange_method,
	      .choices = methods, .def = "GET", .help = "HTTP method."),
	HTTP_OPTIONS(custom_exchange, http),
	FIELD("follow_redirects", BOOL, custom_exchange, http.follow_redirects, .def = "false",
	      .help = "Follow up to 10 redirects, with the same method and headers, and judge the last response. Another scheme, host or port gets no token, cookie or header with a secret value."),
	FIELD("body", CUSTOM, custom_exchange, body, .parse = parse_body,
	      .value_type = OPTION_STRING, .help = "Request body."),
	OPTION("status", CUSTOM, .parse = exchange_status, STATUS_VALUE, .def = "200..299",
	       .forms = FORM_SCALAR | FORM_LIST,
	       .help = "Status codes and ranges that count as success."),
};

/* clang-format off */
static const struct cel_rule http_policy[] = {
	URL_RULES("url"),
	TEMPLATE_RULE("'body'", "`body`"),
	{CEL_EACH("'status'", CEL_ASCENDING("..")), "`status` is a descending range; expected e.g. 200..299"},
	HEADERS_RULE,
	TLS_RULES,
	{0},
};
/* clang-format on */

const struct option_table exchange_http_table =
	KEYS("an HTTP exchange", "HTTP request to send.", http_options, .policy = http_policy);

void parse_http_exchange(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_exchange *x = obj;

	x->via = VIA_HTTP;
	if (reader__shorthand(r, n, &exchange_http_table, x))
		parse_check_tls(r, n, x->text);
}

static void exchange_send(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_exchange *x = obj;

	x->via = VIA_SEND;
	read_send(r, n, &x->text);
}

#define PATTERN(k, h)                                  \
	OPTION(k, MANUAL, .value_type = OPTION_STRING, \
	       .help = "Regular expression for a response line " h)

static const struct option_def exchange_options[] = {
	OPTION("command", MANUAL, .value_type = OPTION_STRING,
	       .help = "Command that performs the operation.", .local_only = true),
	OPTION("sh", MANUAL, .value_type = OPTION_BOOL, .def = "false",
	       .help = "Run the command with /bin/sh -c."),
	OPTION("http", CUSTOM, .parse = parse_http_exchange, .sub = &exchange_http_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("send", CUSTOM, .parse = exchange_send, .value_type = OPTION_STRING,
	       .help = "Request to send over the client's session or connection."),
	PATTERN("ok",
		"that indicates success. Its first group captures the value, if the operation returns one; a `list` and the read of a bank return several, and need `value`. In the read of a set it must then be the element, unless the group has only literal text."),
	PATTERN("fail", "that indicates a definite failure."),
	PATTERN("unknown", "that indicates an indeterminate outcome."),
	PATTERN("none",
		"that indicates completion with no value, or with a different value than expected. An HTTP status of 500 or more matches only a pattern such as `^HTTP 500`."),
	PATTERN("value",
		"whose first group captures a value, if `ok` does not. The first match counts; all do in a `list`, and in the read of a set or a bank."),
};

/* clang-format off */
static const struct cel_rule operation_policy[] = {
	{CEL_COUNT("'command', 'http', 'send'") " == 1", "expected one of `http` and `send`"},
	{0},
};
/* clang-format on */

static const struct option_table exchange_table =
	KEYS("an operation", "Implementation of the operation: one of command, http and send.",
	     exchange_options, .policy = operation_policy);

/* --- checks and their operations -------------------------------------------------------------- */

enum operation_result { RESULT_NONE, RESULT_OPTIONAL, RESULT_VALUE, RESULT_LIST };

struct operation_spec {
	const char *check, *action;
	enum operation_result result;
	const char *captures;
	const char *needs[2]; /* the variables that its request must have */
};

static const struct operation_spec actions[] = {
	{"set", "add", RESULT_NONE, NULL, {"${value}"}},
	{"set", "read", RESULT_OPTIONAL, NULL},
	{"set", "list", RESULT_LIST, "a value"},
	{"register", "read", RESULT_VALUE, "the value"},
	{"register", "write", RESULT_NONE, NULL, {"${value}"}},
	{"cas", "read", RESULT_VALUE, "the value"},
	{"cas", "cas", RESULT_NONE, NULL, {"${value}", "${expect}"}},
	{"cas", "create", RESULT_NONE, NULL, {"${value}"}},
	{"counter", "read", RESULT_VALUE, "the count"},
	{"counter", "inc", RESULT_OPTIONAL, NULL},
	{"queue", "push", RESULT_NONE, NULL, {"${value}"}},
	{"queue", "pop", RESULT_VALUE, "the value"},
	{"queue", "list", RESULT_LIST, "a value"},
	{"lock", "acquire", RESULT_OPTIONAL, "the fencing token"},
	{"lock", "release", RESULT_NONE, NULL},
	{"lock", "renew", RESULT_NONE, NULL},
	{"bank", "transfer", RESULT_NONE, NULL},
	{"bank", "read", RESULT_LIST, "a balance"},
};

/* A first group that has only literal text, as (1|true) does, lists the responses that mean yes. */
static bool first_group_is_variable(const char *pattern)
{
	int depth = 0;

	for (const char *c = pattern; *c; c += *c == '\\' && c[1] ? 2 : 1) {
		depth += (*c == '(') - (*c == ')');
		if (*c == ')' && !depth)
			break;
		if (depth > 0 && (*c == '[' || *c == '.' || !strncmp(c, "${", 2) ||
				  (*c == '\\' && isalpha((unsigned char)c[1]) && c[1] != 's')))
			return true;
	}
	return false;
}

static void read_patterns(struct reader *r, const struct yaml_node *n,
			  const struct operation_spec *a, struct custom_exchange *x)
{
	const bool value = yaml__get(n, "value") != NULL;

	for (size_t i = 0; i < CUSTOM_PATTERNS; i++) {
		const struct yaml_node *p = yaml__get(n, custom_pattern_names[i]);
		size_t groups = i == CUSTOM_VALUE ||
				(i == CUSTOM_OK && a->result == RESULT_VALUE && !value);

		if (p)
			parse_pattern(r, p, true, groups, a->captures ?: "the value",
				      &x->patterns[i]);
	}
	/* This is decided before parse_match_as_value() adds groups of its own. */
	x->no_value = a->result == RESULT_NONE ||
		      (a->result == RESULT_OPTIONAL && !value &&
		       !first_group_is_variable(x->patterns[CUSTOM_OK] ?: ""));
	if (a->result >= RESULT_VALUE && !value &&
	    (a->result == RESULT_LIST || !x->patterns[CUSTOM_OK]))
		reader__error(r, n->pos, "%s of %s needs `value`, a pattern with (...) around %s",
			      a->action, a->check, a->captures);
	/* Without `ok`, the client could not tell when a response is complete. */
	if (x->via == VIA_SEND && !x->patterns[CUSTOM_OK])
		reader__error(r, n->pos,
			      "%s of %s needs `ok`, a pattern for the line that reports success",
			      a->action, a->check);
}

void parse_probe_request(struct reader *r, const struct yaml_node *n, struct custom_exchange *x)
{
	const struct yaml_node *command = yaml__get(n, "command"), *ok = yaml__get(n, "ok");

	x->pos = n->pos;
	x->sh = read_sh(r, n);
	if (command)
		read_command(r, command, x->sh, &x->text);
	if (ok && !x->patterns[CUSTOM_OK])
		parse_pattern(r, ok, true, 0, NULL, &x->patterns[CUSTOM_OK]);
}

/* Makes a pattern that is just true or false match that value in any spelling. */
static void match_boolean(char **pattern)
{
	if (*pattern && (!strcasecmp(*pattern, "true") || !strcasecmp(*pattern, "false")))
		parse_match_as_value(NULL, pattern);
}

static void parse_exchange(struct reader *r, const struct yaml_node *n,
			   const struct operation_spec *a, struct custom_workload *w)
{
	struct custom_exchange *x = ARRAY_ADD(w->exchanges, w->n_exchanges);
	const struct yaml_node *command = yaml__get(n, "command");
	const int kinds = !!command + !!yaml__get(n, "http") + !!yaml__get(n, "send");

	x->pos = n->pos;
	x->check = a->check;
	x->action = a->action;
	memcpy(x->needs, a->needs, sizeof(x->needs));
	if (!reader__table(r, n, &exchange_table, x))
		return;
	x->sh = read_sh(r, n);
	if (command)
		read_command(r, command, x->sh, &x->text);
	if (kinds != 1)
		reader__error(r, n->pos,
			      "%d kinds of exchange; expected one of command, http, send", kinds);
	read_patterns(r, n, a, x);
	parse_match_as_value(yaml__get(n, "ok"), &x->patterns[CUSTOM_OK]);
	for (size_t i = 0; i < ARRAY_SIZE(x->patterns); i++)
		match_boolean(&x->patterns[i]);
	if (!w->session && !w->port)
		reader__reject_key(
			r, n, "send",
			"has no destination; expected `session` or `tcp` in the workload");
}

#define OPERATION(k, h, ...) OPTION(k, MANUAL, .sub = &exchange_table, .help = (h), __VA_ARGS__)

static const struct option_def set_options[] = {
	OPERATION("add", "Adds ${value}.", .required = true),
	OPERATION("read", "Tests whether ${value} is present.", .required = true),
	OPERATION("list", "Lists all values at the end of the run.", .required = true),
};
static const struct option_def register_options[] = {
	OPERATION("read", "Reads the value of ${key}.", .required = true),
	OPERATION("write", "Sets ${key} to ${value}.", .required = true),
};
static const struct option_def cas_options[] = {
	OPERATION("read", "Reads the value of ${key}.", .required = true),
	OPERATION("cas", "Sets ${key} to ${value} if its value is ${expect}.", .required = true),
	OPERATION("create", "Sets ${key} to ${value} if it does not exist."),
};
static const struct option_def counter_options[] = {
	OPERATION("read", "Reads the counter.", .required = true),
	OPERATION(
		"inc",
		"Increments the counter by ${value}, which is 1. A number that `ok` captures must be the new total.",
		.required = true),
};
static const struct option_def queue_options[] = {
	OPERATION("push", "Enqueues ${value}.", .required = true),
	OPERATION("pop", "Dequeues the first value.", .required = true),
	OPERATION(
		"list",
		"Lists the remaining values at the end of the run. If omitted, the queue is drained with `pop`."),
};
static const struct option_def lock_options[] = {
	OPERATION(
		"acquire",
		"Acquires the lock for ${lease_ms}. The value that it returns, if `value` or a group of `ok` such as ([0-9]+) captures one, is the fencing token.",
		.required = true),
	OPERATION("release", "Releases the lock.", .required = true),
	OPERATION(
		"renew",
		"Restarts the lease of the acquisition ${value}, for a workload with `hold`. `none` matches if the client no longer holds the lock."),
};
static const struct option_def bank_options[] = {
	OPERATION(
		"transfer",
		"Moves the amount ${value} from account ${key} to account ${to_key}. `none` matches if the balance is too low, or the transaction is aborted.",
		.required = true),
	OPERATION(
		"read",
		"Reads the balances of all accounts, or their sum. `setup` or the system itself opens the accounts.",
		.required = true),
};
#define CHECK(name, h) \
	static const struct option_table name##_table = KEYS("a check", h, name##_options)
CHECK(set, "Operations of check set.");
CHECK(register, "Operations of check register. If none has ${key}, there is a single register.");
CHECK(cas, "Operations of check cas. If none has ${key}, there is a single register.");
CHECK(counter, "Operations of check counter.");
CHECK(queue, "Operations of check queue.");
CHECK(lock, "Operations of check lock.");
CHECK(bank, "Operations of check bank.");

static void parse_check(struct reader *r, const struct yaml_node *n, const struct option_def *o,
			struct custom_workload *w)
{
	const char *check = o->key;

	if (!reader__table(r, n, o->sub, w))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(actions); i++) {
		const struct yaml_node *value = yaml__get(n, actions[i].action);

		if (value && !strcmp(actions[i].check, check))
			parse_exchange(r, value, &actions[i], w);
	}
}

/* --- the workload ----------------------------------------------------------------------------- */

#define COMMAND(h) \
	OPTION("command", MANUAL, .required = true, .value_type = OPTION_STRING, .help = (h))
#define SH                                                              \
	OPTION("sh", MANUAL, .value_type = OPTION_BOOL, .def = "false", \
	       .help = "Run the command with /bin/sh -c.")
#define HANDSHAKE                                                                           \
	OPTION("send", MANUAL, .value_type = OPTION_STRING, .help = "Data to send first."), \
		OPTION("ready", MANUAL, .value_type = OPTION_STRING,                        \
		       .help = "Regular expression for the line that signals readiness. Needed for a program that starts slowly: the run begins when the programs of all clients have printed it, also of those that an open workload may add. A timeout restarts the program. The next request waits for it up to its timeout, which then begins again; if the usual start takes longer, it counts in requests.stalled.")

static const struct option_def setup_options[] = {COMMAND("Command to run."), SH};
static const struct option_def session_options[] = {COMMAND("Program to run."), SH, HANDSHAKE};
static const struct option_def tcp_options[] = {
	FIELD("port", PORT, custom_workload, port, .required = true, .help = "Port to connect to."),
	HANDSHAKE,
};
static const struct option_table setup_table = KEYS(
	"a setup",
	"A command that runs once before the run, at the first endpoint. It runs again for a workload with another first endpoint or target, and for each if it uses the name of the workload.",
	setup_options);
static const struct option_table session_table =
	KEYS("a session", "Long-running program of each client, for `send`.", session_options);
static const struct option_table tcp_table =
	KEYS("a TCP connection", "Persistent connection of each client, for `send`.", tcp_options);

/* setup: COMMAND, or {command: COMMAND, sh: true} */
static void workload_setup(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_workload *w = obj;
	const struct yaml_node *command = n;

	if (n->kind == YAML_MAPPING) {
		reader__table(r, n, &setup_table, w);
		w->setup_sh = read_sh(r, n);
		command = yaml__get(n, "command");
	}
	if (command)
		read_command(r, command, w->setup_sh, &w->setup);
}

static void read_handshake(struct reader *r, const struct yaml_node *n, struct custom_workload *w)
{
	const struct yaml_node *hello = yaml__get(n, "send"), *ready = yaml__get(n, "ready");

	if (hello)
		read_send(r, hello, &w->hello);
	if (ready)
		parse_pattern(r, ready, true, 0, NULL, &w->ready);
}

static void workload_session(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_workload *w = obj;
	const struct yaml_node *command = n;

	if (n->kind == YAML_MAPPING) {
		reader__table(r, n, &session_table, w);
		w->session_sh = read_sh(r, n);
		read_handshake(r, n, w);
		command = yaml__get(n, "command");
	}
	if (command)
		read_command(r, command, w->session_sh, &w->session);
}

/* tcp: PORT, or {port: PORT, send: TEXT, ready: PATTERN} */
static void workload_tcp(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_workload *w = obj;

	reader__shorthand(r, n, &tcp_table, obj);
	/* The invalid port was already reported. Set one to avoid a follow-up error for `send`. */
	if (!w->port)
		w->port = 1;
	if (n->kind == YAML_MAPPING)
		read_handshake(r, n, obj);
}

static const struct option_def workload_options[] = {
	OPTION("setup", CUSTOM, .parse = workload_setup, .sub = &setup_table,
	       .forms = FORM_MAP | FORM_SCALAR, .local_only = true),
	OPTION("session", CUSTOM, .parse = workload_session, .sub = &session_table,
	       .forms = FORM_MAP | FORM_SCALAR, .local_only = true),
	OPTION("tcp", CUSTOM, .parse = workload_tcp, .sub = &tcp_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("not_leader", MANUAL, .value_type = OPTION_STRING, .example = "NotWritablePrimary",
	       .help = "Regular expression for the response line with which a follower refuses any operation. Such a request has had no effect, and is no error while another node of the workload serves; all other failures are. Without it, chaos infers from the run which nodes are followers."),
	OPTION("set", MANUAL, .sub = &set_table),
	OPTION("register", MANUAL, .sub = &register_table),
	OPTION("cas", MANUAL, .sub = &cas_table),
	OPTION("counter", MANUAL, .sub = &counter_table),
	OPTION("queue", MANUAL, .sub = &queue_table),
	OPTION("lock", MANUAL, .sub = &lock_table),
	OPTION("bank", MANUAL, .sub = &bank_table),
	OPTION("request", MANUAL, .sub = &exchange_table,
	       .help = "Operation of check none. Without it, that check repeats add, write, inc or push."),
};
/* The checks follow setup, session, tcp and not_leader in the table. */
enum { FIRST_CHECK = 4 };
static const struct option_table custom_workload_table = KEYS(
	"a workload of a system", "Client operations for one or more checks.", workload_options);

/* The pattern applies to all operations of @w. */
static void read_not_leader(struct reader *r, const struct yaml_node *n, struct custom_workload *w)
{
	_cleanup_free_ char *pattern = NULL;

	parse_pattern(r, n, true, 0, NULL, &pattern);
	for (size_t i = 0; pattern && i < w->n_exchanges; i++) {
		char **own = &w->exchanges[i].patterns[CUSTOM_NOT_LEADER];

		free(*own);
		*own = xstrdup(pattern);
	}
}

static void read_operations(struct reader *r, const struct yaml_node *n, struct custom_workload *w)
{
	static const struct operation_spec request = {"none", "request", RESULT_NONE, NULL};
	size_t found = 0;

	w->pos = n->pos;
	if (!reader__table(r, n, &custom_workload_table, w))
		return;
	if (w->session && w->port)
		reader__error(r, n->pos, "session and tcp; expected one of them");
	for (size_t i = FIRST_CHECK; i < ARRAY_SIZE(workload_options); i++) {
		const struct yaml_node *check = yaml__get(n, workload_options[i].key);

		if (!check)
			continue;
		found++;
		if (workload_options[i].sub == &exchange_table)
			parse_exchange(r, check, &request, w);
		else
			parse_check(r, check, &workload_options[i], w);
	}
	if (yaml__get(n, "not_leader"))
		read_not_leader(r, yaml__get(n, "not_leader"), w);
	if (!found)
		reader__error(
			r, n->pos,
			"a workload without operations; expected one of set, register, cas, counter, queue, lock, bank, request");
}

static void parse_custom_workload(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->workload = xcalloc(1, sizeof(*s->workload));
	r->ctx->in_system = true;
	read_operations(r, n, s->workload);
	r->ctx->in_system = false;
}

/* --- the role probe and the system ------------------------------------------------------------ */

static void read_role(struct reader *r, const struct yaml_node *n, void *pattern)
{
	parse_pattern(r, n, false, 0, NULL, pattern);
	match_boolean(pattern);
}

static void read_epoch(struct reader *r, const struct yaml_node *n, void *pattern)
{
	parse_pattern(r, n, false, 1, "the epoch's number", pattern);
}

static void read_probe_send(struct reader *r, const struct yaml_node *n, void *field)
{
	char **text = field;

	if (!reader__string(r, n, "the data to send", text))
		return;
	parse_template(r, n);
	if (!custom__unescape(*text))
		reader__error(r, n->pos,
			      "bad escape; expected \\n \\r \\t \\\\ \\\" or \\xHH, not \\x00");
}

static const struct option_def probe_tcp_options[] = {
	FIELD("port", PORT, custom_system, port, .required = true, .help = "Port to connect to."),
	FIELD("send", CUSTOM, custom_system, send, .parse = read_probe_send,
	      .value_type = OPTION_STRING, .example = "\"role\\\\n\"",
	      .help = "Request to send after connecting. Supports the escapes \\n, \\r, \\t, \\\\ and \\xHH."),
};
static const struct option_table probe_tcp_table =
	KEYS("a TCP exchange", "Probe over a TCP connection.", probe_tcp_options);

static void parse_tcp_probe(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->kind = EXCHANGE_TCP;
	reader__table(r, n, &probe_tcp_table, s);
}

static void read_probe_command(struct reader *r, const struct yaml_node *n, void *field)
{
	char **command = field;

	if (reader__string(r, n, "a command line", command) && parse_template(r, n))
		parse_check_command(r, n->pos, *command);
}

static const struct option_def probe_session_options[] = {
	FIELD("command", CUSTOM, custom_system, command, .required = true,
	      .parse = read_probe_command, .value_type = OPTION_STRING,
	      .help = "Program to run in the node's network namespace. It should exit if it cannot reach the server, and is then started again."),
	FIELD("send", CUSTOM, custom_system, send, .required = true, .parse = read_probe_send,
	      .value_type = OPTION_STRING,
	      .help = "Request to write. Supports the escapes \\n, \\r, \\t, \\\\ and \\xHH. The response ends with the line that matches `leader`, `candidate` or `follower`."),
};
static const struct option_table probe_session_table =
	KEYS("a session", "Probe through a long-running program.", probe_session_options);

static void parse_session_probe(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->kind = EXCHANGE_SESSION;
	s->no_sh = true;
	reader__table(r, n, &probe_session_table, s);
}

static void parse_command_probe(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->kind = EXCHANGE_COMMAND;
	if (reader__string(r, n, "a command line", &s->command))
		parse_template(r, n);
}

static void system_sh(struct reader *r, const struct yaml_node *n, void *obj)
{
	bool sh = true;

	reader__bool(r, n, &sh);
	((struct custom_system *)obj)->no_sh = !sh;
}

static void parse_http_probe(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->kind = EXCHANGE_HTTP;
	if (reader__string(r, n, "a URL, e.g. http://${ip}:8080/status", &s->url) &&
	    parse_template(r, n))
		parse_check_url(r, n->pos, s->url, "http://${ip}:8080/status");
}

static const struct option_def system_options[] = {
	FIELD("name", STRING, custom_system, name, .required = true, .hi = NAME_MAX_LEN,
	      .pattern = NAME_PATTERN, .help = "Name that roles and workloads use in `system`."),
	OPTION("command", CUSTOM, .parse = parse_command_probe, .value_type = OPTION_STRING,
	       .help = "Probe with this command, which runs in the node's network namespace.",
	       .local_only = true),
	OPTION("sh", CUSTOM, .parse = system_sh, .value_type = OPTION_BOOL, .def = "true",
	       .help = "Run the command with /bin/sh -c.", .local_only = true),
	OPTION("http", CUSTOM, .parse = parse_http_probe, .value_type = OPTION_STRING,
	       .example = "http://${ip}:8080/status",
	       .help = "Probe with an HTTP request to this URL."),
	OPTION("tcp", CUSTOM, .parse = parse_tcp_probe, .sub = &probe_tcp_table),
	OPTION("session", CUSTOM, .parse = parse_session_probe, .sub = &probe_session_table,
	       .local_only = true),
	FIELD("leader", CUSTOM, custom_system, leader_re, .parse = read_role,
	      .value_type = OPTION_STRING, .example = "\"role: leader\"",
	      .help = "Regular expression that matches the response of a leader."),
	FIELD("candidate", CUSTOM, custom_system, candidate_re, .parse = read_role,
	      .value_type = OPTION_STRING,
	      .help = "Regular expression that matches the response of a candidate."),
	FIELD("follower", CUSTOM, custom_system, follower_re, .parse = read_role,
	      .value_type = OPTION_STRING,
	      .help = "Regular expression that matches the response of a follower. By default, any that is not of a leader or a candidate, except an HTTP error. The status 503 is such an error only if it comes without an epoch, and other followers respond with 2xx."),
	FIELD("epoch", CUSTOM, custom_system, epoch_re, .parse = read_epoch,
	      .value_type = OPTION_STRING, .example = "\"term: ([0-9]+)\"",
	      .help = "Regular expression whose first group captures the epoch or term in the response: a decimal number, or a hexadecimal one after 0x."),
	OPTION("workload", CUSTOM, .parse = parse_custom_workload, .sub = &custom_workload_table),
};

/* clang-format off */
static const struct cel_rule system_policy[] = {
	{CEL_COUNT("'http', 'tcp'") " == (has(self.leader) ? 1 : 0) && " CEL_HAS("'leader', 'workload'"),
	 "expected a `workload`, or a role probe with `leader` and one of `http` and `tcp`"},
	{"['set', 'register', 'cas', 'counter', 'queue', 'lock', 'bank', 'request'].exists(k, k in self.workload)",
	 "`workload` has no operations; expected one of set, register, cas, counter, queue, lock, bank, request"},
	URL_RULES("http"),
	{0},
};
/* clang-format on */

const struct option_table system_table =
	KEYS("a system", "A user-defined system.", system_options, .policy = system_policy);

static void check_name(struct reader *r, struct pos pos, const struct custom_system *s)
{
	const size_t index = (size_t)(s - r->e->systems);
	const size_t duplicate_of = INDEX_OF(r->e->systems, index, name, s->name);

	if (!reader__check_name(r, pos, s->name))
		return;
	if (system__find(s->name))
		reader__error(r, pos, "`%s` is a built-in system; choose another name", s->name);
	if (duplicate_of < index)
		parse_report_duplicate(r, pos, "system called", s->name,
				       r->e->systems[duplicate_of].pos);
}

void parse_system(struct reader *r, const struct yaml_node *n, void *system)
{
	static const struct option_def exchanges[] = {OPTION("command", MANUAL),
						      OPTION("http", MANUAL), OPTION("tcp", MANUAL),
						      OPTION("session", MANUAL)};
	const size_t kinds = reader__count(n, exchanges, ARRAY_SIZE(exchanges));
	struct custom_system *s = system;

	s->pos = n->pos;
	/* An error was already reported for a file that could not be read. */
	if ((yaml__is_string(n) && *n->text) || !reader__table(r, n, &system_table, s))
		return;
	s->has_probe = kinds || yaml__get(n, "leader") || yaml__get(n, "epoch");
	if (kinds != 1 && (s->has_probe || !s->workload))
		reader__error(
			r, n->pos,
			"%zu kinds of exchange; expected one of command, http, tcp, session%s",
			kinds, s->has_probe ? "" : ", or a workload");
	if (yaml__get(n, "command") && s->no_sh && s->command)
		parse_check_command(r, yaml__get(n, "command")->pos, s->command);
	if (!yaml__get(n, "command"))
		reader__reject_key(r, n, "sh", "is for `command`");
	if (s->has_probe && !yaml__get(n, "leader"))
		reader__error(r, n->pos, "a system needs `leader`");
	if (s->kind == EXCHANGE_SESSION && !s->follower_re)
		reader__error(
			r, n->pos,
			"a system with `session` needs `follower`: its response ends with the line that reports the role");
	if (s->name)
		check_name(r, yaml__get(n, "name")->pos, s);
}
