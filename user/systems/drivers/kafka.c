// SPDX-License-Identifier: GPL-2.0-only
/*
 * kafka.c: queries the KRaft quorum in Kafka's wire protocol: DescribeQuorum (key 55, version 0),
 * after ApiVersions (key 18, version 0) has shown that the server supports it. Kafka's command line
 * tool would start a JVM for each sample, which takes a second.
 *
 * On a controller listener only the leader responds successfully; the others return
 * NOT_LEADER_OR_FOLLOWER. A broker listener forwards the request, so there the key `identity`, the
 * node's own id, is needed to decide whether the node is the leader. The epoch is LeaderEpoch.
 *
 * With a `topic`, it queries a broker about one partition instead. Metadata (key 3, version 7) has
 * the leader, its epoch and the ISR as this broker knows them. ListOffsets (key 2, version 4) in
 * that epoch then succeeds only on a broker that acts as the leader, or with the replica id for
 * debugging, on each that has a replica.
 *
 * See https://kafka.apache.org/protocol. Every length in a response is checked against the bytes
 * that remain.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/parsers.h"
#include "systems/transport/conn.h"
#include "systems/system.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <string.h>

/* A response has about 50 bytes for each voter and observer, or for each partition. */
#define RESPONSE_MAX (256 * 1024)
/* A broker applies a new epoch to its metadata a moment before it does to its replicas. */
#define EPOCH_RETRY_NS (10 * NS_PER_MS)

enum { PRODUCE = 0, LIST_OFFSETS = 2, METADATA = 3, DESCRIBE_QUORUM = 55 };
enum { CONSUMER_REPLICA_ID = -1, DEBUGGING_REPLICA_ID = -2 };
enum {
	UNKNOWN_TOPIC_OR_PARTITION = 3,
	NOT_LEADER_OR_FOLLOWER = 6,
	FENCED_LEADER_EPOCH = 74,
	UNKNOWN_LEADER_EPOCH = 75,
};

static const char topic[] = "__cluster_metadata";

/* --- requests --------------------------------------------------------------------------------- */

/* Length, key, version 0, correlation id (set by build_request()), client id. */
static const char versions_request[] = "\0\0\0\x0f\0\x12\0\0\0\0\0\0\0\5chaos";
/*
 * The same header plus an empty set of tagged fields, then one topic and its only partition.
 * Compact arrays and strings begin with their length plus one. Each struct ends with the number of
 * its tagged fields, here 0.
 */
static const char quorum_request[] = "\0\0\0\x2c\0\x37\0\0\0\0\0\0\0\5chaos\0"
				     "\2\x13__cluster_metadata\2\0\0\0\0\0\0\0";

static size_t build_request(uint8_t *buf, const char *request, size_t size, int32_t id)
{
	const uint32_t number = htonl((uint32_t)id);

	memcpy(buf, request, size);
	memcpy(buf + 8, &number, sizeof(number));
	return size;
}

size_t kafka__versions_request(uint8_t *buf, int32_t id)
{
	return build_request(buf, versions_request, sizeof(versions_request) - 1, id);
}

size_t kafka__quorum_request(uint8_t *buf, int32_t id)
{
	return build_request(buf, quorum_request, sizeof(quorum_request) - 1, id);
}

/* Append @v as @size bytes, the most significant first. */
static uint8_t *put(uint8_t *at, int64_t v, unsigned int size)
{
	while (size--)
		*at++ = (uint8_t)((uint64_t)v >> 8 * size);
	return at;
}

static uint8_t *put_string(uint8_t *at, const char *s)
{
	const size_t len = strnlen(s, TOPIC_NAME_MAX);

	return mempcpy(put(at, (int64_t)len, 2), s, len);
}

/* The header, after the space for the length. */
static uint8_t *begin_request(uint8_t *buf, int16_t key, int16_t version, int32_t id)
{
	return put_string(put(put(put(buf + 4, key, 2), version, 2), id, 4), "chaos");
}

static size_t end_request(uint8_t *buf, const uint8_t *end)
{
	put(buf, end - buf - 4, 4);
	return (size_t)(end - buf);
}

size_t kafka__metadata_request(uint8_t *buf, int32_t id, const struct probe_config *c)
{
	uint8_t *at = begin_request(buf, METADATA, 7, id);

	at = put_string(put(at, 1, 4), c->topic);
	at = put(at, false, 1); /* allow_auto_topic_creation */
	return end_request(buf, at);
}

