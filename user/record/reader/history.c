// SPDX-License-Identifier: GPL-2.0-only
/* history.c: the accessors and the destructor of a history. reader.c builds it. */
#include "record/reader/history.h"

#include <stdlib.h>

void history__free(struct history *h)
{
	if (!h)
		return;
	for (size_t i = 0; i < h->n_faults; i++) {
		struct history_fault *f = &h->faults[i];

		for (size_t s = 0; s < f->n_sides; s++)
			free(f->sides[s].v);
		free(f->sides);
		free(f->processes_of.v);
		free(f->types.v);
		free(f->windows.v);
		free(f->edges);
		free(f->actual.v);
		free(f->certain.v);
		free(f->vacant.v);
		free(f->actions);
	}
	for (size_t i = 0; i < h->n_resources; i++) {
		free(h->resources[i].nodes.v);
		free(h->resources[i].by_address.v);
	}
	for (size_t i = 0; i < h->n_workloads; i++) {
		free(h->workloads[i].nodes.v);
		free(h->workloads[i].unrelated.v);
	}
	for (size_t i = 0; i < h->n_finals; i++) {
		if (!h->finals[i].shares_ranges)
			free(h->finals[i].ranges);
		free(h->finals[i].sequence);
		free(h->finals[i].duplicates);
		free(h->finals[i].hidden_after);
	}
	for (size_t i = 0; i < h->n_fault_events; i++)
		free(h->fault_events[i].edges);
	for (size_t i = 0; i < h->n_bins; i++)
		for (size_t k = 0; k < BINS_COUNT; k++)
			free(h->bins[i].counts[k]);
	for (size_t i = 0; i < h->n_hosts; i++)
		free(h->hosts[i].segments);
	free(h->hosts);
	free(h->missing);
	free(h->instances);
	free(h->presence);
	free(h->addresses);
	free(h->endpoint_of);
	free(h->has_instances);
	free(h->bins);
	free(h->listens);
	free(h->drops);
	free(h->resets);
	free(h->keys.v);
	free(h->faults);
	free(h->resources);
	for (size_t i = 0; i < h->n_probes; i++)
		free(h->probes[i].nodes.v);
	free(h->probes);
	free(h->probe_results);
	free(h->workloads);
	free(h->nodes.v);
	free(h->expect.v);
	free(h->allow.v);
	free(h->guards.v);
	free(h->exempt.v);
	free(h->roles);
	history_ops__free(&h->ops);
	free(h->settings);
	free(h->finals);
	free(h->stalls);
	free(h->restarts);
	free(h->replica_samples);
	free(h->consumers);
	free(h->consumer_events);
	free(h->traffic);
	free(h->fault_events);
	free(h->gaps);
	free(h->senders);
	free(h->garps);
	free(h->lateness);
	free(h->phases);
	free(h->node_events);
	free(h->logs);
	free(h->notes);
	free(h->impairments);
	json_decref(h->seed);
	json_decref(h->strings);
	free(h);
}

const char *history__node(const struct history *h, int node)
{
	return node >= 0 && (size_t)node < h->nodes.n ? h->nodes.v[node] : "other";
}

const struct history_fault_event *history__totals(const struct history *h, size_t f)
{
	for (size_t i = h->n_fault_events; i-- > 0;)
		if (h->fault_events[i].fault == (int)f && h->fault_events[i].event == FAULT_CLEARED)
			return &h->fault_events[i];
	return NULL;
}

const char *const history_role_names[ROLE_ERROR + 1] = {
	[ROLE_NONE] = "none",	  [ROLE_FOLLOWER] = "follower", [ROLE_CANDIDATE] = "candidate",
	[ROLE_LEADER] = "leader", [ROLE_ERROR] = "error",
};

const char *role__name(enum role r)
{
	return history_role_names[r];
}

const char *const history_traffic_names[TRAFFIC_COUNT] = {
	"rx_packets", "rx_bytes", "tx_packets", "tx_bytes", "rx_syn",
	"tx_syn",     "rx_rst",	  "tx_rst",	"dropped",
};

const char *const history_bins_names[BINS_COUNT] = {
#define X(count, name) name,
	HISTORY_BINS(X)
#undef X
};

int64_t history__clock_error(const struct history *h, int host)
{
	return host >= 0 && (size_t)host < h->n_hosts ? h->hosts[host].error_ns : 0;
}

bool history__clients_stopped(const struct history *h)
{
	for (size_t i = 0; i < h->n_phases; i++)
		if (!strcmp(h->phases[i].phase, "final") || !strcmp(h->phases[i].phase, "end"))
			return true;
	return h->end.present || h->n_finals;
}

bool history__is_incomplete(const struct history *h)
{
	bool incomplete = h->n_missing > 0;

	for (size_t i = 0; i < h->n_hosts; i++)
		for (size_t k = 0; k < h->hosts[i].n_segments; k++)
			incomplete |= !h->hosts[i].segments[k].status;
	return incomplete;
}
