// SPDX-License-Identifier: GPL-2.0-only
/*
 * zookeeper_workload.c: workloads of ZooKeeper, through its multi-threaded C client, which is
 * loaded on demand. A set is the children of /chaos-NAME, register K is /chaos-NAME-K, and a
 * counter is /chaos-NAME-0. A compare-and-set uses the version that it read before. Reads are plain
 * reads, which a server serves from its local state. With `consistency: sync`, and in the final
 * read of a set, sync comes first. Debian builds this client without TLS.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/library.h"
#include "systems/parsers.h"
#include "systems/transport/sock.h"
#include "systems/system.h"

#include <inttypes.h>
#include <pthread.h>
#include <string.h>
#include <zookeeper/zookeeper.h>

#define FUNCTIONS(X)           \
	X(zookeeper_init)      \
	X(zookeeper_close)     \
	X(zoo_add_auth)        \
	X(zoo_state)           \
	X(zoo_recv_timeout)    \
	X(zoo_set_debug_level) \
	X(zoo_acreate)         \
	X(zoo_aset)            \
	X(zoo_aget)            \
	X(zoo_async)           \
	X(zoo_aget_children)   \
	X(zerror)

LIBRARY_DECLARE(zk, FUNCTIONS)
LIBRARY_DEFINE(zk, FUNCTIONS, LIBRARY_ZOOKEEPER)

/*
 * Copies of ZOO_..._STATE and ZOO_PERM_ALL. Those are variables in the library, which is not
 * linked.
 */
enum { STATE_EXPIRED = -112, STATE_AUTH_FAILED = -113, STATE_CONNECTED = 3, PERM_ALL = 0x1f };

/*
 * A server has no default session timeout: it limits the one that the client requests. After two
 * thirds of it without a response, the client reconnects.
 */
#define DEFAULT_SESSION_MS 4000
#define PATH_SIZE 320

struct zookeeper {
	struct store store;
	zhandle_t *handle; /* NULL = none */
	char path[256];
	/* signalled by the watcher */
	pthread_mutex_t lock;
	pthread_cond_t changed;
};

/* The result of a request. */
struct zookeeper_result {
	int rc;
	bool has_value, too_many;
	int64_t value;
	int32_t version;
	struct values values;
};

/* One request. The caller and the completion both use it; the last one frees it. */
struct zookeeper_call {
	pthread_mutex_t lock;
	pthread_cond_t cond;
	bool done, abandoned;
	struct zookeeper_result result;
};

/* --- parsers ---------------------------------------------------------------------------------- */

enum outcome zookeeper__outcome(int rc)
{
	if (rc == ZOK)
		return OUTCOME_OK;
	/* The server refused before it proposed anything to the others. */
	if (rc < ZAPIERROR && rc != ZSESSIONEXPIRED && rc != ZCLOSING)
		return OUTCOME_FAIL;
	/* Errors of the client: the connection or session was lost during the request. */
	return OUTCOME_UNKNOWN;
}

/* --- requests --------------------------------------------------------------------------------- */

static struct zookeeper_call *call_new(void)
{
	struct zookeeper_call *c = xcalloc(1, sizeof(*c));

	pthread_mutex_init(&c->lock, NULL);
	clock__cond_init(&c->cond);
	return c;
}

static void call_free(struct zookeeper_call *c)
{
	pthread_mutex_destroy(&c->lock);
	pthread_cond_destroy(&c->cond);
	values__reset(&c->result.values);
	free(c);
}

/* Called in the library's thread. */
static void complete(struct zookeeper_call *c, int rc)
{
	bool last;

	pthread_mutex_lock(&c->lock);
	last = c->abandoned;
	c->result.rc = rc;
	c->done = true;
	pthread_cond_signal(&c->cond);
	pthread_mutex_unlock(&c->lock);
	if (last)
		call_free(c);
}

static void stat_done(int rc, const struct Stat *stat, const void *arg)
{
	(void)stat;
	complete((void *)arg, rc);
}

static void string_done(int rc, const char *s, const void *arg)
{
	(void)s;
	complete((void *)arg, rc);
}

