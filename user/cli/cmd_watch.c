// SPDX-License-Identifier: GPL-2.0-only
/* cmd_watch.c: a table of connections with their rates and faults, updated every second. */
#include "cli/cli.h"
#include "cli/watch/watch.h"

#include "lib/clock.h"
#include "lib/str/suggest.h"
#include "lib/units.h"
#include "run/registry.h"

#include <langinfo.h>
#include <locale.h>
#include <string.h>

enum {
	KEY_INTERVAL = 0x1000, /* options without a short form */
	KEY_SORT,
	KEY_NETNS,
};

/* The minimum interval. On a busy host, a sample takes almost this long. */
#define INTERVAL_MIN_NS (100 * NS_PER_MS)

struct watch_args {
	char *selector;
	int64_t every_ns;
	bool json, once, devices;
	enum flow_order order;
};

static const struct argp_option options[] = {
	{"every", KEY_INTERVAL, "TIME", 0, "refresh interval, at least 100ms (default: 1s)"},
	{"once", CLI_INTO(struct watch_args, once), NULL, 0, "print one table as text and exit"},
	{"json", CLI_INTO(struct watch_args, json), NULL, 0, "print JSON, one object per line"},
	{"sort", KEY_SORT, "ORDER", 0,
	 "sort by fault (default), rate, packets, retransmits, rtt, connections, new or name"},
	{"devices", CLI_INTO(struct watch_args, devices), NULL, 0,
	 "show devices instead of connections"},
	{"netns", KEY_NETNS, "NAME", 0, "short for the selector netns:NAME"},
	{0},
};

static void set_order(struct argp_state *state, struct watch_args *a, const char *arg)
{
	char hint[HINT_SIZE];

	for (int i = 0; i < FLOW_N_ORDERS; i++)
		if (!strcmp(flow_orders[i], arg)) {
			a->order = (enum flow_order)i;
			return;
		}
	argp_error(state, "unknown sort order `%s`%s", arg,
		   suggest__hint(arg, flow_orders, FLOW_N_ORDERS, hint));
}

static void set_selector(struct argp_state *state, struct watch_args *a, const char *kind,
			 const char *arg)
{
	if (a->selector)
		argp_error(state, "one SELECTOR at a time");
	a->selector = xasprintf("%s%s", kind, arg);
}

static error_t parse(int key, char *arg, struct argp_state *state)
{
	struct watch_args *a = state->input;

	switch (key) {
	case KEY_INTERVAL:
		if (units__duration(arg, &a->every_ns) || a->every_ns < INTERVAL_MIN_NS)
			argp_error(state, "--every is a time of 100ms or more, not `%s`", arg);
		return 0;
	case KEY_SORT:
		set_order(state, a, arg);
		return 0;
	case KEY_NETNS:
		set_selector(state, a, "netns:", arg);
		return 0;
	case ARGP_KEY_ARG:
		set_selector(state, a, "", arg);
		return 0;
	default:
		return cli__parse_option(key, arg, state);
	}
}

/* ---- samples ---- */

struct watch_state {
	const struct watch_args *a;
	struct selector_query t;
	struct snapshot s;
	struct discover_match m;
	struct flow_baseline *baseline;
	struct flow_table table;
	struct scopes scopes;
	struct watch_view view;
	struct watch_page page;
	struct error note; /* why the selector currently matches nothing */
	size_t page_rows;  /* rows on the page */
	bool full_screen;  /* full-screen mode */
	bool no_match;	   /* the selector matched nothing at the start */
};

static void watch_state__reset(struct watch_state *w)
{
	flow_table__reset(&w->table);
	discover_match__reset(&w->m);
	snapshot__reset(&w->s);
	flow_baseline__free(w->baseline);
	scopes__reset(&w->scopes);
	selector_query__reset(&w->t);
}

static void read_runs(struct scopes *scopes)
{
	struct registry_entry *list = NULL;
	size_t n = 0;

	scopes__begin(scopes);
	/* Errors are ignored: connections can be shown without permission to list runs. */
	registry__list(&list, &n);
	for (size_t i = 0; i < n; i++) {
		json_auto_t *scope = NULL, *live = NULL;
		struct scope_run *r = list[i].alive ? scopes__run(scopes, list[i].id) : NULL;

		if (!r)
			continue;
		r->alive = true;
		if (!r->known)
			scope = registry__published(&list[i], REGISTRY_SCOPE);
		if (scope)
			scope_run__parse_scope(r, scope);
		live = registry__published(&list[i], REGISTRY_LIVE);
		if (live && r->known)
			scope_run__parse_live(r, live);
	}
	registry__free_list(list, n);
	scopes__end(scopes);
}

