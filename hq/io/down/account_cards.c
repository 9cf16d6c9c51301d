/* Reads what was decided about an account's cards. Called by account_facts.c and hq/io/wants. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/pg/sqltext.h"
#include "hq/io/down/account_view.h"

/* The lines are those of trib.card_lines(). */
static void read_cards(const char *line, struct card_facts *ret)
{
	trib__v1__card_facts__init(&ret->m);
	ret->m.cards = ret->list;
	for (size_t i = 0; *line != '\0' && i < CARDS_MAX; i++) {
		Trib__V1__CardFact *c = ret->list[ret->m.n_cards++] = &ret->cards[i];
		size_t len;
		char *end;

		trib__v1__card_fact__init(c);
		(void)!sodium_hex2bin(ret->ids[i], ACCOUNT_ID_BYTES, line, 2 * ACCOUNT_ID_BYTES,
				      NULL, NULL, NULL);
		c->card = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, ret->ids[i] };
		c->state = (uint32_t)strtoul(line + 2 * ACCOUNT_ID_BYTES, &end, 10);
		c->no = strtoull(end, &end, 10);
		len = strcspn(++end, "\n");
		c->masked = ret->masked[i];
		snprintf(c->masked, sizeof(ret->masked[i]), "%.*s", (int)len, end);
		line = end + len + (end[len] != '\0');
	}
}

static bool is_usable(const struct account_view *v, const struct card_facts *all,
		      const uint8_t *card)
{
	bool has_active = all->m.n_cards == 0 || card == NULL;

	for (size_t i = 0; card != NULL && i < all->m.n_cards; i++) {
		if (all->cards[i].state == CARD_ACTIVE)
			has_active = true;
		else if (memcmp(all->ids[i], card, ACCOUNT_ID_BYTES) == 0)
			return false;
	}
	return has_active && pg_null(v->rows, v->first, VIEW_MERGED_INTO) &&
	       !pg_bool(v->rows, v->first, VIEW_IS_SENT_BACK);
}

void account_view_cards(const struct account_view *v, Trib__V1__AccountFacts *f,
			struct card_facts *ret)
{
	Trib__V1__CardFacts *m = &ret->m;
	const PGresult *r = v->rows;

	if (pg_null(r, v->first, VIEW_CARDS))
		return;
	read_cards(pg_text(r, v->first, VIEW_CARDS), ret);
	f->cards = m;
	m->status = f->status;
	if (f->status == ACCOUNT_ACTIVE && !is_usable(v, ret, f->account.data))
		f->status = ACCOUNT_BLOCKED; /* an older store knows only the first card */
	m->has_merged_into = pg_uuid(r, v->first, VIEW_MERGED_INTO, ret->merged_into) == 0;
	m->merged_into = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, ret->merged_into };
	m->pin_no = (uint64_t)pg_int(r, v->first, VIEW_PIN_NO);
	m->has_pin_no = m->pin_no != 0;
	m->has_needs_pin = m->needs_pin = pg_bool(r, v->first, VIEW_NEEDS_PIN);
	m->has_is_sent_back = m->is_sent_back = pg_bool(r, v->first, VIEW_IS_SENT_BACK);
	m->unproven_ms = pg_int(r, v->first, VIEW_UNPROVEN_MS);
	m->has_unproven_ms = m->unproven_ms != 0;
	if (!pg_null(r, v->first, VIEW_OLD_SYSTEM_CODE))
		m->old_system = PQgetvalue(r, v->first, VIEW_OLD_SYSTEM_CODE);
}

bool account_view_serves(const struct account_view *v, const uint8_t *id, const uint8_t *card)
{
	static struct card_facts all;
	uint8_t found[ACCOUNT_ID_BYTES];

	read_cards(pg_text(v->rows, v->first, VIEW_CARDS), &all);
	return pg_uuid(v->rows, v->first, VIEW_ACCOUNT, found) == 0 &&
	       memcmp(found, id, sizeof(found)) == 0 && is_usable(v, &all, card);
}
