/* Compares trib.taken_package, trib.package_back and trib.membership_imported with HQ's entries. Called by
 * check.c, and for each entry by check_journal.c.
 *
 * A row of trib.taken_package counts for the digest when the entry that issues its lot is folded. Packages
 * seldom go back, so only a full proof compares trib.package_back. The digest verifies it until the next one.
 * The same holds for trib.membership_imported, whose rows depend on earlier exports. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/items.h"
#include "hq/io/check/check_imports.sql.h"
#include "hq/io/check/check_run.h"

#define KEY_BYTES 16
#define TEXT_BYTES 200

struct taken_row {
	uint8_t key[KEY_BYTES]; /* the hash of card and ref */
	int64_t lot;
	uint64_t hash;
	bool is_issued; /* by an entry of this proof */
};

struct back_key {
	uint8_t account[ACCOUNT_ID_BYTES];
	int64_t lot;
};

struct back_row {
	struct back_key key;
	int64_t expected[2], found[2]; /* principal and bonus */
	uint64_t n_imports; /* of its account, when `expected` was last added to */
};

struct imported_period {
	uint64_t no; /* of its decision; 0: there is none */
	uint8_t account[ACCOUNT_ID_BYTES];
	char tier[ACCOUNT_TYPE_MAX];
	int32_t first_day, last_day;
};

struct period_row {
	uint8_t card[ACCOUNT_ID_BYTES];
	struct imported_period expected, found;
	bool is_first_day_proven; /* by any export of the card with this tier */
};

/* A card or an account. When it is imported again, the books delete the rows of its packages. */
struct owner {
	uint8_t id[ACCOUNT_ID_BYTES];
	uint64_t n_imports; /* since this row was made */
	uint64_t missing_no; /* the last decision whose package has no row; or 0 */
	int64_t missing_lot;
};

static const uint8_t *key_of(const uint8_t *card, const char *ref, uint8_t ret[KEY_BYTES])
{
	crypto_generichash(ret, KEY_BYTES, (const uint8_t *)ref, strlen(ref), card,
			   ACCOUNT_ID_BYTES);
	return ret;
}

static struct back_row *back_at(struct check_imports *x, const uint8_t *account, int64_t lot)
{
	struct back_key key = { .lot = lot };

	memcpy(key.account, account, ACCOUNT_ID_BYTES);
	return growing_at(&x->back, &key);
}

static void load_periods(struct check_run *c)
{
	struct pgcursor rows;
	size_t len;

	pgcursor_open(&rows, c->conn, "membership_imported", periods_sql);
	while (pgcursor_next(&rows)) {
		struct period_row *row =
			growing_at(&c->imports.periods, pgc_bytes(&rows, PERIODS_CARD, &len));
		struct imported_period *p = &row->found;

		p->no = (uint64_t)pgc_int(&rows, PERIODS_NO);
		memcpy(p->account, pgc_bytes(&rows, PERIODS_ACCOUNT, &len), ACCOUNT_ID_BYTES);
		snprintf(p->tier, sizeof(p->tier), "%s", pgc_text(&rows, PERIODS_TIER));
		p->first_day = (int32_t)pgc_int(&rows, PERIODS_FIRST_DAY);
		p->last_day = (int32_t)pgc_int(&rows, PERIODS_LAST_DAY);
		c->proof.digests[TABLE_IMPORTS] ^= (uint64_t)pgc_int(&rows, PERIODS_HASH);
	}
	pgcursor_close(&rows);
}

