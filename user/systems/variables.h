/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * variables.h: the template variables that change with each request. The parser and all clients
 * and probes use this one list.
 */
#ifndef CHAOS_SYSTEMS_VARIABLES_H
#define CHAOS_SYSTEMS_VARIABLES_H

#include "lib/error.h"

#include <stdint.h>

#define REQUEST_VARIABLES "id, uuid, key, value, client, workload, run_tag"
/* Only the operations of a custom system have these. */
#define OPERATION_VARIABLES "expect, lease_ms, to_key"

/* A negative number expands to nothing. */
struct request_variables {
	uint64_t run;	    /* a number that no other workload or run has */
	uint64_t operation; /* unique in the workload; all attempts of an operation share it */
	int64_t key, to_key, value, expect, lease_ms, client;
	const char *workload;
	/* Returns the value of any other variable, or NULL. May be NULL. */
	const char *(*lookup)(const char *name, void *arg);
	void *lookup_arg;
	char text[40]; /* the last value that was looked up */
};

/* Returns a new value for request_variables.run. */
uint64_t request_variables__new_run(void);
/* Sets ${run_tag} for this process, and for the workers that it starts from now on. */
void request_variables__set_run_tag(uint64_t tag);
/* Returns the value of ${@name}, which is valid until the next call, or NULL if it is unknown. */
const char *request_variables__lookup(const char *name, void *variables);
/* Returns @template with its variables replaced, for the caller to free, or NULL with @err set. */
char *request_variables__expand(struct request_variables *v, const char *template,
				struct error *err);

#endif
