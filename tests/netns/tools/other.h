/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* other.h: the options that other.c passes to other.bpf.c in its read-only data. */
#ifndef TESTS_NETNS_TOOLS_OTHER_H
#define TESTS_NETNS_TOOLS_OTHER_H

struct other_options {
	__u32 only;    /* count only UDP over IPv4 to this port; 0: all packets */
	__u32 drop;    /* XDP drops packets to this port */
	__s32 verdict; /* of the tc programs */
};

#endif
