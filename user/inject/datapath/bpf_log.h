/* SPDX-License-Identifier: GPL-2.0-only */
/* bpf_log.h: collects libbpf's output, such as the verifier log, for error messages. */
#ifndef CHAOS_BPF_LOG_H
#define CHAOS_BPF_LOG_H

#include "lib/error.h"

/* Clears the collected output. Every public function that uses libbpf calls this first. */
void bpf_log__begin(void);

/* Returns the last lines, at most a few hundred bytes, or "". */
const char *bpf_log__tail(void);

/* Sets @err for the failure @r of a BPF operation, with libbpf's output and a hint. Returns @r. */
int bpf_log__error(struct error *err, int r, const char *what);

/* Returns the version of the libbpf that is running, such as "1.5". */
const char *bpf_log__libbpf_version(void);

#endif
