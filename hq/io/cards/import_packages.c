/* Imports one page of the old system's packages (import.h). Each becomes an entry `issued` with one lot for
 * the uses that are left. The decision's `request` is the old system's id of the package. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/items.h"
#include "common/core/till/package.h"
#include "common/io/xalloc.h"
#include "hq/core/takeover.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/cards/import.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/tier_review.h"

struct import {
	struct card_job job;
	struct import_page *page;
	uint8_t old_keys[IMPORT_PAGE][ACCOUNT_ID_BYTES];
	json_t *answers;
	struct import_sums sums;
};

enum { /* the columns of trib.find_taken_packages() */
	STORE,
	STORE_CODE,
	CARD,
	ACCOUNT,
	IS_WAITING,
	IS_SENT_BACK,
	TAKEN_ITEM,
	TAKEN_USES,
	TAKEN_PRINCIPAL,
	TAKEN_LAST_DAY
};

struct row {
	const struct import_package *of;
	const PGresult *rows;
	int at;
	const Trib__V1__Package *rule; /* NULL: the rules in force have none */
	struct takeover_lot lot; /* 0 unless it has uses left */
};

/* Find a package by its id, or by a name that only it has. */
static const Trib__V1__Package *find_rule(const Trib__V1__RuleSet *rules, const char *name)
{
	const Trib__V1__Package *by_id = package_find(rules, name), *found = NULL;
	unsigned n = 0;

	for (size_t i = 0; by_id == NULL && rules != NULL && i < rules->n_packages; i++) {
		if (strcmp(rules->packages[i]->name, name) == 0 && n++ == 0)
			found = rules->packages[i];
	}
	return n == 1 ? found : by_id;
}

static bool is_same(const struct row *r)
{
	int64_t last_day = pg_null(r->rows, r->at, TAKEN_LAST_DAY) ?
				   IMPORT_NO_DAY :
				   pg_int(r->rows, r->at, TAKEN_LAST_DAY);

	return r->of->uses_left == pg_int(r->rows, r->at, TAKEN_USES) &&
	       r->lot.principal == pg_int(r->rows, r->at, TAKEN_PRINCIPAL) &&
	       r->of->last_day == last_day &&
	       (r->rule == NULL || strcmp(r->rule->id, pg_text(r->rows, r->at, TAKEN_ITEM)) == 0);
}

static struct takeover_step step_of(const struct import_page *p, const struct row *r)
{
	struct takeover_package x = {
		.card = TAKEOVER_HERE,
		.is_taken = !pg_null(r->rows, r->at, TAKEN_ITEM),
		.is_due = p->store == NULL ||
			  strcmp(p->store, pg_text(r->rows, r->at, STORE_CODE)) == 0,
		.is_same = is_same(r),
		.has_uses = r->of->uses_left > 0,
	};

	if (pg_null(r->rows, r->at, STORE))
		x.card = TAKEOVER_NEW;
	else if (r->of->store == NULL && pg_bool(r->rows, r->at, IS_SENT_BACK))
		x.card = TAKEOVER_BACK;
	else if (r->of->store == NULL && pg_bool(r->rows, r->at, IS_WAITING))
		x.card = TAKEOVER_WAITING;
	return takeover_decide_package(&x);
}

/* Why a row that the books could take is refused; NULL: it is not. */
static const char *fault_of(const struct import *m, const struct row *r,
			    const struct takeover_step *step)
{
	if (r->of->uses_left > r->of->uses)
		return "uses_left_above_uses";
	for (int k = 0; k < r->at && r->of->uses_left > 0; k++) {
		if (memcmp(m->old_keys[k], m->old_keys[r->at], ACCOUNT_ID_BYTES) == 0 &&
		    strcmp(m->page->packages[k].ref, r->of->ref) == 0 &&
		    m->page->packages[k].uses_left > 0)
			return "twice";
	}
	if (step->why != NULL || r->of->uses_left == 0 || !pg_null(r->rows, r->at, TAKEN_ITEM))
		return step->why; /* the rules may have changed since it was taken over */
	if (r->rule == NULL)
		return "unknown_package";
	return NULL;
}

static void add_entry(const struct import_page *p, const struct row *r, struct card_batch *b)
{
	const struct lot_item item = { .per_use = r->lot.per_use,
				       .last_day = r->of->last_day != IMPORT_NO_DAY ?
							   r->of->last_day :
							   LOT_NEVER };
	Trib__V1__SliceEffect effect = TRIB__V1__SLICE_EFFECT__INIT, *list[] = { &effect };
	Trib__V1__LotTerms terms = TRIB__V1__LOT_TERMS__INIT;
	Trib__V1__Issued body = TRIB__V1__ISSUED__INIT;
	uint8_t account[ACCOUNT_ID_BYTES], card[ACCOUNT_ID_BYTES];
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	if (pg_uuid(r->rows, r->at, ACCOUNT, account) < 0 ||
	    pg_uuid(r->rows, r->at, CARD, card) < 0)
		abort(); /* the card was taken over, and the columns have that type */
	cards_begin_entry(b, account, &d, &e);
	cards_set_id(&e.has_card, &e.card, card);
	d.request = (char *)(uintptr_t)r->of->ref;
	d.by = (char *)(uintptr_t)p->by;
	d.reason = (char *)(uintptr_t)p->reason;
	b->store = terms.issuer = body.store = (int32_t)pg_int(r->rows, r->at, STORE);
	effect.unit = TRIB__V1__UNIT__UNIT_VALUE;
	effect.lot = lot_id(body.store, 0, d.no);
	effect.principal = terms.principal = r->lot.principal;
	effect.bonus = terms.bonus = r->lot.bonus;
	effect.has_bonus = terms.has_bonus = r->lot.bonus > 0;
	effect.terms = &terms;
	terms.has_issued_ms = 1;
	terms.issued_ms = d.at_ms;
	item_put(&terms, r->rule->id, &item);
	e.n_effects = 1;
	e.effects = list;
	e.body_case = TRIB__V1__ENTRY__BODY_ISSUED;
	e.issued = &body;
	(void)cards_add_entry(b, &e);
}

