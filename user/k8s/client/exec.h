/* SPDX-License-Identifier: GPL-2.0-only */
/* exec.h: runs the credential plugin of a kubeconfig. */
#ifndef CHAOS_K8S_CLIENT_EXEC_H
#define CHAOS_K8S_CLIENT_EXEC_H

#include "k8s/client/kube.h"
#include "lib/clock.h"

#define KUBE_EXEC_TIMEOUT_NS (60 * NS_PER_S)

/*
 * Run the command of @c->exec for at most @timeout_ns, and store the token, certificate and key in
 * @c. @ret_expires_ns is CLOCK_REALTIME, or INT64_MAX if they do not expire. Blocks. Returns 0 or
 * -EINVAL.
 */
int kube_exec__run(struct kube_config *c, int64_t timeout_ns, int64_t *ret_expires_ns,
		   struct error *err);
/* The same for the output of the command, an ExecCredential. */
int kube_exec__parse(const char *text, size_t len, struct kube_config *c, int64_t *ret_expires_ns,
		     struct error *err);

#endif
