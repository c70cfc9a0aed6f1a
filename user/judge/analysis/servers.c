// SPDX-License-Identifier: GPL-2.0-only
/*
 * servers.c: a server has crashed if it exited on its own, by a signal or with a non-zero status.
 */
#include "judge/analysis/servers.h"
#include "judge/analysis/format.h"
#include "record/reader/history.h"

#include <string.h>

bool servers__crashed(const struct history_node_event *e)
{
	return !strcmp(e->event, "server_exit") && !e->fault && !e->status_unknown &&
	       strcmp(e->status, "exit status 0") != 0;
}

/* Older records have only "node" events, which the lab's setup commands also cause. */
static bool may_have_crashed(const struct history *h)
{
	for (size_t i = 0; h->no_server_exits && i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];

		if (!strcmp(e->event, "exited") && e->status && strcmp(e->status, "exit status 0"))
			return true;
	}
	return false;
}

int64_t servers__count_crashed(const struct history *h)
{
	bool unknown = false;
	int64_t n = 0;

	for (size_t i = 0; i < h->n_node_events; i++) {
		n += servers__crashed(&h->node_events[i]);
		unknown |= h->node_events[i].status_unknown && !h->node_events[i].fault;
	}
	return (unknown && !n) || may_have_crashed(h) ? HISTORY_NONE : n;
}

json_t *servers__exits_json(const struct history *h)
{
	json_t *exits = json_array();

	for (size_t i = 0; i < h->n_node_events; i++) {
		const struct history_node_event *e = &h->node_events[i];

		if (strcmp(e->event, "server_exit") != 0)
			continue;
		json_array_append_new(
			exits,
			json_pack("{s:s,s:o,s:o,s:o,s:o}", "node", history__node(h, e->node),
				  "command", json_utf8(e->command), "status", json_utf8(e->status),
				  "at_s", json_seconds(e->t_ns), "fault", json_utf8(e->fault)));
	}
	return exits;
}
