/* Decides what HQ may do after a database restore, and which step of the recovery comes next.
 *
 * A restored database may lack messages that HQ has already signed and sent. So when HQ starts
 * on a database that may be a restored one, its books are unverified. It asks the relays where
 * each down log ends. If HQ finds its own signature on something that the books lack, the
 * recovery begins. "Confirmation" means that an operator has allowed HQ to continue (`books
 * resume`).
 *
 *   VERIFIED <──all reported, or confirmation── ASKING <── a start on a database that may be restored
 *    │ ^                                           │
 *    │ └──all is in── RECOVERING <─────────────────┤ HQ's signature on something that the books lack
 *    │      ^            │ confirmation            │
 *    │      └──────── GOING_ON                     │
 *    └─────────────────────────────────────────────┘
 *
 * A plain restart of PostgreSQL also leads to ASKING. If nothing points to a restore, HQ then
 * needs neither all reports nor a confirmation (MD6).
 *
 * Relays and stores send the lost messages back, and HQ appends them to their down log at once.
 * HQ books the grants among them again in the order of the log, each as soon as the books know
 * its lots or hold its receipt. This may take the pool below zero, until the entries that had
 * filled it are booked again.
 *
 * Invariants
 *   MD1 HQ makes new decisions, such as grants, only in the states VERIFIED and GOING_ON. In the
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
 *   MD5 An operator's confirmation takes effect within RECOVERY_PATIENCE_MS, whatever a host or a
 *       relay claims to have. Otherwise a dishonest node could delay the recovery for ever.
 *   MD6 HQ leaves ASKING without a relay's report and without a confirmation only if nothing in
 *       `enum recovery_obstacle` applies, and only after it has skipped the decision numbers and rule
 *       versions that this relay may know. The down logs of that relay stay closed (MD2). So if
 *       the database was restored after all, the relay can still hand back what it has.
 *   MD7 While a user's revocation of an incarnation is only stored, its down log is closed, and
 *       its entries wait. Otherwise a stolen host could get a grant, or have an entry booked, just
 *       before HQ carries the revocation out. The entries do not wait during a recovery, because
 *       other stores' entries may depend on them.
 *   MD8 A store's host that was lost together with HQ's machine is fenced after its last entry that
 *       was saved, and before anything is settled. Otherwise the value that it had returned would
 *       count as the chain's loss, and be released to the member once more. When all other nodes
 *       have reported, HQ gives up the grants of lots that only this host knew, without an
 *       operator's confirmation.
 *   MD9 After ASKING, an entry that the database refuses waits while reported entries are still
 *       being booked, but at most RECOVERY_PATIENCE_MS. If the relays were restored too, nothing
 *       may prove the restore, and yet the entry may need one of another store.
 *  MD10 HQ does not wait for a former relay's messages that continue another branch of the down
 *       log. HQ can never append them, so the recovery would not end.
 *  MD11 After a confirmation, no store moves away from a relay that has not reported, unless the
 *       operator has given up on it. That relay may have lost messages that it never delivered.
 *       The new relay cannot report them, so HQ would break MD2.
 *  MD12 No store returns to a relay that may have an abandoned branch of its down log. That relay
 *       would refuse HQ's messages, and could deliver grants that the books lack.
 *  MD13 If the database may be an older one, HQ also waits for each active host for which its relay
 *       cannot answer, until an operator confirms. The relays may have been restored too, and then
 *       only that host knows what it was granted.
 *  MD14 Of two branches of a down log, HQ recovers the host's. Without the host, it takes the one
 *       that it has signed later, and so first waits for all relays or a confirmation. Otherwise a
 *       second restore could revive an abandoned branch, and lose the grants of the other.
 *  MD15 HQ also waits for the nodes that were enrolled after the backup. Its data folder has their
 *       certificates.
 *  MD16 A host's entry may collect the points debt that HQ had sent it, even if an earlier host's late
 *       entries have collected that debt too. HQ passes it on as late as possible, and reports it.
 *  MD17 HQ continues without a relay or a host, and without a confirmation, only if another node has kept
 *       a watermark of the database's last ticks, and no node has a later one. A snapshot of
 *       HQ's whole machine leaves no other trace, and HQ would grant the same value again. A user
 *       who confirms the restart stands in for that node, and overrules no sign of a restore. After that
 *       confirmation, or a later watermark, HQ skips numbers even if all nodes that it knows have reported.
 *  MD18 While HQ decides, it moves back what a repeated sweep has doubled, without waiting for the end of
 *       the recovery. No grant may take from such a slice (B62), so the member's own part waits too.
 *  MD19 A new store's node number follows from its code, not a counter. A restore may have lost each trace of a
 *       store that is offline. If another store got its number, its sales could never be booked. Once HQ has
 *       skipped numbers, these count too, so that a lost store's code does not lead to its number again.
 *  MD20 No watermark confirms a restart after an outage of more than RECOVERY_OUTAGE_MAX_MS. HQ may have been
 *       running meanwhile, out of that node's reach, and then have been put back.
 *  MD21 The longer the outage, the more decision numbers HQ skips; after a long one, even if all nodes have
 *       reported. A snapshot puts back the count of skips, so a fixed skip could reach the lost numbers again.
 *  MD22 If a former relay has pruned messages that the books lack, their down log stays closed until the host is
 *       linked, also across HQ's restarts. The store's own relay may never have seen those messages, and HQ would
 *       break MD2.
 *  MD23 If HQ has handed out value before a lost grant of the same slice came back, it takes what the pool then lacks
 *       from the account's remaining value. Otherwise the member would keep a balance that they have spent. The chain
 *       bears what the account no longer has. HQ never takes more than the account has received since that grant.
 *  MD24 A lost store whose code was enrolled again comes back under another code, and fenced. So its entries are booked
 *       as late ones, and no two hosts sell under one code.
 *  MD25 While a node may have grants that the books lack, HQ pays nothing out. For a store's refund, it grants
 *       no receipt that it has held all along, and no lot that is older than its start.
 *       Unlike value on a card (MD23), money that was paid out twice cannot be taken back.
 *  MD26 If a host has printed a txn that the books give to another entry, HQ tells all hosts. They then refund by that
 *       txn only if the till confirms the order. Otherwise a customer's receipt would refund somebody else's sale.
 *       That happens after MD24, and after a branch was rewritten (store-agent/core/branch.h). */
