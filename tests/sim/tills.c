#include "tests/sim/tills.h"

#include "tests/sim/fault.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/setup.h"

#define LONGEST_PAUSE_MS 1500

static int64_t roll(struct world *w, int64_t low, int64_t high)
{
	return prng_between(&w->prng, low, high);
}

static bool chance(struct world *w, unsigned permille)
{
	return prng_chance(&w->prng, permille);
}

/* The host that the store's tills reach. */
static struct host *host_of(const struct world *w, size_t store)
{
	struct host *b = w->stores[store];

	return b->put_back != NULL ? b->put_back : b;
}

/* Some tills go on with a host that was replaced. */
static struct host *some_host(struct world *w)
{
	struct host *b = w->hosts[roll(w, 0, (int64_t)w->n_hosts - 1)];

	if (b->put_back != NULL)
		return host_of(w, b->store);
	if (b->is_given_up && b->line.is_cut && chance(w, 600))
		return b;
	return host_of(w, (size_t)roll(w, 0, (int64_t)w->n_stores - 1));
}

static struct order *some_order(struct world *w)
{
	const struct tills *t = w->tills;

	return t->n > 0 ? t->orders[roll(w, 0, (int64_t)t->n - 1)] : NULL;
}

/* ---- what a till may want ---- */

/* A new order at a random store for a random member. Each draw is a statement of its own, since
 * compilers differ in the order in which they evaluate arguments (Z1). */
static struct order *some_new(struct world *w, enum agent_verb verb, int64_t amount)
{
	struct host *b = some_host(w);
	size_t member = (size_t)roll(w, 0, (int64_t)w->n_members - 1);

	return order_create(w, b, verb, member, amount);
}

static struct order *top_up(struct world *w)
{
	static const int64_t tops[] = { 20, 1000, 3 * RULES_TARGET_MIN };
	int64_t top = tops[roll(w, 0, 2)];

	return some_new(w, AGENT_VERB_TOP_UP, roll(w, 1, top));
}

/* A sale of a part of what the account has in all, of all of it, or of too much. */
static struct order *sale(struct world *w)
{
	struct order *o = some_new(w, AGENT_VERB_SALE, 0);
	int64_t total = oracle_total(w, o->member);

	o->amount = chance(w, 200) && total > 0 ? total : roll(w, 1, total / 2 + 10);
	o->allow_partial = chance(w, 250);
	if (chance(w, 50))
		o->amount += total;
	if (o->amount > 1 && chance(w, 200)) {
		o->cash = roll(w, 1, o->amount - 1);
		o->n_tenders = 2;
		o->tenders[0] = (struct tender){ .type = "cash", .amount = o->cash };
		o->tenders[1] = (struct tender){ .type = TENDER_STORED_VALUE,
						 .amount = o->amount - o->cash };
	}
	return o;
}

static struct order *walk_in(struct world *w)
{
	struct order *o = some_new(w, AGENT_VERB_SALE, roll(w, 1, 3000));

	o->is_walk_in = true;
	o->tenders[o->n_tenders++] = (struct tender){ .type = "cash", .amount = TENDER_REST };
	return o;
}

static struct order *sell_package(struct world *w)
{
	const Trib__V1__Package *p =
		w->rules->packages[roll(w, 0, (int64_t)w->rules->n_packages - 1)];
	struct order *o = some_new(w, AGENT_VERB_TOP_UP, roll(w, p->min_price, p->price));

	o->package.id = p->id;
	if (chance(w, 500))
		o->from_balance = chance(w, 400) ? o->amount : roll(w, 1, o->amount);
	return o;
}

/* One of the last three orders of a kind, or NULL. It may have been refused. */
static struct order *some_recent(struct world *w, bool (*is_of_kind)(const struct order *))
{
	int64_t n_skipped = roll(w, 0, 2);
	struct order *found = NULL;

	for (size_t i = w->tills->n; i > 0 && n_skipped >= 0; i--) {
		if (is_of_kind(w->tills->orders[i - 1])) {
			found = w->tills->orders[i - 1];
			n_skipped--;
		}
	}
	return found;
}

static bool sells_package(const struct order *o)
{
	return o->verb == AGENT_VERB_TOP_UP && o->package.id != NULL;
}

/* Uses of a package, at the store that sold it or at any other. Some tills name the lot. */
static struct order *use_package(struct world *w, const struct order *sold)
{
	struct package_command cmd = { .id = sold->package.id };
	struct host *b = chance(w, 400) ? host_of(w, sold->host->store) : some_host(w);

	if (sold->host->is_given_up && chance(w, 300))
		b = sold->host->put_back != NULL ? b : sold->host;
	cmd.uses = chance(w, 700) ? 1 : roll(w, 2, 4);
	cmd.is_manager = chance(w, 500);
	if (sold->is_done && chance(w, 200))
		cmd.lot = lot_id(sold->host->id.node, sold->host->id.incarnation, sold->seq);
	return order_create_use(w, b, sold->member, &cmd);
}

