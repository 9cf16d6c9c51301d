/* bench-journals HQ_DATA FIRST STORES ENTRIES BATCH FILE [LAST_MS [DAYS]]: writes the journals of
 * STORES stores that were offline while each did ENTRIES operations, in December 2020 or up to the Unix
 * time LAST_MS. The stores' nodes are FIRST, FIRST + 1 and so on. The entries are in signed batches
 * of BATCH, as the stores' relay has them. With DAYS, the operations are spread over so many days,
 * and the sales over many articles and a few cashiers.
 *
 * The agent's own core decides each entry from the state of its account. A tenth of the entries
 * open a card. Most others are sales from stored value; cards are topped up when they run low, and
 * one sale in fifty is refunded. The program prints SQL with the rows of the relay and the stores
 * for HQ's database. It signs their certificates with HQ's key, which it reads from HQ_DATA.
 *
 * If TRIB_BENCH_POOL names a file (journals_grants.h), 30 % of the sales spend value of other stores
 * from HQ's pool. As many entries return value to the pool, for the stores of later runs. */
#include "tests/bench/programs/journals.h"

#include <sodium.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/card_seal.h"
#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/holdings.h"
#include "common/core/sync.h"
#include "common/core/till/till.h"
#include "common/io/keys.h"
#include "common/io/link/envelope.h"
#include "common/io/sign.h"
#include "tests/bench/programs/journals_grants.h"
#include "tests/bench/programs/nodes.h"

#define FIRST_MS INT64_C(1606780800000) /* 2020-12-01T00:00:00Z */
#define DAY_MS 86400000
#define A_DAY 1000 /* operations of a store in a day */
#define ARTICLES 2000 /* with DAYS */
#define CASHIERS 4
#define TOP_UP 20000
#define CROSS_STORE_PERCENT 30
#define ARENA_BYTES (1u << 20)
#define MAX_BATCH 1000

struct store {
	struct journal_head head;
	struct bench_node self;
	size_t n_cards;
	struct account *cards; /* an empty type: not opened yet */
	struct position at;
	struct till_context till;
	uint32_t n_sales, n_returns;
};

static int64_t first_ms = FIRST_MS; /* of the operations */
static int64_t pause_ms = DAY_MS / A_DAY; /* between two of them */
static bool is_varied;
static const char *pool; /* or NULL */
static struct bench_chain chain;
static struct arena arena;
static FILE *out;
static struct send_buffer message;
static uint8_t item_bytes[MAX_BATCH * 1024];

static void put(const void *p, size_t len)
{
	check(fwrite(p, 1, len, out) == len, "cannot write");
}

/* ---- the store ---- */

static void enrol(struct store *s)
{
	nodes_make_store(&chain, JOURNALS_REGION, s->head.node, &s->self);
	s->head.certificate_len = s->self.certificate_len;
	memcpy(s->head.seed, s->self.seed, HEAD_BYTES);
	memcpy(s->head.down.head, s->self.down_seed, HEAD_BYTES);
	s->at = (struct position){ 0 };
	memcpy(s->at.head, s->head.seed, HEAD_BYTES);
}

static void write_relay(uint32_t n_stores)
{
	struct relay_head relay = { .n_stores = n_stores };
	struct bench_node self;

	nodes_make_relay(&chain, JOURNALS_REGION, &self);
	memcpy(relay.chain, chain.id, sizeof(relay.chain));
	relay.keys = self.keys;
	relay.certificate_len = self.certificate_len;
	memcpy(relay.certificate, self.certificate, self.certificate_len);
	put(&relay, sizeof(relay));
}

/* ---- its operations ---- */

