// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/package.h"
#include "lib/algo/dist.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/str/secret.h"

#include <string.h>

/* Lists the positions that messages of a run refer to. The caller frees the list. */
static struct pos **list_positions(const struct experiment *e, size_t *n)
{
	struct pos **v = NULL;

	*n = 0;
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			*ARRAY_ADD(v, *n) = &e->endpoints[i].selectors[k].pos;
	for (size_t i = 0; i < e->n_faults; i++)
		*ARRAY_ADD(v, *n) = &e->faults[i].pos;
	for (size_t i = 0; i < e->n_roles; i++)
		*ARRAY_ADD(v, *n) = &e->roles[i].pos;
	for (size_t i = 0; i < e->n_probes; i++)
		*ARRAY_ADD(v, *n) = &e->probes[i].pos;
	for (size_t i = 0; i < e->n_workloads; i++)
		*ARRAY_ADD(v, *n) = &e->workloads[i].pos;
	return v;
}

static int add_tables(const struct experiment *e, json_t *tables, struct error *err)
{
	for (size_t i = 0; i < e->n_faults; i++) {
		const struct fault *f = &e->faults[i];
		_cleanup_free_ char *path = NULL, *text = NULL;
		size_t len;
		int r;

		if (!f->delay.table_file)
			continue;
		path = fault__table_path(e->file, f->delay.table_file);
		r = file__read(path, DIST_FILE_MAX, &text, &len);
		if (!r && json_object_set_new(tables, f->name, json_string(text)))
			r = -EILSEQ;
		if (r)
			return err__set(err, -EINVAL, "%s:%d:%d: cannot read `%s`: %s", e->file,
					f->pos.line, f->pos.col, path, strerror(-r));
	}
	return 0;
}

int package__build(const struct experiment *e, json_t **ret, struct error *err)
{
	json_auto_t *positions = json_array(), *secrets = json_object(), *tables = json_object();
	size_t n;
	_cleanup_free_ struct pos **v = list_positions(e, &n);
	const char *ref;
	json_t *package;
	char **value;
	int r;

	for (size_t i = 0; i < n; i++)
		json_array_append_new(positions,
				      json_pack("{s:i,s:i}", "line", v[i]->line, "col", v[i]->col));
	for (size_t i = 0; (value = experiment__secret(e, i, &ref)); i++)
		json_object_set_new(secrets, ref, json_string(*value));
	r = add_tables(e, tables, err);
	if (r)
		return r;
	package = json_pack("{s:s,s:s,s:O,s:O,s:O,s:b,s:b}", "file", e->file, "text", e->resolved,
			    "positions", positions, "secrets", secrets, "tables", tables,
			    "allow_host", e->allow_host, "endless", e->endless);
	if (!package)
		return err__set(err, -EINVAL, "the experiment and its file name must be UTF-8");
	*ret = package;
	return 0;
}

static int store_secrets(struct experiment *e, const json_t *secrets, struct error *err)
{
	const char *ref;
	char **into;

	for (size_t i = 0; (into = experiment__secret(e, i, &ref)); i++) {
		const char *value = json__text(secrets, ref, NULL);

		if (!value)
			return err__set(err, -EINVAL, "the secret %s is not UTF-8", ref);
		*into = xstrdup(value);
		secret__register(value);
	}
	return 0;
}

static int store_tables(struct experiment *e, const json_t *tables, const char *dir,
			struct error *err)
{
	for (size_t i = 0; i < e->n_faults; i++) {
		char **path = &e->faults[i].delay.table_file;
		int r;

		if (!*path)
			continue;
		free(*path);
		*path = xasprintf("%s/table-%zu", dir, i);
		r = file__create(AT_FDCWD, *path, json__text(tables, e->faults[i].name, ""));
		if (r)
			return err__set(err, r, "cannot write `%s`: %m", *path);
	}
	return 0;
}

int package__open(const json_t *package, const char *machine, const char *dir,
		  struct experiment **ret, struct error *err)
{
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	const char *text = json__text(package, "text", "");
	_cleanup_free_ struct pos **v = NULL;
	size_t n;
	int r;

	r = experiment__parse(json__text(package, "file", ""), text, strlen(text), 0, &e, err);
	if (r)
		return r;
	e->machine = xstrdup(machine);
	e->allow_host |= json_is_true(json_object_get(package, "allow_host"));
	e->endless = json_is_true(json_object_get(package, "endless"));
	v = list_positions(e, &n);
	for (size_t i = 0; i < n; i++) {
		const json_t *pos = json_array_get(json_object_get(package, "positions"), i);

		v[i]->line = (int)json__integer(pos, "line", 0);
		v[i]->col = (int)json__integer(pos, "col", 0);
	}
	r = store_secrets(e, json_object_get(package, "secrets"), err);
	if (r)
		return r;
	r = store_tables(e, json_object_get(package, "tables"), dir, err);
	if (r)
		return r;
	*ret = TAKE_PTR(e);
	return 0;
}
