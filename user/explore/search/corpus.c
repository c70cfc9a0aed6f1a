// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/corpus.h"

#include "lib/algo/hash.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/text.h"

#include <glob.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

/* Writes the path for @hash to @buf, and returns what that file has now, or NULL. */
static json_t *load_entry(const struct trials *t, uint64_t hash, char *buf, size_t size)
{
	snprintf(buf, size, "%s/corpus/%016" PRIx64 ".json", t->o->out, hash);
	return json_load_file(buf, 0, NULL);
}

/* A trial names a server by its class, which is only an index. So the file has a name for each. */
static json_t *class_names(const struct trial_servers *p)
{
	json_t *names = json_array();

	for (size_t c = 0; c < p->n_classes; c++)
		for (size_t i = 0; i < p->n && json_array_size(names) == c; i++)
			if (p->v[i].class == c)
				json_array_append_new(names, json_string(p->v[i].name));
	return names;
}

/* Replace @class by that which its server in @names has now. Returns false if that is gone. */
static bool update_class(const struct trial_servers *p, const json_t *names, unsigned int *class)
{
	const char *name = json_string_value(json_array_get(names, *class));

	for (size_t i = 0; name && i < p->n; i++)
		if (!strcmp(p->v[i].name, name)) {
			*class = (unsigned int)p->v[i].class;
			return true;
		}
	return false;
}

/* Returns false if a server of @trial, which is from the corpus file @j, is gone. */
static bool update_classes(const struct trials *t, const json_t *j, struct trial *trial)
{
	const json_t *names = json_object_get(j, "servers");
	bool found = true;

	for (struct trial_fault *f = trial->v; names && f < trial->v + trial->n; f++)
		found &=
			(f->target != VICTIM_NODE || update_class(&t->servers, names, &f->class)) &&
			(f->peer != VICTIM_NODE ||
			 update_class(&t->servers, names, &f->peer_class));
	return found;
}

int corpus__add(const struct trials *t, const struct trial *trial, bool is_minimal)
{
	_cleanup_free_ char *description = trials__describe(t, trial);
	const struct trial postponed = trials__postpone(t, trial);
	json_auto_t *j = json_pack("{s:s,s:o,s:b,s:o,s:I}", "words", description, "trial",
				   trial__to_json(trial), "minimal", is_minimal, "servers",
				   class_names(&t->servers), "duration_ns",
				   (json_int_t)trials__duration(t, &postponed));
	json_auto_t *old = NULL;
	struct trial first;
	char path[4096];

	snprintf(path, sizeof(path), "%s/corpus", t->o->out);
	mkdir(path, 0777);
	old = load_entry(t, trial__hash(trial), path, sizeof(path));
	/* The hash has the index of a class, which may have been that of another server. */
	if (old && strcmp(json__text(old, "words", ""), description) != 0) {
		json_decref(old);
		old = load_entry(t,
				 hash__update(trial__hash(trial), description, strlen(description)),
				 path, sizeof(path));
	}
	/* Each replay would otherwise add its own margins to the duration. */
	if (json_object_get(old, "duration_ns"))
		json_object_set(j, "duration_ns", json_object_get(old, "duration_ns"));
	if (!trial__from_json(json_object_get(old, "trial"), &first))
		json_object_set_new(json_object_get(j, "trial"), "tail_ns",
				    json_integer(first.tail_ns));
	return file__replace_json(AT_FDCWD, path, 0666, j);
}

/* The experiment may have changed, so check that it still has the roles and nodes of @trial. */
static bool applies(const struct trials *t, const struct trial *trial)
{
	_cleanup_free_ char *yaml = NULL;
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;

	for (size_t i = 0; i < trial->n && !t->servers.resource; i++) {
		const struct trial_fault *f = &trial->v[i];

		if (f->target < VICTIM_NODE || (f->peer != VICTIM_NONE && f->peer < VICTIM_NODE) ||
		    f->trigger == TRIGGER_LEADER)
			return false;
	}
	return !trials__generate(t, trial, &yaml, NULL) &&
	       !experiment__parse("corpus", yaml, strlen(yaml), t->seed, &e, NULL);
}

static int replay_file(struct trials *t, const char *path, struct error *err)
{
	json_auto_t *j = json_load_file(path, 0, NULL);
	struct trial trial;
	int64_t missing_ns;
	bool was_fresh;
	int r;

	if (trial__from_json(json_object_get(j, "trial"), &trial) < 0 || !trial.n)
		return err__set(err, -EINVAL, "%s does not contain a trial", path);
	if (!update_classes(t, j, &trial) || !applies(t, &trial)) {
		t->ui->skipped(path, json__text(j, "words", "?"));
		return 0;
	}
	/* The search that found it may have given its trials more time, and the bug may need that. */
	missing_ns = json__integer(j, "duration_ns", 0) - trials__duration(t, &trial);
	trial.tail_ns += missing_ns > 0 ? missing_ns : 0;
	/* A resumed search may have run it already. */
	for (size_t i = 0; i < t->log.n; i++)
		if (trial__hash(&t->log.v[i].trial) == trial__hash(&trial))
			return 0;
	while (!pool__has_slot(t->pool)) {
		r = trials__wait(t, err);
		if (r)
			return r;
	}
	/* It may get only one run, whatever its origin, so that is on fresh servers. */
	was_fresh = t->fresh;
	t->fresh = true;
	/* The findings shrink all trials but those of the corpus. */
	r = trials__start(t, &trial,
			  json_is_false(json_object_get(j, "minimal")) ? ORIGIN_FOLLOW_UP
								       : ORIGIN_CORPUS,
			  err);
	t->fresh = was_fresh;
	return r;
}

int corpus__replay(struct trials *t, struct error *err)
{
	_cleanup_(globfree) glob_t files = {0};
	_cleanup_(cleanup_text) struct text pattern = {0};

	for (const char *c = t->o->out; *c; c++)
		text__add(&pattern, "%s%c", strchr("\\*?[", *c) ? "\\" : "", *c);
	text__add(&pattern, "/corpus/*.json");
	if (glob(pattern.v, 0, NULL, &files))
		return 0;
	for (size_t i = 0; i < files.gl_pathc; i++) {
		int r = replay_file(t, files.gl_pathv[i], err);

		if (r)
			return r;
	}
	return 0;
}
