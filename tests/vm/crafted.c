// SPDX-License-Identifier: GPL-2.0-only
/*
 * crafted TEST...: runs each tests/bpf/test_TEST in turn, and loads the BPF programs only once,
 * because the verifier takes ten seconds under emulation. Each test's output is delimited as in
 * suite.sh.
 */
#include "../bpf/harness.h"

#include <sys/wait.h>
#include <time.h>

#define TESTS(X) X(replies) X(delay) X(devices) X(dns) X(effects) X(parse) X(window)

/* tests/vm/vm.mk renames each test's main() to these names. */
#define X(name) int main_##name(void);
TESTS(X)
#undef X

static const struct {
	const char *name;
	int (*main)(void);
} tests[] = {
#define X(name) {#name, main_##name},
	TESTS(X)
#undef X
};

static int find(const char *name)
{
	for (size_t i = 0; i < sizeof(tests) / sizeof(tests[0]); i++)
		if (!strcmp(tests[i].name, name))
			return (int)i;
	return -1;
}

int main(int argc, char **argv)
{
	harness__load();
	for (int i = 1; i < argc; i++) {
		int at = find(argv[i]), status;
		time_t began = time(NULL);
		pid_t pid;

		if (at < 0) {
			fprintf(stderr, "no test %s\n", argv[i]);
			return 2;
		}
		printf("== %s/tests/bpf/test_%s\n", getenv("O"), argv[i]);
		fflush(stdout);
		pid = fork();
		if (!pid)
			exit(tests[at].main());
		if (pid < 0 || waitpid(pid, &status, 0) < 0)
			return 1;
		printf("== status %d %ld\n",
		       WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status),
		       (long)(time(NULL) - began));
	}
	return 0;
}
