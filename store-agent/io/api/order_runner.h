/* Does what the host owes its online orders (core/online_order.h): it prices, sells, closes and cancels them.
 *
 *   HQ's notice ──> order_exchange.c asks ──> trib-crm's requests ──> order_runner.c ──> commands, rows
 *                          ^                                                                  │
 *                          └────────────── quotes, and states that are booked ────────────────┘
 *
 * Each step follows from the committed rows, and trib-crm repeats a request until a state shows its result. So nothing
 * here has to outlast the process. order_reader.c makes the commands, and handlers/board.c serves the counter. */
#ifndef TRIB_STORE_ORDER_RUNNER_H
#define TRIB_STORE_ORDER_RUNNER_H

#include <jansson.h>

#include "store-agent/core/agent.h"
#include "store-agent/io/journal/journal_stock.h"
#include "store-agent/io/members/member_call.h"

#define ORDER_COMMANDS_MAX 24 /* that wait for HQ; fewer than a lane's share of the wants (N5) */

struct call;
struct command_reader;

/* What staff set on the board. The pause and the longer wait end with the business day. */
struct board_settings {
	bool is_paused, starts_automatically;
	int32_t extra_min;
};

struct order_exchange { /* order_exchange.c's own */
	struct member_call call;
	bool is_asking, is_due;
	uint64_t not_before_ms; /* monotonic: after a question without an answer */
	json_t *quotes; /* owned: results to send; or NULL */
	json_t *sent; /* owned: the question that is under way; or NULL */
	json_t *status; /* owned: as trib-crm has it; or NULL */
	bool is_at_limit; /* HQ does not know that yet */
};

struct order_runner {
	ev_timer timer;
	bool has_work, awaits_booking;
	uint64_t booked_seq; /* when the orders were last looked at */
	uint64_t revision; /* changes whenever the board may look different */
	uint64_t rang_ms; /* monotonic: when a device last reported that it can ring; or 0 */
	uint64_t forgot_ms; /* monotonic: when old orders were last deleted; or 0 */
	json_t *requests; /* owned: trib-crm's that wait; or NULL */
	size_t n_commands;
	struct command_reader *commands[ORDER_COMMANDS_MAX]; /* owned */
	struct journal_stock_sums stock;
	struct order_exchange exchange;
};

/* ---- order_runner.c ---- */

void order_runner_start(struct store *s);
void order_runner_finish(struct store *s);

/* Do what is due. Call it before each turn ends. True: call it again soon. */
bool order_runner_step(struct store *s);

/* An order, its payment or a setting has changed. */
void order_runner_wake(struct store *s);

/* Write a changed order in the turn's transaction. If it is closed, void its payments too (OD1). ERR_FULL. */
int MUST_CHECK order_runner_save(struct store *s, const struct online_order *o, const json_t *data);

/* Write the order that an entry has moved, in the entry's transaction. ERR_FULL. */
int MUST_CHECK order_runner_append(struct store *s, const struct agent_append *x);

/* Take the answer without an entry to one of the runner's own commands. */
void order_runner_on_answer(struct store *s, const struct agent_answer *x);

/* The command is about to be destroyed. It need not be the runner's. */
void order_runner_forget(struct store *s, const struct command_reader *r);

/* Bring the stock levels up to date, before the journal loads the sale of an online order. */
void order_runner_sum_stock(struct store *s);

/* Add to what the journal has loaded for that sale. */
void order_runner_load(struct store *s, const struct agent_command *c, struct order_facts *ret);

struct order_context order_runner_context(struct store *s);
enum order_payment order_runner_payment(struct store *s, const char *number);
bool order_runner_can_ring(const struct store *s);

struct board_settings board_settings_read(struct store *s);
int MUST_CHECK board_settings_write(struct store *s, const struct board_settings *b);

/* ---- order_exchange.c ---- */

void order_exchange_start(struct store *s);
void order_exchange_finish(struct order_exchange *x);

/* Ask trib-crm if that is due, or if there is something to report. True: something is still unreported. */
bool order_exchange_step(struct store *s);

/* Send this result of a quote with the next question. Takes it. */
void order_exchange_add_quote(struct store *s, json_t *result);

/* An order's state as trib-crm and the board get it; a new reference. */
json_t *order_exchange_describe(struct store *s, const struct online_order *o);

/* ---- order_reader.c ---- */

/* Make a command of the built-in lane, for which no till waits. */
struct command_reader *order_reader_create(struct store *s, enum agent_verb verb);

/* Make r's command, whose verb is SALE, the sale or redemption of a cart. Without a number it is a quote. The reader
 * keeps a reference to the cart. False: the cart is malformed. */
bool order_reader_sell(struct command_reader *r, const char *number, json_t *cart,
		       int64_t confirmed_ms);

/* Make r's command, whose verb is CANCEL, the cancel of the order. `reason` must be static. */
void order_reader_cancel(struct command_reader *r, const struct online_order *o,
			 enum order_canceller by, const char *reason);

/* The lines of an online order's entry, as the board shows them; a new reference. */
json_t *order_reader_lines(const Trib__V1__Entry *e);

/* ---- order_slip.c ---- */

/* Let the bar's slip of the order wait for the host's printer, if there is one. The caller commits, and then calls
 * printers_send_slips(). ERR_FULL. */
int MUST_CHECK order_slip_put(struct store *s, const struct online_order *o);

#endif
