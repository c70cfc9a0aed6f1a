/* SPDX-License-Identifier: GPL-2.0-only */
/* value.h: types of values that occur in several sections. All functions report errors to @r. */
#ifndef CHAOS_PARSER_VALUE_H
#define CHAOS_PARSER_VALUE_H

#include "spec/options/reader.h"

/*
 * Validates the variables of a template: ip, ip6, node, dir, and NODE.ip, NODE.ip6 of the lab. All
 * lab nodes must already be defined.
 */
bool parse_template(struct reader *r, const struct yaml_node *n);
/*
 * Like parse_template(). With @operation, the variables of a client operation, such as ${value},
 * are valid too. Returns the string with a number in place of each variable, which the caller
 * frees, or NULL after an error.
 */
char *parse_expand_template(struct reader *r, const struct yaml_node *n, bool operation);
/* Reports a $NAME in upper case in @text, which no shell will expand. Returns true if it has. */
bool parse_refuse_environment(struct reader *r, struct pos pos, const char *text);
/*
 * Parses a regular expression with at least @groups capture groups. @captures names what the
 * first group must capture. @operation is as for parse_expand_template().
 */
void parse_pattern(struct reader *r, const struct yaml_node *n, bool operation, size_t groups,
		   const char *captures, char **ret);
/*
 * If @pattern, the `ok` of @n, is a number or a single word, replaces it by one that matches only
 * that value, so 0 is not 10 and `paid` is not "unpaid". Returns true for an unquoted number. @n and
 * *@pattern may be NULL.
 */
bool parse_match_as_value(const struct yaml_node *n, char **pattern);

/* Checks the scheme of @url. The error message shows @example. */
void parse_check_url(struct reader *r, struct pos pos, const char *url, const char *example);
/* Checks that @command can be split into arguments, and does not need a shell. */
void parse_check_command(struct reader *r, struct pos pos, const char *command);
/* Checks the syntax of a step's condition (spec/experiment/condition.h). */
void parse_check_condition(struct reader *r, struct pos pos, const char *text);
/* True if @s is an IPv4 or IPv6 address without a prefix length. */
bool parse_is_address(const char *s);

/* Parses an HTTP status code, or a range such as 200..299. */
void parse_status(struct reader *r, const struct yaml_node *n, unsigned int *ret_lo,
		  unsigned int *ret_hi);
#define STATUS_VALUE                                     \
	.value_type = OPTION_UINT, .lo = 100, .hi = 599, \
	.pattern = "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"

/*
 * Parses a password or token. A literal is stored in *@ret_text. A reference to a Secret, a file or
 * an environment variable is stored in *@ret_ref (see experiment__secret()). The experiment and all
 * files written from it then contain only the reference, and the run gets the value separately.
 */
void parse_secret(struct reader *r, const struct yaml_node *n, char **ret_text, char **ret_ref);
extern const struct option_table secret_table;
/* A file whose contents come from a Secret in a cluster. */
extern const struct option_table pem_table;

/* Parses the name of a topic into the char * at @name. */
void parse_topic(struct reader *r, const struct yaml_node *n, void *name);

/* Reads a user name, a database or a literal secret into the char * at @text. */
void parse_credential(struct reader *r, const struct yaml_node *n, void *text);

#endif
