// SPDX-License-Identifier: GPL-2.0-only
/*
 * recctl: runs role probes and one workload directly, for recorder_*.sh.
 *
 *   recctl -d DIR [-n NETNS] [-e EVERY_MS] [-T PROBE_TIMEOUT_MS]
 *          [-p SYSTEM,NODE,IP,PORT[,MASTER or VIP or KEY=VALUE...]]...
 *          [-w SYSTEM,PORT,IP[,IP]... [-k CHECK] [-q QUEUE_TYPE] [-m CONSISTENCY] [-N REPLICAS]
 *              [-c CLIENTS] [-r RATE] [-R READS] [-t TIMEOUT_MS] [-i INITIAL_MS] [-f FINAL_MS]]
 *   recctl -d DIR -b EVENTS     measures the cost of recording an operation
 *
 * The default timeouts are long, so that a stall of the host causes no errors. With -T 0 a probe has
 * the timeout that it has in a run. The initial read of a set is retried for INITIAL_MS.
 *
 * It prints "up", and then reads commands from stdin. "now" prints "now RUN_TIME_NS". "final" stops
 * the workload, reads from all instances, and prints "final RESULT". "quit" or EOF exits after
 * printing "cpu_ns N", which includes the probes and clients.
 */
#include "spec/experiment/experiment.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "record/fields.h"
#include "../../unit/observe/workload/start.h"
#include "observe/probe.h"
#include "systems/settle.h"

#include <fcntl.h>
#include <string.h>
#include <sys/resource.h>

#define PROBES_MAX 16
#define INSTANCES_MAX 8

struct options {
	const char *dir, *netns;
	char *probes[PROBES_MAX];
	size_t n_probes;
	char *workload;
	int64_t every_ns, probe_timeout_ns, initial_ns, final_ns;
	struct load_config load;
	long bench;
};

static int parse(int argc, char **argv, struct options *o)
{
	int c;

	*o = (struct options){
		.netns = "/proc/self/ns/net",
		.every_ns = 20 * NS_PER_MS,
		.probe_timeout_ns = 20 * NS_PER_S,
		.initial_ns = 30 * NS_PER_S,
		.final_ns = -1,
		.load = {.w = {.name = (char *)"set",
			       .check = (char *)"set",
			       .clients = 1,
			       .rate_per_s = 100,
			       .timeout_ns = 20 * NS_PER_S},
			 .seed = 42},
	};
	while ((c = getopt(argc, argv, "d:n:e:T:p:w:k:q:m:N:c:r:R:t:i:f:b:")) != -1) {
		if (c == 'd')
			o->dir = optarg;
		else if (c == 'n')
			o->netns = optarg;
		else if (c == 'e')
			o->every_ns = atol(optarg) * NS_PER_MS;
		else if (c == 'T')
			o->probe_timeout_ns = atol(optarg) * NS_PER_MS;
		else if (c == 'p' && o->n_probes < PROBES_MAX)
			o->probes[o->n_probes++] = optarg;
		else if (c == 'w')
			o->workload = optarg;
		else if (c == 'k')
			o->load.w.check = optarg;
		else if (c == 'q')
			o->load.w.login.queue_type = optarg;
		else if (c == 'm')
			o->load.w.login.consistency = optarg;
		else if (c == 'N')
			o->load.w.topic.replicas = (unsigned int)atoi(optarg);
		else if (c == 'c')
			o->load.w.clients = (unsigned int)atoi(optarg);
		else if (c == 'r')
			o->load.w.rate_per_s = atof(optarg);
		else if (c == 'R')
			o->load.w.reads = atof(optarg);
		else if (c == 't')
			o->load.w.timeout_ns = atol(optarg) * NS_PER_MS;
		else if (c == 'i')
			o->initial_ns = atol(optarg) * NS_PER_MS;
		else if (c == 'f')
			o->final_ns = atol(optarg) * NS_PER_MS;
		else if (c == 'b')
			o->bench = atol(optarg);
		else
			return -1;
	}
	return o->dir ? 0 : -1;
}

static char *next_field(char **rest)
{
	return strsep(rest, ",") ?: (char *)"";
}

/* user=, password=, url=, lease=, identity=, slot= */
static void parse_probe_options(char *text, struct probe_config *cfg)
{
	while (text) {
		char *value = strsep(&text, ",");
		const char *key = strsep(&value, "=");

		if (!strcmp(key, "user"))
			cfg->user = value;
		else if (!strcmp(key, "password"))
			cfg->password = value;
		else if (!strcmp(key, "url"))
			cfg->url = value;
		else if (!strcmp(key, "lease"))
			cfg->lease = value;
		else if (!strcmp(key, "identity"))
			cfg->identity = value;
		else if (!strcmp(key, "slot") && value)
			cfg->slot = (unsigned int)atoi(value);
	}
}

static int start_probe(char *text, const struct options *o, int netns, struct journal *journal,
		       struct probe **ret, struct error *err)
{
	struct probe_config cfg = {.resource = "res", .netns_fd = netns, .every_ns = o->every_ns};

