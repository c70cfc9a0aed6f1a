// SPDX-License-Identifier: GPL-2.0-only
/* bins.c: takes the traffic series' bins out of the memory that is shared with the programs. */
#include "inject/datapath/dataplane_internal.h"

#include <bpf/bpf.h>

enum {
	/* 14 KiB of kernel memory each. */
	SERIES_MIN = 128,
	SERIES_PER_ENDPOINT = 16,
	/* The same for an agent, which has many runs, mostly with few pods of its own node. */
	SERIES_GROWING = 32,
	SERIES_PER_POD = 8,
	SERIES_MAX = 1024,
};

uint32_t dataplane__series_max(const struct dataplane *dp)
{
	size_t n = dp->plan->dynamic ? SERIES_GROWING + SERIES_PER_POD * dp->now.n_endpoints
				     : SERIES_MIN + SERIES_PER_ENDPOINT * dp->now.n_endpoints;

	if (!dp->plan->traffic_bin_ns)
		return 1;
	return n < SERIES_MAX ? (uint32_t)n : SERIES_MAX;
}

int dataplane__open_bins(struct dataplane *dp, struct error *err)
{
	const uint32_t max = dataplane__series_max(dp);

	if (!dp->plan->traffic_bin_ns)
		return 0;
	dp->recording = dataplane__mmap(dp, DP_MAP_recording, sizeof(*dp->recording));
	dp->series_keys = dataplane__mmap(dp, DP_MAP_series_keys, max * sizeof(*dp->series_keys));
	dp->bins = dataplane__mmap(dp, DP_MAP_bins, max * sizeof(*dp->bins));
	dp->services = dataplane__mmap(dp, DP_MAP_services, sizeof(*dp->services));
	if (!dp->recording || !dp->series_keys || !dp->bins || !dp->services)
		return dataplane__fail(err, -errno, "map the bins of traffic into memory");
	dp->recording->max = max;
	dp->recording->reserve = max / 4;
	dp->recording->n_series = CHAOS_SERIES_REST + 1;
	return dataplane__open_tracing(dp, err) ?: dataplane__set_netns_endpoints(dp, err);
}

void dataplane__close_bins(struct dataplane *dp)
{
	const uint32_t max = dp->recording ? dp->recording->max : 0;

	for (int i = 0; i < TRACING_PROGS; i++)
		safe_close(dp->tracing.link[i]);
	dataplane__munmap(dp->bins, max * sizeof(*dp->bins));
	dataplane__munmap(dp->series_keys, max * sizeof(*dp->series_keys));
	dataplane__munmap(dp->services, sizeof(*dp->services));
	dataplane__munmap(dp->recording, sizeof(*dp->recording));
}

/* --- namespaces ------------------------------------------------------------------------------- */

/* The endpoints of namespace @i, as struct chaos_netns has them. False: it has no hook of ours. */
static bool endpoint_of(const struct dataplane *dp, size_t i, struct chaos_netns *ret)
{
	struct chaos_netns s = {0};
	bool any = false, fixed = true;

	for (size_t k = 0; k < dp->now.n_hooks; k++) {
		const struct compiled_hook *h = &dp->now.hooks[k];

		if (h->netns != i)
			continue;
		if (any && h->hook.ident.endpoint != s.shown)
			fixed = false;
		if (!(h->hook.flags & CHAOS_HOOK_FIXED))
			fixed = false;
		if (!any)
			s.shown = h->hook.ident.endpoint;
		any = true;
	}
	s.endpoint = fixed ? s.shown : CHAOS_ENDPOINT_OTHER;
	*ret = s;
	return any;
}

static bool has_netns(const struct dataplane *dp, uint32_t inum)
{
	struct chaos_netns s;

	for (size_t i = 0; i < dp->places.n; i++)
		if (dp->places.v[i].fd >= 0 && (uint32_t)dp->places.v[i].id.ino == inum &&
		    endpoint_of(dp, i, &s))
			return true;
	return false;
}