static void open_card(struct store *s, struct account *card, Trib__V1__Entry *e)
{
	static Trib__V1__AccountOpened body;
	static struct sealed_card sealed;
	static char type[] = "default", number[CARD_NO_MAX];
	uint8_t id[ACCOUNT_ID_BYTES];

	snprintf(number, sizeof(number), "8%06d%08zu", s->head.node, (size_t)(card - s->cards));
	account_id(chain.account_key, number, strlen(number), id);
	account_init(card, id, type);
	trib__v1__account_opened__init(&body);
	body.account_type = type;
	card_seal_opening(chain.account_key, number, &sealed, &body);
	e->has_account = 1;
	e->account = bytes(card->id, sizeof(card->id));
	e->body_case = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	e->account_opened = &body;
}

/* Refund a sale whose entry is still in the arena. */
static bool refund(const struct store *s, const struct account *card, const Trib__V1__Entry *sale,
		   Trib__V1__Entry *e)
{
	struct receipt of = { .entry = sale };
	struct refund_command cmd = { 0 };
	struct till_facts facts;

	return refund_decide(&s->till, card, &of, &cmd, &arena, e, &facts) == CODE_OK;
}

static void sell_or_top_up(const struct store *s, const struct account *card, Trib__V1__Entry *e)
{
	struct sale_line line = { .sku = "6901234567892", .qty_milli = 1000, .amount = 800 };
	struct sale_command sale = { .n_lines = 1, .lines = &line };
	struct top_up_command top_up = { .paid = TOP_UP, .tender = "wechat" };
	struct till_facts facts;
	static char sku[16];

	if (is_varied) {
		snprintf(sku, sizeof(sku), "690123456%04u", prng(ARTICLES) % 10000);
		line.sku = sku;
	}
	line.amount += prng(30) * 100;
	sale.amount = line.amount;
	if (sale_decide(&s->till, card, &sale, &arena, e, &facts) != CODE_OK)
		check(top_up_decide(&s->till, card, &top_up, &arena, e, &facts) == CODE_OK,
		      "neither a sale nor a top-up");
}

static bool is_due(const struct store *s, uint64_t n_done)
{
	return pool != NULL && n_done * 100 < (uint64_t)s->n_sales * CROSS_STORE_PERCENT;
}

/* Returns the account that has paid, or NULL if no cross-store sale is made now. */
static struct account *sell_granted(struct store *s, Trib__V1__Entry *e)
{
	static struct sale_line line = { .sku = "6901234567892",
					 .qty_milli = 1000,
					 .amount = GRANT_MINOR };
	const struct sale_command sale = { .amount = GRANT_MINOR, .n_lines = 1, .lines = &line };
	struct account *card = is_due(s, s->head.down.seq) ? grants_next(&s->till, &s->head.down) :
							     NULL;
	struct till_facts facts;

	check(card == NULL || sale_decide(&s->till, card, &sale, &arena, e, &facts) == CODE_OK,
	      "a cross-store sale");
	return card;
}

/* It returns more than one sale takes, so that the next run can have more stores. */
static bool return_value(struct store *s, const struct account *card, Trib__V1__Entry *e)
{
	static Trib__V1__SlicesReturned body = TRIB__V1__SLICES_RETURNED__INIT;
	const struct holdings_need need = { .unit = TRIB__V1__UNIT__UNIT_VALUE,
					    .amount = 3 * GRANT_MINOR,
					    .today = s->till.today };
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	struct draft d;
	size_t n = 0;

	if (is_due(s, s->n_returns))
		(void)holdings_choose(card, &need, moves, &n);
	if (n == 0)
		return false;
	e->body_case = TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
	e->slices_returned = &body;
	check(draft_init(&d, &arena, n) == 0 && holdings_effects(&d, moves, n) == 0 &&
		      draft_finish(&d, &s->till, card, e) == 0,
	      "a return");
	s->n_returns++;
	return true;
}

/* Decide an operation other than a refund. Returns its account. */
static struct account *serve(struct store *s, Trib__V1__Entry *e)
{
	struct account *card = sell_granted(s, e);

	if (card != NULL)
		return card;
	card = &s->cards[prng((uint32_t)s->n_cards)];
	if (card->type[0] == '\0')
		open_card(s, card, e);
	else if (!return_value(s, card, e))
		sell_or_top_up(s, card, e);
	return card;
}

