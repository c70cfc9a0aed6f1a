// SPDX-License-Identifier: GPL-2.0-only
/*
 * parse_custom.c: reads `workload:` of `systems:`: how clients use a system that the user
 * describes.
 */
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"

#include <string.h>

/* --- templates and patterns ------------------------------------------------------------------- */

static bool read_text(struct reader *r, const struct yaml_node *n, const char *what, char **ret)
{
	_cleanup_free_ char *text = NULL;

	if (!reader__string(r, n, what, ret))
		return false;
	text = parse_expand(r, n, true);
	return text;
}

static void read_send(struct reader *r, const struct yaml_node *n, char **ret)
{
	_cleanup_free_ char *text = NULL;

	if (!reader__string(r, n, "the text to send", ret))
		return;
	text = parse_expand(r, n, true);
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
	int i = reader__word(r, n, "method", methods, ARRAY_SIZE(methods) - 1);

	if (i >= 0)
		*(char **)field = xstrdup(methods[i]);
}

static void exchange_url(struct reader *r, const struct yaml_node *n, void *field)
{
	char **url = field;

	if (read_text(r, n, "a URL, as in http://${ip}:8080/kv/${key}", url))
		parse_check_url(r, n->pos, *url, "http://${ip}:8080/kv/${key}");
}

static void exchange_body(struct reader *r, const struct yaml_node *n, void *text)
{
	read_text(r, n, "the body", text);
}

static void exchange_headers(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_exchange *x = obj;
	size_t n_pairs = reader__pairs(r, n, "headers by name");

	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *key = n->items[2 * i], *value = n->items[2 * i + 1];
		_cleanup_free_ char *text = NULL;

		if (!read_text(r, value, "a header's value", &text))
			continue;
		if (strpbrk(key->text, "\r\n: ") || strpbrk(text, "\r\n")) {
			reader__error(r, key->pos,
				      "`%.64s` is not a valid header; expected Name: value",
				      key->text);
			continue;
		}
		*ARRAY_ADD(x->headers, x->n_headers) = xasprintf("%s: %s", key->text, text);
	}
}

static void exchange_status(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_exchange *x = obj;

	parse_status(r, n, &x->status_lo, &x->status_hi);
}

static const struct option_def http_options[] = {
	FIELD("url", CUSTOM, custom_exchange, text, .required = true, .parse = exchange_url,
	      .like = OPTION_STRING, .example = "http://${ip}:8080/kv/${key}",
	      .help = "What is requested."),
	FIELD("method", CUSTOM, custom_exchange, method, .parse = exchange_method, .words = methods,
	      .def = "GET", .help = "The method."),
	OPTION("headers", CUSTOM, .parse = exchange_headers, .like = OPTION_TEXT,
	       .forms = FORM_NAMED, .help = "Headers of the request."),
	FIELD("body", CUSTOM, custom_exchange, body, .parse = exchange_body, .like = OPTION_STRING,
	      .help = "Body of the request."),
	OPTION("status", CUSTOM, .parse = exchange_status, STATUS_LIKE, .def = "200..299",
	       .help = "Statuses that are a success, one or a range."),
};
const struct option_table exchange_http_table =
	KEYS("an HTTP exchange", "An HTTP request that does it.", http_options);

void exchange_http(struct reader *r, const struct yaml_node *n, void *obj)
{
	((struct custom_exchange *)obj)->via = VIA_HTTP;
	reader__short(r, n, &exchange_http_table, obj);
}

static void exchange_send(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_exchange *x = obj;

	x->via = VIA_SEND;
	read_send(r, n, &x->text);
}

#define PATTERN(k, h)                            \
	OPTION(k, MANUAL, .like = OPTION_STRING, \
	       .help = "A line that matches this regular expression means: " h)

