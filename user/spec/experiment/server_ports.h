/* SPDX-License-Identifier: GPL-2.0-only */
/* server_ports.h: the ports to which probes and clients connect at the address of an endpoint. */
#ifndef CHAOS_EXPERIMENT_SERVER_PORTS_H
#define CHAOS_EXPERIMENT_SERVER_PORTS_H

#include "spec/experiment/experiment.h"

/*
 * Returns those ports of @ep that the file shows, and the `ports` of its selectors. A command may
 * use others. The caller frees `v`.
 */
struct port_list endpoint__server_ports(const struct experiment *e, const struct endpoint *ep);

#endif
