#include "hq/core/wants.h"

#include <assert.h>
#include <string.h>

#include "common/core/share.h"
#include "hq/core/wants_private.h"

#define INDEX_BITS 12 /* that index one of WANTS_MAX wants */
#define RUN_LENGTH (UINT64_C(1) << 32) /* numbers nearer to each other are of one run */

_Static_assert(WANTS_MAX == 1u << INDEX_BITS, "a want's name holds its place");

size_t wants_size(void)
{
	return sizeof(struct wants);
}

struct wants *wants_init(void *memory)
{
	struct wants *t = memory; /* in zeroed memory every list is empty */

	t->streams = t->first_streams;
	t->cap_streams = WANTS_FIRST_STREAMS;
	return t;
}

size_t wants_streams_size(uint32_t cap)
{
	return cap * sizeof(struct wants_stream);
}

void wants_move_streams(struct wants *t, void *memory, uint32_t cap)
{
	assert(cap >= t->cap_streams);
	t->streams = memcpy(memory, t->streams, wants_streams_size(t->cap_streams));
	t->cap_streams = cap;
}

size_t wants_n(const struct wants *t)
{
	return t->n;
}

const char *wants_alarm_name(enum wants_alarm a)
{
	switch (a) {
	case WANTS_ALARM_FLOOD:
		return "wants_flood";
	case WANTS_ALARM_NOT_TAKEN:
		return "grants_not_taken";
	case WANTS_ALARM_IGNORED:
		return "recalls_ignored";
	case WANTS_ALARM_REPLAYED:
		return "want_replayed";
	case WANTS_ALARM_LIMIT:
		return "store_limit_reached";
	case WANTS_ALARM_COUNT:
		break;
	}
	return "unknown";
}

/* ---- effects ---- */

struct wants_effect *wants_add(struct wants_effects *out, enum wants_effect_kind kind)
{
	struct wants_effect *e;

	assert(out->n < WANTS_MAX_EFFECTS);
	e = &out->list[out->n++];
	memset(e, 0, sizeof(*e));
	e->kind = kind;
	return e;
}

struct wants_effect *wants_add_for(struct wants *t, struct wants_effects *out,
				   enum wants_effect_kind kind, uint32_t i)
{
	struct wants_effect *e = wants_add(out, kind);

	e->want = t->wants[i].generation << INDEX_BITS | i;
	e->asked = &t->wants[i].asked;
	e->stream = e->asked->stream;
	e->waited_ms = (uint32_t)(t->now_ms - t->wants[i].asked_ms);
	return e;
}

void wants_raise(struct wants *t, uint32_t stream, enum wants_alarm a, struct wants_effects *out)
{
	struct wants_effect *e;

	if (t->streams[stream].is_alarmed[a])
		return;
	t->streams[stream].is_alarmed[a] = true;
	e = wants_add(out, WANTS_DO_ALARM);
	e->stream = stream;
	e->alarm = a;
}

void wants_free(struct wants *t, uint32_t i)
{
	struct want *w = &t->wants[i];
	struct wants_stream *s = &t->streams[w->asked.stream];

	wants_settle(t, i);
	s->n_wants--;
	s->is_alarmed[WANTS_ALARM_FLOOD] &= s->n_wants > 0;
	w->state = WANT_FREE;
	t->n--;
}

struct wants_effect *wants_verdict(struct wants *t, uint32_t i, enum wants_verdict v,
				   struct wants_effects *out)
{
	struct wants_effect *e = wants_add_for(t, out, WANTS_DO_VERDICT, i);

	e->verdict = v;
	e->pin = t->wants[i].pin;
	e->holder = t->wants[i].holder;
	e->offline = t->offline;
	wants_free(t, i); /* e->asked stays valid: this step does not reuse the slot */
	return e;
}

/* ---- recalls ---- */

void wants_recalled(struct wants *t, uint32_t stream)
{
	t->streams[stream].n_unanswered++;
}

void wants_not_recalled(struct wants *t, uint32_t stream)
{
	t->streams[stream].n_unanswered -= t->streams[stream].n_unanswered > 0;
}

bool wants_may_recall(struct wants *t, uint32_t stream, bool is_reachable,
		      struct wants_effects *out)
{
	struct wants_stream *s = &t->streams[stream];

	if (!is_reachable || s->n_unanswered == 0) {
		s->ignored_since_ms = 0;
		return is_reachable;
	}
	if (s->ignored_since_ms == 0)
		s->ignored_since_ms = t->now_ms;
	if (t->now_ms - s->ignored_since_ms <= WANTS_PATIENCE_MS)
		return true;
	wants_raise(t, stream, WANTS_ALARM_IGNORED, out);
	return false; /* W5 */
}

void wants_forgive(struct wants *t, uint32_t stream)
{
	t->streams[stream].ignored_since_ms = 0;
	t->streams[stream].n_unanswered = 0;
	t->streams[stream].is_alarmed[WANTS_ALARM_REPLAYED] = false;
}

