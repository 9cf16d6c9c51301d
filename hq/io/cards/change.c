/* Carries out one request about a card. Called by ask.c, hq/io/approvals and hq/api.
 *
 *   hash the new PIN ──> job ──┬──> note a new phone number ──> done
 *                         ^    ├──> check the PIN ──right───┐
 *                         │    ├──> check the code ─right───┤
 *                         │    ├──> count the balance ─fits─┤
 *                         │    ├──> recall for a transfer ──┤
 *                         │    └──> a store's block is due ─┤
 *                         └─────────────────────────────────┘ */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/card_seal.h"
#include "common/core/pricing/points.h"
#include "common/core/till/top_up_limits.h"
#include "common/io/config/config.h"
#include "common/io/xalloc.h"
#include "hq/core/card_change.h"
#include "hq/core/pause_change.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/cards/transfers.h"
#include "hq/io/clock.h"
#include "hq/io/down/membership_rows.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_news.h"
#include "hq/io/members/member_opt_outs.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants_private.h"
#include "hq/io/cards/change.sql.h"

#define AGAIN_S 0.05
#define ROUNDS_MAX 200 /* longer than a transfer waits for its recall */

struct change {
	struct hqd *h;
	struct card_request r;
	struct card_job job;
	unsigned rounds;
	bool is_tried[2]; /* the PINs of both rows; a wrong one ends the request */
	bool is_code_tried; /* the same for its member code */
	bool is_counted; /* against `small_changes`, or an extension against `awards` */
	char order[ORDER_NO_MAX + ACCOUNT_TYPE_MAX + 64], verifier[PIN_VERIFIER_BYTES];
	char phone_hash[MEMBER_HASH_TEXT_BYTES]; /* of the new number; or "" */
	uint8_t found[2][ACCOUNT_ID_BYTES]; /* the accounts of both rows */
	uint8_t card[ACCOUNT_ID_BYTES]; /* that the request means */
	struct transfer transfer;
	PGresult *rows; /* owned: the last that were read */
	struct pause_change pause;
	struct card_result result;
};

enum {
	OWN,
	OTHER
};

/* ---- deciding ---- */

static bool is_transfer(const struct change *x)
{
	return x->r.action == TRIB__V1__CARD_ACTION__CARD_TRANSFER;
}

/* The sealed PIN that the store has sent for that row's account; or NULL. */
static const uint8_t *pin_of(const struct change *x, int row)
{
	const Trib__V1__Want *w = x->r.want;
	const ProtobufCBinaryData *pin = w == NULL  ? NULL :
					 row == OWN ? &w->pin :
						      &w->card_ask->other_pin;

	return pin != NULL && pin->len == PIN_TRY_BYTES ? pin->data : NULL;
}

/* Whether the PIN is still that of the last read. A proof holds only so long. */
static bool is_same_pin(const struct change *x, const PGresult *r, int row)
{
	return strcmp(pg_text(r, row, READ_PIN), pg_text(x->rows, row, READ_PIN)) == 0;
}

static bool is_unproven(const PGresult *r, int row)
{
	return card_is_unproven(pg_int(r, row, READ_UNPROVEN_MS), hq_wall_ms());
}

static int64_t anonymous_max(const struct change *x, const PGresult *r, int row)
{
	const Trib__V1__RuleSet *rules = rule_sets_in_force(&x->h->rule_sets, hq_wall_ms());

	return limit_without_member(
		rules_account_type(rules, pg_text(r, row, READ_ANONYMOUS_TYPE)));
}

static struct card_side side_of(const struct change *x, const PGresult *r, int row)
{
	return (struct card_side){
		.is_known = pg_bool(r, row, READ_IS_KNOWN),
		.state = (enum card_state)pg_int(r, row, READ_STATE),
		.is_in_old_system = pg_bool(r, row, READ_IS_IN_OLD_SYSTEM),
		.is_closed = pg_bool(r, row, READ_IS_CLOSED),
		.is_blocked = pg_bool(r, row, READ_IS_BLOCKED),
		.n_cards = pg_int(r, row, READ_N_CARDS),
		.has_pin = pg_bool(r, row, READ_HAS_PIN),
		.needs_pin = !pg_bool(r, row, READ_HAS_PIN) && !pg_null(r, row, READ_PIN),
		.is_pin_given = pin_of(x, row) != NULL,
		.is_pin_right = x->is_tried[row] && is_same_pin(x, r, row),
		.is_unproven = is_unproven(r, row),
		.is_anonymous = !pg_null(r, row, READ_ANONYMOUS_TYPE),
		.principal = pg_int(r, row, READ_PRINCIPAL),
		.anonymous_max = anonymous_max(x, r, row),
	};
}

