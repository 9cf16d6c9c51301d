/* POST /v1/print: sends a counter's receipt to its lane's printer, and opens the cash drawer. GET and PUT
 * /v1/printer show and set the printers' addresses. /v1/slips keeps slips until they are printed. routes.c calls these.
 *
 * Invariants
 *   PT4  The drawer opens once for a new entry of the caller's lane that has moved cash, or is of its
 *        shift. With `sell`, it also opens once before each of the lane's counts: that of the float, and
 *        that of the close. Otherwise it opens only with the right `manage`. The log names who opened it
 *        without an entry. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/counter.h"
#include "store-agent/io/journal/journal_counter.h"
#include "store-agent/io/turn/store.h"

#define ROWS_MAX 16000 /* two metres */
#define IMAGE_TEXT_MAX (ROWS_MAX * (ESCPOS_WIDE_DOTS / 8) / 3 * 4)
#define DRAWER_FOR_MAX 16
#define DRAWER_MS (2 * 60 * 1000)

static bool moves_cash(const Trib__V1__Entry *e)
{
	struct shift_cash unused = { 0 };

	return e->body_case == TRIB__V1__ENTRY__BODY_SHIFT || shift_add_cash(&unused, e);
}

struct drawer {
	const struct call *call;
	uint64_t seq; /* of the newest entry for which it opens; 0: it stays shut */
};

static bool judge_entry(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct drawer *d = ctx;
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);

	if (e != NULL && e->lane == d->call->who.lane && moves_cash(e) &&
	    llabs(store_time_ms(d->call->store) - e->wall_ms) < DRAWER_MS && at->seq > d->seq)
		d->seq = at->seq;
	trib__v1__entry__free_unpacked(e, NULL);
	return false;
}

/* PT4. Read "drawer_for", and return the seq for which the drawer opens, or 0. A reprint may name any `txn`. */
static uint64_t read_drawer_for(const struct call *call, struct body_scope *top)
{
	static const struct body_text bounds = { 1, TXN_TEXT_BYTES - 1, BODY_PRINTABLE };
	struct store *s = call->store;
	const struct lane *lane = lanes_get(&s->api->lanes, call->who.lane);
	struct drawer d = { .call = call };
	struct body_scope list;
	size_t n = body_array(top, "drawer_for", BODY_OPTIONAL, 0, DRAWER_FOR_MAX, &list);

	for (size_t i = 0; i < n; i++) {
		const char *txn = body_item_text(&list, i, &bounds);
		char store[STORE_CODE_MAX];
		uint32_t incarnation;
		uint64_t seq;

		if (txn == NULL || txn_parse(txn, store, &incarnation, &seq) < 0)
			body_refuse_item(&list, i, CODE_BAD_VALUE, "必须是交易号，例如 0101-1-16",
					 "must be a txn, such as 0101-1-16");
		else if (strcmp(store, s->agent->id.store) == 0 &&
			 incarnation == s->agent->id.incarnation && seq > lane->drawer_seq &&
			 seq <= s->agent->durable.seq)
			journal_each_entry(s->journal, seq, seq, judge_entry, &d);
	}
	return d.seq;
}

/* PT4. Return a number for the lane's next count, which grows with each opening and close of a shift. 0: the
 * caller does not count, or the drawer has opened for this count already. */
static uint64_t next_count(const struct call *call)
{
	struct store *s = call->store;
	struct shift last;
	uint64_t count;

	if ((call->who.lacked_rights & STAFF_SELL) != 0)
		return 0;
	journal_last_shift(s->journal, call->who.lane, &last);
	if (history_incarnation(last.seq) != 0) /* an inherited shift comes before all others */
		last.seq = 0;
	count = 2 * last.seq + 1 + !last.is_open;
	return count > lanes_get(&s->api->lanes, call->who.lane)->drawer_count ? count : 0;
}

