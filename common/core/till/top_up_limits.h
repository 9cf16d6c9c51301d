/* Limits the amount of a top-up, and the balance that top-ups may create.
 *
 * Without a limit, a number that a cashier scans into the amount by mistake would become money.
 * Only the money paid counts: bonuses may exceed the limits. So may a refund onto a card, unless
 * ONLINE makes it. HQ checks the amount of each top-up again (G19 of hq/core/ingest.h).
 *
 * The law allows less on a card without a member (单用途商业预付卡管理办法, article 18), so
 * `anonymous_max` lowers both limits for such a card. What was paid for the uses that its packages
 * have left counts against that limit too. It refuses only new money. What the chain has collected
 * already, or refunds, has the limits of a member: a refusal would not return it.
 */
#ifndef TRIB_CORE_TOP_UP_LIMITS_H
#define TRIB_CORE_TOP_UP_LIMITS_H

#include "common/core/till/till.h"

#define LIMIT_WITH_MEMBER 500000 /* of an account type that sets none */
#define LIMIT_WITHOUT_MEMBER 100000

/* The type's `anonymous_max`, in fen. */
int64_t limit_without_member(const Trib__V1__AccountType *type);

/* The limits of an account type, for an account with or without a member. */
struct top_up_limits limits_of(const Trib__V1__AccountType *type, bool has_member);

/* Check a top-up of `paid`. The account is taken as a whole, as far as this node knows. If it is
 * unknown whether it has a member, we assume that it has one.
 * CODE_LIMIT_EXCEEDED: the facts from `limits` to `is_old_news` are filled. */
enum code limits_check(const struct till_context *t, const struct account *acc,
		       const struct top_up_command *cmd, struct till_facts *facts);

#endif