int64_t cards_balance(const struct hqd *h, int64_t value, int64_t points)
{
	const struct published_rules *p = rule_sets_due(&h->rule_sets, hq_wall_ms());
	int64_t worth = points_worth(p != NULL ? p->compiled.book : NULL, points);

	return value < INT64_MAX - worth ? value + worth : INT64_MAX;
}

/* Of a merge, only the accounts count whose owners may not have agreed. */
static int64_t balance_of(const struct change *x, const PGresult *r)
{
	bool is_merge = x->r.action == TRIB__V1__CARD_ACTION__CARD_MERGE;
	int64_t value = 0, points = 0;

	for (int row = OWN; row <= OTHER; row++) {
		if (is_merge ? !is_unproven(r, row) : row == OTHER)
			continue;
		value += pg_int(r, row, READ_VALUE);
		points += pg_int(r, row, READ_POINTS);
	}
	return cards_balance(x->h, value, points);
}

static enum card_outcome judge(const struct change *x, const PGresult *r)
{
	const Trib__V1__Want *w = x->r.want;
	const struct card_case c = {
		.action = x->r.action,
		.own = side_of(x, r, OWN),
		.other = side_of(x, r, OTHER),
		.n_fitting = pg_int(r, OWN, READ_N_FITTING),
		.is_same_account =
			strcmp(pg_text(r, OWN, READ_ACCOUNT), pg_text(r, OTHER, READ_ACCOUNT)) == 0,
		.needs_approval = x->r.needs_approval,
		.is_from_store = w != NULL,
		.has_order = !pg_null(r, OWN, READ_IS_SAME_ORDER),
		.is_same_order = pg_bool(r, OWN, READ_IS_SAME_ORDER),
		.is_card_shown = w != NULL && w->card_ask->is_card_shown && x->r.card_no[0] != '\0',
		.has_settled_phone = pg_bool(r, OWN, READ_HAS_SETTLED_PHONE),
		.is_pin_new = pg_bool(r, OWN, READ_IS_PIN_NEW),
		.balance = balance_of(x, r),
		.is_counted = x->is_counted,
		.replace_limit = config_int(x->h->config, "hq", "replace_limit"),
		.is_code_right = x->is_code_tried && is_same_pin(x, r, OWN),
		.small_changes = pg_null(r, OWN, READ_SMALL_CHANGES) ?
					 INT64_MAX :
					 pg_int(r, OWN, READ_SMALL_CHANGES),
		.changes_left = pg_int(r, OWN, READ_CHANGES_LEFT),
	};

	return pg_bool(r, OWN, READ_IS_DUE) && !x->r.is_stored ? CARD_UNDECIDED :
								 card_change_decide(&c);
}

/* Unpack booked entries, which are in hex with spaces between them. The caller frees each, and the list. */
static Trib__V1__Entry **unpack_entries(const char *hex, size_t *ret_n)
{
	Trib__V1__Entry **list = NULL;

	for (*ret_n = 0; *hex != '\0'; hex += *hex == ' ') {
		size_t digits = strcspn(hex, " "), len = 0;
		uint8_t *bytes = xmalloc(digits / 2 + 1);
		Trib__V1__Entry *e = NULL;

		if (sodium_hex2bin(bytes, digits / 2, hex, digits, NULL, &len, NULL) == 0)
			e = trib__v1__entry__unpack(NULL, len, bytes);
		free(bytes);
		hex += digits;
		if (e == NULL)
			continue;
		list = xreallocarray(list, *ret_n + 1, sizeof(*list));
		list[(*ret_n)++] = e;
	}
	return list;
}

static enum card_outcome judge_pause(struct change *x, const PGresult *r)
{
	size_t n;
	Trib__V1__Entry **entries = unpack_entries(pg_text(r, OWN, READ_ENTRIES_TODAY), &n);
	const struct pause_case c = {
		.action = x->r.action,
		.request = &x->r.pause,
		.today = (int32_t)pg_int(r, OWN, READ_TODAY),
		.facts = membership_rows_read(pg_text(r, OWN, READ_PAUSE_FACTS)),
		.rules = tier_review_rules(x->h),
		.entries = entries,
		.n_entries = n,
		.n_in_year = pg_int(r, OWN, READ_PAUSES_IN_YEAR),
		.is_counted = x->is_counted,
	};
	enum card_outcome outcome = pg_bool(r, OWN, READ_IS_PAUSE_REPEATED) ?
					    CARD_DONE_BEFORE :
					    pause_change_decide(&c, &x->pause);