static int take_sample(struct watch_state *w, struct error *err)
{
	int64_t start = clock__now(), previous_ns = w->view.now_ns;
	struct flow_baseline *baseline = previous_ns ? flow_baseline__of(&w->s) : NULL;
	int r;

	flow_baseline__free(w->baseline);
	w->baseline = baseline;
	flow_table__reset(&w->table);
	snapshot__reset(&w->s);
	r = snapshot__take("", &w->s, err);
	if (r)
		return r;
	snapshot__load(&w->s, SNAPSHOT_TRAFFIC);
	w->view.now_ns = clock__now();
	clock_gettime(CLOCK_REALTIME, &w->view.wall);
	w->view.seconds = previous_ns ? (double)(w->view.now_ns - previous_ns) / NS_PER_S : 0;
	w->view.cost_s = (double)(w->view.now_ns - start) / NS_PER_S;
	read_runs(&w->scopes);
	return 0;
}

static int build_table(struct watch_state *w, struct error *err)
{
	struct flow_filter filter = {.t = &w->t, .m = &w->m};
	int r;

	flow_table__reset(&w->table);
	discover_match__reset(&w->m);
	w->note.msg[0] = 0;
	if (w->a->selector) {
		r = discover__match(&w->s, &w->t, &w->m, &w->note);
		/*
		 * A selector may temporarily match nothing later, but at the start that is an
		 * error.
		 */
		if (r && !w->view.s) {
			*err = w->note;
			w->no_match = true;
			return r;
		}
	}
	flow_table__build(&w->s, w->baseline, w->view.seconds, &w->scopes, w->view.now_ns,
			  w->a->selector ? &filter : NULL, &w->table);
	w->view.s = &w->s;
	w->view.scopes = &w->scopes;
	w->view.t = &w->table;
	w->view.note = w->note.msg[0] ? w->note.msg : NULL;
	return 0;
}

/* ---- output ---- */

static int show_screen(struct watch_state *w)
{
	_cleanup_free_ char *text = NULL;
	size_t size = 0;
	FILE *f = open_memstream(&text, &size);

	watch_screen__size(&w->page.width, &w->page.height);
	w->page_rows = watch_page__print(&w->page, &w->view, f);
	fclose(f);
	return watch_screen__show(text);
}

static int show(struct watch_state *w)
{
	flow_table__sort(&w->table, w->view.order, w->view.reverse);
	if (w->full_screen)
		return show_screen(w);
	if (w->a->json) {
		json_auto_t *j = watch__json(&w->view);

		json_dumpf(j, stdout, JSON_COMPACT);
		putchar('\n');
	} else {
		watch_page__print(&w->page, &w->view, stdout);
		if (!w->a->once)
			putchar('\n');
	}
	return fflush(stdout) ? -errno : 0;
}

/* ---- keys ---- */

static void scroll(struct watch_state *w, int key)
{
	size_t *top = &w->view.top, step = key == KEY_UP || key == KEY_DOWN ? 1 : w->page_rows;

	switch (key) {
	case KEY_UP:
	case KEY_PAGE_UP:
		*top = *top > step ? *top - step : 0;
		break;
	case KEY_DOWN:
	case KEY_PAGE_DOWN:
		*top += step; /* watch_page__print() clamps it to the table */
		break;
	case KEY_HOME:
		*top = 0;
		break;
	default:
		*top = SIZE_MAX / 2;
		break;
	}
}

/* Handle a key press. Returns false to quit. */
static bool handle_key(struct watch_state *w, int key)
{
	static const char sort_keys[] = "frptlcna"; /* indexed by enum flow_order */
	const char *at;

	if (key >= KEY_UP) {
		scroll(w, key);
		return true;
	}
	switch (key) {
	case 'q':
	case 'Q':
		return false;
	case 'k':
		scroll(w, KEY_UP);
		break;
	case 'j':
		scroll(w, KEY_DOWN);
		break;
	case 'i':
		w->view.reverse = !w->view.reverse;
		break;
	case 'd':
		w->view.devices = !w->view.devices;
		w->view.top = 0;
		break;
	case ' ':
		w->view.paused = !w->view.paused;
		break;
	default:
		at = key < 128 ? strchr(sort_keys, key) : NULL;
		if (at) {
			w->view.order = (enum flow_order)(at - sort_keys);
			w->view.top = 0;
		}
		break;
	}
	return true;
}

