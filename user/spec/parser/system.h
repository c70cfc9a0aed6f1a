/* SPDX-License-Identifier: GPL-2.0-only */
/* system.h: the requests of user-defined systems, which health probes use too. */
#ifndef CHAOS_PARSER_SYSTEM_H
#define CHAOS_PARSER_SYSTEM_H

#include "spec/options/reader.h"
#include "systems/custom/description.h"

/* Parses an HTTP request into the struct custom_exchange @obj. */
void parse_http_exchange(struct reader *r, const struct yaml_node *n, void *obj);
extern const struct option_table exchange_http_table;
/* Parses `command`, `sh` and `ok` of @n into @x, whose HTTP request is already parsed. */
void parse_probe_request(struct reader *r, const struct yaml_node *n, struct custom_exchange *x);

#endif
