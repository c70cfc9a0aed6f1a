// SPDX-License-Identifier: GPL-2.0-only
#include "spec/parser/value.h"
#include "spec/experiment/condition.h"
#include "spec/options/reader.h"
#include "spec/parser/admission.h"
#include "spec/parser/context.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/str/pattern.h"
#include "lib/str/template.h"
#include "lib/str/argv.h"
#include "systems/topic.h"
#include "systems/variables.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- templates -------------------------------------------------------------------------------- */

/*
 * Returns a placeholder for ${@name}, or NULL if the variable is unknown. It is a number, so that a
 * regular expression compiles now as it will during the run.
 */
static const char *lookup_variable(const char *name, void *experiment)
{
	const struct experiment *e = experiment;
	const char *dot = strrchr(name, '.');
	_cleanup_free_ char *node = NULL;

	if (!strcmp(name, "ip") || !strcmp(name, "node"))
		return "1";
	if (!strcmp(name, "ip6") || !strcmp(name, "dir"))
		return e->n_nodes ? "1" : NULL;
	if (!dot || (strcmp(dot, ".ip") && strcmp(dot, ".ip6")))
		return NULL;
	node = xstrndup(name, (size_t)(dot - name));
	if (!strcmp(dot, ".ip") && experiment__endpoint(experiment, node))
		return "1";
	return parse_find_node(experiment, node) ? "1" : NULL;
}

/* Like lookup_variable(), but also accepts the variables of a request. */
static const char *lookup_request_variable(const char *name, void *reader)
{
	const struct reader *r = reader;
	struct request_variables any = {0};

	if (r->ctx->in_command && !strcmp(name, "results"))
		return "1";
	if (!r->ctx->in_system &&
	    (!strcmp(name, "expect") || !strcmp(name, "lease_ms") || !strcmp(name, "to_key")))
		return NULL;
	return request_variables__lookup(name, &any) ? "1" : lookup_variable(name, r->e);
}

/*
 * Reports a request's variable without braces at the end of @n, as in `Idempotency-Key: $uuid`.
 * Elsewhere, and in a command, such a word may belong to GraphQL or to a shell.
 */
static void require_braces(struct reader *r, const struct yaml_node *n)
{
	const char *dollar = strrchr(n->text, '$');
	struct request_variables any = {0};

	if (!dollar || r->ctx->in_system || r->ctx->in_command ||
	    (dollar > n->text && dollar[-1] == '$') || !request_variables__lookup(dollar + 1, &any))
		return;
	reader__error(r, n->pos,
		      "`%s` would be sent as it stands; expected `${%s}`; `$$` gives a `$`", dollar,
		      dollar + 1);
}

