// SPDX-License-Identifier: GPL-2.0-only
#include "inject/faults/packet_sockets.h"
#include "inject/selection/plan.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/memory.h"
#include "lib/os/netns.h"

#include <fcntl.h>
#include <linux/if_ether.h>
#include <string.h>

/* The interval doubles, since a check reads a file in each namespace that the fault has hit. */
#define INTERVAL_MIN_NS (200 * NS_PER_MS)
#define INTERVAL_MAX_NS (60 * NS_PER_S)
#define TABLE_BYTES_MAX (1 << 20)

/* These only watch the traffic, or configure a device. */
static const char *const bystanders[] = {"tcpdump", "dumpcap", "tshark",   "ngrep",  "iftop",
					 "nethogs", "lldpd",   "dhclient", "dhcpcd", "udhcpc"};

struct fault_check {
	int64_t next_ns, interval_ns;
	int64_t checked_ns; /* the end of a window before this time has been checked */
	bool reported;
};

struct packet_socket {
	unsigned long inode;
	char *program; /* NULL: a bystander, or it is in another namespace */
};

struct packet_sockets {
	struct packet_socket *v; /* those that existed at the start */
	size_t n;
	const struct inject_context *ctx;
	struct fault_check *faults;
};

struct packet_sockets *packet_sockets__new(const struct inject_context *ctx)
{
	struct packet_sockets *c = xcalloc(1, sizeof(*c));

	c->ctx = ctx;
	c->faults = xcalloc(ctx->e->n_faults + 1, sizeof(*c->faults));
	return c;
}

void packet_sockets__free(struct packet_sockets *c)
{
	for (size_t i = 0; i < c->n; i++)
		free(c->v[i].program);
	free(c->v);
	free(c->faults);
	free(c);
}

struct receiver {
	const char *name;
	int netns_fd;
	bool whole_machine;
	char *table; /* its /proc/net/packet, or NULL */
};

struct receivers {
	struct receiver *v;
	size_t n;
};

static void receivers__reset(struct receivers *all)
{
	for (size_t i = 0; i < all->n; i++)
		free(all->v[i].table);
	free(all->v);
}

static void *read_tables(void *arg)
{
	struct receivers *all = arg;

	for (size_t i = 0; i < all->n; i++) {
		_cleanup_(netns__leave) int old = -1;
		size_t len;

		if (!netns__enter(all->v[i].netns_fd, &old))
			file__read_at(AT_FDCWD, "/proc/thread-self/net/packet", TABLE_BYTES_MAX,
				      true, &all->v[i].table, &len);
	}
	return NULL;
}

/* Reads the namespaces whose names are keys of @names, or all if that is NULL. */
static void receivers__read(const struct dp_plan *plan, const json_t *names, struct receivers *ret)
{
	for (const struct dp_member *m = plan->members; m < plan->members + plan->n_members; m++)
		for (size_t i = 0; i < m->n_instances; i++) {
			const struct dp_instance *x = &m->instances[i];
			const char *name = x->label ?: m->name;

			if (!x->by_socket && (!names || json_object_get(names, name)))
				*ARRAY_ADD(ret->v, ret->n) =
					(struct receiver){name, x->netns_fd, m->whole_machine};
		}
	if (ret->n)
		netns__visit(read_tables, ret);
}

/* Returns the inode of the next socket for all protocols after the line *@row, or 0. */
static unsigned long next_socket(const char **row)
{
	while (*row && (*row = strchr(*row, '\n'))) {
		unsigned int proto, running;
		unsigned long inode;

		/* The columns are sk, RefCnt, Type, Proto, Iface, R, Rmem, User and Inode. */
		if (sscanf(++*row, "%*s %*s %*s %x %*s %u %*s %*s %lu", &proto, &running, &inode) ==
			    3 &&
		    proto == ETH_P_ALL && running)
			return inode;
	}
	return 0;
}

/* @process is a directory of /proc. */
static bool has_socket(const char *process, unsigned long inode)
{
	_cleanup_free_ char *path = xasprintf("/proc/%s/fd", process);
	_cleanup_free_ char *wanted = xasprintf("socket:[%lu]", inode);
	_cleanup_closedir_ DIR *fds = opendir(path);
	char link[64];

	for (const struct dirent *e; fds && (e = readdir(fds));)
		if (file__read_link(dirfd(fds), e->d_name, link, sizeof(link)) >= 0 &&
		    !strcmp(link, wanted))
			return true;
	return false;
}

