/* POST /v1/cards/search: finds accounts by card, member code, phone number or id; routes.c calls it. */
#include <sodium.h>
#include <stdlib.h>

#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/misses.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

/* Find accounts, at most one more than we show. Returns how many. */
static size_t find(struct store *s, const struct member_search *x, uint8_t (*ret)[ACCOUNT_ID_BYTES])
{
	uint8_t index[MEMBER_INDEX_BYTES];

	if (x->card_no != NULL) {
		const struct account *a = journal_read_named(
			s->journal, x->is_code ? NULL : x->card_no, x->code.account);

		if (a != NULL)
			memcpy(ret[0], a->id, ACCOUNT_ID_BYTES);
		return a != NULL;
	}
	if (s->members->keys.state == MEMBER_KEY_NONE)
		return 0;
	if (x->last4 != NULL)
		member_last4_index(&s->members->keys, x->last4, index);
	else
		member_phone_index(&s->members->keys, x->phone, index);
	return journal_find_accounts(s->journal,
				     x->last4 != NULL ? JOURNAL_BY_LAST4 : JOURNAL_BY_PHONE, index,
				     sizeof(index), ret, MEMBER_SEARCH_MAX + 1);
}

struct findings {
	size_t n;
	uint8_t ids[MEMBER_SEARCH_MAX + 1][ACCOUNT_ID_BYTES];
	uint8_t found_as[MEMBER_SEARCH_MAX + 1][ACCOUNT_ID_BYTES]; /* may be a merged account */
	const char *masked[MEMBER_SEARCH_MAX + 1]; /* the member as HQ shows it; borrowed, or NULL */
	bool is_by_card, is_of_chain;
};

/* Add the account, or the one that it was merged into, unless it is there already. The list must
 * not be full. */
static void add(struct store *s, const uint8_t *id, const char *masked, struct findings *f)
{
	const struct account *a = journal_read_named(s->journal, NULL, id);
	size_t at = 0;

	if (a == NULL)
		return;
	memcpy(f->ids[f->n], a->id, ACCOUNT_ID_BYTES);
	while (memcmp(f->ids[at], a->id, ACCOUNT_ID_BYTES) != 0)
		at++;
	memcpy(f->found_as[at], id, ACCOUNT_ID_BYTES);
	f->masked[at] = masked;
	f->n += at == f->n;
}

static void answer_found(struct store *s, struct http_request *http, const struct findings *f)
{
	struct json_writer *w = &s->api->text;

	writer_clear(w);
	writer_raw(w, "{\"accounts\":[");
	for (size_t i = 0; i < f->n && i < MEMBER_SEARCH_MAX; i++) {
		const struct account *a = journal_read_account(s->journal, f->ids[i]);

		if (a == NULL) /* the disk had no space for HQ's facts */
			continue;
		if (f->is_of_chain && f->masked[i] == NULL && a->home_store[0] != '\0')
			continue; /* only the home gets a changed number, so ours is outdated */
		writer_comma(w);
		answer_put_found(s, a, f->found_as[i], f->masked[i], w);
	}
	writer_raw(w, "]");
	if (f->n > MEMBER_SEARCH_MAX)
		writer_key_bool(w, "more", true);
	if (!f->is_by_card)
		writer_key_string(w, "searched", f->is_of_chain ? "chain" : "store");
	writer_raw(w, "}");
	answer_text(s, http, 200, w);
}

/* ---- in the whole chain ---- */

struct asking {
	struct member_call call;
	struct http_request *http;
	struct findings found; /* our own members first: HQ may not know them yet */
	char phone[MEMBER_PHONE_MAX + 1];
	uint64_t n_forgotten; /* when we asked (M7) */
};

static int add_from_hq(struct store *s, const Trib__V1__MemberAnswer *a, struct asking *x)
{
	struct findings *f = &x->found;
	int r = 0;

	for (size_t i = 0; i < a->n_found && f->n <= MEMBER_SEARCH_MAX; i++) {
		uint8_t id[ACCOUNT_ID_BYTES];

		r = members_take_account(s, a->found[i], id);
		if (r < 0)
			break;
		add(s, id, a->found[i]->record, f);
		if (x->phone[0] != '\0' && x->n_forgotten == s->members->found.n_forgotten)
			found_members_note(s, x->phone, id, a->found[i]->record);
	}
	return turn_commit(s) < 0 ? ERR_FULL : r;
}

