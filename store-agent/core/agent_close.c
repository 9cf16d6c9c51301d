/* Decides the entry that seals a business day; called by agent_verbs.c. */
#include <string.h>

#include "common/core/ledger/day_sum.h"
#include "store-agent/core/agent_internal.h"

/* The steps of closing a business day:
 *
 *             LOADED               COMMAND again, summed up to the day's last entry
 *   (asked) ─────────> SUMMING ──────────────────────────────────────────────────> entry "day sealed"
 *                         ^ │
 *                         └─┘ COMMAND again, but the day got more entries meanwhile
 *
 * Every day that has ended can be closed once, in any order, even if it has no entries. A manager's
 * lane can close the present day early. That day continues until its seal is decided, so what is
 * sold while it is summed still belongs to it. After the seal the next day is open, however early
 * that is. If the till's own figures differ, we still seal the day, because the journal records
 * what happened. The seal says that the figures differ. */

/* A day that begins within 5 min has begun already if the last entry is in it: the clock may have
 * been moved backwards a little. Apart from that only the clock counts, not the last entry's day:
 * after an early close that is tomorrow, and if tomorrow could be closed too, the store could close
 * one day after the other ahead of time. */
int32_t agent_begun_day(const struct agent *a, int64_t wall_ms, int32_t utc_offset_min)
{
	int32_t soon = agent_business_day(wall_ms + AGENT_CLOCK_TOLERANCE_MS, utc_offset_min,
					  a->cutoff_min);

	return a->days.last == soon ? soon :
				      agent_business_day(wall_ms, utc_offset_min, a->cutoff_min);
}

int32_t agent_entry_day(const struct agent *a, int64_t wall_ms, int32_t utc_offset_min)
{
	return agent_days_open(&a->days, agent_begun_day(a, wall_ms, utc_offset_min));
}

static size_t count_closes(const struct agent *a)
{
	size_t n = 0;

	for (size_t i = 0; i < a->n_checking; i++)
		n += a->checking[i]->verb == AGENT_VERB_CLOSE_DAY;
	return n;
}

/* Whether the sum includes all that the day has now. Equal heads prove that the entries are the
 * same. */
static bool is_summed(const struct agent_day_sum *sum, const struct agent_day *day)
{
	return sum->of.first_seq == day->first_seq && sum->of.last.seq == day->last.seq &&
	       head_equal(sum->of.last.head, day->last.head);
}

static enum code ask_sum(struct agent *a, const struct agent_command *c, struct agent_effects *out)
{
	if (count_closes(a) >= AGENT_MAX_CLOSES)
		return CODE_RATE_LIMITED;
	agent_effect_add(out, AGENT_DO_SUM_DAY)->load = c;
	return CODE_ORDER_IN_PROGRESS;
}

static bool differs(const struct agent_command *c)
{
	const struct day_sum *sum = c->close.sum->sum;

	return (c->close.has_stored_value && c->close.stored_value != sum->stored_value) ||
	       (c->close.has_count && c->close.count != sum->orders);
}

static int add_range(struct agent *a, uint32_t incarnation, uint64_t first_seq, uint64_t last_seq,
		     const uint8_t *head, Trib__V1__DaySealed *b)
{
	Trib__V1__SeqRange *x = arena_alloc(&a->arena, sizeof(*x));

	if (x == NULL)
		return ERR_FULL;
	trib__v1__seq_range__init(x);
	x->incarnation = incarnation;
	x->first_seq = first_seq;
	x->last_seq = last_seq;
	x->head.data = arena_memdup(&a->arena, head, HEAD_BYTES);
	x->head.len = HEAD_BYTES;
	b->ranges[b->n_ranges++] = x;
	return x->head.data != NULL ? 0 : ERR_FULL;
}

/* Name the day's entries: a range for each earlier incarnation that has some, and one of this
 * incarnation. */
