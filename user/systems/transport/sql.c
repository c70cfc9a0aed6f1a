// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/sql.h"
#include "lib/cleanup.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define ROWS_MAX_BYTES (4U << 20)

/* The syntax that differs between SQL dialects. */
static const struct dialect {
	const char *tables[2];
	const char *show;	  /* before the name of a variable */
	const char *variables[8]; /* those that decide what a commit or a read guarantees */
	const char *create, *ignore_conflict; /* INSERT a row, unless the key exists */
	const char *replace;		      /* INSERT a row, or change the one that exists */
	const char *incremented;	      /* the old value + 1 */
	const char *returning;		      /* the new value */
} dialects[] = {
	[SQL_POSTGRES] =
		{
			.tables =
				{"CREATE TABLE IF NOT EXISTS chaos_data (workload varchar(200), k bigint, v bigint, PRIMARY KEY (workload, k))",
				 "CREATE TABLE IF NOT EXISTS chaos_queue (id bigserial PRIMARY KEY, workload varchar(200), v bigint)"},
			.show = "SHOW ",
			.variables = {"transaction_isolation", "synchronous_commit",
				      "synchronous_standby_names", "fsync"},
			.create = "INSERT INTO",
			.ignore_conflict = " ON CONFLICT DO NOTHING",
			.replace = "ON CONFLICT (workload, k) DO UPDATE SET",
			.incremented = "chaos_data.v + 1",
			.returning = " RETURNING v",
		},
	[SQL_MYSQL] =
		{
			.tables =
				{"CREATE TABLE IF NOT EXISTS chaos_data (workload varchar(200), k bigint, v bigint, PRIMARY KEY (workload, k))",
				 "CREATE TABLE IF NOT EXISTS chaos_queue (id bigint AUTO_INCREMENT PRIMARY KEY, workload varchar(200), v bigint)"},
			.show = "SELECT @@",
			.variables = {"transaction_isolation", "tx_isolation",
				      "innodb_flush_log_at_trx_commit", "sync_binlog",
				      "rpl_semi_sync_master_enabled", "wsrep_sync_wait",
				      "default_storage_engine"},
			.create = "INSERT IGNORE INTO",
			.ignore_conflict = "",
			.replace = "ON DUPLICATE KEY UPDATE",
			.incremented = "v + 1",
			.returning = "",
		},
};

/* Make @name safe for a string in SQL. Names of workloads have only letters, digits and - _ . : */
static const char *quoted(const char *name, char buf[201])
{
	snprintf(buf, 201, "%s", name);
	for (char *c = buf; (c = strpbrk(c, "'\\"));)
		*c = '_';
	return buf;
}

void sql__statement(enum sql_dialect dialect, const char *workload, const struct request *rq,
		    char ret[SQL_TEXT])
{
	const struct dialect *d = &dialects[dialect];
	const bool is_set = rq->action == ACTION_ADD || rq->action == ACTION_FIND;
	const int64_t key = is_set ? rq->value : rq->key, value = rq->value;
	char name[201];

	quoted(workload, name);
	if (rq->action == ACTION_ADD || (rq->action == ACTION_CAS && rq->expect == NO_VALUE))
		snprintf(ret, SQL_TEXT,
			 "%s chaos_data (workload, k, v) VALUES ('%s', %" PRId64 ", %" PRId64 ")%s",
			 d->create, name, key, value, d->ignore_conflict);
	else if (rq->action == ACTION_CAS)
		snprintf(ret, SQL_TEXT,
			 "UPDATE chaos_data SET v = %" PRId64
			 " WHERE workload = '%s' AND k = %" PRId64 " AND v = %" PRId64,
			 value, name, key, rq->expect);
	else if (rq->action == ACTION_WRITE)
		snprintf(ret, SQL_TEXT,
			 "INSERT INTO chaos_data (workload, k, v) VALUES ('%s', %" PRId64
			 ", %" PRId64 ") %s v = %" PRId64,
			 name, key, value, d->replace, value);
	else if (rq->action == ACTION_INC)
		snprintf(ret, SQL_TEXT,
			 "INSERT INTO chaos_data (workload, k, v) VALUES ('%s', 0, 1) %s v = %s%s",
			 name, d->replace, d->incremented, d->returning);
	else if (rq->action == ACTION_PUSH)
		snprintf(ret, SQL_TEXT,
			 "INSERT INTO chaos_queue (workload, v) VALUES ('%s', %" PRId64 ")", name,
			 value);
	else if (rq->object == OBJECT_BANK)
		snprintf(ret, SQL_TEXT, "SELECT SUM(v) FROM chaos_data WHERE workload = '%s'",
			 name);
	else if (rq->action == ACTION_POP && dialect == SQL_POSTGRES)
		snprintf(
			ret, SQL_TEXT,
			"DELETE FROM chaos_queue WHERE id = (SELECT id FROM chaos_queue WHERE workload = '%s' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING v",
			name);
	else if (rq->action == ACTION_POP) /* see delete_first() */
		snprintf(
			ret, SQL_TEXT,
			"SELECT v FROM chaos_queue WHERE workload = '%s' ORDER BY id LIMIT 1 FOR UPDATE",
			name);
	else
		snprintf(ret, SQL_TEXT,
			 "SELECT v FROM chaos_data WHERE workload = '%s' AND k = %" PRId64, name,
			 key);
}

