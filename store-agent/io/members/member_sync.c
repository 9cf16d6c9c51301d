#include "store-agent/io/members/member_sync.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_ordering.h"
#include "store-agent/io/members/members.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink.h"

#define SOON_MS 50u
#define IDLE_MS 1000u
#define PAUSE_MAX_MS 10000u
#define PATIENCE_MS 20000u
#define CHANGES_MAX_BYTES 3400u /* relays take wants of 4096 bytes; the longest change has 2608 */
#define BIRTHDAYS_EVERY_MS 60000u
#define BIRTHDAYS_MAX 16384u /* enough for five million members */

/* In the journal's meta. */
#define EPOCH "members_epoch"
#define FETCHED "members_fetched" /* the last_no of HQ's last page */
#define IS_BEHIND "members_behind"
#define IS_IN_WAL "members_in_wal" /* a forgotten member may be */

static int fetch_anew(struct store *s)
{
	int r = journal_put_int(s->journal, FETCHED, 0);

	return r == 0 ? journal_put_int(s->journal, IS_BEHIND, 1) : r;
}

static void ask_again_for_birthdays(struct store *s)
{
	s->members->sync.errands[MEMBER_BIRTHDAYS].is_overtaken = true;
	s->members->sync.birthdays.again_ms = 0;
	member_sync_wake(s, MEMBER_BIRTHDAYS);
}

/* ---- SEND ---- */

static bool ask_to_keep(struct store *s, Trib__V1__MemberAsk *ask)
{
	uint8_t *sent_to = s->members->sync.sent_to, id[ACCOUNT_ID_BYTES];
	ProtobufCBinaryData sealed;
	size_t bytes = 0;

	memcpy(id, sent_to, sizeof(id));
	while (journal_next_change(s->journal, id, &sealed)) {
		bytes += sealed.len;
		if (ask->n_changes == MEMBER_PAGE || bytes > CHANGES_MAX_BYTES) {
			free(sealed.data);
			return ask->n_changes > 0;
		}
		ask->changes[ask->n_changes++] = sealed;
		memcpy(sent_to, id, sizeof(id));
	}
	memset(sent_to, 0, sizeof(id));
	return ask->n_changes > 0;
}

static int on_kept(struct store *s, const Trib__V1__MemberAnswer *a)
{
	int r = a->n_accounts > 0 ? 0 : ERR_AGAIN;

	for (size_t i = 0; i < a->n_accounts && r == 0; i++)
		r = journal_change_is_sent(s->journal, a->accounts[i].data);
	if (r == 0) /* a new member's birthday may be a second one */
		ask_again_for_birthdays(s);
	return r;
}

/* ---- FETCH ---- */

static bool ask_for_records(struct store *s, Trib__V1__MemberAsk *ask)
{
	json_t *notice;

	if (!s->members->sync.has_other_key &&
	    !journal_get_int(s->journal, IS_BEHIND, s->identity.agent.incarnation > 1))
		return false;
	notice = members_read_notice(s);
	ask->has_after_no = ask->has_notice_version = 1;
	ask->after_no = journal_get_int(s->journal, FETCHED, 0);
	ask->notice_version = (uint32_t)json_integer_value(json_object_get(notice, "version"));
	json_decref(notice);
	return true;
}

/* HQ answers, so what we cannot read any more will come from there. */
static int begin_with_new_key(struct store *s)
{
	if (fetch_anew(s) < 0 || turn_commit(s) < 0)
		return ERR_FULL;
	if (s->members->keys.state == MEMBER_KEY_LOST)
		member_keys_give_up(&s->members->keys, s->data_dir);
	s->members->sync.has_other_key = false;
	return 0;
}

static int on_records(struct store *s, const Trib__V1__MemberAnswer *a)
{
	int r = 0;

	if (s->members->sync.has_other_key)
		return begin_with_new_key(s);
	if (a->n_found > 0)
		r = member_keys_need(&s->members->keys, s->data_dir);
	for (size_t i = 0; i < a->n_found && r == 0; i++)
		r = members_take_back(s, a->found[i]);
	if (r == 0 && a->privacy_notice != NULL)
		r = members_keep_notice(s, a->privacy_notice);
	if (r == 0)
		r = journal_put_int(s->journal, FETCHED, a->last_no);
	return r == 0 ? journal_put_int(s->journal, IS_BEHIND, a->has_more) : r;
}

