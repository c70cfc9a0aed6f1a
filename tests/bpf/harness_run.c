// SPDX-License-Identifier: GPL-2.0-only
/* harness_run.c: runs the programs on one packet (BPF_PROG_TEST_RUN). */
#include "harness.h"

#ifndef BPF_F_TEST_SKB_CHECKSUM_COMPLETE
#define BPF_F_TEST_SKB_CHECKSUM_COMPLETE (1U << 2)
#endif

bool harness__csum_complete;

static int run(int prog, struct bpf_test_run_opts *opts)
{
	int r;

	opts->flags = harness__csum_complete ? BPF_F_TEST_SKB_CHECKSUM_COMPLETE : 0;
	r = bpf_prog_test_run_opts(prog, opts);
	if (r != -EINVAL || !harness__csum_complete)
		return r;
	/* The kernel is too old, or rejects the packet. */
	opts->flags = 0;
	return bpf_prog_test_run_opts(prog, opts);
}

/* @out, @ret_ctx: may be NULL. */
static int run_prog(struct fixture *b, const struct bpf_program *prog, const struct frame *f,
		    int repeat, uint64_t tstamp, struct frame *out, struct __sk_buff *ret_ctx,
		    int *ret_verdict)
{
	struct __sk_buff ctx = {
		.ifindex = (uint32_t)b->ifindex,
		.gso_segs = b->gso_segs,
		.gso_size = b->gso_size,
		.tstamp = tstamp,
		.cb = {[CHAOS_CB_DIRECTION] = b->direction},
	};
	LIBBPF_OPTS(bpf_test_run_opts, opts, .data_in = f->data, .data_size_in = (uint32_t)f->len,
		    .ctx_in = &ctx, .ctx_size_in = sizeof(ctx), .repeat = repeat);

	if (out) {
		opts.data_out = out->data;
		opts.data_size_out = sizeof(out->data);
	}
	if (ret_ctx) {
		opts.ctx_out = ret_ctx;
		opts.ctx_size_out = sizeof(*ret_ctx);
	}

	int r = run(bpf_program__fd(prog), &opts);

	if (r)
		return r;
	*ret_verdict = (int)opts.retval;
	if (out)
		out->len = opts.data_size_out;
	return 0;
}

static int test_run(struct fixture *b, enum chaos_direction dir, const struct frame *f, int repeat,
		    int *ret_verdict)
{
	b->direction = dir;
	return run_prog(b, b->skel->progs.chaos_hook, f, repeat, 0, NULL, NULL, ret_verdict);
}

struct delay_line_result fixture__apply_at(struct fixture *b, const struct frame *f,
					   uint64_t pace_ns)
{
	struct delay_line_result d = {.out = {.len = 0}};
	struct __sk_buff ctx;
	int verdict;

	assert_int_equal(
		run_prog(b, b->line->progs.line_apply, f, 1, pace_ns, &d.out, &ctx, &verdict), 0);
	assert_true(verdict == PASSED || verdict == REDIRECTED);
	d.lost = verdict == REDIRECTED;
	d.due_ns = d.lost ? 0 : ctx.tstamp;
	return d;
}

struct delay_line_result fixture__apply(struct fixture *b, const struct frame *f)
{
	return fixture__apply_at(b, f, 0);
}

bool fixture__lost(struct fixture *b, const struct frame *f)
{
	int verdict;

	assert_int_equal(run_prog(b, b->line->progs.line_apply, f, 1, 0, NULL, NULL, &verdict), 0);
	return verdict == REDIRECTED;
}

void fixture__apply_times(struct fixture *b, const struct frame *f, int repeat)
{
	int verdict;

	assert_int_equal(run_prog(b, b->line->progs.line_apply, f, repeat, 0, NULL, NULL, &verdict),
			 0);
}

/* --- at the hooks ----------------------------------------------------------------------------- */

int fixture__run_times(struct fixture *b, enum chaos_direction dir, const struct frame *f,
		       int repeat)
{
	int verdict;

	assert_int_equal(test_run(b, dir, f, repeat, &verdict), 0);
	return verdict;
}

bool fixture__try(struct fixture *b, enum chaos_direction dir, const struct frame *f, int *ret)
{
	int r = test_run(b, dir, f, 1, ret);

	assert_true(!r || r == -EINVAL);
	return !r;
}

int fixture__run(struct fixture *b, enum chaos_direction dir, const struct frame *f)
{
	return fixture__run_times(b, dir, f, 1);
}

bool fixture__drops(struct fixture *b, enum chaos_direction dir, const struct frame *f)
{
	int verdict = fixture__run(b, dir, f);

	assert_true(verdict == PASSED || verdict == (dir == CHAOS_INGRESS ? SHOT : REDIRECTED));
	return verdict != PASSED;
}