int dataplane__set_netns_endpoints(struct dataplane *dp, struct error *err)
{
	const int fd = dp->map[DP_MAP_netns_endpoints];
	struct chaos_netns s;
	uint32_t inum, next;
	const void *from = NULL;
	int r = 0;

	if (!dp->tracing.tcp)
		return 0;
	for (size_t i = 0; i < dp->places.n && !r; i++) {
		if (dp->places.v[i].fd < 0 || !endpoint_of(dp, i, &s))
			continue;
		inum = (uint32_t)dp->places.v[i].id.ino;
		r = bpf_map_update_elem(fd, &inum, &s, BPF_ANY);
	}
	/* After a deletion, the next step starts from the previous key. */
	while (!r && !bpf_map_get_next_key(fd, from, &next)) {
		if (!has_netns(dp, next)) {
			r = bpf_map_delete_elem(fd, &next);
			continue;
		}
		inum = next;
		from = &inum;
	}
	return r ? dataplane__fail(err, r, "trace the connections of a namespace") : 0;
}

/* --- bins ------------------------------------------------------------------------------------- */

/* Move the sums of a bin to @to, and leave zeroes. False: there were only zeroes. */
static bool take(struct chaos_bin *from, struct chaos_bin *to)
{
	__u64 *const wide[] = {&from->bytes, &from->back_bytes, &from->connect_us,
			       &from->first_byte_us, &from->rtt_us};
	__u64 *const wide_to[] = {&to->bytes, &to->back_bytes, &to->connect_us, &to->first_byte_us,
				  &to->rtt_us};
	const size_t n = (sizeof(*from) - offsetof(struct chaos_bin, packets)) / sizeof(uint32_t);
	__u32 *narrow = &from->packets, *narrow_to = &to->packets;
	bool any = false;

	for (size_t i = 0; i < n; i++)
		any |= narrow[i] != 0;
	if (!any)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(wide); i++)
		*wide_to[i] = __atomic_exchange_n(wide[i], 0, __ATOMIC_RELAXED);
	for (size_t i = 0; i < n; i++)
		narrow_to[i] = __atomic_exchange_n(&narrow[i], 0, __ATOMIC_RELAXED);
	return true;
}

int dataplane__drain_bins(struct dataplane *dp, uint64_t from, uint64_t to, dp_bins_fn *fn,
			  void *arg)
{
	struct chaos_bin v[CHAOS_BINS];
	uint32_t n;

	if (!dp->bins)
		return -ENOENT;
	if (to <= from)
		return 0;
	if (to - from > CHAOS_BINS)
		return -EINVAL;
	n = __atomic_load_n(&dp->recording->n_series, __ATOMIC_ACQUIRE);
	if (n > dp->recording->max)
		n = dp->recording->max;
	for (uint32_t i = 0; i < n; i++) {
		const struct chaos_series *s = &dp->series_keys[i];
		bool any = false;

		memset(v, 0, (size_t)(to - from) * sizeof(*v));
		for (uint64_t b = from; b < to; b++)
			any |= take(&dp->bins[i].bin[b % CHAOS_BINS], &v[b - from]);
		if (!any)
			continue;
		fn(&(struct dp_bins){.client = dataplane__endpoint(dp, s->client),
				     .server = dataplane__endpoint(dp, s->server),
				     .port = s->port,
				     .proto = s->proto,
				     .v = v,
				     .n = (size_t)(to - from)},
		   arg);
	}
	return 0;
}

uint64_t dataplane__series_overflows(const struct dataplane *dp)
{
	return dp->recording ? __atomic_load_n(&dp->recording->refused, __ATOMIC_RELAXED) : 0;
}

void dataplane__add_service(struct dataplane *dp, uint16_t port)
{
	if (dp->services)
		__atomic_store_n(&dp->services->tcp[port], 1, __ATOMIC_RELAXED);
}

const char *dataplane__bins_missing(const struct dataplane *dp)
{
	return *dp->tracing.missing ? dp->tracing.missing : NULL;
}