size_t kafka__offsets_request(uint8_t *buf, int32_t id, const struct probe_config *c, int32_t epoch,
			      bool any_replica)
{
	uint8_t *at = begin_request(buf, LIST_OFFSETS, 4, id);

	at = put(at, any_replica ? DEBUGGING_REPLICA_ID : CONSUMER_REPLICA_ID, 4);
	at = put(at, 0, 1); /* isolation_level */
	at = put_string(put(at, 1, 4), c->topic);
	at = put(put(at, 1, 4), c->partition, 4);
	at = put(at, epoch, 4);
	/* Ask for the earliest offset, because a new leader may not know the latest one yet. */
	at = put(at, -2, 8);
	return end_request(buf, at);
}

/*
 * --- responses ----------------------------------------------------------------------------------
 */

/* The unread part of a response. `bad` is set by the first read beyond its end. */
struct kafka_reader {
	const uint8_t *at;
	size_t left;
	bool bad;
};

static const uint8_t *consume(struct kafka_reader *in, size_t n)
{
	const uint8_t *at = in->at;

	if (in->bad || n > in->left) {
		in->bad = true;
		return NULL;
	}
	in->at += n;
	in->left -= n;
	return at;
}

static int16_t get16(struct kafka_reader *in)
{
	const uint8_t *p = consume(in, 2);

	return p ? (int16_t)(p[0] << 8 | p[1]) : 0;
}

static int32_t get32(struct kafka_reader *in)
{
	const uint8_t *p = consume(in, 4);

	return p ? (int32_t)((uint32_t)p[0] << 24 | (uint32_t)p[1] << 16 | (uint32_t)p[2] << 8 |
			     p[3])
		 : 0;
}

/* A varint: seven bits in each byte, lowest first; at most 32 bits. */
static uint32_t get_varint(struct kafka_reader *in)
{
	uint64_t v = 0;

	for (unsigned int shift = 0; shift < 35; shift += 7) {
		const uint8_t *p = consume(in, 1);

		if (!p)
			return 0;
		v |= (uint64_t)(*p & 0x7f) << shift;
		if (!(*p & 0x80)) {
			if (v > UINT32_MAX)
				break;
			return (uint32_t)v;
		}
	}
	in->bad = true;
	return 0;
}

static void skip_tags(struct kafka_reader *in)
{
	uint32_t n = get_varint(in);

	/* Each field takes at least two bytes, so `left` limits the loop. */
	while (n-- && !in->bad) {
		get_varint(in);
		consume(in, get_varint(in));
	}
}

int kafka__versions(const uint8_t *p, size_t len, int32_t id, struct kafka_apis *ret)
{
	struct kafka_reader in = {.at = p, .left = len};
	int32_t correlation_id = get32(&in), n;
	int16_t error = get16(&in);
	struct kafka_apis apis = {0};

	n = get32(&in);
	if (in.bad || correlation_id != id || error || n < 0 || (size_t)n > in.left / 6)
		return -EPROTO;
	while (n--) {
		int16_t key = get16(&in), lo = get16(&in);

		get16(&in);
		apis.describe_quorum |= key == DESCRIBE_QUORUM && lo == 0;
		apis.produce |= key == PRODUCE;
	}
	*ret = apis;
	return 0;
}

static void set_error_code(struct sample *s, int16_t code)
{
	/* The node is not the leader, or knows none yet. */
	if (code == NOT_LEADER_OR_FOLLOWER)
		s->role = PROBE_FOLLOWER;
	else
		sample__error(s, "Kafka error code %d", code);
}

/* Skip to the fields of the first partition of the first topic. */
static bool find_partition(struct kafka_reader *in)
{
	const uint8_t *name = NULL;
	uint32_t n = get_varint(in), len;

	if (n < 2)
		return false;
	len = get_varint(in);
	if (len == sizeof(topic))
		name = consume(in, len - 1);
	return name && !memcmp(name, topic, sizeof(topic) - 1) && get_varint(in) >= 2;
}

