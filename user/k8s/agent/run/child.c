// SPDX-License-Identifier: GPL-2.0-only
/* child.c: starts, monitors and terminates the process of a run. */
#include "k8s/agent/run/child.h"

#include "k8s/agent/run/work_dir.h"
#include "lib/cleanup.h"
#include "lib/file.h"

#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/stat.h>

struct agent_child {
	struct launcher *launcher;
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

int child__start(const struct child_spec *s, struct agent_child **ret, struct error *err)
{
	_cleanup_free_ char *secrets = s->secrets ? json_dumps(s->secrets, JSON_COMPACT) : NULL;
	struct agent_child *c = xcalloc(1, sizeof(*c));

	c->launcher = s->launcher;
	c->oom_kills = count_oom_kills();
	c->directory = xstrdup(s->directory);
	snprintf(c->live, sizeof(c->live), "segment-%u.json", s->segment);
	snprintf(c->log, sizeof(c->log), "segment-%u.log", s->segment);
	c->pid = launcher__start(s->launcher, s->uid, s->segment, s->start_at_ns, secrets);
	c->pidfd = c->pid > 0 ? pidfd_open(c->pid, 0) : -1;
	if (c->pidfd < 0) {
		int r = c->pid < 0 ? c->pid : -errno;

		child__free(c);
		return err__set(err, r, "%s: %s", s->directory, strerror(-r));
	}
	*ret = c;
	return 0;
}

pid_t child__pid(const struct agent_child *c)
{
	return c->pid;
}

int child__fd(const struct agent_child *c)
{
	return c->pidfd;
}

void child__terminate(struct agent_child *c, bool force)
{
	if (!c->exited)
		launcher__signal(c->launcher, c->pid, force);
}

/* If the launcher has exited, the child has got its parent-death signal. */
static void reap(struct agent_child *c)
{
	const int status = launcher__reap(c->launcher, c->pid);

	c->status = status < 0 ? SIGKILL : status;
	c->exited = true;
}

bool child__has_exited(struct agent_child *c, int *ret_status)
{
	if (!c->exited && poll(&(struct pollfd){.fd = c->pidfd, .events = POLLIN}, 1, 0) > 0)
		reap(c);
	if (c->exited)
		*ret_status = c->status;
	return c->exited;
}

static size_t anonymous_memory(pid_t pid)
{
	const int64_t kib = file__process_status(pid, "\nRssAnon:");

	return kib > 0 ? (size_t)kib << 10 : 0;
}

/* A fork shares the pages of its parent, so only its growth is counted. */
size_t child__memory(const struct agent_child *c)
{
	const size_t own = anonymous_memory(c->pid);
	_cleanup_fclose_ FILE *f = NULL;
	size_t sum = own;
	char path[60];
	pid_t worker;

	snprintf(path, sizeof(path), "/proc/%d/task/%d/children", c->pid, c->pid);
	f = fopen(path, "re");
	while (f && fscanf(f, "%d", &worker) == 1) {
		const size_t bytes = anonymous_memory(worker);

		sum += bytes > own ? bytes - own : 0;
	}
	return sum;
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
		child__terminate(c, true);
		reap(c);
	}
	safe_close(c->pidfd);
	free(c->directory);
	free(c);
}
