/* Decides everything that the store agent does. This is the interface of the agent's core.
 *
 * The core takes one event (a till's command, a message of the relay, a commit) and returns the
 * effects that io must run. It uses no socket, file or clock itself.
 *
 * One turn of the daemon's loop is one transaction of the journal:
 *
 *   COMMAND ──> LOAD ──> LOADED ──> APPEND or ANSWER      any number of times
 *      ^                    │            │
 *      └── PIN checked ── CHECK_PIN      │
 *      └── day summed ─── SUM_DAY        │
 *      └── JUDGE ──────── ASK            │                  see agent_wants.h
 *                                        │
 *                              (the loop commits once)
 *                                        │
 *                COMMITTED ──────────────┴────────── ROLLED_BACK
 *                    │                                    │
 *              RELEASE the answers, SEND_BATCH      REFUSE them all (disk_low)
 *
 * The link to the relay has these states:
 *
 *            LINK_UP / SEND_HELLO        WELCOME, positions are ours
 *   DOWN ─────────────────────> GREETING ───────────────────────────> OPEN ──> SEND_BATCH ...
 *    ^                              │ WELCOME, the relay or HQ is ahead, or   │
 *    │                              │ has another history                     │ HQ's ack is not of
 *    │                              └──────────────────> HALTED <─────────────┘ this journal
 *    │                                                     │ alarm; nothing is sent
 *    └─────────── LINK_DOWN ────────┴──────────────────────┴────── from each
 *
 * Invariants
 *   E1  durable.seq <= head.seq. The entries between the two belong to the current turn.
 *   E2  The agent answers a request only after it has committed the turn that decided the answer.
 *       Otherwise a crash could lose an order that the till counts as done. A replay waits too,
 *       because the answer that it repeats may be from the same turn.
 *   E3  An entry covers the down log up to down.accepted, because its decision may depend on those
 *       messages. Any of them that are not yet durable are written in the entry's own transaction.
 *   E4  up.end_seq = durable.seq: the agent sends an entry only after it is fsynced. Otherwise,
 *       after a crash, the store could sign a different entry with the same seq.
 *   E5  Each pair of verb and order number succeeds at most once. The order's record is written in
 *       the same transaction as its entry.
 *   E6  booked_seq <= durable.seq and relayed_seq <= durable.seq. The last paragraph says when they
 *       can decrease.
 *   E7  An entry's business day is the day that the clock shows or, if that day is sealed, the next
 *       day that is not sealed (agent_days.h).
 *   E8  The core acks a down message after DOWN_COMMITTED, never in the list of effects that writes
 *       it. Otherwise a crash could lose a message that was acked.
 *   E9  After the effect LOAD, the next event is its LOADED.
 *   E10 Once a signature of HQ or of a clone has proved that this incarnation has another journal,
 *       the agent decides no more entries, not even after a restart. The other journal may already
 *       have spent the same value. The agent then sends entries only if HQ asks for them.
 *   E11 The core does not decide a command while io checks its PIN or sums its day. The second
 *       COMMAND loads and judges the command again, and so sees what happened meanwhile: a cancel,
 *       a lock, or a success from another lane.
 *   E12 The agent writes an entry for a wrong PIN before it answers the till. So a restart cannot
 *       reset the count of wrong PINs.
 *   E13 A cancelled order never succeeds later, whatever its Idempotency-Key.
 *   E14 No entry belongs to a day that was sealed earlier in the journal. The seal itself may
 *       belong to the day that it seals.
 *   E15 A problem of level n with the clock or the disk (agent_clock.h, agent_disk.h) makes the
 *       agent refuse the verbs of rank n and below; see agent_gate.c. The agent still answers
 *       replays, and keeps its link.
 *   E16 The store holds granted value as soon as it has written the grant's message. It answers
 *       each recall with exactly one entry, however often the process dies in between.
 *   E17 Once HQ has fenced this incarnation, the agent writes only one more entry, which says that
 *       the incarnation has ended.
 *
 * relayed_seq is the position up to which the relay claims to have the journal. It decreases if a
 * later message, or a new Welcome, claims less. booked_seq is the position that HQ has signed, and
 * never decreases. */
