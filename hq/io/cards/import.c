#include "hq/io/cards/import.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/card_seal.h"
#include "common/core/member_code.h"
#include "common/core/till/rules.h"
#include "common/core/ledger/tier_status.h"
#include "common/io/card_number.h"
#include "common/io/config/config.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/core/card_change.h"
#include "hq/core/takeover.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/clock.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/sealing.h"

#define IN_USE_DAYS 60
#define TIER_DAYS 365

_Static_assert(2 * IMPORT_PAGE <= JOURNAL_ROW_MAX, "each card may get an entry that blocks it too");

struct card {
	const struct import_row *row;
	bool is_phone;
	uint8_t old_key[ACCOUNT_ID_BYTES]; /* names the row */
	uint8_t id[ACCOUNT_ID_BYTES], account[ACCOUNT_ID_BYTES];
	char card_no[CARD_NO_MAX + 1];
};

struct import {
	struct card_job job;
	struct import_page *page;
	struct card cards[IMPORT_PAGE];
	json_t *answers;
	struct import_sums sums;
};

enum { /* the columns of trib.find_taken() */
	STORE,
	CARD,
	ACCOUNT,
	HAS_PIN,
	TIER,
	IS_WAITING,
	IS_SENT_BACK,
	TAKEN_STORE,
	TAKEN,
	RETURNED = TAKEN + 3,
	HELD_BY = RETURNED + 3,
	IS_UNSETTLED,
	IS_FORGOTTEN,
	IS_STOPPED,
	IS_BLOCKED_BY_EXPORT,
	TIER_GIVEN_BY,
	HAS_OLD_MEMBER,
	HAS_NEW_PHONE,
	HAS_NEW_TYPE,
	PACKAGES_BACK /* the job's statement adds this one */
};

/* ---- a card's entry ---- */

struct issue { /* it points into itself */
	Trib__V1__Entry e;
	Trib__V1__Decision decision;
	Trib__V1__Issued body;
	Trib__V1__AccountOpened opened;
	struct sealed_card card;
	Trib__V1__SliceEffect effects[2], *list[2];
	Trib__V1__LotTerms terms;
};

static Trib__V1__SliceEffect *add_effect(struct issue *x, Trib__V1__Unit unit, int64_t lot,
					 int64_t amount)
{
	Trib__V1__SliceEffect *s = &x->effects[x->e.n_effects];

	trib__v1__slice_effect__init(s);
	s->unit = unit;
	s->lot = lot;
	s->principal = amount;
	x->e.effects = x->list;
	return x->list[x->e.n_effects++] = s;
}

static void add_lots(struct issue *x, const struct import_row *r)
{
	Trib__V1__SliceEffect *s;

	if (r->principal + r->bonus > 0) {
		s = add_effect(x, TRIB__V1__UNIT__UNIT_VALUE,
			       lot_id(x->body.store, 0, x->decision.no), r->principal);
		s->terms = &x->terms;
		trib__v1__lot_terms__init(s->terms);
		s->has_bonus = x->terms.has_bonus = r->bonus > 0;
		s->bonus = x->terms.bonus = r->bonus;
		x->terms.issuer = x->body.store;
		x->terms.principal = r->principal;
		x->terms.has_issued_ms = 1;
		x->terms.issued_ms = x->decision.at_ms;
		x->terms.has_expires = r->bonus > 0 && r->bonus_expires != IMPORT_NO_DAY;
		x->terms.expires = r->bonus_expires;
	}
	if (r->points > 0)
		(void)add_effect(x, TRIB__V1__UNIT__UNIT_POINTS, POINTS_LOT_NEVER, r->points);
}

static char *account_type_of(const struct import_row *r)
{
	return (char *)(uintptr_t)(r->account_type != NULL ? r->account_type : "default");
}

