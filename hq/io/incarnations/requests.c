/* Answers a host that asks for its store's next incarnation, as hq/core/succession.h decides.
 * Called by hq/io/relays/enroll.c, through hq_up.
 *
 *   note it ──> promise and fence ──> report heads ──> certify ──> fence, if it carries a branch
 *
 * The host asks until it has its certificate, and each request takes the next step that is due. */
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/fault.h"
#include "common/io/sign.h"
#include "hq/core/succession.h"
#include "hq/io/clock.h"
#include "hq/io/db/journal.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/streams.h"
#include "hq/io/db/journal.sql.h"
#include "hq/io/incarnations/requests.sql.h"

#define ARENA_BYTES (32u * 1024)

struct request {
	struct hqd *h;
	struct hq_stream *s; /* that asks */
	const Trib__V1__IncarnationRequest *m; /* in memory */
	Trib__V1__IncarnationAnswer answer;
	struct enroll_subject subject; /* its texts lie in memory */
	incarnation_answered *done;
	void *ctx;
	struct arena arena;
	_Alignas(16) uint8_t memory[ARENA_BYTES];
};

static void refuse(struct request *q, const char *code)
{
	q->done(q->ctx, code, NULL, 0);
	free(q);
}

static Trib__V1__Position position_of(struct position *at)
{
	Trib__V1__Position p = TRIB__V1__POSITION__INIT;

	p.seq = at->seq;
	p.head = (ProtobufCBinaryData){ HEAD_BYTES, at->head };
	return p;
}

static void answer(struct request *q, Trib__V1__IncarnationState state, Trib__V1__Position *probed)
{
	Trib__V1__Position booked = position_of(&q->s->up.durable);
	Trib__V1__IncarnationAnswer a = q->answer;
	uint8_t bytes[LINK_ENROLL_MAX_BYTES];
	Trib__V1__Signed *m;

	a.node = q->m->node;
	a.incarnation = q->m->incarnation;
	a.sign_key = q->m->sign_key;
	a.state = state;
	a.booked = &booked;
	a.is_final = q->s->up.is_forked && q->s->up.accepted.seq == booked.seq;
	a.probed = probed;
	if (sign_payload(&q->arena, SIGN_DOMAIN_INCARNATION_ANSWER, bytes,
			 trib__v1__incarnation_answer__pack(&a, bytes), q->h->keys.sign_secret,
			 &m) < 0) {
		refuse(q, "unavailable");
		return;
	}
	q->done(q->ctx, NULL, bytes, trib__v1__signed__pack(m, bytes));
	free(q);
}

/* Run a statement whose first two parameters name the incarnation. Takes the others, v[2] to v[n -
 * 1]. */
static void query(struct request *q, const char *sql, struct sqltext *v, int n,
		  void (*done)(void *ctx, int err, const PGresult *rows, const char *message))
{
	const char *values[9];

	sqltext_addf(&v[0], "%d", q->s->node);
	sqltext_addf(&v[1], "%u", q->s->incarnation);
	for (int i = 0; i < n; i++)
		values[i] = v[i].data;
	db_query(q->h->db, sql, n, values, done, q);
	for (int i = 0; i < n; i++)
		sqltext_finish(&v[i]);
}

/* ---- once it is agreed ---- */

static void on_probed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct request *q = ctx;
	struct position at = { .seq = q->m->probe_seq };
	Trib__V1__Position probed = position_of(&at);
	uint8_t seed[HEAD_BYTES];

	(void)message;
	if (err < 0 || streams_seed(q->h, q->s->node, q->s->incarnation, seed) < 0 ||
	    journal_head(rows, seed, at.head) < 0)
		refuse(q, "unavailable");
	else
		answer(q, TRIB__V1__INCARNATION_STATE__INCARNATION_AGREED, &probed);
}

/* The incarnation that has the request's keys already; or NULL. */
static struct hq_stream *certified(const struct request *q)
{
	struct hq_stream *s = q->h->by_node[q->s->node];

	while (s != q->s && memcmp(s->sign_key, q->m->sign_key.data, SIGN_KEY_BYTES) != 0)
		s = s->older;
	return s != q->s ? s : NULL;
}

static void look(struct request *q);

static void on_step(void *ctx, int err, const char *message)
{
	(void)message;
	FAULT_POINT("hq.mid_next_incarnation");
	if (err < 0)
		refuse(ctx, "unavailable");
	else
		look(ctx);
}

static void on_certified(void *ctx, int err, const char *refused, const ProtobufCBinaryData *sealed)
{
	(void)sealed;
	incarnations_release_due(((struct request *)ctx)->h); /* B35 */
	on_step(ctx, err, refused);
}

