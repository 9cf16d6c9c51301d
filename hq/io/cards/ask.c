/* Answers a want by which a manager's lane asks for a change of a card, or any lane claims a coupon.
 * Called through hq_up.
 *
 *   wait for the store's earlier entries ──┬──> cards_change() ──┬──> read the account ──> verdict with its facts
 *                                          └──> coupons_issue() ─┘ */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/card_seal.h"
#include "common/io/json_text.h"
#include "common/io/member/member_post.h"
#include "common/io/xalloc.h"
#include "hq/io/cards/coupons.h"
#include "hq/io/clock.h"
#include "hq/io/wants/hq_wants_private.h"

#define ASKS_OF_STORE 4
#define CLAIMS_OF_STORE 16 /* every lane may claim; this bound includes the changes */
#define LOOK_S 0.02

struct ask {
	struct hqd *h;
	struct hq_stream *stream;
	Trib__V1__Want *want; /* owned */
	int64_t came_ms;
	Trib__V1__Verdict verdict;
	struct {
		struct coupon_page page;
		struct coupon_request request;
		struct coupon_entry parts; /* for the verdict */
		char rule[RULE_ID_MAX + 1], key[COUPON_KEY_MAX + 1];
		uint32_t serial; /* 0: the code is a public one */
	} claim;
};

static void end(struct ask *x)
{
	x->verdict.has_waited_ms = 1;
	x->verdict.waited_ms = (uint32_t)(hq_mono_ms() - x->came_ms);
	hq_wants_send_verdict(x->stream, &x->verdict);
	x->stream->n_card_asks--;
	trib__v1__want__free_unpacked(x->want, NULL);
	free(x);
}

static void on_account(void *ctx, int err, const PGresult *rows, const char *message)
{
	static struct account_facts facts;
	struct account_view view;
	struct ask *x = ctx;
	int at = 0;

	(void)message; /* the facts come by the down log too */
	if (err == 0 && account_view_at(x->h, rows, 0, account_view_day(x->h, 0), &at, &view) &&
	    !view.is_crowded) {
		account_view_facts(&view, x->stream, NULL, 0, &facts);
		x->verdict.facts = &facts.m;
	}
	end(x);
}

/* Send the verdict with the facts of the account, which may be NULL. */
static void end_with_facts(struct ask *x, const uint8_t *account)
{
	const struct account_reader reader = { .store = x->stream->node,
					       .today = account_view_day(x->h, 0) };

	if (account != NULL)
		account_views_read(x->h, (const uint8_t(*)[ACCOUNT_ID_BYTES])account, &reader, 1,
				   false, on_account, x);
	else
		end(x);
}

/* ---- claims of coupons ---- */

static bool is_claim(const Trib__V1__Want *w)
{
	return w->card_ask->action == TRIB__V1__CARD_ACTION__CARD_CLAIM_COUPON;
}

static void on_claimed(struct coupon_page *p, int err, const char *message)
{
	static const enum card_outcome outcomes[] = {
		[COUPON_ISSUED] = CARD_DONE,
		[COUPON_REPLAYED] = CARD_DONE_BEFORE,
		[COUPON_KEY_REUSED] = CARD_COUPON_CLAIMED,
		[COUPON_UNKNOWN_ACCOUNT] = CARD_UNKNOWN,
		[COUPON_BLOCKED] = CARD_IS_BLOCKED,
		[COUPON_RULE_ENDED] = CARD_COUPON_ENDED,
		[COUPON_PER_MEMBER_REACHED] = CARD_COUPON_PER_MEMBER,
		[COUPON_LIMIT_REACHED] = CARD_COUPON_LIMIT,
	};
	struct ask *x = (struct ask *)((char *)p - offsetof(struct ask, claim.page));
	const struct coupon_request *r = p->items;

	(void)message; /* the till asks again */
	if (err != 0) {
		end(x);
		return;
	}
	x->verdict.has_card_outcome = 1;
	x->verdict.card_outcome = r->outcome == COUPON_KEY_REUSED && x->claim.serial == 0 ?
					  CARD_ORDER_CONFLICT :
					  outcomes[r->outcome];
	if (r->outcome > COUPON_REPLAYED) {
		end(x);
		return;
	}
	x->verdict.coupon = coupon_effect(p->rule, r->lot, r->last_day, 0, &x->claim.parts);
	end_with_facts(x, r->account);
}

static void claim(struct ask *x)
{
	const Trib__V1__CardAsk *a = x->want->card_ask;
	const char *rule = coupons_find_code(x->h, a->coupon_code, &x->claim.serial);

	if (rule == NULL || recovery_is_restored(x->h->recovery)) {
		x->verdict.has_card_outcome = !recovery_is_restored(x->h->recovery);
		x->verdict.card_outcome = CARD_COUPON_UNKNOWN;
		end(x);
		return;
	}
	snprintf(x->claim.rule, sizeof(x->claim.rule), "%s", rule);
	if (x->claim.serial != 0)
		snprintf(x->claim.key, sizeof(x->claim.key), "code %s %u", rule, x->claim.serial);
	else
		snprintf(x->claim.key, sizeof(x->claim.key), "claim %s %s", x->stream->code,
			 a->order_no);
	memcpy(x->claim.request.id, x->want->account.data, ACCOUNT_ID_BYTES);
	x->claim.request.key = x->claim.key;
	x->claim.page = (struct coupon_page){ .rule = x->claim.rule,
					      .by = a->operator_,
					      .claim = x->want,
					      .n = 1,
					      .items = &x->claim.request,
					      .done = on_claimed };
	coupons_issue(x->h, &x->claim.page);
}

/* ---- changes of cards ---- */

