/* Keeps HQ's facts of accounts, its grants and its recalls, and notes what must go back to HQ;
 * called by uplink/, turn/ and journal_append.c. */
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/pricing/share.h"
#include "store-agent/io/journal/journal_internal.h"

/* ---- facts ---- */

static int put_holder(struct journal *j, const Trib__V1__AccountFacts *f,
		      const Trib__V1__HolderFact *h)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HOLDER_PUT);

	journal_bind_blob(st, 1, f->account.data, f->account.len);
	journal_bind_text(st, 2, h->store);
	journal_bind_int(st, 3, h->principal);
	journal_bind_int(st, 4, h->bonus);
	if (h->has_offline_since_ms)
		journal_bind_int(st, 5, h->offline_since_ms);
	journal_bind_int(st, 6, h->points);
	return journal_write(j, st);
}

static int put_holders(struct journal *j, const Trib__V1__AccountFacts *f)
{
	int r = 0;

	for (size_t i = 0; i < f->n_holders && r == 0; i++)
		r = put_holder(j, f, f->holders[i]);
	return r;
}

int journal_put_holders(struct journal *j, const Trib__V1__AccountFacts *f)
{
	return journal_read_account(j, f->account.data) != NULL ? put_holders(j, f) : 0;
}

/* Write the columns of j->account, except for the points that it owes, and its item lots. */
static int put_known(struct journal *j, bool had_item_lots)
{
	const struct account *a = &j->account;
	int r = had_item_lots || a->n_item_lots > 0 ? journal_put_item_lots(j, a) : 0;
	sqlite3_stmt *st;

	if (r < 0)
		return r;
	st = journal_statement(j, JOURNAL_ACCOUNT_FACTS);
	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	journal_bind_text(st, 2, a->type);
	journal_bind_text(st, 3, a->tier);
	journal_bind_int(st, 4, a->status);
	journal_bind_text(st, 5, a->home_store);
	journal_bind_int(st, 6, a->facts_as_of_ms);
	journal_bind_int(st, 7, a->elsewhere.principal);
	journal_bind_int(st, 8, a->elsewhere.bonus);
	journal_bind_int(st, 9, a->elsewhere.points);
	journal_bind_int(st, 10, (int64_t)a->facts_down_seq);
	journal_bind_int(st, 11, a->member);
	journal_bind_int(st, 12, a->n_item_lots > 0);
	journal_bind_int(st, 13, a->usual_store);
	return journal_write(j, st);
}

int journal_put_tier_status(struct journal *j, const struct account *a)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_TIER_STATUS);
	char paid_tiers[TIER_LIST_TEXT_BYTES];

	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	journal_bind_text(st, 2, a->tier);
	journal_bind_int(st, 3, (int64_t)a->tier_no);
	journal_bind_int(st, 4, (int64_t)a->tier_seq);
	if (a->has_bought || a->is_first_purchase)
		journal_bind_int(st, 5, a->has_bought);
	tier_list_format(&a->paid_tiers, paid_tiers);
	journal_bind_text(st, 6, paid_tiers);
	return journal_write(j, st);
}

/* Create an account from HQ's facts, in j->account and in its table. */
static int make_account(struct journal *j, const Trib__V1__AccountFacts *f)
{
	struct account *a = &j->account;
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_PUT);

	account_init(a, f->account.data, f->account_type);
	j->loaded.core.pin = (struct agent_pin){ 0 };
	j->loaded.pin_verifier = NULL;
	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	journal_bind_text(st, 2, a->type);
	journal_bind_text(st, 3, a->tier);
	journal_bind_int(st, 4, a->status);
	journal_bind_int(st, 5, a->points_owed);
	journal_bind_int(st, 6, a->member);
	return journal_write(j, st);
}

