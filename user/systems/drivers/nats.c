// SPDX-License-Identifier: GPL-2.0-only
/*
 * nats.c: queries the monitoring port for the leader of JetStream's metadata group, or of a stream:
 * /jsz has the leader that the server knows, /varz the name of the server (fetched once per start), and /raftz
 * the term, from version 2.11 on. A stream with one replica has no Raft group, and so no term.
 * There is no set of in-sync replicas: `current` in /jsz changes with every message in flight.
 */
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <string.h>

#define NAME_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789$_-"

struct nats {
	struct http_probe http;
	bool no_raftz; /* an older server without /raftz */
	char id[96];   /* the member "server_id" of /jsz when the name was fetched */
};

bool nats__self(const char *body, size_t len, char *buf, size_t size)
{
	json_auto_t *o = response__parse_json(body, len);

	return response__copy_string(json_object_get(o, "server_name"), buf, size) && *buf;
}

void nats__add_term(const char *raftz, const char *group, struct sample *s)
{
	json_auto_t *o = raftz ? response__parse_json(raftz, strlen(raftz)) : NULL;
	const char *account;
	json_t *groups;

	json_object_foreach(o, account, groups) {
		const json_t *state = json_object_get(groups, group);
		const int64_t term = json__integer(state, "term", -1);

		if (term < 0)
			continue;
		s->epoch = term;
		/* A leader that has stepped down since /jsz must not claim its successor's term. */
		if (s->claim && strcmp(json__text(state, "state", "LEADER"), "LEADER") != 0) {
			s->claim = false;
			s->role = PROBE_FOLLOWER;
			*s->leader = '\0';
		}
	}
}

/* Set the role from @cluster, which has the leader that the server knows. */
static void set_role(const json_t *cluster, const char *self, struct sample *s)
{
	char leader[128] = "";

	if (json_object_get(cluster, "leader") &&
	    !response__copy_string(json_object_get(cluster, "leader"), leader, sizeof(leader)))
		return sample__error(s, "the response is not a JetStream status");
	s->claim = *leader && !strcmp(leader, self);
	/* A server without a leader starts an election, or will soon. */
	s->role = s->claim ? PROBE_LEADER : *leader ? PROBE_FOLLOWER : PROBE_CANDIDATE;
	snprintf(s->leader, sizeof(s->leader), "%.71s", leader);
}

void nats__meta(const char *jsz, const char *raftz, const char *self, struct sample *s)
{
	json_auto_t *o = response__parse_json(jsz, strlen(jsz));
	const json_t *meta = json_object_get(o, "meta_cluster");

	if (!json_is_object(o))
		return sample__error(s, "the response is not a JetStream status");
	if (!json_is_object(meta))
		return sample__error(s, "the server is in no JetStream cluster");
	set_role(meta, self, s);
	if (s->role != PROBE_ERROR)
		nats__add_term(raftz, "_meta_", s);
}

/* Copy a name that needs no escaping in a query, or else "". */
static void copy_name(const char *name, char buf[NATS_GROUP_SIZE])
{
	const bool plain = strlen(name) < NATS_GROUP_SIZE && !name[strspn(name, NAME_LETTERS)];

	snprintf(buf, NATS_GROUP_SIZE, "%s", plain ? name : "");
}

/*
 * Each account has stream names of its own. A server lists all accounts with JetStream, but only
 * the streams of which it has a replica, so it cannot tell whether a name is ambiguous.
 */
static const json_t *find_account(const json_t *accounts, const char *name, struct sample *s)
{
	char buf[96];
	struct text names = text__in(buf, sizeof(buf));
	const json_t *a;
	size_t i;

	if (!name && json_array_size(accounts) <= 1)
		return json_array_get(accounts, 0);
	json_array_foreach(accounts, i, a) {
		if (name && (!strcmp(json__text(a, "name", ""), name) ||
			     !strcmp(json__text(a, "id", ""), name)))
			return a;
		text__add(&names, "%s%s", i ? ", " : "", json__text(a, "name", ""));
	}
	if (!name)
		sample__error(s,
			      "several accounts have JetStream; give the role probe `account`: %s",
			      buf);
	else if (names.n)
		sample__error(s, "no account %s has JetStream; expected one of %s", name, buf);
	return NULL;
}

/*
 * Returns NULL while a server that is starting has not joined the Raft group of a replicated
 * stream. Until then it names itself as the leader, without other replicas.
 */
