/* Checks what spans stores: accounts, cards, quarantine, receipts and lots. Called by check.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "hq/io/check/check_run.h"
#include "hq/io/check/check_chain.sql.h"

/* ---- accounts, cards ---- */

void check_load_accounts(struct check_run *c)
{
	struct pgcursor rows;
	size_t len;

	pgcursor_open(&rows, c->conn, "accounts", accounts_sql, c->changed);
	while (pgcursor_next(&rows)) {
		const uint8_t *account = pgc_bytes(&rows, ACCOUNTS_ACCOUNT, &len);
		const void *sealed = pgc_bytes(&rows, ACCOUNTS_PIN_SEALED, &len);
		struct refold_account *a = growing_at(&c->refold.accounts, account);

		c->proof.n_accounts += !a->is_found;
		check_note_row(c, TABLE_ACCOUNT, &a->row_hash, &rows, ACCOUNTS_HASH);
		refold_found_account(&c->refold, account, pgc_text(&rows, ACCOUNTS_ACCOUNT_TYPE),
				     (int32_t)pgc_int(&rows, ACCOUNTS_HOME_STORE),
				     pgc_text(&rows, ACCOUNTS_CARD_NO_MASKED),
				     pgc_int(&rows, ACCOUNTS_POINTS_OWED));
		refold_found_pin(&c->refold, account, pgc_int(&rows, ACCOUNTS_HAS_PIN) != 0, sealed,
				 len);
		refold_found_member(&c->refold, account, pgc_int(&rows, ACCOUNTS_HAS_MEMBER) != 0);
		refold_found_tier(&c->refold, account, pgc_text(&rows, ACCOUNTS_TIER));
		if (c->goes_on) /* check_cards() compares the rows that are at hand */
			(void)(pgc_int(&rows, ACCOUNTS_IS_DECIDED) ? growing_at : growing_find)(
				&c->refold.decided, account);
	}
	pgcursor_close(&rows);
	pgcursor_open(&rows, c->conn, "cards", cards_sql, c->changed);
	while (pgcursor_next(&rows)) {
		const void *sealed = pgc_bytes(&rows, CARDS_SEALED, &len);
		struct refold_card_name name = { .sealed = { len, (uint8_t *)(uintptr_t)sealed },
						 .masked = pgc_text(&rows, CARDS_MASKED) };
		struct refold_card *k;

		name.hash = pgc_bytes(&rows, CARDS_CARD, &len);
		k = refold_found_card(&c->refold, name, pgc_bytes(&rows, CARDS_ACCOUNT, &len));
		check_note_row(c, TABLE_CARD, &k->row_hash, &rows, CARDS_HASH);
	}
	pgcursor_close(&rows);
}

static void differ_account(struct check_run *c, const struct refold_account *a, const char *column,
			   const char *expected, const char *found)
{
	char account[ACCOUNT_TEXT_BYTES];

	check_differ(c, "account", expected, found, "account %s, %s",
		     check_account_text(a->account, account), column);
}

static void differ_text(struct check_run *c, const struct refold_account *a, const char *column,
			uint32_t expected, uint32_t found)
{
	differ_account(c, a, column, refold_text(&c->refold, expected),
		       refold_text(&c->refold, found));
}

static void check_account(struct check_run *c, const struct refold_account *a)
{
	char expected[24], found[24];

	if (!a->is_found || !a->is_opened) {
		differ_account(c, a, "row", a->is_opened ? "an account" : "nothing",
			       a->is_found ? "an account" : "nothing");
		return;
	}
	if (a->points_owed != a->found_owed) {
		snprintf(expected, sizeof(expected), "%" PRId64, a->points_owed);
		snprintf(found, sizeof(found), "%" PRId64, a->found_owed);
		differ_account(c, a, "points_owed", expected, found);
	}
	if (a->tier != a->found_tier)
		differ_text(c, a, "tier", a->tier, a->found_tier);
	if (!a->is_home_right) {
		differ_account(c, a, "home_store", check_code(c, a->home),
			       check_code(c, a->found_home));
		return;
	}
	if (!a->is_type_right)
		differ_text(c, a, "account_type", a->type, a->found_type);
	if (!a->is_mask_right)
		differ_text(c, a, "card_no_masked", a->mask, a->found_mask);
	if (!a->is_pin_right && !check_folds_all(c))
		c->full_proof_reason =
			"pin_changed"; /* HQ seals old verifiers anew, and writes no entry for that */
	if (!a->is_pin_right)
		differ_account(c, a, "pin", "as in its opening", "another");
	if (a->has_member != a->found_has_member)
		differ_account(c, a, "has_member", a->has_member ? "true" : "false",
			       a->found_has_member ? "true" : "false");
}