/* ---- BIRTHDAYS ---- */

static void drop_birthdays(struct member_birthdays *b, int32_t day)
{
	free(b->accounts);
	*b = (struct member_birthdays){ .day = day };
}

static bool ask_for_birthdays(struct store *s, Trib__V1__MemberAsk *ask)
{
	struct member_birthdays *b = &s->members->sync.birthdays;
	int64_t now_ms = store_time_ms(s);
	bool is_wanted = false;

	for (size_t i = 0; i < s->rules.n; i++)
		is_wanted |= s->rules.versions[i].book != NULL &&
			     rule_book_asks_birthday(s->rules.versions[i].book);
	ask->has_birthdays_on = ask->has_after_no = 1;
	ask->birthdays_on = agent_calendar_day(now_ms, time_zone_offset_min(now_ms));
	if (b->day != ask->birthdays_on)
		drop_birthdays(b, ask->birthdays_on);
	ask->after_no = b->last_no;
	return is_wanted && clock_monotonic_ms() >= b->again_ms;
}

static int on_birthdays(struct store *s, const Trib__V1__MemberAnswer *a)
{
	struct member_birthdays *b = &s->members->sync.birthdays;

	b->accounts = xreallocarray(b->accounts, b->n + a->n_accounts + 1, ACCOUNT_ID_BYTES);
	for (size_t i = 0; i < a->n_accounts && b->n < BIRTHDAYS_MAX; i++)
		memcpy(b->accounts[b->n++], a->accounts[i].data, ACCOUNT_ID_BYTES);
	b->last_no = a->last_no;
	b->again_ms = a->has_more ? 0 : clock_monotonic_ms() + BIRTHDAYS_EVERY_MS;
	return 0;
}

/* ---- errands ---- */

static const struct {
	bool (*ask)(struct store *s, Trib__V1__MemberAsk *ask); /* false: there is nothing to do */
	int (*take)(struct store *s, const Trib__V1__MemberAnswer *a);
} kinds[MEMBER_ERRANDS] = {
	[MEMBER_SEND] = { ask_to_keep, on_kept },
	[MEMBER_FETCH] = { ask_for_records, on_records },
	[MEMBER_BIRTHDAYS] = { ask_for_birthdays, on_birthdays },
	[MEMBER_STAFF_LOG] = { staff_log_ask, staff_log_on_kept },
};

static void wait_ms(struct member_errand *e, uint32_t ms)
{
	ev_timer_stop(e->call.store->loop, &e->timer);
	ev_timer_set(&e->timer, ms / 1000., 0.);
	ev_timer_start(e->call.store->loop, &e->timer);
}

void member_sync_wake(struct store *s, enum member_errand_kind kind)
{
	struct member_errand *e = &s->members->sync.errands[kind];

	e->pause_ms = SOON_MS;
	if (ev_is_active(&e->timer) && ev_timer_remaining(s->loop, &e->timer) > SOON_MS / 1000.)
		wait_ms(e, SOON_MS);
}

/* HQ was restored, so send and fetch everything again. It may no longer know whom we have found (M7). */
static int begin_epoch(struct store *s, uint32_t epoch)
{
	for (size_t i = 0; i < MEMBER_ERRANDS; i++)
		s->members->sync.errands[i].is_overtaken = true;
	drop_birthdays(&s->members->sync.birthdays, 0);
	if (journal_send_changes_again(s->journal) < 0 ||
	    journal_send_staff_events_again(s->journal) < 0 || fetch_anew(s) < 0 ||
	    found_members_forget(s, NULL) < 0)
		return ERR_FULL;
	return journal_put_int(s->journal, EPOCH, epoch);
}

