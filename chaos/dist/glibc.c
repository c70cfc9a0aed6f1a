// SPDX-License-Identifier: GPL-2.0-only
/* glibc.c: the functions of newer versions of glibc that include/glibc.h declares. */
#include "glibc.h"

#include "lib/clock.h"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

int close_range(unsigned int first, unsigned int last, int flags)
{
	return (int)syscall(__NR_close_range, first, last, flags);
}

pid_t gettid(void)
{
	return (pid_t)syscall(__NR_gettid);
}

/* Unlike glibc's, this timeout changes if the system's clock is set meanwhile. */
int pthread_mutex_clocklock(pthread_mutex_t *mutex, clockid_t clock, const struct timespec *until)
{
	struct timespec now, real;

	clock_gettime(clock, &now);
	clock_gettime(CLOCK_REALTIME, &real);
	real = ns_timespec((real.tv_sec + until->tv_sec - now.tv_sec) * NS_PER_S + real.tv_nsec +
			   until->tv_nsec - now.tv_nsec);
	return pthread_mutex_timedlock(mutex, &real);
}

const char *sigabbrev_np(int sig)
{
#define S(name) [SIG##name] = #name
	static const char *const names[] = {
		S(HUP),	   S(INT),  S(QUIT), S(ILL),  S(TRAP), S(ABRT),	 S(BUS),  S(FPE),
		S(KILL),   S(USR1), S(SEGV), S(USR2), S(PIPE), S(ALRM),	 S(TERM), S(STKFLT),
		S(CHLD),   S(CONT), S(STOP), S(TSTP), S(TTIN), S(TTOU),	 S(URG),  S(XCPU),
		S(VTALRM), S(XFSZ), S(PROF), S(POLL), S(PWR),  S(WINCH), S(SYS),
	};
#undef S

	return sig >= 0 && (size_t)sig < sizeof(names) / sizeof(*names) ? names[sig] : NULL;
}
