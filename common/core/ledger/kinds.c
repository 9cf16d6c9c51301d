#include "common/core/ledger/kinds.h"

/* Indexed by the body's number. */
static const struct {
	const char *name;
	const struct entry_kind *kind;
} kinds[] = {
#define X(NUMBER, name) [TRIB__V1__ENTRY__BODY_##NUMBER] = { #name, &kind_##name },
	KINDS(X)
#undef X
};
#define N_NUMBERS (sizeof(kinds) / sizeof(kinds[0]))

/* ---- kinds without functions of their own ---- */

const struct entry_kind kind_card_linked = { 0 };
const struct entry_kind kind_recall_refused = { .is_from_store = true };
const struct entry_kind kind_certificate_issued = { 0 };
const struct entry_kind kind_quarantined = { 0 };
const struct entry_kind kind_redated = { 0 };
const struct entry_kind kind_rule_set_published = { 0 };

/* ---- the table ---- */

const struct entry_kind *kind_find(int number)
{
	return number >= 0 && (size_t)number < N_NUMBERS ? kinds[number].kind : NULL;
}

int kind_number(const struct entry_kind *k)
{
	for (size_t i = 0; i < N_NUMBERS; i++) {
		if (kinds[i].kind == k)
			return (int)i;
	}
	return 0;
}

const struct entry_kind *kind_of(const Trib__V1__Entry *e)
{
	return kind_find((int)e->body_case); /* the oneof's case equals the body's field number */
}

const struct entry_kind *kind_undone(const Trib__V1__Reversal *r)
{
	for (size_t i = 0; i < N_NUMBERS; i++) {
		const struct entry_kind *k = kinds[i].kind;

		if (k != NULL && k->undo != NULL && k->undone_as == (int)r->what_case)
			return k;
	}
	return NULL;
}

enum order_verb kind_ends(const Trib__V1__Entry *e)
{
	const struct entry_kind *k = kind_of(e);

	if (k != &kind_reversal)
		return k != NULL ? k->ends : ORDER_NONE;
	k = kind_undone(e->reversal);
	return k != NULL ? k->verb : ORDER_NONE;
}

enum order_verb kind_record_verb(const struct entry_kind *k)
{
	if (k == &kind_stock)
		return ORDER_STOCK;
	return k != NULL ? k->verb : ORDER_NONE;
}

bool order_verb_is_known(uint32_t verb)
{
	for (size_t i = 0; i < N_NUMBERS; i++) {
		if (verb != ORDER_NONE && kind_record_verb(kinds[i].kind) == verb)
			return true;
	}
	return false;
}

size_t kinds_from_stores(uint32_t ret[ENTRY_KINDS_MAX])
{
	size_t n = 0;

	for (uint32_t i = 0; i < N_NUMBERS && n < ENTRY_KINDS_MAX; i++) {
		if (kinds[i].kind != NULL && kinds[i].kind->is_from_store)
			ret[n++] = i;
	}
	return n;
}

/* ---- names ---- */

const char *entry_kind_name(int number)
{
	return kind_find(number) != NULL ? kinds[number].name : "unknown";
}

static const char *name_among(const struct entry_kind *k, enum total_kind total)
{
	const struct kind_total *all[] = { &k->total, &k->other_total, &k->undone_total,
					   &k->undone_other_total };

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
		if (all[i]->number == total)
			return all[i]->name;
	}
	return NULL;
}

const char *total_kind_name(enum total_kind total)
{
	for (size_t i = 0; i < N_NUMBERS; i++) {
		const char *name = kinds[i].kind != NULL ? name_among(kinds[i].kind, total) : NULL;

		if (name != NULL)
			return name;
	}
	return "unknown";
}
