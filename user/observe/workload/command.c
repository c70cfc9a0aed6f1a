// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/command.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/str/secret.h"
#include "lib/text.h"
#include "observe/workload/junit.h"
#include "observe/workload/results.h"
#include "record/fields.h"
#include "systems/transport/program.h"

#include <glob.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#define POLL_MS 100
#define CHUNK 65536
/* This much of a file is read again, to notice that it was overwritten. */
#define TAIL_BYTES 4096
/* A longer line is passed on in pieces. */
#define LINE_MAX_BYTES (1U << 20)
#define XML_MAX_BYTES (256U << 20)
#define LOG_MAX_BYTES (256U << 20)
/* A file's timestamp comes from a clock that is updated once per tick. */
#define MTIME_SLACK_NS (20 * NS_PER_MS)
/* So many lines in one read, after so long a silence, have been waiting in a buffer. */
#define BATCH_LINES 10
#define BATCH_SILENCE_NS NS_PER_S
/* If k6 exits later than this after its last sample, samples are more likely to be missing. */
#define K6_EXIT_MAX_NS (5 * NS_PER_S)
#define CLOCK_ERROR_MAX_NS (5 * NS_PER_S)

/* The standard output or standard error of the command, or a file of results. */
struct result_stream {
	int fd;
	bool is_output;
	bool is_xml;	     /* it is parsed as a whole when the command has exited */
	bool has_data;	     /* its format is known */
	struct text pending; /* an incomplete line */
	struct result_parser parser;
	int64_t modified_ns;   /* of a file, when it was last read */
	char tail[TAIL_BYTES]; /* the last bytes that were read */
	size_t n_tail;
};

struct command_run {
	const struct command_job *job;
	struct program program;
	struct k6_run k6;
	int64_t started_ns;
	int64_t realtime_offset_ns; /* CLOCK_REALTIME minus CLOCK_MONOTONIC */
	int64_t interrupted_ns;	    /* 0: it was not interrupted */
	int64_t operations, malformed, first_ns, last_ns;
	int64_t failures, quoted_failures; /* of the operations; in the lines that are none */
	/* These count the lines without `start`, and those of them that came in batches. */
	int64_t by_arrival, batched;
	int64_t arrived_ns; /* when the latest of them was read, or 0 */
	bool too_long;	    /* an operation claims to be older than the command */
	bool overwritten;   /* ${results} has lost its earlier contents */
	int64_t earlier;    /* operations in the files of `results` that precede the command */
	bool has_junit, has_tests;
	size_t logged;
	char last_line[160];
};

static int64_t clamp(int64_t x, int64_t lo, int64_t hi)
{
	return x < lo ? lo : x > hi ? hi : x;
}

static void record_result(const struct result *x, void *arg)
{
	struct command_run *s = arg;
	struct journal *j = s->job->journal;
	const int64_t t0 = journal__shared_t0(j);
	/* The command's clock is not trusted beyond its own lifetime. */
	const int64_t end = clamp(x->end_ns - s->realtime_offset_ns, s->started_ns, clock__now());
	const int64_t start = clamp(end - x->duration_ns, s->started_ns, end);
	json_t *o;

	/*
	 * A time well outside of it is from another clock or time zone, or in another unit. Moving it
	 * to the start or the end would take the result out of its fault.
	 */
	if (x->end_ns - x->duration_ns - s->realtime_offset_ns >
		    clock__now() + CLOCK_ERROR_MAX_NS ||
	    x->end_ns - s->realtime_offset_ns < s->started_ns - CLOCK_ERROR_MAX_NS) {
		s->malformed++;
		return;
	}
	s->too_long |= x->duration_ns > clock__now() - s->started_ns + NS_PER_S;
	s->by_arrival += x->is_timed_by_arrival;
	o = json_object();
	s->first_ns = s->operations++ && s->first_ns < start ? s->first_ns : start;
	s->last_ns = s->last_ns > end ? s->last_ns : end;
	s->has_tests |= x->is_test;
	s->failures += !!x->cause;
	s->job->shared->successes += !x->cause;
	s->job->shared->failures += !!x->cause;
	fields__string(o, "workload", s->job->workload->name);
	fields__int(o, "client", 0);
	fields__string(o, "node", s->job->node);
	fields__string(o, "op", "request");
	fields__int(o, "intended_ns", start - t0);
	if (x->cause != CAUSE_NOT_SENT)
		fields__int(o, "invoke_ns", start - t0);
	fields__int(o, "return_ns", end - t0);
	if (x->status)
		fields__int(o, "status", x->status);
	fields__string(o, "outcome",
		       !x->cause			 ? "ok"
		       : cause__is_no_response(x->cause) ? "unknown"
							 : "fail");
	if (x->cause) {
		fields__string(o, "cause", cause_names[x->cause]);
		fields__redacted(o, "error", x->error);
	}
	journal__append(j, EVENT_OP, end, o);
}