static void on_changed(void *ctx, const struct card_result *r)
{
	struct ask *x = ctx;
	Trib__V1__Verdict *v = &x->verdict;

	v->has_card_outcome = v->has_pin = v->has_pin_failures = v->has_pin_lock_ms = r->err == 0;
	v->card_outcome = r->outcome;
	v->pin = (Trib__V1__PinCheck)r->pin.found;
	v->pin_failures = r->pin.failures;
	v->pin_lock_ms = r->pin.lock_ms;
	end_with_facts(x, r->err == 0 ? r->account : NULL);
}

/* Copy a text that may be NULL. False: no till could have sent it as a card's number. */
static bool copy_number(const char *text, char *ret, size_t cap)
{
	snprintf(ret, cap, "%s", text != NULL ? text : "");
	for (const char *p = ret; *p != '\0'; p++) {
		if (*p < '!' || *p > '~')
			return false;
	}
	return true;
}

/* The same for a sealed number, which may be absent. */
static bool read_card(const struct ask *x, ProtobufCBinaryData sealed, char ret[CARD_NO_MAX + 1])
{
	char text[CARD_NO_MAX + 1] = "";

	return (sealed.len == 0 || card_unseal(x->h->account_key, sealed, text) == 0) &&
	       copy_number(text, ret, sizeof(text));
}

static bool read_phone(const struct ask *x, struct card_request *r)
{
	struct member_post_keys keys;
	Trib__V1__MemberChange *c;
	json_t *record = NULL;
	bool is_read;

	member_post_keys_of_hq(&x->h->keys, &keys);
	c = member_post_open(&keys, &trib__v1__member_change__descriptor,
			     x->want->card_ask->member_change);
	sodium_memzero(&keys, sizeof(keys));
	if (c != NULL && c->account.len == ACCOUNT_ID_BYTES &&
	    memcmp(c->account.data, r->account, ACCOUNT_ID_BYTES) == 0)
		record = json_loads(c->record, 0, NULL);
	is_read = member_phone_parse(json_text(record, "phone"), r->new_phone) == 0;
	json_decref(record);
	trib__v1__member_change__free_unpacked(c, NULL);
	return is_read;
}

/* False: the request is not one that our agent would send. */
static bool read_request(const struct ask *x, struct card_request *r)
{
	const Trib__V1__Want *w = x->want;
	const Trib__V1__CardAsk *a = w->card_ask;
	const struct pin_try of = { .account = w->account.data,
				    .holder = holder_of(w->node, w->incarnation),
				    .want = ~w->id };

	r->action = a->action;
	memcpy(r->account, w->account.data, ACCOUNT_ID_BYTES);
	snprintf(r->by, sizeof(r->by), "%s", a->operator_ != NULL ? a->operator_ : "");
	if (!read_card(x, a->card_sealed, r->card_no) ||
	    !copy_number(a->of_txn, r->of_txn, sizeof(r->of_txn)) ||
	    !copy_number(a->card_last4, r->last4, sizeof(r->last4)) ||
	    !read_card(x, a->other_card_sealed, r->other_card_no))
		return false;
	if (card_action_is_pause(a->action)) {
		r->pause = *a->pause;
		return true;
	}
	if (a->action == TRIB__V1__CARD_ACTION__CARD_TRANSFER &&
	    a->receiver.len == ACCOUNT_ID_BYTES) {
		memcpy(r->into, a->receiver.data, ACCOUNT_ID_BYTES);
		return true;
	}
	if (a->action == TRIB__V1__CARD_ACTION__CARD_NEW_PHONE)
		return read_phone(x, r);
	if (a->action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN)
		return a->other_pin.len == PIN_TRY_BYTES &&
		       pin_unseal_try(&x->h->keys, &of, a->other_pin.data, r->new_pin) == 0 &&
		       strlen(r->new_pin) >= PIN_MIN;
	return a->action == TRIB__V1__CARD_ACTION__CARD_UNBLOCK || r->other_card_no[0] != '\0';
}

/* ---- both ---- */

/* The want may have overtaken the card's opening, a top-up or a block. */
static void look(int revents, void *ctx)
{
	struct ask *x = ctx;
	struct card_request r = { .want = x->want, .done = on_changed, .ctx = x };
	int64_t waited_ms = hq_mono_ms() - x->came_ms;

	(void)revents;
	if (waited_ms > x->want->ttl_ms || waited_ms > WANTS_TTL_MAX_MS || !x->stream->is_active)
		end(x);
	else if (ingest_stream_at(x->h->ingest, x->stream->index)->booked.seq <
		 x->want->card_ask->after_seq)
		ev_once(x->h->loop, -1, 0, LOOK_S, look, x);
	else if (is_claim(x->want))
		claim(x);
	else if (read_request(x, &r))
		cards_change(x->h, &r);
	else
		end(x);
	sodium_memzero(r.new_pin, sizeof(r.new_pin));
}

void cards_on_ask(struct hqd *h, struct hq_stream *s, const Trib__V1__Want *w)
{
	uint8_t *bytes = xmalloc(trib__v1__want__get_packed_size(w));
	struct ask *x = xmalloc(sizeof(*x));

	*x = (struct ask){
		.h = h, .stream = s, .came_ms = hq_mono_ms(), .verdict = TRIB__V1__VERDICT__INIT
	};
	x->want = trib__v1__want__unpack(NULL, trib__v1__want__pack(w, bytes), bytes);
	free(bytes);
	x->verdict.want = w->id;
	x->verdict.code = TRIB__V1__VERDICT_CODE__VERDICT_ANSWERED;
	if (++s->n_card_asks > (is_claim(w) ? CLAIMS_OF_STORE : ASKS_OF_STORE) || x->want == NULL)
		end(x);
	else
		look(0, x);
}
