/* Warns when the chain has used 80 % of one of its limits, for doctor.c. docs/guides/operator/limits.md
 * lists them. */
#include <stdio.h>

#include "common/io/doctor/doctor.h"
#include "hq/api/api.h"
#include "hq/io/cards/cards.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"

#define STORES_LISTED 5 /* for each limit of a store */

static void check_regions(const struct hqd *h, json_t *f)
{
	uint64_t n = 0;

	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		int32_t region = h->regions[i].region;
		char name[16];

		if (region == 0)
			continue;
		n++;
		snprintf(name, sizeof(name), "%d", region);
		(void)doctor_check_limit(f, "limit_roster", name, roster_bytes(h, region),
					 ENVELOPE_MAX_BYTES);
	}
	(void)doctor_check_limit(f, "limit_regions", "", n, HQ_MAX_REGIONS);
}

static void check_stores(const struct hqd *h, json_t *f)
{
	unsigned n_hosts = 0, n_seqs = 0;
	uint64_t quarantined = 0;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];
		uint64_t seq = s->up.durable.seq > s->down_end.seq ? s->up.durable.seq :
								     s->down_end.seq;

		quarantined += s->quarantined;
		if (s->is_active && n_hosts < STORES_LISTED)
			n_hosts += doctor_check_limit(f, "limit_hosts", s->code, s->incarnation,
						      INCARNATION_MAX);
		if (s->is_active && n_seqs < STORES_LISTED)
			n_seqs += doctor_check_limit(f, "limit_seq", s->code, seq, LOT_SEQ_MAX);
	}
	(void)doctor_check_limit(f, "limit_quarantine", "", quarantined, INGEST_MAX_BLOCKED);
}

void api_examine_limits(const struct hqd *h, json_t *f)
{
	size_t before = json_array_size(f);

	(void)doctor_check_limit(f, "limit_incarnations", "", h->n_streams, HQ_MAX_INCARNATIONS);
	(void)doctor_check_limit(f, "limit_decisions", "", cards_next_decision_no(h) - 1,
				 LOT_SEQ_MAX);
	(void)doctor_check_limit(f, "limit_transit", "",
				 INGEST_MAX_TRANSITS - ingest_transit_room(h->ingest),
				 INGEST_MAX_TRANSITS);
	check_regions(h, f);
	check_stores(h, f);
	if (json_array_size(f) == before)
		doctor_add(f, DOCTOR_OK, "limits", "limits_ok", NULL);
}