static void check_card(struct check_run *c, const struct refold_card *k)
{
	uint8_t root[ACCOUNT_ID_BYTES];
	char expected[ACCOUNT_TEXT_BYTES], found[ACCOUNT_TEXT_BYTES];

	(void)refold_root(&c->refold, k->account, root);
	if (k->is_found && k->is_named &&
	    (memcmp(root, k->found_account, ACCOUNT_ID_BYTES) == 0 ||
	     (memcmp(root, k->account, ACCOUNT_ID_BYTES) == 0 && k->is_right)))
		return;
	check_differ(c, "card", k->is_named ? check_account_text(root, expected) : "nothing",
		     k->is_found ? check_account_text(k->found_account, found) : "nothing",
		     "card %s", refold_text(&c->refold, k->mask));
}

/* ---- quarantine ---- */

static void check_quarantine(struct check_run *c)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "quarantined",
		      "SELECT store, incarnation, seq, reason, is_void FROM trib.quarantine");
	while (pgcursor_next(&rows)) {
		struct refold_quarantine *q;
		struct refold_position key;

		memset(&key, 0, sizeof(key));
		key.store = (int32_t)pgc_int(&rows, 0);
		key.incarnation = (uint32_t)pgc_int(&rows, 1);
		key.seq = (uint64_t)pgc_int(&rows, 2);
		q = growing_find(&c->refold.quarantine, &key);
		if (q != NULL && (q->is_booked || q->is_void != (pgc_int(&rows, 4) != 0)))
			q = NULL;
		if (q != NULL)
			q->is_found = true;
		if (q == NULL || strcmp(q->reason, pgc_text(&rows, 3)) != 0)
			check_differ(c, "quarantine", q != NULL ? q->reason : "nothing",
				     pgc_text(&rows, 3), "store %s, incarnation %u, entry %" PRIu64,
				     check_code(c, key.store), key.incarnation, key.seq);
	}
	pgcursor_close(&rows);
	for (size_t i = 0; i < growing_n(&c->refold.quarantine); i++) {
		const struct refold_quarantine *q = growing_row(&c->refold.quarantine, i);

		if ((!q->is_found && !q->is_booked) || !q->is_seen)
			check_differ(c, "quarantine", q->reason,
				     q->is_seen ? "nothing" : "no such entry",
				     "store %s, incarnation %u, entry %" PRIu64,
				     check_code(c, q->key.store), q->key.incarnation, q->key.seq);
	}
}

/* ---- receipts ---- */

static void differ_receipt(struct check_run *c, const struct refold_position *k, const char *column,
			   int64_t expected, int64_t found)
{
	char want[24], have[24];

	snprintf(want, sizeof(want), "%" PRId64, expected);
	snprintf(have, sizeof(have), "%" PRId64, found);
	check_differ(c, "receipt", want, have, "store %s, incarnation %u, receipt %" PRIu64 ", %s",
		     check_code(c, k->store), k->incarnation, k->seq, column);
}

/* Compare where the receipt lies and, if it has moved, the order by which it is found. */
static void compare_holder(struct check_run *c, const struct refold_receipt *r,
			   const struct refold_position *k, const struct pgcursor *row)
{
	bool has_moved = r->has_moved;
	const char *order = has_moved ? pgc_text(row, RECEIPTS_SALE_ORDER_NO) : "";
	int32_t holder = has_moved ? r->holder : holder_of(k->store, k->incarnation);

	if (holder != pgc_int(row, RECEIPTS_HOLDER))
		differ_receipt(c, k, "holder", holder, pgc_int(row, RECEIPTS_HOLDER));
	if (strcmp(order, pgc_text(row, RECEIPTS_ORDER_NO)) != 0)
		check_differ(c, "receipt", order, pgc_text(row, RECEIPTS_ORDER_NO),
			     "store %s, incarnation %u, receipt %" PRIu64 ", order",
			     check_code(c, k->store), k->incarnation, k->seq);
}

/* What a refund put onto the card is refunded like a top-up. */
static bool is_kind_right(const struct refold_receipt *r, int64_t found)
{
	return r->kind == found ||
	       (r->kind == TRIB__V1__ENTRY__BODY_TOP_UP && found == TRIB__V1__ENTRY__BODY_REFUND);
}

