// SPDX-License-Identifier: GPL-2.0-only
/*
 * collector.c: polls the logs, and stamps each line with the time at which it was read. The
 * servers' own timestamps are not parsed: they have many formats, and a fault may have shifted
 * their clock.
 *
 * A server may write a gigabyte in a run, so lines are sampled. The line that explains a failure is
 * usually of a kind that is rare, so rare kinds have a token bucket of their own, which a flood of
 * access log lines cannot drain.
 */
#include "observe/logs/collector.h"
#include "observe/logs/sources.h"
#include "inject/selection/members_file.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/os/process.h"
#include "lib/os/sandbox.h"
#include "lib/str/log_line.h"
#include "lib/str/secret.h"
#include "record/fields.h"
#include "record/journal.h"

#include <fcntl.h>
#include <math.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum {
	POLL_MS = 10, /* for up to SOURCES_PER_POLL logs; more are polled less often */
	SOURCES_PER_POLL = 32,
	STOP_MS = 2000,
	TEXT_MAX = 500,	       /* bytes of a line that are recorded */
	LINE_BYTES = 5000,     /* bytes that are redacted, so that no secret is cut in two */
	ENTRY_BYTES = 100000,  /* Docker splits lines at 16 KiB, and may escape each byte */
	READ_BYTES = 64 << 10, /* of one log in one round */
	BACKLOG_MAX = 4 << 20, /* older lines would get a wrong time, so they are skipped */
	TEMPLATE_SLOTS = 1024,
	BURST = 200,		 /* lines of one log */
	RECORD_BYTES = 32 << 20, /* of all logs, in each class */
	CLUSTER_BYTES = 8 << 20, /* the same for all nodes, whose records pass the API server */
};

/* A line is rare if no line with its template was recorded as rare within RARE_NS. */
enum line_class { LINE_RARE, LINE_COMMON, LINE_CLASSES };
#define RARE_NS (10 * NS_PER_S)
static const double lines_per_s[LINE_CLASSES] = {40, 20}; /* of all logs together */

struct log_tail {
	struct log_source *source;
	char entry[ENTRY_BYTES]; /* a line of the file */
	size_t n_entry;
	/* A line of the program may take several entries. Its two streams are interleaved. */
	struct pending_line {
		char v[LINE_BYTES];
		size_t n;
	} streams[2];
	bool mid_entry; /* the start of the current entry was skipped */
	double tokens[LINE_CLASSES];
	int64_t omitted, checked_ns;
	struct {
		uint64_t hash;
		int64_t until_ns;
	} recent[TEMPLATE_SLOTS];
};

struct log_collector {
	struct log_sources sources;
	struct journal *journal;
	pid_t pid;
	int fd; /* we send EOF to stop the process, and read EOF when it has exited */

	/* Used only inside the process. */
	int64_t now_ns;
	int64_t bytes_left[LINE_CLASSES];
};

/* ---- in the process ---- */

static bool take_token(struct log_collector *c, struct log_tail *t, const char *line,
		       enum line_class class)
{
	enum { EVENT_OVERHEAD = 100 };

	if (t->tokens[class] < 1 || c->bytes_left[class] <= 0)
		return false;
	t->tokens[class]--;
	c->bytes_left[class] -= (int64_t)strnlen(line, TEXT_MAX) + EVENT_OVERHEAD;
	return true;
}

static bool is_sampled(struct log_collector *c, struct log_tail *t, const char *line)
{
	enum { ERROR_RESERVE = 10 };
	const uint64_t hash = log_line__template(line);
	typeof(&t->recent[0]) slot = &t->recent[hash % TEMPLATE_SLOTS];

	if ((slot->hash != hash || slot->until_ns <= c->now_ns) &&
	    take_token(c, t, line, LINE_RARE)) {
		slot->hash = hash;
		slot->until_ns = c->now_ns + RARE_NS;
		return true;
	}
	/* The last tokens are for errors, so that an access log does not displace them. */
	return (t->tokens[LINE_COMMON] >= ERROR_RESERVE + 1 || log_line__is_error(line)) &&
	       take_token(c, t, line, LINE_COMMON);
}

/* With a @text of NULL, the event only counts the omitted lines. */
static void record(struct log_collector *c, struct log_tail *t, const char *text)
{
	json_t *o = json_pack("{s:s}", "node", t->source->node);

	fields__string(o, "source", t->source->name);
	fields__string(o, "text", text);
	if (t->omitted)
		fields__int(o, "omitted", t->omitted < INT32_MAX ? t->omitted : INT32_MAX);
	t->omitted = 0;
	journal__append(c->journal, EVENT_LOG, c->now_ns, o);
}

