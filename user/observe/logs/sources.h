/* SPDX-License-Identifier: GPL-2.0-only */
/* sources.h: finds and opens the logs of the endpoints of a run. */
#ifndef CHAOS_OBSERVE_LOGS_SOURCES_H
#define CHAOS_OBSERVE_LOGS_SOURCES_H

#include <stddef.h>
#include <sys/types.h>

#define LOG_SOURCES_MAX 256

enum log_format {
	LOG_PLAIN,
	LOG_CRI,    /* "TIME STREAM TAG TEXT", of Kubernetes' runtimes and podman */
	LOG_DOCKER, /* {"log": TEXT, ...} */
};

struct log_source {
	const char *node; /* the endpoint; borrowed from the experiment */
	char *name;	  /* the program, container or unit */
	int fd;		  /* a file, positioned at its end; or a non-blocking pipe */
	enum log_format format;
	int dir_fd;	  /* where the file reappears when it is rotated by renaming, or -1 */
	char *file;	  /* its name there, or NULL */
	char *ns;	  /* in a cluster, the namespace of the pod; else NULL */
	pid_t journalctl; /* the process that writes into the pipe, or 0 */
};

struct log_sources {
	struct log_source *v;
	size_t n;
	/* In a cluster, this node's fraction of the pods whose logs are recorded; else 0. */
	double fraction;
};

struct selection;

/*
 * Opens the logs of the lab and of what @sel matches now, at most LOG_SOURCES_MAX. A log that
 * cannot be found or read is skipped. @ret must be zeroed.
 */
void log_sources__open(const struct selection *sel, struct log_sources *ret);
void log_sources__close(struct log_sources *s);

#endif
