// SPDX-License-Identifier: GPL-2.0-only
/*
 * etcd_workload.c: workloads of etcd, through its JSON gateway, under the prefix chaos/NAME/. Value
 * V of a set is the key chaos/NAME/V, any other object K is chaos/NAME/K. Reads are linearizable,
 * which is etcd's default, unless `consistency` is serializable. A compare-and-set is a
 * transaction. A counter is the version of a key, which etcd increases at each put. A lock is a key
 * with a lease that is put only if it does not exist; its fencing token is the revision of that
 * put. etcd's own locks work in the same way.
 */
#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "systems/transport/http.h"
#include "systems/drivers/etcd.h"
#include "systems/parsers.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

#define PREFIX_MAX 320
#define KEY_MAX (PREFIX_MAX + 24)
#define KEY64 BASE64_SIZE(KEY_MAX)
#define VALUE64 BASE64_SIZE(24)
/* Size of a transaction, which contains the key twice. */
#define JSON_MAX (3 * (KEY64) + 1024)

#define PAGE 1000		       /* keys */
#define RESPONSE_MAX (2 * 1024 * 1024) /* a key takes some 300 bytes of a page */

struct etcd {
	struct store store;
	struct http http;
	char base[HTTP_BASE_SIZE];
	char prefix[PREFIX_MAX]; /* chaos/NAME/ */
	size_t prefix_len;
	int64_t lease; /* of the lock that this client holds; 0: none */
};

enum outcome etcd__error_outcome(long status, const char *message)
{
	/*
	 * These errors occur before a request is proposed, or applied by the state machine. "database
	 * space exceeded" is not among them: the write that exceeds the quota is still applied.
	 */
	static const char *const definite_failures[] = {
		"etcdserver: no leader",
		"etcdserver: too many requests",
		"etcdserver: request is too large",
		"etcdserver: not capable",
		"etcdserver: permission denied",
		"etcdserver: user name is empty",
		"etcdserver: invalid auth token",
		"etcdserver: rpc not supported for learner",
	};

	for (size_t i = 0; i < ARRAY_SIZE(definite_failures); i++)
		if (!strcmp(message, definite_failures[i]))
			return OUTCOME_FAIL;
	/* Wrong endpoint, method or syntax: the request was not executed. */
	if (status == 400 || status == 404 || status == 405)
		return OUTCOME_FAIL;
	return OUTCOME_UNKNOWN;
}

/* Read {"error": text, "message": text, "code": n}; from version 3.5 on, only "message". */
void etcd__error(long status, const char *body, size_t len, struct response *resp)
{
	json_auto_t *o = json_loadb(body, len, 0, NULL);
	const char *text = json__text(o, "message", json__text(o, "error", NULL));
	char plain[32];

	snprintf(plain, sizeof(plain), "HTTP status %ld", status);
	if (!text)
		text = plain;
	response__error(resp, etcd__error_outcome(status, text), "%s", text);
}

/* Notes the member that has sent @o, which a proxy chooses. Returns a new reference to @o. */
static json_t *accept_response(json_t *o, struct response *resp)
{
	uint64_t member = 0;

	if (!http__u64(json_object_get(o, "header"), "member_id", &member) && member)
		snprintf(resp->server, sizeof(resp->server), "%" PRIx64, member);
	return json_incref(o);
}

/*
 * POST @json to @path. Returns the response as an object, or NULL with the error in @resp. The gateway
 * sends the response of a streaming call as its member `result`, or `error` with the status 200.
 */
static json_t *post(struct etcd *s, const char *path, const char *json, struct response *resp)
{
	json_auto_t *o = NULL;
	int r = etcd__post(&s->store, &s->http, s->base, path, json);

	if (r) {
		response__errno(resp, r, s->http.sent);
		return NULL;
	}
	if (s->http.status != 200) {
		etcd__error(s->http.status, s->http.body, s->http.len, resp);
		return NULL;
	}
	o = json_loadb(s->http.body, s->http.len, JSON_DISABLE_EOF_CHECK, NULL);
	if (json_is_object(json_object_get(json_object_get(o, "result"), "header")))
		return accept_response(json_object_get(o, "result"), resp);
	if (json_is_object(json_object_get(o, "error"))) {
		response__error(resp, OUTCOME_UNKNOWN, "%s",
				json__text(json_object_get(o, "error"), "message", "error"));
		return NULL;
	}
	/*
	 * Every response of etcd has a `header` member. A 200 without it is from some other server.
	 */
	if (json_is_object(json_object_get(o, "header")))
		return accept_response(o, resp);
	response__errno(resp, s->http.truncated ? -EMSGSIZE : -EPROTO, true);
	return NULL;
}

