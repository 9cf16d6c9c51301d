/* The stores of `bench-scale`. The agent's own functions decide each entry, and each entry travels in a
 * batch of its own. Only a card's home keeps value: another store spends all that it is granted. */
#include <string.h>

#include "common/core/card_seal.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/holdings.h"
#include "common/core/till/till.h"
#include "common/io/link/health_mac.h"
#include "common/io/rules/rule_file.h"
#include "common/io/sign.h"
#include "tests/bench/programs/scale.h"

#define DAY_MS 86400000
#define TOP_UP 100000
#define ARTICLES 2000
#define WANT_TTL_MS 10000 /* longer than a till waits, so that a busy machine loses no sale */

static struct account account; /* of the card that is in use */

Trib__V1__Signed *node_sign(const struct bench_node *n, const char *domain,
			    const ProtobufCMessage *m)
{
	Trib__V1__Signed *sealed = NULL;
	uint8_t payload[1024];

	check(sign_payload(&scale.arena, domain, payload, protobuf_c_message_pack(m, payload),
			   n->keys.sign_secret, &sealed) == 0,
	      "signature");
	return sealed;
}

/* ---- entries ---- */

/* Begin the store's next entry. */
static struct till_context begin(const struct store *s, Trib__V1__Entry *e)
{
	int64_t now = wall_ms();

	trib__v1__entry__init(e);
	return (struct till_context){ .node = s->node,
				      .incarnation = 1,
				      .seq = s->at.seq + 1,
				      .wall_ms = now,
				      .today = (int32_t)(now / DAY_MS),
				      .business_day = (int32_t)(now / DAY_MS),
				      .store = s->self.code,
				      .region = s->relay->region,
				      .rules = scale.rules.set,
				      .book = scale.rules.book,
				      .has_hq = true };
}

static void send_batch(struct store *s, ProtobufCBinaryData item)
{
	Trib__V1__SignedHead head = TRIB__V1__SIGNED_HEAD__INIT;
	Trib__V1__Stream stream = TRIB__V1__STREAM__INIT;
	Trib__V1__Envelope e = TRIB__V1__ENVELOPE__INIT;
	Trib__V1__Batch m = TRIB__V1__BATCH__INIT;
	const struct position before = s->at;

	chain_next(before.head, item.data, item.len, s->at.head);
	stream.direction = TRIB__V1__DIRECTION__UP;
	stream.node = s->node;
	stream.incarnation = 1;
	head.chain = bytes(scale.chain.id, sizeof(scale.chain.id));
	head.stream = m.stream = &stream;
	head.seq = m.first_seq = ++s->at.seq;
	head.head = bytes(s->at.head, HEAD_BYTES);
	m.prev_head = bytes(before.head, HEAD_BYTES);
	m.n_items = 1;
	m.items = &item;
	m.head = node_sign(&s->self, SIGN_DOMAIN_HEAD, &head.base);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BATCH;
	e.batch = &m;
	relay_send(s->relay, &e);
	scale.n_unbooked++;
	scale.counts.entries++;
}

/* Complete the entry, fold it into the account, and send it. */
static void append(struct store *s, struct card *c, const struct till_context *t,
		   Trib__V1__Entry *e)
{
	static char order[48], cashier[] = "0107";
	static uint8_t packed[4096];
	size_t len = 0;

	e->node = s->node;
	e->incarnation = 1;
	e->seq = t->seq;
	e->wall_ms = t->wall_ms;
	e->business_day = t->business_day;
	e->has_utc_offset_min = e->has_down_head = 1;
	e->down_seq = s->down.seq;
	e->down_head = bytes(s->down.head, HEAD_BYTES);
	if (e->body_case != TRIB__V1__ENTRY__BODY_SLICES_RETURNED) {
		snprintf(order, sizeof(order), "%s-%08llu", s->self.code,
			 (unsigned long long)t->seq);
		e->has_lane = e->has_fingerprint = 1;
		e->lane = 1;
		e->operator_ = cashier;
		e->order_no = order;
		e->fingerprint = bytes(s->at.head, 16);
	}
	check(entry_pack(e, packed, sizeof(packed), &len) == 0, "entry_pack");
	check(account_fold(&account, e) == 0, "account_fold");
	for (uint32_t i = 0; s == c->home && i < account.n_slices; i++) {
		if (account.slices[i].unit == TRIB__V1__UNIT__UNIT_VALUE)
			c->value = account.slices[i];
	}
	send_batch(s, bytes(packed, len));
}

