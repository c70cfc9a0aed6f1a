// SPDX-License-Identifier: GPL-2.0-only
/*
 * mysql.c: MariaDB, MySQL and Galera Cluster, through libmariadb, which is loaded on demand. It
 * uses the library's non-blocking calls.
 *
 * The role of a Galera node is queried with SHOW STATUS LIKE 'wsrep_%'. Every node of a Primary
 * component accepts writes, so there must be only one such component. The node that it lists first
 * (wsrep_local_index 0) counts as its leader. Two leaders at once mean two Primary components. The
 * epoch is wsrep_cluster_conf_id, which counts the changes of membership.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/os/wait.h"
#include "systems/library.h"
#include "systems/parsers.h"
#include "systems/sni.h"
#include "systems/transport/sock.h"
#include "systems/transport/sql.h"
#include "systems/system.h"

#include <mariadb/mysql.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#define MARIADB_FUNCTIONS(X)        \
	X(mysql_init)               \
	X(mysql_options)            \
	X(mysql_real_connect_start) \
	X(mysql_real_connect_cont)  \
	X(mysql_real_query_start)   \
	X(mysql_real_query_cont)    \
	X(mysql_store_result_start) \
	X(mysql_store_result_cont)  \
	X(mysql_fetch_row)          \
	X(mysql_num_fields)         \
	X(mysql_free_result)        \
	X(mysql_affected_rows)      \
	X(mysql_get_socket)         \
	X(mysql_get_ssl_cipher)     \
	X(mysql_errno)              \
	X(mysql_error)              \
	X(mysql_close)

LIBRARY_DECLARE(maria, MARIADB_FUNCTIONS)
LIBRARY_DEFINE(maria, MARIADB_FUNCTIONS, LIBRARY_MARIADB)

/* --- the connection: each step has a deadline ------------------------------------------------- */

/* Of the call that this thread is making. */
static thread_local int64_t tls_deadline_ns;

/* With TLS, the library waits by itself, even in its non-blocking calls. Returns 1 if @fd is ready. */
static int wait_for_tls(my_socket fd, my_bool is_read, int timeout)
{
	(void)timeout;
	return wait__for(fd, is_read ? POLLIN : POLLOUT, tls_deadline_ns) > 0;
}

/* The library reports an expired wait_for_tls() as a broken connection. */
static int timed_out_or(int r)
{
	return clock__now() >= tls_deadline_ns ? -ETIMEDOUT : r;
}

/* With TLS, the library makes the socket blocking. A read or write must return, so that wait_for_tls() can end it. */
static void set_tls_deadline(MYSQL *m, int64_t deadline_ns)
{
	const int64_t us = CLAMP((deadline_ns - clock__now()) / 1000, 1, INT64_MAX);
	const struct timeval left = {us / 1000000, us % 1000000};

	tls_deadline_ns = deadline_ns;
	if (maria.mysql_get_socket(m) < 0)
		return;
	setsockopt(maria.mysql_get_socket(m), SOL_SOCKET, SO_RCVTIMEO, &left, sizeof(left));
	setsockopt(maria.mysql_get_socket(m), SOL_SOCKET, SO_SNDTIMEO, &left, sizeof(left));
}

/* Wait for the events @want that the library has requested. @ret is set to those that occurred. */
static int wait_for(MYSQL *m, int want, int64_t deadline_ns, int *ret)
{
	int events = (want & MYSQL_WAIT_READ ? POLLIN : 0) |
		     (want & MYSQL_WAIT_WRITE ? POLLOUT : 0) |
		     (want & MYSQL_WAIT_EXCEPT ? POLLPRI : 0);
	/* Check the deadline here too, in case the server sends without a pause. */
	int r = clock__now() < deadline_ns
			? wait__for(maria.mysql_get_socket(m), (short)events, deadline_ns)
			: -ETIMEDOUT;

	if (r < 0)
		return r;
	set_tls_deadline(m, deadline_ns);
	*ret = (r & POLLIN ? MYSQL_WAIT_READ : 0) | (r & POLLOUT ? MYSQL_WAIT_WRITE : 0) |
	       (r & POLLPRI ? MYSQL_WAIT_EXCEPT : 0);
	/* After an error or the end of the stream, the next read or write reports it. */
	if (!*ret)
		*ret = want & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE);
	return 0;
}

/*
 * mysql_close() sends a last command, and would block on a full send buffer or on the rest of an
 * abandoned exchange. It does not block if the socket was shut down before.
 */
