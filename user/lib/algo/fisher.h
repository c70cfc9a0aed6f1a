/* SPDX-License-Identifier: GPL-2.0-only */
/* fisher.h: Fisher's exact test for two error rates. */
#ifndef CHAOS_LIB_FISHER_H
#define CHAOS_LIB_FISHER_H

/* Both are whole numbers, and @failed is at most @n. */
struct error_count {
	double n, failed;
};

/*
 * Returns the one-sided p-value, from 0 to 1, for a higher error rate in @a than in @b. That is the
 * upper tail of the hypergeometric distribution.
 */
double fisher__test(struct error_count a, struct error_count b);

#endif
