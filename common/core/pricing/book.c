#include "common/core/pricing/book.h"

#include <assert.h>
#include <string.h>

static size_t padded(size_t bytes)
{
	return (bytes + 15) & ~(size_t)15;
}

/* How much a set of definitions needs of each array, at most. */
struct need {
	size_t rules, named, steps, listed, terms, slots, texts, issues;
};

static struct need count(const struct rule_def *defs, size_t n)
{
	struct need need = { .rules = n, .terms = 1, .slots = 16, .texts = 2 };

	for (size_t i = 0; i < n; i++) {
		const struct rule_def *d = &defs[i];

		need.texts += 2 * strlen(d->id) + 3;
		need.terms++; /* it may be a coupon */
		need.steps += d->n_steps;
		need.issues += d->issue != NULL;
		need.listed += d->n_listed;
		for (size_t k = 0; k < d->n_listed; k++)
			need.texts += strlen(d->listed[k].sku) + 2;
		for (int what = 0; what < N_NAMES; what++) {
			need.named += d->names[what].n;
			for (size_t k = 0; k < d->names[what].n; k++)
				need.texts += strlen(d->names[what].names[k]) + 2;
		}
	}
	need.terms += need.named + need.listed;
	while (need.slots / 4 * 3 < need.terms)
		need.slots *= 2;
	return need;
}

/* Bytes of all arrays of a book; what lies first is used up, of what lies last some may be left. */
static size_t need_bytes(const struct need *n)
{
	return padded(sizeof(struct rule_book)) + padded(n->rules * sizeof(struct rule)) +
	       padded(n->rules * sizeof(char *)) + padded(n->steps * sizeof(struct rule_step)) +
	       padded(n->named * sizeof(uint32_t)) + padded(n->rules * sizeof(struct rule_budget)) +
	       padded(n->issues * sizeof(struct rule_issue)) +
	       padded((n->named + n->rules) * sizeof(struct hung)) +
	       padded(n->listed * sizeof(uint64_t)) + padded(n->slots * sizeof(struct slot)) +
	       padded(n->terms * sizeof(struct term)) + padded(n->texts);
}

size_t rule_book_bytes(const struct rule_def *defs, size_t n)
{
	struct need need = count(defs, n);

	return need_bytes(&need);
}

static void *take(uint8_t **at, size_t bytes)
{
	void *p = *at;

	*at += padded(bytes);
	return p;
}

/* Mix the text eight bytes at a time. Only a rule set's author chooses what is in the table, so
 * nobody gains by a collision. */
uint64_t term_hash(unsigned int what, const char *text)
{
	const uint64_t k = UINT64_C(0x9e3779b97f4a7c15);
	size_t len = strlen(text);
	uint64_t h = (len ^ ((uint64_t)what << 32)) * k, word = 0;

	for (; len >= 8; len -= 8, text += 8) {
		memcpy(&word, text, 8);
		h = (h ^ word) * k;
		h ^= h >> 29;
	}
	word = 0;
	for (size_t i = 0; i < len; i++)
		word = word << 8 | (uint8_t)text[i];
	h = (h ^ word) * k;
	return h ^ h >> 32;
}

uint32_t term_find_hashed(const struct rule_book *b, unsigned int what, const char *text,
			  uint64_t hash)
{
	uint32_t tag = (uint32_t)(hash >> 32);

	for (uint32_t i = (uint32_t)hash & b->slot_mask; b->slots[i].term != 0;
	     i = (i + 1) & b->slot_mask) {
		const char *found;

		if (b->slots[i].tag != tag)
			continue;
		found = b->texts + b->terms[b->slots[i].term - 1].text;
		if (*found == (char)what && strcmp(found + 1, text) == 0)
			return b->slots[i].term - 1;
	}
	return NO_TERM;
}

