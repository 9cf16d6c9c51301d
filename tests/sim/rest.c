#include "tests/sim/rest.h"

#include <sys/param.h>

#include "common/core/till/rules.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

#define LONGEST_MS 120000 /* at most, until the chain is at rest */
#define LOOK_MS 1000

static bool is_lost(const struct host *b)
{
	return (host_is_replaced(b) && b->line.is_cut && !b->id.is_branch) || b->put_back != NULL ||
	       b->w->hq->t->streams[b->stream].state == INCARNATION_REVOKED;
}

/* ---- I10 ---- */

/* What is still to be done at the host, or NULL. */
static const char *host_unrest(const struct host *b)
{
	const struct host_tables *booked = b->w->hq->t->streams[b->stream].t;

	if (!host_is_served(b))
		return "has no link";
	if (b->agent->booked_seq != b->t->n_entries || booked->n_entries != b->t->n_entries)
		return "has entries that are not booked";
	if (booked->n_down != b->t->n_down)
		return "has not got all messages of HQ";
	if (b->agent->wants.n > 0)
		return "wants something still";
	if (host_is_replaced(b))
		return b->w->hq->t->streams[b->stream].state != INCARNATION_ENDED ?
			       "has not ended" :
			       NULL;
	if (b->agent->is_history_awaited)
		return "waits for its history";
	for (uint64_t i = 1; i <= b->t->n_down; i++) {
		if (b->t->down[i].is_question)
			return "has not answered HQ";
	}
	return NULL;
}

/* True if the host holds more than the keep rules let it keep. */
static bool keeps_too_much(const struct host *b, size_t member)
{
	const struct account_row *row = &b->t->accounts[member];
	const Trib__V1__AccountType *type = rules_account_type(b->w->rules, "default");
	const struct account *a = &row->account;
	int64_t keep = type->offline_keep_away;
	struct balance here;

	if (!row->is_known || host_is_replaced(b))
		return false;
	account_balance(a, world_today(b->w), &here);
	if (a->usual_store == ACCOUNT_USUAL_HERE && b->agent->wants.wait_ms > 0)
		keep = rules_target(type, here.principal + here.bonus + a->elsewhere.principal +
						  a->elsewhere.bonus);
	else if (a->usual_store != ACCOUNT_USUAL_ELSEWHERE && account_is_home_or_usual(a))
		keep = type->offline_keep;
	return here.principal + here.bonus > keep;
}

static bool is_spooled(const struct world *w, uint32_t stream)
{
	uint64_t n_booked = w->hq->t->streams[stream].t->n_entries;

	for (size_t i = 0; i < w->n_relays; i++) {
		const struct sim_relay *s = w->relays[i];

		/* A spool that begins after the books' end cannot deliver its entries. */
		if (!s->is_destroyed && s->safe_seq[stream] > n_booked &&
		    s->spool[stream].up.base_seq <= n_booked)
			return true;
	}
	return false;
}

/* After a restore, entries may cover down messages that only their lost host still has (MD3).
 * A revoked host never links again, so its entries must not wait for it. */
static bool is_awaited(const struct host *b)
{
	const struct stream_row *row = &b->w->hq->t->streams[b->stream];

	return is_lost(b) && row->state != INCARNATION_REVOKED && row->is_end_due &&
	       b->w->hq->recovery->incarnations[b->stream].is_unreported;
}

static const char *unrest(const struct world *w, const struct host **ret)
{
	const char *why = NULL;

	*ret = w->stores[0];
	if (w->net.n_breaking > 0)
		return "has a link that breaks still";
	if (w->hq->recovery->state != RECOVERY_VERIFIED)
		return "waits for the books to be recovered";
	if (w->faults.n_busy > 0)
		return "waits for an operator";
	if (!w->hq->is_on || wants_n(w->hq->wants) > 0 || w->hq->is_writing)
		return "waits for HQ";
	if (hq_has_refill_work(w->hq))
		return "waits for a refill";
	for (size_t i = 0; i < w->n_relays; i++) {
		if (w->hq->t->relay_of[w->relays[i]->region]->no < i)
			return "waits for a new relay";
	}
	for (size_t i = 0; i < w->n_hosts && why == NULL; i++) {
		*ret = w->hosts[i];
		if (is_spooled(w, w->hosts[i]->stream) && !is_awaited(w->hosts[i]))
			return "has entries in a relay's spool that are not booked";
		for (size_t k = 0; k <= WORLD_WALK_INS; k++) {
			if (hq_first_quarantined(w->hq, w->hosts[i]->stream, k) != NULL)
				return "has entries in quarantine";
		}
		if (is_lost(w->hosts[i]) || w->hosts[i]->next != NULL)
			continue;
		why = host_unrest(w->hosts[i]);
		for (size_t k = 0; k < w->n_members && why == NULL; k++) {
			if (keeps_too_much(w->hosts[i], k))
				why = "holds more than the keep rules leave there";
		}
	}
	return why;
}

