// SPDX-License-Identifier: GPL-2.0-only
/* keep.c: pins what faults need to outlive this process, and takes over from another (pins.h). */
#include "inject/datapath/dataplane_internal.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>

/* Tell the next process which endpoint has which number. */
void dataplane__keep_names(struct dataplane *dp)
{
	for (; dp->n_names < dp->now.n_endpoints && dp->names >= 0; dp->n_names++) {
		__u64 hash = hash__string(dp->now.endpoints[dp->n_names]);
		__u32 key = (__u32)dp->n_names;

		bpf_map_update_elem(dp->names, &key, &hash, BPF_ANY);
	}
}

void dataplane__keep(struct dataplane *dp)
{
	if (!dp->pins || dp->names >= 0)
		return;
	dp->names = bpf_map_create(BPF_MAP_TYPE_ARRAY, "chaos_names", sizeof(__u32), sizeof(__u64),
				   dp->max_endpoints, NULL);
	dataplane__keep_names(dp);
	pins__add(dp->pins, "names", dp->names);
	pins__add(dp->pins, "edges", dp->map[DP_MAP_edges]);
	/* From here on the faults stay. */
	if (pins__add(dp->pins, "programs", dp->programs)) {
		pins__close(dp->pins);
		dp->pins = NULL;
	}
}

/* --- filters of clsact, which no pin holds: they stay by themselves --------------------------- */

/* Does the program call those of the array @map_id? */
static bool uses_map(uint32_t prog_id, void *map_id)
{
	_cleanup_close_ int fd = bpf_prog_get_fd_by_id(prog_id);
	__u32 ids[1] = {0};
	struct bpf_prog_info info = {.nr_map_ids = 1, .map_ids = (uintptr_t)ids};
	__u32 len = sizeof(info);

	return fd >= 0 && !bpf_obj_get_info_by_fd(fd, &info, &len) &&
	       ids[0] == *(const __u32 *)map_id;
}

/* Remove the entries of the earlier process from devices that now have our hooks. */
static void remove_filters(const struct dataplane *dp, const char *directory)
{
	_cleanup_close_ int programs = pins__get(directory, "programs");
	struct bpf_map_info info = {0};
	__u32 len = sizeof(info);
	unsigned int removed = 0;
	bool made;

	if (programs < 0 || bpf_obj_get_info_by_fd(programs, &info, &len))
		return;
	for (size_t i = 0; i < dp->n_attached; i++) {
		const struct attached *a = &dp->attached[i];
		_cleanup_(netns__leave) int old = -1;

		if (!a->at.tcx && !netns__enter(dp->places.v[a->netns].fd, &old))
			tc__remove(a->at.ifindex, uses_map, &info.id, &removed, &made);
	}
}

/* --- what an earlier process has counted ------------------------------------------------------ */

struct heir {
	struct dataplane *dp;
	int n_cpus, edges, names;
};

/* Our number of the endpoint that had @number in the earlier process. */
static __u32 translate(const struct heir *h, __u32 number)
{
	__u64 hash;

	if (!bpf_map_lookup_elem(h->names, &number, &hash))
		for (size_t i = 0; i < h->dp->now.n_endpoints; i++)
			if (hash__string(h->dp->now.endpoints[i]) == hash)
				return (__u32)i;
	return CHAOS_ENDPOINT_OTHER;
}

/*
 * Add the earlier counters of an edge to ours. Our programs may count the same edge at this moment.
 * What a CPU counts between the two system calls is lost: less than one packet on average.
 */
static void inherit_edge(const struct heir *h, const struct chaos_edge_key *key)
{
	_cleanup_free_ struct chaos_edge_counts *v = xcalloc((size_t)h->n_cpus, sizeof(*v));
	_cleanup_free_ struct chaos_edge_counts *ours = xcalloc((size_t)h->n_cpus, sizeof(*ours));
	const struct chaos_edge_key to = {.fault = key->fault,
					  .src_endpoint = translate(h, key->src_endpoint),
					  .dst_endpoint = translate(h, key->dst_endpoint)};
	int map = h->dp->map[DP_MAP_edges];

	if (bpf_map_lookup_elem(h->edges, key, v))
		return;
	if (bpf_map_lookup_elem(map, &to, ours))
		memset(ours, 0, (size_t)h->n_cpus * sizeof(*ours));
	for (int i = 0; i < h->n_cpus; i++)
		edge_counts__add(&ours[i], &v[i]);
	bpf_map_update_elem(map, &to, ours, BPF_ANY);
}

static void inherit(void *arg, const char *directory)
{
	struct heir h = {.dp = arg, .n_cpus = libbpf_num_possible_cpus()};
	_cleanup_close_ int edges = pins__get(directory, "edges"),
			    names = pins__get(directory, "names");
	struct bpf_map_info info = {0};
	__u32 len = sizeof(info);
	struct chaos_edge_key key;
	const void *from = NULL;

	h.edges = edges;
	h.names = names;
	remove_filters(h.dp, directory);
	/* Another version of chaos may have other counters. */
	if (edges < 0 || h.n_cpus < 1 || bpf_obj_get_info_by_fd(edges, &info, &len) ||
	    info.key_size != sizeof(key) || info.value_size != sizeof(struct chaos_edge_counts))
		return;
	for (; !bpf_map_get_next_key(edges, from, &key); from = &key)
		inherit_edge(&h, &key);
}

bool dataplane__take_over(struct dataplane *dp)
{
	return pins__take_over(dp->pins, inherit, dp) > 0;
}
