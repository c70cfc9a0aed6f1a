/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sql.h: how workloads use tables, for systems that speak SQL. All objects except queues are rows
 * of `chaos_data (workload, k, v)`: each value of a set is a key, register K has key K, a counter
 * has key 0. Queues are rows of `chaos_queue`, in the order of their ids. Each statement is its own
 * transaction, except for a transfer of a bank, whose account K has key K.
 */
#ifndef CHAOS_SYSTEMS_SQL_H
#define CHAOS_SYSTEMS_SQL_H

#include "systems/role.h"
#include "systems/store.h"
#include "lib/text.h"

#define SQL_TEXT 512

struct sql_result {
	bool no_table;	      /* a table does not exist, so the statement certainly did nothing */
	bool aborted;	      /* by a deadlock or a serialization failure */
	bool is_signed;	      /* a value may be negative, as in a broken bank */
	int64_t changed;      /* number of changed rows */
	unsigned int columns; /* of its rows */
	struct values *all;   /* collects the values of all rows; NULL = not needed */
	struct text *rows;    /* collects the first column as lines; NULL = not needed */
};

/* Add a row with the value @text to a->found, a->value and res->all. */
void sql__add_row(const char *text, struct sql_result *res, struct response *resp);

enum sql_dialect { SQL_POSTGRES, SQL_MYSQL };

/* The first member of the store of each SQL driver. */
struct sql_store {
	struct store store;
	enum sql_dialect dialect;
	bool in_transaction; /* a statement must then fail rather than open a new connection */
	/* Run one statement; connect first if necessary. */
	void (*run)(struct sql_store *s, const char *sql, struct sql_result *ret,
		    struct response *resp);
};

/*
 * Call this before a connection is opened. Returns false, with a definite failure in @resp, if the
 * previous one was lost in the middle of a transaction.
 */
bool sql__may_connect(const struct sql_store *s, struct response *resp);
/* MySQL: applies the user's settings to a new connection. Any error in @resp is definite. */
void sql__set_session(struct sql_store *s, struct response *resp);
/*
 * PostgreSQL: adds the statements that apply the user's settings to one transaction. They must be in
 * the same query as its first statement. Settings of the session would be lost behind a pooler such
 * as PgBouncer, and would pass to its other clients.
 */
void sql__set_local(const struct sql_store *s, struct text *ret);
/* Returns the isolation level of @l, which must have one, as SQL spells it. */
#define SQL_LEVEL_SIZE 32
const char *sql__isolation_level(const struct workload_login *l, char buf[SQL_LEVEL_SIZE]);

/* These members of store_ops are common to all SQL drivers. */
void sql__execute(void *store, const struct request *rq, struct response *resp);
void sql__list(void *store, struct values *ret, struct response *resp);
bool sql__settings(void *store, struct settings *ret);
#define SQL_STORE_OPS                                                          \
	.execute = sql__execute, .list = sql__list, .settings = sql__settings, \
	.checks = "set register cas counter queue bank",                       \
	.options = "isolation session_settings user password database " TLS_KEYS

/* The address of a server and the credentials for it. */
struct sql_login {
	const char *host; /* an IP address */
	uint16_t port;
	const char *user, *password, *database; /* each may be NULL: the library's default */
	const struct tls_options *tls;
};

/* The login of a probe; valid as long as @c. */
struct sql_login sql__probe_login(const struct probe_config *c);
/* The login of a workload client; valid as long as @spec. */
struct sql_login sql__client_login(const struct store_spec *spec);

/* Write the statement for @rq of @workload. No I/O. */
void sql__statement(enum sql_dialect dialect, const char *workload, const struct request *rq,
		    char ret[SQL_TEXT]);

#endif
