#include "hq/io/approvals/card_proposals.h"

#include <stdio.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "hq/io/cards/payouts.h"
#include "hq/io/clock.h"
#include "hq/io/sealing.h"

#define PURPOSE "trib.card-proposal.v1"
#define SEALED_BYTES (SEALING_EXTRA_BYTES + CARD_NO_MAX)

static const char *failure_of(enum card_outcome outcome)
{
	if (outcome == CARD_ACCOUNT_CLOSED)
		return "account_closed";
	if (outcome == CARD_HOLDER_OFFLINE)
		return "holder_offline";
	if (outcome == CARD_HOLDER_FENCED)
		return "uses_stranded";
	if (outcome == CARD_HQ_RECOVERING)
		return "hq_recovering";
	if (outcome == CARD_IS_REPLACED)
		return "card_replaced";
	if (outcome == CARD_MERGE_ABOVE_LIMIT || outcome == CARD_RECEIVER_ABOVE_LIMIT)
		return "limit_exceeded";
	return outcome == CARD_TOO_MANY ? "too_many_cards" :
					  code_name(card_refusal_of(outcome).code);
}

static void on_changed(void *ctx, const struct card_result *r)
{
	struct card_refusal no = card_refusal_of(r->outcome);
	char account[ACCOUNT_TEXT_BYTES];

	if (r->err != 0) {
		proposals_carried_out(ctx, r->err, NULL, r->message);
	} else if (no.code != CODE_OK) {
		proposals_end(json_pack("{s:s}", "why", failure_of(r->outcome)));
	} else {
		account_format(r->account, account);
		proposals_end(json_pack("{s:s}", "account", account));
	}
}

static void submit(const struct proposal *p, struct card_request *r, bool are_terms_read)
{
	r->done = on_changed;
	snprintf(r->by, sizeof(r->by), "%s, %s", p->proposed_by, p->approved_by);
	snprintf(r->reason, sizeof(r->reason), "%s", p->reason);
	if (are_terms_read && account_parse(p->subject, r->account) == 0)
		cards_change(p->h, r);
	else
		on_changed(NULL, &(struct card_result){ .outcome = CARD_UNKNOWN });
}

static void merge(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_MERGE };
	const char *into = json_string_value(json_object_get(p->terms, "into"));

	submit(p, &r, into != NULL && account_parse(into, r.into) == 0);
}

const struct proposal_kind merge_proposals = {
	.name = "merge",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "merge", NULL },
	.carry_out = merge,
};

json_t *transfer_proposal_terms(const struct card_result *r)
{
	const Trib__V1__Transfer *t = r->transfer;
	bool is_imported = !t->has_lot && t->of_node == 0;
	char into[ACCOUNT_TEXT_BYTES];

	account_format(t->receiver.data, into);
	return json_pack("{s:s, s:s, s:s, s:I, s:I}", "into", into, "txn", r->request->of_txn,
			 is_imported ? "tier" : "rule", t->item, t->has_lot ? "uses" : "days",
			 (json_int_t)t->quantity, "amount", (json_int_t)t->amount);
}

static void transfer(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_TRANSFER };
	const char *into, *txn = "";
	bool is_read = json_unpack(p->terms, "{s:s, s:s}", "into", &into, "txn", &txn) == 0;

	snprintf(r.of_txn, sizeof(r.of_txn), "%s", txn);
	submit(p, &r, is_read && account_parse(into, r.into) == 0);
}

const struct proposal_kind transfer_proposals = {
	.name = "transfer",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "transfer", NULL },
	.carry_out = transfer,
};

static json_t *seal(const struct hqd *h, const char *secret)
{
	char text[CARD_NO_MAX + 1] = "", hex[2 * SEALED_BYTES + 1];
	uint8_t sealed[SEALED_BYTES];

	snprintf(text, sizeof(text), "%s", secret);
	sealing_seal(&h->keys, PURPOSE, text, CARD_NO_MAX, sealed);
	sodium_memzero(text, sizeof(text));
	return json_string(sodium_bin2hex(hex, sizeof(hex), sealed, sizeof(sealed)));
}

json_t *card_proposal_terms(const struct hqd *h, const struct card_request *r, const uint8_t *card)
{
	bool is_of_card = r->action <= TRIB__V1__CARD_ACTION__CARD_REPLACE;
	bool has_new_card = r->other_card_no[0] != '\0';
	const char *secret = has_new_card ? r->other_card_no : r->new_pin;
	char card_id[sizeof(r->card_id)], masked[CARD_NO_MAX + 1];

	sodium_bin2hex(card_id, sizeof(card_id), card, ACCOUNT_ID_BYTES);
	card_mask(r->other_card_no, masked);
	return json_pack("{s:o*, s:s*, s:s*}", "source", secret[0] != '\0' ? seal(h, secret) : NULL,
			 "card_no_masked", has_new_card ? masked : NULL, "card_id",
			 is_of_card ? card_id : NULL);
}

