// SPDX-License-Identifier: GPL-2.0-only
/*
 * reasons.c: why the kernel has dropped packets and reset connections. The numbers of reasons
 * differ between kernels; their names come from the kernel's BTF.
 */
#include "inject/datapath/dataplane_internal.h"

#include <bpf/bpf.h>
#include <bpf/btf.h>

struct kind {
	const char *type;   /* the kernel's enum */
	const char *prefix; /* of its names */
	int map;	    /* DP_* */
};

static const struct kind kinds[] = {
	[DP_REASON_DROP] = {"skb_drop_reason", "SKB_DROP_REASON_", DP_MAP_drops},
	[DP_REASON_RESET] = {"sk_rst_reason", "SK_RST_REASON_", DP_MAP_resets},
};

struct reason {
	uint32_t code;
	char name[40];
};

/* The reasons of one enum; none: the kernel does not have it. */
static struct {
	struct reason *v;
	size_t n;
} reasons[ARRAY_SIZE(kinds)];

static void read_enum(const struct btf *btf, enum dp_reason_kind why)
{
	const char *prefix = kinds[why].prefix;
	int id = btf__find_by_name_kind(btf, kinds[why].type, BTF_KIND_ENUM);
	const struct btf_type *t = id > 0 ? btf__type_by_id(btf, (uint32_t)id) : NULL;

	for (uint32_t i = 0; t && i < btf_vlen(t); i++) {
		const char *name = btf__name_by_offset(btf, btf_enum(t)[i].name_off);
		struct reason *r = ARRAY_ADD(reasons[why].v, reasons[why].n);

		if (!strncmp(name, prefix, strlen(prefix)))
			name += strlen(prefix);
		r->code = (uint32_t)btf_enum(t)[i].val;
		snprintf(r->name, sizeof(r->name), "%s", name);
	}
}

/* Read the kernel's BTF once, and keep only the names: the BTF takes more than 6 MiB. */
static void read_reasons(void)
{
	static bool done;
	struct btf *btf = done ? NULL : btf__load_vmlinux_btf();

	done = true;
	for (enum dp_reason_kind why = 0; btf && why < DP_N_REASON_KINDS; why++)
		read_enum(btf, why);
	btf__free(btf);
}

/* NULL: it has none. */
static const char *reason_name(enum dp_reason_kind why, uint32_t code)
{
	for (size_t i = 0; i < reasons[why].n; i++)
		if (reasons[why].v[i].code == code)
			return reasons[why].v[i].name;
	return NULL;
}

int dataplane__reasons(struct dataplane *dp, enum dp_reason_kind why, struct dp_reason **ret,
		       size_t *ret_n)
{
	const bool given = why == DP_REASON_DROP ? dp->tracing.drops : dp->tracing.resets;
	_cleanup_free_ struct dp_reason *v = NULL;
	struct chaos_reason_key key, next;
	const void *from = NULL;
	size_t n = 0;

	if (given)
		read_reasons();
	if (!given || !reasons[why].n)
		return -ENOENT;
	/* Rows are only ever added. */
	while (!bpf_map_get_next_key(dp->map[kinds[why].map], from, &next)) {
		struct dp_reason d = {0};

		key = next;
		from = &key;
		if (bpf_map_lookup_elem(dp->map[kinds[why].map], &key, &d.packets))
			continue;
		if (key.endpoint && key.endpoint < dp->now.n_endpoints)
			d.endpoint = dp->now.endpoints[key.endpoint];
		d.reason = reason_name(why, key.reason);
		d.code = key.reason;
		*ARRAY_ADD(v, n) = d;
	}
	*ret = TAKE_PTR(v);
	*ret_n = n;
	return 0;
}