static int fill_ranges(struct agent *a, const struct history_day *history,
		       const struct agent_day *day, Trib__V1__DaySealed *b)
{
	b->ranges = arena_alloc(&a->arena, SEAL_MAX_RANGES * sizeof(*b->ranges));
	if (b->ranges == NULL)
		return ERR_FULL;
	for (size_t i = 0; history != NULL && i < history->n; i++) {
		const struct history_span *x = &history->parts[i].span;

		if (add_range(a, history_incarnation(x->last), history_seq(x->first),
			      history_seq(x->last), history->parts[i].head, b) < 0)
			return ERR_FULL;
	}
	return add_range(a, a->id.incarnation, day->first_seq, day->last.seq, day->last.head, b);
}

static enum code seal(struct agent *a, const struct agent_command *c, const struct agent_day *day,
		      Trib__V1__Entry *e)
{
	Trib__V1__DaySealed *b = arena_alloc(&a->arena, sizeof(*b));

	if (b == NULL)
		return CODE_INTERNAL;
	trib__v1__day_sealed__init(b);
	b->day = c->close.day;
	if (fill_ranges(a, c->close.sum->history, day, b) < 0 ||
	    day_sum_fill(c->close.sum->sum, &a->arena, b) < 0)
		return CODE_INTERNAL;
	b->has_pos_stored_value = c->close.has_stored_value;
	b->pos_stored_value = c->close.stored_value;
	b->has_pos_count = c->close.has_count;
	b->pos_count = c->close.count;
	b->n_unanswered = c->close.sum->n_unanswered;
	b->unanswered =
		arena_memdup(&a->arena, c->close.sum->unanswered, sizeof(c->close.sum->unanswered));
	if (b->unanswered == NULL)
		return CODE_INTERNAL;
	/* The totals come first: D4 of day_sum.h leaves no space for hints. */
	if (trib__v1__day_sealed__get_packed_size(b) + DAY_LIST_HEADER_BYTES > ENTRY_MAX_BYTES)
		b->n_unanswered = 0;
	if (c->close.listed.items != NULL &&
	    day_list_compare(&c->close.listed, &c->close.sum->orders, &a->arena, b) < 0)
		return CODE_INTERNAL;
	b->is_mismatch = differs(c) || b->different > 0;
	b->has_is_mismatch = b->is_mismatch;
	e->body_case = TRIB__V1__ENTRY__BODY_DAY_SEALED;
	e->day_sealed = b;
	return CODE_OK;
}

enum code agent_close(struct agent *a, const struct agent_command *c, const struct agent_loaded *l,
		      Trib__V1__Entry *e, struct till_facts *facts, struct agent_effects *out)
{
	int32_t today =
		agent_begun_day(a, agent_time_ms(a, c->wall_ms, a->now_ms), c->utc_offset_min);

	if (c->close.day > today || !agent_days_can_be(c->close.day)) {
		agent_refuse_value(out, c, "day",
				   DETAIL("该营业日尚未开始", "this business day has not begun"));
		return CODE_BAD_VALUE;
	}
	if (c->close.day == today && !c->close.is_early) {
		agent_refuse_value(
			out, c, "day",
			DETAIL("该营业日尚未结束，店长收银台可用 \"early\": true 提前日结",
			       "this business day has not ended: a manager's lane can close it "
			       "with \"early\": true"));
		return CODE_BAD_VALUE;
	}
	if (c->close.day == today && !c->is_manager) {
		facts->param = "early";
		facts->detail =
			DETAIL("只有店长收银台可以提前日结",
			       "only a manager's lane may close a business day before it ends");
		return CODE_FORBIDDEN;
	}
	if (c->close.sum != NULL && c->close.sum->sum == NULL)
		return CODE_INTERNAL;
	if (c->close.sum == NULL || !is_summed(c->close.sum, &l->day))
		return ask_sum(a, c, out);
	return seal(a, c, &l->day, e);
}
