// SPDX-License-Identifier: GPL-2.0-only
/*
 * reader.c: reads events.jsonl into a history, with one parse_*() function per type of event. The
 * parser has validated each field against the table of events; what is checked here are the names
 * and the relations between fields. If the recorder crashed or the disk was full, the last line may
 * be truncated; it is ignored, with a note. Any other invalid line is an error, because results
 * from half a record would look complete.
 */
#include "systems/system.h"
#include "lib/algo/stable_sort.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "record/reader/attempts.h"
#include "record/reader/event_parser.h"
#include "record/reader/legacy.h"
#include "record/reader/proxies.h"

#include <limits.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <signal.h>

#define INSTANCES_MAX 100000

/* ---- the hosts of a cluster ---- */

static int event_host(struct event_parser *ep, const struct history *h)
{
	/* The host has no meaning in the unmerged record of a single node. */
	return h->n_hosts && ep->host ? event__lookup(ep, &ep->hosts, ep->host) : HISTORY_NO_HOST;
}

static void parse_host(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_host *x = ARRAY_ADD(h->hosts, h->n_hosts);
	const json_t *a, *s;
	size_t i;

	x->name = event__string(ep, o, "node");
	event__declare(ep, &ep->hosts, x->name);
	x->kernel = event__string(ep, o, "kernel");
	x->mechanism = event__string(ep, o, "mechanism");
	x->offset_ns = event__int(ep, o, "clock_offset_ns");
	x->epsilon_ns = event__int(ep, o, "clock_epsilon_ns");
	x->corrected = event__bool(ep, o, "clock_corrected");
	a = event__json(ep, o, "segments");
	json_array_foreach(a, i, s) {
		struct history_segment *to = ARRAY_ADD(x->segments, x->n_segments);

		to->from_ns = event__int(ep, s, "from_ns");
		to->to_ns = event__int(ep, s, "to_ns");
		to->status = event__string(ep, s, "status");
		to->took_over = event__bool(ep, s, "took_over");
	}
}

/* The offset that the timestamps of @x contain. */
static int64_t remaining_offset(const struct history_host *x)
{
	return x->offset_ns == HISTORY_NONE || x->corrected ? 0 : x->offset_ns;
}

/*
 * Compute each host's error relative to the midpoint of all clocks. An offset that all hosts share
 * does not matter. The recorded times are not changed.
 */
static void compute_clock_errors(struct history *h)
{
	int64_t lo = INT64_MAX, hi = INT64_MIN, middle;

	for (size_t i = 0; i < h->n_hosts; i++) {
		int64_t offset = remaining_offset(&h->hosts[i]);

		lo = offset < lo ? offset : lo;
		hi = offset > hi ? offset : hi;
	}
	middle = h->n_hosts ? lo + (hi - lo) / 2 : 0;
	for (size_t i = 0; i < h->n_hosts; i++) {
		struct history_host *x = &h->hosts[i];

		if (h->n_hosts < 2 || x->epsilon_ns == HISTORY_NONE)
			continue;
		x->error_ns = x->epsilon_ns + llabs(remaining_offset(x) - middle);
	}
}

static void parse_cluster(struct event_parser *ep, struct history *h, const json_t *run)
{
	const json_t *cluster = event__json(ep, run, "cluster"), *a, *x;
	size_t i;

	if (!json_is_object(cluster))
		return;
	a = event__json(ep, cluster, "nodes");
	json_array_foreach(a, i, x)
		parse_host(ep, h, x);
	compute_clock_errors(h);
	a = event__json(ep, cluster, "missing");
	json_array_foreach(a, i, x) {
		struct history_missing *to = ARRAY_ADD(h->missing, h->n_missing);

		to->node = event__string(ep, x, "node");
		to->reason = event__string(ep, x, "why");
	}
}

/* ---- the instances of endpoints ("places" in the file) ---- */

/* Return the node index of the instance, which is declared on its first mention. */
static int instance_of(struct event_parser *ep, struct history *h, const json_t *o)
{
	int endpoint = event__name(ep, &ep->nodes, o, "endpoint");
	const char *name = event__string(ep, o, "place");
	const json_t *known = json_object_get(ep->nodes.index, name);
	int node = known ? (int)json_integer_value(known) : (int)h->nodes.n;

	if (known && node == endpoint)
		return node;
	for (size_t i = 0; known && i < h->n_instances; i++)
		if (h->instances[i].node == node && h->instances[i].endpoint == endpoint)
			return node;
	if (known)
		event__error(ep, "instance `%.60s` already belongs to another endpoint", name);
	if (h->n_instances >= INSTANCES_MAX)
		event__error(ep, "more than %d instances", INSTANCES_MAX);
	if (ep->err->code)
		return 0;
	event__declare(ep, &ep->nodes, name);
	*ARRAY_ADD(h->nodes.v, h->nodes.n) = name;
	*ARRAY_ADD(h->instances, h->n_instances) = (struct history_instance){node, endpoint};
	return node;
}

static void parse_address(struct event_parser *ep, struct history *h, const json_t *o, int node)
{
	const char *ip = event__string(ep, o, "ip");

	if (ip)
		*ARRAY_ADD(h->addresses, h->n_addresses) = (struct history_address){node, ip};
}

static void parse_instances(struct event_parser *ep, struct history *h, const json_t *run)
{
	const json_t *a = event__json(ep, run, "places"), *x;
	size_t i;

	json_array_foreach(a, i, x)
		parse_address(ep, h, x, instance_of(ep, h, x));
}

static void parse_place(struct event_parser *ep, struct history *h, const json_t *o)
{
	int node = instance_of(ep, h, o), joined = event__enum(ep, "event");
	bool here = event__bool(ep, o, "here");
	int host = event_host(ep, h);

	parse_address(ep, h, o, node);
	/* An instance on another host is covered by the record of that host. */
	if (here)
		*ARRAY_ADD(h->presence, h->n_presence) =
			(struct history_presence){ep->t_ns, node, host, joined};
}

ORDER_BY(by_node, struct history_presence, node, t_ns, joined);

/* Replace each endpoint in @nodes by its instances, if they have their own names. */
static void expand_endpoints(const struct history *h, struct history_nodes *nodes)
{
	_cleanup_free_ bool *in = xcalloc(h->nodes.n + 1, sizeof(*in));
	int *v = xcalloc(nodes->n + h->n_instances + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < nodes->n; i++) {
		in[nodes->v[i]] = true;
		if (!h->has_instances[nodes->v[i]])
			v[n++] = nodes->v[i];
	}
	for (size_t i = 0; i < h->n_instances; i++) {
		const struct history_instance *p = &h->instances[i];

		if (in[p->endpoint] && !in[p->node])
			v[n++] = p->node;
	}
	free(nodes->v);
	nodes->v = v;
	nodes->n = n;
}

static void finish_instances(struct history *h)
{
	h->endpoint_of = xcalloc(h->nodes.n + 1, sizeof(*h->endpoint_of));
	h->has_instances = xcalloc(h->nodes.n + 1, sizeof(*h->has_instances));
	for (size_t i = 0; i < h->nodes.n; i++)
		h->endpoint_of[i] = (int)i;
	for (size_t i = 0; i < h->n_instances; i++) {
		h->endpoint_of[h->instances[i].node] = h->instances[i].endpoint;
		h->has_instances[h->instances[i].endpoint] = true;
	}
	if (h->n_presence)
		qsort(h->presence, h->n_presence, sizeof(*h->presence), by_node);
	if (!h->n_instances)
		return;
	for (size_t i = 0; i < h->n_resources; i++)
		expand_endpoints(h, &h->resources[i].nodes);
	for (size_t i = 0; i < h->n_workloads; i++)
		expand_endpoints(h, &h->workloads[i].nodes);
}

/* ---- the "run" event: the plan, and all names that later events may use ---- */

static void parse_strings(struct event_parser *ep, const json_t *o, const char *key,
			  struct history_names *ret)
{
	const json_t *a = event__json(ep, o, key), *s;
	size_t i;

	json_array_foreach(a, i, s)
		*ARRAY_ADD(ret->v, ret->n) = event__intern(ep, json_string_value(s));
}

