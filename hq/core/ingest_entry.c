/* Judges entries and adds them to the group that is being built; called by ingest.c. */
#include <string.h>

#include "common/core/card_seal.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/money.h"
#include "hq/core/ingest_private.h"

/* An entry that does not fit into an empty group would stop ingest for ever. */
_Static_assert(INGEST_MAX_COVERED + 2 * ENTRY_MAX_EFFECTS <= HOLDING_CELLS,
	       "an entry that covers all and returns much fits a group");

/* No PIN's verifier is longer. HQ reads it with each want of the account, so it must be bounded. */
#define PIN_SEALED_MAX 256u

static const char *opened_fault(const struct ingest *g, const Trib__V1__Entry *e)
{
	const ProtobufCBinaryData *card = &e->account_opened->card_sealed;
	char text[CARD_NO_MAX + 1], masked[CARD_NO_MAX + 1];

	if (!e->has_account)
		return "names no account";
	if (!text_is_valid(e->account_opened->account_type, ACCOUNT_TYPE_MAX - 1))
		return "the account type is not valid text";
	if (e->account_opened->pin_sealed.len > PIN_SEALED_MAX)
		return "the PIN's verifier is too long";
	if (card_unseal(g->account_key, *card, text) < 0)
		return "the encrypted card number is not valid";
	if (memcmp(card->data, e->account.data, ACCOUNT_ID_BYTES) != 0)
		return "the account id does not match the card";
	card_mask(text, masked);
	if (!text_is_valid(text, CARD_NO_MAX) || !text_is_valid(masked, CARD_NO_MAX))
		return "the card number is not valid text";
	if (strcmp(masked, e->account_opened->card_masked) != 0)
		return "the masked number does not match the card";
	return NULL;
}

static const char *refund_fault(const Trib__V1__Entry *e)
{
	struct receipt_change c;

	if (!receipt_change_of(e, &c))
		return NULL;
	if (c.key.store == e->node && c.key.incarnation == e->incarnation &&
	    (uint64_t)c.key.seq >= e->seq)
		return "refunds a receipt that was not sold yet";
	return NULL;
}

static const char *cancel_fault(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_ORDER_CANCELLED)
		return e->has_cancels && e->cancels == e->order_cancelled->verb ?
			       NULL :
			       "the header names no cancelled order, or one of another verb";
	if (e->has_cancels && kind_ends(e) != e->cancels)
		return "cancels an order of a verb that it cannot undo";
	return NULL;
}

static const char *kind_fault(const struct ingest *g, const Trib__V1__Entry *e)
{
	const struct entry_kind *k = kind_of(e);
	const char *why;

	if (k == NULL || !k->is_from_store)
		return "a store cannot write entries of this kind";
	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		return opened_fault(g, e);
	if (e->body_case == TRIB__V1__ENTRY__BODY_PIN_EVENT && !e->has_account)
		return "names no account";
	why = refund_fault(e);
	return why != NULL ? why : cancel_fault(e);
}

static bool is_tier(const char *name)
{
	return name == NULL || text_is_valid(name, ACCOUNT_TYPE_MAX - 1);
}

static bool has_valid_tiers(const Trib__V1__Entry *e)
{
	char *const *paid;
	size_t n = entry_paid_tiers(e, &paid);

	return is_tier(entry_tier(e)) && is_tier(entry_tier_given(e)) &&
	       tier_names_are_valid(paid, n);
}

static const char *entry_fault(const struct ingest *g, const struct ingest_stream *of,
			       const Trib__V1__Entry *e)
{
	int64_t own_lot = lot_id(e->node, e->incarnation, e->seq);

	if (ingest_incarnation_fault(of, e) != NULL)
		return ingest_incarnation_fault(of, e);
	if (e->down_seq > of->down_seq)
		return "names a message from HQ that was never sent";
	if (e->utc_offset_min < -24 * 60 || e->utc_offset_min > 24 * 60)
		return "names a time zone that does not exist";

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];

		if (s->principal > AMOUNT_MAX || s->principal < -AMOUNT_MAX ||
		    s->bonus > AMOUNT_MAX || s->bonus < -AMOUNT_MAX)
			return "an effect is larger than an operation may be";
		if (s->lot == own_lot && ((e->body_case != TRIB__V1__ENTRY__BODY_TOP_UP &&
					   e->body_case != TRIB__V1__ENTRY__BODY_REFUND) ||
					  s->terms == NULL))
			return "issues a lot without its terms, or in an entry that issues none";
	}
	if (e->points_owed > AMOUNT_MAX || e->points_owed < -AMOUNT_MAX)
		return "the points debt is larger than an operation may make it";
	if (!has_valid_tiers(e))
		return "the tier is not valid text";
	return kind_fault(g, e);
}

