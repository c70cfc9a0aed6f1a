// SPDX-License-Identifier: GPL-2.0-only
/*
 * memcached.c: workloads of memcached, in its text protocol. Register K of workload NAME is the key
 * chaos:NAME:K, and a counter is chaos:NAME:0. A compare-and-set reads a key with its CAS token
 * ("gets"), and writes it only if that token is unchanged ("cas"). Servers have no roles, because
 * nothing is replicated.
 */
#include "lib/cleanup.h"
#include "systems/transport/conn.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

#define KEY_MAX 250 /* longer keys are refused */
#define RESPONSE_SIZE 512

struct memcached {
	struct store store;
	struct conn conn;
	char response[RESPONSE_SIZE];
};

struct memcached_item {
	bool exists;
	int64_t value;
	uint64_t unique;
};

static void memcached_close(void *store)
{
	struct memcached *m = store;

	conn__close(&m->conn);
}

/* A response is one line, unless it starts with VALUE; then it ends with the line END. */
static bool is_complete(const char *response, size_t len)
{
	static const char end[] = "END\r\n";

	if (len < 2 || memcmp(response + len - 2, "\r\n", 2) != 0)
		return false;
	return strncmp(response, "VALUE ", 6) != 0 ||
	       (len > strlen(end) && !strcmp(response + len - strlen(end), end));
}

static int round_trip(struct memcached *m, const char *command, size_t *ret_sent)
{
	int64_t deadline_ns = m->store.deadline_ns;
	size_t len = 0;
	int r;

	r = conn__send(&m->conn, command, strlen(command), deadline_ns, ret_sent);
	if (r)
		return r;
	while (!is_complete(m->response, len)) {
		size_t space = RESPONSE_SIZE - 1 - len;
		ssize_t n = space ? conn__recv(&m->conn, m->response + len, space, deadline_ns)
				  : -EMSGSIZE;

		if (n <= 0)
			return n ? (int)n : -ECONNRESET;
		len += (size_t)n;
		m->response[len] = '\0';
	}
	return 0;
}

/* In the text protocol, a client logs in by storing its credentials under any key (--auth-file). */
static int ensure_connected(struct memcached *m)
{
	const struct store_spec *spec = &m->store.spec;
	const char *user = spec->login->user, *password = spec->login->password ?: "";
	_cleanup_free_ char *command = NULL;
	int r;

	if (conn__is_idle(&m->conn))
		return 0;
	r = conn__open(&m->conn, spec->ip, spec->port, spec->tls, m->store.deadline_ns);
	if (r || !user)
		return r;
	command = xasprintf("set chaos:login 0 1 %zu\r\n%s %s\r\n",
			    strlen(user) + 1 + strlen(password), user, password);
	r = round_trip(m, command, NULL);
	if (r)
		return r;
	return strcmp(m->response, "STORED\r\n") ? -EACCES : 0;
}

static int connect_and_send(struct memcached *m, const char *command, size_t *ret_sent)
{
	const int r = ensure_connected(m);

	if (r)
		return r;
	return round_trip(m, command, ret_sent);
}

/* Send a command and read its response. On error, set @resp, close the connection and return false. */
static bool exchange(struct memcached *m, const char *command, struct response *resp)
{
	size_t sent = 0;
	const int r = connect_and_send(m, command, &sent);

	if (r) {
		response__errno(resp, r, sent > 0);
		memcached_close(m);
	}
	return !r;
}

/*
 * Set @resp to the error in the response. A proxy reports a timeout of its server as a SERVER_ERROR, so
 * only the errors that memcached itself gives before it stores a value are definite.
 */
static void set_error(const struct memcached *m, struct response *resp)
{
	static const char *const definite_failures[] = {"ERROR", "CLIENT_ERROR",
							"SERVER_ERROR out of memory storing",
							"SERVER_ERROR object too large"};
	enum outcome outcome = OUTCOME_UNKNOWN;

	for (size_t i = 0; i < ARRAY_SIZE(definite_failures); i++)
		if (!strncmp(m->response, definite_failures[i], strlen(definite_failures[i])))
			outcome = OUTCOME_FAIL;
	response__error(resp, outcome, "%.*s", (int)strcspn(m->response, "\r\n"), m->response);
}

