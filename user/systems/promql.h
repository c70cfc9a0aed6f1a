/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * promql.h: Prometheus responds from its last scrape, which may be older than the whole run. So the
 * final result of an invariant has to wait for the next one.
 */
#ifndef CHAOS_SYSTEMS_PROMQL_H
#define CHAOS_SYSTEMS_PROMQL_H

#include "systems/custom/description.h"

#include <string.h>

#define PROMQL_PATH "/api/v1/query?query="
/* How long to wait for a scrape. Above an interval of 2 min, one failed scrape loses the series. */
#define PROMQL_SCRAPE_MAX_NS (130 * 1000000000LL)

/* Returns where the query starts in the URL of @x, or NULL if @x is no PromQL query. */
static inline const char *promql__query(const struct custom_exchange *x)
{
	const char *path = x->via == VIA_HTTP && x->text ? strstr(x->text, PROMQL_PATH) : NULL;

	return path ? path + strlen(PROMQL_PATH) : NULL;
}

#endif
