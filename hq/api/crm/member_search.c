/* Admin API: trib-crm finds the accounts of a phone number, and asks which of them has a PIN or a card's last digits.
 *
 *   trib.search_for_page() counts ──> account by account, the loop compares the digits, or a thread the PIN */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/pin_seal.h"
#include "hq/api/cards/card_numbers.h"
#include "hq/api/gate.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants.h"
#include "hq/api/crm/member_search.sql.h"

struct search {
	PGresult *rows; /* the call owns them */
	int row; /* whose PIN is being compared; at the end, the proved one or the number of rows */
};

static void clear_rows(void *rows)
{
	PQclear(rows);
}

static json_t *item_json(struct call *c, const PGresult *rows, int row)
{
	const struct search *x = c->state;

	return json_pack("{s:o, s:b}", "account", api_account(rows, row, SEARCH_ACCOUNT),
			 "is_proved", row == x->row);
}

/* The answer is the same if the guess stays counted. */
static void on_uncounted(void *call, int err, const PGresult *rows, const char *message)
{
	struct call *c = call;
	const struct search *x = c->state;

	(void)err, (void)rows, (void)message;
	call_reply(c, call_list_of(c, x->rows, item_json));
}

static void reply(struct call *c)
{
	const struct search *x = c->state;

	if (x->row == PQntuples(x->rows))
		on_uncounted(c, 0, NULL, NULL);
	else
		db_query(c->h->actions, uncount_guess_sql, 2,
			 (const char *const[]){ call_text(c, "caller"),
						pg_text(x->rows, x->row, SEARCH_ACCOUNT) },
			 on_uncounted, c);
}

static bool read_verifier(const struct hqd *h, const struct search *x, char ret[PIN_VERIFIER_BYTES])
{
	uint8_t account[ACCOUNT_ID_BYTES], *sealed = NULL;
	size_t len;
	bool is_read = !pg_null(x->rows, x->row, SEARCH_PIN_SEALED) &&
		       pg_uuid(x->rows, x->row, SEARCH_ACCOUNT, account) == 0 &&
		       pg_bytes_dup(x->rows, x->row, SEARCH_PIN_SEALED, &sealed, &len) == 0 &&
		       pin_unseal(&h->keys, account, sealed, len, ret) == 0;

	free(sealed);
	return is_read;
}

/* Letters do not count, and a number with fewer than four digits gets zeros in front. */
static bool ends_in(const char *card_no, const char *last4)
{
	char digits[3 + CARD_NO_MAX + 1] = "000";
	size_t n = 3;

	for (const char *p = card_no; *p != '\0'; p++) {
		if (*p >= '0' && *p <= '9')
			digits[n++] = *p;
	}
	return n > 3 && strcmp(digits + n - 4, last4) == 0;
}

/* The masked number would not do: it shows less of a short number. */
static bool has_digits(struct call *c)
{
	const struct search *x = c->state;
	const char *cards = pg_text(x->rows, x->row, SEARCH_CARDS),
		   *last4 = call_text(c, "card_last4");
	char card_no[CARD_NO_MAX + 1];

	while (last4 != NULL && *cards != '\0') {
		cards = card_numbers_next(c->h->account_key, cards, card_no);
		if (card_numbers_is_on_card(card_no) && ends_in(card_no, last4))
			return true;
	}
	return false;
}

static void compare_next(struct call *c);

static void on_compared(void *call, const struct pin_result *result)
{
	struct call *c = call;
	struct search *x = c->state;

	if (result->is_failed) {
		api_reply_failed(c->req, ERR_AGAIN, "the PIN cannot be compared now");
	} else if (result->is_right) {
		reply(c);
	} else {
		x->row++;
		compare_next(c);
	}
}

static void compare_next(struct call *c)
{
	const char *pin = call_text(c, "pin");
	char verifier[PIN_VERIFIER_BYTES];
	struct search *x = c->state;

	for (; x->row < PQntuples(x->rows) && !has_digits(c); x->row++) {
		if (pin == NULL || !read_verifier(c->h, x, verifier))
			continue;
		if (pin_check(hq_wants_pin_worker(), pin, verifier, on_compared, c) < 0)
			on_compared(c, &(struct pin_result){ .is_failed = true });
		sodium_memzero(verifier, sizeof(verifier));
		return;
	}
	reply(c);
}

static void on_found(struct call *c, const PGresult *rows)
{
	struct search *x = c->state = call_alloc(c, sizeof(*x));
	int last = PQntuples(rows) - 1; /* every row after a refusal has it too */

	x->rows = call_own(c, pg_copy(rows), clear_rows);
	if (c->h->is_stopping)
		api_reply_failed(c->req, ERR_IO, "shutting down");
	else if (last >= 0 && !pg_null(rows, last, SEARCH_REFUSAL))
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP,
				pg_text(rows, last, SEARCH_REFUSAL));
	else
		compare_next(c);
}

void call_search_for_page(struct call *c)
{
	char phone[MEMBER_PHONE_MAX + 1], hash[MEMBER_HASH_TEXT_BYTES];

	/* Restored books may contain members who were erased since the backup. */
	if (!streams_may_decide(c->h)) {
		api_put_off(c->h, c->req);
	} else if (member_phone_parse(call_text(c, "phone"), phone) < 0) {
		call_refuse(c, CODE_BAD_VALUE, "phone", "须为电话号码", "must be a phone number");
	} else if (call_has(c, "pin") && call_has(c, "card_last4")) {
		call_refuse(c, CODE_BAD_VALUE, "pin", "不能与 card_last4 同时使用",
			    "must be left out with card_last4");
	} else {
		member_vault_hash(c->h, phone, hash);
		call_set_text(c, "phone_hash", hash);
		call_set(c, "has_last4", json_boolean(call_has(c, "card_last4")));
		call_set(c, "has_pin", json_boolean(call_has(c, "pin")));
		if (call_bool(c, "without_accounts"))
			call_query_row(c, via_actions, STATEMENT(is_member), call_reply_row);
		else
			call_query(c, via_actions, STATEMENT(search), on_found);
	}
}
