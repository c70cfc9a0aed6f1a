// SPDX-License-Identifier: GPL-2.0-only
/*
 * Clients of user-defined systems, against programs and servers that respond, misbehave, hang or
 * exit.
 */
#include "fake.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/wait.h"
#include "systems/system.h"
#include "systems/variables.h"
#include "systems/transport/program.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

/* Long enough for a shell on a busy host. Tests that expect a timeout use SHORT_NS. */
#define TIMEOUT_NS (10 * NS_PER_S)
#define SHORT_NS (60 * NS_PER_MS)

#define P(s) ((char *)(s))

struct world {
	struct custom_workload w;
	struct custom_exchange x[4];
	struct store_spec spec;
	struct store *store;
};

static const struct workload_login no_login;

/* Opens a store with the operations in @o->x. It is a register by default. */
static void open_world(struct world *o)
{
	o->w.exchanges = o->x;
	o->w.n_exchanges = ARRAY_SIZE(o->x);
	for (size_t i = 0; i < ARRAY_SIZE(o->x); i++)
		if (!o->x[i].check)
			o->x[i].check = o->x[i].action = "";
	o->spec.ip = "127.0.0.1";
	o->spec.name = "w";
	o->spec.object = o->spec.object ? o->spec.object : OBJECT_REGISTER;
	o->spec.client = 7;
	o->spec.login = &no_login;
	o->spec.custom = &o->w;
	o->store = store__open(&store_custom, &o->spec);
}

static void close_world(struct world *o)
{
	store__close(o->store);
}

static struct response act(struct world *o, enum action action, int64_t value, int64_t timeout_ns)
{
	struct request rq = {.action = action,
			     .object = OBJECT_REGISTER,
			     .key = 3,
			     .value = value,
			     .expect = NO_VALUE};

	return store__execute(o->store, &rq, clock__now() + timeout_ns);
}

/* Runs one command as a write. */
static struct response command(const char *line, const char *ok, const char *fail,
			       int64_t timeout_ns)
{
	struct world o = {.x = {{.check = "register",
				 .action = "write",
				 .via = VIA_COMMAND,
				 .text = P(line),
				 .sh = true,
				 .patterns = {[CUSTOM_OK] = P(ok), [CUSTOM_FAIL] = P(fail)}}}};
	struct response resp;

	open_world(&o);
	resp = act(&o, ACTION_WRITE, 5, timeout_ns);
	close_world(&o);
	return resp;
}

static void test_commands(void **state)
{
	struct response resp;

	(void)state;
	assert_int_equal(OUTCOME_OK, command("true", NULL, NULL, TIMEOUT_NS).outcome);
	assert_int_equal(OUTCOME_OK, command("echo ${key}=${value} by ${client} of ${workload}",
					     "^3=5 by 7 of w$", NULL, TIMEOUT_NS)
					     .outcome);
	request_variables__set_run_tag(0xab);
	assert_int_equal(OUTCOME_OK,
			 command("echo ${run_tag}", "^0+ab$", NULL, TIMEOUT_NS).outcome);
	/* it may have taken effect before it failed */
	resp = command("echo partly; exit 3", NULL, NULL, TIMEOUT_NS);
	assert_int_equal(OUTCOME_UNKNOWN, resp.outcome);
	assert_string_equal(resp.error, "exit status 3: partly");
	assert_int_equal(CAUSE_TIMEOUT,
			 command("timeout 0.01 sleep 5", NULL, NULL, TIMEOUT_NS).cause);
	assert_int_equal(CAUSE_TIMEOUT, command("exit 28", NULL, NULL, TIMEOUT_NS).cause);
	assert_int_equal(CAUSE_ERROR_RESPONSE, command("exit 123", NULL, NULL, TIMEOUT_NS).cause);
	assert_int_equal(OUTCOME_UNKNOWN,
			 command("echo done; exit 1", "done", NULL, TIMEOUT_NS).outcome);
	assert_int_equal(OUTCOME_UNKNOWN, command("echo what", "done", NULL, TIMEOUT_NS).outcome);
	assert_int_equal(OUTCOME_UNKNOWN, command("kill -9 $$$$", NULL, NULL, TIMEOUT_NS).outcome);
	/* stderr is matched too, and the `fail` pattern overrides the exit status */
	resp = command("echo read-only >&2; exit 1", "done", "^read-only", TIMEOUT_NS);
	assert_int_equal(OUTCOME_FAIL, resp.outcome);
	assert_string_equal(resp.error, "read-only");
	resp = command("sleep 100", NULL, NULL, SHORT_NS);
	assert_int_equal(OUTCOME_UNKNOWN, resp.outcome);
	assert_string_equal(resp.error, "no response within the timeout");
	/* nothing is sent if the template is invalid */
	assert_int_equal(OUTCOME_FAIL, command("echo ${nobody}", NULL, NULL, TIMEOUT_NS).outcome);
}