void term_fetch(const struct rule_book *b, uint64_t hash, int step)
{
	const struct slot *slot = &b->slots[(uint32_t)hash & b->slot_mask];
	const struct term *term;

	if (step == 0) {
		__builtin_prefetch(slot);
		return;
	}
	if (slot->tag != (uint32_t)(hash >> 32) || slot->term == 0)
		return; /* the text is unknown or stands further on */
	term = &b->terms[slot->term - 1];
	if (step == 1) {
		__builtin_prefetch(term);
		return;
	}
	__builtin_prefetch(b->texts + term->text);
	if (term->listed.n > 0)
		__builtin_prefetch(b->listed + term->listed.first);
	if (term->hung.n > 0)
		__builtin_prefetch(b->hung + term->hung.first + term->hung.n / 2);
}

uint32_t term_find(const struct rule_book *b, unsigned int what, const char *text)
{
	return text != NULL ? term_find_hashed(b, what, text, term_hash(what, text)) : NO_TERM;
}

bool range_has(const struct rule_book *b, struct range r, uint32_t term)
{
	const uint32_t *at = b->named + r.first;
	uint32_t n = r.n;

	while (n > 1) {
		uint32_t half = n / 2;

		at += at[half] <= term ? half : 0;
		n -= half;
	}
	return n == 1 && *at == term;
}

static uint32_t add_text(struct rule_book *b, const char *text)
{
	uint32_t at = b->n_texts;
	size_t size = strlen(text) + 1;

	memcpy(b->texts + at, text, size);
	b->n_texts += (uint32_t)size;
	return at;
}

static uint32_t term_add(struct rule_book *b, unsigned int what, const char *text)
{
	uint64_t hash = term_hash(what, text);
	uint32_t term = term_find_hashed(b, what, text, hash), i = (uint32_t)hash & b->slot_mask;

	if (term != NO_TERM)
		return term;
	while (b->slots[i].term != 0)
		i = (i + 1) & b->slot_mask;
	b->slots[i].tag = (uint32_t)(hash >> 32);
	b->slots[i].term = ++b->n_terms;
	b->terms[b->n_terms - 1].text = b->n_texts;
	b->texts[b->n_texts++] = (char)what;
	add_text(b, text);
	return b->n_terms - 1;
}

static unsigned int stage_of(const struct rule_def *d)
{
	switch (d->kind) {
	case RULE_PRICE:
		return STAGE_PRICES;
	case RULE_PROMOTION:
		return STAGE_PROMOTIONS + 2 * (unsigned int)d->group + (d->stacks ? 1 : 0);
	case RULE_RATE:
		return STAGE_RATES;
	case RULE_MULTIPLIER:
		return STAGE_MULTIPLIERS;
	case RULE_POINTS_PAY:
		return STAGE_POINTS_PAY;
	case RULE_TOP_UP:
		return STAGE_TOP_UPS;
	}
	return STAGE_PRICES;
}

/* Sort n elements of up to 32 bytes (heap sort). */
static void sort(void *base, size_t n, size_t size, bool (*is_less)(const void *, const void *))
{
	uint8_t *at = base, moved[32];

	assert(size <= sizeof(moved));
	for (size_t end = n, start = n / 2; end > 1;) {
		size_t i, child;

		if (start > 0) {
			start--;
			memcpy(moved, at + start * size, size);
		} else {
			end--;
			memcpy(moved, at + end * size, size);
			memcpy(at + end * size, at, size);
		}
		for (i = start; 2 * i + 1 < end; i = child) {
			child = 2 * i + 1;
			if (child + 1 < end && is_less(at + child * size, at + (child + 1) * size))
				child++;
			if (!is_less(moved, at + child * size))
				break;
			memcpy(at + i * size, at + child * size, size);
		}
		memcpy(at + i * size, moved, size);
	}
}

static bool is_lower_term(const void *a, const void *b)
{
	return *(const uint32_t *)a < *(const uint32_t *)b;
}

static bool starts_earlier(const void *a, const void *b)
{
	const struct hung *x = a, *y = b;

	return x->starts_s < y->starts_s || (x->starts_s == y->starts_s && x->rule < y->rule);
}

static unsigned int what_of(int names)
{
	return names == NAMES_CATEGORIES_EXCEPT ? NAMES_CATEGORIES : (unsigned int)names;
}

