// SPDX-License-Identifier: GPL-2.0-only
/* Probes and stores against servers that are down, slow, hostile or correct. */
#include "fake.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/system.h"
#include "systems/role.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>

#include <cmocka.h>

#define TIMEOUT_NS (30 * NS_PER_MS)
/* How late a timeout may fire because of scheduling on a small host. */
#define LATE_NS (400 * NS_PER_MS)

struct behaviour {
	const char *name;
	void (*serve)(struct fake *f, int fd);
	const char *response;
	size_t len;
	bool no_ack; /* a store must not treat the response as acknowledging an add */
};

#define TEXT(s) s, sizeof(s) - 1

/* MariaDB's handshake: protocol 10, with mysql_native_password. */
#define GREETING            \
	"\x53\0\0\0\x0a"    \
	"10.11.6-MariaDB\0" \
	"\1\0\0\0"          \
	"abcdefgh\0"        \
	"\xfe\xf7\x08\2\0"  \
	"\xff\x81\x15"      \
	"\0\0\0\0\0\0"      \
	"\x1d\0\0\0"        \
	"abcdefghijkl\0"    \
	"mysql_native_password\0"
#define OK_PACKET "\x07\0\0\2\0\0\0\2\0\0\0"
/* AuthenticationOk and ReadyForQuery. */
#define PG_READY "R\0\0\0\x08\0\0\0\0Z\0\0\0\5I"

/* Accepts the login, then sends the response to each query. */
static void mariadb(struct fake *f, int fd)
{
	send(fd, TEXT(GREETING), MSG_NOSIGNAL);
	if (fake__request(f, fd) > 0)
		send(fd, TEXT(OK_PACKET), MSG_NOSIGNAL);
	fake__respond(f, fd);
}

/* Declines TLS and accepts the login, then sends the response to each query. */
static void postgres(struct fake *f, int fd)
{
	if (fake__request(f, fd) > 0)
		send(fd, "N", 1, MSG_NOSIGNAL);
	if (fake__request(f, fd) > 0)
		send(fd, TEXT(PG_READY), MSG_NOSIGNAL);
	fake__respond(f, fd);
}

static const struct behaviour bad[] = {
	{"closes", fake__close, TEXT(""), true},
	{"silent", fake__silent, TEXT(""), true},
	{"hangs up", fake__hang_up, TEXT(""), true},
	{"garbage", fake__respond, TEXT("\0\xff\x80 garbage \r\n\r\n"), true},
	{"half a response", fake__respond_once, TEXT("*3\r\n$6\r\nmas"), true},
	{"half HTTP", fake__respond_once, TEXT("HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{"),
	 true},
	{"wrong HTTP", fake__respond_once, TEXT("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"),
	 true},
	{"drips RESP", fake__drip, TEXT("$1000000\r\nx"), true},
	{"drips digits", fake__drip, TEXT("1"), true},
	{"floods a line", fake__flood,
	 TEXT("xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"), true},
	{"floods arrays", fake__flood, TEXT("*65536\r\n"), true},
	{"huge array", fake__respond, TEXT("*2147483647\r\n"), true},
	{"huge bulk", fake__respond, TEXT("$536870912\r\nx"), true},
	{"negative bulk", fake__respond, TEXT("$-5\r\n"), true},
	{"deep arrays", fake__respond,
	 TEXT("*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n*1\r\n:1\r\n"), true},
	{"integer overflow", fake__respond, TEXT(":99999999999999999999999\r\n"), true},
	{"an error", fake__respond, TEXT("-ERR no\r\n"), true},
	{"is MariaDB, and lies about lengths", mariadb, TEXT("\1\0\0\1\xfc\xff\xff\xff\0\0\2\3xyz"),
	 true},
	{"is MariaDB, without rows", mariadb, TEXT(OK_PACKET), true},
	{"is PostgreSQL, and lies about lengths", postgres,
	 TEXT("T\0\0\0\x0c\x7f\xff"
	      "a\0\0\0\0\1D\xff\xff\xff\xff\0\3"),
	 true},
	{"is PostgreSQL, without rows", postgres, TEXT("C\0\0\0\x0dSELECT 0\0Z\0\0\0\5I"), true},
};

static struct error err;

