/* Issues coupons, and records their uses, like hq/io/cards and schema/offers/coupons.sql.
 * Keys and limits are not modelled. Called by tills.c, scenes and HQ's other files. */
#include "common/core/till/coupon.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

/* ---- issuing ---- */

void hq_give_coupon(struct hq *h, size_t member, size_t rule)
{
	hq_submit_decision(h, (struct hq_op){ .kind = OP_COUPON, .member = member, .to = rule });
}

void hq_book_coupon(struct hq *h, const Trib__V1__Entry *e)
{
	size_t member = world_member(h->w, e->account.data);
	struct hq_account *a = &h->t->accounts[member];
	struct slice terms;

	if (slice_from_effect(e->effects[0], &terms) < 0 || hq_find_lot(a, terms.lot) != NULL)
		world_fail(h->w, "HQ cannot book coupon %lld", (long long)e->effects[0]->lot);
	world_say(h->w, "HQ books coupon %lld of %s on %s", (long long)terms.lot, terms.item.id,
		  h->w->members[member].card_no);
	hq_add_slice(h, hq_add_lot(h, a, &terms), HQ_POOL, (struct hq_cell){ .principal = 1 });
	hq_notify_holders(h, member, 0);
	DISK_SET(&h->disk, h->t->last_coupon, e);
}

bool hq_write_coupon(struct hq *h, struct hq_op *op)
{
	struct world *w = h->w;
	const char *rule = setup_coupons[op->to];
	Trib__V1__Decision d = TRIB__V1__DECISION__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct coupon_entry parts;

	if (!h->t->accounts[op->member].is_known)
		return false;
	d.no = ++w->n_decisions;
	e.decision = &d;
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, w->members[op->member].id };
	coupon_issue(rule, world_today(w),
		     coupon_last_day(coupon_rule(w->book, rule), world_today(w)), &parts, &e);
	hq_put_decision(h, op, e, d.no);
	return true;
}

/* ---- uses ---- */

/* The sale's use of the lot, or with lot 0 a free row. NULL: there is none. */
static struct coupon_use *find_use(struct hq *h, const struct receipt_key *sale, int64_t lot)
{
	struct host_tables *t = h->t->streams[hq_stream_of(h, sale->store, sale->incarnation)].t;

	for (size_t i = 0; i < WORLD_COUPON_RULES && (uint64_t)sale->seq <= t->n_entries; i++) {
		if (t->entries[sale->seq].coupons[i].lot == lot)
			return &t->entries[sale->seq].coupons[i];
	}
	return NULL;
}

static void note_use(struct hq *h, const Trib__V1__Entry *e, const Trib__V1__SliceEffect *f,
		     bool is_checked)
{
	struct receipt_change c = { .key = { (int64_t)e->seq, e->node, e->incarnation } };
	bool is_refund = e->body_case == TRIB__V1__ENTRY__BODY_REFUND;
	struct coupon_use *use;

	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE) {
		use = find_use(h, &c.key, 0);
		DISK_SET(&h->disk, use->lot, f->lot);
	} else if (receipt_change_of(e, &c)) {
		use = find_use(h, &c.key, f->lot);
		if (is_refund && is_checked && (use == NULL || use->is_back))
			hq_refuse(h, "a coupon comes back that the sale does not have",
				  e->account.data, f->lot, e->node);
		if (use != NULL)
			DISK_SET(&h->disk, use->is_back, is_refund);
	}
}

void hq_note_coupons_of(struct hq *h, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit == TRIB__V1__UNIT__UNIT_USES)
			note_use(h, e, e->effects[i], false);
	}
}

static void check_receipt(struct hq *h, const Trib__V1__Entry *e)
{
	const struct receipt_row *row;
	const struct entry_row *sale;
	struct receipt_change c;

	if (!receipt_change_of(e, &c) || (row = hq_find_receipt(h, &c.key)) == NULL)
		return;
	sale = &h->t->streams[hq_stream_of(h, c.key.store, c.key.incarnation)].t->entries[c.key.seq];
	for (size_t i = 0; i < WORLD_COUPON_RULES; i++) {
		if (sale->coupons[i].is_back && row->refunded < row->amount)
			hq_refuse(h, "a coupon is back, but its sale is not refunded whole",
				  e->account.data, sale->coupons[i].lot, e->node);
	}
}

/* Late entries are not checked, nor write-offs, which have no terms. A late refund of a receipt that
 * has moved on is not recorded. */
void hq_note_coupon_uses(struct hq *h, const struct ingest_group *g)
{
	if (g->late != NULL && g->verdict->booked_late->is_receipt_gone)
		return;
	for (size_t i = 0; i < g->n_of_accounts; i++) {
		const Trib__V1__Entry *e = g->of_accounts[i];

		for (size_t k = 0; k < e->n_effects; k++) {
			if (e->effects[k]->unit == TRIB__V1__UNIT__UNIT_USES)
				note_use(h, e, e->effects[k],
					 g->late == NULL && effect_has_item(e->effects[k]));
		}
	}
	for (size_t i = 0; i < g->n_of_accounts && g->late == NULL; i++) {
		const Trib__V1__Entry *e = g->of_accounts[i];
		const Trib__V1__SliceEffect *f = entry_coupon(e, NULL);

		if (f != NULL ? effect_has_item(f) : e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
			check_receipt(h, e);
	}
}