/* Add value of j->account to what HQ's pool holds, in the list of holders. It never goes below 0. */
static int add_to_pool(struct journal *j, const struct balance *more)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HOLDER_ADD);

	journal_bind_blob(st, 1, j->account.id, ACCOUNT_ID_BYTES);
	journal_bind_text(st, 2, HOLDINGS_HQ);
	journal_bind_int(st, 3, more->principal);
	journal_bind_int(st, 4, more->bonus);
	journal_bind_int(st, 5, more->points);
	return journal_write(j, st);
}

/* HQ's facts include our entries up to booked_seq. Add what we gave back since, both to the
 * account's sum elsewhere and to what HQ's pool holds. */
static int add_returned(struct journal *j, uint64_t booked_seq)
{
	struct balance more = { 0 };
	bool is_any = false;
	sqlite3_stmt *st = journal_statement(j, JOURNAL_RETURNED_SINCE);

	journal_bind_blob(st, 1, j->account.id, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, (int64_t)booked_seq);
	while (journal_row(j, st)) {
		Trib__V1__Entry *e = trib__v1__entry__unpack(
			NULL, (size_t)sqlite3_column_bytes(st, 0), sqlite3_column_blob(st, 0));

		if (e != NULL) {
			holdings_add_returned(&j->account.elsewhere, e);
			holdings_add_returned(&more, e);
			items_add_returned(&j->account, e);
			is_any = true;
		}
		trib__v1__entry__free_unpacked(e, NULL);
	}
	return is_any ? add_to_pool(j, &more) : 0;
}

/* Take over the points debt of earlier hosts. HQ reports the total that was ever passed on, so none
 * is added twice. */
static int take_debt(struct journal *j, const Trib__V1__AccountFacts *f, enum journal_statement how)
{
	sqlite3_stmt *st = journal_statement(j, how);

	journal_bind_blob(st, 1, f->account.data, f->account.len);
	journal_bind_int(st, 2, f->points_passed);
	return journal_write(j, st);
}

int journal_lower_debt(struct journal *j, const Trib__V1__AccountFacts *f)
{
	return take_debt(j, f, JOURNAL_ACCOUNT_PASSED_LESS);
}

int journal_put_facts(struct journal *j, const Trib__V1__AccountFacts *f, bool *ret_known)
{
	sqlite3_stmt *st;
	bool is_new, had_item_lots, was_usual;
	int r = 0;

	arena_reset(&j->arena);
	*ret_known = journal_account_read(j, f->account.data);
	if (!*ret_known && f->account_type != NULL) {
		r = make_account(j, f);
		*ret_known = true;
	}
	if (r == 0 && f->points_passed > 0)
		r = take_debt(j, f, JOURNAL_ACCOUNT_PASSED);
	if (r == 0 && *ret_known && tier_status_learn(&j->account, f, j->store))
		r = journal_put_tier_status(j, &j->account);
	if (r < 0 || !*ret_known)
		return r;
	had_item_lots = j->account.n_item_lots > 0;
	was_usual = j->account.usual_store == ACCOUNT_USUAL_HERE;
	is_new = holdings_learn(&j->account, f, j->store);
	r = journal_put_card_facts(j, f, is_new);
	if (r < 0 || !is_new)
		return r;
	st = journal_statement(j, JOURNAL_HOLDER_DROP);
	journal_bind_blob(st, 1, f->account.data, f->account.len);
	r = journal_write(j, st);
	if (r == 0)
		r = put_holders(j, f);
	if (r == 0)
		r = journal_put_lot_facts(j, f);
	if (r == 0)
		r = journal_put_membership_facts(j, f);
	if (r == 0 && f->has_booked_seq)
		r = add_returned(j, f->booked_seq);
	if (r == 0)
		r = put_known(j, had_item_lots);
	if (r == 0 && was_usual &&
	    (j->account.usual_store != ACCOUNT_USUAL_HERE || j->account.cards.is_merged))
		r = journal_forget_found(j, f->account.data); /* M6 */
	return r == 0 ? journal_put_pin_facts(j, f, was_usual) : r;
}

