// SPDX-License-Identifier: GPL-2.0-only
/*
 * owners [-r ROUNDS]: the overhead of socket owner tracking on socket creation and fork, and the
 * cost of a scan. It measures this thread's CPU time, which includes the programs.
 */
#include "inject/datapath/owners/owners.h"
#include "lib/cleanup.h"

#include "owner.skel.h"
#include "sample.h"

#include <argp.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>

enum { SOCKETS = 10000, N_CREATED = 20000, N_FORKS = 200, SCANS = 10 };

static unsigned int rounds = 15;

struct owners_bench {
	struct owner_bpf *skel;
	struct owner_maps maps;
	struct owners *o;
};

static void die(const char *what)
{
	fprintf(stderr, "owners: %s\n", what);
	exit(1);
}

static void rig__load(struct owners_bench *rig)
{
	rig->skel = owner_bpf__open_and_load();
	if (!rig->skel) {
		/* The kernel has no task_file iterator. */
		rig->skel = owner_bpf__open();
		if (!rig->skel)
			die("cannot open the programs");
		bpf_program__set_autoload(rig->skel->progs.owner_scan, false);
		bpf_program__set_autoload(rig->skel->progs.owner_tcp, false);
		bpf_program__set_autoload(rig->skel->progs.owner_udp, false);
		if (owner_bpf__load(rig->skel))
			die("cannot load the programs");
	}
	rig->maps = (struct owner_maps){
		.sockets = bpf_map__fd(rig->skel->maps.sockets),
		.open_sockets = bpf_map__fd(rig->skel->maps.open_sockets),
		.processes = bpf_map__fd(rig->skel->maps.processes),
		.cgroups = bpf_map__fd(rig->skel->maps.cgroups),
		.control = mmap(NULL, (size_t)sysconf(_SC_PAGESIZE), PROT_READ | PROT_WRITE,
				MAP_SHARED, bpf_map__fd(rig->skel->maps.control), 0),
	};
	if (rig->maps.control == MAP_FAILED)
		die("cannot map the controls into memory");
}

static bool rig__can_scan(const struct owners_bench *rig)
{
	return bpf_program__fd(rig->skel->progs.owner_scan) >= 0;
}

static int dup_prog_fd(const struct bpf_program *p)
{
	int fd = bpf_program__fd(p);

	return fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 3);
}

static void rig__attach(struct owners_bench *rig, bool by_kernel)
{
	const struct owner_progs progs = {
		.created = dup_prog_fd(rig->skel->progs.owner_created),
		.fork = dup_prog_fd(rig->skel->progs.owner_fork),
		.exit = dup_prog_fd(rig->skel->progs.owner_exit),
		.scan = by_kernel ? dup_prog_fd(rig->skel->progs.owner_scan) : -1,
		.tcp = by_kernel ? dup_prog_fd(rig->skel->progs.owner_tcp) : -1,
		.udp = by_kernel ? dup_prog_fd(rig->skel->progs.owner_udp) : -1};
	const struct owner_process self = {.pid = getpid(), .owner = 1, .inherited_owner = 1};
	struct error err = {0};

	if (owners__open(&rig->maps, &progs, &rig->o, &err) ||
	    owners__set(rig->o, &self, 1, NULL, 0, UINT64_MAX, &err))
		die(err.msg);
}

static void rig__detach(struct owners_bench *rig)
{
	owners__close(rig->o);
	rig->o = NULL;
}

/* ---- measurements ---- */

static double make_sockets(void)
{
	int64_t start = sample__cpu_ns();

	for (int i = 0; i < N_CREATED; i++)
		close(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
	return (double)(sample__cpu_ns() - start) / N_CREATED;
}

/* Measures fork() and wait() in the parent. */
static double make_processes(void)
{
	int64_t start = sample__cpu_ns();

	for (int i = 0; i < N_FORKS; i++) {
		pid_t pid = fork();

		if (!pid)
			_exit(0);
		if (pid < 0 || waitpid(pid, NULL, 0) != pid)
			die("cannot make a process");
	}
	return (double)(sample__cpu_ns() - start) / N_FORKS / 1e3;
}

static double time_scan(const struct owners_bench *rig)
{
	int64_t start = sample__cpu_ns();
	struct error err = {0};

	for (int i = 0; i < SCANS; i++)
		if (owners__scan(rig->o, &err))
			die(err.msg);
	return (double)(sample__cpu_ns() - start) / SCANS / 1e6;
}

static void open_sockets(int *fds, int n)
{
	for (int i = 0; i < n; i++)
		if ((fds[i] = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)) < 0)
			die("cannot hold so many sockets: raise the limit of open files");
}

static void close_sockets(const int *fds, int n)
{
	for (int i = 0; i < n; i++)
		close(fds[i]);
}

static void measure(struct owners_bench *rig, unsigned int round)
{
	static int fds[SOCKETS];

	sample__print("owner-make", "bare", round, make_sockets());
	sample__print("owner-fork", "bare", round, make_processes());
	rig__attach(rig, true);
	sample__print("owner-make", "chaos: its owner is noted", round, make_sockets());
	sample__print("owner-fork", "chaos: it inherits its owner", round, make_processes());
	if (rig__can_scan(rig)) {
		sample__print("owner-scan", "by BPF, no more sockets", round, time_scan(rig));
		open_sockets(fds, SOCKETS);
		sample__print("owner-scan", "by BPF, 10000 sockets more", round, time_scan(rig));
		close_sockets(fds, SOCKETS);
	}
	rig__detach(rig);
	open_sockets(fds, SOCKETS);
	rig__attach(rig, false);
	sample__print("owner-scan", "by pidfd_getfd(), 10000 sockets", round, time_scan(rig));
	rig__detach(rig);
	close_sockets(fds, SOCKETS);
	fflush(stdout);
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	(void)state;
	if (key != 'r')
		return ARGP_ERR_UNKNOWN;
	rounds = (unsigned int)atoi(arg);
	return 0;
}

int main(int argc, char **argv)
{
	const struct argp_option options[] = {{"rounds", 'r', "N", 0, "slices of each row", 0},
					      {0}};
	const struct argp argp = {options, parse, NULL, NULL, NULL, NULL, NULL};
	struct rlimit l = {0};
	struct owners_bench rig = {0};

	argp_parse(&argp, argc, argv, 0, NULL, NULL);
	getrlimit(RLIMIT_NOFILE, &l);
	if (l.rlim_cur < SOCKETS + 64 && l.rlim_max >= SOCKETS + 64)
		l.rlim_cur = SOCKETS + 64;
	setrlimit(RLIMIT_NOFILE, &l);
	rig__load(&rig);
	for (unsigned int round = 1; round <= rounds; round++)
		measure(&rig, round);
	munmap(rig.maps.control, (size_t)sysconf(_SC_PAGESIZE));
	owner_bpf__destroy(rig.skel);
	return 0;
}
