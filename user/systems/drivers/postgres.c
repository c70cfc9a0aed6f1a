// SPDX-License-Identifier: GPL-2.0-only
/*
 * postgres.c: PostgreSQL, through libpq, which is loaded on demand.
 *
 * The role is queried with pg_is_in_recovery(). The epoch is the timeline that a primary writes to,
 * or that a standby receives. It is missing if the standby receives nothing, or if the user may not
 * see it (it needs pg_read_all_stats).
 *
 * Workloads use the simple protocol. Outside a transaction, the server
 * commits before it sends CommandComplete. synchronous_commit on the server decides how durable a
 * commit is.
 *
 * The settings of a workload are options of the connection, so that they do not change its
 * statements: Pgpool-II sends a query with several statements to the primary, which hides stale
 * reads. Behind a pooler that refuses or ignores options, as PgBouncer does, they precede each
 * transaction instead.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/wait.h"
#include "systems/library.h"
#include "systems/parsers.h"
#include "systems/transport/sock.h"
#include "systems/transport/sql.h"
#include "systems/system.h"

#include <ctype.h>
#include <poll.h>
#include <postgresql/libpq-fe.h>
#include <string.h>

#define PQ_FUNCTIONS(X)         \
	X(PQconnectStartParams) \
	X(PQconnectPoll)        \
	X(PQstatus)             \
	X(PQsocket)             \
	X(PQerrorMessage)       \
	X(PQfinish)             \
	X(PQsetnonblocking)     \
	X(PQsendQuery)          \
	X(PQflush)              \
	X(PQconsumeInput)       \
	X(PQisBusy)             \
	X(PQgetResult)          \
	X(PQresultStatus)       \
	X(PQresultErrorField)   \
	X(PQresultErrorMessage) \
	X(PQntuples)            \
	X(PQnfields)            \
	X(PQgetvalue)           \
	X(PQgetisnull)          \
	X(PQcmdTuples)          \
	X(PQclear)              \
	X(PQsetNoticeProcessor)

LIBRARY_DECLARE(pq, PQ_FUNCTIONS)
LIBRARY_DEFINE(pq, PQ_FUNCTIONS, LIBRARY_PQ)

/* --- the connection: each step has a deadline ------------------------------------------------- */

static int wait_for(const PGconn *conn, short events, int64_t deadline_ns)
{
	int fd = pq.PQsocket(conn), r = fd < 0 ? -ECONNRESET : wait__for(fd, events, deadline_ns);

	return r < 0 ? r : 0;
}

static void ignore_notice(void *arg, const char *message)
{
	(void)arg, (void)message;
}

/*
 * Connect, with @options unless it is NULL. Returns NULL with a definite failure in @resp, since
 * nothing was sent.
 */
static PGconn *open_connection(const struct sql_login *login, const char *options,
			       int64_t deadline_ns, struct response *resp)
{
	static const char *const keywords[] = {
		"host",	   "hostaddr",	       "port",	     "user",	"password",
		"dbname",  "application_name", "gssencmode", "sslmode", "sslrootcert",
		"sslcert", "sslkey",	       "options",    NULL};
	/* This is only for the certificate and for SNI, which opportunistic TLS needs too. */
	const char *host = login->tls && login->tls->host ? login->tls->host : login->host;
	char port[8], paths[PEM_COUNT][TLS_PATH_SIZE];
	const char *values[] = {
		host, login->host, port, login->user ? login->user : "postgres", login->password,
		login->database ? login->database : "postgres",
		/* It would override the option. */
		options && strcasestr(options, "-c application_name=") ? NULL : "chaos", "disable",
		login->tls && login->tls->disabled ? "disable"
		: !tls__is_on(login->tls)	   ? "prefer"
		: login->tls->insecure		   ? "require"
						   : "verify-full",
		tls__path(login->tls, PEM_CA, paths[PEM_CA]),
		tls__path(login->tls, PEM_CERT, paths[PEM_CERT]),
		tls__path(login->tls, PEM_KEY, paths[PEM_KEY]), options, NULL};
	PGconn *conn;
	int r = 0, state = PGRES_POLLING_WRITING;

	snprintf(port, sizeof(port), "%u", login->port);
	conn = pq.PQconnectStartParams(keywords, values, 0);
	if (pq.PQstatus(conn) == CONNECTION_BAD)
		state = PGRES_POLLING_FAILED;
	while (!r && state != PGRES_POLLING_OK && state != PGRES_POLLING_FAILED) {
		r = wait_for(conn, state == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline_ns);
		if (!r)
			state = pq.PQconnectPoll(conn);
	}
	if (!r && state == PGRES_POLLING_OK && !pq.PQsetnonblocking(conn, 1)) {
		pq.PQsetNoticeProcessor(conn, ignore_notice, NULL);
		return conn;
	}
	response__errno(resp, r ?: -ECONNREFUSED, false);
	if (!r)
		library__copy_message(pq.PQerrorMessage(conn), resp->error, sizeof(resp->error));
	pq.PQfinish(conn);
	return NULL;
}

