// SPDX-License-Identifier: GPL-2.0-only
/*
 * redis_cluster.c: queries one node with CLUSTER INFO and CLUSTER NODES, pipelined. Every shard has
 * a master, so the leader is defined as the master that serves one given slot (0 by default), as
 * long as it reports cluster_state:ok. A master that is partitioned from the majority rejects
 * requests once it notices (cluster_state:fail), and then makes no claim. The epoch is the
 * configuration epoch of the slot's owner. The nodes of other shards have no role.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/parsers.h"
#include "systems/transport/resp.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

#define SLOTS 16384

enum {
	NODE_ID,
	NODE_ADDRESS,
	NODE_FLAGS,
	NODE_MASTER,
	NODE_PING,
	NODE_PONG,
	NODE_EPOCH,
	NODE_LINK
};

struct node_line {
	char *field[NODE_LINK + 1];
	char *slots; /* the rest of the line */
};

/* Split a line into its fields, in place. */
static bool split_line(char *line, struct node_line *ret)
{
	for (int i = 0; i <= NODE_LINK; i++) {
		ret->field[i] = strsep(&line, " ");
		if (!ret->field[i] || !*ret->field[i])
			return false;
	}
	ret->slots = line;
	return true;
}

static bool has_flag(const char *flags, const char *flag)
{
	size_t n = strlen(flag);

	for (const char *at = flags; at; at = strchr(at, ',')) {
		at += *at == ',';
		if (!strncmp(at, flag, n) && (!at[n] || at[n] == ','))
			return true;
	}
	return false;
}

/*
 * Return whether @slot is in a list such as "0-5460 7000 [93-<-ID]". An item in brackets is a slot
 * that is migrating; its owner is listed separately.
 */
static bool serves(char *slots, unsigned int slot)
{
	char *item;

	while ((item = strsep(&slots, " "))) {
		unsigned int lo, hi;
		char rest;
		int n;

		if (*item < '0' || *item > '9')
			continue;
		n = sscanf(item, "%5u-%5u%c", &lo, &hi, &rest);
		if ((n == 1 && lo == slot) || (n == 2 && lo <= slot && slot <= hi && hi < SLOTS))
			return true;
	}
	return false;
}

struct cluster_view {
	bool myself, owner_known, owner_is_myself;
	const char *own_master, *owner; /* node IDs; "-" for a master */
};

/* Parse one line of CLUSTER NODES. Returns false if it is malformed. */
static bool parse_node_line(char *text, unsigned int slot, struct cluster_view *v, struct sample *s)
{
	struct node_line l;
	bool myself;

	if (!split_line(text, &l))
		return false;
	myself = has_flag(l.field[NODE_FLAGS], "myself");
	v->myself |= myself;
	if (myself)
		v->own_master = l.field[NODE_MASTER];
	if (!has_flag(l.field[NODE_FLAGS], "master") || !serves(l.slots, slot))
		return true;
	v->owner_known = true;
	v->owner = l.field[NODE_ID];
	v->owner_is_myself = myself;
	s->epoch = -1;
	value__parse(l.field[NODE_EPOCH], strlen(l.field[NODE_EPOCH]), &s->epoch);
	/* Truncate "10.0.0.1:6379@16379,hostname" after the client port. */
	snprintf(s->leader, sizeof(s->leader), "%.*s", (int)strcspn(l.field[NODE_ADDRESS], "@,"),
		 l.field[NODE_ADDRESS]);
	return true;
}

void redis_cluster__view(const redisReply *info, const redisReply *nodes, unsigned int slot,
			 struct sample *s)
{
	static const char current[] = "cluster_current_epoch:";
	_cleanup_free_ char *text = NULL;
	struct cluster_view v = {0};
	const char *at;
	int64_t epoch = -1;
	char *rest, *line;
	bool ok;

	if (info && info->type == REDIS_REPLY_ERROR)
		return sample__error(s, "%.128s", info->str);
	if (!reply__is_text(info) || !reply__is_text(nodes) || !strstr(info->str, "cluster_state:"))
		return sample__error(s, "malformed reply to CLUSTER INFO or CLUSTER NODES");
	ok = strstr(info->str, "cluster_state:ok");
	text = rest = xstrndup(nodes->str, nodes->len);
	while ((line = strsep(&rest, "\n"))) {
		line[strcspn(line, "\r")] = '\0';
		if (*line && !parse_node_line(line, slot, &v, s))
			return sample__error(s, "malformed line in CLUSTER NODES");
	}
	if (!v.myself)
		return sample__error(s, "CLUSTER NODES has no line for the node itself");
	s->claim = v.owner_is_myself && ok;
	s->role = s->claim ? PROBE_LEADER : v.owner_is_myself ? PROBE_CANDIDATE : PROBE_FOLLOWER;
	if (!v.owner_known || (!v.owner_is_myself && strcmp(v.own_master, v.owner) != 0))
		s->role = PROBE_NONE;
	at = strstr(info->str, current);
	if (at)
		value__parse(at + strlen(current), strcspn(at + strlen(current), "\r\n"), &epoch);
	snprintf(s->detail, sizeof(s->detail), "cluster_state:%s current_epoch:%" PRId64,
		 ok ? "ok" : "fail", epoch);
}

static void cluster_query(void *state, int64_t deadline_ns, struct sample *s)
{
	static const char *info[] = {"CLUSTER", "INFO", NULL},
			  *nodes[] = {"CLUSTER", "NODES", NULL};
	struct resp_probe *p = state;
	_cleanup_reply_ redisReply *info_reply = NULL, *nodes_reply = NULL;
	int r;

	if (!resp_probe__command(p, info, nodes, deadline_ns, &info_reply, s))
		return;
	r = resp__receive(&p->conn, deadline_ns, &nodes_reply);
	s->recv_ns = clock__now();
	if (r)
		return sample__errno(s, r);
	redis_cluster__view(info_reply, nodes_reply, p->role.config->slot, s);
}

const struct system system_redis_cluster = {
	.name = "redis-cluster",
	.role.database = "redis",
	.role.help =
		"The leader is the master that serves `slot`. The epoch is the slot's configuration epoch.",
	.role.port = 6379,
	.role.open = resp_probe__open,
	.role.size = sizeof(struct resp_probe),
	.role.query = cluster_query,
	.role.queries_server = true,
	.role.close = resp_probe__close,
	.role.options = "port slot user password " TLS_KEYS,
	.role.shares_epochs = true,
	.store = &store_redis_cluster,
};