void rest_wait(struct world *w)
{
	const struct host *b;

	for (uint64_t ms = 0; ms < LONGEST_MS * (w->faults.n_restored > 0 ? 4 : 1); ms += LOOK_MS) {
		world_go_on(w, LOOK_MS);
		if (unrest(w, &b) == NULL)
			return;
	}
	world_fail(w, "%s.%u does not come to rest: it %s", b->id.store, b->id.incarnation,
		   unrest(w, &b));
}

/* All that has ever left the pool. */
static int64_t sum_granted(const struct world *w)
{
	int64_t sum = 0;

	for (size_t i = 0; i < w->n_members; i++) {
		for (size_t k = 0; k < w->hq->t->accounts[i].n_lots; k++)
			sum += w->hq->t->accounts[i].rows[k].moved;
	}
	return sum;
}

void rest_for_days(struct world *w, uint64_t days)
{
	int64_t granted;

	w->now_ms += days * WORLD_DAY_MS;
	w->slept_ms = w->now_ms;
	hq_kick(w->hq); /* the quotas allow more again */
	rest_wait(w); /* all links have timed out */
	granted = sum_granted(w);
	for (size_t i = 0; i < w->n_stores; i++) {
		if (w->stores[i]->is_on)
			host_look_for_idle(w->stores[i]);
	}
	rest_wait(w);
	if (sum_granted(w) != granted) /* I30 */
		world_fail(w, "HQ grants value, though nobody trades");
}

/* ---- and what can be done then ---- */

/* True if the refund was refused for a valid reason: its points are spent, and the rules refuse it
 * then; or there was an earlier refund whose answer the till never received; or its lot is full
 * (J6). */
static bool is_kept_back(const struct order *o)
{
	return o->verb == AGENT_VERB_REFUND &&
	       (o->answer.code == CODE_POINTS_SHORT || o->answer.code == CODE_REFUND_EXCEEDS_SALE ||
		o->answer.facts.is_overfull);
}

/* Send an order that must succeed at the first try. */
static void must_succeed(struct world *w, struct order *o, const char *what)
{
	if (!order_send(o))
		world_fail(w, "at rest no order is taken");
	host_settle(o->host);
	while (o->is_under_way)
		world_go_on(w, 50);
	if (o->answer.code != CODE_OK && !is_kept_back(o))
		world_fail(w, "%s.%u: at rest %s is refused: %s", o->host->id.store,
			   o->host->id.incarnation, what, code_name(o->answer.code));
}

/* What the member can spend at once. No host holds more of a lot than was issued. */
static int64_t spendable(struct world *w, size_t member)
{
	struct hq_account *a = &w->hq->t->accounts[member];
	int64_t sum = 0;

	for (size_t i = 0; i < a->n_lots; i++) {
		const struct slice *terms = &a->rows[i].terms;
		struct hq_cell all = hq_all_of(w->hq, &a->rows[i]);

		if (a->lots[i] < 0 || slice_has_item(terms))
			continue;
		if (terms->expires < world_today(w))
			world_mark(w, MARK_EXPIRED);
		sum += hq_live(terms, MIN(all.principal, terms->issued_principal),
			       MIN(all.bonus, terms->issued_bonus), world_today(w));
	}
	return sum;
}

/* The host of the first store from this one on that is not closed. */
static struct host *open_store(const struct world *w, size_t from)
{
	while (w->stores[from % w->n_stores]->is_given_up)
		from++;
	return w->stores[from % w->n_stores];
}