static void data_done(int rc, const char *data, int len, const struct Stat *stat, const void *arg)
{
	struct zookeeper_call *c = (void *)arg;

	if (rc == ZOK && stat)
		c->result.version = stat->version;
	if (rc == ZOK && data && len > 0)
		c->result.has_value = value__parse(data, (size_t)len, &c->result.value);
	complete(c, rc);
}

static void strings_done(int rc, const struct String_vector *s, const void *arg)
{
	struct zookeeper_call *c = (void *)arg;
	int64_t v;

	for (int32_t i = 0; rc == ZOK && s && i < s->count && !c->result.too_many; i++)
		if (value__parse(s->data[i], strlen(s->data[i]), &v))
			c->result.too_many = values__add(&c->result.values, v);
	complete(c, rc);
}

/*
 * Wait for the response to a request, and free @c. @rc is the result of submitting it. Sets @resp, and
 * stores the data in @ret, which may be NULL. Returns the return code of the response, or 1 if
 * there is none.
 */
static int finish(struct zookeeper *z, struct zookeeper_call *c, int rc,
		  struct zookeeper_result *ret, struct response *resp)
{
	struct timespec until = ns_timespec(z->store.deadline_ns);
	struct zookeeper_result got;
	bool late;

	*resp = (struct response){.value = NO_VALUE};
	if (rc != ZOK) {
		/* It was not submitted, so there will be no completion. */
		call_free(c);
		response__errno(resp, -ENOTCONN, false);
		return 1;
	}
	pthread_mutex_lock(&c->lock);
	while (!c->done && !pthread_cond_timedwait(&c->cond, &c->lock, &until))
		;
	late = c->abandoned = !c->done;
	pthread_mutex_unlock(&c->lock);
	if (late) {
		response__errno(resp, -ETIMEDOUT, true);
		return 1; /* the completion frees it */
	}
	got = c->result;
	if (got.rc != ZOK)
		response__fail(resp, zookeeper__outcome(got.rc),
			       zookeeper__outcome(got.rc) == OUTCOME_UNKNOWN ? CAUSE_CONNECTION
									     : CAUSE_ERROR_RESPONSE,
			       "%s", zk.zerror(got.rc));
	if (ret) {
		*ret = got;
		c->result.values = (struct values){0};
	}
	call_free(c);
	return got.rc;
}

static struct ACL open_acl[] = {{PERM_ALL, {(char *)"world", (char *)"anyone"}}};
static const struct ACL_vector acls = {1, open_acl};

static int create(struct zookeeper *z, const char *path, const char *text, struct response *resp)
{
	struct zookeeper_call *c = call_new();
	int rc = zk.zoo_acreate(z->handle, path, text, (int)strlen(text), &acls, 0, string_done, c);

	return finish(z, c, rc, NULL, resp);
}

static int set(struct zookeeper *z, const char *path, const char *text, int32_t version,
	       struct response *resp)
{
	struct zookeeper_call *c = call_new();
	int rc = zk.zoo_aset(z->handle, path, text, (int)strlen(text), version, stat_done, c);

	return finish(z, c, rc, NULL, resp);
}

static int get(struct zookeeper *z, const char *path, struct zookeeper_result *ret,
	       struct response *resp)
{
	struct zookeeper_call *c = call_new();

	return finish(z, c, zk.zoo_aget(z->handle, path, 0, data_done, c), ret, resp);
}

/* --- the session ------------------------------------------------------------------------------ */

static void on_change(zhandle_t *h, int type, int state, const char *path, void *arg)
{
	struct zookeeper *z = arg;

	(void)h, (void)type, (void)state, (void)path;
	pthread_mutex_lock(&z->lock);
	pthread_cond_broadcast(&z->changed);
	pthread_mutex_unlock(&z->lock);
}

static void disconnect(struct zookeeper *z)
{
	if (z->handle)
		zk.zookeeper_close(z->handle);
	z->handle = NULL;
}

/* The library sends the credentials first on each connection of the session. */
static void add_credentials(struct zookeeper *z)
{
	const struct workload_login *l = z->store.spec.login;
	_cleanup_free_ char *text = xasprintf("%s:%s", l->user, l->password ?: "");

	zk.zoo_add_auth(z->handle, "digest", text, (int)strlen(text), NULL, NULL);
}

