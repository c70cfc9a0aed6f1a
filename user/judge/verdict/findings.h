/* SPDX-License-Identifier: GPL-2.0-only */
/* findings.h: describes the results of a run in sentences. */
#ifndef CHAOS_VERDICT_FINDINGS_H
#define CHAOS_VERDICT_FINDINGS_H

#include <jansson.h>

struct analysis;

/*
 * Returns the findings, the most important first (new reference). @inconclusive is the result of
 * verdict__decide(), and @checks that of checks__json().
 */
json_t *findings__build(const struct analysis *a, const json_t *inconclusive, const json_t *checks);

#endif
