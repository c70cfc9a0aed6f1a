// SPDX-License-Identifier: GPL-2.0-only
/* redis_workload.c: workloads of Redis and Redis Cluster. */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/parsers.h"
#include "systems/transport/resp.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

/*
 * Redis Cluster gets the same commands, sent to the node that owns the key's slot. The client
 * learns that node from the errors MOVED and ASK, which imply that nothing was executed. If a node
 * is unreachable, the client returns to its seed node. All keys have a hash tag that puts them into
 * the slot which the role probe tracks, so that a fault on the leader hits the data.
 */

#define REDIRECTIONS_MAX 8
#define KEY_SIZE 512

struct redis_store {
	struct store store;
	struct resp conn;
	char key[KEY_SIZE]; /* the key of its only object, and the prefix of other keys */

	/* for Redis Cluster */
	bool cluster;
	char node[REDIS_IP_SIZE]; /* address of the node that the connection goes to */
	bool ask_redirected;	  /* use that node for one command only (error ASK) */
	unsigned int redirections;
};

bool redis__redirection(const char *text, size_t len, char ret_ip[REDIS_IP_SIZE],
			uint16_t *ret_port, bool *ret_ask)
{
	/* "MOVED 3999 127.0.0.1:6381". An empty address means the node that sent it. */
	bool ask = len > 4 && !memcmp(text, "ASK ", 4);
	char buf[REDIS_IP_SIZE + 32], *ip, *port, *end;
	unsigned long n;

	if ((!ask && (len <= 6 || memcmp(text, "MOVED ", 6) != 0)) || len >= sizeof(buf))
		return false;
	memcpy(buf, text, len);
	buf[len] = '\0';
	ip = strrchr(buf, ' ');
	port = strrchr(buf, ':');
	if (!port || ip <= buf + 5 || port < ip || port - ip - 1 >= REDIS_IP_SIZE)
		return false;
	n = strtoul(port + 1, &end, 10);
	if (port[1] < '0' || port[1] > '9' || *end || !n || n > 65535)
		return false;
	*port = '\0';
	snprintf(ret_ip, REDIS_IP_SIZE, "%s", ip + 1);
	*ret_port = (uint16_t)n;
	*ret_ask = ask;
	return true;
}

static void redirect_to(struct redis_store *s, const char *ip, uint16_t port)
{
	if (*ip)
		snprintf(s->node, sizeof(s->node), "%s", ip);
	resp__reset(&s->conn);
	s->conn.port = port;
}

/* Redis Cluster: reconnect to the seed node. */
static void connect_to_seed(struct redis_store *s)
{
	if (s->cluster)
		redirect_to(s, s->store.spec.ip, s->store.spec.port);
	s->ask_redirected = false;
}

/* Follow @text if it is a redirection, at most REDIRECTIONS_MAX times for one command. */
static bool follow(struct redis_store *s, const char *text, size_t len, bool *ret_ask)
{
	char ip[REDIS_IP_SIZE];
	uint16_t port;

	if (!s->cluster || !redis__redirection(text, len, ip, &port, ret_ask) ||
	    ++s->redirections > REDIRECTIONS_MAX)
		return false;
	/* ASK is valid for this command only. */
	s->ask_redirected = *ret_ask;
	redirect_to(s, ip, port);
	return true;
}

enum outcome redis__error_outcome(const char *text, size_t len)
{
	/* These errors occur before a command is executed. After others, the outcome is unknown. */
	static const char *const definite_failures[] = {
		"READONLY",
		"NOREPLICAS",
		"LOADING",
		"MASTERDOWN",
		"NOAUTH",
		"NOPERM",
		"WRONGTYPE",
		"OOM",
		"MISCONF",
		"BUSY",
		"MOVED",
		"ASK",
		"CLUSTERDOWN",
		"TRYAGAIN",
		"CROSSSLOT",
		"DENIED",
		"ERR unknown command",
		"ERR wrong number of arguments",
		"ERR max number of clients reached",
	};

	for (size_t i = 0; i < ARRAY_SIZE(definite_failures); i++) {
		size_t n = strlen(definite_failures[i]);

		if (len >= n && !memcmp(text, definite_failures[i], n) &&
		    (len == n || text[n] == ' ' || strchr(definite_failures[i], ' ')))
			return OUTCOME_FAIL;
	}
	return OUTCOME_UNKNOWN;
}

