/* Keeps a store within its quotas (W7); called by the other wants*.c.
 *
 * The books have the count, so a restart forgets nothing. But other wants of the store are granted while
 * they are read. What we read is therefore the least that the store has got; the most is that, and all
 * promises that were not settled when the reading began. */
#include "hq/core/wants_private.h"

#define ALARM_EVERY_MS 60000u

const char *wants_quota_name(enum wants_quota q)
{
	static const char *const names[WANTS_QUOTA_COUNT] = {
		[WANTS_FETCHED] = "fetched",
		[WANTS_FETCHED_OWN] = "fetched_own",
		[WANTS_FETCHED_POINTS] = "fetched_points",
		[WANTS_RECEIPTS] = "receipts",
	};

	return names[q];
}

struct wants_amounts wants_amounts_of(const struct wants *t, uint32_t i,
				      const struct wants_account *a, int64_t lacking)
{
	const struct wants_asked *asked = &t->wants[i].asked;
	struct wants_amounts x = { { 0 } };
	int64_t own = 0, other = 0, own_in_reach = 0, other_in_reach = 0;

	for (const struct holdings_move *m = t->moves; m < t->moves + t->n_moves; m++) {
		if (m->slice->issuer == asked->store)
			own += m->principal + m->bonus;
		else
			other += m->principal + m->bonus;
	}
	if (asked->unit == TRIB__V1__UNIT__UNIT_POINTS)
		x.of[WANTS_FETCHED_POINTS] = own + other + lacking;
	if (asked->unit != TRIB__V1__UNIT__UNIT_VALUE)
		return x;
	for (const struct wants_holder *h = a->holders; h < a->holders + a->n_holders; h++) {
		if (!h->is_reachable || h->stream == asked->stream)
			continue;
		own_in_reach += h->own;
		other_in_reach += h->amount - h->own;
	}
	x.of[WANTS_FETCHED] = other + (lacking > own_in_reach ? lacking - own_in_reach : 0);
	x.of[WANTS_FETCHED_OWN] = own + (lacking > other_in_reach ? lacking - other_in_reach : 0);
	return x;
}

static void raise_alarm(struct wants *t, uint32_t stream, enum wants_quota q, int64_t amount,
			struct wants_effects *out)
{
	uint64_t *next_ms = &t->streams[stream].next_alarm_ms[q];
	struct wants_effect *e;

	if (t->now_ms < *next_ms)
		return;
	*next_ms = t->now_ms + ALARM_EVERY_MS;
	e = wants_add(out, WANTS_DO_ALARM);
	e->stream = stream;
	e->alarm = WANTS_ALARM_LIMIT;
	e->quota = q;
	e->amount = amount;
}

enum wants_room wants_room_for(struct wants *t, uint32_t i, const struct wants_away *away,
			       struct wants_amounts amounts, struct wants_effects *out)
{
	const struct want *w = &t->wants[i];
	const struct wants_stream *s = &t->streams[w->asked.stream];
	enum wants_room room = ROOM_ENOUGH;

	for (enum wants_quota q = 0; q < WANTS_QUOTA_COUNT; q++) {
		if (!away->is_limited[q] || amounts.of[q] == 0)
			continue;
		if (amounts.of[q] > away->left[q]) {
			raise_alarm(t, w->asked.stream, q, amounts.of[q], out);
			return ROOM_NONE;
		}
		if (s->promised[q] - w->settled_before[q] >
		    (uint64_t)(away->left[q] - amounts.of[q]))
			room = ROOM_UNKNOWN;
	}
	return room;
}

bool wants_has_room_for_skipped(const struct wants *t, uint32_t i, const struct wants_account *a)
{
	const struct wants_asked *asked = &t->wants[i].asked;
	struct wants_amounts x = wants_amounts_of(t, i, a, 0);

	for (size_t k = 0; k < t->order.n_skipped && asked->unit == TRIB__V1__UNIT__UNIT_VALUE;
	     k++) {
		const struct holdings_move *m = &t->order.skipped[k];

		x.of[m->slice->issuer == asked->store ? WANTS_FETCHED_OWN : WANTS_FETCHED] +=
			m->principal + m->bonus;
	}
	for (enum wants_quota q = 0; q < WANTS_QUOTA_COUNT; q++) {
		int64_t most = x.of[q] < asked->shortfall ? x.of[q] : asked->shortfall;

		if (a->away.is_limited[q] && most > 0 && most > a->away.left[q])
			return false;
	}
	return true;
}

void wants_promise(struct wants *t, uint32_t i, struct wants_amounts amounts)
{
	struct want *w = &t->wants[i];
	struct wants_stream *s = &t->streams[w->asked.stream];

	for (enum wants_quota q = 0; q < WANTS_QUOTA_COUNT; q++) {
		w->promised[q] = (uint64_t)amounts.of[q];
		s->promised[q] += w->promised[q];
		if (amounts.of[q] > 0)
			s->next_alarm_ms[q] = 0;
	}
}

void wants_settle(struct wants *t, uint32_t i)
{
	struct want *w = &t->wants[i];
	struct wants_stream *s = &t->streams[w->asked.stream];

	for (enum wants_quota q = 0; q < WANTS_QUOTA_COUNT; q++) {
		s->settled[q] += w->promised[q];
		w->promised[q] = 0;
		w->settled_before[q] = s->settled[q];
	}
}
