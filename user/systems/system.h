/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * system.h: the registry of built-in systems. Each has a file drivers/NAME.c that ends with its
 * struct system, which is all that the parser, the probes and the workloads know about it. To add a
 * system, write such a file and add its name to SYSTEMS.
 */
#ifndef CHAOS_SYSTEMS_SYSTEM_H
#define CHAOS_SYSTEMS_SYSTEM_H

#include "systems/role.h"
#include "systems/store.h"

#include <stdio.h>

/* Help and error messages list the systems in this order. */
#define SYSTEMS(X)       \
	X(redis)         \
	X(sentinel)      \
	X(redis_cluster) \
	X(etcd)          \
	X(consul)        \
	X(zookeeper)     \
	X(kafka)         \
	X(patroni)       \
	X(postgres)      \
	X(galera)        \
	X(mysql)         \
	X(memcached)     \
	X(rabbitmq)      \
	X(nats)          \
	X(vault)         \
	X(lease)         \
	X(vrrp)          \
	X(http)          \
	X(grpc)

struct system {
	const char *name;	       /* its name in `system:` */
	struct role_ops role;	       /* for `observe: roles:`; unsupported if query() is NULL */
	const struct store_ops *store; /* for `observe: workloads:`; NULL if unsupported */
};

/* A large workload driver has a file of its own, drivers/NAME_workload.c. */
#define DECLARE_SYSTEM(name)                      \
	extern const struct system system_##name; \
	extern const struct store_ops store_##name;
SYSTEMS(DECLARE_SYSTEM)
DECLARE_SYSTEM(custom) /* a system described in `systems:`; it has no name of its own */
/* The consumer of a log also has a file of its own. */
extern const struct store_ops consumer_etcd, consumer_kafka, consumer_nats;

extern const struct system *const systems[];
extern const size_t n_systems;

bool system__routes(const char *name);		     /* see store_ops.routes */
const struct system *system__find(const char *name); /* NULL if it is not built in */
/*
 * Returns the built-in database whose data the roles or the workloads of @name are about, or NULL
 * if that may be any, as with a virtual address, HTTP or a custom system.
 */
const char *system__database(const char *name);
/* See role_ops.only_monitors. */
static inline bool system__only_monitors(const char *name)
{
	const struct system *system = system__find(name);

	return system && system->role.only_monitors;
}
/* Return whether the space-separated @list contains @name. @list may be NULL. */
bool system__has(const char *list, const char *name);
/*
 * Load the client library that workloads on system @name need. Returns 0, or -ENOENT with a message
 * that names the package to install.
 */
int system__load(const char *name, struct error *err);
/* Returns the Debian package of that library, or NULL if the system needs none. */
const char *system__library_package(const char *name);

#endif