static struct order *package_order(struct world *w)
{
	const struct order *sold = some_recent(w, sells_package);

	return sold == NULL || chance(w, 250) ? sell_package(w) : use_package(w, sold);
}

/* A part of the sale. Of uses, it is mostly whole ones. */
static int64_t part_of(struct world *w, const struct order *sale)
{
	if (sale->package.id == NULL || chance(w, 100))
		return roll(w, 1, sale->amount);
	return roll(w, 1, sale->package.uses) * (sale->amount / sale->package.uses);
}

/* A refund at any store, of a receipt of any store. */
static struct order *refund(struct world *w, const struct order *of)
{
	bool is_sale = of != NULL && of->verb == AGENT_VERB_SALE;
	struct order *o;
	struct host *b;

	if (of == NULL || !of->is_done ||
	    (!is_sale && of->verb != AGENT_VERB_TOP_UP && !of->to_card))
		return NULL;
	b = !is_sale || chance(w, of->is_walk_in ? 800 : 300) ? host_of(w, of->host->store) :
								some_host(w);
	if (of->host->is_given_up && chance(w, 400))
		b = of->host;
	o = order_create(w, b, AGENT_VERB_REFUND, of->member,
			 !is_sale || chance(w, 400) ? 0 : part_of(w, of));
	o->of = of;
	o->is_walk_in = of->is_walk_in;
	o->to_card = is_sale && of->cash > 0 && chance(w, 500);
	o->is_by_number = chance(w, 500) || of->to_card; /* no order number names a refund */
	return o;
}

/* Most tills of a replaced host go on with the new one. */
static struct host *host_now(struct world *w, const struct order *o)
{
	return o->host->is_given_up && chance(w, 700) ? host_of(w, o->host->store) : o->host;
}

static struct order *cancel(struct world *w, struct order *of)
{
	struct order *o;

	if (of == NULL || !agent_verb_has_orders(of->verb))
		return NULL;
	o = order_create(w, host_now(w, of), AGENT_VERB_CANCEL, of->member, 0);
	o->of = of;
	o->cancel = of->verb;
	of->is_cancelled = true;
	return o;
}

static bool is_coupon_sale(const struct order *o)
{
	return o->is_done && o->n_coupons > 0;
}

static bool is_coupon_refund(const struct order *o)
{
	return o->is_done && o->verb == AGENT_VERB_REFUND && o->of->n_coupons > 0;
}

/* A sale that names one rule or all. It has one tender, since its till does not know the price. A store
 * that has just put a coupon back can take it even offline. */
static struct order *coupon_sale(struct world *w, size_t member, size_t rule)
{
	const struct order *back = some_recent(w, is_coupon_refund);
	struct host *b = back != NULL && chance(w, 400) ? host_now(w, back) : some_host(w);
	struct order *o = order_create(w, b, AGENT_VERB_SALE, member, roll(w, 1, 600));

	o->n_coupons = chance(w, 150) ? WORLD_COUPON_RULES : 1;
	o->coupons = o->n_coupons == 1 ? &setup_coupons[rule] : setup_coupons;
	o->allow_partial = chance(w, 250);
	if (chance(w, 500))
		o->tenders[o->n_tenders++] =
			(struct tender){ .type = "cash", .amount = TENDER_REST };
	return o;
}

/* NULL also if HQ issues a coupon instead. Most are of one member and rule, so that they meet. */
static struct order *coupon_order(struct world *w)
{
	size_t member = chance(w, 800) ? 0 : w->n_members - 1;
	size_t rule = chance(w, 200) ? 1 : 0;
	int64_t what = roll(w, 1, 100);

	if (what > 90)
		return cancel(w, some_recent(w, is_coupon_refund));
	if (what > 65)
		return refund(w, some_recent(w, is_coupon_sale));
	if (what > 22)
		return coupon_sale(w, member, rule);
	hq_give_coupon(w->hq, member, rule);
	return NULL;
}

static struct order *at_new_host(struct world *w, const struct order *old)
{
	struct order *o = heap_copy(&w->heap, old, sizeof(*o));

	o->host = host_of(w, old->host->store);
	o->is_under_way = o->is_done = o->is_key_reported = false;
	return o;
}

/* An old order is sent again, as by a till that got no answer or does not trust it. */
static struct order *again(struct world *w)
{
	struct order *o = some_order(w);

	if (o == NULL)
		return NULL;
	if (host_now(w, o) != o->host)
		return at_new_host(w, o);
	if (o->is_under_way) { /* from another lane */
		o = heap_copy(&w->heap, o, sizeof(*o));
		o->is_under_way = false;
	} else if (o->verb != AGENT_VERB_OPEN_CARD && chance(w, 400)) { /* which has no number */
		order_new_key(w, o);
	}
	return o;
}

