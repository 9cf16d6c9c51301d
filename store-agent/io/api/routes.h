/* Routes the calls of the tills' HTTP API, and helps their handlers to read requests.
 *
 * ROUTES, at the end, lists each call with its path, who may call it, and its handler. */
#ifndef TRIB_STORE_ROUTES_H
#define TRIB_STORE_ROUTES_H

#include "common/core/till/store_payment.h"
#include "common/io/http/http_server.h"
#include "common/io/http/json_body.h"
#include "common/io/order_name.h"
#include "store-agent/core/agent.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/fingerprint.h"
#include "store-agent/io/api/lanes.h"
#include "store-agent/io/member.h"
#include "common/io/pin.h"
#include "common/io/pin_seal.h"

struct day_totals;
struct store;
struct json_writer;

/* The http_handler of the API; ctx is the store. */
void routes_on_request(void *ctx, struct http_request *req);
bool routes_may_be_large(void *ctx, const struct http_request *req);

/* One request as its handler gets it. */
struct call {
	struct store *store;
	struct http_request *http;
	struct caller who;
	struct http_match match;
};

/* Writes the first page of a list about an account, with at most `limit` items, into w (cleared first). */
typedef void (*page_writer)(struct store *s, const uint8_t *account, size_t limit,
			    struct json_writer *w);

/* Reads the headers and body of a money verb's request into a command.
 *
 *   r = command_begin(call, AGENT_VERB_SALE, answer_of_sale);
 *   ... read the fields of &r->body.top with command_* and body_* ...
 *   command_finish(r);
 *
 * The reader exists until the command is finally judged, which may have to wait for a PIN, a day's
 * sum or HQ. */
struct command_reader {
	struct call call;
	struct json_body body;
	struct agent_command command;
	answer_writer answer;
	struct fingerprint print; /* of the fields that were read */
	uint8_t trace_id[16];
	bool is_held; /* the command waits for a PIN, a day's sum or HQ: do not destroy r yet */
	char pin[PIN_MAX + 1]; /* "": there is none */
	char other_pin[PIN_MAX + 1]; /* the same */
	uint64_t pin_no; /* of the account, when `pin` was first sent to HQ */
	bool was_pin_sent;
	char pin_verifier[PIN_VERIFIER_BYTES]; /* of a new card, or what `pin` was checked with */
	uint8_t pin_sealed[PIN_SEALED_BYTES];
	uint8_t pin_account[ACCOUNT_ID_BYTES]; /* whose verifier is being learned */
	uint8_t account[ACCOUNT_ID_BYTES]; /* if the request names no card */
	struct member_code code; /* that has named `account`; or zeroes */
	char code_account[ACCOUNT_TEXT_BYTES]; /* for the fingerprint */
	char card_no[CARD_NO_MAX + 1];
	bool is_search; /* a look-up that is answered as a search */
	bool discards_draft; /* a cancel, with whose entry the order's draft is deleted */
	page_writer write_page; /* of a look-up that is answered by a list; or NULL */
	size_t page_limit;
	json_t *member; /* of a new card; owned, or NULL */
	struct history_day *history_day; /* of a day that is being closed; owned, or NULL */
	struct day_totals *totals; /* if that day is only read; owned, or NULL */
	struct day_order *listed; /* the till's orders of that day; owned, or NULL */
	struct sale_line *lines; /* owned */
	struct refund_line *refund_lines; /* owned */
	struct stock_request *stock; /* owned */
	const char *coupons[SALE_MAX_COUPONS];
	struct tender tenders[SALE_MAX_TENDERS];
	struct order_command order; /* of an online order */
	char payment_ref[STORE_PAYMENT_REF_BYTES]; /* the same */
	json_int_t quote_id; /* the same: trib-crm's */
	char unlisted_staff[64]; /* see the command's */
	char of_store[STORE_CODE_MAX], of_name[ORDER_NAME_BYTES];
	const char *number; /* of the order, as the till sent it; NULL: there is none */
	bool is_day_assumed; /* its till starts numbers anew each day, and did not say of which */
	char order_name[ORDER_NAME_BYTES]; /* if it is not the number */
};

/* Start to read a request: its headers, and the operator if the verb has one. `answer` writes the
 * answer to the entry that the verb makes; NULL: it makes none. */
struct command_reader *command_begin(struct call *call, enum agent_verb verb, answer_writer answer);

/* Refuse a request without an Idempotency-Key: nothing else tells a repeat of it from a new one. */
void command_require_key(struct command_reader *r);

