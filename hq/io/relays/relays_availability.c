/* Records which hosts were switched off, and for which offline holders each store has refused sales.
 * The to-do list joins the two. Called by relays_health.c.
 *
 * HQ writes a store's row when it changes, and renews it daily while there is something to report. */
#include <stdio.h>
#include <stdlib.h>

#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/relays/relays_availability.sql.h"

#define SWITCHED_OFF_S 3600 /* restarts and upgrades take less */
#define RENEW_MS (24 * 3600 * 1000)

static void on_written(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)rows;
	(void)message;
	if (err < 0) /* its next Health tries again */
		((struct hq_stream *)ctx)->availability_checksum = UINT64_MAX;
}

static uint64_t checksum_of(const Trib__V1__Availability *a)
{
	uint64_t sum = a->off_s >= SWITCHED_OFF_S;

	for (size_t i = 0; i < a->n_holders; i++) {
		for (const char *c = a->holders[i]->store; *c != '\0'; c++)
			sum = sum * 131 + (uint8_t)*c;
		sum = sum * 131 + a->holders[i]->refused;
	}
	return sum != 0 ? sum * 131 + (uint64_t)(hq_mono_ms() / RENEW_MS) : 0;
}

void relays_take_availability(struct hqd *h, struct hq_stream *s, const Trib__V1__Availability *a)
{
	char store[16], *text;
	json_t *holders;

	if (a == NULL || !s->is_active || checksum_of(a) == s->availability_checksum)
		return;
	s->availability_checksum = checksum_of(a);
	holders = json_object();
	for (size_t i = 0; i < a->n_holders; i++)
		json_object_set_new(holders, a->holders[i]->store,
				    json_integer(a->holders[i]->refused));
	text = xcheck(json_dumps(holders, JSON_COMPACT));
	snprintf(store, sizeof(store), "%d", s->node);
	db_query(h->db, write_availability_sql, 3,
		 (const char *const[]){ store, a->off_s >= SWITCHED_OFF_S ? "t" : "f", text },
		 on_written, s);
	free(text);
	json_decref(holders);
}
