// SPDX-License-Identifier: GPL-2.0-only
/* systems.c: the registry of systems, and the functions that all drivers share. */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "systems/system.h"

#include <string.h>

#define ADDRESS(name) &system_##name,

const struct system *const systems[] = {SYSTEMS(ADDRESS)};
const size_t n_systems = ARRAY_SIZE(systems);

const struct system *system__find(const char *name)
{
	for (size_t i = 0; name && i < n_systems; i++)
		if (!strcmp(systems[i]->name, name))
			return systems[i];
	return NULL;
}

bool system__has(const char *list, const char *name)
{
	size_t len = strlen(name);

	for (const char *p = list; len && p && (p = strstr(p, name)); p++)
		if ((p == list || p[-1] == ' ') && (!p[len] || p[len] == ' '))
			return true;
	return false;
}

int system__load(const char *name, struct error *err)
{
	const struct system *s = system__find(name);

	return s && s->store && s->store->load ? s->store->load(err) : 0;
}

const char *system__library_package(const char *name)
{
	const struct system *s = system__find(name);

	return s && s->store && s->store->load
		       ? library__package(s->store->client_library, "ID=debian")
		       : NULL;
}

const char *const probe_role_names[] = {
	[PROBE_NONE] = "none",	   [PROBE_FOLLOWER] = "follower", [PROBE_CANDIDATE] = "candidate",
	[PROBE_LEADER] = "leader", [PROBE_ERROR] = "error",
};

const char *const purpose_names[PURPOSE_COUNT] = {
	[PURPOSE_HEALTH] = "health",
	[PURPOSE_END] = "end",
	[PURPOSE_ALWAYS] = "always",
	[PURPOSE_WITHIN] = "within",
};

/* ---- probe samples ---- */

void sample__fail(struct sample *s, enum cause cause, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(s->error, sizeof(s->error), fmt, ap);
	va_end(ap);
	s->role = PROBE_ERROR;
	s->cause = cause;
	s->claim = false;
	s->epoch = -1;
	s->replicas = s->in_sync = 0;
	s->leader[0] = s->detail[0] = '\0';
}

static const char *errno_text(int r)
{
	switch (r) {
	case -ETIMEDOUT:
		return "no response within the timeout";
	case -ECONNRESET:
		return "the server closed the connection";
	case -EPROTO:
		return "malformed response";
	case -EKEYREJECTED:
		return "the server's certificate is not trusted; check `ca_file` and the host name";
	case -ENOTUNIQ:
		return "the server's certificate is for another host name or address";
	case -ENOTCONN:
		return "the connection or its TLS handshake failed";
	case -ENOKEY:
		return "the client certificate or its key cannot be used";
	case -EACCES:
		return "the server rejected the user or the password";
	case -EBUSY:
		return "the server cannot handle a login now";
	case -EPROTONOSUPPORT:
		return "the server does not support HTTP/2";
	case -EMSGSIZE:
		return "the response is too large";
	default:
		return strerror(-r);
	}
}

void sample__errno(struct sample *s, int r)
{
	sample__fail(s, cause__of_errno(r), "%s", errno_text(r));
}

int64_t probe__timeout_ns(int64_t every_ns)
{
	int64_t limit = 10 * every_ns;

	if (limit < 100 * NS_PER_MS)
		return 100 * NS_PER_MS;
	return limit < NS_PER_S ? limit : NS_PER_S;
}

int role__open(const struct role_ops *ops, const struct probe_config *c, struct role_probe **ret,
	       struct error *err)
{
	struct role_probe *r = xcalloc(1, ops->size);
	int e;

	*r = (struct role_probe){ops, c};
	e = ops->open ? ops->open(r, err) : 0;
	if (e)
		role__close(r);
	else
		*ret = r;
	return e;
}

void role__close(struct role_probe *r)
{
	if (r->ops->close)
		r->ops->close(r);
	free(r);
}