static void log_line(struct command_run *s, char *line, size_t n)
{
	const size_t blanks = strspn(line, " \t\r\n");

	k6_run__parse_log(&s->k6, &(struct result_sink){record_result, s}, line, n,
			  clock__realtime());
	secret__redact(line, n);
	if (blanks < n)
		snprintf(s->last_line, sizeof(s->last_line), "%.*s",
			 (int)strcspn(line + blanks, "\r\n"), line + blanks);
	s->logged += n;
	if (s->logged <= LOG_MAX_BYTES)
		file__write_all(s->job->log_fd, line, n);
}

/* Passes on the complete lines of @in, or with @all also the rest. */
static void consume_lines(struct command_run *s, struct result_stream *in, bool all)
{
	struct text *t = &in->pending;
	size_t at = 0;

	while (at < t->n) {
		const char *nl = memchr(t->v + at, '\n', t->n - at);
		const size_t n = nl ? (size_t)(nl - t->v) + 1 - at : t->n - at;

		if (!nl && !all && n < LINE_MAX_BYTES)
			break;
		if (!results__parse_line(&in->parser, t->v + at, n, clock__realtime()) &&
		    in->is_output)
			log_line(s, t->v + at, n);
		k6_run__note_protocols(&s->k6, &in->parser.k6);
		at += n;
	}
	t->n -= at;
	if (at)
		memmove(t->v, t->v + at, t->n + 1);
}

/* One read has brought @lines without `start`. */
static void count_batch(struct command_run *s, int64_t lines)
{
	const int64_t now = clock__now();

	if (!lines)
		return;
	if (lines >= BATCH_LINES && now - (s->arrived_ns ?: s->started_ns) >= BATCH_SILENCE_NS)
		s->batched += lines;
	s->arrived_ns = now;
}

static int64_t modified_ns(const struct stat *st)
{
	return st->st_mtim.tv_sec * NS_PER_S + st->st_mtim.tv_nsec;
}

/* The @n bytes of @buf have just been read from the file @in. */
static void note_read(struct result_stream *in, const char *buf, size_t n)
{
	const size_t added = n < TAIL_BYTES ? n : TAIL_BYTES;
	const size_t kept = in->n_tail + added < TAIL_BYTES ? in->n_tail : TAIL_BYTES - added;
	struct stat st;

	memmove(in->tail, in->tail + in->n_tail - kept, kept);
	memcpy(in->tail + kept, buf + n - added, added);
	in->n_tail = kept + added;
	in->modified_ns = fstat(in->fd, &st) ? clock__realtime() : modified_ns(&st);
}

/* The size does not show it, because the new contents may already be as long as the old. */
static bool is_overwritten(const struct result_stream *in)
{
	const ssize_t n = (ssize_t)in->n_tail;
	char now[TAIL_BYTES];

	return n && (pread(in->fd, now, in->n_tail, lseek(in->fd, 0, SEEK_CUR) - n) != n ||
		     memcmp(now, in->tail, in->n_tail) != 0);
}

/* Returns the number of bytes, 0 at the end of the data, or -1. */
static ssize_t read_chunk(struct command_run *s, struct result_stream *in)
{
	char buf[CHUNK];
	const ssize_t n = in->fd < 0 ? 0 : read(in->fd, buf, sizeof(buf));
	const int64_t before = s->by_arrival;

	if (n <= 0)
		return n;
	if (!in->is_output)
		note_read(in, buf, (size_t)n);
	if (in->pending.n < XML_MAX_BYTES)
		text__put(&in->pending, buf, (size_t)n);
	if (!in->has_data && !in->is_output)
		in->is_xml = junit__is_xml(in->pending.v);
	in->has_data = true;
	if (!in->is_xml)
		consume_lines(s, in, false);
	count_batch(s, s->by_arrival - before);
	return n;
}

static struct result_stream new_stream(struct command_run *s, int fd, bool is_output)
{
	return (struct result_stream){
		.fd = fd, .is_output = is_output, .parser.sink = {record_result, s}};
}

