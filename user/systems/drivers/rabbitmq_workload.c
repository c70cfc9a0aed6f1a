// SPDX-License-Identifier: GPL-2.0-only
/*
 * rabbitmq_workload.c: a durable queue in RabbitMQ, through librabbitmq (AMQP 0-9-1), which is
 * loaded on demand.
 *
 * A push is persistent and mandatory, and succeeds with the publisher confirm. A pop gets a message
 * and acknowledges it. The broker does not reply to an acknowledgement, and redelivers the message
 * if that is lost. So the client follows it with a passive queue.declare, and the pop succeeds with
 * the reply to that. Each new connection declares the queue.
 *
 * If the reply to a get is lost, the broker holds the message until it learns that the connection
 * is closed, which after a partition can take minutes. AMQP does not show such messages. So the
 * outcome of that pop is unknown, and the final reads wait for the message.
 *
 * The library sends heartbeats only during a call, so each client has a thread that sends them while
 * it is idle.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/system.h"
#include "systems/library.h"

#include <amqp.h>
#include <amqp_ssl_socket.h>
#include <amqp_tcp_socket.h>
#include <inttypes.h>
#include <pthread.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>

#define FUNCTIONS(X)                           \
	X(amqp_new_connection)                 \
	X(amqp_destroy_connection)             \
	X(amqp_tcp_socket_new)                 \
	X(amqp_socket_open_noblock)            \
	X(amqp_ssl_socket_new)                 \
	X(amqp_ssl_socket_set_cacert)          \
	X(amqp_ssl_socket_set_key)             \
	X(amqp_ssl_socket_set_verify_peer)     \
	X(amqp_ssl_socket_set_verify_hostname) \
	X(amqp_get_sockfd)                     \
	X(amqp_set_handshake_timeout)          \
	X(amqp_set_rpc_timeout)                \
	X(amqp_get_heartbeat)                  \
	X(amqp_send_frame)                     \
	X(amqp_login)                          \
	X(amqp_channel_open)                   \
	X(amqp_confirm_select)                 \
	X(amqp_queue_declare)                  \
	X(amqp_get_rpc_reply)                  \
	X(amqp_basic_publish)                  \
	X(amqp_basic_get)                      \
	X(amqp_basic_ack)                      \
	X(amqp_basic_nack)                     \
	X(amqp_simple_wait_frame_noblock)      \
	X(amqp_maybe_release_buffers)          \
	X(amqp_error_string2)

LIBRARY_DECLARE(amqp, FUNCTIONS)
LIBRARY_DEFINE(amqp, FUNCTIONS, LIBRARY_RABBITMQ)

/*
 * The library compares the server's address only with the DNS names in its certificate. So OpenSSL,
 * which it links, is asked to verify the address instead. That needs librabbitmq 0.10.
 */
static struct {
	void *(*get_context)(amqp_socket_t *socket);
	void *(*get_param)(void *context);
	int (*set_ip)(void *param, const char *ip);
} openssl;
static const char *const openssl_names[] = {"amqp_ssl_socket_get_context", "SSL_CTX_get0_param",
					    "X509_VERIFY_PARAM_set1_ip_asc"};
static struct library openssl_library = {.id = LIBRARY_RABBITMQ,
					 .names = openssl_names,
					 .n = ARRAY_SIZE(openssl_names),
					 .functions = (void **)&openssl,
					 .lock = PTHREAD_MUTEX_INITIALIZER};

#define FRAME_MAX 131072
#define CHANNEL 1
#define BODY_MAX 64

struct rabbit {
	struct store store;
	amqp_connection_state_t conn; /* NULL = none */
	uint64_t published;
	pthread_mutex_t lock; /* for @conn and the members below */
	pthread_cond_t changed;
	pthread_t heartbeat_thread;
	bool has_thread, closing;
	int64_t heartbeat_ns; /* the interval between two heartbeats on @conn; 0: none are sent */
};

/* --- helpers ---------------------------------------------------------------------------------- */

