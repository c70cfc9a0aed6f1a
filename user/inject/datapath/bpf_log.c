// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/bpf_log.h"

#include "lib/cleanup.h"
#include "lib/os/privilege.h"

#include <bpf/libbpf.h>
#include <string.h>

/* A verifier log can be long, and the error is at its end. */
static thread_local char tail[512];

static int collect(enum libbpf_print_level level, const char *fmt, va_list args)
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
	libbpf_set_print(collect);
	*tail = 0;
}

const char *bpf_log__tail(void)
{
	size_t n = strlen(tail);

	while (n && tail[n - 1] == '\n')
		tail[--n] = 0;
	return tail;
}

int bpf_log__error(struct error *err, int r, const char *what)
{
	const uint64_t missing = privilege__missing(CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_BPF) |
						    CAP_BIT(CAP_PERFMON));
	const char *log = bpf_log__tail();
	char names[128];

	/* The verifier rejects a program with EACCES. */
	if ((r == -EPERM || r == -EACCES) && missing)
		return err__set(err, r, "may not %s: missing privileges: %s%s%s", what,
				privilege__names(missing, names, sizeof(names)), *log ? "\n" : "",
				log);
	if (r == -EPERM && privilege__in_user_namespace())
		return err__set(err, r, "may not %s in a user namespace; run chaos outside of it",
				what);
	if (r == -EPERM)
		return err__set(
			err, r,
			"may not %s: %m; before Linux 5.11 BPF maps count towards RLIMIT_MEMLOCK: raise it (ulimit -l), or add CAP_SYS_RESOURCE%s%s",
			what, *log ? "\n" : "", log);
	return err__set(err, r, "cannot %s: %m; `chaos doctor` shows what this kernel lacks%s%s",
			what, *log ? "\n" : "", log);
}

const char *bpf_log__libbpf_version(void)
{
	return libbpf_version_string() + strlen("v");
}
