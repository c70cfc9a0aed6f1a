// SPDX-License-Identifier: GPL-2.0-only
/* legacy.c: the messages are those that earlier versions wrote, so they must never be reworded. */
#include "record/reader/legacy.h"
#include "lib/cleanup.h"

#include <string.h>

static const struct {
	const char *prefix;
	enum cause cause;
} causes[] = {
	{"no response within the timeout", CAUSE_TIMEOUT},
	{"no answer within the time", CAUSE_TIMEOUT},
	{"the last response came too late", CAUSE_TIMEOUT},
	{"its last answer came too late", CAUSE_TIMEOUT},
	{"not sent: ", CAUSE_NOT_SENT},
	{"the server closed the connection", CAUSE_CONNECTION},
	{"the connection is lost", CAUSE_CONNECTION},
	{"Connection refused", CAUSE_CONNECTION},
	{"Broken pipe", CAUSE_CONNECTION},
	{"No route to host", CAUSE_CONNECTION},
	{"Network is unreachable", CAUSE_CONNECTION},
	{"the host name in the URL does not resolve", CAUSE_CONNECTION},
	{"the name in the URL has no address", CAUSE_CONNECTION},
	{"status ", CAUSE_ERROR_RESPONSE},
	{"HTTP 2", CAUSE_WRONG_RESPONSE},
	{"HTTP ", CAUSE_ERROR_RESPONSE},
	{"exit status ", CAUSE_ERROR_RESPONSE},
	{"the response matches no pattern", CAUSE_WRONG_RESPONSE},
	{"its answer fits no pattern", CAUSE_WRONG_RESPONSE},
	{"malformed ", CAUSE_WRONG_RESPONSE},
	{"the answer is not ", CAUSE_WRONG_RESPONSE},
	{"the response is not ", CAUSE_WRONG_RESPONSE},
	{"the current value is not the expected one", CAUSE_CONFLICT},
	{"the value was another one", CAUSE_CONFLICT},
	{"another client holds the lock", CAUSE_CONFLICT},
	{"somebody else has the lock", CAUSE_CONFLICT},
	{"the lock was no longer held by this client", CAUSE_CONFLICT},
};

enum cause legacy__cause(const char *error)
{
	for (size_t i = 0; error && i < ARRAY_SIZE(causes); i++)
		if (!strncmp(error, causes[i].prefix, strlen(causes[i].prefix)))
			return causes[i].cause;
	return CAUSE_OTHER;
}