/* The time until the deadline. */
static struct timeval left(const struct rabbit *q)
{
	int64_t ns = q->store.deadline_ns - clock__now();

	/* 0 would mean no timeout. */
	ns = ns > NS_PER_MS ? ns : NS_PER_MS;
	return (struct timeval){.tv_sec = ns / NS_PER_S, .tv_usec = ns % NS_PER_S / NS_PER_US};
}

static amqp_bytes_t bytes(const char *text)
{
	return (amqp_bytes_t){strlen(text), (void *)text};
}

static void disconnect(struct rabbit *q)
{
	if (!q->conn)
		return;
	/* Otherwise the library would wait for the reply to its connection.close. */
	shutdown(amqp.amqp_get_sockfd(q->conn), SHUT_RDWR);
	amqp.amqp_destroy_connection(q->conn);
	q->conn = NULL;
	q->heartbeat_ns = 0;
}

static void set_close_error(const amqp_method_t *m, enum outcome outcome, struct response *resp)
{
	amqp_bytes_t text = {0};

	if (m->id == AMQP_CONNECTION_CLOSE_METHOD)
		text = ((const amqp_connection_close_t *)m->decoded)->reply_text;
	else if (m->id == AMQP_CHANNEL_CLOSE_METHOD)
		text = ((const amqp_channel_close_t *)m->decoded)->reply_text;
	if (text.bytes)
		response__error(resp, outcome, "%.*s", (int)text.len, (const char *)text.bytes);
	else
		response__errno(resp, -EPROTO, outcome != OUTCOME_FAIL);
}

static void set_status_error(int status, enum outcome outcome, struct response *resp)
{
	if (status == AMQP_STATUS_TIMEOUT)
		response__errno(resp, -ETIMEDOUT, outcome != OUTCOME_FAIL);
	else
		response__fail(resp, outcome, CAUSE_CONNECTION, "%s",
			       amqp.amqp_error_string2(status));
}

/* Return whether @r is the expected reply. If not, set @resp and close the connection. */
static bool is_normal(struct rabbit *q, amqp_rpc_reply_t r, enum outcome outcome,
		      struct response *resp)
{
	if (r.reply_type == AMQP_RESPONSE_NORMAL)
		return true;
	if (r.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION)
		set_close_error(&r.reply, outcome, resp);
	else if (r.reply_type == AMQP_RESPONSE_LIBRARY_EXCEPTION)
		set_status_error(r.library_error, outcome, resp);
	else
		response__errno(resp, -ECONNRESET, outcome != OUTCOME_FAIL);
	disconnect(q);
	return false;
}

/* --- heartbeats ------------------------------------------------------------------------------- */

/* The library takes the lower of this and the server's timeout, unless the server proposes 0. */
static int requested_heartbeat_s(const struct workload_login *l)
{
	if (l->heartbeat_ns == HEARTBEAT_OFF)
		return 0;
	return (int)(l->heartbeat_ns / NS_PER_S) ?: HEARTBEAT_MAX_S;
}

/* Returns 0 if heartbeats are off. */
static int negotiated_heartbeat_s(const struct rabbit *q)
{
	const int s = amqp.amqp_get_heartbeat(q->conn);

	return s == HEARTBEAT_MAX_S ? 0 : s;
}

/*
 * Consume the server's heartbeats. Returns false if they have stopped, or anything else has arrived.
 * With a timeout of 0, the library would not notice that they have stopped.
 */
static bool is_alive(struct rabbit *q)
{
	struct timeval tv = {.tv_usec = 1};
	amqp_frame_t f;

	return amqp.amqp_simple_wait_frame_noblock(q->conn, &f, &tv) == AMQP_STATUS_TIMEOUT;
}

static void *send_heartbeats(void *store)
{
	const amqp_frame_t heartbeat = {.frame_type = AMQP_FRAME_HEARTBEAT};
	struct rabbit *q = store;

	pthread_mutex_lock(&q->lock);
	while (!q->closing) {
		const struct timespec due = ns_timespec(clock__now() + q->heartbeat_ns);

		if (!q->heartbeat_ns)
			pthread_cond_wait(&q->changed, &q->lock);
		else if (pthread_cond_timedwait(&q->changed, &q->lock, &due) && q->heartbeat_ns &&
			 (!is_alive(q) || amqp.amqp_send_frame(q->conn, &heartbeat)))
			disconnect(q);
	}
	pthread_mutex_unlock(&q->lock);
	return NULL;
}

