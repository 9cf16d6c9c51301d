/* Serves wants of value and points, account by account; called by wants.c. */
#include <assert.h>
#include <string.h>

#include "common/core/money.h"
#include "hq/core/wants_private.h"

/* ---- accounts for which there are wants ---- */

/* An account's id is a keyed hash, so its first bytes are good enough. */
static uint32_t bucket_of(const uint8_t *account)
{
	uint32_t h;

	memcpy(&h, account, sizeof(h));
	return h % WANTS_BUCKETS;
}

struct subject *wants_find_subject(struct wants *t, const uint8_t *account)
{
	for (uint32_t i = t->buckets[bucket_of(account)]; i != 0; i = t->subjects[i - 1].next) {
		if (memcmp(t->subjects[i - 1].account, account, ACCOUNT_ID_BYTES) == 0)
			return &t->subjects[i - 1];
	}
	return NULL;
}

/* There is always a free slot: there are as many slots as wants, and each account here has a
 * want. */
static struct subject *add_subject(struct wants *t, const uint8_t *account)
{
	uint32_t *bucket = &t->buckets[bucket_of(account)];
	uint32_t i = 0;
	struct subject *s;

	while (t->subjects[i].state != SUBJECT_FREE)
		i++;
	assert(i < WANTS_MAX);
	s = &t->subjects[i];
	*s = (struct subject){ .state = SUBJECT_WAITING,
			       .first = NONE,
			       .last = NONE,
			       .next = *bucket,
			       .again_ms = UINT64_MAX };
	memcpy(s->account, account, ACCOUNT_ID_BYTES);
	*bucket = i + 1;
	return s;
}

static void drop_subject(struct wants *t, struct subject *s)
{
	uint32_t *at = &t->buckets[bucket_of(s->account)];

	while (&t->subjects[*at - 1] != s)
		at = &t->subjects[*at - 1].next;
	*at = s->next;
	s->state = SUBJECT_FREE;
}

/* ---- its wants ---- */

static bool is_over(const struct wants *t, const struct want *w)
{
	return t->now_ms >= w->deadline_ms;
}

/* True if it is a's turn before b's (W2). b may be NONE. */
static bool is_sooner(const struct wants *t, uint32_t a, uint32_t b)
{
	const struct want *x = &t->wants[a], *y = b != NONE ? &t->wants[b] : NULL;

	if (y == NULL)
		return true;
	return is_over(t, x) != is_over(t, y) ? is_over(t, x) : x->turn < y->turn;
}

/* Move the next want of this pass to the front of the list. False: there is none. */
static bool bring_next(struct wants *t, struct subject *s)
{
	uint32_t next = NONE, before = NONE, last = NONE;

	for (uint32_t i = s->first; i != NONE; last = i, i = t->wants[i].next) {
		if ((t->wants[i].is_passed && !is_over(t, &t->wants[i])) || !is_sooner(t, i, next))
			continue;
		next = i;
		before = last;
	}
	if (next == NONE || before == NONE)
		return next != NONE;
	t->wants[before].next = t->wants[next].next;
	if (s->last == next)
		s->last = before;
	t->wants[next].next = s->first;
	s->first = next;
	return true;
}

static void begin_round(struct wants *t, struct subject *s)
{
	s->is_dirty = false;
	for (uint32_t i = s->first; i != NONE; i = t->wants[i].next)
		t->wants[i].is_passed = false;
}

/* Read the account for the next want. A pass over the wants always ends before the next pass
 * begins; otherwise frequent bookings could keep the last wants waiting for ever. */
static void read_next(struct wants *t, struct subject *s, struct wants_effects *out)
{
	bool is_any = bring_next(t, s);

	s->again_ms = UINT64_MAX;
	if (!is_any && s->is_dirty) {
		begin_round(t, s);
		is_any = bring_next(t, s);
	}
	s->state = is_any ? SUBJECT_READING : SUBJECT_WAITING;
	if (!is_any)
		return;
	wants_settle(t, s->first);
	wants_add_for(t, out, WANTS_DO_READ, s->first);
}

static void read_anew(struct wants *t, struct subject *s, struct wants_effects *out)
{
	begin_round(t, s);
	read_next(t, s, out);
}

/* A store that had nothing for one want may have what the next one needs. Recalls without an answer are
 * kept, because their value can serve the next want. Returns whether a store had refused. */
