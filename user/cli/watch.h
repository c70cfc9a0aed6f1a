/* SPDX-License-Identifier: GPL-2.0-only */
/* watch.h: shared by the files of `chaos watch`: what is shown, as text or as JSON. */
#ifndef CHAOS_CLI_WATCH_H
#define CHAOS_CLI_WATCH_H

#include "inject/flows/flows.h"

#include <stdio.h>
#include <time.h>

struct watch_view {
	const struct snapshot *s;
	const struct scopes *scopes;
	struct flow_table *t;
	int64_t now_ns; /* CLOCK_MONOTONIC, of the newest snapshot */
	struct timespec wall;
	double seconds;	      /* between the last two snapshots; 0: there is only one */
	double cost_s;	      /* how long it took to make the newest snapshot */
	const char *selector; /* NULL: everything */
	const char *note;     /* a message for the page, or NULL */
	int64_t every_ns;
	enum flow_order order;
	bool reverse, paused, devices;
	size_t top; /* first row that is shown; watch_page__print() keeps it within the table */
};

struct watch_page {
	size_t width, height; /* 0: no limit */
	bool colour, utf8;
	bool keys; /* list the keys at the bottom */
};

/* Print a page. Returns how many rows fit on it. */
size_t watch_page__print(const struct watch_page *p, struct watch_view *v, FILE *out);

json_t *watch__json(const struct watch_view *v);

/* Short forms: "987" "1.2k" "34M"; "340us" "1.2ms" "2.5s". Each returns @buf. */
const char *watch__count(double n, char *buf, size_t size);
const char *watch__time(uint32_t us, char *buf, size_t size);

/* ---- watch_screen.c: the terminal, signals, the clock ---- */

enum watch_event { WATCH_TIME, WATCH_SIZE, WATCH_QUIT, WATCH_KEY };

/* Keys without a character. */
enum { KEY_UP = 256, KEY_DOWN, KEY_PAGE_UP, KEY_PAGE_DOWN, KEY_HOME, KEY_END };

/*
 * Take over signals and, with @full, the terminal. watch_screen__close() restores the terminal; it
 * is also restored if the process ends in another way, except by SIGKILL. 0 or a negative errno.
 */
int watch_screen__open(bool full);
void watch_screen__close(void);
void watch_screen__size(size_t *ret_width, size_t *ret_height);
/* Replace the page on the screen by @text. Negative errno: the terminal is closed. */
int watch_screen__show(const char *text);
/* Wait until the CLOCK_MONOTONIC instant @until_ns or another event. */
enum watch_event watch_screen__wait(int64_t until_ns, int *ret_key);

#endif
