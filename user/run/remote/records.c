// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/records.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/str/base64.h"
#include "record/merge/merge.h"
#include "run/remote/connection.h"
#include "spec/selector/selector.h"

#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>

#define SUBDIR "/machines"
#define INDEX "index.json"
/* A machine must not be able to fill any disk. An hour at 1,000 operations per second is 1 GB. */
#define RECORD_BYTES_MAX (64LL << 30)

static char *record_path(const char *dir, size_t i)
{
	return xasprintf("%s" SUBDIR "/%zu.jsonl", dir, i);
}

/* Returns a descriptor of the subdirectory, which it creates if necessary. */
static int open_subdir(const char *dir, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s" SUBDIR, dir);
	int fd;

	mkdir(path, 0755);
	fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return fd < 0 ? err__set(err, -errno, "cannot create `%s`: %m", path) : fd;
}

int records__write_index(const char *dir, const json_t *index, struct error *err)
{
	_cleanup_close_ int fd = open_subdir(dir, err);
	int r;

	if (fd < 0)
		return fd;
	r = file__replace_json(fd, INDEX, 0644, index);
	return r ? err__set(err, r, "cannot write into `%s`: %m", dir) : 0;
}

static int read_index(const char *dir, json_t **ret, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s" SUBDIR "/" INDEX, dir);
	json_t *index = json_load_file(path, 0, NULL);

	if (!index)
		return err__set(err, -EINVAL,
				"cannot read `%s`; expected the directory of a run with `ssh`",
				path);
	*ret = index;
	return 0;
}

static int create_file(const char *path, struct error *err)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644);

	return fd < 0 ? err__set(err, -errno, "cannot create `%s`: %m", path) : fd;
}

int records__create(const char *dir, size_t i, struct error *err)
{
	_cleanup_close_ int subdir = open_subdir(dir, err);
	_cleanup_free_ char *path = record_path(dir, i);
	const int fd = subdir < 0 ? subdir : create_file(path, err);

	/* For is_being_written(). On a file system without locks, the agents still refuse a fetch. */
	if (fd >= 0)
		flock(fd, LOCK_EX | LOCK_NB);
	return fd;
}

static bool is_being_written(const char *dir, size_t i)
{
	_cleanup_free_ char *path = record_path(dir, i);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);

	return fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) < 0 && errno == EWOULDBLOCK;
}

int records__append(int fd, const json_t *message, struct error *err)
{
	const char *text = json__text(message, "data", "");
	const size_t len = strlen(text);
	_cleanup_free_ char *data = xmalloc(len + 1);
	const ssize_t n = base64__decode(data, len, text, len);
	int r;

	if (n < 0)
		return err__set(err, -EBADMSG, "its record is not in base64");
	r = lseek(fd, 0, SEEK_CUR) > RECORD_BYTES_MAX ? -EFBIG
						      : file__write_all(fd, data, (size_t)n);
	return r ? err__set(err, r, "cannot store its record: %m") : 0;
}

int records__write_output(const char *dir, const char *workload, const json_t *message,
			  struct error *err)
{
	_cleanup_free_ char *subdir = xasprintf("%s/workloads", dir);
	_cleanup_free_ char *path = xasprintf("%s/%s.log", subdir, workload);
	_cleanup_close_ int fd = -1;

	mkdir(subdir, 0755);
	fd = create_file(path, err);
	return fd < 0 ? fd : records__append(fd, message, err);
}

int records__merge(const char *dir, struct error *err)
{
	_cleanup_free_ char *out = xasprintf("%s/events.jsonl", dir);
	json_auto_t *index = NULL, *missing = json_array();
	_cleanup_free_ struct merge_input *inputs = NULL;
	const json_t *machines, *m;
	size_t i, n = 0;
	int r = read_index(dir, &index, err);

	if (r)
		return r;
	machines = json_object_get(index, "machines");
	inputs = xcalloc(json_array_size(machines) + 1, sizeof(*inputs));
	json_array_foreach(machines, i, m) {
		_cleanup_free_ char *path = record_path(dir, i);
		const char *name = json__text(m, "name", "");
		struct stat st;

		if (stat(path, &st) < 0 || !st.st_size) {
			json_array_append_new(missing, json_pack("{s:s,s:s}", "node", name, "why",
								 "none has arrived"));
			continue;
		}
		inputs[n++] = (struct merge_input){
			.file = TAKE_PTR(path),
			.node = name,
			.clock_offset_ns =
				json__integer(m, "clock_offset_ns", RECORD_CLOCK_UNKNOWN),
			.clock_epsilon_ns =
				json__integer(m, "clock_epsilon_ns", RECORD_CLOCK_UNKNOWN),
			.clock_corrected = true,
		};
	}
	r = record__merge_coordinated(inputs, n, missing, json_object_get(index, "end"), out, err);
	while (n)
		free((char *)inputs[--n].file);
	return r;
}

