/* Judges the dates of entries (G15, G16, G18); called by the other files of ingest. */
#include <assert.h>

#include "hq/core/ingest_private.h"

#define DAY_MS INT64_C(86400000)
#define DAY_ENDS_AFTER 3 /* days: then a business day is over in each zone, with any cutoff */

void ingest_set_clock(struct ingest *g, int64_t wall_ms)
{
	g->clock_ms = wall_ms;
}

void ingest_set_utc_offset(struct ingest *g, int32_t minutes)
{
	g->utc_offset_min = minutes;
}

void ingest_set_first_open_day(struct ingest *g, int32_t day)
{
	assert(g->n_out == 0);
	g->first_open_day = day;
}

void ingest_close_days(struct ingest *g, int32_t end_day)
{
	if (end_day > g->first_open_day)
		ingest_set_first_open_day(g, end_day);
}

void ingest_forget_cuts(struct ingest *g)
{
	for (uint32_t i = 0; i < g->n_streams; i++)
		g->streams[i].n_cuts = 0;
}

void ingest_add_cut(struct ingest *g, uint32_t stream, const struct ingest_cut *cut)
{
	struct ingest_stream *s = &g->streams[stream];

	if (s->n_cuts < INGEST_MAX_CUTS)
		s->cuts[s->n_cuts++] = *cut;
}

int32_t ingest_own_day(const struct ingest *g, int64_t wall_ms)
{
	int32_t day = (int32_t)((wall_ms + g->utc_offset_min * INT64_C(60000)) / DAY_MS);

	return day < g->first_open_day ? g->first_open_day : day;
}

/* The calendar day in the entry's store at that time. */
static int32_t day_at(const Trib__V1__Entry *e, int64_t ms)
{
	return (int32_t)((ms + e->utc_offset_min * INT64_C(60000)) / DAY_MS);
}

static bool is_ahead(const struct ingest *g, const Trib__V1__Entry *e, int32_t day)
{
	return g->clock_ms != 0 && day > day_at(e, g->clock_ms) + 1;
}

int32_t ingest_spending_day(const struct ingest *g, const Trib__V1__Entry *e)
{
	int32_t day = day_at(e, e->wall_ms);

	if (!entry_is_purchase(e) && e->body_case != TRIB__V1__ENTRY__BODY_POINTS_REDEEMED)
		return 0;
	return is_ahead(g, e, day) ? day_at(e, g->clock_ms) : day;
}

bool ingest_takes_expired(const Trib__V1__SliceEffect *s, const struct holding_delta *d,
			  int32_t day)
{
	int32_t last;

	if (s->unit == TRIB__V1__UNIT__UNIT_POINTS)
		return s->principal < 0 && points_lot_expires(s->lot, &last) == 0 && last < day;
	return d != NULL && d->is_issue &&
	       ((s->principal < 0 && d->principal_expires < day) ||
		(s->bonus < 0 && d->expires < day));
}

static void note_old(struct ingest_group *out, const struct cursor_row *c, int64_t ms)
{
	struct old_run *last = out->n_old > 0 ? &out->old[out->n_old - 1] : NULL;

	if (last == NULL || last->of != c || last->down_seq != c->down_seq)
		out->old[out->n_old++] = (struct old_run){ c, c->down_seq, ms };
	else if (ms < last->earliest_ms)
		last->earliest_ms = ms;
}

static int32_t redate(struct ingest_group *out, const Trib__V1__Entry *e, int32_t day,
		      bool is_carried)
{
	Trib__V1__Redated *run = out->n_redated > 0 ? &out->redated[out->n_redated - 1] : NULL;

	if (run == NULL || run->node != e->node || run->incarnation != e->incarnation ||
	    run->last_seq + 1 != e->seq || run->posting_day != day ||
	    (run->is_carried != 0) != is_carried) {
		run = &out->redated[out->n_redated++];
		trib__v1__redated__init(run);
		run->node = e->node;
		run->incarnation = e->incarnation;
		run->first_seq = e->seq;
		run->posting_day = day;
		run->has_is_carried = run->is_carried = is_carried;
	}
	run->last_seq = e->seq;
	return day;
}

/* The day on which e posts if no month is closed, and its date is not ahead of HQ's clock. */
static int32_t plain_day(const struct ingest_group *out, const Trib__V1__Entry *e)
{
	return out->late != NULL ? out->verdict->booked_late->posting_day : e->business_day;
}

static int32_t first_day_for(const struct ingest *g, const struct ingest_stream *s, uint64_t seq)
{
	for (size_t i = 0; i < s->n_cuts; i++) {
		if (seq <= s->cuts[i].seq)
			return s->cuts[i].first_day;
	}
	return g->first_open_day;
}

/* The posting day, which is not before `first` (G18) and not ahead of our clock (G16). */
static int32_t post(struct ingest *g, const Trib__V1__Entry *e, int32_t first)
{
	struct ingest_group *out = &g->now->group;
	bool is_early = is_ahead(g, e, e->business_day) || is_ahead(g, e, day_at(e, e->wall_ms));
	int32_t day = is_early ? day_at(e, g->clock_ms) : plain_day(out, e);

	if (first != 0 && day < first)
		return redate(out, e, first, true);
	return is_early ? redate(out, e, day, false) : day;
}

int32_t ingest_note_date(struct ingest *g, const struct cursor_row *c, const Trib__V1__Entry *e)
{
	int64_t day_end_ms = (e->business_day + DAY_ENDS_AFTER) * DAY_MS;
	int64_t ms = e->wall_ms < day_end_ms ? e->wall_ms : day_end_ms;

	if (g->clock_ms != 0 && ms < g->clock_ms - DAY_MS)
		note_old(&g->now->group, c, ms);
	return post(g, e, first_day_for(g, &g->streams[c->stream], e->seq));
}

int32_t ingest_note_repair_date(struct ingest *g, const Trib__V1__Entry *e)
{
	return post(g, e, g->first_open_day);
}

void ingest_add_redated(struct ingest *g, int64_t wall_ms)
{
	for (size_t i = 0; i < g->now->group.n_redated; i++) {
		Trib__V1__Entry *e = arena_alloc(&g->now->arena, sizeof(*e));

		assert(e != NULL); /* the build has reserved space for it */
		trib__v1__entry__init(e);
		e->body_case = TRIB__V1__ENTRY__BODY_REDATED;
		e->redated = &g->now->group.redated[i];
		ingest_add_own(g, e, wall_ms);
	}
}