static void open_account(const struct hqd *h, struct card *c, struct issue *x)
{
	snprintf(c->card_no, sizeof(c->card_no), "%s", c->row->card_no);
	if (c->is_phone)
		card_number_make(c->card_no);
	account_id(h->account_key, c->card_no, strlen(c->card_no), c->id);
	memcpy(c->account, c->id, ACCOUNT_ID_BYTES);
	x->body.opened = &x->opened;
	trib__v1__account_opened__init(&x->opened);
	x->opened.account_type = account_type_of(c->row);
	card_seal_opening(h->account_key, c->card_no, &x->card, &x->opened);
	x->opened.has_has_member = x->opened.has_member = c->row->member != NULL;
}

/* The tier for the entry: NULL changes nothing, and "" ends the tier of an earlier export. A tier that
 * the account has reached here, or that a user gave before the first import, is only raised. */
static const char *tier_of(const struct hqd *h, const struct import_row *r, const PGresult *rows,
			   int i)
{
	const Trib__V1__RuleSet *rules = tier_review_rules(h);
	const char *given_by = pg_text(rows, i, TIER_GIVEN_BY);

	if (strcmp(given_by, "export") == 0)
		return r->tier != NULL ? r->tier : "";
	if (strcmp(given_by, "user") == 0 || r->tier == NULL)
		return NULL;
	return tier_rank(rules, r->tier) >= tier_rank(rules, pg_text(rows, i, TIER)) ? r->tier :
										       NULL;
}

/* Whether the row's tier is a paid membership: it has a last day, and the rules sell it, or nobody can earn it. */
static bool is_membership(const struct hqd *h, const struct import_row *r, int32_t today)
{
	const Trib__V1__RuleSet *rules = tier_review_rules(h);
	size_t rank = tier_rank(rules, r->tier);

	if (rank == 0 || r->tier_until == IMPORT_NO_DAY || r->tier_until < today)
		return false;
	for (size_t i = 0; i < rules->n_memberships; i++) {
		if (strcmp(rules->memberships[i]->tier, r->tier) == 0)
			return true;
	}
	return rules->tiers[rank - 1]->reach == NULL;
}

static bool has_new_phone(const PGresult *rows, int i)
{
	return pg_bool(rows, i, HAS_NEW_PHONE) && !pg_bool(rows, i, IS_FORGOTTEN);
}

static void add_to_sums(struct import_sums *sums, const struct import_row *r, bool is_phone_new)
{
	sums->amount += r->principal + r->bonus;
	sums->points += r->points;
	sums->cards++;
	sums->new_phones += is_phone_new;
	if (sums->largest < r->principal + r->bonus)
		sums->largest = r->principal + r->bonus;
}

static void add_change(const struct import *m, const struct card *c, Trib__V1__CardAction action,
		       struct card_batch *b)
{
	Trib__V1__CardChanged change = TRIB__V1__CARD_CHANGED__INIT;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	cards_begin_entry(b, c->account, &d, &e);
	cards_set_id(&e.has_card, &e.card, c->id);
	d.by = (char *)(uintptr_t)m->page->by;
	d.reason = (char *)(uintptr_t)m->page->reason;
	d.request = (char *)(uintptr_t)"export"; /* for trib.find_taken() */
	change.action = action;
	e.body_case = TRIB__V1__ENTRY__BODY_CARD_CHANGED;
	e.card_changed = &change;
	(void)cards_add_entry(b, &e);
}

static void add_entry(struct import *m, const PGresult *rows, int i, bool has_money,
		      struct card_batch *b)
{
	struct issue x = { .body = TRIB__V1__ISSUED__INIT };
	Trib__V1__Membership paid = TRIB__V1__MEMBERSHIP__INIT;
	int32_t today = hq_today();
	struct card *c = &m->cards[i];
	const struct import_row *r = c->row;
	const uint8_t *old_key = c->is_phone ? c->old_key : NULL;

