/* Counts how often each fault and each recovery path occurred in a simulated chain.
 *
 * Each such situation has a mark. Together, the seeds of a suite must reach every mark. Otherwise
 * the suite could pass without ever testing that situation. */
#ifndef TRIB_SIM_MARKS_H
#define TRIB_SIM_MARKS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define MARKS(X)                                                                                   \
	/* faults */                                                                               \
	X(MESSAGE_LOST, "a message was lost")                                                      \
	X(MESSAGE_DOUBLED, "a message came twice")                                                 \
	X(MESSAGE_OVERTAKEN, "a message overtook an earlier one")                                  \
	X(STORE_CUT, "a store was disconnected")                                                   \
	X(RELAY_CUT, "a relay was disconnected")                                                   \
	X(HEALED, "a line that was cut came back")                                                 \
	X(RELAY_DIED_BEFORE, "a relay died before a commit")                                       \
	X(RELAY_DIED_AFTER, "a relay died after a commit, before its acks")                        \
	X(DIED_BEFORE_COMMIT, "a host died before its turn's commit")                              \
	X(DIED_AFTER_COMMIT, "a host died after its turn's commit, before the answers")            \
	X(DIED_BEFORE_DOWN, "a host died before a down message was committed")                     \
	X(DIED_AFTER_DOWN, "a host died after a down message was committed, before its ack")       \
	X(DIED_BEFORE_JUDGING, "a host died with a grant written, before its order was judged")    \
	X(DIED_IDLE, "a host died between its turns")                                              \
	/* those of HQ, up to READ_FAILED */                                                       \
	X(HQ_DIED_BEFORE_GROUP, "HQ died before the commit of a group")                            \
	X(HQ_DIED_AFTER_GROUP, "HQ died after the commit of a group")                              \
	X(HQ_DIED_BEFORE_OP, "HQ died before the commit of a grant or recall")                     \
	X(HQ_DIED_AFTER_OP, "HQ died after the commit of a grant or recall")                       \
	X(BOOKS_LOST_BEFORE, "HQ lost its database with a transaction that did not commit")        \
	X(BOOKS_LOST_AFTER, "HQ lost its database with a transaction that committed")              \
	X(READ_FAILED, "HQ could not read what a want is about")                                   \
	/* and others */                                                                           \
	X(FENCED, "a store was replaced")                                                          \
	X(FENCED_AGAIN, "a store was replaced a second time")                                      \
	X(CLOSED, "a store was closed")                                                            \
	X(RELEASED, "value was released after an incarnation's last entry")                        \
	X(RELEASED_EARLY, "an operator released what an offline host held")                        \
	X(DEBT_PASSED, "points debt passed to another incarnation")                                \
	X(SPENT_TWICE, "a late entry spent what had been released")                                \
	X(RETURNED_TWICE, "a late entry returned what had been released")                          \
	X(HISTORY_REPLAYED, "a new host repeated the answer of an old one")                        \
	X(HISTORY_REFUNDED, "a new host refunded a receipt of an old one")                         \
	X(DOUBLE_ORDER, "an order succeeded at a new host, and late at an old one")                \
	X(GROUP_REFUSED, "the books refused a group")                                              \
	X(QUARANTINED, "an entry was quarantined")                                                 \
	X(BLOCKED, "an entry was quarantined behind another one")                                  \
	X(JUDGED_ANEW, "an entry was judged anew, and booked")                                     \
	X(WRITTEN_OFF, "what an entry lacked was written off")                                     \
	X(REFUNDED_TWICE, "a late entry refunded a receipt that another host had got")             \
	X(REFUSED_FENCED, "a host refused an order since its incarnation had ended")               \
	X(FENCED_UNDER_WAY, "a store was replaced to which value was under way")                   \
	X(LATE_ENTRY, "a replaced host brought late entries")                                      \
	X(LATE_COVER, "a late entry had applied a grant that was stranded")                        \
	X(MOVED, "a store was moved to another region")                                            \
	X(RELAY_REPLACED, "a relay was replaced")                                                  \
	X(RELAY_DESTROYED, "a relay was destroyed with its spool")                                 \
	X(ASSIGNED, "a host found its new relay")                                                  \
	X(OLD_HOST_ASSIGNED, "a replaced host found its new relay")                                \
	X(OLD_SPOOL, "HQ took entries from a relay that does not serve their store")               \
	X(SPOOL_BEGUN, "an empty spool began where the books end")                                 \
	X(PRUNED, "a relay pruned its spool")                                                      \
	X(PRUNED_PASSED, "a host got pruned down messages from HQ")                                \
	X(PRUNED_ASKED_BACK, "a restored HQ asked for pruned down messages")                       \
	X(PRUNED_REFILLED, "a pruned spool began again where the restored books end")              \
	X(RELAY_ANSWERED, "a relay without HQ ended a want")                                       \
	/* links */                                                                                \
	X(BUILT_AHEAD, "HQ built a group while it wrote another one")                              \
	X(UP_DUPLICATE, "HQ got entries again")                                                    \
	X(UP_GAP, "HQ asked for entries again")                                                    \
	X(DOWN_DUPLICATE, "a store got down messages again")                                       \
	X(DOWN_GAP, "a store asked for down messages again")                                       \
	/* tills */                                                                                \
	X(REPLAYED, "a till got the same answer again")                                            \
	X(IN_PROGRESS, "an order came while it was in progress")                                   \
	X(SOLD_ELSEWHERE, "a store sold what came from another one")                               \
	X(SOLD_FOR_CASH, "a sale was paid in part by other tenders")                               \
	X(WALK_IN_OFFLINE, "a walk-in sale was made offline")                                      \
	X(WALK_IN_REFUNDED, "a walk-in sale was refunded")                                         \
	X(WALK_IN_HISTORY, "a new host refunded a walk-in sale of an old one")                     \
	X(WALK_IN_LATE, "a late entry was a walk-in sale or its refund")                           \
	X(WALK_IN_QUARANTINED, "a walk-in sale or its refund was quarantined")                     \
	X(LOOKED_UP, "a store learned of an account from HQ")                                      \
	X(EXPIRED, "value expired while it was held")                                              \
	X(SOLD_PARTLY, "a sale took what there was")                                               \
	X(REFUSED_HERE, "a sale was refused: the value is elsewhere")                              \
	X(REFUSED_IN_ALL, "a sale was refused: the account has too little")                        \
	X(LIMITED, "a top-up was refused: the account would have too much")                        \
	X(REFUNDED_ELSEWHERE, "a store refunded another one's receipt")                            \
	X(REFUNDED_IN_PIECES, "a receipt was refunded at two stores")                              \
	X(TOP_UP_REFUNDED, "a top-up was refunded")                                                \
	X(CAME_BACK_LATER, "goods came back after their top-up was refunded")                      \
	X(CREDITED, "a refund put money that was paid in cash onto the card")                      \
	X(CREDIT_PAID_OUT, "that money was paid out later")                                        \
	X(LOT_GATHERED, "a lot was gathered for the refund of its top-up")                         \
	X(CANCELLED, "an order was cancelled")                                                     \
	X(CANCELLED_EARLY, "an order was cancelled that never arrived")                            \
	X(POINTS_MOVED, "points were granted")                                                     \
	X(POINTS_OWED, "points became a debt")                                                     \
	/* packages */                                                                             \
	X(USED_AT_HOME, "the store that sold a package served a use")                              \
	X(USED_AWAY, "another store served a use")                                                 \
	X(USED_OFFLINE, "an offline store served a use")                                           \
	X(USED_LATE, "a replaced host served a use")                                               \
	X(USED_ON_BRANCH, "a host that was restored served a use")                                 \
	X(USED_TWICE, "a use was served that the books did not have")                              \
	X(USED_AFTER_LAST_DAY, "a manager served a use after the last day")                        \
	X(USED_AT_ONCE, "uses with nothing in their way came from another store")                  \
	X(USED_UP_AT_REST, "at rest, one store served all uses of a package")                      \
	X(USES_SHORT, "a use was refused: no package has enough")                                  \
	X(USES_ELSEWHERE, "a use was refused: the package is elsewhere")                           \
	X(USES_EXPIRED, "a use was refused: the last day is over")                                 \
	X(USES_GRANTED, "a part of a package was granted")                                         \
	X(USES_AGAIN, "a grant of uses was booked again")                                          \
	X(USES_RELEASED, "stranded uses were released")                                            \
	X(USE_REFUNDED, "a use was refunded")                                                      \
	X(USE_REFUND_UNDONE, "the refund of a use was undone")                                     \
	X(USE_PART_REFUSED, "a refund of a part of a use was refused")                             \
	X(PACKAGE_GATHERED, "all that was left of a package was granted")                          \
	X(PACKAGE_FROM_BALANCE, "the balance paid for a package")                                  \
	X(PACKAGE_TO_BALANCE, "a package was refunded into the lots that paid")                    \
	X(PACKAGE_CANCELLED, "a package was cancelled")                                            \
	X(USED_PACKAGE_CANCELLED, "a package was cancelled after some uses")                       \
	X(PACKAGE_CANCEL_UNDONE, "the cancellation of a package was undone")                       \
	/* refunds by support */                                                                   \
	X(SUPPORT_REFUND, "support refunded a sale")                                               \
	X(SUPPORT_REFUND_OFFLINE, "support's refund was refused: the receipt's holder is offline") \
	X(SUPPORT_REFUND_AGAIN, "support's refund was booked again from its note")                 \
	/* coupons */                                                                              \
	X(COUPON_ISSUED, "a coupon was issued")                                                    \
	X(COUPON_AGAIN, "a coupon was booked again from its note")                                 \
	X(COUPON_GRANTED, "a coupon was granted")                                                  \
	X(COUPON_GRANT_AGAIN, "a grant of a coupon was booked again")                              \
	X(COUPON_RECALLED, "a store returned a coupon")                                            \
	X(COUPON_RELEASED, "a stranded coupon was released")                                       \
	X(COUPON_USED, "a sale took a coupon")                                                     \
	X(COUPON_USED_BOTH, "a sale took coupons of two rules")                                    \
	X(COUPON_USED_OFFLINE, "an offline store took a coupon")                                   \
	X(COUPON_USED_TWICE, "a coupon was taken that the books did not have")                     \
	X(COUPON_KEPT, "a rule gave no discount, and the member kept the coupon")                  \
	X(COUPON_LACKING, "a sale was refused: the member has no such coupon")                     \
	X(COUPON_ELSEWHERE, "a sale was refused: the coupon is elsewhere")                         \
	X(COUPON_STAYS_USED, "a refund of a part left the coupon used")                            \
	X(COUPON_BACK, "the last refund put a coupon back")                                        \
	X(COUPON_BACK_AWAY, "another store than the seller put a coupon back")                     \
	X(COUPON_TAKEN_AGAIN, "a refund was undone, which took its coupon again")                  \
	X(COUPON_UNDO_REFUSED, "a refund could not be undone without its coupon")                  \
	/* wants */                                                                                \
	X(WANT_MET, "an order was served by a grant")                                              \
	X(WANT_AGAIN, "a want's grant was not enough, and the order asked again")                  \
	X(WANT_FIRST, "a want came before its top-up was booked, and was met")                     \
	X(WANT_QUEUED, "two stores wanted one account at the same time")                           \
	X(WANT_TIMED_OUT, "an order's time ended without an answer from HQ")                       \
	X(VERDICT_ANSWERED, "a want was answered with what HQ knows")                              \
	X(VERDICT_SHORT, "a verdict said that the account is short")                               \
	X(VERDICT_UNKNOWN, "a verdict said that HQ does not know what is wanted")                  \
	X(VERDICT_LOT_HELD, "a verdict said that a part of a lot is out of reach")                 \
	X(VERDICT_HELD, "a verdict said that the receipt is out of reach")                         \
	X(GRANT_LATE, "a grant came when its order had ended")                                     \
	X(GRANT_FOUND, "an unknown outcome turned out to be a grant")                              \
	X(GRANT_REFUSED, "a store could not take a grant in, and returned it")                     \
	X(RECALL_GIVEN, "a recall was answered with value")                                        \
	X(RECALL_NOTHING, "a recall was answered with nothing")                                    \
	X(RECALL_LATE, "a recall came after its time")                                             \
	X(RECALL_PINNED, "a recall met value that an order waits with")                            \
	X(SURPLUS_RETURNED, "the keep rules returned value")                                       \
	X(SURPLUS_PINNED, "the keep rules waited for an order")                                    \
	X(IDLE_RETURNED, "an idle account was returned")                                           \
	X(USUAL_CHANGED, "another store became the usual one")                                     \
	X(USUAL_FORGOTTEN, "a usual store was closed, or its host was revoked")                    \
	X(REFILLED, "a usual store was refilled")                                                  \
	X(REFILL_OFFLINE, "a refill waited for its store")                                         \
	X(REFILL_AFTER_WANT, "a refill waited for a want")                                         \
	X(REFILL_LIMITED, "a refill reached the quota")                                            \
	X(RECEIPT_RECALLED, "a receipt was handed over")                                           \
	X(RECEIPT_MOVED_TWICE, "a receipt moved twice")                                            \
	X(RECEIPT_BACK, "a receipt came back to the store that sold")                              \
	X(RESTORED, "HQ was restored")                                                             \
	X(RESTORED_AGAIN, "HQ was restored while it recovered its books")                          \
	X(RELAY_RESTORED, "a relay was restored with it")                                          \
	X(HOST_HANDED_BACK, "a host handed messages back")                                         \
	X(POOL_BELOW, "a grant was booked again before the pool had it")                           \
	X(RECEIPT_AGAIN, "a receipt's grant was booked again")                                     \
	X(FENCE_BACK, "a fence came back")                                                         \
	X(REVOCATION_BACK, "a revocation came back")                                               \
	X(GONE_ON, "an operator went on without an offline node")                                  \
	X(GIVEN_UP, "an operator gave up on what is lost")                                         \
	X(GRANT_VOID, "a grant could not be booked again")                                         \
	X(RELEASED_AGAIN, "a grant showed that a release was lost")                                \
	X(MADE_GOOD, "the chain bore what was granted twice")                                      \
	X(RECOVERED, "books were recovered where something may be lost")                           \
	X(RECOVERED_EXACTLY, "books were recovered where nothing may be lost")                     \
	X(ROLLED_BACK, "a host that was restored was stopped by HQ's ack")                         \
	X(OUTRUN, "a host that was restored was stopped by a newer run")                           \
	X(NO_BRANCH, "such a host had no branch, and got the next incarnation")                    \
	X(BRANCH_CARRIED, "an incarnation carried a branch, and the store got the next one")       \
	X(BRANCH_LOSS, "a branch spent what its incarnation no longer held")                       \
	X(BRANCH_DOUBLE, "an order succeeded on both branches")                                    \
	X(CHALLENGED, "a host drew a run since a copy had come")                                   \
	X(COPY_STOPPED, "a copy was stopped")                                                      \
	X(RESTART_WAITED, "a host waited for its own old link")                                    \
	X(SERVED_AT_ONCE, "an order with nothing in its way got what other stores held")           \
	X(SOLD_OUT_AT_REST, "at rest, one store sold everything")                                  \
	X(REFUNDED_AT_REST, "at rest, a store refunded another one's receipt")

enum mark {
#define X(name, text) MARK_##name,
	MARKS(X)
#undef X
	N_MARKS
};

struct marks {
	uint64_t count[N_MARKS];
};

const char *mark_text(enum mark m);

/* Add one chain's counts to those of the suite. */
void marks_add(struct marks *all, const struct marks *more);

#endif
