// SPDX-License-Identifier: GPL-2.0-only
#include "explore/trials_file.h"

#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"

#include <fcntl.h>
#include <string.h>
#include <sys/file.h>

#define FILE_MAX (64 << 20) /* bytes */
#define ID_MAX 1000000

int trials_file__append(int fd, const json_t *line)
{
	_cleanup_free_ char *text = json_dumps(line, JSON_COMPACT | JSON_REAL_PRECISION(15)),
			    *terminated = xasprintf("%s\n", text);

	return file__write(fd, terminated);
}

int trials_file__finish(int fd, const char *outcome)
{
	json_auto_t *line = json_pack("{s:s}", "ended", outcome);

	return trials_file__append(fd, line);
}

/* Add the trials in @text to @trials. Returns false if there is no search to resume. */
static bool read_all(const char *text, uint64_t hash, uint64_t *ret_seed, json_t *trials)
{
	const char *end;

	for (const char *s = text; (end = strchr(s, '\n')); s = end + 1) {
		json_auto_t *line = json_loadb(s, (size_t)(end - s), 0, NULL);
		const json_t *search = json_object_get(line, "search");
		const int64_t id = json__integer(line, "id", -1);

		if (s == text && (uint64_t)json__integer(search, "experiment", 0) != hash)
			return false;
		if (s == text)
			*ret_seed = (uint64_t)json__integer(search, "seed", 0);
		if (json_object_get(line, "ended"))
			return false;
		if (id >= 0 && id <= ID_MAX)
			json_array_append(trials, line);
	}
	return json_array_size(trials);
}

static int start_over(int fd, uint64_t hash, uint64_t seed)
{
	json_auto_t *first = json_pack("{s:{s:I,s:I}}", "search", "experiment", (json_int_t)hash,
				       "seed", (json_int_t)seed);

	return ftruncate(fd, 0) < 0 ? -errno : trials_file__append(fd, first);
}

int trials_file__open(const char *out, uint64_t hash, uint64_t *seed, json_t **ret_trials,
		      struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/trials.jsonl", out), *text = NULL;
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
	json_auto_t *trials = NULL;
	uint64_t old_seed = 0;
	size_t len;
	int r;

	if (fd < 0)
		return err__set(err, -errno, "cannot write %s: %m", path);
	/* Two searches would remove each other's run directories. */
	if (flock(fd, LOCK_EX | LOCK_NB) < 0)
		return err__set(err, -EBUSY,
				"another search is using %s; choose another directory with --out",
				out);
	hash &= INT64_MAX; /* must fit into a JSON integer */
	trials = json_array();
	if (!file__read_at(AT_FDCWD, path, FILE_MAX, false, &text, &len) &&
	    read_all(text, hash, &old_seed, trials)) {
		*seed = old_seed;
		/* A crash may have left a part of a line, which would swallow the next. */
		if (text[len - 1] != '\n' && (r = file__write(fd, "\n")))
			return err__set(err, r, "cannot write %s: %m", path);
	} else {
		json_array_clear(trials);
		r = start_over(fd, hash, *seed);
		if (r)
			return err__set(err, r, "cannot write %s: %m", path);
	}
	*ret_trials = TAKE_PTR(trials);
	return TAKE_FD(fd);
}
