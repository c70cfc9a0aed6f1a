/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * hosts.h: the addresses of DNS names, resolved again every 5 s. Threads of the C library ask for
 * them, because a question may block without a bound. It has 20 of these threads at most.
 */
#ifndef CHAOS_HOSTS_H
#define CHAOS_HOSTS_H

#include "inject/datapath/chaos_abi_user.h"
#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>

enum { HOSTS_EVERY_S = 5, HOSTS_FIRST_S = 5 };

struct hosts;

/*
 * Resolve @names, which are copied. Waits until each has had an answer, good or bad, but at most
 * HOSTS_FIRST_S.
 */
struct hosts *hosts__open(const char *const *names, size_t n);

/*
 * Has an address changed since the last call? Call it a few times a second: it also asks again.
 * Never blocks.
 */
bool hosts__have_changed(struct hosts *h);

/*
 * The addresses of name @i, sorted, each once; the caller frees *ret. -EAGAIN: no answer so far;
 * -ENOENT: it has no address; both with a message. If the name cannot be resolved again, the last
 * answer stays valid.
 */
int hosts__get(const struct hosts *h, size_t i, struct chaos_addr **ret, size_t *ret_n,
	       struct error *err);

/* Does not wait for a question that is blocked. NULL is fine. */
void hosts__close(struct hosts *h);

#endif