static void parse_node_list(struct event_parser *ep, const json_t *a, struct history_nodes *ret)
{
	const json_t *s;
	size_t i;

	json_array_foreach(a, i, s)
		*ARRAY_ADD(ret->v, ret->n) = event__lookup(ep, &ep->nodes, json_string_value(s));
}

static int64_t int_at(const json_t *array, size_t i)
{
	return json_integer_value(json_array_get(array, i));
}

static void parse_windows(struct event_parser *ep, const json_t *o, struct history_fault *f)
{
	const json_t *a = event__json(ep, o, "windows"), *w;
	size_t i;

	json_array_foreach(a, i, w)
		*ARRAY_ADD(f->windows.v, f->windows.n) =
			(struct window){int_at(w, 0), int_at(w, 1)};
}

static void parse_edges(struct event_parser *ep, const json_t *o, struct history_fault *f)
{
	const json_t *a = event__json(ep, o, "edges"), *e;
	size_t i;

	json_array_foreach(a, i, e) {
		struct history_edge *edge = ARRAY_ADD(f->edges, f->n_edges);

		edge->from = event__edge_end(ep, json_string_value(json_array_get(e, 0)));
		edge->to = event__edge_end(ep, json_string_value(json_array_get(e, 1)));
	}
}

static void parse_sides(struct event_parser *ep, const json_t *o, struct history_fault *f)
{
	const json_t *a = event__json(ep, o, "sides"), *s;
	size_t i;

	json_array_foreach(a, i, s)
		parse_node_list(ep, s, ARRAY_ADD(f->sides, f->n_sides));
}

static bool is_mild_type(const char *type)
{
	static const char *const mild[] = {"delay", "loss", "reorder", "duplicate", "clock"};

	for (size_t i = 0; i < ARRAY_SIZE(mild); i++)
		if (!strcmp(type, mild[i]))
			return true;
	return false;
}

static void parse_fault_plan(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_fault *f = ARRAY_ADD(h->faults, h->n_faults);

	f->name = event__string(ep, o, "name");
	event__declare(ep, &ep->faults, f->name);
	f->mechanism = event__string(ep, o, "mechanism");
	parse_strings(ep, o, "parts", &f->types);
	parse_windows(ep, o, f);
	parse_edges(ep, o, f);
	parse_sides(ep, o, f);
	f->waits_for = event__string(ep, o, "waits_for");
	f->partition = event__bool(ep, o, "total_loss");
	f->severe = event__bool(ep, o, "severe");
	f->permanent = event__bool(ep, o, "permanent");
	f->filtered = event__bool(ep, o, "filtered");
	f->match = event__string(ep, o, "match");
	f->process = event__string(ep, o, "process");
	f->written_as = event__string(ep, o, "written_as");
	parse_node_list(ep, event__json(ep, o, "processes_of"), &f->processes_of);
	f->mild = !f->severe;
	for (size_t p = 0; p < f->types.n && !ep->err->code; p++) {
		f->mild &= is_mild_type(f->types.v[p]);
		f->partition |= !strcmp(f->types.v[p], "partition");
		f->command |= !strcmp(f->types.v[p], "command");
		f->slow_disk |= !strcmp(f->types.v[p], "disk latency");
		f->pause |= !strcmp(f->types.v[p], "pause");
		f->kill |= !strcmp(f->types.v[p], "kill") || !strcmp(f->types.v[p], "restart");
		f->clock |= !strcmp(f->types.v[p], "clock");
	}
}

static void parse_resource(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_resource *x = ARRAY_ADD(h->resources, h->n_resources);

	x->name = event__string(ep, o, "resource");
	event__declare(ep, &ep->resources, x->name);
	x->system = event__string(ep, o, "system");
	parse_node_list(ep, event__json(ep, o, "nodes"), &x->nodes);
	parse_node_list(ep, event__json(ep, o, "by_address"), &x->by_address);
	x->every_ns = event__int(ep, o, "every_ns");
	x->partition = event__int(ep, o, "partition");
	x->metadata = event__bool(ep, o, "metadata");
}

static void parse_workload(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_workload *x = ARRAY_ADD(h->workloads, h->n_workloads);
	const char *mode;

	x->name = event__string(ep, o, "name");
	event__declare(ep, &ep->workloads, x->name);
	x->system = event__string(ep, o, "system");
	x->check = event__string(ep, o, "check");
	x->is_set = x->check && (!strcmp(x->check, "set") || !strcmp(x->check, "log"));
	x->warm_up_ns = event__int(ep, o, "warm_up_ns");
	x->opaque = event__bool(ep, o, "opaque");
	/* Earlier versions did not record this. */
	x->routes = event__bool(ep, o, "routes") || (x->system && system__routes(x->system));
	x->writes = event__bool(ep, o, "writes");
	x->wants_rejections = event__bool(ep, o, "wants_rejections");
	x->names_refusals = event__bool(ep, o, "not_leader");
	x->method = event__string(ep, o, "method");
	x->path = event__string(ep, o, "path");
	x->ordered = event__bool(ep, o, "ordered");
	parse_node_list(ep, event__json(ep, o, "nodes"), &x->nodes);
	x->clients = event__int(ep, o, "clients");
	x->total = event__int(ep, o, "total");
	x->timeout_ns = event__int(ep, o, "timeout_ns");
	x->think_ns = event__int(ep, o, "think_ns");
	x->rate_per_s = event__number(ep, o, "rate_per_s");
	x->reads = event__number(ep, o, "reads");
	mode = event__string(ep, o, "mode");
	x->closed = mode && !strcmp(mode, "closed");
	x->poisson = !strcmp(event__string(ep, o, "arrival") ?: "", "poisson");
	x->target = event__node(ep, o, "target");
	x->has_read_replica = event__has(ep, o, "read_from");
	x->via = event__node(ep, o, "via");
	parse_strings(ep, o, "unrelated", &x->unrelated);
	x->retry = event__string(ep, event__json(ep, o, "retry"), "policy");
	x->active.start_ns = event__has(ep, o, "at_ns") ? event__int(ep, o, "at_ns") : 0;
	x->active.end_ns = event__has(ep, o, "for_ns")
				   ? x->active.start_ns + event__int(ep, o, "for_ns")
				   : HISTORY_T_MAX;
	x->command = (struct history_command){.exists = event__bool(ep, o, "command"),
					      .reports = event__bool(ep, o, "reports"),
					      .status = HISTORY_NONE};
}

static void parse_consumers(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_consumers *x = ARRAY_ADD(h->consumers, h->n_consumers);

	x->name = event__string(ep, o, "name");
	event__declare(ep, &ep->consumers, x->name);
	x->workload = event__name(ep, &ep->workloads, o, "workload");
	x->group = event__bool(ep, o, "group");
	x->ordered = event__bool(ep, o, "ordered");
	x->sequential =
		event__has(ep, o, "sequential") ? event__bool(ep, o, "sequential") : x->ordered;
}

static void parse_probe(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_probe *x = ARRAY_ADD(h->probes, h->n_probes);
	const char *purpose = event__string(ep, o, "purpose");

	x->name = event__string(ep, o, "name");
	event__declare(ep, &ep->probes, x->name);
	parse_node_list(ep, event__json(ep, o, "nodes"), &x->nodes);
	x->failures = event__int(ep, o, "failures");
	x->successes = event__int(ep, o, "successes");
	x->until_ns = event__int(ep, o, "until_ns");
	x->every_ns = event__has(ep, o, "every_ns") ? event__int(ep, o, "every_ns") : 0;
	x->within_ns = event__has(ep, o, "within_ns") ? event__int(ep, o, "within_ns") : 0;
	for (enum probe_purpose p = 0; p < PURPOSE_COUNT && purpose; p++)
		x->purpose = strcmp(purpose, purpose_names[p]) ? x->purpose : p;
	if (x > h->probes && x[-1].purpose != PURPOSE_HEALTH && x->purpose == PURPOSE_HEALTH)
		event__error(ep, "`probes`: a health probe follows an invariant");
}

/* Parse each object of the array @key with @one. */
static void parse_list(struct event_parser *ep, struct history *h, const json_t *o, const char *key,
		       void (*one)(struct event_parser *ep, struct history *h, const json_t *o))
{
	const json_t *a = event__json(ep, o, key), *x;
	size_t i;

	json_array_foreach(a, i, x)
		one(ep, h, x);
}

