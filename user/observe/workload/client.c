// SPDX-License-Identifier: GPL-2.0-only
/* client.c: the clients of a store. Each is a thread that blocks on its operations. */
#include "observe/workload/state.h"

#include <string.h>

static void *client_run(void *arg)
{
	struct load_client *c = arg;
	struct load *l = c->load;

	for (;;) {
		int64_t now = clock__now(), due;
		struct operation op;
		uint64_t id;

		if (now < l->pacing.start_ns)
			now = l->pacing.start_ns;
		due = pace__next(&c->pace, &l->pacing, (unsigned int)c->index, now, &id);
		if (halt__wait_until(&c->owner->worker.halt, due))
			return NULL;
		operation__begin(c, &op, id, due);
		object__perform(c, &op, now);
	}
}

void clients__run(struct load *l, struct load_worker *p)
{
	const unsigned int first = load__first_client(l, p), n = l->cfg.w.clients;
	const size_t step = l->n_instances;

	for (size_t i = first; i < n; i += step) {
		struct load_client *c = &l->clients[i];
		struct store_spec spec = load__spec(l, p, c->index);

		c->store = store__open(l->ops, &spec);
		spec.ip = l->cfg.resource_ip;
		if (spec.ip)
			c->resource = store__open(l->ops, &spec);
	}
	for (size_t i = first; i < n; i += step) {
		int r = pthread_create(&l->clients[i].thread, NULL, client_run, &l->clients[i]);

		if (r)
			worker__fail("client %zu on %s: %s", i, p->instance.node, strerror(r));
	}
	for (size_t i = first; i < n; i += step)
		pthread_join(l->clients[i].thread, NULL);
	p->counts->ended = true;
	for (size_t i = first; i < n; i += step) {
		store__close(l->clients[i].store);
		store__close(l->clients[i].resource);
	}
}
