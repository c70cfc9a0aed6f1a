/* SPDX-License-Identifier: GPL-2.0-only */
/* defaults.h: helpers for client requests, and for the defaults of a run without `expect`. */
#ifndef TESTS_JUDGE_VERDICT_DEFAULTS_H
#define TESTS_JUDGE_VERDICT_DEFAULTS_H

#include "unit/judge/analysis/events.h"

#include <errno.h>

#define WEB                                                                                   \
	"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\",\"n2\"]," \
	"\"clients\":2,\"rate_per_s\":10}"

#define AT_N1                                                                         \
	"{\"name\":\"set\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"n1\"]," \
	"\"clients\":2,\"rate_per_s\":10}"

/* A request at @ms that gets @status after 5 ms. With status 0, it times out after 1 s. */
static inline void request(struct ev_record *e, const char *node, int64_t ms, int status)
{
	int64_t end = ms + (status ? 5 : 1000);

	ev__line(e,
		 "{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,\"node\":\"%s\","
		 "\"op\":\"request\",\"value\":null,\"intended_ns\":%lld,\"invoke_ns\":%lld,"
		 "\"return_ns\":%lld,\"outcome\":\"%s\",\"status\":%d}",
		 (long long)end * 1000000, node, (long long)ms * 1000000, (long long)ms * 1000000,
		 (long long)end * 1000000,
		 status == 200 ? "ok"
		 : status      ? "fail"
			       : "unknown",
		 status);
}

static inline const json_t *find_default(const json_t *s, const char *expr)
{
	const json_t *x;
	size_t i;

	json_array_foreach(at(s, "defaults"), i, x)
		if (!strcmp(json_string_value(json_object_get(x, "expr")), expr))
			return x;
	return NULL;
}

static inline void assert_default(const json_t *s, const char *expr, const char *verdict)
{
	const json_t *x = find_default(s, expr);

	if (!x)
		fail_msg("%s was not judged", expr);
	assert_string_at(x, "verdict", verdict);
}

#endif