static void on_answer(struct wants *t, const struct wants_recall_answer *a,
		      struct wants_effects *out)
{
	struct wants_stream *s = &t->streams[a->stream];

	wants_not_recalled(t, a->stream);
	s->ignored_since_ms = 0;
	s->is_alarmed[WANTS_ALARM_IGNORED] = false;
	/* Refusals of both kinds name the account, so only the recall's number distinguishes
	 * them. */
	if (!wants_receipt_on_answer(t, a, out) && a->account != NULL)
		wants_account_on_answer(t, a, out);
}

/* ---- asking ---- */

/* Note the number of a want (W4). False: it came before, or is too old for us to know. */
static bool take_number(struct wants_stream *s, uint64_t id)
{
	struct numbers *new_run = &s->runs[s->next_run];

	for (size_t i = 0; i < WANTS_RUNS && s->runs[i].seen != 0; i++) {
		struct numbers *r = &s->runs[i];
		uint64_t behind = r->newest - id, ahead = id - r->newest;

		if (behind < RUN_LENGTH) {
			if (behind >= 64 || (r->seen >> behind & 1) != 0)
				return false;
			r->seen |= UINT64_C(1) << behind;
			return true;
		}
		if (ahead < RUN_LENGTH) {
			r->seen = (ahead < 64 ? r->seen << ahead : 0) | 1;
			r->newest = id;
			return true;
		}
	}
	*new_run = (struct numbers){ .newest = id, .seen = 1 };
	s->next_run = (uint8_t)((s->next_run + 1) % WANTS_RUNS);
	return true;
}

static uint32_t find_slot(const struct wants *t)
{
	for (uint32_t i = 0; i < WANTS_MAX; i++) {
		if (t->wants[i].state == WANT_FREE)
			return i;
	}
	return NONE;
}

/* Refuse a want for which the table has no free slot. */
static void refuse(struct wants *t, const struct wants_asked *a, struct wants_effects *out)
{
	struct wants_effect *e = wants_add(out, WANTS_DO_VERDICT);

	t->ended = *a;
	e->asked = &t->ended;
	e->stream = a->stream;
	e->verdict = WANTS_BUSY;
}

static void on_asked(struct wants *t, const struct wants_asked *a, struct wants_effects *out)
{
	struct wants_stream *s = &t->streams[a->stream];
	uint32_t ttl_ms = a->ttl_ms < WANTS_TTL_MAX_MS ? a->ttl_ms : WANTS_TTL_MAX_MS;
	uint32_t i = find_slot(t);
	struct want *w;

	if (!take_number(s, a->id)) {
		wants_raise(t, a->stream, WANTS_ALARM_REPLAYED, out);
		return;
	}
	if (s->n_wants >= WANTS_MAX_OF_STORE)
		wants_raise(t, a->stream, WANTS_ALARM_FLOOD, out);
	if (a->n_uncovered >= WANTS_MAX_UNCOVERED)
		wants_raise(t, a->stream, WANTS_ALARM_NOT_TAKEN, out);
	else
		s->is_alarmed[WANTS_ALARM_NOT_TAKEN] = false;
	if (i == NONE || s->n_wants >= WANTS_MAX_OF_STORE ||
	    !share_has_slot(s->n_wants, t->n, WANTS_MAX) || a->n_uncovered >= WANTS_MAX_UNCOVERED) {
		refuse(t, a, out); /* W5 */
		return;
	}
	w = &t->wants[i];
	*w = (struct want){ .state = WANT_QUEUED,
			    .generation = w->generation + 1,
			    .asked = *a,
			    .asked_ms = t->now_ms,
			    .deadline_ms = t->now_ms + ttl_ms,
			    .subject = NONE,
			    .next = NONE };
	s->n_wants++;
	t->n++;
	if (a->is_receipt)
		wants_receipt_start(t, i, out);
	else
		wants_account_start(t, i, out);
}

/* ---- answers to effects ---- */

/* The want's slot in the table; NONE if it has ended. */
static uint32_t slot_of(const struct wants *t, uint32_t want)
{
	uint32_t i = want & (WANTS_MAX - 1);
	const struct want *w = &t->wants[i];

	return w->state != WANT_FREE && (w->generation << INDEX_BITS | i) == want ? i : NONE;
}

