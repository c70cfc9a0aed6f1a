// SPDX-License-Identifier: GPL-2.0-only
/* Labels from podman's SQLite database, which libsqlite3 writes here as podman would. */
#include "fake.h"

#include "inject/discover/podman_db.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/os/process.h"

#include <dlfcn.h>
#include <sqlite3.h>
#include <sys/wait.h>

/* The characters are special in an SQLite URI. */
#define DIRECTORY "/a?b#c%20"
#define STORAGE "/var/lib/containers/storage"
#define SCHEMA                                                                            \
	"PRAGMA secure_delete = OFF;"                                                     \
	"CREATE TABLE ContainerConfig(ID TEXT PRIMARY KEY NOT NULL, JSON TEXT NOT NULL);" \
	"CREATE TABLE PodConfig(ID TEXT PRIMARY KEY NOT NULL, JSON TEXT NOT NULL);"
#define ROW(table, id, tier)                                      \
	"REPLACE INTO " table " VALUES ('" id "', '{\"id\":\"" id \
	"\",\"name\":\"n\",\"labels\":{\"tier\":\"" tier "\"}}');"
#define CONTAINER(id, tier) ROW("ContainerConfig", id, tier)

static char path[4096];
static void *library;

#define SQLITE(function) ((typeof(&function))dlsym(library, #function))

static void set_path(const struct fake *f, const char *directory)
{
	snprintf(path, sizeof(path), "%s%s/db.sql", f->root, directory);
	fake__parents(f, path);
	library = dlopen("libsqlite3.so.0", RTLD_NOW);
	assert_non_null(library);
}

/*
 * Execute @sql in another process, which keeps the database open until stop_podman(). A process
 * that has it open must not fork a reader: SQLite's record of its locks would be copied.
 */
static pid_t start_podman(const char *sql)
{
	pid_t pid = process__fork(&(struct fork_options){.death_signal = SIGKILL});
	sqlite3 *db;
	int status;

	if (!pid) {
		if (SQLITE(sqlite3_open)(path, &db) ||
		    SQLITE(sqlite3_exec)(db, sql, NULL, NULL, NULL))
			_exit(1);
		raise(SIGSTOP);
		_exit(SQLITE(sqlite3_close)(db));
	}
	assert_int_equal(waitpid(pid, &status, WUNTRACED), pid);
	assert_true(WIFSTOPPED(status));
	return pid;
}

static void stop_podman(pid_t pid, int sig)
{
	kill(pid, sig);
	assert_int_equal(waitpid(pid, NULL, 0), pid);
}

static void execute(const char *sql)
{
	stop_podman(start_podman(sql), SIGCONT);
}

/* The label `tier` of @id, "not found", or the name of the error. */
static const char *tier_of(const char *id)
{
	static char tier[64];
	json_auto_t *ids = json_pack("[s]", id), *found = NULL;
	int r = podman_db__read_labels(path, ids, &found, NULL);

	if (r)
		return strerrorname_np(-r);
	snprintf(tier, sizeof(tier), "%s",
		 json__text(json_object_get(found, id), "tier", "not found"));
	return tier;
}

static bool exists(const char *suffix)
{
	_cleanup_free_ char *name = xasprintf("%s%s", path, suffix);

	return !access(name, F_OK);
}

static void deleted_rows(void **state)
{
	set_path(*state, DIRECTORY);
	assert_string_equal(tier_of(ID_A), "ENOENT");
	execute(SCHEMA CONTAINER(ID_A, "old") CONTAINER(ID_B, "deleted")
			ROW("PodConfig", ID_D, "pod"));
	/* The old rows stay behind in pages on the free list. */
	execute("CREATE TABLE Old AS SELECT * FROM ContainerConfig; DROP TABLE Old;"
		"DELETE FROM ContainerConfig;" CONTAINER(ID_A, "new"));
	assert_string_equal(tier_of(ID_A), "new");
	assert_string_equal(tier_of(ID_B), "not found");
	assert_string_equal(tier_of(ID_D), "pod");
}

static void write_ahead_log(void **state)
{
	pid_t podman;

	set_path(*state, DIRECTORY);
	execute("PRAGMA journal_mode = WAL;" SCHEMA CONTAINER(ID_A, "old"));
	assert_string_equal(tier_of(ID_A), "old");
	assert_false(exists("-wal") || exists("-shm"));

	podman = start_podman(CONTAINER(ID_A, "committed") "BEGIN;" CONTAINER(ID_A, "uncommitted"));
	assert_true(exists("-wal"));
	assert_string_equal(tier_of(ID_A), "committed");
	stop_podman(podman, SIGKILL);
	assert_string_equal(tier_of(ID_A), "committed");
	assert_true(exists("-wal"));
}

static void locked(void **state)
{
	pid_t podman;

	set_path(*state, DIRECTORY);
	execute(SCHEMA CONTAINER(ID_A, "a"));
	podman = start_podman("BEGIN EXCLUSIVE");
	assert_string_equal(tier_of(ID_A), "EBUSY");
	stop_podman(podman, SIGCONT);
	assert_string_equal(tier_of(ID_A), "a");
}

static void hostile(void **state)
{
	_cleanup_free_ char *journal = NULL;

	set_path(*state, DIRECTORY);
	execute("CREATE VIEW ContainerConfig(ID, JSON) AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i, i FROM n");
	assert_string_equal(tier_of(ID_A), "EBADMSG");
	/* Opening this journal blocks forever. */
	journal = xasprintf("%s-wal", path);
	assert_int_equal(mkfifo(journal, 0600), 0);
	assert_true(*tier_of(ID_A) == 'E');
	/* SQLite would delete the log of an empty database. */
	fake__file(*state, DIRECTORY "/db.sql", "");
	unlink(journal);
	fake__file(*state, DIRECTORY "/db.sql-wal", "x");
	assert_string_equal(tier_of(ID_A), "EBADMSG");
	assert_true(exists("-wal"));
	fake__file(*state, DIRECTORY "/db.sql", "not a database");
	assert_string_equal(tier_of(ID_A), "EBADMSG");
}

static void in_a_snapshot(void **state)
{
	struct fake *f = *state;
	struct snapshot s, later;
	pid_t podman;

	set_path(f, STORAGE);
	fake__add(f, .pid = 61, .comm = "x",
		  .cgroup = "0::/libpod_parent/" ID_D "/libpod-" ID_A "\n");
	execute(SCHEMA CONTAINER(ID_A, "web") ROW("PodConfig", ID_D, "pod"));
	s = fake__take(f);
	assert_int_equal(s.containers[0].n_labels, 1);
	assert_string_equal(s.containers[0].labels[0], "tier=web");
	assert_true(s.pods[0].labels_known);
	assert_string_equal(s.pods[0].labels[0], "tier=pod");

	/* A container must not lose its fault because podman holds the lock. */
	podman = start_podman("BEGIN EXCLUSIVE");
	later = fake__take(f);
	stop_podman(podman, SIGCONT);
	assert_null(later.containers[0].labels);
	snapshot__inherit_labels(&later, &s);
	snapshot__reset(&s);
	assert_string_equal(later.containers[0].labels[0], "tier=web");
	snapshot__reset(&later);
}

UNIT_TESTS(fake_test(deleted_rows), fake_test(write_ahead_log), fake_test(locked),
	   fake_test(hostile), fake_test(in_a_snapshot))
