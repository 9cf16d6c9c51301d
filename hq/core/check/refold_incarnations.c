/* Follows what HQ decided about incarnations: fences, releases, late entries, closed stores.
 * Called by refold.c and hq/io/check. */
#include <string.h>

#include "hq/core/check/refold_private.h"

struct refold_debt *refold_debt_at(struct refold *r, int32_t holder, const uint8_t *account)
{
	struct owed_key key = owed_key_of(holder, account);

	return growing_at(&r->debts, &key);
}

static const char *take_release(struct refold *r, const Trib__V1__Entry *e,
				const struct refold_booking *booking)
{
	const Trib__V1__Released *b = e->released;
	struct refold_stream *incarnation = refold_stream_at(r, b->node, b->incarnation);
	int32_t holder = holder_of(b->node, b->incarnation);

	if (incarnation->state == INCARNATION_ACTIVE)
		return "releases the value of an incarnation that was not fenced";
	if (b->reason == NULL && incarnation->released_no == 0)
		incarnation->released_no = booking->no;
	for (size_t i = 0; i < e->n_effects; i++) {
		struct holding_key key = holding_key_of(e, e->effects[i]);
		struct refold_stream *first = refold_stream_at(r, b->node, 1);
		size_t n = growing_n(&r->released);
		struct refold_released *x;

		key.node = holder;
		x = growing_at(&r->released, &key);
		if (growing_n(&r->released) > n) {
			x->before = first->last_released;
			first->last_released = (uint32_t)n + 1;
		}
		x->principal += e->effects[i]->principal;
		x->bonus += e->effects[i]->bonus;
	}
	if (b->points_owed != 0) {
		refold_debt_at(r, holder, e->account.data)->owed -= b->points_owed;
		refold_debt_at(r, b->successor_store, e->account.data)->owed += b->points_owed;
	}
	return NULL;
}

static const char *keep_verdict(struct refold *r, const Trib__V1__Entry *e)
{
	const Trib__V1__BookedLate *b = e->booked_late;
	struct refold_position key = refold_position(b->node, b->incarnation, b->seq);
	struct refold_verdict *v = growing_at(&r->verdicts, &key);

	if (v->bytes != NULL)
		return "books a late entry for the second time";
	((struct refold_redated *)growing_at(&r->redated, &key))->posting_day = b->posting_day;
	v->bytes = r->grower->alloc(trib__v1__entry__get_packed_size(e));
	v->len = trib__v1__entry__pack(e, v->bytes);
	return NULL;
}

static const char *keep_redated(struct refold *r, const Trib__V1__Redated *b)
{
	if (b->last_seq - b->first_seq >= INGEST_MAX_ENTRIES)
		return "names more entries than a group has";
	for (uint64_t i = 0; i <= b->last_seq - b->first_seq; i++) {
		struct refold_position key =
			refold_position(b->node, b->incarnation, b->first_seq + i);
		struct refold_redated *x = growing_at(&r->redated, &key);

		x->posting_day = b->posting_day; /* replaces the day of its earlier verdict */
		x->is_carried = b->is_carried;
	}
	return NULL;
}

/* The store's active incarnation, or the one that it would get next. */
static int32_t next_holder(struct refold *r, int32_t store)
{
	uint32_t incarnation = 1;

	while (refold_stream_at(r, store, incarnation)->state != INCARNATION_ACTIVE)
		incarnation++;
	return holder_of(store, incarnation);
}

/* Points debt may have waited for the store's next host, which a closed store never gets. */
static const char *close_store(struct refold *r, int32_t store, int32_t successor_store)
{
	int32_t from = next_holder(r, store), to = next_holder(r, successor_store);

	if (successor_store == store)
		return "makes a closed store its own successor store";
	refold_stream_at(r, store, 1)->successor_store = successor_store;
	for (size_t i = 0; i < growing_n(&r->debts); i++) {
		const struct refold_debt d = *(struct refold_debt *)growing_row(&r->debts, i);

		if (d.key.holder != from)
			continue;
		refold_debt_at(r, from, d.key.account)->owed = 0;
		refold_debt_at(r, to, d.key.account)->owed += d.owed;
	}
	return NULL;
}

