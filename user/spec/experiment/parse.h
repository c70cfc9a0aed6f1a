/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * parse.h: the parsers of the sections of an experiment file, for this room only. Each reads one
 * value of `spec` into the experiment (@obj). experiment.c calls them in an order in which each
 * name is known before it is used.
 */
#ifndef CHAOS_PARSE_H
#define CHAOS_PARSE_H

#include "spec/experiment/experiment.h"
#include "spec/faults/endpoint_set.h"
#include "spec/options/reader.h"

/* State that the parsers share: reader.ctx. */
struct parse_context {
	enum experiment_scope place;
	const char *ns;			 /* namespace of the object, in a cluster */
	struct endpoint_scope endpoints; /* those that were read so far */
	experiment_members_fn *members;
	bool skips; /* unsupported steps of a Workflow are left out */
};

#define FAULTS_MAX 1000

/* The keys of the sections. */
extern const struct option_table lab_table, selector_table, system_table, fault_table,
	observe_table, guard_table, step_table;
/* Tables of mappings inside these sections. */
extern const struct option_table process_table, cgroup_table, container_table, pods_table,
	pick_table, pod_expression_table;
extern const struct option_table role_table, probe_table, workload_table, secret_table;

/* secret.c: text into *@ret_text, or a reference as "SECRET/KEY" into *@ret_ref. */
void parse_secret(struct reader *r, const struct yaml_node *n, char **ret_text, char **ret_ref);

/* A new endpoint, which later sections may name. */
struct endpoint *parse_new_endpoint(struct reader *r, const struct yaml_node *name);

/* The index of the first of @n elements of @v whose @field is @text; @n: there is none. */
#define INDEX_OF(v, n, field, text)                                                    \
	({                                                                             \
		size_t at_ = 0;                                                        \
		while (at_ < (n) && (!(v)[at_].field || strcmp((v)[at_].field, text))) \
			at_++;                                                         \
		at_;                                                                   \
	})
/* The number of items in @n, 0 for NULL. A single value counts as a list of one. */
size_t parse_count(const struct yaml_node *n);
/* NULL: there is none called @name. */
const struct lab_node *parse_find_node(const struct experiment *e, const char *name);
const struct custom_system *parse_find_system(const struct experiment *e, const char *name);
/* Report that @name is used twice, as "a second fault called". The first is at @first. */
void parse_refuse_twin(struct reader *r, struct pos pos, const char *what, const char *name,
		       struct pos first);
/* Check that @url begins as one. If not, the message shows @example. */
void parse_check_url(struct reader *r, struct pos pos, const char *url, const char *example);
/* Check that the command line @command can be split into words. */
void parse_check_command(struct reader *r, struct pos pos, const char *command);

void parse_lab(struct reader *r, const struct yaml_node *n, void *obj);
void parse_endpoints(struct reader *r, const struct yaml_node *n, void *obj);
/* Replace file names in `systems` of @y by what the files have. @len: bytes of text read so far. */
void parse_include_systems(struct reader *r, struct yaml *y, size_t len,
			   const struct experiment_source *source);
/* Replace each fault that stands for several (parse_expand.c). False: an error was reported. */
bool parse_expand_faults(struct reader *r, struct yaml *y);
/* Check that there is a role watch for each `only_if`. Call it when the whole file was read. */
void parse_check_only_if(struct reader *r);
/* Check that the event of each `after` can happen. Call it when the whole file was read. */
void parse_check_after(struct reader *r);
void parse_steps(struct reader *r, const struct yaml_node *n, void *obj);
/* Check that @text is a condition of condition.h. */
void parse_check_condition(struct reader *r, struct pos pos, const char *text);
void parse_faults(struct reader *r, const struct yaml_node *n, void *obj);
/* These read one item of their list into a new element. */
void parse_system(struct reader *r, const struct yaml_node *n, void *system);
void parse_role(struct reader *r, const struct yaml_node *n, void *watch);
void parse_probe(struct reader *r, const struct yaml_node *n, void *watch);
void parse_workload(struct reader *r, const struct yaml_node *n, void *workload);
void parse_guard(struct reader *r, const struct yaml_node *n, void *guard);
void parse_expectation(struct reader *r, const struct yaml_node *n, void *expectation);

/* Read a selector of @kind (not a node or host) into @t. False after an error was reported. */
bool parse_target(struct reader *r, const struct yaml_node *n, enum selector_kind kind,
		  struct selector_query *t);