/* Parses what is left of the data that was read. */
static void finish_stream(struct command_run *s, struct result_stream *in)
{
	const int64_t malformed = in->parser.sink.malformed;

	s->has_junit |= in->is_xml;
	if (!in->is_xml)
		consume_lines(s, in, true);
	else
		junit__parse(&in->parser.sink, in->pending.v, s->started_ns + s->realtime_offset_ns,
			     in->modified_ns);
	/*
	 * An interruption may cut off the last line. Output without any result is only a log, which
	 * may well quote a response such as {"ok": true}.
	 */
	if (!in->is_output || in->parser.has_results)
		s->malformed += s->interrupted_ns ? malformed : in->parser.sink.malformed;
	else
		s->quoted_failures += in->parser.quoted_failures;
	k6_run__add(&s->k6, &in->parser.sink, &in->parser.k6);
	free(in->pending.v);
}

static void read_rest(struct command_run *s, struct result_stream *in)
{
	while (read_chunk(s, in) > 0)
		;
	finish_stream(s, in);
}

/* A daemon that the command has left behind may write to its output for ever. */
static void read_last_output(struct command_run *s, struct result_stream *output)
{
	int left = 0;

	ioctl(output->fd, FIONREAD, &left);
	for (ssize_t n; left > 0 && (n = read_chunk(s, output)) > 0;)
		left -= (int)n;
	finish_stream(s, output);
}

/* Returns -1 if there is no such file, or if an earlier run has left it. */
static int open_results(const struct command_run *s, const char *path)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	struct stat st;

	if (fd < 0 || fstat(fd, &st) || !S_ISREG(st.st_mode) ||
	    modified_ns(&st) < s->started_ns + s->realtime_offset_ns - MTIME_SLACK_NS)
		return -1;
	return TAKE_FD(fd);
}

/* A program that appends to its file also has the operations of its earlier runs in it. */
static void record_unless_earlier(const struct result *x, void *arg)
{
	struct command_run *s = arg;

	if (x->end_ns + MTIME_SLACK_NS < s->started_ns + s->realtime_offset_ns)
		s->earlier++;
	else
		record_result(x, s);
}

static void read_file(struct command_run *s, const char *path)
{
	_cleanup_close_ int fd = open_results(s, path);
	struct result_stream in = new_stream(s, fd, false);

	in.parser.needs_start = true;
	in.parser.sink.found = record_unless_earlier;
	if (fd >= 0)
		read_rest(s, &in);
}

/* Opens the file that has replaced ${results}, which is open as @fd. Returns -1 if none has. */
static int open_replacement(const struct command_run *s, int fd)
{
	struct stat old, now;

	if (!s->job->results || stat(s->job->results, &now) ||
	    (!fstat(fd, &old) && old.st_dev == now.st_dev && old.st_ino == now.st_ino))
		return -1;
	return open_results(s, s->job->results);
}

/*
 * Starts over if the command has overwritten or replaced ${results}. What it wrote just before that
 * may never have been read.
 */
static void follow_file(struct command_run *s, struct result_stream *file)
{
	const int replacement = open_replacement(s, file->fd);
	const bool overwritten = is_overwritten(file);
	const bool needs_start = file->parser.needs_start || replacement >= 0;

	if (!overwritten && replacement < 0)
		return;
	if (overwritten)
		finish_stream(s, file);
	else
		read_rest(s, file);
	s->overwritten |= file->has_data;
	if (replacement < 0)
		lseek(file->fd, 0, SEEK_SET);
	else if (file->fd >= 0)
		close(file->fd);
	*file = new_stream(s, replacement < 0 ? file->fd : replacement, false);
	/* A file that is moved into place may have been written long before. */
	file->parser.needs_start = needs_start;
}

