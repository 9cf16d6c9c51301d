/* Orders of the tills: how they are sent, and what their answers must be (tills.h). Called by
 * tills.c, rest.c, scene.c and the hosts. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/package.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/oracle_private.h"
#include "tests/sim/tills.h"

uint32_t order_number(const char *text)
{
	return (uint32_t)strtoul(text + 1, NULL, 10);
}

struct order *order_create(struct world *w, struct host *b, enum agent_verb verb, size_t member,
			   int64_t amount)
{
	struct tills *t = w->tills;
	struct order *o = heap_alloc(&w->heap, sizeof(*o));

	assert(t->n < t->n_max);
	o->number = (uint32_t)t->n;
	o->host = b;
	o->verb = verb;
	o->member = member;
	o->amount = amount;
	snprintf(o->order_no, sizeof(o->order_no), "N%u", o->number);
	order_new_key(w, o);
	t->orders[t->n++] = o;
	return o;
}

struct order *order_create_use(struct world *w, struct host *b, size_t member,
			       const struct package_command *cmd)
{
	struct order *o = order_create(w, b, AGENT_VERB_SALE, member,
				       cmd->uses * package_find(w->rules, cmd->id)->list);

	o->package = *cmd;
	return o;
}

static bool is_use(const struct order *o)
{
	return o->verb == AGENT_VERB_SALE && o->package.id != NULL;
}

void order_new_key(struct world *w, struct order *o)
{
	struct tills *t = w->tills;

	if (t->n_keys == t->n_max)
		return; /* no key is left: the order keeps its own */
	o->key_no = t->n_keys++;
	o->is_key_reported = false;
	snprintf(o->key, sizeof(o->key), "K%u", o->key_no);
}

static void fingerprint(const struct order *o, uint8_t ret[AGENT_FINGERPRINT_BYTES])
{
	const uint32_t words[4] = { o->number, o->verb, (uint32_t)o->amount, o->cancel };

	memcpy(ret, words, AGENT_FINGERPRINT_BYTES);
}

/* Two branches give the same numbers to different entries. */
static bool is_number_clear(const struct order *o)
{
	return o->host == o->of->host || (o->host->clone == NULL && o->of->host->clone == NULL);
}

static void set_refund(const struct order *o, struct agent_command *c)
{
	c->refund.how.has_amount = o->amount > 0;
	c->refund.how.amount = o->amount;
	c->refund.how.is_by_merchant = o->of->seq % 2 == 0;
	c->refund.how.to_card = o->to_card;
	c->refund.store = o->of->host->id.store;
	if (o->is_by_number && o->of->seq != 0 && is_number_clear(o)) {
		c->refund.incarnation = o->of->host->id.incarnation;
		c->refund.seq = o->of->seq;
	} else {
		c->refund.order_no = o->of->order_no;
	}
}

void order_command(const struct order *o, struct agent_command *ret)
{
	struct agent_command c = { .verb = o->verb, .lane = 1, .order_no = o->order_no };

	c.is_manager = true;
	c.key = o->key;
	c.card_no = o->is_walk_in ? NULL : o->host->w->members[o->member].card_no;
	fingerprint(o, c.fingerprint);
	switch ((int)o->verb) { /* a verb that the tills of this simulator never send needs no case */
	case AGENT_VERB_OPEN_CARD:
		c.order_no = NULL;
		c.open.has_member = o->number % 2 != 0;
		c.open.home = o->home;
		break;
	case AGENT_VERB_TOP_UP:
		c.top_up = (struct top_up_command){ .paid = o->amount - o->from_balance,
						    .from_balance = o->from_balance,
						    .tender = o->from_balance < o->amount ?
								      "cash" :
								      TENDER_STORED_VALUE,
						    .package = o->package.id };
		break;
	case AGENT_VERB_SALE:
		c.sale = (struct sale_command){ .amount = is_use(o) ? 0 : o->amount,
						.is_walk_in = o->is_walk_in,
						.package = o->package,
						.n_coupons = o->n_coupons,
						.coupons = o->coupons,
						.prices_amount = o->n_coupons > 0,
						.allow_partial = o->allow_partial,
						.n_tenders = o->n_tenders,
						.tenders = o->tenders };
		/* Some sales cost their amount only after an order discount. */
		if (o->n_tenders > 0 && o->n_coupons == 0 && !is_use(o) && o->number % 3 == 0) {
			c.sale.amount += 1 + o->amount / 7;
			c.sale.manual = (struct manual_discount){ MANUAL_TOTAL, o->amount };
			c.sale.may_change_price = true;
		}
		break;
	case AGENT_VERB_REFUND:
		set_refund(o, &c);
		break;
	case AGENT_VERB_REDEMPTION:
		c.redemption = (struct redemption_command){ .points = o->amount, .item = "mug" };
		break;
	case AGENT_VERB_CANCEL:
		if (o->cancel != AGENT_VERB_TOP_UP && !o->of->to_card)
			c.card_no = NULL;
		c.order_no = o->of->order_no;
		c.cancel = o->cancel;
		break;
	case AGENT_VERB_LOOK_UP:
		c.order_no = c.key = NULL;
		break;
	}
	*ret = c;
}

