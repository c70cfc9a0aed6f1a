// SPDX-License-Identifier: GPL-2.0-only
/* A job receives each line that is sent to it, and returns a result. */
#include "lib/cleanup.h"
#include "lib/os/job.h"
#include "lib/os/privilege.h"

#include <poll.h>
#include <stdarg.h>
#include <string.h>
#include <sys/wait.h>
#include <setjmp.h>

#include <cmocka.h>

enum { LONG_LINE = 4 << 20, FRAMING = 5 /* [""] and the end of the line */ };

/* Returns the total length of all lines. */
static json_t *measure(void *arg, int input)
{
	char buf[4096];
	json_int_t sum = 0;
	ssize_t n;

	(void)arg;
	/* The caller must not wait for it. */
	poll(NULL, 0, 100);
	while ((n = read(input, buf, sizeof(buf))) > 0)
		sum += n;
	return json_pack("{s:I}", "bytes", sum);
}

static json_int_t send_line(size_t len)
{
	_cleanup_free_ char *text = malloc(len);
	json_auto_t *result = NULL, *line = NULL;
	struct job *j = NULL;
	int r;

	memset(text, 'x', len);
	line = json_pack("[s%]", text, len);
	assert_int_equal(job__start(measure, NULL, NULL, 0, &j), 0);
	assert_int_equal(job__send(j, line), 0);
	job__close_input(j);
	do {
		poll(&(struct pollfd){.fd = job__fd(j), .events = POLLIN}, 1, -1);
		r = job__poll(j, &result);
	} while (!r);
	job__free(j);
	assert_int_equal(r, 1);
	return json_integer_value(json_object_get(result, "bytes"));
}

static void test_lines(void **state)
{
	(void)state;
	assert_int_equal(send_line(10), 10 + FRAMING);
	if (!privilege__missing(CAP_BIT(CAP_NET_ADMIN)))
		assert_int_equal(send_line(LONG_LINE), LONG_LINE + FRAMING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_lines)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
