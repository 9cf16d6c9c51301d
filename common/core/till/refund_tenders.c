#include "common/core/till/refund_tenders.h"

#include <string.h>

#include "common/core/ledger/fold.h"
#include "common/core/pricing/share.h"

static bool has_type(const Trib__V1__Tender *t, const char *type)
{
	return type == NULL || tender_parse(t->type) == tender_parse(type);
}

void refund_tenders_add(const Trib__V1__Sale *sale, const char *type, int64_t amount,
			struct tenders_back *back)
{
	for (int is_card = 0; is_card <= 1; is_card++) {
		for (size_t i = 0; i < sale->n_tenders; i++) {
			const Trib__V1__Tender *t = sale->tenders[i];
			int64_t part = least(amount, t->amount - back->fen[i]);

			if (has_type(t, TENDER_STORED_VALUE) != is_card || !has_type(t, type))
				continue;
			back->fen[i] += part;
			amount -= part;
		}
	}
}

struct tenders_back refund_tenders_so_far(const struct receipt *of)
{
	const Trib__V1__Sale *sale = of->entry->sale;
	const Trib__V1__Returned *x = of->returned;
	struct tenders_back back = { 0 };
	int64_t rest = of->refunded;

	/* Another store may have written these figures, so they are clamped to what is possible. */
	for (size_t i = 0; x != NULL && i < x->n_tenders && i < sale->n_tenders; i++) {
		back.fen[i] = least(most(x->tenders[i], 0), least(sale->tenders[i]->amount, rest));
		rest -= back.fen[i];
	}
	refund_tenders_add(sale, NULL, rest, &back);
	return back;
}

int64_t refund_tenders_left(const Trib__V1__Sale *sale, const struct tenders_back *back,
			    const char *type)
{
	int64_t left = 0;

	for (size_t i = 0; i < sale->n_tenders; i++) {
		if (has_type(sale->tenders[i], type))
			left += sale->tenders[i]->amount - back->fen[i];
	}
	return left;
}

static int record(const Trib__V1__Sale *sale, const struct tenders_back *back, struct arena *a,
		  Trib__V1__Returned **x)
{
	static const Trib__V1__Returned empty = TRIB__V1__RETURNED__INIT;
	struct tenders_back usual = { 0 };
	int64_t sum = 0;

	for (size_t i = 0; i < sale->n_tenders; i++)
		sum += back->fen[i];
	refund_tenders_add(sale, NULL, sum, &usual);
	if (memcmp(&usual, back, sizeof(usual)) == 0)
		return 0;
	if (*x == NULL)
		*x = arena_memdup(a, &empty, sizeof(empty));
	if (*x == NULL)
		return ERR_FULL;
	(*x)->n_tenders = sale->n_tenders;
	(*x)->tenders = arena_memdup(a, back->fen, sale->n_tenders * sizeof(back->fen[0]));
	return (*x)->tenders != NULL ? 0 : ERR_FULL;
}

int refund_tenders_record(const struct receipt *of, const struct tenders_back *before,
			  const struct tenders_back *after, struct arena *a, Trib__V1__Refund *body)
{
	int r = record(of->entry->sale, before, a, &body->returned_before);

	return r < 0 ? r : record(of->entry->sale, after, a, &body->returned);
}
