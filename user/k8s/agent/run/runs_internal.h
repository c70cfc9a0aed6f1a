/* SPDX-License-Identifier: GPL-2.0-only */
/* runs_internal.h: shared by the files behind runs.h. */
#ifndef CHAOS_AGENT_RUNS_INTERNAL_H
#define CHAOS_AGENT_RUNS_INTERNAL_H

#include "k8s/agent/run/child.h"
#include "k8s/agent/run/run_dir.h"
#include "k8s/agent/run/runs.h"
#include "k8s/resource/object.h"
#include "k8s/resource/status.h"
#include "k8s/results/collect.h"
#include "k8s/results/record.h"
#include "lib/job.h"
#include "run/run.h"

struct agent_run;

enum child_end { END_NONE, END_ASKED, END_KILLED };

enum record_state { RECORD_NONE, RECORD_PACKED, RECORD_SENT, RECORD_LOST };

struct agent_run {
	struct runs *runs;
	struct agent_run *next;
	const struct run_kind_info *kind;
	char *uid, *ns, *name, *path;
	json_t *obj; /* the newest version that is known, with kind and apiVersion */
	bool gone;
	bool dirty;
	bool late; /* the last runs__step() had no time for it */
	int64_t due_ns;

	/* from the spec */
	bool loaded;
	json_int_t generation; /* of the spec that was loaded or refused */
	struct cluster_object o;
	char *refused;	/* why the object is refused; NULL: it is accepted */
	bool forbidden; /* it was refused by access__check() */
	char *pending;	/* what it waits for */
	char *left_out; /* pods that match, but are not chosen; NULL: none */
	bool queued;	/* it waits: its namespace has reached its limit of runs */
	char queue_words[200];
	bool change_told;
	bool begun;		     /* its pods are chosen: coordinate.h */
	int64_t start_at_ns, end_ns; /* CLOCK_REALTIME; 0: no start, no end */
	int64_t stop_seen_ns;

	/* the part of this node */
	char *directory; /* NULL: there is none */
	bool looked;	 /* agent_run__look() has restored the state that a previous agent left */
	int64_t left_over_since_ns;
	unsigned int segments;
	struct child *child;
	int64_t child_since_ns;
	int64_t waits_since_ns; /* for agent_run__may_prepare(); 0: it does not */
	enum child_end ending;
	int64_t ending_since_ns;
	bool over; /* no child will be started again */
	bool failed;
	const char *reason; /* one word for @message; NULL: not a failure */
	char *message;
	unsigned int killed; /* children that somebody else has killed */
	int64_t again_at_ns; /* when the next child may start */
	/* Since when a child should be running here but is not, CLOCK_REALTIME; 0: all is well. */
	int64_t off_since_ns;
	const char *off_why;
	bool kept_ended;	 /* agent_run__end_kept() was called since the last child */
	unsigned long pods_seen; /* version of the pods that @members was made from */
	size_t n_here;
	json_t *nodes;		/* {NODE: true} for nodes with selected pods; NULL: not known */
	int64_t nodes_since_ns; /* when @nodes changed last */
	json_t *members, *live;
	bool clock_known;
	int64_t clock_lo_ns, clock_hi_ns;
	int64_t live_at_ns; /* when to read live.json next */
	/* In bytes, as last measured: memory of the child, and disk space of the directory. */
	uint64_t memory, disk;

	enum record_state record;
	struct record_size size;
	struct job *packing; /* the process that packs the record; NULL: none */
	unsigned int next_chunk;
	bool replace; /* the next chunk exists from an earlier upload */
	struct collector *collector;

	struct api_call start, node, whole, chunk, stop, secret, remove, result, pod;
	size_t n_deleted;	/* how many pods of `doomed` in the live state were handled */
	json_t *secrets;	/* {"SECRET/KEY": value}; NULL: none was needed yet */
	char *secret_name;	/* the Secret that is being read */
	int64_t node_sent_ns;	/* when the last patch of the node's status was sent */
	int64_t ready_since_ns; /* since when the start could be set; 0: it cannot */
	int64_t whole_since_ns; /* since when the object's status is out of date; 0: it is not */
	json_t *pods_told;	/* for each pod: the phase in its last Event; NULL: not known yet */
	bool silence_told;	/* an Event about a silent node was sent */
	size_t task;		/* the step that @pod is about; before the run: the next to try */
	char *task_refused;	/* why the pods of its tasks cannot be created; NULL: they can */
	int64_t task_since_ns;	/* since when a pod is to be created or read; 0: it is not */
	int64_t pod_asked_ns;	/* when a pod was asked for last */
	int exit_code;		/* of the container of @task */
	bool tasks_gone;	/* the pods of its tasks were deleted */
	char told[16];		/* phase of the last Event */
	char step[200]; /* of a Workflow: the names of its steps that are in progress; "": none */
};

struct runs {
	struct runs_config c;
	struct agent_run *first;
	const struct pods *pods;
	unsigned long pods_version;
	char *trouble; /* why pods are not known */
	bool ending;
	bool late; /* the last step had no time for all runs */
};