#ifndef TRIB_AGENT_AGENT_H
#define TRIB_AGENT_AGENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/chain.h"
#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/pickup.h"
#include "common/core/sync.h"
#include "store-agent/core/agent_clock.h"
#include "store-agent/core/agent_command.h"
#include "store-agent/core/agent_days.h"
#include "store-agent/core/agent_disk.h"
#include "store-agent/core/agent_wants.h"

#define AGENT_MAX_PENDING 4096
#define AGENT_MAX_RULE_SETS 8
#define AGENT_MAX_CHECKS 64 /* PINs that are being checked */
#define AGENT_MAX_LANE_CHECKS 4 /* of one lane, so that other lanes need not wait for long */
#define AGENT_MAX_CLOSES 8 /* days that are being summed, or wait for it */
#define AGENT_MAX_HELD (AGENT_MAX_CHECKS + AGENT_MAX_CLOSES + AGENT_MAX_WANTS)
#define AGENT_MAX_EFFECTS 8
#define AGENT_ARENA_BYTES (1024u * 1024)
#define AGENT_DOWN_WINDOW_BYTES (1024u * 1024)
#define AGENT_HEARTBEAT_MS 5000
#define AGENT_SILENCE_MS 20000
#define AGENT_STALL_MS 60000
#define AGENT_MAX_WHYS 6
#define AGENT_NEVER UINT64_MAX

enum agent_link {
	AGENT_LINK_DOWN,
	AGENT_LINK_GREETING,
	AGENT_LINK_OPEN,
	AGENT_LINK_HALTED
};

enum agent_alarm {
	AGENT_ALARM_RELAY_AHEAD, /* the relay says it holds more than our journal has */
	AGENT_ALARM_RELAY_FORK, /* the relay's head differs from ours at the same seq */
	AGENT_ALARM_ROLLED_BACK, /* HQ booked more than our journal has: it was rolled back */
	AGENT_ALARM_ACK_MISMATCH, /* HQ booked another history than ours: a clone or a rollback */
	AGENT_ALARM_DOWN_FORK, /* HQ signed two different down logs */
	AGENT_ALARM_DOWN_TAMPERED, /* the relay changed what HQ signed */
	AGENT_ALARM_BOOKING_STALLED, /* the link is open, entries wait, and HQ signs nothing new */
};

enum agent_event_kind {
	AGENT_EV_COMMAND,
	AGENT_EV_LOADED,
	AGENT_EV_COMMITTED,
	AGENT_EV_ROLLED_BACK,
	AGENT_EV_RULES, /* the rule sets known now */
	AGENT_EV_SETTINGS,
	AGENT_EV_HISTORY, /* what the journal has of earlier incarnations; only between turns */
	AGENT_EV_OUTRUN, /* a clone has signed a run that makes ours old (run.h) */
	AGENT_EV_LINK_UP,
	AGENT_EV_LINK_LOST,
	AGENT_EV_WELCOME,
	AGENT_EV_ACK,
	AGENT_EV_PULL,
	AGENT_EV_CREDIT,
	AGENT_EV_BATCH_SENT,
	AGENT_EV_BLOCKED, /* the link's queue is full */
	AGENT_EV_WRITABLE,
	AGENT_EV_DOWN_BATCH,
	AGENT_EV_DOWN_COMPARED,
	AGENT_EV_DOWN_WRITTEN, /* but not committed: the orders that it helps join the transaction */
	AGENT_EV_DOWN_COMMITTED,
	AGENT_EV_DOWN_FAILED,
	AGENT_EV_WANT_ENDED, /* without a grant; io has stored the account's facts from HQ */
	AGENT_EV_HEARD, /* any other message of the relay */
	AGENT_EV_TICK,
	AGENT_EV_DISK, /* the disk's free space; about once a second */
};

/* A position in our journal that the relay or HQ names, and our own head at the same seq. */
struct agent_claim {
	bool present;
	struct position at;
	const uint8_t *own_head; /* NULL: our journal ends before that seq */
};

