/* Builds the facts about an account that HQ sends to a store. Called by facts.c and by
 * hq/io/wants. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/down.h"
#include "hq/io/down/membership_rows.h"
#include "hq/io/streams.h"

void account_facts_holder(const struct hqd *h, int32_t node, Trib__V1__HolderFact *ret)
{
	const struct hq_stream *s = node > 0 && node <= NODE_MAX ? h->by_node[node] : NULL;

	trib__v1__holder_fact__init(ret);
	ret->has_bonus = ret->has_points = 1;
	ret->store = (char *)(uintptr_t)(s != NULL ? s->code : node == 0 ? HOLDINGS_HQ : "?");
	if (s != NULL && streams_is_overdue(h, s)) {
		ret->has_offline_since_ms = 1;
		ret->offline_since_ms = s->last_seen_ms;
	}
}

/* Add without passing HELD_MAX. Nobody honest gets there, but a store takes no facts that pass it,
 * and could not read what comes after them in its down log. */
static int64_t sum(int64_t x, int64_t y)
{
	return x + y < HELD_MAX ? x + y : HELD_MAX;
}

static void add(Trib__V1__HolderFact *f, int32_t unit, int64_t principal, int64_t bonus)
{
	if (unit == TRIB__V1__UNIT__UNIT_VALUE) {
		f->principal = sum(f->principal, principal);
		f->bonus = sum(f->bonus, bonus);
	} else if (unit == TRIB__V1__UNIT__UNIT_POINTS) {
		f->points = sum(f->points, principal);
	}
}

static void add_fact(Trib__V1__HolderFact *f, const Trib__V1__HolderFact *more)
{
	f->principal = sum(f->principal, more->principal);
	f->bonus = sum(f->bonus, more->bonus);
	f->points = sum(f->points, more->points);
}

/* True if the holder need not be named. An offline holder is named even if it holds nothing, since
 * it may have taken in more than the books know. */
static bool is_nothing(const Trib__V1__HolderFact *f)
{
	return f->principal == 0 && f->bonus == 0 && f->points == 0 && !f->has_offline_since_ms;
}

/* The member still has what a fenced host held, so a till must not say that the card is empty. */
static void add_stranded(Trib__V1__HolderFact *f, const struct hq_stream *of,
			 const struct account_part *x)
{
	f->has_offline_since_ms = 1;
	f->offline_since_ms = of->last_seen_ms;
	add(f, x->unit, x->principal, x->bonus);
}

/* List all holders in new memory, which the caller frees. HQ is the first and `to` the second; the
 * account's home is always among them. */
static Trib__V1__HolderFact *gather(const struct account_view *v, const struct hq_stream *to,
				    size_t *ret_n)
{
	Trib__V1__HolderFact *all = xcalloc((size_t)(v->end - v->first) + 4, sizeof(*all)), *f;
	size_t n = 3;
	int32_t last = -1, home = (int32_t)pg_int(v->rows, v->first, VIEW_HOME_STORE);
	bool is_home_there = home == to->node;
	int row = v->first;
	struct account_part x;

	account_facts_holder(v->h, 0, &all[0]);
	account_facts_holder(v->h, to->node, &all[1]);
	all[2] = all[0];
	all[2].store = (char *)(uintptr_t)HOLDINGS_STRANDED;
	f = all;
	while (account_view_next(v, &row, &x)) {
		const struct hq_stream *s = streams_of_holder(v->h, x.node);

		if (x.principal + x.bonus == 0)
			continue;
		if (s != NULL && !s->is_active) {
			add_stranded(&all[2], s, &x);
			continue;
		}
		if (x.node != last)
			f = x.node == 0 ? &all[0] : s == to ? &all[1] : &all[n++];
		if (x.node != last && f > &all[1])
			account_facts_holder(v->h, holder_node(x.node), f);
		last = x.node;
		is_home_there |= holder_node(x.node) == home;
		add(f, x.unit, x.principal, x.bonus);
	}
	if (!is_home_there)
		account_facts_holder(v->h, home, &all[n++]);
	*ret_n = n;
	return all;
}

