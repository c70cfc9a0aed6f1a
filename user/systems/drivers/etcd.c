// SPDX-License-Identifier: GPL-2.0-only
/* etcd.c: the role from the maintenance status, which each member serves from its own state. */
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "systems/drivers/etcd.h"
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <inttypes.h>
#include <poll.h>
#include <stdatomic.h>
#include <string.h>

/* A member responds late while it waits for its disk. After this time, it counts as down. */
#define TIMEOUT_NS (300 * NS_PER_MS)

#define LOGIN_POLL_MS 5
#define TOKEN_HEADER "Authorization: "

struct etcd_login {
	const char *base; /* of the URLs */
	const char *user, *password;
	struct login_token *shared; /* receives the token; may be NULL */
};

/* Get a token for the later requests of @h. h->sent is false afterwards: nothing was changed. */
static int log_in(struct http *h, const struct etcd_login *l, int64_t deadline_ns)
{
	json_auto_t *request =
		json_pack("{s:s,s:s}", "name", l->user, "password", l->password ?: "");
	_cleanup_free_ char *url = xasprintf("%s/v3/auth/authenticate", l->base);
	_cleanup_free_ char *body = json_dumps(request, 0);
	json_auto_t *o = NULL;
	const char *token;
	int r;

	http__set_token(h, NULL, NULL);
	r = body ? http__request(h, url, body, deadline_ns) : -EACCES;
	h->sent = false;
	if (r)
		return r;
	o = response__parse_json(h->body, h->len);
	token = json__text(o, "token", NULL);
	/* A login needs a quorum. */
	if (!token)
		return h->status >= 500 ? -EBUSY : -EACCES;
	http__set_token(h, TOKEN_HEADER, token);
	if (!l->shared)
		return 0;
	if (strlen(token) >= sizeof(*l->shared->text))
		return -EMSGSIZE;
	strcpy(l->shared->text[(l->shared->version + 1) % 2], token);
	l->shared->version++;
	return 0;
}

/*
 * Wait for a token that is newer than @version. A login costs the server a bcrypt hash, even if the
 * client has given up, so concurrent ones would overload it. Only one store logs in, and never one
 * that has already spent a part of its timeout waiting for another.
 */
static int renew_token(struct http *h, const struct etcd_login *l, unsigned int version,
		       int64_t deadline_ns)
{
	struct login_token *t = l->shared;
	int64_t busy = t->busy_until_ns;

	h->sent = false;
	if (busy <= clock__now() &&
	    atomic_compare_exchange_strong(&t->busy_until_ns, &busy, deadline_ns)) {
		const int r = t->version == version ? log_in(h, l, deadline_ns) : 0;

		t->error = r;
		atomic_compare_exchange_strong(&t->busy_until_ns, &deadline_ns, 0);
		return r;
	}
	while (t->version == version) {
		const int r = t->busy_until_ns ? 0 : t->error;

		if (r < 0 && r != -ETIMEDOUT)
			return r;
		if (clock__now() >= deadline_ns)
			return -ETIMEDOUT;
		poll(NULL, 0, LOGIN_POLL_MS);
	}
	return 0;
}

static void use_token(struct http *h, const struct login_token *t, unsigned int version)
{
	_cleanup_free_ char *token = xasprintf("%.*s", (int)sizeof(*t->text), t->text[version % 2]);

	http__set_token(h, TOKEN_HEADER, token);
}

/* A JWT also becomes invalid with any change of users or roles, but that has another status. */
static bool is_token_refused(const struct http *h)
{
	static const char stale[] = "revision of auth store is old";

	return h->status == 401 ||
	       (h->status != 200 && h->len && memmem(h->body, h->len, stale, strlen(stale)));
}

int etcd__post(const struct store *s, struct http *h, const char *base, const char *path,
	       const char *json)
{
	const struct etcd_login l = {base, s->spec.login->user, s->spec.login->password,
				     s->spec.login_token};
	_cleanup_free_ char *url = xasprintf("%s%s", base, path);
	unsigned int version;
	int r;

	if (!l.user)
		return http__request(h, url, json, s->deadline_ns);
	version = l.shared->version;
	if (version) {
		use_token(h, l.shared, version);
		r = http__request(h, url, json, s->deadline_ns);
		if (r || !is_token_refused(h))
			return r;
	}
	r = renew_token(h, &l, version, s->deadline_ns);
	if (r)
		return r;
	use_token(h, l.shared, l.shared->version);
	return http__request(h, url, json, s->deadline_ns);
}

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
	bool denied;  /* the last request lacked a valid token */
};

static void etcd_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct etcd_probe *p = state;
	const struct probe_config *c = p->http.role.config;
	const struct etcd_login login = {p->http.base, c->user, c->password, NULL};
	struct http *h = &p->http.http;
	int64_t limit = s->send_ns + TIMEOUT_NS;
	int r = 0;

	/*
	 * Older servers report their status to anybody. A login needs a quorum, and would hide the
	 * role of a member that is cut off, so it happens only on demand.
	 */
	if (c->user && p->denied) {
		r = log_in(h, &login, deadline_ns);
		limit = clock__now() + TIMEOUT_NS;
	}
	if (r)
		return sample__errno(s, r);
	if (http_probe__get(&p->http, "/v3/maintenance/status", "{}",
			    deadline_ns < limit ? deadline_ns : limit, s)) {
		etcd__status(h->body, h->len, s);
		etcd__drop_stale_term(&p->term, s);
	} else if (h->status == 404) {
		sample__error(
			s,
			"HTTP status 404: is its JSON gateway off? With a configuration file it needs enable-grpc-gateway: true");
	}
	p->denied = h->status == 400 || h->status == 401 || h->status == 403;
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
	.role.native_auth = true,
	.role.options = "port url user password " TLS_KEYS,
	.store = &store_etcd,
};
