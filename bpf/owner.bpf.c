// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * owner.bpf.c: tracks which process owns which socket. Each new socket is tagged with the process
 * that creates it. Entries of processes[] are added at fork and marked at exit. A periodic scan of
 * all open files finds older sockets and sockets that were passed to another process.
 * user/inject/datapath/owners/owners.h describes the ownership rules.
 */
#include "vmlinux.h"

#include <stdbool.h>

#include <bpf/bpf_core_read.h>
#include <bpf/bpf_helpers.h>

#include "chaos_abi.h"
#include "lib/kernel.h"
#include "lib/maps.h"
#include "lib/uapi.h"

/* --- processes -------------------------------------------------------------------------------- */

/* Returns whether @owner takes precedence over @other. */
static __always_inline bool owner__outranks(__u32 owner, __u32 other)
{
	return owner && (!other || (other & ~owner & CHAOS_OWNER_PASSIVE));
}

/* Adds the entry of a process that user space has not yet seen in its cgroup. */
static __always_inline void process__from_cgroup(__u32 tgid)
{
	const struct chaos_process *old = bpf_map_lookup_elem(&processes, &tgid);
	struct chaos_process entry = {};
	__u64 cgroup;
	__u32 *owner;

	if (old && !(old->owner & CHAOS_OWNER_PASSIVE))
		return;
	cgroup = bpf_get_current_cgroup_id();
	owner = bpf_map_lookup_elem(&cgroups, &cgroup);
	if (!owner || (old && !owner__outranks(*owner, old->owner)))
		return;
	entry.owner = *owner;
	entry.inherited_owner = *owner;
	entry.fork_ns = bpf_ktime_get_ns();
	bpf_map_update_elem(&processes, &tgid, &entry, old ? BPF_ANY : BPF_NOEXIST);
}

/* This tracepoint fires before the child runs. */
SEC("tp_btf/sched_process_fork")
int owner_fork(__u64 *ctx)
{
	const struct task_struct *parent = (const void *)ctx[0], *child = (const void *)ctx[1];
	__u32 tgid = child->tgid, from = parent->tgid;
	struct chaos_process *of_parent, entry = {};

	if (child->pid != child->tgid)
		return 0;
	of_parent = bpf_map_lookup_elem(&processes, &from);
	if (!of_parent || !of_parent->inherited_owner) {
		/* The PID may have been reused. */
		bpf_map_delete_elem(&processes, &tgid);
		return 0;
	}
	entry.owner = of_parent->inherited_owner;
	entry.inherited_owner = of_parent->inherited_owner;
	entry.fork_ns = bpf_ktime_get_ns();
	bpf_map_update_elem(&processes, &tgid, &entry, BPF_ANY);
	return 0;
}

static __always_inline void process__mark_exited(struct chaos_process *entry)
{
	struct chaos_control *ctl = control__get();

	entry->inherited_owner = CHAOS_PROCESS_EXITED;
	if (ctl)
		__sync_fetch_and_add(&ctl->n_exited, 1);
}

/*
 * Runs for each exiting thread. signal->live counts the remaining threads; the last one to exit is
 * not always the leader.
 */
SEC("tp_btf/sched_process_exit")
int owner_exit(__u64 *ctx)
{
	const struct task_struct *task = (const void *)ctx[0];
	__u32 tgid = task->tgid;

	struct chaos_process *entry;

	if (task->signal->live.counter)
		return 0;
	entry = bpf_map_lookup_elem(&processes, &tgid);
	if (!entry)
		return 0;
	if (entry->owner)
		process__mark_exited(entry);
	else
		bpf_map_delete_elem(&processes, &tgid);
	return 0;
}

/* --- sockets ---------------------------------------------------------------------------------- */

SEC("cgroup/sock_create")
int owner_created(void *ctx)
{
	struct chaos_socket new = {};

	new.tgid = bpf_get_current_pid_tgid() >> 32;
	process__from_cgroup(new.tgid);
	bpf_sk_storage_get(&sockets, ctx, &new, BPF_SK_STORAGE_GET_F_CREATE);
	return 1;
}

