/* Admin API: shows a store's incarnations, replaces or revokes its host, closes it, and releases
 * what is stranded. Called by gate.c.
 *
 *   read the incarnations ──> fence ──> release, if it was asked for ──> a code for the next host ──> answer
 *
 * Each step can be repeated, so whoever got no answer just asks again. While HQ may not decide, it only stores
 * a revocation, and takes none of the further steps.
 *
 * IC12 A next host needs a permit. Without it nothing is fenced, so that the store keeps selling while the proposal
 * waits. Only a stolen host is revoked at once. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/core/incarnation_end.h"
#include "hq/io/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/api/stores/incarnations.sql.h"

/* a host that was seen within this time is fenced only if the caller insists */
#define ALIVE_MS 60000

/* ---- the incarnations ---- */

static struct hq_stream *incarnation_at(struct hqd *h, const PGresult *r, int row)
{
	return streams_find(h, (int32_t)pg_int(r, row, INCARNATIONS_STORE),
			    (uint32_t)pg_int(r, row, INCARNATIONS_INCARNATION));
}

static json_t *incarnation_json(struct hqd *h, const PGresult *r, int row)
{
	const struct hq_stream *s = incarnation_at(h, r, row);

	return json_pack("{s:s, s:i, s:s, s:I, s:o, s:o, s:I, s:I, s:I}", "store", s->code,
			 "incarnation", (int)s->incarnation, "state",
			 pg_text(r, row, INCARNATIONS_STATE), "booked_seq",
			 (json_int_t)s->up.durable.seq, "last_seen", api_time(s->last_seen_ms),
			 "fenced_at", api_text(r, row, INCARNATIONS_FENCED_AT), "held",
			 (json_int_t)pg_int(r, row, INCARNATIONS_VALUE), "points",
			 (json_int_t)pg_int(r, row, INCARNATIONS_POINTS), "accounts",
			 (json_int_t)pg_int(r, row, INCARNATIONS_ACCOUNTS));
}

/* False if the rows show no incarnations: the request is answered then. */
static bool has_incarnations(struct http_request *req, int err, const PGresult *rows,
			     const char *message)
{
	if (err != 0)
		api_reply_failed(req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(req, CODE_NOT_FOUND, "store", NULL);
	else if (pg_null(rows, 0, INCARNATIONS_INCARNATION))
		api_refuse(req, HQ_ERROR_NO_HOST);
	else
		return true;
	return false;
}

/* A new incarnation is in the database a moment before HQ has its stream. */
static void on_listed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (has_incarnations(c->req, err, rows, message)) {
		json_t *items = json_array();

		for (int i = 0; i < PQntuples(rows) && incarnation_at(c->h, rows, i) != NULL; i++)
			api_items_add(&items, incarnation_json(c->h, rows, i));
		api_reply_items(c->req, items);
	}
	free(c);
}

void api_list_incarnations(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	db_query(api_reader(h, req), incarnations_sql, 1, (const char *const[]){ m->arg[0] },
		 on_listed, api_call_create(h, req));
}

/* ---- their end ---- */

struct ending {
	struct hqd *h;
	struct http_request *req;
	enum end_verb verb;
	struct json_body body; /* owns the texts */
	struct fence fence;
	const char *home; /* END_CLOSE; NULL: we choose one */
	uint32_t incarnation; /* 0: the newest; for END_RELEASE, all that are not active */
	uint8_t successor[32]; /* END_ACCEPT */
	const char *host; /* END_ACCEPT: the name of the host with that key */
	bool is_confirmed, releases;
	bool means_newest; /* the request names no incarnation */
	json_t *answer; /* owned */
};

static void finish(struct ending *x)
{
	json_decref(x->answer);
	body_finish(&x->body);
	free(x);
}

static void refuse(struct ending *x, enum hq_error error)
{
	api_refuse(x->req, error);
	finish(x);
}

static void answer(struct ending *x, int err, const char *message)
{
	if (err == ERR_STATE) {
		refuse(x, HQ_ERROR_CHANGED_MEANWHILE);
		return;
	}
	if (err != 0)
		api_reply_failed(x->req, err, message);
	else
		api_reply(x->req, x->verb == END_REPLACE ? 201 : 200, json_incref(x->answer));
	finish(x);
}