/* ---- the loop ---- */

/* Handle input until the next sample is due. Returns false to quit. */
static bool wait_next(struct watch_state *w, int64_t next_ns)
{
	for (;;) {
		int key;

		switch (watch_screen__wait(next_ns, &key)) {
		case WATCH_TIMEOUT:
			if (!w->view.paused)
				return true;
			next_ns = clock__now() + w->a->every_ns;
			continue;
		case WATCH_QUIT:
			return false;
		case WATCH_KEY:
			if (!handle_key(w, key))
				return false;
			break;
		case WATCH_RESIZE:
			break;
		}
		if (w->full_screen && show(w) < 0)
			return false;
	}
}

static int watch(struct watch_state *w, struct error *err)
{
	int64_t next = clock__now();

	for (bool first = true;; first = false) {
		int r = take_sample(w, err);

		if (r)
			return r;
		r = build_table(w, err);
		if (r)
			return r;
		/* The first sample has no rates yet, so only full-screen mode shows it. */
		if (!first || w->full_screen) {
			r = show(w);
			if (r)
				return err__set(err, r, "cannot write: %s", strerror(-r));
			if (w->a->once)
				return 0;
		}
		next += w->a->every_ns;
		/* If we are late, skip the missed samples. */
		if (next < clock__now())
			next = clock__now() + w->a->every_ns;
		if (!wait_next(w, next))
			return 0;
	}
}

static const struct argp argp = {
	options,
	parse,
	"[SELECTOR]",
	"Shows live connections with their throughput, retransmissions, RTT and active faults. On a terminal, q quits, d shows devices, and f r p t l c n a sort.\vSELECTOR limits the table to connections from or to one of pid:N tree:N comm:NAME exe:PATH args:GLOB user:NAME cgroup:PATH unit:NAME container:NAME compose:PROJECT/SERVICE pod:NS/NAME pods:NS/KEY=VALUE netns:NAME cidr:ADDRESS/LENGTH interface:[NETNS/]NAME.",
};

static int command(int argc, char **argv)
{
	struct watch_args a = {.every_ns = NS_PER_S};
	_cleanup_(watch_state__reset) struct watch_state w = {.a = &a};
	_cleanup_free_ char *selector = NULL;
	struct error err = {0};
	int r;

	setlocale(LC_CTYPE, "");
	cli__parse(&argp, argc, argv, &a);
	selector = a.selector;
	if (selector && (cli__check_selector(selector, &err) ||
			 selector_query__parse(selector, &w.t, &err) < 0))
		return cli__fail(EXIT_USAGE, &err);
	/* Without these, an empty table would look like a host without connections. */
	r = privilege__missing(CAPS_SOCKETS) ? cli__need_privileges(CAPS_SOCKETS) : 0;
	if (r)
		return r;
	w.full_screen = !a.json && !a.once && cli__is_terminal();
	w.view = (struct watch_view){.selector = selector,
				     .every_ns = a.every_ns,
				     .order = a.order,
				     .devices = a.devices};
	w.page = (struct watch_page){.colour = w.full_screen && !getenv("NO_COLOR"),
				     .utf8 = !strcmp(nl_langinfo(CODESET), "UTF-8"),
				     .keys = w.full_screen};
	r = watch_screen__open(w.full_screen);
	if (r)
		err__set(&err, r, "cannot use the terminal: %s", strerror(-r));
	else
		r = watch(&w, &err);
	watch_screen__close();
	if (!r || r == -EPIPE || (w.full_screen && r == -EIO))
		return 0;
	return cli__fail(w.no_match ? EXIT_USAGE : EXIT_RUNTIME, &err);
}

const struct command cmd_watch = {
	.name = "watch",
	.args = "[SELECTOR]",
	.summary = "show live connections with their rates and faults",
	.argp = &argp,
	.examples = {{"Show all connections, with the most retransmissions first",
		      "chaos watch --sort retransmits"},
		     {"Print those of one container, once", "chaos watch --once container:db"}},
	.run = command,
};