/* True if nothing is in the way of an order that is sent now (J5). */
static bool is_calm(const struct world *w)
{
	if (w->net.n_breaking > 0 || !w->hq->is_on || w->faults.has_unverified_starts)
		return false;
	for (size_t i = 0; i < w->n_hosts; i++) {
		if (w->hosts[i]->is_given_up || !host_is_served(w->hosts[i]))
			return false;
	}
	return true;
}

/* A restore loses support's refund for good if its note has not reached a relay. The oracle counts
 * that value, but no node has it. */
static int64_t lost_value(struct world *w, size_t member)
{
	const struct truth *t = &w->oracle->truths[member];
	int64_t sum = 0;

	if (!w->faults.has_lost_note)
		return 0;
	memset(w->oracle->everywhere, 0, t->n * sizeof(w->oracle->everywhere[0]));
	oracle_count_lost_refunds(w, member);
	for (size_t i = 0; i < t->n; i++) {
		if (t->lots[i] <= 0 || t->items[i] != NULL)
			continue;
		sum += w->oracle->everywhere[i].principal;
		if (t->expires[i] >= world_today(w))
			sum += w->oracle->everywhere[i].bonus;
	}
	return sum;
}

static void look_around(struct world *w, struct order *o)
{
	const struct tills *t = w->tills;

	o->sent_ms = w->now_ms;
	o->total = oracle_total(w, o->member) - lost_value(w, o->member);
	o->points = oracle_points(w, o->member);
	o->uses = is_use(o) ? oracle_uses(w, o->member, &o->package) : 0;
	o->has_coupons = o->n_coupons > 0;
	for (size_t i = 0; i < o->n_coupons; i++)
		o->has_coupons &= oracle_uses(w, o->member,
					      &(struct package_command){ .id = o->coupons[i] }) > 0;
	o->is_alone = is_calm(w);
	for (size_t i = 0; i < t->n; i++) {
		struct order *other = t->orders[i];

		if (other != o && other->is_under_way && other->member == o->member)
			other->is_alone = o->is_alone = false;
	}
}

bool order_send(struct order *o)
{
	if (o->is_under_way || !o->host->is_on)
		return false;
	look_around(o->host->w, o);
	o->is_under_way = true;
	if (host_take(o->host, o))
		return true;
	o->is_under_way = false;
	return false;
}

void order_lost(struct order *o)
{
	o->is_under_way = false;
}

/* ---- answers ---- */

static void fail(struct world *w, const struct order *o, const char *why, enum code code)
{
	world_fail(w, "%s.%u: order %s (%s): %s: %s", o->host->id.store, o->host->id.incarnation,
		   o->order_no, agent_verb_name(o->verb), why, code_name(code));
}

static bool is_own_error(enum code c)
{
	return c == CODE_BAD_VALUE || c == CODE_KEY_REUSED || code_status(c) >= 500;
}

/* True if nothing has been in the order's way since it was sent (J5). */
static bool is_certain(const struct world *w, const struct order *o)
{
	return o->is_alone && w->trouble_ms < o->sent_ms;
}