void check_imports_load(struct check_run *c)
{
	struct check_imports *x = &c->imports;
	uint8_t key[KEY_BYTES];
	struct pgcursor rows;
	size_t len;

	growing_init(&x->taken, c->refold.grower, sizeof(struct taken_row), KEY_BYTES);
	growing_init(&x->back, c->refold.grower, sizeof(struct back_row), sizeof(struct back_key));
	growing_init(&x->owners, c->refold.grower, sizeof(struct owner), ACCOUNT_ID_BYTES);
	growing_init(&x->periods, c->refold.grower, sizeof(struct period_row), ACCOUNT_ID_BYTES);
	x->is_checked = true;
	pgcursor_open(&rows, c->conn, "taken_package", taken_sql);
	while (pgcursor_next(&rows)) {
		struct taken_row *row =
			growing_at(&x->taken, key_of(pgc_bytes(&rows, TAKEN_CARD, &len),
						     pgc_text(&rows, TAKEN_REF), key));

		row->lot = pgc_int(&rows, TAKEN_LOT);
		row->hash = (uint64_t)pgc_int(&rows, TAKEN_HASH);
	}
	pgcursor_close(&rows);
	if (!check_folds_all(c))
		return;
	load_periods(c);
	pgcursor_open(&rows, c->conn, "package_back", back_sql);
	while (pgcursor_next(&rows)) {
		struct back_row *row =
			back_at(x, pgc_bytes(&rows, BACK_ACCOUNT, &len), pgc_int(&rows, BACK_LOT));

		row->found[0] = pgc_int(&rows, BACK_PRINCIPAL);
		row->found[1] = pgc_int(&rows, BACK_BONUS);
		c->proof.digests[TABLE_IMPORTS] ^= (uint64_t)pgc_int(&rows, BACK_HASH);
	}
	pgcursor_close(&rows);
}

/* The row may name another lot: the package came twice after a restore, or again with its card. That lot's own
 * entry then proves the row. */
static void take_package(struct check_run *c, const Trib__V1__Entry *e, int64_t lot)
{
	const char *ref = e->decision->request != NULL ? e->decision->request : "";
	uint8_t key[KEY_BYTES];
	struct taken_row *row = growing_find(&c->imports.taken, key_of(e->card.data, ref, key));
	struct owner *card;

	if (row != NULL && row->lot == lot) {
		row->is_issued = true;
		c->proof.digests[TABLE_IMPORTS] ^= row->hash;
	}
	if (row != NULL)
		return;
	card = growing_at(&c->imports.owners, e->card.data);
	if (card->missing_no < e->decision->no) {
		card->missing_no = e->decision->no;
		card->missing_lot = lot;
	}
}

static void take_card(struct check_imports *x, const Trib__V1__Entry *e)
{
	struct owner *card = growing_find(&x->owners, e->card.data);
	struct owner *account = growing_find(&x->owners, e->account.data);

	if (card != NULL && card->missing_no < e->decision->no)
		card->missing_no = 0;
	if (account != NULL)
		account->n_imports++;
}

/* A card's last export replaces or removes its period, as in trib.import_memberships(). */
static void take_period(struct check_run *c, const Trib__V1__Entry *e)
{
	const Trib__V1__Membership *m = e->issued->membership;
	struct period_row *row = growing_find(&c->imports.periods, e->card.data);

	if (m == NULL) {
		if (row != NULL && row->expected.no < e->decision->no)
			row->expected = (struct imported_period){ 0 };
		return;
	}
	if (!check_folds_all(c)) {
		c->full_proof_reason = "rows_changed";
		return;
	}
	row = growing_at(&c->imports.periods, e->card.data);
	row->is_first_day_proven |= m->first_day == row->found.first_day &&
				    strcmp(m->tier, row->found.tier) == 0;
	if (row->expected.no >= e->decision->no)
		return;
	row->expected.no = e->decision->no;
	memcpy(row->expected.account, e->account.data, ACCOUNT_ID_BYTES);
	snprintf(row->expected.tier, sizeof(row->expected.tier), "%s", m->tier);
	row->expected.first_day = m->first_day;
	row->expected.last_day = m->last_day;
}

/* Forget what went back before the account was last imported. */
static void catch_up(struct check_imports *x, struct back_row *row)
{
	const struct owner *account = growing_at(&x->owners, row->key.account);

	if (row->n_imports != account->n_imports)
		memset(row->expected, 0, sizeof(row->expected));
	row->n_imports = account->n_imports;
}

