// SPDX-License-Identifier: GPL-2.0-only
/*
 * consul_workload.c: workloads in the KV store of Consul, under the prefix chaos/NAME/. Value V of
 * a set is the key chaos/NAME/V, any other object K is chaos/NAME/K.
 *
 * A write has succeeded when the response is true: the leader has committed it, and a quorum has it
 * on disk. It has failed if the agent knows no leader, because nothing was proposed yet, or if the
 * status is 4xx. After any other error the outcome is unknown: the write may be in a log, or its
 * response was lost between the servers.
 *
 * Clients read in the mode that `consistency` names, or else in Consul's default mode, in which a
 * leader that was just replaced may respond with old data. The final read of a set must not miss a
 * value, so it always uses ?consistent: the leader then checks first that it still leads.
 *
 * If a connection breaks, the request is not resent: a second compare-and-set would fail after the
 * success of the first.
 *
 * A compare-and-set reads the key with its ModifyIndex, then writes it with ?cas=INDEX. It tries
 * once: if another client has changed a counter in between, that is a conflict.
 *
 * A lock is a key that is held by a session. The session expires after its TTL or later, or ends
 * when a health check of its agent fails. Then nobody gets the lock during the lock delay. The
 * checks and the delay are Consul's, unless the experiment sets them. The key remains, so
 * LockIndex, which counts the acquisitions, only grows: it is the fencing token.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"
#include "systems/transport/http.h"
#include "systems/parsers.h"
#include "systems/system.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define KEY_MAX 320
#define PATH_MAX_SIZE (KEY_MAX + 96)
#define SESSION_MAX 64
#define TTL_MIN_NS (10 * NS_PER_S)

struct consul {
	struct store store;
	struct http http;
	char base[HTTP_BASE_SIZE];
	char prefix[KEY_MAX - 24]; /* chaos/NAME/ */
	char read_query[16];	   /* such as "?stale"; "" in the default mode */
	char session[SESSION_MAX]; /* session of the lock that this client holds; "": none */
};

/* All keys come in one response, with some 30 bytes each. */
#define RESPONSE_MAX (16 * 1024 * 1024)

/* --- parsers ---------------------------------------------------------------------------------- */

enum outcome consul__outcome(long status, const char *text, size_t len)
{
	static const char no_leader[] = "No cluster leader";
	const size_t n = sizeof(no_leader) - 1;

	switch (status) {
	case 400: /* bad request */
	case 403: /* denied by an ACL */
	case 404: /* no such endpoint */
	case 405:
	case 409: /* the transaction was rolled back */
	case 413: /* too large */
	case 429: /* too many requests */
		return OUTCOME_FAIL;
	default:
		break;
	}
	while (len && isspace((unsigned char)text[len - 1]))
		len--;
	/* An error forwarded from another server has the prefix "rpc error making call: ". */
	if (status >= 500 && len >= n && !memcmp(text + len - n, no_leader, n) &&
	    (len == n || text[len - n - 1] == ' '))
		return OUTCOME_FAIL;
	return OUTCOME_UNKNOWN;
}

int consul__entry(const json_t *list, const char *key, struct consul_entry *ret)
{
	const json_t *e = json_array_get(list, 0);
	struct consul_entry entry = {.exists = true};

	if (json_array_size(list) != 1 || strcmp(json__text(e, "Key", ""), key) != 0 ||
	    !value__decode(json_object_get(e, "Value"), &entry.value) ||
	    http__u64(e, "ModifyIndex", &entry.index) || !entry.index)
		return -EPROTO;
	*ret = entry;
	return 0;
}

int consul__keys(const json_t *list, const char *prefix, struct values *ret)
{
	size_t i, n = strlen(prefix);
	const json_t *item;

	if (!json_is_array(list))
		return -EPROTO;
	json_array_foreach(list, i, item) {
		const char *key = json_string_value(item);
		int r;

		if (!key || strncmp(key, prefix, n) != 0)
			return -EPROTO;
		r = values__add_text(ret, key + n, strlen(key + n));
		if (r)
			return r;
	}
	return 0;
}

int consul__session(const json_t *o, char *ret, size_t size)
{
	const char *id = json_string_value(json_object_get(o, "ID"));
	size_t n = id ? strlen(id) : 0;

	/* A UUID. It is checked because it becomes a part of a path and of JSON. */
	if (!n || n >= size)
		return -EPROTO;
	for (size_t i = 0; i < n; i++)
		if (!isxdigit((unsigned char)id[i]) && id[i] != '-')
			return -EPROTO;
	memcpy(ret, id, n + 1);
	return 0;
}

