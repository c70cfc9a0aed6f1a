/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * library.h: loads a client library on demand with dlopen(3), so that chaos starts on hosts that do
 * not have it.
 */
#ifndef CHAOS_SYSTEMS_LIBRARY_H
#define CHAOS_SYSTEMS_LIBRARY_H

#include "lib/error.h"

#include <pthread.h>
#include <stddef.h>

enum library_id {
	LIBRARY_PQ,
	LIBRARY_MARIADB,
	LIBRARY_RABBITMQ,
	LIBRARY_ZOOKEEPER,
	LIBRARY_RDKAFKA,
	LIBRARY_NATS,
	LIBRARY_SQLITE,
	LIBRARY_COUNT,
};

struct library {
	enum library_id id;
	const char *const *names;
	size_t n;
	void **functions; /* n of them, in the order of the names */
	pthread_mutex_t lock;
	bool loaded;
};

/*
 * Load @l, once for each process. Returns 0, or -ENOENT with a message that names the package for
 * this host's distribution.
 */
int library__load(struct library *l, struct error *err);

/* Returns the dlopen(3) handle of the first soname of @id that is installed, or NULL. */
void *library__open(enum library_id id);

/*
 * Returns the package that provides @id on the distribution that @os_release describes: the text of
 * os-release(5). Returns NULL if the distribution is unknown or has no such package.
 */
const char *library__package(enum library_id id, const char *os_release);

/* Copy the first line of a library's error message. If it is empty, @buf is left unchanged. */
void library__copy_message(const char *message, char *buf, size_t size);

/*
 * Code that uses a library includes the library's own header. The library itself is loaded when it
 * is first needed. FUNCTIONS lists the functions that are used, as X(PQstatus) X(PQfinish):
 *
 *  LIBRARY_DECLARE(pq, FUNCTIONS)
 *  LIBRARY_DEFINE(pq, FUNCTIONS, LIBRARY_PQ)
 *
 * After pq__load(err) has returned 0, pq.PQfinish(conn) calls PQfinish(). Thread-safe.
 */
#define LIBRARY_MEMBER(f) typeof(f) *f;
#define LIBRARY_NAME(f) #f,
#define LIBRARY_DECLARE(v, list)      \
	extern struct v##_functions { \
		list(LIBRARY_MEMBER)  \
	} v;                          \
	int v##__load(struct error *err);
#define LIBRARY_DEFINE(v, list, which)                                                \
	struct v##_functions v;                                                       \
	int v##__load(struct error *err)                                              \
	{                                                                             \
		static const char *const names[] = {list(LIBRARY_NAME)};              \
		static struct library library = {.names = names,                      \
						 .n = sizeof(names) / sizeof(*names), \
						 .functions = (void **)&v,            \
						 .lock = PTHREAD_MUTEX_INITIALIZER,   \
						 .id = (which)};                      \
                                                                                      \
		return library__load(&library, err);                                  \
	}

#endif
