/* The oracle sees the whole chain, and fails it when an invariant does not hold.
 *
 * Invariants, after each step
 *   I1  conservation: what is left of a lot by the journals of all stores is what stores hold, plus
 *       what is in HQ's pool, plus what is under way in either direction. Only what was
 *       released while a box still had it may be there twice
 *   I2  HQ's books: what HQ says a store holds, with what is under way to it, is what the store
 *       held by its booked entries, plus what it was sent since. This holds for each life, less what
 *       was released of it
 *   I3  no holding is below 0, neither at stores nor in the pool; no more of a lot is spent than
 *       came in
 *   I4  the refunds of a receipt, wherever they are made, are never below 0 nor above the receipt,
 *       but for late ones
 *   I5  one success for each (store, verb, order) over all lives, but for late ones
 *   I6  a question of HQ gets one answer, and a receipt handed over is the one that was asked for
 *   I7  what a store holds for a waiting order stays there while the order waits
 *   I8  a store never believes that more is booked than HQ has booked
 *   I9  in each group that HQ books, debits equal credits in each unit
 *   I12 a relay acks and forwards only what is on its disk
 *   I13 only a store's own relay gets its down messages
 *   I14 a life's value is released only by a person's word, or after its last entry; none follows that.
 *       Nothing is released of an account that has entries of the life in quarantine
 *   I15 the loss that HQ names for an entry is just what was spent twice by it
 *   I17 an entry is quarantined only after a fault that explains it, and no later one of its life and
 *       account is booked before it
 *   I18 I1 and I2 hold also while books that were set back are mended. So members have what the journals
 *       say, as without the restore, and more only by a named loss. There is none unless a box was
 *       given up, an entry was in doubt, or a person went on: fault_may_lose(). Only then can value
 *       and receipts be used twice, against I3 to I5. The pool is below 0 only until the end
 *   I19 no down log splits
 *   I20 a revocation that has come back holds
 *   I21 a box with the true journal is never stopped or taken for a copy, however often it restarts
 *   I22 a copy never gets the link of a shop, and so no message of HQ. A box that starts from an image is
 *       known to be old as soon as the shop has claimed one more run
 * and at rest (rest.h)
 *   I10 everything is booked that a box or a relay in reach has,
 *       no want, question or quarantine is left, the keep rules hold
 *   I11 what HQ says of debts and receipts is what the booked journals add up to
 *   I16 nothing is stranded, each box collects the debts that HQ has for it, and no account is at home
 *       in a closed store
 *   I23 of a box that was put back, each entry of the image and each order of the wrong branch is booked
 *       exactly once. For I1, I2 and I15 an entry of the branch counts from when it is booked */
#ifndef TRIB_SIM_ORACLE_H
#define TRIB_SIM_ORACLE_H

#include "relay/core/twins.h"
#include "store-agent/core/agent.h"
#include "tests/sim/world.h"

struct box;

void oracle_create(struct world *w);

/* Call this when the box writes an entry, before the commit. Checks I7. */
void oracle_on_entry(struct box *b, const struct agent_append *x);

/* Call these when a relay sends a message, and when HQ sends it one. They check I12 and I13. */
void oracle_on_relay_message(const struct station *s, bool is_up, const struct message *m);
void oracle_on_hq_message(const struct station *to, const struct message *m);

/* Call these when a box learns that its journal is old, and when a relay has judged a Hello (I21, I22). */
void oracle_on_stop(const struct box *b);
void oracle_on_newcomer(const struct box *b, const struct message *hello, const struct run *known,
			enum twins_verdict verdict);

/* Check I1 to I6 and I8; fails the chain where one does not hold. */
void oracle_check(struct world *w);

/* A person says that the life's value shall be released. */
void oracle_allow_release(struct world *w, uint32_t stream);

/* A fault gives the box's slice so much more principal. */
void oracle_on_damage(const struct box *b, size_t member, int64_t lot, int64_t principal);

/* Whether the box counts value of the member that the books do not have for it. */
bool oracle_has_phantom(const struct box *b, size_t member);

/* HQ is backed up; is about to be set back; has mended its books. */
void oracle_back_up(struct world *w);
void oracle_restore(struct world *w);
void oracle_on_mended(struct world *w);

/* Check I11, I16 and I23. */
void oracle_check_books(struct world *w);

/* Print who holds what of each lot by HQ's books, if the chain is verbose. */
void oracle_say(const struct world *w);

/* What the member has at all nodes together and can spend today: principal plus bonus; points. */
int64_t oracle_total(const struct world *w, size_t member);
int64_t oracle_points(const struct world *w, size_t member);

#endif