/* Read one key of such a selector. */
bool parse_target_key(struct reader *r, const struct yaml_node *n, enum selector_key key,
		      struct selector_query *t);

/* Read a mapping whose HANDLED options are keys of target.h (.id). False: an error was reported. */
bool parse_target_keys(struct reader *r, const struct yaml_node *n, const struct option_table *keys,
		       struct selector_query *t);
bool parse_pods(struct reader *r, const struct yaml_node *n, struct selector_query *t);
/* Read {key: value, ...}, and add each pair to key @to of @t. Errors show @what and @example. */
void parse_pod_pairs(struct reader *r, const struct yaml_node *n, enum selector_key to,
		     const char *what, const char *example, struct selector_query *t);
void parse_pod_labels(struct reader *r, const struct yaml_node *n, void *obj);
void parse_pod_expressions(struct reader *r, const struct yaml_node *n, void *obj);
extern const char *const pick_words[];
/* Read how many of the pods are chosen: {mode: fixed, value: 2}, or `one`. */
void parse_pick(struct reader *r, const struct yaml_node *n, struct selector_query *t);

/*
 * Rules for experiments in a cluster (parse_cluster.c). Pods without a namespace get that of the
 * object. It is an error to ask for what an agent cannot do, or may not do for a user of the API.
 */
#define PARSE_SYSTEM_NS "kube-system"
#define PARSE_SYSTEM_WORDS                                                                       \
	"the cluster's own pods are chosen only by naming the namespace; expected `namespaces: " \
	"[kube-system]`"
void parse_cluster_namespaces(struct reader *r, struct yaml *y);
void parse_cluster_check(struct reader *r, const struct yaml *y);

void parse_selector(struct reader *r, const struct yaml_node *n, struct selector *s);
/* Replace names that mean the members of an endpoint. False: an error was reported. */
bool parse_expand_members(struct reader *r, struct yaml *y);

/*
 * Report faults of the list @faults that can never apply, because another fault takes all their
 * packets. Call it only when all were read without an error.
 */
void parse_check_conflicts(struct reader *r, const struct yaml_node *faults);

/*
 * Check the ${...} of a template: ip, ip6, node, dir, and NODE.ip, NODE.ip6 of the lab. Call it for
 * a node's templates when all nodes are known.
 */
bool parse_template(struct reader *r, const struct yaml_node *n);
/*
 * The same. @operation: names of a client's operation are valid too, as ${value}. Returns the text
 * with a number for each ${...}, which the caller frees; NULL after an error.
 */
char *parse_expand(struct reader *r, const struct yaml_node *n, bool operation);

/*
 * Read a regular expression with at least @groups groups. @around names what the first group must
 * enclose, for messages. @operation: as above.
 */
void parse_pattern(struct reader *r, const struct yaml_node *n, bool operation, size_t groups,
		   const char *around, char **ret);
/* parse_custom.c: read an HTTP request into a struct custom_exchange, @obj. */
extern const struct option_table exchange_http_table;
void exchange_http(struct reader *r, const struct yaml_node *n, void *obj);
/* Read `command`, `sh` and `ok` of @n into @x, which already has its HTTP request. */
void parse_question(struct reader *r, const struct yaml_node *n, struct custom_exchange *x);
/* The workload of a custom system (@obj is a struct custom_system). */
extern const struct option_table custom_workload_table;
void parse_custom_workload(struct reader *r, const struct yaml_node *n, void *obj);
/* Statuses of HTTP: one, or a range as 200..299. */
void parse_status(struct reader *r, const struct yaml_node *n, unsigned int *ret_lo,
		  unsigned int *ret_hi);
#define STATUS_LIKE                                \
	.like = OPTION_UINT, .lo = 100, .hi = 599, \
	.pattern = "^[1-5][0-9][0-9](\\.\\.[1-5][0-9][0-9])?$"

/* Is @s an IPv4 or IPv6 address without prefix length? */
bool parse_is_address(const char *s);

/*
 * The option `endpoints`: names, each once, of those in whose namespace a probe or client can run.
 */
#define ENTERABLES(obj, ...)                                                                      \
	FIELD("endpoints", CUSTOM, obj, endpoints, .count = offsetof(struct obj, n_endpoints),    \
	      .parse = parse_enterables, .like = OPTION_STRING, .forms = FORM_SCALAR | FORM_LIST, \
	      __VA_ARGS__)
void parse_enterables(struct reader *r, const struct yaml_node *n, void *names);

#endif