static void parse_run(struct event_parser *ep, struct history *h, const json_t *o)
{
	h->version = ep->version;
	h->name = event__string(ep, o, "name");
	h->description = event__string(ep, o, "description");
	h->cure = event__string(ep, o, "cure");
	h->run_id = event__string(ep, o, "run_id");
	h->kernel = event__string(ep, o, "kernel");
	h->tool = event__string(ep, o, "tool");
	h->mechanism = event__string(ep, o, "mechanism");
	h->duration_ns = event__int(ep, o, "duration_ns");
	h->start_realtime_ns = event__int(ep, o, "start_realtime_ns");
	h->start_monotonic_ns = event__int(ep, o, "start_monotonic_ns");
	h->traffic_bin_ns = event__int(ep, o, "traffic_bin_ns");
	h->seed = event__has(ep, o, "seed") ? json_integer(event__int(ep, o, "seed")) : json_null();
	parse_strings(ep, o, "nodes", &h->nodes);
	for (size_t i = 0; i < h->nodes.n; i++)
		event__declare(ep, &ep->nodes, h->nodes.v[i]);
	parse_instances(ep, h, o);
	parse_cluster(ep, h, o);
	parse_strings(ep, o, "expect", &h->expect);
	parse_strings(ep, o, "guards", &h->guards);
	parse_strings(ep, o, "allow", &h->allow);
	h->no_server_exits = !event__has(ep, o, "allow"); /* both were added in the same version */
	h->monitors_servers = event__int(ep, o, "servers") > 0;
	parse_strings(ep, o, "exempt", &h->exempt);
	parse_list(ep, h, o, "faults", parse_fault_plan);
	parse_list(ep, h, o, "resources", parse_resource);
	parse_list(ep, h, o, "probes", parse_probe);
	parse_list(ep, h, o, "workloads", parse_workload);
	parse_list(ep, h, o, "consumers", parse_consumers);
}

/* ---- traffic counters ---- */

static void parse_traffic(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_traffic *x = ARRAY_ADD(h->traffic, h->n_traffic);

	x->t_ns = ep->t_ns;
	x->node = event__name(ep, &ep->nodes, o, "node");
	x->bin_ns = event__int(ep, o, "bin_ns");
	for (size_t i = 0; i < TRAFFIC_COUNT; i++)
		x->counts[i] = event__int(ep, o, history_traffic_names[i]);
}

static int parse_proto(struct event_parser *ep, const json_t *o)
{
	struct event_value proto = event__get(ep, o, "proto");

	if (!proto.s)
		return (int)proto.i;
	return strcmp(proto.s, "tcp") ? IPPROTO_UDP : IPPROTO_TCP;
}

/* Parse an array with one count per bin. Returns NULL if it is absent, which means all zeros. */
static int64_t *parse_counts(struct event_parser *ep, const json_t *o, const char *key, size_t n)
{
	const json_t *a = event__json(ep, o, key), *x;
	int64_t *v;
	size_t i;

	if (!a)
		return NULL;
	if (json_array_size(a) != n) {
		event__error(ep, "`%s`: expected %zu integers, found %zu", key, n,
			     json_array_size(a));
		return NULL;
	}
	v = xcalloc(n, sizeof(*v));
	json_array_foreach(a, i, x)
		v[i] = json_integer_value(x);
	return v;
}

static void parse_bins(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_bins *b = ARRAY_ADD(h->bins, h->n_bins);

	b->client = event__edge_end(ep, event__get(ep, o, "client").s);
	b->server = event__edge_end(ep, event__get(ep, o, "server").s);
	b->proto = parse_proto(ep, o);
	b->port = event__int_or_zero(ep, o, "port");
	b->start_ns = event__int(ep, o, "start_ns");
	b->bin_ns = event__int(ep, o, "bin_ns");
	b->n = (size_t)event__int(ep, o, "n");
	if (b->bin_ns > (HISTORY_T_MAX - (b->start_ns > 0 ? b->start_ns : 0)) / (int64_t)b->n)
		event__error(ep, "the bins end later than any run");
	for (size_t i = 0; i < BINS_COUNT; i++)
		b->counts[i] = parse_counts(ep, o, history_bins_names[i], b->n);
}

static void parse_listen(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_listen *l = ARRAY_ADD(h->listens, h->n_listens);

	l->t_ns = ep->t_ns;
	l->node = event__name(ep, &ep->nodes, o, "node");
	l->port = (int)event__int(ep, o, "port");
	l->queue = event__int(ep, o, "queue");
	l->backlog = event__int(ep, o, "backlog");
	l->overflows = event__int(ep, o, "overflows");
	l->drops = event__int(ep, o, "drops");
}

static void parse_reasons(struct event_parser *ep, const json_t *o, struct history_reason_count **v,
			  size_t *n)
{
	json_t *packets = (json_t *)event__json(ep, o, "reasons"), *unused;
	int64_t from_ns = event__int(ep, o, "from_ns");
	int at = event__edge_end(ep, event__get(ep, o, "node").s);
	const char *name;

	json_object_foreach(packets, name, unused)
		*ARRAY_ADD(*v, *n) = (struct history_reason_count){
			.t_ns = ep->t_ns,
			.from_ns = from_ns,
			.node = at,
			.reason = event__intern(ep, name),
			.packets = event__int(ep, packets, name),
		};
}

static void parse_drops(struct event_parser *ep, struct history *h, const json_t *o)
{
	parse_reasons(ep, o, &h->drops, &h->n_drops);
}

static void parse_resets(struct event_parser *ep, struct history *h, const json_t *o)
{
	parse_reasons(ep, o, &h->resets, &h->n_resets);
}

/* ---- VRRP and gratuitous ARP ---- */

static void parse_vrrp_sender(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_sender *x = ARRAY_ADD(h->senders, h->n_senders);
	const char *source, *mac;
	char sender[128];

	x->resource = event__name(ep, &ep->resources, o, "resource");
	x->node = event__name(ep, &ep->nodes, o, "node");
	x->stopped = event__enum(ep, "event");
	source = event__string(ep, o, "source");
	mac = event__string(ep, o, "mac");
	snprintf(sender, sizeof(sender), "%.64s (%.32s)", source ?: "", mac ?: "");
	x->source = event__intern(ep, sender);
	x->vrid = event__int(ep, o, "vrid");
	x->family = event__int(ep, o, "family");
	x->interval_ns = event__int(ep, o, "interval_ns");
	x->from_ns = event__int(ep, o, "from_ns");
	x->to_ns = event__int(ep, o, "to_ns");
	if (x->to_ns < x->from_ns)
		event__error(ep, "`to_ns` is before `from_ns`");
}

static void parse_garp(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_garp *x = ARRAY_ADD(h->garps, h->n_garps);

	x->t_ns = ep->t_ns;
	x->resource = event__name(ep, &ep->resources, o, "resource");
	x->node = event__name(ep, &ep->nodes, o, "node");
	x->address = event__string(ep, o, "address");
	x->mac = event__string(ep, o, "mac");
	x->previous_mac = event__string(ep, o, "was");
}

/* ---- the other events ---- */

static void parse_phase(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_phase *p = ARRAY_ADD(h->phases, h->n_phases);

	p->t_ns = ep->t_ns;
	p->phase = event__string(ep, o, "phase");
}

static void parse_node(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_node_event *e = ARRAY_ADD(h->node_events, h->n_node_events);

	e->t_ns = ep->t_ns;
	e->node = event__name(ep, &ep->nodes, o, "node");
	e->event = event__string(ep, o, "event");
	e->command = event__string(ep, o, "command");
	e->status = event__string(ep, o, "status");
}

/* An exit may be noticed this late. */
#define EXIT_NOTICED_NS (2 * NS_PER_S)
/* A server may take this long to shut down. It is the default stop timeout of systemd. */
#define SHUTDOWN_NS (90 * NS_PER_S)

/*
 * Returns the last action that ran on the node or the machine of @e at most @delay_ns before it, or
 * NULL.
 */