static void raise_lots(struct refold *r, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		struct refold_lot_key lot = { lot_uncredit(s->lot), s->unit };

		if (s->unit != TRIB__V1__UNIT__UNIT_POINTS)
			((struct refold_lot *)growing_at(&r->lots, &lot))->excess +=
				s->principal + s->bonus;
	}
}

const char *refold_decision(struct refold *r, const Trib__V1__Entry *e,
			    const struct refold_booking *booking)
{
	struct refold_stream *incarnation;

	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_FENCED:
		incarnation = refold_stream_at(r, e->fenced->node, e->fenced->incarnation);
		if (incarnation->state == INCARNATION_ACTIVE)
			incarnation->fenced_seq = e->fenced->seq;
		incarnation->state = e->fenced->is_revoked ? INCARNATION_REVOKED :
							     INCARNATION_ENDING;
		return NULL;
	case TRIB__V1__ENTRY__BODY_STORE_CLOSED:
		return close_store(r, e->store_closed->node,
				   refold_home(r, e->store_closed->successor_store));
	case TRIB__V1__ENTRY__BODY_REDATED:
		return keep_redated(r, e->redated);
	case TRIB__V1__ENTRY__BODY_MADE_GOOD:
		raise_lots(r, e);
		return NULL;
	case TRIB__V1__ENTRY__BODY_RELEASED:
		return take_release(r, e, booking);
	case TRIB__V1__ENTRY__BODY_BOOKED_LATE:
		return keep_verdict(r, e);
	case TRIB__V1__ENTRY__BODY_INCARNATION_ENDED:
		incarnation = refold_stream_at(r, e->node, e->incarnation);
		if (incarnation->state == INCARNATION_ENDING)
			incarnation->state = INCARNATION_ENDED;
		incarnation->ended_no = booking->no;
		return NULL;
	}
	return NULL;
}

int32_t refold_home(struct refold *r, int32_t store)
{
	while (refold_stream_at(r, store, 1)->successor_store != 0)
		store = refold_stream_at(r, store, 1)->successor_store;
	return store;
}

const char *refold_late(struct refold *r, const Trib__V1__Entry **e,
			const Trib__V1__BookedLate **ret)
{
	const Trib__V1__Entry *late = *e, *verdict;
	const struct refold_stream *incarnation =
		refold_stream_at(r, late->node, late->incarnation);
	struct refold_position key = refold_position(late->node, late->incarnation, late->seq);
	const struct refold_verdict *v = growing_find(&r->verdicts, &key);
	struct arena a;

	*ret = NULL;
	if (v == NULL && (incarnation->state == INCARNATION_ACTIVE ||
			  late->seq <= incarnation->fenced_seq || !late_needs_verdict(late)))
		return NULL;
	if (v == NULL)
		return "is late, but HQ has no entry for it";
	arena_init(&a, r->memory, sizeof(r->memory));
	verdict = trib__v1__entry__unpack(&a.allocator, v->len, v->bytes);
	*e = verdict != NULL ? late_net(late, verdict, &a) : NULL;
	if (*e == NULL)
		return "takes less than HQ says that it lacked";
	for (size_t i = 0; i < late->n_effects; i++) {
		struct refold_lot_key lot = { lot_uncredit(late->effects[i]->lot),
					      late->effects[i]->unit };
		int64_t excess = late_excess(late, verdict, i);

		if (excess != 0)
			((struct refold_lot *)growing_at(&r->lots, &lot))->excess += excess;
	}
	*ret = verdict->booked_late;
	return NULL;
}

void refold_end_incarnations(struct refold *r, int32_t store)
{
	Trib__V1__Entry all = TRIB__V1__ENTRY__INIT;

	all.node = store;
	all.down_seq = UINT64_MAX;
	for (all.incarnation = 1;
	     refold_stream_at(r, store, all.incarnation)->state != INCARNATION_ACTIVE;
	     all.incarnation++)
		refold_cover(r, &all, &(struct refold_booking){ 0 }); /* as the fence did */
	for (uint32_t i = all.incarnation > 1 ? refold_stream_at(r, store, 1)->last_released : 0;
	     i != 0;) {
		struct refold_released *x = growing_row(&r->released, i - 1);
		struct refold_holding *h = growing_at(&r->holdings, &x->key);

		i = x->before;
		h->principal -= x->principal;
		h->bonus -= x->bonus;
		x->principal = x->bonus = 0; /* the store's later entries may be folded, too */
	}
}
