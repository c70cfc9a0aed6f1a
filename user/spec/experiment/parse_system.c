// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"
#include "lib/pattern.h"
#include "systems/system.h"

#include <ctype.h>
#include <string.h>

void parse_pattern(struct reader *r, const struct yaml_node *n, bool operation, size_t groups,
		   const char *around, char **ret)
{
	_cleanup_free_ char *text = NULL;
	struct error err = {0};
	struct pattern *p;

	if (!reader__string(r, n, "a pattern, a POSIX extended regular expression", ret))
		return;
	/* Only `${` begins a variable: `$` alone is the end of a line. */
	text = strstr(*ret, "${") ? parse_expand(r, n, operation) : xstrdup(*ret);
	if (!text)
		return;
	if (pattern__compile(text, &p, &err)) {
		reader__error(r, n->pos, "`%.64s` %s", text, err.msg);
		return;
	}
	if (pattern__groups(p) < groups)
		reader__error(r, n->pos, "`%.64s` has no group; expected (...) around %s", text,
			      around);
	pattern__free(p);
}

static void read_role(struct reader *r, const struct yaml_node *n, void *pattern)
{
	parse_pattern(r, n, false, 0, NULL, pattern);
}

static void read_epoch(struct reader *r, const struct yaml_node *n, void *pattern)
{
	parse_pattern(r, n, false, 1, "the epoch's number", pattern);
}

static void read_send(struct reader *r, const struct yaml_node *n, void *field)
{
	char **text = field;

	if (!reader__string(r, n, "the text to send", text))
		return;
	parse_template(r, n);
	if (!custom__unescape(*text))
		reader__error(r, n->pos,
			      "bad escape; expected \\n \\r \\t \\\\ \\\" or \\xHH, not \\x00");
}

static const struct option_def tcp_options[] = {
	FIELD("port", PORT, custom_system, port, .required = true, .help = "Port to connect to."),
	FIELD("send", CUSTOM, custom_system, send, .parse = read_send, .like = OPTION_STRING,
	      .example = "\"role\\\\n\"",
	      .help = "Text to send first, with \\n, \\r, \\t, \\\\ and \\xHH."),
};
static const struct option_table tcp_table =
	KEYS("a TCP exchange", "Ask by a TCP connection.", tcp_options);

static void by_tcp(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->kind = EXCHANGE_TCP;
	reader__table(r, n, &tcp_table, s);
}

static void read_command(struct reader *r, const struct yaml_node *n, void *field)
{
	char **command = field;

	if (reader__string(r, n, "a command line", command) && parse_template(r, n))
		parse_check_command(r, n->pos, *command);
}

static const struct option_def session_options[] = {
	FIELD("command", CUSTOM, custom_system, command, .required = true, .parse = read_command,
	      .like = OPTION_STRING, .help = "The program, in the node's network."),
	FIELD("send", CUSTOM, custom_system, send, .required = true, .parse = read_send,
	      .like = OPTION_STRING,
	      .help = "The question, with \\n, \\r, \\t, \\\\ and \\xHH. The answer ends with the line that matches `leader`, `candidate` or `follower`."),
};
static const struct option_table session_table =
	KEYS("a session", "Ask a program that is started once and kept.", session_options);

static void by_session(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->kind = EXCHANGE_SESSION;
	s->no_sh = true;
	reader__table(r, n, &session_table, s);
}

static void by_command(struct reader *r, const struct yaml_node *n, void *obj)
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

static void by_http(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct custom_system *s = obj;

	s->kind = EXCHANGE_HTTP;
	if (reader__string(r, n, "a URL, as in http://${ip}:8080/status", &s->url) &&
	    parse_template(r, n))
		parse_check_url(r, n->pos, s->url, "http://${ip}:8080/status");
}

static const struct option_def system_options[] = {
	FIELD("name", STRING, custom_system, name, .required = true, .hi = NAME_MAX_LEN,
	      .pattern = NAME_PATTERN, .help = "Name for `system` of roles and workloads."),
	OPTION("command", CUSTOM, .parse = by_command, .like = OPTION_STRING,
	       .help = "Ask for the role by this command, which runs in the node's network."),
	OPTION("sh", CUSTOM, .parse = system_sh, .like = OPTION_BOOL, .def = "true",
	       .help = "Run the command by /bin/sh -c."),
	OPTION("http", CUSTOM, .parse = by_http, .like = OPTION_STRING,
	       .example = "http://${ip}:8080/status", .help = "Ask by a request of this URL."),
	OPTION("tcp", CUSTOM, .parse = by_tcp, .sub = &tcp_table),
	OPTION("session", CUSTOM, .parse = by_session, .sub = &session_table),
	FIELD("leader", CUSTOM, custom_system, leader_re, .parse = read_role, .like = OPTION_STRING,
	      .example = "\"role: leader\"",
	      .help = "A node whose answer matches this regular expression says that it leads."),
	FIELD("candidate", CUSTOM, custom_system, candidate_re, .parse = read_role,
	      .like = OPTION_STRING, .help = "The same for a node that wants to lead."),
	FIELD("follower", CUSTOM, custom_system, follower_re, .parse = read_role,
	      .like = OPTION_STRING, .help = "The same for a node that follows."),
	FIELD("epoch", CUSTOM, custom_system, epoch_re, .parse = read_epoch, .like = OPTION_STRING,
	      .example = "\"term: ([0-9]+)\"",
	      .help = "Regular expression whose first group is the epoch, or term, of the answer."),
	OPTION("workload", CUSTOM, .parse = parse_custom_workload, .sub = &custom_workload_table),
};
const struct option_table system_table = KEYS("a system", "A system of your own.", system_options);

static void check_name(struct reader *r, struct pos pos, const struct custom_system *s)
{
	const size_t index = (size_t)(s - r->e->systems);
	const size_t twin = INDEX_OF(r->e->systems, index, name, s->name);

	if (!reader__check_name(r, pos, s->name))
		return;
	if (system__find(s->name))
		reader__error(r, pos, "`%s` is a built-in system; choose another name", s->name);
	if (twin < index)
		parse_refuse_twin(r, pos, "system called", s->name, r->e->systems[twin].pos);
}

void parse_system(struct reader *r, const struct yaml_node *n, void *system)
{
	static const struct option_def exchanges[] = {OPTION("command", MANUAL),
						      OPTION("http", MANUAL), OPTION("tcp", MANUAL),
						      OPTION("session", MANUAL)};
	const size_t kinds = reader__count(n, exchanges, ARRAY_SIZE(exchanges));
	struct custom_system *s = system;

	s->pos = n->pos;
	/* A file that could not be read was reported already. */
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
		reader__refuse_key(r, n, "sh", "is for `command`");
	if (s->has_probe && !yaml__get(n, "leader"))
		reader__error(r, n->pos, "a system needs `leader`");
	if (s->kind == EXCHANGE_SESSION && !s->follower_re)
		reader__error(
			r, n->pos,
			"a system with `session` needs `follower`: its answer ends with the line that says the role");
	if (s->name)
		check_name(r, yaml__get(n, "name")->pos, s);
}
