// SPDX-License-Identifier: GPL-2.0-only
/*
 * nats.c: queries the monitoring port for the leader of JetStream's metadata group: /jsz has the
 * leader that the server knows, /varz the name of the server (fetched once), and /raftz the term,
 * from version 2.11 on.
 */
#include "lib/clock.h"
#include "lib/json.h"
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <string.h>

struct nats {
	struct http_probe http;
	bool no_raftz; /* an older server without /raftz */
};

bool nats__self(const char *body, size_t len, char *buf, size_t size)
{
	json_auto_t *o = response__parse_json(body, len);

	return response__copy_string(json_object_get(o, "server_name"), buf, size) && *buf;
}

/* The term of the group _meta_, in any account. -1 if there is none. */
static int64_t meta_term(const char *raftz)
{
	json_auto_t *o = raftz ? response__parse_json(raftz, strlen(raftz)) : NULL;
	const char *account;
	json_t *groups;

	json_object_foreach(o, account, groups) {
		int64_t term = json__integer(json_object_get(groups, "_meta_"), "term", -1);

		if (term >= 0)
			return term;
	}
	return -1;
}

void nats__meta(const char *jsz, const char *raftz, const char *self, struct sample *s)
{
	json_auto_t *o = response__parse_json(jsz, strlen(jsz));
	const json_t *meta = json_object_get(o, "meta_cluster");
	char leader[128] = "";

	if (!json_is_object(o))
		return sample__error(s, "the response is not a JetStream status");
	if (!json_is_object(meta))
		return sample__error(s, "the server is in no JetStream cluster");
	if (json_object_get(meta, "leader") &&
	    !response__copy_string(json_object_get(meta, "leader"), leader, sizeof(leader)))
		return sample__error(s, "the response is not a JetStream status");
	s->claim = *leader && !strcmp(leader, self);
	/* A server without a leader starts an election, or will soon. */
	s->role = s->claim ? PROBE_LEADER : *leader ? PROBE_FOLLOWER : PROBE_CANDIDATE;
	s->epoch = meta_term(raftz);
	snprintf(s->leader, sizeof(s->leader), "%.71s", leader);
}

static bool fetch_name(struct http_probe *p, int64_t deadline_ns, struct sample *s)
{
	long status = http_probe__request(p, "/varz", NULL, deadline_ns, s);

	if (!status)
		return false;
	if (status == 200 && nats__self(p->http.body, p->http.len, p->self, sizeof(p->self)))
		return true;
	sample__error(s, "no server name in /varz (HTTP status %ld)", status);
	return false;
}

static void nats_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct nats *n = state;
	struct http_probe *p = &n->http;
	_cleanup_free_ char *jsz = NULL;
	const char *raftz = NULL;
	struct sample term = {0};
	long status;

	if (!p->self[0] && !fetch_name(p, deadline_ns, s))
		return;
	s->send_ns = clock__now();
	if (!http_probe__get(p, "/jsz", NULL, deadline_ns, s)) {
		/*
		 * Fetch the name again next time, since another server may have this address by
		 * then.
		 */
		p->self[0] = '\0';
		return;
	}
	jsz = xstrdup(p->http.body);
	if (!n->no_raftz) {
		status = http_probe__request(p, "/raftz?group=_meta_", NULL, deadline_ns, &term);
		n->no_raftz = status == 404;
		raftz = status == 200 ? p->http.body : NULL;
	}
	nats__meta(jsz, raftz, p->self, s);
}

const struct system system_nats = {
	.name = "nats",
	.role.help =
		"The leader is JetStream's meta leader, as the monitoring port reports it. The epoch is the term, from NATS 2.11 on.",
	.role.port = 8222,
	.role.size = sizeof(struct nats),
	.role.open = http_probe__open,
	.role.query = nats_query,
	.role.queries_server = true,
	.role.close = http_probe__close,
	.role.options = "port url ca_file",
	.store = &store_nats,
};