	for (size_t i = 0; i < n; i++)
		trib__v1__entry__free_unpacked(entries[i], NULL);
	free(entries);
	return outcome;
}

void cards_pass_pin(const struct hqd *h, const uint8_t *from, const PGresult *rows, int row,
		    int column, Trib__V1__CardChanged *c, uint8_t ret[PIN_SEALED_BYTES])
{
	char verifier[PIN_VERIFIER_BYTES];
	uint8_t *sealed = NULL;
	size_t len;

	c->has_pin_sealed = !pg_null(rows, row, column);
	c->pin_sealed.data = ret;
	if (c->has_pin_sealed && pg_bytes_dup(rows, row, column, &sealed, &len) == 0 &&
	    pin_unseal(&h->keys, from, sealed, len, verifier) == 0) {
		pin_seal(h->keys.sign_pub, c->into.data, verifier, ret);
		c->pin_sealed.len = PIN_SEALED_BYTES;
	}
	sodium_memzero(verifier, sizeof(verifier));
	free(sealed);
}

static void set_asker(struct change *x, Trib__V1__Entry *e)
{
	const Trib__V1__Want *w = x->r.want;

	e->decision->by = x->r.by[0] != '\0' ? x->r.by : NULL;
	e->decision->reason = w == NULL ? x->r.reason : NULL;
	if (w == NULL)
		return;
	e->decision->has_store = e->has_lane = e->has_fingerprint = 1;
	e->decision->store = w->node;
	e->decision->request = x->order;
	e->lane = w->card_ask->lane;
	e->fingerprint = w->card_ask->fingerprint;
}

/* Edit the member's record as a user at HQ does, in the entry's transaction. */
static void keep_phone(struct change *x, struct card_batch *b)
{
	const char *account = pg_text(x->rows, OWN, READ_ACCOUNT);
	struct book_statement s = member_opt_outs_statement(account, false, false, x->phone_hash);
	json_t *record = json_pack("{s:s}", "phone", x->r.new_phone);
	struct member_rows rows = { 0 };

	down_op_statement(b->op, &s);
	member_rows_add(&rows, x->h, x->found[OWN], record, 0);
	s = member_rows_statement(&rows, MEMBER_EDITED);
	s.sql = keep_phone_sql;
	s.values[s.n_params++] = account;
	s.want_rows = 1;
	down_op_statement(b->op, &s);
	member_rows_finish(&rows);
	json_decref(record);
}

static void add_entry(struct change *x, struct card_batch *b)
{
	uint8_t sealed[PIN_SEALED_BYTES];
	struct sealed_card other;
	Trib__V1__CardChanged c = TRIB__V1__CARD_CHANGED__INIT;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	cards_begin_entry(b, x->found[OWN], &d, &e);
	set_asker(x, &e);
	cards_set_id(&e.has_card, &e.card, x->card);
	c.action = x->r.action;
	c.has_is_unproven = c.is_unproven = x->is_counted && !x->is_code_tried &&
					    !card_action_is_pause(c.action);
	if (c.action == TRIB__V1__CARD_ACTION__CARD_MERGE) {
		x->result.account = x->found[OTHER];
		cards_set_id(&c.has_into, &c.into, x->found[OTHER]);
		if (pg_null(x->rows, OTHER, READ_PIN))
			cards_pass_pin(x->h, x->found[OWN], x->rows, OWN, READ_PIN, &c, sealed);
	} else if (is_transfer(x)) {
		c.transfer = &x->transfer.terms;
	} else if (c.action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN) {
		pin_seal(x->h->keys.sign_pub, x->found[OWN], x->verifier, sealed);
		c.has_pin_sealed = 1;
		c.pin_sealed = (ProtobufCBinaryData){ sizeof(sealed), sealed };
	} else if (c.action == TRIB__V1__CARD_ACTION__CARD_REPLACE ||
		   c.action == TRIB__V1__CARD_ACTION__CARD_LINK) {
		c.has_new_card_sealed = 1;
		c.new_card_sealed = card_seal(x->h->account_key, x->r.other_card_no, &other);
		c.new_card_masked = other.masked;
		cards_set_id(&c.has_new_card, &c.new_card, other.bytes);
	} else if (c.action == TRIB__V1__CARD_ACTION__CARD_NEW_PHONE) {
		keep_phone(x, b);
	} else if (card_action_is_pause(c.action)) {
		c.pause = &x->pause.m;
		d.request = x->order;
	}
	e.body_case = TRIB__V1__ENTRY__BODY_CARD_CHANGED;
	e.card_changed = &c;
	b->store = (int32_t)pg_int(x->rows, OWN, READ_HOME_STORE);
	(void)cards_add_entry(b, &e);
	if (is_transfer(x))
		transfers_add_rest(&x->transfer, &e, b);
}

