/* Runs staged upgrades: records what hosts report, stops after a failure, and has the targets sent.
 *
 *   a changed report, ring or target ──> record the reports, and stop if one has failed
 *                                    ──> mark settings and directories as due ──> count the hosts
 *
 * Rings and targets are in the database (schema/operation/fleet.sql), so a restart continues the work.
 * docs/internals/operation/fleet.md has the design. */
#ifndef TRIB_HQ_FLEET_H
#define TRIB_HQ_FLEET_H

#include <jansson.h>

#include "hq/io/hqd.h"

/* The states of a host, as the view trib.fleet names them. NULL ends the list. */
extern const char *const fleet_states[];

/* Call this whenever the books were opened. The database may have lost reports, so each host's next
 * one is recorded again. */
void fleet_start(struct hqd *h);

/* Call this after a change of rings or targets was committed. */
void fleet_changed(struct hqd *h);

/* Take the report from a store's verified Health, or from a relay's heartbeat. The node's `software`
 * must be up to date. m is NULL if its program is too old to send one. */
void fleet_take_store_report(struct hqd *h, struct hq_stream *s, const Trib__V1__UpgradeReport *m);
void fleet_take_relay_report(struct hqd *h, struct hq_region *r, const Trib__V1__UpgradeReport *m);

/* The result of the statement `summary` in fleet.sql, as of the last run; NULL before the first.
 * Borrowed until the loop's next turn. */
const json_t *fleet_summary(void);

/* How many hosts were in this state at the last run. */
int64_t fleet_count(const char *state);

#endif
