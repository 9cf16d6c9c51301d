#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "common/core/ids.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/lot_records.h"
#include "hq/core/revival.h"

#define ISSUER 101

static struct revival all;
static struct lot_record records[2]; /* the records that HQ sends to the stores */
static size_t n_records;
static _Alignas(16) uint8_t memory[512 * 1024];
static const uint8_t account[ACCOUNT_ID_BYTES] = { 7 };

static int setup(void **state)
{
	(void)state;
	memset(&all, 0, sizeof(all));
	n_records = 0;
	return 0;
}

static int64_t lot(uint64_t seq)
{
	return lot_id(ISSUER, 1, seq);
}

/* An entry that moves principal and bonus of one lot. */
static void add(Trib__V1__Entry__BodyCase kind, int64_t of, int64_t principal, int64_t bonus)
{
	Trib__V1__LotTerms terms = TRIB__V1__LOT_TERMS__INIT;
	Trib__V1__SliceEffect effect = TRIB__V1__SLICE_EFFECT__INIT, *list[] = { &effect };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	terms.issuer = ISSUER;
	terms.principal = 50000;
	effect.unit = TRIB__V1__UNIT__UNIT_VALUE;
	effect.lot = of;
	effect.principal = principal;
	effect.bonus = bonus;
	effect.terms = &terms;
	e.body_case = kind;
	e.n_effects = 1;
	e.effects = list;
	assert_int_equal(revival_add(&all, &e), 0);
	assert_int_equal(lot_records_add(records, 2, &n_records, &e), 0);
}

/* What would be brought back now; 0: nothing. Its entry must be one that the books take. */
static int64_t revived(void)
{
	static struct fold fold;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	const char *why = "";
	struct arena a;
	int64_t sum = 0;
	int r;

	arena_init(&a, memory, sizeof(memory));
	r = revival_decide(&all, account, "asked", &a, &e);
	if (r == ERR_NOT_FOUND)
		return 0;
	assert_int_equal(r, 0);
	e.incarnation = 1;
	e.seq = 1;
	assert_int_equal(fold_entry(&e, &fold, &why), 0);
	for (size_t i = 0; i < e.n_effects; i++) {
		assert_int_equal(e.effects[i]->lot, lot_credit(e.effects[i]->lot));
		assert_int_equal(e.effects[i]->bonus, 0);
		sum += e.effects[i]->principal;
	}
	return sum;
}

static void principal_comes_back_and_bonuses_do_not(void **state)
{
	(void)state;
	assert_int_equal(revived(), 0);
	add(TRIB__V1__ENTRY__BODY_EXPIRED, lot(1), 0, -5000);
	assert_int_equal(revived(), 0);
	add(TRIB__V1__ENTRY__BODY_EXPIRED, lot(1), -30000, 0);
	add(TRIB__V1__ENTRY__BODY_EXPIRED, lot(1), -1000, 0); /* in another store */
	add(TRIB__V1__ENTRY__BODY_EXPIRED, lot(2), -200, 0);
	assert_int_equal(revived(), 31200);
}

static void what_came_back_once_does_not_come_back_again(void **state)
{
	(void)state;
	add(TRIB__V1__ENTRY__BODY_REVIVED, lot_credit(lot(1)), 30000, 0); /* in any order */
	add(TRIB__V1__ENTRY__BODY_EXPIRED, lot(1), -30000, 0);
	assert_int_equal(revived(), 0);
	add(TRIB__V1__ENTRY__BODY_EXPIRED, lot(1), -500, 0);
	assert_int_equal(revived(), 500);
}

static void what_came_back_no_longer_counts_as_expired(void **state)
{
	(void)state;
	add(TRIB__V1__ENTRY__BODY_EXPIRED, lot(1), -30000, -5000);
	add(TRIB__V1__ENTRY__BODY_REVIVED, lot_credit(lot(1)), 30000, 0);
	assert_int_equal(n_records, 1);
	assert_int_equal(records[0].expired, 5000); /* the bonus */
	assert_int_equal(records[0].expired_bonus, 5000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(principal_comes_back_and_bonuses_do_not, setup),
		cmocka_unit_test_setup(what_came_back_once_does_not_come_back_again, setup),
		cmocka_unit_test_setup(what_came_back_no_longer_counts_as_expired, setup),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