/* @prefix and @number in base64, written to @buf. */
static const char *number64(const char *prefix, int64_t number, char *buf)
{
	char text[KEY_MAX];
	int n = snprintf(text, sizeof(text), "%s%" PRId64, prefix, number);

	return base64__encode(buf, text, (size_t)n);
}

/* --- the whole set ---------------------------------------------------------------------------- */

static int add_key(const char *key64, size_t len, size_t prefix_len, struct values *ret)
{
	char key[KEY_MAX + 32];
	ssize_t n = base64__decode(key, sizeof(key), key64, len);

	if (n < 0 || (size_t)n < prefix_len)
		return -EPROTO;
	return values__add_text(ret, key + prefix_len, (size_t)n - prefix_len);
}

int etcd__page(const json_t *o, size_t prefix_len, struct values *ret, bool *ret_more,
	       char *ret_last, size_t last_size)
{
	const json_t *kvs = json_object_get(o, "kvs"), *kv;
	const char *last = "";
	size_t i;

	if (kvs && !json_is_array(kvs))
		return -EPROTO;
	json_array_foreach(kvs, i, kv) {
		const json_t *key = json_object_get(kv, "key");
		int r;

		last = json_string_value(key);
		r = last ? add_key(last, json_string_length(key), prefix_len, ret) : -EPROTO;
		if (r)
			return r;
	}
	if (strlen(last) >= last_size)
		return -EPROTO;
	*ret_more = json_is_true(json_object_get(o, "more"));
	memcpy(ret_last, last, strlen(last) + 1);
	return 0;
}

static_assert(ETCD_KEY_SIZE >= BASE64_SIZE(KEY_MAX + 32), "any key that is read");

int etcd__key_after(const char *last, char ret_key64[ETCD_KEY_SIZE])
{
	char key[KEY_MAX + 32];
	ssize_t n = base64__decode(key, sizeof(key) - 1, last, strlen(last));

	if (n <= 0)
		return -EPROTO;
	key[n] = '\0';
	base64__encode(ret_key64, key, (size_t)n + 1);
	return 0;
}

/* Read one page of keys from @from64 on. Returns true, and advances @from64, if there are more. */
static bool list_page(struct etcd *s, char *from64, const char *end64, struct values *ret,
		      struct response *resp)
{
	char json[2048], last[ETCD_KEY_SIZE];
	json_auto_t *o = NULL;
	bool more = false;
	int r;

	snprintf(json, sizeof(json),
		 "{\"key\":\"%s\",\"range_end\":\"%s\",\"limit\":%d,\"keys_only\":true}", from64,
		 end64, PAGE);
	o = post(s, "/v3/kv/range", json, resp);
	if (!o)
		return false;
	r = etcd__page(o, s->prefix_len, ret, &more, last, sizeof(last));
	/* Without a last key, "more" would make us request the same page forever. */
	if (!r && more)
		r = *last ? etcd__key_after(last, from64) : -EPROTO;
	if (r)
		response__errno(resp, r, true);
	return !r && more;
}

static void etcd_list(void *store, struct values *ret, struct response *resp)
{
	char from[ETCD_KEY_SIZE], end[KEY64], after[PREFIX_MAX];
	struct etcd *s = store;
	size_t before;
	bool more;

	/* All keys with the prefix: the range ends at the prefix with its last byte plus one. */
	memcpy(after, s->prefix, s->prefix_len);
	after[s->prefix_len - 1]++;
	base64__encode(from, s->prefix, s->prefix_len);
	base64__encode(end, after, s->prefix_len);
	do {
		before = ret->n;
		more = list_page(s, from, end, ret, resp);
		s->store.deadline_ns =
			values__deadline(ret, before, s->store.deadline_ns, clock__now());
	} while (more);
}

/* --- operations ------------------------------------------------------------------------------- */

static int version_of(const json_t *kv, int64_t *ret)
{
	uint64_t version = 0;
	int r = http__u64(kv, "version", &version);

	if (r || version > VALUE_MAX)
		return -EPROTO;
	*ret = (int64_t)version;
	return 0;
}

