// SPDX-License-Identifier: GPL-2.0-only
/* test_run_child.c: when a run has a child on this node, and when no longer. */
#include "world.h"

#include "lib/os/process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

static void members_are_written_with_what_is_exempt_and_follow_the_pods(void **state)
{
	struct world *w = *state;
	json_t *m;

	start_run(w, started(w, ""));
	m = work_dir__read_json(w->directory, "members.json");
	assert_string_equal(json_string_value(json_array_get(json_object_get(m, "exempt"), 0)),
			    "10.0.0.1");
	assert_int_equal(json_array_size(json_object_get(
				 json_array_get(json_object_get(m, "endpoints"), 0), "pods")),
			 1);
	json_decref(m);
	put_pod(w, "web-2", "n2", "10.1.1.5");
	settle(w);
	m = work_dir__read_json(w->directory, "members.json");
	assert_int_equal(json_array_size(json_object_get(
				 json_array_get(json_object_get(m, "endpoints"), 0), "pods")),
			 2);
	json_decref(m);
}

static void a_late_pod_starts_the_child(void **state)
{
	struct world *w = *state;

	put_pod(w, "web-2", "n2", "10.1.1.5");
	put_settled(w, started(w, ""));
	assert_int_equal(runs__count(w->runs).children, 0);
	assert_null(find(w, "PATCH", PATH, "nodes"));
	advance_time(w, 10 * NS_PER_S);
	put_pod(w, "web-3", "n1", "10.1.0.6");
	settle(w);
	json_decref(wait_child(1, w));
	assert_int_equal(runs__count(w->runs).children, 1);
}

static void pause_ends_the_child_and_resume_starts_it_with_the_same_start(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *paused, *child_state;
	char arg[60];

	snprintf(arg, sizeof(arg), "--start-at %lld ", (long long)(w->real + 2 * NS_PER_S));
	start_run(w, json_incref(obj));
	paused = json_deep_copy(obj);
	annotate(paused, "experiment.chaos-mesh.org/pause");
	json_object_set_new(json_object_get(paused, "metadata"), "resourceVersion",
			    json_string("50"));
	put_settled(w, paused);
	wait_no_child(w);
	advance_time(w, 5 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).children, 0);
	json_object_set_new(json_object_get(obj, "metadata"), "resourceVersion", json_string("51"));
	put_settled(w, obj);
	child_state = wait_child(2, w);
	assert_non_null(strstr(json__text(child_state, "args", ""), arg));
	json_decref(child_state);
}

static void a_restarted_agent_continues(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *child_state;
	char arg[60];

	snprintf(arg, sizeof(arg), "--start-at %lld ", (long long)(w->real + 2 * NS_PER_S));
	start_run(w, json_incref(obj));
	restart(w);
	w->now += NS_PER_S;
	put_settled(w, obj);
	child_state = wait_child(2, w);
	assert_non_null(strstr(json__text(child_state, "args", ""), arg));
	json_decref(child_state);
}

/* A foreign finalizer keeps the object, but its faults end nevertheless. */
static void an_object_that_is_being_deleted_ends_its_child(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");

	start_run(w, json_incref(obj));
	json_object_set_new(json_object_get(obj, "metadata"), "deletionTimestamp",
			    json_string("2027-01-15T08:00:00Z"));
	json_object_set_new(json_object_get(obj, "metadata"), "resourceVersion", json_string("50"));
	put_settled(w, obj);
	wait_no_child(w);
}

static void deleting_the_object_ends_it_at_once(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");

	start_run(w, json_incref(obj));
	runs__remove(w->runs, obj);
	json_decref(obj);
	runs__step(w->runs);
	wait_no_child(w);
	runs__step(w->runs);
	assert_int_equal(runs__count(w->runs).objects, 0);
	assert_int_not_equal(access(w->directory, F_OK), 0);
	assert_int_equal(w->n_requests, 0);
}

