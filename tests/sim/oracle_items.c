/* Checks I24 of oracle.h. A lot's item is the one that it was issued with, whatever later entries say.
 * Called by oracle.c, order.c and hq_op.c. */
#include <string.h>
#include <sys/param.h>

#include "tests/sim/oracle_private.h"
#include "tests/sim/tills.h"

/* The terms of the effect's lot, or NULL if the lot has no item. */
static const Trib__V1__LotTerms *item_of(struct world *w, ProtobufCBinaryData account,
					 const Trib__V1__SliceEffect *f)
{
	struct truth *t = &w->oracle->truths[world_member(w, account.data)];
	size_t lot = truth_index(w, t, f->lot);

	if (t->items[lot] == NULL && effect_has_item(f))
		t->items[lot] = f->terms;
	return t->items[lot];
}

static bool is_over(const Trib__V1__LotTerms *item, int32_t day)
{
	return item->has_last_day && day > item->last_day;
}

static bool is_whole(const Trib__V1__SliceEffect *f, const Trib__V1__LotTerms *item)
{
	return (f->principal + f->bonus) % item->per_use == 0;
}

int64_t oracle_uses(struct world *w, size_t member, const struct package_command *cmd)
{
	const struct truth *t = &w->oracle->truths[member];
	int64_t most = 0;
	size_t n = 0;

	for (size_t i = 0; i < w->n_hosts; i++) {
		if (w->hosts[i]->t->n_entries != w->hq->t->streams[i].t->n_entries)
			return 0;
	}
	memset(w->oracle->everywhere, 0, t->n * sizeof(w->oracle->everywhere[0]));
	if (w->faults.has_lost_note)
		oracle_count_lost_refunds(w, member);
	for (size_t i = 0; i < t->n; i++) {
		const Trib__V1__LotTerms *item = t->items[i];
		int64_t lost = w->oracle->everywhere[i].principal + w->oracle->everywhere[i].bonus;
		int64_t left = t->left[i].principal + t->left[i].bonus - lost;

		if (item == NULL || left == 0 || (truth_is_coupon(t, i) && fault_may_lose(w)))
			continue;
		n++;
		if (strcmp(item->item, cmd->id) == 0 && (cmd->lot == 0 || cmd->lot == t->lots[i]) &&
		    (cmd->is_manager || !is_over(item, world_today(w))))
			most = MAX(most, left / item->per_use);
	}
	return n <= ITEMS_LISTED ? most : 0;
}

void oracle_on_grant(struct world *w, const struct wants_asked *asked, const Trib__V1__Grant *g)
{
	for (size_t i = 0; i < g->n_slices; i++) {
		const Trib__V1__SliceEffect *f = g->slices[i];
		const Trib__V1__LotTerms *item = item_of(w, g->account, f);

		if (item == NULL)
			continue;
		if (asked->lot != f->lot)
			world_fail(w, "HQ grants lot %lld as money, though it has an item",
				   (long long)f->lot);
		if (!is_whole(f, item))
			world_fail(w, "a grant splits a use of lot %lld", (long long)f->lot);
		if (f->unit == TRIB__V1__UNIT__UNIT_USES)
			world_mark(w, MARK_COUPON_GRANTED);
		else
			world_mark(w, asked->is_part ? MARK_USES_GRANTED : MARK_PACKAGE_GATHERED);
	}
}

/* ---- entries ---- */

/* The sale takes from a package, and f is that effect. */
static void see_use(const struct host *b, const Trib__V1__Entry *e, const Trib__V1__SliceEffect *f,
		    const Trib__V1__LotTerms *item)
{
	struct world *w = b->w;
	const struct package_command *cmd = &w->tills->orders[order_number(e->order_no)]->package;

	if (cmd->id == NULL || strcmp(cmd->id, item->item) != 0)
		oracle_fail(b, e, "takes a package for a sale of something else");
	if (f->principal + f->bonus != -cmd->uses * item->per_use ||
	    e->sale->payable != cmd->uses * item->per_use)
		oracle_fail(b, e, "takes other uses than its order names");
	if (is_over(item, agent_calendar_day(e->wall_ms, 0))) {
		if (!cmd->is_manager)
			oracle_fail(b, e, "uses a package after its last day");
		world_mark(w, MARK_USED_AFTER_LAST_DAY);
	}
	world_mark(w, lot_issuer(f->lot) == e->node ? MARK_USED_AT_HOME : MARK_USED_AWAY);
	if (e->late_of != NULL)
		world_mark(w, MARK_USED_ON_BRANCH);
	else if (host_is_replaced(b))
		world_mark(w, MARK_USED_LATE);
	else if (b->line.is_cut)
		world_mark(w, MARK_USED_OFFLINE);
}

static void see_package(const struct host *b, const Trib__V1__Entry *e,
			const Trib__V1__SliceEffect *f, const Trib__V1__LotTerms *item)
{
	struct world *w = b->w;

	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		see_use(b, e, f, item);
	if (!is_whole(f, item) && entry_refund_top_up(e) == NULL)
		oracle_fail(b, e, "moves a part of a use");
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_REFUND:
		world_mark(w, MARK_USE_REFUNDED);
		break;
	case TRIB__V1__ENTRY__BODY_REFUND_TOP_UP:
		world_mark(w, -f->principal < item->principal ? MARK_USED_PACKAGE_CANCELLED :
								MARK_PACKAGE_CANCELLED);
		break;
	case TRIB__V1__ENTRY__BODY_REVERSAL:
		world_mark(w, entry_refund_top_up(e) != NULL ? MARK_PACKAGE_CANCEL_UNDONE :
							       MARK_USE_REFUND_UNDONE);
		break;
	case TRIB__V1__ENTRY__BODY_EXPIRED:
		oracle_fail(b, e, "lets a package expire");
	}
}

/* EN20. I4 bounds what is paid out, and conservation what the lots get back. */
static void see_purchase(const struct host *b, const Trib__V1__Entry *e)
{
	const struct order *o = b->w->tills->orders[order_number(e->order_no)];
	int64_t taken = 0;

	for (size_t i = 1; i < e->n_effects; i++)
		taken -= e->effects[i]->principal + e->effects[i]->bonus;
	if (taken != o->from_balance || entry_amount(e) != o->amount - taken)
		oracle_fail(b, e, "pays for a package otherwise than its order says");
	if (taken > 0)
		world_mark(b->w, MARK_PACKAGE_FROM_BALANCE);
}

/* True if HQ has asked for the lot by its number, or the store returns a grant that it refused. */
static bool is_asked_for(const struct host *b, const Trib__V1__SlicesReturned *x, int64_t lot)
{
	return x->has_recall_seq &&
	       (x->is_refused || b->t->down[x->recall_seq].message->recall->lot == lot);
}

void oracle_see_items(struct world *w, const struct host *b, const Trib__V1__Entry *e)
{
	bool has_package = false;

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		const Trib__V1__LotTerms *item = item_of(w, e->account, f);

		if (item == NULL)
			continue;
		if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED &&
		    !is_asked_for(b, e->slices_returned, f->lot))
			oracle_fail(b, e, "returns a lot with an item that nobody asked for");
		if (f->unit != TRIB__V1__UNIT__UNIT_VALUE)
			continue;
		see_package(b, e, f, item);
		has_package = true;
	}
	if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP && has_package)
		see_purchase(b, e);
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP && entry_by_balance(e) > 0)
		world_mark(w, MARK_PACKAGE_TO_BALANCE);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE && !has_package &&
	    w->tills->orders[order_number(e->order_no)]->package.id != NULL)
		oracle_fail(b, e, "serves uses without a package");
}