static void test_conflicts_and_invalid_values(void **state)
{
	struct world o = {.spec.object = OBJECT_CAS,
			  .x = {{.check = "cas",
				 .action = "cas",
				 .via = VIA_COMMAND,
				 .text = P("echo 0"),
				 .patterns = {[CUSTOM_NONE] = P("^0")}},
				{.check = "cas",
				 .action = "read",
				 .via = VIA_COMMAND,
				 .text = P("echo -1"),
				 .patterns = {[CUSTOM_OK] = P("^(-?[0-9]+)")}}}};
	struct request rq = {.action = ACTION_CAS, .object = OBJECT_CAS, .value = 2, .expect = 1};

	(void)state;
	open_world(&o);
	assert_int_equal(store__execute(o.store, &rq, clock__now() + TIMEOUT_NS).cause,
			 CAUSE_CONFLICT);
	rq.action = ACTION_READ;
	assert_int_equal(store__execute(o.store, &rq, clock__now() + TIMEOUT_NS).cause,
			 CAUSE_INVALID_VALUE);
	close_world(&o);
}

static void test_token_in_nanoseconds(void **state)
{
	struct world o = {.spec.object = OBJECT_LOCK,
			  .x = {{.check = "lock",
				 .action = "acquire",
				 .via = VIA_COMMAND,
				 .text = P("echo 1799000000000000001"),
				 .patterns = {[CUSTOM_OK] = P("^([0-9]+)")}}}};
	const struct request rq = {.action = ACTION_ACQUIRE, .object = OBJECT_LOCK};

	(void)state;
	open_world(&o);
	assert_int_equal(store__execute(o.store, &rq, clock__now() + TIMEOUT_NS).token,
			 1799000000000000001);
	close_world(&o);
}

/* Two processes of one client: the second is started after the first died. */
static void test_ids_never_repeat(void **state)
{
	char path[] = "/tmp/test_custom-XXXXXX", ids[2][64] = {"", ""};
	_cleanup_free_ char *line = NULL;
	_cleanup_close_ int fd = mkstemp(path);
	FILE *f;

	(void)state;
	assert_true(fd >= 0);
	assert_true(asprintf(&line, "echo ${id} >>%s", path) > 0);
	for (int i = 0; i < 2; i++) {
		const pid_t pid = fork();
		int status;

		if (!pid)
			_exit(command(line, NULL, NULL, TIMEOUT_NS).outcome != OUTCOME_OK);
		assert_int_equal(pid, waitpid(pid, &status, 0));
		assert_int_equal(0, status);
	}
	f = fopen(path, "re");
	assert_int_equal(2, fscanf(f, "%63s %63s", ids[0], ids[1]));
	fclose(f);
	unlink(path);
	assert_string_not_equal(ids[0], ids[1]);
}

static void test_no_such_program(void **state)
{
	struct world o = {.x = {{.check = "register",
				 .action = "write",
				 .via = VIA_COMMAND,
				 .text = P("/nonexistent/program ${value}")}}};

	(void)state;
	open_world(&o);
	assert_int_equal(OUTCOME_FAIL, act(&o, ACTION_WRITE, 5, TIMEOUT_NS).outcome);
	close_world(&o);
}

/* Responds to each line with one line, except for "hang" and "exit". */
static const char script[] =
	"echo hello; while read -r verb value; do case $$verb in "
	"set) v=$$value; echo stored $$value;; get) echo value $$v;; none) echo nothing;; "
	"exit) exit;; hang) sleep 100;; esac; done";

