// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"

#include "inject/datapath/dataplane.h"
#include "spec/faults/fault.h"
#include "lab/lab.h"

#include <string.h>
#include <sys/utsname.h>

struct doctor_args {
	bool json;
};

static const struct argp_option options[] = {
	{"json", CLI_INTO(struct doctor_args, json), NULL, 0, "print JSON"},
	{0},
};

/* The servers that the bundled experiments use, and their Debian packages. */
static const struct {
	const char *program, *package, *what;
} programs[] = {
	{"redis-server", "redis-server", "redis experiments"},
	{"redis-sentinel", "redis-sentinel", "redis experiments"},
	{"etcd", "etcd-server", "etcd experiments"},
	{"keepalived", "keepalived", "keepalived experiment"},
};

static bool has_feature(const struct dp_feature *v, size_t n, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(v[i].name, name))
			return v[i].ok;
	return false;
}

static const char *mechanism(const struct dp_feature *v, size_t n)
{
	if (has_feature(v, n, "tcx"))
		return "BPF program on the device (tcx)";
	return has_feature(v, n, "clsact") ? "BPF program on the device (clsact)" : NULL;
}

/*
 * Describe how a fault type is implemented on this host. Returns NULL if it is unsupported;
 * @ret_need then names what is missing.
 */
static const char *fault_mechanism(const struct dp_feature *v, size_t n, unsigned int needs,
				   const char **ret_need)
{
	const char *hook = mechanism(v, n);

	*ret_need =
		"tc BPF (Linux 5.10, CONFIG_NET_CLS_ACT, CONFIG_BPF_SYSCALL) and the privileges above";
	if (!hook || needs == CHAOS_NEEDS_HOOK)
		return hook;
	if (!has_feature(v, n, "line"))
		return NULL;
	if ((needs & CHAOS_NEEDS_QUEUE) != CHAOS_NEEDS_QUEUE)
		return "BPF program on a veth pair, after GSO segmentation";
	if (has_feature(v, n, "fq"))
		return "BPF program on a veth pair, queued in the fq qdisc";
	*ret_need = "the fq qdisc (modprobe sch_fq) or TAP devices (modprobe tun)";
	return has_feature(v, n, "tap")
		       ? "BPF program on a veth pair, queued in a process behind a TAP device"
		       : NULL;
}

static json_t *faults_json(const struct dp_feature *v, size_t n)
{
	json_t *o = json_object();
	const char *need;

	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++) {
		const char *how = fault_mechanism(v, n, fault_needs[i], &need);

		json_object_set_new(o, fault_keys[i], how ? json_string(how) : json_null());
	}
	return o;
}

static json_t *as_json(const struct dp_feature *v, size_t n, const char *kernel)
{
	json_t *features = json_array(), *progs = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(features, json_pack("{s:s,s:b,s:s}", "name", v[i].name, "ok",
							  v[i].ok, "detail", v[i].detail));
	for (size_t i = 0; i < ARRAY_SIZE(programs); i++)
		json_array_append_new(progs,
				      json_pack("{s:s,s:b,s:s}", "program", programs[i].program,
						"found", program__is_installed(programs[i].program),
						"package", programs[i].package));
	return json_pack("{s:s,s:o,s:o,s:o,s:o}", "kernel", kernel, "privileges",
			 cli__privileges_json(), "features", features, "faults", faults_json(v, n),
			 "programs", progs);
}

static void print_text(const struct dp_feature *v, size_t n, const char *kernel)
{
	const char *need;

	cli__print_privileges();
	printf("kernel %s\n", kernel);
	for (size_t i = 0; i < n; i++)
		printf("  %-12s %-8s %s\n", v[i].name, v[i].ok ? "yes" : "MISSING",
		       i && !v[i].ok && !strcmp(v[i].detail, v[i - 1].detail) ? "the same"
									      : v[i].detail);
	printf("faults\n");
	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++) {
		const char *how = fault_mechanism(v, n, fault_needs[i], &need);

		printf("  %-12s %s%s\n", fault_keys[i], how ?: "not possible here; needs ",
		       how ? "" : need);
	}
	printf("programs\n");
	for (size_t i = 0; i < ARRAY_SIZE(programs); i++) {
		bool found = program__is_installed(programs[i].program);

		printf("  %-16s %-8s for the %s", programs[i].program, found ? "yes" : "MISSING",
		       programs[i].what);
		if (!found)
			printf(": apt-get install %s", programs[i].package);
		printf("\n");
	}
}

static const struct argp argp = {
	options,
	cli__parse_option,
	"",
	"Checks privileges, kernel features and installed servers, and shows the mechanism that each fault would use. "
	"Features are tested in a temporary network namespace.\vThe exit status is 0 if faults can be injected.",
};

static int command(int argc, char **argv)
{
	struct dp_feature *v = NULL;
	struct utsname u = {0};
	struct doctor_args a = {0};
	bool supported;
	char kernel[200];
	size_t n = 0;

	cli__parse(&argp, argc, argv, &a);
	dataplane__features(&v, &n);
	uname(&u);
	snprintf(kernel, sizeof(kernel), "%.90s %.90s", u.release, u.machine);
	if (a.json) {
		json_auto_t *j = as_json(v, n, kernel);

		cli__print_json(j);
	} else {
		print_text(v, n, kernel);
	}
	supported = mechanism(v, n) && has_feature(v, n, "bpf") && has_feature(v, n, "netns");
	free(v);
	return supported ? 0 : EXIT_EXPECTATION;
}

const struct command cmd_doctor = {
	.name = "doctor",
	.args = "",
	.summary = "check kernel features, privileges and installed servers",
	.argp = &argp,
	.run = command,
};
