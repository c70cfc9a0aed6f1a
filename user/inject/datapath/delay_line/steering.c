// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/delay_line/steering.h"

#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/mount.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* sysfs shows the devices of the network namespace in which it was mounted. */
static int mount_sysfs(void)
{
	_cleanup_close_ int fs = (int)syscall(SYS_fsopen, "sysfs", FSOPEN_CLOEXEC);
	int mount;

	if (fs < 0 || syscall(SYS_fsconfig, fs, FSCONFIG_CMD_CREATE, NULL, NULL, 0) < 0)
		return -errno;
	mount = (int)syscall(SYS_fsmount, fs, FSMOUNT_CLOEXEC,
			     MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV | MOUNT_ATTR_NOEXEC);
	return mount < 0 ? -errno : mount;
}

/* A mask of CPUs is in hexadecimal, with a comma between each 32 bits. */
static int write_mask(int sysfs, const char *path, unsigned int n_cpus)
{
	_cleanup_close_ int fd = openat(sysfs, path, O_WRONLY | O_CLOEXEC);
	_cleanup_(cleanup_text) struct text mask = {0};

	if (fd < 0)
		return -errno;
	text__add(&mask, "%x", UINT32_MAX >> (31 - (n_cpus - 1) % 32));
	for (unsigned int i = 32; i < n_cpus; i += 32)
		text__add(&mask, ",%x", UINT32_MAX);
	return write(fd, mask.v, mask.n) < 0 ? -errno : 0;
}

/* Stores the CPUs of @mask in @ret, which has space for @max, in ascending order. Returns their number. */
static uint32_t parse_mask(const char *mask, uint32_t *ret, uint32_t max)
{
	uint32_t cpu = 0, n = 0;

	for (size_t i = strlen(mask); i-- > 0;) {
		unsigned long digit;

		if (!isxdigit((unsigned char)mask[i]))
			continue;
		digit = strtoul((char[]){mask[i], '\0'}, NULL, 16);
		for (int bit = 0; bit < 4; bit++, cpu++)
			if (digit >> bit & 1 && n < max)
				ret[n++] = cpu;
	}
	return n;
}

/*
 * The kernel omits the CPUs that are offline or isolated, and divides the range of hashes evenly
 * among the others (get_rps_cpu()). Each gets the middle of its part.
 */
static int write_hashes(int sysfs, const char *path, uint32_t n_cpus, const struct dp_maps *maps)
{
	_cleanup_free_ uint32_t *cpus = xcalloc(n_cpus, sizeof(*cpus));
	_cleanup_free_ char *mask = NULL;
	size_t len;
	uint32_t n;
	int r = file__read_at(sysfs, path, 4096, false, &mask, &len);

	if (r)
		return r;
	n = parse_mask(mask, cpus, n_cpus);
	for (uint32_t i = 0; i < n && !r; i++) {
		const struct chaos_transit t = {
			.steering_hash = (uint32_t)(((2 * (uint64_t)i + 1) << 31) / n) & ~0xffU};

		r = bpf_map_update_elem(maps->fd[DP_MAP_transit], &cpus[i], &t, BPF_ANY);
	}
	return r;
}

int steering__enable(const char *name, const struct dp_maps *maps)
{
	_cleanup_free_ char *path = xasprintf("class/net/%s/queues/rx-1/rps_cpus", name);
	_cleanup_close_ int sysfs = mount_sysfs();
	const int n_cpus = libbpf_num_possible_cpus();
	int r;

	if (sysfs < 0)
		return sysfs;
	if (n_cpus < 0)
		return n_cpus;
	r = write_mask(sysfs, path, (unsigned int)n_cpus);
	if (r || !maps)
		return r;
	return write_hashes(sysfs, path, (uint32_t)n_cpus, maps);
}