/* AMQP asks for two heartbeats in each timeout. */
static bool start_heartbeats(struct rabbit *q, struct response *resp)
{
	int r = 0;

	q->heartbeat_ns = negotiated_heartbeat_s(q) * NS_PER_S / 2;
	if (q->heartbeat_ns && !q->has_thread) {
		r = pthread_create(&q->heartbeat_thread, NULL, send_heartbeats, q);
		q->has_thread = !r;
	}
	pthread_cond_signal(&q->changed);
	if (r) {
		response__errno(resp, -r, false);
		disconnect(q);
	}
	return !r;
}

/* --- the connection --------------------------------------------------------------------------- */

/*
 * Declare the queue; with @passive, only check that it exists. Its reply comes after the server
 * has handled everything sent before.
 */
static bool declare(struct rabbit *q, bool passive, enum outcome outcome, struct response *resp)
{
	const char *type = passive ? NULL : q->store.spec.login->queue_type;
	amqp_table_entry_t entry = {
		bytes("x-queue-type"),
		{.kind = AMQP_FIELD_KIND_UTF8, .value.bytes = bytes(type ?: "")}};
	amqp_table_t table = {type ? 1 : 0, type ? &entry : NULL};
	struct timeval tv = left(q);

	amqp.amqp_set_rpc_timeout(q->conn, &tv);
	amqp.amqp_queue_declare(q->conn, CHANNEL, bytes(q->store.spec.name), passive, 1, 0, 0,
				table);
	return is_normal(q, amqp.amqp_get_rpc_reply(q->conn), outcome, resp);
}

static bool login(struct rabbit *q, struct response *resp)
{
	const struct workload_login *l = q->store.spec.login;
	struct timeval tv = left(q);
	amqp_rpc_reply_t r;

	amqp.amqp_set_handshake_timeout(q->conn, &tv);
	r = amqp.amqp_login(q->conn, l->database ?: "/", 0, FRAME_MAX, requested_heartbeat_s(l),
			    AMQP_SASL_METHOD_PLAIN, l->user ? l->user : "guest",
			    l->password ? l->password : "guest");
	return is_normal(q, r, OUTCOME_FAIL, resp);
}

static bool open_channel(struct rabbit *q, struct response *resp)
{
	struct timeval tv = left(q);

	amqp.amqp_set_rpc_timeout(q->conn, &tv);
	amqp.amqp_channel_open(q->conn, CHANNEL);
	if (!is_normal(q, amqp.amqp_get_rpc_reply(q->conn), OUTCOME_FAIL, resp))
		return false;
	amqp.amqp_confirm_select(q->conn, CHANNEL);
	return is_normal(q, amqp.amqp_get_rpc_reply(q->conn), OUTCOME_FAIL, resp) &&
	       declare(q, false, OUTCOME_FAIL, resp);
}

/* Returns false if the library has to verify the name of the server itself. */
static bool require_address(amqp_socket_t *socket, const char *ip)
{
	return openssl_library.loaded &&
	       openssl.set_ip(openssl.get_param(openssl.get_context(socket)), ip) == 1;
}

