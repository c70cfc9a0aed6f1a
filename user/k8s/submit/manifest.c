// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/submit/manifest.h"

#include "k8s/client/json.h"
#include "k8s/resource/validate.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/str/suggest.h"
#include "lib/text.h"
#include "spec/options/yaml.h"

#include <string.h>

#define FILE_MAX (4 * 1024 * 1024)

#define DIGITS "0123456789"

/* Returns NULL unless @s is a decimal integer or a float. Numbers in other bases stay strings. */
static json_t *parse_number(const char *s)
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

static json_t *parse_scalar(const struct yaml_node *n)
{
	static const char *const booleans[] = {"true", "True", "TRUE", "false", "False", "FALSE"};

	if (yaml__is_null(n))
		return json_null();
	for (size_t i = 0; n->plain && i < ARRAY_SIZE(booleans); i++)
		if (!strcmp(n->text, booleans[i]))
			return json_boolean(i < 3);
	return (n->plain ? parse_number(n->text) : NULL) ?: json_string(n->text);
}

/* Keys that are not scalars are skipped; validate_yaml() reports them with their position. */
static json_t *to_json(const struct yaml_node *n)
{
	json_t *all = n->kind == YAML_MAPPING ? json_object() : json_array();

	if (n->kind == YAML_SCALAR) {
		json_decref(all);
		return parse_scalar(n);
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
		suggest__hint(kind ?: "", names, ARRAY_SIZE(names), hint));
}

static bool is_name(const char *s, size_t max, const char *charset)
{
	return *s && strlen(s) <= max && !s[strspn(s, charset)];
}

#define NAME_CHARS "abcdefghijklmnopqrstuvwxyz" DIGITS "-"

static int set_namespace(const char *file, const char *ns, const char *default_ns,
			 struct submission *s, struct error *err)
{
	const char *own = kube__meta(s->obj, "namespace");

	if (own && ns && strcmp(own, ns) != 0)
		return err__set(err, -EINVAL,
				"%s: metadata.namespace is `%s`, but --namespace says `%s`", file,
				own, ns);
	ns = own ?: ns ?: default_ns;
	if (!is_name(ns, 63, NAME_CHARS))
		return err__set(err, -EINVAL, "%s%s`%s` is not a valid namespace name",
				own ? file : "", own ? ": metadata.namespace: " : "", ns);
	s->ns = xstrdup(ns);
	json_object_set_new(json_object_get(s->obj, "metadata"), "namespace", json_string(ns));
	return 0;
}

static int set_name(const char *file, struct submission *s, struct error *err)
{
	const char *name = kube__meta(s->obj, "name");

	if (!name && !kube__meta(s->obj, "generateName"))
		return err__set(err, -EINVAL, "%s: metadata.name is missing", file);
	if (name && !is_name(name, 253, NAME_CHARS "."))
		return err__set(err, -EINVAL,
				"%s: metadata.name `%s`: expected a-z, 0-9, `-` and `.` only", file,
				name);
	s->name = name ? xstrdup(name) : NULL;
	return 0;
}

/* Parse the YAML itself, so that errors have their positions in the file. */
static int validate_yaml(const char *file, const char *const *set, const struct submission *s,
			 struct error *err)
{
	const struct experiment_mode mode = {.scope = EXPERIMENT_CLUSTER, .set = set, .ns = s->ns};
	struct experiment *e = NULL;
	int r = experiment__parse_as(file, s->text, strlen(s->text), 0, NULL, &mode, &e, err);

	experiment__free(e);
	return r;
}

/* Parse the object as the agents will, with the fields that the API server adds. */
static int validate_object(const char *file, struct submission *s, struct error *err)
{
	json_auto_t *copy = json_deep_copy(s->obj);
	json_t *meta = json_object_get(copy, "metadata");
	struct error cause = {0};
	struct text lines;
	int r;

	if (!s->name)
		json_object_set(meta, "name", json_object_get(meta, "generateName"));
	json_object_set_new(meta, "uid", json_string("00000000-0000-0000-0000-000000000000"));
	r = object__load(copy, &s->parsed, &cause);
	/* The parser reads any scalar as text, but the API server requires the types of the CRD. */
	if (!r && s->parsed.kind == &run_kinds[RUN_EXPERIMENT])
		r = validate__spec(&spec_table, json_object_get(copy, "spec"), &cause);
	if (!r) {
		s->duration_ns = s->parsed.e->until_stopped ? 0 : s->parsed.e->duration_ns;
		return 0;
	}
	err->code = r;
	lines = text__in(err->msg, sizeof(err->msg));
	for (char *save, *l = strtok_r(cause.msg, "\n", &save); l; l = strtok_r(NULL, "\n", &save))
		text__add(&lines, "%s%s: %s", lines.n ? "\n" : "", file, l);
	return r;
}

static int read_object(const char *file, const char *const *set, struct submission *s,
		       struct error *err)
{
	_cleanup_(yaml__reset) struct yaml y = {0};
	struct error cause = {0};
	struct pos pos = {0};
	size_t len = 0;
	int r = file__read(file, FILE_MAX, &s->text, &len);

	if (r)
		return err__set(err, r, "%s: %s", file, strerror(-r));
	r = yaml__parse(s->text, len, &y, &pos, &cause);
	if (r)
		return err__set(err, r, "%s:%d:%d: %s", file, pos.line, pos.col, cause.msg);
	if (y.n_extra_docs)
		return err__set(err, -EINVAL,
				"%s:%d:%d: a second document; expected one object in a file", file,
				y.extra_docs[0]->pos.line, y.extra_docs[0]->pos.col);
	/* The API server validates the values, so it must not see variables or short selectors. */
	r = experiment__expand(file, &y, set, err);
	if (r)
		return r;
	s->obj = to_json(y.root);
	if (!json_is_object(json_object_get(s->obj, "metadata")))
		return err__set(err, -EINVAL, "%s: expected an object with metadata", file);
	return 0;
}

int submission__load(const char *file, const char *const *set, const char *ns,
		     const char *default_ns, struct submission *ret, struct error *err)
{
	_cleanup_(submission__reset) struct submission s = {0};
	int r;

	r = read_object(file, set, &s, err);
	if (r)
		return r;
	r = find_kind(file, &s, err);
	if (r)
		return r;
	r = set_namespace(file, ns, default_ns, &s, err);
	if (r)
		return r;
	r = set_name(file, &s, err);
	if (r)
		return r;
	r = validate_yaml(file, set, &s, err);
	if (r)
		return r;
	r = validate_object(file, &s, err);
	if (r)
		return r;
	*ret = s;
	s = (struct submission){0};
	return 0;
}

void submission__reset(struct submission *s)
{
	cluster_object__reset(&s->parsed);
	json_decref(s->obj);
	free(s->text);
	free(s->ns);
	free(s->name);
	*s = (struct submission){0};
}
