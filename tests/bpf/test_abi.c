// SPDX-License-Identifier: GPL-2.0-only
/* test_abi.c: user space and the objects of both architectures have the same structs and maps. */
#include "harness.h"
#include "owner.skel.h"
#include "traffic.skel.h"

#include <bpf/btf.h>
#include <linux/types.h>
#include <string.h>

#include "../../bpf/capture_abi.h"
#include "../../bpf/record_abi.h"

/*
 * A struct without holes, whose members are integers of a fixed width, arrays and structs of these,
 * has one layout on every machine that aligns them naturally. So the layout here is that of the
 * header.
 */
static void assert_no_holes(const struct btf *btf, const struct btf_type *t)
{
	const char *name = btf__name_by_offset(btf, t->name_off);
	uint32_t end = 0;

	for (uint32_t i = 0; i < btf_vlen(t); i++) {
		const struct btf_member *m = btf_members(t) + i;
		const struct btf_type *type;
		uint32_t id = m->type;

		if (btf_member_bit_offset(t, i) != 8 * end)
			fail_msg("struct %s has a hole before %s: name the padding", name,
				 btf__name_by_offset(btf, m->name_off));
		end += (uint32_t)btf__resolve_size(btf, m->type);
		do {
			type = btf__type_by_id(btf, id);
			id = btf_is_array(type) ? btf_array(type)->type : type->type;
		} while (btf_is_array(type) || btf_is_typedef(type));
		if (!btf_is_int(type) && !btf_is_struct(type))
			fail_msg("struct %s: %s is no integer of a fixed width", name,
				 btf__name_by_offset(btf, m->name_off));
	}
	if (end != t->size)
		fail_msg("struct %s has a hole at its end: name the padding", name);
}

/* The ABI's structs in an object; all begin with chaos_. */
static void assert_layouts(const struct btf *btf)
{
	unsigned int checked = 0;

	for (uint32_t id = 1; id < btf__type_cnt(btf); id++) {
		const struct btf_type *t = btf__type_by_id(btf, id);

		if (!btf_is_struct(t) ||
		    strncmp(btf__name_by_offset(btf, t->name_off), "chaos_", 6) != 0)
			continue;
		assert_no_holes(btf, t);
		checked++;
	}
	assert_true(checked >= 3);
}

static void test_skeletons(void **state)
{
	struct chaos_bpf *skel = chaos_bpf__open();
	struct delay_line_bpf *line = delay_line_bpf__open();
	struct owner_bpf *owner = owner_bpf__open();
	struct traffic_bpf *trace = traffic_bpf__open();

	(void)state;
	assert_non_null(skel);
	assert_non_null(line);
	assert_non_null(owner);
	assert_layouts(bpf_object__btf(skel->obj));
	assert_layouts(bpf_object__btf(line->obj));
	assert_layouts(bpf_object__btf(owner->obj));
	assert_layouts(bpf_object__btf(trace->obj));
	traffic_bpf__destroy(trace);
	owner_bpf__destroy(owner);
	delay_line_bpf__destroy(line);
	chaos_bpf__destroy(skel);
}

/* The objects as built, in the output directory $O. */
static void test_built_objects(void **state)
{
	static const char *const built[] = {
		"x86_64/chaos", "x86_64/delay_line", "x86_64/owner", "x86_64/traffic",
		"arm64/chaos",	"arm64/delay_line",  "arm64/owner",  "arm64/traffic",
	};
	const size_t n = sizeof(built) / sizeof(built[0]);
	const char *out = getenv("O");
	unsigned int checked = 0;

	(void)state;
	for (size_t i = 0; i < n; i++) {
		char path[4096];
		struct btf *btf;

		snprintf(path, sizeof(path), "%s/bpf/%s.bpf.o", out ? out : ".output", built[i]);
		if (access(path, R_OK))
			continue;
		btf = btf__parse_elf(path, NULL);
		assert_non_null(btf);
		assert_layouts(btf);
		btf__free(btf);
		checked++;
	}
	if (checked < n) {
		print_message("only %u of the %zu objects are built\n", checked, n);
		skip();
	}
}

/*
 * Checks that every map of the hook object is identical in @obj, as bpf_map__reuse_fd() requires.
 */
