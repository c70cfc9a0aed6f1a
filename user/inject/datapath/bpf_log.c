// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/bpf_log.h"

#include "lib/cleanup.h"

#include <bpf/libbpf.h>
#include <string.h>

/* A verifier log can be long; its end says what was wrong. */
static _Thread_local char tail[512];

static int keep(enum libbpf_print_level level, const char *fmt, va_list args)
{
	_cleanup_free_ char *line = level == LIBBPF_DEBUG ? NULL : xvasprintf(fmt, args),
			    *all = NULL;
	size_t n;

	if (!line)
		return 0;
	all = xasprintf("%s%s", tail, line);
	n = strlen(all);
	snprintf(tail, sizeof(tail), "%s", n < sizeof(tail) ? all : all + n + 1 - sizeof(tail));
	return 0;
}

void bpf_log__begin(void)
{
	libbpf_set_print(keep);
	*tail = 0;
}

const char *bpf_log__tail(void)
{
	size_t n = strlen(tail);

	while (n && tail[n - 1] == '\n')
		tail[--n] = 0;
	return tail;
}