/* Returns the name of the program in the namespace @netns_fd that has the socket @inode, or NULL. */
static char *owner_of(int netns_fd, unsigned long inode)
{
	_cleanup_closedir_ DIR *proc = opendir("/proc");

	for (const struct dirent *e; proc && (e = readdir(proc));) {
		_cleanup_free_ char *ns = xasprintf("/proc/%s/ns/net", e->d_name);
		_cleanup_free_ char *path = xasprintf("/proc/%s/comm", e->d_name);
		_cleanup_close_ int fd = open(ns, O_RDONLY | O_CLOEXEC);
		char comm[64];

		if (fd >= 0 && netns__same(fd, netns_fd) && has_socket(e->d_name, inode))
			return xstrdup(file__last_line(path, comm, sizeof(comm)));
	}
	return NULL;
}

static bool is_bystander(const char *program)
{
	for (size_t i = 0; i < ARRAY_SIZE(bystanders); i++)
		if (!strcmp(program, bystanders[i]))
			return true;
	/* Its own workers read VRRP advertisements. */
	return !strncmp(program, "chaos", strlen("chaos"));
}

void packet_sockets__find_owners(struct packet_sockets *c)
{
	_cleanup_(receivers__reset) struct receivers all = {0};

	receivers__read(&c->ctx->plan->dp, NULL, &all);
	for (size_t i = 0; i < all.n; i++) {
		const char *row = all.v[i].table;

		for (unsigned long inode; (inode = next_socket(&row));) {
			_cleanup_free_ char *program = owner_of(all.v[i].netns_fd, inode);

			*ARRAY_ADD(c->v, c->n) = (struct packet_socket){
				inode,
				program && !is_bystander(program) ? TAKE_PTR(program) : NULL};
		}
	}
}

/* Returns whether it has reported the socket @inode of @r, to which the fault @fs has hit packets. */
static bool report(const struct packet_sockets *c, const struct fault_state *fs,
		   const struct receiver *r, unsigned long inode, int64_t now)
{
	const struct impairment event = {.kind = IMPAIRMENT_UNFAULTED_PACKETS,
					 .fault = fs->f->name,
					 .from_ns = fs->started_ns,
					 .to_ns = now};
	_cleanup_free_ char *text = NULL;
	size_t i = 0;

	while (i < c->n && c->v[i].inode != inode)
		i++;
	if (i < c->n && !c->v[i].program)
		return false;
	text = xasprintf(
		"fault `%s` does not affect what %s in %s receives on its packet socket, which gets packets before the fault acts",
		fs->f->name, i < c->n ? c->v[i].program : "a program", r->name);
	/* Otherwise it is more likely a capture or a monitoring agent than the system under test. */
	if (i < c->n && !r->whole_machine)
		journal__impair(c->ctx->journal, &event, "%s", text);
	else
		journal__note(c->ctx->journal, NOTE_WARNING, "%s", text);
	return true;
}

/* Returns whether it has reported a socket. */
static bool check_fault(const struct packet_sockets *c, const struct fault_state *fs, int64_t now)
{
	_cleanup_(receivers__reset) struct receivers all = {0};
	_cleanup_free_ struct dp_edge_hits *hits = NULL;
	json_auto_t *names = json_object();
	bool reported = false;
	size_t n = 0;

	dataplane__hits(c->ctx->dp, fs->i, &hits, &n);
	for (size_t i = 0; i < n; i++)
		if (hits[i].counts.matched)
			json_object_set_new(names, hits[i].to, json_true());
	receivers__read(&c->ctx->plan->dp, names, &all);
	for (size_t i = 0; i < all.n; i++) {
		const char *row = all.v[i].table;

		for (unsigned long inode; (inode = next_socket(&row));)
			reported |= report(c, fs, &all.v[i], inode, now);
	}
	return reported;
}

void packet_sockets__tick(struct packet_sockets *c, const struct fault_state *faults, int64_t now)
{
	for (const struct fault_state *fs = faults; fs->f; fs++) {
		struct fault_check *x = &c->faults[fs->i];

		/* The first packets may come at the very end of a window. */
		const bool is_due =
			fs->active ? now >= x->next_ns : fs->cleared_ns >= x->checked_ns;

		if (!is_due || x->reported || fault__is_process(fs->f) ||
		    c->ctx->plan->dp.faults[fs->i].side == CHAOS_AT_SENDER)
			continue;
		x->checked_ns = now + 1;
		x->interval_ns = CLAMP(2 * x->interval_ns, INTERVAL_MIN_NS, INTERVAL_MAX_NS);
		x->next_ns = now + x->interval_ns;
		x->reported = check_fault(c, fs, now);
	}
}
