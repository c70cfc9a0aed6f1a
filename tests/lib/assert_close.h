/* SPDX-License-Identifier: GPL-2.0-only */
/* assert_close.h: cmocka's assert_float_equal() passes for NaN and infinity, and rounds to float. */
#ifndef TESTS_ASSERT_CLOSE_H
#define TESTS_ASSERT_CLOSE_H

#include <math.h>

#define assert_close(got, want, tolerance)                                          \
	do {                                                                        \
		const double got_ = (got), want_ = (want);                          \
		if (!(fabs(got_ - want_) <= (tolerance)))                           \
			fail_msg("%s is %.17g; expected %.17g", #got, got_, want_); \
	} while (0)

#endif