/* Ends @line after at most TEXT_MAX bytes, and not within a UTF-8 sequence. */
static void shorten(char *line)
{
	size_t n = TEXT_MAX;

	if (strlen(line) <= n)
		return;
	while (n > TEXT_MAX - 3 && (line[n] & 0xc0) == 0x80)
		n--;
	memcpy(line + n, "...", sizeof("..."));
}

static void end_line(struct log_collector *c, struct log_tail *t, char *line)
{
	size_t n;

	log_line__strip_colours(line);
	for (n = strlen(line); n && strchr(" \t\r\n", line[n - 1]);)
		line[--n] = '\0';
	if (!n)
		return;
	if (!is_sampled(c, t, line)) {
		t->omitted++;
		return;
	}
	secret__redact(line, n);
	log_line__redact(line);
	shorten(line);
	record(c, t, line);
}

/*
 * Removes what the container runtime has added to an entry. The parts of a line are joined, since a
 * secret may be split between them.
 */
static void end_entry(struct log_collector *c, struct log_tail *t)
{
	const enum log_format format = t->source->format;
	const char *text = t->entry;
	json_auto_t *o = NULL;
	struct pending_line *line = t->streams;
	bool partial = false;
	size_t n;

	t->entry[t->n_entry] = '\0';
	t->n_entry = 0;
	if (format == LOG_DOCKER) {
		o = json_loads(text, JSON_ALLOW_NUL, NULL);
		text = json_string_value(json_object_get(o, "log")) ?: "";
		n = json_string_length(json_object_get(o, "log"));
		partial = n && text[n - 1] != '\n';
		line += !strcmp(json__text(o, "stream", ""), "stderr");
	}
	for (int i = 0; format == LOG_CRI && i < 3 && strchr(text, ' '); i++) {
		line += i == 1 && !strncmp(text, "stderr ", strlen("stderr "));
		partial = i == 2 && *text == 'P';
		text = strchr(text, ' ') + 1;
	}
	n = strnlen(text, LINE_BYTES - 1 - line->n);
	memcpy(line->v + line->n, text, n);
	line->n += n;
	if (partial)
		return;
	line->v[line->n] = '\0';
	line->n = 0;
	end_line(c, t, line->v);
}

static void split_entries(struct log_collector *c, struct log_tail *t, const char *s, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (s[i] == '\n') {
			end_entry(c, t);
			t->mid_entry = false;
		} else if (s[i] && !t->mid_entry && t->n_entry < ENTRY_BYTES - 1) {
			t->entry[t->n_entry++] = s[i];
		}
	}
}

/*
 * Continues with @file if it is not the present one. It must have the same owner and no other link,
 * because a user may control the directory.
 */
