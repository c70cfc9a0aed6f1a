/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * archive.h: `chaos agent --archive DIR` runs once in a cluster, not on each node, and injects
 * nothing. It copies the report of each run from its Result to DIR, where it stays when the object
 * is deleted, and serves a page that lists them.
 */
#ifndef CHAOS_AGENT_ARCHIVE_H
#define CHAOS_AGENT_ARCHIVE_H

#include "k8s/agent/agent.h"

/* What is kept. The namespace with most reports loses its oldest ones first. 0: no limit. */
struct archive_limits {
	uint64_t runs, bytes;
	int64_t age_ns;
	/* copy each report to this bucket too, where no limit holds; NULL: no bucket */
	const char *bucket;
};

/* Uses kube, listen, ns, stop, wake_fd and dir of @o; dir must exist. Returns as agent__run(). */
int archive__run(struct agent_options *o, const struct archive_limits *keep, struct error *err);

#endif
