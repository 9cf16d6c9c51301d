/* Target: an entry of another node, which may hold any numbers. It is read, and folded into the
 * books, into its account and into its day. */
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/day_sum.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/wire_check.h"
#include "tests/fuzz/fuzz.h"

#define UNITS 8
#define ARENA_BYTES (8u << 20) /* enough for any unpacked entry of 64 KiB */

static struct arena arena;
static uint8_t memory[ARENA_BYTES];

__extension__ typedef __int128 wide; /* so that sums of a peer's numbers cannot overflow */

struct sums {
	wide of[UNITS];
};

static struct sums held(const struct account *a)
{
	struct sums s = { { 0 } };

	for (uint32_t i = 0; i < a->n_slices; i++) {
		const struct slice *x = &a->slices[i];

		assert(x->principal >= 0 && x->bonus >= 0 && x->principal + x->bonus > 0);
		assert(x->unit > 0 && x->unit < UNITS);
		s.of[x->unit] += x->principal;
		s.of[x->unit] += x->bonus;
	}
	return s;
}

/* F1: for each unit, debits equal credits. */
static void check_books(const Trib__V1__Entry *e)
{
	static struct fold fold;
	struct sums s = { { 0 } };
	const char *why = NULL;

	if (fold_entry(e, &fold, &why) < 0) {
		assert(why != NULL);
		return;
	}
	for (size_t i = 0; i < fold.n_postings; i++) {
		const struct posting *p = &fold.postings[i];

		assert(p->debit >= 0 && p->credit >= 0 && (p->debit == 0) != (p->credit == 0));
		s.of[p->unit] += p->debit;
		s.of[p->unit] -= p->credit;
	}
	for (size_t i = 0; i < UNITS; i++)
		assert(s.of[i] == 0);
	for (size_t i = 0; i < fold.n_totals; i++)
		assert(fold.totals[i].count == 1);
}

/* How much the change takes away, but at most what an account can hold. */
static int64_t taken(int64_t change)
{
	if (change >= 0)
		return 0;
	return change > -HELD_MAX ? -change : HELD_MAX;
}

/* Give the account what the entry takes away, as far as an account can hold it. */
static void hold_what_is_taken(struct account *a, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];
		struct slice s = { .lot = x->lot,
				   .unit = (int32_t)x->unit,
				   .expires = LOT_NEVER,
				   .principal_expires = LOT_NEVER };
		int r;

		if (x->principal >= 0 && x->bonus >= 0)
			continue;
		s.principal = taken(x->principal);
		s.bonus = taken(x->bonus);
		if (s.unit == TRIB__V1__UNIT__UNIT_POINTS) {
			r = points_lot_expires(s.lot, &s.expires);
			(void)r; /* account_put refuses it then */
		} else if (x->terms != NULL) {
			s.issuer = x->terms->issuer;
			s.issued_ms = x->terms->issued_ms;
			s.issued_principal = x->terms->principal;
			s.issued_bonus = x->terms->bonus;
			s.expires = x->terms->has_expires ? x->terms->expires : LOT_NEVER;
			s.principal_expires = x->terms->has_principal_expires ?
						      x->terms->principal_expires :
						      LOT_NEVER;
		} else {
			s.issuer = s.lot > 0 ? lot_issuer(s.lot) : 0;
			s.issued_principal = s.principal;
			s.issued_bonus = s.bonus;
		}
		r = account_put(a, &s);
		(void)r;
	}
	a->points_owed = taken(e->points_owed);
}

/* The fold applies all of the entry or nothing, and the account's sums change by just that. */
static void check_account(const Trib__V1__Entry *e)
{
	static struct account a;
	struct sums before, after;
	int64_t owed;
	int r;

	if (!e->has_account)
		return;
	account_init(&a, e->account.data, "default");
	hold_what_is_taken(&a, e);
	before = held(&a);
	owed = a.points_owed;
	r = account_check(&a, e);
	assert(account_fold(&a, e) == r);
	after = held(&a);
	for (size_t i = 0; i < e->n_effects && r == 0; i++) {
		before.of[e->effects[i]->unit] += e->effects[i]->principal;
		before.of[e->effects[i]->unit] += e->effects[i]->bonus;
	}
	assert(memcmp(&before, &after, sizeof(before)) == 0);
	assert(a.points_owed == owed + (r == 0 ? e->points_owed : 0));
}

static void check_day(const Trib__V1__Entry *e)
{
	static struct day_sum sum;
	Trib__V1__DaySealed seal = TRIB__V1__DAY_SEALED__INIT;
	int64_t stored_value;

	day_sum_init(&sum);
	if (day_sum_add(&sum, e, &stored_value) == 0 && day_sum_fill(&sum, &arena, &seal) < 0)
		fuzz_fail("a day of one entry has no seal");
}

/* An entry that is packed anew must be accepted, and be the same. It may be too long to pack, since
 * a peer can write numbers below 0 in fewer bytes than we do. */
static void check_packed(const Trib__V1__Entry *e)
{
	static uint8_t first[ENTRY_MAX_BYTES], second[ENTRY_MAX_BYTES];
	Trib__V1__Entry *again;
	size_t len, again_len;
	const char *why;

	if (entry_pack(e, first, sizeof(first), &len) < 0)
		return;
	if (entry_unpack(first, len, e->node, e->incarnation, e->seq, &arena, &again, &why) < 0 ||
	    entry_pack(again, second, sizeof(second), &again_len) < 0)
		fuzz_fail("an entry is refused when packed anew");
	assert(len == again_len && memcmp(first, second, len) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint32_t node, incarnation, seq;
	const char *why = NULL;
	Trib__V1__Entry *e;

	/* An entry must name its position in the stream, so we read it at the position that it
	 * names. */
	if (wire_find_uint32(data, size, 1, &node) != 0 ||
	    wire_find_uint32(data, size, 2, &incarnation) != 0 ||
	    wire_find_uint32(data, size, 3, &seq) != 0)
		return 0;
	arena_init(&arena, memory, sizeof(memory));
	if (entry_unpack(data, size, (int32_t)node, incarnation, seq, &arena, &e, &why) < 0) {
		assert(why != NULL);
		return 0;
	}
	(void)entry_amount(e);
	(void)entry_order_verb(e);
	check_books(e);
	check_account(e);
	check_day(e);
	check_packed(e);
	return 0;
}
