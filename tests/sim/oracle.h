/* The oracle checks the invariants of a simulated chain, and fails the run if one is broken.
 *
 * Unlike a node, the oracle can read the state of all nodes. It computes from the stores' journals
 * what each account should have, and compares that with the hosts' tables and HQ's books.
 *
 * Invariants that hold after each step
 *   I1  Value is conserved. What remains of a lot according to the journals of all stores equals
 *       what the stores hold, plus what is in HQ's pool, plus what is on its way in either
 *       direction. Only value that HQ released while a host still had it may exist twice.
 *   I2  HQ's books agree with each incarnation. Its holdings in the books, plus the grants in
 *       transit to it, equal what it held after its booked entries, plus what HQ has sent to it
 *       since, less what HQ has released from it.
 *   I3  No holding is negative, at a store or in the pool. The stores never spend more of a lot
 *       than was put into it.
 *   I4  The sum of a receipt's refunds at all stores is never negative, and never exceeds the
 *       receipt's amount. Late entries are exempt.
 *   I5  An order, identified by store, verb and order number, succeeds at most once in all
 *       incarnations of its store. Late entries are exempt.
 *   I6  A store answers each recall from HQ only once. If the store hands over a receipt, it is the
 *       receipt that HQ asked for.
 *   I7  While an order waits for a grant, the store does not return the value that it already holds
 *       for that order.
 *   I8  A store never counts more of its entries as booked than HQ has booked.
 *   I9  In each group that HQ books, debits equal credits in each unit.
 *   I12 A relay acks and forwards only entries that are on its disk. Otherwise a power failure
 *       could lose an entry that the store counts as relayed.
 *   I13 HQ sends a store's down messages only to the relay that is assigned to the store.
 *   I14 HQ releases an incarnation's value only after an operator's confirmation, or after the
 *       incarnation's final entry. No entry follows the final entry. HQ releases nothing of an
 *       account while entries of that incarnation and account are quarantined, because those
 *       entries may have spent the value.
 *   I15 The loss that HQ records for an entry is exactly the amount that the entry spent a second
 *       time.
 *   I17 HQ quarantines an entry only after an injected fault that explains it. HQ books no later
 *       entry of the same incarnation and account before the quarantined entry.
 *   I18 I1 and I2 also hold while HQ recovers from a restore. So each member has what the journals
 *       say, as if there had been no restore, and has more only if HQ has recorded a loss. Such a
 *       loss is allowed only if a host was given up, a fault may have caused a quarantine, or an
 *       operator overrode the wait for recovery: see fault_may_lose(). Only then may value and
 *       receipts be used twice, as an exception to I3, I4 and I5. The pool may be negative during
 *       the recovery, but not after it.
 *   I19 A down log never forks: HQ never writes a new message at a seq that the host already has.
 *   I20 If HQ has recovered a revocation after a restore, the incarnation stays revoked.
 *   I21 A host that has the true journal is never stopped or treated as a clone, however often it
 *       restarts.
 *   I22 A clone that runs beside the original host never gets the store's link, and so receives no
 *       message from HQ. The relay detects that a host started from an old disk image as soon as
 *       the original host has claimed one more run number.
 *   I24 A package pays only for its uses (EN1). No other sale takes from its lot, and a sale of uses
 *       takes exactly these from one lot. After the last day it needs a manager (EN3). Stores and
 *       grants move whole uses; only the refund of the package itself takes all that is there. A
 *       package leaves a node only for a want that names its lot (EN2).
 *   I25 A sale takes one coupon of a rule exactly if the rule gave a discount, and never after the
 *       coupon's last day. A member who never had one cannot name the rule (EN6).
 *   I26 Only the refund that completes a sale puts its coupons back, with their old terms. Undoing
 *       that refund takes them again (EN7). So they are back at most once; late entries are exempt.
 *       I1 to I3 hold for coupons as for value, from the time when HQ has issued them.
 *   I28 Apart from the home, a store becomes the usual one only after HQ has granted its host value of
 *       the account for a want (AV6).
 *   I29 HQ decides no refill beyond the store's target (AV2), for an offline store (AV3), while the
 *       account has an open want (AV4) or is in quarantine there, or beyond the quota (AV7). I1 to I3
 *       hold for refills as for any grant (AV1).
 *
 * Invariants that hold at rest, when faults and orders have stopped (rest.h)
 *   I10 HQ has booked every entry that a reachable host or relay has. No want or recall is open, no
 *       entry is quarantined, and no store holds more than the keep rules allow. After a restore, a
 *       lost host's entries may still wait for messages that only this host has.
 *   I11 HQ's points debts and its refunded amounts of receipts equal the sums over the booked
 *       journals.
 *   I16 No value is stranded. Each host collects exactly the points debts that HQ has recorded for
 *       it. No account has a closed store as its home.
 *   I23 If a host was restored from a disk image, HQ has booked each entry of the image and each
 *       order of the resulting branch exactly once. For I1, I2 and I15, an entry of the branch
 *       counts only from the time when HQ books it.
 *   I27 The books have each coupon that HQ has issued, unless fault_may_lose().
 *   I30 No grant follows the returns of idle accounts (AV5). */
