/* Reads for the wants core, over a connection of its own: it sees what is committed at that moment,
 * and the answer comes later. Called by hq_wants.c. */
#include <string.h>

#include "common/core/till/rules.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"

struct read { /* an answer on its way */
	struct hq *h;
	uint64_t boot_no;
	uint32_t want;
	struct wants_account account;
	size_t n_slices;
	const struct slice *slices; /* of the pool */
	uint64_t id;
	bool is_early; /* the books have too little for the want */
	struct wants_located located;
};

static uint64_t some_ms(struct hq *h, int64_t most)
{
	return (uint64_t)prng_between(&h->w->prng, 0, most);
}

/* ---- reading an account ---- */

/* After a loss the pool may have more of a lot than was issued, but no host holds that much. */
static int64_t fitting(int64_t pooled, int64_t room)
{
	return room < 0 ? 0 : pooled < room ? pooled : room;
}

static void read_pool(struct hq *h, const struct hq_account *a, uint32_t stream, struct read *r)
{
	struct slice *to = heap_room(&h->w->heap, a->n_lots * sizeof(*to));

	r->slices = to;
	for (size_t i = 0; i < a->n_lots; i++) {
		const struct lot_row *row = &a->rows[i];
		const struct hq_cell *own = &row->cells[HQ_INCARNATION(stream)];
		struct slice s = row->terms;

		s.principal = row->cells[HQ_POOL].principal;
		s.bonus = row->cells[HQ_POOL].bonus;
		s.moved = row->moved;
		if (row->excess > 0) {
			s.principal = fitting(s.principal, s.issued_principal - own->principal);
			s.bonus = fitting(s.bonus, s.issued_bonus - own->bonus);
		}
		if ((s.principal | s.bonus) > 0)
			to[r->n_slices++] = s;
	}
}

/* How much of that the want can use. What has expired, or has an item, counts only if the want
 * names the lot. */
static int64_t usable(const struct wants_asked *asked, const struct slice *terms, int64_t principal,
		      int64_t bonus)
{
	if (terms->unit != asked->unit ||
	    (asked->lot != 0 ? !holdings_is_of_lot(terms->lot, asked->lot) : slice_has_item(terms)))
		return 0;
	return asked->lot != 0 ? principal + bonus : hq_live(terms, principal, bonus, asked->today);
}

static int64_t held_by(struct hq *h, size_t member, const struct host *b,
		       const struct wants_asked *asked)
{
	struct hq_account *a = &h->t->accounts[member];
	int64_t sum = 0;

	for (size_t i = 0; i < a->n_lots; i++) {
		const struct hq_cell *c = &a->rows[i].cells[HQ_INCARNATION(b->stream)];

		sum += usable(asked, &a->rows[i].terms, c->principal, c->bonus);
	}
	for (size_t i = 0; i < h->t->n_transits; i++) {
		const struct transit_row *row = &h->t->transits[i];

		if (row->stream == b->stream &&
		    memcmp(row->t.account, asked->account, ACCOUNT_ID_BYTES) == 0)
			sum += usable(asked, &hq_find_lot(a, row->t.lot)->terms, row->t.principal,
				      row->t.bonus);
	}
	return sum;
}

/* List the live slices that the want can use, of which the host has some, or gets some. */
static void read_slices(struct hq *h, const struct hq_account *a, const struct wants_asked *asked,
			struct wants_holder *to)
{
	struct slice *list = heap_room(&h->w->heap, a->n_lots * sizeof(*list));

	to->slices = list;
	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		struct hq_cell held = hq_held(h, row, HQ_INCARNATION(to->stream));
		struct slice s = row->terms;

		if (usable(asked, &s, held.principal, held.bonus) <= 0)
			continue;
		s.principal = hq_live(&s, held.principal, 0, asked->today);
		s.bonus = hq_live(&s, 0, held.bonus, asked->today);
		list[to->n_slices++] = s;
	}
}

/* Insert x so that the largest holders come first. */
static void add_holder(struct wants_account *to, const struct wants_holder *x)
{
	size_t i = to->n_holders++;

	for (; i > 0 && to->holders[i - 1].amount < x->amount; i--)
		to->holders[i] = to->holders[i - 1];
	to->holders[i] = *x;
}

/* True if an injected fault makes the read fail. The failure has then been reported to the core. */
static bool has_failed(const struct read *r)
{
	struct wants_event ev = { .kind = WANTS_FAILED, .want = r->want };

	if (!fault_strikes(r->h->w, MARK_READ_FAILED))
		return false;
	world_mark(r->h->w, MARK_READ_FAILED);
	world_trouble(r->h->w);
	hq_want(r->h, &ev);
	return true;
}