/* A host that was put back cancels or refunds what it knows, and what the other branch may have
 * undone. */
static struct order *undo_on_branch(struct world *w, struct host *b)
{
	const Trib__V1__Entry *e = b->t->entries[roll(w, 0, (int64_t)b->t->n_entries)].entry;
	struct order *of, *o;

	if (e == NULL || entry_order_verb(e) == 0)
		return NULL;
	of = w->tills->orders[order_number(e->order_no)];
	o = order_create(w, b, AGENT_VERB_REFUND, of->member, 0);
	o->of = of;
	o->is_walk_in = of->is_walk_in;
	if ((of->verb != AGENT_VERB_SALE && of->verb != AGENT_VERB_TOP_UP) || chance(w, 500)) {
		o->verb = AGENT_VERB_CANCEL;
		o->cancel = of->verb;
		of->is_cancelled = true;
	}
	return o;
}

static struct order *choose(struct world *w)
{
	int64_t what = roll(w, 1, 100);
	const struct order *old = some_order(w);
	struct host *clone = w->faults.last_clone;

	if (clone != NULL && clone->line.is_cut && !host_is_copy(clone) && chance(w, 250))
		return undo_on_branch(w, clone);
	/* Tills repeat their orders as soon as there is a new host. */
	if (old != NULL && old->host != host_of(w, old->host->store) &&
	    host_of(w, old->host->store)->clone == NULL &&
	    !host_of(w, old->host->store)->t->has_history)
		return at_new_host(w, old);
	if (old != NULL && old->to_card && what <= 50) /* which few orders are */
		return refund(w, old);
	if (w->tills->n < w->n_members || what <= 4)
		return some_new(w, AGENT_VERB_OPEN_CARD, 0);
	if (what > 56 && what <= 62)
		return walk_in(w);
	if (what <= 62 && w->book != NULL && chance(w, 400))
		return chance(w, 550) ? package_order(w) : coupon_order(w);
	if (what <= 24)
		return top_up(w);
	if (what <= 62)
		return sale(w);
	if (what <= 75)
		return refund(w, some_order(w));
	if (what <= 79)
		return some_new(w, AGENT_VERB_REDEMPTION, roll(w, 1, 60));
	if (what <= 80)
		return some_new(w, AGENT_VERB_LOOK_UP, 0);
	return what <= 86 ? cancel(w, some_order(w)) : again(w);
}

/* ---- one order after the other ---- */

static bool is_sale(const struct order *o)
{
	return o->is_done && o->verb == AGENT_VERB_SALE;
}

/* In every fourth chain, support refunds one of the last sales after every fourth order: all of it, or a part. */
static void let_support_refund(struct world *w)
{
	const struct order *o;

	if (w->how.seed % 4 != 0 || w->tills->n_begun % 4 != 0)
		return;
	o = some_recent(w, is_sale);
	if (o != NULL)
		hq_refund(w->hq, o->host, o->seq, chance(w, 500) ? 0 : o->amount / 3);
}

static void next_order(struct world *w, void *subject, uint64_t n)
{
	struct tills *t = w->tills;
	struct order *o;
	(void)subject;
	(void)n;

	t->n_begun++;
	if (t->n_begun < w->how.n_steps)
		world_after(w, (uint64_t)roll(w, 0, t->pause_ms), next_order, NULL, 0);
	fault_draw(w);
	let_support_refund(w);
	o = choose(w);
	if (o == NULL)
		return;
	world_say(w, "%s.%u is asked for %s %s of %lld on %s%s%s%s%s", o->host->id.store,
		  o->host->id.incarnation, agent_verb_name(o->verb), o->order_no,
		  (long long)o->amount, o->is_walk_in ? "no card" : w->members[o->member].card_no,
		  o->package.id != NULL ? " for " : "", o->package.id != NULL ? o->package.id : "",
		  o->of != NULL ? " of " : "", o->of != NULL ? o->of->order_no : "");
	if (order_send(o))
		host_settle(o->host);
}

void tills_create(struct world *w)
{
	struct tills *t = heap_alloc(&w->heap, sizeof(*t));

	t->n_max = w->how.n_steps + 32;
	t->orders = heap_alloc(&w->heap, t->n_max * sizeof(struct order *));
	t->pause_ms = roll(w, 5, LONGEST_PAUSE_MS);
	w->tills = t;
	if (!w->how.is_scene)
		world_after(w, 1, next_order, NULL, 0);
}

bool tills_are_done(const struct world *w)
{
	const struct tills *t = w->tills;

	if (t->n_begun < w->how.n_steps)
		return false;
	for (size_t i = 0; i < t->n; i++) {
		if (t->orders[i]->is_under_way)
			return false;
	}
	return true;
}