/* Use the caller's permit for the store's next host. False: the request is answered, and x is gone. */
static bool use_permit(struct ending *x)
{
	const struct hq_stream *s = x->fence.incarnation;
	bool accepts = x->verb == END_ACCEPT;
	char key[2 * sizeof(x->successor) + 1];
	json_t *terms;

	sodium_bin2hex(key, sizeof(key), x->successor, sizeof(x->successor));
	terms = json_pack("{s:i, s:s*, s:s*}", "incarnation", (int)s->incarnation, "host", x->host,
			  "sign_key", accepts ? key : NULL);
	if (api_use_permit(x->req, &host_proposals, accepts ? "accept_host" : "replace_host",
			   s->code, terms, x->fence.reason))
		return true;
	finish(x);
	return false;
}

static void on_issued(void *ctx, int err, const char *message, const char *code, int64_t expires_ms)
{
	struct ending *x = ctx;
	const struct hq_stream *s = x->fence.incarnation;

	if (err == 0)
		json_object_update_new(x->answer,
				       api_store_code(streams_find_region(x->h, s->region), s->code,
						      code, expires_ms));
	answer(x, err, message);
}

/* Why the store cannot get another host; HQ_ERROR_NONE: it can, or needs none. */
static enum hq_error find_limit(const struct ending *x)
{
	const struct hq_stream *s = x->fence.incarnation;

	if (x->verb != END_REPLACE && x->verb != END_ACCEPT)
		return HQ_ERROR_NONE;
	if (!streams_has_room(x->h, 1))
		return HQ_ERROR_CHAIN_FULL;
	if (s->incarnation == INCARNATION_MAX)
		return HQ_ERROR_STORE_FULL;
	return roster_has_room(x->h, s->region, s->certificate_len) ? HQ_ERROR_NONE :
								      HQ_ERROR_REGION_FULL;
}

static void on_released(void *ctx, int err, const char *message)
{
	struct ending *x = ctx;
	const struct enroll_issue_store store = { .code = x->fence.incarnation->code,
						  .is_next_host = true };

	if (err != 0 || x->verb != END_REPLACE)
		answer(x, err, message);
	else if (find_limit(x) != HQ_ERROR_NONE)
		refuse(x, find_limit(x));
	else if (!x->fence.is_revoked || use_permit(x))
		enroll_issue(x->h, x->fence.incarnation->region, NULL, &store, x->fence.reason,
			     on_issued, x);
}

static void on_fenced(void *ctx, int err, const char *message)
{
	struct ending *x = ctx;

	if (err == 0 && x->releases)
		incarnations_release(x->h, x->fence.incarnation->node, x->incarnation,
				     x->fence.reason, on_released, x);
	else
		on_released(x, err, message);
}

static void fence(struct ending *x)
{
	bool needs_permit_first = x->verb == END_ACCEPT ||
				  (x->verb == END_REPLACE && !x->fence.is_revoked);

	/* A working host is not fenced if no other can take its place. A stolen one always is. */
	if (needs_permit_first && find_limit(x) != HQ_ERROR_NONE)
		refuse(x, find_limit(x));
	else if (!needs_permit_first || use_permit(x))
		incarnations_fence(x->h, &x->fence, on_fenced, x);
}

static void on_stored(void *ctx, int err, const char *message)
{
	struct ending *x = ctx;
	const struct hq_stream *s = x->fence.incarnation;
	bool has_more = x->releases || x->verb == END_REPLACE;

	if (err != 0) {
		answer(x, err, message);
		return;
	}
	log_event(LOG_LEVEL_NOTICE, "revocation_stored", "store=%s incarnation=%u", s->code,
		  s->incarnation);
	api_reply_stored(
		x->req,
		json_pack("{s:s, s:i}", "store", s->code, "incarnation", (int)s->incarnation),
		has_more ? "保存的只是吊销；如需入网码或释放余额，请届时再执行一次该命令。" : "",
		has_more ?
			" Only the revocation is stored: repeat the command then, for the new code or the release." :
			"");
	finish(x);
}

/* The store with that code; without one, the first other store of the region, or else of the chain. */
static const struct hq_stream *find_successor_store(struct hqd *h, const struct hq_stream *of,
						    const char *code)
{
	const struct hq_stream *best = NULL;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];
		int nearer =
			best == NULL ? 1 : (s->region == of->region) - (best->region == of->region);

		if (s->is_active && s->node != of->node &&
		    (code == NULL || strcmp(s->code, code) == 0) &&
		    (nearer > 0 || (nearer == 0 && strcmp(s->code, best->code) < 0)))
			best = s;
	}
	return best;
}