static void read_key(struct etcd *s, const char *key, struct response *resp)
{
	const bool serializable = !strcmp(s->store.spec.login->consistency ?: "", "serializable");
	bool is_counter = s->store.spec.object == OBJECT_COUNTER;
	json_auto_t *o = NULL;
	const json_t *kvs, *kv;
	char json[JSON_MAX];

	snprintf(json, sizeof(json), "{\"key\":\"%s\"%s}", key,
		 serializable ? ",\"serializable\":true" : "");
	o = post(s, "/v3/kv/range", json, resp);
	kvs = json_object_get(o, "kvs");
	kv = json_array_get(kvs, 0);
	resp->found = kv;
	if ((kvs && !json_is_array(kvs)) ||
	    (kv && (is_counter ? version_of(kv, &resp->value)
			       : !value__decode(json_object_get(kv, "value"), &resp->value))))
		response__errno(resp, -EPROTO, true);
}

static void put(struct etcd *s, const char *key, const char *value, struct response *resp)
{
	json_auto_t *o = NULL;
	const json_t *before;
	char json[JSON_MAX];

	snprintf(json, sizeof(json), "{\"key\":\"%s\",\"value\":\"%s\"%s}", key, value,
		 s->store.spec.object == OBJECT_COUNTER ? ",\"prev_kv\":true" : "");
	o = post(s, "/v3/kv/put", json, resp);
	before = json_object_get(o, "prev_kv");
	resp->value = 0;
	if (before && version_of(before, &resp->value))
		response__errno(resp, -EPROTO, true);
	resp->value++;
}

/* The transaction condition that the key does not exist. */
static const char absent[] = "\"target\":\"CREATE\",\"create_revision\":\"0\"";

/* Put @value if @condition is true; otherwise fail the operation with the message @why. */
static void transact(struct etcd *s, const char *key, const char *condition, const char *value,
		     const char *why, struct response *resp)
{
	json_auto_t *o = NULL;
	uint64_t revision = 0;
	char json[JSON_MAX];

	snprintf(
		json, sizeof(json),
		"{\"compare\":[{\"key\":\"%s\",\"result\":\"EQUAL\",%s}],\"success\":[{\"request_put\":{\"key\":\"%s\",\"value\":\"%s\",\"lease\":\"%" PRId64
		"\"}}]}",
		key, condition, key, value, s->lease);
	o = post(s, "/v3/kv/txn", json, resp);
	if (!o)
		return;
	if (http__u64(json_object_get(o, "header"), "revision", &revision) || revision > VALUE_MAX)
		response__errno(resp, -EPROTO, true);
	/* JSON from the gateway leaves out members that are false */
	else if (!json_is_true(json_object_get(o, "succeeded")))
		response__conflict(resp, why);
	resp->token = (int64_t)revision;
}

static void swap(struct etcd *s, const char *key, const char *value, int64_t expect,
		 struct response *resp)
{
	char value_equals[2 * VALUE64], expect64[VALUE64];

	snprintf(value_equals, sizeof(value_equals), "\"target\":\"VALUE\",\"value\":\"%s\"",
		 number64("", expect, expect64));
	transact(s, key, expect == NO_VALUE ? absent : value_equals, value, REFUSED_CAS_MISMATCH,
		 resp);
}

/* Revoking a lease deletes the keys that were put with it. */
static void revoke_lease(struct etcd *s, struct response *resp)
{
	char json[64];

	snprintf(json, sizeof(json), "{\"ID\":\"%" PRId64 "\"}", s->lease);
	json_decref(post(s, "/v3/lease/revoke", json, resp));
	if (resp->outcome == OUTCOME_FAIL && strstr(resp->error, "requested lease not found"))
		response__conflict(resp, REFUSED_LOCK_LOST);
}

/* Returns the TTL in @response, or 0 if it has none that is plausible. */
static int64_t ttl_of(json_t *response)
{
	uint64_t ttl = 0;

	return http__u64(response, "TTL", &ttl) || ttl > INT32_MAX ? 0 : (int64_t)ttl * NS_PER_S;
}

/* The TTL in the response is missing or not positive if the lease no longer exists. */
static void renew_lease(struct etcd *s, struct response *resp)
{
	json_auto_t *o = NULL;
	char json[64];

	snprintf(json, sizeof(json), "{\"ID\":\"%" PRId64 "\"}", s->lease);
	o = post(s, "/v3/lease/keepalive", json, resp);
	resp->lease_ns = o ? ttl_of(o) : 0;
	if (o && !resp->lease_ns)
		response__conflict(resp, REFUSED_LOCK_LOST);
}

