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
#include <string.h>

#include "common/io/log.h"
#include "hq/core/incarnation_end.h"
#include "hq/api/hosted.h"
#include "hq/api/stores/stores.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/approvals/approvals.h"
#include "hq/api/stores/incarnations.sql.h"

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

/* A new incarnation is in the database a moment before HQ has its stream. */
static void on_listed(struct call *c, const PGresult *rows)
{
	json_t *items = json_array();

	for (int i = 0; i < PQntuples(rows) && incarnation_at(c->h, rows, i) != NULL; i++)
		sqljson_append(items, incarnation_json(c->h, rows, i));
	call_reply(c, json_pack("{s:o, s:o}", "items", items, "as_of", api_time(hq_wall_ms())));
}

void call_list_incarnations(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(incarnations), on_listed);
}

/* ---- their end ---- */

struct ending { /* the call owns it */
	struct call *call;
	enum end_verb verb;
	struct fence fence;
	uint32_t incarnation; /* 0: the newest; for END_RELEASE, all that are not active */
	uint8_t successor[32]; /* END_ACCEPT: the key of the host that the request names */
	bool releases;
	json_t *answer;
};

static void answer(struct ending *x, int err, const char *message)
{
	if (err == ERR_STATE)
		api_refuse(x->call->req, HQ_ERROR_CHANGED_MEANWHILE);
	else if (err != 0)
		api_reply_failed(x->call->req, err, message);
	else
		call_reply(x->call, json_incref(x->answer));
}

/* Use the caller's permit for the store's next host. False: the request has been answered. */
static bool use_permit(struct ending *x)
{
	const struct hq_stream *s = x->fence.incarnation;
	bool accepts = x->verb == END_ACCEPT;
	char key[2 * sizeof(x->successor) + 1];
	json_t *terms;

	sodium_bin2hex(key, sizeof(key), x->successor, sizeof(x->successor));
	terms = json_pack("{s:i, s:s*, s:s*, s:o*}", "incarnation", (int)s->incarnation, "host",
			  call_text(x->call, "host"), "sign_key", accepts ? key : NULL, "hosted",
			  call_bool(x->call, "hosted") ? json_true() : NULL);
	return api_use_permit(x->call->req, &host_proposals,
			      accepts ? "accept_host" : "replace_host", s->code, terms,
			      x->fence.reason);
}

static void on_issued(void *ctx, int err, const char *message, const char *code, int64_t expires_ms)
{
	struct ending *x = ctx;

	if (err == 0)
		api_reply_next_host(x->call, json_incref(x->answer), x->fence.incarnation->region,
				    code, expires_ms, true);
	else
		answer(x, err, message);
}

/* Why the store cannot get another host; HQ_ERROR_NONE: it can, or needs none. */
static enum hq_error find_limit(const struct ending *x)
{
	const struct hq_stream *s = x->fence.incarnation;

	if (x->verb != END_REPLACE && x->verb != END_ACCEPT)
		return HQ_ERROR_NONE;
	if (!streams_has_room(x->call->h, 1))
		return HQ_ERROR_CHAIN_FULL;
	if (s->incarnation == INCARNATION_MAX)
		return HQ_ERROR_STORE_FULL;
	return roster_has_room(x->call->h, s->region, s->certificate_len) ? HQ_ERROR_NONE :
									    HQ_ERROR_REGION_FULL;
}

/* Check that the store can get the next host, and use the permit for it. False: the request has been answered. */
static bool admit_next_host(struct ending *x)
{
	const struct hq_stream *s = x->fence.incarnation;

	if (find_limit(x) != HQ_ERROR_NONE) {
		api_refuse(x->call->req, find_limit(x));
		return false;
	}
	return (!call_bool(x->call, "hosted") || hosted_check_one(x->call, s->code, s->region)) &&
	       use_permit(x);
}

static void on_released(void *ctx, int err, const char *message)
{
	struct ending *x = ctx;
	const struct enroll_issue_store store = { .code = x->fence.incarnation->code,
						  .is_next_host = true };

	if (err != 0 || x->verb != END_REPLACE)
		answer(x, err, message);
	else if (find_limit(x) != HQ_ERROR_NONE)
		api_refuse(x->call->req, find_limit(x));
	else if (!x->fence.is_revoked || admit_next_host(x))
		enroll_issue(x->call->h, x->fence.incarnation->region, NULL, &store,
			     x->fence.reason, on_issued, x);
}