static const struct option_def exchange_options[] = {
	OPTION("command", MANUAL, .like = OPTION_STRING, .help = "A command that does it."),
	OPTION("sh", MANUAL, .like = OPTION_BOOL, .def = "false",
	       .help = "Run the command by /bin/sh -c."),
	OPTION("http", CUSTOM, .parse = exchange_http, .sub = &exchange_http_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("send", CUSTOM, .parse = exchange_send, .like = OPTION_STRING,
	       .help = "Text to send to the session or connection that the client keeps."),
	PATTERN("ok", "it was done. Its first group is the value, if one is wanted."),
	PATTERN("fail", "it was certainly not done."),
	PATTERN("unknown", "it may have been done."),
	PATTERN("none", "it was done, and there was nothing, or another value."),
	PATTERN("value", "its first group is a value, if `ok` does not have it."),
};
static const struct option_table exchange_table =
	KEYS("an operation", "How it is done: one of command, http and send.", exchange_options);

/* --- checks and what each of them does -------------------------------------------------------- */

enum wants { WANTS_NOTHING, WANTS_VALUE, WANTS_ALL };

struct action_spec {
	const char *check, *action;
	enum wants wants;
	const char *around;
};

static const struct action_spec actions[] = {
	{"set", "add", WANTS_NOTHING, NULL},
	{"set", "read", WANTS_NOTHING, NULL},
	{"set", "list", WANTS_ALL, "a value"},
	{"register", "read", WANTS_VALUE, "the value"},
	{"register", "write", WANTS_NOTHING, NULL},
	{"cas", "read", WANTS_VALUE, "the value"},
	{"cas", "cas", WANTS_NOTHING, NULL},
	{"cas", "create", WANTS_NOTHING, NULL},
	{"counter", "read", WANTS_VALUE, "the count"},
	{"counter", "inc", WANTS_NOTHING, NULL},
	{"queue", "push", WANTS_NOTHING, NULL},
	{"queue", "pop", WANTS_VALUE, "the value"},
	{"queue", "list", WANTS_ALL, "a value"},
	{"lock", "acquire", WANTS_VALUE, "the fencing token"},
	{"lock", "release", WANTS_NOTHING, NULL},
};

static void read_patterns(struct reader *r, const struct yaml_node *n, const struct action_spec *a,
			  struct custom_exchange *x)
{
	bool value = yaml__get(n, "value") != NULL;

	for (size_t i = 0; i < CUSTOM_PATTERNS; i++) {
		const struct yaml_node *p = yaml__get(n, custom_pattern_names[i]);
		size_t groups =
			i == CUSTOM_VALUE || (i == CUSTOM_OK && a->wants == WANTS_VALUE && !value);

		if (p)
			parse_pattern(r, p, true, groups, a->around ?: "the value",
				      &x->patterns[i]);
	}
	if (a->wants != WANTS_NOTHING && !value &&
	    (a->wants == WANTS_ALL || !x->patterns[CUSTOM_OK]))
		reader__error(r, n->pos, "%s of %s needs `value`, a pattern with (...) around %s",
			      a->action, a->check, a->around);
	/* Without `ok`, the client could not tell when an answer is complete. */
	if (x->via == VIA_SEND && !x->patterns[CUSTOM_OK])
		reader__error(r, n->pos, "%s of %s needs `ok`, a line that says that it is done",
			      a->action, a->check);
}

void parse_question(struct reader *r, const struct yaml_node *n, struct custom_exchange *x)
{
	const struct yaml_node *command = yaml__get(n, "command"), *ok = yaml__get(n, "ok");

	x->pos = n->pos;
	x->sh = read_sh(r, n);
	if (command)
		read_command(r, command, x->sh, &x->text);
	if (ok && !x->patterns[CUSTOM_OK])
		parse_pattern(r, ok, true, 0, NULL, &x->patterns[CUSTOM_OK]);
}

static void parse_exchange(struct reader *r, const struct yaml_node *n, const struct action_spec *a,
			   struct custom_workload *w)
{
	struct custom_exchange *x = ARRAY_ADD(w->exchanges, w->n_exchanges);
	const struct yaml_node *command = yaml__get(n, "command");
	const int kinds = !!command + !!yaml__get(n, "http") + !!yaml__get(n, "send");

	x->pos = n->pos;
	x->check = a->check;
	x->action = a->action;
	if (!reader__table(r, n, &exchange_table, x))
		return;
	x->sh = read_sh(r, n);
	if (command)
		read_command(r, command, x->sh, &x->text);
	if (kinds != 1)
		reader__error(r, n->pos,
			      "%d kinds of exchange; expected one of command, http, send", kinds);
	read_patterns(r, n, a, x);
	if (!w->session && !w->port)
		reader__refuse_key(r, n, "send",
				   "to nothing; expected `session` or `tcp` in the workload");
}

#define OPERATION(k, h, ...) OPTION(k, MANUAL, .sub = &exchange_table, .help = (h), __VA_ARGS__)

static const struct option_def set_options[] = {
	OPERATION("add", "Add ${value}.", .required = true),
	OPERATION("read", "Look for ${value}.", .required = true),
	OPERATION("list", "All values, at the end.", .required = true),
};
static const struct option_def register_options[] = {
	OPERATION("read", "The value of ${key}.", .required = true),
	OPERATION("write", "Set ${key} to ${value}.", .required = true),
};
static const struct option_def cas_options[] = {
	OPERATION("read", "The value of ${key}.", .required = true),
	OPERATION("cas", "Set ${key} to ${value} if it is ${expect}.", .required = true),
	OPERATION("create", "Set ${key} to ${value} if it has none."),
};
static const struct option_def counter_options[] = {
	OPERATION("read", "The count.", .required = true),
	OPERATION("inc", "Add 1.", .required = true),
};
static const struct option_def queue_options[] = {
	OPERATION("push", "Add ${value} at the end.", .required = true),
	OPERATION("pop", "Take the first value.", .required = true),
	OPERATION(
		"list",
		"All values that are left, at the end. Without it, `pop` takes them until there is none."),
};
static const struct option_def lock_options[] = {
	OPERATION("acquire", "Take the lock for ${lease_ms}. The value is the fencing token.",
		  .required = true),
	OPERATION("release", "Give it back.", .required = true),
};
#define CHECK(name, h)                                  \
	static const struct option_table name##_table = \
		KEYS("the operations of a check", h, name##_options)
CHECK(set, "Operations of check set.");
CHECK(register, "Operations of check register.");
CHECK(cas, "Operations of check cas.");
CHECK(counter, "Operations of check counter.");
CHECK(queue, "Operations of check queue.");
CHECK(lock, "Operations of check lock.");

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

#define COMMAND(h) OPTION("command", MANUAL, .required = true, .like = OPTION_STRING, .help = (h))
#define SH                                                        \
	OPTION("sh", MANUAL, .like = OPTION_BOOL, .def = "false", \
	       .help = "Run the command by /bin/sh -c.")
#define HELLO                                                                                      \
	OPTION("send", MANUAL, .like = OPTION_STRING, .help = "Text to send first."),              \
		OPTION("ready", MANUAL, .like = OPTION_STRING,                                     \
		       .help = "Regular expression: a line that says that it takes operations. A " \
			       "program that is slow "                                             \
			       "to start needs it.")

static const struct option_def setup_options[] = {COMMAND("The command."), SH};
static const struct option_def session_options[] = {COMMAND("The program."), SH, HELLO};
static const struct option_def tcp_options[] = {
	FIELD("port", PORT, custom_workload, port, .required = true, .help = "Port to connect to."),
	HELLO,
};
static const struct option_table setup_table =
	KEYS("a set-up", "A command that runs once before the run, at the first endpoint.",
	     setup_options);
static const struct option_table session_table =
	KEYS("a session", "A program that each client starts once and keeps, for `send`.",
	     session_options);
static const struct option_table tcp_table =
	KEYS("a TCP connection", "A connection that each client keeps, for `send`.", tcp_options);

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

static void read_hello(struct reader *r, const struct yaml_node *n, struct custom_workload *w)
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
		read_hello(r, n, w);
		command = yaml__get(n, "command");
	}
	if (command)
		read_command(r, command, w->session_sh, &w->session);
}