static int open_socket(struct rabbit *q)
{
	const struct store_spec *spec = &q->store.spec;
	const char *host = tls__host(spec->tls, spec->ip);
	char paths[PEM_COUNT][TLS_PATH_SIZE];
	const char *ca = tls__path(spec->tls, PEM_CA, paths[PEM_CA]);
	const char *cert = tls__path(spec->tls, PEM_CERT, paths[PEM_CERT]);
	amqp_socket_t *socket = tls__is_on(spec->tls) ? amqp.amqp_ssl_socket_new(q->conn)
						      : amqp.amqp_tcp_socket_new(q->conn);
	struct timeval tv = left(q);

	if (!socket)
		return AMQP_STATUS_NO_MEMORY;
	if (tls__is_on(spec->tls)) {
		const bool verify = !spec->tls->insecure;

		amqp.amqp_ssl_socket_set_verify_peer(socket, verify);
		amqp.amqp_ssl_socket_set_verify_hostname(
			socket, verify && (host != spec->ip || !require_address(socket, spec->ip)));
	}
	if ((ca && amqp.amqp_ssl_socket_set_cacert(socket, ca)) ||
	    (cert && amqp.amqp_ssl_socket_set_key(socket, cert,
						  tls__path(spec->tls, PEM_KEY, paths[PEM_KEY]))))
		return AMQP_STATUS_SSL_ERROR;
	return amqp.amqp_socket_open_noblock(socket, host, spec->port, &tv);
}

static bool reconnect(struct rabbit *q, struct response *resp)
{
	int r;

	disconnect(q);
	q->published = 0;
	q->conn = amqp.amqp_new_connection();
	r = open_socket(q);
	if (!r)
		return login(q, resp);
	set_status_error(r, OUTCOME_FAIL, resp);
	disconnect(q);
	return false;
}

/* If a step fails here, nothing of the operation was sent. */
static bool ensure_connected(struct rabbit *q, struct response *resp)
{
	return (q->conn && is_alive(q)) ||
	       (reconnect(q, resp) && open_channel(q, resp) && start_heartbeats(q, resp));
}

static int next_frame(struct rabbit *q, amqp_frame_t *f)
{
	struct timeval tv = left(q);

	return clock__now() < q->store.deadline_ns
		       ? amqp.amqp_simple_wait_frame_noblock(q->conn, f, &tv)
		       : AMQP_STATUS_TIMEOUT;
}

/* --- push ------------------------------------------------------------------------------------- */

static void wait_confirm(struct rabbit *q, struct response *resp)
{
	bool is_returned = false;

	for (;;) {
		amqp_frame_t f;
		int r = next_frame(q, &f);

		if (r) {
			set_status_error(r, OUTCOME_UNKNOWN, resp);
			return disconnect(q);
		}
		if (f.frame_type != AMQP_FRAME_METHOD)
			continue; /* part of the returned message */
		if (f.payload.method.id == AMQP_BASIC_RETURN_METHOD) {
			is_returned = true;
		} else if (f.payload.method.id == AMQP_BASIC_ACK_METHOD) {
			const amqp_basic_ack_t *ack = f.payload.method.decoded;

			if (!ack || ack->delivery_tag < q->published)
				continue;
			if (is_returned)
				response__error(resp, OUTCOME_FAIL,
						"the message could not be routed to a queue");
			return;
		} else {
			/* After a negative confirm, some replicas may still have the message. */
			if (f.payload.method.id == AMQP_BASIC_NACK_METHOD)
				response__error(resp, OUTCOME_UNKNOWN,
						"the broker sent a negative publisher confirm");
			else
				set_close_error(&f.payload.method, OUTCOME_UNKNOWN, resp);
			return disconnect(q);
		}
	}
}

static void push(struct rabbit *q, int64_t value, struct response *resp)
{
	amqp_basic_properties_t p = {._flags = AMQP_BASIC_DELIVERY_MODE_FLAG,
				     .delivery_mode = AMQP_DELIVERY_PERSISTENT};
	char body[BODY_MAX];
	int r;

	snprintf(body, sizeof(body), "%" PRId64, value);
	r = amqp.amqp_basic_publish(q->conn, CHANNEL, bytes(""), bytes(q->store.spec.name), 1, 0,
				    &p, bytes(body));
	if (r) {
		set_status_error(r, OUTCOME_UNKNOWN, resp);
		return disconnect(q);
	}
	q->published++;
	wait_confirm(q, resp);
}

/* --- pop -------------------------------------------------------------------------------------- */