static int by_amount(const void *a, const void *b)
{
	const Trib__V1__HolderFact *x = a, *y = b;
	int64_t diff = y->principal + y->bonus - x->principal - x->bonus;

	if (diff != 0)
		return diff < 0 ? -1 : 1;
	return strcmp(x->store, y->store);
}

/* Put the holders into the message. Those beyond VIEW_MAX_HOLDERS become one holder, "others", so
 * that the sum stays right. */
static void put_holders(struct account_facts *ret, Trib__V1__HolderFact *all, size_t n)
{
	Trib__V1__AccountFacts *m = &ret->m;
	Trib__V1__HolderFact others = { 0 };
	bool has_others = false;

	qsort(all + 2, n - 2, sizeof(*all), by_amount);
	for (size_t i = 0; i < n; i++) {
		if (is_nothing(&all[i]))
			continue;
		m->principal += all[i].principal;
		m->bonus += all[i].bonus;
		m->points += all[i].points;
		if (m->n_holders < VIEW_MAX_HOLDERS) {
			ret->holders[m->n_holders++] = all[i];
			continue;
		}
		others = has_others ? others : all[i];
		if (has_others)
			add_fact(&others, &all[i]);
		has_others = true;
	}
	if (has_others) {
		others.store = (char *)(uintptr_t)"others";
		ret->holders[m->n_holders++] = others;
	}
	qsort(ret->holders, m->n_holders, sizeof(*ret->holders), by_amount);
	for (size_t i = 0; i < m->n_holders; i++)
		ret->list[i] = &ret->holders[i];
	m->holders = ret->list;
}

static void put_lots(const struct account_view *v, struct account_facts *ret)
{
	struct lot_record list[VIEW_MAX_LOTS];

	ret->m.n_lots = account_view_lots(v, list, VIEW_MAX_LOTS);
	ret->m.lots = ret->lot_list;
	for (size_t i = 0; i < ret->m.n_lots; i++) {
		const struct lot_record *r = &list[i];
		Trib__V1__LotFact *x = ret->lot_list[i] = &ret->lots[i];

		trib__v1__lot_fact__init(x);
		x->has_expired = x->has_refunds = x->has_by_merchant = 1;
		x->has_gone = x->has_expired_bonus = x->has_given = x->has_expired_on = 1;
		x->expired_on = r->expired_on;
		x->lot = r->lot;
		x->expired = r->expired;
		x->refunds = r->refunds;
		x->by_merchant = r->by_merchant;
		x->gone = r->gone;
		x->expired_bonus = r->expired_bonus;
		x->given = r->given;
		x->has_removed_principal = r->removed_principal != 0;
		x->removed_principal = r->removed_principal;
		x->has_removed_bonus = r->removed_bonus != 0;
		x->removed_bonus = r->removed_bonus;
		x->has_to_balance = r->to_balance != 0;
		x->to_balance = r->to_balance;
		x->has_above_share = r->above_share != 0;
		x->above_share = r->above_share;
		x->has_final_refunds = r->final_refunds != 0;
		x->final_refunds = r->final_refunds;
		x->has_issued_principal = x->has_issued_bonus = x->has_issued_ms =
			lot_is_issued(r->lot);
		x->issued_principal = r->issue.principal;
		x->issued_bonus = r->issue.bonus;
		x->issued_ms = r->issue.at_ms;
	}
}

static uint32_t status_of(const char *name)
{
	return strcmp(name, "active") == 0  ? ACCOUNT_ACTIVE :
	       strcmp(name, "blocked") == 0 ? ACCOUNT_BLOCKED :
					      ACCOUNT_CLOSED;
}

