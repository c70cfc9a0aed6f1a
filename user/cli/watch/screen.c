// SPDX-License-Identifier: GPL-2.0-only
/*
 * screen.c: controls the terminal with ANSI sequences: alternate screen, hidden cursor,
 * unbuffered input. Signals are read from a signalfd, so they interrupt nothing. Only crash signals
 * have a handler, which restores the terminal.
 */
#include "cli/cli.h"
#include "cli/watch/watch.h"

#include "lib/clock.h"
#include "lib/text.h"

#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <termios.h>

/* Alternate screen, no cursor, no line wrap; and back. */
#define ENTER "\033[?1049h\033[?25l\033[?7l"
#define LEAVE "\033[?7h\033[?25h\033[?1049l"

static struct {
	int signals;
	sigset_t old_mask;
	bool open, full_screen, keys;
	struct termios saved;
	unsigned char in[64];
	size_t n_in;
} screen = {.signals = -1};

/* Also called from a signal handler, so it must be async-signal-safe. */
static void leave(void)
{
	if (!screen.full_screen)
		return;
	if (write(STDOUT_FILENO, LEAVE, sizeof(LEAVE) - 1) < 0) {
		/* The terminal is closed, so there is nothing to restore. */
	}
	if (screen.keys)
		tcsetattr(STDIN_FILENO, TCSADRAIN, &screen.saved);
}

static int enter(void)
{
	if (!screen.full_screen)
		return 0;
	if (screen.keys) {
		struct termios t = screen.saved;

		t.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
		t.c_cc[VMIN] = 1;
		t.c_cc[VTIME] = 0;
		tcsetattr(STDIN_FILENO, TCSADRAIN, &t);
	}
	return write(STDOUT_FILENO, ENTER, sizeof(ENTER) - 1) < 0 ? -errno : 0;
}

static void on_crash(int sig)
{
	leave();
	raise(sig); /* after SA_RESETHAND, this terminates the process */
}

int watch_screen__open(bool full_screen)
{
	static const int events[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGWINCH, SIGTSTP};
	static const int crashes[] = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL};
	struct sigaction sa = {.sa_handler = on_crash,
			       .sa_flags = (int)(SA_RESETHAND | SA_NODEFER)};
	sigset_t mask;

	sigemptyset(&mask);
	for (size_t i = 0; i < ARRAY_SIZE(events); i++)
		if (full_screen || (events[i] != SIGTSTP && events[i] != SIGWINCH))
			sigaddset(&mask, events[i]);
	sigprocmask(SIG_BLOCK, &mask, &screen.old_mask);
	screen.open = true;
	screen.signals = signalfd(-1, &mask, SFD_CLOEXEC | SFD_NONBLOCK);
	if (screen.signals < 0)
		return -errno;
	if (!full_screen)
		return 0;
	/* A background process must not be stopped because it changes the terminal. */
	signal(SIGTTOU, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	for (size_t i = 0; i < ARRAY_SIZE(crashes); i++)
		sigaction(crashes[i], &sa, NULL);
	screen.keys = isatty(STDIN_FILENO) && tcgetattr(STDIN_FILENO, &screen.saved) == 0;
	screen.full_screen = true;
	atexit(watch_screen__close);
	return enter();
}

void watch_screen__close(void)
{
	if (!screen.open)
		return;
	leave();
	screen.full_screen = screen.open = false;
	screen.signals = safe_close(screen.signals);
	sigprocmask(SIG_SETMASK, &screen.old_mask, NULL);
}

void watch_screen__size(size_t *ret_width, size_t *ret_height)
{
	struct winsize ws = {0};

	ioctl(STDOUT_FILENO, TIOCGWINSZ, &ws);
	/* If the terminal's size is unknown, assume the usual one. */
	*ret_width = ws.ws_col ? ws.ws_col : 80;
	*ret_height = ws.ws_row ? ws.ws_row : 24;
}