static void close_connection(MYSQL **m)
{
	if (!*m)
		return;
	shutdown(maria.mysql_get_socket(*m), SHUT_RDWR);
	maria.mysql_close(*m);
	*m = NULL;
}

static void set_tls(MYSQL *m, const struct tls_options *tls)
{
	static const enum mysql_option options[PEM_COUNT] = {[PEM_CA] = MYSQL_OPT_SSL_CA,
							     [PEM_CERT] = MYSQL_OPT_SSL_CERT,
							     [PEM_KEY] = MYSQL_OPT_SSL_KEY};
	char path[TLS_PATH_SIZE];

	maria.mysql_options(m, MARIADB_OPT_IO_WAIT, (const void *)wait_for_tls);
	maria.mysql_options(m, MYSQL_OPT_SSL_ENFORCE, &(my_bool){true});
	maria.mysql_options(m, MYSQL_OPT_SSL_VERIFY_SERVER_CERT,
			    &(my_bool){(my_bool)!tls->insecure});
	for (enum tls_pem i = 0; i < PEM_COUNT; i++) {
		const char *file = tls__path(tls, i, path);

		if (file)
			maria.mysql_options(m, options[i], file);
	}
}

/* Connect. Returns NULL with a definite failure in @resp, since nothing was sent. */
static MYSQL *open_connection(const struct sql_login *login, int64_t deadline_ns,
			      struct response *resp)
{
	MYSQL *m = maria.mysql_init(NULL), *done = NULL;
	int want, got, r = 0;

	tls_deadline_ns = deadline_ns;
	maria.mysql_options(m, MYSQL_OPT_NONBLOCK, NULL);
	/* The name localhost would otherwise mean a Unix socket. */
	maria.mysql_options(m, MYSQL_OPT_PROTOCOL, &(unsigned int){MYSQL_PROTOCOL_TCP});
	/* Some versions of the library send a server any local file that it requests. */
	maria.mysql_options(m, MYSQL_OPT_LOCAL_INFILE, &(unsigned int){0});
	if (tls__is_on(login->tls))
		set_tls(m, login->tls);
	sni__begin(LIBRARY_MARIADB, login->tls, login->host);
	want = maria.mysql_real_connect_start(&done, m, tls__host(login->tls, login->host),
					      login->user ? login->user : "root", login->password,
					      login->database, login->port, NULL, 0);
	while (!r && want) {
		r = wait_for(m, want, deadline_ns, &got);
		if (!r)
			want = maria.mysql_real_connect_cont(&done, m, got);
	}
	sni__end();
	/* Unless it verifies certificates, the library accepts a server without TLS. */
	if (!r && done && tls__is_on(login->tls) && !maria.mysql_get_ssl_cipher(m))
		r = -ENOTCONN;
	if (!r && done)
		return m;
	if (!r && clock__now() >= deadline_ns)
		r = -ETIMEDOUT;
	response__errno(resp, r ?: -ECONNREFUSED, false);
	/* The numbers from 2000 to 2999 are errors of the client library. */
	if (!r && maria.mysql_errno(m) / 1000 != 2)
		resp->cause = CAUSE_ERROR_RESPONSE;
	if (!r)
		library__copy_message(maria.mysql_error(m), resp->error, sizeof(resp->error));
	close_connection(&m);
	return NULL;
}

/*
 * Run the statement @text. @ret is its stored result, or NULL if it has none. Returns false with
 * the error in @resp. The caller must then close the connection, unless it expected the server to
 * reject the statement (mysql_errno()).
 */
static bool query(MYSQL *m, const char *text, int64_t deadline_ns, MYSQL_RES **ret,
		  struct response *resp)
{
	MYSQL_RES *res = NULL;
	int failed = 0, want, got = 0, r = 0;
	unsigned int error;

