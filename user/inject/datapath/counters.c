// SPDX-License-Identifier: GPL-2.0-only
/* counters.c: the programs' counters, added up over all CPUs. */
#include "inject/datapath/dataplane_internal.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>

void edge_counts__add(struct chaos_edge_counts *sum, const struct chaos_edge_counts *c)
{
#define X(field, ...) sum->field += c->field;
	CHAOS_COUNTERS(X)
#undef X
	if (c->first_hit_ns && (!sum->first_hit_ns || c->first_hit_ns < sum->first_hit_ns))
		sum->first_hit_ns = c->first_hit_ns;
	if (c->last_hit_ns > sum->last_hit_ns)
		sum->last_hit_ns = c->last_hit_ns;
}

/* Add up the @n counters that each CPU has for @key. */
static int add_up(int fd, const void *key, __u64 *ret, size_t n)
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
static int for_each_edge(const struct dataplane *dp, size_t fault,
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

	/* The programs never delete rows, so a walk by key misses none. */
	while ((r = bpf_map_get_next_key(dp->map[DP_MAP_edges], from, &next)) == 0) {
		struct chaos_edge_counts sum = {0};

		key = next;
		from = &key;
		if (key.fault != fault)
			continue;
		r = bpf_map_lookup_elem(dp->map[DP_MAP_edges], &key, v);
		if (r)
			return r;
		for (int i = 0; i < cpus; i++)
			edge_counts__add(&sum, &v[i]);
		cb(&key, &sum, data);
	}
	return r == -ENOENT ? 0 : r;
}

struct hits {
	const struct dataplane *dp;
	struct dp_edge_hits *v;
	size_t n;
};

static void add_hits(const struct chaos_edge_key *key, const struct chaos_edge_counts *c,
		     void *data)
{
	struct hits *h = data;

	*ARRAY_ADD(h->v, h->n) = (struct dp_edge_hits){
		.from = dataplane__endpoint(h->dp, key->src_endpoint),
		.to = dataplane__endpoint(h->dp, key->dst_endpoint),
		.counts = *c,
	};
}

int dataplane__hits(struct dataplane *dp, size_t fault, struct dp_edge_hits **ret, size_t *ret_n)
{
	struct hits h = {.dp = dp};
	int r = for_each_edge(dp, fault, add_hits, &h);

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

int dataplane__total(struct dataplane *dp, size_t fault, struct chaos_edge_counts *ret)
{
	struct chaos_edge_counts sum = {0};
	int r = for_each_edge(dp, fault, add_total, &sum);

	if (!r)
		*ret = sum;
	return r;
}

/* Both structs have only counters of 64 bits. */
#define N_COUNTERS(type) (sizeof(type) / sizeof(__u64))

int dataplane__traffic(struct dataplane *dp, const char *endpoint, struct chaos_traffic *ret)
{
	/* HASH_NONE becomes 0, which is CHAOS_ENDPOINT_OTHER: it is never here. */
	uint32_t id = intern__find(&dp->numbers.endpoints, endpoint, strlen(endpoint)) + 1;

	if (!dp->plan->count_traffic || id >= dp->n_endpoint_here || !dp->endpoint_here[id])
		return -ENOENT;
	return add_up(dp->map[DP_MAP_traffic], &id, (__u64 *)ret, N_COUNTERS(*ret));
}

int dataplane__stats(struct dataplane *dp, struct chaos_stats *ret)
{
	const __u32 key = 0;

	return add_up(dp->map[DP_MAP_stats], &key, (__u64 *)ret, N_COUNTERS(*ret));
}
