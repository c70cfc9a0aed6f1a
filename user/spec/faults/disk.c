// SPDX-License-Identifier: GPL-2.0-only
/* disk.c: the disk of a lab node is full, fails with I/O errors, or is slow. */
#include "spec/faults/fault_type.h"
#include "lib/clock.h"

/* DISK_SLOW has no name, because `latency` selects it. */
static const char *const states[] = {"full", "errors", NULL};

static const struct option_def options[] = {
	FIELD("state", ENUM, disk_fault, state, .choices = states, .unit = "state",
	      .required = true, .unless = "latency",
	      .help = "Failure mode. `full`: there is no free space. `errors`: nothing can be persisted, and fsync() fails with EIO."),
	FIELD("latency", DURATION, disk_fault, latency_ns, .lo = NS_PER_MS, .hi = 3600 * NS_PER_S,
	      .example = "2s",
	      .help = "Instead of `state`: each fsync() or similar call takes this much longer, or until the fault ends."),
};

static void check(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	if (!f->disk.latency_ns)
		return;
	f->disk.state = DISK_SLOW;
	reader__reject_key(r, n, "state", "cannot be combined with `latency`; use two faults");
}

static void describe(const struct fault *f, struct text *t)
{
	char buf[40];

	if (f->disk.state == DISK_SLOW)
		text__add(t, "disk latency %s on",
			  fault_text__duration((double)f->disk.latency_ns, buf, sizeof(buf)));
	else
		text__add(t, "disk %s on", states[f->disk.state]);
	for (size_t i = 0; i < f->to.n; i++)
		text__add(t, "%s%s", i ? "," : " ", f->to.names[i]);
}

const struct fault_type fault_type__disk = {
	.options = KEYS(
		"a disk",
		"Fills, fails or slows the disk of a lab node until the fault ends. `full` requires `disk: SIZE` on the node.",
		options),
	.offset = offsetof(struct fault, disk),
	.check = check,
	.describe = describe,
};