int journal_look_again(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES],
		       uint64_t after_seq)
{
	struct journal_surplus x = { .after_seq = after_seq };

	memcpy(x.account, account, sizeof(x.account));
	return journal_put_surplus(j, &x);
}

/* ---- grants ---- */

/* Subtract the grants of j->account among these down messages from what is elsewhere. */
static int subtract_grants(struct journal *j, uint64_t first_seq, uint64_t last_seq)
{
	struct balance less = { 0 }, *elsewhere = &j->account.elsewhere;
	int r;

	for (uint64_t seq = first_seq; seq <= last_seq; seq++) {
		Trib__V1__DownMessage *m = journal_down_message(j, seq);

		if (m != NULL && m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT &&
		    m->grant->account.len == ACCOUNT_ID_BYTES &&
		    memcmp(m->grant->account.data, j->account.id, ACCOUNT_ID_BYTES) == 0)
			holdings_subtract_grant(&less, m->grant);
		trib__v1__down_message__free_unpacked(m, NULL);
	}
	elsewhere->principal = most(elsewhere->principal + less.principal, 0);
	elsewhere->bonus = most(elsewhere->bonus + less.bonus, 0);
	elsewhere->points = most(elsewhere->points + less.points, 0);
	r = add_to_pool(j, &less);
	return r == 0 ? put_known(j, j->account.n_item_lots > 0) : r;
}

/* A grant's facts include that grant, but HQ has read them earlier, at their `down_seq`. So they lack a
 * grant that HQ has written meanwhile, as when a refill crosses a want (N8). */
static int put_grants_facts(struct journal *j, uint64_t seq, const Trib__V1__AccountFacts *read,
			    bool *ret_known)
{
	const struct account *had = journal_read_account(j, read->account.data);
	uint64_t had_seq = had != NULL ? had->facts_down_seq : 0;
	Trib__V1__AccountFacts f = *read;
	int r;

	if (f.has_down_seq)
		f.down_seq = seq;
	r = journal_put_facts(j, &f, ret_known);
	if (r == 0 && f.has_down_seq && read->down_seq < had_seq && had_seq <= seq)
		r = subtract_grants(j, read->down_seq + 1, had_seq < seq ? had_seq : seq - 1);
	return r;
}

int journal_take_grant(struct journal *j, uint64_t seq, const Trib__V1__Grant *g, bool *ret_taken)
{
	bool is_known = false;
	int r = 0;

	*ret_taken = false;
	if (g->facts != NULL)
		r = put_grants_facts(j, seq, g->facts, &is_known);
	if (r < 0)
		return r;
	if (!is_known && !journal_account_read(j, g->account.data))
		return 0;
	if (holdings_take_in(&j->account, g) < 0)
		return 0;
	r = journal_put_slices(j, &j->account, g->slices, g->n_slices);
	if (r == 0)
		r = journal_put_granted_lots(j, g);
	if (r == 0 && g->is_refill) {
		j->account.cards.refilled_ms = j->account.facts_as_of_ms;
		r = journal_put_account_cards(j);
	}
	if (r < 0)
		return r;
	*ret_taken = true;
	/* What the order does not take may have to go back. */
	return journal_look_again(j, j->account.id, j->end.seq);
}

/* ---- questions ---- */

int journal_put_question(struct journal *j, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUESTION_PUT);

	journal_bind_int(st, 1, (int64_t)seq);
	return journal_write(j, st);
}

static int drop_question(struct journal *j, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUESTION_DROP);

	journal_bind_int(st, 1, (int64_t)seq);
	return journal_write(j, st);
}

bool journal_next_question(struct journal *j, uint64_t after_seq, uint64_t *ret_seq,
			   const uint8_t **ret_bytes, size_t *ret_len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_QUESTION_ALL);

	arena_reset(&j->arena);
	journal_bind_int(st, 1, (int64_t)after_seq);
	if (!journal_row(j, st))
		return false;
	*ret_seq = (uint64_t)sqlite3_column_int64(st, 0);
	*ret_len = (size_t)sqlite3_column_bytes(st, 1);
	*ret_bytes = arena_memdup(&j->arena, sqlite3_column_blob(st, 1), *ret_len);
	if (*ret_bytes == NULL)
		journal_die(j, "question_size");
	journal_reset(st);
	return true;
}

