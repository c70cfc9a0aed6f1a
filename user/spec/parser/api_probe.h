/* SPDX-License-Identifier: GPL-2.0-only */
/* api_probe.h: `exec` and `state`, the requests of probes that need the Kubernetes API. */
#ifndef CHAOS_SPEC_PARSER_API_PROBE_H
#define CHAOS_SPEC_PARSER_API_PROBE_H

#include "spec/options/reader.h"
#include "systems/custom/description.h"

extern const struct option_table exec_table, state_table;

/* Parses either key of the probe @n, if it has one, into the form of agent_link.h. */
void parse_api_probe(struct reader *r, const struct yaml_node *n, struct custom_exchange *x);

#endif
