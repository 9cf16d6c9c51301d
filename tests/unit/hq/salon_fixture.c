#include "tests/unit/hq/salon_fixture.h"

#include "common/core/ledger/expired.h"

struct store *salon;

static void *allocate(size_t bytes)
{
	void *p = arena_alloc(&salon->kept, bytes);

	assert_non_null(p);
	return p;
}

static void add_rules(void)
{
	static const struct rule_def on_sale[] = {
		{ .id = "bonus", .kind = RULE_TOP_UP, .ends_s = PRICING_ALWAYS },
		{ .id = "year", .kind = RULE_TOP_UP, .ends_s = PRICING_ALWAYS },
		{ .id = "massage", .kind = RULE_TOP_UP, .ends_s = PRICING_ALWAYS },
	};
	static Trib__V1__MembershipPlan year = { .id = "year",
						 .tier = "gold",
						 .months = 12,
						 .price = YEAR_PRICE_FEN,
						 .min_price = YEAR_PRICE_FEN };
	static Trib__V1__Package massage = { .id = "massage",
					     .uses = 12,
					     .list = 8000,
					     .price = PACKAGE_PRICE_FEN,
					     .min_price = PACKAGE_PRICE_FEN };
	static Trib__V1__MembershipPlan *plans[] = { &year };
	static Trib__V1__Package *packages[] = { &massage };
	static const int64_t steps[][2] = { { 100000, 20000 } };
	Trib__V1__TopUpRule *bonus = store_add_ladder(salon, "bonus", false, 1, steps);

	bonus->has_expires_days = 1;
	bonus->expires_days = 30;
	salon->rules.n_memberships = salon->rules.n_packages = 1;
	salon->rules.memberships = plans;
	salon->rules.packages = packages;
	salon->t.book = rule_book_build(on_sale, 3, 1, allocate(rule_book_bytes(on_sale, 3)));
}

int salon_setup(void **state)
{
	void *store;

	(void)state;
	store_setup(&store);
	salon = store;
	store_set_day(salon, day_of(2027, 3, 1));
	add_rules();
	return 0;
}

int salon_teardown(void **state)
{
	(void)state;
	return store_teardown(&(void *){ salon });
}

/* The books must accept the entry's bytes, and the account must hold what the entry takes. */
static Trib__V1__Entry *book(Trib__V1__Entry *e, int32_t node)
{
	struct store *s = salon;
	const char *why = "";

	e->node = node;
	e->incarnation = 1;
	e->seq = s->t.seq++;
	e->wall_ms = s->t.wall_ms++;
	e->business_day = s->t.business_day;
	assert_int_equal(entry_pack(e, s->bytes, sizeof(s->bytes), &s->entry_bytes), 0);
	if (entry_unpack(s->bytes, s->entry_bytes, node, 1, e->seq, &s->kept, &e, &why) < 0 ||
	    fold_entry(e, &s->fold, &why) < 0)
		fail_msg("the books reject the entry: %s", why);
	assert_int_equal(account_fold(&s->acc, e), 0);
	assert_int_equal(lot_records_add(s->records, STORE_MAX_RECORDS, &s->n_records, e), 0);
	return e;
}

static Trib__V1__Decision *next_decision(void)
{
	Trib__V1__Decision *d = allocate(sizeof(*d));

	trib__v1__decision__init(d);
	d->no = salon->t.seq;
	d->at_ms = salon->t.wall_ms;
	return d;
}

Trib__V1__Entry *salon_book_at_hq(Trib__V1__Entry *e)
{
	e->decision = next_decision();
	return book(e, 0);
}

static Trib__V1__Entry *issue(struct top_up_command cmd)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct store *s = salon;
	struct lot_record *record = &s->records[s->n_records++];

	cmd.tender = cmd.paid > 0 ? "cash" : TENDER_STORED_VALUE;
	assert_int_equal(top_up_decide(&s->t, &s->acc, &cmd, &s->draft, &e, &s->facts), CODE_OK);
	*record = (struct lot_record){ .lot = e.effects[0]->lot,
				       .issue.principal = e.effects[0]->principal,
				       .issue.bonus = e.effects[0]->bonus };
	return book(&e, s->t.node);
}