static int requested_session_ms(const struct zookeeper *z)
{
	return (int)(z->store.spec.session_timeout_ns / NS_PER_MS) ?: DEFAULT_SESSION_MS;
}

/* Wait for a connection first, or the library would queue the request and send it too late. */
static bool ensure_connected(struct zookeeper *z, struct response *resp)
{
	int state = z->handle ? zk.zoo_state(z->handle) : STATE_EXPIRED, r = 0;
	struct timespec until = ns_timespec(z->store.deadline_ns);
	char host[SOCK_ADDRESS_SIZE];

	if (state == STATE_EXPIRED || state == STATE_AUTH_FAILED) {
		disconnect(z);
		sock__address(z->store.spec.ip, z->store.spec.port, host);
		z->handle = zk.zookeeper_init(host, on_change, requested_session_ms(z), NULL, z, 0);
		if (z->handle && z->store.spec.login->user)
			add_credentials(z);
	}
	if (!z->handle) {
		response__errno(resp, -errno, false);
		return false;
	}
	pthread_mutex_lock(&z->lock);
	while (zk.zoo_state(z->handle) != STATE_CONNECTED && !r)
		r = pthread_cond_timedwait(&z->changed, &z->lock, &until);
	pthread_mutex_unlock(&z->lock);
	if (r)
		response__errno(resp, -r, false);
	return !r;
}

/* --- operations ------------------------------------------------------------------------------- */

/* Add to the set. */
static void add(struct zookeeper *z, const char *path, struct response *resp)
{
	int rc = create(z, path, "", resp);

	if (rc == ZNONODE) {
		create(z, z->path, "", resp);
		rc = create(z, path, "", resp);
	}
	/* The znode may already exist, from an earlier attempt whose response was lost. */
	if (rc == ZNODEEXISTS)
		resp->outcome = OUTCOME_OK;
}

static void write_key(struct zookeeper *z, const char *path, const char *text,
		      struct response *resp)
{
	int rc = set(z, path, text, -1, resp);

	if (rc == ZNONODE)
		rc = create(z, path, text, resp);
	if (rc == ZNODEEXISTS)
		set(z, path, text, -1, resp);
}

/* Wait until the server has all that the leader had committed. */
static int sync_with_leader(struct zookeeper *z, struct response *resp)
{
	struct zookeeper_call *c = call_new();

	return finish(z, c, zk.zoo_async(z->handle, z->path, string_done, c), NULL, resp);
}

static bool syncs(const struct zookeeper *z)
{
	return !strcmp(z->store.spec.login->consistency ?: "", "sync");
}

static void read_key(struct zookeeper *z, const char *path, struct response *resp)
{
	struct zookeeper_result got = {0};
	int rc = get(z, path, &got, resp);

	resp->found = rc == ZOK;
	if (rc == ZNONODE)
		resp->outcome = OUTCOME_OK;
	else if (rc == ZOK && got.has_value)
		resp->value = got.value;
	else if (rc == ZOK && z->store.spec.object != OBJECT_SET)
		response__errno(resp, -EPROTO, true);
}

static void cas(struct zookeeper *z, const char *path, const char *text, int64_t expect,
		struct response *resp)
{
	struct zookeeper_result got = {0};
	int rc;

	if (expect == NO_VALUE) {
		if (create(z, path, text, resp) == ZNODEEXISTS)
			response__conflict(resp, REFUSED_CAS_MISMATCH);
		return;
	}
	rc = get(z, path, &got, resp);
	if (rc != ZOK && rc != ZNONODE)
		resp->outcome = OUTCOME_FAIL; /* only the read has failed: nothing was written */
	else if (rc == ZNONODE || !got.has_value || got.value != expect ||
		 set(z, path, text, got.version, resp) == ZBADVERSION)
		response__conflict(resp, REFUSED_CAS_MISMATCH);
}

