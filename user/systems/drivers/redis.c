// SPDX-License-Identifier: GPL-2.0-only
/*
 * redis.c: queries Redis with ROLE, pipelined with INFO for the replication id, and Sentinel with
 * SENTINEL MASTER. The connection is reused. A demoted server closes it, and the next sample
 * reconnects.
 */
#include "lib/cleanup.h"
#include "systems/parsers.h"
#include "systems/transport/resp.h"
#include "systems/system.h"

#include <string.h>

static bool is_error(const redisReply *r, struct sample *s)
{
	if (!r || r->type != REDIS_REPLY_ERROR)
		return false;
	sample__error(s, "%.*s", (int)(r->len < 128 ? r->len : 128), r->str);
	return true;
}

static bool text_is(const redisReply *r, const char *s)
{
	return reply__is_text(r) && r->len == strlen(s) && !memcmp(r->str, s, r->len);
}

/* An address or a host name: printable, and short enough to be stored. */
static bool is_address(const redisReply *r)
{
	if (!reply__is_text(r) || !r->len || r->len >= 64)
		return false;
	for (size_t i = 0; i < r->len; i++)
		if (r->str[i] <= ' ' || r->str[i] > '~')
			return false;
	return true;
}

void redis__role(const redisReply *r, struct sample *s)
{
	if (is_error(r, s))
		return;
	if (!r || r->type != REDIS_REPLY_ARRAY || r->elements < 1)
		return sample__error(s, "the reply to ROLE is not an array");
	if (text_is(r->element[0], "master")) {
		s->role = PROBE_LEADER;
		s->claim = true;
		return;
	}
	if (!text_is(r->element[0], "slave"))
		return sample__error(s, "ROLE returned neither `master` nor `slave`");
	s->role = PROBE_FOLLOWER;
	if (r->elements >= 3 && is_address(r->element[1]) &&
	    r->element[2]->type == REDIS_REPLY_INTEGER && r->element[2]->integer >= 0 &&
	    r->element[2]->integer <= UINT16_MAX)
		snprintf(s->leader, sizeof(s->leader), "%s:%lld", r->element[1]->str,
			 r->element[2]->integer);
}

/* Find "master_replid:" and its 40 hex digits. If it is missing, detail stays empty. */
void redis__replication_id(const redisReply *r, struct sample *s)
{
	static const char key[] = "master_replid:";
	const char *at = reply__is_text(r) ? strstr(r->str, key) : NULL;

	if (at && strspn(at + strlen(key), "0123456789abcdef") == 40)
		snprintf(s->detail, sizeof(s->detail), "%.40s", at + strlen(key));
}

static void redis_query(void *state, int64_t deadline_ns, struct sample *s)
{
	static const char *role[] = {"ROLE", NULL}, *info[] = {"INFO", "replication", NULL};
	struct resp_probe *p = state;
	_cleanup_reply_ redisReply *role_reply = NULL, *info_reply = NULL;

	if (!resp_probe__command(p, role, info, deadline_ns, &role_reply, s))
		return;
	redis__role(role_reply, s);
	/* Use the sample even if the replication id is missing. */
	if (!resp__receive(&p->conn, deadline_ns, &info_reply) && s->role != PROBE_ERROR)
		redis__replication_id(info_reply, s);
}

static void parse_number(const redisReply *r, int64_t *ret)
{
	if (reply__is_text(r))
		value__parse(r->str, r->len, ret);
}

void sentinel__master(const redisReply *r, struct sample *s)
{
	const redisReply *ip = NULL;
	int64_t port = -1, epoch = -1;

	if (is_error(r, s))
		return;
	if (!r || r->type != REDIS_REPLY_ARRAY || r->elements % 2)
		return sample__error(s, "SENTINEL MASTER did not return keys and values");
	for (size_t i = 0; i < r->elements; i += 2) {
		const redisReply *key = r->element[i], *v = r->element[i + 1];

		if (text_is(key, "ip") && is_address(v))
			ip = v;
		else if (text_is(key, "port"))
			parse_number(v, &port);
		else if (text_is(key, "config-epoch"))
			parse_number(v, &epoch);
	}
	if (!ip || port < 0 || port > UINT16_MAX)
		return sample__error(s, "SENTINEL MASTER names no address");
	/* A Sentinel never claims to lead. It names the master that it knows. */
	s->role = PROBE_NONE;
	s->epoch = epoch;
	snprintf(s->leader, sizeof(s->leader), "%s:%d", ip->str, (int)port);
}

static void sentinel_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct resp_probe *p = state;
	const char *master[] = {"SENTINEL", "MASTER", p->role.config->master_name, NULL};
	_cleanup_reply_ redisReply *reply = NULL;

	if (resp_probe__command(p, master, NULL, deadline_ns, &reply, s))
		sentinel__master(reply, s);
}

const struct system system_redis = {
	.name = "redis",
	.role.help = "The leader is the server that ROLE reports as master. There is no epoch.",
	.role.port = 6379,
	.role.open = resp_probe__open,
	.role.size = sizeof(struct resp_probe),
	.role.query = redis_query,
	.role.queries_server = true,
	.role.close = resp_probe__close,
	.role.options = "port user password " TLS_KEYS,
	.role.shares_epochs = true,
	.store = &store_redis,
};

const struct system system_sentinel = {
	.name = "sentinel",
	.role.database = "redis",
	.role.help =
		"A Sentinel never claims leadership: it reports which server it considers the master of `master_name`. The epoch is the configuration epoch.",
	.role.port = 26379,
	.role.open = resp_probe__open,
	.role.size = sizeof(struct resp_probe),
	.role.query = sentinel_query,
	.role.close = resp_probe__close,
	.role.options = "port master_name user password " TLS_KEYS,
	.role.shares_epochs = true,
	.role.only_monitors = true,
};