int consul__lock_index(const json_t *o, const char *key, int64_t *ret)
{
	const json_t *results = json_object_get(o, "Results");
	const json_t *kv = json_object_get(json_array_get(results, 0), "KV");
	uint64_t index = 0;

	if (json_array_size(results) != 1 || strcmp(json__text(kv, "Key", ""), key) != 0 ||
	    http__u64(kv, "LockIndex", &index) || !index || index > VALUE_MAX)
		return -EPROTO;
	*ret = (int64_t)index;
	return 0;
}

/* --- exchanges -------------------------------------------------------------------------------- */

/*
 * Send a request to /v1/@path. Returns true for a complete response, whatever its status, or false
 * with the error in @resp.
 */
static bool exchange(struct consul *s, const char *method, const char *path, const char *body,
		     struct response *resp)
{
	char url[HTTP_BASE_SIZE + PATH_MAX_SIZE + sizeof("/v1/")];
	struct http_request rq = {
		.url = url, .method = method, .body = body, .headers = s->http.headers};
	int r;

	snprintf(url, sizeof(url), "%s/v1/%s", s->base, path);
	r = http__send(&s->http, &rq, s->store.deadline_ns);
	if (!r && s->http.truncated)
		r = -EMSGSIZE;
	if (r)
		response__errno(resp, r, s->http.sent);
	return !r;
}

/* The last response as JSON, if its status is 200. */
static json_t *parse(const struct consul *s)
{
	return s->http.status == 200 ? json_loadb(s->http.body, s->http.len, JSON_DECODE_ANY, NULL)
				     : NULL;
}

/* Set @resp to the error in the last response. */
static void set_error(const struct consul *s, struct response *resp)
{
	enum outcome outcome = consul__outcome(s->http.status, s->http.body, s->http.len);
	int len = (int)strcspn(s->http.body, "\r\n");

	if (s->http.status == 200)
		return response__errno(resp, -EPROTO, true);
	response__error(resp, outcome, "HTTP status %ld%s%.*s", s->http.status, len ? ": " : "",
			len, s->http.body);
}

/* Write a key. Consul responds with true or false; false is the conflict @why, unless that is NULL. */
static void put(struct consul *s, const char *path, const char *body, const char *why,
		struct response *resp)
{
	json_auto_t *o = NULL;

	if (!exchange(s, "PUT", path, body, resp))
		return;
	o = parse(s);
	if (json_is_false(o) && why)
		response__conflict(resp, why);
	else if (json_is_false(o))
		response__non_retryable(resp, "the write was refused");
	else if (!json_is_true(o))
		set_error(s, resp);
}

/*
 * GET @path into @ret_list, which is NULL if the key does not exist. A 404 means that only if it
 * has the index header, and so comes from Consul's store.
 */
static bool get(struct consul *s, const char *path, json_t **ret_list, struct response *resp)
{
	bool from_store;

	if (!exchange(s, "GET", path, NULL, resp))
		return false;
	from_store = http__has_header(&s->http, "X-Consul-Index");
	*ret_list = from_store ? parse(s) : NULL;
	if (*ret_list || (from_store && s->http.status == 404))
		return true;
	set_error(s, resp);
	return false;
}

/* Read a key. Returns false with the error in @resp. */
static bool read_key(struct consul *s, const char *key, struct consul_entry *ret,
		     struct response *resp)
{
	json_auto_t *list = NULL;
	char path[PATH_MAX_SIZE];
	int r = 0;

	snprintf(path, sizeof(path), "kv/%s%s", key, s->read_query);
	if (!get(s, path, &list, resp))
		return false;
	*ret = (struct consul_entry){.value = NO_VALUE};
	if (list)
		r = consul__entry(list, key, ret);
	if (r)
		response__errno(resp, r, true);
	return !r;
}

static void consul_list(void *store, struct values *ret, struct response *resp)
{
	struct consul *s = store;
	json_auto_t *list = NULL;
	char path[PATH_MAX_SIZE];
	int r = 0;

	snprintf(path, sizeof(path), "kv/%s?keys&consistent", s->prefix);
	if (get(s, path, &list, resp) && list)
		r = consul__keys(list, s->prefix, ret);
	if (r)
		response__errno(resp, r, true);
}

