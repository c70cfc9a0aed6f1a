/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * environment.h: with file capabilities, chaos has more privileges than its caller. Client
 * libraries must then not follow paths that the caller has set (LIBMYSQL_PLUGINS, SASL_PATH, HOME
 * …), so chaos keeps only an allowlist of variables. Programs that it executes have no more
 * privileges than the caller, and get the caller's whole environment.
 */
#ifndef CHAOS_ENVIRONMENT_H
#define CHAOS_ENVIRONMENT_H

/* Call at the start of main(). It does nothing if the caller has the same privileges. */
void environment__sanitize(void);

/* The caller's whole environment, for programs that chaos executes. */
char **environment__caller(void);

/* Returns a variable of the caller's environment, or NULL. Never pass it to a library. */
const char *environment__get(const char *name);

#endif
