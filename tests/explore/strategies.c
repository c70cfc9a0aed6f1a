// SPDX-License-Identifier: GPL-2.0-only
/*
 * strategies.c: measures how many trials the guided search and a random search need to find each
 * bug of the test store. Trials run in virtual time.
 *
 * 	strategies [SEEDS [BUG]]	print a table; with BUG, also each trial
 * 	strategies test			run a short version, with TAP output
 */
#include "explore/search/strategy.h"
#include "explore/virtual.h"

#include "lib/cleanup.h"
#include "lib/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { TRIALS = 100, SEEDS = 100 };

typedef bool (*next_fn)(const struct strategy *s, struct trial *ret);

static int servers_for(enum bug bug)
{
	return bug == VOTE_TWICE ? 5 : 3; /* with three, any vote completes a majority */
}

/* Return the number of trials up to the first failure, or @limit + 1 if none failed. */
static int search(next_fn next, enum bug bug, uint64_t seed, int limit, bool show)
{
	static char names[SERVERS][4];
	struct trial_server nodes[SERVERS];
	const struct trial_servers servers = {.v = nodes,
					      .n = (size_t)servers_for(bug),
					      .n_members = (size_t)servers_for(bug),
					      .n_classes = 1,
					      .resource = (char *)"store"};
	static struct trial_entry tried[TRIALS];
	struct strategy s = {
		.servers = &servers, .actions = (1u << TRIAL_DISK) - 1, .seed = seed, .v = tried};

	for (int i = 0; i < SERVERS; i++) {
		snprintf(names[i], sizeof(names[i]), "n%d", i + 1);
		nodes[i] = (struct trial_server){.name = names[i], .member = true};
	}
	for (s.n = 0; s.n < (size_t)limit;) {
		struct trial_entry *t = &tried[s.n];
		_cleanup_(cleanup_text) struct text description = {0};

		if (!next(&s, &t->trial))
			break;
		virtual__trial(&t->trial, bug, servers_for(bug), seed * 1000 + s.n, &t->result);
		s.n++;
		if (show) {
			trial__describe(&t->trial, &servers, &description);
			printf("  %zu %s %s: %s\n", s.n, trial_verdict_names[t->result.verdict],
			       t->result.reason, description.v);
		}
		if (t->result.verdict == RESULT_FAIL)
			return (int)s.n;
	}
	return limit + 1;
}

static int compare(const void *a, const void *b)
{
	return *(const int *)a - *(const int *)b;
}

static void print_median_and_max(int *v, int n)
{
	char most[16];

	qsort(v, (size_t)n, sizeof(*v), compare);
	snprintf(most, sizeof(most), v[n - 1] > TRIALS ? "over %d" : "%d",
		 v[n - 1] > TRIALS ? TRIALS : v[n - 1]);
	printf(" %g | %s |", (v[(n - 1) / 2] + v[n / 2]) / 2.0, most);
}

static void measure(enum bug bug, int seeds, bool show)
{
	int guided[SEEDS], drawn[SEEDS];

	for (int i = 0; i < seeds; i++) {
		if (show)
			printf("seed %d\n", i + 1);
		guided[i] = search(strategy__next, bug, (uint64_t)i + 1, TRIALS, show);
		drawn[i] = search(strategy__draw, bug, (uint64_t)i + 1, TRIALS, false);
	}
	printf("| %s |", bug < BUGS ? bug_names[bug] : "none");
	print_median_and_max(guided, seeds);
	print_median_and_max(drawn, seeds);
	printf("\n");
}

/* Each bug is found quickly with every seed, and nothing is found without a bug. */
static int test(void)
{
	enum { TEST_SEEDS = 3, TRIALS_ALLOWED = 40 };
	int failed = 0;

	for (int bug = 0; bug <= BUGS; bug++) {
		int most = 0, seeds = bug < BUGS ? TEST_SEEDS : 1;
		bool ok;

		for (int i = 0; i < seeds; i++) {
			int n = search(strategy__next, (enum bug)bug, (uint64_t)i + 1,
				       bug < BUGS ? TRIALS_ALLOWED : TRIALS, false);

			most = n > most ? n : most;
		}
		ok = bug < BUGS ? most <= TRIALS_ALLOWED : most > TRIALS;
		failed += !ok;
		printf("%sok %d - %s after %d trials\n", ok ? "" : "not ", bug + 1,
		       bug < BUGS ? bug_names[bug] : "no failure without a bug",
		       most > TRIALS ? TRIALS : most);
	}
	printf("1..%d\n", BUGS + 1);
	return failed > 0;
}

int main(int argc, char **argv)
{
	int seeds = argc > 1 ? atoi(argv[1]) : 20;

	if (argc > 1 && !strcmp(argv[1], "test"))
		return test();
	if (seeds < 1 || seeds > SEEDS)
		return 2;
	printf("| bug | guided: median | max | random: median | max |\n|---|---|---|---|---|\n");
	for (int bug = 0; bug <= BUGS; bug++) {
		const char *name = bug < BUGS ? bug_names[bug] : "none";

		if (argc > 2 ? !strcmp(argv[2], name) : bug < BUGS)
			measure((enum bug)bug, seeds, argc > 2);
	}
	return 0;
}
