// SPDX-License-Identifier: GPL-2.0-only
/*
 * Compares the programs' verifier complexity with complexity.baseline, so that a regression shows
 * here before an older kernel rejects the program. It reads the verifier log, because bpf_prog_info
 * has the count only since Linux 5.16.
 */
#include "harness.h"
#include "owner.skel.h"
#include "traffic.skel.h"

#include <bpf/btf.h>

enum { LOG_STATS = 4, LOG_SIZE = 1 << 16, PROGRAMS_MAX = 8, BIN_NS = 10000000, SNAPLEN = 256 };

static unsigned int baseline_of(const char *program)
{
	FILE *f = fopen("tests/bpf/complexity.baseline", "re");
	unsigned int insns = 0, n;
	char line[256], name[64];

	if (!f)
		fail_msg("tests/bpf/complexity.baseline: run from the top of the tree");
	while (fgets(line, sizeof(line), f))
		if (sscanf(line, "%63s %u", name, &n) == 2 && !strcmp(name, program))
			insns = n;
	fclose(f);
	return insns;
}

static unsigned int processed(const char *log)
{
	/* With global functions 5.x to 7.x give the sum in the last such line. */
	const char *at = strstr(log, "processed "), *next;
	unsigned int insns = 0;

	while (at && (next = strstr(at + 1, "\nprocessed ")))
		at = next + 1;
	if (!at || sscanf(at, "processed %u insns", &insns) != 1)
		fail_msg("no statistics in the verifier's log: %.200s", log);
	return insns;
}

/* Enables verifier statistics for the programs of @obj. Returns their number. */
static size_t request_logs(struct bpf_object *obj, char *logs[PROGRAMS_MAX])
{
	struct bpf_program *prog;
	size_t n = 0;

	bpf_object__for_each_program(prog, obj)
	{
		assert_true(n < PROGRAMS_MAX);
		logs[n] = calloc(1, LOG_SIZE);
		assert_non_null(logs[n]);
		bpf_program__set_log_level(prog, LOG_STATS);
		bpf_program__set_log_buf(prog, logs[n++], LOG_SIZE);
	}
	return n;
}

static void compare(struct bpf_object *obj, char *logs[PROGRAMS_MAX])
{
	struct bpf_program *prog;
	size_t n = 0;

	bpf_object__for_each_program(prog, obj)
	{
		if (!bpf_program__autoload(prog)) {
			free(logs[n++]);
			continue;
		}
		unsigned int base = baseline_of(bpf_program__name(prog)), now = processed(logs[n]);

		free(logs[n++]);
		print_message("# %s: %u verified instructions, baseline %u\n",
			      bpf_program__name(prog), now, base);
		if (!base)
			fail_msg("complexity.baseline has no %s", bpf_program__name(prog));
		if (now > base + base * 4 / 10)
			fail_msg("%s: %u verified instructions, baseline %u",
				 bpf_program__name(prog), now, base);
	}
}

/* Prints the end of the verifier log of each rejected program. */
static void must_load(int r, struct bpf_object *obj, char *logs[PROGRAMS_MAX])
{
	struct bpf_program *prog;
	size_t n = 0;

	if (!r)
		return;
	bpf_object__for_each_program(prog, obj)
	{
		size_t len = strlen(logs[n]);

		print_message("# %s: %s\n", bpf_program__name(prog),
			      logs[n] + (len > 1500 ? len - 1500 : 0));
		n++;
	}
	fail_msg("the programs do not load: %s", strerror(-r));
}

static void test_hooks(void **state)
{
	struct chaos_bpf *skel = chaos_bpf__open();
	char *logs[PROGRAMS_MAX];

	(void)state;
	assert_non_null(skel);
	/* Enable owners, traffic recording and capture, which gives the longest path. */
	skel->rodata->constants.have_open_sockets =
		libbpf_probe_bpf_helper(BPF_PROG_TYPE_SCHED_CLS, BPF_FUNC_check_mtu, NULL) > 0;
	skel->rodata->constants.traffic_bin_ns = BIN_NS;
	skel->rodata->constants.capture_snaplen = SNAPLEN;
	assert_int_equal(request_logs(skel->obj, logs), 1);
	must_load(chaos_bpf__load(skel), skel->obj, logs);
	compare(skel->obj, logs);
	chaos_bpf__destroy(skel);
}

static void test_line(void **state)
{
	struct delay_line_bpf *line = delay_line_bpf__open();
	char *logs[PROGRAMS_MAX];

	(void)state;
	assert_non_null(line);
	line->rodata->constants.traffic_bin_ns = BIN_NS;
	line->rodata->constants.capture_snaplen = SNAPLEN;
	assert_int_equal(request_logs(line->obj, logs), 4);
	must_load(delay_line_bpf__load(line), line->obj, logs);
	compare(line->obj, logs);
	delay_line_bpf__destroy(line);
}

static bool kernel_has(const char *name, unsigned int kind)
{
	struct btf *btf = btf__load_vmlinux_btf();
	bool has = btf && btf__find_by_name_kind(btf, name, kind) > 0;

	btf__free(btf);
	return has;
}

static int load_owner(bool scan, char *logs[PROGRAMS_MAX], struct owner_bpf **ret)
{
	struct owner_bpf *owner = owner_bpf__open();
	int r;

	assert_non_null(owner);
	assert_int_equal(request_logs(owner->obj, logs), 6);
	bpf_program__set_autoload(owner->progs.owner_scan, scan);
	bpf_program__set_autoload(owner->progs.owner_tcp, scan);
	bpf_program__set_autoload(owner->progs.owner_udp, scan);
	r = owner_bpf__load(owner);
	*ret = owner;
	return r;
}

/* Linux 5.10 has no bpf_sock_from_file(), so the socket iterators are left out there. */
static void test_owner(void **state)
{
	struct owner_bpf *owner;
	char *logs[PROGRAMS_MAX];

	(void)state;
	if (load_owner(true, logs, &owner)) {
		/* Linux 6.18 rejected them for a while, and the fallback scan hid that. */
		assert_false(kernel_has("bpf_sock_from_file", BTF_KIND_FUNC));
		for (size_t i = 0; i < 6; i++)
			free(logs[i]);
		owner_bpf__destroy(owner);
		assert_int_equal(load_owner(false, logs, &owner), 0);
	}
	compare(owner->obj, logs);
	owner_bpf__destroy(owner);
}

static int load_traffic(bool drops, bool resets, char *logs[PROGRAMS_MAX], struct traffic_bpf **ret)
{
	struct traffic_bpf *t = traffic_bpf__open();

	assert_non_null(t);
	assert_int_equal(request_logs(t->obj, logs), 5);
	bpf_program__set_autoload(t->progs.traffic_drop, drops);
	bpf_program__set_autoload(t->progs.traffic_reset, resets);
	*ret = t;
	return traffic_bpf__load(t);
}

/* Before Linux 5.17 there is no reason for a drop, before 6.10 none for a reset. */
static void test_traffic(void **state)
{
	struct traffic_bpf *t;
	char *logs[PROGRAMS_MAX];

	(void)state;
	assert_int_equal(load_traffic(kernel_has("skb_drop_reason", BTF_KIND_ENUM),
				      kernel_has("sk_rst_reason", BTF_KIND_ENUM), logs, &t),
			 0);
	compare(t->obj, logs);
	traffic_bpf__destroy(t);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_hooks),
		bpf_test(test_line),
		bpf_test(test_owner),
		bpf_test(test_traffic),
	};

	return harness__main("complexity", tests, sizeof(tests) / sizeof(tests[0]));
}