/* True if the order was refused although all nodes together have what it needs. */
static bool is_refused_wrongly(const struct order *o, enum code c)
{
	bool is_short = c == CODE_INSUFFICIENT_HERE || c == CODE_INSUFFICIENT_BALANCE;

	if (o->is_walk_in && o->verb == AGENT_VERB_SALE)
		return is_short || c == CODE_UNKNOWN_CARD;
	if (o->is_walk_in && o->host->store != o->of->host->store)
		return false;
	if (c == CODE_COUPON_UNAVAILABLE)
		return o->has_coupons;
	if (is_use(o))
		return (is_short || c == CODE_USES_SHORT || c == CODE_PACKAGE_EXPIRED) &&
		       o->package.uses <= o->uses;
	if (o->verb == AGENT_VERB_SALE)
		return is_short && o->amount - o->cash <= o->total;
	if (o->verb == AGENT_VERB_TOP_UP)
		return is_short && o->from_balance <= o->total;
	if (o->verb == AGENT_VERB_REDEMPTION)
		return c == CODE_POINTS_SHORT && o->amount <= o->points;
	return o->verb == AGENT_VERB_REFUND && o->of->verb == AGENT_VERB_SALE && o->of->is_done &&
	       (c == CODE_INSUFFICIENT_HERE || c == CODE_UNKNOWN_ORDER);
}

static bool may_be_overfull(const struct world *w, const struct order *o)
{
	const struct hq_account *a = &w->hq->t->accounts[o->member];

	for (size_t i = 0; i < a->n_lots; i++) {
		if (a->rows[i].excess > 0)
			return true;
	}
	return w->members[o->member].is_unverified;
}

static bool is_part_of_use(const struct world *w, const struct order *o)
{
	return o->verb == AGENT_VERB_REFUND && is_use(o->of) &&
	       o->amount % package_find(w->rules, o->of->package.id)->list != 0;
}

static bool is_walk_in_allowed(const struct order *o)
{
	return o->of == NULL || o->of->host->store == o->host->store;
}

static void check_answer(struct world *w, const struct order *o, const struct host_answer *a)
{
	bool is_over = a->code == CODE_ORDER_CANCELLED && o->is_cancelled;

	if (is_own_error(a->code) && !(a->code == CODE_BAD_VALUE && is_part_of_use(w, o)) &&
	    !(a->code == CODE_JOURNAL_ROLLED_BACK &&
	      (o->host->clone != NULL || o->host->id.is_branch)) &&
	    !(a->code == CODE_STORE_FENCED &&
	      (host_is_replaced(o->host) || (o->host->is_given_up && fault_may_lose(w)))))
		fail(w, o, "is answered by a fault of the store's own", a->code); /* J4 */
	if (o->is_done && !is_over && a->code != CODE_ORDER_IN_PROGRESS &&
	    (a->code != CODE_OK || a->seq != o->seq))
		fail(w, o, "succeeded, and is answered otherwise now", a->code); /* J1 */
	if (o->is_key_reported && !is_over && a->code != o->key_code)
		fail(w, o, "is answered otherwise under the same key", a->code); /* J2 */
	if (a->code == CODE_OK && disk_has_writes(&o->host->disk))
		fail(w, o, "is answered before it is on the disk", a->code); /* J3 */
	if (is_certain(w, o) && !a->is_replay && is_refused_wrongly(o, a->code))
		fail(w, o, "is refused, and nothing is in its way", a->code); /* J5 */
	if (a->code == CODE_OK && o->is_walk_in && !is_walk_in_allowed(o))
		fail(w, o, "is a walk-in order that must be refused", a->code); /* J7 */
	if (a->facts.is_overfull && !may_be_overfull(w, o))
		fail(w, o, "does not fit into its lot", a->code); /* J6 */
}

static void mark_sale(struct world *w, const struct order *o, const struct host_answer *a)
{
	const Trib__V1__Entry *e = o->host->t->entries[a->seq].entry;

	if (e->sale->is_walk_in && o->host->line.is_cut)
		world_mark(w, MARK_WALK_IN_OFFLINE);
	if (e->sale->n_tenders > 1)
		world_mark(w, MARK_SOLD_FOR_CASH);
	if (e->sale->payable < o->amount && e->sale->n_discounts == 0)
		world_mark(w, MARK_SOLD_PARTLY);
	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit != TRIB__V1__UNIT__UNIT_VALUE ||
		    lot_issuer(e->effects[i]->lot) == e->node)
			continue;
		world_mark(w, MARK_SOLD_ELSEWHERE);
		if (is_certain(w, o))
			world_mark(w, o->uses > 0 ? MARK_USED_AT_ONCE : MARK_SERVED_AT_ONCE);
	}
}