static void on_fenced(void *ctx, int err, const char *message)
{
	struct ending *x = ctx;

	if (err == 0 && x->verb == END_CLOSE)
		hosted_withdraw(x->call->h, x->fence.incarnation->code);
	if (err == 0 && x->fence.is_revoked) /* a revoked host is not notified, and would sell on */
		hosted_wake(x->call->h, x->fence.incarnation->code);
	if (err == 0 && x->releases)
		incarnations_release(x->call->h, x->fence.incarnation->node, x->incarnation,
				     x->fence.reason, on_released, x);
	else
		on_released(x, err, message);
}

static void fence(struct ending *x)
{
	bool needs_permit_first = x->verb == END_ACCEPT ||
				  (x->verb == END_REPLACE && !x->fence.is_revoked);

	/* A working host is not fenced if no other can take its place. A stolen one always is. */
	if (!needs_permit_first || admit_next_host(x))
		incarnations_fence(x->call->h, &x->fence, on_fenced, x);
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
		x->call->req,
		json_pack("{s:s, s:i}", "store", s->code, "incarnation", (int)s->incarnation),
		has_more ? "保存的只是吊销；如需入网码或释放余额，请届时再执行一次该命令。" : "",
		has_more ?
			" Only the revocation is stored: repeat the command then, for the new code or the release." :
			"");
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
	json_int_t value = 0, points = 0, accounts = 0, queued = 0, unpaid = 0;
	const struct hq_stream *last = NULL;

	for (int i = 0; i < PQntuples(r); i++) {
		const struct hq_stream *s = incarnation_at(x->call->h, r, i);

		if ((x->verb == END_RELEASE && s->is_active) ||
		    (x->incarnation != 0 && x->incarnation != s->incarnation))
			continue;
		last = s;
		value += pg_int(r, i, INCARNATIONS_VALUE);
		points += pg_int(r, i, INCARNATIONS_POINTS);
		accounts += pg_int(r, i, INCARNATIONS_ACCOUNTS);
		queued += pg_int(r, i, INCARNATIONS_QUEUED_COUNT);
		unpaid += pg_int(r, i, INCARNATIONS_QUEUED_AMOUNT);
	}
	if (last == NULL)
		return NULL;
	return json_pack("{s:s, s:o, s:I, s:I, s:I, s:o*, s:o*, s:b, s:s*}", "store", last->code,
			 "last_seen", api_time(last->last_seen_ms), "stranded", value, "points",
			 points, "accounts", accounts, "queued_count",
			 queued > 0 ? json_integer(queued) : NULL, "queued_amount",
			 queued > 0 ? json_integer(unpaid) : NULL, "released", x->releases,
			 "home_store",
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
		if (!incarnation_at(x->call->h, rows, i)->is_active)
			incarnation = incarnation_at(x->call->h, rows, i)->incarnation;
	}
	api_propose_instead(
		x->call->req, &release_proposals, x->fence.incarnation->code,
		json_pack("{s:i, s:O}", x->incarnation != 0 ? "incarnation" : "last_incarnation",
			  (int)incarnation, "stranded", json_object_get(x->answer, "stranded")),
		x->fence.reason);
}

static enum end_outcome decide(const struct ending *x, const PGresult *rows)
{
	return incarnation_end_decide(&(struct end_case){
		.verb = x->verb,
		.has_incarnation = x->answer != NULL,
		.releases = x->releases,
		.needs_approval = api_needs_approval(x->call->req),
		.is_store_closed = strcmp(pg_text(rows, 0, INCARNATIONS_STORE_STATE), "closed") ==
				   0,
		.has_successor_store = x->fence.successor_store != NULL,
		.has_online_orders = pg_bool(rows, 0, INCARNATIONS_HAS_ONLINE_ORDERS),
		.is_alive = x->fence.incarnation != NULL && is_alive(x->fence.incarnation),
		.has_queued_orders = !x->fence.is_revoked &&
				     json_object_get(x->answer, "queued_count") != NULL,
		.is_confirmed = x->verb == END_ACCEPT || x->verb == END_RELEASE ||
				call_bool(x->call, "yes"),
		.gives_up_queue = x->verb == END_ACCEPT || call_bool(x->call, "give_up_queued"),
	});
}