static void promise(struct request *q, struct hq_stream *incarnation, bool is_repaired,
		    const char *reason)
{
	const struct fence f = { .incarnation = incarnation,
				 .reason = reason,
				 .successor = q->m->sign_key.data,
				 .is_repaired = is_repaired,
				 .is_unattended = true };

	incarnations_fence(q->h, &f, on_step, q);
}

static void go_on(struct request *q)
{
	struct hq_stream *next = certified(q);
	struct sqltext v[3] = { 0 };

	if (q->m->has_probe_seq && q->m->probe_seq <= q->s->up.durable.seq) {
		sqltext_addf(&v[2], "%llu", (unsigned long long)q->m->probe_seq);
		query(q, journal_head_sql, v, 3, on_probed);
	} else if (next == NULL && q->m->has_has_branch) {
		enroll_grant(q->h, &q->subject, on_certified, q);
	} else if (next != NULL && next->branch_of != NULL && next->is_active) {
		promise(q, next, false, "it only carries a wrong branch");
	} else {
		if (next != NULL)
			q->answer.certificate = trib__v1__signed__unpack(
				&q->arena.allocator, next->certificate_len, next->certificate);
		answer(q, TRIB__V1__INCARNATION_STATE__INCARNATION_AGREED, NULL);
	}
}

/* ---- the decision ---- */

static bool read_subject(struct request *q, const PGresult *rows)
{
	struct enroll_subject *x = &q->subject;

	*x = (struct enroll_subject){
		.region = q->s->region,
		.node = q->s->node,
		.entity = arena_strdup(&q->arena, pg_text(rows, 0, LOOK_ENTITY)),
		.time_zone = arena_strdup(&q->arena, pg_text(rows, 0, LOOK_TIME_ZONE)),
		.cutoff_min = (int32_t)pg_int(rows, 0, LOOK_CUTOFF_MIN),
		.misses_limit = pg_int(rows, 0, LOOK_MISSES_LIMIT),
		.allows_top_ups = pg_bool(rows, 0, LOOK_ALLOWS_TOP_UPS),
		.is_successor = true,
		.is_prev_repaired = pg_bool(rows, 0, LOOK_IS_REPAIRED),
		.branch_of = q->m->has_branch ? q->s->incarnation : 0
	};
	memcpy(x->store, q->s->code, sizeof(x->store));
	memcpy(x->exchange.sign_pub, q->m->sign_key.data, SIGN_KEY_BYTES);
	memcpy(x->exchange.curve_pub, q->m->curve_key.data, CURVE_KEY_BYTES);
	return x->entity != NULL && x->time_zone != NULL;
}

/* A store's offline time counts only while its relay is linked, and is itself online. A Health
 * that is not verified yet may be a new claim (HB4). */
static int64_t offline_ms(struct hqd *h, const struct hq_stream *s)
{
	const struct hq_region *r = streams_find_region(h, s->region);

	if (r == NULL || !r->is_up || s->is_health_unverified)
		return 0;
	return r->heard_ms - (s->claimed_ms > r->up_ms ? s->claimed_ms : r->up_ms);
}

/* The facts that need no query. */
static struct succession_facts facts_of(const struct request *q)
{
	const Trib__V1__Damage *d = q->m->damage;
	const struct run run = run_read(q->m->run);
	const struct hq_stream *s = q->s;

	return (struct succession_facts){
		.state = ingest_stream_at(q->h->ingest, s->index)->state,
		.is_same_machine = s->run.counter != 0 && s->run.machine == run.machine,
		.is_run_old = run.counter == 0 || run_is_old(&run, &s->run),
		.is_damaged = d != NULL,
		.has_lost_entries = d != NULL &&
				    (d->is_end_unknown || d->last_seq > s->up.durable.seq),
		.is_relay_ahead = s->spooled_seq > s->up.durable.seq ||
				  s->up.accepted.seq > s->up.durable.seq,
		.offline_ms = offline_ms(q->h, s),
		.quiet_ms = config_int(q->h->config, "hq", "clone_quiet_s") * 1000,
	};
}

static enum succession judge(struct request *q, const PGresult *rows)
{
	struct succession_facts f = facts_of(q);

	f.is_promised = pg_bool(rows, 0, LOOK_IS_PROMISED) || certified(q) != NULL;
	f.is_carrier = pg_bool(rows, 0, LOOK_IS_CARRIER);
	f.has_clone = pg_bool(rows, 0, LOOK_HAS_CLONE);
	q->answer.has_may_end = q->answer.may_end = succession_may_end(&f);
	return succession_judge(&f);
}