/* Read "image" and "width" into *ret. Returns the image, for free(); NULL: there is none. */
static uint8_t *read_image(struct body_scope *top, enum body_need need, struct escpos_receipt *ret)
{
	static const struct body_text bounds = { 1, IMAGE_TEXT_MAX, BODY_PRINTABLE };
	const char *text = body_text(top, "image", need, &bounds);
	int64_t width = body_int(top, "width", text != NULL ? BODY_REQUIRED : BODY_OPTIONAL, 0,
				 INT32_MAX, ESCPOS_NARROW_DOTS);
	size_t len = text != NULL ? strlen(text) : 0;
	uint8_t *image;

	if (width != ESCPOS_NARROW_DOTS && width != ESCPOS_WIDE_DOTS) {
		body_refuse(top, "width", CODE_BAD_VALUE, "只能是 384 或 576",
			    "must be 384 or 576");
		return NULL;
	}
	if (text == NULL)
		return NULL;
	ret->image = image = xmalloc(len);
	ret->row_bytes = (size_t)width / 8;
	if (sodium_base642bin(image, len, text, len, NULL, &len, NULL,
			      sodium_base64_VARIANT_ORIGINAL) != 0 ||
	    len % ret->row_bytes != 0 || len / ret->row_bytes > ROWS_MAX)
		body_refuse(top, "image", CODE_BAD_VALUE,
			    "须为 Base64 编码的 1 至 16000 行，每行 width / 8 字节",
			    "must be 1 to 16000 rows of width / 8 bytes, in Base64");
	else
		ret->rows = len / ret->row_bytes;
	return image;
}

/* Only a job that the printer has taken uses up the entry, so a reprint opens the drawer after a failure. */
static void on_printed(const struct printer_client *client, int error)
{
	struct store *s = client->store;
	struct lane *lane = lanes_get(&s->api->lanes, client->lane);

	if (error != 0) {
		answer_error(s, client->http, CODE_PRINTER_UNAVAILABLE, NULL, NULL);
		return;
	}
	if (lane != NULL && client->drawer_seq > lane->drawer_seq)
		lane->drawer_seq = client->drawer_seq;
	if (lane != NULL && client->drawer_count > lane->drawer_count)
		lane->drawer_count = client->drawer_count;
	writer_clear(&s->api->text);
	writer_raw(&s->api->text, "{\"sent\":true}");
	answer_text(s, client->http, 200, &s->api->text);
}

static void submit(struct call *call, struct escpos_receipt *receipt, bool is_drawer_asked,
		   uint64_t drawer_seq, uint64_t drawer_count)
{
	struct store *s = call->store;
	const struct printer_client client = { .done = on_printed,
					       .store = s,
					       .http = call->http,
					       .lane = call->who.lane,
					       .drawer_seq = drawer_seq,
					       .drawer_count = drawer_count };
	struct printer *p = printers_find(s, (int32_t)call->who.lane);
	const struct counter_act act = { .kind = drawer_count > 0 ? "drawer_counted" :
								    "drawer_opened" };

	receipt->opens_drawer = is_drawer_asked || drawer_seq > 0;
	if (is_drawer_asked && p != NULL) /* before the drawer can open */
		counter_commit_act(call, &act);
	if (p == NULL)
		answer_error(s, call->http, CODE_NO_PRINTER, NULL, NULL);
	else if (printer_submit(p, receipt, &client) < 0)
		answer_error(s, call->http, CODE_RATE_LIMITED, NULL, NULL);
	else if (is_drawer_asked)
		log_event(LOG_LEVEL_NOTICE, "drawer_opened", "lane=%u staff=%s approver=%s for=%s",
			  (unsigned)call->who.lane, call->who.staff,
			  call->who.approver[0] != '\0' ? call->who.approver : "-",
			  drawer_count > 0 ? "count" : "-");
}

