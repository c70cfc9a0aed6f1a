// SPDX-License-Identifier: GPL-2.0-only
/* disk.c: the disk of a lab node is full, or cannot save anything. */
#include "spec/faults/fault_type.h"

static const char *const states[] = {"full", "errors", NULL};

static const struct option_def options[] = {
	OPTION("state", ENUM, .words = states, .unit = "state", .required = true,
	       .help = "What is wrong with the disk. `full`: it has no free space. `errors`: nothing can be saved, fsync() fails with EIO."),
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
		"The disk of a lab's node is full or broken, until the fault ends. `full` needs `disk: SIZE` at the node.",
		options),
	.offset = offsetof(struct fault, disk),
	.describe = describe,
};
