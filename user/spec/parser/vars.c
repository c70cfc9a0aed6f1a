// SPDX-License-Identifier: GPL-2.0-only
/*
 * vars.c: `vars`, and the two ways to use a variable: ${NAME} in a value, and the conditional
 * {if: NAME, then: A, else: B} in place of any value. This is the first pass over the tree, and it
 * removes `vars`. All later passes and the resolved experiment see only the result.
 */
#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"
#include "spec/parser/passes.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "systems/variables.h"

#include <ctype.h>
#include <string.h>

#define VARS_MAX 100
#define VAR_NAME_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
/* A variable may use others, so a small file could otherwise expand exponentially. */
#define EXPANDED_BYTES_MAX (4 * EXPERIMENT_MAX_BYTES)
#define VALUE_DEPTH_MAX 8

struct variable {
	const struct yaml_node *key;
	struct yaml_node *value;
	bool set, used;
};

struct variables {
	struct reader *r;
	struct yaml *y;
	struct variable v[VARS_MAX];
	const char *names[VARS_MAX];
	size_t n;
	size_t bytes; /* inserted into strings so far */
};

static struct variable *find_variable(struct variables *vars, const char *name, size_t len)
{
	for (size_t i = 0; i < vars->n; i++)
		if (strlen(vars->names[i]) == len && !memcmp(vars->names[i], name, len))
			return &vars->v[i];
	return NULL;
}

/* Writes "; did you mean `x`?", or else the list of all variables, to @buf and returns it. */
static const char *list_variables(const struct variables *vars, const char *name, char *buf,
				  size_t size)
{
	const char *closest = suggest__closest(name, vars->names, vars->n);
	struct text t = text__in(buf, size);

	if (closest)
		text__add(&t, "; did you mean `%s`?", closest);
	for (size_t i = 0; i < vars->n && !closest; i++)
		text__add(&t, "%s%s", i ? ", " : "; expected one of ", vars->names[i]);
	return buf;
}

static bool is_boolean(const struct yaml_node *n)
{
	return n->plain && (yaml__is(n, "true") || yaml__is(n, "false"));
}

/* --- expansion -------------------------------------------------------------------------------- */

/* A copy of @n whose nodes are all at @pos. */
static struct yaml_node *copy_to(struct yaml *y, const struct yaml_node *n, struct pos pos)
{
	struct yaml_node *copy = yaml__new_like(y, n, n->text);

	copy->pos = pos;
	for (size_t i = 0; i < n->n; i++)
		yaml__add(copy, copy_to(y, n->items[i], pos));
	return copy;
}

/* The variable of the `${NAME}` at the start of @s, or NULL. Other names are for later passes. */
static struct variable *referenced(struct variables *vars, const char *s, size_t *ret_len)
{
	size_t len = strncmp(s, "${", 2) ? 0 : strspn(s + 2, VAR_NAME_CHARS);
	struct variable *var = len && s[2 + len] == '}' ? find_variable(vars, s + 2, len) : NULL;

	if (var) {
		var->used = true;
		*ret_len = len + 3;
	}
	return var;
}

static struct yaml_node *expand_scalar(struct variables *vars, struct yaml_node *n)
{
	_cleanup_(cleanup_text) struct text t = {0};
	size_t len = 0;
	const struct variable *var = referenced(vars, n->text, &len);
	bool changed = false;

	/* A value that is only a reference takes the type of the variable. */
	if (var && !n->text[len] && var->value->kind != YAML_SCALAR)
		return var->value;
	if (var && !n->text[len] && vars->bytes <= EXPANDED_BYTES_MAX) {
		vars->bytes += strlen(var->value->text);
		return copy_to(vars->y, var->value, n->pos);
	}
	for (const char *s = n->text; *s && vars->bytes <= EXPANDED_BYTES_MAX; s += len) {
		var = referenced(vars, s, &len);
		if (!var) {
			/* `$$` stays as it is, because templates are expanded later. */
			len = strncmp(s, "$$", 2) ? 1 : 2;
			text__put(&t, s, len);
		} else if (var->value->kind != YAML_SCALAR) {
			reader__error(
				vars->r, n->pos,
				"`${%s}` is a list or a mapping; expected it as a whole value, not inside a string",
				var->key->text);
		} else {
			text__add(&t, "%s", yaml__is_null(var->value) ? "" : var->value->text);
			vars->bytes += strlen(var->value->text);
			changed = true;
		}
	}
	return changed ? yaml__new_like(vars->y, n, t.v ?: "") : n;
}