/* Sum up the incarnations that are meant. Their value is the most that can be spent twice. NULL:
 * there are none. */
static json_t *sum_incarnations(const struct ending *x, const PGresult *r)
{
	json_int_t value = 0, points = 0, accounts = 0;
	const struct hq_stream *last = NULL;

	for (int i = 0; i < PQntuples(r); i++) {
		const struct hq_stream *s = incarnation_at(x->h, r, i);

		if ((x->verb == END_RELEASE && s->is_active) ||
		    (x->incarnation != 0 && x->incarnation != s->incarnation))
			continue;
		last = s;
		value += pg_int(r, i, INCARNATIONS_VALUE);
		points += pg_int(r, i, INCARNATIONS_POINTS);
		accounts += pg_int(r, i, INCARNATIONS_ACCOUNTS);
	}
	if (last == NULL)
		return NULL;
	return json_pack("{s:s, s:o, s:I, s:I, s:I, s:b, s:s*}", "store", last->code, "last_seen",
			 api_time(last->last_seen_ms), "stranded", value, "points", points,
			 "accounts", accounts, "released", x->releases, "home_store",
			 x->fence.successor_store != NULL ? x->fence.successor_store->code : NULL);
}

static bool is_alive(const struct hq_stream *s)
{
	return s->is_active && (hq_wall_ms() - s->last_seen_ms < ALIVE_MS ||
				(s->linked_ms != 0 && hq_mono_ms() - s->linked_ms < ALIVE_MS));
}

static void propose_release(struct ending *x, const PGresult *rows)
{
	uint32_t incarnation = x->incarnation;

	for (int i = 0; x->incarnation == 0 && i < PQntuples(rows); i++) {
		if (!incarnation_at(x->h, rows, i)->is_active)
			incarnation = incarnation_at(x->h, rows, i)->incarnation;
	}
	api_propose_instead(
		x->req, &release_proposals, x->fence.incarnation->code,
		json_pack("{s:i, s:O}", x->incarnation != 0 ? "incarnation" : "last_incarnation",
			  (int)incarnation, "stranded", json_object_get(x->answer, "stranded")),
		x->fence.reason);
	finish(x);
}

static enum end_outcome decide(const struct ending *x, const PGresult *rows)
{
	return incarnation_end_decide(&(struct end_case){
		.verb = x->verb,
		.has_incarnation = x->answer != NULL,
		.releases = x->releases,
		.needs_approval = api_needs_approval(x->req),
		.is_store_closed = strcmp(pg_text(rows, 0, INCARNATIONS_STORE_STATE), "closed") ==
				   0,
		.has_successor_store = x->fence.successor_store != NULL,
		.is_alive = x->fence.incarnation != NULL && is_alive(x->fence.incarnation),
		.is_confirmed = x->is_confirmed,
	});
}

static void on_incarnations(void *ctx, int err, const PGresult *rows, const char *message)
{
	static const enum hq_error errors[] = {
		[END_NOTHING_STRANDED] = HQ_ERROR_NOTHING_STRANDED,
		[END_RELEASE_NEEDS_APPROVAL] = HQ_ERROR_RELEASE_NEEDS_APPROVAL,
		[END_STORE_CLOSED] = HQ_ERROR_STORE_CLOSED,
		[END_NO_SUCCESSOR_STORE] = HQ_ERROR_NO_HOME,
		[END_STILL_ALIVE] = HQ_ERROR_STORE_IS_ALIVE,
	};
	struct ending *x = ctx;
	enum end_outcome outcome;

	if (!has_incarnations(x->req, err, rows, message)) {
		finish(x);
		return;
	}
	if (incarnation_at(x->h, rows, PQntuples(rows) - 1) == NULL) {
		refuse(x, HQ_ERROR_CHANGED_MEANWHILE);
		return;
	}
	x->fence.incarnation = incarnation_at(x->h, rows, PQntuples(rows) - 1);
	x->means_newest = x->incarnation == 0;
	if (x->verb != END_RELEASE && x->incarnation == 0)
		x->incarnation = x->fence.incarnation->incarnation;
	if (x->verb == END_REVOKE) /* NULL if there is none, and then the answer is NULL too */
		x->fence.incarnation =
			streams_find(x->h, x->fence.incarnation->node, x->incarnation);
	if (x->verb == END_CLOSE)
		x->fence.successor_store =
			find_successor_store(x->h, x->fence.incarnation, x->home);
	x->answer = sum_incarnations(x, rows);
	outcome = decide(x, rows);
	if (outcome == END_DO_FENCE && x->fence.is_revoked && !streams_may_decide(x->h))
		incarnations_store_revocation(x->h, &x->fence, x->means_newest, on_stored, x);
	else if (outcome == END_DO_FENCE)
		fence(x);
	else if (outcome == END_DO_RELEASE)
		on_fenced(x, 0, NULL);
	else if (outcome == END_PROPOSE_RELEASE)
		propose_release(x, rows);
	else
		refuse(x, errors[outcome]);
}

