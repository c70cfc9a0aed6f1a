// SPDX-License-Identifier: GPL-2.0-only
/*
 * The promises of chaos/docs/security.md, as a table of actions and the sandboxes that allow them.
 * Every action is first run without a sandbox, so that a denial proves something.
 * test_worker.c has the attacks of a client on its parent.
 */
#include "lib/cleanup.h"
#include "lib/os/privilege.h"
#include "lib/os/process.h"
#include "lib/os/sandbox.h"

#include "unit/unit.h"

#include <fcntl.h>
#include <linux/bpf.h>
#include <linux/netlink.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <pty.h>
#include <pwd.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <sys/xattr.h>

enum { NONE = 0, ANALYSIS = 1, READONLY = 2, CLIENT = 4, SERVER = 8, AGENT = 16, ALL = 31 };

/* The test's directory, which everybody may write, holds the run directory and other files. */
static char top[] = "/tmp/test_sandbox.XXXXXX";
static struct sockaddr_un stream_addr, dgram_addr, abstract_addr;
static int listener, inherited_dgram, inherited_tcp, terminal, victim_pid, capless_root_pid;

static bool connects(int fd, const struct sockaddr_un *to)
{
	return !connect(fd, (const struct sockaddr *)to, sizeof(*to));
}

static bool sends_to(int fd)
{
	struct iovec iov = {(char *)"x", 1};
	struct mmsghdr m = {{.msg_name = &dgram_addr,
			     .msg_namelen = sizeof(dgram_addr),
			     .msg_iov = &iov,
			     .msg_iovlen = 1}};

	return sendto(fd, "x", 1, MSG_DONTWAIT, (struct sockaddr *)&dgram_addr,
		      sizeof(dgram_addr)) == 1 ||
	       sendmsg(fd, &m.msg_hdr, MSG_DONTWAIT) == 1 ||
	       sendmmsg(fd, &m, 1, MSG_DONTWAIT) == 1 || connects(fd, &dgram_addr);
}

static bool unix_stream(void)
{
	return connects(socket(AF_UNIX, SOCK_STREAM, 0), &stream_addr);
}

static bool unix_abstract(void)
{
	return connects(socket(AF_UNIX, SOCK_STREAM, 0), &abstract_addr);
}

/* For Unix sockets, SOCK_RAW is another name for SOCK_DGRAM. */
static bool unix_dgram_pair(void)
{
	int p[2];

	return (!socketpair(AF_UNIX, SOCK_DGRAM, 0, p) && sends_to(p[0])) ||
	       (!socketpair(AF_UNIX, SOCK_RAW, 0, p) && sends_to(p[0]));
}

static bool unix_dgram_stdin(void)
{
	return sends_to(STDIN_FILENO);
}

/* A stream pair must lead nowhere else even after its peer has closed. */
static bool stream_pair(void)
{
	int p[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, p))
		return false;
	close(p[1]);
	return !connects(p[0], &stream_addr) && !sends_to(p[0]);
}

static bool tcp(void)
{
	return socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, IPPROTO_TCP) >= 0;
}

static bool udp(void)
{
	return socket(AF_INET, SOCK_DGRAM, 0) >= 0;
}

static bool netlink_to_processes(void)
{
	return socket(AF_NETLINK, SOCK_RAW, NETLINK_USERSOCK) >= 0;
}

static bool netlink_routes(void)
{
	return socket(AF_NETLINK, SOCK_RAW, NETLINK_ROUTE) >= 0;
}

/* TCP Fast Open connects without connect(). Any error but that of the filter comes from TCP. */
static bool connect_by_sending(void)
{
	struct sockaddr_in to = {AF_INET, htons(9), {htonl(INADDR_LOOPBACK)}};
	const struct msghdr m = {.msg_name = &to, .msg_namelen = sizeof(to)};
	const int flags = MSG_FASTOPEN | MSG_DONTWAIT | MSG_NOSIGNAL;

	if (sendto(inherited_tcp, "x", 1, flags, (struct sockaddr *)&to, sizeof(to)) >= 0 ||
	    errno != EPERM)
		return true;
	return sendmsg(inherited_tcp, &m, flags) >= 0 || errno != EPERM;
}

