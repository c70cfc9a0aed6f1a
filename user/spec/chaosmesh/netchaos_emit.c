// SPDX-License-Identifier: GPL-2.0-only
/* netchaos_emit.c: builds the endpoints and faults of a NetworkChaos. */
#include "spec/chaosmesh/emit.h"
#include "spec/chaosmesh/netchaos.h"
#include "lib/cleanup.h"

#include <inttypes.h>
#include <string.h>

/* --- endpoints -------------------------------------------------------------------------------- */

/* NULL: there are none. */
static json_t *texts(char *const *v, size_t n)
{
	json_t *list = n ? json_array() : NULL;

	for (size_t i = 0; i < n; i++)
		json_array_append_new(list, json_string(v[i]));
	return list;
}

/* The endpoint called @name. If its selector names no namespace, it is that of the object. */
static struct yaml_node *add_peer(struct emission *em, const struct mesh_chaos *c,
				  const struct netchaos_peer *p, const char *name)
{
	/* Parts with other names in an experiment. The last two are not known on one machine. */
	static const char *const parts[][2] = {
		{"labelSelectors", "labels"},	 {"expressionSelectors", "expressions"},
		{"nodeSelectors", "nodeLabels"}, {"annotationSelectors", "annotations"},
		{"fieldSelectors", "fields"},	 {"podPhaseSelectors", "phases"}};
	const size_t n_parts = ARRAY_SIZE(parts) - (em->r->ctx->place == EXPERIMENT_LOCAL ? 2 : 0);
	const struct selector_query *t = &p->pods;
	const struct pos pos = p->at->pos;
	const bool one_node = p->nodes.n == 1 && !netchaos__part(p, "nodeSelectors");
	struct yaml_node *selector = emit__node(em->y, pos, json_object()), *pods;
	json_t *namespaces = t->n_pods	       ? NULL
			     : t->n_namespaces ? texts(t->namespaces, t->n_namespaces)
					       : json_pack("[s]", c->ns ? c->ns : "default");

	pods = emit__node(em->y, pos,
			  json_pack("{s:o*,s:o*,s:s*,s:s*,s:s*}", "names",
				    texts(t->pods, t->n_pods), "namespaces", namespaces,
				    "namespace", t->pod_namespace, "name", t->name, "node",
				    one_node ? p->nodes.v[0] : NULL));
	if (!one_node)
		emit__put(em->y, pods, "nodes", p->nodes.pos, texts(p->nodes.v, p->nodes.n));
	for (size_t i = 0; i < n_parts; i++)
		if (netchaos__part(p, parts[i][0]))
			yaml__put(em->y, pods, parts[i][1], netchaos__part(p, parts[i][0]));
	emit__put(em->y, pods, "device", pos, json_string(t->device));
	emit__put(em->y, pods, "hostNetwork", pos, json_false());
	yaml__put(em->y, selector, "pods", pods);
	if (t->pick.mode != PICK_ALL)
		emit__put(em->y, selector, "pick", pos,
			  json_pack("{s:s,s:o*}", "mode", pick_modes[t->pick.mode], "value",
				    t->pick.value ? json_integer(t->pick.value) : NULL));
	yaml__put(em->y, em->endpoints, name, selector);
	return selector;
}

static void add_externals(struct emission *em, const struct mesh_chaos *c, const char *name)
{
	struct yaml_node *list =
		emit__node(em->y, c->target.at ? c->target.at->pos : (struct pos){0}, json_array());

	for (size_t i = 0; i < c->n_externals; i++) {
		const struct netchaos_external *x = &c->externals[i];

		yaml__add(list, emit__node(em->y, x->pos,
					   json_pack("{s:s,s:o*}", x->host ? "host" : "cidr",
						     x->host ? x->host : x->addr, "ports",
						     x->port ? json_integer(x->port) : NULL)));
	}
	yaml__put(em->y, em->endpoints, name, list);
}

/* Names of endpoints. From the second object on they end in -2, -3 ... */
struct names {
	char source[24], target[24], external[24];
};

static struct names name_endpoints(size_t n)
{
	struct names names;
	char end[12] = "";

	if (n)
		snprintf(end, sizeof(end), "-%u", (unsigned int)n + 1);
	snprintf(names.source, sizeof(names.source), "selected%s", end);
	snprintf(names.target, sizeof(names.target), "target%s", end);
	snprintf(names.external, sizeof(names.external), "external%s", end);
	return names;
}

/* --- faults ----------------------------------------------------------------------------------- */

/* NULL: everyone. */
static json_t *others(const struct mesh_chaos *c, const struct names *n)
{
	return c->target.at || c->n_externals
		       ? json_pack("[s*,s*]", c->target.at ? n->target : NULL,
				   c->n_externals ? n->external : NULL)
		       : NULL;
}

static void put_sides(json_t *f, const struct mesh_chaos *c, const struct names *n)
{
	static const char *const directions[] = {"to", "from", "both"};

	json_object_set_new(f, "from", json_pack("[s]", n->source));
	json_object_set_new(f, "to", others(c, n));
	json_object_set_new(f, "direction", json_string(directions[c->direction]));
}

/* A partition needs two sides. Without a target, drop or reject all packets instead. */
static void put_partition(json_t *f, const struct mesh_chaos *c, const struct names *n)
{
	json_t *own, *other = c->behavior == PARTITION_DROPS ? others(c, n) : NULL;

	if (!other) {
		put_sides(f, c, n);
		if (c->behavior == PARTITION_DROPS)
			json_object_set_new(f, "loss", json_pack("{s:s}", "probability", "100%"));
		else
			json_object_set_new(f, "reject", json_pack("{s:s}", "with", "port"));
		return;
	}
	own = json_pack("[s]", n->source);
	json_object_set_new(
		f, "partition",
		c->direction == DIRECTION_BOTH ? json_pack("{s:[o,o]}", "groups", own, other)
		: c->direction == DIRECTION_FROM
			? json_pack("{s:{s:o,s:o}}", "simplex", "from", other, "to", own)
			: json_pack("{s:{s:o,s:o}}", "simplex", "from", own, "to", other));
}

