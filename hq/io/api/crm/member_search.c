/* Admin API: trib-crm finds the accounts of a phone number, and asks which of them has a PIN or a card's last digits.
 *
 *   trib.search_for_page() counts and compares the digits ──> a thread compares the PIN, account by account */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/pin_seal.h"
#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants.h"
#include "hq/io/api/crm/member_search.sql.h"

struct search {
	struct hqd *h;
	struct http_request *req;
	char pin[PIN_MAX + 1];
	PGresult *rows; /* owned */
	int row; /* whose PIN is being compared; at the end, the proved one or the number of rows */
};

static void destroy(struct search *x)
{
	PQclear(x->rows);
	sodium_memzero(x, sizeof(*x));
	free(x);
}

/* The answer is the same if the guess stays counted. */
static void on_uncounted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct search *x = ctx;
	json_t *items = json_array();

	(void)err, (void)rows, (void)message;
	for (int row = 0; row < PQntuples(x->rows); row++)
		api_items_add(&items, json_pack("{s:o, s:b}", "account",
						api_account(x->rows, row, SEARCH_ACCOUNT),
						"is_proved", row == x->row));
	api_reply_items(x->req, items);
	destroy(x);
}

static void reply(struct search *x)
{
	if (x->row == PQntuples(x->rows))
		on_uncounted(x, 0, NULL, NULL);
	else
		db_query(x->h->actions, uncount_guess_sql, 2,
			 (const char *const[]){ api_who(x->req),
						pg_text(x->rows, x->row, SEARCH_ACCOUNT) },
			 on_uncounted, x);
}

static bool read_verifier(const struct search *x, char ret[PIN_VERIFIER_BYTES])
{
	uint8_t account[ACCOUNT_ID_BYTES], *sealed = NULL;
	size_t len;
	bool is_read = !pg_null(x->rows, x->row, SEARCH_PIN_SEALED) &&
		       pg_uuid(x->rows, x->row, SEARCH_ACCOUNT, account) == 0 &&
		       pg_bytes_dup(x->rows, x->row, SEARCH_PIN_SEALED, &sealed, &len) == 0 &&
		       pin_unseal(&x->h->keys, account, sealed, len, ret) == 0;

	free(sealed);
	return is_read;
}

static void compare_next(struct search *x);

static void on_compared(void *ctx, const struct pin_result *result)
{
	struct search *x = ctx;

	if (result->is_failed) {
		api_reply_failed(x->req, ERR_AGAIN, "the PIN cannot be compared now");
		destroy(x);
	} else if (result->is_right) {
		reply(x);
	} else {
		x->row++;
		compare_next(x);
	}
}

static void compare_next(struct search *x)
{
	char verifier[PIN_VERIFIER_BYTES];

	for (; x->row < PQntuples(x->rows) && !pg_bool(x->rows, x->row, SEARCH_IS_PROVED);
	     x->row++) {
		if (!read_verifier(x, verifier))
			continue;
		if (pin_check(hq_wants_pin_worker(), x->pin, verifier, on_compared, x) < 0)
			on_compared(x, &(struct pin_result){ .is_failed = true });
		sodium_memzero(verifier, sizeof(verifier));
		return;
	}
	reply(x);
}

static void on_found(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct search *x = ctx;
	int last = PQntuples(rows) - 1; /* every row after a refusal has it too */

	if (err != 0 || x->h->is_stopping) {
		api_reply_failed(x->req, err != 0 ? err : ERR_IO,
				 err != 0 ? message : "shutting down");
	} else if (last >= 0 && !pg_null(rows, last, SEARCH_REFUSAL)) {
		api_refuse_with(x->req, HQ_ERROR_QUOTA_USED_UP,
				pg_text(rows, last, SEARCH_REFUSAL));
	} else {
		x->rows = pg_copy(rows);
		compare_next(x);
		return;
	}
	destroy(x);
}

void api_search_for_page(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char phone[MEMBER_PHONE_MAX + 1], hash[MEMBER_HASH_TEXT_BYTES];
	const char *pin, *last4;
	struct json_body b;

	(void)m;
	/* Restored books may contain members who were erased since the backup. */
	if (!streams_may_decide(h)) {
		api_put_off(h, req);
		return;
	}
	api_open_body(req, &b);
	member_read_phone(&b.top, phone);
	pin = body_text(&b.top, "pin", BODY_OPTIONAL,
			&(struct body_text){ PIN_MIN, PIN_MAX, BODY_DIGITS });
	last4 = body_text(&b.top, "card_last4", BODY_OPTIONAL,
			  &(struct body_text){ 4, 4, BODY_DIGITS });
	if (phone[0] == '\0')
		body_fail(&b.top, "phone", CODE_MISSING_FIELD, "is required");
	if (pin != NULL && last4 != NULL)
		body_fail(&b.top, "pin", CODE_BAD_VALUE, "must be left out with card_last4");
	if (api_check_body(req, &b)) {
		struct search *x = xmalloc(sizeof(*x));

		*x = (struct search){ .h = h, .req = req };
		snprintf(x->pin, sizeof(x->pin), "%s", pin != NULL ? pin : "");
		member_vault_hash(h, phone, hash);
		db_query(h->actions, search_sql, 4,
			 (const char *const[]){ api_who(req), hash, last4,
						pin != NULL ? "t" : "f" },
			 on_found, x);
	}
	body_finish(&b);
}
