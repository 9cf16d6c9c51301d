/* Answers for orders of earlier incarnations; called by requests.c and handlers/order.c. The first
 * answers were lost with their host, so they are written anew from the entries. */
#include <string.h>

#include "common/io/time_zone.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/journal/journal_history.h"
#include "store-agent/io/turn/store.h"

static const answer_writer writers[AGENT_VERBS] = {
	[AGENT_VERB_TOP_UP] = answer_of_top_up, [AGENT_VERB_SALE] = answer_of_sale,
	[AGENT_VERB_REFUND] = answer_of_refund, [AGENT_VERB_REDEMPTION] = answer_of_redemption,
	[AGENT_VERB_CANCEL] = answer_of_cancel, [AGENT_VERB_STOCK] = answer_of_stock,
};

void answer_txn(const struct store *s, uint64_t ref, char ret[TXN_TEXT_BYTES])
{
	const struct agent_identity *id = &s->identity.agent;

	txn_format(id->store,
		   history_incarnation(ref) != 0 ? history_incarnation(ref) : id->incarnation,
		   history_seq(ref), ret);
}

/* The entry's account as we know it now. Reading the account invalidates the entry. */
static const struct account *account_of(struct store *s, const Trib__V1__Entry *e)
{
	static struct account unknown;
	const struct account *known = NULL;
	uint8_t id[ACCOUNT_ID_BYTES];

	if (e != NULL && e->has_account) {
		memcpy(id, e->account.data, sizeof(id));
		known = journal_read_account(s->journal, id);
	}
	return known != NULL ? known : &unknown;
}

void answer_of_history(struct store *s, uint64_t ref, struct json_writer *w)
{
	const struct account *account = account_of(s, journal_history_entry(s->journal, ref));
	const Trib__V1__Entry *e = journal_history_entry(s->journal, ref);
	struct agent_command c = { 0 };
	struct agent_append x = { .command = &c,
				  .entry = e,
				  .at.seq = ref,
				  .account = (struct account *)(uintptr_t)account };
	int64_t now_ms = store_time_ms(s);
	char txn[TXN_TEXT_BYTES];

	if (e != NULL) {
		c.verb = e->has_cancels ? AGENT_VERB_CANCEL : (enum agent_verb)entry_record_verb(e);
		c.cancel = (enum agent_verb)e->cancels;
		c.order_no = e->order_no;
		x.is_reversing = e->body_case != TRIB__V1__ENTRY__BODY_ORDER_CANCELLED;
	}
	account_balance(account, agent_calendar_day(now_ms, time_zone_offset_min(now_ms)), &x.here);
	writer_clear(w);
	if (writers[c.verb] != NULL) {
		writers[c.verb](s, &x, w);
		return;
	}
	answer_txn(s, ref, txn); /* the entry is unsound, but its order stays used */
	writer_raw(w, "{");
	writer_key_string(w, "txn", txn);
	writer_raw(w, "}");
}
