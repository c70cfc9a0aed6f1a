// SPDX-License-Identifier: GPL-2.0-only
/* finding.c: formats one row of the table, and gives it access to the summary. */
#include "judge/findings/finding.h"
#include "judge/analysis/analysis.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/paths.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/memory.h"

#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

const char *severity__name(enum severity s)
{
	static const char *const names[SEVERITIES] = {"error", "warning", "info"};

	return names[s];
}

/* ---- paths ---- */

/* An element of an array is named by its first member. Returns NULL if that is not a string. */
static const char *element_name(const json_t *element)
{
	return json_string_value(json_object_iter_value(json_object_iter((json_t *)element)));
}

static const json_t *child(const json_t *o, const char *name)
{
	const json_t *x;
	size_t i;

	if (!json_is_array(o))
		return json_object_get(o, name);
	json_array_foreach(o, i, x)
		if (!strcmp(element_name(x) ?: "", name))
			return x;
	return strspn(name, "0123456789") ? json_array_get(o, strtoul(name, NULL, 10)) : NULL;
}

/* Returns NULL if the value is missing or null. */
static const json_t *lookup(const struct finding *f, const char *path)
{
	const json_t *o = *path == '.' ? f->element : f->summary;

	while (o && *path) {
		bool index = *path == '[';
		_cleanup_free_ char *name = NULL;
		size_t n;

		path += index || *path == '.';
		n = strcspn(path, index ? "]" : ".[");
		name = xasprintf("%.*s", (int)n, path);
		o = child(o, name);
		path += n + (path[n] == ']');
	}
	return json_is_null(o) ? NULL : o;
}

static char *absolute(const struct finding *f, const char *path)
{
	return xasprintf("%s%s", *path == '.' ? f->element_path : "", path);
}

/* ---- values ---- */

bool finding__has(const struct finding *f, const char *path)
{
	return lookup(f, path) != NULL;
}

const json_t *finding__value(struct finding *f, const char *path)
{
	_cleanup_free_ char *name = absolute(f, path);
	const json_t *value = lookup(f, path);

	if (value)
		json_object_set(f->metrics, name, (json_t *)value);
	else
		f->lacks_evidence = true;
	return value;
}

const char *finding__string(struct finding *f, const char *path)
{
	return json_string_value(finding__value(f, path)) ?: "";
}

bool finding__is_true(struct finding *f, const char *path)
{
	return json_is_true(finding__value(f, path));
}

bool finding__is_never(struct finding *f, const char *path)
{
	return finding__has(f, path) && !strcmp(finding__string(f, path), "never");
}

double finding__number(struct finding *f, const char *path)
{
	return finding__is_never(f, path) ? INFINITY : json_number_value(finding__value(f, path));
}

int64_t finding__count(struct finding *f, const char *path)
{
	return json_integer_value(finding__value(f, path));
}

int64_t finding__ns(struct finding *f, const char *path)
{
	double seconds = finding__number(f, path);

	if (seconds * NS_PER_S >= (double)INT64_MAX)
		return INT64_MAX;
	return llround(seconds * NS_PER_S);
}

struct formatted finding__seconds(struct finding *f, const char *path)
{
	_cleanup_free_ char *name = absolute(f, path);
	const struct metric_value v =
		metric_value__at(UNIT_SECONDS, f->summary, name, finding__value(f, path));
	struct formatted w;
	struct text t = text__in(w.v, sizeof(w.v));

	if (metric_value__bound(v))
		text__add(&t, "%s ", metric_value__bound(v));
	if (v.kind == VALUE_NEVER) {
		text__add(&t, "never");
	} else if (metric_value__is_coarse(v) || (v.number > 0 && v.over > v.number)) {
		text__seconds(&t, llround((v.number - v.under) * NS_PER_S));
		text__add(&t, " to ");
		text__seconds(&t, llround((v.number + v.over) * NS_PER_S));
	} else {
		text__seconds(&t, finding__ns(f, path));
	}
	return w;
}

bool finding__misses_default(struct finding *f, const char *path)
{
	_cleanup_free_ char *name = absolute(f, path);
	const json_t *value = finding__value(f, path);

	return value && defaults__missed(name, value);
}

/* ---- sentences ---- */

void finding__add(struct finding *f, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	text__add_va(&f->text, fmt, ap);
	va_end(ap);
}

static void start_sentence(struct finding *f)
{
	f->text.n = 0;
	f->lacks_evidence = false;
	json_decref(f->metrics);
	f->metrics = json_object();
	for (size_t i = 0; i < FINDING_METRICS_MAX && f->type->metrics[i]; i++)
		finding__value(f, f->type->metrics[i]);
}

void finding__end(struct finding *f)
{
	if (f->text.n && !f->lacks_evidence) {
		if (!strchr(".?", f->text.v[f->text.n - 1]))
			finding__add(f, ".");
		json_array_append_new(f->details,
				      json_pack("{s:s,s:s,s:o,s:O}", "id", f->type->id, "severity",
						severity__name(f->type->severity), "text",
						json_utf8(f->text.v), "metrics", f->metrics));
	}
	start_sentence(f);
}

static void describe(struct finding *f)
{
	start_sentence(f);
	if (!f->lacks_evidence)
		f->type->describe(f);
	finding__end(f);
}

/* Returns the path of an element: by its name if that is unique, or else by its position. */
static char *path_of_element(const char *each, const json_t *array, size_t index)
{
	const char *name = element_name(json_array_get(array, index));
	const json_t *x;
	size_t i;

	json_array_foreach(array, i, x)
		if (!name || (i != index && !strcmp(element_name(x) ?: "", name)))
			return xasprintf("%s[%zu]", each, index);
	return xasprintf("%s[%s]", each, name);
}

void finding__run(struct finding f, const struct finding_type *type, json_t *details)
{
	const json_t *array = type->each ? lookup(&f, type->each) : NULL;

	f.type = type;
	f.details = details;
	if (!type->each)
		describe(&f);
	json_array_foreach(array, f.index, f.element) {
		_cleanup_free_ char *path = path_of_element(type->each, array, f.index);

		f.element_path = path;
		describe(&f);
	}
	json_decref(f.metrics);
	cleanup_text(&f.text);
}

int finding__grpc_status(const struct history_op *o)
{
	static const char prefix[] = "gRPC status ";

	if (o->status < 300 || !o->error || strncmp(o->error, prefix, strlen(prefix)) != 0)
		return 0;
	return (int)strcspn(o->error, ":");
}
