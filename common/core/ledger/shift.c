#include "common/core/ledger/shift.h"

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/folding.h"

bool entry_payment(const Trib__V1__Entry *e, size_t i, struct payment *ret)
{
	const Trib__V1__Refund *refund = entry_refund(e);
	const Trib__V1__RefundTopUp *top_up_refund = entry_refund_top_up(e);
	int64_t sign = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? -1 : 1;
	const Trib__V1__Tender *t;

	if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP && i == 0) {
		*ret = (struct payment){ PAYMENT_TOP_UP, tender_parse(e->top_up->tender),
					 e->top_up->paid, e->top_up->payment_ref, false };
		return true;
	}
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE && i < e->sale->n_tenders) {
		t = e->sale->tenders[i];
		*ret = (struct payment){ PAYMENT_SALE, tender_parse(t->type), t->amount,
					 t->payment_ref, false };
		return true;
	}
	if (refund != NULL && i < refund->n_paid_out)
		t = refund->paid_out[i];
	else if (top_up_refund != NULL && i == 0)
		t = top_up_refund->paid_out;
	else
		return false;
	*ret = (struct payment){ PAYMENT_REFUND, tender_parse(t->type), sign * t->amount,
				 t->payment_ref, t->is_to_payer };
	return true;
}

bool shift_add_cash(struct shift_cash *to, const Trib__V1__Entry *e)
{
	bool has_cash = false;
	struct payment p;

	for (size_t i = 0; entry_payment(e, i, &p); i++) {
		if (p.tender != TENDER_CASH || p.amount == 0)
			continue;
		has_cash = true;
		to->exact[p.kind] += p.amount;
	}
	return has_cash;
}

void shift_fold(struct shift *s, const Trib__V1__Entry *e)
{
	if (e->body_case != TRIB__V1__ENTRY__BODY_SHIFT) {
		(void)shift_add_cash(&s->cash, e);
		return;
	}
	switch ((int)e->shift->action) {
	case TRIB__V1__SHIFT_ACTION__SHIFT_OPEN:
		*s = (struct shift){ .seq = e->seq,
				     .lane = e->shift->lane,
				     .is_open = true,
				     .opening_float = e->shift->amount };
		break;
	case TRIB__V1__SHIFT_ACTION__SHIFT_CASH_IN:
		s->cash_in += e->shift->amount;
		break;
	case TRIB__V1__SHIFT_ACTION__SHIFT_CASH_OUT:
		s->cash_out += e->shift->amount;
		break;
	case TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE:
		s->is_open = false;
		break;
	}
}

int64_t shift_expected(const struct shift *s)
{
	const int64_t *exact = s->cash.exact;

	return s->opening_float + s->cash_in - s->cash_out + exact[PAYMENT_SALE] +
	       exact[PAYMENT_TOP_UP] - exact[PAYMENT_REFUND];
}

const char *shift_ref_fault(const Trib__V1__Entry *e)
{
	const Trib__V1__ShiftRef *r = e->in_shift;
	bool is_own = r->incarnation == e->incarnation && r->seq <= e->seq;
	/* A rewritten entry names the shift of its original, and a repaired host continues its shifts. */
	bool is_inherited = r->incarnation >= 1 && r->incarnation < e->incarnation;

	if (!(is_own || is_inherited) || r->seq < 1 || r->seq > LOT_SEQ_MAX)
		return "names a shift that its host has not opened";
	return NULL;
}

/* ---- the entry's kind (kinds.h) ---- */

static const char *fault(const Trib__V1__Entry *e)
{
	const Trib__V1__Shift *b = e->shift;
	const Trib__V1__ShiftRef *r = e->in_shift;

	if (r == NULL || b->action == TRIB__V1__SHIFT_ACTION__SHIFT_NONE ||
	    (b->action == TRIB__V1__SHIFT_ACTION__SHIFT_OPEN) !=
		    (r->incarnation == e->incarnation && r->seq == e->seq))
		return "names no shift or no action, or opens another entry's shift";
	if (b->amount < 0 || b->amount > SHIFT_AMOUNT_MAX || b->lane > INT32_MAX ||
	    (b->reason != NULL && !text_is_valid(b->reason, REASON_MAX)))
		return "a shift's amount, lane or reason is out of bounds";
	return e->has_account ? "a shift must name no account" : NULL;
}

/* It posts nothing. But HQ decodes it in SQL, field by field, so padding could stop the reports' worker. */
static int fold(struct folding *f)
{
	const Trib__V1__Entry *e = f->e;

	if (e->base.n_unknown_fields > 0 || e->shift->base.n_unknown_fields > 0 ||
	    (e->in_shift != NULL && e->in_shift->base.n_unknown_fields > 0))
		return fold_refuse(f, "a shift's entry has unknown fields");
	return 0;
}

const struct entry_kind kind_shift = { .is_from_store = true, .fault = fault, .fold = fold };
