// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/attach/dispatcher.h"

#include "lib/abi.h"
#include "lib/cleanup.h"

#include <bpf/bpf.h>
#include <linux/bpf.h>

const char *const dispatcher_names[2] = {"chaos_ingress", "chaos_egress"};

#define INSN(op, to, from, at, value) \
	((struct bpf_insn){           \
		.code = (op), .dst_reg = (to), .src_reg = (from), .off = (at), .imm = (value)})

int dispatcher__open_array(const struct attach_progs *progs)
{
	_cleanup_close_ int map = bpf_map_create(BPF_MAP_TYPE_PROG_ARRAY, "chaos_programs",
						 sizeof(__u32), sizeof(__u32), 2, NULL);

	if (map < 0)
		return map;
	for (__u32 d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++) {
		int r = bpf_map_update_elem(map, &d, &progs->fd[d], BPF_ANY);

		if (r)
			return r;
	}
	return TAKE_FD(map);
}

void dispatcher__close_array(int programs)
{
	for (__u32 d = CHAOS_INGRESS; d <= CHAOS_EGRESS && programs >= 0; d++)
		bpf_map_delete_elem(programs, &d);
	safe_close(programs);
}

static int load(int programs, uint32_t hook, int direction)
{
	const short cb = offsetof(struct __sk_buff, cb), at_hook = cb + 4 * CHAOS_CB_HOOK,
		    at_direction = cb + 4 * CHAOS_CB_DIRECTION;
	const struct bpf_insn insns[] = {
		INSN(BPF_ALU | BPF_MOV | BPF_K, BPF_REG_2, 0, 0, (int)hook),
		INSN(BPF_STX | BPF_MEM | BPF_W, BPF_REG_1, BPF_REG_2, at_hook, 0),
		INSN(BPF_ALU | BPF_MOV | BPF_K, BPF_REG_2, 0, 0, direction),
		INSN(BPF_STX | BPF_MEM | BPF_W, BPF_REG_1, BPF_REG_2, at_direction, 0),
		/*
		 * Reload the direction from memory, so that the tail call's index is not a
		 * constant. Otherwise the JIT would emit a direct jump in each dispatcher, and
		 * clearing the array would have to patch all of them and wait for a grace period.
		 */
		INSN(BPF_LDX | BPF_MEM | BPF_W, BPF_REG_3, BPF_REG_1, at_direction, 0),
		INSN(BPF_LD | BPF_DW | BPF_IMM, BPF_REG_2, BPF_PSEUDO_MAP_FD, 0, programs),
		{0},
		INSN(BPF_JMP | BPF_CALL, 0, 0, 0, BPF_FUNC_tail_call),
		/* TC_VERDICT_PASS: continue with the next program. */
		INSN(BPF_ALU | BPF_MOV | BPF_K, BPF_REG_0, 0, 0, -1),
		INSN(BPF_JMP | BPF_EXIT, 0, 0, 0, 0),
	};

	return bpf_prog_load(BPF_PROG_TYPE_SCHED_CLS, dispatcher_names[direction], "Dual BSD/GPL",
			     insns, ARRAY_SIZE(insns), NULL);
}

int dispatcher__load(int programs, uint32_t hook, struct attach_progs *ret)
{
	struct attach_progs e = {{-1, -1}};

	for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++) {
		e.fd[d] = load(programs, hook, d);
		if (e.fd[d] < 0) {
			int r = e.fd[d];

			attach_progs__close(&e);
			return r;
		}
	}
	*ret = e;
	return 0;
}

void attach_progs__close(struct attach_progs *progs)
{
	for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++)
		progs->fd[d] = safe_close(progs->fd[d]);
}
