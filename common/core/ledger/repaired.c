/* Posts what HQ writes off of a quarantined entry; called by fold_entry(). That entry posts all
 * that it says, so this one makes up for the part that no holding had.
 */
#include "common/core/ids.h"
#include "common/core/ledger/folding.h"
#include "common/core/money.h"

struct side {
	enum ledger_account account;
	int32_t party;
};

static int transfer(struct folding *f, struct side debit, struct side credit, enum ledger_unit unit,
		    int64_t amount)
{
	int r;

	if (amount < -AMOUNT_MAX || amount > AMOUNT_MAX)
		return fold_refuse(f, "what is written off is out of bounds");
	if (amount < 0)
		return transfer(f, credit, debit, unit, -amount);
	r = fold_debit(f, debit.account, unit, debit.party, 0, amount);
	return r < 0 ? r : fold_credit(f, credit.account, unit, credit.party, 0, amount);
}

static int fold_lack(struct folding *f, struct side bearer, const Trib__V1__SliceEffect *x)
{
	int32_t issuer;
	int r;

	if (x->unit == TRIB__V1__UNIT__UNIT_POINTS)
		return transfer(f, (struct side){ LEDGER_ISSUED, bearer.party },
				(struct side){ LEDGER_POINTS, 0 }, LEDGER_UNIT_POINTS,
				x->principal);
	if (x->unit == TRIB__V1__UNIT__UNIT_USES)
		return transfer(f, (struct side){ LEDGER_ISSUED, bearer.party },
				(struct side){ LEDGER_USES, 0 }, LEDGER_UNIT_USES, x->principal);
	issuer = lot_issuer(x->lot);
	r = transfer(f, bearer, (struct side){ LEDGER_PRINCIPAL, issuer }, LEDGER_UNIT_MONEY,
		     x->principal);
	if (r < 0)
		return r;
	return transfer(f, (struct side){ LEDGER_ISSUED, issuer },
			(struct side){ LEDGER_BONUS, issuer }, LEDGER_UNIT_BONUS, x->bonus);
}

static int fold(struct folding *f)
{
	const Trib__V1__WriteOff *w = f->e->repaired->write_off;
	struct side bearer = { .party = f->e->repaired->node };
	int r;

	if (w == NULL || w->is_move)
		return 0;
	bearer.account = (enum ledger_account)w->ledger_account;
	r = fold_sale_stands(f, w->sale, w->refunded, bearer.account, bearer.party);
	for (size_t i = 0; i < w->n_lacks && r == 0; i++)
		r = fold_lack(f, bearer, w->lacks[i]);
	return r;
}

const struct entry_kind kind_repaired = { .fold = fold };
