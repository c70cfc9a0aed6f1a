// SPDX-License-Identifier: GPL-2.0-only
#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/units.h"

#include <errno.h>
#include <stdlib.h>

#define DURATION_MAX_NS (30 * 24 * 3600 * NS_PER_S)

static void read_go_duration(struct reader *r, const struct yaml_node *n, int64_t lo, int64_t *ret)
{
	int64_t ns = 0;
	int err = yaml__is_string(n) ? units__go_duration(n->text, &ns) : -EINVAL;

	if (!err && ns >= lo && ns <= DURATION_MAX_NS) {
		*ret = ns;
		return;
	}
	if (err == -EINVAL)
		reader__invalid(
			r, n,
			"is not a valid duration; expected numbers with ns us ms s m h, e.g. 100ms or 1m30s");
	else
		reader__invalid(r, n, "is out of range; expected %s and at most 720h",
				lo ? "more than 0" : "0 or more");
}

void chaosmesh__read_duration(struct reader *r, const struct yaml_node *n, void *ns)
{
	read_go_duration(r, n, 1, ns);
}

void chaosmesh__read_latency(struct reader *r, const struct yaml_node *n, void *ns)
{
	read_go_duration(r, n, 0, ns);
}

bool chaosmesh__is_empty(const struct yaml_node *n)
{
	return yaml__is_null(n) || (n->kind != YAML_SCALAR && !n->n);
}

void chaosmesh_strings__add(struct pos pos, struct chaosmesh_strings *t, const char *text)
{
	*ARRAY_ADD(t->v, t->n) = xstrdup(text);
	t->pos = pos;
}

void chaosmesh_strings__read(struct reader *r, const struct yaml_node *n, void *strings)
{
	const char *what = r->option->unit;
	size_t count = chaosmesh__is_empty(n) ? 0 : reader__list(r, n, what);

	for (size_t i = 0; i < count; i++) {
		_cleanup_free_ char *text = NULL;

		if (reader__string(r, reader__item(n, i), what, &text))
			chaosmesh_strings__add(n->pos, strings, text);
	}
}

void chaosmesh__check_string_map(struct reader *r, const struct yaml_node *n, void *unused)
{
	size_t count = chaosmesh__is_empty(n) ? 0 : reader__pairs(r, n, r->option->unit);

	(void)unused;
	for (size_t i = 0; i < count; i++)
		if (n->items[2 * i + 1]->kind != YAML_SCALAR)
			reader__expected(r, n->items[2 * i + 1], "a string");
}

void chaosmesh_strings__reset(struct chaosmesh_strings *t)
{
	for (size_t i = 0; i < t->n; i++)
		free(t->v[i]);
	free(t->v);
}

void chaosmesh__error_at(struct reader *r, const char *key, struct pos pos, const char *why)
{
	size_t path = reader__enter(r, key, 0);

	reader__error(r, pos, "%s", why);
	reader__leave(r, path);
}

const char *const chaosmesh_empty_choice[] = {"", NULL};

void chaosmesh__read_remote_cluster(struct reader *r, const struct yaml_node *n, void *obj)
{
	(void)obj;
	if (n->kind != YAML_SCALAR || *n->text)
		reader__error(r, n->pos,
			      "remote clusters are not supported; apply the object there");
}
