/* Posts reversals to the books, by the undone kind's own function; called by fold_entry(). */
#include "common/core/ledger/folding.h"

#include "common/core/ids.h"

static int fold(struct folding *f)
{
	const Trib__V1__Reversal *b = f->e->reversal;
	const struct entry_kind *undone = kind_undone(b);

	if (b->of_seq < 1 || b->of_seq > LOT_SEQ_MAX || b->of_incarnation > INCARNATION_MAX)
		return fold_refuse(f, "the undone entry's number is out of bounds");
	if (!fold_is_earlier(f, b->of_incarnation, b->of_seq))
		return fold_refuse(f, "the undone entry is later than its reversal");
	if (undone == NULL)
		return fold_refuse(f, "the reversal has nothing to reverse");
	f->is_undo = true;
	f->at_incarnation = b->of_incarnation;
	f->at_seq = b->of_seq;
	return undone->fold(f);
}

static int64_t amount(const Trib__V1__Entry *e)
{
	const struct entry_kind *undone = kind_undone(e->reversal);

	return undone != NULL && undone->amount != NULL ? undone->amount(e) : 0;
}

const struct entry_kind kind_reversal = {
	.is_from_store = true,
	.moves_value = true,
	.amount = amount,
	.fold = fold,
};