/* Returns the TTL, which etcd raises to 1.5 election timeouts. Sets s->lease, to 0 on failure. */
static int64_t grant_lease(struct etcd *s, int64_t lease_ns, struct response *resp)
{
	json_auto_t *o = NULL;
	uint64_t id = 0;
	char json[64];

	snprintf(json, sizeof(json), "{\"TTL\":%lld}", lease_ns / NS_PER_S);
	s->lease = 0;
	o = post(s, "/v3/lease/grant", json, resp);
	if (!o) {
		/* No other client can see a lease, so nothing has happened. */
		resp->outcome = OUTCOME_FAIL;
		return 0;
	}
	if (http__u64(o, "ID", &id) || !id || id > INT64_MAX) {
		response__non_retryable(resp, "the lease grant has no valid ID");
		return 0;
	}
	s->lease = (int64_t)id;
	return ttl_of(o);
}

static void acquire(struct etcd *s, const char *key, const char *value, int64_t lease_ns,
		    struct response *resp)
{
	const int64_t granted_ns = grant_lease(s, lease_ns, resp);
	struct response ignored = {0};

	if (!s->lease)
		return;
	transact(s, key, absent, value, REFUSED_LOCK_HELD, resp);
	resp->lease_ns = granted_ns;
	/* The lock was not acquired, so the lease is not needed. */
	if (resp->outcome == OUTCOME_FAIL)
		revoke_lease(s, &ignored);
}

static void etcd_execute(void *store, const struct request *rq, struct response *resp)
{
	struct etcd *s = store;
	char key[KEY64], value[VALUE64];

	number64(s->prefix, rq->object == OBJECT_SET ? rq->value : rq->key, key);
	number64("", rq->value, value);
	if (rq->action == ACTION_READ || rq->action == ACTION_FIND)
		read_key(s, key, resp);
	else if (rq->action == ACTION_CAS)
		swap(s, key, value, rq->expect, resp);
	else if (rq->action == ACTION_ACQUIRE)
		acquire(s, key, value, rq->lease_ns, resp);
	else if (rq->action == ACTION_RENEW)
		renew_lease(s, resp);
	else if (rq->action != ACTION_RELEASE)
		put(s, key, value, resp);
	else
		revoke_lease(s, resp);
}

/* --- the store -------------------------------------------------------------------------------- */

static bool etcd_settings(void *store, struct settings *ret)
{
	struct etcd *s = store;
	const struct store_spec *spec = &s->store.spec;
	struct response resp = {0};
	int64_t granted_ns;

	settings__add_option(ret, "consistency", spec->login->consistency, "linearizable");
	if (spec->object != OBJECT_LOCK)
		return true;
	granted_ns = grant_lease(s, spec->lease_ns ?: DEFAULT_LEASE_NS, &resp);
	if (!s->lease)
		return false;
	settings__add(ret, "granted lease", SETTING_SERVER, "%lld s", granted_ns / NS_PER_S);
	revoke_lease(s, &resp);
	s->lease = 0;
	return true;
}

static void etcd_open(void *store)
{
	struct etcd *s = store;
	const struct store_spec *spec = &s->store.spec;

	http__init(&s->http, RESPONSE_MAX);
	/* A repeated compare-and-set would fail after the success of the first one. */
	s->http.no_resend = true;
	http__base(s->base, sizeof(s->base), spec->ip, spec->port, spec->tls);
	http__authorize(&s->http, NULL, NULL, spec->tls);
	snprintf(s->prefix, sizeof(s->prefix), "chaos/%s/", spec->name);
	s->prefix_len = strlen(s->prefix);
}

static void etcd_close(void *store)
{
	struct etcd *s = store;

	http__reset(&s->http);
}

const struct store_ops store_etcd = {
	.port = 2379,
	.size = sizeof(struct etcd),
	.open = etcd_open,
	.close = etcd_close,
	.execute = etcd_execute,
	.list = etcd_list,
	.settings = etcd_settings,
	.options = "consistency user password " TLS_KEYS,
	.consistency = "linearizable serializable",
	.checks = "set register cas counter lock log",
	.consumer = &consumer_etcd,
};