#ifndef TRIB_SIM_ORACLE_H
#define TRIB_SIM_ORACLE_H

#include "relay/core/clones.h"
#include "store-agent/core/agent.h"
#include "tests/sim/world.h"

struct host;

void oracle_create(struct world *w);

/* Call this when the host writes an entry, before the commit. Checks I7. */
void oracle_on_entry(struct host *b, const struct agent_append *x);

/* Call these when a relay sends a message, and when HQ sends it one. They check I12 and I13. */
void oracle_on_relay_message(const struct sim_relay *s, bool is_up, const struct message *m);
void oracle_on_hq_message(const struct sim_relay *to, const struct message *m);

/* Call these when a host learns that its journal is old, and when a relay has judged a Hello (I21,
 * I22). */
void oracle_on_stop(const struct host *b);
void oracle_on_duplicate(const struct host *b, const struct message *hello, const struct run *known,
			 enum clones_verdict verdict);

/* Call this when HQ writes a grant. Checks I24. */
void oracle_on_grant(struct world *w, const struct wants_asked *asked, const Trib__V1__Grant *g);

/* Call these when a host's message reaches a relay, when HQ makes the host's store the usual one, and
 * when HQ decides to refill it. They check I28 and I29. */
void oracle_on_host_message(const struct host *b);
void oracle_on_usual_store(const struct host *b, size_t member);
void oracle_on_refill(const struct host *b, size_t member, int64_t amount);

/* Check I1 to I6, I8 and I24 to I26; fails the chain where one does not hold. */
void oracle_check(struct world *w);

/* Record that an operator has confirmed the release of the incarnation's value. */
void oracle_allow_release(struct world *w, uint32_t stream);

/* A fault gives the host's slice so much more principal. */
void oracle_on_damage(const struct host *b, size_t member, int64_t lot, int64_t principal);

/* Whether the host counts value of the member that the books do not have for it. */
bool oracle_has_phantom(const struct host *b, size_t member);

/* Call these when HQ is backed up, before HQ is restored, and when its recovery has ended. */
void oracle_back_up(struct world *w);
void oracle_restore(struct world *w);
void oracle_on_recovered(struct world *w);

/* Check I11, I16, I23 and I27. */
void oracle_check_books(struct world *w);

/* Print who holds what of each lot by HQ's books, if the chain is verbose. */
void oracle_say(const struct world *w);

/* What the member has at all nodes together and can spend today: principal plus bonus; points. */
int64_t oracle_total(const struct world *w, size_t member);
int64_t oracle_points(const struct world *w, size_t member);

/* The most uses that one of the member's lots could serve for the command, whose `id` may also be a
 * coupon's rule. 0 also if stores cannot know that yet: an entry is not booked, or the member has more
 * lots than facts list. It leaves out what a refund had put back that a restore has lost for good. */
int64_t oracle_uses(struct world *w, size_t member, const struct package_command *cmd);

#endif