/* Copy a definition's names as terms. Until hang_rules() a term's `hung.n` counts who names it. */
static void add_names(struct rule_book *b, struct rule *r, const struct rule_def *d,
		      uint32_t *n_named)
{
	for (int what = 0; what < N_NAMES; what++) {
		struct range *range = &r->names[what];

		*range = (struct range){ *n_named, (uint32_t)d->names[what].n };
		for (uint32_t k = 0; k < range->n; k++) {
			uint32_t term = term_add(b, what_of(what), d->names[what].names[k]);

			b->terms[term].hung.n++;
			b->named[(*n_named)++] = term;
		}
		sort(b->named + range->first, range->n, sizeof(uint32_t), is_lower_term);
	}
}

static void add_rule(struct rule_book *b, const struct rule_def *d, uint32_t number,
		     uint32_t *n_named, uint32_t *n_steps)
{
	struct rule *r = &b->rules[b->n_rules++];

	*r = (struct rule){
		.starts_s = d->starts_s,
		.ends_s = d->ends_s,
		.steps = { *n_steps, (uint32_t)d->n_steps },
		.value = d->value,
		.min_qty = d->min_qty,
		.buy = d->buy,
		.get = d->get,
		.max_times = d->max_times > 0 ? d->max_times : INT64_MAX,
		.max_value = d->max_value > 0 ? d->max_value : INT64_MAX,
		.num = d->num,
		.den = d->den,
		.number = number,
		.coupon = NO_TERM,
		.type = (uint8_t)d->type,
		.min_on = (uint8_t)(d->on_shelf ? BASE_SHELF : d->min_on),
		.weekdays = d->weekdays,
		.month_days = d->month_days,
		.hq_percent = d->hq_percent,
		.birthday = d->birthday,
		.first_purchase = d->first_purchase,
		.stacks = d->stacks,
		.on_shelf = d->on_shelf,
		.repeat = d->repeat,
		.has_hours = d->has_hours,
		.has_budget = rule_budget_is_set(&d->budget),
		.walk_ins = d->walk_ins && !rule_needs_member(d),
		.covers_all = d->type != RULE_LIST && d->names[NAMES_SKU].n == 0 &&
			      d->names[NAMES_CATEGORIES].n == 0 &&
			      d->names[NAMES_CATEGORIES_EXCEPT].n == 0,
		.from_min = d->from_min,
		.to_min = d->to_min,
	};
	for (size_t i = 0; i < d->n_steps; i++)
		b->steps[(*n_steps)++] = d->steps[i];
	b->asks_birthday |= d->birthday != 0;
	b->asks_first_purchase |= d->first_purchase != 0;
	if (r->has_budget) {
		b->budgets[number] = d->budget;
		b->budget_everys |= (uint8_t)(1u << d->budget.every);
	}
	if (d->issue != NULL) {
		b->issues[b->n_issues] = *d->issue;
		b->issues[b->n_issues].rule = number;
		b->issues[b->n_issues].has_threshold =
			d->n_steps > 0 &&
			d->steps[0].min > (d->type == RULE_FIXED ? d->steps[0].value : 0);
		b->issues[b->n_issues++].ends_s = d->ends_s;
	}
	b->ids[number] = b->texts + add_text(b, d->id);
	if (d->kind == RULE_PROMOTION && d->group == GROUP_COUPON)
		r->coupon = term_add(b, TERM_COUPON, d->id);
	add_names(b, r, d, n_named);
	/* Count the prices of each article, and store them later. */
	for (size_t i = 0; i < d->n_listed; i++)
		b->terms[term_add(b, NAMES_SKU, d->listed[i].sku)].listed.n++;
}