void sql__add_row(const char *text, struct sql_result *res, struct response *resp)
{
	const bool minus = res->is_signed && text && *text == '-';
	int64_t v;

	if (res->rows && res->rows->n > ROWS_MAX_BYTES)
		return response__errno(resp, -EMSGSIZE, true);
	if (res->rows)
		text__add(res->rows, "%s\n", text ?: "");
	if (!text || !value__parse(text + minus, strlen(text + minus), &v)) {
		if (res->all)
			res->all->invalid++;
		return;
	}
	resp->found = true;
	resp->value = minus ? -v : v;
	if (res->all && values__add(res->all, v))
		response__errno(resp, -EMSGSIZE, true);
}

bool sql__may_connect(const struct sql_store *s, struct response *resp)
{
	if (s->in_transaction)
		response__errno(resp, -ECONNRESET, false);
	return !s->in_transaction;
}

/* Run the statement @fmt, unless an earlier one has left an error in @resp. */
__attribute__((format(printf, 4, 5))) static void step(struct sql_store *s, struct sql_result *res,
						       struct response *resp, const char *fmt, ...)
{
	char sql[SQL_TEXT];
	va_list ap;

	if (resp->outcome != OUTCOME_OK)
		return;
	va_start(ap, fmt);
	vsnprintf(sql, sizeof(sql), fmt, ap);
	va_end(ap);
	s->run(s, sql, res, resp);
}

/* The default engine applies only to new tables, but those of an earlier run may be there. */
static void check_engine(struct sql_store *s, struct response *resp)
{
	struct sql_result res = {0};

	step(s, &res, resp,
	     "SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name IN ('chaos_data', 'chaos_queue') AND engine != @@default_storage_engine");
	if (resp->outcome != OUTCOME_OK || !resp->found)
		return;
	response__error(resp, OUTCOME_FAIL,
			"chaos_data or chaos_queue exists with another storage engine; drop both");
	s->store.ops->close(s);
}

const char *sql__isolation_level(const struct workload_login *l, char buf[SQL_LEVEL_SIZE])
{
	snprintf(buf, SQL_LEVEL_SIZE, "%s", l->isolation);
	for (char *c = buf; (c = strchr(c, '_'));)
		*c = ' ';
	return buf;
}

void sql__set_session(struct sql_store *s, struct response *resp)
{
	const struct workload_login *l = s->store.spec.login;
	struct sql_result res = {0};
	char level[SQL_LEVEL_SIZE];

	/* Without autocommit, a server would acknowledge each statement and never commit it. */
	step(s, &res, resp, "SET SESSION autocommit = 1");
	if (l->isolation)
		step(s, &res, resp, "SET SESSION TRANSACTION ISOLATION LEVEL %s",
		     sql__isolation_level(l, level));
	for (size_t i = 0; i < l->session.n; i++) {
		const struct setting *x = &l->session.v[i];
		/* MySQL refuses a number in quotes. */
		const char *quote =
			*x->value && !x->value[strspn(x->value, "0123456789.-")] ? "" : "'";

		step(s, &res, resp, "SET SESSION %s = %s%s%s", x->name, quote, x->value, quote);
		if (!strcasecmp(x->name, "default_storage_engine"))
			check_engine(s, resp);
	}
	if (resp->outcome != OUTCOME_OK)
		resp->outcome = OUTCOME_FAIL;
}