/* HQ promises a damaged host its next incarnation only if no entry is lost. */
static bool is_repaired(const struct request *q)
{
	const uint32_t needed = TRIB__V1__UNREAD__UNREAD_QUEUED_ORDERS |
				TRIB__V1__UNREAD__UNREAD_SHIFTS;
	const struct succession_facts f = facts_of(q);

	return succession_is_only_damaged(&f) && (q->m->damage->unread & needed) == 0;
}

static void on_looked(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct request *q = ctx;

	(void)message;
	if (err < 0 || PQntuples(rows) != 1 || !read_subject(q, rows)) {
		refuse(q, "unavailable");
		return;
	}
	switch (judge(q, rows)) {
	case SUCCESSION_WAIT:
		answer(q, TRIB__V1__INCARNATION_STATE__INCARNATION_WAIT, NULL);
		break;
	case SUCCESSION_NEEDS_OPERATOR:
		answer(q, TRIB__V1__INCARNATION_STATE__INCARNATION_NEEDS_OPERATOR, NULL);
		break;
	case SUCCESSION_PROMISE:
		promise(q, q->s, is_repaired(q),
			q->m->damage != NULL ? "its journal was damaged" :
					       "its host reconnected with an old journal");
		break;
	case SUCCESSION_AGREED:
		go_on(q);
		break;
	}
}

static void look(struct request *q)
{
	const struct hq_stream *s = q->s;
	const struct succession_facts f = facts_of(q);
	struct sqltext v[9] = { 0 };

	sqltext_add_hex(&v[2], q->m->sign_key.data, SIGN_KEY_BYTES);
	sqltext_add_hex(&v[3], s->sign_key, SIGN_KEY_BYTES);
	if (certified(q) == NULL)
		sqltext_add(&v[4], q->m->run->name);
	sqltext_add(&v[5], s->run.name);
	sqltext_addf(&v[6], "%llu", (unsigned long long)q->m->unbooked);
	if (strcmp(s->run.clone, q->m->run->name) == 0)
		sqltext_add(&v[7], "0");
	else if (s->claimed_ms != 0) /* a Health takes some time to come here */
		sqltext_addf(&v[7], "%lld",
			     (long long)(hq_mono_ms() - s->claimed_ms + SUCCESSION_OFFLINE_MS));
	sqltext_add(&v[8], succession_is_only_damaged(&f) ? "t" : "f");
	query(q, look_sql, v, 9, on_looked);
}

static void on_damage_noted(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)rows;
	(void)message;
	if (err < 0)
		refuse(ctx, "unavailable");
	else
		look(ctx);
}

/* A salvaged host sends no Health. Without this, it would be listed as offline and selling. */
static void show_as_stopped(struct hq_stream *s)
{
	char mode[] = "degraded", why[] = "journal_rolled_back";
	struct store_health stopped;

	store_health_read(
		&(Trib__V1__Health){ .mode = mode, .n_whys = 1, .whys = (char *[]){ why } },
		&stopped);
	s->health.mode = stopped.mode;
	s->health.whys |= stopped.whys;
}

/* The exception comes first, so that no repair goes unreported. */
static void note_damage(struct request *q)
{
	const Trib__V1__Damage *d = q->m->damage;
	uint64_t booked_seq = q->s->up.durable.seq;
	struct sqltext v[6] = { 0 };

	show_as_stopped(q->s);
	sqltext_add(&v[2], q->m->run->name);
	if (d->last_seq > booked_seq)
		sqltext_addf(&v[3], "%llu-%llu",
			     (unsigned long long)(d->first_seq > booked_seq ? d->first_seq :
									      booked_seq + 1),
			     (unsigned long long)d->last_seq);
	sqltext_add(&v[4], d->is_end_unknown ? "t" : "f");
	sqltext_addf(&v[5], "%u", d->unread);
	query(q, damage_sql, v, 6, on_damage_noted);
}

void incarnations_on_request(struct hqd *h, ProtobufCBinaryData bytes, incarnation_answered *done,
			     void *ctx)
{
	struct request *q = xmalloc(sizeof(*q));
	const Trib__V1__Signed *m = NULL;

	*q = (struct request){
		.h = h, .answer = TRIB__V1__INCARNATION_ANSWER__INIT, .done = done, .ctx = ctx
	};
	arena_init(&q->arena, q->memory, sizeof(q->memory));
	if (payload_unpack_signed(&q->arena, bytes.data, bytes.len, &m) == 0 &&
	    payload_unpack_incarnation_request(&q->arena, m->payload.data, m->payload.len, &q->m) ==
		    0)
		q->s = streams_find(h, q->m->node, q->m->incarnation);
	if (q->s == NULL || verify_signed(m, SIGN_DOMAIN_INCARNATION, q->s->sign_key) < 0)
		refuse(q, "signature");
	else if (q->m->damage != NULL)
		note_damage(q);
	else
		look(q);
}
