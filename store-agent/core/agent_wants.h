/* Orders that need value, a receipt or an account of other nodes. Each waits for HQ a short time.
 *
 *            decided, and short; the link is open            grant applied, or HQ told
 *   FREE ───────────────────────────────────────> ASKED ───────────────────────────────> MET
 *    ^                                              │                                     │
 *    │                                              │ verdict, end of its time,           │ judged
 *    │                                              │ link lost                           │ again
 *    │              judged for good                 v                                     │
 *    └──────────────────────────────────────────── OVER                                   │
 *    └──────────────── judged for good ───────────────────────────────────────────────────┤
 *                                                 ASKED <── short of something else ──────┘
 *
 * Invariants
 *   N1  an order has at most one want under way, and a want's number is never used again
 *   N2  an order in OVER asks HQ no more: it is decided with what the shop holds
 *   N3  while an order waits, what the shop holds of its account is pinned: no recall and no keep
 *       rule takes it away
 *   N4  a till waits at most wait_ms in all, however many wants its order has
 *   N5  lanes share the wants: however busy some lanes are, another lane's order can still ask */
#ifndef TRIB_AGENT_WANTS_H
#define TRIB_AGENT_WANTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/account.h"
#include "common/core/pin_verdict.h"
#include "common/core/till.h"
#include "store-agent/core/agent_command.h"

#define AGENT_MAX_WANTS 256
#define AGENT_WANT_ROUNDS 8 /* wants of one order */
#define AGENT_WANT_MARGIN_MS 200 /* the least time that we leave for HQ's answer to arrive */
#define AGENT_WANT_MIN_TTL_MS 50

enum agent_want_state {
	AGENT_WANT_FREE,
	AGENT_WANT_ASKED,
	AGENT_WANT_MET,
	AGENT_WANT_OVER
};

/* How HQ, or the relay in its place, ended a want without a grant. */
enum agent_verdict {
	AGENT_VERDICT_TOLD, /* a look-up's answer */
	AGENT_VERDICT_SHORT,
	AGENT_VERDICT_UNKNOWN, /* no such account or receipt */
	AGENT_VERDICT_HELD, /* the receipt is at a store out of reach */
	AGENT_VERDICT_BUSY,
	AGENT_VERDICT_LIMIT, /* HQ grants this shop no more for now */
	AGENT_VERDICT_UNREACHED, /* HQ did not answer in time, or there is no link to it */
};

struct agent_want {
	enum agent_want_state state;
	const struct agent_command *command; /* borrowed while it is held */
	uint64_t id;
	uint8_t account[ACCOUNT_ID_BYTES]; /* zeroes: a receipt is wanted */
	struct till_need need; /* amount 0: a look-up */
	struct agent_receipt_name receipt; /* store NULL: none */
	struct past_span past; /* entries of an earlier life that are wanted instead */
	bool is_pin_open; /* the shop has not checked a PIN itself */
	bool has_card; /* that was shown */
	uint8_t card[ACCOUNT_ID_BYTES];
	bool is_card_ask; /* the command's change of a card is wanted instead */
	uint32_t card_outcome; /* of that, as HQ told it */
	bool has_pin; /* io sends the sale's PIN along */
	struct pin_verdict pin; /* by this want, or an earlier one of the order */
	int32_t today;
	uint32_t ttl_ms;
	uint64_t asked_ms; /* monotonic */
	uint64_t until_ms; /* N4 */
	unsigned rounds; /* wants of this order so far */
	enum agent_verdict verdict; /* in OVER, and in MET after a look-up */
	bool is_total_known; /* HQ told the account's total, and is in touch with all holders */
	char holder[16]; /* has the receipt, or most of the account; "": HQ named none */
	int64_t holder_amount; /* of value */
	int64_t holder_since_ms; /* when it fell silent; 0: it did not */
};

struct agent_wants {
	uint32_t wait_ms; /* 0: HQ is never asked */
	uint32_t round_trip_ms; /* to HQ and back, as measured */
	uint64_t last_id;
	size_t n; /* in use */
	struct agent_want list[AGENT_MAX_WANTS];
	size_t n_due;
	const struct agent_command *due[AGENT_MAX_WANTS]; /* the commands of the last JUDGE */
};

#endif