static void on_incarnations(struct call *c, const PGresult *rows)
{
	static const enum hq_error errors[] = {
		[END_NOTHING_STRANDED] = HQ_ERROR_NOTHING_STRANDED,
		[END_RELEASE_NEEDS_APPROVAL] = HQ_ERROR_RELEASE_NEEDS_APPROVAL,
		[END_STORE_CLOSED] = HQ_ERROR_STORE_CLOSED,
		[END_NO_SUCCESSOR_STORE] = HQ_ERROR_NO_HOME,
		[END_ONLINE_ORDERS_OPEN] = HQ_ERROR_ONLINE_ORDERS_OPEN,
		[END_ORDERS_QUEUED] = HQ_ERROR_ORDERS_QUEUED,
		[END_STILL_ALIVE] = HQ_ERROR_STORE_IS_ALIVE,
	};
	struct ending *x = c->state;
	enum end_outcome outcome;

	if (incarnation_at(c->h, rows, PQntuples(rows) - 1) == NULL) {
		api_refuse(c->req, HQ_ERROR_CHANGED_MEANWHILE);
		return;
	}
	x->fence.incarnation = incarnation_at(c->h, rows, PQntuples(rows) - 1);
	if (x->verb != END_RELEASE && x->incarnation == 0)
		x->incarnation = x->fence.incarnation->incarnation;
	if (x->verb == END_REVOKE) /* NULL if there is none, and then the answer is NULL too */
		x->fence.incarnation =
			streams_find(c->h, x->fence.incarnation->node, x->incarnation);
	if (x->verb == END_CLOSE)
		x->fence.successor_store =
			find_successor_store(c->h, x->fence.incarnation, call_text(c, "home"));
	x->answer = call_own_json(c, sum_incarnations(x, rows));
	outcome = decide(x, rows);
	if (outcome == END_STORE_CLOSED) /* HQ may have died just after it closed the store */
		hosted_withdraw(c->h, call_text(c, "store"));
	if (outcome == END_DO_FENCE && x->fence.is_revoked && !streams_may_decide(c->h))
		incarnations_store_revocation(c->h, &x->fence, !call_has(c, "incarnation"),
					      on_stored, x);
	else if (outcome == END_DO_FENCE)
		fence(x);
	else if (outcome == END_DO_RELEASE)
		on_fenced(x, 0, NULL);
	else if (outcome == END_PROPOSE_RELEASE)
		propose_release(x, rows);
	else
		api_refuse(c->req, errors[outcome]);
}

static void on_host(struct call *c, const PGresult *rows)
{
	struct ending *x = c->state;

	x->fence.successor = x->successor;
	if (PQntuples(rows) > 1)
		api_refuse(c->req, HQ_ERROR_HOST_AMBIGUOUS);
	else if (PQntuples(rows) == 0 ||
		 pg_bytes(rows, 0, WAITING_HOST_SIGN_KEY, x->successor, sizeof(x->successor)) < 0)
		api_refuse(c->req, HQ_ERROR_NO_WAITING_HOST);
	else
		call_query_row(c, via_patient, STATEMENT(incarnations), on_incarnations);
}

static void begin(struct call *c, enum end_verb verb)
{
	struct ending *x = c->state = call_alloc(c, sizeof(*x));

	x->call = c;
	x->verb = verb;
	x->fence.reason = call_text(c, "reason");
	x->fence.is_revoked = verb == END_REVOKE || call_bool(c, "stolen");
	x->incarnation = (uint32_t)call_int(c, "incarnation");
	x->releases = verb == END_RELEASE || call_bool(c, "release");
	if (!x->fence.is_revoked && !streams_may_decide(c->h))
		api_put_off(c->h, c->req);
	else if (verb == END_ACCEPT)
		call_query(c, via_patient, STATEMENT(waiting_host), on_host);
	else
		call_query_row(c, via_patient, STATEMENT(incarnations), on_incarnations);
}

void call_accept_host(struct call *c)
{
	begin(c, END_ACCEPT);
}

void call_replace_store(struct call *c)
{
	begin(c, END_REPLACE);
}

void call_revoke_store(struct call *c)
{
	begin(c, END_REVOKE);
}

void call_close_store(struct call *c)
{
	begin(c, END_CLOSE);
}

void call_release_store(struct call *c)
{
	begin(c, END_RELEASE);
}