/* Find or add the object of the row's store and package. */
static json_t *group_of(json_t *list, const struct row *r)
{
	json_t *name = json_pack("{s:s, s:s}", "store", pg_text(r->rows, r->at, STORE_CODE),
				 "package", r->rule->id),
	       *group;
	size_t i;

	json_array_foreach(list, i, group)
	{
		if (json_equal(json_object_get(group, "store"), json_object_get(name, "store")) &&
		    json_equal(json_object_get(group, "package"),
			       json_object_get(name, "package"))) {
			json_decref(name);
			return group;
		}
	}
	sqljson_append(list, name);
	return name;
}

static json_int_t number_of(const json_t *group, const char *name)
{
	return json_integer_value(json_object_get(group, name));
}

static void add_to_sums(struct import_sums *sums, const struct row *r)
{
	json_t *sum = group_of(sums->packages, r), *most = group_of(sums->largest_packages, r);

	sqljson_set(sum, json_pack("{s:I, s:I, s:I}", "count", number_of(sum, "count") + 1, "uses",
				   number_of(sum, "uses") + r->of->uses_left, "principal",
				   number_of(sum, "principal") + r->lot.principal));
	if (number_of(most, "largest") <= r->lot.principal)
		sqljson_set(most, json_pack("{s:I}", "largest", (json_int_t)r->lot.principal));
}

static json_t *answer_of(const struct row *r, const char *state)
{
	bool is_taken = !pg_null(r->rows, r->at, TAKEN_ITEM);
	const char *id = is_taken ? pg_text(r->rows, r->at, TAKEN_ITEM) : NULL;
	json_t *answer = json_pack(
		"{s:s, s:s*, s:s*, s:{s:I, s:I, s:I}}", "state", state, "store",
		pg_null(r->rows, r->at, STORE) ? NULL : pg_text(r->rows, r->at, STORE_CODE),
		"package", r->rule != NULL ? r->rule->id : id, "remainder", "uses",
		(json_int_t)r->of->uses_left, "principal", (json_int_t)r->lot.principal, "bonus",
		(json_int_t)r->lot.bonus);

	if (is_taken)
		sqljson_set(answer,
			    json_pack("{s:{s:I, s:I}}", "imported", "uses",
				      (json_int_t)pg_int(r->rows, r->at, TAKEN_USES), "principal",
				      (json_int_t)pg_int(r->rows, r->at, TAKEN_PRINCIPAL)));
	return answer;
}

static json_t *take_row(struct import *m, const PGresult *rows, int i, struct card_batch *b)
{
	const struct import_package *of = &m->page->packages[i];
	struct row r = { .of = of,
			 .rows = rows,
			 .at = i,
			 .rule = find_rule(tier_review_rules(b->h), of->package) };
	struct takeover_step step;
	const char *why;

	if (of->uses_left > 0 && of->uses_left <= of->uses)
		r.lot = takeover_remainder(of->paid, of->uses, of->uses_left,
					   r.rule != NULL ? r.rule->list : 0);
	step = step_of(m->page, &r);
	why = fault_of(m, &r, &step);
	if (why != NULL)
		return json_pack("{s:s, s:s}", "state", "refused", "why", why);
	if (step.has_entry && !m->page->is_dry_run) {
		add_entry(m->page, &r, b);
		add_to_sums(&m->sums, &r);
	}
	return answer_of(&r, step.state);
}

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	struct import *m = ctx;

	for (int i = 0; i < PQntuples(rows); i++)
		sqljson_append(m->answers, take_row(m, rows, i, b));
	if (m->page->permit != NULL && !m->page->is_dry_run && b->err == 0)
		b->err = m->page->permit(m->page, &m->sums);
}

static void on_done(void *ctx, int err, const char *message)
{
	struct import *m = ctx;

	m->page->done(m->page, err, message, err == 0 ? json_incref(m->answers) : NULL);
	json_decref(m->answers);
	json_decref(m->sums.packages);
	json_decref(m->sums.largest_packages);
	free(m);
}

void import_packages(struct hqd *h, struct import_page *p)
{
	struct import *m = xcalloc(1, sizeof(*m));

	m->page = p;
	m->answers = json_array();
	m->sums.packages = json_array();
	m->sums.largest_packages = json_array();
	m->job = (struct card_job){ .sql = "SELECT * FROM trib.find_taken_packages($1::jsonb)",
				    .param = json_array(),
				    .decide = decide,
				    .is_bulk = true,
				    .done = on_done,
				    .ctx = m };
	for (size_t i = 0; i < p->n; i++) {
		const struct import_package *r = &p->packages[i];
		uint8_t card[ACCOUNT_ID_BYTES];

		account_id(h->account_key, r->card_no, strlen(r->card_no), card);
		cards_old_key(h, r->card_no, m->old_keys[i]);
		sqljson_append(m->job.param,
			       json_pack("{s:i, s:o, s:o, s:s, s:s*}", "n", (int)i, "card",
					 sqljson_uuid(card), "key", sqljson_uuid(m->old_keys[i]),
					 "ref", r->ref, "code", r->store));
	}
	cards_submit(h, &m->job);
}