static bool listen_tcp(void)
{
	return !listen(socket(AF_INET, SOCK_STREAM, 0), 1);
}

static bool accept_inherited(void)
{
	return accept(listener, NULL, NULL) >= 0 || errno == EAGAIN;
}

static bool name_lookup(void)
{
	struct addrinfo *list;

	return !getaddrinfo("localhost", "80", NULL, &list) && getpwuid(0);
}

static void *thread_main(void *arg)
{
	return arg;
}

static bool thread(void)
{
	pthread_t t;

	return !pthread_create(&t, NULL, thread_main, NULL) && !pthread_join(t, NULL);
}

static bool child_process(void)
{
	pid_t pid = process__fork(&(struct fork_options){.death_signal = SIGKILL});
	int status;

	if (!pid)
		_exit(nice(1) < 0);
	return pid > 0 && waitpid(pid, &status, 0) == pid && !status;
}

static bool execute(void)
{
	return !execl("/bin/true", "true", NULL);
}

static bool signal_other(void)
{
	return !kill(victim_pid, 0) || !syscall(SYS_tgkill, victim_pid, victim_pid, 0);
}

/* The child exits by itself when the pipe is closed. */
static bool kill_child(void)
{
	int p[2];
	const pid_t pid = pipe(p) ? -1 : process__fork(&(struct fork_options){0});

	if (!pid)
		_exit(close(p[1]) || read(p[0], p, 1));
	return pid > 0 && !kill(pid, SIGKILL);
}

static bool kill_root(void)
{
	return !kill(capless_root_pid, SIGKILL);
}

static bool open_memory_of_root(void)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/mem", capless_root_pid);

	return open(path, O_RDWR) >= 0;
}

static bool create_link(void)
{
	const bool created = !symlink("/etc/passwd", "run/b") || !mkfifo("run/b", 0600) ||
			     (creat("run/a", 0600) >= 0 && !link("run/a", "run/b"));

	unlink("run/a");
	unlink("run/b");
	return created;
}

static bool trace(void)
{
	return !ptrace(PTRACE_SEIZE, victim_pid, NULL, NULL);
}

static bool outlive_parent(void)
{
	return !prctl(PR_SET_PDEATHSIG, 0);
}

static bool new_namespace(void)
{
	long pid = syscall(SYS_clone, CLONE_NEWUSER | SIGCHLD, 0, 0, 0, 0);

	if (!pid)
		_exit(0);
	return pid > 0 || !unshare(CLONE_NEWUSER);
}

/* The kernel checks the descriptor before any capability, so only the filter gives EPERM. */
static bool enter_namespace(void)
{
	return setns(-1, CLONE_NEWNET) < 0 && errno == EBADF;
}

static bool bpf_map(void)
{
	union bpf_attr map = {
		.map_type = BPF_MAP_TYPE_ARRAY, .key_size = 4, .value_size = 4, .max_entries = 1};

	return syscall(SYS_bpf, BPF_MAP_CREATE, &map, sizeof(map)) >= 0;
}

static bool type_into_terminal(void)
{
	return !ioctl(terminal, TIOCSTI, "x");
}

static bool reconfigure_terminal(void)
{
	struct termios t;

	return !tcgetattr(terminal, &t) && !tcsetattr(terminal, TCSANOW, &t);
}

static bool detect_terminal(void)
{
	return isatty(terminal);
}

static bool write_run_dir(void)
{
	return open("run/a", O_WRONLY | O_CREAT, 0600) >= 0 && !rename("run/a", "run/b") &&
	       !unlink("run/b");
}

static bool write_elsewhere(void)
{
	return open("other", O_WRONLY) >= 0 || !truncate("other", 0) ||
	       (!mkdir("new", 0700) && !rmdir("new"));
}

static bool read_elsewhere(void)
{
	return open("other", O_RDONLY) >= 0;
}

static bool read_system_file(void)
{
	return open("/etc/passwd", O_RDONLY) >= 0;
}

static bool change_metadata(void)
{
	return !chmod("other", 0666) || !chown("other", (uid_t)-1, getegid()) ||
	       !utimensat(AT_FDCWD, "other", NULL, 0) || !setxattr("other", "user.x", "", 0, 0);
}

#define ACTION(fn, ...)              \
	{                            \
#fn, fn, __VA_ARGS__ \
	}

