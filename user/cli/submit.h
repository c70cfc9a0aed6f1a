/* SPDX-License-Identifier: GPL-2.0-only */
/* submit.h: the output of `chaos run --kubeconfig`. */
#ifndef CHAOS_CLI_SUBMIT_H
#define CHAOS_CLI_SUBMIT_H

#include "k8s/submit/submit.h"

/* Run the manifest @file in a cluster and print its progress. Returns the exit status. */
int submit__command(const char *file, const struct submit_options *opts, bool json);

#endif
