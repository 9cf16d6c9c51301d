#include "hq/io/approvals/proposal_mac.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/db/exception.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/approvals/proposal_mac.sql.h"

#define PURPOSE "trib.proposal.v1"

/* PostgreSQL reorders the keys of an object, so the MAC covers them in sorted order. */
void proposal_mac_compute(const struct hqd *h, const json_t *contents, char ret[PROPOSAL_MAC_BYTES])
{
	char *text = json_dumps(contents, JSON_COMPACT | JSON_SORT_KEYS);
	uint8_t mac[SEALING_MAC_BYTES];

	sealing_mac(&h->keys, PURPOSE, (const char *const[]){ text }, 1, mac);
	sodium_bin2hex(ret, PROPOSAL_MAC_BYTES, mac, sizeof(mac));
	free(text);
}

static bool is_same_mac(const char *stored, const char computed[PROPOSAL_MAC_BYTES])
{
	return strlen(stored) == PROPOSAL_MAC_BYTES - 1 &&
	       sodium_memcmp(stored, computed, PROPOSAL_MAC_BYTES - 1) == 0;
}

void proposal_mac_cancel(struct hqd *h, const PGresult *rows, int row, int column)
{
	const char *mac = pg_text(rows, row, column + SIGNED_MAC);

	/* The database's owner can delete the exception, but not this line. */
	log_event(LOG_LEVEL_CRITICAL, "proposal_forged", "proposal=%lld",
		  (long long)pg_int(rows, row, column + SIGNED_ID));
	db_query(h->decisions, cancel_forged_sql, 2,
		 (const char *const[]){ pg_text(rows, row, column + SIGNED_ID),
					pg_null(rows, row, column + SIGNED_MAC) ? NULL : mac },
		 exception_on_written, NULL);
}

json_t *proposal_mac_verify(struct hqd *h, const PGresult *rows, int row, int column)
{
	json_t *contents = json_loads(pg_text(rows, row, column + SIGNED_CONTENTS), 0, NULL);
	char mac[PROPOSAL_MAC_BYTES];

	proposal_mac_compute(h, contents, mac);
	if (contents != NULL && is_same_mac(pg_text(rows, row, column + SIGNED_MAC), mac))
		return contents;
	json_decref(contents);
	proposal_mac_cancel(h, rows, row, column);
	return NULL;
}

/* ---- a start without the approval file ---- */

static void (*recovery_done)(const char *failure);

static void on_open_proposals(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct approval_file *file = approval_file();

	if (err != 0) {
		recovery_done(message);
		return;
	}
	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *contents = proposal_mac_verify(ctx, rows, i, 0);

		if (json_is_string(json_object_get(contents, "approved_by")))
			(void)approval_file_add(pg_text(rows, i, SIGNED_MAC),
						pg_text(rows, i, SIGNED_ID));
		json_decref(contents);
	}
	file->is_complete = true;
	file->is_complete = approval_file_save();
	recovery_done(file->is_complete ? NULL : "the data directory cannot be written");
}

void proposal_mac_recover_approvals(struct hqd *h, void (*done)(const char *failure))
{
	recovery_done = done;
	db_query(h->decisions, open_proposals_sql, 0, NULL, on_open_proposals, h);
}