/* tcp: PORT, or {port: PORT, send: TEXT, ready: PATTERN} */
static void workload_tcp(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_workload *w = obj;

	reader__short(r, n, &tcp_table, obj);
	/* The port was reported already. Set one, so that `send` gives no second error. */
	if (!w->port)
		w->port = 1;
	if (n->kind == YAML_MAPPING)
		read_hello(r, n, obj);
}

static const struct option_def workload_options[] = {
	OPTION("setup", CUSTOM, .parse = workload_setup, .sub = &setup_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("session", CUSTOM, .parse = workload_session, .sub = &session_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("tcp", CUSTOM, .parse = workload_tcp, .sub = &tcp_table,
	       .forms = FORM_MAP | FORM_SCALAR),
	OPTION("set", MANUAL, .sub = &set_table),
	OPTION("register", MANUAL, .sub = &register_table),
	OPTION("cas", MANUAL, .sub = &cas_table),
	OPTION("counter", MANUAL, .sub = &counter_table),
	OPTION("queue", MANUAL, .sub = &queue_table),
	OPTION("lock", MANUAL, .sub = &lock_table),
};
/* The options of checks follow after setup, session and tcp. */
enum { FIRST_CHECK = 3 };
const struct option_table custom_workload_table =
	KEYS("a workload of a system", "How clients use it: the operations of one or more checks.",
	     workload_options);

void parse_custom_workload(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;
	struct custom_workload *w = xcalloc(1, sizeof(*w));
	size_t found = 0;

	s->workload = w;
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
		parse_check(r, check, &workload_options[i], w);
	}
	if (!found)
		reader__error(
			r, n->pos,
			"a workload without operations; expected one of set, register, cas, counter, queue, lock");
}