/* With @asking, send ASKING first, for a slot that is migrating to this node. */
static int round_trip(struct redis_store *s, bool asking, const char **argv, redisReply **ret,
		      bool *ret_sent)
{
	static const char *ask[] = {"ASKING", NULL};
	_cleanup_reply_ redisReply *allowed = NULL;
	int64_t deadline_ns = s->store.deadline_ns;
	int r = resp__open(&s->conn, deadline_ns);

	if (r)
		return r;
	if (asking) {
		r = resp__send(&s->conn, ask, deadline_ns, NULL);
		if (r)
			return r;
		r = resp__receive(&s->conn, deadline_ns, &allowed);
		if (r)
			return r;
	}
	r = resp__send(&s->conn, argv, deadline_ns, ret_sent);
	if (r)
		return r;
	return resp__receive(&s->conn, deadline_ns, ret);
}

static redisReply *exchange(struct redis_store *s, bool asking, const char **argv,
			    struct response *resp)
{
	_cleanup_reply_ redisReply *reply = NULL;
	bool sent = false;
	int r = round_trip(s, asking, argv, &reply, &sent);

	*resp->server = '\0';
	if (!r && s->cluster)
		sock__address(s->node, s->conn.port, resp->server);
	if (!r)
		return TAKE_PTR(reply);
	response__errno(resp, r, sent);
	/* Another node may have the slot now. */
	connect_to_seed(s);
	return NULL;
}

/*
 * Send a command and return its reply. Returns NULL with the error in @resp if there is none or it is
 * an error.
 */
static redisReply *command(struct redis_store *s, const char **argv, struct response *resp)
{
	bool asking = false;

	if (s->ask_redirected)
		connect_to_seed(s);
	s->redirections = 0;
	for (;;) {
		_cleanup_reply_ redisReply *reply = exchange(s, asking, argv, resp);

		if (!reply || reply->type != REDIS_REPLY_ERROR)
			return TAKE_PTR(reply);
		if (follow(s, reply->str, reply->len, &asking))
			continue;
		response__error(resp, redis__error_outcome(reply->str, reply->len), "%s",
				reply->str);
		/* The error of a script has the code in its middle before Redis 7. */
		if (strstr(reply->str, "READONLY "))
			resp->cause = CAUSE_READ_ONLY;
		return NULL;
	}
}

/* --- a set ------------------------------------------------------------------------------------ */

/*
 * The key is chaos:NAME. A large set has more keys, chaos:NAME#1 to chaos:NAME#63: Redis lists many
 * sets of 50,000 values more than twice as fast as one set of millions.
 */

/* Redis needs about 20 ms to list this many values, and serves no other client in that time. */
#define SCAN_COUNT "50000"

#define PARTS 64
#define PART_SIZE 4096 /* neighbouring values are in one part, so they are close in memory */

/* The key of part @part of a set. */
static const char *part_key(const struct redis_store *s, int64_t part, char buf[KEY_SIZE])
{
	if (!part)
		return s->key;
	snprintf(buf, KEY_SIZE, "%.*s#%d", KEY_SIZE - 8, s->key, (int)part);
	return buf;
}

static const char *set_key(const struct redis_store *s, int64_t value, char buf[KEY_SIZE])
{
	return part_key(s, value / PART_SIZE % PARTS, buf);
}

int redis__page(const redisReply *r, char *cursor, size_t size, struct values *ret)
{
	const redisReply *next, *members;

	if (r->type != REDIS_REPLY_ARRAY || r->elements != 2)
		return -EPROTO;
	next = r->element[0];
	members = r->element[1];
	if (!reply__is_text(next) || !next->len || next->len >= size ||
	    strspn(next->str, "0123456789") != next->len || members->type != REDIS_REPLY_ARRAY)
		return -EPROTO;
	for (size_t i = 0; i < members->elements; i++) {
		const redisReply *m = members->element[i];
		int e;

		if (!m)
			continue; /* add_member() has consumed it */
		if (!reply__is_text(m))
			return -EPROTO;
		e = values__add_text(ret, m->str, m->len);
		if (e)
			return e;
	}
	memcpy(cursor, next->str, next->len + 1);
	return 0;
}

static bool add_member(void *values, const char *text, size_t len)
{
	return !values__add_text(values, text, len);
}

/* Read one part of a set, in pages. */
static void list_part(struct redis_store *s, const char *key, struct values *ret,
		      struct response *resp)
{
	char cursor[24] = "0";
	const char *argv[] = {"SSCAN", key, cursor, "COUNT", SCAN_COUNT, NULL};

