#include "tests/bench/programs/journals_grants.h"

#include <inttypes.h>
#include <limits.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/holdings.h"
#include "common/io/sign.h"
#include "down.pb-c.h"
#include "hq/io/db/journal.h"

#define ROW_ITEMS 64 /* in a row of HQ's journal, or of a down log */
#define ITEM_BYTES 256
#define COPY_HEADER_BYTES 19
#define COPY_TRAILER_BYTES 2

static const struct bench_chain *chain;
static const char *pool_path;
static FILE *offers, *journal, *transit, *down_log;
static struct position own; /* the end of HQ's journal */

static struct grant {
	uint8_t account[ACCOUNT_ID_BYTES], head[HEAD_BYTES], packed[ITEM_BYTES];
	Trib__V1__LotTerms terms;
	Trib__V1__SliceEffect slice, *slices[1];
	Trib__V1__Granted body;
	Trib__V1__Entry entry;
} grants[ROW_ITEMS];
static struct journal_row rows[ROW_ITEMS];
static size_t n_rows;

static FILE *create(const char *suffix)
{
	char path[PATH_MAX];
	FILE *f;

	snprintf(path, sizeof(path), "%s.%s", pool_path, suffix);
	f = fopen(path, "w");
	check(f != NULL, path);
	return f;
}

static const char *hex(const uint8_t *p, size_t len)
{
	static char text[2 * ITEM_BYTES + 1];

	return sodium_bin2hex(text, sizeof(text), p, len);
}

static void parse_hex(const char *text, uint8_t *ret, size_t len)
{
	check(sodium_hex2bin(ret, len, text, strlen(text), "-", NULL, NULL) == 0, text);
}

void grants_open(const struct bench_chain *of, const char *pool)
{
	static const char header[COPY_HEADER_BYTES] = "PGCOPY\n\377\r\n";
	char head[2 * HEAD_BYTES + 1] = "";

	chain = of;
	pool_path = pool;
	offers = fopen(pool, "r");
	check(offers != NULL && fscanf(offers, "%" SCNu64 " %64s", &own.seq, head) == 2, pool);
	parse_hex(head, own.head, HEAD_BYTES);
	journal = create("journal");
	transit = create("transit");
	down_log = create("down_log");
	fwrite(header, 1, sizeof(header), journal);
}

static void end_down_row(int32_t node, const struct position *down)
{
	Trib__V1__Stream stream = TRIB__V1__STREAM__INIT;
	Trib__V1__SignedHead head = TRIB__V1__SIGNED_HEAD__INIT;
	_Alignas(16) uint8_t memory[1024];
	Trib__V1__Signed *sealed = NULL;
	uint8_t packed[ITEM_BYTES];
	struct arena a;

	stream.direction = TRIB__V1__DIRECTION__DOWN;
	stream.node = node;
	stream.incarnation = 1;
	head.chain = bytes(chain->id, sizeof(chain->id));
	head.stream = &stream;
	head.seq = down->seq;
	head.head = bytes(down->head, HEAD_BYTES);
	arena_init(&a, memory, sizeof(memory));
	check(sign_payload(&a, SIGN_DOMAIN_HEAD, packed, trib__v1__signed_head__pack(&head, packed),
			   chain->hq.sign_secret, &sealed) == 0,
	      "signature");
	fprintf(down_log, "}\",%d,1,%" PRIu64 ",\\x%s", node, down->seq,
		hex(down->head, HEAD_BYTES));
	fprintf(down_log, ",\\x%s\n", hex(packed, trib__v1__signed__pack(sealed, packed)));
}

static void end_rows(int32_t node, const struct position *down)
{
	static struct pg_buffer data;

	if (n_rows == 0)
		return;
	end_down_row(node, down);
	data.len = 0;
	journal_copy_data(rows, n_rows, &data);
	fwrite(data.data + COPY_HEADER_BYTES, 1, data.len - COPY_HEADER_BYTES - COPY_TRAILER_BYTES,
	       journal);
	fprintf(chain->sql,
		"INSERT INTO trib.booking (store, incarnation, from_seq, to_seq)"
		" VALUES (0, 1, %" PRIu64 ", %" PRIu64 ");\n",
		rows[0].seq, own.seq);
	n_rows = 0;
}