/* Return why the entry contradicts earlier ones of the same group, or NULL. Here we check
 * the bounds of lots that the group itself issues, because their sums begin at 0. The
 * database checks all others (G7). */
static const char *group_fault(const struct ingest_group *out, const Trib__V1__Entry *e,
			       int32_t spent_on)
{
	int64_t own_lot = lot_id(e->node, e->incarnation, e->seq);
	struct receipt_change c;

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		struct holding_key key = holding_key_of(e, s);
		const struct holding_delta *d = cells_find(&out->holdings, &key);

		if (spent_on != 0 && ingest_takes_expired(s, d, spent_on))
			return "spends value that had expired by then";
		if (d == NULL)
			continue;
		if (s->lot == own_lot)
			return "issues a lot that was moved before";
		if (d->is_issue &&
		    (d->principal + s->principal < 0 ||
		     d->principal + s->principal > d->issued_principal || d->bonus + s->bonus < 0 ||
		     d->bonus + s->bonus > d->issued_bonus))
			return "leaves a lot below zero or above what was issued";
	}
	if (receipt_change_of(e, &c)) {
		const struct receipt_sum *r = cells_find(&out->receipts, &c.key);

		if (r != NULL && r->kind != c.kind)
			return "refunds a receipt of another kind";
		if (r != NULL && r->is_handed_over)
			return "refunds a receipt that is at another store";
	}
	return NULL;
}

/* True if another store or another account changes the same receipt in this group. Only the database
 * knows which store holds the receipt, and whether two accounts are merged. So the second entry must
 * wait for the next group (G7). */
static bool is_contested(const struct ingest_group *out, const Trib__V1__Entry *e)
{
	const struct receipt_sum *r;
	struct receipt_change c;

	if (!receipt_change_of(e, &c))
		return false;
	r = cells_find(&out->receipts, &c.key);
	if (r == NULL)
		return false;
	if (r->by != receipt_changer(e, &c) || r->is_walk_in != !e->has_account)
		return true;
	return e->has_account && memcmp(r->account, e->account.data, ACCOUNT_ID_BYTES) != 0;
}

static bool has_room(const struct ingest_group *out, const Trib__V1__Entry *e, const struct fold *f,
		     size_t n_covered)
{
	/* An effect of returned slices changes two holdings: the store's and the pool's. */
	return out->holdings.n + 2 * e->n_effects + n_covered <= out->holdings.cap &&
	       out->owed.n + 1 <= out->owed.cap && out->receipts.n + 1 <= out->receipts.cap &&
	       out->postings.n + f->n_postings <= out->postings.cap &&
	       out->totals.n + f->n_totals <= out->totals.cap;
}

/* Find the key under which the row's entry blocks later ones (G4). False: it has none. */
static bool find_blocked_key(const struct journal_row *row, struct blocked_key *ret)
{
	const Trib__V1__Entry *e = row->entry;
	uint8_t sale[ACCOUNT_ID_BYTES];

	if (e == NULL || (!e->has_account && !entry_is_walk_in(e)))
		return false;
	if (!e->has_account)
		ingest_walk_in_key(e, sale);
	*ret = ingest_blocked_key(row->store, row->incarnation,
				  e->has_account ? e->account.data : sale);
	return true;
}