/* Decrypt the proposal's card number or PIN into ret, which must be zeroed. */
static bool read_secret(const struct proposal *p, char ret[CARD_NO_MAX + 1])
{
	const json_t *hex = json_object_get(p->terms, "source");
	uint8_t sealed[SEALED_BYTES];

	return json_string_length(hex) == 2 * SEALED_BYTES &&
	       sodium_hex2bin(sealed, sizeof(sealed), json_string_value(hex), 2 * SEALED_BYTES,
			      NULL, NULL, NULL) == 0 &&
	       sealing_open(&p->h->keys, PURPOSE, sealed, CARD_NO_MAX, ret);
}

static bool read_card_id(const struct proposal *p, struct card_request *r)
{
	const json_t *id = json_object_get(p->terms, "card_id");

	if (json_string_length(id) != sizeof(r->card_id) - 1)
		return false;
	memcpy(r->card_id, json_string_value(id), sizeof(r->card_id));
	return true;
}

static void unblock_card(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_UNBLOCK };

	submit(p, &r, read_card_id(p, &r));
}

static void replace_card(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_REPLACE };

	submit(p, &r, read_card_id(p, &r) && read_secret(p, r.other_card_no));
}

static void link_card(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_LINK };

	submit(p, &r, read_secret(p, r.other_card_no));
}

static void set_pin(const struct proposal *p)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_NEW_PIN };
	char pin[CARD_NO_MAX + 1] = "";
	bool is_read = read_secret(p, pin);

	memcpy(r.new_pin, pin, PIN_MAX);
	submit(p, &r, is_read);
	sodium_memzero(pin, sizeof(pin));
	sodium_memzero(&r, sizeof(r));
}

const struct proposal_kind unblock_proposals = {
	.name = "unblock",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "unblock", NULL },
	.carry_out = unblock_card,
};

const struct proposal_kind replace_proposals = {
	.name = "replace",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "replace", NULL },
	.carry_out = replace_card,
};

const struct proposal_kind link_proposals = {
	.name = "link",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "link", NULL },
	.carry_out = link_card,
};

const struct proposal_kind pin_proposals = {
	.name = "pin",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "pin", NULL },
	.carry_out = set_pin,
};

/* ---- packages ---- */

json_t *package_proposal_terms(const struct cancel_result *r)
{
	const struct cancel_terms *t = &r->request->terms;

	return json_pack("{s:s, s:o, s:I, s:s, s:I, s:s, s:o*}", "package", r->package, "lot",
			 json_sprintf("%lld", (long long)t->lot), "uses_cancelled",
			 (json_int_t)r->uses, "cause", t->is_by_merchant ? "merchant" : "customer",
			 "amount", (json_int_t)t->amount, "to", tender_name(t->to), "to_balance",
			 r->to_balance > 0 ? json_integer(r->to_balance) : NULL);
}

static void on_cancelled(void *ctx, const struct cancel_result *r)
{
	const struct cancel_terms *t = &r->request->terms;
	const char *why = "lot_changed";
	char account[ACCOUNT_TEXT_BYTES];

	/* A recovery may wait for days, and all later proposals would wait behind this one. */
	if (r->err != 0 && r->err != ERR_INVALID && !r->is_recovering) {
		proposals_carried_out(ctx, r->err, NULL, r->message);
		return;
	}
	if (r->err == 0 && (r->verdict == CANCEL_READY || r->verdict == CANCEL_REPEATED)) {
		account_format(r->account, account);
		proposals_end(json_pack("{s:s, s:o*}", "account", account, "amount",
					t->to != TENDER_KIND_STORED_VALUE ?
						json_integer(t->amount - r->to_balance) :
						NULL));
		return;
	}
	if (r->is_recovering)
		why = "hq_recovering";
	else if (r->verdict == CANCEL_NOTHING_LEFT)
		why = "nothing_left";
	else if (r->verdict == CANCEL_STRANDED)
		why = "uses_stranded";
	else if (r->verdict == CANCEL_OFFLINE)
		why = "uses_offline";
	proposals_end(json_pack("{s:s}", "why", why));
}

