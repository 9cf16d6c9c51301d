#include "relay/core/region.h"

#include <assert.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/money.h"
#include "down.pb-c.h"

void region_view_init(struct region_view *v, const struct position *base)
{
	*v = (struct region_view){ .base_seq = base->seq,
				   .up = *base,
				   .is_down_open = base->seq == 0 };
}

bool region_view_goes_on(const struct region_view *v, const uint8_t *own_head)
{
	return own_head != NULL && head_equal(own_head, v->up.head);
}

/* ---- what an item changes ---- */

/* An entry counts once, however many tenders it has. */
static void add_total(struct region_sum *s, const struct day_total *t, int64_t sign)
{
	s->count = sign;
	s->amount += sign * t->amount; /* of one entry, so it is at most AMOUNT_MAX */
}

/* A cancellation is no refund: it subtracts from what its order has added to. */
static void read_totals(const struct fold *f, bool is_cancel, struct region_day *ret)
{
	for (size_t i = 0; i < f->n_totals; i++) {
		const struct day_total *t = &f->totals[i];

		if (t->unit != LEDGER_UNIT_MONEY)
			continue;
		switch (t->kind) {
		case TOTAL_TOP_UP:
		case TOTAL_TOP_UP_WITHOUT_BONUS:
			add_total(&ret->top_ups, t, 1);
			break;
		case TOTAL_SALE:
			add_total(&ret->sales, t, 1);
			break;
		case TOTAL_REFUND:
		case TOTAL_REFUND_TO_CARD:
			add_total(is_cancel ? &ret->sales : &ret->refunds, t, is_cancel ? -1 : 1);
			break;
		case TOTAL_REFUND_TOP_UP:
			add_total(is_cancel ? &ret->top_ups : &ret->refunds, t, is_cancel ? -1 : 1);
			break;
		case TOTAL_REVERSAL_REFUND:
		case TOTAL_REVERSAL_REFUND_TO_CARD:
		case TOTAL_REVERSAL_REFUND_TOP_UP:
			add_total(&ret->refunds, t, -1);
			break;
		}
	}
}

static int add_bounded(int64_t *sum, int64_t by)
{
	int64_t s;

	if (money_add(*sum, by, &s) < 0 || s > HELD_MAX || s < -HELD_MAX)
		return ERR_OVERFLOW;
	*sum = s;
	return 0;
}

static int read_effects(Trib__V1__SliceEffect *const *effects, size_t n, struct region_value *ret)
{
	int r = 0;

	for (size_t i = 0; i < n && r == 0; i++) {
		const Trib__V1__SliceEffect *e = effects[i];

		if (e->unit == TRIB__V1__UNIT__UNIT_POINTS)
			r = add_bounded(&ret->points, e->principal);
		if (e->unit != TRIB__V1__UNIT__UNIT_VALUE)
			continue;
		r = add_bounded(effect_has_item(e) ? &ret->packages : &ret->principal,
				e->principal);
		if (r == 0)
			r = add_bounded(effect_has_item(e) ? &ret->packages : &ret->bonus,
					e->bonus);
	}
	return r < 0 ? ERR_INVALID : 0;
}

static void set_account(struct region_change *c, const ProtobufCBinaryData *account)
{
	c->has_account = true;
	memcpy(c->account, account->data, ACCOUNT_ID_BYTES);
}

int region_read_entry(struct region_view *v, int32_t node, uint32_t incarnation,
		      const ProtobufCBinaryData *item, struct arena *a, struct fold *scratch,
		      struct region_change *ret)
{
	struct region_change c = { .has_day = true };
	Trib__V1__Entry *e;
	const char *why;
	int r = entry_unpack(item->data, item->len, node, incarnation, v->up.seq + 1, a, &e, &why);

