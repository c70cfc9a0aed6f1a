/* SPDX-License-Identifier: GPL-2.0-only */
/* cron.h: the times of a Schedule, as in CronJobs and Chaos Mesh. Reads files of time zones. */
#ifndef CHAOS_AGENT_CRON_H
#define CHAOS_AGENT_CRON_H

#include "lib/error.h"

#include <stdbool.h>
#include <stdint.h>

enum { CRON_SECOND, CRON_MINUTE, CRON_HOUR, CRON_DAY, CRON_MONTH, CRON_WEEKDAY, CRON_FIELDS };

struct cron {
	int64_t every_s; /* `@every`: seconds between two times; 0: use the fields below */
	/* bit n is set: the value n matches. Days and months count from 1; Sunday is 0. */
	uint64_t at[CRON_FIELDS];
	/* The field is `*`: only the other one chooses the days. Else, one must match. */
	bool any_day, any_weekday;
	char zone[48]; /* "Europe/Berlin"; "": UTC */
};

/*
 * Reads "[SECOND] MINUTE HOUR DAY MONTH WEEKDAY" with lists, ranges, steps and names (jan, mon); or
 * @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually; or "@every 1h30m". TZ=ZONE or
 * CRON_TZ=ZONE may stand before it. -EINVAL: the message has the column and what was expected.
 */
int cron__parse(const char *text, struct cron *ret, struct error *err);

/*
 * The first time after @after_s (seconds since 1970); -1: none, as for 30 February. A time that a
 * change of the clock skips is left out, one that comes twice counts once.
 */
int64_t cron__next(const struct cron *c, int64_t after_s);

#endif
