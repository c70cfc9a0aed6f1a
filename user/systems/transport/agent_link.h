/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * agent_link.h: the connection from a probe to the agent of its node, for requests that need the
 * Kubernetes API (`exec` and `state`). A probe has no credentials. It connects before it enters its
 * sandbox, and names itself and its pod. From then on it can only trigger the request that the
 * agent has read from the Kubernetes object.
 *
 * The socket is of type SOCK_SEQPACKET. The first message is "PROBE\nINSTANCE". Each further one is
 * a sequence number of 32 bits, which a struct agent_response repeats.
 */
#ifndef CHAOS_SYSTEMS_AGENT_LINK_H
#define CHAOS_SYSTEMS_AGENT_LINK_H

#include "systems/custom/description.h"

#include <sys/types.h>

enum { AGENT_OUTPUT_MAX = 64 * 1024, AGENT_NO_RESULT = -1 };

/* The message ends with the text, which has no NUL. */
struct agent_response {
	uint32_t sequence;
	int32_t status; /* an exit status; or AGENT_NO_RESULT, and @text is the reason */
	char text[AGENT_OUTPUT_MAX];
};

/*
 * The only connection that a health probe keeps is this one. The text of its exchange is then JSON:
 * {argv, container} or {apiVersion, resource, name, field, default, condition}.
 */
static inline bool agent_link__is_used_by(const struct custom_exchange *probe)
{
	return probe->via == VIA_SEND;
}

/* Create the agent's socket, which does not block. Returns its descriptor or a negative errno. */
int agent_link__listen(const char *path);

/* Set the socket to which the probes of this process connect. @path is borrowed. */
void agent_link__set_path(const char *path);
/* Returns a descriptor or a negative errno. */
int agent_link__connect(const char *probe, const char *instance);
/* Returns the length of @ret->text, or a negative errno such as -ETIMEDOUT. */
ssize_t agent_link__request(int fd, uint32_t sequence, int64_t deadline_ns,
			    struct agent_response *ret);

#endif
