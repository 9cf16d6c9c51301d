/* Chooses usual stores and refills them, like usual_stores.c, refills.c and schema/ledger/balances.sql. Called by
 * HQ's other files.
 *
 *   booked entries ──DELAY_MS──> OP_USUAL: facts and refills become due ──> OP_REFILL: a grant */
#include <string.h>
#include <sys/param.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

#define DELAY_MS 2000
#define PAUSE_MS 500
#define SLICES_OF_CARD 16

static const Trib__V1__AccountType *type_of(const struct hq *h, const struct hq_account *a)
{
	return rules_account_type(h->w->rules, a->type);
}

/* ---- usual stores ---- */

static bool may_be_usual(const struct host *b)
{
	return strcmp(b->id.store, AGENT_ONLINE_STORE) != 0;
}

/* Its node, even if HQ has not named it yet; 0: none. */
static int32_t usual_store_of(const struct hq *h, const struct hq_account *a)
{
	if (a->usual.store != 0)
		return a->usual.store;
	return may_be_usual(h->w->stores[a->home]) ? setup_node(a->home) : 0;
}

/* The store's active host by the books, or NULL. */
static const struct host *host_of(const struct hq *h, int32_t node)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (h->t->streams[i].host->id.node == node && !hq_is_fenced(h, i))
			return h->t->streams[i].host;
	}
	return NULL;
}

void hq_note_booking(struct hq *h, const Trib__V1__Entry *e)
{
	struct booking_row *row;
	struct hq_account *a;

	if (world_customer(h->w, e) == WORLD_WALK_INS)
		return;
	a = &h->t->accounts[world_member(h->w, e->account.data)];
	row = heap_copy(&h->w->heap, &(struct booking_row){ .entry = e }, sizeof(*row));
	if (a->first_unread == NULL)
		DISK_SET(&h->disk, a->first_unread, row);
	else
		DISK_SET(&h->disk, a->last_unread->next, row);
	DISK_SET(&h->disk, a->last_unread, row);
}

void hq_notify_home_and_usual(struct hq *h, struct hq_account *a, int32_t except)
{
	if (setup_node(a->home) != except)
		DISK_SET(&h->disk, a->are_facts_due[a->home], true);
	if (a->usual.store != 0 && a->usual.store != except)
		DISK_SET(&h->disk, a->are_facts_due[setup_store_of(a->usual.store)], true);
}

void hq_forget_usual_store(struct hq *h, size_t store)
{
	for (struct hq_account *a = h->t->accounts; a < h->t->accounts + h->w->n_members; a++) {
		if (a->usual.store != setup_node(store) || a->home == store)
			continue;
		world_mark(h->w, MARK_USUAL_FORGOTTEN);
		DISK_SET(&h->disk, a->usual.store, setup_node(a->home));
		DISK_SET(&h->disk, a->is_refill_due, false);
		DISK_SET(&h->disk, a->are_facts_due[a->home], true);
	}
}

/* The part of the balance that a cell has, without what is in transit. */
struct cell_sums {
	struct slice_live value;
	int32_t first_day, last_day; /* on which its slices expire */
};

static struct cell_sums sums_in(const struct hq_account *a, size_t cell)
{
	struct cell_sums sums = { .first_day = LOT_NEVER, .last_day = INT32_MIN };

	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		struct slice s = row->terms;

		s.principal = row->cells[cell].principal;
		s.bonus = row->cells[cell].bonus;
		if (s.unit != TRIB__V1__UNIT__UNIT_VALUE || slice_has_item(&s) ||
		    s.principal + s.bonus <= 0)
			continue;
		sums.value.principal += s.principal;
		sums.value.bonus += s.bonus;
		sums.first_day = MIN(sums.first_day, slice_next_expiry(&s));
		sums.last_day = MAX(sums.last_day, slice_next_expiry(&s));
	}
	return sums;
}

static int64_t value_in(const struct hq_account *a, size_t cell)
{
	struct slice_live value = sums_in(a, cell).value;

	return value.principal + value.bonus;
}

