/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * value.h: values as Chaos Mesh writes them. The functions with a void pointer are option_def.parse
 * callbacks.
 */
#ifndef CHAOS_CHAOSMESH_VALUE_H
#define CHAOS_CHAOSMESH_VALUE_H

#include "spec/options/reader.h"

/* A duration in the syntax of Go's time.ParseDuration(). */
#define CHAOSMESH_DURATION_PATTERN "^(0|([0-9]+(\\.[0-9]+)?(ns|us|µs|ms|s|m|h))+)$"
/* The API server estimates the cost of a rule from the maximum length of the strings in it. */
#define CHAOSMESH_DURATION_SCHEMA                                                   \
	.value_type = OPTION_TEXT, .hi = 64, .pattern = CHAOSMESH_DURATION_PATTERN, \
	.expected = "a duration with a unit, e.g. 100ms, 30s or 1h30m"
#define CHAOSMESH_DURATION_RULE(key)                                                       \
	{                                                                                  \
		"!has(self." key ") || duration(self." key                                 \
		") > duration('0s') && duration(self." key ") <= duration('720h')",        \
			"`" key "` is out of range; expected more than 0 and at most 720h" \
	}
/* These parse such a duration into an int64_t. Only a latency may be 0. */
void chaosmesh__read_duration(struct reader *r, const struct yaml_node *n, void *ns);
void chaosmesh__read_latency(struct reader *r, const struct yaml_node *n, void *ns);

struct chaosmesh_strings {
	char **v;
	size_t n;
	struct pos pos;
};

void chaosmesh_strings__add(struct pos pos, struct chaosmesh_strings *t, const char *text);
void chaosmesh_strings__reset(struct chaosmesh_strings *t);
/* Parses a list of strings, or null. Messages call the list by the option's `unit`. */
void chaosmesh_strings__read(struct reader *r, const struct yaml_node *n, void *strings);
/* Checks that @n is a mapping of strings, or null. */
void chaosmesh__check_string_map(struct reader *r, const struct yaml_node *n, void *unused);
/* True for null, [] and {}. */
bool chaosmesh__is_empty(const struct yaml_node *n);

/* `remoteCluster`, which must be empty. */
void chaosmesh__read_remote_cluster(struct reader *r, const struct yaml_node *n, void *obj);
extern const char *const chaosmesh_empty_choice[];

/* Reports @why for the field @key below the current path. */
void chaosmesh__error_at(struct reader *r, const char *key, struct pos pos, const char *why);

#endif