	if (r < 0)
		return ERR_INVALID;
	r = fold_entry(e, scratch, &why);
	if (r == 0)
		read_totals(scratch, e->has_cancels, &c.day);
	else if (r != ERR_VERSION)
		return ERR_INVALID;
	if (read_effects(e->effects, e->n_effects, &c.value) < 0)
		return ERR_INVALID;
	c.day.day = e->business_day;
	c.wall_ms = e->wall_ms;
	if (e->has_account)
		set_account(&c, &e->account);
	c.is_opening = e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED &&
		       e->account_opened->home == NULL; /* else only HQ knows the home (MC7) */
	if (e->body_case == TRIB__V1__ENTRY__BODY_DAY_SEALED) {
		c.seal = e->day_sealed->is_mismatch ? REGION_SEAL_DIFFERS : REGION_SEAL_AGREES;
		c.sealed_day = e->day_sealed->day;
	}
	if (!v->is_down_open) {
		v->is_down_open = true;
		v->covered_seq = e->down_seq;
	}
	*ret = c;
	return 0;
}

int region_read_down(const struct region_view *v, const ProtobufCBinaryData *item, struct arena *a,
		     struct region_change *ret)
{
	struct region_change c = { .has_day = false };
	const Trib__V1__DownMessage *m;

	assert(v->is_down_open);
	*ret = c;
	if (v->down_seq + 1 <= v->covered_seq) /* V4 */
		return 0;
	m = trib__v1__down_message__unpack(&a->allocator, item->len, item->data);
	if (m == NULL)
		return ERR_INVALID;
	if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_GRANT)
		return 0;
	if (m->grant->account.len != ACCOUNT_ID_BYTES ||
	    read_effects(m->grant->slices, m->grant->n_slices, &c.value) < 0)
		return ERR_INVALID;
	set_account(&c, &m->grant->account);
	*ret = c;
	return 0;
}

/* ---- sums ---- */

static int64_t least(int64_t sum)
{
	return sum > 0 ? sum : 0;
}

struct region_value region_least(const struct region_value *sum)
{
	return (struct region_value){ least(sum->principal), least(sum->bonus), least(sum->points),
				      least(sum->packages) };
}

static int64_t owed(const struct region_value *held)
{
	return least(held->principal) + least(held->bonus) + least(held->packages);
}

static int add_sum(struct region_sum *s, const struct region_sum *by)
{
	int r = money_add(s->count, by->count, &s->count);

	return r < 0 ? r : money_add(s->amount, by->amount, &s->amount);
}

int region_add_day(struct region_day *to, const struct region_day *by)
{
	struct region_day d = *to;
	int r = add_sum(&d.top_ups, &by->top_ups);

	if (r == 0)
		r = add_sum(&d.sales, &by->sales);
	if (r == 0)
		r = add_sum(&d.refunds, &by->refunds);
	if (r == 0)
		*to = d;
	return r;
}

/* Add value to what an account holds at the store. The liability changes by as much as
 * region_least() of what is held. */
static int add_value(struct region_value *held, int64_t *liability, const struct region_value *by)
{
	int64_t before = owed(held);
	int r = add_bounded(&held->principal, by->principal);

	if (r == 0)
		r = add_bounded(&held->bonus, by->bonus);
	if (r == 0)
		r = add_bounded(&held->points, by->points);
	if (r == 0)
		r = add_bounded(&held->packages, by->packages);
	if (r < 0)
		return r;
	return add_bounded(liability, owed(held) - before);
}

int region_add(struct region_view *v, struct region_day *day, struct region_value *held,
	       const struct region_change *c)
{
	struct region_value h = { 0 };
	int64_t liability = v->liability;
	int r = 0;

	if (c->has_account) {
		h = *held;
		r = add_value(&h, &liability, &c->value);
	}
	if (r == 0 && c->has_day)
		r = region_add_day(day, &c->day);
	if (r < 0)
		return r;
	if (c->has_account)
		*held = h;
	v->liability = liability;
	return 0;
}