	do {
		size_t before = ret->n;
		_cleanup_reply_ redisReply *reply = command(s, argv, resp);
		int r = reply ? redis__page(reply, cursor, sizeof(cursor), ret) : 0;

		if (r)
			response__errno(resp, r, true);
		s->store.deadline_ns =
			values__deadline(ret, before, s->store.deadline_ns, clock__now());
	} while (resp->outcome == OUTCOME_OK && strcmp(cursor, "0") != 0);
}

/* Return whether the set has parts besides the first. */
static bool has_parts(struct redis_store *s, struct response *resp)
{
	_cleanup_free_ char(*keys)[KEY_SIZE] = xcalloc(PARTS, sizeof(*keys));
	_cleanup_reply_ redisReply *reply = NULL;
	const char *argv[PARTS + 1] = {"EXISTS"};

	for (int i = 1; i < PARTS; i++)
		argv[i] = part_key(s, i, keys[i]);
	reply = command(s, argv, resp);
	if (reply && reply->type != REDIS_REPLY_INTEGER)
		response__errno(resp, -EPROTO, true);
	return reply && reply->integer > 0;
}

static void list_set(struct redis_store *s, struct values *ret, struct response *resp)
{
	char key[KEY_SIZE];

	s->conn.on_string = add_member;
	s->conn.on_string_arg = ret;
	list_part(s, s->key, ret, resp);
	if (resp->outcome == OUTCOME_OK && has_parts(s, resp))
		for (int i = 1; resp->outcome == OUTCOME_OK && i < PARTS; i++)
			list_part(s, part_key(s, i, key), ret, resp);
	s->conn.on_string = NULL;
	if (resp->outcome != OUTCOME_OK)
		resp__reset(&s->conn);
}

/* --- operations ------------------------------------------------------------------------------- */

/*
 * Registers, counters, queues and locks in Redis. Register K of workload NAME is the key
 * chaos:NAME:K, any other object is chaos:NAME. A compare-and-set is a script, which Redis runs as
 * one command. A lock is SET NX PX with a value that only its holder knows, as in the documentation
 * of Redis. Its fencing token is a counter in a second key.
 */

static const char cas_script[] =
	"local v = redis.call('GET', KEYS[1]) if (v or '') ~= ARGV[1] then return 0 end redis.call('SET', KEYS[1], ARGV[2]) return 1";
static const char acquire_script[] =
	"if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end return redis.call('INCR', KEYS[2])";
static const char renew_script[] =
	"if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('PEXPIRE', KEYS[1], ARGV[2])";
static const char release_script[] =
	"if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', KEYS[1])";

/*
 * This is the resource that a lock protects. If ARGV[2] is 1, it rejects a fencing token that is
 * lower than the last one.
 */
static const char use_script[] =
	"if ARGV[2] == '1' and tonumber(ARGV[1]) < tonumber(redis.call('GET', KEYS[1]) or '0') then return 0 end redis.call('SET', KEYS[1], ARGV[1]) return redis.call('INCR', KEYS[2])";

/* The error message for a reply of 0. */
static const char *const refusals[] = {
	[ACTION_CAS] = REFUSED_CAS_MISMATCH,
	[ACTION_INC] = "unexpected reply 0",
	[ACTION_PUSH] = "unexpected reply 0",
	[ACTION_ACQUIRE] = REFUSED_LOCK_HELD,
	[ACTION_RELEASE] = REFUSED_LOCK_LOST,
	[ACTION_RENEW] = REFUSED_LOCK_LOST,
	[ACTION_USE] = "a newer holder of the lock has already used the resource",
};

/* Parse the reply. Returns false if it has the wrong type. */
static bool parse_reply(enum action action, const redisReply *r, struct response *resp)
{
	if (action == ACTION_WRITE)
		return reply__is_text(r);
	if (action == ACTION_READ || action == ACTION_POP) {
		if (reply__is_text(r) && !value__parse(r->str, r->len, &resp->value))
			response__fail(resp, OUTCOME_UNKNOWN, CAUSE_INVALID_VALUE,
				       "its value is not a number: %.80s", r->str);
		return r->type == REDIS_REPLY_NIL || reply__is_text(r);
	}
	if (r->type != REDIS_REPLY_INTEGER || r->integer < 0 || r->integer > VALUE_MAX)
		return false;
	resp->found = r->integer;
	resp->value = resp->token = r->integer;
	/* Adding a value that is already a member is a success. */
	if (!r->integer && action != ACTION_ADD && action != ACTION_FIND)
		response__non_retryable(resp, refusals[action]);
	if (action == ACTION_CAS || action == ACTION_ACQUIRE || action == ACTION_RELEASE ||
	    action == ACTION_RENEW)
		resp->cause = CAUSE_CONFLICT;
	return true;
}