void sql__set_local(const struct sql_store *s, struct text *ret)
{
	const struct workload_login *l = s->store.spec.login;
	char level[SQL_LEVEL_SIZE];

	/* The transaction has begun, so defaults would come too late. No query may precede these. */
	for (const struct setting *x = l->session.v; x && x < l->session.v + l->session.n; x++)
		if (!strncasecmp(x->name, "default_transaction_", strlen("default_transaction_")))
			text__add(ret, "SET LOCAL %s = '%s'; ", x->name + strlen("default_"),
				  x->value);
	if (l->isolation)
		text__add(ret, "SET TRANSACTION ISOLATION LEVEL %s; ",
			  sql__isolation_level(l, level));
	/* SET would take a list such as 'app, public' for one name. */
	for (const struct setting *x = l->session.v; x && x < l->session.v + l->session.n; x++)
		text__add(ret, "SELECT set_config('%s', '%s', true); ", x->name, x->value);
}

/* Returns false if the server did not respond. A variable that it does not have is skipped. */
static bool add_variable(struct sql_store *s, const char *name, enum setting_source source,
			 struct settings *ret)
{
	_cleanup_(cleanup_text) struct text value = {0};
	struct response resp = {0};

	step(s, &(struct sql_result){.rows = &value}, &resp, "%s%s", dialects[s->dialect].show,
	     name);
	if (resp.outcome == OUTCOME_OK && value.n)
		settings__add(ret, name, source, "%.*s", (int)value.n - 1, value.v);
	return resp.outcome == OUTCOME_OK || resp.cause == CAUSE_ERROR_RESPONSE;
}

/* All values are those that the server reports for a session like that of a client. */
bool sql__settings(void *store, struct settings *ret)
{
	struct sql_store *s = store;
	const struct workload_login *l = s->store.spec.login;
	struct response resp = {0};
	bool ok;

	step(s, &(struct sql_result){0}, &resp, "SELECT 1");
	ok = resp.outcome == OUTCOME_OK;
	for (size_t i = 0; ok && i < l->session.n; i++)
		ok = add_variable(s, l->session.v[i].name, SETTING_FILE, ret);
	for (const char *const *name = dialects[s->dialect].variables; ok && *name; name++)
		ok = add_variable(s, *name,
				  l->isolation && strstr(*name, "isolation") ? SETTING_FILE
									     : SETTING_SERVER,
				  ret);
	if (s->dialect == SQL_MYSQL)
		settings__add(ret, "autocommit", SETTING_DRIVER, "1");
	return ok;
}

/*
 * If two clients race to create the tables, they exist by the time that one fails. Returns the
 * response to the last statement.
 */
static struct response create_tables(struct sql_store *s)
{
	struct sql_result res = {0};
	struct response resp;

	for (size_t i = 0; i < ARRAY_SIZE(dialects->tables); i++) {
		resp = (struct response){.value = NO_VALUE};
		s->run(s, dialects[s->dialect].tables[i], &res, &resp);
	}
	return resp;
}

/* A replica that does not have the tables yet refuses a write as usual. */
static void respond_as_replica(const struct response *created, const struct sql_result *res,
			       struct response *resp)
{
	if (res->no_table && created->cause == CAUSE_READ_ONLY)
		*resp = *created;
}

/* --- a bank ----------------------------------------------------------------------------------- */

/* Create the accounts if there are none, in one statement, so that no read sees only some. */
static void create_accounts(struct sql_store *s, const char *name, struct sql_result *res,
			    struct response *resp)
{
	const struct dialect *d = &dialects[s->dialect];
	_cleanup_(cleanup_text) struct text sql = {0};