static const struct account *pool_of(struct world *w, const struct read *r)
{
	static struct account pool;

	account_init(&pool, w->members[0].id, "default");
	for (size_t i = 0; i < r->n_slices; i++) {
		if (account_put(&pool, &r->slices[i]) < 0)
			world_fail(w, "the pool holds what no account can");
	}
	return &pool;
}

static void on_read(struct world *w, void *subject, uint64_t n)
{
	const struct read *r = subject;
	struct wants_event ev = { .kind = WANTS_READ, .want = r->want };
	struct wants_account account = r->account;
	(void)n;

	if (!r->h->is_on || r->h->boot_no != r->boot_no || has_failed(r))
		return;
	account.pool = pool_of(w, r);
	ev.account = &account;
	if (r->is_early)
		r->h->early_wants[r->h->n_early_wants++ % HQ_EARLY_WANTS] = r->id;
	hq_want(r->h, &ev);
}

/* The sum of all value in the books that the want can use. */
static int64_t known_of(const struct read *r, const struct wants_asked *asked)
{
	int64_t sum = 0;

	for (size_t i = 0; i < r->n_slices; i++) {
		sum += usable(asked, &r->slices[i], r->slices[i].principal, r->slices[i].bonus);
	}
	for (size_t i = 0; i < r->account.n_holders; i++)
		sum += r->account.holders[i].amount;
	return sum;
}

static struct read *new_read(struct hq *h, uint32_t want)
{
	struct read *r = heap_alloc(&h->w->heap, sizeof(*r));

	r->h = h;
	r->boot_no = h->boot_no;
	r->want = want;
	return r;
}

static void read_account(struct hq *h, const struct wants_asked *asked, struct read *r)
{
	size_t member = world_member(h->w, asked->account);
	const struct hq_account *a = &h->t->accounts[member];

	r->account.is_known = a->is_known;
	r->account.is_active = a->is_known && !hq_is_blocked(h, asked->stream, asked->account);
	r->account.has_item = asked->item[0] != '\0' &&
			      hq_has_item(h, member, asked->stream, asked->item);
	r->account.booked_seq = h->t->streams[asked->stream].t->n_entries;
	r->account.consumption = rules_account_type(h->w->rules, a->type)->consumption;
	read_pool(h, a, asked->stream, r);
	for (size_t i = 0; i < h->w->n_stores; i++) {
		const struct host *b = h->w->stores[i];
		struct wants_holder x = { .stream = b->stream,
					  .amount = held_by(h, member, b, asked),
					  .is_reachable =
						  hq_may_recall(h, b->stream) &&
						  !hq_is_blocked(h, b->stream, asked->account) };

		if (x.amount == 0 || host_is_replaced(b))
			continue;
		if (asked->lot == 0)
			read_slices(h, a, asked, &x);
		add_holder(&r->account, &x);
	}
	r->account.has_stranded = false;
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (hq_is_fenced(h, i) && held_by(h, member, h->t->streams[i].host, asked) > 0)
			r->account.has_stranded = true;
	}
}

void hq_read_now(struct hq *h, const struct wants_asked *asked, struct wants_account *ret)
{
	struct read r = { 0 };

	read_account(h, asked, &r);
	*ret = r.account;
	ret->pool = pool_of(h->w, &r);
}

void hq_read_account(struct hq *h, const struct wants_effect *e)
{
	struct read *r = new_read(h, e->want);

	read_account(h, e->asked, r);
	r->id = e->asked->id;
	r->is_early = known_of(r, e->asked) < e->asked->shortfall;
	world_after(h->w, some_ms(h, 20), on_read, r, 0);
}

/* ---- receipts ---- */

static void on_located(struct world *w, void *subject, uint64_t n)
{
	const struct read *r = subject;
	struct wants_event ev = { .kind = WANTS_LOCATED, .want = r->want, .located = r->located };
	(void)w;
	(void)n;

	if (r->h->is_on && r->h->boot_no == r->boot_no && !has_failed(r))
		hq_want(r->h, &ev);
}

void hq_read_location(struct hq *h, const struct wants_effect *e)
{
	struct read *r = new_read(h, e->want);

	hq_locate(h, &e->asked->receipt, &r->located);
	world_after(h->w, some_ms(h, 20), on_located, r, 0);
}