/* --- probes ----------------------------------------------------------------------------------- */

static struct role_probe *open_probe(const struct role_ops *ops, uint16_t port)
{
	static struct probe_config config = {.node = "n1",
					     .lease = "ns/name",
					     .ip = "127.0.0.1",
					     .master_name = "mymaster",
					     .every_ns = 20 * NS_PER_MS};
	struct role_probe *p = NULL;

	config.port = port;
	assert_int_equal(0, role__open(ops, &config, &p, &err));
	return p;
}

static struct sample query_role(struct role_probe *p)
{
	int64_t start = clock__now();
	struct sample s = {.send_ns = start, .epoch = -1};
	int64_t took;

	p->ops->query(p, start + TIMEOUT_NS, &s);
	took = clock__now() - start;
	if (took >= TIMEOUT_NS + LATE_NS)
		fail_msg("port %u: it took %lld ms of %lld", p->ops->port, took / NS_PER_MS,
			 TIMEOUT_NS / NS_PER_MS);
	return s;
}

static struct store *open_store(const struct store_ops *ops, uint16_t port)
{
	static const struct workload_login none;
	const struct store_spec spec = {
		.ip = "127.0.0.1", .port = port, .name = "set", .login = &none};

	return store__open(ops, &spec);
}

/* Add @value to the set, or look for it. */
static struct response act(struct store *s, enum action action, int64_t value, int64_t timeout_ns)
{
	const struct request rq = {.action = action, .object = OBJECT_SET, .value = value};

	return store__execute(s, &rq, clock__now() + timeout_ns);
}

static void test_probes_bad(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		const struct behaviour *b = &bad[i];
		struct fake f = {
			.serve = b->serve, .response = b->response, .response_len = b->len};

		assert_int_equal(0, fake__start(&f));
		for (size_t k = 0; k < n_systems; k++) {
			const struct role_ops *role = &systems[k]->role;
			struct role_probe *p;
			struct sample s;

			if (!role->query || !role->port)
				continue;
			p = open_probe(role, f.port);
			s = query_role(p);
			if (s.role != PROBE_ERROR || s.claim || s.epoch != -1 || !s.error[0])
				fail_msg("%s, a server that %s: role %d", systems[k]->name, b->name,
					 s.role);
			role__close(p);
		}
		fake__end(&f);
	}
}

/* Responds to ROLE with f->response and to INFO with the replication section. */
static void redis(struct fake *f, int fd)
{
	static const char info[] =
		"$58\r\nmaster_replid:0123456789abcdef0123456789abcdef01234567\r\n\r\n\r\n";
	char buf[512];
	ssize_t n;

	while ((n = fake__read(f, fd, buf, sizeof(buf) - 1)) > 0) {
		buf[n] = '\0';
		if (strstr(buf, "ROLE"))
			send(fd, f->response, f->response_len, MSG_NOSIGNAL);
		if (strstr(buf, "INFO"))
			send(fd, TEXT(info), MSG_NOSIGNAL);
	}
}

static void test_probe_dead_then_back(void **state)
{
	struct fake f = {.serve = redis, .response = TEXT("*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n")};
	struct sample s;
	struct role_probe *p;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	p = open_probe(&system_redis.role, f.port);
	for (int i = 0; i < 3; i++) {
		s = query_role(p);
		assert_int_equal(PROBE_LEADER, s.role);
		assert_string_equal(s.detail, "0123456789abcdef0123456789abcdef01234567");
	}
	assert_int_equal(1, f.accepted); /* the connection is kept */
	fake__end(&f);
	s = query_role(p);
	assert_int_equal(PROBE_ERROR, s.role);
	assert_non_null(strstr(s.error, "refused"));
	/* the same port again */
	assert_int_equal(0, fake__start(&f));
	s = query_role(p);
	assert_int_equal(PROBE_LEADER, s.role);
	assert_int_equal(2, f.accepted);
	fake__end(&f);
	role__close(p);
}

/* --- stores ----------------------------------------------------------------------------------- */

