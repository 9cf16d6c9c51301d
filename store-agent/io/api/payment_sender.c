#include "store-agent/io/api/payment_sender.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/member/member_post.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_payments.h"
#include "store-agent/io/uplink/uplink_internal.h"

#define OFFLINE_PAUSE_MS 1000
#define SLOT_MS 50
#define TILL_WAIT_MS 1000
#define CODE_KEPT_MS 30000 /* later, the customer no longer expects a charge */

/* A payment that needs further questions. */
struct open_payment {
	struct open_payment *next;
	struct store *store;
	ev_timer timer;
	char ref[STORE_PAYMENT_REF_BYTES];
	enum payment_state state; /* when the timer last ran */
	unsigned n_asked; /* in that state */
	unsigned n_not_sent; /* answers that report a question as not sent to trib-crm */
	uint64_t due_ms; /* monotonic: of the next question */
	bool has_slot; /* due_ms needs no further delay */
	bool is_new; /* this run has made it, so it knows of all questions */
	char code[PAYMENT_CODE_MAX + 1]; /* "": trib-crm has the payment, or it is too late */
	uint64_t scanned_ms; /* monotonic */
	struct http_request *waiting; /* borrowed; or NULL */
};

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents);

static struct open_payment **find(struct store *s, const char *ref)
{
	struct open_payment **at = &s->api->payments.open;

	while (*at != NULL && strcmp((*at)->ref, ref) != 0)
		at = &(*at)->next;
	return at;
}

static void wake_in(struct open_payment *o, uint64_t ms)
{
	ev_timer_stop(o->store->loop, &o->timer);
	ev_timer_set(&o->timer, (double)ms / 1000., 0.);
	ev_timer_start(o->store->loop, &o->timer);
}

static struct open_payment *add(struct store *s, const char *ref, enum payment_state state)
{
	struct open_payment *o = xmalloc(sizeof(*o));

	*o = (struct open_payment){ .next = s->api->payments.open, .store = s, .state = state };
	snprintf(o->ref, sizeof(o->ref), "%s", ref);
	ev_init(&o->timer, on_timer);
	o->timer.data = o;
	s->api->payments.open = o;
	wake_in(o, 0);
	return o;
}

static void drop(struct open_payment *o)
{
	*find(o->store, o->ref) = o->next;
	ev_timer_stop(o->store->loop, &o->timer);
	sodium_memzero(o, sizeof(*o));
	free(o);
}

/* SP1 Read the payment as it is on disk, and answer the till that waits for it. A till's payment was committed, and
 * none is deleted. But the disk may have been too full for that of an online order, which then counts as ended. */
static void read_and_answer(struct open_payment *o, struct store_payment *ret)
{
	turn_end(o->store);
	if (!journal_read_payment(o->store->journal, o->ref, ret))
		*ret = (struct store_payment){ .state = PAYMENT_ENDED };
	if (o->waiting != NULL)
		answer_payment(o->store, o->waiting, ret);
	o->waiting = NULL;
}

static void ask(struct open_payment *o, struct store_payment *p)
{
	static const uint8_t nobody[ACCOUNT_ID_BYTES];
	Trib__V1__PaymentAsk q = TRIB__V1__PAYMENT_ASK__INIT;
	Trib__V1__Want m = TRIB__V1__WANT__INIT;
	struct store *s = o->store;

	FAULT_POINT("store.payment_before_ask");
	q.payment_ref = p->ref;
	q.order_no = p->order_no;
	q.tender = p->tender;
	q.amount = p->amount;
	q.code = o->code[0] != '\0' ? o->code : NULL;
	q.has_void_seq = p->state == PAYMENT_VOIDED;
	q.void_seq = s->agent->durable.seq;
	m.id = s->api->payments.first_want + s->api->payments.n_wants++;
	m.has_account = m.has_payment_ask = 1;
	m.account = uplink_bytes(nobody, sizeof(nobody));
	m.payment_ask = member_post_seal_for_hq(s->identity.hq_key, &q.base);
	uplink_send_want(s, &m);
	free(m.payment_ask.data);
}

/* HQ drops a host's questions while too many of them are under way. After a restart or an outage, all repeats are due
 * at once, and HQ would drop the same ones each time. So those for which no cashier waits go one after the other. */
static void reserve_slot(struct open_payment *o, uint64_t now_ms)
{
	uint64_t *last_ms = &o->store->api->payments.last_slot_ms;

	*last_ms = *last_ms + SLOT_MS > now_ms ? *last_ms + SLOT_MS : now_ms;
	o->due_ms = *last_ms;
	o->has_slot = true;
}

