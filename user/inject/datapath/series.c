// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/series.h"

#include "inject/datapath/bpf_log.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <bpf/bpf.h>
#include <bpf/btf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <string.h>

struct dp_series {
	const struct dp_maps *maps;
	const struct compiled *tables;
	const struct netns_table *netns;
	struct tracing tracing;
	/* mmapped */
	struct chaos_recording *recording;
	struct chaos_series *series_keys;
	struct chaos_bins *bins;
	struct chaos_services *services;
};

void dp_series__close(struct dp_series *s)
{
	if (!s)
		return;
	for (int i = 0; i < TRACING_PROGS; i++)
		safe_close(s->tracing.link[i]);
	dp_maps__munmap(s->bins, s->maps->max_series * sizeof(*s->bins));
	dp_maps__munmap(s->series_keys, s->maps->max_series * sizeof(*s->series_keys));
	dp_maps__munmap(s->services, sizeof(*s->services));
	dp_maps__munmap(s->recording, sizeof(*s->recording));
	free(s);
}

static void cleanup_series(struct dp_series **s)
{
	dp_series__close(*s);
}

int dp_series__open(struct dp_maps *maps, const struct compiled *tables,
		    const struct netns_table *netns, struct dp_series **ret, struct error *err)
{
	_cleanup_(cleanup_series) struct dp_series *s = xmalloc(sizeof(*s));
	const uint32_t max = maps->max_series;
	int r;

	*s = (struct dp_series){.maps = maps, .tables = tables, .netns = netns};
	memset(s->tracing.link, -1, sizeof(s->tracing.link));
	s->recording = dp_maps__mmap(maps, DP_MAP_recording, sizeof(*s->recording));
	s->series_keys = dp_maps__mmap(maps, DP_MAP_series_keys, max * sizeof(*s->series_keys));
	s->bins = dp_maps__mmap(maps, DP_MAP_bins, max * sizeof(*s->bins));
	s->services = dp_maps__mmap(maps, DP_MAP_services, sizeof(*s->services));
	if (!s->recording || !s->series_keys || !s->bins || !s->services)
		return bpf_log__error(err, -errno, "mmap the traffic bins");
	s->recording->max = max;
	s->recording->reserve = max / 4;
	s->recording->n_series = CHAOS_SERIES_OVERFLOW + 1;
	r = loader__attach_tracing(maps, &s->tracing, err);
	if (r)
		return r;
	r = dp_series__update(s, err);
	if (r)
		return r;
	*ret = TAKE_PTR(s);
	return 0;
}

const struct tracing *dp_series__tracing(const struct dp_series *s)
{
	return &s->tracing;
}

/* --- namespaces ------------------------------------------------------------------------------- */

/* Computes the netns_endpoints value of namespace @i. Returns false if it has no hook. */
static bool endpoint_of(const struct dp_series *s, size_t i, struct chaos_netns *ret)
{
	struct chaos_netns value = {0};
	bool any = false, fixed = true;

	for (size_t k = 0; k < s->tables->n_hooks; k++) {
		const struct compiled_hook *h = &s->tables->hooks[k];

		if (h->netns != i)
			continue;
		if (any && h->hook.ident.endpoint != value.report_endpoint)
			fixed = false;
		if (!(h->hook.flags & CHAOS_HOOK_FIXED))
			fixed = false;
		if (!any)
			value.report_endpoint = h->hook.ident.endpoint;
		any = true;
	}
	value.endpoint = fixed ? value.report_endpoint : CHAOS_ENDPOINT_OTHER;
	*ret = value;
	return any;
}

static bool has_netns(const struct dp_series *s, uint32_t inum)
{
	struct chaos_netns value;

	for (size_t i = 0; i < s->netns->n; i++)
		if (s->netns->v[i].fd >= 0 && (uint32_t)s->netns->v[i].id.ino == inum &&
		    endpoint_of(s, i, &value))
			return true;
	return false;
}

static int update_netns_endpoints(struct dp_series *s)
{
	const int fd = s->maps->fd[DP_MAP_netns_endpoints];
	struct chaos_netns value;
	uint32_t inum, next;
	const void *from = NULL;
	int r;

	for (size_t i = 0; i < s->netns->n; i++) {
		if (s->netns->v[i].fd < 0 || !endpoint_of(s, i, &value))
			continue;
		inum = (uint32_t)s->netns->v[i].id.ino;
		s->recording->netns_filter[inum % CHAOS_NETNS_FILTER] = 1;
		r = bpf_map_update_elem(fd, &inum, &value, BPF_ANY);
		if (r)
			return r;
	}
	/* After a deletion, the iteration resumes from the previous key. */
	while (!bpf_map_get_next_key(fd, from, &next)) {
		if (!has_netns(s, next)) {
			r = bpf_map_delete_elem(fd, &next);
			if (r)
				return r;
			continue;
		}
		inum = next;
		from = &inum;
	}
	return 0;
}

int dp_series__update(struct dp_series *s, struct error *err)
{
	int r;

	if (!s->tracing.tcp)
		return 0;
	r = update_netns_endpoints(s);
	if (r)
		return bpf_log__error(err, r, "trace the connections of a namespace");
	return 0;
}

/* --- bins ------------------------------------------------------------------------------------- */