static void test_stores_bad(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		const struct behaviour *b = &bad[i];
		struct fake f = {
			.serve = b->serve, .response = b->response, .response_len = b->len};

		assert_int_equal(0, fake__start(&f));
		for (size_t k = 0; k < n_systems; k++) {
			const struct store_ops *store = systems[k]->store;
			struct response resp, r, l;
			struct values v = {0};
			int64_t start = clock__now();
			struct store *s;

			/* Only stores that implement their protocol without a library. */
			if (!store || !store->list || store->load)
				continue;
			s = open_store(store, f.port);
			resp = act(s, ACTION_ADD, 7, TIMEOUT_NS);
			r = act(s, ACTION_FIND, 7, TIMEOUT_NS);
			if (resp.outcome == OUTCOME_OK || !resp.error[0] || r.outcome == OUTCOME_OK)
				fail_msg("%s, a server that %s: outcomes %d %d", systems[k]->name,
					 b->name, resp.outcome, r.outcome);
			l = store__list(s, clock__now() + TIMEOUT_NS, &v);
			if (l.outcome == OUTCOME_OK || !l.error[0])
				fail_msg("%s lists from a server that %s", systems[k]->name,
					 b->name);
			assert_true(clock__now() - start < 3 * TIMEOUT_NS + LATE_NS);
			values__reset(&v);
			store__close(s);
		}
		fake__end(&f);
	}
}

/*
 * Serves two pages of a set, the second after the deadline of the first, and then the set's 63
 * other shards.
 */
static void slow_pages(struct fake *f, int fd)
{
	if (fake__request(f, fd) > 0)
		send(fd, TEXT("*2\r\n$1\r\n1\r\n*1\r\n$1\r\n5\r\n"), MSG_NOSIGNAL);
	if (fake__request(f, fd) <= 0)
		return;
	clock__sleep_until(clock__now() + 1100 * NS_PER_MS);
	send(fd, TEXT("*2\r\n$1\r\n0\r\n*1\r\n$1\r\n6\r\n"), MSG_NOSIGNAL);
	if (fake__request(f, fd) > 0)
		send(fd, TEXT(":1\r\n"), MSG_NOSIGNAL);
	for (int i = 1; i < 64 && fake__request(f, fd) > 0; i++)
		if (i == 63)
			send(fd, TEXT("*2\r\n$1\r\n0\r\n*2\r\n$1\r\n7\r\n$3\r\nodd\r\n"),
			     MSG_NOSIGNAL);
		else
			send(fd, TEXT("*2\r\n$1\r\n0\r\n*0\r\n"), MSG_NOSIGNAL);
}

static void test_long_list(void **state)
{
	struct values v = {.idle_timeout_ns = 20 * NS_PER_S};
	struct fake f = {.serve = slow_pages};
	struct store *s;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	s = open_store(&store_redis, f.port);
	assert_int_equal(OUTCOME_OK, store__list(s, clock__now() + NS_PER_S, &v).outcome);
	assert_int_equal(3, v.n);
	assert_true(values__has(&v, 7));
	values__reset(&v);
	store__close(s);
	fake__end(&f);
}

static enum outcome add_to(const struct store_ops *ops, void (*serve)(struct fake *, int),
			   const char *response, size_t len)
{
	struct fake f = {.serve = serve, .response = response, .response_len = len};
	struct response resp;
	struct store *s;

	assert_int_equal(0, fake__start(&f));
	s = open_store(ops, f.port);
	resp = act(s, ACTION_ADD, 7, TIMEOUT_NS);
	store__close(s);
	fake__end(&f);
	return resp.outcome;
}

#define HTTP(status, len, body)                                                              \
	TEXT("HTTP/1.1 " status "\r\nContent-Type: application/json\r\nContent-Length: " len \
	     "\r\n\r\n" body)

