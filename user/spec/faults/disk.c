// SPDX-License-Identifier: GPL-2.0-only
/* disk.c: the disk of a lab node is full, or fails with I/O errors. */
#include "spec/faults/fault_type.h"

static const char *const states[] = {"full", "errors", NULL};

static const struct option_def options[] = {
	OPTION("state", ENUM, .choices = states, .unit = "state", .required = true,
	       .help = "Failure mode. `full`: there is no free space. `errors`: nothing can be persisted, and fsync() fails with EIO."),
};

static void describe(const struct fault *f, struct text *t)
{
	text__add(t, "disk %s on", states[f->disk]);
	for (size_t i = 0; i < f->to.n; i++)
		text__add(t, "%s%s", i ? "," : " ", f->to.names[i]);
}

const struct fault_type fault_type__disk = {
	.options = KEYS(
		"a disk",
		"Fills or fails the disk of a lab node until the fault ends. `full` requires `disk: SIZE` on the node.",
		options),
	.offset = offsetof(struct fault, disk),
	.describe = describe,
};