void account_view_facts(const struct account_view *v, const struct hq_stream *to,
			const struct holdings_move *moves, size_t n, struct account_facts *ret)
{
	Trib__V1__AccountFacts *m = &ret->m;
	const PGresult *r = v->rows;
	Trib__V1__HolderFact *all;
	size_t n_all;

	memset(ret, 0, offsetof(struct account_facts, items)); /* which is large, and seldom used */
	trib__v1__account_facts__init(m);
	(void)!pg_uuid(r, v->first, VIEW_ACCOUNT, ret->id); /* the column has that type */
	m->account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, ret->id };
	m->home_store = (char *)(uintptr_t)pg_text(r, v->first, VIEW_HOME_CODE);
	if (!pg_null(r, v->first, VIEW_USUAL_CODE))
		m->usual_store = PQgetvalue(r, v->first, VIEW_USUAL_CODE);
	m->as_of_ms = hq_wall_ms();
	m->has_bonus = m->has_points = m->has_status = m->has_has_pin = 1;
	m->account_type = (char *)(uintptr_t)pg_text(r, v->first, VIEW_ACCOUNT_TYPE);
	m->tier = (char *)(uintptr_t)pg_text(r, v->first, VIEW_TIER);
	tier_list_parse(pg_text(r, v->first, VIEW_PAID_TIERS), &ret->paid_tiers);
	m->n_paid_tiers = tier_list_borrow(&ret->paid_tiers, ret->paid_names);
	m->paid_tiers = ret->paid_names;
	m->has_tier_no = !pg_null(r, v->first, VIEW_TIER_NO);
	m->tier_no = (uint64_t)pg_int(r, v->first, VIEW_TIER_NO);
	m->has_has_bought = !pg_null(r, v->first, VIEW_HAS_BOUGHT);
	m->has_bought = pg_bool(r, v->first, VIEW_HAS_BOUGHT);
	m->has_points_passed = !pg_null(r, v->first, VIEW_POINTS_PASSED);
	m->points_passed = pg_int(r, v->first, VIEW_POINTS_PASSED);
	m->status = status_of(pg_text(r, v->first, VIEW_STATUS));
	m->has_pin = pg_bool(r, v->first, VIEW_HAS_PIN);
	m->has_has_member = !pg_null(r, v->first, VIEW_HAS_MEMBER);
	m->has_member = m->has_has_member && pg_bool(r, v->first, VIEW_HAS_MEMBER);
	m->has_booked_seq = m->has_down_seq = !pg_null(r, v->first, VIEW_BOOKED_SEQ);
	if (m->has_booked_seq) {
		m->booked_seq = (uint64_t)pg_int(r, v->first, VIEW_BOOKED_SEQ);
		m->down_seq = (uint64_t)pg_int(r, v->first, VIEW_DOWN_SEQ);
	}
	m->has_pin_failures = m->has_pin_lock_ms =
		(pg_bool(r, v->first, VIEW_IS_HOME) || pg_bool(r, v->first, VIEW_IS_USUAL)) &&
		!pg_null(r, v->first, VIEW_PIN_FAILURES);
	m->pin_failures = (uint32_t)pg_int(r, v->first, VIEW_PIN_FAILURES);
	m->pin_lock_ms = pg_int(r, v->first, VIEW_PIN_LOCK_MS);
	all = gather(v, to, &n_all);
	for (size_t i = 0; i < n; i++) {
		const struct slice *s = moves[i].slice;
		struct slice moved = *s;
		struct slice_live live;

		if (slice_has_item(s))
			continue;
		moved.principal = moves[i].principal;
		moved.bonus = moves[i].bonus;
		live = slice_live(&moved, v->today);
		add(&all[0], s->unit, -live.principal, -live.bonus);
		add(&all[1], s->unit, live.principal, live.bonus);
	}
	put_holders(ret, all, n_all);
	free(all);
	put_lots(v, ret);
	account_view_items(v, to, moves, n, m, &ret->items);
	account_view_cards(v, m, &ret->cards);
	if (!pg_null(r, v->first, VIEW_MEMBERSHIPS)) {
		m->memberships = membership_rows_read(pg_text(r, v->first, VIEW_MEMBERSHIPS));
		memberships_trim(m->memberships, v->today - 1); /* a business day may lag by one */
	}
}