/* Wait until the query was sent and the result can be read without blocking. */
static int pump(PGconn *conn, int64_t deadline_ns)
{
	for (;;) {
		int unsent = pq.PQflush(conn), r;

		if (unsent < 0)
			return -ECONNRESET;
		if (!unsent && !pq.PQisBusy(conn))
			return 0;
		r = wait_for(conn, unsent ? POLLIN | POLLOUT : POLLIN, deadline_ns);
		if (r)
			return r;
		if (!pq.PQconsumeInput(conn))
			return -ECONNRESET;
		/* Check the deadline here too, in case the server sends without a pause. */
		if (clock__now() > deadline_ns)
			return -ETIMEDOUT;
	}
}

/*
 * Run @text, which may have several statements. Returns the result of the last one, even if that is
 * an error; free it with PQclear(). Returns NULL with the error in @resp; the caller must then close
 * the connection with PQfinish().
 */
static PGresult *query(PGconn *conn, const char *text, int64_t deadline_ns, struct response *resp)
{
	PGresult *last = NULL, *next;
	int sent = pq.PQsendQuery(conn, text), r = sent ? 0 : -ECONNRESET;

	while (!r) {
		r = pump(conn, deadline_ns);
		next = r ? NULL : pq.PQgetResult(conn);
		if (!next)
			break;
		pq.PQclear(last);
		last = next;
		/* After COPY, libpq would return the same result for ever. */
		if (pq.PQresultStatus(last) == PGRES_COPY_OUT ||
		    pq.PQresultStatus(last) == PGRES_COPY_IN)
			r = -EPROTO;
	}
	if (!r && last && pq.PQstatus(conn) == CONNECTION_OK)
		return last;
	pq.PQclear(last);
	response__errno(resp, r ?: -ECONNRESET, sent);
	return NULL;
}

/* --- the role --------------------------------------------------------------------------------- */

/*
 * The timeline in the control file is from the last checkpoint, which may be minutes older than a
 * promotion. So read it from the name of the current WAL segment.
 */
static const char role_query[] =
	"SELECT pg_is_in_recovery(), CASE WHEN pg_is_in_recovery() THEN (SELECT received_tli::bigint FROM pg_stat_wal_receiver LIMIT 1) ELSE ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::bigint END, (SELECT sender_host || ':' || sender_port FROM pg_stat_wal_receiver LIMIT 1)";

struct postgres_probe {
	struct role_probe role;
	PGconn *conn; /* NULL = none */
};

static void postgres_close(void *state)
{
	struct postgres_probe *p = state;

	if (p->conn)
		pq.PQfinish(p->conn);
	p->conn = NULL;
}

static int postgres_open(void *state, struct error *err)
{
	(void)state;
	return pq__load(err);
}

void postgres__row(const char *in_recovery, const char *timeline, const char *upstream,
		   struct sample *s)
{
	int64_t v;

	if (!in_recovery || (strcmp(in_recovery, "t") != 0 && strcmp(in_recovery, "f") != 0))
		return sample__error(s, "pg_is_in_recovery() is neither true nor false");
	s->claim = *in_recovery == 'f';
	s->role = s->claim ? PROBE_LEADER : PROBE_FOLLOWER;
	if (timeline && value__parse(timeline, strlen(timeline), &v) && v > 0 && v <= UINT32_MAX)
		s->epoch = v;
	if (upstream && !s->claim && strlen(upstream) < sizeof(s->leader))
		strcpy(s->leader, upstream);
}

