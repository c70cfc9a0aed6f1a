// SPDX-License-Identifier: GPL-2.0-only
/* process.c: the options of pause, kill and restart. */
#include "spec/faults/fault_type.h"
#include "lib/clock.h"

#include <string.h>

#define PROCESS_FILTER                                                                           \
	FIELD("process", STRING, process_fault, name, .hi = 255, .example = "redis-sentinel",    \
	      .help = "Restricts the fault to processes with this name."),                       \
		FIELD("container", STRING, process_fault, container, .hi = 63, .example = "app", \
		      .help = "Restricts the fault to this container of a pod.")

static const struct option_def options[] = {PROCESS_FILTER};
static const struct option_def kill_options[] = {
	PROCESS_FILTER,
	FIELD("delete", BOOL, process_fault, delete_pods, .def = "false",
	      .help = "In a cluster: delete the pods, as `kubectl delete pod` does. Their controllers recreate them."),
	FIELD("grace", DURATION, process_fault, grace_ns, .def = "0s", .hi = 3600 * NS_PER_S,
	      .help = "With `delete`: the termination grace period."),
};

/* `pause: false` is a mistake: it does not mean a process with the name `false`. */
static void check(struct reader *r, const struct yaml_node *n, struct fault *f)
{
	(void)f;
	reader__reject_variables(r, yaml__get(n, "process") ?: n);
	reader__reject_variables(r, yaml__get(n, "container"));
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
     "Pauses processes. They resume when the fault ends, even if chaos is killed. A process that is being debugged cannot be paused.",
     .forms = {{NULL, NULL, "", {NULL}}},
     .examples = {
	     {"pause processes and resume them at the end", "pause --to container:web --for 10s"}});
TYPE(kill, kill_options, "a kill",
     "Kills processes with SIGKILL. At the end of `for`, a lab node is restarted with its directory and data; without `for`, it stays down, also for the final reads. chaos does not restart any other process.",
     .forms = {{NULL, NULL, "", {NULL}}}, .examples = {{"kill processes", "kill --to unit:redis"}});
/* It has no command-line form, because `chaos inject` has no lab. */
TYPE(restart, options, "a restart",
     "Stops a lab node with SIGTERM, and with SIGKILL 1s later, and restarts it when the fault ends. `for` defaults to 1s.");