struct agent_event {
	enum agent_event_kind kind;
	uint64_t now_ms; /* monotonic */
	int64_t wall_ms;
	/* `WELCOME`, `HEARD`: HQ's steady clock; 0: the relay does not know it */
	uint64_t steady_ms;
	bool is_steady_new; /* `HEARD`: HQ may have started that clock anew */
	enum agent_clock_check clock_check; /* `WELCOME`, `HEARD`: of the relay's wall clock */
	union {
		const struct agent_command *command;
		struct {
			const struct agent_command *command;
			struct agent_loaded *with;
		} loaded;
		struct {
			size_t n; /* at most AGENT_MAX_RULE_SETS */
			const Trib__V1__RuleSet *const *sets; /* borrowed until the next RULES */
			const struct rule_book *const *books; /* of each set; NULL: all are plain */
			const struct catalog *const *catalogs; /* the same; NULL: none has one */
		} rules;
		struct {
			int32_t cutoff_min;
			int32_t region; /* 0: not known */
			uint64_t kinds; /* one bit per kind of entry that HQ books; 0: not known */
			uint32_t entry_format; /* the highest that HQ books */
			bool forbids_top_ups;
			int64_t queued_limit, queued_per_card_limit; /* quotas, in fen; 0: off */
			struct ordering_settings ordering;
			bool is_fenced; /* the down log ends with Ended */
		} settings;
		struct {
			bool is_awaited;
			const struct agent_days *sealed; /* by any incarnation */
		} history;
		struct {
			struct agent_claim relayed;
			struct agent_claim booked; /* HQ's signature verified */
			/* HQ has fenced this incarnation, and lacks its end (W1) */
			bool is_rest_wanted;
			uint64_t window_bytes;
			bool reports_received; /* its credit says how many bytes arrived */
			int64_t clock_ms; /* the relay's wall clock; 0: it vouches for none */
		} welcome;
		int64_t heard_clock_ms; /* `HEARD`: like welcome.clock_ms */
		struct agent_disk_facts disk;
		struct {
			bool is_booked; /* by HQ; false: received by the relay */
			uint64_t seq;
			struct agent_claim booked; /* HQ's signature verified */
		} ack;
		uint64_t pull_from;
		struct {
			uint64_t total; /* that we may send */
			uint64_t received; /* bytes that the relay has received; 0: not reported */
		} credit;
		struct {
			uint64_t last_seq;
			uint64_t bytes;
		} sent;
		struct {
			uint64_t id;
			enum agent_verdict verdict;
			bool is_total_known; /* HQ reported the total, and all holders are online */
			uint64_t down_seq; /* the end of our down log at HQ; 0: not reported */
			uint32_t card_outcome;
			const Trib__V1__SliceEffect *coupon; /* that was claimed; or NULL */
			uint32_t waited_ms; /* how long HQ kept the want */
			struct pin_verdict pin;
			const char *holder; /* has the receipt, or most of the account; or NULL */
			int64_t holder_amount; /* of value */
			int64_t holder_since_ms; /* when it went offline; 0: it is online */
		} ended;
		struct {
			size_t n;
			const uint64_t *wants; /* DOWN_WRITTEN: those that the messages granted */
			int64_t signed_ms; /* when HQ signed the last of them; 0: not known */
			int64_t verified_ms; /* for agent_clock_verified() */
		} granted;
		struct sync_batch down; /* HQ's signature verified */
		struct {
			struct sync_batch batch; /* HQ's signature verified */
			const uint8_t *own_head; /* NULL: not kept */
		} compared;
	};
};