/* Read "order_no", and "day" if the till's order numbers start anew each day. */
void command_order_no(struct command_reader *r, enum body_need need);

/* The reader that the command is part of. */
struct command_reader *command_reader_of(const struct agent_command *c);

/* Wipe and free. */
void command_destroy(struct command_reader *r);

/* Ask HQ for an account that this store does not know, and answer the request afterwards. The
 * account is named by card_no, which may be a member code, or else by its id. False: HQ cannot be asked now, and
 * nothing was done. */
bool look_up_start(struct call *call, const uint8_t *account, const char *card_no);

/* The same for an account that this store knows, unless the caller accepts old totals.
 * The request is answered also if HQ does not answer. */
bool look_up_totals(struct call *call, const uint8_t *account, const char *card_no);

/* Ask HQ for the lots of an account that this store knows. Then answer by `write_page`, also if HQ did
 * not answer. False: HQ cannot be asked now, and nothing was done. */
bool look_up_lots(struct call *call, const uint8_t *account, page_writer write_page, size_t limit);

/* Answer with the orders of that name, after HQ has sent what earlier incarnations did under it. */
void look_up_order(struct call *call, const char *name);

/* Write the answer to a look-up into w (cleared first). a: the account; NULL: it was not found. */
void look_up_answer(struct store *s, const struct command_reader *r, const struct account *a,
		    struct json_writer *w);

/* The same for a card that was changed, or has claimed a coupon. */
void card_change_answer(struct store *s, const struct account *a, const struct agent_answer *x,
			struct json_writer *w);

/* Read a field, and add it to the fingerprint. Fields that must not be in it, such as a PIN, are
 * read with body_* instead. */
const char *command_text(struct command_reader *r, struct body_scope *s, const char *name,
			 enum body_need need, const struct body_text *bounds);
int64_t command_int(struct command_reader *r, struct body_scope *s, const char *name,
		    enum body_need need, int64_t min, int64_t max, int64_t fallback);
bool command_bool(struct command_reader *r, struct body_scope *s, const char *name);

/* Read whom the request or one of its lines credits, and add that to `print`. On a counter's lane each must be the
 * number of one of the store's employees; a till may send any text. */
struct staff_credit command_credit(struct command_reader *r, struct body_scope *s,
				   struct fingerprint *print);

/* Read "payment_ref" of the request or of one of its tenders. It must not be a payment code of the
 * wallet `tender`, which may be NULL. */
const char *command_payment_ref(struct body_scope *s, const char *tender,
				struct fingerprint *print);

/* A sale's tenders, for body_word(). The first is stored value. */
extern const char *const sale_tender_words[];

/* Read the optional "lot" of a package; 0 if there is none. */
int64_t command_lot(struct command_reader *r, struct body_scope *top);

/* Read "card_no", or "account" instead. A member code in "card_no" counts as its account (MC1). */
void command_card(struct command_reader *r);

/* MC1 Fail the body if a field other than "card_no" has a member code. A scanner types into whichever
 * field has the focus, and most fields go into the entry. */
void command_refuse_stray_codes(struct command_reader *r);

/* Set the command's `code`, if the request's member code can replace its PIN. */
void command_offer_code(struct command_reader *r);

/* Read the card or account, and the PIN, by which a customer authorises a refund. All are optional.
 * None goes into the fingerprint, so a retry is recognised with or without them. */
void command_proof(struct command_reader *r);

/* Read the PIN. It does not go into the fingerprint. */
void command_pin(struct command_reader *r);

/* Answer with the first error in the request, or have the command judged. Takes r. */
void command_finish(struct command_reader *r);

/* Commit what a handler wrote, before it answers. False: that failed, and the request is
 * answered. */
bool call_commit(struct call *call);

/* The same after a write with this result. If that has failed, roll back and answer. */
bool call_commit_write(struct call *call, int result);

/* Begin to read the request's body. On a counter's lane, its "approval" counts as read. */
void call_open_body(const struct call *call, struct json_body *ret);

/* Read "operator". On a counter's lane it is the employee's number instead, which `call` owns. */
const char *call_operator(const struct call *call, struct body_scope *top);

/* Fail the body unless the text, which is from the path, is an order number. */
void call_check_order_no(struct body_scope *top, const char *text);

/* Read "verb", which must be one that has orders. After an error it is AGENT_VERB_SALE. */
enum agent_verb call_order_verb(struct body_scope *top);

/* Answer with the body's error. False: it has none. */
bool call_body_failed(struct call *call, struct json_body *b);

