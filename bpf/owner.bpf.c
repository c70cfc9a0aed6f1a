// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * owner.bpf.c: which process has which socket. Each new socket is noted with the process that
 * creates it. Rows of processes are made at fork and marked at exit. From time to time, a scan of
 * all open files finds older sockets, and sockets that were passed to another process.
 * user/inject/datapath/owners.h says what an owner is.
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

/* For a process that user space has not seen in its cgroup yet: it has no row. */
static __always_inline void process__from_cgroup(__u32 tgid)
{
	__u64 cgroup = bpf_get_current_cgroup_id();
	__u32 *owner = bpf_map_lookup_elem(&cgroups, &cgroup);
	struct chaos_process row = {};

	if (!owner)
		return;
	row.owner = *owner;
	row.inherited_owner = *owner;
	row.born_ns = bpf_ktime_get_ns();
	bpf_map_update_elem(&processes, &tgid, &row, BPF_NOEXIST);
}

/* It runs before the child does. */
SEC("tp_btf/sched_process_fork")
int owner_fork(__u64 *ctx)
{
	const struct task_struct *parent = (const void *)ctx[0], *child = (const void *)ctx[1];
	__u32 tgid = child->tgid, from = parent->tgid;
	struct chaos_process *of_parent, row = {};

	if (child->pid != child->tgid)
		return 0;
	of_parent = bpf_map_lookup_elem(&processes, &from);
	if (!of_parent || !of_parent->inherited_owner) {
		/* An earlier process may have had this number. */
		bpf_map_delete_elem(&processes, &tgid);
		return 0;
	}
	row.owner = of_parent->inherited_owner;
	row.inherited_owner = of_parent->inherited_owner;
	row.born_ns = bpf_ktime_get_ns();
	bpf_map_update_elem(&processes, &tgid, &row, BPF_ANY);
	return 0;
}

static __always_inline void process__end(struct chaos_process *row)
{
	struct chaos_control *ctl = control__get();

	row->inherited_owner = CHAOS_PROCESS_ENDED;
	if (ctl)
		__sync_fetch_and_add(&ctl->n_ended, 1);
}

/* It runs for each thread that ends. signal->live is the number of threads that remain; the last
 * one to end is not always the leader. */
SEC("tp_btf/sched_process_exit")
int owner_exit(__u64 *ctx)
{
	const struct task_struct *task = (const void *)ctx[0];
	__u32 tgid = task->tgid;

	struct chaos_process *row;

	if (task->signal->live.counter)
		return 0;
	row = bpf_map_lookup_elem(&processes, &tgid);
	if (!row)
		return 0;
	if (row->owner)
		process__end(row);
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
	if (!bpf_map_lookup_elem(&processes, &new.tgid))
		process__from_cgroup(new.tgid);
	bpf_sk_storage_get(&sockets, ctx, &new, BPF_SK_STORAGE_GET_F_CREATE);
	return 1;
}

static __always_inline __u32 process__owner(__u32 tgid)
{
	struct chaos_process *row = bpf_map_lookup_elem(&processes, &tgid);

	return row && row->inherited_owner != CHAOS_PROCESS_ENDED ? row->owner : CHAOS_OWNER_NONE;
}

/* The hooks may read at the same time. They must not see the process of one owner with the number
 * of another, so epoch is 0, that is invalid, while the rest changes. */
static __always_inline void socket__give(struct chaos_socket *s, __u32 tgid, __u32 owner,
					 __u32 epoch)
{
	*(volatile __u32 *)&s->epoch = 0;
	*(volatile __u32 *)&s->tgid = tgid;
	*(volatile __u32 *)&s->owner = owner;
	*(volatile __u64 *)&s->joined = 0;
	*(volatile __u32 *)&s->epoch = epoch;
}

/*
 * A scan of all sockets has two steps. The reason is the verifier: a program may use the storage of
 * a socket that the kernel gives it, but since Linux 6.18 not that of a socket that it finds
 * through a file.
 *
 * The first step finds the process of each socket. It sees all files of all processes, by ascending
 * pid. The socket belongs to the first process that has an owner; if none has, to the first
 * process.
 */
SEC("iter/task_file")
int owner_scan(struct bpf_iter__task_file *ctx)
{
	struct task_struct *task = ctx->task;
	struct file *file = ctx->file;
	struct chaos_holder new = {}, *had;
	struct socket *sock;
	struct sock *sk;
	__u16 family;
	__u64 at;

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
	at = (__u64)sk;
	new.inode = file->f_inode->i_ino;
	new.tgid = task->tgid;
	new.owner = process__owner(new.tgid);
	had = bpf_map_lookup_elem(&holders, &at);
	if (!had)
		bpf_map_update_elem(&holders, &at, &new, BPF_NOEXIST);
	else if ((!had->owner && new.owner) || had->inode != new.inode)
		*had = new;
	return 0;
}

static __always_inline __u64 socket__inode(const void *sk)
{
	struct socket *socket = BPF_CORE_READ((const struct sock *)sk, sk_socket);

	return socket ? BPF_CORE_READ((struct socket_alloc *)socket, vfs_inode.i_ino) : 0;
}

/* The second step, in each network namespace: write the process into the storage of the socket. */
static __always_inline int socket__tell(void *sk)
{
	struct chaos_socket new = {}, *s;
	struct chaos_holder *holder;
	struct chaos_control *ctl;
	__u32 epoch;
	__u64 at;

	if (!sk)
		return 0;
	/* The verifier needs this check first. The compiler must not move it. */
	barrier_var(sk);
	at = (__u64)sk;
	holder = bpf_map_lookup_elem(&holders, &at);
	ctl = control__get();
	if (!holder || !ctl || holder->inode != socket__inode(sk))
		return 0;
	new.tgid = holder->tgid;
	epoch = *(volatile __u32 *)&ctl->owners_epoch;
	s = bpf_sk_storage_get(&sockets, sk, &new, BPF_SK_STORAGE_GET_F_CREATE);
	/*
	 * The owner is written even if the process is the same. When the row of the process is
	 * gone, the last packets of the socket still need it.
	 */
	if (s && (s->tgid != holder->tgid || s->owner != holder->owner || s->epoch != epoch))
		socket__give(s, holder->tgid, holder->owner, epoch);
	return 0;
}

SEC("iter/tcp")
int owner_tcp(struct bpf_iter__tcp *ctx)
{
	return socket__tell(ctx->sk_common);
}

SEC("iter/udp")
int owner_udp(struct bpf_iter__udp *ctx)
{
	return socket__tell(ctx->udp_sk);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
