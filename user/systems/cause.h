/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cause.h: why a request or a probe did not succeed. The driver that saw the failure names its
 * cause, and the record carries it to the judge. The message beside it is only for display.
 */
#ifndef CHAOS_SYSTEMS_CAUSE_H
#define CHAOS_SYSTEMS_CAUSE_H

enum cause {
	CAUSE_NONE,	      /* it succeeded */
	CAUSE_NOT_SENT,	      /* it was due, but all clients were busy */
	CAUSE_TIMEOUT,	      /* no response came in time */
	CAUSE_CONNECTION,     /* refused, reset, closed or unreachable */
	CAUSE_ERROR_RESPONSE, /* the server responded with an error or an unexpected status */
	CAUSE_WRONG_RESPONSE, /* the content of the response is malformed or not the expected one */
	/*
	 * A healthy server refused it: a compare-and-set found another value, or a lock is held by
	 * another client.
	 */
	CAUSE_CONFLICT,
	/*
	 * It was not sent, or it timed out, because the client itself could not run: its host gave
	 * it no CPU time, its pod was gone, or its program was starting. This says nothing about the
	 * server.
	 */
	CAUSE_STALLED,
	CAUSE_READ_ONLY, /* the server refused it because it is not the leader */
	CAUSE_OTHER,	 /* an error in the client, or one that cannot be attributed */
	CAUSE_INVALID_VALUE, /* a read returned a value that no client can have written, or an invariant none */
	CAUSE_COUNT
};
extern const char *const cause_names[CAUSE_COUNT + 1]; /* as recorded; ends with NULL */

/* Return the cause of the negative errno @r of a transport. */
enum cause cause__of_errno(int r);

/* Return whether the request was attempted, and nothing came back from the server. */
static inline bool cause__is_no_response(enum cause c)
{
	return c == CAUSE_TIMEOUT || c == CAUSE_CONNECTION;
}

#endif
