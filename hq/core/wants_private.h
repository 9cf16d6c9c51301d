/* The table of open wants, and the functions that the `wants*.c` files share. Other modules use
 * wants.h, which also has the invariants. */
#ifndef TRIB_HQ_WANTS_PRIVATE_H
#define TRIB_HQ_WANTS_PRIVATE_H

#include "hq/core/spending_order.h"
#include "hq/core/wants.h"

#define NONE UINT32_MAX
#define RETRY_MS 100u
#define MAX_MOVES 8u /* more moves of a receipt during one want mean that a store reports falsely */
#define GIVE_UP_MS 5000u /* after a want's time is over, if the database still fails */

enum want_state {
	WANT_FREE,
	WANT_QUEUED, /* in its account's list */
	WANT_LOCATING, /* this and the states below are of receipts */
	WANT_RECALLING, /* the recall is being written, or waits for the store */
	WANT_WRITING,
	WANT_RETRYING,
};

enum want_order { /* W9 */
	ORDER_UNTRIED,
	ORDER_AWAITED, /* HQ has recalled what the pool's grant would skip */
	ORDER_ENDED,
};

struct want {
	enum want_state state;
	uint32_t generation; /* counts how often this slot of the table was used */
	struct wants_asked asked;
	uint64_t asked_ms, deadline_ms;
	uint64_t again_ms; /* RETRYING */
	uint32_t subject; /* its account, if it is not for a receipt */
	uint32_t next; /* in the account's list */
	uint64_t turn; /* rises with each want for an account: the order in which they came */
	bool is_passed; /* W2: judged in this pass, and there was nothing for it */
	enum want_order order;
	uint32_t holder; /* stream of the store that has the receipt */
	uint64_t recall_seq; /* 0: not written yet */
	uint32_t n_moves; /* how often a store said that the receipt is elsewhere */
	struct pin_verdict pin;
	/* By quota: what may be on its way into the books (see wants_limit.c), and its stream's
	 * `settled` when the books were last asked. */
	uint64_t promised[WANTS_QUOTA_COUNT], settled_before[WANTS_QUOTA_COUNT];
};

enum subject_state {
	SUBJECT_FREE,
	SUBJECT_READING,
	SUBJECT_CHECKING,
	SUBJECT_WRITING,
	SUBJECT_WAITING
};

enum recall_state {
	RECALL_OPEN, /* it is being written, or waits for the store's answer */
	RECALL_GIVEN,
	RECALL_REFUSED, /* the store has no more to give */
	RECALL_FAILED, /* it could not be written */
};

struct recall {
	uint32_t stream;
	int64_t amount; /* 0: only the spending order needs it (W9) */
	enum recall_state state;
};

struct subject { /* an account for which there are wants */
	enum subject_state state;
	bool is_dirty; /* an entry was booked since this pass over its wants began */
	uint8_t account[ACCOUNT_ID_BYTES];
	uint32_t first, last; /* its list of wants; the first one is served now */
	uint32_t next; /* in its bucket: subject + 1 */
	uint64_t again_ms; /* WAITING after a failure; else UINT64_MAX */
	size_t n_recalls;
	struct recall recalls[WANTS_MAX_RECALLS];
};

struct numbers { /* numbers of the wants that came since one start of the store */
	uint64_t newest;
	uint64_t seen; /* bit n: number newest - n came; 0: this struct is unused */
};

struct wants_stream {
	uint32_t n_wants, n_checks;
	uint32_t n_unanswered; /* recalls */
	uint64_t ignored_since_ms; /* 0: it does not ignore recalls, as far as we know */
	bool is_alarmed[WANTS_ALARM_COUNT];
	uint8_t next_run;
	struct numbers runs[WANTS_RUNS];
	uint64_t promised[WANTS_QUOTA_COUNT], settled[WANTS_QUOTA_COUNT]; /* running totals */
	uint64_t next_alarm_ms[WANTS_QUOTA_COUNT]; /* no refusal raises an alarm before this time */
};

#define WANTS_BUCKETS 4096u

struct wants {
	uint64_t now_ms;
	size_t n; /* wants in use */
	uint64_t last_turn;
	uint32_t buckets[WANTS_BUCKETS]; /* subject + 1 */
	struct want wants[WANTS_MAX];
	struct subject subjects[WANTS_MAX];
	uint32_t cap_streams;
	struct wants_stream *streams; /* first_streams, or borrowed */
	struct wants_stream first_streams[WANTS_FIRST_STREAMS];
	size_t n_moves;
	struct holdings_move moves[HOLDINGS_MAX_MOVES]; /* of the last GRANT */
	struct spending_order order; /* of the account that is being judged */
	struct wants_asked ended; /* of the last VERDICT for a want that got no slot */
	uint32_t offline[WANTS_MAX_RECALLS]; /* of the last VERDICT that names such stores */
};

