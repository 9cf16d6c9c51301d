#include "store-agent/core/day_list.h"

#include <string.h>

#define TAG_BYTES 2 /* before each difference in the seal: its field's number, and its length */

static int compare_names(const struct day_order *a, const struct day_order *b)
{
	return a->verb != b->verb ? a->verb - b->verb : strcmp(a->name, b->name);
}

int day_order_compare(const void *a, const void *b)
{
	const struct day_order *x = a, *y = b;
	int r = compare_names(x, y);

	return r != 0 ? r : x->is_cancel - y->is_cancel;
}

bool day_order_of(const Trib__V1__Entry *e, struct day_order *ret)
{
	uint32_t verb = e->has_cancels ? e->cancels : (uint32_t)entry_order_verb(e);

	if (verb == ORDER_NONE || e->order_no == NULL)
		return false;
	*ret = (struct day_order){ .verb = (uint8_t)verb,
				   .is_cancel = e->has_cancels,
				   .amount = entry_order_amount(e) };
	memcpy(ret->name, e->order_no, strnlen(e->order_no, ORDER_NO_MAX));
	return true;
}

/* The first order from *at on that was not cancelled; *at is then its index. NULL: there is
 * none. */
static struct day_order *next_booked(const struct day_orders *booked, size_t *at)
{
	for (; *at < booked->n; ++*at) {
		struct day_order *o = &booked->items[*at];
		bool is_cancelled = *at + 1 < booked->n && o[1].is_cancel &&
				    compare_names(o, o + 1) == 0;

		if (!o->is_cancel && !is_cancelled)
			return o;
	}
	return NULL;
}

/* Count a difference, and keep it if it fits into `*room`. One of the two orders may be NULL. */
static int add_difference(struct day_order *listed, struct day_order *booked, struct arena *a,
			  size_t *room, Trib__V1__DaySealed *seal)
{
	Trib__V1__OrderDifference d = TRIB__V1__ORDER_DIFFERENCE__INIT, *kept;
	struct day_order *o = listed != NULL ? listed : booked;
	size_t bytes;

	d.verb = o->verb;
	d.order_no = o->name;
	d.has_pos = listed != NULL;
	d.pos = listed != NULL ? listed->amount : 0;
	d.has_journal = booked != NULL;
	d.journal = booked != NULL ? booked->amount : 0;
	bytes = TAG_BYTES + trib__v1__order_difference__get_packed_size(&d);
	seal->different++;
	if (bytes > *room || seal->n_differences == SEAL_MAX_DIFFERENCES)
		return 0;
	kept = arena_memdup(a, &d, sizeof(d));
	if (kept == NULL)
		return ERR_FULL;
	*room -= bytes;
	seal->differences[seal->n_differences++] = kept;
	return 0;
}

int day_list_compare(const struct day_orders *listed, const struct day_orders *booked,
		     struct arena *a, Trib__V1__DaySealed *seal)
{
	size_t used = DAY_LIST_HEADER_BYTES + trib__v1__day_sealed__get_packed_size(seal);
	size_t room = used < ENTRY_MAX_BYTES ? ENTRY_MAX_BYTES - used : 0, i = 0, k = 0;
	int r = 0;

	seal->differences = arena_alloc(a, SEAL_MAX_DIFFERENCES * sizeof(*seal->differences));
	if (seal->differences == NULL)
		return ERR_FULL;
	seal->has_listed = 1;
	seal->listed = (uint32_t)listed->n;
	while (r == 0) {
		struct day_order *x = i < listed->n ? &listed->items[i] : NULL;
		struct day_order *y = next_booked(booked, &k);
		int side;

		if (x == NULL && y == NULL)
			break;
		side = x == NULL ? 1 : y == NULL ? -1 : compare_names(x, y);
		if (side != 0 || x->amount != y->amount)
			r = add_difference(side <= 0 ? x : NULL, side >= 0 ? y : NULL, a, &room,
					   seal);
		i += side <= 0;
		k += side >= 0;
	}
	seal->has_different = seal->different > 0;
	return r;
}
