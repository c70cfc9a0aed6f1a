// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/counters.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/algo/hash.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <string.h>

static void edge_counts__add(struct chaos_edge_counts *sum, const struct chaos_edge_counts *c)
{
#define X(field, ...) sum->field += c->field;
	CHAOS_COUNTERS(X)
#undef X
	if (c->first_hit_ns && (!sum->first_hit_ns || c->first_hit_ns < sum->first_hit_ns))
		sum->first_hit_ns = c->first_hit_ns;
	if (c->last_hit_ns > sum->last_hit_ns)
		sum->last_hit_ns = c->last_hit_ns;
}

/* Sums the @n per-CPU counters of @key. */
static int sum_percpu(int fd, const void *key, __u64 *ret, size_t n)
{
	const int cpus = libbpf_num_possible_cpus();
	_cleanup_free_ __u64 *v = cpus > 0 ? xcalloc((size_t)cpus * n, sizeof(*v)) : NULL;
	int r = v ? bpf_map_lookup_elem(fd, key, v) : cpus;

	if (r)
		return r;
	memset(ret, 0, n * sizeof(*ret));
	for (size_t i = 0; i < (size_t)cpus * n; i++)
		ret[i % n] += v[i];
	return 0;
}

/* Call @cb for each edge of @fault. */
static int for_each_edge(const struct dp_maps *maps, size_t fault,
			 void (*cb)(const struct chaos_edge_key *, const struct chaos_edge_counts *,
				    void *),
			 void *data)
{
	const int cpus = libbpf_num_possible_cpus();
	_cleanup_free_ struct chaos_edge_counts *v =
		cpus > 0 ? xcalloc((size_t)cpus, sizeof(*v)) : NULL;
	struct chaos_edge_key key, next;
	const void *from = NULL;
	int r;

	if (!v)
		return cpus;

	/* The programs never delete entries, so iterating by key misses none. */
	while ((r = bpf_map_get_next_key(maps->fd[DP_MAP_edges], from, &next)) == 0) {
		struct chaos_edge_counts sum = {0};

		key = next;
		from = &key;
		if (key.fault != fault)
			continue;
		r = bpf_map_lookup_elem(maps->fd[DP_MAP_edges], &key, v);
		if (r)
			return r;
		for (int i = 0; i < cpus; i++)
			edge_counts__add(&sum, &v[i]);
		cb(&key, &sum, data);
	}
	return r == -ENOENT ? 0 : r;
}

struct edge_hits_list {
	const struct compiled *tables;
	struct dp_edge_hits *v;
	size_t n;
};

static void add_hits(const struct chaos_edge_key *key, const struct chaos_edge_counts *c,
		     void *data)
{
	struct edge_hits_list *h = data;

	*ARRAY_ADD(h->v, h->n) = (struct dp_edge_hits){
		.from = compiled__endpoint(h->tables, key->src_endpoint),
		.to = compiled__endpoint(h->tables, key->dst_endpoint),
		.counts = *c,
	};
}

int counters__hits(const struct dp_maps *maps, const struct compiled *tables, size_t fault,
		   struct dp_edge_hits **ret, size_t *ret_n)
{
	struct edge_hits_list h = {.tables = tables};
	int r = for_each_edge(maps, fault, add_hits, &h);

	if (r) {
		free(h.v);
		return r;
	}
	*ret = h.v;
	*ret_n = h.n;
	return 0;
}

static void add_total(const struct chaos_edge_key *key, const struct chaos_edge_counts *c,
		      void *data)
{
	(void)key;
	edge_counts__add(data, c);
}

int counters__total(const struct dp_maps *maps, size_t fault, struct chaos_edge_counts *ret)
{
	struct chaos_edge_counts sum = {0};
	int r = for_each_edge(maps, fault, add_total, &sum);

	if (r)
		return r;
	*ret = sum;
	return 0;
}

/* Both structs consist only of 64-bit counters. */
#define N_COUNTERS(type) (sizeof(type) / sizeof(__u64))

int counters__traffic(const struct dp_maps *maps, uint32_t endpoint, struct chaos_traffic *ret)
{
	return sum_percpu(maps->fd[DP_MAP_traffic], &endpoint, (__u64 *)ret, N_COUNTERS(*ret));
}

int counters__stats(const struct dp_maps *maps, struct chaos_stats *ret)
{
	const __u32 key = 0;

	return sum_percpu(maps->fd[DP_MAP_stats], &key, (__u64 *)ret, N_COUNTERS(*ret));
}

/* --- counters of a previous process ----------------------------------------------------------- */

struct counter_takeover {
	const struct dp_maps *maps;
	const struct compiled *tables;
	int n_cpus, edges, names;
};

/* Returns our number for the endpoint that had @number in the previous process. */
static __u32 translate(const struct counter_takeover *t, __u32 number)
{
	__u64 hash;

	if (!bpf_map_lookup_elem(t->names, &number, &hash))
		for (size_t i = 0; i < t->tables->n_endpoints; i++)
			if (hash__string(t->tables->endpoints[i]) == hash)
				return (__u32)i;
	return CHAOS_ENDPOINT_OTHER;
}

/*
 * Adds the previous counters of an edge to ours. Our programs may update the same edge
 * concurrently. Counts between the two system calls are lost, which is less than one packet on
 * average.
 */
static void inherit_edge(const struct counter_takeover *t, const struct chaos_edge_key *key)
{
	_cleanup_free_ struct chaos_edge_counts *v = xcalloc((size_t)t->n_cpus, sizeof(*v));
	_cleanup_free_ struct chaos_edge_counts *ours = xcalloc((size_t)t->n_cpus, sizeof(*ours));
	const struct chaos_edge_key to = {.fault = key->fault,
					  .src_endpoint = translate(t, key->src_endpoint),
					  .dst_endpoint = translate(t, key->dst_endpoint)};
	int map = t->maps->fd[DP_MAP_edges];

	if (bpf_map_lookup_elem(t->edges, key, v))
		return;
	if (bpf_map_lookup_elem(map, &to, ours))
		memset(ours, 0, (size_t)t->n_cpus * sizeof(*ours));
	for (int i = 0; i < t->n_cpus; i++)
		edge_counts__add(&ours[i], &v[i]);
	bpf_map_update_elem(map, &to, ours, BPF_ANY);
}

void counters__inherit(const struct dp_maps *maps, const struct compiled *tables, int edges,
		       int names)
{
	const struct counter_takeover t = {maps, tables, libbpf_num_possible_cpus(), edges, names};
	struct bpf_map_info info = {0};
	__u32 len = sizeof(info);
	struct chaos_edge_key key;
	const void *from = NULL;

	if (edges < 0 || t.n_cpus < 1 || bpf_obj_get_info_by_fd(edges, &info, &len) ||
	    info.key_size != sizeof(key) || info.value_size != sizeof(struct chaos_edge_counts))
		return;
	for (; !bpf_map_get_next_key(edges, from, &key); from = &key)
		inherit_edge(&t, &key);
}