/* Read a number from the query; the fallback if it is not there. -1: it is no number, or out of
 * range; then answer with call_query_refuse. */
int64_t call_query_int(struct call *call, const char *name, int64_t min, int64_t max,
		       int64_t fallback);
void call_query_refuse(struct call *call, const char *name, int64_t min, int64_t max);

/* Who may make a call. What a counter's lane needs is after the semicolon. "Lane" includes a lane for `online` only
 * where the comment says so. */
enum who {
	WHO_ANY,
	WHO_LANE, /* any lane; the right `sell` */
	WHO_SELL, /* any lane, also for `online`; `sell` */
	WHO_TOP_UP, /* any lane, also for `online`; `top_up` */
	WHO_REFUND, /* any lane, also for `online`; `refund` */
	WHO_PAYMENT, /* any lane; an employee, whose rights the handler judges */
	WHO_STOCK, /* any lane; `stock` */
	WHO_CANCEL, /* any lane, also for `online`; an employee, whose rights the core judges */
	WHO_CLOSE, /* any lane, also for `online`; `manage` */
	WHO_MANAGER, /* a manager's lane; `manage` */
	WHO_ADMIN,
	WHO_PAIRER, /* the administrator; `manage` */
	WHO_READER, /* lane or administrator; a right to serve customers */
	WHO_ORDER, /* lane, also for `online`, or administrator; an employee, whose rights the handler judges */
	WHO_REFUND_QUOTE, /* any lane, also for `online`; a right to serve customers */
	WHO_OFFERS, /* lane, also for `online`, or administrator; an employee */
	WHO_PAIRED, /* lane, also for `online`, or administrator; nothing */
	WHO_COUNTER, /* only a counter's lane; nothing */
	WHO_EMPLOYEE, /* only a counter's lane; an employee */
	WHO_TOTALS, /* only a counter's lane; `manage` */
};

