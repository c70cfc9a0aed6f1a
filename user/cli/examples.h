/* SPDX-License-Identifier: GPL-2.0-only */
/* examples.h: the files of chaos/experiments, which are embedded in the binary. */
#ifndef CHAOS_CLI_EXAMPLES_H
#define CHAOS_CLI_EXAMPLES_H

#include "spec/experiment/experiment.h"

/* The example NAME consists of NAME.yaml and the files NAME/... that it includes. */
struct example_file {
	const char *path;
	const char *text;
};

/* All files, sorted by path. The last element has no path. */
extern const struct example_file example_files[];

/* The name of the example whose experiment is @f, or NULL for an included file. Caller frees. */
char *examples__name(const struct example_file *f);

/* The experiment file of @name, or NULL with a message that names the nearest example. */
const struct example_file *examples__find(const char *name, struct error *err);

/* Like experiment__load(), for the example @name. */
int examples__load(const char *name, uint64_t default_seed, const struct experiment_mode *mode,
		   struct experiment **ret, struct error *err);

/* For a file @path that does not exist: if an example has or had its name, append that to @err. */
void examples__suggest(const char *path, struct error *err);

#endif