/* run_api.c: requests to the API server */
int64_t agent_run__now(const struct agent_run *r);
int64_t agent_run__realtime(const struct agent_run *r);
/* The minimum time by which our clock is ahead of the API server's; 0: it may not be ahead. */
int64_t agent_run__ahead(const struct agent_run *r);
/* Convert @real_ns of CLOCK_REALTIME to CLOCK_MONOTONIC, to wait for it. */
int64_t agent_run__due_at(const struct agent_run *r, int64_t real_ns);
void agent_run__wake_at(struct agent_run *r, int64_t mono_ns);
void agent_run__event(struct agent_run *r, bool warning, const char *reason, const char *words);
/* True @delay_ns after the first call with this *@since_ns (0 at first). Wakes the run then. */
bool agent_run__has_waited(struct agent_run *r, int64_t *since_ns, int64_t delay_ns);
void agent_run__patch_status(struct agent_run *r, struct api_call *c, json_t *body,
			     api_done_fn *done);
/* For patches whose answer is only the new version of the object. */
api_done_fn agent_run__patched;
/* Use a newer version of the object; takes its own reference. */
void agent_run__take(struct agent_run *r, const json_t *obj);
/* Handle an answer, and decide when the next request may go. True: the request succeeded. */
bool agent_run__answered(struct api_call *c, const struct kube_response *a);
void agent_run__send_selected(struct agent_run *r, const json_t *picked);
/* Set the start time when all nodes are ready, or have not answered in time. */
void agent_run__agree(struct agent_run *r);
/* Both send the status if it has changed. True: the API server has the current status. */
bool agent_run__send_node(struct agent_run *r);
bool agent_run__send_whole(struct agent_run *r);
void agent_run__send_stop(struct agent_run *r, const char *reason, const char *why);

/* run_record.c */
void agent_run__send_record(struct agent_run *r);
void agent_run__collect(struct agent_run *r);

/* run_queue.c */
bool agent_run__is_active(const struct agent_run *r);
/* True if the run must wait for other runs of its namespace. Then r->queue_words has the reason. */
bool agent_run__must_queue(struct agent_run *r);
/* May the run start its child now? If not, it is looked at again when it may. */
bool agent_run__may_prepare(struct agent_run *r);
/* The child of @r is ready, or has ended: another one may start. */
void agent_run__prepared(const struct agent_run *r);

/* run_secrets.c. False: a Secret is not known yet; it has been requested. */
bool agent_run__have_secrets(struct agent_run *r);

/* run_delete.c */
void agent_run__delete_pods(struct agent_run *r);

/* run_steps.c: steps of a Workflow */
/* Name the steps at run time @t, or the next one, in r->step. @next: when this changes. */
void agent_run__find_step(struct agent_run *r, int64_t t, int64_t *next);
/* How long the run is, as far as is known now. */
int64_t agent_run__length(const struct agent_run *r);
/* Write the results of checks and tasks to the status, and run the tasks that are due. */
void agent_run__follow_steps(struct agent_run *r);
/* @result becomes status.steps[@step], with the time at which the step ends. */
void agent_run__send_result(struct agent_run *r, const char *step, json_t *result);

/* run_tasks.c: tasks of a Workflow */
/*
 * Before the run: may their pods be created? False: not yet known, or r->task_refused says why not.
 */
bool agent_run__may_run_tasks(struct agent_run *r);
/* Task @step is in progress, for @left_ns at most: create its pod, or read its result. */
void agent_run__follow_task(struct agent_run *r, size_t step, int64_t left_ns);
void agent_run__end_tasks(struct agent_run *r);

/* run_members.c */
/* Set r->nodes to the nodes of @members, which are as in struct resolution. */
void agent_run__set_nodes(struct agent_run *r, const json_t *members);
/* Find the selected pods, or keep the old ones. If a selector is not allowed, the run fails. */
void agent_run__resolve(struct agent_run *r);
/* Write the start time and results of steps to members.json, where the child waits for them. */
void agent_run__pass_on_start(struct agent_run *r);
/* Replace the members, and their file; takes over @members. */
void agent_run__write_members(struct agent_run *r, json_t *members);

/* run_child.c: this node's part of a run. */
/* End the pinned faults, because no child will continue them. */
void agent_run__end_kept(struct agent_run *r);
/* This node's part has failed: @reason in one word, @why in a sentence. */
void agent_run__fail(struct agent_run *r, const char *reason, const char *why);
void agent_run__follow(struct agent_run *r);
void agent_run__look(struct agent_run *r);
/* End the child. True: it has ended. */
bool agent_run__end_child(struct agent_run *r);
/* End a child that a previous agent has left. True: there is none, or it has ended. */
bool agent_run__end_left_over(struct agent_run *r);
void agent_run__set_message(struct agent_run *r, const char *words);
enum node_phase agent_run__node_phase(const struct agent_run *r);
/* True if this node takes part in the run, or did. */
bool agent_run__concerned(const struct agent_run *r);

#endif