static void assert_shares_maps(const struct bpf_object *obj)
{
	struct chaos_bpf *skel = chaos_bpf__open();
	const struct bpf_map *map;

	assert_non_null(skel);
	bpf_object__for_each_map(map, skel->obj)
	{
		const struct bpf_map *other = bpf_object__find_map_by_name(obj, bpf_map__name(map));

		if (bpf_map__is_internal(map))
			continue;
		assert_non_null(other);
		assert_int_equal(bpf_map__type(map), bpf_map__type(other));
		assert_int_equal(bpf_map__key_size(map), bpf_map__key_size(other));
		assert_int_equal(bpf_map__value_size(map), bpf_map__value_size(other));
		assert_int_equal(bpf_map__max_entries(map), bpf_map__max_entries(other));
		assert_int_equal(bpf_map__map_flags(map), bpf_map__map_flags(other));
	}
	chaos_bpf__destroy(skel);
}

static void test_shared_maps(void **state)
{
	struct delay_line_bpf *line = delay_line_bpf__open();
	struct owner_bpf *owner = owner_bpf__open();
	struct traffic_bpf *trace = traffic_bpf__open();

	(void)state;
	assert_non_null(line);
	assert_non_null(owner);
	assert_non_null(trace);
	assert_shares_maps(line->obj);
	assert_shares_maps(owner->obj);
	assert_shares_maps(trace->obj);
	traffic_bpf__destroy(trace);
	owner_bpf__destroy(owner);
	delay_line_bpf__destroy(line);
}

/* Keys and values of the maps are these structs. */
static void test_maps(void **state)
{
	struct chaos_bpf *skel = chaos_bpf__open();
	struct delay_line_bpf *line = delay_line_bpf__open();

	(void)state;
	assert_non_null(skel);
	assert_non_null(line);
#define MAP(in, name, key, value)                                                      \
	do {                                                                           \
		assert_int_equal(bpf_map__key_size((in)->maps.name), sizeof(key));     \
		assert_int_equal(bpf_map__value_size((in)->maps.name), sizeof(value)); \
	} while (0)
	MAP(skel, control, uint32_t, struct chaos_control);
	MAP(skel, windows, uint32_t, struct chaos_windows);
	MAP(skel, rules, uint32_t, struct chaos_rule);
	MAP(skel, pairs, struct chaos_pair_key, struct chaos_pair);
	MAP(skel, idents, struct chaos_addr, struct chaos_ident);
	MAP(skel, prefixes, struct chaos_prefix, struct chaos_ident);
	MAP(skel, exempt, struct chaos_exempt_key, uint8_t);
	MAP(skel, edges, struct chaos_edge_key, struct chaos_edge_counts);
	MAP(skel, traffic, uint32_t, struct chaos_traffic);
	MAP(skel, stats, uint32_t, struct chaos_stats);
	MAP(skel, hooks, uint32_t, struct chaos_hook);
	MAP(skel, transit, __u32, struct chaos_transit);
	MAP(skel, devices, struct chaos_device_key, struct chaos_device);
	MAP(skel, series_ids, struct chaos_series, uint32_t);
	MAP(skel, series_keys, uint32_t, struct chaos_series);
	MAP(skel, bins, uint32_t, struct chaos_bins);
	MAP(skel, recording, uint32_t, struct chaos_recording);
	MAP(skel, services, uint32_t, struct chaos_services);
	MAP(skel, conns, struct chaos_conn_key, struct chaos_conn);
	MAP(skel, captures, uint32_t, struct chaos_capture);
	MAP(line, ports, uint32_t, struct chaos_port);
	MAP(line, tables, uint32_t, int32_t);
	assert_int_equal(bpf_map__key_size(line->maps.rule_states),
			 sizeof(struct chaos_rule_state_key));
#undef MAP
	delay_line_bpf__destroy(line);
	chaos_bpf__destroy(skel);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_skeletons),
		cmocka_unit_test(test_built_objects),
		cmocka_unit_test(test_shared_maps),
		cmocka_unit_test(test_maps),
	};

	return cmocka_run_group_tests_name("abi", tests, NULL, NULL);
}
