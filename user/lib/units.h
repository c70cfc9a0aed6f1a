/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * units.h: parses and formats quantities with units. Every parser consumes the whole string,
 * allowing surrounding whitespace and a fraction. It returns -EINVAL for a syntax error and -ERANGE
 * for a value out of range, and then leaves @ret untouched.
 */
#ifndef CHAOS_UNITS_H
#define CHAOS_UNITS_H

#include <stddef.h>
#include <stdint.h>

/*
 * Parses "100ms", "1.5s", "2m", "250us", "10ns", "1h" or "0" into nanoseconds >= 0. Any other
 * number without a unit is -EINVAL.
 */
int units__duration(const char *s, int64_t *ret_ns);

/*
 * Parses the syntax of Go's time.ParseDuration(): "1h2m3.5s", "0.5ms", "250µs", "0". A negative
 * duration is -ERANGE.
 */
int units__go_duration(const char *s, int64_t *ret_ns);

/* Parses "0.5s..2s", or "1s" for equal bounds. A lower bound above the upper one is -EINVAL. */
int units__duration_range(const char *s, int64_t *ret_lo, int64_t *ret_hi);

/* Parses "1%", "0.5%" or "0.01" into a probability. A value outside [0, 1] is -ERANGE. */
int units__probability(const char *s, double *ret);

/* Parses "100/s", "6/m", "1/h" or a plain number (per second) into a rate per second > 0. */
int units__rate(const char *s, double *ret_per_s);

/*
 * Parses a rate as tc(8) does, ignoring case: "10mbit", "1.5gbit", "800kbps". k, m, g, t are powers
 * of 1000 and ki, mi, gi, ti of 1024; "bit" counts bits and "bps" bytes. 0 is -ERANGE, and a number
 * without a unit is -EINVAL.
 */
int units__bandwidth(const char *s, double *ret_bytes_per_s);

/*
 * Parses a size as tc(8) does, rounded to the byte: "1500" and "1500b" are bytes, "16kb" and
 * "16kib" are 16 KiB, "64kbit" is 8 KiB. The largest units are gb and gbit.
 */
int units__size(const char *s, uint64_t *ret_bytes);

/* A number with an optional fraction and no unit. */
int units__number(const char *s, double *ret);

/* Parses an integer up to @max, without whitespace or a sign. */
bool units__unsigned(const char *s, uint64_t max, uint64_t *ret);

/* Formats with at most four significant digits: 1.5s, 20ms, 0s. Returns @buf. */
const char *units__format_duration(int64_t ns, char *buf, size_t size);

/* The same for a bandwidth, with decimal prefixes (10 Mbit/s), and for a size (16 KiB). */
const char *units__format_bandwidth(double bytes_per_s, char *buf, size_t size);
const char *units__format_size(uint64_t bytes, char *buf, size_t size);

#endif