	cards_begin_entry(b, c->account, &x.decision, &x.e);
	cards_set_id(&x.e.has_card, &x.e.card, c->id);
	x.decision.by = (char *)(uintptr_t)m->page->by;
	x.decision.reason = (char *)(uintptr_t)m->page->reason;
	x.e.body_case = TRIB__V1__ENTRY__BODY_ISSUED;
	x.e.issued = &x.body;
	b->store = x.body.store = (int32_t)pg_int(rows, i, STORE);
	x.body.has_is_waiting = x.body.is_waiting = !has_money;
	/* Whoever knew the number could have opened it with a PIN of their own before the first
	 * import. */
	x.body.has_needs_pin = x.body.needs_pin =
		r->had_password && (pg_null(rows, i, IS_WAITING) || !pg_bool(rows, i, HAS_PIN));
	x.body.tier = (char *)(uintptr_t)tier_of(b->h, r, rows, i);
	if (x.body.tier != NULL && r->tier != NULL) {
		x.body.has_tier_until = 1;
		x.body.tier_until = r->tier_until != IMPORT_NO_DAY ? r->tier_until :
								     today + TIER_DAYS;
	}
	if (is_membership(b->h, r, today)) {
		paid.plan = (char *)(uintptr_t)"";
		paid.tier = (char *)(uintptr_t)r->tier;
		paid.first_day = today;
		paid.last_day = r->tier_until;
		x.body.membership = &paid;
	}
	if (pg_null(rows, i, ACCOUNT))
		open_account(b->h, c, &x);
	else if (r->member != NULL && !pg_bool(rows, i, IS_FORGOTTEN))
		x.body.has_brings_member = x.body.brings_member = 1;
	if (pg_bool(rows, i, HAS_NEW_TYPE))
		x.body.account_type = account_type_of(r);
	if (has_money) {
		add_lots(&x, r);
		add_to_sums(&m->sums, r, has_new_phone(rows, i));
	}
	x.body.has_is_prefunded = x.body.is_prefunded = has_money && x.body.store != 0 &&
							!r->had_password && !r->is_blocked &&
							r->last_used >= today - IN_USE_DAYS;
	b->old_keys[b->own.n_entries] = old_key;
	sqljson_set(cards_add_entry(b, &x.e), json_pack("{s:o}", "old_key", sqljson_uuid(old_key)));
}

/* ---- a row ---- */

static const char *fault_of(const struct import *m, const Trib__V1__RuleSet *rules,
			    const PGresult *rows, int i)
{
	const struct import_row *r = m->cards[i].row;
	const char *type = r->account_type;

	for (int k = 0; k < i; k++) {
		if (memcmp(m->cards[k].old_key, m->cards[i].old_key, ACCOUNT_ID_BYTES) == 0)
			return "twice";
	}
	if (pg_null(rows, i, STORE))
		return "unknown_store";
	if (pg_null(rows, i, IS_WAITING) && !pg_null(rows, i, ACCOUNT) &&
	    strcmp(pg_text(rows, i, CARD), pg_text(rows, i, ACCOUNT)) != 0)
		return "linked"; /* its money would go to whoever has claimed the number */
	if (!pg_null(rows, i, IS_WAITING) && !pg_bool(rows, i, IS_WAITING) && !m->page->is_again)
		return NULL; /* the rules may have changed since it was taken over */
	if (r->tier != NULL && tier_rank(rules, r->tier) == 0)
		return "unknown_tier";
	if (type != NULL && strcmp(type, "default") != 0 &&
	    strcmp(rules_account_type(rules, type)->name, type) != 0)
		return "unknown_account_type";
	return card_is_mistyped(r->card_no) || card_no_has_too_many_digits(r->card_no) ?
		       "mistyped" :
		       NULL;
}

static struct takeover_case case_of(const struct import_page *p, const PGresult *rows, int i)
{
	const struct import_row *r = &p->rows[i];

	return (struct takeover_case){
		.state = pg_bool(rows, i, IS_SENT_BACK) ? TAKEOVER_BACK :
			 pg_null(rows, i, IS_WAITING)   ? TAKEOVER_NEW :
			 pg_bool(rows, i, IS_WAITING)   ? TAKEOVER_WAITING :
							  TAKEOVER_HERE,
		.is_due = p->store == NULL ||
			  strcmp(p->store, r->store != NULL ? r->store : HOLDINGS_HQ) == 0,
		.is_same = pg_int(rows, i, STORE) == pg_int(rows, i, TAKEN_STORE) &&
			   r->principal == pg_int(rows, i, TAKEN) &&
			   r->bonus == pg_int(rows, i, TAKEN + 1) &&
			   r->points == pg_int(rows, i, TAKEN + 2),
		.is_again = p->is_again,
		.is_held = strcmp(pg_text(rows, i, HELD_BY), "[]") != 0,
		.is_unsettled = pg_bool(rows, i, IS_UNSETTLED),
	};
}

