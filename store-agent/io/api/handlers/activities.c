/* GET /v1/accounts/{}/activities: an account's entries, newest first; routes.c calls it. */
#include <stdlib.h>
#include <string.h>

#include "common/io/time_zone.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

/* A page merges two lists by time: this store's entries, and the lots that HQ has issued to the
 * account. The cursor is the seq of the last entry shown, followed by "_" and the number of the last
 * lot if one was shown. Both only fall, so no page repeats or skips an item. */

#define LIMIT_DEFAULT 50
#define LIMIT_MAX 200
#define NO_BOUND ((uint64_t)LOT_SEQ_MAX + 1)

struct cursor {
	uint64_t seq, lot_no; /* the next items have lower ones */
};

struct page {
	struct store *store;
	const uint8_t *account;
	struct json_writer *w;
	size_t left; /* how many may still be shown */
	struct cursor at;
	bool has_more;
};

static void put_activity(struct store *s, uint64_t seq, const Trib__V1__Entry *e,
			 struct json_writer *w)
{
	int64_t principal, bonus, points, unused;
	const Trib__V1__SliceEffect *package = entry_package(e);
	struct slice_live paid = package != NULL ? entry_balance_change(e) :
						   (struct slice_live){ 0 };
	bool is_check_in = e->body_case == TRIB__V1__ENTRY__BODY_SALE && e->sale->is_check_in &&
			   e->sale->n_lines == 1;
	char txn[TXN_TEXT_BYTES];

	answer_sum_effects(e, TRIB__V1__UNIT__UNIT_VALUE, &principal, &bonus);
	answer_sum_effects(e, TRIB__V1__UNIT__UNIT_POINTS, &points, &unused);
	txn_format(s->identity.agent.store, s->identity.agent.incarnation, seq, txn);
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "txn", txn);
	writer_key_string(w, "kind", entry_kind_name(entry_kind(e)));
	writer_key_time(w, "at", e->wall_ms, e->utc_offset_min);
	writer_key_day(w, "business_day", e->business_day);
	answer_put_entry_order(w, e->order_no);
	writer_key_int(w, "amount", entry_order_amount(e));
	writer_key_int(w, "principal", principal - paid.principal);
	writer_key_int(w, "bonus", bonus - paid.bonus);
	writer_key_int(w, "points", points);
	if (package != NULL) {
		writer_key_string(w, "package", package->terms->item);
		writer_key_int(w, "uses", effect_uses(package));
	}
	if (paid.principal + paid.bonus != 0)
		writer_key_int(w, "balance_change", paid.principal + paid.bonus);
	if (is_check_in)
		writer_key_bool(w, "is_check_in", true);
	answer_put_name(w, "item_name", is_check_in ? e->sale->lines[0]->name : e->item_name);
	if (e->operator_ != NULL)
		writer_key_string(w, "operator", e->operator_);
	if (e->has_lane)
		writer_key_int(w, "lane", e->lane);
	if (e->has_cancels)
		writer_key_string(w, "cancels", agent_verb_name((enum agent_verb)e->cancels));
	writer_key_string(w, "sync_state", agent_sync_state(s->agent, seq));
	writer_raw(w, "}");
}

static void put_issued(const struct store *s, const struct issued_lot *x, struct json_writer *w)
{
	int32_t offset = time_zone_offset_min(x->issue.at_ms);
	char txn[TXN_TEXT_BYTES];

	issued_lot_txn(x->lot, txn);
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "txn", txn);
	writer_key_string(w, "kind", entry_kind_name(TRIB__V1__ENTRY__BODY_ISSUED));
	writer_key_time(w, "at", x->issue.at_ms, offset);
	writer_key_day(w, "business_day",
		       agent_business_day(x->issue.at_ms, offset, s->agent->cutoff_min));
	writer_key_int(w, "amount", x->issue.principal);
	writer_key_int(w, "principal", x->issue.principal);
	writer_key_int(w, "bonus", x->issue.bonus);
	writer_key_int(w, "points", 0);
	writer_key_string(w, "sync_state", "booked");
	writer_raw(w, "}");
}