enum agent_effect_kind {
	AGENT_DO_LOAD, /* read what the command needs, then step LOADED */
	AGENT_DO_CHECK_PIN, /* with the account's verifier; set command->pin, step COMMAND again */
	AGENT_DO_LEARN_PIN, /* HQ has found it right: keep a verifier of it, then as above */
	AGENT_DO_SUM_DAY, /* sum its durable entries, set command->close.sum, step COMMAND again */
	AGENT_DO_ASK, /* send this want to HQ; when it has ended, JUDGE names its command */
	AGENT_DO_JUDGE, /* step COMMAND again for each of these commands */
	AGENT_DO_SETTLE, /* this command of the store's own needs no entry: it is done */
	AGENT_DO_POSTPONE, /* this command of the store's own can't be done now: try again later */
	AGENT_DO_APPEND, /* write entry, account and records in the turn's transaction */
	AGENT_DO_ANSWER, /* keep this answer, which has no entry; it is sent after the commit too */
	AGENT_DO_RELEASE, /* answer these requests as decided */
	AGENT_DO_REFUSE, /* answer these requests with `code` instead */
	AGENT_DO_SEND_HELLO,
	AGENT_DO_SEND_BATCH, /* then step BATCH_SENT or BLOCKED */
	AGENT_DO_KEEP_BOOKED, /* store HQ's ack that was just judged, in some later transaction */
	AGENT_DO_KEEP_PROOF, /* store that ack at once: it proves that HQ booked another journal */
	AGENT_DO_DOWN_COMPARE, /* look up our down log's head at seq, then step DOWN_COMPARED */
	AGENT_DO_DOWN_PERSIST, /* write the items from `skip` on, at the beginning of a transaction */
	AGENT_DO_DOWN_ACK,
	AGENT_DO_DOWN_PULL,
	AGENT_DO_HEARTBEAT,
	AGENT_DO_RESTART_LINK,
	AGENT_DO_ALARM,
	AGENT_DO_MAKE_BALLAST, /* the next AGENT_EV_DISK reports whether that worked */
	AGENT_DO_GIVE_UP_BALLAST,
	AGENT_DO_REPORT_CLOCK, /* the clock's level changed, or whose clock we go by */
	AGENT_DO_REPORT_DISK, /* the disk's level changed */
};

/* What an entry changes of the receipt of a sale or top-up. */
struct agent_receipt_change {
	int64_t no; /* as agent_loaded.receipt_no; 0: it changes none */
	int64_t refunded; /* added to the receipt's refunds; below 0: a refund is undone */
	const Trib__V1__Returned *returned; /* of its lines, from now on; or NULL */
	uint64_t undone_seq; /* of the refund that a reversal undoes; else 0 */
};

enum agent_keeps { /* what io stores with an entry, to answer the same request again */
	AGENT_KEEPS_ORDER, /* the answer, by order and key */
	AGENT_KEEPS_SEAL, /* the answer, by day and key */
	AGENT_KEEPS_CANCEL, /* the answer, and that the order is cancelled */
	AGENT_KEEPS_NOTHING, /* nothing: an ANSWER follows, or no till waits for one */
};

struct agent_append {
	const struct agent_command *command;
	enum agent_keeps keeps;
	const Trib__V1__Entry *entry; /* valid until the next LOADED, as all pointers here */
	const uint8_t *bytes;
	size_t len;
	struct position at; /* of the entry */
	struct account *account; /* with the entry folded in; NULL: the entry has none */
	bool is_new_account;
	bool is_new_tier_status; /* the entry has changed it: see tier_status.h */
	bool is_new_day; /* the entry before it belongs to another business day */
	struct balance here; /* what the store holds of the account after the entry */
	struct agent_receipt_change receipt;
	const struct shift *shift; /* with the entry folded in; NULL: the entry is in none */
	int64_t receipt_refunded; /* the receipt's new sum of refunds */
	size_t n_payments;
	const struct store_payment *payments; /* of the entry's order, in their new states (SP2) */
	const struct online_order *order; /* that the entry has moved (OD2); or NULL */
	bool sets_pin;
	struct agent_pin pin; /* its new state */
	bool is_by_code; /* the command's member code has replaced the PIN (MC3) */
	int64_t code_amount;
	bool is_reversing; /* cancel: the entry undoes something */
	bool has_surplus; /* the store now holds more value than the keep rules let stay */
	const struct price_note *notes; /* as in struct till_facts */
	const struct rule_book *book;
};