/* Perform a compare-and-set or an increment. */
static void change(struct consul *s, const char *key, const struct request *rq,
		   struct response *resp)
{
	char path[PATH_MAX_SIZE], text[24];
	struct consul_entry e;

	if (!read_key(s, key, &e, resp)) {
		/* Only a read has failed: nothing was changed. */
		resp->outcome = OUTCOME_FAIL;
		return;
	}
	if (rq->action == ACTION_CAS && e.value != rq->expect)
		return response__conflict(resp, REFUSED_CAS_MISMATCH);
	if (rq->action == ACTION_CAS)
		resp->value = rq->value;
	else
		resp->value = e.exists ? e.value + 1 : 1;
	/* Index 0: only if the key still does not exist. */
	snprintf(path, sizeof(path), "kv/%s?cas=%" PRIu64, key, e.index);
	snprintf(text, sizeof(text), "%" PRId64, resp->value);
	put(s, path, text, REFUSED_CHANGED, resp);
}

/* --- locks ------------------------------------------------------------------------------------ */

/* No other client can see a session, so a failure to create one is a definite failure. */
static bool create_session(struct consul *s, int64_t lease_ns, struct response *resp)
{
	const struct workload_login *l = s->store.spec.login;
	json_auto_t *o = NULL;
	char body[192];
	struct text t = text__in(body, sizeof(body));

	text__add(&t, "{\"Name\":\"chaos\",\"TTL\":\"%llds\",\"Behavior\":\"release\"",
		  lease_ns / NS_PER_S);
	if (l->lock_delay_ns)
		text__add(&t, ",\"LockDelay\":\"%lldms\"", l->lock_delay_ns / NS_PER_MS);
	/* Consul 1.7 has renamed Checks to NodeChecks. */
	if (l->no_health_checks)
		text__add(&t, ",\"Checks\":[],\"NodeChecks\":[]");
	text__add(&t, "}");
	if (exchange(s, "PUT", "session/create", body, resp)) {
		o = parse(s);
		if (!consul__session(o, s->session, sizeof(s->session)))
			return true;
		set_error(s, resp);
	}
	resp->outcome = OUTCOME_FAIL;
	return false;
}

/* An unused session would otherwise remain until it expires. */
static void destroy_session(struct consul *s)
{
	struct response ignored = {0};
	char path[128];

	snprintf(path, sizeof(path), "session/destroy/%s", s->session);
	s->session[0] = '\0';
	exchange(s, "PUT", path, NULL, &ignored);
}

/* The lock is acquired in a transaction, because only that response has the LockIndex. */
static void acquire(struct consul *s, const char *key, int64_t lease_ns, struct response *resp)
{
	char body[KEY_MAX + SESSION_MAX + 192];

	s->session[0] = '\0';
	if (!create_session(s, lease_ns, resp))
		return;
	snprintf(body, sizeof(body),
		 "[{\"KV\":{\"Verb\":\"lock\",\"Key\":\"%s\",\"Value\":\"\",\"Session\":\"%s\"}}]",
		 key, s->session);
	if (exchange(s, "PUT", "txn", body, resp)) {
		json_auto_t *o = parse(s);

		if (s->http.status == 409)
			response__conflict(resp, REFUSED_LOCK_HELD);
		else if (consul__lock_index(o, key, &resp->token))
			set_error(s, resp);
	}
	if (resp->outcome == OUTCOME_FAIL)
		destroy_session(s);
}

/* The status 404 means that the session was invalidated, which has released its lock. */
static void renew(struct consul *s, struct response *resp)
{
	json_auto_t *sessions = NULL;
	char path[128];

	snprintf(path, sizeof(path), "session/renew/%s", s->session);
	if (!exchange(s, "PUT", path, NULL, resp))
		return;
	sessions = parse(s);
	if (s->http.status == 404)
		response__conflict(resp, REFUSED_LOCK_LOST);
	else if (!json_array_size(sessions))
		set_error(s, resp);
}

static void release(struct consul *s, const char *key, struct response *resp)
{
	char path[PATH_MAX_SIZE];

	snprintf(path, sizeof(path), "kv/%s?release=%s", key, s->session);
	put(s, path, "", REFUSED_LOCK_LOST, resp);
	/* After another failure, a retry needs the session. */
	if (resp->outcome == OUTCOME_OK || resp->cause == CAUSE_CONFLICT)
		destroy_session(s);
}

/* --- the store -------------------------------------------------------------------------------- */

