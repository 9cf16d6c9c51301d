/* Decides what HQ may do after a database restore, and which step of the recovery comes next.
 *
 * A restored database may lack messages that HQ has already signed and sent. So when HQ starts
 * on a database that may be a restored one, its books are unverified. It asks the relays where
 * each down log ends. If HQ finds its own signature on something that the books lack, the
 * recovery begins. "Confirmation" means that an operator has allowed HQ to continue (`books
 * resume`).
 *
 *   SURE <──all reported, or confirmation── ASKING <── a start on a database that may be restored
 *    │ ^                                       │
 *    │ └──all is in── MENDING <────────────────┤ HQ's signature on something that the books lack
 *    │      ^            │ confirmation        │
 *    │      └──────── GOING_ON                 │
 *    └─────────────────────────────────────────┘
 *
 * Relays and stores send the lost messages back, and HQ appends them to their down log at once.
 * HQ books the grants among them again in the order of the log, each as soon as the books know
 * its lots or hold its receipt. This may take the pool below zero, until the entries that had
 * filled it are booked again.
 *
 * Invariants
 *   MD1 HQ makes new decisions, such as grants, only in the states SURE and GOING_ON. In the
 *       other states, a new decision could contradict one that the restore has lost.
 *   MD2 After a restore, HQ appends to a store's down log only when the relay has reported where
 *       that log ends, and HQ has booked every message up to there. Otherwise HQ could sign two
 *       different messages with the same sequence number.
 *   MD3 An entry waits until HQ has booked the down messages that it covers, and any fence that
 *       came before it. Otherwise HQ would quarantine a correct entry, or miss that an entry is
 *       late. While lost messages are still arriving, HQ books no entries at all, because one of
 *       these messages may revoke an incarnation.
 *   MD4 Some steps may cost money or quarantine an entry. HQ takes them only when nothing else
 *       can make progress, and when no node that may have the missing data is offline. An
 *       operator can override the second condition by giving up on those nodes.
 *   MD5 An operator's confirmation takes effect within MEND_PATIENCE_MS, whatever a host or a
 *       relay claims to have. Otherwise a dishonest node could delay the recovery for ever. */
#ifndef TRIB_HQ_RECOVERY_H
#define TRIB_HQ_RECOVERY_H

#include "hq/core/ingest.h"

#define MEND_GRACE_MS 12000u /* whoever has lost a link tries again within 10 s */
#define MEND_PATIENCE_MS 600000u

enum mend_state {
	MEND_SURE,
	MEND_ASKING,
	MEND_MENDING,
	MEND_GOING_ON
};

enum mend_leave { /* what an operator has confirmed */
	MEND_LEAVE_NONE,
	MEND_LEAVE_GO_ON, /* to decide without the nodes that are offline */
	MEND_LEAVE_GIVE_UP, /* also to end the recovery without their data */
};

struct mend_life { /* by ingest's index of the stream; zero: all is verified */
	/* As the database has it. */
	uint64_t redo_seq; /* the first message that is back, but not booked */
	uint64_t late_seq, revoked_seq; /* the first entries behind fences that are not booked */
	int32_t heir; /* the successor store, if the store's closing is not booked yet */
	bool is_end_due; /* it is fenced, but its down log lacks `Ended` */
	uint32_t before; /* its store's previous incarnation; index + 1 */

	/* As the relays report it. */
	bool is_untold; /* the end of its down log is not reported yet */
	bool is_lacking; /* a linked relay has more of that log, or has yet to answer */
	uint64_t spooled_seq, box_seq; /* so far its journal can be had */
};

struct mend {
	struct ingest *ingest; /* borrowed */
	enum mend_state state;
	enum mend_leave leave;
	enum mend_leave timed_leave; /* the one that was given at leave_ms */
	uint64_t leave_ms;
	bool is_gathering; /* messages are coming back, so nothing is booked (MD3) */
	bool was_set_back; /* ever. Then a return in quarantine may keep the pool below zero until its repair */
	uint64_t news_ms; /* when HQ last learned of a new node */
	uint64_t n_changes; /* of the books, other than by entries */
	uint64_t progress,
		moved_ms; /* a number that changes when anything moves, and when it did */
	uint64_t redone_at, woken_at, passed_at,
		settled_at; /* the progress at the last try of each */
	struct mend_life lives[INGEST_MAX_STREAMS];
};

enum mend_step_kind {
	MEND_WAIT,
	MEND_DO_FENCE, /* fence, revoke or close the stream: see mend_next_fence() */
	MEND_DO_REDO, /* book the grants that can be booked now */
	MEND_DO_VOID, /* drop the oldest grant that is not booked */
	MEND_DO_PASS_DEBTS, /* pass on the points debt of fenced incarnations */
	MEND_DO_SETTLE, /* fill the pool where it is below zero: with stranded value, or as a loss */
	MEND_DO_END_LOG, /* append `Ended` for the stream */
};

struct mend_step {
	enum mend_step_kind kind;
	uint32_t stream;
};

struct mend_told { /* a relay's report about an incarnation */
	bool is_home; /* the relay serves the incarnation */
	bool is_complete; /* the host cannot have more than this */
	uint64_t down_seq, spooled_seq, box_seq;
};

/* Move to ASKING or MENDING. The relays must report the ends of all down logs again. */
void mend_doubt(struct mend *m, enum mend_state to, uint64_t now_ms);

void mend_tell(struct mend *m, uint32_t stream, const struct mend_told *t, uint64_t now_ms);

/* Set which entries ingest holds back (MD3). Call it after each change of m, before the next
 * group is built. */
void mend_hold(struct mend *m);

/* Return the next step. The state may change, and ingest may have work again. n_awaited is the
 * number of relays that have not reported yet. A step must have ended before the next call. If
 * it changed the books or failed, raise n_changes. */
struct mend_step mend_next(struct mend *m, unsigned n_awaited, uint64_t now_ms);

/* The first entry after the incarnation's next fence; 0: no fence is due. */
uint64_t mend_next_fence(const struct mend_life *l, bool *ret_is_revocation);

static inline bool mend_may_decide(const struct mend *m)
{
	return m->state == MEND_SURE || m->state == MEND_GOING_ON;
}

static inline bool mend_is_set_back(const struct mend *m)
{
	return m->state == MEND_MENDING || m->state == MEND_GOING_ON;
}

bool mend_is_log_open(const struct mend *m, uint32_t stream);

/* True if HQ waits for a report from the stream's host. */
bool mend_is_silent(const struct mend *m, uint32_t stream);

/* How many of the reported entries are not booked yet. */
uint64_t mend_unbooked(const struct mend *m, uint32_t stream);

/* False if the stream has no grants to book, or enough in transit for its next entries. */
bool mend_wants_grants(const struct mend *m, uint32_t stream);

#endif
