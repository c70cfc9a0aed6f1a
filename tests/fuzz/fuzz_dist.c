// SPDX-License-Identifier: GPL-2.0-only
/* Fuzzes the parser of .dist files. */
#include "../lib/dist_model.h"
#include "fuzz.h"

#include <errno.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct error err = {0};
	int16_t *t = NULL;
	size_t n = 0;
	char *text = fuzz__string(data, size);
	int r = dist__parse("f", text, size, &t, &n, &err);

	free(text);
	if (r) {
		MUST(!t && !n && (r == -EINVAL || r == -ERANGE) && !strncmp(err.msg, "f:", 2));
		/* Any part of the file that the message quotes is printable. */
		for (const char *c = err.msg; *c; c++)
			MUST(*c >= ' ' && *c <= '~');
		return 0;
	}
	MUST(n >= 1 && n <= DIST_LEN_MAX && n <= (size + 1) / 2);
	for (size_t i = 1; i < n; i++)
		MUST(t[i - 1] <= t[i]);
	MUST(dist__delay(t, n, 1LL << 40, 1LL << 38, UINT32_MAX) >= 0);
	free(t);
	return 0;
}