/* As for a PodChaos, the child lists the pods to delete, one after the other. */
static void pods_of_the_run_are_deleted_and_no_others(void **state)
{
	static const char child_script[] =
		"#!/bin/sh\n"
		"trap 'kill $s; exit 130' TERM\n"
		"mkdir -p \"$3\"\n"
		"sleep 100 & s=$!\n"
		"pod() { echo "
		"'{\"namespace\":\"'$1'\",\"name\":\"'$2'\",\"uid\":\"'$3'\",\"grace_s\":7}'; }\n"
		"echo '{\"phase\":\"running\",\"doomed\":['\"$(pod shop web-1 web-1),$(pod bank "
		"web-1 web-1),"
		"$(pod shop web-9 web-9),$(pod shop web-3 web-3),$(pod shop web-2 web-2)\"']}' "
		">\"$9.new\"\n"
		"mv \"$9.new\" \"$9\"\n"
		"wait $s\n";
	struct world *w = *state;
	struct sent_request *a;

	write_script(w, child_script);
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_pod(w, "web-2", "n1", "10.1.0.6");
	put_pod(w, "web-3", "n2", "10.1.1.5");
	put_settled(w, started(w, ""));
	json_decref(wait_child(1, w));
	advance_time(w, NS_PER_S);
	a = expect(w, "DELETE", "/api/v1/namespaces/shop/pods/web-1", NULL);
	assert_int_equal(json__integer(a->body, "gracePeriodSeconds", 0), 7);
	assert_string_equal(json__text(json_object_get(a->body, "preconditions"), "uid", ""),
			    "web-1");
	respond(w, a, 404, NULL);
	advance_time(w, NS_PER_S);
	a = expect(w, "DELETE", "/pods/", NULL);
	assert_string_equal(a->path, "/api/v1/namespaces/shop/pods/web-2");
	respond(w, a, 422, NULL);
	settle(w);
	assert_non_null(strstr(w->events, "NotDeleted: a pod was not deleted: because"));
	assert_int_equal(runs__count(w->runs).failed, 1);
	advance_time(w, NS_PER_S);
	assert_null(find(w, "DELETE", "/pods/", NULL));
}

static void kill_child(struct world *w, unsigned int segment)
{
	struct pollfd fds[RUNS_FDS_MAX];
	char path[200], text[64] = "";
	int pid = 0;
	FILE *f;

	json_decref(wait_child(segment, w));
	snprintf(path, sizeof(path), "%s/" UID "/pid", w->runs_dir);
	f = fopen(path, "re");
	assert_non_null(f);
	assert_non_null(fgets(text, sizeof(text), f));
	fclose(f);
	pid = atoi(text);
	assert_true(pid > 1);
	assert_int_equal(kill(pid, SIGKILL), 0);
	assert_int_equal(poll(fds, runs__fds(w->runs, fds), 10000), 1);
	runs__step(w->runs);
}

/* The child is restarted each time and learns of the outage. Finally the run fails on all nodes. */
static void a_killed_child_is_restarted_three_times(void **state)
{
	struct world *w = *state;
	json_t *m, *stop;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_settled(w, started(w, ""));
	advance_time(w, 3 * NS_PER_S);
	for (unsigned int i = 1; i <= 3; i++) {
		kill_child(w, i);
		advance_time(w, 5 * NS_PER_S);
		assert_int_equal(runs__count(w->runs).children, 1);
	}
	m = work_dir__read_json(w->directory, "members.json");
	assert_int_equal(json__integer(json_object_get(m, "off"), "since_ns", 0),
			 w->real - 5 * NS_PER_S);
	json_decref(m);
	kill_child(w, 4);
	advance_time(w, 5 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).children, 0);
	stop = json_object_get(expect(w, "PATCH", PATH "/status", "stopped")->body, "status");
	assert_string_equal(json__text(json_object_get(stop, "stopped"), "reason", ""),
			    "ProcessKilled");
}

/* A child that a guard aborts at once. */
static const char aborts[] =
	"#!/bin/sh\n"
	"mkdir -p \"$3\" && echo '{\"type\":\"run\"}' > \"$3/events.jsonl\"\n"
	"echo '{\"status\":\"aborted\",\"reason\":\"guard: writes.lost > 0\"}' > \"$9.new\"\n"
	"mv \"$9.new\" \"$9\"\n"
	"exit 3\n";