/* ---- responses of stores ---- */

const char *const object_names[OBJECT_COUNT] = {
	[OBJECT_SET] = "set",	      [OBJECT_REGISTER] = "register", [OBJECT_CAS] = "cas",
	[OBJECT_COUNTER] = "counter", [OBJECT_QUEUE] = "queue",	      [OBJECT_LOCK] = "lock",
	[OBJECT_BANK] = "bank",
};

const char *object__of_check(const char *check)
{
	return strcmp(check, "session") ? check : object_names[OBJECT_REGISTER];
}

const char *const action_names[] = {
	[ACTION_ADD] = "add",		[ACTION_FIND] = "read", [ACTION_READ] = "read",
	[ACTION_WRITE] = "write",	[ACTION_CAS] = "cas",	[ACTION_INC] = "inc",
	[ACTION_PUSH] = "push",		[ACTION_POP] = "pop",	[ACTION_ACQUIRE] = "acquire",
	[ACTION_RELEASE] = "release",	[ACTION_USE] = "use",	[ACTION_RENEW] = "renew",
	[ACTION_TRANSFER] = "transfer",
};

const char *const outcome_names[] = {
	[OUTCOME_OK] = "ok",
	[OUTCOME_FAIL] = "fail",
	[OUTCOME_UNKNOWN] = "unknown",
};

void response__fail(struct response *resp, enum outcome outcome, enum cause cause, const char *fmt,
		    ...)
{
	va_list ap;

	resp->outcome = outcome;
	resp->cause = cause;
	va_start(ap, fmt);
	vsnprintf(resp->error, sizeof(resp->error), fmt, ap);
	va_end(ap);
}

void response__errno(struct response *resp, int r, bool sent)
{
	response__fail(resp, sent ? OUTCOME_UNKNOWN : OUTCOME_FAIL, cause__of_errno(r), "%s",
		       errno_text(r));
}

void response__non_retryable(struct response *resp, const char *why)
{
	response__error(resp, OUTCOME_FAIL, "%s", why);
	resp->non_retryable = true;
}

void response__conflict(struct response *resp, const char *why)
{
	response__non_retryable(resp, why);
	resp->cause = CAUSE_CONFLICT;
}

/* ---- stores ---- */

struct store *store__open(const struct store_ops *ops, const struct store_spec *spec)
{
	struct store *s = xcalloc(1, ops->size);

	s->ops = ops;
	s->spec = *spec;
	if (spec->tls) {
		s->tls = tls__for_server(spec->tls, spec->host, spec->ip);
		s->spec.tls = &s->tls;
	}
	if (ops->open)
		ops->open(s);
	return s;
}

void store__close(struct store *s)
{
	if (s)
		s->ops->close(s);
	free(s);
}

struct response store__execute(struct store *s, const struct request *rq, int64_t deadline_ns)
{
	struct response resp = {.value = NO_VALUE};

	s->deadline_ns = deadline_ns;
	s->ops->execute(s, rq, &resp);
	return resp;
}

struct response store__poll(struct store *s, int64_t deadline_ns, struct poll_result *ret)
{
	struct response resp = {.value = NO_VALUE};

	ret->assigned = ret->drained = false;
	ret->n = 0;
	s->deadline_ns = deadline_ns;
	s->ops->poll(s, ret, &resp);
	return resp;
}

struct response store__list(struct store *s, int64_t deadline_ns, struct values *ret)
{
	struct response resp = {.value = NO_VALUE};

	s->deadline_ns = deadline_ns;
	s->ops->list(s, ret, &resp);
	return resp;
}

const char *system__database(const char *name)
{
	const struct system *s = system__find(name);

	if (!s || s == &system_custom)
		return NULL;
	return s->role.database ?: s->store && !s->store->only_requests ? s->name : NULL;
}

bool system__routes(const char *name)
{
	const struct system *s = system__find(name);

	return s && s->store && s->store->routes;
}
