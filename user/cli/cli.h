/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cli.h: the command table, and helpers that commands share. Only this module prints; the others
 * return error messages.
 */
#ifndef CHAOS_CLI_H
#define CHAOS_CLI_H

#include "spec/experiment/experiment.h"
#include "lib/os/privilege.h"
#include "lib/cleanup.h"
#include "lib/error.h"
#include "lib/str/suggest.h"
#include "run/run.h"

#include <argp.h>

/* Both parts have at most 76 columns, or argp would wrap them. */
struct command_example {
	const char *purpose; /* a sentence without its full stop */
	const char *line;
};

/*
 * A command. cmd_NAME.c defines it as cmd_NAME, and COMMANDS lists it. `chaos --help`, the shell
 * completion and chaos(1) are all generated from these definitions.
 */
struct command {
	const char *name;
	const char *args;	 /* synopsis for `chaos --help`: "FILE...", "[RUN]" */
	const char *summary;	 /* one line for `chaos --help` */
	const struct argp *argp; /* options and description */
	const struct argp *(*build_argp)(void); /* instead of @argp, if that is built at run time */
	struct command_example examples[2];
	const struct foreign_spelling *foreign; /* options that other tools have; or NULL */
	/* Returns an exit status as in run/run.h. argv[0] is "chaos NAME". */
	int (*run)(int argc, char **argv);
};

/* In the order of `chaos --help`. */
#define COMMANDS(X) \
	X(init)     \
	X(run)      \
	X(inject)   \
	X(check)    \
	X(examples) \
	X(targets)  \
	X(watch)    \
	X(status)   \
	X(stop)     \
	X(clear)    \
	X(report)   \
	X(explore)  \
	X(doctor)   \
	X(help)     \
	X(schema)   \
	X(agent)

#define DECLARE_COMMAND(name) extern const struct command cmd_##name;
COMMANDS(DECLARE_COMMAND)

/* For an array of all commands: {COMMANDS(COMMAND_ADDRESS)}. */
#define COMMAND_ADDRESS(name) &cmd_##name,

/* Parse the command line with argp. A usage error exits with EXIT_USAGE. */
void cli__parse(const struct argp *argp, int argc, char **argv, void *input);
/* The examples of cli_command, for the end of its --help. The caller frees them. */
char *cli__examples(void);
/* Like cli__parse(), with @flags for argp_parse(). */
void cli__parse_with(const struct argp *argp, int argc, char **argv, unsigned int flags,
		     void *input);

/*
 * Filter all further output on stdout and stderr through lib/str/escape.h, because it may contain
 * untrusted names and error messages.
 */
void cli__filter_output(void);
/* Write to the terminal, bypassing that filter. Names must have passed printable__escape(). */
int cli__print_frame(const char *text, size_t n);

