/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * environment.h: if the file of chaos has capabilities, chaos has more rights than its caller. Then
 * client libraries must not follow paths that the caller has set (LIBMYSQL_PLUGINS, SASL_PATH, HOME
 * …): chaos keeps only variables from a short list. Programs that it executes have no more rights
 * than the caller, and get the caller's whole environment.
 */
#ifndef CHAOS_ENVIRONMENT_H
#define CHAOS_ENVIRONMENT_H

/* Call it first of all in main(). It changes nothing if the caller has the same rights. */
void environment__sanitize(void);

/* The caller's whole environment, for programs that chaos executes. */
char **environment__caller(void);

/* A variable of the caller's, or NULL. Never give it to a library. */
const char *environment__get(const char *name);

#endif
