/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * yaml.h: a YAML 1.2 or JSON text as a tree, with the position of each node. libfyaml parses the
 * text. The tree is our own, because libfyaml's documents lose positions that error messages need
 * (of aliases and duplicate keys), and grow without limit on hostile input. Pure.
 */
#ifndef CHAOS_YAML_H
#define CHAOS_YAML_H

#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>

enum yaml_kind { YAML_SCALAR, YAML_SEQUENCE, YAML_MAPPING };

struct yaml_node {
	enum yaml_kind kind;
	struct pos pos;
	bool plain;		  /* a scalar without quotes: may be a number, a boolean, null */
	bool literal;		  /* a block scalar: written as one again */
	char *text;		  /* scalar; holds no NUL but the last */
	struct yaml_node **items; /* sequence: its items; mapping: key, value, key, value ... */
	size_t n;		  /* of items: twice the pairs of a mapping */
	size_t weight;		  /* number of nodes in this tree; aliases count each time */
	struct yaml_node *next;	  /* of the document's nodes, for freeing */
};

enum { YAML_DOCUMENTS_MAX = 100 };

struct yaml {
	struct yaml_node *root;	 /* of the first document */
	struct yaml_node **more; /* of the other documents */
	size_t n_extra_docs;
	struct yaml_node *nodes;
};

/* The largest weight of a whole tree. No experiment needs more, and it fits into memory. */
#define YAML_WEIGHT_MAX 200000

/*
 * Read the documents of @text, at most YAML_DOCUMENTS_MAX. Aliases are shared nodes, so the tree
 * may be a graph without cycles. -EINVAL with @ret_pos and a message without position, -ENODATA if
 * there is none.
 */
int yaml__parse(const char *text, size_t len, struct yaml *ret, struct pos *ret_pos,
		struct error *err);
/* The same for another file, whose nodes @y then owns too. @ret_root is the root of its text. */
int yaml__parse_included(struct yaml *y, const char *file, const char *text, size_t len,
			 struct yaml_node **ret_root, struct pos *ret_pos, struct error *err);
void yaml__reset(struct yaml *y);

/* The value of @key in a mapping, NULL if it has none. */
struct yaml_node *yaml__get(const struct yaml_node *map, const char *key);

/* `~`, `null` or nothing at all. */
bool yaml__is_null(const struct yaml_node *n);
/* A scalar that is not null. */
bool yaml__is_string(const struct yaml_node *n);
/* Is @n, which may be NULL, the scalar @text? */
bool yaml__is(const struct yaml_node *n, const char *text);

/* New nodes without a position. @y owns them. */
struct yaml_node *yaml__new_scalar(struct yaml *y, const char *text);
struct yaml_node *yaml__new_mapping(struct yaml *y);
struct yaml_node *yaml__new_sequence(struct yaml *y);
/* A scalar that is always text, even if it looks like a number. */
struct yaml_node *yaml__new_string(struct yaml *y, const char *text);
/* Put key: value last in @map; add @value to @list. */
void yaml__put(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value);
void yaml__add(struct yaml_node *list, struct yaml_node *value);
/* Replace the value of @key in @map. The key must exist. */
void yaml__replace(struct yaml_node *map, const char *key, struct yaml_node *value);
/* Replace the value of @key, or add the key. */
void yaml__set(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value);
/* Take @key out of @map, if it is there. */
void yaml__remove(struct yaml_node *map, const char *key);
/* Put key: value first in @map. Takes over nothing: @y owns all nodes. */
void yaml__prepend(struct yaml *y, struct yaml_node *map, const char *key, struct yaml_node *value);

/* The tree as YAML text, aliases written out; freed by the caller. */
char *yaml__emit(const struct yaml_node *root);

#endif
