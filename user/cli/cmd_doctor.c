// SPDX-License-Identifier: GPL-2.0-only
#include "cli/cli.h"

#include "inject/datapath/dataplane.h"
#include "lab/lab.h"
#include "lib/text.h"
#include "spec/faults/fault.h"

#include <string.h>
#include <sys/utsname.h>

struct doctor_args {
	bool json;
};

static const struct argp_option options[] = {
	{"json", CLI_INTO(struct doctor_args, json), NULL, 0, "print JSON"},
	CLI_SSH_OPTION,
	{0},
};

/* ---- privileges ---- */

/* What does not work without each capability. */
static const struct {
	int cap;
	const char *without;
} caps[] = {
	{CAP_NET_ADMIN, "no faults: BPF programs cannot be attached"},
	{CAP_SYS_ADMIN,
	 "only partitions in this network namespace: no other one can be entered or created"},
	{CAP_BPF, "no faults: BPF programs cannot be loaded"},
	{CAP_PERFMON, "no faults: the kernel refuses the BPF programs"},
	{CAP_SYS_PTRACE,
	 "processes of other users cannot be selected; `chaos clear` does not work"},
	{CAP_DAC_READ_SEARCH, "some containers and pods are not known by name"},
	{CAP_SYS_NICE,
	 "under load, probes are late and, without the fq qdisc, delayed packets too"},
	{CAP_SYS_RESOURCE, "only needed before Linux 5.11, if `ulimit -l` is too low for BPF maps"},
};

#define CAPS_OWN_NETNS (CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_BPF) | CAP_BIT(CAP_PERFMON))
#define CAPS_RUN (CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_SYS_ADMIN))
#define CAPS_DISCOVERY (CAP_BIT(CAP_SYS_PTRACE) | CAP_BIT(CAP_DAC_READ_SEARCH))
#define CAPS_PRIORITY (CAP_BIT(CAP_SYS_NICE))

/* In the order of the output. */
static const struct {
	const char *command;
	uint64_t needed, optional;
} commands[] = {
	{"run, inject", CAPS_RUN, CAPS_DISCOVERY | CAPS_PRIORITY},
	{"inject partition on interface:DEV", CAPS_OWN_NETNS, 0},
	{"check, targets", 0, CAP_BIT(CAP_SYS_ADMIN) | CAPS_DISCOVERY},
	{"init, watch", CAPS_SOCKETS, 0},
	{"status, stop, report", 0, 0},
	{"clear", CAPS_CLEAR, 0},
};

static void print_command(size_t i)
{
	uint64_t missing = privilege__missing(commands[i].needed);
	uint64_t missing_optional = privilege__missing(commands[i].optional);
	char names[256];

	printf("  %-34s %s", commands[i].command, missing ? "no" : "yes");
	if (missing)
		printf("  needs %s", privilege__names(missing, names, sizeof(names)));
	else if (missing_optional)
		printf("  better with %s",
		       privilege__names(missing_optional, names, sizeof(names)));
	printf("\n");
}

static void print_privileges(void)
{
	char name[64];

	printf("privileges of user %u\n", (unsigned int)geteuid());
	for (size_t i = 0; i < ARRAY_SIZE(caps); i++) {
		bool has = !privilege__missing(CAP_BIT(caps[i].cap));

		printf("  %-20s %s%s\n", privilege__names(CAP_BIT(caps[i].cap), name, sizeof(name)),
		       has				 ? "yes"
		       : CAP_BIT(caps[i].cap) & CAPS_RUN ? "MISSING  "
							 : "no       ",
		       has ? "" : caps[i].without);
	}
	printf("commands\n");
	for (size_t i = 0; i < ARRAY_SIZE(commands); i++)
		print_command(i);
}

static json_t *names_json(uint64_t set)
{
	json_t *a = json_array();
	char name[64];

	for (int i = 0; i < 64; i++)
		if (set & CAP_BIT(i))
			json_array_append_new(
				a, json_string(privilege__names(CAP_BIT(i), name, sizeof(name))));
	return a;
}

static json_t *privileges_json(void)
{
	json_t *list = json_array(), *command_list = json_array();
	char name[64];

	for (size_t i = 0; i < ARRAY_SIZE(caps); i++) {
		uint64_t cap = CAP_BIT(caps[i].cap);

		json_array_append_new(list, json_pack("{s:s,s:b,s:s}", "name",
						      privilege__names(cap, name, sizeof(name)),
						      "held", !privilege__missing(cap), "without",
						      caps[i].without));
	}
	for (size_t i = 0; i < ARRAY_SIZE(commands); i++)
		json_array_append_new(
			command_list,
			json_pack("{s:s,s:o,s:o}", "command", commands[i].command, "missing",
				  names_json(privilege__missing(commands[i].needed)), "without",
				  names_json(privilege__missing(commands[i].optional))));
	return json_pack("{s:i,s:o,s:o}", "user", (int)geteuid(), "capabilities", list, "commands",
			 command_list);
}