/* The journal's amount and kind can be trusted here: they were compared with the entry's bytes. */
static void check_receipts(struct check_run *c)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "receipts", receipts_sql, c->changed);
	while (pgcursor_next(&rows)) {
		struct refold_receipt *r;
		struct refold_position key;

		memset(&key, 0, sizeof(key));
		key.store = (int32_t)pgc_int(&rows, RECEIPTS_STORE);
		key.incarnation = (uint32_t)pgc_int(&rows, RECEIPTS_INCARNATION);
		key.seq = (uint64_t)pgc_int(&rows, RECEIPTS_SEQ);
		r = growing_at(&c->refold.receipts, &key);
		r->is_seen = true;
		check_note_row(c, TABLE_RECEIPT, &r->row_hash, &rows, RECEIPTS_HASH);
		if (r->refunded != pgc_int(&rows, RECEIPTS_REFUNDED))
			differ_receipt(c, &key, "refunded", r->refunded,
				       pgc_int(&rows, RECEIPTS_REFUNDED));
		if (r->points_returned != pgc_int(&rows, RECEIPTS_POINTS_RETURNED))
			differ_receipt(c, &key, "points returned", r->points_returned,
				       pgc_int(&rows, RECEIPTS_POINTS_RETURNED));
		if (r->kind != 0 && !is_kind_right(r, pgc_int(&rows, RECEIPTS_KIND)))
			differ_receipt(c, &key, "kind", r->kind, pgc_int(&rows, RECEIPTS_KIND));
		if (pgc_int(&rows, RECEIPTS_SALE_AMOUNT) != pgc_int(&rows, RECEIPTS_AMOUNT))
			differ_receipt(c, &key, "amount", pgc_int(&rows, RECEIPTS_SALE_AMOUNT),
				       pgc_int(&rows, RECEIPTS_AMOUNT));
		compare_holder(c, r, &key, &rows);
	}
	pgcursor_close(&rows);
	for (struct growing_scan scan = { 0 }; growing_next(&c->refold.receipts, &scan);) {
		const struct refold_receipt *r = scan.row;

		if (!r->is_seen && r->refunded != r->proven_refunded)
			differ_receipt(c, &r->key, "refunded", r->refunded, r->proven_refunded);
		else if (!r->is_seen && r->has_moved &&
			 (r->row_hash == 0 || r->moved_no != r->proven_moved_no))
			differ_receipt(c, &r->key, "holder", r->holder, r->key.store);
	}
}

static int64_t excess_of(const struct refold_lot *l)
{
	return l->excess +
	       (l->written_off < l->refunded_by_hq ? l->written_off : l->refunded_by_hq);
}

/* All nodes together must hold at most what was issued of a lot. The bounds of each single node do
 * not ensure that. */
static void check_lot(struct check_run *c, const struct refold_lot *l)
{
	int64_t issued_principal = l->issued_principal + excess_of(l),
		issued_bonus = l->issued_bonus + excess_of(l);
	char expected[64], found[64];

	if (l->key.lot != lot_uncredit(l->key.lot)) { /* bounded by all that was issued */
		struct refold_lot_key key = { lot_uncredit(l->key.lot), l->key.unit };
		const struct refold_lot *of = growing_find(&c->refold.lots, &key);

		issued_principal =
			of != NULL ? of->issued_principal + of->issued_bonus + excess_of(of) : 0;
		issued_bonus = 0;
	}
	if (l->principal <= issued_principal && l->bonus <= issued_bonus)
		return;
	snprintf(expected, sizeof(expected), "at most P%" PRId64 " B%" PRId64, issued_principal,
		 issued_bonus);
	snprintf(found, sizeof(found), "P%" PRId64 " B%" PRId64, l->principal, l->bonus);
	check_differ(c, "lot", expected, found, "lot %" PRId64 " of issuer %s", l->key.lot,
		     check_code(c, lot_issuer(l->key.lot)));
}

void check_chain_tables(struct check_run *c)
{
	for (struct growing_scan scan = { 0 }; growing_next(&c->refold.lots, &scan);) {
		const struct refold_lot lot = *(const struct refold_lot *)scan.row;

		check_lot(c, &lot); /* a copy, since it looks up another one */
	}
	for (struct growing_scan scan = { 0 }; growing_next(&c->refold.accounts, &scan);)
		check_account(c, scan.row);
	for (struct growing_scan scan = { 0 }; growing_next(&c->refold.cards, &scan);)
		check_card(c, scan.row);
	for (size_t i = 0; i < growing_n(&c->refold.liabilities); i++) {
		const struct refold_liability *l = growing_row(&c->refold.liabilities, i);
		char expected[24], found[24];

		if (l->ledger == l->held)
			continue;
		snprintf(expected, sizeof(expected), "%" PRId64, l->held);
		snprintf(found, sizeof(found), "%" PRId64, l->ledger);
		check_differ(c, "conservation", expected, found,
			     "ledger and holdings, issuer %s, %s", check_code(c, l->key.issuer),
			     ledger_unit_name((enum ledger_unit)l->key.unit));
	}
	check_quarantine(c);
	check_receipts(c);
}