static bool forget_answered_recalls(struct subject *s)
{
	bool has_refusal = false;
	size_t n = 0;

	for (size_t i = 0; i < s->n_recalls; i++) {
		has_refusal |= s->recalls[i].state == RECALL_REFUSED;
		if (s->recalls[i].state == RECALL_OPEN)
			s->recalls[n++] = s->recalls[i];
	}
	s->n_recalls = n;
	return has_refusal;
}

/* Remove the front want, which was just freed (its `next` is still valid), and turn to the next
 * one. */
static void pop(struct wants *t, struct subject *s, struct wants_effects *out)
{
	s->first = t->wants[s->first].next;
	if (s->first == NONE) {
		drop_subject(t, s);
		return;
	}
	/* A store may have refused only because it kept the value for this want (N3). */
	if (forget_answered_recalls(s) || s->is_dirty)
		begin_round(t, s);
	read_next(t, s, out);
}

static void end_front(struct wants *t, struct subject *s, enum wants_verdict v,
		      struct wants_effects *out)
{
	struct wants_effect *e = wants_verdict(t, s->first, v, out);

	for (size_t i = 0; i < s->n_recalls; i++) {
		if (s->recalls[i].state == RECALL_OPEN)
			t->offline[e->n_offline++] = s->recalls[i].stream;
	}
	pop(t, s, out);
}

void wants_account_start(struct wants *t, uint32_t i, struct wants_effects *out)
{
	struct want *w = &t->wants[i];
	struct subject *s = wants_find_subject(t, w->asked.account);

	if (s == NULL)
		s = add_subject(t, w->asked.account);
	w->subject = (uint32_t)(s - t->subjects);
	w->turn = ++t->last_turn;
	if (s->first == NONE)
		s->first = i;
	else
		t->wants[s->last].next = i;
	s->last = i;
	forget_answered_recalls(s);
	if (s->first == i || (s->state == SUBJECT_WAITING && t->wants[s->first].is_passed))
		read_next(t, s, out);
}

/* ---- judging the front ---- */

static struct recall *find_recall(struct subject *s, uint32_t stream)
{
	for (size_t i = 0; i < s->n_recalls; i++) {
		if (s->recalls[i].stream == stream)
			return &s->recalls[i];
	}
	return NULL;
}

static void grant(struct wants *t, struct subject *s, const struct wants_account *a,
		  struct wants_effects *out)
{
	struct wants_effect *e = wants_add_for(t, out, WANTS_DO_GRANT, s->first);

	wants_promise(t, s->first, wants_amounts_of(t, s->first, a, 0));
	e->n_moves = t->n_moves;
	e->moves = t->moves;
	s->state = SUBJECT_WRITING; /* W1 */
}

static void wait(struct wants *t, struct subject *s, struct wants_effects *out)
{
	s->state = SUBJECT_WAITING;
	if (s->is_dirty)
		read_anew(t, s, out);
}

/* Leave the front want waiting until its time is over (W3), and turn to the next one. */
static void pass(struct wants *t, struct subject *s, struct wants_effects *out)
{
	t->wants[s->first].is_passed = true;
	read_next(t, s, out);
}

/* True if the store may be asked, for the first time or as a retry. If it gave something, it may
 * have more: we ask only for what we need. */
static bool may_ask(struct subject *s, uint32_t stream, bool is_retry)
{
	const struct recall *r = find_recall(s, stream);

	if (r == NULL)
		return !is_retry && s->n_recalls < WANTS_MAX_RECALLS;
	if (r->amount == 0) /* W9: it was for the order's sake, and had less time */
		return !is_retry;
	return r->state == (is_retry ? RECALL_FAILED : RECALL_GIVEN);
}

static void note_recall(struct subject *s, uint32_t stream, int64_t amount)
{
	struct recall *r = find_recall(s, stream);

	if (r == NULL)
		r = &s->recalls[s->n_recalls++];
	*r = (struct recall){ .stream = stream, .amount = amount, .state = RECALL_OPEN };
}

static void add_recall(struct wants *t, struct subject *s, uint32_t stream, int64_t amount,
		       uint64_t until_ms, struct wants_effects *out)
{
	struct wants_effect *e = wants_add_for(t, out, WANTS_DO_RECALL, s->first);

	e->stream = stream;
	e->amount = amount;
	e->ttl_ms = (uint32_t)(until_ms - t->now_ms);
	wants_recalled(t, stream);
}

