/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * matcher.h: classifies a response by the patterns that the user gave for an exchange. Patterns are
 * applied to one line at a time, without its trailing carriage return. No I/O.
 */
#ifndef CHAOS_SYSTEMS_MATCHER_H
#define CHAOS_SYSTEMS_MATCHER_H

#include "lib/str/pattern.h"
#include "systems/custom/description.h"
#include "systems/values.h"
#include "lib/text.h"

struct matcher {
	struct pattern *v[CUSTOM_PATTERNS]; /* NULL: there is none */
	bool names_status[CUSTOM_PATTERNS]; /* the pattern contains "HTTP" */
};

/* What the patterns found in a response. */
struct match_result {
	bool decided;
	enum custom_pattern by; /* CUSTOM_NOT_LEADER ... CUSTOM_OK */
	bool has_value;		/* a value was found */
	bool bad_value;		/* a value was found, but it is not a valid number */
	bool mentions_error;	/* a line without a value does, and not as in `"error": null` */
	int64_t value;
	const int64_t *wanted; /* set by the caller: if any of the values is this, it is @value */
	struct values *all;    /* collects all values; NULL = only the first one is needed */
	bool sums;	       /* @value is the sum of all values, which may be negative */
	bool is_token;	 /* set by the caller: @value may be above VALUE_MAX, as a time in ns is */
	size_t n_values; /* that were parsed, or added up */
	uint32_t checksum; /* of those values, in any order */
	double fraction;   /* what the sum has beyond @value, from -0.5 to 0.5 */
	int error;	   /* -EMSGSIZE from adding to @all, or -ETIME from a pattern */
	/* If set, the whole output of a command, or the body of an HTTP response, is added to it. */
	struct text *response;
	bool start_suffices; /* set by the caller: a response above the limit is judged by its start */
	bool complete;	     /* the command has exited by itself, or the response has arrived */
	int status;	     /* then: the exit status, or the HTTP status */
	char line[128];	     /* the line that decided, or the last one that is not empty */
};

/* Compile @patterns, skipping those that are NULL. Returns 0, or -EINVAL with a message. */
int matcher__init(struct matcher *matcher, char *const patterns[CUSTOM_PATTERNS],
		  struct error *err);
void matcher__reset(struct matcher *matcher);

/*
 * Apply the patterns to one line of a streamed response. The first line that matches decides the
 * outcome. @line must lie within a NUL-terminated buffer.
 */
void matcher__match_line(const struct matcher *matcher, const char *line, size_t len,
			 struct match_result *match);
/* Apply the patterns to a complete response. Their precedence is unknown, fail, none, ok. */
void matcher__match_all(const struct matcher *matcher, const char *text, size_t len,
			struct match_result *match);
/*
 * The same for an HTTP response, whose @status is a @success or not. The line "HTTP STATUS" is
 * matched only by a pattern that contains "HTTP", so that `([0-9]+)` does not find 200 in it; and
 * after an error also by `unknown`, `fail` and `none`. The body of an error never matches `ok`.
 * Otherwise, a rejection or a status of 500 or more never matches `none`, and an empty body does
 * only with 404 or 410.
 */
void matcher__match_http(const struct matcher *matcher, int status, bool success, const char *body,
			 size_t len, struct match_result *match);
/* Returns whether @status says that the request did not reach the data, as that of a gateway does. */
bool http_status__is_rejection(int status);

#endif