static const char *action_before(const struct history *h, const struct history_node_event *e,
				 int64_t delay_ns)
{
	int64_t last_ns = e->t_ns - delay_ns;
	const char *name = NULL;

	for (size_t f = 0; f < h->n_faults; f++)
		for (size_t i = 0; i < h->faults[f].n_actions; i++) {
			const struct history_action *a = &h->faults[f].actions[i];

			if ((h->endpoint_of[a->node] == h->endpoint_of[e->node] ||
			     (a->host != HISTORY_NO_HOST && a->host == e->host)) &&
			    a->ran.start_ns <= e->t_ns && a->ran.end_ns >= last_ns) {
				last_ns = a->ran.end_ns;
				name = h->faults[f].name;
			}
		}
	return name;
}

/*
 * A server that an action on it has told to stop has not crashed. `kill` does not wait for the
 * shutdown. SIGKILL allows none, so a later one is from someone else, such as the OOM killer.
 */
static void attribute_exits(struct history *h)
{
	static const struct {
		const char *signal, *status;
		int64_t delay_ns;
	} stops[] = {
		{"SIGTERM", "exit status 143", SHUTDOWN_NS},
		{"SIGINT", "exit status 130", SHUTDOWN_NS},
		{"SIGKILL", "exit status 137", EXIT_NOTICED_NS},
		{"", "exit status 0", EXIT_NOTICED_NS},
	};

	for (size_t k = 0; k < h->n_node_events; k++) {
		struct history_node_event *e = &h->node_events[k];

		for (size_t i = 0;
		     i < ARRAY_SIZE(stops) && !e->fault && !strcmp(e->event, "server_exit"); i++)
			if (!strcmp(e->status, stops[i].signal) ||
			    !strcmp(e->status, stops[i].status))
				e->fault = action_before(h, e, stops[i].delay_ns);
	}
}

/* A server exited during the run. Its status is formatted as in the "node" event. */
static void parse_server_exit(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_node_event *e = ARRAY_ADD(h->node_events, h->n_node_events);
	char status[40];

	e->t_ns = ep->t_ns;
	e->event = "server_exit";
	e->host = event_host(ep, h);
	e->node = event__name(ep, &ep->nodes, o, "node");
	e->command = event__string(ep, o, "command");
	e->output_tail = event__string(ep, o, "last");
	e->fault = event__string(ep, o, "fault");
	e->status = event__string(ep, o, "signal");
	snprintf(status, sizeof(status), "exit status %d", event__int_or_zero(ep, o, "status"));
	e->status_unknown = !e->status && !json_is_integer(json_object_get(o, "status"));
	if (!e->status)
		e->status = event__intern(ep, e->status_unknown ? "unknown exit status" : status);
	e->may_be_client = json_is_true(json_object_get(o, "may_be_client")) &&
			   strcmp(e->status, "exit status 0") != 0;
	e->status_unknown |= e->may_be_client;
}

static void parse_cleared(struct event_parser *ep, const json_t *o, struct history_fault_event *e)
{
	const json_t *hits = event__json(ep, o, "hits"), *edges, *x;
	size_t i;

	for (i = 0; i < HITS; i++)
		e->hits[i] = event__int(ep, hits, hit_names[i]);
	edges = event__json(ep, o, "edges");
	json_array_foreach(edges, i, x) {
		struct history_edge_hits *to = ARRAY_ADD(e->edges, e->n_edges);

		to->edge.from = event__edge_end(ep, event__get(ep, x, "from").s);
		to->edge.to = event__edge_end(ep, event__get(ep, x, "to").s);
		to->matched = event__int(ep, x, "matched");
		to->matched_bytes = event__int(ep, x, "matched_bytes");
		to->dropped = event__int(ep, x, "dropped");
		to->tls = event__int(ep, x, "tls");
		to->http2 = event__int(ep, x, "http2");
		to->first_hit_ns = event__int(ep, x, "first_hit_ns");
		to->last_hit_ns = event__int(ep, x, "last_hit_ns");
	}
}

static void parse_fault(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_fault_event *e = ARRAY_ADD(h->fault_events, h->n_fault_events);

	e->t_ns = ep->t_ns;
	for (size_t i = 0; i < HITS; i++)
		e->hits[i] = HISTORY_NONE;
	e->syncs = event__int(ep, o, "syncs");
	e->had_pods = event__int(ep, o, "had_pods");
	e->last_armed_ns = event__int(ep, o, "last_armed_ns");
	e->first_cleared_ns = event__int(ep, o, "first_cleared_ns");
	e->fault = event__name(ep, &ep->faults, o, "fault");
	e->occurrence = event__int(ep, o, "occurrence");
	e->event = (enum fault_event)event__enum(ep, "event");
	if (e->event == FAULT_CLEARED)
		parse_cleared(ep, o, e);
}

static void parse_action(struct event_parser *ep, struct history *h, const json_t *o)
{
	const int fault = event__name(ep, &ep->faults, o, "fault");
	const struct history_action a = {
		.node = event__name(ep, &ep->nodes, o, "node"),
		.host = event_host(ep, h),
		.ran = {event__int(ep, o, "from_ns"), event__int(ep, o, "to_ns")},
		.command = event__string(ep, o, "command"),
		.error = event__string(ep, o, "error"),
		.output = event__string(ep, o, "output"),
	};

	if (!ep->err->code)
		*ARRAY_ADD(h->faults[fault].actions, h->faults[fault].n_actions) = a;
}

/* Return the cause of an event that failed with the message @error. */
static enum cause parse_cause(struct event_parser *ep, const json_t *o, const char *error)
{
	if (!event__has(ep, o, "cause"))
		return legacy__cause(error);
	return (enum cause)(1 + event__enum(ep, "cause"));
}

static void parse_role(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_role *x = ARRAY_ADD(h->roles, h->n_roles);

	x->resource = event__name(ep, &ep->resources, o, "resource");
	x->node = event__name(ep, &ep->nodes, o, "node");
	x->host = event_host(ep, h);
	x->role = (enum role)event__enum(ep, "role");
	x->send_ns = event__int(ep, o, "send_ns");
	x->recv_ns = event__int(ep, o, "recv_ns");
	x->claim = event__bool(ep, o, "claim") && x->role != ROLE_ERROR;
	x->epoch = event__int(ep, o, "epoch");
	x->unmatched = event__bool(ep, o, "unmatched");
	x->status = (uint16_t)event__int_or_zero(ep, o, "status");
	x->in_sync = event__int_or_zero(ep, o, "in_sync");
	x->leader = event__string(ep, o, "leader");
	x->error = event__string(ep, o, "error");
	x->cause = x->role == ROLE_ERROR ? parse_cause(ep, o, x->error) : CAUSE_NONE;
	if (x->recv_ns < x->send_ns)
		event__error(ep, "`recv_ns` is before `send_ns`");
}

/*
 * Many followers respond with the status 503. But where they respond with a success, a 503 that has no
 * role and no epoch is an error page, behind which the node may still lead.
 */
static void mark_error_pages(struct history *h)
{
	_cleanup_free_ bool *followers_succeed =
		xcalloc(h->n_resources + 1, sizeof(*followers_succeed));

	for (size_t i = 0; i < h->n_roles; i++)
		followers_succeed[h->roles[i].resource] |=
			h->roles[i].role == ROLE_FOLLOWER && h->roles[i].status / 100 == 2;
	for (size_t i = 0; i < h->n_roles; i++) {
		struct history_role *x = &h->roles[i];

		if (!followers_succeed[x->resource] || !x->unmatched || x->claim ||
		    x->status != 503 || x->epoch != HISTORY_NONE)
			continue;
		x->role = ROLE_ERROR;
		x->cause = CAUSE_ERROR_RESPONSE;
		x->error =
			"HTTP status 503; if that means that the node does not lead, match it with `follower`";
	}
}

/* Operations that always have a value, whatever their outcome. */
static bool has_value(enum op_verb v)
{
	return v == VERB_ADD || v == VERB_WRITE || v == VERB_CAS || v == VERB_PUSH ||
	       v == VERB_ACQUIRE || v == VERB_RELEASE || v == VERB_USE || v == VERB_RENEW;
}

