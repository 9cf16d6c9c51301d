/* Signs the rows of trib.proposal with a MAC, and verifies them (IC14).
 *
 * The MAC covers a proposal's *contents*: a JSON object with all that an approver reads and HQ carries out. The
 * fragment SIGNED of proposal_mac.sql lists its fields. HQ signs a proposal when it is made, so that nobody can change
 * what an approver sees, and again when it is approved, now with the approver's name. */
#ifndef TRIB_HQ_PROPOSAL_MAC_H
#define TRIB_HQ_PROPOSAL_MAC_H

#include <jansson.h>

#include "hq/io/hqd.h"
#include "hq/io/sealing.h"

#define PROPOSAL_MAC_BYTES (2 * SEALING_MAC_BYTES + 1) /* as text */

/* The columns of the fragment SIGNED, counted from its first one. */
enum {
	SIGNED_ID,
	SIGNED_MAC,
	SIGNED_CONTENTS
};

void proposal_mac_compute(const struct hqd *h, const json_t *contents,
			  char ret[PROPOSAL_MAC_BYTES]);

/* Verify the proposal whose SIGNED columns begin at `column`, and return its contents as a new reference. If its MAC is
 * wrong or missing, call proposal_mac_cancel() and return NULL. */
json_t *proposal_mac_verify(struct hqd *h, const PGresult *rows, int row, int column);

/* End such a proposal without any effect, and open the exception `proposal_forged`. A failure is only logged. */
void proposal_mac_cancel(struct hqd *h, const PGresult *rows, int row, int column);

/* Fill a new approval file with the open, approved proposals whose MAC is valid. Calls done() once, with
 * NULL or with the reason for a failure. */
void proposal_mac_recover_approvals(struct hqd *h, void (*done)(const char *failure));

#endif