static void quarantine(struct ingest *g, const struct journal_row *row, const char *reason,
		       const char *detail)
{
	struct quarantine_row *q = &g->now->group.quarantined[g->now->group.n_quarantined++];
	struct blocked_key key;

	*q = (struct quarantine_row){ .store = row->store,
				      .incarnation = row->incarnation,
				      .seq = row->seq,
				      .reason = reason,
				      .detail = detail };
	if (find_blocked_key(row, &key)) {
		q->has_account = row->entry->has_account;
		q->is_walk_in = !q->has_account;
		memcpy(q->account, key.account, ACCOUNT_ID_BYTES);
		ingest_add_blocked(&g->now->blocked, &key, 1);
	}
}

static bool is_blocked(const struct ingest *g, const struct journal_row *row)
{
	const struct ingest_room *before = ingest_before(g);
	struct blocked_key key;

	if (!find_blocked_key(row, &key))
		return false;
	return ingest_is_blocked(g, row->store, row->incarnation, key.account) ||
	       cells_find(&g->now->blocked, &key) != NULL ||
	       (before != NULL && cells_find(&before->blocked, &key) != NULL);
}

/* Return why the entry must be quarantined, whatever else is in the group. NULL: it need not be,
 * and g->fold has its postings and totals. */
static const char *verdict_of(struct ingest *g, const struct ingest_stream *of,
			      const struct journal_row *row, const char **ret_detail)
{
	*ret_detail = "host_revoked";
	if (of->state == INCARNATION_REVOKED)
		return "revoked";
	*ret_detail = "earlier_entry_quarantined";
	if (is_blocked(g, row))
		return "account_blocked";
	*ret_detail = g->detail;
	if (g->must_quarantine && row->seq == g->culprit_seq &&
	    of == &g->streams[g->culprit_stream])
		return "refused";
	return ingest_fold(g, of, row->entry, ret_detail);
}

const char *ingest_fold(struct ingest *g, const struct ingest_stream *of, const Trib__V1__Entry *e,
			const char **ret_detail)
{
	g->is_typed = false;
	*ret_detail = entry_fault(g, of, e);
	return *ret_detail != NULL || fold_entry(e, &g->fold, ret_detail) < 0 ? "inconsistent" :
										NULL;
}

bool ingest_add_entry(struct ingest *g, struct cursor_row *cursor, struct journal_row *row)
{
	const struct ingest_stream *of = &g->streams[cursor->stream];
	struct ingest_group *out = &g->now->group;
	const struct rules_used before = cursor->rules;
	Trib__V1__Entry *e = NULL;
	const char *why = "too large to unpack", *reason;
	int r;

	r = entry_unpack(row->bytes, row->len, row->store, row->incarnation, row->seq,
			 &g->now->arena, &e, &why);
	if (r < 0) {
		quarantine(g, row, "malformed", why);
		return true;
	}
	if (ingest_must_wait(g, cursor->stream, e))
		return false;
	row->entry = e;
	g->fold.n_postings = g->fold.n_totals = 0;
	reason = verdict_of(g, of, row, &why);
	if (!has_room(out, e, &g->fold, ingest_count_covered(g, of, e->down_seq)) ||
	    (reason == NULL && is_contested(out, e)))
		return false;
	if (reason == NULL && !ingest_price(g, cursor, e, &reason, &why))
		return false;
	if (reason == NULL && ingest_is_late(of, e) && !ingest_has_late_facts(g, cursor, e)) {
		cursor->rules = before;
		return false;
	}
	ingest_cover(g, cursor, e->down_seq); /* G8: even if the entry itself is quarantined */
	if (e->down_seq > cursor->down_seq)
		cursor->down_seq = e->down_seq < of->down_seq ? e->down_seq : of->down_seq;
	if (reason == NULL) {
		why = ingest_is_late(of, e) ? late_fault(e, g->late.facts) :
					      group_fault(out, e, ingest_spending_day(g, e));
		reason = why != NULL ? "inconsistent" : NULL;
	}
	if (reason != NULL) {
		cursor->rules = before; /* G7: as if the database had refused it */
		quarantine(g, row, reason, why);
		return true;
	}
	if (ingest_is_late(of, e))
		ingest_judge_late(g, cursor, e);
	ingest_add_sums(g, row, ingest_note_date(g, cursor, e));
	return true;
}