/* True if the check of @w allows @v. A register has no push, for example. */
static bool is_allowed(const struct history_workload *w, enum op_verb v)
{
	static const struct {
		const char *check;
		unsigned int verbs;
	} checks[] = {
		{"set", 1u << VERB_ADD | 1u << VERB_READ},
		{"register", 1u << VERB_WRITE | 1u << VERB_READ},
		{"session", 1u << VERB_WRITE | 1u << VERB_READ},
		{"cas", 1u << VERB_CAS | 1u << VERB_WRITE | 1u << VERB_READ},
		{"counter", 1u << VERB_INC | 1u << VERB_READ},
		{"queue", 1u << VERB_PUSH | 1u << VERB_POP},
		{"lock",
		 1u << VERB_ACQUIRE | 1u << VERB_RELEASE | 1u << VERB_USE | 1u << VERB_RENEW},
		{"bank", 1u << VERB_TRANSFER | 1u << VERB_READ},
		{"log", 1u << VERB_ADD},
		{"none", 1u << VERB_REQUEST},
	};

	for (size_t i = 0; i < ARRAY_SIZE(checks); i++)
		if (!strcmp(w->check, checks[i].check))
			return checks[i].verbs >> v & 1;
	/* A record from an earlier version. */
	return v == VERB_ADD || v == VERB_READ;
}

static void parse_verb(struct event_parser *ep, struct history *h, const json_t *o,
		       struct history_op *x)
{
	static const char *const aux_keys[VERB_COUNT] = {
		[VERB_CAS] = "expect", [VERB_USE] = "place", [VERB_READ] = "total"};

	x->verb = (enum op_verb)event__enum(ep, "op");
	x->kind = x->verb == VERB_READ ? OP_READ : x->verb == VERB_REQUEST ? OP_REQUEST : OP_ADD;
	if (!ep->err->code && !is_allowed(&h->workloads[x->workload], x->verb))
		event__error(ep, "`op`: a %s has no %s", h->workloads[x->workload].check,
			     event__get(ep, o, "op").s);
	if (has_value(x->verb))
		event__require(ep, o, "value");
	x->value = event__int(ep, o, "value");
	x->aux = event__int(ep, o, aux_keys[x->verb] ?: "token");
	x->lease_ns = event__int(ep, o, "lease_ns");
}

/* Return the number of a string key. Each distinct string gets its own. */
static int key_number(struct event_parser *ep, struct history *h, const char *key)
{
	const json_t *known = json_object_get(ep->keys.index, key);
	struct history_names *keys = &h->keys;

	if (known)
		return HISTORY_KEY_MAX + 1 + (int)json_integer_value(known);
	if (keys->n >= INT_MAX - HISTORY_KEY_MAX - 1)
		event__error(ep, "`key`: too many different ones");
	event__declare(ep, &ep->keys, key);
	*ARRAY_ADD(keys->v, keys->n) = event__intern(ep, key);
	return HISTORY_KEY_MAX + (int)keys->n;
}

static int parse_key(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct event_value key = event__get(ep, o, "key");

	if (key.s)
		return key_number(ep, h, key.s);
	return key.type == VALUE_NONE ? HISTORY_KEY_NONE : (int)key.i;
}

static void parse_attempt(struct event_parser *ep, struct history *h, const json_t *o,
			  struct history_op *x)
{
	x->request_id = event__int(ep, o, "intent");
	x->attempt = event__int_or_zero(ep, o, "attempt");
	x->status = event__int_or_zero(ep, o, "status");
	x->new_conn = event__bool(ep, o, "conn");
	x->resent = event__int_or_zero(ep, o, "resent") > 0;
	x->key = parse_key(ep, h, o);
	x->attempts = x->invoke_ns != HISTORY_NONE;
	x->attempt_ns = x->attempts ? x->return_ns - x->invoke_ns : HISTORY_NONE;
}

static void parse_op(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_op x;

	memset(&x, 0, sizeof(x)); /* including the padding; see history_ops.c */
	x.workload = event__name(ep, &ep->workloads, o, "workload");
	x.client = (int)event__int(ep, o, "client");
	x.node = event__name(ep, &ep->nodes, o, "node");
	x.host = event_host(ep, h);
	x.outcome = (enum op_outcome)event__enum(ep, "outcome");
	parse_verb(ep, h, o, &x);
	x.scheduled_ns = event__int(ep, o, "intended_ns");
	x.invoke_ns = event__int(ep, o, "invoke_ns");
	x.return_ns = event__int(ep, o, "return_ns");
	x.found = event__bool(ep, o, "found");
	x.unframed = event__bool(ep, o, "unframed");
	/* A pop that has found the queue empty has changed nothing. */
	if (x.verb == VERB_POP && x.outcome == OP_OK && x.value == HISTORY_NONE)
		x.kind = OP_READ;
	x.error = event__string(ep, o, "error");
	x.server = event__string(ep, o, "server");
	if (x.server && (size_t)x.workload < h->n_workloads)
		h->workloads[x.workload].names_servers = true;
	x.has_partition = event__has(ep, o, "partition");
	x.partition = event__int_or_zero(ep, o, "partition");
	if (x.outcome != OP_OK)
		x.cause = parse_cause(ep, o, x.error);
	if (x.invoke_ns == HISTORY_NONE && x.cause != CAUSE_STALLED)
		x.cause = CAUSE_NOT_SENT;
	if (x.return_ns == HISTORY_NONE)
		x.return_ns = ep->t_ns;
	if (x.invoke_ns != HISTORY_NONE && x.return_ns < x.invoke_ns)
		event__error(ep, "it returned before it was invoked");
	if (x.outcome == OP_OK && x.invoke_ns == HISTORY_NONE)
		event__error(ep, "it succeeded without having been sent");
	parse_attempt(ep, h, o, &x);
	history__add(h, &x);
}

ORDER_BY(by_first, struct history_range, first);

/* Return the sorted ranges of the array @values. Those that overlap or are adjacent are merged. */
static struct history_range *parse_ranges(const json_t *values, size_t *ret_n)
{
	struct history_range *v = xcalloc(json_array_size(values) + 1, sizeof(*v));
	size_t i, n = 0;
	const json_t *x;

	json_array_foreach(values, i, x)
		v[i] = (struct history_range){int_at(x, 0), int_at(x, 1)};
	qsort(v, json_array_size(values), sizeof(*v), by_first);
	for (i = 0; i < json_array_size(values); i++) {
		if (!n || v[i].first > v[n - 1].last + 1)
			v[n++] = v[i];
		else if (v[i].last > v[n - 1].last)
			v[n - 1].last = v[i].last;
	}
	*ret_n = n;
	return v;
}

/* Replicas usually agree, each is read several times, and after an hour a read may take 20 MB. */
static void share_ranges(const struct history *h, struct history_final *f)
{
	for (const struct history_final *g = f; f->n_ranges && g-- > h->finals;) {
		if (g->shares_ranges || g->n_ranges != f->n_ranges ||
		    memcmp(g->ranges, f->ranges, f->n_ranges * sizeof(*f->ranges)) != 0)
			continue;
		free(f->ranges);
		f->ranges = g->ranges;
		f->shares_ranges = true;
		return;
	}
}

static void parse_final(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_final *f = ARRAY_ADD(h->finals, h->n_finals);
	const json_t *sequence;
	int64_t total;

	f->t_ns = ep->t_ns;
	f->workload = event__name(ep, &ep->workloads, o, "workload");
	f->node = event__name(ep, &ep->nodes, o, "node");
	f->ok = event__bool(ep, o, "ok");
	f->attempt = event__int(ep, o, "attempt");
	f->attempt = f->attempt == HISTORY_NONE ? 0 : f->attempt;
	f->error = event__string(ep, o, "error");
	if (f->ok)
		event__require(ep, o, "values");
	f->no_replica = event__bool(ep, o, "no_replica");
	f->indeterminate = event__bool(ep, o, "indeterminate");
	f->popped = event__bool(ep, o, "popped");
	f->host = event_host(ep, h);
	f->from_ns = event__int(ep, o, "from_ns");
	f->n_ranges = ep->n_ranges;
	f->ranges =
		TAKE_PTR(ep->ranges) ?: parse_ranges(event__json(ep, o, "values"), &f->n_ranges);
	f->duplicates = parse_ranges(event__json(ep, o, "duplicates"), &f->n_duplicates);
	sequence = event__json(ep, o, "sequence");
	for (size_t i = 0; i < json_array_size(sequence); i++)
		*ARRAY_ADD(f->sequence, f->n_sequence) = int_at(sequence, i);
	f->has_invalid = event__has(ep, o, "invalid");
	f->hidden = event__string(ep, o, "hidden");
	f->hidden_after = parse_ranges(event__json(ep, o, "hidden_after"), &f->n_hidden_after);
	f->checksum = event__int(ep, o, "checksum");
	total = event__int(ep, o, "negative_total");
	if (total != HISTORY_NONE && !f->n_ranges) {
		free(f->ranges);
		f->ranges = xmalloc(sizeof(*f->ranges));
		f->ranges[f->n_ranges++] = (struct history_range){total, total};
	}
	share_ranges(h, f);
}