static void on_answer(struct member_call *c, const Trib__V1__MemberAnswer *a)
{
	struct asking *x = (struct asking *)c;
	struct found_member remembered[MEMBER_SEARCH_MAX];
	size_t n;

	turn_end(c->store); /* we must neither read what an order has not committed, nor fail it */
	x->found.is_of_chain = a != NULL && add_from_hq(c->store, a, x) == 0;
	n = x->found.is_of_chain || x->phone[0] == '\0' ?
		    0 :
		    found_members_find(c->store, x->phone, remembered);
	for (size_t i = 0; i < n && x->found.n <= MEMBER_SEARCH_MAX; i++)
		add(c->store, remembered[i].account, remembered[i].masked, &x->found);
	answer_found(c->store, x->http, &x->found);
	sodium_memzero(x->phone, sizeof(x->phone));
	free(x);
}

/* With an account, `phone` is empty. */
static void ask_hq(struct call *call, char *phone, uint8_t *account, const char *operator_name,
		   const struct findings *own)
{
	Trib__V1__MemberAsk ask = TRIB__V1__MEMBER_ASK__INIT;
	struct asking *x = xmalloc(sizeof(*x));

	*x = (struct asking){ .call = { .done = on_answer, .store = call->store },
			      .http = call->http,
			      .found = *own,
			      .n_forgotten = call->store->members->found.n_forgotten };
	strcpy(x->phone, phone);
	ask.phone = account == NULL ? phone : NULL;
	ask.has_account = account != NULL;
	ask.account = (ProtobufCBinaryData){ ask.has_account ? ACCOUNT_ID_BYTES : 0, account };
	ask.has_lane = 1;
	ask.lane = call->who.lane;
	ask.operator_name = (char *)(uintptr_t)operator_name;
	if (!member_call_start(&x->call, &ask, call->store->agent->wants.wait_ms))
		on_answer(&x->call, NULL);
}

/* ---- the request ---- */

static void search(struct call *call, struct member_search *x, const char *operator_name)
{
	struct findings f = { .is_by_card = x->card_no != NULL };
	uint8_t ids[MEMBER_SEARCH_MAX + 1][ACCOUNT_ID_BYTES];

	turn_end(call->store); /* commit first: we may read what this turn wrote */
	for (size_t i = 0, n = find(call->store, x, ids); i < n; i++)
		add(call->store, ids[i], NULL, &f);
	if (x->phone[0] != '\0') {
		ask_hq(call, x->phone, NULL, operator_name, &f);
		return;
	}
	/* Digits that find somebody are refused too. Otherwise a refusal would only mean "nobody",
	 * and the lane could go on trying. */
	if (!x->is_code && (f.n == 0 || !f.is_by_card) &&
	    misses_refuse(call->store, call->http, call->who.lane))
		return;
	if (f.n == 0 && f.is_by_card && look_up_start(call, NULL, x->card_no))
		return;
	if (f.n > 0 && f.is_by_card && look_up_totals(call, NULL, x->card_no))
		return;
	if (f.n == 0 && !x->is_code) /* nobody can guess an account */
		misses_count(call->store, call->who.lane);
	answer_found(call->store, call->http, &f);
}

/* Only the home has a member's record, so any other store asks HQ for the masked name. */
static void search_account(struct call *call, struct json_body *b, const char *operator_name)
{
	static const struct body_text bounds = { 1, ACCOUNT_TEXT_BYTES - 1, BODY_PRINTABLE };
	const char *text = body_text(&b->top, "account", BODY_REQUIRED, &bounds);
	struct findings f = { .n = 0 };
	uint8_t id[ACCOUNT_ID_BYTES];
	char no_phone[] = "";

	if (text != NULL && account_parse(text, id) < 0)
		body_refuse(&b->top, "account", CODE_BAD_VALUE, "必须是此前响应中的账户",
			    "must be an account of an earlier answer");
	if (call_body_failed(call, b))
		return;
	turn_end(call->store);
	add(call->store, id, NULL, &f);
	if (f.n > 0)
		ask_hq(call, no_phone, f.ids[0], operator_name, &f);
	else
		answer_found(call->store, call->http, &f);
}

void handle_search(struct call *call)
{
	struct store *s = call->store;
	struct json_body b;
	struct member_search x;
	const char *operator_name;

	call_open_body(call, &b);
	operator_name = call_operator(call, &b.top);
	if (call->who.is_counter && body_has(&b.top, "account")) {
		search_account(call, &b, operator_name);
		body_finish(&b);
		return;
	}
	member_read_search(&b, &x);
	if (call_body_failed(call, &b))
		;
	else if (x.card_no == NULL && s->members->keys.state == MEMBER_KEY_LOST)
		answer_error_detail(s, call->http, CODE_INTERNAL,
				    x.last4 != NULL ? "phone_last4" : "phone",
				    "查找会员所需的密钥已丢失",
				    "the key that is needed to find members is lost");
	else
		search(call, &x, operator_name);
	body_finish(&b);
}