	cfg.timeout_ns = o->probe_timeout_ns;
	cfg.system = next_field(&text);
	cfg.node = next_field(&text);
	cfg.ip = next_field(&text);
	cfg.port = (uint16_t)atoi(next_field(&text));
	if (text && strchr(text, '='))
		parse_probe_options(text, &cfg);
	else
		cfg.master_name = cfg.vip = text;
	return probe__start(&cfg, journal, ret, err);
}

static int start_load(char *text, const struct options *o, int netns, struct journal *journal,
		      struct load **ret, struct error *err)
{
	static struct load_instance instance_list[INSTANCES_MAX];
	static char names[INSTANCES_MAX][8];
	struct load_config cfg = o->load;

	cfg.w.system = next_field(&text);
	cfg.w.port = (uint16_t)atoi(next_field(&text));
	cfg.instances = instance_list;
	cfg.unresponsive_ns = SETTLE_UNRESPONSIVE_NS;
	if (!strcmp(cfg.w.check, "set"))
		cfg.ready_by_ns = clock__now() + o->initial_ns;
	while (text && cfg.n_instances < INSTANCES_MAX) {
		snprintf(names[cfg.n_instances], sizeof(names[0]), "n%zu", cfg.n_instances + 1);
		instance_list[cfg.n_instances] = (struct load_instance){
			.node = names[cfg.n_instances], .netns_fd = netns, .ip = next_field(&text)};
		cfg.n_instances++;
	}
	return open_and_start(&cfg, journal, ret, err);
}

static int64_t cpu_ns(void)
{
	int64_t us = 0;
	struct rusage u;

	for (int who = RUSAGE_CHILDREN; who <= RUSAGE_SELF; who++) {
		getrusage(who, &u);
		us += (u.ru_utime.tv_sec + u.ru_stime.tv_sec) * 1000000 + u.ru_utime.tv_usec +
		      u.ru_stime.tv_usec;
	}
	return us * NS_PER_US;
}

static void bench(struct journal *journal, long n)
{
	int64_t start = cpu_ns(), wall = clock__now();

	for (long i = 0; i < n; i++) {
		json_t *o = json_object();

		fields__string(o, "workload", "set");
		fields__int(o, "client", 1);
		fields__string(o, "node", "n1");
		fields__string(o, "op", "add");
		fields__int(o, "value", i);
		fields__int(o, "intended_ns", i * 1000000);
		fields__int(o, "invoke_ns", i * 1000000 + 12345);
		fields__int(o, "return_ns", i * 1000000 + 234567);
		fields__string(o, "outcome", "ok");
		journal__append(journal, EVENT_OP, i * 1000000, o);
	}
	printf("cpu_ns_per_event %ld\n", (long)((cpu_ns() - start) / n));
	printf("wall_ns_per_event %ld\n", (long)((clock__now() - wall) / n));
}

static void read_commands(struct load *load, const struct journal *journal, const struct options *o)
{
	char line[64];

	while (fgets(line, sizeof(line), stdin) && strcmp(line, "quit\n") != 0) {
		if (!strcmp(line, "now\n"))
			printf("now %lld\n",
			       (long long)(clock__now() - journal__shared_t0(journal)));
		if (!strcmp(line, "final\n") && load) {
			load__stop(load);
			printf("final %d\n", load__settle(&load, 1, o->final_ns, 0, NULL));
		}
	}
}

int main(int argc, char **argv)
{
	_cleanup_close_ int netns = -1;
	struct probe *probes[PROBES_MAX] = {0};
	struct journal *journal;
	struct load *load = NULL;
	struct error err = {0};
	struct options o;
	int e;

	setvbuf(stdout, NULL, _IOLBF, 0);
	if (parse(argc, argv, &o) < 0)
		return 2;
	netns = open(o.netns, O_RDONLY | O_CLOEXEC);
	journal = journal__new(NULL, NULL);
	journal__set_dir(journal, o.dir);
	journal__start_now(journal);
	e = journal__begin(journal, NULL, &err);
	if (!e && o.bench)
		bench(journal, o.bench);
	for (size_t i = 0; !e && i < o.n_probes; i++)
		e = start_probe(o.probes[i], &o, netns, journal, &probes[i], &err);
	if (!e && o.workload)
		e = start_load(o.workload, &o, netns, journal, &load, &err);
	if (e)
		printf("error %d %s\n", e, err.msg);
	else if (!o.bench) {
		printf("up\n");
		read_commands(load, journal, &o);
	}
	load__free(load);
	for (size_t i = 0; i < o.n_probes; i++)
		if (probes[i])
			probe__signal_stop(probes[i]);
	for (size_t i = 0; i < o.n_probes; i++)
		probe__join(probes[i]);
	if (journal__is_recording(journal))
		printf("events %lu lost %lu\n", journal__written_events(journal),
		       journal__lost_events(journal));
	journal__free(journal);
	printf("cpu_ns %lld\n", (long long)cpu_ns());
	return e != 0;
}