static bool read_offer(struct grant *g)
{
	char account[40];

	trib__v1__lot_terms__init(&g->terms);
	trib__v1__slice_effect__init(&g->slice);
	if (fscanf(offers, "%39s %" SCNd64 " %" SCNd64 " %" SCNd64, account, &g->slice.lot,
		   &g->terms.principal, &g->terms.issued_ms) != 4)
		return false;
	parse_hex(account, g->account, sizeof(g->account));
	g->terms.issuer = lot_issuer(g->slice.lot);
	g->terms.has_issued_ms = 1;
	g->slice.unit = TRIB__V1__UNIT__UNIT_VALUE;
	g->slice.principal = GRANT_MINOR;
	g->slice.terms = &g->terms;
	g->slices[0] = &g->slice;
	return true;
}

static void send_grant(struct grant *g, const struct till_context *store, struct position *down,
		       struct account *ret)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Grant body = TRIB__V1__GRANT__INIT;
	uint8_t packed[ITEM_BYTES];
	size_t len;

	m.node = store->node;
	m.incarnation = 1;
	m.seq = body.want = ++down->seq;
	m.wall_ms = store->wall_ms;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	m.grant = &body;
	body.account = bytes(g->account, sizeof(g->account));
	body.n_slices = 1;
	body.slices = g->slices;
	len = trib__v1__down_message__pack(&m, packed);
	chain_next(down->head, packed, len, down->head);
	fprintf(down_log, "%s\\\\x%s", n_rows == 0 ? "\"{" : ",", hex(packed, len));
	fprintf(transit, "%d,1,%" PRIu64 ",%s,%" PRId64 ",1,%d,0,%" PRIu64 "\n", m.node, m.seq,
		hex(g->account, sizeof(g->account)), g->slice.lot, GRANT_MINOR, body.want);
	account_init(ret, g->account, "default");
	check(holdings_take_in(ret, &body) == 0, "grant");
}

static void add_entry(struct grant *g, const struct till_context *store, uint64_t down_seq)
{
	Trib__V1__Entry *e = &g->entry;
	size_t len = 0;

	trib__v1__granted__init(&g->body);
	g->body.node = store->node;
	g->body.incarnation = 1;
	g->body.down_seq = g->body.want = down_seq;
	g->slice.principal = -GRANT_MINOR;
	trib__v1__entry__init(e);
	e->incarnation = 1;
	e->seq = ++own.seq;
	e->wall_ms = store->wall_ms;
	e->business_day = store->business_day;
	e->has_account = 1;
	e->account = bytes(g->account, sizeof(g->account));
	e->n_effects = 1;
	e->effects = g->slices;
	e->body_case = TRIB__V1__ENTRY__BODY_GRANTED;
	e->granted = &g->body;
	check(entry_pack(e, g->packed, sizeof(g->packed), &len) == 0, "entry_pack");
	chain_next(own.head, g->packed, len, own.head);
	memcpy(g->head, own.head, HEAD_BYTES);
	rows[n_rows++] =
		(struct journal_row){ 0, 1, e->seq, e, entry_amount(e), g->head, g->packed, len };
}

struct account *grants_next(const struct till_context *store, struct position *down)
{
	static struct account account;
	struct grant *g = &grants[n_rows];

	if (!read_offer(g))
		return NULL;
	send_grant(g, store, down, &account);
	add_entry(g, store, down->seq);
	if (n_rows == ROW_ITEMS)
		end_rows(store->node, down);
	return &account;
}

void grants_end_store(int32_t node, const struct position *down)
{
	end_rows(node, down);
	fprintf(chain->sql,
		"UPDATE trib.incarnation SET down_seq = %" PRIu64
		", down_head = '\\x%s' WHERE store = %d;\n",
		down->seq, hex(down->head, HEAD_BYTES), node);
}

void grants_close(void)
{
	const char *table = strstr(journal_copy_sql, "trib.journal");

	fputs("\377\377", journal);
	check(fclose(journal) == 0 && fclose(transit) == 0 && fclose(down_log) == 0,
	      "cannot write");
	fprintf(chain->sql,
		"\\copy %.*s) FROM '%s.journal' (FORMAT binary)\n"
		"\\copy trib.transit FROM '%s.transit' (FORMAT csv)\n"
		"\\copy trib.packed_down_log (messages, store, incarnation, last_seq, head, signed)"
		" FROM '%s.down_log' (FORMAT csv)\n"
		"UPDATE trib.holding h SET principal = principal - t.sum, moved = moved + t.sum"
		" FROM (SELECT account, lot, sum(principal) FROM trib.transit GROUP BY 1, 2) t"
		" WHERE (h.node, h.account, h.lot) = (0, t.account, t.lot);\n"
		"UPDATE trib.incarnation SET booked_seq = %" PRIu64
		", booked_head = '\\x%s' WHERE store = 0;\n",
		(int)strcspn(table, ")"), table, pool_path, pool_path, pool_path, own.seq,
		hex(own.head, HEAD_BYTES));
}
