/* Writes the answers to tills as JSON.
 *
 * The agent stores an order's answer, and replays it if the till retries. Some fields change over
 * time, so a stored answer lacks them: `replayed`, `sync_state` and `uplink`. answer_add_today()
 * adds these current fields when the answer is sent, together with the entry's time and business
 * day.
 *
 * A stored answer also lacks the account's member, because stored answers cannot be erased. */
#ifndef TRIB_STORE_ANSWER_H
#define TRIB_STORE_ANSWER_H

#include "store-agent/core/agent.h"
#include "store-agent/io/json_writer.h"

struct request;
struct store;

/* Most bytes that answer_add_today adds. */
#define ANSWER_TODAY_BYTES 256

/* Writes the answer to the request that made this entry, as it is stored, into w, which is empty.
 * Each handler gives its own to command_begin(). */
typedef void (*answer_writer)(struct store *s, const struct agent_append *x, struct json_writer *w);

void answer_of_sale(struct store *s, const struct agent_append *x, struct json_writer *w);
void answer_of_top_up(struct store *s, const struct agent_append *x, struct json_writer *w);
void answer_of_refund(struct store *s, const struct agent_append *x, struct json_writer *w);
void answer_of_redemption(struct store *s, const struct agent_append *x, struct json_writer *w);
void answer_of_stock(struct store *s, const struct agent_append *x, struct json_writer *w);
void answer_of_cancel(struct store *s, const struct agent_append *x, struct json_writer *w);

/* Write the answer to an earlier incarnation's order or cancel into w (cleared first). Its balances
 * are those that the host knows now. What the journal has loaded is gone afterwards. */
void answer_of_history(struct store *s, uint64_t ref, struct json_writer *w);

/* Write the list of what was done under an order's name into w (cleared first). False: nothing. */
bool answer_of_orders(struct store *s, const char *name, struct json_writer *w);

/* Append a queued order as an object, after a comma if one is needed. */
void answer_put_queued(struct store *s, const struct queued_order *o, struct json_writer *w);

/* Append "queued":{...} (SF6). Without is_always, only if the store may queue orders, or has some. */
void answer_put_queue_sums(struct store *s, bool is_always, struct json_writer *w);

/* Write the answer to a draft's deletion into w (cleared first). */
void answer_of_deleted_draft(const char *order_no, struct json_writer *w);

/* Name an entry of this incarnation or of an earlier one (history.h). */
void answer_txn(const struct store *s, uint64_t ref, char ret[TXN_TEXT_BYTES]);

/* Write a quote into w (cleared first). */
void answer_of_quote(struct store *s, const struct agent_answer *x, struct json_writer *w);
void answer_of_top_up_quote(const struct agent_answer *x, const struct account *a,
			    struct json_writer *w);

/* The same for the quote of a refund. */
void answer_of_refund_quote(const struct agent_answer *x, struct json_writer *w);

/* Write a new account's object, as it is stored, into w (cleared first). new_card is its card,
 * which the journal does not have yet. */
void answer_of_account(struct store *s, const struct account *a, const char *new_card,
		       int64_t wall_ms, struct json_writer *w);

/* Append an account's object as it is now, with its member, has_pin and uplink. */
void answer_put_account(struct store *s, const struct account *a, struct json_writer *w);

/* The same with the record that we keep under `record_id`, which may be a merged account. Without a
 * record, the member is `masked`: JSON from HQ, or NULL. */
void answer_put_found(struct store *s, const struct account *a, const uint8_t *record_id,
		      const char *masked, struct json_writer *w);

/* Append the fields `account` and `member` to an object. */
void answer_put_member(struct store *s, const uint8_t id[ACCOUNT_ID_BYTES], struct json_writer *w);

/* Put member and has_pin before the closing brace of the stored account object (*data)[0..*len),
 * which is malloc'ed and keeps space for ANSWER_TODAY_BYTES more. */
void answer_add_owner(struct store *s, const uint8_t id[ACCOUNT_ID_BYTES], char **data,
		      size_t *len);

/* Append "uplink":{...}. */
void answer_put_uplink(struct store *s, struct json_writer *w);

/* Put the current fields before the closing brace of the object data[0..*len), which has space for
 * ANSWER_TODAY_BYTES more. q: a request that an entry answers. */
void answer_add_today(struct store *s, const struct request *q, char *data, size_t *len);

/* Put `replayed` into the error of a refusal, whose text is data[0..*len), with the same spare
 * space. */
void answer_add_replayed(struct store *s, const struct request *q, char *data, size_t *len);

/* Write the error object of a refusal into w (cleared first). */
void answer_of_refusal(struct store *s, const struct agent_answer *x, const struct account *account,
		       const char *trace_id, struct json_writer *w);

/* Add the header that every answer has: Trib-Witness. */
struct http_request;
void answer_headers(struct store *s, struct http_request *http);

/* Add Retry-After if the cause lies in the host and may pass by itself: its disk or its clock. */
void answer_retry(struct http_request *http, enum code c);

/* Answer with an error at once. Takes the reference to facts, which may be NULL. */
struct json_t;
void answer_error(struct store *s, struct http_request *http, enum code c, const char *param,
		  struct json_t *facts);

/* The same with the facts of api_detail(). */
void answer_error_detail(struct store *s, struct http_request *http, enum code c, const char *param,
			 const char *zh, const char *en);

/* An error with this detail gets a message of its own, because a cashier can cause it. */
#define ANSWER_NOT_WITH_PACKAGE \
	"does not go with package: remove it, and sell goods in another order"

/* Answer with w's text at once. */
void answer_text(struct store *s, struct http_request *http, int status,
		 const struct json_writer *w);

/* The field of a sale that names this kind of order discount. */
const char *answer_manual_field(enum manual_kind kind);

/* Append `unit` for a weighed line, and `option` for an option. */
void answer_put_line_kind(struct json_writer *w, const Trib__V1__SaleLine *l);

/* Answer the request with a store payment. */
void answer_payment(struct store *s, struct http_request *http, const struct store_payment *p);

/* Append the list `key`: all payments of the order with that name, or with NULL the store's unused ones. */
void answer_put_payments(struct store *s, const char *key, const char *order_no,
			 struct json_writer *w);

/* Append "voided_payments": see journal_each_voided_payment(). */
void answer_put_voided_payments(struct store *s, uint32_t lane, struct json_writer *w);

#endif