static void test_outcomes(void **state)
{
	(void)state;
	/* the request was sent, so its outcome is unknown */
	assert_int_equal(OUTCOME_UNKNOWN, add_to(&store_redis, fake__silent, NULL, 0));
	assert_int_equal(OUTCOME_UNKNOWN, add_to(&store_redis, fake__hang_up, NULL, 0));
	assert_int_equal(OUTCOME_UNKNOWN, add_to(&store_etcd, fake__silent, NULL, 0));
	assert_int_equal(OUTCOME_UNKNOWN, add_to(&store_etcd, fake__hang_up, NULL, 0));
	assert_int_equal(OUTCOME_UNKNOWN, add_to(&store_consul, fake__silent, NULL, 0));
	assert_int_equal(OUTCOME_UNKNOWN, add_to(&store_consul, fake__hang_up, NULL, 0));
	/* the server reports that it rejected the request */
	assert_int_equal(OUTCOME_FAIL,
			 add_to(&store_redis, fake__respond, TEXT("-READONLY x\r\n")));
	assert_int_equal(OUTCOME_FAIL,
			 add_to(&store_redis, fake__respond, TEXT("-NOREPLICAS x\r\n")));
	assert_int_equal(OUTCOME_FAIL, add_to(&store_etcd, fake__respond,
					      HTTP("503 Service Unavailable", "33",
						   "{\"error\":\"etcdserver: no leader\"}")));
	assert_int_equal(OUTCOME_UNKNOWN,
			 add_to(&store_etcd, fake__respond,
				HTTP("503 Service Unavailable", "43",
				     "{\"message\":\"etcdserver: request timed out\"}")));
	assert_int_equal(OUTCOME_FAIL,
			 add_to(&store_consul, fake__respond,
				HTTP("500 Internal Server Error", "17", "No cluster leader")));
	assert_int_equal(OUTCOME_FAIL,
			 add_to(&store_consul, fake__respond, HTTP("200 OK", "5", "false")));
	/* an acknowledgement */
	assert_int_equal(OUTCOME_OK, add_to(&store_redis, fake__respond, TEXT(":1\r\n")));
	assert_int_equal(OUTCOME_OK, add_to(&store_etcd, fake__respond,
					    HTTP("200 OK", "13", "{\"header\":{}}")));
	/* not an acknowledgement: a 200 from some other kind of server */
	assert_int_equal(OUTCOME_UNKNOWN,
			 add_to(&store_etcd, fake__respond, HTTP("200 OK", "2", "{}")));
	assert_int_equal(OUTCOME_OK,
			 add_to(&store_consul, fake__respond, HTTP("200 OK", "5", "true\n")));
	assert_int_equal(OUTCOME_UNKNOWN,
			 add_to(&store_consul, fake__respond, HTTP("200 OK", "2", "{}")));
}

/*
 * Responds to the first request of each connection, then reads the second and closes. A client that
 * resent it on a new connection would get a response.
 */
static void drop_second_request(struct fake *f, int fd)
{
	if (fake__request(f, fd) <= 0)
		return;
	send(fd, f->response, f->response_len, MSG_NOSIGNAL);
	fake__request(f, fd);
}

static void is_not_sent_twice(const struct store_ops *ops, const char *body)
{
	struct fake f = {.serve = drop_second_request};
	char text[128];
	struct response b;
	struct store *s;

	snprintf(text, sizeof(text), "HTTP/1.1 200 OK\r\nContent-Length: %zu\r\n\r\n%s",
		 strlen(body), body);
	f.response = text;
	f.response_len = strlen(f.response);
	assert_int_equal(0, fake__start(&f));
	s = open_store(ops, f.port);
	assert_int_equal(act(s, ACTION_ADD, 1, NS_PER_S).outcome, OUTCOME_OK);
	b = act(s, ACTION_ADD, 2, NS_PER_S);
	assert_int_equal(b.outcome, OUTCOME_UNKNOWN);
	assert_non_null(strstr(b.error, "closed the connection"));
	assert_int_equal(act(s, ACTION_ADD, 3, NS_PER_S).outcome, OUTCOME_OK);
	store__close(s);
	fake__end(&f);
}

static void test_not_sent_twice(void **state)
{
	(void)state;
	is_not_sent_twice(&store_consul, "true");
	is_not_sent_twice(&store_etcd, "{\"header\":{\"revision\":\"2\"}}");
}

/* The key does not exist when it is read, but does when it is written. */
static void lose_the_race(struct fake *f, int fd)
{
	if (fake__request(f, fd) > 0)
		send(fd,
		     TEXT("HTTP/1.1 404 Not Found\r\nX-Consul-Index: 1\r\nContent-Length: 0\r\n\r\n"),
		     MSG_NOSIGNAL);
	if (fake__request(f, fd) > 0)
		send(fd, HTTP("200 OK", "5", "false"), MSG_NOSIGNAL);
	fake__silent(f, fd);
}