/* How much to recall from a holder. After a loss, a lot may have more value than one host can hold,
 * and then more of its principal, its bonus or both is of no use to the want. So if the holder's last answer
 * should have been enough, ask for all that it has. Many small recalls would outlast the want. */
static int64_t amount_to_recall(struct subject *s, const struct wants_holder *h, int64_t lacking)
{
	const struct recall *r = find_recall(s, h->stream);
	bool fell_short = r != NULL && r->state == RECALL_GIVEN && r->amount >= lacking &&
			  !s->is_dirty;

	return fell_short || h->amount < lacking ? h->amount : lacking;
}

/* Recall `lacking` in all from holders, less what earlier recalls may still bring. Returns how many
 * stores may still give something. A store that is asked also gives its part of t->order.skipped (W9).
 *
 * We go through the holders twice, and retry failed recalls only the second time. Otherwise a large
 * holder whose down log cannot be written would keep us from asking the others. */
static size_t recall(struct wants *t, struct subject *s, const struct wants_account *a,
		     int64_t lacking, struct wants_effects *out)
{
	const struct want *w = &t->wants[s->first];
	size_t n_hopes = 0;

	for (size_t i = 0; i < s->n_recalls; i++) {
		if (s->recalls[i].state == RECALL_OPEN) {
			lacking -= s->recalls[i].amount;
			n_hopes++;
		}
	}
	for (size_t i = 0; i < 2 * a->n_holders && lacking > 0; i++) {
		const struct wants_holder *h = &a->holders[i % a->n_holders];
		int64_t amount = amount_to_recall(s, h, lacking), skipped;

		if (h->stream == w->asked.stream || h->amount <= 0 ||
		    !may_ask(s, h->stream, i >= a->n_holders) || out->n + 4 > WANTS_MAX_EFFECTS ||
		    !wants_may_recall(t, h->stream, h->is_reachable, out))
			continue;
		skipped = spending_order_claim(&t->order, h->slices, h->n_slices);
		amount = skipped > amount ? skipped : amount;
		add_recall(t, s, h->stream, amount, w->deadline_ms, out);
		note_recall(s, h->stream, amount);
		lacking -= amount;
		n_hopes++;
	}
	return n_hopes;
}

/* What the pool has, and what online holders could add. */
static int64_t in_reach(const struct wants_asked *asked, const struct wants_account *a,
			int64_t here)
{
	for (size_t i = 0; i < a->n_holders; i++) {
		if (a->holders[i].is_reachable && a->holders[i].stream != asked->stream)
			here += a->holders[i].amount;
	}
	return here;
}

/* Whether the store may get the chosen moves, and `lacking` more. False: the want has ended, or will
 * be tried again (W7). Nothing is recalled for it then. */
static bool may_take(struct wants *t, struct subject *s, const struct wants_account *a,
		     int64_t lacking, struct wants_effects *out)
{
	enum wants_room room = wants_room_for(t, s->first, &a->away,
					      wants_amounts_of(t, s->first, a, lacking), out);

	if (room == ROOM_NONE)
		end_front(t, s, WANTS_LIMIT, out);
	else if (room == ROOM_UNKNOWN)
		wants_account_on_failed(t, s->first, out);
	return room == ROOM_ENOUGH;
}

/* Whether a host other than the asking one, or a merged account, has some of what is wanted. */
static bool has_other_holder(const struct wants_asked *asked, const struct wants_account *a)
{
	for (size_t i = 0; i < a->n_holders; i++) {
		if (a->holders[i].amount > 0 && a->holders[i].stream != asked->stream)
			return true;
	}
	return a->has_stranded || a->is_sweep_awaited;
}

/* Whether the pool's part of a lot may be an offline store's by a lost grant. The want is for a refund (MD25). */
static bool is_in_doubt(const struct wants *t, const struct wants_asked *asked)
{
	return t->n_moves > 0 && asked->unit == TRIB__V1__UNIT__UNIT_VALUE &&
	       t->moves[0].slice->issued_ms < asked->doubt_until_ms;
}

/* Serve a want of one lot: it wants all that there is of the lot, wherever it is.
 *
 * The want may have overtaken the entry with which its own store returned a part of the lot. The
 * store would take that part for spent, and refund too little. So we read again until it is booked.
 * The same holds for a part that is on its way from a merged account.
 *
 * The verdict SHORT confirms that the rest of the lot is spent. If some is left, the verdict is HELD
 * (AV9). At the deadline that replaces a partial grant, because the store cannot ask again. */