/* The exit status that a shell gives for the signal @name. */
static int64_t signal_status(const char *name)
{
	for (int sig = 1; sig < NSIG && !strncmp(name, "SIG", 3); sig++)
		if (!strcmp(name + 3, sigabbrev_np(sig) ?: ""))
			return 128 + sig;
	return 128;
}

static void parse_command(struct event_parser *ep, struct history *h, const json_t *o)
{
	const int w = event__name(ep, &ep->workloads, o, "workload");
	struct history_workload *x;

	if (ep->err->code)
		return;
	x = &h->workloads[w];
	x->command.interrupted = event__bool(ep, o, "interrupted");
	x->command.signal = event__string(ep, o, "signal");
	x->command.status =
		x->command.signal ? signal_status(x->command.signal) : event__int(ep, o, "status");
	x->command.last = event__string(ep, o, "last");
	x->command.junit = event__bool(ep, o, "junit");
	x->command.tests = event__bool(ep, o, "tests") || x->command.junit;
	x->command.full_load = event__bool(ep, o, "full_load");
	x->command.too_long = event__bool(ep, o, "too_long");
	x->command.buffered = event__bool(ep, o, "buffered");
	x->command.overwritten = event__bool(ep, o, "overwritten");
	x->command.unreported = event__bool(ep, o, "unreported");
	x->command.exceptions =
		event__has(ep, o, "exceptions") ? event__int(ep, o, "exceptions") : 0;
	x->command.malformed = event__has(ep, o, "malformed") ? event__int(ep, o, "malformed") : 0;
	x->command.unfinished =
		event__has(ep, o, "unfinished") ? event__int(ep, o, "unfinished") : 0;
	x->command.exit_ns = ep->t_ns;
	x->command.scheduled = x->active;
	x->active = (struct window){0};
	if (event__has(ep, o, "from_ns") && event__has(ep, o, "to_ns"))
		x->active =
			(struct window){event__int(ep, o, "from_ns"), event__int(ep, o, "to_ns")};
}

static void parse_settle(struct event_parser *ep, struct history *h, const json_t *o)
{
	int w = event__name(ep, &ep->workloads, o, "workload");

	if (w < 0 || (size_t)w >= h->n_workloads)
		return;
	h->workloads[w].changing |= event__bool(ep, o, "changing");
	h->workloads[w].partial |= event__bool(ep, o, "partial");
}

static void parse_setting(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_setting *s = ARRAY_ADD(h->settings, h->n_settings);

	s->workload = event__name(ep, &ep->workloads, o, "workload");
	s->node = event__name(ep, &ep->nodes, o, "node");
	s->name = event__string(ep, o, "name");
	s->value = event__string(ep, o, "value");
	s->source = event__string(ep, o, "source");
}

static void parse_stall(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_stall *s = event__bool(ep, o, "restart")
					  ? ARRAY_ADD(h->restarts, h->n_restarts)
					  : ARRAY_ADD(h->stalls, h->n_stalls);

	s->workload = event__name(ep, &ep->workloads, o, "workload");
	s->during = (struct window){event__int(ep, o, "from_ns"), ep->t_ns};
}

static void parse_replica(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_replica_sample *s = ARRAY_ADD(h->replica_samples, h->n_replica_samples);

	s->t_ns = ep->t_ns;
	s->workload = event__name(ep, &ep->workloads, o, "workload");
	s->node = event__name(ep, &ep->nodes, o, "node");
	s->has_until_ns = event__int(ep, o, "has_until_ns");
	s->known_until_ns = event__int(ep, o, "known_until_ns");
	s->lacks_from_ns = event__int(ep, o, "lacks_from_ns");
	s->lacked_ns = event__int(ep, o, "lacked_ns");
	s->uneven = event__bool(ep, o, "uneven");
	s->lacks = event__int(ep, o, "lacks");
	s->also_lacks = event__int(ep, o, "also_lacks");
	s->also_lacks_from_ns = event__int(ep, o, "also_lacks_from_ns");
	s->found = event__int(ep, o, "found");
	s->reads = event__int(ep, o, "reads");
	s->audited = (int)CLAMP(event__int(ep, o, "audited"), 0, INT16_MAX);
	s->skipped = event__int(ep, o, "skipped") > 0;
}

static void parse_consumer(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_consumer_event *e = ARRAY_ADD(h->consumer_events, h->n_consumer_events);

	e->t_ns = ep->t_ns;
	e->consumers = event__name(ep, &ep->consumers, o, "consumers");
	e->client = (uint8_t)event__int(ep, o, "client");
	e->node = event__name(ep, &ep->nodes, o, "node");
	e->host = event_host(ep, h);
	e->kind = (enum consumer_event)event__enum(ep, "event");
	if (e->kind == CONSUMER_RECEIVED) {
		event__require(ep, o, "offset");
		event__require(ep, o, "value");
	}
	if (e->kind == CONSUMER_FAILED)
		event__require(ep, o, "error");
	e->partition = (uint16_t)event__int_or_zero(ep, o, "partition");
	e->offset = event__int(ep, o, "offset");
	e->value = event__int(ep, o, "value");
	e->error = event__string(ep, o, "error");
	e->drained = event__bool(ep, o, "drained");
}

static void parse_probe_gap(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_gap *g = ARRAY_ADD(h->gaps, h->n_gaps);

	g->resource = event__name(ep, &ep->resources, o, "resource");
	g->node = event__name(ep, &ep->nodes, o, "node");
	g->from_ns = event__int(ep, o, "from_ns");
	g->to_ns = event__int(ep, o, "to_ns");
	if (g->to_ns < g->from_ns)
		event__error(ep, "`to_ns` is before `from_ns`");
}

/* The send delay of a workload's clients, summed over all workloads. */
static void parse_load(struct event_parser *ep, struct history *h, const json_t *o)
{
	const json_t *counts;

	event__name(ep, &ep->workloads, o, "workload");
	h->last_sampling_reads += CLAMP(event__int(ep, o, "sampling_reads"), 0, INT32_MAX);
	counts = event__json(ep, o, "lateness_counts");
	for (size_t i = 0; i + 1 < json_array_size(counts); i += 2) {
		int64_t b = int_at(counts, i), n = int_at(counts, i + 1);

		if (b >= HIST_BUCKETS) {
			event__error(ep, "`lateness_counts`[%zu]: expected a bucket and its count",
				     i);
			return;
		}
		if (!h->lateness)
			h->lateness = xcalloc(1, sizeof(*h->lateness));
		hist__add_many(h->lateness,
			       hist__bucket_low((size_t)b) + hist__bucket_width((size_t)b) / 2,
			       (uint64_t)n);
	}
}

static void parse_log(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_log *x = ARRAY_ADD(h->logs, h->n_logs);

	x->t_ns = ep->t_ns;
	x->node = event__name(ep, &ep->nodes, o, "node");
	x->source = event__string(ep, o, "source");
	x->text = event__string(ep, o, "text");
	x->omitted = event__has(ep, o, "omitted") ? (int)event__int(ep, o, "omitted") : 0;
}

static void parse_note(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_note *x = ARRAY_ADD(h->notes, h->n_notes);
	bool guard = ep->type == EVENT_GUARD;

	x->t_ns = ep->t_ns;
	x->level = guard ? "error" : event__string(ep, o, "level");
	x->text = event__string(ep, o, "text");
}