/* Count one more item. False: the page is full. */
static bool take_slot(struct page *p)
{
	p->has_more = p->left == 0;
	p->left -= !p->has_more;
	return !p->has_more;
}

/* Add the next lots that were issued after that time. */
static void put_lots_after(struct page *p, int64_t wall_ms)
{
	struct issued_lot x;

	while (journal_issued_lot_before(p->store->journal, p->account, p->at.lot_no, &x) &&
	       x.issue.at_ms > wall_ms && take_slot(p)) {
		p->at.lot_no = issued_lot_no(x.lot);
		put_issued(p->store, &x, p->w);
	}
}

static bool put_entry(void *ctx, uint64_t seq, const uint8_t *bytes, size_t len)
{
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	struct page *p = ctx;

	if (e != NULL)
		put_lots_after(p, e->wall_ms);
	if (take_slot(p)) {
		p->at.seq = seq;
		if (e != NULL) /* else it is damaged: POST /v1/journal/verify reports it */
			put_activity(p->store, seq, e, p->w);
	}
	trib__v1__entry__free_unpacked(e, NULL);
	return !p->has_more;
}

static void write_page(struct store *s, const uint8_t *account, struct cursor from, size_t limit,
		       struct json_writer *w)
{
	struct page p = { .store = s, .account = account, .w = w, .left = limit, .at = from };
	char text[48];

	writer_clear(w);
	writer_raw(w, "{\"activities\":[");
	journal_each_activity(s->journal, account, from.seq, limit + 1, put_entry, &p);
	if (!p.has_more)
		put_lots_after(&p, INT64_MIN);
	writer_raw(w, "]");
	if (p.has_more) {
		char *end = put_decimal(text, p.at.seq);

		if (p.at.lot_no != NO_BOUND) {
			*end++ = '_';
			end = put_decimal(end, p.at.lot_no);
		}
		*end = '\0';
		writer_key_string(w, "next_cursor", text);
	}
	writer_raw(w, "}");
}

static void write_first_page(struct store *s, const uint8_t *account, size_t limit,
			     struct json_writer *w)
{
	write_page(s, account, (struct cursor){ NO_BOUND, NO_BOUND }, limit, w);
}

/* Read a number of a cursor, and move *text behind it. 0: there is none. */
static uint64_t read_bound(const char **text)
{
	size_t n = strspn(*text, "0123456789");
	uint64_t value = n > 0 ? strtoull(*text, NULL, 10) : 0;

	*text += n;
	return value <= NO_BOUND ? value : 0;
}

static bool read_cursor(const char *text, struct cursor *ret)
{
	struct cursor c = { read_bound(&text), NO_BOUND };

	if (*text == '_') {
		text++;
		c.lot_no = read_bound(&text);
	}
	if (*text != '\0' || c.seq == 0 || c.lot_no == 0)
		return false;
	*ret = c;
	return true;
}

void handle_activities(struct call *call)
{
	static const char *const known[] = { "cursor", "limit", NULL };
	const char *unknown = http_query_unknown(call->http, known);
	const char *cursor = http_query(call->http, "cursor");
	int64_t limit = call_query_int(call, "limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
	bool is_first = cursor == NULL || cursor[0] == '\0';
	struct cursor from = { NO_BOUND, NO_BOUND };
	struct store *s = call->store;
	uint8_t id[ACCOUNT_ID_BYTES];

	turn_end(s); /* commit first: we may read what this turn wrote */
	if (unknown != NULL)
		answer_error(s, call->http, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (!is_first && !read_cursor(cursor, &from))
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "cursor",
				    "必须是此前某一页的 next_cursor",
				    "must be the next_cursor of an earlier page");
	else if (limit < 0)
		call_query_refuse(call, "limit", 1, LIMIT_MAX);
	else if (account_parse(call->match.arg[0], id) < 0 ||
		 journal_read_account(s->journal, id) == NULL)
		answer_error(s, call->http, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	else if (!is_first || !look_up_lots(call, id, write_first_page, (size_t)limit)) {
		write_page(s, id, from, (size_t)limit, &s->api->text);
		answer_text(s, call->http, 200, &s->api->text);
	}
}