/* Moves the sums of a bin to @to and zeroes it. Returns false if it was empty. */
static bool drain_bin(struct chaos_bin *from, struct chaos_bin *to)
{
	__u64 *const wide[] = {&from->bytes, &from->reply_bytes, &from->connect_us,
			       &from->first_byte_us, &from->rtt_us};
	__u64 *const wide_to[] = {&to->bytes, &to->reply_bytes, &to->connect_us, &to->first_byte_us,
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

int dp_series__drain(struct dp_series *s, uint64_t from, uint64_t to, dp_bins_fn *fn, void *arg)
{
	struct chaos_bin v[CHAOS_BINS];
	uint32_t n;

	if (to <= from)
		return 0;
	if (to - from > CHAOS_BINS)
		return -EINVAL;
	n = __atomic_load_n(&s->recording->n_series, __ATOMIC_ACQUIRE);
	if (n > s->recording->max)
		n = s->recording->max;
	for (uint32_t i = 0; i < n; i++) {
		const struct chaos_series *key = &s->series_keys[i];
		bool any = false;

		memset(v, 0, (size_t)(to - from) * sizeof(*v));
		for (uint64_t b = from; b < to; b++)
			any |= drain_bin(&s->bins[i].bin[b % CHAOS_BINS], &v[b - from]);
		if (!any)
			continue;
		fn(&(struct dp_bins){.client = compiled__endpoint(s->tables, key->client),
				     .server = compiled__endpoint(s->tables, key->server),
				     .port = key->port,
				     .proto = key->proto,
				     .v = v,
				     .n = (size_t)(to - from)},
		   arg);
	}
	return 0;
}

uint64_t dp_series__overflows(const struct dp_series *s)
{
	return __atomic_load_n(&s->recording->overflows, __ATOMIC_RELAXED);
}

void dp_series__add_service(struct dp_series *s, uint16_t port)
{

	__atomic_store_n(&s->services->tcp[port], 1, __ATOMIC_RELAXED);
}

/* --- drop and reset reasons ------------------------------------------------------------------- */

/* Reason codes differ between kernels, so their names come from the kernel's BTF. */

struct reason_enum {
	const char *type;   /* the kernel's enum */
	const char *prefix; /* of its names */
	int map;	    /* enum dp_map */
};

static const struct reason_enum kinds[] = {
	[DP_REASON_DROP] = {"skb_drop_reason", "SKB_DROP_REASON_", DP_MAP_drops},
	[DP_REASON_RESET] = {"sk_rst_reason", "SK_RST_REASON_", DP_MAP_resets},
};

struct reason_name {
	uint32_t code;
	char name[40];
};

/* The values of each enum. The list is empty if the kernel lacks the enum. */
static struct {
	struct reason_name *v;
	size_t n;
} reasons[ARRAY_SIZE(kinds)];

static void read_enum(const struct btf *btf, enum dp_reason_kind kind)
{
	const char *prefix = kinds[kind].prefix;
	int id = btf__find_by_name_kind(btf, kinds[kind].type, BTF_KIND_ENUM);
	const struct btf_type *t = id > 0 ? btf__type_by_id(btf, (uint32_t)id) : NULL;

	for (uint32_t i = 0; t && i < btf_vlen(t); i++) {
		const char *name = btf__name_by_offset(btf, btf_enum(t)[i].name_off);
		struct reason_name *r = ARRAY_ADD(reasons[kind].v, reasons[kind].n);

		if (!strncmp(name, prefix, strlen(prefix)))
			name += strlen(prefix);
		r->code = (uint32_t)btf_enum(t)[i].val;
		snprintf(r->name, sizeof(r->name), "%s", name);
	}
}

/* Parses the kernel's BTF once and retains only the names, because the BTF takes over 6 MiB. */
static void read_reasons(void)
{
	static bool done;
	struct btf *btf = done ? NULL : btf__load_vmlinux_btf();

	done = true;
	for (enum dp_reason_kind kind = 0; btf && kind < DP_N_REASON_KINDS; kind++)
		read_enum(btf, kind);
	btf__free(btf);
}

/* Returns NULL for an unknown code. */
static const char *reason_name(enum dp_reason_kind kind, uint32_t code)
{
	for (size_t i = 0; i < reasons[kind].n; i++)
		if (reasons[kind].v[i].code == code)
			return reasons[kind].v[i].name;
	return NULL;
}

int dp_series__reasons(const struct dp_series *s, enum dp_reason_kind kind, struct dp_reason **ret,
		       size_t *ret_n)
{
	const bool supported = kind == DP_REASON_DROP ? s->tracing.drops : s->tracing.resets;
	_cleanup_free_ struct dp_reason *v = NULL;
	struct chaos_reason_key key, next;
	const void *from = NULL;
	size_t n = 0;

	if (supported)
		read_reasons();
	if (!supported || !reasons[kind].n)
		return -ENOENT;
	/* Entries are never deleted, so iterating by key misses none. */
	while (!bpf_map_get_next_key(s->maps->fd[kinds[kind].map], from, &next)) {
		struct dp_reason d = {0};

		key = next;
		from = &key;
		if (bpf_map_lookup_elem(s->maps->fd[kinds[kind].map], &key, &d.packets))
			continue;
		if (key.endpoint && key.endpoint < s->tables->n_endpoints)
			d.endpoint = s->tables->endpoints[key.endpoint];
		d.reason = reason_name(kind, key.reason);
		d.code = key.reason;
		*ARRAY_ADD(v, n) = d;
	}
	*ret = TAKE_PTR(v);
	*ret_n = n;
	return 0;
}
