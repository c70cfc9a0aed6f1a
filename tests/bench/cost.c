// SPDX-License-Identifier: GPL-2.0-only
/*
 * cost [-r ROUNDS] [-n RUNS] [GROUP]: measures ns per packet in the BPF programs alone
 * (BPF_PROG_TEST_RUN), for different map contents and packets. Rows are interleaved, with one time
 * slice each per round. Each run goes through driver.bpf.c, which writes a source address into the
 * packet. The row `empty` measures only that driver.
 */
#include "harness.h"

#include <argp.h>
#include <arpa/inet.h>

#include "driver.skel.h"
#include "record_abi.h"
#include "sample.h"

enum { ROWS_MAX = 16, BASE = 10 << 24 /* 10.0.0.0 */, UNKNOWN = 11 << 24, BIN_NS = 10000000 };

static unsigned int rounds = 15;
static int runs = 200000;
static const char *only; /* the group to run; NULL for all */
static struct driver_bpf *driver;
static const uint32_t counts[] = {1, 100, 10000, 100000};
enum { N_COUNTS = sizeof(counts) / sizeof(counts[0]) };

struct cost_row {
	char name[64];
	int prog_fd;
	uint32_t first, n; /* source addresses of the packets */
};

struct group {
	const char *name;
	struct cost_row rows[ROWS_MAX];
	size_t n_rows;
};

/* How the addresses from BASE on are identified. */
struct fill {
	uint32_t n;
	bool by_prefix; /* as /32 in the trie */
	bool one_class; /* one group with one rule; otherwise a group and a rule per address */
	bool no_rule;
	uint32_t actions;
};

static void address(char text[16], uint32_t addr)
{
	struct in_addr a = {htonl(addr)};

	assert_non_null(inet_ntop(AF_INET, &a, text, 16));
}

static void fill(struct fixture *b, const struct fill *f, const struct chaos_hook *hook)
{
	struct chaos_rule rule = {.types = f->actions};
	char text[16];

	fixture__open_with_capacity(b, hook, f->n + 1);
	address(text, BASE - 1);
	fixture__ident(b, text, GROUP_B, ENDPOINT_B);
	for (uint32_t i = 0; i < f->n; i++) {
		uint32_t group_id = f->one_class ? 1000 : 1000 + i, endpoint = group_id;

		address(text, BASE + i);
		if (f->by_prefix)
			fixture__prefix(b, text, 32, group_id, endpoint);
		else
			fixture__ident(b, text, group_id, endpoint);
		rule.seed = i;
		if (!f->no_rule && (!i || !f->one_class))
			fixture__rule_on(b, group_id, GROUP_B, CHAOS_INGRESS, &rule);
	}
	fixture__window(b, 0, 0, 0, FOREVER);
	fixture__arm(b, 1);
}

static void group__add(struct group *g, const char *name, int prog_fd, uint32_t first, uint32_t n)
{
	assert_true(g->n_rows < ROWS_MAX);
	struct cost_row *r = &g->rows[g->n_rows++];

	*r = (struct cost_row){.prog_fd = prog_fd, .first = first, .n = n};
	snprintf(r->name, sizeof(r->name), "%s", name);
}

static void group__bench(struct group *g, const char *name, const struct fixture *b, uint32_t first,
			 uint32_t n)
{
	group__add(g, name, fixture__prog_fd(b), first, n);
}

static double measure(const struct cost_row *row)
{
	struct frame f = udp_frame("10.0.0.1", 1000, "9.255.255.255", 2000);
	struct __sk_buff ctx = {.ifindex = (uint32_t)harness__ifindex()};
	LIBBPF_OPTS(bpf_test_run_opts, opts, .data_in = f.data, .data_size_in = (uint32_t)f.len,
		    .ctx_in = &ctx, .ctx_size_in = sizeof(ctx), .repeat = runs);
	uint32_t key = 0;
	int64_t start;

	assert_int_equal(
		bpf_map_update_elem(bpf_map__fd(driver->maps.target), &key, &row->prog_fd, BPF_ANY),
		0);
	driver->bss->first = row->first;
	driver->data->n = row->n;
	start = sample__cpu_ns();
	assert_int_equal(bpf_prog_test_run_opts(bpf_program__fd(driver->progs.drive), &opts), 0);
	return (double)(sample__cpu_ns() - start) / runs;
}

static void group__measure(const struct group *g)
{
	for (unsigned int round = 0; round <= rounds; round++)
		for (size_t i = 0; i < g->n_rows; i++) {
			double ns = measure(&g->rows[i]);

			/* The first round creates the edge counters. */
			if (round)
				sample__print(g->name, g->rows[i].name, round, ns);
		}
	fflush(stdout);
}

/* The hook's context: every arriving packet is for b. */
static const struct chaos_hook at_b = {.ident = {GROUP_B, ENDPOINT_B}, .flags = CHAOS_HOOK_FIXED};

static struct group group__begin(const char *name)
{
	struct group g = {.name = name};

	group__add(&g, "empty", bpf_program__fd(driver->progs.nothing), BASE, 1);
	return g;
}

static bool wanted(const char *group)
{
	return !only || !strcmp(only, group);
}

