// SPDX-License-Identifier: GPL-2.0-only
/* Fuzzes imported Jepsen histories: each is either rejected with a message, or checked. */
#include "judge/check/jepsen.h"
#include "judge/check/check.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct check_limits limits = {1000, 10000};

	for (enum checker c = 0; c < CHECKER_TOKEN; c++) {
		struct check_result res = {0};
		struct jepsen j = {0};
		struct error err = {0};

		if (jepsen__read(c, "history", (const char *)data, size, CHECK_NIL, &j, &err)) {
			if (!err.msg[0])
				abort();
			continue;
		}
		if (!check__history(c, j.ops, j.n, &limits, NULL, &res, &err))
			check_result__free(&res);
		else if (!err.msg[0])
			abort();
		jepsen__free(&j);
	}
	return 0;
}