enum agent_outcome {
	AGENT_OUTCOME_REFUSED,
	AGENT_OUTCOME_REPLAY_KEY,
	AGENT_OUTCOME_REPLAY_ORDER,
	AGENT_OUTCOME_REPLAY_CANCEL, /* the order is cancelled already: repeat that answer */
	AGENT_OUTCOME_QUEUED, /* write agent_loaded.queued in the turn's transaction */
	AGENT_OUTCOME_REPLAY_QUEUED,
	AGENT_OUTCOME_QUOTED,
	AGENT_OUTCOME_REFUND_QUOTED,
	AGENT_OUTCOME_FOUND, /* look-up: the account as it was loaded */
};

/* Which payout was refused, if the code alone does not say what to do (agent_payout.c). */
enum agent_payout {
	AGENT_PAYOUT_NONE,
	AGENT_PAYOUT_TOP_UP, /* these six need a manager's lane */
	AGENT_PAYOUT_GESTURE, /* a quote reports this one too */
	AGENT_PAYOUT_USED_DAYS,
	AGENT_PAYOUT_OTHER_STORE,
	AGENT_PAYOUT_CANCELLED_CREDIT,
	AGENT_PAYOUT_CANCEL,
	AGENT_PAYOUT_WITHOUT_CARD,
	AGENT_PAYOUT_OTHER_CARD,
	AGENT_PAYOUT_UNPROVEN, /* only HQ may pay it */
	AGENT_PAYOUT_TO_PAYER, /* it cannot be cancelled */
};

struct agent_answer {
	const struct agent_command *command;
	enum agent_outcome outcome;
	enum code code; /* refused */
	const char *param; /* or NULL */
	struct detail detail;
	enum agent_payout payout;
	struct {
		enum queue_refusal refusal;
		int64_t left; /* of the quota that refuses it */
		enum queue_result result; /* if the order was queued before */
	} queue;
	enum staff_right right; /* APPROVAL_REQUIRED: the one that is missing */
	struct till_facts facts;
	/* The store that holds the receipt, or money of a card that is not known here; or NULL.
	 * Valid until the next LOADED. */
	const char *held_store;
	int64_t held_amount; /* of money */
	int64_t held_since_ms; /* when that store went offline; 0: it is online */
	bool is_unconfirmed; /* UNKNOWN_CARD: HQ has not answered, so the card may exist */
	bool could_code_pay; /* PIN_UNAVAILABLE: a member code would need no PIN here */
	bool lacks_history; /* ORDER_IN_PROGRESS: by P1 or P2 */
	bool is_held_for_good; /* that store is online, but keeps the receipt of a top-up */
	uint64_t cancel_seq; /* ORDER_CANCELLED: of the entry that reversed the order, or 0 */
	uint64_t met_seq; /* ORDER_CONFLICT, KEY_REUSED: of the entry that is in the way, or 0 */
	uint64_t seal_seq; /* DAY_CLOSED: of the day's seal */
	bool is_wrong_tag; /* of the command's member code (MC4) */
	uint32_t pin_tries_left; /* PIN_WRONG */
	int64_t pin_locked_until_ms; /* PIN_LOCKED, and PIN_WRONG that locked it; else 0 */
	const Trib__V1__Sale *quote; /* QUOTED; `code` says why not. Valid until the next LOADED */
	uint64_t quote_rules_version;
	/* QUOTED, of a top-up: the entry that it would make, and top_up_steps(). Valid as `quote`. */
	const Trib__V1__Entry *quoted, *steps;
	size_t n_steps;
	bool is_pin_required; /* QUOTED */
	const Trib__V1__Entry *refund; /* REFUND_QUOTED: valid until the next LOADED */
	int64_t for_other_cause; /* REFUND_QUOTED, of a top-up: its amount for the other cause */
	bool was_done; /* FOUND: HQ had made this change of a card before */
	const struct slice
		*coupon; /* FOUND: the one that was claimed, valid during the step; or NULL */
	bool keep_key; /* store the answer by its key: a 422, or a replay under a new key */
};

