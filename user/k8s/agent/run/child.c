// SPDX-License-Identifier: GPL-2.0-only
/* child.c: starts, monitors and terminates the process of a run. */
#include "k8s/agent/run/child.h"

#include "inject/discover/discover.h"
#include "k8s/agent/run/work_dir.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/os/process.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/pidfd.h>
#include <sys/stat.h>
#include <sys/wait.h>

struct agent_child {
	pid_t pid;
	int pidfd;
	bool exited;
	int status;
	unsigned long oom_kills; /* the host's count when the child started */
	char *directory;
	char live[40], log[40]; /* file names in @directory */
	struct stat last;	/* of the state file */
};

/* The number of OOM kills on this host, including those for the limit of a cgroup. */
static unsigned long count_oom_kills(void)
{
	_cleanup_fclose_ FILE *f = fopen("/proc/vmstat", "re");
	unsigned long n = 0;
	char line[100];

	while (f && fgets(line, sizeof(line), f))
		if (sscanf(line, "oom_kill %lu", &n) == 1)
			break;
	return n;
}

bool child__oom_killed(const struct agent_child *c)
{
	return count_oom_kills() != c->oom_kills;
}

/* The OOM killer should pick a run rather than the agent. Uses only system calls. */
static void raise_oom_score(void)
{
	static const char score[] = "500";
	int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);

	if (fd >= 0)
		(void)!write(fd, score, strlen(score));
}

/* Returns the pid of the run's process, or a negative errno. */
static pid_t spawn(const struct child_spec *s, const char *const *argv, int log, int secrets)
{
	/*
	 * The signal that the child gets when the agent dies. SIGTERM lets it clean up. With pinned
	 * faults it is SIGKILL, because a clean-up would end them. (With tcx the kernel detaches
	 * the programs in either case.) The child also sets this itself (--with-parent), since exec
	 * clears it if the process gains capabilities.
	 */
	pid_t pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS,
		.death_signal = s->pins ? SIGKILL : SIGTERM,
		.stdio = FORK_STDIO(FORK_DEV_NULL, log, log),
		.failure_status = 127,
	});

	if (pid)
		return pid;
	/* Only async-signal-safe calls are allowed until exec. */
	raise_oom_score();
	if (secrets >= 0 && fcntl(secrets, F_SETFD, 0) < 0)
		_exit(127);
	execv(s->exe, (char *const *)argv);
	_exit(127);
}

enum { ARGS_MAX = 24 };

static void write_pid_file(const struct agent_child *c)
{
	char text[64];

	snprintf(text, sizeof(text), "%d %" PRIu64 "\n", c->pid, discover__start_time(c->pid));
	work_dir__write(c->directory, "pid", text, NULL);
}

/* Returns a close-on-exec memfd. */
static int write_secrets(const json_t *secrets)
{
	_cleanup_close_ int fd = memfd_create("secrets", MFD_CLOEXEC);

	if (fd < 0)
		return -errno;
	if (json_dumpfd(secrets, fd, JSON_COMPACT) < 0 || lseek(fd, 0, SEEK_SET) < 0)
		return -EIO;
	return TAKE_FD(fd);
}