/* Print every line of @err to stderr with the prefix "chaos: ". Returns @status. */
int cli__fail(int status, const struct error *err);
/* Like cli__fail(), with a format string. */
int cli__error(int status, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/*
 * Returns 0 if the process has the capabilities @needed; otherwise prints the missing ones and
 * returns EXIT_USAGE.
 */
int cli__need_privileges(uint64_t needed);
/* One line that says how to get them here: in a container, on a CI runner, under WSL, and so on. */
const char *cli__privilege_advice(void);

/* The kinds of selectors, for help texts. */
#define SELECTORS_HELP                                                                            \
	"  pid:N tree:N comm:NAME exe:PATH args:GLOB user:NAME cgroup:PATH unit:NAME\n"           \
	"  container:[[NS/]POD/]NAME container:KEY=VALUE compose:PROJECT/SERVICE\n"               \
	"  pod:NS/NAME pods:NS/KEY=VALUE[,...] netns:NAME interface:[NETNS/]NAME\n"               \
	"  cidr:10.0.0.0/8 host:NAME, or an address such as 10.0.0.1:80\n"                        \
	"  ssh:[USER@]HOST for a whole machine, ssh:[USER@]HOST/SELECTOR for a part of it\n"      \
	"Ports and a protocol may follow, as in netns:db#6379/tcp. Write ## for a # in a name.\n" \
	"`chaos targets` lists what can be selected."

/*
 * `chaos clear` enters all namespaces, and finds all BPF programs and the processes that own them.
 */
#define CAPS_CLEAR (CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_SYS_ADMIN) | CAP_BIT(CAP_SYS_PTRACE))

/* Listing the sockets of all processes, in all namespaces. */
#define CAPS_SOCKETS (CAP_BIT(CAP_SYS_ADMIN) | CAP_BIT(CAP_SYS_PTRACE))

/*
 * Returns -EINVAL with a message if @text is not a selector. If it is the name or the port of
 * something that runs here, the message has the selector for that.
 */
int cli__check_selector(const char *text, struct error *err);

/* List all runs. On failure, prints an error and returns EXIT_RUNTIME. */
struct registry_entry;
int cli__list_runs(struct registry_entry **ret, size_t *ret_n);

/* Print that no run is active, or that this user may not see root's. Returns the exit status. */
int cli__nothing_active(void);

/* True if stdout is a terminal that supports cursor movement. */
bool cli__is_terminal(void);
/* True if stdout is such a terminal and $NO_COLOR is not set. */
bool cli__colour(void);
/* The width of the terminal, at least @min; @fallback if stdout is not a terminal. */
unsigned int cli__columns(unsigned int min, unsigned int fallback);

void cli__print_json(const json_t *j);

/* The arguments of --set, for experiment_mode.set. */
struct cli_settings {
	const char *v[101];
};
#define CLI_SET_OPTION(type, member)                                                \
	{                                                                           \
		"set", CLI_INTO(type, member), "KEY=VALUE", 0,                      \
			"override a variable of the file's `vars`; may be repeated" \
	}

/*
 * The argp key of an option that only stores its argument in @member of the command's argument
 * struct @type. The member's type selects the parser; a uint64_t is a seed. cli__parse_option()
 * handles these keys, either as a command's whole parser or as its default case.
 */
#define CLI_INTO(type, member) \
	(_Generic(((type *)0)->member,         \
		 bool: CLI_BOOL,               \
		 const char *: CLI_STRING,       \
		 struct cli_settings: CLI_SET, \
		 uint64_t: CLI_SEED,           \
		 enum dp_attach_mode: CLI_ATTACH, \
		 enum dp_rcu_mode: CLI_RCU,    \
		 enum dp_queue_mode: CLI_QUEUE) + \
	 (int)offsetof(type, member))
enum {
	CLI_BOOL = 0x10000,
	CLI_STRING = 0x20000,
	CLI_SEED = 0x30000,
	CLI_ATTACH = 0x40000,
	CLI_QUEUE = 0x50000,
	CLI_RCU = 0x60000,
	CLI_SET = 0x70000,
};
error_t cli__parse_option(int key, char *arg, struct argp_state *state);
/* For a command with at most one operand, which is stored in the first member, a const char *. */
error_t cli__parse_operand(int key, char *arg, struct argp_state *state);
/*
 * For a command whose operands are experiment files. The first member must be a struct cli_files.
 */
struct cli_files {
	const char **v;
	size_t n;
	const char *example; /* --example NAME, which is then the only element of @v */
};
error_t cli__parse_files(int key, char *arg, struct argp_state *state);
#define CLI_EXAMPLE_OPTION(type, member)                                                   \
	{                                                                                  \
		"example", CLI_INTO(type, member), "NAME", 0,                              \
			"instead of FILE: a built-in example; `chaos examples` lists them" \
	}
#define CLI_EXAMPLE_IN_CLUSTER \
	"the examples start their servers on this host; for a cluster, expected a FILE"

/* Like experiment__load(), but with @example it loads that example instead of @path. */
int cli__load(const char *path, const char *example, uint64_t default_seed,
	      const struct experiment_mode *mode, struct experiment **ret, struct error *err);

/* Parse the argument of @option as an integer from 1 to @max. */
int64_t cli__parse_count(struct argp_state *state, const char *option, const char *arg,
			 int64_t max);

/*
 * The option of a command that can be run on other machines. main() consumes it, so the command
 * never sees it.
 */
enum { CLI_KEY_SSH = 0x7f00 };
#define CLI_SSH_OPTION                                                    \
	{                                                                 \
		"ssh", CLI_KEY_SSH, "[USER@]HOST", 0,                     \
			"do it on this machine, as root; may be repeated" \
	}
/*
 * If @command has that option and @argv uses it, runs the command on those machines and returns the
 * worst exit status. Otherwise returns -1.
 */
int cli__run_remotely(const struct command *command, int argc, char **argv);
/* Serves a coordinator on the standard streams (run/remote/agent.h). */
int cli__serve_coordinator(const char *ssh_connection, bool temporary);

/* Resolve the current members of a selector; see experiment_members_fn. */
int cli__members(const struct selector_query *t, json_t **ret, struct error *err);

uint64_t cli__random_seed(void);

/* Catch SIGINT, SIGTERM and SIGHUP. A signal sets the returned flag and makes @ret_fd readable. */
const _Atomic int *cli__catch_signals(int *ret_fd);

/* Print the summary of a run: verdict, findings, expectations, and the path of the report. */
void cli__print_summary(const json_t *summary, const char *dir);
/* For --quiet: print the reasons for the verdict to stderr, unless it is `pass`. */
void cli__print_failed(const json_t *summary);
/* Print rows of strings in aligned columns: the first to the left, the others to the right. */
void cli__print_table(const json_t *table);

/*
 * Validate as much as is possible without changing the system. @members is run_options.members.
 * @ret_no_match, if not NULL, receives the result of cli__no_match_reasons(). Returns 0, or
 * EXIT_USAGE with @err.
 */
int cli__precheck(const struct experiment *e, const char *members, json_t **ret_no_match,
		  struct error *err);

/*
 * Diagnose why faults of @p match no packet. Returns {fault: reason} with the
 * reasons of scope_fault__explain_no_match(), omitting faults without a known reason. @after_run is
 * true after the faults have run.
 */
struct plan;
json_t *cli__no_match_reasons(const struct plan *p, bool after_run);
/* The reason as a message, with advice on what to select instead; NULL if none is known. */
const char *cli__format_no_match(const json_t *no_match, const char *fault);
/* True if @fault, an element of run_result.faults, affected no packet and no process. */
bool cli__hit_nothing(const json_t *fault);

/*
 * The callback for run_options.ended. It diagnoses faults without hits after the run, while the
 * process still has its privileges.
 */
struct no_match_diagnosis {
	const struct experiment *e;
	json_t *reasons; /* result of cli__no_match_reasons(), owned by the caller; may be NULL */
};
void cli__diagnose_no_match(void *arg, const json_t *faults);

/*
 * Print "chaos: @what: REASON". @pre_run and @post_run are the results of cli__no_match_reasons()
 * before and after the run; either may be NULL.
 */
void cli__report_no_match(const char *what, const json_t *pre_run, const json_t *post_run,
			  const char *fault);

/*
 * The progress display: redrawn in place on a terminal, plain lines elsewhere, and nothing if
 * @quiet.
 */
struct progress;
struct progress *progress__new(bool quiet);
void progress__attach(struct progress *p, struct run_ui *ui);
void progress__free(struct progress *p); /* also erases the display */

extern const struct command *cli_command; /* the one that runs; --help ends with its examples */
extern bool cli_quiet;
extern const char cli_exit_statuses[];

#endif