static void parse_impairment(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_impairment *x = ARRAY_ADD(h->impairments, h->n_impairments);

	x->kind = event__enum(ep, "kind");
	x->fault = event__has(ep, o, "fault") ? event__name(ep, &ep->faults, o, "fault")
					      : HISTORY_NO_FAULT;
	x->from_ns = event__int(ep, o, "from_ns");
	x->to_ns = event__int(ep, o, "to_ns");
	if (x->to_ns < x->from_ns)
		event__error(ep, "`to_ns` is before `from_ns`");
	x->packets = event__int(ep, o, "packets");
	x->text = event__string(ep, o, "text");
	/* The timeline of the report shows it among the notes. */
	*ARRAY_ADD(h->notes, h->n_notes) = (struct history_note){ep->t_ns, "warning", x->text};
}

/* A role change repeats two samples that are recorded too, so only its format is checked. */
static void parse_role_change(struct event_parser *ep, struct history *h, const json_t *o)
{
	(void)h;
	event__name(ep, &ep->resources, o, "resource");
	event__name(ep, &ep->nodes, o, "node");
}

static void parse_probe_result(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_probe_result *a = ARRAY_ADD(h->probe_results, h->n_probe_results);

	a->t_ns = ep->t_ns;
	a->send_ns = event__has(ep, o, "send_ns") ? event__int(ep, o, "send_ns") : ep->t_ns;
	a->probe = event__name(ep, &ep->probes, o, "probe");
	a->node = event__node(ep, o, "node");
	a->status = event__has(ep, o, "status") ? (int)event__int(ep, o, "status") : 0;
	a->age_ns = event__has(ep, o, "age_ns") ? event__int(ep, o, "age_ns") : 0;
	if (event__bool(ep, o, "good"))
		return;
	event__require(ep, o, "error");
	a->error = event__string(ep, o, "error");
	a->cause = parse_cause(ep, o, a->error);
	a->abandoned = event__bool(ep, o, "abandoned");
}

static void parse_left_out(struct event_parser *ep, struct history *h, const json_t *o)
{
	int fault = event__name(ep, &ep->faults, o, "fault");

	if (!ep->err->code)
		h->faults[fault].skipped = true;
}

static void parse_role_vacant(struct event_parser *ep, struct history *h, const json_t *o)
{
	const int fault = event__name(ep, &ep->faults, o, "fault");
	const struct window w = {event__int(ep, o, "from_ns"), event__int(ep, o, "to_ns")};

	if (!ep->err->code)
		*ARRAY_ADD(h->faults[fault].vacant.v, h->faults[fault].vacant.n) = w;
}

/* The end time of this probe was not known at the start of the run. */
static void parse_probe_until(struct event_parser *ep, struct history *h, const json_t *o)
{
	int probe = event__name(ep, &ep->probes, o, "probe");
	int64_t until_ns = event__int(ep, o, "until_ns");

	if (!ep->err->code)
		h->probes[probe].until_ns = until_ns;
}

static void parse_end(struct event_parser *ep, struct history *h, const json_t *o)
{
	struct history_end *e = &h->end;
	const json_t *rec;

	e->present = true;
	e->t_ns = ep->t_ns;
	e->status = event__string(ep, o, "status");
	e->reason = event__string(ep, o, "reason");
	e->restored = event__bool(ep, o, "restored");
	rec = event__json(ep, o, "recorder");
	e->events = event__int(ep, rec, "events");
	e->lost_events = event__int(ep, rec, "lost_events");
	e->probe_gaps = event__int(ep, rec, "probe_gaps");
	e->late_bins = event__int(ep, rec, "late_bins");
	e->unnamed_flows = event__int(ep, rec, "unnamed_flows");
	e->sched_delay_ns = event__int(ep, rec, "held_up_ns");
}

/* These events are for people who read the file. Nothing is computed from them. */
static void parse_member(struct event_parser *ep, struct history *h, const json_t *o)
{
	(void)h;
	event__name(ep, &ep->nodes, o, "endpoint");
}

/* An event without a function is only validated. */
static void (*const parsers[EVENT_TYPES])(struct event_parser *ep, struct history *h,
					  const json_t *o) = {
	[EVENT_RUN] = parse_run,
	[EVENT_OP] = parse_op,
	[EVENT_ROLE] = parse_role,
	[EVENT_BINS] = parse_bins,
	[EVENT_TRAFFIC] = parse_traffic,
	[EVENT_LISTEN] = parse_listen,
	[EVENT_ROLE_CHANGE] = parse_role_change,
	[EVENT_FAULT] = parse_fault,
	[EVENT_PHASE] = parse_phase,
	[EVENT_NODE] = parse_node,
	[EVENT_SERVER_EXIT] = parse_server_exit,
	[EVENT_FINAL] = parse_final,
	[EVENT_SETTLE] = parse_settle,
	[EVENT_SETTING] = parse_setting,
	[EVENT_STALL] = parse_stall,
	[EVENT_REPLICA] = parse_replica,
	[EVENT_CONSUMER] = parse_consumer,
	[EVENT_PROBE] = parse_probe_result,
	[EVENT_PROBE_GAP] = parse_probe_gap,
	[EVENT_PROBE_UNTIL] = parse_probe_until,
	[EVENT_LEFT_OUT] = parse_left_out,
	[EVENT_ROLE_VACANT] = parse_role_vacant,
	[EVENT_ACTION] = parse_action,
	[EVENT_VRRP_SENDER] = parse_vrrp_sender,
	[EVENT_GARP] = parse_garp,
	[EVENT_DROPS] = parse_drops,
	[EVENT_RESETS] = parse_resets,
	[EVENT_LOG] = parse_log,
	[EVENT_NOTE] = parse_note,
	[EVENT_IMPAIRMENT] = parse_impairment,
	[EVENT_MEMBER] = parse_member,
	[EVENT_PLACE] = parse_place,
	[EVENT_LOAD] = parse_load,
	[EVENT_COMMAND] = parse_command,
	[EVENT_GUARD] = parse_note,
	[EVENT_END] = parse_end,
};

/* ---- lines, and the finished history ---- */

ORDER_BY(cmp_role, struct history_role, resource, node, send_ns, recv_ns, claim, epoch);
ORDER_BY(cmp_probe_result, struct history_probe_result, probe, node, t_ns);
ORDER_BY(cmp_bins, struct history_bins, server, port, proto, start_ns, client);
ORDER_BY(cmp_listen, struct history_listen, node, port, t_ns);
ORDER_BY(cmp_traffic, struct history_traffic, node, t_ns, bin_ns);
/* Simultaneous events of a fault keep their logical order: armed, hit, cleared, armed again. */
ORDER_BY(cmp_fault_event, struct history_fault_event, t_ns, fault, occurrence, event);
ORDER_BY(cmp_gap, struct history_gap, from_ns, to_ns, resource, node);
ORDER_BY(cmp_phase, struct history_phase, t_ns);
ORDER_BY(cmp_node_event, struct history_node_event, t_ns);
ORDER_BY(cmp_log, struct history_log, t_ns);
ORDER_BY(cmp_consumer_event, struct history_consumer_event, t_ns);
ORDER_BY(cmp_note, struct history_note, t_ns);
ORDER_BY(cmp_impairment, struct history_impairment, from_ns, to_ns, fault, kind);

static void sort_if_needed(void *v, size_t n, size_t size, int (*cmp)(const void *, const void *))
{
	/* The array is nearly always sorted already, and then equal elements keep their order. */
	for (size_t i = 1; i < n; i++)
		if (cmp((char *)v + (i - 1) * size, (char *)v + i * size) > 0) {
			qsort(v, n, size, cmp);
			return;
		}
}

static void sort_all(struct history *h)
{
	sort_if_needed(h->roles, h->n_roles, sizeof(*h->roles), cmp_role);
	sort_if_needed(h->probe_results, h->n_probe_results, sizeof(*h->probe_results),
		       cmp_probe_result);
	sort_if_needed(h->bins, h->n_bins, sizeof(*h->bins), cmp_bins);
	sort_if_needed(h->listens, h->n_listens, sizeof(*h->listens), cmp_listen);
	sort_if_needed(h->traffic, h->n_traffic, sizeof(*h->traffic), cmp_traffic);
	sort_if_needed(h->fault_events, h->n_fault_events, sizeof(*h->fault_events),
		       cmp_fault_event);
	sort_if_needed(h->gaps, h->n_gaps, sizeof(*h->gaps), cmp_gap);
	sort_if_needed(h->phases, h->n_phases, sizeof(*h->phases), cmp_phase);
	sort_if_needed(h->node_events, h->n_node_events, sizeof(*h->node_events), cmp_node_event);
	sort_if_needed(h->logs, h->n_logs, sizeof(*h->logs), cmp_log);
	sort_if_needed(h->notes, h->n_notes, sizeof(*h->notes), cmp_note);
	sort_if_needed(h->impairments, h->n_impairments, sizeof(*h->impairments), cmp_impairment);
	/* The messages of one poll have the same time, and their order matters. */
	stable_sort(h->consumer_events, h->n_consumer_events, sizeof(*h->consumer_events),
		    cmp_consumer_event);
}

