/* SPDX-License-Identifier: GPL-2.0-only */
/* combine.h: makes one object from those of several hosts, by the rules in the table of events. */
#ifndef CHAOS_RECORD_COMBINE_H
#define CHAOS_RECORD_COMBINE_H

#include "record/events.h"

/* @objects is an array of objects that conform to @fields. The result shares values with them. */
json_t *combine__fields(const struct field_spec *fields, const json_t *objects);

#endif