Trib__V1__Entry *salon_top_up(int64_t paid)
{
	return issue((struct top_up_command){ .paid = paid });
}

Trib__V1__Entry *salon_buy_package(int64_t from_balance)
{
	return issue((struct top_up_command){ .package = "massage",
					      .paid = PACKAGE_PRICE_FEN - from_balance,
					      .from_balance = from_balance });
}

static Trib__V1__Entry *sell(struct sale_command cmd)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct store *s = salon;

	assert_int_equal(sale_decide(&s->t, &s->acc, &cmd, &s->draft, &e, &s->facts), CODE_OK);
	return book(&e, s->t.node);
}

Trib__V1__Entry *salon_sell(int64_t amount)
{
	return sell((struct sale_command){ .amount = amount });
}

Trib__V1__Entry *salon_use(int64_t uses)
{
	return sell((struct sale_command){ .package = { .id = "massage", .uses = uses } });
}

Trib__V1__Entry *salon_buy_year(int64_t from_balance)
{
	struct tender tenders[3];
	int64_t rest = YEAR_PRICE_FEN - from_balance;
	size_t n = 0;

	if (from_balance > 0)
		tenders[n++] = (struct tender){ TENDER_STORED_VALUE, from_balance, NULL };
	if (rest > 0) {
		tenders[n++] = (struct tender){ "cash", rest / 2, NULL };
		tenders[n++] = (struct tender){ "wechat", rest - rest / 2, NULL };
	}
	return sell(
		(struct sale_command){ .membership = "year", .n_tenders = n, .tenders = tenders });
}

Trib__V1__Entry *salon_refund_top_up(const Trib__V1__Entry *top_up, bool is_by_merchant)
{
	struct store *s = salon;
	const struct receipt of = { .entry = top_up, .n_lots = s->n_records, .lots = s->records };
	const struct refund_command cmd = { .is_by_merchant = is_by_merchant };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	assert_int_equal(top_up_refund_decide(&s->t, &s->acc, &of, &cmd, &s->draft, &e, &s->facts),
			 CODE_OK);
	return book(&e, s->t.node);
}

void salon_expire(void)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	store_set_day(salon, salon->t.today + 60);
	assert_int_equal(expired_decide(&salon->t, &salon->acc, &salon->draft, &e), 0);
	book(&e, salon->t.node);
}

struct buyer *salon_transfer(void)
{
	struct store *s = salon;
	size_t n = s->n_records;
	struct buyer *b = allocate(sizeof(*b) + n * sizeof(b->lots[0]));

	s->before = s->acc;
	account_init(&s->acc, (const uint8_t *)"the receiver's id", "default");
	s->n_records = 0;
	for (size_t i = 0; i < n; i++) {
		const struct lot_record r = s->records[i];
		const struct slice *held =
			account_find(&s->before, TRIB__V1__UNIT__UNIT_VALUE, r.lot);

		if (held != NULL && slice_has_item(held)) {
			assert_int_equal(account_put(&s->acc, held), 0);
			s->records[s->n_records++] = r;
		} else {
			b->lots[b->n_lots++] = (struct paying_lot){ r, held != NULL };
		}
	}
	return b;
}

struct cancel_case *salon_cancel_case(const Trib__V1__Entry *package, int64_t amount)
{
	int64_t lot = package->effects[0]->lot;
	const struct slice *held = account_find(&salon->acc, TRIB__V1__UNIT__UNIT_VALUE, lot);
	struct cancel_case *c = allocate(sizeof(*c));

	c->asked = (struct cancel_terms){ lot, amount, false, TENDER_KIND_STORED_VALUE };
	c->today = salon->t.today;
	assert_int_equal(slice_from_effect(package->effects[0], &c->left), 0);
	package_cancel_begin(c, package);
	if (held != NULL)
		package_cancel_add_slice(c, CANCEL_IN_POOL, held->principal, held->bonus);
	return c;
}

Trib__V1__Entry *salon_cancel(const struct cancel_case *c)
{
	static struct account pool;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	e.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, salon->acc.id };
	e.decision = next_decision();
	assert_int_equal(package_cancel_judge(c), CANCEL_READY);
	assert_int_equal(package_cancel_write(c, &pool, &salon->draft, &e), 0);
	return book(&e, 0);
}