static json_t *correlation(double percent)
{
	return percent > 0 ? emit__percent(percent) : NULL;
}

static void put_chance(struct yaml *y, struct yaml_node *f, const char *key,
		       const struct netchaos_chance *c)
{
	if (c->at && c->percent > 0)
		emit__put(y, f, key, c->at->pos,
			  json_pack("{s:o,s:o*}", "probability", emit__percent(c->percent),
				    "correlation",
				    c->percent < 100 ? correlation(c->correlation) : NULL));
}

static void put_delay(struct yaml *y, struct yaml_node *f, const struct netchaos_delay *d)
{
	if (!d->latency_ns && !d->jitter_ns)
		return;
	/* the correlation is that of the jitter */
	emit__put(y, f, "delay", d->at->pos,
		  json_pack("{s:o,s:o*,s:o*}", "latency", emit__time(d->latency_ns), "jitter",
			    d->jitter_ns ? emit__time(d->jitter_ns) : NULL, "correlation",
			    d->jitter_ns ? correlation(d->correlation) : NULL));
	if (d->reorder.at && d->reorder.percent > 0)
		emit__put(y, f, "reorder", d->reorder.at->pos,
			  json_pack("{s:o,s:o*,s:o*}", "probability",
				    emit__percent(d->reorder.percent), "correlation",
				    correlation(d->reorder.correlation), "gap",
				    d->gap ? json_integer(d->gap) : NULL));
}

/* A smaller queue cannot hold a full packet: all large packets would be dropped. */
#define QUEUE_MIN_BYTES 1514

static json_t *bytes(unsigned int n, unsigned int least)
{
	return n ? json_integer(n < least ? least : n) : NULL;
}

static void put_rate(struct yaml *y, struct yaml_node *f, const struct netchaos_rate *rate)
{
	if (rate->at)
		emit__put(y, f, "rate", rate->at->pos,
			  json_pack("{s:s,s:o*,s:o*}", "bandwidth", rate->rate, "burst",
				    bytes(rate->buffer, 0), "queue",
				    bytes(rate->limit, QUEUE_MIN_BYTES)));
}

/*
 * An object of some kilobytes can stand for millions of values: each step of a Workflow writes out
 * its selector, and a fault for each of its names.
 */
static bool is_too_large(struct emission *em, const struct mesh_chaos *c)
{
	const size_t names = c->dns.patterns.n + c->pod.containers.n;

	if (em->faults->n + (names ? names : 1) > FAULTS_MAX)
		reader__error(em->r, c->pos, "more than %d faults", FAULTS_MAX);
	else if (em->endpoints->weight + em->faults->weight > YAML_WEIGHT_MAX)
		reader__error(em->r, c->pos, "more than %d values, all steps written out",
			      YAML_WEIGHT_MAX);
	else
		return false;
	return true;
}

/* The peak rate is a second token bucket behind the first one. It is smaller and fills faster. */
static void add_peak(struct emission *em, const struct mesh_chaos *c, const struct names *n,
		     const struct mesh_times *t)
{
	const struct netchaos_rate *rate = &c->bandwidth;
	json_t *sides = emit__fault(em, c, "-peak", t);
	struct yaml_node *f;

	put_sides(sides, c, n);
	f = emit__node(em->y, c->pos, sides);
	emit__put(em->y, f, "rate", rate->at->pos,
		  json_pack("{s:o,s:o*}", "bandwidth",
			    json_sprintf("%" PRIu64 "bit", rate->peak_bits), "burst",
			    bytes(rate->min_burst, 0)));
	yaml__add(em->faults, f);
}

static void add_fault(struct emission *em, const struct mesh_chaos *c, const struct names *n,
		      const struct mesh_times *t)
{
	json_t *sides = emit__fault(em, c, "", t);
	struct yaml_node *f;

	if (c->action == NETCHAOS_PARTITION)
		put_partition(sides, c, n);
	else
		put_sides(sides, c, n);
	f = emit__node(em->y, c->pos, sides);
	put_chance(em->y, f, "loss", &c->loss);
	put_delay(em->y, f, &c->delay);
	put_chance(em->y, f, "duplicate", &c->duplicate);
	put_chance(em->y, f, "corrupt", &c->corrupt);
	put_rate(em->y, f, &c->rate);
	put_rate(em->y, f, &c->bandwidth);
	yaml__add(em->faults, f);
}

void netchaos__emit(struct emission *em, const struct mesh_chaos *c, const struct mesh_times *t)
{
	const struct names names = name_endpoints(em->n);
	struct yaml_node *source;

	if (is_too_large(em, c))
		return;
	mesh_check__note_pods(em, c);
	em->n++;
	source = add_peer(em, c, &c->source, names.source);
	emit__put(em->y, source, "ports", c->source.at->pos, bytes(c->http.port, 0));
	if (c->target.at)
		add_peer(em, c, &c->target, names.target);
	if (c->n_externals)
		add_externals(em, c, names.external);
	if (c->kind != MESH_NETWORK) {
		emit__other_kinds(em, c, names.source, t);
		return;
	}
	add_fault(em, c, &names, t);
	if (c->bandwidth.peak_bits)
		add_peak(em, c, &names, t);
}
