// SPDX-License-Identifier: GPL-2.0-only
/*
 * rabbitmq.c: reads /api/nodes of the management plugin, which is the cluster as one node sees it.
 *
 * RabbitMQ fills in `partitions` only after a partition has healed. During it, a node only shows
 * the others as not running (after net_ticktime, 60 s by default, or at once if a connection
 * closes). So the claim is derived: among the nodes that a node considers running, the first by
 * name is the leader. Each component has exactly one such node, so two simultaneous leaders mean a
 * partition. A node that pauses itself (pause_minority) closes its listeners, which is an error
 * here. There is no epoch.
 */
#include "lib/clock.h"
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <string.h>

struct rabbitmq {
	struct http_probe http;
	struct probe_config guest;
};

/* The user guest may log in only over loopback by default, so a probe inside the node uses that. */
static int rabbitmq_open(void *state, struct error *err)
{
	struct rabbitmq *p = state;

	if (!p->http.role.config->user) {
		p->guest = *p->http.role.config;
		p->guest.user = "guest";
		p->guest.password = p->guest.password ?: "guest";
		if (!p->guest.outside && strncmp(p->guest.ip, "127.", 4) != 0)
			p->guest.ip = "127.0.0.1";
		p->http.role.config = &p->guest;
	}
	return http_probe__open(p, err);
}

bool rabbitmq__self(const char *body, size_t len, char *buf, size_t size)
{
	json_auto_t *o = response__parse_json(body, len);

	return response__copy_string(json_object_get(o, "node"), buf, size) && *buf;
}

static void add_partition(struct sample *s, const json_t *partitions)
{
	size_t n = json_array_size(partitions);
	const char *first = json_string_value(json_array_get(partitions, 0));

	if (n)
		snprintf(s->detail, sizeof(s->detail), "partitions: %.48s%s", first ? first : "?",
			 n > 1 ? " ..." : "");
}

void rabbitmq__nodes(const char *body, size_t len, const char *self, struct sample *s)
{
	json_auto_t *o = response__parse_json(body, len);
	char first[128] = "", name[128];
	bool running = false;
	json_t *node;
	size_t i;

	if (!json_is_array(o))
		return sample__error(s, "the response is not a list of RabbitMQ nodes");
	json_array_foreach(o, i, node) {
		bool own;

		if (!response__copy_string(json_object_get(node, "name"), name, sizeof(name)))
			return sample__error(s, "the response is not a list of RabbitMQ nodes");
		own = !strcmp(name, self);
		if (own)
			add_partition(s, json_object_get(node, "partitions"));
		if (!json_is_true(json_object_get(node, "running")))
			continue;
		running |= own;
		if (!*first || strcmp(name, first) < 0)
			memcpy(first, name, sizeof(first));
	}
	snprintf(s->leader, sizeof(s->leader), "%.71s", first);
	s->claim = running && !strcmp(first, self);
	s->role = s->claim ? PROBE_LEADER : running ? PROBE_FOLLOWER : PROBE_NONE;
}

static void rabbitmq_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct http_probe *p = state;
	bool ok = true;

	if (!p->self[0]) {
		ok = http_probe__get(p, "/api/overview?columns=node", NULL, deadline_ns, s);
		if (ok && !rabbitmq__self(p->http.body, p->http.len, p->self, sizeof(p->self)))
			return sample__error(s, "no node name in /api/overview");
		s->send_ns = clock__now();
	}
	if (ok &&
	    http_probe__get(p, "/api/nodes?columns=name,running,partitions", NULL, deadline_ns, s))
		rabbitmq__nodes(p->http.body, p->http.len, p->self, s);
	else if (p->http.status == 401)
		sample__error(s, "the user name or password was rejected");
}

const struct system system_rabbitmq = {
	.name = "rabbitmq",
	.role.help =
		"The leader is the first by name of the nodes that a node considers running. "
		"RabbitMQ itself reports a partition only after it has healed. There is no epoch. Needs the management plugin.",
	.role.port = 15672,
	.role.size = sizeof(struct rabbitmq),
	.role.open = rabbitmq_open,
	.role.query = rabbitmq_query,
	.role.close = http_probe__close,
	.role.options = "port url user password " TLS_KEYS,
	.store = &store_rabbitmq,
};
