/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * yaml.h: a YAML 1.2 or JSON document as a tree, with the position of each node. libfyaml does the
 * parsing. The tree is our own because libfyaml's documents lose positions that error messages need
 * (of aliases and duplicate keys), and grow without limit on hostile input. Pure functions.
 */
#ifndef CHAOS_YAML_H
#define CHAOS_YAML_H

#include "lib/error.h"
#include "lib/text.h"

#include <jansson.h>
#include <stddef.h>

enum yaml_kind { YAML_SCALAR, YAML_SEQUENCE, YAML_MAPPING };

struct yaml_node {
	enum yaml_kind kind;
	struct pos pos;
	bool plain;		  /* an unquoted scalar: may be a number, a boolean or null */
	bool literal;		  /* a block scalar; emitted in the same style */
	char *text;		  /* scalar; has no embedded NUL */
	struct yaml_node **items; /* sequence: its items; mapping: key, value, key, value ... */
	size_t n;		  /* number of items; for a mapping, twice the number of pairs */
	size_t weight;		  /* number of nodes in this tree; aliases count each time */
	struct yaml_node *next;	  /* list of all nodes, for freeing */
};

enum { YAML_DOCUMENTS_MAX = 100 };

struct yaml {
	struct yaml_node *root;	       /* of the first document */
	struct yaml_node **extra_docs; /* roots of the other documents */
	size_t n_extra_docs;
	struct yaml_node *nodes;
};

/* The maximum weight of a tree. It bounds memory use, and no experiment needs more. */
#define YAML_WEIGHT_MAX 200000

/*
 * Parses at most YAML_DOCUMENTS_MAX documents. Aliases are shared nodes, so the result may be a
 * DAG. Returns -EINVAL with @ret_pos and a message without position, or -ENODATA for empty input.
 */
int yaml__parse(const char *text, size_t len, struct yaml *ret, struct pos *ret_pos,
		struct error *err);
/* Parses an included file into @ret_root. Its nodes are then owned by @y. */
int yaml__parse_included(struct yaml *y, const char *file, const char *text, size_t len,
			 struct yaml_node **ret_root, struct pos *ret_pos, struct error *err);
void yaml__reset(struct yaml *y);

/* The value of @key, or NULL if it is missing or @map is not a mapping. Accepts NULL. */
struct yaml_node *yaml__get(const struct yaml_node *map, const char *key);

/* True for `~`, `null` and an empty value. */
bool yaml__is_null(const struct yaml_node *n);
/* True for a scalar that is not null. */
bool yaml__is_string(const struct yaml_node *n);
/* True if @n is the scalar @text. Accepts NULL. */
bool yaml__is(const struct yaml_node *n, const char *text);

/* New nodes without a position. @y owns them. */
struct yaml_node *yaml__new_scalar(struct yaml *y, const char *text);
struct yaml_node *yaml__new_mapping(struct yaml *y);
struct yaml_node *yaml__new_sequence(struct yaml *y);
/* A quoted scalar, which stays a string even if it looks like a number. */
struct yaml_node *yaml__new_string(struct yaml *y, const char *text);
/* A node with the kind, style and position of @like: the scalar @text, or an empty collection. */
struct yaml_node *yaml__new_like(struct yaml *y, const struct yaml_node *like, const char *text);
/* These append to a mapping and to a sequence. */
void yaml__put(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value);
void yaml__add(struct yaml_node *list, struct yaml_node *value);
/* Converts @value to a tree whose nodes all have position @pos. Takes ownership of @value. */
struct yaml_node *yaml__from_json(struct yaml *y, struct pos pos, json_t *value);
/* Like yaml__put() with the converted @value. Does nothing if @value is NULL. */
void yaml__put_json(struct yaml *y, struct yaml_node *map, const char *key, struct pos pos,
		    json_t *value);
/* Replaces the value of @key, which must exist. */
void yaml__replace(struct yaml_node *map, const char *key, struct yaml_node *value);
/* Replaces the value of @key, or adds the key. */
void yaml__set(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value);
/* Removes @key from @map, if it is present. */
void yaml__remove(struct yaml_node *map, const char *key);
/* Inserts key: value at the start of @map. */
void yaml__prepend(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value);

/* Serializes the tree as YAML, with aliases expanded. The caller frees the result. */
char *yaml__emit(const struct yaml_node *root);
/* Appends @s to @t as a scalar, with quotes if it needs them. */
void yaml__write_scalar(struct text *t, const char *s);

#endif
