/* SPDX-License-Identifier: GPL-2.0-only */
/* after.h: `after`, the event that triggers a fault. */
#ifndef CHAOS_AFTER_H
#define CHAOS_AFTER_H

#include "spec/faults/fault.h"
#include "spec/options/reader.h"

extern const struct option_table after__options;

/* Parses the mapping @n into the struct after @after. */
void after__parse(struct reader *r, const struct yaml_node *n, void *after);
void after__reset(struct after *a);

/* Fills the kernel's trigger @ret if @f is triggered by packets. Returns 0 or -EINVAL. */
int after__compile(const struct fault *f, struct chaos_trigger *ret, struct error *err);

/* The delay between the event and the start of the fault, in ns. */
int64_t after__delay(const struct after *a);

#endif