#ifndef TRIB_HQ_RECOVERY_H
#define TRIB_HQ_RECOVERY_H

#include "hq/core/ingest.h"

#define RECOVERY_GRACE_MS 12000u /* whoever has lost a link tries again within 10 s */
#define RECOVERY_PATIENCE_MS 600000u
#define RECOVERY_OUTAGE_MAX_MS 300000u /* enough for a server to boot */
#define RECOVERY_WATERMARK_LAG \
	3u /* ticks; a host gets its watermark with the relay's next heartbeat */

enum recovery_state {
	RECOVERY_VERIFIED,
	RECOVERY_ASKING,
	RECOVERY_RECOVERING,
	RECOVERY_GOING_ON
};

enum recovery_override { /* what an operator has confirmed */
	RECOVERY_OVERRIDE_NONE,
	RECOVERY_OVERRIDE_GO_ON, /* to decide without the nodes that are offline */
	RECOVERY_OVERRIDE_GIVE_UP, /* also to end the recovery without their data */
};

enum recovery_obstacle { /* why HQ must wait for a node that has not reported (MD6) */
	RECOVERY_OBSTACLE_NONE,
	RECOVERY_OBSTACLE_OTHER_DATABASE,
	RECOVERY_OBSTACLE_MESSAGE_MISSING,
	RECOVERY_OBSTACLE_LATER_WATERMARK,
	RECOVERY_OBSTACLE_LOSS_REPORTED,
	RECOVERY_OBSTACLE_FEW_RELAYS, /* fewer than half of them have reported */
	RECOVERY_OBSTACLE_LONG_OUTAGE,
	RECOVERY_OBSTACLE_NO_WATERMARK,
};