/* An answer gets a transaction of its own, so that no till's order fails with it. */
static int take(struct store *s, const struct member_errand *e, const Trib__V1__MemberAnswer *a)
{
	int r;

	for (size_t i = 0; i < a->n_accounts; i++) {
		if (a->accounts[i].len != ACCOUNT_ID_BYTES)
			return ERR_INVALID;
	}
	turn_end(s);
	r = a->epoch != journal_get_int(s->journal, EPOCH, 1) ?
		    begin_epoch(s, a->epoch) :
		    kinds[e - s->members->sync.errands].take(s, a);
	return turn_commit(s) < 0 ? ERR_FULL : r;
}

static void on_answer(struct member_call *c, const Trib__V1__MemberAnswer *a)
{
	struct member_errand *e = (struct member_errand *)c;

	if (a != NULL && (e->is_overtaken || take(c->store, e, a) == 0))
		e->pause_ms = SOON_MS;
	else if (e->pause_ms * 2 <= PAUSE_MAX_MS)
		e->pause_ms *= 2;
	wait_ms(e, e->pause_ms);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct member_errand *e = w->data;
	struct store *s = e->call.store;
	Trib__V1__MemberAsk ask = TRIB__V1__MEMBER_ASK__INIT;
	ProtobufCBinaryData changes[MEMBER_PAGE];

	(void)loop;
	(void)revents;
	turn_end(s); /* only what is durable may go up */
	found_members_keep(s);
	if (journal_get_int(s->journal, IS_IN_WAL, 0) && journal_empty_wal(s->journal)) {
		(void)!journal_put_int(s->journal, IS_IN_WAL, 0); /* or we do it once more */
		(void)!turn_commit(s);
	}
	ask.changes = changes;
	e->is_overtaken = false;
	if (s->agent->link != AGENT_LINK_OPEN ||
	    !kinds[e - s->members->sync.errands].ask(s, &ask) ||
	    !member_call_start(&e->call, &ask, PATIENCE_MS))
		wait_ms(e, IDLE_MS);
	for (size_t i = 0; i < ask.n_changes; i++)
		free(changes[i].data);
}

static int on_news(struct store *s, const Trib__V1__MemberNews *news)
{
	if (news->outdated.len == ACCOUNT_ID_BYTES)
		return found_members_forget(s, news->outdated.data) < 0 ?
			       ERR_FULL :
			       journal_put_int(s->journal, IS_IN_WAL, 1);
	s->members->sync.errands[MEMBER_FETCH].is_overtaken = true;
	member_sync_wake(s, MEMBER_FETCH);
	ask_again_for_birthdays(s);
	if (news->forgotten.len == ACCOUNT_ID_BYTES &&
	    (journal_forget_member(s->journal, news->forgotten.data) < 0 ||
	     found_members_forget(s, news->forgotten.data) < 0 ||
	     journal_forget_order_notes(s->journal, news->forgotten.data) < 0 ||
	     journal_put_int(s->journal, IS_IN_WAL, 1) < 0))
		return ERR_FULL;
	return journal_put_int(s->journal, IS_BEHIND, 1);
}

void member_sync_start(struct store *s)
{
	struct members *m = s->members;
	uint8_t sealed[MEMBER_SEALED_BYTES];

	m->sync.has_other_key =
		m->keys.state == MEMBER_KEY_LOST ||
		(m->keys.state == MEMBER_KEY_READY && journal_any_member(s->journal, sealed) &&
		 memcmp(sealed, m->keys.id, sizeof(m->keys.id)) != 0);
	s->uplink->on_member_answer = member_call_on_end;
	s->uplink->on_member_news = on_news;
	for (size_t i = 0; i < MEMBER_ERRANDS; i++) {
		struct member_errand *e = &m->sync.errands[i];

		*e = (struct member_errand){ .call = { .done = on_answer, .store = s },
					     .pause_ms = SOON_MS };
		ev_init(&e->timer, on_timer);
		e->timer.data = e;
		wait_ms(e, IDLE_MS);
	}
}

void member_sync_stop(struct store *s)
{
	while (s->members->calls != NULL)
		(void)member_call_on_end(s, s->members->calls->want, NULL);
	for (size_t i = 0; i < MEMBER_ERRANDS; i++)
		ev_timer_stop(s->loop, &s->members->sync.errands[i].timer);
	drop_birthdays(&s->members->sync.birthdays, 0);
}
