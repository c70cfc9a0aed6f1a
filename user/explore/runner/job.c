// SPDX-License-Identifier: GPL-2.0-only
#include "explore/runner/job.h"

#include "explore/runner/cluster.h"

#define TTL_S 600 /* the cluster deletes a finished Job after this time, if chaos did not */
#define DEADLINE_S (6 * 3600) /* the cluster terminates a Job after this time */
#define TOLERATION_S 30	      /* how long a pod stays on an unreachable node */

/* Copies chaos with its libraries, because the servers' image may have other versions, or none. */
static json_t *init_container(const char *image)
{
	return json_pack("{s:s,s:s,s:[s,s,s],s:[{s:s,s:s}]}", "name", "chaos", "image", image,
			 "args", "explore", "--install", CLUSTER_CHAOS, "volumeMounts", "name",
			 "chaos", "mountPath", CLUSTER_CHAOS);
}

/*
 * Network namespaces, BPF programs and mounts need NET_ADMIN and SYS_ADMIN; finding processes needs
 * SYS_PTRACE. The default capabilities stay, because servers may switch to another user.
 */
static json_t *trial_container(const char *image)
{
	json_t *command = json_pack("[s,s,s,s,s,s,s]", CLUSTER_LOADER, "--library-path",
				    CLUSTER_CHAOS, CLUSTER_CHAOS "/chaos", "explore", "--in-pod",
				    CLUSTER_TRIALS "/$(JOB_COMPLETION_INDEX)");
	json_t *mounts = json_pack("[{s:s,s:s},{s:s,s:s},{s:s,s:s}]", "name", "chaos", "mountPath",
				   CLUSTER_CHAOS, "name", "trials", "mountPath", CLUSTER_TRIALS,
				   "name", "tun", "mountPath", "/dev/net");
	json_t *security = json_pack("{s:{s:[s,s,s]}}", "capabilities", "add", "NET_ADMIN",
				     "SYS_ADMIN", "SYS_PTRACE");

	/* The same budget as for local runs: two trials per CPU, and 1 GiB per trial. */
	return json_pack("{s:s,s:s,s:o,s:o,s:o,s:{s:{s:s,s:s}}}", "name", JOB_CONTAINER, "image",
			 image, "command", command, "volumeMounts", mounts, "securityContext",
			 security, "resources", "requests", "cpu", "500m", "memory", "1Gi");
}

static json_t *volumes(const char *name)
{
	/* /dev/net: without the fq qdisc, a process behind a TAP device queues delayed packets. */
	return json_pack("[{s:s,s:{}},{s:s,s:{s:s}},{s:s,s:{s:s,s:s}}]", "name", "chaos",
			 "emptyDir", "name", "trials", "configMap", "name", name, "name", "tun",
			 "hostPath", "path", "/dev/net", "type", "DirectoryOrCreate");
}

/* Evict sooner than after the default of 5 minutes. */
static json_t *tolerations(void)
{
	return json_pack("[{s:s,s:s,s:s,s:i},{s:s,s:s,s:s,s:i}]", "key",
			 "node.kubernetes.io/not-ready", "operator", "Exists", "effect",
			 "NoExecute", "tolerationSeconds", TOLERATION_S, "key",
			 "node.kubernetes.io/unreachable", "operator", "Exists", "effect",
			 "NoExecute", "tolerationSeconds", TOLERATION_S);
}

json_t *job__build(const char *name, const char *search, unsigned int n, const char *image,
		   const char *chaos_image)
{
	json_t *pod = json_pack("{s:s,s:b,s:b,s:i,s:{s:i},s:o,s:[o],s:[o],s:o}", "restartPolicy",
				"Never", "automountServiceAccountToken", 0, "enableServiceLinks", 0,
				"terminationGracePeriodSeconds", 10, "securityContext", "runAsUser",
				0, "tolerations", tolerations(), "initContainers",
				init_container(chaos_image), "containers", trial_container(image),
				"volumes", volumes(name));
	/* The default AppArmor profile of containers forbids mounts. */
	json_t *meta = json_pack("{s:{s:s},s:{s:s}}", "labels", JOB_LABEL, search, "annotations",
				 "container.apparmor.security.beta.kubernetes.io/" JOB_CONTAINER,
				 "unconfined");
	/* No retries by the Job (backoffLimitPerIndex): the search repeats failed runs itself. */
	json_t *spec = json_pack(
		"{s:s,s:i,s:i,s:i,s:i,s:i,s:{s:o,s:o}}", "completionMode", "Indexed", "completions",
		n, "parallelism", n, "backoffLimitPerIndex", 0, "ttlSecondsAfterFinished", TTL_S,
		"activeDeadlineSeconds", DEADLINE_S, "template", "metadata", meta, "spec", pod);

	return json_pack("{s:s,s:s,s:{s:s,s:{s:s}},s:o}", "apiVersion", "batch/v1", "kind", "Job",
			 "metadata", "name", name, "labels", JOB_LABEL, search, "spec", spec);
}

json_t *job__config_map(const char *name, const char *uid, json_t *experiments)
{
	return json_pack("{s:s,s:s,s:b,s:{s:s,s:[{s:s,s:s,s:s,s:s}]},s:O}", "apiVersion", "v1",
			 "kind", "ConfigMap", "immutable", 1, "metadata", "name", name,
			 "ownerReferences", "apiVersion", "batch/v1", "kind", "Job", "name", name,
			 "uid", uid ? uid : "", "data", experiments);
}