static bool read_key(struct memcached *m, const char *key, struct memcached_item *ret,
		     struct response *resp)
{
	char command[KEY_MAX + 16];
	int at = 0;

	*ret = (struct memcached_item){.value = NO_VALUE};
	snprintf(command, sizeof(command), "gets %s\r\n", key);
	if (!exchange(m, command, resp))
		return false;
	if (!strcmp(m->response, "END\r\n"))
		return true;
	if (sscanf(m->response, "VALUE %*s %*u %*u %" SCNu64 "\r\n%n", &ret->unique, &at) == 1 &&
	    at && value__parse(m->response + at, strcspn(m->response + at, " \r\n"), &ret->value)) {
		ret->exists = true;
		return true;
	}
	set_error(m, resp);
	return false;
}

/*
 * Write with "set", "add" (if the key does not exist) or "cas" (if its CAS token is still that of
 * @was).
 */
static void write_key(struct memcached *m, const char *verb, const char *key, int64_t value,
		      const struct memcached_item *was, struct response *resp)
{
	char command[KEY_MAX + 128], number[24], unique[24] = "";

	snprintf(number, sizeof(number), "%" PRId64, value);
	if (was)
		snprintf(unique, sizeof(unique), " %" PRIu64, was->unique);
	snprintf(command, sizeof(command), "%s %s 0 0 %zu%s\r\n%s\r\n", verb, key, strlen(number),
		 unique, number);
	if (!exchange(m, command, resp) || !strcmp(m->response, "STORED\r\n"))
		return;
	if (strstr(m->response, "ERROR"))
		set_error(m, resp);
	else
		response__conflict(resp, REFUSED_CAS_MISMATCH);
}

static void cas(struct memcached *m, const char *key, const struct request *rq,
		struct response *resp)
{
	struct memcached_item now;

	if (!read_key(m, key, &now, resp))
		resp->outcome = OUTCOME_FAIL; /* only the read has failed: nothing was written */
	else if (now.value != rq->expect)
		response__conflict(resp, REFUSED_CAS_MISMATCH);
	else if (now.exists)
		write_key(m, "cas", key, rq->value, &now, resp);
	else
		write_key(m, "add", key, rq->value, NULL, resp);
}

/*
 * Increment the counter, or create it with the value 1. If another client creates it first,
 * increment that.
 */
static void increment(struct memcached *m, const char *key, struct response *resp)
{
	char command[KEY_MAX + 16];

	snprintf(command, sizeof(command), "incr %s 1\r\n", key);
	for (int tries = 0; tries < 2; tries++) {
		*resp = (struct response){.value = NO_VALUE};
		if (!exchange(m, command, resp) ||
		    value__parse(m->response, strcspn(m->response, " \r\n"), &resp->value))
			return;
		if (strcmp(m->response, "NOT_FOUND\r\n") != 0)
			return set_error(m, resp);
		write_key(m, "add", key, 1, NULL, resp);
		resp->value = 1;
		if (!resp->non_retryable)
			return;
	}
	response__non_retryable(resp, "the counter was evicted repeatedly");
}

/* --- the store -------------------------------------------------------------------------------- */

static void memcached_execute(void *store, const struct request *rq, struct response *resp)
{
	struct memcached *m = store;
	char key[KEY_MAX + 1];
	struct memcached_item e;

	snprintf(key, sizeof(key), "chaos:%.200s:%u", m->store.spec.name, rq->key);
	if (rq->action == ACTION_CAS)
		cas(m, key, rq, resp);
	else if (rq->action == ACTION_INC)
		increment(m, key, resp);
	else if (rq->action == ACTION_WRITE)
		write_key(m, "set", key, rq->value, NULL, resp);
	else if (read_key(m, key, &e, resp))
		resp->value = e.value;
}

const struct store_ops store_memcached = {
	.port = 11211,
	.size = sizeof(struct memcached),
	.close = memcached_close,
	.execute = memcached_execute,
	.options = "user password " TLS_KEYS,
	.checks = "register cas counter",
};

const struct system system_memcached = {
	.name = "memcached",
	.store = &store_memcached,
};
