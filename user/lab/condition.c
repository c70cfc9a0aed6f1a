// SPDX-License-Identifier: GPL-2.0-only
/*
 * condition.c: the wall clock and the disk of a node. Only its processes see them. For the clock,
 * they preload a library that reads the offset from a file (preload/clock.c). The disk is a file
 * system in the mount namespace of the lab's init, so the kernel removes it with the last process.
 */
#include "lab/failing_disk.h"
#include "lab/internal.h"

#include "clock_so.h"
#include "lib/cleanup.h"
#include "lab/clock_page.h"
#include "lib/clock.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

#define LIBRARY "chaos-clock.so"
#define PAGE "chaos-clock"

bool lab__is_target(const struct experiment *e, const struct fault *f, const char *node)
{
	for (size_t k = 0; k < f->to.n; k++) {
		const struct endpoint *ep = experiment__endpoint(e, f->to.names[k]);

		for (size_t s = 0; ep && s < ep->n_selectors; s++)
			if (ep->selectors[s].kind == SELECTOR_NODE &&
			    !strcmp(ep->selectors[s].value, node))
				return true;
	}
	return false;
}

/* Does a fault change the clock of the node, or make its disk fail? */
static void find_conditions(const struct experiment *e, const char *node, bool *ret_clock,
			    bool *ret_disk)
{
	*ret_clock = *ret_disk = false;
	for (size_t i = 0; i < e->n_faults; i++) {
		const struct fault *f = &e->faults[i];

		if (!lab__is_target(e, f, node))
			continue;
		*ret_clock |= f->types >> FAULT_CLOCK & 1;
		*ret_disk |= f->types >> FAULT_DISK & 1 && f->disk == DISK_ERRORS;
	}
}

static int make_clock(struct running_node *n, int dir)
{
	_cleanup_close_ int lib =
		openat(dir, LIBRARY, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0755);
	const struct clock_page page = {0};

	if (lib < 0 || write(lib, clock_so, sizeof(clock_so)) != sizeof(clock_so))
		return -errno;
	n->clock = openat(dir, PAGE, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	/* The node's servers write a counter to this file, and they may run as any user. */
	if (n->clock < 0 || fchmod(n->clock, 0666) ||
	    write(n->clock, &page, sizeof(page)) != sizeof(page))
		return -errno;
	n->environment[0] = xasprintf("LD_PRELOAD=%s/" LIBRARY, n->dir);
	n->environment[1] = xasprintf(CLOCK_PAGE_VARIABLE "=%s/" PAGE, n->dir);
	return 0;
}

static int make_failing(struct running_node *n)
{
	const struct disk_page page = {0};
	int fd = memfd_create("chaos-disk", MFD_CLOEXEC);

	if (fd < 0)
		return -errno;
	n->disk = fd;
	return write(fd, &page, sizeof(page)) == sizeof(page) ? 0 : -EIO;
}

int node__make_conditions(const struct lab *lab, struct running_node *n, int dir, struct error *err)
{
	bool clock, disk;
	int r = 0;

	find_conditions(lab->e, n->spec->name, &clock, &disk);
	if (clock) {
		/* LD_PRELOAD is a list, separated by blanks or colons. */
		if (strpbrk(n->dir, " :"))
			return err__set(err, -EINVAL,
					"%s: `clock` needs a path without blanks and colons",
					n->dir);
		r = make_clock(n, dir);
	}
	if (!r && disk)
		r = make_failing(n);
	if (!r && n->spec->disk_bytes && mkdirat(dir, LAB_DISK, 0755))
		r = -errno;
	return r ? err__set(err, r, "%s: %s", n->dir, strerror(-r)) : 0;
}

int lab__set_clock(struct lab *lab, const char *node, int64_t offset_ns, double drift,
		   int64_t since_ns)
{
	const struct running_node *n = lab__node(lab, node);
	/* The drift is 0 at first: the old drift must not be used with the new @since_ns. */
	struct clock_page page = {.offset_ns = offset_ns, .since_ns = since_ns};

	if (!n || n->clock < 0)
		return -ENOENT;
	/* If the clock is right again, this also sets the counter @asked to 0. */
	if (pwrite(n->clock, &page,
		   offset_ns || drift != 0 ? offsetof(struct clock_page, asked) : sizeof(page),
		   0) < 0)
		return -errno;
	page.drift_ppb = (int64_t)(drift * NS_PER_S);
	if (pwrite(n->clock, &page.drift_ppb, sizeof(page.drift_ppb),
		   offsetof(struct clock_page, drift_ppb)) < 0)
		return -errno;
	return 0;
}

bool lab__clock_was_read(const struct lab *lab, const char *node)
{
	const struct running_node *n = lab__node(lab, node);
	struct clock_page page;

	return n && n->clock >= 0 && pread(n->clock, &page, sizeof(page), 0) == sizeof(page) &&
	       page.asked;
}

static int size_disk(struct lab *lab, const struct running_node *n, uint64_t bytes)
{
	_cleanup_free_ char *path = xasprintf("%s/" LAB_DISK, n->dir);

	return pidns__disk(&lab->pidns, (uint32_t)(n - lab->nodes), path, &n->as, bytes);
}

int lab__make_disks(struct lab *lab, struct error *err)
{
	for (size_t i = 0; i < lab->e->n_nodes; i++) {
		const struct running_node *n = &lab->nodes[i];
		int r = n->spec->disk_bytes ? size_disk(lab, n, n->spec->disk_bytes) : 0;

		if (r)
			return err__set(err, r, "%s: cannot make its disk: %s", n->spec->name,
					strerror(-r));
	}
	return 0;
}

int lab__fill_disk(struct lab *lab, const char *node, bool full)
{
	const struct running_node *n = lab__node(lab, node);

	if (!n || !n->spec->disk_bytes)
		return -ENOENT;
	return size_disk(lab, n, full ? 0 : n->spec->disk_bytes);
}