int watch_screen__show(const char *text)
{
	_cleanup_(cleanup_text) struct text frame = {0};
	size_t n;

	/* At the right edge the cursor is on the last character: clear a line before its text. */
	text__add(&frame, "\033[H");
	for (; *text; text += n + (text[n] == '\n')) {
		n = strcspn(text, "\n");
		text__add(&frame, "\033[2K%.*s%s", (int)n, text, text[n] ? "\r\n" : "");
	}
	text__add(&frame, "\033[J");
	return cli__print_frame(frame.v, frame.n);
}

/* ---- events ---- */

static void suspend(void)
{
	leave();
	kill(getpid(), SIGSTOP);
	enter();
}

/* Read the pending signals. Returns WATCH_TIMEOUT if there were none. */
static enum watch_event read_signals(void)
{
	enum watch_event event = WATCH_TIMEOUT;
	struct signalfd_siginfo si;

	while (read(screen.signals, &si, sizeof(si)) == sizeof(si)) {
		if (si.ssi_signo == SIGTSTP)
			suspend();
		else if (si.ssi_signo != SIGWINCH)
			return WATCH_QUIT;
		event = WATCH_RESIZE;
	}
	return event;
}

/* Decode the first key in the input, and store its length in bytes in @ret_len. */
static int decode_key(const unsigned char *s, size_t n, size_t *ret_len)
{
	static const struct {
		const char *bytes;
		int key;
	} keys[] = {
		{"\033[A", KEY_UP},	    {"\033[B", KEY_DOWN},  {"\033[5~", KEY_PAGE_UP},
		{"\033[6~", KEY_PAGE_DOWN}, {"\033[H", KEY_HOME},  {"\033[F", KEY_END},
		{"\033OA", KEY_UP},	    {"\033OB", KEY_DOWN},  {"\033OH", KEY_HOME},
		{"\033OF", KEY_END},	    {"\033[1~", KEY_HOME}, {"\033[4~", KEY_END},
	};
	size_t i = 2;

	*ret_len = 1;
	if (s[0] != 033 || n < 3 || (s[1] != '[' && s[1] != 'O'))
		return s[0];
	for (size_t k = 0; k < ARRAY_SIZE(keys); k++) {
		size_t len = strlen(keys[k].bytes);

		if (n >= len && !memcmp(s, keys[k].bytes, len)) {
			*ret_len = len;
			return keys[k].key;
		}
	}
	/* An unknown sequence: skip it up to its final byte. */
	while (i < n && s[i] < 0x40)
		i++;
	*ret_len = i < n ? i + 1 : n;
	return 033;
}

static int next_key(void)
{
	size_t len;
	int key;

	if (!screen.n_in)
		return 0;
	key = decode_key(screen.in, screen.n_in, &len);
	screen.n_in -= len;
	memmove(screen.in, screen.in + len, screen.n_in);
	return key;
}

static void read_keys(void)
{
	ssize_t n;

	if (screen.n_in >= sizeof(screen.in))
		screen.n_in = 0;
	n = read(STDIN_FILENO, screen.in + screen.n_in, sizeof(screen.in) - screen.n_in);
	if (n > 0)
		screen.n_in += (size_t)n;
	else if (n == 0 || errno != EINTR)
		screen.keys = false; /* hung up: there will be no more keys */
}

enum watch_event watch_screen__wait(int64_t until_ns, int *ret_key)
{
	for (;;) {
		struct pollfd fds[] = {
			{.fd = screen.signals, .events = POLLIN},
			{.fd = screen.keys ? STDIN_FILENO : -1, .events = POLLIN},
		};
		int64_t left = until_ns - clock__now();
		struct timespec ts = ns_timespec(left > 0 ? left : 0);
		enum watch_event event;

		*ret_key = next_key();
		if (*ret_key)
			return WATCH_KEY;
		if (ppoll(fds, ARRAY_SIZE(fds), &ts, NULL) < 0 && errno != EINTR)
			return WATCH_QUIT;
		event = fds[0].revents ? read_signals() : WATCH_TIMEOUT;
		if (event != WATCH_TIMEOUT)
			return event;
		if (fds[1].revents)
			read_keys();
		if (!screen.n_in && clock__now() >= until_ns)
			return WATCH_TIMEOUT;
	}
}
