/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * api_probe.h: the API requests of probes with `exec` or `state`, and their results. A @request is
 * the JSON that systems/transport/agent_link.h describes. This module does no I/O.
 */
#ifndef CHAOS_K8S_RESOURCE_API_PROBE_H
#define CHAOS_K8S_RESOURCE_API_PROBE_H

#include "lib/text.h"
#include "spec/experiment/experiment.h"

#include <jansson.h>

/* The WebSocket subprotocol of `exec`. */
#define API_PROBE_PROTOCOL "v4.channel.k8s.io"

/* Returns a new reference, or NULL if @p is another kind of probe. */
json_t *api_probe__request(const struct probe_spec *p);
/* True if @e has such a probe. */
bool api_probe__any(const struct experiment *e);
static inline bool api_probe__is_exec(const json_t *request)
{
	return json_object_get(request, "argv");
}

/* The path to GET, for the caller to free. */
char *api_probe__path(const json_t *request, const char *ns, const char *pod);
/* The permission that it needs, as `resourceAttributes` of an access review. */
json_t *api_probe__permission(const json_t *request, const char *ns);
/* The arguments of `kubectl create rolebinding` that give the agents this permission. */
const char *api_probe__binding(const json_t *request);

/*
 * These return an exit status and add the output to @ret, or AGENT_NO_RESULT and add the reason.
 * @frames is all that the server has sent on the WebSocket.
 */
int api_probe__exec_result(const char *frames, size_t len, struct text *ret);
int api_probe__state_result(const json_t *request, const json_t *obj, struct text *ret);

#endif
