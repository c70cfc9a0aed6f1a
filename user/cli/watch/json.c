// SPDX-License-Identifier: GPL-2.0-only
/* json.c: the table as JSON, one object for each interval. Unknown values are null. */
#include "cli/watch/watch.h"

#include "cli/printable.h"
#include "lib/addr.h"

static json_t *number(bool known, double x)
{
	return known ? json_real(x) : json_null();
}

static json_t *peer_json(const struct watch_view *v, const struct flow_peer *p)
{
	json_t *o = json_object();
	char addr[64];

	json_object_set_new(o, "name", printable__json(p->name));
	json_object_set_new(o, "address",
			    printable__json(addr__format(&p->addr, addr, sizeof(addr))));
	if (p->netns != DISCOVER_NONE) {
		const struct discover_netns *n = &v->s->netns[p->netns];

		json_object_set_new(o, "netns", json_integer((json_int_t)n->id.ino));
		json_object_set_new(o, "netns_name", printable__json(n->name));
	}
	if (p->process != DISCOVER_NONE) {
		const struct discover_process *x = &v->s->processes[p->process];
		const struct discover_cgroup *c = DISCOVER_AT(v->s->cgroups, x->cgroup);

		json_object_set_new(o, "pid", json_integer(x->pid));
		json_object_set_new(o, "comm", printable__json(x->comm));
		json_object_set_new(o, "unit", printable__json(c ? c->unit : NULL));
		if (c && c->container != DISCOVER_NONE)
			json_object_set_new(
				o, "container",
				printable__json(v->s->containers[c->container].name
							?: v->s->containers[c->container].id));
		if (c && c->pod != DISCOVER_NONE)
			json_object_set_new(o, "pod", printable__json(v->s->pods[c->pod].name));
	}
	return o;
}

static json_t *faults_json(const struct flow_table *t, const struct flow_row *r)
{
	static const char *const directions[] = {NULL, "to", "from", "both"};
	json_t *a = json_array();

	for (size_t i = 0; i < t->n_active; i++) {
		unsigned int d = (r->faults[FLOW_FORWARD] >> i & 1) |
				 (r->faults[FLOW_REVERSE] >> i & 1) << 1;

		if (d)
			json_array_append_new(
				a, json_pack("{s:o,s:o,s:s}", "run",
					     printable__json(t->active[i].run->id), "name",
					     printable__json(t->active[i].fault->name), "direction",
					     directions[d]));
	}
	return a;
}

static json_t *row_json(const struct watch_view *v, const struct flow_row *r)
{
	const struct flow_counters *d = &r->counters;
	json_t *o = json_pack("{s:o,s:o,s:s,s:i,s:i,s:i}", "from", peer_json(v, &r->from), "to",
			      peer_json(v, &r->to), "proto",
			      r->proto == DISCOVER_TCP ? "tcp" : "udp", "port", r->port,
			      "connections", (int)r->connections, "connecting", (int)r->connecting);

	json_object_set_new(o, "out_bytes_per_s", number(r->has_counters, d->bytes[FLOW_FORWARD]));
	json_object_set_new(o, "in_bytes_per_s", number(r->has_counters, d->bytes[FLOW_REVERSE]));
	json_object_set_new(o, "out_segments_per_s",
			    number(r->has_counters, d->segs[FLOW_FORWARD]));
	json_object_set_new(o, "in_segments_per_s", number(r->has_counters, d->segs[FLOW_REVERSE]));
	json_object_set_new(o, "retransmits_per_s", number(r->has_counters, d->retrans));
	json_object_set_new(o, "new_per_s", number(v->t->has_rates, d->opened));
	json_object_set_new(o, "rtt_ms", number(r->rtt_us, r->rtt_us / 1e3));
	json_object_set_new(o, "queued_bytes", json_integer((json_int_t)r->queued));
	json_object_set_new(o, "faults", faults_json(v->t, r));
	return o;
}

static json_t *fault_json(const struct watch_view *v, const struct scope_fault *f)
{
	json_t *hits = json_object(), *per_s = json_object();

	for (size_t i = 0; i < HITS; i++) {
		json_object_set_new(hits, hit_names[i], json_integer(f->hits[i]));
		json_object_set_new(per_s, hit_names[i], number(f->per_s[i] >= 0, f->per_s[i]));
	}
	return json_pack("{s:o,s:o,s:b,s:o,s:o}", "name", printable__json(f->name), "does",
			 printable__json(f->description), "active",
			 scope_fault__active(f, v->now_ns), "hits", hits, "hits_per_s", per_s);
}

static json_t *run_json(const struct watch_view *v, const struct scope_run *r)
{
	json_t *faults = json_array();

	for (size_t i = 0; i < r->n_faults; i++)
		json_array_append_new(faults, fault_json(v, &r->faults[i]));
	return json_pack("{s:o,s:o,s:f,s:o,s:o}", "id", printable__json(r->id), "phase",
			 printable__json(r->phase), "t_s", r->t_s, "age_s",
			 number(r->at_ns, (double)(v->now_ns - r->at_ns) / 1e9), "faults", faults);
}

static json_t *device_json(const struct flow_device *d)
{
	return json_pack(
		"{s:o,s:o,s:o,s:o,s:o,s:o,s:o}", "netns", printable__json(d->netns), "name",
		printable__json(d->link->name), "in_bytes_per_s", number(d->known, d->rx_bytes),
		"out_bytes_per_s", number(d->known, d->tx_bytes), "in_packets_per_s",
		number(d->known, d->rx_packets), "out_packets_per_s",
		number(d->known, d->tx_packets), "drops_per_s", number(d->known, d->drops));
}

json_t *watch__json(const struct watch_view *v)
{
	json_t *runs = json_array(), *flows = json_array(), *devices = json_array();

	for (size_t i = 0; i < v->scopes->n_runs; i++)
		if (v->scopes->runs[i].alive)
			json_array_append_new(runs, run_json(v, &v->scopes->runs[i]));
	for (size_t i = 0; i < v->t->n_rows; i++)
		json_array_append_new(flows, row_json(v, &v->t->rows[i]));
	for (size_t i = 0; i < v->t->n_devices; i++)
		json_array_append_new(devices, device_json(&v->t->devices[i]));
	return json_pack("{s:f,s:o,s:f,s:I,s:I,s:o,s:o,s:o}", "realtime_s",
			 (double)v->wall.tv_sec + (double)v->wall.tv_nsec / 1e9, "interval_s",
			 number(v->seconds > 0, v->seconds), "sample_s", v->cost_s, "sockets",
			 (json_int_t)v->t->n_sockets, "connections",
			 (json_int_t)v->t->n_connections, "runs", runs, "flows", flows, "devices",
			 devices);
}