enum recovery_evidence { /* what the nodes' watermarks show (MD17). A later value overrules an earlier one */
	RECOVERY_EVIDENCE_NONE,
	RECOVERY_EVIDENCE_USER, /* there is none, but a user has confirmed the restart */
	RECOVERY_EVIDENCE_CURRENT, /* HQ had stopped where the database ends */
	RECOVERY_EVIDENCE_LATER, /* HQ had run beyond that */
};

struct recovery_watermark { /* as in wire.proto */
	uint32_t epoch;
	uint64_t tick, seq;
};

struct recovery_start { /* what HQ knows of its start; zero: it waits for all relays */
	bool is_same_database; /* its database id is as before, or failover has promoted it */
	bool is_promoted; /* failover has promoted it */
	bool has_last_message; /* the database has the down message that HQ last noted as sent */
	uint64_t tick, seq; /* as in a watermark; of the database as HQ found it */
	uint64_t outage_ms; /* from that tick to HQ's start */
	enum recovery_evidence evidence;
	unsigned n_relays; /* that HQ asks */
	bool is_loss_reported; /* a relay has claimed more of a down log than the books have */
	bool has_skipped; /* RECOVERY_DO_SKIP_NUMBERS is committed */
};

struct recovery_incarnation { /* by ingest's index of the stream; zero: all is verified */
	/* As the database has it. */
	uint64_t redo_seq; /* the first message that is back, but not booked */
	uint64_t late_seq, revoked_seq; /* the first entries behind fences that are not booked */
	int32_t successor_store; /* the successor store, if the store's closing is not booked yet */
	bool is_end_due; /* it is fenced, but its down log lacks `Ended` */
	bool is_revocation_stored; /* a user has revoked it while HQ could not decide */
	uint32_t before; /* its store's previous incarnation; index + 1 */

	/* As the relays report it. */
	bool is_unreported; /* the end of its down log is not reported yet */
	bool is_lacking; /* a linked relay has more of that log, or has yet to answer */
	uint64_t spooled_seq, host_seq; /* so far its journal can be had */
	uint64_t pruned_seq; /* a relay has pruned its down log so far, so its host has applied that much */
	bool has_host_reported; /* the last report came from the host, and overrules a former relay's claim */
	uint64_t accepted_seq; /* HQ's signed ack went so far, and had no entry in quarantine */

	/* The batch of lost messages that HQ has chosen, but not appended yet (MD14). */
	uint64_t offer_seq; /* its first message; there is no such batch unless the log ends just before */
	uint64_t offer_ms; /* when the first one came */
	bool is_offer_of_host;

	uint32_t next_closed; /* in the list of recovery.first_closed; index + 1 */
};

struct recovery {
	struct ingest *ingest; /* borrowed */
	enum recovery_state state;
	struct recovery_start start;
	uint64_t tick; /* the highest that HQ has used, or seen in a watermark */
	enum recovery_override override;
	enum recovery_override timed_override; /* the one that was given at override_ms */
	uint64_t override_ms;
	/* An operator has confirmed, and not all nodes have reported since. Unlike `override`, this outlasts a
	 * restart of the database (MD25). */
	bool is_resumed_early;
	bool has_lost_hosts; /* MD8 */
	uint64_t catch_up_until_ms; /* MD9; 0: HQ has caught up */
	bool is_gathering; /* messages are coming back, so nothing is booked (MD3) */
	/* A receipt's grants keep their order across down logs. So none is booked while an earlier one may
	 * still come back, unless an operator has confirmed. */
	bool may_grant_receipts;
	bool was_restored; /* ever. Then a return in quarantine may keep the pool below zero until its repair */
	uint64_t news_ms; /* when HQ last learned of a new node */
	uint64_t n_changes; /* of the books, other than by entries */
	uint64_t progress,
		moved_ms; /* a number that changes when anything moves, and when it did */
	uint64_t gathered, gathered_ms; /* the same for down messages that are announced or back */
	uint64_t covered, covered_ms; /* and for missing ones that an entry covers; 0: none */
	uint64_t move_back_ms; /* when RECOVERY_DO_MOVE_BACK is due again; UINT64_MAX: it is under way */
	uint64_t n_given_up; /* reported entries for which HQ has waited in vain after GIVE_UP */
	uint64_t redone_at, woken_at, passed_at, collected_at,
		settled_at; /* the progress at the last try of each */
	struct recovery_incarnation *incarnations; /* borrowed; one for each stream of ingest */
	uint32_t first_closed; /* the down logs that recovery_hold() found closed; index + 1 */
};