static inline uint64_t wants_half_time_ms(const struct want *w)
{
	return w->asked_ms + (w->deadline_ms - w->asked_ms) / 2;
}

struct wants_effect *wants_add(struct wants_effects *out, enum wants_effect_kind kind);

/* Add an effect that names want i. */
struct wants_effect *wants_add_for(struct wants *t, struct wants_effects *out,
				   enum wants_effect_kind kind, uint32_t i);

/* End want i. The caller takes it out of its account's list. */
void wants_free(struct wants *t, uint32_t i);

/* End want i with a verdict. */
struct wants_effect *wants_verdict(struct wants *t, uint32_t i, enum wants_verdict v,
				   struct wants_effects *out);

/* Raise an alarm about the stream, unless it is raised already. */
void wants_raise(struct wants *t, uint32_t stream, enum wants_alarm a, struct wants_effects *out);

/* Count a recall that the store must answer; or uncount one that was answered, or never written. */
void wants_recalled(struct wants *t, uint32_t stream);
void wants_not_recalled(struct wants *t, uint32_t stream);

/* True if the store may get another recall: it is online, and does not ignore recalls (W5). */
bool wants_may_recall(struct wants *t, uint32_t stream, bool is_reachable,
		      struct wants_effects *out);

/* ---- wants_limit.c ---- */

enum wants_room {
	ROOM_ENOUGH,
	ROOM_NONE, /* the alarm is raised */
	ROOM_UNKNOWN, /* ask the books again in a moment */
};

/* What a grant counts against each quota. */
struct wants_amounts {
	int64_t of[WANTS_QUOTA_COUNT];
};

/* What want i counts if it gets the moves of the table, and `lacking` more from the holders in reach.
 * A holder chooses which lots it returns, so of `lacking` only what is certain counts. */
struct wants_amounts wants_amounts_of(const struct wants *t, uint32_t i,
				      const struct wants_account *a, int64_t lacking);

/* Whether the store of want i may be granted so much (W7). */
enum wants_room wants_room_for(struct wants *t, uint32_t i, const struct wants_away *away,
			       struct wants_amounts amounts, struct wants_effects *out);

/* True if the asking store's quotas have space for the moves of the table, and also for the value that they skip. It
 * raises no alarm. */
bool wants_has_room_for_skipped(const struct wants *t, uint32_t i, const struct wants_account *a);

void wants_promise(struct wants *t, uint32_t i, struct wants_amounts amounts);

/* What want i was promised is in the books, or never will be. Call it before each reading, and at the end. */
void wants_settle(struct wants *t, uint32_t i);

/* ---- wants_receipt.c ---- */
void wants_receipt_start(struct wants *t, uint32_t i, struct wants_effects *out);
void wants_receipt_on_located(struct wants *t, uint32_t i, const struct wants_located *at,
			      const struct wants_away *away, struct wants_effects *out);
void wants_receipt_on_stored(struct wants *t, uint32_t i, uint64_t down_seq,
			     struct wants_effects *out);
void wants_receipt_on_failed(struct wants *t, uint32_t i, struct wants_effects *out);

/* Take the answer to a receipt's recall. False: no want waits for a recall of that number. */
bool wants_receipt_on_answer(struct wants *t, const struct wants_recall_answer *a,
			     struct wants_effects *out);
void wants_receipt_on_tick(struct wants *t, uint32_t i, struct wants_effects *out);

/* ---- wants_account.c ---- */

/* Put want i into its account's list. */
void wants_account_start(struct wants *t, uint32_t i, struct wants_effects *out);
void wants_account_on_read(struct wants *t, uint32_t i, const struct wants_account *a,
			   struct wants_effects *out);
void wants_account_on_checked(struct wants *t, uint32_t i, const struct pin_verdict *pin,
			      struct wants_effects *out);
void wants_account_on_stored(struct wants *t, uint32_t i, struct wants_effects *out);
void wants_account_on_failed(struct wants *t, uint32_t i, struct wants_effects *out);
void wants_account_on_booked(struct wants *t, const uint8_t *account, struct wants_effects *out);
void wants_account_on_answer(struct wants *t, const struct wants_recall_answer *a,
			     struct wants_effects *out);
void wants_account_on_recall_failed(struct wants *t, const struct wants_recall_answer *a);
void wants_account_on_tick(struct wants *t, uint32_t subject, struct wants_effects *out);
struct subject *wants_find_subject(struct wants *t, const uint8_t *account);

#endif
