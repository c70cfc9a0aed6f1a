// SPDX-License-Identifier: GPL-2.0-only
#include "cli/examples.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/str/suggest.h"

#include <string.h>

#define EXTENSION ".yaml"

const struct example_file example_files[] = {
#include "example_files.h"
	{0},
};

/* These were files of their own before experiments had variables. */
static const struct {
	const char *name, *replacement;
} merged[] = {
	{"etcd-linearizable", "redis-lost-update --set cure=true"},
	{"etcd-pre-vote", "etcd-leader-isolated --set cure=true"},
	{"galera-split", "galera-ignore-sb --set cure=true"},
	{"rabbitmq-pause-minority", "rabbitmq-ignore --set partition_handling=pause_minority"},
	{"rabbitmq-quorum-queue", "rabbitmq-ignore --set cure=true"},
	{"redis-min-replicas",
	 "redis-sentinel-split-brain --set min_replicas=1 --set outage=20s --set duration=50s"},
	{"retry-storm-budget", "retry-storm-haproxy --set cure=true"},
};

static const char *merged_into(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(merged); i++)
		if (!strcmp(merged[i].name, name))
			return merged[i].replacement;
	return NULL;
}

static char *without_extension(const char *file)
{
	const char *dot = strrchr(file, '.');

	return dot && !strcmp(dot, EXTENSION) ? xstrndup(file, (size_t)(dot - file))
					      : xstrdup(file);
}

static const struct example_file *find_file(const char *path)
{
	for (const struct example_file *f = example_files; f->path; f++)
		if (!strcmp(f->path, path))
			return f;
	return NULL;
}

char *examples__name(const struct example_file *f)
{
	return strchr(f->path, '/') ? NULL : without_extension(f->path);
}

static void report_unknown(const char *name, struct error *err)
{
	char *names[ARRAY_SIZE(example_files)], hint[HINT_SIZE];
	size_t n = 0;

	for (const struct example_file *f = example_files; f->path; f++)
		if ((names[n] = examples__name(f)))
			n++;
	suggest__hint(name, (const char *const *)names, n, hint);
	err__set(err, -ENOENT, "no example `%.64s`%s", name,
		 *hint ? hint : "; `chaos examples` lists them");
	while (n)
		free(names[--n]);
}

const struct example_file *examples__find(const char *name, struct error *err)
{
	_cleanup_free_ char *base = without_extension(name),
			    *path = xasprintf("%s" EXTENSION, base);
	const struct example_file *f = strchr(path, '/') ? NULL : find_file(path);

	if (!f && merged_into(base))
		err__set(err, -ENOENT, "%s is now `chaos run --example %s`", base,
			 merged_into(base));
	else if (!f)
		report_unknown(base, err);
	return f;
}

static int read_embedded(const char *path, void *arg, char **ret_text, size_t *ret_len,
			 struct error *err)
{
	const struct example_file *f = find_file(path);

	(void)arg;
	if (!f)
		return err__set(err, -ENOENT, "not among the files of the examples");
	*ret_text = xstrdup(f->text);
	*ret_len = strlen(f->text);
	return 0;
}

int examples__load(const char *name, uint64_t default_seed, const struct experiment_mode *mode,
		   struct experiment **ret, struct error *err)
{
	static const struct experiment_source embedded = {.read = read_embedded};
	const struct example_file *f = examples__find(name, err);

	return f ? experiment__parse_as(f->path, f->text, strlen(f->text), default_seed, &embedded,
					mode, ret, err)
		 : -ENOENT;
}

void examples__suggest(const char *path, struct error *err)
{
	const char *slash = strrchr(path, '/');
	_cleanup_free_ char *name = without_extension(slash ? slash + 1 : path);
	_cleanup_free_ char *message = xstrdup(err->msg);

	if (merged_into(name) || examples__find(name, NULL))
		err__set(err, err->code, "%s; for the example of that name, use `--example %s`",
			 message, merged_into(name) ?: name);
}
