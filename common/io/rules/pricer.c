#include "common/io/rules/pricer.h"

#include <assert.h>
#include <stdlib.h>

#define USUAL_DISCOUNTS 4096

struct pricer *pricer_create(const struct rule_file *rules)
{
	struct pricer *p = calloc(1, sizeof(*p));

	if (p == NULL)
		return NULL;
	p->rules = rules;
	p->book = rule_file_book(rules, 1);
	p->out.lines = p->lines;
	p->out.max_discounts = USUAL_DISCOUNTS;
	p->out.discounts = calloc(p->out.max_discounts, sizeof(*p->out.discounts));
	p->notes = calloc(PRICING_MAX_RULES, sizeof(*p->notes));
	if (p->book != NULL && p->out.discounts != NULL && p->notes != NULL)
		return p;
	pricer_destroy(p);
	return NULL;
}

void pricer_destroy(struct pricer *p)
{
	if (p == NULL)
		return;
	free(p->out.discounts);
	free(p->notes);
	free(p->book);
	free(p);
}

static int price_once(struct pricer *p, struct price_note *notes)
{
	int r;

	p->out.notes = notes;
	r = rule_book_price(p->book, &p->in.receipt, &p->out);
	/* Only a set of many rules that stack needs more space than usual. */
	while (r == ERR_FULL) {
		size_t n = p->out.max_discounts * 4;
		struct price_discount *more = realloc(p->out.discounts, n * sizeof(*more));

		if (more == NULL)
			return ERR_FULL;
		p->out.discounts = more;
		p->out.max_discounts = n;
		r = rule_book_price(p->book, &p->in.receipt, &p->out);
	}
	return r;
}

/* First as a till does, and then with a look at every rule. Both must come to the same (PR3). */
int pricer_run(struct pricer *p)
{
	int64_t payable, earned;
	size_t n;
	int r = price_once(p, NULL);

	if (r < 0)
		return r;
	payable = p->out.payable;
	earned = p->out.points_earned;
	n = p->out.n_discounts;
	r = price_once(p, p->notes);
	assert(r < 0 || (p->out.payable == payable && p->out.points_earned == earned &&
			 p->out.n_discounts == n));
	return r;
}

static json_t *discounts_of(const struct pricer *p, uint32_t line)
{
	json_t *list = json_array();

	for (size_t i = 0; i < p->out.n_discounts; i++) {
		const struct price_discount *d = &p->out.discounts[i];

		if (d->line == line)
			json_array_append_new(list, json_pack("{s:s, s:I}", "rule",
							      rule_book_id(p->book, d->rule),
							      "amount", (json_int_t)d->amount));
	}
	return list;
}

bool pricer_is_reported(const struct pricer *p, size_t rule)
{
	enum rule_kind kind = p->rules->defs[rule].kind;

	return (kind == RULE_PRICE || kind == RULE_PROMOTION) && p->out.notes[rule].why != WHY_NONE;
}

static json_t *not_applied(const struct pricer *p)
{
	json_t *list = json_array();

	for (size_t i = 0; i < p->rules->n_defs; i++) {
		const struct price_note *note = &p->out.notes[i];
		json_t *o;

		if (!pricer_is_reported(p, i))
			continue;
		o = json_pack("{s:s, s:s}", "rule", p->rules->defs[i].id, "why",
			      price_why_word((enum price_why)note->why));
		if (note->lacks > 0)
			json_object_set_new(o, "lacks", json_integer(note->lacks));
		json_array_append_new(list, o);
	}
	return list;
}

json_t *pricer_answer(const struct pricer *p)
{
	json_t *lines = json_array(), *o;

	for (size_t i = 0; i < p->in.receipt.n_lines; i++)
		json_array_append_new(lines, json_pack("{s:I, s:I, s:o}", "selling",
						       (json_int_t)p->lines[i].selling, "net",
						       (json_int_t)p->lines[i].net, "discounts",
						       discounts_of(p, (uint32_t)i)));
	o = json_pack("{s:o, s:I, s:I, s:I, s:o}", "lines", lines, "payable",
		      (json_int_t)p->out.payable, "points_used", (json_int_t)p->out.points_used,
		      "points_earned", (json_int_t)p->out.points_earned, "not_applied",
		      not_applied(p));
	return o;
}