static __always_inline __u32 process__owner(__u32 tgid)
{
	struct chaos_process *entry = bpf_map_lookup_elem(&processes, &tgid);

	return entry && entry->inherited_owner != CHAOS_PROCESS_EXITED ? entry->owner
								       : CHAOS_OWNER_NONE;
}

/*
 * The hooks may read concurrently and must not see the tgid of one owner with the number of
 * another. epoch is therefore 0 (invalid) while the other fields change.
 */
static __always_inline void socket__set_owner(struct chaos_socket *s, __u32 tgid, __u32 owner,
					      __u32 epoch)
{
	*(volatile __u32 *)&s->epoch = 0;
	*(volatile __u32 *)&s->tgid = tgid;
	*(volatile __u32 *)&s->owner = owner;
	*(volatile __u64 *)&s->cached_ident = 0;
	*(volatile __u32 *)&s->epoch = epoch;
}

/*
 * Scanning all sockets takes two steps because of the verifier: a program may access the storage of
 * a socket from its context, but since Linux 6.18 not that of a socket reached through a file.
 *
 * The first step finds the process of each socket. It visits all files of all processes in PID
 * order. A socket is assigned to the first process whose owner no later one outranks.
 */
SEC("iter/task_file")
int owner_scan(struct bpf_iter__task_file *ctx)
{
	struct task_struct *task = ctx->task;
	struct file *file = ctx->file;
	struct chaos_open_socket new = {}, *old;
	struct socket *sock;
	struct sock *sk;
	__u16 family;
	__u64 sk_addr;

	if (!task || !file)
		return 0;
	sock = bpf_sock_from_file(file);
	if (!sock)
		return 0;
	sk = sock->sk;
	if (!sk)
		return 0;
	family = sk->__sk_common.skc_family;
	if (family != FAMILY_INET && family != FAMILY_INET6)
		return 0;
	sk_addr = (__u64)sk;
	new.inode = file->f_inode->i_ino;
	new.tgid = task->tgid;
	new.owner = process__owner(new.tgid);
	old = bpf_map_lookup_elem(&open_sockets, &sk_addr);
	if (!old)
		bpf_map_update_elem(&open_sockets, &sk_addr, &new, BPF_NOEXIST);
	else if (owner__outranks(new.owner, old->owner) || old->inode != new.inode)
		*old = new;
	return 0;
}

static __always_inline __u64 socket__inode(const void *sk)
{
	struct socket *socket = BPF_CORE_READ((const struct sock *)sk, sk_socket);

	return socket ? BPF_CORE_READ((struct socket_alloc *)socket, vfs_inode.i_ino) : 0;
}

/* The second step runs in each network namespace and writes the process to the socket's storage. */
static __always_inline int socket__update(void *sk)
{
	struct chaos_socket new = {}, *s;
	struct chaos_open_socket *open;
	struct chaos_control *ctl;
	__u32 epoch;
	__u64 sk_addr;

	if (!sk)
		return 0;
	/* The verifier needs this check first. The compiler must not move it. */
	barrier_var(sk);
	sk_addr = (__u64)sk;
	open = bpf_map_lookup_elem(&open_sockets, &sk_addr);
	ctl = control__get();
	if (!open || !ctl || open->inode != socket__inode(sk))
		return 0;
	new.tgid = open->tgid;
	epoch = *(volatile __u32 *)&ctl->owners_epoch;
	s = bpf_sk_storage_get(&sockets, sk, &new, BPF_SK_STORAGE_GET_F_CREATE);
	/*
	 * The owner is written even if the process is unchanged, because the socket's last packets
	 * still need it after the process's entry has been deleted.
	 */
	if (s && (s->tgid != open->tgid || s->owner != open->owner || s->epoch != epoch))
		socket__set_owner(s, open->tgid, open->owner, epoch);
	return 0;
}

SEC("iter/tcp")
int owner_tcp(struct bpf_iter__tcp *ctx)
{
	return socket__update(ctx->sk_common);
}

SEC("iter/udp")
int owner_udp(struct bpf_iter__udp *ctx)
{
	return socket__update(ctx->udp_sk);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
