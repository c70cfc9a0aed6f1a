/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * submit.h: `chaos run --kubeconfig`: the agents do the run; its record comes to a directory here.
 */
#ifndef CHAOS_CLI_SUBMIT_H
#define CHAOS_CLI_SUBMIT_H

#include "k8s/agent/object.h"
#include "cli/cli.h"
#include "k8s/client/kube.h"

struct submit_options {
	const char *kubeconfig, *context, *ns; /* NULL: as kubectl chooses */
	const char *out;		       /* run directory; NULL: chaos-runs/NAME-TIMESTAMP */
	bool replace;			       /* delete an existing object of this name first */
	bool keep;			       /* don't delete the object at the end */
	bool json;
	const volatile int *stop; /* cli__catch_signals() */
	int wake_fd;
};

/* Returns the exit status of `chaos run`, and prints all messages. */
int submit__verb(const char *file, const struct submit_options *opts);

/* submit_object.c */

struct submission {
	json_t *obj;
	char *text; /* of the file */
	const char *group_version, *kind, *plural;
	char *ns, *name;	    /* name: NULL until the server makes it from generateName */
	int64_t duration_ns;	    /* 0: until it is stopped */
	struct cluster_object seen; /* as the agents read it */
};

/*
 * Read @file as the cluster would. -EINVAL with a line for each error: file, position, message. The
 * namespace is @ns, else that of the file, else @default_ns.
 */
int submission__load(const char *file, const char *ns, const char *default_ns,
		     struct submission *ret, struct error *err);
void submission__reset(struct submission *s);

/* submit_view.c: the status at the bottom of the terminal, and lines above it */

/* What differs between @before and @now, which may be NULL, in lines; freed by the caller. */
char *submit_view__news(const json_t *before, const json_t *now);
/* True for Finished, Failed, Stopped and Refused. */
bool submit_view__is_over(const json_t *status);

#define SCREEN_PLAIN_NS \
	(5 * NS_PER_S) /* interval of the status lines if the output is not a terminal */

struct submit_screen {
	bool tty, quiet;
	unsigned int drawn; /* lines of the status on the terminal */
	int64_t plain_ns;   /* when to print it next if the output is no terminal */
};

void screen__erase(struct submit_screen *s);
/* @text, which may have several lines, with the run time @t_ns in front. */
void screen__say(struct submit_screen *s, int64_t t_ns, const char *text);
void screen__draw(struct submit_screen *s, const struct submission *of, const json_t *status,
		  int64_t t_ns);

/* submit_fetch.c */

/*
 * Download the record of run @obj from @k into the new directory @dir, merge it and render the
 * report. @ret_summary: a new reference. -ENOENT: there is no record; -EIO: it cannot be read;
 * -EINTR: @wake_fd became readable. @ret_unread is always set: the server has a part that could not
 * be downloaded.
 */
int submit__fetch(struct kube *k, const struct submission *s, const json_t *obj, const char *dir,
		  int wake_fd, json_t **ret_summary, bool *ret_unread, struct error *err);
#endif