void kafka__quorum(const uint8_t *p, size_t len, int32_t id, int64_t identity, struct sample *s)
{
	static const char malformed[] = "malformed DescribeQuorum response";
	struct kafka_reader in = {.at = p, .left = len};
	int32_t correlation_id = get32(&in), leader, epoch;
	int16_t error;

	skip_tags(&in);
	error = get16(&in);
	if (in.bad || correlation_id != id)
		return sample__error(s, malformed);
	if (error)
		return set_error_code(s, error);
	if (!find_partition(&in) || get32(&in) != 0 || in.bad)
		return sample__error(s, malformed);
	error = get16(&in);
	leader = get32(&in);
	epoch = get32(&in);
	if (in.bad)
		return sample__error(s, malformed);
	if (error)
		return set_error_code(s, error);
	s->epoch = epoch >= 0 ? epoch : -1;
	if (leader >= 0)
		snprintf(s->leader, sizeof(s->leader), "%" PRId32, leader);
	s->claim = leader >= 0 && (identity < 0 || identity == leader);
	s->role = s->claim ? PROBE_LEADER : leader >= 0 ? PROBE_FOLLOWER : PROBE_CANDIDATE;
}

/* A string, or null with the length -1. */
static void skip_string(struct kafka_reader *in)
{
	const int16_t len = get16(in);

	consume(in, len > 0 ? (size_t)len : 0);
}

/* Skip an array of broker ids, and return its length. */
static unsigned int count_ids(struct kafka_reader *in)
{
	const int32_t n = get32(in);

	return n > 0 && consume(in, (size_t)n * 4) ? (unsigned int)n : 0;
}

/* Skip the throttle time, the brokers, and the ids of the cluster and the controller. */
static void skip_cluster(struct kafka_reader *in)
{
	get32(in);
	for (int32_t n = get32(in); n > 0 && !in->bad; n--) {
		get32(in);
		skip_string(in); /* host */
		get32(in);	 /* port */
		skip_string(in); /* rack */
	}
	skip_string(in);
	get32(in);
}

/* Parse one partition of a Metadata response. Returns false if it is not @partition. */
static bool read_partition(struct kafka_reader *in, unsigned int partition, struct sample *s)
{
	int32_t index, leader, epoch;
	unsigned int replicas, in_sync;

	get16(in); /* The error only says that there is no leader, or that a replica is offline. */
	index = get32(in);
	leader = get32(in);
	epoch = get32(in);
	replicas = count_ids(in);
	in_sync = count_ids(in);
	count_ids(in); /* offline replicas */
	if (in->bad || index != (int32_t)partition)
		return false;
	s->role = leader >= 0 ? PROBE_FOLLOWER : PROBE_CANDIDATE;
	s->epoch = epoch >= 0 ? epoch : -1;
	s->replicas = replicas;
	s->in_sync = in_sync;
	if (leader >= 0)
		snprintf(s->leader, sizeof(s->leader), "%" PRId32, leader);
	return true;
}

void kafka__metadata(const uint8_t *p, size_t len, int32_t id, unsigned int partition,
		     struct sample *s)
{
	static const char malformed[] = "malformed Metadata response";
	struct kafka_reader in = {.at = p, .left = len};
	int32_t correlation_id = get32(&in), topics;
	int16_t error;

	skip_cluster(&in);
	topics = get32(&in);
	error = get16(&in);
	skip_string(&in);
	consume(&in, 1); /* is_internal */
	if (in.bad || correlation_id != id || topics != 1)
		return sample__error(s, malformed);
	if (error == UNKNOWN_TOPIC_OR_PARTITION)
		return sample__error(s, "the topic does not exist");
	if (error)
		return sample__error(s, "Kafka error code %d", error);
	for (int32_t n = get32(&in); n > 0 && !in.bad; n--)
		if (read_partition(&in, partition, s))
			return;
	if (in.bad)
		sample__error(s, malformed);
	else
		sample__error(s, "the topic has no partition %u", partition);
}

