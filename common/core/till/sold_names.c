#include "common/core/till/sold_names.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/till/catalog.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/package.h"
#include "common/core/till/store_prices.h"

#define NAME_MAX_BYTES 200
#define FRAMING_BYTES 12 /* a name's tags and lengths */
/* The rest is for the fields that an entry gets when it is written again. */
#define NAMED_MAX_BYTES (ENTRY_MAX_BYTES - 4096)

struct naming {
	struct arena *arena;
	size_t entry_bytes;
};

static Trib__V1__Name *make_name(struct naming *x, const char *zh, const char *en)
{
	Trib__V1__Name name = TRIB__V1__NAME__INIT;

	name.zh = (char *)(uintptr_t)zh;
	name.en = (char *)(uintptr_t)en;
	x->entry_bytes += strlen(zh) + (en != NULL ? strlen(en) : 0) + FRAMING_BYTES;
	return x->entry_bytes <= NAMED_MAX_BYTES ? arena_memdup(x->arena, &name, sizeof(name)) :
						   NULL;
}

static Trib__V1__Name *name_article(struct naming *x, const struct till_context *t, const char *sku)
{
	const struct article *article = catalog_find(t->catalog, t->store, sku);
	struct article local;

	if (article == NULL && store_prices_find_local(t, sku, &local) != NULL)
		article = &local;
	return article != NULL ? make_name(x, article->name, article->name_en) : NULL;
}

static Trib__V1__Name *name_item(struct naming *x, const struct till_context *t,
				 const Trib__V1__Entry *e)
{
	const Trib__V1__MembershipPlan *plan = NULL;
	const Trib__V1__Package *package = NULL;

	if (e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED)
		return name_article(x, t, e->points_redeemed->item);
	if (entry_membership(e) != NULL)
		plan = membership_plan_find(t, entry_membership(e)->plan);
	else if (entry_package(e) != NULL && t->rules != NULL)
		package = package_find(t->rules, entry_package(e)->terms->item);
	if (plan != NULL)
		return make_name(x, plan->name, NULL);
	return package != NULL ? make_name(x, package->name, NULL) : NULL;
}

void sold_names_add(const struct till_context *t, struct arena *a, Trib__V1__Entry *e)
{
	struct naming x = { a, trib__v1__entry__get_packed_size(e) };

	e->item_name = name_item(&x, t, e);
	for (size_t i = 0; e->body_case == TRIB__V1__ENTRY__BODY_SALE && i < e->sale->n_lines; i++)
		e->sale->lines[i]->name = name_article(&x, t, e->sale->lines[i]->sku);
}

bool sold_name_is_valid(const Trib__V1__Name *name)
{
	return name != NULL && text_is_valid(name->zh, NAME_MAX_BYTES) &&
	       (name->en == NULL || text_is_valid(name->en, NAME_MAX_BYTES));
}
