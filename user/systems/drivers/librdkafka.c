// SPDX-License-Identifier: GPL-2.0-only
#include "systems/drivers/librdkafka.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "systems/transport/sock.h"

#include <inttypes.h>
#include <string.h>

LIBRARY_DEFINE(rd, KAFKA_FUNCTIONS, LIBRARY_RDKAFKA)

static const struct kafka_setting common[] = {
	{"client.id", "chaos"},
	{"allow.auto.create.topics", "false"},
	{"socket.nagle.disable", "true"},
	/* We wait for a new topic ourselves. */
	{"topic.metadata.propagation.max.ms", "1000"},
};

/* These are shorter than the defaults, so that a broker's recovery is measured, not the client's. */
static const struct kafka_setting timers[] = {
	{"reconnect.backoff.ms", "50"},
	{"reconnect.backoff.max.ms", "500"},
	{"topic.metadata.refresh.interval.ms", "1000"},
	{"topic.metadata.refresh.fast.interval.ms", "100"},
};

#define CONNECT_TIMEOUT "socket.connection.setup.timeout.ms"

/*
 * A connection may take as long as an operation, as with the other drivers. The handshakes of TLS
 * and SASL need several round trips, and a new JVM is slow at them.
 */
static int64_t connect_timeout_ns(const struct store_spec *spec)
{
	const int64_t least_s = tls__is_on(spec->tls) || spec->login->user ? 10 : 1;

	return CLAMP(spec->timeout_ns, least_s * NS_PER_S, INT32_MAX * NS_PER_MS);
}

void kafka__report_client(const struct store_spec *spec, struct settings *ret)
{
	const struct topic_options *t = spec->topic;

	for (size_t i = 0; i < t->n_client_config; i++)
		settings__add(ret, t->client_config[i].name, SETTING_FILE, "%s",
			      t->client_config[i].value);
	settings__add(ret, CONNECT_TIMEOUT, SETTING_DRIVER, "%lld",
		      (long long)(connect_timeout_ns(spec) / NS_PER_MS));
	for (size_t i = 0; i < ARRAY_SIZE(timers); i++)
		settings__add(ret, timers[i].key, SETTING_DRIVER, "%s", timers[i].value);
}

static void log_nothing(const rd_kafka_t *rk, int level, const char *facility, const char *text)
{
	(void)rk, (void)level, (void)facility, (void)text;
}

int kafka__set(rd_kafka_conf_t *conf, const struct kafka_setting *s, size_t n, char *why)
{
	for (size_t i = 0; i < n; i++)
		if (rd.rd_kafka_conf_set(conf, s[i].key, s[i].value, why, KAFKA_MESSAGE_SIZE))
			return -EINVAL;
	return 0;
}

/* TLS and SASL. A setting without a value is left out. */
static int set_security(rd_kafka_conf_t *conf, const struct store_spec *spec, char *why)
{
	static const char *const protocols[2][2] = {{"plaintext", "sasl_plaintext"},
						    {"ssl", "sasl_ssl"}};
	const struct workload_login *l = spec->login;
	const bool tls = tls__is_on(spec->tls), insecure = tls && spec->tls->insecure;
	char ca[TLS_PATH_SIZE], cert[TLS_PATH_SIZE];
	const struct kafka_setting all[] = {
		{"security.protocol", protocols[tls][l->user != NULL]},
		{"sasl.mechanisms", l->user ? l->sasl_mechanism ?: "PLAIN" : NULL},
		{"sasl.username", l->user},
		{"sasl.password", l->password},
		{"ssl.ca.location", tls__path(spec->tls, PEM_CA, ca)},
		/* Of ssl.certificate.pem, the library sends no intermediate certificates. */
		{"ssl.certificate.location", tls__path(spec->tls, PEM_CERT, cert)},
		{"ssl.key.pem", tls ? tls__pem(spec->tls, PEM_KEY) : NULL},
		{"enable.ssl.certificate.verification", insecure ? "false" : NULL},
		{"ssl.endpoint.identification.algorithm", insecure ? "none"
							  : tls	   ? "https"
								   : NULL},
	};

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		if (all[i].value && kafka__set(conf, &all[i], 1, why))
			return -EINVAL;
	return 0;
}

void kafka__note_error(const struct store_spec *spec, int error, const char *reason, char *why)
{
	/* Earlier versions repeat the nonce of SCRAM, which Kafka 4 no longer accepts. */
	enum { VERSION_2_6_1 = 0x020601ff };
	const char *mechanism = spec->login->sasl_mechanism ?: "";

	/* This error only summarizes those of the individual brokers. */
	if (error == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN)
		return;
	if (error == RD_KAFKA_RESP_ERR__AUTHENTICATION && strstr(mechanism, "SCRAM") &&
	    rd.rd_kafka_version() < VERSION_2_6_1)
		reason = "wrong password, or SCRAM on Kafka 4, which needs librdkafka 2.6.1";
	library__copy_message(reason, why, KAFKA_MESSAGE_SIZE);
}

