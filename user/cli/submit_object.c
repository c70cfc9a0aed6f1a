// SPDX-License-Identifier: GPL-2.0-only
/* submit_object.c: makes the object from the file. */
#include "cli/submit.h"

#include "k8s/agent/runs.h"
#include "spec/options/yaml.h"
#include "k8s/client/json.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/nearest.h"
#include "lib/text.h"

#include <string.h>

#define FILE_MAX (4 * 1024 * 1024)

#define DIGITS "0123456789"

/* A decimal integer or a float; NULL: it is neither. Numbers in other bases stay text. */
static json_t *number(const char *s)
{
	json_t *v;
	char *end;

	if (!strpbrk(s, DIGITS) || s[strspn(s, DIGITS ".eE+-")])
		return NULL;
	errno = 0;
	v = s[strspn(s, DIGITS "+-")] ? json_real(strtod(s, &end))
				      : json_integer(strtoll(s, &end, 10));
	if (!errno && !*end)
		return v;
	json_decref(v);
	return NULL;
}

static json_t *scalar(const struct yaml_node *n)
{
	static const char *const words[] = {"true", "True", "TRUE", "false", "False", "FALSE"};

	if (yaml__is_null(n))
		return json_null();
	for (size_t i = 0; n->plain && i < ARRAY_SIZE(words); i++)
		if (!strcmp(n->text, words[i]))
			return json_boolean(i < 3);
	return (n->plain ? number(n->text) : NULL) ?: json_string(n->text);
}

/* Keys that are no text are left out: judge_text() reports them with their position. */
static json_t *to_json(const struct yaml_node *n)
{
	json_t *all = n->kind == YAML_MAPPING ? json_object() : json_array();

	if (n->kind == YAML_SCALAR) {
		json_decref(all);
		return scalar(n);
	}
	for (size_t i = 0; i < n->n; i++)
		if (n->kind == YAML_SEQUENCE)
			json_array_append_new(all, to_json(n->items[i]));
		else if (i % 2 && n->items[i - 1]->kind == YAML_SCALAR)
			json_object_set_new(all, n->items[i - 1]->text, to_json(n->items[i]));
	return all;
}

static int find_kind(const char *file, struct submission *s, struct error *err)
{
	const char *version = json__text(s->obj, "apiVersion", NULL);
	const char *kind = json__text(s->obj, "kind", NULL);
	const char *names[RUN_KINDS];
	char hint[HINT_SIZE];

	for (size_t i = 0; i < RUN_KINDS; i++) {
		names[i] = run_kinds[i].kind;
		if (!kind || !version || strcmp(kind, run_kinds[i].kind) != 0 ||
		    strcmp(version, run_kinds[i].group_version) != 0)
			continue;
		s->group_version = run_kinds[i].group_version;
		s->kind = run_kinds[i].kind;
		s->plural = run_kinds[i].plural;
		return 0;
	}
	if (kind && !strcmp(kind, "Schedule"))
		return err__set(
			err, -EINVAL,
			"%s: kind: a Schedule has no end that could be waited for; kubectl apply -f it",
			file);
	return err__set(
		err, -EINVAL,
		"%s: expected an Experiment (netchaos.dev/v1alpha1), a NetworkChaos or a Workflow (chaos-mesh.org/v1alpha1), not kind `%s` of `%s`%s",
		file, kind ?: "", version ?: "",
		nearest__hint(kind ?: "", names, ARRAY_SIZE(names), hint));
}

static bool is_name(const char *s, size_t max, const char *letters)
{
	return *s && strlen(s) <= max && !s[strspn(s, letters)];
}

#define LETTERS "abcdefghijklmnopqrstuvwxyz" DIGITS "-"

static int choose_ns(const char *file, const char *ns, const char *default_ns, struct submission *s,
		     struct error *err)
{
	const char *own = kube__meta(s->obj, "namespace");