	set_tls_deadline(m, deadline_ns);
	want = maria.mysql_real_query_start(&failed, m, text, strlen(text));
	while (!r && want) {
		r = wait_for(m, want, deadline_ns, &got);
		if (!r)
			want = maria.mysql_real_query_cont(&failed, m, got);
	}
	if (!r && !failed) {
		want = maria.mysql_store_result_start(&res, m);
		while (!r && want) {
			r = wait_for(m, want, deadline_ns, &got);
			if (!r)
				want = maria.mysql_store_result_cont(&res, m, got);
		}
	}
	error = !r && (failed || !res) ? maria.mysql_errno(m) : 0;
	/* 2000 to 2999 are errors of the library itself: the connection broke. */
	if (r || (error >= 2000 && error < 3000)) {
		response__errno(resp, r ?: timed_out_or(-ECONNRESET), true);
		return false;
	}
	if (failed || error) {
		resp->outcome = mysql__outcome(error);
		/* These are ER_OPTION_PREVENTS_STATEMENT, for read_only, and ER_READ_ONLY_MODE. */
		resp->cause =
			error == 1290 || error == 1836 ? CAUSE_READ_ONLY : CAUSE_ERROR_RESPONSE;
		library__copy_message(maria.mysql_error(m), resp->error, sizeof(resp->error));
		return false;
	}
	*ret = res;
	return true;
}

/* --- Galera: the role ------------------------------------------------------------------------- */

struct galera_probe {
	struct role_probe role;
	MYSQL *conn; /* NULL = none */
};

static void galera_close(void *state)
{
	struct galera_probe *p = state;

	close_connection(&p->conn);
}

static int galera_open(void *state, struct error *err)
{
	(void)state;
	return maria__load(err);
}

void galera__variable(const char *name, const char *value, struct galera_status *g)
{
	const struct {
		const char *name;
		char *to;
		size_t size;
	} vars[] = {
		{"wsrep_cluster_status", g->cluster_status, sizeof(g->cluster_status)},
		{"wsrep_ready", g->ready, sizeof(g->ready)},
		{"wsrep_cluster_conf_id", g->conf_id, sizeof(g->conf_id)},
		{"wsrep_local_index", g->local_index, sizeof(g->local_index)},
		{"wsrep_cluster_state_uuid", g->state_uuid, sizeof(g->state_uuid)},
		{"wsrep_local_state_comment", g->state_comment, sizeof(g->state_comment)},
	};

	for (size_t i = 0; name && value && i < ARRAY_SIZE(vars); i++) {
		if (strcmp(name, vars[i].name) != 0)
			continue;
		snprintf(vars[i].to, vars[i].size, "%s", value);
		g->any = true;
	}
}

/* Outside a Primary component the value is 18446744073709551615, which is no epoch. */
static int64_t number(const char *s)
{
	int64_t v = -1;

	value__parse(s, strlen(s), &v);
	return v;
}

void galera__status(const struct galera_status *g, struct sample *s)
{
	if (!g->any || !*g->cluster_status)
		return sample__error(s, "the server has no wsrep_ status: it is not a Galera node");
	/* The server is not synchronized with its component yet, or is in none. */
	if ((!strcmp(g->cluster_status, "Primary") && strcmp(g->ready, "ON") != 0) ||
	    !strcmp(g->cluster_status, "Disconnected")) {
		s->role = PROBE_NONE;
	} else if (!strcmp(g->cluster_status, "Primary")) {
		s->claim = number(g->local_index) == 0;
		s->role = s->claim ? PROBE_LEADER : PROBE_FOLLOWER;
		s->epoch = number(g->conf_id);
	} else if (!strcasecmp(g->cluster_status, "non-Primary")) {
		s->role = PROBE_CANDIDATE; /* It has no quorum, and rejects queries. */
	} else {
		return sample__error(s, "an unknown wsrep_cluster_status `%s`", g->cluster_status);
	}
	snprintf(s->detail, sizeof(s->detail), "%.36s %.30s", g->state_uuid, g->state_comment);
}

static void galera_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct galera_probe *p = state;
	struct sql_login login = sql__probe_login(p->role.config);
	struct galera_status g = {0};
	MYSQL_RES *res = NULL;
	struct response resp = {0};
	MYSQL_ROW row;
	bool ok;

	if (!p->conn)
		p->conn = open_connection(&login, deadline_ns, &resp);
	if (!p->conn)
		return sample__fail(s, resp.cause, "%s", resp.error);
	s->send_ns = clock__now();
	ok = query(p->conn, "SHOW STATUS LIKE 'wsrep\\_%'", deadline_ns, &res, &resp);
	s->recv_ns = clock__now();
	if (!ok) {
		galera_close(p);
		return sample__fail(s, resp.cause, "%s", resp.error);
	}
	while (res && maria.mysql_num_fields(res) >= 2 && (row = maria.mysql_fetch_row(res)))
		galera__variable(row[0], row[1], &g);
	if (res)
		maria.mysql_free_result(res);
	galera__status(&g, s);
}