/* Read the body of the message that was just received. */
static int read_body(struct rabbit *q, char *buf, size_t *ret_len)
{
	uint64_t want = 0, got = 0;
	bool header = false;

	do {
		amqp_frame_t f;
		int r = next_frame(q, &f);

		if (r)
			return r == AMQP_STATUS_TIMEOUT ? -ETIMEDOUT : -ECONNRESET;
		if (f.frame_type == AMQP_FRAME_HEADER) {
			header = true;
			want = f.payload.properties.body_size;
		} else if (f.frame_type == AMQP_FRAME_BODY && header) {
			for (size_t i = 0; i < f.payload.body_fragment.len && got + i < BODY_MAX;
			     i++)
				buf[got + i] = ((const char *)f.payload.body_fragment.bytes)[i];
			got += f.payload.body_fragment.len;
		} else {
			return -EPROTO;
		}
	} while (got < want);
	*ret_len = got < BODY_MAX ? got : BODY_MAX;
	return 0;
}

/*
 * Get a message without acknowledging it. Returns 1, 0 if the queue is empty, or -EIO with the
 * error in @resp.
 */
static int get(struct rabbit *q, uint64_t *ret_tag, int64_t *ret_value, struct response *resp)
{
	struct timeval tv = left(q);
	char body[BODY_MAX];
	amqp_rpc_reply_t r;
	size_t len;
	int e;

	amqp.amqp_set_rpc_timeout(q->conn, &tv);
	r = amqp.amqp_basic_get(q->conn, CHANNEL, bytes(q->store.spec.name), 0);
	/* A broker that closes the channel requeues its messages. */
	if (!is_normal(q, r,
		       r.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION ? OUTCOME_FAIL
								      : OUTCOME_UNKNOWN,
		       resp))
		return -EIO;
	if (r.reply.id != AMQP_BASIC_GET_OK_METHOD)
		return 0;
	*ret_tag = ((const amqp_basic_ack_t *)r.reply.decoded)->delivery_tag;
	e = read_body(q, body, &len);
	amqp.amqp_maybe_release_buffers(q->conn);
	if (!e && !value__parse(body, len, ret_value))
		e = -EPROTO;
	if (!e)
		return 1;
	response__errno(resp, e, e != -EPROTO);
	disconnect(q);
	return -EIO;
}

static void pop(struct rabbit *q, struct response *resp)
{
	uint64_t tag = 0;
	int64_t value = NO_VALUE;
	int r = get(q, &tag, &value, resp);

	if (r <= 0)
		return;
	r = amqp.amqp_basic_ack(q->conn, CHANNEL, tag, 0);
	if (r) {
		set_status_error(r, OUTCOME_UNKNOWN, resp);
		return disconnect(q);
	}
	if (declare(q, true, OUTCOME_UNKNOWN, resp))
		resp->value = value;
}

/* --- the store -------------------------------------------------------------------------------- */

static void rabbit_execute(void *store, const struct request *rq, struct response *resp)
{
	struct rabbit *q = store;

	pthread_mutex_lock(&q->lock);
	if (ensure_connected(q, resp)) {
		if (rq->action == ACTION_PUSH)
			push(q, rq->value, resp);
		else
			pop(q, resp);
	}
	if (q->conn)
		amqp.amqp_maybe_release_buffers(q->conn);
	pthread_mutex_unlock(&q->lock);
}

/*
 * A quorum queue deletes a message that was requeued more often than its delivery limit, by default
 * 20 since RabbitMQ 4. All of its reads go to one leader, so there are no replicas to compare.
 */
static bool drains(const struct store_spec *spec)
{
	return spec->login->queue_type && !strcmp(spec->login->queue_type, "quorum");
}

static bool is_sent(int status, struct response *resp)
{
	if (status)
		response__fail(resp, OUTCOME_FAIL, CAUSE_CONNECTION, "the connection is lost");
	return !status;
}

/*
 * Get all messages, and either remove each or requeue them. Only the reply to the next get shows
 * that a quorum queue has applied an acknowledgement; of many at once, it would defer some.
 */
