/* Decides what HQ may do while its books may be older than what it has told others, and what it does
 * next to mend them.
 *
 *   SURE <──all have told, or a person's word── ASKING <── a start on a database that may be another one
 *    │ ^                                           │
 *    │ └──all is in── MENDING <────────────────────┤ HQ's signature on something that it does not know
 *    │      ^            │ a person's word         │
 *    │      └──────── GOING_ON                     │
 *    └─────────────────────────────────────────────┘
 *
 * Messages that come back go into their down log at once. The grants among them are booked again in the
 * log's order, each as soon as the books know its lots, or hold its receipt. The pool may fall below zero
 * by that, until the entries that filled it are booked.
 *
 * Invariants
 *   MD1 HQ decides only while SURE or GOING_ON
 *   MD2 nothing is appended to a down log before its end was told, and all of it is booked
 *   MD3 an entry waits for the messages that it covers, and for the fence before it. Nothing is booked
 *       while messages come back, since one of them may revoke a life
 *   MD4 what may cost money or quarantine an entry happens only when nothing else can move, and when
 *       nobody is silent who could know better, unless a person has given up on them
 *   MD5 a person's word takes effect within MEND_PATIENCE_MS, whatever a box or a relay claims to have */
#ifndef TRIB_HQ_MEND_H
#define TRIB_HQ_MEND_H

#include "hq/core/ingest.h"

#define MEND_GRACE_MS 12000u /* whoever has lost a link tries again within 10 s */
#define MEND_PATIENCE_MS 600000u

enum mend_state {
	MEND_SURE,
	MEND_ASKING,
	MEND_MENDING,
	MEND_GOING_ON
};

enum mend_leave { /* what a person has allowed */
	MEND_LEAVE_NONE,
	MEND_LEAVE_GO_ON, /* to decide without those who are silent */
	MEND_LEAVE_GIVE_UP, /* also to end without what only they have */
};

struct mend_life { /* by ingest's index of the stream; zero: nothing is in doubt */
	/* As the database has it. */
	uint64_t redo_seq; /* the first message that is back, but not booked */
	uint64_t late_seq, revoked_seq; /* the first entries behind fences that are not booked */
	int32_t heir; /* its store was closed, and that is not booked */
	bool is_end_due; /* it is fenced, but its down log lacks `Ended` */
	uint32_t before; /* its store's life before it; index + 1 */

	/* As relays tell it. */
	bool is_untold; /* where its down log ends */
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
	uint64_t news_ms; /* when we last heard of a node for the first time */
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
	MEND_DO_PASS_DEBTS, /* pass on the points debt of fenced lives */
	MEND_DO_SETTLE, /* fill the pool where it is below zero: with stranded value, or as a loss */
	MEND_DO_END_LOG, /* append `Ended` for the stream */
};

struct mend_step {
	enum mend_step_kind kind;
	uint32_t stream;
};

struct mend_told { /* a relay's answer about a life */
	bool is_home; /* it serves the life */
	bool is_complete; /* the box cannot know more */
	uint64_t down_seq, spooled_seq, box_seq;
};

/* Move to ASKING or MENDING: all ends must be told anew. */
void mend_doubt(struct mend *m, enum mend_state to, uint64_t now_ms);

void mend_tell(struct mend *m, uint32_t stream, const struct mend_told *t, uint64_t now_ms);

/* Tell ingest what must wait (MD3). Call it after each change of m, before the next group is built. */
void mend_hold(struct mend *m);

/* What to do now; the state may move, and ingest may have work again. n_awaited: relays that have not
 * told. A step must have ended before the next call. If it changed the books or failed, raise n_changes. */
struct mend_step mend_next(struct mend *m, unsigned n_awaited, uint64_t now_ms);

/* The first entry behind the life's next fence; 0: none is due. */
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

/* True if we wait for a word of the stream's box. */
bool mend_is_silent(const struct mend *m, uint32_t stream);

/* How many of the entries that were told are not booked yet. */
uint64_t mend_unbooked(const struct mend *m, uint32_t stream);

/* False if the stream has no grants to book, or enough under way for its next entries. */
bool mend_wants_grants(const struct mend *m, uint32_t stream);

#endif
