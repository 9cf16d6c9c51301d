/* Admin API: permits, by which a second user approves an import of cards, or their return to the
 * old system.
 *
 * Both need a file that only the proposer has, so the approval cannot carry them out. Instead, it
 * allows the proposer to run them for one day. Each page of an import deducts its sums from the
 * permit, in the page's own transaction. */
#include <stdlib.h>

#include "common/core/money.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approvals.h"

struct asking {
	struct http_request *req;
	const struct proposal_kind *kind;
	struct sqltext store, reason;
	json_t *terms; /* owned */
	api_permitted *go_on;
};

static void on_permit(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct asking *x = ctx;

	if (err != 0)
		api_reply_failed(x->req, err, message);
	else if (PQntuples(rows) > 0)
		x->go_on(x->req, x->store.data, x->reason.data);
	else
		api_propose_instead(x->req, x->kind, x->store.data, json_incref(x->terms),
				    x->reason.data);
	json_decref(x->terms);
	sqltext_finish(&x->store);
	sqltext_finish(&x->reason);
	free(x);
}

void api_with_permit(struct http_request *req, const struct proposal_kind *kind, const char *store,
		     json_t *terms, const char *reason, api_permitted *go_on)
{
	char amount[24], points[24];
	struct asking *x;

	if (!api_needs_approval(req)) {
		json_decref(terms);
		go_on(req, store, reason);
		return;
	}
	x = malloc(sizeof(*x));
	if (x == NULL)
		abort();
	*x = (struct asking){ .req = req, .kind = kind, .terms = terms, .go_on = go_on };
	sqltext_add(&x->store, store);
	sqltext_add(&x->reason, reason);
	snprintf(amount, sizeof(amount), "%lld",
		 json_integer_value(json_object_get(terms, "amount")));
	snprintf(points, sizeof(points), "%lld",
		 json_integer_value(json_object_get(terms, "points")));
	db_query(api_reader(api_caller(req)->h, req),
		 "SELECT 1 FROM trib.import_permit WHERE (person, store, action) = ($1, $2, $3)"
		 " AND ends > now() AND fen >= $4::int8 AND points >= $5::int8",
		 5, (const char *const[]){ api_who(req), store, kind->actions[0], amount, points },
		 on_permit, x);
}

static void say_yes(struct http_request *req, const char *store, const char *reason)
{
	(void)store;
	(void)reason;
	api_reply(req, 200, json_object());
}

void api_permit_import(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *reason, *store;
	json_int_t amount, points;
	struct json_body b;

	(void)h;
	(void)m;
	api_open_body(req, &b);
	reason = api_body_reason(&b);
	store = body_text(&b.top, "store", BODY_OPTIONAL,
			  &(struct body_text){ 1, STORE_CODE_MAX - 1, BODY_PRINTABLE });
	amount = body_int(&b.top, "amount", BODY_REQUIRED, 0, HELD_MAX, 0);
	points = body_int(&b.top, "points", BODY_REQUIRED, 0, HELD_MAX, 0);
	if (api_check_body(req, &b))
		api_with_permit(req, &import_proposals, store != NULL ? store : "",
				json_pack("{s:I, s:I}", "amount", amount, "points", points), reason,
				say_yes);
	body_finish(&b);
}