/* Choose the list on which a rule hangs: the one whose most popular term has the fewest rules. */
static uint8_t choose_list(const struct rule_book *b, const struct rule *r)
{
	static const uint8_t lists[] = { NAMES_SKU,     NAMES_CATEGORIES, NAMES_STORES,
					 NAMES_REGIONS, NAMES_TIERS,      NAMES_ACCOUNT_TYPES };
	uint32_t best = UINT32_MAX;
	uint8_t chosen = TERM_ANY;

	if (r->coupon != NO_TERM)
		return TERM_COUPON;
	for (size_t i = 0; i < sizeof(lists); i++) {
		struct range range = r->names[lists[i]];
		uint32_t popular = 0;

		for (uint32_t k = 0; k < range.n; k++) {
			uint32_t n = b->terms[b->named[range.first + k]].hung.n;

			popular = n > popular ? n : popular;
		}
		if (range.n > 0 && popular < best) {
			best = popular;
			chosen = lists[i];
		}
	}
	return chosen;
}

/* The terms on which a rule hangs; in *ret, which has space for one. */
static const uint32_t *hooks_of(const struct rule_book *b, const struct rule *r, uint32_t *ret_one,
				uint32_t *ret_n)
{
	*ret_n = 1;
	*ret_one = r->hangs_on == TERM_COUPON ? r->coupon : b->any;
	if (r->hangs_on == TERM_COUPON || r->hangs_on == TERM_ANY)
		return ret_one;
	*ret_n = r->names[r->hangs_on].n;
	return b->named + r->names[r->hangs_on].first;
}

static int64_t set_until(struct hung *hung, size_t n)
{
	size_t root = n / 2;
	int64_t left, right;

	if (n == 0)
		return INT64_MIN;
	left = set_until(hung, root);
	right = set_until(hung + root + 1, n - root - 1);
	hung[root].until = hung[root].ends_s;
	if (left > hung[root].until)
		hung[root].until = left;
	if (right > hung[root].until)
		hung[root].until = right;
	return hung[root].until;
}

/* Hang the rules on their terms. A rule with a price list needs no hook: `listed` leads to it. */
static void hang_rules(struct rule_book *b)
{
	uint32_t first = 0, n, one;

	for (uint32_t i = 0; i < b->n_rules; i++)
		b->rules[i].hangs_on = choose_list(b, &b->rules[i]);
	for (uint32_t t = 0; t < b->n_terms; t++)
		b->terms[t].hung.n = 0;
	for (uint32_t i = 0; i < b->n_rules; i++) {
		const uint32_t *hooks = hooks_of(b, &b->rules[i], &one, &n);

		for (uint32_t k = 0; k < n && b->rules[i].type != RULE_LIST; k++)
			b->terms[hooks[k]].hung.n++;
	}
	for (uint32_t t = 0; t < b->n_terms; t++) {
		b->terms[t].hung.first = first;
		first += b->terms[t].hung.n;
		b->terms[t].hung.n = 0;
	}
	for (uint32_t i = 0; i < b->n_rules; i++) {
		const struct rule *r = &b->rules[i];
		const uint32_t *hooks = hooks_of(b, r, &one, &n);

		for (uint32_t k = 0; k < n && r->type != RULE_LIST; k++) {
			struct range *range = &b->terms[hooks[k]].hung;

			b->hung[range->first + range->n++] =
				(struct hung){ r->starts_s, r->ends_s, 0, i };
		}
	}
	for (uint32_t t = 0; t < b->n_terms; t++) {
		struct range range = b->terms[t].hung;

		sort(b->hung + range.first, range.n, sizeof(struct hung), starts_earlier);
		set_until(b->hung + range.first, range.n);
	}
}

static void index_listed(struct rule_book *b, const struct rule_def *defs)
{
	uint32_t first = 0;

	for (uint32_t t = 0; t < b->n_terms; t++) {
		b->terms[t].listed.first = first;
		first += b->terms[t].listed.n;
		b->terms[t].listed.n = 0;
	}
	for (uint32_t i = 0; i < b->n_rules; i++) {
		const struct rule_def *d = &defs[b->rules[i].number];

		for (size_t k = 0; k < d->n_listed; k++) {
			uint32_t t = term_find(b, NAMES_SKU, d->listed[k].sku);
			struct range *range = &b->terms[t].listed;

			b->listed[range->first + range->n++] = (uint64_t)i << LISTED_RULE_SHIFT |
							       (uint64_t)d->listed[k].price;
		}
	}
}

