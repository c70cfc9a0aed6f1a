/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * probe_server.h: makes the API requests of the probes on this node, which have no credentials
 * (systems/transport/agent_link.h). The peer credentials of its socket identify the run of a probe.
 * The request comes from the object of that run, and is authorized each time.
 */
#ifndef CHAOS_K8S_AGENT_RUN_PROBE_SERVER_H
#define CHAOS_K8S_AGENT_RUN_PROBE_SERVER_H

#include "k8s/agent/run/runs.h"

struct probe_server;

/* Listen in the directory of @c. @runs is borrowed. */
int probe_server__open(const struct runs_config *c, const struct runs *runs,
		       struct probe_server **ret, struct error *err);
/* Accepts NULL. */
void probe_server__close(struct probe_server *s);
/* Poll this descriptor for POLLIN, then call probe_server__step(). */
int probe_server__fd(const struct probe_server *s);
void probe_server__step(struct probe_server *s);

#endif