static void read_files(struct command_run *s)
{
	glob_t found;

	if (!s->job->files || glob(s->job->files, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		read_file(s, found.gl_pathv[i]);
	globfree(&found);
	/* Without any recent operation, the times are more likely from another clock. */
	if (!s->operations)
		s->malformed += s->earlier;
}

/* A command may print its successes as results, and its failures only through a logger. */
static int64_t count_malformed(const struct command_run *s)
{
	const int64_t only_logged = s->operations ? s->quoted_failures - s->failures : 0;

	return s->malformed + (only_logged > 0 ? only_logged : 0);
}

/* Follows the command until it exits or must be killed. */
static void follow(struct command_run *s, struct result_stream output[2],
		   struct result_stream *file)
{
	const struct command_job *job = s->job;
	struct pollfd p[] = {{.fd = s->program.pidfd, .events = POLLIN},
			     {.fd = output[0].fd, .events = POLLIN},
			     {.fd = output[1].fd, .events = POLLIN}};
	bool more = false;

	while (!p[0].revents &&
	       (!s->interrupted_ns || clock__now() < s->interrupted_ns + job->shared->grace_ns)) {
		poll(p, ARRAY_SIZE(p), more ? 0 : POLL_MS);
		for (int i = 0; i < 2; i++)
			if (p[i + 1].revents && !read_chunk(s, &output[i]))
				p[i + 1].fd = -1;
		follow_file(s, file);
		more = read_chunk(s, file) > 0;
		if (!s->interrupted_ns && !p[0].revents &&
		    (clock__now() >= job->until_ns || halt__is_set(job->halt))) {
			s->interrupted_ns = clock__now();
			s->k6.interrupted = true;
			kill(-s->program.pid, SIGINT);
		}
	}
}

/*
 * A command that has stopped reporting may be waiting for a response, so it counts as active until
 * it exits or is interrupted. That does not apply to test results, whose times are only estimates.
 */
static int64_t active_until(const struct command_run *s, int64_t exited_ns)
{
	const int64_t k6_ns = k6_run__ended_by(&s->k6);
	int64_t end_ns = s->interrupted_ns ?: exited_ns;

	if (k6_ns < end_ns + s->realtime_offset_ns &&
	    k6_ns > end_ns + s->realtime_offset_ns - K6_EXIT_MAX_NS)
		end_ns = k6_ns - s->realtime_offset_ns;
	return s->has_junit || s->has_tests || s->last_ns > end_ns ? s->last_ns : end_ns;
}

static void record_exit(const struct command_run *s, int64_t exited_ns, int status)
{
	struct journal *j = s->job->journal;
	const int64_t t0 = journal__shared_t0(j);
	json_t *o = json_object();

	fields__string(o, "workload", s->job->workload->name);
	fields__exit_status(o, status);
	fields__bool(o, "interrupted", s->interrupted_ns);
	fields__redacted(o, "last", s->last_line);
	if (s->operations) {
		fields__int(o, "from_ns", s->first_ns - t0);
		fields__int(o, "to_ns", active_until(s, exited_ns) - t0);
		fields__bool(o, "junit", s->has_junit);
	}
	if (s->has_tests)
		fields__bool(o, "tests", true);
	if (s->k6.full_load)
		fields__bool(o, "full_load", true);
	if (s->too_long && !s->has_junit)
		fields__bool(o, "too_long", true);
	/* The responses that an outage has held back come in a batch too, but are a small part. */
	if (4 * s->batched > 3 * s->by_arrival)
		fields__bool(o, "buffered", true);
	if (s->overwritten)
		fields__bool(o, "overwritten", true);
	if (k6_run__lacks_calls(&s->k6, (int64_t)s->job->shared->failures))
		fields__bool(o, "unreported", true);
	if (s->k6.exceptions)
		fields__int(o, "exceptions", s->k6.exceptions);
	if (s->k6.unfinished)
		fields__int(o, "unfinished", s->k6.unfinished);
	if (count_malformed(s))
		fields__int(o, "malformed", count_malformed(s));
	journal__append(j, EVENT_COMMAND, exited_ns, o);
}

void command__run(void *arg)
{
	const struct command_job *job = arg;
	struct command_run s = {.job = job, .realtime_offset_ns = clock__realtime() - clock__now()};
	_cleanup_close_ int file_fd =
		job->results ? open(job->results, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
			     : -1;
	_cleanup_close_ int stdout_fd = -1, stderr_fd = -1;
	struct result_stream output[2], file = new_stream(&s, -1, false);
	int64_t exited_ns;
	int status;

	if (halt__wait_until(job->halt, job->from_ns))
		return;
	s.started_ns = clock__now();
	/* In a shared pipe, a progress bar would become part of the next result. */
	job->shared->exec_errno = -program__start(job->argv, PROGRAM_STDERR_PIPE, &s.program);
	if (job->shared->exec_errno)
		return;
	stdout_fd = TAKE_FD(s.program.out);
	stderr_fd = TAKE_FD(s.program.err);
	output[0] = new_stream(&s, stdout_fd, true);
	output[1] = new_stream(&s, stderr_fd, true);
	file.fd = TAKE_FD(file_fd);
	follow(&s, output, &file);
	exited_ns = clock__now();
	status = program__kill(&s.program);
	read_last_output(&s, &output[0]);
	read_last_output(&s, &output[1]);
	follow_file(&s, &file);
	read_rest(&s, &file);
	if (file.fd >= 0)
		close(file.fd);
	read_files(&s);
	k6_run__finish(&s.k6, &(struct result_sink){record_result, &s});
	record_exit(&s, exited_ns, status);
}
