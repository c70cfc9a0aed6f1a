// SPDX-License-Identifier: GPL-2.0-only
/*
 * health_probe.c: the driver of health probes, which send an HTTP request or run a command. The
 * sample is an error if the response is not the expected one.
 */
#include "systems/custom/exchange.h"
#include "systems/system.h"

struct health_probe {
	struct role_probe role;
	struct store *store;
};

static int health_open(void *state, struct error *err)
{
	struct health_probe *q = state;
	const struct probe_config *c = q->role.config;
	const struct store_spec spec = {
		.ip = c->ip, .name = c->resource, .lookup = c->lookup, .lookup_arg = c->lookup_arg};

	(void)err;
	q->store = store__open(&store_custom, &spec);
	return 0;
}

static void health_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct health_probe *q = state;
	struct custom_store *custom = (struct custom_store *)q->store;
	struct match_result match = {0};
	struct response a = {0};

	q->store->deadline_ns = deadline_ns;
	custom->variables.value = (int64_t)++custom->variables.operation;
	custom__exchange(custom, q->role.config->exchange, &match, &a);
	if (a.outcome != OUTCOME_OK)
		sample__fail(s, a.cause, "%s", a.error);
}

static void health_close(void *state)
{
	struct health_probe *q = state;

	store__close(q->store);
}

const struct role_ops health_probe_ops = {
	.size = sizeof(struct health_probe),
	.open = health_open,
	.query = health_query,
	.close = health_close,
};