struct agent_effect {
	enum agent_effect_kind kind;
	union {
		const struct agent_command *load; /* also of *_PIN, SUM_DAY, SETTLE, POSTPONE */
		const struct agent_want *want; /* ASK: valid until the next step */
		struct {
			size_t n;
			const struct agent_command *const *commands; /* valid until the next step */
		} judge;
		struct agent_append append;
		struct agent_answer answer;
		struct {
			size_t n;
			const uint32_t *requests; /* valid until the next step */
			enum code code; /* REFUSE */
		} finish;
		struct {
			uint64_t first_seq, end_seq;
			size_t max_bytes; /* more only if the first entry has more */
		} send;
		uint64_t compare_seq;
		struct {
			size_t skip;
			uint64_t last_seq;
		} persist;
		struct {
			uint64_t seq;
			uint64_t credit_total;
		} down_ack;
		struct {
			uint64_t from_seq;
			uint64_t credit_total; /* returns the credit of the dropped batch */
		} down_pull;
		const char *why; /* RESTART_LINK */
		struct {
			enum agent_alarm what;
			uint64_t own_seq, peer_seq;
		} alarm;
		uint64_t ballast_bytes; /* MAKE_BALLAST */
	};
};

struct agent_effects {
	size_t n;
	struct agent_effect list[AGENT_MAX_EFFECTS];
};

#define AGENT_ONLINE_STORE "ONLINE" /* the code of the store whose till is trib-crm */

struct agent_identity {
	int32_t node;
	uint32_t incarnation;
	char store[STORE_CODE_MAX];
	int32_t region;
	uint8_t account_key[ACCOUNT_KEY_BYTES];
	bool is_branch; /* this incarnation only carries a wrong branch (branch.h) */
};

/* What the agent starts with: its journal's state, its settings and the time. */
struct agent_resume {
	struct position journal;
	int32_t business_day; /* of the last entry; INT32_MIN: there is none */
	struct agent_days sealed; /* only which days are sealed */
	int64_t entry_wall_ms; /* of the last entry, if there is one */
	int64_t certificate_ms; /* when HQ signed the store's certificate; 0: not known */
	int64_t verified_ms; /* for agent_clock_verified() */
	struct position down;
	uint64_t relayed_seq;
	bool is_salvaged; /* the journal has only what was saved from a damaged one */
	struct agent_claim booked, proof; /* kept by KEEP_BOOKED and KEEP_PROOF */
	int32_t cutoff_min;
	uint64_t disk_reserve_bytes; /* 0: the disk is not watched */
	uint32_t online_wait_ms; /* how long a till waits for HQ at most; 0: never ask HQ */
	int64_t online_top_ups_max; /* fen: beyond this a day, lanes for `online` cannot top up */
	uint64_t entropy; /* any number that no earlier start had; wants are numbered from it on */
	uint64_t now_ms; /* monotonic */
	int64_t wall_ms;
};

struct agent {
	struct agent_identity id;
	uint64_t now_ms; /* of the event under way */
	struct agent_clock clock;
	struct agent_disk disk;

	struct { /* what the store ONLINE has topped up on a day (CR1) */
		int32_t day;
		int64_t paid, max;
	} online;

	uint64_t start_seq; /* where the journal ended when the agent started */
	struct position durable, head;
	struct agent_days durable_days, days;
	size_t n_pending;
	uint32_t pending[AGENT_MAX_PENDING];
	size_t n_finished;
	uint32_t finished[AGENT_MAX_PENDING]; /* the requests of the last RELEASE or REFUSE */
	struct agent_wants wants;
	size_t n_checking; /* commands that wait for a PIN's check, a day's sum or HQ */
	const struct agent_command *checking[AGENT_MAX_HELD]; /* borrowed until the next COMMAND */

	size_t n_rule_sets;
	const Trib__V1__RuleSet *rule_sets[AGENT_MAX_RULE_SETS]; /* borrowed; rising versions */
	const struct rule_book *rule_books[AGENT_MAX_RULE_SETS]; /* borrowed; NULL: a plain set */
	const struct catalog *catalogs[AGENT_MAX_RULE_SETS]; /* borrowed; NULL: the set has none */
	int32_t region; /* that of the certificate, until the store is moved */
	int32_t cutoff_min;
	uint64_t kinds; /* as in the event SETTINGS */
	uint32_t entry_format; /* the same */
	bool forbids_top_ups; /* the same */
	int64_t queued_limit, queued_per_card_limit; /* the same */
	struct ordering_settings ordering; /* the same */
	char held_store[STORE_CODE_MAX]; /* of the answer under way */

