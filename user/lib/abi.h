/* SPDX-License-Identifier: GPL-2.0-only */
/* abi.h: the types that the BPF programs share with user space, and the kernel types they need. */
#ifndef CHAOS_LIB_ABI_H
#define CHAOS_LIB_ABI_H

#include <linux/types.h>

#include "../../bpf/chaos_abi.h"

#endif