	if (own && ns && strcmp(own, ns) != 0)
		return err__set(err, -EINVAL,
				"%s: metadata.namespace is `%s`, but --namespace says `%s`", file,
				own, ns);
	ns = own ?: ns ?: default_ns;
	if (!is_name(ns, 63, LETTERS))
		return err__set(err, -EINVAL, "%s%s`%s` is not a name of a namespace",
				own ? file : "", own ? ": metadata.namespace: " : "", ns);
	s->ns = xstrdup(ns);
	json_object_set_new(json_object_get(s->obj, "metadata"), "namespace", json_string(ns));
	return 0;
}

static int choose_name(const char *file, struct submission *s, struct error *err)
{
	const char *name = kube__meta(s->obj, "name");

	if (!name && !kube__meta(s->obj, "generateName"))
		return err__set(err, -EINVAL, "%s: metadata.name is missing", file);
	if (name && !is_name(name, 253, LETTERS "."))
		return err__set(err, -EINVAL,
				"%s: metadata.name `%s`: expected a-z, 0-9, `-` and `.` only", file,
				name);
	s->name = name ? xstrdup(name) : NULL;
	return 0;
}

/* Errors of the parser with their positions in the file. */
static int judge_text(const char *file, const struct submission *s, struct error *err)
{
	const struct experiment_mode mode = {.scope = EXPERIMENT_CLUSTER, .ns = s->ns};
	struct experiment *e = NULL;
	int r = experiment__parse_as(file, s->text, strlen(s->text), 0, NULL, &mode, &e, err);

	experiment__free(e);
	return r;
}

/* Read the object as the agents will, with the fields that the server adds. */
static int judge(const char *file, struct submission *s, struct error *err)
{
	json_auto_t *copy = json_deep_copy(s->obj);
	json_t *meta = json_object_get(copy, "metadata");
	struct error why = {0};
	struct text lines;
	int r;

	if (!s->name)
		json_object_set(meta, "name", json_object_get(meta, "generateName"));
	json_object_set_new(meta, "uid", json_string("00000000-0000-0000-0000-000000000000"));
	r = object__load(copy, &s->seen, &why);
	if (!r) {
		s->duration_ns = s->seen.e->until_stopped ? 0 : s->seen.e->duration_ns;
		return 0;
	}
	err->code = r;
	lines = text__in(err->msg, sizeof(err->msg));
	for (char *save, *l = strtok_r(why.msg, "\n", &save); l; l = strtok_r(NULL, "\n", &save))
		text__add(&lines, "%s%s: %s", lines.n ? "\n" : "", file, l);
	return r;
}

static int read_object(const char *file, struct submission *s, struct error *err)
{
	struct yaml y = {0};
	struct error why = {0};
	struct pos pos = {0};
	size_t len = 0;
	int r = file__read(file, FILE_MAX, &s->text, &len);

	if (r)
		return err__set(err, r, "%s: %s", file, strerror(-r));
	r = yaml__parse(s->text, len, &y, &pos, &why);
	if (r)
		return err__set(err, r, "%s:%d:%d: %s", file, pos.line, pos.col, why.msg);
	if (y.n_extra_docs)
		r = err__set(err, -EINVAL,
			     "%s:%d:%d: a second document; expected one object in a file", file,
			     y.more[0]->pos.line, y.more[0]->pos.col);
	else
		s->obj = to_json(y.root);
	yaml__reset(&y);
	if (!r && !json_is_object(json_object_get(s->obj, "metadata")))
		r = err__set(err, -EINVAL, "%s: expected an object with metadata", file);
	return r;
}

int submission__load(const char *file, const char *ns, const char *default_ns,
		     struct submission *ret, struct error *err)
{
	struct submission s = {0};
	int r = read_object(file, &s, err);

	r = r ?: find_kind(file, &s, err);
	r = r ?: choose_ns(file, ns, default_ns, &s, err);
	r = r ?: choose_name(file, &s, err);
	r = r ?: judge_text(file, &s, err);
	r = r ?: judge(file, &s, err);
	if (r) {
		submission__reset(&s);
		return r;
	}
	*ret = s;
	return 0;
}

void submission__reset(struct submission *s)
{
	cluster_object__reset(&s->seen);
	json_decref(s->obj);
	free(s->text);
	free(s->ns);
	free(s->name);
	*s = (struct submission){0};
}