static struct world session(const char *write)
{
	return (struct world){.w = {.session = P(script), .session_sh = true, .ready = P("^hello")},
			      .x = {{.check = "register",
				     .action = "write",
				     .via = VIA_SEND,
				     .text = P(write),
				     .patterns = {[CUSTOM_OK] = P("^stored ${value}$")}},
				    {.check = "register",
				     .action = "read",
				     .via = VIA_SEND,
				     .text = P("get\\n"),
				     .patterns = {[CUSTOM_OK] = P("^value ?([0-9]*)$"),
						  [CUSTOM_NONE] = P("^nothing")}}}};
}

static void test_session(void **state)
{
	struct world o = session("set ${value}\\n");
	struct response resp;

	(void)state;
	open_world(&o);
	assert_int_equal(NO_VALUE, act(&o, ACTION_READ, NO_VALUE, TIMEOUT_NS).value);
	assert_int_equal(OUTCOME_OK, act(&o, ACTION_WRITE, 41, TIMEOUT_NS).outcome);
	/* the same process is reused, so it still has the value */
	resp = act(&o, ACTION_READ, NO_VALUE, TIMEOUT_NS);
	assert_int_equal(OUTCOME_OK, resp.outcome);
	assert_int_equal(41, resp.value);
	close_world(&o);
}

static void test_session_that_hangs(void **state)
{
	struct world o = session("hang ${value}\\n");
	struct response resp;

	(void)state;
	open_world(&o);
	assert_int_equal(OUTCOME_OK, act(&o, ACTION_READ, NO_VALUE, TIMEOUT_NS).outcome);
	resp = act(&o, ACTION_WRITE, 5, SHORT_NS);
	assert_int_equal(OUTCOME_UNKNOWN, resp.outcome);
	assert_string_equal(resp.error, "no response within the timeout");
	/* the program was restarted */
	resp = act(&o, ACTION_READ, NO_VALUE, TIMEOUT_NS);
	assert_int_equal(OUTCOME_OK, resp.outcome);
	assert_int_equal(NO_VALUE, resp.value);
	close_world(&o);
}

static void test_session_that_ends(void **state)
{
	struct world o = session("exit\\n");
	struct response resp;

	(void)state;
	open_world(&o);
	assert_int_equal(OUTCOME_UNKNOWN, act(&o, ACTION_WRITE, 5, TIMEOUT_NS).outcome);
	assert_int_equal(OUTCOME_OK, act(&o, ACTION_READ, NO_VALUE, TIMEOUT_NS).outcome);
	close_world(&o);
	/* it exits before it is ready, so nothing was sent */
	o = session("set ${value}\\n");
	o.w.session = P("echo no server; exit 1");
	open_world(&o);
	resp = act(&o, ACTION_WRITE, 5, TIMEOUT_NS);
	assert_int_equal(OUTCOME_FAIL, resp.outcome);
	assert_string_equal(resp.error, "no server");
	close_world(&o);
	o.w.session = P("sleep 100");
	open_world(&o);
	assert_int_equal(OUTCOME_FAIL, act(&o, ACTION_WRITE, 5, SHORT_NS).outcome);
	close_world(&o);
}

/*
 * A program that is slow to start is not started again for each operation, and what another command
 * prints meanwhile is not its greeting.
 */