enum recovery_step_kind {
	RECOVERY_WAIT,
	RECOVERY_DO_FENCE, /* fence, revoke or close the stream: see recovery_next_fence() */
	RECOVERY_DO_REDO, /* book the grants that can be booked now */
	RECOVERY_DO_VOID, /* drop the oldest grant that is not booked */
	RECOVERY_DO_PASS_DEBTS, /* pass on the points debt of fenced incarnations */
	RECOVERY_DO_PASS_COLLECTED, /* pass on the debt that the stream's waiting entry lacks (MD16) */
	RECOVERY_DO_MOVE_BACK, /* move back what the pool has twice after a repeated sweep (MD18) */
	RECOVERY_DO_SETTLE, /* fill the pool where it is below zero: with stranded value, or as a loss */
	RECOVERY_DO_END_LOG, /* append `Ended` for the stream */
	RECOVERY_DO_SKIP_NUMBERS, /* skip decision numbers and rule versions, then set start.has_skipped */
};

struct recovery_step {
	enum recovery_step_kind kind;
	uint32_t stream;
};

struct recovery_report { /* a relay's report about an incarnation */
	bool is_home; /* the relay serves the incarnation */
	bool is_complete; /* the host cannot have more than this */
	uint64_t down_seq, spooled_seq, host_seq;
	uint64_t pruned_seq; /* the relay has deleted the down log up to here */
	bool is_of_host; /* the host is linked to that relay */
};

struct recovery_offer { /* a batch that HQ has signed, and that continues its down log */
	const ProtobufCBinaryData *items; /* borrowed */
	size_t n;
};

/* Move to ASKING or RECOVERING. The relays must report the ends of all down logs again. */
void recovery_unverify(struct recovery *m, enum recovery_state to, uint64_t now_ms);

void recovery_on_report(struct recovery *m, uint32_t stream, const struct recovery_report *t,
			uint64_t now_ms);

/* Note the verified watermark that a relay or a host has kept (MD17). `epoch` is that of the books. Returns true
 * if the books count as verified, but lack decisions that the watermark shows. The caller must then begin a
 * recovery. That happens if a node links late, or if a snapshot with the machine's memory was resumed. */
bool recovery_on_watermark(struct recovery *m, const struct recovery_watermark *w, uint32_t epoch);

/* True if the relay has pruned the next message that the books lack, and HQ no longer waits for
 * the host, which alone may still have it. */
bool recovery_is_log_given_up(const struct recovery *m, uint32_t stream, uint64_t pruned_seq);

/* True if a former relay hands back a batch that follows another message than the one at `end`,
 * where HQ's down log ends. That relay's report then counts only up to `end` (MD10). */
bool recovery_is_branch_abandoned(bool is_home, const struct position *end, uint64_t first_seq,
				  const uint8_t *prev_head);

/* Note that a relay has handed back `offer`. True if the caller must keep it in place of `kept`, the
 * last one for which this returned true (MD14). is_of_host: as in wire.proto's Back. */
bool recovery_on_offer(struct recovery *m, uint32_t stream, struct recovery_offer kept,
		       struct recovery_offer offer, bool is_of_host, uint64_t now_ms);