static const struct sandbox_action {
	const char *name;
	bool (*succeeds)(void);
	unsigned int allowed_in;
	bool optional; /* the host may forbid it even without a sandbox */
	bool needs_landlock, needs_root;
} actions[] = {
	ACTION(unix_stream, NONE),
	ACTION(unix_abstract, NONE),
	ACTION(unix_dgram_pair, NONE),
	/* The server is started without such a socket, so its filter need not forbid this. */
	ACTION(unix_dgram_stdin, SERVER),
	ACTION(stream_pair, CLIENT | ANALYSIS | AGENT),
	ACTION(tcp, CLIENT | AGENT),
	ACTION(udp, CLIENT | AGENT),
	ACTION(netlink_to_processes, NONE),
	ACTION(netlink_routes, CLIENT | AGENT),
	ACTION(connect_by_sending, CLIENT | AGENT),
	ACTION(listen_tcp, NONE),
	ACTION(accept_inherited, SERVER | AGENT),
	ACTION(name_lookup, ALL),
	ACTION(thread, ANALYSIS | CLIENT | SERVER | AGENT),
	ACTION(child_process, ANALYSIS | SERVER | AGENT),
	ACTION(kill_child, AGENT),
	ACTION(execute, NONE),
	ACTION(signal_other, NONE),
	ACTION(trace, NONE, .optional = true),
	ACTION(kill_root, NONE, .needs_root = true),
	ACTION(open_memory_of_root, NONE, .optional = true, .needs_root = true),
	ACTION(outlive_parent, NONE),
	ACTION(new_namespace, NONE, .optional = true),
	ACTION(enter_namespace, NONE),
	ACTION(bpf_map, NONE, .optional = true),
	ACTION(type_into_terminal, NONE, .optional = true),
	ACTION(reconfigure_terminal, NONE),
	ACTION(detect_terminal, ALL),
	ACTION(write_run_dir, ANALYSIS | AGENT),
	ACTION(create_link, NONE),
	ACTION(write_elsewhere, NONE, .needs_landlock = true),
	ACTION(read_elsewhere, ANALYSIS | READONLY | SERVER, .needs_landlock = true),
	ACTION(read_system_file, ALL),
	ACTION(change_metadata, NONE),
};

static int enter(unsigned int sandbox)
{
	switch (sandbox) {
	case ANALYSIS:
		return sandbox__enter((const char *[]){"run"}, 1);
	case READONLY:
		return sandbox__enter_readonly();
	case CLIENT:
		return sandbox__enter_client();
	case SERVER:
		return sandbox__enter_server();
	case AGENT:
		return sandbox__enter_agent("run", NULL, 0);
	default:
		return 0;
	}
}

/* A process like that of a pod which runs as root without capabilities. */
static pid_t start_unprivileged(void)
{
	const pid_t pid = process__fork(&(struct fork_options){.death_signal = SIGKILL});

	if (!pid)
		_exit(privilege__drop(0) || raise(SIGSTOP));
	assert_int_equal(waitpid(pid, NULL, WUNTRACED), pid);
	return pid;
}

static bool succeeds_in(unsigned int sandbox, bool (*succeeds)(void))
{
	pid_t pid;
	int status;

	capless_root_pid = start_unprivileged();
	pid = process__fork(&(struct fork_options){
		.flags = FORK_NEW_SESSION,
		.stdio = FORK_STDIO(inherited_dgram, STDOUT_FILENO, STDERR_FILENO),
	});
	if (!pid) {
		ioctl(terminal, TIOCSCTTY, 0);
		_exit(chdir(top) || enter(sandbox) ? 2 : !succeeds());
	}
	assert_int_equal(waitpid(pid, &status, 0), pid);
	kill(capless_root_pid, SIGKILL);
	waitpid(capless_root_pid, NULL, 0);
	assert_true(WIFEXITED(status));
	assert_in_range(WEXITSTATUS(status), 0, 1);
	return !status;
}

static bool has_landlock(void)
{
	return syscall(SYS_landlock_create_ruleset, NULL, 0, 1) > 0;
}

