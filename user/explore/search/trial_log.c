// SPDX-License-Identifier: GPL-2.0-only
#include "explore/search/trial_log.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"

#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <sys/file.h>

#define LOG_MAX (64 * 1024 * 1024) /* bytes */

static int write_line(int fd, json_t *j)
{
	_cleanup_free_ char *text = json_dumps(j, JSON_COMPACT), *line = xasprintf("%s\n", text);

	json_decref(j);
	return file__write(fd, line);
}

/* Parse one line of an earlier search. An unfinished trial has no line, and is repeated. */
static void read_trial(struct trial_log *r, const json_t *line)
{
	const size_t id = (size_t)json__integer(line, "id", 0);
	struct trial_entry t = {0};

	if (!json_object_get(line, "id") || id > 1000000 ||
	    trial__from_json(json_object_get(line, "trial"), &t.trial) < 0)
		return;
	trial_result__from_json(json_object_get(line, "seen"), &t.result);
	t.attempts = (unsigned int)json__integer(line, "attempts", 1);
	while (r->n <= id)
		ARRAY_ADD(r->v, r->n)->result.verdict = RESULT_INVALID;
	r->v[id] = t;
}

/* Parse the whole log. Returns false if there is no search to resume. */
static bool read_all(struct trial_log *r, const char *text, uint64_t hash, uint64_t *seed)
{
	char *end;
	bool first = true;

	for (const char *s = text; (end = strchr(s, '\n')); s = end + 1) {
		json_auto_t *line = json_loadb(s, (size_t)(end - s), 0, NULL);
		const json_t *search = json_object_get(line, "search");

		if (first && (uint64_t)json__integer(search, "experiment", 0) != hash)
			return false;
		if (first)
			*seed = (uint64_t)json__integer(search, "seed", 0);
		first = false;
		if (json_object_get(line, "ended"))
			return false;
		read_trial(r, line);
	}
	return r->n;
}

int trial_log__open(const char *out, uint64_t hash, uint64_t *seed, struct trial_log *ret,
		    struct error *err)
{
	_cleanup_free_ char *path = NULL, *text = NULL;
	struct trial_log r = {.fd = -1};
	uint64_t old = *seed;
	size_t len;
	int status = 0;

	hash &= INT64_MAX; /* must fit into a JSON integer */
	path = xasprintf("%s/trials.jsonl", out);
	r.fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
	if (r.fd < 0)
		return err__set(err, -errno, "cannot write %s: %s", path, strerror(errno));
	/* Two searches would remove each other's run directories. */
	if (flock(r.fd, LOCK_EX | LOCK_NB) < 0) {
		safe_close(r.fd);
		return err__set(err, -EBUSY,
				"another search is using %s; choose another directory with --out",
				out);
	}
	if (!file__read_at(AT_FDCWD, path, LOG_MAX, false, &text, &len))
		r.resumed = read_all(&r, text, hash, &old);
	if (!r.resumed) {
		free(r.v);
		r = (struct trial_log){.fd = r.fd};
		status = ftruncate(r.fd, 0) < 0
				 ? -errno
				 : write_line(r.fd, json_pack("{s:{s:I,s:I}}", "search",
							      "experiment", (json_int_t)hash,
							      "seed", (json_int_t)*seed));
	}
	if (status < 0) {
		err__set(err, status, "cannot write %s: %s", path, strerror(-status));
		trial_log__close(&r);
		return status;
	}
	*seed = r.resumed ? old : *seed;
	*ret = r;
	return 0;
}

void trial_log__close(struct trial_log *r)
{
	safe_close(r->fd);
	free(r->v);
	*r = (struct trial_log){.fd = -1};
}

size_t trial_log__add(struct trial_log *r, const struct trial *t)
{
	ARRAY_ADD(r->v, r->n)->trial = *t;
	return r->n - 1;
}

const char *trial_log__dir(const struct trial_entry *t, size_t id, char *buf, size_t size)
{
	if (t->attempts > 1)
		snprintf(buf, size, "trials/%zu-%u", id, t->attempts);
	else
		snprintf(buf, size, "trials/%zu", id);
	return buf;
}

int trial_log__complete(struct trial_log *r, size_t id, const struct trial_result *result,
			const char *description)
{
	struct trial_entry *t = &r->v[id];
	char dir[TRIAL_PATH_SIZE];

	t->result = *result;
	return write_line(r->fd, json_pack("{s:I,s:s,s:i,s:s,s:o,s:o}", "id", (json_int_t)id, "dir",
					   trial_log__dir(t, id, dir, sizeof(dir)), "attempts",
					   (int)t->attempts, "words", description, "trial",
					   trial__to_json(&t->trial), "seen",
					   trial_result__to_json(result)));
}

int trial_log__finish(struct trial_log *r, const char *outcome)
{
	return write_line(r->fd, json_pack("{s:s}", "ended", outcome));
}