static void test_session_that_starts_slowly(void **state)
{
	char dir[] = "/tmp/test_custom-XXXXXX";
	struct world o = session("set ${value}\\n");
	_cleanup_free_ char *program = NULL, *go = NULL, *started = NULL;
	struct response resp;

	(void)state;
	assert_non_null(mkdtemp(dir));
	assert_true(asprintf(&go, "%s/go", dir) > 0);
	assert_true(asprintf(&started, "%s/started", dir) > 0);
	/* A second instance would find `started`, and exit. */
	assert_true(asprintf(&program, "mkdir %s || exit; until [ -e %s ]; do sleep 0.01; done; %s",
			     started, go, script) > 0);
	o.w.session = program;
	o.x[1].via = VIA_COMMAND;
	o.x[1].text = P("echo hello 9");
	o.x[1].patterns[CUSTOM_OK] = P("^hello ([0-9]+)");
	open_world(&o);
	for (int i = 0; i < 3; i++) {
		resp = act(&o, ACTION_WRITE, 5, SHORT_NS);
		assert_int_equal(OUTCOME_FAIL, resp.outcome);
		assert_int_equal(9, act(&o, ACTION_READ, NO_VALUE, TIMEOUT_NS).value);
	}
	assert_int_equal(0, mkdir(go, 0700));
	resp = act(&o, ACTION_WRITE, 5, TIMEOUT_NS);
	assert_int_equal(OUTCOME_OK, resp.outcome);
	close_world(&o);
	rmdir(go);
	rmdir(started);
	rmdir(dir);
}

/* Only the first END comes together with its value. */
static void test_late_trailer(void **state)
{
	struct world o = {
		.w = {.session = P(
			      "read l; printf '5\\nEND\\n'; while read l; do echo 5; sleep 0.1; echo END; done"),
		      .session_sh = true},
		.x = {{.check = "register",
		       .action = "read",
		       .via = VIA_SEND,
		       .text = P("get\\n"),
		       .patterns = {[CUSTOM_OK] = P("^([0-9]+)$"), [CUSTOM_NONE] = P("^END")}}}};

	(void)state;
	open_world(&o);
	for (int i = 0; i < 3; i++)
		assert_true(act(&o, ACTION_READ, 0, TIMEOUT_NS).found);
	close_world(&o);
}

static void test_response_matches_no_pattern(void **state)
{
	struct world o = session("none\\n");
	struct response resp;

	(void)state;
	open_world(&o);
	assert_int_equal(OUTCOME_OK, act(&o, ACTION_READ, NO_VALUE, TIMEOUT_NS).outcome);
	resp = act(&o, ACTION_WRITE, 5, NS_PER_S);
	assert_int_equal(OUTCOME_UNKNOWN, resp.outcome);
	assert_string_equal(resp.error, "the response matches no pattern: nothing");
	close_world(&o);
}

/* A queue without a list operation is drained instead. */
static void test_queue_without_list(void **state)
{
	struct world o = {
		.spec = {.object = OBJECT_QUEUE},
		.w = {.session = P("for v in 4 9 6; do read -r x; echo $$v; done; "
				   "read -r x; echo none; read -r x"),
		      .session_sh = true},
		.x = {{.check = "queue",
		       .action = "pop",
		       .via = VIA_SEND,
		       .text = P("pop\\n"),
		       .patterns = {[CUSTOM_OK] = P("^([0-9]+)$"), [CUSTOM_NONE] = P("^none$")}}}};
	struct values v = {0};

	(void)state;
	open_world(&o);
	assert_int_equal(OUTCOME_OK, store__list(o.store, clock__now() + TIMEOUT_NS, &v).outcome);
	assert_int_equal(3, v.n);
	assert_true(values__has(&v, 4) && values__has(&v, 6) && values__has(&v, 9));
	assert_int_equal(3, v.n_sequence);
	assert_memory_equal(((int64_t[]){4, 9, 6}), v.sequence, 3 * sizeof(*v.sequence));
	values__reset(&v);
	close_world(&o);
}

static struct response by_tcp(struct fake *f, int64_t timeout_ns)
{
	struct world o = {
		.w = {.port = f->port},
		.x = {{.check = "register",
		       .action = "write",
		       .via = VIA_SEND,
		       .text = P("set ${value}\\r\\n"),
		       .patterns = {[CUSTOM_OK] = P("^\\+OK"), [CUSTOM_FAIL] = P("^-READONLY")}}}};
	struct response resp;

	open_world(&o);
	resp = act(&o, ACTION_WRITE, 5, timeout_ns);
	close_world(&o);
	return resp;
}

