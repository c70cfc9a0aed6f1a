/* SPDX-License-Identifier: GPL-2.0-only */
/* schema.h: the table of events as a JSON Schema. */
#ifndef CHAOS_RECORD_SCHEMA_H
#define CHAOS_RECORD_SCHEMA_H

#include <jansson.h>

/* Return the schema of one line of events.jsonl. */
json_t *events__schema(void);

#endif