/* A child that a guard aborts while it is being terminated. */
static const char aborts_at_end[] =
	"#!/bin/sh\n"
	"trap 'echo \"{\\\"status\\\":\\\"aborted\\\",\\\"reason\\\":\\\"guard\\\"}\" > \"$9.new\";"
	"mv \"$9.new\" \"$9\"; kill $s; exit 3' TERM\n"
	"sleep 100 & s=$!\n"
	"echo '{}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n"
	"wait $s\n";

/* The agent died before it reported the abort. Its successor must not restart the run. */
static void an_abort_survives_an_agent_restart(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *stop;

	start_run_with(w, aborts, json_incref(obj));
	restart(w);
	w->now += NS_PER_S;
	put_settled(w, obj);
	assert_int_equal(runs__count(w->runs).children, 0);
	stop = json_object_get(expect(w, "PATCH", PATH "/status", "stopped")->body, "status");
	assert_string_equal(json__text(json_object_get(stop, "stopped"), "why", ""),
			    "guard: writes.lost > 0");
}

static void an_abort_during_a_pause_is_final(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *paused;

	start_run_with(w, aborts_at_end, json_incref(obj));
	paused = with_status(w, obj, "{}");
	annotate(paused, "netchaos.dev/pause");
	put_settled(w, paused);
	wait_no_child(w);
	put(w, with_status(w, obj, "{}"));
	json_decref(obj);
	settle(w);
	assert_int_equal(runs__count(w->runs).children, 0);
	expect(w, "PATCH", PATH "/status", "stopped");
}

static void a_restarted_agent_keeps_the_pause(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *paused;

	start_run(w, json_incref(obj));
	paused = with_status(w, obj, "{}");
	annotate(paused, "netchaos.dev/pause");
	put_settled(w, json_incref(paused));
	wait_no_child(w);
	restart(w);
	put_settled(w, paused);
	advance_time(w, 5 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).children, 0);
	put(w, with_status(w, obj, "{}"));
	json_decref(obj);
	settle(w);
	json_decref(wait_child(2, w));
	assert_int_equal(runs__count(w->runs).children, 1);
}

/* object.json tells a later agent which run owns the directory, and which spec it uses. */
static void a_lost_directory_is_recreated(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ",'nodes':{'n1':{'phase':'Running','segments':1}}"), *j;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_settled(w, obj);
	json_decref(wait_child(2, w));
	j = work_dir__read_json(w->directory, "object.json");
	assert_non_null(j);
	json_decref(j);
}

/* This happens when the node's clock is behind. */
static void a_final_phase_stops_the_child(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");

	start_run(w, json_incref(obj));
	put(w, with_status(w, obj, "{'phase':'Finished'}"));
	json_decref(obj);
	settle(w);
	wait_no_child(w);
	settle(w);
	assert_int_equal(runs__count(w->runs).children, 0);
	/* Its record is uploaded as usual. */
	expect(w, "POST", "/results", NULL);
}

static const char does_not_end[] = "#!/bin/sh\n"
				   "trap '' TERM\n"
				   "echo '{}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n"
				   "exec sleep 60\n";

/* A resume must not leave behind a child that hangs after SIGTERM. */
static void a_child_that_ignores_sigterm_is_killed(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *paused;

	start_run_with(w, does_not_end, json_incref(obj));
	paused = with_status(w, obj, "{}");
	annotate(paused, "netchaos.dev/pause");
	put_settled(w, paused);
	put(w, with_status(w, obj, "{}"));
	json_decref(obj);
	settle(w);
	write_script(w, script);
	advance_time(w, 21 * NS_PER_S);
	for (int i = 0; i < 200 && runs__count(w->runs).children; i++) {
		struct pollfd fds[RUNS_FDS_MAX];

		if (!poll(fds, runs__fds(w->runs, fds), 10))
			continue;
		runs__step(w->runs);
		break;
	}
	json_decref(wait_child(2, w));
}