static struct yaml_node *expand(struct variables *vars, struct yaml_node *n);

static const struct option_def conditional_options[] = {
	OPTION("if", MANUAL, .required = true),
	OPTION("then", MANUAL),
	OPTION("else", MANUAL),
};
static const struct option_table conditional_table = KEYS("a conditional", "", conditional_options);

/* Both branches are expanded, so that an error is reported even in the one that is not chosen. */
static struct yaml_node *expand_conditional(struct variables *vars, const struct yaml_node *n)
{
	const struct yaml_node *name = yaml__get(n, "if");
	struct yaml_node *then = yaml__get(n, "then"), *otherwise = yaml__get(n, "else");
	const char *text = yaml__is_string(name) ? name->text : "";
	struct variable *var = find_variable(vars, text, strlen(text));
	char found[DESCRIPTION_SIZE], list[256];

	reader__table(vars->r, n, &conditional_table, vars);
	if (!then && !otherwise)
		reader__error(vars->r, n->pos, "`if` alone; expected `then`, `else` or both");
	then = then ? expand(vars, then) : NULL;
	otherwise = otherwise ? expand(vars, otherwise) : NULL;
	if (!var) {
		reader__error(vars->r, name->pos, "%s is not the name of a variable%s",
			      reader__describe(name, found),
			      list_variables(vars, text, list, sizeof(list)));
		return NULL;
	}
	var->used = true;
	if (!is_boolean(var->value))
		reader__error(vars->r, name->pos, "`%s` is %s; expected true or false", text,
			      reader__describe(var->value, found));
	return yaml__is(var->value, "true") ? then : otherwise;
}

/*
 * Returns the expansion of @n, or NULL for a conditional without the chosen branch. @n itself is
 * not modified, because aliases share it.
 */
static struct yaml_node *expand(struct variables *vars, struct yaml_node *n)
{
	const size_t step = n->kind == YAML_MAPPING ? 2 : 1;
	struct yaml_node *out;

	if (n->kind == YAML_SCALAR)
		return expand_scalar(vars, n);
	if (yaml__get(n, "if"))
		return expand_conditional(vars, n);
	out = yaml__new_like(vars->y, n, NULL);
	for (size_t i = 0; i < n->n; i += step) {
		struct yaml_node *value = expand(vars, n->items[i + step - 1]);

		if (value && step == 2)
			yaml__add(out, n->items[i]);
		if (value)
			yaml__add(out, value);
	}
	return out;
}

static bool check_size(struct variables *vars, const struct yaml_node *n, struct pos pos)
{
	if (n->weight <= YAML_WEIGHT_MAX && vars->bytes <= EXPANDED_BYTES_MAX)
		return true;
	reader__error(vars->r, pos, "the experiment is too large after expanding its variables");
	return false;
}

/* --- definitions ------------------------------------------------------------------------------ */

static void check_name(struct reader *r, const struct yaml_node *key)
{
	static const char *const builtin[] = {"ip", "ip6", "node", "dir", "results"};
	struct request_variables request = {0};
	const char *name = key->text;
	bool taken = request_variables__lookup(name, &request);

	if (!isalpha((unsigned char)*name) || name[strspn(name, VAR_NAME_CHARS)] ||
	    strlen(name) > NAME_MAX_LEN)
		reader__error(
			r, key->pos,
			"`%.64s` is not a valid variable name; expected a letter, then letters, digits, `_` or `-`",
			name);
	for (size_t i = 0; i < ARRAY_SIZE(builtin); i++)
		taken |= !strcmp(name, builtin[i]);
	if (taken)
		reader__error(r, key->pos, "`${%s}` is built in; choose another name", name);
}

static bool is_deeper(const struct yaml_node *n, unsigned int depth)
{
	for (size_t i = 0; i < n->n; i++)
		if (!depth || is_deeper(n->items[i], depth - 1))
			return true;
	return false;
}

/* The VALUE of the last "@name=VALUE" in @set, or NULL. */
static const char *find_setting(const char *const *set, const char *name)
{
	const char *value = NULL;

	for (; set && *set; set++)
		if (!strncmp(*set, name, strlen(name)) && (*set)[strlen(name)] == '=')
			value = *set + strlen(name) + 1;
	return value;
}

