/* SPDX-License-Identifier: GPL-2.0-only */
/* manifest.h: reads the manifest of a run from a file and validates it as the agents would. */
#ifndef CHAOS_K8S_SUBMIT_MANIFEST_H
#define CHAOS_K8S_SUBMIT_MANIFEST_H

#include "k8s/resource/object.h"

struct submission {
	json_t *obj;
	char *text; /* the contents of the file */
	const char *group_version, *kind, *plural;
	char *ns;
	char *name;		      /* NULL until the API server derives it from generateName */
	int64_t duration_ns;	      /* 0 if the run lasts until it is stopped */
	struct cluster_object parsed; /* the object as the agents parse it */
};

/*
 * Load and validate @file. The namespace is @ns, else that of the manifest, else @default_ns.
 * @set is experiment_mode.set. Returns -EINVAL with one line for each error: file, position and message.
 */
int submission__load(const char *file, const char *const *set, const char *ns,
		     const char *default_ns, struct submission *ret, struct error *err);
void submission__reset(struct submission *s);

#endif