static void mark_refund(struct world *w, const struct order *o)
{
	struct order *of = w->tills->orders[o->of->number];

	if (of->is_walk_in)
		world_mark(w, of->host == o->host ? MARK_WALK_IN_REFUNDED : MARK_WALK_IN_HISTORY);
	if (of->verb == AGENT_VERB_TOP_UP)
		world_mark(w, MARK_TOP_UP_REFUNDED);
	if (of->verb == AGENT_VERB_REFUND)
		world_mark(w, MARK_CREDIT_PAID_OUT);
	if (of->host->store != o->host->store)
		world_mark(w, MARK_REFUNDED_ELSEWHERE);
	else if (of->host != o->host)
		world_mark(w, MARK_HISTORY_REFUNDED);
	of->refunded_at |= 1u << o->host->store;
	if ((of->refunded_at & (of->refunded_at - 1)) != 0)
		world_mark(w, MARK_REFUNDED_IN_PIECES);
}

static void mark_answer(struct world *w, const struct order *o, const struct host_answer *a)
{
	if (a->is_replay)
		world_mark(w, history_incarnation(a->seq) != 0 ? MARK_HISTORY_REPLAYED :
								 MARK_REPLAYED);
	else if (a->code == CODE_OK && o->verb == AGENT_VERB_SALE)
		mark_sale(w, o, a);
	else if (a->code == CODE_OK && o->verb == AGENT_VERB_REFUND)
		mark_refund(w, o);
	else if (a->code == CODE_OK && o->verb == AGENT_VERB_CANCEL)
		world_mark(w, o->of->seq != 0 ? MARK_CANCELLED : MARK_CANCELLED_EARLY);
	else if (a->code == CODE_ORDER_IN_PROGRESS)
		world_mark(w, MARK_IN_PROGRESS);
	else if (a->code == CODE_INSUFFICIENT_HERE)
		world_mark(w, is_use(o) ? MARK_USES_ELSEWHERE : MARK_REFUSED_HERE);
	else if (a->code == CODE_COUPON_UNAVAILABLE && o->verb == AGENT_VERB_CANCEL)
		world_mark(w, MARK_COUPON_UNDO_REFUSED);
	else if (a->code == CODE_COUPON_UNAVAILABLE)
		world_mark(w, a->facts.need.lot != 0 ? MARK_COUPON_ELSEWHERE : MARK_COUPON_LACKING);
	else if (a->code == CODE_USES_SHORT)
		world_mark(w, MARK_USES_SHORT);
	else if (a->code == CODE_PACKAGE_EXPIRED)
		world_mark(w, MARK_USES_EXPIRED);
	else if (a->facts.package_refusal == PACKAGE_PART)
		world_mark(w, MARK_USE_PART_REFUSED);
	else if (a->code == CODE_INSUFFICIENT_BALANCE)
		world_mark(w, MARK_REFUSED_IN_ALL);
	else if (a->code == CODE_STORE_FENCED)
		world_mark(w, MARK_REFUSED_FENCED);
	else if (a->code == CODE_LIMIT_EXCEEDED)
		world_mark(w, MARK_LIMITED);
}

void order_answered(struct world *w, struct order *o, const struct host_answer *a)
{
	world_say(w, "%s.%u answers %s %s: %s%s", o->host->id.store, o->host->id.incarnation,
		  agent_verb_name(o->verb), o->order_no, code_name(a->code),
		  a->is_replay ? " again" : "");
	check_answer(w, o, a);
	mark_answer(w, o, a);
	o->is_under_way = false;
	o->answer = *a;
	if (o->verb == AGENT_VERB_LOOK_UP)
		return; /* the next answer may differ */
	if (a->code == CODE_OK) {
		o->is_done = true;
		o->seq = a->seq;
	}
	if (a->code == CODE_OK || code_status(a->code) == 422) {
		o->is_key_reported = true;
		o->key_code = a->code;
	}
}

void tills_check(const struct host *b)
{
	const struct tills *t = b->w->tills;

	for (size_t i = 0; t != NULL && i < t->n; i++) {
		const struct order *o = t->orders[i];

		if (o->host == b && o->is_done && history_incarnation(o->seq) == 0 &&
		    o->seq > b->t->n_entries)
			fail(b->w, o, "succeeded, and is not in the journal any more", CODE_OK);
	}
}