bool kafka__offsets(const uint8_t *p, size_t len, int32_t id, bool any_replica, struct sample *s)
{
	struct kafka_reader in = {.at = p, .left = len};
	int32_t correlation_id = get32(&in), topics, partitions;
	int16_t error;

	get32(&in); /* the throttle time */
	topics = get32(&in);
	skip_string(&in);
	partitions = get32(&in);
	get32(&in); /* the index of the partition */
	error = get16(&in);
	if (in.bad || correlation_id != id || topics != 1 || partitions != 1) {
		sample__error(s, "malformed ListOffsets response");
	} else if (error == FENCED_LEADER_EPOCH || error == UNKNOWN_LEADER_EPOCH) {
		sample__error(s, "the leader epoch is changing");
		return false;
	} else if (!error) {
		s->claim = !any_replica;
		s->role = s->claim ? PROBE_LEADER : PROBE_FOLLOWER;
	} else if (error != NOT_LEADER_OR_FOLLOWER && error != UNKNOWN_TOPIC_OR_PARTITION) {
		sample__error(s, "Kafka error code %d", error);
	} else if (any_replica) {
		s->role = PROBE_NONE;
	}
	return true;
}

/* --- the probe -------------------------------------------------------------------------------- */

struct kafka_probe {
	struct role_probe role;
	int64_t identity; /* -1 = none */
	struct conn conn;
	struct kafka_apis apis; /* of @conn */
	int32_t id;
	uint8_t response[RESPONSE_MAX];
};

static void kafka_close(void *state)
{
	struct kafka_probe *p = state;

	conn__close(&p->conn);
}

static int kafka_open(void *state, struct error *err)
{
	struct kafka_probe *p = state;
	const char *identity = p->role.config->identity;

	p->identity = -1;
	if (identity &&
	    (!value__parse(identity, strlen(identity), &p->identity) || p->identity > INT32_MAX))
		return err__set(err, -EINVAL, "identity `%s` is not a node.id of Kafka", identity);
	return 0;
}

static int receive(struct kafka_probe *p, void *buf, size_t len, int64_t deadline_ns)
{
	while (len > 0) {
		ssize_t n = conn__recv(&p->conn, buf, len, deadline_ns);

		if (n <= 0)
			return n < 0 ? (int)n : -ECONNRESET;
		buf = (uint8_t *)buf + n;
		len -= (size_t)n;
	}
	return 0;
}

static int exchange(struct kafka_probe *p, const uint8_t *request, size_t len, int64_t deadline_ns,
		    size_t *ret_len)
{
	int r = conn__send(&p->conn, request, len, deadline_ns, NULL);
	uint32_t n;

	if (r)
		return r;
	r = receive(p, &n, sizeof(n), deadline_ns);
	if (r)
		return r;
	n = ntohl(n);
	if (n < 4 || n > INT32_MAX)
		return -EPROTO;
	if (n > sizeof(p->response))
		return -EMSGSIZE;
	*ret_len = n;
	return receive(p, p->response, n, deadline_ns);
}

/* Send a request whose only field is @data, after its length in @width bytes. */
static int exchange_sasl(struct kafka_probe *p, int key, int version, const char *data, size_t n,
			 unsigned int width, int64_t deadline_ns)
{
	enum { HEADER = 2 + 2 + 4 + 2 };
	_cleanup_free_ uint8_t *request = xcalloc(1, 4 + HEADER + width + n);
	uint8_t *at = put(request, HEADER + width + (int64_t)n, 4);
	size_t len;
	int r;

	at = put(at, key, 2);
	at = put(at, version, 2);
	at = put(at, ++p->id, 4);
	at = put(at, 0, 2); /* an empty client_id */
	at = put(at, (int64_t)n, width);
	memcpy(at, data, n);
	r = exchange(p, request, (size_t)(at - request) + n, deadline_ns, &len);
	if (r)
		return r;
	/* The error code follows the correlation id. */
	return len < 6 ? -EPROTO : p->response[4] || p->response[5] ? -EACCES : 0;
}

/* SaslHandshake and SaslAuthenticate, with the mechanism PLAIN (RFC 4616). */
static int authenticate(struct kafka_probe *p, int64_t deadline_ns)
{
	enum { SASL_HANDSHAKE = 17, SASL_AUTHENTICATE = 36 };
	const struct probe_config *c = p->role.config;
	_cleanup_free_ char *message = xasprintf(" %s %s", c->user, c->password ?: "");
	const size_t n = strlen(message);
	const int r = exchange_sasl(p, SASL_HANDSHAKE, 1, "PLAIN", strlen("PLAIN"), 2, deadline_ns);

	if (r)
		return r;
	message[0] = message[1 + strlen(c->user)] = '\0';
	return exchange_sasl(p, SASL_AUTHENTICATE, 0, message, n, 4, deadline_ns);
}