/* True if the caller has a batch for the stream, and may append it now (MD14). is_answer_due: another
 * relay has reported more of this log too, and has not handed it back yet. */
bool recovery_may_append(const struct recovery *m, uint32_t stream, bool is_answer_due,
			 unsigned n_awaited, uint64_t now_ms);

/* Set which entries ingest holds back (MD3). Call it after each change of m, before the next
 * group is built. */
void recovery_hold(struct recovery *m);

/* The same after recovery_on_report(), which changes only this stream. */
void recovery_hold_stream(struct recovery *m, uint32_t stream);

/* Return the next step. The state may change, and ingest may have work again. n_awaited is the
 * number of relays that have not reported yet. A step must have ended before the next call. If
 * it changed the books or failed, raise n_changes. */
struct recovery_step recovery_next(struct recovery *m, unsigned n_awaited, uint64_t now_ms);

/* True if the books cannot be verified while a host is offline (MD4, MD13, MD17). */
bool recovery_needs_hosts(const struct recovery *m);

/* What keeps HQ in ASKING while n_awaited relays have not reported. If several obstacles apply,
 * returns the first of them. */
enum recovery_obstacle recovery_find_obstacle(const struct recovery *m, unsigned n_awaited);

/* A user states that HQ's machine was only restarted (MD17). Returns false, and changes nothing, unless HQ is in
 * ASKING and lacks at most a watermark that counts. */
bool recovery_confirm_restart(struct recovery *m, unsigned n_awaited);

/* The first entry after the incarnation's next fence; 0: no fence is due. */
uint64_t recovery_next_fence(const struct recovery_incarnation *l, bool *ret_is_revocation);

static inline bool recovery_may_decide(const struct recovery *m)
{
	return m->state == RECOVERY_VERIFIED || m->state == RECOVERY_GOING_ON;
}

/* True if a snapshot may have lost a whole store, with its certificate in HQ's data folder (MD17). */
static inline bool recovery_may_lack_stores(const struct recovery *m)
{
	return m->start.is_same_database && (m->start.evidence == RECOVERY_EVIDENCE_USER ||
					     m->start.evidence == RECOVERY_EVIDENCE_LATER);
}

/* MD20 */
static inline bool recovery_is_outage_long(const struct recovery *m)
{
	return m->start.outage_ms > RECOVERY_OUTAGE_MAX_MS;
}

/* MD11 */
static inline bool recovery_may_move_store(const struct recovery *m, bool is_relay_awaited)
{
	return !is_relay_awaited || m->override != RECOVERY_OVERRIDE_GO_ON;
}

static inline bool recovery_is_restored(const struct recovery *m)
{
	return m->state == RECOVERY_RECOVERING || m->state == RECOVERY_GOING_ON;
}

/* MD25. If only the offline nodes have traded since the backup, the books count as verified after a confirmation. */
static inline bool recovery_may_lack_grants(const struct recovery *m)
{
	return recovery_is_restored(m) || m->is_resumed_early;
}

bool recovery_is_log_open(const struct recovery *m, uint32_t stream);

/* True if the recovery holds back the stream's next entry. HQ then recalls nothing from that host: it could not book
 * the answer, so no store could spend the value. */
bool recovery_is_stalled(const struct recovery *m, uint32_t stream);

/* True if HQ may still append to the stream's down log, but its host has applied messages that the books lack (MD22).
 * The caller must store `pruned_seq` then. */
bool recovery_is_host_ahead(const struct recovery *m, uint32_t stream);

/* True if HQ waits for a report from the stream's host. */
bool recovery_is_offline(const struct recovery *m, uint32_t stream);

/* How many of the reported entries are not booked yet. */
uint64_t recovery_unbooked(const struct recovery *m, uint32_t stream);

/* False if the stream has no grants to book, or enough in transit for its next entries. */
bool recovery_wants_grants(const struct recovery *m, uint32_t stream);

#endif
