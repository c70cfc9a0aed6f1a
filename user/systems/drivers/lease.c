// SPDX-License-Identifier: GPL-2.0-only
/*
 * lease.c: the role according to a Kubernetes Lease. The leader is the node whose identity is the
 * holder, until the lease has gone without renewal for its duration. As in client-go, that time
 * counts from when we observed the renewal, because renewTime comes from the holder's clock. The
 * holder itself may disagree, since a Lease provides no fencing. The epoch is leaseTransitions.
 */
#include "lib/clock.h"
#include "lib/json.h"
#include "systems/parsers.h"
#include "systems/transport/http_probe.h"
#include "systems/system.h"

#include <string.h>

struct lease {
	struct http_probe http;
	struct lease_watch watch;
	char path[320];
};

static int lease_open(void *state, struct error *err)
{
	struct lease *l = state;
	const char *lease = l->http.role.config->lease, *slash = lease ? strchr(lease, '/') : NULL;

	if (!slash || slash == lease || !slash[1] || strlen(lease) > 240)
		return err__set(err, -EINVAL, "a lease is NAMESPACE/NAME");
	snprintf(l->path, sizeof(l->path), "/apis/coordination.k8s.io/v1/namespaces/%.*s/leases/%s",
		 (int)(slash - lease), lease, slash + 1);
	return http_probe__open(l, err);
}

bool lease__parse(const char *body, size_t len, struct lease_view *v, struct sample *s)
{
	json_auto_t *o = response__parse_json(body, len);
	const json_t *spec = json_object_get(o, "spec");
	int64_t transitions = json__integer(spec, "leaseTransitions", -1);
	int64_t seconds = json__integer(spec, "leaseDurationSeconds", -1);

	*v = (struct lease_view){
		.transitions = transitions >= 0 ? transitions : -1,
		.duration_ns = seconds > 0 && seconds <= INT32_MAX ? seconds * NS_PER_S : -1,
	};
	if (strcmp(json__text(o, "kind", ""), "Lease") != 0) {
		sample__error(s, "the response is not a Lease");
		return false;
	}
	/* These fields are absent until the lease is first acquired. */
	response__copy_string(json_object_get(spec, "holderIdentity"), v->holder,
			      sizeof(v->holder));
	response__copy_string(json_object_get(spec, "renewTime"), v->renew, sizeof(v->renew));
	return true;
}

/* A holder may be called NAME_UUID, so that a restarted process has a new identity. */
static bool is_holder(const char *holder, const char *identity)
{
	size_t n = strlen(identity);

	return n && !strncmp(holder, identity, n) && (!holder[n] || holder[n] == '_');
}

void lease__evaluate(const struct lease_view *v, struct lease_watch *w, const char *identity,
		     int64_t now_ns, struct sample *s)
{
	bool expired;

	if (!w->seen_ns || strcmp(v->renew, w->renew) != 0) {
		memcpy(w->renew, v->renew, sizeof(w->renew));
		w->seen_ns = now_ns;
	}
	expired = v->duration_ns > 0 && now_ns - w->seen_ns > v->duration_ns;
	s->epoch = v->transitions;
	snprintf(s->leader, sizeof(s->leader), "%.71s", v->holder);
	snprintf(s->detail, sizeof(s->detail), "%s%s", expired ? "expired, renewed " : "renewed ",
		 *v->renew ? v->renew : "never");
	s->claim = is_holder(v->holder, identity) && !expired;
	s->role = s->claim ? PROBE_LEADER : *v->holder && !expired ? PROBE_FOLLOWER : PROBE_NONE;
}

static void lease_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct lease *l = state;
	const struct probe_config *c = l->http.role.config;
	const struct http *h = &l->http.http;
	struct lease_view v;

	if (http_probe__get(&l->http, l->path, NULL, deadline_ns, s)) {
		if (lease__parse(h->body, h->len, &v, s))
			lease__evaluate(&v, &l->watch, c->identity ? c->identity : c->node,
					s->recv_ns, s);
	} else if (h->status == 401 || h->status == 403) {
		sample__error(s, "the API server denies access (HTTP status %ld)", h->status);
	} else if (h->status == 404) {
		sample__error(s, "there is no such Lease");
	}
}

const struct system system_lease = {
	.name = "lease",
	.role.help =
		"The leader is the holder of the Kubernetes Lease `lease`, until that expires; the holder itself may disagree. The API server is at `url`, or at the node's own port, where `kubectl proxy` listens. A node is the holder if the holder's name is `identity`, or begins with it and a `_`. The epoch is leaseTransitions.",
	.role.port = 8001, /* kubectl proxy */
	.role.token_header = "Authorization: Bearer ",
	.role.size = sizeof(struct lease),
	.role.open = lease_open,
	.role.query = lease_query,
	.role.close = http_probe__close,
	.role.options = "port url token_file token identity lease " TLS_KEYS,
	.role.needs = "lease",
	.role.needs_meaning = "NAMESPACE/NAME",
	.role.shares_epochs = true,
};