int kafka__configure(rd_kafka_conf_t *conf, const struct store_spec *spec, char *why)
{
	char address[SOCK_ADDRESS_SIZE];
	const struct kafka_setting where = {
		"bootstrap.servers",
		sock__address(tls__host(spec->tls, spec->ip), spec->port, address)};
	int r;

	rd.rd_kafka_conf_set_log_cb(conf, log_nothing);
	r = kafka__set(conf, &where, 1, why);
	if (r)
		return r;
	r = kafka__set(conf, common, ARRAY_SIZE(common), why);
	if (r)
		return r;
	r = kafka__set(conf, timers, ARRAY_SIZE(timers), why);
	if (r)
		return r;
	r = kafka__set_ms(conf, CONNECT_TIMEOUT, connect_timeout_ns(spec), why);
	if (r)
		return r;
	return set_security(conf, spec, why);
}

int kafka__set_ms(rd_kafka_conf_t *conf, const char *key, int64_t ns, char *why)
{
	char ms[24];

	snprintf(ms, sizeof(ms), "%lld", (long long)(ns / NS_PER_MS));
	return ns ? kafka__set(conf, &(struct kafka_setting){key, ms}, 1, why) : 0;
}

static int set_property(rd_kafka_conf_t *conf, const struct topic_setting *s, char *why)
{
	return kafka__set(conf, &(struct kafka_setting){s->name, s->value}, 1, why);
}

int kafka__set_given(rd_kafka_conf_t *conf, const struct topic_options *t, char *why)
{
	for (size_t i = 0; i < t->n_client_config; i++)
		if (set_property(conf, &t->client_config[i], why))
			return -EINVAL;
	return 0;
}

/* The library compares properties with each other only when it creates a handle. */
int kafka__check_client(const struct store_spec *spec, struct pos *ret_pos, struct error *err)
{
	const struct topic_options *t = spec->topic;
	char why[KAFKA_MESSAGE_SIZE];
	rd_kafka_conf_t *conf;
	rd_kafka_t *rk = NULL;
	size_t i = 0;

	if (!t->n_client_config)
		return 0;
	conf = rd.rd_kafka_conf_new();
	rd.rd_kafka_conf_set_log_cb(conf, log_nothing);
	kafka__set(conf, timers, ARRAY_SIZE(timers), why);
	kafka__set_ms(conf, "message.timeout.ms", spec->timeout_ns, why);
	kafka__set_ms(conf, "session.timeout.ms", spec->session_timeout_ns, why);
	while (i < t->n_client_config && !set_property(conf, &t->client_config[i], why))
		i++;
	/* Without bootstrap servers, the handle connects to nothing. */
	if (i == t->n_client_config)
		rk = rd.rd_kafka_new(spec->consumer ? RD_KAFKA_CONSUMER : RD_KAFKA_PRODUCER, conf,
				     why, sizeof(why));
	if (rk) {
		rd.rd_kafka_destroy_flags(rk, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
		return 0;
	}
	rd.rd_kafka_conf_destroy(conf);
	*ret_pos = t->client_config[i < t->n_client_config ? i : 0].pos;
	return err__set(err, -EINVAL, "librdkafka refuses `client_config`: %.*s",
			(int)strcspn(why, "\n"), why);
}

void kafka__topic_of(const struct store_spec *spec, char ret[KAFKA_TOPIC_SIZE])
{
	if (spec->topic->name)
		snprintf(ret, KAFKA_TOPIC_SIZE, "%s", spec->topic->name);
	else
		kafka__topic(spec->name, ret, KAFKA_TOPIC_SIZE);
}

size_t kafka__key(const struct store_spec *spec, int64_t value, char ret[KAFKA_KEY_SIZE])
{
	return (size_t)snprintf(ret, KAFKA_KEY_SIZE, "chaos-%" PRIx64 "-%" PRId64, spec->mark,
				value);
}

bool kafka__value(const struct store_spec *spec, const rd_kafka_message_t *m, int64_t *ret)
{
	char key[KAFKA_KEY_SIZE];
	/* Only the mark is compared, so that a body that has changed counts as unexpected. */
	const size_t len = kafka__key(spec, 0, key) - strlen("0");

	return m->key_len > len && !memcmp(m->key, key, len) &&
	       value__parse(m->payload, m->len, ret);
}
