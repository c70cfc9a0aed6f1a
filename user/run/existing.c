// SPDX-License-Identifier: GPL-2.0-only
/* existing.c: faults on the connections that exist when they begin, idle ones included. */
#include "run/internal.h"

#include "inject/flows/flows.h"
#include "lib/addr.h"
#include "lib/array.h"

#include <netinet/tcp.h>
#include <string.h>

static struct dp_connection connection_of(const struct discover_socket *k)
{
	return (struct dp_connection){
		{addr__from(k->family, k->local), addr__from(k->family, k->remote)},
		{k->local_port, k->remote_port}};
}

/* Tell the kernel all connections of this machine. Its rules choose among them. */
static int tell(struct run *run, struct fault_state *fs, const struct snapshot *s)
{
	for (size_t i = 0; i < s->n_netns; i++)
		for (size_t k = 0; k < s->netns[i].n_sockets; k++) {
			const struct discover_socket *socket = &s->netns[i].sockets[k];
			const uint8_t state = s->netns[i].traffic[k].state;
			struct dp_connection c = connection_of(socket);
			uint64_t *key;
			int r;

			if (socket->listening || socket->proto != DISCOVER_TCP ||
			    state == TCP_SYN_SENT || state == TCP_TIME_WAIT)
				continue;
			key = ARRAY_ADD(fs->existing, fs->n_existing);
			*key = dp_fault__connection_key(&run->plan->dp.faults[fs->i], &c);
			r = dataplane__set_established(run->dp, *key, true);
			if (r)
				return r;
		}
	return 0;
}

struct ending {
	const struct dp_fault *f;
	const struct snapshot *s;
	int error; /* the first error */
};

static void end_one(const struct discover_netns *n, size_t socket, void *arg)
{
	struct ending *e = arg;
	struct dp_connection c = connection_of(&n->sockets[socket]);
	int r = dp_fault__resets(e->f, &c) ? snapshot__end_connection(e->s, n, socket) : 0;

	e->error = e->error ?: r;
}

/* Reset the connections at once: a fault only answers packets, and idle ones send none. */
static int end_all(struct run *run, const struct fault_state *fs, const struct snapshot *s)
{
	_cleanup_(json_decrefp) json_t *scope = plan__scope(run->plan);
	_cleanup_(scopes__reset) struct scopes scopes = {0};
	struct scope_run *r = scopes__run(&scopes, run->id);
	struct ending e = {.f = &run->plan->dp.faults[fs->i], .s = s};

	if (scope_run__scope(r, scope))
		return -EINVAL;
	scope_fault__connections(r, &r->faults[fs->i], s, end_one, &e);
	return e.error;
}

void existing__begin(struct run *run, struct fault_state *fs)
{
	const struct fault *f = fs->f;
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	struct error err = {0};
	int r;

	if (!f->match.existing)
		return;
	r = snapshot__take("", &s, &err);
	if (!r) {
		snapshot__load(&s, SNAPSHOT_TRAFFIC);
		r = tell(run, fs, &s);
	}
	if (r)
		run__note(run, "warning", "%s: not all connections that exist are known: %s",
			  f->name, err.msg[0] ? err.msg : strerror(-r));
	r = f->types & CHAOS_BIT_RESET ? end_all(run, fs, &s) : 0;
	if (r == -EOPNOTSUPP)
		run__note(
			run, "warning",
			"%s: idle connections are reset when they send something: this kernel cannot end them before (CONFIG_INET_DIAG_DESTROY)",
			f->name);
	else if (r)
		run__note(run, "warning", "%s: not all idle connections were ended: %s", f->name,
			  strerror(-r));
}

void existing__end(struct run *run, struct fault_state *fs)
{
	for (size_t i = 0; i < fs->n_existing; i++)
		dataplane__set_established(run->dp, fs->existing[i], false);
	free(fs->existing);
	fs->existing = NULL;
	fs->n_existing = 0;
}