/* Every call of the API: method, path, who may call it, and its handler. */
#define ROUTES(X)                                                                            \
	X("POST", "/v1/sales", WHO_SELL, handle_sales)                                       \
	X("POST", "/v1/top-ups", WHO_TOP_UP, handle_top_ups)                                 \
	X("POST", "/v1/top-up-quotes", WHO_OFFERS, handle_top_up_quotes)                     \
	X("POST", "/v1/refunds", WHO_REFUND, handle_refunds)                                 \
	X("POST", "/v1/refund-quotes", WHO_REFUND_QUOTE, handle_refund_quotes)               \
	X("POST", "/v1/quotes", WHO_SELL, handle_quotes)                                     \
	X("POST", "/v1/payments", WHO_PAYMENT, handle_payment_charge)                        \
	X("GET", "/v1/payments", WHO_READER, handle_payments)                                \
	X("GET", "/v1/payments/{}", WHO_READER, handle_payment)                              \
	X("POST", "/v1/payments/{}/void", WHO_PAYMENT, handle_payment_void)                  \
	X("POST", "/v1/cards", WHO_SELL, handle_cards)                                       \
	X("POST", "/v1/cards/search", WHO_READER, handle_search)                             \
	X("GET", "/v1/privacy-notice", WHO_READER, handle_privacy_notice)                    \
	X("POST", "/v1/cards/block", WHO_MANAGER, handle_card_block)                         \
	X("POST", "/v1/cards/unblock", WHO_MANAGER, handle_card_unblock)                     \
	X("POST", "/v1/cards/replace", WHO_MANAGER, handle_card_replace)                     \
	X("POST", "/v1/cards/link", WHO_MANAGER, handle_card_link)                           \
	X("POST", "/v1/cards/pause", WHO_MANAGER, handle_card_pause)                         \
	X("POST", "/v1/cards/resume", WHO_MANAGER, handle_card_resume)                       \
	X("POST", "/v1/cards/extend", WHO_MANAGER, handle_card_extend)                       \
	X("POST", "/v1/cards/transfer", WHO_MANAGER, handle_card_transfer)                   \
	X("POST", "/v1/cards/merge", WHO_MANAGER, handle_card_merge)                         \
	X("POST", "/v1/cards/phone", WHO_MANAGER, handle_card_phone)                         \
	X("POST", "/v1/cards/pin", WHO_MANAGER, handle_card_pin)                             \
	X("POST", "/v1/coupons/claim", WHO_SELL, handle_coupon_claim)                        \
	X("POST", "/v1/points/redemptions", WHO_LANE, handle_redemptions)                    \
	X("POST", "/v1/orders/{}/cancel", WHO_CANCEL, handle_cancel)                         \
	X("GET", "/v1/queued-orders", WHO_READER, handle_queued_orders)                      \
	X("POST", "/v1/queued-orders/{}/settle", WHO_MANAGER, handle_settle)                 \
	X("POST", "/v1/days/{}/close", WHO_CLOSE, handle_close_day)                          \
	X("GET", "/v1/accounts/{}", WHO_READER, handle_account)                              \
	X("GET", "/v1/accounts/{}/activities", WHO_READER, handle_activities)                \
	X("GET", "/v1/stock", WHO_STOCK, handle_stock_levels)                                \
	X("POST", "/v1/stock", WHO_STOCK, handle_stock)                                      \
	X("GET", "/v1/catalog", WHO_OFFERS, handle_catalog)                                  \
	X("GET", "/v1/orders/{}", WHO_ORDER, handle_order)                                   \
	X("GET", "/v1/orders", WHO_READER, handle_orders)                                    \
	X("GET", "/v1/receipts/{}", WHO_READER, handle_receipt)                              \
	X("GET", "/v1/health", WHO_PAIRED, handle_health)                                    \
	X("GET", "/v1/doctor", WHO_ADMIN, handle_doctor)                                     \
	X("GET", "/v1/openapi.json", WHO_ANY, handle_openapi)                                \
	X("POST", "/v1/pair", WHO_ANY, handle_pair)                                          \
	X("POST", "/v1/lanes/pair", WHO_PAIRER, handle_lanes_pair)                           \
	X("GET", "/v1/lanes", WHO_PAIRER, handle_lanes_list)                                 \
	X("DELETE", "/v1/lanes/{}", WHO_PAIRER, handle_lanes_revoke)                         \
	X("GET", "/v1/session", WHO_COUNTER, handle_session)                                 \
	X("POST", "/v1/session", WHO_COUNTER, handle_sign_in)                                \
	X("DELETE", "/v1/session", WHO_COUNTER, handle_sign_out)                             \
	X("PUT", "/v1/staff/{}/pin", WHO_EMPLOYEE, handle_staff_pin)                         \
	X("POST", "/v1/shifts", WHO_EMPLOYEE, handle_shifts)                                 \
	X("GET", "/v1/days/{}", WHO_TOTALS, handle_day)                                      \
	X("GET", "/v1/drafts", WHO_EMPLOYEE, handle_drafts)                                  \
	X("PUT", "/v1/drafts/{}", WHO_EMPLOYEE, handle_draft_save)                           \
	X("DELETE", "/v1/drafts/{}", WHO_EMPLOYEE, handle_draft_delete)                      \
	X("GET", "/v1/bell", WHO_COUNTER, handle_bell)                                       \
	X("GET", "/v1/board", WHO_EMPLOYEE, handle_board)                                    \
	X("PUT", "/v1/board", WHO_EMPLOYEE, handle_board_settings)                           \
	X("POST", "/v1/online-orders/{}/start", WHO_EMPLOYEE, handle_online_order_start)     \
	X("POST", "/v1/online-orders/{}/ready", WHO_EMPLOYEE, handle_online_order_ready)     \
	X("POST", "/v1/online-orders/{}/collect", WHO_EMPLOYEE, handle_online_order_collect) \
	X("POST", "/v1/online-orders/{}/cancel", WHO_EMPLOYEE, handle_online_order_cancel)   \
	X("POST", "/v1/online-orders/{}/serve", WHO_EMPLOYEE, handle_online_order_serve)     \
	X("POST", "/v1/hq-calls", WHO_EMPLOYEE, handle_hq_call)                              \
	X("POST", "/v1/print", WHO_EMPLOYEE, handle_print)                                   \
	X("GET", "/v1/printer", WHO_EMPLOYEE, handle_printer)                                \
	X("PUT", "/v1/printer", WHO_EMPLOYEE, handle_printer_set)                            \
	X("PUT", "/v1/slips/{}", WHO_EMPLOYEE, handle_slip_save)                             \
	X("GET", "/v1/slips/{}", WHO_EMPLOYEE, handle_slip)                                  \
	X("DELETE", "/v1/slips/{}", WHO_EMPLOYEE, handle_slip_discard)                       \
	X("GET", "/v1/journal", WHO_ADMIN, handle_journal)                                   \
	X("POST", "/v1/journal/verify", WHO_ADMIN, handle_journal_verify)

#define X(method, pattern, who, handle) void handle(struct call *call);
ROUTES(X)
#undef X

#endif