static bool switch_to(struct log_source *s, const char *file, const struct stat *old)
{
	_cleanup_close_ int fd =
		openat(s->dir_fd, file, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
	struct stat st;

	return fd >= 0 && !fstat(fd, &st) && S_ISREG(st.st_mode) && st.st_nlink == 1 &&
	       st.st_ino != old->st_ino && st.st_uid == old->st_uid && dup2(fd, s->fd) >= 0;
}

/*
 * A rotated log reappears under its name. A container of a pod that restarts gets the next N.log.
 */
static void open_successor(struct log_source *s, const struct stat *old)
{
	char *end;
	const unsigned long restarts = strtoul(s->file, &end, 10);
	_cleanup_free_ char *next = xasprintf("%lu.log", restarts + 1);

	if (switch_to(s, s->file, old) || strcmp(end, ".log") != 0 || !switch_to(s, next, old))
		return;
	free(s->file);
	s->file = TAKE_PTR(next);
}

/*
 * Follows a file that was rotated or that grows faster than it is read. @n_read is the last read.
 */
static void reposition(struct log_collector *c, struct log_tail *t, ssize_t n_read)
{
	struct log_source *s = t->source;
	struct stat st;
	off_t at;

	if (n_read < READ_BYTES && (n_read || c->now_ns - t->checked_ns < 100 * NS_PER_MS))
		return;
	t->checked_ns = c->now_ns;
	at = lseek(s->fd, 0, SEEK_CUR);
	if (at < 0 || fstat(s->fd, &st))
		return;
	if (st.st_size < at) {
		lseek(s->fd, 0, SEEK_SET);
		t->n_entry = t->streams[0].n = t->streams[1].n = 0;
	} else if (st.st_size - at > BACKLOG_MAX) {
		lseek(s->fd, st.st_size - READ_BYTES, SEEK_SET);
		t->n_entry = t->streams[0].n = t->streams[1].n = 0;
		t->mid_entry = true;
		t->omitted++;
	} else if (s->file && st.st_size == at) {
		open_successor(s, &st);
	}
}

/* Reads a part of each log. Returns whether one of them has more. */
static bool read_round(struct log_collector *c, struct log_tail *tails)
{
	static char buf[READ_BYTES];
	const int64_t before_ns = c->now_ns;
	bool more = false;

	c->now_ns = clock__now();
	for (struct log_tail *t = tails; t < tails + c->sources.n; t++) {
		const double refill_s = (double)(c->now_ns - before_ns) / NS_PER_S *
					(c->sources.fraction ?: 1) / (double)c->sources.n;
		const ssize_t n = read(t->source->fd, buf, sizeof(buf));

		for (int k = 0; k < LINE_CLASSES; k++)
			t->tokens[k] = fmin(BURST, t->tokens[k] + refill_s * lines_per_s[k]);
		if (n > 0)
			split_entries(c, t, buf, (size_t)n);
		reposition(c, t, n);
		more |= n == READ_BYTES;
	}
	return more;
}

static void follow(struct log_collector *c, int stop_fd)
{
	_cleanup_free_ struct log_tail *tails = xcalloc(c->sources.n, sizeof(*tails));
	const int interval_ms = POLL_MS * (1 + (int)(c->sources.n - 1) / SOURCES_PER_POLL);
	int64_t deadline_ns;

	c->now_ns = clock__now();
	for (int k = 0; k < LINE_CLASSES; k++)
		c->bytes_left[k] = (int64_t)(c->sources.fraction * CLUSTER_BYTES) ?: RECORD_BYTES;
	for (size_t i = 0; i < c->sources.n; i++) {
		tails[i].source = &c->sources.v[i];
		tails[i].tokens[LINE_RARE] = tails[i].tokens[LINE_COMMON] = BURST;
	}
	/* It also sleeps when it is behind, so that a flood cannot take a CPU from the servers. */
	while (poll(&(struct pollfd){.fd = stop_fd, .events = POLLIN}, 1, interval_ms) <= 0)
		read_round(c, tails);
	deadline_ns = clock__now() + STOP_MS / 4 * NS_PER_MS;
	while (read_round(c, tails) && c->now_ns < deadline_ns)
		;
	for (size_t i = 0; i < c->sources.n; i++)
		if (tails[i].omitted)
			record(c, &tails[i], NULL);
}

/* ---- in the controller ---- */

static int start_process(struct log_collector *c)
{
	int keep[2 * LOG_SOURCES_MAX + 2], fds[2];
	size_t n = 0;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds))
		return -errno;
	for (const struct log_source *s = c->sources.v; s < c->sources.v + c->sources.n; s++) {
		keep[n++] = s->fd;
		if (s->dir_fd >= 0)
			keep[n++] = s->dir_fd;
	}
	keep[n++] = journal__fd(c->journal);
	keep[n++] = fds[1];
	c->pid = process__fork(&(struct fork_options){
		.flags = FORK_RESET_SIGNALS | FORK_NEW_SESSION | FORK_LOG | FORK_CLOSE_FDS |
			 FORK_UNMAP_BPF,
		.name = "chaos-logs",
		.death_signal = SIGKILL,
		.stdio = FORK_STDIO_STDERR_ONLY,
		.keep_fds = keep,
		.n_keep_fds = n,
	});
	if (!c->pid) {
		if (!sandbox__enter_readonly())
			follow(c, fds[1]);
		_exit(0);
	}
	close(fds[1]);
	c->fd = fds[0];
	return c->pid < 0 ? c->pid : 0;
}

struct log_collector *log_collector__start(const struct selection *sel, struct journal *j)
{
	struct log_collector *c = xcalloc(1, sizeof(*c));
	int r;

	*c = (struct log_collector){.journal = j, .fd = -1};
	log_sources__open(sel, &c->sources);
	r = c->sources.n ? start_process(c) : 0;
	if (r)
		journal__note(j, NOTE_WARNING, "logs are not recorded: %s", strerror(-r));
	if (r || !c->sources.n)
		log_collector__stop(TAKE_PTR(c));
	return c;
}

void log_collector__check_access(struct log_collector *c, const struct members_file *m)
{
	for (size_t i = 0; c && i < c->sources.n; i++)
		if (c->sources.v[i].ns && !members_file__allows_logs(m, c->sources.v[i].ns))
			shutdown(c->fd, SHUT_WR);
}

void log_collector__stop(struct log_collector *c)
{
	if (!c)
		return;
	if (c->pid > 0) {
		shutdown(c->fd, SHUT_WR);
		poll(&(struct pollfd){.fd = c->fd, .events = POLLIN}, 1, STOP_MS);
		kill(c->pid, SIGKILL);
		TEMP_FAILURE_RETRY(waitpid(c->pid, NULL, 0));
	}
	safe_close(c->fd);
	log_sources__close(&c->sources);
	free(c);
}