/* The run directory, and what its index says about one machine. */
struct fetch {
	const char *dir;
	const json_t *machine, *workloads;
};

/* Neither the machine nor an index from someone else may choose a path. */
static int store_output(const struct fetch *f, const json_t *message, struct error *err)
{
	const char *name = json__text(message, "workload", "");
	const json_t *x;
	size_t i;

	json_array_foreach(f->workloads, i, x)
		if (json_equal(x, json_object_get(message, "workload")) && !strchr(name, '/'))
			return records__write_output(f->dir, name, message, err);
	return 0;
}

static int download(struct connection *c, const struct fetch *f, int fd, struct error *err)
{
	for (;;) {
		json_auto_t *m = NULL;
		int r = connection__await(c, &m, err);

		if (r)
			return r;
		if (message__is(m, "record"))
			r = records__append(fd, m, err);
		else if (message__is(m, "output"))
			r = store_output(f, m, err);
		if (r)
			return r;
		if (message__is(m, "ended"))
			return json__integer(m, "exit", -1)
				       ? err__set(err, -EIO, "%s", json__text(m, "error", ""))
				       : 0;
		/* The agent gives up on a coordinator that is silent. */
		if (message__is(m, "record") || message__is(m, "output"))
			connection__send(c, "view", NULL);
		else if (message__is(m, "hello"))
			connection__send(
				c, "fetch",
				json_pack("{s:s}", "id", json__text(f->machine, "id", "")));
	}
}

/* Returns the length of the file @path up to its first NUL, which a power failure may have left. */
static off_t intact_length(const char *path)
{
	_cleanup_fclose_ FILE *f = fopen(path, "re");
	off_t n = 0;

	while (f && getc_unlocked(f) > 0)
		n++;
	return n;
}

/* The part that arrived during the run is replaced only by a whole record that is no shorter. */
static int replace_record(struct connection *c, const struct fetch *f, const char *path,
			  struct error *err)
{
	_cleanup_free_ char *tmp = xasprintf("%s" FILE_TMP_SUFFIX, path);
	_cleanup_close_ int fd = create_file(tmp, err);
	int r = fd < 0 ? fd : download(c, f, fd, err);

	if (!r && intact_length(tmp) >= intact_length(path) &&
	    (fsync(fd) < 0 || rename(tmp, path) < 0))
		r = err__set(err, -errno, "cannot write `%s`: %m", path);
	unlink(tmp);
	return r;
}

static int fetch_one(const char *dir, json_t *index, size_t i, struct error *err)
{
	json_t *machine = json_array_get(json_object_get(index, "machines"), i);
	const char *name = json__text(machine, "name", "");
	_cleanup_free_ char *path = record_path(dir, i);
	struct connection *c;
	int r;

	/* The directory may come from someone else. */
	if (strcmp(name, MACHINE_LOCAL) != 0 && !selector__is_machine(name))
		return err__set(err, -EIO, "this is not the name of a machine");
	r = connection__open(name, &c, err);
	if (r)
		return r;
	r = replace_record(c, &(struct fetch){dir, machine, json_object_get(index, "workloads")},
			   path, err);
	if (!r) {
		json_object_set_new(machine, "complete", json_true());
		r = records__write_index(dir, index, err);
	}
	if (!r)
		connection__send(c, "remove", NULL);
	connection__close(c, !r);
	return r;
}

int records__fetch(const char *dir, struct error *err)
{
	json_auto_t *index = NULL;
	const json_t *m;
	size_t i;
	int r = read_index(dir, &index, err);

	if (r)
		return r;
	if (is_being_written(dir, 0))
		return err__set(err, -EINVAL, "the run in `%s` is in progress; nothing was fetched",
				dir);
	json_array_foreach(json_object_get(index, "machines"), i, m) {
		struct error machine_err = {0};

		if (json_is_true(json_object_get(m, "complete")) ||
		    !fetch_one(dir, index, i, &machine_err))
			continue;
		err__prefix(&machine_err, "%s", json__text(m, "name", ""));
		err__collect(err, &machine_err);
		r = -EIO;
	}
	return r;
}