/* True if a host counts value of the member that the books do not have. The books refuse that value
 * when the host returns it, and the order times out before the write-off. */
static bool is_miscounted(const struct world *w, size_t member)
{
	for (size_t i = 0; i < w->n_stores; i++) {
		if (!host_is_replaced(w->stores[i]) && oracle_has_phantom(w->stores[i], member))
			return true;
	}
	return false;
}

static void spend_all(struct world *w)
{
	for (size_t i = 0; i < w->n_members; i++) {
		int64_t sum = spendable(w, i);
		struct host *b = open_store(w, (size_t)prng_between(&w->prng, 0, WORLD_MAX_STORES));

		if (sum == 0 || is_miscounted(w, i))
			continue;
		must_succeed(w, order_create(w, b, AGENT_VERB_SALE, i, sum),
			     "a sale of all there is");
		world_mark(w, MARK_SOLD_OUT_AT_REST);
	}
}

/* The whole uses that are left of a package. A loss may have left parts of one at several nodes. */
static int64_t uses_left(const struct world *w, const struct lot_row *row)
{
	int64_t sum = 0;

	for (size_t cell = 0; cell < HQ_CELLS; cell++) {
		struct hq_cell held = hq_held(w->hq, row, cell);

		sum += (held.principal + held.bonus) / row->terms.item.per_use;
	}
	return sum;
}

/* Serve all that is left of the member's oldest package, in one order. */
static void use_up(struct world *w, size_t member)
{
	const struct hq_account *a = &w->hq->t->accounts[member];

	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		struct package_command cmd = { .id = row->terms.item.id,
					       .lot = row->terms.lot,
					       .is_manager = true };
		struct host *b;

		if (!slice_has_item(&row->terms) || row->terms.unit != TRIB__V1__UNIT__UNIT_VALUE ||
		    row->excess > 0)
			continue;
		cmd.uses = uses_left(w, row);
		if (cmd.uses == 0 || is_miscounted(w, member) || oracle_uses(w, member, &cmd) == 0)
			continue;
		b = open_store(w, (size_t)prng_between(&w->prng, 0, WORLD_MAX_STORES));
		must_succeed(w, order_create_use(w, b, member, &cmd), "a sale of all uses");
		world_mark(w, MARK_USED_UP_AT_REST);
		return;
	}
}

/* Refund, at another store, the newest sale that can be refunded there. */
static void refund_one(struct world *w)
{
	const struct tills *t = w->tills;

	for (size_t i = t->n; i > 0; i--) {
		const struct order *of = t->orders[i - 1];
		struct order *o;

		if (!of->is_done || of->verb != AGENT_VERB_SALE || is_lost(of->host) ||
		    of->is_walk_in || of->is_cancelled || of->refunded_at != 0)
			continue;
		o = order_create(w, open_store(w, of->host->store + 1), AGENT_VERB_REFUND,
				 of->member, 0);
		o->of = of;
		must_succeed(w, o, "a refund of another store's sale");
		world_mark(w, MARK_REFUNDED_AT_REST);
		return;
	}
}

void rest(struct world *w)
{
	w->is_resting = true;
	world_say(w, "now all comes to rest");
	for (size_t i = 0; i < w->n_hosts; i++) {
		struct host *b = w->hosts[i];

		b->misjudged_ms = 0;
		b->line.cuts++; /* no cut ends by itself any more */
		if (is_lost(b) && prng_chance(&w->prng, 500))
			continue; /* some replaced hosts are never found */
		b->line.is_cut = false;
	}
	for (size_t i = 0; i < w->n_relays; i++)
		w->relays[i]->line.is_cut = false;
	rest_wait(w);
	for (size_t i = 0; i < w->n_hosts; i++) {
		if (is_lost(w->hosts[i]))
			fault_release(w, w->hosts[i]);
	}
	rest_wait(w);
	if (prng_chance(&w->prng, 200))
		rest_for_days(w, 1);
	use_up(w, (size_t)(w->how.seed % w->n_members));
	spend_all(w);
	refund_one(w);
	rest_wait(w);
	oracle_check_books(w);
}
