/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * glibc.h: what chaos uses of glibc 2.36 and glibc 2.28 lacks. `make dist` includes it in every
 * file; ../glibc.c has the functions.
 */
#ifndef CHAOS_DIST_GLIBC_H
#define CHAOS_DIST_GLIBC_H

#include <pthread.h>
#include <sys/types.h>

#define P_PIDFD 3

int close_range(unsigned int first, unsigned int last, int flags);
pid_t gettid(void);
int pthread_mutex_clocklock(pthread_mutex_t *mutex, clockid_t clock, const struct timespec *until);
const char *sigabbrev_np(int sig);

#endif
