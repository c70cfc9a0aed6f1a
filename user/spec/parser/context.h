/* SPDX-License-Identifier: GPL-2.0-only */
/* context.h: the state of one parse, and lookups in the sections that were already parsed. */
#ifndef CHAOS_PARSER_CONTEXT_H
#define CHAOS_PARSER_CONTEXT_H

#include "spec/experiment/experiment.h"
#include "spec/faults/endpoint_set.h"
#include "spec/options/reader.h"

#include <string.h>

/* The state that reader.ctx points to. */
struct parse_context {
	enum experiment_scope scope;
	const char *ns;			 /* in a cluster: the namespace of the object */
	struct endpoint_scope endpoints; /* the endpoints defined so far */
	experiment_members_fn *members;
	char default_endpoint[24]; /* see parse_default_endpoint(); "" until it is needed */
	bool skip_unsupported;	   /* unsupported steps of a Workflow are skipped */
	bool in_command;	   /* the command of a workload is being parsed */
	bool in_system;		   /* the operations of a custom system are being parsed */
	/* where a fault names the lab's `client`, until something runs there */
	const struct yaml_node *unused_client;
};

#define FAULTS_MAX 1000
/* Pods of this namespace are only selected if it is named explicitly. */
#define PARSE_SYSTEM_NS "kube-system"

/* The index of the first of the @n elements of @v whose @field equals @text, or @n. */
#define INDEX_OF(v, n, field, text)                                                    \
	({                                                                             \
		size_t at_ = 0;                                                        \
		while (at_ < (n) && (!(v)[at_].field || strcmp((v)[at_].field, text))) \
			at_++;                                                         \
		at_;                                                                   \
	})

/* Adds an endpoint, which later sections may refer to. */
struct endpoint *parse_new_endpoint(struct reader *r, const struct yaml_node *name);
/* Adds a lab node, and the endpoint of the same name. */
void parse_new_node(struct reader *r, const struct yaml_node *key);
/*
 * Appends to @names the endpoint in which clients run unless the file names one, and defines it on
 * the first call: this machine, or in a lab a node without servers.
 */
void parse_default_endpoint(struct reader *r, struct pos pos, char ***names, size_t *n_names);
/* Defines the lab's `client` node early if @fault names it, since clients are parsed later. */
void parse_client_of_fault(struct reader *r, const struct yaml_node *fault);
/* Reports an error if no client or probe has used that node since. */
void parse_check_client(struct reader *r);
/* Returns NULL if @name is not defined. */
const struct lab_node *parse_find_node(const struct experiment *e, const char *name);
/* The number of items in @n, or 0 if it is NULL. A single value counts as a list of one. */
size_t parse_count(const struct yaml_node *n);
/* Reports a duplicate @name, e.g. of a "fault name", whose first definition is at @first. */
void parse_report_duplicate(struct reader *r, struct pos pos, const char *what, const char *name,
			    struct pos first);

/*
 * Returns the first of the @n endpoints @names that selects only processes of this machine, or
 * NULL.
 */
const char *parse_process_endpoint(const struct experiment *e, char *const *names, size_t n);
/*
 * Reports a workload or a probe @n that runs in such an endpoint and names another as its server.
 * It is not one of those processes, so their faults would not affect its requests.
 */
void parse_check_own_server(struct reader *r, const struct yaml_node *n, char *const *names,
			    size_t n_names);

/* The option `endpoints`: unique names of endpoints in whose netns a probe or client can run. */
#define NETNS_ENDPOINTS(obj, ...)                                                              \
	FIELD("endpoints", CUSTOM, obj, endpoints, .count = offsetof(struct obj, n_endpoints), \
	      .parse = parse_netns_endpoints, .value_type = OPTION_STRING,                     \
	      .forms = FORM_SCALAR | FORM_LIST, __VA_ARGS__)
void parse_netns_endpoints(struct reader *r, const struct yaml_node *n, void *names);
/* Reports an error at @n, and returns false, if probes and clients would miss a server of @endpoint. */
bool parse_check_servers(struct reader *r, const struct yaml_node *n, size_t endpoint);

#endif
