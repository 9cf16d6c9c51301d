/* Prices sales and top-ups again, by the version of the rules that they name; called by
 * ingest_entry.c (G13, G14, G19). */
#include <assert.h>

#include "common/core/till/top_up_limits.h"
#include "hq/core/ingest_private.h"

/* Summer time, or a new time zone, moves a store's own time by less than this. */
#define SLACK_S (26 * 3600)

void ingest_set_rules(struct ingest *g, ingest_rules_finder *find, void *ctx)
{
	g->find_rules = find;
	g->rules_ctx = ctx;
}

void ingest_set_rules_used(struct ingest *g, uint32_t stream, const struct rules_used *used)
{
	g->streams[stream].rules = *used;
}

uint64_t ingest_lacking_rules(const struct ingest *g)
{
	return g->lacking_rules;
}

/* Why the store cannot have had that version in force for this entry; NULL: it can. */
static const char *version_fault(const struct ingest *g, const struct cursor_row *c,
				 const Trib__V1__Entry *e, const struct ingest_rules *named)
{
	int64_t local_s = e->wall_ms / 1000 + e->utc_offset_min * INT64_C(60);
	struct ingest_rules newest;

	if (named->state == RULES_NOT_SENT)
		return "the entry names a rule set that was never sent to its store";
	if (e->rules_version != 0 && e->rules_version < c->rules.lowest)
		return "the entry names a rule set that its store no longer had";
	if (named->starts_s != 0 && local_s < named->starts_s - SLACK_S)
		return "the entry names a rule set whose time had not come";
	if (e->rules_version >= c->rules.newest)
		return NULL;
	newest = g->find_rules(g->rules_ctx, c->stream, c->rules.newest);
	if (local_s < newest.starts_s + SLACK_S && newest.starts_s != 0)
		return NULL; /* its clock was turned back */
	return "the entry names a rule set that its store no longer had";
}

static void note_first(struct rules_note *note, const Trib__V1__Entry *e)
{
	if (note->seq == 0)
		*note = (struct rules_note){ .seq = e->seq, .version = e->rules_version };
}

/* An offline store may not know that an account has no member, so the limit is that of a member. */
static bool allows(const Trib__V1__AccountType *type, const Trib__V1__Entry *e)
{
	return e->top_up->paid <= limits_of(type, true).top_up_max;
}

/* Judge a top-up's amount (G19). False: it is above its limit. */
static bool judge_amount(struct ingest *g, const Trib__V1__RuleSet *rules, const Trib__V1__Entry *e)
{
	for (size_t i = 0; rules != NULL && i < rules->n_account_types; i++)
		g->is_typed |= !allows(rules->account_types[i], e);
	return allows(rules_account_type(rules, top_up_account_type(e)), e);
}

bool ingest_price(struct ingest *g, struct cursor_row *c, const Trib__V1__Entry *e,
		  const char **ret_reason, const char **ret_detail)
{
	char why[REPRICE_WHY_BYTES];
	struct ingest_rules named;
	const char *fault;

	if (g->find_rules == NULL || !reprice_is_needed(e))
		return true;
	named = g->find_rules(g->rules_ctx, c->stream, e->rules_version);
	fault = version_fault(g, c, e, &named);
	if (fault != NULL) {
		*ret_reason = "wrong_rules";
		*ret_detail = fault;
		return true;
	}
	if (named.state == RULES_NOT_LOADED) {
		g->lacking_rules = e->rules_version;
		return false;
	}
	if (c->rules.newest < e->rules_version)
		c->rules.newest = e->rules_version;
	if (c->rules.lowest < e->rules_version && named.starts_s == 0)
		c->rules.lowest = e->rules_version;
	if (named.is_replaced)
		note_first(&c->replaced, e);
	if (!e->has_rules_version)
		named.by.rules = NULL; /* without rules nothing is given */
	if (named.state == RULES_LOST) {
		note_first(&c->unpriced, e);
	} else if (!reprice_agrees(&named.by, e, &g->now->arena, why)) {
		*ret_reason = "mispriced";
		*ret_detail = arena_strdup(&g->now->arena, why);
		assert(*ret_detail != NULL); /* ARENA_RESERVE leaves space for it */
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP &&
		   e->seq > g->streams[c->stream].hold.accepted_seq &&
		   !judge_amount(g, named.by.rules, e)) {
		*ret_reason = "above_limit";
		*ret_detail = "above_top_up_max";
	}
	return true;
}
