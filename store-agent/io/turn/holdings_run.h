/* Runs the store's own commands, which no till sends.
 *
 * They answer HQ's recalls, return the value that the keep rules do not let stay here, and write
 * what has expired. A row in the journal marks each pending answer ("question") and each account
 * that may hold too much ("surplus"). A daily scan of all accounts finds the idle ones.
 *
 *   down messages ──> question ─┐
 *   entries ────────> surplus ──┼──> one command each ──> entry, and its row is deleted ──> HQ
 *   daily scan ─────> (idle) ───┘
 *
 * A row stays until its entry is written, so a crash in between neither loses nor doubles value. */
#ifndef TRIB_STORE_HOLDINGS_RUN_H
#define TRIB_STORE_HOLDINGS_RUN_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/ledger/account.h"

struct store;

struct holdings_run {
	bool has_questions, has_surplus; /* there may be some */
	uint64_t question; /* the last one looked at */
	uint8_t surplus[ACCOUNT_ID_BYTES]; /* the account of the last one looked at */
	uint64_t seen_booked_seq; /* booked_seq when surpluses were last looked at */
	int32_t looked_day; /* on which all accounts were looked at; INT32_MIN: never */
	uint8_t looked[ACCOUNT_ID_BYTES]; /* the last account of the look under way */
	bool has_postponed; /* the look has skipped an expiry or an idle account, so it is repeated */
	uint64_t again_ms, pause_ms; /* not before that monotonic time; the pause grows each time */
};

/* At the start there may be work of every kind, so everything is looked at. */
void holdings_run_init(struct holdings_run *h);

/* Run some of the commands in the turn's transaction. True: there are more, so do not sleep. */
bool holdings_run_step(struct store *s);

/* Call this once in a while. It makes postponed commands run again. Once a day it scans the
 * accounts for idle, surplus or expired value, a bounded number per call. True: the scan has more
 * to do. */
bool holdings_run_look(struct store *s);

/* The rules have changed, so the keep rules may have too: scan all accounts again. */
void holdings_run_rules_changed(struct holdings_run *h);

/* Commit the incarnation's last entry, in a salvaged journal, which gets no down messages. */
void holdings_run_end(struct store *s);

#endif