/* Queue the block as a store's block is queued. A restore may have lost the card, or its unblocking.
 * So a number that the books lack is stored too, and so is a card that seems to be blocked. */
static void store_block(struct change *x, struct card_batch *b)
{
	uint8_t card[ACCOUNT_ID_BYTES];
	char hex[2 * ACCOUNT_ID_BYTES + 1];

	if (x->result.outcome == CARD_UNKNOWN && x->result.account == NULL &&
	    x->r.card_no[0] != '\0')
		x->result.outcome = CARD_DONE;
	if (x->result.outcome != CARD_DONE)
		return;
	if (pg_uuid(x->rows, OWN, READ_CARD, card) < 0)
		account_id(x->h->account_key, x->r.card_no, strlen(x->r.card_no), card);
	sodium_bin2hex(hex, sizeof(hex), card, sizeof(card));
	down_op_statement(b->op, &(struct book_statement){ .sql = store_block_sql,
							   .n_params = 3,
							   .values = { hex, x->r.by, x->r.reason },
							   .want_rows = -1 });
}

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	struct change *x = ctx;

	x->result.outcome = judge(x, rows);
	if (x->result.outcome == CARD_DONE && card_action_is_pause(x->r.action))
		x->result.outcome = judge_pause(x, rows);
	if (x->result.outcome == CARD_UNDECIDED)
		return;
	PQclear(x->rows);
	x->rows = pg_copy(rows);
	x->result.account = pg_uuid(rows, OWN, READ_ACCOUNT, x->found[OWN]) == 0 ? x->found[OWN] :
										   NULL;
	x->result.card = pg_uuid(rows, OWN, READ_CARD, x->card) == 0 ? x->card : NULL;
	(void)!pg_uuid(rows, OTHER, READ_ACCOUNT, x->found[OTHER]); /* of a merge or transfer */
	if (is_transfer(x) && x->result.outcome == CARD_DONE) {
		x->transfer.receiver = side_of(x, rows, OTHER);
		x->result.transfer = &x->transfer.terms;
		x->result.holder = x->transfer.holder;
		x->result.outcome = transfers_judge(&x->transfer, pg_text(rows, OWN, READ_TRANSFER),
						    x->found[OWN], x->found[OTHER], b);
	}
	if (x->r.is_stored)
		store_block(x, b);
	else if (x->result.outcome == CARD_DONE)
		add_entry(x, b);
}

/* ---- the steps ---- */

static void end(struct change *x, int err, const char *message)
{
	x->result.request = &x->r;
	x->result.err = err;
	x->result.message = message;
	if (x->r.is_stored)
		cards_do_due(x->h); /* HQ may have begun to decide meanwhile */
	x->r.done(x->r.ctx, &x->result);
	PQclear(x->rows);
	sodium_memzero(x, sizeof(*x));
	free(x);
}

static json_t *side_json(const struct change *x, int n, const char *card_no, const uint8_t *account)
{
	uint8_t card[ACCOUNT_ID_BYTES];
	bool is_card = card_no[0] != '\0';

	account_id(x->h->account_key, card_no, strlen(card_no), card);
	return json_pack("{s:i, s:o, s:b}", "n", n, "id", sqljson_uuid(is_card ? card : account),
			 "is_card", is_card);
}