static void fill_header(const struct store *s, Trib__V1__Entry *e)
{
	static char order[32], cashier[] = "0107";
	static uint8_t fingerprint[16];

	snprintf(order, sizeof(order), "%s-%08llu", s->self.code, (unsigned long long)s->till.seq);
	memcpy(fingerprint, order, sizeof(fingerprint));
	e->node = s->head.node;
	e->incarnation = 1;
	e->seq = s->till.seq;
	e->wall_ms = s->till.wall_ms;
	e->business_day = s->till.business_day;
	e->has_utc_offset_min = e->has_down_head = 1;
	e->down_seq = s->head.down.seq;
	e->down_head = bytes(s->head.down.head, HEAD_BYTES);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
		return;
	e->has_lane = e->has_fingerprint = 1;
	e->lane = 1;
	if (is_varied)
		cashier[3] = (char)('0' + prng(CASHIERS));
	e->operator_ = cashier;
	e->order_no = order;
	e->fingerprint = bytes(fingerprint, sizeof(fingerprint));
}

/* Do the store's next operation, and pack its entry into buf. Returns its length. */
static size_t operate(struct store *s, uint8_t *buf, size_t cap)
{
	static Trib__V1__Entry last; /* a sale of `card` that will be refunded next */
	static struct account *card;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	size_t len;

	s->till.seq = s->at.seq + 1;
	s->till.wall_ms = first_ms + (int64_t)s->at.seq * pause_ms;
	s->till.today = s->till.business_day = (int32_t)(s->till.wall_ms / DAY_MS);
	if (last.body_case == TRIB__V1__ENTRY__BODY_SALE && refund(s, card, &last, &e)) {
		last.body_case = TRIB__V1__ENTRY__BODY__NOT_SET;
	} else {
		arena_reset(&arena);
		card = serve(s, &e);
		s->n_sales += e.body_case == TRIB__V1__ENTRY__BODY_SALE;
	}
	fill_header(s, &e);
	check(entry_pack(&e, buf, cap, &len) == 0, "entry_pack");
	check(account_fold(card, &e) == 0, "account_fold");
	last = e;
	if (prng(50) != 0 || s->at.seq + 1 == s->head.n_entries)
		last.body_case = TRIB__V1__ENTRY__BODY__NOT_SET;
	return len;
}

/* ---- its batches ---- */

static void send_batch(struct store *s, size_t n)
{
	static ProtobufCBinaryData items[MAX_BATCH];
	uint8_t prev[HEAD_BYTES], payload[256], memory[1024];
	struct batch_head h = { .n_entries = (uint32_t)n };
	Trib__V1__Stream stream = TRIB__V1__STREAM__INIT;
	Trib__V1__SignedHead head = TRIB__V1__SIGNED_HEAD__INIT;
	Trib__V1__Batch m = TRIB__V1__BATCH__INIT;
	struct arena own;
	Trib__V1__Envelope e;

	memcpy(prev, s->at.head, HEAD_BYTES);
	m.first_seq = s->at.seq + 1;
	for (size_t i = 0; i < n; i++) {
		uint8_t *p = item_bytes + h.item_bytes;
		size_t len = operate(s, p, sizeof(item_bytes) - h.item_bytes);

		items[i] = bytes(p, len);
		h.item_bytes += (uint32_t)len;
		chain_next(s->at.head, p, len, s->at.head);
		s->at.seq++;
	}
	check(h.item_bytes <= SYNC_BATCH_MAX_BYTES, "BATCH is too large");
	stream.direction = TRIB__V1__DIRECTION__UP;
	stream.node = s->head.node;
	stream.incarnation = 1;
	head.chain = bytes(chain.id, sizeof(chain.id));
	head.stream = &stream;
	head.seq = s->at.seq;
	head.head = bytes(s->at.head, HEAD_BYTES);
	arena_init(&own, memory, sizeof(memory));
	check(sign_payload(&own, SIGN_DOMAIN_HEAD, payload,
			   trib__v1__signed_head__pack(&head, payload), s->self.keys.sign_secret,
			   &m.head) == 0,
	      "signature");
	m.stream = &stream;
	m.prev_head = bytes(prev, HEAD_BYTES);
	m.n_items = n;
	m.items = items;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BATCH;
	e.batch = &m;
	check(envelope_pack(&message, &e) == 0, "BATCH is too large");
	h.len = (uint32_t)message.len;
	put(&h, sizeof(h));
	put(message.data, message.len);
}