/* The account as that store has it, without its points. */
static void load_account(const struct store *s, const struct card *c)
{
	account_init(&account, c->id, "default");
	if (s == c->home)
		check(account_put(&account, &c->value) == 0, "account_put");
}

void store_open_card(struct card *c)
{
	const struct top_up_command top_up = { .paid = TOP_UP, .tender = "wechat" };
	Trib__V1__AccountOpened body = TRIB__V1__ACCOUNT_OPENED__INIT;
	struct sealed_card sealed;
	char number[CARD_NO_MAX], type[] = "default";
	struct till_facts facts;
	struct till_context t;
	Trib__V1__Entry e;

	arena_reset(&scale.arena);
	snprintf(number, sizeof(number), "8%014u", (unsigned)(c - scale.cards));
	account_id(scale.chain.account_key, number, strlen(number), c->id);
	account_init(&account, c->id, type);
	t = begin(c->home, &e);
	body.account_type = type;
	card_seal_opening(scale.chain.account_key, number, &sealed, &body);
	e.has_account = 1;
	e.account = bytes(c->id, sizeof(c->id));
	e.body_case = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	e.account_opened = &body;
	append(c->home, c, &t, &e);
	t = begin(c->home, &e);
	check(top_up_decide(&t, &account, &top_up, &scale.arena, &e, &facts) == CODE_OK, "top-up");
	append(c->home, c, &t, &e);
}

/* ---- sales ---- */

/* A receipt of two lines, paid from the account that is loaded. */
static void write_sale(struct store *s, struct card *c, int64_t amount)
{
	struct sale_line lines[2] = { { .qty_milli = 1000, .amount = 500 },
				      { .qty_milli = 1000, .amount = amount - 500 } };
	const struct sale_command sale = { .amount = amount, .n_lines = 2, .lines = lines };
	struct till_facts facts;
	Trib__V1__Entry e;
	struct till_context t = begin(s, &e);
	char skus[2][16];

	for (size_t i = 0; i < 2; i++) {
		snprintf(skus[i], sizeof(skus[i]), "690123456%04u", prng(ARTICLES) % 10000);
		lines[i].sku = skus[i];
	}
	check(sale_decide(&t, &account, &sale, &scale.arena, &e, &facts) == CODE_OK, "sale");
	append(s, c, &t, &e);
	scale.counts.sales++;
}

/* A want's id has the card's index in its low half. */
static struct card *end_want(uint64_t want)
{
	check((uint32_t)want < scale.n_cards && scale.cards[(uint32_t)want].wanted != 0,
	      "HQ answers a want that nobody has");
	scale.n_wants--;
	return &scale.cards[(uint32_t)want];
}

static void send_want(struct store *s, struct card *c)
{
	Trib__V1__Envelope e = TRIB__V1__ENVELOPE__INIT;
	Trib__V1__Want m = TRIB__V1__WANT__INIT;
	static uint64_t n_sent;

	m.chain = bytes(scale.chain.id, sizeof(scale.chain.id));
	m.node = s->node;
	m.incarnation = 1;
	m.id = ++n_sent << 32 | (uint32_t)(c - scale.cards);
	m.clock_ms = wall_ms();
	m.ttl_ms = WANT_TTL_MS;
	m.has_account = m.has_unit = m.has_shortfall = m.has_today = 1;
	m.account = bytes(c->id, sizeof(c->id));
	m.unit = TRIB__V1__UNIT__UNIT_VALUE;
	m.shortfall = c->wanted;
	m.today = (int32_t)(m.clock_ms / DAY_MS);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WANT;
	e.want = node_sign(&s->self, SIGN_DOMAIN_WANT, &m.base);
	relay_send(s->relay, &e);
	c->wanted_at_s = ev_time();
	scale.n_wants++;
}

