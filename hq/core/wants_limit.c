/* Keeps a store within its limits (W7); called by the other wants*.c.
 *
 * The books have the count, so a restart forgets nothing. But other wants of the store are granted while
 * they are read. What we read is therefore the least that the store has got; the most is that, and all
 * promises that were not settled when the reading began. */
#include "hq/core/wants_private.h"

static int64_t room_of(const struct wants_away *a, bool is_receipt)
{
	int64_t of_day = a->limit - a->in_day, of_hour = a->limit / 3 - a->in_hour;
	int64_t times = a->limit > WANTS_RECEIPTS_PER ? a->limit / WANTS_RECEIPTS_PER : 1;

	if (is_receipt)
		return times * WANTS_RECEIPTS_AN_HOUR - a->receipts_in_hour;
	return of_day < of_hour ? of_day : of_hour;
}

enum wants_room wants_room_for(struct wants *t, uint32_t i, const struct wants_away *away,
			       int64_t amount, struct wants_effects *out)
{
	const struct want *w = &t->wants[i];
	const struct wants_stream *s = &t->streams[w->asked.stream];
	int64_t left = room_of(away, w->asked.is_receipt) - amount;

	if (!away->is_counted || amount == 0)
		return ROOM_ENOUGH;
	if (left < 0) {
		wants_raise(t, w->asked.stream, WANTS_ALARM_LIMIT, out);
		return ROOM_NONE;
	}
	return s->promised[w->asked.is_receipt] - w->settled_before <= (uint64_t)left ?
		       ROOM_ENOUGH :
		       ROOM_UNKNOWN;
}

void wants_promise(struct wants *t, uint32_t i, const struct wants_away *away, int64_t amount)
{
	struct want *w = &t->wants[i];
	struct wants_stream *s = &t->streams[w->asked.stream];

	if (!away->is_counted)
		return;
	w->promised = (uint64_t)amount;
	s->promised[w->asked.is_receipt] += w->promised;
	s->is_alarmed[WANTS_ALARM_LIMIT] = false;
}

void wants_settle(struct wants *t, uint32_t i)
{
	struct want *w = &t->wants[i];
	uint64_t *settled = &t->streams[w->asked.stream].settled[w->asked.is_receipt];

	*settled += w->promised;
	w->promised = 0;
	w->settled_before = *settled;
}
