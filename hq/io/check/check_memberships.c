/* Compares trib.membership, trib.membership_refund, trib.membership_saving and trib.pause_change with the
 * entries. Called by check.c, and for each entry by check_journal.c and check_repairs.c.
 *
 * A refund does not prove that its sale was a membership, and that sale may be in a journal that is
 * read later, or not at all. So each proof reads the keys of all rows first. Each of these rows is
 * proven by its own entry, in this proof or by the digest of an earlier one. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/core/cards.h"
#include "hq/io/check/check_memberships.sql.h"
#include "hq/io/check/check_run.h"

#define TEXT_BYTES 480

struct membership_row {
	struct refold_position key; /* of its entry; a pause has (0, 0, its decision) */
	uint64_t hash;
	bool is_sale, is_seen;
};

struct membership_text { /* of a row that the last proof has not seen */
	struct refold_position key;
	char text[TEXT_BYTES + 1]; /* a text that was cut is still longer than any right one */
};

static const char *text_of(struct check_run *c, const struct refold_position *k)
{
	const struct membership_text *t = growing_find(&c->membership_texts, k);

	return t != NULL ? t->text : "";
}

static void differ(struct check_run *c, const struct refold_position *k, const char *expected,
		   const char *found)
{
	check_differ(c, "membership", expected, found, "store %s, incarnation %u, entry %" PRIu64,
		     check_code(c, k->store), k->incarnation, k->seq);
}

static void keep_row(struct check_run *c, const struct pgcursor *row)
{
	const struct refold_position key = { (int32_t)pgc_int(row, MEMBERSHIPS_STORE),
					     (uint32_t)pgc_int(row, MEMBERSHIPS_INCARNATION),
					     (uint64_t)pgc_int(row, MEMBERSHIPS_SEQ) };
	struct membership_text *t;
	struct membership_row *x;

	if (growing_find(&c->memberships, &key) != NULL) {
		differ(c, &key, "one row", "two");
		return;
	}
	x = growing_at(&c->memberships, &key);
	x->is_sale = pgc_int(row, MEMBERSHIPS_IS_SALE) != 0;
	x->hash = (uint64_t)pgc_int(row, MEMBERSHIPS_HASH);
	if (pgc_null(row, MEMBERSHIPS_TEXT))
		return;
	t = growing_at(&c->membership_texts, &key);
	snprintf(t->text, sizeof(t->text), "%s", pgc_text(row, MEMBERSHIPS_TEXT));
}

void check_memberships_load(struct check_run *c)
{
	struct pgcursor rows;

	growing_init(&c->memberships, c->refold.grower, sizeof(struct membership_row),
		     sizeof(struct refold_position));
	growing_init(&c->membership_texts, c->refold.grower, sizeof(struct membership_text),
		     sizeof(struct refold_position));
	check_daily_limit(c, &c->memberships);
	check_daily_limit(c, &c->membership_texts);
	c->has_memberships = true;
	if (check_folds_all(c))
		crypto_shorthash_keygen(c->proof.weights_key);
	pgcursor_open(&rows, c->conn, "memberships", memberships_sql, c->changed, c->changed,
		      c->changed);
	while (pgcursor_next(&rows))
		keep_row(c, &rows);
	pgcursor_close(&rows);
}

static void describe_sale(struct check_run *c, const Trib__V1__Entry *e, char ret[TEXT_BYTES])
{
	const Trib__V1__Membership *m = e->sale->membership;
	const Trib__V1__PointsRate *rate = e->sale->points_rate;
	char days[4][16], account[2 * ACCOUNT_ID_BYTES + 1];

	snprintf(ret, TEXT_BYTES,
		 "%s for %" PRId64 " on %s, posted %s: %s from %s to %s, at once: %d, "
		 "points: %" PRId64 "/%" PRId64 ", account %s, not before day %d, ordinal %d",
		 m->plan, e->sale->payable, check_day_text(e->business_day, days[0]),
		 check_day_text(refold_posting_day(&c->refold, e), days[1]), m->tier,
		 check_day_text(m->first_day, days[2]), check_day_text(m->last_day, days[3]),
		 m->gives_tier != 0, rate != NULL ? rate->num : 0, rate != NULL ? rate->den : 1,
		 sodium_bin2hex(account, sizeof(account), e->account.data, ACCOUNT_ID_BYTES),
		 m->not_before, m->ordinal);
}

/* False: the entry neither refunds a membership, nor undoes such a refund. */
static bool describe_refund(struct check_run *c, const Trib__V1__Entry *e, char ret[TEXT_BYTES])
{
	const Trib__V1__Refund *b = entry_refund(e);
	bool is_undo = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	const struct membership_row *sale;
	struct refold_position of;
	char days[2][16];

	if (b == NULL)
		return false;
	of = (struct refold_position){ b->has_of_node ? b->of_node : e->node, b->of_incarnation,
				       b->of_seq };
	sale = growing_find(&c->memberships, &of);
	if (sale == NULL || !sale->is_sale)
		return false;
	snprintf(ret, TEXT_BYTES,
		 "%" PRId64 " back on %s, posted %s, of sale %d-%u-%" PRIu64
		 ", by refund %u-%" PRIu64 ", days used: %d, saved: %" PRId64,
		 is_undo ? -b->amount : b->amount, check_day_text(e->business_day, days[0]),
		 check_day_text(refold_posting_day(&c->refold, e), days[1]), of.store,
		 of.incarnation, of.seq, is_undo ? e->reversal->of_incarnation : e->incarnation,
		 is_undo ? e->reversal->of_seq : e->seq, b->has_days_used ? b->days_used : -1,
		 b->has_saved ? b->saved : -1);
	return true;
}