static void test_lost_race_is_a_conflict(void **state)
{
	struct fake f = {.serve = lose_the_race};
	struct store *s;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	s = open_store(&store_consul, f.port);
	assert_int_equal(act(s, ACTION_INC, 1, 20 * NS_PER_S).cause, CAUSE_CONFLICT);
	store__close(s);
	fake__end(&f);
}

static _Atomic int logins;
static _Atomic int valid_token;

/* An etcd that accepts only the token of the login number @valid_token. */
static void count_logins(struct fake *f, int fd)
{
	char request[4096] = "", text[256], token[32];
	bool ok;

	if (fake__read(f, fd, request, sizeof(request) - 1) <= 0)
		return;
	ok = strstr(request, "/auth/authenticate");
	if (ok)
		valid_token = ++logins;
	snprintf(token, sizeof(token), "Authorization: %d\r", valid_token);
	ok |= strstr(request, token) != NULL;
	snprintf(text, sizeof(text),
		 "HTTP/1.1 %d X\r\nConnection: close\r\n\r\n{\"header\":{},\"token\":\"%d\"}",
		 ok ? 200 : 401, valid_token);
	send(fd, text, strlen(text), MSG_NOSIGNAL);
	shutdown(fd, SHUT_WR);
	fake__silent(f, fd);
}

static void test_etcd_clients_share_a_login(void **state)
{
	const struct workload_login login = {.user = (char *)"root"};
	struct fake f = {.serve = count_logins};
	struct login_token token = {0};
	struct store *s[3];

	(void)state;
	assert_int_equal(0, fake__start(&f));
	for (size_t i = 0; i < ARRAY_SIZE(s); i++) {
		s[i] = open_store(&store_etcd, f.port);
		s[i]->spec.login = &login;
		s[i]->spec.login_token = &token;
	}
	/* While another client logs in, none adds a login of its own. */
	token.busy_until_ns = INT64_MAX;
	assert_int_equal(OUTCOME_FAIL, act(s[0], ACTION_ADD, 1, 20 * NS_PER_MS).outcome);
	token.busy_until_ns = 0;
	for (int round = 1; round <= 2; round++) {
		valid_token = 0;
		for (size_t i = 0; i < ARRAY_SIZE(s); i++)
			assert_int_equal(OUTCOME_OK,
					 act(s[i], ACTION_ADD, 1, 20 * NS_PER_S).outcome);
		assert_int_equal(round, logins);
	}
	for (size_t i = 0; i < ARRAY_SIZE(s); i++)
		store__close(s[i]);
	fake__end(&f);
}

/* Only the first response has the header. The client must not carry it over to the second. */
static void forget_the_index(struct fake *f, int fd)
{
	if (fake__request(f, fd) > 0)
		send(fd, f->response, f->response_len, MSG_NOSIGNAL);
	if (fake__request(f, fd) > 0)
		send(fd, TEXT("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"), MSG_NOSIGNAL);
}

static void test_consul_header(void **state)
{
	struct fake f = {.serve = forget_the_index};
	struct store *s;

	(void)state;
	f.response = "HTTP/1.1 404 Not Found\r\nx-consul-index: 1\r\nContent-Length: 0\r\n\r\n";
	f.response_len = strlen(f.response);
	assert_int_equal(0, fake__start(&f));
	s = open_store(&store_consul, f.port);
	assert_int_equal(act(s, ACTION_FIND, 7, NS_PER_S).outcome, OUTCOME_OK);
	assert_int_equal(act(s, ACTION_FIND, 7, NS_PER_S).outcome, OUTCOME_FAIL);
	assert_int_equal(f.accepted, 1);
	store__close(s);
	fake__end(&f);
}

/* Only a 404 with Consul's index header means that the key is absent. */
static void test_consul_absent(void **state)
{
	static const struct {
		const char *response;
		enum outcome outcome;
	} cases[] = {
		{"HTTP/1.1 404 Not Found\r\nX-Consul-Index: 1\r\nContent-Length: 0\r\n\r\n",
		 OUTCOME_OK},
		{"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n", OUTCOME_FAIL},
		{"HTTP/1.1 200 OK\r\nX-Consul-Index: 1\r\nContent-Length: 2\r\n\r\n[]",
		 OUTCOME_UNKNOWN},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct fake f = {.serve = fake__respond,
				 .response = cases[i].response,
				 .response_len = strlen(cases[i].response)};
		struct response resp;
		struct store *s;

		assert_int_equal(0, fake__start(&f));
		s = open_store(&store_consul, f.port);
		resp = act(s, ACTION_FIND, 7, NS_PER_S);
		assert_int_equal(resp.outcome, cases[i].outcome);
		assert_false(resp.found);
		store__close(s);
		fake__end(&f);
	}
}