static void cancel_package(const struct proposal *p)
{
	struct cancel_request r = { .done = on_cancelled };
	const char *lot, *cause, *to;
	json_int_t amount;

	if (account_parse(p->subject, r.account) < 0 ||
	    json_unpack(p->terms, "{s:s, s:s, s:I, s:s}", "lot", &lot, "cause", &cause, "amount",
			&amount, "to", &to) != 0) {
		proposals_end(json_pack("{s:s}", "why", "proposal_unreadable"));
		return;
	}
	r.terms = (struct cancel_terms){ .lot = strtoll(lot, NULL, 10),
					 .amount = amount,
					 .is_by_merchant = strcmp(cause, "merchant") == 0,
					 .to = tender_parse(to) };
	snprintf(r.by, sizeof(r.by), "%s, %s", p->proposed_by, p->approved_by);
	snprintf(r.reason, sizeof(r.reason), "%s", p->reason);
	cards_cancel_package(p->h, &r);
}

const struct proposal_kind package_proposals = {
	.name = "package",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "cancel_package", NULL },
	.carry_out = cancel_package,
};

/* ---- closing an account ---- */

#define CLOSING_PRICE_DAYS 7 /* for so long, the proposal's day prices its memberships */

static void on_paid(void *terms, const struct payout_result *r)
{
	const char *why = r->verdict == PAYOUT_NOTHING_LEFT ? "account_closed" :
							      cards_payout_failure(r->verdict);
	bool has_holder = r->verdict == PAYOUT_OFFLINE || r->verdict == PAYOUT_STRANDED;
	char account[ACCOUNT_TEXT_BYTES];

	account_format(r->account, account);
	if (r->err != 0)
		proposals_carried_out(NULL, r->err, NULL, r->message);
	else if (why != NULL)
		proposals_end(json_pack("{s:s, s:s*}", "why", why, "store",
					has_holder ? r->holder : NULL));
	else
		proposals_end(json_pack("{s:s, s:O}", "account", account, "amount",
					json_object_get(terms, "amount")));
}

static void close_account(const struct proposal *p)
{
	struct payout_request r = { .tender = TRIB__V1__TENDER__INIT,
				    .has_amount = true,
				    .proposal = p->id,
				    .reason = p->reason,
				    .done = on_paid,
				    .ctx = p->terms };
	const char *cause, *day;
	json_int_t amount;

	if (account_parse(p->subject, r.account) < 0 ||
	    json_unpack(p->terms, "{s:s, s:s, s:I, s:s}", "cause", &cause, "day", &day, "amount",
			&amount, "to", &r.tender.type) != 0 ||
	    date_parse(day, &r.day) < 0) {
		proposals_end(json_pack("{s:s}", "why", "proposal_unreadable"));
		return;
	}
	if (hq_today() > r.day + CLOSING_PRICE_DAYS)
		r.day = hq_today();
	r.amount = amount;
	r.is_by_merchant = strcmp(cause, "merchant") == 0;
	snprintf(r.by, sizeof(r.by), "%s, %s", p->proposed_by, p->approved_by);
	cards_pay_out(p->h, &r);
}

const struct proposal_kind closing_proposals = {
	.name = "closing",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "close_account", NULL },
	.carry_out = close_account,
};

/* ---- refunding a sale ---- */

static void on_refunded(void *terms, const struct payout_result *r)
{
	if (r->err == 0 && r->verdict == PAYOUT_OFFLINE)
		proposals_end(
			json_pack("{s:s, s:s}", "why", "receipt_offline", "store", r->holder));
	else if (r->err == 0 &&
		 (r->verdict == PAYOUT_AMOUNT_DIFFERS || r->verdict == PAYOUT_NOTHING_LEFT))
		proposals_end(json_pack("{s:s}", "why", "receipt_changed"));
	else
		on_paid(terms, r);
}

static void refund_sale(const struct proposal *p)
{
	struct payout_request r = { .day = hq_today(),
				    .proposal = p->id,
				    .reason = p->reason,
				    .done = on_refunded,
				    .ctx = p->terms };
	json_int_t amount, refundable, waived;
	const char *txn;

	if (account_parse(p->subject, r.account) < 0 ||
	    json_unpack(p->terms, "{s:s, s:I, s:I, s:I}", "txn", &txn, "amount", &amount,
			"refundable", &refundable, "points_waived", &waived) != 0 ||
	    txn_parse(txn, r.sale.store, &r.sale.incarnation, &r.sale.seq) < 0 || r.sale.seq == 0) {
		proposals_end(json_pack("{s:s}", "why", "proposal_unreadable"));
		return;
	}
	r.amount = amount;
	cards_read_refund_lines(json_object_get(p->terms, "lines"), &r.sale);
	r.sale.refundable = refundable;
	r.sale.points_waived = waived;
	r.sale.to_payer = json_integer_value(json_object_get(p->terms, "refunded_to_payer"));
	snprintf(r.by, sizeof(r.by), "%s, %s", p->proposed_by, p->approved_by);
	cards_pay_out(p->h, &r);
}

const struct proposal_kind refund_proposals = {
	.name = "refund",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "refund_sale", NULL },
	.carry_out = refund_sale,
};