static const json_t *stream_cluster(const json_t *stream, const char *self)
{
	const json_t *cluster = json_object_get(stream, "cluster");
	const json_t *n = json_object_get(json_object_get(stream, "config"), "num_replicas");

	if (json_number_value(n) > 1 && !strcmp(json__text(cluster, "leader", ""), self) &&
	    !json_array_size(json_object_get(cluster, "replicas")))
		return NULL;
	return cluster;
}

void nats__stream_role(const char *jsz, const char *account, const char *name, const char *self,
		       struct sample *s, struct nats_raft_group *ret)
{
	/* An account without limits has 2^64 - 1 reserved bytes, which is no integer to Jansson. */
	json_auto_t *o = json_loads(jsz, JSON_REJECT_DUPLICATES | JSON_DECODE_INT_AS_REAL, NULL);
	const json_t *details, *stream;
	size_t i;

	*ret = (struct nats_raft_group){0};
	if (!json_is_object(o))
		return sample__error(s, "the response is not a JetStream status");
	s->role = PROBE_NONE;
	details = find_account(json_object_get(o, "account_details"), account, s);
	json_array_foreach(json_object_get(details, "stream_detail"), i, stream) {
		if (strcmp(json__text(stream, "name", ""), name) != 0)
			continue;
		set_role(stream_cluster(stream, self), self, s);
		copy_name(json__text(details, "id", ""), ret->account);
		if (s->role != PROBE_ERROR)
			copy_name(json__text(stream, "stream_raft_group", ""), ret->name);
		return;
	}
}

/* Each start of a server has a new ID, which is also its name unless it has been given one. */
static bool update_name(struct nats *n, const char *jsz, int64_t deadline_ns, struct sample *s)
{
	const char *key = strstr(jsz, "\"server_id\"") ?: "";
	struct http_probe *p = &n->http;
	char id[sizeof(n->id)];
	long status;

	snprintf(id, sizeof(id), "%.*s", (int)strcspn(key, ","), key);
	if (*p->self && !strcmp(id, n->id))
		return true;
	*p->self = '\0';
	strcpy(n->id, id);
	status = http_probe__request(p, "/varz", NULL, deadline_ns, s);
	if (!status)
		return false;
	if (status == 200 && nats__self(p->http.body, p->http.len, p->self, sizeof(p->self)))
		return true;
	sample__error(s, "no server name in /varz (HTTP status %ld)", status);
	return false;
}

/* Returns /raftz for @group, which is valid until the next request, or NULL. */
static const char *fetch_raftz(struct nats *n, const char *account, const char *group,
			       int64_t deadline_ns)
{
	struct sample ignored = {0};
	char path[64 + 2 * NATS_GROUP_SIZE];
	long status;

	if (n->no_raftz)
		return NULL;
	snprintf(path, sizeof(path), "/raftz?acc=%s&group=%s", account, group);
	status = http_probe__request(&n->http, path, NULL, deadline_ns, &ignored);
	n->no_raftz = status == 404;
	return status == 200 ? n->http.http.body : NULL;
}

static void query_stream(struct nats *n, const char *jsz, int64_t deadline_ns, struct sample *s)
{
	char stream[NATS_STREAM_SIZE];
	struct nats_raft_group raft;

	snprintf(stream, sizeof(stream), "%s", n->http.role.config->topic);
	nats__make_token(stream);
	nats__stream_role(jsz, n->http.role.config->account, stream, n->http.self, s, &raft);
	if (*raft.name)
		nats__add_term(fetch_raftz(n, raft.account, raft.name, deadline_ns), raft.name, s);
}

static void nats_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct nats *n = state;
	struct http_probe *p = &n->http;
	const bool of_stream = p->role.config->topic;
	_cleanup_free_ char *jsz = NULL;

	if (!http_probe__get(p, of_stream ? "/jsz?streams=1&raft=1&config=1" : "/jsz", NULL,
			     deadline_ns, s))
		return;
	jsz = xstrdup(p->http.body);
	if (!update_name(n, jsz, deadline_ns, s))
		return;
	if (of_stream)
		query_stream(n, jsz, deadline_ns, s);
	else
		nats__meta(jsz, fetch_raftz(n, "", "_meta_", deadline_ns), p->self, s);
}

const struct system system_nats = {
	.name = "nats",
	.role.help =
		"The leader is JetStream's meta leader or, with `topic`, the leader of that stream, as the monitoring port reports it. The epoch is the term, from NATS 2.11 on.",
	.role.port = 8222,
	.role.size = sizeof(struct nats),
	.role.open = http_probe__open,
	.role.query = nats_query,
	.role.queries_server = true,
	.role.close = http_probe__close,
	.role.options = "port url topic account " TLS_KEYS,
	.store = &store_nats,
};