static void submit(int revents, void *ctx)
{
	struct change *x = ctx;
	const Trib__V1__Want *w = x->r.want;
	json_t *own = side_json(x, 1, x->r.card_no, x->r.account),
	       *other = side_json(x, 2, x->r.other_card_no, x->r.into);

	(void)revents;
	if (x->r.action <= TRIB__V1__CARD_ACTION__CARD_REPLACE) /* these are about one card */
		sqljson_set(own, json_pack("{s:s, s:s, s:O}", "last4", x->r.last4, "card_id",
					   x->r.card_id, "other", json_object_get(other, "id")));
	if (w != NULL)
		sqljson_set(own, json_pack("{s:i, s:s, s:o}", "store", w->node, "request", x->order,
					   "fingerprint",
					   sqljson_bytea(w->card_ask->fingerprint.data,
							 w->card_ask->fingerprint.len)));
	if (is_transfer(x))
		sqljson_set(own, transfers_param(&x->transfer));
	if (x->phone_hash[0] != '\0') {
		char none[MEMBER_HASH_TEXT_BYTES]; /* what a cleared number has */

		member_vault_hash(x->h, "", none);
		sqljson_set(own, json_pack("{s:s, s:s}", "phone", x->phone_hash, "no_phone", none));
	}
	if (card_action_is_pause(x->r.action))
		sqljson_set(own, json_pack("{s:{s:I, s:s, s:s, s:s}}", "pause", "at_ms",
					   (json_int_t)hq_wall_ms(), "request", x->order, "by",
					   x->r.by, "reason", x->r.reason));
	x->job.param = json_pack("[o, o]", own, other);
	cards_submit(x->h, &x->job);
}

static void on_pin_tried(void *ctx, const struct pin_verdict *v)
{
	struct change *x = ctx;

	x->result.pin = v != NULL ? *v : (struct pin_verdict){ .found = PIN_REFUSED };
	if (x->result.pin.found == PIN_RIGHT)
		submit(0, x);
	else
		end(x, 0, NULL);
}

static void try_pin(struct change *x, int row)
{
	const Trib__V1__Want *w = x->r.want;
	const struct pin_question q = {
		.of = { .account = w->account.data,
			.holder = holder_of(w->node, w->incarnation),
			.want = row == OWN ? w->id : ~w->id },
		.sealed = pin_of(x, row),
		.account = x->found[row],
		.rows = x->rows,
		.row = row,
		.column = READ_PIN,
		.is_pin_open = true,
	};

	x->is_tried[row] = true;
	hq_wants_try_pin(&q, on_pin_tried, x);
}

static void on_code_tried(void *ctx, const struct pin_verdict *v)
{
	struct change *x = ctx;

	if (v != NULL && v->found == PIN_WRONG) /* the store counts it too (MC4) */
		x->result.pin = *v;
	if (v == NULL)
		end(x, ERR_AGAIN, "the member code cannot be checked now");
	else if (v->found == PIN_RIGHT)
		submit(0, x);
	else
		end(x, 0, NULL);
}

/* MC6 The tag must be that of the account which gets the PIN. The new PIN changes the account's
 * credential stamp, so the code serves only once. */
static void try_code(struct change *x)
{
	const Trib__V1__Want *w = x->r.want;
	const struct hq_stream *s = streams_find(x->h, w->node, w->incarnation);
	struct wants_asked asked = { .stream = s->index,
				     .id = w->id,
				     .code = hq_wants_open_code(s, w) };

	memcpy(asked.account, x->found[OWN], ACCOUNT_ID_BYTES);
	x->is_code_tried = true;
	hq_wants_try_code(&asked, MEMBER_CODE_NEW_PIN, on_code_tried, x);
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct change *x = ctx;

	x->is_counted = err == 0 && pg_bool(rows, 0, 0);
	x->result.outcome = x->r.want != NULL && !x->is_code_tried ? CARD_TOO_OFTEN :
								     CARD_NEEDS_SUPPORT;
	if (x->r.action == TRIB__V1__CARD_ACTION__CARD_EXTEND)
		x->result.outcome = CARD_EXTENDS_TOO_OFTEN;
	if (x->is_counted)
		submit(0, x);
	else
		end(x, err, message);
}

static void count_extension(struct change *x, const char *scope, const char *subject)
{
	const Trib__V1__PauseChange *m = &x->pause.m;
	struct sqltext periods = { 0 };
	char days[16];

	for (size_t i = 0; i < m->n_periods; i++)
		sqltext_item_int(&periods, m->periods[i]);
	sqltext_array_end(&periods);
	snprintf(days, sizeof(days), "%d", m->last_day - m->first_day + 1);
	db_query(x->h->actions, count_extension_sql, 4,
		 (const char *const[]){ scope, subject, periods.data, days }, on_counted, x);
	sqltext_finish(&periods);
}

/* The count is committed before the change. If HQ dies between them, the retry is not counted
 * again, because each account counts once a day. Only extensions count each time. */