/* Send the question that is due, and wait for the next one. Frees o if its payment needs none. */
static void step(struct open_payment *o)
{
	const struct store *s = o->store;
	struct store_payment p;
	uint64_t now_ms;
	bool can_ask;

	read_and_answer(o, &p);
	now_ms = clock_monotonic_ms();
	if (p.state != PAYMENT_PENDING || now_ms > o->scanned_ms + CODE_KEPT_MS)
		sodium_memzero(o->code, sizeof(o->code));
	if (payment_pause_ms(&p, 0) == PAYMENT_NEVER) {
		drop(o);
		return;
	}
	if (p.state != o->state) {
		o->state = p.state;
		o->n_asked = 0;
		o->due_ms = now_ms + payment_pause_ms(&p, 0);
		o->has_slot = true;
	}
	can_ask = availability_reaches_hq(s) && !s->agent->is_fenced;
	if (can_ask && now_ms >= o->due_ms && p.state != PAYMENT_PENDING && !o->has_slot)
		reserve_slot(o, now_ms);
	if (can_ask && now_ms >= o->due_ms) {
		ask(o, &p);
		o->has_slot = false;
		o->due_ms = now_ms + payment_pause_ms(&p, ++o->n_asked);
	}
	wake_in(o, o->due_ms > now_ms ? o->due_ms - now_ms : OFFLINE_PAUSE_MS);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	step(w->data);
}

void payment_sender_charge(struct store *s, const char *ref, const char *code, bool is_new,
			   struct http_request *http)
{
	struct open_payment *o = is_new ? add(s, ref, PAYMENT_PENDING) : *find(s, ref);

	snprintf(o->code, sizeof(o->code), "%s", code);
	o->scanned_ms = clock_monotonic_ms();
	o->is_new |= is_new;
	o->due_ms = 0;
	step(o);
	o->waiting = http;
	wake_in(o, TILL_WAIT_MS);
}

int payment_sender_open(struct store *s, const struct store_payment *p)
{
	if (*find(s, p->ref) == NULL)
		(void)add(s, p->ref, PAYMENT_PENDING);
	return journal_put_payment(s->journal, p);
}

static void hurry(void *s, const struct store_payment *p)
{
	struct open_payment *o = *find(s, p->ref);

	if (o == NULL || p->state != PAYMENT_PENDING)
		return;
	o->due_ms = 0;
	wake_in(o, 0);
}

void payment_sender_hurry(struct store *s, const char *order_no)
{
	journal_each_payment(s->journal, order_no, hurry, s);
}

int payment_sender_save(struct store *s, const struct store_payment *p)
{
	struct open_payment *o = *find(s, p->ref);

	if (p->lane == ONLINE_ORDER_LANE)
		order_runner_wake(s);
	if (o != NULL)
		wake_in(o, 0);
	return journal_put_payment(s->journal, p);
}

/* An answer to an earlier run may be from before a void that a restore of this host has lost. */
static void on_answer(struct store *s, const Trib__V1__Verdict *v)
{
	const struct payment_sender *sender = &s->api->payments;
	struct open_payment *o = *find(s, v->payment->payment_ref);
	struct store_payment p;

	if (o == NULL || v->want - sender->first_want >= sender->n_wants ||
	    !journal_read_payment(s->journal, o->ref, &p))
		return;
	FAULT_POINT("store.payment_answered");
	if (v->payment->result != TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_NOT_SENT)
		sodium_memzero(o->code, sizeof(o->code));
	else
		o->n_not_sent++;
	if (payment_on_answer(&p, v->payment, o->is_new && o->n_not_sent == o->n_asked) &&
	    payment_sender_save(s, &p) < 0)
		s->is_turn_broken = true;
}

static void resume(void *s, const struct store_payment *p)
{
	(void)add(s, p->ref, p->state);
}

void payment_sender_start(struct store *s)
{
	struct payment_sender *sender = &s->api->payments;

	randombytes_buf(&sender->first_want, sizeof(sender->first_want));
	s->uplink->on_payment_answer = on_answer;
	journal_each_payment(s->journal, NULL, resume, s);
}

void payment_sender_stop(struct store *s)
{
	struct store_payment p;

	while (s->api->payments.open != NULL) {
		read_and_answer(s->api->payments.open, &p);
		drop(s->api->payments.open);
	}
}
