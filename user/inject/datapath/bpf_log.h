/* SPDX-License-Identifier: GPL-2.0-only */
/* bpf_log.h: keeps what libbpf prints, such as why a program was refused, for the error. */
#ifndef CHAOS_BPF_LOG_H
#define CHAOS_BPF_LOG_H

/* Forget what was kept. Every public function that calls libbpf begins with it. */
void bpf_log__begin(void);

/* The last lines, at most a few hundred bytes; "" if nothing was said. */
const char *bpf_log__tail(void);

#endif
