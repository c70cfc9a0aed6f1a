/* SPDX-License-Identifier: GPL-2.0-only */
/* window.h: intervals during which something is active. */
#ifndef CHAOS_LIB_WINDOW_H
#define CHAOS_LIB_WINDOW_H

#include <stddef.h>
#include <stdint.h>

/* Half-open [start, end) in run time. */
struct window {
	int64_t start_ns, end_ns;
};

struct windows {
	struct window *v; /* in order, disjoint */
	size_t n;
};

#endif
