/* SPDX-License-Identifier: GPL-2.0-only */
/* herd.h: builds the attempts and traffic bins of a herd by hand, and searches its findings. */
#ifndef TESTS_JUDGE_ANALYSIS_HERD_H
#define TESTS_JUDGE_ANALYSIS_HERD_H

#include "judge/analysis/analysis.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/text.h"
#include "unit/judge/analysis/events.h"

#define HTTP                                                                                  \
	"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],"        \
	"\"clients\":20,\"mode\":\"closed\",\"retry\":{\"policy\":\"fixed\"},\"timeout_ns\":" \
	"1000" MS_JSON ",\"target\":\"n2\"}"

/* One attempt; @more is JSON after a comma, or "". A time of -1: never sent. */
static inline void attempt(struct ev_record *e, const char *workload, const char *op,
			   int request_id, int n, const char *value, int64_t intended,
			   int64_t invoke, int64_t complete, const char *outcome, const char *more)
{
	char sent[32] = "null";

	if (invoke >= 0)
		snprintf(sent, sizeof(sent), "%lld", (long long)invoke * 1000000);
	ev__line(e,
		 "{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"%s\",\"client\":%d,\"node\":\"n1\","
		 "\"op\":\"%s\",\"value\":%s,\"intent\":%d,\"attempt\":%d,\"intended_ns\":%lld,"
		 "\"invoke_ns\":%s,\"return_ns\":%lld,\"outcome\":\"%s\",\"error\":%s%s}",
		 (long long)complete * 1000000, workload, request_id % 20, op, value, request_id, n,
		 (long long)intended * 1000000, sent, (long long)complete * 1000000, outcome,
		 strcmp(outcome, "ok") ? "\"late\"" : "null", more);
}

static inline void request(struct ev_record *e, int request_id, int n, int64_t intended,
			   int64_t invoke, int64_t complete, const char *outcome, const char *more)
{
	attempt(e, "web", "request", request_id, n, "null", intended, invoke, complete, outcome,
		more);
}

static inline const json_t *metric(const json_t *s, const char *name, const char *key,
				   const char *of)
{
	const json_t *m;
	size_t i;

	json_array_foreach(at(s, "herd.metrics"), i, m) {
		const char *owner = json_string_value(json_object_get(m, key));

		if (owner && !strcmp(owner, of) &&
		    !strcmp(json_string_value(at(m, "metric")), name))
			return m;
	}
	fail_msg("there is no metric %s of %s %s", name, key, of);
	return NULL;
}

static inline bool any_contains(const json_t *list, const char *member, const char *what)
{
	const json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		const char *s = json_string_value(member ? json_object_get(x, member) : x);

		if (s && strstr(s, what))
			return true;
	}
	return false;
}

struct herd_series {
	const char *client, *server;
	int port;
	int64_t bin_ms;
	int n;
	int (*syn)(int i), (*opened)(int i), (*closed)(int i), (*first_us)(int i), (*bytes)(int i),
		(*packets)(int i), (*data)(int i), (*responses)(int i), (*rst)(int i);
	/* Connections with a first byte; NULL: all, if there is @first_us. */
	int (*first_bytes)(int i);
	int (*syn_ipv6)(int i);
	int (*gets)(int i), (*same_url)(int i), (*identical)(int i);
};

static inline void array(struct ev_record *e, const char *name, int n, int (*of)(int i))
{
	if (!of)
		return;
	fprintf(e->f, ",\"%s\":[", name);
	for (int i = 0; i < n; i++)
		fprintf(e->f, "%s%d", i ? "," : "", of(i));
	fprintf(e->f, "]");
}

static inline void bins(struct ev_record *e, struct herd_series s)
{
	fprintf(e->f,
		"{\"t_ns\":30000000000,\"type\":\"bins\",\"client\":\"%s\",\"server\":\"%s\","
		"\"proto\":\"tcp\",\"port\":%d,\"start_ns\":0,\"bin_ns\":%lld,\"n\":%d",
		s.client, s.server, s.port, (long long)s.bin_ms * 1000000, s.n);
	array(e, "syn", s.n, s.syn);
	array(e, "syn_ipv6", s.n, s.syn_ipv6);
	array(e, "opened", s.n, s.opened);
	array(e, "closed", s.n, s.closed);
	array(e, "bytes", s.n, s.bytes);
	array(e, "packets", s.n, s.packets);
	array(e, "data_packets", s.n, s.data);
	array(e, "back_data_packets", s.n, s.responses);
	array(e, "gets", s.n, s.gets);
	array(e, "same_url_max", s.n, s.same_url);
	array(e, "identical_max", s.n, s.identical);
	array(e, "rst", s.n, s.rst);
	array(e, "first_byte_us", s.n, s.first_us);
	array(e, "first_byte_n", s.n, s.first_bytes ?: s.first_us ? s.syn : NULL);
	fprintf(e->f, "}\n");
}

static inline void start_with_partition(struct ev_record *e, const char *workloads)
{
	ev__run(e, (struct ev_run){.workloads = workloads ? workloads : HTTP});
	ev__armed(e, "cut", 10000);
	ev__cleared(e, "cut", 20000, 5);
}

#endif
