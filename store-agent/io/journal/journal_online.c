/* Finds out whether a lane for `online` has already used a gateway's payment (CR29); called by journal_command.c.
 *
 * It reads only orders whose numbers the payment can have. A new host has the names of all earlier orders (P1), but
 * would have to wait for its whole history to search by `payment_ref`. */
#include <stdio.h>
#include <string.h>

#include "common/core/till/membership_plan.h"
#include "store-agent/io/journal/journal_internal.h"

struct search {
	const char *payment_ref;
	bool is_found;
};

static bool on_sale(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	struct search *x = ctx;

	(void)at;
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_SALE && e->sale->n_tenders == 1) {
		const char *ref = e->sale->tenders[0]->payment_ref;

		x->is_found |= ref != NULL && strcmp(ref, x->payment_ref) == 0;
	}
	trib__v1__entry__free_unpacked(e, NULL);
	return false;
}

/* Whether the payment has made a sale under the stem of this number, alone or with a digit (RN2). */
static bool is_used_in_cycle(struct journal *j, const char *order_no, const char *payment_ref)
{
	struct search x = { .payment_ref = payment_ref };

	for (int digit = 0; digit <= 9; digit++) {
		char other[RENEWAL_STEM_BYTES + 2];
		struct agent_record r;

		snprintf(other, sizeof(other), "%.*s%c", RENEWAL_STEM_BYTES, order_no,
			 digit > 0 ? '0' + digit : '\0');
		if (journal_find_order(j, AGENT_VERB_SALE, other, &r) && r.status == 201)
			journal_each_entry(j, r.seq, r.seq, on_sale, &x);
	}
	return x.is_found;
}

bool journal_is_payment_used(struct journal *j, const struct agent_command *c)
{
	struct agent_record r;

	if (c->verb == AGENT_VERB_TOP_UP)
		return journal_find_order(j, AGENT_VERB_SALE, c->order_no, &r);
	if (c->verb != AGENT_VERB_SALE || c->sale.tenders[0].payment_ref == NULL)
		return false;
	if (c->order_no[0] == 'R' && strlen(c->order_no) >= RENEWAL_STEM_BYTES)
		return is_used_in_cycle(j, c->order_no, c->sale.tenders[0].payment_ref);
	return journal_find_order(j, AGENT_VERB_TOP_UP, c->order_no, &r);
}