/* A patch for a deleted object may reach a new one of the same name, and must be ignored there. */
static void the_status_of_an_earlier_object_is_ignored(void **state)
{
	struct world *w = *state;

	start_run(w,
		  started(w, ",'nodes':{'n1':{'phase':'Done','segments':3,'uid':'of-another'}}"));
	assert_int_equal(runs__count(w->runs).children, 1);
}

/* Starts a process as if another agent had left it, and writes its "PID START" file. */
static pid_t start_orphan(struct world *w)
{
	char path[200], line[1024] = "", text[64], *s;
	unsigned long long start = 0;
	/* Before the fork: the signal can come before the child has run. */
	void (*before)(int) = signal(SIGTERM, SIG_IGN);
	int ready[2];
	pid_t pid;
	FILE *f;

	snprintf(path, sizeof(path), "%s/experiment.yaml", w->directory);
	assert_int_equal(pipe2(ready, O_CLOEXEC), 0);
	pid = fork();
	assert_true(pid >= 0);
	if (pid)
		signal(SIGTERM, before);
	if (!pid) {
		/* It is recognized by the experiment among its arguments. */
		process__set_death_signal(SIGKILL, getppid());
		dup2(ready[1], STDOUT_FILENO);
		execl("/bin/sh", "sh", "-c", "echo; kill -STOP $$", path, NULL);
		_exit(1);
	}
	close(ready[1]);
	assert_int_equal(read(ready[0], text, 1), 1);
	close(ready[0]);
	snprintf(path, sizeof(path), "/proc/%d/stat", pid);
	f = fopen(path, "re");
	assert_non_null(f);
	assert_non_null(fgets(line, sizeof(line), f));
	fclose(f);
	s = strrchr(line, ')') + 2;
	for (int field = 3; field < 22; field++)
		s = strchr(s, ' ') + 1;
	start = strtoull(s, NULL, 10);
	snprintf(text, sizeof(text), "%d %llu\n", pid, start);
	assert_int_equal(work_dir__write(w->directory, "pid", text, NULL), 0);
	return pid;
}

/* Only its directory records the PID of that process. */
static void a_directory_stays_until_its_orphan_has_exited(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");
	int status;
	pid_t pid;

	start_run(w, json_incref(obj));
	restart(w);
	pid = start_orphan(w);
	put(w, json_incref(obj));
	runs__remove(w->runs, obj);
	json_decref(obj);
	advance_time(w, 0);
	assert_int_equal(access(w->directory, F_OK), 0);
	advance_time(w, 6 * NS_PER_S);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
	advance_time(w, NS_PER_S);
	assert_int_not_equal(access(w->directory, F_OK), 0);
	assert_int_equal(runs__count(w->runs).objects, 0);
}

/* What an administrator allows the namespace. */
static void allow(struct world *w, json_t **grants, const char *key, const char *value)
{
	json_t *old = *grants;

	*grants = json_pack("{s:{s:s}}", "shop", key, value);
	pods__set_grants(w->pods, *grants);
	runs__grants_changed(w->runs);
	runs__set_pods(w->runs, w->pods);
	json_decref(old);
	settle(w);
}

/* A user who may write the status can start a run, and so bypass the initial checks. */
static void a_network_is_selected_only_while_it_is_allowed(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *grants = NULL, *again;

	json_object_set_new(json_object_get(obj, "spec"), "externalTargets",
			    json_pack("[s]", "192.0.2.1"));
	json_object_set_new(json_object_get(obj, "spec"), "direction", json_string("to"));
	again = json_deep_copy(obj);
	json_object_set_new(json_object_get(again, "metadata"), "uid",
			    json_string("22222222-2222-3333-4444-555555555555"));
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_settled(w, obj);
	assert_int_equal(runs__count(w->runs).children, 0);
	assert_int_equal(runs__count(w->runs).failed, 0);
	allow(w, &grants, "netchaos.dev/allow-networks", "192.0.2.0/24");
	json_decref(wait_child(1, w));
	allow(w, &grants, "netchaos.dev/allow-networks", "198.51.100.0/24");
	wait_no_child(w);
	assert_non_null(strstr(w->events, "may not select `192.0.2.1/32`"));
	put_settled(w, again);
	assert_int_equal(runs__count(w->runs).children, 0);
	assert_int_equal(runs__count(w->runs).failed, 2);
	pods__set_grants(w->pods, NULL);
	json_decref(grants);
}

