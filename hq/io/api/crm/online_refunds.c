/* Admin API: a user refunds an online payment. HQ counts it against the user's quota, and trib-crm carries it out. */
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"

struct refund {
	struct hqd *h;
	struct http_request *req;
	struct http_match match;
};

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct refund *r = ctx;

	if (err != 0)
		api_reply_failed(r->req, err, message);
	else if (!pg_bool(rows, 0, 0))
		api_refuse_with(r->req, HQ_ERROR_QUOTA_USED_UP, "online_refunds");
	else
		api_forward_to_crm(r->h, r->req, &r->match);
	free(r);
}

void api_refund_online_payment(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const causes[] = { "customer", "merchant", NULL };
	struct json_body b;
	struct refund *r;
	bool is_valid;

	api_open_body(req, &b);
	(void)body_word(&b.top, "cause", BODY_REQUIRED, causes);
	(void)api_body_reason(&b);
	is_valid = api_check_body(req, &b);
	body_finish(&b);
	if (!is_valid)
		return;
	if (strncmp(m->arg[1], "OL", 2) != 0 ||
	    m->arg[1][2 + strspn(m->arg[1] + 2, "0123456789abcdef")] != '\0') {
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
		return;
	}
	r = xmalloc(sizeof(*r));
	*r = (struct refund){ h, req, *m };
	db_query(h->db, "SELECT trib.quota_take('online_refunds', 'user', $1, 1, $2)", 2,
		 (const char *const[]){ api_caller(req)->name, m->arg[1] }, on_counted, r);
}
