/* SPDX-License-Identifier: GPL-2.0-only */
/* watch_columns.h: the columns of the tables of `chaos watch`, for the layout. */
#ifndef CHAOS_CLI_WATCH_COLUMNS_H
#define CHAOS_CLI_WATCH_COLUMNS_H

#include "cli/watch.h"

struct page_printer {
	const struct watch_page *p;
	struct watch_view *v;
	const struct column_set *columns;
	FILE *out;
	size_t lines;
};

enum align { LEFT, RIGHT };

/* In the device table, FROM and TO are the namespace and the name of the device. */
enum cell {
	CELL_FAULT,
	CELL_FROM,
	CELL_TO,
	CELL_PORT,
	CELL_CONNECTIONS,
	CELL_NEW,
	CELL_OUT_BYTES,
	CELL_IN_BYTES,
	CELL_OUT,
	CELL_IN,
	CELL_LOST,
	CELL_RTT,
	CELL_QUEUE,
};

struct column {
	const char *head;
	enum align align;
	size_t min_width;
	size_t max_width;
	unsigned int rank; /* the lowest is dropped first when space runs out; 0: never */
	enum cell cell;
	bool names; /* holds names, which may be truncated */
};

/* Cells are formatted on demand and not cached, since a page has only a few. */
extern const struct column_set {
	const struct column *v;
	size_t n;
	const char *(*cell)(const struct page_printer *g, size_t row, enum cell c, char *buf,
			    size_t size);
} watch_flows, watch_devices;

#endif