/* The child asks for the deletion of bank/db-1 and bank/db-2. */
static const char deletes_in_bank[] =
	"#!/bin/sh\n"
	"trap 'kill $s; exit 130' TERM\n"
	"mkdir -p \"$3\"\n"
	"sleep 100 & s=$!\n"
	"pod() { echo '{\"namespace\":\"bank\",\"name\":\"'$1'\",\"uid\":\"'$1'\"}'; }\n"
	"echo '{\"phase\":\"running\",\"doomed\":['\"$(pod db-1),$(pod db-2)\"']}' >\"$9.new\"\n"
	"mv \"$9.new\" \"$9\"\n"
	"wait $s\n";

static void put_bank_pod(struct world *w, const char *name, const char *ip)
{
	json_auto_t *pod = json(
		"{'metadata':{'name':'%s','namespace':'bank','uid':'%s','labels':{'app':'web'}},"
		"'spec':{'nodeName':'n1'},'status':{'phase':'Running','podIP':'%s','podIPs':[{'ip':'%s'}]}}",
		name, name, ip, ip);

	assert_int_equal(pods__put(w->pods, pod), 1);
}

/* Starts a run on at most three pods of `shop` and `bank`. Its first deletion is then in flight. */
static void start_in_bank(struct world *w, json_t *grants, json_t *obj)
{
	json_t *selector = json_object_get(json_object_get(obj, "spec"), "selector");

	json_array_append_new(json_object_get(selector, "namespaces"), json_string("bank"));
	json_object_set_new(json_object_get(json_object_get(obj, "metadata"), "annotations"),
			    "netchaos.dev/max-endpoints", json_string("3"));
	json_object_set_new(grants, "bank", json("{'netchaos.dev/allow-from':'shop'}"));
	pods__set_grants(w->pods, grants);
	put_bank_pod(w, "db-1", "10.1.0.8");
	put_bank_pod(w, "db-2", "10.1.0.9");
	start_run_with(w, deletes_in_bank, json_incref(obj));
	advance_time(w, NS_PER_S);
	expect(w, "DELETE", "/bank/pods/db-1", NULL);
}

static void withdraw_bank(struct world *w, json_t *grants)
{
	struct sent_request *a;

	json_object_del(grants, "bank");
	runs__grants_changed(w->runs);
	runs__set_pods(w->runs, w->pods);
	settle(w);
	assert_non_null(strstr(w->events, "NotAllowed: "));
	wait_no_child(w);
	a = find(w, "DELETE", "/bank/pods/db-1", NULL);
	if (a)
		respond(w, a, 200, json_object());
	advance_time(w, NS_PER_S);
	assert_null(find(w, "DELETE", "/pods/", NULL));
	pods__set_grants(w->pods, NULL);
}

static void a_withdrawal_takes_effect_although_the_selection_fails(void **state)
{
	struct world *w = *state;
	json_auto_t *grants = json_object(), *obj = started(w, "");

	start_in_bank(w, grants, obj);
	put_pod(w, "web-2", "n1", "10.1.0.6");
	put_pod(w, "web-3", "n1", "10.1.0.7");
	put_pod(w, "web-4", "n1", "10.1.0.4");
	settle(w);
	assert_non_null(strstr(w->runs->first->object.message, "maxEndpoints"));
	assert_int_equal(runs__count(w->runs).failed, 0);
	withdraw_bank(w, grants);
}

static void a_withdrawal_ends_the_deletions_that_outlast_the_child(void **state)
{
	struct world *w = *state;
	json_auto_t *grants = json_object(), *obj = started(w, "");
	json_t *stopped;

	start_in_bank(w, grants, obj);
	stopped = with_status(w, obj, "{}");
	annotate(stopped, "netchaos.dev/stop");
	put_settled(w, stopped);
	wait_no_child(w);
	assert_true(runs__watch_scope(w->runs).pods);
	withdraw_bank(w, grants);
}