static void judge_lot(struct wants *t, struct subject *s, const struct wants_account *a,
		      struct wants_effects *out)
{
	const struct want *w = &t->wants[s->first];
	const struct holdings_need need = { .unit = w->asked.unit,
					    .amount = HELD_MAX,
					    .lot = w->asked.lot,
					    .today = w->asked.today };
	int64_t here = holdings_choose(a->pool, &need, t->moves, &t->n_moves);
	bool is_behind = a->booked_seq < w->asked.after_seq;
	bool is_held = here < w->asked.shortfall && has_other_holder(&w->asked, a);

	if (!may_take(t, s, a, in_reach(&w->asked, a, 0), out))
		return;
	if (is_in_doubt(t, &w->asked))
		end_front(t, s, WANTS_HELD, out);
	else if (!is_over(t, w) && recall(t, s, a, HELD_MAX, out) > 0)
		wait(t, s, out);
	else if (!is_over(t, w) && here < w->asked.shortfall && (is_behind || a->is_sweep_awaited))
		wants_account_on_failed(t, s->first, out);
	else if (is_held && (here == 0 || is_over(t, w)))
		end_front(t, s, WANTS_HELD, out);
	else if (here > 0)
		grant(t, s, a, out);
	else
		end_front(t, s, is_behind ? WANTS_BUSY : WANTS_SHORT, out);
}

/* ---- the spending order (W9) ---- */

/* True if the moves of the table skip what a store in reach holds, and the want may still wait for that.
 * t->order.skipped then has what is to be recalled now. */
static bool breaks_order(struct wants *t, uint32_t i, const struct wants_account *a,
			 const struct holdings_need *need)
{
	const struct want *w = &t->wants[i];
	bool is_broken = w->order != ORDER_ENDED && t->now_ms < wants_half_time_ms(w);

	spending_order_init(&t->order, a->pool);
	for (size_t k = 0; k < a->n_holders && is_broken; k++) {
		const struct wants_holder *h = &a->holders[k];

		if (h->is_reachable && h->stream != w->asked.stream)
			spending_order_add(&t->order, h->slices, h->n_slices);
	}
	is_broken = is_broken && spending_order_is_broken(&t->order, need, t->moves, t->n_moves) &&
		    wants_has_room_for_skipped(t, i, a);
	if (!is_broken || w->order != ORDER_UNTRIED)
		t->order.n_skipped = 0;
	return is_broken;
}

/* Recall t->order.skipped. These recalls are noted without an amount, so that no want relies on them.
 *
 * A recall has half of the wait for its way down, and the answer the other half. An answer that came after the grant
 * would leave in the pool what the usual store should spend first. */
static void recall_skipped(struct wants *t, struct subject *s, const struct wants_account *a,
			   struct wants_effects *out)
{
	const struct want *w = &t->wants[s->first];

	for (const struct wants_holder *h = a->holders; h < a->holders + a->n_holders; h++) {
		const struct recall *r = find_recall(s, h->stream);
		int64_t amount;

		if (!h->is_reachable || h->stream == w->asked.stream)
			continue;
		amount = spending_order_claim(&t->order, h->slices, h->n_slices);
		if (amount == 0 || (r != NULL && r->state == RECALL_OPEN) ||
		    !may_ask(s, h->stream, false) || out->n + 4 > WANTS_MAX_EFFECTS ||
		    !wants_may_recall(t, h->stream, h->is_reachable, out))
			continue;
		add_recall(t, s, h->stream, amount, (t->now_ms + wants_half_time_ms(w)) / 2, out);
		note_recall(s, h->stream, 0);
	}
}

/* True if a store may still answer, or has answered since the account was read. */
static bool is_answer_due(const struct subject *s)
{
	for (size_t i = 0; i < s->n_recalls; i++) {
		if (s->recalls[i].state == RECALL_OPEN)
			return true;
	}
	return s->is_dirty;
}

/* ---- value and points of any lot ---- */

static void judge_value(struct wants *t, struct subject *s, const struct wants_account *a,
			struct wants_effects *out)
{
	struct want *w = &t->wants[s->first];
	const struct holdings_need need = { .unit = w->asked.unit,
					    .amount = w->asked.shortfall,
					    .today = w->asked.today,
					    .consumption = a->consumption };
	int64_t here = holdings_choose(a->pool, &need, t->moves, &t->n_moves);
	int64_t most = in_reach(&w->asked, a, here);
	bool has_hope = most >= need.amount || w->asked.takes_less; /* W6 */
	bool is_broken, is_awaited = false;

