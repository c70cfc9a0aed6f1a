// SPDX-License-Identifier: GPL-2.0-only
/* netchaos_check.c: reports the fields of a NetworkChaos that chaos cannot do. */
#include "spec/chaosmesh/netchaos.h"
#include "spec/experiment/parse.h"
#include "lib/clock.h"

#include <string.h>

static void refuse(struct reader *r, const char *key, struct pos pos, const char *why)
{
	size_t path = reader__enter(r, key, 0);

	reader__error(r, pos, "%s", why);
	reader__leave(r, path);
}

static void check_local(struct reader *r, const struct netchaos_peer *p)
{
	const struct yaml_node *annotations = netchaos__part(p, "annotationSelectors"),
			       *node_labels = netchaos__part(p, "nodeSelectors");

	if (annotations)
		refuse(r, "annotationSelectors", annotations->pos,
		       "annotations of pods are known to the API server only; expected labels");
	if (node_labels)
		refuse(r, "nodeSelectors", node_labels->pos,
		       "labels of nodes are known to the API server only; expected `nodes`");
	if (p->nodes.n > 1)
		refuse(r, "nodes", p->nodes.pos, "this is one machine; expected one node");
}

static void check_system(struct reader *r, const struct netchaos_peer *p)
{
	if (p->at && !p->pods.n_namespaces && !p->pods.n_pods && r->ctx->ns &&
	    !strcmp(r->ctx->ns, PARSE_SYSTEM_NS))
		refuse(r, "namespaces", p->at->pos, PARSE_SYSTEM_WORDS);
}

static void check_peer(struct reader *r, const struct netchaos_peer *p, const char *key)
{
	size_t path = key ? reader__enter(r, key, 0) : strlen(r->path);
	size_t selector = reader__enter(r, "selector", 0);

	if (r->ctx->place != EXPERIMENT_LOCAL)
		check_system(r, p);
	else
		check_local(r, p);
	reader__leave(r, selector);
	reader__leave(r, path);
}

/* spec/faults/delay.c has the same limit, and the reason for it. */
#define HORIZON_NS (60 * NS_PER_S)

static bool does_nothing(const struct mesh_chaos *c)
{
	return c->action < NETCHAOS_PARTITION && c->loss.percent <= 0 &&
	       c->duplicate.percent <= 0 && c->corrupt.percent <= 0 && !c->rate.at &&
	       !c->delay.latency_ns && !c->delay.jitter_ns;
}

static void check_correlation(struct reader *r, const char *key, const struct netchaos_chance *c)
{
	if (c->at && c->percent > 0 && c->percent < 100 && c->correlation >= 100)
		refuse(r, key, c->at->pos,
		       "correlation 100: all packets would be treated like the first one; expected less");
}

void netchaos__check(struct reader *r, const struct mesh_chaos *c)
{
	check_peer(r, &c->source, NULL);
	check_peer(r, &c->target, "target");
	if (c->kind != MESH_NETWORK)
		return;
	check_correlation(r, "loss", &c->loss);
	check_correlation(r, "duplicate", &c->duplicate);
	check_correlation(r, "corrupt", &c->corrupt);
	check_correlation(r, "delay.reorder", &c->delay.reorder);
	if (c->delay.reorder.percent > 0 && !c->delay.latency_ns && !c->delay.jitter_ns)
		refuse(r, "delay.reorder", c->delay.reorder.at->pos,
		       "a reordering with no delay: those that are chosen overtake the delayed ones");
	if (c->delay.jitter_ns && c->delay.correlation >= 100)
		refuse(r, "delay", c->delay.at->pos,
		       "correlation 100: the jitter would never change; expected less");
	if (c->delay.latency_ns + 4 * c->delay.jitter_ns > HORIZON_NS)
		refuse(r, "delay", c->delay.at->pos,
		       "latency and 4 times jitter are more than 60s, which is how long a packet is held at most");
	if (does_nothing(c))
		reader__error(r, c->pos,
			      "all its percentages and times are 0: it would do nothing");
}
