/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * probe.h: finds the links of services that are selected as processes. Packets are attributed to
 * processes only if a fault names them, so the control run cannot tell them apart. The edges of a
 * harmless delay count the packets from each service to the TCP ports of each other one.
 */
#ifndef CHAOS_EXPLORE_LINKS_PROBE_H
#define CHAOS_EXPLORE_LINKS_PROBE_H

#include "spec/experiment/experiment.h"

#include <jansson.h>

struct history;

/*
 * Sets @ret to an array of the faults that probe the endpoints of @e other than @user. It is empty
 * if none of them is selected as processes. Returns 0, or a negative errno with a message.
 */
int link_probe__faults(const struct experiment *e, const char *user, json_t **ret,
		       struct error *err);

/* Appends to @links (links.h) those that the run @h with @faults has seen, unless it has them. */
void link_probe__add_links(const json_t *faults, const struct history *h, json_t *links);

#endif
