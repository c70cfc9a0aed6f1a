/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* partition.h: drops all packets. Usually the hook does this directly (rule__at_hook()). */
#ifndef FAULT_PARTITION_H
#define FAULT_PARTITION_H

#include "fault.h"

static __always_inline bool partition__decide(struct fault_ctx *f)
{
	(void)f;
	return true;
}

#endif