static void write_store(struct store *s, int32_t node, uint32_t n_entries, uint32_t batch)
{
	long start = ftell(out);

	s->head = (struct journal_head){ .node = node,
					 .n_entries = n_entries,
					 .n_batches = (n_entries + batch - 1) / batch };
	for (size_t i = 0; i < s->n_cards; i++)
		s->cards[i].type[0] = '\0';
	s->n_sales = s->n_returns = 0;
	s->till.node = s->head.node;
	arena_reset(&arena);
	enrol(s);
	put(&s->head, sizeof(s->head));
	put(s->self.certificate, s->head.certificate_len);
	for (uint32_t left = n_entries; left > 0; left -= left < batch ? left : batch)
		send_batch(s, left < batch ? left : batch);
	if (pool != NULL)
		grants_end_store(node, &s->head.down);
	memcpy(s->head.end, s->at.head, HEAD_BYTES);
	check(fseek(out, start, SEEK_SET) == 0, "cannot seek");
	put(&s->head, sizeof(s->head));
	check(fseek(out, 0, SEEK_END) == 0, "cannot seek");
}

int main(int argc, char **argv)
{
	Trib__V1__RuleSet rules = TRIB__V1__RULE_SET__INIT;
	Trib__V1__PointsRule points = TRIB__V1__POINTS_RULE__INIT, *all[] = { &points };
	static char id[] = "points";
	static struct store s;
	uint32_t stores, entries, batch;
	int32_t first;

	check(argc >= 7 && argc <= 9 && sodium_init() >= 0,
	      "usage: bench-journals HQ_DATA FIRST STORES ENTRIES BATCH FILE [LAST_MS [DAYS]]");
	nodes_open_chain(argv[1], stdout, &chain);
	first = (int32_t)strtol(argv[2], NULL, 10);
	stores = (uint32_t)strtoul(argv[3], NULL, 10);
	entries = (uint32_t)strtoul(argv[4], NULL, 10);
	batch = (uint32_t)strtoul(argv[5], NULL, 10);
	check(first > 0 && stores > 0 && entries > 0 && batch > 0 && batch <= MAX_BATCH,
	      "a number is wrong");
	is_varied = argc == 9;
	if (is_varied)
		pause_ms = strtoll(argv[8], NULL, 10) * DAY_MS / entries;
	if (argc >= 8)
		first_ms = strtoll(argv[7], NULL, 10) - (int64_t)entries * pause_ms;
	out = fopen(argv[6], "wb");
	check(out != NULL, argv[6]);
	arena_init(&arena, malloc(ARENA_BYTES), ARENA_BYTES);
	rules.version = 0; /* the built-in rules, by which HQ prices again */
	points.id = id;
	points.points = 1;
	points.per = 100;
	rules.n_points = 1;
	rules.points = all;
	s.till.rules = &rules;
	s.till.incarnation = 1;
	s.n_cards = (entries + 9) / 10;
	s.cards = calloc(s.n_cards, sizeof(*s.cards));
	check(s.cards != NULL && arena.base != NULL, "memory");
	pool = getenv("TRIB_BENCH_POOL");
	if (pool != NULL)
		grants_open(&chain, pool);
	write_relay(stores);
	for (uint32_t i = 0; i < stores; i++)
		write_store(&s, first + (int32_t)i, entries, batch);
	if (pool != NULL)
		grants_close();
	check(fclose(out) == 0, "cannot write");
	return 0;
}