void store_sell(struct store *s, struct card *c)
{
	int64_t amount = 800 + prng(30) * 100;

	arena_reset(&scale.arena);
	if (s == c->home) {
		load_account(s, c);
		write_sale(s, c, amount);
	} else {
		c->wanted = amount;
		send_want(s, c);
	}
}

void store_on_want_refused(uint64_t want)
{
	end_want(want)->wanted = 0;
	scale.counts.refused_wants++;
}

static void on_grant(struct store *s, const Trib__V1__Grant *g)
{
	struct card *c = end_want(g->want);

	load_account(s, c);
	check(holdings_take_in(&account, g) == 0, "grant");
	write_sale(s, c, c->wanted);
	c->wanted = 0;
	scale.counts.cross_store_sales++;
	scale.counts.grant_wait_s += ev_time() - c->wanted_at_s;
}

static void on_recall(struct store *s, const Trib__V1__Recall *r)
{
	Trib__V1__SlicesReturned body = TRIB__V1__SLICES_RETURNED__INIT;
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	struct card *c = scale.cards;
	Trib__V1__Entry e;
	struct till_context t = begin(s, &e);
	const struct holdings_need need = { .unit = (int32_t)r->unit,
					    .amount = r->amount,
					    .today = t.today };
	struct draft d;
	size_t n = 0;

	while (c->home != s || memcmp(c->id, r->account.data, sizeof(c->id)) != 0)
		check(++c < scale.cards + scale.n_cards,
		      "HQ recalls from a store that holds nothing");
	load_account(s, c);
	(void)holdings_choose(&account, &need, moves, &n);
	body.has_recall_seq = 1;
	body.recall_seq = s->down.seq;
	e.body_case = TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
	e.slices_returned = &body;
	check(n > 0 && draft_init(&d, &scale.arena, n) == 0 &&
		      holdings_effects(&d, moves, n) == 0 &&
		      draft_finish(&d, &t, &account, &e) == 0,
	      "recall");
	append(s, c, &t, &e);
}

void store_apply(struct store *s, ProtobufCBinaryData message)
{
	const Trib__V1__DownMessage *m;

	arena_reset(&scale.arena);
	m = trib__v1__down_message__unpack(&scale.arena.allocator, message.len, message.data);
	check(m != NULL, "HQ sent garbage");
	chain_next(s->down.head, message.data, message.len, s->down.head);
	s->down.seq++;
	scale.counts.down_messages++;
	if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECALL)
		on_recall(s, m->recall);
	else if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT)
		on_grant(s, m->grant);
}

Trib__V1__Signed *store_report_health(const struct store *s)
{
	Trib__V1__UpgradeReport upgrade = TRIB__V1__UPGRADE_REPORT__INIT;
	Trib__V1__Health m = TRIB__V1__HEALTH__INIT;
	Trib__V1__Signed *report = NULL;
	Trib__V1__Run run = TRIB__V1__RUN__INIT;
	static char software[] = "trib-store " TRIB_VERSION, mode[] = "normal",
		    name[] = "store-host";

	m.chain = bytes(scale.chain.id, sizeof(scale.chain.id));
	m.node = s->node;
	m.incarnation = 1;
	m.clock_ms = wall_ms();
	m.stored_seq = m.relayed_seq = s->at.seq;
	m.booked_seq = s->booked_seq;
	m.down_seq = s->down.seq;
	m.rules_version = m.rules_ready = scale.rules.set->version;
	m.software = software;
	m.mode = mode;
	m.has_disk_free_bytes = m.has_clock_offset_ms = m.has_commit_us = 1;
	m.disk_free_bytes = UINT64_C(20) << 30;
	m.commit_us = 2000;
	m.has_rules_format = m.has_rules_ready = 1;
	m.rules_format = RULES_FORMAT;
	m.has_follows_assignment = m.follows_assignment = 1;
	run.name = name; /* its counter is 0: HQ writes a run only once for each start of a host */
	m.run = &run;
	m.upgrade = &upgrade;
	check(health_mac_sign(&scale.arena, &m, s->health_key, s->self.keys.sign_secret, &report) ==
		      0,
	      "signature");
	return report;
}