/* ---- surpluses ---- */

int journal_put_surplus(struct journal *j, const struct journal_surplus *x)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SURPLUS_PUT);

	journal_bind_blob(st, 1, x->account, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, (int64_t)x->after_seq);
	journal_bind_int(st, 3, x->is_idle);
	return journal_write(j, st);
}

static int drop_surplus(struct journal *j, const uint8_t *account)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SURPLUS_DROP);

	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	return journal_write(j, st);
}

bool journal_next_surplus(struct journal *j, const uint8_t *after, struct journal_surplus *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SURPLUS_NEXT);

	journal_bind_blob(st, 1, after, ACCOUNT_ID_BYTES);
	if (!journal_row(j, st))
		return false;
	memcpy(ret->account, sqlite3_column_blob(st, 0), ACCOUNT_ID_BYTES);
	ret->after_seq = (uint64_t)sqlite3_column_int64(st, 1);
	ret->is_idle = sqlite3_column_int(st, 2) != 0;
	journal_reset(st);
	return true;
}

bool journal_next_holder(struct journal *j, const uint8_t *after, uint8_t ret[ACCOUNT_ID_BYTES],
			 uint64_t *ret_seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_IDLE_NEXT);

	journal_bind_blob(st, 1, after, ACCOUNT_ID_BYTES);
	if (!journal_row(j, st))
		return false;
	memcpy(ret, sqlite3_column_blob(st, 0), ACCOUNT_ID_BYTES);
	*ret_seq = (uint64_t)sqlite3_column_int64(st, 1);
	journal_reset(st);
	return true;
}

uint64_t journal_last_by_till(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_LAST);
	uint64_t seq;

	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	if (!journal_row(j, st))
		return 0;
	seq = (uint64_t)sqlite3_column_int64(st, 0);
	journal_reset(st);
	return seq;
}

/* ---- the store's own entries ---- */

/* Note that HQ's pool now holds what the entry gave back: it still belongs to the member. */
static int put_returned(struct journal *j, const struct agent_append *x)
{
	struct balance more = { 0 };
	int r;

	if (x->account == NULL) /* a refused grant was never in the account */
		return 0;
	holdings_add_returned(&more, x->entry);
	r = add_to_pool(j, &more); /* j->account is x->account */
	if (r == 0)
		r = put_known(j, false);
	if (r < 0 || x->entry->slices_returned->has_recall_seq)
		return r;
	/* There may be more to give back than one entry holds. */
	return journal_look_again(j, x->account->id, x->at.seq);
}

int journal_settle(struct journal *j, const struct agent_append *x)
{
	const Trib__V1__Entry *e = x->entry;
	uint64_t question = 0;
	int r = 0;

	if (x->has_surplus)
		r = journal_look_again(j, x->account->id, x->at.seq);
	if (r < 0)
		return r;
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SLICES_RETURNED:
		question = e->slices_returned->recall_seq;
		r = put_returned(j, x);
		break;
	case TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER:
		question = e->receipt_handed_over->recall_seq;
		r = journal_send_receipt(j, j->loaded.core.receipt_no, e->receipt_handed_over);
		break;
	case TRIB__V1__ENTRY__BODY_RECALL_REFUSED:
		question = e->recall_refused->recall_seq;
		break;
	case TRIB__V1__ENTRY__BODY_INCARNATION_ENDED:
		question = e->down_seq; /* no message follows Ended */
		break;
	}
	return r == 0 && question != 0 ? drop_question(j, question) : r;
}

int journal_drop_own(struct journal *j, const struct agent_command *c)
{
	return c->verb == AGENT_VERB_RETURN ? drop_surplus(j, c->account) :
					      drop_question(j, c->own.down->seq);
}
