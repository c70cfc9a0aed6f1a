/* SPDX-License-Identifier: GPL-2.0-only */
/* after.h: the event after which a fault begins. */
#ifndef CHAOS_AFTER_H
#define CHAOS_AFTER_H

#include "spec/faults/fault.h"
#include "spec/options/reader.h"

extern const struct option_table after__options;

/* Fill the struct after @after from the mapping @n. */
void after__parse(struct reader *r, const struct yaml_node *n, void *after);
void after__reset(struct after *a);

/* If @f waits for packets, fill @ret for the kernel; else it stays as it is. 0 or -EINVAL. */
int after__compile(const struct fault *f, struct chaos_trigger *ret, struct error *err);

/* How long after its event the fault begins, in ns. */
int64_t after__delay(const struct after *a);

#endif
