/* SPDX-License-Identifier: GPL-2.0-only */
/* cli.h: the commands. Only this directory prints; the others return messages. */
#ifndef CHAOS_CLI_H
#define CHAOS_CLI_H

#include "spec/experiment/experiment.h"
#include "lib/privilege.h"
#include "lib/cleanup.h"
#include "lib/error.h"
#include "run/run.h"

#include <argp.h>

/*
 * A command. Its file cmd_NAME.c defines it as cmd_NAME, and COMMANDS lists it. `chaos --help` and
 * the completion read the table that main.c makes of COMMANDS. chaos.1 describes the command.
 */
struct command {
	const char *name;
	const char *args; /* for people: "FILE...", "[RUN]" */
	const char *what; /* in one line */
	/* Returns an exit status as in run/run.h. argv[0] is "chaos NAME". */
	int (*run)(int argc, char **argv);
};

/* In the order of `chaos --help`. */
#define COMMANDS(X) \
	X(run)      \
	X(inject)   \
	X(check)    \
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

/* Parse with argp; usage errors exit with EXIT_USAGE. */
void cli__parse(const struct argp *argp, int argc, char **argv, void *input);

/*
 * output.c: from now on, everything that is printed to stdout and stderr passes through
 * lib/escape.h, because it may contain names and error texts from outside.
 */
void cli__filter_output(void);
/* Write to the terminal without that filter: names must have passed target_text__clean(). */
int cli__print_frame(const char *text, size_t n);

/* Print "chaos: " and every line of @err to stderr; returns @status. */
int cli__fail(int status, const struct error *err);
/* The same with the message @fmt. */
int cli__error(int status, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* 0 if the process has the capabilities @needed; else prints the missing ones: EXIT_USAGE. */
int cli__need_privileges(uint64_t needed);

/* The kinds of selectors, for help texts. */
#define SELECTORS_HELP                                                                            \
	"  pid:N tree:N comm:NAME exe:PATH args:GLOB user:NAME cgroup:PATH unit:NAME\n"           \
	"  container:[[NS/]POD/]NAME container:KEY=VALUE compose:PROJECT/SERVICE\n"               \
	"  pod:NS/NAME pods:NS/KEY=VALUE[,...] netns:NAME interface:[NETNS/]NAME\n"               \
	"  cidr:10.0.0.0/8 host:NAME, or an address as 10.0.0.1:80\n"                             \
	"Ports and a protocol may follow, as in netns:db#6379/tcp. Write ## for a # in a name.\n" \
	"`chaos targets` lists what can be selected."

/* To enter all namespaces, and to find all BPF programs and the processes that hold them. */
#define CAPS_CLEAR (CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_SYS_ADMIN) | CAP_BIT(CAP_SYS_PTRACE))

/* privileges.c, for the doctor: the capabilities, and what is impossible without each. */
void cli__print_privileges(void);
json_t *cli__privileges_json(void);

/*
 * All runs, as registry__list(); prints an error and returns EXIT_RUNTIME if they cannot be listed.
 */
struct registry_entry;
int cli__list_runs(struct registry_entry **ret, size_t *ret_n);

/* Print that no run is active, or that this user may not see root's. Returns the exit status. */
int cli__nothing_active(void);

/* Is stdout a terminal on which lines can be drawn again? */
bool cli__is_screen(void);
/* The same, and $NO_COLOR is not set. */
bool cli__colour(void);
/* The width of the terminal, at least @least; @otherwise if stdout is not a terminal. */
unsigned int cli__columns(unsigned int least, unsigned int otherwise);

void cli__print_json(const json_t *j);

/*
 * The key of an option that only sets @member of the command's arguments (struct @type), by its
 * type. A uint64_t is a seed. cli__take() handles these keys, alone or as the default case of a
 * command's parser.
 */
#define CLI_INTO(type, member) \
	(_Generic(((type *)0)->member,         \
		 bool: CLI_BOOL,               \
		 const char *: CLI_TEXT,       \
		 uint64_t: CLI_SEED,           \
		 enum dp_attach_mode: CLI_ATTACH, \
		 enum dp_rcu_mode: CLI_RCU,    \
		 enum dp_queue_mode: CLI_HOLD) + \
	 (int)offsetof(type, member))
enum {
	CLI_BOOL = 0x10000,
	CLI_TEXT = 0x20000,
	CLI_SEED = 0x30000,
	CLI_ATTACH = 0x40000,
	CLI_HOLD = 0x50000,
	CLI_RCU = 0x60000,
};
error_t cli__take(int key, char *arg, struct argp_state *state);
/* The same for a command that takes one argument at most: a const char *, the first member. */
error_t cli__take_one(int key, char *arg, struct argp_state *state);
/* The same for a command that takes experiments, FILE...: the first member. */
struct cli_files {
	const char **v;
	size_t n;
};
error_t cli__take_files(int key, char *arg, struct argp_state *state);

/* The argument of @option, a whole number from 1 to @max. */
int64_t cli__count(struct argp_state *state, const char *option, const char *arg, int64_t max);

/* members.c: see experiment_members_fn. */
int cli__members(const struct selector_query *t, json_t **ret, struct error *err);

uint64_t cli__draw_seed(void);

/* SIGINT, SIGTERM and SIGHUP set the result, which is 0 before, and make @ret_fd readable. */
const volatile int *cli__catch_signals(int *ret_fd);

/* Print the summary of a run: verdict, findings, expectations, and where the report is. */
void cli__print_summary(const json_t *summary, const char *dir);
/* With --quiet: only what does not hold, to stderr; nothing if the verdict is `pass`. */
void cli__print_failed(const json_t *summary);

/*
 * Check all that is possible without a change of the system. @members: as run_options.members.
 * @ret_idle: as cli__idle(); NULL: not wanted. 0, or EXIT_USAGE with @err.
 */
int cli__precheck(const struct experiment *e, const char *members, json_t **ret_idle,
		  struct error *err);

/*
 * idle.c: why faults of @p meet no packet: {fault: reason}, with reasons from scope_fault__idle().
 * Faults without a known reason are left out. @over: the faults have been on.
 */
struct plan;
json_t *cli__idle(const struct plan *p, bool over);
/* The text of the reason, with what to choose instead. NULL: no reason is known. */
const char *cli__idle_why(const json_t *idle, const char *fault);
/* Has @fault (an element of run_result.faults) hit no packet and no process? */
bool cli__hit_nothing(const json_t *fault);

/* For run_options.ended: finds the reasons after a run, while the process has its privileges. */
struct idle_question {
	const struct experiment *e;
	json_t *reasons; /* as cli__idle(), owned by the caller; NULL: none are known */
};
void cli__ask_idle(void *arg, const json_t *faults);

/* Print "chaos: @what: REASON". @early, @late: cli__idle() before and after the run, or NULL. */
void cli__say_idle(const char *what, const json_t *early, const json_t *late, const char *fault);

/* progress.c: live display on a terminal, lines elsewhere. @quiet: nothing at all. */
struct progress;
struct progress *progress__new(bool quiet);
void progress__attach(struct progress *p, struct run_ui *ui);
void progress__free(struct progress *p); /* leaves the terminal clean */

extern bool cli_quiet;
extern const char cli_exit_statuses[];

#endif