static void test_tcp(void **state)
{
	static const struct {
		void (*serve)(struct fake *f, int fd);
		const char *response;
		enum outcome outcome;
	} cases[] = {
		{fake__respond, "+OK\r\n", OUTCOME_OK},
		{fake__respond, "-READONLY no\r\n", OUTCOME_FAIL},
		{fake__respond, "+OK", OUTCOME_UNKNOWN}, /* an incomplete line */
		{fake__respond, "-ERR what\r\n", OUTCOME_UNKNOWN},
		{fake__silent, "", OUTCOME_UNKNOWN},
		{fake__hang_up, "", OUTCOME_UNKNOWN},
		{fake__flood, "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx",
		 OUTCOME_UNKNOWN},
		{fake__flood, "\n\n\n\n\n\n\n\n\n", OUTCOME_UNKNOWN},
	};
	struct fake nobody = {.port = 1};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct fake f = {.serve = cases[i].serve,
				 .response = cases[i].response,
				 .response_len = strlen(cases[i].response)};
		struct response resp;

		assert_int_equal(0, fake__start(&f));
		resp = by_tcp(&f, cases[i].outcome == OUTCOME_UNKNOWN ? SHORT_NS : TIMEOUT_NS);
		fake__end(&f);
		if (resp.outcome != cases[i].outcome)
			fail_msg("case %zu: outcome %d, %s", i, resp.outcome, resp.error);
	}
	assert_int_equal(OUTCOME_FAIL, by_tcp(&nobody, TIMEOUT_NS).outcome);
}

/* The caller was stalled beyond its deadline, while the program wrote and then exited or not. */
static void test_output_after_the_deadline(void **state)
{
	char *exits[] = {P("echo"), P("leader"), NULL}, *continues[] = {P("yes"), NULL}, buf[16];
	struct program p;
	size_t len;

	(void)state;
	assert_int_equal(0, program__start(exits, 0, &p));
	assert_true(wait__for(p.pidfd, POLLIN, clock__now() + TIMEOUT_NS) > 0);
	assert_int_equal(0, program__collect(&p, clock__now() - 1, buf, sizeof(buf), &len));
	assert_string_equal("leader\n", buf);
	program__kill(&p);

	assert_int_equal(0, program__start(continues, 0, &p));
	assert_true(wait__for(p.out, POLLIN, clock__now() + TIMEOUT_NS) > 0);
	assert_int_equal(-ETIMEDOUT,
			 program__collect(&p, clock__now() - 1, buf, sizeof(buf), &len));
	program__kill(&p);
}

static void test_descendants_die_with_the_caller(void **state)
{
	char *argv[] = {P("sh"), P("-c"), P("sleep 60 & echo started; wait"), NULL}, byte;
	int inherited[2], status;
	pid_t caller;

	(void)state;
	assert_int_equal(0, pipe(inherited));
	caller = fork();
	assert_true(caller >= 0);
	if (!caller) {
		struct program p;

		if (!program__start(argv, 0, &p) &&
		    wait__for(p.out, POLLIN, clock__now() + TIMEOUT_NS) > 0)
			raise(SIGKILL);
		_exit(1);
	}
	close(inherited[1]);
	assert_int_equal(caller, waitpid(caller, &status, 0));
	assert_true(WIFSIGNALED(status));
	/* The pipe stays open for as long as `sleep` lives. */
	assert_true(wait__for(inherited[0], POLLIN, clock__now() + TIMEOUT_NS) > 0);
	assert_int_equal(0, read(inherited[0], &byte, 1));
	close(inherited[0]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_commands),
		cmocka_unit_test(test_conflicts_and_invalid_values),
		cmocka_unit_test(test_token_in_nanoseconds),
		cmocka_unit_test(test_descendants_die_with_the_caller),
		cmocka_unit_test(test_ids_never_repeat),
		cmocka_unit_test(test_no_such_program),
		cmocka_unit_test(test_session),
		cmocka_unit_test(test_session_that_hangs),
		cmocka_unit_test(test_session_that_ends),
		cmocka_unit_test(test_tcp),
		cmocka_unit_test(test_late_trailer),
		cmocka_unit_test(test_session_that_starts_slowly),
		cmocka_unit_test(test_response_matches_no_pattern),
		cmocka_unit_test(test_queue_without_list),
		cmocka_unit_test(test_output_after_the_deadline),
	};

	signal(SIGPIPE, SIG_IGN);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
