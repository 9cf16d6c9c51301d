/* Refuses commands because of the host's state; called by agent_decide.c and agent_holdings.c. */
#include <string.h>

#include "store-agent/core/agent_internal.h"
#include "store-agent/core/agent_verbs.h"

/* Which state refuses which verbs, and with which code:
 *
 *   the journal was rolled back       all                  journal_rolled_back
 *   the incarnation was fenced        all                  store_fenced
 *   the backfill's index is missing   all                  order_in_progress (history.h)
 *   disk, level n (agent_disk.h)      ranks 1 to n         disk_low
 *   clock, level n (agent_clock.h)    ranks 1 to n         clock_untrusted
 *   the till's witness                all                  journal_rolled_back, store_fenced
 *
 * Spends are refused first, because the store can take cash instead. Cancels and the day's close
 * are refused last: a customer disputes the order, or a manager waits for the close at night. */

bool agent_witness_objects(const struct agent *a, const struct agent_witness *w,
			   const uint8_t *own_head)
{
	if (!w->present || w->incarnation != a->id.incarnation)
		return w->present && w->incarnation > a->id.incarnation;
	return w->seq > a->durable.seq || own_head == NULL ||
	       memcmp(w->prefix, own_head, AGENT_WITNESS_PREFIX_BYTES) != 0;
}

/* What is paid out may have been paid out in the other journal already. What is paid in would be on a
 * wrong branch, and be lost if somebody puts the right disk back. */
static enum code judge_witness(const struct agent *a, const struct agent_command *c,
			       const struct agent_loaded *l)
{
	if (!agent_witness_objects(a, &c->witness, l->witness_head))
		return CODE_OK;
	return c->witness.incarnation > a->id.incarnation ? CODE_STORE_FENCED :
							    CODE_JOURNAL_ROLLED_BACK;
}

static bool is_last_word(const struct agent_command *c)
{
	return c->verb == AGENT_VERB_ANSWER_HQ &&
	       c->own.down->body_case == TRIB__V1__DOWN_MESSAGE__BODY_ENDED;
}

enum code agent_gate(const struct agent *a, const struct agent_command *c,
		     const struct agent_loaded *l)
{
	unsigned rank = agent_verb_row(c->verb)->rank;

	if (a->is_salvaged && is_last_word(c)) /* see branch_may_end() */
		return CODE_OK;
	/* A rolled-back journal lacks entries, and HQ books nothing that follows in it. */
	if (a->is_rolled_back || (a->id.is_branch && !is_last_word(c)))
		return CODE_JOURNAL_ROLLED_BACK;
	if (a->is_fenced != is_last_word(c)) /* E17 */
		return CODE_STORE_FENCED;
	if (a->is_history_awaited && !a->is_fenced) /* P1 */
		return CODE_ORDER_IN_PROGRESS;
	if (rank <= a->disk.level)
		return CODE_DISK_LOW;
	if (rank <= a->clock.level)
		return CODE_CLOCK_UNTRUSTED;
	return judge_witness(a, c, l);
}

enum code agent_admit(const struct agent *a, const struct agent_command *c,
		      const struct agent_loaded *l, struct till_facts *facts)
{
	enum code code = agent_gate(a, c, l);

	if (code == CODE_JOURNAL_ROLLED_BACK && !a->is_rolled_back)
		facts->detail = DETAIL(
			"Trib-Witness 超前于本店流水：它来自其他门店，或主机使用了旧的磁盘副本",
			"the Trib-Witness is ahead of this store's journal: it is from "
			"another store, or the host runs on an old copy of its disk");
	if (code == CODE_OK && c->is_of_other_day) {
		facts->param = "day";
		facts->detail = DETAIL(
			"必须是门店时钟所在的营业日，或其前后一天",
			"must be the business day that the store's clock says, or the one before or after it");
		code = CODE_BAD_VALUE;
	}
	if (code == CODE_OK && c->is_day_missing) {
		facts->param = "day";
		facts->detail = AGENT_DAY_MISSING;
		code = CODE_MISSING_FIELD;
	}
	return code;
}