static void consul_execute(void *store, const struct request *rq, struct response *resp)
{
	char key[KEY_MAX], path[PATH_MAX_SIZE], text[24];
	struct consul *s = store;
	struct consul_entry e;

	snprintf(key, sizeof(key), "%s%" PRId64, s->prefix,
		 rq->object == OBJECT_SET ? rq->value : rq->key);
	if (rq->action == ACTION_CAS || rq->action == ACTION_INC) {
		change(s, key, rq, resp);
	} else if (rq->action == ACTION_ACQUIRE) {
		acquire(s, key, rq->lease_ns, resp);
	} else if (rq->action == ACTION_RENEW) {
		renew(s, resp);
	} else if (rq->action == ACTION_RELEASE) {
		release(s, key, resp);
	} else if (rq->action == ACTION_ADD || rq->action == ACTION_WRITE) {
		snprintf(path, sizeof(path), "kv/%s", key);
		snprintf(text, sizeof(text), "%" PRId64, rq->value);
		put(s, path, text, NULL, resp);
	} else if (read_key(s, key, &e, resp)) {
		resp->found = e.exists;
		resp->value = e.value;
	}
}

/* The mode that the experiment asks for, or NULL. */
static const char *consistency(const struct store_spec *spec)
{
	return spec->login ? spec->login->consistency : NULL;
}

static void report_session(const struct workload_login *l, const json_t *session,
			   struct settings *ret)
{
	const json_t *checks =
		json_object_get(session, "NodeChecks") ?: json_object_get(session, "Checks");
	char buf[256];
	struct text names = text__in(buf, sizeof(buf));

	for (size_t i = 0; i < json_array_size(checks); i++)
		text__add(&names, "%s%s", i ? ", " : "",
			  json_string_value(json_array_get(checks, i)) ?: "");
	settings__add(ret, "LockDelay", l->lock_delay_ns ? SETTING_FILE : SETTING_SERVER, "%gs",
		      (double)json__integer(session, "LockDelay", 0) / NS_PER_S);
	settings__add(ret, "NodeChecks", l->no_health_checks ? SETTING_FILE : SETTING_SERVER, "%s",
		      names.n ? buf : "none");
}

/* Consul shows its defaults only in a session, so this creates one like those of the clients. */
static bool lock_settings(struct consul *s, struct settings *ret)
{
	json_auto_t *sessions = NULL;
	struct response resp = {0};
	char path[128];

	if (!create_session(s, TTL_MIN_NS, &resp))
		return false;
	snprintf(path, sizeof(path), "session/info/%s", s->session);
	if (exchange(s, "GET", path, NULL, &resp))
		sessions = parse(s);
	destroy_session(s);
	if (!json_array_size(sessions))
		return false;
	report_session(s->store.spec.login, json_array_get(sessions, 0), ret);
	return true;
}

static bool consul_settings(void *store, struct settings *ret)
{
	struct consul *s = store;

	if (s->store.spec.object == OBJECT_LOCK)
		return lock_settings(s, ret);
	settings__add_option(ret, "consistency", consistency(&s->store.spec), "default");
	return true;
}

static void consul_open(void *store)
{
	struct consul *s = store;
	const struct store_spec *spec = &s->store.spec;
	const char *mode = consistency(spec);

	if (mode && strcmp(mode, "default") != 0)
		snprintf(s->read_query, sizeof(s->read_query), "?%s", mode);
	http__init(&s->http, RESPONSE_MAX);
	s->http.no_resend = true;
	http__base(s->base, sizeof(s->base), spec->ip, spec->port, spec->tls);
	http__authorize(&s->http, NULL, NULL, spec->tls);
	http__set_token(&s->http, "X-Consul-Token: ", spec->token);
	snprintf(s->prefix, sizeof(s->prefix), "chaos/%s/", spec->name);
	/* The newest Consul allows letters, digits and ,-_./ in keys. Names have no comma. */
	for (char *c = s->prefix; (c = strchr(c, ':'));)
		*c = ',';
}

static void consul_close(void *store)
{
	struct consul *s = store;

	http__reset(&s->http);
}

const struct store_ops store_consul = {
	.port = 8500,
	.lease_ns = TTL_MIN_NS,
	.size = sizeof(struct consul),
	.open = consul_open,
	.close = consul_close,
	.execute = consul_execute,
	.list = consul_list,
	.settings = consul_settings,
	.options = "consistency lock_delay health_checks token " TLS_KEYS,
	.consistency = "default consistent stale",
	.checks = "set register cas counter lock",
};