static const char writes_3_mib[] =
	"#!/bin/sh\n"
	"trap 'kill $s; exit 130' TERM\n"
	"mkdir -p \"$3\" && head -c 3145728 /dev/zero > \"$3/events.jsonl\"\n"
	"sleep 100 & s=$!\n"
	"echo '{}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n"
	"wait $s\n";

static void a_run_fails_over_the_disk_quota(void **state)
{
	struct world *w = *state;
	json_t *grants = NULL;

	allow(w, &grants, "netchaos.dev/quota", "disk=3");
	start_run_with(w, writes_3_mib, started(w, ""));
	advance_time(w, NS_PER_S);
	assert_int_equal(runs__count(w->runs).failed, 0);
	allow(w, &grants, "netchaos.dev/quota", "disk=2");
	wait_no_child(w);
	assert_non_null(strstr(w->events, "3 MiB of records on this node, and may have 2"));
	pods__set_grants(w->pods, NULL);
	json_decref(grants);
}

static void a_run_fails_if_the_memory_quota_is_lowered(void **state)
{
	struct world *w = *state;
	json_t *grants = NULL;

	start_run_with(w, script, started(w, ""));
	advance_time(w, NS_PER_S);
	assert_int_equal(runs__count(w->runs).failed, 0);
	allow(w, &grants, "netchaos.dev/quota", "memory=0");
	wait_no_child(w);
	assert_non_null(strstr(w->events, "MiB of memory on this node, and may have 0"));
	pods__set_grants(w->pods, NULL);
	json_decref(grants);
}

/* Run number @n, with a delay. With one pod, it needs 23.25 MiB. */
static json_t *delay_run(struct world *w, int n)
{
	json_t *obj = started(w, ""), *spec = json_object_get(obj, "spec");

	if (n)
		json_object_set_new(json_object_get(obj, "metadata"), "uid",
				    json_sprintf("%08d-2222-3333-4444-555555555555", n));
	json_object_set_new(spec, "action", json_string("delay"));
	json_object_set_new(spec, "direction", json_string("to"));
	json_object_set_new(spec, "delay", json("{'latency':'60s'}"));
	return obj;
}

static void the_default_quota_has_memory_for_the_queues_of_all_runs(void **state)
{
	struct world *w = *state;
	const json_t *limits;
	uint64_t bytes;

	start_run(w, delay_run(w, 0));
	limits = json_object_get(w->runs->first->local->members, "limits");
	assert_int_equal(json__integer(limits, "queue", 0), 16 << 20);
	assert_int_equal(json__integer(limits, "heap", 0), 4 << 20);
	assert_int_equal(json__integer(limits, "run", 0), 328 << 20);
	bytes = usage(w->runs->first, QUOTA_MEMORY);
	assert_in_range(bytes, 16 << 20,
			(quota__of(NULL, "", QUOTA_MEMORY) << 20) /
				quota__of(NULL, "", QUOTA_RUNS));
}

static void a_run_over_the_memory_quota_never_starts(void **state)
{
	struct world *w = *state;
	json_auto_t *grants = NULL;

	allow(w, &grants, "netchaos.dev/quota", "memory=46");
	start_run(w, delay_run(w, 0));
	put_settled(w, delay_run(w, 1));
	assert_int_equal(w->runs->first->local->segments, 0);
	assert_non_null(
		strstr(w->events, "OverQuota: the runs of this namespace would need 47 MiB"));
	assert_int_equal(runs__count(w->runs).failed, 1);
	assert_int_equal(runs__count(w->runs).children, 1);
	pods__set_grants(w->pods, NULL);
}

static void a_run_waits_for_the_memory_of_the_node(void **state)
{
	struct world *w = *state;
	json_auto_t *first = delay_run(w, 0);

	w->runs->c.memory_limit = 80 << 20; /* of which the runs get half */
	start_run(w, json_incref(first));
	put_settled(w, delay_run(w, 1));
	assert_int_equal(runs__count(w->runs).children, 1);
	runs__remove(w->runs, first);
	settle(w);
	wait_no_child(w);
	advance_time(w, NS_PER_S);
	assert_int_equal(runs__count(w->runs).children, 1);
	assert_int_equal(runs__count(w->runs).failed, 0);
}

