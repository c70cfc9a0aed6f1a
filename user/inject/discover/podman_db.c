// SPDX-License-Identifier: GPL-2.0-only
/*
 * podman_db.c: even a read-only SQLite connection creates and deletes journal files next to the
 * database, which root must not do in another user's directory. The read-only sandbox denies that,
 * and SQLite then uses the existing files read-only. The other precautions follow
 * https://www.sqlite.org/security.html.
 */
#include "inject/discover/podman_db.h"

#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/os/job.h"
#include "lib/os/wait.h"
#include "lib/text.h"
#include "systems/library.h"

#include <sqlite3.h>
#include <string.h>
#include <sys/stat.h>

#define TIMEOUT_NS (2 * NS_PER_S)

enum {
	BUSY_TIMEOUT_MS = 500,
	MAX_ROW_BYTES = 4 << 20,
	MAX_HEAP_BYTES = 64 << 20,
};

/* clang-format off */
#define FUNCTIONS(X) \
	X(sqlite3_open_v2) X(sqlite3_close) X(sqlite3_errstr) X(sqlite3_exec) \
	X(sqlite3_busy_timeout) X(sqlite3_db_config) X(sqlite3_limit) X(sqlite3_hard_heap_limit64) \
	X(sqlite3_prepare_v2) X(sqlite3_bind_text) X(sqlite3_step) X(sqlite3_reset) \
	X(sqlite3_finalize) X(sqlite3_column_blob) X(sqlite3_column_bytes)

LIBRARY_DECLARE(sqlite, FUNCTIONS)
LIBRARY_DEFINE(sqlite, FUNCTIONS, LIBRARY_SQLITE)
/* clang-format on */

struct label_query {
	const char *path;
	const json_t *ids;
};

/* --- the child; these functions return SQLite's result codes ---------------------------------- */

static void cleanup_db(sqlite3 **db)
{
	sqlite.sqlite3_close(*db);
}

static void cleanup_statement(sqlite3_stmt **statement)
{
	sqlite.sqlite3_finalize(*statement);
}

static int open_db(const char *path, bool immutable, sqlite3 **db)
{
	_cleanup_(cleanup_text) struct text uri = {0};
	int r;

	text__add(&uri, "file:");
	for (const char *c = path; *c; c++)
		text__add(&uri, "%%%02x", (unsigned char)*c);
	text__add(&uri, "?immutable=%d", immutable);
	r = sqlite.sqlite3_open_v2(uri.v, db, SQLITE_OPEN_READONLY | SQLITE_OPEN_URI, NULL);
	if (r)
		return r;
	sqlite.sqlite3_busy_timeout(*db, BUSY_TIMEOUT_MS);
	sqlite.sqlite3_limit(*db, SQLITE_LIMIT_LENGTH, MAX_ROW_BYTES);
	sqlite.sqlite3_db_config(*db, SQLITE_DBCONFIG_DEFENSIVE, 1, NULL);
	sqlite.sqlite3_db_config(*db, SQLITE_DBCONFIG_TRUSTED_SCHEMA, 0, NULL);
	sqlite.sqlite3_db_config(*db, SQLITE_DBCONFIG_ENABLE_VIEW, 0, NULL);
	/* One transaction takes the lock once and gives all queries the same state. */
	return sqlite.sqlite3_exec(*db, "PRAGMA cell_size_check = ON; BEGIN", NULL, NULL, NULL);
}