	enum agent_link link;
	bool is_blocked;
	bool is_degraded; /* the relay or HQ disagreed with our journal or down log */
	bool is_rolled_back; /* a signature proved it: no entries (E10) */
	bool is_salvaged; /* then it is_rolled_back too, but may write its last entry */
	bool is_history_awaited; /* P1 */
	bool is_fenced; /* E17 */
	struct sync_out up;
	struct sync_in down;
	struct sync_window window; /* how much the relay lets us send */
	uint64_t down_bytes; /* received on this connection */
	uint64_t relayed_seq, booked_seq;
	uint64_t heard_ms, heartbeat_ms; /* monotonic: last message, next heartbeat */
	uint64_t steady_ms, steady_at_ms; /* HQ's steady clock, and when it showed that */
	uint64_t steady_lag_ms; /* of the last heartbeat, if it was ignored for that; else 0 */

	/* Only HQ's signature proves that the relay passes our entries on; its own acks do not. So
	 * while entries wait for that signature, we add up how long the link is open. */
	uint64_t stall_booked_seq; /* booked_seq at the last progress */
	uint64_t stall_waited_ms; /* since then, over earlier links */
	uint64_t stall_since_ms; /* monotonic: start of the wait on this link, or AGENT_NEVER */
	bool is_stalled; /* AGENT_STALL_MS passed without progress */
	struct agent_moment uplink_since; /* when the link was last opened or lost */
	bool was_degraded; /* the mode after the last event */
	struct agent_moment mode_since; /* when that mode began */

	struct arena arena; /* over memory[] */
	uint8_t bytes[ENTRY_MAX_BYTES]; /* scratch, like all behind it: agent_init() leaves it */
	struct fold fold; /* how HQ will book an entry */
	_Alignas(16) uint8_t memory[AGENT_ARENA_BYTES];
};

/* Start from the state in r. The agent points into itself, so it must not be moved. */
void agent_init(struct agent *a, const struct agent_identity *id, const struct agent_resume *r);

/* Whether this is the store ONLINE, which keeps nothing of any account. */
bool agent_is_online_store(const struct agent *a);

/* Whether the quotas let the store queue orders, and it could have them paid later. */
bool agent_can_queue(const struct agent *a);

/* When an online order is handed over if it is sold at now_ms, while staff have lengthened the wait by extra_min. */
int64_t agent_pickup_ms(const struct agent *a, const struct order_command *c, int32_t extra_min,
			int64_t now_ms);

/* Copy what its sale or redemption says about an online order, which e->pickup marks. */
void agent_order_read_sale(const Trib__V1__Entry *e, struct online_order *o);

/* Count an entry against ONLINE's daily limit. After agent_init(), pass it the entries of the last business day. */
void agent_online_count(struct agent *a, const Trib__V1__Entry *e);

/* Call this when a refill of the account was taken in, before the event DOWN_WRITTEN (N8). */
void agent_note_refill(struct agent *a, const uint8_t account[ACCOUNT_ID_BYTES]);

/* Handle one event. ret->list gets the effects to run, in order. Pointers in the effects are valid
 * until the next step, or as their own comment says.
 *
 * ERR_FULL (only for AGENT_EV_COMMAND): AGENT_MAX_PENDING requests wait for the commit; commit, and
 * try again. ERR_STATE: the event is not allowed in this state (a second Welcome, an ack before the
 * Welcome); nothing changed. */
int MUST_CHECK agent_step(struct agent *a, const struct agent_event *ev, struct agent_effects *ret);

/* Set *ret to what the entry changes of a receipt. ret->no is 0 if it changes none, and -1 if the
 * receipt is another store's or an earlier incarnation's. */
void agent_receipt_change_of(const Trib__V1__Entry *e, struct agent_receipt_change *ret);

/* Monotonic time at which AGENT_EV_TICK is due, or AGENT_NEVER. */
uint64_t agent_deadline_ms(const struct agent *a);

/* Whether the link is open, and a message of the relay arrived within AGENT_SILENCE_MS. */
bool agent_is_linked(const struct agent *a, uint64_t now_ms);