	if (has_hope && !may_take(t, s, a, (most < need.amount ? most : need.amount) - here, out))
		return;
	is_broken = has_hope && breaks_order(t, s->first, a, &need);
	if (has_hope && here < need.amount && !is_over(t, w))
		is_awaited = recall(t, s, a, need.amount - here, out) > 0; /* W3 */
	if (is_broken) {
		recall_skipped(t, s, a, out);
		w->order = is_answer_due(s) ? ORDER_AWAITED : ORDER_ENDED;
		is_awaited |= w->order == ORDER_AWAITED && here == need.amount;
	}
	if (is_awaited) {
		wait(t, s, out);
	} else if (here == need.amount || (here > 0 && is_over(t, w) && w->asked.takes_less)) {
		grant(t, s, a, out);
	} else if (is_over(t, w)) {
		end_front(t, s, WANTS_SHORT, out);
	} else if (a->is_sweep_awaited) {
		wants_account_on_failed(t, s->first, out); /* no event reports a sweep */
	} else {
		pass(t, s, out);
	}
}

/* Serve a want of some uses of one lot. Unlike value, more of a lot is rarely on its way. So the want
 * ends at once if too little is in reach, and leaves the store the time to ask for another lot. */
static void judge_part(struct wants *t, struct subject *s, const struct wants_account *a,
		       struct wants_effects *out)
{
	const struct want *w = &t->wants[s->first];
	const struct holdings_need need = { .unit = w->asked.unit,
					    .amount = w->asked.shortfall,
					    .lot = w->asked.lot,
					    .is_part = true,
					    .today = w->asked.today };
	int64_t here = holdings_choose(a->pool, &need, t->moves, &t->n_moves);
	bool has_hope = in_reach(&w->asked, a, here) >= need.amount;

	if (has_hope && !may_take(t, s, a, need.amount - here, out))
		return;
	if (here == need.amount)
		grant(t, s, a, out);
	else if (!is_over(t, w) && has_hope && recall(t, s, a, need.amount - here, out) > 0)
		wait(t, s, out);
	else if (!is_over(t, w) && (a->booked_seq < w->asked.after_seq || a->is_sweep_awaited))
		wants_account_on_failed(t, s->first, out); /* as in judge_lot() */
	else
		end_front(t, s, WANTS_SHORT, out);
}

/* Answer with the facts. If they lack the item that is sought, its sale may be on its way (W3). */
static void judge_facts(struct wants *t, struct subject *s, const struct wants_account *a,
			struct wants_effects *out)
{
	const struct want *w = &t->wants[s->first];

	if (w->asked.item[0] == '\0' || a->has_item || !a->is_active || is_over(t, w))
		end_front(t, s, WANTS_ANSWERED, out);
	else
		pass(t, s, out);
}

/* ---- PINs (W8) ---- */

static bool is_guarded(const struct wants_asked *asked, const struct wants_account *a)
{
	if (asked->queued_order[0] != '\0')
		return a->is_active;
	return asked->is_code || (a->has_pin && (asked->is_pin_open || !a->has_only_verifier));
}

static bool lacks_pin(const struct want *w, const struct wants_account *a)
{
	return is_guarded(&w->asked, a) && w->pin.found != PIN_RIGHT &&
	       (w->asked.has_pin ||
		(w->asked.unit == TRIB__V1__UNIT__UNIT_VALUE && !w->asked.is_own_lot &&
		 !w->asked.is_renewal && !(a->is_usual && w->asked.lot != 0 && !w->asked.is_part)));
}

static void check_pin(struct wants *t, struct subject *s, struct wants_effects *out)
{
	struct wants_stream *of = &t->streams[t->wants[s->first].asked.stream];

	if (of->n_checks == WANTS_MAX_CHECKS) {
		wants_account_on_failed(t, s->first, out);
		return;
	}
	of->n_checks++;
	s->state = SUBJECT_CHECKING;
	wants_add_for(t, out, WANTS_DO_CHECK_PIN, s->first);
}

void wants_account_on_checked(struct wants *t, uint32_t i, const struct pin_verdict *pin,
			      struct wants_effects *out)
{
	struct want *w = &t->wants[i];
	struct subject *s = &t->subjects[w->subject];