	step(s, res, resp, "SELECT SUM(v) FROM chaos_data WHERE workload = '%s'", name);
	if (resp->outcome != OUTCOME_OK || resp->found)
		return;
	text__add(&sql, "%s chaos_data (workload, k, v) VALUES ", d->create);
	for (unsigned int k = 0; k < s->store.spec.accounts; k++)
		text__add(&sql, "%s('%s', %u, %u)", k ? ", " : "", name, k, s->store.spec.balance);
	text__add(&sql, "%s", d->ignore_conflict);
	s->run(s, sql.v, res, resp);
	if (resp->outcome != OUTCOME_OK)
		resp->outcome = OUTCOME_FAIL; /* The transfer itself has not begun. */
}

/*
 * Read both balances and write the new ones, as an application does. Only the isolation level then
 * keeps concurrent transfers from overwriting each other. Returns false if an account is missing.
 */
static bool try_transfer(struct sql_store *s, const char *name, const struct request *rq,
			 struct sql_result *res, struct response *resp)
{
	const unsigned int keys[] = {rq->key, rq->to_key};
	struct response ignored = {0};
	int64_t balances[2];
	bool missing = false;

	res->is_signed = true;
	step(s, res, resp, "START TRANSACTION");
	s->in_transaction = true;
	for (size_t i = 0; i < 2; i++) {
		resp->found = false;
		step(s, res, resp, "SELECT v FROM chaos_data WHERE workload = '%s' AND k = %u",
		     name, keys[i]);
		balances[i] = resp->value + (i ? rq->value : -rq->value);
		if (resp->outcome == OUTCOME_OK && !resp->found) {
			response__error(resp, OUTCOME_FAIL, "account %u does not exist", keys[i]);
			missing = true;
		}
	}
	if (resp->outcome == OUTCOME_OK && balances[0] < 0)
		response__conflict(resp, "the balance is too low");
	/* The lower account is first, so that the locks of two updates cannot deadlock. */
	for (size_t n = 0, i = keys[1] < keys[0]; n < 2; n++, i = !i)
		step(s, res, resp,
		     "UPDATE chaos_data SET v = %" PRId64 " WHERE workload = '%s' AND k = %u",
		     balances[i], name, keys[i]);
	if (resp->outcome == OUTCOME_OK) {
		step(s, res, resp, "COMMIT");
	} else {
		resp->outcome = OUTCOME_FAIL; /* It was not committed, whatever has happened. */
		step(s, &(struct sql_result){0}, &ignored, "ROLLBACK");
		if (ignored.outcome != OUTCOME_OK)
			s->store.ops->close(s);
	}
	s->in_transaction = false;
	return !missing && !res->no_table;
}

/* The accounts may not have reached a replica yet. It would have refused the transfer anyway. */
static void refuse_as_replica(struct sql_store *s, bool no_table, struct response *resp)
{
	struct response write = no_table ? create_tables(s) : (struct response){0};

	if (!no_table)
		step(s, &(struct sql_result){0}, &write, "UPDATE chaos_data SET v = v WHERE 1 = 0");
	if (write.cause == CAUSE_READ_ONLY)
		*resp = write;
}

static void transfer(struct sql_store *s, const struct request *rq, struct response *resp)
{
	struct sql_result res = {0};
	char name[201];
	const bool found = try_transfer(s, quoted(s->store.spec.name, name), rq, &res, resp);

	if (!found && rq->accounts_exist) {
		refuse_as_replica(s, res.no_table, resp);
	} else if (!found) {
		const struct response created =
			res.no_table ? create_tables(s) : (struct response){0};

		res = (struct sql_result){0};
		*resp = (struct response){.value = NO_VALUE};
		create_accounts(s, name, &res, resp);
		if (resp->outcome == OUTCOME_OK)
			try_transfer(s, name, rq, &res, resp);
		respond_as_replica(&created, &res, resp);
	}
	/* The server works as it should if it aborts one of two transactions that conflict. */
	if (res.aborted)
		resp->cause = CAUSE_CONFLICT;
}

/* --- the store -------------------------------------------------------------------------------- */

/*
 * MySQL has no DELETE ... RETURNING. So @select has only read the first value of the queue, which
 * belongs to the client that deletes it. If another one was faster, this tries the next value.
 */