static void set_amounts(json_t *answer, const char *name, int64_t principal, int64_t bonus,
			int64_t points)
{
	sqljson_set(answer,
		    json_pack("{s:{s:I, s:I, s:I}}", name, "principal", (json_int_t)principal,
			      "bonus", (json_int_t)bonus, "points", (json_int_t)points));
}

static void put_earlier_state(json_t *answer, enum takeover_state state, const PGresult *r, int i)
{
	if (state >= TAKEOVER_HERE)
		set_amounts(answer, "taken", pg_int(r, i, TAKEN), pg_int(r, i, TAKEN + 1),
			    pg_int(r, i, TAKEN + 2));
	if (state != TAKEOVER_BACK)
		return;
	set_amounts(answer, "returned", pg_int(r, i, RETURNED), pg_int(r, i, RETURNED + 1),
		    pg_int(r, i, RETURNED + 2));
	sqljson_set(answer,
		    json_pack("{s:o, s:o}", "held_by", json_loads(pg_text(r, i, HELD_BY), 0, NULL),
			      "packages", json_loads(pg_text(r, i, PACKAGES_BACK), 0, NULL)));
}

/* If the card needs a first PIN, say who can set it without proof, and what that counts (IC8). A
 * card whose number was a phone number is found by phone, and that needs a PIN. */
static void put_first_pin(json_t *answer, const struct hqd *h, const struct card *c)
{
	int64_t balance = cards_balance(h, c->row->principal + c->row->bonus, c->row->points);

	if (!c->row->had_password && !c->is_phone)
		return;
	if (balance > config_int(h->config, "hq", "replace_limit"))
		sqljson_set(answer, json_pack("{s:s}", "first_pin", "support"));
	else
		sqljson_set(answer, json_pack("{s:s, s:I}", "first_pin", "till", "small_changes",
					      (json_int_t)card_change_amount(balance)));
}

/* trib.issue_accounts() ends an earlier export's record when the money moves. If the row has no
 * member, an empty record makes the home store drop its copy. A row that moves no money adds its
 * record only if there is none, for example after a restore. */
static void add_member(const struct card *c, bool replaces, struct card_batch *b)
{
	json_t *empty = json_object();

	if (c->row->member != NULL || replaces)
		member_rows_add(&b->members, b->h, c->account,
				c->row->member != NULL ? c->row->member : empty, 0);
	json_decref(empty);
}

static json_t *take_row(struct import *m, const PGresult *rows, int i, struct card_batch *b)
{
	const struct takeover_case now = case_of(m->page, rows, i);
	const struct takeover_step step = takeover_decide(&now);
	struct card *c = &m->cards[i];
	bool has_account = pg_uuid(rows, i, ACCOUNT, c->account) == 0,
	     writes = !m->page->is_dry_run;
	/* Also while the money waits, or a finder could have the card replaced before it comes. */
	bool blocks = c->row->is_blocked && !pg_bool(rows, i, IS_STOPPED) &&
		      (step.has_money || now.state < TAKEOVER_HERE);
	bool unblocks = step.has_money && c->row->is_active &&
			pg_bool(rows, i, IS_BLOCKED_BY_EXPORT);
	char account[ACCOUNT_TEXT_BYTES];
	json_t *answer;

	(void)!pg_uuid(rows, i, CARD, c->id); /* the column has that type */
	if (writes && step.has_entry) {
		add_entry(m, rows, i, step.has_money, b);
		has_account = true;
	}
	m->sums.blocked += blocks;
	if (writes && blocks)
		add_change(m, c, TRIB__V1__CARD_ACTION__CARD_BLOCK, b);
	m->sums.unblocked += unblocks;
	if (writes && unblocks)
		add_change(m, c, TRIB__V1__CARD_ACTION__CARD_UNBLOCK, b);
	if (writes)
		add_member(c, step.has_money && pg_bool(rows, i, HAS_OLD_MEMBER), b);
	account_format(c->account, account);
	answer = json_pack("{s:s, s:s*, s:s*}", "state", step.state, "why", step.why, "account",
			   has_account && !pg_bool(rows, i, IS_FORGOTTEN) ? account : NULL);
	if (blocks)
		sqljson_set(answer, json_pack("{s:b}", "gets_blocked", true));
	if (unblocks)
		sqljson_set(answer, json_pack("{s:b}", "gets_unblocked", true));
	if (step.has_money && has_new_phone(rows, i))
		sqljson_set(answer, json_pack("{s:b}", "has_new_phone", true));
	if (step.has_money && !writes)
		put_first_pin(answer, b->h, c);
	if (step.has_money)
		set_amounts(answer, "taken", c->row->principal, c->row->bonus, c->row->points);
	else
		put_earlier_state(answer, now.state, rows, i);
	return answer;
}

