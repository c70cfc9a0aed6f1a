// SPDX-License-Identifier: GPL-2.0-only
/* Who removes the pins of a killed process, and who must not. The programs are no-op stand-ins. */
#include "harness.h"

#include "inject/datapath/dataplane.h"
#include "inject/datapath/attach/dispatcher.h"
#include "inject/datapath/attach/pins.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#define RUN DP_PIN_DIR "/run"

/* Mounts a private, world-writable bpffs. */
static bool mount_bpffs(void)
{
	return !unshare(CLONE_NEWNS) && !mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) &&
	       !mount("bpf", "/sys/fs/bpf", "bpf", 0, "mode=1777");
}

/* An array of programs, pinned as those of an armed run are. */
static int begin(struct pins **ret)
{
	const struct bpf_insn pass[] = {
		{.code = BPF_ALU64 | BPF_MOV | BPF_K, .dst_reg = BPF_REG_0, .imm = -1},
		{.code = BPF_JMP | BPF_EXIT},
	};
	int prog = bpf_prog_load(BPF_PROG_TYPE_SCHED_CLS, "pass", "Dual BSD/GPL", pass, 2, NULL);
	int programs = dispatcher__open_array(&(struct attach_progs){{prog, prog}});

	assert_true(programs >= 0);
	assert_int_equal(dataplane__prepare_pin_dir(DP_PIN_DIR), 0);
	assert_int_equal(pins__open(RUN, ret, NULL), 0);
	assert_int_equal(pins__add(*ret, "programs", programs), 0);
	close(prog);
	return programs;
}

static bool is_on(int programs)
{
	uint32_t key = CHAOS_EGRESS, id;

	return !bpf_map_lookup_elem(programs, &key, &id);
}

static void count(void *arg, const char *directory)
{
	(void)directory;
	++*(unsigned int *)arg;
}

/* Two processes of one run, as when an agent is replaced before it has ended. */
static void test_two_processes(void **state)
{
	struct pins *old, *new;
	int of_old = begin(&old), of_new = begin(&new);
	unsigned int n = 0;

	(void)state;
	assert_int_equal(pins__take_over(old, count, &n), 0);
	assert_true(is_on(of_new));
	assert_int_equal(pins__take_over(new, count, &n), 1);
	assert_int_equal(n, 1);
	assert_false(is_on(of_old));
	assert_int_equal(pins__take_over(new, count, &n), 0);
	pins__close(old);
	assert_true(is_on(of_new));
	pins__close(new);
	assert_false(is_on(of_new));
	assert_int_equal(rmdir(DP_PIN_DIR), 0);
	close(of_old);
	close(of_new);
}

/* `chaos clear` ends what dead processes have left. */
static void test_clear(void **state)
{
	struct pins *p;
	int programs = begin(&p), status;
	pid_t pid = fork();

	(void)state;
	if (!pid) {
		begin(&p);
		_exit(0);
	}
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
	assert_int_equal(dataplane__clear_pins(), 1);
	assert_true(is_on(programs));
	pins__close(p);
	close(programs);
	assert_int_equal(rmdir(DP_PIN_DIR), 0);
}

/* Another user has created the directory, with symlinks to files that only root may remove. */
static void test_dir_of_others(void **state)
{
	char elsewhere[] = "/tmp/chaos-pins-XXXXXX", directory[64], file[80];
	FILE *f;

	(void)state;
	assert_non_null(mkdtemp(elsewhere));
	snprintf(directory, sizeof(directory), "%s/1", elsewhere);
	snprintf(file, sizeof(file), "%s/file", directory);
	assert_int_equal(mkdir(directory, 0700), 0);
	f = fopen(file, "w");
	assert_non_null(f);
	fclose(f);

	assert_int_equal(seteuid(65534), 0);
	assert_int_equal(mkdir(DP_PIN_DIR, 0755), 0);
	assert_int_equal(symlink(elsewhere, RUN), 0);
	assert_int_equal(seteuid(0), 0);

	assert_int_equal(dataplane__clear_pins(), 0);
	assert_int_equal(access(file, F_OK), 0);
	assert_int_equal(dataplane__prepare_pin_dir(DP_PIN_DIR), -EPERM);

	assert_int_equal(unlink(file), 0);
	assert_int_equal(rmdir(directory), 0);
	assert_int_equal(rmdir(elsewhere), 0);
	assert_int_equal(unlink(RUN), 0);
	assert_int_equal(rmdir(DP_PIN_DIR), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_two_processes),
		cmocka_unit_test(test_clear),
		cmocka_unit_test(test_dir_of_others),
	};

	if (geteuid() || !mount_bpffs()) {
		printf("1..0 # SKIP pins needs root and a bpffs\n");
		return 0;
	}
	return cmocka_run_group_tests_name("pins", tests, NULL, NULL);
}
