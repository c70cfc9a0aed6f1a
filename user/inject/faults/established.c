// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/established.h"
#include "inject/flows/flows.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"

#include <string.h>

struct established {
	const struct inject_context *ctx;
	size_t fault;
	uint64_t *keys; /* of the connections, in the data plane */
	size_t n_keys;
	struct snapshot snapshot; /* until established__begin() */
	struct error err;	  /* of the snapshot */
};

static struct dp_connection connection_of(const struct discover_socket *k)
{
	return (struct dp_connection){
		{addr__from(k->family, k->local), addr__from(k->family, k->remote)},
		{k->local_port, k->remote_port}};
}

/* Registers all TCP connections of this host with the data plane, whose rules select among them. */
static int register_connections(struct established *set, const struct snapshot *s)
{
	for (size_t i = 0; i < s->n_netns; i++)
		for (size_t k = 0; k < s->netns[i].n_sockets; k++) {
			struct dp_connection c = connection_of(&s->netns[i].sockets[k]);
			uint64_t *key;
			int r;

			if (!discover__is_connection(&s->netns[i], k))
				continue;
			key = ARRAY_ADD(set->keys, set->n_keys);
			*key = dp_fault__connection_key(&set->ctx->plan->dp.faults[set->fault], &c);
			r = dataplane__set_established(set->ctx->dp, *key, true);
			if (r)
				return r;
		}
	return 0;
}

struct reset_scan {
	const struct dp_fault *f;
	const struct snapshot *s;
	uint64_t aborted;
	int error; /* the first error */
};

static void reset_connection(const struct discover_netns *n, size_t socket, void *arg)
{
	struct reset_scan *e = arg;
	struct dp_connection c = connection_of(&n->sockets[socket]);
	int r;

	if (!dp_fault__resets(e->f, &c))
		return;
	r = snapshot__destroy_socket(e->s, n, socket);
	e->aborted += !r;
	/* The connection, or its whole namespace, may have ended since the snapshot. */
	if (!e->error && r != -ENOENT && r != -ESRCH && r != -ESTALE)
		e->error = r;
}

/*
 * Resets the connections immediately. The data plane only responds to packets, and idle connections
 * send none.
 */
static int reset_connections(const struct established *set, const struct snapshot *s)
{
	_cleanup_(json_decrefp) json_t *scope = plan__scope(set->ctx->plan);
	_cleanup_(scopes__reset) struct scopes scopes = {0};
	struct scope_run *r = scopes__run(&scopes, set->ctx->run_id);
	struct reset_scan e = {.f = &set->ctx->plan->dp.faults[set->fault], .s = s};

	if (scope_run__parse_scope(r, scope))
		return -EINVAL;
	scope_run__add_containers(r, s);
	scope_fault__connections(r, &r->faults[set->fault], s, reset_connection, &e);
	dataplane__add_aborted(set->ctx->dp, set->fault, e.aborted);
	return e.error;
}

/* Returns whether a member is only some processes of its namespace. */
static bool selects_sockets(const struct dp_plan *p)
{
	for (size_t i = 0; i < p->n_members; i++)
		for (size_t k = 0; k < p->members[i].n_instances; k++)
			if (p->members[i].instances[k].by_socket)
				return true;
	return false;
}

struct established *established__list(const struct inject_context *ctx, size_t fault)
{
	struct established *set = xcalloc(1, sizeof(*set));

	*set = (struct established){.ctx = ctx, .fault = fault};
	if (snapshot__take("", &set->snapshot, &set->err))
		return set;
	if (ctx->e->faults[fault].types & CHAOS_BIT_RESET && selects_sockets(&ctx->plan->dp))
		selection__load_sockets(ctx->plan->selection, &set->snapshot, SNAPSHOT_TRAFFIC);
	else
		snapshot__load_without_owners(&set->snapshot, SNAPSHOT_TRAFFIC);
	/* With NAT, the two sockets of a connection have different addresses. */
	if (ctx->e->faults[fault].types & CHAOS_BIT_RESET && ctx->plan->dp.n_dnat_addrs)
		snapshot__load_nat(&set->snapshot, selection__lists_pods(ctx->plan->selection));
	return set;
}

void established__begin(struct established *set)
{
	const struct inject_context *ctx = set->ctx;
	const struct fault *f = &ctx->e->faults[set->fault];
	int r = register_connections(set, &set->snapshot);

	if (r || set->err.msg[0])
		journal__impair_now(ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name,
				    "%s: cannot list all established connections: %s", f->name,
				    set->err.msg[0] ? set->err.msg : strerror(-r));
	r = f->types & CHAOS_BIT_RESET ? reset_connections(set, &set->snapshot) : 0;
	if (r == -EOPNOTSUPP)
		journal__note(
			ctx->journal, NOTE_WARNING,
			"%s: idle connections are reset when they send something: this kernel cannot abort them earlier (CONFIG_INET_DIAG_DESTROY)",
			f->name);
	else if (r)
		journal__impair_now(ctx->journal, IMPAIRMENT_FAULT_FAILED, f->name,
				    "%s: not all idle connections were reset: %s", f->name,
				    strerror(-r));
	snapshot__reset(&set->snapshot);
}

void established__end(struct established *set)
{
	if (!set)
		return;
	for (size_t i = 0; i < set->n_keys; i++)
		dataplane__set_established(set->ctx->dp, set->keys[i], false);
	snapshot__reset(&set->snapshot);
	free(set->keys);
	free(set);
}