void handle_print(struct call *call)
{
	struct escpos_receipt receipt = { .rows = 0 };
	bool is_drawer_asked, is_counting;
	uint64_t drawer_seq, drawer_count;
	struct json_body b;
	uint8_t *image;

	call_open_body(call, &b);
	is_counting = body_bool(&b.top, "drawer_to_count", BODY_OPTIONAL, false);
	is_drawer_asked = body_bool(&b.top, "drawer", BODY_OPTIONAL, false) || is_counting;
	drawer_count = is_counting ? next_count(call) : 0;
	drawer_seq = read_drawer_for(call, &b.top);
	image = read_image(&b.top,
			   is_drawer_asked || body_has(&b.top, "drawer_for") ? BODY_OPTIONAL :
									       BODY_REQUIRED,
			   &receipt);
	if (!call_body_failed(call, &b) &&
	    (!is_drawer_asked || drawer_count > 0 || counter_check_right(call, STAFF_MANAGE)))
		submit(call, &receipt, is_drawer_asked, drawer_seq, drawer_count);
	free(image);
	body_finish(&b);
}

/* ---- addresses ---- */

static const char *const place_words[] = { "store", "lane", "bar", NULL };

static int32_t place_of_word(const struct call *call, int word)
{
	const int32_t places[] = { PLACE_STORE, (int32_t)call->who.lane, PLACE_BAR };

	return places[word];
}

void handle_printer(struct call *call)
{
	static const char *const keys[] = { "address", "lane_address", "bar_address" };
	struct store *s = call->store;
	struct printer_address at;

	writer_clear(&s->api->text);
	writer_raw(&s->api->text, "{");
	for (int i = 0; place_words[i] != NULL; i++) {
		(void)printers_address(s, place_of_word(call, i), &at);
		writer_key_string(&s->api->text, keys[i], at.name);
	}
	writer_raw(&s->api->text, "}");
	answer_text(s, call->http, 200, &s->api->text);
}

static void set_printer(struct call *call, int word, const char *address)
{
	struct store *s = call->store;
	const struct counter_act act = { .kind = "printer_set", .detail = address };
	int r;

	turn_end(s);
	r = journal_put_printer(s->journal, place_of_word(call, word), address);
	if (!call_commit_write(call, r < 0 ? r : counter_write_act(call, &act)))
		return;
	log_event(LOG_LEVEL_NOTICE, "printer_set", "lane=%u staff=%s address=%s for=%s",
		  (unsigned)call->who.lane, call->who.staff, address[0] != '\0' ? address : "-",
		  place_words[word]);
	printers_send_slips(s);
	handle_printer(call);
}

void handle_printer_set(struct call *call)
{
	static const struct body_text bounds = { 0, PRINTER_CHOICE_MAX, BODY_PRINTABLE };
	struct printer_address at;
	struct json_body b;
	const char *address;
	int word;

	call_open_body(call, &b);
	word = body_word(&b.top, "for", BODY_OPTIONAL, place_words);
	address = body_text(&b.top, "address", BODY_REQUIRED, &bounds);
	if (address != NULL && address[0] != '\0' && printer_parse_choice(address, &at) < 0)
		body_refuse(
			&b.top, "address", CODE_BAD_VALUE,
			"须为打印机的 IP 地址和 9100 至 9109 的端口，例如 192.168.1.20:9100",
			"must be the printer's IP address and a port from 9100 to 9109, such as 192.168.1.20:9100");
	if (http_is_public(call->http)) /* the agent would connect within HQ's network */
		body_refuse(&b.top, "address", CODE_BAD_VALUE,
			    "云端门店不能使用网络打印机，请用本机打印机",
			    "a hosted store has no network printer; use this device's printer");
	if (!call_body_failed(call, &b) && counter_check_right(call, STAFF_MANAGE))
		set_printer(call, word < 0 ? 0 : word, address);
	body_finish(&b);
}

/* ---- slips ---- */

struct stuck_slips {
	struct store *store;
	json_t *list;
};

