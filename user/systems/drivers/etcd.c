// SPDX-License-Identifier: GPL-2.0-only
/* etcd.c: the role from the maintenance status, which each member serves from its own state. */
#include "lib/clock.h"
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <inttypes.h>
#include <string.h>

/* A member responds late while it waits for its disk. After this time, it counts as down. */
#define TIMEOUT_NS (300 * NS_PER_MS)

void etcd__status(const char *body, size_t len, struct sample *s)
{
	json_auto_t *o = response__parse_json(body, len);
	const json_t *header = json_object_get(o, "header");
	uint64_t leader = 0, member = 0, term = 0;

	if (http__u64(header, "member_id", &member) || !member || http__u64(o, "leader", &leader) ||
	    http__u64(o, "raftTerm", &term))
		return sample__error(s, "the response is not the status of an etcd member");
	s->epoch = term > 0 && term <= INT64_MAX ? (int64_t)term : -1;
	s->claim = leader == member;
	/* A member without a leader starts an election, or will soon. */
	s->role = s->claim ? PROBE_LEADER : leader ? PROBE_FOLLOWER : PROBE_CANDIDATE;
	/* Format a member id as etcdctl does. */
	if (leader)
		snprintf(s->leader, sizeof(s->leader), "%" PRIx64, leader);
}

/*
 * etcd reports the term of the last entry that it has applied, so a new leader reports the term of
 * its predecessor until its own first entry is committed. A claim therefore has no epoch if the
 * member was seen as a non-leader in the same term.
 */
void etcd__drop_stale_term(int64_t *term, struct sample *s)
{
	if (s->role == PROBE_ERROR)
		return;
	if (!s->claim)
		*term = s->epoch;
	else if (s->epoch <= *term)
		s->epoch = -1;
}

struct etcd_probe {
	struct http_probe http;
	int64_t term; /* see etcd__drop_stale_term() */
};

static void etcd_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct etcd_probe *p = state;
	const struct http *h = &p->http.http;
	int64_t limit = s->send_ns + TIMEOUT_NS;

	if (http_probe__get(&p->http, "/v3/maintenance/status", "{}",
			    deadline_ns < limit ? deadline_ns : limit, s)) {
		etcd__status(h->body, h->len, s);
		etcd__drop_stale_term(&p->term, s);
	} else if (h->status == 404) {
		sample__error(
			s,
			"HTTP status 404: is its JSON gateway off? With a configuration file it needs enable-grpc-gateway: true");
	}
}

const struct system system_etcd = {
	.name = "etcd",
	.role.help =
		"The leader is the member that reports itself as Raft leader; the epoch is the term.",
	.role.port = 2379,
	.role.size = sizeof(struct etcd_probe),
	.role.open = http_probe__open,
	.role.query = etcd_query,
	.role.queries_server = true,
	.role.close = http_probe__close,
	.role.options = "port",
	.store = &store_etcd,
};
