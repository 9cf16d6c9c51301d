/* Worked money examples for debts.h: who owes what to the node that wrote an entry. */
#include "hq/core/debts.h"
#include "tests/unit/common/till_fixture.h"
#include "tests/unit/hq/case_table.h"

enum {
	HQ,
	A = STORE_NODE,
	B
};

#define OWES(node, p, b) { .debtor = node, .principal = p, .bonus = b }
#define DEBIT(account, party, fen) { LEDGER_##account, LEDGER_UNIT_MONEY, party, 0, fen, 0 }
#define CREDIT(account, party, fen) { LEDGER_##account, LEDGER_UNIT_MONEY, party, 0, 0, fen }

/* A has issued P50000 B10000. The debts are those of the last entry. */
static const struct sale_case {
	const char *name;
	int32_t seller;
	int64_t sold, refunded;
	uint32_t hq_percent, issuer_percent;
	struct debt debts[2];
} sales[] = {
	{ "X1_issuer_owes_the_principal_and_hq_half_of_the_bonus", B, 12000, .hq_percent = 50,
	  .debts = { OWES(A, 10000, 0), OWES(HQ, 0, 1000) } },
	{ "X2_refund_takes_its_part_back", B, 12000, .refunded = 6000, .hq_percent = 50,
	  .debts = { OWES(A, -5000, 0), OWES(HQ, 0, -500) } },
	{ "X4_hq_does_not_owe_the_odd_fen", B, 12345, .hq_percent = 50,
	  .debts = { OWES(A, 10288, 0), OWES(HQ, 0, 1028) } },
	{ "X5_refund_leaves_6121_and_612", B, 12345, .refunded = 5000, .hq_percent = 50,
	  .debts = { OWES(A, -4167, 0), OWES(HQ, 0, -416) } },
	{ "X6_issuer_owes_both_parts_as_one_debt", B, 12000, .issuer_percent = 100,
	  .debts = { OWES(A, 10000, 2000) } },
	{ "X8_nobody_owes_the_bonus_that_the_seller_bears", B, 20000,
	  .debts = { OWES(A, 16667, 0) } },
	{ "issuer_owes_itself_nothing", A, 12000, .issuer_percent = 100 },
};

static const struct posting_case {
	const char *name;
	int32_t node;
	struct posting postings[2];
	struct debt debts[2];
} postings[] = {
	{ "K16_hq_owes_the_issuer_what_was_spent_twice",
	  HQ,
	  { DEBIT(CHAIN_LOSS, B, 13318), CREDIT(PRINCIPAL, A, 13318) },
	  { OWES(A, -13318, 0) } },
	{ "store_bears_a_write_off_to_another_ledger_account",
	  HQ,
	  { DEBIT(RECEIVABLE, B, 700), CREDIT(PRINCIPAL, A, 700) },
	  { OWES(B, 700, 0), OWES(A, -700, 0) } },
	{ "costs_of_one_bearer_are_netted",
	  B,
	  { DEBIT(PROMOTION_COST, HQ, 700), CREDIT(PROMOTION_COST, HQ, 200) },
	  { OWES(HQ, 0, 500) } },
	{ "debt_of_zero_is_left_out",
	  HQ,
	  { DEBIT(PRINCIPAL, A, 700), CREDIT(BREAKAGE, A, 700) },
	  { { 0 } } },
	{ "K10_parts_that_add_up_to_zero_are_listed",
	  HQ,
	  { DEBIT(PRINCIPAL, A, 1341), CREDIT(PROMOTION_COST, A, 1341) },
	  { OWES(A, 1341, -1341) } },
};

/* The order does not matter, and an expected debt of zero stands for none. */
static void assert_debts(const struct fold *f, int32_t node, const struct debt expected[2])
{
	static struct debt found[FOLD_MAX_POSTINGS];
	size_t n = debts_of(f, node, found), i;

	for (i = 0; i < 2 && (expected[i].principal != 0 || expected[i].bonus != 0); i++) {
		const struct debt *d = &found[found[0].debtor == expected[i].debtor ? 0 : 1];

		assert_true(d < found + n && d->debtor == expected[i].debtor);
		assert_int_equal(d->principal, expected[i].principal);
		assert_int_equal(d->bonus, expected[i].bonus);
	}
	assert_int_equal(n, i);
}

static void check_sale(void **state)
{
	const struct sale_case *c = *state;
	Trib__V1__TopUpRule *rule;
	struct receipt sale;
	struct store *s;

	store_setup(state);
	s = *state;
	rule = store_add_ladder(s, "bonus", false, 1, (const int64_t[][2]){ { 50000, 10000 } });
	rule->hq_percent = c->hq_percent;
	rule->issuer_percent = c->issuer_percent;
	assert_int_equal(store_top_up(s, 50000), CODE_OK);
	s->t.node = c->seller;

	assert_int_equal(store_sell(s, c->sold), CODE_OK);
	sale = store_keep_receipt(s);
	if (c->refunded > 0)
		assert_int_equal(store_refund(s, &sale, c->refunded), CODE_OK);

	assert_debts(&s->fold, c->seller, c->debts);
	store_teardown(state);
}

static void check_postings(void **state)
{
	const struct posting_case *c = *state;
	const struct fold f = { .n_postings = 2, .postings = { c->postings[0], c->postings[1] } };

	assert_debts(&f, c->node, c->debts);
}

int main(void)
{
	ADD_TABLE(sales, check_sale);
	ADD_TABLE(postings, check_postings);
	return case_table_run(NULL, NULL);
}
