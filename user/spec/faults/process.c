// SPDX-License-Identifier: GPL-2.0-only
/* process.c: what happens to processes: pause, kill and restart. run/processes.c does it. */
#include "spec/faults/fault_type.h"
#include "lib/clock.h"

#include <string.h>

#define WHOSE                                                                                    \
	FIELD("process", STRING, process_fault, name, .hi = 255, .example = "redis-sentinel",    \
	      .help = "Only processes with this name. Without it, all."),                        \
		FIELD("container", STRING, process_fault, container, .hi = 63, .example = "app", \
		      .help = "Only processes of this container of a pod. Without it, of all.")

static const struct option_def options[] = {WHOSE};
static const struct option_def kill_options[] = {
	WHOSE,
	FIELD("delete", BOOL, process_fault, delete_pods, .def = "false",
	      .help = "In a cluster: delete the pods, as `kubectl delete pod` does. Their controllers make new ones."),
	FIELD("grace", DURATION, process_fault, grace_ns, .def = "0s", .hi = 3600 * NS_PER_S,
	      .help = "With `delete`: how long they may take to end."),
};

/* `pause: false` is a mistake: it does not mean a process with the name `false`. */
static void check(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	(void)f;
	if (n->plain && yaml__is(n, "false"))
		reader__error(r, n->pos, "`false` is not a process; expected true or a name");
}

static void describe(const struct fault *f, struct text *t, const char *verb)
{
	text__add(t, "%s", verb);
	if (f->process.name)
		text__add(t, " %s", f->process.name);
	if (f->process.container)
		text__add(t, " container %s", f->process.container);
	if (f->process.delete_pods)
		text__add(t, " by deleting its pods");
	text__add(t, " on");
	for (size_t i = 0; i < f->to.n; i++)
		text__add(t, "%s%s", i ? "," : " ", f->to.names[i]);
}

#define TYPE(key, opts, w, h, ...)                                                                 \
	static void describe_##key(const struct fault *f, struct text *t)                          \
	{                                                                                          \
		describe(f, t, #key);                                                              \
	}                                                                                          \
	const struct fault_type fault_type__##key = {.options = KEYS(w, h, opts, .or_true = true), \
						     .offset = offsetof(struct fault, process),    \
						     .check = check,                               \
						     .describe = describe_##key,                   \
						     .flags = {"process"},                         \
						     __VA_ARGS__}

TYPE(pause, options, "a pause",
     "Processes are paused. They continue at the end, also when chaos is killed. A process that is being debugged cannot be paused.",
     .forms = {{NULL, NULL, "", {NULL}}},
     .examples = {{"processes stand still, and go on at the end",
		   "pause --to container:web --for 10s"}});
TYPE(kill, kill_options, "a kill",
     "Processes are killed (SIGKILL). At the end, a lab's node starts its command again, in its directory and with its data. Nothing else is started again by chaos.",
     .forms = {{NULL, NULL, "", {NULL}}},
     .examples = {{"processes are killed", "kill --to unit:redis"}});
/* It has no form for the command line, where there is no lab. */
TYPE(restart, options, "a restart",
     "A lab's node is asked to end (SIGTERM), and starts its command again at the end. Without `for`, that is after 1 s.");
