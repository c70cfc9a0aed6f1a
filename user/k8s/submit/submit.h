/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * submit.h: runs a manifest in a cluster (`chaos run --kubeconfig`). It creates the object, watches
 * it while the agents execute the run, downloads the records into a local run directory, and
 * deletes the object. All output goes through callbacks.
 */
#ifndef CHAOS_K8S_SUBMIT_SUBMIT_H
#define CHAOS_K8S_SUBMIT_SUBMIT_H

#include "k8s/submit/manifest.h"

struct submit_options {
	const char *kubeconfig, *context, *ns; /* NULL: the same defaults as kubectl */
	const char *out;		       /* run directory; NULL: chaos-runs/NAME-TIMESTAMP */
	const char *const *set;		       /* see experiment_mode */
	bool replace;			       /* delete an existing object of this name first */
	bool keep;			       /* do not delete the object at the end */
	const _Atomic int *stop;	       /* set by the signal handler */
	int wake_fd; /* an eventfd that becomes readable after each signal */
};

/* All callbacks are required. @t_ns is the run time, which is negative before the start. */
struct submit_ops {
	void (*created)(void *arg, const struct submission *s);
	/* The status of the object has changed. Either version may be NULL. */
	void (*status_changed)(void *arg, int64_t t_ns, const json_t *before, const json_t *now);
	/* Called several times a second while the object is watched. */
	void (*progress)(void *arg, const struct submission *s, const json_t *status, int64_t t_ns);
	/* progress() will not be called again. */
	void (*watch_ended)(void *arg);
	void (*notice)(void *arg, int64_t t_ns, const char *message);
	/* An error or a warning, which may have several lines. */
	void (*error)(void *arg, const char *message);
	/* The report has been written to @dir; @summary is its summary.json. */
	void (*summary)(void *arg, const json_t *summary, const char *dir);
	/* The object was left in the cluster because of submit_options.keep. */
	void (*kept)(void *arg, const struct submission *s);
};

/* Run the manifest in @file. Returns the exit status of `chaos run`. */
int submit__run(const char *file, const struct submit_options *opts, const struct submit_ops *ops,
		void *arg);

#endif
