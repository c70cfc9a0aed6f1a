// SPDX-License-Identifier: GPL-2.0-only
#include "judge/verdict/defaults.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/metrics.h"
#include "judge/verdict/paths.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/str/suggest.h"
#include "lib/text.h"

#include <errno.h>
#include <string.h>

json_t *default__json(const struct metric *m, const char *path)
{
	int length = (int)(strlen(path) - strlen(metric__unit_suffix(path)));

	return json_pack("{s:o,s:s}", "expr", json_sprintf("%.*s %s", length, path, m->by_default),
			 "path", path);
}

static void add_default(void *list, const struct metric *m, const char *path, struct metric_value v)
{
	(void)v;
	json_array_append_new(list, default__json(m, path));
}

json_t *defaults__of_summary(const json_t *summary)
{
	json_t *list = json_array();

	for (size_t i = 0; i < metric_table_size; i++)
		if (metric_table[i].by_default)
			metric__each(&metric_table[i], summary, add_default, list);
	return list;
}

/* Returns the default of @m for the full @path, parsed, or NULL if that is another metric's path. */
static struct expect *parse_default(const struct metric *m, const char *path)
{
	_cleanup_free_ char *text = xasprintf("%s %s", path, m->by_default);
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(text, &e, &err) && e->metric == m ? TAKE_PTR(e) : NULL;
}

bool defaults__missed(const char *path, const json_t *value)
{
	for (const struct metric *m = metric_table; m < metric_table + metric_table_size; m++) {
		_cleanup_(cleanup_expect) struct expect *e =
			m->by_default ? parse_default(m, path) : NULL;

		if (e)
			return !expect__test(e, metric_value__from_json(value, m->unit));
	}
	return false;
}

/* ---- allow ---- */

/* The index that an entry of `allow:` has at each step, or NULL. */
struct allow_indexes {
	const char *v[METRIC_STEPS_MAX];
	size_t length[METRIC_STEPS_MAX];
};

/*
 * Returns whether @name is the path of @m, or a prefix of it that ends at a dot. Like an
 * expectation, it may omit the unit suffix, an index, or a list together with its index.
 */
static bool names_metric(const char *name, const struct metric *m, struct allow_indexes *ret)
{
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(m, steps);

	*ret = (struct allow_indexes){0};
	if (m->allow_as && !strcmp(name, m->allow_as))
		return true;
	for (size_t i = 0; i < n; i++) {
		const char *own = steps[i].name;
		size_t length = strcspn(name, ".["), full = strlen(own);

		if ((length != full && length != full - strlen(metric__unit_suffix(own))) ||
		    strncmp(name, own, length) != 0) {
			if (i && steps[i].mark)
				continue;
			return false;
		}
		name += length;
		if (*name == '[' && steps[i].mark && strchr(name, ']')) {
			ret->v[i] = name + 1;
			ret->length[i] = strcspn(name + 1, "]");
			name += ret->length[i] + 2;
		}
		if (*name != '.')
			return !*name;
		name++;
	}
	return false;
}

bool allow__covers(const char *name, const struct expect *e)
{
	struct allow_indexes x;

	if (!names_metric(name, e->metric, &x))
		return false;
	for (size_t i = 0; i < METRIC_STEPS_MAX; i++)
		if (x.v[i] && (!e->index[i] || strlen(e->index[i]) != x.length[i] ||
			       strncmp(e->index[i], x.v[i], x.length[i]) != 0))
			return false;
	return true;
}

/* Validates the index in an entry of `allow:` that names @m, by validating the default for it. */
static int check_indexes(const struct metric *m, const struct allow_indexes *x,
			 const struct expect_names *names, struct error *err)
{
	_cleanup_(cleanup_text) struct text t = {0};
	struct expect_names any = *names;
	struct metric_step steps[METRIC_STEPS_MAX];
	size_t n = metric__steps(m, steps);
	int col;

	for (size_t i = 0; i < n; i++) {
		text__add(&t, "%s%s", i ? "." : "", steps[i].name);
		if (x->v[i])
			text__add(&t, "[%.*s]", (int)x->length[i], x->v[i]);
	}
	text__add(&t, " %s", m->by_default);
	any.guard = any.allowed = true;
	return expect__check(t.v, &any, &col, err);
}

#define ALLOW_NAME_MAX 100

int allow__check(const char *name, const struct expect_names *names, struct error *err)
{
	_cleanup_free_ char(*paths)[ALLOW_NAME_MAX] = xcalloc(metric_table_size, ALLOW_NAME_MAX);
	_cleanup_free_ const char **all = xcalloc(metric_table_size, sizeof(*all));
	_cleanup_(cleanup_text) struct text list = {0};
	char hint[HINT_SIZE];
	size_t n = 0;

	for (const struct metric *m = metric_table; m < metric_table + metric_table_size; m++) {
		struct allow_indexes x;

		if (!m->by_default)
			continue;
		if (names_metric(name, m, &x))
			return names ? check_indexes(m, &x, names, err) : 0;
		metric__strip_indexes(m->path, paths[n], ALLOW_NAME_MAX);
		paths[n][strlen(paths[n]) - strlen(metric__unit_suffix(paths[n]))] = '\0';
		all[n] = paths[n];
		text__add(&list, "%s, ", all[n++]);
	}
	return err__set(
		err, -EINVAL,
		"`%.60s` is not a default expectation%s; expected one of %sor a group such as split_brain or checks[NAME]",
		name, suggest__hint(name, all, n, hint), list.v);
}
