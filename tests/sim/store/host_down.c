/* Applies a batch of HQ's messages, like uplink_down_persist() and down_apply(): the messages and
 * all that they bring are one transaction. Called by host_turn.c. */
#include <string.h>
#include <sys/param.h>

#include "common/core/ledger/holdings.h"
#include "tests/sim/store/host.h"

#define MAX_GRANTED 64

struct granted {
	size_t n;
	uint64_t wants[MAX_GRANTED];
};

static void note_want(struct host *b, struct granted *g, uint64_t want)
{
	if (g->n == MAX_GRANTED)
		world_fail(b->w, "more than %d grants in one batch", MAX_GRANTED);
	g->wants[g->n++] = want;
}

/* HQ's facts include our entries up to booked_seq. Add what we have returned since. */
static void add_returned(struct host *b, uint64_t booked_seq)
{
	for (uint64_t seq = booked_seq + 1; seq <= b->t->n_entries; seq++) {
		const Trib__V1__Entry *e = b->t->entries[seq].entry;

		if (e->body_case != TRIB__V1__ENTRY__BODY_SLICES_RETURNED ||
		    memcmp(e->account.data, b->account.id, ACCOUNT_ID_BYTES) != 0)
			continue;
		holdings_add_returned(&b->account.elsewhere, e);
		items_add_returned(&b->account, e);
	}
}

/* Load the account into b->account, and add HQ's facts. False: the store does not know the account,
 * and the facts are not enough to create it. */
static bool learn(struct host *b, const Trib__V1__AccountFacts *f)
{
	struct account_row *row = &b->t->accounts[world_member(b->w, f->account.data)];

	if (!row->is_known && f->account_type == NULL)
		return false;
	if (row->is_known) {
		account_copy(&b->account, &row->account);
	} else {
		account_init(&b->account, f->account.data, f->account_type);
		world_mark(b->w, MARK_LOOKED_UP);
	}
	if (f->points_passed > row->points_passed) {
		b->account.points_owed += f->points_passed - row->points_passed;
		DISK_SET(&b->disk, row->points_passed, f->points_passed);
		host_put_account(b, &b->account);
	}
	if (!holdings_learn(&b->account, f, b->id.store))
		return true;
	if (f->n_lots > 0)
		DISK_SET(&b->disk, row->lots_reported, f);
	add_returned(b, f->booked_seq);
	return true;
}

/* Let the keep rules look at the account again: by new facts, less may stay here. */
static void note_surplus(struct host *b, const uint8_t *id)
{
	struct account_row *row = &b->t->accounts[world_member(b->w, id)];
	struct surplus_row s = { .is_there = true, .after_seq = b->t->n_entries };

	s.is_idle = row->surplus.is_there && row->surplus.is_idle;
	DISK_SET(&b->disk, row->surplus, s);
	b->has_surplus = true;
}

void host_learn(struct host *b, const Trib__V1__AccountFacts *f)
{
	b->reported = f;
	if (!learn(b, f))
		return;
	host_put_account(b, &b->account);
	note_surplus(b, f->account.data);
}

/* As journal_lower_debt(). */
static void lower_debt(struct host *b, const Trib__V1__AccountFacts *f)
{
	struct account_row *row = &b->t->accounts[world_member(b->w, f->account.data)];
	int64_t excess = row->points_passed - MAX(f->points_passed, row->points_collected);

	if (excess <= 0)
		return;
	DISK_SET(&b->disk, row->account.points_owed, row->account.points_owed - excess);
	DISK_SET(&b->disk, row->points_passed, row->points_passed - excess);
}

/* A full card refuses a grant. Here no card gets full, so we refuse some grants at random. */
static bool has_room(struct host *b)
{
	return b->w->is_resting || b->w->how.is_scene || !prng_chance(&b->w->prng, 20);
}

static bool take_grant(struct host *b, const Trib__V1__Grant *g)
{
	if (!learn(b, g->facts) || !has_room(b) || holdings_take_in(&b->account, g) < 0)
		return false;
	host_put_account(b, &b->account);
	note_surplus(b, g->account.data); /* it goes back if the order does not take it */
	return true;
}

static void note_refill(struct host *b, const Trib__V1__Grant *g)
{
	DISK_SET(&b->disk, b->t->accounts[world_member(b->w, g->account.data)].used_day,
		 world_today(b->w));
	agent_note_refill(b->agent, g->account.data);
}