static void count_quota(struct change *x)
{
	const Trib__V1__Want *w = x->r.want;
	const char *scope = w != NULL ? "store" : "user";
	const char *subject = w != NULL ? streams_find(x->h, w->node, w->incarnation)->code :
					  x->r.by;
	char balance[24];

	if (x->r.action == TRIB__V1__CARD_ACTION__CARD_EXTEND) {
		count_extension(x, scope, subject);
		return;
	}
	snprintf(balance, sizeof(balance), "%lld",
		 (long long)card_change_amount(balance_of(x, x->rows)));
	db_query(x->h->actions, "SELECT trib.quota_take('small_changes', $1, $2, $3, $4)", 4,
		 (const char *const[]){ scope, subject, balance,
					pg_text(x->rows, OWN, READ_ACCOUNT) },
		 on_counted, x);
}

static void on_opt_outs(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct change *x = ctx;

	end(x, err != 0 ? err : member_opt_outs_note(x->h, rows), message);
}

/* IC18. A repeat does this too, because HQ may have died after the commit. */
static void note_phone(struct change *x)
{
	member_news_send(x->h);
	db_query(x->h->db, phone_opt_outs_sql, 1,
		 (const char *const[]){ pg_text(x->rows, OWN, READ_ACCOUNT) }, on_opt_outs, x);
}

static void on_done(void *ctx, int err, const char *message)
{
	struct change *x = ctx;
	int row = x->result.outcome == CARD_NEEDS_INTO_PIN ? OTHER : OWN;

	/* A grant may have taken a use or the receipt from HQ since it was read. */
	if (err == ERR_INVALID && is_transfer(x) && ++x->rounds < ROUNDS_MAX)
		ev_once(x->h->loop, -1, 0, AGAIN_S, submit, x);
	else if (err != 0)
		end(x, err, message);
	else if (x->result.outcome == CARD_UNDECIDED && ++x->rounds < ROUNDS_MAX)
		ev_once(x->h->loop, -1, 0, AGAIN_S, submit, x);
	else if (x->result.outcome == CARD_UNDECIDED)
		end(x, ERR_AGAIN, "a store's block of the card is not carried out yet");
	else if (x->result.outcome == CARD_NEEDS_QUOTA)
		count_quota(x);
	else if (x->result.outcome == CARD_NEEDS_SUPPORT && x->r.want != NULL &&
		 x->r.want->has_code && !x->is_code_tried)
		try_code(x);
	else if ((row == OTHER || x->result.outcome == CARD_NEEDS_PIN) && pin_of(x, row) != NULL &&
		 !x->is_tried[row])
		try_pin(x, row);
	else if (x->phone_hash[0] != '\0' && card_refusal_of(x->result.outcome).code == CODE_OK)
		note_phone(x);
	else
		end(x, 0, NULL);
}

static void on_hashed(void *ctx, const struct pin_result *result)
{
	struct change *x = ctx;

	if (result->is_failed) {
		end(x, ERR_AGAIN, "the PIN cannot be hashed now");
		return;
	}
	snprintf(x->verifier, sizeof(x->verifier), "%s", result->verifier);
	submit(0, x);
}

void cards_change(struct hqd *h, const struct card_request *r)
{
	struct change *x = xcalloc(1, sizeof(*x));

	x->h = h;
	x->r = *r;
	x->job = (struct card_job){ .sql = read_sql, .decide = decide, .done = on_done, .ctx = x };
	x->job.decides_nothing = r->is_stored;
	if (is_transfer(x))
		transfers_init(&x->transfer, &x->r);
	if (r->want != NULL)
		snprintf(x->order, sizeof(x->order), "%s %s", card_action_name(r->action),
			 r->want->card_ask->order_no);
	else if (card_action_is_pause(r->action))
		snprintf(x->order, sizeof(x->order), "%s %d %d %d %lld %s",
			 card_action_name(r->action), r->pause.first_day, r->pause.last_day,
			 r->pause.days, (long long)r->pause.lot,
			 r->pause.tier != NULL ? r->pause.tier : "");
	if (r->action == TRIB__V1__CARD_ACTION__CARD_NEW_PHONE)
		member_vault_hash(h, r->new_phone, x->phone_hash);
	if (r->action != TRIB__V1__CARD_ACTION__CARD_NEW_PIN)
		submit(0, x);
	else if (pin_learn(hq_wants.pins, r->new_pin, on_hashed, x) < 0)
		on_hashed(x, &(struct pin_result){ .is_failed = true });
}