static void increment(struct zookeeper *z, const char *path, struct response *resp)
{
	struct zookeeper_result got = {0};
	char text[24];
	int rc = get(z, path, &got, resp);

	if (rc != ZOK && rc != ZNONODE) {
		resp->outcome = OUTCOME_FAIL;
		return;
	}
	got.value = rc == ZOK && got.has_value ? got.value + 1 : 1;
	snprintf(text, sizeof(text), "%" PRId64, got.value);
	rc = rc == ZNONODE ? create(z, path, text, resp) : set(z, path, text, got.version, resp);
	if (rc == ZBADVERSION || rc == ZNODEEXISTS)
		response__conflict(resp, REFUSED_CHANGED);
	if (rc == ZOK)
		resp->value = got.value;
}

static void zookeeper_execute(void *store, const struct request *rq, struct response *resp)
{
	bool is_set = rq->object == OBJECT_SET;
	struct zookeeper *z = store;
	char path[PATH_SIZE], text[24];

	if (!ensure_connected(z, resp))
		return;
	snprintf(path, sizeof(path), "%s%c%" PRId64, z->path, is_set ? '/' : '-',
		 is_set ? rq->value : rq->key);
	snprintf(text, sizeof(text), "%" PRId64, rq->value);
	if (rq->action == ACTION_ADD)
		add(z, path, resp);
	else if (rq->action == ACTION_WRITE)
		write_key(z, path, text, resp);
	else if (rq->action == ACTION_CAS)
		cas(z, path, text, rq->expect, resp);
	else if (rq->action == ACTION_INC)
		increment(z, path, resp);
	else if (!syncs(z) || sync_with_leader(z, resp) == ZOK)
		read_key(z, path, resp);
}

static void zookeeper_list(void *store, struct values *ret, struct response *resp)
{
	struct zookeeper *z = store;
	struct zookeeper_result got = {0};
	struct zookeeper_call *c;
	int rc;

	if (!ensure_connected(z, resp))
		return;
	rc = sync_with_leader(z, resp);
	if (rc == ZOK) {
		c = call_new();
		rc = finish(z, c, zk.zoo_aget_children(z->handle, z->path, 0, strings_done, c),
			    &got, resp);
		*ret = got.values;
	}
	if (rc == ZNONODE)
		resp->outcome = OUTCOME_OK;
	if (got.too_many)
		response__error(resp, OUTCOME_UNKNOWN, "too many children");
}

/* --- the store -------------------------------------------------------------------------------- */

static int load(struct error *err)
{
	int r = zk__load(err);

	if (!r)
		zk.zoo_set_debug_level(0); /* otherwise it logs to stderr */
	return r;
}

static bool zookeeper_settings(void *store, struct settings *ret)
{
	struct zookeeper *z = store;
	struct response resp = {0};

	settings__add_option(ret, "consistency", z->store.spec.login->consistency, "default");
	settings__add(ret, "requested session timeout",
		      z->store.spec.session_timeout_ns ? SETTING_FILE : SETTING_DRIVER, "%d ms",
		      requested_session_ms(z));
	if (!ensure_connected(z, &resp))
		return false;
	settings__add(ret, "negotiated session timeout", SETTING_SERVER, "%d ms",
		      zk.zoo_recv_timeout(z->handle));
	return true;
}

static void zookeeper_open(void *store)
{
	struct zookeeper *z = store;

	snprintf(z->path, sizeof(z->path), "/chaos-%.240s", z->store.spec.name);
	pthread_mutex_init(&z->lock, NULL);
	clock__cond_init(&z->changed);
}

static void zookeeper_close_store(void *store)
{
	struct zookeeper *z = store;

	disconnect(z);
	pthread_mutex_destroy(&z->lock);
	pthread_cond_destroy(&z->changed);
}

const struct store_ops store_zookeeper = {
	.port = 2181,
	.load = load,
	.client_library = LIBRARY_ZOOKEEPER,
	.size = sizeof(struct zookeeper),
	.open = zookeeper_open,
	.close = zookeeper_close_store,
	.execute = zookeeper_execute,
	.list = zookeeper_list,
	.settings = zookeeper_settings,
	.options = "consistency session_timeout user password",
	.consistency = "default sync",
	.checks = "set register cas counter",
};