static void take_receipt(struct host *b, const Trib__V1__ReceiptGrant *g)
{
	struct foreign_row row = { .name = g->receipt,
				   .refunded = g->refunded,
				   .returned = g->returned };
	struct host_tables *t = b->t;
	Trib__V1__Entry *e;
	size_t i = 0;

	if (strcmp(g->receipt->store, b->id.store) == 0 &&
	    g->receipt->incarnation == b->id.incarnation) {
		DISK_SET(&b->disk, t->entries[g->receipt->seq].refunded, g->refunded);
		DISK_SET(&b->disk, t->entries[g->receipt->seq].returned, g->returned);
		DISK_SET(&b->disk, t->entries[g->receipt->seq].location, HOST_LOCATION_BACK);
		world_mark(b->w, MARK_RECEIPT_BACK);
		return;
	}
	e = trib__v1__entry__unpack(&world_arena(b->w)->allocator, g->entry.len, g->entry.data);
	if (e == NULL)
		world_fail(b->w, "a receipt's entry is none");
	row.entry = e;
	while (i < t->n_foreign &&
	       (t->foreign[i].entry->node != e->node || t->foreign[i].entry->seq != e->seq ||
		t->foreign[i].entry->incarnation != e->incarnation))
		i++;
	if (i == HOST_MAX_FOREIGN)
		world_fail(b->w, "a host has room for %d foreign receipts", HOST_MAX_FOREIGN);
	if (i == t->n_foreign)
		DISK_SET(&b->disk, t->n_foreign, i + 1);
	DISK_SET(&b->disk, t->foreign[i], row);
}

static void ask(struct host *b, struct down_row *row)
{
	row->is_question = true;
	b->has_questions = true;
}

static void apply(struct host *b, struct down_row *row, struct granted *g)
{
	const Trib__V1__DownMessage *m = row->message;

	switch ((int)m->body_case) {
	case TRIB__V1__DOWN_MESSAGE__BODY_ACCOUNT_FACTS:
		lower_debt(b, m->account_facts);
		host_learn(b, m->account_facts);
		break;
	case TRIB__V1__DOWN_MESSAGE__BODY_GRANT:
		if (!take_grant(b, m->grant)) {
			row->is_refused = true;
			ask(b, row);
			world_mark(b->w, MARK_GRANT_REFUSED);
			world_trouble(b->w);
		} else if (m->grant->is_refill) {
			note_refill(b, m->grant);
		} else {
			note_want(b, g, m->grant->want);
		}
		break;
	case TRIB__V1__DOWN_MESSAGE__BODY_RECALL:
	case TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL:
	case TRIB__V1__DOWN_MESSAGE__BODY_ENDED:
		ask(b, row);
		break;
	case TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT:
		if (m->receipt_grant->facts != NULL)
			host_learn(b, m->receipt_grant->facts);
		take_receipt(b, m->receipt_grant);
		note_want(b, g, m->receipt_grant->want);
		break;
	}
}

static void put_message(struct host *b, const ProtobufCBinaryData *item, struct granted *g)
{
	uint64_t seq = b->t->n_down + 1;
	struct down_row *row = &b->t->down[seq];

	if (seq > HOST_MAX_DOWN)
		world_fail(b->w, "a host has room for %d down messages: fewer steps",
			   HOST_MAX_DOWN);
	*row = (struct down_row){ .bytes = item->data, .len = item->len };
	chain_next(row[-1].head, item->data, item->len, row->head);
	row->message = trib__v1__down_message__unpack(&world_arena(b->w)->allocator, item->len,
						      item->data);
	if (row->message == NULL || row->message->seq != seq || row->message->node != b->id.node ||
	    row->message->incarnation != b->id.incarnation)
		world_fail(b->w, "%s.%u gets a message that is not its own", b->id.store,
			   b->id.incarnation);
	apply(b, row, g);
	if (world_has_mutant(b->w, MUTANT_GRANT_APART)) {
		disk_commit(&b->disk);
		fault_point(b->w, b, MARK_DIED_BEFORE_DOWN);
	}
	DISK_SET(&b->disk, b->t->n_down, seq);
}

/* Mark whether an order still waited for this grant. */
static void mark_want(const struct host *b, uint64_t want)
{
	for (size_t i = 0; i < AGENT_MAX_WANTS && b->agent->wants.n > 0; i++) {
		const struct agent_want *x = &b->agent->wants.list[i];

		if (x->state != AGENT_WANT_ASKED || x->id != want)
			continue;
		world_mark(b->w, MARK_WANT_MET);
		if (x->need.lot != 0 && !x->need.is_part)
			world_mark(b->w, MARK_LOT_GATHERED);
		return;
	}
	world_mark(b->w, MARK_GRANT_LATE);
}

void host_down_persist(struct host *b, size_t skip)
{
	const struct sync_batch *batch = b->down;
	struct granted g = { 0 };
	struct agent_event ev = { .kind = AGENT_EV_DOWN_WRITTEN };

	for (size_t i = skip; i < batch->n; i++)
		put_message(b, &batch->items[i], &g);
	b->has_down = true;
	ev.granted.n = g.n;
	ev.granted.wants = g.wants;
	for (size_t i = 0; i < g.n; i++)
		mark_want(b, g.wants[i]);
	(void)host_step(b, &ev);
	if (b->has_questions)
		host_run_own(b);
	fault_point(b->w, b, MARK_DIED_BEFORE_DOWN);
	host_turn_end(b);
	host_load_settings(b);
}

void host_down_compare(struct host *b, uint64_t seq)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_COMPARED };

	ev.compared.batch = *b->down;
	ev.compared.own_head = seq <= b->t->n_down ? b->t->down[seq].head : NULL;
	(void)host_step(b, &ev);
}