static void delete_first(struct sql_store *s, const char *select, struct sql_result *res,
			 struct response *resp)
{
	char name[201];

	while (resp->outcome == OUTCOME_OK && resp->found) {
		step(s, res, resp,
		     "DELETE FROM chaos_queue WHERE workload = '%s' AND v = %" PRId64
		     " ORDER BY id LIMIT 1",
		     quoted(s->store.spec.name, name), resp->value);
		if (resp->outcome != OUTCOME_OK || res->changed)
			break;
		*resp = (struct response){.value = NO_VALUE};
		s->run(s, select, res, resp);
	}
	if (resp->outcome != OUTCOME_OK)
		resp->value = NO_VALUE;
}

/* The weights make a transfer between any two accounts change the sum. */
static void read_checksum(struct sql_store *s, struct response *resp)
{
	struct sql_result res = {.is_signed = true};
	struct response sum = {.value = NO_VALUE};
	char name[201];

	step(s, &res, &sum,
	     "SELECT SUM(MOD(v, 65521) * MOD(k * k * k, 65519)) FROM chaos_data WHERE workload = '%s'",
	     quoted(s->store.spec.name, name));
	if (sum.outcome != OUTCOME_OK)
		*resp = sum;
	else
		resp->checksum = (uint32_t)sum.value ?: 1;
}

void sql__execute(void *store, const struct request *rq, struct response *resp)
{
	struct sql_store *s = store;
	struct sql_result res = {.is_signed = rq->object == OBJECT_BANK};
	char sql[SQL_TEXT];

	if (rq->action == ACTION_TRANSFER)
		return transfer(s, rq, resp);
	sql__statement(s->dialect, s->store.spec.name, rq, sql);
	s->run(s, sql, &res, resp);
	if (res.no_table && (rq->action == ACTION_READ || rq->action == ACTION_FIND)) {
		/* An administrator could create the tables even on a replica, and so break it. */
		*resp = (struct response){.value = NO_VALUE};
	} else if (res.no_table) {
		const struct response created = create_tables(s);

		/* The statement had no effect, so it can be retried. */
		res = (struct sql_result){0};
		*resp = (struct response){.value = NO_VALUE};
		s->run(s, sql, &res, resp);
		respond_as_replica(&created, &res, resp);
	}
	if (rq->object == OBJECT_BANK && s->store.draining && resp->outcome == OUTCOME_OK &&
	    resp->found)
		read_checksum(s, resp);
	if (rq->action == ACTION_POP && s->dialect == SQL_MYSQL)
		delete_first(s, sql, &res, resp);
	if (rq->action == ACTION_CAS && resp->outcome == OUTCOME_OK && !res.changed)
		response__conflict(resp, REFUSED_CAS_MISMATCH);
	if (res.aborted)
		resp->cause = CAUSE_CONFLICT;
	/* A definite failure would tell the checker that the key had another value. */
	if (res.aborted && rq->action == ACTION_CAS)
		resp->outcome = OUTCOME_UNKNOWN;
}

void sql__list(void *store, struct values *ret, struct response *resp)
{
	struct sql_store *s = store;
	struct sql_result res = {.all = ret};
	char sql[SQL_TEXT], name[201];

	/* Without a limit of its own, MySQL's sql_select_limit would apply. */
	snprintf(sql, sizeof(sql), "SELECT v FROM chaos_%s WHERE workload = '%s' LIMIT %" PRId64,
		 s->store.spec.object == OBJECT_QUEUE ? "queue" : "data",
		 quoted(s->store.spec.name, name), INT64_MAX);
	s->run(s, sql, &res, resp);
	if (res.no_table)
		resp->outcome = OUTCOME_OK;
}

struct sql_login sql__probe_login(const struct probe_config *c)
{
	return (struct sql_login){c->ip, c->port, c->user, c->password, c->database, &c->tls};
}

struct sql_login sql__client_login(const struct store_spec *spec)
{
	const struct workload_login *l = spec->login;

	return (struct sql_login){spec->ip,    spec->port,  l->user,
				  l->password, l->database, spec->tls};
}
