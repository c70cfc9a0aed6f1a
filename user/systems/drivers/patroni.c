// SPDX-License-Identifier: GPL-2.0-only
/*
 * patroni.c: GET /primary returns 200 only while this member holds the leader lock. GET /patroni
 * has the role, the timeline and when the member last saw the DCS. PostgreSQL itself may have
 * another role, which the system postgres queries.
 */
#include "lib/json.h"
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

void patroni__status(const char *body, size_t len, bool has_lock, struct sample *s)
{
	json_auto_t *o = response__parse_json(body, len);
	const char *role = json__text(o, "role", NULL);
	int64_t timeline = json__integer(o, "timeline", -1);
	const json_t *seen = json_object_get(o, "dcs_last_seen");

	if (!json_object_get(o, "patroni") || !role)
		return sample__error(s, "the response is not that of a Patroni member");
	s->claim = has_lock;
	if (has_lock)
		s->role = PROBE_LEADER;
	else if (!strcmp(role, "master") || !strcmp(role, "primary"))
		s->role = PROBE_CANDIDATE; /* PostgreSQL is primary, without the lock */
	else if (!strcmp(role, "replica") || !strcmp(role, "standby_leader"))
		s->role = PROBE_FOLLOWER;
	else
		s->role = PROBE_NONE; /* uninitialized, stopped */
	if (timeline > 0)
		s->epoch = timeline;
	if (json_is_integer(seen))
		snprintf(s->detail, sizeof(s->detail), "dcs_last_seen %" JSON_INTEGER_FORMAT,
			 json_integer_value(seen));
}

static void patroni_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct http_probe *p = state;
	long lock = http_probe__request(p, "/primary", NULL, deadline_ns, s), status;
	const int64_t recv_ns = s->recv_ns;

	if (!lock)
		return;
	/* 503: not the primary */
	if (lock != 200 && lock != 503)
		return sample__error(s, "HTTP status %ld", lock);
	status = http_probe__request(p, "/patroni", NULL, deadline_ns, s);
	s->recv_ns = recv_ns;
	if (!status)
		return;
	if (status != 200 && status != 503)
		return sample__error(s, "HTTP status %ld", status);
	patroni__status(p->http.body, p->http.len, lock == 200, s);
}

const struct system system_patroni = {
	.name = "patroni",
	.role.database = "postgres",
	.role.help =
		"The leader is the member that holds the leader lock. PostgreSQL itself may disagree, so probe both. The epoch is the timeline.",
	.role.port = 8008,
	.role.size = sizeof(struct http_probe),
	.role.open = http_probe__open,
	.role.query = patroni_query,
	.role.close = http_probe__close,
	.role.options = "port url user password " TLS_KEYS,
	.role.shares_epochs = true,
};
