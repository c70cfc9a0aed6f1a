// SPDX-License-Identifier: GPL-2.0-only
#include "systems/cause.h"

#include <errno.h>

const char *const cause_names[CAUSE_COUNT + 1] = {
	[CAUSE_NONE] = "none",
	[CAUSE_NOT_SENT] = "not_sent",
	[CAUSE_TIMEOUT] = "timeout",
	[CAUSE_CONNECTION] = "connection",
	[CAUSE_ERROR_RESPONSE] = "error_response",
	[CAUSE_WRONG_RESPONSE] = "wrong_response",
	[CAUSE_CONFLICT] = "conflict",
	[CAUSE_STALLED] = "stalled",
	[CAUSE_READ_ONLY] = "read_only",
	[CAUSE_OTHER] = "other",
	[CAUSE_INVALID_VALUE] = "invalid_value",
};

enum cause cause__of_errno(int r)
{
	switch (-r) {
	case ETIMEDOUT:
		return CAUSE_TIMEOUT;
	case ECONNREFUSED:
	case ECONNRESET:
	case ECONNABORTED:
	case ENOTCONN:
	case EPIPE:
	case EHOSTUNREACH:
	case EHOSTDOWN:
	case ENETUNREACH:
	case ENETDOWN:
	case ENETRESET:
		return CAUSE_CONNECTION;
	case EPROTO:
	case EMSGSIZE:
		return CAUSE_WRONG_RESPONSE;
	default:
		return CAUSE_OTHER;
	}
}