/*
 * WAIT is about the writes of its own connection, so it must not open a new one. If too few
 * replicas acknowledge in time, the write is on the master and may or may not survive a failover.
 */
static void wait_for_replicas(struct redis_store *s, struct response *resp)
{
	const unsigned int wanted = s->store.spec.login->wait_replicas;
	const int64_t ms = (s->store.deadline_ns - clock__now()) / NS_PER_MS * 9 / 10;
	_cleanup_reply_ redisReply *reply = NULL;
	char replicas[16], timeout[24];
	int r;

	snprintf(replicas, sizeof(replicas), "%u", wanted);
	snprintf(timeout, sizeof(timeout), "%" PRId64, ms > 0 ? ms : 1); /* 0 would mean forever. */
	r = resp__send(&s->conn, (const char *[]){"WAIT", replicas, timeout, NULL},
		       s->store.deadline_ns, NULL);
	if (r)
		return response__errno(resp, r, true);
	r = resp__receive(&s->conn, s->store.deadline_ns, &reply);
	if (r)
		response__errno(resp, r, true);
	else if (reply->type != REDIS_REPLY_INTEGER)
		response__error(resp, OUTCOME_UNKNOWN, "WAIT: %s", reply->str ?: "malformed reply");
	else if (reply->integer < wanted)
		response__fail(resp, OUTCOME_UNKNOWN, CAUSE_TIMEOUT,
			       "%lld of %u replicas acknowledged the write in time", reply->integer,
			       wanted);
}

/*
 * If an earlier attempt has added the value, this one has written nothing for WAIT to wait for. A
 * replica that has a later write has the value too.
 */
static void write_marker(struct redis_store *s, struct response *resp)
{
	char key[KEY_SIZE + 16];
	_cleanup_reply_ redisReply *reply = NULL;

	snprintf(key, sizeof(key), "%s:wait", s->key);
	reply = command(s, (const char *[]){"SET", key, "1", "EX", "60", NULL}, resp);
	if (!reply)
		resp->outcome = OUTCOME_UNKNOWN;
}

static void redis_execute(void *store, const struct request *rq, struct response *resp)
{
	struct redis_store *s = store;
	const bool is_set = rq->object == OBJECT_SET, uses = rq->action == ACTION_USE;
	char object_key[KEY_SIZE + 16], part[KEY_SIZE], second[KEY_SIZE + 16];
	char value[24], expect[24] = "", lease[24];
	const char *key = is_set ? set_key(s, rq->value, part) : object_key;
	const char *commands[][8] = {
		[ACTION_ADD] = {"SADD", key, value},
		[ACTION_FIND] = {"SISMEMBER", key, value},
		[ACTION_READ] = {"GET", key},
		[ACTION_WRITE] = {"SET", key, value},
		[ACTION_CAS] = {"EVAL", cas_script, "1", key, expect, value},
		[ACTION_INC] = {"INCR", key},
		[ACTION_PUSH] = {"LPUSH", key, value},
		[ACTION_POP] = {"RPOP", key},
		[ACTION_ACQUIRE] = {"EVAL", acquire_script, "2", key, second, value, lease},
		[ACTION_RELEASE] = {"EVAL", release_script, "1", key, value},
		[ACTION_RENEW] = {"EVAL", renew_script, "1", key, value, lease},
		[ACTION_USE] = {"EVAL", use_script, "2", key, second, value,
				rq->fenced ? "1" : "0"},
	};
	_cleanup_reply_ redisReply *reply = NULL;

	if (rq->object == OBJECT_REGISTER || rq->object == OBJECT_CAS)
		snprintf(object_key, sizeof(object_key), "%s:%u", s->key, rq->key);
	else
		snprintf(object_key, sizeof(object_key), "%s%s", s->key, uses ? ":used" : "");
	snprintf(second, sizeof(second), "%s:%s", s->key, uses ? "uses" : "token");
	snprintf(value, sizeof(value), "%" PRId64, rq->value);
	if (rq->expect != NO_VALUE)
		snprintf(expect, sizeof(expect), "%" PRId64, rq->expect);
	snprintf(lease, sizeof(lease), "%lld", rq->lease_ns / NS_PER_MS);
	reply = command(s, commands[rq->action], resp);
	if (reply && !parse_reply(rq->action, reply, resp)) {
		resp__reset(&s->conn);
		response__errno(resp, -EPROTO, true);
	}
	if (!s->store.spec.login->wait_replicas || uses || rq->action == ACTION_READ ||
	    rq->action == ACTION_FIND)
		return;
	if (resp->outcome == OUTCOME_OK && rq->action == ACTION_ADD && !resp->found)
		write_marker(s, resp);
	if (resp->outcome == OUTCOME_OK)
		wait_for_replicas(s, resp);
}