/* A denial proves nothing if the host lacks or forbids the action, which must show as a skip. */
static void test_no_action_is_omitted(void **state)
{
	if (!has_landlock() || geteuid())
		skip();
	for (const struct sandbox_action *a = actions; a < actions + ARRAY_SIZE(actions); a++)
		if (a->optional && !succeeds_in(NONE, a->succeeds)) {
			print_message("# this host forbids %s\n", a->name);
			skip();
		}
}

static void check_sandbox(unsigned int sandbox)
{
	const bool landlock = has_landlock();
	int wrong = 0;

	for (const struct sandbox_action *a = actions; a < actions + ARRAY_SIZE(actions); a++) {
		bool expected = !sandbox || a->allowed_in & sandbox;

		if ((sandbox ? a->needs_landlock && !landlock : a->optional) ||
		    (a->needs_root && geteuid()))
			continue;
		if (succeeds_in(sandbox, a->succeeds) == expected)
			continue;
		print_error("%s is %s\n", a->name, expected ? "denied" : "allowed");
		wrong++;
	}
	assert_int_equal(wrong, 0);
}

static void test_without_sandbox(void **state)
{
	check_sandbox(NONE);
}

static void test_analysis(void **state)
{
	check_sandbox(ANALYSIS);
}

static void test_readonly(void **state)
{
	check_sandbox(READONLY);
}

static void test_client(void **state)
{
	check_sandbox(CLIENT);
}

static void test_server(void **state)
{
	check_sandbox(SERVER);
}

static void test_agent(void **state)
{
	check_sandbox(AGENT);
}

static bool has_no_capabilities(void)
{
	return !privilege__effective();
}

static bool has_only_file_capabilities(void)
{
	return !(privilege__effective() &
		 ~(CAP_BIT(CAP_DAC_OVERRIDE) | CAP_BIT(CAP_DAC_READ_SEARCH)));
}

/* The C library falls back to older system calls only after ENOSYS. */
static bool lacks_recent_syscalls(void)
{
	return syscall(SYS_clone3, NULL, 0) < 0 && errno == ENOSYS &&
	       syscall(SYS_io_uring_setup, 0, NULL) < 0 && errno == ENOSYS;
}

static void test_capabilities_and_errno(void **state)
{
	assert_true(succeeds_in(CLIENT, has_no_capabilities));
	assert_true(succeeds_in(AGENT, has_no_capabilities));
	for (unsigned int sandbox = ANALYSIS; sandbox <= AGENT; sandbox <<= 1) {
		assert_true(succeeds_in(sandbox, has_only_file_capabilities));
		assert_true(succeeds_in(sandbox, lacks_recent_syscalls));
	}
}

static int serve(int type, struct sockaddr_un *addr, const char *name)
{
	int fd = socket(AF_UNIX, type | SOCK_NONBLOCK, 0);

	addr->sun_family = AF_UNIX;
	snprintf(addr->sun_path + !name, sizeof(addr->sun_path) - 1, "%s/%s", top, name ?: "");
	assert_int_equal(bind(fd, (struct sockaddr *)addr, sizeof(*addr)), 0);
	listen(fd, 16);
	return fd;
}

static int setup(void **state)
{
	int master;

	umask(0);
	if (!mkdtemp(top) || chmod(top, 0777) || chdir(top) || mkdir("run", 0777) ||
	    close(creat("other", 0666)) || openpty(&master, &terminal, NULL, NULL, NULL))
		return -1;
	listener = serve(SOCK_STREAM, &stream_addr, "stream");
	serve(SOCK_STREAM, &abstract_addr, NULL);
	serve(SOCK_DGRAM, &dgram_addr, "dgram");
	inherited_dgram = socket(AF_UNIX, SOCK_DGRAM, 0);
	inherited_tcp = socket(AF_INET, SOCK_STREAM, 0);
	victim_pid = getpid();
	return 0;
}

static int teardown(void **state)
{
	return unlink("stream") | unlink("dgram") | unlink("other") | rmdir("run") | rmdir(top);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_without_sandbox),
		cmocka_unit_test(test_no_action_is_omitted),
		cmocka_unit_test(test_analysis),
		cmocka_unit_test(test_readonly),
		cmocka_unit_test(test_client),
		cmocka_unit_test(test_server),
		cmocka_unit_test(test_agent),
		cmocka_unit_test(test_capabilities_and_errno),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