/* ---- kernel features and servers ---- */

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
		const char *implementation = fault_mechanism(v, n, fault_needs[i], &need);

		json_object_set_new(o, fault_keys[i],
				    implementation ? json_string(implementation) : json_null());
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
	return json_pack("{s:s,s:o,s:o,s:o,s:o}", "kernel", kernel, "privileges", privileges_json(),
			 "features", features, "faults", faults_json(v, n), "programs", progs);
}

/* True if some fault is impossible without the feature @name, because nothing replaces it. */
static bool is_needed(const struct dp_feature *v, size_t n, const char *name)
{
	if (!strcmp(name, "tcx") || !strcmp(name, "clsact"))
		return !mechanism(v, n);
	if (!strcmp(name, "fq") || !strcmp(name, "tap"))
		return !has_feature(v, n, "fq") && !has_feature(v, n, "tap");
	return !strcmp(name, "bpf") || !strcmp(name, "netns") || !strcmp(name, "veth") ||
	       !strcmp(name, "line");
}

static bool lacks_privileges(void)
{
	return privilege__in_user_namespace() || privilege__missing(CAPS_RUN);
}

static bool can_inject(const struct dp_feature *v, size_t n)
{
	return mechanism(v, n) && has_feature(v, n, "bpf") && has_feature(v, n, "netns");
}

/* The last line of the output. The caller frees it. */
static char *conclude(const struct dp_feature *v, size_t n)
{
	_cleanup_(cleanup_text) struct text faults = {0};
	const char *need = NULL, *missing;

	if (lacks_privileges())
		return xasprintf("Not ready: privileges are missing; %s.", cli__privilege_advice());
	for (size_t i = 0; i < n && !can_inject(v, n); i++)
		if (!v[i].ok && is_needed(v, n, v[i].name))
			return xasprintf("Not ready: %s: %s", v[i].name, v[i].detail);
	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++)
		if (!fault_mechanism(v, n, fault_needs[i], &missing)) {
			text__add(&faults, "%s%s", faults.n ? ", " : "", fault_keys[i]);
			need = missing;
		}
	if (need)
		return xasprintf("Partly ready: %s need %s.", faults.v, need);
	if (!has_feature(v, n, "processes") || !has_feature(v, n, "tracing"))
		return xstrdup(
			"Ready: all faults work here, within the limits that `tracing` and `processes` name above.");
	return xstrdup("Ready: all faults work here.");
}

static void print_text(const struct dp_feature *v, size_t n, const char *kernel)
{
	const char *need;

	print_privileges();
	printf("kernel %s\n", kernel);
	for (size_t i = 0; i < n; i++)
		printf("  %-12s %-8s %s\n", v[i].name,
		       v[i].ok			    ? "yes"
		       : lacks_privileges()	    ? "unknown"
		       : is_needed(v, n, v[i].name) ? "MISSING"
						    : "no",
		       i && !v[i].ok && !strcmp(v[i].detail, v[i - 1].detail) ? "the same"
									      : v[i].detail);
	printf("faults%s\n", mechanism(v, n) ? "" : "\n  none is possible here");
	for (size_t i = 0; i < CHAOS_FAULT_TYPES && mechanism(v, n); i++) {
		const char *implementation = fault_mechanism(v, n, fault_needs[i], &need);

		printf("  %-12s %s%s\n", fault_keys[i],
		       implementation ?: "not possible here; needs ", implementation ? "" : need);
	}
	printf("programs (only for examples; `chaos examples` shows what each needs)\n");
	for (size_t i = 0; i < ARRAY_SIZE(programs); i++) {
		bool found = program__is_installed(programs[i].program);

		printf("  %-16s %-8s for the %s", programs[i].program, found ? "yes" : "no",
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
	"Features are tested in a temporary network namespace.\vThe last line says whether chaos is ready, and if not, what to do. The exit status is 0 if faults can be injected.",
};

static int command(int argc, char **argv)
{
	_cleanup_free_ char *conclusion = NULL;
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
	conclusion = conclude(v, n);
	if (a.json) {
		json_auto_t *j = as_json(v, n, kernel);

		json_object_set_new(j, "conclusion", json_string(conclusion));
		cli__print_json(j);
	} else {
		print_text(v, n, kernel);
		printf("\n%s\n", conclusion);
	}
	supported = can_inject(v, n);
	free(v);
	return supported ? 0 : EXIT_EXPECTATION;
}

const struct command cmd_doctor = {
	.name = "doctor",
	.args = "",
	.summary = "check kernel features, privileges and installed servers",
	.argp = &argp,
	.examples = {{"Show what works on this machine", "chaos doctor"},
		     {"The same for a script or a bug report", "chaos doctor --json"}},
	.run = command,
};