int child__start(const struct child_spec *s, struct agent_child **ret, struct error *err)
{
	struct agent_child *c = xcalloc(1, sizeof(*c));
	char start[32] = "members", parent[16], secrets_fd[16], out[40];
	_cleanup_free_ char *log_path = NULL, *out_path = NULL, *live = NULL,
			    *members = work_dir__path(s->directory, "members.json"),
			    *file = work_dir__path(s->directory, "experiment.yaml");
	_cleanup_close_ int log = -1, secrets = s->secrets ? write_secrets(s->secrets) : -1;
	pid_t agent = getpid();
	size_t n;

	c->pidfd = -1;
	c->oom_kills = count_oom_kills();
	c->directory = xstrdup(s->directory);
	snprintf(out, sizeof(out), "segment-%u", s->segment);
	snprintf(c->live, sizeof(c->live), "%s.json", out);
	snprintf(c->log, sizeof(c->log), "%s.log", out);
	out_path = work_dir__path(s->directory, out);
	live = work_dir__path(s->directory, c->live);
	log_path = work_dir__path(s->directory, c->log);
	if (s->start_at_ns)
		snprintf(start, sizeof(start), "%" PRId64, s->start_at_ns);
	snprintf(parent, sizeof(parent), "%d", agent);
	snprintf(secrets_fd, sizeof(secrets_fd), "%d", secrets);
	log = open(log_path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (log >= 0) {
		const char *argv[ARGS_MAX] = {
			"chaos",       "run",		"--out",  out_path, "--start-at", start,
			"--members",   members,		"--live", live,	    "--node",	  s->node,
			"--no-report", "--with-parent", parent,	  file};

		for (n = 0; argv[n];)
			n++;
		if (s->pins) {
			argv[n++] = "--pins";
			argv[n++] = s->pins;
		}
		if (s->expedite_rcu)
			argv[n++] = "--rcu-expedited=on";
		if (secrets >= 0) {
			argv[n++] = "--secrets";
			argv[n++] = secrets_fd;
		}
		c->pid = spawn(s, argv, log, secrets);
		if (c->pid > 0)
			c->pidfd = pidfd_open(c->pid, 0);
	}
	if (c->pidfd < 0) {
		int r = c->pid < 0 ? c->pid : -errno;

		child__free(c);
		return err__set(err, r, "%s: %s", log_path, strerror(-r));
	}
	write_pid_file(c);
	*ret = c;
	return 0;
}

int child__fd(const struct agent_child *c)
{
	return c->pidfd;
}

void child__terminate(struct agent_child *c, bool now)
{
	if (!c->exited)
		kill(c->pid, now ? SIGKILL : SIGTERM);
}

bool child__has_exited(struct agent_child *c, int *ret_status)
{
	if (!c->exited && waitpid(c->pid, &c->status, WNOHANG) == c->pid)
		c->exited = true;
	if (c->exited)
		*ret_status = c->status;
	return c->exited;
}

/* An estimate for its probes and clients. With 200 probes, each process used 1.3 MiB. */
static size_t workers_memory(pid_t pid)
{
	_cleanup_fclose_ FILE *f = NULL;
	char path[60];
	size_t n = 0;
	pid_t worker;

	snprintf(path, sizeof(path), "/proc/%d/task/%d/children", pid, pid);
	f = fopen(path, "re");
	while (f && fscanf(f, "%d", &worker) == 1)
		n++;
	return n * (1300 << 10);
}

size_t child__memory(const struct agent_child *c)
{
	_cleanup_fclose_ FILE *f = NULL;
	unsigned long resident, shared;
	char path[40];

	snprintf(path, sizeof(path), "/proc/%d/statm", c->pid);
	f = fopen(path, "re");
	if (!f || fscanf(f, "%*u %lu %lu", &resident, &shared) != 2 || resident < shared)
		return 0;
	return (resident - shared) * (size_t)sysconf(_SC_PAGESIZE) + workers_memory(c->pid);
}

json_t *child__read_state(struct agent_child *c)
{
	_cleanup_free_ char *path = work_dir__path(c->directory, c->live);
	struct stat st;

	if (stat(path, &st) < 0)
		return NULL;
	if (st.st_ino == c->last.st_ino && st.st_size == c->last.st_size &&
	    st.st_mtim.tv_sec == c->last.st_mtim.tv_sec &&
	    st.st_mtim.tv_nsec == c->last.st_mtim.tv_nsec)
		return NULL;
	c->last = st;
	return work_dir__read_json(c->directory, c->live);
}

const char *child__last_output(const struct agent_child *c, char *buf, size_t size)
{
	_cleanup_free_ char *path = work_dir__path(c->directory, c->log);

	file__last_line(path, buf, size);
	/* The string goes into JSON and to terminals, so unprintable bytes are replaced. */
	for (char *s = buf; *s; s++)
		if ((unsigned char)*s >= 0x7f || (unsigned char)*s < ' ')
			*s = '?';
	return buf;
}

void child__free(struct agent_child *c)
{
	if (!c)
		return;
	if (c->pid > 0 && !c->exited) {
		kill(c->pid, SIGKILL);
		TEMP_FAILURE_RETRY(waitpid(c->pid, &c->status, 0));
	}
	safe_close(c->pidfd);
	free(c->directory);
	free(c);
}

bool child__signal_orphan(const char *directory, bool now)
{
	_cleanup_free_ char *path = work_dir__path(directory, "pid");
	_cleanup_fclose_ FILE *f = fopen(path, "re");
	_cleanup_close_ int fd = -1;
	uint64_t start;
	pid_t pid;

	if (!f || fscanf(f, "%d %" SCNu64, &pid, &start) != 2 || pid <= 1)
		return false;
	fd = discover_process__open(pid, start);
	if (fd < 0)
		return false;
	pidfd_send_signal(fd, now ? SIGKILL : SIGTERM, NULL, 0);
	return true;
}
