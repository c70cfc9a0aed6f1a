// SPDX-License-Identifier: GPL-2.0-only
/* corpus.c: faults of earlier searches, one in a file. New searches try them first. */
#include "explore/search/corpus.h"

#include "lib/cleanup.h"
#include "lib/file.h"

#include <glob.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

static void name_file(const struct trials *t, const struct trial *trial, char *buf, size_t size)
{
	snprintf(buf, size, "%s/corpus/%016" PRIx64 ".json", t->o->out, trial__hash(trial));
}

bool corpus__has(const struct trials *t, const struct trial *trial)
{
	char path[4096];

	name_file(t, trial, path, sizeof(path));
	return !access(path, F_OK);
}

int corpus__add(const struct trials *t, const struct trial *trial)
{
	_cleanup_free_ char *words = trials__words(t, trial);
	json_auto_t *j = json_pack("{s:s,s:o}", "words", words, "trial", trial__to_json(trial));
	char path[4096];

	snprintf(path, sizeof(path), "%s/corpus", t->o->out);
	mkdir(path, 0777);
	name_file(t, trial, path, sizeof(path));
	return file__replace_json(AT_FDCWD, path, 0666, j);
}

/* The experiment may have changed: does it still have the roles and nodes of @trial? */
static bool fits(const struct trials *t, const struct trial *trial)
{
	_cleanup_free_ char *text = NULL;
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;

	for (size_t i = 0; i < trial->n && !t->servers.resource; i++) {
		const struct trial_fault *f = &trial->v[i];

		if (f->who < WHO_NODE || (f->peer != WHO_NOBODY && f->peer < WHO_NODE) ||
		    f->moment == MOMENT_LEADER)
			return false;
	}
	return !trials__write(t, trial, 0, &text, NULL) &&
	       !experiment__parse("corpus", text, strlen(text), t->seed, &e, NULL);
}

static int replay_file(struct trials *t, const char *path, struct error *err)
{
	json_auto_t *j = json_load_file(path, 0, NULL);
	struct repeated all;
	struct trial trial;
	size_t id;
	int r;

	if (trial__from_json(json_object_get(j, "trial"), &trial) < 0 || !trial.n)
		return err__set(err, -EINVAL, "%s does not contain a trial", path);
	if (!fits(t, &trial))
		return 0;
	/* A resumed search may have run it already. */
	trials__count(t, &trial, &all);
	if (all.ended)
		return 0;
	while (!pool__has_room(t->pool)) {
		r = trials__wait(t, &id, err);
		if (r)
			return r;
	}
	return trials__start(t, &trial, err);
}

int corpus__replay(struct trials *t, struct error *err)
{
	_cleanup_(globfree) glob_t files = {0};
	char pattern[4096];

	snprintf(pattern, sizeof(pattern), "%s/corpus/*.json", t->o->out);
	if (glob(pattern, 0, NULL, &files))
		return 0;
	for (size_t i = 0; i < files.gl_pathc; i++) {
		int r = replay_file(t, files.gl_pathv[i], err);

		if (r)
			return r;
	}
	return 0;
}
