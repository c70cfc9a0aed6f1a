// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/privilege.h"

#include "lib/cleanup.h"
#include "lib/os/environment.h"
#include "lib/text.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

enum { WORDS = 2 }; /* of 32 bits each, in version 3 of the interface */

struct capability_sets {
	struct __user_cap_header_struct head;
	struct __user_cap_data_struct v[WORDS];
};

static int get(struct capability_sets *s)
{
	*s = (struct capability_sets){.head = {.version = _LINUX_CAPABILITY_VERSION_3}};
	return syscall(SYS_capget, &s->head, s->v) < 0 ? -errno : 0;
}

static int set(struct capability_sets *s)
{
	return syscall(SYS_capset, &s->head, s->v) < 0 ? -errno : 0;
}

uint64_t privilege__effective(void)
{
	struct capability_sets s;

	if (get(&s))
		return UINT64_MAX;
	return s.v[0].effective | (uint64_t)s.v[1].effective << 32;
}

uint64_t privilege__missing(uint64_t needed)
{
	uint64_t effective = privilege__effective();

	if (effective & CAP_BIT(CAP_SYS_ADMIN))
		effective |= CAP_BIT(CAP_BPF) | CAP_BIT(CAP_PERFMON);
	return needed & ~effective;
}

bool privilege__in_user_namespace(void)
{
	_cleanup_fclose_ FILE *f = fopen("/proc/self/uid_map", "re");
	unsigned long inside, outside, n;

	/* The initial user namespace maps all user IDs to themselves. */
	return f && fscanf(f, "%lu %lu %lu", &inside, &outside, &n) == 3 &&
	       (inside || outside || n < UINT32_MAX);
}

char *privilege__names(uint64_t caps, char *buf, size_t size)
{
	static const char *const names[64] = {
		[CAP_DAC_OVERRIDE] = "CAP_DAC_OVERRIDE",
		[CAP_DAC_READ_SEARCH] = "CAP_DAC_READ_SEARCH",
		[CAP_KILL] = "CAP_KILL",
		[CAP_NET_ADMIN] = "CAP_NET_ADMIN",
		[CAP_SYS_PTRACE] = "CAP_SYS_PTRACE",
		[CAP_SYS_ADMIN] = "CAP_SYS_ADMIN",
		[CAP_SYS_NICE] = "CAP_SYS_NICE",
		[CAP_SYS_RESOURCE] = "CAP_SYS_RESOURCE",
		[CAP_PERFMON] = "CAP_PERFMON",
		[CAP_BPF] = "CAP_BPF",
	};
	struct text t = text__in(buf, size);

	for (int i = 0; i < 64; i++) {
		if (!(caps & CAP_BIT(i)))
			continue;
		text__add(&t, "%s%s", t.n ? ", " : "", names[i] ?: "capability ");
		if (!names[i])
			text__add(&t, "%d", i);
	}
	return buf;
}

void privilege__init(void)
{
	struct capability_sets s;

	prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
	if (!get(&s)) {
		for (int i = 0; i < WORDS; i++)
			s.v[i].inheritable = 0;
		set(&s);
	}
	privilege__set_undumpable();
	if (geteuid() != 0)
		prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}

static int drop_permitted(uint64_t keep)
{
	struct capability_sets s;
	int r = get(&s);

	if (r)
		return r;
	for (int i = 0; i < WORDS; i++) {
		s.v[i].permitted &= (uint32_t)(keep >> (32 * i));
		s.v[i].effective = s.v[i].permitted;
		s.v[i].inheritable = 0;
	}
	return set(&s);
}

int privilege__drop(uint64_t keep)
{
	/* Only root has the CAP_SETPCAP that this needs. For others, no_new_privs is enough. */
	for (int cap = 0; prctl(PR_CAPBSET_READ, cap, 0, 0, 0) >= 0; cap++)
		if (!(keep & CAP_BIT(cap)))
			prctl(PR_CAPBSET_DROP, cap, 0, 0, 0);
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		return -errno;
	return drop_permitted(keep);
}

int privilege__drop_for_exec(uint64_t keep)
{
	return geteuid() == 0 ? privilege__lower(keep) : privilege__drop(keep);
}

int privilege__lower(uint64_t keep)
{
	struct capability_sets s;
	int r = get(&s);

	if (r)
		return r;
	for (int i = 0; i < WORDS; i++)
		s.v[i].effective = s.v[i].permitted & (uint32_t)(keep >> (32 * i));
	return set(&s);
}

int privilege__restore(void)
{
	return privilege__lower(UINT64_MAX);
}

int privilege__open_as_user(const char *path, int flags)
{
	struct capability_sets held, none;
	int fd, saved;

	/* A sandbox denies capset(), so it is called only if there is something to lower. */
	if (geteuid() == 0 || get(&held) || !(held.v[0].effective | held.v[1].effective))
		return open(path, flags);
	none = held;
	for (int i = 0; i < WORDS; i++)
		none.v[i].effective = 0;
	if (set(&none))
		return -1;
	fd = open(path, flags);
	saved = errno;
	set(&held);
	errno = saved;
	return fd;
}

void privilege__set_undumpable(void)
{
	prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
}

/* The ID in the environment variable @name; 0 if it is not set, or if we are not root. */
static id_t sudo_id(const char *name)
{
	const char *text = geteuid() == 0 ? environment__get(name) : NULL;

	return text ? (id_t)strtoul(text, NULL, 10) : 0;
}

uid_t privilege__sudo_user(void)
{
	return sudo_id("SUDO_UID");
}

int privilege__become_sudo_user(void)
{
	const uid_t uid = privilege__sudo_user();
	const gid_t gid = sudo_id("SUDO_GID");
	const struct passwd *pw = uid ? getpwuid(uid) : NULL;

	if (!uid)
		return 0;
	if (pw) {
		setenv("HOME", pw->pw_dir, 1);
		setenv("USER", pw->pw_name, 1);
		setenv("LOGNAME", pw->pw_name, 1);
	}
	if ((pw ? initgroups(pw->pw_name, gid) : setgroups(0, NULL)) || setresgid(gid, gid, gid) ||
	    setresuid(uid, uid, uid))
		return -errno;
	return 0;
}
