/* Keeps the newest run of each incarnation (run.h), which relays forget when they restart. Called
 * by relays_health.c. */
#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/relays/relays_claims.sql.h"

/* Ten minutes of heartbeats. A clone that never ends its incarnation must not keep the accepted
 * host waiting. */
#define FENCED_CLAIMS_MAX 120

static void on_kept(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)rows;
	(void)message;
	if (err < 0) /* its next Health tries again */
		((struct hq_stream *)ctx)->is_claim_unwritten = true;
}

static void keep(struct hqd *h, struct hq_stream *s, const Trib__V1__Signed *health)
{
	struct sqltext v[3] = { 0 };

	s->claim.data = xrealloc(s->claim.data, trib__v1__signed__get_packed_size(health));
	s->claim.len = trib__v1__signed__pack(health, s->claim.data);
	s->is_claim_unwritten = false;
	sqltext_addf(&v[0], "%d", s->node);
	sqltext_addf(&v[1], "%u", s->incarnation);
	sqltext_add_hex(&v[2], s->claim.data, s->claim.len);
	db_query(h->db, keep_sql, 5,
		 (const char *const[]){ v[0].data, v[1].data, v[2].data, s->run.clone,
					s->run.name },
		 on_kept, s);
	for (size_t i = 0; i < 3; i++)
		sqltext_finish(&v[i]);
}

bool relays_is_claim_new(const struct hq_stream *s, const Trib__V1__Run *claimed)
{
	struct run run = run_read(claimed);

	return run.counter != 0 && (run.counter != s->run.counter || s->is_claim_unwritten);
}

void relays_take_claim(struct hqd *h, struct hq_stream *s, const Trib__V1__Run *claimed,
		       const Trib__V1__Signed *health)
{
	struct run run = run_read(claimed);

	if (run.counter == 0 || run_is_old(&run, &s->run))
		return; /* our Resume has sent the relay the newer one */
	if (s->is_active || s->n_fenced_claims++ < FENCED_CLAIMS_MAX)
		s->claimed_ms = hq_mono_ms();
	if (health == NULL || !relays_is_claim_new(s, claimed))
		return;
	s->run = run;
	keep(h, s, health);
}
