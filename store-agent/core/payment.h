/* Decides what becomes of a store payment on its host: an order uses it, or it is voided.
 *
 *   a scan ──> PENDING ──trib-crm: paid──> PAID ──the order's entry──> USED
 *               │   └───── a sale with `accept_pending` ────────────────^
 *               │                           │
 *               └──────────┬────────────────┘ a void, the order's cancel, or trib-crm: failed
 *                          v
 *                       VOIDED ──trib-crm: ended──> ENDED
 *
 * A restored host may have lost the entry that used a payment. Then trib-crm reports it as used.
 *
 * Invariants (trib-crm keeps the other ones of SP)
 *   SP1 The host commits a payment, and a void, before it sends a question about it. No file, log or
 *       row has the payment code.
 *   SP2 A payment is used or voided, never both. Using commits with the entry, and needs the same
 *       order, tender and amount. Cancelling an order voids its unused payments. An order that leaves
 *       one out is refused. So is a further payment, unless all earlier ones are voided, or paid and
 *       named in `after`.
 *   SP5 The host voids a failed payment too, and repeats each void until trib-crm reports that the
 *       payment has ended at the gateway. No timer voids a payment. */
#ifndef TRIB_AGENT_PAYMENT_H
#define TRIB_AGENT_PAYMENT_H

#include "common/core/till/store_payment.h"
#include "store-agent/core/agent.h"
#include "wire.pb-c.h"

#define PAYMENTS_PER_ORDER_MAX 64
#define PAYMENT_WORD_BYTES 32
#define PAYMENT_NEVER UINT32_MAX

enum payment_state { /* the numbers are stored, and the journal's statements compare them */
	PAYMENT_PENDING = 0,
	PAYMENT_PAID = 1,
	PAYMENT_VOIDED = 2,
	PAYMENT_ENDED = 3,
	PAYMENT_USED = 4,
};

struct store_payment {
	char ref[STORE_PAYMENT_REF_BYTES];
	enum agent_verb verb;
	char order_no[ORDER_NO_MAX + 1]; /* the order's name */
	char tender[PAYMENT_WORD_BYTES];
	int64_t amount;
	enum payment_state state;
	char reason[PAYMENT_WORD_BYTES]; /* why it is pending or voided; or "" */
	uint32_t lane;
	char operator_name[4 * OPERATOR_MAX + 1]; /* or "" */
	int64_t at_ms;
	uint32_t voided_lane; /* 0: no lane has voided it */
	char voided_by[4 * OPERATOR_MAX + 1]; /* or "" */
	uint64_t voided_seq; /* where the journal ended then */
};

/* A till's request for a payment. */
struct payment_scan {
	struct store_payment payment; /* as it would be written */
	size_t n_after;
	const char *after[SALE_MAX_TENDERS]; /* the paid payments that the till knows of */
	bool has_merchant, reaches_hq;
};

static inline bool payment_is_unused(const struct store_payment *p)
{
	return p->state == PAYMENT_PENDING || p->state == PAYMENT_PAID;
}

/* The loaded order's payment with that number, or NULL. */
struct store_payment *payment_find(const struct agent_loaded *l, const char *ref);

/* Judge a scan for the order of the command c, for which l was loaded. CODE_OK: the payment may be made,
 * unless payment_find() has it already. A refusal may set facts->param and facts->detail. */
enum code payment_judge_scan(const struct agent *a, const struct agent_command *c,
			     const struct agent_loaded *l, const struct payment_scan *scan,
			     struct till_facts *facts);

/* Judge the tenders of a sale or top-up by its order's payments (SP2). Call this with e NULL before the order is
 * decided, so that it is neither queued nor fetches value in vain, and again with its entry. */
enum code payment_judge_order(const struct agent_command *c, const struct agent_loaded *l,
			      const Trib__V1__Entry *e, struct till_facts *facts);

/* The command has made its order's entry: use the unused payments in l, or void them after a cancel. */
void payment_end_order(const struct agent *a, const struct agent_command *c,
		       struct agent_loaded *l);

/* Whether c's employee may void p. That pays money out, so it needs the right `refund`, unless they have scanned
 * the code at this lane a moment ago. */
bool payment_may_void(const struct agent_command *c, const struct store_payment *p);

/* Void the payment for c's lane, unless it was voided before. CODE_PAYMENT_USED changes nothing. */
enum code payment_void(const struct agent *a, const struct agent_command *c,
		       struct store_payment *p, const char *reason);

/* Apply HQ's answer. was_never_sent: no question about p has reached trib-crm. True: p has changed. */
bool payment_on_answer(struct store_payment *p, const Trib__V1__PaymentAnswer *answer,
		       bool was_never_sent);

/* The time until the next question, after n_asked of them in this state; or PAYMENT_NEVER. */
uint32_t payment_pause_ms(const struct store_payment *p, unsigned n_asked);

#endif
