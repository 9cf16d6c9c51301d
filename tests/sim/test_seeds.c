/* Many chains, each from its seed. None may break an invariant; all together must meet every fault
 * and every recovery; and every mutant must be found.
 *
 *   test_sim_seeds N [PATTERN]    seeds 1 to N (1000); TRIB_SIM_SEEDS overrides N.
 *                                 PATTERN selects tests by their names. */
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <setjmp.h>
#include <cmocka.h>

#include "tests/sim/world.h"

#define MARKS_FROM 1000u /* with fewer seeds, as under sanitizers, some marks may be missing */

static struct world w;
static uint64_t n_seeds = 1000;

static struct world_options chain_of(uint64_t seed)
{
	return (struct world_options){ .seed = seed, .n_steps = WORLD_STEPS };
}

static void no_seed_breaks_an_invariant_and_all_faults_are_met(void **state)
{
	static struct marks marks;
	size_t n_failed = 0, n_missing = 0;
	(void)state;

	for (uint64_t seed = 1; seed <= n_seeds; seed++) {
		const struct world_options how = chain_of(seed);

		if (!world_run(&w, &how)) {
			print_message("# trib-sim --seeds %llu: step %llu: %s\n",
				      (unsigned long long)seed, (unsigned long long)w.step, w.why);
			n_failed++;
		}
		marks_add(&marks, &w.marks);
	}
	for (size_t i = 0; i < N_MARKS && n_seeds >= MARKS_FROM; i++) {
		if (marks.count[i] == 0) {
			print_message("# never reached: %s\n", mark_text((enum mark)i));
			n_missing++;
		}
	}
	assert_int_equal(n_failed, 0);
	assert_int_equal(n_missing, 0);
}

static void each_seed_that_has_found_a_bug_passes(void **state)
{
	static const uint64_t seeds[] = {
		7006761, /* a revoked host's entry waited for pruned messages */
		4764976557, /* a new host kept a points debt that the old one had collected */
		4792119854, /* two branches shared one count of a receipt's refunds */
		7357666746, /* small recalls of an overfull lot outlasted their want */
		7357667250, /* the chain seemed at rest before a revoked host's entries came */
		2791066545, /* a replaced host had the only copy of an account's opening */
		2791066650, /* a store left an unreported relay, and its down log forked */
		7454930175, /* nothing proved the restore, and an offline host had an opening */
		8976385569, /* each booking renewed the wait for messages that nobody had */
		9298240652, /* a branch's reversal reopened a receipt that the other had refunded */
		13089074754, /* after a give-up, each step waited anew for entries that were gone */
		13089094545, /* failed attempts to end a revoked host's log counted as progress */
		13089096360, /* a collected points debt was written off, and then inherited */
		13089099702, /* HQ's second restore made the oracle forget that of the relays */
		20091949607, /* a branch undid a refund that was no longer the receipt's last */
		30824933430, /* a receipt's grant overtook one in the log of an offline host */
		30824935215, /* a recovered grant brought back what a return in quarantine had */
		30824938542, /* the operator took a skipped day for a recovery that was stuck */
		53211383552, /* only the bonus of each recall was of use, so the want timed out */
		40201262007, /* late entries collected debt that a lost release had passed on */
		63514903320, /* the oracle counted a use whose refund no node had kept */
		73169700095, /* the model took a new host with an empty down log for offline */
		44431511753, /* the time for which a store was offline counted as ignoring recalls */
		56504710773, /* HQ ended a down log of which only a former relay knew more */
		72038006988, /* the model enrolled a relay after its successor */
		65430103488, /* a collected debt was written off before a closing was booked again */
		53633329638, /* the model moved a store back to an abandoned branch (MD12) */
		62727391494, /* the model's closing of a store left debt with its next host */
		72726618609, /* a sale was quarantined while a fenced host was sending its opening */
		85342166454, /* HQ recalled value from a store whose entries it held back */
		98823614838, /* in the model, a refused retry undid the new opening of a card */
		9608586, /* a host was replaced before its relay had reported it as offline */
		27010809300, /* an operator went on without a host whose relay was replaced */
	};
	(void)state;

	for (size_t i = 0; i < sizeof(seeds) / sizeof(seeds[0]); i++) {
		const struct world_options how = chain_of(seeds[i]);

		if (!world_run(&w, &how))
			fail_msg("trib-sim --seeds %llu: %s", (unsigned long long)seeds[i], w.why);
	}
}

static void a_seed_replays_exactly(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 5; seed++) {
		const struct world_options how = chain_of(seed);
		uint64_t digest;

		assert_true(world_run(&w, &how));
		digest = world_digest(&w);
		assert_true(world_run(&w, &how));
		assert_true(world_digest(&w) == digest);
	}
}

/* Where the search for a rare mutant begins: the seed that this test last printed for it. The search still tries
 * every seed, so an outdated number only costs time. */
static const uint64_t likely_seeds[N_MUTANTS] = {
	[MUTANT_FENCE_TO_POOL] = 17,    [MUTANT_WHOLE_RETURN] = 50,    [MUTANT_HOME_CLOSED] = 93,
	[MUTANT_BLOCK_FORGOTTEN] = 27,  [MUTANT_REPAIR_STRANDS] = 52,  [MUTANT_END_UNKNOWN] = 39,
	[MUTANT_CERTIFICATE_WINS] = 18, [MUTANT_GRANT_UNAWAITED] = 15, [MUTANT_MEMBER_PAYS] = 126,
	[MUTANT_UNCHALLENGED] = 14,     [MUTANT_RUN_EACH_START] = 107, [MUTANT_REFILL_OFFLINE] = 31,
};

/* For each bug we stop at the first seed that finds it. */
static void every_mutant_is_found(void **state)
{
	size_t n_hidden = 0;
	(void)state;

	for (int p = MUTANT_NONE + 1; p < N_MUTANTS; p++) {
		uint64_t seed = likely_seeds[p] > 0 ? likely_seeds[p] - 1 : 0;
		bool is_found = false;

		for (uint64_t n_tried = 0; !is_found && n_tried < n_seeds; n_tried++) {
			struct world_options how;

			seed = seed % n_seeds + 1;
			how = chain_of(seed);
			how.mutant = (enum mutant)p;
			is_found = !world_run(&w, &how);
		}
		if (is_found)
			print_message("# %s: seed %llu: %s\n", mutant_word((enum mutant)p),
				      (unsigned long long)seed, w.why);
		else
			print_message("# %s: not found\n", mutant_word((enum mutant)p));
		n_hidden += !is_found;
	}
	assert_int_equal(n_hidden, 0);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_seed_breaks_an_invariant_and_all_faults_are_met),
		cmocka_unit_test(each_seed_that_has_found_a_bug_passes),
		cmocka_unit_test(a_seed_replays_exactly),
		cmocka_unit_test(every_mutant_is_found),
	};
	const char *n = getenv("TRIB_SIM_SEEDS");

	if (n != NULL || argc > 1)
		n_seeds = strtoull(n != NULL ? n : argv[1], NULL, 10);
	if (argc > 2)
		cmocka_set_test_filter(argv[2]);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
