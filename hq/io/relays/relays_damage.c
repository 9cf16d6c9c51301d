/* Opens the exceptions for damage with which a store still sells, or a relay still works.
 *
 * Each Health repeats the report. HQ queries the database only when the report has changed. */
#include <stdio.h>

#include "hq/io/relays/relays_private.h"
#include "hq/io/relays/relays_damage.sql.h"

static void on_noted(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)rows;
	(void)message;
	if (err < 0) /* its next Health tries again */
		*(int64_t *)ctx = 0;
}

void relays_take_damage(struct hqd *h, struct hq_stream *s, const Trib__V1__Health *p)
{
	int64_t checksum = p->corrected_ms * 2 + (p->has_damaged_page != 0);
	char store[16], incarnation[16], corrected_ms[24];
	const char *values[] = { store, incarnation, corrected_ms,
				 p->has_damaged_page ? "t" : "f" };

	if (checksum == s->damage_checksum)
		return;
	s->damage_checksum = checksum;
	snprintf(store, sizeof(store), "%d", s->node);
	snprintf(incarnation, sizeof(incarnation), "%u", s->incarnation);
	snprintf(corrected_ms, sizeof(corrected_ms), "%lld", (long long)p->corrected_ms);
	db_query(h->db, note_sql, 4, values, on_noted, &s->damage_checksum);
}

void relays_take_spool_damage(struct hqd *h, struct hq_region *r, const Trib__V1__Heartbeat *m)
{
	int64_t checksum = m->corrected_ms * 2 + (m->has_damaged_page != 0);
	char region[16], corrected_ms[24];
	const char *values[] = { region, corrected_ms, m->has_damaged_page ? "t" : "f" };

	if (checksum == r->damage_checksum)
		return;
	r->damage_checksum = checksum;
	snprintf(region, sizeof(region), "%d", r->region);
	snprintf(corrected_ms, sizeof(corrected_ms), "%lld", (long long)m->corrected_ms);
	db_query(h->db, note_spool_sql, 3, values, on_noted, &r->damage_checksum);
}
