/* SPDX-License-Identifier: GPL-2.0-only */
/* glob.h: wildcard matching. */
#ifndef CHAOS_STR_GLOB_H
#define CHAOS_STR_GLOB_H

/*
 * Does all of @text match @glob? * matches any number of bytes, and ? one. There are no classes or
 * escapes, because unit names and arguments often contain [ and \. The time is at most
 * proportional to the product of the lengths.
 */
bool glob__matches(const char *glob, const char *text);

#endif