/* Each slip waits for a moment. The cashier sees it only after its printer has failed. */
static void add_if_stuck(void *ctx, const struct journal_slip *slip)
{
	struct stuck_slips *stuck = ctx;
	const struct printer *p = printers_find_for(stuck->store, slip);

	if (p == NULL || p->error != 0)
		(void)json_array_append_new(stuck->list,
					    json_pack("{s:s, s:s, s:s}", "name", slip->name,
						      "title", slip->title, "printer",
						      p != NULL ? p->at.name : ""));
}

json_t *counter_printing_json(struct store *s)
{
	struct stuck_slips stuck = { s, json_array() };
	struct printer_address at;

	journal_each_waiting_slip(s->journal, add_if_stuck, &stuck);
	return json_pack("{s:b, s:o}", "has_bar_printer", printers_address(s, PLACE_BAR, &at),
			 "waiting_slips", stuck.list);
}

static void put_slip(void *ctx, const struct journal_slip *slip)
{
	struct json_writer *w = ctx;

	writer_key_bool(w, "waiting", slip->paper.rows > 0 || slip->paper.text_bytes > 0);
	if (slip->data != NULL) {
		writer_key(w, "data");
		writer_raw(w, slip->data);
	}
}

static void answer_slip(struct call *call)
{
	struct store *s = call->store;

	writer_clear(&s->api->text);
	writer_raw(&s->api->text, "{");
	if (!journal_read_slip(s->journal, call->match.arg[0], put_slip, &s->api->text))
		writer_key_bool(&s->api->text, "waiting", false);
	writer_raw(&s->api->text, "}");
	answer_text(s, call->http, 200, &s->api->text);
}

void handle_slip(struct call *call)
{
	if (counter_check_right(call, COUNTER_SERVING))
		answer_slip(call);
}

/* The data is kept even if the image cannot wait, so that the page can print the slip later. */
static void save_slip(struct call *call, struct journal_slip *slip)
{
	struct store *s = call->store;
	bool has_printer = printers_find_for(s, slip) != NULL;
	bool is_refused = slip->paper.rows > 0 &&
			  !(has_printer && journal_has_room_for_slip(s->journal));

	if (is_refused)
		slip->paper.rows = 0;
	turn_end(s);
	if (!call_commit_write(call, journal_put_slip(s->journal, slip)))
		return;
	printers_send_slips(s);
	if (is_refused)
		answer_error(s, call->http,
			     has_printer ? CODE_PRINTER_UNAVAILABLE : CODE_NO_PRINTER, NULL, NULL);
	else
		answer_slip(call);
}

void handle_slip_save(struct call *call)
{
	static const struct body_text title = { 1, 100, BODY_ANY };
	struct journal_slip slip = { .name = call->match.arg[0],
				     .at_ms = store_time_ms(call->store),
				     .lane = call->who.lane };
	struct json_body b;
	uint8_t *image;
	char *data;

	call_open_body(call, &b);
	call_check_order_no(&b.top, slip.name);
	slip.title = body_text(&b.top, "title", BODY_REQUIRED, &title);
	slip.is_for_bar = body_bool(&b.top, "bar", BODY_OPTIONAL, false);
	slip.data = data = body_has(&b.top, "data") ? counter_read_data(&b.top) : NULL;
	image = read_image(&b.top, data != NULL ? BODY_OPTIONAL : BODY_REQUIRED, &slip.paper);
	if (!call_body_failed(call, &b) &&
	    (!slip.is_for_bar || counter_check_right(call, COUNTER_SERVING))) {
		if (journal_read_slip(call->store->journal, slip.name, NULL, NULL))
			answer_slip(call);
		else
			save_slip(call, &slip);
	}
	free(image);
	free(data);
	body_finish(&b);
}

void handle_slip_discard(struct call *call)
{
	struct store *s = call->store;
	const struct counter_act act = { .kind = "slip_discarded" };
	int r;

	if (!counter_check_right(call, COUNTER_SERVING))
		return;
	turn_end(s);
	r = journal_end_slip(s->journal, call->match.arg[0]);
	if (call_commit_write(call, r < 0 ? r : counter_write_act(call, &act)))
		answer_slip(call);
}