static void send_back(struct check_run *c, const Trib__V1__Entry *e)
{
	const struct refold_decided *card = growing_at(&c->refold.decided, e->account.data);
	struct check_imports *x = &c->imports;

	if (card->taken_no > e->decision->no)
		return; /* as trib.is_imported_since() */
	for (size_t i = 0; i < e->n_effects; i++) {
		struct back_row *row = back_at(x, e->account.data, e->effects[i]->lot);

		catch_up(x, row);
		row->expected[0] -= e->effects[i]->principal;
		row->expected[1] -= e->effects[i]->bonus;
	}
}

void check_imports(struct check_run *c, const Trib__V1__Entry *e)
{
	if (!c->imports.is_checked || e->node != 0 || e->decision == NULL)
		return;
	if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED && entry_package(e) != NULL) {
		take_package(c, e, entry_package(e)->lot);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED) {
		take_card(&c->imports, e);
		take_period(c, e);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_OUT && entry_package(e) != NULL) {
		if (!check_folds_all(c))
			c->full_proof_reason = "rows_changed";
		else
			send_back(c, e);
	}
}

static void compare_back(struct check_run *c, struct back_row *row)
{
	char expected[48], found[48];

	catch_up(&c->imports, row);
	snprintf(expected, sizeof(expected), "%" PRId64 "/%" PRId64, row->expected[0],
		 row->expected[1]);
	snprintf(found, sizeof(found), "%" PRId64 "/%" PRId64, row->found[0], row->found[1]);
	if (strcmp(expected, found) != 0)
		check_differ(c, "package_back", expected, found, "lot %" PRId64, row->key.lot);
}

static const char *describe_period(const struct imported_period *p, char ret[TEXT_BYTES])
{
	char days[2][16], account[ACCOUNT_TEXT_BYTES];

	if (p->no == 0 && p->tier[0] == '\0')
		return "nothing";
	snprintf(ret, TEXT_BYTES, "%s from %s to %s, account %s, by decision %" PRIu64, p->tier,
		 check_day_text(p->first_day, days[0]), check_day_text(p->last_day, days[1]),
		 check_account_text(p->account, account), p->no);
	return ret;
}

static void compare_period(struct check_run *c, struct period_row *row)
{
	char texts[2][TEXT_BYTES], card[ACCOUNT_TEXT_BYTES];
	const char *expected, *found;

	if (row->is_first_day_proven)
		row->expected.first_day = row->found.first_day;
	expected = describe_period(&row->expected, texts[0]);
	found = describe_period(&row->found, texts[1]);
	if (strcmp(expected, found) != 0)
		check_differ(c, "membership", expected, found, "card %s",
			     check_account_text(row->card, card));
}

void check_imports_end(struct check_run *c)
{
	struct check_imports *x = &c->imports;

	for (size_t i = 0; i < growing_n(&x->owners); i++) {
		const struct owner *card = growing_row(&x->owners, i);

		if (card->missing_no != 0)
			check_differ(c, "taken_package", "a row with its card and ref", "nothing",
				     "lot %" PRId64, card->missing_lot);
	}
	for (size_t i = 0; check_folds_all(c) && i < growing_n(&x->taken); i++) {
		const struct taken_row *row = growing_row(&x->taken, i);

		if (!row->is_issued)
			check_differ(c, "taken_package", "nothing",
				     "a row that no entry has issued", "lot %" PRId64, row->lot);
	}
	for (size_t i = 0; i < growing_n(&x->back); i++)
		compare_back(c, growing_row(&x->back, i));
	for (size_t i = 0; i < growing_n(&x->periods); i++)
		compare_period(c, growing_row(&x->periods, i));
}

void check_imports_finish(struct check_run *c)
{
	if (!c->imports.is_checked)
		return;
	growing_finish(&c->imports.taken);
	growing_finish(&c->imports.back);
	growing_finish(&c->imports.periods);
	growing_finish(&c->imports.owners);
}