static bool is_short(const struct hq *h, const struct hq_account *a, int64_t balance)
{
	const struct host *b = host_of(h, a->usual.store);
	struct cell_sums pooled = sums_in(a, HQ_POOL), held = { .last_day = INT32_MIN };

	if (b != NULL)
		held = sums_in(a, HQ_INCARNATION(b->stream));
	return refill_may_be_due(type_of(h, a),
				 &(struct refill_sums){ balance, held.value, pooled.value,
							pooled.first_day < held.last_day });
}

/* Apply the account's unread entries to *u. Returns whether one of them is a cause of a refill. */
static bool fold_unread(struct hq *h, struct hq_account *a, struct usual *u)
{
	bool has_cause = false;

	for (const struct booking_row *row = a->first_unread; row != NULL; row = row->next) {
		const Trib__V1__Entry *e = row->entry;
		const struct host *b = host_of(h, e->node);

		if (world_has_mutant(h->w, MUTANT_USUAL_UNGRANTED) && b != NULL)
			u->last_granted = host_holder(b);
		if (e->node == 0 ||
		    (b != NULL && b->id.incarnation == e->incarnation && may_be_usual(b)))
			usual_fold(u, e);
		has_cause |= refill_is_caused_by(e, u->store);
	}
	DISK_SET(&h->disk, a->first_unread, NULL);
	return has_cause;
}

void hq_write_usual_store(struct hq *h, size_t member)
{
	struct hq_account *a = &h->t->accounts[member];
	int32_t old = usual_store_of(h, a), was_named = a->usual.store;
	struct usual u = { old, a->usual.last_seller, a->usual.last_granted };
	bool has_cause = fold_unread(h, a, &u), has_changed = u.store != old;
	int64_t balance = 0;

	for (size_t cell = 0; cell < HQ_CELLS; cell++)
		balance += value_in(a, cell);
	if (has_changed)
		oracle_on_usual_store(host_of(h, u.store), member);
	else if (!has_cause || balance == 0)
		u.store = was_named;
	DISK_SET(&h->disk, a->usual, u);
	if (u.store != was_named) {
		world_say(h->w, "%d is the usual store of member %zu", u.store, member);
		DISK_SET(&h->disk, a->are_facts_due[old != 0 ? setup_store_of(old) : a->home],
			 true);
		DISK_SET(&h->disk, a->are_facts_due[setup_store_of(u.store)], true);
	}
	if (has_cause && u.store != 0 && (has_changed || is_short(h, a, balance)))
		DISK_SET(&h->disk, a->is_refill_due, true);
}

/* ---- refills ---- */

/* A store that its relay has only presented is reachable, but not online. */
static bool is_online(const struct hq *h, uint32_t stream)
{
	uint64_t heard_ms = h->links[stream].heard_ms;

	return world_has_mutant(h->w, MUTANT_REFILL_OFFLINE) ||
	       (hq_is_reachable(h, stream) && heard_ms != 0 &&
		h->w->now_ms < heard_ms + HQ_REACH_MS);
}

static int64_t refilled_today(const struct hq *h, size_t store)
{
	return h->t->refilled[store].day == world_today(h->w) ? h->t->refilled[store].fen : 0;
}

/* The host that the account's refill is due to, if its quota allows one; else NULL. */
static const struct host *due_host(const struct hq *h, const struct hq_account *a)
{
	const struct host *b = a->is_refill_due ? host_of(h, a->usual.store) : NULL;

	if (b == NULL || b->id.is_branch || !hq_is_log_open(h, b->stream))
		return NULL;
	return refilled_today(h, b->store) < h->w->refill_quota ? b : NULL;
}

