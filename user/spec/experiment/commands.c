// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/commands.h"

bool experiment__runs_commands(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_systems; i++)
		if (e->systems[i].command ||
		    (e->systems[i].workload && custom__runs_commands(e->systems[i].workload)))
			return true;
	for (size_t i = 0; i < e->n_probes; i++)
		if (e->probes[i].health.exchange.via == VIA_COMMAND)
			return true;
	for (size_t i = 0; i < e->n_workloads; i++)
		if (e->workloads[i].command.line)
			return true;
	for (size_t i = 0; i < e->n_faults; i++)
		if (e->faults[i].command.line)
			return true;
	return false;
}