/* Whether our Health may claim that our run is the incarnation's newest (run.h). */
bool agent_claims_run(const struct agent *a);

/* Whether the host has to ask HQ for the next incarnation before it can sell again. */
bool agent_needs_next_incarnation(const struct agent *a);

/* Whether now is a good time to repair a damaged page that no order has needed yet. The repair stops
 * trade for some minutes, and needs HQ. idle_ms: the age of the last entry. */
bool agent_can_repair(const struct agent *a, bool is_hq_linked, int64_t idle_ms);

/* Whether the till's witness (the Trib-Witness of an earlier answer) names a state that this
 * journal never had. Then the host may run on an old copy of its disk. own_head is our head at the
 * witness's seq, or NULL. */
bool agent_witness_objects(const struct agent *a, const struct agent_witness *w,
			   const uint8_t *own_head);

/* Whether the store is linked and HQ books its entries: they have not waited for AGENT_STALL_MS
 * without progress. */
bool agent_is_online(const struct agent *a, uint64_t now_ms);

/* What HQ's steady clock shows now; 0: not known yet. That clock measures the age of a message,
 * which the wall clocks of two machines cannot do. */
uint64_t agent_steady_ms(const struct agent *a, uint64_t now_ms);

/* Whether an order still waits for the end of that want. */
bool agent_is_asking(const struct agent *a, uint64_t want);

/* How far the entry at seq has come: "stored", "relayed" or "booked"; static. */
const char *agent_sync_state(const struct agent *a, uint64_t seq);

/* "normal", "degraded" or "fenced"; static. */
const char *agent_mode(const struct agent *a);

/* Set ret to the reasons for a degraded mode, the gravest first: "journal_rolled_back", "disk_low"
 * and "clock_untrusted" by their levels, "down_fork" or "relay_disagrees", "booking_stalled"; all
 * static. Returns how many there are: 0 in normal mode. */
size_t agent_mode_whys(const struct agent *a, const char *ret[AGENT_MAX_WHYS]);

/* The first of them; NULL in normal mode. */
const char *agent_mode_why(const struct agent *a);

/* The time that an entry would get now: wall_ms, which the host's clock shows, if that clock is
 * trusted; else the replacement from agent_clock_time(). */
int64_t agent_time_ms(const struct agent *a, int64_t wall_ms, uint64_t now_ms);

/* The moment's wall time. If the clock was corrected since, it follows from the monotonic clock. */
int64_t agent_since_ms(const struct agent *a, const struct agent_moment *m, int64_t wall_ms,
		       uint64_t now_ms);

/* The latest business day that has begun at that time, even if it is sealed. */
int32_t agent_begun_day(const struct agent *a, int64_t wall_ms, int32_t utc_offset_min);

/* The business day that an entry would have at that time (E7). */
int32_t agent_entry_day(const struct agent *a, int64_t wall_ms, int32_t utc_offset_min);

/* The rule set for wall_ms: the highest version that is effective by then. If none is, the clock is
 * slow, and we take the lowest version known. NULL: there are no rule sets. */
const Trib__V1__RuleSet *agent_rules_at(const struct agent *a, int64_t wall_ms);

/* The book of that set; NULL: it is a plain one, or there is none. */
const struct rule_book *agent_book_at(const struct agent *a, int64_t wall_ms);

/* The catalog of that set, or NULL. */
const struct catalog *agent_catalog_at(const struct agent *a, int64_t wall_ms);

/* Whether link, clock and HQ allow any expiry to be written now. */
bool agent_can_expire(const struct agent *a);

/* Whether the store holds more of the account's value on that day than the keep rules let stay. */
bool agent_has_surplus(const struct agent *a, const struct account *acc,
		       const Trib__V1__RuleSet *rules, int32_t today);

/* "relay_ahead" and so on; static. */
const char *agent_alarm_name(enum agent_alarm what);

/* Write the Trib-Witness of our answers: INCARNATION.SEQ.PREFIX of the durable head. */
#define AGENT_WITNESS_BYTES 52
void agent_witness_format(const struct agent *a, char ret_text[AGENT_WITNESS_BYTES]);

#endif
