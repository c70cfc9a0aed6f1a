// SPDX-License-Identifier: GPL-2.0-only
/* machines.c: the rules for an experiment with endpoints on other machines (`ssh`). */
#include "spec/parser/passes.h"

static bool has_whole_machine(const struct endpoint *ep)
{
	for (size_t i = 0; ep && i < ep->n_selectors; i++)
		if (ep->selectors[i].whole_machine)
			return true;
	return false;
}

void parse_check_machines(struct reader *r)
{
	const struct experiment *e = r->e;

	for (size_t i = 0; e->has_ssh && i < e->n_faults && !reader__errors(r); i++) {
		const struct fault *f = &e->faults[i];

		if (f->after.packets)
			reader__error(
				r, f->pos,
				"`after: packets` with `ssh`: each machine sees only some of the packets; expected another event");
		for (size_t k = 0; fault__is_process(f) && k < f->to.n; k++)
			if (has_whole_machine(experiment__endpoint(e, f->to.names[k])))
				reader__error(
					r, f->pos,
					"`%s` is a whole machine, whose processes include sshd; expected a selector beside `ssh`, such as `unit` or `process`",
					f->to.names[k]);
	}
}