/* False: the refill must wait. */
static bool decide_refill(struct hq *h, const struct host *b, size_t member, struct hq_op *ret)
{
	struct holdings_need need = { .unit = TRIB__V1__UNIT__UNIT_VALUE,
				      .is_part = true,
				      .today = world_today(h->w) };
	struct hq_op op = { .kind = OP_REFILL,
			    .stream = b->stream,
			    .member = member,
			    .asked = {
				    .stream = b->stream, .unit = need.unit, .today = need.today } };
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	struct wants_account account;
	const struct refill_case c = {
		.type = type_of(h, &h->t->accounts[member]),
		.account = &account,
		.stream = b->stream,
		.today = need.today,
		.is_online = is_online(h, b->stream),
		.has_open_want = wants_is_waiting(h->wants, h->w->members[member].id) &&
				 !world_has_mutant(h->w, MUTANT_REFILL_WANTED),
		.quota_left = h->w->refill_quota - refilled_today(h, b->store),
	};
	static struct spending_order order;
	struct refill_decision d;
	size_t n = 0;

	memcpy(op.asked.account, h->w->members[member].id, ACCOUNT_ID_BYTES);
	hq_read_now(h, &op.asked, &account);
	d = refill_decide(&c, &order);
	if (d.stays_due && d.amount == 0) {
		world_mark(h->w, c.is_online ? MARK_REFILL_AFTER_WANT : MARK_REFILL_OFFLINE);
		return false;
	}
	need.amount = op.asked.shortfall = d.amount;
	need.consumption = account.consumption;
	if (need.amount > 0)
		(void)holdings_choose(account.pool, &need, moves, &n);
	hq_set_moves(h, &op, moves, MIN(n, SLICES_OF_CARD));
	for (size_t i = 0; i < op.n_moves; i++)
		op.amount += moves[i].principal + moves[i].bonus;
	op.stays_due = d.stays_due || n > SLICES_OF_CARD;
	if (op.amount > 0)
		oracle_on_refill(b, member, op.amount);
	*ret = op;
	return true;
}

void hq_note_refilled(struct hq *h, const struct hq_op *op)
{
	size_t store = h->t->streams[op->stream].host->store;
	const struct quota_row taken = { world_today(h->w), refilled_today(h, store) + op->amount };

	DISK_SET(&h->disk, h->t->refilled[store], taken);
	DISK_SET(&h->disk, h->t->accounts[op->member].is_refill_due, op->stays_due);
	if (op->amount > 0)
		world_mark(h->w,
			   taken.fen == h->w->refill_quota ? MARK_REFILL_LIMITED : MARK_REFILLED);
}

/* ---- when they run ---- */

bool hq_has_refill_work(const struct hq *h)
{
	for (struct hq_account *a = h->t->accounts; a < h->t->accounts + h->w->n_members; a++) {
		if ((a->is_known && a->first_unread != NULL) || due_host(h, a) != NULL)
			return true;
	}
	return false;
}

static void on_time(struct world *w, void *subject, uint64_t n)
{
	struct hq *h = subject;
	(void)w;

	if (h->is_on && h->boot_no == n)
		hq_kick(h);
}

/* Whether a job's time *at_ms has come. If it is 0, a wait of up to most_ms begins. */
static bool has_waited(struct hq *h, uint64_t *at_ms, int64_t most_ms)
{
	struct world *w = h->w;

	if (*at_ms == 0) {
		*at_ms = w->now_ms +
			 (uint64_t)(w->how.is_scene ? most_ms : prng_between(&w->prng, 1, most_ms));
		world_after(w, *at_ms - w->now_ms, on_time, h, h->boot_no);
	}
	if (w->now_ms < *at_ms)
		return false;
	*at_ms = 0;
	return true;
}

bool hq_next_refill_op(struct hq *h, struct hq_op *ret)
{
	for (size_t i = 0; i < h->w->n_members && recovery_may_decide(h->recovery); i++) {
		const struct hq_account *a = &h->t->accounts[i];
		const struct host *b = due_host(h, a);

		if (a->is_known && a->first_unread != NULL &&
		    has_waited(h, &h->usual_ms[i], DELAY_MS)) {
			*ret = (struct hq_op){ .kind = OP_USUAL, .member = i };
			return true;
		}
		while (b != NULL && has_waited(h, &h->refill_ms[i], PAUSE_MS)) {
			if (decide_refill(h, b, i, ret))
				return true;
		}
	}
	return false;
}
