/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * archive.h: `chaos agent --archive DIR` runs once in a cluster, not on each node, and injects
 * nothing. It copies the report of each run from its Result to DIR, where it stays when the object
 * is deleted, and serves a page that lists them.
 */
#ifndef CHAOS_K8S_AGENT_ARCHIVE_ARCHIVE_H
#define CHAOS_K8S_AGENT_ARCHIVE_ARCHIVE_H

#include "k8s/agent/agent.h"

/* Retention limits; 0 is unlimited. The namespace with the most reports loses its oldest first. */
struct archive_limits {
	uint64_t runs, bytes;
	int64_t age_ns;
	/* Also upload each report to this bucket, to which no limit applies. May be NULL. */
	const char *bucket;
};

/* Uses kube, listen, ns, stop, wake_fd and dir of @o; dir must exist. Returns like agent__run(). */
int archive__run(struct agent_options *o, const struct archive_limits *limits, struct error *err);

#endif