static void list_queue(struct redis_store *s, struct values *ret, struct response *resp)
{
	const char *argv[] = {"LRANGE", s->key, "0", "-1", NULL};
	_cleanup_reply_ redisReply *reply = command(s, argv, resp);

	if (!reply || reply->type != REDIS_REPLY_ARRAY)
		return;
	for (size_t i = 0; i < reply->elements; i++) {
		const redisReply *m = reply->element[i];
		int64_t value;

		if (reply__is_text(m) && value__parse(m->str, m->len, &value) &&
		    values__add(ret, value))
			return response__errno(resp, -EMSGSIZE, true);
	}
}

static void redis_list(void *store, struct values *ret, struct response *resp)
{
	struct redis_store *s = store;

	if (s->store.spec.object == OBJECT_QUEUE)
		return list_queue(s, ret, resp);
	list_set(s, ret, resp);
	/* SSCAN may return a member more than once. */
	values__forget_duplicates(ret);
}

/* A managed server may deny CONFIG, and then only the settings of the client are known. */
static bool redis_settings(void *store, struct settings *ret)
{
	static const char *const names[] = {"min-replicas-to-write", "appendonly", "appendfsync"};
	struct redis_store *s = store;
	const unsigned int replicas = s->store.spec.login->wait_replicas;

	settings__add(ret, "wait_replicas", replicas ? SETTING_FILE : SETTING_DRIVER, "%u",
		      replicas);
	if (s->cluster)
		settings__add(ret, "hash slot",
			      s->store.spec.login->slot ? SETTING_FILE : SETTING_DRIVER, "%u",
			      s->store.spec.login->slot);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		struct response resp = {0};
		_cleanup_reply_ redisReply *reply =
			command(s, (const char *[]){"CONFIG", "GET", names[i], NULL}, &resp);

		if (!reply)
			return resp.cause == CAUSE_ERROR_RESPONSE;
		if (reply->type == REDIS_REPLY_ARRAY && reply->elements == 2 &&
		    reply__is_text(reply->element[1]))
			settings__add(ret, names[i], SETTING_SERVER, "%s", reply->element[1]->str);
	}
	return true;
}

/* A small set is returned in one reply, regardless of COUNT. */
#define RESPONSE_MAX (4 * 1024 * 1024)

/* The CRC-16/XMODEM of @tag modulo 16384, as the Redis Cluster specification defines it. */
static unsigned int slot_of(const char *tag)
{
	uint16_t crc = 0;

	for (; *tag; tag++) {
		crc ^= (uint16_t)(*tag << 8);
		for (int bit = 0; bit < 8; bit++)
			crc = (uint16_t)(crc & 0x8000 ? crc << 1 ^ 0x1021 : crc << 1);
	}
	return crc % 16384;
}

/* Each slot is that of a number below 110,000. */
static unsigned int tag_for(unsigned int slot)
{
	char tag[16];

	for (unsigned int n = 0;; n++) {
		snprintf(tag, sizeof(tag), "%u", n);
		if (slot_of(tag) == slot)
			return n;
	}
}

static void redis_open(void *store)
{
	struct redis_store *s = store;
	const struct store_spec *spec = &s->store.spec;

	s->cluster = s->store.ops == &store_redis_cluster;
	if (s->cluster)
		snprintf(s->key, sizeof(s->key), "chaos:{%u}:%s", tag_for(spec->login->slot),
			 spec->name);
	else
		snprintf(s->key, sizeof(s->key), "chaos:%s", spec->name);
	snprintf(s->node, sizeof(s->node), "%s", spec->ip);
	resp__init(&s->conn, s->node, spec->port, RESPONSE_MAX);
	s->conn.tls = spec->tls;
	s->conn.user = spec->login->user;
	s->conn.password = spec->login->password;
}

static void redis_close(void *store)
{
	struct redis_store *s = store;

	resp__reset(&s->conn);
}

#define OPTIONS "wait_replicas user password " TLS_KEYS
#define COMMON                                                                \
	.port = 6379, .size = sizeof(struct redis_store), .open = redis_open, \
	.close = redis_close, .execute = redis_execute, .list = redis_list,   \
	.settings = redis_settings, .checks = "set register cas counter queue lock"

const struct store_ops store_redis_cluster = {COMMON, .routes = true, .options = OPTIONS};
const struct store_ops store_redis = {COMMON, .options = "resource fenced " OPTIONS};
