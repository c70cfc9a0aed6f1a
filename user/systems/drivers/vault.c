// SPDX-License-Identifier: GPL-2.0-only
/*
 * vault.c: sys/leader reports whether a node is the active one. The HTTP status of sys/health is
 * its state: 200 active, 429 standby, 472 and 473 replicas, 501 not initialized, 503 sealed.
 * Neither needs a token, and without one Vault exposes no epoch.
 */
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <string.h>

void vault__leader(const char *body, size_t len, long health, struct sample *s)
{
	json_auto_t *o = response__parse_json(body, len);
	const json_t *self = json_object_get(o, "is_self");
	const json_t *ha = json_object_get(o, "ha_enabled");

	if (!json_is_boolean(self) || !json_is_boolean(ha))
		return sample__error(s, "the response is not a Vault leader status");
	response__copy_string(json_object_get(o, "leader_address"), s->leader, sizeof(s->leader));
	/* A server without high availability does not say whether it leads. */
	s->claim = (json_is_true(self) || json_is_false(ha)) && health == 200;
	if (s->claim)
		s->role = PROBE_LEADER;
	else if (json_is_true(self))
		s->role = PROBE_CANDIDATE; /* holds the lock, but is not active yet or any more */
	else
		s->role = health == 429 || health == 472 || health == 473 ? PROBE_FOLLOWER
									  : PROBE_NONE;
}

static void vault_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct http_probe *p = state;
	long health = http_probe__request(p, "/v1/sys/health", NULL, deadline_ns, s);

	if (!health)
		return;
	/* Such a server does not know the leader, but certainly is not active. */
	if (health == 501 || health == 503) {
		if (!p->http.len ||
		    !memmem(p->http.body, p->http.len, "\"sealed\"", strlen("\"sealed\"")))
			return sample__error(s, "status %ld, which is not from Vault", health);
		s->role = PROBE_NONE;
		snprintf(s->detail, sizeof(s->detail), "%s",
			 health == 501 ? "not initialized" : "sealed");
		return;
	}
	if (http_probe__get(p, "/v1/sys/leader", NULL, deadline_ns, s))
		vault__leader(p->http.body, p->http.len, health, s);
}

const struct system system_vault = {
	.name = "vault",
	.role.database = "vault",
	.role.help = "The leader is the active node. There is no epoch.",
	.role.port = 8200,
	.role.size = sizeof(struct http_probe),
	.role.open = http_probe__open,
	.role.query = vault_query,
	.role.queries_server = true,
	.role.close = http_probe__close,
	.role.options = "port url " TLS_KEYS,
};
