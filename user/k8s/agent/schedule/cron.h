/* SPDX-License-Identifier: GPL-2.0-only */
/* cron.h: cron expressions, as in CronJobs and Chaos Mesh. It reads the time zone database. */
#ifndef CHAOS_K8S_AGENT_SCHEDULE_CRON_H
#define CHAOS_K8S_AGENT_SCHEDULE_CRON_H

#include "lib/error.h"

#include <stdint.h>

enum { CRON_SECOND, CRON_MINUTE, CRON_HOUR, CRON_DAY, CRON_MONTH, CRON_WEEKDAY, CRON_FIELDS };

struct cron {
	int64_t every_s; /* the interval of `@every`; 0 if the fields below apply */
	/* Bit n is set if the value n matches. Days and months count from 1; Sunday is 0. */
	uint64_t at[CRON_FIELDS];
	/* If one of the day fields is `*`, the other decides. Otherwise either may match. */
	bool any_day, any_weekday;
	char zone[48]; /* "Europe/Berlin"; "": UTC */
};

/*
 * Parse "[SECOND] MINUTE HOUR DAY MONTH WEEKDAY" with lists, ranges, steps and names (jan, mon); or
 * @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually; or "@every 1h30m". It may have
 * the prefix TZ=ZONE or CRON_TZ=ZONE. Returns -EINVAL with the column and what was expected.
 */
int cron__parse(const char *text, struct cron *ret, struct error *err);

/*
 * The first scheduled time after @after_s (Unix time), or -1 if there is none, as for 30 February.
 * A time that a clock change skips is omitted, and one that occurs twice counts once.
 */
int64_t cron__next(const struct cron *c, int64_t after_s);

#endif