static const char *column(const PGresult *res, int i)
{
	return pq.PQgetisnull(res, 0, i) ? NULL : pq.PQgetvalue(res, 0, i);
}

static void postgres_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct postgres_probe *p = state;
	struct sql_login login = sql__probe_login(p->role.config);
	PGresult *res = NULL;
	struct response resp = {0};

	if (!p->conn)
		p->conn = open_connection(&login, NULL, deadline_ns, &resp);
	if (!p->conn)
		return sample__fail(s, resp.cause, "%s", resp.error);
	s->send_ns = clock__now();
	res = query(p->conn, role_query, deadline_ns, &resp);
	s->recv_ns = clock__now();
	if (!res) {
		postgres_close(p);
		return sample__fail(s, resp.cause, "%s", resp.error);
	}
	if (pq.PQresultStatus(res) == PGRES_TUPLES_OK && pq.PQntuples(res) == 1 &&
	    pq.PQnfields(res) == 3) {
		postgres__row(column(res, 0), column(res, 1), column(res, 2), s);
	} else {
		snprintf(resp.error, sizeof(resp.error),
			 "the result is not one row of three columns");
		library__copy_message(pq.PQresultErrorMessage(res), resp.error, sizeof(resp.error));
		sample__fail(s, resp.cause, "%s", resp.error);
	}
	pq.PQclear(res);
}

/* --- workloads -------------------------------------------------------------------------------- */

struct postgres {
	struct sql_store sql;
	PGconn *conn;	    /* NULL = none */
	bool lacks_options; /* they do not reach the server, so each transaction needs the settings */
};

enum outcome postgres__outcome(const char *severity, const char *state)
{
	/*
	 * Classes or codes of errors after which the transaction may have been committed:
	 * connection, statement completion unknown, shutdown, system, internal.
	 */
	static const char *const indeterminate[] = {"08", "40003", "57P01", "57P02", "58", "XX"};

	/* FATAL and PANIC end the session at any point. */
	if (!severity || !state || strlen(state) != 5 || strcmp(severity, "ERROR") != 0)
		return OUTCOME_UNKNOWN;
	for (size_t i = 0; i < ARRAY_SIZE(indeterminate); i++)
		if (!strncmp(state, indeterminate[i], strlen(indeterminate[i])))
			return OUTCOME_UNKNOWN;
	/* After any other ERROR the transaction was rolled back. */
	return OUTCOME_FAIL;
}

static void disconnect(void *store)
{
	struct postgres *p = store;

	if (p->conn)
		pq.PQfinish(p->conn);
	p->conn = NULL;
}

/* If there is unread data after the last statement, the server may have closed the session. */
static bool is_alive(struct postgres *p)
{
	return p->conn && pq.PQstatus(p->conn) == CONNECTION_OK &&
	       sock__is_idle(pq.PQsocket(p->conn));
}

static void parse_result(struct postgres *p, PGresult *res, struct sql_result *ret,
			 struct response *resp)
{
	int status = pq.PQresultStatus(res);
	const char *state, *severity;

	if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) {
		ret->changed = atoll(pq.PQcmdTuples(res));
		ret->columns = (unsigned int)pq.PQnfields(res);
		for (int i = 0; i < pq.PQntuples(res); i++)
			sql__add_row(pq.PQgetvalue(res, i, 0), ret, resp);
		return;
	}
	state = pq.PQresultErrorField(res, PG_DIAG_SQLSTATE);
	severity = pq.PQresultErrorField(res, PG_DIAG_SEVERITY_NONLOCALIZED);
	ret->no_table = state && !strcmp(state, "42P01");
	ret->aborted = state && (!strcmp(state, "40001") || !strcmp(state, "40P01"));
	resp->outcome = postgres__outcome(severity, state);
	/* This is read_only_sql_transaction, with which a standby refuses a write. */
	resp->cause = state && !strcmp(state, "25006") ? CAUSE_READ_ONLY : CAUSE_ERROR_RESPONSE;
	library__copy_message(pq.PQresultErrorMessage(res), resp->error, sizeof(resp->error));
	if (resp->outcome == OUTCOME_UNKNOWN)
		disconnect(p);
}

