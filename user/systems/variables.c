// SPDX-License-Identifier: GPL-2.0-only
#include "systems/variables.h"
#include "lib/algo/rng.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/str/template.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/*
 * The run ID does not come from the seed: a server remembers the idempotency keys of an earlier
 * run.
 */
uint64_t request_variables__new_run(void)
{
	struct rng r = rng__fork((uint64_t)clock__realtime(), (uint64_t)gettid());

	return rng__next(&r);
}

static uint64_t run_tag;

void request_variables__set_run_tag(uint64_t tag)
{
	run_tag = tag;
}

/* Version 4 of RFC 9562. */
static const char *format_uuid(struct request_variables *v)
{
	struct rng r = rng__fork(v->run, v->operation);
	const uint64_t hi = rng__next(&r), lo = rng__next(&r);

	snprintf(v->text, sizeof(v->text), "%08x-%04x-4%03x-%04x-%012" PRIx64,
		 (unsigned int)(hi >> 32), (unsigned int)(hi >> 16 & 0xffff),
		 (unsigned int)(hi & 0xfff), (unsigned int)(lo >> 50 | 0x8000),
		 lo & 0xffffffffffff);
	return v->text;
}

const char *request_variables__lookup(const char *name, void *variables)
{
	struct request_variables *v = variables;
	const struct {
		const char *name;
		int64_t value;
	} numbers[] = {{"key", v->key},	      {"to_key", v->to_key}, {"value", v->value},
		       {"client", v->client}, {"expect", v->expect}, {"lease_ms", v->lease_ms}};

	for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
		if (strcmp(name, numbers[i].name) != 0)
			continue;
		snprintf(v->text, sizeof(v->text), "%" PRId64, numbers[i].value);
		return numbers[i].value < 0 ? "" : v->text;
	}
	if (!strcmp(name, "id")) {
		snprintf(v->text, sizeof(v->text), "%016" PRIx64 "-%" PRIu64, v->run, v->operation);
		return v->text;
	}
	if (!strcmp(name, "run_tag")) {
		snprintf(v->text, sizeof(v->text), "%016" PRIx64, run_tag);
		return v->text;
	}
	if (!strcmp(name, "uuid"))
		return format_uuid(v);
	if (!strcmp(name, "workload"))
		return v->workload ?: "";
	return v->lookup ? v->lookup(name, v->lookup_arg) : NULL;
}

char *request_variables__expand(struct request_variables *v, const char *template,
				struct error *err)
{
	return template__expand(template, request_variables__lookup, v, err);
}