static void test_refused(void **state)
{
	static const struct store_ops *const all[] = {&store_redis, &store_etcd, &store_consul};
	struct fake f = {.serve = fake__close};

	(void)state;
	assert_int_equal(0, fake__start(&f));
	fake__end(&f); /* its port is now closed */
	for (size_t k = 0; k < ARRAY_SIZE(all); k++) {
		struct store *s = open_store(all[k], f.port);
		struct response resp = act(s, ACTION_ADD, 1, NS_PER_S);

		assert_int_equal(resp.outcome, OUTCOME_FAIL);
		assert_non_null(strstr(resp.error, "refused"));
		store__close(s);
	}
}

/* The client must notice that the server has closed an idle connection before sending on it. */
static void respond_then_close(struct fake *f, int fd)
{
	if (fake__request(f, fd) > 0)
		send(fd, f->response, f->response_len, MSG_NOSIGNAL);
}

static void test_closed_between(void **state)
{
	static const struct {
		const struct store_ops *ops;
		const char *response;
		size_t len;
	} cases[] = {{&store_redis, TEXT(":1\r\n")},
		     {&store_etcd, HTTP("200 OK", "13", "{\"header\":{}}")},
		     {&store_consul, HTTP("200 OK", "4", "true")}};

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(cases); k++) {
		struct fake f = {.serve = respond_then_close,
				 .response = cases[k].response,
				 .response_len = cases[k].len};
		struct store *s;

		assert_int_equal(0, fake__start(&f));
		s = open_store(cases[k].ops, f.port);
		for (int i = 0; i < 5; i++) {
			struct response resp = act(s, ACTION_ADD, i, NS_PER_S);

			assert_string_equal(resp.error, "");
			assert_int_equal(resp.outcome, OUTCOME_OK);
			while (f.closed <= i)
				usleep(100);
		}
		store__close(s);
		fake__end(&f);
	}
}

/* A late response to one command must not be mistaken for the response to the next. */
static void late_response(struct fake *f, int fd)
{
	struct pollfd p = {.fd = fd, .events = POLLRDHUP};

	if (fake__request(f, fd) <= 0)
		return;
	if (f->accepted > 1) {
		send(fd, TEXT(":0\r\n"), MSG_NOSIGNAL);
		fake__request(f, fd);
		return;
	}
	poll(&p, 1, 2 * TIMEOUT_NS / NS_PER_MS);
	send(fd, TEXT(":1\r\n"), MSG_NOSIGNAL);
}

static void test_late_response(void **state)
{
	struct fake f = {.serve = late_response};
	struct store *s;
	struct response b;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	s = open_store(&store_redis, f.port);
	assert_int_equal(act(s, ACTION_FIND, 1, TIMEOUT_NS).outcome, OUTCOME_UNKNOWN);
	b = act(s, ACTION_FIND, 2, NS_PER_S);
	assert_int_equal(b.outcome, OUTCOME_OK);
	assert_false(b.found);
	store__close(s);
	fake__end(&f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_probes_bad),
		cmocka_unit_test(test_probe_dead_then_back),
		cmocka_unit_test(test_stores_bad),
		cmocka_unit_test(test_outcomes),
		cmocka_unit_test(test_long_list),
		cmocka_unit_test(test_refused),
		cmocka_unit_test(test_closed_between),
		cmocka_unit_test(test_late_response),
		cmocka_unit_test(test_not_sent_twice),
		cmocka_unit_test(test_etcd_clients_share_a_login),
		cmocka_unit_test(test_lost_race_is_a_conflict),
		cmocka_unit_test(test_consul_absent),
		cmocka_unit_test(test_consul_header),
	};

	signal(SIGPIPE, SIG_IGN);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
