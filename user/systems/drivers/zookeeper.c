// SPDX-License-Identifier: GPL-2.0-only
/*
 * zookeeper.c: the four-letter word `srvr`, which needs no whitelist. The server responds from its
 * own state and closes. The epoch is the upper half of the last zxid that it processed, so a
 * follower shows the epoch of a new leader only after the first write.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/parsers.h"
#include "systems/transport/conn.h"
#include "systems/system.h"

#include <string.h>

#define RESPONSE_MAX 4096

/* The text after "KEY: " at the start of a line, up to its end. NULL: there is none. */
static const char *value_of(const char *response, const char *key, char *buf, size_t size)
{
	const char *at = response;
	size_t n = strlen(key);

	while (strncmp(at, key, n) != 0 || strncmp(at + n, ": ", 2) != 0) {
		at = strchr(at, '\n');
		if (!at)
			return NULL;
		at++;
	}
	snprintf(buf, size, "%.*s", (int)strcspn(at + n + 2, "\r\n"), at + n + 2);
	return buf;
}

static int64_t epoch_of(const char *zxid)
{
	unsigned long long v;
	char *end;

	if (!zxid || strncmp(zxid, "0x", 2) != 0 || !strspn(zxid + 2, "0123456789abcdef"))
		return -1;
	errno = 0;
	v = strtoull(zxid + 2, &end, 16);
	return errno || *end ? -1 : (int64_t)(v >> 32);
}

void zookeeper__srvr(const char *response, struct sample *s)
{
	char buf[64];
	const char *mode = value_of(response, "Mode", buf, sizeof(buf));

	/* This is the response of a server that is electing a leader, or has lost the quorum. */
	if (strstr(response, "not currently serving requests")) {
		s->role = PROBE_CANDIDATE;
		return;
	}
	if (strstr(response, "is not in the whitelist") ||
	    strstr(response, "is not executed because"))
		return sample__error(s, "`srvr` is not in the server's whitelist");
	if (!mode)
		return sample__error(s, "malformed response to `srvr`");
	if (!strcmp(mode, "leader") || !strcmp(mode, "standalone"))
		s->role = PROBE_LEADER;
	else if (!strcmp(mode, "follower") || !strcmp(mode, "observer") ||
		 !strcmp(mode, "read-only"))
		s->role = PROBE_FOLLOWER;
	else
		return sample__error(s, "an unknown mode `%.32s`", mode);
	s->claim = s->role == PROBE_LEADER;
	s->epoch = epoch_of(value_of(response, "Zxid", buf, sizeof(buf)));
}

static int exchange(const struct probe_config *c, char *buf, size_t size, int64_t deadline_ns,
		    struct sample *s)
{
	_cleanup_(conn__close) struct conn conn = {0};
	int r = conn__open(&conn, c->ip, c->port, &c->tls, deadline_ns);
	size_t len = 0;

	s->send_ns = clock__now();
	if (r)
		return r;
	r = conn__send(&conn, "srvr", 4, deadline_ns, NULL);
	if (r)
		return r;
	while (len < size - 1) {
		ssize_t n = conn__recv(&conn, buf + len, size - 1 - len, deadline_ns);

		if (n < 0)
			return (int)n;
		if (!n)
			break;
		/* Replace NULs, so that the response is one string. */
		for (size_t i = len; i < len + (size_t)n; i++)
			if (!buf[i])
				buf[i] = '?';
		len += (size_t)n;
	}
	buf[len] = '\0';
	if (!len)
		return -ECONNRESET;
	return len < size - 1 ? 0 : -EMSGSIZE;
}

static void zookeeper_query(void *state, int64_t deadline_ns, struct sample *s)
{
	const struct role_probe *role = state;
	char response[RESPONSE_MAX];
	int r = exchange(role->config, response, sizeof(response), deadline_ns, s);

	s->recv_ns = clock__now();
	if (r)
		return sample__errno(s, r);
	zookeeper__srvr(response, s);
}

const struct system system_zookeeper = {
	.name = "zookeeper",
	.role.help =
		"The leader is the server in mode leader or standalone. The epoch is that of its last zxid.",
	.role.port = 2181,
	.role.size = sizeof(struct role_probe),
	.role.query = zookeeper_query,
	.role.queries_server = true,
	.role.options = "port " TLS_KEYS,
	.role.shares_epochs = true,
	.store = &store_zookeeper,
};
