/* SPDX-License-Identifier: GPL-2.0-only */
/* watch.h: the model behind `chaos watch`, its output as text or JSON, and terminal handling. */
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
	double cost_s;	      /* time taken by the newest snapshot */
	const char *selector; /* NULL for all connections */
	const char *note;     /* a message for the page, or NULL */
	int64_t every_ns;
	enum flow_order order;
	bool reverse, paused, devices;
	size_t top; /* first visible row; watch_page__print() clamps it */
};

struct watch_page {
	size_t width, height; /* 0 for unlimited */
	bool colour, utf8;
	bool keys; /* show the key bindings at the bottom */
};

/* Print a page. Returns how many rows fit on it. */
size_t watch_page__print(const struct watch_page *p, struct watch_view *v, FILE *out);

json_t *watch__json(const struct watch_view *v);

/* Compact formats: "987" "1.2k" "34M"; "340us" "1.2ms" "2.5s". Both return @buf. */
const char *watch__count(double n, char *buf, size_t size);
const char *watch__time(uint32_t us, char *buf, size_t size);

/* ---- the terminal, signals and timers ---- */

enum watch_event { WATCH_TIMEOUT, WATCH_RESIZE, WATCH_QUIT, WATCH_KEY };

/* Special keys, numbered above all characters. */
enum { KEY_UP = 256, KEY_DOWN, KEY_PAGE_UP, KEY_PAGE_DOWN, KEY_HOME, KEY_END };

/*
 * Install signal handling and, with @full_screen, enter full-screen mode. The terminal is restored
 * by watch_screen__close(), and on any other exit except SIGKILL. Returns 0 or a negative errno.
 */
int watch_screen__open(bool full_screen);
void watch_screen__close(void);
void watch_screen__size(size_t *ret_width, size_t *ret_height);
/* Redraw the screen with @text. Returns a negative errno if the terminal has been closed. */
int watch_screen__show(const char *text);
/* Wait for an event, or until @until_ns on CLOCK_MONOTONIC. */
enum watch_event watch_screen__wait(int64_t until_ns, int *ret_key);

#endif
