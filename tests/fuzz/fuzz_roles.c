// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes each system's response to a role probe: HTTP bodies, ZooKeeper's text, SQL columns and
 * variables, and Kafka's wire protocol. Also fuzzes the responses and errors that NATS and Redis
 * Cluster clients get. See also fuzz_http and fuzz_resp.
 */
#include "fuzz.h"
#include "systems/parsers.h"
#include "systems/values.h"

#include <hiredis/hiredis.h>

/* The recorded fields of @s are well-formed, and only an error has a reason. */
static void check(const struct sample *s)
{
	MUST(s->role >= PROBE_NONE && s->role <= PROBE_ERROR && s->epoch >= -1);
	MUST(memchr(s->leader, 0, sizeof(s->leader)) && memchr(s->detail, 0, sizeof(s->detail)) &&
	     memchr(s->error, 0, sizeof(s->error)));
	MUST((s->role == PROBE_ERROR) == (s->error[0] != 0));
}

#define TRY(call)                                \
	do {                                     \
		struct sample s = {.epoch = -1}; \
                                                 \
		call;                            \
		check(&s);                       \
	} while (0)

static void try_bodies(const char *body, size_t size)
{
	char self[64] = "";

	TRY(patroni__status(body, size, false, &s));
	TRY(patroni__status(body, size, true, &s));
	TRY(vault__leader(body, size, 200, &s));
	TRY(consul__self(body, size, &s));
	TRY(consul__leader(body, size, "192.0.2.1", &s));
	TRY(rabbitmq__nodes(body, size, "rabbit@a", &s));
	if (rabbitmq__self(body, size, self, sizeof(self)))
		MUST(memchr(self, 0, sizeof(self)));
	if (nats__self(body, size, self, sizeof(self)))
		MUST(memchr(self, 0, sizeof(self)));
}

static void try_lease(const char *body, size_t size)
{
	struct lease_watch w = {0};
	struct lease_view v;

	TRY(if (lease__parse(body, size, &v, &s)) lease__evaluate(&v, &w, "a", 1, &s));
}

static void try_text(const char *text)
{
	struct galera_status g = {0};
	char line[256];

	TRY(zookeeper__srvr(text, &s));
	TRY(nats__meta(text, NULL, "a", &s));
	TRY(nats__meta(text, text, "a", &s));
	TRY(nats__stream_role(text, NULL, "s", "a", &s, &(struct nats_raft_group){0}));
	TRY(postgres__row("f", text, NULL, &s));
	TRY(postgres__row(text, text, text, &s));
	/* NAME VALUE, one per line */
	for (const char *at = text; *at; at += strcspn(at, "\n"), at += *at == '\n') {
		char *value;

		snprintf(line, sizeof(line), "%.*s", (int)strcspn(at, "\n"), at);
		value = strchr(line, ' ');
		if (value)
			*value++ = '\0';
		galera__variable(line, value ? value : "", &g);
	}
	TRY(galera__status(&g, &s));
}

static void try_kafka(const uint8_t *data, size_t size)
{

	kafka__versions(data, size, 7, &(struct kafka_apis){0});
	TRY(kafka__quorum(data, size, 7, -1, &s));
	TRY(kafka__quorum(data, size, 7, 2, &s));
	TRY(kafka__metadata(data, size, 7, 1, &s));
	TRY(kafka__offsets(data, size, 7, size & 1, &s));
}

static void try_nats(const char *body, size_t size)
{
	struct values values = {0};
	uint64_t sequence = 0;
	int64_t value = 0, n = 0, total = 0;
	json_t *o = nats__json(body, size);
	struct response resp = {0};

	nats__error(o, OUTCOME_FAIL, &resp);
	nats__message(o, &value, &sequence);
	nats__page(o, "s.", &values, &n, &total);
	nats__acknowledged(body, size, "s", &resp);
	MUST(memchr(resp.error, 0, sizeof(resp.error)));
	values__reset(&values);
	json_decref(o);
}

static void try_redis_cluster(char *text, size_t size)
{
	redisReply info = {.type = REDIS_REPLY_STRING, .str = text, .len = size};
	char ip[REDIS_IP_SIZE] = "";
	uint16_t port;
	bool ask;

	TRY(redis_cluster__view(&info, &info, 0, &s));
	if (redis__redirection(text, size, ip, &port, &ask))
		MUST(memchr(ip, 0, sizeof(ip)));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz__string(data, size), *bytes = fuzz__bytes(data, size);

	try_bodies(bytes, size);
	try_lease(bytes, size);
	try_nats(bytes, size);
	try_kafka((const uint8_t *)bytes, size);
	try_text(text);
	try_redis_cluster(text, size);
	free(bytes);
	free(text);
	return 0;
}