bool parse_refuse_environment(struct reader *r, struct pos pos, const char *text)
{
	for (const char *s = text; !r->ctx->in_system && (s = strchr(s, '$'));
	     s += 1 + (s[1] == '$')) {
		const int len = (int)strspn(s + 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");

		/* A shell or Postman would have put a new value here. */
		if (!strncmp(s, "$(", 2) || (s - text >= 2 && !strncmp(s - 2, "{{$", 3))) {
			reader__error(
				r, pos,
				"`%.*s` would be sent as it stands; expected ${uuid} or ${id} for a unique value, or `vars` with `--set`; `$$` gives a `$`",
				CLAMP((int)strcspn(s, ")}") + (s[1] == '('), 0, 64), s);
			return true;
		}
		/* Within a word, as in a password hash, a $ is no variable. */
		if (len < 2 || !isupper((unsigned char)s[1]) ||
		    isalpha((unsigned char)s[1 + len]) ||
		    (s > text && isalnum((unsigned char)s[-1])))
			continue;
		reader__error(
			r, pos,
			"`$%.*s`: environment variables are not expanded; use `vars` with `--set`, or for a secret `{env: NAME}` as a whole header or token; `$$` gives a `$`",
			len < 64 ? len : 64, s + 1);
		return true;
	}
	return false;
}

char *parse_expand_template(struct reader *r, const struct yaml_node *n, bool operation)
{
	struct error err = {0};
	char *text = operation ? template__expand(n->text, lookup_request_variable, r, &err)
			       : template__expand(n->text, lookup_variable, r->e, &err);

	if (!text)
		reader__error(r, n->pos, "%s; expected %s%s%s", err.msg,
			      operation ? REQUEST_VARIABLES ", " : "",
			      operation && r->ctx->in_system ? OPERATION_VARIABLES ", "
			      : r->ctx->in_command	     ? "results, "
							     : "",
			      "ip, node, ENDPOINT.ip, or in a lab ip6, dir and NODE.ip6");
	else if (operation)
		require_braces(r, n);
	return text;
}

bool parse_template(struct reader *r, const struct yaml_node *n)
{
	_cleanup_free_ char *text =
		n->kind == YAML_SCALAR ? parse_expand_template(r, n, false) : NULL;

	return text;
}

void parse_pattern(struct reader *r, const struct yaml_node *n, bool operation, size_t groups,
		   const char *captures, char **ret)
{
	_cleanup_free_ char *text = NULL;
	struct error err = {0};
	struct pattern *p;

	if (!reader__string(r, n, "a pattern, a POSIX extended regular expression", ret))
		return;
	text = template__is_in_pattern(*ret) ? parse_expand_template(r, n, operation)
					     : xstrdup(*ret);
	if (!text)
		return;
	if (pattern__compile(text, &p, &err)) {
		reader__error(r, n->pos, "`%.64s` %s", text, err.msg);
		return;
	}
	if (pattern__groups(p) < groups)
		reader__error(r, n->pos, "`%.64s` has no group; expected (...) around %s", text,
			      captures);
	pattern__free(p);
}

/*
 * Returns a pattern for the decimal @number, with any number of zeros at the end of its fraction. It
 * matches neither the mantissa nor the exponent of another number, such as 1e-05 or 5e+1.
 */
static char *number_pattern(const char *number)
{
	static const char before[] = "(^|[^0-9.eE+-]|(^|[^0-9])[eE]|(^|[^eE])[+])";
	static const char after[] = "([eE][+-]?0+)?($|[^0-9.eE]|[eE]($|[^0-9+-]))";
	const int whole = (int)strcspn(number, ".");
	const char *fraction = number + whole + (number[whole] == '.');
	int n = (int)strlen(fraction);

	while (n && fraction[n - 1] == '0')
		n--;
	return xasprintf("%s%.*s(\\.%.*s0*)%s%s", before, whole, number, n, fraction, n ? "" : "?",
			 after);
}

/* Returns the length of the letter, digit or variable at @s, or 0. */
static size_t word_part(const char *s)
{
	const char *end = strncmp(s, "${", 2) ? NULL : strchr(s, '}');

	return end ? (size_t)(end + 1 - s) : !!isalnum((unsigned char)*s);
}

static bool is_word(const char *text)
{
	const char *s = text;

	while (word_part(s) || *s == '_' || *s == '-')
		s += word_part(s) ?: 1;
	return !*s && word_part(text) && !strchr("_-", s[-1]) && s - text < PATTERN_MAX / 4;
}

/* POSIX has no lookbehind, so this spells out the texts that do not end with the word "not". */
#define UNLESS_NOT "(^|[^tT]|(^|[^oO])[tT]|(^|[^nN])[oO][tT]|[[:alnum:]][nN][oO][tT])"
#define BEFORE_WORD "(^|[^[:alnum:]_. -]|" UNLESS_NOT " |(^|[^0-9])[.])"
/* Likewise for those that do not go on as a key whose value is false, with or without quotes. */
#define NOT_ALSE "($|[^aA]|.($|[^lL])|..($|[^sS]))"
#define NOT_FALSE " *($|[^ \"'fF]|[\"']($|[^fF])|[\"']?[fF]" NOT_ALSE ")"
#define AFTER_WORD \
	"($|[^[:alnum:]_. \"':=-]|[.]($|[^0-9])|[ \"'] *($|[^ :=])|[\"']? *[:=]" NOT_FALSE ")"

/* Languages differ in how they print a boolean. */
static const char *any_case(const char *word)
{
	return !strcasecmp(word, "true")    ? "(true|True|TRUE)"
	       : !strcasecmp(word, "false") ? "(false|False|FALSE)"
					    : word;
}

bool parse_match_as_value(const struct yaml_node *n, char **pattern)
{
	_cleanup_free_ char *ok = TAKE_PTR(*pattern);
	const bool is_plain = n && n->plain;
	/* In quotes, a dot at either end stands for any character. */
	const bool is_number = ok && strpbrk(ok, "0123456789") && !ok[strspn(ok, "-0123456789.")] &&
			       !strchr(ok + 1, '-') && strchr(ok, '.') == strrchr(ok, '.') &&
			       (is_plain || (*ok != '.' && ok[strlen(ok) - 1] != '.'));

	if (!ok || (!is_number && !is_word(ok)))
		*pattern = TAKE_PTR(ok);
	else if (is_number)
		*pattern = number_pattern(ok);
	else
		*pattern = xasprintf(BEFORE_WORD "%s" AFTER_WORD, any_case(ok));
	return is_number && is_plain;
}

/* --- URLs, commands, addresses and HTTP statuses ---------------------------------------------- */

void parse_check_url(struct reader *r, struct pos pos, const char *url, const char *example)
{
	if (!strncmp(url, "grpc://", 7) || !strncmp(url, "grpcs://", 8))
		reader__error(
			r, pos,
			"a gRPC server has the URL of HTTP; expected `http%.64s` with `system: grpc`",
			url + strlen("grpc"));
	else if (strncmp(url, "http://", 7) != 0 && strncmp(url, "https://", 8) != 0)
		reader__error(r, pos, "`%.64s` is not a valid URL; expected e.g. %s", url, example);
	else if (strchr(url, ' '))
		reader__error(r, pos, "a URL cannot contain a space; expected %%20 in its place");
	else
		parse_refuse_environment(r, pos, url);
}

/* True if a shell would take the first word of @command for NAME=VALUE. */
static bool starts_with_assignment(const char *command)
{
	const char *name = command + strspn(command, " \t\n"), *end = name;

	while (isalpha((unsigned char)*end) || *end == '_' ||
	       (end > name && isdigit((unsigned char)*end)))
		end++;
	return end > name && *end == '=';
}

void parse_check_command(struct reader *r, struct pos pos, const char *command)
{
	_cleanup_free_ char **argv = NULL;
	_cleanup_free_ char *word = argv__find_operator(command);
	_cleanup_free_ char *expansion = argv__find_expansion(command);

	if (argv__split(command, &argv) <= 0)
		reader__error(r, pos, "`%.64s`: empty command or unterminated quote", command);
	else if (word)
		reader__error(
			r, pos,
			"`%.64s` would be an argument, because the command runs without a shell; expected `sh: true` or sh -c '...', or quotes if it is an argument",
			word);
	else if (expansion)
		reader__error(
			r, pos,
			"`%.64s` would not be expanded, because the command runs without a shell; expected `sh: true` or sh -c '...', or single quotes if it is meant literally",
			expansion);
	else if (starts_with_assignment(command))
		reader__error(
			r, pos,
			"`%.64s` would be the program, because the command runs without a shell; put `env` before it, as in `env %.64s`",
			argv[0], command);
}

bool parse_is_address(const char *s)
{
	struct in6_addr a;

	return inet_pton(AF_INET, s, &a) == 1 || inet_pton(AF_INET6, s, &a) == 1;
}

void parse_status(struct reader *r, const struct yaml_node *n, unsigned int *ret_lo,
		  unsigned int *ret_hi)
{
	unsigned int lo = 0, hi = 0;
	int end = -1;

	if (n->kind == YAML_SCALAR) {
		if (sscanf(n->text, "%3u..%3u%n", &lo, &hi, &end) < 2 || end < 0) {
			end = -1;
			if (sscanf(n->text, "%3u%n", &lo, &end) == 1)
				hi = lo;
		}
	}
	if (end < 0 || n->text[end] || lo < 100 || hi > 599 || lo > hi) {
		reader__invalid(r, n,
				"is not a valid status; expected 100 to 599, e.g. 200 or 200..299");
		return;
	}
	*ret_lo = lo;
	*ret_hi = hi;
}

void parse_check_condition(struct reader *r, struct pos pos, const char *text)
{
	const struct task_result none = {0, ""};
	struct error err = {0};
	bool ignored;

	if (condition__eval(text, &none, &ignored, &err))
		reader__error(r, pos, "`%.64s`: %s", text, err.msg);
}

/* --- secrets ---------------------------------------------------------------------------------- */

static const struct option_def ref_options[] = {
	OPTION("name", MANUAL, .value_type = OPTION_STRING, .required = true, .example = "db",
	       .help = "Name of the Secret, in the object's namespace."),
	OPTION("key", MANUAL, .value_type = OPTION_STRING, .required = true, .example = "password",
	       .help = "Key in the Secret."),
};

/* clang-format off */
static const struct cel_rule ref_policy[] = {
	{CEL_MATCH("'name'", "^[^./:?#%][^/:?#%]*$"), "`name` is not a valid name of a Secret"},
	{0},
};
/* clang-format on */

static const struct option_table ref_table = KEYS(
	"a key of a Secret", "Reference to a key of a Secret.", ref_options, .policy = ref_policy);

static const struct option_def secret_options[] = {
	OPTION("secretKeyRef", MANUAL, .sub = &ref_table,
	       .help = "In a cluster: the Secret key that holds the value."),
	OPTION("file", MANUAL, .value_type = OPTION_STRING, .example = "/run/secrets/db",
	       .help = "Outside a cluster: a file whose first line is the value.",
	       .local_only = true),
	OPTION("env", MANUAL, .value_type = OPTION_STRING, .example = "DB_PASSWORD",
	       .help = "Outside a cluster: an environment variable that holds the value.",
	       .local_only = true),
};

/* clang-format off */
static const struct cel_rule secret_policy[] = {
	{"has(self.secretKeyRef)", "expected a string or `secretKeyRef`"},
	{0},
};
/* clang-format on */

const struct option_table secret_table =
	KEYS("a secret", "A literal value, or a reference to it.", secret_options, .scalar = ".",
	     .brief = true, .policy = secret_policy);

const struct option_table pem_table = {.what = "a file",
				       .help = "A path, or in a cluster a Secret.",
				       .v = secret_options,
				       .n = 1,
				       .scalar = ".",
				       .brief = true};

/* Converts {file: PATH} or {env: NAME} to "file:PATH" or "env:NAME". */
static void parse_local(struct reader *r, const struct yaml_node *n, const char *kind,
			char **ret_ref)
{
	_cleanup_free_ char *value = NULL;

	if (r->ctx->scope != EXPERIMENT_LOCAL)
		reader__error(r, n->pos, "a cluster only supports Secrets; expected secretKeyRef");
	else if (reader__string(r, n, "a string", &value))
		*ret_ref = xasprintf("%s:%s", kind, value);
}

/* A credential is read once, so a variable in it would be sent as it stands. The message must not quote it. */
void parse_credential(struct reader *r, const struct yaml_node *n, void *text)
{
	const char *s = n->text;

	if (!reader__string(r, n, "a string", text))
		return;
	if (!strncmp(s, "{env:", strlen("{env:")) || !strncmp(s, "{file:", strlen("{file:")))
		reader__error(
			r, n->pos,
			"a reference in quotes would be sent as it stands; use `{env: NAME}` or `{file: PATH}` without them");
	else if (strstr(s, "${") ||
		 (*s == '$' && isupper((unsigned char)s[1]) &&
		  !s[1 + strspn(s + 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_")]))
		reader__error(
			r, n->pos,
			"only `vars` are expanded in a credential; use `{env: NAME}` or `{file: PATH}` for a password or a token, and `headers` for a value that differs between requests");
}

void parse_secret(struct reader *r, const struct yaml_node *n, char **ret_text, char **ret_ref)
{
	const struct yaml_node *ref;
	char *name = NULL, *key = NULL;

	if (n->kind != YAML_MAPPING) {
		parse_credential(r, n, ret_text);
		return;
	}
	if (!reader__table(r, n, &secret_table, NULL))
		return;
	if (n->n != 2) {
		reader__error(r, n->pos, "expected one of secretKeyRef, file and env");
		return;
	}
	if (yaml__get(n, "file"))
		parse_local(r, yaml__get(n, "file"), "file", ret_ref);
	if (yaml__get(n, "env"))
		parse_local(r, yaml__get(n, "env"), "env", ret_ref);
	ref = yaml__get(n, "secretKeyRef");
	if (ref && reader__table(r, ref, &ref_table, NULL) && yaml__get(ref, "name") &&
	    yaml__get(ref, "key") && reader__string(r, yaml__get(ref, "name"), "a name", &name) &&
	    reader__string(r, yaml__get(ref, "key"), "a key", &key)) {
		if (r->ctx->scope == EXPERIMENT_LOCAL)
			reader__error(
				r, n->pos,
				"Secrets are only available in a cluster; expected a string, file or env");
		else if (strpbrk(name, "/:?#%") || *name == '.')
			reader__error(r, ref->pos, "`%.64s` is not a valid Secret name", name);
		else
			*ret_ref = xasprintf("%s/%s", name, key);
	}
	free(name);
	free(key);
}

void parse_topic(struct reader *r, const struct yaml_node *n, void *name)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-";
	char **topic = name;

	if (reader__string(r, n, "a topic, e.g. orders", topic) &&
	    ((*topic)[strspn(*topic, letters)] || strlen(*topic) > TOPIC_NAME_MAX))
		reader__invalid(
			r, n, "is not a valid topic; expected at most %d letters, digits and . _ -",
			TOPIC_NAME_MAX);
}