static void begin_recording(struct fixture *b)
{
	const struct chaos_recording rec = {.n_series = 1, .max = 64};
	uint32_t key = 0;

	assert_int_equal(
		bpf_map_update_elem(bpf_map__fd(b->skel->maps.recording), &key, &rec, BPF_ANY), 0);
}

static void passing(void)
{
	const struct chaos_hook counting = {.ident = at_b.ident,
					    .flags = CHAOS_HOOK_FIXED | CHAOS_HOOK_TRAFFIC};
	const struct fill few = {.n = 1, .actions = CHAOS_BIT_PARTITION};
	const struct fill known = {.n = 1, .no_rule = true};
	const struct fill many = {.n = 100000, .no_rule = true};
	struct group g = group__begin("run-pass");
	struct fixture idle, idle_counting, one, all, one_counting, by_address, recording,
		sent_here;

	if (!wanted(g.name))
		return;
	fill(&idle, &few, &at_b);
	fixture__arm(&idle, 0);
	fill(&idle_counting, &few, &counting);
	fixture__arm(&idle_counting, 0);
	fill(&one, &few, &at_b);
	fill(&one_counting, &few, &counting);
	fill(&by_address, &few, NULL);
	harness__bin_ns = BIN_NS;
	fill(&recording, &few, &counting);
	fill(&sent_here, &known, &counting);
	harness__bin_ns = 0;
	begin_recording(&recording);
	begin_recording(&sent_here);
	fixture__ident(&sent_here, "10.0.0.0", GROUP_C, ENDPOINT_C | CHAOS_ENDPOINT_LOCAL);
	fill(&all, &many, &at_b);
	group__bench(&g, "idle", &idle, BASE, 1);
	group__bench(&g, "idle, counting traffic", &idle_counting, BASE, 1);
	group__bench(&g, "armed, sender unknown", &one, UNKNOWN, 1);
	group__bench(&g, "armed, unknown, counting", &one_counting, UNKNOWN, 1);
	group__bench(&g, "armed, unknown, recorded", &recording, UNKNOWN, 1);
	group__bench(&g, "armed, recorded by its sender", &sent_here, BASE, 1);
	group__bench(&g, "armed, both by address", &by_address, UNKNOWN, 1);
	group__bench(&g, "armed, no rule, 1 of 100000", &all, BASE, 1);
	group__bench(&g, "armed, no rule, all 100000", &all, BASE, 100000);
	group__measure(&g);
	fixture__close(&idle);
	fixture__close(&idle_counting);
	fixture__close(&one);
	fixture__close(&one_counting);
	fixture__close(&by_address);
	fixture__close(&recording);
	fixture__close(&sent_here);
	fixture__close(&all);
}

/*
 * For each table size, adds a row with one source address and a row that cycles through all of
 * them.
 */
static void add_counts(struct group *g, struct fixture b[N_COUNTS], struct fill f)
{
	const char *what = f.by_prefix ? " prefixes" : "";
	char row[64];

	for (size_t i = 0; i < N_COUNTS; i++) {
		f.n = counts[i];
		fill(&b[i], &f, &at_b);
		snprintf(row, sizeof(row), "%u%s, from one", f.n, what);
		group__bench(g, row, &b[i], BASE + f.n / 2, 1);
		if (f.n == 1)
			continue;
		snprintf(row, sizeof(row), "%u%s, from all", f.n, what);
		group__bench(g, row, &b[i], BASE, f.n);
	}
}

/* With @prefixes, also measures lookups by prefix. */
static void by_count(const char *name, struct fill f, bool prefixes)
{
	struct group g = group__begin(name);
	struct fixture b[N_COUNTS], p[N_COUNTS];

	if (!wanted(name))
		return;
	add_counts(&g, b, f);
	if (prefixes) {
		harness__prefix_len = 32;
		f.by_prefix = true;
		add_counts(&g, p, f);
		harness__prefix_len = 0;
	}
	group__measure(&g);
	for (size_t i = 0; i < N_COUNTS && prefixes; i++)
		fixture__close(&p[i]);
	for (size_t i = 0; i < N_COUNTS; i++)
		fixture__close(&b[i]);
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	(void)state;
	switch (key) {
	case 'r':
		rounds = (unsigned int)atoi(arg);
		return 0;
	case 'n':
		runs = atoi(arg);
		return 0;
	case ARGP_KEY_ARG:
		only = arg;
		return 0;
	}
	return ARGP_ERR_UNKNOWN;
}

int main(int argc, char **argv)
{
	const struct argp_option options[] = {{"rounds", 'r', "N", 0, "slices of each row", 0},
					      {"runs", 'n', "N", 0, "packets in a slice", 0},
					      {0}};
	const struct argp argp = {options, parse, "[GROUP]", NULL, NULL, NULL, NULL};

	argp_parse(&argp, argc, argv, 0, NULL, NULL);
	assert_int_equal(harness__setup(NULL), 0);
	driver = driver_bpf__open_and_load();
	assert_non_null(driver);
	harness__fast_path = true;
	passing();
	by_count("run-keep", (struct fill){.actions = 0}, false);
	by_count("run-drop", (struct fill){.actions = CHAOS_BIT_PARTITION}, false);
	by_count("run-drop-group", (struct fill){.actions = CHAOS_BIT_PARTITION, .one_class = true},
		 true);
	driver_bpf__destroy(driver);
	return harness__teardown(NULL);
}
