/* SPDX-License-Identifier: GPL-2.0-only */
/* final.h: the read before the start. The final reads are in load.h. */
#ifndef CHAOS_WORKLOAD_FINAL_H
#define CHAOS_WORKLOAD_FINAL_H

#include "lib/error.h"

#include <stdint.h>

struct load;

/*
 * Read the values through every instance, at least once, until all servers have responded or
 * @until_ns has come. New values of a set start above those of an earlier run. Returns 0, or
 * -EINVAL if store_ops.prepare has failed with a non-retryable error.
 */
int load__initial_read(struct load *l, int64_t until_ns, const _Atomic int *stop,
		       struct error *err);

#endif
