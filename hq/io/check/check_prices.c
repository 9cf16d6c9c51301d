/* Prices booked sales and top-ups again, by the rules that HQ signed. Called by check_journal.c. */
#include <inttypes.h>

#include "common/core/till/reprice.h"
#include "hq/io/check/check_run.h"

static ProtobufCBinaryData bytes_of(const struct pgcursor *rows, int col)
{
	ProtobufCBinaryData b;

	b.data = (uint8_t *)(uintptr_t)pgc_bytes(rows, col, &b.len);
	return b;
}

/* Put a version into the history, or else into p. */
static int read_version(struct check_run *c, struct published_rules *p, char *err)
{
	struct rule_version v = { 0 };
	struct pgcursor rows;
	int r = ERR_NOT_FOUND;

	c->n_rules_read++;
	pgcursor_open(&rows, c->conn, "rules",
		      "SELECT signed, coalesce(trib.rule_source(parts), '') FROM trib.rule_set"
		      " WHERE version = %" PRIu64,
		      p->version);
	if (pgcursor_next(&rows))
		r = rule_sets_compile(p->version, bytes_of(&rows, 0), bytes_of(&rows, 1), c->hq_key,
				      &v, err);
	if (r == 0 &&
	    !rule_history_add(c->rule_history, &v, bytes_of(&rows, 1).data, bytes_of(&rows, 1).len))
		rule_sets_keep(&c->rule_sets, p, &v, 0);
	rule_version_finish(&v);
	pgcursor_close(&rows);
	if (r == ERR_FULL)
		pg_die(NULL, "memory");
	return r;
}

/* Whether users were notified that entries of this version are booked without being priced
 * again. */
static bool is_known_as_lost(struct check_run *c, uint64_t version)
{
	struct pgcursor rows;
	bool is_known;

	pgcursor_open(&rows, c->conn, "lost",
		      "SELECT 1 FROM trib.exception WHERE kind = 'rules_unknown'"
		      " AND evidence->>'rules_version' = '%" PRIu64 "'",
		      version);
	is_known = pgcursor_next(&rows);
	pgcursor_close(&rows);
	return is_known;
}

/* A lost version is reported once. */
const struct rule_version *check_find_rules(struct check_run *c, uint64_t version, bool is_to_price)
{
	const struct rule_version *known = rule_history_find(c->rule_history, version, is_to_price);
	char err[RULES_ERROR_BYTES] = "nothing";
	struct published_rules *p;
	struct rule_version base;

	if (known != NULL)
		return known;
	p = rule_sets_add(&c->rule_sets, &(struct published_rules){ .version = version });
	p->used = ++c->rule_sets.uses;
	if (p->compiled.set != NULL || p->is_lost)
		return p->is_lost ? NULL : &p->compiled;
	(void)growing_at(&c->rule_versions, &version);
	if (version == 0) {
		rule_version_init_base(&base);
		rule_sets_keep(&c->rule_sets, p, &base, 0);
	} else if (read_version(c, p, err) < 0) {
		p->is_lost = true;
		if (!is_known_as_lost(c, version))
			check_differ(c, "rules", "the rule set that booked entries name", err,
				     "version %" PRIu64, version);
		return NULL;
	}
	return p->compiled.set != NULL ? &p->compiled :
					 rule_history_find(c->rule_history, version, is_to_price);
}

void check_rule_versions(struct check_run *c)
{
	for (size_t i = 0; i < growing_n(&c->rule_versions); i++)
		(void)check_find_rules(c, *(const uint64_t *)growing_row(&c->rule_versions, i),
				       false);
}

static const struct check_incarnation *
priced_by(struct check_run *c, const struct check_incarnation *i, const Trib__V1__Entry *e)
{
	const struct check_incarnation *first =
		e->late_of != NULL ? check_find_incarnation(c, i->store, e->late_of->incarnation) :
				     NULL;

	return first != NULL ? first : i;
}

void check_price(struct check_run *c, const struct check_incarnation *i, const Trib__V1__Entry *e)
{
	const struct check_incarnation *of = priced_by(c, i, e);
	struct reprice_by by = { .store = of->code,
				 .region = of->region,
				 .moved_to = of->moved_to,
				 .n_moves = of->n_moves };
	char why[REPRICE_WHY_BYTES];

	if (!reprice_is_needed(e))
		return;
	if (e->has_rules_version) {
		const struct rule_version *v = check_find_rules(c, e->rules_version, true);

		if (v == NULL)
			return;
		by.rules = v->set;
		by.book = v->book;
	}
	if (!reprice_agrees(&by, e, &c->arena, why))
		check_differ(c, "price", "what the rules give", why,
			     "store %s, incarnation %u, entry %" PRIu64, check_code(c, i->store),
			     i->incarnation, e->seq);
}
