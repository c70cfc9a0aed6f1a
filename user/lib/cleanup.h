/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cleanup.h: releases what a function owns when it goes out of scope, on every return path.
 * TAKE_PTR and TAKE_FD pass ownership on.
 */
#ifndef CHAOS_CLEANUP_H
#define CHAOS_CLEANUP_H

#include "lib/memory.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define _cleanup_(f) __attribute__((cleanup(f)))

#define TAKE_PTR(p)                            \
	({                                     \
		typeof(p) *take_pp_ = &(p);    \
		typeof(p) take_p_ = *take_pp_; \
		*take_pp_ = NULL;              \
		take_p_;                       \
	})

#define TAKE_FD(fd)                      \
	({                               \
		int *take_fp_ = &(fd);   \
		int take_f_ = *take_fp_; \
		*take_fp_ = -1;          \
		take_f_;                 \
	})

#define ARRAY_SIZE(a) (sizeof(a) / sizeof((a)[0]))

/* Close @fd if it is not negative. It keeps errno, for error paths. Always returns -1. */
static inline int safe_close(int fd)
{
	if (fd >= 0) {
		int saved = errno;

		close(fd);
		errno = saved;
	}
	return -1;
}

static inline void cleanup_free(void *p)
{
	free(*(void **)p);
}

static inline void cleanup_close(const int *fd)
{
	safe_close(*fd);
}

static inline void cleanup_fclose(FILE **f)
{
	if (*f)
		fclose(*f);
}

static inline void cleanup_closedir(DIR **d)
{
	if (*d)
		closedir(*d);
}

#define _cleanup_free_ _cleanup_(cleanup_free)
#define _cleanup_close_ _cleanup_(cleanup_close)
#define _cleanup_fclose_ _cleanup_(cleanup_fclose)
#define _cleanup_closedir_ _cleanup_(cleanup_closedir)

#endif