	if (s->state != SUBJECT_CHECKING || s->first != i)
		return;
	t->streams[w->asked.stream].n_checks--;
	w->pin = *pin;
	read_next(t, s, out);
}

/* ---- events ---- */

void wants_account_on_read(struct wants *t, uint32_t i, const struct wants_account *a,
			   struct wants_effects *out)
{
	struct subject *s = &t->subjects[t->wants[i].subject];
	const struct wants_asked *asked = &t->wants[i].asked;

	if (s->state != SUBJECT_READING || s->first != i)
		return;
	if (!a->is_known && !is_over(t, &t->wants[i]))
		wait(t, s, out); /* W3: the entry that opens it may be on its way */
	else if (!a->is_known)
		end_front(t, s, WANTS_UNKNOWN, out);
	else if (asked->has_pin && is_guarded(asked, a) && t->wants[i].pin.found == PIN_UNCHECKED)
		check_pin(t, s, out);
	else if (asked->shortfall == 0)
		judge_facts(t, s, a, out);
	else if (!a->is_active || lacks_pin(&t->wants[i], a))
		end_front(t, s, WANTS_ANSWERED, out);
	else if (asked->is_part)
		judge_part(t, s, a, out);
	else if (asked->lot != 0)
		judge_lot(t, s, a, out);
	else
		judge_value(t, s, a, out);
}

void wants_account_on_stored(struct wants *t, uint32_t i, struct wants_effects *out)
{
	struct subject *s = &t->subjects[t->wants[i].subject];

	if (s->state != SUBJECT_WRITING || s->first != i)
		return;
	wants_free(t, i);
	pop(t, s, out);
}

void wants_account_on_failed(struct wants *t, uint32_t i, struct wants_effects *out)
{
	struct subject *s = &t->subjects[t->wants[i].subject];

	if (s->first != i || s->state == SUBJECT_WAITING)
		return; /* it is about a recall; we look again when the want's time ends */
	t->streams[t->wants[i].asked.stream].n_checks -= s->state == SUBJECT_CHECKING;
	if (t->now_ms > t->wants[i].deadline_ms + GIVE_UP_MS) {
		end_front(t, s, WANTS_BUSY, out);
		return;
	}
	/* Try the other wants first: maybe only this want's store can't get more. */
	t->wants[i].is_passed = true;
	s->is_dirty = true;
	s->state = SUBJECT_WAITING;
	s->again_ms = t->now_ms + RETRY_MS;
}

static void on_changed(struct wants *t, struct subject *s, struct wants_effects *out)
{
	s->is_dirty = true;
	if (s->state == SUBJECT_WAITING && s->again_ms == UINT64_MAX)
		read_anew(t, s, out);
}

void wants_account_on_booked(struct wants *t, const uint8_t *account, struct wants_effects *out)
{
	struct subject *s = wants_find_subject(t, account);

	if (s == NULL)
		return;
	forget_answered_recalls(s); /* the entry may be a top-up in a store that had nothing */
	on_changed(t, s, out);
}

void wants_account_on_answer(struct wants *t, const struct wants_recall_answer *a,
			     struct wants_effects *out)
{
	struct subject *s = wants_find_subject(t, a->account);
	struct recall *r = s != NULL ? find_recall(s, a->stream) : NULL;

	if (r != NULL)
		r->state = a->outcome == WANTS_RECALL_GIVEN ? RECALL_GIVEN : RECALL_REFUSED;
	if (s != NULL)
		on_changed(t, s, out);
}

void wants_account_on_recall_failed(struct wants *t, const struct wants_recall_answer *a)
{
	struct subject *s = wants_find_subject(t, a->account);
	struct recall *r = s != NULL ? find_recall(s, a->stream) : NULL;

	if (r == NULL)
		return;
	r->state = RECALL_FAILED;
	/* In the other states, the account is read or judged again anyway. */
	if (s->state == SUBJECT_WAITING && s->again_ms == UINT64_MAX)
		s->again_ms = t->now_ms + RETRY_MS;
}

void wants_account_on_tick(struct wants *t, uint32_t subject, struct wants_effects *out)
{
	struct subject *s = &t->subjects[subject];

	assert(s->state == SUBJECT_WAITING);
	for (uint32_t i = s->first; i != NONE; i = t->wants[i].next) {
		if (t->now_ms >= wants_half_time_ms(&t->wants[i]))
			t->wants[i].order = ORDER_ENDED;
	}
	read_next(t, s, out);
}