/* @text is YAML only if the default is a list or a mapping, so that strings need no quotes. */
static void override(struct variables *vars, struct variable *var, const char *text)
{
	const struct yaml_node *old = var->value;
	struct yaml_node *value = NULL;
	struct error why = {0};
	struct pos pos = {0};

	if (old->kind != YAML_SCALAR) {
		if (yaml__parse_included(vars->y, "--set", text, strlen(text), &value, &pos, &why))
			reader__error(vars->r, var->key->pos, "--set %s: %s", var->key->text,
				      why.msg);
	} else if (is_boolean(old) && strcmp(text, "true") != 0 && strcmp(text, "false") != 0) {
		reader__error(vars->r, var->key->pos, "--set %s=%.64s: expected true or false",
			      var->key->text, text);
	} else {
		value = yaml__new_scalar(vars->y, text);
		value->plain = old->plain && *text;
	}
	var->set = true;
	if (value)
		var->value = copy_to(vars->y, value, var->key->pos);
}

/* A definition may use the variables above it. */
static void define_all(struct variables *vars, const struct yaml_node *map, const char *const *set)
{
	size_t n = reader__pairs(vars->r, map, "variables with their default values");

	if (n > VARS_MAX) {
		reader__error(vars->r, map->pos, "%zu variables; expected at most %d", n, VARS_MAX);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		const struct yaml_node *key = map->items[2 * i];
		struct variable var = {.key = key, .value = expand(vars, map->items[2 * i + 1])};
		const char *setting = find_setting(set, key->text);

		check_name(vars->r, key);
		if (!var.value)
			var.value = yaml__new_string(vars->y, "");
		if (setting)
			override(vars, &var, setting);
		if (!check_size(vars, var.value, key->pos))
			return;
		if (is_deeper(var.value, VALUE_DEPTH_MAX)) {
			reader__error(vars->r, key->pos, "nested deeper than %d levels",
				      VALUE_DEPTH_MAX);
			return;
		}
		vars->names[vars->n] = key->text;
		vars->v[vars->n++] = var;
	}
}

static void check_settings(struct variables *vars, struct pos pos, const char *const *set)
{
	char list[256];

	for (; set && *set; set++) {
		_cleanup_free_ char *name = xstrndup(*set, strcspn(*set, "="));

		if (!find_variable(vars, name, strlen(name)))
			reader__error(vars->r, pos, "--set: no variable `%.64s`%s", name,
				      vars->n ? list_variables(vars, name, list, sizeof(list))
					      : "; expected its default in `spec.vars`");
	}
}

bool parse_expand_vars(struct reader *r, struct yaml *y, const char *const *set)
{
	struct yaml_node *spec = yaml__get(y->root, "spec"), *root;
	const struct yaml_node *map = yaml__get(spec, "vars");
	struct variables vars = {.r = r, .y = y};
	const struct variable *cure;

	if (map)
		define_all(&vars, map, set);
	if (!reader__errors(r))
		check_settings(&vars, (map ?: spec ?: y->root)->pos, set);
	if (!map || reader__errors(r))
		return !reader__errors(r);
	yaml__remove(spec, "vars");
	if (yaml__get(spec, "vars"))
		reader__error(r, yaml__get(spec, "vars")->pos, "a second `vars`; expected one");
	root = expand(&vars, y->root);
	if (root && check_size(&vars, root, map->pos))
		y->root = root;
	/* The report of a failed run recommends metadata.cure, unless the run has applied it. */
	cure = find_variable(&vars, "cure", strlen("cure"));
	if (cure && yaml__is(cure->value, "true") &&
	    yaml__get(yaml__get(y->root, "metadata"), "cure"))
		yaml__remove(yaml__get(y->root, "metadata"), "cure");
	for (const struct variable *var = vars.v; var < vars.v + vars.n; var++)
		if (var->set && !var->used)
			reader__error(
				r, var->key->pos,
				"--set %s has no effect; expected `${%s}` or `if: %s` in the file",
				var->key->text, var->key->text, var->key->text);
	return !reader__errors(r);
}

int experiment__expand(const char *file, struct yaml *y, const char *const *set, struct error *err)
{
	struct reader r = {.file = file};

	if (parse_expand_vars(&r, y, set))
		parse_expand_selectors(&r, y);
	return reader__finish(&r, err);
}