static void on_result(struct wants *t, const struct wants_event *ev, struct wants_effects *out)
{
	uint32_t i = slot_of(t, ev->want);
	bool is_receipt;

	if (i == NONE)
		return;
	is_receipt = t->wants[i].asked.is_receipt;
	if (ev->is_code_used_up) /* no retry could succeed */
		t->wants[i].pin.found = PIN_USED_UP;
	if (ev->kind == WANTS_READ && !is_receipt)
		wants_account_on_read(t, i, ev->account, out);
	else if (ev->kind == WANTS_PIN_CHECKED && !is_receipt)
		wants_account_on_checked(t, i, &ev->pin, out);
	else if (ev->kind == WANTS_LOCATED && is_receipt)
		wants_receipt_on_located(t, i, &ev->located, &ev->away, out);
	else if (ev->kind == WANTS_STORED && is_receipt)
		wants_receipt_on_stored(t, i, ev->down_seq, out);
	else if (ev->kind == WANTS_STORED)
		wants_account_on_stored(t, i, out);
	else if (ev->kind == WANTS_FAILED && is_receipt)
		wants_receipt_on_failed(t, i, out);
	else if (ev->kind == WANTS_FAILED)
		wants_account_on_failed(t, i, out);
}

/* ---- time ---- */

void wants_look_again(struct wants *t)
{
	for (uint32_t i = 0, left = (uint32_t)t->n; left > 0; i++) {
		struct want *w = &t->wants[i];

		if (w->state == WANT_FREE)
			continue;
		left--;
		if (!w->asked.is_receipt) {
			t->subjects[w->subject].is_dirty = true;
			if (t->subjects[w->subject].state == SUBJECT_WAITING)
				t->subjects[w->subject].again_ms = t->now_ms;
		} else if (w->state == WANT_RECALLING && w->recall_seq != 0) {
			w->state = WANT_RETRYING;
			w->again_ms = t->now_ms;
		}
	}
}

static uint64_t due_of(const struct want *w)
{
	switch (w->state) {
	case WANT_QUEUED:
		return w->deadline_ms;
	case WANT_RECALLING: /* seq 0: io first reports whether the recall was written */
		return w->recall_seq != 0 ? w->deadline_ms : UINT64_MAX;
	case WANT_RETRYING:
		return w->again_ms;
	case WANT_FREE:
	case WANT_LOCATING: /* io always answers */
	case WANT_WRITING:
		break;
	}
	return UINT64_MAX;
}

/* When want i is due; never while its account is read or written, since io's answer comes first. */
static uint64_t deadline_of(const struct wants *t, uint32_t i)
{
	const struct want *w = &t->wants[i];
	const struct subject *s;

	if (w->state == WANT_FREE || w->asked.is_receipt)
		return due_of(w);
	s = &t->subjects[w->subject];
	if (s->state != SUBJECT_WAITING)
		return UINT64_MAX;
	if (s->again_ms != UINT64_MAX)
		return s->again_ms;
	return w->order == ORDER_AWAITED ? wants_half_time_ms(w) : w->deadline_ms;
}

uint64_t wants_deadline_ms(const struct wants *t)
{
	uint64_t at = UINT64_MAX;

	for (uint32_t i = 0, left = (uint32_t)t->n; left > 0; i++) {
		uint64_t due;

		if (t->wants[i].state == WANT_FREE)
			continue;
		left--;
		due = deadline_of(t, i);
		if (due < at)
			at = due;
	}
	return at;
}

static void on_tick(struct wants *t, struct wants_effects *out)
{
	for (uint32_t i = 0; i < WANTS_MAX && t->n > 0; i++) {
		if (deadline_of(t, i) > t->now_ms)
			continue;
		if (out->n + 2 > WANTS_MAX_EFFECTS) /* the other wants stay due */
			return;
		if (t->wants[i].asked.is_receipt)
			wants_receipt_on_tick(t, i, out);
		else
			wants_account_on_tick(t, t->wants[i].subject, out);
	}
}

void wants_step(struct wants *t, const struct wants_event *ev, struct wants_effects *ret)
{
	ret->n = 0;
	t->now_ms = ev->now_ms;
	switch (ev->kind) {
	case WANTS_ASKED:
		assert(ev->asked.stream < t->cap_streams);
		on_asked(t, &ev->asked, ret);
		break;
	case WANTS_READ:
	case WANTS_LOCATED:
	case WANTS_PIN_CHECKED:
	case WANTS_STORED:
	case WANTS_FAILED:
		on_result(t, ev, ret);
		break;
	case WANTS_BOOKED:
		wants_account_on_booked(t, ev->booked, ret);
		break;
	case WANTS_RECALL_ANSWERED:
		assert(ev->answer.stream < t->cap_streams);
		on_answer(t, &ev->answer, ret);
		break;
	case WANTS_RECALL_FAILED:
		assert(ev->answer.stream < t->cap_streams);
		wants_not_recalled(t, ev->answer.stream);
		wants_account_on_recall_failed(t, &ev->answer);
		break;
	case WANTS_TICK:
		on_tick(t, ret);
		break;
	}
}

bool wants_is_waiting(const struct wants *t, const uint8_t account[ACCOUNT_ID_BYTES])
{
	return t->n > 0 && wants_find_subject((struct wants *)(uintptr_t)t, account) != NULL;
}
