// SPDX-License-Identifier: GPL-2.0-only
#include "systems/library.h"
#include "lib/cleanup.h"
#include "lib/file.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <string.h>

enum family { DEBIAN, FEDORA, SUSE, ARCH, FAMILIES };

/* The value that a distribution and its derivatives have in ID or ID_LIKE of os-release(5). */
static const struct {
	const char *id;
	enum family family;
} distributions[] = {
	{"debian", DEBIAN}, {"ubuntu", DEBIAN}, {"fedora", FEDORA},
	{"rhel", FEDORA},   {"suse", SUSE},	{"arch", ARCH},
};

static const struct {
	const char *soname;
	const char *packages[FAMILIES];
	/* If the soname also has the minor version: the first one that has all that we call. */
	int first_minor;
} libraries[LIBRARY_COUNT] = {
	[LIBRARY_PQ] = {"libpq.so.5", {"libpq5", "libpq", "libpq5", "postgresql-libs"}},
	[LIBRARY_MARIADB] = {"libmariadb.so.3",
			     {"libmariadb3", "mariadb-connector-c", "libmariadb3", "mariadb-libs"}},
	[LIBRARY_RABBITMQ] = {"librabbitmq.so.4",
			      {"librabbitmq4", "librabbitmq", "librabbitmq4", "librabbitmq-c"}},
	[LIBRARY_ZOOKEEPER] = {"libzookeeper_mt.so.2", {"libzookeeper-mt2"}},
	[LIBRARY_RDKAFKA] = {"librdkafka.so.1",
			     {"librdkafka1", "librdkafka", "librdkafka1", "librdkafka"}},
	/* The library's own package changes its name with each release. This one depends on it. */
	[LIBRARY_NATS] = {"libnats.so.3", {"libnats-dev"}, .first_minor = 1},
	[LIBRARY_SQLITE] = {"libsqlite3.so.0",
			    {"libsqlite3-0", "sqlite-libs", "libsqlite3-0", "sqlite"}},
};

enum { LAST_MINOR = 40, OS_RELEASE_MAX = 16384 };

void *library__open(enum library_id id)
{
	const int first = libraries[id].first_minor;
	void *handle = dlopen(libraries[id].soname, RTLD_NOW | RTLD_LOCAL);
	char soname[64];

	for (int minor = LAST_MINOR; !handle && first && minor >= first; minor--) {
		snprintf(soname, sizeof(soname), "%s.%d", libraries[id].soname, minor);
		handle = dlopen(soname, RTLD_NOW | RTLD_LOCAL);
	}
	return handle;
}

const char *library__package(enum library_id id, const char *os_release)
{
	static const char separators[] = "=\"' ";
	_cleanup_free_ char *copy = xstrdup(os_release);
	char *rest = copy, *line;

	while ((line = strsep(&rest, "\n"))) {
		const char *key = strsep(&line, "="), *name;

		if (strcmp(key, "ID") && strcmp(key, "ID_LIKE"))
			continue;
		while ((name = strsep(&line, separators)))
			for (size_t i = 0; i < ARRAY_SIZE(distributions); i++)
				if (!strcmp(name, distributions[i].id))
					return libraries[id].packages[distributions[i].family];
	}
	return NULL;
}

static int report_missing(enum library_id id, struct error *err)
{
	_cleanup_free_ char *os_release = NULL;
	const char *package = NULL;
	size_t len;

	if (!file__read_at(AT_FDCWD, "/etc/os-release", OS_RELEASE_MAX, false, &os_release, &len))
		package = library__package(id, os_release);
	if (package)
		return err__set(err, -ENOENT, "%s is not installed; install the package %s",
				libraries[id].soname, package);
	return err__set(err, -ENOENT,
			"%s is not installed; install the package that provides it (on Debian: %s)",
			libraries[id].soname, libraries[id].packages[DEBIAN]);
}

static int load(struct library *l, struct error *err)
{
	void *handle = library__open(l->id);

	if (!handle)
		return report_missing(l->id, err);
	for (size_t i = 0; i < l->n; i++) {
		void *f = dlsym(handle, l->names[i]);

		if (!f) {
			dlclose(handle);
			return err__set(err, -ENOENT, "the installed %s is too old: it has no %s",
					libraries[l->id].soname, l->names[i]);
		}
		memcpy(&l->functions[i], &f, sizeof(f));
	}
	l->loaded = true;
	return 0;
}

int library__load(struct library *l, struct error *err)
{
	int r;

	pthread_mutex_lock(&l->lock);
	r = l->loaded ? 0 : load(l, err);
	pthread_mutex_unlock(&l->lock);
	return r;
}

void library__copy_message(const char *message, char *buf, size_t size)
{
	int len = (int)strcspn(message, "\r\n");

	if (len)
		snprintf(buf, size, "%.*s", len, message);
	for (char *c = buf; *c; c++)
		if ((unsigned char)*c < ' ')
			*c = ' ';
}