const struct rule_book *rule_book_build(const struct rule_def *defs, size_t n, uint64_t version,
					void *mem)
{
	struct need need = count(defs, n);
	struct rule_book *b = mem;
	uint8_t *at = mem;
	uint32_t n_named = 0, n_steps = 0;

	assert(n <= PRICING_MAX_RULES);
	at += padded(sizeof(*b));
	b->version = version;
	b->rules = take(&at, need.rules * sizeof(*b->rules));
	b->ids = take(&at, need.rules * sizeof(*b->ids));
	b->budgets = take(&at, need.rules * sizeof(*b->budgets));
	b->issues = take(&at, need.issues * sizeof(*b->issues));
	b->steps = take(&at, need.steps * sizeof(*b->steps));
	b->named = take(&at, need.named * sizeof(*b->named));
	b->hung = take(&at, (need.named + need.rules) * sizeof(*b->hung));
	b->listed = take(&at, need.listed * sizeof(*b->listed));
	b->slots = take(&at, need.slots * sizeof(*b->slots));
	b->slot_mask = (uint32_t)need.slots - 1;
	b->terms = take(&at, need.terms * sizeof(*b->terms));
	b->texts = (char *)at;
	b->any = term_add(b, TERM_ANY, "");
	for (unsigned int stage = 0; stage < N_STAGES; stage++) {
		for (size_t i = 0; i < n; i++) {
			if (stage_of(&defs[i]) == stage)
				add_rule(b, &defs[i], (uint32_t)i, &n_named, &n_steps);
		}
		b->stage_ends[stage] = b->n_rules;
	}
	b->stored_value = term_find(b, NAMES_TENDERS, "stored_value");
	b->default_type = term_find(b, NAMES_ACCOUNT_TYPES, "default");
	hang_rules(b);
	index_listed(b, defs);
	b->used = (size_t)(at - (uint8_t *)mem) + b->n_texts;
	return b;
}

const char *rule_book_id(const struct rule_book *b, uint32_t rule)
{
	if (rule >= PRICING_MAX_RULES)
		return rule == RULE_NUMBER_MANUAL_OFF ? RULE_ID_MANUAL_OFF : RULE_ID_ROUNDING;
	assert(rule < b->n_rules);
	return b->ids[rule];
}

size_t rule_book_count(const struct rule_book *b)
{
	return b->n_rules;
}

bool rule_book_takes_points(const struct rule_book *b)
{
	return b->stage_ends[STAGE_POINTS_PAY] > b->stage_ends[STAGE_POINTS_PAY - 1];
}

bool rule_book_asks_birthday(const struct rule_book *b)
{
	return b->asks_birthday;
}

bool rule_book_asks_first_purchase(const struct rule_book *b)
{
	return b->asks_first_purchase;
}

bool rule_book_names_tier(const struct rule_book *b, const char *id, const char *tier)
{
	uint32_t term = term_find(b, NAMES_TIERS, tier);

	for (const struct rule *r = b->rules; term != NO_TERM && r < b->rules + b->n_rules; r++) {
		if (r->names[NAMES_TIERS].n > 0 && strcmp(b->ids[r->number], id) == 0)
			return range_has(b, r->names[NAMES_TIERS], term);
	}
	return false;
}

const struct rule_budget *rule_book_budget(const struct rule_book *b, uint32_t rule)
{
	if (rule >= PRICING_MAX_RULES)
		return NULL;
	assert(rule < b->n_rules);
	return b->budget_everys != 0 && rule_budget_is_set(&b->budgets[rule]) ? &b->budgets[rule] :
										NULL;
}

unsigned int rule_book_budget_everys(const struct rule_book *b)
{
	return b->budget_everys;
}

size_t rule_book_issues(const struct rule_book *b, const struct rule_issue **ret)
{
	*ret = b != NULL ? b->issues : NULL;
	return b != NULL ? b->n_issues : 0;
}

size_t rule_book_used(const struct rule_book *b)
{
	return b->used;
}