static int ensure_connected(struct kafka_probe *p, int64_t deadline_ns)
{
	const struct probe_config *c = p->role.config;
	uint8_t request[KAFKA_REQUEST_MAX];
	size_t len;
	int r;

	if (conn__is_idle(&p->conn))
		return 0;
	r = conn__open(&p->conn, c->ip, c->port, &c->tls, deadline_ns);
	if (r)
		return r;
	r = c->user ? authenticate(p, deadline_ns) : 0;
	if (r)
		return r;
	p->id++;
	r = exchange(p, request, kafka__versions_request(request, p->id), deadline_ns, &len);
	if (r)
		return r;
	return kafka__versions(p->response, len, p->id, &p->apis);
}

static int query_quorum(struct kafka_probe *p, int64_t deadline_ns, struct sample *s)
{
	uint8_t request[KAFKA_REQUEST_MAX];
	size_t len;
	int r;

	s->send_ns = clock__now();
	r = exchange(p, request, kafka__quorum_request(request, ++p->id), deadline_ns, &len);
	if (!r)
		kafka__quorum(p->response, len, p->id, p->identity, s);
	return r;
}

/* Returns -EAGAIN if the epoch has changed between the requests. */
static int query_partition(struct kafka_probe *p, int64_t deadline_ns, struct sample *s)
{
	const struct probe_config *c = p->role.config;
	uint8_t request[KAFKA_REQUEST_MAX];
	size_t len;
	int r;

	r = exchange(p, request, kafka__metadata_request(request, ++p->id, c), deadline_ns, &len);
	if (r)
		return r;
	kafka__metadata(p->response, len, p->id, c->partition, s);
	for (int any_replica = 0; any_replica <= 1 && s->role == PROBE_FOLLOWER; any_replica++) {
		len = kafka__offsets_request(request, ++p->id, c, (int32_t)s->epoch, any_replica);
		r = exchange(p, request, len, deadline_ns, &len);
		if (r)
			return r;
		if (!kafka__offsets(p->response, len, p->id, any_replica, s))
			return -EAGAIN;
	}
	return 0;
}

static int query_topic(struct kafka_probe *p, int64_t deadline_ns, struct sample *s)
{
	const struct sample fresh = {.send_ns = clock__now(), .epoch = -1};

	for (;;) {
		int r;

		*s = fresh;
		r = query_partition(p, deadline_ns, s);
		if (r != -EAGAIN)
			return r;
		if (clock__now() + EPOCH_RETRY_NS >= deadline_ns)
			return 0;
		clock__sleep_until(clock__now() + EPOCH_RETRY_NS);
	}
}

static void kafka_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct kafka_probe *p = state;
	int r;

	/* Each request has a different id. It wraps before it would be negative. */
	p->id &= INT32_MAX >> 1;
	r = ensure_connected(p, deadline_ns);
	if (!r && p->role.config->topic)
		r = query_topic(p, deadline_ns, s);
	else if (!r && p->apis.describe_quorum && p->apis.produce && p->identity < 0)
		sample__error(
			s,
			"this is a broker's port; expected the controller listener, `identity` or `topic`");
	else if (!r && p->apis.describe_quorum)
		r = query_quorum(p, deadline_ns, s);
	else if (!r)
		sample__error(
			s,
			"the server has no DescribeQuorum: it is not a KRaft node of 3.3 or later");
	s->recv_ns = clock__now();
	if (r)
		sample__errno(s, r);
	/* Close after an error, so that a late response is not mistaken for the next one. */
	if (s->role == PROBE_ERROR)
		kafka_close(p);
}

const struct system system_kafka = {
	.name = "kafka",
	.role.help =
		"The leader is the active KRaft controller; the epoch is the leader epoch. Probe the controller listener, or a broker with `identity` set to its node.id. With `topic`, probe the brokers (port 9092): the leader and the epoch are those of a partition, and the size of its ISR is recorded. A broker without a replica of it has no role.",
	.role.port = 9093,
	.role.topic_port = 9092,
	.role.size = sizeof(struct kafka_probe),
	.role.open = kafka_open,
	.role.query = kafka_query,
	.role.queries_server = true,
	.role.close = kafka_close,
	.role.options = "port identity topic partition user password " TLS_KEYS,
	.store = &store_kafka,
};
