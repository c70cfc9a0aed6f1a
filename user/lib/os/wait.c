// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/wait.h"

#include "lib/clock.h"

#include <errno.h>

int wait__for(int fd, short events, int64_t until_ns)
{
	struct pollfd p = {.fd = fd, .events = events};

	for (;;) {
		int64_t left = until_ns ? until_ns - clock__now() : 0;
		struct timespec ts = ns_timespec(left > 0 ? left : 0);
		int n = ppoll(&p, 1, &ts, NULL);

		if (n > 0)
			return p.revents;
		if (n == 0)
			return -ETIMEDOUT;
		if (errno != EINTR)
			return -errno;
	}
}