static void a_child_is_not_told_of_pods_that_exceed_the_quota(void **state)
{
	struct world *w = *state;
	json_auto_t *grants = NULL, *m = NULL;
	const json_t *entry;

	allow(w, &grants, "netchaos.dev/quota", "memory=24");
	start_run(w, delay_run(w, 0));
	for (int i = 2; i <= 5; i++) {
		char name[16], ip[16];

		assert_int_equal(runs__count(w->runs).failed, 0);
		snprintf(name, sizeof(name), "web-%d", i);
		snprintf(ip, sizeof(ip), "10.1.0.1%d", i);
		put_pod(w, name, "n1", ip);
		settle(w);
	}
	assert_non_null(strstr(w->events, "OverQuota: ended: "));
	m = work_dir__read_json(w->directory, "members.json");
	entry = json_array_get(json_object_get(m, "endpoints"), 0);
	assert_int_equal(json_array_size(json_object_get(entry, "pods")), 4);
	pods__set_grants(w->pods, NULL);
}

/* A forbidden Secret is requested again, after a backoff. */
static void a_forbidden_secret_is_retried_with_backoff(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");

	json_object_set_new(
		obj, "spec",
		json_pack("{s:s,s:{s:{s:{s:s}}},s:{s:[{s:s,s:s,s:[s],s:s,s:{s:{s:s,s:s}}}]}}",
			  "duration", "30s", "endpoints", "web", "pods", "name", "web-1", "observe",
			  "roles", "resource", "pg", "system", "patroni", "endpoints", "web",
			  "user", "u", "password", "secretKeyRef", "name", "db", "key", "word"));
	put_pod(w, "web-1", "n1", "10.1.0.5");
	runs__put(w->runs, RUN_EXPERIMENT, obj);
	json_decref(obj);
	settle(w);
	respond(w, expect(w, "GET", "/namespaces/shop/secrets/db", NULL), 403, NULL);
	settle(w);
	assert_null(find(w, "GET", "/secrets/", NULL));
	advance_time(w, 6 * NS_PER_S);
	respond(w, expect(w, "GET", "/namespaces/shop/secrets/db", NULL), 200,
		json_pack("{s:{s:s}}", "data", "word", "cGFzcw=="));
	settle(w);
	json_decref(wait_child(1, w));
}

UNIT_TESTS(TEST(members_are_written_with_what_is_exempt_and_follow_the_pods),
	   TEST(a_late_pod_starts_the_child),
	   TEST(pause_ends_the_child_and_resume_starts_it_with_the_same_start),
	   TEST(a_restarted_agent_continues), TEST(a_killed_child_is_restarted_three_times),
	   TEST(an_object_that_is_being_deleted_ends_its_child),
	   TEST(deleting_the_object_ends_it_at_once),
	   TEST(pods_of_the_run_are_deleted_and_no_others),
	   TEST(an_abort_survives_an_agent_restart), TEST(an_abort_during_a_pause_is_final),
	   TEST(the_status_of_an_earlier_object_is_ignored),
	   TEST(a_directory_stays_until_its_orphan_has_exited),
	   TEST(a_restarted_agent_keeps_the_pause), TEST(a_final_phase_stops_the_child),
	   TEST(a_lost_directory_is_recreated), TEST(a_child_that_ignores_sigterm_is_killed),
	   TEST(a_network_is_selected_only_while_it_is_allowed),
	   TEST(a_withdrawal_takes_effect_although_the_selection_fails),
	   TEST(a_withdrawal_ends_the_deletions_that_outlast_the_child),
	   TEST(a_run_fails_over_the_disk_quota), TEST(a_run_fails_if_the_memory_quota_is_lowered),
	   TEST(the_default_quota_has_memory_for_the_queues_of_all_runs),
	   TEST(a_run_over_the_memory_quota_never_starts),
	   TEST(a_run_waits_for_the_memory_of_the_node),
	   TEST(a_child_is_not_told_of_pods_that_exceed_the_quota),
	   TEST(a_forbidden_secret_is_retried_with_backoff))
