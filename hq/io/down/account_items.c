/* Builds the facts about an account's lots with an item, such as packages (items.h). Called by
 * account_facts.c, hq/io/wants and the admin API. */
#include <string.h>

#include "common/io/rules/rule_file.h"
#include "hq/io/down/account_view.h"
#include "hq/io/streams.h"

#define ITEM_NODE (-2) /* of the rows: see ITEMS in account_view.sql */

static bool is_item_row(const struct account_view *v, int row)
{
	return row < v->end && pg_int(v->rows, row, VIEW_NODE) == ITEM_NODE;
}

bool account_view_has_item(const struct account_view *v, const struct hq_stream *but,
			   const char *item)
{
	for (int row = v->first; is_item_row(v, row); row++) {
		if (pg_int(v->rows, row, VIEW_MOVED) != holder_of(but->node, but->incarnation) &&
		    strcmp(pg_text(v->rows, row, VIEW_ITEM), item) == 0)
			return true;
	}
	return false;
}

/* Begin a lot's fact. Its first holders are the pool and the reader, so that a grant can move between them,
 * and the reader is never among the others. */
static void begin_lot(const struct account_view *v, const struct hq_stream *to,
		      const struct slice *s, struct item_fact *x)
{
	Trib__V1__HolderFact issuer;

	trib__v1__item_fact__init(&x->m);
	account_facts_holder(v->h, s->issuer, &issuer);
	x->m.lot = s->lot;
	x->m.unit = (Trib__V1__Unit)s->unit;
	x->m.issuer_store = issuer.store;
	x->m.terms = &x->terms;
	x->m.holders = x->list;
	x->m.n_holders = 2;
	account_facts_holder(v->h, 0, &x->holders[0]);
	account_facts_holder(v->h, to != NULL ? to->node : 0, &x->holders[1]);
	slice_put_terms(s, &x->terms);
	memcpy(x->item, s->item.id, sizeof(x->item));
	item_put(&x->terms, x->item, &s->item);
}

static struct item_fact *find_lot(const struct slice *s, size_t n, struct item_facts *all)
{
	for (size_t i = 0; i < n; i++) {
		if (all->lots[i].m.lot == s->lot && (int32_t)all->lots[i].m.unit == s->unit)
			return &all->lots[i];
	}
	return NULL;
}

static Trib__V1__HolderFact *find_holder(const struct hqd *h, int32_t holder, struct item_fact *x)
{
	const struct hq_stream *s = streams_of_holder(h, holder);
	Trib__V1__HolderFact f;

	account_facts_holder(h, holder_node(holder), &f);
	if (s != NULL && !s->is_active) {
		f.store = (char *)(uintptr_t)HOLDINGS_STRANDED;
		f.has_offline_since_ms = 1;
		f.offline_since_ms = s->last_seen_ms;
	}
	for (size_t i = 0; i < x->m.n_holders; i++) {
		if (strcmp(x->holders[i].store, f.store) == 0)
			return &x->holders[i];
	}
	if (x->m.n_holders < VIEW_ITEM_HOLDERS)
		x->holders[x->m.n_holders++] = f;
	else
		x->holders[VIEW_ITEM_HOLDERS - 1].store = (char *)(uintptr_t)"others";
	return &x->holders[x->m.n_holders - 1];
}

static void add(Trib__V1__HolderFact *f, int64_t principal, int64_t bonus)
{
	f->principal += principal;
	f->bonus += bonus;
}

/* List the holders that have some. */
static void end_lot(struct item_fact *x)
{
	size_t n = 0;

	for (size_t i = 0; i < x->m.n_holders; i++) {
		if (x->holders[i].principal + x->holders[i].bonus > 0)
			x->list[n++] = &x->holders[i];
	}
	x->m.n_holders = n;
}

void account_view_items(const struct account_view *v, const struct hq_stream *to,
			const struct holdings_move *moves, size_t n, Trib__V1__AccountFacts *f,
			struct item_facts *ret)
{
	struct item_fact *x;
	struct slice s;

	f->items = ret->list;
	f->n_items = 0;
	for (int row = v->first; is_item_row(v, row); row++) {
		account_view_slice(v, row, &s);
		x = find_lot(&s, f->n_items, ret);
		if (x == NULL && f->n_items == ACCOUNT_MAX_ITEM_LOTS)
			continue;
		if (x == NULL) {
			x = &ret->lots[f->n_items];
			begin_lot(v, to, &s, x);
			ret->list[f->n_items++] = &x->m;
		}
		add(find_holder(v->h, (int32_t)s.moved, x), s.principal, s.bonus);
	}
	for (size_t i = 0; i < n; i++) {
		x = find_lot(moves[i].slice, f->n_items, ret);
		if (x == NULL)
			continue;
		add(&x->holders[0], -moves[i].principal, -moves[i].bonus);
		add(&x->holders[1], moves[i].principal, moves[i].bonus);
	}
	for (size_t i = 0; i < f->n_items; i++)
		end_lot(&ret->lots[i]);
}