/* A setting of our own, which shows whether the options have reached the server. */
#define MARKER "chaos.options"

static void add_option(struct text *t, const char *name, const char *value)
{
	text__add(t, " -c %s=", name);
	for (; *value; value++)
		text__add(t, "%s%c", isspace((unsigned char)*value) || *value == '\\' ? "\\" : "",
			  *value);
}

/* Returns the settings of @l as options for the caller to free, or NULL if there are none. */
static char *format_options(const struct workload_login *l)
{
	struct text t = {0};
	char level[SQL_LEVEL_SIZE];

	if (!l->isolation && !l->session.n)
		return NULL;
	/* libpq would use this variable only without other options. */
	text__add(&t, "%s", getenv("PGOPTIONS") ?: "");
	add_option(&t, MARKER, "on");
	for (size_t i = 0; i < l->session.n; i++)
		add_option(&t, l->session.v[i].name, l->session.v[i].value);
	if (l->isolation)
		add_option(&t, "default_transaction_isolation", sql__isolation_level(l, level));
	return t.v;
}

/* Leaves p->conn NULL on failure, which is definite. */
static void connect_client(struct postgres *p, struct response *resp)
{
	const struct store *s = &p->sql.store;
	const struct sql_login login = sql__client_login(&s->spec);
	_cleanup_free_ char *options = p->lacks_options ? NULL : format_options(s->spec.login);
	const struct response before = *resp;
	PGresult *res;

	p->conn = open_connection(&login, options, s->deadline_ns, resp);
	if (!options)
		return;
	if (!p->conn && (strstr(resp->error, "parameter") || strstr(resp->error, "options"))) {
		p->lacks_options = true;
		*resp = before;
		p->conn = open_connection(&login, NULL, s->deadline_ns, resp);
		return;
	}
	if (!p->conn)
		return;
	res = query(p->conn, "SELECT current_setting('" MARKER "', true)", s->deadline_ns, resp);
	if (!res) {
		resp->outcome = OUTCOME_FAIL;
		return disconnect(p);
	}
	p->lacks_options = pq.PQntuples(res) != 1 || strcmp(column(res, 0) ?: "", "on") != 0;
	pq.PQclear(res);
}

static void run(struct sql_store *s, const char *text, struct sql_result *ret,
		struct response *resp)
{
	struct postgres *p = (struct postgres *)s;
	_cleanup_(cleanup_text) struct text sql = {0};
	int64_t deadline_ns = s->store.deadline_ns;
	PGresult *res;

	if (!is_alive(p)) {
		disconnect(p);
		if (sql__may_connect(s, resp))
			connect_client(p, resp);
		if (!p->conn)
			return;
	}
	if (p->lacks_options && !s->in_transaction)
		sql__set_local(s, &sql);
	text__add(&sql, "%s", text);
	res = query(p->conn, sql.v, deadline_ns, resp);
	if (res)
		parse_result(p, res, ret, resp);
	else
		disconnect(p);
	pq.PQclear(res);
}

static void store_open(void *store)
{
	struct postgres *p = store;

	p->sql.dialect = SQL_POSTGRES;
	p->sql.run = run;
}

const struct store_ops store_postgres = {
	.port = 5432,
	.load = pq__load,
	.client_library = LIBRARY_PQ,
	.size = sizeof(struct postgres),
	.open = store_open,
	.close = disconnect,
	SQL_STORE_OPS,
};

const struct system system_postgres = {
	.name = "postgres",
	.role.help = "The leader is a server that is not in recovery. The epoch is the timeline.",
	.role.port = 5432,
	.role.size = sizeof(struct postgres_probe),
	.role.open = postgres_open,
	.role.query = postgres_query,
	.role.queries_server = true,
	.role.close = postgres_close,
	.role.options = "port user password database " TLS_KEYS,
	.role.shares_epochs = true,
	.store = &store_postgres,
};