const struct system system_galera = {
	.name = "galera",
	.role.database = "mysql",
	.role.help =
		"The leader is the first node of each Primary component, so two leaders mean two Primary components. The epoch is wsrep_cluster_conf_id.",
	.role.port = 3306,
	.role.size = sizeof(struct galera_probe),
	.role.open = galera_open,
	.role.query = galera_query,
	.role.queries_server = true,
	.role.close = galera_close,
	.role.options = "port user password database " TLS_KEYS,
	.role.shares_epochs = true,
};

/* --- workloads -------------------------------------------------------------------------------- */

enum { ER_CHECKREAD = 1020, ER_NO_SUCH_TABLE = 1146, ER_LOCK_DEADLOCK = 1213 };

struct mysql {
	struct sql_store sql;
	MYSQL *conn; /* NULL = none */
};

enum outcome mysql__outcome(unsigned int error)
{
	/*
	 * Errors from before a statement began, or after which it was rolled back. After any other
	 * error it may have been committed, as with 1180 (error during commit), 1317 (interrupted),
	 * 1927 (killed) and 1053 (shutdown).
	 */
	static const unsigned int definite_failures[] = {
		1020, /* the row has changed since the last read */
		1040, /* too many connections */
		1044, /* access denied */
		1045, /* access denied */
		1046, /* no database */
		1047, /* Galera: the node is not ready for application use */
		1049, /* unknown database */
		1054, /* unknown column */
		1062, /* duplicate key */
		1064, /* syntax */
		1129, /* the host is blocked */
		1130, /* the host may not connect */
		1142, /* command denied */
		1146, /* no such table */
		1203, /* too many connections of the user */
		1205, /* lock wait timeout */
		1213, /* deadlock; Galera: the certification failed */
		1226, /* the user has exceeded a resource */
		1290, /* --read-only */
		1792, /* a read-only transaction */
		1836, /* read-only mode */
	};

	for (size_t i = 0; i < ARRAY_SIZE(definite_failures); i++)
		if (definite_failures[i] == error)
			return OUTCOME_FAIL;
	return OUTCOME_UNKNOWN;
}

static void disconnect(void *store)
{
	struct mysql *m = store;

	close_connection(&m->conn);
}

static bool ensure_connected(struct mysql *m, struct response *resp)
{
	struct sql_login login = sql__client_login(&m->sql.store.spec);

	if (m->conn && sock__is_idle(maria.mysql_get_socket(m->conn)))
		return true;
	disconnect(m);
	login.database = login.database ? login.database : "test";
	if (sql__may_connect(&m->sql, resp))
		m->conn = open_connection(&login, m->sql.store.deadline_ns, resp);
	/* If this fails, run() closes the connection. */
	if (m->conn)
		sql__set_session(&m->sql, resp);
	return m->conn;
}

static void run(struct sql_store *s, const char *text, struct sql_result *ret,
		struct response *resp)
{
	struct mysql *m = (struct mysql *)s;
	MYSQL_RES *res = NULL;
	MYSQL_ROW row;

	if (!ensure_connected(m, resp))
		return;
	if (!query(m->conn, text, s->store.deadline_ns, &res, resp)) {
		const unsigned int error =
			resp->outcome == OUTCOME_FAIL ? maria.mysql_errno(m->conn) : 0;

		ret->no_table = error == ER_NO_SUCH_TABLE;
		ret->aborted = error == ER_LOCK_DEADLOCK || error == ER_CHECKREAD;
		if (!ret->no_table && !ret->aborted)
			disconnect(m);
	} else if (res) {
		ret->columns = maria.mysql_num_fields(res);
		while ((row = maria.mysql_fetch_row(res)))
			sql__add_row(row[0], ret, resp);
		maria.mysql_free_result(res);
	} else {
		ret->changed = (int64_t)maria.mysql_affected_rows(m->conn);
	}
}

static void mysql_open(void *store)
{
	struct mysql *m = store;

	m->sql.dialect = SQL_MYSQL;
	m->sql.run = run;
}

const struct store_ops store_mysql = {
	.port = 3306,
	.load = maria__load,
	.client_library = LIBRARY_MARIADB,
	.size = sizeof(struct mysql),
	.open = mysql_open,
	.close = disconnect,
	SQL_STORE_OPS,
};

const struct system system_mysql = {
	.name = "mysql",
	.store = &store_mysql,
};
