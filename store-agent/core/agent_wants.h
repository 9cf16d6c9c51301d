/* Tracks the orders that wait for HQ, because they need value, a receipt or an account from it.
 *
 * If the store cannot serve an order by itself and the link is open, the core sends a want to HQ.
 * It holds the order for a short time, while other orders continue, and judges it again when the
 * want has ended.
 *
 *            decided, and short; the link is open            grant applied, or facts came
 *   FREE ───────────────────────────────────────> ASKED ───────────────────────────────> MET
 *    ^                                              │                                     │
 *    │                                              │ verdict, timeout,                   │ judged
 *    │                                              │ link lost                           │ again
 *    │              judged finally                  v                                     │
 *    └──────────────────────────────────────────── OVER                                   │
 *    └──────────────── judged finally ────────────────────────────────────────────────────┤
 *                                                 ASKED <── short of something else ──────┘
 *
 * Invariants
 *   N1  An order has at most one open want, and a want's number is never used again.
 *   N2  An order in OVER sends no more wants. The core decides it with what the store holds.
 *   N3  While an order waits, what the store holds of its account is pinned: no recall and no keep
 *       rule takes it away. Otherwise the order could be short again when its grant arrives.
 *   N4  A till waits at most wait_ms in total, however many wants its order needs.
 *   N5  Each lane gets only a share of the want slots. So however busy some lanes are, an order of
 *       another lane can still send a want.
 *   N6  Wants before openings (IC10) use at most half of the rate that a relay forwards (R8), and
 *       wants of totals a quarter. Otherwise a program that opens or reads cards in bulk would make
 *       the relay drop the wants of sales.
 *   N7  A verdict can overtake a grant, which its facts count as the store's. So a look-up ends only
 *       when the store has the down log as far as HQ had written it; until then the balance would lack
 *       that grant. After a third of wait_ms, HQ's answer counts as it is. The verdict SHORT of a lot,
 *       or of some of its uses, never counts without that log: a refill may be bringing them. A refund
 *       that would be refused because its facts are ahead of the log asks again.
 *   N8  A refill can cross a want of value. HQ cannot meet that want from what it has sent already, so
 *       the order is judged again, and asks only for what it still lacks. */
#ifndef TRIB_AGENT_WANTS_H
#define TRIB_AGENT_WANTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/ledger/account.h"
#include "common/core/pin_verdict.h"
#include "common/core/till/till.h"
#include "store-agent/core/agent_command.h"

#define AGENT_MAX_WANTS 256
#define AGENT_WANT_ROUNDS 8 /* wants of one order */
#define AGENT_WANT_MARGIN_MS 200 /* the least time that we leave for HQ's answer to arrive */
#define AGENT_WANT_MIN_TTL_MS 50
#define AGENT_OPENING_EVERY_MS 10 /* N6: the rate of the wants before openings */
#define AGENT_OPENING_BURST 1000
#define AGENT_TOTALS_EVERY_MS 20 /* N6: the rate of the wants of totals */
#define AGENT_TOTALS_BURST 500

enum agent_want_state {
	AGENT_WANT_FREE,
	AGENT_WANT_ASKED,
	AGENT_WANT_MET,
	AGENT_WANT_OVER
};

/* How HQ, or the relay while HQ is offline, ended a want without a grant. */
enum agent_verdict {
	AGENT_VERDICT_ANSWERED, /* a look-up's answer */
	AGENT_VERDICT_SHORT,
	AGENT_VERDICT_UNKNOWN, /* no such account or receipt */
	AGENT_VERDICT_HELD, /* the receipt, or a part of the wanted lot, is out of reach */
	AGENT_VERDICT_BUSY,
	AGENT_VERDICT_LIMIT, /* HQ grants this store no more for now */
	AGENT_VERDICT_UNREACHED, /* HQ did not answer in time, or there is no link to it */
};

struct agent_want {
	enum agent_want_state state;
	const struct agent_command *command; /* borrowed while it is held */
	uint64_t id;
	uint8_t account[ACCOUNT_ID_BYTES]; /* zeroes: a receipt is wanted */
	struct till_need need; /* amount 0: a look-up */
	struct agent_receipt_name receipt; /* store NULL: none */
	struct history_span history; /* entries of an earlier incarnation that are wanted instead */
	bool is_pin_open; /* the store has not checked a PIN itself */
	bool has_card; /* that was shown */
	uint8_t card[ACCOUNT_ID_BYTES];
	bool is_opening; /* it asks whether the chain knows the card that the command would open */
	bool is_card_ask; /* the command's change of a card is wanted instead */
	uint32_t card_outcome; /* of that change, as HQ reported it */
	struct slice coupon; /* that it has claimed; lot 0: none */
	bool has_pin; /* io sends the order's PIN along */
	bool has_code; /* or its member code */
	int64_t code_amount; /* the most that the order has asked HQ to accept that code for */
	struct pin_verdict pin; /* of either, by this want or an earlier one of the order */
	int32_t today;
	uint32_t ttl_ms;
	uint64_t asked_ms; /* monotonic */
	uint64_t until_ms; /* N4 */
	unsigned rounds; /* wants of this order so far */
	enum agent_verdict verdict; /* in OVER, and in MET after a look-up */
	bool has_only_facts; /* HQ has answered it without a grant, and without a refusal */
	uint64_t awaited_down_seq; /* in ASKED, after the verdict (N7); else 0 */
	uint64_t answer_due_ms; /* with `has_only_facts`: when that wait ends */
	bool is_crossed; /* by a refill (N8) */
	uint64_t crossed_id; /* of the order's earlier want that was, and that HQ may still meet; or 0 */
	bool is_total_known; /* HQ reported the account's total, and all holders are online */
	char holder[16]; /* has the receipt, or most of the account; "": HQ named none */
	int64_t holder_amount; /* of value */
	int64_t holder_since_ms; /* when it went offline; 0: it is online */
};

struct agent_wants {
	uint32_t wait_ms; /* 0: HQ is never asked */
	uint32_t round_trip_ms; /* to HQ and back, as measured */
	uint64_t last_id;
	uint64_t openings_ms; /* N6: when the wants before openings so far would end at their rate */
	uint64_t totals_ms; /* the same for the wants of totals */
	size_t n; /* in use */
	struct agent_want list[AGENT_MAX_WANTS];
	size_t n_due;
	const struct agent_command *due[AGENT_MAX_WANTS]; /* the commands of the last JUDGE */
};

#endif