static void on_host(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct ending *x = ctx;

	x->fence.successor = x->successor;
	if (err != 0)
		answer(x, err, message);
	else if (PQntuples(rows) > 1)
		refuse(x, HQ_ERROR_HOST_AMBIGUOUS);
	else if (PQntuples(rows) == 0 ||
		 pg_bytes(rows, 0, WAITING_HOST_SIGN_KEY, x->successor, sizeof(x->successor)) < 0)
		refuse(x, HQ_ERROR_NO_WAITING_HOST);
	else
		db_query(x->h->patient, incarnations_sql, 1,
			 (const char *const[]){ pg_text(rows, 0, WAITING_HOST_STORE_CODE) },
			 on_incarnations, x);
}

static struct ending *ending_create(struct hqd *h, struct http_request *req, enum end_verb verb)
{
	struct ending *x = xmalloc(sizeof(*x));
	const char *text;
	size_t len;

	*x = (struct ending){ .h = h,
			      .req = req,
			      .verb = verb,
			      .is_confirmed = true,
			      .releases = verb == END_RELEASE };
	text = http_body(req, &len);
	body_init(&x->body, text, len);
	x->fence.reason = api_body_reason(&x->body);
	return x;
}

/* False: the request is answered, and x is gone. */
static bool is_body_valid(struct ending *x)
{
	if (body_result(&x->body) == CODE_OK)
		return true;
	api_reply_error(x->req, x->body.code, x->body.param, body_facts(&x->body));
	finish(x);
	return false;
}

void api_accept_host(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct ending *x = ending_create(h, req, END_ACCEPT);

	x->host = body_text(&x->body.top, "host", BODY_REQUIRED,
			    &(struct body_text){ 1, RUN_NAME_MAX, BODY_PRINTABLE });
	if (is_body_valid(x))
		db_query(h->patient, waiting_host_sql, 2,
			 (const char *const[]){ m->arg[0], x->host }, on_host, x);
}

static void begin(struct hqd *h, struct http_request *req, const struct http_match *m,
		  enum end_verb verb)
{
	struct ending *x = ending_create(h, req, verb);
	struct body_scope *top = &x->body.top;

	x->fence.is_revoked =
		verb == END_REVOKE ||
		(verb == END_REPLACE && body_bool(top, "stolen", BODY_OPTIONAL, false));
	if (verb == END_RELEASE || verb == END_REVOKE)
		x->incarnation = (uint32_t)body_int(top, "incarnation", BODY_OPTIONAL, 1,
						    INCARNATION_MAX, 0);
	if (verb != END_RELEASE) {
		x->is_confirmed = body_bool(top, "yes", BODY_OPTIONAL, false);
		x->releases = body_bool(top, "release", BODY_OPTIONAL, false);
	}
	if (verb == END_CLOSE)
		x->home = body_text(top, "home", BODY_OPTIONAL,
				    &(struct body_text){ 1, STORE_CODE_MAX - 1, BODY_PRINTABLE });
	if (!is_body_valid(x))
		return;
	if (!x->fence.is_revoked && !streams_may_decide(h)) {
		finish(x);
		api_put_off(h, req);
		return;
	}
	db_query(h->patient, incarnations_sql, 1, (const char *const[]){ m->arg[0] },
		 on_incarnations, x);
}

void api_replace_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	begin(h, req, m, END_REPLACE);
}

void api_revoke_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	begin(h, req, m, END_REVOKE);
}

void api_close_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	begin(h, req, m, END_CLOSE);
}

void api_release_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	begin(h, req, m, END_RELEASE);
}