/* Derive the windows in which each fault was active from its "armed" and "cleared" events. */
static void derive_fault_windows(struct history *h)
{
	for (size_t i = 0; i < h->n_fault_events; i++) {
		const struct history_fault_event *e = &h->fault_events[i];
		struct history_fault *f = &h->faults[e->fault];

		if (e->event == FAULT_CLEARED && f->uncleared) {
			struct window *w = &f->certain.v[f->certain.n - 1];

			w->end_ns = f->actual.v[f->actual.n - 1].end_ns = e->t_ns;
			w->start_ns = CLAMP(e->last_armed_ns, w->start_ns, w->end_ns);
			if (e->first_cleared_ns != HISTORY_NONE)
				w->end_ns = CLAMP(e->first_cleared_ns, w->start_ns, w->end_ns);
			f->uncleared = false;
		} else if (e->event == FAULT_ARMED && !f->uncleared) {
			*ARRAY_ADD(f->actual.v, f->actual.n) = (struct window){
				e->t_ns, e->t_ns > h->last_ns ? e->t_ns : h->last_ns};
			*ARRAY_ADD(f->certain.v, f->certain.n) = f->actual.v[f->actual.n - 1];
			f->uncleared = true;
		}
	}
}

/* The schedule ends at `duration`, but the server stays down while the clients finish. */
static void extend_permanent_kills(struct history *h)
{
	int64_t end_ns = h->last_ns;

	for (size_t i = h->n_phases; i--;)
		if (!strcmp(h->phases[i].phase, "final") || !strcmp(h->phases[i].phase, "end"))
			end_ns = h->phases[i].t_ns;
	for (struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->permanent && f->actual.n && f->actual.v[f->actual.n - 1].end_ns < end_ns)
			f->actual.v[f->actual.n - 1].end_ns =
				f->certain.v[f->certain.n - 1].end_ns = end_ns;
}

static void add_warning(struct history *h, const char *text)
{
	*ARRAY_ADD(h->notes, h->n_notes) = (struct history_note){h->last_ns, "warning", text};
}

/* ---- reading the file, which may still be growing ---- */

struct history_reader {
	struct event_parser parser;
	struct error err;
	struct history *h;
	char *name, *dir;
};

void history_reader__free(struct history_reader *r)
{
	if (!r)
		return;
	event_parser__reset(&r->parser);
	history__free(r->h);
	if (r->parser.f)
		fclose(r->parser.f);
	free(r->name);
	free(r->dir);
	free(r);
}

static struct history_reader *new_reader(const char *name)
{
	struct history_reader *r = xcalloc(1, sizeof(*r));

	r->h = xcalloc(1, sizeof(*r->h));
	r->name = xstrdup(name);
	r->h->strings = json_object();
	event_parser__init(&r->parser, r->name, r->h->strings, &r->err);
	r->h->last_ns = -HISTORY_T_MAX;
	r->h->end = (struct history_end){
		.status = "crashed",
		.events = HISTORY_NONE,
		.lost_events = HISTORY_NONE,
		.probe_gaps = HISTORY_NONE,
		.late_bins = HISTORY_NONE,
		.unnamed_flows = HISTORY_NONE,
		.sched_delay_ns = HISTORY_NONE,
	};
	return r;
}

/* Read up to @max lines. With @last, the file is complete, so an unterminated line counts too. */
static int read_lines(struct history_reader *x, size_t max, bool last)
{
	struct event_parser *ep = &x->parser;
	struct history *h = x->h;

	for (; max; max--) {
		size_t truncated = ep->n_truncated;
		int r = event_parser__next(ep, last);

		if (ep->n_truncated > truncated)
			add_warning(h, "a line of the record is truncated and was ignored");
		if (r <= 0)
			return r;
		if (parsers[ep->type])
			parsers[ep->type](ep, h, ep->root);
		h->n_events++;
		if (ep->t_ns > h->last_ns)
			h->last_ns = ep->t_ns;
	}
	return ep->err->code;
}

void history_reader__more(struct history_reader *r, size_t lines)
{
	read_lines(r, lines, false);
}

int history_reader__forked(struct history_reader *r, struct error *err)
{
	/* The inherited descriptor shares its offset with the parent. */
	r->parser.f = fopen(r->name, "re");
	if (!r->parser.f || fseeko(r->parser.f, r->parser.at, SEEK_SET) < 0)
		return err__set(err, -errno, "%s: %s", r->name, strerror(errno));
	history_ops__unshare(&r->h->ops);
	return 0;
}

int history_reader__finish(struct history_reader *x, struct history **ret, struct error *err)
{
	struct history *h = x->h;
	int r = read_lines(x, SIZE_MAX, true);

	if (r)
		return err__set(err, r, "%s", x->err.msg);
	if (!h->n_events)
		return err__set(err, -EINVAL, "%s: no event was recorded", x->name);
	if (x->parser.last_truncated)
		add_warning(h, "the last line of the record is truncated and was ignored");
	attempts__merge(h);
	finish_instances(h);
	attribute_exits(h);
	sort_all(h);
	derive_fault_windows(h);
	extend_permanent_kills(h);
	mark_error_pages(h);
	proxies__find(h);
	h->ops.dir = NULL; /* the reader frees this string, and no more operations are added */
	*ret = TAKE_PTR(x->h);
	return 0;
}

int history__read(FILE *f, const char *name, struct history **ret, struct error *err)
{
	_cleanup_(cleanup_history_reader) struct history_reader *x = new_reader(name);
	int r;

	x->parser.f = f;
	r = history_reader__finish(x, ret, err);
	x->parser.f = NULL; /* the caller closes it */
	return r;
}

/* Explain why there is no events.jsonl in @dir. */
static int explain_missing(const char *dir, struct error *err)
{
	_cleanup_free_ char *summary = NULL, *index = xasprintf("%s/machines/index.json", dir);
	struct stat st;

	if (stat(dir, &st) < 0)
		return err__set(err, -ENOENT, "%s: %s; expected the directory of a run", dir,
				strerror(errno));
	if (!S_ISDIR(st.st_mode))
		return err__set(
			err, -ENOTDIR,
			"%s: a file; expected the directory of a run, which holds events.jsonl",
			dir);
	if (stat(index, &st) == 0)
		return err__set(
			err, -ENOENT,
			"%s: the records of its machines have not been merged; get them with `chaos report --fetch %s`",
			dir, dir);
	summary = xasprintf("%s/summary.json", dir);
	return err__set(err, -ENOENT,
			"%s/events.jsonl: no such file; expected the directory of a run%s", dir,
			stat(summary, &st) == 0 ? ": summary.json alone cannot be analysed again"
						: "");
}

int history_reader__open(const char *dir, struct history_reader **ret, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/events.jsonl", dir);
	_cleanup_(cleanup_history_reader) struct history_reader *x = new_reader(path);

	x->parser.f = fopen(path, "re");
	if (!x->parser.f && (errno == ENOENT || errno == ENOTDIR))
		return explain_missing(dir, err);
	if (!x->parser.f)
		return err__set(err, -errno, "%s: %s", path, strerror(errno));
	x->dir = xstrdup(dir);
	x->h->ops.dir = x->dir;
	*ret = TAKE_PTR(x);
	return 0;
}

int history__load(const char *dir, struct history **ret, struct error *err)
{
	_cleanup_(cleanup_history_reader) struct history_reader *x = NULL;
	int r = history_reader__open(dir, &x, err);

	if (r)
		return r;
	return history_reader__finish(x, ret, err);
}
