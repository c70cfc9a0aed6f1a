/* SPDX-License-Identifier: GPL-2.0-only */
/* writer.h: formats one line of events.jsonl, for the recorder and the merger. */
#ifndef CHAOS_RECORD_WRITER_H
#define CHAOS_RECORD_WRITER_H

#include "lib/error.h"
#include "lib/text.h"
#include "record/events.h"

struct event_line {
	char *text; /* with its newline, but not terminated */
	size_t len;
	char buf[2048]; /* samples and operations are about 250 bytes long */
};

/*
 * Format an event. @host and @fields may be NULL. Returns -EINVAL if @fields does not conform to
 * the table. Pass @line to event_line__reset() in either case.
 */
int event_line__format(struct event_line *line, enum event_type type, int64_t t_ns,
		       const char *host, json_t *fields, struct error *err);
/* Add @members to the event in @line. They are JSON text, each with a comma before it, and are not validated. */
void event_line__extend(struct event_line *line, const struct text *members);
void event_line__reset(struct event_line *line);

#endif
