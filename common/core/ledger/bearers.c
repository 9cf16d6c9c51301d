#include "common/core/ledger/bearers.h"

#include "common/core/money.h"

struct bearers bearers_of(const Trib__V1__LotTerms *t)
{
	return t != NULL ? (struct bearers){ t->hq_bears, t->issuer_bears } : (struct bearers){ 0 };
}

void bearers_put(Trib__V1__LotTerms *t, struct bearers b)
{
	t->hq_bears = b.hq;
	t->has_hq_bears = b.hq != 0;
	t->issuer_bears = b.issuer;
	t->has_issuer_bears = b.issuer != 0;
}

bool bearers_are_sound(const Trib__V1__LotTerms *t)
{
	struct bearers b = bearers_of(t);

	return !bearers_are_named(b) || (money_is_amount(t->bonus, 1) && b.hq >= 0 &&
					 b.issuer >= 0 && b.hq <= 100 * t->bonus - b.issuer);
}

struct borne bearers_bear(const Trib__V1__LotTerms *t, int64_t used)
{
	struct bearers b = bearers_of(t);
	struct borne x;

	if (!bearers_are_named(b) || money_mul_div(used, b.hq, 100 * t->bonus, &x.hq) < 0 ||
	    money_mul_div(used, b.issuer, 100 * t->bonus, &x.issuer) < 0)
		return (struct borne){ 0 };
	return x;
}