static bool read_all(struct rabbit *q, struct values *ret, struct response *resp)
{
	const bool removes = drains(&q->store.spec);
	uint64_t tag = 0;
	int64_t value;
	int r;

	while ((r = get(q, &tag, &value, resp)) > 0) {
		if (removes && !is_sent(amqp.amqp_basic_ack(q->conn, CHANNEL, tag, 0), resp))
			return false;
		if (values__add(ret, value)) {
			response__errno(resp, -EMSGSIZE, false);
			return false;
		}
		q->store.deadline_ns =
			values__deadline(ret, ret->n - 1, q->store.deadline_ns, clock__now());
	}
	if (!r && tag && !removes &&
	    !is_sent(amqp.amqp_basic_nack(q->conn, CHANNEL, 0, 1, 1), resp))
		return false;
	return !r && declare(q, true, OUTCOME_FAIL, resp);
}

static void rabbit_list(void *store, struct values *ret, struct response *resp)
{
	/* Another reader would not see the messages meanwhile, so only one may read at a time. */
	static pthread_mutex_t reader_lock = PTHREAD_MUTEX_INITIALIZER;
	struct rabbit *q = store;
	struct timespec until = ns_timespec(q->store.deadline_ns);

	if (pthread_mutex_clocklock(&reader_lock, CLOCK_MONOTONIC, &until))
		return response__error(resp, OUTCOME_FAIL, "another reader has the messages");
	pthread_mutex_lock(&q->lock);
	/* Unacknowledged messages are requeued when the connection closes. */
	if (!ensure_connected(q, resp) || !read_all(q, ret, resp))
		disconnect(q);
	pthread_mutex_unlock(&q->lock);
	pthread_mutex_unlock(&reader_lock);
}

/* Only a handshake shows what the server proposes. This store has no thread, and needs no lock. */
static bool report_heartbeat(struct rabbit *q, struct settings *ret)
{
	const int requested = requested_heartbeat_s(q->store.spec.login);
	int s = 0;

	if (requested) {
		if (!reconnect(q, &(struct response){0}))
			return false;
		s = negotiated_heartbeat_s(q);
		disconnect(q);
	}
	settings__add(ret, "heartbeat", s == requested ? SETTING_FILE : SETTING_SERVER, "%ds", s);
	return true;
}

/* AMQP does not say which type a queue has. */
static bool rabbit_settings(void *store, struct settings *ret)
{
	const struct workload_login *l = ((const struct store *)store)->spec.login;

	settings__add_option(ret, "virtual host", l->database, "/");
	settings__add_option(ret, "x-queue-type", l->queue_type, "not sent");
	settings__add(ret, "messages", SETTING_DRIVER,
		      "persistent, mandatory, with publisher confirms");
	return report_heartbeat(store, ret);
}

static void rabbit_open(void *store)
{
	struct rabbit *q = store;

	pthread_mutex_init(&q->lock, NULL);
	clock__cond_init(&q->changed);
}

static void rabbit_close(void *store)
{
	struct rabbit *q = store;

	pthread_mutex_lock(&q->lock);
	q->closing = true;
	disconnect(q);
	pthread_cond_signal(&q->changed);
	pthread_mutex_unlock(&q->lock);
	if (q->has_thread)
		pthread_join(q->heartbeat_thread, NULL);
	pthread_cond_destroy(&q->changed);
	pthread_mutex_destroy(&q->lock);
}

static int load(struct error *err)
{
	const int r = amqp__load(err);

	if (r)
		return r;
	library__load(&openssl_library, &(struct error){0});
	return 0;
}

const struct store_ops store_rabbitmq = {
	.requeues = true,
	.drains = drains,
	.port = 5672,
	.load = load,
	.client_library = LIBRARY_RABBITMQ,
	.size = sizeof(struct rabbit),
	.open = rabbit_open,
	.close = rabbit_close,
	.execute = rabbit_execute,
	.list = rabbit_list,
	.checks = "queue",
	.settings = rabbit_settings,
	.options = "queue_type heartbeat user password database " TLS_KEYS,
};
