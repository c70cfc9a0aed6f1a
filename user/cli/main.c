// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"
#include "cli/usage.h"

#include "commit.h"
#include "inject/datapath/bpf_log.h"
#include "lib/os/environment.h"
#include "lib/log.h"

#include <fcntl.h>
#include <jansson.h>
#include <malloc.h>
#include <string.h>

static const struct command *const commands[] = {COMMANDS(COMMAND_ADDRESS)};

static void print_help(FILE *f)
{
	fprintf(f, "Usage: chaos [-v|-q] COMMAND [ARGUMENT...]\n"
		   "Injects network faults with eBPF and records their effect on software.\n\n");
	for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
		char head[40];

		snprintf(head, sizeof(head), "%s %s", commands[i]->name, commands[i]->args);
		fprintf(f, "  %-18s %s\n", head, commands[i]->summary);
	}
	fprintf(f,
		"\n  -v, --verbose      log more; twice for debug messages\n"
		"  -q, --quiet        print only errors\n"
		"      --version      print the version\n\n"
		"Examples:\n"
		"  # Run a test suite while the database is slow\n"
		"  chaos inject delay 200ms --to compose:shop/db -- pytest\n"
		"  # Get a verdict on the application on this host\n"
		"  chaos init >first.yaml && chaos run first.yaml\n\n"
		"`chaos help TOPIC` explains a command, an experiment key or a metric.\n"
		"See also `man chaos` and `man chaos-experiment`.\n\n"
		"%s",
		cli_exit_statuses);
}

static const struct command *find_command(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(commands); i++)
		if (!strcmp(name, commands[i]->name))
			return commands[i];
	return NULL;
}

/* If descriptor 0, 1 or 2 is closed, the next file would reuse it and receive our output. */
static void open_standard_streams(void)
{
	int fd;

	do
		fd = open("/dev/null", O_RDWR);
	while (fd >= 0 && fd <= STDERR_FILENO);
	safe_close(fd);
}

/* Report an error if the output could not be written, for example because the disk is full. */
static int flush_stdout(int status)
{
	errno = 0;
	if (!fflush(stdout) && !ferror(stdout))
		return status;
	if (!errno &&
	    write(STDOUT_FILENO, "\n", 1) == 1) /* stdio lost the errno; write again to get it */
		errno = EIO;
	if (errno == EPIPE) /* the reader has closed the pipe: not an error */
		return status;
	return cli__error(status == EXIT_PASS ? EXIT_RUNTIME : status,
			  "cannot write to standard output: %s", strerror(errno));
}

/* Consume -v and -q, which may appear anywhere before `--`. Returns the new argc. */
static int parse_verbosity(int argc, char **argv, int *verbose)
{
	int n = 0, i = 0;

	for (; i < argc && strcmp(argv[i], "--"); i++)
		if (!strcmp(argv[i], "-v") || !strcmp(argv[i], "--verbose"))
			++*verbose;
		else if (!strcmp(argv[i], "-q") || !strcmp(argv[i], "--quiet"))
			cli_quiet = true;
		else
			argv[n++] = argv[i];
	while (i < argc)
		argv[n++] = argv[i++];
	argv[n] = NULL;
	return n;
}

int main(int argc, char **argv)
{
	int verbose = 0, i, status = -1;
	char name[64], help_option[] = "--help";
	const struct command *command;

	/* By default, malloc() would keep large blocks like the kernel's BTF: several MiB. */
	mallopt(M_MMAP_THRESHOLD, 128 * 1024);
	json_set_alloc_funcs(xmalloc, free);
	open_standard_streams();
	cli__filter_output();
	environment__sanitize();
	privilege__init();
	if (getuid() != geteuid())
		return cli__error(
			EXIT_USAGE,
			"the binary must not be setuid: its commands would run as another user; see `man chaos`, PRIVILEGES");
	argc = parse_verbosity(argc, argv, &verbose);
	for (i = 1; i < argc && argv[i][0] == '-'; i++) {
		if (!strcmp(argv[i], "--version") || !strcmp(argv[i], "-V")) {
			printf("chaos %s (commit %s, libbpf %s)\n", CHAOS_VERSION, CHAOS_COMMIT,
			       bpf_log__libbpf_version());
			return flush_stdout(0);
		} else if (!strcmp(argv[i], "--help") || !strcmp(argv[i], "-h")) {
			print_help(stdout);
			return flush_stdout(0);
		} else {
			return usage__unknown_command(argv[i], commands, ARRAY_SIZE(commands));
		}
	}
	if (cli_quiet)
		log__set_level(LOG_ERROR);
	else if (verbose)
		log__set_level(verbose > 1 ? LOG_DEBUG : LOG_INFO);
	if (i >= argc) { /* if argc is 0, argv[1] is already part of the environment */
		print_help(stderr);
		return EXIT_USAGE;
	}
	/* `help run` is `run --help` */
	if (!strcmp(argv[i], "help") && i + 1 < argc && find_command(argv[i + 1])) {
		argv[i] = argv[i + 1];
		argv[i + 1] = help_option;
	}
	for (int k = i + 1; k < argc && strcmp(argv[k], "--"); k++)
		if (!strcmp(argv[k], "-h"))
			argv[k] = help_option;
	command = find_command(argv[i]);
	if (command) {
		snprintf(name, sizeof(name), "chaos %s", command->name);
		argv[i] = name;
		cli_command = command;
		status = usage__check_options(command, argc - i, argv + i);
		if (status)
			return status;
		status = cli__run_remotely(command, argc - i, argv + i);
		if (status < 0)
			status = command->run(argc - i, argv + i);
	}
	if (status < 0)
		status = usage__unknown_command(argv[i], commands, ARRAY_SIZE(commands));
	return flush_stdout(status);
}
