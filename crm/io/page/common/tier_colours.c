#include "crm/io/page/common/tier_colours.h"

#include <string.h>

#include "crm/io/page/common/offers.h"

#define N_COLOURS (sizeof(colours) / sizeof(colours[0]))

/* A later row counts before an earlier one, because 白金 and 黑金 are not gold. */
static const struct {
	const char *class, *words[4];
} colours[] = {
	{ "silver", { "silver", "银" } },
	{ "gold", { "gold", "金" } },
	{ "platinum", { "platinum", "铂", "白金" } },
	{ "diamond", { "diamond", "钻" } },
	{ "black", { "black", "黑" } },
	{ "bronze", { "bronze", "铜" } },
};

/* N_COLOURS: the tier's names have no such word. Members see the name, so the id counts only after it. */
static size_t find_named(const struct offer_reader *m, const char *tier)
{
	const char *names[] = { rule_file_name(m->rules->file, "tier", tier, true), tier };

	for (size_t n = 0; n < 2; n++) {
		for (size_t i = N_COLOURS; i-- > 0;) {
			for (const char *const *word = colours[i].words; *word != NULL; word++) {
				if (strcasestr(names[n], *word) != NULL)
					return i;
			}
		}
	}
	return N_COLOURS;
}

const char *tier_colour(const struct page_request *r, const char *tier)
{
	struct offer_reader m = offers_reader(r);
	const Trib__V1__RuleSet *set = m.rules->file->set;
	size_t named = find_named(&m, tier), n_below = 0;
	bool is_taken[N_COLOURS + 1] = { false }, is_below = true;

	if (named < N_COLOURS)
		return colours[named].class;
	for (size_t i = 0; i < set->n_tiers; i++) {
		named = find_named(&m, set->tiers[i]->name);
		is_taken[named] = true;
		is_below &= strcmp(set->tiers[i]->name, tier) != 0;
		n_below += is_below && named == N_COLOURS;
	}
	for (size_t i = 0; i < N_COLOURS; i++) {
		if (!is_taken[i] && n_below-- == 0)
			return colours[i].class;
	}
	return "gold";
}