/* Run @sql, which selects a JSON configuration, for each of @ids. */
static int select_labels(sqlite3 *db, const char *sql, const json_t *ids, json_t *found)
{
	_cleanup_(cleanup_statement) sqlite3_stmt *s = NULL;
	int r = sqlite.sqlite3_prepare_v2(db, sql, -1, &s, NULL);

	if (r)
		return r;
	for (size_t i = 0; i < json_array_size(ids); i++) {
		const char *id = json_string_value(json_array_get(ids, i));
		json_auto_t *config = NULL;
		json_t *labels;
		const char *bytes;

		sqlite.sqlite3_reset(s);
		sqlite.sqlite3_bind_text(s, 1, id, -1, SQLITE_STATIC);
		r = sqlite.sqlite3_step(s);
		if (r == SQLITE_DONE)
			continue;
		if (r != SQLITE_ROW)
			return r;
		bytes = sqlite.sqlite3_column_blob(s, 0);
		config = json_loadb(bytes, (size_t)sqlite.sqlite3_column_bytes(s, 0), 0, NULL);
		labels = json_object_get(config, "labels");
		if (json_is_object(config))
			json_object_set_new(found, id,
					    json_is_object(labels) ? json_incref(labels)
								   : json_object());
	}
	return SQLITE_OK;
}

static int query(const struct label_query *q, bool immutable, json_t *found)
{
	_cleanup_(cleanup_db) sqlite3 *db = NULL;
	int r = open_db(q->path, immutable, &db);

	if (r)
		return r;
	r = select_labels(db, "SELECT JSON FROM ContainerConfig WHERE ID = ?", q->ids, found);
	if (r)
		return r;
	return select_labels(db, "SELECT JSON FROM PodConfig WHERE ID = ?", q->ids, found);
}

static bool has_sibling(const char *path, const char *suffix)
{
	_cleanup_free_ char *sibling = xasprintf("%s%s", path, suffix);
	struct stat st;

	return !lstat(sibling, &st);
}

static json_t *job_main(void *arg, int input)
{
	const struct label_query *q = arg;
	json_auto_t *found = json_object();
	struct error err = {0};
	int r;

	(void)input;
	if (sqlite__load(&err))
		return json_pack("{s:i, s:s}", "errno", ELIBACC, "error", err.msg);
	sqlite.sqlite3_hard_heap_limit64(MAX_HEAP_BYTES);
	r = query(q, false, found);
	/*
	 * A database in WAL mode has no log while nobody has it open, and we cannot create one. All
	 * of its data is then in the main file, which can be read without locking.
	 */
	if (r == SQLITE_CANTOPEN && !has_sibling(q->path, "-wal") &&
	    !has_sibling(q->path, "-journal"))
		r = query(q, true, found);
	if (r)
		return json_pack("{s:i, s:s}", "errno", r == SQLITE_BUSY ? EBUSY : EBADMSG, "error",
				 sqlite.sqlite3_errstr(r));
	return json_pack("{s:O}", "labels", found);
}

/* --- the parent ------------------------------------------------------------------------------- */

static void cleanup_label_job(struct job **job)
{
	job__free(*job);
}

static int run_job(struct label_query *q, json_t **ret)
{
	const int64_t deadline_ns = clock__now() + TIMEOUT_NS;
	_cleanup_(cleanup_label_job) struct job *job = NULL;
	int r = job__start(job_main, q, NULL, 0, &job);

	if (r)
		return r;
	while (clock__now() < deadline_ns) {
		r = wait__for(job__fd(job), POLLIN, deadline_ns);
		if (r < 0)
			return r;
		r = job__poll(job, ret);
		if (r)
			return r < 0 ? -EBADMSG : 0;
	}
	return -ETIMEDOUT;
}

int podman_db__read_labels(const char *path, const json_t *ids, json_t **ret, struct error *err)
{
	json_auto_t *result = NULL;
	struct stat st;
	json_t *labels;
	int64_t code;
	int r;

	if (stat(path, &st) < 0)
		return err__set(err, -errno, "%s: %m", path);
	if (!S_ISREG(st.st_mode))
		return err__set(err, -EBADMSG, "%s: not a regular file", path);
	r = run_job(&(struct label_query){path, ids}, &result);
	if (r)
		return err__set(err, r, "%s: %m", path);
	labels = json_object_get(result, "labels");
	if (json_is_object(labels)) {
		*ret = json_incref(labels);
		return 0;
	}
	code = json__integer(result, "errno", 0);
	return err__set(err, code == ELIBACC || code == EBUSY ? (int)-code : -EBADMSG, "%s: %s",
			path, json__text(result, "error", "invalid result"));
}