/* Hash the numbers as PostgreSQL prints their array. */
static void hash_numbers(crypto_hash_sha256_state *h, const int64_t *list, size_t n)
{
	char text[24];

	crypto_hash_sha256_update(h, (const uint8_t *)"{", 1);
	for (size_t i = 0; i < n; i++) {
		snprintf(text, sizeof(text), "%s%" PRId64, i > 0 ? "," : "", list[i]);
		crypto_hash_sha256_update(h, (const uint8_t *)text, strlen(text));
	}
	crypto_hash_sha256_update(h, (const uint8_t *)"}", 1);
}

static struct refold_position describe_pause(const Trib__V1__Entry *e, char ret[TEXT_BYTES])
{
	const Trib__V1__PauseChange *p = e->card_changed->pause;
	char days[2][16], account[2 * ACCOUNT_ID_BYTES + 1], hex[2 * crypto_hash_sha256_BYTES + 1];
	uint8_t hash[crypto_hash_sha256_BYTES];
	crypto_hash_sha256_state h;

	crypto_hash_sha256_init(&h);
	hash_numbers(&h, p->periods, p->n_periods);
	hash_numbers(&h, p->lots, p->n_lots);
	hash_numbers(&h, p->ended, p->n_ended);
	crypto_hash_sha256_final(&h, hash);
	snprintf(ret, TEXT_BYTES,
		 "%s from %s to %s, account %s, of %s, tier %s, lot %" PRId64 ", adds to %" PRId64,
		 card_action_name(e->card_changed->action), check_day_text(p->first_day, days[0]),
		 check_day_text(p->last_day, days[1]),
		 sodium_bin2hex(account, sizeof(account), e->account.data, ACCOUNT_ID_BYTES),
		 sodium_bin2hex(hex, sizeof(hex), hash, sizeof(hash)),
		 p->tier != NULL ? p->tier : "-", p->lot, p->adds_to);
	return (struct refold_position){ 0, 0, e->decision->no };
}

void check_memberships(struct check_run *c, const Trib__V1__Entry *e)
{
	struct refold_position key = { e->node, e->incarnation, e->seq };
	char expected[TEXT_BYTES];
	struct membership_row *x;

	if (!c->has_memberships)
		return;
	if (entry_membership(e) != NULL)
		describe_sale(c, e, expected);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED &&
		 e->card_changed->pause != NULL)
		key = describe_pause(e, expected);
	else if (!describe_refund(c, e, expected))
		return;
	x = growing_find(&c->memberships, &key);
	if (x == NULL) {
		differ(c, &key, expected, "nothing");
		return;
	}
	x->is_seen = true;
	c->proof.digests[TABLE_MEMBERSHIP] ^= x->hash;
	if (c->goes_on && text_of(c, &key)[0] == '\0')
		c->full_proof_reason = "rows_changed";
	else if (strcmp(expected, text_of(c, &key)) != 0)
		differ(c, &key, expected, text_of(c, &key));
}

/* A row's savings grow with each purchase, so no digest of rows can prove them. We compare one sum instead, in
 * which each period has its own odd factor. The factors are secret, so that changes cannot be made to cancel out. */
static uint64_t weigh(const struct check_run *c, int64_t store, int64_t incarnation, int64_t seq,
		      int64_t amount)
{
	const int64_t period[] = { store, incarnation, seq };
	uint64_t factor;

	crypto_shorthash((uint8_t *)&factor, (const uint8_t *)period, sizeof(period),
			 c->proof.weights_key);
	return (factor | 1) * (uint64_t)amount;
}

void check_savings(struct check_run *c, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_savings; i++) {
		const Trib__V1__Saving *x = e->savings[i];

		c->proof.savings += weigh(c, x->node, x->incarnation, (int64_t)x->seq, x->amount);
	}
}

static void compare_savings(struct check_run *c)
{
	struct pgcursor rows;
	uint64_t sum = 0;

	pgcursor_open(&rows, c->conn, "savings", savings_sql);
	while (pgcursor_next(&rows))
		sum += weigh(c, pgc_int(&rows, SAVINGS_STORE), pgc_int(&rows, SAVINGS_INCARNATION),
			     pgc_int(&rows, SAVINGS_SEQ), pgc_int(&rows, SAVINGS_AMOUNT));
	pgcursor_close(&rows);
	if (sum != c->proof.savings && check_folds_all(c))
		check_differ(c, "membership", "the sums of the entries", "other sums", "savings");
	else if (sum != c->proof.savings)
		c->full_proof_reason = "rows_changed";
}

void check_memberships_end(struct check_run *c)
{
	if (c->has_memberships)
		compare_savings(c);
	for (struct growing_scan scan = { 0 };
	     check_folds_all(c) && growing_next(&c->memberships, &scan);) {
		const struct membership_row *x = scan.row;

		if (!x->is_seen)
			differ(c, &x->key, "nothing", text_of(c, &x->key));
	}
}

void check_memberships_finish(struct check_run *c)
{
	if (!c->has_memberships)
		return;
	growing_finish(&c->membership_texts);
	growing_finish(&c->memberships);
}