/* ---- the page ---- */

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	struct import *m = ctx;

	for (int i = 0; i < PQntuples(rows); i++) {
		const char *why = fault_of(m, tier_review_rules(b->h), rows, i);

		sqljson_append(m->answers, why == NULL ? take_row(m, rows, i, b) :
							 json_pack("{s:s, s:s}", "state", "refused",
								   "why", why));
	}
	if (m->page->permit != NULL && !m->page->is_dry_run && b->err == 0)
		b->err = m->page->permit(m->page, &m->sums);
}

static void on_done(void *ctx, int err, const char *message)
{
	struct import *m = ctx;

	m->page->done(m->page, err, message, err == 0 ? json_incref(m->answers) : NULL);
	json_decref(m->answers);
	free(m);
}

void cards_old_key(const struct hqd *h, const char *card_no, uint8_t ret[ACCOUNT_ID_BYTES])
{
	char plain[MEMBER_PHONE_MAX + 1];
	uint8_t key[ACCOUNT_KEY_BYTES];

	if (member_phone_parse(card_no, plain) >= 0 && takeover_is_phone(plain, ""))
		card_no = plain;
	sealing_key(&h->keys, "trib.old-card.v1", key);
	account_id(key, card_no, strlen(card_no), ret);
	sodium_memzero(key, sizeof(key));
}

/* Returns the card's row for trib.find_taken(). */
static json_t *name_card(const struct hqd *h, struct card *c, int n)
{
	const char *number = c->row->card_no, *phone = json_text(c->row->member, "phone");
	char plain[MEMBER_PHONE_MAX + 1], phone_hash[MEMBER_HASH_TEXT_BYTES];

	account_id(h->account_key, number, strlen(number), c->id);
	if (member_phone_parse(number, plain) < 0)
		plain[0] = '\0';
	c->is_phone = takeover_is_phone(number, phone) || takeover_is_phone(plain, phone);
	cards_old_key(h, number, c->old_key);
	if (phone[0] != '\0')
		member_vault_hash(h, phone, phone_hash);
	return json_pack("{s:i, s:o, s:o, s:s, s:s*, s:s}", "n", n, "card", sqljson_uuid(c->id),
			 "key", sqljson_uuid(c->old_key), "code",
			 c->row->store != NULL ? c->row->store : HOLDINGS_HQ, "phone",
			 phone[0] != '\0' ? phone_hash : NULL, "account_type",
			 account_type_of(c->row));
}

void import_page(struct hqd *h, struct import_page *p)
{
	static const char sql[] =
		"SELECT t.*, CASE WHEN t.is_sent_back THEN trib.packages_back(t.account) END"
		" FROM trib.find_taken($1::jsonb) t";
	struct import *m = xcalloc(1, sizeof(*m));

	m->page = p;
	m->answers = json_array();
	m->job = (struct card_job){ .sql = sql,
				    .param = json_array(),
				    .decide = decide,
				    .is_bulk = true,
				    .done = on_done,
				    .ctx = m };
	for (size_t i = 0; i < p->n; i++) {
		m->cards[i].row = &p->rows[i];
		sqljson_append(m->job.param, name_card(h, &m->cards[i], (int)i));
	}
	cards_submit(h, &m->job);
}
