/* SPDX-License-Identifier: GPL-2.0-only */
/* download.h: downloads the nodes' records of a run into a local run directory. */
#ifndef CHAOS_K8S_SUBMIT_DOWNLOAD_H
#define CHAOS_K8S_SUBMIT_DOWNLOAD_H

#include "k8s/client/kube.h"
#include "k8s/submit/manifest.h"

struct download_options {
	const char *dir; /* an empty run directory */
	int wake_fd;	 /* interrupts the download when it becomes readable */
	/* Called for each node whose record is skipped because it cannot be read. */
	void (*warn)(void *arg, const char *message);
	void *arg;
};

/*
 * Download the records of the run @obj, merge them and render the report. @ret_summary gets a new
 * reference. Returns -ENOENT if there is no record, -EIO if none can be read, or -EINTR.
 * @ret_incomplete is always set: true if the API server has data that could not be downloaded.
 */
int download__records(struct kube *k, const struct submission *s, const json_t *obj,
		      const struct download_options *opts, json_t **ret_summary,
		      bool *ret_incomplete, struct error *err);

#endif
